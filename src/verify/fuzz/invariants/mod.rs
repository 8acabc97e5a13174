//! Invariants of full simulation runs: those that hold after every event ([`check_scope`]), and
//! those that hold once all faults have ended and the run has had time to finish
//! ([`check_quiescent_with`]). They correspond to the [model checker's
//! invariants](crate::verify::invariants), as far as a run can observe them. The checks are in the
//! submodules.

mod calls;
mod delivered_once;
pub(super) mod durability;
mod failure_detection;
pub(crate) mod incremental;
mod quiescence;
mod reported_once;
mod result_reported;
pub(super) mod starvation;
mod valid_requests;
pub(crate) mod waste;

use std::collections::BTreeSet;

pub(crate) use super::observer::ObservedRun;
use crate::base::ids::{JobId, ServerId};
use crate::protocol::PropertyKind;
use crate::simulation::JobFacts;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::invariants::{
    COPIES_SPAN_DOMAINS, DELIVERED_ONCE, DIAL_LIMIT_RESPECTED, EVERY_JOB_COMPLETES, NO_JOB_LOST,
    NO_RESOURCE_LEAKED, REPORTED_ONCE, REQUESTS_ARE_VALID, SEND_WINDOW_RESPECTED, Violation,
    to_result,
};
use crate::verify::ledger::{DOUBT_HAS_CAUSE, RESULTS_ARE_TRUE};

const CLIENT_IS_TOLD: &str = "every client gets a result";

/// Checks the invariants of one job. This runs after every event, so the checks are
/// called directly, and those of a call only if there is one.
fn check_job(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
    uses: &mut ExemptionUses,
) -> Result<(), Violation> {
    to_result(NO_JOB_LOST, durability::find_violation(run, job, uses))?;
    to_result(REPORTED_ONCE, reported_once::find_violation(run, job, uses))?;
    to_result(RESULTS_ARE_TRUE, reported_once::find_false_success(job))?;
    to_result(DELIVERED_ONCE, delivered_once::find_violation(run, job, uses))?;
    if run.server_in_call(job.id).is_some() {
        to_result(REQUESTS_ARE_VALID, valid_requests::find_violation(run, job))?;
        to_result(SEND_WINDOW_RESPECTED, calls::find_call_outside_window(run, job))?;
        to_result(DIAL_LIMIT_RESPECTED, calls::find_excess_calls(run, job))?;
    }
    to_result(DOUBT_HAS_CAUSE, calls::find_doubt_without_call(run, job, uses))?;
    to_result(COPIES_SPAN_DOMAINS, durability::find_copies_in_one_domain(run, job, uses))
}

/// The parts of a run's state to check.
struct CheckScope<'j> {
    /// `None` stands for all.
    jobs: Option<&'j [JobId]>,
    /// The numbers of lost and of unreported jobs that have been checked already.
    known_lost: usize,
    known_unreported: usize,
    /// The servers at which a fax may wait for a line. `None` leaves out all invariants against waste,
    /// which look at every waiting fax.
    queueing_servers: Option<&'j BTreeSet<ServerId>>,
}

/// Checks the invariants that must hold after every event, including the protocol's own, in a
/// `scope`. Adds the exemptions that the run needs to `uses`.
fn check_scope(
    run: &ObservedRun<'_>,
    scope: &CheckScope<'_>,
    uses: &mut ExemptionUses,
) -> Result<(), Violation> {
    let lost_jobs = &run.observer().lost_jobs[scope.known_lost..];
    let unreported_jobs = &run.observer().unreported_jobs[scope.known_unreported..];
    to_result(NO_JOB_LOST, durability::find_settled_loss(run, lost_jobs, uses))?;
    to_result(CLIENT_IS_TOLD, result_reported::find_violation(run, unreported_jobs, uses))?;
    to_result("no live server is declared dead", failure_detection::find_violation(run))?;
    if let Some(servers) = scope.queueing_servers {
        to_result(waste::NO_IDLE_LINE, waste::find_idle_line(run, servers))?;
        to_result(waste::NO_STRANDED_CLIENT, waste::find_stranded_client(run))?;
    }
    match scope.jobs {
        Some(ids) => ids
            .iter()
            .filter_map(|&id| run.job_facts(id))
            .try_for_each(|job| check_job(run, &job, uses))?,
        None => run.jobs().try_for_each(|job| check_job(run, &job, uses))?,
    }
    run.observer().ledger.check()?;
    check_own(run, PropertyKind::Always)
}

/// Checks the protocol's own invariants of one `kind`.
pub(super) fn check_own(run: &ObservedRun<'_>, kind: PropertyKind) -> Result<(), Violation> {
    let Some(protocol) = run.observer().custom_protocol else { return Ok(()) };
    protocol.check_invariants(kind, run.node_states()).map_err(Violation::of_protocol)
}

/// Returns whether the protocol has an invariant of this `kind`.
pub(super) fn declares(run: &ObservedRun<'_>, kind: PropertyKind) -> bool {
    let protocol = run.observer().custom_protocol;
    protocol.is_some_and(|protocol| protocol.property_names(kind).next().is_some())
}

pub(super) fn check_quiescent_with(
    run: &ObservedRun<'_>,
    uses: &mut ExemptionUses,
) -> Result<(), Violation> {
    to_result(EVERY_JOB_COMPLETES, quiescence::find_unsettled_job(run, uses))?;
    to_result(NO_RESOURCE_LEAKED, quiescence::find_leftovers(run, uses))?;
    check_own(run, PropertyKind::Eventually)
}

/// Returns the jobs that have not settled yet, meaning that an outcome or a report to the client is
/// still expected.
pub(crate) fn unsettled_jobs(run: &ObservedRun<'_>) -> Vec<JobId> {
    run.jobs().filter(|job| !quiescence::is_settled(run, job)).map(|job| job.id).collect()
}

/// Returns the first of the [`unsettled_jobs`].
pub(super) fn first_unsettled_job(run: &ObservedRun<'_>) -> Option<JobId> {
    run.jobs().find(|job| !quiescence::is_settled(run, job)).map(|job| job.id)
}

/// Returns whether `job` is none of the [`unsettled_jobs`].
pub(super) fn is_settled(run: &ObservedRun<'_>, job: JobId) -> bool {
    run.job_facts(job).is_none_or(|job| quiescence::is_settled(run, &job))
}

/// Returns whether a server still holds something that it must release before the end of the run.
pub(super) fn has_leftovers(run: &ObservedRun<'_>) -> bool {
    quiescence::find_leftovers(run, &mut ExemptionUses::default()).is_some()
}
