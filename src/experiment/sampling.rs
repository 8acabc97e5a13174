//! Sequential sampling: adds replications of one candidate configuration until it is clear whether
//! it meets its targets. A target is a limit on a metric, and a check is one target in one time
//! window. The caller supplies the runs.

use super::criteria::{Criteria, TargetCheck};
use super::excerpts::CorrectedEstimate;
use super::sizing::Search;
use crate::record::capacity::{FailedParts, ServiceTarget, TargetResult};
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::scenario::MetricClaim;
use crate::statistics::interval::{self, DEFAULT_CONFIDENCE};
use crate::statistics::moments::Moments;

/// A target on a fraction allows some calls or faxes to fail. It counts as met only if the runs
/// contain so many calls or faxes that it allows at least this many failures. Failures come in
/// bursts, so a few runs may easily show none.
const MIN_EXPECTED_FAILURES: f64 = 10.0;
/// Replaces `MIN_EXPECTED_FAILURES` once the replication limit is reached. This is the rule of
/// three (Hanley and Lippman-Hand 1983, JAMA 249, 1743-1745).
const FINAL_MIN_EXPECTED_FAILURES: f64 = 3.0;
/// If the volume varies from day to day, most failures fall on a few busy days, and a sample
/// without such a day shows neither them nor their variance. A target counts as met only after this
/// many days, which include one of the busiest 5 % with a probability of 95 %. With large random
/// batches, the same holds for runs.
const MIN_DAYS: f64 = 60.0;
/// Replaces `MIN_DAYS` once the replication limit is reached. The same holds for the busiest 10 %.
const FINAL_MIN_DAYS: f64 = 30.0;
/// A check that excerpts can measure gets up to this many of them for each full run.
const EXCERPTS_PER_RUN: u32 = 10;

/// How much of a scenario a run simulates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Extent {
    Full,
    /// Only the faxes around some windows; see [`super::excerpts`].
    Excerpt,
}

/// Like [`Sampler`], for runs of a given extent.
pub(super) type ExtentSampler<'s, R, E> =
    &'s mut dyn FnMut(Extent, &[(usize, u32)]) -> Result<Vec<R>, E>;

/// Executes runs, each given as a case index and a replication number (from 1), and returns their
/// results in the same order.
pub(crate) type Sampler<'s, R, E> = &'s mut dyn FnMut(&[(usize, u32)]) -> Result<Vec<R>, E>;

/// A sequential test of one candidate in several cases (scenario variants). The worst case decides
/// the verdict. `R` is the result of a run, which provides the value of each probe (measured
/// metric) of the criteria.
#[derive(Clone, Debug)]
pub(crate) struct SequentialTest<'c, R> {
    criteria: &'c Criteria,
    /// Indexed by case, then by replication.
    runs: Vec<Vec<R>>,
    /// Indexed by case, then by check.
    verdicts: Vec<Vec<TargetVerdict>>,
    /// The test of some of the checks on excerpts alone, if the scenario has any.
    excerpts: Option<Box<Self>>,
}

impl<'c, R: AsRef<[Option<f64>]>> SequentialTest<'c, R> {
    /// Creates a test that has no runs yet.
    pub(crate) fn new(criteria: &'c Criteria, cases: usize) -> Self {
        let verdicts = vec![vec![TargetVerdict::Undecided; criteria.checks.len()]; cases];
        Self { criteria, runs: (0..cases).map(|_| Vec::new()).collect(), verdicts, excerpts: None }
    }

    /// Lets the test use excerpts for the checks in `criteria`, if given.
    pub(super) fn with_excerpts(self, criteria: Option<&'c Criteria>) -> Self {
        Self { excerpts: criteria.map(|it| Box::new(Self::new(it, self.runs.len()))), ..self }
    }

    /// Makes the verdicts depend on full runs alone.
    pub(super) fn drop_excerpts(&mut self) {
        self.excerpts = None;
    }

    /// Returns the run results of `case`.
    pub(crate) fn runs(&self, case: usize) -> &[R] {
        &self.runs[case]
    }

    /// Runs each of `cases` until it has `count` replications.
    pub(crate) fn extend<E>(
        &mut self,
        cases: &[usize],
        count: u32,
        sampler: Sampler<'_, R, E>,
    ) -> Result<(), E> {
        let required =
            (1..=count).flat_map(|replication| cases.iter().map(move |&case| (case, replication)));
        let missing: Vec<_> = required
            .filter(|&(case, replication)| replication as usize > self.runs[case].len())
            .collect();
        if !missing.is_empty() {
            for (&(case, _), run) in missing.iter().zip(sampler(&missing)?) {
                self.runs[case].push(run);
            }
        }
        Ok(())
    }

    /// Samples until all checks are met, one is missed, or the undecided ones cannot be expected to
    /// be decided within the replication limit.
    pub(crate) fn decide<E>(
        &mut self,
        search: &Search,
        sampler: Sampler<'_, R, E>,
    ) -> Result<TargetVerdict, E> {
        self.decide_with_excerpts(search, &mut |_, runs| sampler(runs))
    }

    /// Like [`Self::decide`], but adds excerpts instead of full runs where they will do.
    pub(super) fn decide_with_excerpts<E>(
        &mut self,
        search: &Search,
        sampler: ExtentSampler<'_, R, E>,
    ) -> Result<TargetVerdict, E> {
        let first_count = search.checkpoints().next().unwrap_or(0) as usize;
        if self.runs.iter().all(|runs| runs.len() >= first_count) {
            self.update_verdicts(search);
        }
        for count in search.checkpoints() {
            let cases = self.cases_to_sample(search);
            if cases.is_empty() {
                break;
            }
            self.extend(&cases, count, &mut |runs| sampler(Extent::Full, runs))?;
            self.update_verdicts(search);
            let excerpt_counts = count + 1..=count.saturating_mul(EXCERPTS_PER_RUN);
            for count in search.checkpoints().filter(|it| excerpt_counts.contains(it)) {
                let mut cases = self.cases_to_sample(search);
                cases.retain(|&case| {
                    self.open_checks(case, search).all(|check| self.excerpts_for(check).is_some())
                });
                let Some(excerpts) = self.excerpts.as_mut().filter(|_| !cases.is_empty()) else {
                    break;
                };
                excerpts.extend(&cases, count, &mut |runs| sampler(Extent::Excerpt, runs))?;
                self.update_verdicts(search);
            }
        }
        Ok(self.verdict())
    }

    /// Decides the checks that excerpts can measure, from excerpts alone. A miss is final, but a
    /// pass needs full runs as well. Returns `None` if the test has no excerpts.
    pub(super) fn screen<E>(
        &mut self,
        search: &Search,
        sampler: ExtentSampler<'_, R, E>,
    ) -> Result<Option<TargetVerdict>, E> {
        let decide =
            |it: &mut Box<Self>| it.decide(search, &mut |runs| sampler(Extent::Excerpt, runs));
        self.excerpts.as_mut().map(decide).transpose()
    }

    /// Returns whether the mean of every check is on the passing side of its limit, in the excerpts
    /// if there are any and otherwise in the full runs. This is no test of significance.
    pub(super) fn means_meet_targets(&self) -> bool {
        let runs = self.excerpts.as_ref().map_or(&self.runs, |it| &it.runs);
        let is_met = |runs: &[R], check: usize| {
            let target = self.criteria.claim(check);
            let sample =
                WeightedSample::new(&self.criteria.checks[check], &mut runs.iter().map(R::as_ref));
            is_on_passing_side(target, &sample.excess_over(target.limit))
        };
        runs.iter().all(|runs| (0..self.criteria.checks.len()).all(|check| is_met(runs, check)))
    }

    /// Returns the cases that need more runs, which are none once a check is missed.
    fn cases_to_sample(&self, search: &Search) -> Vec<usize> {
        let cases = if self.verdict() == TargetVerdict::No { 0 } else { self.runs.len() };
        (0..cases).filter(|&case| self.open_checks(case, search).next().is_some()).collect()
    }

    /// Returns the checks of `case` that are undecided, and that more runs may decide.
    fn open_checks(&self, case: usize, search: &Search) -> impl Iterator<Item = usize> {
        (0..self.criteria.checks.len()).filter(move |&check| {
            self.verdicts[case][check] == TargetVerdict::Undecided
                && !self.stays_undecided(case, check, search)
        })
    }

    /// Returns whether a check is so close to its limit that the remaining runs are unlikely to
    /// decide it.
    fn stays_undecided(&self, case: usize, check: usize, search: &Search) -> bool {
        let target = self.criteria.claim(check);
        let excess = match self.corrected(case, check).map(CorrectedEstimate::with_all_full_runs) {
            Some(Some(estimate)) => estimate.excess_over(target.limit),
            Some(None) => return false,
            None => self.sample(case, check).excess_over(target.limit),
        };
        let runs = self.largest_sample(case, check).len();
        search.is_futile(&self.with_variance_at_limit(check, excess), runs)
    }

    /// Returns the test on excerpts, if it includes the check at index `check`.
    fn excerpts_for(&self, check: usize) -> Option<&Self> {
        let check = &self.criteria.checks[check];
        self.excerpts.as_deref().filter(|excerpts| excerpts.criteria.checks.contains(check))
    }

    /// Returns the estimate of a check from excerpts and full runs, if it has more of the former.
    fn corrected(&self, case: usize, check: usize) -> Option<CorrectedEstimate> {
        let excerpts = &self.excerpts_for(check)?.runs[case];
        CorrectedEstimate::new(&self.criteria.checks[check], &self.runs[case], excerpts)
    }

    /// Returns the excerpts of a check if its estimate uses them, and otherwise the full runs.
    fn largest_sample(&self, case: usize, check: usize) -> &[R] {
        let excerpts = self.excerpts_for(check).filter(|_| self.corrected(case, check).is_some());
        &excerpts.unwrap_or(self).runs[case]
    }

    /// Returns the moments from which the excess of a check's value over `limit` is estimated.
    fn excess_over(&self, case: usize, check: usize, limit: f64) -> Moments {
        match self.corrected(case, check) {
            Some(estimate) => estimate.excess_over(limit),
            None => self.sample(case, check).excess_over(limit),
        }
    }

    /// Returns the moments on which the verdict of a check is based.
    fn tested_excess(&self, case: usize, check: usize) -> Moments {
        let excess = self.excess_over(case, check, self.criteria.claim(check).limit);
        self.with_variance_at_limit(check, excess)
    }

    /// Scales the variance of a passing `excess` to what it would be at the target's limit, as a
    /// score test does. Failures are rare and come in bursts, so a sample that has too few of them
    /// by chance also has too small a variance. Like that of a count, the variance is taken to be
    /// proportional to the mean.
    fn with_variance_at_limit(&self, check: usize, excess: Moments) -> Moments {
        let target = self.criteria.claim(check);
        let (Some(mean), Some(variance), Some(error)) =
            (excess.mean(), excess.variance(), excess.standard_error())
        else {
            return excess;
        };
        let (allowed, observed) = if target.is_upper_bound() {
            (target.limit, target.limit + mean)
        } else if metrics::is_fraction(&self.criteria.probe_of(check).metric) {
            (1.0 - target.limit, 1.0 - target.limit - mean)
        } else {
            return excess;
        };
        let factor = allowed / observed.max(error);
        if variance > 0.0 && factor > 1.0 {
            Moments::from_summary(excess.count(), mean, variance * factor)
        } else {
            excess
        }
    }

    /// Evaluates the undecided checks again, using all runs so far. A check that passed is reopened
    /// if further runs have moved its mean to the failing side.
    pub(crate) fn update_verdicts(&mut self, search: &Search) {
        for case in 0..self.runs.len() {
            for check in 0..self.criteria.checks.len() {
                let is_open = match self.verdicts[case][check] {
                    TargetVerdict::Undecided => true,
                    TargetVerdict::Yes => {
                        let target = self.criteria.claim(check);
                        !is_on_passing_side(target, &self.excess_over(case, check, target.limit))
                    }
                    TargetVerdict::No => false,
                };
                if is_open {
                    self.verdicts[case][check] = self.evaluate_check(case, check, search);
                }
            }
        }
    }

    /// Tests the check's mean against its limit. A pass on a fraction stays undecided while the
    /// runs contain too few calls or faxes (see `MIN_EXPECTED_FAILURES`), and any pass while they
    /// contain too few days (see `MIN_DAYS`).
    fn evaluate_check(&self, case: usize, check: usize, search: &Search) -> TargetVerdict {
        let (target, sample) = (self.criteria.claim(check), self.sample(case, check));
        let runs = self.largest_sample(case, check).len();
        let verdict = search.after(runs).holds(target, &self.tested_excess(case, check));
        let allowed_fraction =
            if target.is_upper_bound() { target.limit } else { 1.0 - target.limit };
        let min_failures = if search.is_at_limit(runs) {
            FINAL_MIN_EXPECTED_FAILURES
        } else {
            MIN_EXPECTED_FAILURES
        };
        // Only full runs show the backlog that builds up on a busy day.
        let full_runs = self.runs[case].len();
        let min_days = if search.is_at_limit(full_runs) { FINAL_MIN_DAYS } else { MIN_DAYS };
        let days = self.criteria.sampled_days(check, full_runs);
        let may_lack_surges = self.criteria.has_random_surges
            && (full_runs as f64) < MIN_DAYS
            && !search.is_at_limit(full_runs);
        let has_too_few_days = may_lack_surges || days.is_some_and(|days| days < min_days);
        let has_too_few_events = sample
            .total_weight_if_varying()
            .is_some_and(|total| allowed_fraction > 0.0 && total * allowed_fraction < min_failures);
        if verdict == TargetVerdict::Yes && (has_too_few_events || has_too_few_days) {
            TargetVerdict::Undecided
        } else {
            verdict
        }
    }

    /// Returns the margin of a check: its verdict stays undecided while its value is closer than
    /// this to the target's limit. There is none if too few days were sampled to tell.
    pub(crate) fn margin(&self, case: usize, check: usize, search: &Search) -> Option<f64> {
        let days = self.criteria.sampled_days(check, self.runs[case].len());
        if days.is_some_and(|days| days < FINAL_MIN_DAYS) {
            return None;
        }
        let sample = self.sample(case, check);
        let sample_size_margin = sample
            .total_weight_if_varying()
            .map_or(0.0, |total| FINAL_MIN_EXPECTED_FAILURES / total);
        let search = search.after(self.largest_sample(case, check).len());
        Some(search.margin(&self.tested_excess(case, check))?.max(sample_size_margin))
    }

    /// Returns the worst verdict over all checks and cases.
    pub(crate) fn verdict(&self) -> TargetVerdict {
        let verdicts = self.verdicts.iter().flatten().copied();
        verdicts.min_by_key(|verdict| verdict.rank()).unwrap_or(TargetVerdict::Undecided)
    }

    pub(crate) fn verdict_of(&self, case: usize, check: usize) -> TargetVerdict {
        self.verdicts[case][check]
    }

    /// Returns the index of a missed target, if there is one.
    pub(crate) fn missed_target(&self) -> Option<usize> {
        let missed = |case: &Vec<_>| case.iter().position(|verdict| *verdict == TargetVerdict::No);
        match self.verdicts.iter().find_map(missed) {
            Some(check) => Some(self.criteria.checks[check].target),
            None => self.excerpts.as_ref()?.missed_target(),
        }
    }

    /// Returns the moments from which the value of `check` in `case` is estimated.
    pub(crate) fn moments(&self, case: usize, check: usize) -> Moments {
        self.excess_over(case, check, 0.0)
    }

    fn sample(&self, case: usize, check: usize) -> WeightedSample {
        WeightedSample::new(
            &self.criteria.checks[check],
            &mut self.largest_sample(case, check).iter().map(R::as_ref),
        )
    }

    /// Returns the `(case, check)` pair with the worst result for `target`; `None` if the target
    /// has no checks.
    pub(crate) fn worst_for_target(&self, target: usize) -> Option<(usize, usize)> {
        let pairs = (0..self.runs.len())
            .flat_map(|case| self.criteria.checks_of(target).map(move |it| (case, it)));
        self.worst(&mut { pairs })
    }

    /// Returns the result of each target in its worst case and window. `failed_parts` names the
    /// parts that are down in a case.
    pub(crate) fn target_results(
        &self,
        search: &Search,
        failed_parts: &dyn Fn(usize) -> Option<FailedParts>,
    ) -> Vec<TargetResult> {
        let mut results = Vec::new();
        for (index, claim) in self.criteria.claims.iter().enumerate() {
            let mut result = TargetResult {
                target: ServiceTarget {
                    metric: claim.measure.clone(),
                    unit: claim.unit,
                    is_upper_bound: claim.is_upper_bound(),
                    limit: claim.limit,
                    text: format!("{} {}", claim.comparison, claim.limit_text),
                },
                applies: false,
                mean: None,
                verdict: TargetVerdict::Undecided,
                margin: None,
                metric: claim.measure.clone(),
                window: None,
                failed_part: None,
            };
            if let Some((case, check)) = self.worst_for_target(index) {
                let probe = self.criteria.probe_of(check);
                result = TargetResult {
                    applies: true,
                    mean: interval::mean_from_moments(
                        &self.moments(case, check),
                        DEFAULT_CONFIDENCE,
                    ),
                    verdict: self.verdict_of(case, check),
                    margin: self.margin(case, check, search),
                    metric: probe.metric.clone(),
                    window: probe.window,
                    failed_part: failed_parts(case),
                    ..result
                };
            }
            results.push(result);
        }
        results
    }

    /// Returns the case with the worst result for any target.
    pub(crate) fn worst_case(&self) -> usize {
        let mut pairs =
            (0..self.criteria.claims.len()).filter_map(|target| self.worst_for_target(target));
        self.worst(&mut pairs).map_or(0, |(case, _)| case)
    }

    /// Returns the `(case, check)` pair with the worst verdict. Among equal verdicts, it is the
    /// pair with the least slack, which is the distance from the limit on the passing side.
    fn worst(&self, pairs: &mut dyn Iterator<Item = (usize, usize)>) -> Option<(usize, usize)> {
        let scored = pairs.map(|(case, check)| {
            let target = self.criteria.claim(check);
            let excess = self.moments(case, check).mean().map_or(0.0, |it| it - target.limit);
            let slack = if target.is_upper_bound() { -excess } else { excess };
            // Divide the slack by what the target allows (for a success rate, the allowed
            // failures), so that different targets can be compared.
            let is_success_fraction =
                self.criteria.checks[check].weight_probe.is_some() && !target.is_upper_bound();
            let allowed = if is_success_fraction { 1.0 - target.limit } else { target.limit };
            ((case, check), self.verdicts[case][check].rank(), slack / allowed.max(1e-6))
        });
        // Compare by the rank of the verdict, then by the relative slack.
        let worst = scored.min_by(|a, b| a.1.cmp(&b.1).then(a.2.total_cmp(&b.2)));
        worst.map(|(pair, ..)| pair)
    }
}

/// A check's `(value, weight)` in each of several runs. For a fraction, the weight is the run's
/// number of calls or faxes; otherwise it is 1.
pub(crate) struct WeightedSample(Vec<(f64, f64)>);

impl WeightedSample {
    /// Collects the values of `check` from `runs`, each of which holds one value per probe. Skips
    /// runs that have no value, and those without faxes if the check requires some.
    pub(crate) fn new(check: &TargetCheck, runs: &mut dyn Iterator<Item = &[Option<f64>]>) -> Self {
        Self(runs.filter_map(|run| check.value_and_weight(run)).collect())
    }

    /// Returns the moments of one value per run, adjusted so that their mean is the estimate minus
    /// `limit`. The estimate is the weighted mean, which for a fraction pools all calls. The
    /// standard error is that of the ratio estimator (Cochran 1977, Sampling Techniques, section
    /// 6.3). An unweighted mean of the runs' blocking fractions would be too low, because runs with
    /// more calls also block a larger fraction of them.
    pub(crate) fn excess_over(&self, limit: f64) -> Moments {
        let total_weight: f64 = self.0.iter().map(|(_, weight)| weight).sum();
        let Some(&(first, _)) = self.0.first() else { return Moments::default() };
        // Sum offsets from the first value, so that equal values cause no rounding error.
        let pooled = first
            + self.0.iter().map(|(value, weight)| (value - first) * weight).sum::<f64>()
                / total_weight;
        let mean_weight = total_weight / self.0.len() as f64;
        self.0
            .iter()
            .map(|(value, weight)| pooled - limit + (value - pooled) * weight / mean_weight)
            .collect()
    }

    /// Returns the total calls or faxes of all runs, or `None` if every run has the same weight.
    /// The weights are always equal for a metric that is not a fraction.
    fn total_weight_if_varying(&self) -> Option<f64> {
        let weights = || self.0.iter().map(|(_, weight)| *weight);
        let varies = weights()
            .zip(weights().skip(1))
            .any(|(previous, next)| previous.total_cmp(&next).is_ne());
        varies.then(|| weights().sum())
    }
}

/// Returns whether the mean of `excess`, the distance from the limit, does not miss `target`.
fn is_on_passing_side(target: &MetricClaim, excess: &Moments) -> bool {
    let mean = excess.mean().unwrap_or(0.0);
    if target.is_upper_bound() { mean <= 0.0 } else { mean >= 0.0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fraction_is_pooled_over_all_calls() {
        // One run blocks 10 of 100 calls and the other none of 25, so the pooled fraction is 10
        // of 125.
        let estimate = WeightedSample(vec![(0.1, 100.0), (0.0, 25.0)]).excess_over(0.0);
        assert!((estimate.mean().unwrap() - 0.08).abs() < 1e-12);
        let equal = WeightedSample(vec![(0.3, 7.0), (0.3, 11.0), (0.3, 13.0)]).excess_over(0.3);
        assert_eq!((equal.mean(), equal.variance()), (Some(0.0), Some(0.0)));
    }
}
