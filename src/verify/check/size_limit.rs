//! The size at which a search ends as inconclusive.

/// The memory that a search may take unless the user limits its states.
const DEFAULT_BYTES: u64 = 2_000_000_000;

#[derive(Clone, Copy, Debug)]
pub(crate) struct SizeLimit {
    pub(super) states: u32,
    /// The limit on the [estimated](super::memory) memory.
    pub(super) bytes: u64,
}

impl SizeLimit {
    /// The limit of `faxsim check`.
    pub(crate) const DEFAULT: Self = Self::with_default_memory(20_000_000);

    /// Allows this many `states`, whatever memory they take.
    pub(crate) const fn of_states(states: u32) -> Self {
        Self { states, bytes: u64::MAX }
    }

    pub(crate) const fn with_default_memory(states: u32) -> Self {
        Self { states, bytes: DEFAULT_BYTES }
    }

    pub(super) const fn doubled(self) -> Self {
        Self { states: self.states.saturating_mul(2), bytes: self.bytes.saturating_mul(2) }
    }

    /// Returns the words that follow the number of `states` at which this limit has ended a search.
    pub(crate) fn memory_note(self, states: u32) -> String {
        if states < self.states {
            format!(", at about {} GB of memory", self.bytes / 1_000_000_000)
        } else {
            String::new()
        }
    }
}
