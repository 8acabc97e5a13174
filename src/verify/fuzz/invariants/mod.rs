//! Invariants of full simulation runs: those that hold after every event ([`check_safety`]), and
//! those that hold once all faults have ended and the run has had time to finish
//! ([`check_quiescent`]). They correspond to the [model checker's
//! invariants](crate::verify::invariants), as far as a run can observe them. The checks are in the
//! submodules.

mod calls;
mod delivered_once;
pub(super) mod durability;
mod failure_detection;
mod quiescence;
mod reported_once;
mod result_reported;
mod valid_requests;
pub(super) mod waste;

pub use super::observer::ObservedRun;
use crate::ids::JobId;
use crate::simulation::JobFacts;
use crate::verify::invariants::{
    COPIES_SPAN_DOMAINS, DELIVERED_ONCE, DIAL_LIMIT_RESPECTED, EVERY_JOB_COMPLETES, NO_JOB_LOST,
    NO_RESOURCE_LEAKED, REPORTED_ONCE, REQUESTS_ARE_VALID, SEND_WINDOW_RESPECTED, Violation,
};
use crate::verify::ledger::DOUBT_HAS_CAUSE;

#[doc(hidden)]
#[deprecated]
pub use crate::compat::verify_fuzz_invariants::*;

/// Checks the invariants of one job. This runs for every job after every event, so the checks are
/// called directly, and those of a call only if there is one.
fn check_job(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Result<(), Violation> {
    to_result(NO_JOB_LOST, durability::find_violation(run, job))?;
    to_result(REPORTED_ONCE, reported_once::find_violation(run, job))?;
    to_result(DELIVERED_ONCE, delivered_once::find_violation(run, job))?;
    if run.server_in_call(job.id).is_some() {
        to_result(REQUESTS_ARE_VALID, valid_requests::find_violation(run, job))?;
        to_result(SEND_WINDOW_RESPECTED, calls::find_call_outside_window(run, job))?;
        to_result(DIAL_LIMIT_RESPECTED, calls::find_excess_calls(run, job))?;
    }
    to_result(DOUBT_HAS_CAUSE, calls::find_doubt_without_call(run, job))?;
    to_result(COPIES_SPAN_DOMAINS, durability::find_copies_in_one_domain(run, job))
}

/// Turns the description that a check returns into a violation of `invariant`.
fn to_result(invariant: &'static str, description: Option<String>) -> Result<(), Violation> {
    description.map_or(Ok(()), |what| Err(Violation { law: invariant, what }))
}

/// Checks the run as a whole and describes the violation, if any. Unlike [`check_job`], it also
/// covers finished jobs, which the simulation has removed from its job list.
type RunCheck = fn(&ObservedRun<'_>) -> Option<String>;

const RUN_CHECKS: [(&str, RunCheck); 5] = [
    (NO_JOB_LOST, durability::find_settled_loss),
    ("every client is told in the end", result_reported::find_violation),
    ("nobody who runs is taken for dead", failure_detection::find_violation),
    (waste::NO_IDLE_LINE, waste::find_idle_line),
    (waste::NO_STRANDED_CLIENT, waste::find_stranded_client),
];

/// Checks the invariants that must hold after every event, including the protocol's own.
pub fn check_safety(run: &ObservedRun<'_>) -> Result<(), Violation> {
    for (invariant, check) in RUN_CHECKS {
        to_result(invariant, check(run))?;
    }
    for job in run.jobs() {
        check_job(run, &job)?;
    }
    run.observer().ledger.check()?;
    let Some(protocol) = run.observer().custom_protocol else { return Ok(()) };
    protocol.check_invariants(run.node_states()).map_err(Violation::of_protocol)
}

/// Checks the invariants that must hold at the end of a run. A violation describes the pending work
/// and its cause.
pub fn check_quiescent(run: &ObservedRun<'_>) -> Result<(), Violation> {
    if let Some(description) = quiescence::find_unsettled_job(run) {
        return Err(Violation { law: EVERY_JOB_COMPLETES, what: description });
    }
    match quiescence::find_leftovers(run) {
        Some(description) => Err(Violation { law: NO_RESOURCE_LEAKED, what: description }),
        None => Ok(()),
    }
}

/// Returns the jobs that have not settled yet, meaning that an outcome or a report to the client is
/// still expected.
pub fn unsettled_jobs(run: &ObservedRun<'_>) -> Vec<JobId> {
    run.jobs().filter(|job| !quiescence::is_settled(run, job)).map(|job| job.id).collect()
}

/// Returns whether the end-of-run invariants already hold.
pub fn is_quiescent(run: &ObservedRun<'_>) -> bool {
    run.jobs().all(|job| quiescence::is_settled(run, &job))
        && quiescence::find_leftovers(run).is_none()
}
