//! What holds at rest: every fault is repaired, nothing gets lost any more, and terminals have
//! asked for their documents. Then every job is settled, its client knows the result, and nothing
//! is left behind. There are exceptions:
//!
//! - Jobs may be unsettled if as many servers are gone for good as there are copies.
//! - New jobs need not be accepted if storages may be too small, or too few servers are left.
//! - Where all servers work from one store, a server that is gone excuses only the jobs for which
//!   its own terminal would ask it. Jobs to be sent are excused only if all servers are gone.

use crate::ids::JobId;
use crate::verify::wording::{counted, jobs};
use crate::verify::world::{Client, Job, Journey, State, World};

fn gone(world: &World) -> u32 {
    world.sites().iter().filter(|site| site.state == State::Gone).count() as u32
}

fn home_is_gone(world: &World, job: &Job) -> bool {
    world.sites()[job.home().index()].state == State::Gone
}

/// Whether the job need not be accepted.
fn may_wait(world: &World, job: &Job) -> bool {
    let too_few_left = (world.sites().len() as u32 - gone(world)) < world.copies();
    let home_is_gone = home_is_gone(world, job);
    !job.accepted
        && match job.journey {
            Journey::Incoming { client: None, given_up: true, .. } => false,
            // (The terminal may have been told a result by a server that has taken the job over.)
            Journey::Outgoing { .. } | Journey::Incoming { client: Some(_), .. } => {
                let nobody_takes_it = home_is_gone && world.queue().is_some();
                nobody_takes_it || too_few_left || !world.has_ample_room()
            }
            Journey::Incoming { .. } => home_is_gone || too_few_left || !world.has_ample_room(),
        }
}

/// Whether the job may be lost, or its terminal has no server to ask for it, since servers are gone
/// for good.
fn excused(world: &World, job: &Job) -> bool {
    let may_be_gone = match world.queue() {
        None => gone(world) >= world.copies(),
        Some(_) => match job.journey {
            Journey::Outgoing { .. } => gone(world) as usize + 1 == world.sites().len(),
            Journey::Incoming { .. } => home_is_gone(world, job),
        },
    };
    may_be_gone || job.copies_lost >= world.copies() || may_wait(world, job)
}

pub(super) fn unsettled(world: &World) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let why = match &job.journey {
            _ if excused(world, job) => return None,
            _ if job.sender().is_some_and(|client| client != Client::Done) => "was never accepted",
            // The job has expired.
            Journey::Incoming { .. } if job.given_up => return None,
            Journey::Outgoing { .. } if !job.accepted => return None,
            // The server that has the result reports it, or its mirror if there still is one.
            Journey::Outgoing { reports, deliveries: 1.., .. }
                if reports.is_empty() && gone(world) > 0 && job.copies_lost > 0 =>
            {
                return None;
            }
            Journey::Outgoing { reports, .. } if reports.is_empty() => {
                "has no result at its client"
            }
            Journey::Incoming { shown: true, .. } | Journey::Outgoing { .. } => return None,
            Journey::Incoming { .. } if job.accepted => "never reached its client",
            Journey::Incoming { given_up: true, .. } => return None,
            Journey::Incoming { .. } => "was never accepted",
        };
        Some(format!("job {} {why}", id.0))
    })
}

pub(super) fn left_behind(world: &World) -> Option<String> {
    let excuses = |id: JobId| gone(world) > 0 && excused(world, world.job(id));
    let waits = |id: JobId| may_wait(world, world.job(id));
    let nobody_waits = gone(world) == 0 && !world.job_ids().any(waits);
    for (number, site) in world.sites().iter().enumerate().filter(|(_, site)| site.is_up()) {
        let view = site.logic().view();
        if let Some((asker, job, what)) = site.station.volatile.promises.all().next() {
            let (pages, lines) = (what.room.get(), what.lines());
            let what = format!("{} and {}", counted(pages, "page"), counted(lines, "line"));
            return Some(format!(
                "s{number} still reserves {what} for s{}'s job {}",
                asker.0, job.0
            ));
        }
        if view.promised > 0 {
            return Some(format!("s{number} still holds a reservation"));
        }
        if let Some(job) = site.station.storage.jobs().find(|&job| !excuses(job) && !waits(job)) {
            let pages = world.pages(number.into(), job);
            return Some(format!(
                "s{number} still stores {} of job {}",
                counted(pages, "page"),
                job.0
            ));
        }
        if view.jobs > 0 && nobody_waits {
            return Some(format!("s{number} still has {}", jobs(view.jobs)));
        }
    }
    let moving = world.transfers().iter().find(|transfer| !waits(transfer.tie.job));
    moving.map(|transfer| format!("the transfer {} is still in progress", transfer.tie))
}
