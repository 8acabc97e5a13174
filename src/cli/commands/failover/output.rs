//! Writes the findings of `faxsim failover` to the console and to its folder.

use std::path::Path;

use crate::analysis::study_store::staged_files::StagedFiles;
use crate::analysis::{Analysis, Failover};
use crate::cli::commands::compare::OutputFormat;
use crate::cli::exit::Failure;
use crate::cli::output::{scenario_notes, screen};
use crate::cli::study::figure_options::FigureOptions;
use crate::report::diagram::Diagram;
use crate::report::file_names::{
    COMPARED_TIMELINE_FILE, COMPARISON_FILE, FAILURES_FILE, SUMMARY_JSON_FILE, TIMELINE_FILE,
};
use crate::report::json;
use crate::report::origin::Command;
use crate::report::page;
use crate::sizing::report::failover::page::FailoverPage;
use crate::sizing::report::failover::{FailoverAnswer, csv};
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
            let mut findings = shown_findings(result);
            scenario_notes::remove_printed(&mut findings.caveats);
            let comparison = result.comparison();
            let answer = answer(result, &findings, comparison.as_ref());
            screen::render(&answer.report(), shows_all, report)
        }
    }
}

/// Formats the failures of `result`, whose proposal is still to come. The text of [`render`] starts with this.
pub(super) fn render_opening(result: &Failover) -> String {
    let findings = shown_findings(result);
    let comparison = result.comparison();
    let answer =
        FailoverAnswer { has_proposal: true, ..answer(result, &findings, comparison.as_ref()) };
    screen::render_opening(&answer.report())
}

fn answer<'a>(
    result: &'a Failover,
    findings: &'a FailoverFindings,
    comparison: Option<&'a FailoverComparison<'a>>,
) -> FailoverAnswer<'a> {
    FailoverAnswer {
        findings,
        comparison,
        has_proposal: result.decision.is_some(),
        decision: result.decision.as_ref(),
        scenario: result.baselines.last().expect("there is a file"),
        file: &result.file,
    }
}

/// Returns the findings to show. A part that was not simulated shares the row of its lookalike.
fn shown_findings(result: &Failover) -> FailoverFindings {
    let mut findings = result.findings().clone();
    if let [policy] = &mut findings.policies[..] {
        policy.merge_copies();
    }
    findings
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
    let findings = shown_findings(result);
    let comparison = result.comparison();
    let mut sites = Vec::new();
    if analysis.files.len() > 1 {
        let names = analysis.files.iter().map(|file| file.name.clone());
        sites.extend(names.zip(result.baselines.iter().map(Diagram::of_site)));
    }
    let changes =
        result.decision.as_ref().map_or(&[][..], |decision| &decision.proposal.design.set);
    let page = FailoverPage {
        answer: answer(result, &findings, comparison.as_ref()),
        proposed: &analysis.site().with_overrides(changes)?.scenario,
        sites: &sites,
        size: options.size,
        command,
    };
    if let Some(comparison) = &comparison {
        results.write(COMPARISON_FILE, &mut |out| csv::comparison(comparison, out))?;
        results
            .write(COMPARED_TIMELINE_FILE, &mut |out| csv::compared_timeline(comparison, out))?;
    }
    let report = page.report();
    options.stage_charts(results, &report)?;
    Ok(results.write_bytes(page::FILE, page.render(&report).as_bytes())?)
}
