//! The varied settings of policies. Each value makes an alternative of its own out of a policy that reads it, which
//! is ranked with the other policies.

use serde::{Deserialize, Serialize};

use super::alternatives::{Alternative, Setting};
use super::study::StudyPlan;
use crate::base::ordering::CompactMap;

/// A varied key of `[settings]`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct TunedKey {
    pub(crate) path: String,
    /// The policies that read it.
    pub(crate) policies: Vec<String>,
}

/// Without tuned keys, each variation is a condition of its own, and each alternative stands for itself.
#[derive(Clone, Debug)]
pub(crate) struct Tuning<'a> {
    plan: &'a StudyPlan,
    keys: Vec<TunedKey>,
    /// For each variation, its name without the tuned keys.
    conditions: Vec<String>,
    /// For each variation, the first that has its condition.
    first_of_condition: Vec<usize>,
    /// For the alternatives that repeat an earlier one, that one.
    originals: CompactMap<Alternative, Alternative>,
}

impl<'a> Tuning<'a> {
    pub(crate) fn new(plan: &'a StudyPlan, keys: &[TunedKey]) -> Self {
        let mut tuning = Self {
            plan,
            keys: keys.to_vec(),
            conditions: plan.variations.iter().map(|variation| variation.name.clone()).collect(),
            first_of_condition: (0..plan.variations.len()).collect(),
            originals: CompactMap::new(),
        };
        if keys.is_empty() {
            return tuning;
        }
        let mut conditions = CompactMap::new();
        let mut distinct = CompactMap::new();
        for (variation, own) in plan.variations.iter().enumerate() {
            let untuned = own.varied().filter(|(path, _)| !tuning.is_tuned(path));
            let parts: Vec<_> = untuned.map(|(path, value)| format!("{path}={value}")).collect();
            let first = *conditions.entry(parts.clone()).or_insert(variation);
            tuning.conditions[variation] = parts.join(", ");
            tuning.first_of_condition[variation] = first;
            for policy in 0..plan.policies.len() {
                let member = Alternative { variation, policy };
                let identity = (first, policy, tuning.settings_of(member));
                let original = *distinct.entry(identity).or_insert(member);
                if original != member {
                    tuning.originals.insert(member, original);
                }
            }
        }
        tuning
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    pub(crate) fn is_tuned(&self, path: &str) -> bool {
        self.keys.iter().any(|key| key.path == path)
    }

    /// Returns whether `path` is a tuned key that `policy` reads.
    pub(crate) fn reads(&self, policy: usize, path: &str) -> bool {
        let name = &self.plan.policies[policy];
        self.keys.iter().any(|key| key.path == path && key.policies.contains(name))
    }

    /// Returns the values of the tuned keys that the policy of `member` reads.
    pub(crate) fn settings_of(&self, member: Alternative) -> Vec<Setting> {
        if self.keys.is_empty() {
            return Vec::new();
        }
        let varied = self.plan.variations[member.variation].varied();
        let read = varied.filter(|(path, _)| self.reads(member.policy, path));
        read.map(|(path, value)| Setting { path: path.to_owned(), value: value.to_owned() })
            .collect()
    }

    /// Returns the name of `variation` without the tuned keys. It is empty if there are no others.
    pub(crate) fn condition(&self, variation: usize) -> &str {
        &self.conditions[variation]
    }

    pub(crate) fn first_of_condition(&self, variation: usize) -> usize {
        self.first_of_condition[variation]
    }

    /// Returns the first alternative that differs from `member` only in keys that its policy does not read.
    pub(crate) fn original(&self, member: Alternative) -> Alternative {
        self.originals.get(&member).copied().unwrap_or(member)
    }
}
