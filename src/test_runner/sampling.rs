//! Decides how many runs judge a claim, so that no lucky seed passes it.

use crate::record::metrics;
use crate::scenario::fault_odds::CHECK_BUDGET;
use crate::scenario::{Comparison, MetricClaim, Scenario};

/// The numbers of runs after which a limit without `replications` is judged, until it is decided. A limit
/// that must hold in each run is decided by the first, unless random faults need more.
pub(super) const RUN_COUNTS: [usize; 5] = [20, 40, 80, 160, 200];

/// Returns whether runs with forced faults can judge `claim`. They cannot say how long or how often a site is down.
pub(super) fn accepts_forced_faults(claim: &MetricClaim) -> bool {
    Sampling::of_random_scenario(claim) == Sampling::EachRun
        && !metrics::is_about_outages(&claim.measure)
}

/// Returns the most runs that a check of `scenario` makes for the sake of its random faults.
pub(super) fn affordable_runs(scenario: &Scenario) -> u32 {
    let is_affordable = |&count: &usize| count as f64 * scenario.run_cost() <= CHECK_BUDGET;
    RUN_COUNTS.into_iter().rfind(is_affordable).unwrap_or(RUN_COUNTS[0]) as u32
}

/// The way in which the runs of a check decide its claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sampling {
    /// The run with the scenario's own seed decides.
    OneRun,
    /// The claim must hold in each run, because a mean would hide the run that breaks it.
    EachRun,
    /// The confidence interval of the mean decides.
    Mean,
}

impl Sampling {
    /// Returns the sampling of a `claim` whose expectation states several replications.
    pub(super) fn of_replications(claim: &MetricClaim) -> Self {
        if is_bound(claim) && metrics::is_extremum(&claim.measure) {
            Self::EachRun
        } else {
            Self::Mean
        }
    }

    /// Returns the sampling of a `claim` about a random scenario, whose expectation states no replications.
    pub(super) fn of_random_scenario(claim: &MetricClaim) -> Self {
        let allows_no_exception = match claim.comparison {
            Comparison::Equal | Comparison::AtMost => claim.limit == 0.0,
            Comparison::AtLeast => claim.limit >= 1.0 && metrics::is_fraction(&claim.measure),
            _ => false,
        };
        if allows_no_exception {
            Self::EachRun
        } else if is_bound(claim) {
            Self::of_replications(claim)
        } else {
            Self::OneRun
        }
    }

    /// Returns the words that follow a claim which is judged in `count` runs.
    pub(super) fn describe(self, count: usize) -> String {
        match self {
            Self::OneRun => String::new(),
            Self::EachRun => format!(", in each of {count} runs"),
            Self::Mean => format!(", mean of {count} runs"),
        }
    }
}

const fn is_bound(claim: &MetricClaim) -> bool {
    use Comparison::{AtLeast, AtMost, Less, More};
    matches!(claim.comparison, Less | AtMost | More | AtLeast)
}
