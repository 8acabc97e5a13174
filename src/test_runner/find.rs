//! Which files may have something to check: those that are named, and in folders scenarios and golden
//! records. Never reads a scenario.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::TestError;
use crate::ordering::StableSort as _;
use crate::report::origin;
use crate::study_store::manifest::MANIFEST_FILE as STUDY;

/// The endings of golden records.
pub(crate) const GOLDEN: &str = "golden";
/// The same of stories.
pub(crate) const STORY: &str = "story";
/// The same of sequences of letters.
pub(crate) const LETTERS: &str = "letters";

/// A scenario file, or the place where one is missing.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Found {
    /// Its path, as messages have it.
    pub(super) path: PathBuf,
    /// Whether it was named itself, and not found in a folder.
    pub(super) is_named: bool,
}

/// The scenarios of these files and folders, each once, folders in the order of names.
pub(crate) fn scenarios(paths: &[PathBuf]) -> Result<Vec<Found>, TestError> {
    let here = [PathBuf::from(".")];
    let mut found: Vec<Found> = Vec::new();
    for path in if paths.is_empty() { &here } else { paths } {
        let path = path.strip_prefix(".").unwrap_or(path);
        let place = if path.as_os_str().is_empty() { Path::new(".") } else { path };
        let kind = fs::metadata(place).map_err(|error| unreadable(place, error))?;
        let mut new = Vec::new();
        if kind.is_dir() {
            walk(place, path, &mut new).map_err(|error| unreadable(place, error))?;
        } else {
            new.push(Found { path: path.to_owned(), is_named: true });
        }
        for it in new {
            if let Some(known) = found.iter_mut().find(|known| known.path == it.path) {
                known.is_named |= it.is_named;
            } else {
                found.push(it);
            }
        }
    }
    Ok(found)
}

fn unreadable(path: &Path, error: io::Error) -> TestError {
    TestError::Read { path: path.to_owned(), error }
}

/// Adds the scenarios in `folder`, which messages call `shown`, and in those below it; hidden ones
/// links to folders, and the outcomes of other commands are left out.
fn walk(folder: &Path, shown: &Path, found: &mut Vec<Found>) -> io::Result<()> {
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.stable_sort_by_key(fs::DirEntry::file_name);
    let mut scenarios = Vec::new();
    for entry in entries {
        let (path, shown) = (entry.path(), shown.join(entry.file_name()));
        if entry.file_name().to_string_lossy().starts_with('.') {
            continue;
        }
        if entry.file_type()?.is_dir() {
            if !is_outcome(&path) {
                walk(&path, &shown, found)?;
            }
            continue;
        }
        let extension = path.extension().and_then(|extension| extension.to_str());
        match extension {
            Some("toml") if is_scenario(&path) => scenarios.push(shown),
            // A record whose scenario is missing is not passed over.
            Some(GOLDEN | STORY | LETTERS) => scenarios.push(shown.with_extension("toml")),
            _ => {}
        }
    }
    scenarios.sort_unstable();
    scenarios.dedup();
    found.extend(scenarios.into_iter().map(|path| Found { path, is_named: false }));
    Ok(())
}

/// Whether faxsim has written this folder: a study has a copy of its scenario, and not of what that reads.
fn is_outcome(folder: &Path) -> bool {
    let origins = [STUDY, origin::FILE].map(|name| fs::read_to_string(folder.join(name)));
    let mut read = origins.iter().flatten().filter_map(|text| serde_json::from_str(text).ok());
    read.any(|origin: serde_json::Value| origin["program"] == "faxsim")
}

/// Whether a TOML file has servers or expectations, as far as can be seen without reading it as such: it may
/// be a scenario in which something is wrong.
fn is_scenario(path: &Path) -> bool {
    let text = fs::read(path).unwrap_or_default();
    // Without its zeros UTF-16 is text enough for this.
    let text = String::from_utf8_lossy(&text).replace('\0', "");
    text.split(['\n', '\r']).any(|line| {
        let key = line.trim_start().trim_start_matches('[').trim_start();
        let rest = key.strip_prefix("servers").or_else(|| key.strip_prefix("expect"));
        rest.is_some_and(|rest| rest.trim_start().starts_with([']', '=', '.']))
    })
}
