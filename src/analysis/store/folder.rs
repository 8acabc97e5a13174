//! The folder in which an analysis saves its runs. Opening it only reads and checks. Nothing changes until the first run
//! is saved or the results are written, so a command that is refused leaves the folder as it was.

use std::path::{Path, PathBuf};

use crate::analysis::error::{AnalysisError, invalid};
use crate::analysis::files::ComparedFile;
use crate::analysis::study_store::StoreError;
use crate::analysis::study_store::log_files;
use crate::analysis::study_store::manifest::{MANIFEST_FILE, Manifest, SavedStudy};
use crate::analysis::study_store::originals::{Original, copy_text};
use crate::analysis::study_store::output_folder::{EditedPage, OutputFolder, remove_if_present};
use crate::analysis::study_store::outputs::Outputs;
use crate::analysis::study_store::run_log::{self, RunLog};
use crate::analysis::study_store::shard::Shard;
use crate::analysis::study_store::staged_files::{EarlierFiles, StagedFiles};
use crate::base::user_files::hashes;
use crate::base::user_files::staging::is_read_only;
use crate::migrate;
use crate::record::revision::REVISION;
use crate::report::format;
use crate::report::origin::Origin;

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
    /// Returns the manifest of the study in the folder, if it is of the current model revision. Without `force`, fails
    /// for a study of another one.
    pub(crate) fn saved_manifest(&self) -> Result<Option<Manifest>, AnalysisError> {
        let Some(folder) = &self.folder else { return Ok(None) };
        match SavedStudy::read(folder)? {
            SavedStudy::Current(manifest) => Ok(Some(*manifest)),
            SavedStudy::OtherRevision(revision) if !self.force => Err(invalid(format_args!(
                "{} has runs of model revision {revision}, and this faxsim has revision {REVISION}, which may give \
                 other results; `{} {}` shows all that it holds, and --force starts again",
                folder.display(),
                format::command("merge"),
                format::path_argument(folder),
            ))),
            SavedStudy::OtherRevision(_) | SavedStudy::None => Ok(None),
        }
    }
}

/// How a command's study relates to the one in its folder.
enum Relation {
    /// The folder has no study, or one whose runs are of no use.
    New,
    /// The saved study simulates the same, and has this manifest.
    Resumes(Box<Manifest>),
}

pub(super) struct RunFolder {
    path: PathBuf,
    storage: Storage,
    pub(super) manifest: Manifest,
    /// The name and the text of each copy of a scenario that the command does not read itself.
    copies: Vec<(String, String)>,
    /// The files of runs that `--force` has left out, and that have not been removed yet.
    discarded: Vec<PathBuf>,
    /// Whether `--force` has left out any runs.
    pub(super) has_discarded: bool,
}

impl RunFolder {
    /// Checks the folder of `storage` for the study of `files` that `manifest` describes, and reads its runs. Returns
    /// `None` without a folder.
    pub(super) fn open(
        storage: &Storage,
        mut manifest: Manifest,
        files: &[ComparedFile],
    ) -> Result<Option<(Self, RunLog)>, AnalysisError> {
        let Some(path) = storage.folder.clone() else { return Ok(None) };
        let mut copies = Vec::new();
        for (copy, file) in manifest.files.iter_mut().zip(files) {
            let copy_path = path.join(&copy.name);
            copy.original = Original::of(&file.loaded, &copy_path);
            copies
                .extend(copy_text(&file.loaded, &copy_path).map(|text| (copy.name.clone(), text)));
        }
        let storage = storage.clone();
        let mut folder =
            Self { path, storage, manifest, copies, discarded: Vec::new(), has_discarded: false };
        let output = OutputFolder::open(&folder.path)?;
        let relation = folder.check(&output)?;
        let mut used = Vec::new();
        for file in log_files::list(&folder.path)? {
            let is_resumed = matches!(relation, Relation::Resumes(_));
            if !folder.storage.force || is_resumed && run_log::is_certain(&file)? {
                used.push(file);
            } else {
                folder.discarded.push(file);
            }
        }
        folder.has_discarded = !folder.discarded.is_empty()
            || !migrate::folder::files_of_runs(&folder.path).is_empty();
        let log = RunLog::read(REVISION, &used)?;
        Ok(Some((folder, log)))
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the file to which this process appends.
    pub(super) fn own_file(&self) -> PathBuf {
        log_files::path_of(&self.path, self.storage.shard.unwrap_or(Shard::ALL))
    }

    /// Fails unless the command may write all its files.
    fn check(&self, output: &OutputFolder) -> Result<Relation, AnalysisError> {
        let saved = self.storage.saved_manifest()?;
        // A finished study can be shown even from a read-only folder.
        if saved.is_none() || !is_read_only(&self.path) {
            self.storage.outputs.check(output, &self.path, &self.manifest)?;
            for (name, text) in self.definition_files() {
                output.check_text(&name, &text)?;
            }
        }
        let Some(saved) = saved else { return Ok(Relation::New) };
        match self.manifest.difference_from(&saved) {
            None => {
                if let Some(shard) = self.storage.shard {
                    log_files::check_shard_count(&self.path, shard)?;
                }
                Ok(Relation::Resumes(Box::new(saved)))
            }
            Some(_) if self.storage.force => Ok(Relation::New),
            Some(difference) => Err(invalid(format_args!(
                "{} holds a study with {difference}; choose another folder, or replace it with --force",
                self.path.display()
            ))),
        }
    }

    /// Returns the names and the texts of the manifest and of the copies of the scenarios.
    fn definition_files(&self) -> Vec<(String, String)> {
        let manifest = (MANIFEST_FILE.to_owned(), self.manifest.to_json());
        [&self.copies[..], &[manifest]].concat()
    }

    /// Makes the folder that of this study. It loses the runs that were left out, and the results of any other request.
    pub(super) fn claim(&mut self) -> Result<Option<EditedPage>, AnalysisError> {
        let output = OutputFolder::create_shared(&self.path)?;
        // Another shard may have claimed the folder since it was opened.
        let is_same_request = match self.check(&output)? {
            Relation::New => {
                if self.storage.force {
                    self.discarded = log_files::list(&self.path)?;
                }
                false
            }
            Relation::Resumes(saved) => {
                // The other shards may be running, so each removes only its own file.
                let own_file = self.own_file();
                self.discarded.retain(|file| self.storage.shard.is_none() || *file == own_file);
                *saved == self.manifest && self.discarded.is_empty()
            }
        };
        for file in self.discarded.drain(..) {
            remove_if_present(&file)?;
        }
        let earlier_runs = migrate::folder::files_of_runs(&self.path);
        let edited_page = self.write_definition(&output, is_same_request)?;
        for file in earlier_runs {
            remove_if_present(&file)?;
        }
        Ok(edited_page)
    }

    fn write_definition(
        &self,
        output: &OutputFolder,
        is_same_request: bool,
    ) -> Result<Option<EditedPage>, StoreError> {
        let files = self.definition_files();
        let earlier_files = if !is_same_request {
            EarlierFiles::RemoveExcept(self.manifest.file_names())
        } else if files.iter().all(|(name, text)| output.has_contents(name, &hashes::of_text(text)))
        {
            return Ok(None);
        } else {
            EarlierFiles::Keep
        };
        let mut staged = StagedFiles::new(&self.path, earlier_files)?;
        for (name, text) in &files {
            staged.write_bytes(name, text.as_bytes())?;
        }
        output.publish(&staged, Origin::default())
    }
}
