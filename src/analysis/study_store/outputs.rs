//! The results that a command is going to write into its folder. They are checked before it makes a run or removes a file.

use std::fs;
use std::path::Path;

use super::StoreError;
use super::manifest::{Manifest, Request};
use super::output_folder::OutputFolder;
use super::proposed_file;
use crate::report::file_names::{
    COMPARED_TIMELINE_FILE, COMPARISON_FILE, FAILOVER_CHARTS, FAILURES_FILE, OUTAGES_FILE,
    PLAN_CHARTS, RUNS_FILE, SERVERS_FILE, SITE_CHART, SUMMARY_FILE, SUMMARY_JSON_FILE,
    TARGETS_FILE, TIMELINE_FILE, is_file_of_chart, study_charts,
};
use crate::report::page;

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Outputs {
    /// No results, as for a shard.
    #[default]
    Runs,
    Tables,
    /// The tables, the page and its charts, which may be converted to files with a further extension.
    Report(Option<&'static str>),
}

impl Outputs {
    /// Fails if a user's file in the `folder` at `path` is in the way of these outputs of the study that `manifest`
    /// describes.
    pub(crate) fn check(
        self,
        folder: &OutputFolder,
        path: &Path,
        manifest: &Manifest,
    ) -> Result<(), StoreError> {
        let mut names = Vec::new();
        if self != Self::Runs {
            names.push(SUMMARY_JSON_FILE.to_owned());
            names.extend(tables(&manifest.request).iter().map(|&name| name.to_owned()));
            if let (Request::Plan, [file]) = (&manifest.request, &manifest.files[..]) {
                names.push(proposed_file::name_in_report(&file.name).to_owned());
            }
        }
        if let Self::Report(converted) = self {
            names.push(page::FILE.to_owned());
            names.extend(files_beside_page(manifest).into_iter().map(str::to_owned));
            names.extend(existing_charts(path, &manifest.request, converted));
        }
        names.iter().try_for_each(|name| folder.check(name))
    }
}

const fn tables(request: &Request) -> &'static [&'static str] {
    match request {
        Request::Compare(_) => &[RUNS_FILE, SUMMARY_FILE, SERVERS_FILE],
        Request::Failover => &[FAILURES_FILE, TIMELINE_FILE],
        Request::Plan => &[TARGETS_FILE],
    }
}

fn files_beside_page(manifest: &Manifest) -> Vec<&'static str> {
    match (&manifest.request, &manifest.files[..]) {
        (Request::Compare(_), _) => vec![TIMELINE_FILE, OUTAGES_FILE],
        (Request::Failover, [file]) => {
            vec![COMPARISON_FILE, COMPARED_TIMELINE_FILE, proposed_file::name_in_report(&file.name)]
        }
        (Request::Failover, _) => vec![COMPARISON_FILE, COMPARED_TIMELINE_FILE],
        (Request::Plan, _) => {
            Vec::from_iter(cfg!(feature = "what-if").then_some(page::WHAT_IF_FILE))
        }
    }
}

/// Returns the files in `folder` that have the name of a chart of `request`. The results decide which charts there are.
fn existing_charts(folder: &Path, request: &Request, converted: Option<&str>) -> Vec<String> {
    let charts = match request {
        Request::Compare(study) => study_charts(study.metric_names()),
        Request::Failover => FAILOVER_CHARTS.map(str::to_owned).into(),
        Request::Plan => PLAN_CHARTS.map(str::to_owned).into(),
    };
    // Checking any name finds a file that is in the way of the folder itself.
    let mut names = vec![format!("charts/{SITE_CHART}.svg")];
    for entry in fs::read_dir(folder.join("charts")).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if let Some((stem, extension)) = name.rsplit_once('.')
            && (["svg", "csv"].contains(&extension) || Some(extension) == converted)
            && charts.iter().any(|chart| is_file_of_chart(stem, chart))
        {
            names.push(format!("charts/{name}"));
        }
    }
    names
}
