//! Tests of `faxsim plan` and `faxsim failover`. `cargo test -- --skip sizing::` leaves out these and the
//! unit tests of `src/sizing`. Those test the logic of the searches, with runs from Erlang's formula.

mod failover;
mod plan;

use crate::support::size::quick_or_full;

/// Leaves few remedies to simulate.
const NO_REMEDIES: &str =
    "--set design.keep=['servers','trunks','bridges','load-balancers','policy','settings']";

/// Returns the option that limits a command to so many `runs` at the quick size. At the full size, it makes as
/// many as it needs.
fn few_runs(runs: u32) -> String {
    quick_or_full(format!("--replications={runs}"), String::new())
}
