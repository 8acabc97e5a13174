//! The remedies of model revision 5 and before, in the order in which their cases are numbered.

use super::{
    HARDENED, Remedy, WITH_HARDENED, can_fail_over, copy_option, faster_rerouting, more_channels,
    more_lines, one_more_server, policy_changes, stranded_trunks, t38_redundancy,
};
use crate::ids::parts::Part;
use crate::scenario::LoadedScenario;
use crate::sizing::failures::selection::Failure;
use crate::sizing::released::CaseRules;

pub(in crate::sizing::released) fn propose(
    loaded: &LoadedScenario,
    failure: &Failure,
    rules: CaseRules,
) -> Vec<Remedy> {
    let (scenario, parts) = (&loaded.scenario, &failure.parts);
    let is_failed = |index: &usize| parts.iter().any(|part| part.server() == Some((*index).into()));
    let servers: Vec<_> = (0..scenario.servers.len()).filter(is_failed).collect();
    let is_failed = |index: &usize| parts.contains(&Part::Trunk((*index).into()));
    let trunks: Vec<_> = (0..scenario.trunks.len()).filter(is_failed).collect();
    let has_survivors = scenario.servers.len() > servers.len().max(1);
    let can_fail_over = can_fail_over(scenario, failure);
    let has_route = |index: usize| {
        let mut own_trunks = scenario.trunks_of(index.into()).peekable();
        own_trunks.peek().is_none() || own_trunks.any(|trunk| !trunks.contains(&trunk.index()))
    };
    // A new part must not share the failure.
    let avoided = (rules != CaseRules::Revision4).then_some(failure);
    let mut remedies = Vec::new();
    if has_survivors && (0..scenario.servers.len()).any(has_route) {
        remedies.extend(policy_changes(scenario, parts));
    }
    if can_fail_over {
        remedies.extend(has_survivors.then(|| more_lines(loaded, &servers, failure)));
        if trunks.is_empty() {
            remedies.extend(more_channels(scenario, &stranded_trunks(scenario, &servers)));
        }
        remedies.push(one_more_server(loaded, servers[0], avoided));
        remedies = remedies.into_iter().map(|remedy| remedy.with_failover(scenario)).collect();
        if has_survivors && !scenario.failover {
            remedies.insert(0, Remedy::failover());
        }
    } else if let (Some(&server), false) = (servers.first(), has_survivors) {
        let mut remedy = one_more_server(loaded, server, avoided);
        remedy.description += WITH_HARDENED;
        remedy.set.push(HARDENED.to_owned());
        remedies.push(remedy);
    }
    if let Some(&trunk) = trunks.first() {
        let copy = copy_option(loaded, "trunks", &scenario.trunks[trunk].name, "backup", &[]);
        let description = if scenario.trunks.len() == 1 { "a second" } else { "one more" };
        remedies.push(Remedy::new(&format!("{description} trunk"), vec![copy]));
        remedies.extend(more_channels(scenario, &trunks));
        if can_fail_over && avoided.is_some() {
            // A new server may have no working trunk, and a new trunk no working server.
            let mut both = one_more_server(loaded, servers[0], avoided);
            both.description = format!("{} and {description} trunk", both.description);
            let name = &scenario.trunks[trunk].name;
            both.set.push(copy_option(loaded, "trunks", name, "backup", &["servers"]));
            remedies.push(both.with_failover(scenario));
        }
    }
    remedies.extend(faster_rerouting(scenario, &servers, &trunks));
    remedies.extend(t38_redundancy(scenario, &trunks));
    for part in parts.iter().filter(|part| matches!(part, Part::Bridge(_))) {
        let copy = copy_option(loaded, "bridges", part.owner(scenario), "backup", &[]);
        remedies.push(Remedy::new("a second bridge", vec![copy]));
    }
    remedies
}
