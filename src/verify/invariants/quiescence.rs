//! Invariants that hold at quiescence: every job is settled, its client knows the result, and no
//! resources are leaked. At that point every fault is repaired, no more messages are lost, and
//! clients have requested their documents. The exceptions are:
//!
//! - A job may remain unsettled if as many servers have failed permanently, or as many of its
//!   copies have been lost, as the protocol keeps copies.
//! - New jobs need not be accepted if the disks may be too small or too few servers remain.
//! - With a shared queue, permanent failures count differently. They excuse an incoming job only if
//!   its client's home server (the one that the client uses first) has failed, and an outgoing job
//!   only if all servers have.

use crate::ids::JobId;
use crate::verify::plurals::{format_count, format_jobs};
use crate::verify::world::{ClientState, Job, JobProgress, RunState, World};

/// Returns the number of permanently failed servers.
fn dead_server_count(world: &World) -> u32 {
    world.sites().iter().filter(|site| site.state == RunState::Gone).count() as u32
}

fn is_home_dead(world: &World, job: &Job) -> bool {
    world.sites()[job.home().index()].state == RunState::Gone
}

/// Returns whether `job` is allowed to remain unaccepted.
fn may_stay_unaccepted(world: &World, job: &Job) -> bool {
    let too_few_left = (world.sites().len() as u32 - dead_server_count(world)) < world.copies();
    let is_home_dead = is_home_dead(world, job);
    !job.accepted
        && match job.journey {
            // The remote fax machine has stopped calling, so no submission is outstanding.
            JobProgress::Incoming { client: None, given_up: true, .. } => false,
            // A client submits this job. It may already have a result from a server that took over
            // the job.
            JobProgress::Outgoing { .. } | JobProgress::Incoming { client: Some(_), .. } => {
                // With a shared queue, clients do not fail over to another server.
                let has_no_server = is_home_dead && world.queue().is_some();
                has_no_server || too_few_left || !world.has_ample_space()
            }
            JobProgress::Incoming { .. } => {
                is_home_dead || too_few_left || !world.has_ample_space()
            }
        }
}

/// Returns whether `job` is allowed to remain unsettled. That is the case if permanent failures may
/// have destroyed it or left its client without a server, or if it may remain unaccepted.
fn may_stay_unsettled(world: &World, job: &Job) -> bool {
    let is_affected_by_deaths = match world.queue() {
        None => dead_server_count(world) >= world.copies(),
        Some(_) => match job.journey {
            // The sites are the servers plus the shared queue, so this means that every server is
            // dead.
            JobProgress::Outgoing { .. } => {
                dead_server_count(world) as usize + 1 == world.sites().len()
            }
            JobProgress::Incoming { .. } => is_home_dead(world, job),
        },
    };
    is_affected_by_deaths || job.copies_lost >= world.copies() || may_stay_unaccepted(world, job)
}

pub(super) fn find_unsettled_job(world: &World) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let problem = match &job.journey {
            _ if may_stay_unsettled(world, job) => return None,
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
        Some(format!("job {} {problem}", id.0))
    })
}

/// Describes a leftover reservation, stored document, job or transfer, if any.
pub(super) fn find_leak(world: &World) -> Option<String> {
    let is_exempt =
        |id: JobId| dead_server_count(world) > 0 && may_stay_unsettled(world, world.job(id));
    let may_be_unaccepted = |id: JobId| may_stay_unaccepted(world, world.job(id));
    let must_be_empty = dead_server_count(world) == 0 && !world.job_ids().any(may_be_unaccepted);
    for (index, site) in world.sites().iter().enumerate().filter(|(_, site)| site.is_up()) {
        let view = site.logic().view();
        if let Some((requester, job, reserved)) = site.station.volatile.promises.all().next() {
            let (pages, lines) = (reserved.room.get(), reserved.lines());
            let description =
                format!("{} and {}", format_count(pages, "page"), format_count(lines, "line"));
            return Some(format!(
                "s{index} still reserves {description} for s{}'s job {}",
                requester.0, job.0
            ));
        }
        if view.promised > 0 {
            return Some(format!("s{index} still holds a reservation"));
        }
        if let Some(job) =
            site.station.storage.jobs().find(|&job| !is_exempt(job) && !may_be_unaccepted(job))
        {
            let pages = world.pages(index.into(), job);
            return Some(format!(
                "s{index} still stores {} of job {}",
                format_count(pages, "page"),
                job.0
            ));
        }
        if view.jobs > 0 && must_be_empty {
            return Some(format!("s{index} still has {}", format_jobs(view.jobs)));
        }
    }
    let unfinished = world.transfers().iter().find(|transfer| !may_be_unaccepted(transfer.tie.job));
    unfinished.map(|transfer| format!("the transfer {} is still in progress", transfer.tie))
}
