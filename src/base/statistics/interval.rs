//! Confidence intervals for the mean of independent replications. The least significant bit of an
//! interval's ends may differ between platforms, so intervals are used only in reports, where they
//! are rounded.

use std::cell::Cell;

use statrs::distribution::{ContinuousCDF, StudentsT};

use super::moments::Moments;

/// The default confidence level.
pub const DEFAULT_CONFIDENCE: f64 = 0.95;

/// A closed interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Interval {
    /// The lower end.
    pub low: f64,
    /// The upper end.
    pub high: f64,
}

impl Interval {
    /// Returns the distance from `value` to the farther end.
    pub(crate) fn margin_around(self, value: f64) -> f64 {
        (self.high - value).max(value - self.low)
    }
}

/// An estimate of the mean from a sample of independent replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MeanEstimate {
    /// The number of replications.
    pub count: usize,
    /// The sample mean.
    pub value: f64,
    /// The confidence interval of the true mean, or `None` for a single replication.
    pub interval: Option<Interval>,
}

impl MeanEstimate {
    /// Returns whether this is a single run that chance cannot change. Any other single run has no
    /// interval.
    pub(crate) const fn is_exact(self) -> bool {
        self.count == 1 && self.interval.is_some()
    }

    /// Marks the value as exact.
    pub(crate) const fn without_error(self) -> Self {
        Self { interval: Some(Interval { low: self.value, high: self.value }), ..self }
    }
}

/// Returns the mean of `sample` with its two-sided Student's t interval, or `None` if the sample is
/// empty.
pub fn mean(sample: &[f64], confidence: f64) -> Option<MeanEstimate> {
    mean_from_moments(&sample.iter().copied().collect(), confidence)
}

/// Like [`mean`], but for a sample given by its moments.
pub(crate) fn mean_from_moments(sample: &Moments, confidence: f64) -> Option<MeanEstimate> {
    let value = sample.mean()?;
    let interval = sample.standard_error().map(|std_error| {
        let half_width = t_quantile((sample.count() - 1) as f64, confidence) * std_error;
        Interval { low: value - half_width, high: value + half_width }
    });
    Some(MeanEstimate { count: sample.count() as usize, value, interval })
}

/// Returns the half-width of a two-sided t interval, in standard errors.
pub(crate) fn t_quantile(degrees_of_freedom: f64, confidence: f64) -> f64 {
    thread_local! {
        /// The latest arguments and result. A quantile is slow to compute, and callers repeat one many times.
        static LATEST: Cell<Option<([f64; 2], f64)>> = const { Cell::new(None) };
    }
    let arguments = [degrees_of_freedom, confidence];
    if let Some((known, quantile)) = LATEST.get()
        && known.map(f64::to_bits) == arguments.map(f64::to_bits)
    {
        return quantile;
    }
    let distribution =
        StudentsT::new(0.0, 1.0, degrees_of_freedom).expect("at least one degree of freedom");
    let quantile = distribution.inverse_cdf(upper_end_probability(confidence));
    LATEST.set(Some((arguments, quantile)));
    quantile
}

/// Returns the cumulative probability at the upper end of a two-sided interval.
fn upper_end_probability(confidence: f64) -> f64 {
    assert!(
        0.0 < confidence && confidence < 1.0,
        "the confidence level must be between 0 and 1, not {confidence}"
    );
    f64::midpoint(1.0, confidence)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[track_caller]
    fn assert_near(value: f64, expected: f64, tolerance: f64) {
        assert!((value - expected).abs() <= tolerance, "{value} is not {expected}");
    }

    #[test]
    fn t_quantiles_match_tables() {
        let table = [
            (1.0, 0.95, 12.706),
            (2.0, 0.95, 4.303),
            (5.0, 0.95, 2.571),
            (10.0, 0.95, 2.228),
            (30.0, 0.95, 2.042),
            (120.0, 0.95, 1.980),
            (9.0, 0.90, 1.833),
            (9.0, 0.99, 3.250),
        ];
        for (degrees_of_freedom, confidence, expected) in table {
            assert_near(t_quantile(degrees_of_freedom, confidence), expected, 0.000_5);
        }
    }

    #[test]
    fn mean_and_interval_match_hand_calculation() {
        // The sum of squared deviations is 10, so the standard error is sqrt(10 / 4 / 5). With 4
        // degrees of freedom, t is 2.776.
        let mean = mean(&[1.0, 2.0, 3.0, 4.0, 5.0], DEFAULT_CONFIDENCE).unwrap();
        assert_eq!((mean.count, mean.value), (5, 3.0));
        let interval = mean.interval.unwrap();
        assert_near(interval.low, 3.0 - 2.776 * 0.5_f64.sqrt(), 0.001);
        assert_near(interval.high, 3.0 + 2.776 * 0.5_f64.sqrt(), 0.001);
    }

    #[test]
    fn equal_values_have_an_interval_of_width_zero() {
        let expected =
            MeanEstimate { count: 3, value: 0.1, interval: Some(Interval { low: 0.1, high: 0.1 }) };
        assert_eq!(mean(&[0.1; 3], DEFAULT_CONFIDENCE), Some(expected));
    }

    #[test]
    fn one_replication_has_a_mean_and_no_interval() {
        assert_eq!(
            mean(&[7.0], DEFAULT_CONFIDENCE),
            Some(MeanEstimate { count: 1, value: 7.0, interval: None })
        );
        assert_eq!(mean(&[], DEFAULT_CONFIDENCE), None);
    }

    proptest! {
        #[test]
        fn higher_confidence_gives_a_wider_interval(
            sample in prop::collection::vec(-1e6_f64..1e6, 2..20),
        ) {
            let width = |confidence| {
                let Interval { low, high } = mean(&sample, confidence).unwrap().interval.unwrap();
                high - low
            };
            prop_assert!(
                width(0.99) >= width(DEFAULT_CONFIDENCE) && width(DEFAULT_CONFIDENCE) >= width(0.5)
            );
        }
    }
}
