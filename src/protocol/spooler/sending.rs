//! Handles outgoing faxes: encodes, dials, retries and reports the result (reference numerals 62,
//! 63 and 60 in the patent).

use super::{FaxPhase, NotifyPolicy, PrecheckPolicy, SharingState, SpoolerStep};
use crate::base::ids::JobId;
use crate::protocol::interface::{CallEnd, DiagnosisResult, Outbox, Output, Timer};
use crate::protocol::message::{CallResult, Message};
use crate::protocol::parts::Part;

impl<H: SharingState, O: Outbox> SpoolerStep<'_, H, O> {
    /// Starts an attempt to send a fax. An overdue (expired) fax fails, and a deferred fax waits
    /// for its send time. Any other fax is sent. If the precheck policy requires it, a diagnosis (a
    /// check of the server's parts) comes first, except for a fax that a peer has handed over.
    pub(in crate::protocol) fn start_sending(&mut self, id: JobId) {
        let has_precheck = self.config.precheck != PrecheckPolicy::Never;
        let Some(fax) = self.fax(id) else { return };
        if fax.overdue {
            self.finish(id, CallResult::TimedOut);
        } else if fax.options.deferred {
            self.enter_phase(id, FaxPhase::WaitingToDial);
            self.out.put(Output::Await(Timer::Redial(id)));
        } else if has_precheck && fax.requester.is_none() {
            self.enter_phase(id, FaxPhase::Diagnosing);
        } else {
            self.send_locally(id);
        }
    }

    /// Sends the fax from this server, encoding it first if necessary.
    pub(in crate::protocol) fn send_locally(&mut self, id: JobId) {
        let is_encoded = self.fax(id).is_some_and(|fax| fax.encoded);
        self.enter_phase(id, if is_encoded { FaxPhase::Calling } else { FaxPhase::Converting });
    }

    /// Sends the fax if the diagnosis found all the parts that it needs usable. Otherwise returns
    /// the fax's ID and the part that it lacks.
    pub(super) fn on_outgoing_diagnosed(
        &mut self,
        id: JobId,
        diagnosis: DiagnosisResult,
    ) -> Option<(JobId, Part)> {
        let shortage = diagnosis.unusable.primary_shortage();
        if shortage.is_none() {
            self.send_locally(id);
        }
        shortage.map(|part| (id, part))
    }

    /// Handles the end of an outgoing call. If the call failed for lack of a line or a working
    /// modem, returns the fax's ID and that part.
    pub(super) fn on_outgoing_call_ended(
        &mut self,
        id: JobId,
        end: CallEnd,
    ) -> Option<(JobId, Part)> {
        let retries = self.retries;
        let reports_in_doubt = self.config.tolerates_lost_replies;
        let fax = self.fax(id)?;
        let Some(result) = end.result() else {
            if fax.overdue {
                self.finish(id, CallResult::TimedOut);
                return None;
            }
            return Some((id, if end == CallEnd::ModemFailed { Part::Modem } else { Part::Line }));
        };
        if result == CallResult::Sent {
            self.finish(id, result);
        } else if fax.overdue {
            self.finish(id, CallResult::TimedOut);
        } else {
            let retry_delay = fax.failures.record(result, retries);
            if reports_in_doubt && end == CallEnd::Unconfirmed {
                self.out.put(Output::InDoubt(id));
            }
            match retry_delay {
                Some(delay) => {
                    self.out.put(Output::Arm { timer: Timer::Redial(id), span: delay });
                    self.enter_phase(id, FaxPhase::WaitingToDial);
                }
                None => self.finish(id, result),
            }
        }
        None
    }

    /// Handles the redial timer, which marks the time of a retry, the earliest send time, or the
    /// driver's request to dial a waiting fax out of turn.
    pub(super) fn on_redial_timer(&mut self, id: JobId) {
        match self.fax(id) {
            Some(fax) if fax.phase == FaxPhase::WaitingToDial => {
                fax.options.deferred = false;
                self.start_sending(id);
            }
            Some(fax) if fax.phase == FaxPhase::WaitingForLine => self.send_locally(id),
            _ => {}
        }
    }

    /// Reports `result` to the client (the patent's message **m**) and deletes the fax. If the
    /// notify policy requires an acknowledgement, the fax is deleted only when that arrives.
    pub(in crate::protocol) fn finish(&mut self, id: JobId, result: CallResult) {
        if self.config.notify == NotifyPolicy::UntilAcknowledged {
            return self.enter_phase(id, FaxPhase::Ended(result));
        }
        let Some(client) = self.fax(id).map(|fax| fax.client()) else { return };
        self.remove(id);
        self.send(client, Message::Result { job: id, round: 0, result });
        self.out.put(Output::Discard(id));
    }
}
