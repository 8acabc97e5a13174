//! Ensures that a server makes no more concurrent calls to a destination than that destination has
//! lines. HylaFAX does the same with `MaxConcurrentCalls`, which defaults to 1. Further documents
//! wait until a call ends, and occupy no line in the meantime.

use std::collections::{BTreeMap, BTreeSet};

use super::sorted_map::SortedMap;
use crate::base::ids::{FacsimileId, JobId, ServerId};

/// The calls in progress to each destination, and the documents waiting for one of those calls to
/// end. Documents are served by priority, and then oldest first.
///
/// `W` is the value stored with each waiting document, usually the server that will dial it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct DestinationQueues<W = ServerId> {
    /// The number of calls in progress to each destination.
    active_calls: SortedMap<FacsimileId, u32>,
    /// Waiting documents, keyed by destination, priority (lower goes first) and job. Older jobs
    /// have lower IDs.
    waiting: BTreeMap<(FacsimileId, u8, JobId), W>,
    /// Destinations that can take another call, but for which the server had no idle line.
    awaiting_line: BTreeSet<FacsimileId>,
}

impl<W> Default for DestinationQueues<W> {
    fn default() -> Self {
        let (active_calls, waiting, awaiting_line) = Default::default();
        Self { active_calls, waiting, awaiting_line }
    }
}

impl<W> DestinationQueues<W> {
    /// Records the start of a call to `to`.
    pub(crate) fn start_call(&mut self, to: FacsimileId) {
        self.active_calls.insert(to, self.calls(to) + 1);
    }

    /// Records the end of a call to `to`. Returns whether a document is waiting for that
    /// destination. Panics if no such call is in progress.
    pub(crate) fn end_call(&mut self, to: FacsimileId) -> bool {
        let calls =
            self.active_calls.get_mut(to).expect("a call to this destination is in progress");
        *calls -= 1;
        if *calls == 0 {
            self.active_calls.remove(to);
        }
        !self.waiting.is_empty() && self.waiting_for(to).next().is_some()
    }

    /// Returns the number of calls in progress to `to`.
    pub(crate) fn calls(&self, to: FacsimileId) -> u32 {
        self.active_calls.get(to).copied().unwrap_or_default()
    }

    /// Queues a document until a call to its destination ends, and stores the value `waiter` with
    /// it. A lower `priority` goes first.
    pub(crate) fn enqueue(&mut self, (to, priority, job): (FacsimileId, u8, JobId), waiter: W) {
        self.waiting.insert((to, priority, job), waiter);
    }

    /// Removes the document with the given destination, priority and job from its queue. Returns
    /// the value stored with it, if it was queued.
    pub(crate) fn remove(&mut self, key: (FacsimileId, u8, JobId)) -> Option<W> {
        self.waiting.remove(&key)
    }

    /// Removes the next document for `to`, and returns its job and its stored value.
    pub(crate) fn next(&mut self, to: FacsimileId) -> Option<(JobId, W)> {
        let key = self.waiting_for(to).next()?;
        self.waiting.remove(&key).map(|waiter| (key.2, waiter))
    }

    /// Returns the job of the next document for `to`, without removing it.
    pub(crate) fn first(&self, to: FacsimileId) -> Option<JobId> {
        self.waiting_for(to).next().map(|(.., job)| job)
    }

    /// Like [`Self::first`], but also returns the value stored with the document.
    pub(super) fn first_with_waiter(&self, to: FacsimileId) -> Option<(JobId, &W)> {
        self.queued_for(to).next()
    }

    /// Returns the documents queued for `to` with their stored values, in the order of service.
    pub(crate) fn queued_for(&self, to: FacsimileId) -> impl Iterator<Item = (JobId, &W)> {
        self.waiting_for(to).map(|key| (key.2, &self.waiting[&key]))
    }

    pub(super) fn waiters_mut(&mut self) -> impl Iterator<Item = &mut W> {
        self.waiting.values_mut()
    }

    /// Returns the keys of the documents queued for `to`, in the order of service.
    fn waiting_for(&self, to: FacsimileId) -> impl Iterator<Item = (FacsimileId, u8, JobId)> {
        let range = (to, 0, JobId(0))..=(to, u8::MAX, JobId(u32::MAX));
        self.waiting.range(range).map(|(&key, _)| key)
    }

    /// Returns whether `job` is queued.
    pub(crate) fn has(&self, job: JobId) -> bool {
        self.waiting.keys().any(|&(.., queued_job)| queued_job == job)
    }

    /// Returns the queued jobs whose stored value satisfies `predicate`.
    pub(crate) fn jobs_where(&self, predicate: impl Fn(&W) -> bool) -> Vec<JobId> {
        let matching = self.waiting.iter().filter(|(_, waiter)| predicate(waiter));
        matching.map(|(&(.., job), _)| job).collect()
    }

    /// Clears the mark that [`Self::mark_awaiting_line`] set for destination `to`. Call this before
    /// trying to dial `to` again.
    pub(crate) fn clear_awaiting_line(&mut self, to: FacsimileId) {
        self.awaiting_line.remove(&to);
    }

    /// Records that the next document for `to` found no idle line.
    pub(crate) fn mark_awaiting_line(&mut self, to: FacsimileId) {
        self.awaiting_line.insert(to);
    }

    /// Returns a destination whose next document is waiting for an idle line.
    pub(crate) fn first_awaiting_line(&self) -> Option<FacsimileId> {
        self.awaiting_line.first().copied()
    }
}

impl DestinationQueues {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_are_dialled_by_priority_then_by_age() {
        const TO: FacsimileId = FacsimileId(4);
        let server_a = ServerId(0);
        let server_b = ServerId(1);
        let mut queues = DestinationQueues::default();
        queues.start_call(TO);
        for (priority, job, server) in [(100, 3, server_a), (100, 2, server_b), (7, 5, server_a)] {
            queues.enqueue((TO, priority, JobId(job)), server);
        }
        queues.enqueue((FacsimileId(5), 0, JobId(1)), server_a);
        assert_eq!(
            queues.jobs_where(|&dialler| dialler == server_a),
            [JobId(5), JobId(3), JobId(1)]
        );
        assert!(queues.calls(TO) == 1 && queues.end_call(TO) && queues.calls(TO) == 0);
        assert_eq!(queues.next(TO), Some((JobId(5), server_a)));
        assert_eq!(queues.remove((TO, 100, JobId(2))), Some(server_b));
        queues.mark_awaiting_line(TO);
        assert_eq!(queues.first_awaiting_line(), Some(TO));
        queues.clear_awaiting_line(TO);
        assert_eq!(queues.first_awaiting_line(), None);
        assert_eq!([queues.next(TO), queues.next(TO)], [Some((JobId(3), server_a)), None]);
    }
}
