//! Invariant: a recipient gets a fax twice only if a server has first declared the job in doubt,
//! meaning that it cannot tell whether the fax was delivered. The [ledger](crate::verify::ledger)
//! checks that such doubt has a cause, and that at-most-once delivery holds.

use crate::verify::exemptions::ExemptionUses;
use crate::verify::plurals::format_times;
use crate::verify::world::{JobProgress, World};

pub(super) fn find_violation(world: &World, uses: &mut ExemptionUses) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let JobProgress::Outgoing { deliveries, .. } = job.progress else { return None };
        (deliveries > 1 && !job.in_doubt && !uses.excuse(id, world.calls().disagreement(id)))
            .then(|| format!("job {} was delivered {}", id.0, format_times(deliveries)))
    })
}
