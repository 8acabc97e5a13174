//! Compares and ranks the alternatives of a study.
//!
//! Metrics are taken from the most severe down. Each drops the alternatives that are *clearly* behind
//! the best remaining one: significantly, and by more than a negligible amount. Those that are left
//! cannot be distinguished. A difference that is not significant may still be real, so the best
//! alternative does not drop one that it trails by a whole fax per run in a more severe count.

use std::cmp::Reverse;
use std::mem;

use super::alternatives::{self, Alternative, Dimension, Focus, Group, Grouping, Sweep};
use super::conclusion::{Conclusion, DEFAULT_BALANCE, FindingIndex, FindingsTable};
use super::metrics::{self, Better, DELIVERED_SHARE, MetricSpec, ValueKind};
use super::study::StudyMetric;
use crate::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::statistics::moments::Moments;
use crate::statistics::significance::{self, Difference, PairedVerdict};

/// A difference below this fraction of the values is negligible, unless it amounts to a whole fax.
const NEGLIGIBLE_FRACTION: f64 = 0.01;
/// Nobody notices this difference in the time of a fax.
const NEGLIGIBLE_SECONDS: f64 = 0.1;

/// A quantity whose paired difference the ranking may need.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Quantity {
    /// The metric with this index.
    Metric(usize),
    /// The fraction of its faxes that the value of this metric covers.
    Coverage(usize),
    DeliveredShare,
    Delivered,
    Undelivered,
    /// How evenly the servers share the pages.
    PageBalance,
}

/// The moments of one alternative's runs minus another's.
pub(crate) type PairedMoments = CompactMap<Quantity, Moments>;

/// Subtracts the runs of the second alternative from those of the first. Returns `None` if the runs are
/// not at hand.
pub(crate) type PairRuns<'r> = &'r mut dyn FnMut([Alternative; 2]) -> Option<PairedMoments>;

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
    /// The preferred direction. A time has none if the faster alternative leaves out more faxes.
    pub(crate) better: Option<Better>,
}

impl Gap {
    pub(crate) const fn is_significant(&self) -> bool {
        matches!(self.difference.verdict, PairedVerdict::More | PairedVerdict::Less)
    }

    pub(crate) const fn is_clear(&self) -> bool {
        self.is_significant() && !self.is_negligible
    }

    /// Returns whether the mean of `own` is the worse one, however slightly.
    pub(crate) fn is_adverse(&self) -> bool {
        match self.better {
            Some(Better::Less) => self.difference.value > 0.0,
            Some(Better::More) => self.difference.value < 0.0,
            None => false,
        }
    }
}

/// Two alternatives whose order only further runs can decide.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpenContest {
    /// The clear difference of the contender from the leader.
    pub(crate) lead: Gap,
    /// The difference of the leader from the contender in a more severe count.
    pub(crate) deficit: Gap,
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
    /// The best alternative, those that cannot be distinguished from it, and its other contenders.
    pub(crate) leaders: Vec<Alternative>,
    /// One for each of those contenders. If there is any, the result is undecided.
    pub(crate) open_contests: Vec<OpenContest>,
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
    /// The file's policy, if the user asks about variations and the other policies are only defaults.
    pub(super) only_policy: Option<usize>,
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
        let mut indecisive = CompactSet::new();
        for gap in of_policies.iter().flat_map(|ranking| ranking.from_baseline.values()) {
            let is_share = plan.metrics[gap.metric].name == DELIVERED_SHARE;
            if gap.better.is_none() || is_share && gap.is_negligible {
                indecisive.insert(gap.own.at(gap.metric));
            }
        }
        Self {
            table,
            conclusion: Conclusion::new(table, &indecisive),
            grouping,
            x_axis: Sweep::new(plan, focus),
            subject: if is_about_variations { Dimension::Variation } else { Dimension::Policy },
            main_policy: own_policy.unwrap_or(plan.baseline),
            only_policy: if is_about_variations { own_policy } else { None },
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

    /// Returns the [preferred direction](Gap::better) of a finding's difference from the baseline policy.
    pub(crate) fn better(&self, [variation, policy, metric]: FindingIndex) -> Option<Better> {
        let member = Alternative { variation, policy };
        let gap = self.of_policies[variation].from_baseline.get(&(member, metric));
        gap.map_or(self.table.plan.metrics[metric].better, |gap| gap.better)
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
    moments: CompactMap<[Alternative; 2], Option<PairedMoments>>,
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
        let mut open_contests = Vec::new();
        for gap in mem::take(&mut behind) {
            let lead = self.deficit(gap.own, best, gap.metric).unwrap_or(gap);
            let mut more_severe = metrics.iter().take_while(|&&metric| metric != gap.metric);
            match more_severe.find_map(|&metric| self.deficit_of_a_fax(best, gap.own, metric)) {
                Some(deficit) => {
                    leaders.push(gap.own);
                    open_contests.push(OpenContest { lead, deficit });
                }
                None => behind.push(lead),
            }
        }
        let mut trade_offs = Vec::new();
        for &metric in metrics {
            let strongest = self.sorted(&ranked, metric)[0];
            trade_offs.extend(self.deficit(best, strongest, metric));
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
        Ranking {
            group: self.group,
            leaders,
            open_contests,
            behind,
            trade_offs,
            shortfall,
            from_baseline,
        }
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
            let gain = self.paired(member, leaders[0], Quantity::DeliveredShare);
            if let Some(gain) = gain.filter(|gain| gain.value > most) {
                (other, most) = (member, gain.value);
            }
        }
        leaders.iter().find_map(|&leader| {
            let amount = self.missing_share(leader, other)?;
            Some(Shortfall { leader, other, amount, metric })
        })
    }

    /// Returns by how much the share of faxes that `own` delivers is smaller, if it clearly is.
    fn missing_share(&mut self, own: Alternative, other: Alternative) -> Option<f64> {
        let share = self.paired(own, other, Quantity::DeliveredShare)?;
        let is_clear =
            share.verdict == PairedVerdict::Less && self.share_matters(own, other, share.value);
        is_clear.then_some(-share.value)
    }

    /// Returns whether this `difference` in the share of faxes delivered is more than negligible. A few
    /// faxes more or less are always under way when a run ends.
    fn share_matters(&mut self, own: Alternative, other: Alternative, difference: f64) -> bool {
        difference.abs() >= NEGLIGIBLE_FRACTION
            || self
                .paired(own, other, Quantity::Undelivered)
                .is_some_and(|count| count.value.abs() >= 1.0 && count.value * difference < 0.0)
    }

    /// Returns whether the time `metric` leaves out clearly more faxes for `own` than for `other`.
    fn leaves_out_more(&mut self, own: Alternative, other: Alternative, metric: usize) -> bool {
        self.missing_share(own, other).is_some()
            || self.paired(own, other, Quantity::Coverage(metric)).is_some_and(|coverage| {
                coverage.verdict == PairedVerdict::Less && coverage.value <= -NEGLIGIBLE_FRACTION
            })
    }

    /// Returns the difference of `own` from `other`, if their runs are at hand.
    fn paired(
        &mut self,
        own: Alternative,
        other: Alternative,
        quantity: Quantity,
    ) -> Option<Difference> {
        if own == other {
            return None;
        }
        if self.is_reversed(own, other) {
            return self.paired(other, own, quantity).map(reversed);
        }
        let family_size = self.family_size([own, other]);
        let moments = self.moments_of([own, other])?.get(&quantity)?;
        significance::difference(moments, DEFAULT_CONFIDENCE, family_size)
    }

    fn moments_of(&mut self, pair: [Alternative; 2]) -> Option<&PairedMoments> {
        self.moments.entry(pair).or_insert_with(|| (self.pair_runs)(pair)).as_ref()
    }

    /// Returns whether the runs of this pair are subtracted in the other order, so that they are read once.
    fn is_reversed(&self, own: Alternative, other: Alternative) -> bool {
        own == self.group.baseline || other != self.group.baseline && own < other
    }

    /// Returns the number of tests that share their error probability with one of `pair`.
    fn family_size(&self, pair: [Alternative; 2]) -> usize {
        let pairs =
            if pair.contains(&self.group.baseline) { self.baseline_pairs } else { self.all_pairs };
        pairs * self.table.plan.metrics.len()
    }

    /// Orders `members` by their means, best first. A time puts none first that owes it to the faxes
    /// that it leaves out.
    fn sorted(&mut self, members: &[Alternative], metric: usize) -> Vec<Alternative> {
        let badness = |member: &Alternative| {
            self.table.badness(self.table.get(member.at(metric))).unwrap_or(f64::INFINITY)
        };
        let mut sorted = members.to_vec();
        sorted.stable_sort_by(|first, second| badness(first).total_cmp(&badness(second)));
        if metrics::is_time_of_faxes(&self.table.plan.metrics[metric].name) {
            for (index, &member) in sorted.iter().enumerate() {
                if !members.iter().any(|&other| self.leaves_out_more(member, other, metric)) {
                    sorted[..=index].rotate_right(1);
                    break;
                }
            }
        }
        sorted
    }

    /// Returns the gap if `own` is clearly worse than `other`.
    fn deficit(&mut self, own: Alternative, other: Alternative, metric: usize) -> Option<Gap> {
        self.gap(own, other, metric).filter(|gap| gap.is_clear() && gap.is_adverse())
    }

    /// Returns the gap if `own` trails `other` by a whole fax per run, whether or not that is significant.
    fn deficit_of_a_fax(
        &mut self,
        own: Alternative,
        other: Alternative,
        metric: usize,
    ) -> Option<Gap> {
        let name = &self.table.plan.metrics[metric].name;
        let gap = self.gap(own, other, metric).filter(Gap::is_adverse)?;
        let amount = gap.difference.value.abs();
        let faxes = if metrics::is_count(name) {
            amount
        } else if name == DELIVERED_SHARE && amount >= NEGLIGIBLE_FRACTION {
            -self.paired(own, other, Quantity::Delivered)?.value
        } else {
            return None;
        };
        (faxes >= 1.0).then_some(gap)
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
        let StudyMetric { name, better, .. } = &self.table.plan.metrics[metric];
        let kind = MetricSpec::find(name).map_or(ValueKind::Index, |spec| spec.kind);
        let is_negligible = is_negligible(kind, difference.value, values);
        let mut gap = Gap { own, other, metric, difference, is_negligible, better: *better };
        if name == DELIVERED_SHARE {
            gap.is_negligible = !self.share_matters(own, other, difference.value);
        } else if gap.is_significant() && metrics::is_time_of_faxes(name) {
            let [faster, slower] = if gap.is_adverse() { [other, own] } else { [own, other] };
            if self.leaves_out_more(faster, slower, metric) {
                gap.better = None;
            }
        } else if gap.is_clear() && name == DEFAULT_BALANCE && self.has_same_pages(own, other) {
            // Only calls that carry no fax, such as probes, have evened out the lines.
            gap.is_negligible = true;
        }
        Some(gap)
    }

    /// Returns whether two policies of a default study spread the pages alike in every run.
    fn has_same_pages(&mut self, own: Alternative, other: Alternative) -> bool {
        self.group.dimension == Dimension::Policy
            && self.table.has_default_metrics()
            && self
                .paired(own, other, Quantity::PageBalance)
                .is_some_and(|balance| balance.verdict == PairedVerdict::Same)
    }

    fn difference(
        &mut self,
        own: Alternative,
        other: Alternative,
        metric: usize,
    ) -> Option<Difference> {
        if self.is_reversed(own, other) {
            return self.difference(other, own, metric).map(reversed);
        }
        if other == self.group.baseline && self.group.dimension == Dimension::Policy {
            return self.table.get(own.at(metric)).difference;
        }
        if self.moments_of([own, other]).is_none() {
            return self.unpaired_difference(own, other, metric);
        }
        self.paired(own, other, Quantity::Metric(metric))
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
