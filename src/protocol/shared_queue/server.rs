//! A fax server that works from the shared queue. It uploads submitted and received faxes to the
//! queue's store, and fetches outgoing faxes from there. It never communicates with other fax
//! servers.
//!
//! A round is the number that identifies one transfer of a job: an upload, or an assignment by the
//! queue. A diagnosis is a check of the server's own parts, such as its disk and lines.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::ops::Deref;

use serde::{Deserialize, Serialize};

use super::{HEARTBEAT, SharedQueueSettings};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::protocol::{
    CallEnd, CallResult, DiagnosisReason, DiagnosisResult, HandoverId, HandoverPurpose,
    HandoverSide, Header, Input, JobOptions, Medium, Message, Node, NodeView, Outbox, Output, Part,
    Parts, Request, Timer,
};

/// The state of one fax server, a worker of the queue. It is journalled (saved to disk) after each
/// step, before the step's outputs are executed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct WorkerNode {
    /// The ID of the queue node.
    queue: ServerId,
    jobs: WorkerJobs,
    /// The last number issued as the round of an upload, or as the sequence number of a capacity
    /// report.
    #[serde(rename = "round")]
    last_round: HandoverId,
    /// The round of the latest assignment received from the queue.
    #[serde(rename = "taken")]
    last_assignment: HandoverId,
    /// Whether the server is being drained, and so takes no new jobs from the queue.
    is_drained: bool,
    /// Whether a diagnosis for a capacity report is in progress.
    #[serde(rename = "looks")]
    is_diagnosing: bool,
    /// The capacity that was last reported to the queue, as a number of faxes.
    #[serde(rename = "said")]
    reported_lines: Option<u32>,
}

/// The state of a job on this server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum WorkerJob {
    /// Being received from a fax machine.
    Receiving {
        client: ClientId,
        #[serde(rename = "is_last")]
        has_last_page: bool,
        /// Whether a page has arrived that is not stored yet.
        #[serde(rename = "page_waits")]
        page_pending: bool,
    },
    /// Being uploaded to the queue's store.
    #[serde(rename = "Passing")]
    Uploading {
        #[serde(rename = "document")]
        info: UploadInfo,
        #[serde(rename = "passage")]
        progress: UploadProgress,
    },
    /// Being downloaded from the queue's store.
    #[serde(rename = "Arriving")]
    Downloading,
    /// Being encoded by the image processor.
    #[serde(rename = "Coding")]
    Encoding { to: FacsimileId, round: HandoverId },
    /// Being sent to the fax machine.
    Calling { round: HandoverId },
    /// The call `result` is being resent until the queue acknowledges it. A `result` of `None`
    /// means that the job is returned to the queue, because this server could not complete a call.
    #[serde(rename = "Telling")]
    Reporting { round: HandoverId, result: Option<CallResult> },
}

/// The progress of an upload to the queue's store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum UploadProgress {
    #[serde(rename = "Moving")]
    InTransit,
    /// The transfer is complete, but the queue's confirmation (the patent's message **d**) is
    /// outstanding.
    #[serde(rename = "Across")]
    Unconfirmed,
    /// The transfer failed and will be retried.
    Failed,
}

/// The metadata of a document that is being uploaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct UploadInfo {
    client: ClientId,
    #[serde(rename = "handling")]
    options: JobOptions,
    request: Request,
    /// Whether a client submitted the document, as opposed to a fax machine sending it. A
    /// client resubmits its document until the document is accepted.
    is_submitted: bool,
    /// Whether the document may have reached the queue: an upload from this server has completed,
    /// or the client has submitted the document before.
    #[serde(default)]
    may_be_queued: bool,
}

impl UploadInfo {
    /// Describes a fax received from a fax machine.
    fn received(client: ClientId) -> Self {
        let options = JobOptions::PLAIN;
        let request = Request::Keep(client);
        Self { client, options, request, is_submitted: false, may_be_queued: false }
    }
}

impl WorkerJob {
    /// Whether the job will need a line but has not been dialled yet.
    const fn needs_line(&self) -> bool {
        matches!(self, Self::Downloading | Self::Encoding { .. })
    }
}

/// A server's jobs, with a count of those that need a line. A server can hold thousands of faxes for a
/// busy number, which are too many to scan for each capacity report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "BTreeMap<JobId, WorkerJob>", into = "BTreeMap<JobId, WorkerJob>")]
struct WorkerJobs {
    by_id: BTreeMap<JobId, WorkerJob>,
    needing_line: u32,
}

impl WorkerJobs {
    const fn new() -> Self {
        Self { by_id: BTreeMap::new(), needing_line: 0 }
    }

    fn insert(&mut self, id: JobId, job: WorkerJob) {
        let previous = self.by_id.insert(id, job);
        self.needing_line += u32::from(job.needs_line());
        self.needing_line -= u32::from(previous.is_some_and(|job| job.needs_line()));
    }

    fn remove(&mut self, id: JobId) {
        let previous = self.by_id.remove(&id);
        self.needing_line -= u32::from(previous.is_some_and(|job| job.needs_line()));
    }

    /// The caller may change the job's fields, but not its variant.
    fn get_mut(&mut self, id: JobId) -> Option<&mut WorkerJob> {
        self.by_id.get_mut(&id)
    }
}

impl Deref for WorkerJobs {
    type Target = BTreeMap<JobId, WorkerJob>;

    fn deref(&self) -> &Self::Target {
        &self.by_id
    }
}

impl Hash for WorkerJobs {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.by_id.hash(state);
    }
}

impl From<BTreeMap<JobId, WorkerJob>> for WorkerJobs {
    fn from(by_id: BTreeMap<JobId, WorkerJob>) -> Self {
        let needing_line = by_id.values().filter(|job| job.needs_line()).count() as u32;
        Self { by_id, needing_line }
    }
}

impl From<WorkerJobs> for BTreeMap<JobId, WorkerJob> {
    fn from(jobs: WorkerJobs) -> Self {
        jobs.by_id
    }
}

/// The context for handling one input.
struct WorkerStep<'a, O> {
    server: &'a mut WorkerNode,
    settings: &'a SharedQueueSettings,
    out: &'a mut O,
}

impl WorkerNode {
    pub(super) const fn new(queue: ServerId) -> Self {
        Self {
            queue,
            jobs: WorkerJobs::new(),
            last_round: 0,
            last_assignment: 0,
            is_drained: false,
            is_diagnosing: false,
            reported_lines: None,
        }
    }

    pub(super) fn reset(&mut self) {
        *self = Self::new(self.queue);
    }

    pub(super) fn view(&self) -> NodeView {
        let uploading =
            self.jobs.values().filter(|job| matches!(job, WorkerJob::Uploading { .. })).count();
        NodeView { jobs: self.jobs.len(), asking: uploading, ..NodeView::default() }
    }

    /// Visits every stored round number, together with the node that issued it. `own_id` is this
    /// server's ID.
    pub(super) fn rounds_mut(
        &mut self,
        own_id: ServerId,
        visit: &mut impl FnMut(ServerId, &mut HandoverId),
    ) {
        visit(own_id, &mut self.last_round);
        visit(self.queue, &mut self.last_assignment);
        for job in self.jobs.by_id.values_mut() {
            if let WorkerJob::Encoding { round, .. }
            | WorkerJob::Calling { round }
            | WorkerJob::Reporting { round, .. } = job
            {
                visit(self.queue, round);
            }
        }
    }

    pub(super) fn step(
        &mut self,
        settings: &SharedQueueSettings,
        input: Input,
        out: &mut impl Outbox,
    ) {
        let queue = self.queue;
        let mut step = WorkerStep { server: self, settings, out };
        match input {
            Input::Received { from: Node::Client(from), message } => {
                step.on_client_message(from, message);
            }
            Input::Received { message, .. } => step.on_queue_message(message),
            Input::Ringing { job, client } => step.on_ringing(job, client),
            Input::Page { job, last } => step.on_page(job, last),
            Input::CallEnded { job, end } => step.on_call_ended(job, end),
            Input::Diagnosed { subject: DiagnosisReason::Work, findings: diagnosis } => {
                step.on_capacity_diagnosed(&diagnosis);
            }
            Input::Diagnosed { subject: reason, findings: diagnosis } => {
                step.on_page_diagnosed(reason, &diagnosis);
            }
            Input::Coded(job) => step.on_encoded(job),
            Input::CodingFailed(job) => step.on_encoding_failed(job),
            Input::Arriving { job, round, .. } => step.on_download_started(job, round),
            Input::TransferEnded { job, side, whole, .. } => {
                step.on_transfer_ended(job, side, whole);
            }
            Input::Usable(part) => step.on_part_usable(part),
            Input::DiskFailed => step.on_disk_failed(),
            Input::Elapsed(Timer::Retry(job)) => step.on_retry_timer(job),
            Input::Elapsed(Timer::Expiry(job)) => step.on_expired(job),
            Input::Elapsed(Timer::Heartbeat) => step.send_heartbeat(queue),
            Input::Restarted => step.on_restarted(),
            Input::Drain(is_drained) => {
                step.server.is_drained = is_drained;
                step.check_capacity();
            }
            Input::Shown(_)
            | Input::Told(_)
            | Input::Relayed(_)
            | Input::Unheard(_)
            | Input::PeerCalled { .. }
            | Input::Congestion(_)
            | Input::Elapsed(_) => {}
        }
        #[cfg(test)]
        assert_eq!(self.jobs, WorkerJobs::from(self.jobs.by_id.clone()), "the count is stale");
    }
}

impl<O: Outbox> WorkerStep<'_, O> {
    fn send_to_queue(&mut self, message: Message) {
        let to = Node::Server(self.server.queue);
        self.out.put(Output::Send { to, message, way: Medium::Lan });
    }

    fn discard(&mut self, id: JobId) {
        self.server.jobs.remove(id);
        self.out.put(Output::Discard(id));
    }

    fn send_heartbeat(&mut self, queue: ServerId) {
        let to = Node::Server(queue);
        let message = HEARTBEAT;
        self.out.put(Output::Send { to, message, way: Medium::Lan });
        self.out.put(Output::Arm { timer: Timer::Heartbeat, span: self.settings.heartbeat });
    }

    // Capacity reports to the queue.

    /// Starts a diagnosis for a capacity report, unless one is in progress.
    fn check_capacity(&mut self) {
        if !std::mem::replace(&mut self.server.is_diagnosing, true) {
            let parts = Parts::of(&[Part::Disk, Part::Line, Part::Modem, Part::Imaging]);
            self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::Work });
        }
    }

    /// Reports to the queue how many faxes this server can take, if that has changed.
    fn on_capacity_diagnosed(&mut self, diagnosis: &DiagnosisResult) {
        self.server.is_diagnosing = false;
        let jobs_needing_line = self.server.jobs.needing_line;
        let can_work = diagnosis.unusable.is_empty() && !self.server.is_drained;
        let lines =
            if can_work { diagnosis.free.lines.saturating_sub(jobs_needing_line) } else { 0 };
        if self.server.reported_lines.replace(lines) != Some(lines) {
            self.server.last_round += 1;
            let last_assignment = self.server.last_assignment;
            let sequence_number = self.server.last_round;
            self.send_to_queue(Message::CanTake {
                lines,
                taken: last_assignment,
                number: sequence_number,
            });
        }
    }

    fn on_part_usable(&mut self, part: Part) {
        let id_if_page_pending = |(&id, job): (&JobId, &WorkerJob)| {
            matches!(job, WorkerJob::Receiving { page_pending: true, .. }).then_some(id)
        };
        if part == Part::Disk {
            for id in self.server.jobs.iter().filter_map(id_if_page_pending).collect::<Vec<_>>() {
                self.diagnose_disk(id);
            }
        }
        self.check_capacity();
    }

    // Faxes from clients and incoming calls.

    /// Handles a client's submission, image request or search.
    fn on_client_message(&mut self, client: ClientId, message: Message) {
        match message {
            Message::Image { job, request, header } => match self.server.jobs.get(&job) {
                Some(WorkerJob::Uploading { .. }) | None => {
                    let Header { client, handling: options, .. } = header;
                    let may_be_queued = header.is_resubmission();
                    let info =
                        UploadInfo { client, options, request, is_submitted: true, may_be_queued };
                    if options.expires {
                        self.out.put(Output::Await(Timer::Expiry(job)));
                    }
                    self.upload(job, info);
                }
                // In any other state, the job came from the queue, so the queue already has it.
                Some(&existing) => {
                    self.out.put(Output::Accept(job));
                    if matches!(existing, WorkerJob::Reporting { .. }) {
                        self.out.put(Output::Discard(job));
                    }
                }
            },
            Message::ImageRequest(job) => {
                self.send_to_queue(Message::ForwardedRequest { job, client });
            }
            Message::Search(_) => self.send_to_queue(Message::Search(client)),
            _ => {}
        }
    }

    fn on_ringing(&mut self, id: JobId, client: ClientId) {
        let job = WorkerJob::Receiving { client, has_last_page: false, page_pending: false };
        self.server.jobs.insert(id, job);
        self.out.put(Output::Answer(id));
        self.check_capacity();
    }

    fn on_page(&mut self, id: JobId, is_last: bool) {
        if let Some(WorkerJob::Receiving { has_last_page, page_pending, .. }) =
            self.server.jobs.get_mut(id)
        {
            (*has_last_page, *page_pending) = (is_last, true);
            self.diagnose_disk(id);
        }
    }

    fn diagnose_disk(&mut self, id: JobId) {
        let parts = Parts::of(&[Part::Disk]);
        self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::Job(id) });
    }

    /// Stores the pending page if it fits. Otherwise the page stays pending and unconfirmed, which
    /// stalls the calling fax machine.
    fn on_page_diagnosed(&mut self, reason: DiagnosisReason, diagnosis: &DiagnosisResult) {
        let DiagnosisReason::Job(id) = reason else { return };
        if let Some(WorkerJob::Receiving { page_pending, .. }) = self.server.jobs.get_mut(id)
            && diagnosis.fits
            && std::mem::take(page_pending)
        {
            self.out.put(Output::Store { job: id, confirm: true });
        }
    }

    /// Uploads a complete document to the queue's store.
    fn upload(&mut self, id: JobId, info: UploadInfo) {
        self.server
            .jobs
            .insert(id, WorkerJob::Uploading { info, progress: UploadProgress::InTransit });
        self.out.put(Output::Disarm(Timer::Retry(id)));
        self.server.last_round += 1;
        let UploadInfo { client, options, request, .. } = info;
        let round = self.server.last_round;
        let purpose = HandoverPurpose::Help;
        let header = Header { round, purpose, handling: options, ..Header::of_client(client) };
        self.send_to_queue(Message::Image { job: id, request, header });
    }

    fn on_transfer_ended(&mut self, id: JobId, side: HandoverSide, is_complete: bool) {
        match (side, self.server.jobs.get_mut(id)) {
            // A complete upload needs the timer too, because the queue's confirmation can be lost.
            (HandoverSide::Giver, Some(WorkerJob::Uploading { info, progress })) => {
                info.may_be_queued |= is_complete;
                *progress =
                    if is_complete { UploadProgress::Unconfirmed } else { UploadProgress::Failed };
                self.arm_retry_timer(id);
            }
            (HandoverSide::Taker, Some(WorkerJob::Downloading)) if !is_complete => {
                self.discard(id);
                self.check_capacity();
            }
            _ => {}
        }
    }

    fn arm_retry_timer(&mut self, id: JobId) {
        let span = self.settings.retry_after;
        self.out.put(Output::Arm { timer: Timer::Retry(id), span });
    }

    /// Handles the expiry of a document that is still being uploaded. If the queue may have the
    /// document, it may also have sent it. The upload then continues, and the queue decides.
    fn on_expired(&mut self, id: JobId) {
        let Some(WorkerJob::Uploading { info: document, .. }) = self.server.jobs.get(&id) else {
            return;
        };
        if document.may_be_queued {
            return;
        }
        let to = self.server.queue;
        let client = document.client;
        self.out.put(Output::Abort { job: id, to });
        self.out.put(Output::Disarm(Timer::Retry(id)));
        if matches!(document.request, Request::Send(_)) {
            self.out.put(Output::notify_result(client, id, CallResult::TimedOut));
        } else {
            self.out.put(Output::Expired(id));
        }
        self.discard(id);
    }

    /// Handles the retry timer. A complete upload is not simply repeated, because on a thin link its
    /// confirmation may only be late. The queue is asked whether it has the fax.
    fn on_retry_timer(&mut self, id: JobId) {
        if self.is_unconfirmed(id) {
            let side = HandoverSide::Giver;
            self.send_to_queue(Message::StatusRequest { job: id, round: 0, side });
            self.arm_retry_timer(id);
        } else {
            self.retry(id);
        }
    }

    fn is_unconfirmed(&self, id: JobId) -> bool {
        matches!(
            self.server.jobs.get(&id),
            Some(WorkerJob::Uploading { progress: UploadProgress::Unconfirmed, .. })
        )
    }

    /// Repeats a job's upload, or its report to the queue.
    fn retry(&mut self, id: JobId) {
        match self.server.jobs.get(&id) {
            Some(&WorkerJob::Uploading { info: document, .. }) => self.upload(id, document),
            Some(&WorkerJob::Reporting { round, result }) => self.report_result(id, round, result),
            _ => {}
        }
    }

    /// Completes an upload that the queue has stored, and sends the acceptance if a client
    /// submitted the document. If the confirmation came so late that the upload is being repeated,
    /// aborts the repeat.
    fn complete_upload(&mut self, id: JobId) {
        if let Some(&WorkerJob::Uploading { info: document, progress }) = self.server.jobs.get(&id)
        {
            if document.is_submitted {
                self.out.put(Output::Accept(id));
            }
            if progress == UploadProgress::InTransit {
                self.out.put(Output::Abort { job: id, to: self.server.queue });
            }
            for timer in [Timer::Retry(id), Timer::Expiry(id)] {
                self.out.put(Output::Disarm(timer));
            }
            self.discard(id);
        }
    }

    // Messages and jobs from the queue.

    fn on_queue_message(&mut self, message: Message) {
        match message {
            Message::ReceptionComplete { job, .. } => self.complete_upload(job),
            Message::Image { job, request: Request::Send(to), header } => {
                self.on_downloaded(job, to, header.round);
            }
            Message::Acknowledged { job, round } => {
                if matches!(
                    self.server.jobs.get(&job),
                    Some(WorkerJob::Reporting { round: reported_round, .. }) if *reported_round == round
                ) {
                    self.out.put(Output::Disarm(Timer::Retry(job)));
                    self.server.jobs.remove(job);
                }
            }
            Message::Void { job, round, side: HandoverSide::Giver } => {
                self.on_job_withdrawn(job, round);
            }
            // The queue does not have a fax that this server has uploaded.
            Message::Void { job, side: HandoverSide::Taker, .. } if self.is_unconfirmed(job) => {
                self.retry(job);
            }
            Message::QueueRuns => self.on_queue_poll(),
            _ => {}
        }
    }

    /// Handles the start of a download from the queue's store. The download also proves that any
    /// upload of the same job has succeeded.
    fn on_download_started(&mut self, id: JobId, round: HandoverId) {
        self.complete_upload(id);
        // A download that is repeated, or had to wait for space, starts after later assignments.
        self.server.last_assignment = self.server.last_assignment.max(round);
        // The queue has already deducted this job from the reported capacity.
        self.server.reported_lines =
            self.server.reported_lines.map(|lines| lines.saturating_sub(1));
        if self.is_working_on(id) {
            // The job needs no second line, so the queue has deducted one too many.
            self.check_capacity();
        } else {
            self.server.jobs.insert(id, WorkerJob::Downloading);
        }
    }

    /// Whether the server is already working on the job, or is reporting the result of its call.
    /// The queue may assign the same job again if it has missed the server's heartbeats.
    fn is_working_on(&self, id: JobId) -> bool {
        matches!(
            self.server.jobs.get(&id),
            Some(
                WorkerJob::Encoding { .. }
                    | WorkerJob::Calling { .. }
                    | WorkerJob::Reporting { result: Some(_), .. }
            )
        )
    }

    /// Handles a completed download. If the server is already working on the job, the work
    /// continues under the new round.
    fn on_downloaded(&mut self, id: JobId, to: FacsimileId, round: HandoverId) {
        match self.server.jobs.get(&id) {
            Some(WorkerJob::Calling { .. }) => {
                self.server.jobs.insert(id, WorkerJob::Calling { round });
            }
            Some(&WorkerJob::Reporting { result: Some(result), .. }) => {
                self.finish(id, round, Some(result));
            }
            Some(WorkerJob::Encoding { .. }) => {
                self.server.jobs.insert(id, WorkerJob::Encoding { to, round });
            }
            _ => {
                self.server.jobs.insert(id, WorkerJob::Encoding { to, round });
                self.out.put(Output::Code(id));
            }
        }
    }

    /// Handles the queue's request for a new capacity report, which it sends after a restart, for
    /// example. Also resends the messages that the queue may have missed.
    fn on_queue_poll(&mut self) {
        self.server.reported_lines = None;
        self.check_capacity();
        for id in self.server.jobs.keys().copied().collect::<Vec<_>>() {
            if let WorkerJob::Reporting { .. }
            | WorkerJob::Uploading { progress: UploadProgress::Failed, .. } =
                self.server.jobs[&id]
            {
                self.retry(id);
            }
        }
    }

    /// Cancels a job that the queue has withdrawn, for example because another server has already
    /// sent the fax.
    fn on_job_withdrawn(&mut self, id: JobId, withdrawn_round: HandoverId) {
        match self.server.jobs.get(&id) {
            Some(WorkerJob::Encoding { round, .. }) if *round == withdrawn_round => {
                self.discard(id);
            }
            Some(WorkerJob::Calling { round }) if *round == withdrawn_round => {
                self.out.put(Output::HangUp(id));
                self.discard(id);
            }
            _ => return,
        }
        self.check_capacity();
    }

    // Sending the queue's jobs.

    fn on_encoded(&mut self, id: JobId) {
        if let Some(&WorkerJob::Encoding { to, round }) = self.server.jobs.get(&id) {
            self.server.jobs.insert(id, WorkerJob::Calling { round });
            self.out.put(Output::Dial { job: id, to });
        }
    }

    fn on_encoding_failed(&mut self, id: JobId) {
        if let Some(&WorkerJob::Encoding { round, .. }) = self.server.jobs.get(&id) {
            self.finish(id, round, None);
        }
    }

    fn on_call_ended(&mut self, id: JobId, end: CallEnd) {
        match self.server.jobs.get(&id) {
            Some(&WorkerJob::Receiving { client, .. }) if end == CallEnd::Complete => {
                self.upload(id, UploadInfo::received(client));
            }
            // The caller knows that the fax failed, so the partial document can be deleted.
            Some(WorkerJob::Receiving { .. }) => self.discard(id),
            Some(&WorkerJob::Calling { round }) => {
                if end == CallEnd::Unconfirmed {
                    self.out.put(Output::InDoubt(id));
                }
                // A server that could not make the call returns the job to the queue.
                self.finish(id, round, end.result());
            }
            _ => {}
        }
        self.check_capacity();
    }

    /// Deletes the local document and reports `result` to the queue. A `result` of `None` returns
    /// the job to the queue for reassignment.
    fn finish(&mut self, id: JobId, round: HandoverId, result: Option<CallResult>) {
        self.out.put(Output::Discard(id));
        self.report_result(id, round, result);
        self.check_capacity();
    }

    fn report_result(&mut self, id: JobId, round: HandoverId, result: Option<CallResult>) {
        self.server.jobs.insert(id, WorkerJob::Reporting { round, result });
        self.send_to_queue(match result {
            Some(result) => Message::Result { job: id, round, result },
            None => Message::Void { job: id, round, side: HandoverSide::Taker },
        });
        self.arm_retry_timer(id);
    }

    // Failures.

    /// Handles the loss of all local documents. Clients resubmit the faxes that were not accepted
    /// yet, and the queue still has the outgoing jobs. Received faxes that were not uploaded yet
    /// are lost.
    fn on_disk_failed(&mut self) {
        for (id, job) in self.server.jobs.by_id.clone() {
            match job {
                WorkerJob::Receiving { .. } => {
                    self.out.put(Output::HangUp(id));
                    self.discard(id);
                }
                WorkerJob::Uploading { .. } => {
                    self.out.put(Output::Disarm(Timer::Retry(id)));
                    self.discard(id);
                }
                WorkerJob::Encoding { round, .. } => self.finish(id, round, None),
                WorkerJob::Calling { round } => {
                    self.out.put(Output::InDoubt(id));
                    self.out.put(Output::HangUp(id));
                    self.finish(id, round, None);
                }
                WorkerJob::Downloading | WorkerJob::Reporting { .. } => {}
            }
        }
        // Faxes that the queue assigned now would wait for the repair.
        self.check_capacity();
    }

    /// Recovers after a restart. Clients resubmit the documents that were not accepted. Outgoing
    /// jobs are returned to the queue, even if the remote fax machine may have received them.
    fn on_restarted(&mut self) {
        self.server.is_diagnosing = false;
        self.server.reported_lines = None;
        for (id, job) in self.server.jobs.by_id.clone() {
            match job {
                WorkerJob::Receiving { client, has_last_page: true, page_pending: false } => {
                    self.upload(id, UploadInfo::received(client));
                }
                // During a download, the client may have resubmitted the document.
                WorkerJob::Receiving { .. } | WorkerJob::Downloading => self.discard(id),
                WorkerJob::Uploading { info: document, .. } if document.is_submitted => {
                    self.discard(id);
                }
                WorkerJob::Calling { round } => {
                    self.out.put(Output::InDoubt(id));
                    self.finish(id, round, None);
                }
                WorkerJob::Encoding { round, .. } => self.finish(id, round, None),
                WorkerJob::Uploading { .. } | WorkerJob::Reporting { .. } => self.retry(id),
            }
        }
        self.send_heartbeat(self.server.queue);
        self.check_capacity();
    }
}
