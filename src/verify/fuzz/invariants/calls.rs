//! Invariants about dialling. Each applies only to protocols that declare the guarantee.
//!
//! - No call is made outside a fax's send window, the times at which it may be dialled.
//! - No server exceeds its `dials` limit for a fax.
//! - No fax is in doubt (its delivery status unknown) without a call.

use super::ObservedRun;
use crate::simulation::JobFacts;
use crate::verify::plurals::format_times;

pub(super) fn find_call_outside_window(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
) -> Option<String> {
    let server =
        run.caller_outside_send_window(job.id).filter(|_| run.observer().guarantees.send_times)?;
    Some(format!(
        "{} dials job {} before its `send-at` time or outside its `hours`",
        run.name_of(server),
        job.id.0
    ))
}

pub(super) fn find_excess_calls(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let server = run.server_in_call(job.id).filter(|_| run.observer().guarantees.dial_limit)?;
    let calls = *run.observer().calls.get(&(job.id, server))?;
    let limit = run.scenario().servers[server.index()].dials;
    (calls > limit).then(|| {
        format!(
            "{} dials job {} {}, but the limit is {limit}",
            run.name_of(server),
            job.id.0,
            format_times(calls)
        )
    })
}

/// Reports a fax that is in doubt although it was never dialled or handed over to a peer.
///
/// This is checked only if the server can know that it never made the call. The protocol must be
/// told when a requested call is not made (`takes_back_dials`). The run must also have no mid-step
/// crashes, pauses, disk failures or second copies.
#[inline]
pub(super) fn find_doubt_without_call(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let observer = run.observer();
    let knows_if_dialled = observer.takes_back_dials
        && !observer.may_lose_dials
        && observer.storages_failed == 0
        && observer.copies == 1;
    (knows_if_dialled
        && observer.in_doubt.contains(&job.id)
        && !observer.dialled_or_handed_over.contains(&job.id))
    .then(|| format!("job {} is in doubt, but was never dialled or handed over", job.id.0))
}
