//! Tracks when and how often servers dial, for protocols that
//! [declare](crate::protocol::Guarantees) that they respect send times or a dial limit.

use smallvec::SmallVec;

use super::{JobSpec, Setting};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{Assumptions, CallResult, FaxAttempts, RetryPolicy};

/// A call that violates a declared guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::verify) enum DialViolation {
    /// The call was made before the job's send time.
    TooEarly(JobId),
    /// The server exceeded the dial limit for the job.
    OverLimit(JobId, ServerId),
}

/// The calls that servers have made, and any violation among them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct DialLog {
    /// Deferred jobs whose send time has not been reached.
    not_due: SmallVec<JobId, 2>,
    /// Those of them that have expired, and so cannot become due first at another server.
    expired_early: SmallVec<JobId, 2>,
    /// The maximum number of calls per server and job, if the protocol declares a limit.
    limit: Option<u32>,
    /// One (job, calling server) entry for each call since that server last received the job,
    /// sorted.
    calls: SmallVec<(JobId, ServerId), 2>,
    /// The failed calls of each job, unless a shared queue or a replicated record counts them.
    attempts: SmallVec<FaxAttempts, 2>,
    max_attempts: u32,
    pub(super) violation: Option<DialViolation>,
}

impl DialLog {
    pub(super) fn new(setting: &Setting) -> Self {
        let Assumptions { guarantees, has_queue, copies, .. } = setting.policy.assumptions();
        let counted_jobs = if has_queue || copies > 1 { 0 } else { setting.jobs.len() };
        let is_deferred = |job: &JobSpec| {
            matches!(
                job,
                JobSpec::Outgoing(.., options) | JobSpec::Again(.., options) if options.deferred
            )
        };
        let deferred =
            (1..).zip(&setting.jobs).filter(|(_, job)| guarantees.send_times && is_deferred(job));
        Self {
            not_due: deferred.map(|(id, _)| JobId(id)).collect(),
            limit: guarantees.dial_limit.then_some(setting.attempts),
            expired_early: SmallVec::new(),
            calls: SmallVec::new(),
            violation: None,
            attempts: std::iter::repeat_n(FaxAttempts::default(), counted_jobs).collect(),
            max_attempts: setting.attempts,
        }
    }

    /// Records that a server's timer for the send time of `job` has fired.
    pub(super) fn mark_due(&mut self, job: JobId) {
        self.not_due.retain(|other| *other != job);
    }

    /// Resets the count of calls that `server` has made for `job`, because it has received the job
    /// again.
    pub(super) fn reset(&mut self, job: JobId, server: ServerId) {
        self.calls.retain(|call| *call != (job, server));
    }

    pub(super) fn is_due(&self, job: JobId) -> bool {
        !self.not_due.contains(&job)
    }

    pub(super) fn mark_expired(&mut self, job: JobId) {
        if !self.is_due(job)
            && let Err(index) = self.expired_early.binary_search(&job)
        {
            self.expired_early.insert(index, job);
        }
    }

    pub(super) fn has_expired_early(&self, job: JobId) -> bool {
        self.expired_early.contains(&job)
    }

    fn limits(&self) -> RetryPolicy {
        RetryPolicy { dials: self.max_attempts, tries: self.max_attempts, ..RetryPolicy::default() }
    }

    pub(super) fn record_failure(&mut self, job: JobId) {
        let limits = self.limits();
        if let Some(attempts) = self.attempts.get_mut(job.index() - 1) {
            // Both limits are equal, so the kind of failure need not distinguish states.
            attempts.record(CallResult::Busy, &limits);
        }
    }

    pub(super) fn record_handover(&mut self, job: JobId) {
        if let Some(attempts) = self.attempts.get_mut(job.index() - 1) {
            attempts.hand_over();
        }
    }

    pub(super) fn needs_expiry(&self, job: JobId) -> bool {
        self.attempts
            .get(job.index() - 1)
            .is_some_and(|attempts| attempts.needs_expiry(&self.limits()))
    }

    pub(super) fn record_call(&mut self, job: JobId, server: ServerId) {
        if self.not_due.contains(&job) {
            self.violation = Some(DialViolation::TooEarly(job));
        }
        let Some(limit) = self.limit else { return };
        self.calls.push((job, server));
        self.calls.sort_unstable();
        if self.calls.iter().filter(|call| **call == (job, server)).count() > limit as usize {
            self.violation = Some(DialViolation::OverLimit(job, server));
        }
    }

    /// Drops the counts for jobs that their server no longer stores.
    pub(super) fn retain(&mut self, has_job: impl Fn(JobId, ServerId) -> bool) {
        self.calls.retain(|&(job, server)| has_job(job, server));
    }

    pub(super) fn remap_servers(&mut self, map_id: &impl Fn(ServerId) -> ServerId) {
        self.calls.iter_mut().for_each(|(_, server)| *server = map_id(*server));
        self.calls.sort_unstable();
    }
}
