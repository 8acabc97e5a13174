//! Code that the unit tests of several modules share.

#[path = "../tests/suite/support/seeds.rs"]
pub(crate) mod seeds;
#[path = "../tests/suite/support/size.rs"]
pub(crate) mod size;
#[path = "../tests/suite/support/tools.rs"]
pub(crate) mod tools;

use std::path::Path;

use schemars::Schema;
use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;

/// Returns the settings of the published schemas. They have no formats such as `uint32`, which strict validators refuse.
pub(crate) fn schema_settings() -> SchemaSettings {
    SchemaSettings::draft2020_12().with_transform(RecursiveTransform(remove_format))
}

fn remove_format(schema: &mut Schema) {
    if let Some(keywords) = schema.as_object_mut() {
        keywords.shift_remove("format");
    }
}

/// Returns the root of the repository. Both its own package and that in `tests/unit` build these
/// tests.
pub(crate) fn repository() -> &'static Path {
    let mut folders = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    folders.find(|folder| folder.join("src/lib.rs").is_file()).expect("the source is still there")
}
