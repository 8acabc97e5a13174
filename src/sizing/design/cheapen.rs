//! Makes a repaired structure as cheap as the binding cases allow: it sizes it, swaps in alternatives, and drops
//! what is not needed.

use std::rc::Rc;

use super::acceptance::Tolerance;
use super::actions::{Action, without};
use super::binding::{Case, distinct_cases};
use super::candidate::{Candidate, Structure, sized_parts};
use super::repair::Grade;
use super::sizing::{MIN_SAVING, SizedDesign};
use super::{Search, SearchError};
use crate::base::ordering::StableSort as _;
use crate::scenario::Scenario;
use crate::sizing::results::proposal::Item;

/// A design with only the settings that the binding cases need.
pub(super) struct CheapenedDesign {
    pub(super) design: Candidate,
    /// Its structure before the other settings were dropped. A further case may need one of them.
    with_all_settings: Rc<Structure>,
}

impl Search<'_, '_> {
    /// Sizes those of the `structures` that leave least open.
    pub(super) fn size_best(
        &mut self,
        structures: &[Rc<Structure>],
    ) -> Result<Vec<SizedDesign>, SearchError> {
        let mut grades = Vec::new();
        for structure in structures {
            grades.push(self.grade(&self.ample(structure))?);
        }
        let best_grade: Grade = grades.iter().copied().min().unwrap_or_default();
        let mut designs = Vec::new();
        for (structure, grade) in structures.iter().zip(grades) {
            if grade == best_grade {
                designs.push(self.size(structure)?);
            }
        }
        self.best_so_far = designs[0].design.clone();
        Ok(designs)
    }

    /// Returns the cheapest design to which any of the `sized` ones leads. The first wins a tie.
    pub(super) fn cheapen(
        &mut self,
        sized: Vec<SizedDesign>,
    ) -> Result<CheapenedDesign, SearchError> {
        let mut best: Option<Candidate> = None;
        for start in sized {
            let best_cost = best.as_ref().map_or(f64::INFINITY, |best| best.cost(&self.prices));
            if best_cost > 0.0 {
                let design = self.with_alternatives(start)?;
                if design.cost(&self.prices) < best_cost {
                    best = Some(design);
                }
            }
        }
        self.without_needless_settings(&best.expect("some structure has the best grade"))
    }

    /// Makes the `last` design pass the cases that it has `missed`, without trying alternatives. Enlarging
    /// can overshoot, so the parts are sized again if the result costs more than `screened_cost`, the cost of
    /// the last design that passed the screening.
    pub(super) fn fix_missed_cases(
        &mut self,
        last: &CheapenedDesign,
        missed: &[Case],
        screened_cost: f64,
    ) -> Result<CheapenedDesign, SearchError> {
        let enlarged = self.repair_and_enlarge(last, missed)?;
        let enlarged_cost = enlarged.design.cost(&self.prices);
        if enlarged_cost > screened_cost {
            let repaired = self.repair(&last.with_all_settings)?;
            let sized = self.size(&repaired)?.design;
            if sized.cost(&self.prices) < enlarged_cost {
                return self.without_needless_settings(&sized);
            }
        }
        Ok(enlarged)
    }

    fn repair_and_enlarge(
        &mut self,
        last: &CheapenedDesign,
        missed: &[Case],
    ) -> Result<CheapenedDesign, SearchError> {
        let ample = self.ample(&last.design.structure);
        for case in missed {
            if !self.unmet(&ample, case)?.is_empty() {
                let repaired = self.repair(&last.with_all_settings)?;
                let enlarged = self.enlarge(&last.design.as_start_of(&repaired))?;
                return self.without_needless_settings(&enlarged);
            }
        }
        let with_all_settings = Rc::clone(&last.with_all_settings);
        Ok(CheapenedDesign { design: self.enlarge(&last.design)?, with_all_settings })
    }

    /// Adds the reservations, shared trunks and parts that save more lines and channels than they cost.
    fn with_alternatives(&mut self, mut best: SizedDesign) -> Result<Candidate, SearchError> {
        self.runs.stage = "trying alternatives";
        while let Some(cheaper) = self.best_alternative(&best)? {
            best = cheaper;
            self.best_so_far = best.design.clone();
        }
        self.with_sized_reservations(&best.design)
    }

    /// Returns the cheapest design that one more step gives, if that is notably cheaper than `current`.
    fn best_alternative(
        &mut self,
        current: &SizedDesign,
    ) -> Result<Option<SizedDesign>, SearchError> {
        let structure = &current.design.structure;
        let mut steps = self.reservations(structure);
        steps.reverse();
        steps.extend(self.with_shared_trunks(structure));
        steps.extend(self.purchases(structure, &current.limiting));
        let mut best: Option<SizedDesign> = None;
        for step in steps {
            let best_cost = best.as_ref().unwrap_or(current).design.cost(&self.prices);
            if step.cost(&self.prices) - structure.cost(&self.prices) >= best_cost
                || self.must_stop_reducing_cost()
            {
                break;
            }
            best = self.alternative(&step, current, (1.0 - MIN_SAVING) * best_cost)?.or(best);
        }
        Ok(best)
    }

    /// Sizes `step`, which extends the structure of `current`, without the purchases that it makes needless.
    /// Returns `None` as soon as it does worse, or costs the `budget` or more.
    fn alternative(
        &mut self,
        step: &Rc<Structure>,
        current: &SizedDesign,
        budget: f64,
    ) -> Result<Option<SizedDesign>, SearchError> {
        let before = &current.design;
        let mut added = step.applied();
        added.retain(|action| !before.structure.actions.contains(action));
        let structure = self.without_needless_purchases(step, &added)?;
        let ample = self.ample(&structure);
        if self.least_cost(&ample, &added, before) >= budget {
            return Ok(None);
        }
        let limiting = distinct_cases(&current.limiting, &structure);
        let start = before.as_start_of(&structure);
        // Larger sizes are worth trying only if the step has saved a purchase.
        let has_no_room = start.cost(&self.prices) >= budget;
        if self.first_rejection(&start, before, &limiting, Tolerance::Small)?.is_some()
            && (has_no_room
                || self.first_rejection(&ample, before, &limiting, Tolerance::Large)?.is_some())
        {
            return Ok(None);
        }
        let Some(sized) = self.size_within(start, limiting, budget)? else { return Ok(None) };
        let ample_before = self.ample(&before.structure);
        let cases = self.binding.of(&before.structure);
        let is_as_good =
            self.first_rejection(&ample, &ample_before, &cases, Tolerance::Small)?.is_none()
                && self.grade(&ample)? <= self.grade(&ample_before)?;
        Ok(is_as_good.then_some(sized))
    }

    /// Returns a bound on the cost of the structure of `other`, which is that of `sized` with the `added`
    /// actions. A server saves only lines, and a trunk only channels. At best, the parts are then equal, and
    /// all but one of them have Erlang's figure together, or as many as are enough in `sized`.
    fn least_cost(&self, other: &Candidate, added: &[Action], sized: &Candidate) -> f64 {
        let least = Candidate::new(&other.structure, 0);
        let prices = &self.prices;
        let bought: Vec<_> =
            added.iter().filter_map(Action::new_part).map(|part| part.item).collect();
        let only_adds =
            sized.structure.actions.iter().all(|action| other.structure.actions.contains(action));
        if bought.is_empty() || !only_adds || self.site.loaded.scenario.design.sizes.is_some() {
            return least.cost(prices);
        }
        let mut cost = other.structure.cost(prices);
        for (item, owner) in [(Item::Line, Item::Server), (Item::Channel, Item::Trunk)] {
            let [present, parts] =
                [sized, other].map(|candidate| sizes_of(&candidate.scenario(), item));
            let total = present.iter().sum::<u32>();
            let mut saved = 0.0;
            if parts.len() > 1 && (bought.contains(&owner) || bought.contains(&Item::Bridge)) {
                let needed = self.erlang_size.min(total - present.iter().max().unwrap_or(&0));
                saved = f64::from(total)
                    - f64::from(needed) * parts.len() as f64 / (parts.len() - 1) as f64;
            }
            cost += least
                .cost_of(item, prices)
                .max(sized.cost_of(item, prices) - saved * prices.of(item));
        }
        cost
    }

    /// Drops the purchases that later ones have made needless, the dearest first. Those like `kept` stay.
    pub(super) fn without_needless_purchases(
        &mut self,
        structure: &Rc<Structure>,
        kept: &[Action],
    ) -> Result<Rc<Structure>, SearchError> {
        let mut edits = structure.edits.clone();
        edits.retain(|(action, _)| {
            action.is_purchase() && !kept.iter().any(|other| other.is_like(action))
        });
        edits
            .stable_sort_by(|(_, a), (_, b)| b.cost(&self.prices).total_cmp(&a.cost(&self.prices)));
        let complete = self.ample(structure);
        let mut current = Rc::clone(structure);
        for (action, _) in edits {
            let fewer = Structure::new(&self.site, without(&current.actions, &action));
            if self.can_do_without(&action, &self.ample(&fewer), &complete, Tolerance::Large)? {
                current = fewer;
            }
        }
        Ok(current)
    }

    /// Drops or softens each setting and each change of wiring that the `sized` design can do without.
    fn without_needless_settings(
        &mut self,
        sized: &Candidate,
    ) -> Result<CheapenedDesign, SearchError> {
        self.runs.stage = "dropping needless changes";
        let mut current = sized.clone();
        for action in sized.structure.applied() {
            if action.is_purchase() || matches!(action, Action::AssumeRedundant(..)) {
                continue;
            }
            let others = without(&current.structure.applied(), &action);
            for form in [None].into_iter().chain(action.milder_forms().into_iter().map(Some)) {
                let actions = others.iter().cloned().chain(form).collect();
                let simpler = sized.with_structure(&Structure::new(&self.site, actions));
                if self.can_do_without(&action, &simpler, sized, Tolerance::Small)?
                    && self.harm_to_voice(&simpler)?.is_none()
                {
                    current = simpler;
                    break;
                }
            }
            self.best_so_far = current.clone();
        }
        Ok(CheapenedDesign { design: current, with_all_settings: Rc::clone(&sized.structure) })
    }

    /// Returns whether `simpler`, which lacks `action`, does as well as the `complete` design. If not, the case
    /// that rejects it is the reason for the action.
    fn can_do_without(
        &mut self,
        action: &Action,
        simpler: &Candidate,
        complete: &Candidate,
        tolerance: Tolerance,
    ) -> Result<bool, SearchError> {
        let cases = self.binding.against_removal(action, &simpler.structure);
        let rejection = self.first_rejection(simpler, complete, &cases, tolerance)?;
        if let Some((case, _)) = &rejection {
            self.binding.set_reason(action, case);
        }
        Ok(rejection.is_none())
    }
}

/// Returns the lines of each server, or the channels of each trunk.
fn sizes_of(scenario: &Scenario, item: Item) -> Vec<u32> {
    sized_parts(scenario).filter(|&(_, own, _)| own == item).map(|(.., size)| size).collect()
}
