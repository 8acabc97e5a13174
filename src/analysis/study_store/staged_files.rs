//! The files that a command is going to put into its output folder. They are written to a temporary folder first,
//! so that they appear complete or not at all.

use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use super::StoreError;
use super::output_folder::{EditedPage, OutputFolder};
use crate::base::ordering::CompactSet;
use crate::base::user_files::layout::real_path;
use crate::base::user_files::temporary::{self, TemporaryFolder};
use crate::report::origin::Origin;

/// The treatment of the unedited files that an earlier command has written, and that no new one replaces.
#[derive(Clone, Debug)]
pub(crate) enum EarlierFiles {
    Keep,
    RemoveExcept(Vec<String>),
}

pub(crate) struct StagedFiles {
    pub(super) destination: PathBuf,
    pub(super) folder: TemporaryFolder,
    pub(super) names: Vec<String>,
    pub(super) earlier_files: EarlierFiles,
}

impl StagedFiles {
    pub(crate) fn new(destination: &Path, earlier_files: EarlierFiles) -> Result<Self, StoreError> {
        // Renaming works only within one file system.
        let real_destination = real_path(destination);
        let parent = real_destination.ancestors().find(|path| path.exists()).unwrap_or(destination);
        let folder =
            TemporaryFolder::new_in(parent).map_err(|error| StoreError::writing(parent, error))?;
        Ok(Self { destination: destination.to_owned(), folder, names: Vec::new(), earlier_files })
    }

    /// Returns the path that the file `name` is going to have.
    pub(crate) fn final_path(&self, name: &str) -> PathBuf {
        self.destination.join(name)
    }

    pub(crate) fn create(&mut self, name: &str) -> Result<File, StoreError> {
        if !self.names.iter().any(|staged| staged == name) {
            self.names.push(name.to_owned());
        }
        self.folder.create(name).map_err(|error| StoreError::writing(&self.final_path(name), error))
    }

    /// Creates the file `name`, and lets `write` fill it.
    pub(crate) fn write(
        &mut self,
        name: &str,
        write: &mut dyn FnMut(&mut File) -> csv::Result<()>,
    ) -> Result<(), StoreError> {
        write(&mut self.create(name)?)
            .map_err(|error| StoreError::writing(&self.final_path(name), error))
    }

    pub(crate) fn write_bytes(&mut self, name: &str, bytes: &[u8]) -> Result<(), StoreError> {
        self.write(name, &mut |out| Ok(out.write_all(bytes)?))
    }

    /// Moves the files into place, and removes the temporary ones that killed commands have left.
    pub(crate) fn publish(self, origin: Origin) -> Result<Option<EditedPage>, StoreError> {
        let edited_page = OutputFolder::open(&self.destination)?.publish(&self, origin)?;
        // The files of a new folder are staged above it.
        let destination = real_path(&self.destination);
        let folders = [Some(&*destination), destination.parent(), self.folder.path().parent()];
        for folder in CompactSet::from_iter(folders.into_iter().flatten()) {
            temporary::remove_abandoned(folder);
        }
        Ok(edited_page)
    }
}
