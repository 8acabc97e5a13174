//! Temporary files and folders, which no command leaves behind for good.
//!
//! A process locks each of its temporary files for as long as it needs it. One without a lock therefore belongs to
//! a process that was killed, and a later command removes it.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tempfile::NamedTempFile;

use super::layout;

const PREFIX: &str = ".faxsim-tmp-";
/// Turns the name of a temporary file into that of its folder.
const FOLDER_SUFFIX: &str = ".d";

/// The temporary files that this process has created.
static CREATED: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

fn created() -> MutexGuard<'static, Vec<PathBuf>> {
    CREATED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Creates a temporary file in `folder`.
pub(crate) fn file_in(folder: &Path) -> io::Result<NamedTempFile> {
    let mut created = created();
    loop {
        // `tempfile_in` would make the file private, whatever the umask.
        let file = tempfile::Builder::new()
            .prefix(PREFIX)
            .make_in(folder, |path| File::create_new(path))?;
        // Not every file system has locks. Nothing is removed from one that has none.
        let _ = file.as_file().lock();
        // Another command may have removed the file before it was locked.
        if file.path().exists() {
            created.push(file.path().to_owned());
            return Ok(file);
        }
    }
}

fn folder_of(file: &Path) -> PathBuf {
    let mut name = file.as_os_str().to_owned();
    name.push(FOLDER_SUFFIX);
    name.into()
}

fn remove(file: &Path) {
    // Either may be missing.
    let _ = fs::remove_dir_all(folder_of(file));
    let _ = fs::remove_file(file);
}

/// A temporary folder. It is removed when this is dropped.
pub(crate) struct TemporaryFolder {
    path: PathBuf,
    /// Holds the lock.
    _file: NamedTempFile,
}

impl TemporaryFolder {
    pub(crate) fn new_in(parent: &Path) -> io::Result<Self> {
        let file = file_in(parent)?;
        let path = folder_of(file.path());
        let _created = created();
        fs::create_dir(&path)?;
        Ok(Self { path, _file: file })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Creates the file `name`, with any folder that it needs.
    pub(crate) fn create(&self, name: &str) -> io::Result<File> {
        let path = self.path.join(name);
        let _created = created();
        layout::create_parent(&path)?;
        File::create(path)
    }
}

impl Drop for TemporaryFolder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.path);
    }
}

/// Removes the temporary files of this process, which is about to exit. Its other threads can create no more.
pub(crate) fn remove_own() {
    let created = created();
    for file in created.iter() {
        remove(file);
    }
    std::mem::forget(created);
}

/// Removes the temporary files that killed processes have left in `folder`.
pub(crate) fn remove_abandoned(folder: &Path) {
    let Ok(entries) = fs::read_dir(Path::new(".").join(folder)) else { return };
    for entry in entries.flatten() {
        if entry.file_name().to_string_lossy().starts_with(PREFIX)
            && entry.file_type().is_ok_and(|kind| kind.is_file())
            // NFS locks only a file that is open for writing.
            && let Ok(file) = File::options().write(true).open(entry.path())
            && file.try_lock().is_ok()
        {
            remove(&entry.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;

    #[test]
    fn only_abandoned_files_are_removed() {
        let parent = TempDir::new().unwrap();
        let in_use = TemporaryFolder::new_in(parent.path()).unwrap();
        let abandoned = parent.path().join(format!("{PREFIX}abcdef"));
        fs::create_dir(folder_of(&abandoned)).unwrap();
        let users_file = parent.path().join(".faxsim-failed");
        for path in [&abandoned, &users_file] {
            fs::write(path, "").unwrap();
        }
        remove_abandoned(parent.path());
        assert!(in_use.path().exists() && users_file.exists());
        assert!(!abandoned.exists() && !folder_of(&abandoned).exists());
    }
}
