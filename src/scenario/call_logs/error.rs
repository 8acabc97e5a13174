//! The error for a log that cannot be read.

use std::path::PathBuf;

/// An error in reading a call log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum CallLogError {
    /// The file at this path cannot be read, for the given reason.
    Unreadable(PathBuf, String),
    /// The file's content is invalid. `location` is `file:line:column`, or only the file name if
    /// the error concerns the whole file.
    Content { location: String, message: String },
}

impl CallLogError {
    /// Returns an error that concerns the whole file.
    pub(super) fn in_file(file_name: &str, message: String) -> Self {
        Self::Content { location: file_name.to_owned(), message }
    }
}
