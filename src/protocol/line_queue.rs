//! The priority queue of jobs that are waiting for a line.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::base::ids::JobId;

/// Jobs waiting for a line, as (priority, job). They are ordered by priority value (lowest first)
/// and then by job ID (oldest first).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct LineQueue(BTreeSet<(u8, JobId)>);

impl LineQueue {
    /// Adds a job. Does nothing if the job is already queued with the same priority.
    pub(super) fn insert(&mut self, priority: u8, job: JobId) {
        self.0.insert((priority, job));
    }

    pub(super) fn remove(&mut self, priority: u8, job: JobId) {
        self.0.remove(&(priority, job));
    }

    pub(super) fn contains(&self, priority: u8, job: JobId) -> bool {
        self.0.contains(&(priority, job))
    }

    /// Removes and returns the first job.
    pub(super) fn pop(&mut self) -> Option<JobId> {
        self.0.pop_first().map(|(_, job)| job)
    }

    /// Returns the first job without removing it.
    pub(super) fn first(&self) -> Option<JobId> {
        self.0.first().map(|&(_, job)| job)
    }

    /// Like [`Self::first`], but returns (priority, job).
    pub(super) fn first_with_priority(&self) -> Option<(u8, JobId)> {
        self.0.first().copied()
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }
}
