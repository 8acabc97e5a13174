//! Invariants that hold at quiescence, when every fault is repaired, no more losses occur and
//! clients have requested their documents: every job is settled, its client knows the result, and
//! no resources are leaked. The exceptions are:
//!
//! - Jobs may remain unsettled if as many servers have failed permanently as there are copies.
//! - New jobs need not be accepted if the disks may be too small or too few servers remain.
//! - With a shared store, a permanently failed server excuses only the jobs that its own client
//!   would fetch from it. Outgoing jobs are excused only if all servers have failed permanently.

use crate::ids::JobId;
use crate::verify::plurals::{format_count, format_jobs};
use crate::verify::world::{ClientState, Job, JobProgress, RunState, World};

/// Returns the number of permanently failed servers.
fn gone_count(world: &World) -> u32 {
    world.sites().iter().filter(|site| site.state == RunState::Gone).count() as u32
}

fn home_is_gone(world: &World, job: &Job) -> bool {
    world.sites()[job.home().index()].state == RunState::Gone
}

/// Returns whether `job` is allowed to remain unaccepted.
fn may_stay_unaccepted(world: &World, job: &Job) -> bool {
    let too_few_left = (world.sites().len() as u32 - gone_count(world)) < world.copies();
    let home_is_gone = home_is_gone(world, job);
    !job.accepted
        && match job.journey {
            JobProgress::Incoming { client: None, given_up: true, .. } => false,
            // The client may already have a result from a server that took over the job.
            JobProgress::Outgoing { .. } | JobProgress::Incoming { client: Some(_), .. } => {
                let has_no_server = home_is_gone && world.queue().is_some();
                has_no_server || too_few_left || !world.has_ample_space()
            }
            JobProgress::Incoming { .. } => {
                home_is_gone || too_few_left || !world.has_ample_space()
            }
        }
}

/// Returns whether `job` is allowed to remain unsettled: permanent failures may have destroyed it
/// or left its client without a server, or it need not be accepted.
fn is_excused(world: &World, job: &Job) -> bool {
    let may_be_gone = match world.queue() {
        None => gone_count(world) >= world.copies(),
        Some(_) => match job.journey {
            JobProgress::Outgoing { .. } => gone_count(world) as usize + 1 == world.sites().len(),
            JobProgress::Incoming { .. } => home_is_gone(world, job),
        },
    };
    may_be_gone || job.copies_lost >= world.copies() || may_stay_unaccepted(world, job)
}

pub(super) fn find_unsettled_job(world: &World) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let problem = match &job.journey {
            _ if is_excused(world, job) => return None,
            _ if job.sender().is_some_and(|client| client != ClientState::Done) => {
                "was never accepted"
            }
            // The job has expired.
            JobProgress::Incoming { .. } if job.given_up => return None,
            JobProgress::Outgoing { .. } if !job.accepted => return None,
            // Only the server that knows the result, or its mirror, can report it, and both may be
            // gone.
            JobProgress::Outgoing { reports, deliveries: 1.., .. }
                if reports.is_empty() && gone_count(world) > 0 && job.copies_lost > 0 =>
            {
                return None;
            }
            JobProgress::Outgoing { reports, .. } if reports.is_empty() => {
                "has no result at its client"
            }
            JobProgress::Incoming { shown: true, .. } | JobProgress::Outgoing { .. } => {
                return None;
            }
            JobProgress::Incoming { .. } if job.accepted => "never reached its client",
            JobProgress::Incoming { given_up: true, .. } => return None,
            JobProgress::Incoming { .. } => "was never accepted",
        };
        Some(format!("job {} {problem}", id.0))
    })
}

pub(super) fn find_leak(world: &World) -> Option<String> {
    let is_exempt = |id: JobId| gone_count(world) > 0 && is_excused(world, world.job(id));
    let may_be_pending = |id: JobId| may_stay_unaccepted(world, world.job(id));
    let must_be_empty = gone_count(world) == 0 && !world.job_ids().any(may_be_pending);
    for (index, site) in world.sites().iter().enumerate().filter(|(_, site)| site.is_up()) {
        let view = site.logic().view();
        if let Some((requester, job, reserved)) = site.station.volatile.promises.all().next() {
            let (pages, lines) = (reserved.room.get(), reserved.lines());
            let reserved =
                format!("{} and {}", format_count(pages, "page"), format_count(lines, "line"));
            return Some(format!(
                "s{index} still reserves {reserved} for s{}'s job {}",
                requester.0, job.0
            ));
        }
        if view.promised > 0 {
            return Some(format!("s{index} still holds a reservation"));
        }
        if let Some(job) =
            site.station.storage.jobs().find(|&job| !is_exempt(job) && !may_be_pending(job))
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
    let unfinished = world.transfers().iter().find(|transfer| !may_be_pending(transfer.tie.job));
    unfinished.map(|transfer| format!("the transfer {} is still in progress", transfer.tie))
}
