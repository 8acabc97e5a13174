//! Uses excerpts, which simulate only the faxes around the windows that targets look at, to save
//! most of the cost of a run.
//!
//! An excerpt starts with an idle site, so its value may be too good. That cannot make a target
//! look missed, provided that less traffic is never worse. Before a target counts as met, the mean
//! over many excerpts is corrected by its mean difference from a few full runs with the same seeds.
//! This is a two-level Monte Carlo estimator (Giles 2008, Operations Research 56, 607-617). It is
//! unbiased for any lead-in, but a few full runs cannot reveal a difference that is large and rare.
//! So excerpts are not used where a backlog may reach into their windows on some days only.

use super::criteria::{Criteria, TargetCheck};
use crate::base::ordering::StableSort as _;
use crate::base::statistics::estimate::PooledSample;
use crate::base::statistics::moments::Moments;
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::run_row::RunRow;
use crate::record::window::Window;
use crate::scenario::{FaultSchedule, Scenario};

/// The shortest time for which traffic is offered before a window.
const MIN_LEAD_IN: Span = Span::from_secs(900);
/// If a fax of a full run waits this long for a line or channel, a longer backlog on another day
/// could outlast the lead-in.
pub(crate) const LONG_LINE_WAIT: Span = Span::from_secs(300);
/// The lead-in also covers this many mean call durations, where the scenario states them.
const LEAD_IN_CALLS: f64 = 8.0;
/// Excerpts are worthwhile only up to this fraction of the faxes of a run.
const MAX_COST: f64 = 0.4;

/// The excerpts of a scenario, and the checks that they can measure.
#[derive(Clone, Debug)]
pub(crate) struct ExcerptPlan {
    /// The windows with traffic, lead-ins included. They are disjoint and in order.
    pub(crate) windows: Vec<Window>,
    /// The checks that lie within the windows. The probes are those of a full run.
    pub(crate) criteria: Criteria,
}

impl ExcerptPlan {
    /// Covers as many of the checks as `MAX_COST` allows, the cheapest first. Returns `None` if
    /// that is none.
    pub(crate) fn new(scenario: &Scenario, criteria: &Criteria) -> Option<Self> {
        if has_rare_backlogs(scenario) || !scenario.allows_excerpts() {
            return None;
        }
        let cost = |windows: &[Window]| -> f64 {
            windows.iter().map(|window| scenario.expected_faxes_in(*window)).sum()
        };
        let mut options: Vec<(usize, Vec<Window>)> = (0..criteria.checks.len())
            .filter_map(|check| Some((check, windows_for(scenario, criteria, check)?)))
            .collect();
        options.stable_sort_by(|a, b| cost(&a.1).total_cmp(&cost(&b.1)));
        let mut windows = Vec::new();
        let mut checks = Vec::new();
        for (check, own_windows) in options {
            let joined = merge([&windows[..], &own_windows].concat());
            if cost(&joined) <= MAX_COST * scenario.simulated_faxes() {
                windows = joined;
                checks.push(criteria.checks[check].clone());
            }
        }
        (!windows.is_empty()).then(|| Self { windows, criteria: criteria.with_checks(checks) })
    }

    /// Covers every check that an excerpt can measure. Returns `None` if that leaves a target without
    /// any.
    pub(crate) fn for_all_targets(scenario: &Scenario, criteria: &Criteria) -> Option<Self> {
        if has_rare_backlogs(scenario) || !scenario.has_separable_faxes() {
            return None;
        }
        let mut windows = Vec::new();
        let mut checks = Vec::new();
        for (index, check) in criteria.checks.iter().enumerate() {
            if let Some(own_windows) = windows_for(scenario, criteria, index) {
                windows.extend(own_windows);
                checks.push(check.clone());
            }
        }
        let covered = criteria.with_checks(checks);
        let is_complete =
            criteria.checks.iter().all(|check| covered.checks_of(check.target).next().is_some());
        is_complete.then(|| Self { windows: merge(windows), criteria: covered })
    }
}

/// Returns whether random failures or batches cause backlogs, which are too rare for a few full runs to correct
/// for them.
fn has_rare_backlogs(scenario: &Scenario) -> bool {
    let has_random_faults = scenario
        .faults
        .iter()
        .any(|fault| fault.active && !matches!(fault.when, FaultSchedule::At { .. }));
    has_random_faults || scenario.has_random_surges()
}

/// Returns the windows that an excerpt needs for the check at index `check`, or `None` if the check
/// depends on the whole run.
fn windows_for(scenario: &Scenario, criteria: &Criteria, check: usize) -> Option<Vec<Window>> {
    // Less traffic is known to be no worse only for a fraction of the faxes offered, or of inbound
    // calls. A backlog adds outbound calls, which may succeed and so improve a fraction of calls.
    let probe = criteria.probe_of(check);
    metrics::denominator(&probe.metric)?;
    let counts_outbound_calls = metrics::is_about_calls(&probe.metric)
        && metrics::direction(&probe.metric) != Some(Direction::Incoming)
        && scenario.has_traffic(scenario.measured_window(), Some(Direction::Outgoing));
    if counts_outbound_calls {
        return None;
    }
    let is_busy_hour = metrics::without_busy_hour(&probe.metric) != probe.metric;
    let measured = match probe.window {
        Some(window) => vec![window],
        None if is_busy_hour
            && scenario.allows_excerpts()
            && metrics::part(&probe.metric).is_none() =>
        {
            scenario
                .busy_hours_of_calls(metrics::direction(&probe.metric) == Some(Direction::Incoming))
        }
        None => return None,
    };
    let active = scenario.traffic.iter().filter(|traffic| traffic.active);
    let longest_call = active.filter_map(|it| it.mean_call_secs(scenario)).fold(0.0, f64::max);
    let lead_in = MIN_LEAD_IN.max(Span::from_secs_f64(LEAD_IN_CALLS * longest_call));
    let with_lead_in = |window: Window| Window {
        from: Time::from_nanos(window.from.as_nanos().saturating_sub(lead_in.as_nanos())),
        ..window
    };
    Some(merge(measured.into_iter().map(with_lead_in).collect()))
}

/// Returns the union of `windows`, as disjoint windows in order.
fn merge(mut windows: Vec<Window>) -> Vec<Window> {
    windows.stable_sort_by_key(|window| window.from);
    windows.dedup_by(|next, previous| {
        let overlaps = next.from <= previous.until;
        if overlaps {
            previous.until = previous.until.max(next.until);
        }
        overlaps
    });
    windows
}

/// The value of a fraction in full runs, estimated from many excerpts and fewer full runs.
#[derive(Clone, Copy, Debug)]
pub(super) struct CorrectedEstimate {
    value: f64,
    /// The variance that the estimate would have with as many full runs as excerpts.
    sampling_variance: f64,
    /// The variance that comes from having fewer full runs.
    correction_variance: f64,
    full_runs: usize,
    excerpts: usize,
}

impl CorrectedEstimate {
    /// Estimates the value of `check`. The first excerpts have the seeds of `full_runs`. Returns
    /// `None` unless there are at least two full runs, and more excerpts, of which some have a
    /// value.
    pub(super) fn new<R: AsRef<RunRow>>(
        check: &TargetCheck,
        full_runs: &[R],
        excerpts: &[R],
    ) -> Option<Self> {
        if !(2..excerpts.len()).contains(&full_runs.len()) {
            return None;
        }
        let sample: PooledSample =
            excerpts.iter().filter_map(|run| check.observe(run.as_ref())).collect();
        let estimate = sample.estimate(true);
        let pooled = estimate.value()?;
        let mean_weight = estimate.trials? / excerpts.len() as f64;
        // The linearization of the ratio estimator.
        let residual = |run: &R| {
            let measured = check.observe(run.as_ref());
            measured.map_or(0.0, |run| (run.value - pooled) * run.weight_or_one() / mean_weight)
        };
        let variance = |runs: &[R]| runs.iter().map(residual).collect::<Moments>().variance();
        let differences: Moments = full_runs
            .iter()
            .zip(excerpts)
            .map(|(full, it)| residual(full) - residual(it))
            .collect();
        // Full runs may vary more than excerpts do.
        let extra_variance = variance(full_runs)? - variance(&excerpts[..full_runs.len()])?;
        let [few, many] = [full_runs.len(), excerpts.len()].map(|count| count as f64);
        Some(Self {
            value: (pooled + differences.mean()?).clamp(0.0, 1.0),
            sampling_variance: (variance(excerpts)? + extra_variance.max(0.0)) / many,
            correction_variance: differences.variance()? * (1.0 / few - 1.0 / many),
            full_runs: full_runs.len(),
            excerpts: excerpts.len(),
        })
    }

    /// Returns the moments of a sample with the estimate as its mean, and with the
    /// same standard error. Its degrees of freedom follow Satterthwaite (1946, Biometrics Bulletin
    /// 2, 110-114).
    pub(super) fn moments(&self) -> Moments {
        let variance = self.sampling_variance + self.correction_variance;
        let term = |part: f64, count: usize| part * part / (count - 1) as f64;
        let count = if self.correction_variance > 0.0 {
            let terms = term(self.sampling_variance, self.excerpts)
                + term(self.correction_variance, self.full_runs);
            ((variance * variance / terms) as usize + 1).clamp(self.full_runs, self.excerpts)
        } else {
            self.excerpts
        };
        Moments::from_summary(count as u64, self.value, variance * count as f64)
    }

    /// Returns the estimate that further full runs are expected to give. Returns `None` while the
    /// correction is the larger source of error, because they may then change the value a lot.
    pub(super) fn with_all_full_runs(self) -> Option<Self> {
        (self.correction_variance <= self.sampling_variance)
            .then_some(Self { correction_variance: 0.0, ..self })
    }
}

#[cfg(test)]
mod tests;
