//! Documents from peers, to work on or to keep as second copies: which ones are accepted, and how questions about them are
//! answered.

use super::Step;
use super::job::{Copy, HandOver, Job, Link, Reception, SendingPhase, Showing, Task};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{Message, Purpose, Side, Term};

/// What becomes of a second copy that a peer sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    /// It is here already, and confirmed again.
    Known,
    /// The job was taken over from the peer, which is told whose it is by this term.
    TakenOver(Term),
    /// The job is this server's own, and stays so. The peer is told that, unless its copy is still needed.
    Stays,
    /// The peer has to look for another server.
    Refused,
    /// The job was this server's own, and was taken over while it was down or lost from sight: they change places.
    ChangePlaces,
    /// It is taken. What is here already is the same document, and the copy as well.
    Taken,
}

impl Job {
    /// Whether this server leaves its own job to a peer that takes it for its own by this term.
    fn yields_to(&self, peer: ServerId, term: Term) -> bool {
        let rests = match &self.task {
            Task::Send(sending) => matches!(sending.phase, SendingPhase::Waiting(_)),
            Task::Receive(_) => self.is_idle(),
        };
        let may_yield = self.checking || self.accepted && rests;
        let is_later = self.term < term;
        // A peer that has not confirmed what it was given to help with may have refused that: it had the document from
        // the terminal already, and this is the copy of that.
        let has_it = |it: HandOver| it.purpose == Purpose::Adopt || it.assigned.is_some();
        let is_its = is_later || self.handing().is_none_or(has_it);
        self.is_owner && (self.is_given_to(peer) && is_its || is_later && may_yield)
    }

    /// A call still brings the document.
    fn is_coming_in(&self) -> bool {
        let reception = match &self.task {
            Task::Receive(inbound) => inbound.reception,
            Task::Send(_) => Reception::Over,
        };
        matches!(reception, Reception::GoesOn | Reception::LastPage)
    }
}

impl<O: Outbox> Step<'_, O> {
    /// Decides about a second copy: the first case that fits.
    fn judge(&mut self, id: JobId, link: Link, term: Term, was_coming: bool) -> Verdict {
        // (One that was coming was new when it began to, whatever was said of others meanwhile.)
        let is_new =
            was_coming || self.peer(link.peer).is_some_and(|peer| peer.mirrored < link.round);
        let takes_new = is_new && !self.server.draining;
        let taken_over = self.taken_over_from(id, link.peer).filter(|&later| later > term);
        let is_lost_from_sight = self.is_with_the_dead(id);
        let Some(job) = self.job(id) else {
            return match taken_over {
                Some(later) => Verdict::TakenOver(later),
                None if takes_new => Verdict::Taken,
                None => Verdict::Refused,
            };
        };
        let yields = is_lost_from_sight || job.yields_to(link.peer, term);
        // Of two copies that cross each other that of the later term is taken.
        let is_copied_there = job.copy_link().is_some_and(|copy| copy.peer == link.peer);
        let crosses = job.is_owner && is_copied_there && job.term > term;
        // A mirror keeps a job for one owner: the later one.
        let is_outdated = job.replica_of.is_some_and(|it| it.peer != link.peer) && job.term > term;
        if job.replica_of == Some(link) {
            Verdict::Known
        } else if job.is_owner && job.accepted && !yields {
            Verdict::Stays
        } else if !is_new || job.is_coming_in() {
            Verdict::Refused
        } else if yields {
            Verdict::ChangePlaces
        } else if takes_new && !crosses && !is_outdated {
            Verdict::Taken
        } else {
            Verdict::Refused
        }
    }

    /// A peer sends a second copy of its job. Copies of earlier rounds are stale.
    pub(super) fn take_copy(&mut self, id: JobId, link: Link, message: Message) {
        let was_coming = self.arriving_has_ended(link.peer, id, link.round);
        let Some(mut job) = Job::handed_over(message, SendingPhase::Resting) else { return };
        let term = job.term;
        let verdict = self.judge(id, link, term, was_coming);
        match verdict {
            Verdict::Known => return self.answer_giver(id, link),
            Verdict::TakenOver(term) => {
                self.out.put(Output::Discard(id));
                return self.send(link.peer, Message::Adopted { job: id, term });
            }
            Verdict::Stays if self.keeps_from(id, link, term) => return,
            Verdict::Stays | Verdict::Refused => return self.refuse(id, link),
            Verdict::ChangePlaces | Verdict::Taken => {}
        }
        // (The peer has it from the same terminal: with this copy there are as many as there are to be.)
        self.accept_submitted(id);
        if let Some(displaced) =
            self.job(id).and_then(|job| job.replica_of).filter(|it| it.peer != link.peer)
        {
            // That owner must not count on this server any longer.
            self.say_void(id, displaced, Side::Taker);
        }
        if verdict == Verdict::ChangePlaces {
            let is_elsewhere =
                |job: &mut Job| !matches!(job.copy, Copy::At(at) if at.peer == link.peer);
            if self.job(id).is_some_and(is_elsewhere) {
                self.drop_copy(id);
            }
            if let Some(job) = self.job(id) {
                job.copy = Copy::None;
                job.replica_of = Some(link);
                job.term = term;
            }
            self.only_mirrors(id);
        }
        // It is the peer's, whoever had taken it over.
        self.knows_whose_it_is(id, link.peer);
        if let Some(peer) = self.peer(link.peer) {
            peer.mirrored = peer.mirrored.max(link.round);
        }
        job.replica_of = Some(link);
        if self.job(id).is_some_and(|job| job.is_owner) {
            // What was begun here and came to nothing: the client has turned to the peer.
            self.stop_call(id);
            self.drop_copy(id);
            self.forget(id);
        }
        if !self.server.jobs.insert(job)
            && let Some(job) = self.job(id)
        {
            // This server works on it already, or has it for one that the terminal took for dead: the
            // one document is the copy as well.
            job.replica_of = Some(link);
            job.term = job.term.max(term);
            job.mark_stored();
        }
        self.send(link.peer, Message::ReceptionComplete { job: id, round: link.round });
    }

    /// A document that has come is not taken: what was stored of it goes, unless it is here for another reason.
    fn refuse(&mut self, id: JobId, link: Link) {
        if self.job(id).is_none() {
            self.out.put(Output::Discard(id));
        }
        self.say_void(id, link, Side::Taker);
    }

    /// A document has come from a peer: it is taken for the promise of its round, once.
    pub(super) fn take_document(&mut self, id: JobId, link: Link, message: Message) {
        if self.job(id).is_some_and(|job| job.delegator == Some(link)) {
            return self.answer_giver(id, link);
        }
        // (Its terminal may have turned here since, or its mirror may have taken it over.)
        let is_free = self.job(id).is_none_or(|job| job.is_only_mirror());
        if !(is_free && self.use_promise(id, link)) {
            self.arriving_has_ended(link.peer, id, link.round);
            return self.refuse(id, link);
        }
        self.begin_to_help(id, link, message);
        if self.inbound(id).is_some() {
            // There is nothing to dial.
            self.drop_promise(link.peer, id);
        }
    }

    fn begin_to_help(&mut self, id: JobId, link: Link, message: Message) {
        let Some(mut job) = Job::handed_over(message, SendingPhase::Diagnosing) else { return };
        self.end_inquiry(id);
        self.stop_postponing(id);
        // A second copy that was here is the same document.
        let wanted = |former: &Job| (former.replica_of, former.armed);
        if let Some(former) = self.server.jobs.remove(id, wanted) {
            (job.replica_of, job.armed) = former;
        }
        job.delegator = Some(link);
        job.is_owner = message.header().is_some_and(|header| header.purpose == Purpose::Adopt);
        let adopts = job.is_owner;
        job.accepted = false;
        self.server.jobs.insert(job);
        if !(adopts && self.want_copy(id)) {
            self.accept(id);
        }
    }

    /// A document that was handed over is safe here: its sender is told, and the work begins.
    pub(super) fn has_taken(&mut self, id: JobId, link: Link) {
        let Some(job) = self.job(id) else { return };
        job.accepted = true;
        let sends = matches!(job.task, Task::Send(_));
        if job.is_owner {
            let is_shown = job.is_ended();
            job.delegator = None;
            self.drop_promise(link.peer, id);
            self.adopts(id, link.peer);
            if is_shown {
                return self.finish(id);
            }
        } else {
            self.send(link.peer, Message::ReceptionComplete { job: id, round: link.round });
        }
        if sends && self.job(id).is_some_and(|job| job.handling.deferred) {
            // No line is reserved for hours.
            self.drop_promise(link.peer, id);
            self.start_sending(id);
        } else if sends {
            self.await_expiry(id);
            // What a promise was given for has been looked at and set aside.
            self.send_by_own_means(id);
        } else {
            self.rests(id);
            // Foreseen, not only met: where room runs low here, too, the document moves on.
            self.diagnose(id);
        }
    }

    /// A giver asks what has become of its document. If this server knows nothing of it, the hand-over is void, and the
    /// document is refused should it arrive later.
    pub(super) fn answer_giver(&mut self, id: JobId, link: Link) {
        let (round, side) = (link.round, Side::Taker);
        let wanted = Message::Wanted { job: id, round, side };
        let is_safe = self.is_safe_here(id);
        if let Some(term) = self.taken_over_from(id, link.peer) {
            if !is_safe && self.is_with_the_dead(id) {
                // The former server has it still, and goes on with it.
                self.hand_back(id);
                self.forget_and_discard(id);
                return self.say_void(id, link, Side::Taker);
            }
            let adopted = Message::Adopted { job: id, term };
            return self.send(link.peer, if is_safe { adopted } else { wanted });
        }
        let Some(job) = self.job(id) else { return self.say_awaited(id, link) };
        let message = if job.delegator == Some(link) {
            match &job.task {
                _ if !job.accepted => wanted,
                Task::Send(sending) => match sending.phase {
                    SendingPhase::Ended(result) => Message::Result { job: id, round, result },
                    _ => Message::ReceptionComplete { job: id, round },
                },
                Task::Receive(inbound) if inbound.showing == Showing::Done => {
                    Message::TransferComplete { job: id, round }
                }
                Task::Receive(_) => Message::ReceptionComplete { job: id, round },
            }
        } else if job.replica_of == Some(link) {
            Message::ReceptionComplete { job: id, round }
        } else {
            return self.say_awaited(id, link);
        };
        self.send(link.peer, message);
    }

    fn say_awaited(&mut self, id: JobId, link: Link) {
        let (round, side) = (link.round, Side::Taker);
        let wanted = Message::Wanted { job: id, round, side };
        let void = Message::Void { job: id, round, side };
        let awaited = self.awaits(id, link);
        let is_void_as_copy = self.mirrors() && !awaited;
        if let Some(peer) = self.peer(link.peer).filter(|_| is_void_as_copy) {
            // As a second copy it would be taken for no promise.
            peer.mirrored = peer.mirrored.max(link.round);
        }
        self.send(link.peer, if awaited { wanted } else { void });
    }
}
