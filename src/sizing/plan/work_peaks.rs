//! Measures the peaks of work with the runs of a store.

use crate::analysis::error::AnalysisError;
use crate::analysis::store::RunStore;
use crate::base::units::Time;
use crate::scenario::Scenario;
use crate::sizing::cases::WorkPeaks;

impl RunStore {
    /// Returns the further times at which an outage of `scenario` may be worst.
    pub(crate) fn work_peaks(&self, scenario: &Scenario) -> Result<Vec<Time>, AnalysisError> {
        let results = self.results("peaks of work", WorkPeaks::of(scenario).as_slice())?;
        Ok(results.iter().flat_map(|result| WorkPeaks::times(&result.value)).collect())
    }
}
