//! The estimator of every command. A fraction or a mean per fax or call pools its numerators and
//! denominators over the runs. A plain mean of the runs' blocking fractions would be too low, because
//! runs with more calls also block a larger fraction of them.
//!
//! The runs stay the independent units, so the standard error is that of the ratio estimator
//! (Cochran 1977, Sampling Techniques, section 6.3).

use super::interval::{self, Interval, MeanEstimate};
use super::moments::Moments;

/// A metric in one run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Observation {
    pub(crate) value: f64,
    /// The calls or faxes in the denominator of `value`, or `None` if all runs count equally.
    pub(crate) weight: Option<f64>,
}

impl Observation {
    pub(crate) fn weight_or_one(self) -> f64 {
        self.weight.unwrap_or(1.0).max(1.0)
    }

    /// Returns the numerator and the denominator of the distance from `origin`, which the first
    /// observation sets. Equal values then cause no rounding error.
    fn terms(self, origin: &mut Option<f64>) -> [f64; 2] {
        let weight = self.weight_or_one();
        [(self.value - *origin.get_or_insert(self.value)) * weight, weight]
    }
}

/// The value of a metric with its sampling error.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Estimate {
    /// Those of a sample that has the estimate as its mean, and the same standard error.
    pub(crate) moments: Moments,
    /// For a fraction of calls or faxes, their number in all runs.
    pub(crate) trials: Option<f64>,
}

impl Estimate {
    pub(crate) fn value(&self) -> Option<f64> {
        self.moments.mean()
    }

    /// Returns the value with its confidence interval. That of a fraction is longer on the side of
    /// more events, and has a positive width even if there are none.
    pub(crate) fn at_confidence(&self, confidence: f64) -> Option<MeanEstimate> {
        let mean = interval::mean_from_moments(&self.moments, confidence)?;
        let (Some(trials), Some(plain), Some(error), 0.0..=1.0) =
            (self.trials, mean.interval, self.moments.standard_error(), mean.value)
        else {
            return Some(mean);
        };
        let half_width = plain.high - mean.value;
        // At 95 %, this is the rule of three (Hanley and Lippman-Hand 1983, JAMA 249, 1743-1745).
        let without_events = -libm::log1p(-confidence) / trials;
        let [above, below] = [mean.value, 1.0 - mean.value].map(|fraction| {
            let margin = score_margin(fraction, error, half_width);
            if fraction == 0.0 { margin.max(without_events) } else { margin }
        });
        let low = (mean.value - below).max(0.0);
        let high = (mean.value + above).min(1.0);
        Some(MeanEstimate { interval: Some(Interval { low, high }), ..mean })
    }
}

/// Returns how far the truth may lie above `fraction`. A sample that has too few events by chance
/// also has too small a variance, so the variance is taken at the bound, in proportion to the mean
/// (Wilson 1927, Journal of the American Statistical Association 22, 209-212).
fn score_margin(fraction: f64, standard_error: f64, half_width: f64) -> f64 {
    if standard_error == 0.0 {
        return 0.0;
    }
    let shift = half_width * half_width / fraction.max(standard_error) / 2.0;
    half_width.max(shift + (shift * (shift + 2.0 * fraction)).sqrt())
}

/// The observations of one metric, in constant memory.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PooledSample {
    origin: Option<f64>,
    terms: Covariances<2>,
    total_weight: Option<f64>,
}

impl PooledSample {
    pub(crate) fn add(&mut self, observation: Observation) {
        self.terms.add(observation.terms(&mut self.origin));
        if observation.weight.is_some() {
            *self.total_weight.get_or_insert(0.0) += observation.weight_or_one();
        }
    }

    pub(crate) fn estimate(&self, is_fraction: bool) -> Estimate {
        let Some(origin) = self.origin else { return Estimate::default() };
        let [numerator, weight] = self.terms.means;
        let ratio = numerator / weight;
        Estimate {
            moments: self.terms.linearised(origin + ratio, [1.0 / weight, -ratio / weight]),
            trials: if is_fraction { self.total_weight } else { None },
        }
    }
}

impl FromIterator<Observation> for PooledSample {
    fn from_iter<I: IntoIterator<Item = Observation>>(observations: I) -> Self {
        let mut sample = Self::default();
        observations.into_iter().for_each(|observation| sample.add(observation));
        sample
    }
}

/// The observations of one metric under two alternatives with the same traffic.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PairedSample {
    origins: [Option<f64>; 2],
    /// The numerator and denominator of the baseline, and what the other alternative adds to each.
    /// Identical alternatives thus differ by exactly zero.
    terms: Covariances<4>,
}

impl PairedSample {
    /// Adds a pair of runs. If only one has a value, it counts for a pooled metric, to which the
    /// other contributes no calls or faxes. Any other metric needs both.
    pub(crate) fn add(&mut self, own: Option<Observation>, baseline: Option<Observation>) {
        let is_pooled = own.or(baseline).is_some_and(|run| run.weight.is_some());
        if is_pooled || own.is_some() && baseline.is_some() {
            let own = own.map_or([0.0; 2], |run| run.terms(&mut self.origins[0]));
            let base = baseline.map_or([0.0; 2], |run| run.terms(&mut self.origins[1]));
            self.terms.add([base[0], base[1], own[0] - base[0], own[1] - base[1]]);
        }
    }

    /// Returns the moments of the difference between the two estimates.
    pub(crate) fn difference(&self) -> Moments {
        let [Some(origin), Some(base_origin)] = self.origins else { return Moments::default() };
        let [base_numerator, base_weight, added_numerator, added_weight] = self.terms.means;
        let base_ratio = base_numerator / base_weight;
        let weight = base_weight + added_weight;
        let change = (added_numerator - base_ratio * added_weight) / weight;
        let ratio = base_ratio + change;
        let gradient = [
            1.0 / weight - 1.0 / base_weight,
            base_ratio / base_weight - ratio / weight,
            1.0 / weight,
            -ratio / weight,
        ];
        self.terms.linearised(origin - base_origin + change, gradient)
    }
}

/// Like [`Moments`], for `N` variables.
#[derive(Clone, Copy, Debug)]
struct Covariances<const N: usize> {
    count: u64,
    means: [f64; N],
    /// The sums of the products of deviations from the means.
    products: [[f64; N]; N],
}

impl<const N: usize> Default for Covariances<N> {
    fn default() -> Self {
        Self { count: 0, means: [0.0; N], products: [[0.0; N]; N] }
    }
}

impl<const N: usize> Covariances<N> {
    fn add(&mut self, values: [f64; N]) {
        self.count += 1;
        let previous = self.means;
        for (mean, value) in self.means.iter_mut().zip(values) {
            *mean += (value - *mean) / self.count as f64;
        }
        for (row, products) in self.products.iter_mut().enumerate() {
            for (column, product) in products.iter_mut().enumerate() {
                *product += (values[row] - previous[row]) * (values[column] - self.means[column]);
            }
        }
    }

    /// Returns the moments of a function of the means, given its `value` and `gradient` there.
    fn linearised(&self, value: f64, gradient: [f64; N]) -> Moments {
        let mut sum = 0.0;
        for (products, row_slope) in self.products.iter().zip(gradient) {
            for (product, column_slope) in products.iter().zip(gradient) {
                sum += row_slope * column_slope * product;
            }
        }
        Moments::from_summary(self.count, value, sum.max(0.0) / (self.count.max(2) - 1) as f64)
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _};
    use rand_chacha::ChaCha8Rng;

    use super::*;

    fn observe([events, calls]: [f64; 2]) -> Option<Observation> {
        (calls > 0.0).then(|| Observation { value: events / calls, weight: Some(calls) })
    }

    #[test]
    fn fraction_is_pooled_over_all_calls() {
        let sample: PooledSample =
            [[0.0, 10.0], [9.0, 90.0]].into_iter().filter_map(observe).collect();
        assert!((sample.estimate(true).value().unwrap() - 0.09).abs() < 1e-12);
    }

    #[test]
    fn fraction_without_events_follows_the_rule_of_three() {
        for events in [0.0, 50.0] {
            let sample: PooledSample =
                [[events, 50.0]; 6].into_iter().filter_map(observe).collect();
            let interval = sample.estimate(true).at_confidence(0.95).unwrap().interval.unwrap();
            assert!((interval.high - interval.low - 0.01).abs() < 1e-4, "{interval:?}");
            assert!(interval.low >= 0.0 && interval.high <= 1.0, "{interval:?}");
        }
    }

    #[test]
    fn paired_difference_agrees_with_the_jackknife() {
        const RUNS: usize = 400;
        let mut rng = ChaCha8Rng::seed_from_u64(1);
        for _ in 0..20 {
            let mut sample = PairedSample::default();
            let mut runs = Vec::new();
            for _ in 0..RUNS {
                let calls = rng.random_range(0..12);
                let redials = rng.random_range(0..3);
                let blocked = rng.random_range(0..=calls / 2);
                let run = [blocked + redials, calls + redials, blocked, calls].map(f64::from);
                sample.add(observe([run[0], run[1]]), observe([run[2], run[3]]));
                runs.push(run);
            }
            let sums = [0, 1, 2, 3].map(|column| runs.iter().map(|run| run[column]).sum::<f64>());
            let without = |run: &[f64; 4]| {
                (sums[0] - run[0]) / (sums[1] - run[1]) - (sums[2] - run[2]) / (sums[3] - run[3])
            };
            let spread = runs.iter().map(without).collect::<Moments>().standard_error().unwrap();
            let difference = sample.difference();
            assert!((difference.mean().unwrap() - without(&[0.0; 4])).abs() < 1e-12);
            let ratio = difference.standard_error().unwrap() / (spread * (RUNS - 1) as f64);
            assert!((ratio - 1.0).abs() < 0.01, "{ratio}");
        }
    }
}
