//! The recommended changes of `faxsim failover`.

use super::proposal::Proposal;

#[derive(Clone, Debug)]
pub(crate) struct Decision {
    pub(crate) proposal: Proposal,
    /// The path of the file with all changes.
    pub(crate) file: String,
    /// The options with which the analysis of that file confirms the proposal, unless every chosen
    /// part is assumed to be redundant.
    pub(crate) options: Option<Vec<String>>,
}
