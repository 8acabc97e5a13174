//! Lets Erlang's formula answer the runs of the design search. The tests of `failover` use it.

use super::{SearchError, SearchRun};
use crate::analysis::experiment::run_source::{KeyedRun as _, Measured, RunSource};
use crate::record::window::WindowedMetric;
use crate::sizing::capacity::tests::erlang::ErlangRuns;
use crate::sizing::impacts::RunValues;

/// What the runs of a case measure, for a source that does not simulate them.
#[derive(Default)]
pub(super) struct RunOutline {
    pub(super) columns: Vec<WindowedMetric>,
    /// Is added to the number of each replication.
    pub(super) first_seed: u64,
}

impl RunSource<SearchRun<'_>, RunValues, SearchError> for &ErlangRuns {
    fn fetch(
        &mut self,
        _: &str,
        runs: &[SearchRun<'_>],
    ) -> Result<Vec<Measured<RunValues>>, SearchError> {
        let mut results = Vec::new();
        for run in runs {
            let RunOutline { columns, first_seed } = run.outline();
            results.push(self.measure(&run.scenario(), first_seed + run.seed(), columns));
        }
        Ok(results)
    }
}
