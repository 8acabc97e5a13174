//! Compares runs with what a scenario expects: one run by its value, several by the confidence
//! interval of their mean. Has no texts for users.

use crate::record::Record;
use crate::record::metrics::{self, MetricValue};
use crate::record::verdict::CheckVerdict;
use crate::scenario::{Comparison, MetricClaim};
use crate::statistics::binomial::max_chance_failures;
use crate::statistics::interval::{self, DEFAULT_CONFIDENCE, Interval, MeanEstimate};
use crate::statistics::quantiles::{MAX_EXACT_VALUES, MAX_RELATIVE_ERROR};

/// A claim, judged.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Judgement {
    /// Whether it is met.
    pub verdict: CheckVerdict,
    /// The mean over the runs that have a value; of one run, its value.
    pub mean: Option<MeanEstimate>,
    /// The run that is farthest on the wrong side: its seed and value.
    pub worst: Option<(u64, f64)>,
    /// How the mean compares with an exact value, where the claim names one.
    pub agreement: Option<Agreement>,
}

/// How a mean compares with an exact value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// The value lies in the mean's interval at [`AGREEMENT_LEVEL`].
    Inside,
    /// The value lies outside, as happens by chance in one case of a hundred.
    Missed,
    /// The value lies even outside the interval at `FAR_LEVEL`.
    Far,
}

/// The confidence level of the interval in which an exact value must lie.
pub const AGREEMENT_LEVEL: f64 = 0.99;

/// The confidence level of the interval outside which chance doesn't explain a value: about 5
/// standard errors.
const FAR_LEVEL: f64 = 0.999_999;

/// The highest probability at which correct values may have more misses in one invocation than are
/// allowed.
const RISK: f64 = 0.01;

/// How many of so many exact values may be [missed](Agreement::Missed). If all are right and
/// independent, there are more with a probability of 0.01 at most.
pub fn misses_allowed(values: usize) -> usize {
    max_chance_failures(values, 1.0 - AGREEMENT_LEVEL, RISK)
}

/// How far the interval of a mean may reach to either side of an exact value. The default is 1 % of
/// the value, and 5 % of a small probability.
pub fn width_allowed(claim: &MetricClaim, within: Option<f64>) -> f64 {
    let is_small = claim.unit == "1" && claim.limit < 0.01;
    claim.limit * within.unwrap_or(if is_small { 0.05 } else { 0.01 })
}

/// Judges whether the mean of these values agrees with the claim's exact value. The theory may be
/// off by `allowance`, a share of that value. The mean's interval may not reach further to either
/// side than `width`.
pub fn agree(
    claim: &MetricClaim,
    allowance: f64,
    width: Option<f64>,
    values: &[(u64, Option<f64>)],
) -> Judgement {
    let sample: Vec<_> = values.iter().filter_map(|&(_, value)| value).collect();
    let mean = interval::mean(&sample, AGREEMENT_LEVEL);
    let off = allowance * claim.limit;
    let lies_in = |mean: Option<MeanEstimate>| {
        mean.and_then(|mean| mean.interval)
            .is_some_and(|it| it.low - off <= claim.limit && claim.limit <= it.high + off)
    };
    let too_wide = |it: Interval| width.is_some_and(|width| (it.high - it.low) / 2.0 > width);
    let (verdict, agreement) = match mean {
        None => (CheckVerdict::Vacuous, None),
        Some(MeanEstimate { interval: None, .. }) => (CheckVerdict::Undecided, None),
        _ if lies_in(mean) => (CheckVerdict::Passed, Some(Agreement::Inside)),
        _ if lies_in(interval::mean(&sample, FAR_LEVEL)) => {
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
    Judgement { verdict, mean, worst: None, agreement }
}

/// A measure's value in a run. `None` if there is nothing to take it from, as in a run without a
/// fax of the measure's direction or source.
pub fn value(claim: &MetricClaim, record: &Record) -> Option<f64> {
    value_among(claim, &record.values())
}

/// As [`value`], with the values of a run's measures.
pub(crate) fn value_among(claim: &MetricClaim, values: &[MetricValue]) -> Option<f64> {
    let value = |name: &str| values.iter().find(|value| value.name == name)?.value;
    let offered = value(&metrics::offered_metric(&claim.measure));
    let is_there = offered > Some(0.0) || !metrics::is_about_jobs(&claim.measure);
    let value = value(&claim.measure).filter(|_| is_there)?;
    // A percentile of very many spans is known only approximately. One that is as close to the
    // limit as that counts as the limit.
    let is_percentile = [".p50", ".p95", ".p99"].iter().any(|end| claim.measure.ends_with(end));
    let is_near = is_percentile && offered > Some(MAX_EXACT_VALUES as f64);
    let is_limit = is_near && (value - claim.limit).abs() <= claim.limit * MAX_RELATIVE_ERROR;
    Some(if is_limit { claim.limit } else { value })
}

/// Judges a claim about one run, or about the mean of several, by the runs' seeds and values.
pub fn judge(claim: &MetricClaim, is_about_mean: bool, values: &[(u64, Option<f64>)]) -> Judgement {
    let seen: Vec<_> =
        values.iter().filter_map(|&(seed, value)| value.map(|value| (seed, value))).collect();
    let sample: Vec<_> = seen.iter().map(|&(_, value)| value).collect();
    let mean = interval::mean(&sample, DEFAULT_CONFIDENCE);
    let verdict = match mean {
        None => CheckVerdict::Vacuous,
        Some(MeanEstimate { value, .. }) if !is_about_mean => {
            let met = claim.comparison.holds(value, claim.limit);
            if met { CheckVerdict::Passed } else { CheckVerdict::Failed }
        }
        // No measure can be negative, so that a mean is 0 only if every value is.
        Some(MeanEstimate { value, .. }) if claim.limit == 0.0 && value > 0.0 => {
            let met = claim.comparison.holds(value, 0.0);
            if met { CheckVerdict::Passed } else { CheckVerdict::Failed }
        }
        Some(MeanEstimate { interval: None, .. }) => CheckVerdict::Undecided,
        Some(MeanEstimate { interval: Some(interval), .. }) => side(claim, interval),
    };
    let wrongness = |value: f64| match claim.comparison {
        Comparison::Less | Comparison::AtMost => value,
        Comparison::More | Comparison::AtLeast => -value,
        Comparison::Equal | Comparison::Agrees => (value - claim.limit).abs(),
        Comparison::Unequal => -(value - claim.limit).abs(),
    };
    let by_wrongness = |one: &(u64, f64), other: &(u64, f64)| {
        // Of equal values, that of the first seed is the worst.
        wrongness(one.1).total_cmp(&wrongness(other.1)).then(other.0.cmp(&one.0))
    };
    let worst = seen.iter().copied().max_by(by_wrongness);
    Judgement { verdict, mean, worst, agreement: None }
}

/// Passed if the whole interval meets the claim, failed if none of it does, and undecided
/// otherwise.
fn side(claim: &MetricClaim, Interval { low, high }: Interval) -> CheckVerdict {
    let MetricClaim { comparison, limit, .. } = *claim;
    let holds_at_ends = [low, high].map(|end| comparison.holds(end, limit));
    let is_inside = low < limit && limit < high;
    match (comparison, holds_at_ends) {
        // A value between the ends may equal the limit.
        (Comparison::Equal | Comparison::Unequal, _) if is_inside => CheckVerdict::Undecided,
        (_, [true, true]) => CheckVerdict::Passed,
        (_, [false, false]) => CheckVerdict::Failed,
        _ => CheckVerdict::Undecided,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn claim(comparison: Comparison, limit: f64) -> MetricClaim {
        let (measure, limit_text) = ("late".to_owned(), limit.to_string());
        MetricClaim { measure, unit: "1", comparison, limit, limit_text }
    }

    fn verdict(comparison: Comparison, limit: f64, values: &[f64]) -> CheckVerdict {
        let values: Vec<_> = (1..).zip(values.iter().map(|&value| Some(value))).collect();
        judge(&claim(comparison, limit), values.len() > 1, &values).verdict
    }

    #[test]
    fn one_run_is_judged_by_its_value() {
        assert_eq!(verdict(Comparison::Less, 3.0, &[2.9]), CheckVerdict::Passed);
        assert_eq!(verdict(Comparison::Less, 3.0, &[3.0]), CheckVerdict::Failed);
        assert_eq!(verdict(Comparison::Equal, 3.0, &[3.0]), CheckVerdict::Passed);
    }

    #[test]
    fn a_mean_is_judged_by_its_whole_interval() {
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
    fn without_values_nothing_is_judged_and_with_one_a_mean_is_not_decided() {
        let late = claim(Comparison::Less, 3.0);
        assert_eq!(judge(&late, false, &[(1, None)]).verdict, CheckVerdict::Vacuous);
        assert_eq!(judge(&late, true, &[(1, None), (2, None)]).verdict, CheckVerdict::Vacuous);
        let one = judge(&late, true, &[(1, None), (2, Some(0.0))]);
        assert_eq!((one.verdict, one.worst), (CheckVerdict::Undecided, Some((2, 0.0))));
    }

    fn agreement(
        limit: f64,
        allowance: f64,
        width: Option<f64>,
    ) -> (CheckVerdict, Option<Agreement>) {
        // The mean is 3 and its standard error 0.707: t is 4.604 at 99 %, and about 41 at 99.9999 %.
        let values: Vec<_> = (1..).zip([1.0, 2.0, 3.0, 4.0, 5.0].map(Some)).collect();
        let judgement = agree(&claim(Comparison::Agrees, limit), allowance, width, &values);
        (judgement.verdict, judgement.agreement)
    }

    #[test]
    fn an_exact_value_is_inside_its_interval_or_missed_or_far_off() {
        assert_eq!(agreement(6.2, 0.0, None), (CheckVerdict::Passed, Some(Agreement::Inside)));
        assert_eq!(agreement(6.3, 0.0, None), (CheckVerdict::Failed, Some(Agreement::Missed)));
        assert_eq!(agreement(99.0, 0.0, None), (CheckVerdict::Failed, Some(Agreement::Far)));
        assert_eq!(agreement(6.3, 0.02, None), (CheckVerdict::Passed, Some(Agreement::Inside)));
        assert_eq!(agreement(6.2, 0.0, Some(3.3)), (CheckVerdict::Passed, Some(Agreement::Inside)));
        assert_eq!(
            agreement(6.2, 0.0, Some(3.2)),
            (CheckVerdict::Undecided, Some(Agreement::Inside))
        );
        let nothing = agree(&claim(Comparison::Agrees, 1.0), 0.0, None, &[(1, None)]);
        assert_eq!((nothing.verdict, nothing.agreement), (CheckVerdict::Vacuous, None));
    }

    #[test]
    fn intervals_may_be_wider_for_small_chances() {
        let width = |limit, within| width_allowed(&claim(Comparison::Agrees, limit), within);
        let widths = [width(2.0, None), width(0.002, None), width(2.0, Some(0.5))];
        for (width, expected) in widths.into_iter().zip([0.02, 0.0001, 1.0]) {
            assert!((width - expected).abs() < 1e-12, "{width} is not {expected}");
        }
    }

    #[test]
    fn the_worst_run_is_the_one_farthest_on_the_wrong_side() {
        let values = [(1, Some(2.0)), (2, Some(7.0)), (3, None), (4, Some(7.0)), (5, Some(0.0))];
        let worst = |comparison, limit| judge(&claim(comparison, limit), true, &values).worst;
        assert_eq!(worst(Comparison::Less, 9.0), Some((2, 7.0)));
        assert_eq!(worst(Comparison::More, 9.0), Some((5, 0.0)));
        assert_eq!(worst(Comparison::Equal, 5.0), Some((5, 0.0)));
        assert_eq!(worst(Comparison::Unequal, 5.0), Some((2, 7.0)));
    }
}
