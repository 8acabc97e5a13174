//! The report of a run's messages: its sequence chart, beside it the same as somebody has described it, and the
//! story.

use maud::html;

use super::{film, folded, head, origin, page};
use crate::report::headline::Headline;
use crate::report::origin::Command;
use crate::report::words;

/// The file that has the chart.
pub const CHART: &str = "chart.svg";
/// The file that has the messages.
pub const MESSAGES: &str = "messages.csv";
/// The file that has the story.
pub const STORY: &str = "story.txt";

/// What is on the page.
#[derive(Clone, Copy, Debug)]
pub struct Sequence<'a> {
    /// What the scenario calls itself.
    pub title: &'a str,
    /// The rules that the servers follow.
    pub rules: &'a str,
    /// The job that alone is shown, if one is.
    pub job: Option<u32>,
    /// The chart of the run.
    pub chart: &'a str,
    /// The same as somebody has described it, if somebody has.
    pub described: Option<&'a Described>,
    /// Line by line.
    pub story: &'a [String],
}

/// What somebody has described.
#[derive(Clone, Debug)]
pub struct Described {
    /// Its chart.
    pub chart: String,
    /// The name of the file that describes it.
    pub file: String,
    /// Whether the run has the same letters.
    pub same: bool,
}

/// The page.
pub fn html(sequence: &Sequence<'_>, made: (&Command, &[&str])) -> String {
    report(
        sequence,
        &Headline { result: "Message sequence".to_owned(), cause: String::new() },
        made,
    )
}

/// The page with what came of the run.
pub(crate) fn report(
    sequence: &Sequence<'_>,
    Headline { result, cause }: &Headline,
    (command, files): (&Command, &[&str]),
) -> String {
    let Sequence { title, rules, job, chart, described, story } = *sequence;
    let title = if title.is_empty() { "Simulation run" } else { title };
    let about = html! {
        b { (title) }
        span { "policy " (words::policy(rules)) @if let Some(job) = job { ", job " (job) " only" } }
        (film::link(files))
    };
    let how =
        "Times are from the start of the run. Each arrow is drawn at the time its message is sent.";
    let body = html! {
        (head(&about, result, cause, &[]))
        div.beside[described.is_some()] {
            (super::chart(chart, "Message sequence", how, &[MESSAGES, CHART]))
            @if let Some(Described { chart, file, same }) = described {
                (super::chart(chart, if *same { "Expected sequence" } else { "Expected sequence (differs)" }, &format!(
                    "From {file}. {}", if *same { "The run matches it." } else { "The run does not match it." }
                ), &[]))
            }
        }
        section {
            (folded("Event log", "of the run", &html! { pre { @for line in story { (line) "\n" } } }))
            (folded("How to reproduce", "and data files", &origin(command, files, &html! {})))
        }
    };
    page(title, &body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_described_stands_beside_what_happens() {
        let sequence = Sequence {
            title: "Two",
            rules: "seed",
            job: Some(7),
            chart: "<svg>run</svg>",
            described: None,
            story: &["One < two.".to_owned()],
        };
        let command = Command::new(["trace".to_owned()], None);
        let made: (&Command, &[&str]) = (&command, &[CHART]);
        let alone = html(&sequence, made);
        assert!(alone.contains("<svg>run</svg>") && alone.contains(", job 7 only"), "{alone}");
        assert!(alone.contains("One &lt; two.\n</pre>"), "{alone}");
        assert!(!alone.contains("class=\"beside\""), "{alone}");
        let (chart, file) = ("<svg>text</svg>".to_owned(), "two.letters".to_owned());
        let described = Described { chart, file, same: true };
        let page = |described: &Described| {
            html(&Sequence { described: Some(described), ..sequence }, made)
        };
        let both = page(&described);
        assert!(both.contains("class=\"beside\"") && both.contains("<svg>text</svg>"), "{both}");
        assert!(both.contains("From two.letters. The run matches it."), "{both}");
        let other = page(&Described { same: false, ..described });
        assert!(other.contains("The run does not match it."), "{other}");
    }
}
