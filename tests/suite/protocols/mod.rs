//! Tests of the built-in policies and their protocols.

mod caller_protection;
mod congestion;
mod failure_cases;
mod hardened_invariants;
mod lan_faults;
mod lan_sessions;
mod mechanisms;
mod no_harm;
pub(super) mod patent_sequences;
mod policy_rules;
mod selection_strategies;
mod single_queue;
mod systems;
mod takeover;
mod takeover_cost;
mod time_breakdown;
mod tournament;
