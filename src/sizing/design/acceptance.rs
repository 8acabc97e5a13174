//! Decides whether a candidate is good enough in a case.
//!
//! Distances from a limit are slacks: 1 is flawless, 0 is at the limit, and -1 is twice the failures
//! that the target allows.

use super::binding::Case;
use super::candidate::Candidate;
use super::screening::{Effort, Screening};
use super::{Search, SearchError};
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::evaluation::judge::GROSS_SLACK;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::Impact;
use crate::sizing::results::proposal::Miss;

/// A value that screening leaves undecided is worth a confirmation from this slack on.
const PROMISING_SLACK: f64 = 0.15;
/// A value with this slack is inconclusive for lack of traffic, which no change can remedy.
const FLAWLESS_SLACK: f64 = 0.9;

/// What a candidate may give up, compared with a dearer one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tolerance {
    /// For a setting, a line or a channel. Each target must be clearly met, or served about as well.
    Small,
    /// Like `Small`, but a value that promises to pass is enough. This is for a saving that justifies the
    /// runs of a close confirmation.
    Promising,
    /// Like `Promising`, for a purchase. That must at least cut a miss by a third.
    Large,
}

impl Tolerance {
    /// Returns the slack that may be given up, if the dearer candidate has this `slack`.
    pub(super) fn at(self, slack: f64) -> f64 {
        match self {
            _ if slack >= PROMISING_SLACK => 0.2 * slack,
            Self::Small | Self::Promising => 0.25 * (1.0 - slack),
            Self::Large => 0.5 * (2.0 - slack),
        }
    }
}

pub(super) fn is_met(result: &TargetResult) -> bool {
    !result.applies || result.verdict == TargetVerdict::Yes
}

impl Search<'_, '_> {
    pub(super) fn screen(
        &mut self,
        candidate: &Candidate,
        case: &Case,
        effort: Effort,
    ) -> Result<Screening, SearchError> {
        self.screener.screen(candidate, case, effort, &mut self.runs)
    }

    /// Returns the slack of `target` for both candidates, with the same traffic.
    pub(super) fn paired_slacks(
        &mut self,
        [first, second]: [&Candidate; 2],
        case: &Case,
        target: usize,
        effort: Effort,
    ) -> Result<[f64; 2], SearchError> {
        let first = self.screen(first, case, effort)?.results[target].slack;
        let second = self.screen(second, case, effort)?.results[target].slack;
        Ok([first, second])
    }

    /// Returns the targets that `candidate` cannot be expected to meet, each with its index.
    pub(super) fn unmet(
        &mut self,
        candidate: &Candidate,
        case: &Case,
    ) -> Result<Vec<(usize, TargetResult)>, SearchError> {
        if case.in_structure(&candidate.structure).is_none() {
            return Ok(Vec::new());
        }
        if case.needs_confirmation() {
            let impact =
                self.confirmer.impact(candidate, case.failure.as_deref(), &mut self.runs)?;
            return Ok(self.unconfirmed(&impact));
        }
        let mut unmet = Vec::new();
        let results = self.screen(candidate, case, Effort::Verdict)?.results;
        for (target, mut result) in results.into_iter().enumerate() {
            if is_met(&result) {
                continue;
            }
            if result.verdict == TargetVerdict::Undecided {
                let all_runs = Effort::Runs(self.screener.limit);
                result = self.screen(candidate, case, all_runs)?.results.swap_remove(target);
                if result.mean.is_none() || result.slack >= PROMISING_SLACK {
                    continue;
                }
            }
            unmet.push((target, result));
        }
        Ok(unmet)
    }

    /// Returns the targets that a design must yet meet, given its `impact` in confirmation.
    pub(super) fn unconfirmed(&self, impact: &Impact) -> Vec<(usize, TargetResult)> {
        // With a given number of runs, an inconclusive target need not be close to its limit.
        let least_slack =
            if self.confirmer.replications.is_none() { FLAWLESS_SLACK } else { PROMISING_SLACK };
        let mut unmet: Vec<_> = impact.targets.iter().cloned().enumerate().collect();
        unmet.retain(|(_, result)| {
            let is_excused = result.verdict == TargetVerdict::Undecided
                && (result.mean.is_none() || result.slack >= least_slack);
            !is_met(result) && !is_excused
        });
        unmet
    }

    /// Returns a target that `candidate` neither meets in `case`, nor serves about as well as `reference`.
    /// So a target that no design meets still keeps what can be gained for it.
    pub(super) fn shortfall(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        case: &Case,
        tolerance: Tolerance,
    ) -> Result<Option<Miss>, SearchError> {
        if case.needs_confirmation() {
            return self.confirmed_shortfall(candidate, reference, case);
        }
        let Some(result) = self.worse_target(candidate, reference, case, tolerance)? else {
            return Ok(None);
        };
        let miss = case.miss(result);
        let is_excused = miss.result.verdict == TargetVerdict::Undecided
            && match tolerance {
                Tolerance::Small => self.site_meets(&miss),
                Tolerance::Promising | Tolerance::Large => self.unmet(candidate, case)?.is_empty(),
            };
        Ok((!is_excused).then_some(miss))
    }

    fn confirmed_shortfall(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        case: &Case,
    ) -> Result<Option<Miss>, SearchError> {
        for (target, result) in self.unmet(candidate, case)? {
            if self.unmet(reference, case)?.iter().all(|(other, _)| *other != target) {
                return Ok(Some(case.miss(result)));
            }
        }
        Ok(None)
    }

    /// Returns a target that screening finds neither clearly met by `candidate`, nor about as near as with
    /// `reference`.
    fn worse_target(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        case: &Case,
        tolerance: Tolerance,
    ) -> Result<Option<TargetResult>, SearchError> {
        let own = self.screen(candidate, case, Effort::Verdict)?;
        let mut open: Vec<_> = own.results.into_iter().enumerate().collect();
        open.retain(|(_, result)| !is_met(result));
        open.stable_sort_by_key(|(target, result)| (result.verdict.rank(), *target));
        for (target, result) in open {
            let best =
                self.screen(reference, case, Effort::Verdict)?.results.into_iter().nth(target);
            let Some(best) = best.filter(|best| !is_met(best) || result.slack >= best.slack / 2.0)
            else {
                return Ok(Some(result));
            };
            // The first runs show a large difference, and all of them a small one.
            for runs in [own.runs, self.screener.limit] {
                let [slack, best_slack] =
                    self.paired_slacks([candidate, reference], case, target, Effort::Runs(runs))?;
                let is_final = runs == self.screener.limit || best.slack < GROSS_SLACK;
                let doubt = if is_final { 0.0 } else { 1.0 };
                if best_slack - slack > tolerance.at(best_slack) + doubt {
                    return Ok(Some(result));
                }
                if is_final {
                    break;
                }
            }
        }
        Ok(None)
    }

    /// Returns the first of `cases` with a [shortfall](Self::shortfall). That is mostly the very first, so
    /// only the others are prepared together.
    pub(super) fn first_rejection(
        &mut self,
        candidate: &Candidate,
        reference: &Candidate,
        cases: &[Case],
        tolerance: Tolerance,
    ) -> Result<Option<(Case, Miss)>, SearchError> {
        for (index, case) in cases.iter().enumerate() {
            if index == 1 {
                self.screener.prepare(candidate, &cases[1..], Effort::Verdict, &mut self.runs)?;
            }
            if let Some(miss) = self.shortfall(candidate, reference, case, tolerance)? {
                return Ok(Some((case.clone(), miss)));
            }
        }
        Ok(None)
    }

    /// Returns the impact of `failure`, or of none, on the unchanged site.
    pub(super) fn original_impact(&self, failure: Option<&str>) -> Option<&Impact> {
        failure.map_or(Some(&self.findings.baseline), |name| self.findings.impact_of(name))
    }

    /// Returns the result of the unchanged site for the target and failure of `miss`.
    pub(super) fn original_result(&self, miss: &Miss) -> Option<&TargetResult> {
        let targets = &self.original_impact(miss.failure.as_deref())?.targets;
        targets.iter().find(|result| result.target == miss.result.target)
    }

    /// Returns whether the unchanged site meets the target of `miss`. A mere doubt of screening then
    /// justifies no change.
    fn site_meets(&self, miss: &Miss) -> bool {
        self.original_result(miss).is_some_and(|result| result.verdict == TargetVerdict::Yes)
    }
}
