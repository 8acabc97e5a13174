//! Checks that the results quoted in the README match a fresh policy comparison for the example
//! scenario `office-1993.toml`.

use crate::browser;
use crate::support::{doc_figures, programs, showcase};
use serde_json::Value;
use tempfile::TempDir;

/// Returns the study's result row for one variation, policy and metric.
fn find_row<'f>(study: &'f Value, [variation, policy, metric]: [&str; 3]) -> &'f Value {
    // In the JSON, `found` holds the result rows and `policy` names a row's policy.
    let rows = study["found"].as_array().expect("`found` is an array");
    let is_match = |row: &&Value| {
        row["variation"] == variation && row["policy"] == policy && row["metric"] == metric
    };
    rows.iter().find(is_match).unwrap_or_else(|| panic!("{policy} at {variation} has no {metric}"))
}

/// Formats the absolute value of the mean in `estimate`, with the half-width of its confidence
/// interval.
fn format_estimate(estimate: &Value) -> String {
    let number = |json: &Value| json.as_f64().expect("a number");
    let half_width = (number(&estimate["interval"][1]) - number(&estimate["interval"][0])) / 2.0;
    let decimals = usize::from(half_width < 9.5);
    format!("{:.decimals$} ± {half_width:.decimals$}", number(&estimate["mean"]).abs())
}

#[test]
#[ignore = "runs a study of hundreds of runs"]
fn published_findings_for_the_office() {
    let mut command = programs::faxsim();
    let folder = TempDir::new().expect("a temporary folder can be created");
    command.args(["compare", "scenarios/office-1993.toml", "--format", "json", "--report"]);
    let output = command.arg(folder.path()).output();
    let study: Value = serde_json::from_slice(&output.expect("faxsim runs").stdout).expect("JSON");
    showcase::publish(folder.path(), "reports/office-1993-study");
    browser::assert_printed_sheets(folder.path(), 2);
    let row_for = |policy, load, metric| find_row(&study, [load, policy, metric]);
    // Returns how many faxes standalone servers (the policy `conventional`) reject, and how many
    // fewer `hardened` rejects. A row's `difference` compares it with standalone servers.
    let format_rejections = |load| {
        let row = row_for("hardened", load, "rejected");
        assert_eq!(row["difference"]["verdict"], "better", "{load}");
        [row_for("conventional", load, "rejected"), &row["difference"]].map(format_estimate)
    };
    let [rejected_standalone, fewer_rejected] = format_rejections("load=1.0");
    format_rejections("load=2.0");
    // At twice the load, outgoing faxes give this gain up to the callers.
    let delivery_p95 = row_for("hardened", "load=1.0", "outgoing.delivery_time.p95");
    assert_eq!(delivery_p95["difference"]["verdict"], "better");
    let ideal = row_for("ideal-pool", "load=2.0", "rejected");
    let hardened = row_for("hardened", "load=2.0", "rejected");
    assert!(
        ideal["interval"][1].as_f64() < hardened["interval"][0].as_f64(),
        "the ideal pool is a lower bound"
    );
    let text = format!(
        "At the office's usual load, its three standalone servers reject {rejected_standalone} faxes a day. With load sharing under \
         `hardened`, rejections fall by {fewer_rejected} a day ([40 runs](../reports/office-1993-study), with 95 % confidence intervals)."
    );
    doc_figures::check_section("docs/policies.md", "findings", &text);
}
