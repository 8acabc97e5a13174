//! Executes a study: manages its folder, tracks which replications are finished, and runs the rest.
//! Shared by the commands that make many runs.
//!
//! The folder holds a manifest (`study.json`), which defines the study, and journals, to which
//! finished runs are appended. A work unit is one replication of one variation. The model revision
//! identifies the behaviour of the simulator, and a study must not mix runs from different
//! revisions.

pub(super) mod fax_records;
mod figure_format;
pub(super) mod figure_options;
pub(super) mod output;
pub(super) mod shard;

use std::fs;
use std::io::{self, Write as _};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use clap::Args;
use tempfile::TempDir;

use super::exit::{Exit, Failure};
use super::interrupts;
use super::output::folder::is_ignorable;
use super::runner::{self, CountProgress};
use crate::experiment::cases::CaseRules;
use crate::experiment::design::{Design, WorkUnit};
use crate::experiment::stopping::StoppingRule;
use crate::experiment::{StudyError, workers};
use crate::record::revision::REVISION;
use crate::record::study::ReplicationValues;
use crate::scenario::LoadedScenario;
use crate::scenario::limits::REPLICATIONS;
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::study_store::journal::{Journal, read_headers};
use crate::study_store::manifest::StudyManifest;
use crate::study_store::ownership::{self, Outputs};
use crate::study_store::pooling::StoredFindings;
use crate::study_store::revisions::{self, Rerun, StoredRun};
use crate::study_store::run_log::{self, RunLog};
use crate::study_store::shard::Shard;
use crate::user_files::staging::is_read_only;

/// Options for running a study and storing its results.
#[derive(Debug, Args)]
pub(super) struct StudyArguments {
    /// Number of parallel runs; results do not depend on it
    #[arg(long, value_name = "J")]
    pub(super) jobs: Option<NonZeroUsize>,
    // The clap group "folder" holds this option and, in commands that have it, `--report`.
    /// Save every finished run in this folder; the same command resumes from there
    #[arg(long, value_name = "DIR", group = "folder")]
    pub(super) out: Option<PathBuf>,
    /// Replace a different study in the folder; files that faxsim did not write are kept
    #[arg(long, requires = "folder")]
    pub(super) force: bool,
}

impl StudyArguments {
    /// Opens the directory for a study's runs: the `report` folder, or else `--out`, or else a
    /// temporary directory. Fails if a user's file is in the way of the `outputs`.
    pub(super) fn open_dir(
        &self,
        report: Option<&Path>,
        manifest: StudyManifest,
        scenarios: &[&LoadedScenario],
        outputs: Outputs,
    ) -> Result<StudyDir, Failure> {
        StudyDir::new(report.or(self.out.as_deref()), manifest, scenarios, outputs, self.force)
    }

    /// Returns the rules for the cases of the study that [`Self::open_dir`] would open.
    pub(super) fn case_rules(&self, report: Option<&Path>) -> CaseRules {
        self.saved_study(report).map_or(CaseRules::Current, |manifest| manifest.case_rules())
    }

    /// Returns the study whose runs [`Self::open_dir`] would use. That method reports a folder that
    /// cannot be read.
    pub(super) fn saved_study(&self, report: Option<&Path>) -> Option<StudyManifest> {
        let folder = report.or(self.out.as_deref()).filter(|_| !self.force);
        let manifest = folder.and_then(|folder| StudyManifest::read(folder).ok().flatten());
        let headers = folder.and_then(|folder| read_headers(folder, &[]).ok());
        let has_runs = headers.is_some_and(|headers| !headers.is_empty());
        manifest.filter(|_| has_runs)
    }

    /// Opens the log of runs in the folder of `--out`, if that is given.
    pub(super) fn open_run_log(&self) -> Result<Option<RunLog>, Failure> {
        let Some(folder) = &self.out else { return Ok(None) };
        let _deferral = interrupts::defer_exit();
        fs::create_dir_all(folder).map_err(|error| Failure::writing(folder, error))?;
        let refusal = match StudyManifest::read(folder)? {
            Some(study) if self.force => {
                ownership::check_journals(folder)?;
                ownership::check_manifest(folder, &study)?;
                ownership::remove_study(folder, &study)?;
                let path = folder.join(crate::study_store::manifest::MANIFEST_FILE);
                fs::remove_file(&path).map_err(|error| Failure::writing(&path, error))?;
                None
            }
            Some(_) => {
                Some("holds a different study; choose another folder, or replace it with --force")
            }
            None if folder.join(run_log::FILE).exists() || is_empty_folder(folder)? => None,
            None => Some("is not empty and holds no study; choose another folder"),
        };
        match refusal {
            Some(reason) => {
                Err(Failure::new(Exit::Usage, format_args!("{} {reason}", folder.display())))
            }
            None => Ok(Some(RunLog::read(folder.join(run_log::FILE))?)),
        }
    }
}

/// The directory that stores a study's runs.
pub(super) enum StudyDir {
    /// A folder that the user named, the metric names to assume for journals that do not list their
    /// own, and any manifest that is yet to be written.
    Persistent(PathBuf, Vec<String>, Option<Box<PendingManifest>>),
    Temporary(TempDir),
}

/// The updated manifest of a study that has runs from another model revision. The revision check
/// may still reject the command, and the old manifest must then stay in place. Writing the new one
/// is therefore deferred.
pub(super) struct PendingManifest {
    manifest: StudyManifest,
    texts: Vec<String>,
}

impl StudyDir {
    pub(super) fn path(&self) -> &Path {
        match self {
            Self::Persistent(path, ..) => path,
            Self::Temporary(folder) => folder.path(),
        }
    }

    /// Returns the metric names to assume for journals that do not list their own, and the metrics
    /// to record in new journals. A persistent study records all known metrics, because a later
    /// command may request others.
    fn metrics<'a>(&'a self, design: &'a Design) -> (&'a [String], &'a [String]) {
        let requested = &design.metric_names[..design.requested_count];
        match self {
            Self::Persistent(_, assumed_metrics, _) => (assumed_metrics, &design.metric_names),
            Self::Temporary(_) => (requested, requested),
        }
    }

    /// Writes the pending manifest, if any. Call this once the command can no longer be rejected.
    pub(super) fn write_pending_manifest(&self) -> Result<(), Failure> {
        match self {
            Self::Persistent(folder, _, Some(pending)) => {
                Ok(pending.manifest.write(folder, &pending.texts)?)
            }
            _ => Ok(()),
        }
    }

    /// Opens `folder`, or a temporary directory if it is `None`. A compatible study in the folder
    /// is resumed. With `force`, a study that is incompatible or has runs from another model
    /// revision is replaced.
    fn new(
        folder: Option<&Path>,
        mut manifest: StudyManifest,
        scenarios: &[&LoadedScenario],
        outputs: Outputs,
        force: bool,
    ) -> Result<Self, Failure> {
        let Some(folder) = folder else {
            let temp_dir = TempDir::with_prefix("faxsim-");
            return temp_dir
                .inspect(|folder| interrupts::remove_on_exit(folder.path()))
                .map(Self::Temporary)
                .map_err(|error| Failure::writing(&std::env::temp_dir(), error));
        };
        let _deferral = interrupts::defer_exit();
        fs::create_dir_all(folder).map_err(|error| Failure::writing(folder, error))?;
        let mut existing = StudyManifest::read(folder)?;
        if existing.is_none() && !is_empty_folder(folder)? {
            // Another shard may have started the study in the meantime.
            existing = Some(StudyManifest::read(folder)?.ok_or_else(|| {
                let message = format_args!(
                    "{} is not empty and holds no study; choose another folder",
                    folder.display()
                );
                Failure::new(Exit::Usage, message)
            })?);
        }
        let (mut may_be_rejected, mut is_replaced) = (false, false);
        if let Some(existing) = &existing {
            ownership::check_journals(folder)?;
            let has_other_revision = || {
                let headers = read_headers(folder, &existing.default_journal_metrics())?;
                let mut headers = headers.iter();
                Ok::<_, Failure>(headers.any(|header| header.revision != REVISION))
            };
            // `Ok` holds the merged manifest, and `Err` the difference that makes the studies
            // incompatible.
            match manifest.clone().resume_from(existing, folder, scenarios)? {
                Ok(_) if force && has_other_revision()? => is_replaced = true,
                Ok(merged) => (manifest, may_be_rejected) = (merged, has_other_revision()?),
                Err(_) if force => is_replaced = true,
                Err(difference) => {
                    let message = format_args!(
                        "{} holds a study with {difference}; choose another folder, or replace it with --force",
                        folder.display()
                    );
                    return Err(Failure::new(Exit::Usage, message));
                }
            }
        }
        // A finished study can be displayed even from a read-only folder.
        let is_read_only_study = existing.is_some() && is_read_only(folder);
        let (assumed_metrics, mut pending) = (manifest.default_journal_metrics(), None);
        let texts: Vec<_> = scenarios.iter().map(|scenario| scenario.text().to_owned()).collect();
        let writes_manifest = existing.as_ref() != Some(&manifest) && !is_read_only_study;
        if let Some(existing) = &existing {
            ownership::check_results(folder, &manifest, outputs)?;
            if writes_manifest {
                ownership::check_manifest(folder, existing)?;
                ownership::check_scenario_copies(folder, existing, &manifest, &texts)?;
            }
            if is_replaced {
                ownership::remove_study(folder, existing)?;
            }
        }
        if writes_manifest {
            if may_be_rejected {
                pending = Some(Box::new(PendingManifest { manifest, texts }));
            } else {
                manifest.write(folder, &texts)?;
            }
        } else if !is_read_only_study {
            manifest.restore_copies(folder, &texts)?;
        }
        Ok(Self::Persistent(folder.to_owned(), assumed_metrics, pending))
    }
}

/// Returns the work units that bring each variation from `completed` to `target` replications,
/// ordered by replication. Both slices are indexed by variation.
pub(super) fn units_between(completed: &[u32], target: &[u32]) -> Vec<WorkUnit> {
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
pub(super) fn check_replications(total: u64) -> Result<(), Failure> {
    if total > REPLICATIONS.maximum {
        return Err(Failure::new(Exit::Usage, REPLICATIONS.message()));
    }
    Ok(())
}

/// Runs the missing replications of a study and records them in its journal.
pub(super) struct StudyRunner<'a> {
    pub(super) design: &'a Design,
    pub(super) journal: Journal,
    dir: &'a StudyDir,
    shard: Option<Shard>,
    jobs: Option<NonZeroUsize>,
    /// Interim results, shown on the progress bar and after an interruption.
    pub(super) status: String,
}

impl<'a> StudyRunner<'a> {
    /// Prepares to run a study, or one `shard` of it, resuming from the runs stored in `dir`.
    /// `jobs` defaults to the number of processors.
    pub(super) fn new(
        design: &'a Design,
        dir: &'a StudyDir,
        shard: Option<Shard>,
        jobs: Option<NonZeroUsize>,
    ) -> Result<Self, Failure> {
        let (assumed_metrics, _) = dir.metrics(design);
        let mut journal = Journal::read(dir.path(), &design.plan, assumed_metrics)?;
        check_revisions(&mut journal, dir.path(), false, Some(&unit_repeater(design)), jobs)?;
        let status = String::new();
        Ok(Self { design, journal, dir, shard, jobs, status })
    }

    /// Opens the journal for appending.
    fn open_journal(&mut self) -> Result<(), Failure> {
        let Self { design, dir, jobs, .. } = *self;
        let (assumed_metrics, metrics) = dir.metrics(design);
        let folder = dir.path();
        self.journal = Journal::open(folder, &design.plan, assumed_metrics, metrics, self.shard)?;
        check_revisions(&mut self.journal, folder, true, Some(&unit_repeater(design)), jobs)?;
        dir.write_pending_manifest()
    }

    /// Runs replications until `stopping` is satisfied. Returns the statistics of the runs
    /// and the number of replications of each variation.
    pub(super) fn run_to_completion(
        &mut self,
        stopping: &StoppingRule,
    ) -> Result<(StoredFindings, Vec<u32>), Failure> {
        let mut stored = StoredFindings::new(&self.design.plan, &self.journal);
        let mut completed = vec![0; self.design.plan.variations.len()];
        loop {
            let completed_by_variation = completed.iter().enumerate();
            let mut target: Vec<_> = completed_by_variation
                .map(|(variation, completed)| {
                    stopping.target_replications(
                        &stored.findings,
                        variation,
                        *completed,
                        DEFAULT_CONFIDENCE,
                    )
                })
                .collect();
            if self.design.plan.compares_files() {
                // Only the runs that all files have can be paired.
                let most = target.iter().copied().max().unwrap_or_default();
                target.fill(most);
            }
            if target == completed {
                return Ok((stored, completed));
            }
            check_replications(target.iter().copied().map(u64::from).sum())?;
            let units = units_between(&completed, &target);
            self.run_units(&units)?;
            for unit in units {
                stored.add(&mut self.journal, unit)?;
            }
            completed = target;
        }
    }

    /// Runs the `units` that are not yet in the journal.
    pub(super) fn run_units(&mut self, units: &[WorkUnit]) -> Result<(), Failure> {
        if units.iter().all(|unit| self.journal.contains(*unit)) {
            return Ok(());
        }
        if !self.journal.is_writable() {
            self.open_journal()?;
        }
        let Self { design, dir, jobs, .. } = *self;
        let metrics = self.journal.metrics_to_write().to_vec();
        let batch = RunBatch { units, noun: "replications", status: &self.status, dir, jobs };
        batch.run(&mut self.journal, &|unit, should_continue| {
            design.run_with_metrics(&metrics, unit, should_continue)
        })
    }
}

/// Runs one work unit. Returns `None` if the callback cancels it by returning `false`.
type UnitFn<'f> =
    &'f (dyn Fn(WorkUnit, &mut dyn FnMut() -> bool) -> Option<ReplicationValues> + Sync);

/// Work units to run in parallel, with a progress bar.
pub(super) struct RunBatch<'a> {
    pub(super) units: &'a [WorkUnit],
    /// The word for the units in messages.
    pub(super) noun: &'a str,
    /// Shown on the progress bar and after an interruption. May be empty.
    pub(super) status: &'a str,
    pub(super) dir: &'a StudyDir,
    pub(super) jobs: Option<NonZeroUsize>,
}

impl RunBatch<'_> {
    /// Runs the units that `journal` lacks, and appends them. The journal must be writable.
    pub(super) fn run(&self, journal: &mut Journal, run_unit: UnitFn<'_>) -> Result<(), Failure> {
        let Self { units, noun, status, dir, jobs } = self;
        let missing: Vec<_> = units.iter().copied().filter(|it| !journal.contains(*it)).collect();
        let status_suffix = if status.is_empty() { String::new() } else { format!(" ({status})") };
        let bar = CountProgress::new(missing.len(), &format!("{noun}{status_suffix}"));
        let mut write_error = None;
        let mut finished_count = units.len() - missing.len();
        let should_continue = || {
            bar.show_if_due();
            !runner::is_interrupted()
        };
        // The simulation calls `should_continue` only now and then, and a short run may never call
        // it. So `work` also calls it before each run.
        let work = |unit: &WorkUnit| {
            let outcome =
                if should_continue() { run_unit(*unit, &mut &should_continue) } else { None };
            if outcome.is_none() {
                // If the run exceeded a limit, this stops the other threads.
                runner::is_interrupted();
            }
            outcome
        };
        let all_finished =
            workers::run_parallel(&missing, runner::thread_count(*jobs), work, |unit, outcome| {
                let _deferral = interrupts::defer_exit();
                let written = journal.append(*unit, &outcome);
                bar.increment();
                finished_count += 1;
                written.map_err(|error| write_error = Some(error)).is_ok()
            });
        bar.clear();
        match write_error {
            Some(error) => Err(error.into()),
            None if all_finished => Ok(()),
            None => {
                let resume_hint = match dir {
                    StudyDir::Persistent(folder, ..) => format!(
                        "{finished_count} of {} {noun} are saved in {}; run the same command to resume",
                        units.len(),
                        folder.display(),
                    ),
                    StudyDir::Temporary(_) => {
                        "nothing was saved; use --out to make a study resumable".to_owned()
                    }
                };
                let status = Some(&**status).filter(|status| !status.is_empty());
                let parts: Vec<_> = status.into_iter().chain([&*resume_hint]).collect();
                Err(Failure::interrupted_with(parts.join("; ")))
            }
        }
    }
}

/// Simulates a unit again, for the metrics with the given names. Returns `None` if interrupted.
pub(super) type RepeatUnit<'a> =
    &'a (dyn Fn(WorkUnit, &[String], &mut dyn FnMut() -> bool) -> Option<ReplicationValues> + Sync);

/// Checks that all runs in a journal come from one model, and returns whether it is the current one.
/// If `is_adding`, new runs are about to be appended, so it must be. Otherwise an older one gets a
/// note.
///
/// If the folder does not record its model exactly, some of its runs are repeated for comparison,
/// with a progress bar. Without `repeat`, it gets the note.
pub(super) fn check_revisions(
    journal: &mut Journal,
    folder: &Path,
    is_adding: bool,
    repeat: Option<RepeatUnit<'_>>,
    jobs: Option<NonZeroUsize>,
) -> Result<bool, Failure> {
    let rerun = repeat.map(|repeat| {
        move |stored: &[StoredRun]| {
            runner::run_parallel(
                stored,
                jobs,
                "replications repeated",
                |(unit, metrics, _), should_continue| {
                    repeat(*unit, metrics, &mut || should_continue(()))
                },
            )
        }
    });
    let rerun = rerun.as_ref().map(|rerun| rerun as Rerun<'_, Failure>);
    revisions::ensure_single_revision(journal, folder, is_adding, rerun)?;
    if journal.revision() != REVISION {
        note_earlier_revision(journal.revision(), folder);
    }
    Ok(journal.revision() == REVISION)
}

/// Says that the results come from the runs of an earlier model `revision` in `folder`.
pub(super) fn note_earlier_revision(revision: u32, folder: &Path) {
    let _ = writeln!(
        io::stderr(),
        "note: the results are from the runs of model revision {revision} in {}, and revision \
         {REVISION} may give others; to simulate again, run the study with --force",
        folder.display()
    );
}

/// Returns the function that repeats the units of `design`.
pub(super) fn unit_repeater(
    design: &Design,
) -> impl Fn(WorkUnit, &[String], &mut dyn FnMut() -> bool) -> Option<ReplicationValues> + Sync {
    |unit, metrics, should_continue| design.run_with_metrics(metrics, unit, should_continue)
}

/// Converts an error in a study's definition to a usage failure.
pub(super) fn to_failure(error: StudyError) -> Failure {
    match error {
        StudyError::Scenario(problem) => problem.into(),
        StudyError::NoMetric(..) => Failure::new(Exit::Usage, error),
    }
}

/// Returns whether `folder` is empty, apart from staging directories and `lost+found`.
fn is_empty_folder(folder: &Path) -> Result<bool, Failure> {
    let write_failure = |error| Failure::writing(folder, error);
    for entry in fs::read_dir(folder).map_err(write_failure)? {
        let name = entry.map_err(write_failure)?.file_name();
        if !is_ignorable(&name.to_string_lossy()) {
            return Ok(false);
        }
    }
    Ok(true)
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
