//! Decides from an estimate whether a target is met or missed, or how many runs that needs.

use super::run_limit::RunLimit;
use crate::analysis::experiment::stopping::MIN_REPLICATIONS;
use crate::base::statistics::estimate::Estimate;
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval, MeanEstimate};
use crate::base::statistics::moments::Moments;
use crate::base::statistics::significance::{self, Difference, PairedVerdict};
use crate::record::metrics;
use crate::record::outage_means::Censoring;
use crate::record::sizing::TargetVerdict;
use crate::scenario::verdict::{is_extreme_limit, met_if};
use crate::scenario::{Comparison, MetricClaim};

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

/// The first checkpoint of a rough judge.
const MIN_ROUGH_REPLICATIONS: u32 = 4;

/// A rough judge corrects its earlier checkpoints for at most this many tests.
const MAX_ROUGH_FAMILY: usize = 4;

/// A candidate gets no more replications if they would have to move its mean by more than this many
/// standard deviations to decide it. That happens in under 7 % of cases.
const FUTILITY_DEVIATIONS: f64 = 1.5;

/// A value is near its limit if they differ by less than this part of what the limit allows.
const NEAR: f64 = 0.2;

/// With less slack than this, a value is over half of what its limit allows.
pub(super) const AMPLE_SLACK: f64 = 0.5;

/// A minor check with ample slack is met once the target allows this many failures in its runs, or
/// after `MINOR_CHECK_RUNS`. Full confidence would take thousands of runs in a quiet hour.
const MINOR_CHECK_FAILURES: f64 = 2.0;
const MINOR_CHECK_RUNS: usize = 60;

/// These replace the two above if callers compete with a batch, since a quiet hour may then be the worst. A Poisson
/// count with twice the permitted mean keeps ample slack with a probability of 0.2 %, instead of 9 %.
const BESIDE_BATCH_FAILURES: f64 = 6.0;
const BESIDE_BATCH_RUNS: usize = 300;

/// A minor check is quiet if its target allows fewer failures than this in a run. No budget can prove it
/// near its limit, so a passing value is met after `MIN_EXPECTED_FAILURES`. A Poisson count with twice the
/// permitted mean passes that test with a probability of 1 %.
const QUIET_FAILURES: f64 = 0.25;

/// A value with this slack is under a quarter of what its limit allows.
const PLAIN_SLACK: f64 = 0.75;
/// Such a value is plain once the target allows this many failures in its runs,
const PLAIN_FAILURES: f64 = 6.0;
/// or after this many runs that allow `MINOR_CHECK_FAILURES`.
const PLAIN_RUNS: usize = 20;

/// Beyond this slack, a value is over four times what its limit allows.
pub(crate) const GROSS_SLACK: f64 = -3.0;
/// Fewer failures than this may be a single unlucky burst.
const MIN_GROSS_FAILURES: f64 = 6.0;

/// This many equal values are significant in any test.
const ENOUGH_VALUES: f64 = 20.0;

/// The knowledge about one check in one case.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct Evidence<'c> {
    pub(super) claim: &'c MetricClaim,
    pub(super) estimate: Estimate,
    /// Whether the estimate is the value of a run that chance cannot change.
    pub(super) is_exact: bool,
    /// The moments that further full runs are expected to give, unless they may change a lot.
    pub(super) outlook: Option<Moments>,
    /// The number of runs or excerpts behind the estimate, including those without a value.
    pub(super) runs: usize,
    /// Only these show the backlog that builds up on a busy day.
    pub(super) full_runs: usize,
    /// The full runs that a pass needs, so that the random faults happen.
    pub(super) runs_for_faults: u32,
    /// The days in the full runs, if their volume varies.
    pub(super) days: Option<f64>,
    /// Whether large batches make some runs far worse than most.
    pub(super) has_random_surges: bool,
    /// Whether the check is of a time per fax, but most faxes never arrive.
    pub(super) are_most_undelivered: bool,
    pub(super) censoring: Censoring,
    /// Whether the target is also judged at a time with far more faxes.
    pub(super) is_minor: bool,
    /// Whether its calls compete with a batch.
    pub(super) is_beside_batch: bool,
}

impl Evidence<'_> {
    /// Returns whether the check is of a time that is beyond every limit, whatever its mean.
    const fn is_unbounded(&self) -> bool {
        self.are_most_undelivered || self.censoring.never > 0 && self.claim.is_upper_bound()
    }

    const fn lacks_faults(&self) -> bool {
        self.full_runs < self.runs_for_faults as usize
    }

    pub(super) fn reported_mean(&self) -> Option<MeanEstimate> {
        let mean =
            self.estimate.at_confidence(DEFAULT_CONFIDENCE).filter(|_| !self.is_unbounded())?;
        Some(if self.is_exact { mean.without_error() } else { mean })
    }

    fn tested_excess(&self) -> Moments {
        excess_with_variance_at_limit(self.claim, &self.estimate.moments)
    }

    /// Returns the failures that the target allows among the calls or faxes so far, if it allows any.
    fn allowed_failures(&self) -> Option<f64> {
        Some(self.estimate.trials? * allowance(self.claim)).filter(|failures| *failures > 0.0)
    }

    fn is_quiet(&self) -> bool {
        let most = QUIET_FAILURES * self.runs as f64;
        self.is_minor && self.allowed_failures().is_some_and(|failures| failures < most)
    }

    /// Returns whether the check is minor with ample slack, or quiet and beyond its limit by no more than
    /// chance explains.
    pub(super) fn is_only_noise(&self) -> bool {
        let Some(allowed) = self.allowed_failures() else {
            return self.is_minor && self.estimate.value().is_none();
        };
        self.is_minor && self.slack() >= AMPLE_SLACK
            || self.is_quiet()
                && !self.is_exact
                && -self.slack() * allowed <= 1.0 + 2.0 * allowed.sqrt()
    }

    /// Returns the verdict if the value is so far from its limit that a search needs no test. `slacks` has
    /// the slack of each run. A large batch fares much the same in every run.
    pub(super) fn plain_verdict(&self, slacks: &[f64], is_large_batch: bool) -> TargetVerdict {
        let slack = self.slack();
        let allowed = self.allowed_failures();
        let is_gross = slack <= GROSS_SLACK
            && allowed.is_none_or(|allowed| (1.0 - slack) * allowed >= MIN_GROSS_FAILURES);
        if (is_large_batch || is_gross) && slacks.iter().all(|&own| own <= -1.0) {
            return TargetVerdict::No;
        }
        let has_even_runs = self.days.is_none() && !self.has_random_surges;
        let has_enough_runs = has_even_runs && allowed >= Some(PLAIN_FAILURES)
            || self.runs >= PLAIN_RUNS
                && allowed.is_none_or(|allowed| allowed >= MINOR_CHECK_FAILURES);
        if slack >= PLAIN_SLACK && has_enough_runs
            || is_large_batch && slacks.iter().all(|&own| own >= AMPLE_SLACK)
        {
            return TargetVerdict::Yes;
        }
        TargetVerdict::Undecided
    }

    /// Returns whether nothing has failed among so many calls or faxes that even a sample with one
    /// failure would pass. Without any, there is no variance to test.
    fn is_flawless(&self) -> bool {
        const AMPLE_FAILURES: f64 = 50.0;
        let best = if self.claim.is_upper_bound() { 0.0 } else { 1.0 };
        self.estimate.value() == Some(best)
            && self.estimate.moments.variance() == Some(0.0)
            && self.allowed_failures() >= Some(AMPLE_FAILURES)
    }

    /// Returns whether all runs have the same value, which is beyond the limit.
    pub(super) fn is_constant_miss(&self) -> bool {
        self.slack() < 0.0 && self.estimate.moments.variance() == Some(0.0)
    }

    /// Returns the distance from the limit on the passing side, relative to what the target allows,
    /// so that different targets can be compared.
    pub(super) fn slack(&self) -> f64 {
        if self.is_unbounded() {
            return -1.0;
        }
        let excess = self.estimate.value().map_or(0.0, |value| value - self.claim.limit);
        let slack = if self.claim.is_upper_bound() { -excess } else { excess };
        slack / allowance(self.claim).max(1e-6)
    }
}

/// The sequential test of a design that has a number of checks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Judge {
    limit: RunLimit,
    checks: usize,
    /// Whether each verdict has about 95 % confidence by itself, instead of all verdicts jointly.
    is_rough: bool,
}

impl Judge {
    pub(crate) const fn new(limit: RunLimit, checks: usize) -> Self {
        Self { limit, checks, is_rough: false }
    }

    /// Creates a judge for an estimate, which takes far fewer runs: it starts with fewer, and hardly
    /// corrects the confidence level for multiple testing.
    pub(crate) const fn rough(limit: RunLimit) -> Self {
        Self { limit, checks: 1, is_rough: true }
    }

    pub(crate) const fn limit(self) -> RunLimit {
        self.limit
    }

    const fn least_runs(self) -> u32 {
        if self.is_rough { MIN_ROUGH_REPLICATIONS } else { MIN_REPLICATIONS }
    }

    pub(crate) fn first_checkpoint(self) -> u32 {
        self.limit.usual.min(self.least_runs())
    }

    /// Returns the numbers of runs at which a design is judged.
    pub(crate) fn checkpoints(self) -> impl Iterator<Item = u32> {
        let RunLimit { usual, most, .. } = self.limit;
        std::iter::successors(Some(self.first_checkpoint()), move |&runs| {
            (runs < most).then(|| (runs + runs / 2).min(if runs < usual { usual } else { most }))
        })
    }

    /// Like [`Self::checkpoints`], for a search that already looks after the `first` runs.
    pub(crate) fn early_checkpoints(self, first: u32) -> impl Iterator<Item = u32> {
        let early = [first, 2 * first].into_iter();
        early.filter(move |&count| count < self.first_checkpoint()).chain(self.checkpoints())
    }

    /// Returns the checkpoint by which a check will be decided, or known to be near its limit.
    pub(super) fn last_checkpoint(self, evidence: &Evidence<'_>) -> u32 {
        let RunLimit { usual, most, .. } = self.limit;
        let excess = evidence.tested_excess();
        let covers_faults = |&runs: &u32| runs >= usual.max(evidence.runs_for_faults);
        let usual = self.checkpoints().find(covers_faults).unwrap_or(usual);
        if usual == most || excess.count() == 0 {
            return usual;
        }
        let mut growth = ENOUGH_VALUES / excess.count() as f64;
        if let Some(failures) = evidence.allowed_failures() {
            growth = growth.max(MIN_EXPECTED_FAILURES / failures);
        }
        let near = NEAR * allowance(evidence.claim);
        if let Some(margin) = self.test_after(usize::MAX).margin(&excess).filter(|_| near > 0.0) {
            growth = growth.max(margin * margin / (near * near));
        }
        let needed = f64::from(usual).max(growth * evidence.runs as f64);
        self.checkpoints().find(|&runs| f64::from(runs) >= needed).unwrap_or(most)
    }

    /// Returns this judge without the checkpoints that the check does not need.
    fn for_check(self, evidence: &Evidence<'_>) -> Self {
        Self { limit: RunLimit { most: self.last_checkpoint(evidence), ..self.limit }, ..self }
    }

    const fn is_at_limit(self, runs: usize) -> bool {
        runs >= self.limit.most as usize
    }

    /// Tests the estimate against its limit. A pass stays undecided while the runs contain too few
    /// calls or faxes (see `MIN_EXPECTED_FAILURES`) or too few days (see `MIN_DAYS`).
    pub(super) fn verdict(self, evidence: &Evidence<'_>) -> TargetVerdict {
        if evidence.is_unbounded() {
            return TargetVerdict::No;
        }
        if let Some(value) = evidence.estimate.value().filter(|_| evidence.is_exact) {
            // Rounding must not decide whether 19 of 20 are 95 %.
            let MetricClaim { comparison, limit, .. } = *evidence.claim;
            let is_at_limit = (value - limit).abs() <= 1e-12 * limit.abs();
            return met_if(comparison.holds(if is_at_limit { limit } else { value }, limit));
        }
        let judge = self.for_check(evidence);
        let &Evidence { claim, runs, full_runs, .. } = evidence;
        let verdict = if evidence.is_flawless() && runs >= self.least_runs() as usize {
            TargetVerdict::Yes
        } else {
            judge.test_after(runs).holds(claim, &evidence.tested_excess())
        };
        let min_failures = if judge.is_at_limit(runs) {
            FINAL_MIN_EXPECTED_FAILURES
        } else {
            MIN_EXPECTED_FAILURES
        };
        let is_final = judge.is_at_limit(full_runs);
        let min_days = if is_final { FINAL_MIN_DAYS } else { MIN_DAYS };
        let is_premature =
            evidence.allowed_failures().is_some_and(|failures| failures < min_failures)
                || evidence.days.is_some_and(|days| days < min_days)
                || evidence.has_random_surges && (full_runs as f64) < MIN_DAYS && !is_final;
        let has_enough_runs =
            if evidence.slack() >= AMPLE_SLACK || evidence.estimate.value().is_none() {
                let (enough_failures, enough_runs) = if evidence.is_beside_batch {
                    (BESIDE_BATCH_FAILURES, BESIDE_BATCH_RUNS)
                } else {
                    (MINOR_CHECK_FAILURES, MINOR_CHECK_RUNS)
                };
                evidence.allowed_failures() >= Some(enough_failures)
                    || runs >= enough_runs.min(judge.limit.most as usize)
            } else {
                evidence.is_quiet()
                    && evidence.slack() >= 0.0
                    && evidence.allowed_failures() >= Some(MIN_EXPECTED_FAILURES)
            };
        let is_screened = evidence.is_minor && has_enough_runs;
        match verdict {
            TargetVerdict::Yes if evidence.lacks_faults() => TargetVerdict::Undecided,
            TargetVerdict::Yes | TargetVerdict::Undecided if is_screened => TargetVerdict::Yes,
            TargetVerdict::Yes if is_premature => TargetVerdict::Undecided,
            _ => verdict,
        }
    }

    /// Returns whether further runs may decide a check that is undecided.
    pub(super) fn wants_runs(self, evidence: &Evidence<'_>) -> bool {
        if evidence.is_exact {
            // Any value decides it at the next checkpoint.
            return evidence.estimate.value().is_some() || evidence.is_unbounded();
        }
        if evidence.lacks_faults() && evidence.slack() >= 0.0 {
            return evidence.runs_for_faults <= self.limit.most;
        }
        let judge = self.for_check(evidence);
        let is_futile = evidence.outlook.is_some_and(|outlook| {
            judge.is_futile(&excess_with_variance_at_limit(evidence.claim, &outlook), evidence.runs)
        });
        !judge.is_at_limit(evidence.full_runs) && (!is_futile || evidence.is_quiet())
    }

    /// Returns whether `excess`, from so many `runs`, is unlikely to become conclusive by the last
    /// checkpoint, even if the remaining runs move it away from zero.
    fn is_futile(self, excess: &Moments, runs: usize) -> bool {
        let (Some(mean), Some(variance)) = (excess.mean(), excess.variance()) else { return false };
        if variance == 0.0 || runs < self.first_checkpoint() as usize {
            return false;
        }
        let growth = (f64::from(self.limit.most) / runs as f64).max(1.0);
        let [count, final_count] = [1.0, growth].map(|factor| excess.count() as f64 * factor);
        let shift = FUTILITY_DEVIATIONS * (variance * (1.0 / count - 1.0 / final_count)).sqrt();
        let at_best = Moments::from_summary(final_count as u64, mean.abs() + shift, variance);
        self.test_after(usize::MAX).compare(&at_best, true) == TargetVerdict::Undecided
    }

    /// Returns the distance from the limit within which a verdict stays undecided. There is none if
    /// too few days or faults were sampled to tell.
    pub(super) fn margin(self, evidence: &Evidence<'_>) -> Option<f64> {
        if evidence.is_exact {
            return Some(0.0);
        }
        if evidence.days.is_some_and(|days| days < FINAL_MIN_DAYS) || evidence.lacks_faults() {
            return None;
        }
        let least =
            evidence.estimate.trials.map_or(0.0, |trials| FINAL_MIN_EXPECTED_FAILURES / trials);
        let test = self.for_check(evidence).test_after(evidence.runs);
        Some(test.margin(&evidence.tested_excess())?.max(least))
    }

    /// Returns the test of a check that has had so many `runs`.
    ///
    /// The answer of a search is wrong only if a candidate below the true minimum passes, or one
    /// from there on fails. All candidates have the same random numbers and more is never worse, so
    /// either error is by far the most likely at the candidate next to the minimum. Each gets half
    /// of the error probability, divided among the checks; a single check counts as two, to allow
    /// for the other candidates. Half of that goes to the last checkpoint, which decides whether
    /// the answer is a range, and the rest to the earlier ones.
    pub(crate) fn test_after(self, runs: usize) -> SignificanceTest {
        let tests =
            if self.is_at_limit(runs) { 1 } else { (self.checkpoints().count() - 1).max(1) };
        let family_size = if self.is_rough {
            tests.min(MAX_ROUGH_FAMILY)
        } else {
            2 * tests * self.checks.max(2)
        };
        SignificanceTest { family_size }
    }
}

/// One of several tests that share the error probability. Each takes the moments of the runs' values
/// minus the limit, called their excess.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SignificanceTest {
    family_size: usize,
}

impl SignificanceTest {
    pub(crate) fn holds(self, claim: &MetricClaim, excess: &Moments) -> TargetVerdict {
        let wants_less = claim.is_upper_bound();
        let is_beyond =
            excess.mean().is_some_and(|mean| if wants_less { mean > 0.0 } else { mean < 0.0 });
        if is_extreme_limit(claim) && is_beyond {
            return TargetVerdict::No;
        }
        if (excess.mean(), excess.variance()) == (Some(0.0), Some(0.0)) {
            // Every value equals the limit, so an inclusive comparison must pass and a strict one
            // must fail. That should take as many runs as any other constant result.
            let is_inclusive = matches!(claim.comparison, Comparison::AtMost | Comparison::AtLeast);
            return self.compare(&Moments::from_summary(excess.count(), 1.0, 0.0), !is_inclusive);
        }
        self.compare(excess, wants_less)
    }

    /// Tests whether the mean excess is negative if `wants_less`, or else positive.
    pub(crate) fn compare(self, excess: &Moments, wants_less: bool) -> TargetVerdict {
        match self.difference(excess).map(|difference| difference.verdict) {
            Some(PairedVerdict::Less) => met_if(wants_less),
            Some(PairedVerdict::More) => met_if(!wants_less),
            _ => TargetVerdict::Undecided,
        }
    }

    fn margin(self, excess: &Moments) -> Option<f64> {
        let Interval { low, high } = self.difference(excess)?.interval?;
        Some((high - low) / 2.0)
    }

    fn difference(self, excess: &Moments) -> Option<Difference> {
        significance::difference(excess, DEFAULT_CONFIDENCE, self.family_size)
    }
}

fn is_success_fraction(claim: &MetricClaim) -> bool {
    !claim.is_upper_bound() && metrics::is_fraction(&claim.measure)
}

/// Returns the failures that a target on successes allows, or else its limit.
fn allowance(claim: &MetricClaim) -> f64 {
    if is_success_fraction(claim) { 1.0 - claim.limit } else { claim.limit }
}

/// Returns the excess of `values` over the limit. If they pass, its variance is scaled to what it
/// would be at the limit, as for [the interval of a fraction](Estimate::at_confidence).
fn excess_with_variance_at_limit(claim: &MetricClaim, values: &Moments) -> Moments {
    let excess = values.excess_over(claim.limit);
    let (Some(mean), Some(variance), Some(error)) =
        (values.mean(), values.variance(), values.standard_error())
    else {
        return excess;
    };
    let observed = match (claim.is_upper_bound(), is_success_fraction(claim)) {
        (true, _) => mean,
        (false, true) => 1.0 - mean,
        (false, false) => return excess,
    };
    let factor = allowance(claim) / observed.max(error);
    if variance > 0.0 && factor > 1.0 {
        Moments::from_summary(values.count(), mean - claim.limit, variance * factor)
    } else {
        excess
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sampling_is_futile_only_late_and_close_to_the_limit() {
        let judge = Judge::new(RunLimit::fixed(200), 1);
        let is_futile = |runs: u64, mean: f64| {
            judge.is_futile(&Moments::from_summary(runs, mean, 1.0), runs as usize)
        };
        assert!(is_futile(109, 0.02) && is_futile(109, -0.02));
        assert!(!is_futile(22, 0.0) && !is_futile(109, 0.15) && !is_futile(109, -0.15));
    }
}
