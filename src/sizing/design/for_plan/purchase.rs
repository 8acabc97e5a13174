//! Finds settings and a shared number, together with the lines or channels that they need.

use std::slice;

use super::{DesignJudge, Outlook, PlanDesigner, options};
use crate::base::ordering::StableSort as _;
use crate::sizing::capacity::search::Search;
use crate::sizing::design::actions::Action;
use crate::sizing::design::candidate::{Candidate, SizeGroup, Structure};
use crate::sizing::design::reservations;
use crate::sizing::design::sizer::Fit;
use crate::sizing::results::design::Design;
use crate::sizing::results::proposal::ChangeKind;

impl<J: DesignJudge> PlanDesigner<'_, J> {
    /// Returns the cheapest settings and purchases that full runs confirm, unless the settings are needless.
    pub(crate) fn free_changes_with_purchase(&mut self) -> Result<Option<Design>, J::Error> {
        let designs = self.sized_alternatives()?;
        let Some(cheapest) = designs.first() else { return Ok(None) };
        let trimmed = self.with_smaller_reservations(cheapest)?;
        let simplest = self.without_needless_settings(trimmed)?;

        // Short runs overlook the few callers of a quiet hour, and the least sizes that pass are near a limit.
        let safest = designs.iter().rev().max_by_key(|design| reservation_count(design));
        let safest = safest.unwrap_or(cheapest);
        if simplest.structure.edits.is_empty()
            && (reservation_count(safest) == 0 || self.judge.confirm(&options(&simplest))?)
        {
            return Ok(None);
        }
        let mut attempts = vec![simplest.clone()];
        if reservation_count(&simplest) >= reservation_count(safest) {
            attempts
                .extend(Candidate::MARGINS.map(|margin| simplest.with_margin(&self.site, margin)));
        } else {
            attempts.push(safest.clone());
            attempts
                .extend(Candidate::MARGINS.map(|margin| safest.with_margin(&self.site, margin)));
        }
        attempts.dedup_by_key(|design| options(design));
        for design in attempts {
            if !design.structure.edits.is_empty() && self.is_advisable(&design)? {
                return self.describe(&design).map(Some);
            }
            if self.judge.is_budget_spent() {
                break;
            }
        }
        Ok(None)
    }

    /// Sizes the site with each kind of reservation. Returns the designs that may be enough, the cheapest first.
    fn sized_alternatives(&mut self) -> Result<Vec<Candidate>, J::Error> {
        let mut settings = self.plain_settings();
        settings.extend(
            self.free_actions.iter().find(|action| **action == Action::SharedNumber).cloned(),
        );
        let mut designs = Vec::new();
        for reservation in reservations::alternatives(&self.site.loaded.scenario) {
            let structure = Structure::new(&self.site, [&settings[..], &reservation].concat());
            let sized = self.size(&structure, &structure.groups)?;
            if sized.outlook != Outlook::BeyondLimit {
                designs.push(self.with_larger_reservations(sized.design)?);
            }
        }
        self.sort_by_cost(&mut designs);
        if !settings.is_empty() {
            let structure = Structure::new(&self.site, settings);
            // The other settings alone can be cheaper only if they pass with the sizes of the best design.
            let may_be_cheaper = match designs.first() {
                Some(best) => self.fit(&best.with_structure(&structure))? == Fit::Enough,
                None => true,
            };
            if may_be_cheaper {
                let sized = self.size(&structure, &structure.groups)?;
                if sized.outlook != Outlook::BeyondLimit {
                    designs.insert(0, sized.design);
                    self.sort_by_cost(&mut designs);
                }
            }
        }
        Ok(designs)
    }

    fn sort_by_cost(&self, designs: &mut [Candidate]) {
        designs.stable_sort_by(|a, b| a.cost(&self.prices).total_cmp(&b.cost(&self.prices)));
    }

    /// Reserves more for as long as that saves a purchase. If a reservation is one line short, it takes many
    /// shared lines to make up for it, because a batch takes those too.
    fn with_larger_reservations(&mut self, design: Candidate) -> Result<Candidate, J::Error> {
        let mut current = design;
        while !self.judge.is_budget_spent() {
            let structure = current.with_raised_reservations(&self.site, 1);
            let mut smaller = current.with_structure(&structure);
            for group in &structure.groups {
                if smaller.reserved_on(group) > 0 {
                    let size = group.below(smaller.size_of(group));
                    smaller = smaller.resized(slice::from_ref(group), size);
                }
            }
            if smaller.cost(&self.prices) >= current.cost(&self.prices)
                || self.fit(&smaller)? != Fit::Enough
            {
                break;
            }
            current = self.shrink(smaller, &structure.groups, None)?;
        }
        Ok(current)
    }

    /// Buys fewer lines or channels for each group by reserving fewer. A reservation starts large enough for
    /// the callers of other parts too.
    fn with_smaller_reservations(&mut self, design: &Candidate) -> Result<Candidate, J::Error> {
        let mut current = design.clone();
        for group in design.structure.groups.iter().filter(|group| group.listed.is_empty()) {
            let bought = current.size_of(group) - group.owned;
            let most = bought.min(current.reserved_on(group));
            let mut is_enough = |kept: usize| {
                if self.judge.is_budget_spent() {
                    return Ok(false);
                }
                let lowered = self.lowered(&current, group, most - kept as u32);
                Ok::<_, J::Error>(self.fit(&lowered)? == Fit::Enough)
            };
            let kept = Search::least_size(0..most as usize, None, &mut is_enough)? as u32;
            if kept < most {
                current = self.lowered(&current, group, most - kept);
            }
        }
        Ok(current)
    }

    /// Returns `design` with the size and the reservation of `group` both lower by `cut`.
    fn lowered(&self, design: &Candidate, group: &SizeGroup, cut: u32) -> Candidate {
        let mut actions = Vec::new();
        for (action, edit) in &design.structure.edits {
            match &edit.kind {
                ChangeKind::Reserved { item, parts, count } if *item == group.item => {
                    let (own, others): (Vec<_>, Vec<_>) =
                        parts.iter().cloned().partition(|part| group.parts.contains(part));
                    actions.push(Action::ReserveOn(*item, count.saturating_sub(cut), own));
                    actions.push(Action::ReserveOn(*item, *count, others));
                }
                _ => actions.push(action.clone()),
            }
        }
        let shrinkable = SizeGroup { least: group.owned, ..group.clone() };
        design
            .with_structure(&Structure::new(&self.site, actions))
            .resized(&[shrinkable], design.size_of(group) - cut)
    }
}

/// Returns whether `design` reserves neither lines nor channels (0), one of them (1), or both (2).
fn reservation_count(design: &Candidate) -> usize {
    let mut items = Vec::new();
    for (_, edit) in &design.structure.edits {
        if let ChangeKind::Reserved { item, .. } = edit.kind
            && !items.contains(&item)
        {
            items.push(item);
        }
    }
    items.len()
}
