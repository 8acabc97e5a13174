//! Tests that commands replace their own output, but not once the user has edited it.

use std::fs;

use serde_json::Value as Json;

use super::user_files::{contents, finish};
use crate::cli::{TestDir, file_names};
use crate::support::folders::write_file;
use crate::support::repository;
use crate::support::size::first_if_quick;

pub(super) const SITE: &str = "policy = 'conventional'\nlength = '15 min'\n\
                               servers.fax = { count = 2, lines = 2 }\n\
                               expect = [{ that = 'lost == 0' }]\ntraffic = [{ rate = '60 /h' }]\n";
pub(super) const COMPARE: &str = "compare office.toml --policy conventional --metric offered";
const FAILOVER: &str = "failover office.toml --part fax1 --for 5min --at 5min";

fn read(dir: &TestDir, name: &str) -> String {
    fs::read_to_string(dir.path(name)).unwrap()
}

/// Asserts that `command` refuses to run while the file `name` is `edited`, and then restores it.
#[track_caller]
fn assert_protected(dir: &TestDir, command: &str, name: &str, edited: &str) {
    let original = read(dir, name);
    fs::write(dir.path(name), edited).unwrap();
    let output = dir.faxsim(command);
    assert_eq!(output.code, 2, "{command}: {name}: {output:?}");
    assert!(output.expect_error(2).contains(name.rsplit('/').next().unwrap()), "{command}: {name}");
    assert_eq!(read(dir, name), edited);
    fs::write(dir.path(name), original).unwrap();
}

fn convert_to_crlf(dir: &TestDir, name: &str) {
    fs::write(dir.path(name), read(dir, name).replace('\n', "\r\n")).unwrap();
}

#[test]
fn xml_files_are_replaced_only_while_unedited() {
    let dir = TestDir::new(SITE);
    for (command, name) in
        [("test --junit out.xml", "out.xml"), ("explain office.toml --diagram out.svg", "out.svg")]
    {
        fs::write(dir.path(name), "").unwrap();
        dir.faxsim(command).expect_success();
        let written = read(&dir, name);
        let (of_earlier_release, _) = written.split_once("<!-- Written by faxsim").unwrap();
        for edited in [
            "<?xml version=\"1.0\"?><project/>".to_owned(),
            written.replacen("</", "<!-- note --></", 1),
            format!("{written}<!-- note -->"),
            format!("{of_earlier_release}<!-- note -->"),
            of_earlier_release.replace("faxsim test", "pytest").replace("Diagram of", "Plan of"),
        ] {
            assert_protected(&dir, command, name, &edited);
        }
        for unedited in [&written, of_earlier_release] {
            fs::write(dir.path(name), unedited.replace('\n', "\r\n")).unwrap();
            dir.faxsim(command).expect_success();
        }
    }
}

#[test]
fn fax_records_have_no_further_columns_but_varied_keys() {
    let dir = TestDir::new(SITE);
    for vary in ["--vary load=1,2 --vary fax.lines=1,2", "", "--vary title=a,b"] {
        let command = format!("{COMPARE} --replications 2 --fax-records faxes.csv {vary}");
        dir.faxsim(&command).expect_success();
        let written = read(&dir, "faxes.csv");
        for edited in [written.replace('\n', ",length\n"), format!("{written}note\n")] {
            assert_protected(&dir, &command, "faxes.csv", &edited);
        }
        convert_to_crlf(&dir, "faxes.csv");
    }
}

#[test]
fn edited_result_stops_a_study_before_its_runs() {
    for study in first_if_quick(1, [&format!("{COMPARE} --vary load=1,2"), FAILOVER]) {
        let dir = TestDir::new(SITE);
        let command = format!("{study} --report study --replications");
        finish(&dir, &format!("{command} 2"));
        let before = contents(&dir.path("study"));
        let mut names: Vec<_> = before.keys().collect();
        names.retain(|name| !name.starts_with(".faxsim/") && *name != "scenario.toml");
        assert!(names.len() >= 5, "{names:?}");
        for name in first_if_quick(2, names) {
            let path = format!("study/{name}");
            let mut edited = read(&dir, &path);
            edited.insert(edited.rfind(char::is_numeric).unwrap(), '1');
            for attempt in [
                format!("{command} 3"),
                format!("{command} 2 --set fax.lines=3 --force"),
                "merge study --report".to_owned(),
            ] {
                assert_protected(&dir, &attempt, &path, &edited);
                assert!(contents(&dir.path("study")) == before, "{attempt}: {name}");
            }
        }
        let edited = read(&dir, "study/.faxsim/study.json").replacen('{', "{\"note\": 1,", 1);
        assert_protected(&dir, &format!("{command} 3"), "study/.faxsim/study.json", &edited);
        for name in before.keys() {
            convert_to_crlf(&dir, &format!("study/{name}"));
        }
        finish(&dir, &format!("{command} 2"));
    }
}

#[test]
fn edited_page_outlasts_its_study() {
    let dir = TestDir::new(SITE);
    let command = format!("{COMPARE} --replications 2");
    finish(&dir, &format!("{command} --report study"));
    let edited = read(&dir, "study/index.html").replace("</h1>", "</h1>note");
    fs::write(dir.path("study/index.html"), &edited).unwrap();
    finish(&dir, &format!("{command} --out study --set load=2 --force"));
    dir.faxsim("merge study --report").expect_error(2);
    assert_eq!(read(&dir, "study/index.html"), edited);
}

#[test]
fn results_of_earlier_releases_need_their_exact_form() {
    let run = "run office.toml --out old";
    let failover = format!("{FAILOVER} --replications 2 --report old --force");
    for (source, command, names) in [
        ("bd33768/study", "merge old --report", ["runs.csv", "summary.csv", "summary.json"]),
        ("980094f6/decision", &failover, ["failures.csv", "01-backlog.svg", "index.html"]),
        ("bd33768/run", run, ["jobs.csv", "servers.csv", "metrics.csv"]),
        ("69334d15/run", run, ["jobs.csv", "servers.csv", "takeovers.csv"]),
    ] {
        let dir = TestDir::new(SITE);
        fs::create_dir(dir.path("old")).unwrap();
        for (name, bytes) in contents(&repository().join("tests/stored").join(source)) {
            fs::write(dir.path("old").join(name), bytes).unwrap();
        }
        for name in first_if_quick(1, names) {
            let path = dir.path("old").join(name);
            let edited = fs::read_to_string(&path).unwrap().replace('\n', ",note\n");
            let other = TestDir::new(SITE);
            for (name, bytes) in contents(&dir.path("old")) {
                write_file(&other.path("old").join(name), bytes);
            }
            fs::write(other.path("old").join(name), &edited).unwrap();
            // The command refuses only if it needs the name.
            other.faxsim(command);
            assert_eq!(read(&other, &format!("old/{name}")), edited, "{source}: {name}");
        }
        finish(&dir, command);
        assert!(!dir.path("old").join(names[0]).exists(), "{source}: {} is stale", names[0]);
    }
}

#[test]
fn study_recovers_from_a_crash_among_its_results() {
    let dir = TestDir::new(SITE);
    finish(&dir, &format!("{COMPARE} --replications 2 --out crashed"));
    finish(&dir, &format!("{COMPARE} --replications 3 --out whole"));
    // The record has both hashes of each file, and only the first table has been replaced.
    let earlier: Json = read(&dir, "crashed/.faxsim/origin.json").parse().unwrap();
    let mut record: Json = read(&dir, "whole/.faxsim/origin.json").parse().unwrap();
    record["earlier_hashes"] = earlier["hashes"].clone();
    fs::write(dir.path("crashed/.faxsim/origin.json"), record.to_string()).unwrap();
    fs::copy(dir.path("whole/data/runs.csv"), dir.path("crashed/data/runs.csv")).unwrap();
    finish(&dir, &format!("{COMPARE} --replications 3 --out crashed"));
    assert_eq!(read(&dir, "crashed/.faxsim/origin.json"), read(&dir, "whole/.faxsim/origin.json"));
}

#[test]
#[cfg(unix)]
fn concurrent_shards_and_merges_record_the_same_hashes() {
    let dir = TestDir::new(SITE);
    let study = format!("{COMPARE} --replications 3 --report");
    finish(&dir, &format!("{study} whole"));
    let shards = [0, 1, 2].map(|number| format!("{study} parts --shard {number}/3"));
    let merges = ["--report", "", ""].map(|option| format!("merge parts {option}"));
    for commands in [shards, merges] {
        let children = commands.map(|line| {
            dir.command(line.split_whitespace())
                .stdout(std::process::Stdio::null())
                .spawn()
                .unwrap()
        });
        for mut child in children {
            assert!(child.wait().unwrap().success());
        }
    }
    assert_eq!(read(&dir, "parts/.faxsim/origin.json"), read(&dir, "whole/.faxsim/origin.json"));
}

#[test]
fn missing_copy_of_the_scenario_is_restored() {
    let dir = TestDir::new(SITE);
    let command = format!("{COMPARE} --replications 2 --out study");
    finish(&dir, &command);
    let names = file_names(&dir.path("study"));
    fs::remove_file(dir.path("study/scenario.toml")).unwrap();
    finish(&dir, &command);
    assert_eq!(file_names(&dir.path("study")), names);
    assert_eq!(read(&dir, "study/scenario.toml"), SITE);
}

#[test]
fn edited_copy_of_a_scenario_that_replays_a_log_is_kept() {
    let office = format!("{}[[traffic]]\nlog = 'calls.csv'\n", crate::cli::OFFICE);
    let dir = TestDir::new(&office);
    fs::write(dir.path("calls.csv"), "at,from,to,document\n5 min,pc52,fax57,letter\n").unwrap();
    let command = format!("{COMPARE} --replications 2 --out study --force");
    finish(&dir, &command);
    fs::write(dir.path("office.toml"), office.replace("20 min", "25 min")).unwrap();
    assert_protected(&dir, &command, "study/scenario.toml", &format!("# note\n{office}"));
    finish(&dir, &command);
}

#[test]
fn scenario_that_a_study_has_only_read_is_never_replaced() {
    for command in [COMPARE, FAILOVER, "plan office.toml"] {
        let dir = TestDir::new(SITE);
        let study = |file: &str, options: &str| {
            format!("{} --replications 2 {options}", command.replace("office.toml", file))
        };
        finish(&dir, &study("office.toml", "--out study"));
        let edited = read(&dir, "study/scenario.toml") + "# my notes\n";
        fs::write(dir.path("study/scenario.toml"), &edited).unwrap();
        finish(&dir, &study("study/scenario.toml", "--out study"));
        assert_protected(
            &dir,
            &study("office.toml", "--out study"),
            "study/scenario.toml",
            &edited,
        );

        fs::write(dir.path("scenario.toml"), &edited).unwrap();
        finish(&dir, &study("scenario.toml", "--out ."));
        assert_protected(&dir, &study("office.toml", "--out . --force"), "scenario.toml", &edited);
    }
}

#[test]
fn force_removes_nothing_if_the_command_is_refused() {
    let dir = TestDir::new(SITE);
    finish(&dir, &format!("{FAILOVER} --replications 2 --report design"));
    fs::write(dir.path("mine.csv"), "mine").unwrap();
    let before = contents(&dir.path("design"));
    for (command, name) in [
        (FAILOVER.replace("office.toml", "design/proposed.toml"), "proposed.toml"),
        (format!("{FAILOVER} --set load=2 --propose mine.csv"), "mine.csv"),
        (format!("{COMPARE} --fax-records mine.csv"), "mine.csv"),
    ] {
        let error = dir
            .faxsim(&format!("{command} --replications 2 --report design --force"))
            .expect_error(2);
        assert!(error.contains(name), "{error}");
        assert!(contents(&dir.path("design")) == before, "{command}");
    }
}
