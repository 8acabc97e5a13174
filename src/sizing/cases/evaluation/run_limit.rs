//! The budget for deciding one case of one design. A run of a small site shows few calls and costs
//! little, so the budget counts simulated faxes rather than runs.

use crate::analysis::experiment::busy_hour::busy_hour;
use crate::record::window::Window;
use crate::scenario::Scenario;

/// Decides a blocking probability of half or twice a limit of 1 % in one hour of a day.
const FAX_BUDGET: f64 = 800_000.0;

/// Setting up a run takes about as long as simulating this many faxes.
pub(crate) const RUN_OVERHEAD: f64 = 20.0;

/// A rough answer gets the budget divided by this.
const ROUGH_DIVISOR: u32 = 10;

/// The faxes in the outages of one case, with which a search decides a blocking probability of half
/// a limit of 1 %.
const SCREENING_BUDGET: f64 = 25_000.0;

/// The limits on the runs of one case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RunLimit {
    /// The runs after which a value that is known to be near its limit stays inconclusive.
    pub(crate) usual: u32,
    /// The runs that are allowed while the value is known less precisely than that.
    pub(crate) most: u32,
    /// Whether the user or a saved search has set the runs, so that there is no budget.
    pub(crate) is_fixed: bool,
}

impl RunLimit {
    /// Creates the limit of `--replications`.
    pub(crate) const fn fixed(runs: u32) -> Self {
        Self { usual: runs, most: runs, is_fixed: true }
    }

    /// Returns the limit for `scenario`, unless the user has `chosen` one.
    pub(crate) fn new(chosen: Option<u32>, scenario: &Scenario) -> Self {
        let usual = Self::least_runs(scenario);
        if let Some(runs) = chosen {
            return Self::fixed(runs);
        }
        let affordable = FAX_BUDGET / (scenario.simulated_faxes() + RUN_OVERHEAD);
        Self { usual, most: usual.max(affordable as u32), is_fixed: false }
    }

    /// Returns the runs that are allowed whatever they cost. A large site needs fewer, because one
    /// line more or less makes little difference there.
    pub(crate) fn least_runs(scenario: &Scenario) -> u32 {
        match (is_large_site(scenario), has_uneven_runs(scenario)) {
            (false, _) => 200,
            (true, false) => 25,
            (true, true) => 60,
        }
    }

    /// Returns the runs that a search may spend on one case of a candidate. If the user has `chosen`
    /// the runs that confirm its result, it spends no more than a few times as many.
    pub(crate) fn screening_runs(chosen: Option<u32>, scenario: &Scenario, outage: Window) -> u32 {
        // Targets also cover the first hour of a long outage.
        let hours = (outage.length().as_secs_f64() / 3_600.0).max(1.0);
        let affordable =
            SCREENING_BUDGET / (scenario.expected_faxes_in(outage) / hours + RUN_OVERHEAD);
        let least = Self::least_screening_runs(scenario);
        (affordable as u32).min(chosen.map_or(u32::MAX, |runs| 4 * runs)).max(least)
    }

    /// Returns the runs that a search may spend on one case of a candidate, whatever they cost.
    pub(crate) fn least_screening_runs(scenario: &Scenario) -> u32 {
        if has_uneven_runs(scenario) { 60 } else { 20 }
    }

    /// Returns the faxes that a verdict near its limit may simulate in `scenario`, or the default if that is more.
    pub(crate) fn faxes_per_verdict(self, scenario: &Scenario) -> f64 {
        FAX_BUDGET.max(f64::from(self.most) * (scenario.simulated_faxes() + RUN_OVERHEAD))
    }

    /// Returns the limit for a rough answer, which usually gets at most `runs`.
    pub(crate) fn rough(self, runs: u32) -> Self {
        let usual = self.usual.min(runs);
        let most = if self.is_fixed { usual } else { usual.max(self.most / ROUGH_DIVISOR) };
        Self { usual, most, ..self }
    }
}

/// A large site has more faxes than this in its busy hour, and ten times as many in a run.
const LARGE_SITE_HOURLY_FAXES: f64 = 2_500.0;

pub(crate) fn is_large_site(scenario: &Scenario) -> bool {
    let hour = busy_hour(scenario);
    let hourly_faxes = scenario.expected_faxes_in(Window { from: hour.begin, until: hour.end });
    hourly_faxes.min(scenario.simulated_faxes() / 10.0) > LARGE_SITE_HOURLY_FAXES
}

pub(crate) fn has_uneven_runs(scenario: &Scenario) -> bool {
    scenario.has_day_variation() || scenario.has_random_surges()
}
