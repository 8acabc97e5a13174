//! File operations whose effects are synced to disk before they return.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

/// Writes a file atomically: after a crash it is either complete or as it was before.
pub(super) fn replace(path: &Path, contents: &[u8]) -> io::Result<()> {
    // The contents go to a temporary file first, which is then renamed.
    let temporary = path.with_file_name("unfinished");
    let mut file = File::create(&temporary)?;
    file.write_all(contents)?;
    file.sync_all()?;
    drop(file);
    fs::rename(temporary, path)?;
    sync_directory_entry(path)
}

/// Creates a folder and any missing parents.
pub(super) fn create_folder(path: &Path) -> io::Result<()> {
    let is_missing = |it: &&Path| !it.as_os_str().is_empty() && !it.exists();
    let missing: Vec<_> = path.ancestors().take_while(is_missing).collect();
    fs::create_dir_all(path)?;
    missing.into_iter().try_for_each(sync_directory_entry)
}

/// Syncs the directory entry of `path` by syncing its parent folder, because syncing a file does
/// not sync its name (`fsync(2)`). Does nothing on Windows, where [`File::open`] cannot open a
/// folder.
pub(super) fn sync_directory_entry(path: &Path) -> io::Result<()> {
    if cfg!(windows) {
        return Ok(());
    }
    let folder = path.parent().filter(|it| !it.as_os_str().is_empty());
    File::open(folder.unwrap_or(Path::new(".")))?.sync_all()
}
