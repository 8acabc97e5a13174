//! Bounds for counts of independent events: the false alarms among several statistical checks, and
//! the probability behind an observed count.

use statrs::distribution::{Binomial, DiscreteCDF};

use super::interval::Interval;

/// Returns how many of `checks` independent checks may fail by chance alone, if each fails with
/// `failure_probability`. This is the upper quantile of the binomial distribution: the smallest
/// count that is exceeded with a probability of at most `risk`.
pub(crate) fn max_chance_failures(checks: usize, failure_probability: f64, risk: f64) -> usize {
    let distribution = Binomial::new(failure_probability, checks as u64)
        .expect("the probability is between 0 and 1");
    // The tolerance keeps a tail probability that equals `risk` from being rounded above it.
    distribution.inverse_cdf(1.0 - risk * (1.0 + 1e-9)) as usize
}

/// Returns Wilson's score interval for the probability of `events` in `trials`, which must not be 0.
/// `deviations` is the quantile of the standard normal distribution for the wanted confidence.
pub(crate) fn proportion_interval(events: usize, trials: usize, deviations: f64) -> Interval {
    let successes = events as f64;
    let trials = trials as f64;
    let square = deviations * deviations;
    let centre = successes + square / 2.0;
    let margin = deviations * (successes * (trials - successes) / trials + square / 4.0).sqrt();
    Interval {
        low: ((centre - margin) / (trials + square)).max(0.0),
        high: ((centre + margin) / (trials + square)).min(1.0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proportion_lies_the_given_deviations_from_either_end() {
        for (events, trials) in [(1, 29), (15, 148), (81, 263), (0, 20)] {
            let Interval { low, high } = proportion_interval(events, trials, 1.96);
            for end in [low, high] {
                let error = events as f64 - end * trials as f64;
                let variance = trials as f64 * end * (1.0 - end);
                assert!((error * error - 1.96 * 1.96 * variance).abs() < 1e-9, "{events} {end}");
            }
            assert!(low < high);
        }
    }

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
