//! Says how often the random faults of a scenario happen, and so how many runs can judge a limit. A failure that
//! never happened proves nothing, however well the runs agree. `test`, `compare` and `plan` share these rules.

use super::calendar::DAY;
use super::{Fault, FaultSchedule, MetricClaim, Scenario};
use crate::base::ordering::StableSort as _;
use crate::base::units::Span;
use crate::record::metrics;

/// Runs cover a failure if it is expected this many times in them. They then all lack it once in 150 times.
const MIN_FAILURES: f64 = 5.0;

/// The option that makes the rare faults happen.
pub(crate) const FORCE_FAULTS: &str = "force-faults=true";

/// The most faxes that the runs of a check may simulate. A wrong or missing answer costs more in CI than the wait.
pub(crate) const CHECK_BUDGET: f64 = 2e7;

/// A fax under a `--node` takes about as long as this many under a built-in policy.
const NODE_FACTOR: f64 = 200.0;

/// A random fault, or two that overlap.
#[derive(Clone, Debug)]
pub(crate) struct RandomFailure {
    /// Such as `fax1`, or `fax1 and fax2 at once`.
    pub(crate) name: String,
    /// The mean time from one failure to the next.
    pub(crate) interval_seconds: f64,
    /// The share of the time for which it lasts.
    down_share: f64,
    /// The expected number in one run.
    per_run: f64,
}

impl RandomFailure {
    /// Returns the number of runs that cover this failure.
    pub(crate) fn runs_needed(&self) -> u32 {
        // Rounding errors must not add a run.
        (MIN_FAILURES / self.per_run - 1e-9).ceil() as u32
    }

    /// Returns the `length`, in whole days, with which so many `runs` of `scenario` cover this failure.
    pub(crate) fn length_for(&self, scenario: &Scenario, runs: u32) -> Span {
        let seconds = MIN_FAILURES * self.interval_seconds / f64::from(runs);
        DAY * ((seconds + scenario.warm_up.as_secs_f64()) / DAY.as_secs_f64()).ceil() as u64
    }

    /// Returns the failure of both at once. It begins when either fails while the other is down.
    fn overlap(&self, other: &Self) -> Self {
        let rate =
            self.down_share / other.interval_seconds + other.down_share / self.interval_seconds;
        Self {
            name: format!("{} and {} at once", self.name, other.name),
            interval_seconds: 1.0 / rate,
            down_share: self.down_share * other.down_share,
            per_run: self.down_share * other.per_run + other.down_share * self.per_run,
        }
    }
}

/// The random failures of a scenario.
#[derive(Clone, Debug, Default)]
pub(crate) struct FaultOdds {
    /// One for each fault, the rarest first.
    faults: Vec<RandomFailure>,
    measured_seconds: f64,
}

impl FaultOdds {
    pub(crate) fn of(scenario: &Scenario) -> Self {
        let forced = if scenario.force_faults { scenario.seldom_faults() } else { Vec::new() };
        let mut faults = Vec::new();
        for (index, mut failure) in scenario.random_faults() {
            if forced.contains(&index) {
                failure.per_run += 1.0 / forced.len() as f64;
            }
            faults.push(failure);
        }
        sort_rarest_first(&mut faults);
        Self { faults, measured_seconds: scenario.measured_window().length().as_secs_f64() }
    }

    /// Returns the faults that so many `runs` do not cover, the rarest first.
    pub(crate) fn rare_in(&self, runs: u32) -> &[RandomFailure] {
        &self.faults[..self.faults.partition_point(|fault| fault.runs_needed() > runs)]
    }

    /// Returns the runs that cover every fault which the `most` runs would cover.
    pub(crate) fn runs_to_cover(&self, most: u32) -> u32 {
        self.faults.get(self.rare_in(most).len()).map_or(0, RandomFailure::runs_needed)
    }

    /// Returns the rarest failure that the runs must cover before `claim` can pass with this `value`.
    ///
    /// A claim about outages needs every fault. Any other share needs as many as could use up its margin. The same
    /// holds for two faults at once and an availability, since a redundant site is down only then.
    pub(crate) fn needed_for(&self, claim: &MetricClaim, value: f64) -> Option<RandomFailure> {
        let mut margin = (value - claim.limit).abs();
        if !metrics::is_about_outages(&claim.measure) {
            let is_share = metrics::is_fraction(&claim.measure);
            return if is_share { first_beyond(&self.faults, margin) } else { None };
        }
        let mut needed = Vec::from_iter(self.faults.first().cloned());
        if metrics::is_about_availability(&claim.measure) {
            if !metrics::is_fraction(&claim.measure) {
                margin /= self.measured_seconds;
            }
            needed.extend(first_beyond(&self.overlaps(), margin));
        }
        sort_rarest_first(&mut needed);
        needed.into_iter().next()
    }

    fn overlaps(&self) -> Vec<RandomFailure> {
        let mut overlaps = Vec::new();
        for (index, fault) in self.faults.iter().enumerate() {
            overlaps.extend(self.faults[index + 1..].iter().map(|other| fault.overlap(other)));
        }
        sort_rarest_first(&mut overlaps);
        overlaps
    }
}

fn sort_rarest_first(failures: &mut [RandomFailure]) {
    failures.stable_sort_by(|first, second| first.per_run.total_cmp(&second.per_run));
}

/// Returns the first of `failures` with which their shares of the time add up to more than `margin`.
fn first_beyond(failures: &[RandomFailure], margin: f64) -> Option<RandomFailure> {
    let mut total = 0.0;
    for failure in failures {
        total += failure.down_share;
        if total > margin {
            return Some(failure.clone());
        }
    }
    None
}

impl Scenario {
    /// Returns the random faults that can happen, each with its index. A failure domain is one fault.
    fn random_faults(&self) -> Vec<(usize, RandomFailure)> {
        let exists = |fault: &Fault| {
            fault.part.server().is_none_or(|server| server.index() < self.hosts().len())
        };
        let mut faults = Vec::new();
        for (index, fault) in self.faults.iter().enumerate() {
            let FaultSchedule::Random { mean_time_to_failure, repair } = fault.when else {
                continue;
            };
            let joint = Fault::joint_range(&self.faults, index);
            if !fault.active || joint.start != index || !self.faults[joint].iter().any(exists) {
                continue;
            }
            let interval_seconds = (mean_time_to_failure + repair.mean()).as_secs_f64();
            let name = match self.domain_of_fault(index) {
                Some(domain) => domain.to_owned(),
                None => self.component(fault.part).path(),
            };
            let failure = RandomFailure {
                name,
                interval_seconds,
                down_share: repair.mean().as_secs_f64() / interval_seconds,
                per_run: self.measured_window().length().as_secs_f64() / interval_seconds,
            };
            faults.push((index, failure));
        }
        faults
    }

    /// Returns the indices of the random faults that are expected less than once in a run.
    fn seldom_faults(&self) -> Vec<usize> {
        let faults = self.random_faults().into_iter();
        faults.filter(|(_, failure)| failure.per_run < 1.0).map(|(index, _)| index).collect()
    }

    /// Returns the index of the fault whose turn it is with this seed, under `force-faults`.
    pub(crate) fn forced_fault(&self) -> Option<usize> {
        if !self.force_faults {
            return None;
        }
        let faults = self.seldom_faults();
        Some(faults[self.seed.checked_rem(faults.len() as u64)? as usize])
    }

    /// Returns whether so many `runs` leave out a fault that `force-faults` would add.
    pub(crate) fn needs_forced_faults(&self, runs: u32) -> bool {
        let odds = FaultOdds::of(self);
        !self.force_faults && odds.rare_in(runs).iter().any(|fault| fault.per_run < 1.0)
    }

    /// Returns the cost of one run, in faxes under a built-in policy.
    pub(crate) fn run_cost(&self) -> f64 {
        let factor = if self.configured_policy().program().is_some() { NODE_FACTOR } else { 1.0 };
        factor * self.simulated_faxes()
    }
}
