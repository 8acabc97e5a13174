//! A sentence of a story, together with the details for which [`Sentence`] has no room.

use std::fmt;

use super::{JobEvent, NetworkEvent, Sentence};
use crate::protocol::hardened::RecordMessage;
use crate::protocol::{Message, Timer};
use crate::units::Span;
use crate::words::join_with_and;

/// One line of a story, without its time.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StoryLine<'a> {
    pub(crate) sentence: Sentence<'a>,
    detail: Detail,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Detail {
    None,
    /// The sentence is about the custom message with this label.
    CustomMessage(&'static str),
    /// The sentence is about the arrival of the custom message with this label.
    CustomArrival(&'static str),
    /// The sentence is about this message of `hardened`, which concerns a fax's record.
    Record(Message),
    /// The sentence is about a duplicate result, not a duplicate fax.
    DuplicateResult,
    /// The clock of a timed search has reached this time.
    Clock(Span),
    /// The servers of a search start with random choices.
    FirstStart,
}

impl<'a> From<Sentence<'a>> for StoryLine<'a> {
    fn from(sentence: Sentence<'a>) -> Self {
        Self { sentence, detail: Detail::None }
    }
}

impl<'a> StoryLine<'a> {
    /// Creates the line for a `sentence` that is about `message`.
    pub(crate) fn about_message(sentence: Sentence<'a>, message: &Message) -> Self {
        let detail = match message.custom_label() {
            Some(_) if RecordMessage::decode(message).is_some() => Detail::Record(*message),
            label => label.map_or(Detail::None, Detail::CustomMessage),
        };
        Self { sentence, detail }
    }

    /// Returns the clause for a message about a record, if the line is about one.
    fn record_clause(&self) -> Option<String> {
        let (Sentence::Message(sent, to), Detail::Record(message)) = (&self.sentence, self.detail)
        else {
            return None;
        };
        let predicate = RecordMessage::decode(&message)?.describe(&join_with_and(to), sent.job);
        Some(format!("{} {predicate}", sent.from))
    }

    /// Creates the line for the arrival of `message`, if it is a custom one. What a node does with
    /// such a message may show nowhere else.
    pub(crate) fn custom_arrival(from: &'a str, to: &'a str, message: &Message) -> Option<Self> {
        if RecordMessage::decode(message).is_some() {
            return None;
        }
        // `JobEvent` cannot grow, and this event has the same fields.
        let event = JobEvent::TakenUnheard(from, to);
        let sentence = Sentence::Job(message.job().map_or(0, |job| job.0), event);
        Some(Self { sentence, detail: Detail::CustomArrival(message.custom_label()?) })
    }

    /// Creates the line for a fax that is delivered again, or whose result is reported again.
    pub(crate) const fn duplicate(job: u32, is_result_only: bool) -> Self {
        let detail = if is_result_only { Detail::DuplicateResult } else { Detail::None };
        Self { sentence: Sentence::Job(job, JobEvent::Doubled), detail }
    }

    pub(crate) const fn clock(time: Span) -> Self {
        // `NetworkEvent` cannot grow, and this event also marks only a time.
        Self { sentence: Sentence::Network(NetworkEvent::WarmUpOver), detail: Detail::Clock(time) }
    }

    pub(crate) const fn first_start() -> Self {
        Self { sentence: Sentence::Network(NetworkEvent::WarmUpOver), detail: Detail::FirstStart }
    }

    /// Creates the line for a timer that fires at `server`.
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
        Sentence::Job(timer.job().map_or(0, |job| job.0), JobEvent::TimerOver(server, name)).into()
    }

    /// Like [`Sentence::try_merge`].
    pub(crate) fn try_merge(&mut self, other: &Self, same_instant: bool) -> bool {
        self.detail == other.detail && self.sentence.try_merge(&other.sentence, same_instant)
    }

    /// Returns the text without the parenthetical note that gives a message's type letter, medium
    /// and round number. `reason`, if given, is appended to the sentence of a message, and ignored
    /// otherwise.
    pub(crate) fn to_plain_text(&self, reason: Option<&str>) -> String {
        match &self.sentence {
            Sentence::Message(message, to) => {
                let clause = self
                    .record_clause()
                    .unwrap_or_else(|| message.clause(&join_with_and(to), self.label()));
                format!("{clause}{}.", reason.unwrap_or_default())
            }
            _ => self.to_string(),
        }
    }

    const fn label(&self) -> Option<&'static str> {
        match self.detail {
            Detail::CustomMessage(label) => Some(label),
            Detail::None
            | Detail::CustomArrival(_)
            | Detail::Record(_)
            | Detail::Clock(_)
            | Detail::FirstStart
            | Detail::DuplicateResult => None,
        }
    }
}

impl fmt::Display for StoryLine<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.sentence, self.detail) {
            (Sentence::Job(job, _), Detail::DuplicateResult) => {
                write!(f, "The result of job {job} is reported again.")
            }
            (Sentence::Job(_, JobEvent::TakenUnheard(from, to)), Detail::CustomArrival(label)) => {
                write!(f, "{to} receives {label} from {from}.")
            }
            (Sentence::Message(message, _), Detail::Record(_)) => {
                let medium = if message.public_line { " via the PSTN" } else { "" };
                write!(
                    f,
                    "{} ({}{medium}).",
                    self.record_clause().unwrap_or_default(),
                    message.letter
                )
            }
            (_, Detail::FirstStart) => f.write_str("The servers start, and make random choices."),
            (_, Detail::Clock(time)) => write!(f, "The time is {} s.", time.as_secs_f64()),
            (sentence, _) => f.write_str(&sentence.text(self.label())),
        }
    }
}
