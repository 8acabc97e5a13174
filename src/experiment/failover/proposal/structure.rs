//! Chooses settings, wiring and new parts, with ample lines and channels.

use std::rc::Rc;
use std::slice;

use super::acceptance::{Goal, Tolerance};
use super::actions::{self, Action, without};
use super::candidate::{Candidate, Structure};
use super::{Coverage, Search, SearchError, new_parts, reservations, sizing};
use crate::experiment::stopping::MIN_REPLICATIONS;
use crate::ids::parts::Part;
use crate::ordering::StableSort as _;
use crate::record::failover::DOMAIN_KIND;
use crate::record::sizing::TargetVerdict;

/// The most steps that are taken beyond the free actions.
const MAX_STEPS: usize = 12;

/// Gross misses are cured first, with the runs of screening divided by this.
const COARSE_DIVISOR: u32 = 8;

impl Search<'_, '_> {
    /// Starts with all free actions, because many work only together. Then takes the cheapest step
    /// that helps, for as long as there is one.
    pub(super) fn choose_structure(
        &mut self,
        policy: Option<&'static str>,
    ) -> Result<Candidate, SearchError> {
        self.runs.stage = "choosing settings and parts";
        let mut actions = actions::free_actions(&self.site.loaded.scenario);
        actions.extend(policy.map(Action::Policy));
        if policy.is_none() {
            self.choose_ample_size(&Structure::new(&self.site, actions.clone()))?;
        }
        let mut current = self.ample(actions);
        let usual = self.runs.screening_limit;
        for limit in [MIN_REPLICATIONS.max(usual / COARSE_DIVISOR), usual] {
            self.runs.screening_limit = limit;
            for _ in 0..MAX_STEPS {
                match self.best_step(&current)? {
                    Some(next) => current = next,
                    None => break,
                }
            }
        }
        let assumptions = self.assumptions(&current)?;
        let current = self.ample([current.structure.actions.clone(), assumptions].concat());
        self.without_needless_purchases(current, &[], Coverage::All)
    }

    /// Lowers the ample size if it does harm. With more lines, a crash drops more calls of a batch.
    fn choose_ample_size(&mut self, structure: &Rc<Structure>) -> Result<(), SearchError> {
        for size in sizing::ample_sizes(self.erlang_size) {
            let [current, smaller] =
                [self.ample_size, size].map(|size| Candidate::new(structure, size));
            if size < self.ample_size
                && self.has_new_miss(&current)?
                && self.grade(&smaller)? < self.grade(&current)?
            {
                self.ample_size = size;
            }
        }
        Ok(())
    }

    /// Returns whether `candidate` fails a target in a case in which the unchanged site does not miss it.
    fn has_new_miss(&mut self, candidate: &Candidate) -> Result<bool, SearchError> {
        for goal in self.goals(&candidate.structure) {
            for (_, result) in self.runs.unmet(candidate, &goal)? {
                if self
                    .original_result(&goal.miss(result))
                    .is_some_and(|own| own.verdict != TargetVerdict::No)
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    pub(super) fn ample(&self, actions: Vec<Action>) -> Candidate {
        Candidate::new(&Structure::new(&self.site, actions), self.ample_size)
    }

    /// Returns the goals in which `candidate` has an unmet target.
    fn open_goals(&mut self, candidate: &Candidate) -> Result<Vec<Goal>, SearchError> {
        let mut open = Vec::new();
        for goal in self.goals(&candidate.structure) {
            if !self.runs.unmet(candidate, &goal)?.is_empty() {
                open.push(goal);
            }
        }
        Ok(open)
    }

    fn best_step(&mut self, current: &Candidate) -> Result<Option<Candidate>, SearchError> {
        let open = self.open_goals(current)?;
        if open.is_empty() {
            return Ok(None);
        }
        let (structure, mut steps) = (&current.structure, Vec::new());
        steps.extend(self.extended(structure, &[Action::SecondCopy]));
        for trunk in &self.site.loaded.scenario.trunks {
            steps.extend(self.extended(structure, &[Action::SharedTrunk(trunk.name.clone())]));
        }
        for action in structure.applied().iter().filter(|action| action.can_harm()) {
            steps.push(Structure::new(&self.site, without(&structure.actions, action)));
        }
        steps.extend(self.reservations(structure));
        steps.extend(self.purchases(structure, &open));
        let mut best: Option<(f64, Candidate)> = None;
        for step in steps {
            if best.as_ref().is_some_and(|(_, best)| {
                step.cost(&self.prices) > best.structure.cost(&self.prices)
            }) {
                break;
            }
            let least_gain = best.as_ref().map_or(0.0, |(gain, _)| *gain);
            best = self.try_step(&step, current, &open, least_gain)?.or(best);
        }
        Ok(best.map(|(_, next)| next))
    }

    /// Returns the gain of `step` in the `open` goals and its design, if it exceeds `least_gain` and harms no goal.
    ///
    /// A further trunk lets a batch take more lines, and a further server more channels. So a purchase that
    /// helps in one goal and harms another is also tried with other reservations.
    fn try_step(
        &mut self,
        step: &Rc<Structure>,
        current: &Candidate,
        open: &[Goal],
        least_gain: f64,
    ) -> Result<Option<(f64, Candidate)>, SearchError> {
        if self.gain(&Candidate::new(step, self.ample_size), current, open)? <= least_gain {
            return Ok(None);
        }
        let (goals, mut forms) = (self.goals(&current.structure), vec![Rc::clone(step)]);
        let mut added =
            step.actions.iter().filter(|action| !current.structure.actions.contains(action));
        if added.any(|action| action.new_part().is_some()) {
            forms.extend(self.reservations(step));
        }
        for form in forms {
            let next = Candidate::new(&form, self.ample_size);
            let gain = self.gain(&next, current, open)?;
            if gain > least_gain
                && self
                    .runs
                    .first_clear_shortfall(&next, current, &goals, Tolerance::Large)?
                    .is_none()
            {
                return Ok(Some((gain, next)));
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
        let (mut alternatives, mut changed) =
            (reservations::alternatives(&structure.loaded.scenario), Vec::new());
        // The largest size that can be bought may have no room for a full reservation.
        if present.is_empty() && self.site.loaded.design.sizes.is_some() {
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

    /// Returns `structure` with each purchase that may help in `goals`, the cheapest first.
    pub(super) fn purchases(&self, structure: &Structure, goals: &[Goal]) -> Vec<Rc<Structure>> {
        let failures = goals.iter().filter_map(|goal| structure.failure(goal.failure.as_ref()?));
        let mut failed: Vec<_> = failures.flat_map(|failure| failure.parts.clone()).collect();
        failed.dedup();
        let orders = new_parts::orders(&self.site.loaded, &structure.loaded, &failed);
        let mut purchases: Vec<_> =
            orders.iter().filter_map(|order| self.extended(structure, order)).collect();
        purchases.stable_sort_by(|a, b| a.cost(&self.prices).total_cmp(&b.cost(&self.prices)));
        purchases
    }

    /// Counts the targets that `next` meets and `current` does not. One that only comes much closer
    /// counts half.
    fn gain(
        &mut self,
        next: &Candidate,
        current: &Candidate,
        goals: &[Goal],
    ) -> Result<f64, SearchError> {
        let mut gain = 0.0;
        for goal in goals {
            let unmet = self.runs.unmet(current, goal)?;
            // A load balancer that has a partner no longer fails.
            if goal.failure.as_ref().is_some_and(|name| next.structure.failure(name).is_none()) {
                gain += unmet.len() as f64;
                continue;
            }
            for (target, _) in unmet {
                if !self.runs.may_improve([next, current], goal, target)? {
                    continue;
                }
                let still_unmet = self.runs.unmet(next, goal)?;
                let runs = self.runs.screen(next, goal)?.runs;
                let [after, before] =
                    self.runs.paired_slacks([next, current], goal, target, runs)?;
                if after - before > Tolerance::Small.at(after) {
                    gain += if still_unmet.iter().any(|(other, _)| *other == target) {
                        0.5
                    } else {
                        1.0
                    };
                }
            }
        }
        Ok(gain)
    }

    /// Returns the LANs, disks and queues whose failure nothing else remedies. A failure that does no
    /// more than the site does without it needs no remedy.
    fn assumptions(&mut self, candidate: &Candidate) -> Result<Vec<Action>, SearchError> {
        let (structure, mut assumptions) = (&candidate.structure, Vec::new());
        let usual = self.runs.unmet(candidate, &Goal::screened(None))?;
        let queue = Part::Server(structure.loaded.scenario.queue_id());
        for goal in self.open_goals(candidate)? {
            let mut unmet = self.runs.unmet(candidate, &goal)?;
            for (target, normal) in &usual {
                let least = normal.slack - Tolerance::Large.at(normal.slack);
                unmet.retain(|(other, result)| other != target || result.slack < least);
            }
            let Some(name) = goal.failure.as_ref().filter(|_| !unmet.is_empty()) else { continue };
            for failure in structure.failures_like(name) {
                let mut parts = failure.parts.iter();
                if failure.kind != DOMAIN_KIND
                    && !failure.is_of_redundant_part(&structure.loaded.scenario)
                    && parts.all(|part| {
                        matches!(part, Part::Lan(_) | Part::Storage(_)) || *part == queue
                    })
                {
                    self.incurable.insert(failure.names[0].clone(), goal.miss(unmet[0].1.clone()));
                    assumptions
                        .push(Action::AssumeRedundant(failure.names[0].clone(), failure.kind));
                }
            }
        }
        Ok(assumptions)
    }

    /// Drops the purchases that later ones have made needless, the dearest first. Those like `kept` stay.
    pub(super) fn without_needless_purchases(
        &mut self,
        all: Candidate,
        kept: &[Action],
        coverage: Coverage,
    ) -> Result<Candidate, SearchError> {
        let (mut edits, mut current) = (all.structure.edits.clone(), None::<Candidate>);
        edits.retain(|(action, _)| {
            action.is_purchase() && !kept.iter().any(|other| other.is_like(action))
        });
        edits
            .stable_sort_by(|(_, a), (_, b)| b.cost(&self.prices).total_cmp(&a.cost(&self.prices)));
        'purchases: for (action, _) in edits {
            let fewer =
                self.ample(without(&current.as_ref().unwrap_or(&all).structure.actions, &action));
            let mut goals = Vec::from_iter(self.needed_for.get(&action).cloned());
            goals.extend(self.known_goals(&fewer.structure));
            if coverage == Coverage::All {
                goals.extend(self.goals(&fewer.structure));
            }
            for goal in &goals {
                if let Some(miss) = self.runs.first_clear_shortfall(
                    &fewer,
                    &all,
                    slice::from_ref(goal),
                    Tolerance::Large,
                )? {
                    self.needed_for.insert(action, self.runs.narrow(goal, &fewer, &miss)?);
                    continue 'purchases;
                }
            }
            current = Some(fewer);
        }
        Ok(current.unwrap_or(all))
    }

    /// Drops or softens each setting and each change of wiring that the `sized` design can do without.
    pub(super) fn without_needless_settings(
        &mut self,
        sized: &Candidate,
    ) -> Result<Candidate, SearchError> {
        self.runs.stage = "dropping needless changes";
        let mut current = sized.clone();
        for action in sized.structure.applied() {
            if action.is_purchase() || matches!(action, Action::AssumeRedundant(..)) {
                continue;
            }
            let others = without(&current.structure.applied(), &action);
            let mut missed = None;
            for form in [None].into_iter().chain(action.milder_forms().into_iter().map(Some)) {
                let structure =
                    Structure::new(&self.site, others.iter().cloned().chain(form).collect());
                let simpler = sized.with_structure(&structure);
                let mut goals = [self.known_goals(&structure), self.goals(&structure)].concat();
                goals.stable_sort_by_key(|goal| missed.as_ref() != Some(&goal.failure));
                missed =
                    self.first_new_shortfall(&simpler, sized, &goals)?.map(|miss| miss.failure);
                if missed.is_none() {
                    current = simpler;
                    break;
                }
            }
            self.best_so_far = current.clone();
        }
        Ok(current)
    }
}
