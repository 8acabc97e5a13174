//! The one owner of the files in an output folder. It replaces or removes a file only if faxsim has written it, nobody
//! has changed it since, and the command does not read it.
//!
//! `.faxsim/origin.json` has the hash of each file that faxsim has written. While files are being replaced, it has their
//! earlier hashes too, so a crash at any point leaves a folder that the next command accepts.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use super::StoreError;
use super::staged_files::{EarlierFiles, StagedFiles};
use crate::base::user_files::{self, OwnFile, Signature, hashes, inputs, layout, staging};
use crate::migrate;
use crate::report::origin::{self, FileHashes, Origin};
use crate::report::page;

/// An empty file, which exists in the folders that several processes may share.
const LOCK_FILE: &str = ".faxsim/lock";

/// The note that a folder keeps the page of an earlier command, because somebody has edited it.
#[derive(Debug, thiserror::Error)]
#[error("{} keeps its edited {}, which shows earlier results", .0.display(), page::FILE)]
pub(crate) struct EditedPage(PathBuf);

/// An output folder, which need not exist. Other processes that open it wait until this is dropped.
pub(crate) struct OutputFolder {
    path: PathBuf,
    /// The files that faxsim has written, and that are still there.
    own_files: BTreeMap<String, OwnFile>,
    _lock: Option<File>,
}

impl OutputFolder {
    /// Opens the folder without changing it.
    pub(crate) fn open(path: &Path) -> Result<Self, StoreError> {
        if path.exists() && !path.is_dir() {
            let message =
                format_args!("{} is not a folder; choose a new folder name", path.display());
            return Err(StoreError::unusable(message));
        }
        let lock = wait_for_lock(path);
        let mut own_files = migrate::folder::own_files(path);
        let recorded = read_hashes(path)?;
        for (name, hash) in recorded.hashes.into_iter().chain(recorded.earlier_hashes) {
            own_files.entry(name).or_default().hashes.push(hash);
        }
        own_files.retain(|name, _| {
            layout::is_within(path, name) && path.join(name).symlink_metadata().is_ok()
        });
        Ok(Self { path: path.to_owned(), own_files, _lock: lock })
    }

    /// Creates the folder if necessary, and opens it for one of several processes.
    pub(crate) fn create_shared(path: &Path) -> Result<Self, StoreError> {
        let lock_file = path.join(LOCK_FILE);
        if !lock_file.exists() {
            layout::create_parent(&lock_file)
                .and_then(|()| File::options().append(true).create(true).open(&lock_file))
                .map_err(|error| StoreError::writing(path, error))?;
        }
        Self::open(path)
    }

    /// Fails if a user's file is in the way of the file `name`.
    pub(crate) fn check(&self, name: &str) -> Result<(), StoreError> {
        let path = self.path.join(name);
        let blocked_subfolder = path.parent().filter(|parent| parent.is_file());
        if let Some(subfolder) = blocked_subfolder {
            return Err(StoreError::in_the_way(subfolder));
        }
        // A proposal has a checksum, because it can also be written as a single file.
        if self.is_unedited(name) || user_files::is_replaceable(&path, &[], Signature::Checksum) {
            return Ok(());
        }
        Err(StoreError::in_the_way(&path))
    }

    /// Like [`Self::check`], but accepts any file that already has the `text` which is to be written.
    pub(crate) fn check_text(&self, name: &str, text: &str) -> Result<(), StoreError> {
        if self.has_contents(name, &hashes::of_text(text)) { Ok(()) } else { self.check(name) }
    }

    pub(crate) fn has_contents(&self, name: &str, hash: &str) -> bool {
        let path = self.path.join(name);
        // Reading a pipe would block.
        path.is_file() && hashes::of_file(&path).is_ok_and(|actual| actual == hash)
    }

    fn is_unedited(&self, name: &str) -> bool {
        self.own_files.get(name).is_some_and(|file| {
            user_files::is_replaceable(&self.path.join(name), &file.hashes, file.signature)
        })
    }

    /// Returns whether faxsim may claim the file `name`, which it leaves in place because it has the new `hash`.
    fn may_claim(&self, name: &str, hash: &String) -> bool {
        let is_input = inputs::contains(&self.path.join(name));
        self.own_files.get(name).is_some_and(|file| file.hashes.contains(hash) || !is_input)
    }

    /// Moves the `staged` files into place, unless a user's file is in the way of any.
    pub(crate) fn publish(
        &self,
        staged: &StagedFiles,
        mut origin: Origin,
    ) -> Result<Option<EditedPage>, StoreError> {
        let mut to_move = Vec::new();
        for name in &staged.names {
            let hash = hashes::of_file(&staged.folder.path().join(name))
                .map_err(|error| self.write_error(name, error))?;
            match self.check(name) {
                Ok(()) => to_move.push(name.as_str()),
                Err(error) if !self.has_contents(name, &hash) => return Err(error),
                Err(_) if !self.may_claim(name, &hash) => continue,
                Err(_) => {}
            }
            origin.files.hashes.insert(name.clone(), hash);
        }
        let mut to_remove = Vec::new();
        let mut edited_page = None;
        for (name, file) in self.own_files.iter().filter(|(name, _)| !staged.names.contains(name)) {
            let is_kept = match &staged.earlier_files {
                EarlierFiles::Keep => true,
                EarlierFiles::RemoveExcept(kept) => kept.contains(name),
            };
            if is_kept {
                origin
                    .files
                    .hashes
                    .extend(self.hash_to_keep(name, file).map(|hash| (name.clone(), hash)));
            } else if self.is_unedited(name) {
                to_remove.push(name.as_str());
            } else if name == page::FILE {
                edited_page = Some(EditedPage(self.path.clone()));
            }
        }
        if self.path.exists() {
            self.replace_files(staged, origin, &to_move, &to_remove)?;
        } else {
            self.rename_into_place(staged, &origin)?;
        }
        Ok(edited_page)
    }

    /// Returns the recorded hash of a `file` that stays as it is. After a crash, there may be two to choose from.
    fn hash_to_keep(&self, name: &str, file: &OwnFile) -> Option<String> {
        match &file.hashes[..] {
            [hash] => Some(hash.clone()),
            several => several.iter().find(|hash| self.has_contents(name, hash)).cloned(),
        }
    }

    fn rename_into_place(&self, staged: &StagedFiles, origin: &Origin) -> Result<(), StoreError> {
        stage_origin(staged, origin)
            .and_then(|()| layout::create_parent(&self.path))
            .and_then(|()| fs::rename(staged.folder.path(), layout::real_path(&self.path)))
            .map_err(|error| StoreError::writing(&self.path, error))
    }

    /// The folder itself stays, because it may be a mount point or a shell's working directory.
    fn replace_files(
        &self,
        staged: &StagedFiles,
        mut origin: Origin,
        to_move: &[&str],
        to_remove: &[&str],
    ) -> Result<(), StoreError> {
        for &name in to_move.iter().chain(to_remove) {
            let earlier = hashes::of_file(&self.path.join(name)).ok();
            origin.files.earlier_hashes.extend(earlier.map(|hash| (name.to_owned(), hash)));
        }
        self.write_origin(staged, &origin)?;
        for name in to_move {
            self.move_file(staged, name)?;
        }
        for name in to_remove {
            remove_if_present(&self.path.join(name))?;
        }
        layout::remove_empty_subfolders(&self.path);
        origin.files.earlier_hashes.clear();
        self.write_origin(staged, &origin)
    }

    fn write_origin(&self, staged: &StagedFiles, origin: &Origin) -> Result<(), StoreError> {
        stage_origin(staged, origin).map_err(|error| self.write_error(origin::FILE, error))?;
        self.move_file(staged, origin::FILE)
    }

    fn move_file(&self, staged: &StagedFiles, name: &str) -> Result<(), StoreError> {
        let path = self.path.join(name);
        layout::create_parent(&path)
            .and_then(|()| staging::publish(&staged.folder.path().join(name), &path))
            .map_err(|error| self.write_error(name, error))
    }

    fn write_error(&self, name: &str, error: io::Error) -> StoreError {
        StoreError::writing(&self.path.join(name), error)
    }
}

fn stage_origin(staged: &StagedFiles, origin: &Origin) -> io::Result<()> {
    staged.folder.create(origin::FILE)?.write_all(origin.to_json().as_bytes())
}

fn read_hashes(folder: &Path) -> Result<FileHashes, StoreError> {
    let path = folder.join(origin::FILE);
    match fs::read(&path) {
        Ok(bytes) => FileHashes::from_json(&bytes).ok_or_else(|| StoreError::in_the_way(&path)),
        Err(error) if [ErrorKind::NotFound, ErrorKind::NotADirectory].contains(&error.kind()) => {
            Ok(FileHashes::default())
        }
        Err(error) => Err(StoreError::reading(&path, error)),
    }
}

/// Returns `None` if the folder is not shared or is read-only, or if its file system has no locks.
fn wait_for_lock(folder: &Path) -> Option<File> {
    // NFS grants an exclusive lock only on a file that is open for writing (flock(2), "NFS details").
    let file = File::options().write(true).open(folder.join(LOCK_FILE)).ok()?;
    file.lock().is_ok().then_some(file)
}

pub(crate) fn remove_if_present(path: &Path) -> Result<(), StoreError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(StoreError::writing(path, error)),
        _ => Ok(()),
    }
}
