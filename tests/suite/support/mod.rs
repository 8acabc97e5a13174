//! Code that the tests of several folders share.

pub(super) mod doc_figures;
pub(super) mod durations;
pub(super) mod folders;
pub(super) mod generated_sites;
pub(super) mod ordinary_sites;
pub(super) mod programs;
pub(super) mod recipes;
pub(super) mod seeds;
pub(super) mod showcase;
pub(super) mod size;
pub(super) mod study;
pub(super) mod tiff;
pub(super) mod tools;

use std::path::Path;

/// Returns the root of the repository. Cargo starts these tests in its folder `tests`.
pub(crate) fn repository() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tests are in the repository")
}
