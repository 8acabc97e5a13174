//! What a server does after a restart, after its storage has failed, and when a retry timer runs out.

use super::job::{Copy, Job, Page, Reception, SendingPhase, Showing, Task, Whereabouts};
use super::peers::Reach;
use super::waits::waits_for_the_dead;
use super::{Mutant, Server, Step};
use crate::ids::JobId;
use crate::protocol::choice::Memory;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{CallResult, Side};
use crate::protocol::options::Delivery;

impl Server {
    /// Clears what a stop ends: promises, the queue for a line, what peers have told. All peers count as alive until they are
    /// silent for too long.
    pub(super) fn forget_run(&mut self) {
        self.congested = false;
        self.waiting_for_line.clear();
        self.promises.clear();
        self.memory = Memory::default();
        for peer in &mut self.peers {
            (peer.reach, peer.awaits_line, peer.is_slow) = (Reach::Lan, false, false);
        }
    }
}

impl<O: Outbox> Step<'_, O> {
    /// The server is up. It knows its journal, but not what has happened since. Before a job goes on, the peers are asked
    /// that may have decided something about it.
    pub(super) fn restarted(&mut self) {
        self.server.forget_run();
        self.meet_peers();
        self.look_at_state();
        self.tell_adopted(|_| true);
        if self.is(Mutant::JournalNotRead) {
            return;
        }
        for id in self.ids() {
            self.recover(id);
        }
        self.rearm_retry_timers();
    }

    /// The client may not have heard that this job is accepted, and have turned to a peer: these are asked before the job goes on.
    pub(super) fn may_be_unheard(&mut self, id: JobId) {
        let (own, has_peers) = (self.server.setup.id, !self.server.peers.is_empty());
        if let Some(job) = self.job(id).filter(|job| has_peers && job.is_about_to_be_sent()) {
            job.claimed_from = Some(own);
        }
    }

    fn recover(&mut self, id: JobId) {
        let drops_copies = self.is(Mutant::CopiesDroppedAtRestart);
        let Some(job) = self.job(id) else { return };
        if drops_copies && job.is_only_mirror() {
            return self.forget_and_discard(id);
        }
        self.end_inquiry(id);
        let Some(job) = self.job(id) else { return };
        job.armed = None;
        if let Copy::Sending { gone, timeouts, .. } = &mut job.copy {
            (*gone, *timeouts) = (true, 0);
        }
        // Its time may have come, or be over, since: the clock is asked before it goes on.
        job.handling.deferred |= job.handling.expires;
        if job.is_ended() {
            // A terminal that had submitted it again has broken off, and is told the result.
            job.accepted |= job.awaits_acceptance();
        }
        if job.awaits_acceptance() && job.delegator.is_none() {
            // The terminal has not been told, and submits it again.
            self.hand_back(id);
            self.drop_copy(id);
            self.let_go(id);
            return self.recover(id);
        }
        if let Task::Receive(inbound) = &mut job.task {
            if !matches!(inbound.showing, Showing::NotAsked | Showing::Done) {
                inbound.showing = Showing::Unsure;
            }
            if inbound.reception != Reception::Over {
                if !job.accepted {
                    return self.reception_breaks(id);
                }
                inbound.reception = Reception::Over;
            }
        }
        match job.other_side() {
            Some((link, side)) if !job.is_ended() || job.is_only_mirror() => {
                job.checking = true;
                self.ask_status(id, link, side);
            }
            _ => {
                job.checking = false;
                self.resume(id);
            }
        }
    }

    /// Continues the job from its state in the journal.
    pub(super) fn resume(&mut self, id: JobId) {
        self.await_expiry(id);
        let Some(job) = self.job(id) else { return };
        job.checking = false;
        if let Some(of) = job.claimed_from {
            return self.claim(id, of);
        }
        if job.delegator.is_some() && !job.accepted {
            // It is this server's when a second copy exists.
            return self.send_copy(id);
        }
        let forgets_call = self.is(Mutant::CallForgotten);
        let at_most_once =
            self.settings.delivery == Delivery::AtMostOnce && !self.is(Mutant::SentAgain);
        let Some(job) = self.job(id) else { return };
        let helper = job.given_to();
        if helper.is_some_and(|link| self.is_dead(link.peer)) {
            self.lost_sight_of(id);
            return self.rests(id);
        }
        let Some(job) = self.job(id) else { return };
        let helps_or_owns = job.is_owner || job.delegator.is_some();
        let has_offers = job.inquiry.is_some();
        match &mut job.task {
            Task::Send(sending) => match sending.phase {
                SendingPhase::Handing(_) | SendingPhase::With(_) => {
                    if let SendingPhase::Handing(hand_over) = &mut sending.phase {
                        hand_over.gone = true;
                    }
                    self.ask_helper(id);
                }
                SendingPhase::Ended(_) => self.tell_result(id),
                SendingPhase::Calling if forgets_call => self.start_sending(id),
                SendingPhase::Calling => {
                    self.out.put(Output::InDoubt(id));
                    if at_most_once || self.has_used_up_dials(id) {
                        self.end(id, CallResult::Unknown);
                    } else {
                        self.start_sending(id);
                    }
                }
                SendingPhase::Resting if !helps_or_owns => {}
                SendingPhase::Asking if has_offers && sending.here => self.choose_way(id),
                _ => self.start_sending(id),
            },
            Task::Receive(inbound) => {
                if let Whereabouts::Handing(hand_over) = &mut inbound.place {
                    hand_over.gone = true;
                    self.ask_helper(id);
                }
                self.rests(id);
            }
        }
        if matches!(self.job(id).map(|job| job.copy), Some(Copy::Wanted(_))) {
            self.send_copy(id);
        }
    }

    /// The retry timer has run out: what the job waits for is asked for, or tried again. There is a case for each wait in
    /// [`super::job::Job::retry_delay`].
    pub(super) fn on_retry_timeout(&mut self, id: JobId) {
        let settings = self.settings;
        let delegator = self.job(id).and_then(|job| job.delegator);
        if let Some(link) = delegator.filter(|link| self.is_dead(link.peer)) {
            // Its mirror would have asked about the job by now.
            return self.holder_adopts(id, link.peer);
        }
        let Some(job) = self.job(id) else { return };
        if job.checking && matches!(job.copy, Copy::Sending { .. }) {
            return self.copy_is_overdue(id);
        }
        if job.checking {
            return match job.other_side() {
                Some((link, side)) if !self.is_dead(link.peer) => self.ask_status(id, link, side),
                Some(_) if self.settings.delivery == Delivery::AtMostOnce => self.gives_up(id),
                _ => self.resume(id),
            };
        }
        match job.copy {
            Copy::Sending { .. } => self.copy_is_overdue(id),
            Copy::Wanted(_) if job.is_ended() => job.copy = Copy::None,
            Copy::Wanted(_) => self.send_copy(id),
            Copy::None | Copy::At(_) => {
                match self.server.jobs.get(id).and_then(|job| self.mirror_to_poll(job)) {
                    Some(link) => self.ask_status(id, link, Side::Giver),
                    None => self.replace_dead_mirror(id),
                }
            }
        }
        let Some(job) = self.job(id) else { return };
        let only_mirrors = job.is_only_mirror();
        let tie = job.delegator.or(job.replica_of);
        let helper = job.given_to();
        let awaits_send_time = job.awaits_send_time();
        match &mut job.task {
            Task::Send(_) if awaits_send_time => self.evacuate(id),
            Task::Send(sending) => match sending.phase {
                SendingPhase::Handing(_) | SendingPhase::With(_) => {
                    let waits = waits_for_the_dead(sending, settings);
                    let Some(link) = helper else { return };
                    if waits && self.is_dead(link.peer) {
                        return self.end(id, CallResult::Unknown);
                    }
                    self.hurry(id);
                }
                SendingPhase::Waiting(_) => self.try_everything(id),
                SendingPhase::Ended(_) if settings.is(Mutant::ResultToldOnce) => return,
                SendingPhase::Ended(_) if !only_mirrors => return self.tell_result(id),
                _ => {}
            },
            Task::Receive(_) => self.on_inbound_retry_timeout(id),
        }
        let is_over = |job: &mut Job| job.is_ended() && !only_mirrors;
        let Some(link) = tie.filter(|_| !self.job(id).is_some_and(is_over)) else { return };
        self.ask_status(id, link, Side::Taker);
    }

    /// At most once: whether the document was sent can't be found out, so it is given up.
    fn gives_up(&mut self, id: JobId) {
        if let Some(job) = self.job(id) {
            job.checking = false;
        }
        if self.job(id).is_some_and(|job| job.as_send().is_some() && !job.is_ended()) {
            self.end(id, CallResult::Unknown);
        } else {
            self.resume(id);
        }
    }

    fn on_inbound_retry_timeout(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let helper = job.given_to();
        let delegator = job.delegator;
        let Some(inbound) = job.as_inbound() else { return };
        if inbound.reception == Reception::Broken {
            return self.forget_and_discard(id);
        }
        if inbound.showing == Showing::Sent {
            inbound.showing = Showing::Unsure;
        }
        if helper.is_some() {
            self.hurry(id);
        } else if inbound.page == Page::Waits {
            self.diagnose(id);
        } else if inbound.showing == Showing::WaitingForImaging {
            self.decode_again(id);
        } else if inbound.showing == Showing::Done
            && let Some(link) = delegator
        {
            let round = link.round;
            let message = crate::protocol::Message::TransferComplete { job: id, round };
            return self.send(link.peer, message);
        } else {
            self.evacuate(id);
        }
        self.remind(id);
    }

    /// The storage has lost its documents. Jobs with a copy elsewhere go on there. Peers that count on this server are told.
    pub(super) fn storage_failed(&mut self) {
        for id in self.ids() {
            self.document_is_lost(id);
        }
        self.rearm_retry_timers();
    }

    fn document_is_lost(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        if job.is_ended() && job.is_only_mirror() {
            // The result is in the journal, and is what its server may still rely on.
            return;
        }
        if let Some(link) = job.replica_of.take() {
            self.say_void(id, link, Side::Taker);
        }
        let Some(job) = self.job(id) else { return };
        if !job.is_owner && job.delegator.is_none() {
            return self.forget_and_discard(id);
        }
        if job.is_ended() {
            job.accepted |= job.awaits_acceptance();
            return;
        }
        // What is still to be copied is gone.
        let is_elsewhere =
            matches!(job.copy, Copy::None | Copy::At(_) | Copy::Sending { gone: true, .. });
        if !is_elsewhere {
            self.drop_copy(id);
        }
        let Some(job) = self.job(id) else { return };
        if job.awaits_acceptance() {
            // The terminal has it still.
            self.stop_call(id);
            self.hand_back(id);
            return self.forget_and_discard(id);
        }
        let copy = job.copy_link();
        let accepted = job.accepted;
        let handing = job.handing();
        let is_claimed = job.claimed_from.is_some();
        match &mut job.task {
            Task::Send(sending) => {
                let phase = sending.phase;
                sending.here = false;
                match phase {
                    SendingPhase::With(_) => return,
                    SendingPhase::Handing(hand_over) if hand_over.gone => return,
                    SendingPhase::Calling => {
                        self.out.put(Output::HangUp(id));
                        self.out.put(Output::InDoubt(id));
                        if self.settings.delivery == Delivery::AtMostOnce {
                            return self.end(id, CallResult::Unknown);
                        }
                    }
                    SendingPhase::Redialling => self.out.put(Output::Disarm(Timer::Redial(id))),
                    _ => {}
                }
                self.stop_inquiry(id);
                self.leave_queue(id);
                self.withdraw(id);
                self.lost_here(id);
            }
            Task::Receive(inbound) => {
                inbound.stored = false;
                if accepted && handing.is_some_and(|hand_over| !hand_over.gone) {
                    self.withdraw(id);
                    if let Some(inbound) = self.inbound(id) {
                        inbound.place = Whereabouts::Here;
                    }
                }
                let Some(inbound) = self.inbound(id) else { return };
                if accepted {
                    inbound.reception = Reception::Over;
                }
                match (inbound.place, inbound.reception, copy) {
                    (Whereabouts::At(_), ..) => {}
                    // Whoever works on it has it.
                    (Whereabouts::Here, Reception::Over, None) if is_claimed => {}
                    (Whereabouts::Handing(hand_over), Reception::Over, _) if hand_over.gone => {}
                    (Whereabouts::Here, Reception::Over, Some(link)) => {
                        self.stop_inquiry(id);
                        if let Some(job) = self.job(id) {
                            job.claimed_from = None;
                        }
                        self.rely_on_copy(id, link);
                    }
                    (_, Reception::Over | Reception::Broken, _) => self.is_lost(id),
                    _ => self.reception_fails(id),
                }
            }
        }
    }

    /// A job that was taken over is lost here. If its former owner has not heard of the takeover, it may have the document,
    /// and goes on when it is back. Returns whether that is so.
    pub(super) fn hand_back(&mut self, id: JobId) -> bool {
        let before = self.server.adopted.len();
        self.server.adopted.retain(|it| it.job != id);
        self.server.adopted.len() < before
    }

    /// Whether this server's storage has the document.
    pub(super) fn has_document(&mut self, id: JobId) -> bool {
        self.job(id).is_some_and(|job| job.has_document())
    }
}
