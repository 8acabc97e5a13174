//! Invariant: a draining server eventually has no jobs of its own, provided that enough other
//! servers are in service and have disk space. The server may keep mirror copies of its peers'
//! jobs, documents that a peer also stores, and jobs that peers have handed over.

use crate::verify::plurals::format_jobs;
use crate::verify::world::World;

pub(super) fn find_violation(world: &World) -> Option<String> {
    let in_service =
        world.sites().iter().filter(|site| site.is_up() && !site.draining).count() as u32;
    let any_job_lost = world.jobs().iter().any(|job| job.copies_lost >= world.copies());
    if in_service <= world.copies() || any_job_lost || !world.has_ample_space() {
        return None;
    }
    let draining =
        world.sites().iter().enumerate().filter(|(_, site)| site.is_up() && site.draining);
    draining.map(|(index, site)| (index, site.logic().view())).find_map(|(index, view)| {
        let remaining = view.jobs.saturating_sub(view.mirrored + view.helping + view.safe);
        (remaining > 0).then(|| format!("s{index} still has {} of its own", format_jobs(remaining)))
    })
}
