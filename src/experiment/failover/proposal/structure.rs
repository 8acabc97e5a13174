//! Chooses settings, wiring and new parts, with ample lines and channels.

use std::rc::Rc;

use super::acceptance::{Goal, Tolerance};
use super::actions::{self, Action};
use super::candidate::{Candidate, Structure};
use super::{Search, SearchError, new_parts};
use crate::ids::parts::Part;
use crate::ordering::StableSort as _;
use crate::record::failover::DOMAIN_KIND;
use crate::record::proposal::NewPart;

/// The most steps that are taken beyond the free actions.
const MAX_STEPS: usize = 12;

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
        let mut current = self.ample(actions);
        for _ in 0..MAX_STEPS {
            self.note_progress(&current);
            match self.best_step(&current)? {
                Some(next) => current = next,
                None => break,
            }
        }
        let assumptions = self.assumptions(&current)?;
        let current = self.ample([current.structure.actions.clone(), assumptions].concat());
        self.without_needless_purchases(current, &[])
    }

    pub(super) fn ample(&self, actions: Vec<Action>) -> Candidate {
        Candidate::new(&Structure::new(&self.site, actions), self.ample_size())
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
        steps.extend(self.purchases(structure, &open));
        let mut best: Option<(f64, Candidate)> = None;
        for step in steps {
            if best.as_ref().is_some_and(|(_, best)| {
                step.cost(&self.prices) > best.structure.cost(&self.prices)
            }) {
                break;
            }
            let next = Candidate::new(&step, self.ample_size());
            let gain = self.gain(&next, current, &open)?;
            let goals = self.goals(structure);
            if gain > best.as_ref().map_or(0.0, |(gain, _)| *gain)
                && self
                    .runs
                    .first_clear_shortfall(&next, current, &goals, Tolerance::Large)?
                    .is_none()
            {
                best = Some((gain, next));
            }
        }
        Ok(best.map(|(_, next)| next))
    }

    /// Returns `None` unless all of `actions` are new and apply.
    fn extended(&self, structure: &Structure, actions: &[Action]) -> Option<Rc<Structure>> {
        let mut all = [&structure.actions, actions].concat();
        for action in actions {
            if let Action::NewPart(part) = action {
                // A new trunk has the packet loss of its model.
                all.push(Action::T38Redundancy(part.name.clone()));
            }
        }
        let extended = Structure::new(&self.site, all);
        let is_added =
            |action| extended.applied().contains(action) && !structure.actions.contains(action);
        actions.iter().all(is_added).then_some(extended)
    }

    /// Returns `structure` with each purchase that may help in `goals`, the cheapest first.
    pub(super) fn purchases(&self, structure: &Structure, goals: &[Goal]) -> Vec<Rc<Structure>> {
        let site = &self.site.loaded;
        let failures = goals.iter().filter_map(|goal| structure.failure(goal.failure.as_ref()?));
        let mut failed: Vec<_> = failures.flat_map(|failure| failure.parts.clone()).collect();
        failed.dedup();
        let (servers, trunks) = (new_parts::servers(site), new_parts::trunks(site, &failed));
        let buy = |part: &NewPart| {
            Action::NewPart(Box::new(NewPart {
                name: structure.loaded.unused_name(&part.name),
                ..part.clone()
            }))
        };
        let mut orders = Vec::from_iter(
            actions::larger_disks(&structure.loaded.scenario).map(|action| vec![action]),
        );
        orders.extend(
            new_parts::bridges(site, &failed).iter().chain(&trunks).map(|part| vec![buy(part)]),
        );
        // A new server may have no working trunk, and a new trunk no working server.
        let has_failed_trunk = failed.iter().any(|part| matches!(part, Part::Trunk(_)));
        for server in &servers {
            let link = new_parts::link_to(&structure.loaded.scenario, server);
            let order: Vec<_> = link.iter().chain([server]).map(buy).collect();
            let may_need_trunk = has_failed_trunk || server.connections.is_empty();
            for trunk in trunks.iter().filter(|_| may_need_trunk) {
                if server.domains.is_empty() || trunk.domains == server.domains {
                    orders.push([&order[..], &[buy(trunk)]].concat());
                }
            }
            orders.push(order);
        }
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
            let still_unmet = self.runs.unmet(next, goal)?;
            for (target, _) in self.runs.unmet(current, goal)? {
                let runs = self.runs.screen(next, goal.failure.as_deref(), None)?.runs;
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
    ) -> Result<Candidate, SearchError> {
        let (mut edits, mut current) = (all.structure.edits.clone(), None::<Candidate>);
        edits.retain(|(action, _)| {
            action.is_purchase() && !kept.iter().any(|other| other.is_like(action))
        });
        edits
            .stable_sort_by(|(_, a), (_, b)| b.cost(&self.prices).total_cmp(&a.cost(&self.prices)));
        for (action, _) in edits {
            let fewer =
                self.ample(without(&current.as_ref().unwrap_or(&all).structure.actions, &action));
            let goals = self.goals(&fewer.structure);
            if self.runs.first_clear_shortfall(&fewer, &all, &goals, Tolerance::Large)?.is_none() {
                current = Some(fewer);
            }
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
            for form in [None].into_iter().chain(action.milder_forms().into_iter().map(Some)) {
                let structure =
                    Structure::new(&self.site, others.iter().cloned().chain(form).collect());
                let (simpler, goals) = (sized.with_structure(&structure), self.goals(&structure));
                if self.first_new_shortfall(&simpler, sized, &goals)?.is_none() {
                    current = simpler;
                    break;
                }
            }
            self.note_progress(&current);
        }
        Ok(current)
    }
}

pub(super) fn without(actions: &[Action], dropped: &Action) -> Vec<Action> {
    actions.iter().filter(|action| *action != dropped).cloned().collect()
}
