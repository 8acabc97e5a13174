//! Invariant: a remote fax machine receives a fax twice only if a server has first declared the job
//! in doubt, meaning that the server cannot tell whether the fax was delivered. The
//! [ledger](crate::verify::ledger) checks that such doubt has a cause.

use super::ObservedRun;
use crate::simulation::JobFacts;
use crate::verify::plurals::format_times;

#[inline]
pub(super) fn find_violation(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let observer = run.observer();
    let is_duplicate_allowed =
        || observer.in_doubt.contains(&job.id) || observer.ledger.is_exempt(job.id);
    (job.deliveries > 1 && !is_duplicate_allowed())
        .then(|| format!("job {} was delivered {}", job.id.0, format_times(job.deliveries)))
}
