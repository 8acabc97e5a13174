//! The source of the runs from which a plan finds its sizes.

use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::run_source::Measured;
use crate::analysis::store::RunStore;
use crate::sizing::capacity::{RunObservation, RunSpec};

/// All searches of a plan share one source. It is the store, except in tests that do not simulate.
pub(super) trait PlanSource {
    /// Returns the results of `runs` in order. `purpose` is a progress message.
    fn trials(
        &self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError>;

    /// Makes `runs` that will be asked for a few at a time.
    fn prepare(&self, _purpose: &str, _runs: &[RunSpec<'_>]) -> Result<(), AnalysisError> {
        Ok(())
    }
}

impl PlanSource for RunStore {
    fn trials(
        &self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError> {
        self.results(purpose, runs)
    }

    fn prepare(&self, purpose: &str, runs: &[RunSpec<'_>]) -> Result<(), AnalysisError> {
        self.complete(purpose, runs)
    }
}
