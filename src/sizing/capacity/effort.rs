//! Limits the number of runs and candidates. Large sites get fewer, because one line more or less
//! makes little difference there and every run is expensive.

use crate::scenario::Scenario;
use crate::sizing::cases::evaluation::{RunLimit, has_uneven_runs, is_large_site};

/// The limit on the runs for each step of headroom, if a run has `MANY_FAXES`.
const HEADROOM_RUNS: u32 = 24;
/// Replaces `HEADROOM_RUNS` if runs have few faxes or differ a lot.
const UNEVEN_RUNS: u32 = 60;
/// At a large site, the capacities tried differ by at least this factor. With its few runs,
/// closer ones do not differ significantly.
const LARGE_SITE_STEP: f64 = 1.03;

/// The figures of a report are based on at least this many runs, unless the user allows fewer.
pub(super) const MIN_REPORTED_RUNS: u32 = 20;
/// With more faxes than this in a run, half of `MIN_REPORTED_RUNS` are enough.
const MANY_FAXES: f64 = 3_000.0;

/// Returns the limit on the runs for each step of a search for headroom.
pub(super) fn headroom_runs(scenario: &Scenario) -> u32 {
    let has_many_faxes = scenario.simulated_faxes() > MANY_FAXES;
    if has_many_faxes && !has_uneven_runs(scenario) { HEADROOM_RUNS } else { UNEVEN_RUNS }
}

/// Returns the number of runs on which the figures of a report are based, at least.
pub(super) fn reported_runs(scenario: &Scenario, limit: RunLimit) -> u32 {
    let has_many_faxes = scenario.simulated_faxes() > MANY_FAXES;
    limit.usual.min(if has_many_faxes { MIN_REPORTED_RUNS / 2 } else { MIN_REPORTED_RUNS })
}

/// Returns those of `capacities` that are worth trying within `limit`. The largest is
/// always among them.
pub(super) fn capacities_to_try(
    scenario: &Scenario,
    limit: RunLimit,
    capacities: &[u32],
) -> Vec<u32> {
    let mut kept = capacities.to_vec();
    if is_large_site(scenario) && limit.usual <= RunLimit::least_runs(scenario) {
        kept.dedup_by(|next, previous| {
            f64::from(*next) < (f64::from(*previous) * LARGE_SITE_STEP).round()
                && Some(&*next) != capacities.last()
        });
    }
    kept
}
