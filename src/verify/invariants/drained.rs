//! Invariant: a draining server eventually has no jobs of its own, provided that enough other
//! servers are in service and have disk space. The server may keep second copies of its peers'
//! jobs, documents that a peer also stores, and jobs that peers have handed over to it.

use crate::verify::plurals::format_jobs;
use crate::verify::world::World;

pub(super) fn find_violation(world: &World) -> Option<String> {
    let in_service_count =
        world.hosts().iter().filter(|host| host.is_up() && !host.draining).count() as u32;
    let lost_jobs = world.jobs().iter().filter(|job| job.copies_lost >= world.copies()).count();
    if in_service_count <= world.copies() || !world.has_ample_space() {
        return None;
    }
    let draining =
        world.hosts().iter().enumerate().filter(|(_, host)| host.is_up() && host.draining);
    draining.map(|(index, host)| (index, host.logic().view())).find_map(|(index, view)| {
        // Subtract the jobs that may stay: second copies (`mirrored`), jobs handed over by peers
        // (`helping`), and received faxes that a peer also stores (`safe`).
        let own_jobs =
            view.jobs.saturating_sub(view.mirrored + view.helping + view.safe + lost_jobs);
        if own_jobs == 0 {
            return None;
        }
        let faxes = world.calls().describe_faxes_of(index.into());
        Some(format!("s{index} still has {} of its own; {faxes}", format_jobs(own_jobs)))
    })
}
