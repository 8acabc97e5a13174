//! The inputs of a node's program.

use serde::Serialize;
use serde_json::Value as Json;

use super::values::{DIAL_TIMER, EXPIRY_TIMER, Fax, NamedValue, Part, Purpose};
use crate::base::ids::JobId;
use crate::protocol::{
    CallEnd, DiagnosisReason, DiagnosisResult, HandoverSide, Input, Message, Node, Request, Timer,
};

/// The values of `type` in a [`NodeInput`].
pub(super) const INPUT_TYPES: [&str; 24] = [
    "start",
    "message",
    "timer",
    "fax-blocked",
    "fax-submitted",
    "accept-interrupted",
    "transfer-started",
    "fax-transferred",
    "transfer-ended",
    "rendered",
    "rendering-failed",
    "incoming-call",
    "page-received",
    "page-relayed",
    "call-ended",
    "notification-acknowledged",
    "image-requested",
    "image-delivered",
    "diagnosed",
    "probe-ended",
    "available",
    "disk-failed",
    "congestion",
    "drain",
];

/// An event at a server.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Input"))]
#[serde(tag = "type", rename_all = "kebab-case")]
pub(in crate::node::external) enum NodeInput {
    /// The server has started or restarted. Its state and disk are intact, but all timers, calls,
    /// transfers, diagnoses and reservations are gone.
    Start,
    /// A message from a peer has arrived.
    Message { from: u32, name: String, job: Option<u32>, body: Json },
    /// A timer has fired.
    Timer { name: String, job: Option<u32>, body: Json },
    /// A fax in the spooler has found no idle line or working modem, and waits for one.
    FaxBlocked { job: u32 },
    /// A client's fax is on the disk. The client resubmits it unless it is accepted.
    FaxSubmitted { job: u32, fax: Fax },
    /// The server crashed in the step that accepted the fax, so the client may resubmit it
    /// elsewhere. Comes before "start".
    AcceptInterrupted { job: u32 },
    /// A peer has begun to transfer a fax to this server.
    TransferStarted { job: u32, from: u32, transfer: u32 },
    /// A peer's fax is on the disk.
    FaxTransferred {
        job: u32,
        from: u32,
        transfer: u32,
        fax: Fax,
        rendered: bool,
        purpose: Purpose,
    },
    /// A transfer has ended. Its sender always gets this input, and its receiver only if it was
    /// interrupted.
    TransferEnded { job: u32, peer: u32, transfer: u32, role: Role, complete: bool },
    /// The fax has been rendered for a call, or for its client.
    Rendered { job: u32 },
    /// The renderer has failed. "available" reports its repair.
    RenderingFailed { job: u32 },
    /// A remote fax machine is calling with a fax for the client.
    IncomingCall { job: u32, client: u32 },
    /// A page has arrived. The caller waits until it is confirmed.
    PageReceived { job: u32, last: bool },
    /// The peer has stored the relayed page.
    PageRelayed { job: u32 },
    /// An incoming or outgoing call has ended.
    CallEnded { job: u32, outcome: CallOutcome },
    /// The client has acknowledged "report-result" or "notify-received".
    NotificationAcknowledged { job: u32 },
    /// The client asks for a received fax.
    ImageRequested { job: u32 },
    /// The client has the received fax.
    ImageDelivered { job: u32 },
    /// The result of "diagnose" or "reserve".
    Diagnosed {
        job: Option<u32>,
        /// The peer for which the parts have been reserved, provided that all are usable.
        peer: Option<u32>,
        /// Those of the checked parts that have failed, are busy or are low on space.
        unusable: Vec<Part>,
        /// Whether the job's unconfirmed page fits on the disk.
        page_fits: bool,
        /// The size of the job's fax so far.
        fax_bytes: u64,
        free_bytes: u64,
        idle_lines: u32,
    },
    /// The result of "probe": "complete" if the peer is up, "dropped" if it is down or cannot
    /// take calls. Any other outcome says nothing about the peer.
    ProbeEnded { peer: u32, outcome: CallOutcome },
    /// A line has become idle, a part has been repaired, or space has been freed for a page.
    Available { part: Part },
    /// The disk has lost all faxes. The state is intact.
    DiskFailed,
    /// Congestion of the server's LAN has begun or ended.
    Congestion { active: bool },
    /// The administrator has begun or ended draining the server.
    Drain { active: bool },
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(in crate::node::external) enum Role {
    Sender,
    Receiver,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(in crate::node::external) enum CallOutcome {
    /// Every page was confirmed.
    Complete,
    /// No line, channel or modem was available, or the fax had expired.
    NotDialled,
    ModemFailed,
    Busy,
    NoAnswer,
    Dropped,
    /// The call dropped after the last page, so the fax may have been delivered.
    Unconfirmed,
}

impl From<CallEnd> for CallOutcome {
    fn from(end: CallEnd) -> Self {
        match end {
            CallEnd::Complete => Self::Complete,
            CallEnd::NotDialled => Self::NotDialled,
            CallEnd::ModemFailed => Self::ModemFailed,
            CallEnd::Busy => Self::Busy,
            CallEnd::NoAnswer => Self::NoAnswer,
            CallEnd::Broken => Self::Dropped,
            CallEnd::Unconfirmed => Self::Unconfirmed,
        }
    }
}

impl NodeInput {
    /// Converts an input. Returns `None` for the spooler's own timers and diagnoses, and for the
    /// messages of built-in protocols.
    pub(in crate::node::external) fn from_input(input: Input, has_spooler: bool) -> Option<Self> {
        Some(match input {
            Input::Received { from, message } => Self::from_message(from, message)?,
            Input::Elapsed(timer) => Self::from_timer(timer, has_spooler)?,
            Input::Diagnosed { subject: DiagnosisReason::Job(_), .. } if has_spooler => {
                return None;
            }
            Input::Diagnosed { subject, findings } => Self::from_diagnosis(subject, findings),
            Input::Ringing { job, client } => Self::IncomingCall { job: job.0, client: client.0 },
            Input::Page { job, last } => Self::PageReceived { job: job.0, last },
            Input::CallEnded { job, end } => Self::CallEnded { job: job.0, outcome: end.into() },
            Input::Coded(JobId(job)) => Self::Rendered { job },
            Input::CodingFailed(JobId(job)) => Self::RenderingFailed { job },
            Input::Shown(JobId(job)) => Self::ImageDelivered { job },
            Input::Told(JobId(job)) => Self::NotificationAcknowledged { job },
            Input::Relayed(JobId(job)) => Self::PageRelayed { job },
            Input::Unheard(JobId(job)) => Self::AcceptInterrupted { job },
            Input::Arriving { from, job, round } => {
                Self::TransferStarted { job: job.0, from: from.0, transfer: round }
            }
            Input::TransferEnded { peer, job, round, side, whole } => {
                let role = if side == HandoverSide::Giver { Role::Sender } else { Role::Receiver };
                Self::TransferEnded {
                    job: job.0,
                    peer: peer.0,
                    transfer: round,
                    role,
                    complete: whole,
                }
            }
            Input::PeerCalled { peer, end } => {
                Self::ProbeEnded { peer: peer.0, outcome: end.into() }
            }
            Input::Usable(part) => Self::Available { part: part.into() },
            Input::DiskFailed => Self::DiskFailed,
            Input::Congestion(active) => Self::Congestion { active },
            Input::Restarted => Self::Start,
            Input::Drain(active) => Self::Drain { active },
        })
    }

    fn from_message(from: Node, message: Message) -> Option<Self> {
        let (job, request, header, rendered) = match (message, from) {
            (Message::Image { job, request, header }, _) => (job.0, request, header, false),
            (Message::CodedData { job, to, header }, _) => (job.0, Request::Send(to), header, true),
            (Message::ImageRequest(job), _) => return Some(Self::ImageRequested { job: job.0 }),
            (_, Node::Server(from)) => {
                let (name, body) = message.as_custom::<NamedValue>()?.into_name_and_body();
                let job = message.job().map(|job| job.0);
                return Some(Self::Message { from: from.0, name, job, body });
            }
            _ => return None,
        };
        let fax = Fax::new(request, header);
        let Node::Server(from) = from else { return Some(Self::FaxSubmitted { job, fax }) };
        let transfer = header.round;
        let purpose = header.purpose.into();
        Some(Self::FaxTransferred { job, from: from.0, transfer, fax, rendered, purpose })
    }

    fn from_timer(timer: Timer, has_spooler: bool) -> Option<Self> {
        let (name, body) = match timer {
            Timer::Redial(_) if !has_spooler => (DIAL_TIMER.to_owned(), Json::Null),
            Timer::Expiry(_) if !has_spooler => (EXPIRY_TIMER.to_owned(), Json::Null),
            _ => timer.as_custom::<NamedValue>()?.into_name_and_body(),
        };
        Some(Self::Timer { name, job: timer.job().map(|job| job.0), body })
    }

    fn from_diagnosis(subject: DiagnosisReason, findings: DiagnosisResult) -> Self {
        Self::Diagnosed {
            job: subject.job().map(|job| job.0),
            peer: match subject {
                DiagnosisReason::Peer { asker, .. } => Some(asker.0),
                _ => None,
            },
            unusable: Part::list(findings.unusable),
            page_fits: findings.fits,
            fax_bytes: findings.size.get(),
            free_bytes: findings.free.memory.get(),
            idle_lines: findings.free.lines,
        }
    }
}
