//! The indexes with which the queue assigns a fax without a scan of its jobs or servers.
//!
//! They also keep the servers from making a number busy for each other. A server places no more calls to a
//! number than that has lines, and holds back its further faxes. The queue extends this limit to all servers
//! together.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::ops::Bound;

use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::HandoverId;

/// The place of a waiting job: its priority and its ID. The lowest is assigned first.
pub(super) type QueuePlace = (u8, JobId);

/// A server, the round in which it was given a job, and that job.
pub(super) type Assignment = (ServerId, HandoverId, JobId);

/// The indexes of a queue, once they have been built. They follow from its other state, so they are neither
/// compared, hashed, copied nor saved.
#[derive(Debug, Default)]
pub(super) struct CachedIndex(pub(super) Option<Box<QueueIndex>>);

impl Clone for CachedIndex {
    fn clone(&self) -> Self {
        Self(None)
    }
}

impl PartialEq for CachedIndex {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for CachedIndex {}

impl Hash for CachedIndex {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[derive(Debug, Default)]
pub(super) struct QueueIndex {
    waiting_by_number: BTreeSet<(FacsimileId, QueuePlace)>,
    /// The first waiting job of each number.
    first_of_numbers: BTreeSet<QueuePlace>,
    assignments: BTreeSet<Assignment>,
    /// For each number, how many of its faxes each server has been given.
    assigned_by_number: BTreeMap<FacsimileId, AssignedFaxes>,
    /// The servers with free lines, in order of preference.
    free_servers: BTreeSet<ServerRank>,
    ranks: Vec<ServerRank>,
    use_count: u64,
}

#[derive(Debug, Default)]
struct AssignedFaxes {
    total: u32,
    by_server: BTreeMap<ServerId, u32>,
}

/// The server with the most free lines comes first. A tie goes to the one that has been idle longest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ServerRank {
    free_lines: Reverse<u32>,
    /// The value of [`QueueIndex::use_count`] when it last got or ended a fax.
    last_use: u64,
    server: ServerId,
}

impl QueueIndex {
    pub(super) fn new(server_count: usize) -> Self {
        let unused =
            |index: usize| ServerRank { free_lines: Reverse(0), last_use: 0, server: index.into() };
        Self { ranks: (0..server_count).map(unused).collect(), ..Self::default() }
    }

    pub(super) fn add_waiting(&mut self, to: FacsimileId, place: QueuePlace) {
        let first = self.next_for_number(to, None);
        self.waiting_by_number.insert((to, place));
        if first.is_none_or(|first| place < first) {
            if let Some(first) = first {
                self.first_of_numbers.remove(&first);
            }
            self.first_of_numbers.insert(place);
        }
    }

    pub(super) fn remove_waiting(&mut self, to: FacsimileId, place: QueuePlace) {
        self.waiting_by_number.remove(&(to, place));
        if self.first_of_numbers.remove(&place) {
            self.first_of_numbers.extend(self.next_for_number(to, None));
        }
    }

    /// Returns the first job that waits for the number `to`, or the first `after` a place.
    pub(super) fn next_for_number(
        &self,
        to: FacsimileId,
        after: Option<QueuePlace>,
    ) -> Option<QueuePlace> {
        let start = after
            .map_or(Bound::Included((to, (0, JobId(0)))), |place| Bound::Excluded((to, place)));
        let &(number, place) = self.waiting_by_number.range((start, Bound::Unbounded)).next()?;
        (number == to).then_some(place)
    }

    /// Returns the next job that is the first of its number.
    pub(super) fn next_first_of_number(&self, after: Option<QueuePlace>) -> Option<QueuePlace> {
        let start = after.map_or(Bound::Unbounded, Bound::Excluded);
        self.first_of_numbers.range((start, Bound::Unbounded)).next().copied()
    }

    pub(super) fn add_assigned(&mut self, to: FacsimileId, assignment: Assignment) {
        let (server, ..) = assignment;
        self.assignments.insert(assignment);
        let faxes = self.assigned_by_number.entry(to).or_default();
        faxes.total += 1;
        *faxes.by_server.entry(server).or_default() += 1;
    }

    pub(super) fn remove_assigned(&mut self, to: FacsimileId, assignment: Assignment) {
        let (server, ..) = assignment;
        self.assignments.remove(&assignment);
        let faxes = self.assigned_by_number.get_mut(&to).expect("the job was added");
        faxes.total -= 1;
        let count = faxes.by_server.get_mut(&server).expect("the job was added");
        *count -= 1;
        if *count == 0 {
            faxes.by_server.remove(&server);
        }
    }

    /// Returns the jobs that `server` has been given.
    pub(super) fn assigned_to(&self, server: ServerId) -> BTreeSet<JobId> {
        let own = (server, 0, JobId(0))..=(server, HandoverId::MAX, JobId(u32::MAX));
        self.assignments.range(own).map(|&(.., job)| job).collect()
    }

    /// Counts the jobs that `server` has been given after `round`.
    pub(super) fn count_assigned_after(&self, server: ServerId, round: HandoverId) -> u32 {
        let start = Bound::Excluded((server, round, JobId(u32::MAX)));
        let end = Bound::Included((server, HandoverId::MAX, JobId(u32::MAX)));
        self.assignments.range((start, end)).count() as u32
    }

    pub(super) fn set_free_lines(&mut self, server: ServerId, lines: u32) {
        self.set_rank(ServerRank { free_lines: Reverse(lines), ..self.ranks[server.index()] });
    }

    pub(super) fn mark_used(&mut self, server: ServerId) {
        self.use_count += 1;
        self.set_rank(ServerRank { last_use: self.use_count, ..self.ranks[server.index()] });
    }

    fn set_rank(&mut self, rank: ServerRank) {
        let previous = std::mem::replace(&mut self.ranks[rank.server.index()], rank);
        self.free_servers.remove(&previous);
        if rank.free_lines.0 > 0 {
            self.free_servers.insert(rank);
        }
    }

    pub(super) fn has_free_lines(&self) -> bool {
        !self.free_servers.is_empty()
    }

    /// Returns the best server with a free line, apart from the `excluded` ones, that may get another fax for
    /// the number `to`, which has so many `lines`. A server that has all the others may, since it keeps to the
    /// limit itself and can batch them.
    pub(super) fn best_server(
        &self,
        to: FacsimileId,
        lines: u32,
        excluded: &[ServerId],
    ) -> Option<ServerId> {
        let is_permitted = |server: &ServerId| !excluded.contains(server);
        match self.assigned_by_number.get(&to).filter(|faxes| faxes.total >= lines.max(1)) {
            None => self.free_servers.iter().map(|rank| rank.server).find(is_permitted),
            Some(faxes) if faxes.by_server.len() > 1 => None,
            Some(faxes) => {
                let sole_server = faxes.by_server.keys().copied().find(is_permitted)?;
                (self.ranks[sole_server.index()].free_lines.0 > 0).then_some(sole_server)
            }
        }
    }
}

#[cfg(test)]
impl QueueIndex {
    /// Asserts that this index, which was updated step by step, equals one that was `rebuilt` from the state.
    pub(super) fn assert_equals(&self, rebuilt: &Self) {
        let free_servers = |index: &Self| -> Vec<_> {
            index.free_servers.iter().map(|rank| (rank.server, rank.free_lines)).collect()
        };
        assert_eq!(self.waiting_by_number, rebuilt.waiting_by_number);
        assert_eq!(self.first_of_numbers, rebuilt.first_of_numbers);
        assert_eq!(self.assignments, rebuilt.assignments);
        assert_eq!(free_servers(self), free_servers(rebuilt));
    }
}
