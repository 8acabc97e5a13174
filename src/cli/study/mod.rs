//! The options and the output that `compare`, `plan` and `failover` share.

pub(super) mod console;
pub(super) mod fax_records;
pub(in crate::cli) mod figure_format;
pub(super) mod figure_options;
pub(super) mod output;
pub(super) mod shard;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use clap::Args;

use self::console::Console;
use super::exit::Failure;
use super::output::scenario_notes;
use super::runner;
use crate::analysis::Analysis;
use crate::analysis::files::ComparedFile;
use crate::analysis::store::RunStore;
use crate::analysis::store::folder::Storage;
use crate::analysis::study_store::outputs::Outputs;
use crate::analysis::study_store::shard::Shard;
use crate::base::user_files::layout::SCENARIO_FILE;
use crate::cli::options::arguments::load_for_study;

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
    /// Discard the folder's runs of a different study, another model revision or build, or a node; files that faxsim did not write are kept
    #[arg(long, requires = "folder")]
    pub(super) force: bool,
}

impl StudyArguments {
    /// Saves runs in the folder of a `report`, which has `report_outputs`, or else in that of `--out`.
    pub(super) fn storage(
        &self,
        report: Option<&PathBuf>,
        report_outputs: Outputs,
        shard: Option<Shard>,
    ) -> Storage {
        let outputs = match (shard, report) {
            (Some(_), _) => Outputs::Runs,
            (None, None) => Outputs::Tables,
            (None, Some(_)) => report_outputs,
        };
        Storage { folder: report.or(self.out.as_ref()).cloned(), force: self.force, outputs, shard }
    }

    /// Loads the files at `paths` for an analysis with a progress bar, which Ctrl-C cancels.
    pub(super) fn analysis(
        &self,
        paths: &[PathBuf],
        set: &[String],
        storage: Storage,
    ) -> Result<Analysis, Failure> {
        runner::listen_for_interrupts()?;
        let mut files = ComparedFile::load_all(paths, &|path: &Path| {
            let loaded = load_for_study(path, set);
            if loaded.is_err() && paths.len() > 1 && !set.is_empty() {
                scenario_notes::print_new(&[format!(
                    "--set applies to every file; the error is in {}",
                    path.display()
                )]);
            }
            loaded
        })?;
        if let [file] = &mut files[..]
            && storage.folder.is_some()
        {
            SCENARIO_FILE.clone_into(&mut file.name);
        }
        Ok(Analysis::new(files, storage, RunStore::new(self.jobs, Box::<Console>::default())))
    }
}
