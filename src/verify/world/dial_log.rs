//! When and how often servers call, for protocols that [declare](crate::protocol::Guarantees) limits on that.

use smallvec::SmallVec;

use super::{Offered, Setting};
use crate::ids::{JobId, ServerId};

/// A call that should not have been made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::verify) enum WrongCall {
    /// No server has waited for the job's send time yet.
    Early(JobId),
    /// The server has used up its dials.
    Surplus(JobId, ServerId),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct DialLog {
    /// Deferred jobs whose send time has not come.
    not_due: SmallVec<[JobId; 2]>,
    /// How often a server may call for a job, if that is declared.
    limit: Option<u32>,
    /// One entry for each call since the server was given the job, in order.
    calls: SmallVec<[(JobId, ServerId); 2]>,
    pub(super) wrong: Option<WrongCall>,
}

impl DialLog {
    pub(super) fn new(setting: &Setting) -> Self {
        let guarantees = setting.rules.assumptions().guarantees;
        let is_deferred = |job: &Offered| matches!(job, Offered::Outgoing(.., handling) | Offered::Again(.., handling) if handling.deferred);
        let deferred =
            (1..).zip(&setting.jobs).filter(|(_, job)| guarantees.send_times && is_deferred(job));
        Self {
            not_due: deferred.map(|(id, _)| JobId(id)).collect(),
            limit: guarantees.dial_limit.then_some(setting.attempts),
            calls: SmallVec::new(),
            wrong: None,
        }
    }

    /// A server's timer for the job's send time has run out.
    pub(super) fn is_due(&mut self, job: JobId) {
        self.not_due.retain(|other| *other != job);
    }

    /// Resets the count when a server receives the job again.
    pub(super) fn reset(&mut self, job: JobId, server: ServerId) {
        self.calls.retain(|call| *call != (job, server));
    }

    pub(super) fn call(&mut self, job: JobId, server: ServerId) {
        if self.not_due.contains(&job) {
            self.wrong = Some(WrongCall::Early(job));
        }
        let Some(limit) = self.limit else { return };
        self.calls.push((job, server));
        self.calls.sort_unstable();
        if self.calls.iter().filter(|call| **call == (job, server)).count() > limit as usize {
            self.wrong = Some(WrongCall::Surplus(job, server));
        }
    }

    /// Keeps the counts of the jobs that servers still have.
    pub(super) fn retain(&mut self, has_job: impl Fn(JobId, ServerId) -> bool) {
        self.calls.retain(|&mut (job, server)| has_job(job, server));
    }

    pub(super) fn rename(&mut self, name: &impl Fn(ServerId) -> ServerId) {
        self.calls.iter_mut().for_each(|(_, server)| *server = name(*server));
        self.calls.sort_unstable();
    }
}
