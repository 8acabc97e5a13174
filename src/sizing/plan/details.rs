//! Adds to the answer of a plan what explains it, and the ways to need less.

use super::PlanRequest;
use super::budget::BudgetedRuns;
use super::question::Question;
use super::search::{Judge, PlanSearch};
use crate::analysis::error::AnalysisError;
use crate::record::sizing::TargetVerdict;
use crate::scenario::equipment::Equipment;
use crate::sizing::capacity::PlanJudge;
use crate::sizing::capacity::curves::{CURVE_RUNS, sizes_around};
use crate::sizing::cases::RelaxedBatches;
use crate::sizing::report::plan::{name_least_design, verdict};
use crate::sizing::results::batch_advice::BatchAdvice;
use crate::sizing::results::capacity::PlanningInput;
use crate::sizing::results::plan::{Condition, Listing, Plan};

impl<'a> PlanSearch<'a> {
    pub(super) fn add_details(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &mut Plan,
    ) -> Result<(), AnalysisError> {
        if let (Some(prices), Some(resource)) = (self.request.loss_prices, &self.question.resource)
        {
            plan.costs = Some(judge.optimise_costs(resource, prices)?);
        }
        // A setting has made the search for plain sizes needless for the answer, but the JSON has them.
        if plan.sizes.candidates == 0 && !self.request.skips_details {
            plan.sizes = self.sizes(judge, plan)?;
        }
        let unmet = self.explain_misses(judge, plan)?;
        if plan.with_free_changes.is_none() {
            self.runs.report(verdict(plan).trim_end_matches('.').to_owned());
        }
        if plan.verdict() == TargetVerdict::No && !unmet.is_empty() {
            plan.for_other_targets = self.sizes_for_other_targets(judge, plan, unmet)?;
        }
        let ordinary = &plan.rows[0];
        if let Some(now) = &ordinary.now {
            let target = ordinary.needed.as_ref().and_then(|needed| needed.limiting_target);
            plan.formula = judge.formula(ordinary.condition, now, target)?;
        }
        // The headroom is that of the present site, which a user who chooses other values has not asked about.
        if plan.listing == Listing::Situations {
            self.add_headroom(judge, plan)?;
        }
        if self.request.wants_page {
            self.add_curves(judge, plan)?;
        }
        self.runs.budget.start_advice();
        match self.batch_advice(plan) {
            Err(AnalysisError::Incomplete(_)) if self.runs.budget.is_spent() => {
                plan.is_cut_short = true;
            }
            advice => plan.batch_advice = advice?,
        }
        Ok(())
    }

    fn add_headroom(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &mut Plan,
    ) -> Result<(), AnalysisError> {
        const ALL: [PlanningInput; 3] =
            [PlanningInput::Faxes, PlanningInput::Pages, PlanningInput::CallTime];
        let is_enough = plan.present_verdict() == Some(TargetVerdict::Yes);
        for row in plan.rows.iter_mut().filter(|row| row.is_required()) {
            let Some(now) = &row.now else { continue };
            let is_met_outage = now.kind.outage().is_some() && now.verdict == TargetVerdict::Yes;
            let inputs = match row.condition {
                // No smaller load makes up for a missing setting or a single point of failure.
                Condition::AsWritten if !is_enough && plan.sizes.enough.is_empty() => continue,
                Condition::AsWritten if !self.request.skips_details => &ALL[..],
                Condition::AsWritten if is_enough => &ALL[..1],
                Condition::Also(_) if is_met_outage && !self.request.skips_details => &ALL[..1],
                _ => continue,
            };
            row.headroom = judge.headroom(row, inputs)?;
        }
        Ok(())
    }

    /// Measures the design that `plan` shows, or else the present site, with other numbers of lines or channels.
    fn add_curves(&self, judge: &mut Judge<'a, '_>, plan: &mut Plan) -> Result<(), AnalysisError> {
        let (Some(resource), [axis]) = (&plan.resource, &self.question.axes[..]) else {
            return Ok(());
        };
        let set = plan.design.as_ref().map_or_default(|shown| shown.design.set.clone());
        let size = plan
            .design
            .as_ref()
            .and_then(|shown| shown.size)
            .map_or(resource.current, |[size, _]| size);
        let candidates = self.candidates();
        let on_axis = candidates.load(&[set.clone(), axis.options(&size.to_string())].concat());
        if on_axis.ok().map(|loaded| loaded.scenario.part_sizes())
            != Some(candidates.load(&set)?.scenario.part_sizes())
        {
            // Parts that are sized together have different sizes in the design, so no curve passes through it.
            return Ok(());
        }
        let needed =
            plan.sizes.needed.as_ref().and_then(|needed| needed.enough.as_ref()?.parse().ok());
        let sizes = sizes_around(if plan.design.is_some() {
            [resource.current, size]
        } else {
            [size, needed.unwrap_or(size)]
        });
        for row in plan.rows.iter_mut().filter(|row| row.has_traffic()) {
            let Some(kind) = row.latest().map(|assessment| assessment.kind.clone()) else {
                continue;
            };
            row.curves = judge.curves(
                &set,
                row.condition,
                &kind,
                &sizes,
                CURVE_RUNS.min(self.limit.usual),
            )?;
        }
        Ok(())
    }

    /// Repeats the search with a deadline for each batch. Returns that advice if it gives a smaller design.
    fn batch_advice(&self, plan: &Plan) -> Result<Option<BatchAdvice>, AnalysisError> {
        let least = least_equipment(plan);
        if plan.chosen.is_empty()
            && least.is_some_and(|least| least.total() <= plan.site.equipment.total())
        {
            return Ok(None);
        }
        let Some(RelaxedBatches { site, targets, advice }) =
            RelaxedBatches::of(&self.question.site, &self.request.targets)?
        else {
            return Ok(None);
        };
        let mut runs = BudgetedRuns { is_optional: true, ..self.runs };
        let Question { axes, resource, prices, listing, .. } = self.question;
        let search = PlanSearch {
            request: &PlanRequest { targets, ..self.request.clone() },
            question: &Question {
                site,
                axes: axes.clone(),
                resource: resource.clone(),
                prices: *prices,
                listing: *listing,
            },
            runs,
            ..*self
        };
        let relaxed =
            match search.answer(&mut PlanJudge::new(search.candidates(), self.limit, &mut runs)) {
                Err(AnalysisError::InvalidRequest(_)) => return Ok(None),
                result => result?,
            };
        let size = |equipment: Equipment| {
            (plan.prices.map_or(0.0, |prices| prices.cost(equipment)), equipment.total())
        };
        let is_smaller = least_equipment(&relaxed)
            .is_some_and(|new| least.is_none_or(|old| size(new) < size(old)));
        if !is_smaller {
            return Ok(None);
        }
        let design = name_least_design(&relaxed);
        Ok(design.map(|design| BatchAdvice { design: Some(design), ..advice }))
    }
}

/// Returns the least equipment that `plan` has found to be enough.
fn least_equipment(plan: &Plan) -> Option<Equipment> {
    let advised = plan.advice().map(|shown| shown.equipment);
    advised.or_else(|| plan.sizes.enough.first().map(|choice| choice.equipment))
}
