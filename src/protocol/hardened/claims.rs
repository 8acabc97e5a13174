//! Claims (message **u** in traces). A job's *owner* is the server that deals with its client. When
//! the owner dies, its *mirror*, the peer that holds the job's second copy, takes the job over. The
//! mirror then sends a *claim* to all live peers, to ask whether one of them is a *helper* that was
//! processing the job for the dead owner. Such a helper continues, and reports to the new owner
//! from then on.
//!
//! In a *self-claim*, a restarted server claims a job that it already owns. Its client may have
//! missed the acceptance and submitted the job to another server.
//!
//! A *term* is a job's ownership epoch; the latest term wins.

use super::job::{HandoverLink, InquiryStage, Job, PeerInquiry, SendPhase, Task};
use super::{Mutant, StepContext};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{CallResult, HandoverSide, Message, Term};
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;
use crate::protocol::selection::Peers;

impl<O: Outbox> StepContext<'_, O> {
    /// Asks the live peers whether one of them is processing the job, which `former_owner` owned.
    pub(super) fn start_claim(&mut self, id: JobId, former_owner: ServerId) {
        if self.has_mutant(Mutant::ClaimNotMade) {
            return self.start_sending(id);
        }
        let awaited: Peers = self.live_peers().collect();
        let peers = awaited.clone();
        let round = self.next_round();
        let Some(job) = self.job(id) else { return };
        if let Task::Send(outbound) = &mut job.task {
            outbound.phase = SendPhase::AskingPeers;
        }
        job.claimed_from = Some(former_owner);
        let inquiry = PeerInquiry::new(round, Part::Line, awaited);
        self.open_inquiry(id, PeerInquiry { stage: InquiryStage::Claiming, ..inquiry });
        if peers.is_empty() {
            return self.finish_claim_without_helper(id);
        }
        self.send_claim(id, false);
    }

    /// Sends the claim to every peer that has not answered yet. The LAN may be losing this server's
    /// messages even though a peer's heartbeats arrive, so a repeated claim also goes over the PSTN.
    pub(super) fn send_claim(&mut self, id: JobId, is_repeated: bool) {
        let Some(job) = self.job(id) else { return };
        let Some(inquiry) = &job.inquiry else { return };
        let (round, peers, term) = (inquiry.round, inquiry.awaited.clone(), job.term);
        let Some(former_owner) = job.claimed_from else { return };
        self.out.put(Output::Arm { timer: Timer::Answers(id), span: self.settings.confirm_after });
        for peer in peers {
            if is_repeated {
                self.pstn_fallback_peer = Some(peer);
            }
            self.send(peer, Message::Claim { job: id, of: former_owner, round, term });
        }
    }

    /// Handles a reply that `peer` is not processing the claimed job.
    pub(super) fn on_negative_claim_reply(&mut self, id: JobId, peer: ServerId) {
        let Some(inquiry) = self.inquiry(id) else { return };
        inquiry.awaited.retain(|other| *other != peer);
        if inquiry.awaited.is_empty() {
            self.finish_claim_without_helper(id);
        }
    }

    /// Continues a claimed job that no peer is processing. An outbound fax is then in doubt: its
    /// former owner may or may not have sent it.
    pub(super) fn finish_claim_without_helper(&mut self, id: JobId) {
        self.cancel_inquiry(id);
        if self.job(id).and_then(|job| job.claimed_from.take()) == Some(self.server.setup.id) {
            // This was a self-claim. `send_copy` postpones the second copy until all peers have
            // answered such a claim, so send the copy now.
            self.send_copy(id);
        }
        let Some(job) = self.job(id) else { return };
        if job.as_outbound().is_none() {
            return if self.has_document(id) {
                self.notify_or_deliver(id);
            } else {
                self.on_inbound_lost(id);
            };
        }
        self.mark_in_doubt(id);
        match self.settings.delivery {
            Delivery::AtMostOnce if self.has_mutant(Mutant::MirrorSendsAgain) => {
                self.start_sending(id);
            }
            Delivery::AtLeastOnce => self.start_sending(id),
            Delivery::AtMostOnce => self.end_outbound(id, CallResult::Unknown),
        }
    }

    /// Handles a claim (**u**) from the peer at `link`, the *claimant*. If this server is
    /// processing the job, it reports to the claimant from now on.
    ///
    /// The claimant has taken the job over from `former_owner`, which it considers dead and which
    /// may be this server. In a self-claim, `former_owner` is the claimant itself.
    pub(super) fn on_claim(
        &mut self,
        id: JobId,
        former_owner: ServerId,
        link: HandoverLink,
        term: Term,
    ) {
        let own_id = self.server.setup.id;
        let is_self_claim = former_owner == link.peer;
        // The claimant cannot finish its takeover until every live peer has replied. A repeated
        // claim suggests that the LAN is losing this server's replies, so reply over the PSTN too.
        let is_repeated =
            self.peer(link.peer).is_some_and(|peer| peer.last_copy_round >= link.round)
                || self.server.jobs.get(id).is_some_and(|job| job.delegator == Some(link));
        if is_repeated && !is_self_claim && former_owner != own_id {
            self.pstn_fallback_peer = Some(link.peer);
        }
        if let Some(job) = self.job(id)
            && is_self_claim
            && job.is_owner
            && job.accepted
            && job.claimed_from != Some(own_id)
        {
            if job.is_transferred_to(former_owner) {
                // The claim is stale: the peer has already received this server's reply to it, and
                // has since become this job's helper.
                return;
            }
            // The client missed the peer's acceptance and failed over to this server. This server
            // keeps the job, and gives it a later term than the peer's.
            job.term = job.term.max(term.after(own_id));
        }
        let is_former_owner = former_owner == own_id;
        let is_superseded = |job: &mut Job| {
            let is_suspended_with_earlier_term = job.suspended && job.term < term;
            job.is_owner
                && !is_former_owner
                && (job.is_transferred_to(former_owner) || is_suspended_with_earlier_term)
        };
        if self.job(id).is_some_and(is_superseded) {
            // This server's mirror or helper took the job over and then died. The claimant has
            // taken the job over from that server in turn, so the claimant is now the owner.
            self.relinquish(id, term);
            return self.send_void(id, link, HandoverSide::Taker);
        }
        if is_self_claim && self.unreported_result(id).is_some() {
            // The client has failed over to this server, and must get the result from this server
            // only.
            let final_term = Term::over(own_id);
            self.queue_takeover_notice(id, link.peer, final_term);
            return self.send(link.peer, Message::Adopted { job: id, term: final_term });
        }
        let is_owned = self.job(id).is_some_and(|job| job.is_owner && job.accepted);
        if is_owned || is_former_owner {
            // If this server remains the owner, it does not tell the claimant so until the
            // claimant's copy is no longer needed.
            if is_owned && self.try_defend_ownership(id, link, term) {
                return;
            }
            if !is_former_owner && !is_self_claim {
                return self.on_rival_claim(id, link, term);
            }
            return self.send_void(id, link, HandoverSide::Taker);
        }
        let is_older_round =
            |old_link: HandoverLink| old_link.peer == link.peer && old_link.round < link.round;
        // If this server is processing the job for the former owner, or for the claimant in an
        // earlier round, it works for the claimant in this round from now on.
        if let Some(job) = self.job(id)
            && job.delegator.is_some_and(|old_link| {
                old_link.peer == former_owner && !is_self_claim || is_older_round(old_link)
            })
        {
            job.delegator = Some(link);
            job.term = job.term.max(term);
            let was_suspended = std::mem::take(&mut job.suspended);
            self.release_reservation(former_owner, id);
            if was_suspended {
                self.resume(id);
            }
        }
        self.answer_sender(id, link);
    }

    /// Handles a claim on a job that both this server and the claimant own, if the claimant cannot
    /// be sent a takeover notice. The server with the earlier term must end up without the job or
    /// as the other's mirror.
    fn on_rival_claim(&mut self, id: JobId, link: HandoverLink, term: Term) {
        let is_mirroring = self.is_mirroring();
        let Some(job) = self.job(id) else { return };
        if is_mirroring && job.has_document() && !job.suspended && !job.is_ended() {
            if job.term > term {
                // A negative reply would let the claimant send the fax. Without one, it waits for
                // this server's second copy or takeover notice.
                return;
            }
            let has_other_mirror = job.copy_link().is_some_and(|copy| copy.peer != link.peer);
            if has_other_mirror && job.claimed_from.is_none() && job.helper_link().is_none() {
                // The claimant does not know of this owner. A second copy carries the term, so the
                // claimant responds with a takeover notice as soon as that is safe.
                self.move_copy_to(id, link.peer);
            }
        }
        self.send_void(id, link, HandoverSide::Taker);
    }
}
