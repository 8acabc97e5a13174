//! Invariants about dialling: no call is made outside a fax's send window, no server exceeds its
//! `dials` limit for a fax, and no fax is in doubt (its delivery status unknown) without a call.
//! Each applies only to protocols that declare the guarantee.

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

/// Reports a fax that is in doubt although it was never dialled or handed over to a peer. This is
/// checked only with `takes_back_dials`, under which the protocol is told when a requested call was
/// not made. The server then knows that the fax was not sent.
pub(super) fn find_doubt_without_call(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let observer = run.observer();
    let knows_if_dialled = observer.takes_back_dials
        && !observer.may_lose_dials
        && observer.storages_failed == 0
        && observer.copies == 1;
    (knows_if_dialled
        && observer.in_doubt.contains(&job.id)
        && !observer.dispatched.contains(&job.id))
    .then(|| format!("job {} is in doubt, but was never dialled or handed over", job.id.0))
}
