//! Creates the files that `faxsim new` writes.

use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::Path;

use crate::cli::exit::{Exit, Failure};
use crate::scenario::is_device;

/// Returns an error if `path` exists, or cannot name a file.
pub(super) fn check_new(path: &Path) -> Result<(), Failure> {
    if is_device(path) {
        let message = format_args!(
            "{} is a reserved device name on Windows; choose another name",
            path.display()
        );
        return Err(Failure::new(Exit::Usage, message));
    }
    if path.symlink_metadata().is_ok() { Err(already_exists(path)) } else { Ok(()) }
}

fn already_exists(path: &Path) -> Failure {
    Failure::new(
        Exit::Usage,
        format_args!("{} already exists; choose another name", path.display()),
    )
}

/// Creates the file `path`, which must not exist yet. Removes it again if writing fails.
pub(super) fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    check_new(path)?;
    let mut file = File::create_new(path).map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => already_exists(path),
        _ => Failure::writing(path, error),
    })?;
    file.write_all(text.as_bytes()).map_err(|error| {
        let _ = fs::remove_file(path);
        Failure::writing(path, error)
    })
}
