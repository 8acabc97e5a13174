//! The design of a study: its variations (sets of changes to the scenario), policies and metrics,
//! and the units of work into which it is split. This module does no I/O.

use std::{fmt, mem};

use super::backlog::BacklogSeries;
use super::error::StudyError;
use super::peak_hours::PeakHours;
use super::saved_version::{SavedVersion, pair_with_saved};
use super::source::Source;
use super::theory;
use super::warm_up::{WarmUp, warm_up};
use crate::base::ordering::{CompactSet, StableSort as _};
use crate::migrate::words;
use crate::record::Results;
use crate::record::alternatives::Alternative;
use crate::record::metrics::{MetricValue, better, percentile_level, weight_of};
use crate::record::run_details::FirstRun;
use crate::record::run_row::RunRow;
use crate::record::study::{ExactValues, StudyMetric, StudyPlan, Variation};
use crate::record::study_targets::StudyTarget;
use crate::record::window::WindowedMetric;
use crate::scenario::canonical_metric_name;
use crate::scenario::content_hash::{SimulatedSite, SiteWithoutProtocol, hash_of};
use crate::scenario::fault_odds::FaultOdds;
use crate::scenario::{Axis, Combine, Constraint, Scenario, ScenarioFile, hint, unquote};
use crate::simulation::{self, RunStopped};

/// A study that is ready to run: all of its scenarios have been parsed and validated.
#[derive(Clone, Debug)]
pub struct Design {
    /// The variations, policies and metrics to compare.
    pub(crate) plan: StudyPlan,
    /// The names of all values that the runs produce. Their order does not depend on the request.
    pub(crate) columns: Vec<String>,
    /// Those of the `columns` that the study reads. These are the plan's metrics, followed by any extra ones.
    pub(crate) requested: Vec<String>,
    /// Indexed by variation, then by policy.
    scenarios: Vec<Vec<Scenario>>,
    /// After [`Self::measure_peak_hours`], those of each variation.
    peak_hours: Vec<PeakHours>,
    /// After [`Self::against`], the runs of the first policy in each variation.
    saved: Vec<SavedVersion>,
}

/// The unit of work: one replication of one variation under all policies, with common random
/// numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct WorkUnit {
    /// The index of the variation.
    pub variation: u32,
    /// The replication number, counted from 1. It is also the random seed.
    pub replication: u32,
}

impl Design {
    /// Parses every scenario of the study and checks that its runs produce `metrics`. `policies` names
    /// the policies to run, and `baseline` is the index of the policy with which the others are
    /// compared.
    pub fn new(
        source: Source<'_>,
        variations: Vec<Variation>,
        policies: &[&str],
        baseline: usize,
        metrics: &[&str],
    ) -> Result<Self, StudyError> {
        Self::of_files(
            &[("", ScenarioFile::new(source.name, source.text))],
            variations,
            policies,
            baseline,
            metrics,
        )
    }

    /// Like [`Self::new`]. If there are several named `files`, each variation names one of them.
    pub(crate) fn of_files(
        files: &[(&str, ScenarioFile<'_>)],
        variations: Vec<Variation>,
        policies: &[&str],
        baseline: usize,
        metric_names: &[&str],
    ) -> Result<Self, StudyError> {
        let metrics: Vec<_> = metric_names.iter().map(|name| canonical_metric_name(name)).collect();
        let names = policies.iter().map(|&policy| policy.to_owned()).collect();
        let mut plan =
            StudyPlan { variations, policies: names, baseline, metrics: Vec::new(), batches: 1 };
        // The first variation with each file and set of servers shows which metrics there are.
        let mut scenarios = Vec::new();
        let mut samples = Vec::new();
        let mut sampled_sites = CompactSet::new();
        for (index, variation) in plan.variations.iter().enumerate() {
            let file =
                files.iter().find(|(name, _)| files.len() > 1 && variation.file() == Some(name));
            let (name, source) = file.unwrap_or(&files[0]);
            let mut by_policy = Vec::new();
            for policy in 0..plan.policies.len() {
                let mut set = variation.set[usize::from(file.is_some())..].to_vec();
                set.push(format!("policy={}", plan.policy(index, policy)));
                let mut scenario = source.load(set)?.scenario;
                // A run produces a parameterized metric, such as `within(10 min)`, only if its
                // scenario lists that metric.
                scenario.study.metrics = Some(metrics.clone());
                by_policy.push(scenario);
            }
            let servers: Vec<_> = by_policy[0].servers.iter().map(|it| it.name.clone()).collect();
            if sampled_sites.insert((name, servers)) {
                samples.extend_from_slice(&by_policy);
            }
            scenarios.push(by_policy);
        }
        // All alternatives share the longest default length.
        let lengths = scenarios.iter().flatten().filter(|scenario| scenario.has_default_length());
        let lengths: CompactSet<_> = lengths.map(|scenario| scenario.length).collect();
        if let Some(&longest) = lengths.iter().max().filter(|_| lengths.len() > 1) {
            let files: Vec<_> =
                files.iter().map(|(name, file)| (*name, file.with_min_length(longest))).collect();
            return Self::of_files(&files, plan.variations, policies, baseline, metric_names);
        }
        let (mut metrics, columns) = if scenarios.is_empty() {
            Default::default()
        } else {
            resolve_metrics(&metrics, &samples)?
        };
        for metric in &mut metrics {
            metric.exact = analytic_values(&metric.name, &scenarios);
        }
        let requested = metrics.iter().map(|metric| metric.name.clone()).collect();
        plan.metrics = metrics;
        Ok(Self { plan, columns, requested, scenarios, peak_hours: Vec::new(), saved: Vec::new() })
    }

    /// Requests `metrics` in addition to those of the plan. They are measured but not compared.
    /// Names that the runs do not produce are ignored.
    pub(crate) fn request_extra_metrics<'m>(
        &mut self,
        metrics: impl IntoIterator<Item = &'m String>,
    ) {
        for metric in metrics {
            if self.columns.contains(metric) && !self.requested.contains(metric) {
                self.requested.push(metric.clone());
            }
        }
    }

    /// Lets the runs also measure `targets` in the peak hours of their variation, and counts those hours. A
    /// batch is too short to have any.
    pub(crate) fn measure_peak_hours(&mut self, targets: &mut [StudyTarget]) {
        if self.plan.batches > 1 {
            return;
        }
        let mut metrics: Vec<_> = targets.iter().map(|target| target.metric.as_str()).collect();
        metrics.retain(|&metric| self.columns.iter().any(|name| name == metric));
        self.peak_hours = vec![PeakHours::default(); self.scenarios.len()];
        for (hours, by_policy) in self.peak_hours.iter_mut().zip(&self.scenarios) {
            hours.add(&by_policy[0], &metrics);
        }
        for target in targets {
            let counts = self.peak_hours.iter().map(|hours| hours.count(&target.metric));
            target.peak_hours = counts.max().unwrap_or(0);
            for column in target.peak_columns().into_iter().flatten() {
                if !self.columns.contains(&column) {
                    self.columns.push(column);
                }
            }
        }
    }

    /// Compares each policy with a version that is not simulated. `saved` has its runs for each variation and
    /// policy, in the order of [`Self::all_scenarios`].
    pub(crate) fn against(self, saved: Vec<SavedVersion>) -> Self {
        let policy_count = self.plan.policies.len();
        let peak_hours =
            self.peak_hours.iter().flat_map(|hours| vec![hours.clone(); policy_count]).collect();
        let scenarios =
            self.all_scenarios().into_iter().map(|scenario| vec![scenario.clone(); 2]).collect();
        Self { plan: pair_with_saved(&self.plan), scenarios, peak_hours, saved, ..self }
    }

    /// Returns the number of runs of the saved baseline, if there is one.
    pub(crate) fn saved_replications(&self) -> Option<u32> {
        self.saved.iter().map(|version| version.runs.len() as u32).min()
    }

    /// Returns the scenarios that one replication of all variations simulates.
    pub(crate) fn scenarios_to_simulate(&self) -> impl Iterator<Item = &Scenario> {
        self.scenarios
            .iter()
            .flat_map(|by_policy| &by_policy[usize::from(!self.saved.is_empty())..])
    }

    /// Returns the replications that cover every random fault which the `most` would cover.
    pub(crate) fn runs_to_cover_faults(&self, most: u32) -> u32 {
        let odds = self.scenarios_to_simulate().map(FaultOdds::of);
        odds.map(|odds| odds.runs_to_cover(most)).max().unwrap_or(0)
    }

    /// Returns the replications that the study's percentiles need. If runs differ much, one in a hundred can have
    /// all faxes beyond the 99th.
    pub(crate) fn runs_for_percentiles(&self) -> u32 {
        let has_uneven_runs = |scenario: &Scenario| {
            scenario.has_day_variation()
                || scenario.has_random_surges()
                || FaultOdds::of(scenario).runs_to_cover(u32::MAX) > 0
        };
        if !self.scenarios_to_simulate().any(has_uneven_runs) {
            return 0;
        }
        let names = self.plan.metrics.iter().map(|metric| metric.name.as_str());
        let levels = names.filter_map(percentile_level);
        levels.map(|level| (1.0 / (1.0 - level)).round() as u32).max().unwrap_or(0)
    }

    /// Estimates the warm-up period of a variation from pilot runs. Fails if `should_continue` cancels
    /// them.
    pub fn warm_up(
        &self,
        variation: usize,
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<WarmUp, RunStopped> {
        warm_up(self.scenarios_of(variation), should_continue)
    }

    /// Returns a variation's scenarios, one for each policy.
    pub(crate) fn scenarios_of(&self, variation: usize) -> &[Scenario] {
        &self.scenarios[variation]
    }

    /// Returns the scenario of a variation under a policy.
    pub(crate) fn scenario(&self, variation: usize, policy: usize) -> &Scenario {
        &self.scenarios_of(variation)[policy]
    }

    /// Returns the scenario of every variation under every policy.
    pub(crate) fn all_scenarios(&self) -> Vec<&Scenario> {
        self.scenarios.iter().flatten().collect()
    }

    /// Returns the runs that take the place of `alternative`, if it is a saved version.
    fn saved_version(&self, alternative: Alternative) -> Option<&SavedVersion> {
        if alternative.policy == 0 { self.saved.get(alternative.variation) } else { None }
    }

    fn alternatives(&self) -> impl Iterator<Item = Alternative> {
        let policies = 0..self.plan.policies.len();
        (0..self.scenarios.len()).flat_map(move |variation| {
            policies.clone().map(move |policy| Alternative { variation, policy })
        })
    }

    /// Returns a hash of all that the study simulates.
    pub(crate) fn content_hash(&self) -> String {
        hash_of(&[&self.content_hashes()])
    }

    /// Returns a hash of what is simulated for each of [`Self::all_scenarios`].
    fn content_hashes(&self) -> Vec<String> {
        let mut hashes = Vec::new();
        for alternative in self.alternatives() {
            let site = SimulatedSite(self.scenario(alternative.variation, alternative.policy));
            hashes.push(hash_of(&[&site, &self.saved_version(alternative), &self.plan.batches]));
        }
        hashes
    }

    /// Returns the key of the runs of each of [`Self::all_scenarios`] that measure `columns`.
    pub(crate) fn case_keys(&self, columns: &[String]) -> Vec<String> {
        let columns_hash = hash_of(&[&columns]);
        let mut keys = Vec::new();
        for (variation, by_policy) in
            self.content_hashes().chunks(self.plan.policies.len()).enumerate()
        {
            let (_, probes) = self.peak_probes(variation, columns);
            keys.extend(
                by_policy.iter().map(|content| hash_of(&[content, &columns_hash, &probes])),
            );
        }
        keys
    }

    /// Returns the indices of those of `columns` that are peak hours of `variation`, and their probes.
    fn peak_probes(
        &self,
        variation: usize,
        columns: &[String],
    ) -> (Vec<usize>, Vec<WindowedMetric>) {
        let peak_hours = self.peak_hours.get(variation).cloned().unwrap_or_default();
        peak_hours.into_probes(self.scenario(variation, 0), columns)
    }

    /// Returns a hash for each of [`Self::all_scenarios`], which every version of its protocol shares.
    /// It is empty for a saved version, which is no baseline for a further study.
    pub(crate) fn site_hashes(&self) -> Vec<String> {
        let mut hashes = Vec::new();
        for by_policy in &self.scenarios {
            for (policy, scenario) in by_policy.iter().enumerate() {
                let is_saved = policy == 0 && !self.saved.is_empty();
                let hash = || hash_of(&[&SiteWithoutProtocol(scenario), &self.plan.batches]);
                hashes.push(if is_saved { String::new() } else { hash() });
            }
        }
        hashes
    }

    /// Runs `unit` and returns the values of the plan's metrics. Fails if `should_continue`
    /// cancels the run.
    pub fn run(
        &self,
        unit: WorkUnit,
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<Vec<Vec<Option<f64>>>, RunStopped> {
        let metrics = &self.requested[..self.plan.metrics.len()];
        let mut by_policy = Vec::new();
        for policy in 0..self.plan.policies.len() {
            let alternative = Alternative { variation: unit.variation as usize, policy };
            by_policy.push(self.run_alternative(
                alternative,
                unit.replication,
                metrics,
                should_continue,
            )?);
        }
        let mut values = Vec::new();
        for batch in 0..self.plan.batches as usize {
            values.extend(by_policy.iter_mut().map(|rows| mem::take(&mut rows[batch].numbers)));
        }
        Ok(values)
    }

    /// Makes one `replication` of `alternative`, and returns the values of `columns` in each batch.
    pub(crate) fn run_alternative(
        &self,
        alternative: Alternative,
        replication: u32,
        columns: &[String],
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<Vec<RunRow>, RunStopped> {
        if let Some(saved) = self.saved_version(alternative) {
            return Ok(saved.rows(replication, columns));
        }
        let mut scenario = self.scenario(alternative.variation, alternative.policy).clone();
        scenario.seed = replication.into();
        scenario.measure_also(columns);
        let (peak_columns, probes) = self.peak_probes(alternative.variation, columns);
        if probes.is_empty() {
            let batches = self.run_batches(&scenario, should_continue)?;
            return Ok(batches.iter().map(|results| metric_values(results, columns)).collect());
        }
        let (results, peak_values) =
            simulation::run_with_probes(&scenario, &probes, &mut |_| should_continue())?;
        let mut row = metric_values(&results, columns);
        for (&column, value) in peak_columns.iter().zip(peak_values.cells()) {
            row.fill(column, value);
        }
        Ok(vec![row])
    }

    /// Makes the first run of `alternative`. Returns its course, and the values of the plan's metrics.
    /// The course includes the history of the site's state if the alternative is among the `animated`.
    pub(crate) fn first_run(
        &self,
        alternative: Alternative,
        animated: &[Alternative],
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<(FirstRun, RunRow), RunStopped> {
        let scenario = Scenario {
            seed: 1,
            ..self.scenario(alternative.variation, alternative.policy).clone()
        };
        let measured = scenario.measured_window();
        let mut backlogs = (BacklogSeries::new(measured), BacklogSeries::fine(measured));
        let progress = &mut |_| should_continue();
        let run = if animated.contains(&alternative) {
            simulation::results_with_state_history(&scenario, &mut backlogs, progress)
        } else {
            simulation::results_with_time_series(&scenario, &mut backlogs, progress)
                .map(|(results, series)| (results, series, None))
        };
        let (results, series, history) = run?;
        let values = metric_values(&results, &self.requested[..self.plan.metrics.len()]);
        let start = scenario.start.since_monday();
        let (backlog, fine_backlog) = backlogs;
        let backlog = backlog.finish();
        let outage_course = fine_backlog.into_outage_course(&results.record);
        let outages = series.outages;
        Ok((
            FirstRun { alternative, start, measured, backlog, outages, outage_course, history },
            values,
        ))
    }

    /// Runs `scenario` and returns one set of results for each batch. The batches are the
    /// consecutive periods into which a run is divided for the method of batch means.
    fn run_batches(
        &self,
        scenario: &Scenario,
        should_continue: &mut dyn FnMut() -> bool,
    ) -> Result<Vec<Results>, RunStopped> {
        match self.plan.batches {
            1 => Ok(vec![run_scenario(scenario, should_continue)?]),
            batches => {
                simulation::results_in_batches(scenario, batches, &mut |_| should_continue())
            }
        }
    }
}

impl Scenario {
    /// Lets a run produce those of `metrics` that have a parameter, such as `within(10 min)`. A folder
    /// keeps the columns of the command that started it.
    pub(crate) fn measure_also(&mut self, metrics: &[String]) {
        let with_parameter = metrics.iter().filter(|name| name.ends_with(')'));
        self.study.metrics.get_or_insert_default().extend(with_parameter.cloned());
    }
}

/// Looks up the value of each of `metrics` in a run's results.
fn metric_values(results: &Results, metrics: &[String]) -> RunRow {
    results.row(&metrics.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Runs `scenario` and returns its results. Fails if `should_continue` cancels the run.
pub(super) fn run_scenario(
    scenario: &Scenario,
    should_continue: &mut dyn FnMut() -> bool,
) -> Result<Results, RunStopped> {
    Ok(simulation::try_run(scenario, &mut (), &mut |_| should_continue())?.results(scenario))
}

/// Looks up the metrics called `names`. Also returns the names of all available metrics. `scenarios` has one for
/// each policy.
fn resolve_metrics(
    names: &[String],
    scenarios: &[Scenario],
) -> Result<(Vec<StudyMetric>, Vec<String>), StudyError> {
    let mut values = Vec::new();
    for scenario in scenarios {
        let results = simulation::initial_results(scenario)
            .map_err(|stopped| stopped.into_limit_error().expect("nothing cancels this run"))?;
        values.extend(results.values());
    }
    let weights: Vec<_> = values.iter().filter_map(|value| weight_of(&value.name)).collect();
    let metric = |name: &String| {
        let found = values.iter().find(|value| value.name == *name);
        let unit = found.map(|value| value.unit).or(weights.contains(name).then_some("1"));
        let unit = unit.ok_or_else(|| unknown_metric_error(name, &values))?;
        Ok(StudyMetric { name: name.clone(), unit, better: better(name), exact: None })
    };
    let study_metrics = names.iter().map(metric).collect::<Result<_, StudyError>>()?;
    let mut listed = CompactSet::new();
    let mut all_names: Vec<_> = values.into_iter().map(|value| value.name).chain(weights).collect();
    all_names.retain(|name| listed.insert(name.clone()));
    // The request decides the order of the metrics that have a parameter.
    all_names.stable_sort_by_key(|name| name.ends_with(')').then(|| name.clone()));
    Ok((study_metrics, all_names))
}

fn unknown_metric_error(name: &str, values: &[MetricValue]) -> StudyError {
    if let Some(metric) = crate::record::metrics::name_for_term(name) {
        return StudyError::NoMetric(name.to_owned(), format!("did you mean `{metric}`?"));
    }
    let names: Vec<_> = values.iter().map(|value| &value.name).collect();
    let hint = hint(name, &names, || "`faxsim metrics` lists all metrics".to_owned());
    StudyError::NoMetric(name.to_owned(), hint)
}

/// Returns the analytic value of `metric` for each variation, or `None` if no formula applies to
/// any of them. A variation's value comes from the first policy to which a formula applies; any
/// other such policy would give the same value. The result can name only one formula, the first one
/// found, so variations that need a different formula get no value.
fn analytic_values(metric: &str, scenarios: &[Vec<Scenario>]) -> Option<ExactValues> {
    // For each variation, `(formula name, value)` if a formula applies.
    let solutions =
        scenarios.iter().map(|by_policy| by_policy.iter().find_map(|it| theory::exact(it, metric)));
    let solutions: Vec<_> = solutions.collect();
    let formula = solutions.iter().flatten().map(|(formula, _)| *formula).next()?;
    let values = solutions.into_iter().map(|it| it.filter(|it| it.0 == formula).map(|it| it.1));
    Some(ExactValues { formula: formula.to_owned(), values: values.collect() })
}

/// Returns the key path of a `--set` option, which is the text before `=`.
pub(crate) fn path_of(option: &str) -> &str {
    option.split_once('=').map_or(option, |(path, _)| path).trim()
}

/// Expands `axes`, each a scenario key with a list of values, into variations: one for each
/// combination of values that satisfies all `constraints`. Without axes, the result is a single
/// variation named `as it is`. Every variation applies the `--set` options in `set` first.
pub(crate) fn variations(
    axes: &[Axis],
    combine: Combine,
    constraints: &[Constraint],
    set: &[String],
) -> Result<Vec<Variation>, String> {
    let mut varied_paths = axes.iter().map(|axis| axis.path.as_str());
    if set
        .iter()
        .map(|option| path_of(option))
        .chain(varied_paths.clone())
        .any(|path| path == "seed")
    {
        return Err("`seed` cannot be set or varied: each replication has its own random seed (1, 2, 3 and so on)".to_owned());
    }
    if varied_paths.any(|path| words::KEYS.today(path) == "policy") {
        return Err("the policy cannot be varied; compare policies with `faxsim compare --policy`"
            .to_owned());
    }
    let count = match combine {
        Combine::Cartesian => axes
            .iter()
            .try_fold(1_usize, |count, axis| count.checked_mul(axis.values.len()))
            .filter(|&count| count <= MAX_VARIATIONS)
            .ok_or_else(|| {
                format!("there are more than {MAX_VARIATIONS} variations; vary fewer values")
            })?,
        Combine::Lockstep => {
            let first_len = axes.first().map_or(1, |axis| axis.values.len());
            if let Some(axis) = axes.iter().find(|axis| axis.values.len() != first_len) {
                return Err(format!(
                    "in lockstep, all lists must have the same number of values: `{}` has {}, `{}` has {first_len}",
                    axis.path,
                    axis.values.len(),
                    axes[0].path,
                ));
            }
            first_len
        }
    };
    let mut variations = Vec::new();
    for index in 0..count {
        let values = combination(axes, combine, index);
        let satisfied = constraints.iter().map(|constraint| constraint.holds(&values));
        if !satisfied.collect::<Result<Vec<_>, _>>()?.into_iter().all(|holds| holds) {
            continue;
        }
        let name_parts = values.iter().map(|(path, value)| format!("{path}={}", unquote(value)));
        let name_parts: Vec<_> = name_parts.collect();
        let name = if axes.is_empty() { "as it is".to_owned() } else { name_parts.join(", ") };
        let varied_options = values.iter().map(|(path, value)| format!("{path}={value}"));
        variations
            .push(Variation { name, set: set.iter().cloned().chain(varied_options).collect() });
    }
    Ok(variations)
}

const MAX_VARIATIONS: usize = 100_000;

/// Returns the path and value of each axis in combination `number`. The last axis changes fastest.
fn combination(axes: &[Axis], combine: Combine, number: usize) -> Vec<(&str, &str)> {
    let mut remaining = number;
    let mut values: Vec<_> = axes
        .iter()
        .rev()
        .map(|axis| {
            let index = match combine {
                Combine::Lockstep => number,
                Combine::Cartesian => remaining % axis.values.len(),
            };
            remaining /= axis.values.len();
            (axis.path.as_str(), axis.values[index].as_str())
        })
        .collect();
    values.reverse();
    values
}

impl fmt::Display for WorkUnit {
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

    /// Returns the names of the variations that `axes` expand to. Also checks that each variation
    /// starts with the common `--set` option.
    fn variation_names(
        axes: &[Axis],
        combine: Combine,
        constraints: &[&str],
    ) -> Result<Vec<String>, String> {
        let constraints: Vec<_> =
            constraints.iter().map(|text| Constraint::parse(text).unwrap()).collect();
        let expanded = variations(axes, combine, &constraints, &["title=T".to_owned()])?;
        assert!(expanded.iter().all(|variation| variation.set[0] == "title=T"));
        Ok(expanded.into_iter().map(|variation| variation.name).collect())
    }

    #[test]
    fn axes_combine_as_cartesian_product_or_in_lockstep() {
        let axes = [axis("a.lines=1..2"), axis("load=0.5,1")];
        let expected = ["a.lines=1, load=0.5", "a.lines=1, load=1", "a.lines=2, load=0.5"];
        let found = variation_names(&axes, Combine::Cartesian, &[]).unwrap();
        assert_eq!((&found[..3], found.len()), (&expected.map(str::to_owned)[..], 4));
        let found = variation_names(&axes, Combine::Lockstep, &[]).unwrap();
        assert_eq!(found, ["a.lines=1, load=0.5", "a.lines=2, load=1"]);
        assert_eq!(variation_names(&[], Combine::Cartesian, &[]).unwrap(), ["as it is"]);
    }

    #[test]
    fn constraints_filter_variations() {
        let axes = [axis("a.lines=1..3"), axis("b.lines=1..3")];
        let found =
            variation_names(&axes, Combine::Cartesian, &["a.lines < b.lines", "b.lines == 3"]);
        assert_eq!(found.unwrap(), ["a.lines=1, b.lines=3", "a.lines=2, b.lines=3"]);
    }

    #[test]
    fn invalid_axes_are_rejected_with_their_key_or_the_limit() {
        let axes = [axis("a.lines=1..3"), axis("load=1,2")];
        let message = variation_names(&axes, Combine::Lockstep, &[]).unwrap_err();
        assert!(message.contains("`load`") && message.contains("`a.lines`"), "{message}");
        let large_axes = [axis("a=1..1000"), axis("b=1..1000")];
        let message = variation_names(&large_axes, Combine::Cartesian, &[]).unwrap_err();
        assert!(message.contains("100000"), "{message}");
        let message = variation_names(&[axis("seed=1..3")], Combine::Cartesian, &[]).unwrap_err();
        assert!(message.contains("`seed`"), "{message}");
    }
}
