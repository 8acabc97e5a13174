//! Submissions by clients and outgoing faxes under the `ideal-pool` policy, which runs all
//! servers as one pool. A fax is encoded by any image processor and sent on any line.

use super::job::{
    ImageDelivery, InboundFax, InboundPhase, JobTask, OutboundFax, OutboundPhase, PoolJob,
};
use super::{DispatcherStep, Outbox};
use crate::base::ids::{JobId, ServerId};
use crate::protocol::{
    CallEnd, CallResult, FailedAttempts, Header, Output, Protocol as _, Request, Timer,
};

impl<O: Outbox> DispatcherStep<'_, O> {
    pub(super) fn outbound(&mut self, id: JobId) -> Option<&mut OutboundFax> {
        match self.pool.jobs.get_mut(&id) {
            Some(PoolJob { task: JobTask::Send(outbound), .. }) => Some(outbound),
            _ => None,
        }
    }

    /// Handles a document that a client submits for a fax machine or for another client.
    pub(super) fn on_submitted(
        &mut self,
        server_id: ServerId,
        id: JobId,
        request: Request,
        Header { client, handling: options, .. }: Header,
    ) {
        let task = match request {
            Request::Send(to) => {
                let phase = if options.deferred {
                    OutboundPhase::Deferred
                } else {
                    OutboundPhase::Encoding
                };
                JobTask::Send(OutboundFax {
                    to,
                    failures: FailedAttempts::default(),
                    expired_during_call: false,
                    has_place: false,
                    phase,
                })
            }
            Request::Keep(_) => JobTask::Receive(InboundFax {
                phase: InboundPhase::Notifying(None),
                delivery: ImageDelivery::NotRequested,
            }),
        };
        self.pool.jobs.insert(
            id,
            PoolJob { id, client, options, timer_server: None, stored_at: server_id, task },
        );
        self.put(server_id, Output::Accept(id));
        self.arm_timers(id);
        match request {
            Request::Send(_) if options.deferred => {}
            Request::Send(_) => self.enqueue_conversion(id),
            Request::Keep(_) => self.notify_received(id),
        }
    }

    /// Arms the job's send-time and expiry timers on a server that is up.
    pub(super) fn arm_timers(&mut self, id: JobId) {
        let Some(job) = self.pool.jobs.get(&id) else { return };
        let timer_server = self.pool.contact_server(job.client);
        let expires = job.options.expires;
        let is_deferred =
            matches!(&job.task, JobTask::Send(it) if it.phase == OutboundPhase::Deferred);
        if let Some(job) = self.pool.jobs.get_mut(&id) {
            job.timer_server = timer_server;
        }
        if let (Some(server), true) = (timer_server, expires) {
            self.put(server, Output::Await(Timer::Expiry(id)));
        }
        if let (Some(server), true) = (timer_server, is_deferred) {
            self.put(server, Output::Await(Timer::Redial(id)));
        }
    }

    /// Handles the expiry of a job. An outgoing fax whose call is in progress expires only if that
    /// call fails. An image that the client has requested is kept until it is delivered.
    pub(super) fn on_expired(&mut self, id: JobId) {
        let Some(job) = self.pool.jobs.get_mut(&id) else { return };
        let stored_at = job.stored_at;
        let timer_server = job.timer_server;
        match &mut job.task {
            JobTask::Send(outbound) => {
                match outbound.phase {
                    OutboundPhase::Calling(_) => return outbound.expired_during_call = true,
                    OutboundPhase::Notifying(..) => return,
                    OutboundPhase::WaitingToRedial(server) => {
                        self.put(server, Output::Disarm(Timer::Redial(id)));
                    }
                    OutboundPhase::Deferred => {
                        if let Some(server) = timer_server {
                            self.put(server, Output::Disarm(Timer::Redial(id)));
                        }
                    }
                    OutboundPhase::Encoding | OutboundPhase::Ready => {}
                }
                self.finish(id, CallResult::TimedOut);
            }
            JobTask::Receive(inbound) if inbound.delivery == ImageDelivery::NotRequested => {
                self.put(stored_at, Output::Expired(id));
                self.discard(id);
            }
            JobTask::Receive(_) => {}
        }
    }

    /// Queues an encoded fax for the next idle line, for its first attempt or a retry. If the
    /// server that stores the document is down, the fax is only marked as ready.
    pub(super) fn enqueue_for_line(&mut self, id: JobId) {
        let Some(outbound) = self.outbound(id) else { return };
        outbound.phase = OutboundPhase::Ready;
        let job = &self.pool.jobs[&id];
        if self.pool.is_accessible(job) {
            self.pool.line_queue.insert(job.queue_key());
        }
        self.assign_lines();
        if self.pool.waits_for_line(id) {
            self.take_place_or_reject(id);
        }
    }

    /// Rejects a fax that has found no line, if it overfills the queue.
    fn take_place_or_reject(&mut self, id: JobId) {
        let is_overfull =
            self.pool.waiting_room.is_some_and(|room| self.pool.line_queue.len() > room);
        let Some(outbound) = self.outbound(id) else { return };
        if is_overfull && !outbound.has_place {
            self.finish(id, CallResult::NoLine);
        } else {
            outbound.has_place = true;
        }
    }

    /// Dials queued faxes for as long as some server may have an idle line.
    pub(super) fn assign_lines(&mut self) {
        while let Some(&(_, id)) = self.pool.line_queue.first()
            && let Some(server) = self.select_dialling_server(id)
        {
            self.dial(server, id);
        }
    }

    /// Returns a server that may have an idle line, preferring the client's home server.
    fn select_dialling_server(&self, id: JobId) -> Option<ServerId> {
        self.pool.preferred_server(self.pool.jobs[&id].client, |&server| self.can_dial(server))
    }

    fn can_dial(&self, server: ServerId) -> bool {
        let server = &self.pool.servers[server.index()];
        server.is_up && !server.is_draining && server.may_have_line
    }

    fn dial(&mut self, server: ServerId, id: JobId) {
        self.dequeue(id);
        let Some(outbound) = self.outbound(id) else { return };
        outbound.phase = OutboundPhase::Calling(server);
        let to = outbound.to;
        self.put(server, Output::Dial { job: id, to });
    }

    /// Gives a newly idle line to the first queued fax.
    pub(super) fn on_line_idle(&mut self, server: ServerId) {
        let first_queued = self.pool.line_queue.first().map(|&(_, id)| id);
        let pool_server = &mut self.pool.servers[server.index()];
        // If a fax is queued, it takes this line, so none remains idle.
        pool_server.may_have_line = first_queued.is_none();
        if let Some(id) = first_queued
            && pool_server.is_up
            && !pool_server.is_draining
        {
            self.dial(server, id);
        }
    }

    /// Handles the end of an outgoing call. A dropped call is dialled again at once; the driver
    /// counts it unless a failed part dropped it. After the last page, the fax counts as delivered.
    pub(super) fn on_outgoing_call_ended(&mut self, server_id: ServerId, id: JobId, end: CallEnd) {
        if end == CallEnd::NotDialled {
            self.pool.servers[server_id.index()].may_have_line = false;
        }
        let Some(outbound) =
            self.outbound(id).filter(|it| it.phase == OutboundPhase::Calling(server_id))
        else {
            return;
        };
        let has_expired = outbound.expired_during_call;
        match end {
            CallEnd::Complete | CallEnd::Unconfirmed => self.finish(id, CallResult::Sent),
            _ if has_expired => self.finish(id, CallResult::TimedOut),
            CallEnd::NotDialled | CallEnd::ModemFailed | CallEnd::Broken => {
                outbound.has_place |= end != CallEnd::NotDialled;
                self.enqueue_for_line(id);
                self.arm_timers(id);
            }
            CallEnd::Busy => self.redial_or_give_up(server_id, id, CallResult::Busy),
            CallEnd::NoAnswer => self.redial_or_give_up(server_id, id, CallResult::NoAnswer),
        }
    }

    /// Schedules a redial after a busy or unanswered call, or ends the job if the retry policy of
    /// the client's home server allows no more.
    fn redial_or_give_up(&mut self, server_id: ServerId, id: JobId, result: CallResult) {
        let client = self.pool.jobs[&id].client;
        let home = self.pool.homes.get(client.index()).copied().unwrap_or(server_id);
        let retries = self.pool.servers[home.index()].retries;
        let Some(outbound) = self.outbound(id) else { return };
        let Some(retry_delay) = outbound.failures.record(result, &retries) else {
            return self.finish(id, result);
        };
        outbound.phase = OutboundPhase::WaitingToRedial(server_id);
        outbound.has_place = false;
        self.put(server_id, Output::Arm { timer: Timer::Redial(id), span: retry_delay });
        self.arm_timers(id);
    }

    /// Handles the redial timer, which marks the time of a retry, the earliest send time, or the
    /// driver's request to dial a waiting fax out of turn from `server_id`.
    pub(super) fn on_redial_timer(&mut self, server_id: ServerId, id: JobId) {
        let server = &self.pool.servers[server_id.index()];
        if server.is_up && !server.is_draining && self.pool.waits_for_line(id) {
            return self.dial(server_id, id);
        }
        match self.outbound(id).map(|outbound| &mut outbound.phase) {
            Some(OutboundPhase::WaitingToRedial(_)) => self.enqueue_for_line(id),
            Some(phase) if *phase == OutboundPhase::Deferred => {
                *phase = OutboundPhase::Encoding;
                self.enqueue_conversion(id);
            }
            _ => {}
        }
    }

    /// Ends a job and reports `result` to the client. The document is kept until the client
    /// acknowledges.
    pub(super) fn finish(&mut self, id: JobId, result: CallResult) {
        self.dequeue(id);
        self.notify_result(id, result);
    }

    /// Notifies the client of the result, through any server that is up.
    pub(super) fn notify_result(&mut self, id: JobId, result: CallResult) {
        let Some(job) = self.pool.jobs.get(&id) else { return };
        let contact_server = self.pool.contact_server(job.client);
        let client = job.client;
        if let Some(outbound) = self.outbound(id) {
            outbound.phase = OutboundPhase::Notifying(contact_server, result);
        }
        if let Some(server) = contact_server {
            self.put(server, Output::notify_result(client, id, result));
        }
    }
}
