//! The registry of protocols by name. The built-in protocols are listed here, and downstream code
//! can register more. A *policy* ([`Policy`]) is a protocol together with its settings.

use std::sync::{Mutex, OnceLock};

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value as Json, json};

use super::node::DynNode;
use super::registered::RegisteredProtocol;
use super::{BUILT_IN_POLICIES, Policy, PolicyInfo, SharedQueueSettings};
use crate::base::ordering::CompactSet;
use crate::migrate::words::upgrade_policy;
use crate::protocol::{
    ClusterLayout, HardenedSettings, PatentSettings, Policy as ServerPolicy, Protocol,
    RankedSettings, SelectionStrategy, hardened, ideal_pool, intern, patent, shared_queue,
};

/// A protocol in the registry: its name, its description, and a function that builds it from its
/// settings.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    info: PolicyInfo,
    /// Builds the policy from its name and its settings, or returns an error message.
    build: fn(&'static str, &Json) -> Result<Policy, String>,
    /// Descriptions of the settings, as `(key, description)` pairs.
    key_descriptions: &'static [(&'static str, &'static str)],
    /// Whether the protocol is faxsim's own, so that no product has it.
    is_own_design: bool,
}

/// The built-in protocols. Each closure builds the policy from its JSON settings. To add a
/// protocol, append `Entry::new::<NodeType>(name, description)`, as downstream code would.
static BUILT_IN: &[Entry] = &[
    Entry::with_builder(BUILT_IN_POLICIES[0], |_, it| {
        require_no_settings(it, ServerPolicy::Conventional)
    }),
    Entry::with_builder(BUILT_IN_POLICIES[1], |_, it| {
        Ok(ServerPolicy::Patent(from_json::<PatentSettings>(it)?).into())
    }),
    Entry {
        is_own_design: true,
        ..Entry::with_builder(BUILT_IN_POLICIES[2], |_, it| {
            Ok(ServerPolicy::Hardened(from_json::<HardenedSettings>(it)?).into())
        })
    },
    Entry::with_builder(BUILT_IN_POLICIES[3], |_, it| {
        require_no_settings(it, ServerPolicy::StaticProxy)
    }),
    Entry::with_builder(BUILT_IN_POLICIES[4], |_, it| {
        require_no_settings(it, ServerPolicy::OrderedList)
    }),
    Entry::with_builder(BUILT_IN_POLICIES[5], |_, it| {
        Ok(ServerPolicy::Ranked(from_json::<RankedSettings>(it)?).into())
    }),
    Entry::with_builder(BUILT_IN_POLICIES[6], |_, it| {
        Ok(Policy::SharedQueue(from_json::<SharedQueueSettings>(it)?))
    }),
    Entry::with_builder(BUILT_IN_POLICIES[7], |_, it| require_no_settings(it, Policy::IdealPool)),
];

/// The protocols registered by downstream code.
static REGISTERED: OnceLock<Vec<Entry>> = OnceLock::new();

/// The protocols that other programs implement.
static PROGRAMS: OnceLock<Vec<Entry>> = OnceLock::new();

fn from_json<S: DeserializeOwned>(settings: &Json) -> Result<S, String> {
    S::deserialize(settings).map_err(|error| error.to_string())
}

fn to_json(settings: &impl Serialize) -> Json {
    serde_json::to_value(settings).expect("settings serialize to JSON")
}

fn require_no_settings(settings: &Json, policy: impl Into<Policy>) -> Result<Policy, String> {
    match settings.as_object() {
        Some(keys) if keys.is_empty() => Ok(policy.into()),
        _ => Err("this policy has no settings".to_owned()),
    }
}

impl Entry {
    /// Creates an entry for the protocol with node type `P`, with a one-line `description`. The
    /// settings are read from the scenario's `[settings.NAME]` table, and omitted keys take their
    /// default values.
    pub const fn new<P: Protocol>(name: &'static str, description: &'static str) -> Self
    where
        P::Settings: Default + Serialize + DeserializeOwned,
    {
        let build = |name, settings: &Json| {
            Ok(Policy::Registered(RegisteredProtocol::new::<P>(name, from_json(settings)?)))
        };
        Self {
            info: PolicyInfo { name, about: description },
            build,
            key_descriptions: &[],
            is_own_design: false,
        }
    }

    /// Adds descriptions of the settings, as `(key, description)` pairs.
    #[must_use]
    pub const fn with_keys(self, keys: &'static [(&'static str, &'static str)]) -> Self {
        Self { key_descriptions: keys, ..self }
    }

    /// Creates an entry whose policy `build` makes from its name and settings.
    pub(crate) const fn with_builder(
        info: PolicyInfo,
        build: fn(&'static str, &Json) -> Result<Policy, String>,
    ) -> Self {
        Self { info, build, key_descriptions: &[], is_own_design: false }
    }

    pub(crate) const fn is_own_design(&self) -> bool {
        self.is_own_design
    }

    /// Returns the name used in scenarios.
    pub const fn name(&self) -> &'static str {
        self.info.name
    }

    /// Returns the description of the setting `key`, if it has one.
    pub(crate) fn about_key(&self, key: &str) -> Option<&'static str> {
        self.key_descriptions
            .iter()
            .find(|(known, _)| *known == key)
            .map(|(_, description)| *description)
    }

    /// Builds the policy from `settings`, or returns an error message if they are invalid. Omitted
    /// keys take their default values.
    pub fn policy(&self, settings: &Json) -> Result<Policy, String> {
        (self.build)(self.name(), settings)
    }

    /// Returns the policy with its default settings.
    pub fn default_policy(&self) -> Policy {
        self.policy(&json!({})).expect("every setting has a default")
    }
}

/// Returns all protocols: the built-in ones, then those registered by downstream code.
pub fn entries() -> impl Iterator<Item = &'static Entry> {
    BUILT_IN.iter().chain(added()).chain(PROGRAMS.get().into_iter().flatten())
}

/// Returns the entries that have no variant of [`Policy`] to themselves, and so build a
/// `Policy::Registered`. These are the ones created with [`Entry::new`]. Their settings are
/// accessible only as JSON.
pub(crate) fn generic_entries() -> impl Iterator<Item = &'static Entry> {
    entries().filter(|entry| matches!(entry.default_policy(), Policy::Registered(_)))
}

/// Returns the protocols registered by downstream code.
pub(crate) fn added() -> &'static [Entry] {
    REGISTERED.get_or_init(Vec::new)
}

/// Adds protocols to the registry. Call this at most once, before the registry is first used, for
/// example to read a scenario.
///
/// # Panics
///
/// Panics if the registry has already been used, or if two protocols have the same name.
pub fn register(entries: &[Entry]) {
    // Scenarios may still name a built-in policy by its older word.
    let names = || BUILT_IN.iter().chain(entries).map(|entry| upgrade_policy(entry.name()));
    for (index, name) in names().enumerate() {
        assert!(
            !names().take(index).any(|other| other == name),
            "two protocols are named `{name}`"
        );
    }
    REGISTERED
        .set(entries.to_vec())
        .expect("protocols are registered before the registry is first used");
}

/// Returns whether other programs implement any protocol.
pub(crate) fn has_programs() -> bool {
    PROGRAMS.get().is_some_and(|programs| !programs.is_empty())
}

/// Adds the protocols that other programs implement. Only the first call has an effect, and it must
/// come before a scenario is read.
pub(crate) fn register_programs(entries: Vec<Entry>) {
    let _ = PROGRAMS.set(entries);
}

impl Policy {
    /// Creates all nodes in their initial state: the servers in order, followed by the queue if
    /// there is one. An ideal pool has only its dispatcher.
    pub(crate) fn nodes(&self, layout: &ClusterLayout<'_>) -> Vec<DynNode> {
        // Nodes hold a `&'static` reference to their settings, so the settings are interned.
        static INTERNED_POLICIES: Mutex<CompactSet<&Policy>> = Mutex::new(CompactSet::new());
        static INTERNED_HARDENED: Mutex<CompactSet<&HardenedSettings>> =
            Mutex::new(CompactSet::new());
        if let Some(settings) = self.hardened() {
            let settings = intern(&INTERNED_HARDENED, Box::new(*settings));
            return DynNode::create_all::<hardened::Server>(settings, layout);
        }
        match intern(&INTERNED_POLICIES, Box::new(*self)) {
            // `PatentServer` implements every remaining protocol of this variant, not only the
            // patent's.
            Self::Servers(policy) => DynNode::create_all::<patent::PatentServer>(policy, layout),
            Self::SharedQueue(settings) => {
                DynNode::create_all::<shared_queue::SharedQueueNode>(settings, layout)
            }
            Self::IdealPool => DynNode::create_all::<ideal_pool::Dispatcher>(&(), layout),
            Self::Registered(protocol) => protocol.nodes(layout),
        }
    }

    /// Returns the policy normalized for the model checker, which has no clock. For `hardened`,
    /// `shared-queue` and registered protocols, all durations in the settings are made equal, so
    /// that no two states differ only in a duration. Other policies are returned unchanged.
    #[must_use]
    pub fn timeless(self) -> Self {
        if let Some(settings) = self.hardened() {
            return ServerPolicy::Hardened(settings.with_uniform_durations()).into();
        }
        match self {
            Self::SharedQueue(settings) => {
                Self::SharedQueue(shared_queue::SharedQueueNode::timeless(settings))
            }
            Self::Registered(protocol) => Self::Registered(protocol.without_timing()),
            Self::Servers(_) | Self::IdealPool => self,
        }
    }

    /// Returns the name used in scenarios. A scenario may qualify that name with a selection
    /// strategy, which is not included.
    pub const fn name(&self) -> &'static str {
        // The index into `BUILT_IN_POLICIES`.
        let index = match self {
            Self::Servers(ServerPolicy::Conventional) => 0,
            Self::Servers(ServerPolicy::Patent(_)) => 1,
            Self::Servers(ServerPolicy::Hardened(_)) => 2,
            Self::Servers(ServerPolicy::StaticProxy) => 3,
            Self::Servers(ServerPolicy::OrderedList) => 4,
            Self::Servers(ServerPolicy::Ranked(_)) => 5,
            Self::SharedQueue(_) => 6,
            Self::IdealPool => 7,
            Self::Registered(protocol) => return protocol.name(),
        };
        BUILT_IN_POLICIES[index].name
    }

    /// Returns the strategy for selecting a helper (the peer that takes over a fax), or `None` if
    /// the policy has no such setting.
    pub(crate) const fn choose(&self) -> Option<SelectionStrategy> {
        match self {
            Self::Servers(ServerPolicy::Patent(settings)) => Some(settings.choose),
            Self::Servers(ServerPolicy::Hardened(settings)) => Some(settings.choose),
            _ => None,
        }
    }

    /// Returns the same policy with its default settings.
    #[must_use]
    pub(crate) fn with_default_settings(&self) -> Self {
        match self {
            Self::Registered(protocol) => Self::Registered(protocol.with_default_settings()),
            _ => entries()
                .find(|entry| entry.name() == self.name())
                .map_or(*self, Entry::default_policy),
        }
    }

    pub(crate) fn has_setting(&self, key: &str) -> bool {
        self.settings().get(key).is_some()
    }

    /// Returns the policy with `settings` overridden, or an error message if they are invalid.
    pub(crate) fn with_settings(&self, settings: &[(&str, Json)]) -> Result<Self, String> {
        let mut merged = self.settings();
        for (key, value) in settings {
            merged[*key] = value.clone();
        }
        let entry = entries().find(|entry| entry.name() == self.name());
        let policy = entry.map_or(Ok(*self), |entry| entry.policy(&merged))?;
        // The JSON settings omit the selection strategy, so copy it from `self`.
        Ok(match (policy, self.choose()) {
            (Self::Servers(policy), Some(strategy)) => {
                Self::Servers(policy.with_strategy(strategy))
            }
            (policy, _) => policy,
        })
    }

    /// Returns the settings as a JSON object. The selection strategy is omitted, because a scenario
    /// gives it together with the policy's name instead of in the settings table.
    pub(crate) fn settings(&self) -> Json {
        if let Some(settings) = self.hardened() {
            return to_json(&settings);
        }
        match self {
            Self::Servers(ServerPolicy::Patent(settings)) => to_json(settings),
            Self::Servers(ServerPolicy::Ranked(settings)) => to_json(settings),
            Self::Servers(_) | Self::IdealPool => json!({}),
            Self::SharedQueue(settings) => to_json(settings),
            Self::Registered(protocol) => protocol.settings().clone(),
        }
    }
}
