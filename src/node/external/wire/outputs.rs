//! The outputs of a node's program.

use std::num::NonZeroU32;

use serde::Deserialize;
use serde_json::Value as Json;

use super::values::{DIAL_TIMER, EXPIRY_TIMER, Fax, NamedValue, Part, Purpose};
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::protocol::{
    self, CallResult, DiagnosisReason, Medium, Message, Node, Output, RequestTopic, Timer,
};

/// A timer that fires at once and is set again would stop the clock.
const MIN_DELAY: Span = Span::from_millis(1);
/// The longest run.
const MAX_DELAY: Span = Span::from_secs(36_525 * 86_400);
const MAX_NAME_LENGTH: usize = 60;

/// The number of a job, from 1.
#[derive(Clone, Copy, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct Job(NonZeroU32);

impl Job {
    pub(super) const fn id(self) -> JobId {
        JobId(self.0.get())
    }
}

/// Something that a server does.
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Output"))]
#[serde(tag = "type", rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum NodeOutput {
    /// Sends a message to a peer. The name has letters, digits, "-" and "_".
    Send {
        to: u32,
        name: String,
        job: Option<Job>,
        #[serde(default)]
        body: Json,
        #[serde(default)]
        via: Network,
    },
    /// Starts or restarts the timer that name, job and body identify. Without a spooler, the timers
    /// "fax:dial" and "fax:expiry" need no delay: they then fire at the job's send or expiry time.
    SetTimer {
        name: String,
        job: Option<Job>,
        #[serde(default)]
        body: Json,
        delay: Option<Delay>,
    },
    CancelTimer {
        name: String,
        job: Option<Job>,
        #[serde(default)]
        body: Json,
    },
    /// Checks parts of the server. "diagnosed" follows.
    Diagnose { parts: Vec<Part>, job: Option<Job> },
    /// Calls a peer over the PSTN to see whether it is up. "probe-ended" follows.
    Probe { peer: u32 },
    /// Records how a peer is believed to be reachable. Null declares it dead.
    RecordReachability { peer: u32, via: Option<Network> },
    /// Records that the fax may have been delivered, which excuses sending it again.
    RecordInDoubt { job: Job },
    /// Records that this server has taken the fax over from a dead or drained one.
    RecordTakeover { job: Job },
    /// Records that no peer could take the fax.
    RecordNoPeer { job: Job },

    /// Spooler only: transfers a fax to a peer, if it is waiting for a line. "transfer-ended" follows.
    HandOver { job: Job, to: u32 },
    /// Spooler only: deletes a fax that has been handed over.
    FinishHandover { job: Job },
    /// Spooler only: sends a fax here after all, because its handover has failed.
    CancelHandover { job: Job },

    /// Without a spooler: tells the client that its fax is accepted.
    Accept { job: Job },
    /// Without a spooler: tells the client to submit its fax again later.
    Reject { job: Job },
    /// Without a spooler: renders the fax. "rendered" or "rendering-failed" follows.
    Render { job: Job },
    /// Without a spooler: sends the rendered fax. "call-ended" follows.
    Dial { job: Job, number: u32 },
    /// Without a spooler: answers the incoming call. "page-received" and "call-ended" follow.
    Answer { job: Job },
    /// Without a spooler: ends the fax's call.
    HangUp { job: Job },
    /// Without a spooler: writes the received page to the disk.
    StorePage { job: Job, confirm: bool },
    /// Without a spooler: adds the received page to the fax's transfer. Unless the page is confirmed
    /// now, "page-relayed" follows.
    RelayPage { job: Job, confirm: bool },
    /// Without a spooler: confirms the received page to the caller.
    ConfirmPage { job: Job },
    /// Without a spooler: tells the client the result. "notification-acknowledged" follows.
    ReportResult { job: Job, client: u32, result: FaxResult },
    /// Without a spooler: tells the client of a received fax. "notification-acknowledged" follows.
    NotifyReceived { job: Job, client: u32 },
    /// Without a spooler: sends the client a rendered fax. "image-delivered" follows.
    DeliverImage { job: Job, client: u32 },
    /// Without a spooler: deletes the fax from the disk.
    Delete { job: Job },
    /// Without a spooler: records that an inbound fax has expired unread.
    RecordExpired { job: Job },
    /// Without a spooler: sends a fax to a peer. "transfer-ended" follows.
    Transfer {
        job: Job,
        to: u32,
        fax: Fax,
        rendered: bool,
        /// A number of the node's choice, which comes back in the inputs about this transfer.
        #[serde(default)]
        transfer: u32,
        #[serde(default)]
        purpose: Purpose,
        /// The part for lack of which the fax is handed over, for the statistics.
        lacking: Option<Part>,
        #[serde(default)]
        via: Network,
    },
    /// Interrupts a transfer or a handover.
    AbortTransfer { job: Job, to: u32 },
    /// Without a spooler: like "diagnose", but keeps a line or disk space for a peer's fax.
    Reserve {
        job: Job,
        peer: u32,
        parts: Vec<Part>,
        #[serde(default)]
        bytes: u64,
    },
    /// Without a spooler: releases what is still reserved for a peer's fax.
    CancelReservation { job: Job, peer: u32 },
}

#[derive(Clone, Copy, Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(super) enum Network {
    #[default]
    Lan,
    /// A call, or the LAN if either server has no idle line.
    Pstn,
}

impl From<Network> for Medium {
    fn from(network: Network) -> Self {
        match network {
            Network::Lan => Self::Lan,
            Network::Pstn => Self::Pstn,
        }
    }
}

/// At least 1 ms: a number of seconds, or a duration as in scenarios, such as "2 min".
#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(untagged, expecting = "`delay` is not a number of seconds or a duration such as \"2 min\"")]
pub(super) enum Delay {
    Seconds(f64),
    Duration(String),
}

impl Delay {
    fn to_span(&self) -> Result<Span, InvalidOutput> {
        let span = match self {
            Self::Seconds(seconds) => Some(Span::from_nanos((seconds * 1e9).round() as u64)),
            Self::Duration(text) => text.parse().ok(),
        };
        span.filter(|span| (MIN_DELAY..=MAX_DELAY).contains(span)).ok_or(InvalidOutput::Delay)
    }
}

#[derive(Clone, Copy, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub(super) enum FaxResult {
    Sent,
    Busy,
    NoAnswer,
    Dropped,
    Expired,
    QueueFull,
    DiskFailed,
    /// The fax may have been delivered, and is not sent again.
    Unknown,
}

impl From<FaxResult> for CallResult {
    fn from(result: FaxResult) -> Self {
        match result {
            FaxResult::Sent => Self::Sent,
            FaxResult::Busy => Self::Busy,
            FaxResult::NoAnswer => Self::NoAnswer,
            FaxResult::Dropped => Self::Broken,
            FaxResult::Expired => Self::TimedOut,
            FaxResult::QueueFull => Self::NoLine,
            FaxResult::DiskFailed => Self::DiskFailed,
            FaxResult::Unknown => Self::Unknown,
        }
    }
}

/// An output for the driver, or a command for the spooler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::node::external) enum Action {
    Output(Output),
    HandOver(JobId, ServerId),
    FinishHandover(JobId),
    CancelHandover(JobId),
}

#[derive(Debug, thiserror::Error)]
pub(in crate::node::external) enum InvalidOutput {
    #[error(transparent)]
    Shape(#[from] serde_json::Error),
    #[error("`{0}` is not a valid name; use up to {MAX_NAME_LENGTH} letters, digits, `-` and `_`")]
    Name(String),
    #[error(
        "`delay` must be from 1 ms to 100 years, in seconds or as a duration such as \"2 min\""
    )]
    Delay,
    #[error("the timer `{0}` needs a `job`, and has no `body`")]
    FaxTimer(String),
    #[error("this is a command for the spooler, but the node has not declared `spooler`")]
    NeedsSpooler,
    #[error("the spooler does this; to do it yourself, leave `spooler` out of the declaration")]
    SpoolerDoesThis,
}

impl NodeOutput {
    /// Returns the peer that the output names.
    pub(super) const fn server(&self) -> Option<ServerId> {
        match *self {
            Self::Send { to: id, .. }
            | Self::HandOver { to: id, .. }
            | Self::Transfer { to: id, .. }
            | Self::AbortTransfer { to: id, .. }
            | Self::Probe { peer: id }
            | Self::RecordReachability { peer: id, .. }
            | Self::Reserve { peer: id, .. }
            | Self::CancelReservation { peer: id, .. } => Some(ServerId(id)),
            _ => None,
        }
    }

    /// Appends what the output stands for to `actions`.
    pub(super) fn convert(
        self,
        has_spooler: bool,
        actions: &mut Vec<Action>,
    ) -> Result<(), InvalidOutput> {
        let output = match self {
            Self::Send { to, name, job, body, via } => {
                let message = Message::custom(job.map(Job::id), &named_value(name, body)?);
                Output::Send { to: Node::Server(ServerId(to)), message, way: via.into() }
            }
            Self::SetTimer { name, job, body, delay } => {
                match (timer(name, job, body, has_spooler)?, delay) {
                    (timer, Some(delay)) => Output::Arm { timer, span: delay.to_span()? },
                    (timer, None) if !timer.is_custom() => Output::Await(timer),
                    (_, None) => return Err(InvalidOutput::Delay),
                }
            }
            Self::CancelTimer { name, job, body } => {
                Output::Disarm(timer(name, job, body, has_spooler)?)
            }
            Self::Diagnose { parts, job } => {
                let subject = match job {
                    // The spooler would take a diagnosis with the reason `Job` for its own.
                    Some(job) if has_spooler => DiagnosisReason::WayOf(job.id()),
                    Some(job) => DiagnosisReason::Job(job.id()),
                    None => DiagnosisReason::State,
                };
                Output::Diagnose { parts: Part::set(&parts), subject }
            }
            Self::Probe { peer } => {
                let message = Message::Heartbeat { open_from: 0 };
                Output::Send { to: Node::Server(ServerId(peer)), message, way: Medium::Pstn }
            }
            Self::AbortTransfer { job, to } => Output::Abort { job: job.id(), to: ServerId(to) },
            Self::RecordReachability { peer, via } => {
                Output::Reach { peer: ServerId(peer), way: via.map(Medium::from) }
            }
            Self::RecordInDoubt { job } => Output::InDoubt(job.id()),
            Self::RecordTakeover { job } => Output::TakenOver(job.id()),
            Self::RecordNoPeer { job } => Output::Unhelped(job.id()),
            _ if has_spooler => {
                actions.push(self.to_spooler_command().ok_or(InvalidOutput::SpoolerDoesThis)?);
                return Ok(());
            }
            _ => {
                if let Self::Transfer { job, lacking: Some(part), .. } = self {
                    actions.push(Action::Output(Output::Gives {
                        job: job.id(),
                        trouble: Some(part.into()),
                    }));
                }
                self.to_fax_output().ok_or(InvalidOutput::NeedsSpooler)?
            }
        };
        actions.push(Action::Output(output));
        Ok(())
    }

    const fn to_spooler_command(&self) -> Option<Action> {
        match *self {
            Self::HandOver { job, to } => Some(Action::HandOver(job.id(), ServerId(to))),
            Self::FinishHandover { job } => Some(Action::FinishHandover(job.id())),
            Self::CancelHandover { job } => Some(Action::CancelHandover(job.id())),
            _ => None,
        }
    }

    /// Converts an output that does what the spooler would otherwise do.
    fn to_fax_output(&self) -> Option<Output> {
        Some(match *self {
            Self::Accept { job } => Output::Accept(job.id()),
            Self::Reject { job } => Output::Refuse(job.id()),
            Self::Render { job } => Output::Code(job.id()),
            Self::Dial { job, number } => Output::Dial { job: job.id(), to: FacsimileId(number) },
            Self::Answer { job } => Output::Answer(job.id()),
            Self::HangUp { job } => Output::HangUp(job.id()),
            Self::StorePage { job, confirm } => Output::Store { job: job.id(), confirm },
            Self::RelayPage { job, confirm } => Output::Relay { job: job.id(), confirm },
            Self::ConfirmPage { job } => Output::Confirm(job.id()),
            Self::ReportResult { job, client, result } => {
                Output::notify_result(ClientId(client), job.id(), result.into())
            }
            Self::NotifyReceived { job, client } => {
                Output::notify_received(ClientId(client), job.id())
            }
            Self::DeliverImage { job, client } => Output::deliver_image(ClientId(client), job.id()),
            Self::Delete { job } => Output::Discard(job.id()),
            Self::RecordExpired { job } => Output::Expired(job.id()),
            Self::Transfer { job, to, fax, rendered, transfer, purpose, via, .. } => {
                let message = fax.to_message(job.id(), rendered, transfer, purpose);
                Output::Send { to: Node::Server(ServerId(to)), message, way: via.into() }
            }
            Self::Reserve { job, peer, ref parts, bytes } => {
                let parts = Part::set(parts);
                let line = protocol::Part::Line;
                let about = RequestTopic::Trouble(if parts.has(line) {
                    line
                } else {
                    protocol::Part::Disk
                });
                let subject =
                    DiagnosisReason::Peer { asker: ServerId(peer), about, job: job.id(), round: 0 };
                Output::Reserve { parts, subject, room: Bytes::new(bytes) }
            }
            Self::CancelReservation { job, peer } => {
                Output::Free { asker: ServerId(peer), job: job.id() }
            }
            _ => return None,
        })
    }
}

/// Returns whether `name` can name a message, a timer or a setting.
pub(super) fn is_valid_name(name: &str) -> bool {
    (1..=MAX_NAME_LENGTH).contains(&name.len())
        && name.chars().all(|char| char.is_ascii_alphanumeric() || "-_".contains(char))
}

fn named_value(name: String, body: Json) -> Result<NamedValue, InvalidOutput> {
    if is_valid_name(&name) {
        Ok(NamedValue::new(name, body))
    } else {
        Err(InvalidOutput::Name(name))
    }
}

fn timer(
    name: String,
    job: Option<Job>,
    body: Json,
    has_spooler: bool,
) -> Result<Timer, InvalidOutput> {
    let job = job.map(Job::id);
    let fax_timer = match &*name {
        DIAL_TIMER => Timer::Redial,
        EXPIRY_TIMER => Timer::Expiry,
        _ => return Ok(Timer::custom(job, &named_value(name, body)?)),
    };
    if has_spooler {
        return Err(InvalidOutput::SpoolerDoesThis);
    }
    match job {
        Some(job) if body.is_null() => Ok(fax_timer(job)),
        _ => Err(InvalidOutput::FaxTimer(name)),
    }
}
