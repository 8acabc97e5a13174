//! What queueing theory knows exactly: the scenarios in `tests/scenarios/reference` agree with it in their
//! shortened form. The page in `reports/reference` and the values beside it come from this test.
//!
//! The names O01 to O43 are those of a collection of values that were each computed in two ways. Of these are left out:
//!
//! - O05, lines for a given blocking: a planner computes that, not a run.
//! - O28 to O32, about a LAN by frames: there is none.
//! - Of O24 the share of the time in which both servers have equally many documents: nothing measures that.
//! - The variance constants in O43: they say how long runs must be.
//! - Values that follow from others by arithmetic: traffic congestion and attempts of O10, all offered traffic and the
//!   share of blocked attempts of O12 and O13 (that is the share of the time in which all lines are busy, which is
//!   compared), peakedness, availability, and jobs hit in O35.
//! - The blocking of O20 and O21 is below 1e-44: none is blocked.
//!
//! With very many servers (O25, O26) the mean time in the system is seen by Little's law, as the mean number of
//! documents in it: short runs don't see the end of the longest times. The chance that a server has T documents or
//! more is the share of those about which one asks: what comes at random finds a server as it is at any time.

use std::process::Command;

use super::folders;

#[test]
#[ignore = "makes minutes of runs; the golden records of these scenarios are compared in any case"]
fn published_agreement_with_queueing_theory() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let report = folder.path().join("report");
    let done = Command::new(env!("CARGO_BIN_EXE_faxsim"))
        .args(["test", "tests/scenarios/reference", "--report"])
        .arg(&report)
        .env("CI", "true")
        .env_remove("GITHUB_ACTIONS")
        .output()
        .expect("it runs");
    let text = String::from_utf8(done.stdout).expect("it is text");
    assert!(done.status.success(), "{text}");
    let values = text.lines().filter(|line| line.contains(" ~ ")).count();
    assert!(values > 200, "{values} exact values are compared");
    folders::publish(&report, "reports/reference");
}
