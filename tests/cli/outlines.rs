//! One small snapshot for each kind of report: its files and its headings, without numbers.

use std::fs;

use regex_lite::Regex;

use super::{OFFICE, Place, names};

/// The files that `command` writes with `--report`, and the headings of its page.
fn outline(command: &str, code: i32) -> String {
    let place = Place::new(&format!("{OFFICE}\n[[expect]]\nthat = \"lost == 0\"\n"));
    let ran = place.faxsim(&format!("{command} --report report"));
    assert_eq!(ran.code, code, "{ran:?}");
    let mut files = names(&place.path("report"));
    files.retain(|name| name != "what-if.html");
    let page = fs::read_to_string(place.path("report/index.html")).unwrap();
    let heading = Regex::new("(?s)<h[12][^>]*>(.*?)</h[12]>").unwrap();
    let tags = Regex::new("<[^>]*>").unwrap();
    let headings = heading.captures_iter(&page).map(|found| {
        format!("- {}", tags.replace_all(&found[1], "").trim().replace('\u{a0}', " "))
    });
    let lines: Vec<_> = std::iter::once(files.join(" ")).chain(headings).collect();
    Regex::new("[0-9][0-9.,]*[0-9]|[0-9]").unwrap().replace_all(&lines.join("\n"), "#").into_owned()
}

#[test]
fn of_a_run() {
    insta::assert_snapshot!(outline("run office.toml", 0));
}

#[test]
fn of_a_trace() {
    insta::assert_snapshot!(outline("trace office.toml", 0));
}

#[test]
fn of_a_study() {
    let study = "compare office.toml --rules conventional,hardened --replications 2 --metric late";
    insta::assert_snapshot!(outline(study, 0));
}

#[test]
fn of_a_plan() {
    insta::assert_snapshot!(outline("plan office.toml --replications 400", 0));
}

#[test]
fn of_checks() {
    insta::assert_snapshot!(outline("test office.toml", 0));
}

#[test]
fn of_a_search() {
    insta::assert_snapshot!(outline("check --rules conventional --servers 1", 1));
}

#[test]
fn of_random_runs() {
    insta::assert_snapshot!(outline("fuzz office.toml --set rules=hardened --runs 2", 0));
}

#[test]
fn of_mutants() {
    insta::assert_snapshot!(outline("mutants --filter page-confirmed-unstored", 0));
}
