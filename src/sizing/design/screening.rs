//! Judges a candidate in one case from short runs, whose seeds confirmation never uses. All candidates get
//! the same seeds, and a result that is plain gets no further runs.

use std::borrow::Cow;

use super::SearchError;
use super::binding::{Case, Trial};
use super::candidate::Candidate;
use super::runs::{CaseRuns, SearchRuns};
use crate::analysis::experiment::outage::Outage;
use crate::analysis::experiment::run_source::CaseRun;
use crate::base::ordering::CompactMap;
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::Scenario;
use crate::scenario::content_hash::{SimulatedSite, hash_of};
use crate::simulation;
use crate::sizing::cases::criteria::Criteria;
use crate::sizing::cases::evaluation::worst_time::{PILOT_RUNS, Pilot};
use crate::sizing::cases::evaluation::{Evaluator, Judge, RunLimit};
use crate::sizing::cases::excerpts::ExcerptPlan;
use crate::sizing::impacts::design::FailoverDesign;
use crate::sizing::impacts::measurement::Measurement;
use crate::sizing::results::capacity::TargetResult;

/// Confirmation never gets as far as these seeds.
const FIRST_SEED: u64 = 1_000_000;

/// Each outage time has its own seeds, so that neighbouring ones see other callers.
const SEEDS_PER_TIME: u64 = 2_000;

/// The fewest runs that show how much a value varies.
const MIN_RUNS: u32 = 2;

/// One pilot is enough if it has this many faxes.
const LARGE_RUN_FAXES: f64 = 400.0;

/// The targets at one outage time, and the windows with traffic if excerpts can measure them.
struct TimedTargets {
    criteria: Criteria,
    excerpt: Vec<Window>,
    outage: Window,
    pilot_runs: u32,
    first_seed: u64,
}

impl TimedTargets {
    fn new(scenario: &Scenario, criteria: &Criteria, time: usize, outage: Window) -> Self {
        let (mut criteria, excerpt) = match ExcerptPlan::for_all_targets(scenario, criteria) {
            Some(ExcerptPlan { windows, criteria }) => (criteria, windows),
            None => (criteria.clone(), Vec::new()),
        };
        criteria.prepare_for_screening(scenario);
        let faxes: f64 = excerpt.iter().map(|&window| scenario.expected_faxes_in(window)).sum();
        let pilot_runs = if faxes < LARGE_RUN_FAXES { PILOT_RUNS } else { 1 };
        let first_seed = FIRST_SEED + SEEDS_PER_TIME * time as u64;
        Self { criteria, excerpt, outage, pilot_runs, first_seed }
    }

    /// Returns the runs of `candidate` in which the parts of `failure` are down.
    fn runs_of(&self, candidate: &Candidate, failure: Option<&str>) -> CaseRuns<'_> {
        self.runs_with_probes(candidate, failure, self.criteria.checked_probes())
    }

    fn runs_with_probes<'p>(
        &self,
        candidate: &Candidate,
        failure: Option<&str>,
        probes: &'p [WindowedMetric],
    ) -> CaseRuns<'p> {
        let Self { outage, first_seed, .. } = *self;
        let failure = failure.and_then(|name| candidate.structure.failure(name));
        let parts = failure.map_or_default(|failure| failure.parts.clone());
        let mut scenario = candidate.scenario();
        Outage::new(&scenario, parts, outage.from, Some(outage.length())).add_to(&mut scenario);
        scenario.restrict_traffic_to(&self.excerpt);
        scenario.study.metrics = Some(probes.iter().map(|probe| probe.metric.clone()).collect());
        CaseRuns {
            key: hash_of(&[&SimulatedSite(&scenario), &outage, &probes, &first_seed]),
            scenario,
            #[cfg(test)]
            outline: super::tests::RunOutline { columns: probes.to_vec(), first_seed },
            simulate: Box::new(move |scenario, replication, should_continue| {
                let seed = first_seed + u64::from(replication);
                let scenario = Scenario { seed, ..scenario.clone() };
                simulation::measure_probes(&scenario, probes, Some(outage), &mut (), &mut |_| {
                    should_continue()
                })
            }),
        }
    }
}

/// The result of each target in one case.
#[derive(Clone, Default)]
pub(super) struct Screening {
    pub(super) results: Vec<TargetResult>,
    pub(super) runs: u32,
}

/// The mean number of harmed faxes in the short runs of one case.
pub(super) struct Harm {
    pub(super) undelivered: f64,
    pub(super) late: f64,
}

/// The runs that a case gets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effort {
    /// Enough to see a gross miss. They give values, but no verdicts.
    Pilot,
    /// So many, also without verdicts.
    Runs(u32),
    /// As many as the verdicts need, up to the limit of screening.
    Verdict,
}

pub(super) struct Screener {
    /// The most runs of one case.
    pub(super) limit: u32,
    /// For each outage time of the user's site, the targets while nothing fails.
    normal_targets: Vec<TimedTargets>,
    /// The targets in an outage at each time, starting with those of the user's site.
    outage_targets: Vec<TimedTargets>,
    /// By the options of the candidate.
    known: CompactMap<(Vec<String>, Case, Effort), Screening>,
}

impl Screener {
    /// `design` has the cases of the user's site, and `replications` is the user's number of runs.
    pub(super) fn new(design: &FailoverDesign<'_>, replications: Option<u32>) -> Self {
        let scenario = design.baseline();
        let mut screener = Self {
            limit: RunLimit::screening_runs(replications, &scenario, design.measurements[0].outage),
            normal_targets: Vec::new(),
            outage_targets: Vec::new(),
            known: CompactMap::new(),
        };
        for (time, measurement) in design.measurements.iter().enumerate() {
            let criteria = measurement.normal_criteria();
            let targets = TimedTargets::new(&scenario, criteria, time, measurement.outage);
            screener.normal_targets.push(targets);
            screener.add_time(&scenario, measurement);
        }
        screener
    }

    /// Returns the index of the outage time of `measurement`, which is added if it is new.
    pub(super) fn add_time(&mut self, scenario: &Scenario, measurement: &Measurement) -> usize {
        let Measurement { criteria, outage, .. } = measurement;
        self.time_of(*outage).unwrap_or_else(|| {
            let time = self.outage_targets.len();
            self.outage_targets.push(TimedTargets::new(scenario, criteria, time, *outage));
            time
        })
    }

    pub(super) fn time_of(&self, outage: Window) -> Option<usize> {
        self.outage_targets.iter().position(|targets| targets.outage == outage)
    }

    /// Returns the times at which the site without a failure has targets.
    pub(super) fn normal_times(&self) -> Vec<usize> {
        let has_checks = |&time: &usize| !self.normal_targets[time].criteria.checks.is_empty();
        (0..self.normal_targets.len()).filter(has_checks).collect()
    }

    /// Returns `None` if `case` is not screened, or if `candidate` need not survive its failure.
    fn targets_of(&self, candidate: &Candidate, case: &Case) -> Option<&TimedTargets> {
        let time = case.trial.time()?;
        match &case.failure {
            Some(name) => candidate.structure.failure(name).map(|_| &self.outage_targets[time]),
            None => self.normal_targets.get(time),
        }
    }

    /// Returns the number of runs with which `case` starts.
    fn first_runs(&self, targets: &TimedTargets, case: &Case, effort: Effort) -> u32 {
        match effort {
            Effort::Runs(count) => count,
            // Without a failure there is only one time, and so one sample of each quiet hour.
            Effort::Verdict if case.failure.is_none() => self.judge().first_checkpoint(),
            Effort::Verdict => targets.pilot_runs.max(MIN_RUNS),
            Effort::Pilot => targets.pilot_runs,
        }
    }

    /// Confirmation corrects for the number of checks, so this judge need not.
    const fn judge(&self) -> Judge {
        Judge::new(RunLimit::fixed(self.limit), 1)
    }

    /// Makes the first runs of `candidate` in all `cases` as one batch, which keeps many cores busy.
    pub(super) fn prepare(
        &self,
        candidate: &Candidate,
        cases: &[Case],
        effort: Effort,
        runs: &mut SearchRuns<'_>,
    ) -> Result<(), SearchError> {
        let options = candidate.options();
        let mut wanted = Vec::new();
        for case in cases {
            if let Some(targets) = self.targets_of(candidate, case)
                && !targets.criteria.checks.is_empty()
                && !self.known.contains_key(&(options.clone(), case.clone(), effort))
            {
                let count = self.first_runs(targets, case, effort);
                wanted.push((targets.runs_of(candidate, case.failure.as_deref()), count));
            }
        }
        let batch = wanted.iter().flat_map(|(case_runs, count)| case_runs.list(1..=*count));
        runs.fetch(&batch.collect::<Vec<_>>()).map(drop)
    }

    /// Judges or measures the targets in `case`. There are no results if the candidate need not survive
    /// its failure.
    pub(super) fn screen(
        &mut self,
        candidate: &Candidate,
        case: &Case,
        effort: Effort,
        runs: &mut SearchRuns<'_>,
    ) -> Result<Screening, SearchError> {
        let key = (candidate.options(), case.clone(), effort);
        if let Some(known) = self.known.get(&key) {
            return Ok(known.clone());
        }
        let Some(targets) = self.targets_of(candidate, case) else {
            return Ok(Screening::default());
        };
        let case_runs = targets.runs_of(candidate, case.failure.as_deref());
        let mut source = |_: &str, wanted: &[CaseRun]| {
            runs.fetch(&case_runs.list(wanted.iter().map(|run| run.replication)))
        };
        let mut criteria = Cow::Borrowed(&targets.criteria);
        if let Trial::QuietScreening { target, .. } = case.trial {
            criteria.to_mut().count_minor_hours_in_full(target);
        }
        let mut evaluator = Evaluator::new(&criteria, 1, self.judge());
        evaluator.skip_inapplicable_checks(0, &case_runs.scenario);
        evaluator.settle_each_target();
        let first = self.first_runs(targets, case, effort);
        match effort {
            _ if targets.criteria.checks.is_empty() => {}
            Effort::Verdict => evaluator.decide_early(first, (&mut source, ""))?,
            Effort::Pilot | Effort::Runs(_) => {
                evaluator.extend(first, (&mut source, ""))?;
                evaluator.skip_quiet_checks();
            }
        }
        let screening = Screening {
            results: evaluator.target_results(&|_| None),
            runs: evaluator.runs(0).len() as u32,
        };
        drop(case_runs);
        self.known.insert(key, screening.clone());
        Ok(screening)
    }

    /// Returns the harm to `candidate` in the pilots of each of `cases`. A case without a failure has the same faxes
    /// as the failures at its time.
    pub(super) fn count_harm(
        &self,
        candidate: &Candidate,
        cases: &[Case],
        runs: &mut SearchRuns<'_>,
    ) -> Result<Vec<Harm>, SearchError> {
        let probes = ["undelivered", "late"]
            .map(|metric| WindowedMetric { metric: metric.to_owned(), window: None });
        let mut wanted = Vec::new();
        for case in cases {
            let time = case.trial.time().unwrap_or(0);
            let targets = &self.outage_targets[time];
            wanted.push((
                targets.runs_with_probes(candidate, case.failure.as_deref(), &probes),
                targets.pilot_runs,
            ));
        }
        let batch: Vec<_> =
            wanted.iter().flat_map(|(case_runs, count)| case_runs.list(1..=*count)).collect();
        let mut results = runs.fetch(&batch)?.into_iter();
        let mut harms = Vec::new();
        for &(_, count) in &wanted {
            let mut harm = Harm { undelivered: 0.0, late: 0.0 };
            for run in results.by_ref().take(count as usize) {
                harm.undelivered += run.value[0].unwrap_or(0.0) / f64::from(count);
                harm.late += run.value[1].unwrap_or(0.0) / f64::from(count);
            }
            harms.push(harm);
        }
        Ok(harms)
    }

    /// Returns the pilot of `candidate` in a `case` that it must survive.
    pub(super) fn pilot(
        &mut self,
        candidate: &Candidate,
        case: &Case,
        runs: &mut SearchRuns<'_>,
    ) -> Result<Pilot, SearchError> {
        let results = self.screen(candidate, case, Effort::Pilot, runs)?.results;
        let targets = self.targets_of(candidate, case).expect("the candidate has the case");
        Ok(Pilot::new(&targets.criteria, results, [0.0; 2]))
    }
}
