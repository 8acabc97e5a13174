//! Reads the runs of a comparison from the log. A work unit is one replication of one variation under all policies.

use std::mem;

use super::StoreError;
use super::comparison::SavedComparison;
use super::run_log::SharedLog;
use crate::analysis::experiment::design::WorkUnit;
use crate::base::ordering::CompactMap;
use crate::record::run_row::RunRow;
use crate::record::study::{ReplicationValues, StudyPlan};

pub(crate) struct StudyRuns {
    pub(crate) log: SharedLog,
    /// The key of each variation under each policy.
    cases: Vec<String>,
    policy_count: usize,
    batches: usize,
    columns: Vec<String>,
    column_indices: CompactMap<String, usize>,
}

impl StudyRuns {
    pub(crate) fn new(log: SharedLog, comparison: &SavedComparison, plan: &StudyPlan) -> Self {
        Self {
            log,
            cases: comparison.cases.clone(),
            policy_count: plan.policies.len(),
            batches: plan.batches as usize,
            columns: comparison.columns.clone(),
            column_indices: comparison.columns.iter().cloned().zip(0..).collect(),
        }
    }

    /// Returns the names of the values that each run has.
    pub(crate) fn columns(&self) -> &[String] {
        &self.columns
    }

    pub(crate) fn has_column(&self, name: &String) -> bool {
        self.column_indices.contains_key(name)
    }

    /// Returns the key of each policy in `variation`.
    pub(crate) fn cases_of(&self, variation: u32) -> &[String] {
        &self.cases[variation as usize * self.policy_count..][..self.policy_count]
    }

    pub(crate) fn contains(&self, unit: WorkUnit) -> bool {
        let log = self.log.lock();
        self.cases_of(unit.variation).iter().all(|case| log.contains(case, unit.replication.into()))
    }

    pub(crate) fn missing(&self, units: &[WorkUnit]) -> Vec<WorkUnit> {
        units.iter().copied().filter(|&unit| !self.contains(unit)).collect()
    }

    /// Returns the number of replications of `variation` before the first that is missing, up to `most`.
    pub(crate) fn finished_replications(&self, variation: u32, most: u32) -> u32 {
        let finished = (1..=most)
            .take_while(|&replication| self.contains(WorkUnit { variation, replication }));
        finished.count() as u32
    }

    /// Returns whether chance cannot change the finished `unit`.
    pub(crate) fn is_exact(&self, unit: WorkUnit) -> bool {
        let log = self.log.lock();
        self.cases_of(unit.variation).iter().all(|case| log.is_exact(case, unit.replication.into()))
    }

    /// Reads the values called `names` of a finished unit, for each batch and then each policy. Those that the runs
    /// lack are `None`.
    pub(crate) fn named_values(
        &self,
        unit: WorkUnit,
        names: &[Option<String>],
    ) -> Result<ReplicationValues, StoreError> {
        let selection: Vec<_> =
            names.iter().map(|name| self.column_indices.get(name.as_ref()?).copied()).collect();
        let mut log = self.log.lock();
        let mut by_policy = Vec::new();
        for case in self.cases_of(unit.variation) {
            let parse = |rows: Vec<String>| self.parse(&rows, &selection);
            by_policy.push(log.convert(case, unit.replication.into(), parse)?.value);
        }
        let mut values = Vec::new();
        for batch in 0..self.batches {
            values.extend(by_policy.iter_mut().map(|rows| mem::take(&mut rows[batch])));
        }
        Ok(values)
    }

    /// Reads the values of the metrics of `plan`.
    pub(crate) fn metric_values(
        &self,
        unit: WorkUnit,
        plan: &StudyPlan,
    ) -> Result<ReplicationValues, StoreError> {
        let names: Vec<_> = plan.metrics.iter().map(|metric| Some(metric.name.clone())).collect();
        self.named_values(unit, &names)
    }

    /// Parses only the `selection` of each of a run's `rows`, because a study reads few of its columns.
    fn parse(&self, rows: &[String], selection: &[Option<usize>]) -> Option<Vec<RunRow>> {
        let mut parsed = Vec::new();
        for row in rows {
            let cells: Vec<_> = RunRow::cell_texts(row).collect();
            if cells.len() != self.columns.len() {
                return None;
            }
            let selected = selection.iter().map(|column| column.map_or("", |index| cells[index]));
            parsed.push(RunRow::from_texts(selected).ok()?);
        }
        (parsed.len() == self.batches).then_some(parsed)
    }
}
