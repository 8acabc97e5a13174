//! Arranges a study as groups of alternatives. An *alternative* is a policy, a value of a varied key,
//! or a file. The alternatives of one *group* run under the same condition, such as one load.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::conclusion::{FindingIndex, IDEAL_POLICY};
use super::study::{FILE_PREFIX, StudyPlan, SweepAxis};
use super::study_targets::StudyTarget;
use super::tuning::{TunedKey, Tuning};
use crate::base::ordering::{CompactMap, CompactSet};
use crate::base::units::text::Quantity;
use crate::base::units::{BitRate, Bytes, EventRate, Span};

/// The key that scales the traffic. It is a condition rather than a choice.
pub(crate) const LOAD_KEY: &str = "load";

/// The user's question, as far as the runs do not show it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Focus {
    /// The key of the x axis, if the user chose it.
    pub(crate) x: Option<String>,
    /// The file's policy, if the question is about the variations and not about the policies.
    pub(crate) policy: Option<String>,
    /// The varied keys besides `load` that nobody chooses, such as the rate of a traffic source.
    pub(crate) conditions: Vec<String>,
    /// In a study of the default metrics, those of the first file's targets.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) targets: Vec<String>,
    /// Those targets with their limits. A stored study may lack them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) limits: Vec<StudyTarget>,
    /// In such a study, the metrics of `--metric +NAME`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) added: Vec<String>,
    /// The varied settings whose values are ranked with the policies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) tuned: Vec<TunedKey>,
    /// For each varied `count`, the section of its group, such as `servers`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) counted: BTreeMap<String, String>,
}

impl Focus {
    /// Returns the focus of a figure against the key `x`. Its curves are the policies, and it has no targets.
    pub(crate) fn for_figure(&self, x: Option<String>) -> Self {
        let Self { conditions, tuned, counted, .. } = self.clone();
        Self { x, conditions, tuned, counted, ..Self::default() }
    }

    fn is_condition(&self, key: &str) -> bool {
        key == LOAD_KEY || self.conditions.iter().any(|condition| condition == key)
    }
}

/// Divides the name of each variation into the condition under which it is compared, and the rest.
#[derive(Clone, Debug)]
pub(crate) struct Grouping {
    /// Such as `load=2`. All are empty if the variations form one group.
    pub(crate) settings: Vec<String>,
    pub(crate) names: Vec<String>,
    /// Whether the members of a group differ only in their design.
    pub(crate) is_like_for_like: bool,
}

impl Grouping {
    /// Groups by the keys that are conditions. If all are, or none is, groups by the default x axis.
    pub(crate) fn new(plan: &StudyPlan, focus: &Focus) -> Self {
        let (mut keys, choices): (Vec<_>, Vec<_>) =
            plan.varied().into_iter().partition(|key| focus.is_condition(key));
        let has_conditions = !keys.is_empty();
        let sweep = Sweep::by_default(plan, focus);
        if keys.is_empty() || choices.is_empty() {
            keys = sweep.iter().map(|sweep| sweep.axis.path.as_str()).collect();
        }
        let (settings, names) = split_names(plan, &keys);
        let groups: CompactSet<_> = settings.iter().collect();
        if keys.is_empty() || groups.len() == settings.len() {
            let names = plan.variations.iter().map(|variation| variation.name.clone()).collect();
            return Self {
                settings: vec![String::new(); settings.len()],
                names,
                is_like_for_like: !has_conditions,
            };
        }
        Self { settings, names, is_like_for_like: !choices.is_empty() }
    }
}

/// Returns, for each variation, the part of its name that sets `keys`, and the rest.
fn split_names(plan: &StudyPlan, keys: &[&str]) -> (Vec<String>, Vec<String>) {
    let mut settings = Vec::new();
    let mut remainders = Vec::new();
    for variation in &plan.variations {
        let mut own = Vec::new();
        let mut others = Vec::new();
        for (key, value) in variation.varied() {
            let parts = if keys.contains(&key) { &mut own } else { &mut others };
            parts.push(format!("{key}={value}"));
        }
        settings.push(own.join(", "));
        remainders.push(others.join(", "));
    }
    (settings, remainders)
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
            && plan.policies[member.policy] == IDEAL_POLICY
    }
}

/// Groups the policies, with their tuned settings, by the condition under which they run.
pub(crate) fn groups_of_policies(plan: &StudyPlan, tuning: &Tuning<'_>) -> Vec<Group> {
    let mut groups = CompactMap::new();
    for policy in 0..plan.policies.len() {
        for variation in 0..plan.variations.len() {
            let first = tuning.first_of_condition(variation);
            let group = groups.entry(first).or_insert_with(|| Group {
                dimension: Dimension::Policy,
                members: Vec::new(),
                baseline: Alternative { variation: first, policy: plan.baseline },
            });
            let member = Alternative { variation, policy };
            if tuning.original(member) == member {
                group.members.push(member);
            }
        }
    }
    groups.into_values().collect()
}

/// Groups the variations that run under the same policy and condition.
pub(crate) fn groups_of_variations(plan: &StudyPlan, grouping: &Grouping) -> Vec<Group> {
    let mut groups = Vec::new();
    let mut indices = CompactMap::new();
    for policy in 0..plan.policies.len() {
        for (variation, settings) in grouping.settings.iter().enumerate() {
            let member = Alternative { variation, policy };
            let index = *indices.entry((policy, settings)).or_insert(groups.len());
            if index == groups.len() {
                groups.push(Group {
                    dimension: Dimension::Variation,
                    members: Vec::new(),
                    baseline: member,
                });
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
    /// The value as it was written, with a space before its unit.
    pub(crate) labels: Vec<String>,
    /// The rest of the variation's name, or nothing if the key alone identifies each variation.
    pub(crate) remainders: Vec<String>,
    /// The keys and values that make up each of the `remainders`.
    pub(crate) other_settings: Vec<Vec<Setting>>,
}

/// The keys whose values need no key beside them to be understood, such as `round-robin`.
const SELF_EXPLANATORY_KEYS: [&str; 1] = ["routing"];

/// The value that a variation gives to one key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Setting {
    pub(crate) path: String,
    pub(crate) value: String,
}

impl Setting {
    fn parse(assignment: &str) -> Self {
        let (path, value) = assignment.split_once('=').unwrap_or(("", assignment));
        Self { path: path.to_owned(), value: value.to_owned() }
    }

    /// Returns the last part of the path.
    pub(crate) fn key(&self) -> &str {
        self.path.rsplit('.').next().unwrap_or_default()
    }

    /// Returns the value, with a space before any unit.
    pub(crate) fn label(&self) -> String {
        label_of(&self.value)
    }

    pub(crate) fn is_clear_without_key(&self) -> bool {
        SELF_EXPLANATORY_KEYS.contains(&self.key())
    }
}

impl Sweep {
    pub(crate) fn new(plan: &StudyPlan, focus: &Focus) -> Option<Self> {
        focus
            .x
            .as_ref()
            .map_or_else(|| Self::by_default(plan, focus), |key| Self::of_key(plan, key))
    }

    /// Returns the sweep of `load`, of another numeric condition, or else of the last numeric key. If the keys
    /// change together, it is that of the first.
    fn by_default(plan: &StudyPlan, focus: &Focus) -> Option<Self> {
        let keys = plan.varied();
        if keys.len() < 2 {
            return Self::of_key(plan, plan.variations.first()?.name.split_once('=')?.0);
        }
        let conditions = focus.conditions.iter().map(String::as_str);
        let candidates = [LOAD_KEY].into_iter().chain(conditions).chain(keys.iter().copied().rev());
        let sweep = candidates.filter_map(|key| Self::of_key(plan, key)).find(Self::has_other_keys);
        sweep.or_else(|| {
            Self::of_key(plan, keys.into_iter().find(|key| plan.has_several_values(key))?)
        })
    }

    pub(crate) fn of_key(plan: &StudyPlan, key: &str) -> Option<Self> {
        let prefix = format!("{key}=");
        if prefix == FILE_PREFIX {
            return None;
        }
        let mut settings = Vec::new();
        let mut remainders = Vec::new();
        let mut other_settings = Vec::new();
        for variation in &plan.variations {
            let mut parts: Vec<_> = variation.name.split(", ").collect();
            let position = parts.iter().position(|part| part.starts_with(&prefix))?;
            settings.push(parts.remove(position).to_owned());
            remainders.push(parts.join(", "));
            other_settings.push(parts.into_iter().map(Setting::parse).collect());
        }
        let texts: Vec<_> = settings.iter().map(|setting| &setting[prefix.len()..]).collect();
        let axis = SweepAxis::parse(key, &texts).or_else(|| axis_of_quantities(key, &texts))?;
        let labels = texts.iter().map(|text| label_of(text)).collect();
        let distinct: CompactSet<_> = axis.values.iter().map(|value| value.to_bits()).collect();
        if distinct.len() == settings.len() {
            remainders.fill(String::new());
            other_settings.fill(Vec::new());
        }
        (distinct.len() > 1).then_some(Self { axis, labels, remainders, other_settings })
    }

    pub(crate) fn has_other_keys(&self) -> bool {
        !self.remainders[0].is_empty()
    }
}

/// Splits a value into its number and the rest.
pub(crate) fn split_number(text: &str) -> (&str, &str) {
    text.split_at(
        text.find(|symbol: char| !symbol.is_ascii_digit() && !".-".contains(symbol))
            .unwrap_or(text.len()),
    )
}

fn label_of(text: &str) -> String {
    let (number, unit) = split_number(text);
    format!("{} {}", number.trim_end_matches(".0"), unit.trim_start()).trim().to_owned()
}

/// Reads values in several units, such as `30 s` and `2 min`, or `512 kbit/s` and `1 Mbit/s`.
fn axis_of_quantities(key: &str, texts: &[&str]) -> Option<SweepAxis> {
    let seconds: Option<_> =
        texts.iter().map(|text| text.parse().ok().map(Span::as_secs_f64)).collect();
    let (unit, values) = (seconds.map(|values| ("s", values)))
        .or_else(|| in_smallest_unit::<Bytes>(texts))
        .or_else(|| in_smallest_unit::<BitRate>(texts))
        .or_else(|| in_smallest_unit::<EventRate>(texts))?;
    Some(SweepAxis { path: key.to_owned(), unit: format!(" {unit}"), values })
}

/// Converts quantities to the smallest of the units in which they are written.
fn in_smallest_unit<Q: Quantity>(texts: &[&str]) -> Option<(&'static str, Vec<f64>)> {
    let mut written = Vec::new();
    for text in texts {
        let (number, symbol) = split_number(text);
        let (symbol, size) = crate::base::units::spellings::find_unit::<Q>(symbol.trim())?;
        // A spelling such as `TB` is a multiple of its symbol.
        let unit = *Q::UNITS.iter().find(|(known, _)| *known == symbol)?;
        written.push((number.parse::<f64>().ok()? * (size / unit.1) as f64, unit));
    }
    let (symbol, smallest) = written.iter().map(|&(_, unit)| unit).min_by_key(|&(_, size)| size)?;
    Some((
        symbol,
        written.iter().map(|&(number, (_, size))| number * size as f64 / smallest as f64).collect(),
    ))
}
