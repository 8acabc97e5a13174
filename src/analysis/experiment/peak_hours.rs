//! The peak hours in which a study measures its targets. They are those of `plan`, and each variation has its
//! own, so the columns of its runs number them.

use super::target_windows::TargetWindows;
use crate::base::ordering::CompactMap;
use crate::record::metrics;
use crate::record::study_targets::PeakColumn;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;

/// The peak hours of one variation, by metric.
#[derive(Clone, Debug, Default)]
pub(super) struct PeakHours(CompactMap<String, Vec<Window>>);

impl PeakHours {
    /// Finds the peak hours of those of `metrics` that are new.
    pub(super) fn add(&mut self, scenario: &Scenario, metrics: &[&str]) {
        if metrics.iter().all(|&metric| self.0.contains_key(metric)) {
            return;
        }
        let scenario = scenario.with_timed_batches();
        let windows = TargetWindows::new(&scenario);
        for &metric in metrics {
            self.0.entry(metric.to_owned()).or_insert_with(|| windows.peak_hours(metric));
        }
    }

    pub(super) fn count(&self, metric: &str) -> usize {
        self.0.get(metric).map_or(0, Vec::len)
    }

    /// Returns a probe for each of `columns` that is a peak hour of `scenario`, with the index of
    /// that column. The columns may be those of an earlier command, with other targets.
    pub(super) fn into_probes(
        mut self,
        scenario: &Scenario,
        columns: &[String],
    ) -> (Vec<usize>, Vec<WindowedMetric>) {
        let mut indices = Vec::new();
        let mut probes = Vec::new();
        for (index, name) in columns.iter().enumerate() {
            let Some(PeakColumn { hour, quantity }) = PeakColumn::parse(name) else { continue };
            let metric = metrics::without_weight(quantity);
            self.add(scenario, &[metric]);
            if let Some(&window) = self.0[metric].get(hour) {
                indices.push(index);
                probes.push(WindowedMetric { metric: quantity.to_owned(), window: Some(window) });
            }
        }
        (indices, probes)
    }
}
