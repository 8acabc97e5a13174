//! A study at work: its folder, which parts of it have been run, and what runs the others. Shared by the
//! verbs that make many runs.

pub(super) mod output;
pub(super) mod paper;
mod picture;
pub(super) mod shard;

use std::fs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use clap::Args;
use tempfile::TempDir;

use super::exit::{Exit, Failure};
use super::folder::is_nobodys;
use super::running::{self, Steps};
use crate::experiment::design::{Design, WorkUnit};
use crate::experiment::findings::Findings;
use crate::experiment::stopping::StoppingRule;
use crate::experiment::{StudyError, workers};
use crate::record::revision::REVISION;
use crate::scenario::LoadedScenario;
use crate::statistics::interval::DEFAULT_CONFIDENCE;
use crate::study_store::journal::{Journal, is_journal, read_headers};
use crate::study_store::manifest::{StudyManifest, is_read_only};
use crate::study_store::results;
use crate::study_store::revisions::{self, Rerun, StoredRun};
use crate::study_store::shard::Shard;

/// How a study is worked off, and where its runs are kept.
#[derive(Debug, Args)]
pub(super) struct Keeping {
    /// Number of parallel runs; results do not depend on it
    #[arg(long, value_name = "J")]
    pub(super) jobs: Option<NonZeroUsize>,
    /// Save every finished run in this folder; the same command resumes from there
    #[arg(long, value_name = "DIR", group = "folder")]
    pub(super) out: Option<PathBuf>,
    /// Replace a different study in the folder
    #[arg(long, requires = "folder")]
    pub(super) force: bool,
}

impl Keeping {
    /// The folder for a study's runs, if it is free for that study: the one of its report, where there is to
    /// be one; without any, a passing one.
    pub(super) fn place(
        &self,
        report: Option<&Path>,
        origin: StudyManifest,
        scenario: &LoadedScenario,
    ) -> Result<Place, Failure> {
        Place::new(report.or(self.out.as_deref()), origin, scenario, self.force)
    }
}

/// Where the runs are kept: in a folder of the user's, or for as long as it takes.
pub(super) enum Place {
    /// A folder, and what its journals have measured that don't say that themselves.
    Users(PathBuf, Vec<String>, Option<Box<PendingOrigin>>),
    Ours(TempDir),
}

/// The new description of a study that has runs of another model revision. The command may still be refused, and must then leave the
/// old description in place.
pub(super) struct PendingOrigin {
    origin: StudyManifest,
    scenario: String,
}

impl Place {
    pub(super) fn path(&self) -> &Path {
        match self {
            Self::Users(path, ..) => path,
            Self::Ours(folder) => folder.path(),
        }
    }

    /// What its journals have measured that don't say that themselves, and what those measure that are begun: only of runs
    /// that are kept others may be asked for later.
    fn metrics<'a>(&'a self, design: &'a Design) -> (&'a [String], &'a [String]) {
        let asked = &design.metric_names[..design.requested_count];
        match self {
            Self::Users(_, unnamed, _) => (unnamed, &design.metric_names),
            Self::Ours(_) => (asked, asked),
        }
    }

    /// Writes the description that was held back, if any, once the command can no longer be refused.
    pub(super) fn confirm(&self) -> Result<(), Failure> {
        match self {
            Self::Users(folder, _, Some(pending)) => {
                Ok(pending.origin.write(folder, &pending.scenario)?)
            }
            _ => Ok(()),
        }
    }

    fn new(
        folder: Option<&Path>,
        mut origin: StudyManifest,
        scenario: &LoadedScenario,
        force: bool,
    ) -> Result<Self, Failure> {
        let Some(folder) = folder else {
            let ours = TempDir::with_prefix("faxsim-");
            return ours
                .map(Self::Ours)
                .map_err(|error| Failure::writing(&std::env::temp_dir(), error));
        };
        fs::create_dir_all(folder).map_err(|error| Failure::writing(folder, error))?;
        let mut there = StudyManifest::read(folder)?;
        if there.is_none() && !is_free(folder)? {
            // Another shard may have begun the study meanwhile.
            there = Some(StudyManifest::read(folder)?.ok_or_else(|| {
                let message = format_args!(
                    "{} is not empty and holds no study; choose another folder",
                    folder.display()
                );
                Failure::new(Exit::Usage, message)
            })?);
        }
        let mut may_be_refused = false;
        if let Some(there) = &there {
            let is_older = || {
                let heads = read_headers(folder, &there.default_journal_metrics())?;
                Ok::<_, Failure>(heads.iter().any(|head| head.revision != REVISION))
            };
            match origin.clone().resume_from(there, folder, scenario)? {
                Ok(_) if force && is_older()? => clear(folder)?,
                Ok(beside) => (origin, may_be_refused) = (beside, is_older()?),
                Err(_) if force => clear(folder)?,
                Err(what) => {
                    let message = format_args!(
                        "{} holds a study with {what}; choose another folder, or replace it with --force",
                        folder.display()
                    );
                    return Err(Failure::new(Exit::Usage, message));
                }
            }
        }
        // A finished study can be shown wherever it is.
        let stays = there.is_some() && is_read_only(folder);
        let (measured, mut pending) = (origin.default_journal_metrics(), None);
        if there.as_ref() != Some(&origin) && !stays {
            if may_be_refused {
                let scenario = scenario.text().to_owned();
                pending = Some(Box::new(PendingOrigin { origin, scenario }));
            } else {
                origin.write(folder, scenario.text())?;
            }
        }
        Ok(Self::Users(folder.to_owned(), measured, pending))
    }
}

/// The units that bring each variation from so many replications to so many, replication by replication.
pub(super) fn units(made: &[u32], wanted: &[u32]) -> Vec<WorkUnit> {
    let most = wanted.iter().copied().max().unwrap_or(0);
    let mut units = Vec::new();
    for replication in 1..=most {
        let due = made.iter().zip(wanted).zip(0..);
        let due = due.filter(|((made, wanted), _)| (**made + 1..=**wanted).contains(&replication));
        units.extend(due.map(|(_, variation)| WorkUnit { variation, replication }));
    }
    units
}

/// A study that is being run.
pub(super) struct Work<'a> {
    pub(super) design: &'a Design,
    pub(super) journal: Journal,
    place: &'a Place,
    shard: Option<Shard>,
    jobs: Option<NonZeroUsize>,
    /// The folder in which finished runs stay when it is interrupted.
    kept_in: Option<&'a Path>,
    /// What is known so far, for those who wait.
    pub(super) known: String,
}

impl<'a> Work<'a> {
    /// A study of which that has been run which is kept at its place; one shard of it, or all. Without a number of `jobs` there is one
    /// for each processor.
    pub(super) fn new(
        design: &'a Design,
        place: &'a Place,
        shard: Option<Shard>,
        jobs: Option<NonZeroUsize>,
    ) -> Result<Self, Failure> {
        let (unnamed, _) = place.metrics(design);
        let mut journal = Journal::read(place.path(), &design.plan, unnamed)?;
        check_revisions(&mut journal, place.path(), false, Some(design), jobs)?;
        let kept_in = match place {
            Place::Users(path, ..) => Some(&**path),
            Place::Ours(_) => None,
        };
        let known = String::new();
        Ok(Self { design, journal, place, shard, jobs, kept_in, known })
    }

    /// From now on finished runs are kept.
    fn begin_writing(&mut self) -> Result<(), Failure> {
        let Self { design, place, jobs, .. } = *self;
        let (unnamed, metrics) = place.metrics(design);
        let folder = place.path();
        self.journal = Journal::open(folder, &design.plan, unnamed, metrics, self.shard)?;
        check_revisions(&mut self.journal, folder, true, Some(design), jobs)?;
        place.confirm()
    }

    /// Runs as many replications as are wanted; what they say, and how many each variation has.
    pub(super) fn all(&mut self, stopping: &StoppingRule) -> Result<(Findings, Vec<u32>), Failure> {
        let mut findings = Findings::new(self.design.plan.clone());
        let mut made = vec![0; self.design.plan.variations.len()];
        loop {
            let wanted = made.iter().enumerate();
            let wanted: Vec<_> = wanted
                .map(|(variation, made)| {
                    stopping.target_replications(&findings, variation, *made, DEFAULT_CONFIDENCE)
                })
                .collect();
            if wanted == made {
                return Ok((findings, made));
            }
            let units = units(&made, &wanted);
            self.work_off(&units)?;
            for unit in units {
                findings.add(unit.variation as usize, &self.journal.outcome(unit)?);
            }
            made = wanted;
        }
    }

    /// Runs those units that have not been run.
    pub(super) fn work_off(&mut self, units: &[WorkUnit]) -> Result<(), Failure> {
        let todo = |journal: &Journal| -> Vec<_> {
            units.iter().copied().filter(|unit| !journal.contains(*unit)).collect()
        };
        if todo(&self.journal).is_empty() {
            return Ok(());
        }
        if !self.journal.is_writable() {
            self.begin_writing()?;
        }
        let todo = todo(&self.journal);
        let Self { design, journal, jobs, kept_in, known, .. } = self;
        let so_far = if known.is_empty() { String::new() } else { format!(" ({known})") };
        let steps = Steps::new(todo.len(), &format!("replications{so_far}"));
        let mut trouble = None;
        let mut count = units.len() - todo.len();
        let go_on = || {
            steps.show();
            !running::interrupted()
        };
        // A short run may never ask.
        let metrics = journal.metrics().to_vec();
        let work = |unit: &WorkUnit| {
            if go_on() { design.run_with_metrics(&metrics, *unit, &mut &go_on) } else { None }
        };
        let is_done =
            workers::run_parallel(&todo, running::threads(*jobs), work, |unit, outcome| {
                let written = journal.append(*unit, &outcome);
                steps.one_more();
                count += 1;
                written.map_err(|error| trouble = Some(error)).is_ok()
            });
        steps.remove();
        match trouble {
            Some(error) => Err(error.into()),
            None if is_done => Ok(()),
            None => {
                let kept = match kept_in {
                    Some(folder) => format!(
                        "{count} of {} replications are saved in {}; run the same command to resume",
                        units.len(),
                        folder.display(),
                    ),
                    None => "nothing was saved; use --out to make a study resumable".to_owned(),
                };
                let known = Some(&**known).filter(|known| !known.is_empty());
                let said: Vec<_> = known.into_iter().chain([&*kept]).collect();
                Err(Failure::interrupted_with(said.join("; ")))
            }
        }
    }
}

/// Checks that the runs of a journal come from one model revision, with a progress bar for those that are run again. Without a
/// `design`, none can be run again.
pub(super) fn check_revisions(
    journal: &mut Journal,
    folder: &Path,
    is_adding: bool,
    design: Option<&Design>,
    jobs: Option<NonZeroUsize>,
) -> Result<(), Failure> {
    let rerun = design.map(|design| {
        move |stored: &[StoredRun]| {
            running::all(stored, jobs, "replications repeated", |(unit, metrics, _), go_on| {
                design.run_with_metrics(metrics, *unit, &mut || go_on(()))
            })
        }
    });
    let rerun = rerun.as_ref().map(|rerun| rerun as Rerun<'_, Failure>);
    revisions::ensure_single_revision(journal, folder, is_adding, rerun)
}

/// What is wrong with a study.
pub(super) fn wrong(trouble: StudyError) -> Failure {
    match trouble {
        StudyError::Scenario(problem) => problem.into(),
        StudyError::NoMetric(..) => Failure::new(Exit::Usage, trouble),
    }
}

/// Whether there is nothing in a folder that somebody else may want.
fn is_free(folder: &Path) -> Result<bool, Failure> {
    let failed = |error| Failure::writing(folder, error);
    for entry in fs::read_dir(folder).map_err(failed)? {
        let name = entry.map_err(failed)?.file_name();
        if !is_nobodys(&name.to_string_lossy()) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Removes what a study has left in a folder.
fn clear(folder: &Path) -> Result<(), Failure> {
    let failed = |error| Failure::writing(folder, error);
    for entry in fs::read_dir(folder).map_err(failed)? {
        let path = entry.map_err(failed)?.path();
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        if is_journal(&path) || results::is_result_file(name) {
            fs::remove_file(&path).map_err(|error| Failure::writing(&path, error))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn units_go_replication_by_replication() {
        let units: Vec<_> = units(&[1, 2, 0], &[2, 2, 3])
            .into_iter()
            .map(|WorkUnit { variation, replication }| (variation, replication))
            .collect();
        assert_eq!(units, [(2, 1), (0, 2), (2, 2), (2, 3)]);
    }
}
