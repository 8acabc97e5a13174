//! How a command ends: the exit codes, and what is said when it doesn't end well. Never knows what
//! a command does.

use std::fmt::Write as _;
use std::io::{self, ErrorKind, Write};
use std::path::Path;

use super::screen::in_own_name;
use crate::scenario::ScenarioError;
use crate::study_store::StoreError;

/// How a command ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// It did what it was asked to do.
    Fine,
    /// A check that the user asked for failed.
    CheckFailed,
    /// The command line or the scenario is wrong.
    Usage,
    /// Two runs that had to be the same were not.
    Nondeterminism,
    /// Nothing ran, or what ran says nothing.
    Vacuous,
    /// The budget was used up before there was an answer.
    Undecided,
    /// Output could not be written.
    Unwritable,
    /// The user interrupted it.
    Interrupted,
}

impl Exit {
    /// Every way to end, by exit code.
    pub const ALL: [Self; 8] = [
        Self::Fine,
        Self::CheckFailed,
        Self::Usage,
        Self::Nondeterminism,
        Self::Vacuous,
        Self::Undecided,
        Self::Unwritable,
        Self::Interrupted,
    ];

    /// The exit code.
    pub const fn code(self) -> u8 {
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

    const fn meaning(self) -> &'static str {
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

    /// The exit codes as a paragraph of `--help`.
    pub fn help() -> String {
        Self::ALL.into_iter().fold("Exit codes:".to_owned(), |mut text, exit| {
            let _ = write!(text, "\n  {:>3}  {}", exit.code(), exit.meaning());
            text
        })
    }
}

/// Why a command did not do what it was asked to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    exit: Exit,
    message: String,
}

/// The failure for an invalid command line.
pub(super) fn usage(message: impl std::fmt::Display) -> Failure {
    Failure::new(Exit::Usage, message)
}

impl Failure {
    /// Ends with `exit` and says why, in a sentence without a full stop.
    pub fn new(exit: Exit, message: impl std::fmt::Display) -> Self {
        Self { exit, message: format!("error: {message}") }
    }

    /// The user interrupted it.
    pub fn interrupted() -> Self {
        Self { exit: Exit::Interrupted, message: "interrupted".to_owned() }
    }

    /// The user interrupted it; what comes of that is said, too.
    pub fn interrupted_with(message: impl std::fmt::Display) -> Self {
        Self { exit: Exit::Interrupted, message: format!("interrupted; {message}") }
    }

    /// Ends with `exit`; why has been said.
    pub fn said(exit: Exit) -> Self {
        Self { exit, message: String::new() }
    }

    /// `path` can't be written.
    pub fn writing(path: &Path, error: impl std::error::Error) -> Self {
        let error = error.to_string();
        // Windows lets nobody replace a file that is open in a spreadsheet: ERROR_ACCESS_DENIED, ERROR_SHARING_VIOLATION.
        let is_in_use = ["(os error 5)", "(os error 32)"].iter().any(|end| error.ends_with(end));
        let hint = if cfg!(windows) && is_in_use {
            "; close it if it is open in another program"
        } else {
            ""
        };
        let message = format_args!("cannot write {}: {error}{hint}", path.display());
        Self::new(Exit::Unwritable, message)
    }

    /// Standard output can't be written. A reader who has gone has seen enough: that is fine.
    pub fn printing(error: &io::Error) -> Self {
        if error.kind() == ErrorKind::BrokenPipe {
            return Self { exit: Exit::Fine, message: String::new() };
        }
        let message = format_args!("cannot write to standard output: {error}");
        Self::new(Exit::Unwritable, message)
    }

    /// Whether all that happened is that the reader of standard output has gone.
    pub fn is_reader_gone(&self) -> bool {
        self.exit == Exit::Fine
    }

    /// Says why on standard error, as far as that can be written, and how to end.
    pub fn say(self) -> Exit {
        if !self.message.is_empty() {
            let _ = writeln!(io::stderr(), "{}", in_own_name(&self.message));
        }
        self.exit
    }
}

impl From<ScenarioError> for Failure {
    /// A problem begins with the place where it is, so that editors find it.
    fn from(problem: ScenarioError) -> Self {
        Self { exit: Exit::Usage, message: problem.to_string() }
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Read { path, error } => {
                Self::new(Exit::Usage, format_args!("cannot read {}: {error}", path.display()))
            }
            StoreError::Write { path, error } => Self::writing(&path, &*error),
            StoreError::Unusable(message) => Self::new(Exit::Usage, message),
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
    fn codes_differ() {
        let codes = Exit::ALL.map(Exit::code);
        assert!(codes.is_sorted_by(|a, b| a < b), "{codes:?}");
    }

    #[test]
    fn a_reader_who_has_gone_is_no_error() {
        let gone = Failure::printing(&io::Error::from(ErrorKind::BrokenPipe));
        assert_eq!((gone.exit, gone.message.as_str()), (Exit::Fine, ""));
        let full = Failure::printing(&io::Error::from(ErrorKind::StorageFull));
        assert_eq!(full.exit, Exit::Unwritable);
    }
}
