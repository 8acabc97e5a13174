//! What limits a site where more lines or channels do not help: the obstacle that most calls and faxes meet in the runs.

use super::supply::Supply;
use super::trial::Trial;
use super::watch::Victim;
use crate::record::capacity::{Bottleneck, Counter};
use crate::record::events::{Direction, Obstacle};
use crate::record::metrics;
use crate::scenario::Scenario;

/// What keeps a target from being met in its worst case. `None` if the runs don't show that.
pub(super) fn limit(trial: &Trial<'_>, target: usize) -> Option<Bottleneck> {
    let (case, _) = trial.sampled.worst_of(target)?;
    let (runs, scenario) = (trial.sampled.runs(case), &trial.situation.cases[case].scenario);
    let metric = &trial.situation.criteria.claims[target].measure;
    let rules = scenario.rules_of(scenario.rules);
    if metric.ends_with("lost") {
        let has_one_copy = rules.is_some_and(|rules| rules.assumptions().copies < 2);
        let loses = runs
            .iter()
            .any(|run| run.counts.get(Counter::Unread) + run.counts.get(Counter::Lost) > 0.0);
        return (has_one_copy && loses && trial.situation.kind.outage().is_some())
            .then_some(Bottleneck::SingleCopy);
    }
    let mut totals: Vec<(Obstacle, u64)> = Vec::new();
    for &(_, obstacle, count) in
        runs.iter().flat_map(|run| &run.obstacles).filter(|it| counts_for(it.0, metric))
    {
        match totals.iter_mut().find(|(known, _)| *known == obstacle) {
            Some((_, total)) => *total += u64::from(count),
            None => totals.push((obstacle, count.into())),
        }
    }
    let (most, count) = totals.iter().copied().max_by_key(|(_, count)| *count)?;
    // Faxes that expire in front of a full disk never show that the faxes on it wait for lines.
    let queues =
        totals.iter().filter(|it| matches!(it.0, Obstacle::Lines(_) | Obstacle::Channels(_)));
    let queue = queues
        .max_by_key(|it| it.1)
        .filter(|it| matches!(most, Obstacle::Disk(_)) && it.1 * 4 >= count);
    Some(named(queue.map_or(most, |it| it.0), scenario))
}

/// Whether the obstacles of such a victim make a metric worse.
fn counts_for(victim: Victim, metric: &str) -> bool {
    const OF_SERVICE: [&str; 9] = [
        "within",
        "delivery_time",
        "wait.",
        "late",
        "blocked",
        "refused",
        "abandoned",
        "delivered",
        "accessibility",
    ];
    let direction = metrics::direction(metric);
    match victim {
        _ if metric.contains("calls.") => victim == Victim::Call && !metric.contains("engaged"),
        _ if !OF_SERVICE.iter().any(|word| metric.contains(word)) => false,
        Victim::Call => direction.is_none_or(|own| own == Direction::Incoming),
        Victim::Fax(of_fax) => direction.is_none_or(|own| own == of_fax),
    }
}

fn named(obstacle: Obstacle, scenario: &Scenario) -> Bottleneck {
    match obstacle {
        Obstacle::Outage(part) if scenario.faults.iter().filter(|it| it.active).count() == 1 => {
            Bottleneck::SinglePoint(scenario.component(part))
        }
        Obstacle::Outage(part) => Bottleneck::Outage(scenario.component(part)),
        Obstacle::NoFailover => Bottleneck::NoFailover,
        Obstacle::Lines(server) => {
            Bottleneck::Lines(server.map(|it| scenario.server_name(it).to_owned()))
        }
        Obstacle::Channels(trunk) => {
            let only = (scenario.trunks.len() == 1).then_some(0);
            Bottleneck::Channels(
                trunk
                    .map_or(only, |it| Some(it.index()))
                    .map(|it| scenario.trunks[it].name.clone()),
            )
        }
        Obstacle::Disk(server) => Bottleneck::Disk(scenario.server_name(server).to_owned()),
        Obstacle::SecondCopy => Bottleneck::SecondCopy,
        Obstacle::Other(cause) => Bottleneck::Delay(cause),
    }
}

/// Whether a limit is, or may be, the very resource that is being sized.
pub(super) fn is_supply(limit: &Bottleneck, supply: &Supply, scenario: &Scenario) -> bool {
    match (limit, supply) {
        (Bottleneck::Lines(None), Supply::Lines(_))
        | (Bottleneck::Channels(None), Supply::Channels(_)) => true,
        (Bottleneck::Lines(Some(name)), Supply::Lines(servers)) => {
            servers.iter().any(|&server| scenario.servers[server].name == *name)
        }
        (Bottleneck::Channels(Some(name)), Supply::Channels(trunk)) => {
            scenario.trunks[*trunk].name == *name
        }
        _ => false,
    }
}

/// The resource that lifts a limit, if it is one number: the lines of equal servers, or the channels of one trunk.
pub(super) fn supply_for(limit: &Bottleneck, scenario: &Scenario) -> Option<Supply> {
    match limit {
        Bottleneck::Lines(_) => {
            let are_equal = scenario.servers.iter().all(|it| it.lines == scenario.servers[0].lines);
            are_equal.then(|| Supply::Lines((0..scenario.servers.len()).collect()))
        }
        Bottleneck::Channels(Some(name)) => {
            scenario.trunks.iter().position(|it| it.name == *name).map(Supply::Channels)
        }
        _ => None,
    }
}
