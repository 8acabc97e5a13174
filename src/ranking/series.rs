//! The values of single runs, and the paired statistics that the ranking takes from them.

use std::cell::RefCell;

use crate::base::ordering::CompactMap;
use crate::base::statistics::estimate::{Observation, PairedSample, PooledSample};
use crate::base::statistics::interval::t_quantile;
use crate::base::statistics::moments::Moments;

/// The confidence of the one bound that a sure win must survive. A winner must pass every test, so the
/// tests need no correction for their number.
const RANKING_CONFIDENCE: f64 = 0.95;

/// The confidence with which the gate calls a setback significant. It is higher, because the gate looks at
/// every criterion, and may do so several times.
const GATE_CONFIDENCE: f64 = 0.99;

/// The values of one alternative's runs that the ranking uses.
#[derive(Clone, Debug, Default)]
pub(crate) struct AlternativeRuns {
    /// For each metric of the study.
    pub(crate) metrics: Vec<Series>,
    /// For each metric, the fraction of its faxes that it covers. Empty for one that can leave out none.
    pub(crate) coverages: Vec<Series>,
    /// For each target, its metric in each peak hour.
    pub(crate) peak_hours: Vec<Vec<Series>>,
    pub(crate) delivered_share: Series,
    pub(crate) undelivered: Series,
    /// How evenly the servers share the pages.
    pub(crate) page_balance: Series,
    /// Whether chance cannot change the runs.
    pub(crate) is_exact: bool,
}

/// The values of one quantity in the runs or batches of one alternative.
#[derive(Clone, Debug, Default)]
pub(crate) struct Series {
    /// Each value with its weight. A run without a value has the weight 0.
    runs: Vec<(f64, f64)>,
    /// Whether the values have denominators, and are pooled.
    is_pooled: bool,
    value_count: usize,
    weighted_sum: f64,
    total_weight: f64,
}

impl Series {
    pub(crate) fn push(&mut self, observation: Option<Observation>) {
        let Some(observation) = observation else { return self.runs.push((0.0, 0.0)) };
        let weight = observation.weight_or_one();
        self.runs.push((observation.value, weight));
        self.is_pooled |= observation.weight.is_some();
        self.value_count += 1;
        self.weighted_sum += observation.value * weight;
        self.total_weight += weight;
    }

    pub(super) const fn len(&self) -> usize {
        self.runs.len()
    }

    pub(super) const fn value_count(&self) -> usize {
        self.value_count
    }

    pub(super) fn mean(&self) -> Option<f64> {
        (self.value_count > 0).then(|| self.weighted_sum / self.total_weight)
    }

    fn observations(&self) -> impl Iterator<Item = Option<Observation>> {
        self.runs.iter().map(|&(value, weight)| {
            (weight > 0.0).then(|| Observation { value, weight: self.is_pooled.then_some(weight) })
        })
    }

    pub(super) fn sample(&self) -> PooledSample {
        self.observations().flatten().collect()
    }

    /// Returns the moments of the difference from `other`.
    pub(super) fn difference_from(&self, other: &Self) -> Moments {
        let mut sample = PairedSample::default();
        for (own, other) in self.observations().zip(other.observations()) {
            sample.add(own, other);
        }
        sample.difference()
    }

    /// Returns the part of this series that can be paired with `other`. A pooled metric keeps the runs
    /// without a value, which add no calls or faxes to it. Any other metric needs a value on both sides.
    fn shared_with(&self, other: &Self) -> Self {
        let mut shared = Self::default();
        for (own, theirs) in self.observations().zip(other.observations()) {
            if self.is_pooled || other.is_pooled || own.is_some() && theirs.is_some() {
                shared.push(own);
            }
        }
        shared
    }

    /// Returns the means of this series and of `other`, over the runs that can be paired.
    pub(super) fn paired_means(&self, other: &Self) -> Option<[f64; 2]> {
        let keeps_all_runs = |series: &Self| series.is_pooled || series.value_count == series.len();
        if self.len() == other.len() && keeps_all_runs(self) && keeps_all_runs(other) {
            return Some([self.mean()?, other.mean()?]);
        }
        Some([self.shared_with(other).mean()?, other.shared_with(self).mean()?])
    }

    /// Returns the means of this series and of `other`, over the runs in which they differ.
    pub(super) fn means_where_different(&self, other: &Self) -> Option<[f64; 2]> {
        let mut own = Self::default();
        let mut theirs = Self::default();
        for pair in self.observations().zip(other.observations()) {
            if let (Some(first), Some(second)) = pair
                && first != second
            {
                own.push(Some(first));
                theirs.push(Some(second));
            }
        }
        Some([own.mean()?, theirs.mean()?])
    }

    /// Returns a number for each run, such that their plain mean and its standard error are those of the
    /// pooled mean. Returns `None` if too few runs have a value to show any spread.
    fn linearised(&self) -> Option<Vec<f64>> {
        if self.value_count < 2 {
            return None;
        }
        let mean = self.mean()?;
        let usual_weight = self.total_weight / self.len() as f64;
        let linearise =
            |&(value, weight): &(f64, f64)| mean + (value - mean) * weight / usual_weight;
        Some(self.runs.iter().map(linearise).collect())
    }

    /// Returns the difference from `other` in each run that can be paired.
    pub(super) fn paired_differences(&self, other: &Self) -> Option<Vec<f64>> {
        let own = self.shared_with(other).linearised()?;
        let theirs = other.shared_with(self).linearised()?;
        Some(own.iter().zip(theirs).map(|(own, theirs)| own - theirs).collect())
    }
}

impl FromIterator<Option<Observation>> for Series {
    fn from_iter<I: IntoIterator<Item = Option<Observation>>>(observations: I) -> Self {
        let mut series = Self::default();
        for observation in observations {
            series.push(observation);
        }
        series
    }
}

/// Student's one-sided bounds for the mean of paired differences in harm.
#[derive(Default)]
pub(crate) struct StudentBounds {
    /// The quantiles for the ranking and for the gate, by the number of runs. They are slow to compute.
    quantiles: RefCell<CompactMap<usize, [f64; 2]>>,
}

impl StudentBounds {
    fn quantiles(&self, runs: usize) -> [f64; 2] {
        *self.quantiles.borrow_mut().entry(runs).or_insert_with(|| {
            [RANKING_CONFIDENCE, GATE_CONFIDENCE]
                .map(|one_sided| t_quantile((runs - 1) as f64, 2.0 * one_sided - 1.0))
        })
    }

    /// Returns how far the true mean may lie above that of two or more `differences`. Rare, large gains
    /// widen an interval although they do no harm, so a second bound counts only the setbacks.
    pub(crate) fn margin(&self, differences: &[f64]) -> f64 {
        let [quantile, _] = self.quantiles(differences.len());
        let (mean, error) = mean_and_error(differences.iter().copied());
        let (mean_setback, setback_error) =
            mean_and_error(differences.iter().map(|difference| difference.max(0.0)));
        f64::min(quantile * error, mean_setback + quantile * setback_error - mean)
    }

    /// Returns the mean of two or more `differences` from which the gate calls them significant.
    pub(super) fn significant_setback(&self, differences: &[f64]) -> f64 {
        let [_, quantile] = self.quantiles(differences.len());
        let (_, error) = mean_and_error(differences.iter().copied());
        quantile * error
    }
}

fn mean_and_error(values: impl Iterator<Item = f64>) -> (f64, f64) {
    let moments: Moments = values.collect();
    moments.mean().zip(moments.standard_error()).expect("there are two runs")
}
