//! Studies: many runs of one scenario and their combined statistics. Each variation (a set of
//! changes to the scenario) runs under several policies, and every combination uses the same seeds
//! (common random numbers), so all see the same arrivals, pages and faults. This module does no
//! I/O.

pub(crate) mod backlog;
pub(crate) mod batches;
pub(crate) mod busy_hour;
pub(crate) mod causes;
pub(crate) mod default_targets;
pub(crate) mod design;
mod error;
pub(crate) mod findings;
pub(crate) mod lan_load;
pub(crate) mod offered;
pub(crate) mod outage;
mod peak_hours;
pub(crate) mod run_source;
pub(crate) mod saved_version;
mod source;
pub(crate) mod steady_state;
pub(crate) mod stopping;
pub(crate) mod target_windows;
pub(crate) mod theory;
pub(crate) mod warm_up;

pub(crate) use error::StudyError;
pub use source::Source;

pub use crate::record::variation::Variation;
