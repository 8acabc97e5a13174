//! Invariant: servers never ask their driver, the code that executes their outputs, to do something
//! impossible, such as sending a missing document or confirming a page that is not stored anywhere.

use crate::verify::world::World;

pub(super) fn find_violation(world: &World) -> Option<String> {
    let request = world.invalid_request()?;
    Some(match world.invalid_job() {
        Some(job) => format!("{request} (job {})", job.0),
        None => request.to_owned(),
    })
}
