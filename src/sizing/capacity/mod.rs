//! Capacity planning: decides whether a site has enough lines or trunk channels. For each situation
//! (an operating condition such as the baseline, growth or an outage), it finds the required
//! capacity, and the bottleneck if no capacity is enough. It also finds the headroom: how far
//! inputs such as the load can change before the verdict does. This module does no I/O.

mod blind_spots;
pub(crate) mod candidates;
mod contention;
mod costs;
pub(crate) mod designs;
mod effort;
pub(crate) mod formula;
mod frontier;
mod guided_search;
mod headroom;
pub(crate) mod incremental;
mod observer;
mod planner;
mod remedy;
mod request;
pub(crate) mod resource;
mod screening;
pub(crate) mod search;
mod staffing;
#[cfg(test)]
pub(crate) mod tests;
mod trial;

use std::cell::Cell;

pub(crate) use self::blind_spots::missing_targets;

pub(crate) use self::observer::RunObservation;
pub(crate) use self::request::CapacityRequest;
pub(crate) use self::screening::ScreeningStandard;
pub(crate) use self::trial::{PlanRuns, RunSpec, Situation};
use crate::analysis::experiment::run_source::{Measured, RunSource};
use crate::base::ids::Part;
use crate::base::ordering::CompactSet;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Fault, Scenario, short_list};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::cases::moved_numbers;
use crate::sizing::results::capacity::{
    Assessment, Bottleneck, CapacityPlan, Counter, SituationResult,
};
use crate::sizing::results::failover::MovedNumber;
use planner::Planner;
use trial::Trial;

/// Evaluates every situation of `request`, and the costs if it has prices.
pub(crate) fn plan_capacity<E>(
    request: &CapacityRequest,
    source: PlanRuns<'_, E>,
) -> Result<CapacityPlan, E> {
    let needed = Cell::new(None);
    let mut source = WithProgress { source, needed: &needed, noun: request.resource.noun() };
    let mut planner = Planner::new(request, &mut source, &needed);
    let (indices, situations): (Vec<_>, Vec<_>) = planner.evaluate_all()?.into_iter().unzip();
    let mut answer =
        request.build_answer(situations, planner.trial(0, request.current_capacity()).0);
    let costs = request.prices.map(|prices| planner.optimize_costs(prices)).transpose()?;
    // The curves come last, so that their runs change no other result.
    for (index, result) in indices.into_iter().zip(&mut answer.situations) {
        let has_curve = !answer.has_unequal_servers && !result.at_current_capacity.is_vacuous();
        if request.wants_curves && has_curve {
            result.curve = planner.compute_curve(index, result)?;
        }
    }
    Ok(CapacityPlan { costs, ..answer })
}

/// Adds the capacity that is needed so far to the progress message, which an interrupted command prints.
struct WithProgress<'r, E> {
    source: PlanRuns<'r, E>,
    needed: &'r Cell<Option<u32>>,
    noun: &'static str,
}

impl<E> RunSource<RunSpec<'_>, RunObservation, E> for WithProgress<'_, E> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, E> {
        let Some(count) = self.needed.get() else { return self.source.fetch(purpose, runs) };
        self.source.fetch(&format!("{purpose}; {} needed so far: {count}", self.noun), runs)
    }
}

/// The runs of a search on a changed site. Its progress messages are replaced, because an
/// interrupted command prints the last one, and their bounds do not hold for the user's site.
pub(crate) struct RemedyRuns<'r, E> {
    pub(crate) source: PlanRuns<'r, E>,
    /// The result for the user's site.
    pub(crate) result: &'r str,
}

impl<E> RunSource<RunSpec<'_>, RunObservation, E> for RemedyRuns<'_, E> {
    fn fetch(&mut self, _: &str, runs: &[RunSpec<'_>]) -> Result<Vec<Measured<RunObservation>>, E> {
        self.source.fetch(&format!("{}; trying a remedy", self.result), runs)
    }
}

/// Returns a preliminary answer for the baseline situation, from `completed_runs` runs at the
/// current capacity.
fn preliminary_answer<E>(
    request: &CapacityRequest,
    completed_runs: u32,
    source: PlanRuns<'_, E>,
) -> Result<CapacityPlan, E> {
    let situation = &request.situations[0];
    let judge = situation.judge(request.limit);
    // A trial holds the runs of one configuration. The empty closure leaves the scenario unchanged.
    let mut trial = Trial::new(situation, judge, &|_| {});
    for checkpoint in judge.checkpoints().take_while(|checkpoint| *checkpoint <= completed_runs) {
        trial.extend_all(checkpoint, source, "")?;
        trial.evaluator.update_verdicts();
    }
    trial.extend_all(completed_runs, source, "")?;
    let result = SituationResult::for_current_capacity(
        situation,
        trial.assess(),
        request.current_capacity(),
    );
    Ok(request.build_answer(vec![result], &trial))
}

/// Evaluates a situation at its current capacity, within `limit`. If a target is
/// missed because of something other than the resource being sized, also returns that bottleneck.
pub(crate) fn assess<E>(
    situation: &Situation,
    limit: RunLimit,
    source: PlanRuns<'_, E>,
) -> Result<(Assessment, Option<Bottleneck>), E> {
    let mut trial = Trial::new(situation, situation.judge(limit), &|_| {});
    let assessment = trial.run_and_assess(source, "causes")?;
    let missed_target =
        assessment.targets.iter().position(|result| result.verdict == TargetVerdict::No);
    let Some(target) = missed_target else { return Ok((assessment, None)) };
    Ok((assessment, remedy::find_bottleneck(&trial, target, source)?))
}

/// Returns what the outages of `situations` assume about numbers and clients.
pub(crate) fn outage_notes(situations: &[Situation]) -> Vec<String> {
    let (mut moved, mut clients) = (Vec::new(), CompactSet::new());
    for case in situations.iter().flat_map(Situation::all_cases) {
        let faults = &case.scenario.faults;
        for (index, fault) in faults.iter().enumerate().filter(|(_, fault)| fault.active) {
            let joint = Fault::joint_range(faults, index);
            if joint.start == index {
                let down: Vec<_> = faults[joint].iter().map(|fault| fault.part).collect();
                moved.extend(moved_numbers(&case.scenario, &down));
            }
            if matches!(fault.part, Part::Client(_)) {
                clients.insert(fault.part.owner(&case.scenario));
            }
        }
    }
    let mut notes = Vec::from_iter(MovedNumber::describe(&mut moved.iter()));
    if !clients.is_empty() {
        notes.push(format!(
            "Clients that are down ({}) submit no faxes, and the targets count only the batches that they submit after the repair.",
            short_list(clients.into_iter().map(str::to_owned).collect())
        ));
    }
    notes
}

/// Returns the rule by which servers retry while a trunk is down, if it makes faxes fail.
fn dead_trunk_note(scenario: &Scenario, assessment: &Assessment) -> Option<String> {
    let failed: Vec<_> =
        assessment.failed_part.iter().flatten().map(|component| component.part).collect();
    let has_failed_faxes = assessment.counts.get(Counter::SendFailed) > 0.0;
    scenario.dead_trunk_note([&failed[..]]).filter(|_| has_failed_faxes)
}
