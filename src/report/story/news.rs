//! What becomes of jobs and of the network, in sentences, beside the messages. Knows names and
//! numbers only.

use std::fmt;

use super::message::{Part, offered};
pub use crate::record::events::MessageFault as Mishap;
use crate::report::words;

/// How a job ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The document is where it was to go.
    Delivered,
    /// The servers never took it.
    Refused,
    /// The servers took it and gave it up.
    Abandoned,
    /// It exists nowhere any more.
    Lost,
    /// It has not ended, but the run has.
    InFlight,
}

/// Why a call did not get its document through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallTrouble {
    /// The facsimile was busy.
    Busy,
    /// Nobody answered.
    NoAnswer,
    /// The call broke.
    Broken,
    /// The FAX unit failed.
    UnitFailed,
    /// It could not be dialled.
    NotDialled,
}

/// What becomes of a call that a trunk does not carry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Turned {
    /// A facsimile has dialled, and hears busy.
    HearsBusy,
    /// The server's call is rejected.
    Rejected,
    /// The server waits for a channel.
    Waits,
}

impl fmt::Display for Mishap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Lost => "gets lost on its way",
            Self::Doubled => "comes, and comes once more later",
            Self::Late => "is late on its way",
        })
    }
}

/// What the time of a job went to, and why it did not arrive.
fn reckoned(job: u32, times: &[(&str, f64)], why: Option<&str>) -> String {
    let time = |&(cause, seconds): &(_, f64)| format!("{cause} ({})", words::span(seconds));
    let times: Vec<_> = times.iter().take(MOST_CAUSES).map(time).collect();
    let why = why.map_or_else(String::new, |why| format!(" It did not arrive: {why}."));
    format!("The time of job {job} went to {}.{why}", times.join(", "))
}

/// So many causes of a job's time are named.
const MOST_CAUSES: usize = 4;

/// What becomes of a job. The first name is that of the server where it happens.
#[derive(Clone, Debug, PartialEq)]
pub enum JobNews<'a> {
    /// Its facsimile's call is not answered.
    NotAnswered(&'a str),
    /// This trunk of the server's does not carry its call, since it is out of service or else full.
    TurnedAway(&'a str, &'a str, bool, Turned),
    /// The servers have it, and its sender knows.
    Accepted(&'a str),
    /// Nobody helps with it.
    Unhelped(&'a str),
    /// These parts are set aside for it, and for this server whose job it is.
    SetAside(&'a str, Vec<Part>, &'a str),
    /// They are free again.
    FreeAgain(&'a str, &'a str),
    /// A copy on its way to the second server will not arrive there.
    TransferBroken(&'a str, &'a str),
    /// A message about it, by its letter, from this one to that one, is disturbed.
    Disturbed(&'a str, &'a str, char, Mishap),
    /// It has moved from this server to that one, at once.
    Moved(&'a str, &'a str),
    /// A page of it, by its number, has been confirmed.
    PageConfirmed(&'a str, u32),
    /// Its facsimile has to wait with a page; it is told so (RNR) or hears nothing.
    Held(&'a str, bool),
    /// It has not any more.
    HeldNoMore(&'a str),
    /// Its call did not get it through.
    CallFailed(&'a str, CallTrouble),
    /// Nobody can tell whether its facsimile has it.
    InDoubt(&'a str),
    /// Its time is over.
    Expired(&'a str),
    /// It is another server's for good.
    TakenOver(&'a str),
    /// What the first told the second about it, by this letter, is lost.
    MessageLost(&'a str, &'a str, char),
    /// The same comes twice.
    MessageTwice(&'a str, &'a str, char),
    /// That the second has taken what the first told it is lost.
    TakenUnheard(&'a str, &'a str),
    /// Its facsimile does not call any more.
    GivenUpCalling,
    /// A timer of this server for this of it runs out.
    TimerOver(&'a str, &'static str),
    /// It has been delivered or reported before.
    Doubled,
    /// It has come to its end, so many seconds after it arrived.
    Settled(End, f64),
    /// What its time went to, with seconds, the most first; and why it did not arrive.
    Reckoned(Vec<(&'static str, f64)>, Option<&'static str>),
}

impl JobNews<'_> {
    /// The whole sentence.
    pub(super) fn sentence(&self, job: u32) -> String {
        match self {
            Self::NotAnswered(server) => {
                format!("{server} does not answer the call that brings job {job}.")
            }
            Self::TurnedAway(server, trunk, is_down, what) => {
                let why = if *is_down { "is out of service" } else { "has no idle channel" };
                match what {
                    Turned::HearsBusy => {
                        format!("The trunk {trunk} {why}: the facsimile of job {job} hears busy.")
                    }
                    Turned::Rejected => {
                        format!(
                            "The trunk {trunk} {why}: the call of {server} for job {job} is rejected."
                        )
                    }
                    Turned::Waits => {
                        format!("The trunk {trunk} {why}: job {job} waits for one at {server}.")
                    }
                }
            }
            Self::Accepted(server) => format!("{server} accepts job {job}."),
            Self::Unhelped(server) => format!("Nobody can help {server} with job {job} now."),
            Self::SetAside(server, parts, asker) => {
                let parts: Vec<_> = parts.iter().map(|&part| offered(part)).collect();
                format!("{server} sets {} aside for job {job} of {asker}.", super::list(&parts))
            }
            Self::FreeAgain(server, asker) => {
                format!(
                    "What {server} set aside for job {job} of {asker} and did not use is free again."
                )
            }
            Self::TransferBroken(from, to) => {
                format!("The transfer of job {job} from {from} to {to} breaks off.")
            }
            Self::Disturbed(from, to, letter, mishap) => {
                format!("What {from} tells {to} of job {job} ({letter}) {mishap}.")
            }
            Self::Moved(from, to) => format!("Job {job} moves from {from} to {to} at once."),
            Self::PageConfirmed(server, page) => {
                format!("Page {page} of job {job} is confirmed in the call of {server}.")
            }
            Self::Held(server, told) => {
                let told = if *told { " (RNR)" } else { "" };
                format!("{server} keeps the facsimile of job {job} waiting{told}.")
            }
            Self::HeldNoMore(server) => {
                format!("{server} keeps the facsimile of job {job} waiting no longer.")
            }
            Self::CallFailed(server, trouble) => match trouble {
                CallTrouble::Busy => format!("{server} finds the facsimile of job {job} busy."),
                CallTrouble::NoAnswer => {
                    format!("Nobody answers the call of {server} for job {job}.")
                }
                CallTrouble::Broken => format!("The call of {server} for job {job} breaks off."),
                CallTrouble::UnitFailed => {
                    format!(
                        "The call of {server} for job {job} breaks off: its FAX unit has failed."
                    )
                }
                CallTrouble::NotDialled => format!("{server} can't dial for job {job} now."),
            },
            Self::InDoubt(server) => {
                format!("{server} can't tell whether the facsimile has job {job}.")
            }
            Self::Expired(server) => {
                format!("{server} deletes job {job}: its time is over.")
            }
            Self::TakenOver(server) => format!("{server} takes job {job} over for good."),
            Self::MessageLost(from, to, letter) => {
                format!("The message of {from} to {to} about job {job} is lost ({letter}).")
            }
            Self::MessageTwice(from, to, letter) => {
                format!("The message of {from} to {to} about job {job} comes twice ({letter}).")
            }
            Self::TakenUnheard(from, to) => {
                format!("{from} does not hear that {to} has taken what it told of job {job}.")
            }
            Self::GivenUpCalling => {
                format!("The facsimile does not call with job {job} any more.")
            }
            Self::TimerOver(server, what) => {
                format!("The timer of {server} for {what} of job {job} runs out.")
            }
            Self::Doubled => format!("Job {job} is delivered or reported once more."),
            Self::Reckoned(times, why) => reckoned(job, times, *why),
            Self::Settled(end, after) => {
                let after = words::span(*after);
                match end {
                    End::Delivered => format!("Job {job} is delivered, {after} after it came."),
                    End::Refused => format!("Job {job} is refused: no server has taken it."),
                    End::Abandoned => format!("Job {job} is given up, {after} after it came."),
                    End::Lost => format!("Job {job} is lost: it exists nowhere any more."),
                    End::InFlight => format!("Job {job} is still in flight when the run ends."),
                }
            }
        }
    }
}

/// What can fail and be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Thing<'a> {
    /// A whole server.
    Server(&'a str),
    /// A line of a server, by its number from 1: it is out of order, or somebody else's call is on
    /// it. With 0, the whole server is paused.
    Line(&'a str, u32),
    /// The same, when it stays busy after its call.
    Hook(&'a str, u32),
    /// The FAX unit of a server.
    Unit(&'a str),
    /// The storage of a server.
    Storage(&'a str),
    /// The image processing of a server.
    Imaging(&'a str),
    /// A LAN or a bridge.
    Link(&'a str),
    /// A trunk to the public network.
    Trunk(&'a str),
    /// A facsimile, or a group of like ones.
    Facsimile(&'a str),
}

impl fmt::Display for Thing<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Server(name) | Self::Link(name) | Self::Facsimile(name) => f.write_str(name),
            Self::Trunk(name) => write!(f, "The trunk {name}"),
            Self::Line(server, line) | Self::Hook(server, line) => {
                write!(f, "Line {line} of {server}")
            }
            Self::Unit(server) => write!(f, "The FAX unit of {server}"),
            Self::Storage(server) => write!(f, "The storage of {server}"),
            Self::Imaging(server) => write!(f, "The image processing of {server}"),
        }
    }
}

/// By which way a server reaches a peer, as it believes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// By the LAN.
    Lan,
    /// By the public line only.
    PublicLine,
    /// By none: the peer is dead.
    Dead,
}

/// What becomes of the network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NetworkNews<'a> {
    /// Something fails.
    Fails(Thing<'a>),
    /// It works again.
    Works(Thing<'a>),
    /// The image processing of this server goes slow.
    GoesSlow(&'a str),
    /// It has its own pace again.
    SlowNoMore(&'a str),
    /// This server is to be taken out of use.
    DrainBegins(&'a str),
    /// It has nothing left to do.
    Drained(&'a str),
    /// This server calls that peer by the public line to find out whether it runs.
    Calls(&'a str, &'a str),
    /// This server can take so many documents of that queue's.
    CanTake(&'a str, &'a str, u32),
    /// This queue runs again and asks that server what it can do.
    AsksWhat(&'a str, &'a str),
    /// This one asks that server or queue what has come for a terminal: itself, or one whose question
    /// it passes on.
    Searches(&'a str, &'a str, &'a str),
    /// What this server believes of that peer.
    Reach(&'a str, &'a str, Reach),
    /// This server stops for good, with all that it has.
    StopsForGood(&'a str),
    /// This server finds its LAN congested, or no longer.
    Congestion(&'a str, bool),
    /// This server, which was to be taken out of use, no longer is.
    DrainEnds(&'a str),
    /// A message of no job, by its letter, from the first to the second is lost.
    MessageLost(&'a str, &'a str, char),
    /// The same comes twice.
    MessageTwice(&'a str, &'a str, char),
    /// A timer of this server for this runs out.
    TimerOver(&'a str, &'static str),
    /// This server has heard nothing from that peer for too long.
    Silence(&'a str, &'a str),
    /// A law that is looked at does not hold: which, and what is wrong.
    LawBroken(&'a str),
    /// The warm-up is over.
    WarmUpOver,
}

impl NetworkNews<'_> {
    /// See [`Sentence::outdates`](super::Sentence::outdates).
    pub(super) fn outdates(&self, earlier: &Self) -> bool {
        match (*earlier, *self) {
            (Self::Fails(one), Self::Works(same)) => one == same,
            (Self::GoesSlow(one), Self::SlowNoMore(same))
            | (Self::DrainBegins(one), Self::Drained(same) | Self::DrainEnds(same))
            // Who runs again has forgotten what it believed.
            | (Self::Drained(one) | Self::Reach(one, ..), Self::Works(Thing::Server(same)))
            | (Self::Congestion(one, _), Self::Congestion(same, _)) => one == same,
            (Self::Reach(one, peer, _), Self::Reach(same, other, _)) => {
                (one, peer) == (same, other)
            }
            _ => false,
        }
    }

    /// See [`Sentence::lasts`](super::Sentence::lasts).
    pub(super) const fn lasts(&self) -> bool {
        matches!(
            self,
            Self::Fails(_)
                | Self::GoesSlow(_)
                | Self::DrainBegins(_)
                | Self::Drained(_)
                | Self::Reach(_, _, Reach::PublicLine | Reach::Dead)
                | Self::StopsForGood(_)
                | Self::Congestion(_, true)
        )
    }
}

impl fmt::Display for NetworkNews<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Fails(thing) => match thing {
                Thing::Server(_) => write!(f, "{thing} stops."),
                Thing::Line(server, 0) => write!(f, "{server} pauses."),
                Thing::Line(..) => write!(f, "{thing} is out of use."),
                Thing::Hook(..) => write!(f, "{thing} stays busy after its call."),
                Thing::Storage(_) => write!(f, "{thing} fails and loses everything."),
                Thing::Trunk(_) => write!(f, "{thing} is out of service."),
                Thing::Facsimile(_) => write!(f, "{thing} is switched off."),
                _ => write!(f, "{thing} fails."),
            },
            Self::Works(thing) => match thing {
                Thing::Facsimile(_) => write!(f, "{thing} is switched on."),
                Thing::Server(_) => write!(f, "{thing} runs again."),
                Thing::Line(server, 0) => write!(f, "{server} continues after its pause."),
                Thing::Line(..) => write!(f, "{thing} can be used again."),
                Thing::Hook(..) => write!(f, "{thing} is idle at last."),
                _ => write!(f, "{thing} works again."),
            },
            Self::GoesSlow(server) => write!(f, "{} goes slow.", Thing::Imaging(server)),
            Self::SlowNoMore(server) => {
                write!(f, "{} has its own pace again.", Thing::Imaging(server))
            }
            Self::DrainBegins(server) => {
                write!(f, "{server} is to be taken out of use and gets no new jobs.")
            }
            Self::Drained(server) => write!(f, "{server} has nothing left to do."),
            Self::Calls(server, peer) => write!(
                f,
                "{server} calls {peer}, of which it hears nothing by the LAN (t by the public line)."
            ),
            Self::CanTake(server, queue, documents) => match documents {
                0 => write!(f, "{server} can take no document from {queue} now (l)."),
                1 => write!(f, "{server} can take a document from {queue} (l)."),
                _ => write!(f, "{server} can take {documents} documents from {queue} (l)."),
            },
            Self::AsksWhat(queue, server) => {
                write!(f, "{queue} asks {server} how many documents it can take (o).")
            }
            Self::Searches(from, to, terminal) => {
                let whom = if from == terminal { "it" } else { terminal };
                write!(f, "{from} asks {to} what has come for {whom} (S).")
            }
            Self::Reach(server, peer, reach) => match reach {
                Reach::Lan => write!(f, "{server} reaches {peer} by the LAN again."),
                Reach::PublicLine => write!(f, "{server} reaches {peer} by the public line only."),
                Reach::Dead => write!(f, "{server} takes {peer} for dead."),
            },
            Self::StopsForGood(server) => {
                write!(f, "{server} stops for good, and what it has stored is gone.")
            }
            Self::Congestion(server, true) => write!(f, "{server} finds its LAN congested."),
            Self::Congestion(server, false) => {
                write!(f, "{server} finds its LAN congested no longer.")
            }
            Self::DrainEnds(server) => write!(f, "{server} is no longer to be taken out of use."),
            Self::MessageLost(from, to, letter) => {
                write!(f, "A message of {from} to {to} is lost ({letter}).")
            }
            Self::MessageTwice(from, to, letter) => {
                write!(f, "A message of {from} to {to} comes twice ({letter}).")
            }
            Self::TimerOver(server, what) => {
                write!(f, "The timer of {server} for {what} runs out.")
            }
            Self::Silence(server, peer) => {
                write!(f, "{server} has heard nothing from {peer} for too long.")
            }
            Self::LawBroken(law) => write!(f, "Violated: {law}."),
            Self::WarmUpOver => f.write_str("The warm-up is over."),
        }
    }
}

#[cfg(test)]
mod tests;
