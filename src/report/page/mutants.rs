//! The report of mutants: by which law each is found, and how soon.

use std::io::Write;

use maud::html;

use super::{figure, folded, head, origin, page, sign};
use crate::ordering::StableSort as _;
use crate::report::chart::picture::percent;
use crate::report::figure::{Figure, bars};
use crate::report::headline::grouped;
use crate::report::invariants;
use crate::report::origin::Command;

/// The file that has all of them.
pub const MUTANTS: &str = "mutants.csv";

/// A mutant that was looked for.
#[derive(Clone, Copy, Debug)]
pub struct Looked {
    /// Its name.
    pub mutant: &'static str,
    /// What it does wrong.
    pub fault: &'static str,
    /// The law that a search has found broken; none where it has found nothing.
    pub law: Option<&'static str>,
    /// Steps of the shortest way to break it.
    pub steps: Option<usize>,
    /// States that were met until then.
    pub states: u32,
    /// Random runs until one broke a law; none where none did.
    pub runs: Option<u64>,
}

impl Looked {
    /// Whether both have found it.
    pub const fn is_found(&self) -> bool {
        self.law.is_some() && self.runs.is_some()
    }
}

/// All of them.
pub fn csv(looked: &[Looked], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["mutant", "fault", "law", "steps", "states", "runs"])?;
    let cell = |value: Option<u64>| value.map_or(String::new(), |value| value.to_string());
    for &Looked { mutant, fault, law, steps, states, runs } in looked {
        let (steps, states) = (cell(steps.map(|it| it as u64)), states.to_string());
        let law = law.unwrap_or_default();
        out.write_record([mutant, fault, law, &steps, &states, &cell(runs)])?;
    }
    Ok(out.flush()?)
}

/// The figures.
pub fn figures(looked: &[Looked]) -> Vec<Figure> {
    let bars = |count: fn(&Looked) -> Option<u64>| -> Vec<_> {
        looked.iter().map(|it| bars::Bar { name: it.mutant, count: count(it) }).collect()
    };
    let states = bars(|it| it.law.map(|_| it.states.into()));
    let runs = bars(|it| it.runs);
    vec![
        Figure {
            name: "states".to_owned(),
            title: "Exhaustive search".to_owned(),
            reading: "States of a small system explored before the first violation (logarithmic scale).",
            svg: bars::draw_counts(
                "States until each mutant was detected",
                ["state", "states"],
                "not detected",
                &states,
            ),
            values: MUTANTS,
        },
        Figure {
            name: "runs".to_owned(),
            title: "Random runs".to_owned(),
            reading: "Runs of an office with random faults before the first violation (logarithmic scale).",
            svg: bars::draw_counts(
                "Runs until each mutant was detected",
                ["run", "runs"],
                "not detected",
                &runs,
            ),
            values: MUTANTS,
        },
    ]
}

/// The page.
pub fn html(
    looked: &[Looked],
    figures: &[Figure],
    (command, files): (&Command, &[&str]),
) -> String {
    let [result, more] = said(looked);
    let found = |by: fn(&Looked) -> bool| {
        let count = looked.iter().filter(|it| by(it)).count();
        html! { (count) " " (sign(count == looked.len())) }
    };
    let figures_of_all = [
        (found(|it| it.law.is_some()), "detected by exhaustive search".to_owned()),
        (found(|it| it.runs.is_some()), "detected by random runs".to_owned()),
    ];
    let about = html! {
        b { "Mutation testing" } span { "small bugs injected into the hardened policy, one at a time" }
    };
    let most = |of: fn(&Looked) -> u64| looked.iter().map(of).max().unwrap_or(0).max(9) as f64;
    let (states, runs) = (most(|it| it.states.into()), most(|it| it.runs.unwrap_or(0)));
    let bar = |count: Option<u64>, most: f64| {
        let Some(count) = count else {
            return html! { td { b { "not detected " (sign(false)) } } };
        };
        let width = format!("--v:{}", percent(libm::log1p(count as f64) / libm::log1p(most)));
        html! { td { (grouped(count)) i.bar.work style=(width) {} } }
    };
    // The harder it was to find, the sooner it is shown.
    let mut sorted: Vec<_> = looked.iter().collect();
    sorted.stable_sort_by_key(|it| (it.is_found(), std::cmp::Reverse(it.runs)));
    let body = html! {
        (head(&about, &result, &more, &figures_of_all))
        section { div.wide { table.full {
            thead { tr {
                th { "bug" } th { "violated invariant, steps" } th { "states until detected" } th { "random runs until detected" }
            } }
            tbody { @for it in sorted { tr {
                th scope="row" { (it.mutant) span.pale { (it.fault) } }
                td { @if let (Some(law), Some(steps)) = (it.law, it.steps) { (invariants::name(law)) ", " (steps) } @else { "-" } }
                (bar(it.law.map(|_| it.states.into()), states)) (bar(it.runs, runs))
            } } }
        } } }
        section {
            @for it in figures { (folded(&it.title, "chart", &figure(it))) }
            (folded("How to reproduce", "and data files", &origin(command, files, &html! {})))
        }
    };
    page("Mutation testing", &body)
}

/// Whether all were found, and which was the hardest to find or was not.
fn said(looked: &[Looked]) -> [String; 2] {
    let missed: Vec<_> = looked.iter().filter(|it| !it.is_found()).map(|it| it.mutant).collect();
    if !missed.is_empty() {
        let result = format!("Injected bugs not detected: {} of {}.", missed.len(), looked.len());
        return [result, format!("Missed: {}.", missed.join(", "))];
    }
    let hardest = looked.iter().max_by_key(|it| it.runs).filter(|_| looked.len() > 1);
    let hardest = hardest.and_then(|it| Some((it.mutant, it.runs.filter(|runs| *runs > 1)?)));
    let result = match looked {
        [only] => format!("The injected bug {} was detected.", only.mutant),
        _ => format!("All {} injected bugs were detected.", looked.len()),
    };
    let more = hardest
        .map(|(name, runs)| format!("The hardest, {name}, took {} random runs.", grouped(runs)));
    [result, more.unwrap_or_default()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_not_found_is_said_or_else_what_was_the_hardest() {
        let looked = |mutant, runs| Looked {
            mutant,
            fault: "",
            law: Some("a law"),
            steps: Some(3),
            states: 9,
            runs,
        };
        let [easy, hard, missed] =
            [looked("easy", Some(1)), looked("hard", Some(4_429)), looked("missed", None)];
        let hardest = "The hardest, hard, took 4,429 random runs.";
        assert_eq!(said(&[easy, hard]), ["All 2 injected bugs were detected.", hardest]);
        assert_eq!(said(&[easy]), ["The injected bug easy was detected.", ""]);
        let not_found = ["Injected bugs not detected: 1 of 3.", "Missed: missed."];
        assert_eq!(said(&[easy, hard, missed]), not_found);
    }
}
