//! A temporary copy of the files of a revision, with links to the untracked files of the work tree.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;
use std::{env, fs, io, thread};

use super::RevisionError;
use super::git::Repository;
use crate::base::ordering::CompactMap;
use crate::base::user_files::layout::{create_parent, real_path};
use crate::base::user_files::temporary::{self, TemporaryFolder};
use crate::cli::interrupts;

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The most lines of a program's standard error that a message quotes.
const QUOTED_LINES: usize = 30;

/// Where a path of the work tree leads in the old tree.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Counterpart {
    /// To this file or folder of the revision, or of its build.
    Old(PathBuf),
    /// Nowhere, because it was added later.
    Added,
    /// To itself: it is untracked, but belongs to installed packages.
    Package,
    /// To itself: it is untracked.
    Untracked,
    /// To itself: it is outside the repository.
    Outside,
}

pub(super) struct OldTree {
    temporary: TemporaryFolder,
    work_tree: PathBuf,
    root: PathBuf,
    tracked: Vec<PathBuf>,
    renames: CompactMap<PathBuf, PathBuf>,
    /// The untracked paths that the revision lacks.
    untracked: Vec<PathBuf>,
}

impl OldTree {
    pub(super) fn new(repository: &Repository, commit: &str) -> Result<Self, RevisionError> {
        let parent = real_path(&env::temp_dir());
        temporary::remove_abandoned(&parent);
        let temporary = TemporaryFolder::new_in(&parent)?;
        #[cfg(unix)]
        fs::set_permissions(temporary.path(), std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
        let root = temporary.path().join("tree");
        fs::create_dir(&root)?;
        repository.export(commit, &root, &temporary.path().join("index"))?;
        let mut untracked = repository.untracked_paths()?;
        untracked.retain(|path| root.join(path).symlink_metadata().is_err());
        Ok(Self {
            temporary,
            work_tree: repository.root.clone(),
            root,
            tracked: repository.tracked_files()?,
            renames: repository.renames(commit)?,
            untracked,
        })
    }

    pub(super) fn root(&self) -> &Path {
        &self.root
    }

    /// Returns a path beside the tree, which is removed with it.
    pub(super) fn scratch_path(&self, name: &str) -> PathBuf {
        self.temporary.path().join(name)
    }

    /// `path` is absolute, or relative to the current folder. Returns `None` if neither tree has it.
    pub(super) fn counterpart(&self, path: &Path) -> Option<Counterpart> {
        // A link such as `.venv/bin/python` must not be followed out of the repository.
        let real = match (path.parent(), path.file_name()) {
            (Some(parent), Some(name)) if !path.is_dir() => {
                real_path(&Path::new(".").join(parent)).join(name)
            }
            _ => real_path(path),
        };
        let Ok(relative) = real.strip_prefix(&self.work_tree) else {
            return path.exists().then_some(Counterpart::Outside);
        };
        let mut untracked = self.untracked.iter();
        if untracked.any(|own| relative.starts_with(own) && self.has_packages(own)) {
            return path.exists().then_some(Counterpart::Package);
        }
        let old = self.root.join(self.renames.get(relative).map_or(relative, PathBuf::as_path));
        if old.exists() {
            Some(Counterpart::Old(old))
        } else if self.tracked.iter().any(|file| file.starts_with(relative)) {
            Some(Counterpart::Added)
        } else {
            path.exists().then_some(Counterpart::Untracked)
        }
    }

    fn has_packages(&self, untracked: &Path) -> bool {
        untracked.ends_with("node_modules")
            || self.work_tree.join(untracked).join("pyvenv.cfg").exists()
    }

    /// Links the installed packages, which a build may need. Each entry gets its own link, so that a build that
    /// empties their folder removes only links.
    pub(super) fn link_packages(&self) -> io::Result<()> {
        for folder in self.untracked.iter().filter(|path| self.has_packages(path)) {
            for entry in fs::read_dir(self.work_tree.join(folder))? {
                self.link(&folder.join(entry?.file_name()))?;
            }
        }
        Ok(())
    }

    /// Links the other untracked paths. This must follow any build, which would write its output through the links.
    pub(super) fn link_untracked(&self) -> io::Result<()> {
        // Python could take the compiled form of a new module for that of the old one.
        for path in self.untracked.iter().filter(|path| !path.ends_with("__pycache__")) {
            self.link(path)?;
        }
        Ok(())
    }

    fn link(&self, relative: &Path) -> io::Result<()> {
        let link = self.root.join(relative);
        if link.symlink_metadata().is_ok() {
            return Ok(());
        }
        create_parent(&link)?;
        symlink(&self.work_tree.join(relative), &link)
    }

    /// Runs `command` to its end, and returns its standard output. `task` names it if it fails.
    pub(super) fn run(&self, command: &mut Command, task: &str) -> Result<String, RevisionError> {
        let [stdout, stderr] = ["stdout", "stderr"].map(|name| self.scratch_path(name));
        command.stdin(Stdio::null());
        command.stdout(fs::File::create(&stdout)?).stderr(fs::File::create(&stderr)?);
        // Only the comparison itself reports to GitHub.
        command.env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
        let failure = |output| RevisionError::Program { task: task.to_owned(), output };
        let mut child = command.spawn().map_err(|error| failure(error.to_string()))?;
        let status = loop {
            if interrupts::is_interrupted() {
                child.kill()?;
                child.wait()?;
                return Err(RevisionError::Interrupted);
            }
            match child.try_wait()? {
                Some(status) => break status,
                None => thread::sleep(POLL_INTERVAL),
            }
        };
        let stdout = String::from_utf8_lossy(&fs::read(stdout)?).into_owned();
        if status.success() {
            return Ok(stdout);
        }
        let stderr = String::from_utf8_lossy(&fs::read(stderr)?).into_owned();
        let output = if stderr.trim().is_empty() { format!("{stdout}{status}") } else { stderr };
        let lines: Vec<_> = output.lines().collect();
        Err(failure(lines[lines.len().saturating_sub(QUOTED_LINES)..].join("\n  ")))
    }
}

#[cfg(unix)]
fn symlink(target: &Path, link: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(target, link)
}

/// Windows allows links only in its developer mode. Without them, a node finds the untracked files that its command
/// names, and fails with its own message if it needs others.
#[cfg(windows)]
#[expect(clippy::unnecessary_wraps, reason = "as on Unix")]
fn symlink(target: &Path, link: &Path) -> io::Result<()> {
    use std::os::windows::fs::{symlink_dir, symlink_file};
    let _ = if target.is_dir() { symlink_dir(target, link) } else { symlink_file(target, link) };
    Ok(())
}
