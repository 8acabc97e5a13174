//! Files that users stored with the first release can still be read: a
//! scenario, its golden record (its expected results), a study folder, and an action log (a
//! replayable counterexample).
//!
//! A study's journal is the file that holds the results of its finished runs. A study's revision is
//! the version number of the simulator's behaviour when those runs were made.

use std::fs;

use assert_cmd::Command;
use faxsim::internals::record::revision::REVISION;
use tempfile::TempDir;

use super::names_revision;
use super::tables::{DIFFERENCES, MEANS, RUNS, assert_same_values};
use crate::support::{programs, repository};

fn faxsim(arguments: &[&str], folder: &TempDir) -> assert_cmd::assert::Assert {
    let mut command = Command::from_std(programs::faxsim());
    command.args(arguments).current_dir(folder.path()).assert()
}

/// Returns a temporary copy of the stored files, so that no command can change the originals.
fn copy_stored_files() -> TempDir {
    let folder = TempDir::new().expect("a temporary folder can be created");
    fs::create_dir(folder.path().join("study")).expect("the folder can be created");
    for path in ["clinic.toml", "clinic.golden", "no-end.log"] {
        fs::copy(repository().join(format!("tests/stored/{path}")), folder.path().join(path))
            .expect(path);
    }
    for entry in
        fs::read_dir(repository().join("tests/stored/study")).expect("the stored study is readable")
    {
        let entry = entry.expect("the directory entry is readable");
        let copy = folder.path().join("study").join(entry.file_name());
        fs::copy(entry.path(), copy).expect("the file can be copied");
    }
    folder
}

/// Faxes wait for a line in this run, and asked the peers independently when it was recorded.
#[test]
fn golden_record_shows_what_has_changed_since_its_revision() {
    let failed = faxsim(&["test", "clinic.toml"], &copy_stored_files()).code(1);
    let stdout = String::from_utf8_lossy(&failed.get_output().stdout).into_owned();
    let line_of = |check: &str| stdout.lines().find(|line| line.contains(check)).expect(&stdout);
    assert!(line_of("lost == 0").starts_with("ok "), "{stdout}");
    let golden = line_of(": golden: ");
    assert!(golden.starts_with("FAIL ") && golden.ends_with(" outcome, messages"), "{stdout}");
    assert!(
        stdout.lines().any(|line| names_revision(line, 1) && names_revision(line, REVISION)),
        "{stdout}"
    );
}

#[test]
fn study_opens_from_its_folder() {
    let folder = copy_stored_files();
    faxsim(&["merge", "study", "--report"], &folder).success();
    let read = |name: &str| fs::read_to_string(folder.path().join("study").join(name)).expect(name);
    for (name, columns) in
        [("runs.csv", RUNS), ("summary.csv", MEANS), ("summary.csv", DIFFERENCES)]
    {
        let original =
            fs::read_to_string(repository().join("tests/stored/study").join(name)).expect(name);
        assert_same_values(&original, &read(&format!("data/{name}")), columns);
    }
    // The stored journal has no header, which means revision 1.
    let summary: serde_json::Value = serde_json::from_str(&read("summary.json")).expect("JSON");
    assert_eq!(summary["revision"], 1);
    let page = read("index.html");
    assert!(
        page.split('<').any(|text| text.contains("clinic.toml") && names_revision(text, 1)),
        "{page}"
    );
}

#[test]
fn journals_that_disagree_are_not_merged() {
    let folder = copy_stored_files();
    let path = |name: &str| folder.path().join("study").join(name);
    let journal = fs::read_to_string(path("journal-0-of-1.csv")).expect("the journal is readable");
    let merge = || faxsim(&["merge", "study"], &folder);
    let header =
        |revision: u32| format!("revision,{revision},metrics,delivered,delivery_time.mean\n");
    fs::write(path("journal-0-of-2.csv"), header(4) + &journal).unwrap();
    merge().success();
    for (text, place) in [
        (header(4) + &journal.replacen("1,1,", "1,1,9", 1), "journal-1-of-2.csv:"),
        (header(4) + "1,2,three\n", "journal-1-of-2.csv:2"),
        (header(5) + &journal, "journal-1-of-2.csv"),
    ] {
        fs::write(path("journal-1-of-2.csv"), text).unwrap();
        let stderr = String::from_utf8_lossy(&merge().code(2).get_output().stderr).into_owned();
        assert!(stderr.contains(place), "{stderr}");
    }
}

#[test]
fn action_log_violates_the_same_invariant() {
    let result = faxsim(&["replay", "no-end.log"], &copy_stored_files()).code(1);
    let stderr = String::from_utf8_lossy(&result.get_output().stderr).into_owned();
    assert!(stderr.contains("every job completes. Job 1 never reached its client"), "{stderr}");
}
