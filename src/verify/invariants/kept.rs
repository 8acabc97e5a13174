//! No accepted job is lost while fewer than `copies` of its complete copies are gone for good.
//!
//! This is lenient where servers can't know better:
//!
//! - A lost copy counts as replaced only if another has been made since, and if a server that runs
//!   owns the job. Its owner may have handed the job to a peer whose storage has failed since.
//! - A lost copy does not count as replaced while a server that runs relies on it. Say that a peer
//!   confirms a copy and dies. The server believes that its own copy and the peer's are safe, and
//!   has a helper drop a third. If its own storage then fails, too, two copies are gone, which is
//!   allowed. The server can't ask the peer before, since it learns of the death only when
//!   heartbeats are missing.
//! - A terminal may have given its document to a server that can't make a second copy, and have had
//!   the result from another server. The document may stay at the first one: neither can know.

use crate::verify::world::World;

pub(super) fn broken(world: &World) -> Option<String> {
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let kept = !job.accepted
            || job.is_delivered()
            || job.given_up
            || job.copies_lost >= world.copies()
            || world.holders(id).next().is_some()
            || world.whole_on_its_way(id);
        (!kept).then(|| {
            format!(
                "job {} was accepted, but no server has it (copies lost to faults: {})",
                id.0, job.copies_lost
            )
        })
    })
}
