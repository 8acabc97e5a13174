//! The files in an output folder.
//!
//! - `manifest` says whose runs the folder holds, with `comparison` for a study of `faxsim compare`, and `originals` for
//!   its copies of the scenarios.
//! - `run_log` is the cache of runs. It has one of the `log_files` for each `shard`, and names the `builds` of its runs.
//! - `study_runs` reads the runs of a comparison, from which `pooling`, `breakdowns` and `results` make its results.
//! - `output_folder` alone replaces and removes files. A command checks its `outputs` there, and hands it its
//!   `staged_files`.

pub(crate) mod breakdowns;
pub(crate) mod builds;
pub(crate) mod comparison;
mod error;
mod load_balance;
pub(crate) mod log_files;
pub(crate) mod manifest;
pub(crate) mod originals;
pub(crate) mod output_folder;
pub(crate) mod outputs;
mod percentiles;
pub(crate) mod pooling;
pub(crate) mod proposed_file;
#[cfg(feature = "cli")]
pub(crate) mod results;
pub(crate) mod run_log;
mod run_values;
pub(crate) mod shard;
pub(crate) mod staged_files;
pub(crate) mod study_runs;

pub(crate) use error::StoreError;
