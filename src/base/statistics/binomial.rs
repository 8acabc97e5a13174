//! An upper bound on the number of false alarms among several independent statistical checks.

use statrs::distribution::{Binomial, DiscreteCDF};

/// Returns how many of `checks` independent checks may fail by chance alone, if each fails with
/// `failure_probability`. This is the upper quantile of the binomial distribution: the smallest
/// count that is exceeded with a probability of at most `risk`.
pub(crate) fn max_chance_failures(checks: usize, failure_probability: f64, risk: f64) -> usize {
    let distribution = Binomial::new(failure_probability, checks as u64)
        .expect("the probability is between 0 and 1");
    // The tolerance keeps a tail probability that equals `risk` from being rounded above it.
    distribution.inverse_cdf(1.0 - risk * (1.0 + 1e-9)) as usize
}

#[cfg(test)]
mod tests {
    use super::max_chance_failures;

    #[test]
    fn quantiles_match_tables() {
        // For n = 20 and p = 0.05, P(X > 3) = 0.0159 and P(X > 4) = 0.0026.
        assert_eq!(max_chance_failures(20, 0.05, 0.02), 3);
        assert_eq!(max_chance_failures(20, 0.05, 0.01), 4);
        // With a failure probability and a risk of 0.01, no failure is allowed in a single check.
        // In 300 checks, 8 are allowed: P(X > 8) = 0.0038 and P(X > 7) = 0.0118.
        assert_eq!(max_chance_failures(1, 0.01, 0.01), 0);
        assert_eq!(max_chance_failures(300, 0.01, 0.01), 8);
        assert_eq!(max_chance_failures(0, 0.01, 0.01), 0);
    }
}
