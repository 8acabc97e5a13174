//! Executes the runs of a search along one key as a study, whose variations are the cases of all
//! values. Its journal has every metric, so that a search for another target can use it too.

use std::ops::Range;

use crate::cli::exit::{Failure, usage};
use crate::cli::study::{StudyRunner, to_failure};
use crate::experiment::capacity::candidates::{CandidateError, Candidates};
use crate::experiment::capacity::{RunObservation, RunSpec, Situation};
use crate::experiment::cases::CaseError;
use crate::experiment::criteria::Criteria;
use crate::experiment::design::{Design, WorkUnit, variations};
use crate::experiment::evaluation::RunSource;
use crate::record::capacity::SituationKind;
use crate::record::metrics::{canonical_name, offered_metric};
use crate::record::window::WindowedMetric;
use crate::scenario::Combine;

/// The metrics for the number of faxes offered, and the number taken over by another server.
const TAKEOVER_METRICS: [&str; 2] = ["offered", "takeovers"];

pub(super) struct SearchStudy {
    pub(super) design: Design,
    /// For each value, its options and the variations of each of its situations.
    values: Vec<(Vec<String>, Vec<SituationCases>)>,
    /// The most checks that a value has.
    pub(super) max_checks: usize,
}

struct SituationCases {
    kind: SituationKind,
    variations: Range<usize>,
}

impl SearchStudy {
    /// `set` holds the user's `--set` options, which `candidates` already has.
    pub(super) fn new(set: &[String], candidates: Candidates<'_>) -> Result<Self, Failure> {
        let by_value = variations(candidates.axes, Combine::Cartesian, &[], set).map_err(usage)?;
        let (mut values, mut cases, mut max_checks) = (Vec::new(), Vec::new(), 0);
        let (mut metrics, mut probes) = (Vec::new(), Vec::new());
        for index in 0..by_value.len() {
            let situations = candidates.situations(&[index]).map_err(locate_error)?;
            max_checks = max_checks.max(situations.iter().map(Situation::check_count).sum());
            let mut own = Vec::new();
            for situation in situations {
                add_measurements(&situation.criteria, &mut metrics, &mut probes);
                let first = cases.len();
                cases.extend(situation.cases.into_iter().map(|case| (index, case.outage)));
                own.push(SituationCases { kind: situation.kind, variations: first..cases.len() });
            }
            values.push((candidates.options(&[index]), own));
        }
        let metrics: Vec<_> = metrics.iter().map(String::as_str).collect();
        let policies = [candidates.loaded.scenario.rules];
        let design =
            Design::of_files(&[("", candidates.loaded.file())], by_value, &policies, 0, &metrics)
                .map_err(to_failure)?;
        let mut design = design.with_cases(cases);
        design.measure_in_windows(&probes);
        Ok(Self { design, values, max_checks })
    }

    /// Returns the variations of the value at `index`.
    pub(super) fn variations_of(&self, index: usize) -> impl Iterator<Item = usize> {
        self.values[index].1.iter().flat_map(|situation| situation.variations.clone())
    }

    fn unit_of(&self, run: &RunSpec<'_>) -> WorkUnit {
        let value = self.values.iter().find(|(options, _)| *options == run.situation.design);
        let mut situations = value.into_iter().flat_map(|(_, situations)| situations);
        let situation = situations.find(|it| it.kind == run.situation.kind);
        let variation = situation.expect("the study has every case").variations.start + run.case;
        WorkUnit { variation: variation as u32, replication: run.scenario.seed as u32 }
    }

    fn column_of(&self, metric: &str) -> Option<usize> {
        self.design.plan.metrics.iter().position(|it| it.name == metric)
    }
}

/// The error of a scenario names its place in the file, and the option that caused it.
fn locate_error(error: CandidateError) -> Failure {
    match *error.cause {
        CaseError::Scenario(error) => error.into(),
        cause => usage(cause),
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
        if !metrics.iter().any(|name| canonical_name(name) == canonical_name(&metric)) {
            metrics.push(metric);
        }
    }
    for probe in criteria.checked_probes() {
        if !probes.contains(probe) {
            probes.push(probe.clone());
        }
    }
}

/// Executes runs through the journal of a [`SearchStudy`].
pub(super) struct StudyExecutor<'a> {
    study: &'a SearchStudy,
    runner: StudyRunner<'a>,
    /// The sums of [`TAKEOVER_METRICS`] at the largest value.
    takeover_sums: [f64; 2],
}

impl<'a> StudyExecutor<'a> {
    pub(super) const fn new(study: &'a SearchStudy, runner: StudyRunner<'a>) -> Self {
        Self { study, runner, takeover_sums: [0.0; 2] }
    }

    /// Returns the fraction of the faxes that another server takes over at the largest value.
    pub(super) fn takeover_fraction(&self) -> f64 {
        let [offered, taken_over] = self.takeover_sums;
        taken_over / offered.max(1.0)
    }
}

impl RunSource<RunSpec<'_>, RunObservation, Failure> for StudyExecutor<'_> {
    fn fetch(
        &mut self,
        status: &str,
        runs: &[RunSpec<'_>],
    ) -> Result<Vec<RunObservation>, Failure> {
        let study = self.study;
        let units: Vec<_> = runs.iter().map(|run| study.unit_of(run)).collect();
        status.clone_into(&mut self.runner.status);
        self.runner.run_units(&units)?;
        let mut observations = Vec::new();
        for (run, unit) in runs.iter().zip(units) {
            // The study has one policy and no batches, so an outcome has a single row.
            let row = self.runner.journal.outcome(unit)?.swap_remove(0);
            let value_of = |metric: &str| row[study.column_of(metric)?];
            if study.values.last().is_some_and(|(options, _)| *options == run.situation.design) {
                for (sum, metric) in self.takeover_sums.iter_mut().zip(TAKEOVER_METRICS) {
                    *sum += value_of(metric).unwrap_or(0.0);
                }
            }
            let probes = run.situation.criteria.probes.iter();
            observations
                .push(RunObservation::of_probes(probes.map(|it| value_of(&it.name())).collect()));
        }
        Ok(observations)
    }
}
