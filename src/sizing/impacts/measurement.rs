//! Defines the result of one run as a row of numbers, which a folder can store, and summarises the rows
//! of many runs.

use super::harm::{FURTHER_COUNTS, HarmTally};
use super::selection::Failure;
use crate::analysis::experiment::backlog::BACKLOG_INTERVALS;
use crate::base::statistics::estimate::{Observation, PooledSample};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::outage_means::{OutageFigure, OutageMeans};
use crate::record::run_row::RunRow;
use crate::record::sizing::TargetVerdict;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::scenario::content_hash::{Content, HasContent};
use crate::sizing::cases::criteria::{Criteria, Period, Targets};
use crate::sizing::results::capacity::{ServiceTarget, TargetResult};
use crate::sizing::results::failover::{HarmEstimates, Impact};

/// The values of one run: the probes of the criteria, the [counts](super::harm::HarmCounts) of
/// faxes, and the backlog over time.
pub(crate) type RunValues = RunRow;

/// Service counts as stopped for the whole outage if it is down for at least this fraction of it.
/// The difference from 1 allows for rounding.
const WHOLE_OUTAGE: f64 = 1.0 - 1e-9;

/// A direction is not down if more than this fraction of its usual faxes get through.
const MAX_TRICKLE: f64 = 0.01;

/// The definition of [`RunValues`].
#[derive(Debug)]
pub(crate) struct Measurement {
    pub(crate) criteria: Criteria,
    /// The criteria for the site without a failure, if they differ. Their probes extend those above.
    pub(super) normal: Option<Criteria>,
    pub(crate) outage: Window,
    /// The indices of the probes for outgoing, incoming and any traffic.
    downtime_probes: [usize; 3],
    availability_probe: usize,
    pub(super) backlog_probe: usize,
    /// The indices of the probes for [`OutageFigure::ALL`].
    account_probes: [usize; OutageFigure::ALL.len()],
}

impl HasContent for Measurement {
    fn write_to(&self, out: &mut Content) {
        let values: &[&dyn HasContent] = &[
            &self.outage,
            &self.probes(),
            &self.criteria.probes,
            &self.criteria.checked_probes(),
            &FURTHER_COUNTS.as_slice(),
        ];
        values.write_to(out);
    }
}

impl Measurement {
    pub(super) fn new(
        scenario: &Scenario,
        targets: &Targets,
        outage: Window,
        failures: &[Failure],
    ) -> Self {
        let mut criteria = Criteria::new(scenario, targets, Period::Outage(outage));
        let mut parts = failures.iter().flat_map(|failure| &failure.parts);
        if let Some(hour) = parts.find_map(|&part| scenario.repair_hour(part, outage)) {
            criteria.add_repair_hour(scenario, hour);
        }
        let availability_probe = criteria.ensure_probe("availability.weighted", Some(outage));
        let aftermath = Window { from: outage.from, until: scenario.measured_window().until };
        let mut probe = |metric| criteria.ensure_probe(metric, Some(aftermath));
        let downtime_probes =
            ["outgoing.downtime", "incoming.downtime", "downtime.max"].map(&mut probe);
        let backlog_probe = probe("backlog.max");
        let account_probes = OutageFigure::ALL.map(|figure| probe(figure.metric()));
        Self {
            criteria,
            normal: None,
            outage,
            downtime_probes,
            availability_probe,
            backlog_probe,
            account_probes,
        }
    }

    /// Judges the site without a failure by `targets` in its worst hour, or not at all.
    pub(super) fn judge_normal_operation(
        &mut self,
        scenario: &Scenario,
        targets: Option<&Targets>,
    ) {
        let normal = self.normal.insert(self.criteria.with_checks(Vec::new()));
        if let Some(targets) = targets {
            normal.add_period(scenario, targets, Period::WholeRun);
        }
    }

    /// Returns the outage together with all windows in which its targets are judged.
    pub(super) fn judged_period(&self) -> Window {
        let windows = self.criteria.checked_probes().iter().filter_map(|probe| probe.window);
        windows.fold(self.outage, |period, window| Window {
            from: period.from.min(window.from),
            until: period.until.max(window.until),
        })
    }

    pub(crate) fn normal_criteria(&self) -> &Criteria {
        self.normal.as_ref().unwrap_or(&self.criteria)
    }

    pub(super) fn probes(&self) -> &[WindowedMetric] {
        &self.normal_criteria().probes
    }

    pub(super) fn count_names() -> impl Iterator<Item = &'static str> {
        HarmEstimates::NAMES.into_iter().chain(FURTHER_COUNTS)
    }

    pub(super) fn value_count(&self) -> usize {
        self.probes().len() + Self::count_names().count() + BACKLOG_INTERVALS
    }

    /// Completes the `values` of the first probes of a run.
    pub(super) fn row(&self, mut values: RunValues, tally: HarmTally) -> RunValues {
        values.numbers.resize(self.probes().len(), None);
        values.numbers.extend(tally.counts.map(|count| Some(f64::from(count))));
        values.numbers.extend(tally.backlog.finish().into_iter().map(Some));
        values
    }

    /// Returns the mean of the count at `index` of [`FURTHER_COUNTS`].
    fn further_count(&self, index: usize, runs: &[RunValues]) -> f64 {
        let column = self.probes().len() + HarmEstimates::NAMES.len() + index;
        runs.iter().filter_map(|run| run[column]).sum::<f64>() / runs.len() as f64
    }

    /// Returns the mean undelivered faxes of `runs`, and those plus the late ones.
    pub(super) fn mean_harm(&self, runs: &[RunValues]) -> [f64; 2] {
        let mean = |column: usize| {
            runs.iter().filter_map(|run| run[column]).sum::<f64>() / runs.len() as f64
        };
        let [undelivered, late] = [0, 1].map(|count| mean(self.probes().len() + count));
        [undelivered, undelivered + late]
    }

    /// Returns the fraction of the traffic that cannot get through, averaged over the outage and `runs`.
    fn mean_cut_off(&self, runs: &[RunValues]) -> f64 {
        let availabilities = runs.iter().map(|run| run[self.availability_probe].unwrap_or(1.0));
        estimate(&mut availabilities.map(|available| 1.0 - available)).value
    }

    /// Withdraws the statement that a direction is down if its faxes get through in `runs`. Downtime
    /// comes from a model of the wiring, which may miss a way that a protocol finds.
    fn check_stop(&self, impact: &mut Impact, runs: &[RunValues], baseline: &[RunValues]) {
        let [through, usual] =
            [runs, baseline].map(|runs| [1, 2, 3].map(|index| self.further_count(index, runs)));
        let claimed = impact.stopped.len();
        impact.stopped.retain(|&direction| {
            through[direction as usize] <= MAX_TRICKLE * usual[direction as usize]
        });
        if impact.stopped.len() < claimed {
            impact.cut_off =
                (1.0 - through.iter().sum::<f64>() / usual.iter().sum::<f64>()).max(0.0);
            if impact.stopped.is_empty() {
                impact.service_stop = 0.0;
            }
        }
    }

    /// Summarises `runs`. If `baseline` is given, counts are the differences from its runs, which
    /// have the same seeds.
    pub(super) fn summarise(
        &self,
        runs: &[RunValues],
        baseline: Option<&[RunValues]>,
        mut targets: Vec<TargetResult>,
    ) -> Impact {
        let column = |index: usize| runs.iter().map(move |run| run[index].unwrap_or(0.0));
        let average = |index: usize| column(index).sum::<f64>() / runs.len() as f64;
        let first_count = self.probes().len();
        let [missed, late, lost, duplicated, unfinished] = std::array::from_fn(|count| {
            let index = first_count + count;
            let paired = |run: usize| baseline.and_then(|it| it[run][index]).unwrap_or(0.0);
            estimate(&mut column(index).enumerate().map(|(run, value)| value - paired(run)))
        });
        let downtimes = self.downtime_probes.map(average);
        let is_stopped =
            downtimes.map(|it| it >= WHOLE_OUTAGE * self.outage.length().as_secs_f64());
        let stopped = match is_stopped {
            [true, true, _] => vec![Direction::Outgoing, Direction::Incoming],
            [true, false, _] => vec![Direction::Outgoing],
            [false, true, _] => vec![Direction::Incoming],
            [false, false, true] => vec![Direction::Internal],
            [false, false, false] => Vec::new(),
        };

        let recovery_probe = self.account_probes[OutageFigure::BacklogGoneAfter as usize];
        let accounts: Vec<_> =
            runs.iter().map(|run| self.account_probes.map(|probe| run[probe])).collect();
        let account = OutageMeans::of(&accounts);
        let recovery_metric = OutageFigure::BacklogGoneAfter.metric();
        let censoring = account.as_ref().map_or_default(|means| means.censoring(recovery_metric));
        let first_interval = first_count + Self::count_names().count();
        let mut totals = Vec::new();
        for run in runs {
            totals
                .push(std::array::from_fn(|count| run[first_count + count].unwrap_or(0.0) as f32));
        }
        let mut impact = Impact {
            totals,
            outage: self.outage,
            unreadable: self.further_count(0, runs),
            not_submitted: self.further_count(4, runs),
            moved_numbers: Vec::new(),
            faxes: HarmEstimates { missed, late, lost, duplicated, unfinished },
            stopped,
            service_stop: downtimes[2],
            cut_off: self.mean_cut_off(runs),
            cut_off_at_end: 0.0,
            peak_backlog: estimate(&mut column(self.backlog_probe)),
            recovery: (censoring.never == 0).then(|| estimate(&mut column(recovery_probe))),
            recovery_censoring: censoring,
            account,
            backlog: (first_interval..first_interval + BACKLOG_INTERVALS).map(average).collect(),
            targets: Vec::new(),
            missed_only_at: None,
            by_time: Vec::new(),
        };
        self.check_stop(&mut impact, runs, baseline.unwrap_or(runs));
        for result in
            targets.iter_mut().filter(|result| self.is_missed_by_stop(result, &impact.stopped))
        {
            result.verdict = TargetVerdict::No;
        }
        Impact { targets, ..impact }
    }

    /// Returns whether an inconclusive target must be missed, because the `stopped` directions carry
    /// nothing during the outage. A few runs, or a quiet site, give no significant result even then.
    fn is_missed_by_stop(&self, result: &TargetResult, stopped: &[Direction]) -> bool {
        let ServiceTarget { metric, limit, is_upper_bound, .. } = &result.target;
        let needs_service = metrics::subject(metric) == Subject::AnsweredCalls
            || metrics::whole_direction(metric) == Some(Direction::Outgoing)
                && metrics::span(metric).is_some_and(|allowed| allowed * 2 <= self.outage.length());
        let is_stopped = metrics::direction(metric).is_some_and(|it| stopped.contains(&it));
        let misses_limit = result.mean.is_none_or(|mean| mean.value < *limit);
        let is_open = result.applies && result.verdict == TargetVerdict::Undecided;
        is_open && needs_service && is_stopped && !is_upper_bound && *limit > 0.5 && misses_limit
    }
}

fn estimate(values: &mut dyn Iterator<Item = f64>) -> MeanEstimate {
    let sample: PooledSample = values.map(|value| Observation { value, weight: None }).collect();
    sample.estimate(false).at_confidence(DEFAULT_CONFIDENCE).expect("there are runs")
}
