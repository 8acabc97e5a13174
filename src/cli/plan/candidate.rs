//! Evaluates one candidate value of `--choose`. Its runs belong to a study and are stored in the
//! study's journal, the file of per-run results, so that no run is executed twice.

use crate::cli::exit::Failure;
use crate::cli::study::StudyRunner;
use crate::experiment::criteria::Criteria;
use crate::experiment::design::WorkUnit;
use crate::experiment::sampling;
use crate::experiment::sizing::Search;
use crate::record::sizing::{SizingTrial, TargetVerdict};
use crate::record::window::WindowedMetric;
use crate::scenario::MetricClaim;
use crate::statistics::interval::{self, DEFAULT_CONFIDENCE};

/// The metrics for the number of faxes offered, and the number taken over by another server.
pub(super) const TAKEOVER_METRICS: [&str; 2] = ["offered", "takeovers"];

/// A case in which a candidate value must meet the targets, as one variation of the study. With
/// `--survive-server`, a value has one case for each server that may fail. Otherwise it has a
/// single case.
#[derive(Clone, Debug)]
pub(super) struct CandidateCase {
    pub(super) variation: u32,
    /// The server that fails in this variation, if any.
    pub(super) failed_server: Option<String>,
}

/// The runs of one candidate value.
pub(super) struct CandidateRuns<'a> {
    cases: &'a [CandidateCase],
    criteria: &'a Criteria,
    /// Each run holds the values of the probes (the metrics that `criteria` needs), followed by
    /// those of [`TAKEOVER_METRICS`].
    test: sampling::SequentialTest<'a, Vec<Option<f64>>>,
}

impl<'a> CandidateRuns<'a> {
    /// Runs all `cases` until it is clear whether the candidate meets the targets, or until the
    /// replication limit is reached.
    pub(super) fn evaluate(
        runner: &mut StudyRunner<'_>,
        search: &Search,
        cases: &'a [CandidateCase],
        criteria: &'a Criteria,
    ) -> Result<Self, Failure> {
        let names = criteria
            .probes
            .iter()
            .map(WindowedMetric::name)
            .chain(TAKEOVER_METRICS.map(str::to_owned));
        let metrics = &runner.design.plan.metrics;
        let metric_indices: Vec<_> =
            names.map(|name| metrics.iter().position(|it| it.name == name)).collect();
        let mut test = sampling::SequentialTest::new(criteria, cases.len());
        test.decide(search, &mut |runs| {
            let unit = |&(case, replication): &(usize, u32)| WorkUnit {
                variation: cases[case].variation,
                replication,
            };
            let units: Vec<_> = runs.iter().map(unit).collect();
            runner.run_units(&units)?;
            let read_values = |unit| {
                // An outcome has a row for each policy and batch of the run. This study has one
                // policy and does not use batch means, so there is a single row.
                let outcome = runner.journal.outcome(unit)?.swap_remove(0);
                Ok::<_, Failure>(metric_indices.iter().map(|&index| outcome[index?]).collect())
            };
            units.into_iter().map(read_values).collect()
        })?;
        Ok(Self { cases, criteria, test })
    }

    /// Returns whether the value meets all targets in all cases.
    pub(super) fn verdict(&self) -> TargetVerdict {
        self.test.verdict()
    }

    /// Returns the fraction of offered faxes that another server took over.
    pub(super) fn takeover_fraction(&self) -> f64 {
        let runs = || (0..self.cases.len()).flat_map(|case| self.test.runs(case));
        let sum = |metric_index: usize| {
            runs().filter_map(|run| run[self.criteria.probes.len() + metric_index]).sum::<f64>()
        };
        let [offered, taken_over] = [0, 1].map(sum);
        taken_over / offered.max(1.0)
    }

    /// Returns the result for each target in its worst case and time window. `value` is the
    /// candidate value, as text.
    pub(super) fn worst_results(&self, value: &str) -> Vec<SizingTrial> {
        let worst_result = |(target, claim): (usize, &MetricClaim)| {
            let (case, check) = self.test.worst_for_target(target)?;
            Some(SizingTrial {
                value: value.to_owned(),
                target: claim.to_string(),
                unit: claim.unit,
                without: self.cases[case].failed_server.clone(),
                mean: interval::mean_from_moments(
                    &self.test.moments(case, check),
                    DEFAULT_CONFIDENCE,
                ),
                met: self.test.verdict_of(case, check),
            })
        };
        self.criteria.claims.iter().enumerate().filter_map(worst_result).collect()
    }
}
