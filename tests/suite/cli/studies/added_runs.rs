//! Tests the runs that an undecided study or gate gets.

use std::fs;

use serde_json::Value as Json;

use super::{assert_mentions, is_undecided, json_of, numbers_in};
use crate::cli::TestDir;

/// Most runs have no outage, and a few have one that does much harm unless a peer takes over.
const RARE_OUTAGES: &str = "length = '2 h'\nservers.fax = { count = 2, lines = 6 }\n\
    clients.desk = { count = 2, server = 'fax' }\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    [[faults]]\npart = 'fax.modem'\nmean-time-to-failure = '30 h'\nmean-time-to-repair = '1 h'\n\
    [[traffic]]\nrate = '20 /h'\n";

const STUDY: &str = "compare office.toml --policy patent,conventional";

fn replications(study: &Json) -> u64 {
    study["rankings"][0]["replications"].as_u64().unwrap()
}

#[test]
fn undecided_study_doubles_its_runs_whatever_the_threads_and_saved_runs() {
    let dir = TestDir::new(RARE_OUTAGES);
    let study = json_of(&dir, &format!("{STUDY} --jobs 1"));
    let runs = replications(&study);
    assert!([40, 80, 160, 200].contains(&runs) && !is_undecided(&study), "{runs}");
    assert_eq!(json_of(&dir, &format!("{STUDY} --replications {runs}")), study);
    // The folder first has fewer runs than are needed, and then more.
    for saved in [30, runs + 5] {
        json_of(&dir, &format!("{STUDY} --replications {saved} --out study"));
        assert_eq!(json_of(&dir, &format!("{STUDY} --jobs 3 --out study")), study);
    }
    assert_eq!(dir.faxsim("merge study --format json").json(), study);
}

#[test]
fn sweeps_shards_and_stated_runs_get_no_more() {
    let dir = TestDir::new(RARE_OUTAGES);
    fs::write(dir.path("stated.toml"), format!("{RARE_OUTAGES}[study]\nreplications = 20\n"))
        .unwrap();
    for command in [format!("{STUDY} --vary load=1,1.1"), STUDY.replace("office", "stated")] {
        let study = dir.faxsim(&format!("{command} --json")).json();
        assert!(replications(&study) == 20 && is_undecided(&study), "{command}");
    }
    assert_eq!(dir.faxsim(&format!("{STUDY} --out study --shard 0/1")).code, 0);
    let merged = dir.faxsim("merge study --format json").json();
    assert!(replications(&merged) == 20 && is_undecided(&merged));
}

#[test]
fn budget_limits_the_runs_and_is_larger_for_the_gate() {
    let dir = TestDir::new(RARE_OUTAGES);
    // A day has 480 faxes under each of two policies. The list ends with the most replications of each, or
    // else with the runs of the first 20.
    for (options, last_number) in [
        ("--set length=10d", 200),
        ("--set length=20d", 80),
        ("--set length=100d", 2 * 20),
        ("--set length=100d --fail-if-worse", 200),
    ] {
        let list = dir.faxsim(&format!("{STUDY} {options} --list")).expect_success();
        assert_eq!(numbers_in(&list).last(), Some(&last_number), "{list}");
    }
}

#[test]
fn gate_does_not_pass_for_lack_of_runs() {
    let dir = TestDir::new(RARE_OUTAGES);
    // Twenty runs have too few outages, but their further runs with forced faults show the setback.
    for options in ["--replications 20", ""] {
        assert_eq!(dir.faxsim(&format!("{STUDY} --fail-if-worse {options}")).code, 1);
    }
    let gate = format!("{STUDY} --fail-if-worse --metric late --replications");
    let output = dir.faxsim(&format!("{gate} 10"));
    assert_eq!(output.code, 5, "{output:?}");
    let (_, advice) = output.stdout.split_once("--replications ").unwrap();
    let runs = numbers_in(advice)[0];
    assert_eq!(dir.faxsim(&format!("{gate} {runs}")).code, 1);
    // Each modem is expected to fail five times in 78 runs. Without faults, the first runs suffice.
    let harmless = "compare office.toml --policy conventional,patent --fail-if-worse";
    assert_eq!(replications(&json_of(&dir, harmless)), 80);
    assert_eq!(replications(&json_of(&dir, &format!("{harmless} --set fault1.active=false"))), 20);
}

#[test]
fn study_without_a_fax_is_vacuous_unless_a_metric_needs_none() {
    let dir = TestDir::new(&RARE_OUTAGES.replace("rate = '20 /h'", "at = '9 h'"));
    for (options, code) in [
        ("", 4),
        ("--fail-if-worse", 4),
        ("--metric lost,late", 4),
        ("--metric lost,availability", 0),
    ] {
        let output = dir.faxsim(&format!("{STUDY} --replications 3 {options}"));
        assert_eq!(output.code, code, "{options}: {output:?}");
        if code == 4 {
            assert_mentions(&output.stderr, &["`length`", "`warm-up`"]);
        }
    }
}
