//! The outages of many runs: their means, and the runs in which a time is not known exactly.

use std::fs;

use serde_json::Value as Json;

use super::{TestDir, json_of};
use crate::support::folders::read_table;

/// A modem fails for an hour, twice. The run ends during the second outage.
const ENDS_IN_OUTAGE: &str = "length = '6 h'\nservers.fax.lines = 4\ntraffic = [{ rate = '20 /h' }]\n\
    faults = [{ part = 'fax.modem', at = ['1 h', '350 min'], repair-after = '1 h' }]\n";

/// In about half of the runs, the modem fails for good.
const MAY_FAIL_FOR_GOOD: &str = "length = '3 h'\nservers.fax.lines = 4\ntraffic = [{ rate = '20 /h' }]\n\
    [[faults]]\npart = 'fax.modem'\nat = '30 min'\nrepair-after = '30 min'\n\
    [[faults]]\nname = 'end'\npart = 'fax.modem'\nbetween = ['2 h', '4 h']\n";

const GATE: &str =
    "compare office.toml --policy conventional --metric recovery_time --fail-if-worse";

fn finding<'a>(study: &'a Json, variation: &str, metric: &str) -> &'a Json {
    let mut found = study["found"].as_array().unwrap().iter();
    found.find(|finding| finding["variation"] == variation && finding["metric"] == metric).unwrap()
}

/// Returns the value of `metric` in each of the first runs.
fn values_by_seed(dir: &TestDir, runs: u32, metric: &str) -> Vec<Option<f64>> {
    let mut values = Vec::new();
    for seed in 1..=runs {
        let run = json_of(dir, &format!("run office.toml --seed {seed} --causes none"));
        values.push(run["metrics"][metric].as_f64());
    }
    values
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

#[test]
fn gate_judges_lower_bounds_by_their_numbers() {
    let dir = TestDir::new(ENDS_IN_OUTAGE);
    let output = dir.faxsim(&format!("{GATE} --vary fax.lines=4,1 --replications 5 --json"));
    assert_eq!(output.code, 1, "{}", output.stdout);
    let study = output.json();
    let slower = finding(&study, "fax.lines=1", "recovery_time");
    assert_eq!([&slower["replications"], &slower["lower_bound_runs"]], [5, 5]);
}

#[test]
fn gate_compares_the_runs_without_a_recovery_first() {
    let dir = TestDir::new(MAY_FAIL_FOR_GOOD);
    fs::write(dir.path("repaired.toml"), format!("{MAY_FAIL_FOR_GOOD}active = false\n")).unwrap();
    let exit_code = |files: &str| {
        dir.faxsim(&format!("compare {files} --metric recovery_time --fail-if-worse")).code
    };
    // The runs that recover do so alike in both files.
    assert_eq!(exit_code("repaired.toml office.toml"), 1);
    assert_eq!(exit_code("office.toml repaired.toml"), 0);
    // The same runs never recover in both variations, so the known times decide.
    assert_eq!(dir.faxsim(&format!("{GATE} --vary fax.lines=4,1")).code, 1);
}

#[test]
fn run_without_a_recovery_is_counted_and_left_out_of_the_mean() {
    let dir = TestDir::new(MAY_FAIL_FOR_GOOD);
    let known: Vec<_> = values_by_seed(&dir, 8, "recovery_time").into_iter().flatten().collect();
    assert!((1..8).contains(&known.len()), "{known:?}");
    let command =
        "compare office.toml --policy conventional --metric recovery_time --replications 8";
    let study = json_of(&dir, command);
    let recovery = &study["found"][0];
    assert_eq!(
        [&recovery["replications"], &recovery["never_runs"]],
        [known.len(), 8 - known.len()]
    );
    assert!((recovery["mean"].as_f64().unwrap() - mean(&known)).abs() < 1e-3, "{recovery}");
}

#[test]
fn counts_are_means_of_all_runs_and_times_of_those_with_an_outage() {
    let dir = TestDir::new(
        "length = '4 h'\nservers.fax.lines = 2\ntraffic = [{ rate = '40 /h' }]\n\
         faults = [{ part = 'fax.modem', mean-time-to-failure = '6 h', mean-time-to-repair = '30 min' }]\n",
    );
    let known = |metric| values_by_seed(&dir, 8, metric).into_iter().flatten().collect::<Vec<_>>();
    let [outages, delayed, downtimes] =
        ["outage.count", "outage.delayed", "outage.service_back_after"].map(known);
    assert!(delayed.len() == 8 && (1..8).contains(&downtimes.len()), "{delayed:?}, {downtimes:?}");

    let study =
        json_of(&dir, "compare office.toml --policy conventional --replications 8 --out out");
    let account = &study["outages"][0];
    assert_eq!(account["outages"].as_f64(), Some(outages.iter().sum()));
    let summary = read_table(&dir.path("out/data/summary.csv"));
    for (metric, values) in [("outage.delayed", delayed), ("outage.service_back_after", downtimes)]
    {
        let figure = &account["metrics"][metric];
        assert_eq!(figure["replications"], values.len(), "{metric}");
        assert!((figure["mean"].as_f64().unwrap() - mean(&values)).abs() < 1e-3, "{metric}");
        let row = summary.iter().find(|row| row["metric"] == metric).unwrap();
        assert_eq!(row["mean"].parse().ok(), figure["mean"].as_f64(), "{metric}");
    }
}
