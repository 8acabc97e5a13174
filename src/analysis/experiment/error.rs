//! The error for a study that cannot be set up.

use std::fmt;

use crate::scenario::ScenarioError;

/// The reason why a study cannot be set up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StudyError {
    /// The scenario, a variation or a policy name is invalid, or a limit is exceeded.
    Scenario(ScenarioError),
    /// The scenario has no such metric. Holds the unknown name and a hint for the user.
    NoMetric(String, String),
}

impl From<ScenarioError> for StudyError {
    fn from(error: ScenarioError) -> Self {
        Self::Scenario(error)
    }
}

impl fmt::Display for StudyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario(error) => error.fmt(f),
            Self::NoMetric(name, hint) => write!(f, "this scenario has no metric `{name}`; {hint}"),
        }
    }
}

impl std::error::Error for StudyError {}
