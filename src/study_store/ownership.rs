//! Lists the files that belong to a study, to check them before its runs or to remove them.
//!
//! The folder is shared: users keep notes and copies of charts in it. A file counts as faxsim's only
//! if it has the name of a result and passes the rule of [`user_files`].

use std::fs;
use std::path::Path;

use super::journal::{self, journal_paths};
use super::manifest::{MANIFEST_FILE, StudyManifest};
use super::result_files::{ResultFiles, remove_if_present};
use super::{StoreError, answers, proposed_file, run_log};
use crate::report::failover::csv::{BACKLOG_FILE, FAILURES_FILE};
use crate::report::file_names::{
    DIFFERENCES_FILE, FIRST_RUN_FILE, FIRST_RUN_NAME, LOAD_FILE, PART_SUFFIX, PERCENTILES_FILE,
    PERCENTILES_NAME, RUNS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE, chart_names,
    failover_chart_names,
};
use crate::report::{diagram, json, page};
use crate::user_files::{self, hashes, staging};

const FIGURE_EXTENSIONS: [&str; 3] = ["svg", "pdf", "png"];

/// The results that a command writes into a study's folder.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Outputs {
    /// No results, as for a shard.
    #[default]
    Runs,
    Tables,
    /// The tables, the page and its charts, which may be converted to files with a further extension.
    Report(Option<&'static str>),
}

/// Fails if a user's file is in the way of the `outputs` of the study that `manifest` describes.
pub(crate) fn check_results(
    folder: &Path,
    manifest: &StudyManifest,
    outputs: Outputs,
) -> Result<(), StoreError> {
    if outputs == Outputs::Runs || staging::is_read_only(folder) {
        return Ok(());
    }
    let files = ResultFiles::open(folder)?;
    let mut names = main_tables(manifest);
    names.extend(files.recorded_names().find(|name| *name == answers::FILE).cloned());
    if let Outputs::Report(converted) = outputs {
        let mut extensions = vec!["svg"];
        extensions.extend(converted);
        names.push(page::FILE.to_owned());
        names.extend(file_names(&charts(folder, manifest, &files), &extensions));
        // A report does without this chart if its name is taken.
        names.retain(|name| name.strip_suffix(".svg") != Some(page::load_balance::NAME));
    }
    names.iter().try_for_each(|name| files.check(name))
}

/// Fails if a file in `folder` has the name of a journal but other contents. It would be read as
/// runs, or truncated.
pub(crate) fn check_journals(folder: &Path) -> Result<(), StoreError> {
    for path in journal_paths(folder)? {
        // Links may gather the journals of several machines.
        let file = path.canonicalize().unwrap_or_else(|_| path.clone());
        if !user_files::is_replaceable(&file, &[], journal::SIGNATURE) {
            return Err(StoreError::in_the_way(&path));
        }
    }
    Ok(())
}

/// Fails if the user has added to the `existing` manifest in `folder`.
pub(crate) fn check_manifest(folder: &Path, existing: &StudyManifest) -> Result<(), StoreError> {
    let Some(key) = existing.unknown_key() else { return Ok(()) };
    Err(StoreError::unusable(format_args!(
        "{} has the key `{key}`, which would be lost; remove that key, or choose another folder",
        folder.join(MANIFEST_FILE).display()
    )))
}

/// Fails if saving `texts` as the scenarios of the study `new` would overwrite anything but the
/// unedited scenarios of the `existing` study.
pub(crate) fn check_scenario_copies(
    folder: &Path,
    existing: &StudyManifest,
    new: &StudyManifest,
    texts: &[String],
) -> Result<(), StoreError> {
    for ((name, fingerprint), text) in new.files().zip(texts) {
        let path = folder.join(name);
        let is_known = fs::read_to_string(&path).is_ok_and(|copy| {
            hashes::of_text(&copy) == hashes::of_text(text)
                || existing.could_be_scenario(name, &copy, fingerprint)
        });
        if path.symlink_metadata().is_ok() && !is_known {
            return Err(StoreError::in_the_way(&path));
        }
    }
    Ok(())
}

/// Removes the journals and unedited results of the study that `manifest` describes. Its copy of the
/// scenario stays, because that may be the file that the user works with. The journals must have
/// passed [`check_journals`].
pub(crate) fn remove_study(folder: &Path, manifest: &StudyManifest) -> Result<(), StoreError> {
    let mut files = ResultFiles::open(folder)?;
    let (mut names, mut charts) = (main_tables(manifest), charts(folder, manifest, &files));
    if manifest.failover.is_some() {
        names.push(proposed_file::name_in_report(&manifest.scenario).to_owned());
    } else {
        names.extend(
            [LOAD_FILE, DIFFERENCES_FILE, PERCENTILES_FILE, FIRST_RUN_FILE].map(str::to_owned),
        );
        charts.extend([diagram::NAME, PERCENTILES_NAME, FIRST_RUN_NAME].map(str::to_owned));
    }
    names.extend(file_names(&charts, &FIGURE_EXTENSIONS));
    names.extend(files.recorded_names().cloned());
    names.push(page::FILE.to_owned());
    files.remove(names)?;
    for log in [run_log::FILE, run_log::DESIGN_FILE].map(|name| folder.join(name)) {
        if user_files::is_replaceable(&log, &[], run_log::SIGNATURE) {
            remove_if_present(&log)?;
        }
    }
    journal_paths(folder)?.iter().try_for_each(|path| remove_if_present(path))
}

/// Returns the names of the tables that every finished study of this kind has.
fn main_tables(manifest: &StudyManifest) -> Vec<String> {
    let names = match manifest.failover {
        Some(_) => [FAILURES_FILE, BACKLOG_FILE, json::failover::FILE],
        None => [RUNS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE],
    };
    names.map(str::to_owned).into()
}

/// Returns the names, without extensions, of the charts that the study's report may have.
fn charts(folder: &Path, manifest: &StudyManifest, files: &ResultFiles<'_>) -> Vec<String> {
    if manifest.failover.is_none() {
        return [chart_names(&manifest.metric_names()), further_parts(folder)].concat();
    }
    // Not every failure has a chart. Numbers that no report has used are the user's.
    let mut mentions = read_page(folder);
    mentions.extend(files.recorded_names().map(String::as_str));
    let mut charts = failover_chart_names(manifest.variation_count());
    charts.retain(|chart| mentions.contains(&format!("{chart}.svg")));
    charts
}

/// Removes the parts of charts that the staged `files` do not replace. Another size may have needed more.
pub(crate) fn remove_further_parts(
    folder: &Path,
    files: &mut ResultFiles<'_>,
) -> Result<(), StoreError> {
    files.remove(file_names(&further_parts(folder), &FIGURE_EXTENSIONS))
}

/// Returns the names, without extensions, of the further parts of charts to which the page links.
fn further_parts(folder: &Path) -> Vec<String> {
    let mut parts = Vec::new();
    for link in read_page(folder).split("<a href=\"") {
        if let Some((name, _)) = link.split_once(".svg\">part ")
            && name.contains(PART_SUFFIX)
            && !name.contains(['/', '\\'])
        {
            parts.push(name.to_owned());
        }
    }
    parts
}

fn file_names(charts: &[String], extensions: &[&str]) -> Vec<String> {
    let mut names = Vec::new();
    for chart in charts {
        names.extend(extensions.iter().map(|extension| format!("{chart}.{extension}")));
    }
    names
}

fn read_page(folder: &Path) -> String {
    fs::read_to_string(folder.join(page::FILE)).unwrap_or_default()
}
