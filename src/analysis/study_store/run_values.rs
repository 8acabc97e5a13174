//! The values that a study reads of each run: its metrics, and what it takes to pool and rank them.

use super::StoreError;
use super::journal::{EXACT_COLUMN, Journal};
use crate::analysis::experiment::design::WorkUnit;
use crate::base::statistics::estimate::Observation;
use crate::migrate::journal::substitute_weight;
use crate::record::metrics::{self, DELIVERED_SHARE, UNTRIGGERED_FAULTS};
use crate::record::ranking::series::{AlternativeRuns, Series};
use crate::record::study::StudyPlan;
use crate::record::study_targets::StudyTarget;

/// The values that every study reads, whatever its metrics. The second is the denominator of the first.
const STANDARD_COLUMNS: [&str; 7] = [
    "delivered",
    "offered",
    "offered",
    "undelivered",
    "jain.pages",
    EXACT_COLUMN,
    UNTRIGGERED_FAULTS,
];

/// A metric's value, its weight, and its two [coverage counts](metrics::coverage_counts).
const COLUMNS_PER_METRIC: usize = 4;

/// The journal's names for the values that a study reads.
pub(super) struct RunColumns {
    /// Those of each metric, the value and the weight of each peak hour, and the [`STANDARD_COLUMNS`].
    names: Vec<Option<String>>,
    metric_count: usize,
    /// The number of peak hours of each target.
    peak_hours: Vec<usize>,
}

impl RunColumns {
    pub(super) fn new(plan: &StudyPlan, targets: &[StudyTarget], journal: &Journal) -> Self {
        let files = journal.files();
        let is_stored =
            |name: &String| files.iter().all(|(_, header)| header.metrics.contains(name));
        let mut columns = Vec::new();
        for metric in &plan.metrics {
            let weights = [metrics::weight_of(&metric.name), substitute_weight(&metric.name)];
            columns.push(Some(metric.name.clone()));
            columns.push(weights.into_iter().flatten().find(is_stored));
            match metrics::coverage_counts(&metric.name) {
                Some(counts) if counts.iter().all(is_stored) => columns.extend(counts.map(Some)),
                _ => columns.extend([None, None]),
            }
        }
        columns.extend(targets.iter().flat_map(StudyTarget::peak_columns));
        let mut standard = STANDARD_COLUMNS.map(|name| Some(name.to_owned()));
        // The share that a study ranks by has its own denominator, which older journals lack.
        if let Some(expected) = metrics::weight_of(DELIVERED_SHARE).filter(is_stored) {
            let [_, denominator, ..] = &mut standard;
            *denominator = Some(expected);
        }
        columns.extend(standard);
        let peak_hours = targets.iter().map(|target| target.peak_hours).collect();
        Self { names: columns, metric_count: plan.metrics.len(), peak_hours }
    }

    /// Returns the values that a journal needs besides the metrics of `plan`.
    pub(super) fn further_metrics(plan: &StudyPlan, targets: &[StudyTarget]) -> Vec<String> {
        let mut names: Vec<_> =
            targets.iter().flat_map(StudyTarget::peak_columns).flatten().collect();
        for metric in &plan.metrics {
            names.extend(metrics::weight_of(&metric.name));
            names.extend(metrics::coverage_counts(&metric.name).into_iter().flatten());
        }
        names.extend(STANDARD_COLUMNS.map(str::to_owned));
        names.extend(metrics::weight_of(DELIVERED_SHARE));
        names
    }

    pub(super) fn has_weight(&self, metric: usize) -> bool {
        self.names[metric * COLUMNS_PER_METRIC + 1].is_some()
    }

    /// Returns the values of each batch and policy of `unit`, with the policy varying fastest.
    pub(super) fn read(
        &self,
        journal: &mut Journal,
        unit: WorkUnit,
    ) -> Result<Vec<RunValues>, StoreError> {
        let mut runs = Vec::new();
        for row in journal.named_values(unit, &self.names)? {
            let (others, standard) = row.split_last_chunk().expect("each name has a value");
            let (by_metric, by_peak_hour) = others.split_at(self.metric_count * COLUMNS_PER_METRIC);
            let [delivered, expected, offered, undelivered, page_balance, exact, untriggered] =
                *standard;
            let mut metrics = Vec::new();
            for &[value, weight, covered, faxes] in by_metric.as_chunks::<COLUMNS_PER_METRIC>().0 {
                // A run without a value leaves out all its faxes.
                let covered = value.and(covered).unwrap_or(0.0);
                let coverage = fraction(Some(covered), faxes);
                metrics.push(MetricValues { value, weight, coverage });
            }
            let mut peak_hours = Vec::new();
            for &[value, weight] in by_peak_hour.as_chunks().0 {
                peak_hours.push(value.map(|value| Observation { value, weight }));
            }
            runs.push(RunValues {
                metrics,
                peak_hours,
                delivered_share: fraction(delivered, expected),
                offered,
                undelivered,
                page_balance,
                is_exact: exact == Some(1.0),
                lacks_fault: untriggered > Some(0.0),
            });
        }
        Ok(runs)
    }

    /// Returns the series of an alternative before its first run.
    pub(super) fn empty_series(&self) -> AlternativeRuns {
        let series = |count: usize| vec![Series::default(); count];
        AlternativeRuns {
            metrics: series(self.metric_count),
            coverages: series(self.metric_count),
            peak_hours: self.peak_hours.iter().copied().map(series).collect(),
            ..AlternativeRuns::default()
        }
    }

    /// Appends `run` to the series of its alternative.
    pub(super) fn append(&self, run: &RunValues, series: &mut AlternativeRuns) {
        for (metric, &MetricValues { value, weight, coverage }) in run.metrics.iter().enumerate() {
            series.metrics[metric].push(value.map(|value| Observation { value, weight }));
            if self.names[metric * COLUMNS_PER_METRIC + 2].is_some() {
                series.coverages[metric].push(coverage);
            }
        }
        for (hour, &observation) in series.peak_hours.iter_mut().flatten().zip(&run.peak_hours) {
            hour.push(observation);
        }
        series.delivered_share.push(run.delivered_share);
        let undelivered = Observation { value: run.undelivered.unwrap_or(0.0), weight: None };
        series.undelivered.push(Some(undelivered));
        series.page_balance.push(run.page_balance.map(|value| Observation { value, weight: None }));
    }
}

pub(super) struct MetricValues {
    pub(super) value: Option<f64>,
    pub(super) weight: Option<f64>,
    /// The fraction of its faxes that the value covers, if it can leave out any.
    pub(super) coverage: Option<Observation>,
}

/// The values of one run or batch.
pub(super) struct RunValues {
    pub(super) metrics: Vec<MetricValues>,
    /// By target, and then by hour.
    peak_hours: Vec<Option<Observation>>,
    delivered_share: Option<Observation>,
    /// `None` if an older journal lacks it.
    pub(super) offered: Option<f64>,
    undelivered: Option<f64>,
    page_balance: Option<f64>,
    pub(super) is_exact: bool,
    /// Whether the trigger of a fault was never reached.
    pub(super) lacks_fault: bool,
}

fn fraction(count: Option<f64>, total: Option<f64>) -> Option<Observation> {
    let total = total.filter(|total| *total > 0.0)?;
    Some(Observation { value: count? / total, weight: Some(total) })
}
