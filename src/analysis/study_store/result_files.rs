//! Replaces and removes the results in a study's folder, and keeps the record of their hashes.
//!
//! The record is a file of its own, because shards rewrite `study.json` and know nothing of results.
//! While results are being replaced, it has both their old and their new hashes, so a crash at any
//! point leaves a folder that the next command accepts.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use tempfile::{NamedTempFile, TempPath};

use super::StoreError;
use super::manifest::{MANIFEST_FILE, write_atomically};
use super::origin_file::OriginFile;
use super::run_log;
use crate::base::user_files::layout;
use crate::base::user_files::{self, hashes, staging};
use crate::migrate::folder::{signature_in_study, state_folder};

const HASHES_FILE: &str = "result-hashes.json";

/// The results of a study. Others who open them wait until this is dropped.
pub(crate) struct ResultFiles<'f> {
    folder: &'f Path,
    /// The file that records the `hashes`.
    record: PathBuf,
    /// The hashes that each result may have. Not every result is listed.
    hashes: BTreeMap<String, Vec<String>>,
    staged: Vec<(String, TempPath)>,
    _lock: Option<File>,
}

impl<'f> ResultFiles<'f> {
    pub(crate) fn open(folder: &'f Path) -> Result<Self, StoreError> {
        let (lock, path) = (lock(folder), state_folder(folder).join(HASHES_FILE));
        let mut hashes: BTreeMap<String, Vec<String>> = match fs::read(&path) {
            Ok(bytes) => {
                serde_json::from_slice(&bytes).map_err(|_| StoreError::in_the_way(&path))?
            }
            Err(error) if error.kind() == ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => return Err(StoreError::reading(&path, error)),
        };
        for (name, hash) in files_of_other_report(folder) {
            hashes.entry(name).or_insert(vec![hash]);
        }
        hashes.retain(|name, _| layout::is_within(folder, name) && folder.join(name).exists());
        Ok(Self { folder, record: path, hashes, staged: Vec::new(), _lock: lock })
    }

    /// Returns whether the folder has the output of a command without a study, such as `run`.
    pub(super) fn has_other_report(&self) -> bool {
        !files_of_other_report(self.folder).is_empty()
    }

    pub(super) fn recorded_names(&self) -> impl Iterator<Item = &String> {
        self.hashes.keys()
    }

    pub(super) fn is_replaceable(&self, name: &str) -> bool {
        let recorded = self.hashes.get(name).map_or(&[][..], Vec::as_slice);
        user_files::is_replaceable(&self.folder.join(name), recorded, signature_in_study(name))
    }

    pub(super) fn check(&self, name: &str) -> Result<(), StoreError> {
        if self.is_replaceable(name) {
            return Ok(());
        }
        Err(StoreError::in_the_way(&self.folder.join(name)))
    }

    /// Prepares the result `name` for [`Self::publish`]. Fails if a user's file has that name.
    pub(crate) fn stage(
        &mut self,
        name: &str,
        write: &mut dyn FnMut(&mut NamedTempFile) -> csv::Result<()>,
    ) -> Result<(), StoreError> {
        self.check(name)?;
        let path = self.folder.join(name);
        let file = layout::create_parent(&path).and_then(|()| staging::file_for(&path));
        let mut file = file.map_err(|error| StoreError::writing(&path, error))?;
        write(&mut file).map_err(|error| StoreError::writing(&path, error))?;
        self.staged.push((name.to_owned(), file.into_temp_path()));
        Ok(())
    }

    pub(crate) fn stage_bytes(&mut self, name: &str, bytes: &[u8]) -> Result<(), StoreError> {
        self.stage(name, &mut |out| Ok(out.write_all(bytes)?))
    }

    pub(super) fn is_staged(&self, name: &str) -> bool {
        self.staged.iter().any(|(staged, _)| staged == name)
    }

    /// Returns whether the staged result `name` equals the one that it replaces.
    pub(super) fn is_unchanged(&self, name: &str) -> bool {
        let staged = self.staged.iter().find(|(staged, _)| staged == name);
        let new_hash = staged.and_then(|(_, path)| hashes::of_file(path).ok());
        new_hash.is_some() && new_hash == hashes::of_file(&self.folder.join(name)).ok()
    }

    /// Moves the staged results into place.
    pub(crate) fn publish(mut self) -> Result<(), StoreError> {
        let mut old_or_new = self.hashes.clone();
        for (name, staged) in &self.staged {
            let path = self.folder.join(name);
            let new = hashes::of_file(staged).map_err(|error| StoreError::writing(&path, error))?;
            let accepted = old_or_new.entry(name.clone()).or_default();
            if accepted.is_empty() {
                accepted.extend(hashes::of_file(&path).ok());
            }
            accepted.push(new.clone());
            self.hashes.insert(name.clone(), vec![new]);
        }
        self.save(&old_or_new)?;
        for (name, staged) in &self.staged {
            let path = self.folder.join(name);
            staging::publish(staged, &path).map_err(|error| StoreError::writing(&path, error))?;
        }
        self.save(&self.hashes)
    }

    /// Removes those of `names` that are unedited results, unless a staged file is to replace them.
    pub(super) fn remove(&mut self, mut names: Vec<String>) -> Result<(), StoreError> {
        names.retain(|name| !self.is_staged(name));
        // Decide on all files first, because a PNG figure may be recognised by its SVG file.
        names.retain(|name| self.is_replaceable(name));
        for name in names {
            remove_if_present(&self.folder.join(&name))?;
            self.hashes.remove(&name);
        }
        layout::remove_empty_subfolders(self.folder);
        self.save(&self.hashes)
    }

    fn save(&self, hashes: &BTreeMap<String, Vec<String>>) -> Result<(), StoreError> {
        if hashes.is_empty() {
            return remove_if_present(&self.record);
        }
        let text = serde_json::to_string_pretty(hashes).expect("strings are serializable") + "\n";
        write_atomically(&self.record, &text)
    }
}

/// Returns the names and hashes of the files that a command without a study has written into `folder`. The
/// study's results replace them.
fn files_of_other_report(folder: &Path) -> BTreeMap<String, String> {
    // The report of a plan belongs to the runs beside it.
    let has_search = state_folder(folder).join(run_log::FILE).exists();
    let is_plan = |report: &OriginFile| {
        report.origin.command.words.first().is_some_and(|word| word == "plan")
    };
    match OriginFile::read(folder) {
        Some(report) if !(has_search && is_plan(&report)) => {
            let mut hashes = report.origin.hashes;
            hashes.insert(report.name.to_owned(), report.hash);
            hashes
        }
        _ => BTreeMap::new(),
    }
}

/// Waits for other processes that work on the results, where the file system supports locks.
fn lock(folder: &Path) -> Option<File> {
    // A lock on Windows would also block the readers of the manifest.
    if cfg!(windows) {
        return None;
    }
    let file = File::open(state_folder(folder).join(MANIFEST_FILE)).ok()?;
    file.lock().is_ok().then_some(file)
}

pub(crate) fn remove_if_present(path: &Path) -> Result<(), StoreError> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(StoreError::writing(path, error)),
        _ => Ok(()),
    }
}
