//! Tests whether batches without a deadline decide the size, by repeating the search with deadlines.

use super::alternatives::total_size;
use super::{Answer, Plan, PlanRequest, PlanSearch};
use crate::analysis::error::AnalysisError;
use crate::record::sizing::TargetVerdict;
use crate::scenario::unquote;
use crate::sizing::cases::RelaxedBatches;
use crate::sizing::report::capacity::format_capacity;
use crate::sizing::report::capacity::parts::name_equipment;
use crate::sizing::report::failover::set_options;
use crate::sizing::results::batch_advice::BatchAdvice;

impl PlanSearch<'_> {
    /// Returns the advice, if following it gives a smaller design than `plan`.
    pub(super) fn batch_advice(&self, plan: &Plan) -> Result<Option<BatchAdvice>, AnalysisError> {
        let Some(RelaxedBatches { site, targets, advice }) =
            RelaxedBatches::of(self.site, &self.request.targets)?
        else {
            return Ok(None);
        };
        let request = &PlanRequest { targets, ..self.request.clone() };
        let requirements = request.requirements(self.work_peaks);
        let search = PlanSearch { request, requirements, ..*self };
        let design = match &plan.advice.settings {
            Some(settings) if self.axes.is_empty() => {
                let size = total_size(&self.site.with_overrides(&settings.set)?.scenario);
                PlanSearch { site: &site, ..search }.design_below(size)?
            }
            _ => search.brief_plan(&site)?.and_then(|relaxed| self.smaller_design(plan, &relaxed)),
        };
        Ok(design.map(|design| BatchAdvice { design: Some(design), ..advice }))
    }

    /// Names the equipment with which the site meets its targets, as it is or with settings, if that has fewer
    /// lines and channels than `size`.
    fn design_below(&self, size: u32) -> Result<Option<String>, AnalysisError> {
        let advice = self.first_steps(&self.candidates(None).present_situations())?;
        if let Some(settings) = &advice.settings {
            let changed = self.site.with_overrides(&settings.set)?.scenario;
            let equipment = name_equipment(changed.equipment());
            let design = format!("{equipment} and `{}`", set_options(&settings.set));
            return Ok((total_size(&changed) < size).then_some(design));
        }
        let enough = advice.present.filter(|present| present.verdict() == TargetVerdict::Yes);
        Ok(enough.map(|present| format!("the present {}", name_equipment(present.equipment))))
    }

    /// Names the answer of `relaxed`, if it is smaller than that of `plan`.
    fn smaller_design(&self, plan: &Plan, relaxed: &Plan) -> Option<String> {
        let (old, new) = (plan.minimum(), relaxed.minimum());
        if let (Answer::Capacity(before), Answer::Capacity(after)) = (&plan.answer, &relaxed.answer)
            && !before.has_unequal_servers
            && (old.is_none() || new.is_none())
        {
            // An outage that no size makes up for says nothing about the size.
            let [old, new] = [before, after].map(|plan| plan.situations[0].needed.min_sufficient);
            let capacity = new.filter(|&new| old.is_none_or(|old| new < old))?;
            return Some(format!("{} in the baseline", format_capacity(after, capacity)));
        }
        let new = new?;
        let is_smaller = match (&plan.answer, &relaxed.answer) {
            (Answer::Designs(before), Answer::Designs(after)) if before.prices.is_some() => {
                before.sufficient.first().is_none_or(|design| after.assessed().cost < design.cost)
            }
            _ => old.is_none_or(|old| self.is_smaller(&new, &old)),
        };
        if is_smaller { self.name_minimum(relaxed) } else { None }
    }

    /// Returns whether one of the `new` values is below the `old` one, and none is above.
    fn is_smaller(&self, new: &[String], old: &[String]) -> bool {
        let size = |key: usize, value: &str| {
            let position =
                || self.axes.get(key)?.values.iter().position(|listed| unquote(listed) == value);
            value.parse::<f64>().ok().or_else(|| position().map(|position| position as f64))
        };
        new != old && (0..new.len()).all(|key| size(key, &new[key]) <= size(key, &old[key]))
    }
}
