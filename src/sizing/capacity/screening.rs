//! Tells from short runs whether a situation is likely to meet its targets. Their seeds differ from those that
//! give a verdict, so a search that picks the luckiest design does not also confirm it.

use super::trial::{PlanRuns, Situation};
use crate::analysis::experiment::run_source::{CaseRun, Extent, Measured};
use crate::record::run_row::RunRow;
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::evaluation::{Evaluator, Judge, RUN_OVERHEAD, RunLimit};
use crate::sizing::cases::excerpts::ExcerptPlan;
use crate::sizing::results::capacity::TargetResult;

/// No run that judges a target gets as far as these seeds.
const FIRST_SEED: u32 = 1_000_000;
/// The fewest runs that show how much a value varies.
const FIRST_RUNS: u32 = 2;
/// With less slack, an undecided value is so near its limit that full runs would seldom prove it either.
const REQUIRED_SLACK: f64 = 0.25;
/// The faxes after which a case gets no further runs, once it has the fewest that screening needs.
const MAX_FAXES: f64 = 50_000.0;

impl Situation {
    /// Returns the targets that the site cannot be expected to meet. `limit` is that of its full runs.
    pub(super) fn screen<E>(
        &self,
        limit: RunLimit,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Vec<TargetResult>, E> {
        let scenario = self.scenario();
        let mut screened = self.clone();
        screened.excerpts = ExcerptPlan::for_all_targets(scenario, &self.criteria);
        let criteria = screened.excerpts.as_ref().map_or(&self.criteria, |plan| &plan.criteria);
        let faxes_per_run =
            screened.run(0, scenario, Extent::Excerpt, 0).scenario.simulated_faxes();
        let affordable = (MAX_FAXES / (faxes_per_run + RUN_OVERHEAD)) as u32;
        let chosen = limit.is_fixed.then_some(limit.usual);
        let runs = RunLimit::screening_runs(chosen, scenario, scenario.heaviest_hour())
            .min(affordable.max(RunLimit::least_screening_runs(scenario)));
        let mut evaluator =
            Evaluator::new(criteria, self.cases.len(), Judge::new(RunLimit::fixed(runs), 1));
        for (index, case) in self.cases.iter().enumerate() {
            evaluator.skip_inapplicable_checks(index, &case.scenario);
        }
        let mut short_runs = |purpose: &str,
                              wanted: &[CaseRun]|
         -> Result<Vec<Measured<RunRow>>, E> {
            let mut specs = Vec::new();
            for &CaseRun { case, replication, .. } in wanted {
                let scenario = &screened.cases[case].scenario;
                specs.push(screened.run(case, scenario, Extent::Excerpt, FIRST_SEED + replication));
            }
            let runs = source.fetch(purpose, &specs)?.into_iter();
            Ok(runs.map(|run| run.map(|run| criteria.only_checked(&run.values))).collect())
        };
        evaluator.decide_early(FIRST_RUNS, (&mut short_runs, purpose))?;
        let mut results = evaluator.target_results(&|case| self.failed_part(case));
        results.retain(|result| match result.verdict {
            TargetVerdict::Yes => false,
            TargetVerdict::No => true,
            TargetVerdict::Undecided => result.mean.is_some() && result.slack < REQUIRED_SLACK,
        });
        Ok(results)
    }
}
