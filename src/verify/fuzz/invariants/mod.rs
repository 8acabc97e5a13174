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

/// Checks one job and describes the violation, if any.
type JobCheck = fn(&ObservedRun<'_>, &JobFacts<'_>) -> Option<String>;

/// The per-job checks, each with the name of its invariant.
const JOB_CHECKS: [(&str, JobCheck); 8] = [
    (NO_JOB_LOST, durability::find_violation),
    (REPORTED_ONCE, reported_once::find_violation),
    (DELIVERED_ONCE, delivered_once::find_violation),
    (REQUESTS_ARE_VALID, valid_requests::find_violation),
    (SEND_WINDOW_RESPECTED, calls::find_call_outside_window),
    (DIAL_LIMIT_RESPECTED, calls::find_excess_calls),
    (DOUBT_HAS_CAUSE, calls::find_doubt_without_call),
    (COPIES_SPAN_DOMAINS, durability::find_copies_in_one_domain),
];

/// Checks the run as a whole and describes the violation, if any. Unlike a `JobCheck`, it also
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
        if let Some(description) = check(run) {
            return Err(Violation { law: invariant, what: description });
        }
    }
    for job in run.jobs() {
        for (invariant, check) in JOB_CHECKS {
            if let Some(description) = check(run, &job) {
                return Err(Violation { law: invariant, what: description });
            }
        }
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
