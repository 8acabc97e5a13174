//! Asks the peers for help when a part of this server, such as a line or the disk, is unusable (a
//! *shortage*). Collects their offers, and hands the document over to the selected peer, the
//! *helper*. One such request is a *round*, and its state is an `Inquiry`. The patent calls this
//! component "internal information notice" (reference numeral 18).
//!
//! The patent does not say which offer to accept. Here the requester waits until all peers have
//! answered or the timeout fires, and then takes the positive answer that arrived first, unless
//! another [`crate::protocol::SelectionStrategy`] is configured.

use smallvec::SmallVec;

use super::sharing::{FaxSharing, Inquiry, InquiryStage};
use super::{PatentServer, PatentStep};
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::Bytes;
use crate::protocol::custom_policy::HelpRequest;
use crate::protocol::interface::{
    DiagnosisReason, DiagnosisResult, Medium, Node, Outbox, Output, RequestTopic, Timer,
};
use crate::protocol::message::{FreeCapacity, HandoverId, Message};
use crate::protocol::options::WaitsAt;
use crate::protocol::parts::{Part, Parts};
use crate::protocol::policy::PatentSettings;
use crate::protocol::selection::Peers;
use crate::protocol::spooler::{FaxLocation, FaxPhase};

impl<'a, O: Outbox> PatentStep<'a, O> {
    /// Returns the policy's settings if the peers may be asked for help with this job. That
    /// requires the `patent` policy, at least one peer, and a job from one of the server's own
    /// clients.
    pub(super) fn settings_if_may_ask_peers(&mut self, id: JobId) -> Option<&'a PatentSettings> {
        let has_peers = !self.server.setup.peers.is_empty();
        let is_own_job = self.fax(id).is_some_and(|fax| fax.requester.is_none());
        let policy = self.policy;
        if has_peers && is_own_job { policy.patent_settings() } else { None }
    }

    /// Handles a job for which the part `shortage` is unusable. Asks the peers for help if that is
    /// possible. Otherwise forwards the job without asking if the policy does so, or else continues
    /// locally. A job that only lacks a line stays local while the queue is shorter than
    /// `waiting_threshold`, provided that some line works.
    pub(super) fn on_shortage(&mut self, id: JobId, shortage: Part) {
        let Some(settings) = self.settings_if_may_ask_peers(id) else {
            return match shortage {
                _ if self.try_forward(id, shortage) => {}
                // No peer takes the fax. The line or modem has only just been found unusable, so
                // dialling would fail. Queue the fax at once.
                Part::Line | Part::Modem
                    if self.forwards_without_asking()
                        && self.fax(id).is_some_and(|fax| fax.encoded) =>
                {
                    self.queue_for_line(id);
                }
                _ => self.continue_locally(id, shortage),
            };
        };
        let can_queue = shortage == Part::Line && !self.has_no_working_line;
        if can_queue && self.is_queue_shorter_than(settings.waiting_threshold) {
            // The lines have only just been found busy, so dialling would fail. Queue the fax at
            // once if it is already encoded.
            return if self.fax(id).is_some_and(|fax| fax.encoded) {
                self.queue_for_line(id);
            } else {
                self.continue_locally(id, shortage);
            };
        }
        let peers = Peers::from(&self.server.setup.peers[..]);
        let PatentServer { selector, .. } = &*self.server;
        let (ask_now, unasked) = selector.peers_to_ask(settings.choose, shortage, peers, self.out);
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        // Only an outgoing fax has a destination.
        if fax.destination.is_some() {
            fax.phase = FaxPhase::Delegated;
        }
        self.server.last_round += 1;
        fax.sharing.round = self.server.last_round;
        let awaited = Peers::new();
        let answered = SmallVec::new();
        let offers = SmallVec::new();
        let stage = InquiryStage::Collecting;
        let queue_offers = SmallVec::new();
        let inquiry = Inquiry { shortage, stage, unasked, queue_offers, awaited, answered, offers };
        fax.sharing.inquiry = Some(Box::new(inquiry));
        self.ask_peers(id, ask_now);
    }

    fn is_queue_shorter_than(&self, threshold: u32) -> bool {
        self.server.spooler.waiting_for_line.len() < threshold as usize
    }

    /// Sends the request for help to `peers`, or concludes the round if `peers` is empty.
    fn ask_peers(&mut self, id: JobId, peers: Peers) {
        let Some(settings) = self.policy.patent_settings() else { return };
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
        let message = Message::Notice { trouble: shortage, job: id, round, room: Bytes::ZERO };
        for peer in peers {
            self.out.put(Output::Send { to: Node::Server(peer), message, way: medium });
        }
    }

    /// Sends the result of this server's diagnosis (the check of its own parts) to the requester,
    /// and to no other peer.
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
                let usable = usable || shortage == Part::Line && self.can_queue_peer_fax(&free);
                Message::Answer { trouble: shortage, usable, job, round, free }
            }
            RequestTopic::LineUse => Message::LineUseAnswer { usable, job, round },
        };
        let medium = self.control_medium();
        self.out.put(Output::Send { to: Node::Server(requester), message, way: medium });
    }

    /// Returns the capacity to report in an answer. Includes the free queue slots if an idle line
    /// is the only part missing, and some line works.
    fn capacity_for_answer(&self, diagnosis: DiagnosisResult) -> FreeCapacity {
        let super::PatentServer { setup, spooler, .. } = &*self.server;
        let waiting = spooler.waiting_for_line.len() as u32;
        let strategy = self.policy.patent_settings().map(|settings| settings.choose);
        let mut free = strategy.map_or(diagnosis.free, |strategy| {
            strategy.advertised_capacity(diagnosis.free, waiting as usize)
        });
        if diagnosis.unusable == Parts::of(&[Part::Line]) && free.lines_in_all > 0 {
            free.places =
                setup.waiting_room.map_or(u32::MAX, |capacity| capacity.saturating_sub(waiting));
            if self
                .policy
                .patent_settings()
                .is_some_and(|settings| settings.waits_at == WaitsAt::ShortestQueue)
            {
                free.waiting = waiting;
            }
        }
        free
    }

    /// Whether this server takes a peer's fax although no line is idle: its queue has a free slot
    /// (`places`), and is shorter than `waiting_threshold`.
    fn can_queue_peer_fax(&self, free: &FreeCapacity) -> bool {
        let threshold =
            self.policy.patent_settings().map_or(0, |settings| settings.waiting_threshold);
        free.places > 0 && self.is_queue_shorter_than(threshold)
    }

    /// Selects a peer at which to queue the job when no server has an idle line, or `None` to queue
    /// it locally.
    ///
    /// With `waits-at = shortest-queue`, this is the peer with the shortest queue, provided that
    /// the local queue is longer or full. Otherwise a peer is used only if the local queue is full,
    /// and the selection strategy decides which.
    fn select_remote_queue(&mut self, id: JobId) -> Option<(ServerId, FreeCapacity)> {
        let settings = self.policy.patent_settings()?;
        let PatentServer { spooler, selector, setup, .. } = &mut *self.server;
        let local_queue_length = spooler.waiting_for_line.len() as u32;
        let FaxSharing { inquiry: Some(inquiry), size, .. } =
            &mut spooler.faxes.get_mut(id)?.sharing
        else {
            return None;
        };
        let is_full = setup.waiting_room.is_some_and(|capacity| local_queue_length >= capacity);
        let prefers_shortest = settings.waits_at == WaitsAt::ShortestQueue;
        let queue_offers = &mut inquiry.queue_offers;
        queue_offers
            .retain(|(_, free)| is_full || prefers_shortest && free.waiting < local_queue_length);
        if queue_offers.is_empty() || inquiry.shortage != Part::Line {
            return None;
        }
        let request = HelpRequest { shortage: Part::Line, size: *size };
        selector.rank_offers(
            settings.choose,
            setup,
            request,
            queue_offers,
            |&offer| offer,
            self.out,
        );
        if prefers_shortest {
            queue_offers.stable_sort_by_key(|(_, free)| free.waiting);
        }
        queue_offers.first().copied()
    }

    /// Handles a peer's answer to a request for help. Duplicate answers, answers for another round,
    /// and answers that arrive after the round has concluded are ignored.
    pub(super) fn on_answer(
        &mut self,
        responder: ServerId,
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
        let is_stale = inquiry.shortage != shortage || inquiry.answered.contains(&responder);
        if is_stale || inquiry.stage != InquiryStage::Collecting {
            return;
        }
        inquiry.answered.push(responder);
        // When peers are asked one at a time, a peer that has timed out may answer while the next
        // one is awaited.
        let was_awaited = inquiry.awaited.contains(&responder);
        inquiry.awaited.retain(|peer| *peer != responder);
        let all_have_answered = was_awaited && inquiry.awaited.is_empty();
        if usable {
            inquiry.offers.push((responder, free));
        } else if shortage == Part::Line && free.places > 0 {
            inquiry.queue_offers.push((responder, free));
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

    /// Continues once the peers asked have answered or timed out. Asks the next peer if there is no
    /// offer yet and an unasked peer remains, and otherwise concludes the round.
    fn ask_next_or_conclude(&mut self, id: JobId) {
        let inquiry = self.inquiry(id);
        match inquiry {
            Some(inquiry) if inquiry.offers.is_empty() && !inquiry.unasked.is_empty() => {
                let next = inquiry.unasked.remove(0);
                self.ask_peers(id, Peers::from([next]));
            }
            _ => self.conclude_round(id),
        }
    }

    /// Ranks the offers and starts the handover. If there are no offers, tries to queue the job at
    /// a peer, and failing that continues locally. An outgoing document is encoded before the
    /// handover (the patent's embodiment 2), unless the image processor is the unusable part.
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
        if let Some(settings) = self.policy.patent_settings() {
            let request = HelpRequest { shortage: inquiry.shortage, size: fax.sharing.size };
            let offers = &mut inquiry.offers;
            selector.rank_offers(settings.choose, setup, request, offers, |&offer| offer, self.out);
        }
        if fax.destination.is_some() && !fax.encoded && inquiry.shortage != Part::Imaging {
            inquiry.stage = InquiryStage::Encoding;
            // The document is not encoded yet, so `send_locally` only starts the encoding. When
            // that finishes, the inquiry's stage leads to the handover instead of a call.
            self.spooler().send_locally(id);
        } else {
            self.start_handover(id);
        }
    }

    /// Hands the document over to the peer with the best offer (index 0), using the LAN. If the LAN
    /// is congested, checks instead whether this server has a line for a PSTN transfer.
    pub(super) fn start_handover(&mut self, id: JobId) {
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

    /// Asks the peer at `offer_index` in the ranked offers for a line on which to receive the
    /// document over the PSTN. When no offer is left, uses the congested LAN to hand the document
    /// over to the peer with the best offer.
    fn ask_for_line(&mut self, id: JobId, offer_index: usize) {
        let Some(settings) = self.policy.patent_settings() else { return };
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        let round = fax.sharing.round;
        let Some(inquiry) = &mut fax.sharing.inquiry else { return };
        let Some(&(helper, _)) = inquiry.offers.get(offer_index) else {
            return self.hand_over(id, 0, Medium::Lan);
        };
        inquiry.stage = InquiryStage::RequestingLine { offer_index };
        self.out.put(Output::Arm { timer: Timer::LineUse(id), span: settings.answer_time });
        let medium = self.control_medium();
        let message = Message::LineUse { job: id, round };
        self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
    }

    /// Handles a helper's answer to a request for a line for a PSTN transfer.
    pub(super) fn on_line_answer(
        &mut self,
        helper: ServerId,
        usable: bool,
        id: JobId,
        round: HandoverId,
    ) {
        let Some(offer_index) = self.pending_line_request(id) else { return };
        let Some(fax) = self.fax(id).filter(|fax| fax.sharing.round == round) else {
            return;
        };
        if fax
            .sharing
            .inquiry
            .as_ref()
            .is_none_or(|inquiry| inquiry.offers[offer_index].0 != helper)
        {
            return;
        }
        self.out.put(Output::Disarm(Timer::LineUse(id)));
        if usable {
            self.hand_over(id, offer_index, Medium::Pstn);
        } else {
            self.ask_for_line(id, offer_index + 1);
        }
    }

    /// Tries the next offer after a request for a line has timed out.
    pub(super) fn on_line_request_timeout(&mut self, id: JobId) {
        if let Some(offer_index) = self.pending_line_request(id) {
            self.ask_for_line(id, offer_index + 1);
        }
    }

    /// Returns the index of the offer whose peer is being asked for a line, if any.
    fn pending_line_request(&mut self, id: JobId) -> Option<usize> {
        match self.inquiry(id)?.stage {
            InquiryStage::RequestingLine { offer_index } => Some(offer_index),
            _ => None,
        }
    }

    /// Sends the document to the peer at `offer_index` in the ranked offers, with the request to
    /// send or to store it.
    fn hand_over(&mut self, id: JobId, offer_index: usize, medium: Medium) {
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return };
        let Some(inquiry) = fax.sharing.inquiry.take() else { return };
        let (helper, _) = inquiry.offers[offer_index];
        if let Some(settings) = self.policy.patent_settings() {
            self.server.selector.record_helper(settings.choose, helper);
        }
        // An outgoing fax counts as handed over at once. An incoming one is in transit until the
        // helper confirms it.
        if fax.destination.is_some() {
            fax.delegate_to(helper);
        } else {
            fax.location = FaxLocation::MovingTo(helper);
        }
        let message = fax.to_message(fax.sharing.round);
        self.out.put(Output::Send { to: Node::Server(helper), message, way: medium });
        self.spooler().relay_page(id);
    }
}
