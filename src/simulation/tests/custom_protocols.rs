//! Tests that protocols registered by downstream code run exactly like built-in ones.

use super::{network, network_with};
use crate::node::systems::{Policy, wrap_as_registered};
use crate::scenario::Scenario;
use crate::simulation::Simulation;
use crate::tests::size::quick_or_full;

const SERVER_FAULT: &str = r#"
[[faults]]
part = "server14"
at = "20 s"
repair-after = "1 min"
"#;

/// Runs `scenario` under the protocol `policy`, and returns the run's digest (a hash of its events)
/// and job counts as text.
fn run_summary(scenario: &Scenario, policy: Policy) -> String {
    let run = Simulation::start(scenario, &policy, None, ())
        .run(&mut |_| true)
        .expect("the run was not cancelled");
    assert!(run.events > 10, "the run has enough events to compare");
    format!("{:?} {:?}", run.digest, run.ledger)
}

#[test]
fn built_in_protocol_runs_the_same_when_registered_as_custom() {
    let length = quick_or_full("length=2h", "length=1d");
    for policy_name in ["shared-queue", "ideal-pool"] {
        for scenario in [
            network(&[&format!("policy={policy_name}"), length]),
            network_with(&[&format!("policy={policy_name}"), length], SERVER_FAULT),
        ] {
            let built_in = scenario.policy_named(policy_name).unwrap();
            assert_eq!(
                run_summary(&scenario, wrap_as_registered(built_in)),
                run_summary(&scenario, built_in),
                "{policy_name}"
            );
        }
    }
}
