//! The registry: every protocol there is, by name. What is shipped stands here; a program of its own adds others.

use std::collections::BTreeSet;
use std::sync::{Mutex, OnceLock};

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value as Json, json};

use super::node::Logic;
use super::registered::Registered;
use super::{ALL, Rules, SharedQueueSettings, System};
use crate::protocol::{
    ClusterLayout, PatentSettings, Protocol, RankedSettings, Rules as Servers, SelectionStrategy,
    hardened, ideal_pool, intern, patent, shared_queue,
};

/// A protocol in the registry: what it is called, what it is, and how it is made of its settings.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    system: System,
    rules: fn(&'static str, &Json) -> Result<Rules, String>,
    keys: &'static [(&'static str, &'static str)],
}

/// What is shipped. A new protocol is a line more, `Entry::new::<its nodes>(name, what it is)`, like one of a program.
static SHIPPED: &[Entry] = &[
    Entry::shipped(ALL[0], |_, it| no_settings(it, Servers::Conventional)),
    Entry::shipped(ALL[1], |_, it| Ok(Servers::Seed(read::<PatentSettings>(it)?).into())),
    Entry::shipped(ALL[2], |_, it| Ok(Servers::from(read::<hardened::Settings>(it)?).into())),
    Entry::shipped(ALL[3], |_, it| no_settings(it, Servers::StaticProxy)),
    Entry::shipped(ALL[4], |_, it| no_settings(it, Servers::OrderedList)),
    Entry::shipped(ALL[5], |_, it| Ok(Servers::Ranked(read::<RankedSettings>(it)?).into())),
    Entry::shipped(ALL[6], |_, it| Ok(Rules::SharedQueue(read::<SharedQueueSettings>(it)?))),
    Entry::shipped(ALL[7], |_, it| no_settings(it, Rules::IdealPool)),
];

/// What a program has added.
static ADDED: OnceLock<Vec<Entry>> = OnceLock::new();

fn read<S: DeserializeOwned>(settings: &Json) -> Result<S, String> {
    S::deserialize(settings).map_err(|error| error.to_string())
}

fn to_json(settings: &impl Serialize) -> Json {
    serde_json::to_value(settings).expect("settings are values with names")
}

fn no_settings(settings: &Json, rules: impl Into<Rules>) -> Result<Rules, String> {
    match settings.as_object() {
        Some(keys) if keys.is_empty() => Ok(rules.into()),
        _ => Err("this policy has no settings".to_owned()),
    }
}

impl Entry {
    /// The protocol of which `P` is a node, as `name` and what it is in a line. Its settings are read from the table
    /// `[settings.NAME]` of a scenario; what that leaves out is as in their default.
    pub const fn new<P: Protocol>(name: &'static str, about: &'static str) -> Self
    where
        P::Settings: Default + Serialize + DeserializeOwned,
    {
        let rules = |name, settings: &Json| {
            Ok(Rules::Registered(Registered::new::<P>(name, read(settings)?)))
        };
        Self { system: System { name, about }, rules, keys: &[] }
    }

    /// The same with what some of its settings mean, each by its key.
    #[must_use]
    pub const fn with_keys(self, keys: &'static [(&'static str, &'static str)]) -> Self {
        Self { keys, ..self }
    }

    const fn shipped(
        system: System,
        rules: fn(&'static str, &Json) -> Result<Rules, String>,
    ) -> Self {
        Self { system, rules, keys: &[] }
    }

    /// What scenarios call it.
    pub const fn name(&self) -> &'static str {
        self.system.name
    }

    /// What it is, in a line.
    pub const fn about(&self) -> &'static str {
        self.system.about
    }

    /// What a setting means, where that is said.
    pub fn about_key(&self, key: &str) -> Option<&'static str> {
        self.keys.iter().find(|(known, _)| *known == key).map(|(_, about)| *about)
    }

    /// The protocol with these settings, or what is wrong with them. What they leave out is as usual.
    pub fn rules(&self, settings: &Json) -> Result<Rules, String> {
        (self.rules)(self.name(), settings)
    }

    /// The protocol with its usual settings.
    pub fn usual(&self) -> Rules {
        self.rules(&json!({})).expect("every setting has a default")
    }
}

/// Every protocol there is.
pub fn entries() -> impl Iterator<Item = &'static Entry> {
    SHIPPED.iter().chain(added())
}

/// Those whose settings are known by their type alone.
pub(crate) fn with_own_settings() -> impl Iterator<Item = &'static Entry> {
    entries().filter(|entry| matches!(entry.usual(), Rules::Registered(_)))
}

/// Those that the program has added.
pub fn added() -> &'static [Entry] {
    ADDED.get_or_init(Vec::new)
}

/// Adds protocols to the registry, once and before anything asks for one: a scenario is read, for instance.
///
/// # Panics
///
/// When it is too late, or two have one name.
pub fn register(entries: &[Entry]) {
    // (The rules `seed` have another name in scenarios.)
    let shipped = || SHIPPED.iter().map(Entry::name).chain(["patent"]);
    let names = || shipped().chain(entries.iter().map(Entry::name));
    for (number, name) in names().enumerate() {
        assert!(
            !names().take(number).any(|other| other == name),
            "two protocols are named `{name}`"
        );
    }
    ADDED.set(entries.to_vec()).expect("protocols are added before anything asks for one");
}

impl Rules {
    /// All nodes of the system, without jobs: the servers in order, then the queue where there is one; or the one
    /// dispatcher.
    pub(crate) fn nodes(&self, layout: &ClusterLayout<'_>) -> Vec<Logic> {
        static ALL: Mutex<BTreeSet<&Rules>> = Mutex::new(BTreeSet::new());
        static HARDENED: Mutex<BTreeSet<&hardened::Settings>> = Mutex::new(BTreeSet::new());
        if let Some(settings) = self.all_hardened() {
            let settings = intern(&HARDENED, Box::new(settings));
            return Logic::all::<hardened::Server>(settings, layout);
        }
        match intern(&ALL, Box::new(*self)) {
            Self::Servers(rules) => Logic::all::<patent::PatentServer>(rules, layout),
            Self::SharedQueue(it) => Logic::all::<shared_queue::SharedQueueNode>(it, layout),
            Self::IdealPool => Logic::all::<ideal_pool::Dispatcher>(&(), layout),
            Self::Registered(protocol) => protocol.nodes(layout),
        }
    }

    /// The same rules for a search, which has no clock: all spans are equal, so that states don't differ in spans alone.
    #[must_use]
    pub fn timeless(self) -> Self {
        if let Some(settings) = self.all_hardened() {
            return Servers::from(settings.with_uniform_durations()).into();
        }
        match self {
            Self::SharedQueue(settings) => {
                Self::SharedQueue(shared_queue::SharedQueueNode::timeless(settings))
            }
            Self::Registered(protocol) => Self::Registered(protocol.timeless()),
            Self::Servers(_) | Self::IdealPool => self,
        }
    }

    /// What a scenario calls them, without how a helper is picked.
    pub const fn name(&self) -> &'static str {
        let system = match self {
            Self::Servers(Servers::Conventional) => 0,
            Self::Servers(Servers::Seed(_)) => 1,
            Self::Servers(Servers::Hardened(_) | Servers::HardenedWith(_)) => 2,
            Self::Servers(Servers::StaticProxy) => 3,
            Self::Servers(Servers::OrderedList) => 4,
            Self::Servers(Servers::Ranked(_)) => 5,
            Self::SharedQueue(_) => 6,
            Self::IdealPool => 7,
            Self::Registered(protocol) => return protocol.name(),
        };
        ALL[system].name
    }

    /// How a helper is picked, where peers are asked.
    pub const fn choose(&self) -> Option<SelectionStrategy> {
        match self {
            Self::Servers(Servers::Seed(settings)) => Some(settings.choose),
            Self::Servers(rules) => match rules.hardened() {
                Some(settings) => Some(settings.choose),
                None => None,
            },
            _ => None,
        }
    }

    /// The same with the usual settings.
    #[must_use]
    pub fn usual(&self) -> Self {
        match self {
            Self::Registered(protocol) => Self::Registered(protocol.usual()),
            _ => entries().find(|entry| entry.name() == self.name()).map_or(*self, Entry::usual),
        }
    }

    /// Whether they have a setting of this name.
    pub(crate) fn has_setting(&self, key: &str) -> bool {
        self.settings().get(key).is_some()
    }

    /// The same with these settings, or what is wrong with them.
    pub(crate) fn with(&self, settings: &[(&str, Json)]) -> Result<Self, String> {
        let mut all = self.settings();
        for (key, value) in settings {
            all[*key] = value.clone();
        }
        let entry = entries().find(|entry| entry.name() == self.name());
        let rules = entry.map_or(Ok(*self), |entry| entry.rules(&all))?;
        Ok(match (rules, self.choose()) {
            (Self::Servers(rules), Some(choose)) => Self::Servers(rules.with_strategy(choose)),
            (rules, _) => rules,
        })
    }

    /// Their settings by their keys, but how a helper is picked, which is part of their name.
    pub fn settings(&self) -> Json {
        if let Some(settings) = self.all_hardened() {
            return to_json(&settings);
        }
        match self {
            Self::Servers(Servers::Seed(settings)) => to_json(settings),
            Self::Servers(Servers::Ranked(settings)) => to_json(settings),
            Self::Servers(_) | Self::IdealPool => json!({}),
            Self::SharedQueue(settings) => to_json(settings),
            Self::Registered(protocol) => protocol.settings().clone(),
        }
    }
}
