//! The exit status of `faxsim plan`.

use crate::cli::exit::{Exit, Failure};
use crate::record::sizing::TargetVerdict;
use crate::sizing::plan::{Answer, Plan};
use crate::sizing::report::capacity;
use crate::sizing::results::capacity::{CapacityPlan, Remedy, SituationKind};
use crate::sizing::results::designs::Design;

/// Returns the status of a plan for the `choices` of `--choose`, if any.
pub(super) fn of(Plan { answer, advice, .. }: &Plan, choices: &[String]) -> Result<(), Failure> {
    // The design with the free change is the answer, unless the user has asked about certain values.
    if advice.settings.is_some() && choices.is_empty() {
        return Ok(());
    }
    match answer {
        Answer::Capacity(plan) => match &plan.by_part {
            Some(sizes) if plan.has_unequal_servers => check_found(&sizes.design),
            _ => check_conclusive(plan),
        },
        Answer::Designs(plan) => check_found(plan.assessed()),
        Answer::KeySearch(search) if search.sizing.answer.is_some() => Ok(()),
        Answer::KeySearch(search) => Err(no_answer(search.largest_verdict)),
    }
}

/// Succeeds if the required capacity was found for every situation that has traffic. As with a
/// `--choose` search, it does not matter whether the current capacity is sufficient. The busy day
/// does not count, because the user did not ask for the targets to hold on it.
fn check_conclusive(answer: &CapacityPlan) -> Result<(), Failure> {
    let situations_with_traffic = answer.situations.iter().filter(|situation| {
        !situation.at_current_capacity.is_vacuous()
            && !matches!(situation.kind, SituationKind::BusyDay(_))
    });
    let mut unresolved = situations_with_traffic
        .filter(|situation| {
            situation.needed.is_out_of_reach()
                || !situation.remedy.as_ref().is_some_and(Remedy::is_sized)
        })
        .map(|situation| &situation.needed)
        .filter(|needed| needed.min_sufficient.is_none());
    let noun = answer.resource;
    if let Some(needed) = unresolved.clone().find(|needed| needed.is_out_of_reach()) {
        let scope = capacity::capacity_scope(answer);
        let message = match answer.by_part {
            Some(_) => format!("more {noun} alone do not meet the targets"),
            None => format!("a target is missed even with {} {noun}{scope}", needed.max_tried),
        };
        return Err(Failure::result(Exit::CheckFailed, message));
    }
    if unresolved.next().is_some() {
        let message = format_args!(
            "too few runs to determine how many {noun} are needed; increase --replications"
        );
        return Err(Failure::result(Exit::Undecided, message));
    }
    Ok(())
}

/// Succeeds if `design`, the best that was found or else the largest, is known to meet the targets.
fn check_found(design: &Design) -> Result<(), Failure> {
    match design.verdict {
        TargetVerdict::Yes => Ok(()),
        TargetVerdict::No => Err(Failure::result(
            Exit::CheckFailed,
            "a target is missed even with the largest design",
        )),
        TargetVerdict::Undecided => Err(Failure::result(
            Exit::Undecided,
            "it is inconclusive whether the largest design meets the targets; increase --replications",
        )),
    }
}

/// Returns the failure of a search without an answer, given the verdict on its largest value.
fn no_answer(verdict: TargetVerdict) -> Failure {
    if verdict == TargetVerdict::No {
        return Failure::result(Exit::CheckFailed, "the largest value does not meet the target");
    }
    let message =
        "it is inconclusive whether the largest value meets the target; increase --replications";
    Failure::result(Exit::Undecided, message)
}
