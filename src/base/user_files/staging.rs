//! Writes a file under a temporary name and then renames it, so that it is never half-written. It
//! gets the permissions that the umask allows, but none that the file it replaces lacks.

use std::fs;
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;

use tempfile::NamedTempFile;

use super::temporary::file_in;

/// Creates the temporary file that is to become `path`.
pub(crate) fn file_for(path: &Path) -> io::Result<NamedTempFile> {
    let file = file_in(path.parent().unwrap_or(path))?;
    #[cfg(unix)]
    restrict_access(file.path(), path)?;
    Ok(file)
}

/// Like [`file_for`], with its `contents`.
pub(crate) fn file_with(path: &Path, contents: &[u8]) -> io::Result<NamedTempFile> {
    let mut file = file_for(path)?;
    file.as_file_mut().write_all(contents)?;
    Ok(file)
}

/// Like [`fs::write`], but an error leaves the old contents in place.
pub(crate) fn write(path: &Path, text: &str) -> io::Result<()> {
    let target = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    match target.metadata() {
        Ok(old) if !old.is_file() => fs::write(path, text),
        Ok(old) if old.permissions().readonly() => Err(ErrorKind::PermissionDenied.into()),
        _ => publish(file_with(&target, text.as_bytes())?.path(), &target),
    }
}

/// Moves the complete file `staged` to `path`.
pub(crate) fn publish(staged: &Path, path: &Path) -> io::Result<()> {
    #[cfg(unix)]
    restrict_access(staged, path)?;
    fs::rename(staged, path)
}

/// Denies access to `staged` to those who have none to the `replaced` file, if that exists.
#[cfg(unix)]
fn restrict_access(staged: &Path, replaced: &Path) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown};
    const GROUP: u32 = 0o070;
    const OTHERS: u32 = 0o007;

    let Ok(old) = replaced.metadata() else { return Ok(()) };
    let new = staged.metadata()?;
    let mut mode = new.mode() & old.mode();
    if new.gid() != old.gid() && chown(staged, None, Some(old.gid())).is_err() {
        // The members of the new group were among the others.
        mode &= !GROUP | ((mode & OTHERS) << 3);
    }
    if mode == new.mode() {
        return Ok(());
    }
    fs::set_permissions(staged, fs::Permissions::from_mode(mode))
}

/// Returns whether `folder` is on a read-only file system or denies write permission.
pub(crate) fn is_read_only(folder: &Path) -> bool {
    let kinds = [ErrorKind::ReadOnlyFilesystem, ErrorKind::PermissionDenied];
    file_in(folder).is_err_and(|error| kinds.contains(&error.kind()))
}
