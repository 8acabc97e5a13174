//! Estimates the metrics of a study from its journal.

use super::StoreError;
use super::journal::Journal;
use super::run_values::RunColumns;
use crate::experiment::design::WorkUnit;
use crate::experiment::findings::Findings;
use crate::ordering::CompactMap;
use crate::record::alternatives::{Alternative, Focus};
use crate::record::conclusion::{FindingIndex, FindingsTable};
use crate::record::metrics::{self, MAX_LEFT_OUT};
use crate::record::ranking::{PairedMoments, Quantity, RankedStudy};
use crate::record::study::StudyPlan;
use crate::scenario::quoted_list;
use crate::statistics::estimate::{PairedSample, PooledSample};

/// The findings from the units that have been added so far.
pub(crate) struct StoredFindings {
    pub(crate) findings: Findings,
    columns: RunColumns,
    /// The fraction of its faxes that a finding covers, if it can leave out any.
    coverage: CompactMap<FindingIndex, PooledSample>,
    runs: usize,
    runs_without_fault: usize,
}

impl StoredFindings {
    pub(crate) fn new(plan: &StudyPlan, journal: &Journal) -> Self {
        Self {
            findings: Findings::new(plan.clone()),
            columns: RunColumns::new(plan, journal),
            coverage: CompactMap::new(),
            runs: 0,
            runs_without_fault: 0,
        }
    }

    /// Returns the values that a journal needs besides the metrics of `plan`.
    pub(crate) fn further_metrics(plan: &StudyPlan) -> Vec<String> {
        RunColumns::further_metrics(plan)
    }

    pub(crate) fn add(&mut self, journal: &mut Journal, unit: WorkUnit) -> Result<(), StoreError> {
        let plan = self.findings.plan();
        let variation = unit.variation as usize;
        let runs = self.columns.read(journal, unit)?;
        // Only the last batch of each policy has seen the whole run.
        for run in runs.iter().rev().take(plan.rules.len()) {
            self.runs += 1;
            self.runs_without_fault += usize::from(run.lacks_fault);
        }
        let mut values = Vec::new();
        let mut weights = Vec::new();
        for (policy, run) in (0..plan.rules.len()).cycle().zip(&runs) {
            values.push(run.metrics.iter().map(|metric| metric.value).collect());
            weights.push(run.metrics.iter().map(|metric| metric.weight).collect());
            for (metric, own) in run.metrics.iter().enumerate() {
                if let Some(coverage) = own.coverage {
                    self.coverage.entry([variation, policy, metric]).or_default().add(coverage);
                }
            }
        }
        self.findings.exact_variations[variation] = plan.batches == 1 && runs[0].is_exact;
        self.findings.add_weighted(variation, &values, &weights);
        Ok(())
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
        journal: &mut Journal,
        replications: &[u32],
    ) -> Result<RankedStudy<'a>, StoreError> {
        let mut failure = None;
        let study = RankedStudy::new(table, focus, &mut |pair| {
            let shared = replications[pair[0].variation].min(replications[pair[1].variation]);
            self.pair_runs(journal, pair, shared).map_err(|error| failure = Some(error)).ok()
        });
        failure.map_or(Ok(study), Err)
    }

    fn pair_runs(
        &self,
        journal: &mut Journal,
        pair: [Alternative; 2],
        replications: u32,
    ) -> Result<PairedMoments, StoreError> {
        let StudyPlan { rules, metrics, .. } = self.findings.plan();
        let mut quantities = vec![
            Quantity::DeliveredShare,
            Quantity::Delivered,
            Quantity::Undelivered,
            Quantity::PageBalance,
        ];
        quantities.extend((0..metrics.len()).map(Quantity::Metric));
        quantities.extend((0..metrics.len()).map(Quantity::Coverage));
        let mut samples = vec![PairedSample::default(); quantities.len()];
        for replication in 1..=replications {
            let [own, other] = pair.map(|member| {
                let unit = WorkUnit { variation: member.variation as u32, replication };
                self.columns.read(journal, unit)
            });
            for (own, other) in own?.chunks(rules.len()).zip(other?.chunks(rules.len())) {
                let own = &own[pair[0].policy];
                let other = &other[pair[1].policy];
                for (sample, &quantity) in samples.iter_mut().zip(&quantities) {
                    sample.add(own.observe(quantity), other.observe(quantity));
                }
            }
        }
        let is_exact = pair.iter().all(|member| self.findings.exact_variations[member.variation]);
        let mut moments = PairedMoments::new();
        for (quantity, sample) in quantities.into_iter().zip(samples) {
            let difference = sample.difference();
            moments
                .insert(quantity, if is_exact { difference.without_error() } else { difference });
        }
        Ok(moments)
    }

    /// Returns the warnings that follow from the runs, rather than from the scenario.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let Self { runs, runs_without_fault, .. } = self;
        let (mut warnings, mut unpooled) = (Vec::new(), Vec::new());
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
