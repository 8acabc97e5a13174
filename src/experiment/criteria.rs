//! The criteria that a candidate configuration must meet. A target is a limit on a metric, and a
//! check is one target in one time window. A probe is a metric that each run measures, possibly
//! limited to a time window.

use super::cases::times;
use crate::record::events::Direction;
use crate::record::metrics::{self, canonical_name};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::calendar::DAY;
use crate::scenario::{MetricClaim, Scenario};
use crate::statistics::estimate::{Estimate, Observation, PooledSample};
use crate::units::Span;

const HOUR: Span = Span::from_secs(3_600);

/// Maximum number of scheduled outages to evaluate. Later ones are ignored.
const MAX_OUTAGES: usize = 32;

/// The service targets for capacity planning.
#[derive(Clone, Debug)]
pub(crate) struct Targets {
    /// The targets, each a limit on one metric, such as `calls.busy <= 2 %`.
    pub(crate) claims: Vec<MetricClaim>,
    /// Whether these are the default targets, used because the user gave none. Unlike a user's
    /// targets, they must also hold during the scenario's scheduled outages and in each peak
    /// hour.
    pub(crate) are_default: bool,
    /// For the site without a failure in a failure analysis: the times of the outages with which it is
    /// compared. Targets must hold in these and in each peak hour; a user's targets, only there.
    pub(crate) compared_windows: Option<Vec<Window>>,
    /// The number of default targets that follow the user's.
    pub(crate) added_defaults: usize,
}

/// The part of a run in which targets are evaluated.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Period {
    /// The whole measured period.
    WholeRun,
    /// An outage and the busy hour within it.
    Outage(Window),
    /// The whole run, plus an outage and the busy hour within it.
    RunAndOutage(Window),
}

impl Period {
    pub(crate) const fn outage(self) -> Option<Window> {
        match self {
            Self::WholeRun => None,
            Self::Outage(window) | Self::RunAndOutage(window) => Some(window),
        }
    }
}

/// One target in one time window.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TargetCheck {
    /// The index of the target in `Criteria::claims`.
    pub(crate) target: usize,
    /// Index of the probe that measures the target's metric.
    pub(crate) value_probe: usize,
    /// If the metric is pooled, the index of the probe for its denominator (calls or faxes).
    pub(crate) weight_probe: Option<usize>,
    /// The index of the probe that counts offered faxes, if the check ignores runs that offer none.
    /// This applies to metrics about faxes that cover the whole run.
    pub(crate) offered_probe: Option<usize>,
    /// For a time per fax, the probes that tell how many faxes have none.
    pub(crate) loss_probes: Option<LossProbes>,
    /// Whether it applies only in the cases whose [repair hour](Scenario::repair_hour) is its window.
    pub(crate) is_of_repair: bool,
}

/// The indices of two probes from which the faxes that never arrive follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LossProbes {
    offered: usize,
    outcome: usize,
    /// Whether `outcome` counts the delivered faxes rather than the undelivered ones.
    counts_delivered: bool,
}

impl TargetCheck {
    /// Returns whether this is a time per fax, and clearly most faxes of its window never arrive.
    /// The time of the few others then says nothing about the service.
    pub(super) fn are_most_undelivered(&self, runs: &[impl AsRef<[Option<f64>]>]) -> bool {
        let Some(probes) = self.loss_probes else { return false };
        let [count, offered] = [probes.outcome, probes.offered]
            .map(|probe| runs.iter().filter_map(|run| run.as_ref()[probe]).sum::<f64>());
        let undelivered = if probes.counts_delivered { offered - count } else { count };
        // The margin is two binomial standard deviations.
        undelivered > offered / 2.0 + offered.sqrt()
    }

    /// Returns the check's metric in `run`, which holds one value per probe. Returns `None` if the run
    /// has no value, or no faxes although the check requires some.
    pub(super) fn observe(&self, run: &[Option<f64>]) -> Option<Observation> {
        let has_faxes = self.offered_probe.is_none_or(|at| run[at] > Some(0.0));
        let value = run[self.value_probe].filter(|_| has_faxes)?;
        Some(Observation { value, weight: self.weight_probe.and_then(|at| run[at]) })
    }
}

/// The checks for all targets, and the probes that each run must measure for them.
#[derive(Clone, Debug)]
pub(crate) struct Criteria {
    /// The targets, each a limit on one metric.
    pub(crate) claims: Vec<MetricClaim>,
    /// A target has no checks if it is evaluated only during an outage, and the outage has none of
    /// the traffic that its metric covers.
    pub(crate) checks: Vec<TargetCheck>,
    pub(crate) probes: Vec<WindowedMetric>,
    /// If the volume varies from day to day, the number of days in a run, which is at least 1.
    days_per_run: Option<f64>,
    /// Whether large batches make some runs far worse than most.
    pub(super) has_random_surges: bool,
    /// Whether runs can be made beyond those that decide a verdict, such as those that test a cause.
    pub(crate) allows_follow_up_runs: bool,
    /// Names the denominator of a pooled metric.
    pub(crate) weight_of: fn(&str) -> Option<String>,
    /// The windows of checks that belong to an outage.
    pub(crate) outage_windows: Vec<Window>,
    /// Whether runs with equally many calls count as repetitions, which need no minimum of calls.
    pub(crate) may_repeat: bool,
}

impl Criteria {
    pub(crate) fn new(scenario: &Scenario, targets: &Targets, period: Period) -> Self {
        let days = scenario.measured_window().length().as_secs_f64() / DAY.as_secs_f64();
        let mut criteria = Self {
            claims: targets.claims.clone(),
            checks: Vec::new(),
            probes: Vec::new(),
            days_per_run: scenario.has_day_variation().then_some(days.max(1.0)),
            has_random_surges: scenario.has_random_surges(),
            allows_follow_up_runs: true,
            weight_of: metrics::weight_of,
            outage_windows: Vec::new(),
            may_repeat: scenario.is_scripted(),
        };
        criteria.add_period(scenario, targets, period);
        criteria
    }

    /// Adds the checks of all targets in `period`.
    pub(super) fn add_period(&mut self, scenario: &Scenario, targets: &Targets, period: Period) {
        let has_whole_run = !matches!(period, Period::Outage(_));
        let mut outages = Vec::from_iter(period.outage());
        if has_whole_run && targets.are_default {
            outages.extend(scenario.scheduled_outages().into_iter().take(MAX_OUTAGES));
        }
        let defaults = Targets { are_default: true, compared_windows: None, ..targets.clone() };
        for (target, claim) in targets.claims.iter().enumerate() {
            let metric = canonical_name(&claim.measure);
            let all_hours_metric = metrics::without_busy_hour(&metric);
            for &outage in &outages {
                for window in outage_windows(scenario, all_hours_metric, outage) {
                    self.outage_windows.push(window);
                    self.add_check(target, all_hours_metric, Some(window));
                }
            }
            if has_whole_run {
                let is_added = target + targets.added_defaults >= targets.claims.len();
                let targets = if is_added { &defaults } else { targets };
                for (metric, window) in run_windows(scenario, &metric, targets, period) {
                    self.add_check(target, metric, window);
                }
            }
        }
    }

    /// Adds the checks of all targets in a [repair hour](Scenario::repair_hour).
    pub(super) fn add_repair_hour(&mut self, scenario: &Scenario, hour: Window) {
        if self.outage_windows.contains(&hour) {
            return;
        }
        self.outage_windows.push(hour);
        let first = self.checks.len();
        for target in 0..self.claims.len() {
            let metric = canonical_name(&self.claims[target].measure);
            let direction = metrics::direction(&metric);
            let has_faxes = direction.is_none_or(|measured| measured == Direction::Outgoing)
                || hour.length() == HOUR && scenario.has_traffic(hour, direction);
            if metrics::is_about_jobs(&metric) && has_faxes {
                self.add_check(target, metrics::without_busy_hour(&metric), Some(hour));
            }
        }
        self.checks[first..].iter_mut().for_each(|check| check.is_of_repair = true);
    }

    /// Returns these criteria with only the given `checks`.
    pub(super) fn with_checks(&self, checks: Vec<TargetCheck>) -> Self {
        Self { checks, ..self.clone() }
    }

    /// Adds a check of `metric` in `window` for the target at index `target`, unless that check
    /// exists already. Without a window, the check covers the whole run.
    fn add_check(&mut self, target: usize, metric: &str, window: Option<Window>) {
        let value_probe = self.ensure_probe(metric, window);
        let mut checks = self.checks.iter_mut();
        if let Some(check) =
            checks.find(|check| (check.target, check.value_probe) == (target, value_probe))
        {
            check.is_of_repair = false;
            return;
        }
        let weight_probe = self.ensure_weight_probe(metric, window);
        let needs_jobs = window.is_none() && metrics::is_about_jobs(metric);
        let offered_probe =
            needs_jobs.then(|| self.ensure_probe(&metrics::offered_metric(metric), None));
        let loss_probes = self.ensure_loss_probes(target, metric, window);
        self.checks.push(TargetCheck {
            target,
            value_probe,
            weight_probe,
            offered_probe,
            loss_probes,
            is_of_repair: false,
        });
    }

    /// Returns the index of the probe for `metric` in `window`, adding the probe if it is new.
    pub(crate) fn ensure_probe(&mut self, metric: &str, window: Option<Window>) -> usize {
        let probe = WindowedMetric { metric: metric.to_owned(), window };
        self.probes.iter().position(|existing| *existing == probe).unwrap_or_else(|| {
            self.probes.push(probe);
            self.probes.len() - 1
        })
    }

    fn ensure_loss_probes(
        &mut self,
        target: usize,
        metric: &str,
        window: Option<Window>,
    ) -> Option<LossProbes> {
        let (claim, offered) = (&self.claims[target], metrics::offered_metric(metric));
        // A traffic source has no count of its undelivered faxes.
        let scope = offered
            .strip_suffix("offered")
            .filter(|scope| ["", "outgoing.", "incoming.", "internal."].contains(scope))?;
        if claim.unit != "s" || !metrics::is_about_jobs(metric) {
            return None;
        }
        // A fax that nobody can read has no outcome. If half the faxes of a window stay unread, many of
        // them have waited for a quarter of its length.
        let counts_delivered = scope != "outgoing."
            && metric.contains("delivery_time")
            && window.is_some_and(|window| 4.0 * claim.limit < window.length().as_secs_f64());
        let outcome = if counts_delivered { "delivered" } else { "undelivered" };
        Some(LossProbes {
            offered: self.ensure_probe(&offered, window),
            outcome: self.ensure_probe(&format!("{scope}{outcome}"), window),
            counts_delivered,
        })
    }

    fn ensure_weight_probe(&mut self, metric: &str, window: Option<Window>) -> Option<usize> {
        Some(self.ensure_probe(&(self.weight_of)(metric)?, window))
    }

    /// Adds the probes for estimating a `metric` that is no target.
    pub(super) fn observe(&mut self, metric: &str, window: Option<Window>) -> TargetCheck {
        let weight_probe = self.ensure_weight_probe(metric, window);
        let value_probe = self.ensure_probe(metric, window);
        TargetCheck { value_probe, weight_probe, ..TargetCheck::default() }
    }

    /// Estimates the metric of `check` from `runs`, each of which holds one value per probe.
    pub(super) fn estimate(
        &self,
        check: &TargetCheck,
        runs: &[impl AsRef<[Option<f64>]>],
    ) -> Estimate {
        let observations = runs.iter().filter_map(|run| check.observe(run.as_ref()));
        let mut pairs = observations.clone().zip(observations.clone().skip(1));
        let counts_trials = !self.may_repeat || pairs.any(|(a, b)| a.weight != b.weight);
        let is_fraction = metrics::is_fraction(&self.probes[check.value_probe].metric);
        observations.collect::<PooledSample>().estimate(is_fraction && counts_trials)
    }

    /// Returns whether every check covers the whole run.
    pub(super) fn averages_over_run(&self) -> bool {
        let mut probes = self.checks.iter().map(|check| &self.probes[check.value_probe]);
        probes.all(|probe| {
            probe.window.is_none() && metrics::without_busy_hour(&probe.metric) == probe.metric
        })
    }

    /// Returns whether `check` does not apply in the `case`: its senders are down, or no batch waits for
    /// its repair.
    pub(super) fn is_inapplicable(&self, check: usize, case: &Scenario) -> bool {
        let WindowedMetric { metric, window: Some(window) } = self.probe_of(check) else {
            return false;
        };
        if self.checks[check].is_of_repair {
            return !case.repair_hours().contains(window);
        }
        let Some(remaining) = case.without_absent_senders(*window) else { return false };
        let is_of_absent_source = remaining
            .traffic
            .iter()
            .any(|source| !source.active && metric.split('.').next() == Some(&source.name));
        metrics::is_about_jobs(metric)
            && !metrics::is_count(metric)
            && (is_of_absent_source || !remaining.has_traffic(*window, metrics::direction(metric)))
    }

    pub(super) fn is_in_outage(&self, check: usize) -> bool {
        self.probe_of(check).window.is_some_and(|window| self.outage_windows.contains(&window))
    }

    /// Returns the probes that the checks need, without those that were added later.
    pub(crate) fn checked_probes(&self) -> &[WindowedMetric] {
        let used = self.checks.iter().flat_map(|check| {
            let last_loss_probe =
                check.loss_probes.map(|probes| probes.offered.max(probes.outcome));
            [Some(check.value_probe), check.weight_probe, check.offered_probe, last_loss_probe]
        });
        &self.probes[..used.flatten().max().map_or(0, |last| last + 1)]
    }

    /// Returns the target that the check at index `check` tests.
    pub(crate) fn claim(&self, check: usize) -> &MetricClaim {
        &self.claims[self.checks[check].target]
    }

    /// Returns the probe that measures the metric of the check at index `check`.
    pub(crate) fn probe_of(&self, check: usize) -> &WindowedMetric {
        &self.probes[self.checks[check].value_probe]
    }

    /// Returns how many days of different volume the check at index `check` sees in `runs` runs, or
    /// `None` if all days are alike. An outage or a busy hour counts as one day.
    pub(crate) fn sampled_days(&self, check: usize, runs: usize) -> Option<f64> {
        let WindowedMetric { metric, window } = self.probe_of(check);
        let covers_run = window.is_none() && metrics::without_busy_hour(metric) == metric;
        self.days_per_run.map(|days| runs as f64 * if covers_run { days } else { 1.0 })
    }

    /// Returns the indices of the checks for `target`.
    pub(crate) fn checks_of(&self, target: usize) -> impl Iterator<Item = usize> + Clone {
        (0..self.checks.len()).filter(move |&check| self.checks[check].target == target)
    }
}

/// Returns the windows in which `metric` is evaluated for `outage`. A count, or a metric that is
/// not about faxes, gets only the whole outage.
///
/// A fraction or a duration also gets the first hour and the first day, so that a long run cannot
/// dilute a slow takeover, and the busy hour within the outage and within that day. If the metric
/// covers only incoming or only outgoing faxes, that direction's busy hour is included as well,
/// because it may be a different hour. Windows without traffic for the metric are left out.
fn outage_windows(scenario: &Scenario, metric: &str, outage: Window) -> Vec<Window> {
    if metrics::is_count(metric) || !metrics::is_about_jobs(metric) {
        return vec![outage];
    }
    let direction = metrics::direction(metric);
    let beginnings = [DAY, HOUR].into_iter().filter(|&it| it < outage.length());
    let beginnings = beginnings.map(|length| Window { until: outage.from + length, ..outage });
    let mut windows = Vec::new();
    for period in std::iter::once(outage).chain(beginnings) {
        windows.push(period);
        windows.extend(
            [None, direction].iter().filter_map(|&it| scenario.busy_hour_within(period, it)),
        );
    }
    windows.retain(|&window| scenario.has_traffic(window, direction));
    windows
}

/// Returns the metrics and windows in which a target on `metric` is evaluated apart from any outage.
fn run_windows<'m>(
    scenario: &Scenario,
    metric: &'m str,
    targets: &Targets,
    period: Period,
) -> Vec<(&'m str, Option<Window>)> {
    let (all_hours_metric, direction) =
        (metrics::without_busy_hour(metric), metrics::direction(metric));
    let (mut checks, mut windows) = (Vec::new(), Vec::new());
    if targets.are_default {
        let window = needs_own_window(scenario, metric, period).then(|| scenario.measured_window());
        checks.push((metric, window));
        if scenario.traffic.iter().any(|traffic| traffic.active && !traffic.is_stationary()) {
            checks.push((all_hours_metric, window));
        }
    } else if targets.compared_windows.is_none() {
        // Only the faxes of a window are followed to a deadline beyond the end of the run.
        let run = scenario.measured_window();
        let outlasts_run = metrics::span(metric).is_some_and(|limit| limit * 2 > run.length());
        return vec![(metric, outlasts_run.then_some(run))];
    }
    if !metrics::is_count(metric) && metrics::is_about_jobs(metric) {
        windows = times::peak_hours(scenario, direction);
        if targets.are_default && metric != all_hours_metric && scenario.allows_excerpts() {
            let covered = scenario.busy_hours_of_calls(true);
            windows.retain(|hour| !covered.contains(hour));
        }
    }
    for &window in targets.compared_windows.iter().flatten() {
        windows.extend(outage_windows(scenario, all_hours_metric, window));
    }
    checks.extend(windows.into_iter().map(|window| (all_hours_metric, Some(window))));
    checks
}

/// Returns whether a default target on the arrival of incoming faxes takes the whole run as a window.
/// Unlike a run's metric, that of a window has a value in a short run, and counts a fax as arrived
/// even if a failure destroys it later.
fn needs_own_window(scenario: &Scenario, metric: &str, period: Period) -> bool {
    let direction = metrics::direction(metric);
    let (Some(limit), Some(Direction::Incoming)) = (metrics::span(metric), direction) else {
        return false;
    };
    let run = scenario.measured_window();
    let early = Window { until: run.from + run.length().saturating_sub(limit * 2), ..run };
    period.outage().is_some() || scenario.has_faults() || !scenario.has_traffic(early, direction)
}
