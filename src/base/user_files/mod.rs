//! The rule that protects users' files: faxsim replaces or removes only its own unedited output.
//!
//! - `hashes` detects edits, by a hash in a folder's manifest or a checksum in the file itself.
//! - `inputs` lists the files that the command has read, which always stay.
//! - `layout` names the places in an output folder.
//! - `signature` recognises the files that have neither.
//! - `staging` replaces a file in one step, by way of a `temporary` one.
//! - `text` decodes the files that users supply.

pub(crate) mod hashes;
pub(crate) mod inputs;
pub(crate) mod layout;
mod signature;
pub(crate) mod staging;
pub(crate) mod temporary;
pub(crate) mod text;

use std::path::Path;

#[cfg(feature = "pictures")]
pub(crate) use signature::{PNG_DPI, SVG_UNITS_PER_INCH};
pub(crate) use signature::{SVG_START, Signature};

/// The evidence that a file is as faxsim wrote it.
#[derive(Default)]
pub(crate) struct OwnFile {
    /// The hashes that it may have.
    pub(crate) hashes: Vec<String>,
    /// Applies if no hash was recorded.
    pub(crate) signature: Signature,
}

/// Returns whether the user loses nothing if `path` is replaced or removed. A file with contents must
/// have one of the hashes that a manifest has `recorded` for it, or else, if there are none, the
/// `signature`. An input of the command is never replaceable.
pub(crate) fn is_replaceable(path: &Path, recorded: &[String], signature: Signature) -> bool {
    // A path that cannot be examined cannot be written either, and that error says why.
    let Ok(metadata) = path.symlink_metadata() else { return true };
    if !metadata.is_file() || inputs::contains(path) {
        false
    } else if metadata.len() == 0 {
        true
    } else if recorded.is_empty() {
        signature.matches(path).unwrap_or(false)
    } else {
        hashes::of_file(path).is_ok_and(|hash| recorded.contains(&hash))
    }
}
