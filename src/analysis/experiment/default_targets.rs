//! The targets that apply if the user gives none. Each applies only if the scenario has such traffic.

use crate::base::units::Span;
use crate::record::events::Direction;
use crate::record::metrics::BLOCKED_VOICE;
use crate::scenario::{Scenario, Traffic};

const ANSWERED: &str = "calls.incoming.answered.busiest_hour >= 99 %";
const ON_TIME: &str = ">= 95 %";

/// The blocking probability that voice calls may have. Callers of a fax number get the same.
pub(crate) const VOICE_BLOCKING: f64 = 0.01;

/// Returns all default targets: incoming calls are answered, and the faxes of each direction arrive in time.
pub(crate) fn default_targets(scenario: &Scenario) -> Vec<String> {
    [
        capacity_targets(scenario, Direction::Incoming),
        capacity_targets(scenario, Direction::Outgoing),
        on_time_targets(scenario, Direction::Incoming),
        on_time_targets(scenario, Direction::Internal),
    ]
    .concat()
}

/// Returns the metric for the blocked calls of each trunk that has `other-traffic`.
pub(crate) fn voice_metrics(scenario: &Scenario) -> Vec<String> {
    let trunks = scenario.trunks.iter().filter(|trunk| trunk.peak_other_erlangs() > 0.0);
    trunks.map(|trunk| format!("{}{BLOCKED_VOICE}", trunk.name)).collect()
}

/// Returns the `stated` targets, and the default one of each `deadline` whose source has no time limit there.
pub(crate) fn with_deadline_targets(stated: &[String], scenario: &Scenario) -> Vec<String> {
    let mut targets = stated.to_vec();
    let defaults = default_targets(scenario);
    for traffic in scenario.active_traffic().filter(|traffic| traffic.deadline.is_some()) {
        let limits_source = |target: &&String| {
            target.trim_start().split('.').next() == Some(&traffic.name)
                && target.contains(".within(")
        };
        if !stated.iter().any(|target| limits_source(&target)) {
            targets.extend(defaults.iter().filter(limits_source).cloned());
        }
    }
    targets
}

/// Returns the default targets that too few lines for `direction` would miss.
pub(crate) fn capacity_targets(scenario: &Scenario, direction: Direction) -> Vec<String> {
    match direction {
        Direction::Incoming => {
            sources_of(scenario, direction).take(1).map(|_| ANSWERED.to_owned()).collect()
        }
        Direction::Outgoing | Direction::Internal => on_time_targets(scenario, direction),
    }
}

fn sources_of(scenario: &Scenario, direction: Direction) -> impl Iterator<Item = &Traffic> {
    scenario.active_traffic().filter(move |traffic| traffic.directions().contains(&direction))
}

/// Returns one target for `direction`, or one for each of its sources if any has a deadline.
fn on_time_targets(scenario: &Scenario, direction: Direction) -> Vec<String> {
    let default = match direction {
        Direction::Outgoing => Some(Span::from_secs(600)),
        Direction::Incoming => Some(Span::from_secs(3_600)),
        Direction::Internal => None,
    };
    let mut sources: Vec<_> = sources_of(scenario, direction).collect();
    if sources.iter().all(|traffic| traffic.deadline.is_none()) {
        let default = default.filter(|_| !sources.is_empty());
        return Vec::from_iter(
            default.map(|limit| format!("{}.within({limit}) {ON_TIME}", direction.name())),
        );
    }
    // A broadcast has its target among the outgoing faxes.
    sources.retain(|traffic| direction != Direction::Internal || traffic.directions().len() == 1);
    let target = |traffic: &Traffic| {
        let limit = traffic.deadline.or(default)?;
        Some(format!("{} {ON_TIME}", on_time_metric(traffic, direction, limit)))
    };
    sources.into_iter().filter_map(target).collect()
}

/// Returns the metric for the faxes of `traffic` in `direction` that arrive within `limit`.
pub(crate) fn on_time_metric(traffic: &Traffic, direction: Direction, limit: Span) -> String {
    let directions = traffic.directions();
    if directions.len() > 1 && directions.contains(&Direction::Incoming) {
        format!("{}.{}.within({limit})", traffic.name, direction.name())
    } else {
        format!("{}.within({limit})", traffic.name)
    }
}
