//! The model checking report: the violated invariants and the extent of the state-space search.

use std::io::Write;

use maud::{Html, html};

use super::violation::{self, ViolationReport};
use super::{collapsible, page_header, provenance, render};
use crate::base::words::format_thousands;
use crate::report::figure::curves;
use crate::report::model::{Chart, PlottedValue, Unit, Width};
use crate::report::origin::Command;

/// The name of the CSV file with the number of states by depth.
pub(crate) const DEPTHS_FILE: &str = "data/depths.csv";

/// The statistics of a model checker's search through the state space.
#[derive(Clone, Debug)]
pub struct SearchSummary<'a> {
    /// A description of the policy and the modelled system.
    pub system: &'a str,
    /// The number of distinct states found.
    pub states: u32,
    /// The number of transitions explored.
    pub transitions: u64,
    /// The depth of the last state explored, in steps from the initial state.
    pub depth: u32,
    /// The memory of the visited-state table and the graph, in bytes.
    pub bytes: usize,
    /// Whether every reachable state was explored.
    pub is_exhausted: bool,
    /// The kinds of messages, timers and faults that never occurred.
    pub never: Vec<&'static str>,
}

/// Writes `depths` as CSV. `depths[n]` is the number of states reachable in at most `n` steps.
pub(crate) fn write_depths_csv(depths: &[u32], out: impl Write) -> csv::Result<()> {
    let mut out = csv::Writer::from_writer(out);
    out.write_record(["steps", "states"])?;
    for (depth, states) in depths.iter().enumerate() {
        out.write_record([depth.to_string(), states.to_string()])?;
    }
    Ok(out.flush()?)
}

/// Returns the figure of states by depth, or an empty list if there are fewer than two depths.
/// `depths` is as for [`write_depths_csv`].
pub(crate) fn figures(depths: &[u32]) -> Vec<Chart> {
    if depths.len() < 2 {
        return Vec::new();
    }
    let mut values = Vec::new();
    for (steps, &states) in (0..).zip(depths) {
        values
            .push(PlottedValue::new("", "states", states.into(), Unit::Count).at(f64::from(steps)));
    }
    let svg =
        curves::draw_by_steps("States found, by steps from the initial state", "states", depths);
    vec![Chart {
        name: "states".to_owned(),
        title: "Search depth".to_owned(),
        caption: "States reachable within each number of steps. If the search stopped early, the count for the \
            greatest depth is incomplete.".to_owned(),
        width: Width::Full,
        drawing: html! { div.wide { (Html::from_already_escaped(svg.clone())) } },
        documents: vec![svg],
        values,
    }]
}

/// Renders the page. `depths` is as for `write_depths_csv`, and `files` are the names of the files written beside it.
pub fn html(
    search: &SearchSummary<'_>,
    violations: &[ViolationReport],
    depths: &[u32],
    (command, files): (&Command, &[&str]),
) -> String {
    let SearchSummary {
        system,
        states,
        transitions,
        depth,
        is_exhausted: is_complete,
        never: never_occurred,
        ..
    } = search;
    let no_violation_text =
        if *is_complete { "No violation in this small system." } else { "Inconclusive." };
    let [headline, other_violations] = violation::summarise(violations, no_violation_text);
    let lead = match violations {
        [] if *is_complete => {
            "Every reachable state was checked. Larger systems may behave differently."
        }
        [] => "No invariant is violated so far, but the search is incomplete. Raise --max-states.",
        _ => &other_violations,
    };
    let context_line = html! { b { "Model check" } span { "policy " (system) } };
    let states_label =
        if *is_complete { "states (search complete)" } else { "states (search incomplete)" };
    let key_figures = [
        (html! { (format_thousands((*states).into())) }, states_label.to_owned()),
        (html! { (format_thousands(*transitions)) }, "transitions".to_owned()),
        (html! { (depth) }, "steps to the deepest state".to_owned()),
    ];
    let body = html! {
        (page_header(&context_line, &headline, lead, &key_figures))
        (violation::render_violations(violations))
        section {
            @if !never_occurred.is_empty() {
                (collapsible("Not covered", "messages, timers and faults that never occurred", &html! { ul { @for kind in never_occurred { li { (kind) } } } }))
            }
            @for figure in figures(depths) { (collapsible(&figure.title, "", &render::chart(&figure))) }
            (collapsible("How to reproduce", "and data files", &provenance(command, files, &html! {})))
        }
    };
    violation::render_page("Model check", &body)
}
