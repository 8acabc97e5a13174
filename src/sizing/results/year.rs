//! An average year of a scenario's random failures: downtime, missed faxes, and their causes.

use crate::base::statistics::interval::Interval;

/// The length of a year of 365 days, in seconds.
pub(crate) const YEAR: f64 = 365.0 * 86_400.0;

/// The long-run averages of a year.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Year {
    pub(crate) downtime: Result<YearlyDowntime, Obstacle>,
    pub(crate) missed: Result<YearlyMissed, Obstacle>,
    /// The parts that fail at random, worst first.
    pub(crate) parts: Vec<PartShare>,
    /// The names of the active faults that are left out, because they do not recur at random.
    pub(crate) scheduled_faults: Vec<String>,
    /// Whether drains or disturbances are left out.
    pub(crate) omits_drains: bool,
}

/// The reason why a figure is not given.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// Too many parts are down at once, too much of the time.
    TooManyFailures,
    /// Simulating enough outages would take too long.
    LongRepairs,
    /// The traffic with this name is not defined beyond the end of the run.
    FiniteTraffic(String),
}

/// The expected downtime in a year, in seconds, as in [`crate::record::service::ServiceRecord`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct YearlyDowntime {
    pub(crate) any: f64,
    /// Indexed by direction. `None` for a direction without traffic.
    pub(crate) by_direction: [Option<f64>; 3],
    pub(crate) weighted: f64,
    /// The time in combinations of failures that were too rare to examine. Each downtime may be
    /// longer by this much.
    pub(crate) unexamined: f64,
    /// The half-width of the 95 % interval of `any`, which is 0 unless a part of it was sampled.
    pub(crate) margin: f64,
}

/// The faxes that failures add to those that never arrive.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct YearlyMissed {
    pub(crate) faxes: f64,
    pub(crate) interval: Interval,
    /// The expected number of all faxes in a year.
    pub(crate) offered: f64,
    /// The number of outages that were simulated.
    pub(crate) outages: usize,
    /// The number of them whose backlog had not cleared when their run ended.
    pub(crate) unrecovered: usize,
    pub(crate) simulated_days: f64,
}

/// The contribution of one part to a year.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PartShare {
    /// The name, as in the `part` key of `[[faults]]`.
    pub(crate) part: String,
    /// The number of failures. This and `downtime` are 0 unless [`Year::downtime`] is known.
    pub(crate) failures: f64,
    /// The service downtime attributed to the part, in seconds.
    pub(crate) downtime: f64,
    /// The missed faxes attributed to the part. 0 unless [`Year::missed`] is known.
    pub(crate) missed: f64,
}
