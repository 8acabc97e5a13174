//! Sequential sampling: replications of one candidate are added until its targets are decided. The caller supplies the runs.

use super::criteria::{Check, Criteria};
use super::sizing::Search;
use crate::record::sizing::TargetVerdict;
use crate::statistics::moments::Moments;

/// A share is met only if the runs have so many calls or faxes that this many would fail at the limit. Failures come in bursts, so
/// that few runs may well show none.
const MIN_EXPECTED: f64 = 10.0;
/// The same after the last replication: the rule of three (Hanley and Lippman-Hand 1983, JAMA 249, 1743-1745).
const MIN_EXPECTED_AT_LAST: f64 = 3.0;

/// Makes runs, each given by its case and its replication (from 1), and returns their results in that order.
pub(crate) type Sampler<'s, R, E> = &'s mut dyn FnMut(&[(usize, u32)]) -> Result<Vec<R>, E>;

/// The runs of one candidate in several cases, of which the worst counts.
#[derive(Clone, Debug)]
pub(crate) struct Trial<'c, R> {
    criteria: &'c Criteria,
    /// By case, then by replication.
    runs: Vec<Vec<R>>,
    /// By case, then by check.
    verdicts: Vec<Vec<TargetVerdict>>,
}

impl<'c, R: AsRef<[Option<f64>]>> Trial<'c, R> {
    /// A trial without any run.
    pub(crate) fn new(criteria: &'c Criteria, cases: usize) -> Self {
        let verdicts = vec![vec![TargetVerdict::Undecided; criteria.checks.len()]; cases];
        Self { criteria, runs: (0..cases).map(|_| Vec::new()).collect(), verdicts }
    }

    /// The results of a case.
    pub(crate) fn runs(&self, case: usize) -> &[R] {
        &self.runs[case]
    }

    /// Brings each of these cases up to `count` replications.
    pub(crate) fn extend<E>(
        &mut self,
        cases: &[usize],
        count: u32,
        sample: Sampler<'_, R, E>,
    ) -> Result<(), E> {
        let all = (1..=count).flat_map(|number| cases.iter().map(move |&case| (case, number)));
        let missing: Vec<_> =
            all.filter(|&(case, number)| number as usize > self.runs[case].len()).collect();
        if !missing.is_empty() {
            for (&(case, _), run) in missing.iter().zip(sample(&missing)?) {
                self.runs[case].push(run);
            }
        }
        Ok(())
    }

    /// Samples until all checks are met, one is missed, or the undecided cases have had all their replications.
    pub(crate) fn decide<E>(
        &mut self,
        search: &Search,
        sample: Sampler<'_, R, E>,
    ) -> Result<TargetVerdict, E> {
        for count in search.looks() {
            if self.verdict() != TargetVerdict::Undecided {
                break;
            }
            let is_open = |case: &usize| self.verdicts[*case].contains(&TargetVerdict::Undecided);
            let open: Vec<_> = (0..self.runs.len()).filter(is_open).collect();
            self.extend(&open, count, sample)?;
            self.judge(search);
        }
        Ok(self.verdict())
    }

    /// Judges the undecided checks by all runs so far.
    pub(crate) fn judge(&mut self, search: &Search) {
        for case in 0..self.runs.len() {
            for check in 0..self.criteria.checks.len() {
                if self.verdicts[case][check] == TargetVerdict::Undecided {
                    self.verdicts[case][check] = self.test(case, check, search);
                }
            }
        }
    }

    fn test(&self, case: usize, check: usize, search: &Search) -> TargetVerdict {
        let (claim, sample) = (self.criteria.claim(check), self.sample(case, check));
        let met = search.holds(claim, &sample.above(claim.limit));
        let allowed = if claim.is_upper_bound() { claim.limit } else { 1.0 - claim.limit };
        let is_last =
            search.looks().last().is_some_and(|last| self.runs[case].len() >= last as usize);
        let wanted = if is_last { MIN_EXPECTED_AT_LAST } else { MIN_EXPECTED };
        let is_scarce =
            sample.random_total().is_some_and(|total| allowed > 0.0 && total * allowed < wanted);
        if met == TargetVerdict::Yes && is_scarce { TargetVerdict::Undecided } else { met }
    }

    /// How near to its limit the value of a check can be and still be undecided.
    pub(crate) fn margin(&self, case: usize, check: usize, search: &Search) -> Option<f64> {
        let sample = self.sample(case, check);
        let scarce = sample.random_total().map_or(0.0, |total| MIN_EXPECTED_AT_LAST / total);
        Some(search.margin(&sample.above(0.0))?.max(scarce))
    }

    /// The worst verdict of all checks in all cases.
    pub(crate) fn verdict(&self) -> TargetVerdict {
        let all = self.verdicts.iter().flatten().copied();
        all.min_by_key(|met| rank(*met)).unwrap_or(TargetVerdict::Undecided)
    }

    /// The verdict of a check in a case.
    pub(crate) fn verdict_of(&self, case: usize, check: usize) -> TargetVerdict {
        self.verdicts[case][check]
    }

    /// A target that is missed.
    pub(crate) fn missed_target(&self) -> Option<usize> {
        let check = self
            .verdicts
            .iter()
            .find_map(|case| case.iter().position(|met| *met == TargetVerdict::No))?;
        Some(self.criteria.checks[check].target)
    }

    /// The estimate of a check in a case.
    pub(crate) fn moments(&self, case: usize, check: usize) -> Moments {
        self.sample(case, check).above(0.0)
    }

    fn sample(&self, case: usize, check: usize) -> Sample {
        Sample::new(&self.criteria.checks[check], &mut self.runs[case].iter().map(R::as_ref))
    }

    /// The case and the check in which a target fares worst; `None` if it has no check.
    pub(crate) fn worst_of(&self, target: usize) -> Option<(usize, usize)> {
        let all = (0..self.runs.len())
            .flat_map(|case| self.criteria.checks_of(target).map(move |it| (case, it)));
        self.worst(&mut { all })
    }

    /// The case in which any target fares worst.
    pub(crate) fn worst_case(&self) -> usize {
        let mut all = (0..self.criteria.claims.len()).filter_map(|target| self.worst_of(target));
        self.worst(&mut all).map_or(0, |(case, _)| case)
    }

    fn worst(&self, among: &mut dyn Iterator<Item = (usize, usize)>) -> Option<(usize, usize)> {
        let scored = among.map(|(case, check)| {
            let claim = self.criteria.claim(check);
            let above = self.moments(case, check).mean().map_or(0.0, |it| it - claim.limit);
            let slack = if claim.is_upper_bound() { -above } else { above };
            // Relative to what the limit allows, so that different targets can be compared.
            let is_share = self.criteria.checks[check].weight.is_some() && !claim.is_upper_bound();
            let allowed = if is_share { 1.0 - claim.limit } else { claim.limit };
            ((case, check), rank(self.verdicts[case][check]), slack / allowed.max(1e-6))
        });
        let worst = scored.min_by(|one, other| one.1.cmp(&other.1).then(one.2.total_cmp(&other.2)));
        worst.map(|(place, ..)| place)
    }
}

/// The values of a check in several runs, each with its weight.
pub(crate) struct Sample(Vec<(f64, f64)>);

impl Sample {
    pub(crate) fn new(check: &Check, runs: &mut dyn Iterator<Item = &[Option<f64>]>) -> Self {
        let runs = runs.filter(|run| check.offered.is_none_or(|at| run[at] > Some(0.0)));
        let weight =
            |run: &[Option<f64>]| check.weight.and_then(|at| run[at]).unwrap_or(1.0).max(1.0);
        Self(runs.filter_map(|run| Some((run[check.value]?, weight(run)))).collect())
    }

    /// The estimate less `limit`, as moments whose mean is the share of all calls together and whose standard error is that of the
    /// ratio estimator (Cochran 1977, Sampling Techniques, section 6.3). The plain mean of the runs' shares would be too low: runs
    /// with more calls also block more of them.
    pub(crate) fn above(&self, limit: f64) -> Moments {
        let total: f64 = self.0.iter().map(|(_, weight)| weight).sum();
        let Some(&(first, _)) = self.0.first() else { return Moments::default() };
        // Equal values stay exactly equal.
        let share = first
            + self.0.iter().map(|(value, weight)| (value - first) * weight).sum::<f64>() / total;
        let mean_weight = total / self.0.len() as f64;
        self.0
            .iter()
            .map(|(value, weight)| share - limit + (value - share) * weight / mean_weight)
            .collect()
    }

    /// The calls or faxes of all runs, if their number is random.
    fn random_total(&self) -> Option<f64> {
        let weights = || self.0.iter().map(|(_, weight)| *weight);
        let varies =
            weights().zip(weights().skip(1)).any(|(one, next)| one.total_cmp(&next).is_ne());
        varies.then(|| weights().sum())
    }
}

/// Orders verdicts from worst to best.
const fn rank(met: TargetVerdict) -> u8 {
    match met {
        TargetVerdict::No => 0,
        TargetVerdict::Undecided => 1,
        TargetVerdict::Yes => 2,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_is_that_of_all_calls_together() {
        // 10 of 100 calls, and none of 25.
        let estimate = Sample(vec![(0.1, 100.0), (0.0, 25.0)]).above(0.0);
        assert!((estimate.mean().unwrap() - 0.08).abs() < 1e-12);
        let equal = Sample(vec![(0.3, 7.0), (0.3, 11.0), (0.3, 13.0)]).above(0.3);
        assert_eq!((equal.mean(), equal.variance()), (Some(0.0), Some(0.0)));
    }
}
