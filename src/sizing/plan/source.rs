//! The source of the runs from which a plan finds its sizes.

use super::pilot_runs::PilotRuns;
use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::offered::OfferedLoad;
use crate::analysis::experiment::run_source::Measured;
use crate::analysis::store::RunStore;
use crate::scenario::Scenario;
use crate::sizing::capacity::{RunObservation, RunSpec};

/// All searches of a plan share one source. It is the store, except in tests that do not simulate.
pub(super) trait PlanSource {
    /// Returns the results of `runs` in order. `purpose` is a progress message.
    fn trials(
        &self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError>;

    /// Returns the load that is offered to each server.
    fn offered_load(&self, scenario: &Scenario) -> Result<Vec<OfferedLoad>, AnalysisError>;
}

impl PlanSource for RunStore {
    fn trials(
        &self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError> {
        self.results(purpose, runs)
    }

    fn offered_load(&self, scenario: &Scenario) -> Result<Vec<OfferedLoad>, AnalysisError> {
        let runs = self.results("pilots", &[PilotRuns(scenario)])?;
        Ok(runs[0].value.iter().copied().map(PilotRuns::load_of).collect())
    }
}
