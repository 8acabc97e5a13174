//! The `[settings]` section, and the resolution of a policy name to a configured policy. Here,
//! `seed` is the older name of the policy `patent`, not the random seed.

use std::fmt;
use std::ops::{Deref, DerefMut};
use std::sync::LazyLock;

use super::extensions::Extensions;
use super::policy_names::{PATENT, SelectionSettings, with_node_hint};
use super::protocol_settings;
use super::root::Scenario;
pub use crate::protocol::PatentSettings as SeedSection;
pub use crate::protocol::hardened::Section as HardenedSection;
use crate::protocol::{self, RankedSettings, SelectionStrategy, hardened};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::hints::{hint, quoted_list};
use crate::scenario::syntax::parsers::table;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::section::{Section, SectionDescription, section};
use crate::scenario::syntax::tree::{Table, Value};
use crate::systems::Rules;
pub use crate::systems::SharedQueueSettings as SharedQueueSection;

/// The settings of every policy. Dereferences to the settings of the built-in policies.
#[derive(Clone, PartialEq)]
pub struct Settings {
    builtin: BuiltinSettings,
    /// Whether a server under the `hardened` policy accepts a fax without a second copy when all
    /// its peers are down. Stored here because [`HardenedSection`] has no field for it.
    accept_one_copy: bool,
    fencing: hardened::Fencing,
    /// The bug injected into `hardened`. [`HardenedSection`] can name only the public ones.
    mutant: Option<hardened::AnyMutant>,
    /// The policies registered by downstream code, by name, each with its settings.
    custom: Vec<(&'static str, Rules)>,
    /// Stored here because [`Scenario`] has no field for them.
    pub(in crate::scenario) extensions: Extensions,
}

/// The searches of earlier releases are keyed by a hash of this output, so `fencing` appears only if it is set.
impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { builtin, accept_one_copy, fencing, mutant, custom, extensions } = self;
        let mut output = f.debug_struct("Settings");
        output
            .field("builtin", builtin)
            .field("accept_one_copy", accept_one_copy)
            .field("mutant", mutant)
            .field("custom", custom)
            .field("extensions", extensions);
        if *fencing != hardened::Fencing::Relaxed {
            output.field("fencing", fencing);
        }
        output.finish()
    }
}

impl Deref for Settings {
    type Target = BuiltinSettings;

    fn deref(&self) -> &BuiltinSettings {
        &self.builtin
    }
}

impl DerefMut for Settings {
    fn deref_mut(&mut self) -> &mut BuiltinSettings {
        &mut self.builtin
    }
}

/// The keys of `[settings]`, including those of custom policies.
static KEYS: LazyLock<Vec<String>> =
    LazyLock::new(|| Settings::description().keys.into_iter().map(|key| key.name).collect());

impl Section for Settings {
    type Output = Self;

    fn description() -> SectionDescription {
        let mut description = SettingsKeys::description();
        description.keys.extend(protocol_settings::custom_protocol_keys());
        description
    }

    fn read(table: &Table, reader: &ScenarioReader) -> Result<Self, ScenarioError> {
        let custom = protocol_settings::read_custom_protocols(table, reader)?;
        // `SettingsKeys` would reject the keys of custom policies. Check for unknown keys here,
        // then pass it only the built-in ones.
        for entry in &table.entries {
            if !KEYS.contains(&entry.key) {
                let (key, list) = (&entry.key, || format!("valid keys are {}", quoted_list(&KEYS)));
                let mut message = format!("unknown key `{key}`; {}", hint(key, &KEYS, list));
                if matches!(entry.node.value, Value::Table(_)) {
                    message = with_node_hint(message, key);
                }
                return Err(reader.error_at(&entry.location, message));
            }
        }
        let mut builtin_table = table.clone();
        builtin_table.entries.retain(|entry| custom.iter().all(|(name, _)| *name != entry.key));
        Ok(Self::new(SettingsKeys::read(&builtin_table, reader)?, custom))
    }
}

section! {
    /// Settings of each policy, by policy name.
    struct SettingsKeys {
        /// The policy `conventional` has no settings.
        conventional: ConventionalSettings = table::<ConventionalSettings>(), default "{}";
        /// Settings of the policy `patent` (older name: `seed`).
        seed: SeedSection = table::<SeedSection>(), default "{}";
        /// Settings of the selection strategies.
        choose: SelectionSettings = table::<SelectionSettings>(), default "{}";
        /// Settings of the policy `hardened`.
        hardened: hardened::Settings = table::<hardened::Settings>(), default "{}";
        /// Settings of the policy `ranked`.
        ranked: RankedSettings = table::<RankedSettings>(), default "{}";
        /// Settings of the policy `shared-queue`.
        shared_queue: SharedQueueSection = table::<SharedQueueSection>(), default "{}";
        /// The policy `ideal-pool` has no settings.
        ideal_pool: IdealPoolSettings = table::<IdealPoolSettings>(), default "{}";
    }
}

/// The settings of the built-in policies.
#[derive(Clone, Debug, PartialEq)]
pub struct BuiltinSettings {
    /// Settings of the `conventional` policy, which has none.
    pub conventional: ConventionalSettings,
    /// Settings of the `patent` policy, whose older name is `seed`.
    pub seed: SeedSection,
    /// Settings of the selection strategies.
    pub choose: SelectionSettings,
    /// Settings of the `hardened` policy.
    pub hardened: HardenedSection,
    /// Settings of the `ranked` policy.
    pub ranked: RankedSettings,
    /// Settings of the `shared-queue` policy.
    pub shared_queue: SharedQueueSection,
    /// Settings of the `ideal-pool` policy, which has none.
    pub ideal_pool: IdealPoolSettings,
}

section! {
    /// Settings of the policy `conventional`.
    pub struct ConventionalSettings {}
}

section! {
    /// Settings of the policy `ideal-pool`.
    pub struct IdealPoolSettings {}
}

impl Settings {
    fn new(keys: SettingsKeys, custom: Vec<(&'static str, Rules)>) -> Self {
        let SettingsKeys { conventional, seed, choose, hardened, ranked, shared_queue, ideal_pool } =
            keys;
        let hardened::Settings { accept_one_copy, fencing, mutant, .. } = hardened;
        let hardened = hardened.into();
        let builtin = BuiltinSettings {
            conventional,
            seed,
            choose,
            hardened,
            ranked,
            shared_queue,
            ideal_pool,
        };
        Self {
            builtin,
            accept_one_copy,
            fencing,
            mutant,
            custom,
            extensions: Extensions::default(),
        }
    }

    /// Returns the policy called `name`, configured with these settings, or `None` if the name is
    /// unknown. `custom_strategy` looks up the scenario's user-defined selection strategies.
    pub(in crate::scenario) fn resolve_policy(
        &self,
        name: &str,
        custom_strategy: impl FnOnce(&str) -> Option<SelectionStrategy>,
    ) -> Option<Rules> {
        let (protocol_name, strategy) = match name.split_once('/') {
            Some((protocol_name @ ("seed" | PATENT | "hardened"), strategy_name)) => (
                protocol_name,
                Some(
                    self.choose
                        .strategy(strategy_name)
                        .or_else(|| custom_strategy(strategy_name))?,
                ),
            ),
            Some(_) => return None,
            None => (name, None),
        };
        match protocol_name {
            "conventional" => Some(protocol::Rules::Conventional.into()),
            "seed" | PATENT => {
                // A strategy in the policy name overrides `choose`, the strategy in the settings.
                let choose = strategy.unwrap_or(self.seed.choose);
                Some(protocol::Rules::Seed(SeedSection { choose, ..self.seed }).into())
            }
            "hardened" => {
                let choose = strategy.unwrap_or(self.hardened.choose);
                let Self { accept_one_copy, fencing, .. } = *self;
                let section = hardened::Settings::from(self.hardened);
                let mutant = section.mutant.or(self.mutant.filter(|it| it.public().is_none()));
                let settings =
                    hardened::Settings { accept_one_copy, fencing, mutant, choose, ..section };
                Some(protocol::Rules::from(settings).into())
            }
            "static-proxy" => Some(protocol::Rules::StaticProxy.into()),
            "ordered-list" => Some(protocol::Rules::OrderedList.into()),
            "ranked" => Some(protocol::Rules::Ranked(self.ranked).into()),
            "shared-queue" => Some(Rules::SharedQueue(self.shared_queue)),
            "ideal-pool" => Some(Rules::IdealPool),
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
    /// name is unknown. `name` is one of [`crate::systems::entries`], optionally followed by a
    /// slash and a selection strategy.
    pub fn rules_of(&self, name: &str) -> Option<Rules> {
        self.settings.resolve_policy(name, |name| self.custom_strategy(name))
    }

    pub(crate) fn is_hardened(&self) -> bool {
        self.rules.split('/').next() == Some("hardened")
    }

    /// Returns whether the policy is `hardened`, and accepts no fax without a second copy.
    pub(crate) fn requires_second_copy(&self) -> bool {
        self.is_hardened()
            && self.rules_of(self.rules).is_some_and(|rules| {
                let assumptions = rules.assumptions();
                assumptions.copies > 1 && !assumptions.accepts_one_copy
            })
    }

    /// Returns the scenario's own policy with its settings.
    pub(crate) fn policy(&self) -> Rules {
        self.rules_of(self.rules).expect("the policy was validated")
    }
}

/// The option with which a server that has no peer for the second copy still accepts faxes.
pub(crate) const ACCEPT_ONE_COPY: &str = "settings.hardened.accept-one-copy=true";
