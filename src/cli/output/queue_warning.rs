//! Warns about selection strategies that compare queue lengths to no effect. If faxes cannot queue
//! at another server, a strategy chooses only among servers with an idle line, and their queues are
//! all empty.

use crate::protocol::SelectionStrategy;
use crate::report::format;
use crate::scenario::{Scenario, quoted_list};

/// Returns a warning if any of `policies` compares queues that are always empty. The warning names
/// the setting that lets faxes queue at another server.
pub(in crate::cli) fn for_policies<'r>(
    scenario: &Scenario,
    policies: impl IntoIterator<Item = &'r str>,
) -> Option<String> {
    let is_ineffective = |name: &&str| {
        let Some(policy) = scenario.rules_of(name) else { return false };
        let settings = policy.settings();
        // With `waits-at = "home"`, a fax that finds no idle line waits at its own server.
        let can_queue_at_peer = settings.get("waits-at").is_none_or(|it| it != "home")
            || settings.get("waiting-threshold").is_some_and(|it| it != 0);
        !can_queue_at_peer
            && matches!(
                policy.choose(),
                Some(SelectionStrategy::Policy(it)) if it.compares_queues()
            )
    };
    let affected: Vec<_> =
        policies.into_iter().filter(is_ineffective).map(format::policy_name).collect();
    let affected: Vec<&str> = affected.iter().map(AsRef::as_ref).collect();
    let protocol = affected.first()?.split('/').next()?;
    let verb = if affected.len() == 1 { "compares" } else { "compare" };
    Some(format!(
        "{} {verb} queue lengths (`waiting`) only among servers with an idle line, whose queues are empty; \
         set settings.{protocol}.waits-at=\"shortest-queue\" to let faxes queue at another server",
        quoted_list(&affected)
    ))
}
