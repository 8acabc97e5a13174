//! End-of-run invariants: once all faults have ended and the run has had time to finish, every job
//! is settled, its client knows the result, and only permanently crashed servers hold any data.

use super::durability::is_loss_allowed;
use super::{ObservedRun, durability};
use crate::ids::{JobId, ServerId};
use crate::simulation::JobFacts;
use crate::verify::plurals::format_jobs;
use crate::verify::world::TimerName;

/// Returns whether nothing more is expected for the job. There are three cases:
///
/// - It has ended, and its client either has the result or no longer holds the document.
/// - It was lost, and enough disks have failed to allow that.
/// - It is allowed to remain unaccepted.
pub(super) fn is_settled(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    match job.outcome {
        Some(_) => job.has_result || !job.is_kept,
        None if job.accepted => is_loss_allowed(run) && durability::has_no_copy(run, job),
        None => may_stay_unaccepted(run, job),
    }
}

/// Returns whether the job is allowed to remain unaccepted. That is so if too few of the remaining
/// disks are large enough for it. It is also so if the job is part of a circulation, in which a
/// document passes from one recipient to the next, and the preceding job will never finish.
fn may_stay_unaccepted(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    let is_stuck_predecessor = |other: &JobFacts<'_>| {
        other.next == Some(job.id) && other.outcome.is_none() && is_settled(run, other)
    };
    !job.accepted
        && (run.storages_for(job.id) < run.observer().copies as usize
            || run.jobs().any(|other| is_stuck_predecessor(&other)))
}

pub(super) fn find_unsettled_job(run: &ObservedRun<'_>) -> Option<String> {
    let job = run.jobs().find(|job| !is_settled(run, job))?;
    let problem = match job.outcome {
        Some(_) => "has ended, but its client has no result",
        None if job.accepted => "was never delivered",
        None => "was never accepted",
    };
    Some(format!("job {} {problem}; {}", job.id.0, describe_job_state(run, &job)))
}

/// Describes where the job is stored and which timers are running for it.
fn describe_job_state(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> String {
    let holders: Vec<_> = job.whole_at.iter().map(|&server| run.name_of(server)).collect();
    let mut clauses = vec![match &holders[..] {
        [] => "no disk holds it".to_owned(),
        holders => format!("it is stored on {}", holders.join(" and ")),
    }];
    if job.moves {
        clauses.push("it is in transit between servers".to_owned());
    }
    for (index, _) in run.servers().enumerate() {
        let server = ServerId::from(index);
        let timers = running_timers(run, server, job.id);
        if !timers.is_empty() {
            clauses.push(format!(
                "{} has a timer running for {}",
                run.name_of(server),
                timers.join(", ")
            ));
        }
    }
    clauses.join(", ")
}

fn running_timers(run: &ObservedRun<'_>, server: ServerId, id: JobId) -> Vec<String> {
    let timers = run.timers(server).filter(|&(_, job)| job == id);
    timers.map(|(timer, _)| TimerName(timer).to_string()).collect()
}

/// Reports a live server that still holds a job, a reservation or data. Nothing is reported while a
/// job is allowed to remain unaccepted.
pub(super) fn find_leftovers(run: &ObservedRun<'_>) -> Option<String> {
    if run.jobs().any(|job| job.outcome.is_none() && may_stay_unaccepted(run, &job)) {
        return None;
    }
    // A fax is stranded if it is stored only on permanently crashed peers. A server cannot
    // distinguish a permanent crash from a long outage, so it must keep its record of such a fax.
    // Without the record, the fax would be deleted if one of those peers returned.
    let is_stranded = |job: &JobFacts<'_>| {
        job.accepted && job.outcome.is_none() && !job.whole_at.is_empty() && is_settled(run, job)
    };
    let stranded_count = run.jobs().filter(is_stranded).count();
    let has_dead_server = run.server_ids().any(|server| run.is_gone_for_good(server));
    let servers = run.servers().enumerate().map(|(index, facts)| (ServerId::from(index), facts));
    servers.filter(|&(id, _)| !run.is_gone_for_good(id)).find_map(|(id, server)| {
        let name = run.name_of(id);
        let view = server.view;
        // A tombstone stays until every server knows of it, which a dead one never will.
        let tombstones = if has_dead_server { view.mirrored } else { 0 };
        if view.jobs > stranded_count + tombstones {
            return Some(format!("{name} still has {}", format_jobs(view.jobs)));
        }
        if view.promised > 0 || server.sets_aside {
            return Some(format!("{name} still holds a reservation"));
        }
        let stored = server.stored.get();
        (stored > 0).then(|| format!("{name} still stores {stored} bytes that belong to no job"))
    })
}
