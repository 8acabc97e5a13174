//! Searches the combinations of several scenario values for the designs that meet the targets in
//! all situations: the minimal ones or, with prices, the cheapest.

use super::assess;
use super::frontier::{self, CostFn, Point};
use super::trial::{RunExecutor, Situation, Trial};
use crate::experiment::criteria::Targets;
use crate::experiment::sizing::Search;
use crate::record::capacity::SituationKind;
use crate::record::designs::{Design, DesignPlan, Equipment, EquipmentPrices, SearchedRange};
use crate::record::sizing::TargetVerdict;
use crate::scenario::{Axis, LoadedScenario, Scenario, unquote};

/// Returns the situations of a design, each with its targets, starting with the baseline. Names of
/// parts and metrics are resolved for each design, because designs may differ in their servers.
pub(crate) type SituationsFn<'f> =
    &'f dyn Fn(&LoadedScenario) -> Result<Vec<(SituationKind, Targets)>, String>;

/// A search among designs. `E` is the caller's error type.
pub(crate) struct DesignRequest<'r, E> {
    pub(crate) loaded: &'r LoadedScenario,
    /// The keys to choose, each with its values from the least to the most capable.
    pub(crate) axes: &'r [Axis],
    pub(crate) prices: Option<EquipmentPrices>,
    pub(crate) situations: SituationsFn<'r>,
    /// Maximum runs for each case of each design.
    pub(crate) max_runs: u32,
    /// Turns the description of an invalid request into an error.
    pub(crate) invalid: fn(String) -> E,
}

impl<E> DesignRequest<'_, E> {
    /// Runs the search.
    pub(crate) fn search(&self, executor: RunExecutor<'_, E>) -> Result<DesignPlan, E> {
        let sizes: Vec<_> = self.axes.iter().map(|axis| axis.values.len()).collect();
        let candidates = sizes.iter().product();
        self.validate(&sizes)?;
        let cost = |point: &[usize]| {
            Ok(self.describe(point, TargetVerdict::Undecided)?.cost.unwrap_or(0.0))
        };
        let cost: Option<CostFn<'_, E>> = self.prices.is_some().then_some(&cost);
        let mut hardest = None;
        let mut test = |point: &[usize]| self.test(point, candidates, &mut hardest, &mut *executor);
        let found = frontier::search(&sizes, &mut test, cost)?;
        let mut situations = Vec::new();
        for situation in self.build(found.sufficient.first().unwrap_or(&found.tested[0].0))? {
            let (assessment, bottleneck) = assess(&situation, self.max_runs, &mut *executor)?;
            situations.push((situation.kind, assessment, bottleneck));
        }
        let describe_all = |points: &[Point], verdict| {
            points.iter().map(|point| self.describe(point, verdict)).collect::<Result<Vec<_>, E>>()
        };
        let tried = found.tested.iter().map(|(point, verdict)| self.describe(point, *verdict));
        let ranges = self.axes.iter().map(|Axis { path, values }| SearchedRange {
            path: path.clone(),
            lowest: unquote(&values[0]).to_owned(),
            highest: unquote(&values[values.len() - 1]).to_owned(),
        });
        let scenario = &self.loaded.scenario;
        Ok(DesignPlan {
            ranges: ranges.collect(),
            prices: self.prices,
            sufficient: describe_all(&found.sufficient, TargetVerdict::Yes)?,
            undecided: describe_all(&found.undecided, TargetVerdict::Undecided)?,
            tried: tried.collect::<Result<_, _>>()?,
            candidates,
            situations,
            current_cost: self.prices.map(|prices| prices.cost(equipment(scenario))),
            start: scenario.start.since_monday(),
            end: scenario.measured_window().until,
            days_differ: scenario.has_day_variation(),
            caveats: scenario.caveats(),
        })
    }

    /// Checks the smallest and the largest design before anything is simulated. With prices, every
    /// kind of item in which they differ must have one.
    fn validate(&self, sizes: &[usize]) -> Result<(), E> {
        let ends: [Point; 2] = [vec![0; sizes.len()], sizes.iter().map(|size| size - 1).collect()];
        for end in &ends {
            self.build(end)?;
        }
        let Some(prices) = self.prices else { return Ok(()) };
        let items = |end| Ok(prices.items(equipment(&self.load(end)?.scenario)));
        let mut pairs = items(&ends[0])?.into_iter().zip(items(&ends[1])?);
        match pairs.find(|((_, least, price), (_, most, _))| least != most && price.is_none()) {
            Some(((noun, ..), _)) => Err((self.invalid)(format!(
                "the designs differ in their number of {noun}s; give a price with --{noun}-cost, or 0 if \
                 they are free"
            ))),
            None => Ok(()),
        }
    }

    /// Returns the `--set` options of the design at `point`.
    fn options(&self, point: &[usize]) -> Vec<String> {
        let option =
            |(axis, index): (&Axis, &usize)| format!("{}={}", axis.path, axis.values[*index]);
        self.axes.iter().zip(point).map(option).collect()
    }

    fn error_at(&self, point: &[usize], message: &str) -> E {
        (self.invalid)(format!("with {}: {message}", self.options(point).join(" and ")))
    }

    fn load(&self, point: &[usize]) -> Result<LoadedScenario, E> {
        let loaded = self.loaded.with_overrides(&self.options(point));
        loaded.map_err(|error| self.error_at(point, error.message()))
    }

    fn describe(&self, point: &[usize], verdict: TargetVerdict) -> Result<Design, E> {
        let equipment = equipment(&self.load(point)?.scenario);
        let value = |(axis, index): (&Axis, &usize)| unquote(&axis.values[*index]).to_owned();
        let values = self.axes.iter().zip(point).map(value).collect();
        Ok(Design { values, equipment, cost: self.prices.map(|it| it.cost(equipment)), verdict })
    }

    /// Builds the situations of the design at `point`.
    fn build(&self, point: &[usize]) -> Result<Vec<Situation>, E> {
        let loaded = self.load(point)?;
        let build = |(kind, targets): (SituationKind, Targets)| {
            let Some(overrides) = kind.overrides() else {
                return Situation::new(kind, loaded.scenario.clone(), &targets, None);
            };
            let mut paths = overrides.iter().filter_map(|it| Some(it.split_once('=')?.0.trim()));
            if let Some(path) = paths.find(|path| self.axes.iter().any(|it| it.path == *path)) {
                return Err(format!("a situation cannot change {path}, which is being chosen"));
            }
            let changed = loaded.with_overrides(overrides).map_err(|it| it.to_string())?;
            Situation::new(kind, changed.scenario, &targets, None)
        };
        let situations: Result<Vec<_>, String> =
            (self.situations)(&loaded).and_then(|list| list.into_iter().map(build).collect());
        situations.map_err(|message| self.error_at(point, &message))
    }

    /// Decides whether the design at `point` meets the targets in all situations. `hardest` is the
    /// index of the situation that was missed last. It goes first, because one miss is enough.
    fn test(
        &self,
        point: &[usize],
        candidates: usize,
        hardest: &mut Option<usize>,
        executor: RunExecutor<'_, E>,
    ) -> Result<TargetVerdict, E> {
        let situations = self.build(point)?;
        let checks = |it: &Situation| it.criteria.checks.len() * it.cases.len();
        // Which designs are tested depends on the results, so the 5 % risk is divided among all.
        let family = situations.iter().map(checks).sum::<usize>() * candidates;
        let search = Search::new(1, self.max_runs).with_checks(family);
        // Designs whose traffic differs may have different numbers of peaks, and so of situations.
        let first = hardest.filter(|&index| index < situations.len());
        let others = (0..situations.len()).rev().filter(|index| Some(*index) != first);
        let order: Vec<_> = first.into_iter().chain(others).collect();
        let (progress, mut verdict) = (self.options(point).join(", "), TargetVerdict::Yes);
        // An outage without traffic has no checks, and the report says so.
        for index in order.into_iter().filter(|index| checks(&situations[*index]) > 0) {
            let mut trial = Trial::new(&situations[index], &|_| {});
            match trial.decide(&search, &mut *executor, &progress)? {
                TargetVerdict::Yes => {}
                TargetVerdict::Undecided => verdict = TargetVerdict::Undecided,
                TargetVerdict::No => {
                    *hardest = Some(index);
                    return Ok(TargetVerdict::No);
                }
            }
        }
        Ok(verdict)
    }
}

fn equipment(scenario: &Scenario) -> Equipment {
    Equipment {
        servers: scenario.servers.len() as u32,
        lines: scenario.servers.iter().map(|server| server.lines).sum(),
        channels: scenario.trunks.iter().map(|trunk| trunk.channels).sum(),
    }
}
