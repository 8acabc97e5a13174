//! Lists the files that belong to a study, to check them before its runs or to remove them.
//!
//! The folder is shared: users keep notes and copies of charts in it. A file counts as faxsim's only
//! if it has the name of a result and passes the rule of [`user_files`].

use std::fs;
use std::path::{Path, PathBuf};

use super::journal::{self, journal_path, journal_paths};
use super::manifest::{MANIFEST_FILE, StudyManifest};
use super::origin_file::OriginFile;
use super::result_files::{ResultFiles, remove_if_present};
use super::shard::Shard;
use super::{StoreError, answers, proposed_file, run_log};
use crate::base::user_files::layout::converted_chart_file;
use crate::base::user_files::{self, hashes, inputs, staging};
use crate::migrate::folder::{flat_results, is_flat, remove_flat_state, state_folder};
use crate::record::revision::REVISION;
use crate::report::file_names::{
    FAILOVER_CHARTS, FAILURES_FILE, RUNS_FILE, SERVERS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE,
    TIMELINE_FILE, study_charts,
};
use crate::report::page;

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
    names.extend(files.recorded_names().find(|name| **name == answers::file_in(folder)).cloned());
    if let Outputs::Report(converted) = outputs {
        names.extend([page::FILE, TIMELINE_FILE].map(str::to_owned));
        let metrics = manifest.metric_names();
        let charts = if manifest.failover.is_some() {
            FAILOVER_CHARTS.into()
        } else {
            study_charts(&metrics)
        };
        for extension in std::iter::once("svg").chain(converted) {
            names.extend(charts.iter().map(|chart| converted_chart_file(chart, extension)));
        }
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

pub(crate) fn first_journal(folder: &Path) -> Result<Option<PathBuf>, StoreError> {
    Ok(journal_paths(folder)?.into_iter().next())
}

/// Returns whether `folder` has the runs of a search that needs no manifest.
pub(crate) fn has_search(folder: &Path) -> bool {
    !run_logs(folder).is_empty()
}

/// Fails if a user's file has the name of the log of a search.
pub(crate) fn check_run_log(folder: &Path) -> Result<(), StoreError> {
    let log = state_folder(folder).join(run_log::FILE);
    if user_files::is_replaceable(&log, &[], run_log::SIGNATURE) {
        Ok(())
    } else {
        Err(StoreError::in_the_way(&log))
    }
}

/// Fails if the user has added to the `existing` manifest in `folder`.
pub(crate) fn check_manifest(folder: &Path, existing: &StudyManifest) -> Result<(), StoreError> {
    let Some(key) = existing.unknown_key() else { return Ok(()) };
    Err(StoreError::unusable(format_args!(
        "{} has the key `{key}`, which would be lost; remove that key, or choose another folder",
        state_folder(folder).join(MANIFEST_FILE).display()
    )))
}

/// Fails if saving `texts` as the scenarios of the study `new` would overwrite anything but the
/// unedited scenarios of the `existing` study.
pub(crate) fn check_scenario_copies(
    folder: &Path,
    existing: Option<&StudyManifest>,
    new: &StudyManifest,
    texts: &[String],
) -> Result<(), StoreError> {
    for ((name, fingerprint), text) in new.files().zip(texts) {
        let path = folder.join(name);
        let is_known = fs::read_to_string(&path).is_ok_and(|copy| {
            hashes::of_text(&copy) == hashes::of_text(text)
                || !inputs::contains(&path)
                    && existing
                        .is_some_and(|study| study.could_be_scenario(name, &copy, fingerprint))
        });
        if path.symlink_metadata().is_ok() && !is_known && !is_copy_of_report(folder, name) {
            return Err(StoreError::in_the_way(&path));
        }
    }
    Ok(())
}

/// Returns whether `name` is the unedited copy of a scenario in a report that has no study.
fn is_copy_of_report(folder: &Path, name: &str) -> bool {
    let recorded =
        OriginFile::read(folder).and_then(|mut report| report.origin.hashes.remove(name));
    recorded.is_some_and(|hash| {
        user_files::is_replaceable(&folder.join(name), &[hash], user_files::Signature::Any)
    })
}

/// Removes the journals and unedited results of the study that `manifest` describes. Its copy of the
/// scenario stays, because that may be the file that the user works with. The journals must have
/// passed [`check_journals`].
pub(crate) fn remove_study(folder: &Path, manifest: &StudyManifest) -> Result<(), StoreError> {
    let was_flat = is_flat(folder);
    remove_results(folder, manifest)?;
    for path in journal_paths(folder)?.into_iter().chain(run_logs(folder)) {
        remove_if_present(&path)?;
    }
    if was_flat {
        remove_flat_state(folder).map_err(|error| StoreError::writing(folder, error))?;
    }
    Ok(())
}

/// Removes the runs and the answers of a search that an earlier release made in `folder`. Returns whether
/// there was one.
pub(crate) fn remove_flat_search(folder: &Path) -> Result<bool, StoreError> {
    if !is_flat(folder) {
        return Ok(false);
    }
    ResultFiles::open(folder)?.remove(vec![answers::file_in(folder)])?;
    run_logs(folder).iter().try_for_each(|log| remove_if_present(log))?;
    remove_flat_state(folder).map_err(|error| StoreError::writing(folder, error))?;
    Ok(true)
}

/// Removes the unedited results of the study that `manifest` describes.
fn remove_results(folder: &Path, manifest: &StudyManifest) -> Result<(), StoreError> {
    let mut files = ResultFiles::open(folder)?;
    let names = result_names(folder, manifest, &files);
    files.remove(names)
}

/// Returns the journals of the study in `folder` for which faxsim cannot vouch, because another build or a
/// node had a part in them.
pub(crate) fn unverified_journals(
    folder: &Path,
    manifest: &StudyManifest,
) -> Result<Vec<PathBuf>, StoreError> {
    let mut unverified = Vec::new();
    for path in journal_paths(folder)? {
        if manifest.has_nodes() || !journal::is_of_current_build(&path)? {
            unverified.push(path);
        }
    }
    Ok(unverified)
}

/// Removes the journal of `shard` if it is among the `unverified` ones, and takes it off that list.
/// Returns whether it was.
pub(crate) fn discard_own_journal(
    folder: &Path,
    shard: Shard,
    unverified: &mut Vec<PathBuf>,
) -> Result<bool, StoreError> {
    let own = journal_path(folder, shard);
    let Some(index) = unverified.iter().position(|path| *path == own) else { return Ok(false) };
    remove_if_present(&unverified.remove(index))?;
    Ok(true)
}

/// Removes the runs of other builds and of nodes, and the results that may rest on them. Searches have
/// no `manifest`. Returns whether there were such runs.
pub(crate) fn discard_unverified_runs(
    folder: &Path,
    manifest: Option<&StudyManifest>,
) -> Result<bool, StoreError> {
    let mut has_discarded = false;
    for log in run_logs(folder) {
        has_discarded |=
            run_log::discard_unverified(&log).map_err(|error| StoreError::writing(&log, error))?;
    }
    let Some(manifest) = manifest else {
        if has_discarded {
            ResultFiles::open(folder)?.remove(vec![answers::file_in(folder)])?;
        }
        return Ok(has_discarded);
    };
    let journals = unverified_journals(folder, manifest)?;
    has_discarded |= !journals.is_empty();
    if has_discarded {
        remove_results(folder, manifest)?;
    }
    journals.iter().try_for_each(|path| remove_if_present(path))?;
    Ok(has_discarded)
}

/// Returns the logs of runs that `folder` has.
fn run_logs(folder: &Path) -> Vec<PathBuf> {
    let state = state_folder(folder);
    let mut logs = Vec::from([run_log::FILE, run_log::DESIGN_FILE].map(|name| state.join(name)));
    logs.retain(|log| log.exists() && user_files::is_replaceable(log, &[], run_log::SIGNATURE));
    logs
}

/// Publishes the staged `files` of the study in `folder`, and removes the unedited results of an earlier
/// request. `written` are the files that the command has published by other means. Returns whether an
/// earlier page stays because it was edited.
pub(crate) fn publish_answer(
    folder: &Path,
    mut files: ResultFiles<'_>,
    written: &[&Path],
) -> Result<bool, StoreError> {
    let mut keeps_outdated_page = false;
    if let Some(manifest) = &StudyManifest::read(folder)?
        && has_outdated_results(folder, manifest, &files)
    {
        let written: Vec<_> = written.iter().filter_map(|path| path.canonicalize().ok()).collect();
        let mut names = result_names(folder, manifest, &files);
        // A saved answer names its request.
        names.retain(|name| *name != answers::file_in(folder));
        names.retain(|name| {
            folder.join(name).canonicalize().is_ok_and(|path| !written.contains(&path))
        });
        files.remove(names)?;
        keeps_outdated_page = !files.is_staged(page::FILE) && folder.join(page::FILE).exists();
    }
    files.publish()?;
    Ok(keeps_outdated_page)
}

/// Returns whether the results that the staged `files` leave in place belong to another answer.
fn has_outdated_results(folder: &Path, manifest: &StudyManifest, files: &ResultFiles<'_>) -> bool {
    let is_current = manifest.revision == Some(REVISION);
    let saved_answers = answers::read(folder);
    // Another process may have written the results, and not yet their answer.
    let repeats_request = saved_answers.is_empty()
        || manifest.request.as_ref().is_some_and(|request| saved_answers.contains_key(request));
    files.is_staged(page::FILE)
        || files.has_other_report()
        || !files.is_unchanged(&main_tables(manifest)[0])
        || is_current && !repeats_request
}

/// Returns the names that the results of the study in `folder` may have.
fn result_names(folder: &Path, manifest: &StudyManifest, files: &ResultFiles<'_>) -> Vec<String> {
    let mut names: Vec<_> = files.recorded_names().cloned().collect();
    names.push(page::FILE.to_owned());
    if manifest.failover.is_some() {
        names.push(proposed_file::name_in_report(&manifest.scenario).to_owned());
    }
    if is_flat(folder) {
        // An edited page may link to the user's own charts.
        let page = fs::read_to_string(folder.join(page::FILE)).unwrap_or_default();
        names.extend(flat_results(if files.is_replaceable(page::FILE) { &page } else { "" }));
    }
    // A report that this study replaces may have listed the copy.
    names.retain(|name| manifest.files().all(|(copy, _)| copy != name));
    names
}

/// Returns the names of the tables that every finished study of this kind has. The first has the most
/// detail.
fn main_tables(manifest: &StudyManifest) -> Vec<String> {
    let names: &[_] = match manifest.failover {
        Some(_) => &[FAILURES_FILE, TIMELINE_FILE, SUMMARY_JSON_FILE],
        None => &[RUNS_FILE, SUMMARY_FILE, SERVERS_FILE, SUMMARY_JSON_FILE],
    };
    names.iter().map(|&name| name.to_owned()).collect()
}
