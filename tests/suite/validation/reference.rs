//! Validation against exact results from queueing theory: shortened runs of the scenarios in
//! `tests/scenarios/reference` agree with the theoretical values. This test also generates
//! `reports/reference`.
//!
//! The theoretical values come from a collection of problems numbered O01 to O43, each of which was
//! solved in two ways. A scenario's file name starts with the number of its problem. The following
//! values are not checked:
//!
//! - O05, the number of lines needed for a given blocking probability: that is a result of capacity
//!   planning, not of a run.
//! - O28 to O32, which need a frame-level LAN model: the simulator has none.
//! - In O24, the fraction of time in which both servers hold equally many documents: no metric
//!   measures it.
//! - The variance constants in O43: they only determine how long runs must be.
//! - In O12 and O13, the fraction of blocked attempts. It equals the fraction of time in which all
//!   lines are busy, which is checked.
//! - Other values that follow arithmetically from checked ones: traffic congestion and attempts in
//!   O10, total offered traffic in O12 and O13, peakedness, availability, and affected jobs in O35.
//! - The blocking probability in O20 and O21, which is below 1e-44: no call is blocked.
//!
//! In the scenarios with very many servers (O25, O26), the runs end before the slowest documents
//! finish, which would bias the mean time in the system. That time is therefore checked through
//! Little's law, as the mean number of documents in the system.
//!
//! Under the threshold strategy, a server asks its peers for help when it holds at least T
//! documents. The probability of that state is measured as the fraction of arriving documents for
//! which the server asks. The two are equal because Poisson arrivals see time averages.

use crate::support::{programs, showcase};

mod before_release {
    use super::*;

    #[test]
    #[ignore = "takes minutes; the golden records of these scenarios are always compared"]
    fn published_agreement_with_queueing_theory() {
        let folder = tempfile::TempDir::new().expect("a temporary folder can be created");
        let report = folder.path().join("report");
        let output = programs::faxsim()
            .args(["test", "tests/scenarios/reference", "--report"])
            .arg(&report)
            .env("CI", "true")
            .env_remove("GITHUB_ACTIONS")
            .output()
            .expect("faxsim runs");
        let text = String::from_utf8(output.stdout).expect("the output is UTF-8");
        assert!(output.status.success(), "{text}");
        // In an expectation, `~` compares a metric with its theoretical value.
        let compared = text.lines().filter(|line| line.contains(" ~ ")).count();
        assert!(compared > 200, "{compared} exact values are compared");
        showcase::publish(&report, "reports/reference");
    }
}
