//! The messages exchanged by servers, clients and fax machines.
//!
//! Each message type has a one-letter code, shown in bold, that identifies it in traces. The
//! letters come from the patent unless noted otherwise, and "embodiment" and bracketed paragraph
//! numbers also refer to the patent.
//!
//! A job is one fax, and its *owner* is the server that deals with its client. In a *handover*, a
//! server transfers the job's document to a *helper*, which does the work, or to a *mirror*, which
//! keeps a replica. A *part* is a component of a server that can be unusable, such as its disk or
//! its lines.
//!
//! Live journals store these types as JSON, so every variant and field has an explicit serde name
//! that must not change.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::parts::{Part, Parts};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};

/// Identifies a round of requests for help with one job, and the handover that results from it.
/// Each server counts from 1 and never reuses a number.
pub type HandoverId = u32;

/// The ownership epoch of a job. Each takeover increments the latest term that the new owner knew.
/// If several servers consider themselves the owner, the one with the highest term wins.
///
/// Competing owners arise when a live server is presumed dead, or when the client has submitted
/// the job to two servers. These rules resolve the conflict:
///
/// - A server that learns of a higher term yields the job, and reports that term to the server from
///   which it got the job. Because the report carries a term, a server that has since taken the job
///   back can tell that the report is stale.
/// - A server that knows that the job has finished outranks all others.
/// - A server yields to its own helper regardless of the helper's term, because the helper may have
///   missed takeovers while working on the job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Term {
    /// The number of takeovers. Accepting the job from the client counts as the first.
    #[serde(rename = "number")]
    pub number: u32,
    /// The job's owner in this term.
    #[serde(rename = "server")]
    pub server: ServerId,
}

impl Term {
    /// The term of a job that no server has accepted yet.
    pub const NONE: Self = Self { number: 0, server: ServerId(0) };

    /// Returns the next term, in which `server` owns the job.
    #[must_use]
    pub const fn after(self, server: ServerId) -> Self {
        Self { number: self.number.saturating_add(1), server }
    }

    /// Returns the final term, which no takeover can supersede. `server` uses it once it knows that
    /// the job has finished.
    pub const fn over(server: ServerId) -> Self {
        Self { number: u32::MAX, server }
    }
}

/// The reason why a document is transferred from one server to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum HandoverPurpose {
    /// The receiver does the work, while the sender continues to deal with the client.
    #[serde(rename = "Help")]
    Help,
    /// The receiver keeps a replica in case the sender fails permanently.
    #[serde(rename = "Mirror")]
    Mirror,
    /// The receiver takes over both the work and the client, because the sender is being drained.
    #[serde(rename = "Adopt")]
    Adopt,
}

/// A server's role in a handover. The handover ID is always assigned by the sending side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum HandoverSide {
    /// The sender of the work or replica.
    #[serde(rename = "Giver")]
    Giver,
    /// The receiver, or intended receiver, of the work or replica.
    #[serde(rename = "Taker")]
    Taker,
}

/// The scheduling options of a job. Of the client services that the patent lists (\[0007\]), these
/// are the only ones that a server has to know about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct JobOptions {
    /// The priority in the queue for a line. Lower values go first, as in HylaFAX.
    #[serde(rename = "priority")]
    pub priority: u8,
    /// Whether the job has an earliest send time.
    #[serde(rename = "deferred")]
    pub deferred: bool,
    /// Whether the job has an expiry time.
    #[serde(rename = "expires")]
    pub expires: bool,
}

impl JobOptions {
    /// The default options: HylaFAX's default priority, no deferral and no expiry.
    pub const PLAIN: Self = Self { priority: 127, deferred: false, expires: false };
}

/// The metadata that accompanies a document, in addition to its [`Request`]. It is unrelated to the
/// header line printed on a fax page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Header {
    /// The client that ultimately receives the result or the image.
    #[serde(rename = "terminal")]
    pub client: ClientId,
    /// The handover ID assigned by the sending server, or 0 if the sender is a client, unless it
    /// [marks a resubmission](super::Assumptions::clients_mark_resubmissions).
    #[serde(rename = "round")]
    pub round: HandoverId,
    /// The reason for the transfer.
    #[serde(rename = "purpose")]
    pub purpose: HandoverPurpose,
    /// The job's scheduling options.
    #[serde(rename = "handling")]
    pub handling: JobOptions,
    /// The job's ownership term.
    #[serde(rename = "term")]
    pub term: Term,
}

impl Header {
    /// Returns the default header for a transfer between a server and a client or fax machine.
    pub const fn of_client(client: ClientId) -> Self {
        let purpose = HandoverPurpose::Help;
        let handling = JobOptions::PLAIN;
        let term = Term::NONE;
        Self { client, round: 0, purpose, handling, term }
    }

    /// Marks a client's document as one that some server has already received in full.
    pub(crate) const fn mark_resubmission(&mut self) {
        self.round = 1;
    }

    /// Whether a client has [marked](Self::mark_resubmission) its document as a resubmission.
    pub(crate) const fn is_resubmission(&self) -> bool {
        self.round != 0
    }
}

/// The action requested for a document. The patent calls this "the request to process" and gives it
/// no letter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Send the document to this fax machine.
    #[serde(rename = "Send")]
    Send(FacsimileId),
    /// Store the document for this client.
    #[serde(rename = "Keep")]
    Keep(ClientId),
}

/// The state that a server reports to its peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct StateReport {
    /// The unusable parts: a disk that is low on space, no idle line, a failed modem or a failed
    /// image processor.
    #[serde(rename = "unusable")]
    pub unusable: Parts,
    /// The server's free capacity.
    #[serde(rename = "free")]
    pub free: FreeCapacity,
    /// The number of faxes waiting for a line.
    #[serde(rename = "waiting")]
    pub waiting: u32,
    /// The cost of a call from the server, expressed as the delay that a user would accept to avoid
    /// it.
    #[serde(rename = "call_cost")]
    pub call_cost: Span,
}

/// The free disk space and lines of a server, by which peers are compared. Part of the "management
/// information" in the patent's claim 1.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct FreeCapacity {
    /// Free disk space.
    #[serde(rename = "memory")]
    pub memory: Bytes,
    /// Total disk space.
    #[serde(rename = "memory_in_all")]
    pub memory_in_all: Bytes,
    /// The number of idle, unreserved lines.
    #[serde(rename = "lines")]
    pub lines: u32,
    /// The total number of working lines.
    #[serde(rename = "lines_in_all")]
    pub lines_in_all: u32,
    /// The number of free slots in the queue for a line, or 0 if not reported.
    #[serde(rename = "places")]
    pub places: u32,
    /// The length of the queue for a line, if reported.
    #[serde(rename = "waiting")]
    pub waiting: u32,
}

/// The result of an outgoing job, as reported in [`Message::Result`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum CallResult {
    /// The fax machine confirmed every page.
    #[serde(rename = "Sent")]
    Sent,
    /// The number was busy on the last attempt.
    #[serde(rename = "Busy")]
    Busy,
    /// The last attempt was not answered.
    #[serde(rename = "NoAnswer")]
    NoAnswer,
    /// The call was dropped on the last attempt.
    #[serde(rename = "Broken")]
    Broken,
    /// The job expired before it was sent.
    #[serde(rename = "TimedOut")]
    TimedOut,
    /// No line was idle, and the queue was full.
    #[serde(rename = "NoLine")]
    NoLine,
    /// The document was lost in a disk failure.
    #[serde(rename = "StorageFailed")]
    DiskFailed,
    /// Delivery is in doubt, and the fax is not resent.
    #[serde(rename = "Unknown")]
    Unknown,
}

/// A protocol message. Most carry a job ID, and those that belong to a handover also carry its
/// round number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    /// **a**: a document as unencoded image data.
    #[serde(rename = "Image")]
    Image {
        /// The document's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The action requested for the document.
        #[serde(rename = "request")]
        request: Request,
        /// The document's metadata.
        #[serde(rename = "header")]
        header: Header,
    },
    /// **k**: a document already encoded for a fax machine, with a request to send it.
    #[serde(rename = "CodedData")]
    CodedData {
        /// The document's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The destination fax machine.
        #[serde(rename = "to")]
        to: FacsimileId,
        /// The document's metadata.
        #[serde(rename = "header")]
        header: Header,
    },
    /// **b**, **i** or **n**: a request for help, sent to peers when one of the sender's parts is
    /// unusable.
    #[serde(rename = "Notice")]
    Notice {
        /// The unusable part.
        #[serde(rename = "trouble")]
        trouble: Part,
        /// The job that needs the part.
        #[serde(rename = "job")]
        job: JobId,
        /// The sender's round number.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The size of the document so far, which is the disk space that an offer reserves. Zero
        /// under the `patent` policy.
        #[serde(rename = "room")]
        room: Bytes,
    },
    /// The answer to a [`Message::Notice`]: **c**, **j** or **p** if positive, and **b**, **i** or
    /// **q** if negative.
    #[serde(rename = "Answer")]
    Answer {
        /// The part that the requester lacks.
        #[serde(rename = "trouble")]
        trouble: Part,
        /// Whether the answer is positive: the answering server can take the job over.
        #[serde(rename = "usable")]
        usable: bool,
        /// The requester's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The requester's round number.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The answering server's free capacity: disk space for **c**, lines for **j** and **p**.
        #[serde(rename = "free")]
        free: FreeCapacity,
    },
    /// **n** of embodiment 4: the sender asks for a line at the receiver, in order to transfer a
    /// document over the PSTN instead of the congested LAN.
    #[serde(rename = "LineUse")]
    LineUse {
        /// The job whose document is to be transferred.
        #[serde(rename = "job")]
        job: JobId,
        /// The sender's round number.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// **j** (positive) or **i** (negative): the answer to a [`Message::LineUse`].
    #[serde(rename = "LineUseAnswer")]
    LineUseAnswer {
        /// Whether the answering server has a line for the transfer.
        #[serde(rename = "usable")]
        usable: bool,
        /// The requester's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The requester's round number.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// **d**: confirms to the sender of a document that the complete document has arrived.
    #[serde(rename = "ReceptionComplete")]
    ReceptionComplete {
        /// The document's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The handover that transferred the document.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// **e**: notifies a client that a fax has been received for it.
    #[serde(rename = "ImageReceived")]
    ImageReceived(JobId),
    /// **f**: a client asks its server for an image.
    #[serde(rename = "ImageRequest")]
    ImageRequest(JobId),
    /// **g**: the server forwards a client's image request to the helper that stores the image.
    #[serde(rename = "ForwardedRequest")]
    ForwardedRequest {
        /// The document's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The requesting client.
        #[serde(rename = "terminal")]
        client: ClientId,
    },
    /// **h**: the helper has delivered the image to the client.
    #[serde(rename = "TransferComplete")]
    TransferComplete {
        /// The image's job.
        #[serde(rename = "job")]
        job: JobId,
        /// The handover by which the helper received the image.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// **m**: the result of an outgoing job.
    #[serde(rename = "Result")]
    Result {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// From a helper: the ID of the handover by which it got the job. From the job's owner:
        /// always 0, whether the message goes to a client, a mirror or a helper.
        #[serde(rename = "round")]
        round: HandoverId,
        /// Success, or the reason for the failure.
        #[serde(rename = "result")]
        result: CallResult,
    },
    /// **y**: acknowledges a message that is resent until it is acknowledged, such as
    /// [`Message::Result`], [`Message::TransferComplete`] or [`Message::Adopted`].
    ///
    /// This message and the following ones up to [`Message::Heartbeat`] were added for the
    /// `hardened` protocol. Their letters are not from the patent.
    #[serde(rename = "Acknowledged")]
    Acknowledged {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The handover ID.
        #[serde(rename = "round")]
        round: HandoverId,
    },
    /// **r**: asks for the status of a handover. Either side sends it when an expected message is
    /// overdue.
    #[serde(rename = "StatusRequest")]
    StatusRequest {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The handover ID.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The handover side that sends this message.
        #[serde(rename = "side")]
        side: HandoverSide,
    },
    /// **w**: the handover is still valid and should continue: its document is still needed, or is
    /// in transit.
    #[serde(rename = "Wanted")]
    Wanted {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The handover ID.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The handover side that sends this message.
        #[serde(rename = "side")]
        side: HandoverSide,
    },
    /// **x**: the handover is void, because its document was refused, was withdrawn or is unknown.
    #[serde(rename = "Void")]
    Void {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The handover ID.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The handover side that sends this message.
        #[serde(rename = "side")]
        side: HandoverSide,
    },
    /// **v**: changes the purpose of the receiver's copy of a job. A mirror is asked to do the
    /// work, or a helper to take over the client as well.
    #[serde(rename = "Assigned")]
    Assigned {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The earlier handover by which the receiver got its copy.
        #[serde(rename = "copy")]
        copy: HandoverId,
        /// The ID of the new handover.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The new purpose of the copy.
        #[serde(rename = "purpose")]
        purpose: HandoverPurpose,
    },
    /// **u**: the sender has taken over a dead server's job, and asks which peer is working on it.
    #[serde(rename = "Claim")]
    Claim {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The previous owner.
        #[serde(rename = "of")]
        of: ServerId,
        /// The handover ID that a peer working on the job must use from now on.
        #[serde(rename = "round")]
        round: HandoverId,
        /// The term in which the sender owns the job.
        #[serde(rename = "term")]
        term: Term,
    },
    /// **z**: a takeover notice. It informs a former owner that one of its jobs has been taken over
    /// permanently.
    #[serde(rename = "Adopted")]
    Adopted {
        /// The job.
        #[serde(rename = "job")]
        job: JobId,
        /// The current term. Its owner is the sender, or a server that has since taken the job over
        /// from the sender.
        #[serde(rename = "term")]
        term: Term,
    },
    /// **t**: the sender is up.
    #[serde(rename = "Heartbeat")]
    Heartbeat {
        /// The sender's earliest round of requests for help that is still open. The receiver can
        /// release the resources that it reserved for the sender's earlier rounds.
        #[serde(rename = "open_from")]
        open_from: HandoverId,
    },
    /// **s**: the sender's state, broadcast to its peers without a request. The patent's claim 1
    /// lets a server send its "management information" at any time, but the letter is not from the
    /// patent.
    #[serde(rename = "State")]
    State(StateReport),
    /// **l**: the number of documents that the sender can currently take from the shared queue. The
    /// built-in servers send [`Message::CanTake`] instead.
    ///
    /// This message and the next two belong to the `shared-queue` policy. Their letters are not
    /// from the patent.
    #[serde(rename = "WorkWanted")]
    WorkWanted {
        /// The sender's idle lines, minus the documents it holds but has not yet dialled.
        #[serde(rename = "lines")]
        lines: u32,
        /// The ID of the latest handover from the shared queue that the sender had seen.
        #[serde(rename = "taken")]
        taken: HandoverId,
    },
    /// **l**: like [`Message::WorkWanted`], but with a sequence number so that the receiver can
    /// discard reordered messages.
    #[serde(rename = "CanTake")]
    CanTake {
        /// The sender's idle lines, minus the documents it holds but has not yet dialled.
        #[serde(rename = "lines")]
        lines: u32,
        /// The ID of the latest handover from the shared queue that the sender had seen.
        #[serde(rename = "taken")]
        taken: HandoverId,
        /// A strictly increasing sequence number. Despite its type, it does not identify a
        /// handover.
        #[serde(rename = "number")]
        number: HandoverId,
    },
    /// **o**: the shared queue asks the receiver to report its capacity, for example after the
    /// queue has restarted.
    #[serde(rename = "QueueRuns")]
    QueueRuns,
    /// **S**: a client asks its server which faxes have been received for it.
    ///
    /// The server answers with a [`Message::ImageReceived`] for each complete document that is not
    /// in transit, whether stored locally or at a helper. Searching is a service of the patent
    /// (\[0007\]), but the letter is not from the patent.
    #[serde(rename = "Search")]
    Search(ClientId),
    /// **R**: one client notifies another that a circulated document (one that is passed from
    /// user to user) has been read or sent.
    ///
    /// Capital letters denote client services that the patent describes (\[0007\]) but gives no
    /// letter.
    #[serde(rename = "Read")]
    Read(JobId),
    /// A server-to-server message defined by a custom protocol. [`Message::custom`] creates one that
    /// carries a value of any type, and has a name.
    #[serde(rename = "Own")]
    Own {
        /// The letter that identifies the message in traces and logs.
        #[serde(rename = "letter")]
        letter: char,
        /// The job that the message concerns.
        #[serde(rename = "job")]
        job: JobId,
        /// The payload.
        #[serde(rename = "value", with = "super::custom::message_handle")]
        value: u64,
    },
}

impl Message {
    /// Returns the handover IDs in this message, as (those assigned by the message's sender, the
    /// one assigned by its receiver).
    pub(crate) const fn rounds_mut(
        &mut self,
    ) -> ([Option<&mut HandoverId>; 2], Option<&mut HandoverId>) {
        match self {
            Self::Image { header: Header { round, .. }, .. }
            | Self::CodedData { header: Header { round, .. }, .. }
            | Self::Notice { round, .. }
            | Self::LineUse { round, .. }
            | Self::Acknowledged { round, .. }
            | Self::StatusRequest { round, side: HandoverSide::Giver, .. }
            | Self::Wanted { round, side: HandoverSide::Giver, .. }
            | Self::Void { round, side: HandoverSide::Giver, .. }
            | Self::Claim { round, .. }
            | Self::Heartbeat { open_from: round } => ([Some(round), None], None),
            Self::Assigned { copy, round, .. } => ([Some(copy), Some(round)], None),
            Self::CanTake { taken, number, .. } => ([Some(number), None], Some(taken)),
            Self::Answer { round, .. }
            | Self::LineUseAnswer { round, .. }
            | Self::ReceptionComplete { round, .. }
            | Self::TransferComplete { round, .. }
            | Self::Result { round, .. }
            | Self::StatusRequest { round, side: HandoverSide::Taker, .. }
            | Self::Wanted { round, side: HandoverSide::Taker, .. }
            | Self::Void { round, side: HandoverSide::Taker, .. }
            | Self::WorkWanted { taken: round, .. } => ([None, None], Some(round)),
            Self::ImageReceived(_)
            | Self::ImageRequest(_)
            | Self::ForwardedRequest { .. }
            | Self::Adopted { .. }
            | Self::State(_)
            | Self::QueueRuns
            | Self::Search(_)
            | Self::Read(_)
            | Self::Own { .. } => ([None, None], None),
        }
    }

    /// Returns the one-letter code that identifies this type of message in traces. It is the
    /// patent's letter, if the patent has one.
    pub const fn letter(&self) -> char {
        match self {
            Self::Image { .. } => 'a',
            Self::CodedData { .. } => 'k',
            Self::Notice { trouble, .. } => match trouble {
                Part::Disk => 'b',
                Part::Line => 'i',
                Part::Modem | Part::Imaging => 'n',
            },
            Self::Answer { trouble, usable, .. } => match (trouble, usable) {
                (Part::Disk, true) => 'c',
                (Part::Disk, false) => 'b',
                (Part::Line, true) => 'j',
                (Part::Line, false) => 'i',
                (Part::Modem | Part::Imaging, true) => 'p',
                (Part::Modem | Part::Imaging, false) => 'q',
            },
            Self::LineUse { .. } => 'n',
            Self::LineUseAnswer { usable: true, .. } => 'j',
            Self::LineUseAnswer { usable: false, .. } => 'i',
            Self::ReceptionComplete { .. } => 'd',
            Self::ImageReceived(_) => 'e',
            Self::ImageRequest(_) => 'f',
            Self::ForwardedRequest { .. } => 'g',
            Self::TransferComplete { .. } => 'h',
            Self::Result { .. } => 'm',
            Self::Acknowledged { .. } => 'y',
            Self::StatusRequest { .. } => 'r',
            Self::Wanted { .. } => 'w',
            Self::Void { .. } => 'x',
            Self::Assigned { .. } => 'v',
            Self::Claim { .. } => 'u',
            Self::Adopted { .. } => 'z',
            Self::Heartbeat { .. } => 't',
            Self::State(_) => 's',
            Self::WorkWanted { .. } | Self::CanTake { .. } => 'l',
            Self::QueueRuns => 'o',
            Self::Read(_) => 'R',
            Self::Search(_) => 'S',
            Self::Own { letter, .. } => match self.custom_letter() {
                Some(initial) => initial,
                None => *letter,
            },
        }
    }

    /// Returns the job that the message concerns, if any.
    pub const fn job(&self) -> Option<JobId> {
        match *self {
            Self::Own { job: JobId(0), .. } if self.is_custom() => None,
            Self::Heartbeat { .. }
            | Self::State(_)
            | Self::WorkWanted { .. }
            | Self::CanTake { .. }
            | Self::QueueRuns
            | Self::Search(_) => None,
            Self::Image { job, .. }
            | Self::CodedData { job, .. }
            | Self::Notice { job, .. }
            | Self::Answer { job, .. }
            | Self::LineUse { job, .. }
            | Self::LineUseAnswer { job, .. }
            | Self::ReceptionComplete { job, .. }
            | Self::ImageReceived(job)
            | Self::ImageRequest(job)
            | Self::ForwardedRequest { job, .. }
            | Self::TransferComplete { job, .. }
            | Self::Result { job, .. }
            | Self::Acknowledged { job, .. }
            | Self::StatusRequest { job, .. }
            | Self::Wanted { job, .. }
            | Self::Void { job, .. }
            | Self::Assigned { job, .. }
            | Self::Claim { job, .. }
            | Self::Adopted { job, .. }
            | Self::Own { job, .. }
            | Self::Read(job) => Some(job),
        }
    }

    /// Builds the message that transfers a document between servers. `is_encoded` applies only to
    /// outgoing documents.
    pub(crate) const fn document(
        job: JobId,
        request: Request,
        is_encoded: bool,
        header: Header,
    ) -> Self {
        match request {
            Request::Send(to) if is_encoded => Self::CodedData { job, to, header },
            _ => Self::Image { job, request, header },
        }
    }

    /// If the message is a document, returns its job, its request, whether it is encoded, and its
    /// header.
    pub(super) const fn as_document(&self) -> Option<(JobId, Request, bool, Header)> {
        match *self {
            Self::Image { job, request, header } => Some((job, request, false, header)),
            Self::CodedData { job, to, header } => Some((job, Request::Send(to), true, header)),
            _ => None,
        }
    }

    /// Returns the header, if the message is a document.
    pub const fn header(&self) -> Option<Header> {
        match *self {
            Self::Image { header, .. } | Self::CodedData { header, .. } => Some(header),
            _ => None,
        }
    }

    /// Returns the job's ownership term, if the message carries one.
    pub(crate) const fn term(&self) -> Option<Term> {
        match *self {
            Self::Image { header, .. } | Self::CodedData { header, .. } => Some(header.term),
            Self::Claim { term, .. } | Self::Adopted { term, .. } => Some(term),
            _ => None,
        }
    }

    /// Returns the server IDs that the message contains, of which there are at most two.
    pub(crate) const fn servers_mut(&mut self) -> [Option<&mut ServerId>; 2] {
        match self {
            Self::Image { header, .. } | Self::CodedData { header, .. } => {
                [Some(&mut header.term.server), None]
            }
            Self::Adopted { term, .. } => [Some(&mut term.server), None],
            Self::Claim { of, term, .. } => [Some(of), Some(&mut term.server)],
            _ => [None, None],
        }
    }

    /// Whether the message is a document: image data (**a**) or encoded data (**k**).
    pub const fn is_document(&self) -> bool {
        matches!(self, Self::Image { .. } | Self::CodedData { .. })
    }
}

impl fmt::Display for Message {
    /// Formats the message type, using the patent's wording for the types that the patent defines.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Image { header: Header { purpose: HandoverPurpose::Mirror, .. }, .. } => {
                "second copy"
            }
            Self::Image { .. } => "image data",
            Self::CodedData { .. } => "coded data",
            Self::Notice { trouble, .. } => match trouble {
                Part::Disk => "memory none",
                Part::Line => "line unavailable",
                Part::Modem => "FAX communication control failed",
                Part::Imaging => "image processing failed",
            },
            Self::Answer { trouble, usable, .. } => match (trouble, usable) {
                (Part::Disk, true) => "memory available",
                (Part::Disk, false) => "memory none",
                (Part::Line, true) => "line available",
                (Part::Line, false) => "line unavailable",
                (Part::Modem, true) => "FAX communication control usable",
                (Part::Modem, false) => "FAX communication control unusable",
                (Part::Imaging, true) => "image processing usable",
                (Part::Imaging, false) => "image processing unusable",
            },
            Self::LineUse { .. } => "line use",
            Self::LineUseAnswer { usable: true, .. } => "line available",
            Self::LineUseAnswer { usable: false, .. } => "line unavailable",
            Self::ReceptionComplete { .. } => "image data reception complete",
            Self::ImageReceived(_) => "image data received",
            Self::ImageRequest(_) => "image data transfer request",
            Self::ForwardedRequest { .. } => "image data transfer request, passed on",
            Self::TransferComplete { .. } => "image data transfer complete",
            Self::Result { result: CallResult::Sent, .. } => "result: sent",
            Self::Result { result: CallResult::Busy, .. } => "result: busy",
            Self::Result { result: CallResult::NoAnswer, .. } => "result: no answer",
            Self::Result { result: CallResult::TimedOut, .. } => "result: time over",
            Self::Result { result: CallResult::Broken, .. } => "result: call broken",
            Self::Result { result: CallResult::NoLine, .. } => "result: no line",
            Self::Result { result: CallResult::DiskFailed, .. } => "result: disk failed",
            Self::Result { result: CallResult::Unknown, .. } => "result: not known",
            Self::Acknowledged { .. } => "acknowledged",
            Self::StatusRequest { .. } => "status request",
            Self::Wanted { .. } => "wanted",
            Self::Void { .. } => "void",
            Self::Assigned { .. } => "assigned",
            Self::Claim { .. } => "claim",
            Self::Adopted { .. } => "adopted",
            Self::Heartbeat { .. } => "heartbeat",
            Self::State(_) => "state",
            Self::WorkWanted { .. } | Self::CanTake { .. } => "work wanted",
            Self::QueueRuns => "queue runs",
            Self::Read(_) => "read",
            Self::Search(_) => "search",
            Self::Own { .. } => self.custom_label().unwrap_or("own message"),
        })
    }
}
