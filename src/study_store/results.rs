//! Writes the result files of a finished study (a comparison of policies over many runs). The
//! output is byte-identical however the runs were divided among processes.

use std::io;

use super::StoreError;
use super::journal::Journal;
use super::result_files::ResultFiles;
use super::{breakdowns, chart_data, load_balance};
use crate::experiment::design::{Design, WorkUnit};
use crate::record::alternatives::Dimension;
use crate::record::file_changes::FileChanges;
use crate::record::ranking::RankedStudy;
use crate::record::run_details::{FirstRun, RunDetails};
use crate::record::study_context::{LOSS_SEGMENTS, TIME_SEGMENTS};
use crate::record::sweep_ranges::SweepRanges;
use crate::report::diagram::{self, Diagram};
use crate::report::figure::Size;
use crate::report::figure::study::{Placement, StudyCharts, shown_members};
use crate::report::file_names::{
    DIFFERENCES_FILE, FIRST_RUN_FILE, LOAD_FILE, LOSSES_FILE, PERCENTILES_FILE, RANGES_FILE,
    RUNS_FILE, SUMMARY_FILE, SUMMARY_JSON_FILE, TIMES_FILE,
};
use crate::report::page::{FILE, study as page};
use crate::report::{comparison, json};

/// Stages the result tables. `journal` holds the values of the finished runs, and `replications` the
/// number of replications of each variation. Returns whether the table of differences is left out,
/// because the user has a file of its name.
pub(crate) fn stage_tables(
    files: &mut ResultFiles<'_>,
    study: &RankedStudy<'_>,
    journal: &mut Journal,
    replications: &[u32],
    warnings: &[String],
) -> Result<bool, StoreError> {
    let plan = study.table.plan;
    let mut journal_error = None;
    let write_result = files.stage(RUNS_FILE, &mut |out| {
        let mut rows = comparison::RunsWriter::for_plan(plan, out)?;
        for (variation, count) in replications.iter().enumerate() {
            for replication in 1..=*count {
                let unit = WorkUnit { variation: variation as u32, replication };
                match journal.outcome(unit) {
                    Ok(outcome) => rows.write(plan, variation, replication, &outcome)?,
                    Err(failure) => {
                        journal_error = Some(failure);
                        return Err(io::Error::other("the journal can't be read").into());
                    }
                }
            }
        }
        rows.finish()
    });
    journal_error.map_or(write_result, Err)?;
    files.stage(SUMMARY_FILE, &mut |out| comparison::summary_csv(study, out))?;
    let json = json::study::render(journal.revision(), study, warnings);
    files.stage_bytes(SUMMARY_JSON_FILE, json.as_bytes())?;
    if plan.variations.len() > 1 {
        if !files.is_replaceable(DIFFERENCES_FILE) {
            return Ok(true);
        }
        files.stage(DIFFERENCES_FILE, &mut |out| comparison::differences_csv(study, out))?;
    }
    Ok(false)
}

/// The maximum number of replications whose individual values the report plots.
const MAX_RUNS_SHOWN: u32 = 200;

/// The inputs of a study's report, apart from its results.
pub(crate) struct ReportContext<'a> {
    pub(crate) provenance: page::StudyProvenance,
    pub(crate) warnings: &'a [String],
    pub(crate) changes: &'a [FileChanges],
    /// For the diagram. `None` if the scenario cannot be loaded, as in a folder without its logs.
    pub(crate) design: Option<&'a Design>,
    pub(crate) first_runs: Vec<FirstRun>,
}

/// Returns whether the files `names` of an optional `figure` may be written, and adds a warning if
/// not. Users may have taken these names for their own files.
fn has_free_names(
    files: &ResultFiles<'_>,
    names: &[&str],
    figure: &str,
    warnings: &mut Vec<String>,
) -> bool {
    let taken = names.iter().find(|name| !files.is_replaceable(name));
    warnings.extend(taken.map(|name| {
        format!(
            "This page has no {figure}, because the folder has a {name} that faxsim did not write, or that was edited."
        )
    }));
    taken.is_none()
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
    journal: &mut Journal,
    replications: &[u32],
) -> Result<RunDetails, StoreError> {
    let plan = study.table.plan;
    let members = shown_members(study, study.detailed(study.series()));
    let mut details = RunDetails::default();
    for &member in &members {
        let mut runs = Vec::new();
        for replication in 1..=replications[member.variation].min(MAX_RUNS_SHOWN) {
            let rows =
                journal.outcome(WorkUnit { variation: member.variation as u32, replication })?;
            runs.extend(rows.into_iter().skip(member.policy).step_by(plan.policies.len()));
        }
        details.runs.push((member, runs));
    }
    let variations = if study.series() == Dimension::Variation && study.x_axis.is_none() {
        members.iter().map(|member| member.variation).collect()
    } else {
        shown_variations(study)
    };
    details.loads =
        load_balance::read(plan, journal, replications, &variations).unwrap_or_default();
    details.percentiles = chart_data::read_percentiles(study, journal, replications)?;
    Ok(details)
}

/// Stages the data file of each optional chart. Drops its `details` if a user's file is in its way.
fn stage_details(
    files: &mut ResultFiles<'_>,
    study: &RankedStudy<'_>,
    details: &mut RunDetails,
    warnings: &mut Vec<String>,
) -> Result<(), StoreError> {
    let plan = study.table.plan;
    let mut is_free = |files: &ResultFiles<'_>, data_file: &str, figure: &str| {
        has_free_names(files, &[data_file, &data_file.replace(".csv", ".svg")], figure, warnings)
    };
    let RunDetails { loads, percentiles, first_runs, .. } = details;
    if !loads.is_empty() && is_free(files, LOAD_FILE, "chart of load balance") {
        files.stage(LOAD_FILE, &mut |out| load_balance::write_csv(plan, loads, out))?;
    } else {
        loads.clear();
    }
    match percentiles {
        Some(times) if is_free(files, PERCENTILES_FILE, "chart of percentiles") => {
            files.stage(PERCENTILES_FILE, &mut |out| {
                chart_data::write_percentiles(plan, times, out)
            })?;
        }
        _ => *percentiles = None,
    }
    if !first_runs.is_empty() && is_free(files, FIRST_RUN_FILE, "chart of the first run") {
        files.stage(FIRST_RUN_FILE, &mut |out| {
            chart_data::write_first_runs(plan, first_runs, out)
        })?;
    } else {
        first_runs.clear();
    }
    let losses = &study.context.losses;
    // The chart would only show noise for less than a fax in twenty runs.
    if losses.values().flatten().any(|&faxes| faxes >= 0.05)
        && is_free(files, LOSSES_FILE, "chart of undelivered faxes")
    {
        files.stage(LOSSES_FILE, &mut |out| {
            breakdowns::write_csv(plan, &LOSS_SEGMENTS, losses, "faxes", out)
        })?;
        details.has_losses = true;
    }
    if let Some((_, times)) = &study.context.times
        && is_free(files, TIMES_FILE, "chart of a fax's time")
    {
        files.stage(TIMES_FILE, &mut |out| {
            breakdowns::write_csv(plan, &TIME_SEGMENTS, times, "seconds", out)
        })?;
        details.has_times = true;
    }
    if let Some(ranges) = SweepRanges::of(study).filter(|ranges| ranges.main_metric().is_some())
        && is_free(files, RANGES_FILE, "file of its first chart")
    {
        files.stage(RANGES_FILE, &mut |out| chart_data::write_ranges(study, &ranges, out))?;
        details.has_ranges_file = true;
    }
    Ok(())
}

/// Stages the HTML report and its charts.
/// `stage_conversion` is called with the name, without an extension, and the SVG text of each chart.
pub(crate) fn stage_report<E: From<StoreError>>(
    files: &mut ResultFiles<'_>,
    study: &RankedStudy<'_>,
    (journal, replications): (&mut Journal, &[u32]),
    context: &ReportContext<'_>,
    size: Size,
    stage_conversion: impl Fn(&mut ResultFiles<'_>, &str, &str) -> Result<(), E>,
) -> Result<(), E> {
    let mut details = read_details(study, journal, replications)?;
    details.first_runs.clone_from(&context.first_runs);
    let mut warnings = context.warnings.to_vec();
    stage_details(files, study, &mut details, &mut warnings)?;
    let mut sites = Vec::new();
    if let Some(design) = context.design
        && has_free_names(files, &[&format!("{}.svg", diagram::NAME)], "diagram", &mut warnings)
    {
        for variation in shown_variations(study) {
            sites.push((
                study.variation_name(variation).to_owned(),
                Diagram::of_site(design.scenario(variation, study.main_policy)),
            ));
        }
    }
    let figures =
        StudyCharts { study, details: &details, size, placement: Placement::File }.figures();
    let page = page::StudyPage {
        study,
        details: &details,
        figures: &figures,
        sites: &sites,
        changes: context.changes,
        warnings: &warnings,
        provenance: &context.provenance,
    };
    for figure in &figures {
        stage_conversion(files, &figure.name, &figure.svg)?;
        files.stage_bytes(&format!("{}.svg", figure.name), figure.svg.as_bytes())?;
    }
    if let Some((name, svg)) = sites.last().map(|(_, diagram)| diagram.file()) {
        files.stage_bytes(&name, svg.as_bytes())?;
    }
    Ok(files.stage_bytes(FILE, page.render().as_bytes())?)
}
