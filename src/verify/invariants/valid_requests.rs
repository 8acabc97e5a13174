//! Invariant: servers never ask their driver, the code that executes their outputs, to do something
//! impossible, such as sending a missing document or confirming a page that is not stored anywhere.

use crate::verify::world::World;

pub(super) fn find_violation(world: &World) -> Option<String> {
    world.invalid_request().map(str::to_owned)
}
