//! Turns a candidate into a list of changes, and finds the reason for each.

use std::slice;

use super::acceptance::Tolerance;
use super::actions::{Action, Edit, without};
use super::binding::Case;
use super::candidate::{Candidate, SizeGroup, Structure};
use super::{Search, SearchError};
use crate::analysis::experiment::design::path_of;
use crate::base::ordering::StableSort as _;
use crate::record::sizing::TargetVerdict;
use crate::scenario::LoadedScenario;
use crate::sizing::results::failover::PolicyFindings;
use crate::sizing::results::proposal::{Change, ChangeKind, ChangedKey, Delay, Miss};

/// A change, and the design that lacks only this change.
pub(super) struct ListedChange {
    pub(super) change: Change,
    pub(super) reverted: Candidate,
    pub(super) source: ChangeSource,
}

/// The part of a candidate that a change describes.
pub(super) enum ChangeSource {
    Actions(Vec<Action>),
    Size(SizeGroup),
}

impl ListedChange {
    /// Returns whether `candidate`, which was given this change, has all that the change needs.
    pub(super) fn is_made_in(&self, candidate: &Candidate) -> bool {
        match &self.source {
            ChangeSource::Actions(actions) => {
                let applied = candidate.structure.applied();
                actions.iter().any(|action| applied.contains(action))
            }
            ChangeSource::Size(_) => true,
        }
    }
}

impl Search<'_, '_> {
    /// Returns the changes of `design` with their reasons. `outcome` has its failures.
    pub(super) fn explained_changes(
        &mut self,
        design: &Candidate,
        outcome: &PolicyFindings,
    ) -> Result<Vec<ListedChange>, SearchError> {
        let mut changes = self.list_changes(design)?;
        for ListedChange { change, reverted, .. } in &mut changes {
            change.reason = self.reason(&change.kind, reverted, design)?;
            if let ChangeKind::NewPart(part) = &mut change.kind {
                for moved in
                    outcome.failures.iter().flat_map(|failure| &failure.impact.moved_numbers)
                {
                    if moved.trunk == part.name {
                        part.numbers.push(moved.number.clone());
                    }
                }
                part.numbers.stable_sort();
                part.numbers.dedup();
            }
        }
        Ok(changes)
    }

    /// Returns each change of `design`, without a reason.
    pub(super) fn list_changes(
        &self,
        design: &Candidate,
    ) -> Result<Vec<ListedChange>, SearchError> {
        let structure = &design.structure;
        let mut steps = Vec::new();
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
            steps.push((
                edit,
                cost,
                design.with_structure(&others),
                ChangeSource::Actions(vec![action]),
            ));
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
                ChangeSource::Size(group),
            ));
        }
        steps.stable_sort_by_key(|(edit, ..)| position(&edit.kind, structure));
        let proposed = self.site.loaded.with_overrides(&design.options())?;
        let mut changes = Vec::new();
        for (Edit { kind, set }, cost, reverted, source) in steps {
            let keys = changed_keys(&set, &self.site.loaded, &proposed);
            let change = Change { kind, keys, cost, reason: None };
            add_change(&mut changes, ListedChange { change, reverted, source });
        }
        Ok(changes)
    }

    /// Returns the miss of the case that rejects the removal of a `change` from `design`. The reason for a size is
    /// the failure that needs so many.
    fn reason(
        &mut self,
        change: &ChangeKind,
        reverted: &Candidate,
        design: &Candidate,
    ) -> Result<Option<Miss>, SearchError> {
        if let ChangeKind::Redundant { parts, .. } = change {
            return Ok(self.incurable.get(&parts[0]).cloned());
        }
        let mut cases = self.binding.of(&reverted.structure);
        self.sort_by_original_slack(&mut cases);
        if let ChangeKind::Capacity { parts, to, .. } = change
            && let Some(group) =
                design.structure.groups.iter().find(|group| group.parts.contains(&parts[0]))
        {
            let smaller = design
                .resized(&[SizeGroup { parts: parts.clone(), ..group.clone() }], group.below(*to));
            let limiting = self.binding.of(&design.structure);
            let rejection = self.first_rejection(&smaller, design, &limiting, Tolerance::Small)?;
            if let Some((deciding, _)) = rejection {
                cases.stable_sort_by_key(|case| *case != deciding);
            }
        }
        // Without a new part, the others are too small even on an ordinary day, but larger ones would cure that.
        if let ChangeKind::NewPart(part) = change {
            cases.stable_sort_by_key(|case| {
                (case.failure.as_ref() != Some(&part.model), case.failure.is_none())
            });
        }
        cases.stable_sort_by_key(Case::needs_confirmation);
        let Some(mut miss) = self.clearest_miss(reverted, design, &cases)? else {
            return self.harm_to_voice(reverted);
        };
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
        cases: &[Case],
    ) -> Result<Option<Miss>, SearchError> {
        let mut reason: Option<Miss> = None;
        for case in cases {
            let Some(miss) = self.shortfall(reverted, design, case, Tolerance::Small)? else {
                continue;
            };
            if miss.result.verdict == TargetVerdict::No {
                return Ok(Some(miss));
            }
            if reason.as_ref().is_none_or(|known| miss.result.slack < known.result.slack) {
                reason = Some(miss);
            }
        }
        Ok(reason)
    }
}

/// Returns the keys of the options `set` that differ between `site` and the `proposed` one.
pub(super) fn changed_keys(
    set: &[String],
    site: &LoadedScenario,
    proposed: &LoadedScenario,
) -> Vec<ChangedKey> {
    let paths: Vec<_> = set.iter().map(|option| path_of(option)).collect();
    let values = site.values_at(&paths).into_iter().zip(proposed.values_at(&paths));
    let mut keys = Vec::new();
    for (&path, (before, after)) in paths.iter().zip(values) {
        if before != after {
            keys.push(ChangedKey { path: path.to_owned(), before, after });
        }
    }
    keys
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
fn add_change(changes: &mut Vec<ListedChange>, added: ListedChange) {
    if let (
        ChangeKind::Redundant { parts: new_parts, kind: new_kind },
        ChangeSource::Actions(new_actions),
    ) = (&added.change.kind, &added.source)
    {
        for ListedChange { change, source, .. } in changes.iter_mut() {
            if let (ChangeKind::Redundant { parts, kind }, ChangeSource::Actions(actions)) =
                (&mut change.kind, source)
                && kind == new_kind
            {
                parts.insert(0, new_parts[0].clone());
                actions.extend_from_slice(new_actions);
                return;
            }
        }
    }
    changes.push(added);
}
