//! What a formula says of the same question, from numbers that a reader can check: the faxes that a scenario expects in its
//! busiest hour, and how long a call with one takes.

use super::supply::Supply;

use crate::experiment::busy_hour::busy_hour;
use crate::experiment::erlang_sizing::{ErlangTarget, LineGroup};
use crate::record::answer::{Count, Formula, Found};
use crate::record::metrics;
use crate::scenario::{Arrivals, Claim, Direction, Route, Scenario, Traffic};

/// What a formula says of the target that decides, or of the first that one is about.
pub(super) fn formula(
    scenario: &Scenario,
    supply: &Supply,
    targets: &[Claim],
    usual: &Found,
) -> Option<Formula> {
    let mut listed = scenario.traffic.iter().filter(|traffic| traffic.active);
    if listed.clone().any(|traffic| matches!(traffic.arrivals, Arrivals::At { .. })) {
        let only = listed.next().filter(|_| listed.next().is_none())?;
        return mailing(scenario, only, supply, usual);
    }
    let hour = busy_hour(scenario);
    let hours = hour.end.since(hour.begin).as_secs_f64() / 3_600.0;
    let active = || scenario.traffic.iter().filter(|it| it.active && calls(it));
    let come = |traffic: &Traffic| {
        let until = |at| traffic.come_until(scenario.load, at);
        (until(hour.end) - until(hour.begin)) / hours
    };
    let calls: f64 = active().map(come).sum();
    let measured = usual.counts[Count::CallSeconds as usize] / usual.counts[Count::Calls as usize];
    let time = |traffic: &Traffic| given_time(scenario, traffic).unwrap_or(measured);
    let seconds = active().map(|traffic| come(traffic) * time(traffic)).sum::<f64>() / calls;
    if !(calls > 0.0 && seconds > 0.0) {
        return None;
    }
    let offered = calls * seconds / 3_600.0;
    let mut claims = std::iter::once(&targets[usual.binds]).chain(targets);
    let group = LineGroup { erlangs: offered, servers: supply.servers(), fixed_lines: 0 };
    let (name, asks_for) = claims.find_map(|claim| {
        let target = ErlangTarget::of(claim, seconds)?;
        Some((target.name(), target.required(&[group])?))
    })?;
    let why = usual.needed.least.and_then(|needed| why(scenario, name, asks_for, needed));
    Some(Formula { name, calls, seconds, within: None, asks_for, why })
}

/// The lines on which faxes that all come at once go out in time, one after the other.
fn mailing(
    scenario: &Scenario,
    traffic: &Traffic,
    supply: &Supply,
    usual: &Found,
) -> Option<Formula> {
    let (calls, seconds) = (usual.faxes, given_time(scenario, traffic)?);
    let is_one = matches!(&traffic.arrivals, Arrivals::At { instants, .. } if instants.len() == 1);
    let target = &usual.targets[usual.binds].target;
    let within = metrics::span(&target.measure).filter(|_| is_one && !target.wants_less)?;
    let lines = (calls * seconds * target.limit / within.as_secs_f64()).ceil() as u32;
    let asks_for = lines.div_ceil(supply.servers());
    Some(Formula { name: "Arithmetic", calls, seconds, within: Some(within), asks_for, why: None })
}

/// Why a formula asks for another number than is needed, as far as the scenario says.
fn why(scenario: &Scenario, name: &str, asks_for: u32, needed: u32) -> Option<&'static str> {
    let [sent, received] = ways(scenario);
    if asks_for >= needed || name != "Erlang B" {
        return None;
    }
    if sent && received {
        Some(
            "It leaves out that a fax to be sent waits until one is free, and takes it before the next caller.",
        )
    } else {
        let dials_again = scenario.traffic.iter().any(dials_again);
        dials_again.then_some("It leaves out that callers who hear busy dial again.")
    }
}

/// Whether callers who hear busy dial again.
pub(super) fn dials_again(traffic: &Traffic) -> bool {
    traffic.active && is_received(traffic) && traffic.redials > 0
}

/// Whether faxes are sent by calls, and whether they are received so.
pub(super) fn ways(scenario: &Scenario) -> [bool; 2] {
    let is_sent = |traffic: &Traffic| match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.iter().any(|row| row.direction == Direction::Outgoing),
        _ => matches!(route(traffic), Some(Route::ToFacsimile(..) | Route::ToAll(..))),
    };
    let active = || scenario.traffic.iter().filter(|traffic| traffic.active);
    [active().any(is_sent), active().any(is_received)]
}

fn is_received(traffic: &Traffic) -> bool {
    match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.iter().any(|row| row.direction == Direction::Incoming),
        _ => matches!(route(traffic), Some(Route::ToTerminal(..))),
    }
}

fn route(traffic: &Traffic) -> Option<&Route> {
    match &traffic.arrivals {
        Arrivals::At { mix, .. }
        | Arrivals::Poisson { mix, .. }
        | Arrivals::Renewal { mix, .. }
        | Arrivals::Sources { mix, .. } => Some(&mix.route),
        Arrivals::Log(_) => None,
    }
}

/// Whether its documents take calls.
fn calls(traffic: &Traffic) -> bool {
    route(traffic).is_none_or(|route| !matches!(route, Route::BetweenTerminals(..)))
}

/// How long a call with one of its documents takes, where the scenario says so.
fn given_time(scenario: &Scenario, traffic: &Traffic) -> Option<f64> {
    let mix = match &traffic.arrivals {
        Arrivals::At { mix, .. }
        | Arrivals::Poisson { mix, .. }
        | Arrivals::Renewal { mix, .. }
        | Arrivals::Sources { mix, .. } => mix,
        Arrivals::Log(replay) => {
            let times: Option<Vec<_>> = replay.rows.iter().map(|row| row.call_time).collect();
            let times = times.filter(|times| !times.is_empty())?;
            return Some(times.iter().map(|it| it.as_secs_f64()).sum::<f64>() / times.len() as f64);
        }
    };
    let weights: f64 = mix.documents.iter().map(|(_, weight)| weight).sum();
    let time = |(document, weight): &(usize, f64)| {
        let law = scenario.documents[*document].holding_time.as_ref()?;
        Some(law.mean() * weight / weights)
    };
    mix.documents.iter().map(time).sum()
}
