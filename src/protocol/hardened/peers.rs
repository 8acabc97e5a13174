//! The failure detector: which peers can be reached, and how. If a peer's heartbeats stop on the LAN, it is called. If it
//! answers, its LAN or a bridge is broken; if not, it is dead. Other messages don't count, since they may be late.

use serde::{Deserialize, Serialize};

use super::job::Link;
use super::{Mutant, Step};
use crate::ids::ServerId;
use crate::protocol::contract::Protocol;
use crate::protocol::interface::{CallEnd, Node, Outbox, Output, Timer, Way};
use crate::protocol::message::{HandoverId, Message, Side};
use crate::protocol::options::WhenCongested;

/// What is known of a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Peer {
    pub(super) id: ServerId,
    pub(super) reach: Reach,
    /// It is to be called as soon as a line is idle.
    pub(super) awaits_line: bool,
    /// The last of its rounds that is known here. Notices of earlier ones are stale.
    pub(super) heard: HandoverId,
    /// The round of the last second copy that was taken from it. Earlier ones are stale.
    pub(super) mirrored: HandoverId,
    /// A second copy to this peer has timed out, and none has been confirmed promptly since.
    #[serde(default)]
    pub(super) is_slow: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Reach {
    Lan,
    /// Its heartbeats have stopped, and it is being called. The number counts calls that could not be made.
    Silent(u32),
    /// It answers calls, while its heartbeats do not come.
    Pstn,
    Dead,
}

impl Peer {
    pub(super) const fn new(id: ServerId) -> Self {
        Self { id, reach: Reach::Lan, awaits_line: false, heard: 0, mirrored: 0, is_slow: false }
    }

    /// Whether its heartbeats arrive.
    pub(super) fn is_on_lan(&self) -> bool {
        self.reach == Reach::Lan
    }
}

/// Where a peer stands among the others. Where all servers are peers, that is at its number or one before.
fn place(peers: &[Peer], id: ServerId) -> Option<usize> {
    let is_at = |place: &usize| peers.get(*place).is_some_and(|peer| peer.id == id);
    let likely = [id.index(), id.index().wrapping_sub(1)];
    likely.into_iter().find(is_at).or_else(|| peers.iter().position(|peer| peer.id == id))
}

pub(super) fn reach(peers: &[Peer], id: ServerId) -> Option<Reach> {
    place(peers, id).map(|place| peers[place].reach)
}

pub(super) fn is_dead(peers: &[Peer], id: ServerId) -> bool {
    reach(peers, id) == Some(Reach::Dead)
}

impl<O: Outbox> Step<'_, O> {
    pub(super) fn peer(&mut self, id: ServerId) -> Option<&mut Peer> {
        place(&self.server.peers, id).map(|place| &mut self.server.peers[place])
    }

    pub(super) fn is_dead(&self, id: ServerId) -> bool {
        is_dead(&self.server.peers, id)
    }

    /// The peers that are not dead, in order.
    pub(super) fn living(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.server.peers.iter().filter(|peer| peer.reach != Reach::Dead).map(|peer| peer.id)
    }

    /// Whether the LAN leads to this peer, as far as is known.
    pub(super) fn has_lan_to(&self, id: ServerId) -> bool {
        reach(&self.server.peers, id) != Some(Reach::Pstn)
    }

    /// The way of a message: over the public line where the LAN is broken, and where it is congested
    /// for what embodiment 4 and claim 5 name.
    pub(super) fn way_of(&self, peer: ServerId, message: &Message) -> Way {
        let leaves_congested = match message {
            Message::Image { .. } | Message::CodedData { .. } => true,
            Message::Notice { .. }
            | Message::Answer { .. }
            | Message::LineUse { .. }
            | Message::LineUseAnswer { .. }
            | Message::ForwardedRequest { .. } => {
                self.settings.when_congested == WhenCongested::Everything
            }
            _ => false,
        };
        let congested = self.server.congested && leaves_congested;
        if congested || !self.has_lan_to(peer) { Way::Pstn } else { Way::Lan }
    }

    /// The server is up: it watches its peers, and tells them.
    pub(super) fn meet_peers(&mut self) {
        let span = self.settings.silence();
        for at in 0..self.server.peers.len() {
            let timer = Timer::Silence(self.server.peers[at].id);
            self.out.put(Output::Arm { timer, span });
        }
        if !self.server.peers.is_empty() {
            self.beat();
        }
    }

    pub(super) fn beat(&mut self) {
        let Some(message) = self.server.heartbeat() else { return };
        for peer in &self.server.peers {
            let to = Node::Server(peer.id);
            self.out.put(Output::Send { to, message, way: Way::Lan });
        }
        self.out.put(Output::Arm { timer: Timer::Heartbeat, span: self.settings.heartbeat });
    }

    pub(super) fn heard_heartbeat(&mut self, id: ServerId) {
        let span = self.settings.silence();
        let Some(peer) = self.peer(id) else { return };
        let before = std::mem::replace(&mut peer.reach, Reach::Lan);
        peer.awaits_line = false;
        peer.is_slow &= before == Reach::Lan;
        self.out.put(Output::Arm { timer: Timer::Silence(id), span });
        if matches!(before, Reach::Pstn | Reach::Dead) {
            self.out.put(Output::Reach { peer: id, way: Some(Way::Lan) });
        }
        if before == Reach::Dead {
            self.peer_is_back(id);
        } else if before != Reach::Lan && self.mirrors() {
            // This peer is now a candidate to replace a dead mirror.
            self.rearm_retry_timers();
        }
    }

    /// Calls a silent peer, and again after a while for as long as it is not heard on the LAN.
    pub(super) fn peer_is_silent(&mut self, id: ServerId) {
        let silence = self.settings.silence();
        let check_after = self.settings.check_after;
        let Some(peer) = self.peer(id) else { return };
        let span = match peer.reach {
            Reach::Lan => {
                peer.reach = Reach::Silent(0);
                silence
            }
            Reach::Silent(_) => silence,
            Reach::Pstn | Reach::Dead => check_after,
        };
        self.out.put(Output::Arm { timer: Timer::Silence(id), span });
        if self.is(Mutant::SilenceIsDeath) {
            return self.peer_called(id, CallEnd::Broken);
        }
        self.call_peer(id);
    }

    /// A line is idle.
    pub(super) fn call_peers(&mut self) {
        for at in 0..self.server.peers.len() {
            if self.server.peers[at].awaits_line {
                self.call_peer(self.server.peers[at].id);
            }
        }
    }

    fn call_peer(&mut self, id: ServerId) {
        if let Some(peer) = self.peer(id) {
            peer.awaits_line = false;
        }
        let to = Node::Server(id);
        let message = Message::Heartbeat { open_from: 0 };
        self.out.put(Output::Send { to, message, way: Way::Pstn });
    }

    pub(super) fn peer_called(&mut self, id: ServerId, end: CallEnd) {
        let (check_after, silence) = (self.settings.check_after, self.settings.silence());
        let busy_is_dead = self.is(Mutant::BusyIsDead);
        let is_isolated = !self.server.peers.iter().any(Peer::is_on_lan);
        let Some(peer) = self.peer(id) else { return };
        let before = peer.reach;
        peer.reach = match (before, end) {
            // (Where it is on the LAN, it has been heard of meanwhile.)
            (Reach::Lan, _) => return,
            (_, CallEnd::Busy) if busy_is_dead => Reach::Dead,
            // A server whose lines are all busy is not dead.
            (_, CallEnd::Complete | CallEnd::Busy) => Reach::Pstn,
            (_, CallEnd::Broken) | (Reach::Dead, _) => Reach::Dead,
            (Reach::Silent(times), _) if silence * u64::from(times) < check_after => {
                Reach::Silent(times + 1)
            }
            // No probe could be made for `check-after`, so the missing heartbeats decide. A server that hears no peer at all may
            // itself be partitioned, and keeps probing.
            (Reach::Silent(_), _) if !is_isolated => Reach::Dead,
            (Reach::Silent(_) | Reach::Pstn, _) => {
                peer.awaits_line = true;
                before
            }
        };
        let now = peer.reach;
        let is_dead = now == Reach::Dead;
        if (now == before && !is_dead) || matches!(now, Reach::Silent(_)) {
            return;
        }
        self.out.put(Output::Arm { timer: Timer::Silence(id), span: check_after });
        if now != before {
            let way = (!is_dead).then_some(Way::Pstn);
            self.out.put(Output::Reach { peer: id, way });
        }
        match now {
            // (Found dead again: it may have run meanwhile, and left something here.)
            Reach::Dead => self.peer_is_dead(id),
            _ if before == Reach::Dead => self.peer_is_back(id),
            _ => self.lan_is_broken(id),
        }
        self.rearm_retry_timers();
    }

    /// Documents that were on their way to this peer by the LAN go over the public line.
    fn lan_is_broken(&mut self, peer: ServerId) {
        for id in self.ids() {
            let Some(job) = self.job(id) else { continue };
            if let Some(hand_over) = job.handing()
                && hand_over.link.peer == peer
                && hand_over.way == Way::Lan
                && !hand_over.gone
            {
                // The helper's promise of this round is void: the peers are asked again.
                self.withdraw(id);
                self.not_handed_over(id);
            }
        }
    }

    /// A peer is dead. Its offers and answers won't come, and its jobs and copies are replaced where that is possible.
    fn peer_is_dead(&mut self, peer: ServerId) {
        for id in self.ids() {
            self.helper_is_dead(id, peer);
            self.copy_holder_is_dead(id, peer);
            self.home_is_dead(id, peer);
        }
    }

    /// A dead peer runs again. Both sides ask about the hand-overs and copies between them.
    fn peer_is_back(&mut self, peer: ServerId) {
        self.tell_adopted(|it| it.former == peer);
        for id in self.ids() {
            let Some(job) = self.job(id) else { continue };
            let is_here = |link: &Link| link.peer == peer;
            let ties = [job.delegator, job.replica_of].into_iter().flatten().filter(is_here);
            let job_copy = job.copy_link();
            let helps = job.given_to().as_ref().is_some_and(is_here);
            for link in ties {
                self.ask_status(id, link, Side::Taker);
            }
            if helps {
                self.ask_helper(id);
            } else if job_copy.as_ref().is_some_and(is_here) && !self.mirrors() {
                self.drop_copy(id);
            }
        }
        self.rearm_retry_timers();
    }
}
