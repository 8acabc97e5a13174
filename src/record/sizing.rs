//! The search for the least value that meets a target: what was tried, and what theory and rules of
//! thumb say. Nothing here knows how runs are made.

use crate::statistics::interval::MeanEstimate;
use crate::units::Span;

/// A search, and what came of it.
#[derive(Clone, Debug, PartialEq)]
pub struct Sizing {
    /// The target for the mean over many runs; several targets are joined by "and".
    pub target: String,
    /// The unit of the target's measure; `1` if there are several.
    pub unit: &'static str,
    /// The path of the varied value, as in `--set`.
    pub path: String,
    /// The values that were tried, in that order, with an entry for each target.
    pub tried: Vec<Tried>,
    /// The least value that is known to meet the target.
    pub answer: Option<String>,
    /// Smaller values of which runs don't tell whether they meet the target.
    pub undecided: Vec<String>,
    /// The largest value that is known to miss the target.
    pub misses: Option<String>,
    /// When a server stops, if the target must be met all the same.
    pub outage: Option<Outage>,
    /// What other methods answer, if the question is about lines.
    pub others: Option<Others>,
}

/// When a server stops, each in runs of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outage {
    /// Weekday and time of day.
    pub clock: String,
    /// How long after the start of the run that is.
    pub after: Span,
    /// How long it stays down; until the end of the run when absent.
    pub lasts: Option<Span>,
}

impl Outage {
    /// A server stops then, for so long.
    pub const fn new(clock: String, after: Span, lasts: Option<Span>) -> Self {
        Self { clock, after, lasts }
    }
}

/// A value that was tried.
#[derive(Clone, Debug, PartialEq)]
pub struct Tried {
    /// The value.
    pub value: String,
    /// The target.
    pub target: String,
    /// The unit of that measure.
    pub unit: &'static str,
    /// The server whose stop is worst for the target, where one stops.
    pub without: Option<String>,
    /// The measure's mean over the runs in which there was something to take it from.
    pub mean: Option<MeanEstimate>,
    /// Whether it meets the target.
    pub met: Met,
}

/// Whether a value meets the target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Met {
    /// It does.
    Yes,
    /// It does not.
    No,
    /// So many runs don't tell.
    Undecided,
}

/// How many lines other methods ask for, with the traffic that is offered after the warm-up.
#[derive(Clone, Debug, PartialEq)]
pub struct Others {
    /// The server whose lines are chosen; of a group "each server of" it, and all here is for one of them.
    pub server: String,
    /// The lines of each server with which the following was measured: more than it ever needs.
    pub with: String,
    /// The traffic that is offered to the server's lines, in erlang, mean over time.
    pub own: f64,
    /// The same of all servers.
    pub all: f64,
    /// Lines of the other servers.
    pub other_lines: u32,
    /// The mean time for which a call holds a line, in seconds.
    pub holding: f64,
    /// Pages that come to its lines in a minute, mean over time.
    pub pages_a_minute: f64,
    /// The answers: who says so, and how many lines of this server that is.
    pub answers: Vec<(String, Option<u32>)>,
    /// What the simulation takes into account and these methods don't.
    pub differences: Vec<String>,
}
