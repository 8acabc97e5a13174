//! Validation against exact results from queueing theory: shortened runs of the scenarios in
//! `tests/scenarios/reference` agree with the theoretical values. This test also generates
//! `reports/reference`.
//!
//! The scenarios' file names start with the labels O01 to O43. These number a collection of
//! reference values, each of which was computed in two ways. The following values have no check:
//!
//! - O05, the number of lines for a given blocking probability: that is a result of planning, not
//!   of a run.
//! - O28 to O32, which need a frame-level LAN model: the simulator has none.
//! - In O24, the fraction of time in which both servers hold equally many documents: no metric
//!   measures it.
//! - The variance constants in O43: they only determine how long runs must be.
//! - Values that follow arithmetically from others: traffic congestion and attempts in O10; total
//!   offered traffic and the fraction of blocked attempts in O12 and O13 (equal to the fraction of
//!   time in which all lines are busy, which is compared); peakedness; availability; and affected
//!   jobs in O35.
//! - The blocking probability in O20 and O21, which is below 1e-44: no call is blocked.
//!
//! With very many servers (O25, O26), short runs truncate the longest times in the system. The mean
//! time is therefore checked through Little's law, as the mean number of documents in the system.
//! The probability that a server holds at least its threshold of T documents is measured as the
//! fraction of documents for which it asks its peers. The two are equal because Poisson arrivals
//! see time averages.

use std::process::Command;

use super::showcase;

#[test]
#[ignore = "takes minutes; the golden records of these scenarios are always compared"]
fn published_agreement_with_queueing_theory() {
    let folder = tempfile::TempDir::new().expect("a temporary folder can be created");
    let report = folder.path().join("report");
    let output = Command::new(env!("CARGO_BIN_EXE_faxsim"))
        .args(["test", "tests/scenarios/reference", "--report"])
        .arg(&report)
        .env("CI", "true")
        .env_remove("GITHUB_ACTIONS")
        .output()
        .expect("faxsim runs");
    let text = String::from_utf8(output.stdout).expect("the output is UTF-8");
    assert!(output.status.success(), "{text}");
    let compared = text.lines().filter(|line| line.contains(" ~ ")).count();
    assert!(compared > 200, "{compared} exact values are compared");
    showcase::publish(&report, "reports/reference");
}
