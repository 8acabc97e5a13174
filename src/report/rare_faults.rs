//! Words what runs cannot show, because a random fault is too rare for them.

use super::format;
use crate::base::words::join_truncated;
use crate::scenario::Scenario;
use crate::scenario::fault_odds::RandomFailure;

const MAX_NAMED: usize = 3;

/// Returns a phrase such as "the runs are too few for a failure of fax1 (once in 90 d)". There must be `failures`.
pub(crate) fn describe(failures: &[RandomFailure]) -> String {
    let mut names = Vec::new();
    for RandomFailure { name, interval_seconds, .. } in failures {
        names.push(format!("{name} (once in {})", interval(*interval_seconds)));
    }
    format!("the runs are too few for a failure of {}", join_truncated(names, MAX_NAMED))
}

fn interval(seconds: f64) -> String {
    let days = seconds / 86_400.0;
    if days < 2.0 { format::short_span(seconds) } else { format!("{days:.0} d") }
}

/// Says how so many `runs` of `scenario` could cover `failure`.
pub(crate) fn remedy(failure: &RandomFailure, scenario: &Scenario, runs: u32) -> String {
    format!(
        "set `length = \"{}\"`, or run `{}`, which computes a year",
        failure.length_for(scenario, runs),
        format::command("failover")
    )
}
