//! Judges the changed sites that the design search tries for a plan.

use super::budget::BudgetedRuns;
use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::outage::Outage;
use crate::record::sizing::TargetVerdict;
use crate::scenario::FaultSchedule;
use crate::sizing::capacity::PlanJudge;
use crate::sizing::design::{DesignJudge, VoiceGuard};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::plan::{Condition, Plan};

/// The pairs of runs that show whether a design does more harm than the site as it is.
const HARM_RUNS: u32 = 4;
/// A harmful design leaves this many more faxes undelivered in each of them, and this fraction more.
const MIN_FURTHER_FAXES: f64 = 2.0;
const MIN_FURTHER_FRACTION: f64 = 0.1;

pub(super) struct RowJudge<'j, 'c, 'r> {
    judge: &'j mut PlanJudge<'c, 'r, AnalysisError>,
    runs: BudgetedRuns<'c>,
    conditions: Vec<Condition>,
    /// The progress message.
    purpose: &'static str,
    /// Set if the targets of the command leave out the voice calls.
    voice: Option<VoiceGuard>,
    /// The rows in which full runs have contradicted the screening.
    contradicted: Vec<Condition>,
}

impl<'j, 'c, 'r> RowJudge<'j, 'c, 'r> {
    /// Creates the judge of the rows that `plan` requires.
    pub(super) fn new(
        judge: &'j mut PlanJudge<'c, 'r, AnalysisError>,
        runs: BudgetedRuns<'c>,
        plan: &Plan,
        purpose: &'static str,
    ) -> Self {
        let candidates = judge.candidates;
        let voice = if candidates.requirements.targets.is_empty() {
            None
        } else {
            VoiceGuard::of(candidates.loaded)
        };
        let conditions = plan.required_rows().map(|row| row.condition).collect();
        Self { judge, runs, conditions, purpose, voice, contradicted: Vec::new() }
    }

    /// Returns each outage of the rows that has a fixed time, at all times at which `failover` would try it. The
    /// first has no parts, and stands for an ordinary day.
    fn outages_at_other_times(&self) -> Result<Vec<Outage>, AnalysisError> {
        let candidates = self.judge.candidates;
        let site = candidates.loaded;
        let mut failures = Vec::new();
        for &condition in &self.conditions {
            let [situation] = &candidates.situations(&[], condition)?[..] else { continue };
            if situation.kind.overrides().is_some() {
                continue;
            }
            for case in &situation.cases {
                let faults: Vec<_> = case.scenario.active_faults().collect();
                for joint in faults.chunk_by(|first, next| first.name == next.name) {
                    let FaultSchedule::At { repair_after, .. } = joint[0].when else { continue };
                    let failure =
                        (joint.iter().map(|fault| fault.part).collect::<Vec<_>>(), repair_after);
                    if !failures.contains(&failure) {
                        failures.push(failure);
                    }
                }
            }
        }
        let mut outages = vec![Outage::of_nothing(site.scenario.measured_window())];
        for (parts, duration) in failures {
            for at in candidates.requirements.outage_starts(site, duration) {
                outages.push(Outage::new(&site.scenario, parts.clone(), at, duration));
            }
        }
        Ok(outages)
    }
}

impl DesignJudge for RowJudge<'_, '_, '_> {
    type Error = AnalysisError;

    fn screen(&mut self, design: &[String]) -> Result<Option<TargetResult>, AnalysisError> {
        // The scenario as written has all hours of an ordinary day, so only full runs judge that as well.
        let conditions = self.conditions.trim_prefix(&[Condition::WithoutFaults]);
        let mut unmet = self.judge.screen(design, conditions, self.purpose)?;
        if unmet.is_empty() {
            unmet = self.judge.confirm(design, &self.contradicted, self.purpose)?.targets;
            unmet.retain(|result| result.applies && result.verdict != TargetVerdict::Yes);
        }
        match &self.voice {
            Some(guard) if unmet.is_empty() => {
                guard.harm(&self.judge.candidates.load(design)?.scenario, &mut self.runs)
            }
            _ => Ok(TargetResult::worst(&unmet).cloned()),
        }
    }

    fn confirm(&mut self, design: &[String]) -> Result<bool, AnalysisError> {
        for &condition in self.conditions.iter().rev() {
            let verdict = self.judge.confirm(design, &[condition], self.purpose)?.verdict;
            if verdict == TargetVerdict::No && !self.contradicted.contains(&condition) {
                self.contradicted.push(condition);
            }
            if verdict != TargetVerdict::Yes {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn is_harmful(&mut self, design: &[String]) -> Result<bool, AnalysisError> {
        let candidates = self.judge.candidates;
        let present = &candidates.situations(&[], Condition::WithoutFaults)?[0];
        let changed = &candidates.situations(design, Condition::WithoutFaults)?[0];
        let mut suspects = self.outages_at_other_times()?;
        for runs in 1..=HARM_RUNS {
            let after =
                changed.undelivered_faxes(&suspects, runs, self.judge.source, self.purpose)?;
            let mut harmful = Vec::new();
            for (outage, after) in suspects.into_iter().zip(after) {
                let after = after[runs as usize - 1];
                if after >= MIN_FURTHER_FAXES {
                    let own = std::slice::from_ref(&outage);
                    let before =
                        present.undelivered_faxes(own, runs, self.judge.source, self.purpose)?;
                    let before = before[0][runs as usize - 1];
                    if after - before >= MIN_FURTHER_FAXES.max(MIN_FURTHER_FRACTION * before) {
                        harmful.push(outage);
                    }
                }
            }
            suspects = harmful;
        }
        Ok(!suspects.is_empty())
    }

    fn is_budget_spent(&self) -> bool {
        // An optional search ends instead.
        self.runs.budget.is_spent() && !self.runs.is_optional
    }
}
