//! The error type for access to a study's folder.

use std::error::Error;
use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};

use crate::base::user_files::inputs;

/// A failure to read, write or reuse a study's folder.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StoreError {
    #[error("cannot read {}: {error}", path.display())]
    Read { path: PathBuf, error: io::Error },
    #[error("cannot write {}: {error}", path.display())]
    Write { path: PathBuf, error: Box<dyn Error + Send + Sync> },
    /// The folder is corrupt, in use, or does not match the request. The message is for the user.
    #[error("{0}")]
    Unusable(String),
}

impl StoreError {
    pub(crate) fn reading(path: &Path, error: io::Error) -> Self {
        Self::Read { path: path.to_owned(), error }
    }

    pub(crate) fn writing(path: &Path, error: impl Error + Send + Sync + 'static) -> Self {
        Self::Write { path: path.to_owned(), error: Box::new(error) }
    }

    /// The refusal to replace the user's file at `path`.
    pub(crate) fn in_the_way(path: &Path) -> Self {
        let reason = if inputs::contains(path) {
            inputs::REFUSAL
        } else {
            "may contain your own work, so it will not be overwritten"
        };
        Self::unusable(format_args!(
            "{} {reason}; move it, or choose another folder",
            path.display()
        ))
    }

    pub(crate) fn unusable(message: impl Display) -> Self {
        Self::Unusable(message.to_string())
    }
}
