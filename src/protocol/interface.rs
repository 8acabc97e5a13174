//! The interface between a server's state machine and its driver (the simulator, the model checker
//! or the live server): the events that the state machine handles ([`Input`]) and the actions it
//! requests ([`Output`]). A *step* is the handling of one input. A job's *owner* is the server that
//! deals with its client.
//!
//! A *job* is one fax. A *part* is a component of a server that can be unusable, and a *diagnosis*
//! checks parts. A *helper* is a peer that takes over work on a job. A *round* number identifies
//! one request for such help, and the handover that follows. Numbers such as "ref. 17" are the
//! patent's reference numerals, and "embodiment" also refers to the patent. Bold letters such as
//! **m** are the one-letter codes of the [`Message`] types.
//!
//! Live journals store each [`Input`] as JSON, so its variants and fields, and those of the types in
//! it, have explicit serde names that must not change.

use serde::{Deserialize, Serialize};

use super::message::{
    CallResult, FreeCapacity, HandoverId, HandoverSide, Header, Message, Request,
};
use super::parts::{Part, Parts};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};

/// The sender or destination of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Node {
    /// A fax server (refs. 14, 15, 16 and 58).
    #[serde(rename = "Server")]
    Server(ServerId),
    /// A client PC or workstation (refs. 52 to 55).
    #[serde(rename = "Terminal")]
    Client(ClientId),
    /// A remote fax machine on the PSTN (ref. 57).
    #[serde(rename = "Facsimile")]
    Facsimile(FacsimileId),
}

/// The network that carries a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Medium {
    /// The LANs and the bridge between them.
    Lan,
    /// The public telephone network. If either end has no line available, the message goes over the
    /// LAN instead.
    Pstn,
}

/// The reason for a diagnosis (a check of the server's parts). The driver returns it with the
/// result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum DiagnosisReason {
    /// One of the server's own jobs needs the parts.
    #[serde(rename = "Job")]
    Job(JobId),
    /// The server is checking its own line and modem, to find out whether it can hand this job over
    /// by a PSTN call.
    #[serde(rename = "WayOf")]
    WayOf(JobId),
    /// A peer has asked for help, or wants to call this server over the PSTN.
    #[serde(rename = "Peer")]
    Peer {
        /// The requesting server.
        #[serde(rename = "asker")]
        asker: ServerId,
        /// The topic of the request.
        #[serde(rename = "about")]
        about: RequestTopic,
        /// The requester's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The requester's round number.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// Under the `shared-queue` policy: the server is checking how many jobs it can take from the
    /// queue. If its rendering is [slow](super::Assumptions::diagnoses_slow_rendering), the image
    /// processor counts as usable, but only one line as free. [`Input::Usable`] then follows each
    /// rendered document.
    #[serde(rename = "Work")]
    Work,
    /// The server is about to report its state to its peers.
    #[serde(rename = "State")]
    State,
}

impl DiagnosisReason {
    /// Returns the job that the diagnosis concerns, if any.
    pub const fn job(&self) -> Option<JobId> {
        match *self {
            Self::Job(job) | Self::WayOf(job) | Self::Peer { job, .. } => Some(job),
            Self::Work | Self::State => None,
        }
    }

    /// Returns the job that the diagnosis concerns, unless it belongs to a peer.
    pub(crate) const fn own_job(&self) -> Option<JobId> {
        match *self {
            Self::Job(job) | Self::WayOf(job) => Some(job),
            Self::Peer { .. } | Self::Work | Self::State => None,
        }
    }
}

/// The topic of a peer's request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum RequestTopic {
    /// A request for help: this part is unusable on the peer, which asks this server to take a job
    /// over.
    #[serde(rename = "Trouble")]
    Trouble(Part),
    /// The peer wants to call this server over the PSTN (message **n** of embodiment 4).
    #[serde(rename = "LineUse")]
    LineUse,
}

impl RequestTopic {
    /// Returns the parts that this server needs in order to answer the request positively.
    ///
    /// A line and the modem are always checked together, and a request about the image processor
    /// requires both as well. This follows the patent's embodiment 5, which diagnoses all parts at
    /// once: either positive answer, **j** (line available) or **p** (part usable), implies a
    /// usable line and modem.
    pub(super) fn required_parts(self) -> Parts {
        match self {
            Self::Trouble(Part::Disk) => Parts::of(&[Part::Disk]),
            Self::Trouble(Part::Line | Part::Modem) | Self::LineUse => {
                Parts::of(&[Part::Line, Part::Modem])
            }
            Self::Trouble(Part::Imaging) => Parts::of(&[Part::Line, Part::Modem, Part::Imaging]),
        }
    }
}

/// The result of a diagnosis (ref. 17).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct DiagnosisResult {
    /// The checked parts that are unusable: a disk that is low on space, no idle line, a failed
    /// modem, or a failed or [slow](super::Assumptions::diagnoses_slow_rendering) image processor.
    #[serde(rename = "unusable")]
    pub unusable: Parts,
    /// Whether the pending page (received, but not stored yet) fits on the disk; `true` if no page
    /// is pending.
    #[serde(rename = "fits")]
    pub fits: bool,
    /// The free capacity, as reported in the positive answers **c**, **j** and **p**.
    #[serde(rename = "free")]
    pub free: FreeCapacity,
    /// The size received so far, including the pending page, of the document of the job that the
    /// diagnosis concerns.
    #[serde(rename = "size")]
    pub size: Bytes,
}

/// The way a call ended, as reported by the fax modem (ref. 63).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum CallEnd {
    /// Every page has been confirmed.
    #[serde(rename = "Complete")]
    Complete,
    /// Outgoing only: no call was made, because the fax had expired, or no line, trunk channel or
    /// working modem was available.
    #[serde(rename = "NotDialled")]
    NotDialled,
    /// The fax modem ([`Part::Modem`]) failed during the call.
    #[serde(rename = "UnitFailed")]
    ModemFailed,
    /// Outgoing only: the number was busy.
    #[serde(rename = "Busy")]
    Busy,
    /// Outgoing only: there was no answer, or the number is not a fax machine.
    #[serde(rename = "NoAnswer")]
    NoAnswer,
    /// The call was dropped, or the calling side timed out.
    #[serde(rename = "Broken")]
    Broken,
    /// Outgoing only: the call was dropped after the last page was sent but before it was
    /// confirmed, so delivery is in doubt. Reported only to protocols that set
    /// [`Assumptions::sessions_tell`](super::Assumptions::sessions_tell).
    #[serde(rename = "Unconfirmed")]
    Unconfirmed,
}

impl CallEnd {
    /// Returns the result of an outgoing call, or `None` if the server itself could not place or
    /// finish the call.
    pub(crate) const fn result(self) -> Option<CallResult> {
        match self {
            Self::Complete => Some(CallResult::Sent),
            Self::Busy => Some(CallResult::Busy),
            Self::NoAnswer => Some(CallResult::NoAnswer),
            Self::Broken | Self::Unconfirmed => Some(CallResult::Broken),
            Self::NotDialled | Self::ModemFailed => None,
        }
    }
}

/// A server's timer. The driver owns the clock, and a disarmed timer never fires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    /// Timeout for the peers' answers to this job's request for help.
    #[serde(rename = "Answers")]
    Answers(JobId),
    /// If the node [confirms dials](super::Assumptions::confirms_dials), the driver's notice that it
    /// holds a line for this job; such a node must not arm it. Otherwise the timeout for a peer's
    /// answer to [`Message::LineUse`].
    #[serde(rename = "LineUse")]
    LineUse(JobId),
    /// Time to dial this job's number: for a retry, for a deferred first attempt, or [out of
    /// turn](super::Protocol::waits_for_line).
    #[serde(rename = "Redial")]
    Redial(JobId),
    /// General timeout for whatever this job is waiting for, such as a confirmation. The server
    /// then asks for the status or retries.
    #[serde(rename = "Retry")]
    Retry(JobId),
    /// The job's expiry time.
    #[serde(rename = "Expiry")]
    Expiry(JobId),
    /// Expiry of an offer made to a peer, which ends the reservation of the offered resources.
    ///
    /// [Custom timers](Self::custom) are also stored in this variant, with a requester that does
    /// not exist.
    #[serde(rename = "Lease")]
    Lease {
        /// The requester, which received the offer.
        #[serde(rename = "asker", with = "super::custom::timer_handle")]
        asker: ServerId,
        /// The requester's job.
        #[serde(rename = "job")]
        job: JobId,
    },
    /// Time to send the next heartbeat.
    #[serde(rename = "Heartbeat")]
    Heartbeat,
    /// Time to report the server's state to its peers.
    #[serde(rename = "State")]
    State,
    /// Failure detector timeout: this peer has been silent for too long.
    #[serde(rename = "Silence")]
    Silence(ServerId),
}

impl Timer {
    /// Returns the job that the timer belongs to, if any.
    pub const fn job(self) -> Option<JobId> {
        match self {
            Self::Lease { job: JobId(0), .. } if self.is_custom() => None,
            Self::Answers(job)
            | Self::LineUse(job)
            | Self::Redial(job)
            | Self::Retry(job)
            | Self::Expiry(job)
            | Self::Lease { job, .. } => Some(job),
            Self::Heartbeat | Self::State | Self::Silence(_) => None,
        }
    }
}

/// An event that a server handles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Input {
    /// A complete message has arrived, over either medium.
    #[serde(rename = "Received")]
    Received {
        /// The sender.
        #[serde(rename = "from")]
        from: Node,
        /// The message.
        #[serde(rename = "message")]
        message: Message,
    },
    /// A fax machine is calling with a document for a client.
    #[serde(rename = "Ringing")]
    Ringing {
        /// The job assigned to the call.
        #[serde(rename = "job")]
        job: JobId,
        /// The recipient of the document.
        #[serde(rename = "terminal")]
        client: ClientId,
    },
    /// A page of an incoming call has arrived and is pending: it still has to be stored and
    /// confirmed.
    #[serde(rename = "Page")]
    Page {
        /// The call's job.
        #[serde(rename = "job")]
        job: JobId,
        /// Whether this is the last page of the document (T.30 EOP).
        #[serde(rename = "last")]
        last: bool,
    },
    /// An incoming or outgoing call has ended.
    #[serde(rename = "CallEnded")]
    CallEnded {
        /// The call's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The way the call ended.
        #[serde(rename = "end")]
        end: CallEnd,
    },
    /// A diagnosis has finished.
    #[serde(rename = "Diagnosed")]
    Diagnosed {
        /// The reason given when the diagnosis was requested.
        #[serde(rename = "subject")]
        subject: DiagnosisReason,
        /// The result.
        #[serde(rename = "findings")]
        findings: DiagnosisResult,
    },
    /// The image processor (ref. 62) has encoded or decoded this job's document.
    #[serde(rename = "Coded")]
    Coded(JobId),
    /// The image processor failed before it finished encoding or decoding this job's document.
    #[serde(rename = "CodingFailed")]
    CodingFailed(JobId),
    /// The image of this job has been delivered to its client.
    #[serde(rename = "Shown")]
    Shown(JobId),
    /// The client has acknowledged the latest notification about this job: that a fax was
    /// received for it (message **e**), or the result of its fax (message **m**).
    #[serde(rename = "Told")]
    Told(JobId),
    /// The [relayed](Output::Relay) page has been stored by the helper.
    #[serde(rename = "Relayed")]
    Relayed(JobId),
    /// A peer has started to transfer a document, which now uses the resources reserved for it.
    #[serde(rename = "Arriving")]
    Arriving {
        /// The sender.
        #[serde(rename = "from")]
        from: ServerId,
        /// The document's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The round number that identifies the handover, assigned by the sender.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// A document transfer to or from a peer has ended.
    ///
    /// The sender always gets this input. The receiver gets it only for an interrupted transfer; a
    /// complete one arrives as [`Input::Received`].
    #[serde(rename = "TransferEnded")]
    TransferEnded {
        /// The other end of the transfer.
        #[serde(rename = "peer")]
        peer: ServerId,
        /// The document's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The round number that identifies the handover, assigned by the sender.
        #[serde(rename = "round")]
        round: HandoverId,
        /// This server's side of the transfer.
        #[serde(rename = "side")]
        side: HandoverSide,
        /// Whether the complete document reached the receiver.
        #[serde(rename = "whole")]
        whole: bool,
    },
    /// A probe call to a peer has ended.
    ///
    /// A probe call is a [`Message::Heartbeat`] sent over the PSTN; the peer's state machine does
    /// not see it. [`CallEnd::Complete`] means that the peer is up and [`CallEnd::Broken`] that it
    /// is down. Any other value means that the call could not be made.
    #[serde(rename = "PeerCalled")]
    PeerCalled {
        /// The peer that was called.
        #[serde(rename = "peer")]
        peer: ServerId,
        /// The way the call ended.
        #[serde(rename = "end")]
        end: CallEnd,
    },
    /// A line has become idle, a part has been repaired, or disk space has been freed.
    ///
    /// Freed disk space is reported only while a page is pending, or after a
    /// [`DiagnosisReason::Work`] diagnosis found the disk short of space.
    #[serde(rename = "Usable")]
    Usable(Part),
    /// The disk has failed and lost all documents. Reported only if the server had documents on it
    /// or a page is pending.
    #[serde(rename = "StorageFailed")]
    DiskFailed,
    /// The LAN interface (ref. 61) has detected that congestion started (`true`) or ended
    /// (`false`).
    #[serde(rename = "Congestion")]
    Congestion(bool),
    /// An armed timer has fired.
    #[serde(rename = "Elapsed")]
    Elapsed(Timer),
    /// The server has started, for the first time or after a crash. The disk and the journal (the
    /// state saved after each step) are intact, but all calls, transfers, diagnoses, reservations
    /// and timers are gone.
    #[serde(rename = "Restarted")]
    Restarted,
    /// The server crashed during the step that [accepted](Output::Accept) this job. The client may
    /// have missed the acceptance and failed over to another server. Precedes [`Input::Restarted`].
    #[serde(rename = "Unheard")]
    Unheard(JobId),
    /// The administrator starts draining the server (`true`) or returns it to service (`false`).
    #[serde(rename = "Drain")]
    Drain(bool),
}

impl Input {
    /// Returns the job that the input concerns, if any.
    pub const fn job(&self) -> Option<JobId> {
        match self {
            Self::Received { message, .. } => message.job(),
            Self::Ringing { job, .. }
            | Self::Page { job, .. }
            | Self::CallEnded { job, .. }
            | Self::Coded(job)
            | Self::CodingFailed(job)
            | Self::Shown(job)
            | Self::Told(job)
            | Self::Relayed(job)
            | Self::Unheard(job)
            | Self::Arriving { job, .. }
            | Self::TransferEnded { job, .. } => Some(*job),
            Self::Elapsed(timer) => timer.job(),
            Self::Diagnosed { subject, .. } => subject.job(),
            Self::Usable(_)
            | Self::DiskFailed
            | Self::Congestion(_)
            | Self::Restarted
            | Self::PeerCalled { .. }
            | Self::Drain(_) => None,
        }
    }
}

/// An action that a server asks its driver to execute.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Output {
    /// Send a message. For a document that is still being received, a [`Message::Image`] carries
    /// the pages received so far, and the rest follow by [`Output::Relay`].
    Send {
        /// The destination.
        to: Node,
        /// The message.
        message: Message,
        /// The medium to send it over.
        way: Medium,
    },
    /// Check the state of the server's parts (ref. 17). The result arrives as [`Input::Diagnosed`].
    Diagnose {
        /// The parts to check.
        parts: Parts,
        /// The reason, which is returned with the result.
        subject: DiagnosisReason,
    },
    /// Like [`Output::Diagnose`], but also reserve the usable resources (disk space, a line) for a
    /// peer's job.
    ///
    /// The reservation lasts until [`Output::Free`], a crash, or its use. The space is used by the
    /// incoming document. The line is used by the job's [`Output::Dial`] or, for
    /// [`RequestTopic::LineUse`], by the peer's call.
    Reserve {
        /// The parts to check and reserve.
        parts: Parts,
        /// The peer's request, which must be a [`DiagnosisReason::Peer`].
        subject: DiagnosisReason,
        /// The disk space to reserve, if `parts` includes [`Part::Disk`].
        room: Bytes,
    },
    /// Release whatever is still reserved for a peer's job.
    Free {
        /// The requester, for which the reservation was made.
        asker: ServerId,
        /// The requester's job.
        job: JobId,
    },
    /// Start or restart a timer.
    Arm {
        /// The timer.
        timer: Timer,
        /// The delay until the timer fires.
        span: Span,
    },
    /// Start or restart a timer that fires at a time specified by the job: its earliest send time
    /// ([`Timer::Redial`]) or its expiry time ([`Timer::Expiry`]).
    ///
    /// The timer fires immediately if that time has passed, and never if the job specifies none.
    Await(Timer),
    /// Stop a timer.
    Disarm(Timer),
    /// Encode the document for a fax machine, or decode it for a client (ref. 62).
    Code(JobId),
    /// Call a fax machine and send the document (ref. 63).
    Dial {
        /// The job whose document is sent.
        job: JobId,
        /// The fax machine to call.
        to: FacsimileId,
    },
    /// Answer this job's call (ref. 63).
    Answer(JobId),
    /// Hang up this job's call (ref. 63).
    HangUp(JobId),
    /// Store the pending page (ref. 64).
    Store {
        /// The page's job.
        job: JobId,
        /// Whether to confirm the page immediately. Otherwise it stays pending until
        /// [`Output::Confirm`].
        confirm: bool,
    },
    /// Forward the pending page to the helper (ref. 18).
    Relay {
        /// The page's job.
        job: JobId,
        /// Whether to confirm the page as soon as it is sent. Otherwise [`Input::Relayed`] follows,
        /// and the page stays pending until [`Output::Confirm`].
        confirm: bool,
    },
    /// Confirm the pending page to the fax machine (T.30 MCF).
    Confirm(JobId),
    /// Notify the client that its document has been accepted. This reply ends the upload.
    Accept(JobId),
    /// Notify the client that its document has been rejected. The client keeps the document and
    /// resubmits it.
    Refuse(JobId),
    /// Abort the transfer of a document to a peer.
    Abort {
        /// The document's job.
        job: JobId,
        /// The receiving peer.
        to: ServerId,
    },
    /// Delete the document (ref. 64).
    Discard(JobId),
    /// Record that this job has expired. No message is sent, because the client tracks the expiry
    /// time itself.
    Expired(JobId),
    /// Record that this job is forwarded to a peer without a prior request for help. The
    /// [`Output::Send`] of its document follows.
    Gives {
        /// The document's job.
        job: JobId,
        /// The part that is unusable here, or `None` if the document is forwarded only because the
        /// peer's calls are cheaper.
        trouble: Option<Part>,
    },
    /// Record that no peer offered to help, so the job waits for the server's own parts.
    Unhelped(JobId),
    /// Record that it is unknown whether the fax machine received this job's document.
    /// [`super::Delivery`] determines whether it is resent.
    InDoubt(JobId),
    /// Record that this server has become the job's owner, in place of a server that is dead or has
    /// given the job up.
    TakenOver(JobId),
    /// Record the failure detector's new verdict on a peer.
    Reach {
        /// The peer.
        peer: ServerId,
        /// The medium over which the peer is reachable, or `None` if it is presumed dead.
        way: Option<Medium>,
    },
}

impl Output {
    /// Returns an output that sends `message` to a client. Clients are always on a LAN.
    pub(crate) const fn notify(client: ClientId, message: Message) -> Self {
        Self::Send { to: Node::Client(client), message, way: Medium::Lan }
    }

    /// Notifies a client of the result of its fax (message **m**).
    pub(crate) const fn notify_result(client: ClientId, job: JobId, result: CallResult) -> Self {
        Self::notify(client, Message::Result { job, round: 0, result })
    }

    /// Notifies a client that a fax has been received for it (message **e**).
    pub(crate) const fn notify_received(client: ClientId, job: JobId) -> Self {
        Self::notify(client, Message::ImageReceived(job))
    }

    /// Delivers a decoded image to its client.
    pub(crate) const fn deliver_image(client: ClientId, job: JobId) -> Self {
        let request = Request::Keep(client);
        let header = Header::of_client(client);
        Self::notify(client, Message::Image { job, request, header })
    }

    /// Returns what remains of this output if the server crashes before executing it, or `None` if
    /// the output is lost.
    ///
    /// Some effects are durable as soon as the state after the step has been saved to the journal.
    /// A page is written to disk before the journal, so it survives, but its confirmation is not
    /// sent. Deletions are completed on restart. The other outputs listed only record facts that
    /// the journal also contains.
    pub(crate) const fn durable_effect(self) -> Option<Self> {
        match self {
            Self::Store { job, .. } => Some(Self::Store { job, confirm: false }),
            Self::Discard(_)
            | Self::Expired(_)
            | Self::Gives { .. }
            | Self::Unhelped(_)
            | Self::InDoubt(_)
            | Self::TakenOver(_)
            | Self::Reach { .. } => Some(self),
            _ => None,
        }
    }

    /// Returns the job if this output is an [`Output::Accept`].
    pub(crate) const fn accepted_job(&self) -> Option<JobId> {
        match self {
            Self::Accept(job) => Some(*job),
            _ => None,
        }
    }

    /// Whether this output is a heartbeat or a failure-detector timer operation. The simulator
    /// skips these during idle periods.
    pub(crate) const fn is_heartbeat_related(&self) -> bool {
        match self {
            Self::Send { message, .. } => matches!(message, Message::Heartbeat { .. }),
            Self::Arm { timer, .. } | Self::Disarm(timer) => {
                matches!(timer, Timer::Heartbeat | Timer::Silence(_))
            }
            _ => false,
        }
    }

    /// Whether this output sends a message, a reply or a page confirmation, which a client, a
    /// calling fax machine or a peer can observe.
    pub(crate) const fn sends_message_or_confirmation(&self) -> bool {
        matches!(
            self,
            Self::Send { .. }
                | Self::Accept(_)
                | Self::Refuse(_)
                | Self::Confirm(_)
                | Self::Store { confirm: true, .. }
                | Self::Relay { confirm: true, .. }
        )
    }

    /// Returns the job that the output concerns, if any.
    pub const fn job(&self) -> Option<JobId> {
        match self {
            Self::Send { message, .. } => message.job(),
            Self::Diagnose { subject, .. } | Self::Reserve { subject, .. } => subject.job(),
            Self::Arm { timer, .. } | Self::Await(timer) | Self::Disarm(timer) => timer.job(),
            Self::Free { job, .. }
            | Self::Gives { job, .. }
            | Self::Code(job)
            | Self::Dial { job, .. }
            | Self::Answer(job)
            | Self::HangUp(job)
            | Self::Store { job, .. }
            | Self::Relay { job, .. }
            | Self::Confirm(job)
            | Self::Accept(job)
            | Self::Refuse(job)
            | Self::Abort { job, .. }
            | Self::Discard(job)
            | Self::Expired(job)
            | Self::Unhelped(job)
            | Self::InDoubt(job)
            | Self::TakenOver(job) => Some(*job),
            Self::Reach { .. } => None,
        }
    }
}

/// An action that a central dispatcher requests at one of its servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DispatcherAction {
    /// Execute an output at this server.
    At(ServerId, Output),
    /// Move the job's stored data, instantly and at no cost, to the first other server that is up
    /// and has enough space. [`Input::TransferEnded`] follows, with that server as `peer`, or with
    /// `whole` set to `false` if there was none.
    Move {
        /// The document's job.
        job: JobId,
        /// The server that currently stores the document.
        from: ServerId,
    },
}

/// Receives the outputs of a step, in order.
pub trait Outbox {
    /// Appends an output.
    fn put(&mut self, output: Output);

    /// Returns a random number in `0..n`. The driver supplies it, because servers have no
    /// randomness of their own. A driver without randomness always returns 0.
    fn choose(&mut self, n: u32) -> u32;

    /// Appends an action of a central dispatcher (see [`super::Assumptions::one_dispatcher`]). The
    /// default implementation appends the action's output, and ignores [`DispatcherAction::Move`].
    fn act(&mut self, act: DispatcherAction) {
        if let DispatcherAction::At(_, output) = act {
            self.put(output);
        }
    }
}

/// A type-erased outbox, so that a protocol's step function is compiled only once.
pub(crate) struct DynOutbox<'a>(pub(crate) &'a mut dyn Outbox);

impl Outbox for DynOutbox<'_> {
    fn put(&mut self, output: Output) {
        self.0.put(output);
    }

    fn choose(&mut self, n: u32) -> u32 {
        self.0.choose(n)
    }

    fn act(&mut self, act: DispatcherAction) {
        self.0.act(act);
    }
}

impl Outbox for Vec<Output> {
    fn put(&mut self, output: Output) {
        self.push(output);
    }

    fn choose(&mut self, _: u32) -> u32 {
        0
    }
}

impl CallEnd {
    /// Returns whether the call was cut off, rather than completed or never answered.
    pub(crate) const fn is_drop(self) -> bool {
        matches!(self, Self::Broken | Self::Unconfirmed | Self::ModemFailed)
    }
}
