//! Renders the results of `plan` and `failover`. These modules only format plain data.

pub(crate) mod batch_advice;
pub(crate) mod clock;
pub(crate) mod failover;
pub(crate) mod figure;
pub(crate) mod json;
pub(crate) mod plan;
pub(crate) mod target_table;
pub(crate) mod targets;
pub(crate) mod year;
