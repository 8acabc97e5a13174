//! Helpers with which the generators of plans inspect a scenario and write changes to it.

use toml::Value;

use super::plan::Action;
use crate::scenario::{Named, Scenario};

/// Whether every server has peers for second copies.
pub(super) fn all_are_peers(scenario: &Scenario) -> bool {
    let has_peers = |peers: &Option<Vec<_>>| peers.as_ref().is_none_or(|it| !it.is_empty());
    scenario.servers.len() > 1 && scenario.servers.iter().all(|server| has_peers(&server.peers))
}

/// The settings that let a network survive the loss of a server: second copies, and terminals that know the other servers.
pub(super) fn for_survivors(scenario: &Scenario) -> Vec<Action> {
    let mut actions: Vec<_> = setting(scenario, "copies", 2).into_iter().collect();
    let servers = names(&scenario.servers);
    for terminal in &scenario.terminals {
        let own = &servers[terminal.servers[0].index()];
        let others = servers.iter().filter(|&other| other != own);
        let list: Vec<String> = std::iter::once(own).chain(others).cloned().collect();
        actions.push(Action::set(&["terminals", &terminal.name, "server"], list));
    }
    actions
}

/// Changes a setting of the rules, if they have it and are made for lost messages.
pub(super) fn setting(scenario: &Scenario, key: &str, value: impl Into<Value>) -> Option<Action> {
    let rules = scenario.rules_of(scenario.rules)?;
    (rules.assumptions().expects_losses && rules.has_setting(key))
        .then(|| Action::set(&["settings", rules.name(), key], value))
}

pub(super) fn names<T>(parts: &[Named<T>]) -> Vec<String> {
    parts.iter().map(|part| part.name.clone()).collect()
}

/// A span as scenario files write it, to the millisecond.
pub(super) fn seconds(span: f64) -> String {
    milliseconds((span * 1_000.0).round().max(1.0) as u64)
}

pub(super) fn milliseconds(at: u64) -> String {
    format!("{}.{:03} s", at / 1_000, at % 1_000)
}
