//! The mutation testing report: which invariant detects each mutant (a protocol variant with one
//! injected bug), and how quickly.

use std::io::Write;

use maud::html;

use super::{render, reproduction};
use crate::base::ordering::StableSort as _;
use crate::report::figure::Size;
use crate::report::figure::bars;
use crate::report::model::{Block, Cell, Chart, Report, Table, Tone, Width};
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

    fn states_until_found(&self) -> Option<u64> {
        self.invariant.map(|_| self.states.into())
    }
}

/// Writes `results` as CSV.
pub(crate) fn csv(results: &[MutantResult], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["mutant", "fault", "invariant", "steps", "states", "runs"])?;
    let cell = |value: Option<u64>| value.map_or(String::new(), |value| value.to_string());
    for &MutantResult { mutant, fault, invariant, steps, states, runs } in results {
        let steps = cell(steps.map(|it| it as u64));
        let states = states.to_string();
        let invariant = invariant.unwrap_or_default();
        out.write_record([mutant, fault, invariant, &steps, &states, &cell(runs)])?;
    }
    Ok(out.flush()?)
}

/// Returns two charts: the number of states, and the number of random runs, needed to detect each
/// mutant.
pub(crate) fn figures(results: &[MutantResult]) -> Vec<Chart> {
    let chart = |title, [singular, plural]: [&str; 2], count: fn(&MutantResult) -> Option<u64>| {
        let bars: Vec<_> =
            results.iter().map(|it| bars::Bar { name: it.mutant, count: count(it) }).collect();
        let drawing = bars::draw_counts(title, [singular, plural], "not detected", &bars);
        Chart::of_svg(plural, drawing, Width::Half, Size::SCREEN)
    };
    vec![
        chart("Exhaustive search", ["state", "states"], MutantResult::states_until_found)
            .with_caption(
                "States of a small system explored before the first violation (logarithmic scale).",
            ),
        chart("Random runs", ["run", "runs"], |result| result.runs).with_caption(
            "Runs of an office with random faults before the first violation (logarithmic scale).",
        ),
    ]
}

/// Renders the page. `files` are the names of the files written beside it.
pub(crate) fn html(
    results: &[MutantResult],
    charts: &[Chart],
    (command, files): (&Command, &[&str]),
) -> String {
    let mut report = Report {
        verdict: verdict(results),
        context: "Mutation testing: small bugs injected into the hardened policy, one at a time"
            .to_owned(),
        answer: vec![table(results).into()],
        ..Report::default()
    };
    report.answer.extend(charts.iter().cloned().map(Block::from));
    report.add_details("How to reproduce", reproduction(command, files));
    render::page(&report, "Mutation testing", &html! {})
}

/// Lists the mutants that either method missed, and then those that took the most random runs.
fn table(results: &[MutantResult]) -> Table {
    let mut sorted: Vec<_> = results.iter().collect();
    sorted.stable_sort_by_key(|it| (it.is_found(), std::cmp::Reverse(it.runs)));
    let headings = ["mutant", "bug", "violated invariant", "steps", "states", "random runs"];
    let mut table = Table { text_columns: vec![1, 2], ..Table::new(headings) };
    let count =
        |count: Option<u64>| count.map_or_else(|| Cell::new("not detected", Tone::Bad), Cell::from);
    for result in sorted {
        table.push([
            result.mutant.into(),
            result.fault.into(),
            result.invariant.unwrap_or_default().into(),
            result.steps.map_or_default(|steps| Cell::from(steps as u64)),
            count(result.states_until_found()),
            count(result.runs),
        ]);
    }
    table
}

fn verdict(results: &[MutantResult]) -> String {
    match (results.iter().filter(|result| !result.is_found()).count(), results) {
        (0, [only]) => format!("The injected bug {} was detected.", only.mutant),
        (0, _) => format!("All {} injected bugs were detected.", results.len()),
        (missed, _) => format!("Injected bugs not detected: {missed} of {}.", results.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missed_mutants_come_first_and_then_the_hardest() {
        let results =
            [("easy", Some(1)), ("hard", Some(4_429)), ("missed", None)].map(|(mutant, runs)| {
                MutantResult {
                    mutant,
                    fault: "",
                    invariant: Some("no fax is lost"),
                    steps: Some(3),
                    states: 9,
                    runs,
                }
            });
        let table = table(&results);
        let names: Vec<_> = table.cells(0).map(|cell| cell.text.as_str()).collect();
        assert_eq!(names, ["missed", "hard", "easy"]);
        assert!(verdict(&results).contains("1 of 3"));
    }
}
