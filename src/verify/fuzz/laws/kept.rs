//! No accepted job is lost while fewer storages have failed than keep it. A storage whose server
//! never comes back has failed, too. A job that was given up is not lost while the message about
//! that is on its way.

use super::Run;
use crate::ids::ServerId;
use crate::simulation::JobFacts;

/// A job that was lost and is not known any more.
pub(super) fn lost(run: &Run<'_>) -> Option<String> {
    let job = run.observer().lost.filter(|_| !may_lose(run))?;
    Some(format!("job {} was lost", job.0))
}

pub(super) fn broken(run: &Run<'_>, job: &JobFacts<'_>) -> Option<String> {
    let is_gone = job.accepted && job.outcome.is_none() && nobody_has(run, job);
    (is_gone && !may_lose(run) && !run.is_result_in_transit(job.id))
        .then(|| format!("job {} was accepted, but no server has it", job.id.0))
}

/// Whether no storage has the job, except those that are gone for good with their servers.
pub(in crate::verify::fuzz) fn nobody_has(run: &Run<'_>, job: &JobFacts<'_>) -> bool {
    job.whole_at.iter().all(|&server| run.is_gone_for_good(server)) && !job.moves
}

/// How many storages have failed, or are gone with their servers.
pub(in crate::verify::fuzz) fn storages_lost(run: &Run<'_>) -> u32 {
    let servers = (0..run.servers().count()).map(ServerId::from);
    let gone = servers.filter(|&server| run.is_gone_for_good(server)).count() as u32;
    run.observer().storages_failed + gone
}

/// Whether a job may be lost, since as many storages are lost as hold it.
pub(super) fn may_lose(run: &Run<'_>) -> bool {
    let watch = run.observer();
    storages_lost(run) >= if watch.has_single_copies { 1 } else { watch.copies }
}
