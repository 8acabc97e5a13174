//! Converts the errors of the searches of `plan` and `failover` into those of an analysis.

use crate::analysis::error::{AnalysisError, invalid};
use crate::sizing::capacity::candidates::CandidateError;
use crate::sizing::cases::CaseError;

impl From<CaseError> for AnalysisError {
    fn from(error: CaseError) -> Self {
        invalid(error)
    }
}

impl From<CandidateError> for AnalysisError {
    fn from(error: CandidateError) -> Self {
        match *error.cause {
            // The error of a scenario names its place in the file, and the option that caused it.
            CaseError::Scenario(cause) if error.options.len() == 1 => cause.into(),
            _ => invalid(error),
        }
    }
}
