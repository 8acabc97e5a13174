//! Status requests for handovers, and their replies. In a *handover*, a sender
//! (`HandoverSide::Giver`) transfers a job's document to a receiver (`HandoverSide::Taker`). Either
//! side may ask, and the other answers from its durable state. Replies about an earlier handover
//! are ignored.
//!
//! The receiver is either a *helper*, which processes the job for the sender (its *delegator*), or
//! a *mirror*, which holds the job's second copy. The job's *owner* deals with the client's PC, the
//! *terminal*. A server that has taken over a dead owner's job sends a *claim* to ask which peer is
//! processing it. Bold letters such as **v** name messages.

use super::job::{
    CopyState, DocumentLocation, Handover, HandoverLink, InquiryStage, Job, OutboundState,
    PageState, RetrievalState, SendPhase, Task,
};
use super::{Mutant, StepContext};
use crate::ids::JobId;
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverPurpose, HandoverSide, Message};

impl<O: Outbox> StepContext<'_, O> {
    /// Asks the peer at `link` for the status of that handover. `side` is this server's side of it.
    pub(super) fn request_status(&mut self, id: JobId, link: HandoverLink, side: HandoverSide) {
        self.send(link.peer, Message::StatusRequest { job: id, round: link.round, side });
    }

    /// Queries the helper about the handover, or resends an assignment (**v**) that it may have
    /// missed.
    pub(super) fn query_helper(&mut self, id: JobId) {
        let needs_adoption = self.server.jobs.get(id).is_some_and(|job| self.needs_adoption(job));
        let Some(job) = self.job(id) else { return };
        if let Some(Handover { link, purpose, reused_copy: Some(copy_round), .. }) =
            job.pending_handover()
        {
            let round = link.round;
            self.send(link.peer, Message::Assigned { job: id, copy: copy_round, round, purpose });
        } else if let Some(handover) = job.pending_handover() {
            self.request_status(id, handover.link, HandoverSide::Giver);
        } else if let Some(link) = job.confirmed_helper() {
            if needs_adoption {
                self.request_adoption(id, link);
            } else {
                self.request_status(id, link, HandoverSide::Giver);
            }
        }
    }

    /// Tells the peer at `link` that the handover is void: refused, withdrawn or unknown. `side` is
    /// this server's side of it.
    pub(super) fn send_void(&mut self, id: JobId, link: HandoverLink, side: HandoverSide) {
        self.send(link.peer, Message::Void { job: id, round: link.round, side });
    }

    /// Answers a status request from the receiver of a handover.
    pub(super) fn answer_receiver(&mut self, id: JobId, link: HandoverLink) {
        let (round, side) = (link.round, HandoverSide::Giver);
        if let Some(result) = self.unreported_result(id) {
            // Pass the result on, so that the peer can report it if this server dies before the
            // client has it. Round 0 marks a result from the job's owner.
            self.send(link.peer, Message::Result { job: id, round: 0, result });
        } else if self.job(id).is_some_and(|job| is_active_link(job, link)) {
            self.send(link.peer, Message::Wanted { job: id, round, side });
        } else {
            self.release_peer_copy(id, link);
        }
    }

    /// Tells the peer to drop its document. However, if this server owns the job and still lacks a
    /// second copy, it sends nothing, so that the peer keeps the document and asks again later.
    fn release_peer_copy(&mut self, id: JobId, link: HandoverLink) {
        let is_owned_and_active = |job: &mut Job| job.is_owner && job.accepted && !job.is_ended();
        if !self.job(id).is_some_and(is_owned_and_active) || self.has_enough_copies(id) {
            self.send_void(id, link, HandoverSide::Giver);
        }
    }

    /// Handles the sender's reply that it still needs the handover (**w**).
    pub(super) fn on_still_wanted(&mut self, id: JobId, link: HandoverLink) {
        let is_awaiting_reply =
            |job: &mut Job| job.suspended && job.delegator.or(job.replica_of) == Some(link);
        if self.job(id).is_some_and(is_awaiting_reply) {
            self.resume(id);
        }
    }

    /// Handles the sender's withdrawal of a handover (**x**).
    pub(super) fn on_withdrawn(&mut self, id: JobId, link: HandoverLink) {
        let has_any_round_bug = self.has_mutant(Mutant::VoidOfAnyRound);
        let matches_link =
            |other: HandoverLink| other == link || has_any_round_bug && other.peer == link.peer;
        self.release_withdrawn_reservation(id, link);
        let Some(job) = self.job(id) else { return };
        let is_peer_the_mirror = job.copy_link().is_some_and(|copy| copy.peer == link.peer);
        if job.delegator == Some(link)
            && is_peer_the_mirror
            && job.is_awaiting_acceptance()
            && !job.suspended
        {
            // The terminal also submitted the job here. This server keeps it as owner, with the
            // peer as its mirror.
            job.delegator = None;
            self.release_reservation(link.peer, id);
        } else if job.delegator.is_some_and(matches_link) {
            let is_calling =
                matches!(job.task, Task::Send(OutboundState { phase: SendPhase::Calling, .. }))
                    && !job.suspended;
            // If the job was passed on to another helper, that helper may be in a call.
            let is_passed_on = job.as_outbound().is_some()
                && (job.confirmed_helper().is_some()
                    || job.pending_handover().is_some_and(|it| it.transferred));
            if job.is_ended() {
                return self.answer_sender(id, link);
            }
            if is_calling || is_passed_on {
                // Too late to give the job back. The result will be reported instead.
                if job.suspended {
                    self.resume(id);
                }
                return;
            }
            self.stop_helping(id);
            self.send_void(id, link, HandoverSide::Taker);
        } else if job.replica_of.is_some_and(matches_link) {
            job.replica_of = None;
            if !job.is_owner && job.delegator.is_none() {
                if !job.is_ended() {
                    // Undo any takeover by this server, by dropping the notices that announce it.
                    // Keep the notices that announce a later takeover by another server, because
                    // that server may have sent the fax.
                    let own_id = self.server.setup.id;
                    self.server
                        .takeover_notices
                        .retain(|it| it.job != id || it.term.server != own_id);
                }
                self.discard_job(id);
            }
        }
    }

    /// Handles the receiver's reply that it refused, lost or never received the document (**x**).
    pub(super) fn on_void_from_receiver(&mut self, id: JobId, link: HandoverLink) {
        if self.try_consult_mirror(id, link) {
            return;
        }
        let Some(job) = self.job(id) else { return };
        if job.copy_link() == Some(link) {
            self.on_copy_failed(id);
        } else if job.pending_handover().is_some_and(|handover| handover.link == link) {
            self.out.put(Output::Abort { job: id, to: link.peer });
            self.on_handover_failed(id);
        } else if job.confirmed_helper() == Some(link) {
            self.on_helper_lost_document(id);
        } else if is_awaiting_claim_reply(job, link) {
            self.on_negative_claim_reply(id, link.peer);
        }
    }

    /// Releases the reservation for a handover that its sender has withdrawn. If the transfer has
    /// not started, `check_in_transit` itself releases the reservation.
    fn release_withdrawn_reservation(&mut self, id: JobId, link: HandoverLink) {
        if self.check_in_transit(id, link) {
            // The sender withdrew the document during the transfer.
            self.release_reservation(link.peer, id);
        }
    }

    /// Stops processing a job for a peer. Keeps the document only if this server is also a mirror
    /// for the job.
    pub(super) fn stop_helping(&mut self, id: JobId) {
        // The peer that no longer needs help has the job, so a pending submission can be accepted.
        self.accept_if_submitted(id);
        self.cancel_call(id);
        self.withdraw_handover(id);
        self.drop_copy(id);
        self.release_job(id);
    }

    /// Drops all of this server's roles in the job except that of mirror.
    pub(super) fn demote_to_mirror(&mut self, id: JobId) {
        self.cancel_inquiry(id);
        self.leave_queue(id);
        let Some(job) = self.job(id) else { return };
        let delegator_link = job.delegator.take();
        if let Some(owner_link) = job.replica_of {
            job.term.server = owner_link.peer;
        }
        job.is_owner = false;
        job.accepted = true;
        job.claimed_from = None;
        job.former_copy = None;
        job.suspended = false;
        match &mut job.task {
            // A mirror also keeps the result.
            Task::Send(OutboundState { phase: SendPhase::Ended(_), .. }) => {}
            Task::Send(outbound) => outbound.phase = SendPhase::Standby,
            Task::Receive(inbound) => {
                inbound.location = DocumentLocation::Local;
                inbound.retrieval = RetrievalState::NotRequested;
            }
        }
        if let Some(link) = delegator_link {
            self.release_reservation(link.peer, id);
        }
    }

    /// Handles a peer's confirmation that it has the whole document (**d**), sent after the
    /// transfer or in reply to a query.
    pub(super) fn on_reception_complete(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return self.send_void(id, link, HandoverSide::Giver) };
        if job.copy_link() == Some(link) {
            return self.on_copy_confirmed(id, link);
        }
        // This also covers a reply to a claim, by which this server took over a dead server's job.
        // The dead server's helper works for this server from now on.
        if job.pending_handover().is_some_and(|handover| handover.link == link)
            || is_awaiting_claim_reply(job, link)
        {
            return self.complete_handover(id, link);
        }
        if !is_active_link(job, link) {
            self.release_peer_copy(id, link);
        }
    }

    /// Records that the helper at `link` is processing the job, and deletes the local copy of an
    /// inbound document unless it is still needed.
    pub(super) fn complete_handover(&mut self, id: JobId, link: HandoverLink) {
        self.cancel_inquiry(id);
        let is_mirroring = self.is_mirroring();
        let has_other_mirror = self.live_mirror(id).is_some_and(|peer| peer != link.peer);
        let Some(job) = self.job(id) else { return };
        job.claimed_from = None;
        self.accept_if_submitted(id);
        let Some(job) = self.job(id) else { return };
        // With mirroring, keep the local copy until a server other than the helper has one.
        let keeps_local_copy = job.replica_of.is_some() || is_mirroring && !has_other_mirror;
        match &mut job.task {
            Task::Send(outbound) => {
                outbound.phase = SendPhase::AtHelper(link);
                if is_mirroring {
                    self.evacuate(id);
                }
            }
            Task::Receive(inbound) => {
                inbound.location = DocumentLocation::AtHelper(link);
                let has_unconfirmed_page =
                    std::mem::replace(&mut inbound.page, PageState::None) != PageState::None;
                if has_unconfirmed_page {
                    self.out.put(Output::Confirm(id));
                }
                if let Some(job) = self.job(id) {
                    job.accepted = true;
                }
                if !keeps_local_copy {
                    if let Some(inbound) = self.inbound(id) {
                        inbound.stored = false;
                    }
                    self.out.put(Output::Discard(id));
                }
                self.resume_retrieval(id);
                self.notify_or_deliver(id);
            }
        }
    }

    /// Handles a peer's acknowledgement (**y**) of a result, of a report that an image was
    /// retrieved, or of a takeover notice.
    pub(super) fn on_acknowledged(&mut self, id: JobId, link: HandoverLink) {
        self.clear_takeover_notice(id, link.peer);
        if self.job(id).is_some_and(|job| job.delegator == Some(link) && job.is_ended()) {
            self.stop_helping(id);
        }
    }

    /// Handles an assignment (**v**), which turns a mirror into a helper or owner, or a helper into
    /// the owner. `document_link` identifies the handover by which this server got the document,
    /// and `link` the assignment itself.
    pub(super) fn on_assigned(
        &mut self,
        id: JobId,
        document_link: HandoverLink,
        link: HandoverLink,
        purpose: HandoverPurpose,
    ) {
        let Some(job) = self.job(id) else { return self.answer_sender(id, link) };
        if job.delegator.is_none() && job.replica_of == Some(document_link) {
            // This mirror's copy becomes the primary one, and may need a second copy elsewhere.
            self.cancel_postponed_takeover(id);
            self.accept_if_submitted(id);
            self.drop_copy(id);
            let Some(job) = self.job(id) else { return };
            job.replica_of = None;
            job.delegator = Some(link);
            // If the terminal has failed over to this server, this server remains the owner.
            job.is_owner |= purpose == HandoverPurpose::Adopt;
            job.accepted = false;
            job.suspended = false;
            let is_adopting = job.is_owner;
            if !(is_adopting && self.start_mirroring(id)) {
                self.accept(id);
            }
            return;
        }
        let has_older_handover =
            job.delegator.is_some_and(|it| it.peer == link.peer && it.round < link.round);
        if purpose == HandoverPurpose::Help
            && has_older_handover
            && matches!(job.task, Task::Receive(_))
        {
            // The document was handed over in an earlier round, so only the link changes.
            job.delegator = Some(link);
        } else if purpose == HandoverPurpose::Adopt
            && job.delegator == Some(link)
            && job.accepted
            && !job.is_ended()
        {
            job.delegator = None;
            job.replica_of = job.replica_of.filter(|owner_link| owner_link.peer != link.peer);
            job.is_owner = true;
            self.release_reservation(link.peer, id);
            self.adopt(id, link.peer);
            self.start_mirroring(id);
            return self.notify_or_deliver(id);
        }
        self.answer_sender(id, link);
    }
}

/// Returns whether `job` relies on the peer at `link`, as its helper or mirror or for a reply to a
/// claim.
fn is_active_link(job: &Job, link: HandoverLink) -> bool {
    let matches_link = |handover: Handover| {
        let reused_link = handover.reused_copy.map(|round| HandoverLink { round, ..handover.link });
        handover.link == link || reused_link == Some(link)
    };
    // For an inbound document, the peer's copy counts whichever round it came from.
    let peer_has_copy = matches!(
        (&job.task, job.copy),
        (Task::Receive(_), CopyState::StoredAt(copy)) if copy.peer == link.peer
    );
    job.pending_handover().is_some_and(matches_link)
        || job.confirmed_helper() == Some(link)
        || job.copy_link() == Some(link)
        || peer_has_copy
        || is_awaiting_claim_reply(job, link)
}

/// Returns whether `job` is being claimed in the round of `link`, and that peer has not replied
/// yet.
fn is_awaiting_claim_reply(job: &Job, link: HandoverLink) -> bool {
    job.inquiry.as_ref().is_some_and(|inquiry| {
        inquiry.stage == InquiryStage::Claiming
            && inquiry.round == link.round
            && inquiry.awaited.contains(&link.peer)
    })
}

impl CopyState {
    /// Returns the state in which a copy is needed and no peer has been tried.
    pub(super) const fn needed() -> Self {
        Self::Needed(0)
    }
}
