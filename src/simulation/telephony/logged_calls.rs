//! Makes the calls of a replayed fax go as they did in the log: its attempts fail in the same way,
//! and faxes that shared a call do so again. The server's own rules still decide when it retries.

use super::calls::{CallKind, ChannelSource};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::node::station;
use crate::protocol::{CallEnd, CallResult};
use crate::record::causes::Cause;
use crate::simulation::{Core, FollowUp};

/// How often a fax that waits for the call of another checks whether that call can still come.
const RECHECK_INTERVAL: Span = Span::from_secs(10);

impl Core<'_, '_> {
    /// Holds back the dial of `job` while the fax whose call it shares is still to be sent. Returns
    /// whether it did.
    pub(crate) fn wait_for_preceding_fax(&mut self, server: ServerId, job: JobId) -> bool {
        let row = self.faxes.logged_calls(job).and_then(|calls| calls.preceding);
        let Some(preceding) =
            row.and_then(|row| self.faxes.job_of_row(self.faxes.get(job).source, row))
        else {
            return false;
        };
        let preceding = self.faxes.get(preceding);
        let is_pending = preceding.outcome.is_none() || preceding.call.is_some();
        if is_pending {
            self.postpone_dial(server, job, self.context.now + RECHECK_INTERVAL, Cause::Number);
        }
        is_pending
    }

    /// Fetches the next fax of an outgoing call from the queue for a line, so that it can follow.
    /// Called when the last page of the current fax is confirmed.
    pub(super) fn fetch_following_fax(&mut self, call_id: u32) {
        let call = &self.telephony[call_id];
        if call.kind == CallKind::Outgoing
            && let Some(job) = self.faxes.following_job(call.job())
        {
            self.context.follow_ups.push_back(FollowUp::DialOutOfTurn(call.server, job));
        }
    }

    /// Takes the outgoing fax that follows `previous` out of the postponed dials of `server`.
    fn take_following_dial(&mut self, server: ServerId, previous: JobId) -> Option<JobId> {
        let job = self.faxes.following_job(previous)?;
        let fax = self.faxes.get(job);
        let can_follow = fax.facsimile == self.faxes.get(previous).facsimile
            && fax.expires.is_none_or(|at| at > self.context.now)
            && self
                .faxes
                .logged_failure(job, fax.dials + 1)
                .is_none_or(|it| it.result == CallResult::Broken);
        (can_follow && self.remove_postponed_dial(server, job)).then_some(job)
    }

    /// Completes the current fax of a call and starts the one that followed it in the log. Returns
    /// `false`, and does nothing, if no such fax is ready.
    #[inline(never)]
    pub(super) fn continue_logged_call(&mut self, call_id: u32) -> bool {
        let call = &self.telephony[call_id];
        let kind = call.kind;
        let server = call.server;
        let line = call.line;
        let remote = call.remote;
        let channels = call.channels;
        let batch = call.batch;
        let v34 = call.times.v34();
        let Some(previous) = call.try_job() else { return false };
        let job = match kind {
            CallKind::Outgoing => self.take_following_dial(server, previous),
            CallKind::Incoming if self.servers.can_be_called(server) => {
                self.offer_following_fax(previous)
            }
            _ => None,
        };
        let Some(job) = job else { return false };
        self.telephony[call_id].is_continued = true;
        self.end_call(call_id, CallEnd::Complete);
        assert_eq!(self.telephony.next_call_id(), call_id, "the line's token stays valid");
        let capabilities = self.capabilities_for(server, job);
        if kind == CallKind::Outgoing {
            self.record_dial(server, job);
        } else {
            self.dispatch_event(server, station::Event::InboundCallEnded(previous));
            let fax = self.faxes.get_mut(job);
            (fax.dials, fax.home, fax.coding) = (1, server, capabilities.coding);
        }
        let near = (server, line);
        self.start_or_continue_call(
            kind,
            Some(job),
            capabilities,
            near,
            remote,
            ChannelSource::Continued(channels),
        );
        let call = &mut self.telephony[call_id];
        (call.batch, call.times) = (batch, call.times.with_v34(v34));
        true
    }
}
