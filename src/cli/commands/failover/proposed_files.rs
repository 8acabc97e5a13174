//! The copies of the user's scenario that get the proposed changes.

use std::path::{Path, PathBuf};

use crate::cli::exit::{Failure, usage};
use crate::cli::output::output_file::OutputFile;
use crate::scenario::LoadedScenario;
use crate::study_store::proposed_file;
use crate::user_files::Signature;

pub(super) struct ProposedFile {
    pub(super) path: PathBuf,
    /// Leads from its folder to that of the scenario.
    way_back: PathBuf,
}

impl ProposedFile {
    /// Fails if `path` cannot be written, so that no search is wasted.
    pub(super) fn new(path: PathBuf, scenario: &Path) -> Result<Self, Failure> {
        let (folder, origin) = (real_folder(&path)?, real_folder(scenario)?);
        if path.exists() && path.canonicalize().ok() == scenario.canonicalize().ok() {
            return Err(usage(format_args!(
                "{} is the scenario itself; choose another name for the proposal",
                path.display()
            )));
        }
        let file = Self { path, way_back: pathdiff::diff_paths(&origin, folder).unwrap_or(origin) };
        file.stage()?;
        Ok(file)
    }

    pub(super) fn write(
        &self,
        site: &LoadedScenario,
        set: &[String],
        is_confirmed: bool,
    ) -> Result<(), Failure> {
        let text = site.changed_file(set, &self.way_back)?;
        let mut file = self.stage()?;
        file.append(proposed_file::marked(&text, is_confirmed).as_bytes())?;
        file.publish()
    }

    fn stage(&self) -> Result<OutputFile, Failure> {
        OutputFile::create(&self.path, "proposal", Signature::Checksum)
    }
}

/// Returns the folder of `file`, without symbolic links.
fn real_folder(file: &Path) -> Result<PathBuf, Failure> {
    let folder = Path::new(".").join(file.parent().unwrap_or(file));
    folder.canonicalize().map_err(|error| Failure::writing(file, error))
}
