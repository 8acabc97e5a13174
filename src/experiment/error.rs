//! The error for a study that cannot be set up.

use std::fmt;

use crate::scenario::ScenarioError;

/// Why a study can't be made.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// Something is wrong with the scenario, a variation or the rules' name.
    Scenario(ScenarioError),
    /// The scenario's runs have no metric of this name; what may have been meant.
    NoMetric(String, String),
}

impl From<ScenarioError> for Trouble {
    fn from(problem: ScenarioError) -> Self {
        Self::Scenario(problem)
    }
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario(problem) => problem.fmt(f),
            Self::NoMetric(name, hint) => write!(f, "this scenario has no metric `{name}`; {hint}"),
        }
    }
}

impl std::error::Error for Trouble {}
