//! Finds the fewest lines and channels for a structure. A size that screening cannot decide counts as
//! too small: it takes the most runs, and saves little.

use std::rc::Rc;
use std::slice;

use super::acceptance::{Goal, Tolerance};
use super::actions::Action;
use super::candidate::{Candidate, SizeGroup, Structure, sized_parts};
use super::{Coverage, Search, SearchError};
use crate::call_logs::Direction;
use crate::experiment::sizing;
use crate::ordering::StableSort as _;
use crate::record::proposal::Item;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::traffic_load::call_times::CallSource;
use crate::statistics::erlang;
use crate::units::Span;

/// A smaller saving is within the precision of the sizes.
pub(super) const MIN_SAVING: f64 = 0.03;

/// The most lines that a server can have.
const MAX_SIZE: u32 = 10_000;

/// Returns the load of the calls in a `direction`, or of all, in the busiest ten minutes of the first day of
/// any of the `periods`. Faxes with a deadline are spread over half of the time that a period leaves them.
pub(super) fn peak_erlangs(
    scenario: &Scenario,
    periods: &[Window],
    direction: Option<Direction>,
) -> f64 {
    const SLICE: Span = Span::from_secs(600);
    const SLICES_PER_DAY: u64 = 144;
    let (mut sources, mut peak) = (CallSource::all(scenario), 0.0_f64);
    sources.retain(|source| direction.is_none_or(|wanted| wanted == source.direction));
    let turnaround = scenario.behaviour_of(0_usize.into()).busy_turnaround(true).as_secs_f64();
    for period in periods {
        for from in (0..SLICES_PER_DAY)
            .map(|index| period.from + SLICE * index)
            .filter(|from| period.contains(*from))
        {
            let (until, mut erlangs) = (from + SLICE, 0.0);
            for source in &sources {
                let deadline = scenario
                    .deadline(source.traffic)
                    .filter(|_| source.direction == Direction::Outgoing);
                let spare = deadline.unwrap_or_default().saturating_sub(period.length());
                let length = SLICE.max(Span::from_nanos(spare.as_nanos() / 2));
                let load =
                    source.load_in(scenario, Window { from: until.earlier_by(length), until });
                erlangs += (load.seconds + load.faxes * turnaround) / length.as_secs_f64();
            }
            peak = peak.max(erlangs);
        }
    }
    peak
}

/// Returns the fewest lines with at most this `blocking`, by Erlang B.
pub(super) fn lines_for(erlangs: f64, blocking: f64) -> u32 {
    erlang::min_lines(MAX_SIZE, |lines| erlang::loss(lines, erlangs) <= blocking)
        .unwrap_or(MAX_SIZE)
}

/// Returns the lines that block 1 % of all calls, voice included, at the peak of the `outages`.
pub(super) fn erlang_size(scenario: &Scenario, outages: &[Window]) -> u32 {
    let voice = scenario.trunks.iter().map(|trunk| trunk.peak_other_erlangs()).fold(0.0, f64::max);
    lines_for(peak_erlangs(scenario, outages, None) + voice, 0.01)
}

/// Returns the sizes with which a structure may be tried. The first allows for retries, bursts and busy days.
pub(super) fn ample_sizes(erlang_size: u32) -> [u32; 3] {
    [4 * erlang_size + 20, 2 * erlang_size, erlang_size + erlang_size.div_ceil(3)]
        .map(|size| size.min(MAX_SIZE))
}

impl Search<'_, '_> {
    /// Returns the cheapest design with the structure of `ample`, or with reservations, shared trunks or parts
    /// that save more lines and channels than they cost.
    pub(super) fn cheapest(&mut self, mut ample: Candidate) -> Result<Candidate, SearchError> {
        self.runs.stage = "sizing lines and channels";
        let limiting = self.limiting_goals(&ample, self.goals(&ample.structure))?;
        self.add_sizing_goals(&ample.structure, &limiting);
        let mut best = self.size(&ample, f64::INFINITY, Coverage::All)?;
        loop {
            self.best_so_far = best.clone();
            let (before, goals) = (ample.clone(), self.goals(&ample.structure));
            let sized_before = best.clone();
            let reservations = self.reservations(&before.structure).into_iter().rev();
            let free = reservations.chain(self.with_shared_trunks(&before.structure));
            for structure in free.chain(self.purchases(&before.structure, &limiting)) {
                if structure.cost(&self.prices) - before.structure.cost(&self.prices)
                    >= best.cost(&self.prices)
                {
                    break;
                }
                let budget = (1.0 - MIN_SAVING) * best.cost(&self.prices);
                if self.alternative(&structure, &sized_before, budget, Coverage::Known)?.is_some()
                    && let Some([other, sized]) =
                        self.alternative(&structure, &sized_before, budget, Coverage::All)?
                    && self.runs.first_shortfall(&other, &before, &goals)?.is_none()
                    && self.grade(&other)? <= self.grade(&before)?
                {
                    (ample, best) = (other, sized);
                }
            }
            if ample.structure.actions == before.structure.actions {
                return self.with_sized_reservations(&best);
            }
        }
    }

    /// Returns `structure`, which extends that of `before`, without the purchases that it makes needless:
    /// with ample sizes, and with the least. Returns `None` if it does worse, or costs the `budget` or more.
    fn alternative(
        &mut self,
        structure: &Rc<Structure>,
        before: &Candidate,
        budget: f64,
        coverage: Coverage,
    ) -> Result<Option<[Candidate; 2]>, SearchError> {
        let mut added = structure.applied();
        added.retain(|action| !before.structure.actions.contains(action));
        let ample = self.without_needless_purchases(
            Candidate::new(structure, self.ample_size),
            &added,
            coverage,
        )?;
        let known = self.known_goals(&ample.structure);
        if self.least_cost(&ample, &added, before) >= budget
            || self.runs.first_clear_shortfall(&ample, before, &known, Tolerance::Large)?.is_some()
        {
            return Ok(None);
        }
        let sized = self.size(&ample, budget, coverage)?;
        Ok((sized.cost(&self.prices) < budget).then_some([ample, sized]))
    }

    /// Returns a bound on the cost of the structure of `other`, which is that of `sized` with the `added`
    /// actions. A server saves only lines, and a trunk only channels. At best, the parts are then equal, and
    /// all but one of them have Erlang's figure together, or as many as are enough in `sized`.
    fn least_cost(&self, other: &Candidate, added: &[Action], sized: &Candidate) -> f64 {
        let (least, prices) = (Candidate::new(&other.structure, 0), &self.prices);
        let bought: Vec<_> =
            added.iter().filter_map(Action::new_part).map(|part| part.item).collect();
        let only_adds =
            sized.structure.actions.iter().all(|action| other.structure.actions.contains(action));
        if bought.is_empty() || !only_adds || self.site.loaded.design.sizes.is_some() {
            return least.cost(prices);
        }
        let mut cost = other.structure.cost(prices);
        for (item, owner) in [(Item::Line, Item::Server), (Item::Channel, Item::Trunk)] {
            let [present, parts] =
                [sized, other].map(|candidate| sizes_of(&candidate.scenario(), item));
            let (total, mut saved) = (present.iter().sum::<u32>(), 0.0);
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

    /// Returns those of `goals` that need more lines or channels than the site has, each at its worst time,
    /// and the worst first.
    fn limiting_goals(
        &mut self,
        ample: &Candidate,
        goals: Vec<Goal>,
    ) -> Result<Vec<Goal>, SearchError> {
        let (least, mut misses) = (Candidate::new(&ample.structure, 0), Vec::new());
        for goal in goals {
            if goal.needs_confirmation {
                misses.push((f64::MAX, goal));
            } else if let Some(miss) = self.runs.first_clear_shortfall(
                &least,
                ample,
                slice::from_ref(&goal),
                Tolerance::Small,
            )? && !self.is_chance(&miss)
            {
                misses.push((miss.result.slack, self.runs.narrow(&goal, &least, &miss)?));
            }
        }
        misses.stable_sort_by(|a, b| a.0.total_cmp(&b.0));
        Ok(misses.into_iter().map(|(_, goal)| goal).collect())
    }

    /// Expects the size to depend on the first of the `limiting` goals, and on the first in which a part of
    /// each group fails.
    fn add_sizing_goals(&mut self, structure: &Structure, limiting: &[Goal]) {
        let (scenario, mut groups) = (&structure.loaded.scenario, structure.groups.clone());
        for goal in limiting {
            let (failure, count) =
                (goal.failure.as_ref().and_then(|name| structure.failure(name)), groups.len());
            for part in failure.iter().flat_map(|failure| &failure.parts) {
                let name = part.owner(scenario).to_owned();
                groups.retain(|group| !group.parts.contains(&name));
            }
            if groups.len() < count || *goal == limiting[0] {
                self.sizing_goals.push(goal.clone());
            }
        }
    }

    /// Sizes `ample` for the few goals that have decided a size so far, and adds any other that the result
    /// misses. A result that costs the `budget` or more is not tried in those others.
    fn size(
        &mut self,
        ample: &Candidate,
        budget: f64,
        coverage: Coverage,
    ) -> Result<Candidate, SearchError> {
        'sizing: loop {
            let sized = self.size_for_known_goals(ample)?;
            if sized.cost(&self.prices) >= budget || coverage == Coverage::Known {
                return Ok(sized);
            }
            for goal in self.goals(&ample.structure) {
                if !self.sizing_goals.contains(&goal)
                    && let Some(miss) =
                        self.runs.shortfall(&sized, ample, &goal, Tolerance::Small)?
                {
                    let goal = self.runs.narrow(&goal, &sized, &miss)?;
                    if !self.sizing_goals.contains(&goal) {
                        self.sizing_goals.push(goal);
                        continue 'sizing;
                    }
                }
            }
            return Ok(sized);
        }
    }

    /// A goal that the least sizes meet can still limit larger ones, because more lines let a batch take the
    /// channels of callers.
    fn size_for_known_goals(&mut self, ample: &Candidate) -> Result<Candidate, SearchError> {
        let known = self.known_goals(&ample.structure);
        let mut limiting = self.limiting_goals(ample, known.clone())?;
        'sizing: loop {
            let sized = self.size_for(ample, &limiting)?;
            for goal in &known {
                if !limiting.contains(goal)
                    && let Some(miss) =
                        self.runs.shortfall(&sized, ample, goal, Tolerance::Small)?
                    && miss.result.verdict == TargetVerdict::No
                {
                    limiting.push(goal.clone());
                    continue 'sizing;
                }
            }
            return Ok(sized);
        }
    }

    /// Gives all servers one size and all trunks another, since equal parts lose least in a failure.
    /// Then lowers each group that needs less. The dearer kind comes first.
    fn size_for(&mut self, ample: &Candidate, goals: &[Goal]) -> Result<Candidate, SearchError> {
        let mut current = ample.clone();
        let mut kinds = [Item::Line, Item::Channel].map(|item| {
            let mut groups = ample.structure.groups.clone();
            groups.retain(|group| group.item == item);
            groups
        });
        if self.prices.of(Item::Channel) >= self.prices.of(Item::Line) {
            kinds.reverse();
        }
        for groups in kinds.iter().filter(|groups| !groups.is_empty()) {
            let survivors =
                groups.iter().map(|group| group.parts.len() as u32).sum::<u32>().div_ceil(2);
            current = self.lowest(&current, groups, self.erlang_size / survivors, ample, goals)?;
        }
        for group in kinds.iter().filter(|groups| groups.len() > 1).flatten() {
            let (size, groups) = (current.size_of(group), slice::from_ref(group));
            if size > group.least
                && self
                    .runs
                    .first_shortfall(&current.resized(groups, group.below(size)), ample, goals)?
                    .is_none()
            {
                current = self.lowest(
                    &current.resized(groups, group.below(size)),
                    groups,
                    group.below(size) - 1,
                    ample,
                    goals,
                )?;
            }
        }
        Ok(current)
    }

    /// Lowers the common size of `groups` as far as all `goals` allow. The first goal that needs more
    /// than the least size starts from `guess`.
    fn lowest(
        &mut self,
        enough: &Candidate,
        groups: &[SizeGroup],
        mut guess: u32,
        ample: &Candidate,
        goals: &[Goal],
    ) -> Result<Candidate, SearchError> {
        let mut size = groups.iter().map(|group| group.least).min().unwrap_or(1);
        let most = groups.iter().map(|group| enough.size_of(group)).max().unwrap_or(size);
        // An alternative mostly needs the sizes of the best design.
        if let Some(known) = self.best_so_far.largest_added(groups) {
            guess = known;
        }
        for goal in goals {
            let mut is_enough = |size| -> Result<bool, SearchError> {
                Ok(self
                    .runs
                    .shortfall(&enough.resized(groups, size), ample, goal, Tolerance::Small)?
                    .is_none())
            };
            if size < most && !is_enough(size)? {
                let start = if goal.needs_confirmation { size } else { std::mem::take(&mut guess) };
                let (sizes, start) =
                    (size as usize + 1..most as usize, start.min(most - 1).max(size + 1) as usize);
                size = sizing::Search::least_size::<SearchError>(sizes, Some(start), &mut |size| {
                    is_enough(size as u32)
                })? as u32;
            }
        }
        Ok(enough.resized(groups, size))
    }
}

/// Returns the lines of each server, or the channels of each trunk.
fn sizes_of(scenario: &Scenario, item: Item) -> Vec<u32> {
    sized_parts(scenario).filter(|&(_, own, _)| own == item).map(|(.., size)| size).collect()
}
