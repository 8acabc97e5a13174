//! Chooses settings, wiring and new parts, so that the binding cases pass with ample lines and channels. A
//! structural miss is gross, so a few runs show it.

use std::rc::Rc;
use std::slice;

use super::acceptance::Tolerance;
use super::actions::{self, Action, without};
use super::binding::Case;
use super::candidate::{Candidate, Structure};
use super::screening::Effort;
use super::{Search, SearchError, new_parts, reservations, sizing};
use crate::base::ids::Part;
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::sizing::cases::evaluation::judge::GROSS_SLACK;
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::DOMAIN_KIND;
use crate::sizing::results::proposal::Miss;

/// The most steps that one repair takes.
const MAX_STEPS: usize = 24;

/// A change that takes less than this part off a miss does not help.
const MIN_IMPROVEMENT: f64 = 0.1;

/// What a structure leaves open in the binding cases. Less is better.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Grade {
    /// A target counts once for every failure in which it is unmet.
    unmet_targets: usize,
    assumptions: usize,
}

impl Search<'_, '_> {
    /// Returns the site with all free actions, under its own policy and each other that is permitted. Many of
    /// these actions work only together. Callers who meet a batch start with their lines reserved, or the sizing
    /// would buy a line for each fax of that batch.
    pub(super) fn free_structures(&self) -> Vec<Rc<Structure>> {
        let site = &self.site.loaded;
        let mut free = actions::free_actions(&site.scenario);
        free.extend(reservations::alternatives(&site.scenario).pop().unwrap_or_default());
        let mut structures = vec![Structure::new(&self.site, free.clone())];
        for &policy in site.scenario.design.policies.iter().flatten() {
            if policy != self.findings.policy && site.permits("policy") {
                let actions = [&free[..], &[Action::Policy(policy)]].concat();
                structures.push(Structure::new(&self.site, actions));
            }
        }
        structures
    }

    /// Takes the cheapest step that helps, for as long as there is one. Then assumes away the failures that
    /// nothing remedies.
    pub(super) fn repair(&mut self, start: &Structure) -> Result<Rc<Structure>, SearchError> {
        self.runs.stage = "choosing settings and parts";
        let mut actions = start.actions.clone();
        actions.retain(|action| !matches!(action, Action::AssumeRedundant(..)));
        let mut current = Structure::new(&self.site, actions);
        if !current.actions.iter().any(|action| matches!(action, Action::Policy(_))) {
            self.choose_ample_size(&current)?;
        }
        for _ in 0..MAX_STEPS {
            match self.best_step(&self.ample(&current))? {
                Some(next) => current = next,
                None => break,
            }
        }
        let assumptions = self.assumptions(&self.ample(&current))?;
        let repaired = Structure::new(&self.site, [current.actions.clone(), assumptions].concat());
        self.without_needless_purchases(&repaired, &[])
    }

    pub(super) fn ample(&self, structure: &Rc<Structure>) -> Candidate {
        Candidate::new(structure, self.ample_size)
    }

    /// Lowers the ample size if it does harm. With more lines, a crash drops more calls of a batch.
    fn choose_ample_size(&mut self, structure: &Rc<Structure>) -> Result<(), SearchError> {
        for size in sizing::ample_sizes(self.erlang_size) {
            let current = self.ample(structure);
            if size < self.ample_size
                && self.has_new_miss(structure)?
                && self.grade(&Candidate::new(structure, size))? < self.grade(&current)?
            {
                self.ample_size = size;
            }
        }
        Ok(())
    }

    /// Returns whether `structure` fails a target in a case in which the unchanged site does not miss it.
    fn has_new_miss(&mut self, structure: &Rc<Structure>) -> Result<bool, SearchError> {
        let misses = self.open_targets(structure)?;
        let mut original_results = misses.iter().filter_map(|miss| self.original_result(miss));
        Ok(original_results.any(|result| result.verdict != TargetVerdict::No))
    }

    /// Returns the targets that `structure` leaves unmet with ample sizes, in order of their failures.
    pub(super) fn open_targets(
        &mut self,
        structure: &Rc<Structure>,
    ) -> Result<Vec<Miss>, SearchError> {
        self.misses_of(&self.ample(structure))
    }

    /// Returns each target that `candidate` leaves unmet in a binding failure, once.
    fn misses_of(&mut self, candidate: &Candidate) -> Result<Vec<Miss>, SearchError> {
        let mut misses = Vec::<Miss>::new();
        for case in self.open_cases(candidate)? {
            for (_, result) in self.unmet(candidate, &case)? {
                let is_same = |miss: &Miss| {
                    miss.failure == case.failure && miss.result.target == result.target
                };
                if !misses.iter().any(is_same) {
                    misses.push(case.miss(result));
                }
            }
        }
        Ok(misses)
    }

    pub(super) fn grade(&mut self, candidate: &Candidate) -> Result<Grade, SearchError> {
        let structure = &candidate.structure;
        let mut grade = Grade::default();
        for Miss { failure, .. } in self.misses_of(candidate)? {
            grade.unmet_targets += failure.map_or(1, |name| structure.failures_like(&name).len());
        }
        for action in structure.applied() {
            grade.assumptions += usize::from(matches!(action, Action::AssumeRedundant(..)));
        }
        Ok(grade)
    }

    /// Returns the binding cases in which `candidate` has an unmet target, the site's worst first.
    fn open_cases(&mut self, candidate: &Candidate) -> Result<Vec<Case>, SearchError> {
        let mut cases = self.binding.of(&candidate.structure);
        cases.stable_sort();
        self.sort_by_original_slack(&mut cases);
        self.screener.prepare(candidate, &cases, Effort::Verdict, &mut self.runs)?;
        let mut open = Vec::new();
        for case in cases {
            if !self.unmet(candidate, &case)?.is_empty() {
                open.push(case);
            }
        }
        Ok(open)
    }

    /// Returns the step that gains most, among the cheapest that gain anything.
    fn best_step(&mut self, current: &Candidate) -> Result<Option<Rc<Structure>>, SearchError> {
        let open = self.open_cases(current)?;
        if open.is_empty() {
            return Ok(None);
        }
        let structure = &current.structure;
        let mut steps = Vec::from_iter(self.extended(structure, &[Action::SecondCopy]));
        for trunk in &self.site.loaded.scenario.trunks {
            steps.extend(self.extended(structure, &[Action::SharedTrunk(trunk.name.clone())]));
        }
        for action in structure.applied().iter().filter(|action| action.can_harm()) {
            steps.push(Structure::new(&self.site, without(&structure.actions, action)));
        }
        steps.extend(self.reservations(structure));
        steps.extend(self.purchases(structure, &open));
        let mut best: Option<(f64, Rc<Structure>)> = None;
        for step in steps {
            let cost = step.cost(&self.prices);
            if best.as_ref().is_some_and(|(_, best)| cost > best.cost(&self.prices)) {
                break;
            }
            let least_gain = best.as_ref().map_or(0.0, |(gain, _)| *gain);
            best = self.try_step(&step, current, &open, least_gain)?.or(best);
        }
        Ok(best.map(|(_, next)| next))
    }

    /// Returns the gain of `step` in the `open` cases and its structure, if it exceeds `least_gain` and harms
    /// no case.
    ///
    /// A further trunk lets a batch take more lines, and a further server more channels. So a purchase that
    /// helps in one case and harms another is also tried with other reservations.
    fn try_step(
        &mut self,
        step: &Rc<Structure>,
        current: &Candidate,
        open: &[Case],
        least_gain: f64,
    ) -> Result<Option<(f64, Rc<Structure>)>, SearchError> {
        if self.gain(&self.ample(step), current, open, least_gain)?.is_none() {
            return Ok(None);
        }
        let mut forms = vec![Rc::clone(step)];
        let mut added =
            step.actions.iter().filter(|action| !current.structure.actions.contains(action));
        if added.any(|action| action.new_part().is_some()) {
            forms.extend(self.reservations(step));
        }
        for form in forms {
            let next = self.ample(&form);
            let Some(gain) = self.gain(&next, current, open, least_gain)? else { continue };
            // The failure of a part that is yet to be bought must not count against buying it.
            let cases = self.binding.of(&current.structure);
            match self.first_rejection(&next, current, &cases, Tolerance::Large)? {
                Some((case, _)) => self.binding.put_first(&case),
                None => return Ok(Some((gain, form))),
            }
        }
        Ok(None)
    }

    /// Returns `None` unless all of `actions` are new and apply.
    fn extended(&self, structure: &Structure, actions: &[Action]) -> Option<Rc<Structure>> {
        let mut all = [&structure.actions, actions].concat();
        // A new trunk has the packet loss and the health check of its model.
        all.extend(
            actions
                .iter()
                .filter_map(Action::new_part)
                .flat_map(|part| actions::trunk_settings(&part.name)),
        );
        let extended = Structure::new(&self.site, all);
        let is_added =
            |action| extended.applied().contains(action) && !structure.actions.contains(action);
        actions.iter().all(is_added).then_some(extended)
    }

    /// Returns `structure` with each trunk connected to all servers that can reach it, if that adds any.
    pub(super) fn with_shared_trunks(&self, structure: &Structure) -> Option<Rc<Structure>> {
        let trunks = self.site.loaded.scenario.trunks.iter();
        let mut actions: Vec<_> =
            trunks.map(|trunk| Action::SharedTrunk(trunk.name.clone())).collect();
        actions.retain(|action| self.extended(structure, slice::from_ref(action)).is_some());
        if actions.is_empty() { None } else { self.extended(structure, &actions) }
    }

    /// Returns `structure` with each other way of keeping lines and channels for callers.
    pub(super) fn reservations(&self, structure: &Structure) -> Vec<Rc<Structure>> {
        let (mut present, others): (Vec<_>, Vec<_>) = structure
            .actions
            .iter()
            .cloned()
            .partition(|action| matches!(action, Action::Reserve(..)));
        let mut alternatives = reservations::alternatives(&structure.loaded.scenario);
        let mut changed = Vec::new();
        // The largest size that can be bought may have no room for a full reservation.
        if present.is_empty() && self.site.loaded.scenario.design.sizes.is_some() {
            present = alternatives.last().cloned().unwrap_or_default();
        }
        alternatives.extend(reservations::smaller(&structure.loaded.scenario, &present));
        for actions in alternatives {
            let reserving = Structure::new(&self.site, [&others[..], &actions].concat());
            let applied = reserving.applied();
            if reserving.actions != structure.actions
                && actions.iter().all(|action| applied.contains(action))
            {
                changed.push(reserving);
            }
        }
        changed
    }

    /// Returns `structure` with each purchase that may help in `cases`, the cheapest first.
    pub(super) fn purchases(&self, structure: &Structure, cases: &[Case]) -> Vec<Rc<Structure>> {
        let failures = cases.iter().filter_map(|case| structure.failure(case.failure.as_ref()?));
        let mut failed: Vec<_> = failures.flat_map(|failure| failure.parts.clone()).collect();
        failed.dedup();
        let orders = new_parts::orders(&self.site.loaded, &structure.loaded, &failed);
        let mut purchases: Vec<_> =
            orders.iter().filter_map(|order| self.extended(structure, order)).collect();
        purchases.stable_sort_by(|a, b| a.cost(&self.prices).total_cmp(&b.cost(&self.prices)));
        purchases
    }

    /// Counts the targets that `next` meets and `current` does not. One that only comes much closer
    /// counts half. Returns `None` unless that exceeds `least_gain`.
    fn gain(
        &mut self,
        next: &Candidate,
        current: &Candidate,
        cases: &[Case],
        least_gain: f64,
    ) -> Result<Option<f64>, SearchError> {
        self.screener.prepare(next, cases, Effort::Pilot, &mut self.runs)?;
        let mut improved = Vec::new();
        for case in cases {
            // A load balancer that has a partner no longer fails.
            let has_gone = case.in_structure(&next.structure).is_none();
            for (target, result) in self.unmet(current, case)? {
                if has_gone || self.improves([next, current], case, target, &result)? {
                    improved.push((case, target));
                }
            }
        }
        let mut gain = improved.len() as f64;
        for (case, target) in improved {
            if gain > least_gain
                && self.unmet(next, case)?.iter().any(|(other, _)| *other == target)
            {
                gain -= 0.5;
            }
        }
        Ok((gain > least_gain).then_some(gain))
    }

    /// Returns whether `next` serves `target` notably better than `current`, which has this `result`.
    fn improves(
        &mut self,
        pair @ [next, current]: [&Candidate; 2],
        case: &Case,
        target: usize,
        result: &TargetResult,
    ) -> Result<bool, SearchError> {
        if case.needs_confirmation() {
            // Its runs are too many to try every step, and the screened cases show what a step is good for.
            return Ok(false);
        }
        // Most steps have nothing to do with a given miss, and a few runs with the same traffic show that.
        let effort = if result.slack < GROSS_SLACK {
            Effort::Pilot
        } else {
            Effort::Runs(self.screen(current, case, Effort::Verdict)?.runs)
        };
        let [after, before] = self.paired_slacks(pair, case, target, effort)?;
        if before < 0.0 && after - before <= MIN_IMPROVEMENT * (1.0 - before) {
            return Ok(false);
        }
        if before < GROSS_SLACK && after >= 0.0 {
            return Ok(true);
        }
        let effort = Effort::Runs(self.screen(next, case, Effort::Verdict)?.runs);
        let [after, before] = self.paired_slacks(pair, case, target, effort)?;
        Ok(after - before > Tolerance::Small.at(after))
    }

    /// Returns the LANs, disks and queues whose failure nothing else remedies. A failure that does no
    /// more than the site does without it needs no remedy.
    fn assumptions(&mut self, candidate: &Candidate) -> Result<Vec<Action>, SearchError> {
        let structure = &candidate.structure;
        let usual = self.unmet(candidate, &Case::NO_FAILURE)?;
        let queue = Part::Server(structure.loaded.scenario.queue_id());
        let mut assumptions = Vec::new();
        for case in self.open_cases(candidate)? {
            let mut unmet = self.unmet(candidate, &case)?;
            for (target, normal) in &usual {
                let least = normal.slack - Tolerance::Large.at(normal.slack);
                unmet.retain(|(other, result)| other != target || result.slack < least);
            }
            let Some(name) = case.failure.as_ref().filter(|_| !unmet.is_empty()) else { continue };
            for failure in structure.failures_like(name) {
                let mut parts = failure.parts.iter();
                if failure.kind != DOMAIN_KIND
                    && !failure.is_of_redundant_part(&structure.loaded.scenario)
                    && parts
                        .all(|part| matches!(part, Part::Lan(_) | Part::Disk(_)) || *part == queue)
                {
                    self.incurable.insert(failure.names[0].clone(), case.miss(unmet[0].1.clone()));
                    assumptions
                        .push(Action::AssumeRedundant(failure.names[0].clone(), failure.kind));
                }
            }
        }
        Ok(assumptions)
    }
}
