//! A server as everybody knows it who runs one: by the trait of all protocols.

use super::job::Copy;
use super::peers::{self, Reach};
use super::{Mutant, Server, Settings, Step};
use crate::ids::{JobId, ServerId};
use crate::protocol::choice;
use crate::protocol::contract::{Assumptions, Layout, Protocol};
use crate::protocol::interface::{DiagnosisReason, Input, Outbox};
use crate::protocol::message::{HandoverId, Message, Side, Term};
use crate::protocol::{Rules, Setup, View};

impl Protocol for Server {
    type Settings = Settings;

    fn nodes(_: &Settings, layout: &Layout<'_>) -> Vec<Self> {
        layout.servers.iter().cloned().map(Self::new).collect()
    }

    fn step(&mut self, settings: &Settings, input: Input, out: &mut impl Outbox) {
        let mut step = Step { server: self, settings, out, deaf_peer: None };
        match input {
            Input::Received { from, message } => step.receive(from, message),
            Input::Ringing { job, terminal } => step.ring(job, terminal),
            Input::Page { job, last } => step.page_has_come(job, last),
            Input::Relayed(job) => step.page_is_relayed(job),
            Input::CallEnded { job, end } => step.call_ended(job, end),
            Input::Diagnosed { subject, findings } => match subject {
                DiagnosisReason::Job(job) => step.job_diagnosed(job, findings),
                DiagnosisReason::WayOf(job) => {
                    step.way_diagnosed(job, findings.unusable.is_empty());
                }
                DiagnosisReason::Peer { asker, about, job, round } => {
                    step.reserved(asker, about, job, round, findings);
                }
                DiagnosisReason::State => {
                    let Server { setup, waiting_for_line, .. } = &*step.server;
                    choice::tell_state(setup, waiting_for_line.len(), &findings, step.out);
                }
                DiagnosisReason::Work => {}
            },
            Input::Coded(job) => step.coded(job),
            Input::CodingFailed(job) => step.coding_failed(job),
            Input::Shown(_) if step.is(Mutant::ShownIgnored) => {}
            Input::Shown(job) => step.shown(job),
            Input::Told(job) => step.told(job),
            Input::Arriving { from, job, round } => step.arriving(from, job, round),
            Input::TransferEnded { peer, job, round, side, whole } => match side {
                Side::Giver => step.transfer_ended(peer, job, round, whole),
                Side::Taker => {
                    step.arriving_has_ended(peer, job, round);
                }
            },
            Input::PeerCalled { peer, end } => step.peer_called(peer, end),
            Input::Usable(part) => step.usable(part),
            Input::StorageFailed if step.is(Mutant::StorageLossIgnored) => {}
            Input::StorageFailed => step.storage_failed(),
            Input::Congestion(congested) => step.server.congested = congested,
            Input::Elapsed(timer) => step.elapsed(timer),
            Input::Unheard(job) => return step.may_be_unheard(job),
            Input::Restarted => step.restarted(),
            Input::Drain(draining) => step.drain(draining),
        }
        if let Some(job) = input.job() {
            step.rearm_retry_timer(job);
        }
    }

    fn view(&self) -> View {
        let mut view = View {
            waiting_for_line: self.waiting_for_line.len(),
            promised: self.promises.len(),
            ..View::default()
        };
        for job in self.jobs.iter() {
            view.jobs += 1;
            view.helping += usize::from(job.delegator.is_some());
            view.asking += usize::from(job.is_asking());
            view.mirrored += usize::from(job.is_only_mirror());
            view.safe += usize::from(job.is_safe());
        }
        view
    }

    fn assumptions(settings: &Settings) -> Assumptions {
        let accepts_one_copy = settings.accept_one_copy;
        Assumptions { accepts_one_copy, ..Rules::Hardened(settings.known()).assumptions() }
    }

    fn waiting_for_line(&self) -> Option<usize> {
        Some(self.waiting_for_line.len())
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.waiting_for_line.next()
    }

    fn counts_on(&self, id: JobId) -> Option<ServerId> {
        match self.jobs.get(id)?.copy {
            Copy::At(link) => Some(link.peer),
            _ => None,
        }
    }

    fn timeless(settings: Settings) -> Settings {
        settings.timeless()
    }

    fn heartbeat(&self) -> Option<Message> {
        let open_from = self.open.front().copied().unwrap_or(self.round + 1);
        Some(Message::Heartbeat { open_from })
    }

    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        let Message::Heartbeat { open_from } = *heartbeat else { return false };
        peers::reach(&self.peers, peer).is_some_and(|reach| reach != Reach::Lan)
            || self.promises.iter().any(|promise| promise.is_over(peer, open_from))
    }

    fn owns(&self, id: JobId) -> bool {
        self.jobs.get(id).is_some_and(|job| job.is_owner)
    }

    fn stays_idle(
        &self,
        settings: &Settings,
        from: ServerId,
        message: &Message,
        is_named: bool,
    ) -> bool {
        self.ignores_for_good(settings, from, message, is_named)
    }

    /// As when it was made.
    fn begin_anew(&mut self) {
        *self = Self::new(Setup::clone(&self.setup));
    }

    fn forget(&mut self) {
        self.forget_run();
    }

    fn heard(&self, id: ServerId) -> HandoverId {
        self.peers.iter().find(|peer| peer.id == id).map_or(0, |peer| peer.heard)
    }

    fn forget_heard(&mut self, id: ServerId) {
        self.peers.iter_mut().filter(|peer| peer.id == id).for_each(|peer| peer.heard = 0);
    }

    fn ignores_call_to(&self, id: ServerId) -> bool {
        self.peers.iter().any(|peer| peer.id == id && peer.reach == Reach::Lan)
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, _: ServerId, each: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.numbers_mut(each);
    }

    fn rounds(&self, _: ServerId, each: &mut impl FnMut(ServerId, &HandoverId)) {
        self.numbers(each);
    }

    fn last_round(&self) -> Option<HandoverId> {
        Some(self.round)
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        Some(&mut self.round)
    }

    fn take_place_of(&mut self, other: &Self, name: &impl Fn(ServerId) -> ServerId) {
        self.rename_as(other, name);
    }

    fn terms(&self, each: &mut impl FnMut(Term)) {
        self.jobs
            .iter()
            .map(|job| job.term)
            .chain(self.adopted.iter().map(|it| it.term))
            .for_each(each);
    }
}
