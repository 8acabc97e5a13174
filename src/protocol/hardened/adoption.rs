//! Ownership with one copy: a helper *adopts* a job whose owner is dead or draining, and notifies
//! the former owner until that acknowledges.
//!
//! A job's *owner* deals with the client. A *helper* processes the job for another server, its
//! *delegator*. Each adoption starts a new [`Term`], and the latest term wins. To *claim* a job is
//! to ask the peers which of them is processing it. Bold letters such as **z** name
//! [messages](Message).

use super::job::{
    HandoverLink, InboundState, Job, OutboundState, PageState, ReceptionState, RetrievalState,
    SendPhase, Task,
};
use super::{Mutant, StepContext, TakeoverNotice};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverId, Message, Term};
use crate::protocol::options::Delivery;

impl<O: Outbox> StepContext<'_, O> {
    /// Takes the job over if this server is processing it for the dead `owner`, and continues it.
    pub(super) fn take_over_as_helper(&mut self, id: JobId, owner: ServerId) {
        if self.job(id).is_none_or(|job| job.delegator.is_none_or(|link| link.peer != owner)) {
            return;
        }
        if self.has_mutant(Mutant::DroppedWithTheDead) {
            return self.discard_job(id);
        }
        self.release_reservation(owner, id);
        let resends = self.settings.delivery == Delivery::AtLeastOnce;
        let Some(job) = self.job(id) else { return };
        (job.is_owner, job.accepted, job.delegator) = (true, true, None);
        let was_suspended = std::mem::take(&mut job.suspended);
        if let Some(outbound) = job.as_outbound() {
            // While this server was down, or paused without knowing it, the owner may have taken
            // the fax back and sent it.
            outbound.in_doubt |= was_suspended || resends;
        }
        self.start_new_term(id, owner);
        let Some(job) = self.job(id) else { return };
        match &job.task {
            Task::Send(OutboundState { phase: SendPhase::Ended(result), .. }) => {
                let result = *result;
                self.end_outbound(id, result);
            }
            Task::Receive(InboundState { retrieval: RetrievalState::Done, .. }) => {
                self.finish_job(id);
            }
            _ if was_suspended => self.resume(id),
            _ => self.notify_or_deliver(id),
        }
        self.arm_expiry_timer(id);
        self.mark_retrieval_unconfirmed(id);
    }

    /// Completes an adoption that the former owner at `link` has asked for: starts a new term and
    /// notifies that server.
    pub(super) fn adopt(&mut self, id: JobId, link: HandoverLink) {
        let former_owner = link.peer;
        let resends = self.settings.delivery == Delivery::AtLeastOnce;
        if let Some(job) = self.job(id).filter(|job| resends && job.outbound_state().is_some()) {
            job.unconfirmed_adoption = Some(link);
        }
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
    /// the former owner is dead.
    pub(super) fn send_takeover_notices(&mut self, filter: impl Fn(&TakeoverNotice) -> bool) {
        let notices = self.server.takeover_notices.clone();
        for TakeoverNotice { job, former_owner, term } in notices.into_iter().filter(filter) {
            if !self.is_dead(former_owner) {
                self.send(former_owner, Message::Adopted { job, term });
            }
        }
    }

    /// Defends the ownership of a job against the peer at `link`, which considers itself the owner
    /// in `peer_term`. Returns whether the peer was sent a reply (also `true` if the job is
    /// unknown).
    ///
    /// If the peer's term is later, nothing happens. Otherwise the peer gets a takeover notice. The
    /// job's helper may already regard the peer as the owner, so this server also claims the job.
    pub(super) fn try_defend_ownership(
        &mut self,
        id: JobId,
        link: HandoverLink,
        peer_term: Term,
    ) -> bool {
        let peer = link.peer;
        let Some(job) = self.job(id) else { return true };
        let own_term = job.term;
        let outbound_helper = job.as_outbound().is_some().then(|| job.confirmed_helper()).flatten();
        if own_term < peer_term {
            return false;
        }
        self.queue_takeover_notice(id, peer, own_term);
        self.send(peer, Message::Adopted { job: id, term: own_term });
        if outbound_helper.is_some_and(|link| !self.is_dead(link.peer)) {
            self.start_claim(id, peer);
        }
        true
    }

    /// Handles a takeover notice (**z**) by giving the job up, unless the notice is stale. It is
    /// stale if this server knows of a later term, or owns the job in the same term. A notice that
    /// names the job's own helper as the owner is never stale.
    ///
    /// The acknowledgement names a round only to confirm that the peer alone has had the fax since.
    pub(super) fn on_takeover_notice(&mut self, id: JobId, peer: ServerId, term: Term) {
        let round = self.job(id).and_then(|job| exclusive_round(job, peer)).unwrap_or(0);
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
        self.send(peer, Message::Acknowledged { job: id, round });
    }

    /// Gives the job up to its new owner, the server named in `term`. This server drops the job,
    /// unless it is the new owner's helper.
    pub(super) fn relinquish(&mut self, id: JobId, term: Term) {
        let new_owner = term.server;
        self.update_takeover_notices(id, term);
        let Some(job) = self.job(id) else { return };
        let delegator = job.delegator;
        if delegator.is_some_and(|link| link.peer == new_owner) {
            return;
        }
        job.spare_copy.take_if(|link| link.peer == new_owner);
        self.accept_if_submitted(id);
        self.drop_spare_copy(id);
        self.stop_local_work(id);
        self.discard_job(id);
        if let Some(link) = delegator {
            self.queue_takeover_notice(id, link.peer, term);
            self.send_takeover_notices(|it| (it.job, it.former_owner) == (id, link.peer));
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

/// Returns the round in which `peer` got this server's outbound fax, unless this server or a former
/// owner may have taken the fax back since.
fn exclusive_round(job: &Job, peer: ServerId) -> Option<HandoverId> {
    let link = job.helper_link().filter(|link| link.peer == peer)?;
    let is_sole_owner = job.is_owner && job.unconfirmed_adoption.is_none();
    (is_sole_owner && job.outbound_state().is_some()).then_some(link.round)
}
