//! Reports check results to GitHub Actions, as configured by its environment variables: annotations
//! with repository-relative paths, and a job summary.

use std::env;
use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::{self, Path, PathBuf};

use crate::cli::exit::Failure;
use crate::record::verdict::CheckRecord;
use crate::report::github;

/// Formats the annotations for `checks`.
pub(super) fn annotations(checks: &[CheckRecord]) -> String {
    github::annotations(&with_relative_paths(checks))
}

/// Appends the results to the summary of the GitHub Actions job, if `GITHUB_STEP_SUMMARY` is set.
pub(super) fn append_summary(checks: &[CheckRecord], totals: &str) -> Result<(), Failure> {
    let Some(path) = env::var_os("GITHUB_STEP_SUMMARY").filter(|path| !path.is_empty()) else {
        return Ok(());
    };
    let path = Path::new(&path);
    let text = github::summary(&with_relative_paths(checks), totals);
    let file = OpenOptions::new().append(true).create(true).open(path);
    let written = file.and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|error| Failure::writing(path, error))
}

/// Returns `checks` with their file paths relative to `GITHUB_WORKSPACE`, where possible.
fn with_relative_paths(checks: &[CheckRecord]) -> Vec<CheckRecord> {
    let root = env::var_os("GITHUB_WORKSPACE").map(|root| absolute_path(Path::new(&root)));
    let from_root = |file: &str| {
        let absolute = absolute_path(Path::new(file));
        let relative = absolute.strip_prefix(root.as_ref()?).ok()?;
        Some(relative.to_str()?.replace(path::MAIN_SEPARATOR, "/"))
    };
    let relativize = |check: &CheckRecord| {
        let file = from_root(&check.file).unwrap_or_else(|| check.file.clone());
        CheckRecord { file, ..check.clone() }
    };
    checks.iter().map(relativize).collect()
}

/// Returns the absolute form of `path`, even if the file does not exist.
fn absolute_path(path: &Path) -> PathBuf {
    fs::canonicalize(path).or_else(|_| path::absolute(path)).unwrap_or_else(|_| path.to_owned())
}
