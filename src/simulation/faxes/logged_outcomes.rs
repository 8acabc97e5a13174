//! Looks up how the calls of a replayed fax went according to its log.

use super::Faxes;
use crate::base::ids::JobId;
use crate::base::units::Span;
use crate::protocol::CallResult;
use crate::record::causes::FailureReason;
use crate::scenario::FailedCall;
use crate::simulation::accounts::causes::failure_reason_for;
use crate::simulation::telephony::calls::{CallKind, CallStage, FarEndResponse};

impl Faxes {
    /// Returns how attempt number `attempt` of `job` fails, counting from 1. A fax that was given
    /// up never succeeds.
    #[inline]
    pub(crate) fn logged_failure(&self, job: JobId, attempt: u32) -> Option<FailedCall> {
        let calls = self.logged_calls(job)?;
        let last = if calls.is_given_up { calls.failed.last() } else { None };
        calls.failed.get(attempt.checked_sub(1)? as usize).or(last).copied()
    }

    /// Returns how the current attempt of `job` drops, if it does.
    #[inline]
    pub(crate) fn logged_drop(&self, job: JobId) -> Option<FailedCall> {
        let failure = self.logged_failure(job, self.get(job).dials);
        failure.filter(|failure| failure.result == CallResult::Broken)
    }

    /// Returns the far end's response to an attempt of `job` that fails in the log.
    #[inline]
    pub(super) fn logged_response(&self, job: JobId, attempt: u32) -> Option<FarEndResponse> {
        Some(match self.logged_failure(job, attempt)?.result {
            CallResult::Busy => FarEndResponse::Busy,
            CallResult::NoAnswer => FarEndResponse::NoAnswer,
            _ => FarEndResponse::Answer,
        })
    }

    /// Returns the logged duration of the current attempt of `job`, if that attempt is never
    /// answered and stays in `stage`.
    #[inline]
    pub(crate) fn logged_dial_time(
        &self,
        kind: CallKind,
        job: Option<JobId>,
        stage: CallStage,
    ) -> Option<Span> {
        if kind != CallKind::Outgoing {
            return None;
        }
        let job = job?;
        let failure = self.logged_failure(job, self.get(job).dials)?;
        let is_as_logged = matches!(
            (failure.result, stage),
            (CallResult::Busy, CallStage::BusyTone) | (CallResult::NoAnswer, CallStage::Unanswered)
        );
        (is_as_logged && failure.duration > Span::ZERO).then_some(failure.duration)
    }

    /// Returns why `job` failed, if it has had all the attempts after which it was given up in the
    /// log.
    pub(crate) fn logged_failure_reason(&self, job: JobId) -> Option<FailureReason> {
        let calls = self.logged_calls(job)?;
        let is_over = calls.is_given_up && self.get(job).dials as usize >= calls.failed.len();
        if is_over { calls.failed.last().map(|last| failure_reason_for(last.result)) } else { None }
    }

    #[inline(always)]
    pub(crate) fn following_job(&self, job: JobId) -> Option<JobId> {
        self.job_of_row(self.get(job).source, self.logged_calls(job)?.following?)
    }
}
