//! One small snapshot for each kind of report: its file names and headings, with the numbers masked.
//! The reports of `compare` and `test` are checked only for their files, and that of `run` in its own module.

use std::fs;

use regex_lite::Regex;

use crate::cli::{OFFICE, TestDir, file_names};

/// Runs `command` with `--report`, asserts exit code `code`, and returns the folder and the report's file names.
fn report(command: &str, code: i32) -> (TestDir, Vec<String>) {
    let dir = TestDir::new(&format!("{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n"));
    let output = dir.faxsim(&format!("{command} --report report"));
    assert_eq!(output.code, code, "{output:?}");
    let mut files = file_names(&dir.path("report"));
    // This page exists only in builds with the `what-if` feature.
    files.retain(|name| name != "what-if.html");
    (dir, files)
}

/// Returns the file names and headings of a [`report`], with each number replaced by `#`.
fn outline(command: &str, code: i32) -> String {
    let (dir, files) = report(command, code);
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
fn trace_report() {
    insta::assert_snapshot!(outline("trace office.toml", 0));
}

#[test]
fn compare_report() {
    let command =
        "compare office.toml --policy conventional,hardened --replications 2 --metric late";
    let (_, files) = report(command, 0);
    let expected = [
        ".faxsim/lock",
        ".faxsim/origin.json",
        ".faxsim/runs-0-of-1.jsonl",
        ".faxsim/study.json",
        "charts/first-run.csv",
        "charts/first-run.svg",
        "charts/late.csv",
        "charts/late.svg",
        "charts/server-load.csv",
        "charts/server-load.svg",
        "charts/site.svg",
        "charts/time-spent.csv",
        "charts/time-spent.svg",
        "data/outages.csv",
        "data/runs.csv",
        "data/servers.csv",
        "data/summary.csv",
        "data/timeline.csv",
        "index.html",
        "scenario.toml",
        "summary.json",
    ];
    assert_eq!(files, expected);
}

#[test]
fn plan_report() {
    insta::assert_snapshot!(outline("plan office.toml --replications 400", 0));
}

/// The report of `faxsim test`, not of `faxsim check`.
#[test]
fn check_results_report() {
    let (_, files) = report("test office.toml", 0);
    let expected =
        [".faxsim/origin.json", "data/checks.csv", "data/exact-values.csv", "index.html"];
    assert_eq!(files, expected);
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
