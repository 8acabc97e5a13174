//! Executes the runs of a search along one key as a study, whose variations are the
//! values. Its journal has every metric, so that a search for another target can use it too.

use std::slice;

use crate::analysis::busy_signals::BusySignalMetrics;
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::design::{Design, WorkUnit, variations};
use crate::analysis::experiment::run_source::{KeyedRun as _, Measured, RunSource, ShouldContinue};
use crate::analysis::store::RunStore;
use crate::analysis::store::saved_runs::RunSubject;
use crate::analysis::store::study::{Simulator, StudyRuns};
use crate::base::ordering::CompactMap;
use crate::record::metrics::offered_metric;
use crate::record::study::ReplicationValues;
use crate::record::window::WindowedMetric;
use crate::scenario::Combine;
use crate::scenario::canonical_metric_name;
use crate::sizing::capacity::candidates::{CandidateError, Candidates};
use crate::sizing::capacity::{RunObservation, RunSpec, Situation};
use crate::sizing::cases::CaseError;
use crate::sizing::cases::criteria::Criteria;

/// The metrics for the number of faxes offered, and the number taken over by another server.
const TAKEOVER_METRICS: [&str; 2] = ["offered", "takeovers"];

pub(super) struct SearchStudy {
    pub(super) design: Design,
    /// The `--set` options of each value.
    values: Vec<Vec<String>>,
    /// The most checks that a value has.
    pub(super) max_checks: usize,
    /// The probes of all values, by their names.
    probes: CompactMap<String, WindowedMetric>,
    pub(super) busy_signals: BusySignalMetrics,
}

impl SearchStudy {
    pub(super) fn new(candidates: Candidates<'_>) -> Result<Self, AnalysisError> {
        let by_value =
            variations(candidates.axes, Combine::Cartesian, &[], candidates.loaded.overrides())
                .map_err(invalid)?;
        let mut values = Vec::new();
        let mut max_checks = 0;
        let (mut metrics, mut probes) = (Vec::new(), Vec::new());
        for index in 0..by_value.len() {
            let situations = candidates.situations(&[index]).map_err(locate_error)?;
            max_checks = max_checks.max(situations.iter().map(Situation::check_count).sum());
            for situation in situations {
                add_measurements(&situation.criteria, &mut metrics, &mut probes);
            }
            values.push(candidates.options(&[index]));
        }
        let metrics: Vec<_> = metrics.iter().map(String::as_str).collect();
        let policies = [candidates.loaded.scenario.policy];
        let mut design =
            Design::of_files(&[("", candidates.loaded.file())], by_value, &policies, 0, &metrics)?;
        design.measure_in_windows(&probes);
        let (_, targets) = &candidates.requirements.situations(candidates.loaded)?[0];
        let busy_signals = BusySignalMetrics::new(
            targets.claims.iter().map(|claim| &*claim.measure),
            &candidates.loaded.scenario,
        );
        design.request_extra_metrics(busy_signals.metrics());
        let probes = probes.into_iter().map(|probe| (probe.name(), probe)).collect();
        Ok(Self { design, values, max_checks, probes, busy_signals })
    }

    fn unit_of(&self, run: &RunSpec<'_>) -> WorkUnit {
        let value = self.values.iter().position(|options| *options == run.situation.design);
        let variation = value.expect("the study has every value");
        WorkUnit { variation: variation as u32, replication: run.scenario.seed as u32 }
    }

    fn probe_named(&self, name: &String) -> WindowedMetric {
        self.probes
            .get(name)
            .cloned()
            .unwrap_or_else(|| WindowedMetric { metric: name.clone(), window: None })
    }

    fn column_of(&self, metric: &str) -> Option<usize> {
        self.design.plan.metrics.iter().position(|it| it.name == metric)
    }
}

/// The error of a scenario names its place in the file, and the option that caused it.
fn locate_error(error: CandidateError) -> AnalysisError {
    match *error.cause {
        CaseError::Scenario(error) => error.into(),
        cause => invalid(cause),
    }
}

/// Adds what `criteria` need to the `metrics` of the whole run and to the `probes`, without duplicates.
fn add_measurements(
    criteria: &Criteria,
    metrics: &mut Vec<String>,
    probes: &mut Vec<WindowedMetric>,
) {
    let targets = criteria.claims.iter().map(|claim| claim.measure.clone());
    let offered = criteria.claims.iter().map(|claim| offered_metric(&claim.measure));
    let measured = criteria.checked_probes().iter().map(|probe| probe.metric.clone());
    for metric in targets.chain(TAKEOVER_METRICS.map(str::to_owned)).chain(offered).chain(measured)
    {
        if !metrics.iter().any(|name| canonical_metric_name(name) == canonical_metric_name(&metric))
        {
            metrics.push(metric);
        }
    }
    for probe in criteria.checked_probes() {
        if !probes.contains(probe) {
            probes.push(probe.clone());
        }
    }
}

/// Supplies a search from the journal of its study. A new run also goes into the store's log, where
/// the explanations and the page find it.
pub(super) struct JournalRuns<'a> {
    pub(super) study: SearchStudy,
    pub(super) runs: StudyRuns<'a>,
    /// The sums of [`TAKEOVER_METRICS`] at the largest value.
    pub(super) takeover_sums: [f64; 2],
}

/// The runs that a search asks for at once, and their units.
struct Batch<'b> {
    study: &'b SearchStudy,
    store: &'b RunStore,
    runs: &'b [RunSpec<'b>],
    units: &'b [WorkUnit],
    /// The units that the journal lacks. Any other is simulated only to check it.
    new_units: Vec<WorkUnit>,
}

impl Batch<'_> {
    fn run_of(&self, unit: WorkUnit) -> &RunSpec<'_> {
        let index = self.units.iter().position(|listed| *listed == unit);
        &self.runs[index.expect("only these units are run")]
    }
}

impl Simulator for Batch<'_> {
    fn simulate(
        &self,
        unit: WorkUnit,
        metrics: &[String],
        should_continue: ShouldContinue<'_>,
    ) -> Result<ReplicationValues, AnalysisError> {
        let run = self.run_of(unit);
        let mut run = RunSpec { scenario: run.scenario.clone(), ..*run };
        let probes: Vec<_> = metrics.iter().map(|name| self.study.probe_named(name)).collect();
        run.scenario.measure_also(metrics);
        let Measured { value: (value, row), is_exact } =
            Measured::by(|| run.simulate_with(&probes, should_continue))?;
        let case = run.case_key();
        if self.new_units.contains(&unit) && self.store.find(&case, &run).is_none() {
            self.store.keep(&case, &run, &Measured { value, is_exact })?;
        }
        Ok(vec![row])
    }

    fn subject(&self, unit: WorkUnit) -> RunSubject {
        RunSubject::of(slice::from_ref(&self.run_of(unit).scenario))
    }
}

impl RunSource<RunSpec<'_>, RunObservation, AnalysisError> for JournalRuns<'_> {
    fn fetch(
        &mut self,
        status: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<Measured<RunObservation>>, AnalysisError> {
        let study = &self.study;
        let units: Vec<_> = runs.iter().map(|run| study.unit_of(run)).collect();
        let store = self.runs.store;
        let new_units = self.runs.missing(&units);
        let batch = Batch { study, store, runs, units: &units, new_units };
        self.runs.complete(&units, ["replications", status], &batch)?;
        for (run, unit) in runs.iter().zip(&units) {
            store.note_run_from_journal(run, !batch.new_units.contains(unit));
        }
        let mut observations = Vec::new();
        for (run, unit) in runs.iter().zip(units) {
            let Measured { value: row, is_exact } = self.runs.row(unit)?;
            let value_of = |metric: &str| row[study.column_of(metric)?];
            if study.values.last() == Some(&run.situation.design) {
                for (sum, metric) in self.takeover_sums.iter_mut().zip(TAKEOVER_METRICS) {
                    *sum += value_of(metric).unwrap_or(0.0);
                }
            }
            let values = run.situation.criteria.probes.iter().map(|probe| value_of(&probe.name()));
            observations
                .push(Measured { value: RunObservation::of_probes(values.collect()), is_exact });
        }
        Ok(observations)
    }
}
