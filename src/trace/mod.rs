//! Builds traces of runs and replays: sequence charts, stories, films, and events for Perfetto.
//!
//! Every format is made from a [`Play`]: a [`Run`] of a scenario, a [`judged`] run, or the [`replay`] of a
//! log. The caller supplies the writer and, through a [`Driver`], progress and cancellation.

mod cast;
pub(crate) mod chrome;
mod drawn;
pub(crate) mod film;
pub(crate) mod judged;
pub(crate) mod news;
pub(crate) mod picture;
pub(crate) mod replay;
pub(crate) mod report;
mod rows;
mod run;
pub(crate) mod story;
pub(crate) mod text;

use std::cell::RefCell;
use std::io;

use crate::ids::JobId;
use crate::protocol::Medium;
use crate::report::format::Timestamp;
use crate::report::story::Sentence;
use crate::scenario::Scenario;
use crate::simulation::Departure;
use crate::units::{Span, Time};
use cast::{Cast, name};
use rows::{Mark, Row};
pub(crate) use run::{Driver, Run, RunError};
use story::Teller;

/// Why a trace could not be made.
#[derive(Debug)]
pub(crate) enum TraceError {
    /// The run was cancelled or could not start.
    Run(RunError),
    /// The writer failed.
    Write(io::Error),
    /// The scenario has more servers than an animation can show.
    TooManyServers { max: usize },
    /// The run has more messages than an animation can show.
    TooManyMessages { count: usize, max: usize },
}

impl From<RunError> for TraceError {
    fn from(error: RunError) -> Self {
        Self::Run(error)
    }
}

/// Holds the first write error of an observer, which cannot return it. The run stops once it is set.
type WriteErrorSlot = RefCell<Option<io::Error>>;

/// What is shown; it can be played again and again, and is the same each time.
pub(crate) trait Play {
    /// How there can be fewer rows.
    const LESS: &'static str;

    /// The names of all who take part.
    fn scenario(&self) -> &Scenario;

    /// Where an instant of it stands.
    fn at(now: Time) -> Timestamp;

    /// The time of the week at its start, if its story has times of day.
    fn start(&self) -> Option<Span> {
        None
    }

    /// Plays it as long as more is wanted, and has `see` see its rows: all, or those of one job.
    fn rows(
        &self,
        job: Option<JobId>,
        see: &mut dyn FnMut(Time, &Row),
        wanted: &dyn Fn() -> bool,
    ) -> Result<(), TraceError>;

    /// Plays it before a teller, unless there is trouble.
    fn tell<'s>(
        &'s self,
        teller: &mut Teller<'s, impl FnMut(Time, &Sentence<'s>)>,
        trouble: &WriteErrorSlot,
    ) -> Result<(), TraceError>;
}

/// Those join who send or receive a message, and those to whom something else happens that was asked for:
/// everything, or what is about the job.
fn join(cast: &mut Cast<'_>, job: Option<JobId>, row: &Row, words: &str) {
    match row {
        Row::Message(departure, _) => cast.add(departure, words),
        Row::Mark(Mark { on: Some(on), .. }) if job.is_none() || !row.is_of_network() => {
            cast.add_node(*on);
        }
        Row::Mark(_) | Row::Change(_) | Row::Closing(_) => {}
    }
}

/// Whether a row is to be seen where one job is shown: of the network, only what happens to those who
/// take part, or to a LAN or bridge.
fn is_seen(cast: &Cast<'_>, job: Option<JobId>, row: &Row) -> bool {
    match row {
        Row::Mark(Mark { on: Some(on), .. }) => job.is_none() || cast.has(*on),
        Row::Change(change) => cast.has(change.on),
        Row::Mark(_) | Row::Message(..) | Row::Closing(_) => true,
    }
}

/// Sender, receiver and way in words.
fn ends<'s>(scenario: &'s Scenario, departure: &Departure) -> (&'s str, &'s str, &'static str) {
    let way = match departure.way {
        Medium::Lan => "lan",
        Medium::Pstn => "pstn",
    };
    (name(scenario, departure.from), name(scenario, departure.to), way)
}
