//! Tests `compare --against`, with a change of settings in place of a change of code.

use std::collections::BTreeMap;
use std::fs;

use faxsim::internals::record::revision::REVISION;
use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::oracle::generate_site;
use super::page::{one_busy_server, page, rows};
use super::{assert_mentions, best, json_of, mentions};
use crate::cli::{TestDir, file_names};
use crate::support::seeds::first_seed;
use crate::support::size::quick_or_full;

/// Under this setting, a fax waits in a long queue before a peer is asked.
const SLOWDOWN: &str = "--set settings.patent.waiting-threshold=3";

fn contents(dir: &TestDir, folder: &str) -> BTreeMap<String, Vec<u8>> {
    let names = file_names(&dir.path(folder)).into_iter();
    names.map(|name| (name.clone(), fs::read(dir.path(folder).join(name)).unwrap())).collect()
}

/// Returns the values of `runs.csv` in `folder` for which the column `key` has this `value`.
fn run_values(dir: &TestDir, folder: &str, key: &str, value: &str) -> Vec<[String; 3]> {
    let runs =
        rows(dir, &format!("{folder}/data/runs.csv")).into_iter().filter(|row| row[key] == value);
    runs.map(|row| ["seed", "metric", "value"].map(|column| row[column].clone())).collect()
}

#[test]
fn verdict_is_that_of_two_files_with_the_same_runs() {
    let runs = quick_or_full(4, 12);
    let first = first_seed(0);
    for seed in first..first + quick_or_full(1, 30) {
        let site = generate_site(seed, &mut ChaCha8Rng::seed_from_u64(seed))
            .replace("conventional", "patent");
        let dir = TestDir::new(&site);
        fs::write(dir.path("new.toml"), format!("settings.patent.waiting-threshold = 3\n{site}"))
            .unwrap();
        let study =
            format!("compare office.toml --policy conventional,patent --replications {runs}");
        for options in ["--out saved", "--set force-faults=true --out saved/forced-faults"] {
            assert_eq!(dir.faxsim(&format!("{study} {options}")).code, 0);
        }
        let saved = contents(&dir, "saved");
        let options = format!(
            "--metric late,outgoing.delivery_time.p95 --replications {runs} --fail-if-worse"
        );
        let against = dir.faxsim(&format!(
            "compare new.toml --policy patent --against saved {options} --out against"
        ));
        let files = dir.faxsim(&format!("compare office.toml new.toml {options} --out files"));
        assert_eq!(against.code, files.code, "{site}\n{against:?}\n{files:?}");
        for (policy, file) in [("patent (saved)", "office.toml"), ("patent", "new.toml")] {
            let values = run_values(&dir, "against", "policy", policy);
            assert_eq!(values.len(), 2 * runs);
            assert_eq!(values, run_values(&dir, "files", "file", file), "{site}");
        }
        assert_eq!(contents(&dir, "saved"), saved);
    }
}

#[test]
fn each_policy_is_held_against_its_own_version() {
    let dir = TestDir::new(&one_busy_server(100));
    for vary in ["", "--vary load=0.8,1"] {
        let study = format!("compare office.toml {vary}");
        let save =
            format!("{study} --policy patent,conventional --replications 4 --out old --force");
        dir.faxsim(&save).expect_success();
        // A warning says that the same build has made the runs in that folder.
        let unchanged = json_of(&dir, &format!("{study} --against old --fail-if-worse"));
        assert_mentions(&unchanged["warnings"].to_string(), &["old"]);
        let slower = dir.faxsim(&format!("{study} --against old --fail-if-worse {SLOWDOWN}"));
        assert_eq!(slower.code, 1, "{slower:?}");
        assert_mentions(&slower.stdout, &["policy=patent"]);
        assert!(!mentions(&slower.stdout, "conventional"), "{slower:?}");
    }
}

#[test]
fn page_has_at_most_the_saved_runs_and_no_backlog() {
    let dir = TestDir::new(&one_busy_server(100));
    let save = "compare office.toml --policy patent --out saved --replications";
    dir.faxsim(&format!("{save} 3")).expect_success();
    let command = format!("compare office.toml --against saved {SLOWDOWN} --report study");
    let study = json_of(&dir, &command);
    assert_eq!(best(&study, "policy"), ["patent (saved)"]);
    assert_eq!(study["rankings"][0]["replications"], 3);
    assert!(page(&dir).contains("patent (saved)") && !page(&dir).contains("data/timeline.csv"));
    assert_eq!(json_of(&dir, &command), study);
    assert_eq!(dir.faxsim("merge study --format json").json()["rankings"], study["rankings"]);

    // The baseline is a part of the study.
    dir.faxsim(&format!("{save} 4")).expect_success();
    assert_mentions(&dir.faxsim(&command).expect_error(2), &["--force"]);
}

#[test]
fn baseline_that_does_not_fit_is_refused() {
    let dir = TestDir::new(&one_busy_server(100));
    dir.faxsim("compare office.toml --policy patent --replications 2 --out saved").expect_success();
    fs::copy(dir.path("office.toml"), dir.path("copy.toml")).unwrap();
    let saved = contents(&dir, "saved");
    for (options, names) in [
        ("--against missing", &["--against missing"][..]),
        ("--against .", &["--against .", "--out"]),
        ("--against saved --set load=2", &["--against saved", "--set"]),
        ("--against saved --set s1.lines=3", &["--against saved", "--set"]),
        ("--against saved --batches 2", &["--against saved"]),
        ("--against saved --policy ranked", &["--against saved", "--policy ranked"]),
        ("--against saved --metric within(7min)", &["--against saved", "within(7 min)"]),
        ("--against saved --out saved --force", &["--against saved", "--out"]),
        ("--against saved --report ./saved/page", &["--against saved", "--report"]),
        ("copy.toml --against saved", &["--against"]),
    ] {
        assert_mentions(
            &dir.faxsim(&format!("compare office.toml {options}")).expect_error(2),
            names,
        );
    }
    assert_eq!(contents(&dir, "saved"), saved);
    assert_eq!(dir.faxsim("compare copy.toml --against saved --set title=Other").code, 0);

    let mut manifest: serde_json::Value =
        serde_json::from_slice(&saved[".faxsim/study.json"]).unwrap();
    manifest["revision"] = 8.into();
    fs::write(dir.path("saved/.faxsim/study.json"), manifest.to_string()).unwrap();
    let stderr = dir.faxsim("compare office.toml --against saved").expect_error(2);
    assert_mentions(&stderr, &["--against saved", &REVISION.to_string()]);
}
