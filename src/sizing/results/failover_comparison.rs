//! The failures of all alternatives side by side. An alternative is a policy, a file, or a file under
//! one of several policies.

use super::failover::{FailoverFindings, Impact};
use super::failover_ranking::{FailoverLead, FailoverRanking};
use super::failure_changes::{
    FailoverAlternative, FailureChange, PairComparison, Trend, match_failures, tried_failure,
};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::record::file_changes::{Condition, FileChanges};
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;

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
    /// `None` if the files have different traffic or remote fax machines.
    pub(crate) ranking: Option<FailoverRanking>,
}

impl<'a> FailoverComparison<'a> {
    /// There must be at least two `alternatives`.
    pub(crate) fn new(
        alternatives: Vec<FailoverAlternative<'a>>,
        file_changes: &'a [FileChanges],
    ) -> Self {
        let policies = alternatives[0].findings.policies.len();
        let mut pairs = Vec::new();
        for (index, own) in alternatives.iter().enumerate().skip(1) {
            let files = (index / policies).checked_sub(1).map(|file| &file_changes[file]);
            let baseline = if files.is_some() { index % policies } else { 0 };
            pairs.push(PairComparison::new([&alternatives[baseline], own], files));
        }
        let designs: Vec<_> = alternatives.iter().map(|alternative| alternative.design).collect();
        let mut conditions = file_changes.iter().flat_map(FileChanges::conditions);
        let has_other_work = conditions
            .any(|condition| matches!(condition, Condition::Traffic | Condition::RemoteMachines));
        let ranking = (!has_other_work).then(|| FailoverRanking::new(&alternatives));
        let mut comparison =
            Self { alternatives, file_changes, pairs, failures: Vec::new(), ranking };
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

    /// Returns the indices of the alternatives from the best down, or as they were given if they have no order.
    pub(crate) fn order(&self) -> Vec<usize> {
        match &self.ranking {
            Some(ranking) => ranking.order.iter().map(|placing| placing.alternative).collect(),
            None => (0..self.alternatives.len()).collect(),
        }
    }

    pub(crate) fn winners_lead(&self) -> Option<FailoverLead> {
        self.ranking.as_ref()?.lead
    }

    /// Returns the pair to lead with. Pairs that differ come first, and among them pairs of files. Then
    /// the order of the alternatives decides.
    pub(crate) fn leading_pair(&self) -> &PairComparison<'a> {
        let later = self.order().into_iter().filter_map(|alternative| alternative.checked_sub(1));
        let pairs = later.map(|index| &self.pairs[index]);
        let leading = pairs.min_by_key(|pair| (pair.balances().is_empty(), pair.files.is_none()));
        leading.expect("there are two alternatives")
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
