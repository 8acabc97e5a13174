//! No call is made outside a fax's send window, no server makes more calls for a fax than its `dials`, and none doubts a call
//! that it never made. These hold only for protocols that declare them.

use super::Run;
use crate::simulation::JobFacts;
use crate::verify::wording::times;

pub(super) fn outside_window(run: &Run<'_>, job: &JobFacts<'_>) -> Option<String> {
    let server =
        run.caller_outside_window(job.id).filter(|_| run.observer().guarantees.send_times)?;
    Some(format!(
        "{} dials job {} before its `send-at` time or outside its `hours`",
        run.name_of(server),
        job.id.0
    ))
}

pub(super) fn surplus(run: &Run<'_>, job: &JobFacts<'_>) -> Option<String> {
    let server = run.caller_of(job.id).filter(|_| run.observer().guarantees.dial_limit)?;
    let calls = *run.observer().calls.get(&(job.id, server))?;
    let limit = run.scenario().servers[server.index()].dials;
    (calls > limit).then(|| {
        format!(
            "{} dials job {} {}, but the limit is {limit}",
            run.name_of(server),
            job.id.0,
            times(calls)
        )
    })
}

/// A server that takes dials back knows that a fax which has never left it was not sent.
pub(super) fn groundless_doubt(run: &Run<'_>, job: &JobFacts<'_>) -> Option<String> {
    let watch = run.observer();
    let can_know = watch.takes_back_dials
        && !watch.may_lose_dials
        && watch.storages_failed == 0
        && watch.copies == 1;
    (can_know && watch.in_doubt.contains(&job.id) && !watch.have_left.contains(&job.id))
        .then(|| format!("job {} is in doubt, but was never dialled or handed over", job.id.0))
}
