//! Creates the files that `faxsim new` writes.

use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::Path;

use crate::cli::exit::{Exit, Failure};
use crate::scenario::is_device;

/// Creates the file `path`, which must not exist yet. Removes it again if writing fails.
pub(super) fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    if is_device(path) {
        let message = format_args!(
            "{} is a reserved device name on Windows; choose another name",
            path.display()
        );
        return Err(Failure::new(Exit::Usage, message));
    }
    let mut file = File::create_new(path).map_err(|error| match error.kind() {
        ErrorKind::AlreadyExists => {
            let message = format_args!("{} already exists; choose another name", path.display());
            Failure::new(Exit::Usage, message)
        }
        _ => Failure::writing(path, error),
    })?;
    file.write_all(text.as_bytes()).map_err(|error| {
        let _ = fs::remove_file(path);
        Failure::writing(path, error)
    })
}
