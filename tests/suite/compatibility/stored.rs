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
    let mut args =
        "compare clinic.toml --policy conventional,hardened --replications 3 --out study"
            .split_whitespace()
            .collect::<Vec<_>>();
    args.extend(["--metric", "delivered,delivery_time.mean"]);
    let assert_unchanged = || {
        for (name, columns) in
            [("runs.csv", RUNS), ("summary.csv", MEANS), ("summary.csv", DIFFERENCES)]
        {
            let actual =
                fs::read_to_string(folder.path().join("study/data").join(name)).expect(name);
            let original =
                fs::read_to_string(repository().join(format!("tests/stored/study/{name}")))
                    .expect(name);
            assert_same_values(&original, &actual, columns);
        }
    };
    faxsim(&args, &folder).success();
    assert_unchanged();
    faxsim(&["merge", "study"], &folder).success();
    assert_unchanged();
}

#[test]
fn finished_study_reports_recorded_metrics_without_rerunning() {
    let folder = copy_stored_files();
    let args =
        "compare clinic.toml --policy conventional,hardened --replications 3 --out study --metric";
    let args_for = |metric| args.split_whitespace().chain([metric]).collect::<Vec<_>>();
    let journal = || {
        fs::read_to_string(folder.path().join("study/journal-0-of-1.csv"))
            .expect("the journal is readable")
    };
    let before = journal();
    faxsim(&args_for("delivery_time.mean"), &folder).success();
    let refused = faxsim(&args_for("lost"), &folder).code(2);
    let stderr = String::from_utf8_lossy(&refused.get_output().stderr).into_owned();
    assert!(stderr.contains("`faxsim merge study`"), "{stderr}");
    faxsim(&args_for("delivered"), &folder).success();
    assert_eq!(journal(), before, "no run is repeated");
}

/// Returns the arguments that created the stored study, but with the given number of
/// `replications`.
fn study_args(replications: &str) -> Vec<&str> {
    let args = "compare clinic.toml --policy conventional,hardened --metric delivered,delivery_time.mean \
                 --out study --replications";
    args.split_whitespace().chain([replications]).collect()
}

fn stderr_of(assert: &assert_cmd::assert::Assert) -> String {
    String::from_utf8_lossy(&assert.get_output().stderr).into_owned()
}

/// Applies `edit` to the study's file `name`, and asserts that the text changes.
fn edit_study_file(folder: &TempDir, name: &str, edit: impl Fn(String) -> String) {
    let path = folder.path().join("study/.faxsim").join(name);
    let text = fs::read_to_string(&path).expect("the file is readable");
    let changed = edit(text.clone());
    assert_ne!(changed, text);
    fs::write(path, changed).expect("the file can be written");
}

#[test]
fn study_of_another_revision_is_readable_but_not_extended() {
    let revision_of = |folder: &TempDir| {
        let summary = fs::read_to_string(folder.path().join("study/summary.json")).expect("JSON");
        let summary: serde_json::Value = serde_json::from_str(&summary).expect("JSON");
        summary["revision"].as_u64().expect("the revision is a number")
    };
    let folder = copy_stored_files();
    // The stored journal has no header, which means revision 1.
    faxsim(&study_args("3"), &folder).success();
    assert_eq!(revision_of(&folder), 1);
    faxsim(&["merge", "study", "--report"], &folder).success();
    let page =
        fs::read_to_string(folder.path().join("study/index.html")).expect("the report is readable");
    assert!(
        page.split('<').any(|text| text.contains("clinic.toml") && names_revision(text, 1)),
        "{page}"
    );
    let refused = stderr_of(&faxsim(&study_args("4"), &folder).code(2));
    assert!(names_revision(&refused, 1) && refused.contains("--force"), "{refused}");
    faxsim(&study_args("3"), &folder).success();
    faxsim(&[&study_args("4")[..], &["--force"]].concat(), &folder).success();
    assert_eq!(revision_of(&folder), u64::from(REVISION));
    // A journal that explicitly records a different revision can also be read but not extended.
    let revision_header = format!("revision,{REVISION},");
    edit_study_file(&folder, "journal-0-of-1.csv", |journal| {
        journal.replace(&revision_header, "revision,9999,")
    });
    faxsim(&study_args("4"), &folder).success();
    assert_eq!(revision_of(&folder), 9999);
    let refused = stderr_of(&faxsim(&study_args("5"), &folder).code(2));
    assert!(names_revision(&refused, 9999), "{refused}");
}

#[test]
fn shards_of_different_revisions_are_not_merged() {
    let folder = copy_stored_files();
    fs::remove_dir_all(folder.path().join("study")).expect("the folder exists");
    for shard in ["0/2", "1/2"] {
        faxsim(&[&study_args("4")[..], &["--shard", shard]].concat(), &folder).success();
    }
    faxsim(&["merge", "study"], &folder).success();
    let revision_header = format!("revision,{REVISION},");
    // Convert one shard's journal to the old format, which has no header and only the requested
    // metrics. Merging verifies such a journal by repeating some of its runs.
    let first_journal = folder.path().join("study/.faxsim/journal-0-of-2.csv");
    let original = fs::read_to_string(&first_journal).expect("the journal is readable");
    edit_study_file(&folder, "journal-0-of-2.csv", |journal| {
        let (header, runs) = journal.split_once('\n').expect("the journal has a header");
        // The header starts with five cells that are not metric names. A row has two cells that
        // identify the run, followed by all metrics for each policy.
        let metric_names: Vec<_> = header.split(',').skip(5).collect();
        let requested_metrics = ["delivered", "delivery_time.mean"];
        let columns = requested_metrics.map(|it| {
            metric_names.iter().position(|name| *name == it).expect("the journal has the metric")
        });
        let convert_row = |row: &str| {
            let cells: Vec<_> = row.split(',').collect();
            let per_policy = cells[2..].chunks(metric_names.len());
            let values = per_policy.flat_map(|values| columns.map(|column| values[column]));
            [cells[0], cells[1]].into_iter().chain(values).collect::<Vec<_>>().join(",") + "\n"
        };
        runs.lines().map(convert_row).collect()
    });
    faxsim(&["merge", "study"], &folder).success();
    edit_study_file(&folder, "journal-0-of-2.csv", |journal| journal.replace("1,1,", "1,1,9"));
    let refused = stderr_of(&faxsim(&["merge", "study"], &folder).code(2));
    assert!(refused.contains("journal-0-of-2.csv"), "{refused}");
    fs::write(first_journal, original).expect("the file can be written");
    edit_study_file(&folder, "journal-1-of-2.csv", |journal| {
        journal.replace(&revision_header, "revision,9999,")
    });
    for args in [&["merge", "study"][..], &study_args("4")] {
        let refused = stderr_of(&faxsim(args, &folder).code(2));
        let (first, second) = refused.split_once("journal-1-of-2.csv").expect(&refused);
        assert!(
            first.contains("journal-0-of-2.csv") && names_revision(first, REVISION),
            "{refused}"
        );
        assert!(names_revision(second, 9999), "{refused}");
    }
}

#[test]
fn action_log_violates_the_same_invariant() {
    let result = faxsim(&["replay", "no-end.log"], &copy_stored_files()).code(1);
    let stderr = String::from_utf8_lossy(&result.get_output().stderr).into_owned();
    assert!(stderr.contains("every job completes. Job 1 never reached its client"), "{stderr}");
}
