//! Fuzzing of full simulation runs with random traffic, parameters and faults. Invariants are
//! checked after every event.
//!
//! - `plan` describes the changes applied to a network in one run.
//! - `generator` generates random plans, and `situations` adds special cases such as crash loops.
//! - `redundancy` adds load balancers, standby servers and failure domains to a plan.
//! - `trial` runs one plan; `invariants`, `observer` and `monitor` check the run.
//! - `coverage_points` records which behaviours a run exercised.
//! - `campaign` runs many plans.
//! - `shrink` minimizes a plan that violates an invariant, and `saved_run` reads it back.
//! - `scenario_trial` checks a run that is not generated.

pub(crate) mod campaign;
pub(crate) mod coverage_points;
mod edits;
mod evidence;
pub(crate) mod generator;
pub(crate) mod invariants;
mod monitor;
pub(crate) mod observer;
pub(crate) mod omissions;
pub(crate) mod plan;
pub(crate) mod random;
mod redundancy;
pub(crate) mod retiming;
pub(crate) mod saved_run;
pub(crate) mod scenario_trial;
pub(crate) mod shrink;
mod situations;
pub(crate) mod trial;
