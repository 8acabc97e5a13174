//! Finds the least lines and channels of a structure, starting from Erlang's figure.

use std::rc::Rc;

use super::acceptance::Tolerance;
use super::binding::Case;
use super::candidate::{Candidate, SizeGroup, Structure};
use super::screening::Effort;
use super::sizer::{Fit, Sizer, by_kind};
use super::{Search, SearchError};
use crate::base::ordering::StableSort as _;
use crate::base::statistics::erlang;
use crate::base::units::Span;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::call_logs::Direction;
use crate::scenario::traffic_load::call_times::CallSource;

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
    let mut sources = CallSource::all(scenario);
    let mut peak = 0.0_f64;
    sources.retain(|source| direction.is_none_or(|wanted| wanted == source.direction));
    let turnaround = scenario.behaviour_of(0_usize.into()).busy_turnaround(true).as_secs_f64();
    for period in periods {
        for from in (0..SLICES_PER_DAY)
            .map(|index| period.from + SLICE * index)
            .filter(|from| period.contains(*from))
        {
            let until = from + SLICE;
            let mut erlangs = 0.0;
            for source in &sources {
                let deadline =
                    source.traffic.deadline.filter(|_| source.direction == Direction::Outgoing);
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
            for groups in by_kind(&structure.groups, &self.prices) {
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
            let mut sizer = Sizer {
                kinds: by_kind(&structure.groups, &self.prices),
                ample_size: self.ample_size,
                test: &mut |candidate| self.fit(candidate, &mut limiting),
            };
            let grown = sizer.grow(&design)?;
            design = sizer.shrink(grown)?;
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

    /// Lets `design` grow until it passes the binding cases. No size is lowered.
    pub(super) fn enlarge(&mut self, design: &Candidate) -> Result<Candidate, SearchError> {
        let structure = &design.structure;
        self.runs.stage = "sizing lines and channels";
        let mut cases = self.binding.of(structure);
        let mut sizer = Sizer {
            kinds: by_kind(&structure.groups, &self.prices),
            ample_size: self.ample_size,
            test: &mut |candidate| self.fit(candidate, &mut cases),
        };
        sizer.grow(design)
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

    /// Returns the size with which half of the parts of `groups` have Erlang's figure together.
    fn estimate(&self, groups: &[SizeGroup]) -> u32 {
        let parts: u32 = groups.iter().map(|group| group.parts.len() as u32).sum();
        self.erlang_size / parts.div_ceil(2)
    }

    /// Tries `candidate` in the `limiting` cases. One that rejects it moves to their front.
    fn fit(&mut self, candidate: &Candidate, limiting: &mut [Case]) -> Result<Fit, SearchError> {
        let ample = self.ample(&candidate.structure);
        let rejection = self.first_rejection(candidate, &ample, limiting, Tolerance::Small)?;
        if let Some((rejecting, _)) = rejection {
            limiting.stable_sort_by_key(|case| (case.needs_confirmation(), *case != rejecting));
            return Ok(Fit::TooSmall);
        }
        Ok(if self.harm_to_voice(candidate)?.is_some() { Fit::BlocksVoice } else { Fit::Enough })
    }
}
