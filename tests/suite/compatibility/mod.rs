//! Tests that the programs and files of earlier releases keep working.

#[path = "../../compat/public_paths.rs"]
mod public_paths;
mod releases;
mod revisions;
mod stored;
