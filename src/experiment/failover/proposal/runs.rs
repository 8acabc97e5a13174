//! The runs of a search. Screening uses short runs with seeds of its own. Confirmation uses those that
//! `faxsim failover` would make of the proposed file, and so gives that command's verdict.

use std::rc::Rc;

use super::SearchError;
use super::candidate::Candidate;
use crate::experiment::cases::{Outage, WorkPeaks};
use crate::experiment::criteria::Criteria;
use crate::experiment::evaluation::worst_time::{PILOT_RUNS, Pilot, TimeChoice};
use crate::experiment::evaluation::{
    CaseRun, Evaluator, Judge, KeyedRun, Measured, RunLimit, RunSource, ShouldContinue,
};
use crate::experiment::excerpts::ExcerptPlan;
use crate::experiment::failover::design::{FailoverDesign, FailureQuery};
use crate::experiment::failover::{Analysis, DEFAULT_REPLICATIONS, RunValues};
use crate::ids::parts::Part;
use crate::ordering::{CompactMap, StableSort as _};
use crate::record::capacity::{TargetResult, keep_worse_results};
use crate::record::failover::PolicyFindings;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::simulation::{self, RunStopped};

/// Confirmation never gets as far as these seeds.
const FIRST_SCREENING_SEED: u64 = 1_000_000;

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
}

impl ScreeningCase {
    fn new(scenario: &Scenario, criteria: &Criteria, outage: Window) -> Self {
        match ExcerptPlan::for_all_targets(scenario, criteria) {
            Some(ExcerptPlan { windows, criteria }) => Self { criteria, excerpt: windows, outage },
            None => Self { criteria: criteria.clone(), excerpt: Vec::new(), outage },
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
        let (Self { criteria, excerpt, outage }, probes) = (self, self.criteria.checked_probes());
        Outage::new(&scenario, parts.to_vec(), outage.from, Some(outage.length()))
            .add_to(&mut scenario);
        scenario.restrict_traffic_to(excerpt);
        scenario.study.metrics = Some(probes.iter().map(|probe| probe.metric.clone()).collect());
        let simulate = |replication: u32, should_continue: &mut dyn FnMut() -> bool| {
            let scenario = Scenario {
                seed: FIRST_SCREENING_SEED + u64::from(replication),
                ..scenario.clone()
            };
            simulation::measure_probes(&scenario, probes, Some(*outage), &mut (), &mut |_| {
                should_continue()
            })
        };
        let case = CaseRuns {
            key: hash_of(&[&SimulatedSite(&scenario), outage, &probes]),
            simulate: &simulate,
        };
        let mut source = |stage: &str, runs: &[CaseRun]| {
            source.fetch(stage, &case.list(runs.iter().map(|run| run.replication)))
        };
        // Confirmation corrects for the number of checks.
        let mut evaluator = Evaluator::new(criteria, 1, Judge::new(RunLimit::fixed(limit), 1));
        evaluator.skip_inapplicable_checks(0, &scenario);
        evaluator.settle_each_target();
        match count {
            Some(count) if !probes.is_empty() => evaluator.extend(count, (&mut source, stage))?,
            _ => _ = evaluator.decide((&mut source, stage))?,
        }
        Ok(Screening {
            results: evaluator.target_results(&|_| None),
            runs: evaluator.runs(0).len() as u32,
        })
    }
}

/// The worst result of each target at any outage time.
#[derive(Clone, Default)]
pub(super) struct Screening {
    pub(super) results: Vec<TargetResult>,
    pub(super) runs: u32,
}

/// The options of a candidate, a failure, and a fixed number of runs if there is one.
type ScreeningKey = (Vec<String>, Option<String>, Option<u32>);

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
        for measurement in &design.measurements {
            normal_cases.push(ScreeningCase::new(
                &scenario,
                measurement.normal_criteria(),
                measurement.outage,
            ));
            outage_cases.push(ScreeningCase::new(
                &scenario,
                &measurement.criteria,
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

    /// Judges the targets in `failure`, or only measures them in a fixed `count` of runs. There are no
    /// results if the candidate need not survive that failure.
    pub(super) fn screen(
        &mut self,
        candidate: &Candidate,
        failure: Option<&str>,
        count: Option<u32>,
    ) -> Result<Screening, SearchError> {
        let key = (candidate.options(), failure.map(str::to_owned), count);
        if let Some(known) = self.screenings.get(&key) {
            return Ok(known.clone());
        }
        let mut screening = Screening::default();
        let (cases, parts) = match failure.map(|name| candidate.structure.failure(name)) {
            None => (&self.normal_cases, Vec::new()),
            Some(Some(failure)) => (&self.outage_cases, failure.parts.clone()),
            Some(None) => return Ok(screening),
        };
        let mut screen_at = |time: usize, count: Option<u32>| {
            cases[time].screen(
                candidate.scenario(),
                &parts,
                (count, self.screening_limit),
                (&mut *self.source, self.stage),
            )
        };
        let mut pilots = Vec::new();
        for (time, case) in cases.iter().enumerate().filter(|_| cases.len() > 1) {
            let results = screen_at(time, Some(PILOT_RUNS))?.results;
            pilots.push(Pilot { results, loads: case.criteria.loads.clone(), harm: [0.0; 2] });
        }
        let choice =
            if pilots.is_empty() { TimeChoice::of_all(1) } else { TimeChoice::new(&pilots) };
        let mut times = Vec::new();
        while let Some(time) = choice.next(&times, &screening.results) {
            let Screening { results, runs } = screen_at(time, count)?;
            screening.runs = screening.runs.max(runs);
            keep_worse_results(&mut screening.results, results);
            times.push(time);
        }
        self.screenings.insert(key, screening.clone());
        Ok(screening)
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
        findings.failures.stable_sort_by(|a, b| b.impact.compare(&a.impact));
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
            let (number, (case, is_auxiliary)) = (runs[0].0, design.case_of(runs[0].0));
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
            let (scenario, measurement) = (
                design.scenario(case).expect("only valid cases are run"),
                design.measurement(case),
            );
            let key = hash_of(&[
                &SimulatedSite(&scenario),
                &measurement.outage,
                &measurement.probes(),
                probes,
                &first_column,
                &complete_runs,
                &is_auxiliary,
            ]);
            let case = CaseRuns { key, simulate: &simulate };
            rows.extend(
                self.runs
                    .source
                    .fetch(self.runs.stage, &case.list(runs.iter().map(|run| run.1)))?,
            );
        }
        Ok(rows)
    }
}
