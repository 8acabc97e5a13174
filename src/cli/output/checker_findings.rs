//! The parts of their results that `check` and `fuzz` have in common, as text and as JSON.

use std::fmt::Write as _;
use std::path::Path;

use crate::cli::exit::{Exit, Failure};
use crate::node::systems::Policy;
use crate::protocol::PropertyKind;
use crate::report::invariants;
use crate::report::json::checks::{ProtocolJson, ViolationJson};
use crate::report::page::violation::ViolationReport;
use crate::trace::counterexample;
use crate::verify::own_marks::{MarkKind, OwnMarks};

/// Says what was checked of a custom protocol, and what it was seen to do.
pub(in crate::cli) fn describe_protocol(policy: &Policy, marks: &OwnMarks) -> String {
    let mut text = invariants::format_own_invariants(&policy.own_invariants());
    if !policy.own_properties(PropertyKind::Sometimes).is_empty() {
        let _ =
            writeln!(text, "Situations reached: {}.", marks.describe(MarkKind::Situation, policy));
    }
    if policy.is_custom() {
        let _ = writeln!(text, "Own messages sent: {}.", marks.describe(MarkKind::Message, policy));
        let _ = writeln!(text, "Own timers fired: {}.", marks.describe(MarkKind::Timer, policy));
    }
    text
}

/// Fails if a situation that the protocol must reach sometimes was never reached.
pub(in crate::cli) fn require_situations(
    policy: &Policy,
    marks: &OwnMarks,
    advice: &str,
) -> Result<(), Failure> {
    let missing = marks.missing(MarkKind::Situation, policy).join("; ");
    if missing.is_empty() {
        return Ok(());
    }
    let message = format_args!("never reached: {missing}. If the protocol is right, {advice}");
    Err(Failure::new(Exit::Vacuous, message))
}

/// Returns the failure for a Rust protocol whose steps depend on more than its nodes.
pub(in crate::cli) fn hidden_state(policy: &str) -> Failure {
    let message = format_args!(
        "`{policy}` handled one input in two ways, so it keeps hidden state; keep everything in the \
         node, and use no global variable, clock, random numbers or order of hash maps"
    );
    Failure::new(Exit::Nondeterminism, message)
}

/// Returns the keys with which the JSON output starts.
pub(in crate::cli) fn protocol_json(
    (name, policy): (&str, &Policy),
    marks: &OwnMarks,
    verdict: &Result<(), Failure>,
) -> ProtocolJson {
    let verdict = match verdict.as_ref().map_err(Failure::exit) {
        Ok(()) => "passed",
        Err(Exit::Vacuous) => "vacuous",
        Err(Exit::Undecided | Exit::Interrupted) => "undecided",
        Err(_) => "failed",
    };
    ProtocolJson {
        policy: name.to_owned(),
        verdict,
        own_invariants: policy.own_properties(PropertyKind::Always),
        eventually: policy.own_properties(PropertyKind::Eventually),
        sometimes: marks.counts(MarkKind::Situation, policy),
        messages: marks.counts(MarkKind::Message, policy),
        timers: marks.counts(MarkKind::Timer, policy),
    }
}

/// `log_file` is where its log was written, if anywhere.
pub(in crate::cli) fn violation_json(
    report: &ViolationReport,
    log_file: Option<&Path>,
) -> ViolationJson {
    let events = counterexample::events(&report.story).iter();
    ViolationJson {
        invariant: report.invariant.to_owned(),
        description: report.what.clone(),
        events: events.map(|line| line.trim_start().to_owned()).collect(),
        log: report.files[0].1.clone(),
        log_file: log_file.map(|path| path.to_string_lossy().into_owned()),
        seeds: Vec::new(),
    }
}
