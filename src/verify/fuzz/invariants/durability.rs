//! Invariant: no accepted job is lost while fewer disks have failed than the job has copies. The
//! disk of a permanently crashed server counts as failed. An abandoned job does not count as lost
//! while its result is in transit to the client.

use super::ObservedRun;
use crate::ids::ServerId;
use crate::simulation::JobFacts;

/// Reports a job whose final outcome is "lost". The simulation removes such a job from its job
/// list, so `find_violation` cannot see it.
pub(super) fn find_settled_loss(run: &ObservedRun<'_>) -> Option<String> {
    let job = run.observer().lost.filter(|_| !is_loss_allowed(run))?;
    Some(format!("job {} was lost", job.0))
}

/// Reports an accepted job that has no outcome yet, but of which no copy remains.
pub(super) fn find_violation(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let is_gone = job.accepted && job.outcome.is_none() && has_no_copy(run, job);
    (is_gone && !is_loss_allowed(run) && !run.is_result_in_transit(job.id))
        .then(|| format!("job {} was accepted, but no server has it", job.id.0))
}

/// Returns whether no copy of the job remains: no server stores it, apart from permanently crashed
/// ones, and it is not in transit between servers.
pub(in crate::verify::fuzz) fn has_no_copy(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    job.whole_at.iter().all(|&server| run.is_gone_for_good(server)) && !job.moves
}

/// Returns the number of disks that have failed or belong to permanently crashed servers.
pub(in crate::verify::fuzz) fn lost_disk_count(run: &ObservedRun<'_>) -> u32 {
    let servers = (0..run.servers().count()).map(ServerId::from);
    let dead_server_count = servers.filter(|&server| run.is_gone_for_good(server)).count() as u32;
    run.observer().storages_failed + dead_server_count
}

/// Returns whether enough disks have been lost that losing a job is allowed. One disk is enough
/// once any job has been accepted with a single copy.
pub(super) fn is_loss_allowed(run: &ObservedRun<'_>) -> bool {
    let observer = run.observer();
    lost_disk_count(run) >= if observer.has_single_copies { 1 } else { observer.copies }
}
