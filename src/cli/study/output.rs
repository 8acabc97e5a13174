//! Writes the results of a study into its folder. Adds to `study_store::results` what only the
//! command line needs: notes on standard error and figure formats other than SVG.

use std::path::Path;

use super::answers::AnswerFile;
use super::figure_format::FigureFormat;
use super::figure_options::FigureOptions;
use crate::analysis::compare::first_runs;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::experiment::design::Design;
use crate::analysis::store::study::StudyRuns;
use crate::analysis::study_store::ownership::{Outputs, publish_answer};
use crate::analysis::study_store::result_files::ResultFiles;
use crate::analysis::study_store::results::{self, ReportContext};
use crate::base::user_files::staging::is_read_only;
use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::cli::output::scenario_notes;
use crate::record::ranking::RankedStudy;
use crate::record::revision::REVISION;
use crate::report::file_names::RUNS_FILE;
use crate::report::json;
use crate::report::page;
use crate::report::shown::shown_members;
use crate::sizing::report::failover::render_warnings;

/// What a study's page needs, besides its results.
#[derive(Clone, Copy)]
pub(in crate::cli) struct ReportRequest<'r> {
    /// For the diagram and the first runs.
    pub(in crate::cli) design: Option<&'r Design>,
    pub(in crate::cli) figures: FigureOptions,
}

/// Writes the result tables, any `report` and the answer, if the runs have a folder.
pub(in crate::cli) fn write_results(
    runs: &mut StudyRuns<'_>,
    results: &StudyResults<'_>,
    ranked: &RankedStudy<'_>,
    report: Option<ReportRequest<'_>>,
    status: &Result<(), Failure>,
) -> Result<(), Failure> {
    let Some(folder) = runs.dir.folder().map(Path::to_owned) else { return Ok(()) };
    let last_file = if report.is_some() { page::FILE } else { RUNS_FILE };
    if folder.join(last_file).exists() && is_read_only(&folder) {
        note_about(&folder, "is read-only; its files are unchanged");
        return Ok(());
    }
    let StudyResults { manifest, replications, warnings, revision, .. } = results;
    let first_runs = match report.and_then(|report| report.design) {
        Some(design) if ranked.x_axis.is_none() => {
            let ranking = ranked.detailed(ranked.subject);
            let animated = ranking.baseline_and_best_rival(ranked.table);
            first_runs::repeat(runs, design, &shown_members(ranked, ranking), &animated)?
        }
        _ => Vec::new(),
    };
    let _deferral = interrupts::defer_exit();
    let mut files = ResultFiles::open(&folder)?;
    let json = results.to_json(ranked);
    let summary = json::with_command(&json, manifest.command().unwrap_or_default());
    results::stage_tables(&mut files, ranked, &mut runs.journal, replications, &summary)?;
    if let Some(ReportRequest { design, figures }) = report {
        let provenance = manifest.provenance(&runs.plan, replications, *revision);
        let changes = &manifest.file_changes;
        results::stage_report(
            &mut files,
            ranked,
            (&mut runs.journal, replications),
            &ReportContext { provenance, warnings, changes, design, first_runs },
            figures.size,
            |files, name, svg| figures.stage_conversion(files, name, svg),
        )?;
    }
    publish(&folder, files, &[])?;
    let render = || [results.to_text(ranked) + &render_warnings(warnings), json.clone()];
    if *revision == REVISION {
        AnswerFile::of_study(&folder, manifest.request.as_ref()).save(&render, status)?;
    }
    Ok(())
}

/// Makes the staged `files` the only answer in `folder`, together with those that are already `written`.
pub(in crate::cli) fn publish(
    folder: &Path,
    files: ResultFiles<'_>,
    written: &[&Path],
) -> Result<(), Failure> {
    if publish_answer(folder, files, written)? {
        let note = format!("keeps its edited {}, which shows earlier results", page::FILE);
        note_about(folder, &note);
    }
    Ok(())
}

fn note_about(folder: &Path, note: &str) {
    scenario_notes::print_new(&[format!("{} {note}", folder.display())]);
}

/// Returns what [`write_results`] writes for a report with these `options`.
pub(in crate::cli) fn report_outputs(options: FigureOptions) -> Outputs {
    Outputs::Report(options.format.map(FigureFormat::extension))
}

/// Formats the line that shows where a report was written.
pub(in crate::cli) fn report_location(folder: &Path) -> String {
    let page = folder.join(page::FILE);
    format!("Plots and report: {}\n", page.display())
}
