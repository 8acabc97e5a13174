//! Draining: an administrator takes the server out of service. The server accepts no new jobs and
//! finishes its calls. Peers *adopt* its jobs: they become the owners, and deal with the clients
//! from then on. If no peer has disk space or a line, the server processes the jobs itself.

use super::job::{HandoverLink, Job, SendPhase, Task};
use super::{Mutant, StepContext};
use crate::base::ids::JobId;
use crate::base::units::Bytes;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::message::{HandoverPurpose, Message};
use crate::protocol::parts::Part;

impl<O: Outbox> StepContext<'_, O> {
    pub(super) fn set_draining(&mut self, draining: bool) {
        if std::mem::replace(&mut self.server.draining, draining) != draining {
            self.announce_drain();
        }
        if !draining && !self.is_replicating() {
            return;
        }
        for id in self.job_ids() {
            self.evacuate(id);
        }
        self.review_all_jobs();
    }

    /// Returns whether a drain requires jobs to be offered to peers. With two copies, the mirror
    /// is appointed instead, which needs no offer.
    pub(super) fn should_evacuate(&self) -> bool {
        self.server.draining && !self.is_replicating()
    }

    /// Returns whether the job's helper should become its owner, because this server is draining.
    pub(super) fn needs_adoption(&self, job: &Job) -> bool {
        self.should_evacuate()
            && job.is_owner
            && job.confirmed_helper().is_some_and(|link| !self.is_dead(link.peer))
    }

    /// If a drain requires the job to move, asks the peers to adopt it. Does nothing while the job
    /// is in the middle of an operation, such as a call or a transfer. A fax that this server is
    /// holding for a peer until its `send-at` time is offered back to that peer.
    pub(super) fn evacuate(&mut self, id: JobId) {
        let has_discard_bug = self.has_mutant(Mutant::DrainDrops);
        if !self.should_evacuate() {
            return;
        }
        let deferred_job = self.job(id).filter(|job| job.is_awaiting_send_time() && !job.suspended);
        if let Some(link) = deferred_job.and_then(|job| job.delegator) {
            return self.offer_back(id, link);
        }
        let Some(job) = self.job(id).filter(|job| job.is_movable()) else { return };
        if let Some(link) = job.confirmed_helper() {
            if job.is_owner {
                self.request_adoption(id, link);
            }
            return;
        }
        // A drain is reported to the peers as a shortage: of the fax modem for an outbound fax, and
        // of disk space for an inbound one.
        let is_idle = job.is_idle();
        match &mut job.task {
            Task::Send(outbound) => match outbound.phase {
                SendPhase::AwaitingDial => {
                    self.out.put(Output::Disarm(Timer::Redial(id)));
                    self.offer_to_peers(id);
                }
                SendPhase::Diagnosing | SendPhase::WaitingFor(_) => {
                    self.leave_queue(id);
                    self.offer_to_peers(id);
                }
                _ => {}
            },
            Task::Receive(_) if is_idle && has_discard_bug => self.discard_job(id),
            Task::Receive(_) if is_idle => self.request_help(id, Part::Disk),
            Task::Receive(_) => {}
        }
    }

    /// Asks the peers to adopt an outbound fax. If no diagnosis has found its size yet, one comes first, or a peer
    /// without the space for it would offer to help.
    fn offer_to_peers(&mut self, id: JobId) {
        let Some(job) = self.job(id) else { return };
        if job.size == Bytes::ZERO
            && let Some(outbound) = job.as_outbound()
        {
            outbound.phase = SendPhase::Diagnosing;
            return self.diagnose(id);
        }
        self.request_help(id, Part::Modem);
    }

    /// Asks the delegator (the peer that handed the fax over) to take the fax back, by reporting a
    /// shortage of the fax modem to that peer only. The fax stays here until the peer withdraws it,
    /// because this may be the only copy.
    pub(super) fn offer_back(&mut self, id: JobId, link: HandoverLink) {
        let Some(size) = self.job(id).map(|job| job.size) else { return };
        let round = self.next_round();
        self.send(link.peer, Message::Notice { trouble: Part::Modem, job: id, round, room: size });
    }

    /// Asks the helper at `link`, the peer that is processing the job, to become its owner (message
    /// **v** in traces).
    pub(super) fn request_adoption(&mut self, id: JobId, link: HandoverLink) {
        let document_round = link.round;
        let round = link.round;
        let purpose = HandoverPurpose::Adopt;
        self.send(link.peer, Message::Assigned { job: id, copy: document_round, round, purpose });
    }
}
