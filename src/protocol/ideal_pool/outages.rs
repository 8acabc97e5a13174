//! Failures, repairs and drains under the `ideal-pool` policy, which runs all servers as one pool.
//! Documents move to disks with space, and the remaining servers take over a failed server's work.

use super::job::{
    ImageDelivery, InboundFax, InboundPhase, JobTask, OutboundFax, OutboundPhase, PoolJob,
};
use super::{DispatcherAction, DispatcherStep, Outbox, ProcessorHealth};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{CallResult, Output, Part, Timer};

impl<O: Outbox> DispatcherStep<'_, O> {
    fn job_ids_where(&self, predicate: impl Fn(&PoolJob) -> bool) -> Vec<JobId> {
        self.pool.jobs.values().filter(|job| predicate(job)).map(|job| job.id).collect()
    }

    /// Moves the documents off the server `from`. Those for which no other disk has space stay.
    pub(super) fn evacuate(&mut self, from: ServerId) {
        for job in self.job_ids_where(|job| job.stored_at == from) {
            self.out.act(DispatcherAction::Move { job, from });
        }
    }

    /// Prepares for the imminent failure of a server's disk, by moving its documents away. Image
    /// deliveries from that server will be interrupted, and their clients will request the images
    /// again.
    pub(super) fn before_disk_failure(&mut self, server_id: ServerId) {
        self.evacuate(server_id);
        let is_being_delivered = |job: &PoolJob| match &job.task {
            JobTask::Receive(inbound) => {
                matches!(
                    inbound.delivery,
                    ImageDelivery::Transferring(assigned_server) if assigned_server == server_id
                )
            }
            JobTask::Send(_) => false,
        };
        for id in self.job_ids_where(is_being_delivered) {
            self.set_delivery(id, ImageDelivery::NotRequested);
        }
    }

    /// Handles the outcome of moving a document to the server `to`. If no other disk had space,
    /// `moved` is false. The document then stays in place, and is unavailable while its server is
    /// down.
    pub(super) fn on_move_ended(&mut self, id: JobId, to: ServerId, moved: bool) {
        let Some(job) = self.pool.jobs.get_mut(&id) else { return };
        if moved {
            job.stored_at = to;
        }
        if self.pool.is_accessible(&self.pool.jobs[&id]) {
            self.resume(id);
        } else {
            self.dequeue(id);
        }
    }

    /// Requeues a job that was waiting for an image processor or a line. Called when its document
    /// has moved or become accessible again, or its conversion has failed.
    pub(super) fn resume(&mut self, id: JobId) {
        let is_converting = self.pool.servers.iter().any(|server| server.converting == Some(id));
        match self.pool.jobs.get(&id).map(|job| &job.task) {
            Some(JobTask::Send(outbound)) => match outbound.phase {
                OutboundPhase::Encoding if !is_converting => self.enqueue_conversion(id),
                OutboundPhase::Ready => self.enqueue_for_line(id),
                _ => {}
            },
            Some(JobTask::Receive(inbound))
                if matches!(inbound.delivery, ImageDelivery::Decoding(_)) && !is_converting =>
            {
                self.enqueue_conversion(id);
            }
            _ => {}
        }
    }

    /// Prepares for the imminent crash of the server `server_id`.
    pub(super) fn before_crash(&mut self, server_id: ServerId) {
        self.evacuate(server_id);
        let server = &mut self.pool.servers[server_id.index()];
        (server.is_up, server.may_have_line) = (false, false);
        if let Some(id) = server.converting.take() {
            self.enqueue_conversion(id);
        }
        for id in self.job_ids_where(|_| true) {
            self.fail_over(server_id, id);
        }
        self.assign_processors();
    }

    /// Reassigns the work that the server `server_id` was doing for a job. Calls need no handling
    /// here, because the crash drops them and the driver reports that.
    fn fail_over(&mut self, server_id: ServerId, id: JobId) {
        let Some(job) = self.pool.jobs.get(&id) else { return };
        if job.timer_server == Some(server_id) {
            self.arm_timers(id);
        }
        let Some(job) = self.pool.jobs.get(&id) else { return };
        let contact_server = self.pool.contact_server(job.client);
        match &job.task {
            JobTask::Send(outbound) => match outbound.phase {
                OutboundPhase::WaitingToRedial(assigned_server) if assigned_server == server_id => {
                    self.enqueue_for_line(id);
                }
                OutboundPhase::Notifying(assigned_server, result)
                    if assigned_server == Some(server_id) =>
                {
                    self.notify_result(id, result);
                }
                _ => {}
            },
            JobTask::Receive(inbound) => {
                let phase = inbound.phase;
                let delivery = inbound.delivery;
                if phase == InboundPhase::Notifying(Some(server_id)) {
                    self.notify_received(id);
                }
                match (delivery, contact_server) {
                    (ImageDelivery::Decoding(assigned_server), Some(replacement))
                        if assigned_server == server_id =>
                    {
                        self.set_delivery(id, ImageDelivery::Decoding(replacement));
                    }
                    (ImageDelivery::Transferring(assigned_server), Some(replacement))
                        if assigned_server == server_id =>
                    {
                        self.deliver_image(id, replacement);
                    }
                    (ImageDelivery::Transferring(assigned_server), None)
                        if assigned_server == server_id =>
                    {
                        self.set_delivery(id, ImageDelivery::NotRequested);
                    }
                    _ => {}
                }
            }
        }
    }

    fn set_delivery(&mut self, id: JobId, delivery: ImageDelivery) {
        if let Some(inbound) = self.inbound(id) {
            inbound.delivery = delivery;
        }
    }

    /// Handles the restart of a server, whose stored documents become accessible again.
    pub(super) fn on_restarted(&mut self, server_id: ServerId) {
        self.pool.servers[server_id.index()].is_up = true;
        for id in self.job_ids_where(|_| true) {
            if self.pool.jobs[&id].timer_server.is_none() {
                self.arm_timers(id);
            }
            let job = &self.pool.jobs[&id];
            let is_stored_here = job.stored_at == server_id;
            match &job.task {
                JobTask::Send(OutboundFax {
                    phase: OutboundPhase::Notifying(None, result),
                    ..
                }) => {
                    let result = *result;
                    self.notify_result(id, result);
                }
                JobTask::Receive(InboundFax { phase: InboundPhase::Notifying(None), .. }) => {
                    self.notify_received(id);
                }
                _ => {}
            }
            if is_stored_here {
                self.resume(id);
            }
        }
        self.assign_processors();
    }

    /// Handles a repaired part (a server component), an idle line or freed disk space.
    pub(super) fn on_part_usable(&mut self, server_id: ServerId, part: Part) {
        match part {
            Part::Line => self.on_line_idle(server_id),
            Part::Modem => {}
            Part::Imaging => {
                self.pool.servers[server_id.index()].processor = ProcessorHealth::Healthy;
                self.assign_processors();
            }
            Part::Disk => {
                self.retry_pending_pages();
                let id_if_drained = |(index, server): (usize, &super::PoolServer)| {
                    (server.is_up && server.is_draining).then(|| ServerId::from(index))
                };
                let servers = self.pool.servers.iter().enumerate();
                for from in servers.filter_map(id_if_drained).collect::<Vec<_>>() {
                    self.evacuate(from);
                }
            }
        }
    }

    /// Starts draining a server, or returns it to service.
    pub(super) fn set_draining(&mut self, server_id: ServerId, is_draining: bool) {
        self.pool.servers[server_id.index()].is_draining = is_draining;
        if is_draining {
            self.evacuate(server_id);
        }
    }

    /// Handles a disk failure. The documents that could not be moved in time are lost.
    pub(super) fn on_disk_failed(&mut self, server_id: ServerId) {
        for id in self.job_ids_where(|job| job.stored_at == server_id) {
            match &self.pool.jobs[&id].task {
                JobTask::Send(outbound) => {
                    match outbound.phase {
                        OutboundPhase::Notifying(..) => continue,
                        OutboundPhase::Calling(assigned_server) => {
                            self.put(assigned_server, Output::HangUp(id));
                        }
                        OutboundPhase::WaitingToRedial(assigned_server) => {
                            self.put(assigned_server, Output::Disarm(Timer::Redial(id)));
                        }
                        OutboundPhase::Deferred => {
                            if let Some(assigned_server) = self.pool.jobs[&id].timer_server {
                                self.put(assigned_server, Output::Disarm(Timer::Redial(id)));
                            }
                        }
                        OutboundPhase::Encoding | OutboundPhase::Ready => {}
                    }
                    self.finish(id, CallResult::DiskFailed);
                }
                JobTask::Receive(inbound) => {
                    if let InboundPhase::Receiving(assigned_server) = inbound.phase {
                        self.put(assigned_server, Output::HangUp(id));
                    }
                    self.discard(id);
                }
            }
        }
    }
}
