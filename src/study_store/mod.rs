//! The files in a study's folder: its manifest, its finished runs and its results.
//!
//! - `manifest` identifies the study, using the `fingerprint` of its scenario.
//! - `journal` appends finished runs to one file per `shard`.
//! - `revisions` checks that all runs come from one revision of the model.
//! - `results` writes the tables and the report.

mod error;
pub(crate) mod fingerprint;
pub(crate) mod journal;
pub(crate) mod manifest;
pub(crate) mod results;
pub(crate) mod revisions;
pub(crate) mod shard;

pub(crate) use error::StoreError;
