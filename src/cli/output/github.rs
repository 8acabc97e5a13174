//! Reports results to GitHub Actions, as configured by its environment variables: annotations
//! with repository-relative paths, and a job summary.

use std::env;
use std::fs::{self, OpenOptions};
use std::io::{self, Write as _};
use std::path::{self, Path, PathBuf};

use crate::cli::exit::Failure;
use crate::record::verdict::CheckRecord;
use crate::report::github;

/// Returns whether the environment `variable` is set and not empty.
pub(in crate::cli) fn is_env_set(variable: &str) -> bool {
    env::var_os(variable).is_some_and(|value| !value.is_empty())
}

/// Formats the annotations for `checks`. There are none outside GitHub Actions.
pub(in crate::cli) fn annotations(checks: &[CheckRecord]) -> String {
    if is_env_set("GITHUB_ACTIONS") {
        github::annotations(&with_relative_paths(checks))
    } else {
        String::new()
    }
}

/// Annotates the job with `warnings`. Standard output may be for a program.
pub(in crate::cli) fn annotate_warnings(warnings: &[String]) {
    if is_env_set("GITHUB_ACTIONS") {
        for warning in warnings {
            let _ = write!(io::stderr(), "{}", github::warning_annotation(warning));
        }
    }
}

pub(super) fn append_checks(checks: &[CheckRecord], totals: &str) {
    append_summary(&|| github::summary(&with_relative_paths(checks), totals));
}

/// Appends the text of `render` to the summary of the job, if `GITHUB_STEP_SUMMARY` is set. An error is reported, but
/// leaves the exit code to the command.
pub(in crate::cli) fn append_summary(render: &dyn Fn() -> String) {
    let Some(path) = env::var_os("GITHUB_STEP_SUMMARY").filter(|path| !path.is_empty()) else {
        return;
    };
    let file = OpenOptions::new().append(true).create(true).open(&path);
    if let Err(error) = file.and_then(|mut file| file.write_all(render().as_bytes())) {
        Failure::writing(Path::new(&path), error).report();
    }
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
