//! Lag-1 autocorrelation: whether consecutive values of a sequence are similar, as batch means are
//! when the batches are too short. Treating positively correlated values as independent
//! underestimates the variance of their mean, which makes confidence intervals too narrow.

use statrs::distribution::{ContinuousCDF, Normal};

use super::moments::Moments;

/// Accumulates the squared differences between consecutive values of one or more sequences.
#[derive(Clone, Copy, Debug, Default)]
pub struct SuccessiveDifferences {
    last: Option<f64>,
    pairs: u64,
    sum_of_squares: f64,
}

/// An estimate of the lag-1 autocorrelation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Correlation {
    /// The estimated correlation between a value and the next: 0 if they are independent, and 1 if
    /// each equals its predecessor.
    pub value: f64,
    /// Whether the correlation is significantly greater than zero (a one-sided test).
    pub is_told: bool,
}

impl SuccessiveDifferences {
    /// Adds the next value of the sequence. `None` marks a gap: the values on either side of it do
    /// not count as consecutive.
    pub fn add(&mut self, value: Option<f64>) {
        if let (Some(last), Some(value)) = (self.last, value) {
            self.pairs += 1;
            self.sum_of_squares += (value - last) * (value - last);
        }
        self.last = value;
    }

    /// Ends the current sequence, so that the next value starts a new one.
    pub(crate) const fn end_sequence(&mut self) {
        self.last = None;
    }

    /// Estimates the autocorrelation by von Neumann's ratio, in the form of Fishman (1978,
    /// Management Science 24, 510-521). `moments` must describe the same values.
    ///
    /// The significance test counts as one of `family_size` tests, whose joint confidence level is
    /// `confidence` (the Bonferroni correction). Returns `None` for fewer than ten pairs of
    /// consecutive values, or for zero variance.
    pub fn correlation(
        &self,
        moments: &Moments,
        confidence: f64,
        family_size: usize,
    ) -> Option<Correlation> {
        let variance = moments.variance().filter(|variance| *variance > 0.0)?;
        if self.pairs < 10 {
            return None;
        }
        let pairs = self.pairs as f64;
        let value = 1.0 - self.sum_of_squares / pairs / (2.0 * variance);
        let std_error = ((pairs - 1.0) / ((pairs + 1.0) * (pairs + 1.0) - 1.0)).sqrt();
        let critical_value =
            Normal::standard().inverse_cdf(1.0 - (1.0 - confidence) / family_size.max(1) as f64);
        Some(Correlation { value, is_told: value > critical_value * std_error })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gaps_and_sequence_ends_separate_values() {
        let mut differences = SuccessiveDifferences::default();
        for value in [Some(1.0), None, Some(5.0)] {
            differences.add(value);
        }
        differences.end_sequence();
        differences.add(Some(9.0));
        assert_eq!((differences.pairs, differences.sum_of_squares), (0, 0.0));
        differences.add(Some(7.0));
        assert_eq!((differences.pairs, differences.sum_of_squares), (1, 4.0));
    }
}
