//! Reports the fraction of calls that get a busy signal, to accompany a metric that counts blocked
//! faxes. The two differ if callers retry: many calls may then get a busy signal even though few
//! faxes are blocked for good.

use std::fmt::Write as _;

use crate::analysis::experiment::design::WorkUnit;
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::study_runs::StudyRuns;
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

    /// Formats one line for each metric, giving the range of busy-signal rates in a study with these `replications` of
    /// each variation.
    pub(crate) fn format_notes(
        &self,
        runs: &StudyRuns,
        replications: &[u32],
    ) -> Result<String, StoreError> {
        let mut notes = String::new();
        for names in &self.0 {
            let mut fractions = busy_fractions(names, runs, replications)?;
            fractions.sort_unstable_by(f64::total_cmp);
            let (Some(&min), Some(&max)) = (fractions.first(), fractions.last()) else { continue };
            let [min, max] = [min, max].map(format::percentage);
            let range = if min == max { max } else { format!("{min} to {max}") };
            let CallMetricNames { blocked_faxes, busy_fraction, .. } = names;
            let _ = writeln!(
                notes,
                "Callers retry, so {blocked_faxes} counts only those who give up; {range} of calls get a busy \
                 signal (see --metric {busy_fraction})"
            );
        }
        Ok(notes)
    }
}

/// Returns the fraction of calls that get a busy signal, for each alternative that has any calls.
fn busy_fractions(
    names: &CallMetricNames,
    runs: &StudyRuns,
    replications: &[u32],
) -> Result<Vec<f64>, StoreError> {
    let columns = [Some(names.busy_fraction.clone()), Some(names.attempts.clone())];
    let mut fractions = Vec::new();
    for (variation, &count) in (0..).zip(replications) {
        let mut by_policy = vec![BusyCallCounts::default(); runs.cases_of(variation).len()];
        for replication in 1..=count {
            let rows = runs.named_values(WorkUnit { variation, replication }, &columns)?;
            for (policy, row) in (0..by_policy.len()).cycle().zip(rows) {
                if let Some(counts) = BusyCallCounts::new([row[0], row[1]]) {
                    by_policy[policy] = by_policy[policy] + counts;
                }
            }
        }
        by_policy.retain(|counts| counts.runs > 0);
        fractions.extend(by_policy.iter().map(BusyCallCounts::busy_fraction));
    }
    Ok(fractions)
}
