//! A word about policies that compare queues, where faxes may not join the queue of another server.

use crate::protocol::SelectionStrategy;
use crate::report::format;
use crate::scenario::{Scenario, quoted_list};

/// Says of such rules why they are all alike, and which key lets faxes wait elsewhere.
pub(super) fn none_is_joined<'r>(
    scenario: &Scenario,
    rules: impl IntoIterator<Item = &'r str>,
) -> Option<String> {
    let in_vain = |name: &&str| {
        let Some(rules) = scenario.rules_of(name) else { return false };
        let settings = rules.settings();
        let joins = settings.get("waits-at").is_none_or(|it| it != "home")
            || settings.get("waiting-threshold").is_some_and(|it| it != 0);
        !joins
            && matches!(rules.choose(), Some(SelectionStrategy::Policy(it)) if it.compares_queues())
    };
    let those: Vec<_> = rules.into_iter().filter(in_vain).map(format::policy_name).collect();
    let those: Vec<&str> = those.iter().map(AsRef::as_ref).collect();
    let system = those.first()?.split('/').next()?;
    let compare = if those.len() == 1 { "compares" } else { "compare" };
    Some(format!(
        "{} {compare} queue lengths (`waiting`) only among servers with an idle line, whose queues are empty; \
         set settings.{system}.waits-at=\"shortest-queue\" to let faxes queue at another server",
        quoted_list(&those)
    ))
}
