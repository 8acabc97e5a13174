//! Invariant: a client gets one result per job. It may get another only if the job is in doubt,
//! meaning that a server could not tell whether it was delivered. A job reported as sent has been
//! delivered.

use super::ObservedRun;
use crate::protocol::CallResult;
use crate::simulation::JobFacts;
use crate::verify::exemptions::ExemptionUses;

#[inline]
pub(super) fn find_violation(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
    uses: &mut ExemptionUses,
) -> Option<String> {
    let observer = run.observer();
    if job.reports.len() > 1
        && !observer.in_doubt.contains(&job.id)
        && !uses.excuse(job.id, observer.ledger.second_result(job.id, job.reports))
    {
        return Some(format!(
            "the client of job {} received several results: {:?}",
            job.id.0, job.reports
        ));
    }
    None
}

#[inline]
pub(super) fn find_false_success(job: &JobFacts<'_>) -> Option<String> {
    let is_false_success = job.deliveries == 0 && job.reports.contains(&CallResult::Sent);
    is_false_success.then(|| format!("job {} was reported as sent, but never delivered", job.id.0))
}
