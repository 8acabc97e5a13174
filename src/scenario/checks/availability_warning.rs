//! Warns about a policy whose availability cannot be told from what it declares.

use crate::node::systems::Policy;
use crate::scenario::sections::root::Scenario;

impl Scenario {
    /// Returns a warning for any result that reports availability, if that may be too high.
    pub(crate) fn availability_warning(&self) -> Option<String> {
        let policy = self.policy_with_peers()?;
        policy.assumptions().declared_load_sharing().is_none().then(|| {
            format!(
                "The protocol `{}` does not declare which peers its servers try, so availability, \
                 downtime and single points of failure assume that every working peer helps, and \
                 may be too optimistic. Set `load_sharing` in its `Protocol::assumptions`, or in its \
                 reply to `hello`.",
                policy.name()
            )
        })
    }

    /// Returns a warning if the failure detector of the scenario's policy has no slack.
    pub(crate) fn heartbeat_warning(&self) -> Option<String> {
        let policy = self.policy_with_peers()?;
        matches!(policy.assumptions().heartbeat, Some((_, 1))).then(|| {
            format!(
                "With `misses = 1`, `{}` suspects a peer whenever a heartbeat is due. Its calls to \
                 check on them can take all lines, which availability does not show. Use 2 or more.",
                policy.name()
            )
        })
    }

    fn policy_with_peers(&self) -> Option<Policy> {
        if self.servers.len() > 1 { self.policy_named(self.policy) } else { None }
    }
}
