//! Invariant: an accepted job is lost only if faults have destroyed as many complete copies of it
//! as the protocol's `copies` setting requires. A lost copy stops counting against the job once it
//! has been replaced.
//!
//! The check is lenient where servers cannot know better:
//!
//! - A lost copy counts as replaced only if a new copy has been made since and a running server
//!   owns the job. A new copy alone is not enough, because ownership may have passed to a peer
//!   whose disk has since failed.
//! - A lost copy does not count as replaced while a running server relies on it. Suppose that a
//!   peer confirms a copy and then dies. The server detects the death only later, through missed
//!   heartbeats. Until then it believes that its own copy and the peer's are safe, and tells a
//!   helper (a peer to which it had handed the job) to drop a third. If the server's own disk then
//!   fails, two copies have been lost, so losing the job is allowed.
//! - A client may have submitted its document to a server that cannot make a second copy, and
//!   received the result from another server. The document may then stay on the first server,
//!   because neither server can detect this.

use crate::verify::exemptions::{Exemption, ExemptionUses};
use crate::verify::world::World;

pub(super) fn find_violation(world: &World, uses: &mut ExemptionUses) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let is_satisfied = !job.accepted
            || job.is_delivered()
            || job.given_up
            || world.holders(id).next().is_some()
            || world.has_complete_copy_in_flight(id)
            || uses
                .excuse(id, (job.copies_lost >= world.copies()).then_some(Exemption::LostCopies));
        (!is_satisfied).then(|| {
            format!(
                "job {} was accepted, but no server has it (copies lost to faults: {})",
                id.0, job.copies_lost
            )
        })
    })
}

/// Reports an accepted job that the loss of one failure domain would destroy, although nothing has
/// kept a server outside it from storing a copy.
pub(super) fn find_copies_in_one_domain(world: &World, uses: &mut ExemptionUses) -> Option<String> {
    let rack = world.rack().filter(|_| world.has_ample_space())?;
    let id = world.job_ids().find(|&id| {
        let job = world.job(id);
        let is_open = job.accepted && !job.is_delivered() && !job.given_up;
        is_open
            && world.holders(id).all(|holder| rack.contains(&holder))
            && !uses.excuse(id, world.calls().is_disrupted(id).then_some(Exemption::DisruptedCopy))
    })?;
    Some(format!("job {} is stored only on s0 and s1, which share a failure domain", id.0))
}
