//! Tests of the simulated world: calls, faults, servers, services and the metrics of a run.

mod availability;
mod call_blocking;
mod calls;
mod defaults;
mod determinism;
mod faults_and_routing;
mod generated;
mod heartbeats;
mod ideal_pool_backlog;
mod invariants;
mod ledger;
pub(super) mod redundancy;
mod scenario_options;
pub(super) mod server_behaviour;
mod services_reading;
mod services_sending;
mod sites;
mod stories;
mod time_series;
mod xferfaxlog;
