//! What a formula says of the same question, from numbers that a reader can check: the faxes that a scenario expects in its
//! busiest hour, and how long a call with one takes.

use super::supply::Supply;
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::erlang_sizing::{ErlangTarget, LineGroup};
use crate::record::capacity::{FormulaEstimate, SituationKind, SituationResult};
use crate::record::metrics;
use crate::record::window::Window;
use crate::scenario::{Arrivals, Direction, FacsimileSpec, MetricClaim, Route, Scenario, Traffic};

/// The analytic estimate for the limiting target, or for the first target that has a formula. Outages have none.
pub(super) fn formula(
    scenario: &Scenario,
    supply: &Supply,
    targets: &[MetricClaim],
    usual: &SituationResult,
) -> Option<FormulaEstimate> {
    if usual.kind != SituationKind::Baseline {
        return None;
    }
    let mut listed = scenario.traffic.iter().filter(|traffic| traffic.active);
    if listed.clone().any(|traffic| matches!(traffic.arrivals, Arrivals::At { .. })) {
        let only = listed.next().filter(|_| listed.next().is_none())?;
        return mailing(scenario, only, supply, usual);
    }
    let hour = busy_hour(scenario);
    let hour = Window { from: hour.begin, until: hour.end };
    let mut streams = Vec::new();
    for traffic in scenario.traffic.iter().filter(|traffic| traffic.active) {
        let seconds = traffic
            .mean_call_secs(scenario)
            .unwrap_or_else(|| usual.present.counts.mean_call_seconds());
        let per_hour = 3_600.0 / hour.length().as_secs_f64();
        let stream = |(servers, calls): (Vec<usize>, f64)| Stream {
            servers,
            calls: calls * per_hour,
            seconds,
        };
        streams.extend(calls_by_servers(scenario, traffic, hour).into_iter().map(stream));
    }
    let calls: f64 = streams.iter().map(|stream| stream.calls).sum();
    let seconds = streams.iter().map(|stream| stream.calls * stream.seconds).sum::<f64>() / calls;
    if !(calls > 0.0 && seconds > 0.0) {
        return None;
    }
    let groups = line_groups(scenario, supply, &streams)?;
    let mut claims = std::iter::once(&targets[usual.limiting_target]).chain(targets);
    let (name, asks_for) = claims.find_map(|claim| {
        let target = ErlangTarget::of(claim, seconds)?;
        Some((target.name(), target.required(&groups)?))
    })?;
    let leaves_out = left_out(scenario);
    Some(FormulaEstimate {
        name,
        calls,
        seconds,
        within: None,
        required: asks_for,
        groups: groups.len(),
        ignored_features: leaves_out,
    })
}

/// Calls that the same servers can carry.
struct Stream {
    servers: Vec<usize>,
    /// In an hour.
    calls: f64,
    seconds: f64,
}

/// The expected calls of a source in a window, by the servers that can carry them.
fn calls_by_servers(
    scenario: &Scenario,
    traffic: &Traffic,
    window: Window,
) -> Vec<(Vec<usize>, f64)> {
    let assumes = scenario.rules_of(scenario.rules).map(|rules| rules.assumptions());
    let is_pool = assumes.is_some_and(|it| it.one_dispatcher);
    let shares_lines = is_pool || assumes.is_some_and(|it| it.knows_peers || it.has_queue);
    let servers = |direction: Direction, terminal: usize| {
        let terminal = &scenario.terminals[terminal];
        match direction {
            Direction::Outgoing if !shares_lines => vec![terminal.servers[0].index()],
            Direction::Incoming if !is_pool => {
                terminal.number.servers.iter().map(|it| it.index()).collect()
            }
            _ => (0..scenario.servers.len()).collect(),
        }
    };
    if let Arrivals::Log(replay) = &traffic.arrivals {
        let rows = replay.rows.iter().filter(|row| window.contains(row.at));
        return rows.map(|row| (servers(row.direction, row.terminal.index()), 1.0)).collect();
    }
    let (direction, terminals) = match route(traffic) {
        Some(Route::ToFacsimile(from, _) | Route::ToAll(_, from, _)) => (Direction::Outgoing, from),
        Some(Route::ToTerminal(_, to)) => (Direction::Incoming, to),
        Some(Route::BetweenTerminals(..)) | None => return Vec::new(),
    };
    let [before, after] =
        [window.from, window.until].map(|at| traffic.expected_arrivals_until(scenario.load, at));
    let each = (after - before) / terminals.len() as f64;
    terminals.iter().map(|terminal| (servers(direction, terminal.index()), each)).collect()
}

/// The groups of lines that are sized, with their traffic. Servers that share any traffic are one group. `None` if some of the
/// traffic does not depend on the number that is sought.
fn line_groups(scenario: &Scenario, supply: &Supply, streams: &[Stream]) -> Option<Vec<LineGroup>> {
    let erlangs = |stream: &Stream| stream.calls * stream.seconds / 3_600.0;
    let Supply::Lines(chosen) = supply else {
        let all = vec![LineGroup::single(streams.iter().map(erlangs).sum())];
        let is_shared = (0..scenario.servers.len()).all(|server| supply.serves(scenario, server));
        return (is_shared && scenario.trunks.len() == 1).then_some(all);
    };
    // Each server is labelled with one server of its group.
    let mut labels: Vec<usize> = (0..scenario.servers.len()).collect();
    for Stream { servers, .. } in streams {
        for &server in &servers[1..] {
            let (from, to) = (labels[server], labels[servers[0]]);
            if from != to {
                labels.iter_mut().filter(|label| **label == from).for_each(|label| *label = to);
            }
        }
    }
    let mut groups = vec![LineGroup { erlangs: 0.0, servers: 0, fixed_lines: 0 }; labels.len()];
    for (server, &label) in labels.iter().enumerate() {
        if chosen.contains(&server) {
            groups[label].servers += 1;
        } else {
            groups[label].fixed_lines += scenario.servers[server].lines;
        }
    }
    for stream in streams {
        groups[labels[stream.servers[0]]].erlangs += erlangs(stream);
    }
    groups.retain(|group| group.erlangs > 0.0);
    groups.iter().all(|group| group.servers > 0).then_some(groups)
}

/// The lines on which faxes that all come at once go out in time, one after the other.
fn mailing(
    scenario: &Scenario,
    traffic: &Traffic,
    supply: &Supply,
    usual: &SituationResult,
) -> Option<FormulaEstimate> {
    let (calls, seconds) = (usual.expected_faxes, traffic.mean_call_secs(scenario)?);
    let is_one = matches!(&traffic.arrivals, Arrivals::At { instants, .. } if instants.len() == 1);
    let target = &usual.present.targets[usual.limiting_target].target;
    let within = metrics::span(&target.metric).filter(|_| is_one && !target.is_upper_bound)?;
    let lines = (calls * seconds * target.limit / within.as_secs_f64()).ceil() as u32;
    let asks_for = lines.div_ceil(supply.servers());
    let (within, leaves_out) = (Some(within), Vec::new());
    Some(FormulaEstimate {
        name: "Arithmetic",
        calls,
        seconds,
        within,
        required: asks_for,
        groups: 1,
        ignored_features: leaves_out,
    })
}

/// The features of a scenario that Erlang's formulas ignore.
fn left_out(scenario: &Scenario) -> Vec<&'static str> {
    let [sent, received] = ways(scenario);
    let fails =
        |it: &FacsimileSpec| it.busy + it.no_answer + it.fails_before_page + it.fails_in_page > 0.0;
    let all = [
        (sent && received, "queued faxes that take a free line before the next caller"),
        (scenario.traffic.iter().any(dials_again), "redials by blocked callers"),
        (scenario.facsimiles.iter().any(|it| fails(it)), "retries of failed calls"),
        (scenario.faults.iter().any(|fault| fault.active), "the faults in the scenario"),
    ];
    all.into_iter().filter(|(has, _)| *has).map(|(_, what)| what).collect()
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
    traffic.mix().map(|mix| &mix.route)
}
