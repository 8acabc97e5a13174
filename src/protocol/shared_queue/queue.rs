//! The node that holds the shared queue and the document store.
//!
//! The queue keeps each document until the client has acknowledged the result or
//! fetched the image. All its state is journalled (saved to disk after each step), so a crash loses
//! nothing.
//!
//! Each assignment of a job to a server has a unique number, its round, by which stale replies are
//! recognised. Bold letters, as in "message **m**", are the one-letter codes of the message types.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::SharedQueueSettings;
use super::history::JobHistory;
use super::index::{CachedIndex, QueueIndex, QueuePlace};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::retries::priority_after_failure;
use crate::protocol::setup::total_waiting_room;
use crate::protocol::{
    CallResult, ClusterLayout, FailedAttempts, HandoverId, HandoverSide, Header, Input, JobOptions,
    Medium, Message, Node, NodeView, Outbox, Output, Request, RetryPolicy, ServerSetup, Timer,
};

/// The state of the queue node: its jobs and its view of the servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct QueueNode {
    servers: Vec<ServerRecord>,
    /// The number of calls that each remote fax machine can take at once. Empty if unknown.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    destination_lines: Vec<u32>,
    /// The most jobs that may wait for a line, or `None` for no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    waiting_room: Option<usize>,
    /// The servers whose failed calls change the priority of a fax.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    reprioritising: Vec<ServerId>,
    /// The servers that have been given a fax, in the order in which they last got or ended one.
    #[serde(default)]
    recently_used: Vec<ServerId>,
    jobs: BTreeMap<JobId, QueuedJob>,
    /// The jobs that are waiting to be assigned to a server.
    waiting: BTreeSet<QueuePlace>,
    /// The outgoing faxes whose clients have acknowledged the result.
    #[serde(default)]
    finished: JobHistory,
    /// The last round number issued.
    #[serde(rename = "round")]
    last_round: HandoverId,
    /// Whether the node has been started before, so that the next start is a restart.
    #[serde(rename = "has_run")]
    has_started_before: bool,
    #[serde(skip)]
    index: CachedIndex,
}

/// The queue's record of one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct ServerRecord {
    /// The retry policy for the faxes of this server's clients.
    retries: RetryPolicy,
    /// The number of additional faxes that the server can take: the capacity that it last reported,
    /// minus the faxes assigned to it since.
    #[serde(rename = "lines")]
    free_lines: u32,
    /// The sequence number of the server's latest capacity report.
    #[serde(rename = "said")]
    last_report_number: HandoverId,
    #[serde(rename = "hearing")]
    liveness: Liveness,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Liveness {
    /// No message has been received from the server yet.
    #[serde(rename = "Never")]
    Unknown,
    #[serde(rename = "Lives")]
    Alive,
    /// The server has missed too many heartbeats, and is presumed dead.
    Silent,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum QueuedJob {
    Send(OutboundJob),
    Receive(InboundJob),
}

/// The state of an outgoing fax.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct OutboundJob {
    client: ClientId,
    #[serde(rename = "handling")]
    options: JobOptions,
    to: FacsimileId,
    /// The client's home server, which uploaded the fax.
    home: ServerId,
    failures: FailedAttempts,
    /// Whether the store still has the document. Cleared by a disk failure.
    #[serde(rename = "here")]
    is_stored: bool,
    /// The servers that could not send the fax. They are not assigned it again until the retry
    /// timer fires.
    #[serde(rename = "tried")]
    failed_servers: SmallVec<ServerId, 4>,
    /// Whether a server fell silent while it had the fax, and so may have sent it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    in_doubt: bool,
    phase: SendPhase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum SendPhase {
    Waiting,
    /// The fax has been, or is being, transferred to a server.
    #[serde(rename = "Given")]
    Assigned {
        to: ServerId,
        round: HandoverId,
        #[serde(rename = "whole")]
        /// Whether the server has received the whole document.
        transferred: bool,
    },
    /// Waiting for the earliest send time, or for a redial after a failed call. The `Span` is the
    /// redial delay, or zero in the first case.
    #[serde(rename = "Redialling")]
    WaitingToDial(Span),
    /// The client is being notified of the result.
    #[serde(rename = "Over")]
    Finished(CallResult),
}

/// The state of an incoming fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct InboundJob {
    client: ClientId,
    /// Whether the fax has an expiry time.
    expires: bool,
    /// Whether the client has acknowledged the notification.
    #[serde(rename = "told")]
    notified: bool,
    /// While the image is being decoded or delivered: the server that forwarded the client's
    /// request for it.
    #[serde(rename = "shown_for")]
    requested_via: Option<ServerId>,
}

/// The context for handling one input.
struct QueueStep<'a, O> {
    queue: &'a mut QueueNode,
    index: &'a mut QueueIndex,
    settings: &'a SharedQueueSettings,
    out: &'a mut O,
}

impl QueueNode {
    pub(super) fn new(layout: &ClusterLayout<'_>) -> Self {
        let new_record = |setup: &ServerSetup| ServerRecord {
            retries: setup.retries,
            free_lines: 0,
            last_report_number: 0,
            liveness: Liveness::Unknown,
        };
        Self {
            servers: layout.servers.iter().map(new_record).collect(),
            destination_lines: layout.destination_lines.to_vec(),
            waiting_room: total_waiting_room(layout.servers),
            reprioritising: layout.reprioritising.to_vec(),
            recently_used: Vec::new(),
            jobs: BTreeMap::new(),
            waiting: BTreeSet::new(),
            finished: JobHistory::default(),
            last_round: 0,
            has_started_before: false,
            index: CachedIndex::default(),
        }
    }

    fn build_index(&self) -> QueueIndex {
        let mut index = QueueIndex::new(self.servers.len());
        for &server in &self.recently_used {
            index.mark_used(server);
        }
        for (position, server) in self.servers.iter().enumerate() {
            index.set_free_lines(position.into(), server.free_lines);
        }
        for (&id, job) in &self.jobs {
            let QueuedJob::Send(outbound) = job else { continue };
            match outbound.phase {
                SendPhase::Waiting => {
                    index.add_waiting(outbound.to, (outbound.options.priority, id));
                }
                SendPhase::Assigned { to, round, .. } => {
                    index.add_assigned(outbound.to, (to, round, id));
                }
                SendPhase::WaitingToDial(_) | SendPhase::Finished(_) => {}
            }
        }
        index
    }

    pub(super) fn view(&self) -> NodeView {
        NodeView {
            jobs: self.jobs.len(),
            waiting_for_line: self.waiting.len(),
            ..NodeView::default()
        }
    }

    /// Whether the job is waiting to be assigned to a server.
    pub(super) fn is_waiting(&self, id: JobId) -> bool {
        matches!(
            self.jobs.get(&id),
            Some(QueuedJob::Send(OutboundJob { phase: SendPhase::Waiting, .. }))
        )
    }

    /// Whether a heartbeat from `server` would do more than restart the timer that detects its
    /// silence.
    pub(super) fn needs_heartbeat(&self, server: ServerId) -> bool {
        self.servers[server.index()].liveness != Liveness::Alive
    }

    /// Visits every stored round number and report sequence number, together with the node that
    /// issued it. `own_id` is the queue's ID.
    pub(super) fn rounds_mut(
        &mut self,
        own_id: ServerId,
        visit: &mut impl FnMut(ServerId, &mut HandoverId),
    ) {
        // The index has the old round numbers.
        self.index = CachedIndex::default();
        visit(own_id, &mut self.last_round);
        for (index, server) in self.servers.iter_mut().enumerate() {
            visit(index.into(), &mut server.last_report_number);
        }
        for job in self.jobs.values_mut() {
            if let QueuedJob::Send(OutboundJob {
                phase: SendPhase::Assigned { round, .. }, ..
            }) = job
            {
                visit(own_id, round);
            }
        }
    }

    pub(super) fn step(
        &mut self,
        settings: &SharedQueueSettings,
        input: Input,
        out: &mut impl Outbox,
    ) {
        let mut index = self.index.0.take().unwrap_or_else(|| Box::new(self.build_index()));
        let mut step = QueueStep { queue: self, index: &mut index, settings, out };
        match input {
            Input::Received { from: Node::Server(from), message }
                if from.index() < step.queue.servers.len() =>
            {
                step.on_message(from, message);
            }
            Input::TransferEnded { peer, job, round, side: HandoverSide::Giver, whole } => {
                step.on_transfer_ended(peer, job, round, whole);
            }
            Input::Coded(job) => step.on_decoded(job),
            Input::Shown(job) => step.on_delivered(job),
            Input::Told(job) => step.on_notification_acknowledged(job),
            Input::DiskFailed => step.on_disk_failed(),
            Input::Elapsed(Timer::Redial(job) | Timer::Retry(job)) => step.enqueue(job),
            Input::Elapsed(Timer::Expiry(job)) => step.on_expired(job),
            Input::Elapsed(Timer::Silence(server)) => step.on_silence_timeout(server),
            Input::Restarted => step.on_restarted(),
            // The queue has no lines and runs no diagnoses.
            _ => {}
        }
        #[cfg(test)]
        index.assert_equals(&self.build_index());
        self.index.0 = Some(index);
    }
}

impl<O: Outbox> QueueStep<'_, O> {
    fn send(&mut self, to: ServerId, message: Message) {
        self.out.put(Output::Send { to: Node::Server(to), message, way: Medium::Lan });
    }

    fn on_message(&mut self, from: ServerId, message: Message) {
        match message {
            Message::Image { job, request, header } => self.on_uploaded(from, job, request, header),
            Message::StatusRequest { job, round, .. } => self.on_status_request(from, job, round),
            Message::ForwardedRequest { job, .. } => self.on_image_request(from, job),
            Message::Search(client) => self.on_search(client),
            Message::Result { job, round, result } => {
                self.on_result(from, job, round, result);
                // The number may now be free for another server.
                self.assign_waiting_jobs();
            }
            Message::Void { job, round, side: HandoverSide::Taker } => {
                self.on_job_returned(from, job, round);
            }
            Message::CanTake { lines, taken, number } => {
                self.on_capacity_report(from, lines, taken, number);
            }
            Message::Heartbeat { .. } => self.mark_alive(from),
            _ => {}
        }
    }

    // Adding and removing jobs.

    /// Stores and acknowledges a document that a server has uploaded. A repeated upload is only
    /// acknowledged. Received faxes need no history, because clients ignore those that they have.
    fn on_uploaded(&mut self, from: ServerId, id: JobId, request: Request, header: Header) {
        let Header { client, handling: options, .. } = header;
        let confirmation = Message::ReceptionComplete { job: id, round: header.round };
        self.send(from, confirmation);
        if self.queue.jobs.contains_key(&id) {
            return;
        }
        if self.queue.finished.contains(id) {
            return self.out.put(Output::Discard(id));
        }
        let job = match request {
            Request::Send(to) => QueuedJob::Send(OutboundJob {
                client,
                options,
                to,
                home: from,
                failures: FailedAttempts::default(),
                is_stored: true,
                failed_servers: SmallVec::new(),
                in_doubt: false,
                phase: SendPhase::WaitingToDial(Span::ZERO),
            }),
            Request::Keep(_) => {
                let expires = options.expires;
                QueuedJob::Receive(InboundJob {
                    client,
                    expires,
                    notified: false,
                    requested_via: None,
                })
            }
        };
        self.queue.jobs.insert(id, job);
        self.arm_expiry_timer(id);
        match request {
            Request::Send(_) if options.deferred => self.defer(id),
            Request::Send(_) => self.enqueue(id),
            Request::Keep(_) => self.out.put(Output::notify_received(client, id)),
        }
    }

    /// Confirms an upload again, or asks for it to be repeated if the queue has no record of it.
    fn on_status_request(&mut self, from: ServerId, id: JobId, round: HandoverId) {
        let is_known = self.queue.jobs.contains_key(&id) || self.queue.finished.contains(id);
        let answer = if is_known {
            Message::ReceptionComplete { job: id, round }
        } else {
            Message::Void { job: id, round, side: HandoverSide::Taker }
        };
        self.send(from, answer);
    }

    /// Removes a received fax, or an outgoing one that has finished.
    fn discard(&mut self, id: JobId) {
        let expires = match self.queue.jobs.remove(&id) {
            Some(QueuedJob::Send(outbound)) => outbound.options.expires,
            Some(QueuedJob::Receive(inbound)) => inbound.expires,
            None => false,
        };
        if expires {
            self.out.put(Output::Disarm(Timer::Expiry(id)));
        }
        self.out.put(Output::Discard(id));
    }

    /// Changes the phase of an outgoing fax, and with that its entries in the queue and the index.
    fn set_phase(&mut self, id: JobId, phase: SendPhase) {
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        let number = outbound.to;
        let place = (outbound.options.priority, id);
        match std::mem::replace(&mut outbound.phase, phase) {
            SendPhase::Waiting => {
                self.queue.waiting.remove(&place);
                self.index.remove_waiting(number, place);
            }
            SendPhase::Assigned { to, round, .. } => {
                self.index.remove_assigned(number, (to, round, id));
            }
            SendPhase::WaitingToDial(_) | SendPhase::Finished(_) => {}
        }
        match phase {
            SendPhase::Waiting => {
                self.queue.waiting.insert(place);
                self.index.add_waiting(number, place);
            }
            SendPhase::Assigned { to, round, .. } => {
                self.index.add_assigned(number, (to, round, id));
            }
            SendPhase::WaitingToDial(_) | SendPhase::Finished(_) => {}
        }
    }

    fn set_free_lines(&mut self, server: ServerId, lines: u32) {
        self.queue.servers[server.index()].free_lines = lines;
        self.index.set_free_lines(server, lines);
    }

    /// Arms the expiry timer, if the job has an expiry time.
    fn arm_expiry_timer(&mut self, id: JobId) {
        let expires = match self.queue.jobs.get(&id) {
            Some(QueuedJob::Send(outbound)) => outbound.options.expires,
            Some(QueuedJob::Receive(inbound)) => inbound.expires,
            None => false,
        };
        if expires {
            self.out.put(Output::Await(Timer::Expiry(id)));
        }
    }

    /// Holds a job until its earliest send time.
    fn defer(&mut self, id: JobId) {
        self.set_phase(id, SendPhase::WaitingToDial(Span::ZERO));
        self.out.put(Output::Await(Timer::Redial(id)));
    }

    /// Handles the expiry of a job. A fax that a server has completely downloaded is left to finish
    /// its call; if the server returns the fax, the expiry timer is armed again. A received image
    /// is kept while it is being delivered.
    fn on_expired(&mut self, id: JobId) {
        match self.queue.jobs.get(&id) {
            Some(QueuedJob::Send(OutboundJob {
                phase: SendPhase::Waiting | SendPhase::WaitingToDial(_),
                ..
            })) => {
                self.finish(id, CallResult::TimedOut);
            }
            Some(&QueuedJob::Send(OutboundJob {
                phase: SendPhase::Assigned { to, round, transferred: false },
                ..
            })) => {
                let void = Message::Void { job: id, round, side: HandoverSide::Giver };
                self.out.put(Output::Abort { job: id, to });
                self.send(to, void);
                self.finish(id, CallResult::TimedOut);
                self.assign_waiting_jobs();
            }
            Some(QueuedJob::Receive(InboundJob { requested_via: None, .. })) => {
                self.out.put(Output::Expired(id));
                self.discard(id);
            }
            _ => {}
        }
    }

    fn outbound_job_mut(&mut self, id: JobId) -> Option<&mut OutboundJob> {
        match self.queue.jobs.get_mut(&id) {
            Some(QueuedJob::Send(outbound)) => Some(outbound),
            _ => None,
        }
    }

    // Assigning jobs to servers.

    /// Queues a job for any server, including those that have failed to send it. A job that has
    /// just become due is rejected if it finds neither a free line nor a place in the queue.
    fn enqueue(&mut self, id: JobId) {
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        let has_place = match outbound.phase {
            SendPhase::Waiting => true,
            SendPhase::WaitingToDial(_) => false,
            SendPhase::Assigned { .. } | SendPhase::Finished(_) => return,
        };
        outbound.options.deferred = false;
        outbound.failed_servers.clear();
        self.set_phase(id, SendPhase::Waiting);
        self.assign_waiting_jobs();
        let is_overfull =
            self.queue.waiting_room.is_some_and(|room| self.queue.waiting.len() > room);
        if is_overfull && !has_place && !self.index.has_free_lines() && self.queue.is_waiting(id) {
            self.finish(id, CallResult::NoLine);
        }
    }

    /// Assigns waiting jobs, by priority and then by age. Each goes to the server with the most
    /// free lines.
    fn assign_waiting_jobs(&mut self) {
        let mut last_tried = None;
        // A job that is not the first of its number is tried only if some server could take its predecessor.
        let mut successors = BTreeSet::new();
        while self.index.has_free_lines() {
            let first_of_number = self.index.next_first_of_number(last_tried);
            let Some(place) = first_of_number.into_iter().chain(successors.first().copied()).min()
            else {
                return;
            };
            successors.remove(&place);
            last_tried = Some(place);
            let (_, id) = place;
            let Some(QueuedJob::Send(job)) = self.queue.jobs.get(&id) else { continue };
            let number = job.to;
            let lines =
                self.queue.destination_lines.get(number.index()).copied().unwrap_or(u32::MAX);
            match self.index.best_server(number, lines, &job.failed_servers) {
                Some(server) => self.assign(id, server),
                None if self.index.best_server(number, lines, &[]).is_none() => continue,
                None => {}
            }
            successors.extend(self.index.next_for_number(number, last_tried));
        }
    }

    fn mark_used(&mut self, server: ServerId) {
        self.queue.recently_used.retain(|&other| other != server);
        self.queue.recently_used.push(server);
        self.index.mark_used(server);
    }

    fn assign(&mut self, id: JobId, to: ServerId) {
        self.set_free_lines(to, self.queue.servers[to.index()].free_lines - 1);
        self.mark_used(to);
        self.queue.last_round += 1;
        let round = self.queue.last_round;
        self.set_phase(id, SendPhase::Assigned { to, round, transferred: false });
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        let OutboundJob { client, options, .. } = *outbound;
        let header = Header { round, handling: options, ..Header::of_client(client) };
        let message = Message::Image { job: id, request: Request::Send(outbound.to), header };
        self.out.put(Output::Disarm(Timer::Retry(id)));
        self.send(to, message);
    }

    /// Handles a server's report that it can take `lines` more faxes. When it made the report, the
    /// server had received the assignments up to `last_received_round`. Later assignments are still
    /// in transit, so they are deducted from `lines`. A report with an old `sequence_number` is
    /// ignored.
    fn on_capacity_report(
        &mut self,
        from: ServerId,
        lines: u32,
        last_received_round: HandoverId,
        sequence_number: HandoverId,
    ) {
        if self.queue.servers[from.index()].liveness != Liveness::Alive {
            self.mark_alive(from);
        }
        let server = &mut self.queue.servers[from.index()];
        if sequence_number <= server.last_report_number {
            return;
        }
        server.last_report_number = sequence_number;
        let in_transit = self.index.count_assigned_after(from, last_received_round);
        self.set_free_lines(from, lines.saturating_sub(in_transit));
        self.assign_waiting_jobs();
    }

    /// Handles the end of the transfer of an assigned job to the server `to`.
    fn on_transfer_ended(&mut self, to: ServerId, id: JobId, round: HandoverId, is_complete: bool) {
        if !is_complete && self.queue.servers[to.index()].liveness == Liveness::Alive {
            // The line meant for this fax is probably still idle, but the queue has deducted it. So
            // ask the server for a new capacity report (`QueueRuns`).
            self.set_free_lines(to, 0);
            self.send(to, Message::QueueRuns);
        }
        if !self.is_assigned_to(id, to, round) {
            return;
        }
        if !is_complete {
            self.requeue(id, to);
        } else if let Some(OutboundJob { phase: SendPhase::Assigned { transferred, .. }, .. }) =
            self.outbound_job_mut(id)
        {
            *transferred = true;
        }
    }

    /// Requeues a job that `failed_server` could not send. Other servers may try immediately, but
    /// `failed_server` only after the retry interval. The job fails instead if the store has lost
    /// its document.
    fn requeue(&mut self, id: JobId, failed_server: ServerId) {
        let retry_after = self.settings.retry_after;
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        if !outbound.is_stored {
            return self.finish(id, CallResult::DiskFailed);
        }
        outbound.failed_servers.push(failed_server);
        self.set_phase(id, SendPhase::Waiting);
        self.out.put(Output::Arm { timer: Timer::Retry(id), span: retry_after });
        self.arm_expiry_timer(id);
        self.assign_waiting_jobs();
    }

    fn is_assigned_to(&mut self, id: JobId, server: ServerId, expected_round: HandoverId) -> bool {
        let phase = self.outbound_job_mut(id).map(|outbound| outbound.phase);
        matches!(
            phase,
            Some(SendPhase::Assigned { to, round, .. }) if (to, round) == (server, expected_round)
        )
    }

    /// Handles a job that a server has returned unsent.
    fn on_job_returned(&mut self, from: ServerId, id: JobId, round: HandoverId) {
        self.send(from, Message::Acknowledged { job: id, round });
        if self.is_assigned_to(id, from, round) {
            self.requeue(id, from);
        }
    }

    // Results.

    /// Handles the result of a call. Success counts even if the job has since been reassigned to
    /// another server.
    fn on_result(&mut self, from: ServerId, id: JobId, round: HandoverId, result: CallResult) {
        self.send(from, Message::Acknowledged { job: id, round });
        let is_assignee = self.is_assigned_to(id, from, round);
        if is_assignee {
            self.mark_used(from);
        }
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        let phase = outbound.phase;
        let home = outbound.home.index();
        if matches!(phase, SendPhase::Finished(_)) || !is_assignee && result != CallResult::Sent {
            return;
        }
        // A former assignee has sent the fax, so withdraw the job from the current one.
        if let (false, SendPhase::Assigned { to, round, .. }) = (is_assignee, phase) {
            let void = Message::Void { job: id, round, side: HandoverSide::Giver };
            self.out.put(Output::Abort { job: id, to });
            self.send(to, void);
        }
        if result == CallResult::Sent {
            return self.finish(id, result);
        }
        let retries = self.queue.servers[home].retries;
        let changes_priority = self.queue.reprioritising.contains(&from);
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        if changes_priority {
            outbound.options.priority = priority_after_failure(outbound.options.priority);
        }
        match outbound.failures.record(result, &retries) {
            None => self.finish(id, result),
            Some(span) if outbound.is_stored => {
                self.set_phase(id, SendPhase::WaitingToDial(span));
                self.out.put(Output::Arm { timer: Timer::Redial(id), span });
                self.arm_expiry_timer(id);
            }
            Some(_) => self.finish(id, CallResult::DiskFailed),
        }
    }

    /// Ends a job and reports `result` to the client (message **m**). The document is kept until
    /// the client acknowledges.
    fn finish(&mut self, id: JobId, result: CallResult) {
        let Some(outbound) = self.outbound_job_mut(id) else { return };
        // A failure says nothing about a server that may have delivered the fax.
        let is_unknown = std::mem::take(&mut outbound.in_doubt) && result != CallResult::Sent;
        self.set_phase(
            id,
            SendPhase::Finished(if is_unknown { CallResult::Unknown } else { result }),
        );
        for timer in [Timer::Redial(id), Timer::Retry(id)] {
            self.out.put(Output::Disarm(timer));
        }
        self.notify_client(id);
    }

    fn notify_client(&mut self, id: JobId) {
        match self.queue.jobs.get(&id) {
            Some(&QueuedJob::Send(OutboundJob {
                client,
                phase: SendPhase::Finished(result),
                ..
            })) => {
                self.out.put(Output::notify_result(client, id, result));
            }
            Some(&QueuedJob::Receive(InboundJob { client, notified: false, .. })) => {
                self.out.put(Output::notify_received(client, id));
            }
            _ => {}
        }
    }

    /// Handles the client's acknowledgement of a result or of a received fax.
    fn on_notification_acknowledged(&mut self, id: JobId) {
        match self.queue.jobs.get_mut(&id) {
            Some(QueuedJob::Send(OutboundJob { phase: SendPhase::Finished(_), .. })) => {
                self.queue.finished.insert(id);
                self.discard(id);
            }
            Some(QueuedJob::Receive(inbound)) => inbound.notified = true,
            _ => {}
        }
    }

    // Delivering images to clients.

    /// Handles a client's search for received faxes (message **S**), forwarded by a server.
    fn on_search(&mut self, client: ClientId) {
        let is_for_client =
            |job: &QueuedJob| matches!(job, QueuedJob::Receive(it) if it.client == client);
        let received =
            self.queue.jobs.iter().filter(|(_, job)| is_for_client(job)).map(|(&id, _)| id);
        for id in received.collect::<Vec<_>>() {
            self.out.put(Output::notify_received(client, id));
        }
    }

    /// Handles a client's image request, forwarded by a server (message **g**).
    fn on_image_request(&mut self, from: ServerId, id: JobId) {
        if let Some(QueuedJob::Receive(inbound)) = self.queue.jobs.get_mut(&id)
            && inbound.requested_via.is_none()
        {
            inbound.requested_via = Some(from);
            self.out.put(Output::Code(id));
        }
    }

    fn on_decoded(&mut self, id: JobId) {
        if let Some(&QueuedJob::Receive(InboundJob { client, requested_via: Some(_), .. })) =
            self.queue.jobs.get(&id)
        {
            self.out.put(Output::deliver_image(client, id));
        }
    }

    /// Deletes a delivered image, and notifies the server that forwarded the request (message
    /// **h**).
    fn on_delivered(&mut self, id: JobId) {
        if let Some(&QueuedJob::Receive(InboundJob { requested_via, .. })) =
            self.queue.jobs.get(&id)
        {
            if let Some(server) = requested_via {
                let message = Message::TransferComplete { job: id, round: 0 };
                self.send(server, message);
            }
            self.discard(id);
        }
    }

    // Failures of servers and of the queue itself.

    /// Records a sign of life from a server. If the server was presumed dead, asks it for a
    /// capacity report.
    fn mark_alive(&mut self, from: ServerId) {
        let timeout = self.settings.silence_timeout();
        self.out.put(Output::Arm { timer: Timer::Silence(from), span: timeout });
        let server = &mut self.queue.servers[from.index()];
        if std::mem::replace(&mut server.liveness, Liveness::Alive) == Liveness::Silent {
            self.out.put(Output::Reach { peer: from, way: Some(Medium::Lan) });
            self.send(from, Message::QueueRuns);
        }
    }

    /// Handles missed heartbeats by reassigning the server's jobs, although the server may already
    /// have sent some of them.
    fn on_silence_timeout(&mut self, server_id: ServerId) {
        let Some(server) = self.queue.servers.get_mut(server_id.index()) else { return };
        server.liveness = Liveness::Silent;
        self.set_free_lines(server_id, 0);
        self.out.put(Output::Reach { peer: server_id, way: None });
        for job_id in self.index.assigned_to(server_id) {
            self.out.put(Output::Abort { job: job_id, to: server_id });
            self.out.put(Output::InDoubt(job_id));
            if let Some(outbound) = self.outbound_job_mut(job_id) {
                outbound.in_doubt = true;
            }
            self.requeue(job_id, server_id);
        }
    }

    /// Handles the loss of all stored documents. Faxes that a server has completely downloaded may
    /// still be sent.
    fn on_disk_failed(&mut self) {
        for id in self.queue.jobs.keys().copied().collect::<Vec<_>>() {
            match self.queue.jobs.get_mut(&id) {
                Some(QueuedJob::Send(outbound)) => match outbound.phase {
                    SendPhase::Assigned { transferred: true, .. } => outbound.is_stored = false,
                    SendPhase::Finished(_) => {}
                    _ => self.finish(id, CallResult::DiskFailed),
                },
                _ => self.discard(id),
            }
        }
    }

    /// Resumes the journalled jobs after a restart.
    fn on_restarted(&mut self) {
        for id in self.queue.jobs.keys().copied().collect::<Vec<_>>() {
            self.arm_expiry_timer(id);
            match self.queue.jobs.get_mut(&id) {
                Some(QueuedJob::Send(outbound)) => match outbound.phase {
                    SendPhase::Assigned { transferred: true, .. } => {}
                    SendPhase::Assigned { .. } | SendPhase::Waiting => {
                        outbound.failed_servers.clear();
                        self.set_phase(id, SendPhase::Waiting);
                    }
                    SendPhase::WaitingToDial(_) if outbound.options.deferred => self.defer(id),
                    SendPhase::WaitingToDial(span) => {
                        self.out.put(Output::Arm { timer: Timer::Redial(id), span });
                    }
                    SendPhase::Finished(_) => self.notify_client(id),
                },
                Some(QueuedJob::Receive(inbound)) => {
                    // If an image was being delivered, notify the client again. The client may
                    // already have received the image, and if so it reports that in reply.
                    inbound.notified &= inbound.requested_via.take().is_none();
                    self.notify_client(id);
                }
                None => {}
            }
        }
        if std::mem::replace(&mut self.queue.has_started_before, true) {
            self.poll_servers();
        }
    }

    /// Discards the stale capacities and asks every server for a new report. Servers that are down
    /// do not answer.
    fn poll_servers(&mut self) {
        let timeout = self.settings.silence_timeout();
        for index in 0..self.queue.servers.len() {
            let id = ServerId::from(index);
            self.set_free_lines(id, 0);
            self.out.put(Output::Arm { timer: Timer::Silence(id), span: timeout });
            self.send(id, Message::QueueRuns);
        }
    }
}
