//! Judges a claim about a metric from one estimate.

use crate::base::statistics::estimate::Estimate;
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::base::statistics::percentile::PooledPercentile;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Comparison, MetricClaim};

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

impl MetricClaim {
    /// For a limit on a percentile, returns the equivalent limit on the share of the faxes within that time.
    pub(crate) fn as_share(&self) -> Option<Self> {
        let comparison = match self.comparison {
            Comparison::Less | Comparison::AtMost => Comparison::AtLeast,
            Comparison::More | Comparison::AtLeast => Comparison::Less,
            Comparison::Equal | Comparison::Unequal | Comparison::Agrees => return None,
        };
        let limit = metrics::percentile_level(&self.measure)?;
        let measure = format!("within({})", self.limit_text);
        Some(Self { measure, unit: "1", comparison, limit, limit_text: limit.to_string() })
    }

    /// Estimates the share of [`Self::as_share`].
    pub(crate) fn share_of(&self, percentile: &PooledPercentile<'_>) -> Estimate {
        let is_inclusive = matches!(self.comparison, Comparison::AtMost | Comparison::More);
        percentile.share_within(self.limit, is_inclusive)
    }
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
