//! The times after which faxes count as late.

use crate::base::units::Span;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LateLimits {
    /// The limit for the sources without a deadline.
    pub(crate) late_after: Span,
    /// The index, name and deadline of each other source.
    pub(crate) deadlines: Vec<(u32, String, Span)>,
}

impl LateLimits {
    /// Returns the deadline of this `source`, if it has its own.
    pub(crate) fn deadline(&self, source: u32) -> Option<Span> {
        self.deadlines.iter().find(|(own, ..)| *own == source).map(|(.., deadline)| *deadline)
    }

    /// Returns the limit on the time from when a fax of this `source` is due.
    pub(crate) fn of(&self, source: u32) -> Span {
        self.deadline(source).unwrap_or(self.late_after)
    }

    /// Returns the limit on the time from the offer of a fax until its result. Only a deadline
    /// leaves out the `deferral`, the time until the fax is due.
    pub(crate) fn for_result(&self, source: u32, deferral: Span) -> Span {
        self.deadline(source).map_or(self.late_after, |deadline| deferral + deadline)
    }

    /// Returns whether the limits are the same, whatever the order of the sources.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        let is_shared = |(_, name, deadline): &(u32, String, Span)| {
            other.deadlines.iter().any(|entry| (&entry.1, entry.2) == (name, *deadline))
        };
        self.late_after == other.late_after
            && self.deadlines.len() == other.deadlines.len()
            && self.deadlines.iter().all(is_shared)
    }
}
