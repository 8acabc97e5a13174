//! Describes the runs of a failure analysis to a source that does not simulate them.

use std::borrow::Cow;

use super::FailoverDesign;
use super::measurement::Measurement;
use crate::analysis::experiment::backlog::BACKLOG_INTERVALS;
use crate::record::window::WindowedMetric;
use crate::scenario::Scenario;

impl Measurement {
    /// Returns the name of each value.
    pub(super) fn names(&self) -> Vec<String> {
        let probes = self.probes().iter().map(|probe| format!("{probe:?}"));
        let counts = Self::count_names().map(|name| format!("faxes:{name}"));
        let backlog = (1..=BACKLOG_INTERVALS).map(|number| format!("backlog:{number}"));
        probes.chain(counts).chain(backlog).collect()
    }
}

impl FailoverDesign<'_> {
    /// Returns what each value of a run measures.
    pub(crate) fn column_metrics(&self) -> Vec<WindowedMetric> {
        let mut columns = Vec::new();
        for measurement in &self.measurements {
            let probes = measurement.probes();
            columns.extend_from_slice(probes);
            for metric in measurement.names().into_iter().skip(probes.len()) {
                columns.push(WindowedMetric { metric, window: None });
            }
        }
        columns
    }

    /// Returns the site of the runs that have this `number`.
    pub(crate) fn scenario_of_runs(&self, number: usize) -> Cow<'_, Scenario> {
        let (case, _) = self.case_of(number);
        self.scenario(case).expect("only valid cases are run")
    }
}
