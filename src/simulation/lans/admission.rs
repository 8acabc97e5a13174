//! The queue of documents waiting for disk space at a server. Each document is a transfer,
//! identified by a number (its token), in the session from its sender to the server. A session is
//! identified by a `Direction`, which is a `(sender, receiver)` pair. A submission is a document
//! from a client.
//!
//! When space is freed, only the head of each session is examined, however long the queue is.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound;

use crate::models::network::transport::Direction;

/// A document's position in the queue: `(is_from_client, priority, sequence number)`, lowest
/// first. A lower priority value is more urgent. Documents from peers go before those from
/// clients, because a peer's document occupies space on that peer while it waits.
pub(crate) type AdmissionRank = (bool, u8, u64);

/// The documents waiting for admission to one server.
#[derive(Debug, Default)]
pub(crate) struct AdmissionQueue {
    /// The waiting transfers of each session, as ranks and tokens in rank order.
    sessions: BTreeMap<Direction, VecDeque<(AdmissionRank, u32)>>,
    /// The sessions, keyed by the rank of their first document.
    heads: BTreeMap<AdmissionRank, Direction>,
    /// The number of documents ever queued. Supplies the sequence numbers, which break ties in
    /// order of arrival.
    queued_count: u64,
}

impl AdmissionQueue {
    /// Queues a transfer behind all others with the same priority.
    pub(crate) fn push(
        &mut self,
        session_id: Direction,
        token: u32,
        is_from_client: bool,
        priority: u8,
    ) {
        self.queued_count += 1;
        self.insert(session_id, token, (is_from_client, priority, self.queued_count));
    }

    /// Queues a transfer at `rank`.
    pub(crate) fn insert(&mut self, session_id: Direction, token: u32, rank: AdmissionRank) {
        let session = self.sessions.entry(session_id).or_default();
        let index = session.partition_point(|&(other, _)| other < rank);
        if index == 0 {
            if let Some(&(old_head, _)) = session.front() {
                self.heads.remove(&old_head);
            }
            self.heads.insert(rank, session_id);
        }
        session.insert(index, (rank, token));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.heads.is_empty()
    }

    /// Returns whether the session has a waiting document with `priority` or a more urgent one.
    pub(crate) fn has_at_least_as_urgent(&self, session_id: Direction, priority: u8) -> bool {
        let session = self.sessions.get(&session_id);
        // `.0.1` is the priority in the rank of the session's first document.
        session.is_some_and(|session| session[0].0.1 <= priority)
    }

    /// Returns the priority of the least urgent submission from a client, or 0 if none is
    /// waiting.
    pub(crate) fn least_urgent_priority(&self) -> u8 {
        let tails = self.sessions.values().filter_map(VecDeque::back).map(|&(rank, _)| rank);
        // `rank.0` is `is_from_client`, and `rank.1` is the priority.
        tails.filter(|rank| rank.0).map(|rank| rank.1).max().unwrap_or_default()
    }

    /// Returns whether a submission from a client is queued ahead of `rank`.
    pub(crate) fn has_submission_before(&self, rank: AdmissionRank) -> bool {
        // `(true, 0, 0)` is the lowest rank that a submission can have.
        self.heads.range((true, 0, 0)..rank).next().is_some()
    }

    /// Returns whether any submission from a client is waiting.
    pub(crate) fn has_submissions(&self) -> bool {
        self.has_submission_before((true, u8::MAX, u64::MAX))
    }

    /// Returns the tokens of the submissions from clients, in rank order.
    pub(crate) fn submissions(&self) -> impl Iterator<Item = u32> {
        // `rank.0` is `is_from_client`.
        let mut entries: Vec<_> =
            self.sessions.values().flatten().filter(|(rank, _)| rank.0).collect();
        entries.sort_unstable();
        entries.into_iter().map(|&(_, token)| token)
    }

    /// Returns the rank and token of the first session head after `rank`, or of the very first if
    /// `rank` is `None`.
    #[inline]
    pub(crate) fn next_head(&self, rank: Option<AdmissionRank>) -> Option<(AdmissionRank, u32)> {
        if self.heads.is_empty() {
            return None;
        }
        let from = rank.map_or(Bound::Unbounded, Bound::Excluded);
        let (&rank, session_id) = self.heads.range((from, Bound::Unbounded)).next()?;
        Some((rank, self.sessions[session_id][0].1))
    }

    /// Removes a transfer if it is queued.
    pub(crate) fn remove(&mut self, session_id: Direction, token: u32) {
        let Some(session) = self.sessions.get_mut(&session_id) else { return };
        let Some(index) = session.iter().position(|&(_, other)| other == token) else { return };
        let (rank, _) = session.remove(index).expect("the index was just found");
        if index > 0 {
            return;
        }
        self.heads.remove(&rank);
        match session.front() {
            Some(&(rank, _)) => {
                self.heads.insert(rank, session_id);
            }
            None => {
                self.sessions.remove(&session_id);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    // Sessions, as `(sender, receiver)`.
    const PEER: Direction = (1, 0);
    const PC: Direction = (7, 0);
    const OTHER_PC: Direction = (8, 0);

    /// Scans the session heads in rank order, and removes those whose token satisfies `fits`.
    /// Returns the tokens visited.
    fn scan_heads(queue: &mut AdmissionQueue, fits: impl Fn(u32) -> bool) -> Vec<u32> {
        let mut visited = Vec::new();
        let mut last = None;
        while let Some((rank, token)) = queue.next_head(last) {
            last = Some(rank);
            visited.push(token);
            if fits(token) {
                for session_id in [PEER, PC, OTHER_PC] {
                    queue.remove(session_id, token);
                }
            }
        }
        visited
    }

    #[test]
    fn peers_go_first_and_sessions_stay_in_order() {
        let mut queue = AdmissionQueue::default();
        // The arguments of `push` are the session, token, `is_from_client` and priority. These
        // 990 documents get the sequence numbers 1 to 990.
        for token in 10..1_000 {
            queue.push(PC, token, true, 127);
        }
        queue.push(OTHER_PC, 2, true, 127);
        queue.push(PEER, 1, false, 127);
        let has_submission_before = |sequence| queue.has_submission_before((true, 127, sequence));
        assert!(has_submission_before(991) && !has_submission_before(1));
        assert_eq!(
            scan_heads(&mut queue, |_| false),
            [1, 10, 2],
            "only the head of each session is visited"
        );
        // Removing a head exposes the next document of its session, which the same scan visits.
        assert_eq!(scan_heads(&mut queue, |token| token < 12), [1, 10, 11, 12, 2]);
        queue.remove(PC, 13);
        assert_eq!(scan_heads(&mut queue, |token| token < 14), [12, 14]);
        assert!(
            queue.has_at_least_as_urgent(PC, 127) && !queue.has_at_least_as_urgent(OTHER_PC, 127)
        );
    }

    #[test]
    fn urgent_document_overtakes_waiting_documents() {
        let mut queue = AdmissionQueue::default();
        for (session, token, priority) in
            [(PC, 1, 127), (PC, 2, 127), (OTHER_PC, 3, 50), (PC, 4, 1)]
        {
            queue.push(session, token, true, priority);
        }
        assert!(queue.has_at_least_as_urgent(PC, 1) && !queue.has_at_least_as_urgent(PC, 0));
        assert_eq!(scan_heads(&mut queue, |token| token != 2), [4, 3, 1, 2]);
    }
}
