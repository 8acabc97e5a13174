//! Trials for capacity planning. A trial is the set of runs of one configuration in one situation
//! (an operating condition, such as an outage). It is assessed against the situation's service
//! targets.

use super::blind_spots::BlindSpotProbes;
use super::effort;
use super::evaluator::Evaluation;
use super::guided_search::Pass;
use super::observer::{CapacityObserver, ObservationScope, RunObservation};
use super::resource::SizedResource;
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::cases::{self, Case, CaseError};
use crate::experiment::criteria::{Criteria, Targets};
use crate::experiment::excerpts::{ExcerptPlan, LONG_LINE_WAIT};
use crate::experiment::sampling::{self, Extent, ExtentSampler};
use crate::experiment::sizing::Search;
use crate::record::capacity::{Assessment, Counter, Counters, SituationKind, TargetResult};
use crate::record::events::Direction;
use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::record::window::{Window, is_corrected_count};
use crate::scenario::{LoadedScenario, MetricClaim, Part, Scenario};
use crate::simulation::{self, RunStopped};
use crate::units::{Span, Time};

/// Without excerpts, the first pass of a search gives each candidate this many runs.
const LOCATING_RUNS: u32 = 3;
/// A cause of waiting is reported only if it affects more than this fraction of outgoing faxes.
const MIN_WAIT_FRACTION: f64 = 0.005;
/// The delivery deadline to assume if no target has one.
const DEFAULT_DEADLINE: Span = Span::from_secs(600);

/// Executes a batch of runs: in threads, through a journal, or one at a time in the browser. The
/// string is a progress message.
pub(crate) type RunExecutor<'r, E> =
    &'r mut dyn FnMut(&str, &[RunSpec<'_>]) -> Result<Vec<RunObservation>, E>;

/// A run to execute.
pub(crate) struct RunSpec<'s> {
    pub(crate) situation: &'s Situation,
    /// The index of the run's case in the situation.
    pub(crate) case: usize,
    /// The scenario of that case, with the candidate's changes and the seed.
    pub(crate) scenario: Scenario,
}

impl RunSpec<'_> {
    fn scope(&self) -> ObservationScope {
        let Situation { kind, criteria, cases, day_start, .. } = self.situation;
        let deadlines = criteria.claims.iter().filter_map(delivery_deadline);
        ObservationScope {
            window: kind.outage().map_or_else(|| self.scenario.measured_window(), |it| it.window),
            failed_parts: cases[self.case].failed_parts().to_vec(),
            day_start: *day_start,
            deadline: deadlines.min().unwrap_or(DEFAULT_DEADLINE),
        }
    }

    pub(crate) fn simulate(
        &self,
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<RunObservation, RunStopped> {
        let (Situation { kind, criteria, resource, .. }, scenario) =
            (self.situation, &self.scenario);
        let mut observer = CapacityObserver::new(scenario, resource.as_ref(), self.scope());
        let values = simulation::measure_probes(
            scenario,
            &criteria.probes,
            kind.outage().map(|outage| outage.window),
            &mut observer,
            &mut |_| should_continue(),
        )?;
        Ok(observer.finish(scenario.measured_window().until, values))
    }

    /// Returns a text that has everything on which the result of the run depends.
    pub(crate) fn definition(&self) -> String {
        let Situation { kind, criteria, resource, .. } = self.situation;
        let has_outage = kind.outage().is_some();
        let inputs = (&self.scenario, &criteria.probes, resource, has_outage, self.scope());
        // Model revision 5 was also released without these faxes in the results for outages.
        let has_windows = has_outage || criteria.probes.iter().any(|it| it.window.is_some());
        let under_way = if has_windows { " with the faxes under way" } else { "" };
        let has_corrected_count = criteria.probes.iter().any(|it| is_corrected_count(&it.metric));
        let counts = if has_corrected_count { " with all counts" } else { "" };
        format!("{inputs:?}{under_way}{counts}")
    }
}

/// An operating condition, such as the baseline or an outage, in which the targets must hold.
#[derive(Clone, Debug)]
pub(crate) struct Situation {
    pub(crate) kind: SituationKind,
    /// The `--set` options that give the candidate design, if a search has chosen any.
    pub(crate) design: Vec<String>,
    /// The scenarios to run, such as one for each server that can fail. The worst case decides the
    /// verdict.
    pub(crate) cases: Vec<Case>,
    /// The cases that need no runs, because they differ from one of `cases` only in names.
    identical_cases: Vec<Case>,
    pub(crate) criteria: Criteria,
    /// The shorter runs that can measure some of the checks, if any can.
    pub(super) excerpts: Option<ExcerptPlan>,
    /// The lines or channels being sized, if any.
    pub(super) resource: Option<SizedResource>,
    /// The start of the day for which hourly usage is reported.
    pub(super) day_start: Time,
    /// Extra measurements that reveal poor service which the targets do not cover.
    pub(super) blind_spots: BlindSpotProbes,
}

impl Situation {
    pub(crate) fn new(
        kind: SituationKind,
        mut scenario: Scenario,
        targets: &Targets,
        resource: Option<SizedResource>,
    ) -> Result<Self, CaseError> {
        if matches!(kind, SituationKind::BusyDay(_)) {
            scenario.make_every_day_busy();
        }
        let outage = kind.outage().map(|outage| outage.window);
        let mut criteria = Criteria::new(&scenario, targets, cases::period_of(&kind));
        let blind_spots = BlindSpotProbes::new(&mut criteria, &scenario, outage, targets.rules);
        // A run produces a parameterized metric, such as `within(10 min)`, only if its scenario
        // lists that metric.
        scenario.study.metrics = Some(criteria.probes.iter().map(|it| it.metric.clone()).collect());
        let day_start = busy_day_start(&scenario);
        Ok(Self {
            excerpts: ExcerptPlan::new(&scenario, &criteria),
            cases: cases::expand(&kind, scenario)?,
            identical_cases: Vec::new(),
            kind,
            design: Vec::new(),
            criteria,
            resource,
            day_start,
            blind_spots,
        })
    }

    /// Keeps one of each set of cases that are identical in `loaded`, the scenario of this situation.
    pub(super) fn merge_identical_cases(&mut self, loaded: &LoadedScenario) {
        if self.resource.as_ref().is_none_or(|it| it.keeps_symmetry(&loaded.scenario)) {
            let cases = std::mem::take(&mut self.cases);
            [self.cases, self.identical_cases] =
                cases::split_identical(cases, loaded, &self.criteria.claims);
        }
    }

    /// Returns the scenario of the first case.
    pub(super) fn scenario(&self) -> &Scenario {
        &self.cases[0].scenario
    }

    /// Returns whether `part` is up in any of the cases.
    pub(super) fn can_work(&self, part: Part) -> bool {
        self.cases.iter().any(|case| !case.failed_parts().contains(&part))
    }

    /// Creates a search for the smallest of `candidate_count` candidate values that passes all
    /// checks in all cases. Each candidate gets at most `max_runs` runs per case.
    pub(super) fn new_search(&self, candidate_count: usize, max_runs: u32) -> Search {
        Search::new(candidate_count, max_runs).with_checks(self.check_count())
    }

    /// Returns the number of checks in all cases. An outage without traffic has none.
    pub(crate) const fn check_count(&self) -> usize {
        self.criteria.checks.len() * self.cases.len()
    }

    /// Applies `change` to the scenario of every case. It may make identical cases differ.
    pub(super) fn with_change(&self, change: &dyn Fn(&mut Scenario)) -> Self {
        let mut changed = self.clone();
        changed.cases.append(&mut changed.identical_cases);
        changed.cases.iter_mut().for_each(|case| change(&mut case.scenario));
        changed
    }

    /// Returns the run of `scenario`, which is that of `case` with any changes applied.
    pub(super) fn run(
        &self,
        case: usize,
        scenario: &Scenario,
        extent: Extent,
        seed: u32,
    ) -> RunSpec<'_> {
        let mut scenario = Scenario { seed: seed.into(), ..scenario.clone() };
        if let (Extent::Excerpt, Some(excerpts)) = (extent, &self.excerpts) {
            scenario.restrict_traffic_to(&excerpts.windows);
        }
        RunSpec { situation: self, case, scenario }
    }

    /// Returns the busy hours of the outage in which targets are evaluated.
    fn busy_hours(&self) -> Vec<Window> {
        let Some(outage) = self.kind.outage() else { return Vec::new() };
        let directions = [None].into_iter().chain(Direction::ALL.map(Some));
        let hours = directions.filter_map(|it| self.scenario().busy_hour_within(outage.window, it));
        let hours: Vec<_> = hours.collect();
        let mut evaluated = Vec::new();
        for window in self.criteria.checked_probes().iter().filter_map(|probe| probe.window) {
            if hours.contains(&window) && !evaluated.contains(&window) {
                evaluated.push(window);
            }
        }
        evaluated
    }

    /// Returns the components that are down in the case at index `case`, if any.
    pub(super) fn failed_part(&self, case: usize) -> Option<Vec<Component>> {
        let (scenario, failed) = (&self.cases[case].scenario, self.cases[case].failed_parts());
        (!failed.is_empty()).then(|| failed.iter().map(|part| scenario.component(*part)).collect())
    }
}

/// Returns the time that a target allows for a fax, if it sets one: either the duration in a metric
/// name such as `within(10 min)`, or an upper limit on a time.
fn delivery_deadline(claim: &MetricClaim) -> Option<Span> {
    let time_limit =
        (claim.unit == "s" && claim.is_upper_bound()).then(|| Span::from_secs_f64(claim.limit));
    metrics::span(&claim.measure).or(time_limit)
}

/// Returns the midnight before the busy hour, or the start of the run if that is later.
fn busy_day_start(scenario: &Scenario) -> Time {
    /// One day in nanoseconds.
    const DAY: u64 = 86_400_000_000_000;
    let begin = busy_hour(scenario).begin;
    let time_of_day = scenario.start.after(begin).since_monday().as_nanos() % DAY;
    Time::from_nanos(begin.as_nanos().saturating_sub(time_of_day))
}

/// The runs of one configuration in a situation.
pub(super) struct Trial<'s> {
    pub(super) situation: &'s Situation,
    /// The cases to run: each one's index in the situation, and its modified scenario.
    cases: Vec<(usize, Scenario)>,
    /// The results of the runs so far, and the verdict for each check.
    pub(super) sequential_test: sampling::SequentialTest<'s, RunObservation>,
}

impl<'s> Trial<'s> {
    /// Creates a trial of all cases of `situation`, with `change` applied to each scenario.
    pub(super) fn new(situation: &'s Situation, change: &dyn Fn(&mut Scenario)) -> Self {
        Self::for_cases(situation, 0..situation.cases.len(), change)
    }

    /// Like [`Self::new`], but runs only the cases whose indices are in `cases`.
    pub(super) fn for_cases(
        situation: &'s Situation,
        cases: std::ops::Range<usize>,
        change: &dyn Fn(&mut Scenario),
    ) -> Self {
        let changed = |case: usize| {
            let mut scenario = situation.cases[case].scenario.clone();
            change(&mut scenario);
            (case, scenario)
        };
        let sequential_test = sampling::SequentialTest::new(&situation.criteria, cases.len())
            .with_excerpts(situation.excerpts.as_ref().map(|it| &it.criteria));
        Self { situation, cases: cases.map(changed).collect(), sequential_test }
    }

    /// Calls `action` with a sampler that executes this trial's runs through `executor`.
    fn with_sampler<T, E>(
        &mut self,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
        action: impl FnOnce(
            &mut sampling::SequentialTest<'s, RunObservation>,
            ExtentSampler<'_, RunObservation, E>,
        ) -> Result<T, E>,
    ) -> Result<T, E> {
        let Self { situation, cases, sequential_test } = self;
        action(sequential_test, &mut |extent, requested| {
            let run = |&(index, seed): &(usize, u32)| {
                let (case, scenario) = &cases[index];
                situation.run(*case, scenario, extent, seed)
            };
            executor(progress_message, &requested.iter().map(run).collect::<Vec<_>>())
        })
    }

    /// Runs each of `cases` (indices into this trial's own list of cases) until it has `count`
    /// runs.
    pub(super) fn extend<E>(
        &mut self,
        cases: &[usize],
        count: u32,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
    ) -> Result<(), E> {
        self.with_sampler(executor, progress_message, |sequential_test, sampler| {
            sequential_test.extend(cases, count, &mut |runs| sampler(Extent::Full, runs))
        })
    }

    /// Runs every case until it has `count` runs.
    pub(super) fn extend_all<E>(
        &mut self,
        count: u32,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
    ) -> Result<(), E> {
        self.extend(&(0..self.cases.len()).collect::<Vec<_>>(), count, executor, progress_message)
    }

    /// Runs until the verdict is conclusive or the replication limit is reached.
    pub(super) fn decide<E>(
        &mut self,
        search: &Search,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
    ) -> Result<TargetVerdict, E> {
        if self.situation.excerpts.is_some() {
            self.extend_all(search.checkpoints().next().unwrap_or(0), executor, progress_message)?;
            let mut runs = (0..self.cases.len()).flat_map(|case| self.sequential_test.runs(case));
            if runs.any(|run| run.longest_line_wait >= LONG_LINE_WAIT) {
                self.sequential_test.drop_excerpts();
            }
        }
        self.with_sampler(executor, progress_message, |sequential_test, sampler| {
            sequential_test.decide_with_excerpts(search, sampler)
        })
    }

    /// Returns the verdict in a `pass` of a search. Unlike [`Self::decide`], this may leave the
    /// trial without full runs.
    pub(super) fn evaluate<E>(
        &mut self,
        pass: Pass,
        search: &Search,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
    ) -> Result<TargetVerdict, E> {
        let screened = self.with_sampler(executor, progress_message, |test, sampler| {
            test.screen(search, sampler)
        })?;
        match (screened, pass) {
            (Some(verdict @ (TargetVerdict::No | TargetVerdict::Undecided)), _) => {
                return Ok(verdict);
            }
            (_, Pass::Confirm) => return self.decide(search, executor, progress_message),
            (None, Pass::Locate) => {
                let count = search.checkpoints().fold(LOCATING_RUNS, u32::min);
                self.extend_all(count, executor, progress_message)?;
            }
            (Some(TargetVerdict::Yes), Pass::Locate) => {}
        }
        let is_likely_met = self.sequential_test.means_meet_targets();
        Ok(if is_likely_met { TargetVerdict::Yes } else { TargetVerdict::No })
    }

    /// Decides whether this configuration meets the targets, treating it as a search with a single
    /// candidate, and returns the assessment. The verdict is based on all runs behind its figures.
    pub(super) fn run_and_assess<E>(
        &mut self,
        max_runs: u32,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
    ) -> Result<Assessment, E> {
        let search = self.situation.new_search(1, max_runs);
        let reported_runs = effort::reported_runs(self.situation.scenario(), max_runs);
        self.extend_all(reported_runs, executor, progress_message)?;
        self.decide(&search, executor, progress_message)?;
        Ok(self.assess(&search))
    }

    fn target_results(&self, search: &Search) -> Vec<TargetResult> {
        self.sequential_test.target_results(search, &|case| self.situation.failed_part(case))
    }

    /// Like [`Self::decide`], but also returns the result of each target.
    pub(super) fn evaluation<E>(
        &mut self,
        search: &Search,
        executor: RunExecutor<'_, E>,
        progress_message: &str,
    ) -> Result<Evaluation, E> {
        let verdict = self.decide(search, executor, progress_message)?;
        Ok(Evaluation { verdict, targets: self.target_results(search) })
    }

    /// Summarizes the runs so far. Every case must have at least one run.
    pub(super) fn assess(&self, search: &Search) -> Assessment {
        let Self { situation, sequential_test, .. } = self;
        let worst_case = sequential_test.worst_case();
        let observations = sequential_test.runs(worst_case);
        let counts = Counters::mean(&observations.iter().map(|run| run.counts).collect::<Vec<_>>());
        let hourly_usage = |hour: usize| {
            // Average the hour's `[mean, peak]` usage over the runs.
            [0, 1].map(|statistic| {
                observations.iter().map(|run| run.in_use[hour][statistic]).sum::<f64>()
                    / observations.len() as f64
            })
        };
        let mut assessment = Assessment {
            verdict: sequential_test.verdict(),
            targets: self.target_results(search),
            failed_part: situation.failed_part(worst_case),
            busy_hours: situation.busy_hours(),
            blind_spots: situation.blind_spots.find(self),
            has_unfinished_faxes: situation.blind_spots.has_unfinished_faxes(self),
            counts,
            main_wait: None,
            in_use: (0..observations[0].in_use.len()).map(hourly_usage).collect(),
            runs: observations.len() as u32,
        };
        assessment.main_wait = self.main_wait(&assessment);
        assessment
    }

    /// Returns the root cause of the most common kind of wait among outgoing faxes, or `None` if
    /// too few faxes are affected.
    fn main_wait(&self, assessment: &Assessment) -> Option<Counter> {
        /// The lines count as saturated if their mean utilisation in the busiest hour is at least
        /// this.
        const SATURATED: f64 = 0.95;
        let counts = &assessment.counts;
        let dominant =
            Counter::WAITS.into_iter().max_by(|a, b| counts.get(*a).total_cmp(&counts.get(*b)))?;
        let (_, scenario) = &self.cases[0];
        let total_capacity =
            self.situation.resource.as_ref().map(|it| it.total(it.capacity(scenario)));
        // The first value of `peak_use` is the highest hourly mean of the lines or channels in use.
        let is_saturated = total_capacity
            .is_some_and(|total| assessment.peak_use()[0] >= SATURATED * f64::from(total));
        // `WaitedForServer` includes waiting for disk space. When all lines are busy, the disks
        // fill with faxes that wait for a line, so the lines are the root cause.
        let root_cause = if dominant == Counter::WaitedForServer && is_saturated {
            Counter::WaitedForLine
        } else {
            dominant
        };
        (counts.get(dominant) > MIN_WAIT_FRACTION * counts.get(Counter::OutboundOffered))
            .then_some(root_cause)
    }
}
