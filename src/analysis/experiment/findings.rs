//! Accumulates the statistics of a study one replication at a time, in memory that does not grow
//! with the number of replications. A finding is the estimate of one metric for one variation under
//! one policy, with its difference from the baseline policy.

use crate::base::statistics::autocorrelation::SuccessiveDifferences;
use crate::base::statistics::estimate::{Observation, PairedSample, PooledSample};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate};
use crate::base::statistics::moments::Moments;
use crate::base::statistics::percentile::PooledPercentile;
use crate::base::statistics::significance;
use crate::record::metrics::is_fraction;
use crate::record::study::{Finding, ReplicationValues, StudyPlan};

/// The running statistics of a study, from which each [`Finding`] (an estimate with its confidence
/// interval) is computed.
#[derive(Clone, Debug)]
pub(crate) struct Findings {
    plan: StudyPlan,
    /// Indexed by variation, then policy, then metric.
    cells: Vec<Cell>,
    /// For each variation, whether chance cannot change its runs.
    pub(crate) exact_variations: Vec<bool>,
}

/// The statistics of one metric of one variation under one policy.
#[derive(Clone, Copy, Debug, Default)]
struct Cell {
    pooled: PooledSample,
    /// The unweighted values, for their correlation.
    value: Moments,
    /// Paired differences from the baseline policy.
    difference: PairedSample,
    /// The correlation between successive batches, if runs are divided into periods for the method
    /// of batch means.
    autocorrelation: SuccessiveDifferences,
    /// Replaces the estimate from `pooled`. It has the default confidence.
    percentile: Option<MeanEstimate>,
}

impl Findings {
    /// Creates empty statistics for `plan`.
    pub(crate) fn new(plan: StudyPlan) -> Self {
        let cell_count = plan.variations.len() * plan.policies.len() * plan.metrics.len();
        Self {
            exact_variations: vec![false; plan.variations.len()],
            plan,
            cells: vec![Cell::default(); cell_count],
        }
    }

    /// Returns the variations, policies and metrics being compared.
    pub(crate) const fn plan(&self) -> &StudyPlan {
        &self.plan
    }

    /// Adds one replication of `variation`. Because of rounding, the order in which replications
    /// are added may affect the last bits of the results. A value is pooled if it has an entry in
    /// `weights`: the number of calls or faxes in its denominator, such as `calls.made` for
    /// `calls.busy`.
    ///
    /// # Panics
    ///
    /// Panics if `replication` does not have the shape that the plan requires.
    pub(crate) fn add_weighted(
        &mut self,
        variation: usize,
        replication: &ReplicationValues,
        weights: &ReplicationValues,
    ) {
        let StudyPlan { policies, metrics, baseline, batches, .. } = &self.plan;
        let cells_per_variation = policies.len() * metrics.len();
        let variation_cells =
            &mut self.cells[variation * cells_per_variation..][..cells_per_variation];
        assert_eq!(
            replication.len(),
            policies.len() * *batches as usize,
            "one row for each policy and batch"
        );
        let observe = |row: usize, metric: usize| {
            let weight = weights.get(row).and_then(|weights| weights[metric]);
            Some(Observation { value: replication[row][metric]?, weight })
        };
        for (row, values) in replication.iter().enumerate() {
            assert_eq!(values.len(), metrics.len(), "a value for each metric");
            let policy = row % policies.len();
            let cells = &mut variation_cells[policy * metrics.len()..][..metrics.len()];
            for (metric, cell) in cells.iter_mut().enumerate() {
                let observation = observe(row, metric);
                cell.autocorrelation.add(values[metric]);
                cell.difference.add(observation, observe(row - policy + baseline, metric));
                if let Some(observation) = observation {
                    cell.value.add(observation.value);
                    cell.pooled.add(observation);
                }
            }
        }
        for cell in variation_cells {
            cell.autocorrelation.end_sequence();
        }
    }

    /// Estimates the percentile `metric` of `variation` from all its runs so far, which `by_policy` has.
    pub(crate) fn pool_percentile(
        &mut self,
        variation: usize,
        metric: usize,
        by_policy: &[Option<PooledPercentile<'_>>],
    ) {
        let StudyPlan { policies, metrics, baseline, .. } = &self.plan;
        let baseline_runs =
            by_policy[*baseline].as_ref().map_or_default(PooledPercentile::linearised);
        for (policy, pooled) in by_policy.iter().enumerate() {
            let Some(pooled) = pooled else { continue };
            let cell =
                &mut self.cells[(variation * policies.len() + policy) * metrics.len() + metric];
            cell.percentile = Some(pooled.at_confidence(DEFAULT_CONFIDENCE));
            cell.difference = PairedSample::default();
            for (own, &baseline) in pooled.linearised().into_iter().zip(&baseline_runs) {
                cell.difference.add(own, baseline);
            }
        }
    }

    /// Returns all findings, ordered by variation, then metric, then policy. The confidence `level`
    /// applies to each mean individually, and to all differences jointly.
    pub(crate) fn all(&self, level: f64) -> impl Iterator<Item = Finding> {
        let StudyPlan { variations, policies, metrics, .. } = &self.plan;
        let variation_count = variations.len();
        let policy_count = policies.len();
        let metric_count = metrics.len();
        (0..variation_count).flat_map(move |variation| {
            (0..metric_count).flat_map(move |metric| {
                (0..policy_count)
                    .map(move |policy| self.finding_at([variation, policy, metric], level))
            })
        })
    }

    /// Returns the finding at the indices `[variation, policy, metric]`, with intervals at the
    /// confidence `level`.
    pub(crate) fn finding_at(&self, at: [usize; 3], level: f64) -> Finding {
        let StudyPlan { policies, metrics, baseline, .. } = &self.plan;
        let [variation, policy, metric] = at;
        let cell = &self.cells[(variation * policies.len() + policy) * metrics.len() + metric];
        let comparisons = self.plan.comparisons();
        let mut mean = cell.percentile.or_else(|| {
            cell.pooled.estimate(is_fraction(&metrics[metric].name)).at_confidence(level)
        });
        let mut difference = cell.difference.difference();
        if self.exact_variations[variation] {
            (mean, difference) =
                (mean.map(MeanEstimate::without_error), difference.without_error());
        }
        Finding {
            at,
            mean,
            difference: significance::difference(&difference, level, comparisons)
                .filter(|_| policy != *baseline),
            correlation: cell.autocorrelation.correlation(&cell.value, level, self.cells.len()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::run_row::RunRow;
    use crate::record::study::{StudyMetric, Variation};

    #[test]
    fn paired_difference_skips_replications_with_a_missing_value() {
        let names = |names: &[&str]| names.iter().map(|&name| name.to_owned()).collect();
        let plan = StudyPlan {
            variations: vec![Variation { name: "as it is".to_owned(), set: Vec::new() }],
            policies: names(&["one", "other"]),
            baseline: 1,
            metrics: vec![StudyMetric {
                name: "late".to_owned(),
                unit: "1",
                better: None,
                exact: None,
            }],
            batches: 1,
        };
        let mut findings = Findings::new(plan);
        // In each replication: the value under the policy "one", and under the baseline policy
        // "other".
        let pairs = [
            (Some(10.0), Some(9.0)),
            (None, Some(7.0)),
            (Some(200.0), Some(199.0)),
            (Some(4.0), None),
            (Some(3_000.0), Some(2_999.0)),
        ];
        for (value, baseline) in pairs {
            findings.add_weighted(
                0,
                &vec![RunRow::from_iter([value]), RunRow::from_iter([baseline])],
                &Vec::new(),
            );
        }
        let found: Vec<_> = findings.all(DEFAULT_CONFIDENCE).collect();
        // `at` is `[variation, policy, metric]`.
        assert_eq!(found.iter().map(|it| it.at).collect::<Vec<_>>(), [[0, 0, 0], [0, 1, 0]]);
        assert_eq!([0, 1].map(|it| found[it].mean.unwrap().count), [4, 4]);
        // Pairing removes the variance that both policies have in common, so the interval has zero
        // width.
        let difference = found[0].difference.unwrap();
        let interval = difference.interval.unwrap();
        assert_eq!((difference.value, interval.low, interval.high), (1.0, 1.0, 1.0));
        assert_eq!(found[1].difference, None, "the baseline has no difference from itself");
    }
}
