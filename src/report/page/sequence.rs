//! The report of a run's messages: the sequence chart and the event log. If the run differs from
//! an expected sequence, the chart of that sequence is shown beside the run's.

use maud::html;

use super::{animation, collapsible, page_header, provenance, render_page};
use crate::report::diagram::Diagram;
use crate::report::headline::Headline;
use crate::report::origin::Command;

/// The name of the SVG file with the sequence chart.
pub(crate) const CHART_FILE: &str = "charts/sequence.svg";
/// The name of the CSV file with the messages.
pub(crate) const MESSAGES_FILE: &str = "data/messages.csv";
/// The name of the text file with the story (the event log in sentences).
pub(crate) const STORY_FILE: &str = "story.txt";

/// The contents of the page.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SequenceReport<'a> {
    /// The scenario's title.
    pub title: &'a str,
    /// The name of the policy that the servers follow.
    pub policy: &'a str,
    /// The number of the job (one fax) to which the report is restricted, if any.
    pub job: Option<u32>,
    /// The run's sequence chart as SVG.
    pub chart: &'a str,
    /// The expected sequence, if the user supplied one.
    pub(crate) described: Option<&'a ExpectedChart>,
    /// The event log, one sentence per line.
    pub story: &'a [String],
}

/// An expected message sequence, read from a file.
#[derive(Clone, Debug)]
pub(crate) struct ExpectedChart {
    /// The expected sequence as an SVG chart.
    pub chart: String,
    /// The name of the file that defines the sequence.
    pub file: String,
    /// Whether the run's messages match the expected ones. Messages are compared by their
    /// one-letter type codes.
    pub same: bool,
}

/// Renders the page, with the run's result and its cause as the headline, and with the `diagram` of
/// its site. `origin` is the command that produced it and the names of the files written beside it.
pub(crate) fn html_with_headline(
    report: &SequenceReport<'_>,
    Headline { result, cause }: &Headline,
    diagram: Option<&Diagram>,
    (command, files): (&Command, &[&str]),
) -> String {
    let SequenceReport { title, policy, job, chart, described: expected, story } = *report;
    let title = if title.is_empty() { "Simulation run" } else { title };
    let context_line = html! {
        b { (title) }
        span { "policy " (policy) @if let Some(job) = job { ", job " (job) " only" } }
        (animation::link(files))
    };
    let mut caption =
        "Times are from the start of the run. Each arrow is drawn at the time its message is sent."
            .to_owned();
    let differing = expected.filter(|expected| !expected.same);
    if let Some(ExpectedChart { file, same: true, .. }) = expected {
        caption = format!("The run matches {file}. {caption}");
    }
    let run_chart =
        super::sequence_chart(chart, "Message sequence", &caption, &[MESSAGES_FILE, CHART_FILE]);
    let body = html! {
        (page_header(&context_line, result, cause, &[]))
        @if let Some(ExpectedChart { chart, file, .. }) = differing {
            div.beside {
                (run_chart)
                (super::sequence_chart(chart, "Expected sequence (differs)", &format!("From {file}. The run does not match it."), &[]))
            }
        } @else { (run_chart) }
        @if let Some(diagram) = diagram { section { (super::site_figure(diagram, "")) } }
        section {
            (collapsible("Event log", "of the run", &html! { pre { @for line in story { (line) "\n" } } }))
            (collapsible("How to reproduce", "and data files", &provenance(command, files, &html! {})))
        }
    };
    render_page(title, &body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expected_sequence_is_shown_only_if_the_run_differs() {
        let report = SequenceReport {
            title: "Two",
            policy: "patent",
            job: Some(7),
            chart: "<svg>run</svg>",
            described: None,
            story: &["One < two.".to_owned()],
        };
        let command = Command::new(["trace".to_owned()], None);
        let origin: (&Command, &[&str]) = (&command, &[CHART_FILE]);
        let headline = Headline { result: "Message sequence".to_owned(), cause: String::new() };
        let run_only = html_with_headline(&report, &headline, None, origin);
        assert!(
            run_only.contains("<svg>run</svg>") && run_only.contains(", job 7 only"),
            "{run_only}"
        );
        assert!(run_only.contains("One &lt; two.\n</pre>"), "{run_only}");
        assert!(!run_only.contains("class=\"beside\""), "{run_only}");
        let chart = "<svg>text</svg>".to_owned();
        let file = "two.letters".to_owned();
        let expected = ExpectedChart { chart, file, same: true };
        let page = |expected: &ExpectedChart| {
            html_with_headline(
                &SequenceReport { described: Some(expected), ..report },
                &headline,
                None,
                origin,
            )
        };
        let matching = page(&expected);
        assert!(!matching.contains("<svg>text</svg>"), "{matching}");
        assert!(matching.contains("The run matches two.letters."), "{matching}");
        let differing = page(&ExpectedChart { same: false, ..expected });
        assert!(differing.contains("<svg>text</svg>"), "{differing}");
        assert!(differing.contains("The run does not match it."), "{differing}");
    }
}
