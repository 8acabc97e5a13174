//! Writes an output folder so that it appears either complete or not at all.
//!
//! Files are written to a temporary directory first. A new folder is then renamed into place. An
//! existing folder is kept and only its files are replaced, because it may be a mount point or a
//! shell's working directory. Only faxsim's own unedited files are replaced or removed, and any others
//! stay. To tell them apart, each output folder has an origin file, `origin.json`, which records the
//! command that wrote it and lists its files with their hashes.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::{self, Path, PathBuf};

use tempfile::TempDir;

use crate::cli::exit::{Exit, Failure};
use crate::cli::{interrupts, runner};
use crate::ordering::StableSort as _;
use crate::report::origin::{self, Command, Origin};
use crate::study_store::manifest::StudyManifest;
use crate::user_files::staging::is_ignorable;
use crate::user_files::staging::{self, TEMP_PREFIX};
use crate::user_files::{self, Signature, hashes, inputs};

/// An output folder whose files are staged until [`Self::publish`] is called.
pub(in crate::cli) struct StagedFolder {
    destination: PathBuf,
    /// Holds the files until they are published. Removed on drop.
    staging: TempDir,
}

impl StagedFolder {
    /// Starts staging a folder for `destination`. Fails at once if a user's file is in the way of the
    /// `certain_files`, which the command is going to write.
    pub(in crate::cli) fn new(destination: &Path, certain_files: &[&str]) -> Result<Self, Failure> {
        // From here on, Ctrl-C must not skip the removal of the staging directory.
        runner::listen_for_interrupts()?;
        check_replaceable(destination, certain_files)?;
        let destination =
            absolute_path(destination).map_err(|error| Failure::writing(destination, error))?;
        // Stage in the destination or its nearest existing ancestor, because renaming works only
        // within one file system.
        let staging_parent =
            destination.ancestors().find(|path| path.exists()).unwrap_or(&destination);
        let staging = tempfile::Builder::new().prefix(TEMP_PREFIX).tempdir_in(staging_parent);
        let staging = staging.map_err(|error| Failure::writing(staging_parent, error))?;
        interrupts::remove_on_exit(staging.path());
        let folder = Self { destination, staging };
        fs::create_dir(folder.staged_path())
            .map_err(|error| Failure::writing(&folder.destination, error))?;
        Ok(folder)
    }

    fn staged_path(&self) -> PathBuf {
        self.staging.path().join("new")
    }

    /// Creates the file `name` in the folder.
    pub(in crate::cli) fn create(&self, name: &str) -> Result<File, Failure> {
        let _deferral = interrupts::defer_exit();
        File::create(self.staged_path().join(name))
            .map_err(|error| Failure::writing(&self.final_path(name), error))
    }

    /// Creates the file `name` in the folder and fills it by calling `write_contents`.
    pub(in crate::cli) fn write(
        &self,
        name: &str,
        write_contents: &dyn Fn(File) -> csv::Result<()>,
    ) -> Result<(), Failure> {
        write_contents(self.create(name)?)
            .map_err(|error| Failure::writing(&self.final_path(name), error))
    }

    /// Returns the path that the file `name` will have once published, for use in messages.
    pub(super) fn final_path(&self, name: &str) -> PathBuf {
        self.destination.join(name)
    }

    /// Moves the staged files to the destination.
    pub(in crate::cli) fn publish(self) -> Result<(), Failure> {
        self.record_hashes()?;
        let _deferral = interrupts::defer_exit();
        let staged = file_names(&self.staged_path())
            .map_err(|error| Failure::writing(&self.destination, error))?;
        check_replaceable(
            &self.destination,
            &staged.iter().map(String::as_str).collect::<Vec<_>>(),
        )?;
        if self.destination.exists() {
            return self.replace_files();
        }
        self.rename_into_place().map_err(|error| Failure::writing(&self.destination, error))
    }

    /// Adds the hash of each staged file to the staged origin file.
    fn record_hashes(&self) -> Result<(), Failure> {
        let folder = self.staged_path();
        let Some(mut origin) = read_origin(&folder) else { return Ok(()) };
        for name in &origin.files {
            let hash = hashes::of_file(&folder.join(name));
            let hash = hash.map_err(|error| Failure::writing(&self.final_path(name), error))?;
            origin.hashes.insert(name.clone(), hash);
        }
        self.write(origin::FILE, &|mut out| Ok(out.write_all(origin.to_json().as_bytes())?))
    }

    fn rename_into_place(&self) -> io::Result<()> {
        self.destination.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::rename(self.staged_path(), &self.destination)
    }

    /// Replaces the files of an existing folder. While this is under way, a temporary origin file
    /// with an empty command marks the folder as unfinished. That file lists both the old and the
    /// new files, so that a later command may overwrite them after a crash.
    fn replace_files(&self) -> Result<(), Failure> {
        let (staged_dir, destination) = (self.staged_path(), &self.destination);
        let staged_origin_path = staged_dir.join(origin::FILE);
        let new_files =
            fs::read_to_string(&staged_origin_path).ok().and_then(|text| Origin::from_json(&text));
        let new_files = new_files.map_or_else(Vec::new, |origin| origin.files);
        // The user may have removed some of the old files.
        let existing =
            file_names(destination).map_err(|error| Failure::writing(destination, error))?;
        let mut old_files = read_origin(destination).map_or_else(Vec::new, |origin| origin.files);
        old_files.retain(|name| existing.contains(name));
        let all_files = new_files.iter().chain(&old_files).cloned().collect();
        let unfinished_origin_path = self.staging.path().join(origin::FILE);
        let text = Origin::new(Command::new([], None), None, all_files).to_json();
        fs::write(&unfinished_origin_path, text)
            .map_err(|error| Failure::writing(&unfinished_origin_path, error))?;
        let replace = |source: &Path, name: &str| {
            let target = destination.join(name);
            staging::publish(source, &target).map_err(|error| Failure::writing(&target, error))
        };
        replace(&unfinished_origin_path, origin::FILE)?;
        for name in &new_files {
            replace(&staged_dir.join(name), name)?;
        }
        for name in old_files.iter().filter(|name| !new_files.contains(name)) {
            let obsolete_path = destination.join(name);
            fs::remove_file(&obsolete_path)
                .map_err(|error| Failure::writing(&obsolete_path, error))?;
        }
        replace(&staged_origin_path, origin::FILE)
    }
}

/// Returns the absolute form of `path`, canonicalized where possible. On Windows it is never
/// canonicalized, because canonical paths there start with `\\?\`, which is unsuitable for display.
pub(in crate::cli) fn absolute_path(path: &Path) -> io::Result<PathBuf> {
    let canonical = if cfg!(windows) { path::absolute(path) } else { fs::canonicalize(path) };
    canonical.or_else(|_| path::absolute(path))
}

fn read_origin(folder: &Path) -> Option<Origin> {
    let text = fs::read_to_string(folder.join(origin::FILE)).ok()?;
    Origin::from_json(&text)
}

/// Returns whether `folder` has the output of `command`, with the same input.
pub(in crate::cli) fn is_output_of(folder: &Path, command: &Command) -> bool {
    read_origin(folder).is_some_and(|origin| command.repeats(&origin.command))
}

/// Fails if writing `new_files` to `destination` would replace or remove a file that faxsim did not write,
/// that was edited or that the command reads. Also fails for the folder of a study.
fn check_replaceable(destination: &Path, new_files: &[&str]) -> Result<(), Failure> {
    let refuse = |reason: &str| {
        Err(Failure::new(Exit::Usage, format!("{} {reason}", destination.display())))
    };
    let names = match file_names(destination) {
        Ok(names) => names,
        Err(_) if fs::symlink_metadata(destination).is_err() => return Ok(()),
        Err(error) if error.kind() == ErrorKind::NotADirectory => {
            return refuse("is not a folder; choose a new folder name");
        }
        Err(error) => return Err(Failure::writing(destination, error)),
    };
    if matches!(StudyManifest::read(destination), Ok(Some(_))) {
        return refuse("holds the runs of a study; choose another folder");
    }
    let origin = read_origin(destination);
    let old_files = origin.as_ref().map_or(&[][..], |origin| &origin.files);
    let present_old_files =
        names.iter().filter(|name| old_files.contains(name)).map(String::as_str);
    let foreign_origin = if origin.is_none() { Some(origin::FILE) } else { None };
    let new_files = new_files.iter().copied().filter(|name| *name != origin::FILE);
    for name in present_old_files.chain(new_files).chain(foreign_origin) {
        let path = destination.join(name);
        let Ok(metadata) = path.symlink_metadata() else { continue };
        if inputs::contains(&path) {
            return refuse(&format!(
                "contains {name}, which {}; move it, or choose another folder",
                inputs::REFUSAL
            ));
        }
        let recorded = origin.as_ref().and_then(|origin| origin.hashes.get(name));
        let recorded = recorded.map_or(&[][..], std::slice::from_ref);
        let problem = if !old_files.iter().any(|old| old == name) {
            if metadata.is_file() && metadata.len() == 0 {
                continue;
            }
            "faxsim did not write or which was edited"
        } else if user_files::is_replaceable(&path, recorded, Signature::in_report(name)) {
            continue;
        } else {
            "has been changed since faxsim wrote it"
        };
        return refuse(&format!(
            "contains {name}, which {problem}, so it will not be overwritten; move it, or choose another folder"
        ));
    }
    Ok(())
}

/// Returns the sorted names in `folder`, except for ignorable ones. Names of subfolders end in `/`.
fn file_names(folder: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let slash = if entry.file_type()?.is_file() { "" } else { "/" };
        if !is_ignorable(&name) {
            names.push(name + slash);
        }
    }
    names.stable_sort();
    Ok(names)
}
