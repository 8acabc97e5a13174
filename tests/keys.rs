//! The lists of keys and metrics: searched by words, and as the page `docs/reference.md`, which `reports/regenerate`
//! writes.

use std::fmt::Write as _;
use std::process::Command;

use super::pages;

/// What a list prints for a program to read: lines of columns, the headings left out.
fn list(arguments: &[&str]) -> Vec<Vec<String>> {
    let done =
        Command::new(env!("CARGO_BIN_EXE_faxsim")).args(arguments).output().expect("it runs");
    assert!(done.status.success(), "{done:?}");
    let text = String::from_utf8(done.stdout).expect("text");
    text.lines().skip(1).map(|line| line.split('\t').map(str::to_owned).collect()).collect()
}

#[test]
fn words_pick_from_a_list() {
    let found = list(&["keys", "hardened", "LEASE"]);
    assert_eq!(found.len(), 1, "{found:?}");
    assert_eq!(found[0][..3], ["[settings.hardened]", "lease", "\"2 min\""]);
    let found = list(&["metrics", "detection", "maximum"]);
    assert_eq!(found.iter().map(|row| &row[0]).collect::<Vec<_>>(), ["detection_time.max"]);
    let mut wrong = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let refused = wrong.args(["keys", "lnies"]).output().expect("it runs");
    assert_eq!(refused.status.code(), Some(2));
    let message = String::from_utf8(refused.stderr).expect("text");
    assert_eq!(message, "error: nothing matches `lnies`; did you mean `lines`?\n");
}

#[test]
fn published_reference_lists_every_key_and_metric() {
    let code = |text: &str| if text.is_empty() { String::new() } else { format!("`{text}`") };
    let cell = |text: &str| text.replace('|', "\\|").replace('<', "\\<");
    let mut text = String::new();
    let keys = list(&["keys"]);
    for keys in keys.chunk_by(|one, other| one[0] == other[0]) {
        let table = if keys[0][0].is_empty() { "Top level" } else { &code(&keys[0][0]) };
        write!(text, "\n### {table}\n\n| key | default | value | meaning |\n|---|---|---|---|\n")
            .unwrap();
        for key in keys {
            let default = if key[2] == "required" { "required" } else { &code(&key[2]) };
            let (value, meaning) = (cell(&key[3]), cell(&key[4]));
            writeln!(text, "| `{}` | {default} | {value} | {meaning} |", key[1]).unwrap();
        }
    }
    pages::check("docs/reference.md", "keys", text.trim());
    let mut text = "| metric | unit | what it measures |\n|---|---|---|\n".to_owned();
    for metric in list(&["metrics"]) {
        writeln!(text, "| `{}` | {} | {} |", metric[0], metric[1], cell(&metric[2])).unwrap();
    }
    pages::check("docs/reference.md", "metrics", text.trim());
}

#[test]
fn published_reference_lists_every_fact_for_policies() {
    let mut text = "| fact | unit | meaning |\n|---|---|---|\n".to_owned();
    for fact in list(&["facts"]) {
        writeln!(text, "| `{}` | {} | {} |", fact[0], fact[1], fact[2]).unwrap();
    }
    pages::check("docs/reference.md", "facts", text.trim());
}
