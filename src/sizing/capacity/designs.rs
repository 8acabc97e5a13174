//! Searches the combinations of several scenario values for the designs that meet the targets in
//! all situations: the minimal ones or, with prices, the cheapest.

use super::bisection::Bisection;
use super::candidates::{CandidateError, Candidates, Point, TriedCandidates};
use super::contention;
use super::frontier::{self, CostFn};
use super::trial::PlanRuns;
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Axis, Scenario, unquote};
use crate::sizing::cases::evaluation::RunLimit;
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

impl DesignRequest<'_> {
    /// Runs the search, which must be [valid](Self::validate).
    pub(crate) fn search<E: From<CandidateError>>(
        &self,
        source: PlanRuns<'_, E>,
    ) -> Result<DesignPlan, E> {
        let mut evaluator = TriedCandidates::new(self.candidates, self.limit, source);
        let ceiling = evaluator.find_ceiling()?;
        let found = self.search_up_to(&ceiling, &mut evaluator)?;
        let tried = evaluator.tried.iter().map(|(point, it)| self.describe(point, it.verdict));
        let tried = tried.collect::<Result<_, _>>()?;
        self.plan_of(&found, tried, &ceiling, source)
    }

    /// Presents the finished search along a single axis.
    pub(crate) fn plan_of_bisection<E: From<CandidateError>>(
        &self,
        found: &Bisection,
        source: PlanRuns<'_, E>,
    ) -> Result<DesignPlan, E> {
        let sufficient = Vec::from_iter(found.search.answer().map(|index| vec![index]));
        let undecided = found
            .search
            .undecided()
            .filter(|_| !sufficient.is_empty())
            .map(|index| vec![index])
            .collect();
        let tried =
            found.tried.iter().map(|(index, result)| self.describe(&[*index], result.verdict));
        self.plan_of(
            &frontier::Frontier { sufficient, undecided },
            tried.collect::<Result<_, _>>()?,
            &vec![found.count - 1],
            source,
        )
    }

    fn plan_of<E: From<CandidateError>>(
        &self,
        found: &frontier::Frontier,
        tried: Vec<Design>,
        ceiling: &Point,
        source: PlanRuns<'_, E>,
    ) -> Result<DesignPlan, E> {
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
        if *ceiling != largest {
            let [largest, ceiling] =
                [&largest, ceiling].map(|it| self.candidates.options(it).join(" and "));
            caveats.push(contention::warning(&largest, &ceiling));
        }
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
    ) -> Result<frontier::Frontier, E> {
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
