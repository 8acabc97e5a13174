//! End-of-run invariants: once all faults have ended and the run has had time to finish, every job
//! is settled, its client knows the result, and only permanently crashed servers hold any data.

use super::durability::loss_exemption;
use super::{ObservedRun, durability};
use crate::base::ids::{JobId, ServerId};
use crate::simulation::JobFacts;
use crate::verify::exemptions::{Exemption, ExemptionUses};
use crate::verify::plurals::{format_job_ids, format_jobs};
use crate::verify::world::TimerName;

/// Returns whether nothing more is expected for the job: it has ended, and its client has the
/// result or no longer holds the document; or it is exempt.
pub(super) fn is_settled(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> bool {
    job.outcome.is_some() && (job.has_result || !job.is_kept) || exemption(run, job).is_some()
}

/// Returns why the job may remain without an outcome.
fn exemption(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<Exemption> {
    if job.outcome.is_some() {
        None
    } else if job.accepted {
        durability::has_no_copy(run, job).then(|| loss_exemption(run, job.id)).flatten()
    } else if run.disks_for(job.id) < run.observer().copies as usize {
        Some(Exemption::NoSpace)
    } else {
        let previous = run.jobs().find(|other| other.next == Some(job.id))?;
        exemption(run, &previous).and(Some(Exemption::StuckCirculation))
    }
}

pub(super) fn find_unsettled_job(
    run: &ObservedRun<'_>,
    uses: &mut ExemptionUses,
) -> Option<String> {
    let job = run
        .jobs()
        .find(|job| !uses.excuse(job.id, exemption(run, job)) && !is_settled(run, job))?;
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

/// Names the faxes that `server` may still have a record of.
fn describe_faxes_of(run: &ObservedRun<'_>, server: ServerId) -> String {
    let with_timer: Vec<_> = run.timers(server).map(|(_, job)| job).collect();
    let mut jobs: Vec<_> = run.jobs().map(|job| job.id).collect();
    jobs.retain(|job| with_timer.contains(job) || run.stores_any_of(server, *job));
    if jobs.is_empty() {
        run.observer().ledger.describe_faxes_of(server)
    } else {
        format!("it keeps pages or a timer for {}", format_job_ids(jobs, "and"))
    }
}

/// Reports a live server that still holds a job, a reservation or data, other than for exempt jobs.
pub(super) fn find_leftovers(run: &ObservedRun<'_>, uses: &mut ExemptionUses) -> Option<String> {
    // A server must keep its record of a fax that is stored only on permanently crashed peers,
    // because it cannot tell that they will not return.
    let may_have_record = |job: &JobFacts<'_>| {
        (!job.accepted || !job.whole_at.is_empty()) && exemption(run, job).is_some()
    };
    let exempt: Vec<_> = run.jobs().filter(may_have_record).collect();
    let has_dead_server = run.server_ids().any(|server| run.is_gone_for_good(server));
    for (id, server) in run.server_ids().zip(run.servers()) {
        if run.is_gone_for_good(id) {
            continue;
        }
        let name = run.name_of(id);
        let view = server.view;
        let tombstones = if has_dead_server { view.mirrored } else { 0 };
        if view.jobs > exempt.len() + tombstones {
            let faxes = describe_faxes_of(run, id);
            return Some(format!("{name} still has {}; {faxes}", format_jobs(view.jobs)));
        }
        for (_, job) in run.timers(id).filter(|_| view.jobs > exempt.len()) {
            uses.excuse(job, Some(Exemption::Tombstone));
        }
        if exempt
            .iter()
            .any(|job| !job.accepted && run.observer().ledger.holders(job.id).contains(&id))
        {
            continue;
        }
        if view.promised > 0 || server.sets_aside {
            let faxes = describe_faxes_of(run, id);
            return Some(format!("{name} still holds a reservation; {faxes}"));
        }
        if let stored @ 1.. = server.stored.get() {
            let faxes = describe_faxes_of(run, id);
            return Some(format!("{name} still stores {stored} bytes; {faxes}"));
        }
    }
    None
}
