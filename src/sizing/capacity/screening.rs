//! Tells from a few short runs whether a situation is likely to meet its targets. Their seeds differ from those
//! that give a verdict, so a search that picks the luckiest design does not also confirm it.

use super::trial::{PlanRuns, Situation};
use crate::analysis::experiment::run_source::{CaseRun, Extent};
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::evaluation::{Evaluator, Judge, RunLimit};
use crate::sizing::cases::excerpts::ExcerptPlan;
use crate::sizing::results::capacity::TargetResult;

/// No run that judges a target gets as far as these seeds.
const FIRST_SEED: u32 = 1_000_000;

/// The fewest runs that show how much a value varies.
const FIRST_RUNS: u32 = 2;

/// An undecided value with less slack is so near its limit that full runs would seldom prove it either.
const PROMISING_SLACK: f64 = 0.25;

/// A value between the limit and that slack gets this many times the runs, since chance may have put it there.
const SECOND_LOOK: u32 = 4;

impl Situation {
    /// Returns the targets that the site cannot be expected to meet. `replications` is the user's number of runs.
    pub(crate) fn screen<E>(
        &self,
        replications: Option<u32>,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Vec<TargetResult>, E> {
        let scenario = self.scenario();
        let runs = RunLimit::screening_runs(replications, scenario, scenario.heaviest_hour());
        let unmet = self.unmet_in(runs, source, purpose)?;
        let is_doubtful = !unmet.is_empty() && unmet.iter().all(|result| result.slack >= 0.0);
        if is_doubtful && replications.is_none() {
            return self.unmet_in(SECOND_LOOK * runs, source, purpose);
        }
        Ok(unmet)
    }

    /// Returns whether this is an outage at a further time in which screening finds no fault. Most further
    /// times add nothing, so only the others get full runs.
    pub(crate) fn is_harmless_further_time<E>(
        &self,
        replications: Option<u32>,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<bool, E> {
        Ok(self.kind.is_further_time() && self.screen(replications, source, purpose)?.is_empty())
    }

    /// Returns the targets that at most so many `runs` show to be missed, or leave near their limits.
    fn unmet_in<E>(
        &self,
        runs: u32,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Vec<TargetResult>, E> {
        let mut screened = self.clone();
        screened.excerpts = ExcerptPlan::for_all_targets(self.scenario(), &self.criteria);
        let criteria = screened.excerpts.as_ref().map_or(&self.criteria, |plan| &plan.criteria);
        let mut evaluator =
            Evaluator::new(criteria, self.cases.len(), Judge::new(RunLimit::fixed(runs), 1));
        for (index, case) in self.cases.iter().enumerate() {
            evaluator.skip_inapplicable_checks(index, &case.scenario);
        }
        let mut short_runs = |purpose: &str, wanted: &[CaseRun]| {
            let mut specs = Vec::new();
            for &CaseRun { case, replication, .. } in wanted {
                let seed = FIRST_SEED + replication;
                specs.push(screened.run(case, &self.cases[case].scenario, Extent::Excerpt, seed));
            }
            source.fetch(purpose, &specs)
        };
        evaluator.decide_early(FIRST_RUNS, (&mut short_runs, purpose))?;
        let mut results = evaluator.target_results(&|case| self.failed_part(case));
        results.retain(|result| match result.verdict {
            TargetVerdict::Yes => false,
            TargetVerdict::No => true,
            TargetVerdict::Undecided => result.mean.is_some() && result.slack < PROMISING_SLACK,
        });
        Ok(results)
    }
}
