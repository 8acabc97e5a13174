//! Trials for capacity planning. A trial is the set of runs of one configuration in one situation
//! (an operating condition, such as an outage). It is assessed against the situation's service
//! targets.

use std::borrow::Cow;

use super::blind_spots::BlindSpotProbes;
use super::effort;
use super::guided_search::Pass;
use super::observer::{CapacityObserver, ObservationScope, RunObservation};
use super::resource::SizedResource;
use crate::analysis::experiment::busy_hour::busy_hour;
use crate::analysis::experiment::outage::Outage;
use crate::analysis::experiment::run_source::{
    CaseRun, Extent, KeyedRun, Measured, RunSource, ShouldContinue,
};
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::findings::Component;
use crate::record::metrics;
use crate::record::metrics::Subject;
use crate::record::sizing::TargetVerdict;
use crate::record::window::Window;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::scenario::{LoadedScenario, Scenario};
use crate::simulation::{self, RunStopped};
use crate::sizing::cases::criteria::{Criteria, TargetCheck, Targets};
use crate::sizing::cases::evaluation::{Evaluator, Judge, RunLimit};
use crate::sizing::cases::excerpts::{ExcerptPlan, LONG_LINE_WAIT};
use crate::sizing::cases::{self, Case, CaseError};
use crate::sizing::results::capacity::{
    Assessment, BlindSpot, Counter, Counters, SituationKind, TargetResult, keep_worse_results,
};

/// Without excerpts, the first pass of a search gives each candidate this many runs.
const LOCATING_RUNS: u32 = 3;
/// The runs of a plan, from threads, a folder, or one at a time in the browser.
pub(crate) type PlanRuns<'r, E> = &'r mut dyn for<'s> RunSource<RunSpec<'s>, RunObservation, E>;

/// A run to execute.
pub(crate) struct RunSpec<'s> {
    pub(crate) situation: &'s Situation,
    /// The index of the run's case in the situation.
    pub(crate) case: usize,
    /// The scenario of that case, with the candidate's changes and the seed.
    pub(crate) scenario: Scenario,
}

impl RunSpec<'_> {
    pub(crate) fn scope(&self) -> ObservationScope {
        let Situation { kind, cases, day_start, .. } = self.situation;
        let mut window =
            kind.outage().map_or_else(|| self.scenario.measured_window(), |outage| outage.window);
        // The batches that are submitted at the repair belong to the outage.
        if self.scenario.repair_hours().iter().any(|hour| hour.from == window.until) {
            window.until = window.until + Span::from_nanos(1);
        }
        ObservationScope {
            window,
            failed_parts: cases[self.case].failed_parts().to_vec(),
            day_start: *day_start,
        }
    }
}

impl KeyedRun for RunSpec<'_> {
    type Output = RunObservation;

    fn case_key(&self) -> String {
        let Situation { kind, criteria, resource, .. } = self.situation;
        hash_of(&[
            &SimulatedSite(&self.scenario),
            &criteria.probes,
            resource,
            &kind.outage().is_some(),
            &self.scope(),
        ])
    }

    fn seed(&self) -> u64 {
        self.scenario.seed
    }

    fn scenario(&self) -> Cow<'_, Scenario> {
        Cow::Borrowed(&self.scenario)
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<RunObservation, RunStopped> {
        let Situation { kind, criteria, resource, .. } = self.situation;
        let scenario = &self.scenario;
        let mut observer = CapacityObserver::new(scenario, resource.as_ref(), self.scope());
        let outage = kind.outage().map(|outage| outage.window);
        let progress = &mut |_| should_continue();
        let values = simulation::measure_probes(
            scenario,
            &criteria.probes,
            outage,
            &mut observer,
            progress,
        )?;
        Ok(observer.finish(scenario.measured_window().until, values))
    }
}

/// An operating condition, such as the baseline or an outage, in which the targets must hold.
#[derive(Clone, Debug)]
pub(crate) struct Situation {
    pub(crate) kind: SituationKind,
    /// The scenarios to run, such as one for each server that can fail. The worst case decides the
    /// verdict.
    pub(crate) cases: Vec<Case>,
    /// The cases that need no runs, because they differ from one of `cases` only in names.
    identical_cases: Vec<Case>,
    pub(crate) criteria: Criteria,
    /// The shorter runs that can measure some of the checks, if any can.
    pub(crate) excerpts: Option<ExcerptPlan>,
    /// The lines or channels being sized, if any.
    pub(crate) resource: Option<SizedResource>,
    /// The start of the day for which hourly usage is reported.
    pub(super) day_start: Time,
    /// Extra measurements that reveal poor service which the targets do not cover.
    pub(crate) blind_spots: BlindSpotProbes,
    /// The probe for the faults that never happened, if any can fail to.
    pub(crate) untriggered_probe: Option<usize>,
    /// The metric and the probes of the busy signals that a target on blocked faxes hides.
    hidden_busy_calls: Option<(String, TargetCheck)>,
}

impl Situation {
    pub(super) fn all_cases(&self) -> impl Iterator<Item = &Case> {
        self.cases.iter().chain(&self.identical_cases)
    }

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
        let mut cases = cases::expand(&kind, scenario.clone())?;
        let repair_hours: Vec<_> =
            cases.iter().flat_map(|case| case.scenario.repair_hours()).collect();
        for &hour in &repair_hours {
            criteria.add_repair_hour(&scenario, hour);
        }
        let mut blind_spots = BlindSpotProbes::new(&mut criteria, &scenario, outage);
        if outage.is_none() {
            blind_spots.observe_voice(&mut criteria, &scenario);
        }
        let mut claims = criteria.claims.iter().filter(|_| kind == SituationKind::Baseline);
        let busy_calls = claims.find_map(|claim| scenario.busy_signal_metric(&claim.measure));
        let hidden_busy_calls = busy_calls.map(|metric| {
            let check = criteria.observe(&metric, None);
            (metric, check)
        });
        let untriggered_probe = scenario
            .has_triggered_faults()
            .then(|| criteria.ensure_probe(metrics::UNTRIGGERED_FAULTS, None));
        // A run produces a parameterized metric, such as `within(10 min)`, only if its scenario
        // lists that metric.
        scenario.study.metrics = Some(criteria.probes.iter().map(|it| it.metric.clone()).collect());
        for case in &mut cases {
            case.scenario.study.metrics.clone_from(&scenario.study.metrics);
        }
        let day_start = busy_day_start(&scenario);
        Ok(Self {
            excerpts: ExcerptPlan::new(&scenario, &criteria).filter(|_| repair_hours.is_empty()),
            cases,
            identical_cases: Vec::new(),
            kind,
            criteria,
            resource,
            day_start,
            blind_spots,
            untriggered_probe,
            hidden_busy_calls,
        })
    }

    /// Keeps one of each set of cases that are identical in `loaded`, the scenario of this situation.
    pub(crate) fn merge_identical_cases(&mut self, loaded: &LoadedScenario) {
        let cases = std::mem::take(&mut self.cases);
        [self.cases, self.identical_cases] =
            cases::split_identical(cases, loaded, &self.criteria.claims);
    }

    /// Returns the scenario of the first case.
    pub(crate) fn scenario(&self) -> &Scenario {
        &self.cases[0].scenario
    }

    /// Returns the judge of one configuration in this situation.
    pub(super) fn judge(&self, limit: RunLimit) -> Judge {
        Judge::new(limit, self.check_count())
    }

    /// Returns whether the site meets the targets as it is.
    pub(crate) fn verdict<E>(
        &self,
        limit: RunLimit,
        source: PlanRuns<'_, E>,
    ) -> Result<TargetVerdict, E> {
        Trial::new(self, self.judge(limit), &|_| {}).decide(source, "batches")
    }

    /// Returns the value of each target in so many `runs` with a `change` to the scenario, without judging it.
    pub(crate) fn measure<E>(
        &self,
        runs: u32,
        change: &dyn Fn(&mut Scenario),
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Vec<TargetResult>, E> {
        let mut trial = Trial::new(self, self.judge(RunLimit::fixed(runs)), change);
        trial.extend_all(runs, source, purpose)?;
        Ok(trial.target_results())
    }

    /// Returns the undelivered faxes in each of so many `runs` of the first case, for each of the further `outages`.
    pub(crate) fn undelivered_faxes<E>(
        &self,
        outages: &[Outage],
        runs: u32,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Vec<Vec<f64>>, E> {
        let mut specs = Vec::new();
        for outage in outages {
            let mut scenario = self.scenario().clone();
            outage.add_to(&mut scenario);
            specs.extend((1..=runs).map(|seed| self.run(0, &scenario, Extent::Full, seed)));
        }
        let results = source.fetch(purpose, &specs)?;
        let counts: Vec<_> =
            results.iter().map(|run| run.value.counts.get(Counter::Undelivered)).collect();
        Ok(counts.chunks(runs as usize).map(<[f64]>::to_vec).collect())
    }

    pub(super) fn has_target(&self, target: usize) -> bool {
        self.criteria.checks_of(target).next().is_some()
    }

    /// Removes the checks of `target`. The runs stay the same.
    pub(super) fn excuse(&mut self, target: usize) {
        self.criteria.checks.retain(|check| check.target != target);
        if let Some(excerpts) = &mut self.excerpts {
            excerpts.criteria.checks.retain(|check| check.target != target);
        }
        self.excerpts.take_if(|excerpts| excerpts.criteria.checks.is_empty());
    }

    /// Returns the number of checks in all cases. An outage without traffic has none.
    pub(crate) const fn check_count(&self) -> usize {
        self.criteria.checks.len() * self.cases.len()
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
        let scenario = &self.cases[case].scenario;
        let failed = self.cases[case].failed_parts();
        (!failed.is_empty()).then(|| failed.iter().map(|part| scenario.component(*part)).collect())
    }
}

/// Returns the midnight before the busy hour, or the start of the run if that is later.
pub(super) fn busy_day_start(scenario: &Scenario) -> Time {
    /// One day in nanoseconds.
    const DAY: u64 = 86_400_000_000_000;
    let begin = busy_hour(scenario).begin;
    let time_of_day = scenario.start.after(begin).since_monday().as_nanos() % DAY;
    Time::from_nanos(begin.as_nanos().saturating_sub(time_of_day))
}

/// The verdict on a design in some situations.
#[derive(Clone, Debug)]
pub(crate) struct Evaluation {
    pub(crate) verdict: TargetVerdict,
    /// The worst result of each distinct target.
    pub(crate) targets: Vec<TargetResult>,
    pub(super) blind_spots: Vec<BlindSpot>,
}

impl Evaluation {
    /// Returns the evaluation before any situation is included.
    pub(super) const fn of_nothing() -> Self {
        Self { verdict: TargetVerdict::Yes, targets: Vec::new(), blind_spots: Vec::new() }
    }

    /// Returns whether a target for the faxes or calls of `direction` is missed.
    pub(super) fn misses_target_of(&self, direction: Direction) -> bool {
        self.targets.iter().any(|result| {
            result.verdict == TargetVerdict::No
                && metrics::direction(&result.metric) == Some(direction)
        })
    }

    pub(super) fn include(&mut self, other: Self) {
        self.verdict = std::cmp::min_by_key(self.verdict, other.verdict, |verdict| verdict.rank());
        self.blind_spots.extend(other.blind_spots);
        let own = self.targets.iter().map(|result| &result.target);
        if own.eq(other.targets.iter().map(|result| &result.target)) {
            keep_worse_results(&mut self.targets, other.targets);
        } else {
            self.targets.extend(other.targets);
        }
    }
}

/// The runs of one configuration in a situation.
pub(super) struct Trial<'s> {
    pub(super) situation: &'s Situation,
    /// The cases to run: each one's index in the situation, and its modified scenario.
    cases: Vec<(usize, Scenario)>,
    /// The results of the runs so far, and the verdict for each check.
    pub(super) evaluator: Evaluator<'s, RunObservation>,
}

impl<'s> Trial<'s> {
    /// Creates a trial of all cases of `situation`, with `change` applied to each scenario.
    pub(super) fn new(
        situation: &'s Situation,
        judge: Judge,
        change: &dyn Fn(&mut Scenario),
    ) -> Self {
        Self::for_cases(situation, 0..situation.cases.len(), judge, change)
    }

    /// Like [`Self::new`], but runs only the cases whose indices are in `cases`.
    pub(super) fn for_cases(
        situation: &'s Situation,
        cases: std::ops::Range<usize>,
        judge: Judge,
        change: &dyn Fn(&mut Scenario),
    ) -> Self {
        let changed = |case: usize| {
            let mut scenario = situation.cases[case].scenario.clone();
            change(&mut scenario);
            (case, scenario)
        };
        let mut evaluator = Evaluator::new(&situation.criteria, cases.len(), judge);
        evaluator.use_excerpts(situation.excerpts.as_ref().map(|excerpts| &excerpts.criteria));
        let cases: Vec<_> = cases.map(changed).collect();
        for (index, (_, scenario)) in cases.iter().enumerate() {
            evaluator.skip_inapplicable_checks(index, scenario);
        }
        Self { situation, cases, evaluator }
    }

    /// Returns the evaluator, and the source of its runs.
    fn connect<'t, E>(
        &'t mut self,
        source: PlanRuns<'t, E>,
    ) -> (&'t mut Evaluator<'s, RunObservation>, TrialRuns<'t, E>) {
        (&mut self.evaluator, TrialRuns { situation: self.situation, cases: &self.cases, source })
    }

    /// Runs every case until it has `count` runs.
    pub(super) fn extend_all<E>(
        &mut self,
        count: u32,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<(), E> {
        let (evaluator, mut runs) = self.connect(source);
        evaluator.extend(count, (&mut runs, purpose))
    }

    /// Runs until the verdict is conclusive or the judge gives up.
    pub(super) fn decide<E>(
        &mut self,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<TargetVerdict, E> {
        self.decide_within(u32::MAX, source, purpose)
    }

    fn decide_within<E>(
        &mut self,
        most: u32,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<TargetVerdict, E> {
        if self.situation.excerpts.is_some() {
            self.extend_all(self.evaluator.judge().first_checkpoint(), source, purpose)?;
            if self.has_long_line_wait() {
                self.evaluator.use_excerpts(None);
            }
        }
        let (evaluator, mut runs) = self.connect(source);
        evaluator.decide_within(most, (&mut runs, purpose))
    }

    /// Returns whether the runs so far have a backlog that may have built up for longer than an excerpt lasts.
    fn has_long_line_wait(&self) -> bool {
        let mut runs = (0..self.cases.len()).flat_map(|case| self.evaluator.with_runs().runs(case));
        runs.any(|run| run.longest_line_wait >= LONG_LINE_WAIT)
    }

    /// Decides all `trials`, by the same runs as in a search. The next runs of all undecided cases are made in one
    /// batch, which keeps many cores busy.
    pub(super) fn decide_together<E>(
        trials: &mut [Self],
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<(), E> {
        for trial in &mut *trials {
            let (evaluator, mut runs) = trial.connect(source);
            evaluator.screen((&mut runs, purpose))?;
        }
        let counts = trials.first().map(|trial| trial.evaluator.judge().checkpoints());
        for count in counts.into_iter().flatten() {
            let mut batch = Vec::new();
            let mut open_trials = 0;
            for Self { situation, cases, evaluator } in &*trials {
                let missing = evaluator.missing_runs(count);
                open_trials += usize::from(!missing.is_empty());
                batch.extend(missing.iter().map(|run| run_of(situation, cases, run)));
            }
            if open_trials < 2 {
                break;
            }
            source.prepare(purpose, &batch)?;
            drop(batch);
            for trial in &mut *trials {
                trial.decide_within(count, source, purpose)?;
            }
        }
        for trial in trials {
            trial.decide(source, purpose)?;
        }
        Ok(())
    }

    /// Returns the verdict in a `pass` of a search. Unlike [`Self::decide`], this may leave the
    /// trial without full runs.
    pub(super) fn evaluate<E>(
        &mut self,
        pass: Pass,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<TargetVerdict, E> {
        // A few runs of one hour may decide less than as many of the whole day.
        let may_miss_elsewhere =
            self.evaluator.has_unscreened_window() || self.evaluator.judge().limit().is_fixed;
        let (evaluator, mut runs) = self.connect(source);
        match (evaluator.screen((&mut runs, purpose))?, pass) {
            (Some(TargetVerdict::Undecided), Pass::Confirm)
                if may_miss_elsewhere || self.has_long_line_wait() =>
            {
                return self.decide(source, purpose);
            }
            (Some(verdict @ (TargetVerdict::No | TargetVerdict::Undecided)), _) => {
                return Ok(verdict);
            }
            (_, Pass::Confirm) => return self.decide(source, purpose),
            (None, Pass::Locate) => {
                let count = LOCATING_RUNS.min(self.evaluator.judge().first_checkpoint());
                self.extend_all(count, source, purpose)?;
            }
            (Some(TargetVerdict::Yes), Pass::Locate) => {}
        }
        Ok(if self.evaluator.values_meet_targets() {
            TargetVerdict::Yes
        } else {
            TargetVerdict::No
        })
    }

    /// Gives a trial that has been decided the further runs that a report of each target needs.
    pub(super) fn run_and_assess<E>(
        &mut self,
        source: PlanRuns<'_, E>,
        purpose: &str,
    ) -> Result<Assessment, E> {
        let reported_runs =
            effort::reported_runs(self.situation.scenario(), self.evaluator.judge().limit());
        self.extend_all(reported_runs, source, purpose)?;
        self.evaluator.settle_each_target();
        self.decide(source, purpose)?;
        Ok(self.assess())
    }

    pub(super) fn target_results(&self) -> Vec<TargetResult> {
        self.evaluator.with_runs().target_results(&|case| self.situation.failed_part(case))
    }

    /// Returns the results that have given this `verdict`.
    pub(super) fn evaluation(&self, verdict: TargetVerdict) -> Evaluation {
        Evaluation {
            verdict,
            targets: self.target_results(),
            blind_spots: self.situation.blind_spots.find(self),
        }
    }

    fn fault_warning(&self, runs: &[RunObservation]) -> Option<String> {
        let probe = self.situation.untriggered_probe?;
        let lacking = runs.iter().filter(|run| run.values[probe] > Some(0.0)).count();
        self.situation.scenario().untriggered_fault_warning(lacking, runs.len())
    }

    /// Summarizes the runs so far. Every case must have at least one run.
    fn assess(&self) -> Assessment {
        let Self { situation, evaluator, .. } = self;
        let scenario = situation.scenario();
        let (worst_case, _) = evaluator.limiting_case();
        let observations = evaluator.runs(worst_case);
        let counts = Counters::mean(&observations.iter().map(|run| run.counts).collect::<Vec<_>>());
        let hourly_usage = |hour: usize| {
            // Average the hour's `[mean, peak]` usage over the runs.
            [0, 1].map(|statistic| {
                observations.iter().map(|run| run.in_use[hour][statistic]).sum::<f64>()
                    / observations.len() as f64
            })
        };
        let mut assessment = Assessment {
            kind: situation.kind.clone(),
            expected_faxes: scenario.expected_faxes_in(scenario.measured_window()),
            verdict: evaluator.verdict(),
            targets: self.target_results(),
            failed_part: situation.failed_part(worst_case),
            busy_hours: situation.busy_hours(),
            late_limits: situation
                .criteria
                .claims
                .iter()
                .any(|claim| metrics::subject(&claim.measure) == Subject::Late)
                .then(|| situation.scenario().late_limits()),
            blind_spots: situation.blind_spots.find(self),
            fault_warning: self.fault_warning(observations),
            counts,
            hidden_busy_calls: situation.hidden_busy_calls.as_ref().and_then(|(metric, check)| {
                Some((metric.clone(), situation.criteria.estimate(check, observations).value()?))
            }),
            in_use: (0..observations[0].in_use.len()).map(hourly_usage).collect(),
            runs: if evaluator.is_exact(worst_case) { 1 } else { observations.len() as u32 },
        };
        // An outage that begins after all its faxes have ended is like one without any check.
        if assessment.is_vacuous()
            && situation.criteria.checks.iter().all(|check| check.unfinished_probe.is_some())
        {
            assessment.verdict = TargetVerdict::Undecided;
        }
        assessment
    }
}

fn run_of<'s>(situation: &'s Situation, cases: &[(usize, Scenario)], run: &CaseRun) -> RunSpec<'s> {
    let (case, scenario) = &cases[run.case];
    situation.run(*case, scenario, run.extent, run.replication)
}

/// Turns the runs that an evaluator asks for into scenarios.
struct TrialRuns<'t, E> {
    situation: &'t Situation,
    cases: &'t [(usize, Scenario)],
    source: PlanRuns<'t, E>,
}

impl<E> RunSource<CaseRun, RunObservation, E> for TrialRuns<'_, E> {
    fn fetch(
        &mut self,
        purpose: &str,
        runs: &[CaseRun],
    ) -> Result<Vec<Measured<RunObservation>>, E> {
        let specs: Vec<_> =
            runs.iter().map(|run| run_of(self.situation, self.cases, run)).collect();
        self.source.fetch(purpose, &specs)
    }
}
