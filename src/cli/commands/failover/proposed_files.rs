//! The copies of the user's scenario that get the proposed changes.

use std::path::PathBuf;

use crate::analysis::study_store::proposed_file;
use crate::base::user_files::Signature;
use crate::cli::exit::Failure;
use crate::cli::output::output_file::OutputFile;
use crate::scenario::LoadedScenario;

pub(super) struct ProposedFile {
    pub(super) path: PathBuf,
}

impl ProposedFile {
    /// Fails if `path` cannot be written, so that no search is wasted.
    pub(super) fn new(path: PathBuf) -> Result<Self, Failure> {
        let file = Self { path };
        file.stage()?;
        Ok(file)
    }

    pub(super) fn write(
        &self,
        site: &LoadedScenario,
        set: &[String],
        is_confirmed: bool,
    ) -> Result<(), Failure> {
        let text = site.changed_file(set, &self.path)?;
        let mut file = self.stage()?;
        file.append(proposed_file::marked(&text, is_confirmed).as_bytes())?;
        file.publish()
    }

    fn stage(&self) -> Result<OutputFile, Failure> {
        OutputFile::create(&self.path, "proposal", Signature::Checksum)
    }
}
