//! Reports the fraction of calls that get a busy signal, to accompany a metric that counts blocked
//! faxes. The two differ if callers retry: many calls may then get a busy signal even though few
//! faxes are blocked for good.

use super::store::study::StudyRuns;
use crate::analysis::study_store::journal::{Journal, JournalSource};
use crate::record::study::{StudyMetric, StudyPlan};
use crate::report::busy_calls::{BusyCallCounts, CallMetricNames};
use crate::report::format;
use crate::scenario::Scenario;

/// The busy-signal metrics that accompany the metrics the user requested.
#[derive(Clone, Debug, Default)]
pub(crate) struct BusySignalMetrics(Vec<CallMetricNames>);

impl BusySignalMetrics {
    /// Finds the busy-signal metrics that accompany the `requested` metrics.
    pub(crate) fn new<'m>(
        requested: impl IntoIterator<Item = &'m str>,
        scenario: &Scenario,
    ) -> Self {
        let metric_names = requested
            .into_iter()
            .filter_map(|name| CallMetricNames::for_blocked_metric(name, scenario));
        Self(metric_names.collect())
    }

    /// Returns the names of the additional metrics that the runs must record.
    pub(crate) fn metrics(&self) -> impl Iterator<Item = &String> {
        self.0.iter().flat_map(|names| [&names.busy_fraction, &names.attempts])
    }

    /// For each metric, sums the call counts over the runs of a study. Each sum is keyed by
    /// `[variation index, policy index]`. The counts come from the study's journal (the file of
    /// per-run results). Combinations without data are omitted, for example if an older release
    /// wrote the journal.
    #[expect(clippy::type_complexity, reason = "the doc comment describes the tuple")]
    pub(crate) fn totals(
        &self,
        runs: &StudyRuns<'_>,
    ) -> Vec<(&CallMetricNames, Vec<([usize; 2], BusyCallCounts)>)> {
        let plan = &runs.plan;
        let read_journal = |names: &CallMetricNames| {
            let metric = |name: &String| StudyMetric {
                name: name.clone(),
                unit: "1",
                better: None,
                exact: None,
            };
            let metrics = [&names.busy_fraction, &names.attempts].map(metric).into();
            let plan = StudyPlan { metrics, ..plan.clone() };
            let source = JournalSource { default_metrics: &[], ..runs.dir.journals() };
            let mut outcomes = Journal::read(source, &plan).ok()?.all_outcomes().ok()?;
            outcomes.retain(|(unit, _)| runs.has_used(*unit));
            Some(outcomes)
        };
        let totals_by_metric = self.0.iter().map(|names| {
            let policy_count = plan.policies.len();
            let mut totals = vec![BusyCallCounts::default(); plan.variations.len() * policy_count];
            // A work unit is one replication of one variation. Its rows cycle through the policies,
            // and each holds the busy fraction and the number of attempts.
            for (work_unit, rows) in read_journal(names).unwrap_or_default() {
                for (row, values) in rows.iter().enumerate() {
                    if let Some(run_counts) = BusyCallCounts::new([values[0], values[1]]) {
                        let sum = &mut totals
                            [work_unit.variation as usize * policy_count + row % policy_count];
                        *sum = *sum + run_counts;
                    }
                }
            }
            let totals_with_data =
                totals.into_iter().enumerate().filter(|(_, counts)| counts.runs > 0);
            (
                names,
                totals_with_data
                    .map(|(index, counts)| ([index / policy_count, index % policy_count], counts))
                    .collect(),
            )
        });
        totals_by_metric.collect()
    }

    /// Formats one line for each metric, giving the range of busy-signal rates in the study.
    pub(crate) fn format_notes(&self, runs: &StudyRuns<'_>) -> String {
        let format_note = |(names, totals): (
            &CallMetricNames,
            Vec<([usize; 2], BusyCallCounts)>,
        )| {
            let rates = totals.iter().map(|(_, counts)| counts.busy_fraction());
            let min = rates.clone().min_by(f64::total_cmp)?;
            let max = rates.max_by(f64::total_cmp)?;
            let CallMetricNames {
                blocked_faxes: blocked_metric, busy_fraction: busy_metric, ..
            } = names;
            let [min, max] = [min, max].map(format::percentage);
            let range = if min == max { max } else { format!("{min} to {max}") };
            Some(format!(
                "Callers retry, so {blocked_metric} counts only those who give up; {range} of calls get a busy \
                 signal (see --metric {busy_metric})\n"
            ))
        };
        self.totals(runs).into_iter().filter_map(format_note).collect()
    }
}
