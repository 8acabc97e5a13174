//! Stops a custom protocol whose steps keep causing each other without any time passing.

use crate::units::Time;

const MIN_STEPS: u64 = 20_000;
/// For each pair among the servers, their lines and their faxes.
const STEPS_PER_PAIR: u64 = 4;

/// Counts the steps of one instant.
#[derive(Default)]
pub(super) struct LoopGuard {
    instant: Time,
    steps: u64,
}

impl LoopGuard {
    /// Counts a step, and panics if there are too many for a site of this `size`: the number of its
    /// servers, lines and faxes.
    pub(super) fn count_step(&mut self, now: Time, size: impl FnOnce() -> u64) {
        if std::mem::replace(&mut self.instant, now) != now {
            self.steps = 0;
        }
        self.steps += 1;
        assert!(
            !self.steps.is_multiple_of(MIN_STEPS)
                || self.steps <= STEPS_PER_PAIR.saturating_mul(size().saturating_pow(2)),
            "the protocol is in a loop: it has taken {} steps without any time passing",
            self.steps
        );
    }
}
