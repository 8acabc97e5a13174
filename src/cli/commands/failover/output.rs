//! Writes the findings of `faxsim failover` to the console and to its folder.

use std::path::Path;
use std::slice;

use crate::analysis::study_store::staged_files::StagedFiles;
use crate::analysis::{Analysis, Failover};
use crate::cli::commands::compare::OutputFormat;
use crate::cli::exit::Failure;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::figure_options::FigureOptions;
use crate::cli::study::output::report_location;
use crate::report::diagram::Diagram;
use crate::report::file_names::{
    COMPARED_TIMELINE_FILE, COMPARISON_FILE, FAILURES_FILE, SUMMARY_JSON_FILE, TIMELINE_FILE,
};
use crate::report::json;
use crate::report::origin::Command;
use crate::report::page;
use crate::sizing::report::failover::{csv, render_text, render_warnings, summary};
use crate::sizing::report::page::failover;
use crate::sizing::report::page::failover::ComparisonView;
use crate::sizing::results::failover::FailoverFindings;
use crate::sizing::results::failover_comparison::FailoverComparison;

/// Formats `result` for standard output. `report` is the folder of the page.
pub(super) fn render(
    result: &Failover,
    format: OutputFormat,
    shows_all: bool,
    report: Option<&Path>,
) -> String {
    match format {
        OutputFormat::Json => result.render_json(),
        OutputFormat::Csv => {
            let mut bytes = Vec::new();
            csv::failures(result.findings(), &mut bytes).expect("writing to memory succeeds");
            String::from_utf8_lossy(&bytes).into_owned()
        }
        OutputFormat::Table => {
            let mut findings = result.findings().clone();
            scenario_notes::remove_printed(&mut findings.caveats);
            if !shows_all && !findings.has_chosen_parts {
                findings.policies[0]
                    .failures
                    .iter_mut()
                    .for_each(|failure| failure.remedies = None);
            }
            if let [policy] = &mut findings.policies[..] {
                policy.merge_copies();
            }
            if !shows_all {
                let comparison = match result.by_file.len() {
                    1 => FailoverComparison::of(slice::from_ref(&findings), &[]),
                    _ => result.comparison(),
                };
                let summary = summary(&findings, comparison.as_ref(), result.decision.as_ref());
                return screen::render_summary(summary, report);
            }
            let location = report.map(|folder| format!("\n{}", report_location(folder)));
            text(result, &findings) + &location.unwrap_or_default()
        }
    }
}

/// `findings` are those of `result`, with the warnings to show.
fn text(result: &Failover, findings: &FailoverFindings) -> String {
    match result.comparison().filter(|_| result.by_file.len() > 1) {
        Some(comparison) => comparison.to_text() + &render_warnings(&findings.caveats),
        None => render_text(findings, result.decision.as_ref(), &result.file),
    }
}

pub(super) fn stage_data(
    files: &mut StagedFiles,
    result: &Failover,
    command: &Command,
) -> Result<(), Failure> {
    files.write(FAILURES_FILE, &mut |out| csv::failures(result.findings(), out))?;
    files.write(TIMELINE_FILE, &mut |out| csv::timeline(result.findings(), out))?;
    let summary = json::with_command(&result.render_json(), &command.line());
    files.write_bytes(SUMMARY_JSON_FILE, summary.as_bytes())?;
    Ok(())
}

/// Stages the page, its charts, and the data of any comparison.
pub(super) fn stage_page(
    results: &mut StagedFiles,
    analysis: &Analysis,
    result: &Failover,
    command: &Command,
    options: FigureOptions,
) -> Result<(), Failure> {
    let (comparison, decision) = (result.comparison(), result.decision.as_ref());
    let view = comparison.as_ref().map(|comparison| ComparisonView::new(comparison, options.size));
    let files = if let Some(view) = view.as_ref().filter(|_| analysis.files.len() > 1) {
        let names = analysis.files.iter().map(|file| file.name.clone());
        let sites: Vec<_> = names.zip(result.baselines.iter().map(Diagram::of_site)).collect();
        vec![(page::FILE.to_owned(), view.page_of_files(&sites, command))]
    } else {
        let changed = analysis
            .site()
            .with_overrides(decision.map_or(&[], |decision| &decision.proposal.set))?;
        let sites = [&result.baselines[0], &changed.scenario];
        failover::files(result.findings(), decision, view.as_ref(), sites, &result.file, command)
    };
    if let Some(ComparisonView { comparison, charts }) = &view {
        results.write(COMPARISON_FILE, &mut |out| csv::comparison(comparison, out))?;
        results
            .write(COMPARED_TIMELINE_FILE, &mut |out| csv::compared_timeline(comparison, out))?;
        for chart in charts {
            for (name, svg) in chart.parts() {
                options.stage_conversion(results, &name, svg)?;
            }
            for (name, text) in chart.files() {
                results.write_bytes(&name, text.as_bytes())?;
            }
        }
    }
    for (name, text) in files {
        results.write_bytes(&name, text.as_bytes())?;
    }
    Ok(())
}
