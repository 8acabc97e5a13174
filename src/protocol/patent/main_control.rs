//! Passes inputs to the spooler, which does the local work on faxes, and asks the peers for help
//! when the spooler reports a *shortage*: an unusable part, such as a line or the disk. Also tracks
//! the faxes held by *helpers*, the peers that took them over. The patent calls this component the
//! main control (reference numeral 59).
//!
//! A fax is outgoing if it has a `destination`, and incoming otherwise. Bold letters are the
//! one-letter codes of the [messages](Message).

use super::PatentStep;
use super::sharing::InquiryStage;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::interface::{CallEnd, Input, Node, Outbox, Output, Timer};
use crate::protocol::message::{CallResult, Message};
use crate::protocol::parts::Part;
use crate::protocol::selection::HelperSelector;
use crate::protocol::spooler::{FaxLocation, FaxPhase, PrecheckPolicy};

impl<O: Outbox> PatentStep<'_, O> {
    /// Passes `input` to the spooler, and handles any shortage that it reports.
    pub(super) fn run_spooler(&mut self, input: Input) {
        let Some((id, shortage)) = self.spooler().handle_input(input) else { return };
        let diagnoses_before_sending = self.config.precheck != PrecheckPolicy::Never;
        let Some(fax) = self.fax(id) else { return };
        match shortage {
            // A dial found no idle line, although an earlier diagnosis (a check of the parts) may
            // have found one. Start over, so that the peers can be asked. Queue the fax locally
            // instead if the policy makes no diagnosis, the fax came from a peer, or the peers have
            // already been tried (its round number is not 0).
            Part::Line if fax.phase == FaxPhase::Calling => {
                if diagnoses_before_sending && fax.requester.is_none() && fax.sharing.round == 0 {
                    self.spooler().start_sending(id);
                } else {
                    self.queue_for_line(id);
                }
            }
            // The processor was not merely slow, so the fax waits for its repair.
            Part::Imaging if std::mem::take(&mut fax.sharing.is_converting_unhelped) => {
                fax.phase = FaxPhase::WaitingForImaging;
            }
            // The peers are already being asked for disk space.
            Part::Disk if fax.is_receiving() && fax.sharing.inquiry.is_some() => {}
            _ => self.on_shortage(id, shortage),
        }
    }

    pub(super) fn is_queue_full(&self) -> bool {
        let waiting = self.server.spooler.waiting_for_line.len();
        self.server.setup.waiting_room.is_some_and(|capacity| waiting >= capacity as usize)
    }

    /// Queues the fax for a local line, or fails it if the queue is full.
    pub(super) fn queue_for_line(&mut self, id: JobId) {
        if self.is_queue_full() {
            self.spooler().finish(id, CallResult::NoLine);
        } else {
            self.spooler().enter_phase(id, FaxPhase::WaitingForLine);
        }
    }

    /// Continues without a helper although the local part `shortage` is unusable. The image
    /// processor gets the fax in any case, because it may only be slow. Otherwise the fax is sent, or
    /// announced to its client, as usual.
    pub(super) fn continue_locally(&mut self, id: JobId, shortage: Part) {
        let Some(fax) = self.fax(id) else { return };
        if shortage == Part::Imaging {
            fax.sharing.is_converting_unhelped = true;
            self.spooler().enter_phase(id, FaxPhase::Converting);
        } else if fax.destination.is_some() {
            // Encoding can proceed while the lines are busy, and a line may have become idle while
            // the peers were being asked. So the fax is queued only if dialling fails.
            self.spooler().send_locally(id);
        } else {
            self.spooler().notify_received(id);
        }
    }

    /// Handles the end of encoding or decoding, whether for local use or for a handover.
    pub(super) fn on_converted(&mut self, id: JobId) {
        let Some(fax) = self.fax(id) else { return };
        fax.sharing.is_converting_unhelped = false;
        if fax.sharing.inquiry.as_ref().is_some_and(|it| it.stage == InquiryStage::Encoding) {
            fax.encoded = true;
            self.start_handover(id);
        } else {
            self.run_spooler(Input::Coded(id));
        }
    }

    /// Handles the repair of the image processor. Faxes that are still collecting offers because
    /// the processor was unusable cancel their requests for help and stay local.
    pub(super) fn on_imaging_repaired(&mut self) {
        for fax in self.server.spooler.faxes.iter_mut() {
            let inquiry = fax.sharing.inquiry.as_ref();
            if inquiry.is_some_and(|it| {
                it.shortage == Part::Imaging && it.stage == InquiryStage::Collecting
            }) {
                fax.sharing.inquiry = None;
                fax.phase = FaxPhase::WaitingForImaging;
                self.out.put(Output::Disarm(Timer::Answers(fax.id)));
            }
        }
        self.run_spooler(Input::Usable(Part::Imaging));
    }

    /// Recovers after a restart. The disk and the recorded results (the patent's "communication
    /// management", reference numeral 60) survive, but open requests for help do not.
    pub(super) fn on_restarted(&mut self) {
        self.server.congested = false;
        self.server.selector = HelperSelector::default();
        self.start_state_report();
        for fax in self.server.spooler.faxes.iter_mut() {
            fax.sharing.inquiry = None;
            fax.sharing.is_converting_unhelped = false;
        }
        self.run_spooler(Input::Restarted);
    }

    /// Handles the helper's confirmation that it has the complete document of an incoming fax
    /// (message **d**). Deletes the local copy, and then notifies the client or forwards its
    /// waiting image request.
    pub(super) fn on_reception_complete(&mut self, id: JobId, helper: ServerId) {
        let Some(fax) = self.fax(id).filter(|fax| fax.location == FaxLocation::MovingTo(helper))
        else {
            return;
        };
        fax.location = FaxLocation::At(helper);
        let is_image_requested = fax.phase == FaxPhase::Converting;
        self.out.put(Output::Discard(id));
        if is_image_requested {
            self.on_image_request(id);
        } else {
            self.spooler().notify_received(id);
        }
    }

    /// Handles an image request, sent by the client (message **f**) or forwarded by its server
    /// (message **g**). If a helper has the image, forwards the request to it.
    pub(super) fn on_image_request(&mut self, id: JobId) {
        let medium = self.control_medium();
        match self.fax(id) {
            Some(fax) if let FaxLocation::At(helper) = fax.location => {
                if fax.destination.is_none() && !fax.is_receiving() {
                    let message = Message::ForwardedRequest { job: id, client: fax.client };
                    self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
                }
            }
            _ => self.spooler().on_image_request(id),
        }
    }

    /// Removes a fax whose image the helper has delivered to the client (message **h**).
    pub(super) fn on_transfer_complete(&mut self, id: JobId) {
        if self.fax(id).is_some_and(|fax| {
            fax.destination.is_none() && matches!(fax.location, FaxLocation::At(_))
        }) {
            self.spooler().remove(id);
        }
    }

    /// Forwards a helper's result (message **m**) to the client. Under the policies that forward
    /// without asking, the result "no line" counts as a failed forward instead.
    ///
    /// The result is forwarded even if this server forgot the handover in a crash and restarted the
    /// job. The patent cannot stop a call that this server has placed since, so the fax machine
    /// receives the document twice. The fax then stays open until that call ends.
    pub(super) fn on_helper_result(&mut self, id: JobId, helper: ServerId, result: CallResult) {
        if self.forwards_without_asking() && result == CallResult::NoLine {
            self.on_forward_failed(id, helper);
        } else if let Some(fax) = self.fax(id).filter(|fax| fax.destination.is_some()) {
            if fax.phase == FaxPhase::Calling {
                fax.sharing.helper_result = Some(result);
            } else {
                self.spooler().finish(id, result);
            }
        }
    }

    /// Handles the end of a call. A fax whose helper has reported meanwhile is not dialled again.
    pub(super) fn on_call_ended(&mut self, id: JobId, end: CallEnd) {
        match self.fax(id).and_then(|fax| fax.sharing.helper_result.take()) {
            Some(result) if end != CallEnd::Complete => self.spooler().finish(id, result),
            _ => self.run_spooler(Input::CallEnded { job: id, end }),
        }
    }
}
