//! Invariant: a remote fax machine receives a fax twice only if a server has first declared the job
//! in doubt, meaning that the server cannot tell whether the fax was delivered. The
//! [ledger](crate::verify::ledger) checks that such doubt has a cause.

use super::ObservedRun;
use crate::simulation::JobFacts;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::plurals::format_times;

#[inline]
pub(super) fn find_violation(
    run: &ObservedRun<'_>,
    job: &JobFacts<'_>,
    uses: &mut ExemptionUses,
) -> Option<String> {
    let observer = run.observer();
    let is_undeclared = job.deliveries > 1 && !observer.in_doubt.contains(&job.id);
    (is_undeclared && !uses.excuse(job.id, observer.ledger.disagreement(job.id)))
        .then(|| format!("job {} was delivered {}", job.id.0, format_times(job.deliveries)))
}
