//! Names the alternatives, conditions and curves of a study.

use crate::base::words::join_with_and;
use crate::ranking::RankedStudy;
use crate::ranking::sweep_ranges::{Curve, Panel, SweepRanges};
use crate::record::alternatives::{Alternative, Dimension, Group, Setting};
use crate::record::study::FILE_PREFIX;
use crate::report::metric_labels::DisplayUnit;

impl RankedStudy<'_> {
    pub(in crate::report) fn policy_name(&self, member: Alternative) -> String {
        let name = self.table.plan.policy(member.variation, member.policy);
        self.context.policy_labels.get(name).map_or(name, String::as_str).to_owned()
    }

    /// Returns a name such as "hardened, misses 3". The only policy of a study goes without saying.
    fn name_with(&self, member: Alternative, settings: &[Setting]) -> String {
        let mut parts = Vec::new();
        if self.table.plan.policies.len() > 1 || settings.is_empty() {
            parts.push(self.policy_name(member));
        }
        parts.extend(
            settings.iter().map(|setting| format!("{} {}", setting.key(), setting.label())),
        );
        parts.join(", ")
    }

    pub(crate) fn variation_name(&self, variation: usize) -> &str {
        without_file_key(&self.table.plan.variations[variation].name)
    }

    /// Names what distinguishes `member` from the rest of its `group`.
    pub(in crate::report) fn name(&self, group: &Group, member: Alternative) -> String {
        match group.dimension {
            Dimension::Policy => self.name_with(member, &self.tuning.settings_of(member)),
            Dimension::Variation => {
                without_file_key(&self.grouping.names[member.variation]).to_owned()
            }
        }
    }

    /// Like [`Self::name`], with a reference in parentheses.
    pub(super) fn heading(&self, group: &Group, member: Alternative) -> String {
        let name = self.name(group, member);
        if group.is_reference(member, self.table.plan) { format!("({name})") } else { name }
    }

    /// Returns a phrase such as "under patent" or "with lines=4".
    pub(super) fn under(&self, group: &Group, member: Alternative) -> String {
        let names_policy = self.tuning.is_empty() || self.table.plan.policies.len() > 1;
        let preposition =
            if group.dimension == Dimension::Policy && names_policy { "under" } else { "with" };
        format!("{preposition} {}", self.name(group, member))
    }

    /// Names what distinguishes `group` from the other groups, such as " with load=2".
    pub(in crate::report) fn condition(&self, group: &Group) -> String {
        let plan = self.table.plan;
        let variation = group.baseline.variation;
        let (setting, has_policy) = match group.dimension {
            Dimension::Policy => {
                let name = without_file_key(self.tuning.condition(variation));
                ((self.rankings(Dimension::Policy).len() > 1).then_some(name), false)
            }
            Dimension::Variation => {
                let setting = self.grouping.settings[variation].as_str();
                ((!setting.is_empty()).then_some(setting), plan.policies.len() > 1)
            }
        };
        let policy = has_policy.then(|| format!(" under {}", self.policy_name(group.baseline)));
        setting.map(|setting| format!(" with {setting}")).into_iter().chain(policy).collect()
    }

    /// Chooses the unit of an axis, which suits the magnitude of the metric's means.
    pub(in crate::report) fn display_unit(&self, metric: usize) -> DisplayUnit {
        DisplayUnit::for_metric(
            &self.table.plan.metrics[metric],
            &self.table.for_metric(metric).collect::<Vec<_>>(),
        )
    }

    /// Returns the singular and the plural for the alternatives of `dimension`.
    pub(super) fn nouns(&self, dimension: Dimension) -> [&'static str; 2] {
        match dimension {
            Dimension::Policy if !self.tuning.is_empty() => ["alternative", "alternatives"],
            Dimension::Policy => ["policy", "policies"],
            Dimension::Variation if self.table.plan.compares_files() => ["file", "files"],
            Dimension::Variation => ["variation", "variations"],
        }
    }

    /// Returns a few words on what the policy of `member` does, or nothing unless `group` compares policies.
    pub(in crate::report) fn policy_summary(
        &self,
        group: &Group,
        member: Alternative,
    ) -> &'static str {
        if group.dimension != Dimension::Policy {
            return "";
        }
        let policy = self.table.plan.policy(member.variation, member.policy);
        self.context.policy_summaries.get(policy).copied().unwrap_or_default()
    }

    pub(in crate::report) fn curve_name(&self, ranges: &SweepRanges<'_>, curve: &Curve) -> String {
        if ranges.dimension == Dimension::Policy {
            return self.name_with(curve.sample, &curve.settings);
        }
        match &ranges.sweep.other_settings[curve.sample.variation][..] {
            [setting] if setting.is_clear_without_key() => setting.value.clone(),
            _ => without_file_key(&ranges.sweep.remainders[curve.sample.variation]).to_owned(),
        }
    }

    /// Returns what sets `panel` apart from the others. It is empty if there are none.
    pub(in crate::report) fn panel_title(&self, ranges: &SweepRanges<'_>, panel: &Panel) -> String {
        let sample = panel.curves[0].sample;
        match ranges.dimension {
            Dimension::Policy => {
                let settings: Vec<_> = panel
                    .settings
                    .iter()
                    .map(|own| format!("{}={}", own.path, own.value))
                    .collect();
                without_file_key(&settings.join(", ")).to_owned()
            }
            Dimension::Variation if ranges.panels.len() > 1 => self.policy_name(sample),
            Dimension::Variation => String::new(),
        }
    }
}

/// Joins the `names` of alternatives, or counts them if they are too long for a verdict.
pub(crate) fn name_or_count(names: &[String]) -> String {
    const MAX_LENGTH: usize = 45;
    let joined = join_with_and(names);
    if names.len() > 1 && joined.len() > MAX_LENGTH {
        format!("{} and {} more", names[0], names.len() - 1)
    } else {
        joined
    }
}

fn without_file_key(name: &str) -> &str {
    name.trim_prefix(FILE_PREFIX)
}
