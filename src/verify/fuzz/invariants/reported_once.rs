//! Invariant: a terminal gets one result per job. It may get another only if the job is in doubt,
//! meaning that a server could not tell whether it was delivered. A job reported as sent has been
//! delivered.

use super::ObservedRun;
use crate::protocol::CallResult;
use crate::simulation::JobFacts;

#[inline]
pub(super) fn find_violation(run: &ObservedRun<'_>, job: &JobFacts<'_>) -> Option<String> {
    let observer = run.observer();
    // After an outage, one server may know a result of which another can only say that it is unknown.
    let has_unknown = job.reports.contains(&CallResult::Unknown) && observer.ledger.is_disrupted();
    if job.reports.len() > 1 + usize::from(has_unknown)
        && !observer.in_doubt.contains(&job.id)
        && !observer.ledger.is_exempt(job.id)
    {
        return Some(format!(
            "the client of job {} received several results: {:?}",
            job.id.0, job.reports
        ));
    }
    let is_false_success = job.deliveries == 0 && job.reports.contains(&CallResult::Sent);
    is_false_success.then(|| format!("job {} was reported as sent, but never delivered", job.id.0))
}
