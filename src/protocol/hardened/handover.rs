//! Hands documents over to helpers and handles their results. From the start of a handover until
//! the helper confirms, refuses or dies, this server keeps the document but does not work on it.
//!
//! A job's *owner* deals with the client's PC, the *terminal*. A *helper* is a peer that processes
//! a job for this server, and a *mirror* is a peer that holds its second copy. If this server is
//! itself a helper, it works for its *delegator*. An *inquiry* is one round of asking the peers for
//! offers of help. An outbound fax is *in doubt* if it may or may not have been sent. Bold letters
//! such as **m** name messages.

use super::job::{
    CopyState, DocumentLocation, Handover, HandoverLink, InboundState, PageState, ReceptionState,
    RetrievalState, SendPhase, Task,
};
use super::retry_delays::should_await_dead_helper;
use super::{Mutant, StepContext};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Medium, Node, Outbox, Output};
use crate::protocol::message::{CallResult, HandoverPurpose, HandoverSide, Message, Term};
use crate::protocol::options::Delivery;

impl<O: Outbox> StepContext<'_, O> {
    /// Sends the document to `helper`, with a header that says what to do with it.
    pub(super) fn hand_over(&mut self, id: JobId, helper: ServerId, medium: Medium) {
        // Even on a drain, a job with a second copy is first handed over only for processing, and
        // the helper adopts it (becomes its owner) later. An adoption has to wait for a new mirror,
        // which would delay the handover.
        let should_adopt = self.should_evacuate_by_id(id) && !self.is_mirroring();
        self.server.selection_state.record_helper(self.settings.choose, helper);
        // If this server took the job over from `helper`, no takeover notice is needed any more. A
        // peer that has offered to help with the job already knows that it no longer owns the job.
        self.clear_takeover_notice(id, helper);
        let Some(job) = self.job(id) else { return };
        let Some(inquiry) = &mut job.inquiry else { return };
        inquiry.offers.retain(|offer| offer.helper != helper);
        inquiry.stage = super::job::InquiryStage::HandingOver;
        let link = HandoverLink { peer: helper, round: inquiry.round };
        let purpose = if should_adopt && job.is_owner {
            HandoverPurpose::Adopt
        } else {
            HandoverPurpose::Help
        };
        let handover = Handover {
            link,
            purpose,
            medium,
            transferred: false,
            status_queries: 0,
            reused_copy: None,
        };
        job.set_pending_handover(handover);
        let message = job.document_message(link.round, purpose);
        let is_outbound = job.as_outbound().is_some();
        self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
        self.relay_pending_page(id);
        if is_outbound {
            self.trigger_next_inquiry();
        }
    }

    /// Tells the helper that has the document, or is receiving it, to drop the job.
    pub(super) fn withdraw_handover(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_in_transit = job.pending_handover().is_some();
        let Some(link) = job.helper_link() else { return };
        if is_in_transit {
            self.out.put(Output::Abort { job: id, to: link.peer });
        }
        self.send_void(id, link, HandoverSide::Giver);
    }

    /// Handles the completion or failure of a transfer to `peer`.
    pub(super) fn on_outgoing_transfer_ended(
        &mut self,
        peer: ServerId,
        id: JobId,
        round: crate::protocol::HandoverId,
        is_complete: bool,
    ) {
        let has_early_drop_bug = self.has_mutant(Mutant::CopyDroppedEarly);
        let link = HandoverLink { peer, round };
        let Some(job) = self.job(id) else { return };
        if job.copy_link() == Some(link) {
            return self.on_copy_transfer_ended(id, is_complete);
        }
        if job.pending_handover().is_none_or(|handover| handover.link != link) {
            return;
        }
        if !is_complete {
            // The helper may still hold its reservation, so tell it that the document will not
            // come.
            self.send_void(id, link, HandoverSide::Giver);
            return self.on_handover_failed(id);
        }
        if has_early_drop_bug {
            return self.complete_handover(id, link);
        }
        if let Some(handover) = job.pending_handover_mut() {
            handover.transferred = true;
        }
    }

    /// Handles a failed handover by trying the next offer or starting another round.
    pub(super) fn on_handover_failed(&mut self, id: JobId) {
        let pending = self.job(id).and_then(|job| job.pending_handover());
        if pending.is_some_and(|handover| handover.purpose == HandoverPurpose::Adopt) {
            // The helper may have delivered the image to the terminal.
            self.mark_retrieval_unconfirmed(id);
        }
        let Some(job) = self.job(id) else { return };
        match &mut job.task {
            Task::Send(outbound) => {
                outbound.phase = SendPhase::AskingPeers;
                if !outbound.stored {
                    return self.on_outbound_lost(id);
                }
            }
            Task::Receive(inbound) => {
                inbound.location = DocumentLocation::Local;
                if !inbound.stored && inbound.reception == ReceptionState::Complete {
                    return self.on_helper_lost_document(id);
                }
                if inbound.relayed && !job.accepted {
                    // Pages that only the helper had are lost, so the caller has to start over.
                    return self.abort_reception(id);
                }
                if inbound.page == PageState::Relaying {
                    inbound.page = PageState::Pending;
                    self.cancel_inquiry(id);
                    return self.diagnose(id);
                }
            }
        }
        match self.inquiry(id) {
            Some(_) => self.try_next_offer(id),
            None => self.retry_job(id),
        }
    }

    /// Handles a helper's report that it does not have an outbound document that was transferred to
    /// it. This server's mirror may have taken the job over and told the helper to drop it. This
    /// function therefore suspends the job and asks the mirror. Returns whether the job is now
    /// suspended or abandoned.
    pub(super) fn try_consult_mirror(&mut self, id: JobId, helper_link: HandoverLink) -> bool {
        let Some(job) = self.job(id).filter(|job| job.is_owner) else { return false };
        let is_transferred =
            job.pending_handover().is_some_and(|it| it.transferred && it.link == helper_link);
        let is_confirmed = job.confirmed_helper() == Some(helper_link);
        let Task::Send(outbound) = &mut job.task else { return false };
        if !(is_transferred || is_confirmed) {
            return false;
        }
        if job.has_former_mirror {
            // The former mirror may have taken the job over, and cannot be asked.
            self.mark_in_doubt(id);
            let should_abandon = self.settings.delivery == Delivery::AtMostOnce;
            if should_abandon {
                self.end_outbound(id, CallResult::Unknown);
            }
            return should_abandon;
        }
        let CopyState::StoredAt(mirror_link) = job.copy else { return false };
        outbound.phase = SendPhase::AskingPeers;
        job.suspended = true;
        if self.is_dead(mirror_link.peer) {
            self.on_mirror_dead(id, mirror_link.peer);
        } else {
            self.request_status(id, mirror_link, HandoverSide::Giver);
        }
        true
    }

    /// Queries the helper about the handover, or withdraws the handover if its transfer has taken
    /// too long.
    pub(super) fn poll_helper(&mut self, id: JobId) {
        let settings = self.settings;
        if self.try_swap_helper_and_mirror(id) {
            return;
        }
        let handover = self.job(id).and_then(|job| job.pending_handover_mut());
        if let Some(handover) = handover.filter(|handover| !handover.transferred) {
            handover.status_queries += 1;
            let elapsed = settings.confirm_after * u64::from(handover.status_queries);
            if elapsed >= settings.check_after {
                self.withdraw_handover(id);
                return self.on_handover_failed(id);
            }
        }
        self.query_helper(id);
    }

    /// Continues the job locally after a failed handover, when there is no inquiry with further
    /// offers to try.
    fn retry_job(&mut self, id: JobId) {
        match self.job(id).map(|job| &job.task) {
            Some(Task::Send(_)) => self.retry_sending(id),
            Some(Task::Receive(inbound)) if inbound.page == PageState::Pending => self.diagnose(id),
            _ => self.notify_or_deliver(id),
        }
    }

    /// Handles the death of the job's helper. An outbound fax is then in doubt. An inbound fax is
    /// either still stored locally, or stays on the helper's disk until the helper restarts.
    pub(super) fn on_helper_dead(&mut self, id: JobId) {
        let settings = self.settings;
        if self.try_swap_helper_and_mirror(id) {
            return;
        }
        let Some(job) = self.job(id) else { return };
        let accepted = job.accepted;
        let is_in_transit = job.pending_handover().is_some_and(|handover| !handover.transferred);
        if is_in_transit {
            self.withdraw_handover(id);
        }
        let Some(job) = self.job(id) else { return };
        match &mut job.task {
            Task::Send(_) if is_in_transit => self.on_handover_failed(id),
            Task::Send(outbound) => {
                let should_wait = should_await_dead_helper(outbound, settings);
                self.mark_in_doubt(id);
                if !should_wait {
                    self.on_handover_failed(id);
                }
            }
            // No other copy is reachable, so wait for the helper to restart.
            Task::Receive(InboundState { stored: false, .. }) if accepted => {}
            Task::Receive(InboundState {
                location: DocumentLocation::HandingOver(handover),
                ..
            }) => {
                let handover = *handover;
                self.on_handover_failed(id);
                self.count_dead_helper_as_copy(id, handover);
            }
            Task::Receive(_) => self.on_helper_lost_document(id),
        }
    }

    /// Records the document at the dead helper as the job's second copy, in case the local disk
    /// fails and the helper restarts. Does nothing if the transfer was incomplete, or with
    /// mirroring, where the job has a second copy already.
    fn count_dead_helper_as_copy(&mut self, id: JobId, handover: Handover) {
        let is_mirroring = self.is_mirroring();
        if let Some(job) = self.job(id)
            && handover.transferred
            && !is_mirroring
        {
            job.copy = CopyState::StoredAt(handover.link);
        }
    }

    /// Handles a document that is no longer available at the helper, for example because the
    /// helper's disk has failed.
    pub(super) fn on_helper_lost_document(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let copy = job.copy;
        match &mut job.task {
            Task::Send(_) => self.on_handover_failed(id),
            Task::Receive(inbound) if inbound.stored => {
                inbound.location = DocumentLocation::Local;
                self.resume_retrieval(id);
            }
            Task::Receive(inbound) => {
                inbound.location = DocumentLocation::Local;
                match copy {
                    CopyState::StoredAt(link) => self.assign_to_mirror(id, link),
                    _ => self.on_inbound_lost(id),
                }
            }
        }
    }

    /// Swaps the roles of a dead helper and a live mirror if they hold the only copies of an
    /// inbound document. The mirror processes the job, and the helper holds the second copy once it
    /// restarts. Returns whether the roles were swapped.
    fn try_swap_helper_and_mirror(&mut self, id: JobId) -> bool {
        let Some(job) = self.job(id) else { return false };
        let CopyState::StoredAt(mirror_link) = job.copy else { return false };
        let helper_link = job.helper_link();
        let is_remote_only =
            job.accepted && job.as_inbound().is_some_and(|inbound| !inbound.stored);
        let Some(helper_link) = helper_link.filter(|_| is_remote_only) else { return false };
        if !self.is_dead(helper_link.peer) || self.is_dead(mirror_link.peer) {
            return false;
        }
        self.assign_to_mirror(id, mirror_link);
        if let Some(job) = self.job(id) {
            job.copy = CopyState::StoredAt(helper_link);
        }
        true
    }

    /// Handles the result (**m**) of an outbound fax, received from a peer. A report that the fax
    /// was sent counts even if this server has given up on that handover.
    pub(super) fn on_result(&mut self, id: JobId, link: HandoverLink, result: CallResult) {
        let is_mirroring = self.is_mirroring();
        let has_live_mirror = self.live_mirror(id).is_some();
        // With mirroring, the result also needs two copies until the client has it. If the job has
        // no live mirror, withhold the acknowledgement so that the helper keeps the result.
        let helper_keeps_result =
            is_mirroring && !has_live_mirror && self.job(id).is_some_and(|job| job.is_owner);
        if !helper_keeps_result {
            self.send(link.peer, Message::Acknowledged { job: id, round: link.round });
        }
        let Some(job) = self.job(id) else { return };
        // An owner passes a result to its mirror or helper with round 0 instead of the round of
        // their link. Such a result is therefore matched by peer only.
        let is_from_owner =
            |owner_link: &HandoverLink| link.round == 0 && owner_link.peer == link.peer;
        if job.is_only_mirror() && job.replica_of.as_ref().is_some_and(is_from_owner) {
            if let Some(outbound) = job.as_outbound() {
                outbound.phase = SendPhase::Ended(result);
                if result == CallResult::Sent {
                    self.out.put(Output::Discard(id));
                }
            }
            return;
        }
        if let Some(owner_link) = job.delegator.filter(is_from_owner) {
            // The job has ended at the delegator.
            return self.on_withdrawn(id, owner_link);
        }
        if job.is_ended() || job.as_outbound().is_none() || job.is_only_mirror() {
            return;
        }
        let answers_claim = job.inquiry.as_ref().is_some_and(|inquiry| {
            inquiry.stage == super::job::InquiryStage::Claiming && inquiry.round == link.round
        });
        let answers_copy = job.copy_link() == Some(link);
        if job.helper_link() == Some(link) || answers_claim || answers_copy {
            if job.is_awaiting_acceptance() {
                // The same terminal had also submitted the job to the peer.
                job.accepted = true;
                self.out.put(Output::Accept(id));
            }
            // This server may be in a call for the job: a former owner that is sent a second copy
            // can answer with the job's result at any time.
            self.cancel_call(id);
            self.end_outbound(id, result);
            return self.trigger_next_inquiry();
        }
        if result == CallResult::Sent {
            self.withdraw_handover(id);
            self.cancel_call(id);
            self.end_outbound(id, result);
        }
    }

    /// Handles a helper's report that the terminal has retrieved the image (**h**). This ends the
    /// job here and at the delegator, if any.
    pub(super) fn on_retrieved_from_helper(&mut self, id: JobId, link: HandoverLink) {
        self.send(link.peer, Message::Acknowledged { job: id, round: link.round });
        if self.job(id).is_some_and(|job| job.helper_link() == Some(link)) {
            self.complete_inbound(id);
        }
    }

    /// Ends an inbound job whose image was retrieved from this server or from a helper.
    pub(super) fn complete_inbound(&mut self, id: JobId) {
        let own_id = self.server.setup.id;
        self.cancel_inquiry(id);
        let Some(job) = self.job(id) else { return };
        if job.is_owner {
            // The final term (ownership epoch), which no takeover can supersede.
            job.term = Term::over(own_id);
        }
        let (delegator, is_also_mirror) = (job.delegator, job.replica_of.is_some());
        let is_awaiting_acceptance = job.is_awaiting_acceptance();
        let Some(inbound) = job.as_inbound() else { return };
        inbound.retrieval = RetrievalState::Done;
        inbound.reception = ReceptionState::Complete;
        inbound.location = DocumentLocation::Local;
        if let Some(link) = delegator {
            if !is_also_mirror {
                self.out.put(Output::Discard(id));
            }
            return self.send(link.peer, Message::TransferComplete { job: id, round: link.round });
        }
        if is_awaiting_acceptance {
            // The terminal that submitted the document can delete its copy.
            self.out.put(Output::Accept(id));
        }
        self.finish_job(id);
    }
}
