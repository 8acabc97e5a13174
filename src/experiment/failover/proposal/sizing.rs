//! Finds the fewest lines and channels for a structure. A size that screening cannot decide counts as
//! too small: it takes the most runs, and saves little.

use std::slice;

use super::acceptance::{Goal, Tolerance};
use super::candidate::{Candidate, SizeGroup};
use super::{Search, SearchError};
use crate::experiment::sizing;
use crate::ordering::StableSort as _;
use crate::record::proposal::Item;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::traffic_load::call_times::CallSource;
use crate::statistics::erlang;
use crate::units::Span;

/// The most lines that a server can have.
const MAX_SIZE: u32 = 10_000;

/// Returns the lines that block 1 % of all calls, voice included, in the busiest ten minutes of the
/// first day of any of `outages`.
pub(super) fn erlang_size(scenario: &Scenario, outages: &[Window]) -> u32 {
    const SLICE: Span = Span::from_secs(600);
    const SLICES_PER_DAY: u64 = 144;
    let (sources, mut peak) = (CallSource::all(scenario), 0.0_f64);
    let turnaround = scenario.behaviour_of(0_usize.into()).busy_turnaround(true).as_secs_f64();
    for outage in outages {
        for from in (0..SLICES_PER_DAY)
            .map(|index| outage.from + SLICE * index)
            .filter(|from| outage.contains(*from))
        {
            let loads = sources
                .iter()
                .map(|source| source.load_in(scenario, Window { from, until: from + SLICE }));
            peak = peak.max(loads.map(|load| load.seconds + load.faxes * turnaround).sum());
        }
    }
    let voice =
        scenario.trunks.iter().flat_map(|trunk| &trunk.other_traffic).map(|calls| calls.load).max();
    let erlangs = peak / SLICE.as_secs_f64()
        + voice.unwrap_or_default().call_rate(Span::from_secs(1)).per_second();
    erlang::min_lines(MAX_SIZE, |lines| erlang::loss(lines, erlangs) <= 0.01).unwrap_or(MAX_SIZE)
}

impl Search<'_, '_> {
    /// Allows for retries, bursts and busy days.
    pub(super) fn ample_size(&self) -> u32 {
        (4 * self.erlang_size + 20).min(MAX_SIZE)
    }

    /// Returns the cheapest design with the structure of `ample`, or with further parts that save more
    /// lines and channels than they cost.
    pub(super) fn cheapest(&mut self, mut ample: Candidate) -> Result<Candidate, SearchError> {
        let mut best = self.size(&ample)?;
        loop {
            self.note_progress(&best);
            let (before, goals) = (ample.clone(), self.goals(&ample.structure));
            let limiting = self.limiting_goals(&before)?;
            for structure in self.purchases(&before.structure, &limiting) {
                if structure.cost(&self.prices) - before.structure.cost(&self.prices)
                    >= best.cost(&self.prices)
                {
                    break;
                }
                let mut added = structure.applied();
                added.retain(|action| !before.structure.actions.contains(action));
                let other = self.without_needless_purchases(
                    Candidate::new(&structure, self.ample_size()),
                    &added,
                )?;
                if Candidate::new(&other.structure, 0).cost(&self.prices) >= best.cost(&self.prices)
                    || self.runs.first_shortfall(&other, &before, &goals)?.is_some()
                    || self.grade(&other)? > self.grade(&before)?
                {
                    continue;
                }
                let sized = self.size(&other)?;
                // A smaller saving is within the precision of the sizes.
                if sized.cost(&self.prices) < 0.97 * best.cost(&self.prices) {
                    (ample, best) = (other, sized);
                }
            }
            if ample.structure.actions == before.structure.actions {
                return Ok(best);
            }
        }
    }

    /// Returns the goals that need more lines or channels than the site has, the worst first.
    pub(super) fn limiting_goals(&mut self, ample: &Candidate) -> Result<Vec<Goal>, SearchError> {
        let (least, mut misses) = (Candidate::new(&ample.structure, 0), Vec::new());
        for goal in self.goals(&ample.structure) {
            if goal.needs_confirmation {
                misses.push((f64::MAX, goal));
            } else if let Some(miss) = self.runs.first_clear_shortfall(
                &least,
                ample,
                slice::from_ref(&goal),
                Tolerance::Small,
            )? && !self.is_chance(&miss)
            {
                misses.push((miss.result.slack, goal));
            }
        }
        misses.stable_sort_by(|a, b| a.0.total_cmp(&b.0));
        Ok(misses.into_iter().map(|(_, goal)| goal).collect())
    }

    /// Gives all servers one size and all trunks another, since equal parts lose least in a failure.
    /// Then lowers each group that needs less. The dearer kind comes first.
    fn size(&mut self, ample: &Candidate) -> Result<Candidate, SearchError> {
        self.runs.stage = "sizing lines and channels";
        let (goals, mut current) = (self.limiting_goals(ample)?, ample.clone());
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
            current = self.lowest(&current, groups, self.erlang_size / survivors, ample, &goals)?;
        }
        for group in kinds.iter().filter(|groups| groups.len() > 1).flatten() {
            let (size, groups) = (current.size_of(group), slice::from_ref(group));
            if size > group.least
                && self
                    .runs
                    .first_shortfall(&current.resized(groups, size - 1), ample, &goals)?
                    .is_none()
            {
                current = self.lowest(
                    &current.resized(groups, size - 1),
                    groups,
                    size - 2,
                    ample,
                    &goals,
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
