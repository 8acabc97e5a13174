//! Chooses the times at which a failure is judged, from a few pilot runs at each candidate. Other
//! runs judge, because the worst of several samples is worse than its time really is.

use super::judge::AMPLE_SLACK;
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::criteria::Criteria;
use crate::sizing::results::capacity::TargetResult;

/// Enough runs to reveal a time at which three more faxes miss than a target allows.
pub(crate) const PILOT_RUNS: u32 = 4;

/// A time is worth judging for its harm alone if it has this many more faxes than the chosen ones.
const MIN_FURTHER_HARM: f64 = 1.0;

/// The results of the pilot runs at one time.
pub(crate) struct Pilot {
    pub(crate) results: Vec<TargetResult>,
    /// The expected faxes of each target.
    pub(crate) loads: Vec<f64>,
    /// The targets whose calls compete with a batch. Pilots may have too few callers to show a miss there.
    pub(crate) targets_beside_batch: Vec<usize>,
    /// The mean undelivered faxes, and those plus the late ones.
    pub(crate) harm: [f64; 2],
}

impl Pilot {
    pub(crate) fn new(criteria: &Criteria, results: Vec<TargetResult>, harm: [f64; 2]) -> Self {
        Self {
            results,
            loads: criteria.loads_with_lead_in.clone(),
            targets_beside_batch: criteria.targets_beside_batch(),
            harm,
        }
    }

    /// Returns the slack of `target` if it may be missed at this time.
    fn doubtful_slack(&self, target: usize) -> Option<f64> {
        let TargetResult { applies, mean, slack, .. } = self.results[target];
        (applies && (slack < 0.0 || mean.is_some() && slack < AMPLE_SLACK)).then_some(slack)
    }
}

/// Some outage times, by their indices.
#[derive(Clone, Debug, Default)]
pub(crate) struct TimeChoice {
    /// The times that are always judged, in order.
    pub(crate) first: Vec<usize>,
    /// The further times at which a target is in doubt, each with that target, the worst first.
    doubtful: Vec<(usize, usize)>,
}

impl TimeChoice {
    pub(crate) fn of_all(count: usize) -> Self {
        Self { first: (0..count).collect(), doubtful: Vec::new() }
    }

    /// Chooses the worst time for each target, or its busiest if it is clearly met at all, and the
    /// most harmful times. A time at which callers compete with a batch is always in doubt.
    pub(crate) fn new(pilots: &[Pilot]) -> Self {
        let mut choice = Self::default();
        let times = 0..pilots.len();
        for target in 0..pilots[0].results.len() {
            let mut doubtful: Vec<_> = times
                .clone()
                .filter_map(|time| Some((time, pilots[time].doubtful_slack(target)?)))
                .collect();
            doubtful.stable_sort_by(|a, b| a.1.total_cmp(&b.1));
            let applicable = times.clone().filter(|&time| pilots[time].results[target].applies);
            let busiest = highest(applicable, &|time| pilots[time].loads[target]);
            choice.first.extend(doubtful.first().map(|&(time, _)| time).or(busiest));
            // A quiet time may look worst by chance, and then be met.
            let others = doubtful.iter().skip(1).map(|&(time, _)| time).chain(busiest);
            choice.doubtful.extend(others.map(|time| (time, target)));
        }
        for (time, pilot) in pilots.iter().enumerate() {
            let targets = pilot.targets_beside_batch.iter().copied();
            let applicable = targets.filter(|&target| pilot.results[target].applies);
            choice.doubtful.extend(applicable.map(|target| (time, target)));
        }
        for kind in [0, 1] {
            let harm = |time: usize| pilots[time].harm[kind];
            let known = choice.first.iter().map(|&time| harm(time)).fold(f64::MIN, f64::max);
            choice.first.extend(
                highest(times.clone(), &harm)
                    .filter(|&time| harm(time) >= known + MIN_FURTHER_HARM),
            );
        }
        choice.first.stable_sort();
        choice.first.dedup();
        choice
    }

    /// Returns the next time to judge, given the worst `results` at the times that were `judged`.
    pub(crate) fn next(&self, judged: &[usize], results: &[TargetResult]) -> Option<usize> {
        let is_missed = |target: usize| {
            results.get(target).is_some_and(|result| result.verdict == TargetVerdict::No)
        };
        let doubtful =
            self.doubtful.iter().filter(|&&(_, target)| !is_missed(target)).map(|&(time, _)| time);
        self.first.iter().copied().chain(doubtful).find(|time| !judged.contains(time))
    }
}

/// Returns the first of `times` with the highest `value`.
fn highest(times: impl Iterator<Item = usize>, value: &dyn Fn(usize) -> f64) -> Option<usize> {
    times.reduce(|best, time| if value(time) > value(best) { time } else { best })
}
