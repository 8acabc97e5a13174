//! Ownership changes: this server takes over a job whose owner is dead or draining, or learns that
//! a peer has taken over one of its jobs. The former owner is notified until it acknowledges.
//!
//! A job's *owner* deals with the client. A *helper* processes the job for another server, its
//! *delegator*, and a *mirror* holds the job's second copy. To *adopt* a job is to take it over
//! from a live owner that gives it up. Each takeover starts a new [`Term`], a numbered period of
//! ownership. To *claim* a job is to ask the peers which of them is processing it. Bold letters
//! such as **z** name [messages](Message).

use super::job::{
    CopyState, HandoverLink, InboundState, Job, OutboundState, PageState, ReceptionState,
    RetrievalState, SendPhase, Task,
};
use super::{Mutant, StepContext, TakeoverNotice};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{HandoverSide, Message, Term};
use crate::protocol::options::Delivery;

impl<O: Outbox> StepContext<'_, O> {
    /// Handles the death of `owner` for a job that this server holds as mirror or helper. The
    /// mirror takes the job over. Without mirroring, the helper does.
    pub(super) fn on_owner_dead(&mut self, id: JobId, owner: ServerId) {
        if self.has_mutant(Mutant::DeathIgnored) {
            return;
        }
        let (is_mirroring, is_postponed) = (self.is_mirroring(), self.should_postpone_takeover(id));
        let Some(job) = self.job(id) else { return };
        if job.replica_of.is_some_and(|link| link.peer == owner) {
            if job.is_owner {
                job.replica_of = None;
                return;
            }
            if is_postponed {
                // The redial timer fires at the job's `send-at` time, which starts the takeover.
                job.suspended = false;
                return self.out.put(Output::Await(Timer::Redial(id)));
            }
            // No peer needs to be asked if this server is itself the helper, or the job has ended.
            let needs_no_claim = job.delegator.is_some() || job.is_ended();
            self.take_over(id, owner);
            if !needs_no_claim {
                self.start_claim(id, owner);
            }
        } else if !is_mirroring || job.is_owner {
            // A helper that already has `is_owner` set was in the middle of adopting the job, so it
            // takes the job over even with mirroring.
            self.take_over_as_helper(id, owner);
        }
    }

    /// Returns whether a takeover has to wait for the job's `send-at` (its earliest send time).
    ///
    /// With at-most-once delivery, a takeover abandons the fax, because the owner may have sent it.
    /// The owner cannot have sent it before `send-at`, so the mirror gives the owner until then to
    /// restart.
    fn should_postpone_takeover(&self, id: JobId) -> bool {
        let is_deferred_copy = |job: &Job| {
            job.is_only_mirror() && job.options.deferred && matches!(job.task, Task::Send(_))
        };
        self.settings.delivery == Delivery::AtMostOnce
            && self.server.jobs.get(id).is_some_and(|job| is_deferred_copy(job) && !job.is_ended())
    }

    /// Handles the arrival of the `send-at` time for a job held only as a second copy. Starts any
    /// postponed takeover.
    pub(super) fn on_copy_send_time(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        job.options.deferred = false;
        if let Some(link) = job.replica_of.filter(|link| self.is_dead(link.peer)) {
            self.on_owner_dead(id, link.peer);
        }
    }

    /// Disarms the `send-at` timer that a postponed takeover may have armed. Called when the second
    /// copy is deleted or gets another role.
    pub(super) fn cancel_postponed_takeover(&mut self, id: JobId) {
        if self.should_postpone_takeover(id) {
            self.out.put(Output::Disarm(Timer::Redial(id)));
        }
    }

    /// Takes the job over if this server is processing it for the dead `owner`.
    pub(super) fn take_over_as_helper(&mut self, id: JobId, owner: ServerId) {
        if self.job(id).is_some_and(|job| job.delegator.is_some_and(|link| link.peer == owner)) {
            self.take_over(id, owner);
        }
    }

    /// Makes this server the owner in place of the dead `owner`, and starts a new second copy. A
    /// former helper also continues its work on the job.
    fn take_over(&mut self, id: JobId, owner: ServerId) {
        if self.has_mutant(Mutant::DroppedWithTheDead) {
            return self.discard_job(id);
        }
        self.release_reservation(owner, id);
        let Some(job) = self.job(id) else { return };
        job.is_owner = true;
        job.accepted = true;
        job.replica_of = job.replica_of.filter(|link| link.peer != owner);
        let was_helper = job.delegator.take().is_some();
        let was_suspended = std::mem::take(&mut job.suspended);
        self.start_new_term(id, owner);
        if self.job(id).is_some_and(|job| !job.is_ended()) {
            self.start_mirroring(id);
        }
        let Some(job) = self.job(id) else { return };
        match &job.task {
            Task::Send(OutboundState { phase: SendPhase::Ended(result), .. }) => {
                let result = *result;
                self.end_outbound(id, result);
            }
            Task::Receive(InboundState { retrieval: RetrievalState::Done, .. }) => {
                self.finish_job(id);
            }
            _ if !was_helper => {}
            _ if was_suspended => self.resume(id),
            Task::Send(OutboundState { phase: SendPhase::Standby, .. }) => self.start_sending(id),
            _ => self.notify_or_deliver(id),
        }
        self.arm_expiry_timer(id);
        self.mark_retrieval_unconfirmed(id);
    }

    /// Completes the adoption of a job that `former_owner` has given up: starts a new term and
    /// notifies that server.
    pub(super) fn adopt(&mut self, id: JobId, former_owner: ServerId) {
        self.start_new_term(id, former_owner);
        self.arm_expiry_timer(id);
        self.mark_retrieval_unconfirmed(id);
        self.send_takeover_notices(|it| (it.job, it.former_owner) == (id, former_owner));
    }

    /// Starts a new term with this server as owner, and queues a notice for `former_owner`.
    fn start_new_term(&mut self, id: JobId, former_owner: ServerId) {
        let own_id = self.server.setup.id;
        let Some(job) = self.job(id) else { return };
        job.term = job.term.after(own_id);
        let term = job.term;
        self.queue_takeover_notice(id, former_owner, term);
        self.out.put(Output::TakenOver(id));
    }

    /// Queues a takeover notice for `former_owner`, whose view of the job's owner is stale.
    pub(super) fn queue_takeover_notice(&mut self, job: JobId, former_owner: ServerId, term: Term) {
        self.clear_takeover_notice(job, former_owner);
        self.server.takeover_notices.push(TakeoverNotice { job, former_owner, term });
    }

    /// Removes the takeover notice for a former owner that already knows the current owner.
    pub(super) fn clear_takeover_notice(&mut self, job: JobId, former_owner: ServerId) {
        self.server.takeover_notices.retain(|it| (it.job, it.former_owner) != (job, former_owner));
    }

    /// Raises the terms of the job's pending takeover notices to at least `term`. Drops any notice
    /// that is then addressed to the very server that it names as the owner.
    pub(super) fn update_takeover_notices(&mut self, job: JobId, term: Term) {
        let notices = &mut self.server.takeover_notices;
        for notice in notices.iter_mut().filter(|notice| notice.job == job) {
            notice.term = notice.term.max(term);
        }
        notices.retain(|notice| notice.job != job || notice.former_owner != notice.term.server);
    }

    /// Returns the term in the job's pending takeover notice for `former_owner`, if there is such a
    /// notice.
    pub(super) fn pending_takeover_term(&self, job: JobId, former_owner: ServerId) -> Option<Term> {
        let mut notices = self.server.takeover_notices.iter();
        notices.find(|it| (it.job, it.former_owner) == (job, former_owner)).map(|it| it.term)
    }

    /// Sends the pending takeover notices (**z**) that match `filter`. A notice is held back while
    /// the former owner is dead. It is also held back while the job has too few copies elsewhere,
    /// because the former owner deletes its copy in response.
    pub(super) fn send_takeover_notices(&mut self, filter: impl Fn(&TakeoverNotice) -> bool) {
        let notices = self.server.takeover_notices.clone();
        for TakeoverNotice { job, former_owner, term } in notices.into_iter().filter(filter) {
            if !self.is_dead(former_owner) && self.has_enough_copies(job) {
                self.send(former_owner, Message::Adopted { job, term });
            }
        }
    }

    /// Defends the ownership of a job against the peer at `link`, which considers itself the owner
    /// in `peer_term`. Returns whether the peer was sent a reply (also `true` if the job is
    /// unknown).
    ///
    /// If the peer's term is later, nothing happens. Otherwise the peer gets a takeover notice. The
    /// peer deletes its document in response, so the notice waits until that document is no longer
    /// needed as a copy. The job's helper may already regard the peer as the owner, so this server
    /// also claims the job again.
    ///
    /// With mirroring, if the job has ended but its client lacks the result, the peer is sent the
    /// result instead of the notice.
    pub(super) fn try_defend_ownership(
        &mut self,
        id: JobId,
        link: HandoverLink,
        peer_term: Term,
    ) -> bool {
        let HandoverLink { peer, round } = link;
        let result = self.unreported_result(id).filter(|_| self.is_mirroring());
        let Some(job) = self.job(id) else { return true };
        let own_term = job.term;
        let is_peer_the_mirror = job.copy_link().is_some_and(|link| link.peer == peer);
        let is_ended = job.is_ended();
        let outbound_helper = job.as_outbound().is_some().then(|| job.confirmed_helper()).flatten();
        if own_term < peer_term {
            return false;
        }
        self.queue_takeover_notice(id, peer, own_term);
        if let Some(result) = result {
            // The result also needs two copies until the client has it.
            self.send(peer, Message::Result { job: id, round, result });
            return true;
        }
        let can_notify = is_ended || !is_peer_the_mirror && self.has_enough_copies(id);
        if can_notify {
            self.send(peer, Message::Adopted { job: id, term: own_term });
            if outbound_helper.is_some_and(|link| !self.is_dead(link.peer)) {
                self.start_claim(id, peer);
            }
        }
        can_notify
    }

    /// Handles a takeover notice (**z**) by giving the job up, unless the notice is stale. It is
    /// stale if this server knows of a later term, or owns the job in the same term. A notice that
    /// names the job's own helper as the owner is never stale.
    pub(super) fn on_takeover_notice(&mut self, id: JobId, peer: ServerId, term: Term) {
        let is_notice_stale = |job: &mut Job| {
            let knows_later_term = job.term > term || job.term == term && job.is_owner;
            knows_later_term && !job.is_transferred_to(term.server)
        };
        if !self.job(id).is_some_and(is_notice_stale) {
            self.relinquish(id, term);
        } else if self.job(id).is_some_and(|job| job.is_owner && job.accepted) {
            self.mark_retrieval_unconfirmed(id);
            if peer == term.server {
                self.try_defend_ownership(id, HandoverLink { peer, round: 0 }, term);
            }
        }
        self.send(peer, Message::Acknowledged { job: id, round: 0 });
    }

    /// Gives the job up to its new owner, the server named in `term`. This server drops the job,
    /// unless it is the new owner's helper or some server's mirror.
    pub(super) fn relinquish(&mut self, id: JobId, term: Term) {
        let new_owner = term.server;
        self.update_takeover_notices(id, term);
        let mirrors_new_owner =
            |job: &mut Job| job.replica_of.is_some_and(|link| link.peer == new_owner);
        let helps_new_owner =
            |job: &mut Job| job.delegator.is_some_and(|link| link.peer == new_owner);
        let mirrors_other_owner = |job: &mut Job| job.is_only_mirror() && !mirrors_new_owner(job);
        if self.job(id).is_some_and(helps_new_owner)
            || self.job(id).is_some_and(mirrors_other_owner)
        {
            // Nothing to do: this server already works for the new owner, or holds only another
            // server's second copy.
        } else if self.job(id).is_some_and(mirrors_new_owner) {
            // This server has handed the job over, and keeps the second copy for the new owner.
            self.accept_if_submitted(id);
            self.stop_local_work(id);
            self.drop_copy(id);
            self.demote_to_mirror(id);
            if let Some(job) = self.job(id) {
                job.term = term;
            }
        } else {
            self.accept_if_submitted(id);
            let Some(job) = self.job(id) else { return };
            let copy_link = job.copy_link().filter(|link| link.peer != new_owner);
            if let CopyState::Sending { link, .. } = job.copy {
                self.out.put(Output::Abort { job: id, to: link.peer });
            }
            let Some(job) = self.job(id) else { return };
            let delegator = job.delegator;
            job.replica_of = None;
            job.delegator = None;
            if let Some(link) = copy_link {
                self.send_void(id, link, HandoverSide::Giver);
            }
            self.stop_local_work(id);
            self.discard_job(id);
            if let Some(link) = delegator {
                self.release_reservation(link.peer, id);
                self.queue_takeover_notice(id, link.peer, term);
                self.send_takeover_notices(|it| (it.job, it.former_owner) == (id, link.peer));
            }
        }
    }

    /// Stops local work on a job that another server continues. The job's helper is not notified,
    /// because the new owner will contact it.
    fn stop_local_work(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let pending_link = job.pending_handover().map(|handover| handover.link);
        match &job.task {
            Task::Send(_) => self.cancel_call(id),
            Task::Receive(inbound) => match (inbound.reception, inbound.page) {
                // The call is still delivering pages, so it cannot be the call whose document the
                // peer took over. It must be a later call for the same job.
                (ReceptionState::InProgress, _)
                | (ReceptionState::LastPage, PageState::Relaying) => {
                    self.out.put(Output::HangUp(id));
                }
                // The document is safely stored at the peer.
                (ReceptionState::LastPage, PageState::Relayed | PageState::Stored) => {
                    self.out.put(Output::Confirm(id));
                }
                _ => {}
            },
        }
        if let Some(link) = pending_link {
            self.out.put(Output::Abort { job: id, to: link.peer });
        }
    }
}
