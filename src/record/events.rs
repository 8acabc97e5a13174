//! What happens in a run: events that whoever watches it is told, and that reports are made from. Never who makes them.

use super::causes::Cause;
use crate::ids::{FacsimileId, JobId, Part as Failing, ServerId, TerminalId, TrunkId};
use crate::network::facsimile::Session;
use crate::protocol::{CallEnd, Medium, Message, Node, Part, Parts, Timer};
use crate::units::{Span, Time};

/// Which way a document goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// From a terminal to a facsimile.
    Outgoing,
    /// From a facsimile to a terminal.
    Incoming,
    /// From a terminal to a terminal.
    Internal,
}

impl Direction {
    /// All of them, in the order of their discriminants.
    pub(crate) const ALL: [Self; 3] = [Self::Outgoing, Self::Incoming, Self::Internal];

    /// As files and metrics have it.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Outgoing => "outgoing",
            Self::Incoming => "incoming",
            Self::Internal => "internal",
        }
    }
}

/// How a job has ended, whatever the servers believe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Outcome {
    /// The document is where it was to go: at the facsimile, or at the terminal.
    Delivered,
    /// The servers never took it, and the sender knows.
    Refused,
    /// The servers took it and gave it up, and the sender has been told.
    Abandoned,
    /// The servers took it, and it exists nowhere any more.
    Lost,
}

/// What becomes of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// It does not come.
    Lost,
    /// It comes, and once more.
    Doubled,
    /// It comes later than others.
    Late,
}

/// What happens in a run. Of jobs, only those that arrived after the warm-up are told of, except
/// in [`TraceEvent::Departure`]. Heartbeats are no departures: they say nothing of any job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TraceEvent {
    /// A message leaves.
    Departure(Departure),
    /// A job arrives.
    Offered {
        /// Which.
        job: JobId,
        /// From where to where.
        direction: Direction,
        /// The number of its source of traffic.
        source: u32,
        /// Whether it is counted: not when it comes in the warm-up, say.
        counted: bool,
    },
    /// The first call of a document from a source of traffic begins.
    FirstDialled {
        /// The source's number.
        flow: u32,
        /// How long it had been ready for that.
        waited: Span,
    },
    /// A document is where it was to go, so long after it was first offered.
    Delivered(Direction, Span),
    /// The client knows, so long after the job was first offered: of a sending the result, of a
    /// reception that the document has come.
    Result(Direction, Span),
    /// A job has come to its end, and its client has not known it for so long.
    NoResult(Span),
    /// A terminal has an image, so long after it first asked for it.
    Shown(Span),
    /// A delivery or a report of this job beyond the first.
    Doubled(JobId),
    /// A job has come to its end, or is in flight when the run ends.
    Settled(Settlement),
    /// A document is being handed over.
    Takeover(Takeover),
    /// A document that was handed over has arrived at its helper, so long after the peers were
    /// asked.
    TakenOver(Span),
    /// A server asks its peers.
    Asked {
        /// Which server.
        asker: ServerId,
        /// About which part of its own.
        trouble: Part,
        /// Nobody was asked about the job before.
        is_first: bool,
    },
    /// Nobody offered to help it.
    Unhelped {
        /// Which server.
        asker: ServerId,
        /// Its job.
        job: JobId,
    },
    /// A call between a server and a facsimile is dialled, whoever calls, for the first time or again.
    Dialled(Dial),
    /// A facsimile's call was not answered: no line of the server's was idle, or it could not.
    NotAnswered {
        /// The server that was called.
        server: ServerId,
        /// The facsimile's document.
        job: JobId,
    },
    /// No trunk of a server's carried a call: none had an idle channel, or none works.
    TurnedAway {
        /// The last trunk that was tried.
        trunk: TrunkId,
        /// The server that calls, or is called.
        server: ServerId,
        /// Whose document.
        job: JobId,
        /// The trunk is out of service.
        is_down: bool,
        /// The server knows, and the document waits for a channel. Otherwise the call was rejected.
        waits: bool,
    },
    /// A call about a job begins.
    CallBegins(Caller),
    /// It is over.
    CallEnds(Caller),
    /// A call between a server and a facsimile is over, whichever way it ended.
    CallOver(CallOver),
    /// A call between a server and a facsimile has got a document through.
    CallComplete {
        /// Which server.
        server: ServerId,
        /// Which way the document went.
        direction: Direction,
        /// Its pages.
        pages: u32,
    },
    /// A call between a server and a facsimile has ended without that.
    CallBroken {
        /// Which server.
        server: ServerId,
        /// Whose document.
        job: JobId,
        /// How it ended.
        end: CallEnd,
    },
    /// A page has been confirmed by its receiver: by the server of an incoming call, by the
    /// facsimile of one that the server made.
    Confirmed {
        /// The server that has the call.
        server: ServerId,
        /// Whose document.
        job: JobId,
        /// The page's number in its document, from 1.
        page: u32,
    },
    /// A facsimile's page waits to be confirmed, beyond its diagnosis (RNR).
    Held {
        /// The server that holds it.
        server: ServerId,
        /// Whose page.
        job: JobId,
    },
    /// That page has been confirmed, or its call is over.
    HeldNoMore {
        /// The server that held it.
        server: ServerId,
        /// Whose page.
        job: JobId,
    },
    /// The servers have taken the responsibility for a document.
    Accepted {
        /// The server that has told the client so.
        server: ServerId,
        /// Whose document.
        job: JobId,
    },
    /// A server has set parts aside for a peer's job.
    Reserved {
        /// The server.
        server: ServerId,
        /// The peer.
        asker: ServerId,
        /// The peer's job.
        job: JobId,
        /// What it has set aside.
        parts: Parts,
    },
    /// What of that was not used is free again.
    Released {
        /// The server.
        server: ServerId,
        /// The peer.
        asker: ServerId,
        /// The peer's job.
        job: JobId,
    },
    /// A peer has received the second copy of a document whole.
    Mirrored {
        /// The server that it was sent by.
        from: ServerId,
        /// The server that has it.
        to: ServerId,
        /// Whose document.
        job: JobId,
    },
    /// A document has moved from one storage to another at once, as only an ideal pool can have it.
    Moved {
        /// Whose document.
        job: JobId,
        /// The server that had it.
        from: ServerId,
        /// The server that has it.
        to: ServerId,
    },
    /// A document on its way between servers will not arrive.
    TransferBroken {
        /// The server that sent it.
        from: ServerId,
        /// The server that it was sent to.
        to: ServerId,
        /// Whose document.
        job: JobId,
    },
    /// Nobody can tell whether the facsimile has this job's document.
    InDoubt {
        /// The server that found so.
        server: ServerId,
        /// Which job.
        job: JobId,
    },
    /// The time of a document is over, and it has been deleted.
    Expired {
        /// The server that had it.
        server: ServerId,
        /// Which job.
        job: JobId,
    },
    /// The client has been told that the result is not known.
    GivenUp(JobId),
    /// A job of a dead server's has been taken over.
    Adopted {
        /// By which server.
        server: ServerId,
        /// Which job.
        job: JobId,
    },
    /// What a server believes of a peer from now on.
    Reach {
        /// The server.
        server: ServerId,
        /// Its peer.
        peer: ServerId,
        /// By which way it can be reached; by none when it is dead.
        way: Option<Medium>,
        /// A call could be made now, and the peer runs and would answer or be busy.
        answers: bool,
    },
    /// A message over the LANs has come to its receiver, and is disturbed.
    Disturbed {
        /// The sender.
        from: Node,
        /// The receiver.
        to: Node,
        /// What it says.
        message: Message,
        /// What becomes of it.
        effect: Effect,
    },
    /// A timer that is about a job elapses.
    Elapsed {
        /// The server whose timer it is.
        server: ServerId,
        /// Which timer.
        timer: Timer,
    },
    /// A server runs again that had stopped.
    RunsAgain {
        /// Which.
        server: ServerId,
        /// How long after it stopped.
        after: Span,
    },
    /// A server notices that the heartbeats of a peer are missing, which has stopped.
    Missed {
        /// The peer.
        peer: ServerId,
        /// How long after it stopped.
        after: Span,
    },
    /// A heartbeat leaves.
    Heartbeat {
        /// The sender.
        from: ServerId,
        /// The receiver.
        to: ServerId,
        /// By which way.
        way: Medium,
    },
    /// A part fails, or stops as planned.
    FaultBegins {
        /// Which part.
        part: Failing,
        /// Of a line: its number, from 0. Of a whole server: `Some` for a pause, `None` for a stop.
        line: Option<u32>,
    },
    /// The image processing of this server goes slow.
    GoesSlow(ServerId),
    /// It has its own pace again.
    SlowNoMore(ServerId),
    /// A part works again, as it should.
    Repaired {
        /// Which part.
        part: Failing,
        /// Of a line: its number, from 0. Of a whole server: `Some` for a pause, `None` for a stop.
        line: Option<u32>,
    },
    /// A server is to be taken out of use as planned, and gets no new jobs.
    DrainBegins(ServerId),
    /// That is over before it had nothing left to do.
    DrainEnds(ServerId),
    /// It has nothing left to do, and stops.
    Drained(ServerId),
    /// The warm-up is over: what was counted so far does not count.
    WarmUpOver,
}

impl TraceEvent {
    /// A server freezes.
    pub(crate) const fn pause_begins(server: ServerId) -> Self {
        Self::FaultBegins { part: Failing::Server(server), line: Some(0) }
    }

    /// A frozen server continues.
    pub(crate) const fn pause_ends(server: ServerId) -> Self {
        Self::Repaired { part: Failing::Server(server), line: Some(0) }
    }
}

/// Details for the findings of a run. They are no [`TraceEvent`]s, because programs match those exhaustively.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Annotation(pub(crate) Detail);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Detail {
    Unanswered(UnansweredCall),
    /// A call of a given length begins. Its fax departs like this only when that time is over.
    TimedCall(Departure),
    /// A fax is accepted without its second copy.
    OneCopy,
    /// A client is referred to a peer that has space for its fax.
    Referred,
    /// Accompanies [`TraceEvent::Doubled`].
    Duplicate {
        direction: Direction,
        /// Only the result was told again.
        is_result: bool,
        /// A part that was down while the fax was under way.
        during: Option<Failing>,
    },
}

/// A call from a facsimile that did not get through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct UnansweredCall {
    pub(crate) dial: Dial,
    pub(crate) dialled: Time,
    pub(crate) obstacle: Obstacle,
}

/// What keeps a call from getting through, or a fax from arriving in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// All working lines are busy: those of this server, if it is only one.
    Lines(Option<ServerId>),
    /// All working channels are busy: those of this trunk, if it is known.
    Channels(Option<TrunkId>),
    /// This part is down, and nothing can take its place.
    Outage(Failing),
    /// A peer works, but `failover` is off.
    NoFailover,
    /// The disk of this server is full.
    Disk(ServerId),
    /// No peer keeps the second copy.
    SecondCopy,
    /// The fax itself is slow, or waits for something other than capacity.
    Other(Cause),
}

/// A message, at the moment when it leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Departure {
    /// The sender.
    pub from: Node,
    /// The receiver.
    pub to: Node,
    /// By which way it really goes.
    pub way: Medium,
    /// What it says. A document between a server and a facsimile is [`Message::Image`] towards
    /// the server and [`Message::CodedData`] towards the facsimile.
    pub message: Message,
    /// Of a document only the header goes: the receiver has the image already.
    pub header_only: bool,
}

/// A dial, and what it finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Dial {
    /// Whose document.
    pub job: JobId,
    /// Which way that goes.
    pub direction: Direction,
    /// The number of the source of traffic that brought it.
    pub flow: u32,
    /// The job's terminal.
    pub terminal: TerminalId,
    /// Which dial for this document it is, from 1.
    pub number: u32,
    /// The server that calls, or that a facsimile calls.
    pub server: ServerId,
    /// What the caller hears.
    pub finds: Finds,
}

/// What a dial finds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Finds {
    /// Nobody answers: nobody is there, or no server that works.
    Nobody,
    /// All lines of the servers called are busy.
    NoLine,
    /// A server has an idle line, but no trunk an idle channel.
    NoChannel,
    /// The facsimile called is busy with others.
    Engaged,
    /// It rings.
    Line,
}

impl Finds {
    /// Whether the caller hears busy for want of a line or a channel.
    pub const fn is_busy(self) -> bool {
        matches!(self, Self::NoLine | Self::NoChannel)
    }
}

/// Who has a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The server that calls, or that a facsimile calls.
    pub server: ServerId,
    /// The server that it calls, where it is one, and has an idle line.
    pub peer: Option<ServerId>,
    /// Whose document, or whose message.
    pub job: JobId,
}

/// A call between a server and a facsimile that is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallOver {
    /// Which server.
    pub server: ServerId,
    /// Its line, from 0.
    pub line: u32,
    /// Whose document.
    pub job: JobId,
    /// Which way that goes.
    pub direction: Direction,
    /// The job's terminal.
    pub terminal: TerminalId,
    /// The facsimile.
    pub facsimile: FacsimileId,
    /// Pages of its document.
    pub pages: u32,
    /// When it was dialled.
    pub dialled: Time,
    /// When it was answered, if it was.
    pub answered: Option<Time>,
    /// What was agreed when it was.
    pub session: Session,
    /// How it ended.
    pub end: CallEnd,
}

impl CallOver {
    /// Whether the call ended as it should, with every page confirmed.
    pub fn is_complete(&self) -> bool {
        self.end == CallEnd::Complete
    }
}

/// A document that a server hands over to a helper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Takeover {
    /// Whose document.
    pub job: JobId,
    /// The number of the source of traffic that brought it.
    pub flow: u32,
    /// The server that asked.
    pub asker: ServerId,
    /// The server that takes over.
    pub helper: ServerId,
    /// The part of the asker's that had dropped out; none where the document only costs less there.
    pub cause: Option<Part>,
    /// The way of the document.
    pub way: Medium,
}

/// A job that has come to its end, or is in flight at the end of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Settlement {
    /// Which.
    pub job: JobId,
    /// Which way its document goes.
    pub direction: Direction,
    /// Its terminal.
    pub terminal: TerminalId,
    /// The server that deals with its client.
    pub home: ServerId,
    /// Pages of its document.
    pub pages: u32,
    /// When it arrived.
    pub arrived: Time,
    /// How it ended; `None` for a job in flight.
    pub outcome: Option<Outcome>,
    /// Dials of its call.
    pub dials: u32,
    /// Whether its client knows the result.
    pub has_result: bool,
    /// The number of the source of traffic that brought it.
    pub flow: u32,
    /// It was refused, or given up because no line was idle and no place to wait for one was left.
    pub blocked: bool,
    /// When it was ready to be called for, if it has been.
    pub coded: Option<Time>,
    /// Since when a storage of the servers has held all of its document, if any has.
    pub stored: Option<Time>,
    /// Its client or caller found its server down while another ran.
    pub stranded: bool,
}
