//! Creates the files that `faxsim new` writes.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use crate::base::user_files::staging;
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

/// Creates the file `path`, which must not exist yet.
pub(super) fn write_new(path: &Path, text: &str) -> Result<(), Failure> {
    write_all_new(&[(path, text.into())])
}

/// Creates all `files` or none.
pub(super) fn write_all_new(files: &[(&Path, Vec<u8>)]) -> Result<(), Failure> {
    let mut staged = Vec::new();
    for (path, contents) in files {
        check_new(path)?;
        staged.push(
            staging::file_with(path, contents).map_err(|error| Failure::writing(path, error))?,
        );
    }
    for (index, file) in staged.into_iter().enumerate() {
        let path = files[index].0;
        if let Err(failure) = file.persist_noclobber(path) {
            for (written, _) in &files[..index] {
                let _ = fs::remove_file(written);
            }
            let exists = failure.error.kind() == ErrorKind::AlreadyExists;
            return Err(if exists {
                already_exists(path)
            } else {
                Failure::writing(path, failure.error)
            });
        }
    }
    Ok(())
}
