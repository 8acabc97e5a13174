//! Decides whether a candidate is good enough in a failure.
//!
//! Distances from a limit are slacks: 1 is flawless, 0 is at the limit, and -1 is twice the failures
//! that the target allows.

use super::SearchError;
use super::candidate::Candidate;
use super::runs::Runs;
use crate::ordering::StableSort as _;
use crate::record::capacity::TargetResult;
use crate::record::proposal::Miss;
use crate::record::sizing::TargetVerdict;

/// A value that screening leaves undecided is worth a confirmation from this slack on.
const PROMISING_SLACK: f64 = 0.15;
/// A value with this slack is inconclusive for lack of traffic, which no change can remedy.
const FLAWLESS_SLACK: f64 = 0.9;
/// A few runs measure a miss beyond this slack well enough.
pub(super) const GROSS_SLACK: f64 = -3.0;

/// A case in which the targets must hold.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Goal {
    /// `None` for the site without a failure.
    pub(super) failure: Option<String>,
    /// The index of the only outage time that is screened. `None` for the worst of all.
    pub(super) time: Option<usize>,
    /// Whether the runs of confirmation decide, because they have contradicted the screening.
    pub(super) needs_confirmation: bool,
}

impl Goal {
    pub(super) const fn screened(failure: Option<String>) -> Self {
        Self { failure, time: None, needs_confirmation: false }
    }

    pub(super) fn miss(&self, result: TargetResult) -> Miss {
        Miss { failure: self.failure.clone(), result }
    }
}

/// The slack that may be given up for a saving.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tolerance {
    /// For a setting, a line or a channel.
    Small,
    /// For a purchase, which must at least cut a miss by a third.
    Large,
}

impl Tolerance {
    pub(super) fn at(self, slack: f64) -> f64 {
        match self {
            _ if slack >= PROMISING_SLACK => 0.2 * slack,
            Self::Small => 0.25 * (1.0 - slack),
            Self::Large => 0.5 * (2.0 - slack),
        }
    }
}

fn is_met(result: &TargetResult) -> bool {
    !result.applies || result.verdict == TargetVerdict::Yes
}

impl Runs<'_, '_> {
    /// Returns the targets that `candidate` cannot be expected to meet, each with its index.
    pub(super) fn unmet(
        &mut self,
        candidate: &Candidate,
        goal: &Goal,
    ) -> Result<Vec<(usize, TargetResult)>, SearchError> {
        let mut unmet = Vec::new();
        let results = if goal.needs_confirmation {
            self.confirm(candidate, goal.failure.as_deref())?
        } else {
            self.screen(candidate, goal)?.results
        };
        for (target, mut result) in
            results.into_iter().enumerate().filter(|(_, result)| !is_met(result))
        {
            if result.verdict == TargetVerdict::Undecided {
                if !goal.needs_confirmation {
                    result = self.measure(candidate, goal, target, self.screening_limit)?;
                }
                // With a given number of runs, an inconclusive target need not be close to its limit.
                let is_final = goal.needs_confirmation && self.replications.is_none();
                if result.mean.is_none()
                    || result.slack >= if is_final { FLAWLESS_SLACK } else { PROMISING_SLACK }
                {
                    continue;
                }
            }
            unmet.push((target, result));
        }
        Ok(unmet)
    }

    /// Returns a target that `candidate` neither clearly meets, nor serves about as well as `reference`.
    /// So a target that no design meets still keeps what can be gained for it.
    pub(super) fn shortfall(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        goal: &Goal,
        tolerance: Tolerance,
    ) -> Result<Option<Miss>, SearchError> {
        if goal.needs_confirmation {
            for (target, result) in self.unmet(candidate, goal)? {
                if self.unmet(reference, goal)?.iter().all(|(other, _)| *other != target) {
                    return Ok(Some(goal.miss(result)));
                }
            }
            return Ok(None);
        }
        let own = self.screen(candidate, goal)?;
        let mut open: Vec<_> =
            own.results.into_iter().enumerate().filter(|(_, result)| !is_met(result)).collect();
        open.stable_sort_by_key(|(target, result)| (result.verdict.rank(), *target));
        for (target, result) in open {
            let best = self.screen(reference, goal)?.results.into_iter().nth(target);
            let Some(best) = best.filter(|best| !is_met(best) || result.slack >= best.slack / 2.0)
            else {
                return Ok(Some(goal.miss(result)));
            };
            // The first runs show a large difference, and all of them a small one.
            for runs in [own.runs, self.screening_limit] {
                let [slack, best_slack] =
                    self.paired_slacks([candidate, reference], goal, target, runs)?;
                let is_final = runs == self.screening_limit || best.slack < GROSS_SLACK;
                if best_slack - slack > tolerance.at(best_slack) + if is_final { 0.0 } else { 1.0 }
                {
                    return Ok(Some(goal.miss(result)));
                }
                if is_final {
                    break;
                }
            }
        }
        Ok(None)
    }

    /// Returns the first [shortfall](Self::shortfall) in any of `goals`.
    pub(super) fn first_shortfall(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        goals: &[Goal],
    ) -> Result<Option<Miss>, SearchError> {
        for goal in goals {
            if let Some(miss) = self.shortfall(candidate, reference, goal, Tolerance::Small)? {
                return Ok(Some(miss));
            }
        }
        Ok(None)
    }

    /// Like [`Self::first_shortfall`], but a value that promises to pass is enough. This is for a
    /// saving that justifies the runs of a close confirmation.
    pub(super) fn first_clear_shortfall(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        goals: &[Goal],
        tolerance: Tolerance,
    ) -> Result<Option<Miss>, SearchError> {
        for goal in goals {
            if let Some(miss) = self.shortfall(candidate, reference, goal, tolerance)?
                && (miss.result.verdict == TargetVerdict::No
                    || !self.unmet(candidate, goal)?.is_empty())
            {
                return Ok(Some(miss));
            }
        }
        Ok(None)
    }

    /// Returns the slack of `target` for both candidates, with the same traffic.
    pub(super) fn paired_slacks(
        &mut self,
        candidates: [&Candidate; 2],
        goal: &Goal,
        target: usize,
        runs: u32,
    ) -> Result<[f64; 2], SearchError> {
        let mut slacks = [0.0; 2];
        for (slack, candidate) in slacks.iter_mut().zip(candidates) {
            *slack = self.measure(candidate, goal, target, runs)?.slack;
        }
        Ok(slacks)
    }
}
