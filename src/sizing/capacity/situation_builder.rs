//! Turns requirements into situations. A saved search of an earlier release has a builder of its own.

use super::resource::SizedResource;
use super::trial::Situation;
use crate::scenario::LoadedScenario;
use crate::sizing::cases::criteria::Targets;
use crate::sizing::cases::{self, CaseError, Requirements};
use crate::sizing::results::capacity::SituationKind;

/// Makes the situations in which a design must meet its targets.
pub(crate) trait SituationBuilder {
    /// Lists the situations, starting with the baseline.
    fn kinds(&self, loaded: &LoadedScenario) -> Result<Vec<(SituationKind, Targets)>, CaseError>;

    /// Returns the design that the `--set` options in `set` make of `loaded`.
    fn design(&self, loaded: &LoadedScenario, set: &[String]) -> Result<LoadedScenario, CaseError> {
        cases::changed_design(loaded, set)
    }

    /// `loaded` has the overrides of the situation.
    fn build(
        &self,
        kind: SituationKind,
        loaded: &LoadedScenario,
        targets: &Targets,
        resource: Option<SizedResource>,
    ) -> Result<Situation, CaseError>;
}

impl SituationBuilder for Requirements<'_> {
    fn kinds(&self, loaded: &LoadedScenario) -> Result<Vec<(SituationKind, Targets)>, CaseError> {
        self.situations(loaded)
    }

    fn build(
        &self,
        kind: SituationKind,
        loaded: &LoadedScenario,
        targets: &Targets,
        resource: Option<SizedResource>,
    ) -> Result<Situation, CaseError> {
        let mut situation = Situation::new(kind, loaded.scenario.clone(), targets, resource)?;
        situation.merge_identical_cases(loaded);
        Ok(situation)
    }
}
