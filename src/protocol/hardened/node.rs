//! Implements [`Protocol`] for the `hardened` server: dispatches each input to its handler, and
//! gives the simulator and the checkers access to the server's state. The trait documents each
//! method.
//!
//! A *round* number identifies one request for help, handover or second copy.

use super::peers::{self, Reachability};
use super::replication::NOT_VOUCHING;
use super::{HardenedSettings, Mutant, Server, StepContext};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::contract::{Assumptions, ClusterLayout, Protocol};
use crate::protocol::interface::{DiagnosisReason, Input, Outbox};
use crate::protocol::message::{HandoverId, HandoverSide, Message, Term};
use crate::protocol::{NodeView, Policy, ServerSetup, selection};

impl Protocol for Server {
    type Settings = HardenedSettings;

    fn nodes(settings: &HardenedSettings, layout: &ClusterLayout<'_>) -> Vec<Self> {
        let mut servers: Vec<_> = layout.servers.iter().cloned().map(Self::new).collect();
        let has_partial_peers =
            layout.servers.iter().any(|it| it.peers.len() + 1 < layout.servers.len());
        for server in &mut servers {
            server.has_partial_peers = has_partial_peers;
            if has_partial_peers && settings.copies > 1 {
                server.indirect_peers = peers::indirect_peers(&server.setup, layout.servers);
            }
            for peer in &mut server.peers {
                peer.shared_domains = layout.shared_domains(server.setup.id, peer.id);
            }
        }
        servers
    }

    fn step(&mut self, settings: &HardenedSettings, input: Input, out: &mut impl Outbox) {
        let mut context = StepContext {
            server: self,
            settings,
            out,
            pstn_fallback_peer: None,
            repeated_record: None,
            has_new_setback: false,
        };
        match input {
            Input::Received { from, message } => context.receive(from, message),
            Input::Ringing { job, client } => context.on_ringing(job, client),
            Input::Page { job, last } => context.on_page_received(job, last),
            Input::Relayed(job) => context.on_page_relayed(job),
            Input::CallEnded { job, end } => context.on_call_ended(job, end),
            Input::Diagnosed { subject, findings } => match subject {
                DiagnosisReason::Job(job) => context.on_job_diagnosed(job, findings),
                DiagnosisReason::WayOf(job) => {
                    context.on_line_diagnosed(job, findings.unusable.is_empty());
                }
                DiagnosisReason::Peer { asker: owner, job, round: 0, .. } => {
                    context.on_disk_diagnosed(owner, job, findings);
                }
                DiagnosisReason::Peer { asker: requester, about, job, round } => {
                    context.on_reservation_diagnosed(requester, about, job, round, findings);
                }
                DiagnosisReason::State => {
                    let Server { setup, waiting_for_line, .. } = &*context.server;
                    selection::broadcast_state(
                        setup,
                        waiting_for_line.len(),
                        &findings,
                        context.out,
                    );
                }
                DiagnosisReason::Work => context.on_modem_diagnosed(findings),
            },
            Input::Coded(job) => context.on_image_processed(job),
            Input::CodingFailed(job) => context.on_image_processing_failed(job),
            Input::Shown(_) if context.has_mutant(Mutant::ShownIgnored) => {}
            Input::Shown(job) => context.on_image_retrieved(job),
            Input::Told(job) => context.on_client_ack(job),
            Input::Arriving { from, job, round } => {
                context.on_incoming_transfer_started(from, job, round);
            }
            Input::TransferEnded { peer, job, round, side, whole: is_complete } => match side {
                HandoverSide::Giver => {
                    context.on_outgoing_transfer_ended(peer, job, round, is_complete);
                }
                HandoverSide::Taker => {
                    context.end_incoming_transfer(peer, job, round);
                }
            },
            Input::PeerCalled { peer, end } => context.on_probe_ended(peer, end),
            Input::Usable(part) => context.on_part_usable(part),
            Input::DiskFailed if context.has_mutant(Mutant::DiskLossIgnored) => {}
            Input::DiskFailed => context.on_disk_failed(),
            Input::Congestion(congested) => context.server.congested = congested,
            Input::Elapsed(timer) => context.on_timer(timer),
            Input::Unheard(job) => return context.on_accept_interrupted(job),
            Input::Restarted => context.on_restarted(),
            Input::Drain(draining) => context.set_draining(draining),
        }
        if let Some(job) = input.job() {
            context.review_job(job);
        }
        context.start_waiting_intents();
    }

    fn view(&self) -> NodeView {
        let mut view = NodeView {
            waiting_for_line: self.waiting_for_line.len(),
            promised: self.reservations.len(),
            ..NodeView::default()
        };
        for job in self.jobs.iter() {
            view.jobs += 1;
            view.helping += usize::from(job.delegator.is_some());
            view.asking += usize::from(job.is_asking_peers());
            // Received faxes that remain available if this server stops.
            view.safe += usize::from(job.is_held_by_peer());
        }
        self.count_replicas(&mut view);
        view
    }

    fn assumptions(settings: &HardenedSettings) -> Assumptions {
        Policy::Hardened(*settings).assumptions()
    }

    fn waiting_for_line(&self) -> Option<usize> {
        Some(self.waiting_for_line.len())
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.waiting_for_line.first_with_priority()
    }

    fn waits_for_line(&self, id: JobId) -> bool {
        self.jobs.get(id).is_some_and(|job| {
            !job.suspended && self.waiting_for_line.contains(job.options.priority, id)
        })
    }

    fn counts_on(&self, id: JobId) -> Option<ServerId> {
        self.mirror(id).or_else(|| Some(self.jobs.get(id)?.spare_copy?.peer))
    }

    fn timeless(settings: HardenedSettings) -> HardenedSettings {
        settings.with_uniform_durations()
    }

    fn heartbeat(&self) -> Option<Message> {
        if !self.isolation.can_vouch() {
            return Some(Message::Heartbeat { open_from: NOT_VOUCHING });
        }
        // The earliest round that is still open, or the next round if none is.
        let open_from = self.open_rounds.front().copied().unwrap_or(self.last_round + 1);
        Some(Message::Heartbeat { open_from })
    }

    /// Returns whether the heartbeat would do more than restart the peer's silence timer.
    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        let Message::Heartbeat { open_from } = *heartbeat else { return false };
        // A heartbeat has an effect if the peer was not considered reachable on the LAN, if it
        // vouches for the first time since a restart, if it allows bypasses again, or if it releases
        // an offer made to that peer.
        peers::find(&self.peers, peer)
            .is_some_and(|it| !it.is_on_lan() || it.has_yet_to_vouch && open_from != NOT_VOUCHING)
            || self.can_end_refusal(peer)
            || self.reservations.iter().any(|reservation| reservation.is_obsolete(peer, open_from))
    }

    fn owns(&self, id: JobId) -> bool {
        self.jobs.get(id).is_some_and(|job| job.is_owner) || self.owns_record(id)
    }

    fn stays_idle(
        &self,
        settings: &HardenedSettings,
        from: ServerId,
        message: &Message,
        is_referenced: bool,
    ) -> bool {
        self.is_permanently_ignored(settings, from, message, is_referenced)
    }

    fn begin_anew(&mut self) {
        *self = Self::new(ServerSetup::clone(&self.setup));
    }

    fn forget(&mut self) {
        self.clear_volatile_state();
    }

    /// Returns the round of the latest request for help from the peer `id`.
    fn heard(&self, id: ServerId) -> HandoverId {
        self.peers.iter().find(|peer| peer.id == id).map_or(0, |peer| peer.last_notice_round)
    }

    fn forget_heard(&mut self, id: ServerId) {
        self.peers
            .iter_mut()
            .filter(|peer| peer.id == id)
            .for_each(|peer| peer.last_notice_round = 0);
    }

    fn ignores_call_to(&self, id: ServerId) -> bool {
        // The outcome of a probe call is ignored while the peer's heartbeats arrive.
        self.peers.iter().any(|peer| peer.id == id && peer.reachability == Reachability::Lan)
    }

    fn renumbers(&self) -> bool {
        true
    }

    fn rounds_mut(&mut self, _: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        self.visit_rounds_mut(visit);
    }

    fn rounds(&self, _: ServerId, visit: &mut impl FnMut(ServerId, &HandoverId)) {
        self.visit_rounds(visit);
    }

    fn last_round(&self) -> Option<HandoverId> {
        Some(self.last_round)
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        Some(&mut self.last_round)
    }

    fn take_place_of(&mut self, other: &Self, rename: &impl Fn(ServerId) -> ServerId) {
        self.rename_servers(other, rename);
    }

    fn terms(&self, visit: &mut impl FnMut(Term)) {
        self.jobs
            .iter()
            .map(|job| job.term)
            .chain(self.takeover_notices.iter().map(|it| it.term))
            .for_each(visit);
    }
}
