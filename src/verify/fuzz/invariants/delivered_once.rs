//! Invariant: a facsimile receives a document twice only if a server has first declared the
//! delivery in doubt, and never with at-most-once delivery.

use super::ObservedRun;
use crate::simulation::JobFacts;
use crate::verify::plurals::format_times;

pub(super) fn find_violation(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let observer = run.observer();
    let is_duplicate_allowed = || observer.may_doubt && observer.in_doubt.contains(&job.id);
    (job.deliveries > 1 && !is_duplicate_allowed())
        .then(|| format!("job {} was delivered {}", job.id.0, format_times(job.deliveries)))
}
