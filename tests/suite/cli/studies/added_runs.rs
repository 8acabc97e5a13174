//! Tests the runs that an undecided study or gate gets.

use std::fs;

use serde_json::Value as Json;

use crate::cli::TestDir;

/// Most runs have no outage, and a few have one that does much harm unless a peer takes over.
const RARE_OUTAGES: &str = "length = '8 h'\nservers.fax = { count = 2, lines = 6 }\n\
    clients.desk = { count = 2, server = 'fax' }\n\
    documents.letter = { pages = ['itu1'], holding-time = '1 min' }\n\
    [[faults]]\npart = 'fax.modem'\nmean-time-to-failure = '5 d'\nmean-time-to-repair = '4 h'\n\
    [[traffic]]\nrate = '20 /h'\n";

const STUDY: &str = "compare office.toml --policy patent,conventional";

fn replications(study: &Json) -> u64 {
    study["rankings"][0]["replications"].as_u64().unwrap()
}

fn is_undecided(study: &Json) -> bool {
    !study["rankings"][0]["undecided"].as_array().unwrap().is_empty()
}

#[test]
fn undecided_study_doubles_its_runs_whatever_the_threads_and_saved_runs() {
    let dir = TestDir::new(RARE_OUTAGES).with_details();
    let study = dir.faxsim(&format!("{STUDY} --json --jobs 1")).json();
    let runs = replications(&study);
    assert!([40, 80, 160, 200].contains(&runs) && !is_undecided(&study), "{runs}");
    assert_eq!(dir.faxsim(&format!("{STUDY} --json --replications {runs}")).json(), study);
    assert!(is_undecided(&dir.faxsim(&format!("{STUDY} --json --replications 20")).json()));
    for saved in [30, 200] {
        dir.faxsim(&format!("{STUDY} --replications {saved} --out study")).expect_success();
        assert_eq!(dir.faxsim(&format!("{STUDY} --json --jobs 3 --out study")).json(), study);
    }
    let summary = fs::read(dir.path("study/data/summary.csv")).unwrap();
    dir.faxsim("merge study").expect_success();
    assert_eq!(fs::read(dir.path("study/data/summary.csv")).unwrap(), summary);
    assert!(dir.faxsim(STUDY).stdout.contains(&format!("{runs} replications each")));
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
    dir.faxsim(&format!("{STUDY} --out study --shard 0/1")).expect_success();
    assert!(dir.faxsim("merge study").expect_success().starts_with("The result is undecided"));
}

#[test]
fn budget_limits_the_runs_and_is_larger_for_the_gate() {
    let dir = TestDir::new(RARE_OUTAGES);
    // A day has 480 faxes under each of two policies.
    for (options, most) in [
        ("--set length=10d", Some(200)),
        ("--set length=20d", Some(80)),
        ("--set length=100d", None),
        ("--set length=100d --fail-if-worse", Some(200)),
    ] {
        let list = dir.faxsim(&format!("{STUDY} {options} --list")).expect_success();
        let expected = most.map(|most| format!("if undecided, up to {most} replications of each"));
        assert_eq!(list.lines().find(|line| line.starts_with("if ")), expected.as_deref());
    }
}

#[test]
fn gate_does_not_pass_for_lack_of_runs() {
    let dir = TestDir::new(RARE_OUTAGES);
    let output = dir.faxsim(&format!("{STUDY} --fail-if-worse --replications 20"));
    assert_eq!(output.code, 5, "{output:?}");
    let (_, advice) = output.stderr.split_once("`--replications ").unwrap();
    let (advised, _) = advice.split_once('`').unwrap();
    for options in [format!("--replications {advised}"), String::new()] {
        assert_eq!(dir.faxsim(&format!("{STUDY} --fail-if-worse {options}")).code, 1);
    }
    let harmless = dir.faxsim("compare office.toml --policy conventional,patent --fail-if-worse");
    assert!(harmless.code == 0 && harmless.stderr.contains("in 160 replications"), "{harmless:?}");
    // Each modem is expected to fail ten times in 150 runs. Without faults, the first runs suffice.
    let command = "compare office.toml --policy conventional,patent --set fault1.active=false --fail-if-worse";
    assert!(dir.faxsim(command).stderr.contains("in 20 replications"));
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
        assert_eq!(output.stderr.contains("no run offered a fax"), code == 4);
    }
}
