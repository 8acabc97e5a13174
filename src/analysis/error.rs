//! The reasons why an analysis has no result.

use std::fmt::Display;
use std::io;
use std::path::PathBuf;

use crate::analysis::experiment::StudyError;
use crate::analysis::study_store::StoreError;
use crate::scenario::ScenarioError;
use crate::simulation::RunStopped;

/// The reason why an analysis has no result. A missed target is a result, and no error. Messages name
/// the parts of a request by their command-line options.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AnalysisError {
    /// The scenario, or a variation of it, is invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    /// The request does not fit the scenario.
    #[error("{0}")]
    InvalidRequest(String),
    /// The runs give no value for the requested metrics or targets.
    #[error("{0}")]
    Vacuous(String),
    /// The runs are too few or too short.
    #[error("{0}")]
    Incomplete(String),
    /// A run exceeded one of the [limits](crate::scenario::limits::all).
    #[error(transparent)]
    LimitExceeded(ScenarioError),
    /// The analysis was cancelled. The text, if any, says how far it got.
    #[error("the analysis was cancelled")]
    Cancelled(String),
    /// Finished runs could not be written to this path.
    #[error("cannot write {}: {}", .0.display(), .1)]
    Unwritable(PathBuf, io::Error),
}

pub(crate) fn invalid(message: impl Display) -> AnalysisError {
    AnalysisError::InvalidRequest(message.to_string())
}

impl AnalysisError {
    pub(crate) fn vacuous(message: impl Display) -> Self {
        Self::Vacuous(message.to_string())
    }

    pub(crate) fn incomplete(message: impl Display) -> Self {
        Self::Incomplete(message.to_string())
    }
}

impl From<RunStopped> for AnalysisError {
    fn from(stopped: RunStopped) -> Self {
        stopped.into_limit_error().map_or(Self::Cancelled(String::new()), Self::LimitExceeded)
    }
}

impl From<StoreError> for AnalysisError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Read { path, error } => {
                invalid(format_args!("cannot read {}: {error}", path.display()))
            }
            StoreError::Write { path, error } => Self::Unwritable(path, io::Error::other(error)),
            StoreError::Unusable(message) => invalid(message),
        }
    }
}

impl From<StudyError> for AnalysisError {
    fn from(error: StudyError) -> Self {
        match error {
            StudyError::Scenario(error) => error.into(),
            StudyError::NoMetric(..) => invalid(error),
        }
    }
}
