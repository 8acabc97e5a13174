//! Tests that a user can see, change and reuse the mapping by which call records are read.

use std::fs;

use crate::cli::TestDir;
use crate::cli::output::assert_refused;
use crate::support::repository;

const WARNING: &str = "Warning: The records allow two readings of 30 of 30 calls";

fn folder_with(fixtures: &[&str]) -> TestDir {
    let dir = TestDir::new("");
    for name in fixtures {
        fs::copy(repository().join("tests/fixtures/meanings").join(name), dir.path(name)).unwrap();
    }
    dir
}

fn read(dir: &TestDir, name: &str) -> String {
    fs::read_to_string(dir.path(name)).unwrap()
}

/// Returns a folder with `calls.csv`, in which a block of numbers calls a single one.
fn ambiguous_log() -> TestDir {
    let dir = TestDir::new("");
    let rows: Vec<_> =
        (10..40).map(|index| format!("2026-03-16 08:{index}:07,50,77701{index},8880100")).collect();
    fs::write(dir.path("calls.csv"), format!("start,duration,from,to\n{}\n", rows.join("\n")))
        .unwrap();
    dir
}

#[test]
fn warning_comes_first_reaches_plan_and_ends_with_its_rule() {
    let dir = ambiguous_log();
    let summary =
        dir.faxsim("new site.toml --from-log calls.csv --write-mapping map.toml").expect_success();
    assert!(summary.starts_with("Inferred") && summary.contains(WARNING), "{summary}");
    let model = read(&dir, "site.toml");
    assert!(!model.contains("77701") && !model.contains("8880100"), "{model}");
    dir.faxsim("new replay.toml --replay --from-log calls.csv").expect_success();
    for file in ["site.toml", "replay.toml"] {
        let output =
            dir.faxsim(&format!("plan {file} --replications 2 --choose server1.lines=8,9"));
        assert!(output.stdout.contains(WARNING), "{output:?}");
    }
    let rule = summary.lines().find(|line| line.ends_with("},")).unwrap();
    let mapping = read(&dir, "map.toml").replace("rules = [", &format!("rules = [\n{rule}"));
    assert!(mapping.contains("# guessed: 30 calls"), "{mapping}");
    // As Windows saves it.
    let windows_text = format!("\u{feff}{}", mapping.replace('\n', "\r\n"));
    fs::write(
        dir.path("map.toml"),
        windows_text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>(),
    )
    .unwrap();
    let summary = dir
        .faxsim("new right.toml --from-log calls.csv --mapping map.toml --write-calls list.csv")
        .expect_success();
    assert!(
        !summary.contains(WARNING) && summary.contains("Direction: 30 by your rules"),
        "{summary}"
    );
    assert_eq!(read(&dir, "list.csv").matches("outgoing").count(), 30);
}

#[test]
fn scenario_names_its_mapping_and_a_study_notices_a_change() {
    let dir = ambiguous_log();
    fs::create_dir(dir.path("sub")).unwrap();
    fs::write(dir.path("map.toml"), "fax-numbers = '77701*'").unwrap();
    dir.faxsim("new sub/replay.toml --replay --from-log calls.csv --mapping map.toml")
        .expect_success();
    dir.faxsim("run sub/replay.toml --out run").expect_success();
    assert_eq!(read(&dir, "run/data/xferfaxlog").matches("\tSEND\t").count(), 30);
    let study = "compare sub/replay.toml --replications 2 --out study";
    assert_eq!([dir.faxsim(study).code, dir.faxsim(study).code], [0, 0]);
    fs::write(dir.path("map.toml"), "fax-numbers = 8880100").unwrap();
    assert_eq!(dir.faxsim(study).code, 2);
    fs::write(dir.path("map.toml"), "\nrules = 1").unwrap();
    assert_refused(dir.faxsim("run sub/replay.toml"), "", &["map.toml:2:9: "]);
    fs::remove_file(dir.path("map.toml")).unwrap();
    let error = dir.faxsim("run sub/replay.toml").expect_error(2);
    assert!(error.starts_with("sub/replay.toml:") && error.contains("| mapping = "), "{error}");
}

#[test]
fn nothing_is_written_if_the_mapping_cannot_be() {
    let dir = ambiguous_log();
    let log = read(&dir, "calls.csv");
    for path in ["calls.csv", "site.toml", "missing/map.toml"] {
        let output =
            dir.faxsim(&format!("new site.toml --from-log calls.csv --write-mapping {path}"));
        assert!(output.code != 0 && output.stderr.contains(path), "{output:?}");
        assert!(!dir.path("site.toml").exists() && read(&dir, "calls.csv") == log);
    }
}

const WEEKS: [&str; 4] =
    ["calls-week1.csv.gz", "calls-week2.csv.gz", "calls-week3.csv.gz", "calls-week4.csv.gz"];

#[test]
fn weekly_files_give_the_model_of_the_joined_file() {
    let dir = folder_with(&WEEKS);
    fs::write(dir.path("joined.gz"), WEEKS.map(|name| fs::read(dir.path(name)).unwrap()).concat())
        .unwrap();
    let summary =
        dir.faxsim(&format!("new weeks.toml --from-log {}", WEEKS.join(" "))).expect_success();
    assert!(
        summary.contains("Files: 4, from 1 server;") && !summary.contains("Inferred"),
        "{summary}"
    );
    dir.faxsim("new joined.toml --from-log joined.gz").expect_success();
    assert_eq!(read(&dir, "weeks.toml"), read(&dir, "joined.toml"));
}

#[test]
#[ignore = "sizes three sites"]
fn sites_get_the_lines_that_their_calls_need() {
    for (logs, options, expected) in [
        (&["inbox.csv.gz"][..], "", "5 lines are enough on an ordinary day, with none to spare"),
        (&WEEKS, "", "6 lines are enough"),
        (
            &["many-numbers-freeswitch.csv.gz"],
            " --choose server1.lines=1..25 --replications 300",
            "server1.lines = 16 is the minimum",
        ),
    ] {
        let dir = folder_with(logs);
        dir.faxsim(&format!("new site.toml --from-log {}", logs.join(" "))).expect_success();
        let output = dir.faxsim(&format!("plan site.toml --all{options}"));
        assert!(output.stdout.contains(expected), "{}", output.stdout);
    }
}
