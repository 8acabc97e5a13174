//! The interface of a station (one server: its protocol node plus its resources): the events it
//! handles, the effects it emits, and the queries it makes of its environment.
//!
//! A facsimile is a remote fax machine. A helper is a peer that takes over a fax. An ideal pool is
//! a policy in which one dispatcher node operates all servers. The shared store is the central disk
//! of the `shared-queue` policy. A pending page has been received in a call but not confirmed yet.

use super::IncomingKey;
use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::{
    CallEnd, DiagnosisReason, DispatcherAction, Input, Medium, Message, Node, Output, Part, Parts,
    Timer,
};

/// An event that a station handles.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Event<'a, K = ()> {
    /// Steps the node with an input. The outputs go to [`Environment::queue_output`].
    Input(&'a Input),
    /// Warns the dispatcher of an ideal pool that a part of the server (such as its disk) is about
    /// to fail. `None` means the whole server.
    FaultImminent(Option<Part>),
    /// Executes an output of the node.
    Output(&'a Output),
    /// The environment has set a timer. `K` is the key by which the timer can be cancelled.
    TimerArmed(Timer, K),
    TimerElapsed(Timer),
    /// The requested check of the server's parts has finished.
    Diagnosed(DiagnosisRequest, ResourceReadings),

    /// A chunk of a document has arrived. The document counts as stored only once it is complete.
    /// The disk must have space for the chunk.
    ChunkReceived(IncomingKey, Bytes),
    /// A chunk of a document has arrived and counts as stored immediately. The disk must have
    /// space for the chunk.
    ChunkStored(JobId, Bytes),
    TransferComplete {
        document: IncomingKey,
        is_encoded: bool,
    },
    /// An incoming transfer has ended before the document was complete.
    TransferAborted(IncomingKey),
    /// A stored document is cut to the given size. The rest will be sent again, or has moved to
    /// another disk.
    Truncated(JobId, Bytes),
    /// This station is the shared store, and reserves space for data that the given server has
    /// received.
    ReserveSharedStoreSpace(JobId, ServerId, Bytes),
    ReleaseSharedStoreSpace(JobId, ServerId),
    /// Freed disk space is available to the node.
    SpaceAvailable,

    /// A remote fax machine has sent a page and is waiting for its confirmation.
    PageReceived {
        job: JobId,
        bytes: Bytes,
        last: bool,
    },
    /// The transfer of a received page to the helper has started.
    RelayStarted(JobId),
    /// A received page is to be relayed to the helper, but cannot be sent yet.
    RelayDelayed(JobId),
    /// The helper has stored a relayed page.
    RelayComplete(JobId),
    /// A transfer of the job's document to a peer has been aborted.
    HandoverAborted(JobId),
    /// An inbound call from a facsimile has ended.
    InboundCallEnded(JobId),

    /// Like [`Output::Code`], but for an ideal pool, where the encoded image may be in another
    /// server's disk.
    EncodeForPool {
        job: JobId,
        is_encoded: bool,
    },
    /// The encoded image, of the given size, replaces the unencoded bitmap on the disk.
    ImageReplaced(JobId, Bytes),
    /// Image processing (reference numeral 62 in the patent) has finished with a document.
    Encoded(JobId),

    /// A document that was due to be dialled has to wait for its send window, the period in which
    /// it may be sent, or has expired.
    Postponed(JobId),
    /// A postponed dial is [handed back to the
    /// node](crate::protocol::Assumptions::takes_back_dials), without a call having been made.
    DialReturned(JobId),
    /// An outbound call to the destination has ended.
    OutboundCallEnded(FacsimileId),
    /// A document that is queued for its destination joins the call in progress to it.
    Batched(JobId),
    /// The next document queued for the destination may be dialled.
    DestinationAvailable(FacsimileId),
    /// All calls of the server have been dropped.
    AllCallsDropped(CallEnd),
    /// A call from a peer takes the line that was reserved for handing over the job's document.
    PeerCallAnswered(ServerId, JobId),

    /// The server is about to crash during the step that accepts the job.
    AcceptInterrupted(JobId),
    /// The server has crashed or was shut down.
    Stopped,
    Restarted {
        congested: bool,
        draining: bool,
    },
    /// The disk has failed. Incoming transfers must be aborted before this event.
    DiskFailed,
    DiskRepaired,
    /// The fax modem has failed.
    ModemFailed,
    /// The fax modem works again. The node is notified of each line that is idle and not reserved.
    ModemRepaired,
    /// Image processing has failed while working on the given jobs.
    ImagingFailed(&'a [JobId]),
}

/// An effect that a station emits for its environment to apply. Undocumented variants match the
/// [`Output`] of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum StationEffect<K = ()> {
    /// Queues an input for a server's node. The server differs from the emitting one only in an
    /// ideal pool.
    QueueInput(ServerId, Input),
    /// Queues an input for the node ahead of all waiting inputs.
    QueueInputFirst(Input),
    /// Records an informational output, which only reports a conclusion of the node.
    Record(Output),
    Send {
        to: Node,
        message: Message,
        medium: Medium,
    },
    Abort {
        job: JobId,
        to: ServerId,
    },
    Accept(JobId),
    Refuse(JobId),
    /// Sets a timer for the given duration. With `None`, the timer is set for the job's earliest
    /// send time or expiry time, depending on the kind of timer. [`Event::TimerArmed`] follows.
    ArmTimer(Timer, Option<Span>),
    /// Cancels the timer with the given key.
    CancelTimer(K),
    /// Checks the server's parts. [`Event::Diagnosed`] follows.
    Diagnose(DiagnosisRequest),
    /// Submits the document to image processing. [`Event::Encoded`] follows.
    Encode(JobId),

    /// The job's stored data or reservations have changed.
    UsageChanged(JobId),
    /// The parts have been reserved for a peer.
    Reserved {
        requester: ServerId,
        job: JobId,
        parts: Parts,
    },
    /// A reservation has been released unused.
    Released {
        requester: ServerId,
        job: JobId,
    },
    /// The document has been deleted.
    Deleted(JobId),
    /// The received part of an incomplete document has been deleted.
    PartialDeleted(IncomingKey),
    /// The document was lost when the disk failed.
    Lost(JobId),
    /// Disk space has been freed, so documents that are waiting for space may be received.
    /// [`Event::SpaceAvailable`] follows.
    SpaceFreed,
    /// The shared store has no space for a page.
    SharedStoreFull,

    Answer(JobId),
    /// The pending page has been stored.
    PageStored(JobId, Bytes),
    /// Sends the pending page to the helper.
    RelayPage(JobId, Bytes),
    /// Keeps the facsimile waiting for its confirmation.
    HoldCaller(JobId),
    /// Confirms the page to the caller (T.30 MCF). `is_safe` is true if a server has the page, or
    /// will get it without the caller resending it.
    Confirm {
        job: JobId,
        is_safe: bool,
    },

    /// Seizes an idle line and places a call. [`Event::OutboundCallEnded`] follows.
    PlaceCall(JobId, FacsimileId),
    /// Make the call for which a line is being held, if there is one.
    ConfirmDial(JobId),
    /// No call was made: the document has expired (`is_overdue`), or no line, trunk channel or fax
    /// modem is available.
    NotDialled {
        job: JobId,
        is_overdue: bool,
    },
    /// The document was queued because the server's own calls occupy all lines of its destination.
    QueuedForDestination(JobId),
    /// The document's send window closed while it was queued for its destination.
    /// [`Event::Postponed`] follows.
    Postpone(JobId),
    /// A line may have become available for the next document.
    LineFreed,
    /// A call has ended to a destination for which documents are queued.
    /// [`Event::DestinationAvailable`] follows.
    DestinationFreed(FacsimileId),
    /// Continues immediately with the next document queued for the destination, at the given
    /// server.
    DialNext(ServerId, FacsimileId),
    HangUp(JobId),
    /// Drops every call of the server. [`Event::AllCallsDropped`] follows.
    DropAllCalls(CallEnd),
}

/// A request for a diagnosis: a check of some of the server's parts (reference numeral 17 in the
/// patent).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DiagnosisRequest {
    pub(crate) parts: Parts,
    pub(crate) subject: DiagnosisReason,
    /// The disk space to reserve, or `None` to reserve nothing. If this is set and all of `parts`
    /// are usable, the space and any line in `parts` are reserved for the requesting peer.
    pub(crate) reserve: Option<Bytes>,
}

/// The inputs to a diagnosis that come from the environment rather than from the station's own
/// state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ResourceReadings {
    pub(crate) imaging: ImagingState,
    /// The working lines, or 0 if all the trunks behind them are down.
    pub(crate) lines_in_service: u32,
    /// Idle lines that the server keeps for its own clients.
    pub(crate) client_only_lines: u32,
    /// Whether only one line is idle, and the fax should leave it to callers if a peer can send it.
    pub(crate) spares_last_line: bool,
    /// Space in the shared store that must not count as free, because it is held for data that
    /// servers have received and will forward to the store. Zero if the environment reserves that
    /// space with [`Event::ReserveSharedStoreSpace`] instead.
    pub(crate) withheld_space: Bytes,
}

/// The state of an image processor, as a diagnosis reads it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ImagingState {
    Ready,
    /// The renderer works, but its queue and one more page exceed `slow-imaging-after`.
    Backlogged,
    Failed,
}

/// The metadata of a job's document.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DocumentInfo {
    /// Identifies the document's image, by the first job that has the same image.
    pub(crate) image: JobId,
    /// Whether other documents have the same image.
    pub(crate) is_shared: bool,
    /// Whether the document is addressed to a facsimile.
    pub(crate) is_outgoing: bool,
    /// The destination, if the document is outgoing.
    pub(crate) to: FacsimileId,
    /// Lower values are dialled first.
    pub(crate) priority: u8,
    /// Whether the document's expiry time has passed.
    pub(crate) is_overdue: bool,
}

/// A station's view of the outside world. The environment does not change while the station handles
/// an event; it applies the effects afterwards.
pub(crate) trait Environment {
    /// Identifies an armed timer, for cancelling it.
    type TimerKey;
    /// Keeps a job's record alive in the environment while the station refers to the job.
    type JobHandle;
    /// The disk space that a document takes for its metadata alone, when its image is stored under
    /// another job.
    const HEADER_SIZE: Bytes;
    /// The amount by which the environment rounds document sizes up.
    ///
    /// A diagnosis subtracts it from the requested space before checking that space. The reason is
    /// that a reservation is granted only if some space stays free. Without the subtraction, a disk
    /// that holds exactly one page could not reserve one page.
    const SIZE_ROUNDING: Bytes;

    /// Queues an effect.
    fn push_effect(&mut self, effect: StationEffect<Self::TimerKey>);
    /// Queues an output of the node, to be passed back as an [`Event::Output`]. The server may
    /// crash before that happens.
    fn queue_output(&mut self, action: DispatcherAction);
    /// Chooses one of `n` alternatives on behalf of the node.
    fn choose(&mut self, n: u32) -> u32;

    /// Returns the station's server ID.
    fn server(&self) -> ServerId;
    fn job_handle(&self, job: JobId) -> Self::JobHandle;
    fn document(&self, job: JobId) -> DocumentInfo;
    /// Returns whether the job's pending page was already received, in an earlier call or from a
    /// peer.
    fn has_page(&self, job: JobId) -> bool;
    /// Returns whether the document is being transferred to a helper.
    fn is_handing_over(&self, job: JobId) -> bool;
    /// Returns the free space in the shared store, if the server forwards its documents to one.
    fn shared_store_space(&self) -> Option<Bytes>;
    fn imaging_works(&self) -> bool;
    /// Returns the number of idle lines, including reserved ones.
    fn idle_lines(&self) -> u32;

    /// Returns whether a waiting dial is handed back to the node, as a call that was never made, if
    /// the server can no longer call. See
    /// [`Assumptions::takes_back_dials`](crate::protocol::Assumptions::takes_back_dials).
    fn takes_back_dials(&self) -> bool {
        false
    }

    /// Returns whether the node [confirms](crate::protocol::Assumptions::confirms_dials) each call.
    fn confirms_dials(&self) -> bool {
        false
    }

    /// Returns whether the environment still keeps a record of the job.
    fn has_job(&self, _: JobId) -> bool {
        true
    }

    /// Returns whether the document's send window is open.
    fn is_in_send_window(&self, _: JobId) -> bool {
        true
    }

    /// Returns the number of idle channels on the server's trunks.
    fn idle_channels(&self) -> u32 {
        u32::MAX
    }

    /// Returns whether the server knows that its trunks are too full for the job's call.
    fn trunks_are_full(&self, _: JobId) -> bool {
        false
    }

    /// Returns whether the job's call needs several trunk channels, and the server has too few.
    #[doc(hidden)]
    fn lacks_channels_for(&self, _: JobId) -> bool {
        false
    }

    /// Returns the number of concurrent calls that a destination accepts.
    fn destination_lines(&self, _: FacsimileId) -> u32 {
        1
    }
}
