//! One run is a pure function of scenario and seed: the same files to the byte, and the golden records
//! that other builds of the program have left beside the scenarios. Knows nothing of what a run is
//! about.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The files that `faxsim run --out` leaves, by name.
fn folder(scenario: &str, options: &[&str]) -> BTreeMap<String, Vec<u8>> {
    let parent = tempfile::tempdir().expect("a temporary folder");
    let out = parent.path().join("out");
    let output = Command::new(env!("CARGO_BIN_EXE_faxsim"))
        .arg("run")
        .arg(root().join("scenarios").join(scenario))
        .arg("--out")
        .arg(&out)
        .args(options)
        .output()
        .expect("faxsim runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let files = fs::read_dir(&out).expect("a folder of results").map(|entry| {
        let entry = entry.expect("an entry");
        let name = entry.file_name().into_string().expect("a name in ASCII");
        (name, fs::read(entry.path()).expect("a file of results"))
    });
    files.collect()
}

fn differing(one: &BTreeMap<String, Vec<u8>>, other: &BTreeMap<String, Vec<u8>>) -> Vec<String> {
    assert!(one.keys().eq(other.keys()), "{:?} and {:?}", one.keys(), other.keys());
    one.iter().filter(|(name, data)| other[*name] != **data).map(|(name, _)| name.clone()).collect()
}

fn assert_same_bytes(scenario: &str) {
    for options in [&[][..], &["--seed", "7"][..]] {
        let (first, second) = (folder(scenario, options), folder(scenario, options));
        assert!(first.len() > 1, "there are results to compare");
        let differing = differing(&first, &second);
        assert!(differing.is_empty(), "{scenario} {options:?}: {differing:?} differ");
    }
}

#[test]
fn the_office_leaves_the_same_bytes_every_time() {
    assert_same_bytes("office-1993.toml");
}

#[test]
fn a_figure_of_the_seed_leaves_the_same_bytes_every_time() {
    assert_same_bytes("seed/claim-4.toml");
}

#[test]
fn another_seed_is_another_day_at_the_office() {
    let scenario = "office-1993.toml";
    let differing = differing(&folder(scenario, &[]), &folder(scenario, &["--seed", "7"]));
    for name in ["jobs.csv", "metrics.csv", "origin.json"] {
        assert!(differing.iter().any(|file| file == name), "only {differing:?} differ");
    }
}

/// The files below a folder with this ending, as paths from there, in order.
fn files(folder: &Path, ending: &str) -> Vec<PathBuf> {
    fn walk(folder: &Path, files: &mut Vec<PathBuf>) {
        for entry in fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() { walk(&path, files) } else { files.push(path) }
        }
    }
    let mut files = Vec::new();
    walk(folder, &mut files);
    files.retain(|path| path.extension().is_some_and(|extension| extension == ending));
    let below = files.iter().map(|path| path.strip_prefix(folder).expect("below it").to_owned());
    let mut below: Vec<_> = below.collect();
    below.sort();
    below
}

/// Copies the files below a folder that have one of these endings.
fn copy(from: &Path, to: &Path, endings: &[&str]) {
    for file in endings.iter().flat_map(|ending| files(from, ending)) {
        let copy = to.join(&file);
        fs::create_dir_all(copy.parent().expect("a folder")).expect("a folder");
        fs::copy(from.join(file), copy).expect("a copy");
    }
}

/// Checks all of a folder but the values that theory knows, which `tests/reference.rs` looks at.
fn check(folder: &Path, more: &[&str]) {
    let scenarios = files(folder, "toml");
    assert_eq!(files(folder, "golden").len(), scenarios.len(), "a golden record for each");
    let has_story = |path: &&PathBuf| {
        ["hardened", "systems", "services"].iter().any(|folder| path.starts_with(folder))
    };
    let told = scenarios.iter().filter(has_story).map(|path| path.with_extension("story"));
    assert_eq!(files(folder, "story"), told.collect::<Vec<_>>());
    let checked = |paths: Vec<PathBuf>, more: &[&str]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_faxsim"));
        let command = command.arg("test").args(paths).args(more).current_dir(folder);
        if !more.contains(&"--bless") {
            // What failed is not noted: this is no user's folder.
            command
                .env("CI", "true")
                .env_remove("GITHUB_ACTIONS")
                .env_remove("GITHUB_STEP_SUMMARY");
        }
        let output = command.output().expect("faxsim runs");
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(output.status.success(), "{text}{}", String::from_utf8_lossy(&output.stderr));
        text
    };
    let (theory, others): (Vec<_>, Vec<_>) =
        scenarios.iter().cloned().partition(|path| path.starts_with("reference"));
    let mut text = checked(others, more);
    if !theory.is_empty() {
        text += &checked(theory, &[more, &["--filter", "golden"]].concat());
    }
    let golden = text.lines().filter(|line| line.contains(": golden: ")).count();
    assert_eq!(golden, scenarios.len(), "{text}");
}

#[test]
fn runs_are_as_their_scenarios_expect_and_those_of_every_other_build() {
    check(&root().join("tests/scenarios"), &[]);
}

/// The golden records of the examples under `scenarios/` stand in a folder of their own, where they are in
/// nobody's way. `FAXSIM_BLESS=1` writes them anew, except under CI.
#[test]
fn examples_run_as_in_every_other_build() {
    let both = tempfile::tempdir().expect("a temporary folder");
    let kept = root().join("tests/golden/scenarios");
    copy(&root().join("scenarios"), both.path(), &["toml", "letters", "xferfaxlog"]);
    copy(&kept, both.path(), &["golden", "story"]);
    if super::pages::is_blessing() {
        check(both.path(), &["--bless"]);
        copy(both.path(), &kept, &["golden", "story"]);
    }
    check(both.path(), &[]);
}
