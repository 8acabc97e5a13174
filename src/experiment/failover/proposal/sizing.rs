//! Finds the least lines and channels of a structure, starting from Erlang's figure.

use std::rc::Rc;
use std::slice;

use super::acceptance::Tolerance;
use super::binding::Case;
use super::candidate::{Candidate, SizeGroup, Structure};
use super::screening::Effort;
use super::{Search, SearchError};
use crate::call_logs::Direction;
use crate::ordering::StableSort as _;
use crate::record::proposal::Item;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::traffic_load::call_times::CallSource;
use crate::statistics::erlang;
use crate::units::Span;

/// A smaller saving is within the precision of the sizes.
pub(super) const MIN_SAVING: f64 = 0.03;

/// The steps by which a design grows, each in tenths of the largest part of its kind. Ample sizes follow.
const GROWTH_TENTHS: [u32; 6] = [1, 2, 4, 6, 10, 10];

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

/// A design, and the cases that have decided its sizes.
pub(super) struct SizedDesign {
    pub(super) design: Candidate,
    pub(super) limiting: Vec<Case>,
}

impl Search<'_, '_> {
    /// Returns the least sizes with which `structure` does about as well in the binding cases as with ample ones.
    pub(super) fn size(&mut self, structure: &Rc<Structure>) -> Result<SizedDesign, SearchError> {
        self.runs.stage = "sizing lines and channels";
        let limiting = self.likely_limits(structure)?;
        let mut start = Candidate::new(structure, 0);
        if !limiting.is_empty() {
            for groups in self.groups_by_kind(structure) {
                start = start.resized(&groups, self.estimate(&groups));
            }
        }
        let sized = self.size_within(start, limiting, f64::INFINITY)?;
        Ok(sized.expect("every design is within that budget"))
    }

    /// Sizes `design` for the `limiting` cases, and adds any other that rejects the result. Further cases only
    /// make it dearer, so this returns `None` as soon as it costs the `budget` or more.
    pub(super) fn size_within(
        &mut self,
        mut design: Candidate,
        mut limiting: Vec<Case>,
        budget: f64,
    ) -> Result<Option<SizedDesign>, SearchError> {
        let structure = Rc::clone(&design.structure);
        let ample = self.ample(&structure);
        loop {
            design = self.grow(&design, &mut limiting)?;
            design = self.shrink(design, &mut limiting)?;
            if design.cost(&self.prices) >= budget {
                return Ok(None);
            }
            let mut others = self.binding.of(&structure);
            others.retain(|case| !limiting.contains(case));
            // A case that may well pass with the least sizes justifies no purchase.
            let is_least = design.options() == Candidate::new(&structure, 0).options();
            let tolerance = if is_least { Tolerance::Promising } else { Tolerance::Small };
            let Some((case, _)) = self.first_rejection(&design, &ample, &others, tolerance)? else {
                return Ok(Some(SizedDesign { design, limiting }));
            };
            self.binding.put_first(&case);
            limiting.insert(0, case);
        }
    }

    /// Returns the binding case that the least sizes miss by most, and the worst in which a part of each group fails.
    fn likely_limits(&mut self, structure: &Rc<Structure>) -> Result<Vec<Case>, SearchError> {
        let least = Candidate::new(structure, 0);
        let ample = self.ample(structure);
        let mut cases = self.binding.of(structure);
        cases.retain(|case| !case.needs_confirmation());
        self.screener.prepare(&least, &cases, Effort::Pilot, &mut self.runs)?;
        let mut doubtful = Vec::new();
        for case in cases {
            let results = self.screen(&least, &case, Effort::Pilot)?.results;
            let slack = results.iter().map(|result| result.slack).fold(0.0, f64::min);
            if slack < 0.0 {
                doubtful.push((slack, case));
            }
        }
        doubtful.stable_sort_by(|a, b| a.0.total_cmp(&b.0));
        let mut groups = structure.groups.clone();
        let mut limiting = Vec::new();
        for (_, case) in doubtful {
            let failure = case.failure.as_ref().and_then(|name| structure.failure(name));
            let mut other_groups = groups.clone();
            for part in failure.iter().flat_map(|failure| &failure.parts) {
                let name = part.owner(&structure.loaded.scenario).to_owned();
                other_groups.retain(|group| !group.parts.contains(&name));
            }
            if (limiting.is_empty() || other_groups.len() < groups.len())
                && self.shortfall(&least, &ample, &case, Tolerance::Promising)?.is_some()
            {
                groups = other_groups;
                limiting.push(case);
            }
        }
        Ok(limiting)
    }

    /// Returns the groups of servers and those of trunks, the dearer kind first. A kind may be missing.
    fn groups_by_kind(&self, structure: &Structure) -> Vec<Vec<SizeGroup>> {
        let mut items = [Item::Channel, Item::Line];
        items.stable_sort_by(|&a, &b| self.prices.of(b).total_cmp(&self.prices.of(a)));
        let mut kinds = Vec::new();
        for item in items {
            let mut groups = structure.groups.clone();
            groups.retain(|group| group.item == item);
            kinds.extend((!groups.is_empty()).then_some(groups));
        }
        kinds
    }

    /// Returns the size with which half of the parts of `groups` have Erlang's figure together.
    fn estimate(&self, groups: &[SizeGroup]) -> u32 {
        let parts: u32 = groups.iter().map(|group| group.parts.len() as u32).sum();
        self.erlang_size / parts.div_ceil(2)
    }

    /// Returns whether `candidate` passes the `limiting` cases. One that rejects it moves to their front.
    fn is_enough(
        &mut self,
        candidate: &Candidate,
        limiting: &mut [Case],
    ) -> Result<bool, SearchError> {
        let ample = self.ample(&candidate.structure);
        let rejection = self.first_rejection(candidate, &ample, limiting, Tolerance::Small)?;
        let Some((rejecting, _)) = rejection else { return Ok(true) };
        limiting.stable_sort_by_key(|case| (case.needs_confirmation(), *case != rejecting));
        Ok(false)
    }

    /// Enlarges all parts of `design` by growing steps, until it passes the `limiting` cases. More lines alone
    /// would let a batch take the channels of callers.
    fn grow(
        &mut self,
        design: &Candidate,
        limiting: &mut [Case],
    ) -> Result<Candidate, SearchError> {
        let mut grown = design.clone();
        for tenths in GROWTH_TENTHS {
            if self.is_enough(&grown, limiting)? {
                return Ok(grown);
            }
            for groups in self.groups_by_kind(&design.structure) {
                let largest = groups.iter().map(|group| grown.size_of(group)).max().unwrap_or(1);
                let step = (largest * tenths).div_ceil(10);
                for group in &groups {
                    let size = (grown.size_of(group) + step).min(self.ample_size);
                    grown = grown.resized(slice::from_ref(group), size);
                }
            }
        }
        Ok(self.ample(&design.structure))
    }

    /// Lowers the sizes of `design` as far as the `limiting` cases allow: first those of all servers and of all
    /// trunks together, since equal parts lose least in a failure, and then those of each group that needs less.
    fn shrink(
        &mut self,
        design: Candidate,
        limiting: &mut [Case],
    ) -> Result<Candidate, SearchError> {
        let kinds = self.groups_by_kind(&design.structure);
        let mut current = design;
        for groups in &kinds {
            current = self.lowest(&current, groups, limiting)?;
        }
        for group in kinds.iter().filter(|groups| groups.len() > 1).flatten() {
            current = self.lowest(&current, slice::from_ref(group), limiting)?;
        }
        Ok(current)
    }

    /// Returns `enough` with the lowest cap on the sizes of `groups` that the `limiting` cases allow.
    fn lowest(
        &mut self,
        enough: &Candidate,
        groups: &[SizeGroup],
        limiting: &mut [Case],
    ) -> Result<Candidate, SearchError> {
        let mut caps = Vec::new();
        for group in groups {
            let mut size = enough.size_of(group);
            while size > group.least {
                size = group.below(size);
                caps.push(size);
            }
        }
        caps.stable_sort();
        caps.dedup();
        // The largest cap comes first, because it mostly fails. Then the caps are bisected.
        let mut open = 0..caps.len();
        let mut index = caps.len().saturating_sub(1);
        let mut lowest = enough.clone();
        while !open.is_empty() {
            let candidate = enough.capped(groups, caps[index]);
            if self.is_enough(&candidate, limiting)? {
                open.end = index;
                lowest = candidate;
            } else {
                open.start = index + 1;
            }
            index = open.start.midpoint(open.end);
        }
        Ok(lowest)
    }
}
