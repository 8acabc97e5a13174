//! The actions of the untimed model, which lead from one state (a world) to the next, and their
//! one-line text form. A replay finds an action by this text, so it must not change.

use std::fmt;

use super::{Diagnosis, TransferKey};
use crate::base::ids::{ClientId, JobId, ServerId};
use crate::protocol::{
    CallEnd, DiagnosisReason, HandoverPurpose, Message, Node, Part, Parts, Timer,
};

/// A message in flight, with its sender and receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Envelope {
    /// The sender.
    pub from: Node,
    /// The receiver.
    pub to: Node,
    /// The payload.
    pub parcel: Payload,
}

/// The content of an [`Envelope`]. Documents sent between servers are modelled as transfers
/// instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Payload {
    /// A protocol message. A message to a client may carry the image itself.
    Message(Message),
    /// Session-level acknowledgement that the client has received a notification: the patent's
    /// message **e** (a fax has arrived) or **m** (the result of sending a fax).
    Told(JobId),
    /// Session-level acknowledgement that the client has received the image.
    Shown(JobId),
}

/// A transition of the world.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Action {
    /// A client starts uploading its document to the given server.
    Submit(JobId, ServerId),
    /// A client's upload completes.
    Arrive(JobId),
    /// A remote fax machine calls to send a document.
    Call(JobId),
    /// The next page of an incoming call arrives.
    Page(JobId),
    /// An incoming call ends normally.
    End(JobId),
    /// An incoming call drops, or the caller hangs up after waiting too long.
    Hang(JobId),
    /// The remote fax machine stops redialling.
    GiveUp(JobId),
    /// A client requests the image of a received fax from the given server.
    Read(JobId, ServerId),
    /// A message is delivered.
    Deliver(Envelope),
    /// A message is lost.
    Lose(Envelope),
    /// A message is duplicated.
    Double(Envelope),
    /// A transfer of a document between two servers starts arriving at its receiver.
    Begin(TransferKey),
    /// A page of an incoming call arrives at the transfer's receiver. The server that answered the
    /// call relays it there.
    Pass(TransferKey),
    /// A transfer completes.
    Carry(TransferKey),
    /// A transfer is aborted.
    Break(TransferKey),
    /// The sender of a transfer learns that the receiver has crashed.
    LearnBroken(TransferKey),
    /// A diagnosis completes: the server finishes checking which of its parts are usable.
    Diagnose(ServerId, Diagnosis),
    /// Like [`Action::Diagnose`] for a peer that has asked for help, except that the server keeps
    /// its idle lines for its own clients instead of offering them.
    KeepLines(ServerId, Diagnosis),
    /// Image processing finishes encoding or decoding a document.
    Code(ServerId, JobId),
    /// A server dials for a fax that was queued behind the server's earlier call to the same
    /// number.
    Dial(ServerId, JobId),
    /// The recipient of an outgoing call confirms the last page.
    Confirm(ServerId, JobId),
    /// An outgoing call ends.
    CallEnds(ServerId, JobId, CallEnd),
    /// A probe call ends. The first server made it to test whether the second server is up.
    Probe(ServerId, ServerId),
    /// A timer fires.
    Elapse(ServerId, Timer),
    /// A server crashes.
    Stop(ServerId),
    /// A server crashes at the given point in the next action, or after that action if the point is
    /// not reached.
    StopWithin(ServerId, CrashPoint),
    /// A crashed server restarts.
    Restart(ServerId),
    /// A server fails permanently.
    Die(ServerId),
    /// A part (a component of the server) fails.
    Fail(ServerId, Part),
    /// A part is repaired.
    Repair(ServerId, Part),
    /// A server's LAN interface detects that congestion has started (`true`) or ended (`false`).
    Congest(ServerId, bool),
    /// A server starts draining (`true`) or returns to service (`false`).
    Drain(ServerId, bool),
    /// A server freezes.
    Pause(ServerId),
    /// A frozen server continues.
    Resume(ServerId),
    /// Time passes until the next deadline.
    Wait,
    /// Opens a log whose world has a clock.
    StartClock,
    /// Opens a log that gives the random choices of the first start. Without it, each choice takes its
    /// first option.
    FirstStart,
}

/// The point during the next action at which a server crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CrashPoint {
    /// After a document has been stored but before the server's journal (its write-ahead log)
    /// records it. On restart, documents that are not in the journal are deleted, so the effect is
    /// as if the document had never arrived.
    Input,
    /// Before the server executes its output with this number, counted from 1 over the whole
    /// action. Earlier outputs have been executed.
    Output(u32),
}

impl fmt::Display for CrashPoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Input => f.write_str("input"),
            Self::Output(number) => write!(f, "output {number}"),
        }
    }
}

/// The category of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ActionKind {
    /// Normal progress, which is guaranteed to happen eventually.
    Progress,
    /// A timer fires.
    Timer,
    /// A transient failure, such as a lost message or a busy recipient.
    Nuisance,
    /// A part or a server fails, a server pauses or starts draining, or congestion starts.
    Fault,
    /// A recovery: a part is repaired, a server restarts, resumes or returns to service, or
    /// congestion ends.
    Cure,
}

impl Action {
    /// Returns the category of the action.
    pub const fn kind(&self) -> ActionKind {
        match self {
            Self::Submit(..)
            | Self::Arrive(_)
            | Self::Call(_)
            | Self::Page(_)
            | Self::End(_)
            | Self::Read(..)
            | Self::Deliver(_)
            | Self::Begin(_)
            | Self::Pass(_)
            | Self::Carry(_)
            | Self::LearnBroken(_)
            | Self::Diagnose(..)
            | Self::KeepLines(..)
            | Self::Code(..)
            | Self::Dial(..)
            | Self::Confirm(..)
            | Self::CallEnds(_, _, CallEnd::Complete)
            | Self::Probe(..) => ActionKind::Progress,
            Self::Elapse(..) | Self::Wait | Self::StartClock | Self::FirstStart => {
                ActionKind::Timer
            }
            Self::Hang(_)
            | Self::GiveUp(_)
            | Self::Lose(_)
            | Self::Double(_)
            | Self::Break(_)
            | Self::CallEnds(..) => ActionKind::Nuisance,
            Self::Stop(_)
            | Self::StopWithin(..)
            | Self::Die(_)
            | Self::Fail(..)
            | Self::Pause(_)
            | Self::Congest(_, true)
            | Self::Drain(_, true) => ActionKind::Fault,
            Self::Restart(_)
            | Self::Repair(..)
            | Self::Resume(_)
            | Self::Congest(_, false)
            | Self::Drain(_, false) => ActionKind::Cure,
        }
    }
}

/// Displays a node as a letter and an index: `s0` for a server, `t0` for a client and `f0`
/// for a remote fax machine.
struct NodeLabel(Node);

impl From<ServerId> for NodeLabel {
    fn from(id: ServerId) -> Self {
        Self(Node::Server(id))
    }
}

impl From<ClientId> for NodeLabel {
    fn from(id: ClientId) -> Self {
        Self(Node::Client(id))
    }
}

impl fmt::Display for NodeLabel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Node::Server(id) => write!(f, "s{}", id.0),
            Node::Client(id) => write!(f, "t{}", id.0),
            Node::Facsimile(id) => write!(f, "f{}", id.0),
        }
    }
}

fn label(id: ServerId) -> NodeLabel {
    id.into()
}

const fn part_name(part: Part) -> &'static str {
    match part {
        Part::Disk => "Disk",
        Part::Line => "Line",
        Part::Modem => "Modem",
        Part::Imaging => "Imaging",
    }
}

/// Formats a set of parts, as in `{Line, Modem}`.
fn part_names(parts: Parts) -> String {
    let names: Vec<_> =
        Part::ALL.into_iter().filter(|&part| parts.has(part)).map(part_name).collect();
    format!("{{{}}}", names.join(", "))
}

const fn purpose_name(purpose: HandoverPurpose) -> &'static str {
    match purpose {
        HandoverPurpose::Help => "Help",
        HandoverPurpose::Mirror => "Mirror",
        HandoverPurpose::Adopt => "Adopt",
    }
}

const fn call_end_name(end: CallEnd) -> &'static str {
    match end {
        CallEnd::Complete => "Complete",
        CallEnd::NotDialled => "NotDialled",
        CallEnd::ModemFailed => "UnitFailed",
        CallEnd::Busy => "Busy",
        CallEnd::NoAnswer => "NoAnswer",
        CallEnd::Broken => "Broken",
        CallEnd::Unconfirmed => "Unconfirmed",
    }
}

/// Keeps a custom value from being read as a comment, or as the suffix of a log line.
fn escape_for_log(label: &str) -> String {
    label.trim().replace('#', "\\u0023").replace(" (", " \\u0028")
}

impl fmt::Display for Envelope {
    /// Formats the sender, the receiver, the message's one-letter type code and name, the job, and
    /// the round of requests for help to which the message belongs.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} > {} ", NodeLabel(self.from), NodeLabel(self.to))?;
        match self.parcel {
            Payload::Message(message) => {
                match message.custom_label() {
                    Some(label) => write!(f, "{} ({})", message.letter(), escape_for_log(label))?,
                    None => write!(f, "{} ({message})", message.letter())?,
                }
                if let Some(job) = message.job() {
                    write!(f, " of job {}", job.0)?;
                }
                match message {
                    Message::Assigned { round, purpose, .. } => {
                        write!(f, " round {round} to {}", purpose_name(purpose))
                    }
                    Message::Claim { round, of: previous_owner, .. } => {
                        write!(f, " round {round}, once {}'s", label(previous_owner))
                    }
                    // A term identifies a takeover by its server and number. Several servers may
                    // have takeovers in flight, so show both.
                    Message::Adopted { term, .. } => {
                        write!(f, " by {}, takeover {}", label(term.server), term.number)
                    }
                    Message::Notice { round, .. }
                    | Message::Answer { round, .. }
                    | Message::LineUse { round, .. }
                    | Message::LineUseAnswer { round, .. }
                    | Message::ReceptionComplete { round, .. }
                    | Message::TransferComplete { round, .. }
                    | Message::Result { round, .. }
                    | Message::Acknowledged { round, .. }
                    | Message::StatusRequest { round, .. }
                    | Message::Wanted { round, .. }
                    | Message::Void { round, .. } => write!(f, " round {round}"),
                    Message::Own { value: value @ 1.., .. } if !message.is_custom() => {
                        write!(f, " value {value}")
                    }
                    _ => Ok(()),
                }
            }
            Payload::Told(job) => write!(f, "told of job {}", job.0),
            Payload::Shown(job) => write!(f, "shown job {}", job.0),
        }
    }
}

impl fmt::Display for TransferKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, to, job, round, purpose } = *self;
        write!(f, "{} > {} ", label(from), label(to))?;
        write!(f, "job {} round {round} to {}", job.0, purpose_name(purpose))
    }
}

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = if self.reserve.is_some() { "reserve" } else { "look at" };
        write!(f, "{verb} {} for ", part_names(self.parts))?;
        match self.subject {
            DiagnosisReason::Job(job) => write!(f, "job {}", job.0),
            DiagnosisReason::WayOf(job) => write!(f, "the way of job {}", job.0),
            DiagnosisReason::Peer { asker: requester, job, round, .. } => {
                write!(f, "{}'s job {} round {round}", label(requester), job.0)
            }
            DiagnosisReason::Work => f.write_str("work"),
            DiagnosisReason::State => f.write_str("the peers"),
        }
    }
}

/// Displays a timer as it appears in replay logs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimerName(pub Timer);

impl fmt::Display for TimerName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(label) = self.0.custom_label() {
            write!(f, "timer {}", escape_for_log(label))?;
            return self.0.job().map_or(Ok(()), |job| write!(f, " of job {}", job.0));
        }
        match self.0 {
            Timer::Answers(job) => write!(f, "answers of job {}", job.0),
            Timer::LineUse(job) => write!(f, "line use of job {}", job.0),
            Timer::Redial(job) => write!(f, "redial of job {}", job.0),
            Timer::Retry(job) => write!(f, "retry of job {}", job.0),
            Timer::Expiry(job) => write!(f, "expiry of job {}", job.0),
            Timer::Lease { asker: requester, job } => {
                write!(f, "lease of {}'s job {}", label(requester), job.0)
            }
            Timer::Heartbeat => write!(f, "heartbeat"),
            Timer::State => write!(f, "state"),
            Timer::Silence(peer) => write!(f, "silence of {}", label(peer)),
        }
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Wait => f.write_str("wait"),
            Self::FirstStart => f.write_str("start"),
            Self::StartClock => f.write_str("start-clock"),
            Self::Submit(job, to) => write!(f, "submit job {} to {}", job.0, label(to)),
            Self::Arrive(job) => write!(f, "arrive job {}", job.0),
            Self::Call(job) => write!(f, "call job {}", job.0),
            Self::Page(job) => write!(f, "page job {}", job.0),
            Self::End(job) => write!(f, "end job {}", job.0),
            Self::Hang(job) => write!(f, "hang job {}", job.0),
            Self::GiveUp(job) => write!(f, "give-up job {}", job.0),
            Self::Read(job, from) => write!(f, "read job {} from {}", job.0, label(from)),
            Self::Deliver(envelope) => write!(f, "deliver {envelope}"),
            Self::Lose(envelope) => write!(f, "lose {envelope}"),
            Self::Double(envelope) => write!(f, "double {envelope}"),
            Self::Begin(key) => write!(f, "begin {key}"),
            Self::Pass(key) => write!(f, "pass {key}"),
            Self::Carry(key) => write!(f, "carry {key}"),
            Self::Break(key) => write!(f, "break {key}"),
            Self::LearnBroken(key) => write!(f, "learn-broken {key}"),
            Self::Diagnose(id, diagnosis) => write!(f, "diagnose {} {diagnosis}", label(id)),
            Self::KeepLines(id, diagnosis) => {
                write!(f, "keep-lines {} {diagnosis}", label(id))
            }
            Self::Dial(id, job) => write!(f, "dial {} job {}", label(id), job.0),
            Self::Code(id, job) => write!(f, "code {} job {}", label(id), job.0),
            Self::Confirm(id, job) => write!(f, "confirm {} job {}", label(id), job.0),
            Self::CallEnds(id, job, end) => {
                write!(f, "call-ends {} job {} {}", label(id), job.0, call_end_name(end))
            }
            Self::Probe(id, peer) => write!(f, "probe {} of {}", label(id), label(peer)),
            Self::Elapse(id, timer) => write!(f, "elapse {} {}", label(id), TimerName(timer)),
            Self::Stop(id) => write!(f, "stop {}", label(id)),
            Self::StopWithin(id, point) => write!(f, "stop {} before {point}", label(id)),
            Self::Restart(id) => write!(f, "restart {}", label(id)),
            Self::Die(id) => write!(f, "die {}", label(id)),
            Self::Pause(id) => write!(f, "pause {}", label(id)),
            Self::Resume(id) => write!(f, "resume {}", label(id)),
            Self::Fail(id, part) => write!(f, "fail {} {}", label(id), part_name(part)),
            Self::Repair(id, part) => write!(f, "repair {} {}", label(id), part_name(part)),
            Self::Congest(id, true) => write!(f, "congest {}", label(id)),
            Self::Congest(id, false) => write!(f, "clear {}", label(id)),
            Self::Drain(id, true) => write!(f, "drain {}", label(id)),
            Self::Drain(id, false) => write!(f, "use {}", label(id)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVER: ServerId = ServerId(0);
    const JOB: JobId = JobId(1);

    #[test]
    fn parts_keep_their_text() {
        assert_eq!(Action::Fail(SERVER, Part::Disk).to_string(), "fail s0 Disk");
        assert_eq!(Action::Fail(SERVER, Part::Modem).to_string(), "fail s0 Modem");
        assert_eq!(Action::Repair(SERVER, Part::Imaging).to_string(), "repair s0 Imaging");
        assert_eq!(part_names(Parts::NONE), "{}");
        assert_eq!(part_names(Parts::of(&Part::ALL)), "{Disk, Line, Modem, Imaging}");
    }

    #[test]
    fn purposes_keep_their_text() {
        for (purpose, text) in [
            (HandoverPurpose::Help, "begin s0 > s1 job 1 round 2 to Help"),
            (HandoverPurpose::Mirror, "begin s0 > s1 job 1 round 2 to Mirror"),
            (HandoverPurpose::Adopt, "begin s0 > s1 job 1 round 2 to Adopt"),
        ] {
            let key = TransferKey { from: SERVER, to: ServerId(1), job: JOB, round: 2, purpose };
            assert_eq!(Action::Begin(key).to_string(), text);
        }
    }

    #[test]
    fn call_ends_keep_their_text() {
        for (end, text) in [
            (CallEnd::Complete, "call-ends s0 job 1 Complete"),
            (CallEnd::NotDialled, "call-ends s0 job 1 NotDialled"),
            (CallEnd::ModemFailed, "call-ends s0 job 1 UnitFailed"),
            (CallEnd::Busy, "call-ends s0 job 1 Busy"),
            (CallEnd::NoAnswer, "call-ends s0 job 1 NoAnswer"),
            (CallEnd::Broken, "call-ends s0 job 1 Broken"),
            (CallEnd::Unconfirmed, "call-ends s0 job 1 Unconfirmed"),
        ] {
            assert_eq!(Action::CallEnds(SERVER, JOB, end).to_string(), text);
        }
    }
}
