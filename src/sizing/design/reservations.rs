//! Keeps lines and channels for callers. A batch takes all others, however many there are.

use super::actions::{Action, Edit};
use super::candidate::{listed_sizes, size_path, sized_parts};
use super::sizing::{lines_for, peak_erlangs};
use crate::base::ids::Part;
use crate::record::window::Window;
use crate::record::{events, metrics};
use crate::scenario::call_logs::Direction;
use crate::scenario::traffic_load::peaks::Peaks;
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::results::capacity::TargetResult;
use crate::sizing::results::proposal::{ChangeKind, Item};

/// The blocking probability of the reserved lines alone. It leaves room for retries and dropped calls.
const BLOCKING: f64 = 0.002;

/// Returns the lines that callers need while a batch or the backlog of a scheduled outage may be going out, or
/// `None` if they never meet either.
pub(super) fn lines_for_callers(scenario: &Scenario) -> Option<u32> {
    let mut periods =
        Vec::from_iter(scenario.has_random_surges().then(|| scenario.measured_window()));
    for (source, burst) in Peaks::of(scenario).largest_bursts() {
        let from = burst.window.from;
        let lifetime = scenario.traffic[source].longest_lifetime();
        periods.extend(lifetime.map(|lifetime| Window { from, until: from + lifetime }));
    }
    for outage in scenario.scheduled_outages() {
        if scenario.has_traffic(outage, Some(events::Direction::Outgoing)) {
            // A site with twice the lines that it needs takes as long to catch up as it was down.
            periods.push(Window { from: outage.from, until: outage.until + outage.length() });
        }
    }
    let erlangs = peak_erlangs(scenario, &periods, Some(Direction::Incoming));
    (erlangs > 0.0).then(|| lines_for(erlangs, BLOCKING))
}

/// Returns the sets of actions that keep enough for callers while half of the parts are down: channels,
/// lines, and both.
pub(super) fn alternatives(scenario: &Scenario) -> Vec<Vec<Action>> {
    let Some(needed) = lines_for_callers(scenario) else { return Vec::new() };
    let reserve =
        |item, parts: usize| Action::Reserve(item, needed.div_ceil(parts.div_ceil(2) as u32));
    let lines = reserve(Item::Line, scenario.servers.len());
    if scenario.trunks.is_empty() {
        return vec![vec![lines]];
    }
    let channels = reserve(Item::Channel, scenario.trunks.len());
    vec![vec![channels.clone()], vec![lines.clone()], vec![lines, channels]]
}

/// Returns the `reservations` at three quarters and at half of their size. Callers also use the lines that a
/// batch leaves idle, so Erlang's figure may be more than they need. Beside voice calls, reserved channels may need
/// a larger trunk, so the lines are also tried alone.
pub(super) fn smaller(scenario: &Scenario, reservations: &[Action]) -> Vec<Vec<Action>> {
    let mut sets = fractions(reservations);
    if reservations.len() > 1
        && scenario.trunks.iter().any(|trunk| trunk.peak_other_erlangs() > 0.0)
    {
        let mut lines = reservations.to_vec();
        lines.retain(|action| matches!(action, Action::Reserve(Item::Line, _)));
        sets.extend(fractions(&lines));
    }
    sets
}

fn fractions(reservations: &[Action]) -> Vec<Vec<Action>> {
    let mut sets = Vec::new();
    for quarters in [3, 2] {
        let mut set = reservations.to_vec();
        for action in &mut set {
            if let Action::Reserve(_, count) = action {
                *count = (*count * quarters / 4).max(1);
            }
        }
        if set != reservations && !sets.contains(&set) {
            sets.push(set);
        }
    }
    sets
}

/// Returns the lines or channels of `part` that only incoming calls can use, and only outgoing ones.
pub(super) fn reserved(scenario: &Scenario, part: Part) -> [u32; 2] {
    match part {
        Part::Trunk(trunk) => {
            let trunk = &scenario.trunks[trunk.index()];
            [trunk.incoming_only, trunk.outgoing_only]
        }
        _ => [part.server().map_or(0, |server| scenario.line_use(server).incoming_only), 0],
    }
}

/// Returns whether a reservation of `item` must grow to cure the `missed` target, rather than shrink. Voice
/// calls lose reserved channels, but gain those that reserved lines keep from a batch.
pub(super) fn is_too_small(item: Item, missed: &TargetResult, scenario: &Scenario) -> bool {
    if missed.is_of_voice() {
        return item == Item::Line;
    }
    let metric = &missed.metric;
    match scenario.traffic.iter().find(|source| metric.split('.').next() == Some(&source.name)) {
        Some(source) if source.directions().len() == 1 => {
            source.directions() == [events::Direction::Incoming]
        }
        _ => metrics::direction(metric) != Some(events::Direction::Outgoing),
    }
}

/// Applies to any `chosen` parts, or else to all. One that would have nothing left for outgoing calls
/// grows, or is left out if it may not.
pub(super) fn reserve(
    site: &LoadedScenario,
    (item, chosen): (Item, Option<&[String]>),
    count: u32,
    earlier: &[(Action, Edit)],
) -> Option<Edit> {
    let scenario = &site.scenario;
    let mut parts = Vec::new();
    let mut growth = Vec::new();
    let section = if item == Item::Line { "servers" } else { "trunks" };
    let option = |table: &str| format!("{section}.{table}.incoming-only={count}");
    for (part, _, size) in sized_parts(scenario).filter(|&(_, own, _)| own == item) {
        let name = part.owner(scenario);
        let [incoming, outgoing] = reserved(scenario, part);
        let lacks_numbers = matches!(part, Part::Trunk(trunk) if scenario.numbers_of_trunk(trunk).is_some_and(<[_]>::is_empty));
        let is_chosen = chosen.is_none_or(|names| names.iter().any(|other| other == name));
        if !is_chosen
            || incoming >= count
            || outgoing >= size
            || lacks_numbers
            || !site.permits(&option(name))
        {
            continue;
        }
        let least = count + outgoing.max(1);
        if size < least {
            let larger = match listed_sizes(site, name, earlier) {
                Some(sizes) => sizes.iter().copied().find(|&listed| listed >= least),
                None => Some(least),
            };
            let Some(larger) = larger.filter(|_| site.permits(&size_path(item, name))) else {
                continue;
            };
            growth.push(format!("{}={larger}", size_path(item, name)));
        }
        parts.push(name.to_owned());
    }
    let set =
        site.tables_for(section, &parts).iter().map(|table| option(table)).chain(growth).collect();
    (!parts.is_empty()).then_some(Edit { kind: ChangeKind::Reserved { item, parts, count }, set })
}
