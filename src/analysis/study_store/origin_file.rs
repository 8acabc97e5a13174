//! Finds the record of the command that wrote a folder without a study.

use std::fs;
use std::path::Path;

use crate::base::user_files::hashes;
use crate::migrate::folder::FLAT_ORIGIN;
use crate::report::origin::{self, Origin};

/// The `origin.json` of a folder.
pub(crate) struct OriginFile {
    /// The path within the folder.
    pub(crate) name: &'static str,
    pub(crate) hash: String,
    pub(crate) origin: Origin,
}

impl OriginFile {
    pub(crate) fn read(folder: &Path) -> Option<Self> {
        [origin::FILE, FLAT_ORIGIN].into_iter().find_map(|name| {
            let text = fs::read_to_string(folder.join(name)).ok()?;
            Some(Self { name, hash: hashes::of_text(&text), origin: Origin::from_json(&text)? })
        })
    }
}
