//! The files in the folder of a study (a comparison of policies over many runs): its manifest, its
//! finished runs and its results.
//!
//! - `manifest` identifies the study by what it simulates. Across model revisions, only the
//!   `fingerprint` (hash) of its scenario's text and logs can do that.
//! - `journal` appends finished runs to one file per `shard` (one process's part of the work).
//! - `revisions` checks that all runs come from one revision of the simulation model, and `builds`
//!   identifies the program that made each.
//! - `run_log` has the runs of a search that cannot list them in advance.
//! - `results` writes the tables and the report, and `answers` keeps what a command has printed.
//! - `ownership` lists the files that belong to a study.
//! - `result_files` replaces results, and records their hashes.

pub(crate) mod answers;
pub(crate) mod breakdowns;
pub(crate) mod builds;
mod error;
pub(crate) mod fingerprint;
pub(crate) mod journal;
mod load_balance;
pub(crate) mod manifest;
pub(crate) mod origin_file;
pub(crate) mod originals;
pub(crate) mod ownership;
mod percentiles;
pub(crate) mod pooling;
pub(crate) mod proposed_file;
pub(crate) mod result_files;
#[cfg(feature = "cli")]
pub(crate) mod results;
pub(crate) mod revisions;
pub(crate) mod run_log;
mod run_values;
pub(crate) mod shard;

pub(crate) use error::StoreError;
