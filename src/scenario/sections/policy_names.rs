//! Policy names: the values of the `policy` key. A name consists of a protocol and, for protocols
//! that ask peers for help, an optional selection strategy after a slash, as in
//! `hardened/most-free`.

use std::borrow::Cow;
use std::sync::Mutex;

use serde_json::{Value as Json, json};

use super::root::Scenario;
use super::strategy_names::STRATEGIES;
use crate::base::ordering::CompactSet;
use crate::base::units::Span;
use crate::migrate::words::upgrade_policy;
use crate::node::systems::{self, Entry};
use crate::protocol::{self, SelectionStrategy};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::names::{NAME_PATTERN, declared_names};
use crate::scenario::syntax::parsers::{ValueParser, integer, quantity};
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::section;
use crate::scenario::syntax::tree::{Node, Value};

section! {
    /// Settings of the selection strategies.
    pub(crate) struct SelectionSettings {
        /// For load balancing with `d-peers`: how many peers are asked.
        d: u32 = integer(1, 10_000), default "2";
        /// For load balancing with `threshold`: maximum number of peers asked, one at a time.
        probes: u32 = integer(1, 10_000), default "3";
        /// For load balancing with `gossip`: how often each server sends its state to all peers.
        gossip_every: Span = quantity("10 ms", "1 d"), default r#""30 s""#;
    }
}

/// Returns the built-in and registered policy names, as accepted by the `policy` key: each protocol
/// alone, and `patent` and `hardened` with each built-in selection strategy.
pub fn policy_names() -> Vec<&'static str> {
    let protocols = systems::entries().map(Entry::name);
    // List all `patent/` names (index 0), then all `hardened/` names (index 1).
    let with_strategy = [0, 1]
        .into_iter()
        .flat_map(|protocol_index| STRATEGIES.iter().map(move |it| it.1[protocol_index]));
    protocols.chain(with_strategy).collect()
}

/// Returns the name of the policy that a user calls `name`.
pub(crate) fn canonical_policy_name(name: &str) -> Cow<'_, str> {
    upgrade_policy(name)
}

/// Returns whether a protocol can have this name.
pub(crate) fn is_protocol_name(name: &str) -> bool {
    name.starts_with(|char: char| char.is_ascii_lowercase())
        && name
            .chars()
            .all(|char| char.is_ascii_lowercase() || char.is_ascii_digit() || char == '-')
}

/// Continues a `message` about the unknown policy `name` with how to add that policy.
pub(crate) fn with_node_hint(message: String, name: &str) -> String {
    if !is_protocol_name(name) {
        return message;
    }
    let message = if super::strategy_names::is_builtin_strategy(name) {
        format!(
            "`{name}` is a selection strategy, not a policy; write `patent/{name}` or `hardened/{name}`"
        )
    } else {
        message
    };
    let full_stop = if message.ends_with('?') { "" } else { "." };
    format!(
        "{message}{full_stop} If your own program implements `{name}`, add --node \"{name}=COMMAND\""
    )
}

/// Returns the valid policy names, including those that use one of `custom_strategies`.
fn policy_names_with<'p>(
    custom_strategies: impl IntoIterator<Item = &'p str>,
) -> Vec<&'static str> {
    // Policy names are `&'static str`, so the names built at run time are interned.
    static INTERNED: Mutex<CompactSet<&str>> = Mutex::new(CompactSet::new());
    let full_names =
        |strategy| ["patent", "hardened"].map(|protocol| format!("{protocol}/{strategy}"));
    let custom = custom_strategies.into_iter().flat_map(full_names);
    let custom = custom.map(|name| protocol::intern(&INTERNED, name.into_boxed_str()));
    policy_names().into_iter().chain(custom).collect()
}

impl Scenario {
    /// Returns the policy names valid in this scenario: those of [`policy_names`], plus those that
    /// use its custom selection strategies.
    pub(crate) fn policy_names(&self) -> Vec<&'static str> {
        policy_names_with(self.policies.iter().map(|strategy| strategy.name.as_str()))
    }
}

impl SelectionSettings {
    /// Returns the built-in selection strategy called `name`, configured with these settings.
    pub(in crate::scenario) fn strategy(&self, name: &str) -> Option<SelectionStrategy> {
        Some(match name {
            "first-offer" => SelectionStrategy::FirstOffer,
            "nearest" => SelectionStrategy::Nearest,
            "most-free" => SelectionStrategy::MostFree,
            "least-loaded" => SelectionStrategy::LeastLoaded,
            "round-robin" => SelectionStrategy::RoundRobin,
            "random" => SelectionStrategy::Random,
            "listed-order" => SelectionStrategy::ListedOrder,
            "d-peers" => SelectionStrategy::DPeers(self.d),
            "threshold" => SelectionStrategy::Threshold(self.probes),
            "gossip" => SelectionStrategy::Gossip(self.gossip_every),
            _ => return None,
        })
    }
}

/// Returns the name of a selection strategy.
pub(in crate::scenario) fn strategy_name(strategy: SelectionStrategy) -> &'static str {
    if let SelectionStrategy::Policy(custom) = strategy {
        return custom.name();
    }
    // Find the name by building each built-in strategy and comparing it with `strategy`. The two
    // are equal only if their parameters are, so copy the parameter of `strategy` into the
    // settings. The other settings are placeholders.
    let mut settings = SelectionSettings { d: 1, probes: 1, gossip_every: Span::from_secs(1) };
    match strategy {
        SelectionStrategy::DPeers(d) => settings.d = d,
        SelectionStrategy::Threshold(probes) => settings.probes = probes,
        SelectionStrategy::Gossip(every) => settings.gossip_every = every,
        _ => {}
    }
    let is_match = |name: &&str| settings.strategy(name) == Some(strategy);
    STRATEGIES
        .iter()
        .map(|(name, _)| *name)
        .find(is_match)
        .expect("every built-in strategy has a name")
}

/// Parses a policy name into its canonical form.
pub(in crate::scenario) struct PolicyNameParser;

impl ValueParser for PolicyNameParser {
    type Output = &'static str;

    fn schema(&self) -> Json {
        let with_strategy_pattern =
            format!("^(patent|hardened)/{}", NAME_PATTERN.trim_start_matches('^'));
        let names = policy_names();
        json!({ "anyOf": [{ "enum": names }, { "type": "string", "pattern": with_strategy_pattern }] })
    }

    fn expected(&self) -> String {
        let protocols: Vec<_> = systems::entries().map(Entry::name).collect();
        let strategies: Vec<_> = STRATEGIES.iter().map(|(name, _)| *name).collect();
        format!(
            "one of {}; `patent/` or `hardened/` can be followed by a selection strategy: {}, or \
             one of your own",
            quoted_list(&protocols),
            quoted_list(&strategies)
        )
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<&'static str, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        let custom_strategies = declared_names(reader.root, EntityKind::Policy);
        let names = policy_names_with(custom_strategies.into_iter().map(|(name, _)| name));
        let canonical = canonical_policy_name(text);
        if let Some(name) = names.iter().find(|name| **name == canonical) {
            return Ok(name);
        }
        let hint = hint(text, &names, || format!("expected {}", self.expected()));
        Err(reader.error_at(
            &node.location,
            with_node_hint(format!("unknown policy `{text}`; {hint}"), text),
        ))
    }
}
