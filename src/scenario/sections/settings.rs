//! The `[settings]` section, and the resolution of a policy name to a configured policy. Here,

use std::sync::LazyLock;

use super::policy_names::{SelectionSettings, with_node_hint};
use super::protocol_settings;
use super::root::Scenario;
use crate::node::systems::{Policy, SharedQueueSettings};
use crate::protocol::{self, HardenedSettings, PatentSettings, RankedSettings, SelectionStrategy};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::parsers::table;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Section, SectionDescription, section};
use crate::scenario::syntax::tree::{Table, Value};

/// The settings of every policy.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Settings {
    pub(crate) builtin: BuiltinSettings,
    /// The policies registered by downstream code, by name, each with its settings.
    custom: Vec<(&'static str, Policy)>,
}

/// The keys of `[settings]`, including those of custom policies.
static KEYS: LazyLock<Vec<String>> =
    LazyLock::new(|| Settings::description().keys.into_iter().map(|key| key.name).collect());

impl Section for Settings {
    type Output = Self;

    fn description() -> SectionDescription {
        let mut description = BuiltinSettings::description();
        description.keys.extend(protocol_settings::custom_protocol_keys());
        description
    }

    fn read(table: &Table, reader: &ScenarioReader) -> Result<Self, ScenarioError> {
        let custom = protocol_settings::read_custom_protocols(table, reader)?;
        // `BuiltinSettings` would reject the keys of custom policies. Check for unknown keys here,
        // then pass it only the built-in ones.
        for entry in &table.entries {
            if !KEYS.contains(&entry.key) {
                let key = &entry.key;
                let list = || format!("valid keys are {}", quoted_list(&KEYS));
                let mut message = format!("unknown key `{key}`; {}", hint(key, &KEYS, list));
                if matches!(entry.node.value, Value::Table(_)) {
                    message = with_node_hint(message, key);
                }
                return Err(reader.error_at(&entry.location, message));
            }
        }
        let mut builtin_table = table.clone();
        builtin_table.entries.retain(|entry| custom.iter().all(|(name, _)| *name != entry.key));
        Ok(Self { builtin: BuiltinSettings::read(&builtin_table, reader)?, custom })
    }
}

section! {
    /// Settings of each policy, by policy name.
    pub(crate) struct BuiltinSettings {
        /// The policy `conventional` has no settings.
        conventional: ConventionalSettings = table::<ConventionalSettings>(), default "{}";
        /// Settings of the policy `patent`.
        patent: PatentSettings = table::<PatentSettings>(), default "{}";
        /// Settings of the selection strategies.
        choose: SelectionSettings = table::<SelectionSettings>(), default "{}";
        /// Settings of the policy `hardened`.
        hardened: HardenedSettings = table::<HardenedSettings>(), default "{}";
        /// Settings of the policy `ranked`.
        ranked: RankedSettings = table::<RankedSettings>(), default "{}";
        /// Settings of the policy `shared-queue`.
        shared_queue: SharedQueueSettings = table::<SharedQueueSettings>(), default "{}";
        /// The policy `ideal-pool` has no settings.
        ideal_pool: IdealPoolSettings = table::<IdealPoolSettings>(), default "{}";
    }
}

section! {
    /// Settings of the policy `conventional`.
    pub(crate) struct ConventionalSettings {}
}

section! {
    /// Settings of the policy `ideal-pool`.
    pub(crate) struct IdealPoolSettings {}
}

impl Settings {
    /// Returns the policy called `name`, configured with these settings, or `None` if the name is
    /// unknown. `custom_strategy` looks up the scenario's user-defined selection strategies.
    pub(in crate::scenario) fn resolve_policy(
        &self,
        name: &str,
        custom_strategy: impl FnOnce(&str) -> Option<SelectionStrategy>,
    ) -> Option<Policy> {
        let builtin = &self.builtin;
        let (protocol_name, strategy) = match name.split_once('/') {
            Some((protocol_name @ ("patent" | "hardened"), strategy_name)) => (
                protocol_name,
                Some(
                    builtin
                        .choose
                        .strategy(strategy_name)
                        .or_else(|| custom_strategy(strategy_name))?,
                ),
            ),
            Some(_) => return None,
            None => (name, None),
        };
        match protocol_name {
            "conventional" => Some(protocol::Policy::Conventional.into()),
            "patent" => {
                // A strategy in the policy name overrides `choose`, the strategy in the settings.
                let choose = strategy.unwrap_or(builtin.patent.choose);
                Some(protocol::Policy::Patent(PatentSettings { choose, ..builtin.patent }).into())
            }
            "hardened" => {
                let choose = strategy.unwrap_or(builtin.hardened.choose);
                Some(
                    protocol::Policy::Hardened(HardenedSettings { choose, ..builtin.hardened })
                        .into(),
                )
            }
            "static-proxy" => Some(protocol::Policy::StaticProxy.into()),
            "ordered-list" => Some(protocol::Policy::OrderedList.into()),
            "ranked" => Some(protocol::Policy::Ranked(builtin.ranked).into()),
            "shared-queue" => Some(Policy::SharedQueue(builtin.shared_queue)),
            "ideal-pool" => Some(Policy::IdealPool),
            _ => self
                .custom
                .iter()
                .find(|(custom_name, _)| *custom_name == name)
                .map(|(_, policy)| *policy),
        }
    }
}

impl Scenario {
    /// Returns the policy called `name`, configured with this scenario's settings, or `None` if the
    /// name is unknown. `name` is one of [`crate::node::systems::entries`], optionally followed by a
    /// slash and a selection strategy.
    #[doc(hidden)]
    pub fn policy_named(&self, name: &str) -> Option<Policy> {
        self.settings.resolve_policy(name, |name| self.custom_strategy(name))
    }

    /// Returns whether the policy `name` is one that no product has.
    pub(crate) fn is_own_design(name: &str) -> bool {
        crate::node::systems::entries()
            .any(|entry| Some(entry.name()) == name.split('/').next() && entry.is_own_design())
    }

    pub(crate) fn is_hardened(&self) -> bool {
        self.policy.split('/').next() == Some("hardened")
    }

    /// Returns whether the policy is `hardened`, and accepts no fax without a second copy.
    pub(crate) fn requires_second_copy(&self) -> bool {
        self.is_hardened()
            && self.policy_named(self.policy).is_some_and(|policy| {
                let assumptions = policy.assumptions();
                assumptions.copies > 1 && !assumptions.accepts_one_copy
            })
    }

    /// Returns the scenario's own policy with its settings.
    pub(crate) fn configured_policy(&self) -> Policy {
        self.policy_named(self.policy).expect("the policy was validated")
    }
}

/// The option with which a server that has no peer for the second copy still accepts faxes.
pub(crate) const ACCEPT_ONE_COPY: &str = "settings.hardened.accept-one-copy=true";

/// The option that keeps a second copy of each fax.
pub(crate) const TWO_COPIES: &str = "settings.hardened.copies=2";
