//! An answer that grows with every run, for somebody who waits for it: first with the number of lines or channels there is, then
//! with others. All numbers meet the same random numbers, and runs that are known serve the next question about the same site.

use std::collections::BTreeMap;
use std::convert::Infallible;

use super::planner::DRAWN;
use super::trial::SHOWN;
use super::watch::Seen;
use super::{Question, Run, Work, answer, first_answer};
use crate::experiment::criteria::Criteria;
use crate::experiment::sampling::Sample;
use crate::record::capacity::CapacityPlan;

/// Runs of each number on a curve before it is looked for how many are needed.
const SKETCHED: u64 = 2;

/// The runs of one site.
pub(crate) struct Known {
    /// The criteria that define the values of each run.
    criteria: Criteria,
    /// By the number of lines or channels and the seed.
    runs: BTreeMap<(u32, u64), Seen>,
}

impl Known {
    /// How many runs of a number are known, from the first seed on.
    fn runs_of(&self, number: u32) -> u32 {
        (1..=u32::MAX).take_while(|seed| self.runs.contains_key(&(number, (*seed).into()))).count()
            as u32
    }

    /// For each target, its value in the window where that is worst, over these numbers: from as many runs of each.
    fn curves(&self, numbers: &[u32]) -> Vec<Vec<(u32, f64)>> {
        let runs: u64 =
            numbers.iter().map(|&number| self.runs_of(number)).min().unwrap_or(0).into();
        let Criteria { claims, checks, .. } = &self.criteria;
        let point = |target: usize, number: u32| {
            let means = self.criteria.checks_of(target).filter_map(|check| {
                let mut values = (1..=runs).map(|seed| self.runs[&(number, seed)].as_ref());
                Sample::new(&checks[check], &mut values).above(0.0).mean()
            });
            Some((
                number,
                means.reduce(if claims[target].is_upper_bound() { f64::max } else { f64::min })?,
            ))
        };
        let curve = |target| numbers.iter().filter_map(|&number| point(target, number)).collect();
        (0..claims.len()).map(curve).collect()
    }
}

/// An answer that grows.
pub(crate) struct Growing {
    question: Question,
    /// The numbers on curves.
    drawn: Vec<u32>,
    have: u32,
    known: Known,
    /// The answer, once it is there.
    whole: Option<CapacityPlan>,
}

impl Growing {
    /// An answer about one situation with one case, with curves over these numbers, and what is known of other runs.
    pub(crate) fn new(question: Question, drawn: Vec<u32>, known: Option<Known>) -> Self {
        let criteria = question.situations[0].criteria.clone();
        let known = known.unwrap_or(Known { criteria, runs: BTreeMap::new() });
        let question = Question { curves: false, explores: false, prices: None, ..question };
        Self { have: question.have(), question, drawn, known, whole: None }
    }

    /// What is known of all runs.
    pub(crate) fn into_known(self) -> Known {
        self.known
    }

    /// Makes the run that tells most of what is not known; none if all is known.
    pub(crate) fn run(&mut self) -> bool {
        let Some((number, seed)) = self.next() else { return false };
        let situation = &self.question.situations[0];
        let mut scenario = situation.scenario().clone();
        self.question.supply.give(&mut scenario, number);
        scenario.seed = seed;
        let run = situation.watch(&Run { case: 0, scenario }, &mut || true);
        self.known.runs.insert((number, seed), run.expect("nobody stops it"));
        true
    }

    /// The run that is made next: number and seed.
    fn next(&mut self) -> Option<(u32, u64)> {
        let lacks = |numbers: &[u32], runs: u64| {
            let all = (1..=runs).flat_map(|seed| numbers.iter().map(move |number| (*number, seed)));
            all.into_iter().find(|run| !self.known.runs.contains_key(run))
        };
        let first = lacks(&[self.have], SHOWN.into()).or_else(|| lacks(&self.drawn, SKETCHED));
        if first.is_some() {
            return first;
        }
        if self.whole.is_none() {
            match self.as_far_as_known() {
                Ok(whole) => self.whole = Some(whole),
                Err(lacking) => return Some(lacking),
            }
        }
        lacks(&self.drawn, DRAWN.into())
    }

    /// The answer, or the first run that it lacks.
    fn as_far_as_known(&self) -> Result<CapacityPlan, (u32, u64)> {
        let supply = &self.question.supply;
        let mut runs = |_: &str, wanted: &[Run], _: Work<'_>| {
            let seen = wanted.iter().map(|Run { scenario, .. }| {
                let run = (supply.have(scenario), scenario.seed);
                self.known.runs.get(&run).cloned().ok_or(run)
            });
            seen.collect()
        };
        answer(&self.question, &mut runs)
    }

    /// How many runs were made with the number there is.
    pub(crate) fn runs(&self) -> u32 {
        self.known.runs_of(self.have)
    }

    /// The answer, or what of it is known after a run or more; whether that is all.
    pub(crate) fn answer(&self) -> (CapacityPlan, bool) {
        if let Some(whole) = &self.whole {
            return (whole.clone(), true);
        }
        let mut runs = |_: &str, wanted: &[Run], _: Work<'_>| {
            let seen =
                wanted.iter().map(|run| self.known.runs[&(self.have, run.scenario.seed)].clone());
            Ok::<_, Infallible>(seen.collect())
        };
        let Ok(answer) = first_answer(&self.question, self.runs(), &mut runs);
        (answer, false)
    }

    /// For each target, what is measured of it over the numbers on curves: means of as many runs of each.
    pub(crate) fn curves(&self) -> Vec<Vec<(u32, f64)>> {
        self.curves_of(&self.known)
    }

    /// The same by the runs of another site with the same targets.
    pub(crate) fn curves_of(&self, known: &Known) -> Vec<Vec<(u32, f64)>> {
        known.curves(&self.drawn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::experiment::answer::tests::{ask, callers, question};
    use crate::record::sizing::TargetVerdict;

    #[test]
    fn it_grows_into_the_answer_that_is_found_at_once() {
        let text = callers(8, "120 /h", "redials = 0");
        let whole = ask(&question(&text, &["calls.busy <= 5 %"], &[]));
        let mut growing =
            Growing::new(question(&text, &["calls.busy <= 5 %"], &[]), vec![4, 8], None);
        assert!(growing.run());
        let (first, is_whole) = growing.answer();
        assert_eq!(
            (first.situations[0].present.met, first.situations[0].present.runs, is_whole),
            (TargetVerdict::Undecided, 1, false)
        );
        while growing.run() {}
        assert_eq!(growing.answer(), (whole, true));
        let [busy] = &growing.curves()[..] else { panic!("one target") };
        assert!(busy[0].0 == 4 && busy[0].1 > busy[1].1, "{busy:?}");
        // The next question about the same site has nothing to run.
        let known = growing.into_known();
        assert!(
            !Growing::new(question(&text, &["calls.busy <= 5 %"], &[]), vec![4, 8], Some(known))
                .run()
        );
    }
}
