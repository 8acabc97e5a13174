//! Sequential sampling: replications of one candidate are added until its targets are decided. The caller supplies the runs.

use super::sizing::Search;
use crate::record::sizing::Met;
use crate::scenario::Claim;
use crate::statistics::moments::Moments;

/// A target, with the positions of its values in the result of a run.
#[derive(Clone, Debug)]
pub(crate) struct Check {
    pub(crate) claim: Claim,
    pub(crate) value: usize,
    /// Runs in which this count is zero say nothing about the target.
    pub(crate) offered: Option<usize>,
}

/// Makes runs, each given by its case and its replication (from 1), and returns their results in that order.
pub(crate) type Sampler<'s, R, E> = &'s mut dyn FnMut(&[(usize, u32)]) -> Result<Vec<R>, E>;

/// The runs of one candidate in several cases, of which the worst counts.
#[derive(Clone, Debug)]
pub(crate) struct Trial<R> {
    checks: Vec<Check>,
    /// By case, then by replication.
    runs: Vec<Vec<R>>,
    /// By case, then by check.
    verdicts: Vec<Vec<Met>>,
}

impl<R: AsRef<[Option<f64>]>> Trial<R> {
    /// A trial without any run.
    pub(crate) fn new(checks: Vec<Check>, cases: usize) -> Self {
        let verdicts = vec![vec![Met::Undecided; checks.len()]; cases];
        Self { checks, runs: (0..cases).map(|_| Vec::new()).collect(), verdicts }
    }

    /// The results of a case.
    pub(crate) fn runs(&self, case: usize) -> &[R] {
        &self.runs[case]
    }

    /// Brings each of these cases up to `count` replications.
    pub(crate) fn extend<E>(
        &mut self,
        cases: &[usize],
        count: u32,
        sample: Sampler<'_, R, E>,
    ) -> Result<(), E> {
        let all = (1..=count).flat_map(|number| cases.iter().map(move |&case| (case, number)));
        let missing: Vec<_> =
            all.filter(|&(case, number)| number as usize > self.runs[case].len()).collect();
        if !missing.is_empty() {
            for (&(case, _), run) in missing.iter().zip(sample(&missing)?) {
                self.runs[case].push(run);
            }
        }
        Ok(())
    }

    /// Samples until all checks are met, one is missed, or the undecided cases have had all their replications.
    pub(crate) fn decide<E>(
        &mut self,
        search: &Search,
        sample: Sampler<'_, R, E>,
    ) -> Result<Met, E> {
        for count in search.looks() {
            if self.verdict() != Met::Undecided {
                break;
            }
            let is_open = |case: &usize| self.verdicts[*case].contains(&Met::Undecided);
            let open: Vec<_> = (0..self.runs.len()).filter(is_open).collect();
            self.extend(&open, count, sample)?;
            self.judge(search);
        }
        Ok(self.verdict())
    }

    /// Judges the undecided checks by all runs so far.
    pub(crate) fn judge(&mut self, search: &Search) {
        for case in 0..self.runs.len() {
            for (number, check) in self.checks.iter().enumerate() {
                if self.verdicts[case][number] == Met::Undecided {
                    let above = self.values(case, number).map(|it| it - check.claim.limit);
                    self.verdicts[case][number] = search.holds(&check.claim, &above.collect());
                }
            }
        }
    }

    /// The worst verdict of all checks in all cases.
    pub(crate) fn verdict(&self) -> Met {
        let all = self.verdicts.iter().flatten().copied();
        all.min_by_key(|met| rank(*met)).unwrap_or(Met::Undecided)
    }

    /// The verdict of a check in a case.
    pub(crate) fn verdict_of(&self, case: usize, check: usize) -> Met {
        self.verdicts[case][check]
    }

    /// The first check that is missed in the first case that misses any.
    pub(crate) fn first_missed(&self) -> Option<usize> {
        self.verdicts.iter().find_map(|case| case.iter().position(|met| *met == Met::No))
    }

    /// The values of a check in a case.
    pub(crate) fn moments(&self, case: usize, check: usize) -> Moments {
        self.values(case, check).collect()
    }

    fn values(&self, case: usize, check: usize) -> impl Iterator<Item = f64> {
        let Check { value, offered, .. } = self.checks[check];
        let runs = self.runs[case].iter().map(R::as_ref);
        let runs = runs.filter(move |run| offered.is_none_or(|at| run[at] > Some(0.0)));
        runs.filter_map(move |run| run[value])
    }

    /// The case in which a check fares worst.
    pub(crate) fn worst_case(&self, check: usize) -> usize {
        let claim = &self.checks[check].claim;
        let margin = |case: usize| {
            let above = self.moments(case, check).mean().map_or(0.0, |it| it - claim.limit);
            if claim.wants_less() { -above } else { above }
        };
        let worst = (0..self.runs.len()).min_by(|&one, &other| {
            let [first, second] = [one, other].map(|case| rank(self.verdicts[case][check]));
            first.cmp(&second).then(margin(one).total_cmp(&margin(other)))
        });
        worst.unwrap_or(0)
    }
}

/// Orders verdicts from worst to best.
const fn rank(met: Met) -> u8 {
    match met {
        Met::No => 0,
        Met::Undecided => 1,
        Met::Yes => 2,
    }
}
