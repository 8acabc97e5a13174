//! Mutants of the rules `hardened`: an exhaustive search finds each, in a small system in which it finds
//! nothing without the mutant. A stored action log exposes each. Golden records notice most.

use std::fmt::Write;
use std::fs;
use std::num::NonZeroUsize;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;
use std::thread::available_parallelism;

use super::pages;
use super::searches::invariants;
use faxsim::experiment::in_order;
use faxsim::protocol::Mutant;
use faxsim::verify::check::{Limits, Report, check};
use faxsim::verify::mutants::{MutantSetup, find};
use regex_lite::Regex;

/// The search for each mutant, in order.
static SEARCHES: LazyLock<Vec<Report>> = LazyLock::new(|| {
    let threads = available_parallelism().unwrap_or(NonZeroUsize::MIN);
    in_order::map(Mutant::ALL, threads, |&mutant| find(mutant, || true))
});

#[test]
fn a_search_finds_every_mutant_and_nothing_without_one() {
    for (&mutant, report) in Mutant::ALL.iter().zip(&*SEARCHES) {
        assert!(!report.broken.is_empty(), "{mutant} is not found: {report:?}");
        let place = MutantSetup::for_mutant(mutant);
        let limits = Limits { states: report.states, threads: NonZeroUsize::MIN };
        let without = check(&place.system(None), &limits, |_| true);
        assert!(without.broken.is_empty(), "{place}, without {mutant}: {:?}", without.broken);
    }
}

#[test]
#[ignore = "compares figures in the docs"]
fn published_counterexamples_of_mutants() {
    let mut table = String::from(
        "| mutant | bug | detected with | violated invariant | steps |\n\
         |---|---|---|---|---:|\n",
    );
    for (&mutant, report) in Mutant::ALL.iter().zip(&*SEARCHES) {
        let broken = report.broken.first().expect("every mutant is found");
        let (fault, place) = (mutant.fault(), MutantSetup::for_mutant(mutant));
        let (law, steps) = (invariants::display_name(broken.violation.law), broken.steps.len());
        writeln!(table, "| `{mutant}` | {fault} | {place} | {law} | {steps} |").unwrap();
    }
    pages::check("reports/mutants.md", "mutants", &table);
}

/// The exit code and the errors of `faxsim replay`.
fn replay(log: &Path) -> (Option<i32>, String) {
    let mut faxsim = Command::new(env!("CARGO_BIN_EXE_faxsim"));
    let output = faxsim.arg("replay").arg(log).output().expect("it runs");
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

/// The logs name their actions, so they outlive changes to the fuzzer's generator. `tests/fixtures/README.md` says how to make one.
#[test]
fn a_stored_log_exposes_every_mutant_and_passes_without_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let copy = folder.path().join("without.log");
    let setting =
        Regex::new(r#", "settings.hardened.mutant=[^"]*"|settings.hardened.mutant = .*\n"#)
            .unwrap();
    for mutant in Mutant::ALL {
        let path = format!("tests/fixtures/mutants/{mutant}.log");
        let (code, errors) = replay(Path::new(&path));
        assert!(code == Some(1) && errors.contains("an invariant is violated"), "{path}: {errors}");

        let log = fs::read_to_string(&path).expect("a log");
        let without = setting.replace(&log, "");
        assert_ne!(without, log, "{path} sets its mutant");
        fs::write(&copy, &*without).expect("a log");
        // 4: a step that only the mutant makes possible is skipped.
        let (code, errors) = replay(&copy);
        assert!(matches!(code, Some(0 | 4)), "{path} without its mutant: {errors}");
    }
}

/// The scenario with this mutant in its servers.
fn with_mutant(scenario: &str, mutant: Mutant) -> String {
    let table = "[settings.hardened]\n";
    let set = format!("{table}mutant = \"{mutant}\"\n");
    if scenario.contains(table) {
        scenario.replacen(table, &set, 1)
    } else {
        format!("{scenario}\n{set}")
    }
}

#[test]
#[ignore = "takes a minute"]
fn published_mutants_that_golden_records_notice() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut scenarios = Vec::new();
    for kind in ["hardened", "services"] {
        for entry in fs::read_dir(format!("tests/scenarios/{kind}")).expect("a folder") {
            let path = entry.expect("an entry").path();
            let copy = folder.path().join(path.file_name().expect("a name"));
            match path.extension().and_then(|extension| extension.to_str()) {
                Some("toml") => scenarios.push((copy, fs::read_to_string(&path).expect("text"))),
                Some("golden") => drop(fs::copy(&path, copy).expect("a copy")),
                _ => {}
            }
        }
    }
    let mut table = "| mutant | scenarios |\n|---|---:|\n".to_owned();
    for &mutant in Mutant::ALL {
        for (path, scenario) in &scenarios {
            fs::write(path, with_mutant(scenario, mutant)).expect("a copy");
        }
        let mut test = Command::new(env!("CARGO_BIN_EXE_faxsim"));
        let test = test.args(["test", "--filter", "golden"]).current_dir(folder.path());
        let test =
            test.env("CI", "true").env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
        let output = test.output().expect("it runs");
        let said = String::from_utf8(output.stdout).expect("text");
        match said.lines().filter(|line| line.starts_with("FAIL  ")).count() {
            // The run has panicked, since its own books are wrong: that needs no record.
            0 if output.status.code() == Some(101) => {}
            0 => assert!(said.ends_with(&format!("\n{} passed\n", scenarios.len())), "{said}"),
            count => writeln!(table, "| `{mutant}` | {count} |").unwrap(),
        }
    }
    pages::check("reports/mutants.md", "golden", &table);
}

#[test]
fn names_are_different_and_faults_are_sentences() {
    let names: std::collections::BTreeSet<_> = Mutant::ALL.iter().map(|it| it.name()).collect();
    assert_eq!(names.len(), Mutant::ALL.len());
    for mutant in Mutant::ALL {
        let fault = mutant.fault();
        assert!(fault.starts_with(char::is_uppercase) && fault.ends_with('.'), "{fault}");
        assert!(!fault.contains('\n') && !fault.contains("  "), "{fault}");
    }
}
