//! The commands behind the showcase in `reports/` work, and their pages are readable.

use std::fs;
use std::path::PathBuf;

use assert_cmd::Command;
use tempfile::TempDir;

use super::{browser, folders, pages};

fn faxsim() -> Command {
    Command::cargo_bin("faxsim").expect("the program")
}

/// Generates a report with this command, which must exit with `code`, and publishes it as `kept`.
#[track_caller]
fn publish(command: &[&str], code: i32, kept: &str) -> TempDir {
    let folder = TempDir::new().expect("a folder");
    faxsim().args(command).arg("--report").arg(folder.path()).assert().code(code);
    folders::publish(folder.path(), kept);
    folder
}

/// The sorted stems of the entries of a folder that `is_wanted` selects.
fn stems(folder: &str, is_wanted: fn(&PathBuf) -> bool) -> Vec<String> {
    let paths = fs::read_dir(folder).expect(folder).map(|entry| entry.expect("an entry").path());
    let stem = |path: PathBuf| path.file_stem().expect("a name").to_string_lossy().into_owned();
    let mut stems: Vec<_> = paths.filter(is_wanted).map(stem).collect();
    stems.sort_unstable();
    stems
}

#[test]
#[ignore = "showcase"]
fn published_sequences_of_the_patent() {
    let names = stems("scenarios/seed", |path| path.extension().is_some_and(|it| it == "toml"));
    assert!(names.len() >= 8, "the patent's figures and claims");
    for name in &names {
        let scenario = format!("scenarios/seed/{name}.toml");
        publish(&["trace", &scenario], 0, &format!("reports/seed/{name}"));
    }
    assert_eq!(stems("reports/seed", |_| true), names, "a folder for each, and nothing else");
}

/// The README embeds it.
#[test]
#[ignore = "showcase"]
fn published_animation_of_a_takeover() {
    let takeover = ["trace", "scenarios/seed/embodiment-4.toml", "--format", "animation"];
    let drawn = faxsim().args(takeover).assert().success();
    pages::check_picture("reports/takeover/embodiment-4.svg", &drawn.get_output().stdout);
}

#[test]
#[ignore = "showcase"]
fn published_day_at_the_office() {
    let report = publish(&["run", "scenarios/office-1993.toml"], 0, "reports/office-1993");
    browser::assert_sheets(report.path(), 1);
}

/// Whether the channels of an office are enough: two commands from nothing to the page.
#[test]
#[ignore = "showcase"]
fn published_answer_for_an_office() {
    let folder = TempDir::new().expect("a folder");
    let run = |command: &str, more: &[&str]| {
        faxsim().current_dir(folder.path()).args(command.split(' ')).args(more).assert().success();
    };
    let site =
        "new office.toml --servers 2 --channels 12 --faxes 500/day --received 1000/day --pages 2";
    run(site, &[]);
    let also = ["--also", "40 % more", "--also", "server down at 10:00 for 4 h"];
    run("plan office.toml --replications 60 --report answer", &also);
    let report = folder.path().join("answer");
    folders::publish(&report, "reports/answer");
    browser::assert_sheets(&report, 1);
}

#[test]
#[ignore = "showcase"]
fn published_study_of_neighbours() {
    publish(&["compare", "scenarios/study/neighbours.toml"], 0, "reports/neighbours");
}

#[test]
#[ignore = "showcase"]
fn published_random_runs_of_the_patent() {
    let network = ["fuzz", "scenarios/office-1993.toml", "--set", "rules=seed"];
    publish(&network, 1, "reports/seed-random-runs");
}

#[test]
#[ignore = "showcase"]
fn published_search_of_the_patent() {
    publish(&["check", "--rules", "seed"], 1, "reports/seed-search");
}

/// The full campaign: both the search and the fuzzer find every mutant.
#[test]
#[ignore = "makes up to 20,000 random runs for each mutant"]
fn published_mutant_campaign() {
    let report = publish(&["mutants"], 0, "reports/mutants");
    let table = fs::read_to_string(report.path().join("mutants.csv")).expect("a table");
    for row in table.lines().skip(1) {
        let (_, runs) = row.rsplit_once(',').expect("a number of runs");
        assert!(runs.parse::<u64>().is_ok(), "no random run finds {row}");
    }
}
