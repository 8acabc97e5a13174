//! A folder of output that appears whole or not at all. A new one is filled beside its place and moved there. One that
//! is there already stays, since it may be mounted, or a shell may stand in it: its files are replaced. Nothing that somebody
//! else may want is ever replaced. Never knows what is in the files.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{self, Path, PathBuf};

use tempfile::TempDir;

use super::exit::{Exit, Failure};
use super::running;
use crate::report::origin::{self, Command, Origin};
use crate::study_store::manifest::TEMP_PREFIX;

/// What a volume that was just mounted may hold.
const OF_VOLUMES: &str = "lost+found";

/// A folder that is being filled.
pub(super) struct Folder<'c> {
    /// Where it will be.
    place: PathBuf,
    /// Holds the files until then; gone when this is dropped.
    workshop: TempDir,
    force: bool,
    command: &'c Command,
}

impl<'c> Folder<'c> {
    /// Begins a folder that will be `place`, if nothing stands in its way: what is there must be
    /// the outcome of the same `command`, or be free to replace with `force`.
    pub(super) fn claim(place: &Path, force: bool, command: &'c Command) -> Result<Self, Failure> {
        // From here on there is something to clean up.
        running::listen_for_interrupts()?;
        may_be_replaced(place, force, command)?;
        let place = whole(place).map_err(|error| Failure::writing(place, error))?;
        // In the folder itself, or in the nearest one above it that is there: files are renamed within a file system.
        let home = place.ancestors().find(|path| path.exists()).unwrap_or(&place);
        let workshop = tempfile::Builder::new().prefix(TEMP_PREFIX).tempdir_in(home);
        let workshop = workshop.map_err(|error| Failure::writing(home, error))?;
        let folder = Self { place, workshop, force, command };
        fs::create_dir(folder.new_folder())
            .map_err(|error| Failure::writing(&folder.place, error))?;
        Ok(folder)
    }

    fn new_folder(&self) -> PathBuf {
        self.workshop.path().join("new")
    }

    /// A new file in it.
    pub(super) fn create(&self, name: &str) -> Result<File, Failure> {
        File::create(self.new_folder().join(name))
            .map_err(|error| Failure::writing(&self.final_path(name), error))
    }

    /// A new file in it, written at once.
    pub(super) fn write(
        &self,
        name: &str,
        contents: &dyn Fn(File) -> csv::Result<()>,
    ) -> Result<(), Failure> {
        contents(self.create(name)?)
            .map_err(|error| Failure::writing(&self.final_path(name), error))
    }

    /// What to call the file `name` in messages.
    pub(super) fn final_path(&self, name: &str) -> PathBuf {
        self.place.join(name)
    }

    /// Moves the folder to its place.
    pub(super) fn publish(self) -> Result<(), Failure> {
        may_be_replaced(&self.place, self.force, self.command)?;
        if self.place.exists() {
            return self.replace_files();
        }
        self.move_there().map_err(|error| Failure::writing(&self.place, error))
    }

    fn move_there(&self) -> io::Result<()> {
        self.place.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::rename(self.new_folder(), &self.place)
    }

    /// As long as files are being replaced, the folder says that it is not finished, and whose files they are.
    fn replace_files(&self) -> Result<(), Failure> {
        let (new, place) = (self.new_folder(), &self.place);
        let origin = new.join(origin::FILE);
        let made = fs::read_to_string(&origin).ok().and_then(|text| Origin::from_json(&text));
        let made = made.map_or_else(Vec::new, |origin| origin.files);
        // Somebody may have removed some of them.
        let there = file_names(place).map_err(|error| Failure::writing(place, error))?;
        let mut old = origin_of(place).map_or_else(Vec::new, |origin| origin.files);
        old.retain(|name| there.contains(name));
        let all = made.iter().chain(&old).cloned().collect();
        let unfinished = self.workshop.path().join(origin::FILE);
        let text = Origin::new(Command::new([], None), None, all).to_json();
        fs::write(&unfinished, text).map_err(|error| Failure::writing(&unfinished, error))?;
        let replace = |new: &Path, name: &str| {
            let old = place.join(name);
            fs::rename(new, &old).map_err(|error| Failure::writing(&old, error))
        };
        replace(&unfinished, origin::FILE)?;
        for name in &made {
            replace(&new.join(name), name)?;
        }
        for name in old.iter().filter(|name| !made.contains(name)) {
            let old = place.join(name);
            fs::remove_file(&old).map_err(|error| Failure::writing(&old, error))?;
        }
        replace(&origin, origin::FILE)
    }
}

/// A path from the root of all. On Windows the canonical one is nothing to show: it begins with `\\\\?\\`.
pub(super) fn whole(path: &Path) -> io::Result<PathBuf> {
    let canonical = if cfg!(windows) { path::absolute(path) } else { fs::canonicalize(path) };
    canonical.or_else(|_| path::absolute(path))
}

fn origin_of(folder: &Path) -> Option<Origin> {
    let text = fs::read_to_string(folder.join(origin::FILE)).ok()?;
    Origin::from_json(&text)
}

/// Whether a name in a folder is nobody's: of what is not finished, or of a volume.
pub(super) fn is_nobodys(name: &str) -> bool {
    name.starts_with(TEMP_PREFIX) || name == OF_VOLUMES
}

/// Refuses to replace what is at `place` unless it is ours to replace.
fn may_be_replaced(place: &Path, force: bool, command: &Command) -> Result<(), Failure> {
    let refuse = |why: &str| Err(Failure::new(Exit::Usage, format!("{} {why}", place.display())));
    let names = match file_names(place) {
        Ok(names) => names,
        Err(_) if fs::symlink_metadata(place).is_err() => return Ok(()),
        Err(error) if error.kind() == ErrorKind::NotADirectory => {
            return refuse("is not a folder; choose a new folder name");
        }
        Err(error) => return Err(Failure::writing(place, error)),
    };
    let origin = origin_of(place);
    let ours = |name: &String| {
        origin.as_ref().is_some_and(|origin| name == origin::FILE || origin.files.contains(name))
    };
    if let Some(other) = names.iter().find(|name| !ours(name)) {
        return refuse(&format!(
            "contains {other}, which faxsim did not write, so it will not be overwritten; choose another folder"
        ));
    }
    match origin {
        Some(origin)
            if !force && !origin.command.words.is_empty() && origin.command != *command =>
        {
            refuse(
                "contains the output of a different command; choose another folder or use --force",
            )
        }
        _ => Ok(()),
    }
}

/// What a folder holds that is somebody's, in order; folders in it end in "/".
fn file_names(folder: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let slash = if entry.file_type()?.is_file() { "" } else { "/" };
        if !is_nobodys(&name) {
            names.push(name + slash);
        }
    }
    names.sort_unstable();
    Ok(names)
}
