//! The runs of a study, in its journals. A work unit is one replication of one variation. A study
//! must not mix the runs of different model revisions.

use std::path::Path;
use std::sync::Mutex;

use super::folder::StudyDir;
use super::{RunStore, label, lock, with_resume_hint};
use crate::analysis::error::{AnalysisError, invalid};
use crate::experiment::design::WorkUnit;
use crate::experiment::evaluation::{Measured, ShouldContinue};
use crate::ordering::CompactMap;
use crate::record::revision::REVISION;
use crate::record::study::{ReplicationValues, StudyPlan};
use crate::scenario::limits::REPLICATIONS;
use crate::study_store::journal::{EXACT_COLUMN, Journal};
use crate::study_store::revisions::{self, Rerun, StoredRun};
use crate::study_store::run_log::RunLog;
use crate::study_store::shard::Shard;
use crate::user_files::staging::is_read_only;

/// Simulates a unit, for the metrics with the given names.
pub(crate) type SimulateUnit<'s> = &'s (
        dyn Fn(WorkUnit, &[String], ShouldContinue<'_>) -> Result<ReplicationValues, AnalysisError>
            + Sync
    );

/// Returns the work units that bring each variation from `completed` to `target` replications,
/// ordered by replication. Both slices are indexed by variation.
pub(crate) fn units_between(completed: &[u32], target: &[u32]) -> Vec<WorkUnit> {
    let last_replication = target.iter().copied().max().unwrap_or(0);
    let mut units = Vec::new();
    for replication in 1..=last_replication {
        let due = completed.iter().zip(target).zip(0..);
        let due = due
            .filter(|((completed, target), _)| (**completed + 1..=**target).contains(&replication));
        units.extend(due.map(|(_, variation)| WorkUnit { variation, replication }));
    }
    units
}

/// Fails if `total`, the replications of all variations together, exceeds its limit.
pub(crate) fn check_replications(total: u64) -> Result<(), AnalysisError> {
    if total > REPLICATIONS.maximum {
        return Err(invalid(REPLICATIONS.message()));
    }
    Ok(())
}

pub(crate) struct StudyRuns<'s> {
    pub(in crate::analysis) store: &'s RunStore,
    pub(crate) plan: StudyPlan,
    pub(crate) journal: Journal,
    pub(crate) dir: StudyDir,
    /// The metrics that a new journal records.
    metrics: Vec<String>,
    shard: Option<Shard>,
}

impl<'s> StudyRuns<'s> {
    /// Reads the runs in `dir`. If its journals state no revision, `repeat` may show it to be the
    /// current one.
    pub(crate) fn open(
        store: &'s RunStore,
        (dir, shard): (StudyDir, Option<Shard>),
        plan: StudyPlan,
        metrics: &[String],
        repeat: Option<SimulateUnit<'_>>,
    ) -> Result<Self, AnalysisError> {
        let journal = Journal::read(dir.path(), &plan, assumed_metrics(&dir))?;
        let metrics = [metrics, &[EXACT_COLUMN.to_owned()]].concat();
        let mut runs = Self { store, plan, journal, dir, metrics, shard };
        runs.check_revisions(false, repeat)?;
        Ok(runs)
    }

    /// Checks that all runs come from one model. If `is_adding`, it must be the current one.
    fn check_revisions(
        &mut self,
        is_adding: bool,
        repeat: Option<SimulateUnit<'_>>,
    ) -> Result<(), AnalysisError> {
        let rerun = |stored: &[StoredRun]| {
            let repeat = repeat.expect("only then is this called");
            self.store.map("replications repeated", stored.len(), &|index, should_continue| {
                repeat(stored[index].0, &stored[index].1, should_continue)
            })
        };
        let rerun = repeat.map(|_| &rerun as Rerun<'_, AnalysisError>);
        revisions::ensure_single_revision(&mut self.journal, self.dir.path(), is_adding, rerun)
    }

    /// Lets the store keep its other runs in the file `name` of the study's folder, unless that is
    /// from another model revision.
    pub(crate) fn attach_log(&self, name: &str) -> Result<(), AnalysisError> {
        if let Some(folder) = self.dir.folder().filter(|_| self.journal.revision() == REVISION) {
            let mut log = RunLog::read(&folder.join(name))?;
            log.path.take_if(|_| is_read_only(folder));
            self.store.use_log(log);
        }
        Ok(())
    }

    /// Gives a note if the runs are from another model revision.
    pub(crate) fn note_revision(&self) {
        if self.journal.revision() != REVISION {
            self.store.monitor.note(&revision_note(self.journal.revision(), self.dir.path()));
        }
    }

    /// Returns those of `units` that belong to this process.
    pub(crate) fn own_share(&self, units: Vec<WorkUnit>) -> Vec<WorkUnit> {
        let shard = self.shard.unwrap_or(Shard::ALL);
        (0..).zip(units).filter_map(|(index, unit)| shard.contains(index).then_some(unit)).collect()
    }

    pub(crate) fn missing(&self, units: &[WorkUnit]) -> Vec<WorkUnit> {
        units.iter().copied().filter(|unit| !self.journal.contains(*unit)).collect()
    }

    /// Returns the values of a finished unit, in a study with one policy and no batches.
    pub(crate) fn row(
        &mut self,
        unit: WorkUnit,
    ) -> Result<Measured<Vec<Option<f64>>>, AnalysisError> {
        Ok(Measured {
            value: self.journal.outcome(unit)?.swap_remove(0),
            is_exact: self.journal.is_exact(unit)?,
        })
    }

    /// Makes the missing `units`, which messages call by `noun`. `status` says how far the analysis
    /// has got.
    pub(crate) fn complete(
        &mut self,
        units: &[WorkUnit],
        [noun, status]: [&str; 2],
        simulate: SimulateUnit<'_>,
    ) -> Result<(), AnalysisError> {
        if self.missing(units).is_empty() {
            return Ok(());
        }
        if !self.journal.is_writable() {
            // Checked first, so that the folder of another revision gains no empty journal.
            self.check_revisions(true, Some(simulate))?;
            self.journal = Journal::open(
                self.dir.path(),
                &self.plan,
                assumed_metrics(&self.dir),
                &self.metrics,
                self.shard,
            )?;
            self.check_revisions(true, Some(simulate))?;
            self.dir.write_pending_manifest()?;
        }
        let label = label(noun, status);
        let copied = if self.store.may_be_exact {
            self.copy_exact_units(units, &label, simulate)
        } else {
            Ok(())
        };
        copied.and_then(|()| self.simulate(units, &label, simulate)).map_err(|error| {
            let saved =
                format!("{} of {} {noun}", units.len() - self.missing(units).len(), units.len());
            with_resume_hint(error, status, &saved, self.dir.folder())
        })
    }

    /// Makes one unit of each variation. Where chance cannot change it, the others are its copies.
    fn copy_exact_units(
        &mut self,
        units: &[WorkUnit],
        label: &str,
        simulate: SimulateUnit<'_>,
    ) -> Result<(), AnalysisError> {
        let mut pilots = CompactMap::new();
        for &unit in units {
            let first = WorkUnit { replication: 1, ..unit };
            pilots.entry(unit.variation).or_insert(if self.journal.contains(first) {
                first
            } else {
                unit
            });
        }
        self.simulate(&pilots.values().copied().collect::<Vec<_>>(), label, simulate)?;
        for unit in self.missing(units) {
            if self.journal.is_exact(pilots[&unit.variation])?
                && self.store.monitor.should_continue()
            {
                let (metrics, outcome) = self.journal.full_outcome(pilots[&unit.variation])?;
                if metrics == self.journal.metrics_to_write() {
                    self.journal.append(unit, &outcome)?;
                }
            }
        }
        Ok(())
    }

    fn simulate(
        &mut self,
        units: &[WorkUnit],
        label: &str,
        simulate: SimulateUnit<'_>,
    ) -> Result<(), AnalysisError> {
        let (units, mut metrics) = (self.missing(units), self.journal.metrics_to_write().to_vec());
        let records_exactness = metrics.pop_if(|name| name == EXACT_COLUMN).is_some();
        let journal = Mutex::new(&mut self.journal);
        self.store.for_each(label, units.len(), &|index, should_continue| {
            let Measured { mut value, is_exact } =
                Measured::by(|| simulate(units[index], &metrics, should_continue))?;
            for row in value.iter_mut().filter(|_| records_exactness) {
                row.push(Some(is_exact.into()));
            }
            let _deferral = self.store.monitor.defer_exit();
            Ok(lock(&journal).append(units[index], &value)?)
        })
    }
}

/// Returns the metrics of those journals in `dir` that do not list their own.
fn assumed_metrics(dir: &StudyDir) -> &[String] {
    match dir {
        StudyDir::Persistent(_, metrics, _) => metrics,
        StudyDir::Temporary(_) => &[],
    }
}

/// Says that the results come from the runs of another model `revision` in `folder`.
pub(crate) fn revision_note(revision: u32, folder: &Path) -> String {
    format!(
        "the results are from the runs of model revision {revision} in {}, and revision \
         {REVISION} may give others; to simulate again, run the study with --force",
        folder.display()
    )
}

/// Says that a request is answered from new runs, because its `folder` has those of another model
/// `revision`.
pub(crate) fn restart_note(revision: u32, folder: &Path) -> String {
    format!(
        "the runs of model revision {revision} in {} do not answer this request, so it starts again \
         and writes nothing there; to save the new results, choose another folder or add --force",
        folder.display()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_are_ordered_by_replication() {
        let units: Vec<_> = units_between(&[1, 2, 0], &[2, 2, 3])
            .into_iter()
            .map(|WorkUnit { variation, replication }| (variation, replication))
            .collect();
        // Each pair is (variation, replication). Variations count from 0 and replications from 1.
        assert_eq!(units, [(2, 1), (0, 2), (2, 2), (2, 3)]);
    }
}
