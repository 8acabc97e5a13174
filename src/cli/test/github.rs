//! Shows on GitHub what came of checks, as its variables say: files by their paths in the repository, and a summary on
//! the job's page. Never knows what was checked.

use std::env;
use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::path::{self, Path, PathBuf};

use super::super::exit::Failure;
use crate::record::verdict::CheckRecord;
use crate::report::github;

/// The annotations of checks.
pub(super) fn annotations(checks: &[CheckRecord]) -> String {
    github::annotations(&in_repository(checks))
}

/// Adds what came of the checks to the job's page, where there is one.
pub(super) fn summarise(checks: &[CheckRecord], sum: &str) -> Result<(), Failure> {
    let Some(path) = env::var_os("GITHUB_STEP_SUMMARY").filter(|path| !path.is_empty()) else {
        return Ok(());
    };
    let path = Path::new(&path);
    let text = github::summary(&in_repository(checks), sum);
    let file = OpenOptions::new().append(true).create(true).open(path);
    let written = file.and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|error| Failure::writing(path, error))
}

/// The same checks, their files by paths from the folder of the repository, where that is known.
fn in_repository(checks: &[CheckRecord]) -> Vec<CheckRecord> {
    let root = env::var_os("GITHUB_WORKSPACE").map(|root| whole(Path::new(&root)));
    let from_root = |file: &str| {
        let whole = whole(Path::new(file));
        let below = whole.strip_prefix(root.as_ref()?).ok()?;
        Some(below.to_str()?.replace(path::MAIN_SEPARATOR, "/"))
    };
    let moved = |check: &CheckRecord| {
        let file = from_root(&check.file).unwrap_or_else(|| check.file.clone());
        CheckRecord { file, ..check.clone() }
    };
    checks.iter().map(moved).collect()
}

/// A path from the root of all, also of a file that is missing.
fn whole(path: &Path) -> PathBuf {
    fs::canonicalize(path).or_else(|_| path::absolute(path)).unwrap_or_else(|_| path.to_owned())
}
