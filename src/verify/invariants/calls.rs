//! No call is made before a job's send time, and no server makes more calls for a job than it may. Both hold only for protocols
//! that declare them.

use crate::verify::world::{World, WrongCall};

pub(super) fn early(world: &World) -> Option<String> {
    let WrongCall::Early(job) = world.wrong_call()? else { return None };
    Some(format!("job {} is dialled before its send time", job.0))
}

pub(super) fn surplus(world: &World) -> Option<String> {
    let WrongCall::Surplus(job, server) = world.wrong_call()? else { return None };
    Some(format!("s{} dials job {} more often than allowed", server.0, job.0))
}
