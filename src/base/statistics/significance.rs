//! Significance tests of paired differences, corrected for multiple comparisons.

use super::interval::{self, Interval};
use super::moments::Moments;

/// The result of comparing two quantities by their paired differences.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PairedVerdict {
    /// The first is significantly larger.
    More,
    /// The first is significantly smaller.
    Less,
    /// No significant difference.
    NotToldApart,
    /// The two are equal in every pair of the sample.
    Same,
}

/// The mean of paired differences, with its confidence interval and significance.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Difference {
    /// The mean difference.
    pub value: f64,
    /// The confidence interval of the true mean difference, or `None` for a single pair. All
    /// intervals of a family of comparisons hold simultaneously at the requested confidence level.
    pub interval: Option<Interval>,
    /// The result of the test. A difference is significant if the whole interval lies on one side
    /// of zero. If all differences are equal, a sign test decides instead.
    pub verdict: PairedVerdict,
}

/// Tests paired differences, given by their `moments`, as one of `family_size` comparisons. Uses
/// Student's t interval with the Bonferroni correction, so that all intervals hold together at
/// level `confidence` (Dunn 1961, Journal of the American Statistical Association 56, 52-64).
/// Returns `None` if there are no pairs.
pub fn difference(moments: &Moments, confidence: f64, family_size: usize) -> Option<Difference> {
    let value = moments.mean()?;
    let alpha = (1.0 - confidence) / family_size.max(1) as f64;
    let interval = interval::mean_from_moments(moments, 1.0 - alpha).and_then(|mean| mean.interval);
    let is_significant = match interval {
        // With zero variance, the t interval is meaningless, so use a sign test instead. Its
        // p-value is 2^(1-n), the probability that all n differences have the same sign by chance.
        Some(Interval { low, high }) if low.total_cmp(&high).is_eq() => {
            libm::ldexp(1.0, 1 - moments.count().min(1_000) as i32) <= alpha
        }
        Some(Interval { low, high }) => low > 0.0 || high < 0.0,
        None => false,
    };
    let verdict = match value {
        0.0 if moments.variance() == Some(0.0) => PairedVerdict::Same,
        _ if !is_significant => PairedVerdict::NotToldApart,
        value if value > 0.0 => PairedVerdict::More,
        value if value < 0.0 => PairedVerdict::Less,
        _ => PairedVerdict::NotToldApart,
    };
    Some(Difference { value, interval, verdict })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn verdict(differences: &[f64], family_size: usize) -> PairedVerdict {
        let moments = differences.iter().copied().collect();
        difference(&moments, 0.95, family_size).expect("the sample is not empty").verdict
    }

    #[test]
    fn differences_far_from_zero_are_significant() {
        assert_eq!(verdict(&[3.0, 4.0, 5.0, 4.0], 1), PairedVerdict::More);
        assert_eq!(verdict(&[-3.0, -4.0, -5.0, -4.0], 1), PairedVerdict::Less);
        assert_eq!(verdict(&[3.0, -4.0, 5.0, -4.0], 1), PairedVerdict::NotToldApart);
        assert_eq!(verdict(&[3.0], 1), PairedVerdict::NotToldApart);
        assert_eq!(difference(&Moments::default(), 0.95, 1), None);
    }

    #[test]
    fn more_comparisons_need_more_evidence() {
        let differences = [3.0, 4.0, 5.0, 4.0];
        assert_eq!(verdict(&differences, 1), PairedVerdict::More);
        assert_eq!(verdict(&differences, 1_000), PairedVerdict::NotToldApart);
    }

    #[test]
    fn constant_differences_use_the_sign_test() {
        assert_eq!(verdict(&[1.0; 5], 1), PairedVerdict::NotToldApart);
        assert_eq!(verdict(&[1.0; 6], 1), PairedVerdict::More);
        assert_eq!(verdict(&[1.0; 6], 2), PairedVerdict::NotToldApart);
        assert_eq!(verdict(&[0.0; 60], 1), PairedVerdict::Same);
        assert_eq!(verdict(&[0.0, 0.0, 0.1, -0.1], 1), PairedVerdict::NotToldApart);
        assert_eq!(
            verdict(&[0.0], 1),
            PairedVerdict::NotToldApart,
            "one pair may be equal by chance"
        );
    }
}
