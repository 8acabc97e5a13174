//! Judges designs in the rows of a plan, and searches for the lines, channels or other values that they need.
//! This module does no I/O.
//!
//! `candidates` builds the situations of a design, and a `trial` holds the runs of one. `judging` turns those into
//! the verdicts on which `sizes`, `costs` and the design search rely. `headroom` and `curves` add details.

mod axis;
mod blind_spots;
pub(crate) mod candidates;
mod contention;
mod costs;
pub(crate) mod curves;
mod effort;
pub(crate) mod formula;
mod frontier;
mod guided_search;
mod headroom;
mod judging;
mod observer;
pub(crate) mod resource;
mod screening;
pub(crate) mod search;
mod sizes;
mod staffing;
#[cfg(test)]
pub(crate) mod tests;
mod trial;

pub(crate) use self::axis::SearchAxis;
pub(crate) use self::blind_spots::missing_targets;
use self::candidates::{CandidateError, Candidates};
pub(crate) use self::judging::PlanJudge;
pub(crate) use self::observer::RunObservation;
pub(crate) use self::trial::{PlanRuns, RunSpec, Situation};
use crate::base::ids::Part;
use crate::base::ordering::CompactSet;
use crate::scenario::{Fault, Scenario, short_list};
use crate::sizing::cases::moved_numbers;
use crate::sizing::results::capacity::{Assessment, Counter};
use crate::sizing::results::failover::MovedNumber;
use crate::sizing::results::plan::{Plan, Row};

/// Adds to `plan` the reasons to doubt `design`, and what its outages assume.
pub(crate) fn add_caveats(
    plan: &mut Plan,
    candidates: Candidates<'_>,
    design: &[String],
) -> Result<(), CandidateError> {
    let scenario = &candidates.load(design)?.scenario;
    let mut situations = Vec::new();
    for row in &plan.rows {
        situations.extend(candidates.situations(design, row.condition)?);
    }
    let mut caveats = Scenario::warnings_of(&[scenario]);
    caveats.extend(outage_notes(&situations));
    let mut assessments = plan.rows.iter().flat_map(Row::assessments);
    caveats.extend(assessments.find_map(|assessment| dead_trunk_note(scenario, assessment)));
    for caveat in std::mem::replace(&mut plan.caveats, caveats) {
        if !plan.caveats.contains(&caveat) {
            plan.caveats.push(caveat);
        }
    }
    Ok(())
}

/// Returns what the outages of `situations` assume about numbers and clients.
fn outage_notes(situations: &[Situation]) -> Vec<String> {
    let mut moved = Vec::new();
    let mut clients = CompactSet::new();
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
