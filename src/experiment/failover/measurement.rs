//! Defines the result of one run as a row of numbers, which a study's journal can store, and summarises the rows
//! of many runs.

use super::harm::BACKLOG_INTERVALS;
use crate::experiment::criteria::{Criteria, Period, Targets};
use crate::experiment::sampling::SequentialTest;
use crate::experiment::sizing::Search;
use crate::record::capacity::{ServiceTarget, TargetResult};
use crate::record::events::Direction;
use crate::record::failover::{HarmEstimates, Impact};
use crate::record::metrics;
use crate::record::service::is_unrecovered;
use crate::record::sizing::TargetVerdict;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::statistics::interval::{self, DEFAULT_CONFIDENCE, MeanEstimate};

/// The values of one run: the probes of the criteria, the counts of harmed faxes in the order of
/// [`HarmEstimates::NAMES`], and the backlog over time.
pub(crate) type RunValues = Vec<Option<f64>>;

/// Service counts as stopped for the whole outage if it is down for at least this fraction of it.
/// The difference from 1 allows for rounding.
const WHOLE_OUTAGE: f64 = 1.0 - 1e-9;

/// The definition of [`RunValues`].
#[derive(Debug)]
pub(super) struct Measurement {
    pub(super) criteria: Criteria,
    pub(super) outage: Window,
    /// The indices of the probes for outgoing, incoming and any traffic.
    downtime_probes: [usize; 3],
    availability_probe: usize,
    pub(super) backlog_probe: usize,
    recovery_probe: usize,
}

impl Measurement {
    pub(super) fn new(scenario: &Scenario, targets: &Targets, outage: Window) -> Self {
        let mut criteria = Criteria::new(scenario, targets, Period::Outage(outage));
        let availability_probe = criteria.ensure_probe("availability.weighted", Some(outage));
        let aftermath = Window { from: outage.from, until: scenario.measured_window().until };
        let mut probe = |metric| criteria.ensure_probe(metric, Some(aftermath));
        let downtime_probes =
            ["outgoing.downtime", "incoming.downtime", "downtime.max"].map(&mut probe);
        let [backlog_probe, recovery_probe] = ["backlog.max", "recovery_time"].map(probe);
        Self {
            criteria,
            outage,
            downtime_probes,
            availability_probe,
            backlog_probe,
            recovery_probe,
        }
    }

    pub(super) fn value_count(&self) -> usize {
        self.criteria.probes.len() + HarmEstimates::NAMES.len() + BACKLOG_INTERVALS
    }

    /// Returns the name of each value.
    pub(super) fn names(&self) -> Vec<String> {
        let probes = self.criteria.probes.iter().map(WindowedMetric::name);
        let counts = HarmEstimates::NAMES.iter().map(|name| format!("faxes:{name}"));
        let backlog = (1..=BACKLOG_INTERVALS).map(|number| format!("backlog:{number}"));
        probes.chain(counts).chain(backlog).collect()
    }

    /// Summarises `runs`. If `baseline` is given, counts are the differences from its runs, which
    /// have the same seeds.
    pub(super) fn summarise(&self, runs: &[RunValues], baseline: Option<&[RunValues]>) -> Impact {
        let column = |index: usize| runs.iter().map(move |run| run[index].unwrap_or(0.0));
        let average = |index: usize| column(index).sum::<f64>() / runs.len() as f64;
        let first_count = self.criteria.probes.len();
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
        let mut targets = self.judge(runs);
        for result in targets.iter_mut().filter(|it| self.is_missed_by_stop(it, &stopped)) {
            result.verdict = TargetVerdict::No;
        }
        let uncleared_runs = column(self.recovery_probe).filter(|it| is_unrecovered(*it)).count();
        let first_interval = first_count + HarmEstimates::NAMES.len();
        Impact {
            outage: self.outage,
            faxes: HarmEstimates { missed, late, lost, duplicated, unfinished },
            stopped,
            service_stop: downtimes[2],
            cut_off: runs[0][self.availability_probe].map_or(0.0, |available| 1.0 - available),
            cut_off_at_end: 0.0,
            peak_backlog: estimate(&mut column(self.backlog_probe)),
            recovery: (uncleared_runs == 0).then(|| estimate(&mut column(self.recovery_probe))),
            uncleared_runs: uncleared_runs as u32,
            backlog: (first_interval..first_interval + BACKLOG_INTERVALS).map(average).collect(),
            targets,
            missed_only_at: None,
        }
    }

    /// Returns whether an inconclusive target must be missed, because the `stopped` directions carry
    /// nothing during the outage. A few runs, or a quiet site, give no significant result even then.
    fn is_missed_by_stop(&self, result: &TargetResult, stopped: &[Direction]) -> bool {
        let ServiceTarget { metric, limit, is_upper_bound, .. } = &result.target;
        let needs_service = metric.starts_with("calls.incoming.answered")
            || metric.starts_with("outgoing.within(")
                && metrics::span(metric).is_some_and(|allowed| allowed * 2 <= self.outage.length());
        let is_stopped = metrics::direction(metric).is_some_and(|it| stopped.contains(&it));
        let misses_limit = result.mean.is_none_or(|mean| mean.value < *limit);
        let is_open = result.applies && result.verdict == TargetVerdict::Undecided;
        is_open && needs_service && is_stopped && !is_upper_bound && *limit > 0.5 && misses_limit
    }

    /// Evaluates the targets on `runs`, to which no more will be added.
    fn judge(&self, runs: &[RunValues]) -> Vec<TargetResult> {
        let count = runs.len() as u32;
        let (mut test, search) = (SequentialTest::new(&self.criteria, 1), self.search(count));
        let Ok(()) = test.extend::<std::convert::Infallible>(&[0], count, &mut |requested| {
            Ok(requested.iter().map(|&(_, seed)| runs[seed as usize - 1].clone()).collect())
        });
        test.update_verdicts(&search);
        test.target_results(&search, &|_| None)
    }

    /// Returns the rule for testing one scenario with at most `max_runs` runs.
    pub(super) fn search(&self, max_runs: u32) -> Search {
        Search::new(1, max_runs).with_checks(self.criteria.checks.len().max(1))
    }
}

fn estimate(values: &mut dyn Iterator<Item = f64>) -> MeanEstimate {
    interval::mean_from_moments(&values.collect(), DEFAULT_CONFIDENCE).expect("there are runs")
}
