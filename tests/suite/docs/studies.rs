//! Compares the policies on the office scenario and its variations, and formats the means and their
//! confidence intervals as a table. `reports/regenerate` writes that table into
//! `reports/policies.md`.

use std::fmt::Write as _;
use std::num::{NonZeroU32, NonZeroUsize};
use std::{fs, thread};

use crate::support::study::{Effort, Row, study};
use crate::support::{doc_figures, repository};
use faxsim::internals::experiment::{Source, Variation};
use faxsim::internals::report::format;
use faxsim::internals::statistics::interval::DEFAULT_CONFIDENCE;
use faxsim::record::study::MeanEstimate;

/// The policies to compare.
const POLICIES: [&str; 8] = [
    "conventional",
    "patent",
    "hardened",
    "static-proxy",
    "ordered-list",
    "ranked",
    "shared-queue",
    "ideal-pool",
];

/// Formats a metric's value.
type FormatFn = fn(f64) -> String;

/// The metric, heading and formatter of each column.
const COLUMNS: [(&str, &str, FormatFn); 7] = [
    ("rejected", "rejected", format::mean),
    ("lost", "lost", format::mean),
    ("duplicates", "duplicates", format::mean),
    ("late", "late", format::mean),
    ("takeovers", "takeovers", format::mean),
    ("outgoing.delivery_time.p50", "median outgoing delivery time", format::span),
    // Jain's fairness index of the servers' line utilisation.
    ("load_balance", "fairness", format::index),
];

/// The definition of a table: a scenario, its number of replications, and its variations, each a
/// name with `--set` options.
struct StudyTable {
    scenario: &'static str,
    replications: u32,
    variations: &'static [(&'static str, &'static [&'static str])],
}

const OFFICE: StudyTable = StudyTable {
    scenario: "office-1993",
    replications: 40,
    variations: &[
        ("as it is", &[]),
        ("server14 with one line", &["server14.lines=1"]),
        (
            "server14 with a tenth of its disk space",
            &["server14.disk=\"512 KiB\"", "server14.low-water=\"128 KiB\""],
        ),
        (
            "server15 down from 10:00 to 12:00",
            // `restart15` is the scenario's fault that takes server 15 down.
            &["restart15.at=\"10:00\"", "restart15.repair-after=\"2 h\""],
        ),
    ],
};

impl StudyTable {
    fn run_study(&self, scenario_text: &str) -> Vec<Row> {
        let variation = |&(name, set): &(&str, &[&str])| Variation {
            name: name.to_owned(),
            set: set.iter().map(|&option| option.to_owned()).collect(),
        };
        let variations: Vec<_> = self.variations.iter().map(variation).collect();
        let effort = Effort {
            replications: NonZeroU32::new(self.replications)
                .expect("the replication count is not zero"),
            threads: thread::available_parallelism().unwrap_or(NonZeroUsize::MIN),
        };
        let source = Source { name: self.scenario, text: scenario_text };
        let metrics = COLUMNS.map(|(metric, ..)| metric);
        let rows = study(source, &variations, &POLICIES, &metrics, effort);
        rows.unwrap_or_else(|error| panic!("{error}"))
    }

    fn to_markdown(&self) -> String {
        let path = format!("scenarios/{}.toml", self.scenario);
        let text = fs::read_to_string(repository().join(&path))
            .unwrap_or_else(|error| panic!("{path}: {error}"));
        let mut markdown = String::new();
        let headings = COLUMNS.map(|(_, heading, _)| heading).join(" | ");
        let _ = writeln!(markdown, "| variation | policy | {headings} |");
        let _ = writeln!(markdown, "|---|---|{}", "---:|".repeat(COLUMNS.len()));
        for Row { variation, policy, samples } in self.run_study(&text) {
            let cells = samples.iter().zip(COLUMNS);
            let cells: Vec<_> = cells
                .map(|(sample, (.., format_value))| {
                    format_cell(sample.mean(DEFAULT_CONFIDENCE), format_value)
                })
                .collect();
            let _ = writeln!(markdown, "| {variation} | `{policy}` | {} |", cells.join(" | "));
        }
        markdown
    }
}

fn format_cell(mean: Option<MeanEstimate>, format_value: FormatFn) -> String {
    let Some(mean) = mean else { return "none".to_owned() };
    let half_width =
        mean.interval.map(|interval| format!(" ± {}", format_value(interval.high - mean.value)));
    format_value(mean.value) + &half_width.unwrap_or_default()
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "runs a study of hundreds of runs"]
    fn published_policies_for_the_office() {
        doc_figures::check_section("reports/policies.md", "office", &OFFICE.to_markdown());
    }
}
