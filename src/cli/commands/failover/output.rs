//! Writes the findings of `faxsim failover` to the console and to its folder.

use std::io::{self, Write as _};
use std::path::Path;

use crate::cli::commands::compare::OutputFormat;
use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::cli::output::scenario_notes;
use crate::cli::study::StudyDir;
use crate::cli::study::figure_options::FigureOptions;
use crate::record::decision::Decision;
use crate::record::failover::FailoverFindings;
use crate::record::failover_comparison::FailoverComparison;
use crate::record::failure_changes::PairComparison;
use crate::report::failover::{csv, render_brief, render_text, render_warnings};
use crate::report::json;
use crate::report::page::failover::ComparisonView;
use crate::study_store::ownership::remove_further_parts;
use crate::study_store::result_files::ResultFiles;
use crate::user_files::staging::is_read_only;

fn pairs_of<'c>(files: Option<&'c FailoverComparison<'c>>) -> &'c [PairComparison<'c>] {
    files.map_or(&[], |comparison| &comparison.pairs)
}

/// Formats the findings for standard output. `file` is the path of the scenario.
pub(super) fn render(
    (findings, decision): (&FailoverFindings, Option<&Decision>),
    files: Option<&FailoverComparison<'_>>,
    file: &str,
    format: OutputFormat,
    is_brief: bool,
) -> String {
    match format {
        OutputFormat::Json => json::failover::render(findings, decision, pairs_of(files), file),
        OutputFormat::Csv => {
            let mut bytes = Vec::new();
            csv::failures(findings, &mut bytes).expect("writing to memory succeeds");
            String::from_utf8_lossy(&bytes).into_owned()
        }
        OutputFormat::Table => {
            let mut findings = findings.clone();
            scenario_notes::remove_printed(&mut findings.caveats);
            if let Some(comparison) = files {
                comparison.to_text() + &render_warnings(&findings.caveats)
            } else if is_brief {
                render_brief(&findings, decision)
            } else {
                render_text(&findings, decision, file)
            }
        }
    }
}

/// Writes the data files. Returns `false` if there is no writable folder. `file` is the name of the
/// folder's copy of the scenario.
pub(super) fn write_data(
    dir: &StudyDir,
    (findings, decision): (&FailoverFindings, Option<&Decision>),
    files: Option<&FailoverComparison<'_>>,
    file: &str,
) -> Result<bool, Failure> {
    let StudyDir::Persistent(folder, ..) = dir else { return Ok(false) };
    dir.write_pending_manifest()?;
    let _deferral = interrupts::defer_exit();
    if is_read_only(folder) {
        let folder = folder.display();
        let _ = writeln!(io::stderr(), "note: {folder} is read-only; its files are unchanged");
        return Ok(false);
    }
    let mut results = ResultFiles::open(folder)?;
    results.stage(csv::FAILURES_FILE, &mut |out| csv::failures(findings, out))?;
    results.stage(csv::BACKLOG_FILE, &mut |out| csv::backlog(findings, out))?;
    let json = json::failover::render(findings, decision, pairs_of(files), file);
    results.stage_bytes(json::failover::FILE, json.as_bytes())?;
    results.publish()?;
    Ok(true)
}

/// Writes the page and its charts, each given as a name and its contents, and the files of any `view`.
pub(super) fn write_page(
    folder: &Path,
    files: Vec<(String, String)>,
    view: Option<&ComparisonView<'_>>,
    options: FigureOptions,
) -> Result<(), Failure> {
    let _deferral = interrupts::defer_exit();
    let mut results = ResultFiles::open(folder)?;
    if let Some(ComparisonView { comparison, figures }) = view {
        results.stage(csv::COMPARISON_FILE, &mut |out| csv::comparison(comparison, out))?;
        results
            .stage(csv::COMPARED_BACKLOG_FILE, &mut |out| csv::compared_backlog(comparison, out))?;
        for figure in figures {
            options.stage_conversion(&mut results, &figure.name, &figure.svg)?;
            results.stage_bytes(&format!("{}.svg", figure.name), figure.svg.as_bytes())?;
        }
    }
    for (name, text) in files {
        results.stage_bytes(&name, text.as_bytes())?;
    }
    remove_further_parts(folder, &mut results)?;
    Ok(results.publish()?)
}
