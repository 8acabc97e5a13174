//! The life cycle of an outbound fax: submission, encoding, calling, redialling, queueing for a
//! line and reporting the result. This is the outbound half of the patent's main control (reference
//! numeral 59). Inputs that occur for both directions also start here, and are passed on to the
//! `inbound` module if necessary.
//!
//! A job's *owner* deals with its client. A *helper* processes the job for
//! another server, its *delegator*. A *diagnosis* is a
//! check of this server's parts, such as its lines, and an *inquiry* is one round of asking the
//! peers for help. Bold letters name [messages](Message).

use super::ask_in_turn::intervals_to_skip;
use super::job::{InquiryStage, Job, OutboundState, PageState, ReceptionState, SendPhase, Task};
use super::{Mutant, Server, StepContext};
use crate::base::ids::JobId;
use crate::base::units::Bytes;
use crate::protocol::contract::Protocol as _;
use crate::protocol::interface::{CallEnd, DiagnosisResult, Outbox, Output, Timer};
use crate::protocol::message::{CallResult, HandoverSide, Message, Term};
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;

impl<O: Outbox> StepContext<'_, O> {
    pub(super) fn outbound(&mut self, id: JobId) -> Option<&mut OutboundState> {
        self.job(id).and_then(Job::as_outbound)
    }

    /// Returns the job's outbound state if the job is in `phase` and not suspended.
    pub(super) fn outbound_in_phase(
        &mut self,
        id: JobId,
        phase: SendPhase,
    ) -> Option<&mut OutboundState> {
        self.job(id)
            .filter(|job| !job.suspended)
            .and_then(Job::as_outbound)
            .filter(|outbound| outbound.phase == phase)
    }

    /// Handles a client's submission. A duplicate of an accepted job is accepted again.
    pub(super) fn on_submitted(&mut self, id: JobId, message: Message) {
        let is_resubmission = message.header().is_some_and(|it| it.is_resubmission());
        if self.is_replicating() {
            return self.replicate_submission(id, message, is_resubmission);
        }
        if let Some(job) = self.job(id) {
            // An inbound job has no result message, so a helper has to repeat the owner's
            // acceptance for a client that has failed over to it.
            if job.is_owner && job.accepted || !job.is_owner && job.as_inbound().is_some() {
                self.out.put(Output::Accept(id));
            }
            return;
        }
        let Some(mut job) = Job::from_message(message, SendPhase::AwaitingAcceptance) else {
            return;
        };
        (job.is_owner, job.accepted, job.term) =
            (true, false, job.term.after(self.server.setup.id));
        if let Some(outbound) = job.as_outbound() {
            // The server that had the fax may have accepted it unknown to the client, and may send
            // it. A failure here is then not the whole truth.
            outbound.in_doubt = is_resubmission && !self.server.peers.is_empty();
        }
        self.server.jobs.insert(job);
        self.arm_expiry_timer(id);
        self.accept(id);
    }

    /// Accepts a new job and notifies its sender: a client or a calling fax machine.
    pub(super) fn accept(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        job.accepted = true;
        match &mut job.task {
            Task::Send(_) => {
                self.out.put(Output::Accept(id));
                self.start_sending(id);
            }
            Task::Receive(inbound) if inbound.page == PageState::Stored => {
                inbound.page = PageState::None;
                self.out.put(Output::Confirm(id));
            }
            // A client submitted the document for another client, or a peer relayed it.
            Task::Receive(_) => {
                self.send_acceptance(id);
                self.notify_or_deliver(id);
                self.diagnose(id);
            }
        }
    }

    /// Chooses the next step towards sending the fax: ends an expired job, recovers a lost
    /// document, moves the job off a draining server, waits for a deferred send time, or diagnoses
    /// the parts needed to send it. Skips the diagnosis if there is no live peer to ask for help.
    pub(super) fn start_sending(&mut self, id: JobId) {
        let has_no_live_peers = self.live_peers().next().is_none();
        let should_evacuate = self.should_evacuate();
        self.leave_queue(id);
        let Some(job) = self.job(id) else { return };
        let can_evacuate =
            should_evacuate && job.is_owner && job.is_movable() && !job.has_failed_inquiry();
        let deferred = job.options.deferred;
        let expired = job.expired;
        let Some(outbound) = job.as_outbound() else { return };
        if expired {
            return self.end_outbound(id, CallResult::TimedOut);
        }
        if !outbound.stored {
            return self.on_outbound_lost(id);
        }
        outbound.phase = SendPhase::Diagnosing;
        if can_evacuate {
            self.evacuate(id);
        } else if deferred {
            self.await_send_time(id);
        } else if has_no_live_peers {
            self.send_locally(id);
        } else {
            self.diagnose(id);
        }
    }

    fn await_send_time(&mut self, id: JobId) {
        if let Some(outbound) = self.outbound(id) {
            outbound.phase = SendPhase::AwaitingDial;
            self.out.put(Output::Await(Timer::Redial(id)));
        }
    }

    /// Handles the diagnosis of a job's parts. If one is unusable, asks the peers for help, unless
    /// an earlier request found no helper.
    pub(super) fn on_job_diagnosed(&mut self, id: JobId, diagnosis: DiagnosisResult) {
        if self.settings.copies > 1 {
            self.server.intents.set_lines(diagnosis.free.lines_in_all);
        }
        let should_evacuate = self.should_evacuate();
        let Some(job) = self.job(id).filter(|job| !job.suspended) else { return };
        let must_move = should_evacuate && job.size == Bytes::ZERO && job.is_movable();
        job.size = diagnosis.size;
        let inquiry_failed = job.has_failed_inquiry();
        let Some(outbound) = job.as_outbound() else {
            return self.on_inbound_diagnosed(id, diagnosis);
        };
        if outbound.phase != SendPhase::Diagnosing {
            return;
        }
        if must_move {
            return self.request_help(id, Part::Modem);
        }
        let cannot_call = diagnosis.free.lines_in_all == 0 || diagnosis.unusable.has(Part::Modem);
        if cannot_call && self.hand_back(id) {
            return;
        }
        match diagnosis.unusable.primary_shortage() {
            None => self.send_locally(id),
            Some(_) if inquiry_failed => self.send_locally(id),
            Some(shortage) => {
                self.request_help(id, shortage);
                self.record_local_resources(id, &diagnosis);
            }
        }
    }

    /// Returns whether this server has reached the attempt limit for the job.
    pub(super) fn has_reached_dial_limit(&mut self, id: JobId) -> bool {
        let max_dials = self.server.setup.retries.dials;
        self.outbound(id).is_some_and(|outbound| outbound.calls >= max_dials)
    }

    /// Encodes the document if necessary, then dials. Every call starts here, so this function
    /// enforces the send time and the attempt limit.
    pub(super) fn send_locally(&mut self, id: JobId) {
        let is_replicating = self.is_replicating();
        if is_replicating && !self.server.stores_copy(id) {
            return;
        }
        if self.has_reached_dial_limit(id) {
            return self.end_outbound(id, CallResult::Broken);
        }
        let Some(job) = self.job(id) else { return };
        if job.options.deferred {
            return self.await_send_time(id);
        }
        let delegator = job.delegator;
        let Some(outbound) = job.as_outbound() else { return };
        if outbound.encoded {
            outbound.phase = SendPhase::Calling;
            outbound.calls += u32::from(!is_replicating);
            let to = outbound.to;
            self.out.put(Output::Dial { job: id, to });
            // The call now uses the reserved line.
            if let Some(link) = delegator {
                self.release_reservation(link.peer, id);
            } else if is_replicating {
                self.release_used_reservation(id);
            }
        } else {
            outbound.phase = SendPhase::Encoding;
            self.out.put(Output::Code(id));
        }
    }

    /// Handles the completion of encoding or decoding.
    pub(super) fn on_image_processed(&mut self, id: JobId) {
        self.render_next_after(id);
        let Some(outbound) = self.outbound_in_phase(id, SendPhase::Encoding) else {
            return self.on_decoded(id);
        };
        outbound.encoded = true;
        outbound.phase = SendPhase::AskingPeers;
        let offer_count = self.inquiry(id).map_or(0, |inquiry| inquiry.offers.len());
        match self.inquiry(id).map(|inquiry| inquiry.stage) {
            Some(InquiryStage::Encoding) => self.try_next_offer(id),
            // A late offer arrived during encoding.
            Some(InquiryStage::NoHelper) if offer_count > 0 => self.select_helper(id),
            _ => self.send_locally(id),
        }
    }

    /// Handles a failure of image processing during encoding or decoding. A fax for which no peer
    /// had an image processor either waits for the next round.
    pub(super) fn on_image_processing_failed(&mut self, id: JobId) {
        self.render_next_after(id);
        let has_asked = self.inquiry(id).is_some_and(|inquiry| {
            inquiry.stage == InquiryStage::NoHelper && inquiry.shortage == Part::Imaging
        });
        match self.outbound_in_phase(id, SendPhase::Encoding) {
            Some(outbound) if has_asked => outbound.phase = SendPhase::WaitingFor(Part::Imaging),
            Some(_) => self.request_help(id, Part::Imaging),
            None => self.on_decoding_failed(id),
        }
    }

    pub(super) fn on_call_ended(&mut self, id: JobId, end: CallEnd) {
        if self.outbound(id).is_none() {
            return self.on_inbound_call_ended(id, end);
        }
        if !self.count_call(id, end) {
            return;
        }
        let dropped_call_counts_as_sent = self.has_mutant(Mutant::BrokenCallCounts);
        let has_no_live_peers = self.live_peers().next().is_none();
        let uses_shortest_queue = self.is_shortest_queue_enabled();
        let Some(job) = self.job(id) else { return };
        let must_queue_here =
            uses_shortest_queue && (job.delegator.is_some() || job.was_given_queue_slot());
        match end {
            CallEnd::Complete => self.end_outbound(id, CallResult::Sent),
            CallEnd::Broken if dropped_call_counts_as_sent => {
                self.end_outbound(id, CallResult::Sent);
            }
            _ if job.expired && end != CallEnd::Unconfirmed => {
                self.end_outbound(id, CallResult::TimedOut);
            }
            CallEnd::NotDialled
                if has_no_live_peers || must_queue_here || job.has_failed_inquiry() =>
            {
                self.wait_for_line(id);
            }
            // A part has become unusable since the diagnosis.
            CallEnd::NotDialled => self.start_sending(id),
            CallEnd::ModemFailed => self.request_help(id, Part::Modem),
            CallEnd::Busy => self.redial_or_give_up(id, CallResult::Busy),
            CallEnd::NoAnswer => self.redial_or_give_up(id, CallResult::NoAnswer),
            CallEnd::Broken => self.redial_or_give_up(id, CallResult::Broken),
            CallEnd::Unconfirmed => {
                self.mark_in_doubt(id);
                match self.settings.delivery {
                    Delivery::AtLeastOnce => self.redial_or_give_up(id, CallResult::Broken),
                    Delivery::AtMostOnce => self.end_outbound(id, CallResult::Unknown),
                }
            }
        }
    }

    /// Updates the job's count of calls. Returns `false` if the job was not dialling.
    fn count_call(&mut self, id: JobId, end: CallEnd) -> bool {
        let is_replicating = self.is_replicating();
        let was_dialled = end != CallEnd::NotDialled;
        self.leave_intent_queue(id);
        let job = self.job(id).filter(|job| !job.suspended);
        let Some(outbound) = job.and_then(Job::as_outbound) else { return false };
        match outbound.phase {
            SendPhase::Calling if !is_replicating => {
                outbound.calls = outbound.calls.saturating_sub((!was_dialled).into());
            }
            SendPhase::InCall => {
                outbound.calls += u32::from(was_dialled);
                (outbound.has_intent, outbound.phase) = (false, SendPhase::Diagnosing);
            }
            // Any other end is that of an earlier dial, which this server has cancelled.
            SendPhase::Calling | SendPhase::Committing { holds_line: true } => return !was_dialled,
            _ => return false,
        }
        true
    }

    /// Queues the job for a line. If the queue is full, the job fails, unless this server is
    /// processing it for a peer. Such a job is queued regardless.
    fn wait_for_line(&mut self, id: JobId) {
        let Server { setup, waiting_for_line, .. } = &*self.server;
        let uses_shortest_queue = self.is_shortest_queue_enabled();
        let is_full =
            setup.waiting_room.is_some_and(|capacity| waiting_for_line.len() >= capacity as usize);
        let Some(job) = self.job(id) else { return };
        if is_full && job.delegator.is_none() && !job.was_given_queue_slot() {
            return self.end_outbound(id, CallResult::NoLine);
        }
        let Some(outbound) = job.as_outbound() else { return };
        outbound.phase = SendPhase::WaitingFor(Part::Line);
        outbound.has_queued = uses_shortest_queue;
        let priority = job.options.priority;
        self.server.waiting_for_line.insert(priority, id);
        let intervals_to_skip = intervals_to_skip(&self.server.waiting_for_line, id);
        if let Some(outbound) = self.outbound(id) {
            outbound.intervals_to_skip = intervals_to_skip;
        }
    }

    pub(super) fn leave_queue(&mut self, id: JobId) {
        if let Some(priority) = self.job(id).map(|job| job.options.priority) {
            self.server.waiting_for_line.remove(priority, id);
            self.server.slow_renderer.waiting.remove(priority, id);
        }
    }

    fn redial_or_give_up(&mut self, id: JobId, result: CallResult) {
        let retries = self.server.setup.retries;
        if self.job(id).is_some_and(|job| job.expired) {
            return self.end_outbound(id, CallResult::TimedOut);
        }
        let Some(outbound) = self.outbound(id) else { return };
        match outbound.failures.record(result, &retries) {
            Some(redial_delay) if outbound.calls < retries.dials => {
                (outbound.phase, outbound.pending_retry) = (SendPhase::AwaitingDial, Some(result));
                self.out.put(Output::Arm { timer: Timer::Redial(id), span: redial_delay });
            }
            _ => self.end_outbound(id, result),
        }
    }

    /// Hangs up the outbound call, or cancels the pending redial.
    pub(super) fn cancel_call(&mut self, id: JobId) {
        match self.outbound(id).map(|outbound| outbound.phase) {
            Some(
                SendPhase::Calling | SendPhase::Committing { holds_line: true } | SendPhase::InCall,
            ) => {
                self.out.put(Output::HangUp(id));
            }
            Some(SendPhase::AwaitingDial) => self.out.put(Output::Disarm(Timer::Redial(id))),
            _ => {}
        }
    }

    /// Handles the redial timer, which also signals a deferred job's send time. If the job is in
    /// the `Calling` phase, the input instead means that the driver had delayed the dial and has
    /// now [returned it](crate::protocol::Assumptions::takes_back_dials) without making a call.
    /// A job that waits for a line is dialled out of turn.
    pub(super) fn on_redial_timer(&mut self, id: JobId) {
        self.note_send_time_passed(id);
        let was_counted = !self.is_replicating();
        if let Some(outbound) = self.outbound_in_phase(id, SendPhase::Calling) {
            outbound.calls = outbound.calls.saturating_sub(was_counted.into());
            outbound.phase = SendPhase::WaitingFor(Part::Modem);
            let delegator = self.job(id).and_then(|job| job.delegator);
            if let Some(link) = delegator
                && self.server.draining
            {
                // Dialling again could mean waiting for the hours in which the fax may be sent,
                // which would block the drain. So ask the delegator to take the fax back.
                self.offer_back(id, link);
            }
        } else if let Some(outbound) = self.outbound_in_phase(id, SendPhase::AwaitingDial) {
            outbound.pending_retry = None;
            if let Some(job) = self.job(id) {
                job.options.deferred = false;
            }
            self.require_renewal(id);
            self.retry_sending(id);
        } else if self.server.waits_for_line(id) {
            self.leave_queue(id);
            self.send_locally(id);
            self.promote_first_queued_fax();
        }
    }

    /// Handles the expiry of a document. A call or handover in progress continues, and the job
    /// times out only if that attempt fails.
    pub(super) fn on_expired(&mut self, id: JobId) {
        let is_replicating = self.is_replicating();
        let Some(job) = self.job(id) else { return };
        let is_suspended_or_claimed = job.suspended || job.claimed_from.is_some();
        if job.is_awaiting_acceptance() && job.delegator.is_none() {
            // No result is sent, because the client still has the document and detects the expiry
            // itself.
            self.out.put(Output::Expired(id));
            return self.on_sender_gone(id);
        }
        let Some(outbound) = job.as_outbound() else { return self.on_inbound_expired(id) };
        match outbound.phase {
            SendPhase::Ended(_) => {}
            SendPhase::InCall | SendPhase::HandingOver(_) | SendPhase::AtHelper(_) => {
                job.expired = true;
            }
            SendPhase::Calling if !is_replicating => job.expired = true,
            _ if is_suspended_or_claimed => job.expired = true,
            _ if is_replicating => self.end_outbound(id, CallResult::TimedOut),
            _ => {
                self.cancel_call(id);
                self.end_outbound(id, CallResult::TimedOut);
            }
        }
    }

    /// Retries the job like a new one: first locally, then with the peers.
    pub(super) fn retry_sending(&mut self, id: JobId) {
        self.cancel_inquiry(id);
        self.start_sending(id);
    }

    /// Handles a part that has become usable again.
    pub(super) fn on_part_usable(&mut self, part: Part) {
        match part {
            Part::Disk => self.on_space_freed(),
            // A repair of the fax modem (`Part::Modem`) needs no action of its own, because the
            // driver then reports each idle line.
            Part::Line => {
                self.send_pending_probes();
                if let Some(id) = self.server.waiting_for_line.pop() {
                    self.send_locally(id);
                    self.review_job(id);
                    self.promote_first_queued_fax();
                }
            }
            Part::Modem => {}
            Part::Imaging => {
                for id in self.job_ids() {
                    self.on_imaging_repaired(id);
                    self.review_job(id);
                }
            }
        }
    }

    fn on_imaging_repaired(&mut self, id: JobId) {
        if self.outbound_in_phase(id, SendPhase::WaitingFor(Part::Imaging)).is_some() {
            self.retry_sending(id);
        } else {
            self.retry_decoding(id);
        }
    }

    /// Records that the fax may have been delivered.
    pub(super) fn mark_in_doubt(&mut self, id: JobId) {
        if let Some(outbound) = self.outbound(id) {
            outbound.in_doubt = true;
        }
        self.out.put(Output::InDoubt(id));
    }

    /// Ends an outbound job. The result (**m**) is resent until the client confirms it. If the fax
    /// was sent, its document is deleted at once, and otherwise on that confirmation.
    pub(super) fn end_outbound(&mut self, id: JobId, result: CallResult) {
        if self.is_replicating() {
            return self.end_replicated(id, result);
        }
        let own_id = self.server.setup.id;
        self.cancel_inquiry(id);
        self.leave_queue(id);
        if let Some(link) = self.job(id).and_then(|job| job.delegator) {
            // Release a reserved line that was never used.
            self.release_reservation(link.peer, id);
        }
        let Some(job) = self.job(id) else { return };
        job.claimed_from = None;
        if job.is_owner {
            // The final term (ownership epoch), which no takeover can supersede.
            job.term = Term::over(own_id);
        }
        let is_unconfirmed = job.unconfirmed_adoption.is_some();
        let Some(outbound) = job.as_outbound() else { return };
        // A failure says nothing about an earlier attempt that may have delivered the fax.
        let is_unknown = std::mem::take(&mut outbound.in_doubt) && result != CallResult::Sent;
        let result = if is_unknown { CallResult::Unknown } else { result };
        outbound.phase = SendPhase::Ended(result);
        if result == CallResult::Sent {
            self.out.put(Output::Discard(id));
        } else if is_unconfirmed && result != CallResult::Unknown {
            // The confirmation may be on its way. If none comes, the retry timer reports the result.
            return;
        }
        self.report_result(id);
    }

    /// Returns the result of a job that this server owns, if the client has not confirmed it yet.
    pub(super) fn unreported_result(&mut self, id: JobId) -> Option<CallResult> {
        match self.job(id).filter(|job| job.is_owner)?.task {
            Task::Send(OutboundState { phase: SendPhase::Ended(result), .. }) => Some(result),
            _ => None,
        }
    }

    /// Sends the result to the delegator, if any, and otherwise to the client.
    pub(super) fn report_result(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let delegator = job.delegator;
        let client = job.client;
        let Task::Send(OutboundState { phase: SendPhase::Ended(result), .. }) = &mut job.task
        else {
            return;
        };
        if job.unconfirmed_adoption.take().is_some() && *result != CallResult::Sent {
            *result = CallResult::Unknown;
        }
        let result = *result;
        if let Some(link) = delegator {
            self.send(link.peer, Message::Result { job: id, round: link.round, result });
            if self.has_mutant(Mutant::ResultNotKept) {
                self.stop_helping(id);
            }
        } else {
            self.out.put(Output::notify_result(client, id, result));
        }
    }

    /// Handles the client's acknowledgement of the last message about the job: the notification
    /// of a received fax (**e**) or the result (**m**).
    pub(super) fn on_client_ack(&mut self, id: JobId) {
        self.on_result_confirmed(id);
        let Some(job) = self.job(id).filter(|job| job.is_owner) else { return };
        if job.is_ended() {
            return self.finish_job(id);
        }
        // If a call is still delivering the document, the acknowledgement is for a notification
        // about an earlier call, and is ignored.
        if let Some(inbound) =
            job.as_inbound().filter(|it| it.reception == ReceptionState::Complete)
        {
            inbound.notified = true;
            if job.expired {
                // The client acknowledged only the notification, so it does not have the image.
                self.on_inbound_expired(id);
            }
        }
    }

    /// Removes a completed job, and tells its former owners.
    pub(super) fn finish_job(&mut self, id: JobId) {
        let own_id = self.server.setup.id;
        self.update_takeover_notices(id, Term::over(own_id));
        self.drop_spare_copy(id);
        self.discard_job(id);
        self.send_takeover_notices(|it| it.job == id);
    }

    /// Handles the loss of an outbound document from the local disk. A peer that may still have the
    /// document gets to send the fax. If there is no such peer, the job fails.
    pub(super) fn on_outbound_lost(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let in_doubt = job.claimed_from.take().is_some();
        if in_doubt {
            // The former owner may have sent the fax.
            self.mark_in_doubt(id);
            if self.settings.delivery == Delivery::AtMostOnce {
                return self.end_outbound(id, CallResult::Unknown);
            }
        }
        let Some(job) = self.job(id) else { return };
        let delegator = job.delegator;
        let may_have_arrived = job.is_in_doubt();
        match delegator {
            // Unlike a void, this result tells the delegator of the doubt. The job stays in doubt
            // here too, in case this server has to report it to the client.
            Some(link) if may_have_arrived => {
                if let Some(outbound) = self.outbound(id) {
                    outbound.phase = SendPhase::Ended(CallResult::DiskFailed);
                }
                self.release_reservation(link.peer, id);
                self.report_result(id);
            }
            Some(link) => {
                self.send_void(id, link, HandoverSide::Taker);
                self.discard_job(id);
            }
            // A former owner would continue without knowing of the doubt.
            _ if may_have_arrived => self.end_outbound(id, CallResult::Unknown),
            _ if self.cancel_takeover(id) => self.discard_job(id),
            _ => self.end_outbound(id, CallResult::DiskFailed),
        }
    }
}
