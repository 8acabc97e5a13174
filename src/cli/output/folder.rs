//! Writes an output folder so that it appears either complete or not at all.
//!
//! Files are written to a temporary directory first. A new folder is then renamed into place. An
//! existing folder is kept and only its files are replaced, because it may be a mount point or a
//! shell's working directory. Only faxsim's own unedited files are replaced or removed, and any others
//! stay. To tell them apart, each output folder has an origin file, `.faxsim/origin.json`, which records the
//! command that wrote it and lists its files with their hashes.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::{self, Path, PathBuf};

use tempfile::TempDir;

use crate::analysis::study_store::manifest::StudyManifest;
use crate::analysis::study_store::origin_file::OriginFile;
use crate::base::user_files::layout::{self, SCENARIO_FILE};
use crate::base::user_files::staging::{self, TEMP_PREFIX};
use crate::base::user_files::{self, hashes, inputs};
use crate::cli::exit::{Exit, Failure};
use crate::cli::{interrupts, runner};
use crate::migrate::folder::signature_in_report;
use crate::report::origin::{self, Command, Origin};
use crate::scenario::{LoadedScenario, Relocation};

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
        let path = self.staged_path().join(name);
        layout::create_parent(&path)
            .and_then(|()| File::create(&path))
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

    pub(in crate::cli) fn write_text(&self, name: &str, text: &str) -> Result<(), Failure> {
        self.write(name, &|mut out| Ok(out.write_all(text.as_bytes())?))
    }

    /// Writes a copy of `loaded` whose paths work from the folder. Returns `false` if that file is the
    /// command's own input.
    pub(in crate::cli) fn copy_scenario(&self, loaded: &LoadedScenario) -> Result<bool, Failure> {
        let path = self.final_path(SCENARIO_FILE);
        if inputs::contains(&path) {
            return Ok(false);
        }
        let text = Relocation::between(loaded.file().name.as_ref(), &path).apply(loaded.text());
        self.write_text(SCENARIO_FILE, &text)?;
        Ok(true)
    }

    /// Returns the path that the file `name` will have once published, for use in messages.
    pub(in crate::cli) fn final_path(&self, name: &str) -> PathBuf {
        self.destination.join(name)
    }

    /// Moves the staged files, which `origin` lists, to the destination.
    pub(in crate::cli) fn publish(self, mut origin: Origin) -> Result<(), Failure> {
        for name in &origin.files {
            let hash = hashes::of_file(&self.staged_path().join(name));
            let hash = hash.map_err(|error| Failure::writing(&self.final_path(name), error))?;
            origin.hashes.insert(name.clone(), hash);
        }
        self.write_text(origin::FILE, &origin.to_json())?;
        let _deferral = interrupts::defer_exit();
        let names: Vec<_> = origin.files.iter().map(String::as_str).collect();
        check_replaceable(&self.destination, &names)?;
        if self.destination.exists() {
            return self.replace_files(&origin.files);
        }
        self.rename_into_place().map_err(|error| Failure::writing(&self.destination, error))
    }

    fn rename_into_place(&self) -> io::Result<()> {
        self.destination.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::rename(self.staged_path(), &self.destination)
    }

    /// Replaces the files of an existing folder. While this is under way, a temporary origin file
    /// with an empty command marks the folder as unfinished. That file lists both the old and the
    /// new files, so that a later command may overwrite them after a crash.
    fn replace_files(&self, new_files: &[String]) -> Result<(), Failure> {
        let (staged_dir, destination) = (self.staged_path(), &self.destination);
        let earlier = OriginFile::read(destination);
        let mut old_files =
            earlier.as_ref().map_or_else(Vec::new, |file| old_files(destination, file));
        old_files
            .extend(earlier.map(|file| file.name.to_owned()).filter(|name| name != origin::FILE));
        let all_files = new_files.iter().chain(&old_files).cloned().collect();
        let unfinished_origin_path = self.staging.path().join("unfinished");
        let text = Origin::new(Command::new([], None), None, all_files).to_json();
        fs::write(&unfinished_origin_path, text)
            .map_err(|error| Failure::writing(&unfinished_origin_path, error))?;
        let replace = |source: &Path, name: &str| {
            let target = destination.join(name);
            layout::create_parent(&target)
                .and_then(|()| staging::publish(source, &target))
                .map_err(|error| Failure::writing(&target, error))
        };
        replace(&unfinished_origin_path, origin::FILE)?;
        for name in new_files {
            replace(&staged_dir.join(name), name)?;
        }
        for name in old_files.iter().filter(|name| !new_files.contains(name)) {
            let obsolete_path = destination.join(name);
            fs::remove_file(&obsolete_path)
                .map_err(|error| Failure::writing(&obsolete_path, error))?;
        }
        layout::remove_empty_subfolders(destination);
        replace(&staged_dir.join(origin::FILE), origin::FILE)
    }
}

/// Returns the absolute form of `path`, canonicalized where possible. On Windows it is never
/// canonicalized, because canonical paths there start with `\\?\`, which is unsuitable for display.
pub(in crate::cli) fn absolute_path(path: &Path) -> io::Result<PathBuf> {
    let canonical = if cfg!(windows) { path::absolute(path) } else { fs::canonicalize(path) };
    canonical.or_else(|_| path::absolute(path))
}

/// Returns the files that the `earlier` command wrote into `folder` and that are still there. Its copy of the
/// scenario is the user's once a command reads it.
fn old_files(folder: &Path, earlier: &OriginFile) -> Vec<String> {
    let mut names = earlier.origin.files.clone();
    names.retain(|name| {
        let path = folder.join(name);
        let is_read = name == SCENARIO_FILE && inputs::contains(&path);
        layout::is_within(folder, name) && path.symlink_metadata().is_ok() && !is_read
    });
    names
}

/// Returns whether `folder` has the output of `command`, with the same input.
pub(in crate::cli) fn is_output_of(folder: &Path, command: &Command) -> bool {
    OriginFile::read(folder).is_some_and(|file| command.repeats(&file.origin.command))
}

/// Fails if writing `new_files` to `destination` would replace or remove a file that faxsim did not write,
/// that was edited or that the command reads. Also fails for the folder of a study.
fn check_replaceable(destination: &Path, new_files: &[&str]) -> Result<(), Failure> {
    let refuse = |reason: &str| {
        Err(Failure::new(Exit::Usage, format!("{} {reason}", destination.display())))
    };
    match fs::read_dir(destination) {
        Ok(_) => {}
        Err(_) if fs::symlink_metadata(destination).is_err() => return Ok(()),
        Err(error) if error.kind() == ErrorKind::NotADirectory => {
            return refuse("is not a folder; choose a new folder name");
        }
        Err(error) => return Err(Failure::writing(destination, error)),
    }
    if matches!(StudyManifest::read(destination), Ok(Some(_))) {
        return refuse("holds the runs of a study; choose another folder");
    }
    let earlier = OriginFile::read(destination);
    let old_files = earlier.as_ref().map_or_else(Vec::new, |file| old_files(destination, file));
    let has_own_origin = earlier.as_ref().is_some_and(|file| file.name == origin::FILE);
    let foreign_origin = if has_own_origin { None } else { Some(origin::FILE) };
    let names = old_files.iter().map(String::as_str).chain(new_files.iter().copied());
    for name in names.chain(foreign_origin) {
        let path = destination.join(name);
        let Ok(metadata) = path.symlink_metadata() else { continue };
        if inputs::contains(&path) {
            return refuse(&format!(
                "contains {name}, which {}; move it, or choose another folder",
                inputs::REFUSAL
            ));
        }
        let recorded = earlier.as_ref().and_then(|file| file.origin.hashes.get(name));
        let recorded = recorded.map_or(&[][..], std::slice::from_ref);
        let problem = if !old_files.iter().any(|old| old == name) {
            if metadata.is_file() && metadata.len() == 0 {
                continue;
            }
            "faxsim did not write or which was edited"
        } else if user_files::is_replaceable(&path, recorded, signature_in_report(name)) {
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
