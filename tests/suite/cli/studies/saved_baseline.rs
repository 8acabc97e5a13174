//! Tests `compare --against`, with a change of settings in place of a change of code.

use std::collections::BTreeMap;
use std::fs;

use rand::SeedableRng as _;
use rand_chacha::ChaCha8Rng;

use super::oracle::generate_site;
use super::page::{one_busy_server, page, rows};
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
    let first = first_seed(0);
    for seed in first..first + quick_or_full(2, 30) {
        let site = generate_site(seed, &mut ChaCha8Rng::seed_from_u64(seed))
            .replace("conventional", "patent");
        let dir = TestDir::new(&site);
        fs::write(dir.path("new.toml"), format!("settings.patent.waiting-threshold = 3\n{site}"))
            .unwrap();
        dir.faxsim(
            "compare office.toml --policy conventional,patent --replications 12 --out saved",
        )
        .expect_success();
        let saved = contents(&dir, "saved");
        let options = "--metric late,outgoing.delivery_time.p95 --replications 12 --fail-if-worse";
        let against = dir.faxsim(&format!(
            "compare new.toml --policy patent --against saved {options} --out against"
        ));
        let files = dir.faxsim(&format!("compare office.toml new.toml {options} --out files"));
        assert_eq!(against.code, files.code, "{site}\n{against:?}\n{files:?}");
        for (policy, file) in [("patent (saved)", "office.toml"), ("patent", "new.toml")] {
            let values = run_values(&dir, "against", "policy", policy);
            assert_eq!(values.len(), 24);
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
        dir.faxsim(&format!(
            "{study} --policy patent,conventional --replications 20 --out saved --force"
        ))
        .expect_success();
        let unchanged = dir.faxsim(&format!("{study} --against saved --fail-if-worse"));
        assert!(
            unchanged.code == 0 && unchanged.stderr.contains("this same build"),
            "{unchanged:?}"
        );
        let slower = dir.faxsim(&format!("{study} --against saved --fail-if-worse {SLOWDOWN}"));
        assert_eq!(slower.code, 1, "{slower:?}");
        assert!(
            slower.stderr.contains("policy=patent") && !slower.stderr.contains("conventional"),
            "{slower:?}"
        );
    }
}

#[test]
fn page_has_at_most_the_saved_runs_and_no_backlog() {
    let dir = TestDir::new(&one_busy_server(100));
    dir.faxsim("compare office.toml --policy patent --replications 7 --out saved").expect_success();
    let command = format!("compare office.toml --against saved {SLOWDOWN} --report study");
    let text = dir.faxsim(&command).stdout;
    assert!(
        text.starts_with("patent (saved) is best") && text.contains("7 replications"),
        "{text}"
    );
    assert!(
        page(&dir).contains("<h1>patent (saved) delivers")
            && !page(&dir).contains("Waiting faxes in")
    );
    assert_eq!(dir.faxsim(&command).stdout, text);
    assert!(dir.faxsim("merge study").stdout.starts_with("patent (saved) is best"));

    dir.faxsim("compare office.toml --policy patent --replications 9 --out saved").expect_success();
    assert!(
        dir.faxsim(&command).expect_error(2).contains("--force"),
        "the baseline is part of the study"
    );
}

#[test]
fn baseline_that_does_not_fit_is_refused() {
    let dir = TestDir::new(&one_busy_server(100));
    dir.faxsim("compare office.toml --policy patent --replications 2 --out saved").expect_success();
    fs::copy(dir.path("office.toml"), dir.path("copy.toml")).unwrap();
    let saved = contents(&dir, "saved");
    for (options, reason) in [
        ("--against missing", "no such folder"),
        ("--against .", "has no baseline"),
        ("--against saved --set load=2", "differs from the saved one"),
        ("--against saved --set s1.lines=3", "differs from the saved one"),
        ("--against saved --batches 2", "differs from the saved one"),
        ("--against saved --policy ranked", "no runs of `ranked`"),
        ("--against saved --metric within(7min)", "lack the metric"),
        ("--against saved --out saved --force", "only read"),
        ("--against saved --report ./saved/page", "only read"),
        ("copy.toml --against saved", "one scenario file"),
    ] {
        let error = dir.faxsim(&format!("compare office.toml {options}")).expect_error(2);
        assert!(error.contains(reason), "{options}: {error}");
    }
    assert_eq!(contents(&dir, "saved"), saved);
    assert_eq!(dir.faxsim("compare copy.toml --against saved --set title=Other").code, 0);

    let mut manifest: serde_json::Value =
        serde_json::from_slice(&saved[".faxsim/study.json"]).unwrap();
    manifest["revision"] = 8.into();
    fs::write(dir.path("saved/.faxsim/study.json"), manifest.to_string()).unwrap();
    assert!(
        dir.faxsim("compare office.toml --against saved")
            .expect_error(2)
            .contains("another revision")
    );
}
