//! The capacity check and the recommended changes of `faxsim failover`.

use super::capacity::{CapacityPlan, TargetResult};
use super::proposal::Proposal;

#[derive(Clone, Debug)]
pub(crate) struct Decision {
    /// `None` if the proposal gives the numbers of lines and channels, if the site has no single such
    /// number, or if the targets apply only to outages.
    pub(crate) capacity: Option<CapacityCheck>,
    pub(crate) proposal: Proposal,
    /// The path of the file with all changes.
    pub(crate) file: String,
    /// The options with which the analysis of that file confirms the proposal, unless every chosen
    /// part is assumed to be redundant.
    pub(crate) options: Option<Vec<String>>,
}

/// The answer of `faxsim plan` for the site without failures.
#[derive(Clone, Debug)]
pub(crate) struct CapacityCheck {
    pub(crate) plan: CapacityPlan,
    /// The number of default targets that follow the user's in `plan`.
    pub(crate) added_target_count: usize,
}

impl CapacityCheck {
    pub(crate) fn added_targets(&self) -> &[TargetResult] {
        let targets = &self.plan.situations[0].at_current_capacity.targets;
        &targets[targets.len() - self.added_target_count..]
    }
}
