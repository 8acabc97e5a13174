//! Harm that a user's own targets do not count: `calls.busy` is zero at a dead server, and a delivery time leaves out the faxes that
//! are never delivered.

use super::trial::Trial;
use crate::experiment::criteria::{Check, Criteria};
use crate::experiment::sampling::Sample;
use crate::record::capacity::BlindSpot;
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::window::Window;
use crate::scenario::Scenario;

const ANSWERED: &str = "calls.incoming.answered";
const IN_TIME: &str = "outgoing.within(15 min)";
/// The shares from which on unanswered calls and undelivered faxes are reported, as the default targets allow them.
const TOLERATED: [f64; 2] = [0.01, 0.05];
/// Of the outages in a scenario file, so many are looked at.
const MAX_OUTAGES: usize = 8;

/// The probes that detect blind spots.
#[derive(Clone, Debug, Default)]
pub(super) struct BlindSpotProbes(Vec<Watched>);

#[derive(Clone, Debug)]
struct Watched {
    metric: &'static str,
    window: Option<Window>,
    tolerated: f64,
    /// The share that fares well.
    good: Check,
    /// A share of the others that is no blind spot.
    excused: Option<Check>,
}

impl BlindSpotProbes {
    /// Adds probes for the harm that none of the targets counts.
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
        let [misses_calls, misses_faxes] =
            [Direction::Incoming, Direction::Outgoing].map(|it| !is_counted(it));
        let mut check = |metric: &str, window| {
            let weight = metrics::denominator(metric).map(|count| criteria.probe(&count, window));
            Check { target: 0, value: criteria.probe(metric, window), weight, offered: None }
        };
        let mut all = Vec::new();
        for window in outages.iter().copied().chain(whole_run).filter(|_| misses_calls) {
            let excused = Some(check("calls.incoming.busy", window));
            let good = check(ANSWERED, window);
            all.push(Watched { metric: ANSWERED, window, tolerated: TOLERATED[0], good, excused });
        }
        for &window in outages.iter().filter(|_| misses_faxes) {
            let good = check(IN_TIME, window);
            all.push(Watched {
                metric: IN_TIME,
                window,
                tolerated: TOLERATED[1],
                good,
                excused: None,
            });
        }
        Self(all)
    }

    /// For calls and for faxes, the worst case and window.
    pub(super) fn find(&self, trial: &Trial<'_>) -> Vec<BlindSpot> {
        let situation = trial.situation;
        let spot = |(case, watched): (usize, &Watched)| {
            let share = |check: &Check| {
                let mut runs = trial.sampled.runs(case).iter().map(AsRef::as_ref);
                Sample::new(check, &mut runs).above(0.0).mean()
            };
            let harmed = 1.0 - share(&watched.good)?;
            // Busy signals are no news outside an outage, or to a target that counts them.
            let sees_busy =
                || situation.criteria.claims.iter().any(|it| it.measure.contains(".busy"));
            let is_excused = watched.window.is_none() || sees_busy();
            let excused =
                watched.excused.as_ref().filter(|_| is_excused).and_then(share).unwrap_or(0.0);
            let Watched { metric, window, tolerated, .. } = *watched;
            let failed = situation.failed(case);
            (harmed - excused > tolerated).then_some(BlindSpot {
                metric,
                fraction: harmed,
                window,
                failed,
            })
        };
        let worst = |metric: &str| {
            let watched = self.0.iter().filter(|watched| watched.metric == metric);
            let all = watched.flat_map(|it| (0..situation.cases.len()).map(move |case| (case, it)));
            all.filter_map(spot)
                .reduce(|worst, it| if it.fraction > worst.fraction { it } else { worst })
        };
        [ANSWERED, IN_TIME].into_iter().filter_map(worst).collect()
    }
}

/// Whether a metric gets worse with every call or fax of this direction that does not get through.
fn counts_failures(metric: &str, direction: Direction) -> bool {
    let name = metrics::split_argument(metric).map_or(metric, |(name, _)| name);
    let last = metrics::without_busy_hour(name).rsplit('.').next().unwrap_or(name);
    let of_direction: &[&str] = match direction {
        Direction::Incoming => &["answered", "blocked", "refused", "accessibility"],
        Direction::Outgoing | Direction::Internal => &["late", "too_long"],
    };
    let is_of_all = ["within", "delivered"].contains(&last) || of_direction.contains(&last);
    is_of_all && metrics::direction(metric).is_none_or(|own| own == direction)
}
