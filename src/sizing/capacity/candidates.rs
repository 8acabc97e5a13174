//! The candidate designs of a search: their situations, and the verdicts on those that were tried. A
//! search only chooses which candidate comes next.

use super::resource::SizedResource;
use super::trial::{PlanRuns, Situation, Trial};
use super::{assess, contention};
use crate::record::events::Direction;
use crate::record::metrics;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Axis, LoadedScenario, unquote};
use crate::sizing::cases::Requirements;
use crate::sizing::cases::evaluation::{Judge, RunLimit};
use crate::sizing::cases::{CaseError, changed_design};
use crate::sizing::results::capacity::{
    Assessment, Bottleneck, SituationKind, TargetResult, keep_worse_results,
};

/// A candidate: the index of its value on each axis. Without any, it is the scenario as written.
pub(crate) type Point = Vec<usize>;

/// The results of a candidate in each situation, with any bottleneck besides the sized resource.
pub(crate) type Assessments = Vec<(SituationKind, Assessment, Option<Bottleneck>)>;

/// A candidate that gives no valid cases.
#[derive(Clone, Debug, thiserror::Error)]
#[error("with {}: {}", .options.join(" and "), describe(.cause))]
pub(crate) struct CandidateError {
    pub(crate) options: Vec<String>,
    pub(crate) cause: Box<CaseError>,
}

fn describe(error: &CaseError) -> String {
    match error {
        CaseError::Scenario(error) => error.message().to_owned(),
        error => error.to_string(),
    }
}

/// The verdict on a candidate.
#[derive(Clone, Debug)]
pub(crate) struct Evaluation {
    pub(crate) verdict: TargetVerdict,
    /// The worst result of each distinct target. Situations after the first miss are not simulated.
    pub(crate) targets: Vec<TargetResult>,
}

impl Evaluation {
    /// Returns whether a target for the faxes or calls of `direction` is missed.
    pub(super) fn misses_target_of(&self, direction: Direction) -> bool {
        self.targets.iter().any(|result| {
            result.verdict == TargetVerdict::No
                && metrics::direction(&result.metric) == Some(direction)
        })
    }

    fn include(&mut self, other: Self) {
        self.verdict = std::cmp::min_by_key(self.verdict, other.verdict, |it| it.rank());
        if self.targets.iter().map(|it| &it.target).eq(other.targets.iter().map(|it| &it.target)) {
            keep_worse_results(&mut self.targets, other.targets);
        } else {
            self.targets.extend(other.targets);
        }
    }
}

/// The candidates of a search, and what they must achieve.
#[derive(Clone, Copy)]
pub(crate) struct Candidates<'c> {
    pub(crate) loaded: &'c LoadedScenario,
    /// The keys to choose, each with its values from the least to the most capable.
    pub(crate) axes: &'c [Axis],
    pub(crate) requirements: Requirements<'c>,
    /// The lines or channels being sized, in a search along one key.
    pub(crate) resource: Option<&'c SizedResource>,
}

impl Candidates<'_> {
    pub(crate) fn largest(&self) -> Point {
        self.axes.iter().map(|axis| axis.values.len() - 1).collect()
    }

    pub(super) fn count(&self) -> usize {
        self.axes.iter().map(|axis| axis.values.len()).product()
    }

    /// Returns the `--set` options of the candidate at `point`.
    pub(crate) fn options(&self, point: &[usize]) -> Vec<String> {
        let option =
            |(axis, index): (&Axis, &usize)| format!("{}={}", axis.path, axis.values[*index]);
        self.axes.iter().zip(point).map(option).collect()
    }

    fn error_at(&self, point: &[usize], cause: CaseError) -> CandidateError {
        CandidateError { options: self.options(point), cause: Box::new(cause) }
    }

    pub(crate) fn load(&self, point: &[usize]) -> Result<LoadedScenario, CandidateError> {
        let loaded = changed_design(self.loaded, &self.options(point));
        loaded.map_err(|error| self.error_at(point, error))
    }

    /// Builds the situations of the candidate at `point`, starting with the baseline.
    pub(crate) fn situations(&self, point: &[usize]) -> Result<Vec<Situation>, CandidateError> {
        let loaded = self.load(point)?;
        self.situations_of(&loaded).map_err(|cause| self.error_at(point, cause))
    }

    /// Returns the situations of the scenario as written, or none if it lacks a part that one of them fails.
    pub(crate) fn present_situations(&self) -> Vec<Situation> {
        self.situations(&[]).unwrap_or_default()
    }

    fn situations_of(&self, loaded: &LoadedScenario) -> Result<Vec<Situation>, CaseError> {
        let mut situations = Vec::new();
        for (kind, targets) in self.requirements.situations(loaded)? {
            let overrides = kind.overrides().unwrap_or_default();
            let mut paths = overrides.iter().filter_map(|it| Some(it.split_once('=')?.0.trim()));
            if let Some(path) = paths.find(|path| self.axes.iter().any(|it| it.path == *path)) {
                return Err(CaseError::ChangesChosenKey(path.to_owned()));
            }
            let changed = kind.overrides().map(|it| changed_design(loaded, it)).transpose()?;
            let own = changed.as_ref().unwrap_or(loaded);
            let mut situation = Situation::with_distinct_cases(kind, own, &targets, None)?;
            situation.resource = self.resource.cloned();
            if self.resource.is_some() && situations.is_empty() {
                situation.observe_busy_calls();
            }
            situations.push(situation);
        }
        Ok(situations)
    }

    /// Builds the situation in which every day has `factor` times the mean volume.
    pub(super) fn busy_day(
        &self,
        point: &[usize],
        factor: f64,
    ) -> Result<Situation, CandidateError> {
        let loaded = self.load(point)?;
        let situation = self.requirements.situations(&loaded).and_then(|kinds| {
            Situation::with_distinct_cases(
                SituationKind::BusyDay(factor),
                &loaded,
                &kinds[0].1,
                self.resource.cloned(),
            )
        });
        situation.map_err(|cause| self.error_at(point, cause))
    }

    /// Assesses the candidate at `point` in every situation, within `limit` for each
    /// case.
    pub(crate) fn assess<E: From<CandidateError>>(
        &self,
        point: &[usize],
        limit: RunLimit,
        source: PlanRuns<'_, E>,
    ) -> Result<Assessments, E> {
        let mut assessments = Vec::new();
        for situation in self.situations(point)? {
            let (assessment, bottleneck) = assess(&situation, limit, &mut *source)?;
            assessments.push((situation.kind, assessment, bottleneck));
        }
        Ok(assessments)
    }

    /// Returns a warning if the values of a key add traffic, although a search expects them to help.
    pub(crate) fn order_warning(&self) -> Option<String> {
        let most_faxes = self.load(&self.largest()).ok()?.scenario.simulated_faxes();
        for (index, Axis { path, values }) in self.axes.iter().enumerate() {
            let mut point = self.largest();
            point[index] = 0;
            if self.load(&point).is_ok_and(|first| first.scenario.simulated_faxes() < most_faxes) {
                let descending: Vec<_> = values.iter().rev().map(|value| unquote(value)).collect();
                return Some(format!(
                    "A higher {path} adds traffic, but the search assumes that later values do better. \
                     Without --choose, the headroom shows how much traffic the site can take. Or choose \
                     only {path}, from the highest value down, as in --choose \"{path}={}\".",
                    descending.join(",")
                ));
            }
        }
        None
    }

    /// Returns the axes along which the calls of one direction can take more and more channels.
    fn competing_axes(&self) -> Result<Vec<(usize, Direction)>, CandidateError> {
        let (largest, mut axes) = (self.load(&self.largest())?, Vec::new());
        for axis in 0..self.axes.len() {
            let mut point = self.largest();
            point[axis] = 0;
            // Keys that are valid only together are reported if the search reaches them.
            let Ok(smallest) = self.load(&point) else { continue };
            let favoured = contention::favoured_direction(&smallest.scenario, &largest.scenario);
            axes.extend(favoured.map(|direction| (axis, direction)));
        }
        Ok(axes)
    }
}

/// Evaluates candidates, each at most once.
pub(super) struct TriedCandidates<'c, 'r, E> {
    candidates: Candidates<'c>,
    limit: RunLimit,
    source: PlanRuns<'r, E>,
    /// The index of the situation that was missed last. It goes first, because one miss is enough.
    hardest: Option<usize>,
    /// The candidates so far, in order.
    pub(super) tried: Vec<(Point, Evaluation)>,
}

impl<'c, 'r, E: From<CandidateError>> TriedCandidates<'c, 'r, E> {
    pub(super) fn new(
        candidates: Candidates<'c>,
        limit: RunLimit,
        source: PlanRuns<'r, E>,
    ) -> Self {
        Self { candidates, limit, source, hardest: None, tried: Vec::new() }
    }

    pub(super) fn evaluate(&mut self, point: &[usize], progress: &str) -> Result<Evaluation, E> {
        if let Some((_, evaluation)) = self.tried.iter().find(|it| it.0 == point) {
            return Ok(evaluation.clone());
        }
        let situations = self.candidates.situations(point)?;
        // Along one key, only the values next to the minimum can make the answer wrong. In a grid, which designs
        // are tested depends on the results, so the 5 % risk is divided among all.
        let designs = if self.candidates.axes.len() > 1 { self.candidates.count() } else { 1 };
        let checks: usize = situations.iter().map(Situation::check_count).sum();
        let judge = Judge::new(self.limit, designs * checks);
        // Designs whose traffic differs may have different numbers of peaks, and so of situations.
        let first = self.hardest.filter(|&index| index < situations.len());
        let others = (0..situations.len()).rev().filter(|index| Some(*index) != first);
        let mut evaluation = Evaluation { verdict: TargetVerdict::Yes, targets: Vec::new() };
        for index in first.into_iter().chain(others) {
            let situation = &situations[index];
            // An outage without traffic has no checks, and the report says so.
            if situation.check_count() > 0 {
                let mut trial = Trial::new(situation, judge, &|_| {});
                evaluation.include(trial.evaluation(&mut *self.source, progress)?);
            }
            if evaluation.verdict == TargetVerdict::No {
                self.hardest = Some(index);
                break;
            }
        }
        self.tried.push((point.to_vec(), evaluation.clone()));
        Ok(evaluation)
    }

    /// Returns the candidate below which more is never worse: the largest, unless that is too large.
    pub(super) fn find_ceiling(&mut self) -> Result<Point, E> {
        let (candidates, largest) = (self.candidates, self.candidates.largest());
        let mut evaluate =
            |point: &[usize]| self.evaluate(point, &candidates.options(point).join(", "));
        if evaluate(&largest)?.verdict == TargetVerdict::Yes {
            return Ok(largest);
        }
        let ceiling = contention::find_ceiling(
            &candidates.load(&largest)?.scenario,
            &largest,
            &candidates.competing_axes()?,
            &mut evaluate,
        )?;
        Ok(ceiling.unwrap_or(largest))
    }
}
