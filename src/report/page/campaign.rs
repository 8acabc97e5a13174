//! The report of random runs: which laws they broke, and what they have reached.

use std::io::Write;

use maud::html;

use super::breach::{self, Breach};
use super::{figure, folded, head, origin, page, sign};
use crate::report::figure::{Figure, bars};
use crate::report::headline::{counted, grouped};
use crate::report::invariants;
use crate::report::origin::Command;

/// The file that has the marks.
pub const MARKS: &str = "marks.csv";

/// Random runs of a network.
#[derive(Clone, Debug)]
pub struct Campaign<'a> {
    /// What the network's scenario calls itself.
    pub title: &'a str,
    /// The seed of the first; the others have the next ones.
    pub seed: u64,
    /// How many.
    pub runs: u64,
    /// It was stopped after these, by a span of time or by hand.
    pub stopped: bool,
    /// How many of them were run twice.
    pub twice: u64,
    /// How many broke a law.
    pub broken: usize,
    /// In how many each mark was reached.
    pub marks: Vec<(&'static str, u32)>,
}

/// How many runs have reached each mark.
pub fn marks(campaign: &Campaign<'_>, out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["mark", "runs"])?;
    for (mark, runs) in &campaign.marks {
        out.write_record([*mark, &runs.to_string()])?;
    }
    Ok(out.flush()?)
}

/// The figures.
pub fn figures(campaign: &Campaign<'_>) -> Vec<Figure> {
    let bar = |&(name, runs): &(&'static str, u32)| bars::Bar {
        name: invariants::mark(name),
        count: Some(runs.into()),
    };
    vec![Figure {
        name: "marks".to_owned(),
        title: "Coverage".to_owned(),
        reading: "Number of runs in which each kind of event occurred (logarithmic scale). Events that never occurred \
            are untested.",
        svg: bars::draw_counts(
            "Runs that reached each coverage mark",
            ["run", "runs"],
            "never",
            &campaign.marks.iter().map(bar).collect::<Vec<_>>(),
        ),
        values: MARKS,
    }]
}

/// The page.
pub fn html(
    campaign: &Campaign<'_>,
    breaches: &[Breach],
    figures: &[Figure],
    (command, files): (&Command, &[&str]),
) -> String {
    let Campaign { title, seed, runs, stopped, twice, broken, marks } = campaign;
    let title = if title.is_empty() { "A network" } else { title };
    let noun = |runs: u64| if runs == 1 { "run" } else { "runs" };
    let reached = marks.iter().filter(|(_, runs)| *runs > 0).count();
    let none = match runs {
        0 => "No run finished.".to_owned(),
        _ => {
            format!("No invariant is violated in {}.", counted(*runs, "random run", "random runs"))
        }
    };
    let [result, others] = breach::found(breaches, &none);
    let about = html! {
        b { (title) }
        span { "random runs, seeds " (seed) " to " (seed + runs.saturating_sub(1)) }
    };
    let figures_of_all = [
        (
            html! { (grouped(*runs)) },
            format!("{} with random faxes, settings and faults", noun(*runs)),
        ),
        (html! { (broken) " " (sign(*broken == 0)) }, "violated an invariant".to_owned()),
        (html! { (reached) " of " (marks.len()) }, "coverage marks reached".to_owned()),
        (html! { (grouped(*twice)) }, format!("{} repeated to check determinism", noun(*twice))),
    ];
    let body = html! {
        (head(&about, &result, &others, &figures_of_all))
        (breach::all(breaches))
        section {
            @for it in figures {
                @if breaches.is_empty() { (figure(it)) } @else { (folded(&it.title, "runs per kind of event", &figure(it))) }
            }
            (folded("How to reproduce", "and data files", &origin(command, files, &html! {
                @if *stopped { " Fuzzing stopped after " (runs) " " (noun(*runs)) "; use " code { "--runs " (runs) } " to stop at the same point." }
            })))
        }
    };
    page(&format!("{title}: random runs"), &body)
}
