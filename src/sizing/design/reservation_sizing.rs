//! Sizes the reservation of each part, so that a smaller one may do. Callers gain from a larger reservation
//! and outgoing faxes from a smaller one, so a miss tells in which half to look.

use std::slice;

use super::acceptance::Tolerance;
use super::actions::Action;
use super::candidate::{Candidate, SizeGroup, Structure};
use super::sizing::MIN_SAVING;
use super::{COST_REDUCTION_FAXES, Search, SearchError, reservations};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::sizing::results::proposal::{ChangeKind, Item, Miss};

/// The faxes by which this step may exceed the budget of the search. It comes after the alternatives, which can
/// spend all of that, but it often saves more than they do, and with fewer runs.
const EXTRA_FAXES: f64 = COST_REDUCTION_FAXES / 3.0;

/// The lines or channels that a design keeps for callers, by the name of their part.
type Reservations = CompactMap<String, (Item, u32)>;

impl Search<'_, '_> {
    /// Makes one group of `sized` after another smaller, for as long as some reservation makes up for that.
    pub(super) fn with_sized_reservations(
        &mut self,
        sized: &Candidate,
    ) -> Result<Candidate, SearchError> {
        let mut best = sized.clone();
        if reservations::lines_for_callers(&best.structure.loaded.scenario).is_none() {
            return Ok(best);
        }
        self.runs.stage = "sizing reservations";
        let mut groups = self.reserving(&best, &Reservations::new()).structure.groups.clone();
        groups.stable_sort_by(|a, b| self.prices.of(b.item).total_cmp(&self.prices.of(a.item)));
        for group in &groups {
            while let Some(smaller) = self.with_smaller(&best, group, &groups, sized)? {
                best = smaller;
                self.best_so_far = best.clone();
            }
        }
        Ok(best)
    }

    /// Returns a design in which the `shrunk` group is notably cheaper, with another reservation on one of `groups`.
    fn with_smaller(
        &mut self,
        best: &Candidate,
        shrunk: &SizeGroup,
        groups: &[SizeGroup],
        sized: &Candidate,
    ) -> Result<Option<Candidate>, SearchError> {
        let mut smaller = best.clone();
        let budget = (1.0 - MIN_SAVING) * best.cost(&self.prices);
        while smaller.cost(&self.prices) >= budget {
            let size = smaller.size_of(shrunk);
            if size <= shrunk.least {
                return Ok(None);
            }
            smaller = smaller.resized(slice::from_ref(shrunk), shrunk.below(size));
        }
        let present = reservations_of(best);
        // A server's reservation limits the channels that its batch takes, and a trunk's the lines.
        for group in
            [shrunk].into_iter().chain(groups.iter().filter(|group| group.item != shrunk.item))
        {
            let mut counts = 0..smaller.size_of(group);
            let mut count =
                present.get(&group.parts[0]).map_or(0, |&(_, count)| count).min(counts.end - 1);
            while !counts.is_empty() && !self.must_stop_sizing_reservations() {
                let mut changed = present.clone();
                changed.extend(group.parts.iter().map(|part| (part.clone(), (group.item, count))));
                let candidate = self.reserving(&smaller, &changed);
                // A part grows if its reservation leaves it nothing else.
                if candidate.cost(&self.prices) >= budget {
                    counts.end = count;
                } else {
                    match self.first_miss(&candidate, sized)? {
                        None => return Ok(Some(candidate)),
                        Some(Miss { result, .. })
                            if reservations::is_too_small(
                                group.item,
                                &result,
                                &self.site.loaded.scenario,
                            ) =>
                        {
                            counts.start = count + 1;
                        }
                        Some(_) => counts.end = count,
                    }
                }
                count = counts.start.midpoint(counts.end);
            }
        }
        Ok(None)
    }

    fn must_stop_sizing_reservations(&mut self) -> bool {
        let is_spent = self.runs.budget.remaining() + EXTRA_FAXES <= 0.0;
        self.is_cut_short |= is_spent;
        is_spent
    }

    /// Returns the first miss of `candidate` in the binding cases, or else any harm to voice calls.
    fn first_miss(
        &mut self,
        candidate: &Candidate,
        sized: &Candidate,
    ) -> Result<Option<Miss>, SearchError> {
        let cases = self.binding.of(&candidate.structure);
        let Some((case, miss)) =
            self.first_rejection(candidate, sized, &cases, Tolerance::Promising)?
        else {
            return self.harm_to_voice(candidate);
        };
        self.binding.put_first(&case);
        Ok(Some(miss))
    }

    /// Returns `design` with these `reservations` instead of its own.
    fn reserving(&self, design: &Candidate, reservations: &Reservations) -> Candidate {
        let mut actions = design.structure.actions.clone();
        actions.retain(|action| !matches!(action, Action::Reserve(..) | Action::ReserveOn(..)));
        let mut alike: CompactMap<_, Vec<_>> = CompactMap::new();
        for (part, &reservation) in reservations {
            alike.entry(reservation).or_default().push(part.clone());
        }
        actions.extend(
            alike.into_iter().map(|((item, count), parts)| Action::ReserveOn(item, count, parts)),
        );
        design.with_structure(&Structure::new(&self.site, actions))
    }
}

fn reservations_of(design: &Candidate) -> Reservations {
    let mut all = Reservations::new();
    for (_, edit) in &design.structure.edits {
        if let ChangeKind::Reserved { item, parts, count } = &edit.kind {
            all.extend(parts.iter().map(|part| (part.clone(), (*item, *count))));
        }
    }
    all
}
