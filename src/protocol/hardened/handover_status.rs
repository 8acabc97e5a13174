//! Status requests for handovers, and their replies. In a *handover*, a sender
//! (`HandoverSide::Giver`) transfers a job's document to a receiver (`HandoverSide::Taker`). Either
//! side may ask, and the other answers from its durable state. Replies about an earlier handover
//! are ignored.
//!
//! With one copy, the receiver is a *helper*, which processes the job for the sender (its
//! *delegator*). The job's *owner* deals with its client. A *claim* asks which
//! peer is processing a job. Bold letters such as **v** name messages.

use super::job::{
    DocumentLocation, HandoverLink, InquiryStage, Job, OutboundState, PageState, RetrievalState,
    SendPhase, Task,
};
use super::{Mutant, StepContext};
use crate::base::ids::JobId;
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverPurpose, HandoverSide, Message};

impl<O: Outbox> StepContext<'_, O> {
    /// Asks the peer at `link` for the status of that handover. `side` is this server's side of it.
    pub(super) fn request_status(&mut self, id: JobId, link: HandoverLink, side: HandoverSide) {
        self.send(link.peer, Message::StatusRequest { job: id, round: link.round, side });
    }

    /// Queries the helper about the handover, or asks it again to adopt the job (**v**).
    pub(super) fn query_helper(&mut self, id: JobId) {
        let needs_adoption = self.server.jobs.get(id).is_some_and(|job| self.needs_adoption(job));
        let Some(job) = self.job(id) else { return };
        if let Some(handover) = job.pending_handover() {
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
        let round = link.round;
        let side = HandoverSide::Giver;
        if let Some(result) = self.unreported_result(id) {
            // Pass the result on, so that the peer can report it if this server dies before the
            // client has it. Round 0 marks a result from the job's owner.
            self.send(link.peer, Message::Result { job: id, round: 0, result });
        } else if self.job(id).is_some_and(|job| is_active_link(job, link)) {
            self.send(link.peer, Message::Wanted { job: id, round, side });
        } else {
            self.send_void(id, link, HandoverSide::Giver);
        }
    }

    /// Handles the sender's reply that it still needs the handover (**w**).
    pub(super) fn on_still_wanted(&mut self, id: JobId, link: HandoverLink) {
        let is_awaiting_reply = |job: &mut Job| job.suspended && job.delegator == Some(link);
        if self.job(id).is_some_and(is_awaiting_reply) {
            self.resume(id);
        }
    }

    /// Handles the sender's withdrawal of a handover (**x**).
    pub(super) fn on_withdrawn(&mut self, id: JobId, link: HandoverLink) {
        let has_any_round_bug = self.has_mutant(Mutant::VoidOfAnyRound);
        let matches_link =
            |other: HandoverLink| other == link || has_any_round_bug && other.peer == link.peer;
        if self.relay_link(id) == Some(link) {
            return self.on_sender_gone(id);
        }
        self.release_withdrawn_reservation(id, link);
        let Some(job) = self.job(id) else { return };
        if job.delegator.is_some_and(matches_link) {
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
            if job.is_in_doubt() {
                // A void could not tell the delegator of the doubt, so the fax stays here.
                self.take_over_as_helper(id, link.peer);
                return self.send_takeover_notices(|it| it.job == id);
            }
            self.stop_helping(id);
            self.send_void(id, link, HandoverSide::Taker);
        }
    }

    /// Handles the receiver's reply that it refused, lost or never received the document (**x**).
    pub(super) fn on_void_from_receiver(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return };
        if job.spare_copy.take_if(|it| *it == link).is_some() {
            if job.suspended {
                // The peer may have adopted the job and then lost it.
                self.mark_retrieval_unconfirmed(id);
                self.resume(id);
            }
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
        if self.check_in_transit(id, link) || self.is_replicating() && self.has_received(id, link) {
            self.release_reservation(link.peer, id);
        }
    }

    /// Stops processing a job for a peer.
    pub(super) fn stop_helping(&mut self, id: JobId) {
        // The peer that no longer needs help has the job, so a pending submission can be accepted.
        self.accept_if_submitted(id);
        self.cancel_call(id);
        self.withdraw_handover(id);
        self.drop_spare_copy(id);
        self.discard_job(id);
    }

    /// Handles a peer's confirmation that it has the whole document (**d**), sent after the
    /// transfer or in reply to a query.
    pub(super) fn on_reception_complete(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else {
            // With two copies, the peer may just have been appointed, and needs its reservation.
            if !self.is_replicating() {
                self.send_void(id, link, HandoverSide::Giver);
            }
            return;
        };
        if job.spare_copy == Some(link) {
            if job.suspended {
                self.resume(id);
            }
            return self.drop_spare_copy(id);
        }
        if job.pending_handover().is_some_and(|handover| handover.link == link)
            || is_awaiting_claim_reply(job, link)
        {
            return self.complete_handover(id, link);
        }
        if !is_active_link(job, link) {
            self.send_void(id, link, HandoverSide::Giver);
        }
    }

    /// Records that the helper at `link` is processing the job, and deletes the local copy of an
    /// inbound document. With two copies, makes that peer the owner instead.
    pub(super) fn complete_handover(&mut self, id: JobId, link: HandoverLink) {
        self.cancel_inquiry(id);
        if self.is_replicating() {
            let is_relay = self.job(id).is_some_and(|job| !job.accepted);
            return if is_relay {
                self.on_relay_accepted(id);
            } else {
                self.pass_ownership(id, link);
            };
        }
        let Some(job) = self.job(id) else { return };
        job.claimed_from = None;
        self.accept_if_submitted(id);
        let Some(job) = self.job(id) else { return };
        match &mut job.task {
            Task::Send(outbound) => {
                outbound.phase = SendPhase::AtHelper(link);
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
                if let Some(inbound) = self.inbound(id) {
                    inbound.stored = false;
                }
                self.out.put(Output::Discard(id));
                self.resume_retrieval(id);
                self.notify_or_deliver(id);
            }
        }
    }

    /// Makes the peer that has confirmed the document its owner, and passes on a request for the
    /// image.
    fn pass_ownership(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return };
        let client = job.client;
        // The transfer is over, so there is nothing to withdraw.
        let is_requested = match &mut job.task {
            Task::Send(outbound) => {
                outbound.phase = SendPhase::AskingPeers;
                false
            }
            Task::Receive(inbound) => {
                inbound.location = DocumentLocation::Local;
                !matches!(
                    inbound.retrieval,
                    RetrievalState::NotRequested | RetrievalState::Unconfirmed
                )
            }
        };
        self.appoint(id, link.peer, false);
        if is_requested {
            self.send(link.peer, Message::ForwardedRequest { job: id, client });
        }
    }

    /// Handles a peer's acknowledgement (**y**) of a result, of a report that an image was
    /// retrieved, or of a takeover notice.
    pub(super) fn on_acknowledged(&mut self, id: JobId, link: HandoverLink) {
        self.clear_takeover_notice(id, link.peer);
        if let Some(job) = self.job(id).filter(|job| job.unconfirmed_adoption == Some(link)) {
            job.unconfirmed_adoption = None;
            self.report_result(id);
        }
        if self.job(id).is_some_and(|job| job.delegator == Some(link) && job.is_ended()) {
            self.stop_helping(id);
        }
    }

    /// Handles an assignment (**v**), which asks a helper to become the owner.
    pub(super) fn on_assigned(&mut self, id: JobId, link: HandoverLink, purpose: HandoverPurpose) {
        if let Some(job) = self.job(id)
            && purpose == HandoverPurpose::Adopt
            && job.delegator == Some(link)
            && !job.is_ended()
        {
            job.delegator = None;
            job.is_owner = true;
            self.release_reservation(link.peer, id);
            self.adopt(id, link);
            return self.notify_or_deliver(id);
        }
        self.answer_sender(id, link);
    }
}

/// Returns whether `job` relies on the peer at `link`: as its helper, for a spare copy from any
/// round, or for a reply to a claim.
fn is_active_link(job: &Job, link: HandoverLink) -> bool {
    job.helper_link() == Some(link)
        || job.spare_copy.is_some_and(|copy| copy.peer == link.peer)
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
