//! The owner's work on a fax, from its arrival to its tombstone. The [`Job`] does the work, and
//! this module keeps it in step with the record.

use super::super::peers;
use super::SendTimeCheck;
use super::members::{Member, Ownership};
use super::record::{Phase, Progress, Record, RecordMessage, Release};
use super::takeover::FIRST_TERM;
use super::{Replica, Role};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::hardened::job::{
    Job, PageState, ReceptionState, RetrievalState, SendPhase, Task,
};
use crate::protocol::hardened::{Mutant, StepContext};
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{CallResult, HandoverPurpose, Message, Term};
use crate::protocol::options::Delivery;

impl Replica {
    /// Returns whether this server has handed the fax back to its sender, who may bring it again.
    fn is_returned(&self) -> bool {
        !self.has_document
            && !self.record.progress.is_accepted
            && !self.phase().is_over()
            && self.ownership().is_some_and(|it| !it.is_inherited)
    }
}

/// The arrival of a document from a client or a calling fax machine.
impl<O: Outbox> StepContext<'_, O> {
    pub(in super::super) fn replicate_submission(
        &mut self,
        id: JobId,
        document: Message,
        is_repeat: bool,
    ) {
        if self.job(id).is_none() && !self.server.stores_copy(id) {
            let Some(mut job) = Job::from_message(document, SendPhase::AwaitingAcceptance) else {
                return;
            };
            (job.is_owner, job.accepted) = (true, false);
            self.server.jobs.insert(job);
            self.arm_expiry_timer(id);
        }
        self.replicate(id, document, is_repeat);
    }

    /// Starts the replication of a document whose sender waits for the acceptance. If another
    /// server may have had it from that sender, this takes a claim.
    pub(in super::super) fn replicate(&mut self, id: JobId, document: Message, is_repeat: bool) {
        let server = self.server.setup.id;
        let is_known = is_repeat || self.replica(id).is_some();
        let replica = self.replica_or_new(id);
        (replica.has_document, replica.has_waiting_sender) = (true, true);
        replica.set_header(document);
        match replica.role {
            Role::Owner(_) | Role::Claimant(_) => self.load_progress(id),
            _ if is_known => self.start_record_claim(id),
            _ => {
                replica.promise = Term { number: FIRST_TERM, server };
                replica.record = Record { term: replica.promise, ..Record::NONE };
                (replica.role, replica.is_verified) = (Role::Owner(Box::default()), true);
            }
        }
        self.set_copy_deadline(id);
    }

    /// Accepts the fax once it has its copies or needs none.
    ///
    /// Two servers can each fill their disk with submissions, and then have no space for each
    /// other's copies. A random refusal breaks that deadlock, and the client submits again.
    fn answer_sender_of_fax(&mut self, id: JobId) {
        let Some(replica) = self.server.replicas.get(id).filter(|it| it.has_waiting_sender) else {
            return;
        };
        let Some(ownership) = replica.ownership() else { return };
        let has_copy =
            ownership.live_mirror(&self.server.peers).is_some_and(|it| it.voted.is_some());
        if has_copy
            || replica.phase().is_over()
            || self.can_accept_one_copy(replica, ownership)
            || self.has_mutant(Mutant::AcceptedBeforeMirrored)
        {
            self.accept_replicated(id);
        } else if self.has_new_setback && self.may_refuse(replica) && self.out.choose(2) == 0 {
            self.refuse_submission(id);
        }
    }

    /// Returns whether `replica` is a submission for whose copy no peer had the space.
    fn may_refuse(&self, replica: &Replica) -> bool {
        let Some(ownership) = replica.ownership() else { return false };
        replica.has_waiting_sender
            && self.server.jobs.get(replica.id).is_some_and(Job::is_fresh_submission)
            && self.relay_link(replica.id).is_none()
            && !(ownership.is_inherited && replica.record.progress.is_accepted)
            && self.has_found_no_space(ownership)
    }

    fn refuse_submission(&mut self, id: JobId) {
        self.on_sender_gone(id);
        self.out.put(Output::Refuse(id));
    }

    /// Refuses a stuck submission while a peer's copy is queued, and returns whether there was one.
    /// The space that a random refusal frees mostly goes straight back to the same client.
    pub(super) fn make_space_for_copy(&mut self) -> bool {
        let stuck = self.server.replicas.iter().find(|replica| self.may_refuse(replica));
        let Some(id) = stuck.map(|replica| replica.id) else { return false };
        self.refuse_submission(id);
        self.reconcile(id);
        true
    }

    fn accept_replicated(&mut self, id: JobId) {
        self.clear_copy_deadline(id);
        let Some(replica) = self.replica(id) else { return };
        (replica.has_waiting_sender, replica.record.progress.is_accepted) = (false, true);
        let can_start = !replica.phase().is_over() && !replica.needs_verification();
        match self.job(id).filter(|job| !job.accepted).map(|job| &job.task) {
            Some(Task::Receive(inbound)) if can_start || inbound.page == PageState::Stored => {
                self.accept(id);
            }
            Some(Task::Send(_)) if can_start => self.accept(id),
            Some(_) => {
                self.remove_job(id);
                self.send_acceptance(id);
            }
            None => self.send_acceptance(id),
        }
        // The sender has brought a fax that is already over.
        if self.job(id).is_none() && self.replica(id).is_some_and(|it| it.phase().is_final()) {
            self.delete_copy(id);
        }
    }

    /// Stops waiting to accept the fax, because its sender has gone and will bring it again. The
    /// record stays for that. The pages of a dropped call stay with their job.
    pub(in super::super) fn on_sender_gone(&mut self, id: JobId) {
        if !self.replica(id).is_some_and(|it| std::mem::take(&mut it.has_waiting_sender)) {
            return;
        }
        self.refuse_relay(id);
        self.clear_copy_deadline(id);
        let Some(job) = self.job(id).filter(|job| !job.accepted) else { return };
        if job.is_awaiting_acceptance() {
            self.discard_job(id);
        }
        if let Some(replica) = self.replica(id) {
            replica.has_document = false;
        }
        // The next attempt should start with another peer.
        let candidate = self.ownership(id).and_then(|it| it.search.transfer()).map(|it| it.peer);
        if let Some(peer) = candidate.and_then(|it| self.peer(it)) {
            peer.is_slow = true;
        }
        self.cancel_copy_search(id);
    }

    /// Forgets a fax that no sender has brought again, or of which no copy is left.
    fn withdraw(&mut self, id: JobId) {
        let Some(Replica { record, role: Role::Owner(ownership), .. }) = self.replica(id) else {
            return;
        };
        let release = Release {
            term: record.term,
            version: record.version,
            keeps_record: false,
            is_withdrawal: true,
        };
        for Member { id: peer, voted, .. } in std::mem::take(&mut ownership.members) {
            // A member that has not voted may have accepted the fax. Otherwise it will poll.
            if !self.is_dead(peer) && (voted.is_some() || release.term.number == FIRST_TERM) {
                self.send_record(peer, id, RecordMessage::release(release));
            }
        }
        self.close_intent(id);
        self.remove_replica(id);
    }
}

/// The link between the job and the record.
impl<O: Outbox> StepContext<'_, O> {
    /// Takes the owner's steps for fax `id`, if this server is its owner.
    pub(super) fn advance_ownership(&mut self, id: JobId) {
        if self.ownership(id).is_none() {
            return;
        }
        self.record_progress(id);
        self.verify(id);
        self.place_copy(id);
        self.answer_sender_of_fax(id);
        // Only an accepted fax can turn out to be unverifiable.
        self.verify(id);
        self.assign_work(id);
        self.advance_intent(id);
        self.record_progress(id);
        self.review_intent(id);
        self.report_committed_result(id);
        self.update_members(id, self.repeated_record == Some(id));
        let Some(replica) = self.replica(id) else { return };
        if replica.phase() == Phase::Closed
            && replica.ownership().is_some_and(|it| it.members.is_empty())
        {
            self.close_intent(id);
            self.remove_replica(id);
        }
    }

    /// Writes the state of an accepted outbound job to the record.
    pub(super) fn record_progress(&mut self, id: JobId) {
        let job = self.server.jobs.get(id).filter(|job| job.accepted);
        let Some(outbound) = job.and_then(Job::outbound_state) else { return };
        let phase = match outbound.pending_retry {
            _ if outbound.has_intent => Phase::Dialling,
            Some(result) => Phase::Retrying(result),
            None => Phase::Queued,
        };
        let calls = outbound.calls;
        let failures = outbound.failures;
        let in_doubt = outbound.in_doubt;
        if let Some(replica) = self.replica(id).filter(|it| !it.phase().is_over()) {
            replica.write(Progress {
                phase,
                calls,
                failures,
                in_doubt,
                is_accepted: true,
                ..replica.record.progress
            });
        }
    }

    /// Copies the record to the job.
    pub(in super::super) fn load_progress(&mut self, id: JobId) {
        let Some(Record { term, progress, .. }) = self.replica(id).map(|it| it.record) else {
            return;
        };
        let Some(job) = self.job(id) else { return };
        job.term = term;
        let is_new = !job.accepted;
        if let Some(outbound) = job.as_outbound()
            && is_new
        {
            (outbound.calls, outbound.failures) = (progress.calls, progress.failures);
            outbound.in_doubt = progress.in_doubt;
        }
    }

    /// Keeps the job's metadata, which changes as the document is encoded or becomes due.
    pub(super) fn save_header(&mut self, id: JobId) {
        let document =
            self.recorded_job(id).map(|job| job.document_message(0, HandoverPurpose::Help, false));
        if let (Some(document), Some(replica)) = (document, self.replica(id)) {
            replica.set_header(document);
        }
    }

    /// Removes the job, and leaves its document and its progress with the replica. A call in
    /// progress is dropped, and stays in the record as an intent without a result.
    pub(super) fn stop_work(&mut self, id: JobId) {
        if self.recorded_job(id).is_none() {
            return;
        }
        if let Some(outbound) = self.outbound(id) {
            outbound.has_intent &= outbound.phase == SendPhase::InCall;
        }
        self.record_progress(id);
        self.save_header(id);
        self.cancel_call(id);
        self.withdraw_handover(id);
        self.remove_job(id);
    }

    /// Ends the fax in `phase`, which is `Ended` or `Closed`.
    fn end_in_phase(&mut self, id: JobId, phase: Phase) {
        self.stop_work(id);
        let Some(replica) = self.replica(id) else { return };
        replica.write(Progress { phase, is_accepted: true, ..replica.record.progress });
        if phase.is_final() {
            self.delete_copy(id);
        }
    }

    /// Ends an outbound fax. A failure says nothing about an earlier call that is in doubt.
    pub(in super::super) fn end_replicated(&mut self, id: JobId, result: CallResult) {
        if let Some(peer) = self.outbound(id).and_then(|outbound| outbound.handed_over_by)
            && !self.settings.is_timeless()
            && self.has_lan_to(peer)
        {
            self.send_record(peer, id, RecordMessage::LineFreed);
        }
        self.record_progress(id);
        let in_doubt = self.replica(id).is_some_and(|it| it.record.progress.in_doubt);
        let result =
            if in_doubt && result != CallResult::Sent { CallResult::Unknown } else { result };
        self.end_in_phase(id, Phase::Ended(result));
    }

    /// Closes a fax whose client has the image, or that has expired before that.
    pub(in super::super) fn close_replicated(&mut self, id: JobId) {
        if self.replica(id).is_none() {
            // A caller had brought the fax again while its closed record was being removed.
            return self.discard_job(id);
        }
        self.note_final_phase(id, Phase::Closed);
    }

    /// Closes an ended fax, because its client has confirmed the result.
    pub(in super::super) fn on_result_confirmed(&mut self, id: JobId) {
        if self.replica(id).is_some_and(|it| matches!(it.phase(), Phase::Ended(_))) {
            self.note_final_phase(id, Phase::Closed);
        }
    }

    /// Adopts `phase` if it is a fact in any term, and new to this server.
    pub(super) fn note_final_phase(&mut self, id: JobId, phase: Phase) {
        if !phase.is_final() {
            return;
        }
        let Some(replica) = self.replica(id) else { return };
        let phase = if replica.phase() == Phase::Closed { Phase::Closed } else { phase };
        if replica.has_waiting_sender {
            self.accept_replicated(id);
        }
        self.end_in_phase(id, phase);
        if let Some(replica) = self.replica(id) {
            replica.record.progress.phase = phase;
        }
    }

    /// Resumes an owner's fax after a restart. An outbound job is rebuilt from the record.
    pub(super) fn recover_ownership(&mut self, id: JobId) {
        self.on_sender_gone(id);
        self.cancel_copy_search(id);
        let was_in_call = self.is_in_call(id) && !self.has_mutant(Mutant::CallForgotten);
        if let Some(outbound) = self.outbound(id) {
            // The restart has ended the dial, and any timer.
            (outbound.phase, outbound.has_intent) = (SendPhase::Diagnosing, false);
            self.stop_work(id);
        }
        let resends =
            self.settings.delivery == Delivery::AtLeastOnce || self.has_mutant(Mutant::SentAgain);
        let Some(replica) = self.replica(id) else { return };
        if was_in_call {
            replica.write(replica.record.progress.after_interrupted_call(resends));
        }
        if let Some(ownership) = replica.ownership_mut() {
            ownership.repeat_requests();
            ownership.members.iter_mut().for_each(|it| it.voted = None);
        }
        if was_in_call {
            self.out.put(Output::InDoubt(id));
        }
    }

    /// Makes every peer a member, because the client may have taken the fax to any of them.
    pub(in super::super) fn enlist_all_peers(&mut self, id: JobId) {
        for peer in self.server.setup.peers.clone() {
            self.enlist_receiver(id, peer);
        }
    }

    /// Makes `peer` a member that may have the document.
    pub(in super::super) fn enlist_receiver(&mut self, id: JobId, peer: ServerId) {
        if let Some(Replica { record, role: Role::Owner(ownership), .. }) = self.replica(id) {
            ownership.enlist(peer, record.version);
            if let Some(member) = ownership.member(peer) {
                member.may_have_document = true;
            }
        }
    }

    /// Starts the job here, or passes the fax to a holder if this server is draining or has lost
    /// the document.
    fn assign_work(&mut self, id: JobId) {
        let Some(replica) = self.server.replicas.get(id) else { return };
        let Some(ownership) = replica.ownership() else { return };
        if replica.phase().is_over() || replica.is_returned() {
            return;
        }
        let successor = ownership.live_mirror(&self.server.peers).filter(|it| it.voted.is_some());
        let job = self.server.jobs.get(id);
        let is_at_rest = !replica.has_waiting_sender && job.is_none_or(Job::is_interruptible);
        let leaves =
            self.server.draining && successor.is_some_and(|it| !it.is_draining) && is_at_rest;
        let can_start = job.is_none() && !replica.needs_verification();
        let successor = successor.map(|it| it.id);
        let is_outbound = replica.is_outbound();
        let may_exist = ownership.members.iter().any(|it| it.has_document || it.is_uncertain());
        let is_reportable = is_outbound && replica.record.progress.is_accepted;
        let has_document = replica.has_document;
        let needs_verification = replica.needs_verification();
        if !has_document && self.is_in_call(id) {
            // The end of the call tells whether the fax got through.
            self.out.put(Output::HangUp(id));
        } else if let Some(successor) = successor
            && (leaves || !has_document)
        {
            self.appoint(id, successor, true);
        } else if has_document {
            if can_start {
                self.start_work(id);
            }
        } else if may_exist || needs_verification && is_reportable {
            self.stop_work(id);
        } else if is_reportable {
            self.end_replicated(id, CallResult::DiskFailed);
        } else {
            self.stop_work(id);
            self.withdraw(id);
        }
    }

    /// Builds the job from the replica.
    fn start_work(&mut self, id: JobId) {
        let Some(replica) = self.replica(id) else { return };
        replica.record.progress.is_accepted = true;
        let header = replica.header;
        let phase = replica.phase();
        let Some(mut job) = header.and_then(|it| Job::from_message(it, SendPhase::Diagnosing))
        else {
            return;
        };
        (job.is_owner, job.accepted) = (true, false);
        self.server.jobs.insert(job);
        self.load_progress(id);
        self.arm_expiry_timer(id);
        let former_owner = self.used_reservation(id).map(|link| link.peer);
        let has_reservation = former_owner.is_some();
        let has_queue_slot = has_reservation && self.is_shortest_queue_enabled();
        let Some(job) = self.job(id) else { return };
        job.accepted = true;
        // The expiry time may have passed, so look at the clock before any call.
        job.options.deferred |= job.options.expires && !has_reservation;
        let is_due = !job.options.deferred;
        match (&mut job.task, phase) {
            (Task::Receive(inbound), _) => {
                (inbound.reception, inbound.retrieval) =
                    (ReceptionState::Complete, RetrievalState::Unconfirmed);
                self.release_used_reservation(id);
                self.notify_or_deliver(id);
            }
            (Task::Send(outbound), Phase::Retrying(result)) => {
                (outbound.phase, outbound.pending_retry) = (SendPhase::AwaitingDial, Some(result));
                self.release_used_reservation(id);
                // Like the send time, the time of the retry is a wall-clock time of the fax.
                self.out.put(Output::Await(Timer::Redial(id)));
            }
            // The parts were diagnosed and reserved for the offer.
            (Task::Send(outbound), _) if has_reservation && is_due => {
                outbound.has_queue_slot = has_queue_slot;
                outbound.handed_over_by = former_owner;
                self.send_locally(id);
            }
            (Task::Send(_), _) => {
                self.release_used_reservation(id);
                self.start_sending(id);
            }
        }
    }

    fn report_committed_result(&mut self, id: JobId) {
        let is_committed = self.is_committed(id);
        let Some(replica) = self.replica(id).filter(|it| is_committed && !it.needs_verification())
        else {
            return;
        };
        let (Phase::Ended(result), Some(header)) =
            (replica.phase(), replica.header.and_then(|it| it.header()))
        else {
            return;
        };
        if replica.ownership_mut().is_some_and(|it| !std::mem::replace(&mut it.has_reported, true))
        {
            self.out.put(Output::notify_result(header.client, id, result));
        }
    }

    /// Returns the time after which the owner repeats or gives up what it waits for.
    pub(super) fn owner_timeout(&self, replica: &Replica, ownership: &Ownership) -> Option<Span> {
        let settings = self.settings;
        let is_active = ownership.awaits_reply(&self.server.peers)
            || ownership.search.candidate().is_some()
            || ownership.has_reported
            || self.has_unused_intent(replica.id)
            || replica.send_time_check == SendTimeCheck::Running;
        let lacks_mirror =
            ownership.live_mirror(&self.server.peers).is_none_or(|it| it.is_draining);
        let is_asked_rarely = |member: &Member| {
            !self.has_lan_to(member.id) || peers::find(&self.server.peers, member.id).is_none()
        };
        // Without the record of a returned fax, its resubmission would be in doubt, because two
        // dead peers could have sent it, or one that has yet to vouch.
        let dead_peers = || self.server.peers.iter().filter(|it| it.is_dead());
        let awaits_resubmission = replica.is_returned()
            && (dead_peers().count() > 1 || dead_peers().any(|it| it.has_yet_to_vouch))
            && ownership.mirror(&self.server.peers).is_none();
        // A slow copy would never finish if each resubmission started with the first time limit.
        let keeps_time_limit = replica.is_returned() && ownership.search.has_raised_time_limit();
        if is_active {
            Some(settings.confirm_after)
        } else if awaits_resubmission || keeps_time_limit {
            Some(settings.give_up_after)
        } else if self.is_unverifiable(replica, ownership) {
            Some(self.verification_timeout(ownership))
        } else if ownership.search.has_setbacks() && replica.has_waiting_sender {
            Some(settings.ask_again_after)
        } else if ownership.search.has_setbacks() && lacks_mirror {
            Some(self.stretched(settings.ask_again_after))
        } else if ownership.search.has_setbacks()
            || self.server.jobs.get(replica.id).is_none_or(|job| !job.accepted)
            || ownership.members.iter().any(is_asked_rarely)
        {
            Some(self.stretched(settings.check_after))
        } else {
            None
        }
    }

    /// Handles the owner's timer, which had been armed for `elapsed`.
    pub(super) fn on_owner_timeout(&mut self, id: JobId, elapsed: Option<Span>) {
        let Some(replica) = self.server.replicas.get(id) else { return };
        let Some(ownership) = replica.ownership() else { return };
        if replica.is_returned() && !ownership.awaits_reply(&self.server.peers) {
            return self.withdraw(id);
        }
        if replica.send_time_check == SendTimeCheck::Running {
            self.trust_record(id);
        } else if self.is_unverifiable(replica, ownership)
            && let Some(elapsed) = elapsed
        {
            self.on_verification_timeout(id, elapsed);
        }
        if self.has_unused_intent(id)
            && let Some(outbound) = self.outbound(id)
        {
            outbound.has_intent = false;
        }
        self.replace_witness(id);
        self.on_search_timeout(id);
        let reports_once = self.has_mutant(Mutant::ResultToldOnce);
        if let Some(ownership) = self.ownership(id) {
            let had_reported = ownership.has_reported;
            ownership.repeat_requests();
            ownership.has_reported = had_reported && reports_once;
        }
        self.repeated_record = Some(id);
    }
}
