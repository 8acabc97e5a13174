//! Turns a candidate into a list of changes, and finds the reason for each.

use std::slice;

use super::acceptance::{Goal, Tolerance};
use super::actions::{Action, Edit, without};
use super::candidate::{Candidate, SizeGroup, Structure};
use super::{Search, SearchError};
use crate::experiment::design::path_of;
use crate::ordering::StableSort as _;
use crate::record::proposal::{Change, ChangeKind, ChangedKey, Delay, Miss, PolicyGain};
use crate::record::sizing::TargetVerdict;

impl Search<'_, '_> {
    /// Returns each change of `design`, without a reason, and the design that lacks only this change.
    pub(super) fn list_changes(
        &self,
        design: &Candidate,
    ) -> Result<Vec<(Change, Candidate)>, SearchError> {
        let (structure, mut steps) = (&design.structure, Vec::new());
        let (new, enlarged): (Vec<_>, Vec<_>) =
            design.enlargements().into_iter().partition(|(group, _)| group.owned == 0);
        for (action, mut edit) in structure.edits.iter().rev().cloned() {
            let mut cost = edit.cost(&self.prices);
            if let ChangeKind::NewPart(part) = &mut edit.kind {
                let own_keys = format!("{}.", path_of(&edit.set[0]));
                edit.set.retain(|option| !option.starts_with(&own_keys));
                if let Some((group, size)) =
                    new.iter().find(|(group, _)| group.parts[0] == part.name)
                {
                    part.size = *size;
                    cost += group.cost(*size, &self.prices);
                }
            }
            let others = Structure::new(&self.site, without(&structure.applied(), &action));
            steps.push((edit, cost, design.with_structure(&others)));
        }
        for (group, size) in enlarged {
            let kind = ChangeKind::Capacity {
                item: group.item,
                parts: group.parts.clone(),
                from: group.owned,
                to: size,
            };
            let edit = Edit { kind, set: design.size_options(&group, size) };
            steps.push((
                edit,
                group.cost(size, &self.prices),
                design.resized(slice::from_ref(&group), 0),
            ));
        }
        steps.stable_sort_by_key(|(edit, ..)| position(&edit.kind, structure));
        let (proposed, mut changes) =
            (self.site.loaded.with_overrides(&design.options())?, Vec::new());
        for (Edit { kind, set }, cost, reverted) in steps {
            let paths: Vec<_> = set.iter().map(|option| path_of(option)).collect();
            let values =
                self.site.loaded.values_at(&paths).into_iter().zip(proposed.values_at(&paths));
            let keys = paths.iter().zip(values).map(|(&path, (before, after))| ChangedKey {
                path: path.to_owned(),
                before,
                after,
            });
            let keys = keys.filter(|key| key.before != key.after).collect();
            add_change(&mut changes, Change { kind, keys, cost, reason: None }, reverted);
        }
        Ok(changes)
    }

    /// Returns the reason for a `change` of `design`. That for a size is the failure that needs so many.
    pub(super) fn reason(
        &mut self,
        change: &ChangeKind,
        reverted: &Candidate,
        design: &Candidate,
    ) -> Result<Option<Miss>, SearchError> {
        if let ChangeKind::Redundant { parts, .. } = change {
            return Ok(self.incurable.get(&parts[0]).cloned());
        }
        let mut goals = self.goals(&reverted.structure);
        if let ChangeKind::Capacity { parts, to, .. } = change
            && let Some(group) =
                design.structure.groups.iter().find(|group| group.parts.contains(&parts[0]))
        {
            let smaller = design
                .resized(&[SizeGroup { parts: parts.clone(), ..group.clone() }], group.below(*to));
            let deciding = self.first_new_shortfall(&smaller, design, &goals)?;
            if let Some(Miss { failure, .. }) = deciding {
                goals.stable_sort_by_key(|goal| goal.failure != failure);
            }
        }
        // Without a new part, the others are too small even on an ordinary day, but larger ones would cure that.
        if let ChangeKind::NewPart(part) = change {
            goals.stable_sort_by_key(|goal| {
                (goal.failure.as_ref() != Some(&part.model), goal.failure.is_none())
            });
        }
        let Some(mut miss) = self.clearest_miss(reverted, design, goals)? else { return Ok(None) };
        // Without its only change, the site has the results that the page shows for it.
        if reverted.options().is_empty()
            && let Some(result) = self.original_result(&miss)
        {
            miss.result = result.clone();
        }
        Ok(Some(miss))
    }

    /// Returns a target that is missed with `reverted` in place of `design`, or else is in doubt.
    fn clearest_miss(
        &mut self,
        reverted: &Candidate,
        design: &Candidate,
        goals: Vec<Goal>,
    ) -> Result<Option<Miss>, SearchError> {
        let mut reason: Option<Miss> = None;
        for goal in goals {
            let Some(miss) = self.first_new_shortfall(reverted, design, &[goal])? else { continue };
            if miss.result.verdict == TargetVerdict::No {
                return Ok(Some(miss));
            }
            if reason.as_ref().is_none_or(|known| miss.result.slack < known.result.slack) {
                reason = Some(miss);
            }
        }
        Ok(reason)
    }

    /// Returns what `hardened` would gain over `design`, unless the user has decided for or against it.
    pub(super) fn hardened_gain(
        &mut self,
        design: &Candidate,
    ) -> Result<Option<PolicyGain>, SearchError> {
        let site = &self.site.loaded;
        if design.structure.loaded.scenario.is_hardened()
            || site.permits("rules=hardened")
            || !site.permits("rules")
        {
            return Ok(None);
        }
        self.runs.stage = "trying another policy";
        let mut actions = design.structure.applied();
        actions.retain(|action| !matches!(action, Action::Policy(_)));
        actions.push(Action::Policy("hardened"));
        let survived = self.survived_with(design, &actions)?;
        if !survived.is_empty() {
            return Ok(Some(PolicyGain::Survives(survived)));
        }
        actions.retain(|action| !action.is_purchase());
        let structure = Structure::new(&self.site, actions);
        let goals = self.goals(&structure);
        for (gain, other) in [
            (PolicyGain::NoPurchase, Candidate::new(&structure, 0)),
            (PolicyGain::NoNewParts, design.with_structure(&structure)),
        ] {
            if other.cost(&self.prices) < design.cost(&self.prices) / 2.0
                && self.runs.first_shortfall(&other, design, &goals)?.is_none()
            {
                return Ok(Some(gain));
            }
        }
        Ok(None)
    }

    /// Returns the failures that `design` misses or assumes away, but survives with other `actions` and
    /// a second copy.
    fn survived_with(
        &mut self,
        design: &Candidate,
        actions: &[Action],
    ) -> Result<Vec<String>, SearchError> {
        let mut actions = [actions, &[Action::SecondCopy]].concat();
        actions.retain(|action| !matches!(action, Action::AssumeRedundant(_, "disk")));
        let (other, mut names) =
            (design.with_structure(&Structure::new(&self.site, actions)), Vec::new());
        for alike in &other.structure.failures {
            let name = &alike[0].names[0];
            let goal = Goal::screened(Some(name.clone()));
            if (design.structure.failure(name).is_none()
                || !self.runs.unmet(design, &goal)?.is_empty())
                && self.runs.unmet(&other, &goal)?.is_empty()
            {
                names.extend(alike.iter().map(|failure| failure.names[0].clone()));
            }
        }
        let goals = self.goals(&design.structure);
        if !names.is_empty()
            && self.runs.first_clear_shortfall(&other, design, &goals, Tolerance::Small)?.is_some()
        {
            names.clear();
        }
        Ok(names)
    }
}

/// Orders the changes by category. New parts keep their order, and their settings follow them.
fn position(change: &ChangeKind, structure: &Structure) -> (u8, usize, bool) {
    for (index, (_, edit)) in structure.edits.iter().enumerate() {
        let ChangeKind::NewPart(part) = &edit.kind else { continue };
        match change {
            ChangeKind::NewPart(own) if own.name == part.name => {
                return (change.category().0, index, false);
            }
            ChangeKind::T38Redundancy { trunk }
            | ChangeKind::Delay { delay: Delay::TrunkCheck { trunk }, .. }
                if *trunk == part.name =>
            {
                return (edit.kind.category().0, index, true);
            }
            ChangeKind::Reserved { parts, .. }
            | ChangeKind::RetryOnNextTrunk { servers: parts }
                if parts.contains(&part.name) =>
            {
                return (edit.kind.category().0, usize::MAX, true);
            }
            _ => {}
        }
    }
    (change.category().0, 0, false)
}

/// Assumptions about parts of one kind become one change.
fn add_change(changes: &mut Vec<(Change, Candidate)>, change: Change, reverted: Candidate) {
    if let ChangeKind::Redundant { parts: added, kind: added_kind } = &change.kind {
        for (known, _) in changes.iter_mut() {
            if let ChangeKind::Redundant { parts, kind } = &mut known.kind
                && kind == added_kind
            {
                return parts.insert(0, added[0].clone());
            }
        }
    }
    changes.push((change, reverted));
}
