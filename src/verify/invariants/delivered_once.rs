//! Invariant: with at-most-once delivery, a recipient never gets a fax twice. With at-least-once
//! delivery it may, but only if a server has first declared the job in doubt, meaning that the
//! server cannot tell whether the fax was delivered.

use crate::verify::plurals::format_times;
use crate::verify::world::{JobProgress, World};

pub(super) fn find_violation(world: &World) -> Option<String> {
    let at_most_once = world.rules().assumptions().at_most_once;
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let JobProgress::Outgoing { deliveries, .. } = job.journey else { return None };
        (deliveries > 1 && (at_most_once || !job.in_doubt))
            .then(|| format!("job {} was delivered {}", id.0, format_times(deliveries)))
    })
}
