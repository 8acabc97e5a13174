//! Exit codes, and the error type that commands return.

use std::fmt::Write as _;
use std::io::{self, ErrorKind};
use std::path::Path;

use super::output::screen::{print_message, with_program_name};
use crate::analysis::AnalysisError;
use crate::analysis::study_store::StoreError;
use crate::scenario::{ScenarioError, shorten_message};

/// A command's exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Exit {
    /// The command succeeded.
    Fine,
    /// A check that the user asked for failed.
    CheckFailed,
    /// The command line or the scenario is invalid.
    Usage,
    /// Two runs that should be identical differed.
    Nondeterminism,
    /// Nothing ran, or the result is vacuous: what was to be checked or measured never occurred.
    Vacuous,
    /// Inconclusive: the budget ran out before there was an answer.
    Undecided,
    /// Output could not be written.
    Unwritable,
    /// The user interrupted the command.
    Interrupted,
}

impl Exit {
    /// All exit statuses, ordered by exit code.
    pub(crate) const ALL: [Self; 8] = [
        Self::Fine,
        Self::CheckFailed,
        Self::Usage,
        Self::Nondeterminism,
        Self::Vacuous,
        Self::Undecided,
        Self::Unwritable,
        Self::Interrupted,
    ];

    /// Returns the process exit code.
    pub(crate) const fn code(self) -> u8 {
        match self {
            Self::Fine => 0,
            Self::CheckFailed => 1,
            Self::Usage => 2,
            Self::Nondeterminism => 3,
            Self::Vacuous => 4,
            Self::Undecided => 5,
            Self::Unwritable => 6,
            Self::Interrupted => 130,
        }
    }

    const fn description(self) -> &'static str {
        match self {
            Self::Fine => "success",
            Self::CheckFailed => "a check failed",
            Self::Usage => "invalid command line or scenario",
            Self::Nondeterminism => "nondeterminism: two runs that should be identical differed",
            Self::Vacuous => "nothing ran, or the result is vacuous",
            Self::Undecided => "inconclusive within the budget",
            Self::Unwritable => "cannot write the output",
            Self::Interrupted => "interrupted",
        }
    }

    /// Formats the exit codes as a paragraph for `--help`.
    pub(crate) fn help() -> String {
        Self::ALL.into_iter().fold("Exit codes:".to_owned(), |mut text, exit| {
            let _ = write!(text, "\n  {:>3}  {}", exit.code(), exit.description());
            text
        })
    }
}

/// A command's error: an exit status and a message for standard error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(super) exit: Exit,
    pub(super) message: String,
}

/// Returns the failure for an invalid command line.
pub(super) fn usage(message: impl std::fmt::Display) -> Failure {
    Failure::new(Exit::Usage, message)
}

impl Failure {
    /// Creates a failure with the status `exit`. `message` is a sentence without a final full stop.
    pub(crate) fn new(exit: Exit, message: impl std::fmt::Display) -> Self {
        Self { exit, message: shorten_message(format!("error: {message}")) }
    }

    /// Like [`Self::new`], for an answer that has an exit status but is no error, such as a missed
    /// target.
    pub(super) fn result(exit: Exit, message: impl std::fmt::Display) -> Self {
        Self { exit, message: format!("result: {message}") }
    }

    /// Names the option that the user `typed` instead of the one that it `stands_for`.
    pub(super) fn with_option_name(self, stands_for: &str, typed: &str) -> Self {
        Self { message: self.message.replace(stands_for, typed), ..self }
    }

    /// Like [`Self::new`], for a message that limits its own quotations.
    pub(super) fn unshortened(exit: Exit, message: impl std::fmt::Display) -> Self {
        Self { exit, message: format!("error: {message}") }
    }

    /// Creates the failure for an interruption by the user.
    pub(crate) fn interrupted() -> Self {
        Self { exit: Exit::Interrupted, message: "interrupted".to_owned() }
    }

    /// Creates the failure for an interruption by the user, with a `message` that adds details,
    /// such as how far the command got.
    pub(crate) fn interrupted_with(message: impl std::fmt::Display) -> Self {
        Self { exit: Exit::Interrupted, message: format!("interrupted; {message}") }
    }

    /// Creates a failure without a message, for an error that has already been reported.
    pub(crate) fn silent(exit: Exit) -> Self {
        Self { exit, message: String::new() }
    }

    /// Creates the failure for an `error` in writing to `path`.
    pub(crate) fn writing(path: &Path, error: impl std::error::Error) -> Self {
        let error = error.to_string();
        // Windows cannot replace a file that another program, such as a spreadsheet, has open.
        // Error 5 is `ERROR_ACCESS_DENIED`, and 32 is `ERROR_SHARING_VIOLATION`.
        let is_in_use =
            ["(os error 5)", "(os error 32)"].iter().any(|suffix| error.ends_with(suffix));
        let hint = if cfg!(windows) && is_in_use {
            "; close it if it is open in another program"
        } else {
            ""
        };
        let message = format_args!("cannot write {}: {error}{hint}", path.display());
        Self::new(Exit::Unwritable, message)
    }

    /// Creates the failure for an `error` in writing to standard output. A broken pipe ends the
    /// command silently and successfully.
    pub(crate) fn printing(error: &io::Error) -> Self {
        if error.kind() == ErrorKind::BrokenPipe {
            return Self { exit: Exit::Fine, message: String::new() };
        }
        let message = format_args!("cannot write to standard output: {error}");
        Self::new(Exit::Unwritable, message)
    }

    pub(super) const fn exit(&self) -> Exit {
        self.exit
    }

    /// Returns whether the only problem is that the reader of standard output closed the pipe.
    pub(crate) fn is_broken_pipe(&self) -> bool {
        // Only a broken pipe produces a failure with the success status.
        self.exit == Exit::Fine
    }

    /// Prints the message to standard error, ignoring write errors, and returns the exit status.
    pub(crate) fn report(self) -> Exit {
        if !self.message.is_empty() {
            print_message(&with_program_name(&self.message));
        }
        self.exit
    }
}

impl From<ScenarioError> for Failure {
    /// Omits the `error:` prefix: the message starts with its source location, so that editors can
    /// jump to it.
    fn from(error: ScenarioError) -> Self {
        Self { exit: Exit::Usage, message: error.to_full_text() }
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        AnalysisError::from(error).into()
    }
}

impl From<AnalysisError> for Failure {
    fn from(error: AnalysisError) -> Self {
        match error {
            AnalysisError::Scenario(error) => error.into(),
            AnalysisError::InvalidRequest(_) | AnalysisError::LimitExceeded(_) => usage(error),
            AnalysisError::Vacuous(_) => Self::new(Exit::Vacuous, error),
            AnalysisError::Incomplete(_) => Self::new(Exit::Undecided, error),
            AnalysisError::Cancelled(status) if status.is_empty() => Self::interrupted(),
            AnalysisError::Cancelled(status) => Self::interrupted_with(status),
            AnalysisError::Unwritable(path, error) => Self::writing(&path, error),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_lists_every_code_once() {
        let help = Exit::help();
        assert_eq!(help.lines().count(), Exit::ALL.len() + 1);
        assert!(help.contains("\n    0  success\n"), "{help}");
        assert!(help.ends_with("\n  130  interrupted"), "{help}");
    }

    #[test]
    fn codes_are_distinct_and_sorted() {
        let codes = Exit::ALL.map(Exit::code);
        assert!(codes.is_sorted_by(|a, b| a < b), "{codes:?}");
    }

    #[test]
    fn broken_pipe_is_not_an_error() {
        let broken_pipe = Failure::printing(&io::Error::from(ErrorKind::BrokenPipe));
        assert_eq!((broken_pipe.exit, broken_pipe.message.as_str()), (Exit::Fine, ""));
        let disk_full = Failure::printing(&io::Error::from(ErrorKind::StorageFull));
        assert_eq!(disk_full.exit, Exit::Unwritable);
    }
}
