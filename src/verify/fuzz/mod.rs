//! Random runs with the models, in which everything goes wrong that can: random documents, numbers
//! and faults. The laws are checked after every event.
//!
//! `plan` says what is done to a network, `chance` and `situations` draw plans, `trial` runs one, `laws`,
//! `watch` and `monitor` judge the run, `marks` lists what it has reached, `campaign` makes many runs, and
//! `shrink` shortens a plan that breaks a law.

pub mod campaign;
pub mod chance;
#[cfg(test)]
mod coverage;
mod edits;
pub mod laws;
pub mod marks;
mod monitor;
pub mod plan;
mod random;
pub mod shrink;
mod situations;
pub mod trial;
mod watch;

pub use watch::Watch;
