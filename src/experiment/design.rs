//! What a study runs: variations, rules and metrics, and the unit of its work. Knows no files and no
//! screens.

use std::collections::BTreeSet;
use std::fmt;

use super::error::Trouble;
use super::source::Source;
use super::theory;
use super::warm_up::{WarmUp, warm_up};
use crate::ordering::CollectByInsertion as _;
use crate::record::Results;
use crate::record::metrics::{MetricSpec, MetricValue, better, canonical_name};
use crate::record::study::{ExactValues, ReplicationValues, StudyMetric, StudyPlan, Variation};
use crate::record::window::{Window, WindowedMetric};
use crate::scenario::{
    self, Axis, Combine, Constraint, Fault, FaultSchedule, Overrides, Part, Scenario,
    ScenarioError, hint, unquote,
};
use crate::simulation;
use crate::units::{Span, Time};

/// A study that can be run: every scenario of it has been read and found right.
#[derive(Clone, Debug)]
pub struct Design {
    /// What is compared.
    pub plan: StudyPlan,
    /// Every metric that its runs have, those of the plan first.
    pub(crate) known: Vec<String>,
    /// How many of these are asked for: those of the plan, and what is told beside them.
    pub(crate) asked: usize,
    /// By variation, then by rules.
    scenarios: Vec<Vec<Scenario>>,
    /// Where each variation is one of those with a server down: of which, and which server.
    outages: Vec<(usize, Fault)>,
    /// Metrics of the plan that are measured in windows, and the outage among these windows.
    windows: (Vec<WindowedMetric>, Option<Window>),
}

/// A variation in which a server stops.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outage {
    /// The variation of which it is one.
    pub of: usize,
    /// The server's name.
    pub server: String,
}

/// The unit of work: one replication of one variation, under all rules, on the same random numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Unit {
    /// The variation's place.
    pub variation: u32,
    /// Which replication: 1, 2, 3 and so on, which is its seed.
    pub replication: u32,
}

impl Design {
    /// Reads every scenario of a study, and makes sure that its runs have these metrics.
    pub fn new(
        source: Source<'_>,
        variations: Vec<Variation>,
        rules: &[&str],
        baseline: usize,
        metrics: &[&str],
    ) -> Result<Self, Trouble> {
        let metrics: Vec<_> = metrics.iter().map(|name| canonical_name(name)).collect();
        let under_all = |variation: &Variation| {
            let under = |rules| -> Result<_, ScenarioError> {
                let rules = format!("rules={rules}");
                let set = variation.set.iter().cloned().chain([rules]).collect();
                let mut scenario = load(source, set)?;
                // Its runs tell of what it names.
                scenario.study.metrics = Some(metrics.clone());
                Ok(scenario)
            };
            rules.iter().map(under).collect()
        };
        let scenarios: Vec<Vec<_>> = variations.iter().map(under_all).collect::<Result<_, _>>()?;
        let (mut metrics, known) = match scenarios.first() {
            Some(first) => measured(metrics, first)?,
            None => Default::default(),
        };
        for metric in &mut metrics {
            metric.exact = exact(&metric.name, &scenarios);
        }
        let rules = rules.iter().map(|&rules| rules.to_owned()).collect();
        let asked = metrics.len();
        let plan = StudyPlan { variations, rules, baseline, metrics, batches: 1 };
        Ok(Self { plan, known, asked, scenarios, outages: Vec::new(), windows: Default::default() })
    }

    /// Has these metrics measured, too, though they are not compared.
    pub(crate) fn also_measures<'m>(&mut self, metrics: impl IntoIterator<Item = &'m String>) {
        for metric in metrics {
            let others = &self.known[self.asked..];
            if let Some(at) = others.iter().position(|name| name == metric) {
                self.known[self.asked..=self.asked + at].rotate_right(1);
                self.asked += 1;
            }
        }
    }

    /// Adds metrics in windows to the plan. Each is a metric that its runs have.
    pub(crate) fn measure_in_windows(&mut self, probes: &[WindowedMetric], outage: Option<Window>) {
        let probes: Vec<_> =
            probes.iter().filter(|probe| probe.window.is_some()).cloned().collect();
        for probe in &probes {
            let unit = MetricSpec::find(&probe.metric).map_or("1", |measure| measure.metric.unit);
            self.known.insert(self.plan.metrics.len(), probe.name());
            self.asked += 1;
            self.plan.metrics.push(StudyMetric {
                name: probe.name(),
                unit,
                better: None,
                exact: None,
            });
        }
        self.windows = (probes, outage);
    }

    /// The same, but each variation as often as it has servers: another one stops each time, `at` this instant,
    /// and stays down for so long, or for good. Also says which variation is which.
    #[must_use]
    pub fn with_outages(mut self, at: Time, lasts: Option<Span>) -> (Self, Vec<Outage>) {
        let mut named = Vec::new();
        let mut variations = Vec::new();
        for (of, variation) in self.plan.variations.iter().enumerate() {
            for (number, server) in self.scenarios[of][0].servers.iter().enumerate() {
                let server = server.name.clone();
                let down = lasts.map_or_else(String::new, |lasts| format!(" for {lasts}"));
                let after = at.since(Time::ZERO);
                let name = format!("{}, {server} stops after {after}{down}", variation.name);
                variations.push(Variation { name, set: variation.set.clone() });
                let fault = Fault {
                    name: format!("{server} stops"),
                    part: Part::Server(number.into()),
                    active: true,
                    when: FaultSchedule::At { instants: vec![at], repair_after: lasts },
                    lines: 1,
                    hangs: false,
                    slows_to: None,
                };
                self.outages.push((of, fault));
                named.push(Outage { of, server });
            }
        }
        self.plan.variations = variations;
        // No formula knows of outages.
        self.plan.metrics.iter_mut().for_each(|metric| metric.exact = None);
        (self, named)
    }

    /// How long the runs of a variation still show how they began, for as long as `go_on` says so.
    pub fn warm_up(&self, variation: usize, go_on: &mut dyn FnMut() -> bool) -> Option<WarmUp> {
        warm_up(self.scenarios_of(variation), go_on)
    }

    /// A variation's scenarios, by rules; a server's outage is not yet in them.
    fn scenarios_of(&self, variation: usize) -> &[Scenario] {
        let of = self.outages.get(variation).map_or(variation, |(of, _)| *of);
        &self.scenarios[of]
    }

    /// Runs a unit, for as long as `go_on` says so.
    pub fn run(&self, unit: Unit, go_on: &mut dyn FnMut() -> bool) -> Option<ReplicationValues> {
        let metrics: Vec<_> = self.plan.metrics.iter().map(|metric| metric.name.clone()).collect();
        self.run_for(&metrics, unit, go_on)
    }

    /// The same, with these metrics for an outcome.
    pub(crate) fn run_for(
        &self,
        metrics: &[String],
        unit: Unit,
        go_on: &mut dyn FnMut() -> bool,
    ) -> Option<ReplicationValues> {
        let seed = u64::from(unit.replication);
        let outage = self.outages.get(unit.variation as usize);
        let scenarios = self.scenarios_of(unit.variation as usize).iter().map(|scenario| {
            let mut scenario = Scenario { seed, ..scenario.clone() };
            scenario.faults.extend(outage.map(|(_, fault)| fault.clone()));
            scenario
        });
        let (in_windows, outage) = &self.windows;
        if !in_windows.is_empty() {
            let probe = |name: &String| {
                let known =
                    in_windows.iter().find(|probe| name.contains('@') && probe.name() == *name);
                known
                    .cloned()
                    .unwrap_or_else(|| WindowedMetric { metric: name.clone(), window: None })
            };
            let probes: Vec<_> = metrics.iter().map(probe).collect();
            let measure =
                |it| simulation::measure_probes(&it, &probes, *outage, &mut (), &mut |_| go_on());
            return scenarios.map(measure).collect();
        }
        let under_all: Vec<_> =
            scenarios.map(|it| self.results(&it, go_on)).collect::<Option<_>>()?;
        let batches = 0..self.plan.batches as usize;
        let all = batches.flat_map(|batch| under_all.iter().map(move |results| &results[batch]));
        Some(all.map(|results| values_of(results, metrics)).collect())
    }

    /// The results of a run, one for each batch.
    fn results(
        &self,
        scenario: &Scenario,
        go_on: &mut dyn FnMut() -> bool,
    ) -> Option<Vec<Results>> {
        match self.plan.batches {
            1 => Some(vec![results(scenario, go_on)?]),
            batches => simulation::results_in_batches(scenario, batches, &mut |_| go_on()),
        }
    }
}

/// The values of these metrics in a run's results.
fn values_of(results: &Results, metrics: &[String]) -> Vec<Option<f64>> {
    let values = results.values();
    // Most stand in the order of the results; where one stands depends on the nodes that the rules have.
    let mut next = 0;
    let value = |name: &String| {
        let is_next = values.get(next).is_some_and(|value| value.name == *name);
        let at = if is_next { next } else { values.iter().position(|it| it.name == *name)? };
        next = at + 1;
        values[at].value
    };
    metrics.iter().map(value).collect()
}

/// The scenario with these options `--set`.
pub(super) fn load(source: Source<'_>, set: Vec<String>) -> Result<Scenario, ScenarioError> {
    let overrides = Overrides { seed: None, set };
    Ok(scenario::parse(source.name, source.text, &overrides)?.scenario)
}

/// The results of a run, for as long as `go_on` says so.
pub(super) fn results(scenario: &Scenario, go_on: &mut dyn FnMut() -> bool) -> Option<Results> {
    Some(simulation::run(scenario, &mut (), &mut |_| go_on())?.results(scenario))
}

/// The metrics of these names, and the names of all that the runs have, these first. A run of next to no length under each
/// of the rules says so before all the others are made.
fn measured(
    names: Vec<String>,
    scenarios: &[Scenario],
) -> Result<(Vec<StudyMetric>, Vec<String>), Trouble> {
    let length = Span::from_nanos(1);
    let values: Vec<_> = scenarios
        .iter()
        .flat_map(|scenario| {
            let scenario = Scenario { length, warm_up: Span::ZERO, ..scenario.clone() };
            results(&scenario, &mut || true).expect("nobody stops it").values()
        })
        .collect();
    let metric = |name: &String| {
        let found = values.iter().find(|value| value.name == *name);
        let unit = found.ok_or_else(|| no_metric(name, &values))?.unit;
        Ok(StudyMetric { name: name.clone(), unit, better: better(name), exact: None })
    };
    let measured = names.iter().map(metric).collect::<Result<_, Trouble>>()?;
    let mut known = names;
    let mut seen: BTreeSet<String> = known.iter().cloned().collect_by_insertion();
    known.extend(values.into_iter().map(|it| it.name).filter(|name| seen.insert(name.clone())));
    Ok((measured, known))
}

fn no_metric(name: &str, values: &[MetricValue]) -> Trouble {
    let known: Vec<_> = values.iter().map(|value| &value.name).collect();
    let hint = hint(name, &known, || "`faxsim metrics` lists all metrics".to_owned());
    Trouble::NoMetric(name.to_owned(), hint)
}

/// What theory knows of a metric, by one formula, under the first of the rules of each variation of which it
/// knows anything: those others make no difference to it.
fn exact(metric: &str, scenarios: &[Vec<Scenario>]) -> Option<ExactValues> {
    let known =
        scenarios.iter().map(|under_all| under_all.iter().find_map(|it| theory::exact(it, metric)));
    let known: Vec<_> = known.collect();
    let formula = known.iter().flatten().map(|(formula, _)| *formula).next()?;
    let values = known.into_iter().map(|it| it.filter(|it| it.0 == formula).map(|it| it.1));
    Some(ExactValues { formula: formula.to_owned(), values: values.collect() })
}

/// The path in an option `--set`.
pub fn path_of(option: &str) -> &str {
    option.split_once('=').map_or(option, |(path, _)| path).trim()
}

/// The variations that come of axes: each combination for which every constraint holds. Without axes
/// there is one, `as it is`. All of them `set` these options first.
pub fn variations(
    axes: &[Axis],
    combine: Combine,
    only: &[Constraint],
    set: &[String],
) -> Result<Vec<Variation>, String> {
    let mut varied = axes.iter().map(|axis| axis.path.as_str());
    if set.iter().map(|option| path_of(option)).chain(varied.clone()).any(|path| path == "seed") {
        return Err("`seed` cannot be set or varied: each replication has its own random seed (1, 2, 3 and so on)".to_owned());
    }
    if varied.any(|path| path == "rules") {
        return Err(
            "`rules` cannot be varied; compare policies with `faxsim compare --policy`".to_owned()
        );
    }
    let count = match combine {
        Combine::Cartesian => axes
            .iter()
            .try_fold(1_usize, |count, axis| count.checked_mul(axis.values.len()))
            .filter(|&count| count <= MOST_VARIATIONS)
            .ok_or_else(|| {
                format!("there are more than {MOST_VARIATIONS} variations; vary fewer values")
            })?,
        Combine::Lockstep => {
            let first = axes.first().map_or(1, |axis| axis.values.len());
            if let Some(axis) = axes.iter().find(|axis| axis.values.len() != first) {
                return Err(format!(
                    "in lockstep, all lists must have the same number of values: `{}` has {}, `{}` has {first}",
                    axis.path,
                    axis.values.len(),
                    axes[0].path,
                ));
            }
            first
        }
    };
    let mut made = Vec::new();
    for number in 0..count {
        let values = combination(axes, combine, number);
        let held = only.iter().map(|only| only.holds(&values));
        if !held.collect::<Result<Vec<_>, _>>()?.into_iter().all(|holds| holds) {
            continue;
        }
        let name = values.iter().map(|(path, value)| format!("{path}={}", unquote(value)));
        let name: Vec<_> = name.collect();
        let name = if axes.is_empty() { "as it is".to_owned() } else { name.join(", ") };
        let varied = values.iter().map(|(path, value)| format!("{path}={value}"));
        made.push(Variation { name, set: set.iter().cloned().chain(varied).collect() });
    }
    Ok(made)
}

/// The most variations of a study.
const MOST_VARIATIONS: usize = 100_000;

/// The value of each axis in the combination of this number; the last axis changes fastest.
fn combination(axes: &[Axis], combine: Combine, number: usize) -> Vec<(&str, &str)> {
    let mut left = number;
    let mut values: Vec<_> = axes
        .iter()
        .rev()
        .map(|axis| {
            let index = match combine {
                Combine::Lockstep => number,
                Combine::Cartesian => left % axis.values.len(),
            };
            left /= axis.values.len();
            (axis.path.as_str(), axis.values[index].as_str())
        })
        .collect();
    values.reverse();
    values
}

impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "replication {} of variation {}", self.replication, self.variation + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn axis(option: &str) -> Axis {
        Axis::parse(option).unwrap()
    }

    fn names(axes: &[Axis], combine: Combine, only: &[&str]) -> Result<Vec<String>, String> {
        let only: Vec<_> = only.iter().map(|text| Constraint::parse(text).unwrap()).collect();
        let made = variations(axes, combine, &only, &["title=T".to_owned()])?;
        assert!(made.iter().all(|variation| variation.set[0] == "title=T"));
        Ok(made.into_iter().map(|variation| variation.name).collect())
    }

    #[test]
    fn every_value_meets_every_other_one_or_its_neighbour_alone() {
        let axes = [axis("a.lines=1..2"), axis("load=0.5,1")];
        let all = ["a.lines=1, load=0.5", "a.lines=1, load=1", "a.lines=2, load=0.5"];
        let found = names(&axes, Combine::Cartesian, &[]).unwrap();
        assert_eq!((&found[..3], found.len()), (&all.map(str::to_owned)[..], 4));
        let found = names(&axes, Combine::Lockstep, &[]).unwrap();
        assert_eq!(found, ["a.lines=1, load=0.5", "a.lines=2, load=1"]);
        assert_eq!(names(&[], Combine::Cartesian, &[]).unwrap(), ["as it is"]);
    }

    #[test]
    fn constraints_leave_variations_out() {
        let axes = [axis("a.lines=1..3"), axis("b.lines=1..3")];
        let found = names(&axes, Combine::Cartesian, &["a.lines < b.lines", "b.lines == 3"]);
        assert_eq!(found.unwrap(), ["a.lines=1, b.lines=3", "a.lines=2, b.lines=3"]);
    }

    #[test]
    fn what_does_not_go_together_is_said() {
        let axes = [axis("a.lines=1..3"), axis("load=1,2")];
        let said = names(&axes, Combine::Lockstep, &[]).unwrap_err();
        assert_eq!(
            said,
            "in lockstep, all lists must have the same number of values: `load` has 2, `a.lines` has 3"
        );
        let many = [axis("a=1..1000"), axis("b=1..1000")];
        let said = names(&many, Combine::Cartesian, &[]).unwrap_err();
        assert_eq!(said, "there are more than 100000 variations; vary fewer values");
        let said = names(&[axis("seed=1..3")], Combine::Cartesian, &[]).unwrap_err();
        assert!(said.starts_with("`seed` cannot be set or varied"), "{said}");
    }
}
