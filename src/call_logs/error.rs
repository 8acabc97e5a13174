//! The error for a log that cannot be read.

use std::path::PathBuf;

/// What is wrong with a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Wrong {
    /// This file can't be read, and why.
    Unreadable(PathBuf, String),
    /// Something in it: where, and what would be right.
    Content { location: String, message: String },
}

impl Wrong {
    pub(super) fn of_file(name: &str, message: String) -> Self {
        Self::Content { location: name.to_owned(), message }
    }
}
