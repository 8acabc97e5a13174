//! The ways in which a node's program can fail, and the report of such a failure.

use std::fmt;
use std::io;
use std::time::Duration;

use serde_json::Value as Json;

/// The most characters of a request or reply that an error quotes.
const MAX_QUOTED_CHARS: usize = 2_000;
/// The number of lines of standard error that an error quotes.
const MAX_STDERR_LINES: usize = 20;

/// A program's failure. The text continues "the node ...".
#[derive(Debug, thiserror::Error)]
pub(super) enum Problem {
    #[error("cannot be started: {0}")]
    CannotStart(io::Error),
    #[error("ended without a reply ({0})")]
    Ended(String),
    #[error(
        "did not reply within {} s; end each reply with a newline and flush it, or raise --node-timeout",
        .0.as_secs_f64()
    )]
    Timeout(Duration),
    #[error("printed more than {0} MB in one line")]
    Flood(u64),
    #[error("printed a line that is not JSON: {0}; print anything else to standard error")]
    NotJson(serde_json::Error),
    #[error(
        "printed a line that is not the reply to request {0}; copy `id` from the request, and print \
         exactly one line for it"
    )]
    WrongId(u64),
    #[error("sent an invalid reply: {0}")]
    InvalidReply(String),
    #[error(
        "answered one request in two ways, so it keeps hidden state; keep everything in `state`, and \
         use no clock, random numbers or order of sets"
    )]
    HiddenState {
        /// The second process's reply or error.
        second_reply: String,
    },
    #[error("was changed while it was in use; run the command again")]
    Changed,
    #[error("asked for something impossible, in this reply or an earlier one: {0}")]
    Impossible(String),
}

/// The end of a process in a step, which a new process repeats.
pub(super) struct Exception {
    pub(super) status: String,
    /// The output of the process in that step.
    pub(super) stderr: String,
}

impl Exception {
    /// Returns one line. Runtimes indent a stack trace, and name the exception before or after it.
    pub(super) fn summary(&self) -> String {
        let mut unindented =
            self.stderr.lines().filter(|line| line.starts_with(char::is_alphabetic));
        let names_error =
            |line: &&str| ["Error", "Exception", "panic"].iter().any(|word| line.contains(word));
        let line = unindented.clone().rfind(names_error).or(unindented.next_back());
        format!("the node ended with {}", printable(line.unwrap_or(&self.status)))
    }
}

/// The failure of a program, with what is needed to reproduce it.
#[derive(Debug)]
pub(crate) struct NodeError(pub(super) Box<Report>);

#[derive(Debug)]
pub(super) struct Report {
    /// The name of the policy, and the command of its program.
    pub(super) node: String,
    pub(super) problem: Problem,
    pub(super) request: Option<String>,
    pub(super) reply: Option<String>,
    /// The end of the process's standard error.
    pub(super) stderr: String,
}

impl NodeError {
    pub(crate) const fn is_nondeterminism(&self) -> bool {
        matches!(self.0.problem, Problem::HiddenState { .. })
    }
}

impl fmt::Display for NodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Report { node, problem, request, reply, stderr } = &*self.0;
        write!(f, "the node {node} {}", printable(&problem.to_string()))?;
        let parsed = request.as_deref().and_then(|text| serde_json::from_str::<Json>(text).ok());
        let input = parsed.and_then(|request| Some(request.get("input")?.to_string()));
        let second_reply = match problem {
            Problem::HiddenState { second_reply } => Some(second_reply),
            _ => None,
        };
        let quotations = [
            ("input", input.as_ref()),
            ("request", request.as_ref()),
            ("reply", reply.as_ref()),
            ("repeated", second_reply),
        ];
        for (label, text) in quotations {
            if let Some(text) = text {
                write!(f, "\n  {label:9} {}", printable(text.trim_end()))?;
            }
        }
        let mut label = "stderr";
        for line in last_lines(stderr) {
            write!(f, "\n  {:9} {line}", std::mem::take(&mut label))?;
        }
        Ok(())
    }
}

impl std::error::Error for NodeError {}

/// Returns the end of a program's standard error, ready to print.
pub(super) fn last_lines(stderr: &str) -> impl Iterator<Item = String> {
    let lines = stderr.trim_end().lines();
    lines.clone().skip(lines.count().saturating_sub(MAX_STDERR_LINES)).map(printable)
}

/// Shortens a program's text, and replaces the control characters that a terminal would obey.
pub(super) fn printable(text: &str) -> String {
    let mut chars = text.chars().map(|char| if char.is_control() { ' ' } else { char });
    let start: String = chars.by_ref().take(MAX_QUOTED_CHARS).collect();
    if chars.next().is_some() { start + " ..." } else { start }
}
