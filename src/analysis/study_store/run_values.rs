//! The values that a study reads of each run: its metrics, and what it takes to pool and rank them.

use super::StoreError;
use super::study_runs::StudyRuns;
use crate::analysis::experiment::design::WorkUnit;
use crate::base::statistics::estimate::Observation;
use crate::base::statistics::histogram::Histogram;
use crate::base::statistics::percentile::PooledPercentile;
use crate::migrate::metrics::substitute_weight;
use crate::ranking::series::{AlternativeRuns, Series};
use crate::record::metrics::{self, DELIVERED_SHARE, UNTRIGGERED_FAULTS};
use crate::record::run_row::RunRow;
use crate::record::study::StudyPlan;
use crate::record::study_targets::StudyTarget;

/// The values that every study reads, whatever its metrics. The second is the denominator of the first.
const STANDARD_COLUMNS: [&str; 6] =
    ["delivered", "offered", "offered", "undelivered", "jain.pages", UNTRIGGERED_FAULTS];

/// A metric's value, its weight, and its two [coverage counts](metrics::coverage_counts).
const COLUMNS_PER_METRIC: usize = 4;

/// The names of the values that a study reads.
pub(super) struct RunColumns {
    /// Those of each metric, the value and the weight of each peak hour, and the [`STANDARD_COLUMNS`].
    names: Vec<Option<String>>,
    /// The level of each metric that is a percentile.
    levels: Vec<Option<f64>>,
    /// The number of peak hours of each target, and its level.
    peak_hours: Vec<(usize, Option<f64>)>,
}

impl RunColumns {
    pub(super) fn new(plan: &StudyPlan, targets: &[StudyTarget], saved: &StudyRuns) -> Self {
        let is_stored = |name: &String| saved.has_column(name);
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
        // The share that a study ranks by has its own denominator, which older runs lack.
        if let Some(expected) = metrics::weight_of(DELIVERED_SHARE).filter(is_stored) {
            let [_, denominator, ..] = &mut standard;
            *denominator = Some(expected);
        }
        columns.extend(standard);
        let levels = plan.metrics.iter().map(|metric| metrics::percentile_level(&metric.name));
        let mut peak_hours = Vec::new();
        for target in targets {
            peak_hours.push((target.peak_hours, metrics::percentile_level(&target.metric)));
        }
        Self { names: columns, levels: levels.collect(), peak_hours }
    }

    /// Returns the values that the runs need besides the metrics of `plan`.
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

    /// Returns the metrics that are percentiles with histograms, each with its level.
    pub(super) fn percentiles(&self) -> Vec<(usize, f64)> {
        let levels = self.levels.iter().enumerate().filter(|(metric, _)| self.has_weight(*metric));
        levels.filter_map(|(metric, level)| Some((metric, (*level)?))).collect()
    }

    /// Returns the values of each batch and policy of `unit`, with the policy varying fastest.
    pub(super) fn read(
        &self,
        saved: &StudyRuns,
        unit: WorkUnit,
    ) -> Result<Vec<RunValues>, StoreError> {
        let mut runs = Vec::new();
        for row in saved.named_values(unit, &self.names)? {
            let (others, standard) = row.split_last_chunk().expect("each name has a value");
            let [delivered, expected, offered, undelivered, page_balance, untriggered] = *standard;
            let first_peak_column = self.levels.len() * COLUMNS_PER_METRIC;
            let mut metrics = Vec::new();
            for column in (0..first_peak_column).step_by(COLUMNS_PER_METRIC) {
                // A run without a value leaves out all its faxes.
                let covered = row[column].and(row[column + 2]).unwrap_or(0.0);
                let coverage = fraction(Some(covered), row[column + 3]);
                metrics.push(MetricValues { coverage, ..MetricValues::at(&row, column) });
            }
            let peak_columns = (first_peak_column..others.len()).step_by(2);
            let peak_hours = peak_columns.map(|column| MetricValues::at(&row, column)).collect();
            runs.push(RunValues {
                metrics,
                peak_hours,
                delivered_share: fraction(delivered, expected),
                offered,
                undelivered,
                page_balance,
                lacks_fault: untriggered > Some(0.0),
            });
        }
        Ok(runs)
    }

    /// Returns the series of an alternative with these `runs`.
    pub(super) fn series(&self, runs: &[RunValues]) -> AlternativeRuns {
        let mut series = AlternativeRuns::default();
        for (metric, &level) in self.levels.iter().enumerate() {
            let own = runs.iter().map(|run| &run.metrics[metric]);
            series.metrics.push(series_of(level, own.clone()));
            let has_coverage = self.names[metric * COLUMNS_PER_METRIC + 2].is_some();
            let coverages = own.map(|values| values.coverage);
            series.coverages.push(if has_coverage {
                coverages.collect()
            } else {
                Series::default()
            });
        }
        let mut first = 0;
        for &(count, level) in &self.peak_hours {
            let hours = series.peak_hours.push_mut(Vec::new());
            for hour in first..first + count {
                hours.push(series_of(level, runs.iter().map(|run| &run.peak_hours[hour])));
            }
            first += count;
        }
        for run in runs {
            series.delivered_share.push(run.delivered_share);
            let undelivered = Observation { value: run.undelivered.unwrap_or(0.0), weight: None };
            series.undelivered.push(Some(undelivered));
            series
                .page_balance
                .push(run.page_balance.map(|value| Observation { value, weight: None }));
        }
        series
    }
}

/// Returns the series of a metric in these `runs`. It is a percentile if it has a `level`.
fn series_of<'r>(
    level: Option<f64>,
    runs: impl Iterator<Item = &'r MetricValues> + Clone,
) -> Series {
    let durations = runs.clone().map(MetricValues::durations);
    match level.and_then(|level| PooledPercentile::new(level, durations)) {
        Some(pooled) => pooled.linearised().into_iter().collect(),
        None => {
            runs.map(|run| Some(Observation { value: run.value?, weight: run.weight })).collect()
        }
    }
}

pub(super) struct MetricValues {
    pub(super) value: Option<f64>,
    pub(super) weight: Option<f64>,
    histogram: Option<Histogram>,
    /// The fraction of its faxes that the value covers, if it can leave out any.
    pub(super) coverage: Option<Observation>,
}

impl MetricValues {
    /// Reads a value and the weight that follows it.
    fn at(row: &RunRow, column: usize) -> Self {
        let histogram = row.histogram(column + 1).cloned();
        Self { value: row[column], weight: row[column + 1], histogram, coverage: None }
    }

    /// Returns a run of a [`PooledPercentile`].
    pub(super) const fn durations(&self) -> (Option<f64>, Option<&Histogram>) {
        (self.value, self.histogram.as_ref())
    }
}

/// The values of one run or batch.
pub(super) struct RunValues {
    pub(super) metrics: Vec<MetricValues>,
    /// By target, and then by hour.
    peak_hours: Vec<MetricValues>,
    delivered_share: Option<Observation>,
    /// `None` if older runs lack it.
    pub(super) offered: Option<f64>,
    undelivered: Option<f64>,
    page_balance: Option<f64>,
    /// Whether the trigger of a fault was never reached.
    pub(super) lacks_fault: bool,
}

fn fraction(count: Option<f64>, total: Option<f64>) -> Option<Observation> {
    let total = total.filter(|total| *total > 0.0)?;
    Some(Observation { value: count? / total, weight: Some(total) })
}
