//! The requester's side of an *inquiry*: one round of asking the peers for help with a job, up to
//! the choice of a *helper*, the peer that will process the job.
//!
//! The requester sends the peers a *notice* (reference numeral 18 in the patent) of its *shortage*:
//! the part, such as a line or the disk, that it lacks. It collects their offers, selects one
//! ([`crate::protocol::SelectionStrategy`]), and chooses between LAN and PSTN for the transfer. A
//! late offer still counts while the job waits for the next round.

use smallvec::SmallVec;

use super::Mutant;
use super::job::HandoverLink;
use super::job::{
    DocumentLocation, HelpOffer, InboundState, InquiryStage, PageState, PeerInquiry,
    RetrievalState, SendPhase, Task,
};
use super::{Server, StepContext};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::HandoverSide;
use crate::protocol::custom_policy::HelpRequest;
use crate::protocol::interface::{DiagnosisReason, Medium, Outbox, Output, Timer};
use crate::protocol::message::{FreeCapacity, HandoverId, Message};
use crate::protocol::parts::Part;
use crate::protocol::selection::Peers;

impl<O: Outbox> StepContext<'_, O> {
    /// Asks the live peers for help with a job that lacks the part `shortage`.
    pub(super) fn request_help(&mut self, id: JobId, shortage: Part) {
        let peers = self.possible_helpers(id, shortage);
        let Server { selection_state, .. } = &*self.server;
        let (ask_now, unasked) =
            selection_state.peers_to_ask(self.settings.choose, shortage, peers, self.out);
        self.cancel_inquiry(id);
        if ask_now.is_empty() {
            return self.on_no_helper(id, shortage);
        }
        if let Some(link) = self.job(id).and_then(|job| job.delegator) {
            // This server is itself a helper for the job, but cannot do the work. Release the
            // resources that it reserved for its delegator, the peer that handed the job over.
            self.release_reservation(link.peer, id);
        }
        if self.is_replicating() {
            self.release_used_reservation(id);
        }
        let round = self.next_round();
        let Some(job) = self.job(id) else { return };
        if let Task::Send(outbound) = &mut job.task {
            outbound.phase = SendPhase::AskingPeers;
        }
        self.open_inquiry(
            id,
            PeerInquiry { unasked, ..PeerInquiry::new(round, shortage, Peers::new()) },
        );
        self.send_notices(id, ask_now);
    }

    /// Returns the peers worth asking. A server that cannot send a fax cannot pass it on in a call
    /// either, and waiting for a peer off the LAN would keep the lines of the others reserved.
    fn possible_helpers(&mut self, id: JobId, shortage: Part) -> Peers {
        let is_evacuation = self.server.draining && shortage == Part::Modem;
        if self.outbound(id).is_none() || shortage == Part::Disk || is_evacuation {
            return self.live_peers().collect();
        }
        self.server.peers.iter().filter(|peer| peer.is_on_lan()).map(|peer| peer.id).collect()
    }

    /// Declines the offers of a line after the first `kept`, so that those lines can answer callers.
    /// Over the PSTN, that would itself take lines, so the offers are left to lapse.
    pub(super) fn decline_offers(&mut self, id: JobId, kept: usize) {
        let Some(inquiry) = self.inquiry(id) else { return };
        if inquiry.shortage == Part::Disk || inquiry.offers.len() <= kept {
            return;
        }
        let round = inquiry.round;
        let peers: Peers = inquiry.offers.drain(kept..).map(|offer| offer.helper).collect();
        for peer in peers {
            if self.has_lan_to(peer) {
                self.send_void(id, HandoverLink { peer, round }, HandoverSide::Giver);
            }
        }
    }

    /// Attaches `inquiry` to the job, replacing any earlier one.
    pub(super) fn open_inquiry(&mut self, id: JobId, inquiry: PeerInquiry) {
        self.close_inquiry(id);
        if let Some(job) = self.server.jobs.get_mut(id) {
            self.server.open_rounds.push_back(inquiry.round);
            job.inquiry = Some(Box::new(inquiry));
        }
    }

    /// Removes the job's inquiry without disarming its timers. Returns its last stage.
    pub(super) fn close_inquiry(&mut self, id: JobId) -> Option<InquiryStage> {
        let inquiry = self.job(id)?.inquiry.take()?;
        if let Ok(index) = self.server.open_rounds.binary_search(&inquiry.round) {
            self.server.open_rounds.remove(index);
        }
        Some(inquiry.stage)
    }

    /// Sends the inquiry's notice to `peers` and starts the answer timer. Any peers that were asked
    /// earlier and have not answered count as late from now on.
    fn send_notices(&mut self, id: JobId, peers: Peers) {
        let Some(job) = self.job(id) else { return };
        let size = job.size;
        let Some(inquiry) = &mut job.inquiry else { return };
        let round = inquiry.round;
        let shortage = inquiry.shortage;
        inquiry.late.extend(std::mem::replace(&mut inquiry.awaited, peers.clone()));
        self.out.put(Output::Arm { timer: Timer::Answers(id), span: self.settings.answer_time });
        for peer in peers {
            self.send(peer, Message::Notice { trouble: shortage, job: id, round, room: size });
        }
    }

    /// Continues once all answers have arrived or timed out. Without an offer, a strategy that asks
    /// one peer at a time moves on to the next peer.
    fn on_answers_collected(&mut self, id: JobId) {
        match self.inquiry(id) {
            Some(inquiry) if inquiry.offers.is_empty() && !inquiry.unasked.is_empty() => {
                let next = inquiry.unasked.remove(0);
                self.send_notices(id, Peers::from([next]));
            }
            _ => self.select_helper(id),
        }
    }

    /// Closes the job's inquiry, declines its offers and disarms its timer.
    pub(super) fn cancel_inquiry(&mut self, id: JobId) {
        self.decline_offers(id, 0);
        if let Some(
            InquiryStage::CollectingOffers
            | InquiryStage::Claiming
            | InquiryStage::RequestingLine(_),
        ) = self.close_inquiry(id)
        {
            self.out.put(Output::Disarm(Timer::Answers(id)));
        }
    }

    pub(super) fn inquiry(&mut self, id: JobId) -> Option<&mut PeerInquiry> {
        self.job(id).and_then(|job| job.inquiry.as_deref_mut())
    }

    /// Handles a peer's answer to a notice, which is either an offer or a refusal. Ignores answers
    /// from earlier rounds.
    pub(super) fn on_answer(
        &mut self,
        responder: ServerId,
        is_offer: bool,
        id: JobId,
        round: HandoverId,
        free: FreeCapacity,
    ) {
        let Some(job) = self.job(id) else { return };
        let is_delegator = job.delegator.is_some_and(|link| link.peer == responder);
        let Some(inquiry) = job.inquiry.as_deref_mut().filter(|it| it.round == round) else {
            return;
        };
        let awaited_at = inquiry.awaited.iter().position(|peer| *peer == responder);
        let was_awaited = awaited_at.is_some();
        if !was_awaited && !inquiry.late.contains(&responder) {
            return;
        }
        if let Some(index) = awaited_at {
            inquiry.awaited.remove(index);
        }
        inquiry.late.retain(|peer| *peer != responder);
        // A peer that delegated this job and now offers to help with it has forgotten the job, and
        // is about to void the handover. Ignore its offer.
        if is_offer && !is_delegator {
            inquiry.offers.push(HelpOffer { helper: responder, free, no_line: false });
        }
        let all_have_answered = was_awaited && inquiry.awaited.is_empty();
        let stage = inquiry.stage;
        match stage {
            InquiryStage::CollectingOffers if all_have_answered => {
                self.out.put(Output::Disarm(Timer::Answers(id)));
                self.on_answers_collected(id);
            }
            // A late offer counts while the job waits for the next round, unless it offers only a
            // slot in the peer's queue for a line (`places` is the number of free slots).
            InquiryStage::NoHelper
                if is_offer && free.places == 0 && self.can_use_late_offer(id) =>
            {
                self.select_helper(id);
            }
            InquiryStage::NoHelper | InquiryStage::HandingOver if !self.is_encoding(id) => {
                self.decline_offers(id, 0);
            }
            _ => {}
        }
    }

    pub(super) fn is_encoding(&mut self, id: JobId) -> bool {
        self.outbound(id).is_some_and(|outbound| outbound.phase == SendPhase::Encoding)
    }

    /// Returns whether the job is only waiting for a local part, so that it can still be handed
    /// over.
    fn can_use_late_offer(&mut self, id: JobId) -> bool {
        self.job(id).is_some_and(|job| match &job.task {
            Task::Send(outbound) => matches!(outbound.phase, SendPhase::WaitingFor(_)),
            Task::Receive(inbound) => {
                inbound.location == DocumentLocation::Local
                    && (inbound.page == PageState::Pending
                        || inbound.retrieval == RetrievalState::WaitingForImaging)
            }
        })
    }

    pub(super) fn on_answer_timeout(&mut self, id: JobId) {
        match self.inquiry(id).map(|inquiry| inquiry.stage) {
            Some(InquiryStage::RequestingLine(_))
                if self.has_mutant(Mutant::LineUseTimeIgnored) => {}
            Some(InquiryStage::RequestingLine(helper)) => {
                self.on_helper_line_unavailable(id, helper);
            }
            _ if self.has_mutant(Mutant::AnswerTimeIgnored) => {}
            Some(InquiryStage::CollectingOffers) => self.on_answers_collected(id),
            Some(InquiryStage::Claiming) => self.send_claim(id, true),
            _ => {}
        }
    }

    /// Ranks the offers and proceeds with the best one. An outbound document is encoded first, as
    /// in the patent's second embodiment, unless image processing is the part that failed.
    pub(super) fn select_helper(&mut self, id: JobId) {
        self.filter_queue_offers(id);
        let Some(job) = self.job(id) else { return };
        let Some(inquiry) = &mut job.inquiry else { return };
        let shortage = inquiry.shortage;
        if inquiry.offers.is_empty() {
            return self.on_no_helper(id, shortage);
        }
        self.leave_queue(id);
        let Server { jobs, selection_state, setup, .. } = &mut *self.server;
        let Some(job) = jobs.get_mut(id) else { return };
        let Some(inquiry) = &mut job.inquiry else { return };
        let peer_and_capacity = |offer: &HelpOffer| (offer.helper, offer.free);
        let request = HelpRequest { shortage, size: job.size };
        selection_state.rank_offers(
            self.settings.choose,
            setup,
            request,
            &mut inquiry.offers,
            peer_and_capacity,
            self.out,
        );
        let best = inquiry.offers[0].helper;
        // A transfer in a call needs a second line, which only another helper may have.
        if self.preferred_medium(best) == Medium::Lan {
            self.decline_offers(id, 1);
        }
        let Some(job) = self.job(id) else { return };
        let Some(inquiry) = &mut job.inquiry else { return };
        match &mut job.task {
            Task::Send(outbound) if !outbound.encoded && shortage != Part::Imaging => {
                inquiry.stage = InquiryStage::Encoding;
                outbound.phase = SendPhase::Encoding;
                self.out.put(Output::Code(id));
            }
            Task::Send(outbound) => {
                outbound.phase = SendPhase::AskingPeers;
                self.try_next_offer(id);
            }
            Task::Receive(_) => self.try_next_offer(id),
        }
    }

    /// Tries the next offer: over the LAN, or over the PSTN if the LAN is congested or down. If no
    /// offer is left, the job waits for the next round.
    pub(super) fn try_next_offer(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        // A bitmap that could not be encoded cannot be sent over the PSTN.
        let needs_lan = matches!(&job.task, Task::Send(outbound) if !outbound.encoded);
        let Some(inquiry) = &mut job.inquiry else { return };
        inquiry.stage = InquiryStage::HandingOver;
        let shortage = inquiry.shortage;
        let offers = inquiry.offers.clone();
        let is_usable = |offer: &&HelpOffer| {
            !self.is_dead(offer.helper)
                && (self.has_lan_to(offer.helper) || !(needs_lan || offer.no_line))
        };
        let prefers_pstn = !needs_lan
            && offers
                .iter()
                .filter(is_usable)
                .any(|offer| self.preferred_medium(offer.helper) == Medium::Pstn);
        let has_pstn_route = |offer: &&HelpOffer| prefers_pstn && !offer.no_line;
        let pstn_offer = offers.iter().filter(is_usable).find(has_pstn_route);
        let chosen = pstn_offer.or_else(|| offers.iter().find(is_usable)).copied();
        let Some(offer) = chosen else {
            self.decline_offers(id, 0);
            return self.on_no_helper(id, shortage);
        };
        let size = self.job(id).map(|job| job.size);
        if Some(offer.free.memory) < size
            && self.outbound(id).is_some()
            && self.server.has_copy_at(id, offer.helper)
        {
            return self.hand_over_without_document(id, offer.helper);
        }
        if !prefers_pstn || offer.no_line || self.preferred_medium(offer.helper) == Medium::Lan {
            return self.hand_over(id, offer.helper, Medium::Lan);
        }
        if let Some(inquiry) = self.inquiry(id) {
            inquiry.stage = InquiryStage::DiagnosingLine;
        }
        let parts = crate::protocol::Parts::of(&[Part::Line, Part::Modem]);
        self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::WayOf(id) });
    }

    /// Returns the medium over which to send a document to `peer`: the LAN, unless it is congested
    /// or does not reach that peer.
    fn preferred_medium(&self, peer: ServerId) -> Medium {
        if self.server.congested || !self.has_lan_to(peer) { Medium::Pstn } else { Medium::Lan }
    }

    /// Handles the diagnosis (check) of the local line and fax modem for a call to a helper. If
    /// both are usable, asks the helper for a line, unless a line was all that the fax lacked.
    pub(super) fn on_line_diagnosed(&mut self, id: JobId, is_usable: bool) {
        let is_outbound = self.outbound(id).is_some();
        let Some(inquiry) = self.inquiry(id) else { return };
        if inquiry.stage != InquiryStage::DiagnosingLine {
            return;
        }
        // A call to the helper would hold the line for as long as the call to the recipient.
        if is_usable && is_outbound && inquiry.shortage == Part::Line {
            inquiry.stage = InquiryStage::NoHelper;
            self.decline_offers(id, 0);
            return self.send_locally(id);
        }
        let round = inquiry.round;
        let offer =
            if is_usable { inquiry.offers.iter().find(|offer| !offer.no_line) } else { None };
        let Some(helper) = offer.map(|offer| offer.helper) else {
            inquiry.offers.iter_mut().for_each(|offer| offer.no_line = true);
            return self.try_next_offer(id);
        };
        inquiry.stage = InquiryStage::RequestingLine(helper);
        self.out.put(Output::Arm { timer: Timer::Answers(id), span: self.settings.answer_time });
        self.send(helper, Message::LineUse { job: id, round });
    }

    /// Handles a helper's answer to a line request.
    pub(super) fn on_line_answer(
        &mut self,
        helper: ServerId,
        is_usable: bool,
        id: JobId,
        round: HandoverId,
    ) {
        let Some(inquiry) = self.inquiry(id).filter(|it| it.round == round) else { return };
        if inquiry.stage != InquiryStage::RequestingLine(helper) {
            return;
        }
        self.out.put(Output::Disarm(Timer::Answers(id)));
        if is_usable {
            self.hand_over(id, helper, Medium::Pstn);
        } else {
            self.on_helper_line_unavailable(id, helper);
        }
    }

    /// Marks the helper as having no line and tries the next offer. If no offer with a line is
    /// left, the LAN is used for a helper that it reaches.
    fn on_helper_line_unavailable(&mut self, id: JobId, helper: ServerId) {
        let Some(inquiry) = self.inquiry(id) else { return };
        inquiry.stage = InquiryStage::HandingOver;
        for offer in inquiry.offers.iter_mut().filter(|offer| offer.helper == helper) {
            offer.no_line = true;
        }
        self.try_next_offer(id);
    }

    /// Handles a round in which no peer helped. The server continues locally as far as it can,
    /// accepts late offers, and asks again later.
    pub(super) fn on_no_helper(&mut self, id: JobId, shortage: Part) {
        let Some(job) = self.job(id) else { return };
        // If no peer was asked, a placeholder inquiry with round 0 records the failure.
        let empty_inquiry = || Box::new(PeerInquiry::new(0, shortage, SmallVec::new()));
        job.inquiry.get_or_insert_with(empty_inquiry).stage = InquiryStage::NoHelper;
        self.out.put(Output::Unhelped(id));
        let Some(job) = self.job(id) else { return };
        match &mut job.task {
            // Encoding can proceed while the lines are busy, and a line may have become idle. An
            // unusable image processor may only be slow.
            Task::Send(_) => self.send_without_help(id, shortage),
            Task::Receive(inbound) if shortage == Part::Imaging => {
                inbound.retrieval = RetrievalState::WaitingForImaging;
            }
            Task::Receive(InboundState { page: PageState::Pending, .. }) => {}
            Task::Receive(_) => {
                self.cancel_inquiry(id);
                self.notify_or_deliver(id);
            }
        }
    }

    /// Removes a dead peer's offers and outstanding answers from the job's inquiry, and recovers
    /// the job if that peer was its helper.
    pub(super) fn remove_dead_peer_from_job(&mut self, id: JobId, peer: ServerId) {
        let Some(job) = self.job(id) else { return };
        let suspended = job.suspended;
        let is_helper = job.helper_link().is_some_and(|link| link.peer == peer);
        if let Some(inquiry) = &mut job.inquiry {
            let stage = inquiry.stage;
            inquiry.offers.retain(|offer| offer.helper != peer);
            inquiry.unasked.retain(|other| *other != peer);
            inquiry.late.retain(|other| *other != peer);
            let awaited_before = inquiry.awaited.len();
            inquiry.awaited.retain(|other| *other != peer);
            let was_last_awaited =
                inquiry.awaited.len() < awaited_before && inquiry.awaited.is_empty();
            match stage {
                InquiryStage::CollectingOffers if was_last_awaited => {
                    self.out.put(Output::Disarm(Timer::Answers(id)));
                    self.on_answers_collected(id);
                }
                InquiryStage::Claiming if was_last_awaited => self.finish_claim_without_helper(id),
                InquiryStage::RequestingLine(helper) if helper == peer => {
                    self.out.put(Output::Disarm(Timer::Answers(id)));
                    self.try_next_offer(id);
                }
                _ => {}
            }
        }
        if is_helper && !suspended {
            self.on_helper_dead(id);
        }
    }
}
