//! Tests of three commands that print lists: `faxsim keys` (scenario keys), `faxsim metrics`, and
//! `faxsim facts` (the values by which a custom policy can rank peers). Covers filtering by
//! keyword, and the tables that `reports/regenerate` writes into the reference.

use std::fmt::Write as _;

use faxsim::internals::scenario::limits;
use faxsim::internals::scenario::limits::Limit;

use crate::support::{doc_figures, programs};

/// Runs a listing command on a screen so wide that no cell wraps, and returns its rows without the header.
fn list_rows(arguments: &[&str]) -> Vec<Vec<String>> {
    let output =
        programs::faxsim().args(arguments).env("COLUMNS", "5000").output().expect("faxsim runs");
    assert!(output.status.success(), "{output:?}");
    let text = String::from_utf8(output.stdout).expect("the output is UTF-8");
    text.lines().skip(1).map(split_cells).collect()
}

fn split_cells(line: &str) -> Vec<String> {
    line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).map(str::to_owned).collect()
}

#[test]
fn keywords_filter_the_list() {
    let rows = list_rows(&["keys", "hardened", "LEASE"]);
    assert_eq!(rows.len(), 2, "{rows:?}");
    assert_eq!(rows[0], ["[settings.hardened]"]);
    assert_eq!(rows[1][..2], ["lease", "\"2 min\""]);
    let rows = list_rows(&["metrics", "detection", "maximum"]);
    assert_eq!(rows.iter().map(|row| &row[0]).collect::<Vec<_>>(), ["detection_time.max"]);
    let mut command = programs::faxsim();
    let output = command.args(["keys", "lnies"]).output().expect("faxsim runs");
    assert_eq!(output.status.code(), Some(2));
    let message = String::from_utf8(output.stderr).expect("the output is UTF-8");
    assert_eq!(message, "error: nothing matches `lnies`; did you mean `lines`?\n");
}

#[test]
fn key_that_refuses_the_usual_example_shows_its_range() {
    let meaning = &list_rows(&["keys", "loss-burst"])[1][1];
    assert!(meaning.ends_with(r#"Value: a duration from "40 ms" to "500 ms"."#), "{meaning}");
}

#[test]
fn published_reference_lists_every_key_and_metric() {
    let as_code = |text: &str| if text.is_empty() { String::new() } else { format!("`{text}`") };
    let escape = |text: &str| {
        // A backslash in a code span would be shown.
        let parts = text.split('`').enumerate();
        let parts = parts.map(|(index, part)| part.replace('<', ["\\<", "<"][index % 2]));
        parts
            .collect::<Vec<_>>()
            .join("`")
            .replace("\\< ", "< ")
            .replace("\\<=", "<=")
            .replace('|', "\\|")
    };
    let mut text = String::new();
    // The columns are: TOML table, key, default, type of value, and meaning.
    let mut keys = Vec::new();
    for key in faxsim::internals::scenario::keys() {
        let default = key.default.unwrap_or_else(|| key.default_label()).to_owned();
        keys.push([key.table, key.name, default, key.value, key.about]);
    }
    // Tables that most files have come first, and the settings of policies last.
    let common =
        ["", "[servers.NAME]", "[[traffic]]", "[clients.NAME]", "[trunks.NAME]", "[[faults]]"];
    keys.sort_by_key(|key| {
        (
            common.iter().position(|table| *table == key[0]).unwrap_or(common.len()),
            key[0].starts_with("[settings"),
        )
    });
    for table_keys in keys.chunk_by(|left, right| left[0] == right[0]) {
        let table =
            if table_keys[0][0].is_empty() { "Top level" } else { &as_code(&table_keys[0][0]) };
        write!(text, "\n### {table}\n\n| key | default | value | meaning |\n|---|---|---|---|\n")
            .unwrap();
        for key in table_keys {
            let default = if key[2] == "required" { "required" } else { &as_code(&key[2]) };
            let (value, meaning) = (escape(&key[3]), escape(&key[4]));
            writeln!(text, "| `{}` | {default} | {value} | {meaning} |", key[1]).unwrap();
        }
    }
    doc_figures::check_section("docs/keys.md", "keys", text.trim());
    // The columns are: metric, unit, and meaning.
    let mut text = "| metric | unit | what it measures |\n|---|---|---|\n".to_owned();
    for metric in faxsim::internals::record::metrics::all() {
        writeln!(
            text,
            "| `{}` | {} | {} |",
            metric.name,
            metric.unit_name(),
            escape(metric.definition)
        )
        .unwrap();
    }
    doc_figures::check_section("docs/metrics.md", "metrics", text.trim());
}

#[test]
fn published_reference_lists_every_fact_for_policies() {
    let mut text = "| fact | unit | meaning |\n|---|---|---|\n".to_owned();
    for fact in list_rows(&["facts"]) {
        writeln!(text, "| `{}` | {} | {} |", fact[0], fact[1], fact[2]).unwrap();
    }
    doc_figures::check_section("docs/keys.md", "facts", text.trim());
}

#[test]
fn published_reference_lists_every_limit() {
    let mut text = "| at most | of | to stay within it |\n|---:|---|---|\n".to_owned();
    for Limit { maximum, subject, remedy, .. } in limits::all() {
        writeln!(text, "| {maximum} | {subject} | {remedy} |").unwrap();
    }
    doc_figures::check_section("docs/keys.md", "limits", text.trim());
}
