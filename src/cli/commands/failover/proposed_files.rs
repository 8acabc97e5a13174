//! The copies of the user's scenario that get the proposed changes.

use std::path::Path;

use crate::analysis::study_store::proposed_file;
use crate::base::user_files::Signature;
use crate::cli::exit::Failure;
use crate::cli::output::output_file::OutputFile;
use crate::scenario::LoadedScenario;
use crate::sizing::results::proposal::Proposal;

const KIND: &str = "proposal";

/// Fails if `path` cannot be written, so that no search is wasted. It may be in the study's `folder`.
pub(super) fn check(path: &Path, folder: Option<&Path>) -> Result<(), Failure> {
    OutputFile::check_writable(path, KIND, Signature::Checksum, folder)
}

/// Returns the text of `site` with the `proposal`, for a file at `path`.
pub(super) fn text(
    site: &LoadedScenario,
    proposal: &Proposal,
    path: &Path,
) -> Result<String, Failure> {
    Ok(proposed_file::marked(
        &site.changed_file(&proposal.design.set, path)?,
        "failover",
        proposal.outcome.is_some(),
    ))
}

pub(super) fn write(
    site: &LoadedScenario,
    proposal: &Proposal,
    path: &Path,
) -> Result<(), Failure> {
    let mut file = OutputFile::create(path, KIND, Signature::Checksum)?;
    file.append(text(site, proposal, path)?.as_bytes())?;
    file.publish()
}
