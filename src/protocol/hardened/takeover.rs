//! Takeovers for good: this server becomes the owner of a job whose owner is dead or drained, or learns that a peer has taken
//! over one of its own. The former owner is told until it acknowledges.

use super::job::{Copy, Inbound, Job, Link, Page, Reception, Sending, SendingPhase, Showing, Task};
use super::{Mutant, Step, Takeover};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{Message, Side, Term};
use crate::protocol::options::Delivery;

impl<O: Outbox> Step<'_, O> {
    /// The owner of a job has died, for which this server is the mirror or the helper. The mirror takes the job over; without
    /// second copies the helper does.
    pub(super) fn home_is_dead(&mut self, id: JobId, home: ServerId) {
        if self.is(Mutant::DeathIgnored) {
            return;
        }
        let (mirrors, is_postponed) = (self.mirrors(), self.postpones_takeover(id));
        let Some(job) = self.job(id) else { return };
        if job.replica_of.is_some_and(|link| link.peer == home) {
            if job.is_owner {
                job.replica_of = None;
                return;
            }
            if is_postponed {
                job.checking = false;
                return self.out.put(Output::Await(Timer::Redial(id)));
            }
            let is_settled = job.delegator.is_some() || job.is_ended();
            self.takes_over(id, home);
            if !is_settled {
                self.claim(id, home);
            }
        } else if !mirrors || job.is_owner {
            // (It was about to be this server's in any case where the other gives it away.)
            self.holder_adopts(id, home);
        }
    }

    /// At most once, a takeover gives a fax up, since its owner may have sent it. That can't be before its `send-at`, so the
    /// mirror waits until then for the owner to come back.
    fn postpones_takeover(&self, id: JobId) -> bool {
        let may_be_early = |job: &Job| {
            job.is_only_mirror() && job.handling.deferred && matches!(job.task, Task::Send(_))
        };
        self.settings.delivery == Delivery::AtMostOnce
            && self.server.jobs.get(id).is_some_and(|job| may_be_early(job) && !job.is_ended())
    }

    /// The `send-at` of a second copy has come.
    pub(super) fn postponement_ends(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        job.handling.deferred = false;
        if let Some(link) = job.replica_of.filter(|link| self.is_dead(link.peer)) {
            self.home_is_dead(id, link.peer);
        }
    }

    /// A second copy is deleted or gets another purpose, so that its `send-at` is not waited for.
    pub(super) fn stop_postponing(&mut self, id: JobId) {
        if self.postpones_takeover(id) {
            self.out.put(Output::Disarm(Timer::Redial(id)));
        }
    }

    /// The helper takes over the dead owner's job.
    pub(super) fn holder_adopts(&mut self, id: JobId, home: ServerId) {
        if self.job(id).is_some_and(|job| job.delegator.is_some_and(|link| link.peer == home)) {
            self.takes_over(id, home);
        }
    }

    fn takes_over(&mut self, id: JobId, home: ServerId) {
        if self.is(Mutant::DroppedWithTheDead) {
            return self.forget_and_discard(id);
        }
        self.drop_promise(home, id);
        let Some(job) = self.job(id) else { return };
        job.is_owner = true;
        job.accepted = true;
        job.replica_of = job.replica_of.filter(|link| link.peer != home);
        let works_on_it = job.delegator.take().is_some();
        let checking = std::mem::take(&mut job.checking);
        self.is_taken_over(id, home);
        if self.job(id).is_some_and(|job| !job.is_ended()) {
            self.want_copy(id);
        }
        let Some(job) = self.job(id) else { return };
        match &job.task {
            Task::Send(Sending { phase: SendingPhase::Ended(result), .. }) => {
                let result = *result;
                self.end(id, result);
            }
            Task::Receive(Inbound { showing: Showing::Done, .. }) => self.finish(id),
            _ if !works_on_it => {}
            _ if checking => self.resume(id),
            Task::Send(Sending { phase: SendingPhase::Resting, .. }) => self.start_sending(id),
            _ => self.rests(id),
        }
        self.await_expiry(id);
        self.is_unsure(id);
    }

    /// This server owns the job from now on, and tells the former owner.
    pub(super) fn adopts(&mut self, id: JobId, former: ServerId) {
        self.is_taken_over(id, former);
        self.await_expiry(id);
        self.is_unsure(id);
        self.tell_adopted(|it| (it.job, it.former) == (id, former));
    }

    /// This server owns the job by a new term.
    fn is_taken_over(&mut self, id: JobId, former: ServerId) {
        let own = self.server.setup.id;
        let Some(job) = self.job(id) else { return };
        job.term = job.term.after(own);
        let term = job.term;
        self.is_to_know(id, former, term);
        self.out.put(Output::TakenOver(id));
    }

    /// Notes that a server has a stale idea of the job's owner, and is to be told.
    pub(super) fn is_to_know(&mut self, job: JobId, former: ServerId, term: Term) {
        self.knows_whose_it_is(job, former);
        self.server.adopted.push(Takeover { job, former, term });
    }

    /// The former owner knows, and need not be told again.
    pub(super) fn knows_whose_it_is(&mut self, job: JobId, former: ServerId) {
        self.server.adopted.retain(|it| (it.job, it.former) != (job, former));
    }

    /// Those that are still to be told of a takeover of this job will hear of this one, if it is later.
    pub(super) fn is_whose(&mut self, job: JobId, term: Term) {
        let adopted = &mut self.server.adopted;
        for it in adopted.iter_mut().filter(|it| it.job == job) {
            it.term = it.term.max(term);
        }
        adopted.retain(|it| it.job != job || it.former != it.term.server);
    }

    /// The term of the takeover that this former owner does not know yet.
    pub(super) fn taken_over_from(&self, job: JobId, former: ServerId) -> Option<Term> {
        let mut adopted = self.server.adopted.iter();
        adopted.find(|it| (it.job, it.former) == (job, former)).map(|it| it.term)
    }

    /// Tells former owners of these jobs about the takeover, if they live and this server needs their copies no longer.
    pub(super) fn tell_adopted(&mut self, which: impl Fn(&Takeover) -> bool) {
        let adopted = self.server.adopted.clone();
        for Takeover { job, former, term } in adopted.into_iter().filter(which) {
            if !self.is_dead(former) && self.is_safe_here(job) {
                self.send(former, Message::Adopted { job, term });
            }
        }
    }

    /// A peer takes this job of the server's own for its own as well, by this term. Where that is
    /// the earlier one it is told so, when its copy, which it deletes then, is needed no longer; says
    /// whether it was. A helper may take the job for the peer's by now: it is asked. Where the job has ended
    /// and its client does not know, the peer gets the result instead.
    pub(super) fn keeps_from(&mut self, id: JobId, link: Link, term: Term) -> bool {
        let Link { peer, round } = link;
        let result = self.untold_result(id).filter(|_| self.mirrors());
        let Some(job) = self.job(id) else { return true };
        let own = job.term;
        let is_there = job.copy_link().is_some_and(|link| link.peer == peer);
        let is_ended = job.is_ended();
        let helper = job.as_send().is_some().then(|| job.helper()).flatten();
        if own < term {
            return false;
        }
        self.is_to_know(id, peer, own);
        if let Some(result) = result {
            // It is kept twice, too, until the client knows.
            self.send(peer, Message::Result { job: id, round, result });
            return true;
        }
        let is_told = is_ended || !is_there && self.is_safe_here(id);
        if is_told {
            self.send(peer, Message::Adopted { job: id, term: own });
            if helper.is_some_and(|link| !self.is_dead(link.peer)) {
                self.claim(id, peer);
            }
        }
        is_told
    }

    /// A peer tells that this job has been taken over for good: where this server knows of no later
    /// term it is nothing of its any more.
    pub(super) fn taken_away(&mut self, id: JobId, peer: ServerId, term: Term) {
        let is_stale = |job: &mut Job| {
            let is_later = job.term > term || job.term == term && job.is_owner;
            is_later && !job.is_given_to(term.server)
        };
        if !self.job(id).is_some_and(is_stale) {
            self.leave_to(id, term);
        } else if self.job(id).is_some_and(|job| job.is_owner && job.accepted) {
            self.is_unsure(id);
            if peer == term.server {
                self.keeps_from(id, Link { peer, round: 0 }, term);
            }
        }
        self.send(peer, Message::Acknowledged { job: id, round: 0 });
    }

    /// Leaves the job to its new owner: drops it, or keeps it as the new owner's second copy.
    pub(super) fn leave_to(&mut self, id: JobId, term: Term) {
        let by = term.server;
        self.is_whose(id, term);
        let mirrors_it = |job: &mut Job| job.replica_of.is_some_and(|link| link.peer == by);
        let helps_it = |job: &mut Job| job.delegator.is_some_and(|link| link.peer == by);
        let is_anothers = |job: &mut Job| job.is_only_mirror() && !mirrors_it(job);
        if self.job(id).is_some_and(helps_it) || self.job(id).is_some_and(is_anothers) {
            // It knows, and works for its new server, or what is here now is the second copy of another.
        } else if self.job(id).is_some_and(mirrors_it) {
            // It has given the job away, and keeps the second copy for its new server.
            self.accept_submitted(id);
            self.break_off_quietly(id);
            self.drop_copy(id);
            self.only_mirrors(id);
            if let Some(job) = self.job(id) {
                job.term = term;
            }
        } else {
            self.accept_submitted(id);
            let Some(job) = self.job(id) else { return };
            let copy = job.copy_link().filter(|link| link.peer != by);
            if let Copy::Sending { link, .. } = job.copy {
                self.out.put(Output::Abort { job: id, to: link.peer });
            }
            let Some(job) = self.job(id) else { return };
            let asker = job.delegator;
            job.replica_of = None;
            job.delegator = None;
            if let Some(link) = copy {
                self.say_void(id, link, Side::Giver);
            }
            self.break_off_quietly(id);
            self.forget_and_discard(id);
            if let Some(link) = asker {
                self.drop_promise(link.peer, id);
                self.is_to_know(id, link.peer, term);
                self.tell_adopted(|it| (it.job, it.former) == (id, link.peer));
            }
        }
    }

    /// Stops work on a job that another server goes on with. (Its helper hears from the new owner.)
    fn break_off_quietly(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let handing = job.handing().map(|hand_over| hand_over.link);
        match &job.task {
            Task::Send(_) => self.stop_call(id),
            Task::Receive(inbound) => match (inbound.reception, inbound.page) {
                // (A page that is still on its way belongs to a call after the one that was taken over.)
                (Reception::GoesOn, _) | (Reception::LastPage, Page::Relaying) => {
                    self.out.put(Output::HangUp(id));
                }
                // The document is safe where it has gone.
                (Reception::LastPage, Page::Relayed | Page::Stored) => {
                    self.out.put(Output::Confirm(id));
                }
                _ => {}
            },
        }
        if let Some(link) = handing {
            self.out.put(Output::Abort { job: id, to: link.peer });
        }
    }
}
