//! The least of a thing with which a target is met: which values are tried, how often each is run, and how
//! sure the answer is. Knows no files and no screens.

use std::ops::Range;

use super::stopping::FEWEST;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Comparison, MetricClaim};
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::statistics::moments::Moments;
use crate::statistics::significance::{self, Difference, PairedVerdict};

/// A search among values of which each serves the target at least as well as the ones before it.
#[derive(Clone, Debug)]
pub struct Search {
    /// How many values there are.
    count: usize,
    /// The first that is not known to miss the target.
    first: usize,
    /// The least that is known to meet it; as many as there are when none is.
    least: usize,
    /// The lowest and the highest between these that was tried and is not decided.
    undecided: Option<(usize, usize)>,
    /// Replications of each value, at most.
    most: u32,
    /// What is asked of each value: all of it is to hold.
    questions: usize,
}

impl Search {
    /// A search among so many values, with so many replications of each at most.
    pub fn new(count: usize, most: u32) -> Self {
        Self { count, first: 0, least: count, undecided: None, most, questions: 1 }
    }

    /// The same, where a value meets the target only when so many things hold of it.
    #[must_use]
    pub const fn with_questions(self, questions: usize) -> Self {
        Self { questions, ..self }
    }

    /// The value that is to be tried next: the last first, then by halves, above what is not decided and then
    /// below it. `None` when there is nothing more to find.
    pub fn next(&self) -> Option<usize> {
        if self.least == self.count {
            let is_first = self.first == 0 && self.undecided.is_none();
            return is_first.then(|| self.count - 1);
        }
        let (lowest, highest) = self.undecided.unzip();
        let above = highest.map_or(self.first, |highest| highest + 1)..self.least;
        let below = self.first..lowest.unwrap_or(self.least);
        let left = [above, below].into_iter().find(|left| !left.is_empty())?;
        Some(left.start.midpoint(left.end))
    }

    /// What came of that value.
    pub fn tried(&mut self, value: usize, met: TargetVerdict) {
        let (lowest, highest) = self.undecided.unwrap_or((value, value));
        match met {
            TargetVerdict::Undecided => {
                self.undecided = Some((lowest.min(value), highest.max(value)))
            }
            TargetVerdict::Yes => {
                self.least = value;
                self.undecided = self.undecided.filter(|_| highest < value);
            }
            TargetVerdict::No => {
                self.first = value + 1;
                self.undecided = self.undecided.filter(|_| lowest > value);
            }
        }
    }

    /// The least value that is known to meet the target.
    pub fn answer(&self) -> Option<usize> {
        (self.next().is_none() && self.least < self.count).then_some(self.least)
    }

    /// The least value so far that is known to meet the target.
    pub(crate) fn answer_so_far(&self) -> Option<usize> {
        (self.least < self.count).then_some(self.least)
    }

    /// Smaller values than the answer that may meet the target, too: the one before them is known to miss it.
    pub fn undecided(&self) -> Range<usize> {
        self.first..self.least
    }

    /// The numbers of replications at which a value is judged.
    pub fn looks(&self) -> impl Iterator<Item = u32> {
        let most = self.most;
        std::iter::successors(Some(FEWEST.min(most)), move |&made| {
            (made < most).then(|| (made + made / 2).min(most))
        })
    }

    /// What replications say of a claim about their mean, of which these are the distances above the limit.
    /// Where all are at the limit itself it depends on whether that is allowed.
    pub fn holds(&self, claim: &MetricClaim, above: &Moments) -> TargetVerdict {
        let is_limit_allowed = matches!(claim.comparison, Comparison::AtMost | Comparison::AtLeast);
        let wants_less = claim.is_upper_bound();
        // No measure is below zero: one run above it is enough.
        if claim.limit == 0.0 && wants_less && above.mean().is_some_and(|mean| mean > 0.0) {
            return TargetVerdict::No;
        }
        if (above.mean(), above.variance()) == (Some(0.0), Some(0.0)) {
            // As sure as with any other value that all runs have.
            let all = (0..above.count()).map(|_| 1.0).collect();
            return self.judge(&all, !is_limit_allowed);
        }
        self.judge(above, wants_less)
    }

    /// What replications say, of which these are the distances above the limit. All answers of a search hold at
    /// once at the usual level, however often it looks.
    pub fn judge(&self, above: &Moments, wants_less: bool) -> TargetVerdict {
        let found = self.difference(above);
        match (found.map(|Difference { verdict, .. }| verdict), wants_less) {
            (Some(PairedVerdict::Less), true) | (Some(PairedVerdict::More), false) => {
                TargetVerdict::Yes
            }
            (Some(PairedVerdict::More), true) | (Some(PairedVerdict::Less), false) => {
                TargetVerdict::No
            }
            _ => TargetVerdict::Undecided,
        }
    }

    /// How far a mean has to be from the limit to be decided.
    pub(crate) fn margin(&self, values: &Moments) -> Option<f64> {
        let interval = self.difference(values)?.interval?;
        Some((interval.high - interval.low) / 2.0)
    }

    fn difference(&self, values: &Moments) -> Option<Difference> {
        let tries = 2 * self.count.ilog2() as usize + 3;
        significance::difference(
            values,
            DEFAULT_CONFIDENCE,
            tries * self.looks().count() * self.questions,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{self, Overrides};
    use proptest::prelude::*;

    /// The answer where every value from `threshold` on meets the target, and what was tried.
    fn search(count: usize, threshold: usize) -> (Option<usize>, Vec<usize>) {
        let mut search = Search::new(count, 100);
        let mut tried = Vec::new();
        while let Some(value) = search.next() {
            tried.push(value);
            let met = if value >= threshold { TargetVerdict::Yes } else { TargetVerdict::No };
            search.tried(value, met);
        }
        (search.answer(), tried)
    }

    #[test]
    fn the_last_is_tried_first() {
        assert_eq!(search(1, 0), (Some(0), vec![0]));
        assert_eq!(search(1, 1), (None, vec![0]));
        assert_eq!(search(8, 9), (None, vec![7]));
        assert_eq!(search(8, 3), (Some(3), vec![7, 3, 1, 2]));
    }

    /// The values that may be the least where those before `fails` miss the target, and those from `meets` on
    /// meet it.
    fn undecided(count: usize, fails: usize, meets: usize) -> (Option<usize>, Range<usize>, usize) {
        let mut search = Search::new(count, 100);
        let mut tries = 0;
        while let Some(value) = search.next() {
            tries += 1;
            search.tried(
                value,
                match value {
                    _ if value < fails => TargetVerdict::No,
                    _ if value < meets => TargetVerdict::Undecided,
                    _ => TargetVerdict::Yes,
                },
            );
        }
        (search.answer(), search.undecided(), tries)
    }

    #[test]
    fn what_is_not_decided_stands_beside_the_answer() {
        assert_eq!(undecided(26, 13, 14), (Some(14), 13..14, 6));
        assert_eq!(undecided(8, 0, 7), (Some(7), 0..7, 6));
        assert_eq!(undecided(8, 2, 8), (None, 0..8, 1));
    }

    fn claim(text: &str) -> MetricClaim {
        let office = "length = \"1 h\"\n[lans.lan]\n[servers.s]\nlan = \"lan\"\n";
        let loaded = scenario::parse("office.toml", office, &Overrides::default()).unwrap();
        loaded.claim(text).unwrap()
    }

    #[test]
    fn a_limit_that_every_run_has_is_met_where_it_is_allowed() {
        let search = Search::new(4, 30);
        let at_limit: Moments = [0.0; 15].into_iter().collect();
        for (text, met) in [
            ("late <= 2", TargetVerdict::Yes),
            ("late < 2", TargetVerdict::No),
            ("late >= 2", TargetVerdict::Yes),
            ("late > 2", TargetVerdict::No),
        ] {
            assert_eq!(search.holds(&claim(text), &at_limit), met, "{text}");
        }
        let few: Moments = [0.0; 3].into_iter().collect();
        assert_eq!(search.holds(&claim("late <= 2"), &few), TargetVerdict::Undecided);
        // What is never below zero is above it in the mean when it is in one run.
        let once: Moments = [0.0, 0.0, 1.0].into_iter().collect();
        assert_eq!(search.holds(&claim("late <= 0"), &once), TargetVerdict::No);
        assert_eq!(search.holds(&claim("late <= 2"), &once), TargetVerdict::Undecided);
    }

    #[test]
    fn it_is_judged_at_few_numbers_of_replications() {
        assert_eq!(Search::new(4, 30).looks().collect::<Vec<_>>(), [10, 15, 22, 30]);
        assert_eq!(Search::new(4, 5).looks().collect::<Vec<_>>(), [5]);
    }

    #[test]
    fn what_is_far_from_the_limit_is_decided() {
        let search = Search::new(4, 30);
        let near: Moments = [-0.1, 0.1, -0.2, 0.3].into_iter().collect();
        assert_eq!(search.judge(&near, true), TargetVerdict::Undecided);
        let far: Moments = (0..30).map(|it| -5.0 + f64::from(it % 3)).collect();
        assert_eq!(
            (search.judge(&far, true), search.judge(&far, false)),
            (TargetVerdict::Yes, TargetVerdict::No)
        );
        // Runs in which nothing happens at all say something only when there are enough of them.
        let never: Moments = [-0.01; 5].into_iter().collect();
        assert_eq!(search.judge(&never, true), TargetVerdict::Undecided);
        let never: Moments = [-0.01; 15].into_iter().collect();
        assert_eq!(search.judge(&never, true), TargetVerdict::Yes);
    }

    proptest! {
        #[test]
        fn the_least_is_found(count in 1_usize..200, threshold in 0_usize..220) {
            let (answer, tried) = search(count, threshold);
            prop_assert_eq!(answer, (threshold < count).then_some(threshold));
            prop_assert!(tried.len() <= count.ilog2() as usize + 2);
        }

        #[test]
        fn all_that_is_not_decided_is_found(
            count in 1_usize..200, one in 0_usize..200, other in 0_usize..200,
        ) {
            let (fails, meets) = (one.min(other).min(count - 1), one.max(other).min(count - 1));
            let (answer, between, tries) = undecided(count, fails, meets);
            prop_assert_eq!((answer, between), (Some(meets), fails..meets));
            prop_assert!(tries <= 2 * count.ilog2() as usize + 3);
        }
    }
}
