//! Finds the answer of a plan: judges the site as it is, tries the free changes, searches for sizes, and assesses
//! the design that results.

use super::PlanRequest;
use super::budget::BudgetedRuns;
use super::judge::RowJudge;
use super::question::{self, Question};
use crate::analysis::error::AnalysisError;
use crate::base::units::Time;
use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::capacity::{PlanJudge, add_caveats};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::design::{PlanDesigner, find_bottlenecks, resizing_changes};
use crate::sizing::report::failover::set_options;
use crate::sizing::report::plan::describe_present;
use crate::sizing::results::design::Design;
use crate::sizing::results::plan::{Choice, Condition, Plan, Row, ShownDesign, Sizes};
use crate::sizing::results::proposal::{Change, ChangeKind};

/// The judge of a plan, whose runs come from its budget.
pub(super) type Judge<'c, 'r> = PlanJudge<'c, 'r, AnalysisError>;

/// A request with the site and the limits for which it is answered.
#[derive(Clone, Copy)]
pub(super) struct PlanSearch<'a> {
    pub(super) request: &'a PlanRequest,
    pub(super) question: &'a Question,
    pub(super) work_peaks: &'a [Time],
    pub(super) limit: RunLimit,
    pub(super) runs: BudgetedRuns<'a>,
}

impl<'a> PlanSearch<'a> {
    pub(super) fn candidates(&self) -> Candidates<'a> {
        let Question { site, axes, resource, .. } = self.question;
        let requirements = self.request.requirements(self.work_peaks);
        Candidates { loaded: site, axes, requirements, resource: resource.as_ref() }
    }

    /// Returns the plan without its details.
    pub(super) fn answer(&self, judge: &mut Judge<'a, '_>) -> Result<Plan, AnalysisError> {
        let Question { prices, listing, .. } = *self.question;
        let mut plan = Plan { listing, prices, ..self.candidates().empty_plan() };
        question::validate(self.candidates(), &plan)?;
        self.judge_present(judge, &mut plan)?;
        if plan.present_verdict() == Some(TargetVerdict::No) {
            plan.with_free_changes = self.free_changes(judge, &plan, plan.chosen.is_empty())?;
        }
        // The values of `--choose` are the user's question, so no other design takes their place.
        let mut design = if plan.chosen.is_empty() { plan.with_free_changes.clone() } else { None };
        if let Some(design) = &design {
            self.runs.report(format!("the targets are met with `{}`", set_options(&design.set)));
        }
        if !design.as_ref().is_some_and(Design::has_setting) {
            plan.sizes = self.sizes(judge, &mut plan)?;
            design = self.cheaper_design(design, &mut plan)?;
        } else if plan.rows[0].condition == Condition::WithoutFaults
            && !self.question.axes.is_empty()
        {
            judge.size_row(&mut plan.rows[0], &mut plan.caveats)?;
        }
        if !plan.chosen.is_empty()
            && plan.sizes.enough.is_empty()
            && plan.with_free_changes.is_none()
            && plan.present_verdict() == Some(TargetVerdict::No)
        {
            plan.with_free_changes = self.free_changes(judge, &plan, true)?;
        }
        let set = design.as_ref().map_or_default(|design| design.set.clone());
        if let Some(design) = design {
            self.assess(judge, design, &mut plan)?;
        }
        check_values(&plan)?;
        add_caveats(&mut plan, self.candidates(), &set)?;
        Ok(plan)
    }

    fn judge_present(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &mut Plan,
    ) -> Result<(), AnalysisError> {
        // A situation may name a part that only the chosen designs have.
        let mut conditions: Vec<_> = plan.rows.iter().map(|row| row.condition).collect();
        conditions.retain(|&condition| self.candidates().situations(&[], condition).is_ok());
        let assessments = judge.assess(&[], &conditions, "is the site enough as it is?")?;
        let rows = plan.rows.iter_mut().filter(|row| conditions.contains(&row.condition));
        for (row, assessment) in rows.zip(assessments) {
            row.now = Some(assessment);
        }
        if let Some(verdict) = describe_present(plan)
            && !self.runs.is_optional
        {
            self.runs.store.monitor.announce(&format!("{verdict} Searching for sizes..."));
        }
        Ok(())
    }

    /// Returns settings and wiring with which the targets are met, alone or, if that is allowed, with a purchase.
    fn free_changes(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &Plan,
        allows_purchase: bool,
    ) -> Result<Option<Design>, AnalysisError> {
        let mut site = self.question.site.clone();
        for key in &plan.chosen {
            if !matches!(key.rsplit('.').next(), Some("lines" | "channels" | "count")) {
                site.scenario.design.keep.get_or_insert_default().push(key.clone());
            }
        }
        let mut assessments = plan.rows.iter().filter_map(|row| row.now.as_ref());
        let has_outages =
            site.scenario.has_incidents() || assessments.any(|now| now.kind.outage().is_some());
        let mut judge = RowJudge::new(judge, self.runs, plan, "trying free changes");
        let mut designer = PlanDesigner::new(site, &mut judge);
        if !has_outages {
            designer.assume_no_outage();
        }
        match designer.free_changes()? {
            None if allows_purchase => designer.free_changes_with_purchase(),
            design => Ok(design),
        }
    }

    /// Returns the sizes that meet the targets without any other change. Each part gets its own if one number cannot
    /// describe the parts, cannot be bought, or is not enough.
    pub(super) fn sizes(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &mut Plan,
    ) -> Result<Sizes, AnalysisError> {
        let sizes = judge.search(plan)?;
        let site = &self.question.site;
        let are_listed = plan.site.parts.iter().any(|part| site.listed_sizes(&part.name).is_some());
        let trunks_differ =
            plan.resource.iter().flat_map(|resource| &resource.trunks).any(|trunk| trunk.floor > 0);
        let is_answered = !sizes.enough.is_empty() && !are_listed && !trunks_differ;
        if is_answered || !plan.chosen.is_empty() {
            return Ok(sizes);
        }
        let Some(present) = plan.present_verdict() else { return Ok(sizes) };
        let mut row_judge = RowJudge::new(judge, self.runs, plan, "sizing each part");
        let mut designer = PlanDesigner::new(site.clone(), &mut row_judge);
        let set = if present == TargetVerdict::Yes {
            designer.smaller_sizes()?
        } else {
            designer.larger_sizes()?
        };
        let conditions: Vec<_> = plan.required_rows().map(|row| row.condition).collect();
        let verdict = if set.is_empty() {
            present
        } else {
            judge.confirm(&set, &conditions, "sizing each part")?.verdict
        };
        if sizes.largest.as_ref().is_some_and(|largest| verdict.rank() <= largest.verdict.rank()) {
            return Ok(sizes);
        }
        let choice = judge.choice_by_part(set, verdict)?;
        let with_verdict = |wanted| Vec::from_iter((verdict == wanted).then(|| choice.clone()));
        Ok(Sizes {
            enough: with_verdict(TargetVerdict::Yes),
            undecided: with_verdict(TargetVerdict::Undecided),
            largest: (verdict != TargetVerdict::Yes).then(|| choice.clone()),
            tried: vec![choice],
            needed: None,
            candidates: 1,
            is_by_part: true,
        })
    }

    /// Returns the design with other `wiring` if that buys less than the sizes of `plan` do, and otherwise those.
    /// A site that is enough as it is needs no design, unless the user has asked for one.
    fn cheaper_design(
        &self,
        wiring: Option<Design>,
        plan: &mut Plan,
    ) -> Result<Option<Design>, AnalysisError> {
        if let Some(design) = wiring {
            let total = self.candidates().load(&design.set)?.scenario.equipment().total();
            if plan.sizes.enough.first().is_none_or(|choice| total < choice.equipment.total()) {
                return Ok(Some(design));
            }
            plan.with_free_changes = None;
        }
        let choice = match plan.sizes.enough.first() {
            _ if !plan.chosen.is_empty() => {
                plan.sizes.enough.first().or(plan.sizes.largest.as_ref())
            }
            _ if plan.present_verdict() == Some(TargetVerdict::Yes) => None,
            choice => choice,
        };
        Ok(choice
            .map(|choice| Design { changes: changes_of(choice, plan), set: choice.set.clone() }))
    }

    fn assess(
        &self,
        judge: &mut Judge<'a, '_>,
        design: Design,
        plan: &mut Plan,
    ) -> Result<(), AnalysisError> {
        let conditions: Vec<_> = plan.rows.iter().map(|row| row.condition).collect();
        let assessments = judge.assess(&design.set, &conditions, "assessing the design")?;
        for (row, assessment) in plan.rows.iter_mut().zip(assessments) {
            row.after = Some(assessment);
        }
        let scenario = self.candidates().load(&design.set)?.scenario;
        let size = self
            .question
            .resource
            .as_ref()
            .map(|sized| [sized.capacity(&scenario), sized.total_in(&scenario)]);
        plan.design = Some(ShownDesign { design, equipment: scenario.equipment(), size });
        Ok(())
    }

    /// Finds the causes in the rows of `plan` for which no size is enough. Returns the targets that even the largest
    /// sizes miss, each with its row.
    pub(super) fn explain_misses(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &mut Plan,
    ) -> Result<Vec<(Condition, usize)>, AnalysisError> {
        let candidates = self.candidates();
        let has_answer = plan.verdict() == TargetVerdict::Yes;
        let largest = match &plan.sizes.largest {
            Some(choice) if !has_answer && choice.verdict == TargetVerdict::No => {
                choice.set.clone()
            }
            _ => candidates.options(&candidates.largest()),
        };
        let mut unmet = Vec::new();
        for row in plan.rows.iter_mut().filter(|row| row.is_required()) {
            if row.needed.as_ref().map_or(has_answer, |needed| needed.enough.is_some()) {
                continue;
            }
            let assessment = judge.assess(&largest, &[row.condition], "causes")?.remove(0);
            row.bottlenecks = find_bottlenecks(judge, &largest, row.condition, &assessment)?;
            for (target, result) in assessment.targets.iter().enumerate() {
                if result.applies
                    && result.verdict != TargetVerdict::Yes
                    && assessment.verdict == TargetVerdict::No
                {
                    unmet.push((row.condition, target));
                }
            }
        }
        Ok(unmet)
    }

    /// Returns the least sizes that meet the targets of `plan` apart from the `excused` ones.
    pub(super) fn sizes_for_other_targets(
        &self,
        judge: &mut Judge<'a, '_>,
        plan: &Plan,
        excused: Vec<(Condition, usize)>,
    ) -> Result<Option<Choice>, AnalysisError> {
        let mut rest = plan.clone();
        for row in &mut rest.rows {
            for assessment in row.now.iter_mut().chain(&mut row.after) {
                for &(_, target) in
                    excused.iter().filter(|(condition, _)| *condition == row.condition)
                {
                    assessment.targets[target].applies = false;
                }
                let results = assessment.targets.iter().filter(|result| result.applies);
                let verdict = TargetVerdict::worst(results.map(|result| result.verdict));
                assessment.verdict = verdict.unwrap_or(TargetVerdict::Undecided);
            }
        }
        rest.rows.retain(Row::is_required);
        if rest.rows.is_empty() {
            return Ok(None);
        }
        judge.excuse(excused);
        let sizes = self.sizes(judge, &mut rest);
        judge.excuse(Vec::new());
        Ok(sizes?.enough.into_iter().next())
    }
}

/// Returns the changes that make `choice`: the values of the keys that the user has chosen, or else the new sizes.
fn changes_of(choice: &Choice, plan: &Plan) -> Vec<Change> {
    if plan.chosen.is_empty() {
        return resizing_changes(&plan.site.parts, &choice.changed);
    }
    let values = choice.values.iter().cloned();
    values.map(|(path, value)| Change::without_reason(ChangeKind::Chosen { path, value })).collect()
}

/// Fails if the runs of `plan` say nothing about any target.
fn check_values(plan: &Plan) -> Result<(), AnalysisError> {
    let mut results =
        plan.rows.iter().filter_map(|row| row.latest()).flat_map(|assessment| &assessment.targets);
    if results.all(|result| result.mean.is_none() && result.verdict != TargetVerdict::No) {
        return Err(AnalysisError::vacuous(
            "no run produced a value for the targets, so there is nothing to size",
        ));
    }
    Ok(())
}
