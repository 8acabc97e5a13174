//! Phrases job and network events other than messages as sentences. A job is one fax, and a
//! facsimile is a remote fax machine. A `letter` is the one-letter code of a message type, as in
//! traces; sentences show it in parentheses.

use std::fmt;

use super::message::{Part, about_job, describe_offered_part};
use crate::base::units::Span;
use crate::base::words::join_with_and;
use crate::record::events::MessageFault;
use crate::report::format;

/// How a job ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JobEnd {
    /// The document reached its destination.
    Delivered,
    /// No server accepted the job.
    Rejected,
    /// The servers accepted the job but failed to deliver it.
    Failed,
    /// No copy of the document remains.
    Lost,
    /// The job was still in progress when the run ended.
    InFlight,
}

/// The reason why a call failed to transfer its document.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CallFailure {
    /// The facsimile was busy.
    Busy,
    /// The call was not answered.
    NoAnswer,
    /// The call was dropped.
    Broken,
    /// The modem failed.
    ModemFailed,
    /// The server could not dial.
    NotDialled,
}

/// The outcome of a call that a trunk cannot carry because it is full or down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub(crate) enum BlockedCallOutcome {
    /// The calling facsimile gets a busy signal.
    HearsBusy,
    /// The server's call is rejected.
    Rejected,
    /// The server waits for a channel.
    Waits,
}

impl fmt::Display for MessageFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Lost => "is lost",
            Self::Duplicated => "is duplicated",
            Self::Late => "is delayed",
        })
    }
}

/// Describes where a job spent its time and, if it was not delivered, the `reason`. `times` holds
/// `(cause, seconds)`, largest first.
fn describe_time_breakdown(job: u32, times: &[(&str, f64)], reason: Option<&str>) -> String {
    let format_cause =
        |&(cause, seconds): &(_, f64)| format!("{cause} ({})", format::precise_span(seconds));
    let times: Vec<_> = times.iter().take(MAX_CAUSES).map(format_cause).collect();
    let reason =
        reason.map_or_else(String::new, |reason| format!(" It was not delivered: {reason}."));
    format!("Time spent by job {job}, by cause: {}.{reason}", times.join(", "))
}

/// Maximum number of causes to name in a job's time breakdown.
const MAX_CAUSES: usize = 4;

/// An event concerning one job. Unless noted otherwise, the first field names the server at which
/// it occurs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum JobEvent<'a> {
    /// The server does not answer the incoming call.
    NotAnswered(&'a str),
    /// A trunk cannot carry the call: `(server, trunk, is_down, outcome)`. If the trunk is not
    /// down, it is full.
    TurnedAway(&'a str, &'a str, bool, BlockedCallOutcome),
    /// The job is accepted, and its submitter has been notified.
    Accepted(&'a str),
    /// No peer can help with the job.
    Unhelped(&'a str),
    /// Resources are reserved for a peer's job: `(server, resources, requester)`.
    SetAside(&'a str, Vec<Part>, &'a str),
    /// An unused reservation is released: `(server, requester)`.
    FreeAgain(&'a str, &'a str),
    /// A transfer between servers is aborted: `(from, to)`.
    TransferBroken(&'a str, &'a str),
    /// A message about the job is lost, duplicated or delayed.
    Disturbed {
        /// The sender.
        from: &'a str,
        /// The receiver.
        to: &'a str,
        /// The letter of the message type.
        letter: char,
        /// The label of a custom message.
        label: Option<&'static str>,
        /// Whether the message is lost, duplicated or delayed.
        fault: MessageFault,
    },
    /// A custom message arrives: `(from, to, label)`.
    CustomArrival(&'a str, &'a str, &'static str),
    /// The job moves instantly between servers: `(from, to)`.
    Moved(&'a str, &'a str),
    /// The client submits the job to another server than its first: `(first, chosen)`.
    ClientMoved(&'a str, &'a str),
    /// A page is confirmed in a call: `(server, page number)`.
    PageConfirmed(&'a str, u32),
    /// The server makes the sending facsimile wait: `(server, signals_rnr)`. It either signals RNR
    /// (receiver not ready) or stays silent.
    Held(&'a str, bool),
    /// The server stops making the facsimile wait.
    HeldNoMore(&'a str),
    /// A call failed to transfer the document.
    CallFailed(&'a str, CallFailure),
    /// The server cannot determine whether the facsimile received the document.
    InDoubt(&'a str),
    /// The job expired.
    Expired(&'a str),
    /// The server takes the job over permanently.
    TakenOver(&'a str),
    /// The acknowledgement of a message is lost: `(from, to)` of the original message.
    TakenUnheard(&'a str, &'a str),
    /// The calling facsimile stops redialling.
    GivenUpCalling,
    /// A timer for the job expires: `(server, timer description)`.
    TimerOver(&'a str, &'static str),
    /// The fax is delivered a second time.
    Duplicated,
    /// The result of the fax is reported a second time.
    DuplicateResult,
    /// The job reaches its final outcome: `(outcome, seconds since the job was offered)`.
    Settled(JobEnd, f64),
    /// The job's time breakdown: `(times, reason)`. `times` holds `(cause, seconds)`, largest
    /// first. `reason` says why the job was not delivered, and is `None` if it was.
    Reckoned(Vec<(&'static str, f64)>, Option<&'static str>),
}

impl JobEvent<'_> {
    /// Returns the full sentence for the job with number `job`.
    pub(super) fn sentence(&self, job: u32) -> String {
        match self {
            Self::NotAnswered(server) => {
                format!("{server} does not answer the call for job {job}.")
            }
            Self::TurnedAway(server, trunk, is_down, outcome) => {
                let reason = if *is_down { "is out of service" } else { "has no idle channel" };
                match outcome {
                    BlockedCallOutcome::HearsBusy => {
                        format!(
                            "The trunk {trunk} {reason}: the caller of job {job} gets a busy signal."
                        )
                    }
                    BlockedCallOutcome::Rejected => {
                        format!(
                            "The trunk {trunk} {reason}: the call for job {job} at {server} is rejected."
                        )
                    }
                    BlockedCallOutcome::Waits => {
                        format!("The trunk {trunk} {reason}: job {job} waits for one at {server}.")
                    }
                }
            }
            Self::Accepted(server) => format!("{server} accepts job {job}."),
            Self::Unhelped(server) => format!("No peer can help {server} with job {job} now."),
            Self::SetAside(server, parts, requester) => {
                let parts: Vec<_> = parts.iter().map(|&part| describe_offered_part(part)).collect();
                format!("{server} reserves {} for {requester}'s job {job}.", join_with_and(&parts))
            }
            Self::FreeAgain(server, requester) => {
                format!(
                    "The unused reservation at {server} for {requester}'s job {job} is released."
                )
            }
            Self::TransferBroken(from, to) => {
                format!("The transfer of job {job} from {from} to {to} is interrupted.")
            }
            Self::Disturbed { from, to, letter, label, fault } => {
                describe_message_fault([from, to], job, (*letter, *label), *fault)
            }
            Self::CustomArrival(from, to, label) => format!("{to} receives {label} from {from}."),
            Self::Moved(from, to) => format!("Job {job} moves from {from} to {to} instantly."),
            Self::ClientMoved(first, chosen) => {
                format!("The client of job {job} moves from {first} to {chosen}.")
            }
            Self::PageConfirmed(server, page) => {
                format!("Page {page} of job {job} is confirmed at {server}.")
            }
            Self::Held(server, signals_rnr) => {
                let rnr_note = if *signals_rnr { " (RNR)" } else { "" };
                format!("{server} keeps the caller of job {job} waiting{rnr_note}.")
            }
            Self::HeldNoMore(server) => {
                format!("{server} stops keeping the caller of job {job} waiting.")
            }
            Self::CallFailed(server, failure) => describe_call_failure(server, job, *failure),
            Self::InDoubt(server) => {
                format!("{server} can't tell whether job {job} was delivered.")
            }
            Self::Expired(server) => {
                format!("{server} deletes job {job}: it has expired.")
            }
            Self::TakenOver(server) => format!("{server} takes job {job} over permanently."),
            Self::TakenUnheard(from, to) => {
                format!("{from} misses {to}'s acknowledgement for job {job}.")
            }
            Self::GivenUpCalling => {
                format!("The caller of job {job} stops redialling.")
            }
            Self::TimerOver(server, timer) if job == 0 => {
                NetworkEvent::TimerOver(server, timer).to_string()
            }
            Self::TimerOver(server, timer) => {
                format!("The {timer} timer for job {job} fires at {server}.")
            }
            Self::Duplicated => format!("Job {job} is delivered again, as a duplicate."),
            Self::DuplicateResult => format!("The result of job {job} is reported again."),
            Self::Reckoned(times, reason) => describe_time_breakdown(job, times, *reason),
            Self::Settled(outcome, elapsed) => {
                let elapsed = format::precise_span(*elapsed);
                match outcome {
                    JobEnd::Delivered => {
                        format!("Job {job} is delivered after {elapsed}.")
                    }
                    JobEnd::Rejected => {
                        format!("Job {job} is rejected: no server has accepted it.")
                    }
                    JobEnd::Failed => format!("Job {job} fails after {elapsed}."),
                    JobEnd::Lost => format!("Job {job} is lost: no copy of it remains."),
                    JobEnd::InFlight => format!("Job {job} is still in flight when the run ends."),
                }
            }
        }
    }
}

fn describe_message_fault(
    [from, to]: [&str; 2],
    job: u32,
    (letter, label): (char, Option<&str>),
    fault: MessageFault,
) -> String {
    let label = label.map_or_else(String::new, |label| format!(" {label}"));
    format!("The message{label} from {from} to {to}{} ({letter}) {fault}.", about_job(job))
}

fn describe_call_failure(server: &str, job: u32, failure: CallFailure) -> String {
    match failure {
        CallFailure::Busy => format!("{server} gets a busy signal for job {job}."),
        CallFailure::NoAnswer => {
            format!("The call for job {job} at {server} is not answered.")
        }
        CallFailure::Broken => format!("The call for job {job} at {server} drops."),
        CallFailure::ModemFailed => {
            format!("The call for job {job} at {server} drops: its fax modem has failed.")
        }
        CallFailure::NotDialled => format!("{server} can't dial for job {job} now."),
    }
}

/// A component that can fail and be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NetworkComponent<'a> {
    /// A whole server.
    Server(&'a str),
    /// A server's line, numbered from 1, that is out of order or occupied by an unrelated call.
    Line(&'a str, u32),
    /// A server's line, numbered from 1, that stays off-hook after its call.
    Hook(&'a str, u32),
    /// The modem of a server.
    Modem(&'a str),
    /// The disk of a server.
    Disk(&'a str),
    /// The image processing of a server.
    Imaging(&'a str),
    /// A LAN or a bridge.
    Link(&'a str),
    /// A trunk to the PSTN.
    Trunk(&'a str),
    /// A facsimile, or a group of identical ones.
    Facsimile(&'a str),
}

impl fmt::Display for NetworkComponent<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Server(name) | Self::Link(name) | Self::Facsimile(name) => f.write_str(name),
            Self::Trunk(name) => write!(f, "The trunk {name}"),
            Self::Line(server, line) | Self::Hook(server, line) => {
                write!(f, "Line {line} of {server}")
            }
            Self::Modem(server) => write!(f, "The fax modem of {server}"),
            Self::Disk(server) => write!(f, "The disk of {server}"),
            Self::Imaging(server) => write!(f, "Rendering on {server}"),
        }
    }
}

/// The medium over which a server believes that it can reach a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reachability {
    /// The peer is reachable over the LAN.
    Lan,
    /// The peer is reachable only over the PSTN.
    PublicLine,
    /// The peer is unreachable and presumed dead.
    Dead,
}

/// An event that concerns the network rather than one job. Unless noted otherwise, a text field is
/// the name of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NetworkEvent<'a> {
    /// A component fails.
    Fails(NetworkComponent<'a>),
    /// A component recovers.
    Works(NetworkComponent<'a>),
    /// The server freezes.
    Pauses(&'a str),
    /// The frozen server continues.
    Resumes(&'a str),
    /// The server's image processing slows down.
    GoesSlow(&'a str),
    /// The server's image processing returns to normal speed.
    SlowNoMore(&'a str),
    /// The server starts draining: it gets no new jobs, so that it can be taken out of service.
    DrainBegins(&'a str),
    /// The server has finished draining.
    Drained(&'a str),
    /// A server calls a peer over the PSTN to check whether it is up: `(server, peer)`.
    Calls(&'a str, &'a str),
    /// Stands for all [`Self::Calls`] to this server, in the story of one job.
    KeepsBeingCalled(&'a str),
    /// A standby takes the calls and clients of its primary: `(standby, primary)`.
    StandbyTakesOver(&'a str, &'a str),
    /// A standby no longer works for its primary: `(standby, primary)`.
    StandbyRetires(&'a str, &'a str),
    /// A server reports how many documents it can take from the shared queue:
    /// `(server, queue, count)`.
    CanTake(&'a str, &'a str, u32),
    /// The shared queue has restarted and queries a server's capacity: `(queue, server)`.
    AsksWhat(&'a str, &'a str),
    /// A poll for the documents received for a client: `(from, to, client)`.
    /// `from` is the client itself or a server that forwards its poll; `to` is a server or the
    /// shared queue.
    Searches(&'a str, &'a str, &'a str),
    /// A server's view of a peer changes: `(server, peer, reachability)`.
    Reach(&'a str, &'a str, Reachability),
    /// The server stops permanently and loses everything that it stored.
    StopsForGood(&'a str),
    /// The server detects the start (`true`) or end (`false`) of congestion on its LAN.
    Congestion(&'a str, bool),
    /// The server's drain is cancelled.
    DrainEnds(&'a str),
    /// A timer expires: `(server, timer description)`.
    TimerOver(&'a str, &'static str),
    /// A server has received nothing from a peer for too long: `(server, peer)`.
    Silence(&'a str, &'a str),
    /// An invariant is violated. The text names the invariant and describes the violation.
    InvariantViolated(&'a str),
    /// The warm-up is over.
    WarmUpOver,
    /// The clock of a timed search reaches this time.
    Clock(Span),
    /// The servers of a search start with random choices.
    FirstStart,
}

impl NetworkEvent<'_> {
    /// Returns whether this event supersedes the state that `earlier` reported, as a repair
    /// supersedes a failure.
    pub(super) fn supersedes(&self, earlier: &Self) -> bool {
        // In each pattern, `old` and `new` are what the earlier and the later event concern: a
        // component or a server.
        match (*earlier, *self) {
            (Self::Fails(old), Self::Works(new)) => old == new,
            (Self::GoesSlow(old), Self::SlowNoMore(new))
            | (Self::Pauses(old), Self::Resumes(new))
            | (Self::StandbyTakesOver(old, _), Self::StandbyRetires(new, _))
            | (Self::DrainBegins(old), Self::Drained(new) | Self::DrainEnds(new))
            // A restarted server has forgotten its drain state and its view of its peers.
            | (Self::Drained(old) | Self::Reach(old, ..), Self::Works(NetworkComponent::Server(new)))
            | (Self::Congestion(old, _), Self::Congestion(new, _)) => old == new,
            (Self::Reach(old, old_peer, _), Self::Reach(new, new_peer, _)) => {
                (old, old_peer) == (new, new_peer)
            }
            _ => false,
        }
    }

    /// Returns whether the event reports an abnormal state that persists afterwards.
    pub(super) const fn starts_abnormal_state(&self) -> bool {
        matches!(
            self,
            Self::Fails(_)
                | Self::Pauses(_)
                | Self::StandbyTakesOver(..)
                | Self::GoesSlow(_)
                | Self::DrainBegins(_)
                | Self::Drained(_)
                | Self::Reach(_, _, Reachability::PublicLine | Reachability::Dead)
                | Self::StopsForGood(_)
                | Self::Congestion(_, true)
        )
    }
}

impl fmt::Display for NetworkEvent<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fails(component) => match component {
                NetworkComponent::Server(_) => write!(f, "{component} goes down."),
                NetworkComponent::Line(..) => write!(f, "{component} is unavailable."),
                NetworkComponent::Hook(..) => write!(f, "{component} stays busy after its call."),
                NetworkComponent::Disk(_) => {
                    write!(f, "{component} fails, and its contents are lost.")
                }
                NetworkComponent::Trunk(_) => write!(f, "{component} is out of service."),
                NetworkComponent::Facsimile(_) => write!(f, "{component} is switched off."),
                _ => write!(f, "{component} fails."),
            },
            Self::Works(component) => match component {
                NetworkComponent::Facsimile(_) => write!(f, "{component} is switched on."),
                NetworkComponent::Server(_) => write!(f, "{component} is up again."),
                NetworkComponent::Line(..) => write!(f, "{component} can be used again."),
                NetworkComponent::Hook(..) => write!(f, "{component} is idle again."),
                _ => write!(f, "{component} works again."),
            },
            Self::Pauses(server) => write!(f, "{server} pauses."),
            Self::Resumes(server) => write!(f, "{server} continues after its pause."),
            Self::GoesSlow(server) => {
                write!(f, "{} slows down.", NetworkComponent::Imaging(server))
            }
            Self::SlowNoMore(server) => {
                write!(f, "{} is back to normal speed.", NetworkComponent::Imaging(server))
            }
            Self::DrainBegins(server) => {
                write!(f, "{server} starts draining and gets no new jobs.")
            }
            Self::Drained(server) => write!(f, "{server} has finished draining."),
            Self::Calls(server, peer) => {
                write!(f, "{server} calls {peer} to see whether it is up (t via the PSTN).")
            }
            Self::KeepsBeingCalled(server) => write!(
                f,
                "Peers call {server} to see whether it is up; further such calls are left out."
            ),
            Self::StandbyTakesOver(standby, primary) => {
                write!(f, "{standby} takes over the calls and clients of {primary}.")
            }
            Self::StandbyRetires(standby, primary) => {
                write!(f, "{standby} no longer stands in for {primary}.")
            }
            Self::CanTake(server, queue, documents) => match documents {
                0 => write!(f, "{server} can take no fax from {queue} now (l)."),
                1 => write!(f, "{server} can take a fax from {queue} (l)."),
                _ => write!(f, "{server} can take {documents} faxes from {queue} (l)."),
            },
            Self::AsksWhat(queue, server) => {
                write!(f, "{queue} asks {server} how many faxes it can take (o).")
            }
            Self::Searches(from, to, client) => {
                let recipient = if from == client { "it" } else { client };
                write!(f, "{from} asks {to} which faxes have been received for {recipient} (S).")
            }
            Self::Reach(server, peer, reachability) => match reachability {
                Reachability::Lan => write!(f, "{server} reaches {peer} via the LAN again."),
                Reachability::PublicLine => {
                    write!(f, "{server} reaches {peer} via the PSTN only.")
                }
                Reachability::Dead => write!(f, "{server} declares {peer} dead."),
            },
            Self::StopsForGood(server) => {
                write!(f, "{server} fails permanently, and its disk is lost.")
            }
            Self::Congestion(server, true) => write!(f, "{server} finds its LAN congested."),
            Self::Congestion(server, false) => {
                write!(f, "{server} finds its LAN no longer congested.")
            }
            Self::DrainEnds(server) => write!(f, "{server} stops draining and returns to service."),
            Self::TimerOver(server, timer) => {
                write!(f, "The {timer} timer fires at {server}.")
            }
            Self::Silence(server, peer) => {
                write!(f, "{server} has heard nothing from {peer} for too long.")
            }
            Self::InvariantViolated(violation) => write!(f, "Violated: {violation}."),
            Self::WarmUpOver => f.write_str("The warm-up is over."),
            Self::Clock(time) => write!(f, "The time is {} s.", time.as_secs_f64()),
            Self::FirstStart => f.write_str("The servers start, and make random choices."),
        }
    }
}

#[cfg(test)]
mod tests;
