//! Tests of `faxsim new --example`, and of resuming a study (the runs of `faxsim compare`) after
//! its scenario file was edited.

use std::fs;
use std::path::{Path, PathBuf};

use crate::cli::{OFFICE, TestDir};

const EXAMPLES_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios");

fn find_scenarios(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files =
        paths.flat_map(|path| if path.is_dir() { find_scenarios(&path) } else { vec![path] });
    files.filter(|path| path.extension().is_some_and(|extension| extension == "toml")).collect()
}

#[test]
fn every_example_is_listed_and_loads_outside_the_repository() {
    let list = TestDir::new("").faxsim("new --list-examples").expect_success();
    let examples = find_scenarios(Path::new(EXAMPLES_DIR));
    assert_eq!(list.lines().count(), examples.len(), "{list}");
    for line in list.lines() {
        let (name, title) = line.split_once("  ").expect("a name and a title");
        assert!(!title.trim().is_empty(), "{line}");
        let dir = TestDir::new("");
        dir.faxsim(&format!("new site.toml --example {name}")).expect_success();
        // A `.letters` file holds the expected message sequence. Not every example has one.
        for extension in ["toml", "letters"] {
            let original = fs::read(format!("{EXAMPLES_DIR}/{name}.{extension}")).ok();
            let copy = fs::read(dir.path(&format!("site.{extension}"))).ok();
            assert_eq!(copy, original, "{name}.{extension}");
        }
        dir.faxsim("explain site.toml").expect_success();
    }
}

#[test]
fn example_files_are_written_all_or_nothing() {
    let dir = TestDir::new("");
    // The example consists of a scenario and two logs, `north.xferfaxlog` and `south.xferfaxlog`.
    fs::write(dir.path("south.xferfaxlog"), "mine").unwrap();
    let error = dir.faxsim("new site.toml --example replay/hylafax").expect_error(2);
    assert!(error.contains("south.xferfaxlog, which already exists"), "{error}");
    assert_eq!(fs::read_to_string(dir.path("south.xferfaxlog")).unwrap(), "mine");
    assert!(!dir.path("site.toml").exists() && !dir.path("north.xferfaxlog").exists());
}

#[test]
fn an_unknown_example_gets_a_suggestion() {
    let dir = TestDir::new("");
    let error = dir.faxsim("new site.toml --example hospital").expect_error(2);
    assert!(error.contains("`hospital-2026`"), "{error}");
    dir.faxsim("new site.toml --example office-1993 --lines 3").expect_error(2);
    assert!(!dir.path("site.toml").exists());
}

#[test]
fn study_resumes_after_cosmetic_edits_but_not_real_changes() {
    let scenario_with =
        |policy| format!("{OFFICE}\n[study]\nrules = [\"conventional\", \"{policy}\"]\n");
    let compare_command = |replications, out| {
        format!("compare office.toml --replications {replications} --out {out}")
    };
    let dir = TestDir::new(&scenario_with("seed"));
    dir.faxsim(&compare_command(2, "resumed")).expect_success();
    // The journal is the file in which a study saves each finished replication.
    let journal = || fs::read_to_string(dir.path("resumed/journal-0-of-1.csv")).unwrap();
    let first_journal = journal();

    // Add a comment, and call the policy by its other name: `seed` and `patent` are the same
    // policy.
    fs::write(dir.path("office.toml"), format!("# Reworded.\n{}", scenario_with("patent")))
        .unwrap();
    dir.faxsim(&compare_command(4, "resumed")).expect_success();
    assert!(journal().starts_with(&first_journal) && journal().len() > first_journal.len());
    dir.faxsim(&compare_command(4, "fresh")).expect_success();
    for file in ["runs.csv", "study.json", "office.toml"] {
        let [resumed, fresh] = ["resumed", "fresh"]
            .map(|folder| fs::read(dir.path(&format!("{folder}/{file}"))).unwrap());
        assert!(resumed == fresh, "{file}");
    }

    // A real change is rejected even if the study's copy of the scenario is edited to match.
    let changed = format!("load = 2\n{}", scenario_with("patent"));
    for file in ["office.toml", "resumed/office.toml"] {
        fs::write(dir.path(file), &changed).unwrap();
        let error = dir.faxsim(&compare_command(6, "resumed")).expect_error(2);
        assert!(error.contains("a different scenario"), "{error}");
    }
}
