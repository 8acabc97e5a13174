//! Writes the results of a study into its folder. Adds to `study_store::results` what only the
//! command line needs: notes on standard error and figure formats other than SVG.

use std::io::{self, Write as _};
use std::path::Path;

use super::figure_format::FigureFormat;
use super::figure_options::FigureOptions;
use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::record::ranking::RankedStudy;
use crate::report::figure::study::DIFFERENCES_FILE;
use crate::study_store::journal::Journal;
use crate::study_store::ownership::Outputs;
use crate::study_store::results::{self, ReportContext, WriteStatus};

/// Writes the result tables, with a note if any cannot be. `replications` has the number of each
/// variation's runs in `journal`.
pub(in crate::cli) fn write_tables(
    folder: &Path,
    study: &RankedStudy<'_>,
    journal: &mut Journal,
    replications: &[u32],
    warnings: &[String],
) -> Result<(), Failure> {
    let _deferral = interrupts::defer_exit();
    let note = match results::write_tables(folder, study, journal, replications, warnings)? {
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

/// Writes the report, and each figure in the requested format next to its SVG. `runs` holds the journal
/// of finished runs and the number of replications of each variation.
pub(in crate::cli) fn write_report(
    folder: &Path,
    study: &RankedStudy<'_>,
    runs: (&mut Journal, &[u32]),
    context: &ReportContext<'_>,
    options: FigureOptions,
) -> Result<(), Failure> {
    let _deferral = interrupts::defer_exit();
    results::write_report(folder, study, runs, context, options.size, |files, name, svg| {
        options.stage_conversion(files, name, svg)
    })
}

/// Formats the line that shows where a report was written.
pub(in crate::cli) fn report_location(folder: &Path) -> String {
    let page = folder.join(crate::report::page::FILE);
    format!("Plots and report: {}\n", page.display())
}
