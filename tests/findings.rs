//! The findings that the README quotes match a fresh study of the 1993 office.

use std::process::Command;

use super::{browser, folders, pages};
use serde_json::Value;
use tempfile::TempDir;

/// What was found of one metric of one variation under one set of rules.
fn found<'f>(study: &'f Value, [variation, rules, metric]: [&str; 3]) -> &'f Value {
    let rows = study["found"].as_array().expect("a list of findings");
    let is_it = |row: &&Value| {
        row["variation"] == variation && row["rules"] == rules && row["metric"] == metric
    };
    rows.iter().find(is_it).unwrap_or_else(|| panic!("{rules} at {variation} has no {metric}"))
}

/// A mean with its ±, the sign left out.
fn estimate(of: &Value) -> String {
    let number = |of: &Value| of.as_f64().expect("a number");
    let half = (number(&of["interval"][1]) - number(&of["interval"][0])) / 2.0;
    let decimals = usize::from(half < 9.5);
    format!("{:.decimals$} ± {half:.decimals$}", number(&of["mean"]).abs())
}

#[test]
#[ignore = "makes a study of hundreds of runs"]
fn published_findings_for_the_office() {
    let mut program = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let folder = TempDir::new().expect("a folder");
    program.args(["compare", "scenarios/office-1993.toml", "--format", "json", "--report"]);
    let done = program.arg(folder.path()).output();
    let study: Value = serde_json::from_slice(&done.expect("it runs").stdout).expect("JSON");
    folders::publish(folder.path(), "reports/office-1993-study");
    browser::assert_sheets(folder.path(), 2);
    let at = |rules, load, metric| found(&study, [load, rules, metric]);
    let refused = |load| {
        let row = at("hardened", load, "refused");
        assert_eq!(row["difference"]["verdict"], "better", "{load}");
        [at("conventional", load, "refused"), &row["difference"]].map(estimate)
    };
    let [alone, fewer] = refused("load=1.0");
    let [alone_twice, fewer_twice] = refused("load=2.0");
    let late = at("hardened", "load=2.0", "outgoing.delivery_time.p95");
    assert_eq!(late["difference"]["verdict"], "better");
    let bound = at("ideal-pool", "load=2.0", "refused");
    let best = at("hardened", "load=2.0", "refused");
    assert!(bound["interval"][1].as_f64() < best["interval"][0].as_f64(), "it is a bound");
    let text = format!(
        "In the example office, three standalone servers reject {alone} faxes a day, and `hardened` rejects {fewer} fewer. \
         At twice the load they reject {alone_twice}, and `hardened` {fewer_twice} fewer. The 95th percentile of outgoing \
         delivery time is then {} s under `hardened`, and {} s longer standalone. Even `ideal-pool` rejects {} at that \
         load. (± is a 95 % confidence interval.)",
        estimate(late),
        estimate(&late["difference"]),
        estimate(bound),
    );
    pages::check("README.md", "findings", &text);
}
