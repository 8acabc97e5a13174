//! The runs of a search. Screening uses short runs with seeds of its own. Confirmation uses those that
//! `faxsim failover` would make of the proposed file, and so gives that command's verdict.

use std::rc::Rc;

use super::SearchError;
use super::acceptance::{GROSS_SLACK, Goal};
use super::candidate::Candidate;
use crate::experiment::cases::{Outage, WorkPeaks};
use crate::experiment::criteria::Criteria;
use crate::experiment::evaluation::worst_time::{PILOT_RUNS, Pilot, TimeChoice};
use crate::experiment::evaluation::{
    CaseRun, Evaluator, Judge, KeyedRun, Measured, RunLimit, RunSource, ShouldContinue,
};
use crate::experiment::excerpts::ExcerptPlan;
use crate::experiment::failover::design::{FailoverDesign, FailureQuery};
use crate::experiment::failover::{Analysis, DEFAULT_REPLICATIONS, KeyedCase, RunValues};
use crate::ids::parts::Part;
use crate::ordering::{CompactMap, StableSort as _};
use crate::record::capacity::{TargetResult, keep_worse_results};
use crate::record::failover::PolicyFindings;
use crate::record::proposal::Miss;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::simulation::{self, RunStopped};

/// Confirmation never gets as far as these seeds.
const FIRST_SCREENING_SEED: u64 = 1_000_000;

/// Each outage time has its own seeds, so that neighbouring ones see other callers.
const SEEDS_PER_TIME: u64 = 2_000;

/// The fewest runs that show how much a value varies.
const MIN_RUNS: u32 = 2;

/// A change that takes less than this part off a miss does not help.
const MIN_IMPROVEMENT: f64 = 0.1;

/// One pilot is enough if it has this many faxes.
const LARGE_RUN_FAXES: f64 = 400.0;

type Simulate<'r> =
    &'r (dyn Fn(u32, &mut dyn FnMut() -> bool) -> Result<RunValues, RunStopped> + Sync);

/// A run that the search needs.
pub(crate) struct SearchRun<'r> {
    case: &'r CaseRuns<'r>,
    replication: u32,
}

impl KeyedRun for SearchRun<'_> {
    type Output = RunValues;

    fn case_key(&self) -> String {
        self.case.key.clone()
    }

    fn seed(&self) -> u64 {
        self.replication.into()
    }

    fn scenario(&self) -> &Scenario {
        self.case.scenario
    }

    fn simulate(&self, should_continue: ShouldContinue<'_>) -> Result<RunValues, RunStopped> {
        (self.case.simulate)(self.replication, should_continue)
    }
}

/// The search asks for some runs repeatedly, so the source must keep them.
pub(crate) type SearchRuns<'s> =
    &'s mut dyn for<'r> RunSource<SearchRun<'r>, RunValues, SearchError>;

/// The targets at one outage time, and the windows with traffic if excerpts can measure them.
struct ScreeningCase {
    criteria: Criteria,
    excerpt: Vec<Window>,
    outage: Window,
    pilot_runs: u32,
    first_seed: u64,
}

impl ScreeningCase {
    fn new(scenario: &Scenario, criteria: &Criteria, time: u64, outage: Window) -> Self {
        let (mut criteria, excerpt) = match ExcerptPlan::for_all_targets(scenario, criteria) {
            Some(ExcerptPlan { windows, criteria }) => (criteria, windows),
            None => (criteria.clone(), Vec::new()),
        };
        criteria.prepare_for_screening(scenario);
        let faxes: f64 = excerpt.iter().map(|&window| scenario.expected_faxes_in(window)).sum();
        let pilot_runs = if faxes < LARGE_RUN_FAXES { PILOT_RUNS } else { 1 };
        Self {
            criteria,
            excerpt,
            outage,
            pilot_runs,
            first_seed: FIRST_SCREENING_SEED + SEEDS_PER_TIME * time,
        }
    }

    /// Judges the targets with `parts` down in at most `limit` runs, or only measures them in a fixed
    /// `count` of runs.
    fn screen(
        &self,
        mut scenario: Scenario,
        parts: &[Part],
        (count, limit): (Option<u32>, u32),
        (source, stage): (SearchRuns<'_>, &str),
    ) -> Result<Screening, SearchError> {
        let (Self { criteria, excerpt, outage, .. }, probes) =
            (self, self.criteria.checked_probes());
        Outage::new(&scenario, parts.to_vec(), outage.from, Some(outage.length()))
            .add_to(&mut scenario);
        scenario.restrict_traffic_to(excerpt);
        scenario.study.metrics = Some(probes.iter().map(|probe| probe.metric.clone()).collect());
        let simulate = |replication: u32, should_continue: &mut dyn FnMut() -> bool| {
            let scenario =
                Scenario { seed: self.first_seed + u64::from(replication), ..scenario.clone() };
            simulation::measure_probes(&scenario, probes, Some(*outage), &mut (), &mut |_| {
                should_continue()
            })
        };
        let case = CaseRuns {
            key: hash_of(&[&SimulatedSite(&scenario), outage, &probes, &self.first_seed]),
            scenario: &scenario,
            simulate: &simulate,
        };
        let mut source = |stage: &str, runs: &[CaseRun]| {
            source.fetch(stage, &case.list(runs.iter().map(|run| run.replication)))
        };
        // Confirmation corrects for the number of checks.
        let mut evaluator = Evaluator::new(criteria, 1, Judge::new(RunLimit::fixed(limit), 1));
        evaluator.skip_inapplicable_checks(0, &scenario);
        evaluator.settle_each_target();
        if !probes.is_empty() {
            // Without a failure there is only one time, and so one sample of each quiet hour.
            let first = if parts.is_empty() {
                evaluator.judge().first_checkpoint()
            } else {
                self.pilot_runs.max(MIN_RUNS)
            };
            evaluator.extend(count.unwrap_or(first), (&mut source, stage))?;
            evaluator.skip_quiet_checks();
        }
        if count.is_none() {
            evaluator.settle_plain_batches();
            evaluator.decide((&mut source, stage))?;
            evaluator.skip_quiet_checks();
        }
        Ok(Screening {
            results: evaluator.target_results(&|_| None),
            worst_times: Vec::new(),
            runs: evaluator.runs(0).len() as u32,
        })
    }
}

/// The worst result of each target at any outage time.
#[derive(Clone, Default)]
pub(super) struct Screening {
    pub(super) results: Vec<TargetResult>,
    /// The index of the time of each result.
    worst_times: Vec<usize>,
    pub(super) runs: u32,
}

impl Screening {
    fn include(&mut self, time: usize, other: Self) {
        self.worst_times.resize(other.results.len(), time);
        for (target, (own, result)) in self.results.iter().zip(&other.results).enumerate() {
            if result.rank() < own.rank() {
                self.worst_times[target] = time;
            }
        }
        self.runs = self.runs.max(other.runs);
        keep_worse_results(&mut self.results, other.results);
    }
}

/// The options of a candidate, a goal, and the limit on runs.
type ScreeningKey = (Vec<String>, Goal, u32);

pub(super) struct Runs<'a, 's> {
    /// Has the options of the user's site, and no list of policies.
    request: FailureQuery<'a>,
    /// The user's number of runs, which applies to confirmation.
    pub(super) replications: Option<u32>,
    pub(super) screening_limit: u32,
    /// The progress message.
    pub(super) stage: &'static str,
    normal_cases: Vec<ScreeningCase>,
    outage_cases: Vec<ScreeningCase>,
    screenings: CompactMap<ScreeningKey, Screening>,
    /// The options and cases of the candidate that was confirmed last. They keep its baselines.
    confirmed: Option<(Vec<String>, Rc<FailoverDesign<'a>>)>,
    source: SearchRuns<'s>,
}

impl<'a, 's> Runs<'a, 's> {
    pub(super) fn new(
        request: FailureQuery<'a>,
        design: &FailoverDesign<'_>,
        replications: Option<u32>,
        source: SearchRuns<'s>,
    ) -> Self {
        let (scenario, mut normal_cases, mut outage_cases) =
            (design.baseline(), Vec::new(), Vec::new());
        for (time, measurement) in (0..).zip(&design.measurements) {
            normal_cases.push(ScreeningCase::new(
                &scenario,
                measurement.normal_criteria(),
                time,
                measurement.outage,
            ));
            outage_cases.push(ScreeningCase::new(
                &scenario,
                &measurement.criteria,
                time,
                measurement.outage,
            ));
        }
        Self {
            request,
            replications,
            screening_limit: RunLimit::screening_runs(
                replications,
                &scenario,
                design.measurements[0].outage,
            ),
            stage: "",
            normal_cases,
            outage_cases,
            screenings: CompactMap::new(),
            confirmed: None,
            source,
        }
    }

    /// Also screens failures at the outage times of `candidate`, and returns whether any is new. A larger site
    /// can finish a batch before the times that were worst for the present one.
    pub(super) fn add_times_of(&mut self, candidate: &Candidate) -> Result<bool, SearchError> {
        let (design, known) = (self.design_of(candidate)?, self.outage_cases.len());
        let (scenario, end) = (design.baseline(), candidate.scenario().measured_window().until);
        for measurement in
            design.measurements.iter().filter(|measurement| measurement.outage.until <= end)
        {
            if self.outage_cases.iter().all(|case| case.outage != measurement.outage) {
                let time = self.outage_cases.len() as u64;
                self.outage_cases.push(ScreeningCase::new(
                    &scenario,
                    &measurement.criteria,
                    time,
                    measurement.outage,
                ));
            }
        }
        let has_new = self.outage_cases.len() > known;
        self.screenings
            .retain(|(_, goal, _), _| !has_new || goal.failure.is_none() || goal.time.is_some());
        Ok(has_new)
    }

    fn cases(&self, failure: Option<&str>) -> &[ScreeningCase] {
        if failure.is_some() { &self.outage_cases } else { &self.normal_cases }
    }

    /// Judges the targets in `goal`. There are no results if the candidate need not survive its failure.
    pub(super) fn screen(
        &mut self,
        candidate: &Candidate,
        goal: &Goal,
    ) -> Result<Screening, SearchError> {
        let (key, failure) =
            ((candidate.options(), goal.clone(), self.screening_limit), goal.failure.as_deref());
        if let Some(known) = self.screenings.get(&key) {
            return Ok(known.clone());
        }
        let (mut screening, mut pilots) = (Screening::default(), Vec::new());
        if failure.is_some_and(|name| candidate.structure.failure(name).is_none()) {
            return Ok(screening);
        }
        let time_count = self.cases(failure).len();
        for time in (0..time_count).filter(|_| time_count > 1 && goal.time.is_none()) {
            let case = &self.cases(failure)[time];
            let (count, loads) = (case.pilot_runs, case.criteria.loads_with_lead_in.clone());
            let results = self.screen_at(candidate, failure, time, Some(count))?.results;
            pilots.push(Pilot { results, loads, harm: [0.0; 2] });
        }
        let choice = if pilots.is_empty() {
            TimeChoice::only(goal.time.unwrap_or(0))
        } else {
            TimeChoice::new(&pilots)
        };
        let mut times = Vec::new();
        while let Some(time) = choice.next(&times, &screening.results) {
            screening.include(time, self.screen_at(candidate, failure, time, None)?);
            times.push(time);
        }
        self.screenings.insert(key, screening.clone());
        Ok(screening)
    }

    /// Limits `goal` to the time at which `candidate` has this `miss`. A similar candidate is likely to miss
    /// then too, which a fraction of the runs can show.
    pub(super) fn narrow(
        &mut self,
        goal: &Goal,
        candidate: &Candidate,
        miss: &Miss,
    ) -> Result<Goal, SearchError> {
        if goal.needs_confirmation || self.outage_cases.len() == 1 {
            return Ok(goal.clone());
        }
        let Screening { results, worst_times, .. } = self.screen(candidate, goal)?;
        let target = results.iter().position(|result| result.target == miss.result.target);
        Ok(Goal { time: target.map(|target| worst_times[target]), ..goal.clone() })
    }

    /// Measures `target` in a fixed `count` of runs, at the time at which screening finds it worst.
    pub(super) fn measure(
        &mut self,
        candidate: &Candidate,
        goal: &Goal,
        target: usize,
        count: u32,
    ) -> Result<TargetResult, SearchError> {
        let time = self.screen(candidate, goal)?.worst_times[target];
        Ok(self
            .screen_at(candidate, goal.failure.as_deref(), time, Some(count))?
            .results
            .swap_remove(target))
    }

    /// Returns whether `next` serves `target` better than `current`, at the time at which that does worst.
    /// Most changes have nothing to do with a given miss, and a few runs with the same traffic show that.
    pub(super) fn may_improve(
        &mut self,
        [next, current]: [&Candidate; 2],
        goal: &Goal,
        target: usize,
    ) -> Result<bool, SearchError> {
        let Screening { results, worst_times, runs } = self.screen(current, goal)?;
        let (failure, time) = (goal.failure.as_deref(), worst_times[target]);
        let is_gross = results[target].slack < GROSS_SLACK;
        let count = Some(if is_gross { self.cases(failure)[time].pilot_runs } else { runs });
        let before = self.screen_at(current, failure, time, count)?.results.swap_remove(target);
        let after = self.screen_at(next, failure, time, count)?.results.swap_remove(target);
        Ok(before.slack >= 0.0
            || after.slack - before.slack > MIN_IMPROVEMENT * (1.0 - before.slack))
    }

    fn screen_at(
        &mut self,
        candidate: &Candidate,
        failure: Option<&str>,
        time: usize,
        count: Option<u32>,
    ) -> Result<Screening, SearchError> {
        let (cases, parts) = match failure.and_then(|name| candidate.structure.failure(name)) {
            Some(failure) => (&self.outage_cases, &failure.parts[..]),
            None => (&self.normal_cases, &[][..]),
        };
        let source = (&mut *self.source as SearchRuns<'_>, self.stage);
        cases[time].screen(candidate.scenario(), parts, (count, self.screening_limit), source)
    }

    /// Like [`Self::screen`], with the runs of confirmation.
    pub(super) fn confirm(
        &mut self,
        candidate: &Candidate,
        failure: Option<&str>,
    ) -> Result<Vec<TargetResult>, SearchError> {
        if failure.is_some_and(|name| candidate.structure.failure(name).is_none()) {
            return Ok(Vec::new());
        }
        let design = self.design_of(candidate)?;
        let (replications, mut source) =
            (self.replications, ConfirmingRuns { design: &design, runs: self });
        let mut analysis = Analysis::new(&design, replications, &mut source);
        Ok(match failure.and_then(|name| design.find_failure(name)) {
            Some(position) => analysis.finding(&design.policies[0], position, &[])?.impact.targets,
            None => analysis.worst_impact(&design.policies[0].baseline, None)?.1.targets,
        })
    }

    /// Returns the findings for all failures that `candidate` must survive.
    pub(super) fn findings(
        &mut self,
        candidate: &Candidate,
    ) -> Result<PolicyFindings, SearchError> {
        let design = self.design_of(candidate)?;
        let (replications, mut source) =
            (self.replications, ConfirmingRuns { design: &design, runs: self });
        let mut findings = Analysis::new(&design, replications, &mut source)
            .policy_findings(&design.policies[0])?;
        findings.failures.retain(|failure| candidate.structure.failure(&failure.name()).is_some());
        findings.failures.stable_sort_by(|a, b| b.impact.compare_failures(&a.impact));
        Ok(findings)
    }

    fn design_of(&mut self, candidate: &Candidate) -> Result<Rc<FailoverDesign<'a>>, SearchError> {
        let set = [self.request.set.clone(), candidate.options()].concat();
        if let Some((_, design)) = self.confirmed.as_ref().filter(|(options, _)| *options == set) {
            return Ok(Rc::clone(design));
        }
        let loaded = self.request.source.load(set.clone())?;
        let mut request = FailureQuery { set, work_peaks: Vec::new(), ..self.request.clone() };
        if let Some(peaks) = WorkPeaks::of(&loaded.scenario).filter(|_| request.at.is_none()) {
            let case = CaseRuns {
                key: peaks.case_key(),
                scenario: peaks.scenario(),
                simulate: &|_, should_continue| peaks.simulate(should_continue),
            };
            request.work_peaks =
                WorkPeaks::times(&self.source.fetch(self.stage, &case.list(1..2))?[0].value);
        }
        let design = Rc::new(FailoverDesign::new(&request, &loaded.scenario)?);
        self.confirmed = Some((request.set, Rc::clone(&design)));
        Ok(design)
    }
}

/// The runs of one case, which differ in their seeds.
struct CaseRuns<'r> {
    key: String,
    scenario: &'r Scenario,
    simulate: Simulate<'r>,
}

impl CaseRuns<'_> {
    fn list(&self, replications: impl Iterator<Item = u32>) -> Vec<SearchRun<'_>> {
        replications.map(|replication| SearchRun { case: self, replication }).collect()
    }
}

/// Supplies an analysis from the source of the search.
struct ConfirmingRuns<'c, 'a, 's> {
    design: &'c FailoverDesign<'a>,
    runs: &'c mut Runs<'a, 's>,
}

impl RunSource<(usize, u32), RunValues, SearchError> for ConfirmingRuns<'_, '_, '_> {
    fn fetch(
        &mut self,
        _: &str,
        runs: &[(usize, u32)],
    ) -> Result<Vec<Measured<RunValues>>, SearchError> {
        let (design, mut rows) = (self.design, Vec::new());
        let complete_runs = self.runs.replications.unwrap_or(DEFAULT_REPLICATIONS);
        for runs in runs.chunk_by(|first, next| first.0 == next.0) {
            let number = runs[0].0;
            let (case, _) = design.case_of(number);
            let (first_column, probes) =
                (design.columns(case).start, &design.criteria(case).probes);
            let simulate = |replication: u32, should_continue: &mut dyn FnMut() -> bool| {
                let mut values = design.run((number, replication), should_continue)?;
                if replication > complete_runs.max(PILOT_RUNS) {
                    // Further runs serve only the targets, and a small site has many thousands.
                    values.truncate(first_column + probes.len());
                }
                Ok(values)
            };
            let KeyedCase { key, scenario, .. } = KeyedCase::new(design, number);
            let key = hash_of(&[&key, &complete_runs]);
            let case = CaseRuns { key, scenario: &scenario, simulate: &simulate };
            rows.extend(
                self.runs
                    .source
                    .fetch(self.runs.stage, &case.list(runs.iter().map(|run| run.1)))?,
            );
        }
        Ok(rows)
    }
}
