//! The hashes that reveal an edit. They ignore carriage returns, which Git may add or remove.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use blake3::Hasher;

/// The start of the comment that holds the checksum of an XML file.
pub(super) const XML_MARK: &str = "<!-- Written by faxsim. Checksum";
const XML_COMMENT_END: &str = " -->";

pub(crate) fn of_file(path: &Path) -> io::Result<String> {
    let mut file = File::open(path)?;
    let mut hasher = Hasher::new();
    let mut buffer = vec![0; 1 << 16];
    loop {
        match file.read(&mut buffer)? {
            0 => return Ok(digits(&hasher)),
            length => update(&mut hasher, &buffer[..length]),
        }
    }
}

/// Returns the hidden file for the hash of `path`, if that has no manifest and no room for a checksum.
pub(crate) fn path_beside(path: &Path) -> PathBuf {
    path.with_file_name(format!(".{}.faxsim-hash", path.file_name().unwrap_or_default().display()))
}

/// Returns the hash that a file with this `text` has.
pub(crate) fn of_text(text: &str) -> String {
    let mut hasher = Hasher::new();
    update(&mut hasher, text.as_bytes());
    digits(&hasher)
}

fn update(hasher: &mut Hasher, bytes: &[u8]) {
    // Searching is much faster than splitting, and most files have no carriage return.
    if !bytes.contains(&b'\r') {
        hasher.update(bytes);
        return;
    }
    for piece in bytes.split(|&byte| byte == b'\r') {
        hasher.update(piece);
    }
}

fn digits(hasher: &Hasher) -> String {
    hasher.finalize().to_hex()[..16].to_owned()
}

/// Appends its checksum to `text`, which must end within a comment.
pub(crate) fn with_checksum(text: &str) -> String {
    format!("{text} {:.12}", of_text(text))
}

/// Appends a comment with its checksum to an XML `document`.
pub(crate) fn xml_with_checksum(document: &str) -> String {
    with_checksum(&format!("{document}{XML_MARK}")) + XML_COMMENT_END + "\n"
}

/// Returns whether `text` ends with the checksum of all that precedes it.
pub(super) fn has_valid_checksum(text: &str) -> bool {
    let text = text.trim_end().trim_end_matches(XML_COMMENT_END);
    text.rsplit_once(' ').is_some_and(|(before, _)| with_checksum(before) == text)
}
