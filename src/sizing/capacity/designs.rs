//! Searches the chosen values of one or more keys for the designs that meet the targets in
//! all situations: the minimal ones or, with prices, the cheapest.

use super::candidates::{CandidateError, Candidates, Evaluation, Point, TriedCandidates};
use super::contention;
use super::frontier::{self, CostFn, Frontier};
use super::trial::{PlanRuns, Trial};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Axis, Scenario, unquote};
use crate::sizing::cases::evaluation::RunLimit;
use crate::sizing::results::capacity::BusyDaySizing;
use crate::sizing::results::designs::{Design, DesignPlan, EquipmentPrices, SearchedRange};

/// A kind of item in which the designs differ, although it has no price.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error(
    "the designs differ in their number of {0}s; give a price with --{0}-cost, or 0 if they are free"
)]
pub(crate) struct MissingPrice(&'static str);

/// A search among designs.
pub(crate) struct DesignRequest<'r> {
    pub(crate) candidates: Candidates<'r>,
    pub(crate) prices: Option<EquipmentPrices>,
    /// Maximum runs for each case of each design.
    pub(crate) limit: RunLimit,
}

/// A finished search.
pub(crate) struct FoundDesigns {
    pub(crate) frontier: Frontier,
    /// The highest candidate that was searched. It is the largest, unless that is too large.
    pub(crate) ceiling: Point,
    /// The candidates that were simulated, in order. The first is the largest.
    pub(crate) tried: Vec<(Point, Evaluation)>,
}

/// The result of a search along one key, as indices of its values.
pub(crate) struct ValueBounds {
    /// The first value that meets the targets.
    pub(crate) enough: Option<usize>,
    /// The values before it that may meet them.
    pub(crate) undecided: Vec<usize>,
    /// The last value that misses them.
    pub(crate) too_small: Option<usize>,
}

impl ValueBounds {
    /// `highest` has the index and the verdict of the last value that was searched.
    fn new(frontier: &Frontier, (highest, verdict): (usize, TargetVerdict)) -> Self {
        let enough = frontier.sufficient.first().map(|point| point[0]);
        let mut undecided: Vec<_> = frontier.undecided.iter().map(|point| point[0]).collect();
        undecided.retain(|&index| Some(index) < enough);
        let too_small = match undecided.first().copied().or(enough) {
            Some(first_possible) => first_possible.checked_sub(1),
            None => (verdict == TargetVerdict::No).then_some(highest),
        };
        Self { enough, undecided, too_small }
    }
}

impl FoundDesigns {
    /// Returns the result of a search that has one key.
    pub(crate) fn bounds(&self) -> ValueBounds {
        ValueBounds::new(&self.frontier, (self.ceiling[0], self.tried[0].1.verdict))
    }
}

impl DesignRequest<'_> {
    /// Runs the search, which must be [valid](Self::validate).
    pub(crate) fn search<E: From<CandidateError>>(
        &self,
        source: PlanRuns<'_, E>,
    ) -> Result<FoundDesigns, E> {
        let mut evaluator = TriedCandidates::new(self.candidates, self.limit, source);
        let ceiling = evaluator.find_ceiling()?;
        let frontier = self.search_up_to(&ceiling, &mut evaluator)?;
        Ok(FoundDesigns { frontier, ceiling, tried: evaluator.tried })
    }

    /// Repeats a search along one key for a busy day, if the volume varies from day to day.
    pub(crate) fn search_busy_day<E: From<CandidateError>>(
        &self,
        found: &FoundDesigns,
        source: PlanRuns<'_, E>,
    ) -> Result<Option<BusyDaySizing>, E> {
        let Candidates { loaded, axes, .. } = self.candidates;
        let Some(factor) = loaded.scenario.busy_day_factor() else { return Ok(None) };
        let mut test = |point: &[usize]| {
            let situation = self.candidates.busy_day(point, factor)?;
            Trial::new(&situation, situation.judge(self.limit), &|_| {}).decide(source, "busy day")
        };
        let highest = (found.ceiling[0], test(&found.ceiling)?);
        let frontier = frontier::search(&[found.ceiling[0] + 1], &mut test, None)?;
        let bounds = ValueBounds::new(&frontier, highest);
        let value = |index: usize| unquote(&axes[0].values[index]).to_owned();
        Ok(Some(BusyDaySizing {
            factor,
            min_sufficient: bounds.enough.map(value),
            undecided: bounds.undecided.into_iter().map(value).collect(),
            max_insufficient: bounds.too_small.map(value),
        }))
    }

    /// Returns the warning for a search that had to stay below its largest candidate.
    pub(crate) fn ceiling_warning(&self, found: &FoundDesigns) -> Option<String> {
        let largest = self.candidates.largest();
        let name = |point: &Point| self.candidates.options(point).join(" and ");
        (found.ceiling != largest)
            .then(|| contention::warning(&name(&largest), &name(&found.ceiling)))
    }

    /// Assesses the best design of a search, and lists the others.
    pub(crate) fn plan_of<E: From<CandidateError>>(
        &self,
        search: &FoundDesigns,
        source: PlanRuns<'_, E>,
    ) -> Result<DesignPlan, E> {
        let found = &search.frontier;
        let tried = search.tried.iter().map(|(point, result)| self.describe(point, result.verdict));
        let tried = tried.collect::<Result<_, _>>()?;
        let (Candidates { loaded, axes, .. }, largest) =
            (self.candidates, self.candidates.largest());
        let assessed = found.sufficient.first().unwrap_or(&largest);
        let mut with_answer = |_: &str, runs: &[super::RunSpec<'_>]| {
            let best = found.sufficient.first().map(|point| self.best_so_far(point));
            source.fetch(best.as_deref().unwrap_or("causes"), runs)
        };
        let situations = self.candidates.assess(assessed, self.limit, &mut with_answer)?;
        let describe_all = |points: &[Point], verdict| {
            points.iter().map(|point| self.describe(point, verdict)).collect::<Result<Vec<_>, _>>()
        };
        let ranges = axes.iter().map(|Axis { path, values }| SearchedRange {
            path: path.clone(),
            lowest: unquote(&values[0]).to_owned(),
            highest: unquote(&values[values.len() - 1]).to_owned(),
            has_gaps: has_gaps(values),
        });
        let scenario = &loaded.scenario;
        let mut caveats = Scenario::warnings_of(&[&self.candidates.load(assessed)?.scenario]);
        caveats.extend(self.candidates.order_warning().filter(|_| found.sufficient.is_empty()));
        caveats.extend(super::outage_notes(&self.candidates.situations(assessed)?));
        caveats.extend(self.ceiling_warning(search));
        caveats
            .extend(situations.iter().find_map(|(_, it, _)| super::dead_trunk_note(scenario, it)));
        Ok(DesignPlan {
            ranges: ranges.collect(),
            prices: self.prices,
            sufficient: describe_all(&found.sufficient, TargetVerdict::Yes)?,
            undecided: describe_all(&found.undecided, TargetVerdict::Undecided)?,
            tried,
            candidates: self.candidates.count(),
            situations,
            current_cost: self.prices.map(|prices| prices.cost(scenario.equipment())),
            start: scenario.start.since_monday(),
            end: scenario.measured_window().until,
            days_differ: scenario.has_day_variation(),
            caveats,
            changes: Vec::new(),
        })
    }

    /// Searches the designs that have no value above that of `ceiling`.
    fn search_up_to<E: From<CandidateError>>(
        &self,
        ceiling: &[usize],
        evaluator: &mut TriedCandidates<'_, '_, E>,
    ) -> Result<Frontier, E> {
        let cost = |point: &[usize]| -> Result<f64, E> {
            Ok(self.describe(point, TargetVerdict::Undecided)?.cost.unwrap_or(0.0))
        };
        // The cheapest design so far that meets the targets, or else the one with the lowest values.
        let mut best: Option<((f64, usize), Point)> = None;
        let mut test = |point: &[usize]| {
            let progress = best.as_ref().map(|(_, point)| self.best_so_far(point));
            let verdict =
                evaluator.evaluate(point, progress.as_deref().unwrap_or("designs"))?.verdict;
            if verdict == TargetVerdict::Yes {
                let rank = (cost(point)?, point.iter().sum());
                if best.as_ref().is_none_or(|(best, _)| rank < *best) {
                    best = Some((rank, point.to_vec()));
                }
            }
            Ok(verdict)
        };
        let sizes: Vec<_> = ceiling.iter().map(|index| index + 1).collect();
        let cost: Option<CostFn<'_, E>> = self.prices.is_some().then_some(&cost);
        frontier::search(&sizes, &mut test, cost)
    }

    fn best_so_far(&self, point: &[usize]) -> String {
        format!("the best design so far is {}", self.candidates.options(point).join(", "))
    }

    /// Checks the smallest and the largest design before anything is simulated. With prices, every
    /// kind of item in which they differ must have one.
    pub(crate) fn validate<E: From<CandidateError> + From<MissingPrice>>(&self) -> Result<(), E> {
        let ends = [vec![0; self.candidates.axes.len()], self.candidates.largest()];
        for end in &ends {
            self.candidates.situations(end)?;
        }
        let Some(prices) = self.prices else { return Ok(()) };
        let items = |end| self.candidates.load(end).map(|it| prices.items(it.scenario.equipment()));
        let mut pairs = items(&ends[0])?.into_iter().zip(items(&ends[1])?);
        let unpriced =
            pairs.find(|((_, least, price), (_, most, _))| least != most && price.is_none());
        unpriced.map_or(Ok(()), |((noun, ..), _)| Err(MissingPrice(noun).into()))
    }

    fn describe(&self, point: &[usize], verdict: TargetVerdict) -> Result<Design, CandidateError> {
        let equipment = self.candidates.load(point)?.scenario.equipment();
        let value = |(axis, index): (&Axis, &usize)| unquote(&axis.values[*index]).to_owned();
        let values = self.candidates.axes.iter().zip(point).map(value).collect();
        Ok(Design { values, equipment, cost: self.prices.map(|it| it.cost(equipment)), verdict })
    }
}

fn has_gaps(values: &[String]) -> bool {
    let numbers: Vec<i64> = values.iter().filter_map(|it| unquote(it).parse().ok()).collect();
    numbers.windows(2).any(|pair| pair[0].abs_diff(pair[1]) > 1)
}
