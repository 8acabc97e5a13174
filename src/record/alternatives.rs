//! Arranges a study as groups of alternatives. An *alternative* is a policy, a value of a varied key,
//! or a file. The alternatives of one *group* run under the same condition, such as one load.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::conclusion::{FindingIndex, IDEAL_POLICY};
use super::study::{FILE_PREFIX, StudyPlan, SweepAxis};
use crate::units::Span;

/// The key that scales the traffic. It is a condition rather than a choice.
pub(crate) const LOAD_KEY: &str = "load";

/// The user's question, as far as the runs do not show it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Focus {
    /// The key of the x axis, if the user chose it.
    pub(crate) x: Option<String>,
    /// The file's policy, if the question is about the variations and not about the policies.
    pub(crate) policy: Option<String>,
}

impl Focus {
    pub(crate) const fn is_default(&self) -> bool {
        self.x.is_none() && self.policy.is_none()
    }
}

/// One variation under one policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Alternative {
    pub(crate) variation: usize,
    pub(crate) policy: usize,
}

impl Alternative {
    pub(crate) const fn at(self, metric: usize) -> FindingIndex {
        [self.variation, self.policy, metric]
    }
}

/// The respect in which the alternatives of a group differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dimension {
    Policy,
    Variation,
}

#[derive(Clone, Debug)]
pub(crate) struct Group {
    pub(crate) dimension: Dimension,
    pub(crate) members: Vec<Alternative>,
    pub(crate) baseline: Alternative,
}

impl Group {
    /// Returns whether `member` is only a reference, which no real server could implement.
    pub(crate) fn is_reference(&self, member: Alternative, plan: &StudyPlan) -> bool {
        self.dimension == Dimension::Policy
            && self.members.len() > 2
            && plan.rules[member.policy] == IDEAL_POLICY
    }
}

/// Groups the alternatives that differ only in `dimension`.
pub(crate) fn groups(plan: &StudyPlan, sweep: Option<&Sweep>, dimension: Dimension) -> Vec<Group> {
    let sweep = sweep.filter(|sweep| sweep.has_other_keys());
    let (mut groups, mut indices) = (Vec::new(), BTreeMap::new());
    for policy in 0..plan.rules.len() {
        for variation in 0..plan.variations.len() {
            let member = Alternative { variation, policy };
            let (condition, baseline) = match dimension {
                Dimension::Policy => {
                    ((variation, None), Alternative { variation, policy: plan.baseline })
                }
                Dimension::Variation => {
                    ((policy, sweep.map(|sweep| &sweep.settings[variation])), member)
                }
            };
            let index = *indices.entry(condition).or_insert(groups.len());
            if index == groups.len() {
                groups.push(Group { dimension, members: Vec::new(), baseline });
            }
            groups[index].members.push(member);
        }
    }
    groups
}

/// The numeric key that forms the x axis. Each list has an entry for each variation.
#[derive(Clone, Debug)]
pub(crate) struct Sweep {
    /// Its values may repeat, and be in any order.
    pub(crate) axis: SweepAxis,
    /// The part of the variation's name that sets the key, such as `load=2`.
    pub(crate) settings: Vec<String>,
    /// The rest of the name, or nothing if the key alone identifies each variation.
    pub(crate) remainders: Vec<String>,
}

impl Sweep {
    /// Returns the sweep of the `chosen` key. The default is `load`, or else the last numeric key.
    pub(crate) fn new(plan: &StudyPlan, chosen: Option<&str>) -> Option<Self> {
        if let Some(key) = chosen {
            return Self::of_key(plan, key);
        }
        let keys = plan.varied();
        if keys.len() < 2 {
            return Self::of_key(plan, plan.variations.first()?.name.split_once('=')?.0);
        }
        let candidates = [LOAD_KEY].into_iter().chain(keys.into_iter().rev());
        candidates.filter_map(|key| Self::of_key(plan, key)).find(Self::has_other_keys)
    }

    fn of_key(plan: &StudyPlan, key: &str) -> Option<Self> {
        let prefix = format!("{key}=");
        if prefix == FILE_PREFIX {
            return None;
        }
        let (mut settings, mut remainders) = (Vec::new(), Vec::new());
        for variation in &plan.variations {
            let mut parts: Vec<_> = variation.name.split(", ").collect();
            let position = parts.iter().position(|part| part.starts_with(&prefix))?;
            settings.push(parts.remove(position).to_owned());
            remainders.push(parts.join(", "));
        }
        let texts: Vec<_> = settings.iter().map(|setting| &setting[prefix.len()..]).collect();
        let axis = SweepAxis::parse(key, &texts).or_else(|| axis_of_durations(key, &texts))?;
        let distinct: BTreeSet<_> = axis.values.iter().map(|value| value.to_bits()).collect();
        if distinct.len() == settings.len() {
            remainders.fill(String::new());
        }
        (distinct.len() > 1).then_some(Self { axis, settings, remainders })
    }

    pub(crate) fn has_other_keys(&self) -> bool {
        !self.remainders[0].is_empty()
    }
}

/// Reads durations in several units, such as `30 s` and `2 min`.
fn axis_of_durations(key: &str, texts: &[&str]) -> Option<SweepAxis> {
    let seconds = texts.iter().map(|text| text.parse().ok().map(Span::as_secs_f64));
    Some(SweepAxis {
        path: key.to_owned(),
        unit: " s".to_owned(),
        values: seconds.collect::<Option<_>>()?,
    })
}
