//! Opens the folder in which an analysis saves its runs, without harm to a user's files.

use std::fs;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::monitor::Monitor;
use crate::record::revision::REVISION;
use crate::scenario::LoadedScenario;
use crate::study_store::StoreError;
use crate::study_store::journal::read_headers;
use crate::study_store::manifest::{MANIFEST_FILE, StudyManifest};
use crate::study_store::ownership::{self, Outputs};
use crate::study_store::run_log::{self, RunLog};
use crate::study_store::shard::Shard;
use crate::user_files::staging::{is_ignorable, is_read_only};

/// Where and how runs are saved. By default, they are not.
#[derive(Clone, Default)]
pub(crate) struct Storage {
    pub(crate) folder: Option<PathBuf>,
    /// Whether a different study in the folder is replaced.
    pub(crate) force: bool,
    pub(crate) outputs: Outputs,
    pub(crate) shard: Option<Shard>,
}

impl Storage {
    /// Returns the study whose runs would be used. [`StudyDir::new`] reports a folder that cannot be read.
    pub(crate) fn saved_study(&self) -> Option<StudyManifest> {
        let folder = self.folder.as_deref().filter(|_| !self.force)?;
        let has_runs = !read_headers(folder, &[]).ok()?.is_empty();
        StudyManifest::read(folder).ok()?.filter(|_| has_runs)
    }

    /// Returns that study if another model revision started it.
    pub(crate) fn outdated_study(&self) -> Option<StudyManifest> {
        self.saved_study().filter(|manifest| manifest.revision != Some(REVISION))
    }

    /// Opens the log of runs in the folder, if there is one.
    pub(crate) fn open_run_log(
        &self,
        monitor: &dyn Monitor,
    ) -> Result<Option<RunLog>, AnalysisError> {
        let Some(folder) = &self.folder else { return Ok(None) };
        let _deferral = monitor.defer_exit();
        fs::create_dir_all(folder).map_err(|error| StoreError::writing(folder, error))?;
        let refusal = match StudyManifest::read(folder)? {
            Some(study) if self.force => {
                ownership::check_journals(folder)?;
                ownership::check_manifest(folder, &study)?;
                ownership::remove_study(folder, &study)?;
                let path = folder.join(MANIFEST_FILE);
                fs::remove_file(&path).map_err(|error| StoreError::writing(&path, error))?;
                None
            }
            Some(_) => {
                Some("holds a different study; choose another folder, or replace it with --force")
            }
            None if folder.join(run_log::FILE).exists() || is_empty_folder(folder)? => None,
            None => Some("is not empty and holds no study; choose another folder"),
        };
        match refusal {
            Some(reason) => Err(invalid(format_args!("{} {reason}", folder.display()))),
            None => Ok(Some(RunLog::read(&folder.join(run_log::FILE))?)),
        }
    }
}

/// The directory that stores a study's runs.
pub(crate) enum StudyDir {
    /// A folder that the user named, the metric names to assume for journals that do not list their
    /// own, and any manifest that is yet to be written.
    Persistent(PathBuf, Vec<String>, Option<Box<PendingManifest>>),
    Temporary(TempDir),
}

/// The updated manifest of a study that has runs from another model revision. The revision check
/// may still reject the command, and the old manifest must then stay in place. Writing the new one
/// is therefore deferred.
pub(crate) struct PendingManifest {
    manifest: StudyManifest,
    texts: Vec<String>,
}

impl StudyDir {
    pub(crate) fn path(&self) -> &Path {
        match self {
            Self::Persistent(path, ..) => path,
            Self::Temporary(folder) => folder.path(),
        }
    }

    /// Returns the folder, unless it is temporary.
    pub(crate) fn folder(&self) -> Option<&Path> {
        matches!(self, Self::Persistent(..)).then(|| self.path())
    }

    /// Writes the pending manifest, if any. Call this once the command can no longer be rejected.
    pub(crate) fn write_pending_manifest(&self) -> Result<(), AnalysisError> {
        match self {
            Self::Persistent(folder, _, Some(pending)) => {
                Ok(pending.manifest.write(folder, &pending.texts)?)
            }
            _ => Ok(()),
        }
    }

    /// Opens the folder, or else a temporary directory. A compatible study in the folder
    /// is resumed. With `force`, a study that is incompatible or has runs from another model
    /// revision is replaced.
    pub(crate) fn new(
        storage: &Storage,
        mut manifest: StudyManifest,
        scenarios: &[&LoadedScenario],
        monitor: &dyn Monitor,
    ) -> Result<Self, AnalysisError> {
        let Storage { outputs, force, .. } = *storage;
        let Some(folder) = &storage.folder else {
            let temp_dir = TempDir::with_prefix("faxsim-");
            return temp_dir
                .inspect(|folder| monitor.remove_on_exit(folder.path()))
                .map(Self::Temporary)
                .map_err(|error| StoreError::writing(&std::env::temp_dir(), error).into());
        };
        let _deferral = monitor.defer_exit();
        fs::create_dir_all(folder).map_err(|error| StoreError::writing(folder, error))?;
        manifest.place_in(folder, scenarios);
        let mut existing = StudyManifest::read(folder)?;
        if existing.is_none() && !is_empty_folder(folder)? {
            // Another shard may have started the study in the meantime.
            existing = Some(StudyManifest::read(folder)?.ok_or_else(|| {
                let message = format_args!(
                    "{} is not empty and holds no study; choose another folder",
                    folder.display()
                );
                invalid(message)
            })?);
        }
        let (mut may_be_rejected, mut is_replaced) = (false, false);
        if let Some(existing) = &existing {
            ownership::check_journals(folder)?;
            let has_other_revision = || {
                let headers = read_headers(folder, &existing.default_journal_metrics())?;
                let mut headers = headers.iter();
                Ok::<_, AnalysisError>(headers.any(|header| header.revision != REVISION))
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
                    return Err(invalid(message));
                }
            }
        }
        // A finished study can be displayed even from a read-only folder.
        let is_read_only_study = existing.is_some() && is_read_only(folder);
        let (assumed_metrics, mut pending) = (manifest.default_journal_metrics(), None);
        let texts = manifest.copies(scenarios);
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

/// Returns whether `folder` is empty, apart from staging directories and `lost+found`.
fn is_empty_folder(folder: &Path) -> Result<bool, AnalysisError> {
    let write_failure = |error| StoreError::writing(folder, error);
    for entry in fs::read_dir(folder).map_err(write_failure)? {
        let name = entry.map_err(write_failure)?.file_name();
        if !is_ignorable(&name.to_string_lossy()) {
            return Ok(false);
        }
    }
    Ok(true)
}
