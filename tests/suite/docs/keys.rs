//! Tests of three commands that print lists: `faxsim keys` (scenario keys), `faxsim metrics`, and
//! `faxsim facts` (the values by which a custom policy can rank peers). Covers filtering by
//! keyword, and the facts and limits that `reports/regenerate` writes into the reference.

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
fn published_reference_lists_every_fact_for_policies() {
    let names: Vec<_> = list_rows(&["facts"]).iter().map(|fact| format!("`{}`", fact[0])).collect();
    doc_figures::check_section("docs/keys.md", "facts", &names.join(", "));
}

#[test]
fn published_reference_lists_every_limit() {
    let mut text = "| at most | of |\n|---:|---|\n".to_owned();
    for Limit { maximum, subject, .. } in limits::all() {
        writeln!(text, "| {maximum} | {subject} |").unwrap();
    }
    doc_figures::check_section("docs/keys.md", "limits", text.trim());
}
