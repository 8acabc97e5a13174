//! The page section for invariant violations: what each violation means for users, the
//! counterexample that demonstrates it, and links to the counterexample's files.

use maud::{Html, html};

use super::{collapsible, sequence_chart};
use crate::base::ordering::StableSort as _;
use crate::base::words::capitalise;
use crate::report::invariants;

/// An invariant violation and its counterexample, prepared for display.
#[derive(Clone, Debug)]
pub struct ViolationReport {
    /// The violated invariant, identified by a fixed sentence such as "no fax is lost".
    pub invariant: &'static str,
    /// A description of the violation.
    pub what: String,
    /// Notes on the counterexample, such as its length, one sentence each.
    pub told: Vec<String>,
    /// The counterexample's actions and faults, one per line.
    pub actions: Vec<String>,
    /// The sequence chart of the relevant messages as SVG, or `None` if it would be too large.
    pub chart: Option<String>,
    /// The event log of the counterexample, in sentences.
    pub story: Vec<String>,
    /// The name and contents of each accompanying file.
    pub files: Vec<(String, String)>,
}

/// Invariants and the consequences of violating them, most severe first. Each invariant is
/// identified by a fixed sentence.
const CONSEQUENCES: [(&str, &str); 10] = [
    ("no fax is lost", "a fax can get lost"),
    ("no undetected duplicates", "a fax can be delivered twice"),
    ("every job completes", "a fax can get stuck"),
    ("no result is false", "a client can get a false result"),
    ("at most one result per fax", "a client can get two results for one fax"),
    ("every wait has a timer", "a server can wait for ever"),
    ("servers request only valid operations", "a server can request an invalid operation"),
    ("no leaked state", "a server can leak state"),
    ("runs are deterministic", "the same seed can give different results"),
    ("no panic, exception or endless loop", "the program can crash"),
];

/// Returns the severity rank of violating `invariant` (0 is the most severe) and a description of
/// the consequence.
fn consequence(invariant: &str) -> (usize, String) {
    let rank = CONSEQUENCES.iter().position(|(name, _)| *name == invariant);
    rank.map_or_else(
        || (CONSEQUENCES.len(), format!("an invariant can be violated: {invariant}")),
        |rank| (rank, CONSEQUENCES[rank].1.to_owned()),
    )
}

/// Returns `violations` sorted with the most severe first.
fn by_severity(violations: &[ViolationReport]) -> Vec<&ViolationReport> {
    let mut sorted: Vec<_> = violations.iter().collect();
    sorted.stable_sort_by_key(|it| consequence(it.invariant).0);
    sorted
}

/// Returns a page's `[headline, lead sentence]`. The headline states the most severe consequence,
/// and the lead sentence lists the others. Without violations, the headline is `no_violation_text`.
pub(super) fn summarise(violations: &[ViolationReport], no_violation_text: &str) -> [String; 2] {
    let consequences: Vec<_> =
        by_severity(violations).iter().map(|it| consequence(it.invariant).1).collect();
    match &consequences[..] {
        [] => [no_violation_text.to_owned(), String::new()],
        [only] => [capitalise(only) + ".", String::new()],
        [first, others @ .., last] => {
            let others =
                if others.is_empty() { String::new() } else { others.join(", ") + ", and " };
            [capitalise(first) + ".", format!("Also, {others}{last}.")]
        }
    }
}

/// Renders a page that has violations. A chart ends at its violation, so it is shown at full height.
pub(super) fn render_page(title: &str, body: &Html) -> String {
    // The repeated class outranks the rule that lets tall charts scroll.
    let style = html! { style { "section .counterexample .wide.wide.wide{max-height:none}" } };
    super::render_page_with_head(title, &style, &super::with_png_export(body))
}

/// Renders the most severe violation in full, and the others collapsed.
pub(super) fn render_violations(violations: &[ViolationReport]) -> Html {
    let sorted = by_severity(violations);
    html! {
        @if let [first, ..] = sorted[..] { section { (render_counterexample(first)) } }
        @if sorted.len() > 1 { section { @for violation in &sorted[1..] {
            // The hint beside the heading is the first note on the counterexample.
            (collapsible(&capitalise(&consequence(violation.invariant).1), violation.told.first().map_or("", String::as_str), &render_counterexample(violation)))
        } } }
    }
}

/// Renders the sequence chart, the steps and the event log that lead to `violation`.
fn render_counterexample(violation: &ViolationReport) -> Html {
    let files: Vec<_> = violation.files.iter().map(|(file, _)| file.as_str()).collect();
    let notes: Vec<_> = violation.told.iter().map(|line| capitalise(line)).collect();
    let caption = format!("Violated: {}. {}.", violation.invariant, notes.join(". "));
    let heading = invariants::capitalise_description(&violation.what);
    html! {
        @match &violation.chart {
            Some(svg) => div.counterexample { (sequence_chart(svg, &heading, &caption, &files)) },
            None => { h2 { (heading) } p { (caption) } }
        }
        details open[violation.chart.is_none()] {
            summary { "Step by step" }
            pre { @for action in &violation.actions { (action) "\n" } }
        }
        @if !violation.story.is_empty() {
            details { summary { "Event log" } pre { @for line in &violation.story { (line) "\n" } } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_lists_violations_most_severe_first() {
        let violation = |invariant| ViolationReport {
            invariant,
            what: String::new(),
            told: Vec::new(),
            actions: Vec::new(),
            chart: None,
            story: Vec::new(),
            files: Vec::new(),
        };
        let summary = |violated: &[&'static str]| {
            summarise(&violated.iter().copied().map(violation).collect::<Vec<_>>(), "None.")
                .join(" ")
        };
        assert_eq!(summary(&[]), "None. ");
        for (invariant, expected) in CONSEQUENCES {
            assert_eq!(summary(&[invariant]), capitalise(expected) + ". ");
        }
        let expected_for_two = "A fax can get lost. Also, a fax can get stuck.";
        assert_eq!(summary(&[CONSEQUENCES[2].0, CONSEQUENCES[0].0]), expected_for_two);
        let expected_for_three =
            "A fax can get lost. Also, a fax can be delivered twice, and a fax can get stuck.";
        assert_eq!(
            summary(&[CONSEQUENCES[2].0, CONSEQUENCES[1].0, CONSEQUENCES[0].0]),
            expected_for_three
        );
        assert_eq!(summary(&["mine"]), "An invariant can be violated: mine. ");
    }
}
