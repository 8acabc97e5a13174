//! A facsimile may get a document twice only if a server has said before that nobody can tell
//! whether it has arrived, and never with at-most-once delivery.

use crate::verify::wording::times;
use crate::verify::world::{Journey, World};

pub(super) fn broken(world: &World) -> Option<String> {
    let at_most_once = world.rules().assumptions().at_most_once;
    world.job_ids().find_map(|id| {
        let job = world.job(id);
        let Journey::Outgoing { deliveries, .. } = job.journey else { return None };
        (deliveries > 1 && (at_most_once || !job.in_doubt))
            .then(|| format!("job {} was delivered {}", id.0, times(deliveries)))
    })
}
