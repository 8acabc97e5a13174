//! A built-in policy may violate an invariant only for a known cause. Each cause has an example in
//! `tests/fixtures/violations`, whose README explains them.

use std::fmt::Write as _;
use std::fs;
use std::num::NonZeroUsize;

use faxsim::internals::systems::{BUILT_IN_POLICIES, entries};
use faxsim::verify::check::{Limits, Reductions, System, check};

use super::fuzz::{office, run_campaign};
use super::model_checking::{EVERY_JOB_COMPLETES, NO_UNDETECTED_DUPLICATES, violated_invariants};
use crate::support::size::quick_or_full;
use crate::support::{programs, repository};

const NO_FAX_IS_LOST: &str = "no fax is lost";
const EVERY_CLIENT_GETS_A_RESULT: &str = "every client gets a result";
const NO_LEAKED_STATE: &str = "no leaked state";

/// The policies that send each message once, and delete a fax without waiting for an acknowledgement.
const UNACKNOWLEDGED: &[&str] =
    &["conventional", "patent", "static-proxy", "ordered-list", "ranked"];
const PATENT: &[&str] = &["patent"];
const FORWARDING: &[&str] = &["static-proxy", "ordered-list", "ranked"];

/// The kind of fault that causes a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    /// A fault of a part, or a small disk.
    Fault,
    /// A lost message, which the fuzzer spares these policies.
    LostMessage,
}

struct KnownViolation {
    /// The name of the example's log.
    example: &'static str,
    invariant: &'static str,
    policies: &'static [&'static str],
    trigger: Trigger,
}

const fn after_fault(
    example: &'static str,
    invariant: &'static str,
    policies: &'static [&'static str],
) -> KnownViolation {
    KnownViolation { example, invariant, policies, trigger: Trigger::Fault }
}

const KNOWN_VIOLATIONS: &[KnownViolation] = &[
    after_fault("crash-after-last-page", NO_UNDETECTED_DUPLICATES, UNACKNOWLEDGED),
    after_fault("restart-forgets-handover", NO_UNDETECTED_DUPLICATES, PATENT),
    after_fault("restart-forgets-handover", NO_UNDETECTED_DUPLICATES, FORWARDING),
    after_fault("result-lost-in-crash", EVERY_CLIENT_GETS_A_RESULT, UNACKNOWLEDGED),
    after_fault("failure-lost-in-crash", NO_FAX_IS_LOST, UNACKNOWLEDGED),
    after_fault("peer-result-lost", EVERY_JOB_COMPLETES, PATENT),
    after_fault("offer-too-small", EVERY_JOB_COMPLETES, PATENT),
    after_fault("transfer-interrupted", EVERY_JOB_COMPLETES, PATENT),
    after_fault("record-of-lost-fax", NO_LEAKED_STATE, PATENT),
    KnownViolation {
        example: "message-lost",
        invariant: EVERY_JOB_COMPLETES,
        policies: &["conventional"],
        trigger: Trigger::LostMessage,
    },
];

/// Asserts that one of `triggers` is known to make `policy` violate `invariant`.
#[track_caller]
pub(super) fn assert_known(policy: &str, invariant: &str, triggers: &[Trigger], origin: &str) {
    let is_known = KNOWN_VIOLATIONS.iter().any(|known| {
        known.invariant == invariant
            && known.policies.contains(&policy)
            && triggers.contains(&known.trigger)
    });
    assert!(is_known, "{policy} violates \"{invariant}\" in {origin}");
}

/// Returns `log` with its policy replaced.
fn with_policy(log: &str, policy: &str) -> String {
    let mut text = String::new();
    for line in log.lines() {
        if line.starts_with("set = ") {
            let _ = write!(text, "set = [\"policy={policy}\"]");
        } else if line.starts_with("policy = ") {
            let _ = write!(text, "policy = \"{policy}\"");
        } else {
            text += line;
        }
        text.push('\n');
    }
    text
}

#[test]
fn each_known_violation_has_an_example_that_is_explained() {
    let guide =
        fs::read_to_string(repository().join("tests/fixtures/violations/README.md")).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let copy = folder.path().join("example.log");
    for KnownViolation { example, invariant, policies, .. } in KNOWN_VIOLATIONS {
        let path = format!("tests/fixtures/violations/{example}.log");
        let row =
            guide.lines().find(|line| line.contains(&format!("({example}.log)"))).expect(&path);
        assert!(row.to_lowercase().contains(invariant), "{row}");
        let log = fs::read_to_string(repository().join(&path)).unwrap();
        for policy in *policies {
            fs::write(&copy, with_policy(&log, policy)).unwrap();
            let mut replay = programs::faxsim();
            let output =
                replay.arg("replay").arg(&copy).current_dir(repository()).output().unwrap();
            let verdict = String::from_utf8(output.stderr).unwrap();
            assert_eq!(output.status.code(), Some(1), "{example} under {policy}: {verdict}");
            assert!(verdict.contains(invariant), "{example}, {policy}: {verdict}");
        }
    }
}

/// The published table has the seeds from 1.
#[test]
fn random_faults_find_only_known_violations() {
    for policy in BUILT_IN_POLICIES.iter().map(|policy| policy.name) {
        let result = run_campaign(&office(policy), 10_001, quick_or_full(4, 300), 2);
        for (seed, violation) in &result.broken {
            assert_known(policy, violation.invariant, &[Trigger::Fault], &format!("run {seed}"));
        }
    }
}

/// Faxes compete for disk space only if there are two of them, and room for one.
#[test]
fn searches_with_room_for_one_of_two_faxes_find_only_known_violations() {
    let threads = NonZeroUsize::new(2).unwrap();
    let limits = Limits { states: quick_or_full(5_000, 400_000), threads };
    for entry in entries().filter(|entry| !entry.default_policy().are_ideal()) {
        let policy = entry.name();
        let mut budgets = vec![(1, 1, vec![Trigger::Fault, Trigger::LostMessage])];
        if FORWARDING.contains(&policy) {
            // Two dead modems make two servers forward to each other.
            budgets.push((2, 0, vec![Trigger::Fault]));
        }
        for (faults, losses, triggers) in budgets {
            let system = System {
                policy: entry.default_policy().timeless(),
                servers: 2,
                faxes: 2,
                services: false,
                room: 1,
                faults,
                losses,
                reductions: Reductions::ALL,
            };
            for invariant in violated_invariants(&check(&system, &limits, |_| true)) {
                assert_known(policy, invariant, &triggers, &format!("{system:?}"));
            }
        }
    }
}
