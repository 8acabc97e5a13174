//! A single output file that the user names. It appears only when it is complete, and replaces only
//! an unedited file of the same kind.

use std::env;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Seek as _, Write as _};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use crate::base::user_files::layout::real_path;
use crate::base::user_files::{self, Signature, hashes, inputs, staging, temporary};
use crate::cli::exit::{Failure, usage};
use crate::scenario::is_device;

/// The longest chain of symbolic links that is followed, as on Linux.
const MAX_LINKS: usize = 40;

pub(in crate::cli) struct OutputFile {
    path: PathBuf,
    kind: &'static str,
    signature: Signature,
    staged: NamedTempFile,
    /// The file to rename `staged` to. Without one, its contents are copied to `path`.
    target: Option<PathBuf>,
}

impl OutputFile {
    /// Fails if `path` has contents without the `signature`. `kind` names the expected ones in that
    /// message, as in "site diagram".
    pub(in crate::cli) fn check(
        path: &Path,
        kind: &str,
        signature: Signature,
    ) -> Result<(), Failure> {
        // Pipes and devices have no contents to lose, and reading them would block.
        let file = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        if !path.exists() || is_stream(path) || user_files::is_replaceable(&file, &[], signature) {
            return Ok(());
        }
        if inputs::contains(path) {
            return Err(usage(format_args!(
                "{} {}; choose another name",
                path.display(),
                inputs::REFUSAL
            )));
        }
        Err(usage(format_args!(
            "{} exists and is not an unedited {kind} from faxsim; move it, or choose another name",
            path.display()
        )))
    }

    /// Fails if [`Self::create`] would, so that no runs are wasted. The command is yet to create its `output_folder`.
    pub(in crate::cli) fn check_writable(
        path: &Path,
        kind: &'static str,
        signature: Signature,
        output_folder: Option<&Path>,
    ) -> Result<(), Failure> {
        let missing_folder = output_folder.filter(|folder| !folder.exists()).map(real_path);
        if missing_folder.is_some_and(|folder| real_path(path).parent() == Some(&folder)) {
            return Ok(());
        }
        Self::create(path, kind, signature).map(drop)
    }

    /// Starts the file, unless [`Self::check`] fails.
    pub(in crate::cli) fn create(
        path: &Path,
        kind: &'static str,
        signature: Signature,
    ) -> Result<Self, Failure> {
        Self::check(path, kind, signature)?;
        Self::after_check(path, kind, signature)
    }

    /// Starts a file that has passed [`Self::check`] before the command printed anything.
    pub(in crate::cli) fn after_check(
        path: &Path,
        kind: &'static str,
        signature: Signature,
    ) -> Result<Self, Failure> {
        // A file may be writable although its folder is not.
        let target = follow_links(path)
            .filter(|file| !(file.exists() && file.parent().is_some_and(staging::is_read_only)));
        let staged = target
            .as_deref()
            .map_or_else(|| temporary::file_in(&env::temp_dir()), staging::file_for);
        let staged = staged.map_err(|error| Failure::writing(path, error))?;
        Ok(Self { path: path.to_owned(), kind, signature, staged, target })
    }

    pub(in crate::cli) fn append(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.staged.write_all(bytes).map_err(|error| Failure::writing(&self.path, error))
    }

    pub(in crate::cli) fn publish(mut self) -> Result<(), Failure> {
        // The user may have edited the file during the runs. A descriptor may hold what the command
        // itself has printed.
        if follow_links(&self.path).is_some() {
            Self::check(&self.path, self.kind, self.signature)?;
        }
        self.deliver().map_err(|error| Failure::writing(&self.path, error))?;
        // On Windows, its lock would keep the file from being read.
        drop(self.staged);
        let Some(file) = &self.target else { return Ok(()) };
        temporary::remove_abandoned(file.parent().unwrap_or(file));
        if let Signature::HashBeside = self.signature {
            record_hash(file).map_err(|error| Failure::writing(&self.path, error))?;
        }
        Ok(())
    }

    fn deliver(&mut self) -> io::Result<()> {
        if let Some(target) = &self.target {
            match staging::publish(self.staged.path(), target) {
                // The file is a mount point, as in a container.
                Err(error) if error.kind() == ErrorKind::ResourceBusy => {}
                result => return result,
            }
        }
        self.staged.rewind()?;
        io::copy(&mut self.staged, &mut File::create(&self.path)?).map(drop)
    }
}

fn record_hash(file: &Path) -> io::Result<()> {
    staging::write(&hashes::path_beside(file), &(hashes::of_file(file)? + "\n"))
}

fn is_stream(path: &Path) -> bool {
    is_device(path) || path.metadata().is_ok_and(|entry| !entry.is_file() && !entry.is_dir())
}

/// Returns the file that `path` leads to, which need not exist. Returns `None` for a pipe, a device
/// or an open descriptor such as `/dev/stdout`.
fn follow_links(path: &Path) -> Option<PathBuf> {
    if is_stream(path) {
        return None;
    }
    let mut path = path.to_owned();
    for _ in 0..MAX_LINKS {
        if path.starts_with("/dev/fd") || path.starts_with("/proc/self/fd") {
            return None;
        }
        let Ok(link) = fs::read_link(&path) else { break };
        path.pop();
        path.push(link);
    }
    Some(path)
}
