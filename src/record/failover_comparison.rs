//! The failures of all alternatives side by side. An alternative is a policy, a file, or a file under
//! one of several policies.

use super::failover::{FailoverFindings, Impact};
use super::failure_changes::{
    FailoverAlternative, FailureChange, PairComparison, Respect, Trend, match_failures,
    tried_failure,
};
use super::file_changes::FileChanges;
use super::sizing::TargetVerdict;
use super::window::Window;
use crate::ordering::{CompactMap, StableSort as _};

/// One failure at one time, or the runs without a failure.
#[derive(Debug)]
pub(crate) struct ComparedFailure<'a> {
    /// The failure that was tried, and then those that it stands for in every alternative. Empty if nothing fails.
    pub(crate) names: Vec<String>,
    /// The outage, if the failure has a row for each of several.
    pub(crate) time: Option<Window>,
    /// For each alternative. `None` if it has no such part.
    pub(crate) impacts: Vec<Option<&'a Impact>>,
    /// Like `impacts`, but at each alternative's worst time.
    worst_impacts: Vec<Option<&'a Impact>>,
    /// For each of the [pairs](FailoverComparison::pairs). `None` if neither side has such a part.
    pub(crate) changes: Vec<Option<FailureChange<'a>>>,
}

impl ComparedFailure<'_> {
    fn has_worsened(&self) -> bool {
        !self.names.is_empty()
            && self.changes.iter().flatten().any(|change| change.balance() == Trend::Worse)
    }

    fn misses_target(&self) -> bool {
        !self.names.is_empty()
            && self
                .impacts
                .iter()
                .flatten()
                .any(|impact| impact.verdict() == Some(TargetVerdict::No))
    }

    /// Returns a key that is highest for the failure that the reader should see first.
    fn prominence(&self) -> (bool, f64, f64) {
        let changes = self.changes.iter().flatten();
        let harms = self.impacts.iter().flatten().map(|impact| impact.total(0) + impact.total(1));
        let harm = harms.fold(0.0, f64::max);
        let size = if self.impacts.contains(&None) {
            harm
        } else {
            changes.map(FailureChange::size).fold(0.0, f64::max)
        };
        (!self.names.is_empty(), size, harm)
    }
}

/// One failure at all of its times, or the runs without a failure.
pub(crate) struct FailureSummary<'a> {
    /// As in [`ComparedFailure`].
    pub(crate) names: &'a [String],
    /// For each alternative, at its worst time. `None` if it has no such part.
    pub(crate) impacts: &'a [Option<&'a Impact>],
    /// For each alternative, whether it is clearly worse than its baseline at any time.
    pub(crate) is_worse: Vec<bool>,
}

impl<'a> FailureSummary<'a> {
    fn new(failure: &'a ComparedFailure<'_>) -> Self {
        let is_worse = vec![false; failure.impacts.len()];
        let mut summary = Self { names: &failure.names, impacts: &failure.worst_impacts, is_worse };
        summary.include(failure);
        summary
    }

    /// Adds the changes at one time of the failure.
    fn include(&mut self, failure: &ComparedFailure<'_>) {
        for (is_worse, change) in self.is_worse[1..].iter_mut().zip(&failure.changes) {
            *is_worse |= change.as_ref().is_some_and(|change| change.balance() == Trend::Worse);
        }
    }

    pub(crate) fn has_worsened(&self) -> bool {
        self.is_worse.contains(&true)
    }
}

#[derive(Debug)]
pub(crate) struct FailoverComparison<'a> {
    /// By file, and then by policy.
    pub(crate) alternatives: Vec<FailoverAlternative<'a>>,
    /// The differences between each later file and the first.
    pub(crate) file_changes: &'a [FileChanges],
    /// One for each alternative but the first. A later file is compared with the first under the same
    /// policy, and a later policy of the first file with its first policy.
    pub(crate) pairs: Vec<PairComparison<'a>>,
    /// Those that miss a target come first. Among equals, those that a file makes worse come first, and
    /// then the largest differences. The runs without a failure are last.
    pub(crate) failures: Vec<ComparedFailure<'a>>,
}

impl<'a> FailoverComparison<'a> {
    /// There must be at least two `alternatives`.
    pub(crate) fn new(
        alternatives: Vec<FailoverAlternative<'a>>,
        file_changes: &'a [FileChanges],
    ) -> Self {
        let (policies, mut pairs) = (alternatives[0].findings.policies.len(), Vec::new());
        for (index, own) in alternatives.iter().enumerate().skip(1) {
            let files = (index / policies).checked_sub(1).map(|file| &file_changes[file]);
            let baseline = if files.is_some() { index % policies } else { 0 };
            pairs.push(PairComparison::new([&alternatives[baseline], own], files));
        }
        let designs: Vec<_> = alternatives.iter().map(|alternative| alternative.design).collect();
        let mut comparison = Self { alternatives, file_changes, pairs, failures: Vec::new() };
        let times = &comparison.alternatives[0].findings.outages;
        let has_several_times =
            times.len() > 1 && comparison.pairs.iter().all(PairComparison::has_same_times);
        for (mut names, impacts) in match_failures(&designs) {
            let tried = tried_failure(&names, &designs).cloned();
            names.stable_sort_by_key(|name| Some(name) != tried.as_ref());
            if names.is_empty() || !has_several_times {
                comparison.add_failure(names, None, impacts.clone(), impacts);
                continue;
            }
            for (index, &time) in times.iter().enumerate() {
                let at_time = impacts.iter().map(|&impact| Some(&impact?.by_time[index])).collect();
                comparison.add_failure(names.clone(), Some(time), at_time, impacts.clone());
            }
        }
        comparison.failures.stable_sort_by(|first, second| {
            second
                .prominence()
                .partial_cmp(&first.prominence())
                .expect("means of counts are numbers")
        });
        if !file_changes.is_empty() {
            comparison.failures.stable_sort_by_key(|failure| !failure.has_worsened());
        }
        comparison.failures.stable_sort_by_key(|failure| !failure.misses_target());
        comparison
    }

    fn add_failure(
        &mut self,
        names: Vec<String>,
        time: Option<Window>,
        impacts: Vec<Option<&'a Impact>>,
        worst_impacts: Vec<Option<&'a Impact>>,
    ) {
        let changes =
            self.pairs.iter().map(|pair| find_change(pair, names.first(), time).cloned()).collect();
        self.failures.push(ComparedFailure { names, time, impacts, worst_impacts, changes });
    }

    /// Returns each failure once, in the order of [`Self::failures`].
    pub(crate) fn summaries(&self) -> Vec<FailureSummary<'_>> {
        let mut summaries: Vec<FailureSummary<'_>> = Vec::new();
        let mut positions = CompactMap::new();
        for failure in &self.failures {
            let Some(name) = failure.names.first() else { continue };
            let position = *positions.entry(name).or_insert(summaries.len());
            match summaries.get_mut(position) {
                Some(summary) => summary.include(failure),
                None => summaries.push(FailureSummary::new(failure)),
            }
        }
        summaries
    }

    pub(crate) fn summary_without_failure(&self) -> FailureSummary<'_> {
        FailureSummary::new(&self.failures[self.failures.len() - 1])
    }

    /// Returns the findings that decide the exit code.
    pub(crate) fn last_findings(&self) -> &'a FailoverFindings {
        self.alternatives[self.alternatives.len() - 1].findings
    }

    /// Returns the pair to lead with. Pairs that differ come first, and among them pairs of files. Then
    /// the fewest failures that miss a target decide, and then the fewest undelivered and late faxes in the
    /// failures that all alternatives have.
    pub(crate) fn leading_pair(&self) -> usize {
        let order = |&index: &usize| {
            let pair = &self.pairs[index];
            (
                pair.balances().is_empty(),
                pair.files.is_none(),
                self.missed_failures(index + 1),
                self.common_harm(index + 1),
            )
        };
        (0..self.pairs.len()).min_by_key(order).expect("there are two alternatives")
    }

    /// Returns the alternatives that miss a target in the fewest failures.
    pub(crate) fn contenders(&self) -> Vec<usize> {
        let all = 0..self.alternatives.len();
        let fewest = all.clone().map(|index| self.missed_failures(index)).min();
        all.filter(|&index| Some(self.missed_failures(index)) == fewest).collect()
    }

    /// Returns the only [contender](Self::contenders), or else the one that beats each of the others in
    /// some failure and is worse in none. That needs at least three alternatives, with the same parts
    /// and conditions.
    pub(crate) fn best(&self) -> Option<usize> {
        let contenders = self.contenders();
        if let [only] = contenders[..] {
            return Some(only);
        }
        let has_same_parts = self.failures.iter().all(|failure| !failure.impacts.contains(&None));
        if self.pairs.len() < 2 || !has_same_parts || !self.has_same_conditions() {
            return None;
        }
        let best = contenders.iter().copied().min_by_key(|&index| self.common_harm(index))?;
        let is_beaten = |&other: &usize| {
            let pair = [&self.alternatives[other], &self.alternatives[best]];
            other == best || PairComparison::new(pair, None).balances() == [Trend::Better]
        };
        contenders.iter().all(is_beaten).then_some(best)
    }

    /// Returns whether the inconclusive failures of the `best` alternative could cost it its lead.
    pub(crate) fn could_change_with_more_runs(&self, best: usize) -> bool {
        let inconclusive = self.alternatives[best].design.count(TargetVerdict::Undecided);
        let most_missed = self.missed_failures(best) + inconclusive;
        (0..self.alternatives.len())
            .any(|other| other != best && self.missed_failures(other) <= most_missed)
    }

    /// Returns the number of failures in which an alternative misses a target. It is 0 for all if they
    /// have different targets or conditions.
    fn missed_failures(&self, alternative: usize) -> usize {
        let has_same_targets =
            self.pairs.iter().all(|pair| !pair.redefined_respects().contains(&Respect::Targets));
        if has_same_targets && self.has_same_conditions() {
            self.alternatives[alternative].design.count(TargetVerdict::No)
        } else {
            0
        }
    }

    fn has_same_conditions(&self) -> bool {
        self.file_changes.iter().all(|changes| changes.conditions().is_empty())
    }

    fn common_harm(&self, alternative: usize) -> [u64; 2] {
        let mut faxes = [0.0; 2];
        for failure in self.failures.iter().filter(|failure| !failure.impacts.contains(&None)) {
            for (count, sum) in faxes.iter_mut().enumerate() {
                *sum += failure.impacts[alternative].map_or(0.0, |impact| impact.total(count));
            }
        }
        faxes.map(|sum| sum.round() as u64)
    }

    /// Returns the alternative whose worst failure leaves the fewest faxes undelivered, if every other
    /// alternative has clearly more in some failure, and clearly fewer in none.
    pub(crate) fn fewest_undelivered(&self) -> Option<usize> {
        let all = 0..self.alternatives.len();
        let best = all.clone().min_by(|&first, &second| {
            self.most_undelivered(first).total_cmp(&self.most_undelivered(second))
        })?;
        for other in all.filter(|&other| other != best) {
            let pair =
                PairComparison::new([&self.alternatives[other], &self.alternatives[best]], None);
            let gains =
                pair.failures.iter().any(|change| change.better_in.contains(&Respect::UNDELIVERED));
            let loses =
                pair.failures.iter().any(|change| change.worse_in.contains(&Respect::UNDELIVERED));
            if !gains || loses {
                return None;
            }
        }
        Some(best)
    }

    fn most_undelivered(&self, alternative: usize) -> f64 {
        let impacts = self.failures.iter().filter_map(|failure| failure.impacts[alternative]);
        impacts.map(|impact| impact.total(0)).fold(0.0, f64::max)
    }
}

fn find_change<'p, 'a>(
    pair: &'p PairComparison<'a>,
    name: Option<&String>,
    time: Option<Window>,
) -> Option<&'p FailureChange<'a>> {
    pair.failures.iter().find(|change| match name {
        None => change.names.is_empty() && !change.is_worst,
        Some(name) => {
            change.names.contains(name) && (change.time == time || change.time.and(time).is_none())
        }
    })
}
