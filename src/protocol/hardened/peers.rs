//! The failure detector: tracks which peers are reachable, and over which medium (LAN or PSTN).
//!
//! When a peer's heartbeats stop, the peer is probed with a PSTN call. If it answers or its lines
//! are busy, its LAN or a bridge is down; otherwise it is dead. Other messages do not count as
//! signs of life, because they may be delayed. Probes take lines from callers, so a server that
//! has lost several peers calls only those on which a fax depends.
//!
//! A job's *owner* deals with the client, and a *helper* processes the job for another server.

use serde::{Deserialize, Serialize};

use super::job::HandoverLink;
use super::job::Job;
use super::lan_paths::LanPath;
use super::replication::Bypass;
use super::{Mutant, StepContext};
use crate::base::ids::ServerId;
use crate::base::units::Span;
use crate::protocol::HandoverPurpose;
use crate::protocol::ServerSetup;
use crate::protocol::contract::Protocol;
use crate::protocol::interface::{
    CallEnd, DiagnosisReason, DiagnosisResult, Medium, Node, Outbox, Output, Timer,
};
use crate::protocol::message::{HandoverId, HandoverSide, Message};
use crate::protocol::options::{Delivery, WhenCongested};
use crate::protocol::parts::{Part, Parts};

/// A cut-off peer that may work alone soon sends the faxes that it shares with this server, so that
/// a takeover gains little. It is probed this many times less often, which leaves callers the lines.
/// Under `at-most-once`, faxes wait for the verdict, so the probes are not delayed.
const CUT_OFF_PROBE_BACKOFF: u64 = 3;

/// This server's view of one peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct PeerState {
    pub(super) id: ServerId,
    #[serde(rename = "reach")]
    pub(super) reachability: Reachability,
    /// The peer is to be probed as soon as a line is idle.
    #[serde(rename = "awaits_line")]
    pub(super) probe_pending: bool,
    /// The round number of the peer's latest known request for help. Requests with earlier numbers
    /// are stale.
    #[serde(rename = "heard")]
    pub(super) last_notice_round: HandoverId,
    /// The number of failure domains that hold the disks of both this server and the peer.
    #[serde(default)]
    pub(super) shared_domains: u8,
    /// The peer has not voted in time, and has sent no record since.
    #[serde(default)]
    pub(super) is_overdue: bool,
    /// The transfer of a second copy to this peer has timed out, and the peer has not confirmed any
    /// copy promptly since.
    #[serde(default)]
    pub(super) is_slow: bool,
    /// Counts the second copies that the peer has confirmed after several timeouts. It wraps around.
    #[serde(default)]
    pub(super) late_copies: u32,
    /// This server has restarted, and no heartbeat of the peer has since vouched that the peer has
    /// no fax that it committed alone.
    #[serde(default)]
    pub(super) has_yet_to_vouch: bool,
    /// The peer may have kept working since its last heartbeat.
    #[serde(default)]
    pub(super) was_cut_off: bool,
    #[serde(default)]
    pub(super) bypass: Bypass,
    #[serde(default)]
    pub(super) path: LanPath,
}

/// The failure detector's verdict on a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Reachability {
    /// The peer's heartbeats arrive.
    Lan,
    /// Heartbeats have stopped, and the peer is being probed. The number counts probes that were
    /// not dialled.
    Silent(u32),
    /// The peer answers calls, but the LAN path is down in one direction or both.
    Pstn,
    Dead,
}

impl PeerState {
    pub(super) const fn new(id: ServerId) -> Self {
        Self {
            id,
            reachability: Reachability::Lan,
            probe_pending: false,
            last_notice_round: 0,
            shared_domains: 0,
            is_overdue: false,
            is_slow: false,
            late_copies: 0,
            has_yet_to_vouch: false,
            was_cut_off: false,
            bypass: Bypass::NONE,
            path: LanPath::Working,
        }
    }

    /// Returns whether the peer's heartbeats arrive.
    pub(super) fn is_on_lan(&self) -> bool {
        self.reachability == Reachability::Lan
    }

    pub(super) fn is_dead(&self) -> bool {
        self.reachability == Reachability::Dead
    }

    /// Returns whether a prompt reply can be expected from the peer.
    pub(super) fn is_responsive(&self) -> bool {
        self.is_on_lan() && !self.is_overdue
    }
}

/// Returns the index of `id` in `peers`. In a full mesh, the list has every server except this one,
/// so the index is `id.index()` or one less. Those two are tried first.
fn peer_index(peers: &[PeerState], id: ServerId) -> Option<usize> {
    let is_match = |index: &usize| peers.get(*index).is_some_and(|peer| peer.id == id);
    let guesses = [id.index(), id.index().wrapping_sub(1)];
    guesses.into_iter().find(is_match).or_else(|| peers.iter().position(|peer| peer.id == id))
}

pub(super) fn find(peers: &[PeerState], id: ServerId) -> Option<&PeerState> {
    peer_index(peers, id).map(|index| &peers[index])
}

pub(super) fn reachability(peers: &[PeerState], id: ServerId) -> Option<Reachability> {
    peer_index(peers, id).map(|index| peers[index].reachability)
}

pub(super) fn is_dead(peers: &[PeerState], id: ServerId) -> bool {
    reachability(peers, id) == Some(Reachability::Dead)
}

pub(super) fn is_on_lan(peers: &[PeerState], id: ServerId) -> bool {
    reachability(peers, id) == Some(Reachability::Lan)
}

/// Returns the peers of the peers of `server` that are not its own, sorted.
pub(super) fn indirect_peers(server: &ServerSetup, all: &[ServerSetup]) -> Vec<ServerId> {
    let mut found = std::collections::BTreeSet::new();
    for peer in &server.peers {
        found.extend(all[peer.index()].peers.iter().copied());
    }
    for known in server.peers.iter().chain([&server.id]) {
        found.remove(known);
    }
    found.into_iter().collect()
}

impl Job {
    fn depends_on(&self, peer: ServerId) -> bool {
        let links = [self.delegator, self.helper_link(), self.spare_copy];
        links.iter().flatten().any(|link| link.peer == peer)
            || self.inquiry.as_ref().is_some_and(|inquiry| {
                inquiry.awaited.contains(&peer) || inquiry.late.contains(&peer)
            })
    }
}

impl<O: Outbox> StepContext<'_, O> {
    pub(super) fn peer(&mut self, id: ServerId) -> Option<&mut PeerState> {
        peer_index(&self.server.peers, id).map(|index| &mut self.server.peers[index])
    }

    pub(super) fn is_dead(&self, id: ServerId) -> bool {
        is_dead(&self.server.peers, id)
    }

    pub(super) fn has_peer_on_lan(&self) -> bool {
        self.server.peers.iter().any(PeerState::is_on_lan)
    }

    /// Returns the peers that are not considered dead, in order.
    pub(super) fn live_peers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.server
            .peers
            .iter()
            .filter(|peer| peer.reachability != Reachability::Dead)
            .map(|peer| peer.id)
    }

    /// Returns whether to use the LAN for the peer. This holds unless the peer is known to be
    /// reachable only over the PSTN.
    pub(super) fn has_lan_to(&self, id: ServerId) -> bool {
        reachability(&self.server.peers, id) != Some(Reachability::Pstn)
    }

    /// Chooses the medium for `message`. Uses the PSTN if the LAN path to `peer` is down, or if the
    /// LAN is congested and this kind of message is then diverted. The diversion follows embodiment
    /// 4 and claim 5 of the patent.
    pub(super) fn medium_for(&self, peer: ServerId, message: &Message) -> Medium {
        let avoids_congestion = match message {
            Message::Image { header, .. } | Message::CodedData { header, .. } => {
                !(self.settings.accept_one_copy && header.purpose == HandoverPurpose::Mirror)
            }
            Message::Notice { .. }
            | Message::Answer { .. }
            | Message::LineUse { .. }
            | Message::LineUseAnswer { .. }
            | Message::ForwardedRequest { .. } => {
                self.settings.when_congested == WhenCongested::Everything
            }
            _ => false,
        };
        let is_diverted = self.server.congested && avoids_congestion;
        if is_diverted || !self.has_lan_to(peer) { Medium::Pstn } else { Medium::Lan }
    }

    /// Arms each peer's silence timer, which fires when its heartbeats are overdue, and sends the
    /// first heartbeats.
    pub(super) fn start_failure_detector(&mut self) {
        let span = self.settings.silence_timeout();
        for index in 0..self.server.peers.len() {
            let timer = Timer::Silence(self.server.peers[index].id);
            self.out.put(Output::Arm { timer, span });
        }
        if !self.server.peers.is_empty() {
            self.send_heartbeats();
        }
    }

    pub(super) fn send_heartbeats(&mut self) {
        let Some(message) = self.server.heartbeat() else { return };
        for peer in &self.server.peers {
            let to = Node::Server(peer.id);
            self.out.put(Output::Send { to, message, way: Medium::Lan });
        }
        self.out.put(Output::Arm { timer: Timer::Heartbeat, span: self.settings.heartbeat });
    }

    pub(super) fn on_heartbeat(&mut self, id: ServerId, vouches: bool) {
        let span = self.settings.silence_timeout();
        let ends_refusal = self.server.can_end_refusal(id);
        let Some(peer) = self.peer(id) else { return };
        if peer.path == LanPath::Broken {
            self.treat_as_cut_off(id);
            return self.out.put(Output::Arm { timer: Timer::Silence(id), span });
        }
        let previous = std::mem::replace(&mut peer.reachability, Reachability::Lan);
        peer.probe_pending = false;
        // A peer that returns to the LAN no longer counts as slow.
        peer.is_slow &= previous == Reachability::Lan;
        peer.is_overdue &= previous == Reachability::Lan;
        peer.has_yet_to_vouch &= !vouches;
        peer.was_cut_off = false;
        if ends_refusal {
            peer.bypass.allow();
        }
        self.server.isolation.set_hears_no_peer(false);
        self.out.put(Output::Arm { timer: Timer::Silence(id), span });
        if matches!(previous, Reachability::Pstn | Reachability::Dead) {
            self.out.put(Output::Reach { peer: id, way: Some(Medium::Lan) });
        }
        if previous == Reachability::Dead {
            self.on_peer_recovered(id);
        } else if previous != Reachability::Lan && self.is_replicating() {
            self.on_member_returned(id);
            self.review_all_jobs();
        }
    }

    /// Acts as if a live peer had fallen silent, and then answered a probe call.
    pub(super) fn treat_as_cut_off(&mut self, id: ServerId) {
        if let Some(peer) = self.peer(id).filter(|peer| peer.is_on_lan()) {
            peer.reachability = Reachability::Silent(0);
            let hears_no_peer = self.is_replicating() && !self.has_peer_on_lan();
            self.server.isolation.set_hears_no_peer(hears_no_peer);
        }
        self.on_probe_ended(id, CallEnd::Complete);
    }

    /// Probes a silent peer, and re-arms the timer to repeat the probe until its heartbeats resume.
    pub(super) fn on_silence_timeout(&mut self, id: ServerId) {
        let silence_timeout = self.settings.silence_timeout();
        let check_after = self.settings.check_after;
        let works_alone =
            self.is_replicating() && self.settings.accept_one_copy && !self.has_peer_on_lan();
        let Some(peer) = self.peer(id) else { return };
        let was_on_lan = peer.is_on_lan();
        // The peer's own probe has had time to get through, so this server saves its call.
        let skips_probe = works_alone && peer.reachability == Reachability::Silent(0);
        let span = match peer.reachability {
            Reachability::Lan => {
                peer.reachability = Reachability::Silent(0);
                silence_timeout
            }
            Reachability::Silent(probes) => {
                peer.reachability = Reachability::Silent(probes + u32::from(skips_probe));
                silence_timeout
            }
            Reachability::Pstn | Reachability::Dead => check_after,
        };
        self.out.put(Output::Arm { timer: Timer::Silence(id), span });
        if was_on_lan && self.is_replicating() || skips_probe {
            let hears_no_peer = !self.has_peer_on_lan();
            self.server.isolation.set_hears_no_peer(hears_no_peer);
            // Find other witnesses, or release the lines that the probe needs.
            self.review_all_jobs();
        }
        if self.has_mutant(Mutant::SilenceIsDeath) {
            return self.on_probe_ended(id, CallEnd::Broken);
        }
        // More peers may be about to fall silent. Only takeovers get a call at once, so that the
        // probes after a partition do not take every line.
        let can_wait = was_on_lan && self.has_peer_on_lan() && self.can_defer_verdict(id);
        if !can_wait && self.needs_verdict(id) {
            self.probe_peer(id);
        } else if let Some(peer) = self.peer(id) {
            peer.probe_pending = false;
        }
    }

    /// Returns whether a silent peer is worth a call.
    fn needs_verdict(&self, id: ServerId) -> bool {
        let server = &*self.server;
        let is_monitored = server.peers.iter().all(|peer| peer.id == id || peer.is_on_lan())
            || self.is_replicating() && self.replication_depends_on(id);
        // Probes get the next idle line, so routine ones could keep waiting faxes off a small trunk.
        let yields_to_faxes = !server.waiting_for_line.is_empty() && self.is_dispensable(id);
        is_monitored && !yields_to_faxes
            || server.draining
            || server.takeover_notices.iter().any(|notice| notice.former_owner == id)
            || server.jobs.iter().any(|job| job.depends_on(id))
    }

    /// Sends the probes that were waiting for an idle line.
    pub(super) fn send_pending_probes(&mut self) {
        while let Some(peer) = self.server.peers.iter().find(|peer| peer.probe_pending) {
            self.probe_peer(peer.id);
        }
    }

    fn probe_peer(&mut self, id: ServerId) {
        if let Some(peer) = self.peer(id) {
            peer.probe_pending = false;
        }
        let to = Node::Server(id);
        // A heartbeat sent over the PSTN is a probe call. The peer's protocol never sees it.
        let message = Message::Heartbeat { open_from: 0 };
        self.out.put(Output::Send { to, message, way: Medium::Pstn });
    }

    /// Updates the verdict on a peer after a probe call. `CallEnd::Complete` means that the peer
    /// answered, and `CallEnd::Broken` that it is down.
    pub(super) fn on_probe_ended(&mut self, id: ServerId, end: CallEnd) {
        let check_after = self.settings.check_after;
        let silence_timeout = self.settings.silence_timeout();
        let busy_is_dead = self.has_mutant(Mutant::BusyIsDead);
        let Some(peer) = self.peer(id) else { return };
        let previous = peer.reachability;
        peer.reachability = match (previous, end) {
            // A heartbeat arrived during the probe.
            (Reachability::Lan, _) => return,
            (_, CallEnd::Busy) if busy_is_dead => Reachability::Dead,
            // A server whose lines are all busy is not dead.
            (_, CallEnd::Complete | CallEnd::Busy) => Reachability::Pstn,
            (_, CallEnd::Broken) => Reachability::Dead,
            // The probe could not be dialled, and gets the next idle line.
            (Reachability::Silent(undialled_probes), _) => {
                peer.probe_pending = true;
                let is_overdue = silence_timeout * u64::from(undialled_probes) >= check_after;
                peer.reachability = Reachability::Silent(undialled_probes + u32::from(!is_overdue));
                if is_overdue {
                    self.diagnose_modem();
                }
                return;
            }
            (Reachability::Dead | Reachability::Pstn, _) => {
                peer.probe_pending = true;
                return self.diagnose_modem();
            }
        };
        let current = peer.reachability;
        peer.was_cut_off |= current == Reachability::Pstn;
        let is_dead = current == Reachability::Dead;
        peer.probe_pending &= is_dead;
        if !is_dead && peer.path != LanPath::Broken {
            self.report_missing_heartbeats(id);
        }
        let backs_off = self.is_replicating()
            && self.settings.accept_one_copy
            && self.settings.delivery == Delivery::AtLeastOnce;
        let backoff = check_after * if backs_off { CUT_OFF_PROBE_BACKOFF - 1 } else { 0 };
        if current == previous && !is_dead {
            if backs_off {
                let span = check_after + backoff;
                self.out.put(Output::Arm { timer: Timer::Silence(id), span });
            }
            return;
        }
        let span = if is_dead { check_after } else { self.staggered(check_after) + backoff };
        self.out.put(Output::Arm { timer: Timer::Silence(id), span });
        if current != previous {
            let medium = (!is_dead).then_some(Medium::Pstn);
            self.out.put(Output::Reach { peer: id, way: medium });
        }
        match current {
            // Run this even if the peer already counted as dead: it may have been up for a while
            // since the previous probe, and have sent jobs to this server.
            Reachability::Dead => self.on_peer_dead(id),
            _ if previous == Reachability::Dead => self.on_peer_recovered(id),
            _ => self.on_lan_path_down(id),
        }
        self.review_all_jobs();
    }

    /// Shortens `span` by up to half, by another amount for each server. After a partition, all would
    /// otherwise repeat their probes at once, and leave callers no line.
    fn staggered(&self, span: Span) -> Span {
        const SLOTS: u64 = 16;
        let earlier_peers = self.server.peers.iter().filter(|peer| peer.id < self.server.setup.id);
        let slot = earlier_peers.count() as u64 % SLOTS;
        span.saturating_sub(Span::from_nanos(span.as_nanos() / (2 * SLOTS) * slot))
    }

    fn diagnose_modem(&mut self) {
        let parts = Parts::of(&[Part::Modem]);
        self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::Work });
    }

    /// Handles the diagnosis after probes could not be dialled for `check-after`. A server whose
    /// lines are only busy keeps waiting for one. A server that cannot call at all has to go by the
    /// missing heartbeats, unless it hears no peer and so may itself be cut off. Under `at-most-once`,
    /// silent peers that could commit without it must be called, because they may only be cut off.
    pub(super) fn on_modem_diagnosed(&mut self, diagnosis: DiagnosisResult) {
        if !diagnosis.unusable.has(Part::Modem) && diagnosis.free.lines_in_all > 0 {
            return;
        }
        let check_after = self.settings.check_after;
        let silence_timeout = self.settings.silence_timeout();
        let heard = self.server.peers.iter().filter(|peer| peer.is_on_lan()).count();
        let has_majority = 2 * heard >= self.server.peers.len();
        let risks_duplicates = self.is_replicating()
            && self.settings.fences_rivals()
            && (self.settings.accept_one_copy || !has_majority);
        let trusts_silence = heard > 0 && !risks_duplicates;
        for index in 0..self.server.peers.len() {
            let peer = &mut self.server.peers[index];
            let is_dead = match peer.reachability {
                Reachability::Silent(probes) => {
                    trusts_silence && silence_timeout * u64::from(probes) >= check_after
                }
                Reachability::Dead => true,
                // The call that found it alive cannot be repeated, so only its silence is left to go by.
                Reachability::Pstn
                    if trusts_silence && peer.probe_pending && peer.path != LanPath::Broken =>
                {
                    peer.reachability = Reachability::Silent(0);
                    self.out
                        .put(Output::Arm { timer: Timer::Silence(peer.id), span: silence_timeout });
                    false
                }
                Reachability::Lan | Reachability::Pstn => false,
            };
            if is_dead && std::mem::take(&mut peer.probe_pending) {
                let id = peer.id;
                self.on_probe_ended(id, CallEnd::Broken);
            }
        }
    }

    /// Cancels the unfinished handovers to `peer` over the LAN, so that they can be retried over
    /// the PSTN.
    fn on_lan_path_down(&mut self, peer: ServerId) {
        for id in self.job_ids() {
            let Some(job) = self.job(id) else { continue };
            if let Some(handover) = job.pending_handover()
                && handover.link.peer == peer
                && handover.medium == Medium::Lan
                && !handover.transferred
            {
                // Withdrawing the handover voids the peer's reservation, so its offer cannot be
                // reused and a retry has to ask it again.
                self.withdraw_handover(id);
                self.on_handover_failed(id);
            }
        }
    }

    /// Stops waiting for a dead peer's offers and answers, and replaces it as helper or owner
    /// where possible.
    fn on_peer_dead(&mut self, peer: ServerId) {
        for id in self.job_ids() {
            self.remove_dead_peer_from_job(id, peer);
            self.on_spare_holder_dead(id, peer);
            if !self.has_mutant(Mutant::DeathIgnored) {
                self.take_over_as_helper(id, peer);
            }
        }
        self.on_leader_dead(peer);
    }

    /// Handles the return of a dead peer: tells it which of its jobs were taken over, and queries
    /// it about the jobs that the two servers share.
    fn on_peer_recovered(&mut self, peer: ServerId) {
        self.send_takeover_notices(|it| it.former_owner == peer);
        for id in self.job_ids() {
            let Some(job) = self.job(id) else { continue };
            let is_to_peer = |link: &HandoverLink| link.peer == peer;
            let delegator = job.delegator.filter(is_to_peer);
            let spare_copy = job.spare_copy;
            let is_peer_the_helper = job.helper_link().as_ref().is_some_and(is_to_peer);
            if let Some(link) = delegator {
                self.request_status(id, link, HandoverSide::Taker);
            }
            if is_peer_the_helper {
                self.query_helper(id);
            } else if spare_copy.as_ref().is_some_and(is_to_peer) {
                self.drop_spare_copy(id);
            }
        }
        self.on_member_returned(peer);
        self.review_all_jobs();
    }
}
