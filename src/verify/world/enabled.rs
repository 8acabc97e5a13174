//! What can happen next, and whether a given action can.

use super::{
    Action, Call, Client, Diagnosis, Journey, Mail, NUMBER, PAUSE, PageState, Parcel, Stage, State,
    Transfer, TransferKey, World, size,
};
use crate::ids::{JobId, ServerId};
use crate::protocol::{CallEnd, DiagnosisReason, Message, Node, Part, RequestTopic};
use crate::station::IncomingKey;
use crate::units::Octets;

/// The parts that can fail. A line that fails is a call that breaks.
const PARTS: [Part; 3] = [Part::Storage, Part::Unit, Part::Imaging];

impl World {
    /// Everything that can happen next, in an order that depends on the world alone, but for servers that stop within a step.
    pub fn enabled(&self) -> Vec<Action> {
        let mut actions = Vec::with_capacity(32);
        self.enabled_into(&mut actions);
        actions
    }

    /// As [`World::enabled`], into a buffer that is emptied before.
    pub fn enabled_into(&self, actions: &mut Vec<Action>) {
        actions.clear();
        self.of_jobs(actions);
        self.of_mail(actions);
        self.of_transfers(actions);
        for id in (0..self.sites.len()).map(ServerId::from) {
            self.of_site(id, actions);
        }
        if !self.paused.is_empty() {
            actions.retain(|action| !self.is_held_up(action));
            actions.extend(self.paused.iter().map(|&id| Action::Repair(id, PAUSE)));
        }
    }

    /// Adds the candidates that can happen.
    fn add<const N: usize>(&self, actions: &mut Vec<Action>, candidates: [Action; N]) {
        actions.extend(candidates.iter().filter(|action| self.fits(action)));
    }

    fn of_jobs(&self, actions: &mut Vec<Action>) {
        for id in self.job_ids() {
            let job = self.job(id);
            match job.sender() {
                Some(Client::Waits) => {
                    actions.extend(self.server_for(job).map(|to| Action::Submit(id, to)));
                }
                Some(Client::Sends(_)) => self.add(actions, [Action::Arrive(id)]),
                Some(Client::Sent(_) | Client::Done) | None => {}
            }
            if let Journey::Incoming { call, told, shown, .. } = &job.journey {
                if call.is_some() {
                    self.add(actions, [Action::Page(id), Action::End(id), Action::Hang(id)]);
                } else {
                    self.add(actions, [Action::Call(id), Action::GiveUp(id)]);
                }
                if !shown {
                    for &from in told {
                        self.add(actions, [Action::Read(id, from)]);
                    }
                }
            }
        }
    }

    fn of_mail(&self, actions: &mut Vec<Action>) {
        let mut last = None;
        for &mail in &self.mail {
            if last.replace(mail) != Some(mail) {
                actions.push(Action::Deliver(mail));
                self.add(actions, [Action::Lose(mail), Action::Double(mail)]);
            }
        }
    }

    fn of_transfers(&self, actions: &mut Vec<Action>) {
        for &Transfer { tie, .. } in &self.transfers {
            self.add(actions, [Action::Begin(tie), Action::Pass(tie), Action::Carry(tie)]);
            self.add(actions, [Action::Break(tie), Action::LearnBroken(tie)]);
        }
    }

    fn of_site(&self, id: ServerId, actions: &mut Vec<Action>) {
        let site = self.site(id);
        if site.state == State::Gone {
            return;
        }
        for &diagnosis in &site.diagnoses {
            let candidates = [Action::Diagnose(id, diagnosis), Action::KeepLines(id, diagnosis)];
            self.add(actions, candidates);
        }
        actions.extend(site.coding.iter().map(|&job| Action::Code(id, job)));
        if let Some(job) = site.station.destinations.first(NUMBER) {
            self.add(actions, [Action::Dial(id, job)]);
        }
        for &job in site.calls.keys() {
            self.add(actions, [Action::Confirm(id, job)]);
            for end in [CallEnd::Complete, CallEnd::Busy, CallEnd::Broken] {
                self.add(actions, [Action::CallEnds(id, job, end)]);
            }
        }
        actions.extend(site.probes.iter().map(|&peer| Action::Probe(id, peer)));
        actions.extend(site.station.volatile.timers.keys().map(|&timer| Action::Elapse(id, timer)));
        self.add(actions, [Action::Stop(id), Action::Restart(id), Action::Die(id)]);
        for part in PARTS {
            self.add(actions, [Action::Fail(id, part), Action::Repair(id, part)]);
        }
        if self.has_pauses {
            self.add(actions, [Action::Fail(id, PAUSE)]);
        }
        let (congested, draining) = (!site.congested, !site.draining);
        self.add(actions, [Action::Congest(id, congested), Action::Drain(id, draining)]);
    }

    /// Whether `action` can happen next. The queue can't stop for good, and of its parts only
    /// storage fails.
    pub fn fits(&self, action: &Action) -> bool {
        match *action {
            _ if self.is_held_up(action) => false,
            Action::Fail(id, PAUSE) => self.can_pause(id),
            Action::Repair(id, PAUSE) => self.is_paused(id),
            Action::Submit(job, to) => {
                let job = self.job(job);
                job.sender() == Some(Client::Waits) && self.server_for(job) == Some(to)
            }
            Action::Arrive(id) => self.can_arrive(id),
            Action::Call(id) => self.can_call(id),
            Action::Page(id) => self.stage(id) == Some(Stage::Paging),
            Action::End(id) => self.stage(id) == Some(Stage::Closing),
            Action::Hang(id) => {
                self.budget.losses > 0
                    && self.stage(id).is_some_and(|stage| stage != Stage::Closing)
            }
            Action::GiveUp(id) => {
                let job = self.job(id);
                !job.accepted
                    && matches!(job.journey, Journey::Incoming { call: None, given_up: false, .. })
                    && self.budget.losses > 0
            }
            Action::Read(id, from) => self.can_read(id, from),
            Action::Deliver(mail) => self.is_on_its_way(&mail),
            // The session itself confirms that an image has arrived, and that can't get lost.
            Action::Lose(mail) => {
                self.budget.losses > 0
                    && !matches!(mail.parcel, Parcel::Shown(_))
                    && self.is_on_its_way(&mail)
            }
            Action::Double(mail) => {
                self.budget.doubles > 0 && !mail.is_image() && self.is_on_its_way(&mail)
            }
            Action::Begin(tie) => self.transfer(tie).is_some_and(|t| self.can_begin(t)),
            Action::Pass(tie) => self.transfer(tie).is_some_and(|t| self.can_pass(t)),
            Action::Carry(tie) => self.transfer(tie).is_some_and(|t| self.can_carry(t)),
            Action::Break(tie) => {
                self.budget.losses > 0 && self.transfer(tie).is_some_and(|t| !t.broken)
            }
            Action::LearnBroken(tie) => self.transfer(tie).is_some_and(|t| t.broken),
            Action::Diagnose(id, diagnosis) => self.site(id).diagnoses.contains(&diagnosis),
            Action::KeepLines(id, diagnosis) => self.can_keep_lines(id, &diagnosis),
            Action::Dial(id, job) => {
                let site = self.site(id);
                site.station.destinations.calls(NUMBER) == 0
                    && site.station.destinations.first(NUMBER) == Some(job)
            }
            Action::Code(id, job) => self.site(id).coding.contains(&job),
            Action::Confirm(id, job) => self.site(id).calls.get(&job) == Some(&false),
            Action::CallEnds(id, job, end) => match end {
                CallEnd::Complete => self.site(id).calls.get(&job) == Some(&true),
                CallEnd::Busy | CallEnd::NoAnswer | CallEnd::Broken => {
                    self.budget.losses > 0 && self.site(id).calls.get(&job) == Some(&false)
                }
                CallEnd::NotDialled | CallEnd::UnitFailed | CallEnd::Unconfirmed => false,
            },
            Action::Probe(id, peer) => self.site(id).probes.contains(&peer),
            Action::Elapse(id, timer) => self.site(id).station.volatile.timers.contains_key(&timer),
            Action::Stop(id) => self.budget.stops > 0 && self.site(id).is_up(),
            Action::StopWithin(id, _) => self.can_stop_within(id),
            Action::Restart(id) => self.site(id).state == State::Down,
            Action::Die(id) => {
                self.budget.deaths > 0 && self.site(id).state != State::Gone && !self.is_queue(id)
            }
            Action::Fail(id, part) => {
                let budget =
                    if part == Part::Storage { self.budget.storages } else { self.budget.failures };
                let has_part = part == Part::Storage || !self.is_queue(id);
                budget > 0 && has_part && self.works(id, part) == Some(true)
            }
            Action::Repair(id, part) => self.works(id, part) == Some(false),
            Action::Congest(id, congested) => {
                let site = self.site(id);
                site.is_up()
                    && site.congested != congested
                    && self.queue().is_none()
                    && (self.budget.failures > 0 || !congested)
            }
            Action::Drain(id, draining) => {
                let site = self.site(id);
                site.is_up()
                    && site.draining != draining
                    && !self.is_queue(id)
                    && (self.budget.failures > 0 || !draining)
            }
        }
    }

    /// Whether a part works, unless its server is gone for good.
    fn works(&self, id: ServerId, part: Part) -> Option<bool> {
        let site = Some(self.site(id)).filter(|site| site.state != State::Gone)?;
        match part {
            Part::Storage => Some(site.station.storage.is_up()),
            Part::Unit => Some(site.station.unit_works),
            Part::Imaging => Some(site.imaging_works),
            Part::Line => None,
        }
    }

    fn stage(&self, job: JobId) -> Option<Stage> {
        match self.job(job).journey {
            Journey::Incoming { call: Some(Call { stage, .. }), .. } => Some(stage),
            _ => None,
        }
    }

    fn can_arrive(&self, id: JobId) -> bool {
        let Some(Client::Sends(to)) = self.job(id).sender() else { return false };
        let more =
            size(self.job(id).pages).saturating_sub(self.site(to).station.storage.stored_size(id));
        self.has_room(to, (id, None), self.room_needed(to, id, false)) && self.store_has_room(more)
    }

    /// Whether a server has idle lines that a peer in trouble asks for.
    fn can_keep_lines(&self, id: ServerId, diagnosis: &Diagnosis) -> bool {
        let is_for_peer = matches!(
            diagnosis.subject,
            DiagnosisReason::Peer { about: RequestTopic::Trouble(_), .. }
        );
        let site = self.site(id);
        is_for_peer
            && diagnosis.parts.has(Part::Line)
            && site.diagnoses.contains(diagnosis)
            && site.station.volatile.reservable_lines(self.free_lines(id)) > 0
    }

    fn can_call(&self, id: JobId) -> bool {
        let job = self.job(id);
        let home = job.home();
        job.may_be_called() && self.site(home).can_call() && self.free_lines(home) > 0
    }

    fn can_read(&self, id: JobId, from: ServerId) -> bool {
        let job = self.job(id);
        match &job.journey {
            Journey::Incoming { told, shown: false, .. } => {
                let mail = Mail::request(job.terminal, from, id);
                told.contains(&from) && self.site(from).is_up() && !self.is_on_its_way(&mail)
            }
            _ => false,
        }
    }

    fn is_on_its_way(&self, mail: &Mail) -> bool {
        self.mail.binary_search(mail).is_ok()
    }

    pub(super) fn transfer(&self, tie: TransferKey) -> Option<&Transfer> {
        self.transfers.iter().find(|transfer| transfer.tie == tie)
    }

    /// Whether a server has room for so much more of a document that comes in.
    fn has_room(&self, at: ServerId, document: IncomingKey, octets: Octets) -> bool {
        let site = self.site(at);
        let (job, from) = document;
        let for_others = match from {
            Some(from) if self.is_queue(at) => {
                self.set_aside_in_store() - self.room_set_aside_in_store(from, job)
            }
            _ => Octets::ZERO,
        };
        site.is_up() && site.station.storage.fits_incoming(document, octets + for_others)
    }

    /// What a document takes at a server, which may have its image: coded or not.
    pub(super) fn room_needed(&self, at: ServerId, id: JobId, coded: bool) -> Octets {
        let job = self.job(id);
        let is_there = self.site(at).station.storage.can_reuse_image(job.image, id, coded);
        if is_there { Octets::ZERO } else { size(job.pages) }
    }

    /// What has still to come of a document so that so many of its pages are there.
    pub(super) fn missing(&self, transfer: &Transfer, pages: u32) -> Octets {
        let TransferKey { from, to, job, .. } = transfer.tie;
        let needed = self.room_needed(to, job, transfer.is_coded()).min(size(pages));
        needed.saturating_sub(self.site(to).station.storage.received_size((job, Some(from))))
    }

    fn takes(&self, transfer: &Transfer, pages: u32) -> bool {
        let TransferKey { from, to, job, .. } = transfer.tie;
        self.has_room(to, (job, Some(from)), self.missing(transfer, pages))
    }

    fn can_begin(&self, transfer: &Transfer) -> bool {
        !transfer.begun && !transfer.broken && self.takes(transfer, self.across(transfer))
    }

    /// Whether the next relayed page can come.
    fn can_pass(&self, transfer: &Transfer) -> bool {
        let TransferKey { from, job, .. } = transfer.tie;
        let relaying =
            matches!(self.site(from).station.page_state(job), Some(PageState::Relaying { .. }));
        transfer.begun
            && !transfer.broken
            && relaying
            && transfer.carries_relayed_pages()
            && self.takes(transfer, self.across(transfer) + 1)
    }

    /// Whether the rest of the document can come, since it is in the sender's storage.
    fn can_carry(&self, transfer: &Transfer) -> bool {
        let pages = self.across(transfer);
        transfer.begun
            && !transfer.broken
            && pages == self.job(transfer.tie.job).pages
            && self.takes(transfer, pages)
    }

    /// Pages that have arrived, or can without anybody's help, since the sender has stored them.
    pub(super) fn across(&self, transfer: &Transfer) -> u32 {
        transfer.pages.max(self.pages(transfer.tie.from, transfer.tie.job))
    }
}

impl Mail {
    pub(super) const fn request(
        terminal: crate::ids::TerminalId,
        to: ServerId,
        job: JobId,
    ) -> Self {
        let parcel = Parcel::Message(Message::ImageRequest(job));
        Self { from: Node::Terminal(terminal), to: Node::Server(to), parcel }
    }

    /// It is a heartbeat.
    pub const fn is_heartbeat(&self) -> bool {
        matches!(self.parcel, Parcel::Message(Message::Heartbeat { .. }))
    }

    /// It is an image on its way to a terminal.
    pub const fn is_image(&self) -> bool {
        matches!(self.parcel, Parcel::Message(Message::Image { .. }))
    }
}
