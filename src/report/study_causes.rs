//! Says why the alternatives of a study differ: which cause sets them apart, and which run collapsed.

use super::format::{self, shell_quote};
use super::screen::numbers;
use crate::base::words::capitalise;
use crate::record::alternatives::{Alternative, Dimension};
use crate::record::ranking::{RankedStudy, Ranking};
use crate::record::study_context::{Breakdown, Collapse, LOSS_SEGMENTS, TIME_SEGMENTS};
use crate::report::format::short_span;

/// A sentence names a segment only if its difference is this fraction of the larger sum.
const MIN_SHARE: f64 = 0.05;

/// The segment in which two alternatives differ most.
struct LargestGap {
    segment: usize,
    /// The alternative with the larger value comes first.
    members: [Alternative; 2],
    values: [f64; 2],
}

impl LargestGap {
    /// Compares the first of `ranking` with its baseline, or else with the last.
    fn of(ranking: &Ranking, breakdown: &Breakdown) -> Option<Self> {
        let first = ranking.places.first()?.member;
        let rival = if first == ranking.group.baseline {
            ranking.places.last()?.member
        } else {
            ranking.group.baseline
        };
        let own = breakdown.get(&first)?;
        let other = breakdown.get(&rival)?;
        let size = |segment: &usize| (own[*segment] - other[*segment]).abs();
        let segment = (0..own.len()).rev().max_by(|a, b| size(a).total_cmp(&size(b)))?;
        let larger_sum = f64::max(own.iter().sum(), other.iter().sum());
        let mut gap =
            Self { segment, members: [rival, first], values: [other[segment], own[segment]] };
        if gap.values[0] < gap.values[1] {
            gap.members.reverse();
            gap.values.reverse();
        }
        (size(&segment) > MIN_SHARE * larger_sum).then_some(gap)
    }
}

impl RankedStudy<'_> {
    fn describe_gap(
        &self,
        ranking: &Ranking,
        gap: &LargestGap,
        label: &str,
        values: [String; 2],
    ) -> String {
        let preposition =
            if ranking.group.dimension == Dimension::Policy { "under" } else { "with" };
        let [first, second] = gap.members.map(|member| self.name(&ranking.group, member));
        let [larger, smaller] = values;
        format!(
            "{}: {larger} {preposition} {first}, {smaller} {preposition} {second}.",
            capitalise(label)
        )
    }

    /// Returns a sentence such as "Accepted, then failed: 298 faxes under conventional, 0 under patent."
    pub(super) fn describe_losses(&self) -> Option<String> {
        let ranking = self.sole_ranking()?;
        let gap =
            LargestGap::of(ranking, &self.context.losses).filter(|gap| gap.values[0] >= 0.5)?;
        let values =
            [numbers::amount_of(gap.values[0], "fax", "faxes"), numbers::amount(gap.values[1])];
        Some(self.describe_gap(ranking, &gap, LOSS_SEGMENTS[gap.segment].label, values))
    }

    /// Returns a sentence such as "Time per fax, outages: 230 s under conventional, 39 s under patent."
    pub(super) fn describe_times(&self) -> Option<String> {
        let ranking = self.sole_ranking()?;
        let (_, breakdown) = self.context.times.as_ref()?;
        let gap = LargestGap::of(ranking, breakdown)?;
        let label = match TIME_SEGMENTS[gap.segment].label {
            "other" => "LAN, rendering and other delays",
            label => label,
        };
        Some(self.describe_gap(
            ranking,
            &gap,
            &format!("time per fax, {label}"),
            gap.values.map(short_span),
        ))
    }

    /// Names the worst run that has collapsed, with the command that repeats it.
    pub(crate) fn describe_collapse(&self) -> Option<String> {
        let Collapse { member, replication, missing, usually_missing } = self.context.collapse?;
        let plan = self.table.plan;
        let variation = &plan.variations[member.variation];
        let files = &self.context.files;
        let (_, path) =
            files.iter().find(|(name, _)| variation.file() == Some(name)).or(files.first())?;
        let mut command = format!(
            "{} {} --policy {} --seed {replication}",
            format::command("run"),
            format::path_argument(path),
            shell_quote(&self.policy_name(member))
        );
        let options = variation.set.iter().skip(usize::from(variation.file().is_some()));
        for option in options.filter(|option| !option.starts_with("policy=")) {
            command = format!("{command} --set {}", shell_quote(option));
        }
        Some(format!(
            "{} collapses in some runs: {} faxes do not arrive, instead of the usual {}. To repeat the worst: `{command}`",
            self.name(&self.sole_ranking()?.group, member),
            numbers::amount(missing),
            numbers::amount(usually_missing)
        ))
    }
}
