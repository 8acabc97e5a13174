//! Settings of the rules, and which rules a system's name stands for. Knows the keys, never what
//! servers make of them.

use std::ops::{Deref, DerefMut};

use super::problem::Problem;
use super::protocols;
use super::reader::Reader;
use super::root::Scenario;
use super::rules::{ChooseSection, PATENT};
use super::section::{Description, Section, section};
use super::shape::table;
use super::tree::Table;
pub use crate::protocol::PatentSettings as SeedSection;
pub use crate::protocol::hardened::Section as HardenedSection;
use crate::protocol::{self, RankedSettings, SelectionStrategy, hardened};
use crate::systems::Rules;
pub use crate::systems::SharedQueueSettings as SharedQueueSection;

/// Settings of the rules, by their names: those of shipped rules are its fields.
#[derive(Clone, Debug, PartialEq)]
pub struct Settings {
    shipped: ShippedSettings,
    /// A setting of `hardened` that [`HardenedSection`] has no field for.
    accept_one_copy: bool,
    /// All other rules, each with its settings.
    others: Vec<(&'static str, Rules)>,
}

impl Deref for Settings {
    type Target = ShippedSettings;

    fn deref(&self) -> &ShippedSettings {
        &self.shipped
    }
}

impl DerefMut for Settings {
    fn deref_mut(&mut self) -> &mut ShippedSettings {
        &mut self.shipped
    }
}

impl Section for Settings {
    type Output = Self;

    fn description() -> Description {
        let mut description = SettingsKeys::description();
        description.keys.extend(protocols::keys());
        description
    }

    fn read(table: &Table, reader: &Reader) -> Result<Self, Problem> {
        let others = protocols::read(table, reader)?;
        if others.is_empty() {
            return Ok(Self::new(SettingsKeys::read(table, reader)?, others));
        }
        let keys: Vec<_> = Self::description().keys.into_iter().map(|key| key.name).collect();
        reader.only_these(table, &keys)?;
        let mut shipped = table.clone();
        shipped.entries.retain(|entry| others.iter().all(|(name, _)| *name != entry.key));
        Ok(Self::new(SettingsKeys::read(&shipped, reader)?, others))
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
        choose: ChooseSection = table::<ChooseSection>(), default "{}";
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

/// Settings of the rules, by their names.
#[derive(Clone, Debug, PartialEq)]
pub struct ShippedSettings {
    /// Settings of the rules `conventional`, which have none.
    pub conventional: ConventionalSettings,
    /// Settings of the rules `seed`.
    pub seed: SeedSection,
    /// Settings of how a helper is picked.
    pub choose: ChooseSection,
    /// Settings of the rules `hardened`.
    pub hardened: HardenedSection,
    /// Settings of the rules `ranked`.
    pub ranked: RankedSettings,
    /// Settings of the rules `shared-queue`.
    pub shared_queue: SharedQueueSection,
    /// Settings of the rules `ideal-pool`, which have none.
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
    fn new(keys: SettingsKeys, others: Vec<(&'static str, Rules)>) -> Self {
        let SettingsKeys { conventional, seed, choose, hardened, ranked, shared_queue, ideal_pool } =
            keys;
        let (accept_one_copy, hardened) = (hardened.accept_one_copy, hardened.into());
        let shipped = ShippedSettings {
            conventional,
            seed,
            choose,
            hardened,
            ranked,
            shared_queue,
            ideal_pool,
        };
        Self { shipped, accept_one_copy, others }
    }

    /// The rules called `name` (one of [`crate::systems::entries`], perhaps with how a helper is picked)
    /// with these settings for them; `None` when there are no such rules. `policy` knows the scenario's own
    /// ways of picking one.
    pub(super) fn rules_of(
        &self,
        name: &str,
        policy: impl FnOnce(&str) -> Option<SelectionStrategy>,
    ) -> Option<Rules> {
        let (system, choose) = match name.split_once('/') {
            Some((system @ ("seed" | PATENT | "hardened"), choose)) => {
                (system, Some(self.choose.choose(choose).or_else(|| policy(choose))?))
            }
            Some(_) => return None,
            None => (name, None),
        };
        match system {
            "conventional" => Some(protocol::Rules::Conventional.into()),
            "seed" | PATENT => {
                let choose = choose.unwrap_or(self.seed.choose);
                Some(protocol::Rules::Seed(SeedSection { choose, ..self.seed }).into())
            }
            "hardened" => {
                let choose = choose.unwrap_or(self.hardened.choose);
                let accept_one_copy = self.accept_one_copy;
                let settings =
                    hardened::Settings { accept_one_copy, choose, ..self.hardened.into() };
                Some(protocol::Rules::from(settings).into())
            }
            "static-proxy" => Some(protocol::Rules::StaticProxy.into()),
            "ordered-list" => Some(protocol::Rules::OrderedList.into()),
            "ranked" => Some(protocol::Rules::Ranked(self.ranked).into()),
            "shared-queue" => Some(Rules::SharedQueue(self.shared_queue)),
            "ideal-pool" => Some(Rules::IdealPool),
            _ => self.others.iter().find(|(other, _)| *other == name).map(|(_, rules)| *rules),
        }
    }
}

impl Scenario {
    /// The rules called `name` (one of [`crate::systems::entries`], perhaps with how a helper is picked)
    /// with this scenario's settings for them; `None` when there are no such rules.
    pub fn rules_of(&self, name: &str) -> Option<Rules> {
        self.settings.rules_of(name, |name| self.policy(name))
    }
}
