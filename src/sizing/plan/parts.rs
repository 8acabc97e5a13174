//! Sizes each server and trunk by itself, where one number cannot describe them or cannot be bought.

use super::PlanSearch;
use super::judge::{Goal, SituationJudge};
use crate::analysis::error::AnalysisError;
use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::assess;
use crate::sizing::capacity::candidates::Candidates;
use crate::sizing::design::PlanDesigner;
use crate::sizing::results::capacity::{CapacityPlan, SituationKind};
use crate::sizing::results::designs::{Design, SizesByPart};
use crate::sizing::results::proposal::Item;

const PURPOSE: &str = "sizing each part";

impl PlanSearch<'_> {
    /// Returns the size of each part, if the numbers of `plan` do not tell what to order.
    pub(super) fn sizes_by_part(
        &self,
        plan: &CapacityPlan,
        goal: Goal,
    ) -> Result<Option<SizesByPart>, AnalysisError> {
        let scenario = &self.site.scenario;
        let required = plan.situations.iter().filter(|situation| {
            !matches!(situation.kind, SituationKind::BusyDay(_))
                && !situation.at_current_capacity.is_vacuous()
        });
        let verdicts = required.map(|situation| situation.at_current_capacity.verdict);
        let Some(verdict) = TargetVerdict::worst(verdicts) else { return Ok(None) };
        let is_enough = verdict == TargetVerdict::Yes;
        let are_listed =
            scenario.part_sizes().iter().any(|part| self.site.listed_sizes(&part.name).is_some());
        let is_only_answer = plan.has_unequal_servers || are_listed;
        let trunks_differ = plan.trunks.iter().any(|trunk| trunk.floor > 0);
        let servers_differ = scenario.servers.windows(2).any(|pair| pair[0].lines != pair[1].lines);
        if !(is_only_answer || trunks_differ || servers_differ && !is_enough) {
            return Ok(None);
        }
        let mut judge = SituationJudge::new(*self, goal, PURPOSE);
        let mut designer = PlanDesigner::new(self.site.clone(), &mut judge);
        let set = match (is_enough, scenario.trunks.is_empty()) {
            (false, _) => designer.larger_sizes()?,
            (true, true) => designer.smaller_sizes(Item::Line)?,
            (true, false) => designer.smaller_sizes(Item::Channel)?,
        };
        let mut sizes = self.assess_sizes(set, are_listed, plan.resource)?;
        if is_enough && sizes.design.verdict != TargetVerdict::Yes {
            sizes = self.assess_sizes(Vec::new(), are_listed, plan.resource)?;
        }
        sizes.is_rough = goal == Goal::UnwantedSizes;
        // Where no sizes are enough, the remedies of the situations say more.
        Ok((is_only_answer || sizes.design.verdict == TargetVerdict::Yes).then_some(sizes))
    }

    /// Assesses the site with the sizes that the options `set` give. `resource` is the key of those being sized.
    fn assess_sizes(
        &self,
        set: Vec<String>,
        are_listed: bool,
        resource: &str,
    ) -> Result<SizesByPart, AnalysisError> {
        let sized = &self.site.with_overrides(&set)?;
        let candidates = Candidates { loaded: sized, ..self.candidates(None) };
        let source = &mut self.runs();
        let mut situations = Vec::new();
        for situation in candidates.situations(&[])? {
            if !situation.is_harmless_further_time(self.request.replications, source, PURPOSE)? {
                let (assessment, bottleneck) = assess(&situation, self.limit, source)?;
                situations.push((situation.kind, assessment, bottleneck));
            }
        }
        let assessed = situations.iter().filter(|(_, assessment, _)| !assessment.is_vacuous());
        let verdicts = assessed.map(|(_, assessment, _)| assessment.verdict);
        let prices = self.equipment_prices();
        let parts = sized.scenario.part_sizes();
        let equipment = sized.scenario.equipment();
        let design = Design {
            values: parts.iter().map(|part| part.size.to_string()).collect(),
            equipment,
            cost: prices.map(|prices| prices.cost(equipment)),
            verdict: TargetVerdict::worst(verdicts).unwrap_or(TargetVerdict::Undecided),
        };
        let is_least_for_sale = parts.iter().filter(|part| part.key == resource).all(|part| {
            self.site.listed_sizes(&part.name).is_some_and(|listed| listed[0] >= part.size)
        });
        Ok(SizesByPart {
            is_least_for_sale,
            is_rough: false,
            parts,
            changed: sized.scenario.sizes_that_differ(&self.site.scenario),
            set,
            design,
            situations,
            current_cost: prices.map(|prices| prices.cost(self.site.scenario.equipment())),
            are_listed,
        })
    }
}
