//! The differences from a group's baseline that tables and charts show, in every metric. They are over the
//! whole run, and all their intervals hold together. They rank nothing.

use super::criteria::{PERCENTAGE_POINT, StudyCriteria, StudyCriterion, tolerates_no_rise};
use super::rule::Threshold;
use super::series::{AlternativeRuns, Series};
use crate::base::ordering::CompactMap;
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, Interval};
use crate::base::statistics::significance::{self, Difference, PairedVerdict};
use crate::record::alternatives::{Alternative, Dimension, Group};
use crate::record::conclusion::FindingsTable;
use crate::record::metrics::{self, Better};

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

    /// Returns whether the mean of `own` is the worse one, however slightly.
    pub(crate) fn is_adverse(&self) -> bool {
        match self.better {
            Some(Better::Less) => self.difference.value > 0.0,
            Some(Better::More) => self.difference.value < 0.0,
            None => false,
        }
    }
}

/// A leader that delivers clearly fewer faxes than `other`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shortfall {
    pub(crate) leader: Alternative,
    pub(crate) other: Alternative,
    /// As a fraction of the offered faxes.
    pub(crate) amount: f64,
}

/// Subtracts the members of one group from each other.
pub(super) struct Differences<'a> {
    pub(super) table: FindingsTable<'a>,
    pub(super) criteria: &'a StudyCriteria,
    pub(super) group: &'a Group,
    /// The members of the group in any order, and their runs if those are at hand.
    pub(super) members: &'a [Alternative],
    pub(super) runs: Option<&'a [AlternativeRuns]>,
    /// The number of differences in all groups, for the Bonferroni correction.
    pub(super) family_size: usize,
}

impl Differences<'_> {
    /// Returns the gaps of all members from the `baseline`, by member and metric.
    pub(super) fn gaps_from(&self, baseline: usize) -> CompactMap<(Alternative, usize), Gap> {
        let mut gaps = CompactMap::new();
        for own in (0..self.members.len()).filter(|&own| own != baseline) {
            for metric in 0..self.table.plan.metrics.len() {
                if let Some(gap) = self.gap([own, baseline], metric) {
                    gaps.insert((gap.own, metric), gap);
                }
            }
        }
        gaps
    }

    /// Finds the first of the `leaders` that delivers clearly fewer faxes than the one of the first
    /// `ranked_count` members that delivers most.
    pub(super) fn shortfall(&self, leaders: &[usize], ranked_count: usize) -> Option<Shortfall> {
        let runs = self.runs?;
        let share = |member: usize| runs[member].delivered_share.mean().unwrap_or(0.0);
        let most = (0..ranked_count).rev().max_by(|&a, &b| share(a).total_cmp(&share(b)))?;
        leaders.iter().find_map(|&leader| {
            let amount = self.missing_share([leader, most])?;
            Some(Shortfall { leader: self.members[leader], other: self.members[most], amount })
        })
    }

    fn gap(&self, pair: [usize; 2], metric: usize) -> Option<Gap> {
        let members @ [own, other] = pair.map(|member| self.members[member]);
        let values = [
            self.table.get(own.at(metric)).mean?.value,
            self.table.get(other.at(metric)).mean?.value,
        ];
        let difference = if self.group.dimension == Dimension::Variation && self.runs.is_some() {
            self.paired(pair, &|runs| &runs.metrics[metric])?
        } else {
            difference_of_findings(self.table, members, metric)?
        };
        let study_metric = &self.table.plan.metrics[metric];
        let is_negligible = self.is_negligible(metric, values);
        let mut gap =
            Gap { own, other, metric, difference, is_negligible, better: study_metric.better };
        if gap.is_significant() && metrics::is_time_of_faxes(&study_metric.name) {
            let [first, second] = pair;
            let faster_first = if gap.is_adverse() { [second, first] } else { pair };
            if self.leaves_out_more(faster_first, metric) {
                gap.better = None;
            }
        }
        Some(gap)
    }

    /// Returns whether two `values` of `metric` are closer than its threshold, with no target between them.
    fn is_negligible(&self, metric: usize, values: [f64; 2]) -> bool {
        let study_metric = &self.table.plan.metrics[metric];
        if tolerates_no_rise(&study_metric.name) {
            return values[0].total_cmp(&values[1]).is_eq();
        }
        let better = study_metric.better.unwrap_or(Better::Less);
        let mut own_criteria = self.criteria.all.iter().filter(|other| other.metric == metric);
        let crosses_target =
            own_criteria.any(|target| target.is_met(values[0]) != target.is_met(values[1]));
        !crosses_target && !StudyCriterion::of_mean(self.table, metric, better).separates(values)
    }

    /// Returns whether the time `metric` leaves out clearly more faxes for the first of `pair`.
    fn leaves_out_more(&self, pair: [usize; 2], metric: usize) -> bool {
        let covers_less = |coverage: Difference| {
            coverage.verdict == PairedVerdict::Less
                && PERCENTAGE_POINT.is_exceeded(0.0, coverage.value, 1.0)
        };
        self.missing_share(pair).is_some()
            || self.paired(pair, &|runs| &runs.coverages[metric]).is_some_and(covers_less)
    }

    /// Returns by how much the first of `pair` delivers a smaller share of its faxes, if it clearly does.
    fn missing_share(&self, pair @ [own, other]: [usize; 2]) -> Option<f64> {
        let runs = self.runs?;
        let share = self.paired(pair, &|runs| &runs.delivered_share)?;
        let undelivered = runs[own].undelivered.paired_means(&runs[other].undelivered);
        let matters = PERCENTAGE_POINT.is_exceeded(0.0, share.value, 1.0)
            || undelivered
                .is_some_and(|[own, other]| Threshold::FAXES.is_exceeded(own, other, 1.0));
        (share.verdict == PairedVerdict::Less && matters).then_some(-share.value)
    }

    /// Returns the difference of the first of `pair` from the second, if their runs are at hand.
    fn paired(
        &self,
        [own, other]: [usize; 2],
        series: &dyn Fn(&AlternativeRuns) -> &Series,
    ) -> Option<Difference> {
        let runs = self.runs?;
        let mut moments = series(&runs[own]).difference_from(series(&runs[other]));
        if runs[own].is_exact && runs[other].is_exact {
            moments = moments.without_error();
        }
        significance::difference(&moments, DEFAULT_CONFIDENCE, self.family_size)
    }
}

/// Returns the difference of `own` from `other` as far as the findings show it. They have the paired
/// differences from the baseline policy. Any other is bounded by the intervals of the two means.
pub(super) fn difference_of_findings(
    table: FindingsTable<'_>,
    [own, other]: [Alternative; 2],
    metric: usize,
) -> Option<Difference> {
    if own.variation == other.variation && other.policy == table.plan.baseline {
        return table.get(own.at(metric)).difference;
    }
    if own.variation == other.variation && own.policy == table.plan.baseline {
        return table.get(other.at(metric)).difference.map(reversed);
    }
    let own = table.get(own.at(metric)).mean?;
    let other = table.get(other.at(metric)).mean?;
    let low = own.interval?.low - other.interval?.high;
    let high = own.interval?.high - other.interval?.low;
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
