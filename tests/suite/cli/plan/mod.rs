//! Tests of `faxsim plan`.

mod agreement;
mod designs;
mod estimates;
mod formula;
mod questions;
mod redials;
mod replays;
mod service_levels;
mod several_trunks;
mod sizing;
mod verdicts;

use std::fs;

use crate::cli::TestDir;

/// Reads the page in the folder `report`, with ordinary spaces in place of no-break ones.
fn read_page(dir: &TestDir, report: &str) -> String {
    fs::read_to_string(dir.path(report).join("index.html")).unwrap().replace('\u{a0}', " ")
}
