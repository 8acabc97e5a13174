//! Makes the runs of a comparison. A work unit is one replication of one variation under all policies.

use std::borrow::Cow;

use super::RunStore;
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::design::{Design, WorkUnit};
use crate::analysis::experiment::run_source::{KeyedRun, ShouldContinue};
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::record::alternatives::Alternative;
use crate::record::run_row::RunRow;
use crate::scenario::Scenario;
use crate::scenario::limits::REPLICATIONS;
use crate::simulation::RunStopped;

/// Returns the work units that bring each variation from `completed` to `target` replications,
/// ordered by replication. Both slices are indexed by variation.
pub(crate) fn units_between(completed: &[u32], target: &[u32]) -> Vec<WorkUnit> {
    let last_replication = target.iter().copied().max().unwrap_or(0);
    let mut units = Vec::new();
    for replication in 1..=last_replication {
        let due = completed.iter().zip(target).zip(0..);
        let due = due
            .filter(|((completed, target), _)| (**completed + 1..=**target).contains(&replication));
        units.extend(due.map(|(_, variation)| WorkUnit { variation, replication }));
    }
    units
}

/// Fails if `total`, the replications of all variations together, exceeds its limit.
pub(crate) fn check_replications(total: u64) -> Result<(), AnalysisError> {
    if total > REPLICATIONS.maximum {
        return Err(invalid(REPLICATIONS.message()));
    }
    Ok(())
}

/// One replication of one alternative.
struct StudyRun<'s> {
    design: &'s Design,
    columns: &'s [String],
    case: &'s str,
    alternative: Alternative,
    replication: u32,
}

impl KeyedRun for StudyRun<'_> {
    /// A row for each batch.
    type Output = Vec<RunRow>;

    fn case_key(&self) -> String {
        self.case.to_owned()
    }

    fn seed(&self) -> u64 {
        self.replication.into()
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(self.design.scenario(self.alternative.variation, self.alternative.policy))
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<Vec<RunRow>, RunStopped> {
        self.design.run_alternative(
            self.alternative,
            self.replication,
            self.columns,
            should_continue,
        )
    }
}

impl RunStore {
    /// Checks the saved ones among `units` of `design`, and makes the others.
    pub(crate) fn complete_units(
        &self,
        design: &Design,
        runs: &StudyRuns,
        units: &[WorkUnit],
    ) -> Result<(), AnalysisError> {
        let mut keyed_runs = Vec::new();
        for &WorkUnit { variation, replication } in units {
            for (policy, case) in runs.cases_of(variation).iter().enumerate() {
                let alternative = Alternative { variation: variation as usize, policy };
                keyed_runs.push(StudyRun {
                    design,
                    columns: runs.columns(),
                    case,
                    alternative,
                    replication,
                });
            }
        }
        let cases: Vec<_> = keyed_runs.iter().map(|run| run.case).collect();
        self.make_missing("", &cases, &keyed_runs, &|_, _| ()).map_err(|error| {
            let finished = units.len() - runs.missing(units).len();
            self.with_resume_hint(error, "", &format!("{finished} of {} replications", units.len()))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_ordered_by_replication() {
        let units: Vec<_> = units_between(&[1, 2, 0], &[2, 2, 3])
            .into_iter()
            .map(|WorkUnit { variation, replication }| (variation, replication))
            .collect();
        // Each pair is (variation, replication). Variations count from 0 and replications from 1.
        assert_eq!(units, [(2, 1), (0, 2), (2, 2), (2, 3)]);
    }
}
