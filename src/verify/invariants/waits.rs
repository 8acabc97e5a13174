//! Invariant: every wait has an event that will end it.
//!
//! - A waiting job has a timer, an expected request from its client, or an operation in progress: a
//!   diagnosis (a check of the server's resources), encoding, a call, a page or a transfer.
//! - A reservation for a peer has a lease timer, or its document is arriving or stored.
//! - A server has a heartbeat timeout for each of its peers.
//!
//! With a shared queue, the queue has a timeout for each server that it has heard from, and servers
//! may wait for the queue's messages. The queue's own jobs are not checked: they wait for a line, a
//! server or a client.

use crate::base::ids::{JobId, ServerId};
use crate::base::words::format_count;
use crate::node::station::Reservation;
use crate::protocol::{Assumptions, Node, Timer};
use crate::verify::plurals::format_job_ids;
use crate::verify::world::{Envelope, JobProgress, Payload, TransferKey, World};

/// Checks only protocols that declare this guarantee. The patent's protocol, for example, does not
/// declare it: a job that waits for one of its server's own resources has no timer.
pub(super) fn find_violation(world: &World) -> Option<String> {
    let Assumptions { waits_end, has_queue, .. } = world.policy().assumptions();
    if !waits_end {
        return None;
    }
    let running = (0..world.hosts().len()).filter(|&index| world.hosts()[index].is_up());
    running.map(ServerId::from).find_map(|id| match (has_queue, world.is_queue(id)) {
        (false, _) => find_stalled_job(world, id)
            .or_else(|| find_endless_reservation(world, id))
            .or_else(|| find_unmonitored_peer(world, id)),
        (true, true) => find_unmonitored_peer(world, id),
        (true, false) => find_stalled_job(world, id),
    })
}

fn find_stalled_job(world: &World, id: ServerId) -> Option<String> {
    let host = &world.hosts()[id.index()];
    let view = host.logic().view();
    // A job that waits for a line needs no timer: it gets the next idle line.
    let needing_wakeup = view.jobs - view.waiting_for_line;
    let count_with_wakeup = || world.job_ids().filter(|&job| has_wakeup(world, id, job)).count();
    if needing_wakeup == 0 || needing_wakeup <= count_with_wakeup() {
        return None;
    }
    let mut stalled: Vec<_> = world.job_ids().filter(|&job| !has_wakeup(world, id, job)).collect();
    if stalled.is_empty() {
        // The node keeps several records of one fax.
        stalled.extend(world.job_ids());
    }
    Some(format!(
        "{} is waiting on s{} with no timer or pending event ({} there)",
        format_job_ids(stalled, "or"),
        id.0,
        format_count(view.jobs as u64, "job")
    ))
}

fn find_endless_reservation(world: &World, id: ServerId) -> Option<String> {
    let host = &world.hosts()[id.index()];
    let will_end = |&(requester, job, _): &(ServerId, JobId, Reservation)| {
        let is_for_reservation =
            |key: TransferKey| (key.from, key.to, key.job) == (requester, id, job);
        host.station.volatile.timers.contains_key(&Timer::Lease { asker: requester, job })
            || host.station.disk.has(job)
            || world
                .transfers()
                .iter()
                .any(|transfer| transfer.begun && is_for_reservation(transfer.tie))
    };
    let (requester, job, _) =
        host.station.volatile.reservations.all().find(|reservation| !will_end(reservation))?;
    Some(format!(
        "s{} holds a reservation for s{}'s job {} that never expires",
        id.0, requester.0, job.0
    ))
}

fn find_unmonitored_peer(world: &World, id: ServerId) -> Option<String> {
    let host = &world.hosts()[id.index()];
    let others = (0..world.hosts().len()).map(ServerId::from).filter(|&other| other != id);
    // The queue needs no timeout for a server that it already considers silent. That server's next
    // heartbeat makes the queue resume monitoring it.
    let awaits_heartbeat = |peer: ServerId| {
        let heartbeat = world.hosts()[peer.index()].logic().heartbeat();
        world.is_queue(id) && heartbeat.is_some_and(|it| host.logic().heeds(peer, &it))
    };
    let is_monitored = |peer| {
        host.station.volatile.timers.contains_key(&Timer::Silence(peer)) || awaits_heartbeat(peer)
    };
    let unmonitored = others.into_iter().find(|&peer| !is_monitored(peer));
    unmonitored.map(|peer| format!("s{} has no heartbeat timeout for s{}", id.0, peer.0))
}

/// Returns whether a pending event will end the wait of `job` at server `id`.
fn has_wakeup(world: &World, id: ServerId, job: JobId) -> bool {
    let host = &world.hosts()[id.index()];
    let involves_job = |key: TransferKey| key.job == job && (key.from == id || key.to == id);
    // A client that has been notified of a received fax will request it.
    let is_client_notified = match &world.job(job).progress {
        JobProgress::Incoming { told, .. } => !told.is_empty(),
        JobProgress::Outgoing { .. } => false,
    };
    let is_about_job = |envelope: &Envelope| {
        let payload = envelope.parcel;
        envelope.to == Node::Server(id)
            && matches!(payload, Payload::Message(message) if message.job() == Some(job))
    };
    is_client_notified
        || world.job(job).call_at(id).is_some()
        || host.station.volatile.timers.keys().any(|timer| timer.job() == Some(job))
        || host.diagnoses.iter().any(|diagnosis| diagnosis.subject.job() == Some(job))
        || host.coding.contains(&job)
        || host.station.is_waiting_for_image(job)
        || host.station.destinations.has(job)
        || host.calls.contains_key(&job)
        || world.transfers().iter().any(|transfer| involves_job(transfer.tie))
        || world.queue().is_some() && world.in_flight().iter().any(is_about_job)
}
