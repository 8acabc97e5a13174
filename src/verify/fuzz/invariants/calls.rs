//! Invariants about dialling. Each applies only to protocols that declare the guarantee.
//!
//! - No call is made outside a fax's send window, the times at which it may be dialled.
//! - No server exceeds its `dials` limit for a fax.
//! - No fax is in doubt (its delivery status unknown) without a call.

use super::ObservedRun;
use crate::simulation::JobFacts;
use crate::verify::exemptions::{Exemption, ExemptionUses};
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

/// Reports a fax that is in doubt although nobody can have dialled it. With two copies, that is one
/// that is not yet due. With one, it is one that was never dialled or handed over, provided that
/// the protocol is told when a requested call is not made (`takes_back_dials`).
#[inline]
pub(super) fn find_doubt_without_call(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
    uses: &mut ExemptionUses,
) -> Option<String> {
    let observer = run.observer();
    let id = job.id;
    if !observer.in_doubt.contains(&id) {
        return None;
    }
    if observer.guarantees.bounds_doubt && !run.is_due(id) {
        return Some(format!("job {} is in doubt, but is not yet due", id.0));
    }
    if !observer.takes_back_dials
        || observer.copies > 1
        || observer.dialled_or_handed_over.contains(&id)
    {
        return None;
    }
    let may_be_lost = observer.evidence.may_have_lost_dial(id, observer.ledger.holders(id));
    (!uses.excuse(id, may_be_lost.then_some(Exemption::LostDial)))
        .then(|| format!("job {} is in doubt, but was never dialled or handed over", id.0))
}
