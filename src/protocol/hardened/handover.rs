//! Hands documents over to helpers and handles their results. From the start of a handover until
//! the helper confirms, refuses or dies, this server keeps the document but does not work on it.
//!
//! A job's *owner* deals with its client. A *helper* is a peer that processes
//! a job for this server. If this server is
//! itself a helper, it works for its *delegator*. An *inquiry* is one round of asking the peers for
//! offers of help. An outbound fax is *in doubt* if it may or may not have been sent. Bold letters
//! such as **m** name messages.

use super::job::{
    DocumentLocation, Handover, HandoverLink, InboundState, PageState, ReceptionState,
    RetrievalState, SendPhase, Task,
};
use super::retry_delays::should_await_dead_helper;
use super::{Mutant, StepContext};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::interface::{Medium, Node, Outbox, Output};
use crate::protocol::message::{CallResult, HandoverPurpose, HandoverSide, Message, Term};

impl<O: Outbox> StepContext<'_, O> {
    /// Sends the document to `helper`, with a header that says what to do with it.
    pub(super) fn hand_over(&mut self, id: JobId, helper: ServerId, medium: Medium) {
        let should_adopt = self.should_evacuate();
        let carries_doubt = !self.is_replicating();
        let is_relay = self.is_replicating() && self.job(id).is_some_and(|job| !job.accepted);
        self.load_progress(id);
        self.enlist_receiver(id, helper);
        self.server.selection_state.record_helper(self.settings.choose, helper);
        // If this server took the job over from `helper`, no takeover notice is needed any more. A
        // peer that has offered to help with the job already knows that it no longer owns the job.
        self.clear_takeover_notice(id, helper);
        let uses_shortest_queue = self.is_shortest_queue_enabled();
        let Some(job) = self.job(id) else { return };
        if let Some(outbound) = job.as_outbound() {
            outbound.has_queued |= uses_shortest_queue;
        }
        let Some(inquiry) = &mut job.inquiry else { return };
        inquiry.offers.retain(|offer| offer.helper != helper);
        inquiry.stage = super::job::InquiryStage::HandingOver;
        let link = HandoverLink { peer: helper, round: inquiry.round };
        let purpose = if should_adopt && job.is_owner {
            HandoverPurpose::Adopt
        } else {
            HandoverPurpose::Help
        };
        let handover = Handover { link, purpose, medium, transferred: false, status_queries: 0 };
        job.set_pending_handover(handover);
        if is_relay {
            job.term = Term::NONE;
        }
        let message = job.document_message(link.round, purpose, carries_doubt);
        let is_outbound = job.as_outbound().is_some();
        self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
        self.decline_offers(id, 0);
        self.relay_pending_page(id);
        if is_outbound {
            self.trigger_next_inquiry();
        }
    }

    /// Lets `helper` send the fax from its second copy, because its disk has no space for a transfer.
    pub(super) fn hand_over_without_document(&mut self, id: JobId, helper: ServerId) {
        if let Some(inquiry) = self.inquiry(id) {
            inquiry.offers.retain(|offer| offer.helper != helper);
        }
        self.appoint(id, helper, false);
        self.trigger_next_inquiry();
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
        if self.on_copy_transfer_ended(id, link, is_complete) {
            return;
        }
        let Some(job) = self.job(id) else { return };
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
            // The helper may have delivered the image to the client.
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

    /// Queries the helper about the handover, or withdraws the handover if its transfer has taken
    /// too long.
    pub(super) fn poll_helper(&mut self, id: JobId) {
        let settings = self.settings;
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
        if self.is_replicating() {
            // The peer has not been appointed, so it has done nothing with the document.
            self.withdraw_handover(id);
            return self.on_handover_failed(id);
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
                if let Some(job) = self.job(id)
                    && handover.transferred
                {
                    job.spare_copy = Some(handover.link);
                }
            }
            Task::Receive(_) => self.on_helper_lost_document(id),
        }
    }

    /// Tells the peer with the spare copy, if any, to delete it.
    pub(super) fn drop_spare_copy(&mut self, id: JobId) {
        if let Some(link) = self.job(id).and_then(|job| job.spare_copy.take()) {
            self.send_void(id, link, HandoverSide::Giver);
        }
    }

    /// Resumes the handover that left a spare copy, because the local document is lost.
    pub(super) fn hand_over_to_spare(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return };
        let purpose = HandoverPurpose::Help;
        let medium = Medium::Lan;
        job.spare_copy = None;
        job.set_pending_handover(Handover {
            link,
            purpose,
            medium,
            transferred: true,
            status_queries: 0,
        });
        self.query_helper(id);
    }

    /// Resumes a job that has been waiting, since a restart, for `peer` to confirm a spare copy.
    pub(super) fn on_spare_holder_dead(&mut self, id: JobId, peer: ServerId) {
        let is_awaited = |link: HandoverLink| link.peer == peer;
        if self.job(id).is_some_and(|job| {
            job.suspended && job.is_owner && job.spare_copy.is_some_and(is_awaited)
        }) {
            self.mark_retrieval_unconfirmed(id);
            self.resume(id);
        }
    }

    /// Handles a document that is no longer available at the helper, for example because the
    /// helper's disk has failed.
    pub(super) fn on_helper_lost_document(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let spare_copy = job.spare_copy;
        match &mut job.task {
            Task::Send(_) => self.on_handover_failed(id),
            Task::Receive(inbound) if inbound.stored => {
                inbound.location = DocumentLocation::Local;
                self.resume_retrieval(id);
            }
            Task::Receive(inbound) => {
                inbound.location = DocumentLocation::Local;
                match spare_copy {
                    Some(link) => self.hand_over_to_spare(id, link),
                    None => self.on_inbound_lost(id),
                }
            }
        }
    }

    /// Handles the result (**m**) of an outbound fax, received from a peer. A report that the fax
    /// was sent counts even if this server has given up on that handover.
    pub(super) fn on_result(&mut self, id: JobId, link: HandoverLink, result: CallResult) {
        self.send(link.peer, Message::Acknowledged { job: id, round: link.round });
        let Some(job) = self.job(id) else { return };
        // An owner passes a result to its helper with round 0 instead of the round of
        // their link. Such a result is therefore matched by peer only.
        let is_from_owner =
            |owner_link: &HandoverLink| link.round == 0 && owner_link.peer == link.peer;
        if let Some(owner_link) = job.delegator.filter(is_from_owner) {
            // The job has ended at the delegator.
            return self.on_withdrawn(id, owner_link);
        }
        if job.is_ended() || job.as_outbound().is_none() {
            return;
        }
        let answers_claim = job.inquiry.as_ref().is_some_and(|inquiry| {
            inquiry.stage == super::job::InquiryStage::Claiming && inquiry.round == link.round
        });
        if result == CallResult::DiskFailed && job.helper_link() == Some(link) {
            // The helper has lost a fax that was in doubt.
            self.mark_in_doubt(id);
            return self.on_handover_failed(id);
        }
        if job.helper_link() == Some(link) || answers_claim {
            if job.is_awaiting_acceptance() {
                // The same client had also submitted the job to the peer.
                job.accepted = true;
                self.out.put(Output::Accept(id));
            }
            self.end_outbound(id, result);
            return self.trigger_next_inquiry();
        }
        if result == CallResult::Sent {
            self.withdraw_handover(id);
            self.cancel_call(id);
            self.end_outbound(id, result);
        }
    }

    /// Handles a helper's report that the client has retrieved the image (**h**). This ends the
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
        let delegator = job.delegator;
        let is_awaiting_acceptance = job.is_awaiting_acceptance();
        let Some(inbound) = job.as_inbound() else { return };
        inbound.retrieval = RetrievalState::Done;
        inbound.reception = ReceptionState::Complete;
        inbound.location = DocumentLocation::Local;
        if let Some(link) = delegator {
            self.out.put(Output::Discard(id));
            return self.send(link.peer, Message::TransferComplete { job: id, round: link.round });
        }
        if is_awaiting_acceptance {
            // The client that submitted the document can delete its copy.
            self.out.put(Output::Accept(id));
        }
        self.finish_job(id);
    }
}
