//! The number of false alarms to expect among several independent statistical checks.

use statrs::distribution::{Binomial, DiscreteCDF};

#[doc(hidden)]
pub use crate::compat::statistics_binomial::*;

/// Returns the upper quantile of the binomial distribution: the smallest number of failures that
/// `checks` independent checks exceed with a probability of at most `risk`. Each check fails with
/// `failure_probability`.
pub fn max_chance_failures(checks: usize, failure_probability: f64, risk: f64) -> usize {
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
        // For p = 0.01, one check may not fail at all. Of 300 checks, 8 may: P(X > 8) = 0.0038 and
        // P(X > 7) = 0.0118.
        assert_eq!(max_chance_failures(1, 0.01, 0.01), 0);
        assert_eq!(max_chance_failures(300, 0.01, 0.01), 8);
        assert_eq!(max_chance_failures(0, 0.01, 0.01), 0);
    }
}
