//! One small snapshot for each kind of report: its file names and headings, with the numbers
//! masked.

use std::fs;

use regex_lite::Regex;

use crate::cli::{OFFICE, TestDir, file_names};

/// Runs `command` with `--report`, asserts exit code `code`, and returns the report's file names
/// and headings, with each number replaced by `#`.
fn outline(command: &str, code: i32) -> String {
    let dir = TestDir::new(&format!("{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n"));
    let output = dir.faxsim(&format!("{command} --report report"));
    assert_eq!(output.code, code, "{output:?}");
    let mut files = file_names(&dir.path("report"));
    // This page exists only in builds with the `what-if` feature.
    files.retain(|name| name != "what-if.html");
    let page = fs::read_to_string(dir.path("report/index.html")).unwrap();
    let heading_pattern = Regex::new("(?s)<h[12][^>]*>(.*?)</h[12]>").unwrap();
    let tag_pattern = Regex::new("<[^>]*>").unwrap();
    let headings = heading_pattern.captures_iter(&page).map(|captures| {
        format!("- {}", tag_pattern.replace_all(&captures[1], "").trim().replace('\u{a0}', " "))
    });
    let lines: Vec<_> = std::iter::once(files.join(" ")).chain(headings).collect();
    Regex::new("[0-9][0-9.,]*[0-9]|[0-9]").unwrap().replace_all(&lines.join("\n"), "#").into_owned()
}

#[test]
fn run_report() {
    insta::assert_snapshot!(outline("run office.toml", 0));
}

#[test]
fn trace_report() {
    insta::assert_snapshot!(outline("trace office.toml", 0));
}

#[test]
fn compare_report() {
    let command =
        "compare office.toml --policy conventional,hardened --replications 2 --metric late";
    insta::assert_snapshot!(outline(command, 0));
}

#[test]
fn plan_report() {
    insta::assert_snapshot!(outline("plan office.toml --replications 400", 0));
}

/// The report of `faxsim test`, not of `faxsim check`. This function is not named after the
/// command, because `insta` strips the prefix `test_` from snapshot names.
#[test]
fn check_results_report() {
    insta::assert_snapshot!(outline("test office.toml", 0));
}

/// The report of `faxsim check`, the model checker. It finds a violation here, so the exit code
/// is 1.
#[test]
fn check_report() {
    insta::assert_snapshot!(outline("check --policy conventional --servers 1", 1));
}

#[test]
fn fuzz_report() {
    insta::assert_snapshot!(outline("fuzz office.toml --set policy=hardened --runs 2", 0));
}

#[test]
fn mutants_report() {
    insta::assert_snapshot!(outline("mutants --filter page-confirmed-unstored", 0));
}
