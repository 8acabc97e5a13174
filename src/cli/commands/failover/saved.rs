//! Shows a folder of `faxsim failover` from another model revision, without changing it.

use std::fs;
use std::path::Path;

use crate::analysis::store::study::revision_note;
use crate::analysis::study_store::manifest::StudyManifest;
use crate::cli::commands::compare::OutputFormat;
use crate::cli::exit::{Exit, Failure, usage};
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::{answers, stored_runs};
use crate::migrate::folder::{FLAT_FAILURES, is_flat};
use crate::record::sizing::TargetVerdict;
use crate::report::file_names::FAILURES_FILE;
use crate::sizing::failover::migrate::FailoverResults;

/// Prints the results in `folder`, or its runs if it has no results.
pub(in crate::cli) fn show_folder(
    folder: &Path,
    manifest: &StudyManifest,
    revision: u32,
    format: OutputFormat,
) -> Result<(), Failure> {
    if let Some(results) = FailoverResults::read(folder) {
        return print(&results, folder, format);
    }
    scenario_notes::print_new(&[revision_note(revision, folder)]);
    stored_runs::print(folder, manifest, format)?;
    let message = format_args!("{} has these runs, but no verdict", folder.display());
    Err(Failure::result(Exit::Undecided, message))
}

/// Prints the `results` in `folder`, and ends with the status of their verdict.
pub(super) fn print(
    results: &FailoverResults,
    folder: &Path,
    format: OutputFormat,
) -> Result<(), Failure> {
    answers::note_saved_answer(results.revision(), folder);
    match format {
        OutputFormat::Table => screen::print(&results.to_text())?,
        OutputFormat::Json => screen::print(&results.json)?,
        OutputFormat::Csv => {
            let path = folder.join(if is_flat(folder) { FLAT_FAILURES } else { FAILURES_FILE });
            let table = fs::read_to_string(&path)
                .map_err(|error| usage(format_args!("cannot read {}: {error}", path.display())))?;
            screen::print(&table)?;
        }
    }
    match results.verdict() {
        Some(TargetVerdict::Yes) => Ok(()),
        Some(TargetVerdict::No) => Err(Failure::result(Exit::CheckFailed, "a target is missed")),
        Some(TargetVerdict::Undecided) => {
            Err(Failure::result(Exit::Undecided, "a target is inconclusive"))
        }
        None => Err(Failure::new(
            Exit::Vacuous,
            "no traffic that the targets cover is offered during the outage",
        )),
    }
}
