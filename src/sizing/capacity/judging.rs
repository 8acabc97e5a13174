//! Judges a design in a row of a plan. Every search, and every figure of the answer, gets its verdicts here.

use super::candidates::{CandidateError, Candidates};
use super::guided_search::Pass;
use super::trial::{Evaluation, PlanRuns, Situation, Trial};
use crate::base::ordering::CompactMap;
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::evaluation::{Judge, RunLimit};
use crate::sizing::results::capacity::{Assessment, TargetResult, keep_worse_results};
use crate::sizing::results::plan::Condition;

/// The verdict of full runs on a design in one row.
pub(super) struct Tried {
    pub(super) design: Vec<String>,
    pub(super) condition: Condition,
    pub(super) evaluation: Evaluation,
}

pub(crate) struct PlanJudge<'c, 'r, E> {
    pub(crate) candidates: Candidates<'c>,
    pub(crate) limit: RunLimit,
    pub(crate) source: PlanRuns<'r, E>,
    /// The targets that need not be met, each with its row.
    excused: Vec<(Condition, usize)>,
    /// The number of verdicts that share the risk of 5 %.
    pub(super) risk_shares: usize,
    /// For each row, the index of the time that was worst for the last design.
    hardest_times: CompactMap<Condition, usize>,
    /// The row that rejected the last design. It is likely to reject the next too.
    hardest_row: Option<Condition>,
    pub(super) tried: Vec<Tried>,
}

impl<'c, 'r, E: From<CandidateError>> PlanJudge<'c, 'r, E> {
    pub(crate) const fn new(
        candidates: Candidates<'c>,
        limit: RunLimit,
        source: PlanRuns<'r, E>,
    ) -> Self {
        Self {
            candidates,
            limit,
            source,
            excused: Vec::new(),
            risk_shares: 1,
            hardest_times: CompactMap::new(),
            hardest_row: None,
            tried: Vec::new(),
        }
    }

    /// Leaves out some `targets`, each given by its row and its index, from all further verdicts.
    pub(crate) fn excuse(&mut self, targets: Vec<(Condition, usize)>) {
        self.tried.retain(|tried| targets.iter().all(|(row, _)| *row != tried.condition));
        self.excused = targets;
    }

    pub(super) fn situations(
        &self,
        design: &[String],
        condition: Condition,
    ) -> Result<Vec<Situation>, CandidateError> {
        let mut situations = self.candidates.situations(design, condition)?;
        for &(_, target) in self.excused.iter().filter(|(row, _)| *row == condition) {
            for situation in &mut situations {
                situation.excuse(target);
            }
        }
        Ok(situations)
    }

    fn trial<'s>(&self, situation: &'s Situation) -> Trial<'s> {
        let judge = Judge::new(self.limit, self.risk_shares * situation.check_count());
        Trial::new(situation, judge, &|_| {})
    }

    /// Returns the indices of the `situations` of a row that have checks, the hardest first.
    fn times_in_order(&self, situations: &[Situation], condition: Condition) -> Vec<usize> {
        let mut times: Vec<_> = (0..situations.len()).collect();
        times.retain(|&time| situations[time].check_count() > 0);
        let hardest =
            times.iter().position(|time| self.hardest_times.get(&condition) == Some(time));
        times[..hardest.map_or(0, |position| position + 1)]
            .rotate_right(usize::from(hardest.is_some()));
        times
    }

    /// Returns `conditions` with the hardest first.
    fn rows_in_order(&self, conditions: &[Condition]) -> Vec<Condition> {
        let (mut rows, others): (Vec<_>, Vec<_>) =
            conditions.iter().partition(|&&condition| Some(condition) == self.hardest_row);
        rows.extend(others.into_iter().rev());
        rows
    }

    /// Notes that `design` has this `assessment` under `condition`, so that no search judges it again.
    pub(super) fn record(
        &mut self,
        design: Vec<String>,
        condition: Condition,
        assessment: &Assessment,
    ) {
        let Assessment { verdict, targets, blind_spots, .. } = assessment.clone();
        self.tried.retain(|tried| tried.design != design || tried.condition != condition);
        self.tried.push(Tried {
            design,
            condition,
            evaluation: Evaluation { verdict, targets, blind_spots },
        });
    }

    /// Most further times of an outage add nothing, so only those that fail the screening get full runs.
    fn is_harmless_time(&mut self, situation: &Situation) -> Result<bool, E> {
        Ok(situation.kind.is_further_time()
            && situation.screen(self.limit, self.source, "worst times")?.is_empty())
    }

    /// Returns the verdict on `design` in one row. The runs end at the first miss.
    pub(super) fn evaluate(
        &mut self,
        design: &[String],
        condition: Condition,
        pass: Pass,
        purpose: &str,
    ) -> Result<Evaluation, E> {
        let is_same = |tried: &&Tried| tried.design == design && tried.condition == condition;
        if let Some(tried) = self.tried.iter().find(is_same) {
            return Ok(tried.evaluation.clone());
        }
        let situations = self.situations(design, condition)?;
        let mut evaluation = Evaluation::of_nothing();
        for (position, time) in self.times_in_order(&situations, condition).into_iter().enumerate()
        {
            if position > 0 && (pass == Pass::Locate || self.is_harmless_time(&situations[time])?) {
                continue;
            }
            let mut trial = self.trial(&situations[time]);
            let verdict = trial.evaluate(pass, self.source, purpose)?;
            if verdict.rank() < evaluation.verdict.rank() {
                self.hardest_times.insert(condition, time);
            }
            evaluation.include(trial.evaluation(verdict));
            if verdict == TargetVerdict::No {
                break;
            }
        }
        if pass == Pass::Confirm {
            self.tried.push(Tried {
                design: design.to_vec(),
                condition,
                evaluation: evaluation.clone(),
            });
        }
        Ok(evaluation)
    }

    /// Returns the verdict of full runs on `design` in all `conditions`. The runs end at the first miss.
    pub(crate) fn confirm(
        &mut self,
        design: &[String],
        conditions: &[Condition],
        purpose: &str,
    ) -> Result<Evaluation, E> {
        let mut evaluation = Evaluation::of_nothing();
        for condition in self.rows_in_order(conditions) {
            evaluation.include(self.evaluate(design, condition, Pass::Confirm, purpose)?);
            if evaluation.verdict == TargetVerdict::No {
                self.hardest_row = Some(condition);
                break;
            }
        }
        Ok(evaluation)
    }

    /// Returns the targets that `design` cannot be expected to meet in the first of `conditions` that has any.
    pub(crate) fn screen(
        &mut self,
        design: &[String],
        conditions: &[Condition],
        purpose: &str,
    ) -> Result<Vec<TargetResult>, E> {
        for condition in self.rows_in_order(conditions) {
            let situations = self.situations(design, condition)?;
            for time in self.times_in_order(&situations, condition) {
                let unmet = situations[time].screen(self.limit, self.source, purpose)?;
                if !unmet.is_empty() {
                    self.hardest_row = Some(condition);
                    self.hardest_times.insert(condition, time);
                    return Ok(unmet);
                }
            }
        }
        Ok(Vec::new())
    }

    /// Decides every target of `design` in each of `conditions`, with enough runs for a report. A row describes
    /// its worst time, but each target has its worst result at any time.
    pub(crate) fn assess(
        &mut self,
        design: &[String],
        conditions: &[Condition],
        purpose: &str,
    ) -> Result<Vec<Assessment>, E> {
        let mut rows = Vec::new();
        for &condition in conditions {
            rows.push(self.times_to_assess(design, condition)?);
        }
        let mut trials: Vec<_> =
            rows.iter().flatten().map(|situation| self.trial(situation)).collect();
        Trial::decide_together(&mut trials, self.source, purpose)?;
        let mut trials = trials.into_iter();
        let mut assessments = Vec::new();
        for row in &rows {
            let mut own: Vec<_> = trials.by_ref().take(row.len()).collect();
            let results: Vec<_> = own.iter().map(Trial::target_results).collect();
            let worst = (0..own.len())
                .reduce(|worst, next| {
                    if TargetResult::is_worst_worse(&results[next], &results[worst]) {
                        next
                    } else {
                        worst
                    }
                })
                .expect("a row has a situation");
            let mut assessment = own[worst].run_and_assess(self.source, purpose)?;
            for (_, others) in results.into_iter().enumerate().filter(|(time, _)| *time != worst) {
                keep_worse_results(&mut assessment.targets, others);
            }
            assessments.push(assessment);
        }
        Ok(assessments)
    }

    /// Returns the situations of a row that need full runs: the first, those that are not harmless, and those
    /// with a target that no earlier one has.
    fn times_to_assess(
        &mut self,
        design: &[String],
        condition: Condition,
    ) -> Result<Vec<Situation>, E> {
        let mut kept: Vec<Situation> = Vec::new();
        for situation in self.situations(design, condition)? {
            let mut targets = situation.criteria.checks.iter().map(|check| check.target);
            let has_new_target =
                targets.any(|target| kept.iter().all(|earlier| !earlier.has_target(target)));
            if has_new_target || !self.is_harmless_time(&situation)? {
                kept.push(situation);
            }
        }
        Ok(kept)
    }
}
