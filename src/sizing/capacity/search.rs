//! Searches for the smallest value of a parameter that meets a target: chooses the values to try,
//! the replications for each, and the confidence of each verdict. The caller supplies the runs.

use std::ops::Range;

use crate::base::statistics::moments::Moments;
use crate::record::sizing::TargetVerdict;
use crate::scenario::verdict::met_if;
use crate::sizing::cases::evaluation::{Judge, RunLimit};

/// A bisection search over candidate values, identified by index. The search assumes that each
/// candidate performs at least as well as the ones before it.
#[derive(Clone, Debug)]
pub(crate) struct Search {
    /// The number of candidates.
    count: usize,
    /// All candidates before this index are known to miss the target.
    lower_bound: usize,
    /// The first index that is known to meet the target, or `count` if there is none yet.
    upper_bound: usize,
    /// The lowest and highest index between the bounds whose result was inconclusive.
    undecided: Option<(usize, usize)>,
    judge: Judge,
    /// The candidates that are expected to be inconclusive, followed by the expected answer.
    expected: Option<Range<usize>>,
}

impl Search {
    /// Creates a search over `count` candidates, with at most `max_replications` for each.
    pub(crate) fn new(count: usize, max_replications: u32) -> Self {
        Self {
            count,
            lower_bound: 0,
            upper_bound: count,
            undecided: None,
            judge: Judge::new(RunLimit::fixed(max_replications), 1),
            expected: None,
        }
    }

    /// Creates a search whose candidates are judged by the caller.
    pub(crate) fn among(count: usize) -> Self {
        Self::new(count, 0)
    }

    /// Sets the number of statistical tests that a candidate must pass to meet the target. The
    /// confidence level is corrected for this number.
    #[must_use]
    pub(crate) const fn with_checks(mut self, checks: usize) -> Self {
        self.judge = Judge::new(self.judge.limit(), checks);
        self
    }

    /// Makes the search start at `expected.end` and just below `expected.start`, and move away from
    /// there in growing steps.
    pub(super) fn expecting(self, expected: Range<usize>) -> Self {
        Self { expected: Some(expected), ..self }
    }

    /// Finishes the search. `evaluate` judges the candidate at an index, given the search so far.
    pub(crate) fn run<E>(
        mut self,
        evaluate: &mut dyn FnMut(usize, &Self) -> Result<TargetVerdict, E>,
    ) -> Result<Self, E> {
        while let Some(index) = self.next() {
            self.record(index, evaluate(index, &self)?);
        }
        Ok(self)
    }

    /// Returns the least of `sizes` that is enough, or else their end. The search starts at any `guess`.
    pub(crate) fn least_size<E>(
        sizes: Range<usize>,
        guess: Option<usize>,
        is_enough: &mut dyn FnMut(usize) -> Result<bool, E>,
    ) -> Result<usize, E> {
        let search = Self {
            lower_bound: sizes.start,
            upper_bound: sizes.end,
            expected: guess.map(|guess| guess..guess),
            ..Self::among(sizes.end + 1)
        };
        Ok(search.run(&mut |size, _| is_enough(size).map(met_if))?.upper_bound)
    }

    /// Returns the last index that is known to miss the target.
    pub(crate) const fn last_miss(&self) -> Option<usize> {
        self.lower_bound.checked_sub(1)
    }

    /// Returns the index to try next, or `None` when the search is finished. The last candidate is
    /// tried first, and the search ends there unless it meets the target. Then the search bisects.
    /// If some results are inconclusive, it bisects first above their range and then below it.
    pub(crate) fn next(&self) -> Option<usize> {
        let (lowest, highest) = self.undecided.unzip();
        let above = highest.map_or(self.lower_bound, |highest| highest + 1)..self.upper_bound;
        let below = self.lower_bound..lowest.unwrap_or(self.upper_bound);
        if self.upper_bound == self.count && (above.is_empty() || self.expected.is_none()) {
            let is_first_try = self.lower_bound == 0 && self.undecided.is_none();
            return is_first_try.then(|| self.count - 1);
        }
        let remaining = [above, below].into_iter().find(|remaining| !remaining.is_empty())?;
        Some(match &self.expected {
            Some(expected) => self.next_near(expected, &remaining),
            None => remaining.start.midpoint(remaining.end),
        })
    }

    /// Returns the index in `remaining` to try next, given the `expected` result.
    fn next_near(&self, expected: &Range<usize>, remaining: &Range<usize>) -> usize {
        let first = expected.start;
        let answer = expected.end;
        let ends = [Some(answer), first.checked_sub(1), answer.checked_sub(1), Some(first)];
        let middle = remaining.start.midpoint(remaining.end);
        if let Some(index) = ends.into_iter().flatten().find(|it| remaining.contains(it)) {
            index
        } else if remaining.start > answer {
            // Double the distance from the expected answer, and bisect once a step has overshot.
            let furthest = if remaining.end == self.count { self.count - 1 } else { middle };
            furthest.min(remaining.start + (remaining.start - answer).saturating_sub(2))
        } else if remaining.end < first {
            middle.max(first.saturating_sub(2 * (first - remaining.end)))
        } else {
            middle
        }
    }

    /// Records the verdict for the candidate at `index`.
    pub(crate) fn record(&mut self, index: usize, verdict: TargetVerdict) {
        let (lowest, highest) = self.undecided.unwrap_or((index, index));
        match verdict {
            TargetVerdict::Undecided => {
                self.undecided = Some((lowest.min(index), highest.max(index)));
            }
            TargetVerdict::Yes => {
                self.upper_bound = index;
                self.undecided = self.undecided.filter(|_| highest < index);
            }
            TargetVerdict::No => {
                self.lower_bound = index + 1;
                self.undecided = self.undecided.filter(|_| lowest > index);
            }
        }
    }

    /// Returns the first index that is known to meet the target; `None` if there is none or the
    /// search is unfinished.
    pub(crate) fn answer(&self) -> Option<usize> {
        (self.next().is_none() && self.upper_bound < self.count).then_some(self.upper_bound)
    }

    /// Returns the first index that is known to meet the target, even if the search is unfinished.
    pub(crate) fn best_so_far(&self) -> Option<usize> {
        (self.upper_bound < self.count).then_some(self.upper_bound)
    }

    /// Returns the indices below the answer that may also meet the target. All indices before this
    /// range are known to miss it.
    pub(crate) fn undecided(&self) -> Range<usize> {
        self.lower_bound..self.upper_bound
    }

    /// Returns the replication counts at which a candidate is evaluated.
    pub(crate) fn checkpoints(&self) -> impl Iterator<Item = u32> {
        self.judge.checkpoints()
    }

    /// Tests whether a mean is below its limit if `wants_less`, or above it otherwise. `excess`
    /// holds the moments of each replication's value minus the limit. The confidence level is
    /// corrected for multiple testing, so that it applies to the answer of a search as a whole.
    pub(crate) fn evaluate(&self, excess: &Moments, wants_less: bool) -> TargetVerdict {
        self.judge.test_after(excess.count() as usize).compare(excess, wants_less)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::MetricClaim;

    use crate::scenario::{self, Overrides};
    use proptest::prelude::*;

    /// Searches `count` candidates, of which those from `threshold` on meet the target. Returns the
    /// answer and the indices tried.
    fn search(count: usize, threshold: usize) -> (Option<usize>, Vec<usize>) {
        let mut search = Search::new(count, 100);
        let mut tried = Vec::new();
        while let Some(index) = search.next() {
            tried.push(index);
            let verdict = if index >= threshold { TargetVerdict::Yes } else { TargetVerdict::No };
            search.record(index, verdict);
        }
        (search.answer(), tried)
    }

    #[test]
    fn last_candidate_is_tried_first() {
        assert_eq!(search(1, 0), (Some(0), vec![0]));
        assert_eq!(search(1, 1), (None, vec![0]));
        assert_eq!(search(8, 9), (None, vec![7]));
        assert_eq!(search(8, 3), (Some(3), vec![7, 3, 1, 2]));
    }

    /// Searches `count` candidates, of which those before `misses_below` miss the target and those
    /// from `meets_from` on meet it. Returns the answer, the inconclusive range and the number of
    /// tries.
    fn search_with_inconclusive_range(
        count: usize,
        misses_below: usize,
        meets_from: usize,
    ) -> (Option<usize>, Range<usize>, usize) {
        let mut search = Search::new(count, 100);
        let mut tries = 0;
        while let Some(index) = search.next() {
            tries += 1;
            search.record(
                index,
                match index {
                    _ if index < misses_below => TargetVerdict::No,
                    _ if index < meets_from => TargetVerdict::Undecided,
                    _ => TargetVerdict::Yes,
                },
            );
        }
        (search.answer(), search.undecided(), tries)
    }

    #[test]
    fn inconclusive_range_is_reported_with_the_answer() {
        assert_eq!(search_with_inconclusive_range(26, 13, 14), (Some(14), 13..14, 6));
        assert_eq!(search_with_inconclusive_range(8, 0, 7), (Some(7), 0..7, 6));
        assert_eq!(search_with_inconclusive_range(8, 2, 8), (None, 0..8, 1));
    }

    fn claim(text: &str) -> MetricClaim {
        let office = "length = \"1 h\"\n[lans.lan]\n[servers.s]\nlan = \"lan\"\n";
        let loaded = scenario::parse("office.toml", office, &Overrides::default()).unwrap();
        loaded.claim(text).unwrap()
    }

    #[test]
    fn values_equal_to_the_limit_meet_only_inclusive_targets() {
        let search = Search::new(4, 30);
        let holds = |claim: &MetricClaim, excess: &Moments| {
            search.judge.test_after(excess.count() as usize).holds(claim, excess)
        };
        // Each sample in this test holds the excess of each run's value over the limit.
        let at_limit: Moments = [0.0; 15].into_iter().collect();
        for (text, verdict) in [
            ("late <= 2", TargetVerdict::Yes),
            ("late < 2", TargetVerdict::No),
            ("late >= 2", TargetVerdict::Yes),
            ("late > 2", TargetVerdict::No),
        ] {
            assert_eq!(holds(&claim(text), &at_limit), verdict, "{text}");
        }
        let too_few_runs: Moments = [0.0; 3].into_iter().collect();
        assert_eq!(holds(&claim("late <= 2"), &too_few_runs), TargetVerdict::Undecided);
        // A non-negative metric has a positive mean as soon as one run is positive.
        let one_positive: Moments = [0.0, 0.0, 1.0].into_iter().collect();
        assert_eq!(holds(&claim("late <= 0"), &one_positive), TargetVerdict::No);
        assert_eq!(holds(&claim("late <= 2"), &one_positive), TargetVerdict::Undecided);
    }

    #[test]
    fn checkpoints_grow_geometrically_up_to_the_maximum() {
        assert_eq!(Search::new(4, 30).checkpoints().collect::<Vec<_>>(), [10, 15, 22, 30]);
        assert_eq!(Search::new(4, 5).checkpoints().collect::<Vec<_>>(), [5]);
    }

    #[test]
    fn mean_far_from_the_limit_is_conclusive() {
        let search = Search::new(4, 30);
        // The samples hold each run's value minus the limit. `true` asks for a mean below the
        // limit.
        let near: Moments = [-0.1, 0.1, -0.2, 0.3].into_iter().collect();
        assert_eq!(search.evaluate(&near, true), TargetVerdict::Undecided);
        let far: Moments = (0..30).map(|it| -5.0 + f64::from(it % 3)).collect();
        assert_eq!(
            (search.evaluate(&far, true), search.evaluate(&far, false)),
            (TargetVerdict::Yes, TargetVerdict::No)
        );
        // A run in which the measured event never occurs is 0.01 below a limit of 1 %. Such runs
        // are conclusive only when there are enough of them.
        let no_events: Moments = [-0.01; 5].into_iter().collect();
        assert_eq!(search.evaluate(&no_events, true), TargetVerdict::Undecided);
        let no_events: Moments = [-0.01; 15].into_iter().collect();
        assert_eq!(search.evaluate(&no_events, true), TargetVerdict::Yes);
    }

    proptest! {
        #[test]
        fn finds_the_first_passing_candidate(count in 1_usize..200, threshold in 0_usize..220) {
            let (answer, tried) = search(count, threshold);
            prop_assert_eq!(answer, (threshold < count).then_some(threshold));
            prop_assert!(tried.len() <= count.ilog2() as usize + 2);
        }

        #[test]
        fn any_expectation_leads_to_the_same_answer(
            count in 1_usize..200, bounds in [0_usize..220, 0_usize..220],
            expected in [0_usize..200, 0_usize..200], is_right in any::<bool>(),
        ) {
            let range = |[a, b]: [usize; 2]| a.min(b).min(count)..a.max(b).min(count);
            let undecided = range(bounds);
            let expected = if is_right { undecided.clone() } else { range(expected) };
            let mut search = Search::new(count, 100).expecting(expected);
            let mut conclusive_tries = 0;
            while let Some(index) = search.next() {
                conclusive_tries += usize::from(!undecided.contains(&index));
                let verdict = match index {
                    _ if index < undecided.start => TargetVerdict::No,
                    _ if index < undecided.end => TargetVerdict::Undecided,
                    _ => TargetVerdict::Yes,
                };
                search.record(index, verdict);
            }
            prop_assert_eq!(search.answer(), (undecided.end < count).then_some(undecided.end));
            if search.answer().is_some() {
                prop_assert_eq!(search.undecided(), undecided);
            }
            let max_tries = if is_right { 2 } else { 4 * count.ilog2() as usize + 4 };
            prop_assert!(conclusive_tries <= max_tries);
        }

        #[test]
        fn finds_the_whole_inconclusive_range(
            count in 1_usize..200, a in 0_usize..200, b in 0_usize..200,
        ) {
            let misses_below = a.min(b).min(count - 1);
            let meets_from = a.max(b).min(count - 1);
            let (answer, undecided, tries) =
                search_with_inconclusive_range(count, misses_below, meets_from);
            prop_assert_eq!((answer, undecided), (Some(meets_from), misses_below..meets_from));
            prop_assert!(tries <= 2 * count.ilog2() as usize + 3);
        }
    }
}
