//! Every wait has something that ends it:
//!
//! - a job: an answer of the driver (a diagnosis, a coding, a call, a page or a transfer), a timer
//!   for this job, or the request of its terminal
//! - what is reserved for a peer: a lease, or the document
//! - a peer that may fall silent: a timer
//!
//! Where there is a queue, it has a timer for each server that it has heard, and servers wait for
//! its messages. The queue's own jobs wait for a line, for a server or for a terminal.

use crate::ids::{JobId, ServerId};
use crate::protocol::{Assumptions, Node, Timer};
use crate::station::Reservation;
use crate::verify::wording::counted;
use crate::verify::world::{Journey, Mail, Parcel, TransferKey, World};

/// Checks only protocols that promise this. The rules of the patent's text, for instance, wait for
/// parts of their own without a timer.
pub(super) fn broken(world: &World) -> Option<String> {
    let Assumptions { waits_end, has_queue, .. } = world.rules().assumptions();
    if !waits_end {
        return None;
    }
    let running = (0..world.sites().len()).filter(|&at| world.sites()[at].is_up());
    running.map(ServerId::from).find_map(|id| match (has_queue, world.is_queue(id)) {
        (false, _) => jobs(world, id).or_else(|| set_aside(world, id)).or_else(|| peers(world, id)),
        (true, true) => peers(world, id),
        (true, false) => jobs(world, id),
    })
}

fn jobs(world: &World, id: ServerId) -> Option<String> {
    let site = &world.sites()[id.index()];
    let view = site.logic().view();
    // A job that waits for a line gets the next one that is idle.
    let jobs = view.jobs - view.waiting_for_line;
    let with_an_end = || world.job_ids().filter(|&job| has_an_end(world, id, job)).count();
    (jobs > 0 && jobs > with_an_end()).then(|| {
        format!(
            "a job on s{} is waiting with no timer or pending event ({} there)",
            id.0,
            counted(view.jobs as u64, "job")
        )
    })
}

fn set_aside(world: &World, id: ServerId) -> Option<String> {
    let site = &world.sites()[id.index()];
    let ends = |&(asker, job, _): &(ServerId, JobId, Reservation)| {
        let is_its = |tie: TransferKey| (tie.from, tie.to, tie.job) == (asker, id, job);
        site.station.volatile.timers.contains_key(&Timer::Lease { asker, job })
            || site.station.storage.has(job)
            || world.transfers().iter().any(|transfer| transfer.begun && is_its(transfer.tie))
    };
    let (asker, job, _) = site.station.volatile.promises.all().find(|promise| !ends(promise))?;
    Some(format!(
        "s{} holds a reservation for s{}'s job {} that never expires",
        id.0, asker.0, job.0
    ))
}

fn peers(world: &World, id: ServerId) -> Option<String> {
    let site = &world.sites()[id.index()];
    let others = (0..world.sites().len()).map(ServerId::from).filter(|&other| other != id);
    // The queue watches a silent server again from its next heartbeat on.
    let is_unheard = |peer: ServerId| {
        let heartbeat = world.sites()[peer.index()].logic().heartbeat();
        world.is_queue(id) && heartbeat.is_some_and(|it| site.logic().heeds(peer, &it))
    };
    let is_watched =
        |peer| site.station.volatile.timers.contains_key(&Timer::Silence(peer)) || is_unheard(peer);
    let unwatched = others.into_iter().find(|&peer| !is_watched(peer));
    unwatched.map(|peer| format!("s{} has no heartbeat timeout for s{}", id.0, peer.0))
}

/// Whether a job's wait at this server has an end.
fn has_an_end(world: &World, id: ServerId, job: JobId) -> bool {
    let site = &world.sites()[id.index()];
    let is_moving = |tie: TransferKey| tie.job == job && (tie.from == id || tie.to == id);
    let is_told = match &world.job(job).journey {
        Journey::Incoming { told, .. } => !told.is_empty(),
        Journey::Outgoing { .. } => false,
    };
    let is_word = |mail: &Mail| {
        let parcel = mail.parcel;
        mail.to == Node::Server(id)
            && matches!(parcel, Parcel::Message(message) if message.job() == Some(job))
    };
    is_told
        || world.job(job).call_at(id).is_some()
        || site.station.volatile.timers.keys().any(|timer| timer.job() == Some(job))
        || site.diagnoses.iter().any(|diagnosis| diagnosis.subject.job() == Some(job))
        || site.coding.contains(&job)
        || site.station.is_waiting_for_image(job)
        || site.station.destinations.has(job)
        || site.calls.contains_key(&job)
        || world.transfers().iter().any(|transfer| is_moving(transfer.tie))
        || world.queue().is_some() && world.mail().iter().any(is_word)
}
