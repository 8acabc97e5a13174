//! The whole surface of a station: what happens to it, what it does, and what it reads off its surroundings.

use super::Incoming;
use crate::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{
    Act, CallEnd, DiagnosisReason, Input, Message, Node, Output, Part, Parts, Timer, Way,
};
use crate::units::{Octets, Span};

/// What happens to a station.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Event<'a, K = ()> {
    /// The node takes a step. Its outputs go to [`Surroundings::decides`].
    Input(&'a Input),
    /// A dispatcher sees that a part, or with `None` the whole server, is about to fail.
    Foresees(Option<Part>),
    /// An output of the node is carried out.
    Output(&'a Output),
    /// The clock has set a timer, and knows it by this key.
    Armed(Timer, K),
    Elapsed(Timer),
    Diagnosed(Diagnosis, Readings),

    /// More of a document has come, which counts as stored once it is whole. There must be room.
    Comes(Incoming, Octets),
    /// More of a document has come, which counts as stored at once. There must be room.
    Grows(JobId, Octets),
    Whole {
        document: Incoming,
        is_coded: bool,
    },
    /// What was coming will not be whole.
    BrokeOff(Incoming),
    /// Only so much of a document stays: the rest comes again, or has moved to another storage.
    Truncated(JobId, Octets),
    /// The shared store sets room aside for what this server has taken in.
    Expects(JobId, ServerId, Octets),
    ExpectsNoMore(JobId, ServerId),
    /// It is the node's turn for room that has become free.
    RoomIsFree,

    /// A facsimile has sent a page, and waits for the confirmation.
    Page {
        job: JobId,
        octets: Octets,
        last: bool,
    },
    /// A relayed page leaves for the helper.
    PageLeaves(JobId),
    /// A relayed page can't leave yet.
    PageIsBehind(JobId),
    /// The helper has stored a relayed page.
    PageIsAcross(JobId),
    /// A transfer of this document to a peer has broken off.
    HandOverBroke(JobId),
    /// The call from a facsimile is over.
    CallerLeaves(JobId),

    /// As [`Output::Code`] in an ideal pool, where the image may be in another storage.
    CodesForPool {
        job: JobId,
        is_coded: bool,
    },
    /// The coded form of an image, of this size, replaces its bitmap.
    Recoded(JobId, Octets),
    /// Image processing (62) is done with a document.
    Coded(JobId),

    /// A document that was to be dialled has to wait for its hours.
    Postponed(JobId),
    /// A dial that was held back [goes back to the node](crate::protocol::Assumptions::takes_back_dials).
    DialReturned(JobId),
    /// A call to this number is over.
    DialEnded(FacsimileId),
    /// The next document that waits for this number may be dialled.
    NumberIsFree(FacsimileId),
    /// All calls have broken off.
    CallsAreOver(CallEnd),
    /// A peer's call takes the line that was promised for handing this document over.
    PeerCalls(ServerId, JobId),

    /// The server is about to stop within the step that accepts this job.
    Unheard(JobId),
    Stops,
    Starts {
        congested: bool,
        draining: bool,
    },
    /// What was coming in must have broken off before.
    StorageFails,
    StorageWorks,
    UnitFails,
    /// The unit can be used again. The node hears of each spare line.
    UnitWorks,
    /// Image processing fails, with these documents in it.
    ImagingFails(&'a [JobId]),
}

/// What a station does. Those without a comment are as the [`Output`] of the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Deed<K = ()> {
    /// A node is to take this input in its turn. Only in an ideal pool is it for another server.
    Tell(ServerId, Input),
    /// The node is to take this input before all that wait.
    TellFirst(Input),
    /// An output that only says what the node has concluded.
    Note(Output),
    Send {
        to: Node,
        message: Message,
        way: Way,
    },
    Abort {
        job: JobId,
        to: ServerId,
    },
    Accept(JobId),
    Refuse(JobId),
    /// Set a timer: for this span, or for the time that its document says. [`Event::Armed`] follows.
    Arm(Timer, Option<Span>),
    /// Stop the timer with this key.
    Cancel(K),
    /// Look at the parts. [`Event::Diagnosed`] follows.
    Diagnose(Diagnosis),
    /// Give the document to image processing. [`Event::Coded`] follows.
    Code(JobId),

    /// What is stored or promised for this job has changed.
    Booked(JobId),
    /// These parts are set aside for a peer.
    Promised {
        asker: ServerId,
        job: JobId,
        parts: Parts,
    },
    /// A promise has ended unused.
    Released {
        asker: ServerId,
        job: JobId,
    },
    /// The document is deleted.
    Deleted(JobId),
    /// What had come of a document is deleted.
    Dropped(Incoming),
    /// The storage has failed with this document in it.
    Lost(JobId),
    /// Documents that wait outside may come in. [`Event::RoomIsFree`] follows.
    FreesRoom,
    /// The shared store has no room for a page.
    WaitsForStore,

    Answer(JobId),
    /// The page that waits is in the storage.
    Stored(JobId, Octets),
    /// Send the page that waits to the helper.
    Relay(JobId, Octets),
    /// The facsimile has to wait for its confirmation.
    Holds(JobId),
    /// Confirm the page (MCF). It `is_safe` if a server has it.
    Confirm {
        job: JobId,
        is_safe: bool,
    },

    /// Seize an idle line, and call. [`Event::DialEnded`] follows.
    Call(JobId, FacsimileId),
    /// No call is made: the document is overdue, or there is no line, channel or unit.
    NotDialled {
        job: JobId,
        is_overdue: bool,
    },
    /// The server is calling the document's number already.
    WaitsForNumber(JobId),
    /// The document's send window has closed while it waited for its number. [`Event::Postponed`] follows.
    Postpone(JobId),
    /// A line may be idle for the next document.
    FreesLine,
    /// Documents wait for a number whose call has ended. [`Event::NumberIsFree`] follows.
    FreesNumber(FacsimileId),
    /// The turn of a number goes on at once, at this server.
    DialsOn(ServerId, FacsimileId),
    HangUp(JobId),
    /// Every call of the server breaks off. [`Event::CallsAreOver`] follows.
    BreakCalls(CallEnd),
}

/// A look at some parts (17).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Diagnosis {
    pub(crate) parts: Parts,
    pub(crate) subject: DiagnosisReason,
    /// What is found usable is promised to the peer, with so much room.
    pub(crate) reserve: Option<Octets>,
}

/// What a diagnosis reads off the parts outside the books.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Readings {
    /// Image processing works at its full rate.
    pub(crate) imaging_is_sound: bool,
    pub(crate) lines_in_service: u32,
    /// Idle lines that the server keeps for its own clients.
    pub(crate) own_lines: u32,
    /// Room that the shared store keeps for its servers, if the world has not booked it by [`Event::Expects`].
    pub(crate) withheld: Octets,
}

/// What the header of a document says.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Document {
    /// The first job with the same image.
    pub(crate) image: JobId,
    /// Other documents have the same image.
    pub(crate) is_shared: bool,
    /// It is for a facsimile.
    pub(crate) is_outgoing: bool,
    pub(crate) to: FacsimileId,
    pub(crate) priority: u8,
    pub(crate) is_overdue: bool,
}

/// The world as one station sees it. It stands still while the station takes an event, and carries the deeds out afterwards.
pub(crate) trait Surroundings {
    /// What the clock knows a timer by.
    type Key;
    /// What keeps a job in the world's memory while it waits in the books.
    type Hold;
    /// What is stored of a document whose image another one keeps.
    const HEADER: Octets;
    /// By how much the size of a document is rounded up. A promise must leave some room, and that much is left in any case.
    const ROUNDING: Octets;

    /// Takes the next deed.
    fn put(&mut self, deed: Deed<Self::Key>);
    /// Takes the node's next output, to give it back as an [`Event::Output`]. The server may stop before that.
    fn decides(&mut self, act: Act);
    /// Draws one of `n` possibilities for the node.
    fn choose(&mut self, n: u32) -> u32;

    /// Which server the station is.
    fn server(&self) -> ServerId;
    fn hold(&self, job: JobId) -> Self::Hold;
    fn document(&self, job: JobId) -> Document;
    /// Whether the page that waits has come before: in an earlier call, or from a peer.
    fn has_page(&self, job: JobId) -> bool;
    /// Whether the document is on its way to a helper.
    fn hands_over(&self, job: JobId) -> bool;
    /// What is free in the shared store, if the server passes its documents on to one.
    fn room_in_store(&self) -> Option<Octets>;
    fn imaging_works(&self) -> bool;
    /// Lines that are idle, promised or not.
    fn idle_lines(&self) -> u32;

    /// As [`Assumptions::takes_back_dials`](crate::protocol::Assumptions::takes_back_dials).
    fn takes_back_dials(&self) -> bool {
        false
    }

    /// Whether the document's send window is open.
    fn may_be_sent(&self, _: JobId) -> bool {
        true
    }

    /// Channels that the server's trunks have left.
    fn idle_channels(&self) -> u32 {
        u32::MAX
    }

    /// Whether the server knows its trunks to be too full for this call.
    fn trunks_are_full(&self, _: JobId) -> bool {
        false
    }

    /// How many calls a number takes at once.
    fn lines_of(&self, _: FacsimileId) -> u32 {
        1
    }
}
