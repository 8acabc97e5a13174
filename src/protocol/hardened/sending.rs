//! Main control (59) of documents to be sent: coding (62), calling (63), redialling, waiting, and
//! the result (60).

use super::job::{Copy, Job, Reception, Sending, SendingPhase, Stage, Task, Whereabouts};
use super::{Mutant, Server, Step};
use crate::ids::JobId;
use crate::protocol::interface::{CallEnd, Findings, Outbox, Output, Timer};
use crate::protocol::message::{CallResult, Message, Side, Term};
use crate::protocol::options::Delivery;
use crate::protocol::parts::Part;

impl<O: Outbox> Step<'_, O> {
    pub(super) fn sending(&mut self, id: JobId) -> Option<&mut Sending> {
        self.job(id).and_then(Job::as_send)
    }

    fn in_phase(&mut self, id: JobId, phase: SendingPhase) -> Option<&mut Sending> {
        self.job(id)
            .filter(|job| !job.checking)
            .and_then(Job::as_send)
            .filter(|sending| sending.phase == phase)
    }

    /// A terminal submits a document. One that comes again is told again that it was accepted.
    pub(super) fn submitted(&mut self, id: JobId, message: Message) {
        if let Some(job) = self.job(id) {
            let only_mirror = job.is_only_mirror();
            if !job.is_owner && !only_mirror && job.as_inbound().is_some() {
                // Its owner has taken it over from this client. No result will tell the client so, and the owner can't know that
                // the client has turned here.
                return self.out.put(Output::Accept(id));
            }
            if job.is_owner && job.accepted {
                if self.who_has_copy(id).is_some() || !self.mirrors() {
                    self.out.put(Output::Accept(id));
                } else if let Some(job) = self.job(id) {
                    // It was taken over from a server that had not accepted it.
                    job.accepted = false;
                    let is_ended = job.is_ended();
                    let is_coming = matches!(job.copy, Copy::Wanted(_) | Copy::Sending { .. });
                    let is_lost = match &job.task {
                        Task::Send(sending) => !sending.here,
                        Task::Receive(inbound) => {
                            !inbound.stored && inbound.place == Whereabouts::Here
                        }
                    };
                    if !is_ended && (is_lost || !is_coming) {
                        // (Here it may have been lost since.)
                        job.mark_stored();
                        self.want_copy(id);
                    }
                }
            }
            if !only_mirror {
                return;
            }
        }
        let Some(mut job) = Job::handed_over(message, SendingPhase::Accepting) else { return };
        // The server whose second copy is here may have accepted it or not: it stays what it is, too.
        let own = self.server.setup.id;
        job.term = job.term.after(own);
        if let Some(former) = self.job(id) {
            job.replica_of = former.replica_of;
            job.term = Term { server: own, ..former.term };
        }
        self.forget(id);
        job.is_owner = true;
        job.accepted = false;
        self.server.jobs.insert(job);
        self.await_expiry(id);
        if !self.want_copy(id) {
            self.accept(id);
        }
    }

    /// Waits, if the document is deferred. Otherwise diagnoses the parts that are needed to send it. Without living peers
    /// there is nobody to ask, so it goes ahead at once.
    pub(super) fn start_sending(&mut self, id: JobId) {
        let alone = self.living().next().is_none();
        let gives_away = self.is_leaving(id);
        self.leave_queue(id);
        let Some(job) = self.job(id) else { return };
        let moves_out = gives_away && job.is_owner && job.is_movable() && !job.asked_in_vain();
        let (deferred, overdue) = (job.handling.deferred, job.overdue);
        let Some(sending) = job.as_send() else { return };
        if overdue {
            return self.end(id, CallResult::TimedOut);
        }
        if !sending.here {
            return self.lost_here(id);
        }
        sending.phase = SendingPhase::Diagnosing;
        if moves_out {
            self.evacuate(id);
        } else if deferred {
            self.await_send_time(id);
        } else if alone {
            self.send_by_own_means(id);
        } else {
            self.diagnose(id);
        }
    }

    fn await_send_time(&mut self, id: JobId) {
        if let Some(sending) = self.sending(id) {
            sending.phase = SendingPhase::Redialling;
            self.out.put(Output::Await(Timer::Redial(id)));
        }
    }

    pub(super) fn job_diagnosed(&mut self, id: JobId, findings: Findings) {
        let Some(job) = self.job(id).filter(|job| !job.checking) else { return };
        job.size = findings.size;
        let in_vain = job.asked_in_vain();
        let Some(sending) = job.as_send() else { return self.inbound_diagnosed(id, findings) };
        if sending.phase != SendingPhase::Diagnosing {
            return;
        }
        match findings.unusable.first_trouble() {
            None => self.send_by_own_means(id),
            Some(_) if in_vain => self.send_by_own_means(id),
            Some(trouble) => {
                self.in_trouble(id, trouble);
                self.remember_home(id, &findings);
            }
        }
    }

    /// Whether this server has made all the calls for the job that it may.
    pub(super) fn has_used_up_dials(&mut self, id: JobId) -> bool {
        let dials = self.server.setup.retries.dials;
        self.sending(id).is_some_and(|sending| sending.calls >= dials)
    }

    /// Codes the document where it is not coded yet, then calls. Every call begins here, so the send time and the limit on
    /// dials are enforced here.
    pub(super) fn send_by_own_means(&mut self, id: JobId) {
        if self.has_used_up_dials(id) {
            return self.end(id, CallResult::Broken);
        }
        let Some(job) = self.job(id) else { return };
        if job.handling.deferred {
            return self.await_send_time(id);
        }
        let delegator = job.delegator;
        let Some(sending) = job.as_send() else { return };
        if sending.coded {
            sending.phase = SendingPhase::Calling;
            sending.calls += 1;
            let to = sending.to;
            self.out.put(Output::Dial { job: id, to });
            // The line that was set aside for this is being used.
            if let Some(link) = delegator {
                self.drop_promise(link.peer, id);
            }
        } else {
            sending.phase = SendingPhase::Coding;
            self.out.put(Output::Code(id));
        }
    }

    /// Image processing is done with a document.
    pub(super) fn coded(&mut self, id: JobId) {
        let Some(sending) = self.in_phase(id, SendingPhase::Coding) else {
            return self.inbound_decoded(id);
        };
        sending.coded = true;
        sending.phase = SendingPhase::Asking;
        let offers = self.inquiry(id).map_or(0, |inquiry| inquiry.offers.len());
        match self.inquiry(id).map(|inquiry| inquiry.stage) {
            Some(Stage::Coding) => self.choose_way(id),
            // An offer has come late, while it was being coded.
            Some(Stage::InVain) if offers > 0 => self.conclude(id),
            _ => self.send_by_own_means(id),
        }
    }

    /// Image processing has failed before it was done with a document.
    pub(super) fn coding_failed(&mut self, id: JobId) {
        if self.in_phase(id, SendingPhase::Coding).is_some() {
            self.in_trouble(id, Part::Imaging);
        } else {
            self.inbound_not_decoded(id);
        }
    }

    pub(super) fn call_ended(&mut self, id: JobId, end: CallEnd) {
        if self.sending(id).is_none() {
            return self.reception_ended(id, end);
        }
        let Some(sending) = self.in_phase(id, SendingPhase::Calling) else { return };
        if end == CallEnd::NotDialled {
            sending.calls = sending.calls.saturating_sub(1);
        }
        let counts = self.is(Mutant::BrokenCallCounts);
        let nobody_to_ask = self.living().next().is_none();
        let joins_queues = self.joins_queues();
        let Some(job) = self.job(id) else { return };
        let joins_queue = joins_queues && job.delegator.is_some();
        match end {
            CallEnd::Complete => self.end(id, CallResult::Sent),
            CallEnd::Broken if counts => self.end(id, CallResult::Sent),
            _ if job.overdue && end != CallEnd::Unconfirmed => self.end(id, CallResult::TimedOut),
            CallEnd::NotDialled if nobody_to_ask || joins_queue || job.asked_in_vain() => {
                self.wait_for_line(id);
            }
            // What was usable when it was diagnosed is not any more.
            CallEnd::NotDialled => self.start_sending(id),
            CallEnd::UnitFailed => self.in_trouble(id, Part::Unit),
            CallEnd::Busy => self.redial_or_give_up(id, CallResult::Busy),
            CallEnd::NoAnswer => self.redial_or_give_up(id, CallResult::NoAnswer),
            CallEnd::Broken => self.redial_or_give_up(id, CallResult::Broken),
            CallEnd::Unconfirmed => {
                self.out.put(Output::InDoubt(id));
                match self.settings.delivery {
                    Delivery::AtLeastOnce => self.redial_or_give_up(id, CallResult::Broken),
                    Delivery::AtMostOnce => self.end(id, CallResult::Unknown),
                }
            }
        }
    }

    /// The job waits for a line; one of the server's own only where there is room to wait.
    fn wait_for_line(&mut self, id: JobId) {
        let Server { setup, waiting_for_line, .. } = &*self.server;
        let left_out = self.left_to_others();
        let joins_queues = self.joins_queues();
        let full = setup.waiting_room.is_some_and(|room| waiting_for_line.len() >= room as usize);
        let Some(job) = self.job(id) else { return };
        if full && job.delegator.is_none() {
            return self.end(id, CallResult::NoLine);
        }
        let Some(sending) = job.as_send() else { return };
        sending.phase = SendingPhase::Waiting(Part::Line);
        (sending.left_out, sending.has_waited) = (left_out, joins_queues);
        let priority = job.handling.priority;
        self.server.waiting_for_line.insert(priority, id);
    }

    pub(super) fn leave_queue(&mut self, id: JobId) {
        if let Some(priority) = self.job(id).map(|job| job.handling.priority) {
            self.server.waiting_for_line.remove(priority, id);
        }
    }

    fn redial_or_give_up(&mut self, id: JobId, result: CallResult) {
        let retries = self.server.setup.retries;
        if self.job(id).is_some_and(|job| job.overdue) {
            return self.end(id, CallResult::TimedOut);
        }
        let Some(sending) = self.sending(id) else { return };
        match sending.failures.add(result, &retries).filter(|_| sending.calls < retries.dials) {
            Some(span) => {
                sending.phase = SendingPhase::Redialling;
                self.out.put(Output::Arm { timer: Timer::Redial(id), span });
            }
            None => self.end(id, result),
        }
    }

    /// Breaks off the call to the facsimile, or does not dial again.
    pub(super) fn stop_call(&mut self, id: JobId) {
        match self.sending(id).map(|sending| sending.phase) {
            Some(SendingPhase::Calling) => self.out.put(Output::HangUp(id)),
            Some(SendingPhase::Redialling) => self.out.put(Output::Disarm(Timer::Redial(id))),
            _ => {}
        }
    }

    /// The redial timer has fired, or the driver [returns a dial](crate::protocol::Assumptions::takes_back_dials).
    pub(super) fn redial(&mut self, id: JobId) {
        if self.job(id).is_some_and(|job| job.is_only_mirror()) {
            self.postponement_ends(id);
        } else if let Some(sending) = self.in_phase(id, SendingPhase::Calling) {
            sending.calls = sending.calls.saturating_sub(1);
            sending.phase = SendingPhase::Waiting(Part::Unit);
            let delegator = self.job(id).and_then(|job| job.delegator);
            if let Some(link) = delegator.filter(|_| self.server.draining) {
                // A wait for the send window would block the drain.
                self.offer_back(id, link);
            }
        } else if self.in_phase(id, SendingPhase::Redialling).is_some() {
            if let Some(job) = self.job(id) {
                job.handling.deferred = false;
            }
            self.try_everything(id);
        }
    }

    /// A document expires. A call or a helper's work on it goes on; if that fails, the document is given up.
    pub(super) fn expires(&mut self, id: JobId) {
        let Some(job) = self.job(id).filter(|job| !job.is_only_mirror()) else { return };
        let is_open = job.checking || job.claimed_from.is_some();
        if job.awaits_acceptance() && job.delegator.is_none() {
            // Its terminal has it still, and knows by itself. A job that was taken over may be in a call already.
            self.stop_call(id);
            self.out.put(Output::Expired(id));
            self.drop_copy(id);
            return self.let_go(id);
        }
        let Some(sending) = job.as_send() else { return self.inbound_expires(id) };
        match sending.phase {
            SendingPhase::Ended(_) => {}
            SendingPhase::Calling | SendingPhase::Handing(_) | SendingPhase::With(_) => {
                job.overdue = true;
            }
            _ if is_open => job.overdue = true,
            _ => {
                self.stop_call(id);
                self.end(id, CallResult::TimedOut);
            }
        }
    }

    /// Own means first, then the peers, as for a new job.
    pub(super) fn try_everything(&mut self, id: JobId) {
        self.stop_inquiry(id);
        self.start_sending(id);
    }

    /// A part can be used again.
    pub(super) fn usable(&mut self, part: Part) {
        match part {
            Part::Storage => self.room_is_free(),
            // The driver tells of each idle line when the unit has been repaired.
            Part::Line => {
                self.call_peers();
                if let Some(id) = self.server.waiting_for_line.pop() {
                    self.send_by_own_means(id);
                    self.rearm_retry_timer(id);
                }
            }
            Part::Unit => {}
            Part::Imaging => {
                for id in self.ids() {
                    self.imaging_is_repaired(id);
                    self.rearm_retry_timer(id);
                }
            }
        }
    }

    fn imaging_is_repaired(&mut self, id: JobId) {
        if self.in_phase(id, SendingPhase::Waiting(Part::Imaging)).is_some() {
            self.try_everything(id);
        } else {
            self.decode_again(id);
        }
    }

    /// A sending is over. The client is told (**m**) until it confirms. A document that was sent is deleted at once, any other
    /// when the client knows.
    pub(super) fn end(&mut self, id: JobId, result: CallResult) {
        let own = self.server.setup.id;
        self.stop_inquiry(id);
        self.leave_queue(id);
        if let Some(link) = self.job(id).and_then(|job| job.delegator) {
            // A line that was set aside for it and not used.
            self.drop_promise(link.peer, id);
        }
        let Some(job) = self.job(id) else { return };
        job.claimed_from = None;
        if job.is_owner {
            job.term = Term::over(own);
        }
        let keeps_document = job.replica_of.is_some();
        let Some(sending) = job.as_send() else { return };
        sending.phase = SendingPhase::Ended(result);
        if result == CallResult::Sent && !keeps_document {
            self.out.put(Output::Discard(id));
        }
        let copy = self.job(id).map(|job| job.copy);
        if let Some(Copy::At(link) | Copy::Sending { link, gone: true, .. }) = copy {
            // Should this server die before the client knows, its mirror tells it.
            self.send(link.peer, Message::Result { job: id, round: 0, result });
        } else {
            self.drop_copy(id);
        }
        self.tell_result(id);
    }

    /// The result of one of this server's own jobs, if its client does not know it yet.
    pub(super) fn untold_result(&mut self, id: JobId) -> Option<CallResult> {
        match self.job(id).filter(|job| job.is_owner)?.task {
            Task::Send(Sending { phase: SendingPhase::Ended(result), .. }) => Some(result),
            _ => None,
        }
    }

    /// Tells the result to the client, or to the server that asked for help.
    pub(super) fn tell_result(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let (delegator, terminal) = (job.delegator, job.terminal);
        if job.is_only_mirror() {
            return;
        }
        let Some(&mut Sending { phase: SendingPhase::Ended(result), .. }) = job.as_send() else {
            return;
        };
        if let Some(link) = delegator {
            self.send(link.peer, Message::Result { job: id, round: link.round, result });
            if self.is(Mutant::ResultNotKept) {
                self.help_is_over(id);
            }
        } else {
            self.out.put(Output::tell_result(terminal, id, result));
        }
    }

    /// The terminal has taken the last message about this job.
    pub(super) fn told(&mut self, id: JobId) {
        let Some(job) = self.job(id).filter(|job| job.is_owner) else { return };
        if job.is_ended() {
            return self.finish(id);
        }
        // (Else it was about what came in an earlier call.)
        if let Some(inbound) = job.as_inbound().filter(|it| it.reception == Reception::Over) {
            inbound.told = true;
            if job.overdue {
                // So it has not got the image.
                self.inbound_expires(id);
            }
        }
    }

    /// The job is over for everybody.
    pub(super) fn finish(&mut self, id: JobId) {
        let own = self.server.setup.id;
        self.is_whose(id, Term::over(own));
        if self.untold_result(id).is_some() {
            // A peer whose copy is still coming takes the job for its own, and would send the fax again.
            for peer in self.copies_coming(id) {
                self.is_to_know(id, peer, Term::over(own));
            }
        }
        self.drop_copy(id);
        if self.job(id).is_some_and(|job| job.replica_of.is_some()) {
            self.help_is_over(id);
        } else {
            self.forget_and_discard(id);
        }
        self.tell_adopted(|it| it.job == id);
    }

    /// This server's storage has lost a document that is to be sent. A peer that has a copy sends it.
    pub(super) fn lost_here(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        let in_doubt = job.claimed_from.take().is_some();
        if in_doubt {
            // Its former server may have sent it.
            self.out.put(Output::InDoubt(id));
            if self.settings.delivery == Delivery::AtMostOnce {
                return self.end(id, CallResult::Unknown);
            }
        }
        let Some(job) = self.job(id) else { return };
        match (job.copy_link(), job.delegator) {
            (Some(link), _) => self.rely_on_copy(id, link),
            (_, Some(link)) => {
                self.say_void(id, link, Side::Taker);
                self.forget_and_discard(id);
            }
            _ if self.relies_on_former_copy(id) => {}
            _ if self.hand_back(id) => self.forget_and_discard(id),
            _ if in_doubt => self.end(id, CallResult::Unknown),
            _ => self.end(id, CallResult::StorageFailed),
        }
    }
}
