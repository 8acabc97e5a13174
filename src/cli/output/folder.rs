//! Adds the handling of Ctrl-C, and notes on standard error, to
//! [the writer of output folders](crate::analysis::study_store::output_folder).

use std::path::Path;

use super::scenario_notes;
use crate::analysis::study_store::manifest::{Manifest, SavedStudy};
use crate::analysis::study_store::originals::copy_text;
use crate::analysis::study_store::output_folder::OutputFolder;
use crate::analysis::study_store::staged_files::{EarlierFiles, StagedFiles};
use crate::base::user_files::layout::SCENARIO_FILE;
use crate::base::user_files::staging::is_read_only;
use crate::cli::exit::{Failure, usage};
use crate::cli::{interrupts, runner};
use crate::report::file_names::SUMMARY_JSON_FILE;
use crate::report::origin::Origin;
use crate::report::page;
use crate::scenario::LoadedScenario;

/// Starts the files of a command that saves no runs. They replace all earlier ones in `destination`. Fails at once if a
/// user's file is in the way of the `certain_files`, which the command is going to write.
pub(in crate::cli) fn start(
    destination: &Path,
    certain_files: &[&str],
) -> Result<StagedFiles, Failure> {
    // From here on, Ctrl-C must not skip the removal of the temporary folder.
    runner::listen_for_interrupts()?;
    if !matches!(SavedStudy::read(destination)?, SavedStudy::None) {
        return Err(usage(format_args!(
            "{} holds the runs of a study; choose another folder",
            destination.display()
        )));
    }
    let folder = OutputFolder::open(destination)?;
    for name in certain_files {
        folder.check(name)?;
    }
    Ok(StagedFiles::new(destination, EarlierFiles::RemoveExcept(Vec::new()))?)
}

/// Starts the results of the study that `manifest` describes. Returns `None`, with a note, if `folder` is read-only and
/// already has such results.
pub(in crate::cli) fn start_results(
    folder: &Path,
    manifest: &Manifest,
    has_page: bool,
) -> Result<Option<StagedFiles>, Failure> {
    let main_file = if has_page { page::FILE } else { SUMMARY_JSON_FILE };
    if folder.join(main_file).exists() && is_read_only(folder) {
        scenario_notes::print_new(&[format!(
            "{} is read-only; its files are unchanged",
            folder.display()
        )]);
        return Ok(None);
    }
    Ok(Some(manifest.stage_results(folder, has_page)?))
}

/// Fails if a user's file in `folder` is in the way of [`copy_scenario`].
pub(in crate::cli) fn check_scenario_copy(
    folder: &Path,
    loaded: &LoadedScenario,
) -> Result<(), Failure> {
    let Some(text) = copy_text(loaded, &folder.join(SCENARIO_FILE)) else { return Ok(()) };
    Ok(OutputFolder::open(folder)?.check_text(SCENARIO_FILE, &text)?)
}

/// Adds a copy of `loaded` whose paths work from the folder. Returns `false` if that file is the scenario itself.
pub(in crate::cli) fn copy_scenario(
    files: &mut StagedFiles,
    loaded: &LoadedScenario,
) -> Result<bool, Failure> {
    let Some(text) = copy_text(loaded, &files.final_path(SCENARIO_FILE)) else { return Ok(false) };
    files.write_bytes(SCENARIO_FILE, text.as_bytes())?;
    Ok(true)
}

pub(in crate::cli) fn publish(files: StagedFiles, origin: Origin) -> Result<(), Failure> {
    let _deferral = interrupts::defer_exit();
    if let Some(edited_page) = files.publish(origin)? {
        scenario_notes::print_new(&[edited_page.to_string()]);
    }
    Ok(())
}
