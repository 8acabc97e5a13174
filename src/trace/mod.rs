//! Builds traces of runs and replays: sequence charts, stories (the event log in sentences),
//! animations, and events for Perfetto.
//!
//! A trace is built from a [`TraceSource`]: a [`ScenarioRun`], a run checked against invariants
//! ([`checked_run`]), or the [`replay`] of a model checker's log. The caller supplies the writer
//! and, through a [`RunDriver`], progress reporting and cancellation.

pub(crate) mod animation;
pub(crate) mod chart_image;
pub(crate) mod checked_run;
pub(crate) mod chrome;
pub(crate) mod counterexample;
mod json;
mod layout;
pub(crate) mod listener;
mod participants;
pub(crate) mod replay;
pub(crate) mod report;
mod rows;
mod run;
pub(crate) mod story;
pub(crate) mod text;
mod triggers;

use std::cell::RefCell;
use std::io;

use crate::base::ids::JobId;
use crate::base::units::{Span, Time};
use crate::protocol::Medium;
use crate::report::format::Timestamp;
use crate::report::story::Sentence;
use crate::scenario::{Scenario, ScenarioError};
use crate::simulation::Departure;
use participants::{Participants, node_name};
use rows::{ChartRow, EventMark};
pub(crate) use run::{DrivenRun, RunDriver, RunError, ScenarioRun};
use story::Narrator;
use triggers::TriggerFinder;

/// Why a trace could not be made.
#[derive(Debug)]
pub(crate) enum TraceError {
    /// The run was cancelled or could not start.
    Run(RunError),
    /// A log or a generated scenario is invalid.
    Scenario(ScenarioError),
    /// The writer failed.
    Write(io::Error),
    /// The scenario has more servers than an animation can show.
    TooManyServers { max: usize },
    /// The run has more messages than an animation can show.
    TooManyMessages { count: usize, max: usize },
}

impl From<ScenarioError> for TraceError {
    fn from(error: ScenarioError) -> Self {
        Self::Scenario(error)
    }
}

impl From<RunError> for TraceError {
    fn from(error: RunError) -> Self {
        Self::Run(error)
    }
}

/// Holds the first write error of an observer, because observer methods cannot return errors. The
/// run stops once the slot is set.
type WriteErrorSlot = RefCell<Option<io::Error>>;

/// A deterministic source of trace events, which can be played any number of times.
pub(crate) trait TraceSource {
    /// Advice on how to get fewer rows, shown when a chart is too long.
    const FEWER_ROWS_HINT: &'static str;

    /// Returns the scenario, which supplies the participants' names.
    fn scenario(&self) -> &Scenario;

    /// Converts `now` to the position shown in the trace: a time or a step number.
    fn position(now: Time) -> Timestamp;

    /// Returns the start time as an offset from Monday 00:00, if the story shows times of day.
    fn clock_start(&self) -> Option<Span> {
        None
    }

    /// Passes each chart row to `on_row` while `should_continue` returns true. If `job` is given,
    /// keeps only the rows of that job and the network events that give them context.
    fn for_each_row(
        &self,
        job: Option<JobId>,
        on_row: &mut dyn FnMut(Time, &ChartRow),
        should_continue: &dyn Fn() -> bool,
    ) -> Result<(), TraceError>;

    /// Shows `finder` the run up to and including `until`. A source that is no timed run has no triggers.
    fn find_triggers(&self, _finder: &mut TriggerFinder, _until: Time) -> Result<(), TraceError> {
        Ok(())
    }

    /// Writes one JSON object per line, for all events or those of `job`. Returns their number. A source that is no
    /// timed run has only messages.
    fn write_json(&self, job: Option<JobId>, out: &mut dyn io::Write) -> Result<u64, TraceError>
    where
        Self: Sized,
    {
        text::write_json(self, job, out)
    }

    /// Feeds all events to `narrator`. Stops early if `write_error` is set.
    fn narrate<'s>(
        &'s self,
        narrator: &mut Narrator<'s, impl FnMut(Time, &Sentence<'s>)>,
        write_error: &WriteErrorSlot,
    ) -> Result<(), TraceError>;
}

/// Returns whether the stories and charts of `scenario` show the letters of messages. They mean nothing in a protocol
/// of the user's.
fn has_letters(scenario: &Scenario) -> bool {
    !scenario.configured_policy().is_custom()
}

/// Adds the nodes in `row` to `participants`, the nodes that get a lifeline. If the row is a
/// message, also reserves width for `label`. In the chart of a single `job`, an event that concerns
/// no job does not add its node.
fn add_participants(
    participants: &mut Participants<'_>,
    job: Option<JobId>,
    row: &ChartRow,
    label: &str,
) {
    match row {
        ChartRow::Message(departure, _) => participants.add_message(departure, label),
        ChartRow::Mark(EventMark { node: Some(node), .. })
            if job.is_none() || !row.is_network_event() =>
        {
            participants.add_node(*node);
        }
        ChartRow::Mark(_) | ChartRow::StateChange(_) | ChartRow::Closing(_) => {}
    }
}

/// Returns whether `row` is shown. A state change is hidden if its node has no lifeline. In the
/// chart of a single `job`, the same applies to a mark (an event other than a message). Marks on a
/// LAN or bridge are always shown.
fn is_visible(participants: &Participants<'_>, job: Option<JobId>, row: &ChartRow) -> bool {
    match row {
        ChartRow::Mark(EventMark { node: Some(node), .. }) => {
            job.is_none() || participants.contains(*node)
        }
        ChartRow::StateChange(change) => participants.contains(change.node),
        ChartRow::Mark(_) | ChartRow::Message(..) | ChartRow::Closing(_) => true,
    }
}

/// Returns the names of a message's sender, receiver and medium.
fn route_names<'s>(
    scenario: &'s Scenario,
    departure: &Departure,
) -> (&'s str, &'s str, &'static str) {
    let medium = match departure.way {
        Medium::Lan => "lan",
        Medium::Pstn => "pstn",
    };
    (node_name(scenario, departure.from), node_name(scenario, departure.to), medium)
}
