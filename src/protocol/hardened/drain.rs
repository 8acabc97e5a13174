//! A planned drain: an administrator takes the server out of use. It accepts nothing new, and finishes its calls. Peers adopt
//! its jobs with their clients. If no peer has room or a line, it works on them itself.

use super::job::{Job, Link, SendingPhase, Task};
use super::{Mutant, Step};
use crate::ids::JobId;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{Message, Purpose};
use crate::protocol::parts::Part;

impl<O: Outbox> Step<'_, O> {
    pub(super) fn drain(&mut self, draining: bool) {
        self.server.draining = draining;
        if !draining {
            return;
        }
        for id in self.ids() {
            self.evacuate(id);
        }
        self.rearm_retry_timers();
    }

    /// Whether a drain moves this job to a peer. A received fax with a second copy stays: its mirror takes it over when the
    /// server stops. An outgoing one would be in doubt then.
    pub(super) fn gives_away(&self, job: &Job) -> bool {
        let is_left_to_mirror =
            || self.mirrors() && job.is_owner && matches!(job.task, Task::Receive(_));
        self.server.draining && !is_left_to_mirror()
    }

    /// As [`Self::gives_away`], by the job's id.
    pub(super) fn is_leaving(&self, id: JobId) -> bool {
        self.server.draining && self.server.jobs.get(id).is_some_and(|job| self.gives_away(job))
    }

    /// Asks peers to adopt the job, unless it is busy. A peer's fax that waits for its `send-at` is offered back.
    pub(super) fn evacuate(&mut self, id: JobId) {
        let drops = self.is(Mutant::DrainDrops);
        if !self.is_leaving(id) {
            return;
        }
        let waits = self.job(id).filter(|job| job.awaits_send_time() && !job.checking);
        if let Some(link) = waits.and_then(|job| job.delegator) {
            return self.offer_back(id, link);
        }
        let Some(job) = self.job(id).filter(|job| job.is_movable()) else { return };
        if let Some(link) = job.helper() {
            if job.is_owner {
                self.give_away(id, link);
            }
            return;
        }
        let rests = job.is_idle();
        match &mut job.task {
            Task::Send(sending) => match sending.phase {
                SendingPhase::Redialling => {
                    self.out.put(Output::Disarm(Timer::Redial(id)));
                    self.in_trouble(id, Part::Unit);
                }
                SendingPhase::Diagnosing | SendingPhase::Waiting(_) => {
                    self.leave_queue(id);
                    self.in_trouble(id, Part::Unit);
                }
                _ => {}
            },
            Task::Receive(_) if rests && drops => self.forget_and_discard(id),
            Task::Receive(_) if rests => self.in_trouble(id, Part::Storage),
            Task::Receive(_) => {}
        }
    }

    /// Asks the peer that this server works for to take the fax back, by a notice to it alone. The fax stays here until the
    /// peer withdraws it, since this may be its only copy.
    pub(super) fn offer_back(&mut self, id: JobId, link: Link) {
        let Some(room) = self.job(id).map(|job| job.size) else { return };
        let round = self.next_round();
        self.send(link.peer, Message::Notice { trouble: Part::Unit, job: id, round, room });
    }

    /// The helper is to take over the client as well.
    pub(super) fn give_away(&mut self, id: JobId, link: Link) {
        let (copy, round, purpose) = (link.round, link.round, Purpose::Adopt);
        self.send(link.peer, Message::Assigned { job: id, copy, round, purpose });
    }
}
