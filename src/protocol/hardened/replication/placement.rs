//! Finds a mirror for a fax: a peer with a working disk, in another failure domain if possible. The
//! owner asks one peer at a time whether it could store the document, and then sends it.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::members::Ownership;
use super::record::Custody;
use super::{Replica, acceptance_timer};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::hardened::job::HandoverLink;
use crate::protocol::hardened::peers::{self, PeerState};
use crate::protocol::hardened::{Mutant, StepContext};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverPurpose, Message, Request};

/// After this many transfers that were too slow, the next has no time limit.
const MAX_SLOW_TRANSFERS: u8 = 16;

/// How long `accept-one-copy` lets a caller wait for the second copy. One without error correction
/// hangs up after 11 s (`longest_hold` in the T.30 model).
const CALLER_WAIT: Span = Span::from_secs(8);

/// The time limit that `accept-one-copy` sets for a sender's wait.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum CopyDeadline {
    #[default]
    Unset,
    Running,
    Passed,
}

/// The search for a mirror.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct CopySearch {
    attempt: Option<Attempt>,
    /// The peers that have not taken the copy since the search began.
    setbacks: SmallVec<(ServerId, Setback), 2>,
    /// The transfers that were aborted for being slow. The time limit doubles with every second.
    slow_transfers: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Attempt {
    Asking(ServerId),
    Sending {
        link: HandoverLink,
        /// The number of timeouts during the transfer. Each asks the peer again.
        timeouts: u32,
        /// The peer's [`PeerState::late_copies`] when the transfer was queued.
        #[serde(default)]
        late_copies: u32,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Setback {
    /// The disk has failed, or the peer is draining.
    Unavailable,
    /// The disk is full. If no other peer takes the copy, it is queued there for space.
    Full,
    /// The question has not been answered in time.
    Unanswered,
    /// The answer came after the search had moved on. The peer is a last resort, like a full one.
    Late,
    /// The peer has died, or left the LAN.
    Unreachable,
    /// The transfer broke or never started.
    Failed,
    /// The peer had the space, but the transfer took too long. The next one gets more time.
    TooSlow,
}

impl CopySearch {
    pub(super) const fn candidate(&self) -> Option<ServerId> {
        match self.attempt {
            Some(
                Attempt::Asking(peer) | Attempt::Sending { link: HandoverLink { peer, .. }, .. },
            ) => Some(peer),
            None => None,
        }
    }

    /// Returns the peer that is being asked about its disk or about an overdue transfer.
    pub(super) const fn asked_peer(&self) -> Option<ServerId> {
        match self.attempt {
            Some(Attempt::Sending { timeouts: 0, .. }) => None,
            _ => self.candidate(),
        }
    }

    pub(super) const fn transfer(&self) -> Option<&HandoverLink> {
        if let Some(Attempt::Sending { link, .. }) = &self.attempt { Some(link) } else { None }
    }

    pub(super) const fn transfer_mut(&mut self) -> Option<&mut HandoverLink> {
        if let Some(Attempt::Sending { link, .. }) = &mut self.attempt { Some(link) } else { None }
    }

    /// Returns whether a later search could succeed where this one has not.
    pub(super) fn has_setbacks(&self) -> bool {
        !self.setbacks.is_empty()
    }

    pub(super) const fn has_raised_time_limit(&self) -> bool {
        self.slow_transfers > 0
    }

    pub(super) fn will_ask_again(&self, peer: ServerId) -> bool {
        self.setback(peer).is_some()
    }

    pub(super) fn reconsider(&mut self, peer: ServerId) {
        self.setbacks.retain(|it| it.0 != peer);
    }

    fn set_setback(&mut self, peer: ServerId, setback: Setback) {
        self.reconsider(peer);
        self.setbacks.push((peer, setback));
    }

    fn setback(&self, peer: ServerId) -> Option<Setback> {
        self.setbacks.iter().find(|it| it.0 == peer).map(|it| it.1)
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns the best untried peer that would be a better mirror than the present one, if any.
    fn next_candidate(&self, replica: &Replica, ownership: &Ownership) -> Option<&PeerState> {
        let peers = &self.server.peers;
        let ignores_domains = self.has_mutant(Mutant::DomainsIgnored);
        let shared_domains =
            |peer: &PeerState| if ignores_domains { 0 } else { peer.shared_domains };
        let mirror = ownership.live_mirror(peers);
        let to_beat = mirror.filter(|it| !it.is_draining).and_then(|it| peers::find(peers, it.id));
        if to_beat.is_some_and(|it| shared_domains(it) == 0) {
            return None;
        }
        // A bitmap cannot be sent in a call, and a call is not worth it for a better mirror.
        let is_bitmap =
            matches!(replica.header, Some(Message::Image { request: Request::Send(_), .. }));
        let may_call = mirror.is_none() && !is_bitmap && !self.settings.accept_one_copy;
        let is_candidate = |peer: &&PeerState| {
            (peer.is_on_lan() || may_call && !peer.is_dead())
                && to_beat.is_none_or(|it| shared_domains(peer) < shared_domains(it))
                && ownership.search.setback(peer.id).is_none()
                && !ownership.members.iter().any(|it| {
                    it.id == peer.id
                        && (it.has_document || mirror.is_some() && it.is_being_released())
                })
        };
        let own_id = self.server.setup.id;
        let rank = |peer: &PeerState| {
            (!peer.is_on_lan(), shared_domains(peer), peer.is_overdue, peer.is_slow)
        };
        let best =
            peers.iter().filter(is_candidate).min_by_key(|peer| (rank(peer), peer.id < own_id))?;
        // The servers of one domain take different mirrors, so that no peer has to watch them all.
        let is_before =
            |peer: &&PeerState| peer.id < own_id && shared_domains(peer) > shared_domains(best);
        let equals = peers.iter().filter(is_candidate).filter(|peer| rank(peer) == rank(best));
        equals
            .cycle()
            .skip_while(|peer| peer.id != best.id)
            .nth(peers.iter().filter(is_before).count())
    }

    /// Continues the search for a mirror, if the fax needs one or could have a better one.
    pub(super) fn place_copy(&mut self, id: JobId) {
        let Some(replica) = self.server.replicas.get(id) else { return };
        let Some(ownership) = replica.ownership() else { return };
        if !replica.has_document || replica.phase().is_over() {
            return self.cancel_copy_search(id);
        }
        let peers = &self.server.peers;
        let search = &ownership.search;
        if let Some(candidate) = search.candidate().and_then(|it| peers::find(peers, it)) {
            let has_alternative =
                || self.next_candidate(replica, ownership).is_some_and(PeerState::is_on_lan);
            let may_abort = search.slow_transfers < MAX_SLOW_TRANSFERS;
            // One late heartbeat is no reason to start a long transfer again.
            let is_worth_finishing = search.transfer().is_some() && self.has_lan_to(candidate.id);
            let leaves_lan = !candidate.is_on_lan()
                && may_abort
                && (self.settings.accept_one_copy || !is_worth_finishing && has_alternative());
            if candidate.is_dead() || leaves_lan {
                if let Some(ownership) =
                    self.ownership(id).filter(|it| leaves_lan && it.search.transfer().is_some())
                {
                    ownership.search.slow_transfers += 1;
                }
                self.end_attempt(id, Setback::Unreachable);
                self.place_copy(id);
            }
            return;
        }
        if search.has_setbacks() && self.has_mutant(Mutant::CopySentOnce) {
            return;
        }
        let is_last_resort = |peer: &&PeerState| {
            (peer.is_on_lan() || !peer.is_dead() && !self.settings.accept_one_copy)
                && matches!(search.setback(peer.id), Some(Setback::Full | Setback::Late))
        };
        let lacks_mirror = ownership.live_mirror(peers).is_none();
        let version = replica.record.version;
        if let Some(peer) = self.next_candidate(replica, ownership).map(|it| it.id) {
            let Some(ownership) = self.ownership(id) else { return };
            ownership.enlist(peer, version);
            ownership.search.attempt = Some(Attempt::Asking(peer));
        } else if lacks_mirror && let Some(peer) = peers.iter().find(is_last_resort).map(|it| it.id)
        {
            self.send_copy(id, peer);
        }
    }

    /// Returns whether the fax is on its way to `peer` in a handover. Two servers have one transfer
    /// for a fax, so starting or aborting a copy would end that handover.
    fn is_handing_over_to(&mut self, id: JobId, peer: ServerId) -> bool {
        let handover = self.job(id).and_then(|job| job.pending_handover());
        handover.is_some_and(|handover| handover.link.peer == peer && !handover.transferred)
    }

    fn send_copy(&mut self, id: JobId, peer: ServerId) {
        if self.is_handing_over_to(id, peer) {
            return self.end_attempt(id, Setback::Failed);
        }
        let link = HandoverLink { peer, round: self.next_round() };
        let late_copies = self.peer(peer).map_or(0, |peer| peer.late_copies);
        self.save_header(id);
        let Some(replica) = self.replica(id).filter(|it| it.has_document) else { return };
        let (Some(mut document), term) = (replica.header, replica.record.term) else { return };
        if let Message::Image { header, .. } | Message::CodedData { header, .. } = &mut document {
            (header.round, header.purpose, header.term) =
                (link.round, HandoverPurpose::Mirror, term);
        }
        let Some(ownership) = replica.ownership_mut() else { return };
        ownership.search.attempt = Some(Attempt::Sending { link, timeouts: 0, late_copies });
        if let Some(member) = ownership.member(peer) {
            member.may_have_document = true;
        }
        self.send(peer, document);
    }

    /// Handles what the vote of `peer` says about the document.
    pub(super) fn on_custody_reported(&mut self, peer: ServerId, id: JobId, custody: Custody) {
        let may_be_on_lan = self.has_lan_to(peer);
        let Some(search) = self.ownership(id).map(|it| &mut it.search) else { return };
        let was_passed_over = match search.setback(peer) {
            Some(Setback::Unanswered) => true,
            // Heartbeats that are always late could otherwise cancel every question.
            Some(Setback::Unreachable) => may_be_on_lan,
            _ => false,
        };
        if custody == Custody::Ready && was_passed_over {
            search.set_setback(peer, Setback::Late);
        }
        let Some(attempt) = search.attempt else { return };
        if search.candidate() != Some(peer) {
            return;
        }
        match (attempt, custody) {
            (_, Custody::Holds) => {
                (search.attempt, search.slow_transfers) = (None, 0);
                search.reconsider(peer);
                if let Some(peer) = self.peer(peer) {
                    peer.is_slow &= !matches!(attempt, Attempt::Sending { timeouts: 0, .. });
                    let is_late = matches!(attempt, Attempt::Sending { timeouts: 2.., .. });
                    peer.late_copies = peer.late_copies.wrapping_add(is_late.into());
                }
            }
            (Attempt::Asking(_), Custody::Ready) => self.send_copy(id, peer),
            (Attempt::Asking(_), Custody::Full) => self.end_attempt(id, Setback::Full),
            (_, Custody::Unavailable) => self.end_attempt(id, Setback::Unavailable),
            (Attempt::Sending { timeouts: 1.., .. }, Custody::Ready | Custody::Full) => {
                self.end_attempt(id, Setback::Failed);
            }
            _ => {}
        }
    }

    /// Handles the end of a transfer. Returns whether it was that of a second copy.
    pub(in super::super) fn on_copy_transfer_ended(
        &mut self,
        id: JobId,
        link: HandoverLink,
        is_complete: bool,
    ) -> bool {
        let is_copy = self.ownership(id).is_some_and(|it| it.search.transfer() == Some(&link));
        if is_copy && !is_complete {
            self.end_attempt(id, Setback::Failed);
        }
        is_copy
    }

    /// Gives up on the present candidate.
    fn end_attempt(&mut self, id: JobId, setback: Setback) {
        let Some(search) = self.ownership(id).map(|it| &mut it.search) else { return };
        let (Some(peer), was_sending) = (search.candidate(), search.transfer().is_some()) else {
            return;
        };
        search.attempt = None;
        search.set_setback(peer, setback);
        self.has_new_setback = true;
        if was_sending && !self.is_handing_over_to(id, peer) {
            self.out.put(Output::Abort { job: id, to: peer });
        }
    }

    pub(super) fn cancel_copy_search(&mut self, id: JobId) {
        self.end_attempt(id, Setback::Failed);
        let is_over = self.replica(id).is_some_and(|it| it.phase().is_over());
        if let Some(CopySearch { setbacks, slow_transfers, .. }) =
            self.ownership(id).map(|it| &mut it.search)
        {
            setbacks.clear();
            // The sender may bring the fax again, and its copy will be no faster then.
            if is_over {
                *slow_transfers = 0;
            }
        }
    }

    /// Handles a timeout: gives up on a candidate that has not answered or is too slow, or starts a
    /// finished search again.
    pub(super) fn on_search_timeout(&mut self, id: JobId) {
        let confirm_after = self.settings.confirm_after;
        let check_after = self.settings.check_after;
        let has_choice = self.live_peers().nth(1).is_some();
        let sends_once = self.has_mutant(Mutant::CopySentOnce);
        let ownership = self.server.replicas.get_mut(id).and_then(Replica::ownership_mut);
        let Some(Ownership { search, .. }) = ownership else { return };
        let (peer, setback) = match &mut search.attempt {
            None if sends_once => return,
            None => return search.setbacks.clear(),
            Some(Attempt::Asking(peer)) => (*peer, Some(Setback::Unanswered)),
            Some(Attempt::Sending { link, timeouts, late_copies }) => {
                // A peer that works off a queue of copies is busy rather than slow.
                let copies_ahead = peers::find(&self.server.peers, link.peer)
                    .map_or(0, |peer| peer.late_copies.wrapping_sub(*late_copies));
                let limit = check_after * (1 << (search.slow_transfers / 2))
                    + confirm_after * u64::from(copies_ahead);
                let is_overdue = confirm_after * u64::from(*timeouts) >= limit;
                let gives_up =
                    is_overdue && has_choice && search.slow_transfers < MAX_SLOW_TRANSFERS;
                *timeouts += u32::from(!is_overdue);
                search.slow_transfers += u8::from(gives_up);
                (link.peer, gives_up.then_some(Setback::TooSlow))
            }
        };
        if let Some(peer) = self.peer(peer)
            && has_choice
        {
            peer.is_slow = true;
        }
        if let Some(setback) = setback {
            self.end_attempt(id, setback);
        }
    }

    /// Returns whether a fax may be accepted without a second copy: the settings allow it, and no
    /// peer is going to store one in time.
    pub(super) fn can_accept_one_copy(&self, replica: &Replica, ownership: &Ownership) -> bool {
        let search = &ownership.search;
        let is_hopeless = search.candidate().is_none_or(|peer| search.setback(peer).is_some());
        self.settings.accept_one_copy
            && (is_hopeless || replica.copy_deadline == CopyDeadline::Passed)
    }

    pub(super) fn set_copy_deadline(&mut self, id: JobId) {
        if !self.settings.accept_one_copy {
            return;
        }
        let confirm_after = self.settings.confirm_after;
        let Some(replica) = self.replica(id) else { return };
        replica.copy_deadline = CopyDeadline::Running;
        let span = if replica.is_outbound() { confirm_after } else { CALLER_WAIT };
        self.out.put(Output::Arm { timer: acceptance_timer(id), span });
    }

    pub(super) fn clear_copy_deadline(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        if std::mem::take(&mut replica.copy_deadline) == CopyDeadline::Running {
            self.out.put(Output::Disarm(acceptance_timer(id)));
        }
    }

    pub(super) fn on_copy_overdue(&mut self, id: JobId) {
        if let Some(replica) = self.replica(id) {
            replica.copy_deadline = CopyDeadline::Passed;
        }
    }

    /// Returns whether the search has ended, and a live peer may only have lacked the space.
    pub(super) fn has_found_no_space(&self, ownership: &Ownership) -> bool {
        let search = &ownership.search;
        let has_failed =
            |peer| matches!(search.setback(peer), Some(Setback::Failed | Setback::Unanswered));
        let has_space = |peer| search.setback(peer) == Some(Setback::TooSlow);
        search.attempt.is_none()
            && self.live_peers().any(has_failed)
            && !self.live_peers().any(has_space)
    }
}
