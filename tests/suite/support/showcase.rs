//! Keeps the sample reports under `reports/` up to date. A freshly generated report is checked in a
//! browser, and compared with the committed one byte for byte. `reports/regenerate` replaces the
//! committed reports instead.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use tempfile::TempDir;

use super::doc_figures;
use super::folders::{file_names, write_file};
use super::repository;
use crate::browser;

/// The contents of a folder's files, by name.
type Files = BTreeMap<String, Vec<u8>>;

/// Checks the report in the folder `generated`, and that the folder `committed` holds the same
/// files. With `FAXSIM_BLESS=1`, first replaces `committed` with a copy of `generated`.
pub(crate) fn publish(generated: &Path, committed: &str) {
    browser::assert_readable(generated);
    let folder = repository().join(committed);
    if doc_figures::is_blessing() {
        let _ = fs::remove_dir_all(&folder);
        for (name, contents) in published_files(generated) {
            write_file(&folder.join(name), contents);
        }
    }
    let stale = differing_files(generated, &folder);
    assert!(stale.is_empty(), "{committed} is stale in {stale:?}; run reports/regenerate");
}

/// Reads a report without its journals, in which a study records the raw results of each run.
fn published_files(folder: &Path) -> Files {
    let mut files = Files::new();
    for name in file_names(folder) {
        if !name.starts_with(".faxsim/runs-") && name != ".faxsim/lock" {
            let contents = fs::read(folder.join(&name)).expect("the file is readable");
            files.insert(name, contents);
        }
    }
    files
}

/// Returns the names of the files that differ between two reports, or that only one of them has.
fn differing_files(first: &Path, second: &Path) -> Vec<String> {
    let [first, second] = [first, second].map(published_files);
    let names: BTreeSet<_> = first.keys().chain(second.keys()).collect();
    names.into_iter().filter(|&name| first.get(name) != second.get(name)).cloned().collect()
}

#[test]
fn changed_missing_and_extra_files_make_a_report_stale() {
    let folder_with = |files: [(&str, &str); 4]| {
        let folder = TempDir::new().unwrap();
        for (name, text) in files {
            write_file(&folder.path().join(name), text);
        }
        folder
    };
    let generated =
        folder_with([("same", "1"), ("changed", "1"), ("new", ""), (".faxsim/runs-0", "1")]);
    let committed =
        folder_with([("same", "1"), ("changed", "2"), ("old", ""), (".faxsim/runs-0", "2")]);
    assert_eq!(differing_files(generated.path(), committed.path()), ["changed", "new", "old"]);
}
