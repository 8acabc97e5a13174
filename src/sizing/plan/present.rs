//! The first two steps of every plan: it judges the site as it is, and tries the free settings if that misses.

use super::PlanSearch;
use super::judge::{Goal, SituationJudge};
use crate::analysis::error::AnalysisError;
use crate::record::sizing::TargetVerdict;
use crate::scenario::LoadedScenario;
use crate::sizing::capacity::{PlanRuns, Situation};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::design::PlanDesigner;
use crate::sizing::report::capacity::advice::describe_present;
use crate::sizing::results::capacity::{SituationKind, TargetResult};
use crate::sizing::results::plan_advice::{PlanAdvice, PresentSite};

const PURPOSE: &str = "is the site enough as it is?";

/// Returns results of the targets in a situation, given a limit, the runs and a progress message.
type JudgeTargets = fn(
    &Situation,
    RunLimit,
    PlanRuns<'_, AnalysisError>,
    &str,
) -> Result<Vec<TargetResult>, AnalysisError>;

impl PlanSearch<'_> {
    /// Takes both steps, given the `situations` of the site as it is. The search for sizes uses the same runs.
    pub(super) fn first_steps(
        &self,
        situations: &[Situation],
    ) -> Result<PlanAdvice, AnalysisError> {
        let mut advice = PlanAdvice::default();
        if self.is_brief || situations.iter().all(|own| own.check_count() == 0) {
            return Ok(advice);
        }
        let mut present = self.judge_present(situations, Situation::unmet_targets)?;
        if !self.is_optional {
            self.announce(&present);
        }
        // Only the answer to `--choose` quotes the result of the present site.
        if !self.axes.is_empty() {
            present = self.judge_present(situations, Situation::reported_targets)?;
        }
        if present.verdict() == TargetVerdict::No {
            let purpose = &format!("{}; trying free settings", self.main_result);
            let mut judge = SituationJudge::new(*self, Goal::FreeSettings, purpose);
            advice.settings = self.designer(&mut judge, &present).free_settings()?;
            // The values of `--choose` are the user's question, so they are searched first.
            if advice.settings.is_none() && self.axes.is_empty() {
                advice.settings = self.settings_with_purchase(&present)?;
            }
        }
        Ok(PlanAdvice { present: Some(present), ..advice })
    }

    /// Shows the first finding. It has no figure, which further runs would change.
    fn announce(&self, present: &PresentSite) {
        let mut present = present.clone();
        if let Some((_, result)) = &mut present.shortfall {
            result.mean = None;
        }
        let verdict = describe_present(&present);
        self.analysis.store.monitor.announce(&format!("{verdict} Searching for sizes..."));
    }

    fn judge_present(
        &self,
        situations: &[Situation],
        judge: JudgeTargets,
    ) -> Result<PresentSite, AnalysisError> {
        let scenario = &self.site.scenario;
        let store = &mut self.runs();
        let purpose = if self.is_optional { self.main_result } else { PURPOSE };
        let mut present = PresentSite {
            equipment: scenario.equipment(),
            shortfall: None,
            has_outages: scenario.has_incidents()
                || situations.iter().any(|situation| situation.kind.outage().is_some()),
            start: scenario.start.since_monday(),
            end: scenario.measured_window().until,
        };
        for situation in situations {
            let kind = &situation.kind;
            // Nobody has asked for the targets to hold on a busy day.
            if matches!(kind, SituationKind::BusyDay(_))
                || situation.check_count() == 0
                || situation.is_harmless_further_time(self.request.replications, store, purpose)?
            {
                continue;
            }
            for result in judge(situation, self.limit, store, purpose)? {
                if result.applies && result.verdict.rank() < present.verdict().rank() {
                    present.shortfall = Some((kind.clone(), result));
                }
            }
            if present.verdict() == TargetVerdict::No {
                break;
            }
        }
        Ok(present)
    }

    /// Returns the design search for the `present` site.
    pub(super) fn designer<'j, 'a>(
        &self,
        judge: &'j mut SituationJudge<'a>,
        present: &PresentSite,
    ) -> PlanDesigner<'j, SituationJudge<'a>> {
        let mut designer = PlanDesigner::new(self.site_with_kept_choices(), judge);
        if !present.has_outages {
            designer.assume_no_outage();
        }
        designer
    }

    /// Returns the site in which no setting may change a key of `--choose`.
    fn site_with_kept_choices(&self) -> LoadedScenario {
        let mut site = self.site.clone();
        for axis in self.axes {
            if !matches!(axis.path.rsplit('.').next(), Some("lines" | "channels" | "count")) {
                site.scenario.design.keep.get_or_insert_default().push(axis.path.clone());
            }
        }
        site
    }
}
