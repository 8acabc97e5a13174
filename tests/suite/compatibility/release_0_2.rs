//! The files of release 0.2.0 can still be read. Its folders are the first with `.faxsim/`, and with the
//! accounts of outages. `releases` tests those of its formats that earlier releases have too.

use std::fs;

use serde_json::Value as Json;

use super::releases::{
    REPLAY_COMMAND, ReleaseFiles, commands_with_saved_answers, contents_of, passed_checks,
    saved_answer,
};

const RELEASE: &str = "da12d7c2";

/// The commands for the site with a fault. Each ends with its folder.
const OUTAGE_COMMANDS: [&str; 3] = [
    "compare outage.toml --policy conventional,hardened --replications 3 --out outage-study",
    "plan outage.toml --replications 10 --target outgoing.delivery_time.mean\u{a0}<=\u{a0}5\u{a0}min --out outage-plan",
    "failover outage.toml --for 1\u{a0}h --replications 2 --out outage-failover",
];

#[test]
fn scenarios_run_and_match_their_golden_files() {
    let files = ReleaseFiles::new(RELEASE);
    files.faxsim("run new.toml", 0);
    assert_eq!(passed_checks(&files.faxsim("test site.toml", 0)).len(), 3);
    // `explained.toml` is `site.toml` with every default written out.
    files.faxsim("run explained.toml --out explained", 0);
    assert_eq!(files.read("explained/data/faxes.csv"), files.read("run/data/faxes.csv"));
}

#[test]
fn folders_of_runs_are_replaced() {
    let files = ReleaseFiles::new(RELEASE);
    for (scenario, folder) in [("site.toml", "run"), ("outage.toml", "outage-run")] {
        files.faxsim(&format!("run {scenario} --out {folder}"), 0);
        let origin = files.json(&format!("{folder}/.faxsim/origin.json"));
        assert_eq!(origin["command"]["version"], env!("CARGO_PKG_VERSION"));
    }
}

#[test]
fn folders_give_their_saved_answers_without_further_runs() {
    let files = ReleaseFiles::new(RELEASE);
    let mut commands = Vec::from(commands_with_saved_answers());
    commands.extend(OUTAGE_COMMANDS.into_iter().chain([REPLAY_COMMAND]).map(str::to_owned));
    for command in commands {
        let folder = command.rsplit(' ').next().unwrap();
        let bookkeeping = format!("{folder}/.faxsim");
        let read_runs = || {
            let mut contents = contents_of(&files.path(&bookkeeping));
            contents.retain(|path, _| {
                path.extension().is_some_and(|kind| kind == "csv" || kind == "jsonl")
            });
            contents
        };
        let original_runs = read_runs();
        assert!(!original_runs.is_empty(), "{bookkeeping} has no runs");
        let answer = saved_answer(&files, &bookkeeping);
        let exit_code = answer["exit_code"].as_i64().unwrap() as i32;
        let printed = files.faxsim(&format!("{command} --json"), exit_code);
        // A saved answer names its files as they are seen from its folder.
        let printed = printed.replace("\\\\", "/").replace(&format!("\"{folder}/"), "\"");
        assert_same_data(
            &leading_json(answer["json"].as_str().unwrap()),
            &leading_json(&printed),
            &command,
        );
        assert!(read_runs() == original_runs, "the runs in {bookkeeping} have changed");
    }
}

#[test]
fn folders_are_merged_to_the_same_tables() {
    let files = ReleaseFiles::new(RELEASE);
    for (folder, table, exit_code) in [
        ("study", "runs.csv", 0),
        ("two-files", "summary.csv", 0),
        ("outage-study", "runs.csv", 0),
        ("outage-study", "summary.csv", 0),
        ("two-designs", "failures.csv", 1),
        ("outage-failover", "failures.csv", 1),
    ] {
        let name = format!("{folder}/data/{table}");
        let original = files.read(&name);
        fs::remove_file(files.path(&name)).unwrap();
        files.faxsim(&format!("merge {folder}"), exit_code);
        assert_eq!(files.read(&name), original, "{name}");
    }
}

/// Parses the JSON with which `printed` starts. Notes may follow it.
fn leading_json(printed: &str) -> Json {
    let mut values = serde_json::Deserializer::from_str(printed).into_iter();
    values.next().expect("something was printed").expect(printed)
}

/// Asserts that `today` has every value of `saved`, apart from sentences, which may be reworded.
#[track_caller]
fn assert_same_data(saved: &Json, today: &Json, place: &str) {
    match saved {
        Json::Object(fields) => {
            for (name, value) in fields {
                assert_same_data(value, &today[name], &format!("{place}.{name}"));
            }
        }
        Json::Array(items) => {
            assert_eq!(today.as_array().map(Vec::len), Some(items.len()), "{place}");
            for (index, item) in items.iter().enumerate() {
                assert_same_data(item, &today[index], &format!("{place}[{index}]"));
            }
        }
        Json::String(text) if text.contains(' ') => assert!(today.is_string(), "{place}"),
        _ => assert_eq!(today, saved, "{place}"),
    }
}
