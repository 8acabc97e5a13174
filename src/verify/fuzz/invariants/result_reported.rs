//! Invariant: a finished job is not discarded before its client has the result, unless its document
//! was lost with a disk.

use super::ObservedRun;
use super::durability::loss_exemption;
use crate::base::ids::JobId;
use crate::verify::exemptions::ExemptionUses;

pub(super) fn find_violation(
    run: &ObservedRun<'_>,
    unreported_jobs: &[JobId],
    uses: &mut ExemptionUses,
) -> Option<String> {
    let job = unreported_jobs.iter().find(|&&job| !uses.excuse(job, loss_exemption(run, job)))?;
    Some(format!("job {} ended and was discarded, but its client never got a result", job.0))
}
