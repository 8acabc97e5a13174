//! The properties of a call that depend on its fax: its messages, page sizes and duration, and the
//! response of the far end.

use super::Faxes;
use super::jobs::Direction;
use crate::base::engine::Digest;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::{CallResult, HandoverPurpose, Header, Medium, Message, Node, Request};
use crate::record::causes::FailureReason;
use crate::scenario::{FacsimileSpec, Scenario};
use crate::simulation::Context;
use crate::simulation::observer::{Departure, DialAttempt, DialOutcome};
use crate::simulation::telephony::calls::{Call, CallKind, FarEndResponse};

impl Faxes {
    /// Returns the `Departure` that represents, in the trace, the fax that `call` carries between a
    /// server and a facsimile.
    #[inline]
    pub(crate) fn fax_departure(&self, call: &Call) -> Departure {
        let job = call.job();
        let server = Node::Server(call.server);
        let client = self.get(job).client;
        let facsimile = self.get(job).facsimile;
        let header = Header::of_client(client);
        let (from, to, message) = if call.kind == CallKind::Incoming {
            let request = Request::Keep(client);
            (Node::Facsimile(facsimile), server, Message::Image { job, request, header })
        } else {
            (server, Node::Facsimile(facsimile), Message::CodedData { job, to: facsimile, header })
        };
        Departure { from, to, way: Medium::Pstn, message, header_only: false }
    }

    /// Returns the encoded size of the current page of `call`.
    #[inline]
    pub(crate) fn page_size(&self, scenario: &Scenario, call: &Call) -> Bytes {
        let page_sizes = self.get(call.job()).page_sizes(&scenario.documents, call.pages_confirmed);
        page_sizes.encoded(call.encoding)
    }

    /// Whether `server` must keep the pages of a dropped call because the facsimile will send the
    /// rest in its next call. This applies only to a protocol without session feedback (reports of
    /// how calls ended). Such a protocol forgets a dropped call and would delete the pages.
    #[inline]
    pub(crate) fn keeps_pages_for_next_call(
        &self,
        context: &Context<'_>,
        server: ServerId,
        id: JobId,
    ) -> bool {
        let job = self.get(id);
        job.direction == Direction::Incoming
            && job.outcome.is_none()
            && !job.accepted
            && job.call.is_none()
            && job.receiver == Some(server)
            && !job.holders.contains(&server)
            && !context.reports_how_transfers_end()
            && self.caller_can_resume(context.scenario, id)
    }

    /// Returns whether `job` waits for a call of this `kind`. It does not for a control message, nor
    /// for its second copy once it has been accepted.
    #[inline]
    pub(crate) fn delays_job(&self, kind: CallKind, job: JobId) -> bool {
        match kind {
            CallKind::Handover(message) => {
                !self.get(job).accepted
                    || message
                        .header()
                        .is_none_or(|header| header.purpose != HandoverPurpose::Mirror)
            }
            _ => !matches!(kind, CallKind::Control(_) | CallKind::Held),
        }
    }

    /// Returns the holding time for the next call of job `id`, if the scenario specifies one,
    /// scaled to the fraction of pages still to be sent.
    #[inline]
    pub(crate) fn remaining_holding_time(
        &mut self,
        context: &mut Context<'_>,
        id: JobId,
        pages_done: u32,
    ) -> Option<Span> {
        if let Some(drop) = self.logged_drop(id).filter(|drop| drop.duration > Span::ZERO) {
            return Some(drop.duration);
        }
        let job = self.get(id);
        let total = job.call_time;
        let page_count = u64::from(job.page_count());
        let total = if let Some(total) = total {
            total
        } else {
            let distribution =
                context.scenario.documents[job.document as usize].holding_time.as_ref()?;
            let mut stream = self.job_streams.holding_time.at(u64::from(id.0), 1);
            let total = Span::from_secs_f64(distribution.sample(&mut stream));
            stream.fold_into(&mut context.digest);
            self.get_mut(id).call_time = Some(total);
            total
        };
        let pages_left = u128::from(page_count - u64::from(pages_done));
        let nanos = u128::from(total.as_nanos()) * pages_left / u128::from(page_count);
        Some(Span::from_nanos(nanos as u64))
    }

    /// Whether a log or a `holding-time` gives the duration of the calls of job `id`.
    pub(crate) fn has_fixed_duration(&self, scenario: &Scenario, id: JobId) -> bool {
        let job = self.get(id);
        job.call_time.is_some() || scenario.documents[job.document as usize].holding_time.is_some()
    }

    /// Whether the facsimile sending job `id` resumes at the page where its last call dropped.
    pub(crate) fn caller_can_resume(&self, scenario: &Scenario, id: JobId) -> bool {
        scenario.facsimiles[self.get(id).facsimile.index()].resumes
    }

    /// Samples the facsimile's response to dial number `attempt` of `job`.
    #[inline]
    pub(crate) fn sample_far_end_response(
        &self,
        digest: &mut Digest,
        job: JobId,
        attempt: u32,
        spec: &FacsimileSpec,
    ) -> FarEndResponse {
        if let Some(response) = self.logged_response(job, attempt) {
            return response;
        }
        if spec.busy + spec.no_answer == 0.0 {
            return FarEndResponse::Answer;
        }
        let mut stream = self.job_streams.far_end_busy.at(u64::from(job.0), attempt);
        let sample = stream.unit_open();
        stream.fold_into(digest);
        if sample < spec.busy {
            FarEndResponse::Busy
        } else if sample < spec.busy + spec.no_answer {
            FarEndResponse::NoAnswer
        } else {
            FarEndResponse::Answer
        }
    }

    /// Clears the current call of `job` if it is still `call_id`. A newer call may have replaced
    /// it.
    #[inline]
    pub(crate) fn detach_call(&mut self, call_id: u32, job: JobId) {
        let current_call = &mut self.get_mut(job).call;
        if *current_call == Some(call_id) {
            *current_call = None;
        }
    }

    /// Describes the latest dial for job `id`.
    #[inline]
    pub(crate) fn latest_dial(
        &self,
        id: JobId,
        server: ServerId,
        outcome: DialOutcome,
    ) -> DialAttempt {
        let job = self.get(id);
        let direction = job.direction;
        let source = job.source;
        let client = job.client;
        DialAttempt {
            job: id,
            direction,
            source,
            client,
            number: job.dials,
            server,
            finds: outcome,
        }
    }

    /// Returns the result to report for `job`, which has expired. If a retry rule let it expire, that
    /// is the result of its last call.
    pub(crate) fn result_of_expired_fax(&self, job: JobId) -> CallResult {
        let given_up =
            if self.logged_calls(job).is_none() { self.get(job).calls.given_up } else { None };
        match given_up {
            Some(FailureReason::Busy) => CallResult::Busy,
            Some(FailureReason::NoAnswer) => CallResult::NoAnswer,
            Some(FailureReason::Shortened | FailureReason::Broken) => CallResult::Broken,
            _ => CallResult::TimedOut,
        }
    }
}
