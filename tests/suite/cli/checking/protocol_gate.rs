//! Tests `faxsim test` as the one command that guards a protocol, with planted bugs in Python and Rust.

use std::fs;

use serde_json::Value as Json;

use super::results::TestResults;
use super::results::Verdict::{self, Passed, Vacuous};
use crate::cli::{CommandOutput, OFFICE, TestDir};
use crate::support::size::first_if_quick;
use crate::support::{programs, tools};

const STEAL: &str = include_str!("../../../fixtures/nodes/steal.py");
const GATE: &str =
    concat!("policy = \"steal\"\n", include_str!("../../../fixtures/nodes/steal.toml"));

/// Returns the scenario of `GATE` with one expectation, which has these `keys`.
fn expecting(keys: &str) -> String {
    format!("{}[[expect]]\n{keys}\n", GATE.split("[[expect]]").next().unwrap())
}

fn with_steal(scenario: &str) -> Option<TestDir> {
    let dir = TestDir::new(scenario);
    fs::write(dir.path("steal.py"), STEAL).unwrap();
    tools::is_installed("python3").then_some(dir)
}

impl TestDir {
    fn run_steal(&self, bugs: &str, command_line: &str) -> CommandOutput {
        let node = format!("steal=python3 steal.py {bugs}");
        self.run(command_line.split_whitespace().chain(["--node", &node]))
    }

    fn test_steal(&self, bugs: &str, arguments: &str) -> TestResults {
        let node = format!("steal=python3 steal.py {bugs}");
        self.test_with(arguments.split_whitespace().chain(["--node", &node]))
    }

    fn run_lease(&self, bug: &str, command_line: &str) -> CommandOutput {
        let words = format!("{command_line} --policy lease --set settings.lease.bug={bug}");
        let mut command = self.command_for(programs::example("lease"), words.split_whitespace());
        command.output().unwrap().into()
    }
}

#[track_caller]
pub(super) fn assert_result(output: &CommandOutput, code: i32, text: &str) {
    let CommandOutput { stdout, stderr, .. } = output;
    let has_text = stdout.contains(text) || stderr.contains(text);
    assert!(output.code == code && has_text, "{text}: exit {}\n{stdout}{stderr}", output.code);
}

/// Asserts that `faxsim test` has passed a saved log after a search, which counts its states.
#[track_caller]
pub(super) fn assert_searched_again(output: &CommandOutput) {
    assert_result(output, 0, " states");
}

#[track_caller]
fn assert_check(results: &TestResults, name: &str, verdict: Verdict) {
    assert_eq!(results.check_with(name).verdict, verdict, "{results:#?}");
}

#[test]
fn one_command_passes_the_protocol_and_fails_each_planted_bug() {
    let cases = [
        ("", 0, "a fax is stolen"),
        ("no-abort", 1, "no undetected duplicates"),
        ("no-cancel", 1, "every job completes"),
        ("deletes-early", 1, "no fax is lost"),
        ("two-leases", 1, "has granted several leases"),
        ("stale-lease", 1, "still holds a lease"),
        ("never-steals", 1, "a fax is stolen"),
        ("raises", 1, "AssertionError"),
        ("global-state", 3, "hidden state"),
    ];
    for (bug, code, cause) in first_if_quick(2, cases) {
        let Some(dir) = with_steal(GATE) else { return };
        assert_result(&dir.run_steal(bug, "test office.toml --junit results.xml"), code, cause);
        if code != 3 {
            let junit = fs::read_to_string(dir.path("results.xml")).unwrap();
            let mut failures = junit.split("<testcase").filter(|case| case.contains("<failure"));
            assert_eq!(failures.any(|case| case.contains(cause)), code == 1, "{junit}");
        }
    }
}

#[test]
fn own_invariants_are_checked_without_being_asked_for() {
    let Some(dir) = with_steal(&expecting("that = \"lost == 0\"")) else { return };
    assert_result(&dir.run_steal("two-leases", "test ."), 1, "has granted several leases");
    // Besides the claim, these are the own invariants, a `sometimes`, and that a run settles.
    assert_eq!(dir.test_steal("", ".").verdicts(), [Passed; 4]);
    assert_eq!(dir.test(". --policy patent").verdicts(), [Passed]);
}

#[test]
fn saved_log_with_skipped_steps_is_searched_again() {
    let Some(dir) = with_steal(&expecting("counterexamples = \"fixed\"")) else { return };
    assert_eq!(dir.run_steal("no-abort", "check --out fixed").code, 1);
    assert_result(&dir.run_steal("no-abort", "test office.toml"), 1, "no undetected duplicates");
    assert_searched_again(&dir.run_steal("", "test office.toml"));
    // These fixes also make steps of the log impossible, but bring another bug.
    assert_result(&dir.run_steal("deletes-early", "test office.toml"), 1, "no fax is lost");
    assert_result(&dir.run_steal("no-cancel", "test office.toml"), 1, "every job completes");
    assert_result(&dir.run_steal("", "test fixed"), 4, "`counterexamples`");
}

#[test]
fn exception_gives_a_log_that_shows_state_and_standard_error() {
    for command in first_if_quick(1, ["check", "fuzz office.toml --runs 20"]) {
        let Some(dir) = with_steal(GATE) else { return };
        let output = dir.run_steal("raises", &format!("{command} --out found --json"));
        let result: Json = serde_json::from_str(&output.stdout).unwrap();
        assert_eq!((output.code, &result["verdict"]), (1, &"failed".into()));
        let log = result["violations"][0]["log_file"].as_str().unwrap();
        let story = dir.run_steal("raises", &format!("replay {log} --format story --states"));
        for text in ["Stalled", "\"leases\"", "Traceback"] {
            assert_result(&story, 1, text);
        }
        assert_result(&dir.run_steal("raises", &format!("test {log}")), 1, "AssertionError");
        assert_eq!(dir.test_steal("", log).verdicts(), [Passed]);
    }
}

#[test]
fn result_says_what_was_checked_and_what_never_occurred() {
    let Some(dir) = with_steal(&GATE.replace("policy = \"steal\"", "")) else { return };
    for command in ["check", "fuzz office.toml --runs 3"] {
        let output = dir.run_steal("never-steals", &format!("{command} --json"));
        let result: Json = serde_json::from_str(&output.stdout).unwrap();
        assert_eq!((output.code, &result["policy"]), (4, &"steal".into()));
        assert!(result["messages"]["Backlog"].as_u64() > Some(0), "{result}");
        assert!(result["messages"]["Steal"] == 0 && result["timers"]["Lease"] == 0, "{result}");
        let other = dir.run_steal("", &format!("{command} --policy hardened"));
        assert_result(&other, 0, "Policy hardened");
        assert_result(&other, 0, "the node `steal` was never used");
    }
    assert_result(&dir.run_steal("", "run office.toml"), 0, "`steal`");
    assert_result(&dir.run_steal("no-abort global-state", "check"), 3, "hidden state");
}

#[test]
fn search_that_is_cut_short_does_not_pass() {
    let Some(dir) = with_steal(&expecting("check = { max-states = 10 }")) else { return };
    assert_result(&dir.run_steal("", "test office.toml"), 5, "max-states");
}

#[test]
fn golden_record_notices_a_renamed_message() {
    let Some(dir) = with_steal(&expecting("that = \"lost == 0\"")) else { return };
    assert_eq!(dir.run_steal("", "test office.toml --bless").code, 0);
    assert_eq!(dir.run_steal("", "test office.toml").code, 0);
    fs::write(dir.path("steal.py"), STEAL.replace("\"Steal\"", "\"Stole\"")).unwrap();
    assert_result(&dir.run_steal("", "test office.toml"), 1, "Stole");
}

#[test]
fn rust_protocol_has_the_same_checks() {
    let cases = [
        ("none", 0, "Expiry"),
        ("stale-lease", 1, "every lease ends"),
        ("idle", 1, "a lease is granted"),
        ("panics", 1, "the lease has expired"),
        ("loops", 1, "in a loop"),
        ("global-state", 3, "hidden state"),
    ];
    for keys in ["check = {}", "fuzz = { runs = 3 }"] {
        let dir = TestDir::new(&format!("{OFFICE}\n[[expect]]\n{keys}\n"));
        for (bug, code, cause) in cases {
            let mut output = dir.run_lease(bug, "test office.toml");
            if code == 1 {
                output.stdout = output
                    .stdout
                    .split_inclusive('\n')
                    .filter(|line| !line.starts_with("ok "))
                    .collect();
            }
            assert_result(&output, code, cause);
        }
    }
}

#[test]
fn built_in_invariants_judge_the_runs_of_a_scenario() {
    let dir = TestDir::new(include_str!("../../../../scenarios/office-1993.toml"));
    assert_eq!(dir.faxsim("fuzz office.toml --seed 54 --runs 1").code, 1);
    let scenario = fs::read_to_string(dir.path("found/54.toml")).unwrap();
    fs::write(dir.path("office.toml"), scenario + "invariants = true\n").unwrap();
    let test = "test office.toml --filter invariants";
    assert_result(&dir.faxsim(test), 1, "no undetected duplicates");
    assert_check(
        &dir.test("office.toml --filter invariants --policy hardened"),
        "hardened",
        Passed,
    );
}

fn with_lease_of(seconds: u32) -> String {
    STEAL.replace("\"Lease\", \"delay\": 20", &format!("\"Lease\", \"delay\": {seconds}"))
}

#[test]
fn eventually_waits_for_long_timers_and_needs_a_run_that_settles() {
    let scenario = expecting("invariants = true\nfuzz = { runs = 3 }");
    let Some(dir) = with_steal(&scenario) else { return };
    fs::write(dir.path("steal.py"), with_lease_of(3 * 86_400)).unwrap();
    assert_check(&dir.test_steal("", "office.toml").expect_code(0), "settles", Passed);
    let countdown = STEAL.replace(
        "    if name == \"Lease\":\n",
        r#"    if name == "Lease":
        state["hours"] = (state.get("hours", 0) + 1) % 60
        if state["hours"]:
            return [{"type": "set-timer", "name": "Lease", "delay": 3600}]
"#,
    );
    assert_ne!(countdown, STEAL);
    fs::write(dir.path("steal.py"), countdown).unwrap();
    assert_check(&dir.test_steal("", "office.toml").expect_code(0), "settles", Passed);
    let permanent_fault = "invariants = true\n[[faults]]\npart = \"s3\"\nat = \"30 min\"";
    fs::write(dir.path("office.toml"), expecting(permanent_fault)).unwrap();
    assert_check(&dir.test_steal("", "office.toml").expect_code(4), "settles", Vacuous);
}

#[test]
fn changed_timing_does_not_pass_for_a_fix() {
    let Some(dir) = with_steal(&expecting("counterexamples = \"found\"")) else { return };
    fs::write(dir.path("steal.py"), with_lease_of(1_200)).unwrap();
    assert_eq!(dir.run_steal("stale-lease", "fuzz office.toml --runs 5").code, 1);
    fs::write(dir.path("steal.py"), with_lease_of(2)).unwrap();
    assert_result(&dir.run_steal("stale-lease", "test office.toml"), 1, "still holds a lease");
    assert_check(&dir.test_steal("", "office.toml").expect_code(0), ".log", Passed);
    let start = r#"scenario = "office.toml"
seed = 1
length = "11 h"
---
traffic at = "1 s", documents = "letter", from = "pc1", to = "far", batch = 2"#;
    for outage in [
        r#"drain server = "s2", at = "900 s", for = "60 s""#,
        r#"fault part = "s2", at = ["900 s"], repair-after = "60 s""#,
    ] {
        fs::write(dir.path("late.log"), format!("{start}\n{outage}\n")).unwrap();
        assert_result(&dir.run_steal("stale-lease", "test late.log"), 1, "still holds a lease");
    }
}

#[test]
fn suggested_trace_ends_at_the_violation() {
    let Some(dir) = with_steal(&expecting("that = \"lost == 0\"")) else { return };
    let failure = dir.run_steal("two-leases", "test office.toml").stdout;
    let options = failure.split("two-leases\" ").nth(1).unwrap().lines().next().unwrap();
    let trace = dir.run_steal("two-leases", &format!("trace {options}"));
    assert!(trace.code == 1 && trace.stdout.ends_with("several leases.\n"), "{trace:?}");
}

#[test]
fn hidden_state_leaves_no_check_that_passed() {
    let Some(dir) = with_steal(&expecting("that = \"lost == 0\"")) else { return };
    for (bug, has_results) in [("", true), ("global-state", false), ("", true)] {
        dir.run_steal(bug, "test office.toml --junit results.xml");
        let results = fs::read_to_string(dir.path("results.xml")).unwrap();
        assert_eq!(
            [results.contains("lost == 0"), !results.contains("hidden state")],
            [has_results; 2]
        );
    }
}
