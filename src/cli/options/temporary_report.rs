//! Gives `--open` a temporary folder if the command line has no `--report`.

use std::ffi::OsString;
use std::fs;
use std::path::PathBuf;

use clap::error::{ContextKind, ContextValue, ErrorKind};

use crate::cli::exit::Failure;

/// A folder that outlasts the command, because the browser reads it later. It is removed if it stays empty.
pub(in crate::cli) struct TemporaryReport(PathBuf);

impl TemporaryReport {
    /// Returns whether `error` says that the `arguments` lack the `--report` for their `--open`.
    pub(in crate::cli) fn is_needed(arguments: &[OsString], error: &clap::Error) -> bool {
        let Some(ContextValue::Strings(missing)) = error.get(ContextKind::InvalidArg) else {
            return false;
        };
        error.kind() == ErrorKind::MissingRequiredArgument
            && missing.iter().any(|option| option.starts_with("--report"))
            && arguments.iter().any(|argument| argument == "--open")
    }

    /// Creates the folder, and names it in `arguments`.
    pub(in crate::cli) fn add_to(arguments: &mut Vec<OsString>) -> Result<Self, Failure> {
        let folder = tempfile::Builder::new().prefix("faxsim-").tempdir();
        let path = folder.map_err(|error| Failure::writing(&std::env::temp_dir(), error))?.keep();
        let position = arguments.iter().position(|argument| argument == "--open");
        let position = position.unwrap_or(arguments.len());
        arguments.splice(position..position, ["--report".into(), path.clone().into()]);
        Ok(Self(path))
    }
}

impl Drop for TemporaryReport {
    fn drop(&mut self) {
        let _ = fs::remove_dir(&self.0);
    }
}
