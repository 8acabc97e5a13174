//! Handles the messages about a fax's record, and the second copies that peers send.

use super::Role;
use super::record::{Custody, Errand, Phase, Progress, Record, RecordMessage, Release, Vote};
use super::takeover::FIRST_TERM;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::hardened::job::{HandoverLink, Job, ReceptionState};
use crate::protocol::hardened::{Mutant, StepContext};
use crate::protocol::interface::{
    DiagnosisReason, DiagnosisResult, Outbox, Output, RequestTopic, Timer,
};
use crate::protocol::message::{Message, Term};
use crate::protocol::parts::{Part, Parts};

impl<O: Outbox> StepContext<'_, O> {
    pub(in super::super) fn on_record_message(
        &mut self,
        peer: ServerId,
        id: JobId,
        message: RecordMessage,
    ) {
        if let Some(sender) = self.peer(peer) {
            sender.is_overdue = false;
        } else if !self.server.has_partial_peers {
            return;
        }
        if let RecordMessage::Update { by_phone: true, .. }
        | RecordMessage::Claim { by_phone: true, .. }
        | RecordMessage::Release { by_phone: true, .. } = message
        {
            self.pstn_fallback_peer = Some(peer);
        }
        if let RecordMessage::Update { .. } | RecordMessage::Release { .. } = message
            && let Some(replica) = self.replica(id)
        {
            replica.has_unreported_loss = false;
        }
        if let Some(replica) = self.replica(id) {
            replica.awaits_leader &= replica.promise.server != peer;
        }
        match message {
            RecordMessage::Update { record, errand, is_verified, .. } => {
                self.on_update(peer, id, record, errand, is_verified);
            }
            RecordMessage::Claim { term, .. } => self.on_record_claim(peer, id, term),
            RecordMessage::Vote(vote) => self.on_vote(peer, id, vote),
            RecordMessage::LineFreed => self.trigger_next_inquiry(),
            RecordMessage::Poll(vote) => self.on_poll(peer, id, vote),
            RecordMessage::Appoint(appointment) => self.on_appointment(peer, id, &appointment),
            RecordMessage::Release { .. } if self.has_mutant(Mutant::VoidIgnored) => {}
            RecordMessage::Release { release, .. } => self.on_release(peer, id, release),
            RecordMessage::Released(release) => self.on_released(peer, id, release),
        }
    }

    fn on_update(
        &mut self,
        peer: ServerId,
        id: JobId,
        record: Record,
        errand: Errand,
        is_verified: bool,
    ) {
        let accepts_older_term = self.has_mutant(Mutant::OlderTermAccepted);
        let replica = self.replica_or_new(id);
        if record.term < replica.promise {
            self.note_final_phase(id, record.progress.phase);
            let vote = self.own_vote(id);
            let vote = vote.map(|it| if accepts_older_term { it.for_record(record) } else { it });
            return vote
                .into_iter()
                .for_each(|it| self.send_record(peer, id, RecordMessage::Vote(it)));
        }
        replica.has_queried_withdrawal = false;
        replica.is_verified |= is_verified;
        replica.unverified_owner = (!replica.is_verified).then_some(peer);
        self.learn(id, record.term, record);
        let Some(replica) = self.replica(id) else { return };
        match (errand, &mut replica.role) {
            (Errand::Store(size), Role::Voter { .. }) if !replica.has_document => {
                replica.requested_space = size;
                return self.consider_copy(peer, id);
            }
            (Errand::StoreOverdue, Role::Voter { .. }) if !replica.has_document => {
                if !self.is_receiving_copy(peer, id) && self.make_space_for_copy() {
                    return self.send_vote_with(peer, id, Custody::Receiving);
                }
                return self.consider_copy(peer, id);
            }
            (Errand::Keep, Role::Voter { may_stop }) => *may_stop = true,
            _ => {}
        }
        self.send_vote(peer, id);
    }

    /// Promises `term` to a claimant. An owner that is in a call answers once the call has ended,
    /// so that the claimant need not doubt it.
    fn on_record_claim(&mut self, peer: ServerId, id: JobId, term: Term) {
        if term > self.replica_or_new(id).promise {
            if self.is_in_call(id) {
                return;
            }
            self.learn(id, term, Record::NONE);
        }
        self.send_vote(peer, id);
    }

    /// Merges what a peer knows: the latest term that it has seen, and its record.
    pub(super) fn learn(&mut self, id: JobId, term: Term, record: Record) {
        let own_id = self.server.setup.id;
        let is_superseded = self.replica(id).is_some_and(|it| term > it.promise);
        if is_superseded {
            self.step_down(id);
        }
        let Some(replica) = self.replica(id) else { return };
        // A fax machine that calls again starts a second first term at another server. The server
        // of either may withdraw its term, so a holder of the document settles it by a claim.
        let is_rival =
            [term.number, replica.promise.number] == [FIRST_TERM; 2] && replica.has_document;
        replica.promise = replica.promise.max(term);
        replica.awaits_leader &= !is_superseded;
        let own_phase = replica.phase();
        let is_uninformed_term = record.term == replica.promise
            && record.term > replica.record.term
            && replica.record.outranks(&record);
        let own = replica.record;
        let had_own_intent = own_phase == Phase::Dialling && own.term.server == own_id;
        let in_doubt = own.progress.in_doubt
            || record.progress.in_doubt
            || had_own_intent && record.progress.may_be_outdated;
        if record.outranks(&replica.record) && replica.ownership().is_none() {
            replica.record = record;
        }
        self.keep_attempts(id, own.progress);
        self.keep_attempts(id, record.progress);
        self.note_final_phase(id, own_phase);
        self.note_final_phase(id, record.progress.phase);
        if in_doubt {
            self.note_doubt(id);
        }
        if is_uninformed_term {
            return self.start_record_claim(id);
        }
        if !is_superseded {
            return;
        }
        if self.replica(id).is_some_and(|it| it.has_waiting_sender || is_rival && it.has_document) {
            self.renew_claim(id);
        } else if self.is_dead(term.server) {
            // The verdict may be older than the term, so only a new probe may start a takeover.
            let span = self.settings.silence_timeout();
            self.out.put(Output::Arm { timer: Timer::Silence(term.server), span });
        }
    }

    /// Raises the count of attempts to that of `other`. Two terms may have dialled unknown to each other.
    fn keep_attempts(&mut self, id: JobId, other: Progress) {
        let Some(replica) = self.replica(id).filter(|replica| !replica.phase().is_over()) else {
            return;
        };
        if replica.record.progress.calls >= other.calls {
            return;
        }
        let progress =
            Progress { calls: other.calls, failures: other.failures, ..replica.record.progress };
        replica.write(progress);
        replica.record.progress = progress;
        if let Some(outbound) = self.outbound(id) {
            (outbound.calls, outbound.failures) = (other.calls, other.failures);
        }
    }

    fn on_vote(&mut self, peer: ServerId, id: JobId, vote: Vote) {
        if vote.vouches_for_peers && self.peer(peer).is_some() {
            let others = self.server.peers.iter_mut().filter(|it| it.id != peer);
            others.for_each(|it| it.has_yet_to_vouch = false);
        }
        let Some(promise) = self.replica(id).map(|it| it.promise) else { return };
        // An owner in a call yields to a later owner, but lets a claimant wait.
        if vote.promise > promise && vote.record.term <= promise && self.is_in_call(id) {
            return;
        }
        self.learn(id, vote.promise, vote.record);
        let Some(replica) = self.replica(id) else { return };
        match replica.role {
            Role::Claimant(_) => self.count_promise(peer, id, vote),
            Role::Owner(_) => self.count_vote(peer, id, vote),
            // The new leader may not know of this server.
            Role::Voter { .. } if vote.promise > promise => self.poll_leader(id),
            Role::Voter { .. } | Role::Predecessor(..) => {}
        }
    }

    /// Handles a voter's check that it is still needed. The owner answers only if it is not, if the
    /// voter lacks something, or if the voter may not get its heartbeats.
    fn on_poll(&mut self, peer: ServerId, id: JobId, vote: Vote) {
        // The peer's drain waits for the reply.
        if vote.is_draining && self.peer(peer).is_some_and(|sender| sender.is_cut_off()) {
            self.pstn_fallback_peer = Some(peer);
        }
        let Some(replica) = self.replica(id) else {
            let version = vote.record.version;
            let release =
                Release { term: vote.promise, version, keeps_record: false, is_withdrawal: true };
            // A caller is bringing the fax again, and a late release would delete its new copy.
            // The pages of a dropped call do not delay the confirmation of a withdrawal.
            let is_withdrawn = vote.custody == Custody::Holds
                && vote.promise.number == FIRST_TERM
                && self.inbound(id).is_some_and(|fax| fax.reception == ReceptionState::Dropped);
            let is_arriving = self.job(id).is_some() && !is_withdrawn;
            if !is_arriving && !self.has_mutant(Mutant::AskerDoesNotAnswer) {
                self.send_record(peer, id, RecordMessage::release(release));
            }
            return;
        };
        let knows_more = replica.promise > vote.promise || replica.record.outranks(&vote.record);
        if matches!(replica.role, Role::Voter { .. }) && knows_more {
            return self.send_vote(peer, id);
        }
        self.on_vote(peer, id, vote);
        self.note_poll(peer, id, vote);
        // A leader that cannot go on stays silent, so that the voter takes over.
        let can_lead = !self.server.is_bystander(id)
            && self.server.replicas.get(id).is_some_and(super::Replica::can_continue);
        if self.server.has_partial_peers && can_lead {
            self.send_vote(peer, id);
        }
    }

    fn on_release(&mut self, peer: ServerId, id: JobId, release: Release) {
        let ignores_version = self.has_mutant(Mutant::VoidOfAnyRound);
        if let Some(replica) = self.replica(id) {
            let is_stale = replica.promise > release.term
                || (replica.record.term, replica.record.version) > (release.term, release.version);
            // The fax has been brought again since that term was withdrawn and forgotten.
            let is_unknown_term =
                release.is_withdrawal && release.term > replica.promise && replica.has_document;
            if (is_stale || is_unknown_term) && !ignores_version {
                return self.send_vote(peer, id);
            }
            // A fax that is brought again gets the same first term, so the withdrawal may be older
            // than this copy. An owner that has no record repeats it in reply to a poll.
            let may_be_late = release.is_withdrawal
                && release.term.number == FIRST_TERM
                && replica.promise == release.term
                && replica.has_document
                && matches!(replica.role, Role::Voter { .. });
            if may_be_late && !std::mem::replace(&mut replica.has_queried_withdrawal, true) {
                return self.poll_leader(id);
            }
            // The claimant has given up without ever hearing of this server's copy.
            let is_void_claim = release.term.number % 2 == 1 && release.term.server == peer;
            if is_void_claim && replica.has_document && !replica.phase().is_final() {
                return self.start_record_claim(id);
            }
            self.learn(id, release.term, Record::NONE);
            let has_yielded = self.replica(id).is_some_and(|replica| {
                replica.has_waiting_sender && matches!(replica.role, Role::Voter { .. })
            });
            if has_yielded {
                self.start_record_claim(id);
            }
            match self.replica(id).map(|it| &it.role) {
                Some(Role::Claimant(_)) => return self.send_vote(peer, id),
                _ if release.keeps_record => self.delete_copy(id),
                _ => {
                    self.step_down(id);
                    self.remove_replica(id);
                }
            }
        }
        self.send_record(peer, id, RecordMessage::Released(release));
    }

    /// Returns this server's vote.
    fn own_vote(&self, id: JobId) -> Option<Vote> {
        let replica = self.server.replicas.get(id)?;
        let is_for_claim = replica.promise.number % 2 == 1;
        let is_bypassed = is_for_claim && self.may_be_bypassed(replica);
        Some(Vote {
            promise: replica.promise,
            record: replica.record,
            custody: if replica.has_document { Custody::Holds } else { Custody::Lacks },
            is_verified: replica.is_verified && !is_bypassed,
            is_only_bypassed: replica.is_verified && is_bypassed,
            is_draining: self.server.draining,
            vouches_for_peers: self.server.peers.iter().all(|it| !it.has_yet_to_vouch),
        })
    }

    pub(super) fn send_vote(&mut self, peer: ServerId, id: JobId) {
        self.send_vote_with(peer, id, Custody::Lacks);
    }

    /// Sends a vote, with `custody` as the reason if this server lacks the document.
    fn send_vote_with(&mut self, peer: ServerId, id: JobId, custody: Custody) {
        let Some(mut vote) = self.own_vote(id) else { return };
        if vote.custody == Custody::Lacks {
            vote.custody = custody;
        }
        self.send_record(peer, id, RecordMessage::Vote(vote));
    }

    pub(super) fn poll_leader(&mut self, id: JobId) {
        let Some(vote) = self.own_vote(id) else { return };
        let leader = vote.promise.server;
        if leader == self.server.setup.id {
            // A peer has reminded this server of a term that it had withdrawn. The sender may have
            // brought the fax again since, under a lower term.
            if vote.custody == Custody::Holds && vote.record.progress.phase != Phase::Closed {
                self.start_record_claim(id);
            } else {
                self.remove_replica(id);
            }
        } else if !self.is_dead(leader) {
            self.send_record(leader, id, RecordMessage::Poll(vote));
        }
    }

    /// Answers the owner's question whether this server could store a copy.
    fn consider_copy(&mut self, owner: ServerId, id: JobId) {
        if self.inbound(id).is_some_and(|it| it.reception == ReceptionState::Dropped) {
            // The owner has the whole fax, so the pages of a dropped call are of no use.
            self.discard_job(id);
        }
        if self.is_receiving_copy(owner, id) {
            self.send_vote_with(owner, id, Custody::Receiving);
        } else if self.server.draining || self.job(id).is_some() {
            self.send_vote_with(owner, id, Custody::Unavailable);
        } else {
            // Round 0 tells this diagnosis from those for a peer's request for help.
            let about = RequestTopic::Trouble(Part::Disk);
            let subject = DiagnosisReason::Peer { asker: owner, about, job: id, round: 0 };
            self.out.put(Output::Diagnose { parts: Parts::of(&[Part::Disk]), subject });
        }
    }

    /// Tells the owner the result of the diagnosis that [`Self::consider_copy`] started.
    pub(in super::super) fn on_disk_diagnosed(
        &mut self,
        owner: ServerId,
        id: JobId,
        diagnosis: DiagnosisResult,
    ) {
        let size = self.replica(id).map(|it| std::mem::take(&mut it.requested_space));
        let server = &*self.server;
        let is_in_use = || {
            !server.reservations.is_empty()
                || server.jobs.iter().any(Job::has_document)
                || server.replicas.iter().any(|it| it.has_document)
        };
        // A disk that holds nothing and has no space has failed.
        let custody = match diagnosis.fits {
            true if size > Some(diagnosis.free.memory) => Custody::Full,
            true => Custody::Ready,
            false if is_in_use() => Custody::Full,
            false => Custody::Unavailable,
        };
        self.send_vote_with(owner, id, custody);
    }

    /// Keeps a peer's document if that peer is still the owner. Returns whether it was kept.
    pub(in super::super) fn store_copy(&mut self, id: JobId, document: Message) -> bool {
        let Some(term) = document.header().map(|it| it.term) else { return false };
        let has_job = self.job(id).is_some();
        let is_wanted = |it: &super::Replica| it.promise <= term && !it.phase().is_final();
        let is_kept =
            !has_job && self.server.is_bystander(id) && is_wanted(self.replica_or_new(id));
        if is_kept {
            let replica = self.replica_or_new(id);
            (replica.promise, replica.has_document) = (term, true);
            replica.set_header(document);
        } else if !has_job && !self.server.stores_copy(id) {
            self.out.put(Output::Discard(id));
        }
        is_kept
    }

    /// Handles a second copy, and tells its sender whether it is stored.
    pub(in super::super) fn on_copy_received(
        &mut self,
        id: JobId,
        link: HandoverLink,
        document: Message,
    ) {
        self.end_incoming_transfer(link.peer, id, link.round);
        if self.is_replicating() {
            self.store_copy(id, document);
            self.send_vote(link.peer, id);
        } else {
            self.refuse_document(id, link);
        }
    }
}

impl Vote {
    const fn for_record(self, record: Record) -> Self {
        Self { promise: record.term, record, ..self }
    }
}

impl super::Replica {
    /// Keeps the metadata of `document`, without the details of its transfer.
    pub(super) const fn set_header(&mut self, mut document: Message) {
        if let Message::Image { header, .. } | Message::CodedData { header, .. } = &mut document {
            let client_header = crate::protocol::Header::of_client(header.client);
            *header = crate::protocol::Header { handling: header.handling, ..client_header };
        }
        self.header = Some(document);
    }
}
