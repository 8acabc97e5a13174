//! Mutation tests of the `hardened` protocol. A mutant is a deliberately injected bug. Mutants are
//! detected in three ways:
//!
//! - The model checker finds each one, in a small system that has no violation without the mutant.
//! - Replaying a stored action log (a list of traffic and faults, or of protocol steps) exposes
//!   each one.
//! - Most of them change a golden record, the stored results of a scenario.

use std::fmt::Write;
use std::fs;
use std::num::NonZeroUsize;
use std::path::Path;
use std::sync::LazyLock;
use std::thread::available_parallelism;

use crate::support::{doc_figures, programs, repository};
use faxsim::internals::experiment::in_order;
use faxsim::internals::verify::mutants::{MutantSetup, find};
use faxsim::protocol::Mutant;
use faxsim::verify::check::{Limits, Report, check};
use regex_lite::Regex;

use crate::support::size::quick_or_full;

/// The model checker's report for each mutant, in the order of [`Mutant::ALL`]. A report's `broken`
/// field holds its counterexamples.
static SEARCH_REPORTS: LazyLock<Vec<Report>> = LazyLock::new(|| {
    let threads = available_parallelism().unwrap_or(NonZeroUsize::MIN);
    in_order::map(Mutant::ALL, threads, |&mutant| find(mutant, || true))
});

#[test]
fn search_finds_every_mutant_and_passes_without_it() {
    for &mutant in Mutant::ALL.iter().step_by(quick_or_full(4, 1)) {
        let report = find(mutant, || true);
        assert!(!report.broken.is_empty(), "{mutant} is not found: {report:?}");
        let setup = MutantSetup::for_mutant(mutant);
        // Without the mutant, explore only as many states as it took to find the mutant.
        let limits = Limits { states: report.states, threads: NonZeroUsize::MIN };
        let unmutated = check(&setup.system(None), &limits, |_| true);
        assert!(unmutated.broken.is_empty(), "{setup}, without {mutant}: {:?}", unmutated.broken);
    }
}

/// Runs `faxsim replay` and returns its exit code and standard error.
fn replay(log: &Path) -> (Option<i32>, String) {
    let mut faxsim = programs::faxsim();
    let output = faxsim.arg("replay").arg(log).output().expect("faxsim runs");
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

/// Each log lists its actions instead of only a random seed, so it stays valid when the fuzzer's
/// generator changes. `tests/fixtures/README.md` explains how to create one.
#[test]
fn stored_log_exposes_every_mutant_and_passes_without_it() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let unmutated_path = folder.path().join("without.log");
    let mutant_setting_pattern =
        Regex::new(r#", "settings.hardened.mutant=[^"]*"|settings.hardened.mutant = .*\n"#)
            .unwrap();
    for mutant in Mutant::ALL.iter().map(|it| it.name()) {
        let path = format!("tests/fixtures/mutants/{mutant}.log");
        let (code, stderr) = replay(Path::new(&path));
        assert!(code == Some(1) && stderr.contains("an invariant is violated"), "{path}: {stderr}");

        let log = fs::read_to_string(repository().join(&path)).expect("the log is readable");
        let unmutated = mutant_setting_pattern.replace(&log, "");
        assert_ne!(unmutated, log, "{path} sets its mutant");
        fs::write(&unmutated_path, &*unmutated).expect("the log can be written");
        // Exit code 4 means that an action of the log was skipped. That is expected if only the
        // mutant makes the action possible.
        let (code, stderr) = replay(&unmutated_path);
        assert!(matches!(code, Some(0 | 4)), "{path} without its mutant: {stderr}");
    }
}

#[test]
fn failure_of_an_empty_disk_excuses_no_later_loss() {
    let folder = tempfile::tempdir().expect("a temporary folder can be created");
    let path = folder.path().join("unrelated-disk.log");
    let log = include_str!("../../fixtures/mutants/broken-call-counts.log");
    let fault = "fault part = 'server16.disk', at = '0 s', repair-after = '1 ms'";
    fs::write(&path, format!("{log}{fault}\n")).expect("the log can be written");
    let (code, stderr) = replay(&path);
    assert!(code == Some(1) && stderr.contains("no fax is lost"), "{stderr}");
}

/// Returns the text of `scenario` with `mutant` enabled.
fn with_mutant(scenario: &str, mutant: Mutant) -> String {
    let table = "[settings.hardened]\n";
    let table_with_mutant = format!("{table}mutant = \"{mutant}\"\n");
    if scenario.contains(table) {
        scenario.replacen(table, &table_with_mutant, 1)
    } else {
        format!("{scenario}\n{table_with_mutant}")
    }
}

#[test]
fn names_are_unique_and_descriptions_are_sentences() {
    let names: std::collections::BTreeSet<_> = Mutant::ALL.iter().map(|it| it.name()).collect();
    assert_eq!(names.len(), Mutant::ALL.len());
    for mutant in Mutant::ALL {
        let description = mutant.fault();
        assert!(
            description.starts_with(char::is_uppercase) && description.ends_with('.'),
            "{description}"
        );
        assert!(!description.contains('\n') && !description.contains("  "), "{description}");
    }
}

mod before_release {
    use super::*;

    #[test]
    #[ignore = "compares figures in the docs"]
    fn published_counterexamples_of_mutants() {
        let mut table = String::from(
            "| mutant | bug | detected with | violated invariant | steps |\n\
         |---|---|---|---|---:|\n",
        );
        for (&mutant, report) in Mutant::ALL.iter().zip(&*SEARCH_REPORTS) {
            let counterexample = report.broken.first().expect("every mutant is found");
            let description = mutant.fault();
            let setup = MutantSetup::for_mutant(mutant);
            let invariant = counterexample.violation.invariant;
            let steps = counterexample.steps.len();
            writeln!(table, "| `{mutant}` | {description} | {setup} | {invariant} | {steps} |")
                .unwrap();
        }
        doc_figures::check_section("reports/mutants.md", "mutants", &table);
    }

    #[test]
    #[ignore = "takes a minute"]
    fn published_mutants_detected_by_golden_records() {
        let folder = tempfile::tempdir().expect("a temporary folder can be created");
        let mut scenarios = Vec::new();
        for subfolder in ["hardened", "services"] {
            for entry in fs::read_dir(repository().join(format!("tests/scenarios/{subfolder}")))
                .expect("the folder is readable")
            {
                let path = entry.expect("the directory entry is readable").path();
                let copy_path =
                    folder.path().join(path.file_name().expect("the path has a file name"));
                match path.extension().and_then(|extension| extension.to_str()) {
                    Some("toml") => {
                        scenarios.push((
                            copy_path,
                            fs::read_to_string(&path).expect("the file is readable"),
                        ));
                    }
                    Some("golden") => {
                        fs::copy(&path, copy_path).expect("the file can be copied");
                    }
                    _ => {}
                }
            }
        }
        let mut table = "| mutant | scenarios |\n|---|---:|\n".to_owned();
        for &mutant in Mutant::ALL {
            for (path, scenario) in &scenarios {
                fs::write(path, with_mutant(scenario, mutant))
                    .expect("the scenario can be written");
            }
            let mut command = programs::faxsim();
            let command = command.args(["test", "--filter", "golden"]).current_dir(folder.path());
            let command = command
                .env("CI", "true")
                .env_remove("GITHUB_ACTIONS")
                .env_remove("GITHUB_STEP_SUMMARY");
            let output = command.output().expect("faxsim runs");
            let stdout = String::from_utf8(output.stdout).expect("the output is UTF-8");
            // Count the scenarios whose golden record detects the mutant. Only mutants with a nonzero
            // count get a row.
            match stdout.lines().filter(|line| line.starts_with("FAIL  ")).count() {
                // The run panicked on an internal consistency check, so the mutant is detected without
                // a golden record.
                0 if output.status.code() == Some(101) => {}
                0 => assert!(
                    stdout.ends_with(&format!("\n{} passed\n", scenarios.len())),
                    "{stdout}"
                ),
                count => writeln!(table, "| `{mutant}` | {count} |").unwrap(),
            }
        }
        doc_figures::check_section("reports/mutants.md", "golden", &table);
    }
}
