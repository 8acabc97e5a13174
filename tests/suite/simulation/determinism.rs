//! A run is a pure function of its scenario and seed: repeated runs write byte-identical files, and
//! every build reproduces the committed golden records (the stored results of each scenario).

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use crate::support::folders::file_names;
use crate::support::{programs, repository};

/// Runs `faxsim run --out` and returns the contents of the output files, by name.
fn output_files(scenario: &str, options: &[&str]) -> BTreeMap<String, Vec<u8>> {
    let parent = tempfile::tempdir().expect("a temporary folder");
    let out = parent.path().join("out");
    let output = programs::faxsim()
        .arg("run")
        .arg(repository().join("scenarios").join(scenario))
        .arg("--out")
        .arg(&out)
        .args(options)
        .output()
        .expect("faxsim runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let files = file_names(&out).into_iter().map(|name| {
        let contents = fs::read(out.join(&name)).expect("the output file is readable");
        (name, contents)
    });
    files.collect()
}

/// Returns the names of the files whose contents differ. Both maps must have the same file names.
fn differing_files(
    left: &BTreeMap<String, Vec<u8>>,
    right: &BTreeMap<String, Vec<u8>>,
) -> Vec<String> {
    assert!(left.keys().eq(right.keys()), "{:?} and {:?}", left.keys(), right.keys());
    left.iter()
        .filter(|(name, data)| right[*name] != **data)
        .map(|(name, _)| name.clone())
        .collect()
}

fn assert_repeated_runs_write_same_bytes(scenario: &str) {
    for options in [&[][..], &["--seed", "7"][..]] {
        let first = output_files(scenario, options);
        let second = output_files(scenario, options);
        assert!(first.len() > 1, "there are results to compare");
        let differing = differing_files(&first, &second);
        assert!(differing.is_empty(), "{scenario} {options:?}: {differing:?} differ");
    }
}

#[test]
fn office_output_is_byte_identical_across_runs() {
    assert_repeated_runs_write_same_bytes("office-1993.toml");
}

#[test]
fn patent_scenario_output_is_byte_identical_across_runs() {
    assert_repeated_runs_write_same_bytes("patent/claim-4.toml");
}

#[test]
fn different_seed_changes_the_output() {
    let scenario = "office-1993.toml";
    let differing =
        differing_files(&output_files(scenario, &[]), &output_files(scenario, &["--seed", "7"]));
    for name in ["data/faxes.csv", "data/metrics.csv", ".faxsim/origin.json"] {
        assert!(differing.iter().any(|file| file == name), "only {differing:?} differ");
    }
}

/// Returns the sorted paths, relative to `folder`, of all files under it that have
/// `wanted_extension`.
fn find_files(folder: &Path, wanted_extension: &str) -> Vec<PathBuf> {
    fn walk(folder: &Path, files: &mut Vec<PathBuf>) {
        for entry in fs::read_dir(folder).expect("the folder is readable") {
            let path = entry.expect("the directory entry is readable").path();
            if path.is_dir() { walk(&path, files) } else { files.push(path) }
        }
    }
    let mut files = Vec::new();
    walk(folder, &mut files);
    files.retain(|path| path.extension().is_some_and(|extension| extension == wanted_extension));
    let relative = files
        .iter()
        .map(|path| path.strip_prefix(folder).expect("the path is inside the folder").to_owned());
    let mut relative: Vec<_> = relative.collect();
    relative.sort();
    relative
}

/// Recursively copies the files that have one of `extensions`.
fn copy_files(from: &Path, to: &Path, extensions: &[&str]) {
    for file in extensions.iter().flat_map(|extension| find_files(from, extension)) {
        let target = to.join(&file);
        fs::create_dir_all(target.parent().expect("the path has a parent")).expect("a folder");
        fs::copy(from.join(file), target).expect("the file can be copied");
    }
}

/// Runs `faxsim test` on every scenario in `folder`. For the scenarios in the subfolder
/// `reference`, only the golden records are checked; `tests/suite/validation/reference.rs` compares those scenarios
/// with queueing theory.
fn check_scenarios(folder: &Path, extra_args: &[&str]) {
    let scenarios = find_files(folder, "toml");
    assert_eq!(
        find_files(folder, "golden").len(),
        scenarios.len(),
        "every scenario has a golden record"
    );
    // The scenarios in these folders also have a golden story: the event log in sentences.
    let has_story = |path: &&PathBuf| {
        ["hardened", "systems", "services"].iter().any(|folder| path.starts_with(folder))
    };
    let stories = scenarios.iter().filter(has_story).map(|path| path.with_extension("story"));
    assert_eq!(find_files(folder, "story"), stories.collect::<Vec<_>>());
    let run_tests = |paths: Vec<PathBuf>, extra_args: &[&str]| {
        let mut command = programs::faxsim();
        let command = command.arg("test").args(paths).args(extra_args).current_dir(folder);
        if !extra_args.contains(&"--bless") {
            // Set `CI`, so that `faxsim test` writes no record of failures into the folder, which
            // may be the source tree.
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
    let (reference_scenarios, others): (Vec<_>, Vec<_>) =
        scenarios.iter().cloned().partition(|path| path.starts_with("reference"));
    let mut text = run_tests(others, extra_args);
    if !reference_scenarios.is_empty() {
        text += &run_tests(reference_scenarios, &[extra_args, &["--filter", "golden"]].concat());
    }
    let golden_count = text.lines().filter(|line| line.contains(": golden: ")).count();
    assert_eq!(golden_count, scenarios.len(), "{text}");
}

#[test]
fn scenarios_under_tests_match_expectations_and_golden_records() {
    check_scenarios(&repository().join("tests/scenarios"), &[]);
}

/// The golden records of the examples under `scenarios/` are kept in a separate folder, so that
/// they do not clutter the examples. The test copies both into one temporary folder.
/// `FAXSIM_BLESS=1` rewrites the records, except under CI.
#[test]
fn example_scenarios_match_golden_records() {
    let combined = tempfile::tempdir().expect("a temporary folder");
    let golden_dir = repository().join("tests/golden/scenarios");
    copy_files(
        &repository().join("scenarios"),
        combined.path(),
        &["toml", "letters", "xferfaxlog"],
    );
    copy_files(&golden_dir, combined.path(), &["golden", "story"]);
    if crate::support::doc_figures::is_blessing() {
        check_scenarios(combined.path(), &["--bless"]);
        copy_files(combined.path(), &golden_dir, &["golden", "story"]);
    }
    check_scenarios(combined.path(), &[]);
}
