//! Tells from a few short runs whether a situation is likely to meet its targets. Their seeds differ from those
//! that give a verdict, so a search that picks the luckiest design does not also confirm it. After the first runs,
//! only the hours that are still in doubt are simulated.

use super::trial::{PlanRuns, Situation};
use crate::analysis::experiment::run_source::{CaseRun, Extent, Measured};
use crate::record::run_row::RunRow;
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::criteria::Criteria;
use crate::sizing::cases::evaluation::{Evaluator, Judge, RUN_OVERHEAD, RunLimit};
use crate::sizing::cases::excerpts::ExcerptPlan;
use crate::sizing::results::capacity::TargetResult;

/// No run that judges a target gets as far as these seeds.
const FIRST_SEED: u32 = 1_000_000;

/// The fewest runs that show how much a value varies.
const FIRST_RUNS: u32 = 2;

/// The slack that an undecided value needs, from the usual to the strictest standard. With less than the first, it
/// is so near its limit that full runs would seldom prove it either.
const REQUIRED_SLACKS: [f64; 3] = [0.25, 0.4, 0.55];

/// A value just short of that slack gets up to this many times the runs, since chance may have put it there.
const SECOND_LOOK: u32 = 3;

/// The faxes after which a case gets no further runs, once it has the fewest that screening needs.
const MAX_FAXES: f64 = 50_000.0;

/// The margin that a design must show in its short runs, and the number of those runs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ScreeningStandard {
    /// The user's number of runs.
    replications: Option<u32>,
    /// An index into [`REQUIRED_SLACKS`].
    level: usize,
    is_rough: bool,
}

impl ScreeningStandard {
    /// Returns the usual standard. `replications` is the user's number of runs.
    pub(crate) const fn new(replications: Option<u32>) -> Self {
        Self { replications, level: 0, is_rough: false }
    }

    /// Returns a standard that asks for more slack, and so needs only half the faxes.
    pub(crate) const fn rough(self) -> Self {
        Self { level: 1, is_rough: true, ..self }
    }

    /// Returns the standard with the next larger slack, if there is one.
    pub(crate) fn stricter(self) -> Option<Self> {
        let level = self.level + 1;
        (level < REQUIRED_SLACKS.len()).then_some(Self { level, ..self })
    }

    fn max_faxes(self) -> f64 {
        if self.is_rough { MAX_FAXES / 2.0 } else { MAX_FAXES }
    }

    /// Returns the usual runs of `situation`, and those of a second look.
    fn run_limit(self, situation: &Situation) -> RunLimit {
        let scenario = situation.scenario();
        let runs = RunLimit::screening_runs(self.replications, scenario, scenario.heaviest_hour());
        if self.is_rough || self.replications.is_some() {
            RunLimit::fixed(runs)
        } else {
            RunLimit { most: SECOND_LOOK * runs, ..RunLimit::fixed(runs) }
        }
    }
}

impl Situation {
    /// Returns the targets that the site cannot be expected to meet.
    pub(crate) fn screen<E>(
        &self,
        standard: ScreeningStandard,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Vec<TargetResult>, E> {
        let required_slack = REQUIRED_SLACKS[standard.level];
        let limit = standard.run_limit(self);
        let plan = ExcerptPlan::for_all_targets(self.scenario(), &self.criteria);
        let criteria = plan.as_ref().map_or(&self.criteria, |plan| &plan.criteria);
        let judge = Judge::new(RunLimit::fixed(limit.usual), 1);
        let mut evaluator = Evaluator::new(criteria, self.cases.len(), judge);
        for (index, case) in self.cases.iter().enumerate() {
            evaluator.skip_inapplicable_checks(index, &case.scenario);
        }
        let mut screened = self.clone();
        screened.excerpts.clone_from(&plan);
        let least_runs = RunLimit::least_screening_runs(self.scenario());
        let mut runs = 0;
        let mut faxes = 0.0;
        for count in Judge::new(limit, 1).early_checkpoints(FIRST_RUNS) {
            let mut short_runs = |purpose: &str, wanted: &[CaseRun]| {
                screened.short_runs(wanted, (&mut *source, purpose))
            };
            evaluator.judge_early(count, (&mut short_runs, purpose))?;
            let doubtful = evaluator.doubtful_checks(required_slack);
            faxes += f64::from(count - runs) * screened.faxes_per_excerpt();
            runs = count;
            if doubtful.is_empty() || runs >= least_runs && faxes >= standard.max_faxes() {
                break;
            }
            if count >= judge.first_checkpoint() {
                screened.narrow_to(&criteria.with_checks(doubtful));
            }
        }
        evaluator.accept_slack(required_slack);
        let mut results = evaluator.target_results(&|case| self.failed_part(case));
        results.retain(|result| result.applies && result.verdict != TargetVerdict::Yes);
        Ok(results)
    }

    /// Returns whether this is an outage at a further time in which screening finds no fault. Most further
    /// times add nothing, so only the others get full runs.
    pub(crate) fn is_harmless_further_time<E>(
        &self,
        replications: Option<u32>,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<bool, E> {
        let standard = ScreeningStandard::new(replications);
        Ok(self.kind.is_further_time() && self.screen(standard, source, purpose)?.is_empty())
    }

    fn faxes_per_excerpt(&self) -> f64 {
        self.run(0, self.scenario(), Extent::Excerpt, 0).scenario.simulated_faxes() + RUN_OVERHEAD
    }

    /// Limits the excerpts to the hours of the `doubtful` checks, if they can measure all of those.
    fn narrow_to(&mut self, doubtful: &Criteria) {
        let plan = ExcerptPlan::for_all_targets(self.scenario(), doubtful);
        if let Some(plan) = plan.filter(|plan| plan.criteria.checks == doubtful.checks) {
            self.excerpts = Some(plan);
        }
    }

    /// Makes the `wanted` runs. They have no values for the checks that the excerpts leave out.
    fn short_runs<E>(
        &self,
        wanted: &[CaseRun],
        (source, purpose): (PlanRuns<'_, E>, &str),
    ) -> Result<Vec<Measured<RunRow>>, E> {
        let mut specs = Vec::new();
        for &CaseRun { case, replication, .. } in wanted {
            let seed = FIRST_SEED + replication;
            specs.push(self.run(case, &self.cases[case].scenario, Extent::Excerpt, seed));
        }
        let covered = self.excerpts.as_ref().map_or(&self.criteria, |plan| &plan.criteria);
        let runs = source.fetch(purpose, &specs)?.into_iter();
        Ok(runs.map(|run| run.map(|run| covered.only_checked(&run.values))).collect())
    }
}
