//! Helper functions for the fuzzer's plan generators. They inspect a scenario and build the actions
//! that modify it.

use toml::Value;

use super::plan::PlanAction;
use crate::base::ids::ServerId;
use crate::scenario::{Name, Named, Scenario};

/// Returns the number of servers that can hold copies: all but the standbys, which are idle.
pub(super) fn active_server_count(scenario: &Scenario) -> usize {
    (0..scenario.servers.len()).filter(|&index| scenario.standby(index.into()).is_none()).count()
}

/// Returns whether every server has a peer that can hold a second copy of a job.
pub(super) fn all_have_peers(scenario: &Scenario) -> bool {
    let is_active = |peer: &Name<ServerId>| scenario.standby(peer.id()).is_none();
    // `None` means that the scenario does not restrict the server's peers.
    let has_peers =
        |peers: &Option<Vec<_>>| peers.as_ref().is_none_or(|it| it.iter().any(is_active));
    active_server_count(scenario) > 1
        && scenario.servers.iter().all(|server| has_peers(&server.peers))
}

/// Returns the actions that let a network survive losing a server. They configure two copies of
/// each job, and let each client fall back on every other server.
pub(super) fn redundancy_actions(scenario: &Scenario) -> Vec<PlanAction> {
    let mut actions: Vec<_> = protocol_setting(scenario, "copies", 2).into_iter().collect();
    let servers = names(&scenario.servers);
    for client in &scenario.clients {
        let primary = &servers[client.servers[0].index()];
        let others = servers.iter().filter(|&other| other != primary);
        let list: Vec<String> = std::iter::once(primary).chain(others).cloned().collect();
        actions.push(PlanAction::set(&["clients", &client.name, "server"], list));
    }
    actions
}

/// Returns an action that changes a protocol setting. Returns `None` unless the protocol both has
/// that setting and tolerates message loss. The settings of another program may mean anything,
/// so they are left alone.
pub(super) fn protocol_setting(
    scenario: &Scenario,
    key: &str,
    value: impl Into<Value>,
) -> Option<PlanAction> {
    let policy = scenario.policy_named(scenario.policy)?;
    (policy.assumptions().expects_losses && policy.has_setting(key) && policy.program().is_none())
        .then(|| PlanAction::set(&["settings", policy.name(), key], value))
}

pub(super) fn names<T>(items: &[Named<T>]) -> Vec<String> {
    items.iter().map(|item| item.name.clone()).collect()
}

/// Formats a duration in seconds for a scenario file, rounded to milliseconds and at least 1 ms.
pub(super) fn format_seconds(seconds: f64) -> String {
    format_millis((seconds * 1_000.0).round().max(1.0) as u64)
}

/// Formats a number of milliseconds as seconds for a scenario file, such as `1.500 s`.
pub(super) fn format_millis(millis: u64) -> String {
    format!("{}.{:03} s", millis / 1_000, millis % 1_000)
}
