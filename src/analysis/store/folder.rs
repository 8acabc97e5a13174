//! Opens the folder in which an analysis saves its runs, without harm to a user's files.

use std::fs;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::study::merge_hint;
use super::{RunStore, lock};
use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::journal::{JournalSource, read_headers};
use crate::analysis::study_store::manifest::{MANIFEST_FILE, StudyManifest};
use crate::analysis::study_store::ownership::{self, Outputs};
use crate::analysis::study_store::result_files::remove_if_present;
use crate::analysis::study_store::run_log::{self, RunLog};
use crate::analysis::study_store::shard::Shard;
use crate::base::user_files::staging::is_read_only;
use crate::migrate::folder::{is_flat, state_folder};
use crate::record::revision::REVISION;
use crate::scenario::LoadedScenario;

/// Where and how runs are saved. By default, they are not.
#[derive(Clone, Default)]
pub(crate) struct Storage {
    pub(crate) folder: Option<PathBuf>,
    /// Whether a different study in the folder is replaced, and runs that may be outdated are discarded.
    pub(crate) force: bool,
    pub(crate) outputs: Outputs,
    pub(crate) shard: Option<Shard>,
}

impl Storage {
    /// Returns the folder, unless its runs are to be replaced.
    fn reused_folder(&self) -> Option<&Path> {
        if self.force { None } else { self.folder.as_deref() }
    }

    /// Returns whether the folder's copy of a single scenario has the standard name. An earlier release kept
    /// the name of the original.
    pub(crate) fn has_standard_copy(&self) -> bool {
        self.folder.is_some() && !self.reused_folder().is_some_and(is_flat)
    }

    /// Returns the study whose runs would be used, if another model revision started it. [`StudyDir::new`]
    /// reports a folder that cannot be read.
    pub(crate) fn outdated_study(&self) -> Option<StudyManifest> {
        let folder = self.reused_folder()?;
        let has_runs = !read_headers(folder, &[]).ok()?.is_empty();
        let manifest = StudyManifest::read(folder).ok()??;
        (has_runs && manifest.revision != Some(REVISION)).then_some(manifest)
    }

    /// Returns the model revision of the study that would be used, with its folder, unless that revision is
    /// the current one.
    pub(crate) fn other_revision(&self) -> Option<(u32, &Path)> {
        let folder = self.reused_folder()?;
        let manifest = StudyManifest::read(folder).ok()??;
        Some((manifest.other_revision(folder)?, folder))
    }

    /// Opens the log of runs in the folder, if there is one.
    pub(crate) fn open_run_log(&self, store: &RunStore) -> Result<Option<RunLog>, AnalysisError> {
        let Some(folder) = &self.folder else { return Ok(None) };
        let _deferral = store.monitor.defer_exit();
        fs::create_dir_all(folder).map_err(|error| StoreError::writing(folder, error))?;
        if let Some(study) = StudyManifest::read(folder)? {
            if !self.force {
                return Err(holds_different_study(folder));
            }
            ownership::check_journals(folder)?;
            ownership::check_manifest(folder, &study)?;
            ownership::remove_study(folder, &study)?;
            remove_if_present(&state_folder(folder).join(MANIFEST_FILE))?;
            lock(&store.saved_runs).has_discarded = true;
        }
        ownership::check_run_log(folder)?;
        if self.force
            && (ownership::remove_flat_search(folder)?
                || ownership::discard_unverified_runs(folder, None)?)
        {
            lock(&store.saved_runs).has_discarded = true;
        }
        let state = state_folder(folder);
        fs::create_dir_all(&state).map_err(|error| StoreError::writing(&state, error))?;
        Ok(Some(RunLog::read(&state.join(run_log::FILE))?))
    }
}

/// The directory that stores a study's runs.
pub(crate) struct StudyDir {
    path: PathBuf,
    /// Removes the directory, unless the user has named it.
    temporary: Option<TempDir>,
    /// The metric names to assume for journals that do not list their own.
    default_metrics: Vec<String>,
    /// The journals that a forced shard leaves to their own shards.
    ignored_journals: Vec<PathBuf>,
    pending_manifest: Option<Box<PendingManifest>>,
}

/// The updated manifest of a study that has runs. Their check may still reject the command, and the old
/// manifest must then stay in place. Writing the new one is therefore deferred.
struct PendingManifest {
    manifest: StudyManifest,
    texts: Vec<String>,
}

impl StudyDir {
    /// Returns the `folder` of the study that `manifest` describes, without changing it.
    pub(crate) fn of_study(folder: &Path, manifest: &StudyManifest) -> Self {
        Self {
            path: folder.to_owned(),
            temporary: None,
            default_metrics: manifest.default_journal_metrics(),
            ignored_journals: Vec::new(),
            pending_manifest: None,
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the folder, unless it is temporary.
    pub(crate) fn folder(&self) -> Option<&Path> {
        self.temporary.is_none().then(|| self.path())
    }

    pub(crate) fn journals(&self) -> JournalSource<'_> {
        JournalSource {
            folder: &self.path,
            default_metrics: &self.default_metrics,
            ignored: &self.ignored_journals,
        }
    }

    /// Writes the pending manifest, if any. Call this once the command can no longer be rejected.
    pub(crate) fn write_pending_manifest(&mut self) -> Result<(), AnalysisError> {
        if let Some(pending) = self.pending_manifest.take() {
            pending.manifest.write(&self.path, &pending.texts)?;
        }
        Ok(())
    }

    /// Records that the study has got more replications than it began with, so that `merge` uses them too.
    pub(crate) fn record_replications(&self, replications: u32) -> Result<(), AnalysisError> {
        let Some(folder) = self.folder().filter(|folder| !is_read_only(folder)) else {
            return Ok(());
        };
        if let Some(mut manifest) = StudyManifest::read(folder)? {
            manifest.replications = replications;
            manifest.write(folder, &[])?;
        }
        Ok(())
    }

    /// Discards the runs for which faxsim cannot vouch, and returns whether there were any. A `shard` discards
    /// only its own, because the others may be running.
    fn discard_unverified(
        &mut self,
        manifest: &StudyManifest,
        shard: Option<Shard>,
    ) -> Result<bool, StoreError> {
        let Some(shard) = shard else {
            return ownership::discard_unverified_runs(&self.path, Some(manifest));
        };
        self.ignored_journals = ownership::unverified_journals(&self.path, manifest)?;
        ownership::discard_own_journal(&self.path, shard, &mut self.ignored_journals)
    }

    /// Opens the folder, or else a temporary directory. The same study in the folder is resumed. With
    /// `force`, it loses the runs of other builds and of nodes, and a study that is different or has
    /// runs from another model revision is replaced.
    pub(crate) fn new(
        storage: &Storage,
        mut manifest: StudyManifest,
        scenarios: &[&LoadedScenario],
        store: &RunStore,
    ) -> Result<Self, AnalysisError> {
        let Storage { outputs, force, .. } = *storage;
        let Some(folder) = &storage.folder else {
            let temporary = TempDir::with_prefix("faxsim-")
                .map_err(|error| StoreError::writing(&std::env::temp_dir(), error))?;
            store.monitor.remove_on_exit(temporary.path());
            let state = state_folder(temporary.path());
            fs::create_dir(&state).map_err(|error| StoreError::writing(&state, error))?;
            let dir = Self::of_study(temporary.path(), &manifest);
            return Ok(Self { temporary: Some(temporary), ..dir });
        };
        let _deferral = store.monitor.defer_exit();
        fs::create_dir_all(folder).map_err(|error| StoreError::writing(folder, error))?;
        manifest.place_in(folder, scenarios);
        let existing = read_study(folder)?;
        let (mut may_be_rejected, mut is_replaced) = (false, false);
        if existing.is_none() && ownership::has_search(folder) {
            if !force {
                return Err(holds_different_study(folder));
            }
            is_replaced = true;
        }
        if let Some(existing) = &existing {
            ownership::check_journals(folder)?;
            let headers = read_headers(folder, &existing.default_journal_metrics())?;
            let has_other_revision = headers.iter().any(|header| header.revision != REVISION);
            // `Ok` holds the merged manifest, and `Err` the difference that makes the studies
            // incompatible.
            match manifest.clone().resume_from(existing, folder, scenarios)? {
                Ok(_) if force && has_other_revision => is_replaced = true,
                Ok(merged) => (manifest, may_be_rejected) = (merged, !force && !headers.is_empty()),
                Err(_) if force => is_replaced = true,
                Err(difference) => {
                    let hint = if has_other_revision { merge_hint(folder) } else { String::new() };
                    let message = format_args!(
                        "{} holds a study with {difference}; choose another folder, or replace it with --force{hint}",
                        folder.display()
                    );
                    return Err(invalid(message));
                }
            }
        }
        // A finished study can be displayed even from a read-only folder.
        let is_read_only_study = existing.is_some() && is_read_only(folder);
        let mut dir = Self::of_study(folder, &manifest);
        let texts = manifest.copies(scenarios);
        let writes_manifest =
            (is_replaced || existing.as_ref() != Some(&manifest)) && !is_read_only_study;
        ownership::check_results(folder, &manifest, outputs)?;
        if writes_manifest {
            existing.iter().try_for_each(|existing| ownership::check_manifest(folder, existing))?;
            ownership::check_scenario_copies(folder, existing.as_ref(), &manifest, &texts)?;
        }
        let mut has_discarded = is_replaced;
        if is_replaced {
            ownership::remove_study(folder, existing.as_ref().unwrap_or(&manifest))?;
        } else if let Some(existing) = existing.as_ref().filter(|_| force) {
            has_discarded = dir.discard_unverified(existing, storage.shard)?;
        }
        lock(&store.saved_runs).has_discarded |= has_discarded;
        if writes_manifest {
            if may_be_rejected {
                dir.pending_manifest = Some(Box::new(PendingManifest { manifest, texts }));
            } else {
                manifest.write(folder, &texts)?;
            }
        } else if !is_read_only_study {
            manifest.restore_copies(folder, &texts)?;
        }
        Ok(dir)
    }
}

/// Reads the manifest in `folder`. Without one, fails if there are journals, which would be taken for runs.
fn read_study(folder: &Path) -> Result<Option<StudyManifest>, StoreError> {
    // A shard writes the manifest before its journal, so the journals must be listed first.
    let journal = ownership::first_journal(folder)?;
    match (StudyManifest::read(folder)?, journal) {
        (None, Some(path)) => Err(StoreError::in_the_way(&path)),
        (manifest, _) => Ok(manifest),
    }
}

fn holds_different_study(folder: &Path) -> AnalysisError {
    invalid(format_args!(
        "{} holds a different study; choose another folder, or replace it with --force",
        folder.display()
    ))
}
