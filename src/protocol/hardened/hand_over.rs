//! Hands documents to helpers, and takes their results. From the hand-over until the helper confirms (**d**), refuses or
//! dies, the document does not change here.

use super::job::{
    Copy, HandOver, Inbound, Link, Page, Reception, SendingPhase, Showing, Task, Whereabouts,
};
use super::waits::waits_for_the_dead;
use super::{Mutant, Step};
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Node, Outbox, Output, Way};
use crate::protocol::message::{CallResult, Message, Purpose, Side, Term};
use crate::protocol::options::Delivery;

impl<O: Outbox> Step<'_, O> {
    /// Hands the document and the request to process to the helper.
    pub(super) fn hand_over(&mut self, id: JobId, helper: ServerId, way: Way) {
        // With second copies a helper adopts a job only once it works on it, so that the hand-over never waits for a mirror.
        let gives_away = self.is_leaving(id) && !self.mirrors();
        self.server.memory.helps(self.settings.choose, helper);
        // A helper that offers knows by now if this job had been taken over from it.
        self.knows_whose_it_is(id, helper);
        let Some(job) = self.job(id) else { return };
        let Some(inquiry) = &mut job.inquiry else { return };
        inquiry.offers.retain(|offer| offer.helper != helper);
        inquiry.stage = super::job::Stage::Handing;
        let link = Link { peer: helper, round: inquiry.round };
        let purpose = if gives_away && job.is_owner { Purpose::Adopt } else { Purpose::Help };
        let hand_over = HandOver { link, purpose, way, gone: false, asked: 0, assigned: None };
        job.hand(hand_over);
        let message = job.document(link.round, purpose);
        let sends = job.as_send().is_some();
        self.out.put(Output::Send { to: Node::Server(helper), message, way });
        self.relay_waiting_page(id);
        if sends {
            self.next_asks();
        }
    }

    /// Tells the helper that has the document, or is getting it, to drop it.
    pub(super) fn withdraw(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let is_on_its_way = job.handing().is_some();
        let Some(link) = job.given_to() else { return };
        if is_on_its_way {
            self.out.put(Output::Abort { job: id, to: link.peer });
        }
        self.say_void(id, link, Side::Giver);
    }

    /// A transfer has ended, whole or broken.
    pub(super) fn transfer_ended(
        &mut self,
        peer: ServerId,
        id: JobId,
        round: crate::protocol::HandoverId,
        whole: bool,
    ) {
        let drops_early = self.is(Mutant::CopyDroppedEarly);
        let link = Link { peer, round };
        let Some(job) = self.job(id) else { return };
        if job.copy_link() == Some(link) {
            return self.copy_has_left(id, whole);
        }
        if job.handing().is_none_or(|hand_over| hand_over.link != link) {
            return;
        }
        if !whole {
            // The helper may hold its promise still: it is told that nothing comes.
            self.say_void(id, link, Side::Giver);
            return self.not_handed_over(id);
        }
        if drops_early {
            return self.is_with(id, link);
        }
        if let Some(hand_over) = job.handing_mut() {
            hand_over.gone = true;
        }
    }

    /// The helper will not take the document. The next offer is tried, or another round begins.
    pub(super) fn not_handed_over(&mut self, id: JobId) {
        let handing = self.job(id).and_then(|job| job.handing());
        if handing.is_some_and(|hand_over| hand_over.purpose == Purpose::Adopt) {
            // It may have been shown there.
            self.is_unsure(id);
        }
        let Some(job) = self.job(id) else { return };
        match &mut job.task {
            Task::Send(sending) => {
                sending.phase = SendingPhase::Asking;
                if !sending.here {
                    return self.lost_here(id);
                }
            }
            Task::Receive(inbound) => {
                inbound.place = Whereabouts::Here;
                if !inbound.stored && inbound.reception == Reception::Over {
                    return self.helper_has_lost_it(id);
                }
                if inbound.relayed && !job.accepted {
                    // Pages that only the helper had are lost: the sender begins anew.
                    return self.reception_fails(id);
                }
                if inbound.page == Page::Relaying {
                    inbound.page = Page::Waits;
                    self.stop_inquiry(id);
                    return self.diagnose(id);
                }
            }
        }
        match self.inquiry(id) {
            Some(_) => self.choose_way(id),
            None => self.start_again(id),
        }
    }

    /// A helper does not know a document that it was to send. The mirror may have taken the job over, and have told the
    /// helper to drop it. So the mirror is asked first whose the job is. Returns whether the job is suspended or given up.
    pub(super) fn asks_mirror(&mut self, id: JobId, helper: Link) -> bool {
        let Some(job) = self.job(id).filter(|job| job.is_owner) else { return false };
        let is_gone = job.handing().is_some_and(|it| it.gone && it.link == helper);
        let is_with_it = job.helper() == Some(helper);
        let Task::Send(sending) = &mut job.task else { return false };
        if !(is_gone || is_with_it) {
            return false;
        }
        if job.has_former_mirror {
            // The former mirror may have taken the job over, and can't be asked.
            self.out.put(Output::InDoubt(id));
            let gives_up = self.settings.delivery == Delivery::AtMostOnce;
            if gives_up {
                self.end(id, CallResult::Unknown);
            }
            return gives_up;
        }
        let Copy::At(copy) = job.copy else { return false };
        sending.phase = SendingPhase::Asking;
        job.checking = true;
        if self.is_dead(copy.peer) {
            self.copy_holder_is_dead(id, copy.peer);
        } else {
            self.ask_status(id, copy, Side::Giver);
        }
        true
    }

    /// Asks the helper about the hand-over. Takes the document back if its transfer lasts too long.
    pub(super) fn hurry(&mut self, id: JobId) {
        let settings = self.settings;
        if self.turns_to_copy(id) {
            return;
        }
        let hand_over = self.job(id).and_then(|job| job.handing_mut());
        if let Some(hand_over) = hand_over.filter(|hand_over| !hand_over.gone) {
            hand_over.asked += 1;
            let too_long = settings.confirm_after * u64::from(hand_over.asked);
            if too_long >= settings.check_after {
                self.withdraw(id);
                return self.not_handed_over(id);
            }
        }
        self.ask_helper(id);
    }

    fn start_again(&mut self, id: JobId) {
        match self.job(id).map(|job| &job.task) {
            Some(Task::Send(_)) => self.try_everything(id),
            Some(Task::Receive(inbound)) if inbound.page == Page::Waits => self.diagnose(id),
            _ => self.rests(id),
        }
    }

    /// A helper has died with a document. Whether it was sent is in doubt. A received one is still here, or is in the
    /// helper's storage until that is back.
    pub(super) fn lost_sight_of(&mut self, id: JobId) {
        let settings = self.settings;
        if self.turns_to_copy(id) {
            return;
        }
        let Some(job) = self.job(id) else { return };
        let accepted = job.accepted;
        let is_on_its_way = job.handing().is_some_and(|hand_over| !hand_over.gone);
        if is_on_its_way {
            self.withdraw(id);
        }
        let Some(job) = self.job(id) else { return };
        match &mut job.task {
            Task::Send(_) if is_on_its_way => self.not_handed_over(id),
            Task::Send(sending) => {
                let waits = waits_for_the_dead(sending, settings);
                self.out.put(Output::InDoubt(id));
                if !waits {
                    self.not_handed_over(id);
                }
            }
            // It is nowhere else that can be reached: the helper may come back with it.
            Task::Receive(Inbound { stored: false, .. }) if accepted => {}
            Task::Receive(Inbound { place: Whereabouts::Handing(hand_over), .. }) => {
                let hand_over = *hand_over;
                self.not_handed_over(id);
                self.may_come_back(id, hand_over);
            }
            Task::Receive(_) => self.helper_has_lost_it(id),
        }
    }

    /// The dead helper may have the document. That counts as a copy, in case this server's storage fails. (Not with
    /// second copies: then there is another.)
    fn may_come_back(&mut self, id: JobId, hand_over: HandOver) {
        let mirrors = self.mirrors();
        if let Some(job) = self.job(id)
            && hand_over.gone
            && !mirrors
        {
            job.copy = Copy::At(hand_over.link);
        }
    }

    /// The helper has lost the document: its storage failed.
    pub(super) fn helper_has_lost_it(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let copy = job.copy;
        match &mut job.task {
            Task::Send(_) => self.not_handed_over(id),
            Task::Receive(inbound) if inbound.stored => {
                inbound.place = Whereabouts::Here;
                self.goes_on_showing(id);
            }
            Task::Receive(inbound) => {
                inbound.place = Whereabouts::Here;
                match copy {
                    Copy::At(link) => self.rely_on_copy(id, link),
                    _ => self.is_lost(id),
                }
            }
        }
    }

    /// If only a dead helper and a living mirror have a received document, their roles are swapped: the mirror works on
    /// it, and the helper has the second copy when it is back. Returns whether they were.
    fn turns_to_copy(&mut self, id: JobId) -> bool {
        let Some(job) = self.job(id) else { return false };
        let Copy::At(copy) = job.copy else { return false };
        let helper = job.given_to();
        let is_only_there = job.accepted && job.as_inbound().is_some_and(|inbound| !inbound.stored);
        let Some(helper) = helper.filter(|_| is_only_there) else { return false };
        if !self.is_dead(helper.peer) || self.is_dead(copy.peer) {
            return false;
        }
        self.rely_on_copy(id, copy);
        if let Some(job) = self.job(id) {
            job.copy = Copy::At(helper);
        }
        true
    }

    /// A helper reports the result (**m**). "Sent" counts even from a hand-over that was given up in doubt.
    pub(super) fn helper_reports(&mut self, id: JobId, link: Link, result: CallResult) {
        let mirrors = self.mirrors();
        let has_copy = self.who_has_copy(id).is_some();
        // With second copies the result is kept twice, too, until the client knows it.
        let is_second = mirrors && !has_copy && self.job(id).is_some_and(|job| job.is_owner);
        if !is_second {
            self.send(link.peer, Message::Acknowledged { job: id, round: link.round });
        }
        let Some(job) = self.job(id) else { return };
        // An owner names no round. Rounds of two servers are never compared, since each server numbers its own.
        let is_from_owner = |tie: &Link| link.round == 0 && tie.peer == link.peer;
        if job.is_only_mirror() && job.replica_of.as_ref().is_some_and(is_from_owner) {
            if let Some(sending) = job.as_send() {
                sending.phase = SendingPhase::Ended(result);
                if result == CallResult::Sent {
                    self.out.put(Output::Discard(id));
                }
            }
            return;
        }
        if let Some(tie) = job.delegator.filter(is_from_owner) {
            // It is over for whom this server works for.
            return self.is_withdrawn(id, tie);
        }
        if job.is_ended() || job.as_send().is_none() || job.is_only_mirror() {
            return;
        }
        let claimed = job.inquiry.as_ref().is_some_and(|inquiry| {
            inquiry.stage == super::job::Stage::Claiming && inquiry.round == link.round
        });
        let was_copied = job.copy_link() == Some(link);
        if job.given_to() == Some(link) || claimed || was_copied {
            if job.awaits_acceptance() {
                // The peer had it from the same terminal.
                job.accepted = true;
                self.out.put(Output::Accept(id));
            }
            // A former owner may answer a second copy with the result while this server calls.
            self.stop_call(id);
            self.end(id, result);
            return self.next_asks();
        }
        if result == CallResult::Sent {
            self.withdraw(id);
            self.stop_call(id);
            self.end(id, result);
        }
    }

    /// The helper has shown the image (**h**): the job is over, and so it is for whomever this
    /// server works for.
    pub(super) fn helper_has_shown(&mut self, id: JobId, link: Link) {
        self.send(link.peer, Message::Acknowledged { job: id, round: link.round });
        if self.job(id).is_some_and(|job| job.given_to() == Some(link)) {
            self.image_is_shown(id);
        }
    }

    /// The image has been shown, here or by a helper.
    pub(super) fn image_is_shown(&mut self, id: JobId) {
        let own = self.server.setup.id;
        self.stop_inquiry(id);
        let Some(job) = self.job(id) else { return };
        if job.is_owner {
            job.term = Term::over(own);
        }
        let (delegator, keeps_document) = (job.delegator, job.replica_of.is_some());
        let is_submitted = job.awaits_acceptance();
        let Some(inbound) = job.as_inbound() else { return };
        inbound.showing = Showing::Done;
        inbound.reception = Reception::Over;
        inbound.place = Whereabouts::Here;
        if let Some(link) = delegator {
            if !keeps_document {
                self.out.put(Output::Discard(id));
            }
            return self.send(link.peer, Message::TransferComplete { job: id, round: link.round });
        }
        if is_submitted {
            // Another terminal has submitted it, and need not keep it for longer.
            self.out.put(Output::Accept(id));
        }
        self.finish(id);
    }
}
