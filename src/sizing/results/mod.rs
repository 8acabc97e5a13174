//! The results of `plan` and `failover`, as plain data.

pub(crate) mod batch_advice;
pub(crate) mod capacity;
pub(crate) mod decision;
pub(crate) mod design;
pub(crate) mod failover;
pub(crate) mod failover_comparison;
pub(crate) mod failover_ranking;
pub(crate) mod failure_changes;
pub(crate) mod plan;
pub(crate) mod proposal;
pub(crate) mod year;
