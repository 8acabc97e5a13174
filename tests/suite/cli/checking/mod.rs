//! Tests of the commands that check protocols and scenarios.

mod check;
mod custom_protocol;
mod fuzz;
mod golden;
mod hardened;
mod leases;
mod live;
mod load_sharing;
mod mutants;
mod node_changes;
mod node_mistakes;
mod nodes;
mod protocol_gate;
#[cfg(unix)]
mod pull_requests;
mod random_starts;
mod rare_faults;
mod replay;
mod results;
mod revisions;
mod targets;
mod test;
mod unfinished_faxes;
mod verification_reports;
