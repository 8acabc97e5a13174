//! The files of release 0.2.0 can still be read. Its folders are the first with `.faxsim/`, and with the
//! accounts of outages. `releases` tests those of its formats that earlier releases have too.

use std::fs;

use serde_json::Value as Json;

use super::releases::{ReleaseFiles, contents_of, passed_checks};
use crate::support::folders::read_table;

const RELEASE: &str = "da12d7c2";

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
fn comparisons_give_the_values_of_their_saved_answers() {
    let files = ReleaseFiles::new(RELEASE);
    for folder in ["study", "two-files", "outage-study", "replay"] {
        let answers = files.json(&format!("{folder}/.faxsim/answers.json"));
        let answer = answers.as_object().unwrap().values().next().expect(folder);
        let printed = files.faxsim(&format!("merge {folder} --format json"), 0);
        assert_same_data(
            &leading_json(answer["json"].as_str().unwrap()),
            &leading_json(&printed),
            folder,
        );
    }
}

#[test]
fn unchanged_copy_of_a_scenario_becomes_that_of_the_new_study() {
    let files = ReleaseFiles::new(RELEASE);
    let command = "compare site.toml --policy hardened --replications 2 --out study --force";
    let site = files.read("site.toml");
    let with_site = |text: &str, exit_code: i32| {
        fs::write(files.path("site.toml"), text).unwrap();
        files.faxsim(command, exit_code);
        files.read("study/scenario.toml")
    };
    let busier = format!("load = 2\n{site}");
    // That release has not recorded whether it wrote the copy, which may be the user's only one.
    assert_eq!(with_site(&busier, 2), site);
    assert_eq!(with_site(&site, 0), site);
    assert_eq!(with_site(&busier, 0), busier);
}

#[test]
fn folders_are_merged_to_the_same_tables() {
    let files = ReleaseFiles::new(RELEASE);
    for (folder, table) in [
        ("study", "runs.csv"),
        ("two-files", "summary.csv"),
        ("outage-study", "runs.csv"),
        ("outage-study", "summary.csv"),
    ] {
        let name = format!("{folder}/data/{table}");
        let original = read_table(&files.path(&name));
        fs::remove_file(files.path(&name)).unwrap();
        files.faxsim(&format!("merge {folder}"), 0);
        // Today's `summary.csv` has further columns, and further rows for the outages.
        let mut merged = read_table(&files.path(&name));
        if table == "summary.csv" {
            merged.truncate(original.len());
            for row in &mut merged {
                row.retain(|column, _| original[0].contains_key(column));
            }
        }
        assert_eq!(merged, original, "{name}");
    }
}

/// Their runs are of another model revision, so `merge` shows the saved answer.
#[test]
fn folders_of_failover_keep_their_verdicts_and_files() {
    let files = ReleaseFiles::new(RELEASE);
    for folder in ["two-designs", "outage-failover"] {
        let original = contents_of(&files.path(folder));
        files.faxsim(&format!("merge {folder}"), 1);
        assert!(contents_of(&files.path(folder)) == original, "{folder} has changed");
    }
}

#[test]
fn time_that_never_came_is_a_missing_value_with_a_count() {
    let files = ReleaseFiles::new(RELEASE);
    let name = "outage-study/.faxsim/journal-0-of-1.csv";
    let mut lines: Vec<_> = files.read(name).lines().map(str::to_owned).collect();
    let (_, metrics) = lines[0].split_once("metrics,").unwrap();
    let column = metrics.split(',').position(|metric| metric == "recovery_time").unwrap();
    // A line starts with its variation and replication. That release stored "never" as this number.
    let mut cells: Vec<_> = lines[1].split(',').collect();
    cells[2 + column] = "1000000000000000000000000000000";
    lines[1] = cells.join(",");
    fs::write(files.path(name), lines.join("\n") + "\n").unwrap();

    let study = leading_json(&files.faxsim("merge outage-study --format json", 0));
    let recovery = &study["outages"][0]["metrics"]["recovery_time"];
    assert_eq!([&recovery["replications"], &recovery["never_runs"]], [2, 1]);
    assert!(recovery["mean"].as_f64() < Some(3_600.0), "{recovery}");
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
