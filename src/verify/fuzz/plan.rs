//! Fuzzing plans: the changes applied to a network in one run. A plan is a list of actions, each
//! written as one line of text. An action either changes a value or adds an entry, such as a fault,
//! to one of the scenario's lists. Applying a plan to a network produces a scenario.

use std::{fmt, iter};

use toml::{Table, Value};

use super::edits::names;
use super::omissions::Omissions;
use crate::base::units::Span;
use crate::scenario::{self, LoadedScenario, NetworkHeader, Overrides, Scenario, ScenarioError};

/// The network to which plans are applied: a scenario without its traffic and faults.
#[derive(Clone, Debug)]
pub struct BaseNetwork {
    /// The original scenario, which supplies the names of nodes and parts.
    pub scenario: Scenario,
    /// The name used in error messages.
    pub name: String,
    /// The scenario as TOML, without `REPLACED_KEYS`.
    table: Table,
    /// The model revision whose defaults the scenario was read with.
    revision: Option<u32>,
    /// The faults and settings that random plans omit.
    pub(crate) omissions: Omissions,
}

/// The scenario keys that are removed from the base network, because the plan defines the run
/// instead. Each LAN's `other-traffic` is removed too.
const REPLACED_KEYS: [&str; 12] = [
    "title",
    "seed",
    "length",
    "warm-up",
    "start",
    "traffic",
    "faults",
    "drains",
    "disturbances",
    "expect",
    "targets",
    "study",
];

impl BaseNetwork {
    /// Extracts the network from a loaded scenario. One without clients or documents gets the default ones.
    pub fn new(name: &str, loaded: &LoadedScenario) -> Self {
        let network = Self::extract(name, loaded);
        if network.check_fuzzable().is_ok() {
            return network;
        }
        network.with_default_entities().unwrap_or(network)
    }

    fn extract(name: &str, loaded: &LoadedScenario) -> Self {
        let mut table: Table =
            toml::from_str(&loaded.to_toml()).expect("a loaded scenario serializes to valid TOML");
        for key in REPLACED_KEYS {
            table.remove(key);
        }
        if let Some(Value::Table(lans)) = table.get_mut("lans") {
            for (_, lan) in lans.iter_mut() {
                lan.as_table_mut().map(|lan| lan.remove("other-traffic"));
            }
        }
        Self {
            scenario: loaded.scenario.clone(),
            name: name.to_owned(),
            table,
            revision: loaded.revision,
            omissions: Omissions::default(),
        }
    }

    /// Returns this network with the default clients, document and fax machine that it lacks. A file
    /// gets those only if its traffic needs them, so this loads it with one fax.
    fn with_default_entities(&self) -> Result<Self, ScenarioError> {
        let Scenario { clients, facsimiles, documents, .. } = &self.scenario;
        let mut fax = PlanAction::new(PlanActionKind::Traffic, [("at", "0 s")]);
        for (key, names) in
            [("from", names(clients)), ("to", names(facsimiles)), ("documents", names(documents))]
        {
            if let Some(first) = names.first() {
                fax.keys.insert(key.to_owned(), first.as_str().into());
            }
        }
        let plan = FuzzPlan { seed: 1, length: self.scenario.length, actions: vec![fax] };
        let text = self.text(&plan, &self.scenario.title);
        let loaded = scenario::parse(&self.name, &text, &Overrides::default())?;
        Ok(Self { revision: self.revision, ..Self::extract(&self.name, &loaded) })
    }

    /// Checks that plans can be generated for this network. The error names the missing table.
    pub fn check_fuzzable(&self) -> Result<(), String> {
        let Scenario { clients, documents, .. } = &self.scenario;
        let missing = match (clients.is_empty(), documents.is_empty()) {
            (true, _) => "clients",
            (_, true) => "documents",
            _ => return Ok(()),
        };
        Err(format!("{} has no [{missing}.NAME] table; fuzzing needs at least one", self.name))
    }

    /// Returns the scenario file that results from applying `plan`, with `title` as its title.
    pub fn text(&self, plan: &FuzzPlan, title: &str) -> String {
        toml::to_string(&plan.apply_to_table(self.table.clone(), title))
            .expect("a TOML table is serializable")
    }

    /// Returns the scenario that results from applying `plan`.
    pub fn apply_plan(&self, plan: &FuzzPlan) -> Result<Scenario, ScenarioError> {
        let loaded = scenario::parse(&self.name, &self.text(plan, ""), &Overrides::default())?;
        Ok(loaded.scenario)
    }

    /// Like [`Self::apply_plan`], but drops the actions that make the scenario invalid. An action may
    /// conflict with a setting of the site, or rely on one that the user has left out.
    pub(super) fn apply_what_fits(&self, plan: &mut FuzzPlan) -> Result<Scenario, ScenarioError> {
        if let Ok(scenario) = self.apply_plan(plan) {
            return Ok(scenario);
        }
        let drawn = std::mem::take(&mut plan.actions);
        let mut scenario = self.apply_plan(plan)?;
        for action in drawn {
            plan.actions.push(action);
            match self.apply_plan(plan) {
                Ok(extended) => scenario = extended,
                Err(_) => _ = plan.actions.pop(),
            }
        }
        Ok(scenario)
    }
}

/// Recursively merges `source` into `target`, overwriting existing values.
fn merge(target: &mut Table, source: &Table) {
    for (key, value) in source {
        match (target.get_mut(key), value) {
            (Some(Value::Table(inner)), Value::Table(value)) => merge(inner, value),
            _ => {
                target.insert(key.clone(), value.clone());
            }
        }
    }
}

/// The seed, length and actions of one fuzzing run.
#[derive(Clone, Debug, PartialEq)]
pub struct FuzzPlan {
    /// The seed of the run.
    pub seed: u64,
    /// The simulated time allowed for the run. The run ends earlier if it becomes quiescent, and is
    /// extended while actions remain or jobs keep settling.
    pub length: Span,
    /// The changes applied to the network.
    pub actions: Vec<PlanAction>,
}

impl FuzzPlan {
    /// Applies this plan to the `network` table and returns the resulting scenario table.
    pub fn apply_to_table(&self, network: Table, title: &str) -> Table {
        let mut root = Table::new();
        root.insert("title".to_owned(), title.into());
        root.insert("seed".to_owned(), Value::Integer(self.seed.cast_signed()));
        root.insert("length".to_owned(), Value::String(self.length.to_string()));
        root.extend(network);
        for PlanAction { kind, keys } in &self.actions {
            let Some(list_key) = kind.list_key() else {
                merge(&mut root, keys);
                continue;
            };
            let list = root.entry(list_key).or_insert_with(|| Value::Array(Vec::new()));
            if let Value::Array(list) = list {
                list.push(Value::Table(keys.clone()));
            }
        }
        root
    }

    /// Formats this plan as a replayable log. A header gives the scenario's name, its `--set`
    /// options, the seed and the length, and one action per line follows.
    pub fn log(&self, network: &BaseNetwork, overrides: &[String]) -> String {
        let header = NetworkHeader {
            scenario: network.name.clone(),
            set: overrides.to_vec(),
            seed: self.seed,
            length: self.length,
            revision: network.revision,
        };
        let lines = self.actions.iter().map(|action| format!("{action}\n"));
        iter::once(header.to_string()).chain(lines).collect()
    }
}

/// One change to the network.
#[derive(Clone, Debug, PartialEq)]
pub struct PlanAction {
    /// The kind of action.
    pub kind: PlanActionKind,
    /// The TOML keys that the action adds to the scenario.
    pub keys: Table,
}

/// The kind of a [`PlanAction`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlanActionKind {
    /// Changes a value in the network's configuration.
    Set,
    /// Submits a fax.
    Traffic,
    /// Makes a component fail.
    Fault,
    /// Takes a server out of service.
    Drain,
    /// Drops, duplicates or delays messages.
    Disturbance,
}

/// One row per kind, in variant order: the kind, the keyword that starts its lines, and the key of
/// the scenario list that it extends, if any.
const KINDS: [(PlanActionKind, &str, Option<&str>); 5] = [
    (PlanActionKind::Set, "set", None),
    (PlanActionKind::Traffic, "traffic", Some("traffic")),
    (PlanActionKind::Fault, "fault", Some("faults")),
    (PlanActionKind::Drain, "drain", Some("drains")),
    (PlanActionKind::Disturbance, "disturbance", Some("disturbances")),
];

impl PlanActionKind {
    const fn keyword(self) -> &'static str {
        KINDS[self as usize].1
    }

    const fn list_key(self) -> Option<&'static str> {
        KINDS[self as usize].2
    }
}

impl PlanAction {
    /// Creates an action with the given keys.
    pub fn new<K: Into<String>, V: Into<Value>>(
        kind: PlanActionKind,
        keys: impl IntoIterator<Item = (K, V)>,
    ) -> Self {
        let keys = keys.into_iter().map(|(key, value)| (key.into(), value.into())).collect();
        Self { kind, keys }
    }

    /// Creates an action that sets the value at the key `path`.
    pub fn set(path: &[&str], value: impl Into<Value>) -> Self {
        let (first, rest) = path.split_first().expect("the path is not empty");
        let nest = |value, key: &&str| Value::Table(Table::from_iter([((*key).to_owned(), value)]));
        let value = rest.iter().rev().fold(value.into(), nest);
        Self::new(PlanActionKind::Set, [(*first, value)])
    }

    /// Parses one line of a plan.
    pub fn parse(line: &str) -> Result<Self, String> {
        let (keyword, keys) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
        let Some(&(kind, ..)) = KINDS.iter().find(|row| row.1 == keyword) else {
            let keywords = KINDS.map(|row| row.1).join(", ");
            return Err(format!(
                "`{keyword}` is not an action; a line must begin with one of {keywords}"
            ));
        };
        let table: Table = toml::from_str(&format!("keys = {{ {keys} }}")).map_err(|_| {
            format!("cannot parse `{keys}`; expected key = value pairs, separated by commas")
        })?;
        match table.get("keys") {
            Some(Value::Table(keys)) => Ok(Self { kind, keys: keys.clone() }),
            _ => Err("the action has no keys".to_owned()),
        }
    }
}

impl fmt::Display for PlanAction {
    /// Formats the action as one line: its keyword, then its keys as TOML.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut pairs = Vec::new();
        if self.kind == PlanActionKind::Set {
            flatten_table(&self.keys, "", &mut pairs);
        } else {
            pairs.extend(self.keys.iter().map(|(key, value)| format!("{key} = {value}")));
        }
        write!(f, "{} {}", self.kind.keyword(), pairs.join(", "))
    }
}

/// Appends a `dotted.path = value` string to `pairs` for each value in the nested `table`. `prefix`
/// is the path of `table` with a trailing dot, or empty at the root.
fn flatten_table(table: &Table, prefix: &str, pairs: &mut Vec<String>) {
    for (key, value) in table {
        match value {
            Value::Table(inner) => flatten_table(inner, &format!("{prefix}{key}."), pairs),
            value => pairs.push(format!("{prefix}{key} = {value}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actions_round_trip_through_text() {
        let actions = [
            PlanAction::set(&["servers", "s1", "lines"], 3),
            PlanAction::set(&["settings", "hardened", "delivery"], "at-most-once"),
            PlanAction::new(
                PlanActionKind::Fault,
                [("part", "s1.modem"), ("at", "2 s"), ("repair-after", "1 s")],
            ),
            PlanAction::new(
                PlanActionKind::Drain,
                [("server", "s1"), ("at", "2.5 s"), ("for", "1 min")],
            ),
        ];
        let lines = actions.clone().map(|action| action.to_string());
        let expected = [
            "set servers.s1.lines = 3",
            "set settings.hardened.delivery = \"at-most-once\"",
            "fault part = \"s1.modem\", at = \"2 s\", repair-after = \"1 s\"",
            "drain server = \"s1\", at = \"2.5 s\", for = \"1 min\"",
        ];
        assert_eq!(lines, expected);
        for (line, action) in lines.iter().zip(actions) {
            assert_eq!(PlanAction::parse(line), Ok(action));
        }
    }

    #[test]
    fn malformed_actions_are_rejected() {
        for line in ["", "fail part = \"s1\"", "fault part", "fault part = s1"] {
            assert!(PlanAction::parse(line).is_err(), "{line}");
        }
    }
}
