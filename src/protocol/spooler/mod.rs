//! The spooler, which does a server's local work on faxes. It accepts outgoing faxes, encodes them,
//! dials, retries and notifies the client. It receives, stores and delivers incoming faxes. It also
//! recovers both kinds after a crash.
//!
//! The `patent` module and [`FaxSpooler`](super::FaxSpooler) are built on it. It does not depend on
//! how servers cooperate: [`SpoolerStep::handle_input`] returns any job that lacks a part, such as
//! a line or disk space. The protocol then finds a helper, a peer that takes over the job.
//!
//! - `sending` handles outgoing faxes, and `receiving` incoming faxes.
//! - `outages` handles restarts, disk failures and expiry.
//!
//! The other protocols do not use the spooler. They share only the [`RetryPolicy`], the queue for a
//! line, and the client notifications such as [`Output::notify_result`]. The reasons are:
//!
//! - `hardened` confirms the last page, or starts a call, only after a replica is stored. It
//!   identifies messages to helpers by handover ID and resends them until acknowledged, and it uses
//!   one timer for everything that a fax waits for.
//! - A `shared-queue` server forwards everything it receives and makes one call per fax that it
//!   fetches. The queue decides what happens next.
//! - The `ideal-pool` dispatcher may store a fax on one server, encode it on another and dial from
//!   a third, whereas a spooler belongs to one server.

mod outages;
mod receiving;
mod sending;

use std::mem;

use serde::{Deserialize, Serialize};

use super::interface::{DiagnosisReason, Input, Medium, Node, Outbox, Output, Timer};
use super::job_table::{JobEntry, JobTable};
use super::line_queue::LineQueue;
use super::message::{CallResult, HandoverId, Header, JobOptions, Message, Request};
use super::parts::{Part, Parts};
use super::retries::{FailedAttempts, RetryPolicy};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::Span;

/// The interval at which an unacknowledged notification is resent to a client.
const RENOTIFY_INTERVAL: Span = Span::from_secs(120);

/// The spooler behaviour that differs between protocols.
pub(super) struct SpoolerConfig {
    /// Whether to notify clients that their fax is accepted. The patent has no such message.
    pub(super) sends_accept: bool,
    pub(super) precheck: PrecheckPolicy,
    pub(super) notify: NotifyPolicy,
    pub(super) expiry: ExpiryPolicy,
    /// Whether to tolerate replies that are lost in a crash or a dropped call. If set, the spooler
    /// accepts a resubmitted fax, redelivers an image on request, keeps a complete fax whose call
    /// dropped, and reports possible duplicates. Only [`FaxSpooler`](super::FaxSpooler) sets this;
    /// neither the patent nor the commercial products cover these cases.
    pub(super) tolerates_lost_replies: bool,
}

/// Determines when the server diagnoses (checks) its own parts before it needs them, so that it can
/// find a helper in time.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PrecheckPolicy {
    /// No precheck, because no peer would be asked. A missing line is detected when dialling.
    Never,
    /// Before sending a fax, but not before storing one. This models the commercial products, which
    /// forward faxes for lack of a line, but not for lack of disk space.
    BeforeSending,
    /// Before sending a fax, and also before storing one for a client, because the patent's
    /// servers share disk space as well.
    Always,
}

/// Determines which notifications clients get.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum NotifyPolicy {
    /// Only the results of outgoing faxes. Clients of a conventional server poll for received faxes
    /// (patent \[0007\]).
    ResultsOnly,
    /// Results and received faxes. Each notification is sent once, because the patent defines no
    /// acknowledgement for it.
    Once,
    /// Results and received faxes. Each notification is resent until it is acknowledged, and the
    /// fax is kept until then.
    UntilAcknowledged,
}

/// Determines how the expiry timer of a fax is managed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ExpiryPolicy {
    /// One timer runs for as long as the fax is on this server. If it fires during a call, that
    /// call is the last attempt.
    ArmOnce,
    /// The timer is rearmed on every phase change. A fax that cannot be interrupted when the timer
    /// fires therefore expires in its next interruptible phase. When a fax is removed, its timers
    /// stay armed and later fire without effect.
    RearmEachPhase,
}

/// The faxes of one server. `H` is the protocol's load-sharing state for each fax.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Spooler<H> {
    pub(super) faxes: JobTable<SpooledFax<H>>,
    pub(super) waiting_for_line: LineQueue,
}

/// A protocol's load-sharing state for one fax.
pub(super) trait SharingState: Default {
    /// Whether a request for help is in progress.
    fn has_open_request(&self) -> bool {
        false
    }

    /// Returns the timer that is armed for the open request for help, if any.
    fn timer(&self, _: JobId) -> Option<Timer> {
        None
    }
}

/// The state of one fax in the spooler.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct SpooledFax<H> {
    pub(super) id: JobId,
    /// The destination of an outgoing fax, or `None` for an incoming fax, which is addressed to
    /// `client`.
    #[serde(rename = "to")]
    pub(super) destination: Option<FacsimileId>,
    /// The client that submitted the fax or, for an incoming fax, its recipient.
    pub(super) client: ClientId,
    /// The peer that handed the fax over, if any. Notifications go to that peer instead of the
    /// client.
    #[serde(rename = "asker")]
    pub(super) requester: Option<ServerId>,
    #[serde(rename = "handling")]
    pub(super) options: JobOptions,
    /// Whether the fax expired during a call or while a helper had it. It then times out if that
    /// attempt fails.
    pub(super) overdue: bool,
    /// Whether the document has been encoded for the fax machine.
    #[serde(rename = "coded")]
    pub(super) encoded: bool,
    pub(super) failures: FailedAttempts,
    pub(super) phase: FaxPhase,
    #[serde(rename = "place")]
    pub(super) location: FaxLocation,
    /// Whether all pages received so far are stored on this server's disk.
    pub(super) stored: bool,
    #[serde(rename = "help")]
    pub(super) sharing: H,
}

/// The processing phase of a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum FaxPhase {
    // Phases of outgoing faxes.
    /// The server's parts are being diagnosed.
    Diagnosing,
    /// Waiting for the timer of a retry or of a deferred first attempt.
    #[serde(rename = "Redialling")]
    WaitingToDial,
    Calling,
    WaitingForLine,
    /// The protocol is looking for a helper, or has handed the fax to one.
    #[serde(rename = "InOtherHands")]
    Delegated,
    /// The result is being resent to the client until it is acknowledged.
    Ended(CallResult),

    // Phases of incoming faxes.
    /// The call is in progress.
    #[serde(rename = "Coming")]
    Receiving {
        /// Whether the last page has arrived. The call continues until the caller hangs up.
        #[serde(rename = "is_last")]
        has_last_page: bool,
        /// Whether a page has arrived that is neither stored nor relayed to a helper yet.
        #[serde(rename = "page_waits")]
        page_pending: bool,
    },
    /// The fax is complete, and the client may request it.
    #[serde(rename = "HasCome")]
    Received,
    /// The fax is complete, and the client has acknowledged the notification.
    #[serde(rename = "IsKnown")]
    Notified,
    /// The image is being transferred to the client.
    #[serde(rename = "Showing")]
    Delivering,

    // Phases of both directions.
    /// The image processor is encoding the document for a fax machine, or decoding it for a
    /// client.
    #[serde(rename = "Coding")]
    Converting,
    /// Waiting for the image processor to be repaired.
    WaitingForImaging,
}

/// The server that holds a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum FaxLocation {
    #[serde(rename = "Here")]
    Local,
    /// An incoming fax is in transit to this helper, which will confirm complete reception.
    MovingTo(ServerId),
    /// The fax has been handed over to this helper.
    At(ServerId),
}

impl<H> Default for Spooler<H> {
    fn default() -> Self {
        Self { faxes: JobTable::default(), waiting_for_line: LineQueue::default() }
    }
}

impl<H> JobEntry for SpooledFax<H> {
    fn id(&self) -> JobId {
        self.id
    }
}

impl<H: SharingState> SpooledFax<H> {
    fn new(id: JobId, destination: Option<FacsimileId>, header: Header, phase: FaxPhase) -> Self {
        Self {
            id,
            destination,
            client: header.client,
            requester: None,
            options: header.handling,
            overdue: false,
            encoded: false,
            failures: FailedAttempts::default(),
            phase,
            location: FaxLocation::Local,
            stored: true,
            sharing: H::default(),
        }
    }

    /// Creates a fax from `message`, if the message is a document.
    pub(super) fn from_message(message: Message) -> Option<Self> {
        let (id, request, encoded, header) = message.as_document()?;
        Some(match request {
            Request::Send(to) => {
                Self { encoded, ..Self::new(id, Some(to), header, FaxPhase::Diagnosing) }
            }
            Request::Keep(client) => {
                Self { client, ..Self::new(id, None, header, FaxPhase::Received) }
            }
        })
    }

    /// Returns the message that transfers this fax to a peer.
    pub(super) fn to_message(&self, round: HandoverId) -> Message {
        let request = self.destination.map_or(Request::Keep(self.client), Request::Send);
        let header = Header { round, handling: self.options, ..Header::of_client(self.client) };
        Message::document(self.id, request, self.encoded, header)
    }

    /// Returns the node that receives notifications about this fax.
    fn client(&self) -> Node {
        self.requester.map_or(Node::Client(self.client), Node::Server)
    }

    /// Whether this is a completely received fax that no peer handed over to this server, and that
    /// has no handover in progress.
    fn is_ready_for_pickup(&self) -> bool {
        let is_handover_pending =
            matches!(self.location, FaxLocation::MovingTo(_)) || self.sharing.has_open_request();
        self.destination.is_none()
            && self.requester.is_none()
            && !self.is_receiving()
            && !is_handover_pending
    }

    pub(super) const fn is_receiving(&self) -> bool {
        matches!(self.phase, FaxPhase::Receiving { .. })
    }

    /// Whether every page has arrived and is stored locally. The call may still be in progress.
    const fn is_complete(&self) -> bool {
        let has_all_pages = match self.phase {
            FaxPhase::Receiving { has_last_page, page_pending } => has_last_page && !page_pending,
            _ => true,
        };
        has_all_pages && self.stored
    }
}

/// The context for handling one input.
pub(super) struct SpoolerStep<'a, H, O> {
    pub(super) spooler: &'a mut Spooler<H>,
    pub(super) retries: &'a RetryPolicy,
    pub(super) config: &'static SpoolerConfig,
    pub(super) out: &'a mut O,
}

impl<H: SharingState, O: Outbox> SpoolerStep<'_, H, O> {
    /// Handles one input. If a fax cannot proceed, returns its ID and the part that it lacks.
    #[inline]
    pub(super) fn handle_input(&mut self, input: Input) -> Option<(JobId, Part)> {
        match input {
            Input::Received { from: Node::Client(_), message } if message.is_document() => {
                self.admit(SpooledFax::from_message(message)?);
            }
            Input::Received { message: Message::ImageRequest(job), .. } => {
                self.on_image_request(job);
            }
            Input::Ringing { job, client } => self.on_ringing(job, client),
            Input::Page { job, last } => self.on_page(job, last),
            Input::CallEnded { job, end } => return self.on_call_ended(job, end),
            Input::Diagnosed { subject: DiagnosisReason::Job(job), findings: diagnosis } => {
                return self.on_diagnosed(job, diagnosis);
            }
            Input::Coded(job) => self.on_converted(job),
            Input::CodingFailed(job) if self.is_in_phase(job, FaxPhase::Converting) => {
                return Some((job, Part::Imaging));
            }
            Input::Shown(job) => self.on_delivered(job),
            Input::Told(job) => self.on_notification_acknowledged(job),
            Input::Usable(part) => self.on_part_usable(part),
            Input::Elapsed(Timer::Redial(job)) => self.on_redial_timer(job),
            Input::Elapsed(Timer::Expiry(job)) => self.on_expired(job),
            Input::Elapsed(Timer::Retry(job)) => self.on_notification_timeout(job),
            // The client may have missed the acceptance, and submitted the fax again.
            Input::Unheard(job) if self.config.tolerates_lost_replies => {
                self.fax(job)?.destination?;
                self.out.put(Output::InDoubt(job));
            }
            Input::DiskFailed => self.for_each_fax(Self::on_document_lost),
            Input::Restarted => {
                self.spooler.waiting_for_line.clear();
                self.for_each_fax(Self::recover);
            }
            _ => {}
        }
        None
    }

    pub(super) fn fax(&mut self, id: JobId) -> Option<&mut SpooledFax<H>> {
        self.spooler.faxes.get_mut(id)
    }

    fn is_in_phase(&self, id: JobId, phase: FaxPhase) -> bool {
        self.spooler.faxes.get(id).is_some_and(|fax| fax.phase == phase)
    }

    /// Calls `action` for each fax. `action` may remove the fax.
    fn for_each_fax(&mut self, action: impl Fn(&mut Self, JobId)) {
        let mut previous = None;
        while let Some(id) = self.spooler.faxes.next_id_after(previous) {
            previous = Some(id);
            action(self, id);
        }
    }

    /// Moves each fax to the phase that `next_phase` returns for it, if any. The transitions are
    /// collected before any is made. That is cheap, because usually no fax matches.
    fn transition_matching(&mut self, next_phase: impl Fn(&SpooledFax<H>) -> Option<FaxPhase>) {
        let transitions =
            self.spooler.faxes.iter().filter_map(|fax| Some((fax.id, next_phase(fax)?)));
        for (id, next_phase) in transitions.collect::<Vec<_>>() {
            self.enter_phase(id, next_phase);
        }
    }

    /// Admits a complete fax that arrived in a message.
    pub(super) fn admit(&mut self, fax: SpooledFax<H>) {
        let SpooledFax { id, destination, requester, options, encoded, .. } = fax;
        // Starting again would make a second call or transfer beside the one in progress.
        let is_under_way = self.config.tolerates_lost_replies
            && [FaxPhase::Calling, FaxPhase::Delegated].iter().any(|&it| self.is_in_phase(id, it));
        if !is_under_way && !self.insert(fax) {
            return;
        }
        // A client submits unencoded documents.
        if requester.is_none() && !encoded && self.config.sends_accept {
            self.out.put(Output::Accept(id));
        }
        if is_under_way {
            return;
        }
        if options.expires && self.config.expiry == ExpiryPolicy::ArmOnce {
            self.out.put(Output::Await(Timer::Expiry(id)));
        }
        match requester {
            _ if destination.is_some() => self.start_sending(id),
            Some(peer) => {
                let message = Message::ReceptionComplete { job: id, round: 0 };
                self.send(Node::Server(peer), message);
            }
            None if self.config.precheck == PrecheckPolicy::Always => self.diagnose(id),
            None => self.enter_phase(id, FaxPhase::Received),
        }
    }

    /// Adds a fax, and returns whether it was added. An existing fax with the same ID is replaced
    /// if `tolerates_lost_replies` is set, and kept otherwise.
    fn insert(&mut self, fax: SpooledFax<H>) -> bool {
        if self.config.tolerates_lost_replies {
            self.remove(fax.id);
        }
        self.spooler.faxes.insert(fax)
    }

    /// Removes a fax, its queue entry and its timers, but leaves its document on disk.
    pub(super) fn remove(&mut self, id: JobId) {
        let extract = |fax: &SpooledFax<H>| (fax.phase, fax.options, fax.sharing.timer(id));
        let Some((phase, options, request_timer)) = self.spooler.faxes.remove(id, extract) else {
            return;
        };
        if phase == FaxPhase::WaitingForLine {
            self.spooler.waiting_for_line.remove(options.priority, id);
        }
        if self.config.expiry == ExpiryPolicy::ArmOnce {
            let expiry = options.expires.then_some(Timer::Expiry(id));
            let redial = (phase == FaxPhase::WaitingToDial).then_some(Timer::Redial(id));
            for timer in [expiry, redial, request_timer].into_iter().flatten() {
                self.out.put(Output::Disarm(timer));
            }
        }
    }

    /// Removes a fax and deletes its document.
    pub(super) fn discard(&mut self, id: JobId) {
        self.remove(id);
        self.out.put(Output::Discard(id));
    }

    /// Moves a fax to `phase` and performs that phase's entry action.
    pub(super) fn enter_phase(&mut self, id: JobId, phase: FaxPhase) {
        let Some(fax) = self.spooler.faxes.get_mut(id) else { return };
        let destination = fax.destination;
        let client = fax.client;
        let location = fax.location;
        let options = fax.options;
        if mem::replace(&mut fax.phase, phase) == FaxPhase::WaitingForLine {
            self.spooler.waiting_for_line.remove(options.priority, id);
        }
        if options.expires && self.config.expiry == ExpiryPolicy::RearmEachPhase {
            self.out.put(Output::Await(Timer::Expiry(id)));
        }
        match (phase, destination) {
            (FaxPhase::Diagnosing, _) => self.diagnose(id),
            (FaxPhase::Receiving { page_pending: true, .. }, _)
                if location == FaxLocation::Local =>
            {
                self.diagnose(id);
            }
            (FaxPhase::Receiving { .. }, _) => self.relay_page(id),
            (FaxPhase::Converting, _) => self.out.put(Output::Code(id)),
            (FaxPhase::Calling, Some(to)) => self.out.put(Output::Dial { job: id, to }),
            (FaxPhase::WaitingForLine, _) => {
                self.spooler.waiting_for_line.insert(options.priority, id);
            }
            (FaxPhase::Ended(result), _) => {
                self.notify_client(
                    Node::Client(client),
                    Message::Result { job: id, round: 0, result },
                );
            }
            (FaxPhase::Received, _) => self.notify_received(id),
            (FaxPhase::Delivering, _) => {
                self.out.put(Output::deliver_image(client, id));
                self.arm_resend_timer(id);
            }
            _ => {}
        }
    }

    /// Starts a diagnosis of the parts that the fax needs.
    fn diagnose(&mut self, id: JobId) {
        let Some(fax) = self.fax(id) else { return };
        let parts = match fax.destination {
            Some(_) => Parts::needed_to_send(fax.encoded),
            None => Parts::of(&[Part::Disk]),
        };
        self.out.put(Output::Diagnose { parts, subject: DiagnosisReason::Job(id) });
    }

    fn send(&mut self, to: Node, message: Message) {
        self.out.put(Output::Send { to, message, way: Medium::Lan });
    }

    /// Sends a notification to a client, and arms the resend timer.
    fn notify_client(&mut self, to: Node, message: Message) {
        self.send(to, message);
        if let Some(job) = message.job() {
            self.arm_resend_timer(job);
        }
    }

    /// Starts the wait for a client's acknowledgement, if the notify policy requires one.
    fn arm_resend_timer(&mut self, id: JobId) {
        if self.config.notify == NotifyPolicy::UntilAcknowledged {
            self.out.put(Output::Arm { timer: Timer::Retry(id), span: RENOTIFY_INTERVAL });
        }
    }

    /// Notifies a client that has not acknowledged a notification or an image.
    fn on_notification_timeout(&mut self, id: JobId) {
        match self.fax(id).map(|fax| fax.phase) {
            Some(phase @ (FaxPhase::Ended(_) | FaxPhase::Received)) => self.enter_phase(id, phase),
            // A client that has the image from another server does not ask again for a lost one. It
            // answers a notification by acknowledging the image.
            Some(FaxPhase::Delivering) => self.notify_received(id),
            _ => {}
        }
    }

    fn on_notification_acknowledged(&mut self, id: JobId) {
        let phase = self.fax(id).map(|fax| fax.phase);
        if let Some(FaxPhase::Ended(_) | FaxPhase::Received) = phase {
            self.out.put(Output::Disarm(Timer::Retry(id)));
        }
        match phase {
            Some(FaxPhase::Ended(_)) => self.discard(id),
            Some(FaxPhase::Received) => self.enter_phase(id, FaxPhase::Notified),
            _ => {}
        }
    }

    /// Resumes the faxes that were waiting for `part`: an idle line, free disk space or a repaired
    /// image processor.
    fn on_part_usable(&mut self, part: Part) {
        match part {
            // The modem needs no action: after its repair, the driver reports each
            // idle line separately.
            Part::Modem => {}
            Part::Line => {
                if let Some(id) = self.spooler.waiting_for_line.first() {
                    self.send_locally(id);
                }
            }
            // Entering the same phase again repeats the disk check for the pending page.
            Part::Disk => self.transition_matching(|fax| match fax.phase {
                phase @ FaxPhase::Receiving { page_pending: true, .. }
                    if fax.location == FaxLocation::Local =>
                {
                    Some(phase)
                }
                _ => None,
            }),
            Part::Imaging => self.transition_matching(|fax| {
                (fax.phase == FaxPhase::WaitingForImaging).then_some(FaxPhase::Converting)
            }),
        }
    }
}
