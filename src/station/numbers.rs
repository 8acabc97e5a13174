//! Whose numbers a server is calling. It calls a number only as often at once as that has lines, as HylaFAX does, whose
//! `MaxConcurrentCalls` is 1: a document for one call more waits until a call ends, and takes no line meanwhile.

use std::collections::{BTreeMap, BTreeSet};

use crate::ids::{FacsimileId, JobId, ServerId};

/// The numbers that are being called, and the documents that wait for a call to end: the most urgent first, and of these the
/// oldest.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Numbers<W = ServerId> {
    /// How many calls each has.
    called: BTreeMap<FacsimileId, u32>,
    /// By number, priority and age; each with who waits: as a rule the server that is to call.
    waiting: BTreeMap<(FacsimileId, u8, JobId), W>,
    /// Numbers for which a document could be called, but found no line when it was its turn.
    without_line: BTreeSet<FacsimileId>,
}

impl<W> Default for Numbers<W> {
    fn default() -> Self {
        let (called, waiting, without_line) = Default::default();
        Self { called, waiting, without_line }
    }
}

impl<W> Numbers<W> {
    /// A call begins.
    pub fn begins(&mut self, to: FacsimileId) {
        *self.called.entry(to).or_default() += 1;
    }

    /// A call is over; says whether a document waits for that. Panics when none has begun.
    pub fn ends(&mut self, to: FacsimileId) -> bool {
        let calls = self.called.get_mut(&to).expect("a call that has begun");
        *calls -= 1;
        if *calls == 0 {
            self.called.remove(&to);
        }
        self.waiting_for(to).next().is_some()
    }

    /// How many calls there are to this number.
    pub fn calls(&self, to: FacsimileId) -> u32 {
        self.called.get(&to).copied().unwrap_or_default()
    }

    /// A document waits for a call to this number to end.
    pub fn waits(&mut self, (to, priority, job): (FacsimileId, u8, JobId), who: W) {
        self.waiting.insert((to, priority, job), who);
    }

    /// A document does not wait any longer; returns who waited with it, if it did.
    pub fn leaves(&mut self, place: (FacsimileId, u8, JobId)) -> Option<W> {
        self.waiting.remove(&place)
    }

    /// Takes out the document that is next for this number, and who waits with it.
    pub fn next(&mut self, to: FacsimileId) -> Option<(JobId, W)> {
        let place = self.waiting_for(to).next()?;
        self.waiting.remove(&place).map(|who| (place.2, who))
    }

    /// The document that is next for this number.
    pub fn first(&self, to: FacsimileId) -> Option<JobId> {
        self.waiting_for(to).next().map(|(.., job)| job)
    }

    /// The document that is next for this number, and who waits with it.
    pub(super) fn peek(&self, to: FacsimileId) -> Option<(JobId, &W)> {
        self.waiting_for(to).next().map(|place| (place.2, &self.waiting[&place]))
    }

    /// All who wait.
    pub(super) fn all_mut(&mut self) -> impl Iterator<Item = &mut W> {
        self.waiting.values_mut()
    }

    fn waiting_for(&self, to: FacsimileId) -> impl Iterator<Item = (FacsimileId, u8, JobId)> {
        let all = (to, 0, JobId(0))..=(to, u8::MAX, JobId(u32::MAX));
        self.waiting.range(all).map(|(&place, _)| place)
    }

    /// Whether a document waits.
    pub fn has(&self, job: JobId) -> bool {
        self.waiting.keys().any(|&(.., waiting)| waiting == job)
    }

    /// The documents with which such wait.
    pub fn of_such(&self, is_such: impl Fn(&W) -> bool) -> Vec<JobId> {
        let its = self.waiting.iter().filter(|(_, who)| is_such(who));
        its.map(|(&(.., job), _)| job).collect()
    }

    /// It is the turn of the documents for this number.
    pub fn have_turn(&mut self, to: FacsimileId) {
        self.without_line.remove(&to);
    }

    /// The next document for this number has found no line.
    pub fn finds_no_line(&mut self, to: FacsimileId) {
        self.without_line.insert(to);
    }

    /// A line is idle: returns a number for which a document has found none.
    pub fn wants_line(&self) -> Option<FacsimileId> {
        self.without_line.first().copied()
    }
}

impl Numbers {
    /// The documents for which this server is to call.
    pub fn of(&self, server: ServerId) -> Vec<JobId> {
        self.of_such(|&by| by == server)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_is_most_urgent_is_called_for_first_and_then_who_came_first() {
        const TO: FacsimileId = FacsimileId(4);
        let (one, other) = (ServerId(0), ServerId(1));
        let mut numbers = Numbers::default();
        numbers.begins(TO);
        for (priority, job, server) in [(100, 3, one), (100, 2, other), (7, 5, one)] {
            numbers.waits((TO, priority, JobId(job)), server);
        }
        numbers.waits((FacsimileId(5), 0, JobId(1)), one);
        assert_eq!(numbers.of(one), [JobId(5), JobId(3), JobId(1)]);
        assert!(numbers.calls(TO) == 1 && numbers.ends(TO) && numbers.calls(TO) == 0);
        assert_eq!(numbers.next(TO), Some((JobId(5), one)));
        assert_eq!(numbers.leaves((TO, 100, JobId(2))), Some(other));
        numbers.finds_no_line(TO);
        assert_eq!(numbers.wants_line(), Some(TO));
        numbers.have_turn(TO);
        assert_eq!(numbers.wants_line(), None);
        assert_eq!([numbers.next(TO), numbers.next(TO)], [Some((JobId(3), one)), None]);
    }
}
