//! Limits the number of runs and candidates. Large sites get fewer, because one line more or less
//! makes little difference there and every run is expensive.

use crate::experiment::busy_hour::busy_hour;
use crate::record::window::Window;
use crate::scenario::Scenario;

/// The default limit on the runs for each capacity.
const MAX_RUNS: u32 = 200;
/// Replaces `MAX_RUNS` at a large site.
const LARGE_SITE_RUNS: u32 = 25;
/// The limit on the runs for each step of headroom, if a run has `MANY_FAXES`.
const HEADROOM_RUNS: u32 = 24;
/// Replaces the two limits above if runs differ a lot, so that the bad ones are sampled.
const UNEVEN_RUNS: u32 = 60;
/// A large site has more faxes than this in its busy hour, and ten times as many in a run.
const LARGE_SITE_HOURLY_FAXES: f64 = 2_500.0;
/// At a large site, the capacities tried differ by at least this factor. With `LARGE_SITE_RUNS`,
/// closer ones do not differ significantly.
const LARGE_SITE_STEP: f64 = 1.03;

/// The figures of a report are based on at least this many runs, unless the user allows fewer.
pub(super) const MIN_REPORTED_RUNS: u32 = 20;
/// With more faxes than this in a run, half of `MIN_REPORTED_RUNS` are enough.
const MANY_FAXES: f64 = 3_000.0;

fn is_large_site(scenario: &Scenario) -> bool {
    let hour = busy_hour(scenario);
    let hourly_faxes = scenario.expected_faxes_in(Window { from: hour.begin, until: hour.end });
    hourly_faxes.min(scenario.simulated_faxes() / 10.0) > LARGE_SITE_HOURLY_FAXES
}

fn has_uneven_runs(scenario: &Scenario) -> bool {
    scenario.has_day_variation() || scenario.has_random_surges()
}

/// Returns the limit on the runs for each step of a search for headroom.
pub(super) fn headroom_runs(scenario: &Scenario) -> u32 {
    let has_many_faxes = scenario.simulated_faxes() > MANY_FAXES;
    if has_many_faxes && !has_uneven_runs(scenario) { HEADROOM_RUNS } else { UNEVEN_RUNS }
}

/// Returns the default limit on the runs for each capacity.
pub(crate) fn default_max_runs(scenario: &Scenario) -> u32 {
    match (is_large_site(scenario), has_uneven_runs(scenario)) {
        (false, _) => MAX_RUNS,
        (true, false) => LARGE_SITE_RUNS,
        (true, true) => UNEVEN_RUNS,
    }
}

/// Returns the number of runs on which the figures of a report are based, at least.
pub(super) fn reported_runs(scenario: &Scenario, max_runs: u32) -> u32 {
    let has_many_faxes = scenario.simulated_faxes() > MANY_FAXES;
    max_runs.min(if has_many_faxes { MIN_REPORTED_RUNS / 2 } else { MIN_REPORTED_RUNS })
}

/// Returns those of `capacities` that are worth trying with `max_runs` runs each. The largest is
/// always among them.
pub(super) fn capacities_to_try(
    scenario: &Scenario,
    max_runs: u32,
    capacities: &[u32],
) -> Vec<u32> {
    let mut kept = capacities.to_vec();
    if is_large_site(scenario) && max_runs <= default_max_runs(scenario) {
        kept.dedup_by(|next, previous| {
            f64::from(*next) < (f64::from(*previous) * LARGE_SITE_STEP).round()
                && Some(&*next) != capacities.last()
        });
    }
    kept
}
