//! The calls of replayed faxes, as far as a [`LogRow`](crate::scenario::LogRow) does not describe them:
//! failed attempts, and calls that several faxes shared.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use crate::base::ordering::CompactMap;
use crate::base::units::Span;
use crate::protocol::CallResult;
use crate::scenario::content_hash::has_content;
use crate::scenario::sections::traffic::{Arrivals, Traffic};

/// The failures of a call, each with its name in a table of faxes.
const FAILURES: [(CallResult, &str); 3] = [
    (CallResult::Busy, "busy"),
    (CallResult::NoAnswer, "no-answer"),
    (CallResult::Broken, "dropped"),
];

/// The calls of those rows of a replay that have anything to add, by the index of the row.
pub(crate) type CallsByRow = CompactMap<usize, LoggedCalls>;

/// The knowledge about a replayed log beyond the arrivals of its faxes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::scenario) struct ReplayDetails {
    /// Shared, because a scenario is cloned for every run.
    pub(in crate::scenario) calls: Arc<CallsByRow>,
    /// Whether outgoing faxes are offered at their first call, for lack of submission times.
    pub(in crate::scenario) lacks_submissions: bool,
    /// The sentences on the ways in which the log could also be read.
    pub(in crate::scenario) warnings: Vec<String>,
}

has_content!(struct ReplayDetails { calls, lacks_submissions } ignoring warnings);

/// The calls of one replayed fax.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LoggedCalls {
    /// The failed attempts of an outgoing fax, in order.
    pub(crate) failed: Vec<FailedCall>,
    /// Whether no attempt followed the failed ones.
    pub(crate) is_given_up: bool,
    /// Replaces the `call_time` of the row.
    pub(crate) call_time: Option<Span>,
    /// The row of the fax that came before this one in the same call.
    pub(crate) preceding: Option<usize>,
    /// Whether the preceding fax, and not the time of the row, decides when this one is offered.
    pub(crate) arrives_with_preceding: bool,
    /// The row of the fax that came after this one in the same call.
    pub(crate) following: Option<usize>,
}

/// A failed attempt to send a fax.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FailedCall {
    /// One of `Busy`, `NoAnswer` and `Broken`.
    pub(crate) result: CallResult,
    /// The time from dialling to hanging up, or zero if it is unknown.
    pub(crate) duration: Span,
    /// The number of pages that were confirmed.
    pub(crate) pages: u32,
}

/// Records in `calls` that the fax of `row` follows its preceding fax. Returns `false` if another
/// fax already does.
pub(super) fn link_to_preceding(calls: &mut CallsByRow, row: usize) -> bool {
    let Some(preceding) = calls[&row].preceding else { return true };
    calls.entry(preceding).or_default().following.replace(row).is_none()
}

impl Traffic {
    /// Returns the details of the log that this source replays, if it replays one.
    pub(in crate::scenario) const fn replay_details(&self) -> Option<&ReplayDetails> {
        if let Arrivals::Log(replay) = &self.arrivals { Some(&replay.details) } else { None }
    }

    /// Returns the calls in the log that this source replays. There are none unless it replays one.
    pub(crate) fn logged_calls(&self) -> Arc<CallsByRow> {
        self.replay_details().map_or_default(|details| Arc::clone(&details.calls))
    }
}

/// Formats the calls as words for a cell of a table, such as `busy:5:0 dropped:47:2 given-up`.
/// `with:N` and `after:N` name the preceding row, counted from 1. The call time has its own column.
impl fmt::Display for LoggedCalls {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let failed = self.failed.iter().map(|FailedCall { result, duration, pages }| {
            let name = FAILURES.iter().find(|it| it.0 == *result).map_or("", |it| it.1);
            format!("{name}:{}:{pages}", duration.as_secs_f64())
        });
        let link = if self.arrives_with_preceding { "with" } else { "after" };
        let words: Vec<_> = failed
            .chain(self.is_given_up.then(|| "given-up".to_owned()))
            .chain(self.preceding.map(|row| format!("{link}:{}", row + 1)))
            .collect();
        out.write_str(&words.join(" "))
    }
}

impl FromStr for LoggedCalls {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut calls = Self::default();
        for word in text.split_whitespace() {
            calls.add_word(word).ok_or_else(|| {
                format!("`{word}` does not describe a call; expected a form such as busy:5:0")
            })?;
        }
        Ok(calls)
    }
}

impl LoggedCalls {
    fn add_word(&mut self, word: &str) -> Option<()> {
        match word.split(':').collect::<Vec<_>>()[..] {
            ["given-up"] if !self.failed.is_empty() => self.is_given_up = true,
            [link @ ("with" | "after"), row] => {
                self.preceding = Some(row.parse::<usize>().ok()?.checked_sub(1)?);
                self.arrives_with_preceding = link == "with";
            }
            [name, seconds, pages] => self.failed.push(FailedCall {
                result: FAILURES.iter().find(|it| it.1 == name)?.0,
                duration: crate::scenario::call_logs::parse_duration(seconds, 1.0)?,
                pages: pages.parse().ok()?,
            }),
            _ => return None,
        }
        Some(())
    }
}
