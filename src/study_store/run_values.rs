//! The values that a study reads of each run: its metrics, and what it takes to pool and rank them.

use super::StoreError;
use super::journal::{EXACT_COLUMN, Journal};
use crate::experiment::design::WorkUnit;
use crate::record::metrics::{self, DELIVERED_SHARE, UNTRIGGERED_FAULTS};
use crate::record::ranking::Quantity;
use crate::record::study::StudyPlan;
use crate::statistics::estimate::Observation;

/// The values that every study reads, whatever its metrics.
const STANDARD_COLUMNS: [&str; 6] =
    ["delivered", "offered", "undelivered", "jain.pages", EXACT_COLUMN, UNTRIGGERED_FAULTS];

/// A metric's value, its weight, and its two [coverage counts](metrics::coverage_counts).
const COLUMNS_PER_METRIC: usize = 4;

/// The journal's names for the values of each metric, and then for the [`STANDARD_COLUMNS`].
pub(super) struct RunColumns(Vec<Option<String>>);

impl RunColumns {
    pub(super) fn new(plan: &StudyPlan, journal: &Journal) -> Self {
        let files = journal.files();
        let is_stored =
            |name: &String| files.iter().all(|(.., header)| header.metrics.contains(name));
        let mut columns = Vec::new();
        for metric in &plan.metrics {
            let weights = [metrics::weight_of(&metric.name), earlier_weight(&metric.name)];
            columns.push(Some(metric.name.clone()));
            columns.push(weights.into_iter().flatten().find(is_stored));
            match metrics::coverage_counts(&metric.name) {
                Some(counts) if counts.iter().all(is_stored) => columns.extend(counts.map(Some)),
                _ => columns.extend([None, None]),
            }
        }
        let mut standard = STANDARD_COLUMNS.map(|name| Some(name.to_owned()));
        // The share that a study ranks by has its own denominator, which older journals lack.
        if let Some(expected) = metrics::weight_of(DELIVERED_SHARE).filter(is_stored) {
            let [_, offered, ..] = &mut standard;
            *offered = Some(expected);
        }
        columns.extend(standard);
        Self(columns)
    }

    /// Returns the values that a journal needs besides the metrics of `plan`.
    pub(super) fn further_metrics(plan: &StudyPlan) -> Vec<String> {
        let mut names = Vec::new();
        for metric in &plan.metrics {
            names.extend(metrics::weight_of(&metric.name));
            names.extend(metrics::coverage_counts(&metric.name).into_iter().flatten());
        }
        names.extend(STANDARD_COLUMNS.map(str::to_owned));
        names.extend(metrics::weight_of(DELIVERED_SHARE));
        names
    }

    pub(super) fn has_weight(&self, metric: usize) -> bool {
        self.0[metric * COLUMNS_PER_METRIC + 1].is_some()
    }

    /// Returns the values of each batch and policy of `unit`, with the policy varying fastest.
    pub(super) fn read(
        &self,
        journal: &mut Journal,
        unit: WorkUnit,
    ) -> Result<Vec<RunValues>, StoreError> {
        let mut runs = Vec::new();
        for row in journal.named_values(unit, &self.0)? {
            let (by_metric, standard) = row.split_last_chunk().expect("each name has a value");
            let [delivered, offered, undelivered, page_balance, exact, untriggered] = *standard;
            let mut metrics = Vec::new();
            for &[value, weight, covered, faxes] in by_metric.as_chunks::<COLUMNS_PER_METRIC>().0 {
                // A run without a value leaves out all its faxes.
                let covered = value.and(covered).unwrap_or(0.0);
                let coverage = fraction(Some(covered), faxes);
                metrics.push(MetricValues { value, weight, coverage });
            }
            runs.push(RunValues {
                metrics,
                delivered,
                offered,
                undelivered,
                page_balance,
                is_exact: exact == Some(1.0),
                lacks_fault: untriggered > Some(0.0),
            });
        }
        Ok(runs)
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
    delivered: Option<f64>,
    offered: Option<f64>,
    undelivered: Option<f64>,
    page_balance: Option<f64>,
    pub(super) is_exact: bool,
    /// Whether the trigger of a fault was never reached.
    pub(super) lacks_fault: bool,
}

impl RunValues {
    pub(super) fn observe(&self, quantity: Quantity) -> Option<Observation> {
        let unweighted = |value| Observation { value, weight: None };
        match quantity {
            Quantity::Metric(metric) => {
                let MetricValues { value, weight, .. } = self.metrics[metric];
                Some(Observation { value: value?, weight })
            }
            Quantity::Coverage(metric) => self.metrics[metric].coverage,
            Quantity::DeliveredShare => fraction(self.delivered, self.offered),
            Quantity::Delivered => self.delivered.map(unweighted),
            Quantity::Undelivered => Some(unweighted(self.undelivered.unwrap_or(0.0))),
            Quantity::PageBalance => self.page_balance.map(unweighted),
        }
    }
}

fn fraction(count: Option<f64>, total: Option<f64>) -> Option<Observation> {
    let total = total.filter(|total| *total > 0.0)?;
    Some(Observation { value: count? / total, weight: Some(total) })
}

/// Returns the count that is closest to the weight of `metric`, for a journal without weights.
fn earlier_weight(metric: &str) -> Option<String> {
    let is_hourly = |name: &str| metrics::without_busy_hour(name) != name;
    metrics::denominator(metric).filter(|count| is_hourly(count) == is_hourly(metric))
}
