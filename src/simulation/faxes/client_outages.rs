//! Clients that are down, and so submit and read nothing.
//!
//! Their faxes are still generated, because the random numbers of a fax follow from its ID. All other
//! traffic therefore stays the same.
//!
//! Faxes from a rate or a log are not offered. Those that are scheduled with `at`, or come from a finite number of
//! `sources`, are submitted together at the repair and timed from then. An interrupted upload starts again.

use super::jobs::{Circulation, Direction, SubmissionState};
use super::multi_recipient::due_and_expiry;
use super::references::JobRef;
use crate::base::ids::{ClientId, JobId, Part};
use crate::base::ordering::StableSort as _;
use crate::protocol::Node;
use crate::record::causes::Cause;
use crate::record::events::Annotation;
use crate::scenario::Arrivals;
use crate::simulation::Core;

/// The work that clients take up after their repair.
#[derive(Default)]
pub(super) struct SuspendedWork {
    /// Faxes that have not been offered yet.
    scheduled: Vec<JobId>,
    uploads: Vec<JobRef>,
    reads: Vec<JobRef>,
}

pub(super) fn is_down(run: &Core<'_, '_>, client: ClientId) -> bool {
    run.outages.down().contains(&Part::Client(client))
}

/// Keeps a new fax from being offered if its sender is down. Returns whether it did.
#[cold]
pub(super) fn withholds(run: &mut Core<'_, '_>, id: JobId) -> bool {
    let fax = run.faxes.get(id);
    if fax.direction == Direction::Incoming || !is_down(run, fax.sender) {
        return false;
    }
    let fax = run.faxes.get_mut(id);
    (fax.is_withheld, fax.counted) = (true, false);
    // One of a finite number of senders has no next fax before this one has ended.
    if let Arrivals::At { .. } | Arrivals::Sources { .. } =
        run.context.scenario.traffic[fax.source as usize].arrivals
    {
        run.faxes.suspended.scheduled.push(id);
        return true;
    }
    let mut dropped = Some(id);
    while let Some(id) = dropped {
        count_fax(run);
        let fax = run.faxes.get_mut(id);
        (fax.is_withheld, fax.origin_ref) = (true, None);
        dropped = match fax.circulation {
            Circulation::Forward { next, .. } => next,
            Circulation::Inactive => None,
        };
    }
    true
}

fn count_fax(run: &mut Core<'_, '_>) {
    if run.context.measures_arrivals() {
        run.emit_annotation(Annotation::NotSubmitted);
    }
}

/// Counts the scheduled faxes whose client is still down at the end of the run.
pub(crate) fn count_held_faxes(run: &mut Core<'_, '_>) {
    for _ in 0..run.faxes.suspended.scheduled.len() {
        count_fax(run);
    }
}

/// Puts off the upload of an offered fax if its sender is down. Returns whether it did.
#[cold]
pub(crate) fn holds_upload(run: &mut Core<'_, '_>, id: JobId) -> bool {
    let is_held = is_down(run, run.faxes.get(id).sender);
    if is_held {
        let fax = run.faxes.reference(id);
        run.faxes.suspended.uploads.push(fax);
        run.accounts().charge_time_to(id, Cause::Transfer);
    }
    is_held
}

/// Puts off the request for a received fax if its recipient is down. Returns whether it did.
pub(super) fn holds_read(run: &mut Core<'_, '_>, id: JobId) -> bool {
    let is_held = is_down(run, run.faxes.get(id).client);
    if is_held {
        let fax = run.faxes.reference(id);
        run.faxes.suspended.reads.push(fax);
    }
    is_held
}

/// Ends the uploads and requests of `client`, which has just failed. Its timers repeat the requests.
pub(crate) fn interrupt(run: &mut Core<'_, '_>, client: ClientId) {
    let mut uploads = run.lans.sessions().submissions();
    uploads.retain(|&(id, _)| run.faxes.get(id).sender == client);
    for &(id, _) in &uploads {
        holds_upload(run, id);
    }
    run.drop_transfers(run.lans.sessions().transfers_from(Node::Client(client)));
    // Other submissions may have been queued behind these.
    for (id, _) in uploads {
        run.servers.notify_space_freed(&mut run.context, run.faxes.get(id).home);
    }
}

/// Takes up all suspended work. That of clients which are still down is suspended again.
pub(crate) fn resume(run: &mut Core<'_, '_>) {
    let SuspendedWork { scheduled, uploads, mut reads } = std::mem::take(&mut run.faxes.suspended);
    for upload in uploads {
        let fax = run.faxes.get(upload.id());
        let is_open = if run.context.clients_know_jobs() {
            fax.submission() != SubmissionState::Released
        } else {
            fax.outcome.is_none()
        };
        if is_open {
            run.submit_document(upload.id());
        }
    }
    for id in scheduled {
        let context = &run.context;
        let fax = run.faxes.get_mut(id);
        (fax.due, fax.expires) =
            due_and_expiry(context.scenario, fax.source, fax.direction, fax.due.max(context.now));
        (fax.is_withheld, fax.arrived, fax.counted) =
            (false, context.now, context.measures_arrivals());
        fax.options.deferred = fax.due > context.now;
        run.record_arrival(id);
        run.start_submission(id);
    }
    reads.stable_sort_by_key(JobRef::id);
    reads.dedup_by_key(|read| read.id());
    for read in reads {
        run.request_image(read.id());
    }
}
