//! Tells the files that faxsim wrote into a study's folder from the user's own.
//!
//! The folder is shared: users keep notes and copies of charts in it, and several processes or
//! releases may write to it. It has no list of its files. A file therefore counts as faxsim's only
//! if it has both the exact name and the contents of a file that faxsim writes. Any other file is
//! never deleted, and a command that needs its name fails.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Read as _;
use std::path::Path;

use super::journal::{is_journal_start, journal_paths};
use super::manifest::StudyManifest;
use super::results::SUMMARY_JSON_FILE;
use super::{StoreError, proposed_file, run_log};
use crate::report::failover::csv::{BACKLOG_FILE, FAILURES_FILE};
use crate::report::figure::study::{
    DIFFERENCES_FILE, LOAD_FILE, PART_SUFFIX, RUNS_FILE, SUMMARY_FILE, chart_names,
};
use crate::report::{comparison, diagram};
use crate::report::{json, page};

/// The number of bytes at the start of a file by which it is recognised.
const HEAD_LENGTH: u64 = 4_096;

/// The resolution of PNG figures.
pub(crate) const PNG_DPI: f32 = 300.0;
pub(crate) const SVG_UNITS_PER_INCH: f32 = 96.0;
const MILLIMETRES_PER_INCH: f32 = 25.4;

/// Fails if any of the files `names` exists in `folder` and is not a result that faxsim wrote.
pub(crate) fn check_replaceable<S: AsRef<Path>>(
    folder: &Path,
    names: impl IntoIterator<Item = S>,
) -> Result<(), StoreError> {
    for name in names {
        let path = folder.join(name);
        if path.symlink_metadata().is_ok() && !is_result(&path) {
            return Err(in_the_way(&path));
        }
    }
    Ok(())
}

/// Fails if a file in `folder` has the name of a journal but other contents. It would be read as
/// runs, or truncated.
pub(crate) fn check_journals(folder: &Path) -> Result<(), StoreError> {
    for path in journal_paths(folder)? {
        if read_head(&path).is_some_and(|head| !is_journal_start(&head)) {
            return Err(in_the_way(&path));
        }
    }
    Ok(())
}

/// Fails if saving `texts` as the scenarios of the study `new` would overwrite anything but the
/// unedited scenarios of the `existing` study.
pub(crate) fn check_scenario_copies(
    folder: &Path,
    existing: &StudyManifest,
    new: &StudyManifest,
    texts: &[String],
) -> Result<(), StoreError> {
    for ((name, _), text) in new.files().zip(texts) {
        let path = folder.join(name);
        let is_known = |copy: String| copy == *text || existing.could_be_scenario(name, &copy);
        if path.symlink_metadata().is_ok() && !fs::read_to_string(&path).is_ok_and(is_known) {
            return Err(in_the_way(&path));
        }
    }
    Ok(())
}

/// Removes the further parts of charts to which the folder's page links. Another size may need fewer.
pub(super) fn remove_further_parts(folder: &Path) -> Result<(), StoreError> {
    let page = fs::read_to_string(folder.join(page::FILE)).unwrap_or_default();
    for (name, _) in page.split("<a href=\"").filter_map(|rest| rest.split_once(".svg\">part ")) {
        if !name.contains(PART_SUFFIX) || name.contains(['/', '\\']) {
            continue;
        }
        // A PNG figure is recognised by its SVG file.
        for path in
            ["png", "pdf", "svg"].map(|extension| folder.join(format!("{name}.{extension}")))
        {
            if is_result(&path) {
                fs::remove_file(&path).map_err(|error| StoreError::writing(&path, error))?;
            }
        }
    }
    Ok(())
}

/// Removes the journals and results of the study that `manifest` describes. Its copy of the
/// scenario stays, because that may be the file that the user works with. The journals must have
/// passed [`check_journals`].
pub(crate) fn remove_study(folder: &Path, manifest: &StudyManifest) -> Result<(), StoreError> {
    remove_further_parts(folder)?;
    let page = fs::read_to_string(folder.join(page::FILE)).unwrap_or_default();
    let results = result_names(manifest, &page).into_iter().map(|name| folder.join(name));
    // Decide on all files first, because a PNG figure is recognised by its SVG file.
    let mut paths: Vec<_> = results.filter(|path| is_result(path)).collect();
    paths.extend(journal_paths(folder)?);
    for path in paths {
        fs::remove_file(&path).map_err(|error| StoreError::writing(&path, error))?;
    }
    Ok(())
}

fn in_the_way(path: &Path) -> StoreError {
    StoreError::unusable(format_args!(
        "{} is not as faxsim wrote it, so it will not be overwritten; move it, or choose another \
         folder",
        path.display()
    ))
}

/// Returns the names of all results that the study may have. `page` is its report.
fn result_names(manifest: &StudyManifest, page: &str) -> BTreeSet<String> {
    let (tables, charts) = match manifest.failover {
        Some(_) => {
            // Only the page tells how many failures have a chart. Further numbers are the user's.
            let mut charts = page::failover::chart_names(manifest.variation_count());
            charts.retain(|chart| page.contains(&format!("{chart}.svg")));
            let proposal = proposed_file::name_in_report(&manifest.scenario);
            (
                vec![
                    FAILURES_FILE,
                    BACKLOG_FILE,
                    json::failover::FILE,
                    run_log::DESIGN_FILE,
                    proposal,
                ],
                charts,
            )
        }
        None => (
            vec![RUNS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE, LOAD_FILE, DIFFERENCES_FILE],
            [chart_names(&manifest.metric_names()), vec![diagram::NAME.to_owned()]].concat(),
        ),
    };
    let mut names = BTreeSet::from([page::FILE.to_owned()]);
    names.extend(tables.into_iter().map(str::to_owned));
    for chart in charts {
        names.extend(["svg", "pdf", "png"].map(|extension| format!("{chart}.{extension}")));
    }
    names
}

/// Returns whether the file at `path` has the contents that faxsim gives a result of that name.
/// The marks must be those of every release.
fn is_result(path: &Path) -> bool {
    let is_regular_file = path.symlink_metadata().is_ok_and(|metadata| metadata.is_file());
    let Some(head) = is_regular_file.then(|| read_head(path)).flatten() else { return false };
    let matches = |start: &str, mark: &str| head.starts_with(start) && head.contains(mark);
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    match (name, path.extension().and_then(|extension| extension.to_str())) {
        (RUNS_FILE, _) => matches("variation,", ",metric,value"),
        (SUMMARY_FILE, _) => matches("variation,", ",mean_low,mean_high,"),
        (SUMMARY_JSON_FILE, _) => matches("{", "\"comparisons\": "),
        (DIFFERENCES_FILE, _) => head.starts_with(comparison::DIFFERENCES_HEADER),
        (LOAD_FILE, _) => head.starts_with(super::load_balance::HEADER),
        (FAILURES_FILE, _) => head.starts_with("rules,part,single_point,"),
        (BACKLOG_FILE, _) => head.starts_with("part,from_s,backlog"),
        (json::failover::FILE, _) => matches("{", "\"outage_s\": "),
        (run_log::DESIGN_FILE, _) => run_log::is_log_start(&head),
        (_, Some("toml")) => proposed_file::is_unedited(path),
        (page::FILE, _) => matches("<!DOCTYPE html>", r#"name="generator" content="faxsim""#),
        (_, Some("svg")) => {
            matches("<svg xmlns=", "<style>.figure text{")
                || matches("<svg xmlns=", "<style>:root{color-scheme:light dark;--bg:")
        }
        (_, Some("pdf")) => {
            fs::read(path).is_ok_and(|pdf| String::from_utf8_lossy(&pdf).contains("(svg2pdf)"))
        }
        (_, Some("png")) => is_converted_figure(path),
        _ => false,
    }
}

/// Returns whether the PNG file at `path` was made by `--figure-format png`. Such a file names no
/// program. It has no chunk between header and pixels, and the width of its SVG file at
/// [`PNG_DPI`]. A PNG file that was saved from the report's page has the same name.
fn is_converted_figure(path: &Path) -> bool {
    let mut start = [0; 41];
    if File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_err() {
        return false;
    }
    let width = u32::from_be_bytes([start[16], start[17], start[18], start[19]]);
    // The SVG's width is rounded to whole units before it is scaled.
    let has_width = |inches: f32| (inches * PNG_DPI - width as f32).abs() < 4.0;
    start.starts_with(b"\x89PNG")
        && start.ends_with(b"IDAT")
        && svg_width_in_inches(&path.with_extension("svg")).is_some_and(has_width)
}

fn svg_width_in_inches(path: &Path) -> Option<f32> {
    let head = read_head(path)?;
    let (width, _) = head.split_once(" width=\"")?.1.split_once('"')?;
    match width.strip_suffix("mm") {
        Some(millimetres) => Some(millimetres.parse::<f32>().ok()? / MILLIMETRES_PER_INCH),
        None => Some(width.parse::<f32>().ok()? / SVG_UNITS_PER_INCH),
    }
}

/// Returns the start of a file as text, or `None` if it cannot be read.
fn read_head(path: &Path) -> Option<String> {
    let mut head = Vec::new();
    File::open(path).ok()?.take(HEAD_LENGTH).read_to_end(&mut head).ok()?;
    Some(String::from_utf8_lossy(&head).into_owned())
}
