//! Generates the tables of `docs/metrics.md`. Metrics that differ only in a prefix or a suffix share
//! a row, and the page defines these once.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use faxsim::internals::record::metrics::{self, Metric};

use super::{SHORTENED, code_list, escape};
use crate::support::doc_figures;

/// The prefixes that select faxes. A prefix stands before any shorter one that it starts with.
const FAX_PREFIXES: [&str; 6] =
    ["TRAFFIC.outgoing.", "TRAFFIC.incoming.", "TRAFFIC.", "outgoing.", "incoming.", "internal."];
/// The prefixes that select calls. The other metrics of these parts have definitions of their own.
const CALL_PREFIXES: [&str; 2] = ["SERVER.", "TRUNK."];
const STATISTICS: [&str; 7] = [".mean", ".p50", ".p95", ".p99", ".min", ".max", ".sd"];
const BUSY_HOUR: &str = ".busiest_hour";

/// The page omits the remarks after a semicolon, except for metrics whose names start like these.
/// Their values would be misread without the remarks.
const WHOLE_DEFINITIONS: [&str; 10] = [
    "in_flight",
    "delivery_time.",
    "result_time.",
    "within(",
    "recovery_time",
    "outage.count",
    "load_balance",
    "jain.",
    "cv.",
    "max_to_mean.",
];

/// A section of the page.
struct Section {
    title: &'static str,
    /// How the names of its metrics start.
    name_starts: &'static [&'static str],
    /// The heading of the definitions. A definition that starts with these words does not repeat them.
    heading: &'static str,
}

const HEADING: &str = "what it measures";

/// The first section has the metrics that no other one takes.
const SECTIONS: [Section; 6] = [
    Section { title: "Faxes and calls", name_starts: &[], heading: HEADING },
    Section {
        title: "Where the time goes",
        name_starts: &["outgoing.spent."],
        heading: "mean time that outgoing faxes",
    },
    Section {
        title: "Load sharing and load balancing",
        name_starts: &[
            "takeover",
            "asked.",
            "referred",
            "jain.",
            "cv.",
            "max_to_mean.",
            "load_balance",
            "messages.",
        ],
        heading: HEADING,
    },
    Section {
        title: "Failures and availability",
        name_starts: &[
            "stranded",
            "servers_up.",
            "time_to_outage",
            "under_repair.",
            "down",
            "detection_time.",
            "heartbeats",
            "mirrored",
            "in_doubt",
            "accepted_with_one_copy",
            "given_up",
            "adopted",
            "untriggered_faults",
            "faxes_in_doubt",
            "not_submitted",
            "availability",
            "recovery_time",
            "outage.",
        ],
        heading: HEADING,
    },
    Section { title: "Servers", name_starts: &["SERVER."], heading: HEADING },
    Section {
        title: "LANs, bridges and trunks",
        name_starts: &["LAN.", "BRIDGE.", "TRUNK."],
        heading: HEADING,
    },
];

/// A metric and its variants. Each of the prefixes exists with each of the suffixes.
struct Row {
    metric: Metric,
    /// The prefixes that can replace that of `metric`.
    prefixes: Vec<&'static str>,
    /// The suffixes that can replace that of `metric`.
    suffixes: Vec<&'static str>,
}

/// Splits `name` into its prefix, which may be empty, and the rest.
fn split_prefix(name: &str) -> (&str, &str) {
    for prefix in FAX_PREFIXES {
        if let Some(rest) = name.strip_prefix(prefix) {
            return (prefix, rest);
        }
    }
    for prefix in CALL_PREFIXES {
        if let Some(rest) = name.strip_prefix(prefix)
            && rest.starts_with("calls.")
        {
            return (prefix, rest);
        }
    }
    ("", name)
}

/// Returns `name` without its statistic, if it has one.
fn without_statistic(name: &str) -> Option<&str> {
    STATISTICS.iter().find_map(|suffix| name.strip_suffix(suffix))
}

/// Returns the suffix that turns the metric called `name` into the `variant`, if there is one.
fn suffix_of_variant<'v>(name: &str, variant: &'v str) -> Option<&'v str> {
    if variant.strip_suffix(BUSY_HOUR) == Some(name) {
        return Some(BUSY_HOUR);
    }
    let stem = without_statistic(variant)?;
    (without_statistic(name) == Some(stem)).then(|| &variant[stem.len()..])
}

impl Row {
    /// Adds the suffix of `other` if that row differs in nothing else. Returns whether it did.
    fn absorb(&mut self, other: &Self) -> bool {
        if self.prefixes == other.prefixes
            && self.metric.unit_name() == other.metric.unit_name()
            && let Some(suffix) = suffix_of_variant(self.metric.name, other.metric.name)
        {
            self.suffixes.push(suffix);
            return true;
        }
        false
    }

    fn variants(&self) -> Vec<&'static str> {
        [&self.prefixes[..], &self.suffixes[..]].concat()
    }

    /// Returns all names that a reader can form from the row.
    fn names(&self) -> Vec<String> {
        let (own_prefix, rest) = split_prefix(self.metric.name);
        let stem = without_statistic(rest).unwrap_or(rest);
        let mut names = Vec::new();
        for prefix in self.prefixes.iter().chain([&own_prefix]) {
            names.push(format!("{prefix}{rest}"));
            names.extend(self.suffixes.iter().map(|suffix| format!("{prefix}{stem}{suffix}")));
        }
        names
    }

    fn starts_with_any(&self, name_starts: &[&str]) -> bool {
        name_starts.iter().any(|start| self.metric.name.starts_with(start))
    }

    fn section_index(&self) -> usize {
        SECTIONS.iter().position(|section| self.starts_with_any(section.name_starts)).unwrap_or(0)
    }

    fn definition(&self) -> String {
        match self.metric.definition.split_once("; ") {
            Some((main, _)) if !self.starts_with_any(&WHOLE_DEFINITIONS) => {
                escape(main) + SHORTENED
            }
            _ => escape(self.metric.definition),
        }
    }
}

/// Returns a row for each set of metrics that differ only in their prefixes.
fn rows_with_prefixes() -> Vec<Row> {
    let mut rows = Vec::<Row>::new();
    for metric in metrics::all() {
        let (prefix, rest) = split_prefix(metric.name);
        match rows.iter_mut().find(|row| split_prefix(row.metric.name).1 == rest) {
            Some(row) => row.prefixes.push(prefix),
            None => rows.push(Row { metric, prefixes: Vec::new(), suffixes: Vec::new() }),
        }
    }
    rows
}

fn rows() -> Vec<Row> {
    let mut rows = Vec::<Row>::new();
    for row in rows_with_prefixes() {
        if !rows.iter_mut().any(|earlier| earlier.absorb(&row)) {
            rows.push(row);
        }
    }
    rows
}

impl Section {
    /// Returns the section's text. Variants that all `rows` have are named only once.
    fn render(&self, rows: &[&Row]) -> String {
        let mut text = format!("\n## {}\n\n", self.title);
        let first_variants = rows[0].variants();
        let has_same_variants = rows.iter().all(|row| row.variants() == first_variants);
        if has_same_variants && !first_variants.is_empty() {
            writeln!(text, "Each has the variants {}.\n", code_list(&first_variants)).unwrap();
        }
        writeln!(text, "| metric | {} |\n|---|---|", self.heading).unwrap();
        for row in rows {
            let mut name = format!("`{}`", row.metric.name);
            if !has_same_variants && !row.variants().is_empty() {
                write!(name, " ({})", code_list(&row.variants())).unwrap();
            }
            let definition = row.definition();
            let definition = definition.trim_start_matches(self.heading).trim_start();
            writeln!(text, "| {name} | {definition} |").unwrap();
        }
        text
    }
}

#[test]
fn published_reference_lists_every_metric() {
    let all_rows = rows();
    let mut text = String::new();
    for (index, section) in SECTIONS.iter().enumerate() {
        let rows: Vec<_> = all_rows.iter().filter(|row| row.section_index() == index).collect();
        text += &section.render(&rows);
    }
    doc_figures::check_section("docs/metrics.md", "metrics", text.trim());
}

#[test]
fn rows_stand_for_every_metric_and_no_other_name() {
    let documented: BTreeSet<_> = rows().iter().flat_map(Row::names).collect();
    let existing: BTreeSet<_> = metrics::all().map(|metric| metric.name.to_owned()).collect();
    assert_eq!(documented, existing);
}
