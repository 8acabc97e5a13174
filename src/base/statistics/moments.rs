//! Running count, mean and variance of a stream of values, in constant memory.

/// The first two moments of a sample, by Welford's algorithm (1962, Technometrics 4, 419-420). The
/// variance of equal values is exactly zero.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Moments {
    count: u64,
    mean: f64,
    /// The sum of the squared deviations from the mean.
    squared_deviations: f64,
}

impl Moments {
    /// Marks the mean as exact, so that any test finds it significant.
    pub(crate) fn without_error(self) -> Self {
        let Some(mean) = self.mean() else { return self };
        // A smaller mean is the error of rounding.
        Self::from_summary(1_000, if mean.abs() < 1e-9 { 0.0 } else { mean }, 0.0)
    }

    /// Creates the moments of `count` values with the given mean and sample variance.
    pub(crate) fn from_summary(count: u64, mean: f64, variance: f64) -> Self {
        Self { count, mean, squared_deviations: variance * count.saturating_sub(1) as f64 }
    }

    /// Returns the moments of the values minus `limit`.
    pub(crate) fn excess_over(&self, limit: f64) -> Self {
        Self { mean: self.mean - limit, ..*self }
    }

    /// Adds a value. The order of the values can affect the last bits of the results.
    pub fn add(&mut self, value: f64) {
        self.count += 1;
        let delta = value - self.mean;
        self.mean += delta / self.count as f64;
        self.squared_deviations += delta * (value - self.mean);
    }

    /// Returns the number of values.
    pub const fn count(&self) -> u64 {
        self.count
    }

    /// Returns the mean, or `None` if there are no values.
    pub fn mean(&self) -> Option<f64> {
        (self.count > 0).then_some(self.mean)
    }

    /// Returns the unbiased sample variance, or `None` for fewer than two values.
    pub fn variance(&self) -> Option<f64> {
        (self.count > 1).then(|| self.squared_deviations / (self.count - 1) as f64)
    }

    /// Returns the standard error of the mean, or `None` for fewer than two values.
    pub(crate) fn standard_error(&self) -> Option<f64> {
        self.variance().map(|variance| (variance / self.count as f64).sqrt())
    }
}

impl FromIterator<f64> for Moments {
    fn from_iter<I: IntoIterator<Item = f64>>(values: I) -> Self {
        values.into_iter().fold(Self::default(), |mut moments, value| {
            moments.add(value);
            moments
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn moments_of_small_samples_match_known_values() {
        let moments: Moments = [2.0, 4.0, 4.0, 4.0, 5.0, 5.0, 7.0, 9.0].into_iter().collect();
        assert_eq!((moments.count(), moments.mean()), (8, Some(5.0)));
        assert!((moments.variance().unwrap() - 32.0 / 7.0).abs() < 1e-12);
        assert!((moments.standard_error().unwrap() - (4.0_f64 / 7.0).sqrt()).abs() < 1e-12);
        let single: Moments = [0.1].into_iter().collect();
        assert_eq!(
            (single.mean(), single.variance(), single.standard_error()),
            (Some(0.1), None, None)
        );
        assert_eq!(Moments::default().mean(), None);
    }

    proptest! {
        #[test]
        fn equal_values_have_zero_variance(value in -1e9_f64..1e9, count in 2_usize..50) {
            let moments: Moments = std::iter::repeat_n(value, count).collect();
            prop_assert_eq!((moments.mean(), moments.variance()), (Some(value), Some(0.0)));
        }

        #[test]
        fn variance_stays_accurate_far_from_zero(shift in -1e9_f64..1e9) {
            let values = [1.0, 2.0, 3.0, 4.0].map(|value| value + shift.round());
            let moments: Moments = values.into_iter().collect();
            prop_assert!((moments.variance().unwrap() - 5.0 / 3.0).abs() < 1e-5);
        }
    }
}
