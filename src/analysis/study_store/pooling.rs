//! Estimates the metrics of a study from its saved runs.

use super::StoreError;
use super::run_values::{RunColumns, RunValues};
use super::study_runs::StudyRuns;
use crate::analysis::experiment::design::WorkUnit;
use crate::analysis::experiment::findings::Findings;
use crate::base::ordering::CompactMap;
use crate::base::statistics::estimate::PooledSample;
use crate::base::statistics::moments::Moments;
use crate::base::statistics::percentile::PooledPercentile;
use crate::ranking::RankedStudy;
use crate::ranking::series::AlternativeRuns;
use crate::record::alternatives::{Alternative, Focus};
use crate::record::conclusion::{FindingIndex, FindingsTable};
use crate::record::metrics::{self, MAX_LEFT_OUT};
use crate::record::study::StudyPlan;
use crate::record::study_targets::StudyTarget;
use crate::scenario::quoted_list;

/// The findings from the units that have been added so far.
pub(crate) struct StoredFindings {
    pub(crate) findings: Findings,
    columns: RunColumns,
    /// The fraction of its faxes that a finding covers, if it can leave out any.
    coverage: CompactMap<FindingIndex, PooledSample>,
    runs: usize,
    runs_without_fault: usize,
    /// The faxes of each run under the first policy, by variation. Older runs may lack them.
    offered: Vec<Moments>,
}

impl StoredFindings {
    pub(crate) fn new(plan: &StudyPlan, targets: &[StudyTarget], saved: &StudyRuns) -> Self {
        Self {
            findings: Findings::new(plan.clone()),
            columns: RunColumns::new(plan, targets, saved),
            coverage: CompactMap::new(),
            runs: 0,
            runs_without_fault: 0,
            offered: vec![Moments::default(); plan.variations.len()],
        }
    }

    /// Returns the values that the runs need besides the metrics of `plan`.
    pub(crate) fn further_metrics(plan: &StudyPlan, targets: &[StudyTarget]) -> Vec<String> {
        RunColumns::further_metrics(plan, targets)
    }

    /// Adds the next replications of some variations, in order.
    pub(crate) fn add(&mut self, saved: &StudyRuns, units: &[WorkUnit]) -> Result<(), StoreError> {
        let mut replications = CompactMap::new();
        for &unit in units {
            self.add_unit(saved, unit)?;
            replications.insert(unit.variation as usize, unit.replication);
        }
        let percentiles = self.columns.percentiles();
        if percentiles.is_empty() {
            return Ok(());
        }
        // A percentile needs all its runs at once, so only one variation is held in memory.
        for (variation, count) in replications {
            let runs = self.read_variation(saved, variation, count)?;
            for &(metric, level) in &percentiles {
                let mut by_policy = Vec::new();
                for own in &runs {
                    let durations = own.iter().map(|run| run.metrics[metric].durations());
                    by_policy.push(PooledPercentile::new(level, durations));
                }
                self.findings.pool_percentile(variation, metric, &by_policy);
            }
        }
        Ok(())
    }

    /// Returns the runs or batches of each policy in the first `replications` of `variation`.
    fn read_variation(
        &self,
        saved: &StudyRuns,
        variation: usize,
        replications: u32,
    ) -> Result<Vec<Vec<RunValues>>, StoreError> {
        let mut by_policy: Vec<_> =
            self.findings.plan().policies.iter().map(|_| Vec::new()).collect();
        for replication in 1..=replications {
            let unit = WorkUnit { variation: variation as u32, replication };
            let runs = self.columns.read(saved, unit)?;
            for (policy, run) in (0..by_policy.len()).cycle().zip(runs) {
                by_policy[policy].push(run);
            }
        }
        Ok(by_policy)
    }

    fn add_unit(&mut self, saved: &StudyRuns, unit: WorkUnit) -> Result<(), StoreError> {
        let plan = self.findings.plan();
        let variation = unit.variation as usize;
        let runs = self.columns.read(saved, unit)?;
        // Only the last batch of each policy has seen the whole run.
        for run in runs.iter().rev().take(plan.policies.len()) {
            self.runs += 1;
            self.runs_without_fault += usize::from(run.lacks_fault);
        }
        let mut values = Vec::new();
        let mut weights = Vec::new();
        for (policy, run) in (0..plan.policies.len()).cycle().zip(&runs) {
            if policy == 0
                && let Some(offered) = run.offered
            {
                self.offered[variation].add(offered);
            }
            values.push(run.metrics.iter().map(|metric| metric.value).collect());
            weights.push(run.metrics.iter().map(|metric| metric.weight).collect());
            for (metric, own) in run.metrics.iter().enumerate() {
                if let Some(coverage) = own.coverage {
                    self.coverage.entry([variation, policy, metric]).or_default().add(coverage);
                }
            }
        }
        self.findings.exact_variations[variation] = plan.batches == 1 && saved.is_exact(unit);
        self.findings.add_weighted(variation, &values, &weights);
        Ok(())
    }

    /// Returns the mean number of faxes in a whole run of each variation, or none if that is not known.
    pub(crate) fn mean_offered(&self) -> Vec<f64> {
        let batches = f64::from(self.findings.plan().batches);
        let means = self.offered.iter().map(|moments| Some(batches * moments.mean()?));
        means.collect::<Option<_>>().unwrap_or_default()
    }

    /// Returns the findings for [`FindingsTable::partial`].
    pub(crate) fn partial_findings(&self) -> Vec<(FindingIndex, f64)> {
        let mut partial = Vec::new();
        for (&at, sample) in &self.coverage {
            let covered = sample.estimate(true).value().unwrap_or(1.0);
            // A time without any fax needs no explanation, but a missing on-time fraction does.
            let is_fraction = metrics::span(&self.findings.plan().metrics[at[2]].name).is_some();
            if (covered > f64::EPSILON || is_fraction) && covered < 1.0 - MAX_LEFT_OUT {
                partial.push((at, 1.0 - covered));
            }
        }
        partial
    }

    /// Ranks the alternatives in `table`, whose variations have these numbers of `replications`.
    pub(crate) fn rank<'a>(
        &self,
        table: FindingsTable<'a>,
        focus: &Focus,
        saved: &StudyRuns,
        replications: &[u32],
    ) -> Result<RankedStudy<'a>, StoreError> {
        let mut failure = None;
        let study = RankedStudy::new(table, focus, &mut |members| {
            self.read_runs(saved, members, replications).map_err(|error| failure = Some(error)).ok()
        });
        failure.map_or(Ok(study), Err)
    }

    /// Returns the runs of each of `members`, and reads each saved run at most once for them.
    fn read_runs(
        &self,
        saved: &StudyRuns,
        members: &[Alternative],
        replications: &[u32],
    ) -> Result<Vec<AlternativeRuns>, StoreError> {
        let mut all_series = Vec::new();
        for neighbours in members.chunk_by(|first, second| first.variation == second.variation) {
            let variation = neighbours[0].variation;
            let is_exact = self.findings.exact_variations[variation];
            let runs = self.read_variation(saved, variation, replications[variation])?;
            for member in neighbours {
                all_series.push(AlternativeRuns {
                    is_exact,
                    ..self.columns.series(&runs[member.policy])
                });
            }
        }
        Ok(all_series)
    }

    /// Returns the warnings that follow from the runs, rather than from the scenario.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let Self { runs, runs_without_fault, .. } = self;
        let mut warnings = Vec::new();
        let mut unpooled = Vec::new();
        let metrics = &self.findings.plan().metrics;
        for (index, metric) in metrics.iter().enumerate() {
            if !self.columns.has_weight(index) && metrics::weight_of(&metric.name).is_some() {
                unpooled.push(metric.name.as_str());
            }
        }
        if !unpooled.is_empty() {
            warnings.push(format!(
                "The saved runs lack the number of calls or faxes behind {}, so each run counts \
                 equally, and busy runs count too little.",
                quoted_list(&unpooled)
            ));
        }
        if *runs_without_fault > 0 {
            warnings.push(format!(
                "A fault never happened in {runs_without_fault} of {runs} runs, because its \
                 trigger, such as `before-output`, was never reached."
            ));
        }
        warnings
    }
}
