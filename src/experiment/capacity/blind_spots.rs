//! Detects failures that the user's targets do not measure. For example, `calls.busy` is zero while
//! a server is down, and delivery times exclude faxes that are never delivered.

use super::trial::Trial;
use crate::experiment::criteria::{Criteria, TargetCheck};
use crate::experiment::sampling::WeightedSample;
use crate::record::capacity::BlindSpot;
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::window::Window;
use crate::scenario::Scenario;

const ANSWERED: &str = "calls.incoming.answered";
const IN_TIME: &str = "outgoing.within(15 min)";
/// The fractions of unanswered calls and of late or undelivered faxes above which a blind spot is
/// reported. They match the default targets.
const TOLERATED: [f64; 2] = [0.01, 0.05];
/// Maximum number of scheduled outages to inspect.
const MAX_OUTAGES: usize = 8;

/// The probes that detect blind spots.
#[derive(Clone, Debug, Default)]
pub(super) struct BlindSpotProbes(Vec<BlindSpotCheck>);

#[derive(Clone, Debug)]
struct BlindSpotCheck {
    metric: &'static str,
    window: Option<Window>,
    tolerated: f64,
    /// The fraction of calls or faxes that succeed.
    success: TargetCheck,
    /// A fraction of failures that does not count as a blind spot (busy signals).
    excused: Option<TargetCheck>,
}

impl BlindSpotProbes {
    /// Adds probes to `criteria` for the failures that no target measures.
    pub(super) fn new(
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
            |direction| criteria.claims.iter().any(|it| counts_failures(&it.measure, direction));
        let [ignores_calls, ignores_faxes] =
            [Direction::Incoming, Direction::Outgoing].map(|it| !is_counted(it));
        let mut check = |metric: &str, window| {
            let weight =
                metrics::denominator(metric).map(|count| criteria.ensure_probe(&count, window));
            TargetCheck {
                target: 0,
                value: criteria.ensure_probe(metric, window),
                weight,
                offered: None,
            }
        };
        let mut checks = Vec::new();
        for window in outages.iter().copied().chain(whole_run).filter(|_| ignores_calls) {
            let excused = Some(check("calls.incoming.busy", window));
            let success = check(ANSWERED, window);
            checks.push(BlindSpotCheck {
                metric: ANSWERED,
                window,
                tolerated: TOLERATED[0],
                success,
                excused,
            });
        }
        for &window in outages.iter().filter(|_| ignores_faxes) {
            let success = check(IN_TIME, window);
            checks.push(BlindSpotCheck {
                metric: IN_TIME,
                window,
                tolerated: TOLERATED[1],
                success,
                excused: None,
            });
        }
        Self(checks)
    }

    /// Returns the worst blind spot over all cases and windows: at most one for calls and one for
    /// faxes.
    pub(super) fn find(&self, trial: &Trial<'_>) -> Vec<BlindSpot> {
        let situation = trial.situation;
        let blind_spot = |(case, monitored): (usize, &BlindSpotCheck)| {
            let fraction = |check: &TargetCheck| {
                let mut runs = trial.samples.runs(case).iter().map(AsRef::as_ref);
                WeightedSample::new(check, &mut runs).excess_over(0.0).mean()
            };
            let failure_fraction = 1.0 - fraction(&monitored.success)?;
            // Busy signals are expected outside an outage, and are no blind spot if a target
            // measures them.
            let measures_busy =
                || situation.criteria.claims.iter().any(|it| it.measure.contains(".busy"));
            let is_excused = monitored.window.is_none() || measures_busy();
            let excused =
                monitored.excused.as_ref().filter(|_| is_excused).and_then(fraction).unwrap_or(0.0);
            let BlindSpotCheck { metric, window, tolerated, .. } = *monitored;
            let failed = situation.failed_part(case);
            (failure_fraction - excused > tolerated).then_some(BlindSpot {
                metric,
                fraction: failure_fraction,
                window,
                failed_part: failed,
            })
        };
        let worst = |metric: &str| {
            let monitored = self.0.iter().filter(|monitored| monitored.metric == metric);
            let pairs =
                monitored.flat_map(|it| (0..situation.cases.len()).map(move |case| (case, it)));
            pairs
                .filter_map(blind_spot)
                .reduce(|worst, it| if it.fraction > worst.fraction { it } else { worst })
        };
        [ANSWERED, IN_TIME].into_iter().filter_map(worst).collect()
    }
}

/// Returns whether `metric` gets worse with every failed call or fax in `direction`.
fn counts_failures(metric: &str, direction: Direction) -> bool {
    let name = metrics::split_argument(metric).map_or(metric, |(name, _)| name);
    let suffix = metrics::without_busy_hour(name).rsplit('.').next().unwrap_or(name);
    let direction_specific: &[&str] = match direction {
        Direction::Incoming => &["answered", "blocked", "refused", "accessibility"],
        Direction::Outgoing | Direction::Internal => &["late", "too_long"],
    };
    let counts_all_failures =
        ["within", "delivered"].contains(&suffix) || direction_specific.contains(&suffix);
    counts_all_failures && metrics::direction(metric).is_none_or(|measured| measured == direction)
}
