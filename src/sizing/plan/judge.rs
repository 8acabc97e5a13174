//! Judges the changed sites that the design search tries for a plan.

use super::PlanSearch;
use crate::analysis::error::AnalysisError;
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::scenario::LoadedScenario;
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::capacity::{ScreeningStandard, Situation};
use crate::sizing::design::{DesignJudge, VoiceGuard};
use crate::sizing::results::capacity::TargetResult;

/// The answer that a design search looks for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Goal {
    FreeSettings,
    Sizes,
    /// Sizes that nobody will buy, because a setting needs less. They may be well above the minimum.
    UnwantedSizes,
}

pub(super) struct SituationJudge<'a> {
    search: PlanSearch<'a>,
    goal: Goal,
    standard: ScreeningStandard,
    /// The progress message.
    purpose: &'a str,
    /// Set if the targets of the command leave out the voice calls.
    voice: Option<VoiceGuard>,
    /// The index of the situation that rejected the last design. It is likely to reject the next too.
    hardest: usize,
    /// The indices of the situations in which full runs have contradicted the screening.
    contradicted: Vec<usize>,
}

impl<'a> SituationJudge<'a> {
    pub(super) fn new(search: PlanSearch<'a>, goal: Goal, purpose: &'a str) -> Self {
        let usual = ScreeningStandard::new(search.request.replications);
        let standard = if goal == Goal::UnwantedSizes { usual.rough() } else { usual };
        let has_own_targets = !search.request.targets.is_empty();
        let voice = if has_own_targets { VoiceGuard::of(search.site) } else { None };
        Self { search, goal, standard, purpose, voice, hardest: 0, contradicted: Vec::new() }
    }

    /// Returns the situations of `design` that have any checks, each with its index, the hardest first.
    fn situations(
        &self,
        design: &LoadedScenario,
    ) -> Result<Vec<(usize, Situation)>, AnalysisError> {
        let candidates = Candidates { loaded: design, axes: &[], ..self.search.candidates(None) };
        let mut situations: Vec<_> = candidates.situations(&[])?.into_iter().enumerate().collect();
        situations.retain(|(_, situation)| situation.check_count() > 0);
        situations.stable_sort_by_key(|(index, _)| *index != self.hardest);
        Ok(situations)
    }

    /// Reacts to the `verdict` of full runs on a design that has passed the screening of the situation at `index`.
    /// Sizes that were merely too near a limit get a wider margin, for which the short runs so far mostly suffice.
    /// Anything else suggests that short runs cannot judge that situation. Returns whether the screening is now
    /// stricter.
    fn tighten_screening(&mut self, index: usize, verdict: TargetVerdict) -> bool {
        if verdict == TargetVerdict::Undecided && self.goal != Goal::FreeSettings {
            let Some(stricter) = self.standard.stricter() else { return false };
            self.standard = stricter;
        } else if self.contradicted.contains(&index) {
            return false;
        } else {
            self.contradicted.push(index);
        }
        true
    }

    /// Returns the targets that full runs do not show to be met in `situation`.
    fn unconfirmed(&self, situation: &Situation) -> Result<Vec<TargetResult>, AnalysisError> {
        situation.unmet_targets(self.search.limit, &mut self.search.runs(), self.purpose)
    }
}

fn worst(results: Vec<TargetResult>) -> Option<TargetResult> {
    results.into_iter().reduce(|worst, next| if next.rank() < worst.rank() { next } else { worst })
}

impl DesignJudge for SituationJudge<'_> {
    type Error = AnalysisError;

    fn screen(&mut self, design: &LoadedScenario) -> Result<Option<TargetResult>, AnalysisError> {
        let store = &mut self.search.runs();
        for (index, situation) in self.situations(design)? {
            let mut unmet = situation.screen(self.standard, store, self.purpose)?;
            if unmet.is_empty() && self.contradicted.contains(&index) {
                unmet = self.unconfirmed(&situation)?;
            }
            if !unmet.is_empty() {
                self.hardest = index;
                return Ok(worst(unmet));
            }
        }
        match &self.voice {
            Some(guard) => guard.harm(&design.scenario, store),
            None => Ok(None),
        }
    }

    fn confirm(&mut self, design: &LoadedScenario) -> Result<Option<TargetVerdict>, AnalysisError> {
        let mut verdict = TargetVerdict::Yes;
        for (index, situation) in self.situations(design)? {
            let replications = self.search.request.replications;
            if situation.is_harmless_further_time(
                replications,
                &mut self.search.runs(),
                self.purpose,
            )? {
                continue;
            }
            let Some(result) = worst(self.unconfirmed(&situation)?) else { continue };
            // With a given number of runs, an inconclusive target need not be close to its limit.
            if result.verdict == TargetVerdict::Undecided && self.search.limit.is_fixed {
                verdict = TargetVerdict::Undecided;
            } else {
                let is_tightened = self.tighten_screening(index, result.verdict);
                return Ok((!is_tightened).then_some(result.verdict));
            }
        }
        Ok(Some(verdict))
    }

    fn is_budget_spent(&self) -> bool {
        // An optional search ends instead.
        self.search.budget.is_spent() && !self.search.is_optional
    }
}
