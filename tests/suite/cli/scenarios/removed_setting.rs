//! Files and commands that name `settings.hardened.ask-in-turn` still work, and get one note.

use std::fs;

use crate::cli::TestDir;
use crate::cli::output::assert_message;

const SITE: &str = "policy = 'hardened'\nlength = '1 h'\nservers.fax.count = 2\n\
                    traffic = [{ at = '1 min', batch = 5 }]\n";

/// Runs `command` on the site with the `further_lines`, and asserts that it prints one note, at `place`.
#[track_caller]
fn assert_one_note(further_lines: &str, command: &str, place: &str) {
    let dir = TestDir::new(&format!("{SITE}{further_lines}"));
    let output = dir.faxsim(command);
    let notes = output.stderr;
    assert_eq!(output.code, 0, "{notes}");
    assert_eq!(notes.matches("`ask-in-turn`").count(), 1, "{notes}");
    assert_message(&notes, &format!("note: {place}: "), &["`ask-in-turn`"]);
}

#[test]
fn key_is_dropped_with_either_value() {
    for value in [true, false] {
        let key = format!("settings.hardened.ask-in-turn = {value}");
        assert_one_note(&key, "run office.toml", "office.toml:5:19");
    }
}

#[test]
fn option_is_ignored() {
    let option = "--set settings.hardened.ask-in-turn=false";
    assert_one_note("", &format!("run office.toml {option}"), option);
}

#[test]
fn study_and_expectation_are_noted_in_the_file() {
    let study = "study.vary = [{ path = 'settings.hardened.ask-in-turn', values = [false, true] }]";
    let compare = "compare office.toml --policy hardened --replications 2";
    assert_one_note(study, compare, "office.toml:5:24");
    let expect = "expect = [{ set = ['settings.hardened.ask-in-turn=true'], that = 'lost == 0' }]";
    assert_one_note(expect, "test office.toml", "office.toml:5:20");
}

#[test]
fn log_of_the_model_checker_is_replayed() {
    let dir = TestDir::new(SITE);
    let log = "policy = 'hardened'\nsettings.hardened.ask-in-turn = true\nservers = 2\nroom = 2\n\
               jobs = ['1 page from t0']\nrevision = 9\n---\n";
    fs::write(dir.path("old.log"), log).unwrap();
    assert!(dir.faxsim("replay old.log").expect_success().contains("none skipped"));
}
