//! Determines which actions are enabled in a world (a state of the model).

use super::{
    Action, CallStage, ClientState, DESTINATION, Diagnosis, Envelope, IncomingCall, JobProgress,
    PageState, Payload, RunState, Transfer, TransferKey, World, pages_to_bytes,
};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Bytes;
use crate::node::station::IncomingKey;
use crate::protocol::{CallEnd, DiagnosisReason, Message, Node, Part, RequestTopic};

/// The server components that can fail. A line failure is modelled as a dropped call instead.
const FALLIBLE_PARTS: [Part; 3] = [Part::Disk, Part::Modem, Part::Imaging];

impl World {
    /// Returns the enabled actions, in an order that depends only on the world. Some are not
    /// listed: mid-step crashes, unanswered calls, and the start of a pause unless pauses have been
    /// turned on.
    pub fn enabled(&self) -> Vec<Action> {
        let mut actions = Vec::with_capacity(32);
        self.enabled_into(&mut actions);
        actions
    }

    /// Like [`World::enabled`], but replaces the contents of `actions`.
    pub(crate) fn enabled_into(&self, actions: &mut Vec<Action>) {
        actions.clear();
        self.push_job_actions(actions);
        self.push_message_actions(actions);
        self.push_transfer_actions(actions);
        for id in (0..self.hosts.len()).map(ServerId::from) {
            self.push_server_actions(id, actions);
        }
        if self.is_timed() {
            actions.retain(
                |action| !matches!(*action, Action::Elapse(id, timer) if self.is_early(id, timer)),
            );
            self.push_enabled(actions, [Action::Wait]);
        }
        if !self.paused.is_empty() {
            actions.retain(|action| !self.is_blocked_by_pause(action));
            actions.extend(self.paused.iter().map(|&id| Action::Resume(id)));
        }
    }

    /// Appends those `candidates` that are enabled.
    fn push_enabled<const N: usize>(&self, actions: &mut Vec<Action>, candidates: [Action; N]) {
        actions.extend(candidates.iter().filter(|action| self.is_enabled(action)));
    }

    fn push_job_actions(&self, actions: &mut Vec<Action>) {
        for id in self.job_ids() {
            let job = self.job(id);
            match job.sender() {
                Some(ClientState::Waits) => {
                    actions.extend(self.server_for(job).map(|to| Action::Submit(id, to)));
                }
                Some(ClientState::Sends(_)) => self.push_enabled(actions, [Action::Arrive(id)]),
                Some(ClientState::Sent(_) | ClientState::Done) | None => {}
            }
            if let JobProgress::Incoming { call, told: notified_by, shown, .. } = &job.progress {
                if call.is_some() {
                    self.push_enabled(
                        actions,
                        [Action::Page(id), Action::End(id), Action::Hang(id)],
                    );
                } else {
                    self.push_enabled(actions, [Action::Call(id), Action::GiveUp(id)]);
                }
                if !shown {
                    for &from in notified_by {
                        self.push_enabled(actions, [Action::Read(id, from)]);
                    }
                }
            }
        }
    }

    fn push_message_actions(&self, actions: &mut Vec<Action>) {
        // Identical messages are adjacent in the sorted list. Offer their actions only once.
        let mut previous = None;
        for &envelope in &self.in_flight {
            if previous.replace(envelope) != Some(envelope) {
                actions.push(Action::Deliver(envelope));
                self.push_enabled(actions, [Action::Lose(envelope), Action::Double(envelope)]);
            }
        }
    }

    fn push_transfer_actions(&self, actions: &mut Vec<Action>) {
        for &Transfer { tie: key, .. } in &self.transfers {
            self.push_enabled(actions, [Action::Begin(key), Action::Pass(key), Action::Carry(key)]);
            self.push_enabled(actions, [Action::Break(key), Action::LearnBroken(key)]);
        }
    }

    fn push_server_actions(&self, id: ServerId, actions: &mut Vec<Action>) {
        let host = self.host(id);
        if host.state == RunState::Gone {
            return;
        }
        for &diagnosis in &host.diagnoses {
            let candidates = [Action::Diagnose(id, diagnosis), Action::KeepLines(id, diagnosis)];
            self.push_enabled(actions, candidates);
        }
        actions.extend(host.coding.iter().map(|&job| Action::Code(id, job)));
        if let Some(job) = host.station.destinations.first(DESTINATION) {
            self.push_enabled(actions, [Action::Dial(id, job)]);
        }
        for &job in host.calls.keys() {
            self.push_enabled(actions, [Action::Confirm(id, job)]);
            for end in [CallEnd::Complete, CallEnd::Busy, CallEnd::Broken] {
                self.push_enabled(actions, [Action::CallEnds(id, job, end)]);
            }
        }
        actions.extend(host.probes.iter().map(|&peer| Action::Probe(id, peer)));
        actions.extend(host.station.volatile.timers.keys().map(|&timer| Action::Elapse(id, timer)));
        self.push_enabled(actions, [Action::Stop(id), Action::Restart(id), Action::Die(id)]);
        for part in FALLIBLE_PARTS {
            self.push_enabled(actions, [Action::Fail(id, part), Action::Repair(id, part)]);
        }
        if self.allows_pauses {
            self.push_enabled(actions, [Action::Pause(id)]);
        }
        let toggled_congestion = !host.congested;
        let toggled_drain = !host.draining;
        self.push_enabled(
            actions,
            [Action::Congest(id, toggled_congestion), Action::Drain(id, toggled_drain)],
        );
    }

    /// Returns whether `action` is enabled. The shared queue cannot fail permanently, and its disk
    /// is the only part of it that can fail.
    pub(crate) fn is_enabled(&self, action: &Action) -> bool {
        match *action {
            _ if self.is_blocked_by_pause(action) => false,
            Action::Pause(id) => self.can_pause(id),
            Action::Resume(id) => self.is_paused(id),
            Action::Submit(job, to) => {
                let job = self.job(job);
                job.sender() == Some(ClientState::Waits) && self.server_for(job) == Some(to)
            }
            Action::Arrive(id) => self.can_complete_upload(id),
            Action::Call(id) => self.can_receive_call(id),
            Action::Page(id) => self.incoming_call_stage(id) == Some(CallStage::Paging),
            Action::End(id) => self.incoming_call_stage(id) == Some(CallStage::Closing),
            Action::Hang(id) => {
                self.budget.losses > 0
                    && self.incoming_call_stage(id).is_some_and(|stage| stage != CallStage::Closing)
            }
            Action::GiveUp(id) => {
                let job = self.job(id);
                !job.accepted
                    && matches!(
                        job.progress,
                        JobProgress::Incoming { call: None, given_up: false, .. }
                    )
                    && self.budget.losses > 0
            }
            Action::Read(id, from) => self.can_request_image(id, from),
            Action::Deliver(envelope) => self.is_in_flight(&envelope),
            // A client's acknowledgement of an image belongs to the same session as the image, so
            // it cannot be lost on its own.
            Action::Lose(envelope) => {
                self.budget.losses > 0
                    && !matches!(envelope.parcel, Payload::Shown(_))
                    && self.is_in_flight(&envelope)
            }
            Action::Double(envelope) => {
                self.budget.doubles > 0 && !envelope.is_image() && self.is_in_flight(&envelope)
            }
            Action::Begin(key) => self.transfer(key).is_some_and(|t| self.can_begin(t)),
            Action::Pass(key) => self.transfer(key).is_some_and(|t| self.can_relay_page(t)),
            Action::Carry(key) => self.transfer(key).is_some_and(|t| self.can_complete(t)),
            Action::Break(key) => {
                self.budget.losses > 0 && self.transfer(key).is_some_and(|t| !t.broken)
            }
            Action::LearnBroken(key) => self.transfer(key).is_some_and(|t| self.has_failed(t)),
            Action::Diagnose(id, diagnosis) => self.host(id).diagnoses.contains(&diagnosis),
            Action::KeepLines(id, diagnosis) => self.can_withhold_lines(id, &diagnosis),
            Action::Dial(id, job) => {
                let host = self.host(id);
                host.station.destinations.calls(DESTINATION) == 0
                    && host.station.destinations.first(DESTINATION) == Some(job)
            }
            Action::Code(id, job) => self.host(id).coding.contains(&job),
            Action::Confirm(id, job) | Action::CallEnds(id, job, _)
                if self.host(id).held_calls.contains(&job) =>
            {
                false
            }
            // The value in `calls` says whether the recipient has confirmed every page.
            Action::Confirm(id, job) => self.host(id).calls.get(&job) == Some(&false),
            Action::CallEnds(id, job, end) => match end {
                CallEnd::Complete => self.host(id).calls.get(&job) == Some(&true),
                CallEnd::Busy | CallEnd::NoAnswer | CallEnd::Broken => {
                    self.budget.losses > 0 && self.host(id).calls.get(&job) == Some(&false)
                }
                CallEnd::NotDialled | CallEnd::ModemFailed | CallEnd::Unconfirmed => false,
            },
            Action::Probe(id, peer) => self.host(id).probes.contains(&peer),
            Action::Wait => self.time_to_next_deadline().is_some(),
            // Only a replay can take these, by starting with another world.
            Action::FirstStart | Action::StartClock => false,
            Action::Elapse(id, timer) => {
                self.host(id).station.volatile.timers.contains_key(&timer)
                    && !self.is_early(id, timer)
            }
            Action::Stop(id) => self.budget.stops > 0 && self.host(id).is_up(),
            Action::StopWithin(id, _) => self.can_crash_mid_step(id),
            Action::Restart(id) => self.host(id).state == RunState::Down,
            Action::Die(id) => {
                self.budget.deaths > 0
                    && self.host(id).state != RunState::Gone
                    && !self.is_queue(id)
            }
            Action::Fail(id, part) => {
                let remaining_budget =
                    if part == Part::Disk { self.budget.disks } else { self.budget.failures };
                let has_part = part == Part::Disk || !self.is_queue(id);
                remaining_budget > 0 && has_part && self.part_works(id, part) == Some(true)
            }
            Action::Repair(id, part) => self.part_works(id, part) == Some(false),
            Action::Congest(id, congested) => {
                let host = self.host(id);
                host.is_up()
                    && host.congested != congested
                    && self.queue().is_none()
                    && (self.budget.failures > 0 || !congested)
            }
            Action::Drain(id, draining) => {
                let host = self.host(id);
                host.is_up()
                    && host.draining != draining
                    && !self.is_queue(id)
                    && (self.budget.failures > 0 || !draining)
            }
        }
    }

    /// Returns whether `part` of server `id` works, or `None` if the server has failed permanently
    /// or the part cannot fail.
    fn part_works(&self, id: ServerId, part: Part) -> Option<bool> {
        let host = Some(self.host(id)).filter(|host| host.state != RunState::Gone)?;
        match part {
            Part::Disk => Some(host.station.disk.is_up()),
            Part::Modem => Some(host.station.modem_works),
            Part::Imaging => Some(host.imaging_works),
            Part::Line => None,
        }
    }

    fn incoming_call_stage(&self, job: JobId) -> Option<CallStage> {
        match self.job(job).progress {
            JobProgress::Incoming { call: Some(IncomingCall { stage, .. }), .. } => Some(stage),
            _ => None,
        }
    }

    fn can_complete_upload(&self, id: JobId) -> bool {
        let Some(ClientState::Sends(to)) = self.job(id).sender() else { return false };
        let additional_space = pages_to_bytes(self.job(id).pages)
            .saturating_sub(self.host(to).station.disk.stored_size(id));
        self.has_space(to, (id, None), self.space_needed(to, id, false))
            && self.store_has_space(additional_space)
    }

    /// Returns whether `diagnosis`, a check of the server's resources, asks for a line on behalf of
    /// a peer, and the server has idle lines to withhold.
    fn can_withhold_lines(&self, id: ServerId, diagnosis: &Diagnosis) -> bool {
        let is_for_peer = matches!(
            diagnosis.subject,
            DiagnosisReason::Peer { about: RequestTopic::Trouble(_), .. }
        );
        let host = self.host(id);
        is_for_peer
            && diagnosis.parts.has(Part::Line)
            && host.diagnoses.contains(diagnosis)
            && host.station.volatile.reservable_lines(self.unreserved_idle_lines(id)) > 0
    }

    fn can_receive_call(&self, id: JobId) -> bool {
        let job = self.job(id);
        let home = job.home();
        job.can_start_incoming_call()
            && self.host(home).can_call()
            && self.unreserved_idle_lines(home) > 0
    }

    fn can_request_image(&self, id: JobId, from: ServerId) -> bool {
        let job = self.job(id);
        match &job.progress {
            JobProgress::Incoming { told: notified_by, shown: false, .. } => {
                let envelope = Envelope::image_request(job.client, from, id);
                notified_by.contains(&from)
                    && self.host(from).is_up()
                    && !self.is_in_flight(&envelope)
            }
            _ => false,
        }
    }

    fn is_in_flight(&self, envelope: &Envelope) -> bool {
        self.in_flight.binary_search(envelope).is_ok()
    }

    pub(super) fn transfer(&self, key: TransferKey) -> Option<&Transfer> {
        self.transfers.iter().find(|transfer| transfer.tie == key)
    }

    /// Returns whether `server` has space for `bytes` more of an incoming document. `document`
    /// holds its job and the sending server, which is `None` if a client sends it.
    fn has_space(&self, server: ServerId, document: IncomingKey, bytes: Bytes) -> bool {
        let host = self.host(server);
        let (job, from) = document;
        let reserved_for_others = match from {
            Some(from) if self.is_queue(server) => {
                self.reserved_in_store() - self.reserved_in_store_for(from, job)
            }
            _ => Bytes::ZERO,
        };
        host.is_up() && host.station.disk.fits_incoming(document, bytes + reserved_for_others)
    }

    /// Returns the space that job `id` needs on `server`: none if the server already stores the
    /// same image in the same form (encoded or not).
    pub(super) fn space_needed(&self, server: ServerId, id: JobId, is_encoded: bool) -> Bytes {
        let job = self.job(id);
        let is_stored = self.host(server).station.disk.can_reuse_image(job.image, id, is_encoded);
        if is_stored { Bytes::ZERO } else { pages_to_bytes(job.pages) }
    }

    /// Returns how much more of `transfer` must arrive for the receiver to have `pages` pages.
    pub(super) fn remaining_bytes(&self, transfer: &Transfer, pages: u32) -> Bytes {
        let TransferKey { from, to, job, .. } = transfer.tie;
        let needed = self.space_needed(to, job, transfer.is_encoded()).min(pages_to_bytes(pages));
        needed.saturating_sub(self.host(to).station.disk.received_size((job, Some(from))))
    }

    fn receiver_has_space(&self, transfer: &Transfer, pages: u32) -> bool {
        let TransferKey { from, to, job, .. } = transfer.tie;
        self.has_space(to, (job, Some(from)), self.remaining_bytes(transfer, pages))
    }

    fn can_begin(&self, transfer: &Transfer) -> bool {
        !transfer.begun
            && !transfer.broken
            && self.receiver_has_space(transfer, self.available_pages(transfer))
    }

    /// Returns whether `transfer` is broken, or its receiver turns it down for lack of space.
    fn has_failed(&self, transfer: &Transfer) -> bool {
        let may_be_refused = !transfer.begun && self.policy.assumptions().refuses_without_space;
        transfer.broken || may_be_refused && !self.can_begin(transfer)
    }

    /// Returns whether the next page of an incoming call can be relayed over `transfer`.
    fn can_relay_page(&self, transfer: &Transfer) -> bool {
        let TransferKey { from, job, .. } = transfer.tie;
        let relaying =
            matches!(self.host(from).station.page_state(job), Some(PageState::Relaying { .. }));
        transfer.begun
            && !transfer.broken
            && relaying
            && transfer.carries_relayed_pages()
            && self.receiver_has_space(transfer, self.available_pages(transfer) + 1)
    }

    /// Returns whether `transfer` can complete: every page is available and fits on the receiver's
    /// disk.
    fn can_complete(&self, transfer: &Transfer) -> bool {
        let pages = self.available_pages(transfer);
        transfer.begun
            && !transfer.broken
            && pages == self.job(transfer.tie.job).pages
            && self.receiver_has_space(transfer, pages)
    }

    /// Returns the number of pages that `transfer` can deliver so far: those that have already
    /// arrived, or those that the sender stores, whichever is more.
    pub(super) fn available_pages(&self, transfer: &Transfer) -> u32 {
        transfer.pages.max(self.pages(transfer.tie.from, transfer.tie.job))
    }
}

impl Envelope {
    pub(super) const fn image_request(
        client: crate::base::ids::ClientId,
        to: ServerId,
        job: JobId,
    ) -> Self {
        let payload = Payload::Message(Message::ImageRequest(job));
        Self { from: Node::Client(client), to: Node::Server(to), parcel: payload }
    }

    /// Returns whether the message is a heartbeat.
    pub(crate) const fn is_heartbeat(&self) -> bool {
        matches!(self.parcel, Payload::Message(Message::Heartbeat { .. }))
    }

    /// Returns whether the message carries an image to a client.
    pub(crate) const fn is_image(&self) -> bool {
        matches!(self.parcel, Payload::Message(Message::Image { .. }))
    }
}
