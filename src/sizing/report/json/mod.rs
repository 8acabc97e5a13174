//! The results of `plan` and `failover` as JSON.

pub(crate) mod failover;
pub(crate) mod plan;
mod year;
