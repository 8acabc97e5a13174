//! Changes of owner. A server *claims* a fax whose leader is dead, or that a sender has brought to
//! it again. An owner *appoints* a peer that has the document, to share load or to drain.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::members::{Member, Ownership};
use super::record::{Appointment, Custody, Phase, Progress, Record, RecordMessage, Release, Vote};
use super::{Replica, Role};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::hardened::job::{Job, PageState};
use crate::protocol::hardened::peers;
use crate::protocol::hardened::{Mutant, StepContext};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{CallResult, Term};
use crate::protocol::options::Delivery;
use crate::protocol::selection::Peers;

/// The term number of a fax's first owner.
pub(super) const FIRST_TERM: u32 = 2;
/// The amount by which an appointment raises the term number.
const APPOINTMENT_STEP: u32 = 2;
/// Claims that exceed the last owner's term by more than this have outbid each other several times.
const CONTESTED_GAP: u32 = 8 * APPOINTMENT_STEP;

/// A claim in progress.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Claim {
    /// The peers that have promised, as future members, in the order of their IDs.
    voters: SmallVec<Member, 2>,
    /// The servers that are not peers, and so are never declared dead. They have until a timeout.
    #[serde(default)]
    unmonitored: Vec<ServerId>,
    #[serde(default)]
    has_timed_out: bool,
    /// A verified server without the document has voted. No owner keeps such a server up to date.
    #[serde(default)]
    has_verified_witness: bool,
    /// A server that has stayed up, but was cut off from the owner, has voted.
    #[serde(default)]
    has_bypassed_witness: bool,
}

impl Claim {
    fn has_vote_of(&self, peer: ServerId) -> bool {
        self.voters.binary_search_by_key(&peer, |it| it.id).is_ok()
    }
}

impl Replica {
    /// Returns whether the death of `peer` would start or complete a takeover.
    pub(super) fn awaits_verdict(&self, peer: ServerId) -> bool {
        match self.role {
            Role::Voter { .. } => self.promise.server == peer && self.can_continue(),
            Role::Claimant(_) => true,
            Role::Predecessor(successor, _) => successor == peer,
            Role::Owner(_) => false,
        }
    }

    /// A new owner has to assume that the sender of its copy was told of the acceptance.
    const fn infer_acceptance(&mut self) {
        self.record.progress.is_accepted |= self.has_document && !self.has_waiting_sender;
    }

    /// Makes `server` the owner under the term `number`. Version 0 stands for the promise alone.
    fn start_term(&mut self, number: u32, server: ServerId, members: SmallVec<Member, 2>) {
        self.promise = Term { number, server };
        self.record = Record { term: self.promise, version: 1, ..self.record };
        let is_inherited = true;
        let settles_at = u32::from(self.phase().is_over());
        let ownership =
            Ownership { members, changed_at: 1, settles_at, is_inherited, ..Ownership::default() };
        self.role = Role::Owner(Box::new(ownership));
    }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Claims the faxes that the dead `peer` was leading, if this server could continue them.
    pub(in super::super) fn on_leader_dead(&mut self, peer: ServerId) {
        if self.has_mutant(Mutant::DeathIgnored) {
            return;
        }
        for id in self.replica_ids() {
            let Some(replica) = self.replica(id) else { continue };

            let is_orphaned = match replica.role {
                Role::Voter { .. } => replica.promise.server == peer && replica.can_continue(),
                Role::Predecessor(successor, _) => successor == peer,
                Role::Claimant(_) | Role::Owner(_) => false,
            };
            if is_orphaned && self.has_mutant(Mutant::DroppedWithTheDead) {
                self.remove_replica(id);
            } else if is_orphaned {
                self.start_record_claim(id);
            }
        }
    }

    pub(super) fn start_record_claim(&mut self, id: JobId) {
        let setup = &self.server.setup;
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        // The former owner's witness or successor can be any of its peers.
        let mut unmonitored = self.server.indirect_peers.clone();
        for term in [replica.promise, replica.record.term] {
            let is_asked = setup.peers.contains(&term.server) || unmonitored.contains(&term.server);
            if term != Term::NONE && term.server != setup.id && !is_asked {
                unmonitored.push(term.server);
            }
        }
        // The last known owner may have appointed another, whose term the claim has to exceed too.
        let number = (replica.promise.number.max(FIRST_TERM) + APPOINTMENT_STEP + 1) | 1;
        replica.promise = Term { number, server: setup.id };
        replica.role = Role::Claimant(Box::new(Claim { unmonitored, ..Claim::default() }));
        self.send_claims(id, false);
    }

    /// Claims a fax again after a later term has superseded this server's.
    ///
    /// Two servers to which a client has submitted the same fax would outbid each other for ever. One
    /// therefore votes for the other, keeps its document as a copy, and claims once there is an owner.
    pub(super) fn renew_claim(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        let is_contested = replica.promise.number % 2 == 1
            && replica.promise.number > replica.record.term.number + CONTESTED_GAP;
        let has_caller = self.inbound(id).is_some_and(|inbound| inbound.page == PageState::Stored);
        if is_contested
            && !has_caller
            && self.server.jobs.get(id).is_none_or(Job::is_fresh_submission)
        {
            self.remove_job(id);
        } else {
            self.start_record_claim(id);
        }
    }

    pub(super) fn on_claim_timeout(&mut self, id: JobId) {
        if let Some(Replica { role: Role::Claimant(claim), .. }) = self.replica(id) {
            claim.has_timed_out = !claim.unmonitored.is_empty();
        }
        self.send_claims(id, true);
    }

    fn awaited_voters(&self, id: JobId) -> Peers {
        let asks_nobody = self.has_mutant(Mutant::ClaimNotMade);
        match self.server.replicas.get(id).map(|it| &it.role) {
            Some(Role::Claimant(claim)) if !asks_nobody => {
                let unmonitored = if claim.has_timed_out { &[] } else { &claim.unmonitored[..] };
                self.live_peers()
                    .chain(unmonitored.iter().copied())
                    .filter(|&peer| !claim.has_vote_of(peer))
                    .collect()
            }
            _ => Peers::new(),
        }
    }

    /// Sends the claim to the live peers that have not voted. The LAN may be losing messages
    /// although heartbeats arrive, so a repeated claim also goes over the PSTN.
    pub(super) fn send_claims(&mut self, id: JobId, by_phone: bool) {
        let Some(term) = self.replica(id).map(|it| it.promise) else { return };
        for peer in self.awaited_voters(id) {
            self.pstn_fallback_peer = by_phone.then_some(peer);
            let by_phone = by_phone || !self.has_lan_to(peer);
            self.send_record(peer, id, RecordMessage::Claim { term, by_phone });
        }
    }

    pub(super) fn count_promise(&mut self, peer: ServerId, id: JobId, vote: Vote) {
        let Some(replica) = self.replica(id).filter(|it| it.promise == vote.promise) else {
            return;
        };
        let Role::Claimant(claim) = &mut replica.role else { return };
        let mut member = Member::new(peer, 0);
        (member.voted, member.is_draining) = (Some(0), vote.is_draining);
        member.has_document = vote.custody == Custody::Holds;
        match claim.voters.binary_search_by_key(&peer, |it| it.id) {
            Ok(index) => claim.voters[index] = member,
            Err(index) => claim.voters.insert(index, member),
        }
        if member.has_document || vote.record.progress.phase.is_over() {
            replica.is_verified |= vote.is_verified;
        } else {
            claim.has_verified_witness |= vote.is_verified && !replica.is_verified;
        }
        claim.has_bypassed_witness |= vote.is_only_bypassed && !replica.is_verified;
    }

    /// Completes a claim once all live peers have voted. Every peer is then a member, because a
    /// dead one may have a copy of which no voter knows.
    pub(super) fn advance_claim(&mut self, id: JobId) {
        let is_claiming = matches!(self.replica(id), Some(Replica { role: Role::Claimant(_), .. }));
        if !is_claiming || !self.awaited_voters(id).is_empty() {
            return;
        }
        let resends = self.settings.delivery == Delivery::AtLeastOnce
            || self.has_mutant(Mutant::MirrorSendsAgain);
        let hides_call = self.has_mutant(Mutant::ClaimNotMade);
        let own_id = self.server.setup.id;
        let peers = &self.server.peers;
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        let Role::Claimant(claim) = std::mem::replace(&mut replica.role, Role::VOTER) else {
            return;
        };
        let asked = peers.iter().map(|peer| peer.id).chain(claim.unmonitored.iter().copied());
        let absent = asked.filter(|&peer| !claim.has_vote_of(peer));
        let absent: SmallVec<Member, 2> = absent.map(Member::inherited).collect();
        // That owner lacked only the votes that this claim has got.
        let unverified_owner = replica.unverified_owner.take();
        replica.is_verified |= !self.server.has_partial_peers
            && matches!(absent[..], [only] if Some(only.id) == unverified_owner);
        let may_be_outdated = self.server.replicas.get(id).is_some_and(|replica| {
            replica.record.term != Term::NONE && self.may_have_missed_commit(replica, &absent)
        });
        // An owner with a live peer needs a witness, so a bypass hides nothing if all of those have voted.
        let has_every_witness = !self.can_miss_commit(&absent) && !self.server.has_partial_peers;
        self.refuse_bypasses(&absent);
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        replica.is_verified |=
            claim.has_verified_witness || claim.has_bypassed_witness && has_every_witness;
        // A late vote may echo a first term that this server has withdrawn.
        let withdrawn =
            Record { term: Term { number: FIRST_TERM, server: own_id }, ..Record::NONE };
        let is_echo = replica.record == withdrawn && replica.has_waiting_sender;
        let is_known = replica.record.term != Term::NONE && !is_echo;
        replica.infer_acceptance();
        let progress = &mut replica.record.progress;
        progress.may_be_outdated |= may_be_outdated && progress.is_accepted;
        let was_dialling = progress.phase == Phase::Dialling && !hides_call;
        if was_dialling {
            *progress = progress.after_interrupted_call(resends);
        }
        progress.apply_doubt(resends);
        let members = claim.voters.into_iter().chain(absent).collect();
        replica.start_term(replica.promise.number + 1, own_id, members);
        if let Some(ownership) = replica.ownership_mut() {
            ownership.is_inherited = is_known;
        }
        if is_known {
            self.out.put(Output::TakenOver(id));
        }
        if was_dialling {
            self.out.put(Output::InDoubt(id));
        }
        self.load_progress(id);
    }

    /// Makes `successor`, which has the document, the owner.
    pub(in super::super) fn appoint(&mut self, id: JobId, successor: ServerId, is_takeover: bool) {
        self.stop_work(id);
        self.cancel_copy_search(id);

        let own_id = self.server.setup.id;
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        let Some(ownership) = replica.ownership() else { return };
        let needs_renewal = ownership.needs_renewal(&self.server.peers);
        let others = ownership.members.iter().filter(|it| it.id != successor);
        // This server comes last, so that the successor prefers another mirror.
        let members =
            others.map(|it| (it.id, it.has_document)).chain([(own_id, replica.has_document)]);
        let members = members.collect();
        replica.record.version += 1;
        let record = replica.record;
        let is_verified = replica.is_verified;
        let appointment = Appointment { record, members, is_verified, is_takeover, needs_renewal };
        replica.role = Role::Predecessor(successor, Box::new(appointment));
        self.send_appointment(id, false);
    }

    /// Passes on a fax that this server took for a line that has since failed. Peers with a queue
    /// make no offers, so it would otherwise wait behind all their faxes. Returns whether it did.
    pub(in super::super) fn hand_back(&mut self, id: JobId) -> bool {
        if self.outbound(id).is_none_or(|outbound| outbound.handed_over_by.is_none()) {
            return false;
        }
        let peers = &self.server.peers;
        let ownership = self.server.replicas.get(id).and_then(Replica::ownership);
        let Some(&mirror) = ownership.and_then(|ownership| ownership.live_mirror(peers)) else {
            return false;
        };
        let is_ready =
            mirror.voted.is_some() && !mirror.is_draining && peers::is_on_lan(peers, mirror.id);
        if is_ready {
            self.appoint(id, mirror.id, false);
        }
        is_ready
    }

    pub(super) fn send_appointment(&mut self, id: JobId, by_phone: bool) {
        if let Some(Replica { role: Role::Predecessor(successor, appointment), .. }) =
            self.replica(id)
        {
            let successor = *successor;
            let message = RecordMessage::Appoint((**appointment).clone());
            self.pstn_fallback_peer = by_phone.then_some(successor);
            self.send_record(successor, id, message);
        }
    }

    pub(super) fn on_appointment(&mut self, peer: ServerId, id: JobId, appointment: &Appointment) {
        let Appointment { record, is_verified, is_takeover, .. } = *appointment;
        let Some(replica) =
            self.replica(id).filter(|it| it.header.is_some() || it.promise > record.term)
        else {
            let release = Release {
                term: record.term,
                version: record.version,
                keeps_record: false,
                is_withdrawal: false,
            };
            return self.send_record(peer, id, RecordMessage::Released(release));
        };
        if record.term < replica.promise {
            return self.send_vote(peer, id);
        }
        replica.is_verified |= is_verified;
        self.learn(id, record.term, record);
        let own_id = self.server.setup.id;
        let Some(replica) = self.server.replicas.get_mut(id) else { return };
        let mut members = SmallVec::new();
        // A server that is not a peer stays a member too, so that the tombstones outlive its record.
        for &(member_id, has_document) in &appointment.members {
            let mut member = Member::inherited(member_id);
            member.has_document = has_document;
            members.push(member);
        }
        if matches!(replica.role, Role::Voter { .. }) {
            replica.infer_acceptance();
            replica.record.progress.apply_doubt(self.settings.delivery == Delivery::AtLeastOnce);
            replica.start_term(record.term.number + APPOINTMENT_STEP, own_id, members);
            if appointment.needs_renewal {
                self.require_renewal(id);
            }
            if is_takeover {
                self.out.put(Output::TakenOver(id));
            } else {
                self.use_offer_for_copy(peer, id);
            }
        }
    }

    /// Gives up any claim or ownership, and keeps the document as a copy.
    pub(super) fn step_down(&mut self, id: JobId) {
        // A job that has only just arrived waits for the claim that follows.
        if self.recorded_job(id).is_some_and(|job| job.accepted) {
            self.stop_work(id);
        }
        self.cancel_copy_search(id);
        self.close_intent(id);
        if let Some(replica) = self.replica(id) {
            replica.role = Role::VOTER;
        }
    }
}

impl Progress {
    /// Ends a fax that is in doubt, unless it may be sent again.
    const fn apply_doubt(&mut self, resends: bool) {
        if self.in_doubt && !resends && !self.phase.is_over() {
            self.phase = Phase::Ended(CallResult::Unknown);
        }
    }

    /// Returns the progress after a call whose result is unknown.
    pub(super) const fn after_interrupted_call(self, resends: bool) -> Self {
        let phase = if resends { Phase::Queued } else { Phase::Ended(CallResult::Unknown) };
        Self { phase, calls: self.calls + 1, in_doubt: true, ..self }
    }
}
