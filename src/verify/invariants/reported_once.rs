//! Invariant: a client gets one result per job. It may get a different one only if the job is in
//! doubt, meaning that a server could not tell whether it was delivered. The same server may repeat
//! the result. A second server may report it only if the job was taken over or is in doubt, because
//! that server then cannot know of the first report. A job reported as sent has been delivered.

use std::collections::BTreeSet;

use crate::base::ordering::CollectByInsertion as _;
use crate::protocol::CallResult;
use crate::verify::exemptions::ExemptionUses;
use crate::verify::world::{JobProgress, World};

pub(super) fn find_violation(world: &World, uses: &mut ExemptionUses) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let JobProgress::Outgoing { reports, .. } = &job.progress else { return None };
        let results: BTreeSet<CallResult> =
            reports.iter().map(|&(_, result)| result).collect_by_insertion();
        let allows_second_reporter = job.in_doubt || job.taken_over;
        let has_conflict = results.len() > 1
            && !job.in_doubt
            && !uses.excuse(
                id,
                world.calls().second_result(id, &results.iter().copied().collect::<Vec<_>>()),
            );
        if has_conflict || reports.len() > 1 && !allows_second_reporter {
            let reports: Vec<_> = reports
                .iter()
                .map(|(server, result)| format!("{result:?} from s{}", server.0))
                .collect();
            let reports = reports.join(", ");
            return Some(format!("the client of job {} received several results: {reports}", id.0));
        }
        None
    })
}

pub(super) fn find_false_success(world: &World) -> Option<String> {
    for id in world.job_ids() {
        if let JobProgress::Outgoing { deliveries: 0, reports, .. } = &world.job(id).progress
            && reports.iter().any(|&(_, result)| result == CallResult::Sent)
        {
            return Some(format!("job {} was reported as sent, but never delivered", id.0));
        }
    }
    None
}
