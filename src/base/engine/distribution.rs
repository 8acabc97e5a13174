//! Probability distributions of durations and counts.
//!
//! All are sampled by inverse transform using `libm`, so a sample is bit-identical on every
//! machine. A sample that consumes one uniform number is also monotonic in that number. Values are
//! in base units: seconds, or a plain count.

use super::normal;
use super::streams::RandomStream;

/// A distribution of non-negative values in base units (seconds or counts).
#[derive(Clone, Debug, PartialEq)]
pub enum Distribution {
    /// A fixed value. Consumes no random numbers.
    Constant(f64),
    /// Uniform between two bounds.
    Uniform {
        /// The lower bound.
        low: f64,
        /// The upper bound.
        high: f64,
    },
    /// Exponential (memoryless), as for the interarrival times of a Poisson process.
    Exponential {
        /// The mean.
        mean: f64,
    },
    /// The sum of `stages` exponential variables of equal mean. Consumes one random number per
    /// stage.
    Erlang {
        /// The number of stages, from 1 to 1,000.
        stages: u32,
        /// The mean of the sum.
        mean: f64,
    },
    /// A mixture of two exponential distributions with balanced means. Consumes two random numbers.
    Hyperexponential {
        /// The mean.
        mean: f64,
        /// The coefficient of variation, from 1 to 1,000.
        cv: f64,
    },
    /// The exponential of a normal variable.
    Lognormal {
        /// The mean of the value itself, not of its logarithm.
        mean: f64,
        /// The coefficient of variation: standard deviation divided by mean, at most 1,000.
        cv: f64,
    },
    /// Weibull, for times to failure. The failure rate falls with age if `shape` is below 1, and
    /// rises if it is above 1.
    Weibull {
        /// The shape parameter, from 0.01 to 1,000.
        shape: f64,
        /// The mean.
        mean: f64,
    },
    /// The number of trials up to and including the first success.
    Geometric {
        /// The mean, at least 1.
        mean: f64,
    },
    /// A discrete distribution: each value has a probability proportional to its weight.
    Empirical {
        /// Pairs of (value, weight); weights need not add up to 1.
        values: Vec<(f64, f64)>,
    },
}

/// The number of uniform samples that are multiplied before a logarithm is taken. The smallest
/// sample is 2^-53, so a product of 16 is at least 2^-848 and does not underflow.
const STAGES_PER_LOGARITHM: u32 = 16;

impl Distribution {
    /// Returns the distribution with its mean multiplied by `factor`. The mean of a geometric
    /// distribution is kept at 1 or more.
    pub(crate) fn scaled(&self, factor: f64) -> Self {
        let mut scaled = self.clone();
        match &mut scaled {
            Self::Constant(value) => *value *= factor,
            Self::Exponential { mean }
            | Self::Erlang { mean, .. }
            | Self::Hyperexponential { mean, .. }
            | Self::Lognormal { mean, .. }
            | Self::Weibull { mean, .. } => *mean *= factor,
            Self::Geometric { mean } => *mean = (*mean * factor).max(1.0),
            Self::Uniform { low, high } => {
                *low *= factor;
                *high *= factor;
            }
            Self::Empirical { values } => {
                for (value, _) in values {
                    *value *= factor;
                }
            }
        }
        scaled
    }

    /// Samples a value. The parameters must be in their documented ranges, which the `scenario`
    /// parser enforces.
    pub fn sample(&self, stream: &mut RandomStream) -> f64 {
        match *self {
            Self::Constant(value) => value,
            Self::Uniform { low, high } => low + (high - low) * stream.unit_open(),
            Self::Exponential { mean } => -mean * libm::log(stream.unit_open()),
            Self::Erlang { stages, mean } => {
                -mean / f64::from(stages) * log_product(stages, stream)
            }
            Self::Hyperexponential { mean, cv } => {
                // Balanced means: each branch contributes half of the mean (Tijms, Stochastic
                // Models, 1994, appendix B). `p_frequent` is the probability of the more likely
                // branch.
                let cv_squared = cv * cv;
                let p_frequent =
                    f64::midpoint(1.0, ((cv_squared - 1.0) / (cv_squared + 1.0)).sqrt());
                let p_branch =
                    if stream.unit_open() < p_frequent { p_frequent } else { 1.0 - p_frequent };
                -mean / (2.0 * p_branch) * libm::log(stream.unit_open())
            }
            Self::Lognormal { mean, cv } => {
                let log_variance = libm::log1p(cv * cv);
                let standard_normal = normal::quantile(stream.unit_open());
                mean * libm::exp(log_variance.sqrt() * standard_normal - log_variance / 2.0)
            }
            Self::Weibull { shape, mean } => {
                let scale = mean / libm::tgamma(1.0 + 1.0 / shape);
                scale * libm::pow(-libm::log(stream.unit_open()), 1.0 / shape)
            }
            Self::Geometric { mean } => {
                1.0 + (libm::log(stream.unit_open()) / libm::log1p(-1.0 / mean)).floor()
            }
            Self::Empirical { ref values } => choose_weighted(values, stream),
        }
    }

    /// The expected value.
    pub fn mean(&self) -> f64 {
        match *self {
            Self::Constant(value) => value,
            Self::Uniform { low, high } => f64::midpoint(low, high),
            Self::Exponential { mean }
            | Self::Erlang { mean, .. }
            | Self::Hyperexponential { mean, .. }
            | Self::Lognormal { mean, .. }
            | Self::Weibull { mean, .. }
            | Self::Geometric { mean } => mean,
            Self::Empirical { ref values } => {
                let sum: f64 = values.iter().map(|(value, weight)| value * weight).sum();
                sum / total_weight(values)
            }
        }
    }
}

/// Returns the logarithm of the product of `stages` uniform samples.
fn log_product(stages: u32, stream: &mut RandomStream) -> f64 {
    let mut sum = 0.0;
    let mut remaining = stages;
    while remaining > 0 {
        let factors = remaining.min(STAGES_PER_LOGARITHM);
        sum += libm::log((0..factors).fold(1.0, |product, _| product * stream.unit_open()));
        remaining -= factors;
    }
    sum
}

fn total_weight<T>(values: &[(T, f64)]) -> f64 {
    values.iter().map(|(_, weight)| weight).sum()
}

/// Picks one of `values` with a probability proportional to its weight. At least one weight must be
/// positive.
pub(crate) fn choose_weighted<T: Copy>(values: &[(T, f64)], stream: &mut RandomStream) -> T {
    weighted_quantile(values, stream.unit_open())
}

/// Returns the value at which the cumulative weight exceeds `fraction` (below 1) of the total.
fn weighted_quantile<T: Copy>(values: &[(T, f64)], fraction: f64) -> T {
    let mut remaining = fraction * total_weight(values);
    for &(value, weight) in values {
        if remaining < weight {
            return value;
        }
        remaining -= weight;
    }
    // Rounding may leave a small remainder, which goes to the last value with a positive weight.
    values
        .iter()
        .rev()
        .find(|(_, weight)| *weight > 0.0)
        .expect("at least one weight is positive")
        .0
}

#[cfg(test)]
mod tests;
