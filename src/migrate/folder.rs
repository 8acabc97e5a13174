//! The output folders of releases up to 0.2: which runs they hold, and which of their files are faxsim's.
//!
//! Up to release 0.1.5, all files stood side by side, faxsim's bookkeeping among them. Such a *flat* folder keeps its runs
//! in place until `--force` discards them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value as Json;

use super::journal::{self, Journals};
use crate::base::user_files::layout::STATE_FOLDER;
use crate::base::user_files::{self, OwnFile, SVG_START, Signature};

const MANIFEST: &str = "study.json";
const ORIGIN: &str = "origin.json";
/// The hashes of a study's results.
const HASHES: &str = "result-hashes.json";
pub(crate) const ANSWERS: &str = "answers.json";
const PLAN_LOG: &str = "plan-runs.jsonl";
const DESIGN_LOG: &str = "design-runs.jsonl";
/// The start of the first line of either log.
const LOG_HEADER: &str = r#"{"program":"faxsim","format":"plan runs 1""#;
/// The model revision of a log that states none.
const FIRST_LOG_REVISION: u32 = 5;
const PAGE: &str = "index.html";
pub(crate) const FLAT_FAILURES: &str = "failures.csv";
pub(crate) const FLAT_FAILOVER_JSON: &str = "failover.json";

const FLAT_TABLES: [&str; 10] = [
    "runs.csv",
    "summary.csv",
    "summary.json",
    "differences.csv",
    "load-balance.csv",
    "delivery-percentiles.csv",
    "first-run-backlog.csv",
    FLAT_FAILURES,
    "backlog.csv",
    FLAT_FAILOVER_JSON,
];

const CHART: Signature = Signature::Markup {
    start: SVG_START,
    marks: &["<style>.figure text{", "<style>:root{color-scheme:light dark;--bg:"],
    end: "</svg>",
};

/// Returns whether `folder` has the runs of a release up to 0.1.5, and no later ones.
pub(crate) fn is_flat(folder: &Path) -> bool {
    let state = folder.join(STATE_FOLDER);
    if state.join(MANIFEST).exists() || state.join(PLAN_LOG).exists() {
        return false;
    }
    is_search_log(&folder.join(PLAN_LOG)) || own_json(&folder.join(MANIFEST)).is_some()
}

/// Returns the folder that has the manifest and the runs of the study or search in `folder`.
pub(crate) fn state_folder(folder: &Path) -> PathBuf {
    if is_flat(folder) { folder.to_owned() } else { folder.join(STATE_FOLDER) }
}

/// Reads the `study.json` or `origin.json` at `path`, if faxsim wrote it.
fn own_json(path: &Path) -> Option<Json> {
    let document: Json = serde_json::from_slice(&fs::read(path).ok()?).ok()?;
    (document["program"] == "faxsim").then_some(document)
}

/// Returns whether any release wrote `folder`.
pub(crate) fn is_output(folder: &Path) -> bool {
    let folders = [folder.join(STATE_FOLDER), folder.to_owned()];
    folders
        .iter()
        .any(|folder| [ORIGIN, MANIFEST].iter().any(|name| own_json(&folder.join(name)).is_some()))
}

/// Returns the manifest in `folder`, unless it has today's format.
pub(crate) fn earlier_manifest(folder: &Path) -> Option<Json> {
    own_json(&state_folder(folder).join(MANIFEST))
        .filter(|manifest| manifest.get("format").is_none())
}

fn is_search_log(path: &Path) -> bool {
    journal::first_line(path).is_ok_and(|line| line.starts_with(LOG_HEADER))
}

/// Returns the logs in which `plan` and `failover` kept the runs of their searches.
pub(crate) fn search_logs(folder: &Path) -> Vec<PathBuf> {
    let logs = [PLAN_LOG, DESIGN_LOG].map(|name| state_folder(folder).join(name));
    logs.into_iter().filter(|path| is_search_log(path)).collect()
}

/// Returns the model revision of the runs in `folder`, if a release up to 0.2 has saved them.
pub(crate) fn revision_of_earlier_format(folder: &Path) -> Option<u32> {
    let stated_in = |document: &Json| u32::try_from(document["revision"].as_u64()?).ok();
    if let Some(manifest) = earlier_manifest(folder) {
        let of_journals = || Journals::open(folder, &[]).ok()?.revision();
        return Some(stated_in(&manifest).or_else(of_journals).unwrap_or(1));
    }
    if folder.join(STATE_FOLDER).join(MANIFEST).exists() {
        return None;
    }
    let header = journal::first_line(search_logs(folder).first()?).ok()?;
    Some(header.parse().ok().as_ref().and_then(stated_in).unwrap_or(FIRST_LOG_REVISION))
}

/// Returns the files that go when the runs of such a release are discarded. A manifest in the place of today's is
/// replaced instead.
pub(crate) fn files_of_runs(folder: &Path) -> Vec<PathBuf> {
    if revision_of_earlier_format(folder).is_none() {
        return Vec::new();
    }
    let state = state_folder(folder);
    let mut files = search_logs(folder);
    for path in journal::paths(folder) {
        if journal::first_line(&path).is_ok_and(|line| journal::is_first_line(&line)) {
            files.push(path);
        }
    }
    if let Some(mut hashes) = result_hashes(folder) {
        let answers = [ANSWERS.to_owned(), format!("{STATE_FOLDER}/{ANSWERS}")];
        let recorded = answers.iter().find_map(|name| hashes.remove(name)).unwrap_or_default();
        if user_files::is_replaceable(&state.join(ANSWERS), &recorded, Signature::Checksum) {
            files.push(state.join(ANSWERS));
        }
        files.push(state.join(HASHES));
    }
    let Some(manifest) = earlier_manifest(folder) else { return files };
    files.extend(is_flat(folder).then(|| state.join(MANIFEST)));
    // Each further file of a failure analysis had a study of its own.
    let further_files = manifest["failover"]["earlier_files"].as_array().map_or(0, Vec::len);
    for number in 1..=further_files {
        let subfolder = state.join(format!("file-{number}"));
        if !subfolder.is_symlink() {
            files.extend(files_of_runs(&subfolder));
            files.push(subfolder.join(STATE_FOLDER).join(MANIFEST));
        }
    }
    files
}

fn result_hashes(folder: &Path) -> Option<BTreeMap<String, Vec<String>>> {
    serde_json::from_slice(&fs::read(state_folder(folder).join(HASHES)).ok()?).ok()
}

/// Returns the results in `folder` that a release up to 0.2 has recorded, apart from the hashes in today's `origin.json`.
pub(crate) fn own_files(folder: &Path) -> BTreeMap<String, OwnFile> {
    let mut files = BTreeMap::new();
    if revision_of_earlier_format(folder).is_some() {
        files = own_files_of_study(folder);
    }
    for origin_name in [ORIGIN.to_owned(), format!("{STATE_FOLDER}/{ORIGIN}")] {
        let Some(origin) = own_json(&folder.join(&origin_name)) else { continue };
        for name in origin["files"].as_array().into_iter().flatten().filter_map(Json::as_str) {
            let hashes = Vec::from_iter(origin["hashes"][name].as_str().map(str::to_owned));
            files.insert(name.to_owned(), OwnFile { hashes, signature: signature_in_report(name) });
        }
        if origin_name == ORIGIN {
            files.insert(origin_name, OwnFile { hashes: Vec::new(), signature: Signature::Any });
        }
    }
    files
}

fn own_files_of_study(folder: &Path) -> BTreeMap<String, OwnFile> {
    let mut hashes = result_hashes(folder).unwrap_or_default();
    hashes.retain(|name, _| !name.ends_with(ANSWERS));
    let mut names: Vec<_> = hashes.keys().cloned().collect();
    let mut files = BTreeMap::new();
    if let Some(manifest) = earlier_manifest(folder) {
        if is_flat(folder) {
            // An edited page may link to the user's own charts.
            let page = folder.join(PAGE);
            let recorded = hashes.get(PAGE).map_or(&[][..], Vec::as_slice);
            let is_unedited = user_files::is_replaceable(&page, recorded, Signature::PAGE);
            let text = if is_unedited {
                fs::read_to_string(page).unwrap_or_default()
            } else {
                String::new()
            };
            names.extend(flat_results(&text));
            names.push(PAGE.to_owned());
        }
        if manifest.get("failover").is_some() {
            names.extend(["proposed.toml", "proposed-2.toml"].map(str::to_owned));
        }
        // Those releases did not record whether they had written a copy of a scenario, or only read it. So it is claimed
        // only if it has the text that is to replace it.
        let further_files = manifest["further_files"].as_array().into_iter().flatten();
        for copy in further_files
            .map(|file| &file[0])
            .chain([&manifest["scenario"]])
            .filter_map(Json::as_str)
        {
            hashes.remove(copy);
            names.push(copy.to_owned());
        }
        let any_contents = OwnFile { hashes: Vec::new(), signature: Signature::Any };
        files.insert(format!("{STATE_FOLDER}/{MANIFEST}"), any_contents);
    }
    for name in names {
        let hashes = hashes.get(&name).cloned().unwrap_or_default();
        files.insert(name.clone(), OwnFile { hashes, signature: signature_in_study(&name) });
    }
    files
}

/// Returns the names that the results in a flat folder may have. `page` is its unedited page, or empty. It
/// links to the charts.
fn flat_results(page: &str) -> Vec<String> {
    let mut names = Vec::from(FLAT_TABLES.map(str::to_owned));
    for link in page.split("<a href=\"").skip(1) {
        let target = link.split('"').next().unwrap_or_default();
        if let Some(chart) = target.strip_suffix(".svg")
            && !chart.contains(['/', '\\', ':'])
        {
            names.extend(["svg", "pdf", "png"].map(|extension| format!("{chart}.{extension}")));
        }
    }
    names
}

const fn table(header: &'static str) -> Signature {
    Signature::Table { header, added: "", last: None }
}

/// Returns the signature of the result `name` in a study's folder. Only earlier releases wrote results without
/// their hashes.
fn signature_in_study(name: &str) -> Signature {
    if name.contains('/') {
        return Signature::Checksum;
    }
    match name.rsplit_once('.').unwrap_or_default() {
        ("runs", "csv") => table("variation,rules,replication,metric,value"),
        ("summary", "csv") => table(
            "variation,rules,metric,unit,replications,mean,mean_low,mean_high,baseline,\
                 difference,difference_low,difference_high,verdict,correlation,exact",
        ),
        ("differences", "csv") => table(
            "variation,rules,metric,unit,baseline_variation,difference,difference_low,\
                 difference_high,verdict",
        ),
        ("load-balance", "csv") => Signature::Table {
            header: "variation,rules,server,line_utilisation,faxes",
            added: "for_peers",
            last: None,
        },
        ("delivery-percentiles", "csv") => {
            table("variation,rules,percentile,mean_s,mean_low_s,mean_high_s")
        }
        ("first-run-backlog", "csv") => table("variation,rules,from_s,backlog"),
        ("failures", "csv") => table(
            "rules,part,single_point,missed,missed_low,missed_high,late,late_low,late_high,lost,\
                 lost_low,lost_high,duplicated,duplicated_low,duplicated_high,unfinished,\
                 unfinished_low,unfinished_high,downtime_s,peak_backlog,recovery_s,verdict,\
                 outage_from_s",
        ),
        ("backlog", "csv") => table("part,from_s,backlog"),
        ("summary", "json") => Signature::Object {
            required: "baseline,level,comparisons,found",
            optional: "revision,variation_differences,warnings",
        },
        ("failover", "json") => Signature::Object {
            required: "revision,verdict,outage_s,outages_s,end_s,replications,runs,rules,\
                           single_points,failures,baseline",
            optional: "assumed_redundant,policies,year,proposal,comparisons,batch_advice,warnings",
        },
        (_, "html") => Signature::PAGE,
        (_, "svg") => CHART,
        (_, "pdf") => Signature::Pdf,
        (_, "png") => Signature::Png,
        _ => Signature::Checksum,
    }
}

/// Returns the signature of a file that an `origin.json` lists as `name`.
fn signature_in_report(name: &str) -> Signature {
    if name.contains('/') {
        return Signature::Any;
    }
    match name.rsplit_once('.').unwrap_or_default() {
        ("metrics", "csv") => table("name,value,unit"),
        ("causes", "csv") => table("change,undelivered,late,duplicated,helps"),
        ("takeovers", "csv") => table("asker,helper,cause,way,count"),
        ("jobs", "csv") => Signature::Table {
            header: "job,direction,terminal,server,pages,arrived_s,ended_s,outcome,dials",
            added: "due_s,stored_s,reason,failed_part,outage_delay_s,delayed_by",
            last: Some("source"),
        },
        ("servers", "csv") => Signature::Table {
            header: "server,lines,storage,sent,received,pages,not_answered,asked,unhelped,\
                         handed_over,helped,lines_busy.mean,lines_busy.max,lines_busy.variance,\
                         lines_busy.none,lines_busy.all,carried_share,waiting.mean,lines_busy.share,\
                         storage.mean,storage.max,storage.share,running,storage.short,\
                         storage.time_to_short,imaging_busy",
            added: "calls.made,calls.busy,calls.busy.busiest_hour,calls.incoming.made,\
                        calls.incoming.busy,calls.incoming.busy.busiest_hour,calls.engaged",
            last: None,
        },
        ("index", "html") => Signature::PAGE,
        // The first releases gave each kind of chart a style of its own.
        (_, "svg") => Signature::Markup { start: SVG_START, marks: &["<style>"], end: "</svg>" },
        _ => Signature::Any,
    }
}
