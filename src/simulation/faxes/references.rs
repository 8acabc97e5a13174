//! Only one thread uses the references at a time. They are thread-safe only so that a simulation
//! can be created on one thread and continued on another.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

use crate::base::ids::JobId;

/// Keeps a job alive while something uses it, such as a message in transit, a call or a stored
/// copy. Dropping the last reference queues the job for removal.
#[derive(Clone, Debug)]
#[must_use]
pub(crate) struct JobRef(Arc<JobSlot>);

/// The shared state behind the references to one job. Reused for a new job once the previous one is
/// removed.
#[derive(Debug)]
struct JobSlot {
    /// The ID of the job that currently occupies the slot.
    job: AtomicU32,
    unreferenced: Arc<UnreferencedJobs>,
}

/// Jobs whose last reference was dropped.
#[derive(Debug, Default)]
struct UnreferencedJobs {
    /// Whether `jobs` is non-empty. Can be read without taking the lock.
    has_jobs: AtomicBool,
    jobs: Mutex<VecDeque<JobId>>,
}

impl JobRef {
    pub(crate) fn id(&self) -> JobId {
        JobId(self.0.job.load(Relaxed))
    }
}

impl Drop for JobRef {
    #[inline]
    fn drop(&mut self) {
        // A count of 2 means that this is the last reference: the other `Arc` belongs to
        // `JobRefCounts`.
        if Arc::strong_count(&self.0) == 2 {
            self.0.unreferenced.push(self.id());
        }
    }
}

impl UnreferencedJobs {
    #[inline(never)]
    fn push(&self, job: JobId) {
        self.jobs.lock().unwrap_or_else(PoisonError::into_inner).push_back(job);
        self.has_jobs.store(true, Relaxed);
    }
}

/// The reference counts of all jobs, indexed by slot.
#[derive(Debug, Default)]
pub(crate) struct JobRefCounts {
    slots: Vec<Arc<JobSlot>>,
    unreferenced: Arc<UnreferencedJobs>,
}

impl JobRefCounts {
    /// Assigns `slot` to a new job.
    #[inline]
    pub(crate) fn assign(&mut self, slot: usize, job: JobId) {
        while self.slots.len() <= slot {
            let job = AtomicU32::new(0);
            let unreferenced = Arc::clone(&self.unreferenced);
            self.slots.push(Arc::new(JobSlot { job, unreferenced }));
        }
        self.slots[slot].job.store(job.0, Relaxed);
    }

    /// Returns a new reference to the job in `slot`.
    pub(crate) fn acquire(&self, slot: usize) -> JobRef {
        JobRef(Arc::clone(&self.slots[slot]))
    }

    pub(crate) fn is_referenced(&self, slot: usize) -> bool {
        // The `Arc` in `self.slots` does not count as a reference to the job.
        Arc::strong_count(&self.slots[slot]) > 1
    }

    /// Returns whether [`Self::pop_unreferenced`] would return a job.
    pub(crate) fn has_unreferenced(&self) -> bool {
        self.unreferenced.has_jobs.load(Relaxed)
    }

    /// Returns the next job whose last reference was dropped. The job may have gained new
    /// references since.
    #[inline(always)]
    pub(crate) fn pop_unreferenced(&self) -> Option<JobId> {
        let UnreferencedJobs { has_jobs, jobs } = &*self.unreferenced;
        if !has_jobs.load(Relaxed) {
            return None;
        }
        let mut jobs = jobs.lock().unwrap_or_else(PoisonError::into_inner);
        let next = jobs.pop_front();
        has_jobs.store(!jobs.is_empty(), Relaxed);
        next
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dropping_last_reference_queues_job_for_removal() {
        let mut ref_counts = JobRefCounts::default();
        ref_counts.assign(1, JobId(7));
        let first = ref_counts.acquire(1);
        let second = first.clone();
        drop(first);
        assert!(
            !ref_counts.has_unreferenced()
                && ref_counts.is_referenced(1)
                && second.id() == JobId(7)
        );
        drop(second);
        assert!(ref_counts.has_unreferenced() && !ref_counts.is_referenced(1));
        assert_eq!(ref_counts.pop_unreferenced(), Some(JobId(7)));
        assert!(!ref_counts.has_unreferenced() && ref_counts.pop_unreferenced().is_none());
        ref_counts.assign(1, JobId(8));
        assert_eq!(ref_counts.acquire(1).id(), JobId(8), "the slot is reused for another job");
    }
}
