//! Writes the results of a study into its folder. Adds to `study_store::results` what only the
//! command line needs: notes on standard error and figure formats other than SVG.

use std::io::{self, Write as _};
use std::path::Path;

use super::answers::AnswerFile;
use super::figure_format::FigureFormat;
use super::figure_options::FigureOptions;
use crate::analysis::compare::first_runs;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::store::study::StudyRuns;
use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::experiment::design::Design;
use crate::record::ranking::RankedStudy;
use crate::report::failover::render_warnings;
use crate::report::figure::study::shown_members;
use crate::report::file_names::DIFFERENCES_FILE;
use crate::study_store::ownership::Outputs;
use crate::study_store::results::{self, ReportContext, WriteStatus};

/// Writes the result tables and the answer, if the runs have a folder. A table that cannot be
/// written gets a note.
pub(in crate::cli) fn write_tables(
    runs: &mut StudyRuns<'_>,
    results: &StudyResults<'_>,
    ranked: &RankedStudy<'_>,
    status: &Result<(), Failure>,
) -> Result<(), Failure> {
    let Some(folder) = runs.dir.folder() else { return Ok(()) };
    let _deferral = interrupts::defer_exit();
    let written = results::write_tables(
        folder,
        ranked,
        &mut runs.journal,
        &results.replications,
        &results.warnings,
    )?;
    let render =
        || [results.to_text(ranked) + &render_warnings(&results.warnings), results.to_json(ranked)];
    AnswerFile::of_study(folder, results.manifest.request.as_ref()).save(
        results.revision,
        &render,
        status,
    )?;
    let note = match written {
        WriteStatus::Written => return Ok(()),
        WriteStatus::ReadOnly => "is read-only; its files are unchanged".to_owned(),
        WriteStatus::WithoutDifferences => {
            format!(
                "has a {DIFFERENCES_FILE} that faxsim did not write, or that was edited; it is unchanged"
            )
        }
    };
    let _ = writeln!(io::stderr(), "note: {} {note}", folder.display());
    Ok(())
}

/// Returns what [`write_tables`] and [`write_report`] write with these `options`.
pub(in crate::cli) fn report_outputs(options: FigureOptions) -> Outputs {
    Outputs::Report(options.format.map(FigureFormat::extension))
}

/// Writes the report, and each figure in the requested format next to its SVG. `design` is for the
/// diagram and the first runs.
pub(in crate::cli) fn write_report(
    runs: &mut StudyRuns<'_>,
    results: &StudyResults<'_>,
    ranked: &RankedStudy<'_>,
    design: Option<&Design>,
    options: FigureOptions,
) -> Result<(), Failure> {
    let StudyResults { manifest, replications, warnings, revision, .. } = results;
    let provenance = manifest.provenance(&runs.plan, replications, *revision);
    let first_runs = match design {
        Some(design) if ranked.x_axis.is_none() => {
            first_runs::repeat(runs, design, &shown_members(ranked, ranked.main(ranked.subject)))?
        }
        _ => Vec::new(),
    };
    let context =
        ReportContext { provenance, warnings, changes: &manifest.file_changes, design, first_runs };
    let (folder, runs) = (runs.dir.path(), (&mut runs.journal, &replications[..]));
    let _deferral = interrupts::defer_exit();
    results::write_report(folder, ranked, runs, &context, options.size, |files, name, svg| {
        options.stage_conversion(files, name, svg)
    })
}

/// Formats the line that shows where a report was written.
pub(in crate::cli) fn report_location(folder: &Path) -> String {
    let page = folder.join(crate::report::page::FILE);
    format!("Plots and report: {}\n", page.display())
}
