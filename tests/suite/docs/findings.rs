//! Publishes the policy comparison for the example `office-1993.toml`, and checks its findings.

use crate::browser;
use crate::support::{programs, showcase};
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

mod before_release {
    use super::*;

    #[test]
    #[ignore = "runs a study of hundreds of runs"]
    fn published_findings_for_the_office() {
        let mut command = programs::faxsim();
        let folder = TempDir::new().expect("a temporary folder can be created");
        command.args(["compare", "scenarios/office-1993.toml", "--format", "json", "--report"]);
        let output = command.arg(folder.path()).output();
        let study: Value =
            serde_json::from_slice(&output.expect("faxsim runs").stdout).expect("JSON");
        showcase::publish(folder.path(), "reports/office-1993-study");
        browser::assert_printed_sheets(folder.path(), 2);
        let row_for = |policy, load, metric| find_row(&study, [load, policy, metric]);
        // A row's `difference` compares it with standalone servers (the policy `conventional`).
        for load in ["load=1.0", "load=2.0"] {
            let rejected = row_for("hardened", load, "rejected");
            assert_eq!(rejected["difference"]["verdict"], "better", "{load}");
        }
        // At twice the load, outgoing faxes give this gain up to the callers.
        let [shared, alone] = ["hardened", "conventional"]
            .map(|policy| row_for(policy, "load=1.0", "outgoing.delivery_time.p95"));
        assert!(
            shared["interval"][1].as_f64().unwrap() < alone["interval"][0].as_f64().unwrap(),
            "{shared}, {alone}"
        );
        let ideal = row_for("ideal-pool", "load=2.0", "rejected");
        let hardened = row_for("hardened", "load=2.0", "rejected");
        assert!(
            ideal["interval"][1].as_f64() < hardened["interval"][0].as_f64(),
            "the ideal pool is a lower bound"
        );
    }
}
