//! Tests that a scenario runs as people first write it, or after one round of corrections.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use crate::cli::TestDir;
use crate::cli::output::assert_refused;

const FIRST_DRAFT: &str = r#"title = "Campus"
duration = "8h"

[lans.east]
bandwidth = "10 Mbps"
[lans.west]
bandwidth = "10 Mbps"

[bridges.link]
lans = ["east", "west"]
bandwidth = "64 kbit/s"
latency = "20ms"

[servers.admissions]
lan = "east"
lines = 2
[servers.finance]
lan = "east"
lines = 2
[servers.library]
lan = "west"
lines = 1

[[traffic]]
from = "admissions"
rate = "100/h"
pages = 3
[[traffic]]
from = "finance"
rate = "40 per hour"
[[traffic]]
from = ["library", "finance"]
rate = 30
"#;

#[test]
fn first_draft_runs_after_the_suggested_corrections() {
    let dir = TestDir::new(FIRST_DRAFT);
    let errors = dir.faxsim("run office.toml").expect_error(2);
    let mut lines: Vec<_> = FIRST_DRAFT.lines().map(str::to_owned).collect();
    let mut numbers = Vec::new();
    for error in errors.lines().filter_map(|line| line.strip_prefix("office.toml:")) {
        let number: usize = error.split(':').next().unwrap().parse().unwrap();
        let line = &mut lines[number - 1];
        // The error of an unknown key names first that key, and then the one that is meant.
        *line = match error.split('`').nth(3) {
            Some(key) if !line.starts_with("rate") => {
                format!("{key} ={}", line.split_once('=').unwrap().1)
            }
            _ => line.replace("30", "\"30/h\""),
        };
        numbers.push(number);
    }
    assert_eq!(numbers, [2, 5, 7, 10, 11, 12, 33], "{errors}");
    fs::write(dir.path("office.toml"), lines.join("\n")).unwrap();
    assert_eq!(dir.faxsim("run office.toml --causes none").code, 0, "{lines:?}");
}

/// Returns the metrics of a run of `scenario`.
fn simulate(scenario: &str) -> String {
    let dir = TestDir::new(scenario);
    dir.faxsim("run office.toml --out results").expect_success();
    fs::read_to_string(dir.path("results/data/metrics.csv")).unwrap()
}

#[test]
fn server_stands_for_the_clients_whose_first_server_it_is() {
    let site = r#"
        length = "2 h"
        servers = { east = { lines = 2 }, west = { lines = 2 } }
        clients.sales = { server = "east" }
        clients.depot = { server = ["west", "east"] }
        clients.legal = { server = ["east", "west"] }
        traffic = [{ from = EAST, rate = "60/h" }, { from = "remote", to = WEST, rate = "20/h" }]
    "#;
    let short = site.replace("EAST", "'east'").replace("WEST", "'west'");
    let plain = site.replace("EAST", "['sales', 'legal']").replace("WEST", "'depot'");
    assert_eq!(simulate(&short), simulate(&plain));
    assert_ne!(
        simulate(&short),
        simulate(&site.replace("EAST", "'west'").replace("WEST", "'east'"))
    );
}

#[test]
fn pages_give_each_fax_of_a_source_that_length() {
    let dir = TestDir::new(
        "servers.fax.lines = 8\ntraffic = [{ rate = '5/h', pages = 3 }, { from = 'remote', rate = '5/h', pages = 7 }]",
    );
    dir.faxsim("run office.toml --out results").expect_success();
    let mut jobs = csv::Reader::from_path(dir.path("results/data/faxes.csv")).unwrap();
    let mut lengths = BTreeSet::new();
    for job in jobs.deserialize::<BTreeMap<String, String>>() {
        let job = job.unwrap();
        lengths.insert(format!("{} {}", job["direction"], job["pages"]));
    }
    assert_eq!(Vec::from_iter(lengths), ["incoming 7", "outgoing 3"]);
}

#[test]
fn options_take_the_same_spellings_as_files() {
    let dir = TestDir::new("servers.fax.lines = 2\n[[traffic]]\nname = 'out'\nrate = '1/h'\n");
    let run = |settings: [&str; 4]| {
        let options = settings.into_iter().flat_map(|setting| ["--set", setting]);
        dir.run(["run", "office.toml", "--json"].into_iter().chain(options)).json()["metrics"]
            .clone()
    };
    let typed = run(["length=90m", "out.rate=40 per hour", "fax.disk=1TB", "start=Monday 2:30 PM"]);
    let plain = run(["length=90 min", "out.rate=40 /h", "fax.disk=1000 GB", "start=Mon 14:30"]);
    assert!(!typed.is_null());
    assert_eq!(typed, plain);
    let output = dir.run(["run", "office.toml", "--set", "length=1,500 s"]);
    assert_refused(output, "--set length=1,500 s: ", &["1.500", "1500"]);
}

#[test]
fn ignored_weights_get_a_warning() {
    let dir = TestDir::new(
        r#"
        servers.fax = { count = 2, lines = 8 }
        load-balancers.main = { servers = ["fax1", "fax2"], weights = [1, 3] }
        clients.office = { server = "fax1", number = "main" }
        traffic = [{ from = "remote", rate = "10 /h" }]
        "#,
    );
    let output = dir.faxsim("run office.toml");
    assert!(output.code == 0 && output.stderr.contains("office.toml:3:"), "{output:?}");
    assert!(output.stderr.contains("weights"), "{output:?}");
    dir.faxsim("run office.toml --set main.routing=weighted").expect_success();
}

#[test]
fn advice_on_another_period_does_not_repeat_the_number() {
    let dir = TestDir::new("");
    let error = dir.faxsim("new site.toml --faxes 30000/month").expect_error(2);
    assert!(error.contains("3000/day") && !error.contains("30000/day"), "{error}");
}
