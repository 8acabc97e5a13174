//! Renders a run as a story: an event log with one sentence per line, which says who did what and
//! why.
//!
//! - `events`: converts trace events to sentences.
//! - `context`: state gathered from earlier events, needed to phrase later ones.
//! - `message`: sentences for messages between servers, clients and facsimiles
//!   (remote fax machines).
//! - `news`: sentences for job and network events other than messages.

mod context;
mod events;
mod message;
mod news;

use std::fmt;

pub(crate) use events::sentence_for_event;
pub(crate) use message::{
    CancelReason, ContinueReason, HandoverPurpose, MessageKind, StoryMessage,
};
pub(crate) use news::{
    BlockedCallOutcome, CallFailure, JobEnd, JobEvent, NetworkComponent, NetworkEvent, Reachability,
};

pub(crate) use context::StoryContext;

use super::format::{self, Timestamp};
use crate::base::units::{Span, Time};
use crate::base::words::join_with_and;
use crate::protocol::hardened::RecordMessage;
use crate::protocol::{Message, Timer};
use crate::scenario::MessageFault;

/// Width of a timestamp in characters. Timestamps are in seconds, so this is enough for about
/// eleven days.
const TIMESTAMP_WIDTH: usize = 12;

/// One sentence of a story.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Sentence<'a> {
    /// A message is sent to the named receivers.
    Message(StoryMessage<'a>, Vec<&'a str>),
    /// An event concerning the job with this number. The number is 0 for a message or timer that
    /// concerns no job.
    Job(u32, JobEvent<'a>),
    /// An event concerning the network.
    Network(NetworkEvent<'a>),
}

impl<'a> Sentence<'a> {
    /// Creates the sentence for the arrival of `message`, if it is a custom one. What a node does with
    /// such a message may show nowhere else.
    pub(crate) fn custom_arrival(from: &'a str, to: &'a str, message: &Message) -> Option<Self> {
        let event = JobEvent::CustomArrival(from, to, shown_label(message)?);
        Some(Self::Job(message.job().map_or(0, |job| job.0), event))
    }

    /// Creates the sentence for a `fault` that hits `message`.
    pub(crate) fn message_fault(
        from: &'a str,
        to: &'a str,
        message: &Message,
        fault: MessageFault,
    ) -> Self {
        let event = JobEvent::Disturbed {
            from,
            to,
            letter: message.letter(),
            label: shown_label(message),
            fault,
        };
        Self::Job(message.job().map_or(0, |job| job.0), event)
    }

    /// Creates the sentence for a fax that is delivered again, or whose result is reported again.
    pub(crate) const fn duplicate(job: u32, is_result_only: bool) -> Self {
        Self::Job(
            job,
            if is_result_only { JobEvent::DuplicateResult } else { JobEvent::Duplicated },
        )
    }

    /// Creates the sentence for a timer that fires at `server`.
    pub(crate) fn timer(server: &'a str, timer: Timer) -> Self {
        let name = timer.custom_label().unwrap_or(match timer {
            Timer::Answers(_) => "answer",
            Timer::LineUse(_) => "line request",
            Timer::Redial(_) => "dial",
            Timer::Retry(_) => "retry",
            Timer::Expiry(_) => "expiry",
            Timer::Lease { .. } => "lease",
            Timer::Heartbeat => "heartbeat",
            Timer::State => "state report",
            Timer::Silence(_) => "silence",
        });
        Self::Job(timer.job().map_or(0, |job| job.0), JobEvent::TimerOver(server, name))
    }

    /// Returns the number of the job that the sentence concerns, if any.
    pub(crate) const fn job(&self) -> Option<u32> {
        match self {
            Self::Message(StoryMessage { job: 0, .. }, _) | Self::Job(0, _) | Self::Network(_) => {
                None
            }
            Self::Message(StoryMessage { job, .. }, _) | Self::Job(job, _) => Some(*job),
        }
    }

    /// Returns whether the sentence is a routine message about jobs in general: a server's capacity
    /// for the shared queue, a client's poll for received faxes, or a custom message without a job. Such sentences would clutter
    /// the story of a single job.
    pub(crate) const fn concerns_all_jobs(&self) -> bool {
        matches!(
            self,
            Self::Network(
                NetworkEvent::CanTake(..) | NetworkEvent::AsksWhat(..) | NetworkEvent::Searches(..)
            ) | Self::Message(StoryMessage { job: 0, .. }, _)
                | Self::Job(0, _)
        )
    }

    /// Merges the later sentence `other` into `self` if both are the same message to different
    /// receivers. Returns whether the sentences were merged.
    ///
    /// `same_instant` says whether both were sent at the same time, which is normally required.
    /// Queries to peers are merged regardless, because they go to one peer after another.
    pub(crate) fn try_merge(&mut self, other: &Sentence<'a>, same_instant: bool) -> bool {
        match (self, other) {
            (Self::Message(message, receivers), Self::Message(other, new_receivers))
                if message == other && (same_instant || message.is_peer_query()) =>
            {
                let is_disjoint = new_receivers.iter().all(|name| !receivers.contains(name));
                if is_disjoint {
                    receivers.extend(new_receivers);
                }
                is_disjoint
            }
            _ => false,
        }
    }
}

impl Sentence<'_> {
    /// Returns the text without the parenthetical note that gives a message's type letter, medium
    /// and round number. `reason`, if given, is appended to the sentence of a message, and ignored
    /// otherwise.
    pub(crate) fn to_plain_text(&self, reason: Option<&str>) -> String {
        match self {
            Self::Message(message, to) => {
                format!("{}{}.", message.clause(&join_with_and(to)), reason.unwrap_or_default())
            }
            _ => self.to_string(),
        }
    }

    /// Returns whether this sentence ends a wait that `earlier` started, in which a server makes a
    /// sending fax machine wait. If little time separates the two sentences, neither is worth
    /// showing.
    pub(crate) fn undoes(&self, earlier: &Sentence<'_>) -> bool {
        match (earlier, self) {
            (
                Sentence::Job(earlier_job, JobEvent::Held(earlier_server, _)),
                Self::Job(job, JobEvent::HeldNoMore(server)),
            ) => earlier_job == job && earlier_server == server,
            _ => false,
        }
    }

    /// Returns whether this sentence supersedes the network state that `earlier` reported, as a
    /// repair supersedes a failure.
    pub(crate) fn outdates(&self, earlier: &Sentence<'_>) -> bool {
        match (earlier, self) {
            (Sentence::Network(earlier), Self::Network(later)) => later.supersedes(earlier),
            _ => false,
        }
    }

    /// Returns whether the sentence reports an abnormal network state that persists afterwards.
    pub(crate) fn lasts(&self) -> bool {
        matches!(self, Self::Network(event) if event.starts_abnormal_state())
    }

    /// Returns whether the sentence reports an invariant violation, which ends the story.
    pub(crate) fn is_end(&self) -> bool {
        matches!(self, Self::Network(NetworkEvent::InvariantViolated(_)))
    }

    /// Returns whether `other`, at the same instant, is a consequence of this sentence. That is the
    /// case if this sentence confirms a page, and `other` reports the same job's final outcome or
    /// duplicate delivery.
    pub(crate) fn leads_to(&self, other: &Sentence<'_>) -> bool {
        match (self, other) {
            (
                Self::Job(job, JobEvent::PageConfirmed(..)),
                Sentence::Job(
                    other_job,
                    JobEvent::Settled(..) | JobEvent::Duplicated | JobEvent::DuplicateResult,
                ),
            ) => job == other_job,
            _ => false,
        }
    }
}

impl fmt::Display for Sentence<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Message(message, to) => f.write_str(&message.sentence(&join_with_and(to))),
            Self::Job(job, event) => f.write_str(&event.sentence(*job)),
            Self::Network(event) => write!(f, "{event}"),
        }
    }
}

/// Returns the label of a custom message, unless the story has words of its own for that message.
fn shown_label(message: &Message) -> Option<&'static str> {
    if RecordMessage::decode(message).is_some() { None } else { message.custom_label() }
}

/// Formats one line of the story: the timestamp and the sentence. It is prefixed with the weekday
/// and time of day if `start` is known, which is the start of the run as an offset from Monday
/// 00:00.
pub(crate) fn line_with_clock(
    start: Option<Span>,
    at: Timestamp,
    sentence: &dyn fmt::Display,
) -> String {
    /// Width of a weekday and time of day, plus a space.
    const CLOCK_WIDTH: usize = 13;
    let line = with_timestamp(at, sentence);
    match (start, at) {
        (Some(start), Timestamp::Instant(now)) => {
            let seconds = now.since(Time::ZERO).as_secs_f64();
            format!("{:CLOCK_WIDTH$}{line}", format::time_of_week(start, seconds))
        }
        _ => line,
    }
}

fn with_timestamp(at: Timestamp, sentence: &dyn fmt::Display) -> String {
    let at = match at {
        Timestamp::Instant(at) => {
            let millis = at.as_nanos() / 1_000_000;
            format!("{}.{:03} s", millis / 1_000, millis % 1_000)
        }
        Timestamp::Step(_) => at.to_string(),
    };
    format!("{at:>TIMESTAMP_WIDTH$}  {sentence}")
}

/// Returns a `line` of a story without the letter of its message, which opens a note such as "(k)" or "(b, round 2)".
pub(crate) fn without_letter(line: &str) -> String {
    let Some((before, note)) = line.rsplit_once(" (") else { return line.to_owned() };
    let after_letter = note.trim_prefix(|_: char| true);
    if let Some(rest) = after_letter.strip_prefix(')') {
        format!("{before}{rest}")
    } else if let Some(rest) = after_letter.strip_prefix(", ") {
        format!("{before} ({rest}")
    } else {
        line.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::Time;

    #[test]
    fn line_starts_with_the_time_in_seconds() {
        let line_at = |nanos| {
            let sentence = Sentence::Network(NetworkEvent::WarmUpOver);
            with_timestamp(Timestamp::Instant(Time::from_nanos(nanos)), &sentence)
        };
        assert_eq!(line_at(1_999_999), "     0.001 s  The warm-up is over.");
        assert_eq!(line_at(86_400_000_000_000), " 86400.000 s  The warm-up is over.");
        assert_eq!(line_at(1_234_567_000_000_000), "1234567.000 s  The warm-up is over.");
    }

    #[test]
    fn release_undoes_the_hold_of_the_same_job() {
        let held = Sentence::Job(7, JobEvent::Held("server14", true));
        let released = |job| Sentence::Job(job, JobEvent::HeldNoMore("server14"));
        assert!(released(7).undoes(&held));
        assert!(!released(8).undoes(&held) && !held.undoes(&released(7)));
    }

    #[test]
    fn confirmed_page_leads_to_settlement() {
        let page_confirmed = Sentence::Job(7, JobEvent::PageConfirmed("server14", 5));
        let settled = |job| Sentence::Job(job, JobEvent::Settled(JobEnd::Delivered, 92.0));
        assert!(page_confirmed.leads_to(&settled(7)));
        assert!(!page_confirmed.leads_to(&settled(8)) && !settled(7).leads_to(&page_confirmed));
    }

    #[test]
    fn query_to_several_servers_merges_into_one_sentence() {
        let message = |what| StoryMessage {
            from: "server14",
            job: 7,
            what,
            letter: 'n',
            round: Some(3),
            header_only: false,
            public_line: false,
        };
        let query = message(MessageKind::Question(crate::protocol::Part::Imaging));
        let mut merged = Sentence::Message(query, vec!["server15"]);
        for peer in ["server16", "server58"] {
            assert!(merged.try_merge(&Sentence::Message(query, vec![peer]), false));
        }
        let duplicate = Sentence::Message(query, vec!["server16"]);
        let status_request = message(MessageKind::StatusRequest);
        assert!(!merged.try_merge(&duplicate, true));
        assert!(!merged.try_merge(&Sentence::Message(status_request, vec!["server17"]), true));
        assert!(!merged.try_merge(&Sentence::Job(7, JobEvent::Unhelped("server14")), true));
        let mut first_request = Sentence::Message(status_request, vec!["server15"]);
        let second_request =
            Sentence::Message(message(MessageKind::StatusRequest), vec!["server16"]);
        assert!(
            !first_request.try_merge(&second_request, false)
                && first_request.try_merge(&second_request, true)
        );
        let expected = "server14 needs rendering for job 7 and asks server15, server16 and \
                     server58 (n, round 3).";
        assert_eq!(merged.to_string(), expected);
    }
}
