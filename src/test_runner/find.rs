//! Discovers the scenarios to test: files named by the user, and scenarios and golden records in
//! folders. Does not parse scenarios.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::{TestError, TestSuite};
use crate::base::ordering::StableSort as _;
use crate::base::user_files::text::{EncodingProblem, decode_lossy};
use crate::migrate::folder::is_output;
use crate::scenario::ActionLog;
use crate::scenario::call_logs::Mapping;

/// The file extension of the main kind of golden record, which holds a run's messages, outcomes and
/// metrics.
pub(crate) const GOLDEN_EXTENSION: &str = "golden";
/// The file extension of golden records that hold a story (the event log in sentences).
pub(crate) const STORY_EXTENSION: &str = "story";
/// The file extension of golden records that hold a message sequence. Each message is written as a
/// one-letter code, as in the patent.
pub(crate) const LETTERS_EXTENSION: &str = "letters";

pub(super) fn is_log(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("log"))
}

/// Returns the logs in `folder` and its subfolders, sorted. One that cannot be read stands for its
/// logs, so that their check reports the error.
pub(super) fn logs_in(folder: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(folder) else { return vec![folder.to_owned()] };
    let mut logs = Vec::new();
    for entry in entries.flatten().filter(|entry| !is_hidden(entry)) {
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            logs.extend(logs_in(&entry.path()));
        } else if is_log(&entry.path()) {
            logs.push(entry.path());
        }
    }
    logs.stable_sort();
    logs
}

/// Returns the counterexamples in the folders among `paths` that none of the `suites` checks.
pub(crate) fn unchecked_logs(paths: &[PathBuf], suites: &[TestSuite]) -> Vec<PathBuf> {
    let checked: Vec<_> =
        suites.iter().flat_map(TestSuite::saved_logs).flat_map(fs::canonicalize).collect();
    let mut unchecked = Vec::new();
    for log in paths.iter().filter(|path| path.is_dir()).flat_map(|folder| logs_in(folder)) {
        if !log.canonicalize().is_ok_and(|path| checked.contains(&path))
            && ActionLog::load(&log).is_ok()
        {
            unchecked.push(log);
        }
    }
    unchecked
}

fn is_hidden(entry: &fs::DirEntry) -> bool {
    entry.file_name().to_string_lossy().starts_with('.')
}

/// A scenario file to test. It may be missing, if only its golden record was found.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ScenarioFile {
    /// The path as shown in messages.
    pub(crate) path: PathBuf,
    /// Whether the user named the file, as opposed to its folder.
    pub(super) is_named: bool,
    /// Whether it was found only within a folder that faxsim wrote.
    pub(crate) is_output: bool,
}

impl ScenarioFile {
    /// Returns whether it has no record of any kind, and gets none from `--bless` either.
    pub(crate) fn lacks_record(&self) -> bool {
        let records = [GOLDEN_EXTENSION, STORY_EXTENSION, LETTERS_EXTENSION];
        !self.is_named && !records.iter().any(|kind| self.path.with_extension(kind).exists())
    }
}

/// Returns the scenarios in `paths`, or in the current folder if `paths` is empty, without
/// duplicates. Folders are searched recursively, in name order.
pub(crate) fn find_scenarios(paths: &[PathBuf]) -> Result<Vec<ScenarioFile>, TestError> {
    let current_folder = [PathBuf::from(".")];
    let mut found: Vec<ScenarioFile> = Vec::new();
    for path in if paths.is_empty() { &current_folder } else { paths } {
        let path = path.trim_prefix(".");
        // `path` is for display and may now be empty; `location` is for file access.
        let location = if path.as_os_str().is_empty() { Path::new(".") } else { path };
        let metadata = fs::metadata(location).map_err(|error| read_error(location, error))?;
        let mut discovered = Vec::new();
        if metadata.is_dir() {
            walk(location, path, &mut discovered).map_err(|error| read_error(location, error))?;
        } else {
            discovered.push(ScenarioFile {
                path: path.to_owned(),
                is_named: true,
                is_output: false,
            });
        }
        for file in discovered {
            if let Some(existing) = found.iter_mut().find(|existing| existing.path == file.path) {
                existing.is_named |= file.is_named;
                existing.is_output &= file.is_output;
            } else {
                found.push(file);
            }
        }
    }
    Ok(found)
}

fn read_error(path: &Path, error: io::Error) -> TestError {
    TestError::Read { path: path.to_owned(), error }
}

/// Adds the scenarios in `folder` and its subfolders to `found`, with paths that start with
/// `display_path`. Skips hidden entries, and symbolic links to folders.
fn walk(folder: &Path, display_path: &Path, found: &mut Vec<ScenarioFile>) -> io::Result<()> {
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.stable_sort_by_key(fs::DirEntry::file_name);
    let mut scenarios = Vec::new();
    for entry in entries {
        let path = entry.path();
        let display_path = display_path.join(entry.file_name());
        if is_hidden(&entry) {
            continue;
        }
        if entry.file_type()?.is_dir() {
            let first = found.len();
            walk(&path, &display_path, found)?;
            // Such a folder is not tested, because its scenario is a copy.
            if is_output(&path) {
                found[first..].iter_mut().for_each(|file| file.is_output = true);
            }
            continue;
        }
        let extension = path.extension().and_then(|extension| extension.to_str());
        match extension {
            Some("toml") if looks_like_scenario(&path) => scenarios.push(display_path),
            // Include a record even if its scenario is missing, so that the orphan is reported.
            Some(GOLDEN_EXTENSION | STORY_EXTENSION | LETTERS_EXTENSION) => {
                scenarios.push(display_path.with_extension("toml"));
            }
            _ => {}
        }
    }
    scenarios.stable_sort();
    scenarios.dedup();
    found.extend(scenarios.into_iter().map(|path| ScenarioFile {
        path,
        is_named: false,
        is_output: false,
    }));
    Ok(())
}

/// Returns whether a TOML file appears to define servers or expectations. The file is scanned, not
/// parsed, so that invalid scenarios are found too.
fn looks_like_scenario(path: &Path) -> bool {
    let (text, error) = decode_lossy(&fs::read(path).unwrap_or_default());
    // Such a file cannot be scanned, and skipping it could hide a failing scenario.
    if error.is_some_and(|error| error.problem == EncodingProblem::UnmarkedUtf16) {
        return true;
    }
    !Mapping::is_in(&text)
        && text.split(['\n', '\r']).any(|line| {
            let key = line.trim_start().trim_start_matches('[').trim_start();
            let rest = key.strip_prefix("servers").or_else(|| key.strip_prefix("expect"));
            rest.is_some_and(|rest| rest.trim_start().starts_with([']', '=', '.']))
        })
}
