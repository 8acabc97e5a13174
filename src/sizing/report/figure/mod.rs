//! The charts of a comparison by `failover`.

#[cfg(feature = "figures")]
pub(crate) mod failover;
#[cfg(feature = "figures")]
mod outcome_cells;
