//! The mutation testing report: which invariant detects each mutant (a protocol variant with one
//! injected bug), and how quickly.

use std::io::Write;

use maud::html;

use super::{collapsible, page_header, provenance, render_figure, render_page, status_icon};
use crate::base::ordering::StableSort as _;
use crate::base::words::format_thousands;
use crate::report::chart::svg::css_percent;
use crate::report::figure::{Figure, bars};
use crate::report::origin::Command;

/// The name of the CSV file with the results for all mutants.
pub(crate) const MUTANTS_FILE: &str = "data/mutants.csv";

/// The result of testing one mutant by exhaustive search (model checking) and by random runs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MutantResult {
    /// The mutant's name.
    pub mutant: &'static str,
    /// A description of the injected bug.
    pub fault: &'static str,
    /// The invariant that the exhaustive search found violated, or `None` if it found no violation.
    pub invariant: Option<&'static str>,
    /// The number of steps in the shortest counterexample.
    pub steps: Option<usize>,
    /// The number of states that the search explored.
    pub states: u32,
    /// The number of random runs until one violated an invariant, or `None` if none did.
    pub runs: Option<u64>,
}

impl MutantResult {
    /// Whether both the exhaustive search and the random runs detected the mutant.
    pub(crate) const fn is_found(&self) -> bool {
        self.invariant.is_some() && self.runs.is_some()
    }
}

/// Writes `results` as CSV.
pub(crate) fn csv(results: &[MutantResult], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["mutant", "fault", "invariant", "steps", "states", "runs"])?;
    let cell = |value: Option<u64>| value.map_or(String::new(), |value| value.to_string());
    for &MutantResult { mutant, fault, invariant, steps, states, runs } in results {
        let (steps, states) = (cell(steps.map(|it| it as u64)), states.to_string());
        let invariant = invariant.unwrap_or_default();
        out.write_record([mutant, fault, invariant, &steps, &states, &cell(runs)])?;
    }
    Ok(out.flush()?)
}

/// Returns two charts: the number of states, and the number of random runs, needed to detect each
/// mutant.
pub(crate) fn figures(results: &[MutantResult]) -> Vec<Figure> {
    let bars = |count: fn(&MutantResult) -> Option<u64>| -> Vec<_> {
        results.iter().map(|it| bars::Bar { name: it.mutant, count: count(it) }).collect()
    };
    // `invariant` is the violated invariant. If it is `None`, the search did not detect the mutant.
    let state_bars = bars(|it| it.invariant.map(|_| it.states.into()));
    let run_bars = bars(|it| it.runs);
    vec![
        Figure {
            name: "states".to_owned(),
            title: "Exhaustive search".to_owned(),
            reading: "States of a small system explored before the first violation (logarithmic scale).",
            svg: bars::draw_counts(
                "States until each mutant was detected (log scale)",
                ["state", "states"],
                "not detected",
                &state_bars,
            ),
            values: MUTANTS_FILE,
        },
        Figure {
            name: "runs".to_owned(),
            title: "Random runs".to_owned(),
            reading: "Runs of an office with random faults before the first violation (logarithmic scale).",
            svg: bars::draw_counts(
                "Runs until each mutant was detected (log scale)",
                ["run", "runs"],
                "not detected",
                &run_bars,
            ),
            values: MUTANTS_FILE,
        },
    ]
}

/// Renders the page. `files` are the names of the files written beside it.
pub(crate) fn html(
    results: &[MutantResult],
    figures: &[Figure],
    (command, files): (&Command, &[&str]),
) -> String {
    let [headline, lead] = summarise(results);
    let render_detected_count = |is_detected: fn(&MutantResult) -> bool| {
        let count = results.iter().filter(|it| is_detected(it)).count();
        html! { (count) " " (status_icon(count == results.len())) }
    };
    // `invariant` is set if the exhaustive search found a violated invariant.
    let key_figures = [
        (
            render_detected_count(|it| it.invariant.is_some()),
            "detected by exhaustive search".to_owned(),
        ),
        (render_detected_count(|it| it.runs.is_some()), "detected by random runs".to_owned()),
    ];
    let context_line = html! {
        b { "Mutation testing" } span { "small bugs injected into the hardened policy, one at a time" }
    };
    let axis_max = |count: fn(&MutantResult) -> u64| {
        results.iter().map(count).max().unwrap_or(0).max(9) as f64
    };
    let (max_states, max_runs) =
        (axis_max(|it| it.states.into()), axis_max(|it| it.runs.unwrap_or(0)));
    let bar_cell = |count: Option<u64>, axis_max: f64| {
        let Some(count) = count else {
            return html! { td { b { "not detected " (status_icon(false)) } } };
        };
        // The CSS variable `--v` sets the bar's length, on a logarithmic scale.
        let bar_style =
            format!("--v:{}", css_percent(libm::log1p(count as f64) / libm::log1p(axis_max)));
        html! { td { (format_thousands(count)) i.bar.work style=(bar_style) {} } }
    };
    // List the mutants that either method missed first. Within each group, those that took the most
    // random runs come first.
    let mut sorted: Vec<_> = results.iter().collect();
    sorted.stable_sort_by_key(|it| (it.is_found(), std::cmp::Reverse(it.runs)));
    let body = html! {
        (page_header(&context_line, &headline, &lead, &key_figures))
        section { div.wide { table.full.told style="--n:3" {
            thead { tr {
                th { "bug" } th { "violated invariant, steps" } th { "states until detected" } th { "random runs until detected" }
            } }
            tbody { @for result in sorted { tr {
                th scope="row" { (result.mutant) " " span.pale { (result.fault) } }
                td { @if let (Some(invariant), Some(steps)) = (result.invariant, result.steps) { (invariant) ", " (steps) } @else { "-" } }
                (bar_cell(result.invariant.map(|_| result.states.into()), max_states)) (bar_cell(result.runs, max_runs))
            } } }
        } } }
        section {
            @for figure in figures { (collapsible(&figure.title, "chart", &render_figure(figure))) }
            (collapsible("How to reproduce", "and data files", &provenance(command, files, &html! {})))
        }
    };
    render_page("Mutation testing", &body)
}

/// Returns the page's headline and lead sentence: whether all mutants were detected, and which were
/// missed or hardest to detect.
fn summarise(results: &[MutantResult]) -> [String; 2] {
    let missed: Vec<_> = results.iter().filter(|it| !it.is_found()).map(|it| it.mutant).collect();
    if !missed.is_empty() {
        let headline =
            format!("Injected bugs not detected: {} of {}.", missed.len(), results.len());
        return [headline, format!("Missed: {}.", missed.join(", "))];
    }
    let hardest = results.iter().max_by_key(|it| it.runs).filter(|_| results.len() > 1);
    let hardest = hardest.and_then(|it| Some((it.mutant, it.runs.filter(|runs| *runs > 1)?)));
    let headline = match results {
        [only] => format!("The injected bug {} was detected.", only.mutant),
        _ => format!("All {} injected bugs were detected.", results.len()),
    };
    let lead = hardest.map(|(name, runs)| {
        format!("The hardest, {name}, took {} random runs.", format_thousands(runs))
    });
    [headline, lead.unwrap_or_default()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_names_missed_mutants_or_else_the_hardest() {
        let mutant_result = |mutant, runs| MutantResult {
            mutant,
            fault: "",
            invariant: Some("a law"),
            steps: Some(3),
            states: 9,
            runs,
        };
        let [easy, hard, missed] = [
            mutant_result("easy", Some(1)),
            mutant_result("hard", Some(4_429)),
            mutant_result("missed", None),
        ];
        let hardest = "The hardest, hard, took 4,429 random runs.";
        assert_eq!(summarise(&[easy, hard]), ["All 2 injected bugs were detected.", hardest]);
        assert_eq!(summarise(&[easy]), ["The injected bug easy was detected.", ""]);
        let not_found = ["Injected bugs not detected: 1 of 3.", "Missed: missed."];
        assert_eq!(summarise(&[easy, hard, missed]), not_found);
    }
}
