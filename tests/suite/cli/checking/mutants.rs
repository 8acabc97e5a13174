//! Tests protocol mutants (deliberately injected bugs) in `faxsim check`, `faxsim mutants` and
//! scenarios.

use crate::cli::{OFFICE, TestDir, office_under};

/// The start of the expected output; the rest varies, because it includes the elapsed time.
const COUNTEREXAMPLE: &str = "\
job 1: 1 page from t0
      step 1  t0 submits job 1 to s0, a fax for f0 (a).
      step 2  s0 accepts job 1.
      step 2  s0 asks s1 to store a second copy of job 1 (S).
      step 3  s0 fails permanently, and its disk is lost.
Violated: no fax is lost. Job 1 was accepted, but no server has it (copies lost to faults: 1).
Shortest counterexample: 3 steps.

";

#[test]
fn check_prints_the_shortest_counterexample_for_a_mutant() {
    let output = TestDir::new(OFFICE).faxsim("check --mutant accepted-before-mirrored");
    assert_eq!((output.code, output.stderr.as_str()), (1, "error: an invariant is violated\n"));
    let rest =
        output.stdout.strip_prefix(COUNTEREXAMPLE).unwrap_or_else(|| panic!("{}", output.stdout));
    assert!(rest.contains(" states (search incomplete), ") && rest.lines().count() == 5, "{rest}");
}

/// Each mutant comes with model-checker options that expose its bug. Options on the command line
/// take precedence, and here they hide the bug. Exit code 1 means that an invariant is violated.
#[test]
fn options_override_the_search_setup_of_a_mutant() {
    let dir = TestDir::new(OFFICE);
    assert_eq!(dir.faxsim("check --mutant sent-again").code, 1);
    let text = dir.faxsim("check --mutant sent-again --delivery at-least-once").expect_success();
    assert!(text.contains(" states (search complete), "), "{text}");
    dir.faxsim("check --mutant sent-again --faults 0").expect_success();
    dir.faxsim("check --mutant accepted-before-mirrored --copies 1 --losses 0 --servers 1")
        .expect_success();
}

#[test]
fn only_the_hardened_policy_has_mutants() {
    let dir = TestDir::new(OFFICE);
    for option in ["--mutant sent-again", "--copies 2", "--delivery at-most-once"] {
        // `patent` is the name of the patent's policy.
        let stderr = dir.faxsim(&format!("check --policy patent {option}")).expect_error(2);
        assert!(stderr.ends_with("only to `hardened`, not to `patent`\n"), "{stderr}");
    }
    let stderr = dir.faxsim("check --mutant send-again").expect_error(2);
    assert!(stderr.contains("a similar value exists: 'sent-again'"), "{stderr}");
}

#[test]
fn mutants_are_filtered_by_name() {
    let dir = TestDir::new(OFFICE);
    let text = dir.faxsim("mutants --filter page-confirmed-unstored").expect_success();
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.starts_with("Mutant ") && words.contains(" page-confirmed-unstored "), "{text}");
    assert!(words.contains("servers request only") && words.contains(" 4"), "{text}");
    assert_eq!(text.lines().filter(|line| !line.starts_with(' ')).count(), 2, "{text}");
    let stderr = dir.faxsim("mutants --filter nowhere").expect_error(4);
    assert_eq!(stderr, "error: no mutant has `nowhere` in its name\n");
}

/// With the `journal-not-read` mutant, a restarted server ignores the jobs that it held before.
/// That changes `in_flight`, the number of faxes that are unfinished at the end of the run.
#[test]
fn a_scenario_can_have_a_mutant() {
    let fault = "\n[[faults]]\npart = \"server14\"\nat = \"30 s\"\nrepair-after = \"1 min\"\n";
    let without_mutant = format!("{}{fault}", office_under("hardened"));
    let with_mutant =
        format!("{without_mutant}[settings.hardened]\nmutant = \"journal-not-read\"\n");
    let in_flight_row = |scenario: &str| {
        let dir = TestDir::new(scenario);
        dir.faxsim("run office.toml --out out").expect_success();
        let metrics = std::fs::read_to_string(dir.path("out/data/metrics.csv")).unwrap();
        let metric_row = |name: &str| {
            let line = metrics.lines().find(|line| line.starts_with(&format!("{name},")));
            line.unwrap_or_else(|| panic!("{name}: {metrics}")).to_owned()
        };
        metric_row("in_flight")
    };
    assert_ne!(in_flight_row(&without_mutant), in_flight_row(&with_mutant));
    let explained =
        TestDir::new(&with_mutant).with_details().faxsim("explain office.toml").expect_success();
    assert!(explained.contains("mutant = \"journal-not-read\""), "{explained}");
    assert!(
        !TestDir::new(&without_mutant)
            .with_details()
            .faxsim("explain office.toml")
            .expect_success()
            .contains("mutant =")
    );
    let stderr = TestDir::new(&with_mutant.replace("not-read", "read"))
        .with_details()
        .faxsim("run office.toml")
        .expect_error(2);
    assert!(stderr.contains("did you mean `journal-not-read`?"), "{stderr}");
}
