//! All tests from outside, in one program: it is linked once, and the tests share the processors. Tests that are slow, or that
//! compare figures in the docs, are ignored unless asked for: `.ci/full` runs them.

mod allocations;
mod browser;
mod callers;
mod calls;
mod checking;
mod choices;
mod cli;
mod cluster;
mod compatibility;
mod cut_short;
mod determinism;
mod examples;
mod findings;
mod floors;
mod folders;
mod from_log;
mod fuzz;
mod hardened_laws;
mod heartbeats;
mod holes;
mod keys;
mod ledger;
mod mutants;
mod outside;
mod pages;
#[path = "compat/public_paths.rs"]
mod public_paths;
#[cfg(unix)]
mod readme;
mod reference;
mod replaying;
mod reports;
mod revisions;
mod searches;
mod seed_sequences;
mod services_reading;
mod services_sending;
mod simulation_laws;
mod sites;
mod statistics;
mod stored;
mod stories;
mod studies;
mod systems;
mod taken_over;
mod takeover_cost;
mod told_apart;
mod xferfaxlog;
