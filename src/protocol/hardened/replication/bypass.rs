//! Commits without a live peer that has a copy. If the owner and its witness then die, that peer
//! takes over from an outdated record, and must not trust it.
//!
//! The peer distrusts the record if it has found the owner alive but cut off. It may be too late to
//! find that out, so under `at-most-once` or strict fencing the owner first announces the *bypass* in a call, and waits
//! for the acknowledgement. One announcement covers all faxes, until the peer has caught up.
//!
//! A peer that has meanwhile taken over faxes of the announcing server does not acknowledge, because
//! that server would go on to send them too. A takeover does trust a fax that is not yet due, so an
//! announcement covers only the faxes that were due when it was made, and is *renewed* for later ones.
//!
//! A peer that seems dead cannot acknowledge, but may have taken over with the votes of other servers
//! that are cut off from the owner. One of those, the *arbiter*, then has to vote by call.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::super::peers::{self, PeerState, Reachability};
use super::super::{Server, StepContext};
use super::Replica;
use super::members::{Member, Ownership};
use super::timers::ReplicationTimer;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{CustomValue, Delivery, Message, Outbox, Output, Timer};

/// The announcements between this server and one peer. Odd numbers begin a bypass, and even ones end
/// it. All survive a restart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(in super::super) struct Bypass {
    sent: u32,
    acknowledged: u32,
    received: u32,
    /// This server has taken over a fax without the peer's vote, and the peer may not know that.
    #[serde(default)]
    is_refused: bool,
    /// The last announcement renews one that the peer has acknowledged.
    #[serde(default)]
    is_renewal: bool,
}

impl Bypass {
    pub(in super::super) const NONE: Self =
        Self { sent: 0, acknowledged: 0, received: 0, is_refused: false, is_renewal: false };

    pub(in super::super) const fn allow(&mut self) {
        self.is_refused = false;
    }

    const fn is_announced(self) -> bool {
        self.sent % 2 == 1
    }

    const fn awaits_reply(self) -> bool {
        self.acknowledged < self.sent
    }

    /// Returns whether the peer, as `member`, has agreed to commits without it.
    const fn covers(self, member: &Member) -> bool {
        self.is_announced()
            && (self.is_renewal || !self.awaits_reply())
            && self.acknowledged >= member.min_announcement
    }

    /// Returns whether the peer may be committing without this server.
    const fn is_granted_to_peer(self) -> bool {
        self.received % 2 == 1
    }
}

impl PeerState {
    /// Returns whether the peer will not take over from a record that it wrongly trusts.
    pub(super) fn can_be_bypassed(&self, member: &Member) -> bool {
        self.is_dead() || !self.is_on_lan() && self.bypass.covers(member)
    }

    /// Returns whether the peer is off the LAN, but has not been declared dead.
    pub(super) fn is_cut_off(&self) -> bool {
        !self.is_on_lan() && !self.is_dead()
    }
}

impl Ownership {
    /// Returns whether a holder has acknowledged no announcement since the fax became due.
    pub(super) fn needs_renewal(&self, peers: &[PeerState]) -> bool {
        self.members.iter().filter(|member| member.may_hold()).any(|member| {
            peers::find(peers, member.id)
                .is_some_and(|peer| peer.bypass.acknowledged < member.min_announcement)
        })
    }

    /// Returns whether a holder that seems dead could have taken over and trusted its record.
    pub(super) fn may_have_rival(&self, peers: &[PeerState]) -> bool {
        self.outdated_holders().any(|holder| {
            peers::find(peers, holder.id)
                .is_some_and(|peer| peer.is_dead() && !peer.bypass.covers(holder))
        })
    }

    /// Returns the cut-off peer whose vote on the last change would reveal or stop a rival, unless
    /// one has voted.
    pub(super) fn arbiter(&self, peers: &[PeerState]) -> Option<ServerId> {
        let has_voted = |member: &Member| {
            member.has_voted_for(self.changed_at)
                && !member.is_being_released()
                && peers::find(peers, member.id).is_some_and(PeerState::is_cut_off)
        };
        if !self.may_have_rival(peers) || self.members.iter().any(has_voted) {
            return None;
        }
        let candidates = peers.iter().filter(|peer| peer.is_cut_off());
        Some(candidates.min_by_key(|peer| peer.reachability != Reachability::Pstn)?.id)
    }
}

impl Server {
    /// Returns whether `peer` is refused bypasses, although it now knows of every takeover here.
    pub(in super::super) fn can_end_refusal(&self, peer: ServerId) -> bool {
        let owned = self.replicas.iter().filter_map(Replica::ownership);
        let mut members = owned.flat_map(|ownership| &ownership.members);
        peers::find(&self.peers, peer).is_some_and(|state| state.bypass.is_refused)
            && !members.any(|member| member.id == peer && member.is_uncertain())
    }
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(in super::super) enum BypassMessage {
    #[serde(rename = "Announce")]
    Announce(u32),
    #[serde(rename = "Acknowledge")]
    Acknowledge(u32),
}

impl fmt::Debug for BypassMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Announce(number) if number % 2 == 1 => write!(f, "Bypass begins: {number}"),
            Self::Announce(number) => write!(f, "Bypass ends: {number}"),
            Self::Acknowledge(number) => write!(f, "Bypass noted: {number}"),
        }
    }
}

impl CustomValue for BypassMessage {
    fn stored_type_name() -> &'static str {
        "faxsim::protocol::hardened::BypassMessage"
    }

    fn is_idempotent(&self) -> bool {
        true
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Announces or renews a bypass of a peer that answers only calls, unless its votes are needed
    /// anyway.
    pub(super) fn begin_bypass(&mut self, id: ServerId) {
        let has_alternative = self.settings.accept_one_copy || self.has_peer_on_lan();
        let Some(peer) = self.peer(id) else { return };
        let is_pending = peer.bypass.is_announced() && peer.bypass.awaits_reply();
        if has_alternative && peer.reachability == Reachability::Pstn && !is_pending {
            peer.bypass.is_renewal = peer.bypass.is_announced();
            peer.bypass.sent = (peer.bypass.sent + 1) | 1;
            let message = BypassMessage::Announce(peer.bypass.sent);
            self.send(id, Message::custom(None, &message));
            self.arm_bypass_timer();
        }
    }

    /// Excludes fax `id`, which has just become due, from the announcements made so far.
    pub(in super::super) fn require_renewal(&mut self, id: JobId) {
        if self.settings.delivery == Delivery::AtMostOnce
            && let Some(ownership) =
                self.server.replicas.get_mut(id).and_then(Replica::ownership_mut)
        {
            for member in &mut ownership.members {
                if let Some(peer) = peers::find(&self.server.peers, member.id) {
                    member.min_announcement = peer.bypass.sent + 1;
                }
            }
        }
    }

    /// Keeps the peers that were `absent` from a takeover from committing without this server.
    pub(super) fn refuse_bypasses(&mut self, absent: &[Member]) {
        if self.settings.fences_rivals() {
            for member in absent {
                if let Some(peer) = self.peer(member.id) {
                    peer.bypass.is_refused = true;
                }
            }
        }
    }

    fn arm_bypass_timer(&mut self) {
        let timer = Timer::custom(None, &ReplicationTimer::Bypass);
        self.out.put(Output::Arm { timer, span: self.settings.confirm_after });
    }

    /// Ends the bypasses of peers that have caught up, and repeats unacknowledged announcements.
    pub(in super::super) fn review_bypasses(&mut self) {
        for index in 0..self.server.peers.len() {
            let peer = self.server.peers[index];
            if peer.bypass.is_announced() && peer.is_on_lan() {
                self.server.peers[index].bypass.sent += u32::from(self.has_caught_up(peer.id));
                self.arm_bypass_timer();
            }
            let bypass = self.server.peers[index].bypass;
            if bypass.awaits_reply() && !peer.is_dead() {
                self.send(peer.id, Message::custom(None, &BypassMessage::Announce(bypass.sent)));
                self.arm_bypass_timer();
            }
        }
    }

    fn has_caught_up(&self, peer: ServerId) -> bool {
        let mut owned = self.server.replicas.iter().filter_map(Replica::ownership);
        owned.all(|ownership| ownership.outdated_holders().all(|holder| holder.id != peer))
    }

    pub(in super::super) fn on_bypass_message(&mut self, sender: ServerId, message: BypassMessage) {
        let Some(PeerState { bypass, .. }) = self.peer(sender) else { return };
        match message {
            BypassMessage::Announce(number) if bypass.is_refused && number > bypass.received => {}
            BypassMessage::Announce(number) => {
                bypass.received = bypass.received.max(number);
                if bypass.is_granted_to_peer() {
                    self.pstn_fallback_peer = Some(sender);
                    // The sender may have got its faxes from any other server that is cut off.
                    for peer in &mut self.server.peers {
                        peer.was_cut_off |= !peer.is_on_lan();
                    }
                }
                self.send(sender, Message::custom(None, &BypassMessage::Acknowledge(number)));
            }
            BypassMessage::Acknowledge(number) if number > bypass.acknowledged => {
                bypass.acknowledged = number;
                self.review_all_jobs();
            }
            BypassMessage::Acknowledge(_) => {}
        }
    }

    /// Returns whether a claim without the votes of the `absent` servers can miss a commit at all.
    pub(super) fn can_miss_commit(&self, absent: &[Member]) -> bool {
        absent.len() > 1 || self.settings.accept_one_copy && !absent.is_empty()
    }

    /// Returns whether the `absent` servers may have committed a change without this one. Any of them
    /// may have been appointed since the last term that `replica` knows.
    pub(super) fn may_have_missed_commit(&self, replica: &Replica, absent: &[Member]) -> bool {
        let peers = &self.server.peers;
        let owner = replica.record.term.server;
        let is_owner_absent = absent.iter().any(|member| member.id == owner);
        if is_owner_absent && peers::find(peers, owner).is_none() {
            return true;
        }
        // A live owner, whose client has only submitted the fax again, has voted.
        let has_current_vote = absent.len() == 1 && !is_owner_absent && replica.has_waiting_sender;
        if !self.can_miss_commit(absent) || has_current_vote {
            return false;
        }
        // A single server has to announce its bypass. With several, one may have done so for another.
        let needs_announcement =
            absent.len() == 1 && self.settings.delivery == Delivery::AtMostOnce;
        let mut suspects = absent.iter().filter_map(|member| peers::find(peers, member.id));
        !replica.is_verified
            || suspects.any(|peer| {
                peer.bypass.is_granted_to_peer() || peer.was_cut_off && !needs_announcement
            })
    }

    /// Returns whether the owner of `replica`, or a successor that this server has appointed, may have
    /// bypassed it. Its vote then cannot verify a claimant.
    pub(super) fn may_be_bypassed(&self, replica: &Replica) -> bool {
        let owner = replica.record.term.server;
        let was_owner = owner == self.server.setup.id;
        self.server.peers.iter().any(|peer| {
            (was_owner || peer.id == owner)
                && (peer.was_cut_off || peer.bypass.is_granted_to_peer())
        })
    }
}
