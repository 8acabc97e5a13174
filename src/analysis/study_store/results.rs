//! Writes the result files of a finished study (a comparison of policies over many runs). The
//! output is byte-identical however the runs were divided among processes.

use std::io;

use super::StoreError;
use super::staged_files::StagedFiles;
use super::study_runs::StudyRuns;
use super::{load_balance, percentiles};
use crate::analysis::experiment::design::{Design, WorkUnit};
use crate::ranking::RankedStudy;
use crate::record::alternatives::Dimension;
use crate::record::run_details::{FirstRun, RunDetails};
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::file_names::OUTAGES_FILE;
use crate::report::file_names::{
    RUNS_FILE, SERVERS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE, TIMELINE_FILE,
};
use crate::report::model::Report;
use crate::report::page::FILE;
use crate::report::shown::shown_in_order;
use crate::report::study::{StudyAnswer, page};
use crate::report::study_csv::{self, RunTable};

/// Stages the result tables and the `summary` in JSON. `saved` has the finished runs, and
/// `replications` the number of replications of each variation.
pub(crate) fn stage_tables(
    files: &mut StagedFiles,
    study: &RankedStudy<'_>,
    saved: &StudyRuns,
    replications: &[u32],
    summary: &str,
) -> Result<(), StoreError> {
    let plan = study.table.plan;
    let servers = load_balance::server_names(saved);
    files.write(RUNS_FILE, &mut |out| {
        write_runs(RunTable::of_metrics(plan, out)?, saved, replications)
    })?;
    files.write(SERVERS_FILE, &mut |out| {
        write_runs(RunTable::of_servers(plan, &servers, out)?, saved, replications)
    })?;
    files.write(SUMMARY_FILE, &mut |out| study_csv::summary(study, out))?;
    files.write_bytes(SUMMARY_JSON_FILE, summary.as_bytes())
}

fn write_runs(
    mut table: RunTable<'_, impl io::Write>,
    saved: &StudyRuns,
    replications: &[u32],
) -> csv::Result<()> {
    let metrics: Vec<_> = table.metrics().into_iter().map(Some).collect();
    for (variation, &count) in replications.iter().enumerate() {
        for replication in 1..=count {
            let unit = WorkUnit { variation: variation as u32, replication };
            let values = saved.named_values(unit, &metrics);
            let values = values.map_err(io::Error::other)?;
            table.write(variation, replication, &values)?;
        }
    }
    table.finish()
}

/// The maximum number of replications whose individual values the report plots.
const MAX_RUNS_SHOWN: u32 = 200;

/// The inputs of a study's report, apart from its results.
pub(crate) struct ReportContext<'a> {
    pub(crate) provenance: page::StudyProvenance,
    pub(crate) warnings: &'a [String],
    /// For the diagram. `None` if the scenario cannot be loaded, as in a folder without its logs.
    pub(crate) design: Option<&'a Design>,
    pub(crate) first_runs: Vec<FirstRun>,
}

/// Returns the variations whose sites the report shows: one for each file, or else the worst.
fn shown_variations(study: &RankedStudy<'_>) -> Vec<usize> {
    let plan = study.table.plan;
    if !plan.compares_files() {
        return vec![study.conclusion.worst_variation];
    }
    let mut variations: Vec<_> = study
        .detailed(Dimension::Variation)
        .group
        .members
        .iter()
        .map(|member| member.variation)
        .collect();
    variations.dedup_by_key(|variation| plan.variations[*variation].file());
    variations
}

/// Reads the data for the charts that need more than the study's findings.
fn read_details(
    study: &RankedStudy<'_>,
    saved: &StudyRuns,
    replications: &[u32],
) -> Result<RunDetails, StoreError> {
    let plan = study.table.plan;
    let members = shown_in_order(study, study.detailed(study.series()));
    let mut details = RunDetails::default();
    for &member in &members {
        let mut runs = Vec::new();
        for replication in 1..=replications[member.variation].min(MAX_RUNS_SHOWN) {
            let rows = saved.metric_values(
                WorkUnit { variation: member.variation as u32, replication },
                plan,
            )?;
            let own = rows.into_iter().skip(member.policy).step_by(plan.policies.len());
            runs.extend(own.map(|row| row.numbers));
        }
        details.runs.push((member, runs));
    }
    let variations = if study.series() == Dimension::Variation && study.x_axis.is_none() {
        members.iter().map(|member| member.variation).collect()
    } else {
        shown_variations(study)
    };
    details.loads = load_balance::read(plan, saved, replications, &variations).unwrap_or_default();
    details.percentiles = percentiles::read_percentiles(study, saved, replications)?;
    // The chart would only show noise for less than a fax in twenty runs.
    details.has_losses = study.context.losses.values().flatten().any(|&faxes| faxes >= 0.05);
    details.has_times = study.context.times.is_some();
    Ok(details)
}

/// Stages the HTML report, and lets `stage_charts` add its charts.
pub(crate) fn stage_report<E: From<StoreError>>(
    files: &mut StagedFiles,
    answer: &StudyAnswer<'_>,
    (saved, replications): (&StudyRuns, &[u32]),
    context: &ReportContext<'_>,
    size: Size,
    stage_charts: impl Fn(&mut StagedFiles, &Report) -> Result<(), E>,
) -> Result<(), E> {
    let study = answer.study;
    let mut details = read_details(study, saved, replications)?;
    details.first_runs.clone_from(&context.first_runs);
    if !details.first_runs.is_empty() {
        let plan = study.table.plan;
        files
            .write(TIMELINE_FILE, &mut |out| study_csv::timeline(plan, &details.first_runs, out))?;
        files.write(OUTAGES_FILE, &mut |out| study_csv::outages(plan, &details.first_runs, out))?;
    }
    let mut sites = Vec::new();
    if let Some(design) = context.design {
        for variation in shown_variations(study) {
            sites.push((
                study.variation_name(variation).to_owned(),
                Diagram::of_site(design.scenario(variation, study.main_policy)),
            ));
        }
    }
    let page = page::StudyPage {
        answer,
        details: &details,
        size,
        sites: &sites,
        warnings: context.warnings,
        provenance: &context.provenance,
    };
    let report = page.report();
    stage_charts(files, &report)?;
    Ok(files.write_bytes(FILE, page.render(&report).as_bytes())?)
}
