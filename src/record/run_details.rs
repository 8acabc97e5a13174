//! The data that a study's charts need besides its findings.

use super::alternatives::Alternative;
use super::load_balance::AlternativeLoad;
use super::outage_account::OutageCourse;
use super::state_history::StateHistory;
use super::time_series::OutagePeriod;
use super::window::Window;
use crate::base::statistics::interval::MeanEstimate;
use crate::base::units::Span;

/// The percentiles that every run records of each time.
pub(crate) const PERCENTILES: [u8; 3] = [50, 95, 99];

#[derive(Default)]
pub(crate) struct RunDetails {
    /// Some alternatives, each with the values of all metrics in each of its runs.
    pub(crate) runs: Vec<(Alternative, Vec<Vec<Option<f64>>>)>,
    pub(crate) loads: Vec<AlternativeLoad>,
    pub(crate) percentiles: Option<TimePercentiles>,
    pub(crate) first_runs: Vec<FirstRun>,
    /// Whether the charts of undelivered faxes and of a fax's time are drawn, from the study's context.
    pub(crate) has_losses: bool,
    pub(crate) has_times: bool,
}

/// The [`PERCENTILES`] of a delivery time, in seconds.
pub(crate) struct TimePercentiles {
    /// The index of the study's metric that is one of them.
    pub(crate) metric: usize,
    pub(crate) means: Vec<(Alternative, Vec<MeanEstimate>)>,
}

/// The course of an alternative's first run.
#[derive(Clone)]
pub(crate) struct FirstRun {
    pub(crate) alternative: Alternative,
    /// The start of the run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    pub(crate) measured: Window,
    /// The mean number of waiting faxes in equal intervals of `measured`.
    pub(crate) backlog: Vec<f64>,
    pub(crate) outages: Vec<OutagePeriod>,
    pub(crate) outage_course: OutageCourse,
    /// The state at every moment, if the page animates this run.
    pub(crate) history: Option<StateHistory>,
}
