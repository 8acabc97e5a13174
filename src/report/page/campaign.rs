//! The report of a fuzzing campaign: the violated invariants and the coverage reached. A coverage
//! point ("mark" in the output) is a kind of event that the runs should exercise.

use std::io::Write;

use maud::html;

use super::violation::{self, ViolationReport};
use super::{collapsible, page_header, provenance, render, status_icon};
use crate::base::words::{by_count, format_thousands, pluralise};
use crate::report::diagram::Diagram;
use crate::report::figure::Size;
use crate::report::figure::bars;
use crate::report::model::{Chart, Width};
use crate::report::origin::Command;

/// The name of the CSV file with the coverage counts.
pub(crate) const COVERAGE_FILE: &str = "data/marks.csv";

/// The summary of a fuzzing campaign: many random runs of one network.
#[derive(Clone, Debug)]
pub(crate) struct Campaign<'a> {
    /// The scenario's title.
    pub title: &'a str,
    /// The seed of the first run. Later runs use consecutive seeds.
    pub seed: u64,
    /// The number of runs.
    pub runs: u64,
    /// Whether a time limit or the user stopped the campaign early.
    pub stopped: bool,
    /// The number of runs that were executed a second time to check determinism.
    pub twice: u64,
    /// The number of runs that violated an invariant.
    pub broken: usize,
    /// Each coverage point, with the number of runs that reached it.
    pub marks: Vec<(&'static str, u32)>,
}

/// Writes a CSV table with each coverage point and the number of runs that reached it.
pub(crate) fn write_coverage_csv(campaign: &Campaign<'_>, out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["mark", "runs"])?;
    for (point, runs) in &campaign.marks {
        out.write_record([*point, &runs.to_string()])?;
    }
    Ok(out.flush()?)
}

/// Returns a list with one chart, that of the coverage.
pub(crate) fn figures(campaign: &Campaign<'_>) -> Vec<Chart> {
    let bar = |&(name, runs): &(&'static str, u32)| bars::Bar { name, count: Some(runs.into()) };
    let bars: Vec<_> = campaign.marks.iter().map(bar).collect();
    let drawing = bars::draw_counts("Coverage", ["run", "runs"], "never", &bars);
    vec![Chart::of_svg("marks", drawing, Width::Full, Size::SCREEN).with_caption(
        "Number of runs in which each kind of event occurred (logarithmic scale). Events that never occurred \
         are untested.",
    )]
}

/// Renders the page, with the `diagram` of the site. `files` are the names of the files written
/// beside it.
pub(crate) fn html_with_diagram(
    campaign: &Campaign<'_>,
    violations: &[ViolationReport],
    figures: &[Chart],
    diagram: Option<&Diagram>,
    (command, files): (&Command, &[&str]),
) -> String {
    let Campaign {
        title,
        seed: first_seed,
        runs,
        stopped,
        twice: repeated_runs,
        broken: violating_runs,
        marks: coverage,
    } = campaign;
    let title = if title.is_empty() { "A network" } else { title };
    let run_or_runs = |runs: u64| by_count(runs, "run", "runs");
    let reached_count = coverage.iter().filter(|(_, runs)| *runs > 0).count();
    let no_violation_text = match runs {
        0 => "No run finished.".to_owned(),
        _ => {
            format!(
                "No invariant is violated in {}.",
                pluralise(*runs, "random run", "random runs")
            )
        }
    };
    let [headline, lead] = violation::summarise(violations, &no_violation_text);
    let context_line = html! {
        b { (title) }
        span { "random runs, seeds " (first_seed) " to " (first_seed + runs.saturating_sub(1)) }
    };
    let key_figures = [
        (
            html! { (format_thousands(*runs)) },
            format!("{} with random faxes, settings and faults", run_or_runs(*runs)),
        ),
        (
            html! { (violating_runs) " " (status_icon(*violating_runs == 0)) },
            "violated an invariant".to_owned(),
        ),
        (html! { (reached_count) " of " (coverage.len()) }, "coverage marks reached".to_owned()),
        (
            html! { (format_thousands(*repeated_runs)) },
            format!("{} repeated to check determinism", run_or_runs(*repeated_runs)),
        ),
    ];
    let body = html! {
        (page_header(&context_line, &headline, &lead, &key_figures))
        (violation::render_violations(violations))
        @if let Some(diagram) = diagram { section { (super::site_figure(diagram, "Each run varies its settings.")) } }
        section {
            @for figure in figures {
                @if violations.is_empty() { (render::chart(figure)) } @else { (collapsible(&figure.title, "runs per kind of event", &render::chart(figure))) }
            }
            (collapsible("How to reproduce", "and data files", &provenance(command, files, &html! {
                @if *stopped { " Fuzzing stopped after " (runs) " " (run_or_runs(*runs)) "; use " code { "--runs " (runs) } " to stop at the same point." }
            })))
        }
    };
    violation::render_page(&format!("{title}: random runs"), &body)
}
