//! The runs of a search, in the form in which a store makes and keeps them.

use std::borrow::Cow;

use super::SearchError;
use crate::analysis::experiment::run_source::{KeyedRun, Measured, RunSource, ShouldContinue};
use crate::scenario::Scenario;
use crate::simulation::RunStopped;
use crate::sizing::cases::evaluation::FaxBudget;
use crate::sizing::impacts::RunValues;

/// Makes a replication of a scenario.
type Simulate<'r> =
    Box<dyn Fn(&Scenario, u32, ShouldContinue<'_>) -> Result<RunValues, RunStopped> + Sync + 'r>;

/// The runs of one case, which differ in their seeds.
pub(super) struct CaseRuns<'r> {
    pub(super) key: String,
    pub(super) scenario: Scenario,
    pub(super) simulate: Simulate<'r>,
    #[cfg(test)]
    pub(super) outline: super::tests::RunOutline,
}

impl CaseRuns<'_> {
    pub(super) fn list(&self, replications: impl Iterator<Item = u32>) -> Vec<SearchRun<'_>> {
        replications.map(|replication| SearchRun { case: self, replication }).collect()
    }
}

/// A run that the search needs.
pub(crate) struct SearchRun<'r> {
    case: &'r CaseRuns<'r>,
    replication: u32,
}

#[cfg(test)]
impl SearchRun<'_> {
    pub(super) const fn outline(&self) -> &super::tests::RunOutline {
        &self.case.outline
    }
}

impl KeyedRun for SearchRun<'_> {
    type Output = RunValues;

    fn case_key(&self) -> String {
        self.case.key.clone()
    }

    fn seed(&self) -> u64 {
        self.replication.into()
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(&self.case.scenario)
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<RunValues, RunStopped> {
        (self.case.simulate)(&self.case.scenario, self.replication, should_continue)
    }
}

/// The search asks for some runs repeatedly, so the source must keep them.
pub(crate) type SearchSource<'s> =
    &'s mut dyn for<'r> RunSource<SearchRun<'r>, RunValues, SearchError>;

pub(super) struct SearchRuns<'s> {
    pub(super) source: SearchSource<'s>,
    /// The progress message.
    pub(super) stage: &'static str,
    pub(super) budget: FaxBudget,
}

impl SearchRuns<'_> {
    pub(super) fn fetch(
        &mut self,
        runs: &[SearchRun<'_>],
    ) -> Result<Vec<Measured<RunValues>>, SearchError> {
        RunSource::fetch(self, self.stage, runs)
    }
}

impl RunSource<SearchRun<'_>, RunValues, SearchError> for SearchRuns<'_> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[SearchRun<'_>],
    ) -> Result<Vec<Measured<RunValues>>, SearchError> {
        self.budget.charge(runs);
        self.source.fetch(purpose, runs)
    }
}
