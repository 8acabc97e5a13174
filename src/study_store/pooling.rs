//! Estimates the metrics of a study from its journal.

use super::StoreError;
use super::journal::{EXACT_COLUMN, Journal};
use crate::experiment::design::WorkUnit;
use crate::experiment::findings::{Findings, PairedRuns};
use crate::record::alternatives::{Alternative, Focus};
use crate::record::conclusion::FindingsTable;
use crate::record::metrics::{self, UNTRIGGERED_FAULTS};
use crate::record::ranking::RankedStudy;
use crate::record::study::StudyPlan;
use crate::scenario::quoted_list;
use crate::statistics::moments::Moments;

/// The values that every study reads, whatever its metrics.
const STANDARD_COLUMNS: [&str; 5] =
    ["delivered", "offered", "undelivered", EXACT_COLUMN, UNTRIGGERED_FAULTS];

/// The findings from the units that have been added so far.
pub(crate) struct StoredFindings {
    pub(crate) findings: Findings,
    /// The journal's names for the values, for their weights, and for the [`STANDARD_COLUMNS`].
    columns: Vec<Option<String>>,
    runs: usize,
    runs_without_fault: usize,
}

impl StoredFindings {
    pub(crate) fn new(plan: &StudyPlan, journal: &Journal) -> Self {
        let files = journal.files();
        let is_stored =
            |name: &String| files.iter().all(|(.., header)| header.metrics.contains(name));
        let mut columns: Vec<_> =
            plan.metrics.iter().map(|metric| Some(metric.name.clone())).collect();
        for metric in &plan.metrics {
            let weights = [metrics::weight_of(&metric.name), earlier_weight(&metric.name)];
            columns.push(weights.into_iter().flatten().find(is_stored));
        }
        columns.extend(STANDARD_COLUMNS.map(|name| Some(name.to_owned())));
        Self { findings: Findings::new(plan.clone()), columns, runs: 0, runs_without_fault: 0 }
    }

    /// Returns the values that a journal needs besides the metrics of `plan`.
    pub(crate) fn further_metrics(plan: &StudyPlan) -> Vec<String> {
        let weights = plan.metrics.iter().filter_map(|metric| metrics::weight_of(&metric.name));
        weights.chain(STANDARD_COLUMNS.map(str::to_owned)).collect()
    }

    pub(crate) fn add(&mut self, journal: &mut Journal, unit: WorkUnit) -> Result<(), StoreError> {
        let plan = self.findings.plan();
        let mut values = journal.named_values(unit, &self.columns)?;
        // Only the last batch of each policy has seen the whole run.
        for row in values.iter().rev().take(plan.rules.len()) {
            self.runs += 1;
            self.runs_without_fault += usize::from(row[row.len() - 1] > Some(0.0));
        }
        let is_exact = plan.batches == 1 && values[0][self.columns.len() - 2] == Some(1.0);
        let weights = values.iter_mut().map(|row| row.split_off(plan.metrics.len())).collect();
        self.findings.exact_variations[unit.variation as usize] = is_exact;
        self.findings.add_weighted(unit.variation as usize, &values, &weights);
        Ok(())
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
            let runs = self.pair_runs(journal, pair, shared);
            let differences = runs.map_err(|error| failure = Some(error)).ok()?.differences();
            let is_exact =
                pair.iter().all(|member| self.findings.exact_variations[member.variation]);
            Some(if is_exact {
                differences.into_iter().map(Moments::without_error).collect()
            } else {
                differences
            })
        });
        failure.map_or(Ok(study), Err)
    }

    fn pair_runs(
        &self,
        journal: &mut Journal,
        pair: [Alternative; 2],
        replications: u32,
    ) -> Result<PairedRuns, StoreError> {
        let StudyPlan { rules, metrics, .. } = self.findings.plan();
        let mut runs = PairedRuns::new(metrics.len());
        for replication in 1..=replications {
            let [own, other] = pair.map(|member| {
                journal.named_values(
                    WorkUnit { variation: member.variation as u32, replication },
                    &self.columns,
                )
            });
            for (own, other) in own?.chunks(rules.len()).zip(other?.chunks(rules.len())) {
                runs.add(&own[pair[0].policy], &other[pair[1].policy]);
            }
        }
        Ok(runs)
    }

    /// Returns the warnings that follow from the runs, rather than from the scenario.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let Self { runs, runs_without_fault, .. } = self;
        let (mut warnings, mut unpooled) = (Vec::new(), Vec::new());
        let metrics = &self.findings.plan().metrics;
        for (metric, weight) in metrics.iter().zip(&self.columns[metrics.len()..]) {
            if weight.is_none() && metrics::weight_of(&metric.name).is_some() {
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

/// Returns the count that is closest to the weight of `metric`, for a journal without weights.
fn earlier_weight(metric: &str) -> Option<String> {
    let is_hourly = |name: &str| metrics::without_busy_hour(name) != name;
    metrics::denominator(metric).filter(|count| is_hourly(count) == is_hourly(metric))
}
