//! Tests of `faxsim check`, the model checker. Most of them cover state-space searches that stop
//! early; `tests/suite/verification/model_checking.rs` covers the results of complete searches.
//!
//! Exit code 2 means invalid input, 5 an inconclusive result, and 130 an interrupt.

#[cfg(unix)]
use std::{process::Stdio, time::Duration};

#[cfg(unix)]
use crate::cli::interrupt;
use crate::cli::{OFFICE, TestDir};

#[test]
fn search_at_state_limit_reports_its_progress() {
    let output = TestDir::new(OFFICE).faxsim("check --max-states 500 --jobs 1");
    assert_eq!(output.code, 5);
    let hint = "; raise --max-states to continue\n";
    assert!(
        output.stderr.starts_with("error: inconclusive: stopped after 50")
            && output.stderr.ends_with(hint),
        "{output:?}"
    );
}

#[test]
fn two_copies_require_two_servers() {
    let stderr = TestDir::new(OFFICE).faxsim("check --servers 1 --copies 2").expect_error(2);
    assert!(stderr.contains("use --servers 2 or omit --copies 2"), "{stderr}");
}

#[test]
#[cfg(unix)]
fn interrupted_search_reports_its_progress() {
    let dir = TestDir::new(OFFICE);
    let mut command = dir.command(["check", "--servers", "8", "--faults", "9", "--jobs", "1"]);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Wait for the SIGINT handler to be installed; before that, the signal would kill the process.
    std::thread::sleep(Duration::from_secs(1));
    let output = interrupt(child);
    assert_eq!((output.code, output.stdout.as_str()), (130, ""));
    let reports_progress = output.stderr.starts_with("interrupted; ")
        && output.stderr.contains(" complete only below depth ");
    assert!(reports_progress, "{}", output.stderr);
}

#[test]
#[cfg(unix)]
fn interrupted_search_reports_counterexamples_found_so_far() {
    let dir = TestDir::new(OFFICE);
    // The patent's policy violates invariants early in this large search. `--room` is the disk
    // capacity in pages.
    let options = [
        "--policy",
        "patent",
        "--servers",
        "4",
        "--room",
        "1",
        "--faults",
        "2",
        "--losses",
        "2",
        "--out",
        "found",
    ];
    let interrupt_after = |seconds| {
        let mut command = dir.command(["check", "--jobs", "1"].iter().chain(&options));
        let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        std::thread::sleep(Duration::from_secs(seconds));
        let output = interrupt(child);
        assert_eq!(output.code, 130);
        output.stdout
    };
    // A slow or busy machine needs longer to reach the first violation.
    let stdout = [4, 16, 64].into_iter().map(interrupt_after).find(|it| !it.is_empty()).unwrap();
    assert!(stdout.contains("\nfaxsim replay found/"), "{stdout}");
    assert!(!crate::cli::file_names(&dir.path("found")).is_empty());
}

#[test]
fn search_without_violations_reports_success() {
    let small_search = "check --policy hardened --servers 1 --faxes 1 --faults 0 --losses 0";
    let stdout = TestDir::new(OFFICE).faxsim(small_search).expect_success();
    assert!(stdout.starts_with("No invariant is violated.\n"), "{stdout}");
}
