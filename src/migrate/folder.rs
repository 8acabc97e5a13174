//! Output folders. Up to release 0.1.5, all files stood side by side, faxsim's bookkeeping among them. Such a
//! *flat* folder keeps its runs in place until `--force` discards them.
//!
//! A folder up to model revision 6 has no `answers.json`, and neither has an unfinished one. They
//! open as follows:
//!
//! | Folder | Command | What it shows |
//! |---|---|---|
//! | `compare` | the same command, or `merge` | The tables, from the journals |
//! | `failover`, finished | the same command, or `merge` | The failures, remedies and proposal from `failover.json` |
//! | `failover`, unfinished | `merge` | The mean of each case, with exit code 5 |
//! | `plan --choose` with one key | `merge` | The results of each value, but no verdict |
//! | Any other `plan` | none | Nothing. The folder stays untouched, and `plan` simulates again |

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use crate::base::user_files::layout::STATE_FOLDER;
use crate::base::user_files::{SVG_START, Signature};

const MANIFEST: &str = "study.json";
const SEARCH_LOG: &str = "plan-runs.jsonl";
const HASHES: &str = "result-hashes.json";
pub(crate) const FLAT_ORIGIN: &str = "origin.json";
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

/// Returns whether `folder` has the runs of an earlier release, and none of this one.
pub(crate) fn is_flat(folder: &Path) -> bool {
    let state = folder.join(STATE_FOLDER);
    if state.join(MANIFEST).exists() || state.join(SEARCH_LOG).exists() {
        return false;
    }
    folder.join(SEARCH_LOG).exists() || is_own_manifest(&folder.join(MANIFEST))
}

/// Returns whether faxsim wrote the `study.json` or `origin.json` at `path`.
pub(crate) fn is_own_manifest(path: &Path) -> bool {
    let manifest = serde_json::from_slice::<serde_json::Value>(&fs::read(path).unwrap_or_default());
    manifest.is_ok_and(|manifest| manifest["program"] == "faxsim")
}

/// Returns the path, within `folder`, of the bookkeeping file `name`.
pub(crate) fn state_file(folder: &Path, name: &str) -> String {
    if is_flat(folder) { name.to_owned() } else { format!("{STATE_FOLDER}/{name}") }
}

/// Returns the folder that has the manifest and the runs of the study or search in `folder`.
pub(crate) fn state_folder(folder: &Path) -> PathBuf {
    if is_flat(folder) { folder.to_owned() } else { folder.join(STATE_FOLDER) }
}

/// Removes the last bookkeeping of a flat `folder` whose runs and results are gone.
pub(crate) fn remove_flat_state(folder: &Path) -> io::Result<()> {
    let has_manifest = is_own_manifest(&folder.join(MANIFEST));
    for name in has_manifest.then_some(MANIFEST).into_iter().chain([HASHES]) {
        match fs::remove_file(folder.join(name)) {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the names that the results in a flat folder may have. `page` is its unedited page, or empty. It
/// links to the charts.
pub(crate) fn flat_results(page: &str) -> Vec<String> {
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
pub(crate) fn signature_in_study(name: &str) -> Signature {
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
pub(crate) fn signature_in_report(name: &str) -> Signature {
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
