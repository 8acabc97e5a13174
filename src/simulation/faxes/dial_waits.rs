//! Measures how long a fax that is ready to be sent waits for its first call.

use super::Faxes;
use crate::base::ids::JobId;
use crate::base::units::{Span, Time};

impl Faxes {
    /// Ends the wait for the first call: the call starts, a server fetches the job from the shared
    /// queue, or the job ends without a call.
    #[inline]
    pub(crate) fn end_dial_wait(&mut self, now: Time, id: JobId) {
        self.suspend_dial_wait(now, id);
        self.get_mut(id).is_wait_suspended = false;
    }

    /// Suspends the wait for the first call, because a line is in turnaround for it. That is line
    /// time, not waiting time.
    #[inline]
    pub(crate) fn suspend_dial_wait(&mut self, now: Time, id: JobId) {
        let job = self.get_mut(id);
        let is_waiting =
            job.ready_at.is_some() && job.fetched_at.is_none() && !job.is_wait_suspended;
        if is_waiting && job.dials == 0 && job.outcome.is_none() {
            job.is_wait_suspended = true;
            // `false` subtracts one from the number of waiting documents.
            self.stats.update_waiting(now, false);
        }
    }

    /// Resumes the wait for the first call after a turnaround of `duration`.
    pub(crate) fn resume_dial_wait(&mut self, now: Time, id: JobId, duration: Span) {
        let job = self.get_mut(id);
        if std::mem::take(&mut job.is_wait_suspended) {
            job.ready_at = job.ready_at.map(|ready_at| (ready_at + duration).min(now));
            self.stats.update_waiting(now, true);
        }
    }

    /// Records that a server has fetched the job from the shared queue to encode and send it.
    pub(crate) fn mark_fetched(&mut self, now: Time, id: JobId) {
        self.end_dial_wait(now, id);
        let job = self.get_mut(id);
        if job.ready_at.is_some() && job.dials == 0 {
            job.fetched_at = Some(now);
        }
    }
}
