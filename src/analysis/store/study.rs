//! The runs of a study, in its journals. A work unit is one replication of one variation. A study
//! must not mix the runs of different model revisions.

use std::path::Path;
use std::sync::Mutex;

use super::folder::StudyDir;
use super::saved_runs::{RunSubject, SavedRun, may_be_outdated};
use super::{RunStore, label, lock, with_resume_hint};
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::experiment::design::WorkUnit;
use crate::analysis::experiment::run_source::{Measured, ShouldContinue};
use crate::analysis::study_store::builds::Build;
use crate::analysis::study_store::journal::{EXACT_COLUMN, Journal};
use crate::analysis::study_store::manifest::MANIFEST_FILE;
use crate::analysis::study_store::revisions;
use crate::analysis::study_store::run_log::RunLog;
use crate::analysis::study_store::shard::Shard;
use crate::base::ordering::{CompactMap, CompactSet, StableSort as _};
use crate::base::user_files::staging::is_read_only;
use crate::migrate::folder::state_folder;
use crate::record::revision::REVISION;
use crate::record::run_row::RunRow;
use crate::record::study::{ReplicationValues, StudyPlan};
use crate::report::format;
use crate::scenario::limits::REPLICATIONS;

/// Makes the runs of a study.
pub(crate) trait Simulator: Sync {
    /// Simulates `unit`, for the metrics with the given names.
    fn simulate(
        &self,
        unit: WorkUnit,
        metrics: &[String],
        should_continue: ShouldContinue<'_>,
    ) -> Result<ReplicationValues, AnalysisError>;

    /// Returns the subject of `unit`, which all units of its variation share.
    fn subject(&self, unit: WorkUnit) -> RunSubject;
}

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
    pub(crate) store: &'s RunStore,
    pub(crate) plan: StudyPlan,
    pub(crate) journal: Journal,
    pub(crate) dir: StudyDir,
    /// The metrics that a new journal records.
    metrics: Vec<String>,
    shard: Option<Shard>,
    /// The units of the folder that this command has used or made.
    used: CompactSet<WorkUnit>,
    /// The units that a sample has covered, or that this command has made.
    verified: CompactSet<WorkUnit>,
}

impl<'s> StudyRuns<'s> {
    /// Reads the runs in `dir`. A `simulator` must be able to repeat any of them. It checks them at once.
    pub(crate) fn open(
        store: &'s RunStore,
        (dir, shard): (StudyDir, Option<Shard>),
        plan: StudyPlan,
        metrics: &[String],
        simulator: Option<&dyn Simulator>,
    ) -> Result<Self, AnalysisError> {
        let journal = Journal::read(dir.journals(), &plan)?;
        let metrics = [metrics, &[EXACT_COLUMN.to_owned()]].concat();
        lock(&store.saved_runs).is_shard = shard.is_some();
        let mut runs = Self {
            store,
            plan,
            journal,
            dir,
            metrics,
            shard,
            used: CompactSet::new(),
            verified: CompactSet::new(),
        };
        revisions::check_single_revision(&runs.journal, runs.dir.path())?;
        if let Some(simulator) = simulator {
            runs.verify(&runs.journal.units(), simulator)?;
        }
        Ok(runs)
    }

    /// Fails unless the saved ones among `units` may be used. The runs of another model revision are
    /// shown as they are, with a note.
    fn verify(
        &mut self,
        units: &[WorkUnit],
        simulator: &dyn Simulator,
    ) -> Result<(), AnalysisError> {
        if self.dir.folder().is_none() || self.journal.revision() != REVISION {
            return Ok(());
        }
        let mut doubtful = Vec::new();
        let mut subjects = CompactMap::new();
        for &unit in units {
            if !self.journal.contains(unit) {
                continue;
            }
            let (file, build) = self.journal.origin(unit);
            if may_be_outdated(build) && self.verified.insert(unit) {
                subjects.entry(unit.variation).or_insert_with(|| simulator.subject(unit));
                doubtful.push((unit, build, file.to_owned()));
            }
        }
        doubtful.stable_sort_by_key(|(unit, ..)| *unit);
        let mut saved = Vec::new();
        for (unit, build, file) in &doubtful {
            saved.push(SavedRun { subject: &subjects[&unit.variation], build: *build, file });
        }
        let journal = Mutex::new(&mut self.journal);
        self.store.check_sample(&saved, &|index, should_continue| {
            let (unit, ..) = doubtful[index];
            let (mut metrics, saved_rows) = lock(&journal).full_outcome(unit)?;
            metrics.pop_if(|name| name == EXACT_COLUMN);
            let rows = simulator.simulate(unit, &metrics, should_continue)?;
            Ok(rows.iter().zip(&saved_rows).all(|(row, saved_row)| saved_row.starts_with(row)))
        })?;
        self.dir.write_pending_manifest()
    }

    /// Counts the saved runs among `units`, which the analysis is about to read.
    pub(crate) fn count_as_used(&mut self, units: &[WorkUnit]) {
        if self.dir.folder().is_none() {
            return;
        }
        let mut count = 0;
        for &unit in units {
            if self.journal.contains(unit) && self.used.insert(unit) {
                count += self.plan.policies.len();
            }
        }
        lock(&self.store.saved_runs).used += count;
    }

    /// Keeps the `units` that this command makes from counting as saved.
    fn count_as_made(&mut self, units: &[WorkUnit]) {
        if self.dir.folder().is_some() {
            self.used.extend(units.iter().copied());
            self.verified.extend(units.iter().copied());
        }
    }

    /// Returns whether the analysis has read `unit`. A folder may have the units of other requests too.
    pub(crate) fn has_used(&self, unit: WorkUnit) -> bool {
        self.dir.folder().is_none() || self.used.contains(&unit)
    }

    /// Lets the store keep its other runs in the file `name` of the study's folder, unless that is
    /// from another model revision.
    pub(crate) fn attach_log(&self, name: &str) -> Result<(), AnalysisError> {
        if let Some(folder) = self.dir.folder().filter(|_| self.journal.revision() == REVISION) {
            let mut log = RunLog::read(&state_folder(folder).join(name))?;
            log.is_read_only = is_read_only(folder);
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
    pub(crate) fn row(&mut self, unit: WorkUnit) -> Result<Measured<RunRow>, AnalysisError> {
        Ok(Measured {
            value: self.journal.outcome(unit)?.swap_remove(0),
            is_exact: self.journal.is_exact(unit)?,
        })
    }

    /// Checks the saved `units`, and makes the missing ones. Messages call them by `noun`. `status` says
    /// how far the analysis has got.
    pub(crate) fn complete(
        &mut self,
        units: &[WorkUnit],
        [noun, status]: [&str; 2],
        simulator: &dyn Simulator,
    ) -> Result<(), AnalysisError> {
        self.verify(units, simulator)?;
        if !self.journal.is_writable() && !self.missing(units).is_empty() {
            // Checked first, so that the folder of another revision gains no empty journal.
            revisions::check_extensible(&self.journal, self.dir.path())?;
            // Identifying the build means reading the whole program.
            let build = if self.dir.folder().is_some() { Build::current() } else { Build::UNKNOWN };
            self.journal =
                Journal::open(self.dir.journals(), &self.plan, &self.metrics, self.shard, build)?;
            revisions::check_extensible(&self.journal, self.dir.path())?;
            // Other shards may have added runs meanwhile.
            self.verify(units, simulator)?;
            self.dir.write_pending_manifest()?;
        }
        self.count_as_used(units);
        let missing = self.missing(units);
        if missing.is_empty() {
            return Ok(());
        }
        self.count_as_made(&missing);
        let label = label(noun, status);
        let copied = if self.store.may_be_exact {
            self.copy_exact_units(units, &label, simulator)
        } else {
            Ok(())
        };
        copied.and_then(|()| self.simulate(units, &label, simulator)).map_err(|error| {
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
        simulator: &dyn Simulator,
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
        self.simulate(&pilots.values().copied().collect::<Vec<_>>(), label, simulator)?;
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
        simulator: &dyn Simulator,
    ) -> Result<(), AnalysisError> {
        let (units, mut metrics) = (self.missing(units), self.journal.metrics_to_write().to_vec());
        let records_exactness = metrics.pop_if(|name| name == EXACT_COLUMN).is_some();
        let journal = Mutex::new(&mut self.journal);
        self.store.for_each(label, units.len(), &|index, should_continue| {
            let Measured { mut value, is_exact } =
                Measured::by(|| simulator.simulate(units[index], &metrics, should_continue))?;
            for row in value.iter_mut().filter(|_| records_exactness) {
                row.numbers.push(Some(is_exact.into()));
            }
            let _deferral = self.store.monitor.defer_exit();
            Ok(lock(&journal).append(units[index], &value)?)
        })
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
    let hint = if state_folder(folder).join(MANIFEST_FILE).exists() {
        merge_hint(folder)
    } else {
        String::new()
    };
    format!(
        "the runs of model revision {revision} in {} do not answer this request, so it starts again \
         and writes nothing there; to save the new results, choose another folder or add --force{hint}",
        folder.display()
    )
}

/// Returns the end of a message, which says how to see the study in `folder`.
pub(super) fn merge_hint(folder: &Path) -> String {
    format!(
        "; `{} {}` shows what it holds",
        format::command("merge"),
        format::path_argument(folder)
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
