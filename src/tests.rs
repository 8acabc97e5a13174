//! Code that the unit tests of several modules share.

#[path = "../tests/suite/support/seeds.rs"]
pub(crate) mod seeds;
#[path = "../tests/suite/support/size.rs"]
pub(crate) mod size;
#[path = "../tests/suite/support/tools.rs"]
pub(crate) mod tools;

use std::path::Path;

/// Returns the root of the repository. Both its own package and that in `tests/unit` build these
/// tests.
pub(crate) fn repository() -> &'static Path {
    let mut folders = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    folders.find(|folder| folder.join("src/lib.rs").is_file()).expect("the source is still there")
}
