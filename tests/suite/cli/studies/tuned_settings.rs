//! Tests that the values of a policy's setting are ranked together with the other policies.

use super::alternatives::site;
use super::page::{number, rows};
use super::{json_of, texts};
use crate::cli::TestDir;

const KEY: &str = "settings.hardened.ask-again-after";
const VALUES: [&str; 3] = ["5s", "1min", "20min"];
const STUDY: &str = "compare office.toml --policy conventional,hardened --metric wait.mean \
                     --replications 6 --set length=2h";

fn sweep() -> String {
    format!("{STUDY} --vary {KEY}={} --out study", VALUES.join(","))
}

#[test]
fn best_value_is_that_of_separate_studies() {
    let dir = TestDir::new(&site("conventional", 1));
    let mut means = Vec::new();
    for value in VALUES {
        json_of(&dir, &format!("{STUDY} --set {KEY}={value} --out {value}"));
        let summary = rows(&dir, &format!("{value}/data/summary.csv"));
        let row = summary.iter().find(|row| row["policy"] == "hardened").unwrap();
        means.push((number(row, "mean"), value));
    }
    means.sort_by(|first, second| first.0.total_cmp(&second.0));

    let answer = json_of(&dir, &sweep());
    assert_eq!(answer["rankings"].as_array().unwrap().len(), 1, "{answer}");
    let best = &answer["rankings"][0]["best"];
    assert_eq!(texts(best, "policy")[0], "hardened");
    assert_eq!(texts(best, "variation")[0].replace(' ', ""), format!("{KEY}={}", means[0].1));
}

#[test]
fn other_policies_run_once_and_are_drawn_level() {
    let dir = TestDir::new(&site("conventional", 1));
    json_of(&dir, &sweep());
    assert_eq!(dir.faxsim(&sweep()).saved_runs, Some((VALUES.len() + 1) * 6));

    dir.faxsim("plot study --y wait.mean").expect_success();
    let drawn = rows(&dir, "figure.csv");
    let distinct_values = |policy: &str| {
        let own = drawn.iter().filter(|row| row["series"] == policy);
        let mut values: Vec<_> = own.map(|row| &row["value"]).collect();
        values.dedup();
        values.len()
    };
    assert_eq!(["conventional", "hardened"].map(distinct_values), [1, VALUES.len()]);
}
