//! Follows the sizing of a site that misses a target: finds what it needs with other settings, and without its
//! own faults.

use super::judge::{Goal, SituationJudge};
use super::{Answer, Plan, PlanRequest, PlanSearch};
use crate::analysis::error::AnalysisError;
use crate::analysis::experiment::outage::Outage;
use crate::scenario::Scenario;
use crate::sizing::results::plan_advice::{PresentSite, SettingAdvice, SizeWithoutFaults};

/// Counts all lines and channels.
pub(super) fn total_size(scenario: &Scenario) -> u32 {
    scenario.part_sizes().iter().map(|part| part.size).sum()
}

impl PlanSearch<'_> {
    /// Returns settings against backlogs, with the lines and channels that the `present` site then needs.
    pub(super) fn settings_with_purchase(
        &self,
        present: &PresentSite,
    ) -> Result<Option<SettingAdvice>, AnalysisError> {
        let purpose = format!("{}; trying a remedy", self.main_result);
        let mut judge = SituationJudge::new(*self, Goal::Sizes, &purpose);
        self.designer(&mut judge, present).settings_with_purchase()
    }

    /// Returns whether the values of `--choose` that `plan` asks for add more than one line or channel.
    pub(super) fn has_large_choice(&self, plan: &Plan) -> Result<bool, AnalysisError> {
        Ok(!self.axes.is_empty() && self.total_needed(plan)? > total_size(&self.site.scenario) + 1)
    }

    /// Removes settings that need as many lines and channels as `plan` asks for without them.
    pub(super) fn drop_settings_without_gain(&self, plan: &mut Plan) -> Result<(), AnalysisError> {
        if let Some(settings) = &plan.advice.settings
            && !settings.purchases.is_empty()
        {
            let size = total_size(&self.site.with_overrides(&settings.set)?.scenario);
            if size >= self.total_needed(plan)? {
                plan.advice.settings = None;
            }
        }
        Ok(())
    }

    /// Returns the lines and channels of the answer in `plan`, or the largest number if it has none.
    fn total_needed(&self, plan: &Plan) -> Result<u32, AnalysisError> {
        if let (Answer::Capacity(capacity), []) = (&plan.answer, self.axes) {
            return Ok(capacity.total_needed().unwrap_or(u32::MAX));
        }
        let Some(values) = plan.minimum() else { return Ok(u32::MAX) };
        Ok(total_size(&self.site.with_overrides(&self.chosen_options(&values))?.scenario))
    }

    /// Sizes the site for an ordinary day, if `plan` has no size and the file has faults of its own.
    pub(super) fn size_without_faults(
        &self,
        plan: &Plan,
        present: &PresentSite,
    ) -> Result<Option<SizeWithoutFaults>, AnalysisError> {
        let scenario = &self.site.scenario;
        if !scenario.has_incidents()
            || !present.misses_baseline()
            || self.total_needed(plan)? < u32::MAX
        {
            return Ok(None);
        }
        let set = Outage::of_nothing(scenario.measured_window()).replacing_options(scenario);
        let site = &self.site.with_overrides(&set)?;
        let request = &PlanRequest { also: Vec::new(), ..self.request.clone() };
        let requirements = request.requirements(&[]);
        let Some(ordinary) = PlanSearch { request, requirements, ..*self }.brief_plan(site)? else {
            return Ok(None);
        };
        let minimum = ordinary.minimum().zip(self.name_minimum(&ordinary));
        let baseline = match ordinary.answer {
            Answer::Capacity(mut capacity) => Some(capacity.situations.swap_remove(0)),
            Answer::Designs(_) | Answer::KeySearch(_) => None,
        };
        Ok(minimum.map(|(values, design)| SizeWithoutFaults { set, values, design, baseline }))
    }
}
