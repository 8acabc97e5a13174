//! Invariants on dialling: no call is made before a job's send time, and no server exceeds the dial
//! limit for a job. Each applies only to protocols that declare the guarantee.

use crate::verify::world::{DialViolation, World};

pub(super) fn find_early_call(world: &World) -> Option<String> {
    let DialViolation::TooEarly(job) = world.dial_violation()? else { return None };
    Some(format!("job {} is dialled before its send time", job.0))
}

pub(super) fn find_excess_call(world: &World) -> Option<String> {
    let DialViolation::OverLimit(job, server) = world.dial_violation()? else { return None };
    Some(format!("s{} dials job {} more often than allowed", server.0, job.0))
}
