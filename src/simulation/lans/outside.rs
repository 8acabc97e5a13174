//! Documents that wait outside a server until its storage has room for them. However many there are, what is
//! looked at when room becomes free is the first of each session.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound;

use crate::network::transport::Direction;

/// A document's place: those of peers come first, as they hold room elsewhere; then the most urgent; then who came
/// first.
pub(crate) type Rank = (bool, u8, u64);

/// The documents that wait outside one server.
#[derive(Debug, Default)]
pub(crate) struct Outside {
    sessions: BTreeMap<Direction, VecDeque<(Rank, u32)>>,
    /// The first of each session.
    first: BTreeMap<Rank, Direction>,
    /// How many have ever waited.
    came: u64,
}

impl Outside {
    /// A document of this session waits, behind all others that are as urgent.
    pub(crate) fn wait(
        &mut self,
        direction: Direction,
        token: u32,
        is_from_terminal: bool,
        priority: u8,
    ) {
        self.came += 1;
        let place = (is_from_terminal, priority, self.came);
        let session = self.sessions.entry(direction).or_default();
        let at = session.partition_point(|&(other, _)| other < place);
        if at == 0 {
            if let Some(&(former, _)) = session.front() {
                self.first.remove(&former);
            }
            self.first.insert(place, direction);
        }
        session.insert(at, (place, token));
    }

    /// Whether any of this session waits that is as urgent as this.
    pub(crate) fn has(&self, direction: Direction, priority: u8) -> bool {
        let session = self.sessions.get(&direction);
        session.is_some_and(|session| session[0].0.1 <= priority)
    }

    /// The priority of the least urgent document that a terminal submits; 0 if none waits.
    pub(crate) fn least_urgent(&self) -> u8 {
        let last = self.sessions.values().filter_map(VecDeque::back).map(|&(place, _)| place);
        last.filter(|place| place.0).map(|place| place.1).max().unwrap_or_default()
    }

    /// Whether one that a terminal submits waits before this place.
    pub(crate) fn has_submission_before(&self, place: Rank) -> bool {
        self.first.range((true, 0, 0)..place).next().is_some()
    }

    /// Whether any document waits that a terminal submits.
    pub(crate) fn has_submissions(&self) -> bool {
        self.has_submission_before((true, u8::MAX, u64::MAX))
    }

    /// The documents that terminals submit, in the order of their places.
    pub(crate) fn submissions(&self) -> impl Iterator<Item = u32> {
        let mut all: Vec<_> =
            self.sessions.values().flatten().filter(|(place, _)| place.0).collect();
        all.sort_unstable();
        all.into_iter().map(|&(_, token)| token)
    }

    /// Of the documents that are the first of their sessions the next after this place.
    #[inline]
    pub(crate) fn after(&self, place: Option<Rank>) -> Option<(Rank, u32)> {
        if self.first.is_empty() {
            return None;
        }
        let from = place.map_or(Bound::Unbounded, Bound::Excluded);
        let (&place, direction) = self.first.range((from, Bound::Unbounded)).next()?;
        Some((place, self.sessions[direction][0].1))
    }

    /// A document does not wait any longer, if it does.
    pub(crate) fn remove(&mut self, direction: Direction, token: u32) {
        let Some(session) = self.sessions.get_mut(&direction) else { return };
        let Some(at) = session.iter().position(|&(_, other)| other == token) else { return };
        let (place, _) = session.remove(at).expect("it is there");
        if at > 0 {
            return;
        }
        self.first.remove(&place);
        match session.front() {
            Some(&(place, _)) => {
                self.first.insert(place, direction);
            }
            None => {
                self.sessions.remove(&direction);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PEER: Direction = (1, 0);
    const PC: Direction = (7, 0);
    const OTHER_PC: Direction = (8, 0);

    /// All that are looked at when each that `fits` is let in.
    fn look(outside: &mut Outside, fits: impl Fn(u32) -> bool) -> Vec<u32> {
        let (mut seen, mut last) = (Vec::new(), None);
        while let Some((place, token)) = outside.after(last) {
            last = Some(place);
            seen.push(token);
            if fits(token) {
                for direction in [PEER, PC, OTHER_PC] {
                    outside.remove(direction, token);
                }
            }
        }
        seen
    }

    #[test]
    fn peers_come_first_and_each_session_keeps_its_order() {
        let mut outside = Outside::default();
        for token in 10..1_000 {
            outside.wait(PC, token, true, 127);
        }
        outside.wait(OTHER_PC, 2, true, 127);
        outside.wait(PEER, 1, false, 127);
        let is_before = |place| outside.has_submission_before((true, 127, place));
        assert!(is_before(991) && !is_before(1));
        assert_eq!(look(&mut outside, |_| false), [1, 10, 2], "the first of each");
        assert_eq!(look(&mut outside, |token| token < 12), [1, 10, 11, 12, 2]);
        outside.remove(PC, 13);
        assert_eq!(look(&mut outside, |token| token < 14), [12, 14]);
        assert!(outside.has(PC, 127) && !outside.has(OTHER_PC, 127));
    }

    #[test]
    fn an_urgent_document_passes_those_that_wait() {
        let mut outside = Outside::default();
        for (session, token, priority) in
            [(PC, 1, 127), (PC, 2, 127), (OTHER_PC, 3, 50), (PC, 4, 1)]
        {
            outside.wait(session, token, true, priority);
        }
        assert!(outside.has(PC, 1) && !outside.has(PC, 0));
        assert_eq!(look(&mut outside, |token| token != 2), [4, 3, 1, 2]);
    }
}
