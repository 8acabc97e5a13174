//! The documents that wait at their clients for disk space in an ideal pool.
//!
//! Whenever space is freed, every waiting document that fits is submitted again, in order of
//! arrival. The first few get the space, and the rest go to the back of their queues. Moving them
//! one by one would take time in proportion to the backlog, so documents that the pool treats alike
//! form a group that moves in one step. A server's [`AdmissionQueue`] holds only the first document
//! of each group, and learns of a move only when the server is about to admit documents.

use std::collections::BTreeMap;
use std::ops::Bound;

use slab::Slab;

use crate::base::engine::FastMap;
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::base::units::Bytes;
use crate::models::network::transport::Direction;
use crate::simulation::lans::admission::AdmissionQueue;

/// A waiting document: its job, and the token of its transfer.
pub(super) type Submission = (JobId, u32);

/// The properties that the documents of a group share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct GroupKey {
    pub(super) server: ServerId,
    pub(super) session_id: Direction,
    /// The client whose list of servers applies.
    pub(super) submitted_for: ClientId,
    pub(super) priority: u8,
    pub(super) size: Bytes,
    /// The number of outages that had begun when the documents were queued. Until the next one,
    /// submitting them again without success changes only their position. `None` if it may have
    /// other effects even then.
    pub(super) outage_count: Option<u64>,
}

/// One pass over the waiting documents, in which each job has two sequence numbers of its own.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Pass {
    /// The last sequence number that was used before the pass.
    pub(super) base: u64,
}

impl Pass {
    /// Returns the sequence number of a transfer that the pass creates for `job`.
    pub(super) fn transfer_sequence(self, job: JobId) -> u64 {
        self.base + 2 * u64::from(job.0)
    }

    /// Returns the sequence number with which that transfer enters a queue.
    pub(super) fn queue_sequence(self, job: JobId) -> u64 {
        self.transfer_sequence(job) + 1
    }
}

#[derive(Debug)]
struct Group {
    key: GroupKey,
    /// All documents, each with the sequence number with which it entered the group.
    members: BTreeMap<Submission, u64>,
    /// The documents that entered since the group last moved, by sequence number.
    unmoved: BTreeMap<u64, Submission>,
    /// The pass that last moved the group, and so numbered the other documents.
    moved_in: Pass,
    /// The sequence number and token of the document that is in the admission queue.
    listed: Option<(u64, u32)>,
}

impl Group {
    /// Returns the sequence number and token of the first document.
    fn first(&self) -> Option<(u64, u32)> {
        let unmoved = self.unmoved.first_key_value().map(|(&sequence, it)| (sequence, it.1));
        if self.unmoved.len() == self.members.len() {
            return unmoved;
        }
        let moved = self.members.iter().find(|(_, sequence)| !self.unmoved.contains_key(sequence));
        let moved = moved.map(|(&(job, token), _)| (self.moved_in.queue_sequence(job), token));
        moved.into_iter().chain(unmoved).min()
    }

    /// Puts the first document into `queue`, in place of the former one.
    fn list_first(&mut self, queue: &mut AdmissionQueue) {
        let key = self.key;
        let first = self.first();
        if first == self.listed {
            return;
        }
        if let Some((_, token)) = std::mem::replace(&mut self.listed, first) {
            queue.remove(key.session_id, token);
        }
        if let Some((sequence, token)) = first {
            queue.insert(key.session_id, token, (true, key.priority, sequence));
        }
    }
}

/// Identifies a group for as long as it has documents.
pub(super) type GroupId = usize;

/// The waiting documents of all servers. The `queue` that a method takes is that of the server at
/// which the documents wait.
#[derive(Debug, Default)]
pub(super) struct PoolQueue {
    groups: Slab<Group>,
    by_server: FastMap<ServerId, BTreeMap<GroupKey, GroupId>>,
    by_token: FastMap<u32, (GroupId, JobId)>,
}

impl PoolQueue {
    pub(super) fn push(
        &mut self,
        key: GroupKey,
        submission: Submission,
        sequence: u64,
        queue: &mut AdmissionQueue,
    ) {
        let id = *self.by_server.entry(key.server).or_default().entry(key).or_insert_with(|| {
            let members = BTreeMap::new();
            let unmoved = BTreeMap::new();
            let moved_in = Pass::default();
            self.groups.insert(Group { key, members, unmoved, moved_in, listed: None })
        });
        let (job, token) = submission;
        self.by_token.insert(token, (id, job));
        let group = &mut self.groups[id];
        group.members.insert(submission, sequence);
        group.unmoved.insert(sequence, submission);
        group.list_first(queue);
    }

    /// Removes a document if it is waiting. If its group has moved since it entered, returns the
    /// sequence number that its transfer would have got from being submitted again.
    pub(super) fn remove(&mut self, token: u32, queue: &mut AdmissionQueue) -> Option<u64> {
        let (id, job) = self.by_token.remove(&token)?;
        let group = &mut self.groups[id];
        let sequence = group.members.remove(&(job, token)).expect("the document is a member");
        let has_moved = group.unmoved.remove(&sequence).is_none();
        let transfer_sequence = has_moved.then(|| group.moved_in.transfer_sequence(job));
        group.list_first(queue);
        if group.members.is_empty() {
            let Group { key, .. } = self.groups.remove(id);
            self.by_server.entry(key.server).or_default().remove(&key);
        }
        transfer_sequence
    }

    /// Moves all documents of a group to the positions that `pass` has for them.
    pub(super) fn move_to_back(&mut self, id: GroupId, pass: Pass) {
        let group = &mut self.groups[id];
        if !group.unmoved.is_empty() {
            group.unmoved.clear();
        }
        group.moved_in = pass;
    }

    /// Brings the order of `queue` up to date with the moves of the groups at `server`.
    pub(super) fn apply_moves(&mut self, server: ServerId, queue: &mut AdmissionQueue) {
        for &id in self.by_server.get(&server).into_iter().flat_map(BTreeMap::values) {
            self.groups[id].list_first(queue);
        }
    }

    pub(super) fn groups(&self) -> impl Iterator<Item = (GroupId, &GroupKey)> {
        self.groups.iter().map(|(id, group)| (id, &group.key))
    }

    pub(super) fn key(&self, id: GroupId) -> &GroupKey {
        &self.groups[id].key
    }

    pub(super) fn oldest(&self, id: GroupId) -> Submission {
        *self.groups[id].members.first_key_value().expect("a group has a document").0
    }

    /// Returns the oldest document of a group that is newer than `submission`.
    pub(super) fn next_after(&self, id: GroupId, submission: Submission) -> Option<Submission> {
        let newer = (Bound::Excluded(submission), Bound::Unbounded);
        self.groups[id].members.range(newer).next().map(|(next, _)| *next)
    }
}
