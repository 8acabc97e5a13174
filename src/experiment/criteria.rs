//! What has to hold of a candidate: each target, over each window in which it is judged.

use crate::record::metrics::{self, canonical_name};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::{MetricClaim, Scenario};

/// Of the outages in a scenario file, so many are judged: the first ones.
const MAX_OUTAGES: usize = 32;

/// The targets of a question.
#[derive(Clone, Debug)]
pub(crate) struct Targets {
    pub(crate) claims: Vec<MetricClaim>,
    /// The user has named none. The default ones also hold in the outages that the file schedules, and outside the busy hour.
    pub(crate) are_default: bool,
}

/// The part of a run in which targets are judged.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Period {
    WholeRun,
    /// This outage and its busy hour.
    Outage(Window),
    /// Both.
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

/// One target in one window. Its numbers are positions among the probes.
#[derive(Clone, Debug)]
pub(crate) struct Check {
    pub(crate) target: usize,
    pub(crate) value: usize,
    /// The number of calls or faxes of which the value is a share.
    pub(crate) weight: Option<usize>,
    /// Runs in which this count is zero say nothing about the target.
    pub(crate) offered: Option<usize>,
}

/// All checks of a question, and what each run has to measure for them.
#[derive(Clone, Debug)]
pub(crate) struct Criteria {
    pub(crate) claims: Vec<MetricClaim>,
    /// A target has none if no traffic of its kind is offered in the period.
    pub(crate) checks: Vec<Check>,
    pub(crate) probes: Vec<WindowedMetric>,
}

impl Criteria {
    pub(crate) fn new(scenario: &Scenario, targets: &Targets, period: Period) -> Self {
        let mut criteria =
            Self { claims: targets.claims.clone(), checks: Vec::new(), probes: Vec::new() };
        let has_whole_run = !matches!(period, Period::Outage(_));
        let mut outages = Vec::from_iter(period.outage());
        if has_whole_run && targets.are_default {
            outages.extend(scenario.scheduled_outages().into_iter().take(MAX_OUTAGES));
        }
        let is_even = scenario.traffic.iter().all(|it| !it.active || it.is_stationary());
        for (target, claim) in targets.claims.iter().enumerate() {
            let metric = canonical_name(&claim.measure);
            let all_hours = metrics::without_busy_hour(&metric);
            for window in outages.iter().flat_map(|&outage| windows(scenario, all_hours, outage)) {
                criteria.add_check(target, all_hours, Some(window));
            }
            if has_whole_run {
                criteria.add_check(target, &metric, None);
                if targets.are_default && !is_even {
                    criteria.add_check(target, all_hours, None);
                }
            }
        }
        criteria
    }

    fn add_check(&mut self, target: usize, metric: &str, window: Option<Window>) {
        let value = self.probe(metric, window);
        if self.checks.iter().any(|check| (check.target, check.value) == (target, value)) {
            return;
        }
        let weight = metrics::denominator(metric).map(|count| self.probe(&count, window));
        let needs_jobs = window.is_none() && metrics::is_about_jobs(metric);
        let offered = needs_jobs.then(|| self.probe(&metrics::offered_metric(metric), None));
        self.checks.push(Check { target, value, weight, offered });
    }

    /// The position of a probe, which is added if it is new.
    pub(crate) fn probe(&mut self, metric: &str, window: Option<Window>) -> usize {
        let probe = WindowedMetric { metric: metric.to_owned(), window };
        self.probes.iter().position(|known| *known == probe).unwrap_or_else(|| {
            self.probes.push(probe);
            self.probes.len() - 1
        })
    }

    pub(crate) fn claim(&self, check: usize) -> &MetricClaim {
        &self.claims[self.checks[check].target]
    }

    /// What a check measures.
    pub(crate) fn probe_of(&self, check: usize) -> &WindowedMetric {
        &self.probes[self.checks[check].value]
    }

    /// The checks of a target.
    pub(crate) fn checks_of(&self, target: usize) -> impl Iterator<Item = usize> + Clone {
        (0..self.checks.len()).filter(move |&check| self.checks[check].target == target)
    }
}

/// The windows in which a metric is judged for an outage: all of it, and for shares and times also its busy hour. The hour of the
/// metric's own direction may be another one than that of all traffic.
fn windows(scenario: &Scenario, metric: &str, outage: Window) -> Vec<Window> {
    if metrics::is_count(metric) || !metrics::is_about_jobs(metric) {
        return vec![outage];
    }
    let direction = metrics::direction(metric);
    let hours = [None, direction].map(|load| scenario.busy_hour_within(outage, load));
    let all = std::iter::once(outage).chain(hours.into_iter().flatten());
    all.filter(|&window| scenario.has_traffic(window, direction)).collect()
}
