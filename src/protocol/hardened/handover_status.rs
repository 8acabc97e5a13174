//! Status requests about hand-overs (**r**). Either side may ask, and the other answers from its journal. Answers about an
//! earlier hand-over change nothing.

use super::job::{
    Copy, HandOver, Job, Link, Page, Sending, SendingPhase, Showing, Stage, Task, Whereabouts,
};
use super::{Mutant, Step};
use crate::ids::JobId;
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{Message, Purpose, Side};

impl<O: Outbox> Step<'_, O> {
    pub(super) fn ask_status(&mut self, id: JobId, link: Link, side: Side) {
        self.send(link.peer, Message::StatusRequest { job: id, round: link.round, side });
    }

    /// Asks the helper about the hand-over, or repeats what it may have missed.
    pub(super) fn ask_helper(&mut self, id: JobId) {
        let wants_adoption = self.server.jobs.get(id).is_some_and(|job| self.wants_adoption(job));
        let Some(job) = self.job(id) else { return };
        if let Some(HandOver { link, purpose, assigned: Some(copy), .. }) = job.handing() {
            let round = link.round;
            self.send(link.peer, Message::Assigned { job: id, copy, round, purpose });
        } else if let Some(hand_over) = job.handing() {
            self.ask_status(id, hand_over.link, Side::Giver);
        } else if let Some(link) = job.helper() {
            if wants_adoption {
                self.give_away(id, link);
            } else {
                self.ask_status(id, link, Side::Giver);
            }
        }
    }

    pub(super) fn say_void(&mut self, id: JobId, link: Link, side: Side) {
        self.send(link.peer, Message::Void { job: id, round: link.round, side });
    }

    /// A peer asks about what it has taken from this server.
    pub(super) fn answer_taker(&mut self, id: JobId, link: Link) {
        let (round, side) = (link.round, Side::Giver);
        if let Some(result) = self.untold_result(id) {
            // Should this server die before its client knows, the peer tells it.
            self.send(link.peer, Message::Result { job: id, round: 0, result });
        } else if self.job(id).is_some_and(|job| is_owed_by(job, link)) {
            self.send(link.peer, Message::Wanted { job: id, round, side });
        } else {
            self.wants_it_no_more(id, link);
        }
    }

    /// Tells the peer to drop what it was given. While a second copy is missing here, it is told nothing, keeps its copy and
    /// asks again later.
    fn wants_it_no_more(&mut self, id: JobId, link: Link) {
        let is_own = |job: &mut Job| job.is_owner && job.accepted && !job.is_ended();
        if !self.job(id).is_some_and(is_own) || self.is_safe_here(id) {
            self.say_void(id, link, Side::Giver);
        }
    }

    /// The giver still wants what this server has taken.
    pub(super) fn is_wanted(&mut self, id: JobId, link: Link) {
        let waits = |job: &mut Job| job.checking && job.delegator.or(job.replica_of) == Some(link);
        if self.job(id).is_some_and(waits) {
            self.resume(id);
        }
    }

    /// The giver does not want a hand-over any more.
    pub(super) fn is_withdrawn(&mut self, id: JobId, link: Link) {
        let any_round = self.is(Mutant::VoidOfAnyRound);
        let is_this = |tie: Link| tie == link || any_round && tie.peer == link.peer;
        self.drop_promise_of(id, link);
        let Some(job) = self.job(id) else { return };
        let gets_copy = job.copy_link().is_some_and(|copy| copy.peer == link.peer);
        if job.delegator == Some(link) && gets_copy && job.awaits_acceptance() && !job.checking {
            // It is as its terminal has submitted it here: with the peer's second copy it is this server's.
            job.delegator = None;
            self.drop_promise(link.peer, id);
        } else if job.delegator.is_some_and(is_this) {
            let is_calling =
                matches!(job.task, Task::Send(Sending { phase: SendingPhase::Calling, .. }))
                    && !job.checking;
            // (Whom it was handed on to may be calling.)
            let is_handed_on = job.as_send().is_some()
                && (job.helper().is_some() || job.handing().is_some_and(|it| it.gone));
            if job.is_ended() {
                return self.answer_giver(id, link);
            }
            if is_calling || is_handed_on {
                // It can't be given back any more: the result will be told.
                if job.checking {
                    self.resume(id);
                }
                return;
            }
            self.help_is_over(id);
            self.say_void(id, link, Side::Taker);
        } else if job.replica_of.is_some_and(is_this) {
            job.replica_of = None;
            if !job.is_owner && job.delegator.is_none() {
                if !job.is_ended() {
                    // A takeover by this server is undone. A later owner may have sent the fax, so its takeover is still told.
                    let own = self.server.setup.id;
                    self.server.adopted.retain(|it| it.job != id || it.term.server != own);
                }
                self.forget_and_discard(id);
            }
        }
    }

    /// A peer has not got, or not kept, what it was given.
    pub(super) fn is_not_taken(&mut self, id: JobId, link: Link) {
        if self.asks_mirror(id, link) {
            return;
        }
        let Some(job) = self.job(id) else { return };
        if job.copy_link() == Some(link) {
            self.copy_is_void(id);
        } else if job.handing().is_some_and(|hand_over| hand_over.link == link) {
            self.out.put(Output::Abort { job: id, to: link.peer });
            self.not_handed_over(id);
        } else if job.helper() == Some(link) {
            self.helper_has_lost_it(id);
        } else if claims(job, link) {
            self.claim_is_answered(id, link.peer);
        }
    }

    fn drop_promise_of(&mut self, id: JobId, link: Link) {
        if self.awaits(id, link) {
            // Its owner has thought better of it while it was coming.
            self.drop_promise(link.peer, id);
        }
    }

    /// This server's help has ended. Only a second copy may be left.
    pub(super) fn help_is_over(&mut self, id: JobId) {
        // (Whoever needs no help has it.)
        self.accept_submitted(id);
        self.stop_call(id);
        self.withdraw(id);
        self.drop_copy(id);
        self.let_go(id);
    }

    /// From now on the document is nothing but a peer's second copy.
    pub(super) fn only_mirrors(&mut self, id: JobId) {
        self.stop_inquiry(id);
        self.leave_queue(id);
        let Some(job) = self.job(id) else { return };
        let link = job.delegator.take();
        if let Some(mirror) = job.replica_of {
            job.term.server = mirror.peer;
        }
        job.is_owner = false;
        job.accepted = true;
        job.claimed_from = None;
        job.former_copy = None;
        job.checking = false;
        match &mut job.task {
            // (A result is kept, too.)
            Task::Send(Sending { phase: SendingPhase::Ended(_), .. }) => {}
            Task::Send(sending) => sending.phase = SendingPhase::Resting,
            Task::Receive(inbound) => {
                inbound.place = Whereabouts::Here;
                inbound.showing = Showing::NotAsked;
            }
        }
        if let Some(link) = link {
            self.drop_promise(link.peer, id);
        }
    }

    /// The helper has the whole document (**d**), or has it again after a question.
    pub(super) fn helper_has_it(&mut self, id: JobId, link: Link) {
        let Some(job) = self.job(id) else { return self.say_void(id, link, Side::Giver) };
        if job.copy_link() == Some(link) {
            return self.copy_is_there(id, link);
        }
        // The helper of a dead server works for this one from now on.
        if job.handing().is_some_and(|hand_over| hand_over.link == link) || claims(job, link) {
            return self.is_with(id, link);
        }
        if !is_owed_by(job, link) {
            self.wants_it_no_more(id, link);
        }
    }

    /// The document is the helper's to work on: the copy of a received one is deleted here.
    pub(super) fn is_with(&mut self, id: JobId, link: Link) {
        self.stop_inquiry(id);
        let mirrors = self.mirrors();
        let other = self.who_has_copy(id).is_some_and(|peer| peer != link.peer);
        let Some(job) = self.job(id) else { return };
        job.claimed_from = None;
        self.accept_submitted(id);
        let Some(job) = self.job(id) else { return };
        // With second copies, this one is kept until there is another besides the helper's.
        let keeps_copy = job.replica_of.is_some() || mirrors && !other;
        match &mut job.task {
            Task::Send(sending) => {
                sending.phase = SendingPhase::With(link);
                if mirrors {
                    self.evacuate(id);
                }
            }
            Task::Receive(inbound) => {
                inbound.place = Whereabouts::At(link);
                let was_last = std::mem::replace(&mut inbound.page, Page::None) != Page::None;
                if was_last {
                    self.out.put(Output::Confirm(id));
                }
                if let Some(job) = self.job(id) {
                    job.accepted = true;
                }
                if !keeps_copy {
                    if let Some(inbound) = self.inbound(id) {
                        inbound.stored = false;
                    }
                    self.out.put(Output::Discard(id));
                }
                self.goes_on_showing(id);
                self.rests(id);
            }
        }
    }

    /// The peer's **m** or **h** has reached the server that asked for it.
    pub(super) fn acknowledged(&mut self, id: JobId, link: Link) {
        self.knows_whose_it_is(id, link.peer);
        if self.job(id).is_some_and(|job| job.delegator == Some(link) && job.is_ended()) {
            self.help_is_over(id);
        }
    }

    /// The mirror's copy gets another purpose.
    pub(super) fn assigned(&mut self, id: JobId, copy: Link, link: Link, purpose: Purpose) {
        let Some(job) = self.job(id) else { return self.answer_giver(id, link) };
        if job.delegator.is_none() && job.replica_of == Some(copy) {
            // The mirror's copy becomes the only one, or needs a second one elsewhere.
            self.stop_postponing(id);
            self.accept_submitted(id);
            self.drop_copy(id);
            let Some(job) = self.job(id) else { return };
            job.replica_of = None;
            job.delegator = Some(link);
            // (What its terminal has turned to this server with stays its own.)
            job.is_owner |= purpose == Purpose::Adopt;
            job.accepted = false;
            job.checking = false;
            let adopts = job.is_owner;
            if !(adopts && self.want_copy(id)) {
                self.accept(id);
            }
            return;
        }
        let is_theirs =
            job.delegator.is_some_and(|it| it.peer == link.peer && it.round < link.round);
        if purpose == Purpose::Help && is_theirs && matches!(job.task, Task::Receive(_)) {
            // It was handed over before, and is named anew.
            job.delegator = Some(link);
        } else if purpose == Purpose::Adopt
            && job.delegator == Some(link)
            && job.accepted
            && !job.is_ended()
        {
            job.delegator = None;
            job.replica_of = job.replica_of.filter(|mirror| mirror.peer != link.peer);
            job.is_owner = true;
            self.drop_promise(link.peer, id);
            self.adopts(id, link.peer);
            self.want_copy(id);
            return self.rests(id);
        }
        self.answer_giver(id, link);
    }
}

/// Whether this job's document was given to the link's peer, as its helper or mirror.
fn is_owed_by(job: &Job, link: Link) -> bool {
    let is_handed = |hand_over: HandOver| {
        let copy = hand_over.assigned.map(|round| Link { round, ..hand_over.link });
        hand_over.link == link || copy == Some(link)
    };
    // Whoever has a received document has it, whatever it was given for.
    let has_it = matches!((&job.task, job.copy), (Task::Receive(_), Copy::At(copy)) if copy.peer == link.peer);
    job.handing().is_some_and(is_handed)
        || job.helper() == Some(link)
        || job.copy_link() == Some(link)
        || has_it
        || claims(job, link)
}

/// Whether the job is being claimed in the link's round.
fn claims(job: &Job, link: Link) -> bool {
    job.inquiry.as_ref().is_some_and(|inquiry| {
        inquiry.stage == Stage::Claiming
            && inquiry.round == link.round
            && inquiry.waiting.contains(&link.peer)
    })
}

impl Copy {
    /// One is wanted, and every peer may be tried.
    pub(super) const fn wanted() -> Self {
        Self::Wanted(0)
    }
}
