//! What users stored with the first release still opens, and says the same: a scenario, its golden record, a
//! study's folder and a log of actions.

use std::fs;

use assert_cmd::Command;
use faxsim::record::revision::REVISION;
use tempfile::TempDir;

fn faxsim(arguments: &[&str], folder: &TempDir) -> assert_cmd::assert::Assert {
    let mut program = Command::cargo_bin("faxsim").expect("the program");
    program.args(arguments).current_dir(folder.path()).assert()
}

/// A copy of what is stored, so that a command that writes can't change it.
fn stored() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    fs::create_dir(folder.path().join("study")).expect("a folder");
    for path in ["clinic.toml", "clinic.golden", "no-end.log"] {
        fs::copy(format!("tests/stored/{path}"), folder.path().join(path)).expect(path);
    }
    for entry in fs::read_dir("tests/stored/study").expect("a study") {
        let entry = entry.expect("a file");
        let copy = folder.path().join("study").join(entry.file_name());
        fs::copy(entry.path(), copy).expect("a copy");
    }
    folder
}

#[test]
fn a_scenario_runs_as_its_golden_record_says() {
    let passed = faxsim(&["test", "clinic.toml"], &stored()).success();
    let said = String::from_utf8_lossy(&passed.get_output().stdout).into_owned();
    assert!(said.contains("golden: ") && said.contains("2 passed"), "{said}");
}

#[test]
fn a_study_goes_on_from_its_folder() {
    let folder = stored();
    let mut study =
        "compare clinic.toml --rules conventional,hardened --replications 3 --out study"
            .split_whitespace()
            .collect::<Vec<_>>();
    study.extend(["--metric", "delivered,delivery_time.mean"]);
    let check = || {
        for name in ["runs.csv", "summary.csv"] {
            let found = fs::read_to_string(folder.path().join("study").join(name)).expect(name);
            let kept = fs::read_to_string(format!("tests/stored/study/{name}")).expect(name);
            assert_eq!(found, kept, "{name}");
        }
    };
    faxsim(&study, &folder).success();
    check();
    faxsim(&["merge", "study"], &folder).success();
    check();
    // A run that is missing is made again.
    let journal = folder.path().join("study/journal-0-of-1.csv");
    let kept = fs::read_to_string(&journal).expect("the finished runs");
    let (most, _) = kept.trim_end().rsplit_once('\n').expect("several runs");
    fs::write(&journal, format!("{most}\n")).expect("a file");
    faxsim(&study, &folder).success();
    check();
}

#[test]
fn a_finished_study_is_asked_for_what_it_has_measured() {
    let folder = stored();
    let study =
        "compare clinic.toml --rules conventional,hardened --replications 3 --out study --metric";
    let study = |metric| study.split_whitespace().chain([metric]).collect::<Vec<_>>();
    let journal =
        || fs::read_to_string(folder.path().join("study/journal-0-of-1.csv")).expect("runs");
    let before = journal();
    faxsim(&study("delivery_time.mean"), &folder).success();
    let refused = faxsim(&study("lost"), &folder).code(2);
    let said = String::from_utf8_lossy(&refused.get_output().stderr).into_owned();
    assert!(said.contains("holds a study with different metrics;"), "{said}");
    faxsim(&study("delivered"), &folder).success();
    assert_eq!(journal(), before, "nothing runs again");
}

/// The command with which the stored study was made, with so many replications.
fn study(replications: &str) -> Vec<&str> {
    let study = "compare clinic.toml --rules conventional,hardened --metric delivered,delivery_time.mean \
                 --out study --replications";
    study.split_whitespace().chain([replications]).collect()
}

fn said(assert: &assert_cmd::assert::Assert) -> String {
    String::from_utf8_lossy(&assert.get_output().stderr).into_owned()
}

/// Changes a file of the study.
fn change(folder: &TempDir, name: &str, change: impl Fn(String) -> String) {
    let path = folder.path().join("study").join(name);
    let text = fs::read_to_string(&path).expect("a file");
    let changed = change(text.clone());
    assert_ne!(changed, text);
    fs::write(path, changed).expect("a file");
}

#[test]
fn a_study_of_another_model_is_shown_and_gets_no_more_runs() {
    let revision = |folder: &TempDir| {
        let summary = fs::read_to_string(folder.path().join("study/summary.json")).expect("JSON");
        let summary: serde_json::Value = serde_json::from_str(&summary).expect("JSON");
        summary["revision"].as_u64().expect("a number")
    };
    let folder = stored();
    // Runs that this program doesn't repeat, and that don't say of which revision they are.
    change(&folder, "journal-0-of-1.csv", |runs| runs.replace("1,1,81,", "1,1,82,"));
    faxsim(&study("3"), &folder).success();
    assert_eq!(revision(&folder), 1);
    faxsim(&["merge", "study", "--report"], &folder).success();
    let page = fs::read_to_string(folder.path().join("study/index.html")).expect("a page");
    assert!(page.contains(", revision 1 of the model, clinic.toml"), "{page}");
    let refused = said(&faxsim(&study("4"), &folder).code(2));
    assert!(refused.starts_with("error: study has runs of model revision 1, "), "{refused}");
    assert!(refused.contains("choose another folder, or start over with --force"), "{refused}");
    faxsim(&study("3"), &folder).success();
    faxsim(&[&study("4")[..], &["--force"]].concat(), &folder).success();
    assert_eq!(revision(&folder), u64::from(REVISION));
    // The same of runs that say it.
    let own = format!("revision,{REVISION},");
    change(&folder, "journal-0-of-1.csv", |runs| runs.replace(&own, "revision,9999,"));
    faxsim(&study("4"), &folder).success();
    assert_eq!(revision(&folder), 9999);
    let refused = said(&faxsim(&study("5"), &folder).code(2));
    assert!(refused.starts_with("error: study has runs of model revision 9999, "), "{refused}");
}

#[test]
fn shards_of_several_models_are_not_merged() {
    let folder = stored();
    fs::remove_dir_all(folder.path().join("study")).expect("it was there");
    for shard in ["0/2", "1/2"] {
        faxsim(&[&study("4")[..], &["--shard", shard]].concat(), &folder).success();
    }
    faxsim(&["merge", "study"], &folder).success();
    let own = format!("revision,{REVISION},");
    // A shard of an earlier program is run again in part.
    change(&folder, "journal-0-of-2.csv", |runs| {
        let (head, runs) = runs.split_once('\n').expect("lines");
        let names: Vec<_> = head.split(',').skip(3).collect();
        let places = ["delivered", "delivery_time.mean"];
        let places = places.map(|it| names.iter().position(|name| *name == it).expect("a metric"));
        let row = |row: &str| {
            let cells: Vec<_> = row.split(',').collect();
            let rules = cells[2..].chunks(names.len());
            let values = rules.flat_map(|values| places.map(|place| values[place]));
            [cells[0], cells[1]].into_iter().chain(values).collect::<Vec<_>>().join(",") + "\n"
        };
        runs.lines().map(row).collect()
    });
    faxsim(&["merge", "study"], &folder).success();
    change(&folder, "journal-1-of-2.csv", |runs| runs.replace(&own, "revision,9999,"));
    for merge in [&["merge", "study"][..], &study("4")] {
        let refused = said(&faxsim(merge, &folder).code(2));
        let files = format!(
            ": journal-0-of-2.csv has revision {REVISION}, journal-1-of-2.csv has revision 9999; "
        );
        assert!(refused.contains(&files), "{refused}");
    }
}

#[test]
fn a_log_of_actions_breaks_the_same_law() {
    let broken = faxsim(&["replay", "no-end.log"], &stored()).code(1);
    let said = String::from_utf8_lossy(&broken.get_output().stderr).into_owned();
    assert!(said.contains("every job completes. Job 1 never reached its client"), "{said}");
}
