//! Compares the failures of two designs. Counts are totals: a design that is bad without a failure
//! would otherwise seem to suffer little from one.

use std::collections::BTreeMap;

use super::failover::{FailoverFindings, HarmEstimates, Impact, PolicyFindings};
use super::file_changes::FileChanges;
use super::metrics::ValueKind;
use super::ranking::is_negligible;
use super::sizing::TargetVerdict;
use super::window::Window;
use crate::ordering::StableSort as _;
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::statistics::moments::Moments;
use crate::statistics::significance::{self, Difference, PairedVerdict};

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
    Targets,
    Service,
    /// An index into [`HarmEstimates::NAMES`].
    Count(usize),
}

impl Respect {
    const LATE: Self = Self::Count(1);
}

#[derive(Clone, Debug)]
pub(crate) struct FailureChange<'a> {
    /// Failures that are identical in both designs, or none for the runs without a failure.
    pub(crate) names: Vec<String>,
    /// The outage, if the failure has a row for each of several.
    pub(crate) time: Option<Window>,
    /// Before and after. `None` if that design has no such failure.
    pub(crate) impacts: [Option<&'a Impact>; 2],
    /// The paired difference of each count, if both designs have the failure.
    pub(crate) differences: Vec<Difference>,
    pub(crate) worse_in: Vec<Respect>,
    better_in: Vec<Respect>,
}

impl<'a> FailureChange<'a> {
    fn new(names: Vec<String>, impacts: [Option<&'a Impact>; 2], failure_count: usize) -> Self {
        let mut change = Self {
            names,
            time: None,
            impacts,
            differences: Vec::new(),
            worse_in: Vec::new(),
            better_in: Vec::new(),
        };
        let [Some(before), Some(after)] = impacts else { return change };
        for (respects, from, to) in
            [(&mut change.worse_in, before, after), (&mut change.better_in, after, before)]
        {
            let is_newly_missed = from.verdict() == Some(TargetVerdict::Yes)
                && to.verdict() == Some(TargetVerdict::No);
            respects.extend(is_newly_missed.then_some(Respect::Targets));
            respects.extend(
                to.stopped
                    .iter()
                    .any(|direction| !from.stopped.contains(direction))
                    .then_some(Respect::Service),
            );
        }
        for count in 0..HarmEstimates::NAMES.len() {
            let mut moments = Moments::default();
            for (old, new) in before.totals.iter().zip(&after.totals) {
                moments.add(f64::from(new[count] - old[count]));
            }
            let difference = significance::difference(
                &moments,
                DEFAULT_CONFIDENCE,
                failure_count * HarmEstimates::NAMES.len(),
            )
            .expect("there are runs");
            change.differences.push(difference);
            match difference.verdict {
                _ if is_negligible(
                    ValueKind::Count,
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

    /// Returns whether a count rises or falls by at least one fax, and by more than a negligible amount.
    pub(crate) fn may_have_changed(&self) -> bool {
        let [Some(before), Some(after)] = self.impacts else { return false };
        self.differences.iter().enumerate().any(|(count, difference)| {
            let values = [before.total(count), after.total(count)];
            difference.value.abs() >= 1.0
                && !is_negligible(ValueKind::Count, difference.value, values)
        })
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
}

impl Impact {
    /// Returns the mean of one of the [`Self::totals`].
    pub(crate) fn total(&self, count: usize) -> f64 {
        self.totals.iter().map(|run| f64::from(run[count])).sum::<f64>() / self.totals.len() as f64
    }
}

/// The names of some failures, with their impacts before and after.
type FailureRow<'a> = (Vec<String>, [Option<&'a Impact>; 2]);

/// Pairs the failures of both designs by name. The first row is that without a failure.
fn pair_failures(designs: [&PolicyFindings; 2]) -> Vec<FailureRow<'_>> {
    let mut indices = BTreeMap::<String, [Option<usize>; 2]>::new();
    for (side, design) in designs.iter().enumerate() {
        for (index, failure) in design.failures.iter().enumerate() {
            for mut parts in std::iter::once(&failure.parts).chain(&failure.identical).cloned() {
                parts.sort_unstable();
                indices.entry(super::failover::failure_name(&parts)).or_default()[side] =
                    Some(index);
            }
        }
    }
    let mut groups = BTreeMap::<_, Vec<String>>::new();
    for (name, [before, after]) in indices {
        groups.entry((after, before)).or_default().push(name);
    }
    let mut rows = vec![(Vec::new(), designs.map(|design| Some(&design.baseline)))];
    for ((after, before), names) in groups {
        let impacts = [(0, before), (1, after)]
            .map(|(side, index)| Some(&designs[side].failures[index?].impact));
        rows.push((names, impacts));
    }
    rows
}

/// One file against the first, under one policy each.
#[derive(Clone, Debug)]
pub(crate) struct FileComparison<'a> {
    pub(crate) files: FileChanges,
    pub(crate) findings: [&'a FailoverFindings; 2],
    pub(crate) designs: [&'a PolicyFindings; 2],
    /// Every failure of either design, those that got worse first.
    pub(crate) failures: Vec<FailureChange<'a>>,
}

impl<'a> FileComparison<'a> {
    /// Compares the designs under the `policy` with this index. Each may be worst at another time, so
    /// a failure is compared at each time.
    pub(crate) fn new(
        files: FileChanges,
        findings: [&'a FailoverFindings; 2],
        policy: usize,
    ) -> Self {
        let designs = findings.map(|findings| &findings.policies[policy]);
        let mut comparison = Self { files, findings, designs, failures: Vec::new() };
        let (rows, times) = (pair_failures(designs), &findings[0].outages);
        let (family_size, ignored) = (rows.len() * times.len(), comparison.redefined_respects());
        for (names, impacts) in rows {
            match impacts {
                [Some(before), Some(after)]
                    if times.len() > 1 && comparison.has_same_times() && !names.is_empty() =>
                {
                    for (before, after) in before.by_time.iter().zip(&after.by_time) {
                        let change = FailureChange::new(
                            names.clone(),
                            [Some(before), Some(after)],
                            family_size,
                        );
                        comparison
                            .failures
                            .push(FailureChange { time: Some(after.outage), ..change });
                    }
                }
                _ => comparison.failures.push(FailureChange::new(names, impacts, family_size)),
            }
        }
        for change in &mut comparison.failures {
            change.worse_in.retain(|respect| !ignored.contains(respect));
            change.better_in.retain(|respect| !ignored.contains(respect));
        }
        comparison.failures.stable_sort_by_key(FailureChange::trend);
        comparison
    }

    pub(crate) fn has_same_times(&self) -> bool {
        self.findings[0].outages == self.findings[1].outages
    }

    /// Returns the respects that the files define differently. They make no design better or worse.
    pub(crate) fn redefined_respects(&self) -> Vec<Respect> {
        let [before, after] =
            self.designs.map(|design| design.baseline.targets.iter().map(|result| &result.target));
        let mut respects = Vec::from_iter((!before.eq(after)).then_some(Respect::Targets));
        respects.extend(
            (self.findings[0].late_after != self.findings[1].late_after).then_some(Respect::LATE),
        );
        respects
    }
}
