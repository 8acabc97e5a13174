//! A facsimile may get a document twice only if a server has said before that nobody can tell
//! whether it has arrived, and never with at-most-once delivery.

use super::Run;
use crate::simulation::JobFacts;
use crate::verify::wording::times;

pub(super) fn broken(run: &Run<'_>, job: &JobFacts<'_>) -> Option<String> {
    let watch = run.observer();
    let may_be = || watch.may_doubt && watch.in_doubt.contains(&job.id);
    (job.deliveries > 1 && !may_be())
        .then(|| format!("job {} was delivered {}", job.id.0, times(job.deliveries)))
}
