//! Invariants that hold at quiescence: every job is settled, its client knows the result, and no
//! resources are leaked. At that point every fault is repaired, no more messages are lost, and
//! clients have requested their documents.

use crate::base::ids::JobId;
use crate::base::words::format_count;
use crate::verify::exemptions::{Exemption, ExemptionUses};
use crate::verify::plurals::format_jobs;
use crate::verify::world::{ClientState, Job, JobProgress, RunState, World};

/// Returns the number of permanently failed servers.
fn dead_server_count(world: &World) -> u32 {
    world.hosts().iter().filter(|host| host.state == RunState::Gone).count() as u32
}

fn is_home_dead(world: &World, job: &Job) -> bool {
    world.hosts()[job.home().index()].state == RunState::Gone
}

/// Returns why `job` may remain unaccepted.
fn unaccepted_exemption(world: &World, job: &Job) -> Option<Exemption> {
    let too_few_left = (world.hosts().len() as u32 - dead_server_count(world)) < world.copies();
    // A caller has one number, and with a shared queue, clients do not fail over.
    let needs_home = job.sender().is_none() || world.queue().is_some();
    if job.accepted
        || matches!(job.progress, JobProgress::Incoming { client: None, given_up: true, .. })
    {
        None
    } else if too_few_left || needs_home && is_home_dead(world, job) {
        Some(Exemption::DeadServer)
    } else {
        (!world.has_ample_space()).then_some(Exemption::NoSpace)
    }
}

/// Returns why job `id` may remain unsettled.
fn unsettled_exemption(world: &World, id: JobId) -> Option<Exemption> {
    let job = world.job(id);
    let is_affected_by_deaths = match world.queue() {
        None => dead_server_count(world) >= world.copies() && world.calls().is_disrupted(id),
        Some(_) => match job.progress {
            // The hosts are the servers plus the shared queue, so this means that every server is
            // dead.
            JobProgress::Outgoing { .. } => {
                dead_server_count(world) as usize + 1 == world.hosts().len()
            }
            JobProgress::Incoming { .. } => is_home_dead(world, job),
        },
    };
    if job.copies_lost >= world.copies() {
        Some(Exemption::LostCopies)
    } else if is_affected_by_deaths {
        Some(Exemption::DeadServer)
    } else {
        unaccepted_exemption(world, job)
    }
}

pub(super) fn find_unsettled_job(world: &World, uses: &mut ExemptionUses) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let problem = match &job.progress {
            _ if job.sender().is_some_and(|client| client != ClientState::Done) => {
                "was never accepted"
            }
            // The servers have abandoned the job because it expired.
            JobProgress::Incoming { .. } if job.given_up => return None,
            JobProgress::Outgoing { .. } if !job.accepted => return None,
            // Only the server that knows the result, or the peer with its second copy, can report
            // it, and both may be gone.
            JobProgress::Outgoing { reports, deliveries: 1.., .. }
                if reports.is_empty() && dead_server_count(world) > 0 && job.copies_lost > 0 =>
            {
                uses.excuse(id, Some(Exemption::DeadServer));
                return None;
            }
            JobProgress::Outgoing { reports, .. } if reports.is_empty() => {
                "has no result at its client"
            }
            // `shown` means that the client has received the image.
            JobProgress::Incoming { shown: true, .. } | JobProgress::Outgoing { .. } => {
                return None;
            }
            JobProgress::Incoming { .. } if job.accepted => "never reached its client",
            // The remote fax machine has stopped calling.
            JobProgress::Incoming { given_up: true, .. } => return None,
            JobProgress::Incoming { .. } => "was never accepted",
        };
        (!uses.excuse(id, unsettled_exemption(world, id)))
            .then(|| format!("job {} {problem}", id.0))
    })
}

/// Describes a leftover reservation, stored document, job or transfer, if any.
pub(super) fn find_leak(world: &World, uses: &mut ExemptionUses) -> Option<String> {
    for (index, host) in world.hosts().iter().enumerate().filter(|(_, host)| host.is_up()) {
        let view = host.logic().view();
        if let Some((requester, job, reserved)) = host.station.volatile.reservations.all().next() {
            let pages = reserved.room.get();
            let lines = reserved.lines();
            let description =
                format!("{} and {}", format_count(pages, "page"), format_count(lines, "line"));
            return Some(format!(
                "s{index} still reserves {description} for s{}'s job {}",
                requester.0, job.0
            ));
        }
        if view.promised > 0 {
            let faxes = world.calls().describe_faxes_of(index.into());
            return Some(format!("s{index} still holds a reservation; {faxes}"));
        }
        if let Some(job) =
            host.station.disk.jobs().find(|&job| !uses.excuse(job, leftover_exemption(world, job)))
        {
            let pages = world.pages(index.into(), job);
            return Some(format!(
                "s{index} still stores {} of job {}",
                format_count(pages, "page"),
                job.0
            ));
        }
        if view.jobs > 0 && view.jobs > count_excused_records(world, uses) {
            let faxes = world.calls().describe_faxes_of(index.into());
            return Some(format!("s{index} still has {}; {faxes}", format_jobs(view.jobs)));
        }
    }
    let unfinished = world.transfers().iter().find(|transfer| {
        let id = transfer.tie.job;
        !uses.excuse(id, unaccepted_exemption(world, world.job(id)))
    });
    unfinished.map(|transfer| format!("the transfer {} is still in progress", transfer.tie))
}

/// Returns why the document of job `id` may stay on a disk.
fn leftover_exemption(world: &World, id: JobId) -> Option<Exemption> {
    if dead_server_count(world) > 0 {
        unsettled_exemption(world, id)
    } else {
        unaccepted_exemption(world, world.job(id))
    }
}

/// Returns the number of jobs of which a server may keep a record.
fn count_excused_records(world: &World, uses: &mut ExemptionUses) -> usize {
    let mut count = 0;
    for id in world.job_ids() {
        let needs_tombstone = dead_server_count(world) > 0 && world.calls().is_disrupted(id);
        let exemption =
            leftover_exemption(world, id).or(needs_tombstone.then_some(Exemption::Tombstone));
        count += usize::from(uses.excuse(id, exemption));
    }
    count
}
