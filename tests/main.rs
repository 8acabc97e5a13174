//! The integration tests, built as one binary so that they are linked once and run in parallel.
//! Tests that are slow, or that check numbers and images in the docs, are ignored by default; the
//! script `.ci/full` runs them.

mod action_logs;
mod allocations;
mod availability;
mod browser;
mod call_blocking;
mod calls;
mod cli;
mod cluster;
mod compatibility;
mod determinism;
mod doc_figures;
mod examples;
mod failure_cases;
mod faults_and_routing;
mod findings;
mod from_log;
mod fuzz;
mod hardened_invariants;
mod heartbeats;
mod hylafax;
mod ideal_pool_backlog;
mod kamailio;
mod keys;
mod layers;
mod ledger;
mod mid_step_crashes;
mod model_checking;
mod mutants;
mod patent_sequences;
#[path = "compat/public_paths.rs"]
mod public_paths;
#[cfg(unix)]
mod readme;
mod redundancy;
mod reference;
mod reports;
mod revisions;
mod searches;
mod selection_strategies;
mod server_behaviour;
mod services_reading;
mod services_sending;
mod showcase;
mod significance;
mod simulation_invariants;
mod sites;
mod statistics;
mod stored;
mod stories;
mod studies;
mod systems;
mod takeover;
mod takeover_cost;
mod voip;
mod xferfaxlog;
