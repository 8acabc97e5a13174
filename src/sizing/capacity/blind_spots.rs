//! Detects blind spots: failures that the user's targets do not measure. For example, delivery times
//! exclude faxes that are never delivered.

use super::observer::RunObservation;
use super::trial::Trial;
use crate::analysis::experiment::default_targets::{
    VOICE_BLOCKING, capacity_targets, voice_metrics,
};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::window::Window;
use crate::scenario::{MetricClaim, Scenario};
use crate::sizing::capacity::formula::{is_incoming, is_outgoing, traffic_directions};
use crate::sizing::cases::criteria::{Criteria, TargetCheck};
use crate::sizing::results::capacity::{BlindSpot, Counter};

const ANSWERED_METRIC: &str = "calls.incoming.answered";
const ON_TIME_METRIC: &str = "outgoing.within(15 min)";
/// The failure fractions above which a blind spot is reported, as `[unanswered calls, late or
/// undelivered faxes]`. They correspond to the 99 % and 95 % of the default targets.
const TOLERATED_FAILURES: [f64; 2] = [0.01, 0.05];
/// Maximum number of scheduled outages to inspect.
const MAX_OUTAGES: usize = 8;

/// The extra measurements (probes) that each run takes to detect blind spots.
#[derive(Clone, Debug, Default)]
pub(crate) struct BlindSpotProbes {
    checks: Vec<BlindSpotCheck>,
    /// The metric and the probes for the blocked voice calls of each trunk.
    voice: Vec<(String, TargetCheck)>,
}

#[derive(Clone, Debug)]
struct BlindSpotCheck {
    metric: &'static str,
    /// The outage to measure in, or `None` for the whole run.
    window: Option<Window>,
    /// The largest failure fraction that is not reported.
    tolerated: f64,
    /// The fraction of calls or faxes that succeed.
    success: TargetCheck,
}

impl BlindSpotProbes {
    /// Adds probes to `criteria` for the failures that no target measures. If there is an `outage`,
    /// they cover only that window. Otherwise they cover the scenario's scheduled outages and the
    /// whole run.
    pub(crate) fn new(
        criteria: &mut Criteria,
        scenario: &Scenario,
        outage: Option<Window>,
    ) -> Self {
        let outages = match outage {
            Some(window) => vec![Some(window)],
            None => scenario.scheduled_outages().into_iter().take(MAX_OUTAGES).map(Some).collect(),
        };
        let whole_run = outage.is_none().then_some(None);
        let is_counted =
            |direction| covers_all_calls(scenario, &criteria.claims, direction, counts_failures);
        let [ignores_calls, ignores_faxes] =
            [Direction::Incoming, Direction::Outgoing].map(|it| !is_counted(it));
        let [has_outgoing, _] = traffic_directions(scenario);
        let faxes_in_whole_run = whole_run.filter(|_| has_outgoing);

        let mut checks = Vec::new();
        for window in outages.iter().copied().chain(whole_run).filter(|_| ignores_calls) {
            let success = criteria.observe(ANSWERED_METRIC, window);
            checks.push(BlindSpotCheck {
                metric: ANSWERED_METRIC,
                window,
                tolerated: TOLERATED_FAILURES[0],
                success,
            });
        }
        for window in outages.iter().copied().chain(faxes_in_whole_run).filter(|_| ignores_faxes) {
            let success = criteria.observe(ON_TIME_METRIC, window);
            checks.push(BlindSpotCheck {
                metric: ON_TIME_METRIC,
                window,
                tolerated: TOLERATED_FAILURES[1],
                success,
            });
        }
        Self { checks, voice: Vec::new() }
    }

    /// Adds probes to `criteria` for the voice calls that no target limits.
    pub(super) fn observe_voice(&mut self, criteria: &mut Criteria, scenario: &Scenario) {
        for metric in voice_metrics(scenario) {
            if criteria.claims.iter().all(|claim| claim.measure != metric) {
                let blocked = criteria.observe(&metric, None);
                self.voice.push((metric, blocked));
            }
        }
    }

    /// Returns the worst blind spots: at most one for calls, one for faxes and one for each trunk. It searches all time
    /// windows and all cases of `trial`, the runs of one configuration. An outage has one case for
    /// each part that may fail.
    pub(super) fn find(&self, trial: &Trial<'_>) -> Vec<BlindSpot> {
        let situation = trial.situation;
        let scenario = situation.scenario();
        let claims = &situation.criteria.claims;
        let accepts_delay = covers_all_calls(scenario, claims, Direction::Outgoing, counts_delay);
        let find_blind_spot = |(case, spot_check): (usize, &BlindSpotCheck)| {
            let runs = trial.evaluator.runs(case);
            let failure_fraction =
                1.0 - situation.criteria.estimate(&spot_check.success, runs).value()?;
            let BlindSpotCheck { metric, window, tolerated, .. } = *spot_check;
            // A target may allow a longer delay on purpose, but it still leaves out failed faxes.
            let counts_only_failed = accepts_delay && metric == ON_TIME_METRIC && window.is_none();
            if counts_only_failed && failed_fraction(runs) <= tolerated {
                return None;
            }
            let failed_part = situation.failed_part(case);
            (failure_fraction > tolerated).then_some(BlindSpot {
                metric: metric.to_owned(),
                fraction: failure_fraction,
                window,
                failed_part,
            })
        };
        let worst = |metric: &str| {
            let spot_checks = self.checks.iter().filter(|spot_checks| spot_checks.metric == metric);
            let pairs =
                spot_checks.flat_map(|it| (0..situation.cases.len()).map(move |case| (case, it)));
            pairs
                .filter_map(find_blind_spot)
                .reduce(|worst, it| if it.fraction > worst.fraction { it } else { worst })
        };
        let mut spots: Vec<_> =
            [ANSWERED_METRIC, ON_TIME_METRIC].into_iter().filter_map(worst).collect();
        for (metric, blocked) in &self.voice {
            let fraction = situation.criteria.estimate(blocked, trial.evaluator.runs(0)).value();
            if let Some(fraction) = fraction.filter(|&fraction| fraction > VOICE_BLOCKING) {
                let metric = metric.clone();
                spots.push(BlindSpot { metric, fraction, window: None, failed_part: None });
            }
        }
        spots
    }
}

/// Returns the fraction of outgoing faxes that are rejected or fail in `runs`.
fn failed_fraction(runs: &[RunObservation]) -> f64 {
    let total = |counter| runs.iter().map(|run| run.counts.get(counter)).sum::<f64>();
    total(Counter::SendFailed) / total(Counter::OutboundOffered).max(1.0)
}

/// Returns the default targets for the directions in which none of `claims` limits the effects of
/// too few lines.
pub(crate) fn missing_targets(scenario: &Scenario, claims: &[MetricClaim]) -> Vec<String> {
    let is_limited = |direction| covers_all_calls(scenario, claims, direction, counts_failures);
    let unlimited = [Direction::Incoming, Direction::Outgoing]
        .into_iter()
        .filter(|&direction| !is_limited(direction));
    unlimited.flat_map(|direction| capacity_targets(scenario, direction)).collect()
}

/// Returns whether the `claims` whose metric `counts` calls in `direction` cover all of those. A
/// metric that starts with the name of a traffic source, server or trunk covers only that one.
fn covers_all_calls(
    scenario: &Scenario,
    claims: &[MetricClaim],
    direction: Direction,
    counts: fn(&str, Direction) -> bool,
) -> bool {
    let metrics = claims.iter().map(|it| &it.measure).filter(|it| counts(it, direction));
    let prefixes: Vec<_> = metrics.filter_map(|it| it.split('.').next()).collect();
    let has_direction = if direction == Direction::Incoming { is_incoming } else { is_outgoing };
    let sources = scenario.traffic.iter().filter(|it| it.active && has_direction(it));
    let scopes: [Vec<&str>; 3] = [
        sources.map(|it| it.name.as_str()).collect(),
        scenario.servers.iter().map(|it| it.name.as_str()).collect(),
        scenario.trunks.iter().map(|it| it.name.as_str()).collect(),
    ];
    let is_scoped = |prefix: &&str| {
        scopes.iter().any(|names| names.contains(prefix))
            || scenario.traffic.iter().any(|it| it.name == *prefix)
    };
    let are_all_named =
        |names: &Vec<&str>| !names.is_empty() && names.iter().all(|it| prefixes.contains(it));
    !prefixes.iter().all(is_scoped) || scopes.iter().any(are_all_named)
}

/// Returns whether `metric` measures how long faxes in `direction` take.
fn counts_delay(metric: &str, direction: Direction) -> bool {
    matches!(metrics::subject(metric), Subject::DeliveryTime | Subject::Wait | Subject::LongWait)
        && metrics::direction(metric).is_none_or(|it| it == direction)
}

/// Returns whether `metric` gets worse with every failed call or fax in `direction`.
fn counts_failures(metric: &str, direction: Direction) -> bool {
    let counts_all_failures = match metrics::subject(metric) {
        Subject::Within | Subject::Delivered => true,
        Subject::AnsweredCalls
        | Subject::BusySignals
        | Subject::Blocked
        | Subject::BlockedVoice
        | Subject::Rejected
        | Subject::Accessibility => direction == Direction::Incoming,
        Subject::LateResults | Subject::LongWait => direction != Direction::Incoming,
        _ => false,
    };
    counts_all_failures && metrics::direction(metric).is_none_or(|measured| measured == direction)
}
