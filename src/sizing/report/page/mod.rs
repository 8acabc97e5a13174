//! The HTML pages of `plan` and `failover`.

pub(crate) mod capacity;
pub(crate) mod capacity_charts;
pub(crate) mod designs;
#[cfg(feature = "figures")]
pub(crate) mod failover;
mod year;
