//! Compares the failures of two designs. Counts are totals: a design that is bad without a failure
//! would otherwise seem to suffer little from one.

use super::capacity::TargetResult;
use super::failover::{FailoverFindings, HarmEstimates, Impact, PolicyFindings};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::statistics::interval::{DEFAULT_CONFIDENCE, MeanEstimate, mean_from_moments};
use crate::base::statistics::moments::Moments;
use crate::base::statistics::significance::{self, Difference, PairedVerdict};
use crate::record::file_changes::FileChanges;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;

/// A change of one failure below this fraction of the values is negligible, unless it is a whole fax.
const NEGLIGIBLE_FRACTION: f64 = 0.01;
const NEGLIGIBLE_SECONDS: f64 = 0.1;

fn is_negligible_count(difference: f64, [before, after]: [f64; 2]) -> bool {
    difference.abs() < f64::min(1.0, NEGLIGIBLE_FRACTION * before.max(after))
}

/// The kinds of change, in the order in which they are reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Trend {
    Worse,
    /// Worse in one respect, and better in another.
    Mixed,
    Added,
    Better,
    Removed,
    Unchanged,
}

impl Trend {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Worse => "worse",
            Self::Mixed => "mixed",
            Self::Added => "added",
            Self::Better => "better",
            Self::Removed => "removed",
            Self::Unchanged => "no clear change",
        }
    }
}

/// A respect in which a failure can change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Respect {
    /// The verdict on all targets.
    Targets,
    /// The value of the target with this index, which is not met before or after.
    Target(usize),
    Service,
    /// An index into [`HarmEstimates::NAMES`].
    Count(usize),
}

impl Respect {
    pub(crate) const UNDELIVERED: Self = Self::Count(0);
    pub(crate) const LATE: Self = Self::Count(1);
    pub(crate) const LOST: Self = Self::Count(2);
    pub(crate) const DUPLICATED: Self = Self::Count(3);
    const UNFINISHED: Self = Self::Count(4);
}

#[derive(Clone, Debug)]
pub(crate) struct FailureChange<'a> {
    /// Failures that are identical in both designs, or none for the runs without a failure and for
    /// the worst failures.
    pub(crate) names: Vec<String>,
    /// Whether the row has the worst failure of each design, which need not be of the same part.
    pub(crate) is_worst: bool,
    /// The outage, if the failure has a row for each of several.
    pub(crate) time: Option<Window>,
    /// Before and after. `None` if that design has no such failure.
    pub(crate) impacts: [Option<&'a Impact>; 2],
    /// The paired difference of each count, if both designs have the failure.
    pub(crate) differences: Vec<Difference>,
    pub(crate) worse_in: Vec<Respect>,
    pub(crate) better_in: Vec<Respect>,
}

impl<'a> FailureChange<'a> {
    fn new(names: Vec<String>, impacts: [Option<&'a Impact>; 2], failure_count: usize) -> Self {
        let mut change = Self {
            names,
            is_worst: false,
            time: None,
            impacts,
            differences: Vec::new(),
            worse_in: Vec::new(),
            better_in: Vec::new(),
        };
        let [Some(before), Some(after)] = impacts else { return change };
        change.worse_in = regressions(before, after);
        change.better_in = regressions(after, before);
        for count in 0..HarmEstimates::NAMES.len() {
            let mut moments = Moments::default();
            for (old, new) in before.totals.iter().zip(&after.totals) {
                moments.add(f64::from(new[count] - old[count]));
            }
            if before.is_exact() && after.is_exact() {
                moments = moments.without_error();
            }
            let difference = significance::difference(
                &moments,
                DEFAULT_CONFIDENCE,
                failure_count * HarmEstimates::NAMES.len(),
            )
            .expect("there are runs");
            change.differences.push(difference);
            match difference.verdict {
                _ if is_negligible_count(
                    difference.value,
                    [before.total(count), after.total(count)],
                ) => {}
                PairedVerdict::More => change.worse_in.push(Respect::Count(count)),
                PairedVerdict::Less => change.better_in.push(Respect::Count(count)),
                PairedVerdict::NotToldApart | PairedVerdict::Same => {}
            }
        }
        change
    }

    pub(crate) const fn trend(&self) -> Trend {
        match (self.impacts, self.worse_in.is_empty(), self.better_in.is_empty()) {
            ([None, _], ..) => Trend::Added,
            ([_, None], ..) => Trend::Removed,
            (_, false, true) => Trend::Worse,
            (_, false, false) => Trend::Mixed,
            (_, true, false) => Trend::Better,
            (_, true, true) => Trend::Unchanged,
        }
    }

    /// Like [`Self::trend`], but the undelivered faxes decide a mixed change, unless the other design
    /// alone meets the targets, or has fewer faxes whose outcome is still open.
    pub(crate) fn balance(&self) -> Trend {
        for (trend, own, opposite) in [
            (Trend::Worse, &self.worse_in, &self.better_in),
            (Trend::Better, &self.better_in, &self.worse_in),
        ] {
            let is_contested =
                opposite.contains(&Respect::Targets) || opposite.contains(&Respect::UNFINISHED);
            if own.contains(&Respect::UNDELIVERED) && !is_contested {
                return trend;
            }
        }
        self.trend()
    }

    /// Returns the number of faxes by which the counts clearly differ, with more weight on undelivered
    /// ones. It only decides which failures are mentioned first.
    pub(crate) fn size(&self) -> f64 {
        const UNDELIVERED_WEIGHT: f64 = 10.0;
        let mut faxes = 0.0;
        for respect in self.worse_in.iter().chain(&self.better_in) {
            if let Respect::Count(count) = *respect {
                let weight =
                    if *respect == Respect::UNDELIVERED { UNDELIVERED_WEIGHT } else { 1.0 };
                faxes += weight * self.differences[count].value.abs();
            }
        }
        faxes
    }
}

/// Returns the respects other than counts in which `to` is clearly worse than `from`.
fn regressions(from: &Impact, to: &Impact) -> Vec<Respect> {
    let mut respects = Vec::new();
    if from.verdict() == Some(TargetVerdict::Yes) && to.verdict() == Some(TargetVerdict::No) {
        respects.push(Respect::Targets);
    } else if let Some(index) =
        from.targets.iter().zip(&to.targets).position(|(from, to)| has_worsened(from, to))
    {
        respects.push(Respect::Target(index));
    }
    let stop = to.service_stop - from.service_stop;
    let stops_longer = stop >= NEGLIGIBLE_SECONDS.max(NEGLIGIBLE_FRACTION * to.service_stop);
    if stops_longer || to.stopped.iter().any(|direction| !from.stopped.contains(direction)) {
        respects.push(Respect::Service);
    }
    respects
}

/// Returns whether the same target is not met in `to`, and its interval lies wholly beyond that of `from`.
fn has_worsened(from: &TargetResult, to: &TargetResult) -> bool {
    let [Some(before), Some(after)] = [from, to].map(|result| result.mean?.interval) else {
        return false;
    };
    let is_worse =
        if to.target.is_upper_bound { after.low > before.high } else { after.high < before.low };
    from.target == to.target
        && from.applies
        && to.applies
        && to.verdict != TargetVerdict::Yes
        && is_worse
}

impl Impact {
    /// Returns whether chance can change none of the results.
    fn is_exact(&self) -> bool {
        let mut means = self.targets.iter().filter_map(|result| result.mean).peekable();
        means.peek().is_some()
            && means.all(MeanEstimate::is_exact)
            && self.totals.iter().all(|run| self.totals[..1].contains(run))
    }

    /// Returns the mean of one of the [`Self::totals`].
    pub(crate) fn total(&self, count: usize) -> f64 {
        self.totals.iter().map(|run| f64::from(run[count])).sum::<f64>() / self.totals.len() as f64
    }

    /// Returns the [`Self::total_estimate`] as `[mean, low, high]`.
    pub(crate) fn total_with_bounds(&self, count: usize) -> [f64; 3] {
        with_bounds(self.total_estimate(count))
    }

    /// Returns the total of undelivered and late faxes as `[mean, low, high]`.
    pub(crate) fn total_harm_with_bounds(&self) -> [f64; 3] {
        let sums = self.totals.iter().map(|[undelivered, late, ..]| f64::from(undelivered + late));
        with_bounds(mean_from_moments(&sums.collect(), DEFAULT_CONFIDENCE).expect("there are runs"))
    }

    /// Returns the [`Self::total`] with its confidence interval.
    pub(crate) fn total_estimate(&self, count: usize) -> MeanEstimate {
        let moments: Moments = self.totals.iter().map(|run| f64::from(run[count])).collect();
        let estimate = mean_from_moments(&moments, DEFAULT_CONFIDENCE).expect("there are runs");
        // Another order of summation could round the other way.
        MeanEstimate { value: self.total(count), ..estimate }
    }
}

fn with_bounds(MeanEstimate { value, interval, .. }: MeanEstimate) -> [f64; 3] {
    interval.map_or([value; 3], |interval| [value, interval.low.max(0.0), interval.high])
}

/// The names of some failures, with their impact on each design.
type MatchedFailures<'a> = (Vec<String>, Vec<Option<&'a Impact>>);

/// Matches the failures of the `designs` by name. The first row is that without a failure.
pub(super) fn match_failures<'a>(designs: &[&'a PolicyFindings]) -> Vec<MatchedFailures<'a>> {
    let mut indices = CompactMap::<String, Vec<Option<usize>>>::new();
    // The rows follow the ranking of the last design.
    for (side, design) in designs.iter().rev().enumerate() {
        for (index, failure) in design.failures.iter().enumerate() {
            for mut parts in std::iter::once(&failure.parts).chain(&failure.identical).cloned() {
                parts.stable_sort();
                let ranks = indices.entry(super::failover::failure_name(&parts)).or_default();
                ranks.resize(designs.len(), None);
                ranks[side] = Some(index);
            }
        }
    }
    let mut groups = CompactMap::<_, Vec<String>>::new();
    for (name, ranks) in indices {
        groups.entry(ranks).or_default().push(name);
    }
    let mut rows =
        vec![(Vec::new(), designs.iter().map(|design| Some(&design.baseline)).collect())];
    for (ranks, names) in groups {
        let ranked = designs.iter().zip(ranks.into_iter().rev());
        rows.push((
            names,
            ranked.map(|(design, rank)| Some(&design.failures[rank?].impact)).collect(),
        ));
    }
    rows
}

/// Returns the one of the `names` of a row that was simulated in most `designs`. Only its figures are
/// measured: a policy can prefer one of several servers that have the same settings.
pub(crate) fn tried_failure<'n>(
    names: &'n [String],
    designs: &[&PolicyFindings],
) -> Option<&'n String> {
    if names.len() == 1 {
        return names.first();
    }
    names
        .iter()
        .rev()
        .max_by_key(|name| designs.iter().filter(|design| has_tried(design, name)).count())
}

fn has_tried(design: &PolicyFindings, name: &str) -> bool {
    let parts: Vec<_> = name.split(" + ").collect();
    design.failures.iter().any(|failure| {
        failure.parts.len() == parts.len()
            && failure.parts.iter().all(|part| parts.contains(&part.as_str()))
    })
}

/// One file under one policy.
#[derive(Clone, Debug)]
pub(crate) struct FailoverAlternative<'a> {
    pub(crate) name: String,
    pub(crate) findings: &'a FailoverFindings,
    pub(crate) design: &'a PolicyFindings,
}

/// One alternative against another. Each array has that other one first.
#[derive(Clone, Debug)]
pub(crate) struct PairComparison<'a> {
    pub(crate) names: [String; 2],
    /// Present if a later file is compared with the first.
    pub(crate) files: Option<&'a FileChanges>,
    pub(crate) findings: [&'a FailoverFindings; 2],
    pub(crate) designs: [&'a PolicyFindings; 2],
    /// Every failure of either design, those that got worse first.
    pub(crate) failures: Vec<FailureChange<'a>>,
}

impl<'a> PairComparison<'a> {
    /// Each design may be worst at another time, so a failure is compared at each time.
    pub(super) fn new(pair: [&FailoverAlternative<'a>; 2], files: Option<&'a FileChanges>) -> Self {
        let findings = pair.map(|side| side.findings);
        let designs = pair.map(|side| side.design);
        let names = pair.map(|side| side.name.clone());
        let mut comparison = Self { names, files, findings, designs, failures: Vec::new() };
        let mut rows = Vec::new();
        let times = &findings[0].outages;
        for (names, impacts) in match_failures(&designs) {
            rows.push((names, [impacts[0], impacts[1]]));
        }
        let named_rows = rows.len();
        // A new or renamed part has no counterpart, which matters if its failure is the worst.
        if let [Some(before), Some(after)] = designs.map(|design| design.failures.first())
            && rows.iter().any(|(names, [old, _])| old.is_none() && names.contains(&after.name()))
        {
            rows.push((Vec::new(), [Some(&before.impact), Some(&after.impact)]));
        }
        let family_size = rows.len() * times.len();
        let ignored = comparison.redefined_respects();
        for (index, (names, impacts)) in rows.into_iter().enumerate() {
            let mut by_time = vec![(None, impacts)];
            if let [Some(before), Some(after)] = impacts
                && index > 0
                && times.len() > 1
                && comparison.has_same_times()
            {
                let pairs = before.by_time.iter().zip(&after.by_time);
                by_time = pairs
                    .map(|(before, after)| (Some(after.outage), [Some(before), Some(after)]))
                    .collect();
            }
            for (time, impacts) in by_time {
                let change = FailureChange::new(names.clone(), impacts, family_size);
                comparison.failures.push(FailureChange {
                    is_worst: index == named_rows,
                    time,
                    ..change
                });
            }
        }
        for change in &mut comparison.failures {
            change.worse_in.retain(|respect| !ignored.contains(respect));
            change.better_in.retain(|respect| !ignored.contains(respect));
        }
        comparison.failures.stable_sort_by_key(FailureChange::trend);
        comparison
    }

    /// Returns the distinct balances of the clear changes.
    pub(crate) fn balances(&self) -> Vec<Trend> {
        let mut balances = vec![Trend::Worse, Trend::Mixed, Trend::Better];
        balances.retain(|&balance| self.failures.iter().any(|change| change.balance() == balance));
        balances
    }

    pub(crate) fn has_same_times(&self) -> bool {
        self.findings[0].outages == self.findings[1].outages
    }

    /// Returns the respects that the files define differently. They make no design better or worse.
    pub(crate) fn redefined_respects(&self) -> Vec<Respect> {
        redefined_respects(self.findings, self.designs)
    }
}

/// See [`PairComparison::redefined_respects`].
pub(super) fn redefined_respects(
    findings: [&FailoverFindings; 2],
    designs: [&PolicyFindings; 2],
) -> Vec<Respect> {
    let [before, after] =
        designs.map(|design| design.baseline.targets.iter().map(|result| &result.target));
    let mut respects = Vec::from_iter((!before.eq(after)).then_some(Respect::Targets));
    respects.extend(
        (!findings[0].late_limits.is_like(&findings[1].late_limits)).then_some(Respect::LATE),
    );
    respects
}
