//! The effects that the simulation models and the formulas ignore.

use super::load::{BusyHourLoad, splitter};
use super::{has_redials, traffic_directions};
use crate::base::units::Span;
use crate::scenario::{Routing, Scenario, Traffic};
use crate::sizing::capacity::resource::SizedResource;

/// Returns the effects in `scenario` that the Erlang formulas ignore.
pub(super) fn ignored_effects(
    scenario: &Scenario,
    resource: &SizedResource,
    load: &BusyHourLoad,
) -> Vec<&'static str> {
    let [has_outgoing, has_incoming] = traffic_directions(scenario);
    let counts_drops = scenario.has_trunk_errors();
    let calls_can_fail = scenario.facsimiles.iter().any(|remote| {
        remote.busy + remote.no_answer > 0.0
            || !counts_drops && remote.fails_before_page + remote.fails_in_page > 0.0
    });
    let behaviours: Vec<_> =
        (0..scenario.servers.len()).map(|server| scenario.behaviour_of(server.into())).collect();
    let has_single_numbers = scenario.facsimiles.iter().any(|remote| remote.lines == 1);
    let trunk = match resource {
        SizedResource::Channels(trunk) => Some(&scenario.trunks[*trunk]),
        _ => None,
    };
    let effects = [
        (
            has_incoming && splits_calls(scenario, &[Routing::RoundRobin, Routing::Weighted]),
            "the even spacing of calls that take turns",
        ),
        (
            has_incoming && splits_calls(scenario, &[Routing::LeastBusy]),
            "least-busy routing to a full server",
        ),
        (
            has_outgoing
                && has_single_numbers
                && behaviours.iter().any(|server| server.faxes_per_call > 1),
            "faxes that share a call",
        ),
        (
            has_outgoing
                && has_incoming
                && behaviours
                    .iter()
                    .any(|server| server.turnaround.after_sending.duration > Span::ZERO),
            "lines that answer no caller after sending",
        ),
        (has_outgoing && has_incoming, "the priority of queued faxes over callers"),
        (scenario.traffic.iter().any(has_redials), "redials by blocked callers"),
        (
            calls_can_fail,
            if counts_drops { "busy and unanswered calls" } else { "retries of failed calls" },
        ),
        (
            scenario.traffic.iter().any(has_extra_logged_calls),
            "the failed and shared calls in the log",
        ),
        (
            scenario.active_traffic().any(|traffic| traffic.batch.mean() > 1.0),
            "faxes that arrive in batches",
        ),
        (scenario.has_faults(), "the faults in the scenario"),
        (trunk.is_none() && !scenario.trunks.is_empty(), "the limit on channels"),
        (trunk.is_some() && scenario.trunks.len() > 1, "the overflow between trunks"),
        (
            trunk.is_some_and(|trunk| trunk.incoming_only + trunk.outgoing_only > 0),
            "channels reserved for one direction",
        ),
        (scenario.incoming_only_lines() > 0, "lines reserved for callers"),
        (load.has_partial_access, "calls that can use only some of the pooled servers"),
        (load.has_other_calls, "the other servers"),
    ];
    effects
        .into_iter()
        .filter(|(is_present, _)| *is_present)
        .map(|(_, description)| description)
        .collect()
}

/// Returns whether a load balancer without overflow uses one of `routings`.
fn splits_calls(scenario: &Scenario, routings: &[Routing]) -> bool {
    (0..scenario.clients.len())
        .filter_map(|client| splitter(scenario, client))
        .any(|balancer| routings.contains(&balancer.routing))
}

fn has_extra_logged_calls(traffic: &Traffic) -> bool {
    traffic
        .logged_calls()
        .values()
        .any(|calls| !calls.failed.is_empty() || calls.preceding.is_some())
}
