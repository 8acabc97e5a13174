//! Writes the results of a study into its folder. Adds to `study_store::results` what only the
//! command line needs: notes on standard error and figure formats other than SVG.

use std::path::Path;

use super::figure_format::FigureFormat;
use super::figure_options::FigureOptions;
use crate::analysis::compare::first_runs;
use crate::analysis::compare::results::StudyResults;
use crate::analysis::experiment::design::Design;
use crate::analysis::store::RunStore;
use crate::analysis::study_store::outputs::Outputs;
use crate::analysis::study_store::results::{self, ReportContext};
use crate::analysis::study_store::study_runs::StudyRuns;
use crate::base::ordering::StableSort as _;
use crate::cli::exit::Failure;
use crate::cli::interrupts;
use crate::cli::output::folder;
use crate::ranking::RankedStudy;
use crate::report::json;
use crate::report::origin::Origin;
use crate::report::page;
use crate::report::shown::shown_in_order;

/// What a study's page needs, besides its results.
#[derive(Clone, Copy)]
pub(in crate::cli) struct ReportRequest<'r> {
    /// For the diagram and the first runs.
    pub(in crate::cli) design: Option<&'r Design>,
    /// Repeats the first runs. There is none for a study of another model revision.
    pub(in crate::cli) store: Option<&'r RunStore>,
    pub(in crate::cli) figures: FigureOptions,
}

/// Writes the result tables and any `report` into the folder at `path`.
pub(in crate::cli) fn write_results(
    path: &Path,
    runs: &StudyRuns,
    results: &StudyResults<'_>,
    ranked: &RankedStudy<'_>,
    report: Option<ReportRequest<'_>>,
) -> Result<(), Failure> {
    let StudyResults { manifest, replications, warnings, .. } = results;
    let Some(mut files) = folder::start_results(path, manifest, report.is_some())? else {
        return Ok(());
    };
    let first_runs = match report {
        Some(ReportRequest { design: Some(design), store: Some(store), .. })
            if ranked.x_axis.is_none() =>
        {
            let ranking = ranked.detailed(ranked.subject);
            let animated = ranking.baseline_and_best_rival(ranked.table);
            // The data files list the alternatives in the study's order.
            let mut members = shown_in_order(ranked, ranking);
            members.stable_sort();
            first_runs::repeat(store, runs, design, &members, &animated)?
        }
        _ => Vec::new(),
    };
    let _deferral = interrupts::defer_exit();
    let summary = json::with_command(&results.to_json(ranked), &manifest.command.line());
    results::stage_tables(&mut files, ranked, runs, replications, &summary)?;
    if let Some(ReportRequest { design, figures, .. }) = report {
        let provenance = results.provenance();
        results::stage_report(
            &mut files,
            &results.answer(ranked),
            (runs, replications),
            &ReportContext { provenance, warnings, design, first_runs },
            figures.size,
            |files, report| figures.stage_charts(files, report),
        )?;
    }
    folder::publish(files, Origin::default())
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
