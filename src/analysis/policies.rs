//! Checks the policies that a request names.

use crate::analysis::error::{AnalysisError, invalid};
use crate::base::words::by_count;
use crate::node::systems::BUILT_IN_POLICIES;
use crate::protocol::SelectionStrategy;
use crate::scenario::{self, Scenario, hint, quoted_list};

/// Returns a warning if any of `policies` compares queues that are always empty. The warning names
/// the setting that lets faxes queue at another server. Without it, a strategy chooses only among
/// servers with an idle line.
pub(crate) fn queue_warning<'r>(
    scenario: &Scenario,
    policies: impl IntoIterator<Item = &'r str>,
) -> Option<String> {
    let is_ineffective = |name: &&str| {
        let Some(policy) = scenario.policy_named(name) else { return false };
        let settings = policy.settings();
        // With `waits-at = "home"`, a fax that finds no idle line waits at its own server.
        let can_queue_at_peer = settings.get("waits-at").is_none_or(|place| place != "home")
            || settings.get("waiting-threshold").is_some_and(|threshold| threshold != 0);
        !can_queue_at_peer
            && matches!(
                policy.choose(),
                Some(SelectionStrategy::Policy(ranking)) if ranking.compares_queues()
            )
    };
    let affected: Vec<_> = policies.into_iter().filter(is_ineffective).collect();
    let protocol = affected.first()?.split('/').next()?;
    let verb = by_count(affected.len(), "compares", "compare");
    Some(format!(
        "{} {verb} queue lengths (`waiting`) only among servers with an idle line, whose queues are empty; \
         set settings.{protocol}.waits-at=\"shortest-queue\" to let faxes queue at another server",
        quoted_list(&affected)
    ))
}

/// Returns `names` with every built-in policy in place of `all`, unless `scenario` has a policy of that name.
/// Those that are also named keep their own place.
pub(crate) fn expand_all(names: &[String], scenario: &Scenario) -> Vec<String> {
    const ALL: &str = "all";
    let is_named =
        |policy: &str| names.iter().any(|name| scenario::canonical_policy_name(name) == policy);
    let mut expanded = Vec::new();
    for name in names {
        if name == ALL && !scenario.policy_names().contains(&ALL) {
            let built_in = BUILT_IN_POLICIES.iter().map(|policy| policy.name);
            expanded.extend(built_in.filter(|policy| !is_named(policy)).map(str::to_owned));
        } else {
            expanded.push(name.clone());
        }
    }
    expanded
}

/// Returns the canonical name of the policy `name`, which the user gave for the command-line
/// `option`. Fails if `scenario` has no such policy.
///
/// A name may have the form `protocol/strategy`. `define_hint` explains how to define a selection
/// strategy. The error may include it if the protocol is `patent` or `hardened`, where only the
/// strategy can be at fault.
pub(crate) fn resolve(
    option: &str,
    name: &str,
    scenario: &Scenario,
    define_hint: &str,
) -> Result<&'static str, AnalysisError> {
    let known = scenario.policy_names();
    let canonical = scenario::canonical_policy_name(name);
    known.iter().find(|policy| **policy == canonical).copied().ok_or_else(|| {
        let fallback_hint = || match canonical.split_once('/') {
            Some(("patent" | "hardened", _)) => define_hint.to_owned(),
            _ => format!("choose from {}", quoted_list(&known)),
        };
        let message = format!(
            "{option} {name}: there is no such policy; {}",
            hint(name, &known, fallback_hint)
        );
        invalid(scenario::with_node_hint(message, name))
    })
}
