//! Converts the errors of the searches of `plan` and `failover` into those of an analysis.

use crate::analysis::error::{AnalysisError, invalid};
use crate::sizing::capacity::candidates::CandidateError;
use crate::sizing::capacity::designs::MissingPrice;
use crate::sizing::cases::CaseError;

impl From<CaseError> for AnalysisError {
    fn from(error: CaseError) -> Self {
        invalid(error)
    }
}

impl From<CandidateError> for AnalysisError {
    fn from(error: CandidateError) -> Self {
        invalid(error)
    }
}

impl From<MissingPrice> for AnalysisError {
    fn from(error: MissingPrice) -> Self {
        invalid(error)
    }
}
