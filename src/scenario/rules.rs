//! The names of rules: which systems there are, and, after a slash, how the servers of those that ask
//! their peers pick a helper. Knows their keys, never what servers make of them.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Mutex;

use serde_json::{Value as Json, json};

use super::choices::CHOICES;
use super::kind::Kind;
use super::names::{NAME_PATTERN, names_of};
use super::problem::{Problem, Source};
use super::reader::Reader;
use super::root::Scenario;
use super::section::section;
use super::shape::{Shape, quantity, whole};
use super::tree::{Node, Table, Value};
use super::words::{hint, quoted_list};
use crate::protocol::{self, SelectionStrategy};
use crate::systems::{self, Entry};
use crate::units::Span;

section! {
    /// Settings of the selection strategies.
    pub struct ChooseSection {
        /// For load balancing with `d-peers`: how many peers are asked.
        d: u32 = whole(1, 10_000), default "2";
        /// For load balancing with `threshold`: maximum number of peers asked, one at a time.
        probes: u32 = whole(1, 10_000), default "3";
        /// For load balancing with `gossip`: how often each server sends its state to all peers.
        gossip_every: Span = quantity("10 ms", "1 d"), default r#""30 s""#;
    }
}

/// What rules may be called: a system's name, perhaps with how a helper is picked.
pub fn rule_names() -> Vec<&'static str> {
    let systems = systems::entries().map(Entry::name);
    let choices = [0, 1].into_iter().flat_map(|of| CHOICES.iter().map(move |it| it.1[of]));
    systems.chain(choices).collect()
}

/// The other name of the rules `seed`, those after the patent; all that is written has the first.
pub(super) const PATENT: &str = "patent";

/// The name of rules as it is written, for either of their names.
pub(crate) fn as_written(name: &str) -> Cow<'_, str> {
    match name.strip_prefix(PATENT) {
        Some(choose) if choose.is_empty() || choose.starts_with('/') => {
            format!("seed{choose}").into()
        }
        _ => name.into(),
    }
}

/// A policy's name as messages offer it: `patent` for `seed`.
pub(crate) fn as_offered(name: &str) -> Cow<'_, str> {
    match name.strip_prefix("seed") {
        Some(choose) if choose.is_empty() || choose.starts_with('/') => {
            format!("{PATENT}{choose}").into()
        }
        _ => name.into(),
    }
}

/// Settings of the rules after the patent are found under `seed`, whichever of their names a file uses.
pub(super) fn unify_names(root: &mut Table, source: &Source) -> Result<(), Problem> {
    let Some(settings) = root.existing_table_mut("settings") else { return Ok(()) };
    let has_both = settings.get("seed").is_some();
    match settings.entries.iter_mut().find(|entry| entry.key == PATENT) {
        Some(entry) if has_both => {
            let message = "`settings.patent` and `settings.seed` configure the same policy; merge them \
                 into `settings.patent`";
            Err(source.problem(&entry.place, message))
        }
        Some(entry) => {
            "seed".clone_into(&mut entry.key);
            Ok(())
        }
        None => Ok(()),
    }
}

/// What rules may be called where there are policies of these names.
fn names_with<'p>(policies: impl IntoIterator<Item = &'p str>) -> Vec<&'static str> {
    static ALL: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let named = |policy| ["seed", "hardened"].map(|system| format!("{system}/{policy}"));
    let own = policies.into_iter().flat_map(named);
    let own = own.map(|name| protocol::intern(&ALL, name.into_boxed_str()));
    rule_names().into_iter().chain(own).collect()
}

impl Scenario {
    /// What rules may be called in this scenario: as [`rule_names`] says, or with one of its own policies.
    pub fn rule_names(&self) -> Vec<&'static str> {
        names_with(self.policies.iter().map(|policy| policy.name.as_str()))
    }
}

impl ChooseSection {
    /// The way of picking a helper of this name, with these settings.
    pub(super) fn choose(&self, name: &str) -> Option<SelectionStrategy> {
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

/// The name of a way of picking a helper.
pub(super) fn choice_name(choose: SelectionStrategy) -> &'static str {
    if let SelectionStrategy::Policy(policy) = choose {
        return policy.name();
    }
    let mut settings = ChooseSection { d: 1, probes: 1, gossip_every: Span::from_secs(1) };
    match choose {
        SelectionStrategy::DPeers(d) => settings.d = d,
        SelectionStrategy::Threshold(probes) => settings.probes = probes,
        SelectionStrategy::Gossip(every) => settings.gossip_every = every,
        _ => {}
    }
    let is_it = |name: &&str| settings.choose(name) == Some(choose);
    CHOICES.iter().map(|(name, _)| *name).find(is_it).expect("every way has a name")
}

/// The name of rules.
pub(super) struct RulesName;

impl Shape for RulesName {
    type Output = &'static str;

    fn schema(&self) -> Json {
        let own = format!("^(seed|{PATENT}|hardened)/{}", NAME_PATTERN.trim_start_matches('^'));
        let names: Vec<_> = rule_names().into_iter().chain([PATENT]).collect();
        json!({ "anyOf": [{ "enum": names }, { "type": "string", "pattern": own }] })
    }

    fn wanted(&self) -> String {
        let systems: Vec<_> = systems::entries().map(|entry| as_offered(entry.name())).collect();
        let choices: Vec<_> = CHOICES.iter().map(|(name, _)| *name).collect();
        format!(
            "one of {}; `patent/` or `hardened/` can be followed by a selection strategy: {}, or \
             one of your own",
            quoted_list(&systems),
            quoted_list(&choices)
        )
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<&'static str, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        let policies = names_of(reader.root, Kind::Policy);
        let names = names_with(policies.into_iter().map(|(name, _)| name));
        let written = as_written(text);
        if let Some(name) = names.iter().find(|name| **name == written) {
            return Ok(name);
        }
        let offered = names.iter().map(|name| as_offered(name));
        let known: Vec<_> = offered.chain(names.iter().map(|&name| name.into())).collect();
        let hint = hint(text, &known, || format!("expected {}", self.wanted()));
        Err(reader.problem(&node.place, format!("unknown policy `{text}`; {hint}")))
    }
}
