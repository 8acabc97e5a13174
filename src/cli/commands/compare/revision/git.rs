//! Reads a Git repository. No command here changes its work tree, its index or its references.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::base::ordering::CompactMap;
use crate::base::user_files::layout::real_path;
use crate::report::format::shell_quote;

/// Starts the entry of a submodule in `git ls-tree`.
const SUBMODULE_MODE: &str = "160000 commit ";

#[derive(Debug, thiserror::Error)]
pub(super) enum GitError {
    #[error("`git` cannot be started: {0}")]
    CannotStart(#[from] io::Error),
    #[error("Git says: {0}")]
    Failed(String),
    #[error(
        "the submodule {0} of that revision is not checked out; run `git submodule update --init`"
    )]
    MissingSubmodule(String),
}

pub(super) struct Repository {
    /// The top of the work tree, without symbolic links.
    pub(super) root: PathBuf,
}

impl Repository {
    pub(super) fn containing(folder: &Path) -> Result<Self, GitError> {
        let root = Self { root: folder.to_owned() }.read(&["rev-parse", "--show-toplevel"])?;
        Ok(Self { root: real_path(Path::new(root.trim_end())) })
    }

    /// Returns the hash of the commit that `revision` names.
    pub(super) fn commit(&self, revision: &str) -> Option<String> {
        let name = format!("{revision}^{{commit}}");
        let hash = self.read(&["rev-parse", "--verify", "--end-of-options", &name]).ok()?;
        Some(hash.trim_end().to_owned())
    }

    /// Says how to get a `revision` that is missing, if there is a way.
    pub(super) fn advice_for_missing(&self, revision: &str) -> Option<String> {
        let remote_branch = format!("origin/{revision}");
        if self.commit(&remote_branch).is_some() {
            return Some(format!("did you mean `{remote_branch}`?"));
        }
        if self.read(&["rev-parse", "--is-shallow-repository"]).ok()?.trim_end() != "true" {
            return None;
        }
        let is_in_history = revision.contains(['~', '^'])
            || revision.len() >= 7 && revision.chars().all(|digit| digit.is_ascii_hexdigit());
        let arguments = if is_in_history {
            "--unshallow".to_owned()
        } else {
            let references = match revision.strip_prefix("origin/") {
                Some(branch) => format!("{branch}:refs/remotes/{revision}"),
                None => format!("{revision}:{revision}"),
            };
            format!("--depth=1 origin {}", shell_quote(&references))
        };
        Some(format!("this clone is shallow, so run `git fetch {arguments}`"))
    }

    /// Writes the files of `commit`, with its submodules, into `folder`. `index` is the path of a temporary file.
    pub(super) fn export(&self, commit: &str, folder: &Path, index: &Path) -> Result<(), GitError> {
        let prefix = format!("--prefix={}/", folder.display());
        for arguments in [&["read-tree", commit][..], &["checkout-index", "--all", &prefix]] {
            output_of(self.command(arguments).env("GIT_INDEX_FILE", index))?;
        }
        for entry in self.read(&["ls-tree", "-r", "-z", commit])?.split_terminator('\0') {
            let submodule = entry.strip_prefix(SUBMODULE_MODE);
            let Some((commit, path)) = submodule.and_then(|rest| rest.split_once('\t')) else {
                continue;
            };
            let inner = Self { root: self.root.join(path) };
            if !inner.root.join(".git").exists() {
                return Err(GitError::MissingSubmodule(path.to_owned()));
            }
            inner.export(commit, &folder.join(path), index)?;
        }
        Ok(())
    }

    /// Returns the files of the index. Like all paths below, they are relative to the root.
    pub(super) fn tracked_files(&self) -> Result<Vec<PathBuf>, GitError> {
        self.paths(&["ls-files", "-z", "--recurse-submodules"])
    }

    /// Returns the other files, including ignored ones. A folder without a tracked file stands for its contents.
    pub(super) fn untracked_paths(&self) -> Result<Vec<PathBuf>, GitError> {
        self.paths(&["ls-files", "-z", "--others", "--directory"])
    }

    /// Returns the path in `commit` of each file that has been renamed since, by its present path.
    pub(super) fn renames(&self, commit: &str) -> Result<CompactMap<PathBuf, PathBuf>, GitError> {
        let arguments = ["diff-index", "-z", "-M", "--name-status", "--diff-filter=R", commit];
        let mut renames = CompactMap::new();
        for [_, before, after] in self.paths(&arguments)?.as_chunks().0 {
            renames.insert(after.clone(), before.clone());
        }
        Ok(renames)
    }

    fn paths(&self, arguments: &[&str]) -> Result<Vec<PathBuf>, GitError> {
        let text = self.read(arguments)?;
        Ok(text.split_terminator('\0').map(|path| path.trim_suffix('/').into()).collect())
    }

    fn read(&self, arguments: &[&str]) -> Result<String, GitError> {
        output_of(&mut self.command(arguments))
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new("git");
        command.args(arguments).current_dir(&self.root).env("GIT_OPTIONAL_LOCKS", "0");
        command
    }
}

fn output_of(command: &mut Command) -> Result<String, GitError> {
    let output = command.output()?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(GitError::Failed(message.trim().trim_prefix("fatal: ").to_owned()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
