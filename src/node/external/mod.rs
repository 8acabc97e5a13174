//! Protocols that other programs implement, in any language.
//!
//! Such a program is a pure function over JSON lines: it gets a server's state and an input, and
//! returns the next state and the outputs. faxsim holds the state, so every driver can copy, compare
//! and hash it as it does that of a Rust protocol.
//!
//! - `wire` is the format of the lines, which `docs/node-format.md` documents.
//! - `node` adapts a program to the `Protocol` trait.
//! - `program` shares the processes of one program between threads, and caches their replies.
//! - `audit` repeats requests to detect hidden state.
//! - `process` talks to one process, and `supervision` times and ends all of them.
//! - `fingerprint` identifies a program in stored studies.

mod audit;
mod error;
mod fingerprint;
mod node;
mod process;
mod program;
mod supervision;
mod wire;

use std::sync::OnceLock;
use std::time::Duration;

use serde_json::Value as Json;

pub(crate) use self::error::NodeError;
use self::node::{ExternalNode, Settings};
use self::program::Program;
pub(crate) use self::program::{CommandLine, blame_last_reply};
pub(crate) use self::supervision::{FailureHandler, timeout};
use self::wire::UnansweredOutput;
use crate::node::systems::{self, Entry, Policy, PolicyInfo, RegisteredProtocol};

/// The JSON Schema of the requests and replies.
pub(crate) const SCHEMA: &str = include_str!("wire/schema.json");

static PROGRAMS: OnceLock<Vec<&'static Program>> = OnceLock::new();

/// Starts each program, and registers its protocol under the given name. This works once in a
/// process. A program must answer each request within `timeout`. A protocol's step cannot return an
/// error, so any later failure goes to `on_failure`.
pub(crate) fn register(
    programs: Vec<(String, CommandLine)>,
    timeout: Duration,
    on_failure: FailureHandler,
) -> Result<(), NodeError> {
    supervision::start(timeout, on_failure);
    let started = programs.into_iter().map(|(name, command)| Program::start(name, command));
    let started = started.collect::<Result<Vec<_>, _>>().inspect_err(|_| supervision::end_all())?;
    let entries = PROGRAMS.get_or_init(|| started).iter().map(|program| {
        let info = PolicyInfo { name: program.name(), about: &program.declaration().description };
        Entry::with_builder(info, build_policy)
    });
    systems::register_programs(entries.collect());
    Ok(())
}

/// Returns whether [`register`] has been called.
pub(crate) fn are_registered() -> bool {
    PROGRAMS.get().is_some()
}

fn programs() -> impl Iterator<Item = &'static Program> {
    PROGRAMS.get().into_iter().flatten().copied()
}

/// Returns the name of each program's policy, and the words of its command.
pub(crate) fn commands() -> impl Iterator<Item = (&'static str, &'static [String])> {
    programs().map(|program| (program.name(), program.words()))
}

/// Keeps the policy `name` out of [`unused_policies`].
pub(crate) fn mark_as_used(name: &str) {
    for program in programs().filter(|program| program.name() == name) {
        program.identity().mark_as_used();
    }
}

/// Returns the name of the policy if exactly one program is registered.
pub(crate) fn only_policy() -> Option<&'static str> {
    if programs().count() == 1 { programs().next().map(Program::name) } else { None }
}

/// Returns the names of the policies on which no result depends.
pub(crate) fn unused_policies() -> impl Iterator<Item = &'static str> {
    programs().filter(|program| !program.identity().is_used()).map(Program::name)
}

/// Returns a sentence for each type of output that a program has emitted without asking for its answer.
pub(crate) fn describe_unanswered_outputs() -> Vec<String> {
    let mut sentences = Vec::new();
    for program in programs() {
        for UnansweredOutput { output, input } in program.unanswered_outputs() {
            sentences.push(format!(
                "the node `{}` emits `{output}`, but never gets the answer; add \"{input}\" to its `inputs`",
                program.name()
            ));
        }
    }
    sentences
}

/// Completes the search for hidden state in the requests so far. A verdict is worthless before that.
pub(crate) fn audit() -> Result<(), NodeError> {
    programs().try_for_each(Program::audit)
}

/// Completes the search for hidden state, and ends all processes.
pub(crate) fn finish() -> Result<(), NodeError> {
    let result = audit();
    programs().for_each(Program::close);
    supervision::end_all_gently();
    result
}

fn build_policy(name: &'static str, values: &Json) -> Result<Policy, String> {
    let program =
        programs().find(|program| program.name() == name).expect("an entry has its program");
    let defaults = Settings::defaults(program);
    let settings = defaults.with_values(values)?;
    let identity = Some(program.identity());
    Ok(Policy::Registered(RegisteredProtocol::with_defaults::<ExternalNode>(
        name, settings, &defaults, identity,
    )))
}
