//! Orders the changes of a proposal by their benefit for their cost, so that a buyer can stop at any step. Each step
//! is one purchase, with the settings and wiring that it makes possible.

use std::slice;

use super::binding::{Case, Trial};
use super::candidate::{Candidate, SizeGroup, Structure};
use super::changes::{ChangeSource, ListedChange};
use super::screening::Effort;
use super::{Search, SearchError};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::failover::PolicyFindings;
use crate::sizing::results::proposal::{ChangeKind, Item, Step};

/// The harm of a design in a few short runs.
struct Estimate {
    /// The late and undelivered faxes without a failure and in each failure, all added up.
    harmed_faxes: f64,
    /// The failure that adds the most undelivered faxes, and their number.
    worst_failure: Option<(String, f64)>,
}

impl Search<'_, '_> {
    /// Returns the steps to `design`, which has these `changes`. The last has the figures of its `outcome`.
    pub(super) fn steps(
        &mut self,
        design: &Candidate,
        changes: &[ListedChange],
        outcome: &PolicyFindings,
    ) -> Result<Vec<Step>, SearchError> {
        let (mut remaining, mut chosen): (Vec<_>, Vec<_>) =
            (0..changes.len()).partition(|&index| self.effort_of(&changes[index]) > 0.0);
        let mut steps: Vec<Step> = Vec::new();
        loop {
            let current = self.with_changes(design, changes, &chosen);
            let mut made = chosen.clone();
            made.retain(|index| steps.iter().all(|step| !step.changes.contains(index)));
            if remaining.is_empty() {
                steps.extend((!made.is_empty()).then(|| {
                    Step::confirmed(purchases_first(made), design.cost(&self.prices), outcome)
                }));
                return Ok(steps);
            }
            // A setting can wait for its part, and a server for its trunk.
            made.retain(|&index| changes[index].is_made_in(&current));
            let estimate = self.estimate_harm(&current)?;
            if !made.is_empty() {
                let results = self.screen(&current, &Case::NO_FAILURE, Effort::Verdict)?.results;
                steps.push(Step {
                    changes: purchases_first(made),
                    total_cost: current.cost(&self.prices),
                    ordinary_day: TargetResult::worst(&results).cloned(),
                    worst_failure: estimate.worst_failure,
                    is_estimate: true,
                });
            }
            let mut best = (f64::MIN, 0);
            for (position, &index) in remaining.iter().enumerate().filter(|_| remaining.len() > 1) {
                let next = self.with_changes(design, changes, &[&chosen[..], &[index]].concat());
                let benefit = estimate.harmed_faxes - self.estimate_harm(&next)?.harmed_faxes;
                let value = benefit / self.effort_of(&changes[index]);
                if value > best.0 {
                    best = (value, position);
                }
            }
            chosen.push(remaining.remove(best.1));
        }
    }

    /// Returns the cost of a change. Redundancy has no price, and counts like a disk or a bridge.
    fn effort_of(&self, listed: &ListedChange) -> f64 {
        match &listed.change.kind {
            ChangeKind::Redundant { parts, kind } => {
                let item = if *kind == "disk" { Item::Disk } else { Item::Bridge };
                parts.len() as f64 * self.prices.of(item)
            }
            _ => listed.change.cost,
        }
    }

    /// Returns the site with those `changes` of `design` whose indices are `chosen`.
    fn with_changes(
        &self,
        design: &Candidate,
        changes: &[ListedChange],
        chosen: &[usize],
    ) -> Candidate {
        let mut actions = Vec::new();
        for &index in chosen {
            if let ChangeSource::Actions(own) = &changes[index].source {
                actions.extend_from_slice(own);
            }
        }
        let structure = Structure::new(&self.site, actions);
        let least = Candidate::new(&structure, 0);
        let mut candidate = design.with_structure(&structure);
        for (index, listed) in changes.iter().enumerate() {
            if let ChangeSource::Size(group) = &listed.source
                && !chosen.contains(&index)
            {
                let present = SizeGroup { least: 0, ..group.clone() };
                candidate = candidate.resized(slice::from_ref(&present), least.size_of(group));
            }
        }
        candidate
    }

    /// Tries each kind of failure at the time at which it harms the unchanged site most.
    fn estimate_harm(&mut self, candidate: &Candidate) -> Result<Estimate, SearchError> {
        let mut cases = Vec::new();
        for alike in &candidate.structure.failures {
            let name = &alike[0].names[0];
            let new_parts =
                candidate.structure.actions.iter().filter_map(|action| action.new_part());
            let model = new_parts
                .filter_map(|part| Some(part.model.clone() + name.strip_prefix(&part.name)?))
                .next_back();
            let impact = self.original_impact(Some(model.as_ref().unwrap_or(name)));
            let time = impact.and_then(|impact| self.screener.time_of(impact.outage)).unwrap_or(0);
            cases.push(Case { failure: Some(name.clone()), trial: Trial::Screening(time) });
            cases.push(Case { failure: None, trial: Trial::Screening(time) });
        }
        let harms = self.screener.count_harm(candidate, &cases, &mut self.runs)?;
        let mut estimate = Estimate { harmed_faxes: 0.0, worst_failure: None };
        for (pair, harms) in cases.chunks(2).zip(harms.chunks(2)) {
            estimate.harmed_faxes += harms[0].undelivered + harms[0].late;
            let added = (harms[0].undelivered - harms[1].undelivered).max(0.0);
            if estimate.worst_failure.as_ref().is_none_or(|(_, most)| added > *most) {
                estimate.worst_failure = pair[0].failure.clone().map(|name| (name, added));
            }
        }
        Ok(estimate)
    }
}

/// A proposal lists its settings first, and a step its purchase.
fn purchases_first(mut changes: Vec<usize>) -> Vec<usize> {
    changes.reverse();
    changes
}
