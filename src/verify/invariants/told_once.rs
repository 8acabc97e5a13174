//! A terminal gets one result for a job, and another only if the job is in doubt. The result comes
//! from one server; it may come again from the same server, or from one that can't know of the first report, since it has
//! taken the job over, or nobody can tell whether the job was sent. A job that is reported as sent has been delivered.

use std::collections::BTreeSet;

use crate::ordering::CollectByInsertion as _;
use crate::protocol::CallResult;
use crate::verify::world::{Journey, World};

pub(super) fn broken(world: &World) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let Journey::Outgoing { deliveries, reports, .. } = &job.journey else { return None };
        let results: BTreeSet<CallResult> =
            reports.iter().map(|&(_, result)| result).collect_by_insertion();
        let may_come_twice = job.in_doubt || job.taken_over;
        if results.len() > 1 && !job.in_doubt || reports.len() > 1 && !may_come_twice {
            return Some(format!(
                "the client of job {} received several results: {reports:?}",
                id.0
            ));
        }
        let not_sent = results.contains(&CallResult::Sent) && *deliveries == 0;
        not_sent.then(|| format!("job {} was reported as sent, but never delivered", id.0))
    })
}
