//! Finds the number of lines or channels that each situation (an operating condition such as the
//! baseline, growth or an outage) needs. A trial is the set of runs of one situation at one
//! capacity.

use std::cell::Cell;

use super::guided_search::{self, Pass};
use super::headroom::find_headroom;
use super::request::CapacityRequest;
use super::resource::SizedResource;
use super::staffing::Staffing;
use super::trial::{PlanRuns, Situation, Trial};
use super::{RemedyRuns, contention, effort, remedy};
use crate::base::ids::Part;
use crate::base::ordering::CompactMap;
use crate::record::sizing::TargetVerdict;
use crate::sizing::capacity::formula;
use crate::sizing::capacity::search::Search;
use crate::sizing::results::capacity::{
    Assessment, BlindSpot, Bottleneck, Counter, JointCapacity, Remedy, RequiredCapacity,
    SituationKind, SituationResult, TargetResult,
};

/// Minimum runs for each point of a curve that plots a metric against capacity.
pub(super) const MIN_CURVE_RUNS: u32 = 10;
/// Approximate number of points on a curve.
const CURVE_POINTS: u32 = 12;
/// The default search range ends at this multiple of the current capacity, scaled by any growth in
/// load. It extends at least 8 beyond the current capacity, subject to `MAX_CAPACITY`.
const MAX_CAPACITY_FACTOR: u32 = 4;
/// The default search range never goes beyond this many lines or channels, unless the current
/// capacity does.
const MAX_CAPACITY: u32 = 10_000;

/// Searches for the required capacity, and keeps each trial so that its runs can be reused.
pub(super) struct Planner<'q, 'r, E> {
    pub(super) request: &'q CapacityRequest,
    /// The number of lines or channels in the scenario.
    pub(super) current_capacity: u32,
    /// Keyed by situation index and capacity.
    trials: CompactMap<(usize, u32), Trial<'q>>,
    /// The capacity that the baseline requires, and its relation to the load, once they are known.
    baseline: Option<(u32, Option<Staffing>)>,
    /// The largest capacity that a situation has been found to require.
    needed_so_far: &'q Cell<Option<u32>>,
    source: PlanRuns<'r, E>,
}

impl<'q, 'r, E> Planner<'q, 'r, E> {
    pub(super) fn new(
        request: &'q CapacityRequest,
        source: PlanRuns<'r, E>,
        needed_so_far: &'q Cell<Option<u32>>,
    ) -> Self {
        Self {
            request,
            current_capacity: request.current_capacity(),
            trials: CompactMap::new(),
            baseline: None,
            needed_so_far,
            source,
        }
    }

    /// Returns the trial of a situation at `capacity`, creating it if necessary, along with the
    /// source for its runs.
    pub(super) fn trial(
        &mut self,
        situation_index: usize,
        capacity: u32,
    ) -> (&mut Trial<'q>, PlanRuns<'_, E>) {
        let situation = &self.request.situations[situation_index];
        let resource = situation
            .resource
            .as_ref()
            .expect("every situation of a request has a resource to size");
        let limit = match self.request.search_limit {
            // The largest capacity decides whether any is enough.
            Some(limit)
                if capacity != self.current_capacity
                    && Some(&capacity) != self.candidate_capacities(&situation.kind).last() =>
            {
                limit
            }
            _ => self.request.limit,
        };
        let new_trial = || {
            Trial::new(situation, situation.judge(limit), &|scenario| {
                resource.set_capacity(scenario, capacity);
            })
        };
        (
            self.trials.entry((situation_index, capacity)).or_insert_with(new_trial),
            &mut *self.source,
        )
    }

    /// Returns the capacities to search in a situation of this `kind`, in ascending order.
    pub(super) fn candidate_capacities(&self, kind: &SituationKind) -> Vec<u32> {
        let CapacityRequest { candidates, resource, situations, .. } = self.request;
        let min_capacity = resource.min_capacity(situations[0].scenario());
        if candidates.is_empty() {
            let growth = kind.load_factor().map_or(1, |factor| factor.ceil() as u32);
            let max_capacity = self
                .current_capacity
                .saturating_mul(MAX_CAPACITY_FACTOR)
                .saturating_mul(growth)
                .max(self.current_capacity + 8);
            return (min_capacity..=max_capacity.min(MAX_CAPACITY.max(self.current_capacity)))
                .collect();
        }
        candidates.iter().copied().filter(|capacity| *capacity >= min_capacity).collect()
    }

    /// Assesses the current capacity in the situation at `index`. The runs are kept, so a second
    /// call costs nothing.
    pub(super) fn assess_current_capacity(&mut self, index: usize) -> Result<Assessment, E> {
        let (request, current) = (self.request, self.current_capacity);
        let progress = format!("are {current} {} enough?", request.resource.noun());
        let (trial, source) = self.trial(index, current);
        trial.run_and_assess(source, &progress)
    }

    /// Returns the index and the result of each situation. An outage at a further time is left out
    /// if it adds nothing to those before it.
    pub(super) fn evaluate_all(&mut self) -> Result<Vec<(usize, SituationResult)>, E> {
        let (situations, mut results) =
            (&self.request.situations, Vec::<(usize, SituationResult)>::new());
        for (index, situation) in situations.iter().enumerate() {
            let mut earlier = Vec::new();
            for (other, result) in results.iter_mut().filter(|_| situation.kind.is_further_time()) {
                let other = &situations[*other];
                if other.kind.is_same_outage(&situation.kind)
                    && other.criteria.claims == situation.criteria.claims
                {
                    earlier.push(result);
                }
            }
            match situation.kind.outage() {
                Some(outage) if !earlier.is_empty() && self.is_milder(index, &earlier)? => {
                    earlier[0].milder_times.push(outage.at);
                }
                _ => results.push((index, self.evaluate_situation(index)?)),
            }
        }
        Ok(results)
    }

    /// Returns whether the outage at `index` needs no more than at the `earlier` times, has no further
    /// target, and loses no more faxes. If no capacity is enough at those, the same miss adds nothing.
    fn is_milder(&mut self, index: usize, earlier: &[&mut SituationResult]) -> Result<bool, E> {
        let assessed = earlier.iter().filter(|result| !result.at_current_capacity.is_vacuous());
        let needed =
            assessed.clone().map(|result| result.needed.min_sufficient).collect::<Option<Vec<_>>>();
        let capacity =
            needed.and_then(|needed| needed.into_iter().max()).unwrap_or(self.current_capacity);
        let CapacityRequest { situations, resource, limit, .. } = self.request;
        let sized = situations[index].resource.as_ref().unwrap_or(resource);
        let resized =
            situations[index].with_change(&|scenario| sized.set_capacity(scenario, capacity));
        let replications = limit.is_fixed.then_some(limit.usual);
        let is_harmless =
            resized.is_harmless_further_time(replications, self.source, "worst times")?;
        let (trial, source) = self.trial(index, capacity);
        trial.extend_all(trial.evaluator.judge().first_checkpoint(), source, "worst times")?;
        if !is_harmless {
            trial.decide(source, "worst times")?;
        }
        let own = trial.assess();
        let is_known = |(target, result): (usize, &TargetResult)| {
            assessed.clone().any(|other| {
                let known = &other.at_current_capacity.targets[target];
                let is_no_better = other.needed.min_sufficient.is_none()
                    && known.verdict.rank() <= result.verdict.rank();
                known.applies
                    && (is_harmless || result.verdict == TargetVerdict::Yes || is_no_better)
            })
        };
        let most_lost = assessed
            .clone()
            .map(|result| result.at_current_capacity.counts.get(Counter::Lost))
            .fold(0.0, f64::max);
        Ok(own.targets.iter().enumerate().filter(|(_, result)| result.applies).all(is_known)
            && own.counts.get(Counter::Lost) < 2.0 * most_lost + 1.0)
    }

    /// Evaluates the situation at `index`: whether the current capacity meets the targets, and what
    /// capacity is required. Where they apply, also finds the remedy (what to change if more
    /// capacity does not help) and the headroom (how far
    /// the load can grow before a target is missed).
    pub(super) fn evaluate_situation(&mut self, index: usize) -> Result<SituationResult, E> {
        let (request, current) = (self.request, self.current_capacity);
        let situation = &request.situations[index];
        let assessment = self.assess_current_capacity(index)?;
        let (worst_case, _) = self.trials[&(index, current)].evaluator.limiting_case();
        let mut result = SituationResult::for_current_capacity(situation, assessment, current);
        if result.at_current_capacity.is_vacuous() {
            return Ok(result);
        }
        if request.resource == SizedResource::UnequalLines {
            if request.wants_headroom {
                let case = (situation, worst_case);
                result.headroom = find_headroom(case, (&result, 1.0), request.limit, self.source)?;
            }
            return Ok(result);
        }
        result.needed = self.find_required_capacity(index, &result)?;
        if result.needed.min_sufficient.is_none()
            && let Some(needed) = self.find_capacity_below_contention(index)?
        {
            result.needed = needed;
        }
        self.needed_so_far.set(self.needed_so_far.get().max(result.needed.min_sufficient));
        let total = |capacity| f64::from(request.resource.total(capacity));
        let staffing = result.needed.min_sufficient.and_then(|needed| {
            Staffing::new(result.at_current_capacity.peak_use()[0], total(needed))
        });
        if situation.kind == SituationKind::Baseline {
            self.baseline = result.needed.min_sufficient.map(|needed| (needed, staffing));
            result.blind_spots_if_reduced = self.find_blind_spots_if_reduced(index, &result.needed);
        }
        let insufficient_trial =
            result.needed.max_insufficient.map(|capacity| &self.trials[&(index, capacity)]);
        let missed_target = insufficient_trial.and_then(|trial| trial.evaluator.missed_target());
        result.limiting_target = missed_target
            .or_else(|| result.at_current_capacity.targets.iter().position(|it| it.applies))
            .unwrap_or(0);
        if result.needed.is_out_of_reach() {
            result.remedy =
                self.find_remedy(index, result.needed.max_tried, Some(result.limiting_target))?;
        } else if result.needed.min_sufficient.is_none() && !request.limit.is_fixed {
            // Another bottleneck may hold the value near its limit at any capacity.
            result.remedy = self.find_remedy(index, result.needed.max_tried, None)?;
        }

        if request.wants_headroom && result.remedy.is_none() {
            let likely_growth = staffing.map_or(1.0, |it| it.growth_for(total(current)));
            result.headroom = find_headroom(
                (situation, worst_case),
                (&result, likely_growth),
                request.limit,
                self.source,
            )?;
        }
        Ok(result)
    }

    /// Returns the blind spots of the capacities below the current one that may be enough. Each
    /// metric is listed once: for the capacity known to be enough, or else for the smallest.
    fn find_blind_spots_if_reduced(
        &self,
        index: usize,
        needed: &RequiredCapacity,
    ) -> Vec<(u32, BlindSpot)> {
        let mut found: Vec<(u32, BlindSpot)> = Vec::new();
        let Some([low, high]) = needed.range() else { return found };
        for capacity in [high].into_iter().chain(low..high).filter(|it| *it < self.current_capacity)
        {
            let Some(trial) = self.trials.get(&(index, capacity)) else { continue };
            for spot in self.request.situations[index].blind_spots.find(trial) {
                if found.iter().all(|(_, it)| it.metric != spot.metric) {
                    found.push((capacity, spot));
                }
            }
        }
        found
    }

    /// Returns the capacity at which the search starts: Erlang's estimate for the baseline, and the
    /// baseline's result for the other situations.
    fn first_guess(&self, situation: &Situation, result: &SituationResult) -> u32 {
        let (scenario, claims) = (situation.scenario(), &situation.criteria.claims);
        let growth = scenario.load / self.request.situations[0].scenario().load;
        let from_baseline = self.baseline.map(|(needed, staffing)| {
            (f64::from(needed) * staffing.map_or(growth, |it| it.capacity_factor(growth))).round()
                as u32
        });
        let erlang = formula::analytic_estimate(scenario, &self.request.resource, claims, result);
        erlang.map(|it| it.required).or(from_baseline).unwrap_or(self.current_capacity)
    }

    /// Finds the smallest sufficient capacity for the situation at `index`. `result` has the
    /// verdict at the current capacity. The search goes below that capacity if the targets are met,
    /// above it if they are missed, and to both sides otherwise.
    fn find_required_capacity(
        &mut self,
        index: usize,
        result: &SituationResult,
    ) -> Result<RequiredCapacity, E> {
        let (request, current) = (self.request, self.current_capacity);
        let (situation, verdict) = (&request.situations[index], result.at_current_capacity.verdict);
        let mut all = self.candidate_capacities(&situation.kind);
        all.retain(|&capacity| match verdict {
            TargetVerdict::Yes => capacity < current,
            TargetVerdict::No => capacity > current,
            TargetVerdict::Undecided => capacity != current,
        });
        let position_of =
            |capacities: &[u32], capacity: u32| capacities.partition_point(|it| *it < capacity);
        let mut tried = effort::capacities_to_try(situation.scenario(), request.limit, &all);
        if situation.known_answer.is_some() {
            tried.clone_from(&all);
        }

        for capacities in [&mut all, &mut tried] {
            capacities.insert(position_of(capacities, current), current);
        }
        let mut search = Search::among(tried.len());
        search.record(position_of(&tried, current), verdict);
        let start = position_of(&tried, self.first_guess(situation, result));
        let mut evaluate = |position: usize, pass: Pass, search: &Search| {
            let mut progress = describe_progress(search, pass, &tried, request.resource.noun());
            if request.situations.len() > 1 {
                progress.insert_str(0, "in one of several situations, ");
            }
            if tried[position] == current {
                return Ok(verdict);
            }
            let (trial, source) = self.trial(index, tried[position]);
            if situation.known_answer.is_some() {
                // These are the runs and verdicts that gave the answer.
                return trial.decide(source, &progress);
            }
            trial.evaluate(pass, source, &progress)
        };
        let search = match situation.known_answer {
            Some([low, high]) => search
                .expecting(position_of(&tried, low)..position_of(&tried, high))
                .run(&mut |position, search| evaluate(position, Pass::Confirm, search))?,
            None => guided_search::run(&search, start, &mut evaluate)?,
        };
        let min_sufficient = search.answer().map(|position| tried[position]);
        let max_insufficient = search.last_miss().map(|it| tried[it]);
        let max_tried = all[all.len() - 1];
        all.retain(|&it| Some(it) > max_insufficient && min_sufficient.is_none_or(|min| it < min));
        Ok(RequiredCapacity { min_sufficient, undecided: all, max_insufficient, max_tried })
    }

    /// Searches the capacities below those at which outbound calls take too many channels, if the
    /// situation at `index` has such capacities and a smaller one meets the targets.
    fn find_capacity_below_contention(
        &mut self,
        index: usize,
    ) -> Result<Option<RequiredCapacity>, E> {
        let situation = &self.request.situations[index];
        let mut all = self.candidate_capacities(&situation.kind);
        let (Some(resource), [smallest, .., largest]) = (&situation.resource, &all[..]) else {
            return Ok(None);
        };
        let [smallest, largest] = [smallest, largest].map(|&capacity| {
            let mut scenario = situation.scenario().clone();
            resource.set_capacity(&mut scenario, capacity);
            scenario
        });
        let Some(favoured) = contention::favoured_direction(&smallest, &largest) else {
            return Ok(None);
        };

        let mut evaluate = |point: &[usize]| {
            let (trial, source) = self.trial(index, all[point[0]]);
            trial.evaluation(source, "are fewer lines better?")
        };
        let Some(ceiling) =
            contention::find_ceiling(&largest, &[all.len() - 1], &[(0, favoured)], &mut evaluate)?
        else {
            return Ok(None);
        };
        let search = Search::among(ceiling[0] + 1)
            .run(&mut |position, _| Ok(evaluate(&[position])?.verdict))?;
        all.truncate(ceiling[0] + 1);
        Ok(Some(RequiredCapacity {
            min_sufficient: search.answer().map(|position| all[position]),
            undecided: all[search.undecided()].to_vec(),
            max_insufficient: search.last_miss().map(|position| all[position]),
            max_tried: all[ceiling[0]],
        }))
    }

    /// Finds the remedy for a situation in which `target` is missed even at `max_capacity`, or
    /// without one, in which the result is inconclusive. The
    /// remedy names the bottleneck. Where possible, a second search then relieves that bottleneck,
    /// by enabling failover or by sizing another resource. It yields either the capacity that is
    /// then required or the next bottleneck.
    fn find_remedy(
        &mut self,
        index: usize,
        max_capacity: u32,
        target: Option<usize>,
    ) -> Result<Option<Remedy>, E> {
        let request = self.request;
        let situation = &request.situations[index];
        // Excerpts may have ruled out this capacity without any full run.
        let (trial, source) = self.trial(index, max_capacity);
        trial.extend_all(MIN_CURVE_RUNS.min(request.limit.usual), source, "causes")?;
        if target.is_none() {
            trial.decide(source, "causes")?;
        }
        let target = target.unwrap_or_else(|| trial.evaluator.limiting_case().1);
        let resource = situation.resource.as_ref().unwrap_or(&request.resource);
        let Some(bottleneck) = remedy::find_bottleneck(trial, target, source)? else {
            return Ok(None);
        };
        let mut remedy = Remedy {
            bottleneck,
            current_and_required: None,
            next_bottleneck: None,
            together: None,
            with_short_delays: None,
        };
        let needs_failover = remedy.bottleneck == Bottleneck::NoFailover;
        let situation = &situation.with_change(&|scenario| scenario.failover |= needs_failover);
        let (sized, candidates) = if needs_failover {
            (Some(resource.clone()), &request.candidates[..])
        } else {
            (remedy::resource_for(&remedy.bottleneck, situation), &[][..])
        };
        let Some(sized) = sized.filter(|_| request.sizes_remedies) else {
            return Ok(Some(remedy));
        };
        if sized.has_unequal_lines(situation.scenario()) {
            // There is no current number to compare with, so the remedy is a whole design.
            if sized.noun() != resource.noun() {
                self.size_together(situation, (resource, max_capacity), &sized, &mut remedy)?;
            }
            return Ok(Some(remedy));
        }
        let result = self.size(situation, &sized, candidates)?;
        remedy.next_bottleneck =
            result.remedy.map(|it| it.bottleneck).filter(|it| *it != remedy.bottleneck);
        let other = match &remedy.next_bottleneck {
            Some(next) if needs_failover => remedy::resource_for(next, situation),
            _ => Some(sized.clone()),
        };
        let is_unsolved = result.needed.is_out_of_reach() || result.needed.min_sufficient.is_none();
        if let Some(other) = other.filter(|other| is_unsolved && other.noun() != resource.noun()) {
            self.size_together(situation, (resource, max_capacity), &other, &mut remedy)?;
        }
        remedy.current_and_required = Some((sized.capacity(situation.scenario()), result.needed));
        Ok(Some(remedy))
    }

    /// Sizes `other` while `resource` has an ample capacity, and then `resource` beside that. Adds
    /// to `remedy` either both numbers, or the bottleneck that no numbers remove.
    fn size_together(
        &mut self,
        situation: &Situation,
        (resource, ample): (&SizedResource, u32),
        other: &SizedResource,
        remedy: &mut Remedy,
    ) -> Result<(), E> {
        let with_ample = situation.with_change(&|scenario| resource.set_capacity(scenario, ample));
        let result = self.size(&with_ample, other, &[])?;
        let Some(of_other) = result.needed.min_sufficient else {
            let next = result.remedy.map(|it| it.bottleneck).filter(|it| *it != remedy.bottleneck);
            remedy.next_bottleneck = next.or_else(|| remedy.next_bottleneck.take());
            if let Some(Bottleneck::SlowTakeover(_, keys)) = &remedy.next_bottleneck
                && !keys.contains(&"switchover-time")
            {
                let faster = situation
                    .with_change(&|scenario| scenario.limit_delays(keys, Remedy::SHORT_DELAY));
                if faster.scenario() != situation.scenario() {
                    let mut further = remedy.clone();
                    self.size_together(&faster, (resource, ample), other, &mut further)?;
                    remedy.with_short_delays = further.together;
                }
            }
            return Ok(());
        };
        let with_other = situation.with_change(&|scenario| other.set_capacity(scenario, of_other));
        let candidates = &self.request.candidates;
        let own =
            self.size(&with_other, resource, candidates)?.needed.min_sufficient.unwrap_or(ample);
        // A larger trunk may have kept its size, and the answer gives one number for all.
        let mut design = with_other.scenario().clone();
        resource.set_capacity(&mut design, own);
        let working =
            (0..design.trunks.len()).filter(|&it| situation.can_work(Part::Trunk(it.into())));
        let channels = working.map(|trunk| design.trunks[trunk].channels).max();
        let lines = if matches!(resource, SizedResource::Lines(_)) { own } else { of_other };
        remedy.together = channels.map(|channels| JointCapacity { lines, channels });
        Ok(())
    }

    /// Finds the required capacity of `resource` in a changed `situation`, and nothing else.
    fn size(
        &mut self,
        situation: &Situation,
        resource: &SizedResource,
        candidates: &[u32],
    ) -> Result<SituationResult, E> {
        let mut situation = situation.clone();
        (situation.resource, situation.known_answer) = (Some(resource.clone()), None);
        let request = CapacityRequest {
            resource: resource.clone(),
            situations: vec![situation],
            candidates: candidates.to_vec(),
            prices: None,
            wants_curves: false,
            wants_headroom: false,
            sizes_remedies: false,
            ..*self.request
        };
        let result = "no size was shown to be enough in one situation";
        let mut source = RemedyRuns { source: &mut *self.source, result };
        Planner::new(&request, &mut source, &Cell::new(None)).evaluate_situation(0)
    }

    /// Returns `(capacity, mean of the limiting target's metric)` for capacities around the
    /// required and the current one. The limiting target is the one that rules out a smaller
    /// capacity.
    pub(super) fn compute_curve(
        &mut self,
        index: usize,
        result: &SituationResult,
    ) -> Result<Vec<(u32, f64)>, E> {
        let (request, current) = (self.request, self.current_capacity);
        let required = result.needed.min_sufficient.unwrap_or(current);
        let padding = (required / 3).max(3);
        let low = required
            .min(current)
            .saturating_sub(padding)
            .max(request.resource.min_capacity(request.situations[0].scenario()));
        let high = required.max(current) + padding / 2;
        let step = (high - low).div_ceil(CURVE_POINTS).max(1);
        let is_plotted =
            |it: &u32| (it - low).is_multiple_of(step) || [current, required].contains(it);
        let mut curve = Vec::new();
        for capacity in (low..=high).filter(is_plotted) {
            let (trial, source) = self.trial(index, capacity);
            trial.extend_all(MIN_CURVE_RUNS, source, "chart")?;
            let mean = trial.evaluator.worst_value(result.limiting_target);
            curve.extend(mean.map(|mean| (capacity, mean)));
        }
        Ok(curve)
    }
}

impl SituationResult {
    /// Creates the result of a situation before any other capacity has been tried.
    pub(super) fn for_current_capacity(
        situation: &Situation,
        assessment: Assessment,
        current: u32,
    ) -> Self {
        let scenario = situation.scenario();
        Self {
            kind: situation.kind.clone(),
            at_current_capacity: assessment,
            needed: RequiredCapacity {
                min_sufficient: None,
                undecided: Vec::new(),
                max_insufficient: None,
                max_tried: current,
            },
            blind_spots_if_reduced: Vec::new(),
            milder_times: Vec::new(),
            limiting_target: 0,
            curve: Vec::new(),
            remedy: None,
            headroom: Vec::new(),
            expected_faxes: scenario.expected_faxes_in(scenario.measured_window()),
        }
    }
}

/// Describes how far a `pass` of the `search` among `capacities` has got.
fn describe_progress(search: &Search, pass: Pass, capacities: &[u32], noun: &str) -> String {
    let enough = search.best_so_far().filter(|_| pass == Pass::Confirm).map(|it| capacities[it]);
    match (enough, search.last_miss().map(|it| capacities[it])) {
        (None, _) => format!("how many {noun} are enough?"),
        (Some(enough), None) => format!("{enough} {noun} are enough"),
        (Some(enough), Some(too_few)) => format!("{enough} {noun} are enough, {too_few} are not"),
    }
}
