//! Warns about a policy whose availability cannot be told from what it declares.

use crate::scenario::sections::root::Scenario;

impl Scenario {
    /// Returns a warning if the availability under the scenario's policy may be too high.
    pub(crate) fn availability_warning(&self) -> Option<String> {
        let rules = self.rules_of(self.rules).filter(|_| self.servers.len() > 1)?;
        let (name, assumptions) = (rules.name(), rules.assumptions());
        if assumptions.declared_load_sharing().is_none() {
            return Some(format!(
                "The protocol `{name}` does not declare which peers its servers try, so availability, \
                 downtime and single points of failure assume that every working peer helps, and \
                 may be too optimistic. Set `load_sharing` in its `Protocol::assumptions`, or in its \
                 reply to `hello`."
            ));
        }
        matches!(assumptions.heartbeat, Some((_, 1))).then(|| {
            format!(
                "With `misses = 1`, `{name}` suspects a peer whenever a heartbeat is due. Its calls to \
                 check on them can take all lines, which availability does not show. Use 2 or more."
            )
        })
    }
}
