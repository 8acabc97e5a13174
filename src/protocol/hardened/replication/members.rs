//! The owner's side of the record: it commits changes, and releases the servers that it no longer
//! needs. A *member* is a peer that may have a record of the fax. The *witness* is the member whose
//! vote commits a change: the mirror if that responds, and otherwise any peer.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::super::HardenedSettings;
use super::super::peers::Reachability;
use super::placement::CopySearch;
use super::record::{Custody, Errand, Phase, Progress, RecordMessage, Release, Vote};
use super::{Replica, Role};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::hardened::peers::{self, PeerState};
use crate::protocol::hardened::{Mutant, StepContext};
use crate::protocol::interface::Outbox;
use crate::protocol::selection::Peers;

/// The state that only the owner keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Ownership {
    /// In order of preference as mirror, among equals.
    pub(super) members: SmallVec<Member, 2>,
    /// The version of the last change of the progress, which is the one to commit.
    pub(super) changed_at: u32,
    /// The version that every member must have before any may forget the fax: the first of the
    /// term, or the one that ended the fax.
    pub(super) settles_at: u32,
    /// An earlier owner may have accepted the fax.
    pub(super) is_inherited: bool,
    pub(super) search: CopySearch,
    /// The result has been sent to the client since the last timeout.
    pub(super) has_reported: bool,
    /// How long the verification has waited for members that are not peers.
    #[serde(default)]
    pub(super) unverified_for: Span,
}

/// The owner's knowledge of one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Member {
    pub(super) id: ServerId,
    /// Votes for earlier versions may date from before a release, and are ignored.
    since: u32,
    /// The latest version that the member has voted for.
    pub(super) voted: Option<u32>,
    pub(super) has_document: bool,
    /// The member may have the document although no vote says so: it is arriving, or being released.
    #[serde(default)]
    pub(super) may_have_document: bool,
    pub(super) is_draining: bool,
    /// Announcements of a bypass with lower numbers were made before the fax was due.
    #[serde(default)]
    pub(super) min_announcement: u32,
    /// The member has been allowed to finish its drain although it has the document.
    may_leave_with_copy: bool,
    /// The release that the member has yet to confirm.
    release: Option<Release>,
    /// The request that is awaiting its reply, with the record's version at the time.
    sent: Option<(Request, u32)>,
    /// The version of an update that has had neither a vote nor a timeout. The next request waits
    /// for one, so that it cannot overtake the update.
    unanswered: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Request {
    Update(Errand),
    Release(Release),
}

impl Member {
    pub(super) const fn new(id: ServerId, since: u32) -> Self {
        let voted = None;
        let release = None;
        let sent = None;
        let unanswered = None;
        Self {
            id,
            since,
            voted,
            has_document: false,
            may_have_document: false,
            is_draining: false,
            min_announcement: 0,
            may_leave_with_copy: false,
            release,
            sent,
            unanswered,
        }
    }

    /// Returns a member of an earlier owner, of which nothing is known.
    pub(super) const fn inherited(id: ServerId) -> Self {
        Self { may_have_document: true, ..Self::new(id, 0) }
    }

    pub(super) const fn may_hold(&self) -> bool {
        self.has_document || self.may_have_document
    }

    /// Forgets all votes before `version`, and cancels any release.
    const fn reset(&mut self, version: u32) {
        *self = Self {
            may_have_document: self.may_hold(),
            min_announcement: self.min_announcement,
            ..Self::new(self.id, version)
        };
    }

    const fn repeat_request(&mut self) {
        (self.sent, self.unanswered) = (None, None);
    }

    pub(super) const fn is_being_released(&self) -> bool {
        self.release.is_some()
    }

    pub(super) fn has_voted_for(&self, version: u32) -> bool {
        self.voted >= Some(version)
    }

    const fn is_leaving(&self) -> bool {
        matches!(self.release, Some(Release { keeps_record: false, .. }))
    }

    /// Returns whether the member may have the document although it does not count as a holder.
    pub(super) const fn is_uncertain(&self) -> bool {
        self.voted.is_none()
    }
}

impl Ownership {
    pub(super) fn member(&mut self, id: ServerId) -> Option<&mut Member> {
        self.members.iter_mut().find(|it| it.id == id)
    }

    /// Makes `peer` a member at the record's `version`, and cancels any release of it.
    pub(super) fn enlist(&mut self, peer: ServerId, version: u32) {
        match self.member(peer) {
            Some(member) if member.release.is_some() => member.reset(version),
            Some(_) => {}
            None => self.members.push(Member::new(peer, version)),
        }
    }

    /// Returns the best of the peers that hold the document.
    pub(super) fn mirror(&self, peers: &[PeerState]) -> Option<&Member> {
        let rank = |member: &&Member| {
            let shared_domains = peers::find(peers, member.id).map(|it| it.shared_domains);
            (peers::is_dead(peers, member.id), member.is_draining, shared_domains)
        };
        let holders = self.members.iter().filter(|member| member.has_document);
        holders.filter(|member| peers::find(peers, member.id).is_some()).min_by_key(rank)
    }

    pub(super) fn live_mirror(&self, peers: &[PeerState]) -> Option<&Member> {
        self.mirror(peers).filter(|it| !peers::is_dead(peers, it.id))
    }

    /// Returns the peer whose vote is sought, or `None` if all peers are dead.
    fn witness<'p>(&self, own_id: ServerId, peers: &'p [PeerState]) -> Option<&'p PeerState> {
        let mirror = self.mirror(peers).and_then(|it| peers::find(peers, it.id));
        if mirror.is_some_and(PeerState::is_responsive) {
            return mirror;
        }
        let rank = |peer: &&PeerState| {
            let is_member = self.members.iter().any(|it| it.id == peer.id && !it.is_leaving());
            let is_mirror = mirror.is_some_and(|it| it.id == peer.id);
            let health = (!peer.is_on_lan(), peer.is_overdue);
            (health, !is_mirror, peer.shared_domains, !is_member, peer.id < own_id)
        };
        peers.iter().filter(|it| !it.is_dead()).min_by_key(rank)
    }

    /// Returns the members that may have the document, but not the last change.
    pub(super) fn outdated_holders(&self) -> impl Iterator<Item = &Member> {
        let holders = self.members.iter().filter(|member| member.may_hold());
        holders.filter(|member| !member.has_voted_for(self.changed_at))
    }

    /// Returns whether a live peer has voted for the last change, or none can. While the mirror
    /// responds, it has to be the mirror, which may be the only survivor of a failure domain.
    fn has_witness_vote(&self, peers: &[PeerState], settings: &HardenedSettings) -> bool {
        let counts = |member: &Member| {
            member.has_voted_for(self.changed_at)
                && !member.is_leaving()
                && peers::find(peers, member.id).is_some_and(|peer| !peer.is_dead())
        };
        let is_responsive = |id| peers::find(peers, id).is_some_and(PeerState::is_responsive);
        match self.mirror(peers) {
            Some(mirror) if is_responsive(mirror.id) => counts(mirror),
            _ => {
                self.members.iter().any(counts)
                    || peers.iter().all(PeerState::is_dead)
                    || settings.accept_one_copy && self.is_cut_off(peers)
            }
        }
    }

    /// Returns whether no peer is on the LAN, and those with a copy have had time to find that out.
    fn is_cut_off(&self, peers: &[PeerState]) -> bool {
        let has_just_gone = |holder: &Member| {
            peers::reachability(peers, holder.id) == Some(Reachability::Silent(0))
        };
        !peers.iter().any(PeerState::is_on_lan) && !self.outdated_holders().any(has_just_gone)
    }

    /// Returns whether a live or drained member may have a copy, and has not heard that the fax is
    /// over. If it ran while this server was stopped, it would send the fax again.
    pub(super) fn has_uninformed_holder(&self, peers: &[PeerState]) -> bool {
        let is_alive = |id| peers::find(peers, id).is_some_and(|peer| !peer.is_dead());
        self.members.iter().any(|member| {
            !member.has_voted_for(self.settles_at)
                && (member.may_leave_with_copy || member.may_hold() && is_alive(member.id))
        })
    }

    /// Returns whether a request to a peer is awaiting its reply. Any other member may be dead, and
    /// is asked again only now and then.
    pub(super) fn awaits_reply(&self, peers: &[PeerState]) -> bool {
        self.members.iter().any(|member| {
            !matches!(member.sent, None | Some((Request::Update(Errand::Keep), _)))
                && peers::find(peers, member.id).is_some()
        })
    }

    /// Lets every request be sent again.
    pub(super) fn repeat_requests(&mut self) {
        self.members.iter_mut().for_each(Member::repeat_request);
        self.has_reported = false;
    }

    pub(super) fn on_peer_returned(&mut self, peer: ServerId) {
        self.search.reconsider(peer);
        if let Some(member) = self.member(peer) {
            member.repeat_request();
        }
    }

    /// Returns whether all members except `peer` have the version that settles the fax.
    fn is_settled_apart_from(&self, peer: Option<ServerId>) -> bool {
        self.members.iter().all(|it| it.has_voted_for(self.settles_at) || Some(it.id) == peer)
    }
}

impl Replica {
    /// Changes the owner's record. The change has to be committed before anything depends on it.
    pub(super) fn write(&mut self, progress: Progress) {
        let Role::Owner(ownership) = &mut self.role else { return };
        if progress == self.record.progress {
            return;
        }
        self.record.version += 1;
        (ownership.changed_at, ownership.has_reported) = (self.record.version, false);
        if progress.phase.is_over() && !self.record.progress.phase.is_over() {
            ownership.settles_at = self.record.version;
        }
        self.record.progress = progress;
    }

    /// Asks every member again whether it has the document, because the owner has lost its own.
    /// Any release is cancelled, and no earlier vote counts.
    pub(super) fn poll_members(&mut self) {
        let Role::Owner(ownership) = &mut self.role else { return };
        self.record.version += 1;
        for member in &mut ownership.members {
            member.reset(self.record.version);
        }
    }

    /// Starts the release of a member. The version advances, so that the release cannot apply to
    /// anything that the member is sent later.
    fn start_release(&mut self, index: usize, keeps_record: bool) {
        let Role::Owner(ownership) = &mut self.role else { return };
        let member = &mut ownership.members[index];
        let term = self.record.term;
        let version = self.record.version;
        member.release = Some(Release { term, version, keeps_record, is_withdrawal: false });
        member.may_have_document = member.may_hold();
        (member.has_document, member.since) = (false, version + 1);
        self.record.version += 1;
    }
}

impl<O: Outbox> StepContext<'_, O> {
    pub(super) fn is_committed(&self, id: JobId) -> bool {
        let ownership = self.server.replicas.get(id).and_then(Replica::ownership);
        let peers = &self.server.peers;
        ownership.is_some_and(|ownership| ownership.has_witness_vote(peers, self.settings))
            && self.blocking_holders(id).is_empty()
            && self.awaited_arbiter(id).is_none()
            && !self.result_awaits_probe(id)
    }

    /// Returns whether a result is known only here, and no call has yet shown that this server is cut
    /// off or the last survivor. Silence alone does not commit a result, so its intent stays open.
    pub(super) fn result_awaits_probe(&self, id: JobId) -> bool {
        let peers = &self.server.peers;
        let is_silent = |peer: &PeerState| matches!(peer.reachability, Reachability::Silent(_));
        let has_verdict = !peers.iter().all(|peer| is_silent(peer) || peer.is_dead())
            || peers.iter().all(PeerState::is_dead);
        if has_verdict {
            return false;
        }
        let Some(replica) = self.server.replicas.get(id) else { return false };
        let Some(ownership) = replica.ownership() else { return false };
        matches!(replica.phase(), Phase::Ended(_))
            && ownership.outdated_holders().next().is_some()
            && !ownership.members.iter().any(|member| member.has_voted_for(ownership.changed_at))
    }

    /// Returns the ownership of fax `id` if that is accepted, and must not be sent while it may have a rival owner.
    fn fenced_ownership(&self, id: JobId) -> Option<&Ownership> {
        if !self.settings.fences_rivals() {
            return None;
        }
        let replica = self.server.replicas.get(id)?;
        if replica.is_outbound() && replica.record.progress.is_accepted {
            replica.ownership()
        } else {
            None
        }
    }

    /// Returns the [arbiter](super::bypass) that a call or a result waits for.
    pub(super) fn awaited_arbiter(&self, id: JobId) -> Option<ServerId> {
        let ownership = self.fenced_ownership(id)?;
        let phase = self.server.replicas.get(id)?.phase();
        let could_conflict = matches!(phase, Phase::Dialling | Phase::Ended(_));
        if could_conflict { ownership.arbiter(&self.server.peers) } else { None }
    }

    /// Returns the peers that a commit waits for under `at-most-once`, because they could send the
    /// fax again.
    pub(super) fn blocking_holders(&self, id: JobId) -> Peers {
        let Some(ownership) = self.fenced_ownership(id) else { return Peers::new() };
        let blocks = |holder: &&Member| {
            peers::find(&self.server.peers, holder.id)
                .is_some_and(|peer| !peer.can_be_bypassed(holder))
        };
        ownership.outdated_holders().filter(blocks).map(|holder| holder.id).collect()
    }

    /// Counts a vote that names no later term.
    pub(super) fn count_vote(&mut self, peer: ServerId, id: JobId, vote: Vote) {
        let handover = self.job(id).and_then(|job| job.helper_link());
        let Some(replica) = self.replica(id) else { return };
        let Role::Owner(ownership) = &mut replica.role else { return };
        let own = replica.record;
        // Any other vote of a released member is late. If it has a record again, it will poll.
        if vote.custody == Custody::Holds && ownership.member(peer).is_none() {
            ownership.enlist(peer, own.version);
        }
        let is_receiving =
            handover.iter().chain(ownership.search.transfer()).any(|link| link.peer == peer);
        let Some(member) = ownership.member(peer) else { return };
        let is_current_term = vote.record.term == own.term;
        member.unanswered.take_if(|version| is_current_term && *version <= vote.record.version);
        if !is_current_term || vote.record.version < member.since {
            return;
        }
        member.voted = member.voted.max(Some(vote.record.version));
        // A member that has learnt of a later version would refuse the release.
        (member.is_draining, member.release) = (vote.is_draining, None);
        member.may_leave_with_copy &= vote.is_draining;
        // An answer about the disk may be older than the copy that followed it.
        if matches!(vote.custody, Custody::Holds | Custody::Lacks) {
            member.has_document = vote.custody == Custody::Holds;
            member.may_have_document = is_receiving && !member.has_document;
        }
        replica.is_verified |= vote.is_verified;
        if vote.record.version >= ownership.changed_at {
            self.server.isolation.remove_unshared(id);
        }
        self.on_custody_reported(peer, id, vote.custody);
    }

    /// Makes the owner send a polling member whatever it lacks.
    pub(super) fn note_poll(&mut self, peer: ServerId, id: JobId, vote: Vote) {
        let is_reply_by_call = self.pstn_fallback_peer == Some(peer);
        let Some(replica) = self.replica(id) else { return };
        let lacks_verification = replica.is_verified && !vote.is_verified;
        let is_outdated = vote.record.term != replica.record.term;
        let version = replica.record.version;
        let Some(ownership) = replica.ownership_mut() else { return };
        if ownership.member(peer).is_none() {
            ownership.enlist(peer, version);
        }
        if let Some(member) = ownership.member(peer) {
            member.repeat_request();
            // The vote of a member that is being released does not count.
            member.is_draining |= vote.is_draining && is_reply_by_call;
            if (lacks_verification || is_outdated) && member.release.is_none() {
                member.voted = None;
            }
        }
    }

    pub(super) fn on_released(&mut self, peer: ServerId, id: JobId, release: Release) {
        let Some(replica) = self.replica(id) else { return };
        let record = replica.record;
        let ownership = match &mut replica.role {
            Role::Owner(ownership) if release.term == record.term => ownership,
            Role::Predecessor(successor, _)
                if (*successor, release.term, release.version)
                    == (peer, record.term, record.version) =>
            {
                return self.start_record_claim(id);
            }
            _ => return,
        };
        match ownership.member(peer).filter(|it| it.release == Some(release)) {
            Some(member) if release.keeps_record => {
                (member.release, member.may_have_document) = (None, false);
            }
            Some(_) => ownership.members.retain(|it| it.id != peer),
            None => {}
        }
    }

    /// Marks a witness that has not voted in time, so that another is asked. If there is no other,
    /// the request is repeated over the PSTN too.
    pub(super) fn replace_witness(&mut self, id: JobId) {
        let mut blocking = self.blocking_holders(id).into_iter();
        self.pstn_fallback_peer = blocking.find(|&peer| peers::is_on_lan(&self.server.peers, peer));
        let server = &*self.server;
        let ownership = server.replicas.get(id).and_then(Replica::ownership);
        let Some(ownership) =
            ownership.filter(|owned| !owned.has_witness_vote(&server.peers, self.settings))
        else {
            return;
        };
        let witness = ownership.witness(server.setup.id, &server.peers).map(|it| it.id);
        let was_asked = |it: &Member| Some(it.id) == witness && it.sent.is_some();
        // A copy that is in transit delays the messages behind it.
        let is_receiving = ownership.search.transfer().map(|it| it.peer) == witness;
        let has_failed = ownership.members.iter().any(was_asked) && !is_receiving;
        if !has_failed {
            return;
        }
        let Some(witness) = witness else { return };
        if let Some(peer) = self.peer(witness) {
            peer.is_overdue = true;
        }
        if !self.server.peers.iter().any(PeerState::is_responsive) {
            self.server.peers.iter_mut().for_each(|it| it.is_overdue = false);
            self.pstn_fallback_peer = Some(witness);
        }
    }

    /// Chooses the witness and the members to release. Returns the witness. The `successor` is the
    /// peer to which the fax is being handed over.
    fn review_members(&mut self, id: JobId, successor: Option<ServerId>) -> Option<ServerId> {
        let drops_tombstones = self.has_mutant(Mutant::TombstoneDroppedEarly);
        let own_id = self.server.setup.id;
        let peers = &self.server.peers;
        let keeps_arbiters =
            self.fenced_ownership(id).is_some_and(|owned| owned.may_have_rival(peers));
        let replica = self.server.replicas.get_mut(id)?;
        let version = replica.record.version;
        let progress = replica.record.progress;
        let has_document = replica.has_document;
        let is_closed = progress.phase == Phase::Closed;
        let ownership = replica.ownership_mut()?;
        if drops_tombstones && is_closed {
            ownership.members.retain(|it| !peers::is_dead(peers, it.id));
        }
        let is_unsettled_and_away = |it: &Member| {
            !it.has_voted_for(ownership.settles_at)
                && !peers::find(peers, it.id).is_some_and(PeerState::is_on_lan)
        };
        let needs_witness = if is_closed {
            ownership.members.iter().any(is_unsettled_and_away)
        } else {
            progress.is_accepted
        };
        let witness = needs_witness.then(|| ownership.witness(own_id, peers)).flatten();
        let may_call = !is_closed && !self.settings.accept_one_copy;
        let witness = witness.filter(|peer| may_call || peer.is_on_lan()).map(|peer| peer.id);
        if let Some(witness) = witness
            && !ownership.has_witness_vote(peers, self.settings)
        {
            ownership.enlist(witness, version);
        }
        let mirror = ownership.live_mirror(peers).copied();
        let is_replicated = has_document
            && !progress.phase.is_over()
            && ownership.search.candidate().is_none()
            && mirror.is_some_and(|it| it.voted.is_some());
        let is_settled = ownership.is_settled_apart_from(None);
        let unsettled_count =
            ownership.members.iter().filter(|it| !it.has_voted_for(ownership.settles_at)).count();
        for index in 0..ownership.members.len() {
            let ownership = replica.ownership()?;
            let member = ownership.members[index];
            let is_needed = [mirror.map(|it| it.id), successor].contains(&Some(member.id));
            // The next search would only enlist a released candidate again.
            let is_needed = is_needed
                || ownership.search.will_ask_again(member.id)
                || keeps_arbiters
                    && peers::find(peers, member.id).is_some_and(PeerState::is_cut_off);
            let is_spare = is_replicated && !is_needed && member.release.is_none();
            let is_last_to_know = unsettled_count <= 1
                && ownership.is_settled_apart_from(Some(member.id))
                && !member.is_leaving();
            let is_mirror_current = mirror.is_some_and(|it| it.has_voted_for(ownership.changed_at));
            if is_closed && is_last_to_know
                || is_spare && is_settled && is_mirror_current && Some(member.id) != witness
            {
                replica.start_release(index, false);
            } else if is_spare && member.has_document && member.voted.is_some() {
                replica.start_release(index, true);
            }
        }
        witness
    }

    /// Sends each member the request that it has to answer next. Requests that nothing waits for
    /// go over the PSTN only if `is_repeat` is set, and votes go that way too.
    pub(super) fn update_members(&mut self, id: JobId, is_repeat: bool) {
        let successor = self.job(id).and_then(|job| job.helper_link()).map(|link| link.peer);
        let witness = self.review_members(id, successor);
        let blocking = self.blocking_holders(id);
        let arbiter = self.awaited_arbiter(id);
        for &peer in &blocking {
            self.begin_bypass(peer);
        }
        // Without a peer on the LAN, only `accept-one-copy` allows a bypass.
        let votes_by_call = !self.settings.accept_one_copy && !self.has_peer_on_lan();
        // A caller waits only briefly, so its fax must not be queued at a peer that is too full.
        let unaccepted_job = self.job(id).filter(|job| !job.accepted);
        let size = unaccepted_job.map_or(Bytes::ZERO, |job| job.size);
        let peers = &self.server.peers;
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        let record = replica.record;
        let is_verified = replica.is_verified;
        let lacks_document = is_repeat && !replica.has_document && !replica.phase().is_over();
        let needs_all_votes = !is_verified || replica.needs_verification() || lacks_document;
        let delays_drain = self.server.draining && replica.phase() == Phase::Closed;
        let Some(ownership) = replica.ownership_mut() else { return };
        if let Some(arbiter) = arbiter {
            ownership.enlist(arbiter, record.version);
        }
        let mirror = ownership.mirror(peers).map(|it| it.id);
        let witness = if witness.is_some() && ownership.has_witness_vote(peers, self.settings) {
            None
        } else {
            witness
        };
        let mut requests: SmallVec<(ServerId, Request), 2> = SmallVec::new();
        for member in &mut ownership.members {
            let peer = Some(member.id);
            let is_mirror = Some(member.id) == mirror;
            // A successor gets the record with its appointment.
            let is_behind = !member.has_voted_for(ownership.settles_at) && peer != successor
                || (is_mirror || peer == witness) && !member.has_voted_for(ownership.changed_at);
            let request = match member.release {
                Some(release) => Some(Request::Release(release)),
                None if ownership.search.asked_peer() == peer => {
                    let is_sent = ownership.search.transfer().is_some();
                    Some(Request::Update(if is_sent {
                        Errand::StoreOverdue
                    } else {
                        Errand::store(size)
                    }))
                }
                None if is_behind || peer == arbiter || blocking.contains(&member.id) => {
                    Some(Request::Update(Errand::Note))
                }
                None if is_mirror
                    && member.is_draining
                    && ownership.search.candidate().is_none() =>
                {
                    member.may_leave_with_copy = true;
                    Some(Request::Update(Errand::Keep))
                }
                None => None,
            };
            let needs_call = peer == witness
                || peer == arbiter
                || ownership.search.candidate() == peer
                || needs_all_votes
                || member.is_draining && self.pstn_fallback_peer == peer
                || delays_drain && is_behind && member.may_hold()
                || votes_by_call && (is_repeat || blocking.contains(&member.id));
            let can_send = peers::find(peers, member.id)
                .is_none_or(|peer| peer.is_on_lan() || !peer.is_dead() && needs_call);
            // A version that only a release has raised is not worth sending again.
            let request =
                if can_send { request.map(|it| (it, ownership.changed_at)) } else { None };
            if request.is_some() && member.unanswered.is_some() {
                continue;
            }
            let is_update =
                matches!(request, Some((Request::Update(errand), _)) if errand != Errand::Keep);
            if std::mem::replace(&mut member.sent, request) != request {
                member.unanswered = is_update.then_some(record.version);
                requests.extend(request.map(|(request, _)| (member.id, request)));
            }
        }
        for (peer, request) in requests {
            let by_phone = self.pstn_fallback_peer == Some(peer) || !self.has_lan_to(peer);
            let message = match request {
                Request::Update(errand) => {
                    RecordMessage::Update { record, errand, is_verified, by_phone }
                }
                Request::Release(release) => RecordMessage::Release { release, by_phone },
            };
            self.send_record(peer, id, message);
        }
    }
}
