//! Tests of `faxsim plan`.

mod agreement;
mod any_site;
mod designs;
mod estimates;
mod formula;
mod generated_offices;
mod notes;
mod one_design;
mod questions;
mod redials;
mod replays;
mod service_levels;
mod several_trunks;
mod sizing;
mod verdicts;
mod voice;

use std::fs;

use serde_json::Value;

use crate::cli::TestDir;
use crate::support::repository;

/// Reads the page in the folder `report`, with ordinary spaces in place of no-break ones.
fn read_page(dir: &TestDir, report: &str) -> String {
    fs::read_to_string(dir.path(report).join("index.html")).unwrap().replace('\u{a0}', " ")
}

/// Returns a folder whose `office.toml` is the file `name` of `tests/fixtures/plans`.
fn fixture(name: &str) -> TestDir {
    let path = repository().join(format!("tests/fixtures/plans/{name}.toml"));
    TestDir::new(&fs::read_to_string(path).unwrap())
}

/// Returns the `--set` options of a JSON list, for a command line.
fn set_options(set: &Value) -> String {
    let options = set.as_array().expect("a list of options").iter();
    options
        .map(|option| format!("--set {}", option.as_str().unwrap()))
        .collect::<Vec<_>>()
        .join(" ")
}
