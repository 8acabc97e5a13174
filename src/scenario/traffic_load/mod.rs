//! The load that a scenario's traffic offers over time, computed from its rates without a run.

mod absent_senders;
pub(crate) mod busy_hour;
mod busy_metric;
pub(crate) mod call_times;
pub(crate) mod due_times;
mod excerpt;
mod offered_load;
pub(crate) mod peaks;
pub(crate) mod profile;
mod schedule;
pub(crate) mod scope;
mod timeline;
