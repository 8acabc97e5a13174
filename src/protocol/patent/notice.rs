//! Internal information notice (patent ref. 18): asks the peers for help, collects their offers,
//! and hands the document over to the selected helper.
//!
//! The patent does not say which offer to accept. Here the requester waits until all peers have
//! answered or the timeout fires, and takes the first positive answer to arrive, unless another
//! [`crate::protocol::SelectionStrategy`] is configured.

use smallvec::SmallVec;

use super::sharing::{FaxSharing, Inquiry, InquiryStage};
use super::{PatentServer, PatentStep};
use crate::ids::{JobId, ServerId};
use crate::ordering::StableSort as _;
use crate::protocol::custom_policy::HelpRequest;
use crate::protocol::interface::{
    DiagnosisReason, DiagnosisResult, Medium, Node, Outbox, Output, RequestTopic, Timer,
};
use crate::protocol::message::{FreeCapacity, HandoverId, Message};
use crate::protocol::options::WaitsAt;
use crate::protocol::parts::{Part, Parts};
use crate::protocol::rules::PatentSettings;
use crate::protocol::selection::Peers;
use crate::protocol::spooler::{FaxLocation, FaxPhase};
use crate::units::Octets;

impl<'a, O: Outbox> PatentStep<'a, O> {
    /// Returns the settings for a request for help, or `None` if this job cannot make one. A
    /// request requires the `patent` policy, at least one peer, and a job from one of the server's
    /// own clients.
    pub(super) fn request_settings(&mut self, id: JobId) -> Option<&'a PatentSettings> {
        let has_peers = !self.server.setup.peers.is_empty();
        let is_own_job = self.fax(id).is_some_and(|fax| fax.requester.is_none());
        let rules = self.rules;
        rules.patent_settings().filter(|_| has_peers && is_own_job)
    }

    /// Handles a job that lacks the part `shortage`: asks the peers if possible, and otherwise
    /// forwards the job or waits for the local part.
    pub(super) fn on_shortage(&mut self, id: JobId, shortage: Part) {
        let Some(settings) = self.request_settings(id) else {
            return match shortage {
                _ if self.try_forward(id, shortage) => {}
                // No peer takes the fax. The diagnosis is fresh, so queue the fax without trying to
                // dial.
                Part::Line | Part::Unit
                    if self.forwards_without_asking()
                        && self.fax(id).is_some_and(|fax| fax.encoded) =>
                {
                    self.queue_for_line(id);
                }
                _ => self.continue_locally(id, shortage),
            };
        };
        if shortage == Part::Line && self.is_queue_shorter_than(settings.waiting_threshold) {
            // The diagnosis is fresh, so queue an encoded fax without trying to dial.
            return if self.fax(id).is_some_and(|fax| fax.encoded) {
                self.queue_for_line(id);
            } else {
                self.continue_locally(id, shortage);
            };
        }
        let peers = Peers::from_slice(&self.server.setup.peers);
        let PatentServer { selector, .. } = &*self.server;
        let (asked, unasked) = selector.peers_to_ask(settings.choose, shortage, peers, self.out);
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        if fax.to.is_some() {
            fax.phase = FaxPhase::Delegated;
        }
        self.server.last_round += 1;
        fax.sharing.round = self.server.last_round;
        let (awaited, answered, offers) = (Peers::new(), SmallVec::new(), SmallVec::new());
        let stage = InquiryStage::Collecting;
        let queue_offers = SmallVec::new();
        let inquiry = Inquiry { shortage, stage, unasked, queue_offers, awaited, answered, offers };
        fax.sharing.inquiry = Some(Box::new(inquiry));
        self.ask_peers(id, asked);
    }

    fn is_queue_shorter_than(&self, threshold: u32) -> bool {
        self.server.spooler.waiting_for_line.len() < threshold as usize
    }

    /// Sends the request for help to `peers`, or concludes the round if `peers` is empty.
    fn ask_peers(&mut self, id: JobId, peers: Peers) {
        let Some(settings) = self.rules.patent_settings() else { return };
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        let round = fax.sharing.round;
        let Some(inquiry) = &mut fax.sharing.inquiry else { return };
        let shortage = inquiry.shortage;
        inquiry.awaited.clone_from(&peers);
        if peers.is_empty() {
            return self.conclude_round(id);
        }
        self.out.put(Output::Arm { timer: Timer::Answers(id), span: settings.answer_time });
        let medium = self.control_medium();
        let message = Message::Notice { trouble: shortage, job: id, round, room: Octets::ZERO };
        for peer in peers {
            self.out.put(Output::Send { to: Node::Server(peer), message, way: medium });
        }
    }

    /// Sends the result of this server's diagnosis to the requester, and to no other peer.
    pub(super) fn send_answer(
        &mut self,
        requester: ServerId,
        topic: RequestTopic,
        job: JobId,
        round: HandoverId,
        diagnosis: DiagnosisResult,
    ) {
        let usable = diagnosis.unusable.is_empty();
        let message = match topic {
            RequestTopic::Trouble(shortage) => {
                let free = self.capacity_for_answer(diagnosis);
                let usable =
                    usable || shortage == Part::Line && self.has_slot_below_threshold(&free);
                Message::Answer { trouble: shortage, usable, job, round, free }
            }
            RequestTopic::LineUse => Message::LineUseAnswer { usable, job, round },
        };
        let medium = self.control_medium();
        self.out.put(Output::Send { to: Node::Server(requester), message, way: medium });
    }

    /// Returns the capacity to report in an answer. Includes the free queue slots if an idle line
    /// is the only part missing.
    fn capacity_for_answer(&self, diagnosis: DiagnosisResult) -> FreeCapacity {
        let super::PatentServer { setup, spooler, .. } = &*self.server;
        let waiting = spooler.waiting_for_line.len() as u32;
        let choose = self.rules.patent_settings().map(|settings| settings.choose);
        let mut free = choose.map_or(diagnosis.free, |choose| {
            choose.advertised_capacity(diagnosis.free, waiting as usize)
        });
        if diagnosis.unusable == Parts::of(&[Part::Line]) {
            free.places =
                setup.waiting_room.map_or(u32::MAX, |capacity| capacity.saturating_sub(waiting));
            if self
                .rules
                .patent_settings()
                .is_some_and(|inquiry| inquiry.waits_at == WaitsAt::ShortestQueue)
            {
                free.waiting = waiting;
            }
        }
        free
    }

    /// Whether the queue is short enough for this server to take a fax as if a line were idle.
    fn has_slot_below_threshold(&self, free: &FreeCapacity) -> bool {
        let threshold =
            self.rules.patent_settings().map_or(0, |settings| settings.waiting_threshold);
        free.places > 0 && self.is_queue_shorter_than(threshold)
    }

    /// Selects a peer at which to queue the job when no server has an idle line, or `None` to queue
    /// it locally.
    ///
    /// With `shortest-queue`, this is the peer with the shortest queue. Otherwise a peer is used
    /// only if the local queue is full, and the selection strategy picks it.
    fn select_remote_queue(&mut self, id: JobId) -> Option<(ServerId, FreeCapacity)> {
        let settings = self.rules.patent_settings()?;
        let PatentServer { spooler, selector, setup, .. } = &mut *self.server;
        let local_length = spooler.waiting_for_line.len() as u32;
        let FaxSharing { inquiry: Some(inquiry), size, .. } =
            &mut spooler.faxes.get_mut(id)?.sharing
        else {
            return None;
        };
        let is_full = setup.waiting_room.is_some_and(|capacity| local_length >= capacity);
        let prefers_shortest = settings.waits_at == WaitsAt::ShortestQueue;
        let queue_offers = &mut inquiry.queue_offers;
        queue_offers.retain(|(_, free)| is_full || prefers_shortest && free.waiting < local_length);
        if queue_offers.is_empty() || inquiry.shortage != Part::Line {
            return None;
        }
        let need = HelpRequest { shortage: Part::Line, size: *size };
        selector.rank_offers(settings.choose, setup, need, queue_offers, |&offer| offer, self.out);
        if prefers_shortest {
            queue_offers.stable_sort_by_key(|(_, free)| free.waiting);
        }
        queue_offers.first().copied()
    }

    /// Handles a peer's answer to a request for help. Late and duplicate answers, and those for
    /// another round, are ignored.
    pub(super) fn on_answer(
        &mut self,
        helper: ServerId,
        shortage: Part,
        usable: bool,
        id: JobId,
        round: HandoverId,
        free: FreeCapacity,
    ) {
        let Some(fax) = self.fax(id).filter(|fax| fax.sharing.round == round) else {
            return;
        };
        let Some(inquiry) = &mut fax.sharing.inquiry else { return };
        let is_stale = inquiry.shortage != shortage || inquiry.answered.contains(&helper);
        if is_stale || inquiry.stage != InquiryStage::Collecting {
            return;
        }
        inquiry.answered.push(helper);
        // A peer that was asked earlier may answer while another one is awaited.
        let was_awaited = inquiry.awaited.contains(&helper);
        inquiry.awaited.retain(|peer| *peer != helper);
        let all_have_answered = was_awaited && inquiry.awaited.is_empty();
        if usable {
            inquiry.offers.push((helper, free));
        } else if shortage == Part::Line && free.places > 0 {
            inquiry.queue_offers.push((helper, free));
        }
        if all_have_answered {
            self.out.put(Output::Disarm(Timer::Answers(id)));
            self.ask_next_or_conclude(id);
        }
    }

    pub(super) fn on_answer_timeout(&mut self, id: JobId) {
        let inquiry = self.inquiry(id);
        if inquiry.is_some_and(|inquiry| inquiry.stage == InquiryStage::Collecting) {
            self.ask_next_or_conclude(id);
        }
    }

    /// Continues once the peers asked have answered or timed out: asks the next peer if there is no
    /// offer yet, and otherwise concludes the round.
    fn ask_next_or_conclude(&mut self, id: JobId) {
        let inquiry = self.inquiry(id);
        match inquiry {
            Some(inquiry) if inquiry.offers.is_empty() && !inquiry.unasked.is_empty() => {
                let next = inquiry.unasked.remove(0);
                self.ask_peers(id, Peers::from_slice(&[next]));
            }
            _ => self.conclude_round(id),
        }
    }

    /// Ranks the offers and starts the handover, or continues locally if there are none. An
    /// outgoing document is encoded first (embodiment 2), unless the image processor is the
    /// unusable part.
    fn conclude_round(&mut self, id: JobId) {
        let has_no_offers = self.inquiry(id).is_some_and(|inquiry| inquiry.offers.is_empty());
        let remote_queue = if has_no_offers { self.select_remote_queue(id) } else { None };
        let PatentServer { spooler, selector, setup, .. } = &mut *self.server;
        let Some(fax) = spooler.faxes.get_mut(id) else { return };
        let Some(inquiry) = &mut fax.sharing.inquiry else { return };
        if inquiry.offers.is_empty() {
            inquiry.offers.extend(remote_queue);
        }
        if inquiry.offers.is_empty() {
            let shortage = inquiry.shortage;
            fax.sharing.inquiry = None;
            self.out.put(Output::Unhelped(id));
            return self.continue_locally(id, shortage);
        }
        if let Some(settings) = self.rules.patent_settings() {
            let need = HelpRequest { shortage: inquiry.shortage, size: fax.sharing.size };
            let offers = &mut inquiry.offers;
            selector.rank_offers(settings.choose, setup, need, offers, |&offer| offer, self.out);
        }
        if fax.to.is_some() && !fax.encoded && inquiry.shortage != Part::Imaging {
            inquiry.stage = InquiryStage::Encoding;
            self.spooler().send_locally(id);
        } else {
            self.choose_medium(id);
        }
    }

    /// Hands the document over on the LAN or, if the LAN is congested, first checks whether this
    /// server has a line for a PSTN transfer.
    pub(super) fn choose_medium(&mut self, id: JobId) {
        if self.document_medium() == Medium::Lan {
            return self.hand_over(id, 0, Medium::Lan);
        }
        let Some(inquiry) = self.inquiry(id) else {
            return;
        };
        inquiry.stage = InquiryStage::CheckingOwnLine;
        self.diagnose(DiagnosisReason::WayOf(id));
    }

    /// Handles the diagnosis of this server's own line for a PSTN transfer.
    pub(super) fn on_own_line_diagnosed(&mut self, id: JobId, usable: bool) {
        let inquiry = self.inquiry(id);
        if inquiry.is_none_or(|inquiry| inquiry.stage != InquiryStage::CheckingOwnLine) {
            return;
        }
        if usable { self.ask_for_line(id, 0) } else { self.hand_over(id, 0, Medium::Lan) }
    }

    /// Asks the peer at index `offer` for a line. Falls back to the LAN when no offer is left.
    fn ask_for_line(&mut self, id: JobId, offer: usize) {
        let Some(settings) = self.rules.patent_settings() else { return };
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        let round = fax.sharing.round;
        let Some(inquiry) = &mut fax.sharing.inquiry else { return };
        let Some(&(helper, _)) = inquiry.offers.get(offer) else {
            return self.hand_over(id, 0, Medium::Lan);
        };
        inquiry.stage = InquiryStage::RequestingLine { offer };
        self.out.put(Output::Arm { timer: Timer::LineUse(id), span: settings.answer_time });
        let medium = self.control_medium();
        let message = Message::LineUse { job: id, round };
        self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
    }

    /// Handles a helper's answer to a request for a line.
    pub(super) fn on_line_answer(
        &mut self,
        helper: ServerId,
        usable: bool,
        id: JobId,
        round: HandoverId,
    ) {
        let Some(offer) = self.pending_line_request(id) else { return };
        let Some(fax) = self.fax(id).filter(|fax| fax.sharing.round == round) else {
            return;
        };
        if fax.sharing.inquiry.as_ref().is_none_or(|inquiry| inquiry.offers[offer].0 != helper) {
            return;
        }
        self.out.put(Output::Disarm(Timer::LineUse(id)));
        if usable {
            self.hand_over(id, offer, Medium::Pstn);
        } else {
            self.ask_for_line(id, offer + 1);
        }
    }

    /// Tries the next offer after a request for a line has timed out.
    pub(super) fn on_line_request_timeout(&mut self, id: JobId) {
        if let Some(offer) = self.pending_line_request(id) {
            self.ask_for_line(id, offer + 1);
        }
    }

    /// Returns the index of the offer whose peer is being asked for a line, if any.
    fn pending_line_request(&mut self, id: JobId) -> Option<usize> {
        match self.inquiry(id)?.stage {
            InquiryStage::RequestingLine { offer } => Some(offer),
            _ => None,
        }
    }

    /// Sends the document and its processing request to the peer at index `offer`.
    fn hand_over(&mut self, id: JobId, offer: usize, medium: Medium) {
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        let Some(inquiry) = fax.sharing.inquiry.take() else { return };
        let (helper, _) = inquiry.offers[offer];
        if let Some(settings) = self.rules.patent_settings() {
            self.server.selector.record_helper(settings.choose, helper);
        }
        if fax.to.is_some() {
            (fax.phase, fax.location) = (FaxPhase::Delegated, FaxLocation::At(helper));
        } else {
            fax.location = FaxLocation::MovingTo(helper);
        }
        let message = fax.to_message(fax.sharing.round);
        self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
        self.spooler().relay_page(id);
    }
}
