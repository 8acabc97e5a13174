//! In the end, a server that is being drained has no jobs of its own. This holds if enough servers
//! are in use that have nothing to do with its jobs, and if they have room. The server may keep
//! second copies of its peers' jobs, documents that a peer has as well, and jobs that peers have
//! handed over.

use crate::verify::wording::jobs;
use crate::verify::world::World;

pub(super) fn broken(world: &World) -> Option<String> {
    let in_use = world.sites().iter().filter(|site| site.is_up() && !site.draining).count() as u32;
    let lost = world.jobs().iter().any(|job| job.copies_lost >= world.copies());
    if in_use <= world.copies() || lost || !world.has_ample_room() {
        return None;
    }
    let drained =
        world.sites().iter().enumerate().filter(|(_, site)| site.is_up() && site.draining);
    drained.map(|(number, site)| (number, site.logic().view())).find_map(|(number, view)| {
        let left = view.jobs.saturating_sub(view.mirrored + view.helping + view.safe);
        (left > 0).then(|| format!("s{number} still has {} of its own", jobs(left)))
    })
}
