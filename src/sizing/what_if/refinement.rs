//! Sizes one resource a run at a time, with the searches of `faxsim plan`.
//!
//! A search cannot pause. So it is stopped when it asks for runs that are missing, and started again once they are made.

use std::collections::VecDeque;
use std::sync::Arc;

use crate::analysis::experiment::run_source::{KeyedRun as _, Measured};
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{LoadedScenario, Scenario};
use crate::simulation::RunStopped;
use crate::sizing::capacity::candidates::{CandidateError, Candidates};
use crate::sizing::capacity::curves::CURVE_RUNS;
use crate::sizing::capacity::resource::SizedResource;
use crate::sizing::capacity::{
    PlanJudge, PlanRuns, RunObservation, RunSpec, SearchAxis, Situation, add_caveats,
};
use crate::sizing::cases::Requirements;
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::design::find_bottlenecks;
use crate::sizing::results::plan::{Condition, Plan, Row};

/// The runs behind the first figures, and behind the first curves.
const PREVIEW_RUNS: u32 = 2;

/// The runs so far by their case and seed, for all settings of the page.
pub(super) type RunCache = CompactMap<(String, u64), Measured<RunObservation>>;

/// The site, the key and the situations of a search for sizes.
pub(super) struct SliderQuestion {
    pub(super) site: LoadedScenario,
    pub(super) resource: SizedResource,
    pub(super) targets: Vec<String>,
    /// An outage in the words of `--also`.
    pub(super) outage: Option<String>,
    pub(super) work_peaks: Vec<Time>,
    /// The sizes at which the curves have a point.
    pub(super) curve_sizes: Vec<u32>,
}

impl SliderQuestion {
    fn candidates<'c>(&'c self, axes: &'c [SearchAxis]) -> Candidates<'c> {
        let requirements = Requirements {
            targets: &self.targets,
            situations: self.outage.as_slice(),
            work_peaks: &self.work_peaks,
        };
        Candidates { loaded: &self.site, axes, requirements, resource: Some(&self.resource) }
    }
}

/// The work in its order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Preview,
    Present,
    RoughCurves,
    Size,
    Curves,
    Done,
}

impl Stage {
    const fn next(self) -> Self {
        match self {
            Self::Preview => Self::Present,
            Self::Present => Self::RoughCurves,
            Self::RoughCurves => Self::Size,
            Self::Size => Self::Curves,
            Self::Curves | Self::Done => Self::Done,
        }
    }
}

/// A run that a search waits for.
struct MissingRun {
    situation: Arc<Situation>,
    case: usize,
    scenario: Scenario,
}

/// The reason why a search has stopped.
enum Stop {
    Missing(VecDeque<MissingRun>),
    Invalid(CandidateError),
}

impl From<CandidateError> for Stop {
    fn from(error: CandidateError) -> Self {
        Self::Invalid(error)
    }
}

#[derive(Debug, thiserror::Error)]
pub(super) enum RefinementError {
    #[error(transparent)]
    Stopped(#[from] RunStopped),
    #[error(transparent)]
    Invalid(#[from] CandidateError),
}

pub(super) struct Refinement {
    question: SliderQuestion,
    axis: Option<SearchAxis>,
    /// The answer so far. It has one row.
    plan: Plan,
    stage: Stage,
    /// The batches of runs that the search of this stage has had, in order.
    batches: Vec<Vec<Measured<RunObservation>>>,
    awaited: VecDeque<MissingRun>,
}

impl Refinement {
    pub(super) fn new(question: SliderQuestion) -> Result<Self, CandidateError> {
        let axis = SearchAxis::of_resource(&question.site, &question.resource, 1.0);
        let candidates = question.candidates(axis.as_slice());
        let condition =
            if question.outage.is_some() { Condition::Also(0) } else { Condition::AsWritten };
        candidates.situations(&[], condition)?;
        let plan = Plan { rows: vec![Row::new(condition)], ..candidates.empty_plan() };
        Ok(Self {
            question,
            axis,
            plan,
            stage: Stage::Preview,
            batches: Vec::new(),
            awaited: VecDeque::new(),
        })
    }

    pub(super) const fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Returns whether the site as it is has its verdict.
    pub(super) fn is_judged(&self) -> bool {
        self.stage > Stage::Present
    }

    pub(super) fn is_sized(&self) -> bool {
        self.stage > Stage::Size
    }

    /// Makes the next run that `cache` lacks. Returns `false` if there is none.
    pub(super) fn step(&mut self, cache: &mut RunCache) -> Result<bool, RefinementError> {
        while self.awaited.is_empty() {
            if self.stage == Stage::Done {
                return Ok(false);
            }
            match self.replay_stage(cache) {
                Ok(plan) => {
                    self.plan = plan;
                    self.stage = self.stage.next();
                    self.batches.clear();
                }
                Err(Stop::Missing(runs)) => self.awaited = runs,
                Err(Stop::Invalid(error)) => return Err(error.into()),
            }
        }
        if let Some(MissingRun { situation, case, scenario }) = self.awaited.pop_front() {
            let run = RunSpec { situation: &situation, case, scenario };
            cache.insert((run.case_key(), run.seed()), run.measure(&mut || true)?);
        }
        Ok(true)
    }

    /// Returns the answer after this stage, if `cache` has all the runs for it.
    fn replay_stage(&mut self, cache: &RunCache) -> Result<Plan, Stop> {
        let mut batches = std::mem::take(&mut self.batches);
        let mut position = 0;
        let result = self.search(&mut |_: &str, runs: &[RunSpec<'_>]| {
            if position == batches.len() {
                batches.push(look_up(cache, runs)?);
            }
            position += 1;
            Ok(batches[position - 1].clone())
        });
        self.batches = batches;
        result
    }

    fn search(&self, source: PlanRuns<'_, Stop>) -> Result<Plan, Stop> {
        let candidates = self.question.candidates(self.axis.as_slice());
        let chosen_runs = (self.stage == Stage::Preview).then_some(PREVIEW_RUNS);
        let mut judge = PlanJudge::new(
            candidates,
            RunLimit::new(chosen_runs, &self.question.site.scenario),
            source,
        );
        let mut plan = self.plan.clone();
        let row = &mut plan.rows[0];
        match (self.stage, &row.now) {
            (Stage::Preview | Stage::Present, _) => {
                row.now = judge.assess(&[], &[row.condition], "")?.pop();
                add_caveats(&mut plan, candidates, &[])?;
            }
            _ if self.axis.is_none() || !row.has_traffic() => {}
            (Stage::RoughCurves | Stage::Curves, Some(now)) => {
                let runs = if self.stage == Stage::Curves { CURVE_RUNS } else { PREVIEW_RUNS };
                row.curves = judge.curves(
                    &[],
                    row.condition,
                    &now.kind,
                    &self.question.curve_sizes,
                    runs,
                )?;
            }
            (Stage::Size, _) => {
                plan.sizes = judge.search(&mut plan)?;
                let row = &mut plan.rows[0];
                if let Some(largest) = plan
                    .sizes
                    .largest
                    .as_ref()
                    .filter(|largest| largest.verdict == TargetVerdict::No)
                {
                    let assessment = judge.assess(&largest.set, &[row.condition], "")?.remove(0);
                    row.bottlenecks =
                        find_bottlenecks(&mut judge, &largest.set, row.condition, &assessment)?;
                }
            }
            _ => {}
        }
        Ok(plan)
    }
}

/// Returns the results of `runs`, or else those runs that `cache` lacks.
fn look_up(cache: &RunCache, runs: &[RunSpec<'_>]) -> Result<Vec<Measured<RunObservation>>, Stop> {
    let mut found = Vec::new();
    let mut missing = VecDeque::new();
    let mut copy: Option<(&Situation, Arc<Situation>)> = None;
    for run in runs {
        if let Some(result) = cache.get(&(run.case_key(), run.seed())) {
            found.push(result.clone());
            continue;
        }
        copy.take_if(|(original, _)| !std::ptr::eq(*original, run.situation));
        let (_, situation) =
            copy.get_or_insert_with(|| (run.situation, Arc::new(run.situation.clone())));
        missing.push_back(MissingRun {
            situation: Arc::clone(situation),
            case: run.case,
            scenario: run.scenario.clone(),
        });
    }
    if missing.is_empty() { Ok(found) } else { Err(Stop::Missing(missing)) }
}
