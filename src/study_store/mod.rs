//! The files of a study's folder: its description, its finished runs and its results.
//!
//! - `origin` identifies the study, using the `fingerprint` of its scenario.
//! - `journal` appends finished runs to one file per `shard`.
//! - `revisions` checks that all runs come from one revision of the model.
//! - `results` writes the tables and the report.

mod error;
pub(crate) mod fingerprint;
pub(crate) mod journal;
pub(crate) mod origin;
pub(crate) mod results;
pub(crate) mod revisions;
pub(crate) mod shard;

pub(crate) use error::StoreError;
