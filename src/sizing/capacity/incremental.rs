//! Capacity planning for interactive use, refined one run at a time: first at the current capacity,
//! then at others. All capacities use common random numbers.
//!
//! Runs are cached, and the next request for the same site reuses them. Scenarios describe the same
//! site if they differ only in capacity. A curve shows a target's metric as a function of capacity.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;

use super::effort::reported_runs;
use super::observer::RunObservation;
use super::planner::MIN_CURVE_RUNS;
use super::trial::Situation;
use super::{CapacityRequest, RunSpec, plan_capacity, preliminary_answer};
use crate::analysis::experiment::run_source::{Extent, KeyedRun as _, Measured};
use crate::base::ordering::CompactMap;
use crate::scenario::Scenario;
use crate::simulation::RunStopped;
use crate::sizing::cases::criteria::Criteria;
use crate::sizing::results::capacity::CapacityPlan;

/// The number of runs at each curve point before the search for the required capacity starts.
const INITIAL_CURVE_RUNS: u32 = 2;

/// Identifies a run of a site by its capacity (lines or channels), its extent and its seed.
type RunKey = (u32, Extent, u32);

/// A run that the answer needs.
enum MissingRun {
    OfSite(RunKey),
    /// A run in which more than the sized resource is changed.
    OfRemedy(Arc<Situation>, Box<Scenario>),
}

/// The completed runs of one site.
pub(crate) struct RunCache {
    /// The criteria for which the runs were measured. They define the meaning and order of each
    /// run's values.
    criteria: Criteria,
    runs: CompactMap<RunKey, Measured<RunObservation>>,
}

impl RunCache {
    /// Returns the number of full runs at `capacity` with consecutive seeds from 1.
    fn run_count(&self, capacity: u32) -> u32 {
        (1..=u32::MAX)
            .take_while(|seed| self.runs.contains_key(&(capacity, Extent::Full, *seed)))
            .count() as u32
    }

    /// Returns a curve for each target, as `(capacity, mean in the worst time window)` for each of
    /// `capacities`. All points use the same number of runs.
    fn curves(&self, capacities: &[u32]) -> Vec<Vec<(u32, f64)>> {
        let common_run_count =
            capacities.iter().map(|&capacity| self.run_count(capacity)).min().unwrap_or(0);
        let Criteria { claims, checks, .. } = &self.criteria;
        let point = |target: usize, capacity: u32| {
            let means = self.criteria.checks_of(target).filter_map(|check| {
                let runs = (1..=common_run_count)
                    .map(|seed| &self.runs[&(capacity, Extent::Full, seed)].value);
                self.criteria.estimate(&checks[check], &runs.collect::<Vec<_>>()).value()
            });
            Some((
                capacity,
                means.reduce(if claims[target].is_upper_bound() { f64::max } else { f64::min })?,
            ))
        };
        let curve =
            |target| capacities.iter().filter_map(|&capacity| point(target, capacity)).collect();
        (0..claims.len()).map(curve).collect()
    }
}

/// A capacity planner that advances one run at a time and can report preliminary results.
pub(crate) struct IncrementalPlanner {
    request: CapacityRequest,
    /// The capacities at which the curves have a point.
    curve_capacities: Vec<u32>,
    current_capacity: u32,
    cache: RunCache,
    /// The runs of the remedy, in the order in which the search asks for them.
    remedy_runs: Vec<Measured<RunObservation>>,
    /// The runs that the search needs before it can go on.
    awaited: VecDeque<MissingRun>,
    /// The answer, once the search has finished.
    final_answer: Option<CapacityPlan>,
}

impl IncrementalPlanner {
    /// Creates a planner for a request with a single scenario to simulate, that is, one situation
    /// with one case. `cache` holds earlier runs of the same site, if there are any.
    pub(crate) fn new(
        request: CapacityRequest,
        curve_capacities: Vec<u32>,
        cache: Option<RunCache>,
    ) -> Self {
        let criteria = request.situations[0].criteria.clone();
        let cache = cache.unwrap_or(RunCache { criteria, runs: CompactMap::new() });
        let request =
            CapacityRequest { wants_curves: false, wants_headroom: false, prices: None, ..request };
        Self {
            current_capacity: request.current_capacity(),
            request,
            curve_capacities,
            cache,
            remedy_runs: Vec::new(),
            awaited: VecDeque::new(),
            final_answer: None,
        }
    }

    pub(crate) fn into_cache(self) -> RunCache {
        self.cache
    }

    /// Executes the next missing run, as chosen by `next_run`. Returns `false` if no run is
    /// missing.
    pub(crate) fn step(&mut self) -> Result<bool, RunStopped> {
        match self.next_run() {
            None => return Ok(false),
            Some(MissingRun::OfSite(key @ (capacity, extent, seed))) => {
                let situation = &self.request.situations[0];
                let mut scenario = situation.scenario().clone();
                self.request.resource.set_capacity(&mut scenario, capacity);
                let run = situation.run(0, &scenario, extent, seed);
                self.cache.runs.insert(key, run.measure(&mut || true)?);
            }
            Some(MissingRun::OfRemedy(situation, scenario)) => {
                let run = RunSpec { situation: &situation, case: 0, scenario: *scenario };
                self.remedy_runs.push(run.measure(&mut || true)?);
            }
        }
        Ok(true)
    }

    /// Returns the next run to execute. Stores the final answer once the
    /// search is complete. Runs are executed in this order:
    ///
    /// 1. those at the current capacity;
    /// 2. a few for each curve point;
    /// 3. those that the search needs;
    /// 4. the remaining ones for the curves.
    fn next_run(&mut self) -> Option<MissingRun> {
        let first_missing = |capacities: &[u32], run_count: u32| {
            let required = (1..=run_count).flat_map(|seed| {
                capacities.iter().map(move |capacity| (*capacity, Extent::Full, seed))
            });
            required
                .into_iter()
                .find(|key| !self.cache.runs.contains_key(key))
                .map(MissingRun::OfSite)
        };
        let reported = reported_runs(self.request.situations[0].scenario(), self.request.limit);
        let initial = first_missing(&[self.current_capacity], reported)
            .or_else(|| first_missing(&self.curve_capacities, INITIAL_CURVE_RUNS));
        if initial.is_some() {
            return initial;
        }
        if self.final_answer.is_none() && self.awaited.is_empty() {
            match self.plan_from_cache() {
                Ok(final_answer) => self.final_answer = Some(final_answer),
                Err(missing) => self.awaited = missing,
            }
        }
        self.awaited.pop_front().or_else(|| first_missing(&self.curve_capacities, MIN_CURVE_RUNS))
    }

    /// Returns the answer, or the next batch of runs that the cache lacks.
    fn plan_from_cache(&self) -> Result<CapacityPlan, VecDeque<MissingRun>> {
        let mut remedy_runs = self.remedy_runs.iter();
        let mut look_up = |_: &str, batch: &[RunSpec<'_>]| {
            let (mut found, mut missing, mut changed) = (Vec::new(), VecDeque::new(), None);
            for &RunSpec { situation, ref scenario, .. } in batch {
                if std::ptr::eq(situation, &raw const self.request.situations[0]) {
                    let extent =
                        if scenario.excerpt.is_empty() { Extent::Full } else { Extent::Excerpt };
                    let key =
                        (self.request.resource.capacity(scenario), extent, scenario.seed as u32);
                    match self.cache.runs.get(&key) {
                        Some(run) => found.push(run.clone()),
                        None => missing.push_back(MissingRun::OfSite(key)),
                    }
                } else if let Some(run) = remedy_runs.next() {
                    found.push(run.clone());
                } else {
                    let situation = changed.get_or_insert_with(|| Arc::new(situation.clone()));
                    missing.push_back(MissingRun::OfRemedy(
                        Arc::clone(situation),
                        Box::new(scenario.clone()),
                    ));
                }
            }
            if missing.is_empty() { Ok(found) } else { Err(missing) }
        };
        plan_capacity(&self.request, &mut look_up)
    }

    /// Returns the number of runs completed at the current capacity.
    pub(crate) fn completed_runs(&self) -> u32 {
        self.cache.run_count(self.current_capacity)
    }

    /// Returns the answer and whether it is final. Requires at least one completed run.
    pub(crate) fn answer(&self) -> (CapacityPlan, bool) {
        if let Some(final_answer) = &self.final_answer {
            return (final_answer.clone(), true);
        }
        let mut source = |_: &str, batch: &[RunSpec<'_>]| {
            let key =
                |run: &RunSpec<'_>| (self.current_capacity, Extent::Full, run.scenario.seed as u32);
            let observations = batch.iter().map(|run| self.cache.runs[&key(run)].clone());
            Ok::<_, Infallible>(observations.collect())
        };
        let Ok(answer) = preliminary_answer(&self.request, self.completed_runs(), &mut source);
        (answer, false)
    }

    /// Returns a curve for each target: its mean at each plotted capacity, from equally many runs.
    pub(crate) fn curves(&self) -> Vec<Vec<(u32, f64)>> {
        self.curves_from(&self.cache)
    }

    /// Like [`Self::curves`], but from the runs of another site with the same targets.
    pub(crate) fn curves_from(&self, cache: &RunCache) -> Vec<Vec<(u32, f64)>> {
        cache.curves(&self.curve_capacities)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::sizing::TargetVerdict;
    use crate::sizing::capacity::tests::{build_request, inbound_scenario, solve};

    #[test]
    fn incremental_answer_converges_to_the_batch_answer() {
        let text = inbound_scenario(4, "30 /h", "redials = 0");
        let expected = solve(&build_request(&text, &["calls.busy <= 5 %"], &[]));
        let mut planner = IncrementalPlanner::new(
            build_request(&text, &["calls.busy <= 5 %"], &[]),
            vec![2, 4],
            None,
        );
        assert!(planner.step().unwrap());
        let (preliminary, is_final) = planner.answer();
        assert_eq!(
            (
                preliminary.situations[0].at_current_capacity.verdict,
                preliminary.situations[0].at_current_capacity.runs,
                is_final
            ),
            (TargetVerdict::Undecided, 1, false)
        );
        while planner.step().unwrap() {}
        assert_eq!(planner.answer(), (expected, true));
        let [busy_signal_curve] = &planner.curves()[..] else { panic!("one target") };
        // The points are (capacity, mean). More calls get a busy signal with 2 lines than with 4.
        assert!(
            busy_signal_curve[0].0 == 2 && busy_signal_curve[0].1 > busy_signal_curve[1].1,
            "{busy_signal_curve:?}"
        );
        // A second request for the same site needs no new runs.
        let cache = planner.into_cache();
        assert!(
            !IncrementalPlanner::new(
                build_request(&text, &["calls.busy <= 5 %"], &[]),
                vec![2, 4],
                Some(cache)
            )
            .step()
            .unwrap()
        );
    }
}
