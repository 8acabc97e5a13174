//! Checks that the manual explains every invariant that a result can name.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use regex_lite::Regex;

use crate::support::repository;

fn read_sources(folder: &Path, text: &mut String) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            read_sources(&path, text);
        } else if path.extension() == Some("rs".as_ref()) {
            *text += &fs::read_to_string(path).unwrap();
        }
    }
}

/// Returns the first argument of every call of `to_result`, which is a literal or a constant.
fn invariant_names(source: &str) -> BTreeSet<&str> {
    let constant = Regex::new(r#"const (\w+): &str =\s+"([^"]+)";"#).unwrap();
    let constants: BTreeMap<_, _> = constant
        .captures_iter(source)
        .map(|found| found.extract())
        .map(|(_, [name, text])| (name, text))
        .collect();
    let call = Regex::new(r#"to_result\(\s*(?:\w+::)*("[^"]+"|[A-Z_]+),"#).unwrap();
    call.captures_iter(source)
        .map(|found| found.extract())
        .map(|(_, [name])| constants.get(name).copied().unwrap_or_else(|| name.trim_matches('"')))
        .collect()
}

#[test]
fn manual_has_a_row_for_every_invariant() {
    let mut source = String::new();
    read_sources(&repository().join("src/verify"), &mut source);
    let names = invariant_names(&source);
    assert!(names.len() >= 20, "only {names:?} were found");
    let manual = fs::read_to_string(repository().join("docs/invariants.md")).unwrap();
    let manual = manual.to_lowercase();
    for name in names {
        assert!(manual.contains(&format!("\n| {name} |")), "the manual lacks \"{name}\"");
    }
}
