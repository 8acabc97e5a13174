//! Ensures that all runs of a study come from one revision of the simulation model.

use std::path::Path;

use super::StoreError;
use super::journal::Journal;
use crate::record::revision::REVISION;

/// Fails if the journal mixes revisions.
pub(crate) fn check_single_revision(journal: &Journal, folder: &Path) -> Result<(), StoreError> {
    let files = journal.files();
    if files.iter().all(|(_, header)| header.revision == journal.revision()) {
        return Ok(());
    }
    let revisions: Vec<_> = files
        .iter()
        .map(|(name, header)| format!("{name} has revision {}", header.revision))
        .collect();
    Err(StoreError::unusable(format_args!(
        "{} mixes model revisions that give different results: {}; keep the files of one \
         revision, and make the missing runs with the faxsim of that revision",
        folder.display(),
        revisions.join(", ")
    )))
}

/// Fails unless the current model may add runs to the journal.
pub(crate) fn check_extensible(journal: &Journal, folder: &Path) -> Result<(), StoreError> {
    check_single_revision(journal, folder)?;
    match journal.revision() {
        REVISION => Ok(()),
        other => Err(StoreError::unusable(format_args!(
            "{} has runs of model revision {other}, but this faxsim has revision {REVISION}, which gives \
             different results; request no additional runs, continue with the original faxsim, choose another \
             folder, or start over with --force",
            folder.display()
        ))),
    }
}
