//! The trace events of a run, which observers receive and from which reports are built.
//!
//! A job is one fax, and its document is the pages. A facsimile is a
//! remote fax machine. A helper is a peer that takes over a job from a server that lacks a
//! resource, such as a line or disk space.
//!
//! Two types are called "part". `Part` is a kind of resource within a server, as the protocol sees
//! it. `FailingPart` identifies one component of the network that can fail, such as a particular
//! disk or LAN.

use serde::{Deserialize, Serialize};

use super::causes::Cause;
use super::outage_account::AccountEntry;
use super::takeovers::TakeoverKind;
use crate::base::ids::{
    ClientId, FacsimileId, JobId, LanId, Part as FailingPart, ServerId, TrunkId,
};
use crate::base::units::{Span, Time};
use crate::models::network::facsimile::Session;
pub(crate) use crate::models::network::facsimile::V34Rate;
use crate::protocol::{CallEnd, Medium, Message, Node, Part, Parts, Timer};

/// The direction of a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    /// From a client to a facsimile.
    Outgoing,
    /// From a facsimile to a client.
    Incoming,
    /// From a client to a client.
    Internal,
}

impl Direction {
    /// All directions, in the order of their discriminants.
    pub(crate) const ALL: [Self; 3] = [Self::Outgoing, Self::Incoming, Self::Internal];

    /// Returns the name used in output files and metrics.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Outgoing => "outgoing",
            Self::Incoming => "incoming",
            Self::Internal => "internal",
        }
    }
}

/// The true outcome of a job, regardless of what the servers believe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Outcome {
    /// The document reached its destination: the facsimile or the client.
    Delivered,
    /// The servers never accepted the job, and the sender knows.
    Rejected,
    /// The servers accepted the job, gave up on it, and notified the sender.
    Failed,
    /// The servers accepted the job, and no copy of it is left.
    Lost,
}

/// A fault injected into the delivery of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageFault {
    /// The message is dropped.
    Lost,
    /// The message is duplicated.
    Duplicated,
    /// The message is delayed, so that others may overtake it.
    Late,
}

/// An event in the trace of a run. Events about a job are reported only if the job was offered
/// after the warm-up, except for [`TraceEvent::Offered`] and [`TraceEvent::Departure`]. Heartbeats
/// are reported as [`TraceEvent::Heartbeat`] rather than as departures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TraceEvent {
    /// A message is sent. For a fax call whose length is fixed in advance, the event may be
    /// reported only once that time has passed.
    Departure(Departure),
    /// A job is offered to the system.
    Offered {
        /// The job.
        job: JobId,
        /// The job's direction.
        direction: Direction,
        /// The index of the job's traffic source.
        source: u32,
        /// Whether the job counts in the metrics. Jobs offered during the warm-up, for example, do
        /// not.
        counted: bool,
    },
    /// The first call attempt for a document begins.
    FirstDialled {
        /// The index of the job's traffic source.
        source: u32,
        /// How long the document had been ready to send.
        waited: Span,
    },
    /// A document has reached its destination. Holds the time since it was first offered.
    Delivered(Direction, Span),
    /// The client has been notified of the result of an outbound fax, or of the arrival of a
    /// received one. Holds the time since the job was first offered.
    Result(Direction, Span),
    /// The client of a delivered or lost job has not been notified of the result. Holds how long
    /// the client has waited, or `Span::MAX` if it will never be notified.
    NoResult(Span),
    /// A client has received an image. Holds the time since the client first requested it.
    Shown(Span),
    /// A duplicate delivery or result report for the job.
    Duplicated(JobId),
    /// A job has ended, or is still in flight at the end of the run.
    Settled(Settlement),
    /// A server starts to hand a document over to a helper. [`TraceEvent::TakenOver`] follows if
    /// the document arrives.
    Takeover(Takeover),
    /// A handed-over document has arrived at its helper. Holds the time since the peers were asked.
    TakenOver(Span),
    /// A server asks its peers for help.
    Asked {
        /// The requesting server.
        asker: ServerId,
        /// The part that the requester lacks.
        trouble: Part,
        /// Whether this is the first request for the job.
        is_first: bool,
    },
    /// No peer offered to help with a job.
    Unhelped {
        /// The requesting server.
        asker: ServerId,
        /// The job.
        job: JobId,
    },
    /// A call attempt between a server and a facsimile, in either direction, including redials.
    Dialled(DialAttempt),
    /// A facsimile's call was not answered, because the server had no idle line or was unable to
    /// answer.
    NotAnswered {
        /// The server that was called.
        server: ServerId,
        /// The job of the call.
        job: JobId,
    },
    /// A call could not be connected, because every trunk of the server was full or down.
    TurnedAway {
        /// The last trunk that was tried.
        trunk: TrunkId,
        /// The calling or called server.
        server: ServerId,
        /// The job of the call.
        job: JobId,
        /// Whether the trunk is out of service.
        is_down: bool,
        /// `true` if the server knows that no channel is idle and does not dial, so that the
        /// document waits for one. `false` if the call was dialled and the network rejected it.
        waits: bool,
    },
    /// A call for a job begins, either with a facsimile or between two servers.
    CallBegins(CallParties),
    /// A call for a job ends. This is the counterpart of [`TraceEvent::CallBegins`].
    CallEnds(CallParties),
    /// The full details of a call between a server and a facsimile that has ended, with any result.
    /// Reported in addition to [`TraceEvent::CallEnds`].
    CallOver(FinishedCall),
    /// A call between a server and a facsimile has transmitted a complete document.
    CallComplete {
        /// The server in the call.
        server: ServerId,
        /// The first server of the job's client.
        home: ServerId,
        /// The document's direction.
        direction: Direction,
        /// The document's page count.
        pages: u32,
    },
    /// A call between a server and a facsimile has ended without transmitting a complete document.
    CallBroken {
        /// The server in the call.
        server: ServerId,
        /// The job of the call.
        job: JobId,
        /// The way in which the call ended.
        end: CallEnd,
    },
    /// A page has been confirmed by its receiver: the server in an inbound call, or the facsimile
    /// in an outbound call.
    Confirmed {
        /// The server in the call.
        server: ServerId,
        /// The job of the call.
        job: JobId,
        /// The one-based page number.
        page: u32,
    },
    /// A server keeps a facsimile waiting for the confirmation of a page (with the T.30 signal
    /// "receive not ready"), for longer than it takes to check for disk space.
    Held {
        /// The server that delays the confirmation.
        server: ServerId,
        /// The page's job.
        job: JobId,
    },
    /// A [held](Self::Held) page has been confirmed, or its call has ended.
    HeldNoMore {
        /// The server that delayed the confirmation.
        server: ServerId,
        /// The page's job.
        job: JobId,
    },
    /// The servers have accepted responsibility for a document.
    Accepted {
        /// The server that notified the client.
        server: ServerId,
        /// The accepted job.
        job: JobId,
    },
    /// A server has reserved parts for a peer's job.
    Reserved {
        /// The server that holds the reservation.
        server: ServerId,
        /// The requesting peer.
        asker: ServerId,
        /// The peer's job.
        job: JobId,
        /// The reserved parts.
        parts: Parts,
    },
    /// A server has released whatever it still had reserved for a peer's job.
    Released {
        /// The server that held the reservation.
        server: ServerId,
        /// The requesting peer.
        asker: ServerId,
        /// The peer's job.
        job: JobId,
    },
    /// A peer has received a complete second copy (a replica) of a document.
    Mirrored {
        /// The sending server.
        from: ServerId,
        /// The server that holds the second copy.
        to: ServerId,
        /// The document's job.
        job: JobId,
    },
    /// A document has moved instantly from one server's disk to another's, which happens only under
    /// the `ideal-pool` policy.
    Moved {
        /// The document's job.
        job: JobId,
        /// The source server.
        from: ServerId,
        /// The destination server.
        to: ServerId,
    },
    /// A document transfer between servers has been aborted.
    TransferBroken {
        /// The sending server.
        from: ServerId,
        /// The receiving server.
        to: ServerId,
        /// The document's job.
        job: JobId,
    },
    /// No server can tell whether the facsimile received the job's document.
    InDoubt {
        /// The server that reports the job as in doubt.
        server: ServerId,
        /// The job in doubt.
        job: JobId,
    },
    /// A document has expired and been deleted.
    Expired {
        /// The server that held the document.
        server: ServerId,
        /// The expired job.
        job: JobId,
    },
    /// The client has been notified that the outcome is unknown.
    GivenUp(JobId),
    /// A server has permanently taken over a job from a peer that is dead or drained. Compare
    /// [`TraceEvent::Takeover`], which the job's own server starts.
    Adopted {
        /// The server that took the job over.
        server: ServerId,
        /// The adopted job.
        job: JobId,
    },
    /// A server has changed its belief about how a peer can be reached.
    Reach {
        /// The server.
        server: ServerId,
        /// The peer.
        peer: ServerId,
        /// The medium over which the server believes the peer reachable, or `None` if it considers
        /// the peer dead.
        way: Option<Medium>,
        /// The ground truth, to compare with the server's belief: whether the server could call the
        /// peer now and would get an answer or a busy signal.
        answers: bool,
    },
    /// A fault affects a LAN message as it reaches its receiver.
    Disturbed {
        /// The sender.
        from: Node,
        /// The receiver.
        to: Node,
        /// The affected message.
        message: Message,
        /// The fault.
        effect: MessageFault,
    },
    /// A job's timer expires.
    Elapsed {
        /// The server that owns the timer.
        server: ServerId,
        /// The expired timer.
        timer: Timer,
    },
    /// A stopped server has restarted.
    RunsAgain {
        /// The restarted server.
        server: ServerId,
        /// The time since the server stopped.
        after: Span,
    },
    /// A server has detected a stopped peer by its missing heartbeats.
    Missed {
        /// The stopped peer.
        peer: ServerId,
        /// The time since the peer stopped.
        after: Span,
    },
    /// A heartbeat is sent.
    Heartbeat {
        /// The sender.
        from: ServerId,
        /// The receiver.
        to: ServerId,
        /// The medium.
        way: Medium,
    },
    /// A part fails, or stops as planned.
    FaultBegins {
        /// The affected part.
        part: FailingPart,
        /// For a line, its zero-based number.
        line: Option<u32>,
    },
    /// The server's image processing slows down.
    GoesSlow(ServerId),
    /// The server's image processing returns to its normal rate.
    SlowNoMore(ServerId),
    /// A part works normally again.
    Repaired {
        /// The repaired part.
        part: FailingPart,
        /// For a line, its zero-based number.
        line: Option<u32>,
    },
    /// The server freezes, but keeps its memory.
    Paused(ServerId),
    /// The frozen server continues.
    Resumed(ServerId),
    /// A planned drain of the server begins: it gets no new jobs.
    DrainBegins(ServerId),
    /// The drain ends before the server has finished its jobs.
    DrainEnds(ServerId),
    /// The draining server has finished its jobs, and stops.
    Drained(ServerId),
    /// A client submits a job to another server than its first, because that one has failed or is drained.
    ClientMoved {
        /// The submitted job.
        job: JobId,
        /// The client's first server.
        from: ServerId,
        /// The server that gets the job.
        to: ServerId,
    },
    /// A standby takes the calls and clients of its primary, or gives them back.
    Switchover {
        /// The standby.
        standby: ServerId,
        /// The server that it replaces.
        primary: ServerId,
        /// Whether the standby has the work from now on.
        is_active: bool,
    },
    /// The warm-up has ended, and everything counted so far is discarded.
    WarmUpOver,
}

impl TraceEvent {
    /// Returns the job that the event names, if any.
    pub(crate) const fn job(&self) -> Option<JobId> {
        match *self {
            Self::Departure(Departure { ref message, .. })
            | Self::Disturbed { ref message, .. } => message.job(),
            Self::Elapsed { timer, .. } => timer.job(),
            Self::Offered { job, .. }
            | Self::Duplicated(job)
            | Self::Settled(Settlement { job, .. })
            | Self::Takeover(Takeover { job, .. })
            | Self::Unhelped { job, .. }
            | Self::Dialled(DialAttempt { job, .. })
            | Self::NotAnswered { job, .. }
            | Self::TurnedAway { job, .. }
            | Self::CallBegins(CallParties { job, .. })
            | Self::CallEnds(CallParties { job, .. })
            | Self::CallOver(FinishedCall { job, .. })
            | Self::CallBroken { job, .. }
            | Self::Confirmed { job, .. }
            | Self::Held { job, .. }
            | Self::HeldNoMore { job, .. }
            | Self::Accepted { job, .. }
            | Self::Reserved { job, .. }
            | Self::Released { job, .. }
            | Self::Mirrored { job, .. }
            | Self::Moved { job, .. }
            | Self::TransferBroken { job, .. }
            | Self::InDoubt { job, .. }
            | Self::Expired { job, .. }
            | Self::GivenUp(job)
            | Self::Adopted { job, .. }
            | Self::ClientMoved { job, .. } => Some(job),
            _ => None,
        }
    }

    /// Returns whether this is one of the frequent events that only observers get, because no metric
    /// needs them. A run without an observer skips them.
    #[inline]
    pub(crate) const fn is_only_for_observers(&self) -> bool {
        matches!(
            self,
            Self::CallBegins(_)
                | Self::CallEnds(_)
                | Self::CallOver(_)
                | Self::Confirmed { .. }
                | Self::Accepted { .. }
                | Self::Reserved { .. }
                | Self::Released { .. }
                | Self::Elapsed { .. }
        )
    }

    /// Returns whether the event tells how a measured fax turns out, as opposed to the traffic that it causes.
    #[inline]
    pub(crate) const fn is_about_outcome(&self) -> bool {
        matches!(
            self,
            Self::FirstDialled { .. }
                | Self::Delivered(..)
                | Self::Result(..)
                | Self::NoResult(_)
                | Self::Shown(_)
                | Self::Duplicated(_)
                | Self::Settled(_)
                | Self::GivenUp(_)
                | Self::InDoubt { .. }
                | Self::Adopted { .. }
                | Self::Asked { .. }
                | Self::Unhelped { .. }
                | Self::Takeover(_)
                | Self::TakenOver(_)
        )
    }
}

/// A detail that accompanies the [trace events](TraceEvent), for faxsim's own analyses, such as why faxes
/// failed or were late.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(private_interfaces, reason = "only the observers of this crate can name it")]
pub enum Annotation {
    /// An inbound call did not get through.
    Unanswered(UnansweredCall),
    /// A fax call begins whose length is fixed in advance, rather than simulated page by page.
    /// Holds the departure of the fax, which [`TraceEvent::Departure`] reports only when that
    /// length of time has passed.
    TimedCall(Departure),
    /// The call of the [`TraceEvent::CallOver`] that follows used V.34 at this rate.
    V34Call(V34Rate),
    /// Precedes each [`TraceEvent::CallOver`].
    CallSummary {
        /// The pages that were confirmed in the call. One that completes an incoming fax has all
        /// its pages, like the file that it leaves.
        pages: u32,
        /// Whether the line stays connected for another fax.
        is_continued: bool,
        /// Whether the server stopped before the last page because of an earlier crash.
        is_shortened: bool,
        /// Whether a person answered, at a wrong number.
        is_wrong_number: bool,
        /// The trunk that carried the call.
        trunk: Option<TrunkId>,
    },
    /// Something has happened to a fax that the ledger of calls records.
    Call(JobId, CallFact),
    /// This trunk has dropped the call of the [`TraceEvent::CallOver`] that follows.
    DroppedByTrunk(TrunkId),
    /// A call that is no fax takes a channel for this long. Reported during the warm-up too.
    VoiceCall(TrunkId, Span),
    /// A call that is no fax finds no free channel on a trunk that is up.
    VoiceBlocked(TrunkId),
    /// A fax has got through with errors in a page.
    Damaged(JobId),
    /// A failure has dropped the call of an outgoing fax, or its last confirmation was lost.
    InDoubt(JobId),
    /// This server now has a complete copy of the fax.
    Stored(JobId, ServerId),
    /// This server no longer has its complete copy of the fax.
    Deleted(JobId, ServerId),
    /// The failure of this part is noticed for the first time.
    Noticed(FailingPart, Noticer),
    /// A fax is accepted without its second copy.
    OneCopy(JobId),
    /// A client is referred to a peer that has space for its fax.
    Referred(JobId),
    /// A server has received or adopted the fax of another.
    TookOver(JobId, TakeoverKind),
    /// This server gives back a fax that it has received, because it has no line for it.
    Returned(JobId, ServerId),
    /// A line's turnaround begins or ends. Reported during the warm-up too.
    Turnaround(TurnaroundEvent),
    /// The backlog has changed to this number of faxes. Reported during the warm-up too.
    Backlog(u64),
    /// Load congests a LAN, or has ceased to. Reported during the warm-up too.
    Congestion(LanId, bool),
    /// A call between two servers has ended. Reported during the warm-up too.
    PeerCallOver(FinishedPeerCall),
    /// A client is down, and so does not submit a fax.
    NotSubmitted,
    /// Precedes each [`TraceEvent::Delivered`], [`TraceEvent::Result`] and [`TraceEvent::NoResult`].
    TimedFax {
        /// The index of the fax's traffic source.
        source: u32,
        /// The time from its offer until it was due.
        deferral: Span,
    },
    /// A fax has no outcome yet when the run reaches its length.
    InFlightAtEnd(Settlement),
    /// A fax that was followed beyond the end of the run does not arrive, and waits until this time.
    NeverDelivered(Settlement, Time),
    /// Accompanies [`TraceEvent::Duplicated`].
    Duplicate {
        /// The fax.
        job: JobId,
        /// Its direction.
        direction: Direction,
        /// Whether only the result report was duplicated.
        is_result_only: bool,
        /// A part that was down while the fax was in flight.
        failed_part: Option<FailingPart>,
    },
}

impl Annotation {
    /// See [`TraceEvent::is_only_for_observers`].
    #[inline]
    pub(crate) const fn is_only_for_observers(&self) -> bool {
        matches!(self, Self::Turnaround(_) | Self::Backlog(_) | Self::Call(..) | Self::Stored(..))
    }

    /// Like [`TraceEvent::is_about_outcome`]. This includes the outcome of a call that was dialled within
    /// the `length` of the run.
    pub(crate) fn is_about_outcome(&self, length: Span) -> bool {
        match self {
            Self::Unanswered(call) => call.dialled_at <= Time::ZERO + length,
            Self::TimedFax { .. }
            | Self::NeverDelivered(..)
            | Self::Damaged(_)
            | Self::OneCopy(_)
            | Self::InDoubt(_)
            | Self::Duplicate { .. }
            | Self::TookOver(..)
            | Self::Returned(..) => true,
            _ => false,
        }
    }
}

/// One who declares a part dead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Noticer {
    /// A peer, or the shared queue.
    Server(ServerId),
    /// The health check of the load balancer with this index.
    Balancer(usize),
    /// The servers of a trunk, which all notice its failure together.
    TrunkServers,
}

/// A fact about the calls, copies or result of a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallFact {
    /// A server has asked its driver to dial.
    DialRequested(ServerId),
    /// This server holds a line for the fax.
    LineHeld(ServerId),
    /// The recipient has every page, from the call of this server if the fax is outgoing.
    Delivered(Option<ServerId>),
    /// The client has got this result for the first time.
    Reported(crate::protocol::CallResult),
    /// The fax is gone, and its client has no result.
    NeverReported,
    /// A disk with the document has failed.
    CopyLost,
}

/// The beginning or the end of a turnaround, in which a line is busy before or after a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TurnaroundEvent {
    pub(crate) server: ServerId,
    pub(crate) started_at: Time,
    pub(crate) is_over: bool,
}

/// A call from one server to another that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FinishedPeerCall {
    pub(crate) server: ServerId,
    pub(crate) line: u32,
    pub(crate) peer: ServerId,
    /// `None` if the peer was busy or down.
    pub(crate) peer_line: Option<u32>,
    /// `None` for a heartbeat, or for a message about no fax.
    pub(crate) job: Option<JobId>,
    pub(crate) dialled_at: Time,
}

/// A call from a facsimile that did not get through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct UnansweredCall {
    pub(crate) dial: DialAttempt,
    pub(crate) dialled_at: Time,
    pub(crate) obstacle: Obstacle,
    /// Whether it rang a hung line until the caller gave up. No [`TraceEvent::NotAnswered`] reports such a call.
    pub(crate) has_rung: bool,
}

/// The reason why a call does not get through, or a fax is not delivered in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Obstacle {
    /// All working lines are busy. Names the server if only one is involved.
    Lines(Option<ServerId>),
    /// All working channels are busy. Names the trunk if it is known.
    Channels(Option<TrunkId>),
    /// This part is down, and no other part can stand in for it.
    Outage(FailingPart),
    /// A peer is up, but `failover` is off.
    NoFailover,
    /// The disk of this server is full.
    Disk(ServerId),
    /// No peer is available to store the second copy.
    SecondCopy,
    /// The errors of this trunk drop calls.
    TrunkErrors(TrunkId),
    /// This trunk cuts calls at its time limit.
    CallTimeLimit(TrunkId),
    /// The fax has failed, because its destination was busy, did not answer or dropped the call.
    Destination,
    /// Any other cause, such as a long call or a wait that is unrelated to capacity.
    Other(Cause),
    /// The fax was stored on this server or disk when that failed.
    HeldBy(FailingPart),
    /// The failure of this part dropped an incoming call, and the caller did not redial.
    DroppedBy(FailingPart),
    /// This trunk is at its limit on new outgoing calls.
    CallRate(TrunkId),
    /// No trunk delivers the number that was dialled.
    NumberWithoutTrunk,
}

/// A message at the moment it is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Departure {
    /// The sender.
    pub from: Node,
    /// The receiver.
    pub to: Node,
    /// The medium actually used.
    pub way: Medium,
    /// The message. A document between a server and a facsimile appears as [`Message::Image`] when
    /// inbound, and as [`Message::CodedData`] when outbound.
    pub message: Message,
    /// Whether only the document's header (the job's metadata) is sent, because the receiver
    /// already has the image.
    pub header_only: bool,
}

/// A call attempt and its outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DialAttempt {
    /// The job of the call.
    pub job: JobId,
    /// The job's direction.
    pub direction: Direction,
    /// The index of the job's traffic source.
    pub source: u32,
    /// The job's client.
    pub client: ClientId,
    /// The one-based attempt number for this document.
    pub number: u32,
    /// The calling or called server.
    pub server: ServerId,
    /// The outcome of the attempt.
    pub finds: DialOutcome,
}

/// The outcome of a call attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum DialOutcome {
    /// No answer: nobody picks up, or no working server is reached.
    Nobody,
    /// All lines of the called servers are busy.
    NoLine,
    /// A server has an idle line, but no trunk has an idle channel.
    NoChannel,
    /// The called facsimile is busy with other calls.
    Engaged,
    /// The call reaches an idle line and rings.
    Line,
}

impl DialOutcome {
    /// Returns whether the caller gets a busy signal for lack of a line or a channel.
    pub const fn is_busy(self) -> bool {
        matches!(self, Self::NoLine | Self::NoChannel)
    }
}

/// The servers and the job involved in a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallParties {
    /// The calling server, or the server that a facsimile calls.
    pub server: ServerId,
    /// The called server, if this is a call between servers and the called one has an idle line.
    pub peer: Option<ServerId>,
    /// The job whose document or message the call carries.
    pub job: JobId,
    /// Whether the server calls a peer, even if that has no idle line.
    pub(crate) is_between_servers: bool,
}

/// The details of a finished call between a server and a facsimile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FinishedCall {
    /// The server in the call.
    pub server: ServerId,
    /// The server's zero-based line number.
    pub line: u32,
    /// The job of the call.
    pub job: JobId,
    /// The job's direction.
    pub direction: Direction,
    /// The job's client.
    pub client: ClientId,
    /// The facsimile.
    pub facsimile: FacsimileId,
    /// The document's page count.
    pub pages: u32,
    /// The time at which the call was dialled.
    pub dialled: Time,
    /// The time at which the call was answered, if it was.
    pub answered: Option<Time>,
    /// The session parameters negotiated when the call was answered.
    #[doc(hidden)]
    pub session: Session,
    /// The way in which the call ended.
    pub end: CallEnd,
}

impl FinishedCall {
    /// Returns whether the call ended normally, with every page confirmed.
    pub fn is_complete(&self) -> bool {
        self.end == CallEnd::Complete
    }
}

/// A document that a server hands over to a helper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Takeover {
    /// The document's job.
    pub job: JobId,
    /// The index of the job's traffic source.
    pub source: u32,
    /// The requesting server.
    pub asker: ServerId,
    /// The server that takes over.
    pub helper: ServerId,
    /// The part that the requester lacked, or `None` if the only reason is that the call costs less
    /// from the helper.
    pub cause: Option<Part>,
    /// The medium over which the document is transferred.
    pub way: Medium,
}

/// The final state of a job that has ended, or is still in flight at the end of the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "these facts about a job are independent")]
pub struct Settlement {
    /// The job.
    pub job: JobId,
    /// The job's direction.
    pub direction: Direction,
    /// The job's client.
    pub client: ClientId,
    /// The server that serves the job's client.
    pub home: ServerId,
    /// The server that first confirmed the job to its client, and the time.
    pub acceptance: Option<(ServerId, Time)>,
    /// The server of the last call with a remote fax machine.
    pub handled_by: Option<ServerId>,
    /// The document's page count.
    pub pages: u32,
    /// The time at which the job was offered.
    pub arrived: Time,
    /// The outcome, or `None` for a job in flight.
    pub outcome: Option<Outcome>,
    /// The number of call attempts.
    pub dials: u32,
    /// Whether the client knows the result.
    pub has_result: bool,
    /// The index of the job's traffic source.
    pub source: u32,
    /// Whether the job was rejected, or failed because no line was idle and the queue was
    /// full.
    pub blocked: bool,
    /// The time at which the document was encoded and ready to send, if it got that far.
    pub coded: Option<Time>,
    /// The time since which a server has stored the complete document, if any has.
    pub stored: Option<Time>,
    /// Whether the client or caller found its server down while another server was up.
    pub stranded: bool,
    /// Whether this is a fax for a client that counts as lost only because its server stays down. The disk still
    /// has it, so it has arrived.
    pub(crate) is_only_unreadable: bool,
    /// The outage in whose account the job is.
    pub(crate) account: Option<AccountEntry>,
}
