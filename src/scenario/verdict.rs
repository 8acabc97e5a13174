//! Judges a claim about a metric from one estimate.

use crate::base::statistics::estimate::Estimate;
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::scenario::MetricClaim;

/// Judges a claim that is tested once, by itself: it is met if its whole confidence interval meets
/// the limit, and missed if none of it does.
pub(crate) fn single_test(claim: &MetricClaim, estimate: &Estimate) -> TargetVerdict {
    let MetricClaim { comparison, limit, .. } = *claim;
    let Some(mean) = estimate.at_confidence(DEFAULT_CONFIDENCE) else {
        return TargetVerdict::Undecided;
    };
    if is_extreme_limit(claim) && (mean.interval.is_some() || mean.value.total_cmp(&limit).is_ne())
    {
        return met_if(comparison.holds(mean.value, limit));
    }
    let Some(Interval { low, high }) = mean.interval else { return TargetVerdict::Undecided };
    let [at_low, at_high] = [low, high].map(|end| comparison.holds(end, limit));
    let contains_limit = low < limit && limit < high;
    if at_low == at_high && !contains_limit { met_if(at_low) } else { TargetVerdict::Undecided }
}

pub(crate) const fn met_if(condition: bool) -> TargetVerdict {
    if condition { TargetVerdict::Yes } else { TargetVerdict::No }
}

/// Returns whether the limit is 0, or 100 % of a fraction. One run that differs from such a limit
/// proves that the mean does. No number of runs can prove the opposite, so they are taken as they are.
pub(crate) fn is_extreme_limit(claim: &MetricClaim) -> bool {
    claim.limit == 0.0
        || claim.limit.total_cmp(&1.0).is_eq() && metrics::is_fraction(&claim.measure)
}
