//! Evaluates a scenario's expectations, which consist of claims. A claim compares a metric with a
//! number, its `limit`, as in `lost == 0`. A single run is evaluated by its value, and several runs
//! by the confidence interval of their mean.
//!
//! An agreement claim says that the mean equals an exact value known from theory. Its `limit` is
//! that value.

use crate::base::statistics::binomial::max_chance_failures;
use crate::base::statistics::estimate::{Estimate, Observation, PooledSample};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval, MeanEstimate};
use crate::base::statistics::percentile::PooledPercentile;
use crate::base::statistics::quantiles::{MAX_EXACT_VALUES, MAX_RELATIVE_ERROR};
use crate::record::metrics::{self, MetricValue};
use crate::record::outage_means::Censoring;
use crate::record::sizing::TargetVerdict;
use crate::record::verdict::CheckVerdict;
use crate::scenario::verdict::single_test;
use crate::scenario::{Comparison, MetricClaim};

/// The result of evaluating a [`MetricClaim`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Evaluation {
    /// Whether the claim is met.
    pub verdict: CheckVerdict,
    /// The mean over the runs that have a value, or the value of a single run.
    pub mean: Option<MeanEstimate>,
    /// The seed and value of the run that is least favourable to the claim.
    pub worst: Option<(u64, f64)>,
    /// How the mean compares with the exact value, for an agreement claim whose mean has a
    /// confidence interval.
    pub agreement: Option<Agreement>,
}

/// How a mean compares with an exact value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Agreement {
    /// The exact value lies in the mean's confidence interval at [`AGREEMENT_LEVEL`].
    Inside,
    /// The exact value lies outside that interval, but not `Far` outside. This happens by chance
    /// about 1 % of the time.
    Missed,
    /// The exact value lies outside even the 99.9999 % confidence interval, so chance does not
    /// explain it.
    Far,
}

/// The confidence level of the interval in which an exact value must lie.
pub(crate) const AGREEMENT_LEVEL: f64 = 0.99;

/// The confidence level beyond which sampling error cannot explain a deviation: about 5 standard
/// errors.
const FAR_LEVEL: f64 = 0.999_999;

/// The maximum probability that chance alone causes more misses than `misses_allowed` permits.
const FALSE_ALARM_RATE: f64 = 0.01;

/// Returns how many of `count` agreement claims may [miss](Agreement::Missed) their exact value. If
/// all the claims are true and independent, there are more misses than this with a probability of
/// at most 0.01.
pub(crate) fn misses_allowed(count: usize) -> usize {
    max_chance_failures(count, 1.0 - AGREEMENT_LEVEL, FALSE_ALARM_RATE)
}

/// Returns how narrow a mean's confidence interval must be for an agreement claim, as its maximum
/// half-width. `within` is that half-width as a fraction of the exact value. Its default is 1 %, or
/// 5 % if the exact value is a probability below 0.01.
pub(crate) fn max_half_width(claim: &MetricClaim, within: Option<f64>) -> f64 {
    // The unit "1" means dimensionless.
    let is_small_probability = claim.unit == "1" && claim.limit < 0.01;
    claim.limit * within.unwrap_or(if is_small_probability { 0.05 } else { 0.01 })
}

/// A run's seed and its observation of a claim's metric.
pub(crate) type SeededObservation = (u64, Observation);

fn unweighted(values: &[(u64, Option<f64>)]) -> Vec<SeededObservation> {
    let observe = |&(seed, value): &(u64, Option<f64>)| {
        Some((seed, Observation { value: value?, weight: None }))
    };
    values.iter().filter_map(observe).collect()
}

fn estimate(claim: &MetricClaim, runs: &[SeededObservation]) -> Estimate {
    let sample: PooledSample = runs.iter().map(|&(_, observation)| observation).collect();
    sample.estimate(metrics::is_fraction(&claim.measure))
}

/// Evaluates whether the mean of the runs' values, which may have weights, agrees with the claim's
/// exact value. `allowance` is the tolerated error of the theory, as a fraction of the exact value.
/// If the half-width of the mean's interval exceeds `half_width_limit`, a pass becomes undecided.
pub(crate) fn evaluate_pooled_agreement(
    claim: &MetricClaim,
    allowance: f64,
    half_width_limit: Option<f64>,
    runs: &[SeededObservation],
) -> Evaluation {
    let estimate = estimate(claim, runs);
    let mean = estimate.at_confidence(AGREEMENT_LEVEL);
    let tolerance = allowance * claim.limit;
    let contains_exact_value = |mean: Option<MeanEstimate>| {
        mean.and_then(|mean| mean.interval).is_some_and(|it| {
            it.low - tolerance <= claim.limit && claim.limit <= it.high + tolerance
        })
    };
    let too_wide = |it: Interval| {
        half_width_limit.is_some_and(|half_width_limit| (it.high - it.low) / 2.0 > half_width_limit)
    };
    let (verdict, agreement) = match mean {
        None => (CheckVerdict::Vacuous, None),
        Some(MeanEstimate { interval: None, .. }) => (CheckVerdict::Undecided, None),
        _ if contains_exact_value(mean) => (CheckVerdict::Passed, Some(Agreement::Inside)),
        _ if contains_exact_value(estimate.at_confidence(FAR_LEVEL)) => {
            (CheckVerdict::Failed, Some(Agreement::Missed))
        }
        _ => (CheckVerdict::Failed, Some(Agreement::Far)),
    };
    let is_too_wide = mean.and_then(|mean| mean.interval).is_some_and(too_wide);
    let verdict = if is_too_wide && verdict == CheckVerdict::Passed {
        CheckVerdict::Undecided
    } else {
        verdict
    };
    Evaluation { verdict, mean, worst: None, agreement }
}

/// Returns the value of the claim's metric among those of a run, or `None` if it is undefined. For
/// example, a metric about incoming faxes is undefined in a run that has none.
pub(crate) fn find_metric_value(claim: &MetricClaim, values: &[MetricValue]) -> Option<f64> {
    let value_of = |name: &str| values.iter().find(|metric| metric.name == name)?.value;
    let offered_faxes = value_of(&metrics::offered_metric(&claim.measure));
    let is_defined = offered_faxes > Some(0.0) || !metrics::is_about_jobs(&claim.measure);
    let value = value_of(&claim.measure).filter(|_| is_defined)?;
    // Percentiles of large samples are approximate. If the value differs from the limit by no more
    // than the approximation error, treat the two as equal.
    let is_percentile =
        [".p50", ".p95", ".p99"].iter().any(|suffix| claim.measure.ends_with(suffix));
    let is_approximate = is_percentile && offered_faxes > Some(MAX_EXACT_VALUES as f64);
    let is_at_limit =
        is_approximate && (value - claim.limit).abs() <= claim.limit * MAX_RELATIVE_ERROR;
    Some(if is_at_limit { claim.limit } else { value })
}

/// Returns whether the claim's metric is not known exactly in the run with these `values`.
pub(crate) fn find_censoring(claim: &MetricClaim, values: &[MetricValue]) -> Censoring {
    let value_of = |name: &str| values.iter().find(|metric| metric.name == name)?.value;
    let flags = [metrics::never_flag(&claim.measure), metrics::lower_bound_flag(&claim.measure)];
    let [never, lower_bound] = flags.map(|flag| flag.and_then(value_of));
    Censoring::of_run(never, lower_bound)
}

impl Evaluation {
    /// Judges a limit on a `percentile` by the faxes of all runs, in place of the mean of the runs' own.
    pub(crate) fn with_percentile(
        self,
        claim: &MetricClaim,
        percentile: &PooledPercentile<'_>,
    ) -> Self {
        let verdict = match claim.as_share() {
            Some(share) => verdict_on_mean(&share, &claim.share_of(percentile)),
            None => self.verdict,
        };
        Self { verdict, mean: Some(percentile.at_confidence(DEFAULT_CONFIDENCE)), ..self }
    }

    /// Takes in the runs in which the claim's time never came. They have no value, but are beyond every limit.
    pub(crate) fn with_censoring(mut self, claim: &MetricClaim, censoring: Censoring) -> Self {
        if censoring.never > 0 && !claim.comparison.holds(f64::INFINITY, claim.limit) {
            self.verdict = CheckVerdict::Failed;
            self.worst = None;
        } else if censoring.never > 0 && self.verdict == CheckVerdict::Vacuous {
            self.verdict = CheckVerdict::Passed;
        }
        self
    }
}

fn verdict_on_mean(claim: &MetricClaim, estimate: &Estimate) -> CheckVerdict {
    match single_test(claim, estimate) {
        TargetVerdict::Yes => CheckVerdict::Passed,
        TargetVerdict::No => CheckVerdict::Failed,
        TargetVerdict::Undecided => CheckVerdict::Undecided,
    }
}

/// Evaluates a claim about each run, or about their mean. `values` holds each run's seed
/// and value.
pub(crate) fn evaluate(
    claim: &MetricClaim,
    is_about_mean: bool,
    values: &[(u64, Option<f64>)],
) -> Evaluation {
    evaluate_pooled(claim, is_about_mean, &unweighted(values))
}

/// Like [`evaluate`], for runs that may have weights.
pub(crate) fn evaluate_pooled(
    claim: &MetricClaim,
    is_about_mean: bool,
    runs: &[SeededObservation],
) -> Evaluation {
    let estimate = estimate(claim, runs);
    let mean = estimate.at_confidence(DEFAULT_CONFIDENCE);
    let verdict = match mean {
        None => CheckVerdict::Vacuous,
        Some(_) if !is_about_mean => {
            let met = runs.iter().all(|(_, run)| claim.comparison.holds(run.value, claim.limit));
            if met { CheckVerdict::Passed } else { CheckVerdict::Failed }
        }
        Some(_) => verdict_on_mean(claim, &estimate),
    };
    let severity = |value: f64| match claim.comparison {
        Comparison::Less | Comparison::AtMost => value,
        Comparison::More | Comparison::AtLeast => -value,
        Comparison::Equal | Comparison::Agrees => (value - claim.limit).abs(),
        Comparison::Unequal => -(value - claim.limit).abs(),
    };
    let by_severity = |left: &(u64, f64), right: &(u64, f64)| {
        // Break ties in favour of the lowest seed.
        severity(left.1).total_cmp(&severity(right.1)).then(right.0.cmp(&left.0))
    };
    let worst = runs.iter().map(|(seed, run)| (*seed, run.value)).max_by(by_severity);
    Evaluation { verdict, mean, worst, agreement: None }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a claim about an arbitrary dimensionless metric.
    fn claim(comparison: Comparison, limit: f64) -> MetricClaim {
        let measure = "late".to_owned();
        let limit_text = limit.to_string();
        MetricClaim { measure, unit: "1", comparison, limit, limit_text }
    }

    fn verdict(comparison: Comparison, limit: f64, values: &[f64]) -> CheckVerdict {
        let values: Vec<_> = (1..).zip(values.iter().map(|&value| Some(value))).collect();
        evaluate(&claim(comparison, limit), values.len() > 1, &values).verdict
    }

    #[test]
    fn single_run_is_evaluated_by_its_value() {
        assert_eq!(verdict(Comparison::Less, 3.0, &[2.9]), CheckVerdict::Passed);
        assert_eq!(verdict(Comparison::Less, 3.0, &[3.0]), CheckVerdict::Failed);
        assert_eq!(verdict(Comparison::Equal, 3.0, &[3.0]), CheckVerdict::Passed);
    }

    #[test]
    fn mean_is_evaluated_by_its_confidence_interval() {
        // The mean is 3, its interval 3 ± 1.963.
        let sample = [1.0, 2.0, 3.0, 4.0, 5.0];
        let cases = [
            (Comparison::Less, 5.0, CheckVerdict::Passed),
            (Comparison::Less, 4.0, CheckVerdict::Undecided),
            (Comparison::Less, 3.0, CheckVerdict::Undecided),
            (Comparison::Less, 1.0, CheckVerdict::Failed),
            (Comparison::AtLeast, 1.0, CheckVerdict::Passed),
            (Comparison::AtLeast, 2.0, CheckVerdict::Undecided),
            (Comparison::AtLeast, 5.0, CheckVerdict::Failed),
            (Comparison::Equal, 3.0, CheckVerdict::Undecided),
            (Comparison::Equal, 9.0, CheckVerdict::Failed),
            (Comparison::Unequal, 9.0, CheckVerdict::Passed),
            (Comparison::Unequal, 3.0, CheckVerdict::Undecided),
        ];
        for (comparison, limit, expected) in cases {
            assert_eq!(verdict(comparison, limit, &sample), expected, "{comparison} {limit}");
        }
        assert_eq!(verdict(Comparison::Equal, 0.0, &[0.0; 4]), CheckVerdict::Passed);
        assert_eq!(verdict(Comparison::Equal, 0.0, &[0.0, 0.0, 1.0, 0.0]), CheckVerdict::Failed);
        assert_eq!(verdict(Comparison::More, 0.0, &[0.0, 0.0, 1.0, 0.0]), CheckVerdict::Passed);
        assert_eq!(verdict(Comparison::Unequal, 0.0, &[0.0; 4]), CheckVerdict::Failed);
    }

    #[test]
    fn no_values_are_vacuous_and_one_leaves_mean_undecided() {
        let below_three = claim(Comparison::Less, 3.0);
        assert_eq!(evaluate(&below_three, false, &[(1, None)]).verdict, CheckVerdict::Vacuous);
        assert_eq!(
            evaluate(&below_three, true, &[(1, None), (2, None)]).verdict,
            CheckVerdict::Vacuous
        );
        let single = evaluate(&below_three, true, &[(1, None), (2, Some(0.0))]);
        assert_eq!((single.verdict, single.worst), (CheckVerdict::Undecided, Some((2, 0.0))));
    }

    /// Evaluates whether the sample 1, 2, 3, 4, 5 agrees with the exact value `limit`.
    fn agreement(
        limit: f64,
        allowance: f64,
        half_width_limit: Option<f64>,
    ) -> (CheckVerdict, Option<Agreement>) {
        // The mean is 3 and its standard error 0.707. Student's t is 4.604 at 99 %, so that
        // interval is 3 ± 3.256. The 99.9999 % interval is about ten times as wide.
        let values: Vec<_> = (1..).zip([1.0, 2.0, 3.0, 4.0, 5.0].map(Some)).collect();
        let evaluation = evaluate_pooled_agreement(
            &claim(Comparison::Agrees, limit),
            allowance,
            half_width_limit,
            &unweighted(&values),
        );
        (evaluation.verdict, evaluation.agreement)
    }

    #[test]
    fn agreement_is_classified_as_inside_missed_or_far() {
        assert_eq!(agreement(6.2, 0.0, None), (CheckVerdict::Passed, Some(Agreement::Inside)));
        assert_eq!(agreement(6.3, 0.0, None), (CheckVerdict::Failed, Some(Agreement::Missed)));
        assert_eq!(agreement(99.0, 0.0, None), (CheckVerdict::Failed, Some(Agreement::Far)));
        assert_eq!(agreement(6.3, 0.02, None), (CheckVerdict::Passed, Some(Agreement::Inside)));
        assert_eq!(agreement(6.2, 0.0, Some(3.3)), (CheckVerdict::Passed, Some(Agreement::Inside)));
        assert_eq!(
            agreement(6.2, 0.0, Some(3.2)),
            (CheckVerdict::Undecided, Some(Agreement::Inside))
        );
        let empty = evaluate_pooled_agreement(
            &claim(Comparison::Agrees, 1.0),
            0.0,
            None,
            &unweighted(&[(1, None)]),
        );
        assert_eq!((empty.verdict, empty.agreement), (CheckVerdict::Vacuous, None));
    }

    #[test]
    fn small_probabilities_allow_wider_intervals() {
        let half_width = |limit, within| max_half_width(&claim(Comparison::Agrees, limit), within);
        let half_widths =
            [half_width(2.0, None), half_width(0.002, None), half_width(2.0, Some(0.5))];
        for (half_width, expected) in half_widths.into_iter().zip([0.02, 0.0001, 1.0]) {
            assert!((half_width - expected).abs() < 1e-12, "{half_width} is not {expected}");
        }
    }

    #[test]
    fn worst_run_is_least_favourable_to_the_claim() {
        let values = [(1, Some(2.0)), (2, Some(7.0)), (3, None), (4, Some(7.0)), (5, Some(0.0))];
        let worst = |comparison, limit| evaluate(&claim(comparison, limit), true, &values).worst;
        assert_eq!(worst(Comparison::Less, 9.0), Some((2, 7.0)));
        assert_eq!(worst(Comparison::More, 9.0), Some((5, 0.0)));
        assert_eq!(worst(Comparison::Equal, 5.0), Some((5, 0.0)));
        assert_eq!(worst(Comparison::Unequal, 5.0), Some((2, 7.0)));
    }
}
