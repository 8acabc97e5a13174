//! The report of a search through everything that can happen: which laws can be broken, and how far it went.

use std::io::Write;

use maud::html;

use super::breach::{self, Breach};
use super::{figure, folded, head, origin, page};
use crate::report::figure::{Figure, curves};
use crate::report::headline::grouped;
use crate::report::origin::Command;

/// The file that has the states by depth.
pub const DEPTHS: &str = "depths.csv";

/// A search.
#[derive(Clone, Debug)]
pub struct Search<'a> {
    /// The rules, and what there is, in words.
    pub system: &'a str,
    /// States that were met.
    pub states: u32,
    /// Steps between them.
    pub transitions: u64,
    /// Steps to the last state that was looked at.
    pub depth: u32,
    /// Octets for all of it.
    pub octets: usize,
    /// Whether every state has been looked at.
    pub is_exhausted: bool,
    /// Kinds of messages, timers and faults that never came up.
    pub never: Vec<&'static str>,
}

/// How many states are so many steps deep, or less: for none, one, two, and so on.
pub fn depths(depths: &[u32], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["steps", "states"])?;
    for (depth, states) in depths.iter().enumerate() {
        out.write_record([depth.to_string(), states.to_string()])?;
    }
    Ok(out.flush()?)
}

/// The figures.
pub fn figures(depths: &[u32]) -> Vec<Figure> {
    if depths.len() < 2 {
        return Vec::new();
    }
    let values: Vec<_> = (0..depths.len()).map(|depth| depth as f64).collect();
    let points = depths.iter().map(|&states| Some([f64::from(states); 3])).collect();
    let axes =
        curves::Axes { across: "steps".to_owned(), values: &values, up: "states".to_owned() };
    let curve = curves::Curve { name: "states found", points };
    vec![Figure {
        name: "states".to_owned(),
        title: "Search depth".to_owned(),
        reading: "States reachable within each number of steps. If the search stopped early, the count for the \
            greatest depth is incomplete.",
        svg: curves::draw("States found, by steps from the initial state", &axes, &[curve], None),
        values: DEPTHS,
    }]
}

/// The page.
pub fn html(
    search: &Search<'_>,
    breaches: &[Breach],
    figures: &[Figure],
    (command, files): (&Command, &[&str]),
) -> String {
    let Search { system, states, transitions, depth, octets, is_exhausted, never } = search;
    let none = if *is_exhausted { "No violation in this small system." } else { "Inconclusive." };
    let [result, others] = breach::found(breaches, none);
    let more = match breaches {
        [] if *is_exhausted => {
            "Every reachable state was checked. Larger systems may behave differently."
        }
        [] => "No invariant is violated so far, but the search is incomplete. Raise --max-states.",
        _ => &others,
    };
    let about = html! { b { "Model check" } span { "policy " (system) } };
    let whole =
        if *is_exhausted { "states (search complete)" } else { "states (search incomplete)" };
    let figures_of_all = [
        (html! { (grouped((*states).into())) }, whole.to_owned()),
        (html! { (grouped(*transitions)) }, "transitions".to_owned()),
        (html! { (depth) }, "steps to the deepest state".to_owned()),
        (html! { (octets / (*states).max(1) as usize) }, "bytes per state".to_owned()),
    ];
    let body = html! {
        (head(&about, &result, more, &figures_of_all))
        (breach::all(breaches))
        section {
            @if !never.is_empty() {
                (folded("Not covered", "messages, timers and faults that never occurred", &html! { ul { @for kind in never { li { (kind) } } } }))
            }
            @for it in figures { (folded(&it.title, "", &figure(it))) }
            (folded("How to reproduce", "and data files", &origin(command, files, &html! {})))
        }
    };
    page("Model check", &body)
}
