//! Sizes one resource for an outage at each peak of traffic. The worst peak gives the answer.

use crate::simulation::RunStopped;
use crate::sizing::capacity::incremental::{IncrementalPlanner, RunCache};
use crate::sizing::results::capacity::{CapacityPlan, JointCapacity, Remedy};

/// A planner for each peak, or a single one without an outage. They run one after the other.
pub(super) struct PeakPlanners(pub(super) Vec<IncrementalPlanner>);

impl PeakPlanners {
    /// Executes the next missing run. Returns `false` if there is none.
    pub(super) fn step(&mut self) -> Result<bool, RunStopped> {
        for planner in &mut self.0 {
            if planner.step()? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub(super) fn has_runs(&self) -> bool {
        self.0[0].completed_runs() > 0
    }

    /// Returns the planner of the worst peak so far, its answer, and whether that is final.
    pub(super) fn worst(&self) -> (&IncrementalPlanner, CapacityPlan, bool) {
        let (mut worst, (mut answer, mut is_final)) = (&self.0[0], self.0[0].answer());
        for planner in &self.0[1..] {
            match (planner.completed_runs() > 0).then(|| planner.answer()) {
                Some((other, true)) if severity(&other) > severity(&answer) => {
                    (worst, answer) = (planner, other);
                }
                Some((_, true)) => {}
                _ => is_final = false,
            }
        }
        (worst, answer, is_final)
    }

    pub(super) fn into_caches(self) -> Vec<RunCache> {
        self.0.into_iter().map(IncrementalPlanner::into_cache).collect()
    }
}

/// Orders answers by their verdict, then by the capacity that is enough, then by what a remedy needs,
/// and then by the capacity that is not enough. An outage without traffic comes first.
fn severity(plan: &CapacityPlan) -> Option<impl Ord + use<>> {
    let (assessment, needed) =
        (&plan.situations[0].at_current_capacity, &plan.situations[0].needed);
    let verdict = std::cmp::Reverse(assessment.verdict.rank());
    let enough = needed.min_sufficient.unwrap_or(u32::MAX);
    let remedy = plan.situations[0].remedy.as_ref().map(remedy_size);
    (!assessment.is_vacuous()).then_some((verdict, enough, remedy, needed.max_insufficient))
}

/// Orders remedies: those that size one resource, those that size two, and those without a number.
fn remedy_size(remedy: &Remedy) -> (u32, u32) {
    let alone = remedy.current_and_required.as_ref().and_then(|(_, it)| it.min_sufficient);
    match (remedy.together, alone) {
        (Some(JointCapacity { lines, channels }), _) => (lines, channels),
        (None, Some(needed)) => (0, needed),
        (None, None) => (u32::MAX, u32::MAX),
    }
}
