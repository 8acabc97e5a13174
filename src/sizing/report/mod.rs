//! Renders the results of `plan` and `failover`. These modules only format plain data.

pub(crate) mod batch_advice;
pub(crate) mod capacity;
pub(crate) mod failover;
pub(crate) mod figure;
pub(crate) mod json;
mod numbers;
pub(crate) mod page;
pub(crate) mod sizing;
pub(crate) mod summary;
pub(crate) mod target_table;
mod text_table;
pub(crate) mod year;
