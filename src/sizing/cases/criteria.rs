//! The criteria that a candidate configuration must meet. A target is a limit on a metric, and a
//! check is one target in one time window. A probe is a metric that each run measures, possibly
//! limited to a time window.

use super::evaluation::has_uneven_runs;
use crate::analysis::experiment::target_windows::{TargetWindows, is_diluted_by_time};
use crate::base::statistics::estimate::{Estimate, Observation, PooledSample};
use crate::base::statistics::percentile::PooledPercentile;
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::metrics::Subject;
use crate::record::metrics::{self, is_clear_majority, needs_deliveries};
use crate::record::outage_means::Censoring;
use crate::record::run_row::RunRow;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::calendar::DAY;
use crate::scenario::canonical_metric_name;
use crate::scenario::fault_odds::FaultOdds;
use crate::scenario::traffic_load::scope::FaxScope;
use crate::scenario::{Arrivals, MetricClaim, Scenario};

const HOUR: Span = Span::from_secs(3_600);

/// Maximum number of scheduled outages to evaluate. Later ones are ignored.
const MAX_OUTAGES: usize = 32;

const LARGE_BATCH: f64 = 50.0;

/// So many faxes keep the outgoing line of a small server busy for a quarter of an hour.
const COMPETING_BATCH: f64 = 10.0;

/// The service targets for capacity planning. They hold over the whole run. Fractions and times also hold
/// in each peak hour, and during the scenario's scheduled outages.
#[derive(Clone, Debug)]
pub(crate) struct Targets {
    /// The targets, each a limit on one metric, such as `calls.busy <= 2 %`.
    pub(crate) claims: Vec<MetricClaim>,
    /// The indices of the claims that hold only while nothing fails.
    pub(crate) without_outage: Vec<usize>,
    /// For the site without a failure in a failure analysis: the times of the outages with which it is
    /// compared. Targets must hold in these and in each peak hour.
    pub(crate) compared_windows: Option<Vec<Window>>,
    /// If an outage is tried at several times, the highest of their [loads](Criteria::loads).
    pub(crate) highest_loads: Vec<f64>,
}

impl Targets {
    pub(crate) const fn new(claims: Vec<MetricClaim>) -> Self {
        Self {
            claims,
            without_outage: Vec::new(),
            compared_windows: None,
            highest_loads: Vec::new(),
        }
    }

    /// Returns the targets for an outage that is tried in each of the windows `outages`.
    pub(crate) fn for_times(&self, scenario: &Scenario, outages: &[Window]) -> Self {
        let mut highest_loads = vec![0.0; self.claims.len()];
        for &outage in outages.iter().filter(|_| outages.len() > 1) {
            let loads = Criteria::new(scenario, self, Period::Outage(outage)).loads;
            highest_loads
                .iter_mut()
                .zip(loads)
                .for_each(|(highest, load)| *highest = load.max(*highest));
        }
        Self { highest_loads, ..self.clone() }
    }
}

/// A fax that arrives at most this long before an outage may still be in progress.
const LEAD_IN: Span = Span::from_secs(300);

/// The part of a run in which targets are evaluated.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Period {
    /// The whole measured period.
    WholeRun,
    /// An outage and the busy hour within it.
    Outage(Window),
}

impl Period {
    pub(crate) const fn outage(self) -> Option<Window> {
        match self {
            Self::WholeRun => None,
            Self::Outage(window) => Some(window),
        }
    }
}

/// One target in one time window.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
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
    /// For a time of an outage, the probe that marks a run in which it never comes.
    pub(crate) never_probe: Option<usize>,
    /// The same for a run in which it is only a lower bound.
    pub(crate) lower_bound_probe: Option<usize>,
    /// Whether it applies only in the cases whose [repair hour](Scenario::repair_hour) is its window.
    pub(crate) is_of_repair: bool,
    /// Whether the target has over twice the faxes in another hour, or in the same outage at another time.
    pub(crate) is_minor: bool,
    /// Whether it counts calls that compete with a batch which is due when the outage begins. A batch takes every
    /// line that it may, so even a few callers can miss their target.
    pub(crate) is_beside_batch: bool,
    /// Whether it has only the faxes of one source, which schedules at least [`LARGE_BATCH`] at once.
    pub(crate) is_of_large_batch: bool,
    /// If the check has only faxes from before its outage, the probe for those that were still under way.
    pub(crate) unfinished_probe: Option<usize>,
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
    /// Returns the indices of all probes that the check needs.
    fn probes(&self) -> impl Iterator<Item = usize> {
        let optional = [
            self.weight_probe,
            self.offered_probe,
            self.unfinished_probe,
            self.never_probe,
            self.lower_bound_probe,
        ];
        let losses = self.loss_probes.iter().flat_map(|probes| [probes.offered, probes.outcome]);
        [self.value_probe].into_iter().chain(optional.into_iter().flatten()).chain(losses)
    }

    /// Returns whether this is a time per fax, and clearly most faxes of its window never arrive.
    /// The time of the few others then says nothing about the service.
    pub(super) fn are_most_undelivered(&self, runs: &[impl AsRef<RunRow>]) -> bool {
        let Some(probes) = self.loss_probes else { return false };
        let [count, offered] = [probes.outcome, probes.offered]
            .map(|probe| runs.iter().filter_map(|run| run.as_ref()[probe]).sum::<f64>());
        let undelivered = if probes.counts_delivered { offered - count } else { count };
        is_clear_majority(undelivered, offered)
    }

    pub(super) fn censoring(&self, runs: &[impl AsRef<RunRow>]) -> Censoring {
        let mut total = Censoring::default();
        for run in runs {
            let value = |probe: Option<usize>| run.as_ref()[probe?];
            total += Censoring::of_run(value(self.never_probe), value(self.lower_bound_probe));
        }
        total
    }

    /// Returns whether all its faxes had ended before the outage began, in each of `runs`.
    pub(super) fn has_ended_early(&self, runs: &[impl AsRef<RunRow>]) -> bool {
        self.unfinished_probe
            .is_some_and(|probe| runs.iter().all(|run| run.as_ref()[probe] == Some(0.0)))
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
    /// For each target on a percentile, the [limit on a share](MetricClaim::as_share) by which it is judged.
    pub(super) share_claims: Vec<Option<MetricClaim>>,
    fault_odds: FaultOdds,
    /// A target has no checks if it is evaluated only during an outage, and the outage has none of
    /// the traffic that its metric covers.
    pub(crate) checks: Vec<TargetCheck>,
    pub(crate) probes: Vec<WindowedMetric>,
    /// If the volume varies from day to day, the number of days in a run, which is at least 1.
    days_per_run: Option<f64>,
    /// Whether large batches make some runs far worse than most.
    pub(super) has_random_surges: bool,
    /// The windows of checks that belong to an outage.
    pub(crate) outage_windows: Vec<Window>,
    /// For each target, the most faxes an hour that it has in any of those windows.
    pub(crate) loads: Vec<f64>,
    /// The same with the faxes that are likely to be in progress when the outage begins.
    pub(crate) loads_with_lead_in: Vec<f64>,
    /// Whether runs with equally many calls count as repetitions, which need no minimum of calls.
    pub(crate) may_repeat: bool,
}

impl Criteria {
    pub(crate) fn new(scenario: &Scenario, targets: &Targets, period: Period) -> Self {
        let days = scenario.measured_window().length().as_secs_f64() / DAY.as_secs_f64();
        let mut criteria = Self {
            claims: targets.claims.clone(),
            share_claims: targets.claims.iter().map(MetricClaim::as_share).collect(),
            fault_odds: FaultOdds::of(scenario),
            checks: Vec::new(),
            probes: Vec::new(),
            days_per_run: scenario.has_day_variation().then_some(days.max(1.0)),
            has_random_surges: scenario.has_random_surges(),
            outage_windows: Vec::new(),
            loads: vec![0.0; targets.claims.len()],
            loads_with_lead_in: vec![0.0; targets.claims.len()],
            may_repeat: scenario.is_scripted(),
        };
        criteria.add_period(scenario, targets, period);
        criteria
    }

    /// Adds the checks of all targets in `period`.
    pub(crate) fn add_period(&mut self, scenario: &Scenario, targets: &Targets, period: Period) {
        let scenario = &*scenario.with_timed_batches();
        let has_whole_run = !matches!(period, Period::Outage(_));
        let mut outages = Vec::from_iter(period.outage());
        if has_whole_run {
            outages.extend(scenario.scheduled_outages().into_iter().take(MAX_OUTAGES));
        }
        let windows = TargetWindows::new(scenario);
        for (target, claim) in targets.claims.iter().enumerate() {
            // The whole run already has all that a scheduled outage adds to a count.
            let has_outages = !has_whole_run || is_diluted_by_time(&claim.measure);
            if has_outages && !targets.without_outage.contains(&target) {
                for &outage in &outages {
                    for window in windows.of_outage(claim, outage) {
                        self.add_outage_check(scenario, (targets, target), outage, window);
                    }
                }
            }
            if has_whole_run {
                for probe in windows.of_run(claim, targets) {
                    self.add_check(target, &probe.metric, probe.window);
                }
            }
        }
        if has_whole_run {
            self.mark_minor_hours(scenario);
        }
    }

    /// Adds the check of the target at index `target` in one `window` of an `outage`.
    fn add_outage_check(
        &mut self,
        scenario: &Scenario,
        (targets, target): (&Targets, usize),
        outage: Window,
        window: Window,
    ) {
        let metric = canonical_metric_name(&targets.claims[target].measure);
        let scope = FaxScope::of_metric(scenario, &metric);
        let is_diluted = is_diluted_by_time(&metric);
        let load =
            scope.faxes_in(window) / (window.length().as_secs_f64() / HOUR.as_secs_f64()).max(1.0);
        self.loads[target] = self.loads[target].max(load);
        let lead_in = Window { from: window.from.earlier_by(LEAD_IN), until: window.from };
        let in_progress = if window.from <= outage.from { scope.faxes_in(lead_in) } else { 0.0 };
        self.loads_with_lead_in[target] = self.loads_with_lead_in[target].max(load + in_progress);
        self.outage_windows.push(window);
        let unfinished_probe = (window.from < outage.from && !scope.has_faxes(outage)).then(|| {
            let offered = metrics::offered_metric(&metric);
            self.ensure_probe(
                &format!("{}delivered", offered.trim_end_matches("offered")),
                Some(outage),
            )
        });
        let own_highest = if window.from >= outage.until { self.loads[target] } else { 0.0 };
        let highest =
            targets.highest_loads.get(target).map_or(own_highest, |&load| load.max(own_highest));
        let check = self.add_check(target, metrics::without_busy_hour(&metric), Some(window));
        check.is_minor = is_diluted && highest > 2.0 * load;
        check.is_beside_batch =
            load > 0.0 && metrics::is_about_calls(&metric) && is_batch_due(scenario, outage.from);
        check.unfinished_probe = unfinished_probe;
    }

    /// Adds the checks of all targets in a [repair hour](Scenario::repair_hour).
    pub(crate) fn add_repair_hour(&mut self, scenario: &Scenario, hour: Window) {
        let is_known = |check: &TargetCheck| {
            check.is_of_repair && self.probes[check.value_probe].window == Some(hour)
        };
        if self.checks.iter().any(is_known) {
            return;
        }
        self.outage_windows.push(hour);
        let first = self.checks.len();
        for target in 0..self.claims.len() {
            let metric = canonical_metric_name(&self.claims[target].measure);
            let direction = metrics::direction(&metric);
            let has_faxes = direction.is_none_or(|measured| measured == Direction::Outgoing)
                || hour.length() == HOUR && scenario.has_traffic(hour, direction);
            // The batch adds no incoming faxes, so a check of those stays as it is.
            let is_checked = direction == Some(Direction::Incoming)
                && self.checks_of(target).any(|check| self.probe_of(check).window == Some(hour));
            let is_of_faxes =
                metrics::is_about_jobs(&metric) && metrics::voice_trunk(&metric).is_none();
            if is_of_faxes && has_faxes && !is_checked {
                self.add_check(target, metrics::without_busy_hour(&metric), Some(hour));
            }
        }
        self.checks[first..].iter_mut().for_each(|check| check.is_of_repair = true);
    }

    /// Marks the checks of large batches, and the [minor hours](Self::mark_minor_hours) of an outage.
    pub(crate) fn prepare_for_screening(&mut self, scenario: &Scenario) {
        for check in 0..self.checks.len() {
            let source = FaxScope::of_metric(scenario, &self.probe_of(check).metric).source;
            let traffic = source.map(|source| &scenario.traffic[source]);
            self.checks[check].is_of_large_batch = !has_uneven_runs(scenario)
                && traffic.is_some_and(|traffic| {
                    matches!(traffic.arrivals, Arrivals::At { .. })
                        && traffic.batch.mean() >= LARGE_BATCH
                });
        }
        self.mark_minor_hours(scenario);
    }

    /// Returns the targets that have a check [beside a batch](TargetCheck::is_beside_batch).
    pub(crate) fn targets_beside_batch(&self) -> Vec<usize> {
        let checks = self.checks.iter().filter(|check| check.is_beside_batch);
        let mut targets: Vec<_> = checks.map(|check| check.target).collect();
        targets.sort_unstable();
        targets.dedup();
        targets
    }

    /// Lets no check of `target` be minor.
    pub(crate) fn count_minor_hours_in_full(&mut self, target: usize) {
        for check in self.checks.iter_mut().filter(|check| check.target == target) {
            check.is_minor = false;
        }
    }

    /// Makes the check of an hour minor if its target has over twice the faxes in another.
    fn mark_minor_hours(&mut self, scenario: &Scenario) {
        let mut loads = Vec::new();
        for check in 0..self.checks.len() {
            let WindowedMetric { metric, window } = self.probe_of(check);
            let scope = FaxScope::of_metric(scenario, metric);
            let is_of_busy_hour = metrics::without_busy_hour(metric) != metric;
            let busy_hour = scenario.busy_hour_within(scenario.measured_window(), scope.direction);
            let hour = window.or(busy_hour.filter(|_| is_of_busy_hour));
            let hour = hour.filter(|hour| hour.length() == HOUR && is_diluted_by_time(metric));
            // An hour with few faxes may have many voice calls.
            let is_of_faxes = metrics::voice_trunk(metric).is_none();
            loads.push(if is_of_faxes { hour.map(|hour| scope.faxes_in(hour)) } else { None });
        }
        for (check, load) in loads.iter().enumerate() {
            let others = self.checks_of(self.checks[check].target).filter_map(|other| loads[other]);
            let highest = others.fold(0.0, f64::max);
            self.checks[check].is_minor |= load.is_some_and(|load| highest > 2.0 * load);
        }
    }

    /// Returns these criteria with only the given `checks`.
    pub(crate) fn with_checks(&self, checks: Vec<TargetCheck>) -> Self {
        Self { checks, ..self.clone() }
    }

    /// Adds a check of `metric` in `window` for the target at index `target`, unless that check
    /// exists already. Without a window, the check covers the whole run.
    pub(crate) fn add_check(
        &mut self,
        target: usize,
        metric: &str,
        window: Option<Window>,
    ) -> &mut TargetCheck {
        let metric = &metrics::for_target(metric);
        let value_probe = self.ensure_probe(metric, window);
        let is_same =
            |check: &TargetCheck| (check.target, check.value_probe) == (target, value_probe);
        if let Some(index) = self.checks.iter().position(is_same) {
            let check = &mut self.checks[index];
            (check.is_of_repair, check.is_minor) = (false, false);
            return check;
        }
        let weight_probe = self.ensure_weight_probe(metric, window);
        let needs_jobs = window.is_none() && metrics::is_about_jobs(metric);
        let offered_probe =
            needs_jobs.then(|| self.ensure_probe(&metrics::offered_metric(metric), None));
        let loss_probes = self.ensure_loss_probes(target, metric, window);
        let [never_probe, lower_bound_probe] =
            [metrics::never_flag(metric), metrics::lower_bound_flag(metric)]
                .map(|flag| Some(self.ensure_probe(flag?, window)));
        self.checks.push_mut(TargetCheck {
            target,
            value_probe,
            weight_probe,
            offered_probe,
            loss_probes,
            never_probe,
            lower_bound_probe,
            is_of_repair: false,
            is_minor: false,
            is_beside_batch: false,
            is_of_large_batch: false,
            unfinished_probe: None,
        })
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
        let claim = &self.claims[target];
        let offered = metrics::offered_metric(metric);
        let scope = offered.strip_suffix("offered")?;
        let is_of_source = !["", "outgoing.", "incoming.", "internal."].contains(&scope);
        if !needs_deliveries(metric) {
            return None;
        }
        // A fax that nobody can read has no outcome. If half the faxes of a window stay unread, many of
        // them have waited for a quarter of its length.
        let counts_delivered = scope != "outgoing."
            && !is_of_source
            && metrics::subject(metric) == Subject::DeliveryTime
            && window.is_some_and(|window| 4.0 * claim.limit < window.length().as_secs_f64());
        let outcome = if counts_delivered { "delivered" } else { "undelivered" };
        Some(LossProbes {
            offered: self.ensure_probe(&offered, window),
            outcome: self.ensure_probe(&format!("{scope}{outcome}"), window),
            counts_delivered,
        })
    }

    fn ensure_weight_probe(&mut self, metric: &str, window: Option<Window>) -> Option<usize> {
        Some(self.ensure_probe(&metrics::weight_of(metric)?, window))
    }

    /// Adds the probes for estimating a `metric` that is no target.
    pub(crate) fn observe(&mut self, metric: &str, window: Option<Window>) -> TargetCheck {
        let weight_probe = self.ensure_weight_probe(metric, window);
        let value_probe = self.ensure_probe(metric, window);
        TargetCheck { value_probe, weight_probe, ..TargetCheck::default() }
    }

    /// Estimates the metric of `check` from `runs`, each of which holds one value per probe.
    pub(crate) fn estimate(&self, check: &TargetCheck, runs: &[impl AsRef<RunRow>]) -> Estimate {
        if let Some(percentile) = self.percentile(check, runs) {
            let sample: PooledSample = percentile.linearised().into_iter().flatten().collect();
            return sample.estimate(false);
        }
        let observations = runs.iter().filter_map(|run| check.observe(run.as_ref()));
        let is_fraction = metrics::is_fraction(&self.probes[check.value_probe].metric);
        observations.collect::<PooledSample>().estimate(is_fraction && self.has_trials(check, runs))
    }

    /// Returns whether the calls or faxes of `runs` are a sample. They are none if the runs repeat each other.
    pub(super) fn has_trials(&self, check: &TargetCheck, runs: &[impl AsRef<RunRow>]) -> bool {
        let observations = runs.iter().filter_map(|run| check.observe(run.as_ref()));
        let mut pairs = observations.clone().zip(observations.skip(1));
        !self.may_repeat || pairs.any(|(a, b)| a.weight != b.weight)
    }

    /// Pools the metric of `check`, if it is a percentile with a value in any of `runs`.
    pub(super) fn percentile<'r>(
        &self,
        check: &TargetCheck,
        runs: &'r [impl AsRef<RunRow>],
    ) -> Option<PooledPercentile<'r>> {
        let level = metrics::percentile_level(&self.probes[check.value_probe].metric)?;
        let weight_probe = check.weight_probe?;
        let durations = runs.iter().map(AsRef::as_ref).map(|run| {
            (check.observe(run).map(|observation| observation.value), run.histogram(weight_probe))
        });
        PooledPercentile::new(level, durations)
    }

    /// Returns the runs that cover the random faults which the check at index `check` needs to pass with this
    /// `value`. Only a limit on outages needs any: all other targets are those of an ordinary day.
    pub(super) fn runs_for_faults(&self, check: usize, value: Option<f64>) -> u32 {
        let claim = self.claim(check);
        if !metrics::is_about_outages(&claim.measure) || self.probe_of(check).window.is_some() {
            return 0;
        }
        let needed = self.fault_odds.needed_for(claim, value.unwrap_or(0.0));
        needed.map_or(0, |failure| failure.runs_needed())
    }

    /// Returns whether `check` does not apply in the `case`: its senders are down, or no batch waits for
    /// its repair.
    pub(super) fn is_inapplicable(&self, check: usize, case: &Scenario) -> bool {
        let WindowedMetric { metric, window: Some(window) } = self.probe_of(check) else {
            return false;
        };
        if self.checks[check].is_of_repair {
            let scope = FaxScope::of_metric(case, metric);
            let is_postponed = |source: usize| case.postpones_batch(&case.traffic[source], *window);
            let has_faxes = scope.source.is_none_or(is_postponed) || scope.has_faxes(*window);
            return !has_faxes || !case.repair_hours().contains(window);
        }
        let Some(remaining) = case.without_absent_senders(*window) else { return false };
        metrics::is_about_jobs(metric)
            && !metrics::is_count(metric)
            && metrics::voice_trunk(metric).is_none()
            && !FaxScope::of_metric(&remaining, metric).has_faxes(*window)
    }

    pub(crate) fn is_in_outage(&self, check: usize) -> bool {
        self.probe_of(check).window.is_some_and(|window| self.outage_windows.contains(&window))
    }

    /// Returns the probes that the checks need, without those that were added later.
    pub(crate) fn checked_probes(&self) -> &[WindowedMetric] {
        let last = self.checks.iter().flat_map(TargetCheck::probes).max();
        &self.probes[..last.map_or(0, |last| last + 1)]
    }

    /// Returns the `values` of a run, without those that no check needs.
    pub(crate) fn only_checked(&self, values: &RunRow) -> RunRow {
        let mut columns = vec![None; values.len()];
        for probe in self.checks.iter().flat_map(TargetCheck::probes) {
            columns[probe] = Some(probe);
        }
        values.select(columns)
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

/// Returns whether a batch becomes due at `time`. A steady flow has as many faxes in the second after.
fn is_batch_due(scenario: &Scenario, time: Time) -> bool {
    const SECOND: Span = Span::from_secs(1);
    let [due, due_next] = [time, time + SECOND]
        .map(|from| scenario.faxes_due_in(Window { from, until: from + SECOND }));
    due - due_next >= COMPETING_BATCH
}
