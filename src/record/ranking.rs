//! Compares and ranks the alternatives of a study.
//!
//! Metrics are taken from the most severe down. Each drops the alternatives that are *clearly* behind
//! the best remaining one: significantly, and by more than a negligible amount. Those that are left
//! cannot be distinguished.

use std::cmp::Reverse;

use super::alternatives::{self, Alternative, Dimension, Focus, Group, Grouping, Sweep};
use super::conclusion::{Conclusion, FindingsTable};
use super::metrics::{Better, MetricSpec, ValueKind};
use crate::ordering::{CompactMap, StableSort as _};
use crate::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::statistics::moments::Moments;
use crate::statistics::significance::{self, Difference, PairedVerdict};

/// A difference below this fraction of the values is negligible, unless it amounts to a whole fax.
const NEGLIGIBLE_FRACTION: f64 = 0.01;
/// Nobody notices this difference in the time of a fax.
const NEGLIGIBLE_SECONDS: f64 = 0.1;

/// Returns the moments of the first alternative's runs minus the second's: for each metric, then for
/// the fraction of faxes delivered, and for the number undelivered. Returns `None` if the runs are not at hand.
pub(crate) type PairRuns<'r> = &'r mut dyn FnMut([Alternative; 2]) -> Option<Vec<Moments>>;

/// Returns whether `difference` between these two `values` is too small to matter.
pub(crate) fn is_negligible(kind: ValueKind, difference: f64, values: [f64; 2]) -> bool {
    let (amount, larger) = (difference.abs(), values[0].abs().max(values[1].abs()));
    let is_small = amount < NEGLIGIBLE_FRACTION * larger;
    match kind {
        ValueKind::Time(_) => is_small || amount < NEGLIGIBLE_SECONDS,
        ValueKind::Count => is_small && amount < 1.0,
        // 99.9 % is far better than 99.5 %.
        ValueKind::Fraction => {
            is_small && amount < NEGLIGIBLE_FRACTION * (1.0 - values[0].min(values[1]))
        }
        ValueKind::Index | ValueKind::Octets | ValueKind::Erlang => is_small,
    }
}

/// The difference of `own` from `other` in one metric.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Gap {
    pub(crate) own: Alternative,
    pub(crate) other: Alternative,
    pub(crate) metric: usize,
    pub(crate) difference: Difference,
    pub(crate) is_negligible: bool,
}

impl Gap {
    pub(crate) const fn is_significant(&self) -> bool {
        matches!(self.difference.verdict, PairedVerdict::More | PairedVerdict::Less)
    }

    pub(crate) const fn is_clear(&self) -> bool {
        self.is_significant() && !self.is_negligible
    }
}

/// A leader that delivers clearly fewer faxes than `other`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shortfall {
    pub(crate) leader: Alternative,
    pub(crate) other: Alternative,
    /// As a fraction of the offered faxes.
    pub(crate) amount: f64,
    /// The metric in which it leads, or else the most severe one.
    pub(crate) metric: usize,
}

#[derive(Clone, Debug)]
pub(crate) struct Ranking {
    pub(crate) group: Group,
    /// The best alternative, and then those that cannot be distinguished from it.
    pub(crate) leaders: Vec<Alternative>,
    /// The others in order, each with the gap that put it behind.
    pub(crate) behind: Vec<Gap>,
    /// The metrics in which the best alternative is clearly behind another.
    pub(crate) trade_offs: Vec<Gap>,
    pub(crate) shortfall: Option<Shortfall>,
    /// The differences from the group's baseline, by alternative and metric.
    pub(crate) from_baseline: CompactMap<(Alternative, usize), Gap>,
}

impl Ranking {
    /// Returns all members from the best down. References come last.
    pub(crate) fn order(&self, table: FindingsTable<'_>) -> Vec<Alternative> {
        let mut order = self.leaders.clone();
        order.extend(self.behind.iter().map(|gap| gap.own));
        order.extend(
            self.group
                .members
                .iter()
                .filter(|member| self.group.is_reference(**member, table.plan)),
        );
        order
    }
}

/// The findings of a study with all comparisons between them.
#[derive(Clone, Debug)]
pub(crate) struct RankedStudy<'a> {
    pub(crate) table: FindingsTable<'a>,
    pub(crate) conclusion: Conclusion,
    pub(crate) grouping: Grouping,
    pub(crate) x_axis: Option<Sweep>,
    /// The dimension that the user asks about.
    pub(crate) subject: Dimension,
    /// The policy under which variations are shown.
    pub(crate) main_policy: usize,
    of_policies: Vec<Ranking>,
    of_variations: Vec<Ranking>,
}

impl<'a> RankedStudy<'a> {
    pub(crate) fn new(table: FindingsTable<'a>, focus: &Focus, pair_runs: PairRuns<'_>) -> Self {
        let plan = table.plan;
        let grouping = Grouping::new(plan, focus);
        let [of_policies, of_variations] =
            [Dimension::Policy, Dimension::Variation].map(|dimension| {
                let groups = alternatives::groups(plan, &grouping, dimension);
                let metrics = ranking_metrics(table, &grouping, dimension);
                rank_all(table, groups, &metrics, pair_runs)
            });
        let own_policy = plan.rules.iter().position(|policy| Some(policy) == focus.policy.as_ref());
        let is_about_variations = plan.variations.len() > 1
            && (plan.rules.len() == 1 || own_policy.is_some() || plan.compares_files());
        Self {
            table,
            conclusion: Conclusion::new(table),
            grouping,
            x_axis: Sweep::new(plan, focus),
            subject: if is_about_variations { Dimension::Variation } else { Dimension::Policy },
            main_policy: own_policy.unwrap_or(plan.baseline),
            of_policies,
            of_variations,
        }
    }

    /// Ranks by the findings alone, which have paired differences only from the baseline policy.
    pub(crate) fn without_runs(table: FindingsTable<'a>) -> Self {
        Self::new(table, &Focus::default(), &mut |_| None)
    }

    pub(crate) fn rankings(&self, dimension: Dimension) -> &[Ranking] {
        match dimension {
            Dimension::Policy => &self.of_policies,
            Dimension::Variation => &self.of_variations,
        }
    }

    /// Returns the metrics that can make one alternative of the subject better than another.
    pub(crate) fn ranking_metrics(&self) -> Vec<usize> {
        ranking_metrics(self.table, &self.grouping, self.subject)
    }

    /// Returns the dimension whose members are the rows and curves of tables and charts.
    pub(crate) const fn series(&self) -> Dimension {
        if self.table.plan.rules.len() > 1 { Dimension::Policy } else { self.subject }
    }

    /// Returns the ranking to lead with: that of the worst condition among those that differ in the most
    /// severe metric.
    pub(crate) fn main(&self, dimension: Dimension) -> &Ranking {
        let worst =
            Alternative { variation: self.conclusion.worst_variation, policy: self.main_policy };
        let metrics = self.table.directed_metrics();
        let relevance = |ranking: &&Ranking| {
            let group = &ranking.group;
            // The last to fall behind in the list was the first to be dropped.
            let widest = ranking.behind.last();
            (
                group.baseline.policy == self.main_policy,
                widest.map(|gap| Reverse(metrics.iter().position(|&metric| metric == gap.metric))),
                group.members.len() > 1,
                group.members.contains(&worst),
                // The bits of numbers that are not negative have the same order as the numbers.
                widest.map(|gap| gap.difference.value.abs().to_bits()),
            )
        };
        self.rankings(dimension)
            .iter()
            .max_by_key(relevance)
            .expect("a study has a variation and a policy")
    }
}

/// Returns the metrics that rank the alternatives of `dimension`, most severe first.
///
/// Conditions are not ranked, because nobody chooses them. A site with spare lines is less evenly loaded and
/// no worse for it, so load balance ranks variations only if the study has nothing else.
fn ranking_metrics(
    table: FindingsTable<'_>,
    grouping: &Grouping,
    dimension: Dimension,
) -> Vec<usize> {
    let mut metrics = table.directed_metrics();
    if dimension == Dimension::Variation {
        if !grouping.is_like_for_like {
            metrics.clear();
        } else if !metrics.iter().all(|&metric| table.is_load_balance(metric)) {
            metrics.retain(|&metric| !table.is_load_balance(metric));
        }
    }
    metrics
}

fn rank_all(
    table: FindingsTable<'_>,
    groups: Vec<Group>,
    metrics: &[usize],
    pair_runs: PairRuns<'_>,
) -> Vec<Ranking> {
    let (mut baseline_pairs, mut all_pairs) = (0, 0);
    for Group { members, .. } in &groups {
        baseline_pairs += members.len() - 1;
        all_pairs += members.len() * (members.len() - 1) / 2;
    }
    let mut rankings = Vec::new();
    for group in groups {
        rankings.push(
            Ranker {
                table,
                group,
                baseline_pairs,
                all_pairs,
                pair_runs,
                moments: CompactMap::new(),
            }
            .rank(metrics),
        );
    }
    rankings
}

/// Ranks one group.
struct Ranker<'a> {
    table: FindingsTable<'a>,
    group: Group,
    /// The pairs in all groups, for the Bonferroni correction. The runs decide which alternative is the
    /// best, so a comparison with it is one of `all_pairs`.
    baseline_pairs: usize,
    all_pairs: usize,
    pair_runs: PairRuns<'a>,
    moments: CompactMap<[Alternative; 2], Option<Vec<Moments>>>,
}

impl Ranker<'_> {
    fn rank(mut self, metrics: &[usize]) -> Ranking {
        let mut ranked = self.group.members.clone();
        ranked.retain(|&member| !self.group.is_reference(member, self.table.plan));
        let (mut leaders, mut behind) = (ranked.clone(), Vec::new());
        for &metric in metrics {
            let order = self.sorted(&leaders, metric);
            let (mut kept, mut dropped) = (Vec::new(), Vec::new());
            for &member in &order {
                match self.deficit(member, order[0], metric) {
                    Some(gap) => dropped.push(gap),
                    None => kept.push(member),
                }
            }
            if !dropped.is_empty() {
                leaders = kept;
                behind.splice(0..0, dropped);
            }
        }
        let best = leaders[0];
        for gap in &mut behind {
            *gap = self.deficit(gap.own, best, gap.metric).unwrap_or(*gap);
        }
        let mut trade_offs = Vec::new();
        for &metric in metrics {
            trade_offs.extend(self.deficit(best, self.sorted(&ranked, metric)[0], metric));
        }
        let mut from_baseline = CompactMap::new();
        for member in self.group.members.clone() {
            for metric in 0..self.table.plan.metrics.len() {
                from_baseline.extend(
                    self.gap(member, self.group.baseline, metric)
                        .map(|gap| ((member, metric), gap)),
                );
            }
        }
        let shortfall = behind
            .first()
            .map(|gap| gap.metric)
            .or(metrics.first().copied())
            .and_then(|metric| self.shortfall(&leaders, &ranked, metric));
        Ranking { group: self.group, leaders, behind, trade_offs, shortfall, from_baseline }
    }

    /// Finds the first of `leaders` that delivers clearly fewer faxes than the member that delivers most.
    fn shortfall(
        &mut self,
        leaders: &[Alternative],
        members: &[Alternative],
        metric: usize,
    ) -> Option<Shortfall> {
        let (mut other, mut most) = (leaders[0], 0.0);
        for &member in members {
            let gain = self
                .delivered_difference(member, leaders[0])
                .map_or(0.0, |[delivered, _]| delivered.value);
            if gain > most {
                (other, most) = (member, gain);
            }
        }
        leaders.iter().find_map(|&leader| {
            let [delivered, undelivered] = self.delivered_difference(other, leader)?;
            // A few faxes more or less are always under way when a run ends.
            let matters = delivered.value >= NEGLIGIBLE_FRACTION || undelivered.value <= -1.0;
            (delivered.verdict == PairedVerdict::More && matters).then_some(Shortfall {
                leader,
                other,
                amount: delivered.value,
                metric,
            })
        })
    }

    /// Returns the differences in the fraction of faxes delivered, and in the number undelivered.
    fn delivered_difference(
        &mut self,
        own: Alternative,
        other: Alternative,
    ) -> Option<[Difference; 2]> {
        let family_size = self.family_size([own, other]);
        let moments =
            self.moments.entry([own, other]).or_insert_with(|| (self.pair_runs)([own, other]));
        let [delivered, undelivered] = moments
            .as_ref()?
            .last_chunk()?
            .each_ref()
            .map(|moments| significance::difference(moments, DEFAULT_CONFIDENCE, family_size));
        Some([delivered?, undelivered?])
    }

    /// Returns the number of tests that share their error probability with one of `pair`.
    fn family_size(&self, pair: [Alternative; 2]) -> usize {
        let pairs =
            if pair.contains(&self.group.baseline) { self.baseline_pairs } else { self.all_pairs };
        pairs * self.table.plan.metrics.len()
    }

    /// Orders `members` by their means, best first.
    fn sorted(&self, members: &[Alternative], metric: usize) -> Vec<Alternative> {
        let badness = |member: &Alternative| {
            self.table.badness(self.table.get(member.at(metric))).unwrap_or(f64::INFINITY)
        };
        let mut sorted = members.to_vec();
        sorted.stable_sort_by(|first, second| badness(first).total_cmp(&badness(second)));
        sorted
    }

    /// Returns the gap if `own` is clearly worse than `other`.
    fn deficit(&mut self, own: Alternative, other: Alternative, metric: usize) -> Option<Gap> {
        let is_more_worse = self.table.plan.metrics[metric].better? == Better::Less;
        self.gap(own, other, metric)
            .filter(|gap| gap.is_clear() && (gap.difference.value > 0.0) == is_more_worse)
    }

    fn gap(&mut self, own: Alternative, other: Alternative, metric: usize) -> Option<Gap> {
        if own == other {
            return None;
        }
        let values = [
            self.table.get(own.at(metric)).mean?.value,
            self.table.get(other.at(metric)).mean?.value,
        ];
        let difference = self.difference(own, other, metric)?;
        let kind = MetricSpec::find(&self.table.plan.metrics[metric].name)
            .map_or(ValueKind::Index, |spec| spec.kind);
        Some(Gap {
            own,
            other,
            metric,
            difference,
            is_negligible: is_negligible(kind, difference.value, values),
        })
    }

    fn difference(
        &mut self,
        own: Alternative,
        other: Alternative,
        metric: usize,
    ) -> Option<Difference> {
        let baseline = self.group.baseline;
        if own == baseline || other != baseline && own < other {
            return self.difference(other, own, metric).map(reversed);
        }
        if other == baseline && self.group.dimension == Dimension::Policy {
            return self.table.get(own.at(metric)).difference;
        }
        let family_size = self.family_size([own, other]);
        match self.moments.entry([own, other]).or_insert_with(|| (self.pair_runs)([own, other])) {
            Some(moments) => {
                significance::difference(&moments[metric], DEFAULT_CONFIDENCE, family_size)
            }
            None => self.unpaired_difference(own, other, metric),
        }
    }

    /// Bounds a difference by the intervals of the two means.
    fn unpaired_difference(
        &self,
        own: Alternative,
        other: Alternative,
        metric: usize,
    ) -> Option<Difference> {
        let (own, other) =
            (self.table.get(own.at(metric)).mean?, self.table.get(other.at(metric)).mean?);
        let (low, high) =
            (own.interval?.low - other.interval?.high, own.interval?.high - other.interval?.low);
        let verdict = match (low > 0.0, high < 0.0) {
            (true, _) => PairedVerdict::More,
            (_, true) => PairedVerdict::Less,
            _ => PairedVerdict::NotToldApart,
        };
        Some(Difference {
            value: own.value - other.value,
            interval: Some(Interval { low, high }),
            verdict,
        })
    }
}

fn reversed(Difference { value, interval, verdict }: Difference) -> Difference {
    Difference {
        value: -value,
        interval: interval.map(|Interval { low, high }| Interval { low: -high, high: -low }),
        verdict: match verdict {
            PairedVerdict::More => PairedVerdict::Less,
            PairedVerdict::Less => PairedVerdict::More,
            undirected => undirected,
        },
    }
}
