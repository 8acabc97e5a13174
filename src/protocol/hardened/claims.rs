//! Claims with one copy (message **u** in traces). A restarted server claims a job whose acceptance
//! its client may have missed, because the client may have submitted it to a peer. An owner also
//! claims a job from a rival, so that the *helper* that is processing it reports to the right one.
//!
//! A *term* is a job's ownership epoch; the latest term wins.

use super::StepContext;
use super::job::{HandoverLink, InquiryStage, Job, PeerInquiry, SendPhase, Task};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{CallResult, HandoverSide, Message, Term};
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;
use crate::protocol::selection::Peers;

impl<O: Outbox> StepContext<'_, O> {
    /// Asks the live peers whether one of them is processing the job, which `former_owner` owned.
    pub(super) fn start_claim(&mut self, id: JobId, former_owner: ServerId) {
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
        let round = inquiry.round;
        let peers = inquiry.awaited.clone();
        let term = job.term;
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
        let Some(job) = self.job(id) else { return };
        job.claimed_from = None;
        if job.as_outbound().is_none() {
            return if self.has_document(id) {
                self.notify_or_deliver(id);
            } else {
                self.on_inbound_lost(id);
            };
        }
        self.mark_in_doubt(id);
        match self.settings.delivery {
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
        let is_repeated = self.job(id).is_some_and(|job| job.delegator == Some(link));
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
            // This server's helper took the job over and then died. The claimant has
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
            if is_owned && self.try_defend_ownership(id, link, term) {
                return;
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
}
