//! An analytic cross-check of the simulated capacity, from inputs that a reader of the report can
//! verify: the expected calls in the busy hour and the mean call duration.

use super::resource::SizedResource;
use crate::experiment::busy_hour::busy_hour;
use crate::experiment::erlang_sizing::{ErlangTarget, LineGroup};
use crate::record::capacity::{FormulaEstimate, SituationKind, SituationResult};
use crate::record::metrics;
use crate::record::window::Window;
use crate::scenario::{
    Arrivals, Direction, FacsimileSpec, LoadBalancer, MetricClaim, Route, Routing, Scenario,
    Traffic,
};
use crate::units::Span;

/// Returns the analytic estimate for the target that limits the capacity or, if that target has no
/// formula, for the first target that has one. Returns `None` if no formula applies, or if `result`
/// is not that of the baseline situation (the scenario as written).
pub(super) fn analytic_estimate(
    scenario: &Scenario,
    resource: &SizedResource,
    targets: &[MetricClaim],
    result: &SituationResult,
) -> Option<FormulaEstimate> {
    if result.kind != SituationKind::Baseline {
        return None;
    }
    let mut sources = scenario.traffic.iter().filter(|traffic| traffic.active);
    // Traffic at fixed times has an estimate only if it is the sole source.
    if sources.clone().any(|traffic| matches!(traffic.arrivals, Arrivals::At { .. })) {
        let source = sources.next().filter(|_| sources.next().is_none())?;
        return broadcast_estimate(scenario, source, resource, result);
    }
    // Deferred faxes become due all at once, which no Erlang formula describes.
    if sources.any(|traffic| traffic.send_at.is_some()) {
        return None;
    }
    let hour = busy_hour(scenario);
    let hour = Window { from: hour.begin, until: hour.end };
    let mut streams = Vec::new();
    for traffic in scenario.traffic.iter().filter(|traffic| traffic.active) {
        let (calls_per_fax, mean_call_secs) = known_calls(scenario, traffic, result)
            .unwrap_or_else(|| (1.0, result.at_current_capacity.counts.mean_call_seconds()));
        let to_hourly_rate = calls_per_fax * 3_600.0 / hour.length().as_secs_f64();
        let stream = |(direction, servers, calls): (Direction, Vec<usize>, f64)| {
            let turnaround_secs = mean_turnaround_secs(scenario, resource, direction, &servers);
            CallStream {
                servers,
                calls_per_hour: calls * to_hourly_rate,
                mean_call_secs: mean_call_secs + turnaround_secs,
                turnaround_secs,
            }
        };
        streams
            .extend(calls_by_servers(scenario, resource, traffic, hour)?.into_iter().map(stream));
    }
    let calls_per_hour: f64 = streams.iter().map(|stream| stream.calls_per_hour).sum();
    let mean_per_call = |seconds: fn(&CallStream) -> f64| {
        streams.iter().map(|it| it.calls_per_hour * seconds(it)).sum::<f64>() / calls_per_hour
    };
    let mean_call_secs = mean_per_call(|stream| stream.mean_call_secs);
    if !(calls_per_hour > 0.0 && mean_call_secs > 0.0) {
        return None;
    }
    let groups = line_groups(scenario, resource, &streams)?;
    let groups_on_days = LineGroup::on_days(&groups, &scenario.day_factors(hour));
    let mut claims = std::iter::once(&targets[result.limiting_target]).chain(targets);
    let (formula_name, required) = claims.find_map(|claim| {
        let target = ErlangTarget::from_claim(claim, mean_call_secs)?;
        Some((target.name(), target.required_lines(&groups_on_days)?))
    })?;
    let mut ignored = ignored_features(scenario);
    if matches!(resource, SizedResource::Lines(_)) && !scenario.trunks.is_empty() {
        ignored.push("the limit on channels");
    }
    if matches!(resource, SizedResource::Lines(_)) && has_partial_access(&streams) {
        ignored.push("calls that can use only some of the pooled servers");
    }
    Some(FormulaEstimate {
        name: formula_name,
        calls: calls_per_hour,
        call_seconds: mean_call_secs,
        turnaround_seconds: mean_per_call(|stream| stream.turnaround_secs),
        bulk_deadline: None,
        required,
        groups: groups.len(),
        other_lines: groups.iter().map(|group| group.fixed_lines).sum(),
        ignored_features: ignored,
    })
}

/// Returns the calls per fax of `traffic` and their mean duration in seconds: as measured in the
/// runs if trunks drop or lengthen calls, and otherwise as the scenario gives them, if it does.
fn known_calls(
    scenario: &Scenario,
    traffic: &Traffic,
    result: &SituationResult,
) -> Option<(f64, f64)> {
    if scenario.has_trunk_errors() {
        Some(result.at_current_capacity.counts.answered_calls_per_fax())
            .filter(|it| it.0.is_finite())
    } else {
        Some((1.0, traffic.mean_call_secs(scenario)?))
    }
}

/// Calls that can be carried by the same set of servers.
struct CallStream {
    servers: Vec<usize>,
    /// The expected calls in the busy hour, as an hourly rate.
    calls_per_hour: f64,
    /// The mean call duration in seconds, including `turnaround_secs`.
    mean_call_secs: f64,
    turnaround_secs: f64,
}

/// Returns whether two streams share a server although they cannot use the same ones. The formula
/// pools all of these servers.
fn has_partial_access(streams: &[CallStream]) -> bool {
    let mut sets: Vec<_> = streams.iter().map(|stream| stream.servers.clone()).collect();
    for servers in &mut sets {
        servers.sort_unstable();
        servers.dedup();
    }
    sets.sort_unstable();
    sets.dedup();
    let mut servers = sets.concat();
    servers.sort_unstable();
    servers.windows(2).any(|pair| pair[0] == pair[1])
}

/// Returns the seconds for which turnaround occupies `resource` around a call in `direction`, as
/// the mean over `servers`.
fn mean_turnaround_secs(
    scenario: &Scenario,
    resource: &SizedResource,
    direction: Direction,
    servers: &[usize],
) -> f64 {
    if matches!(resource, SizedResource::Channels(_)) {
        return 0.0;
    }
    let behaviours = servers.iter().map(|&server| scenario.behaviour_of(server.into()));
    let turnarounds = behaviours.map(|it| it.busy_turnaround(direction == Direction::Outgoing));
    turnarounds.map(Span::as_secs_f64).sum::<f64>() / servers.len() as f64
}

/// Returns the expected calls of `traffic` in `window`, each count with the direction of the calls
/// and the servers that can carry them. Returns `None` if that depends on the answer.
fn calls_by_servers(
    scenario: &Scenario,
    resource: &SizedResource,
    traffic: &Traffic,
    window: Window,
) -> Option<Vec<(Direction, Vec<usize>, f64)>> {
    let assumptions = scenario.rules_of(scenario.rules).map(|rules| rules.assumptions());
    let is_pool = assumptions.is_some_and(|it| it.one_dispatcher);
    let shares_lines = is_pool || assumptions.is_some_and(|it| it.knows_peers || it.has_queue);
    // An outgoing fax can use any server if the policy shares lines, and otherwise only its
    // client's first server. An incoming call can use any server in a centrally dispatched pool,
    // and otherwise only the servers behind the dialled number.
    let usable_servers = |direction: Direction, index: usize| {
        let terminal = &scenario.terminals[index];
        let servers = match direction {
            Direction::Outgoing if !shares_lines => vec![terminal.servers[0].index()],
            Direction::Incoming if !is_pool => match splitter(scenario, index) {
                Some(balancer) => return split_calls(scenario, resource, balancer),
                None => terminal.number.servers.iter().map(|it| it.index()).collect(),
            },
            _ => active_servers(scenario).collect(),
        };
        Some(vec![(servers, 1.0)])
    };
    let mut streams = Vec::new();
    for (direction, terminal, calls) in calls_by_terminal(scenario, traffic, window) {
        let shares = usable_servers(direction, terminal)?.into_iter();
        streams.extend(shares.map(|(servers, share)| (direction, servers, calls * share)));
    }
    Some(streams)
}

/// Returns the expected calls of `traffic` in `window`, each count with the direction of the calls
/// and the index of their client.
fn calls_by_terminal(
    scenario: &Scenario,
    traffic: &Traffic,
    window: Window,
) -> Vec<(Direction, usize, f64)> {
    if let Arrivals::Log(replay) = &traffic.arrivals {
        let rows = replay.rows.iter().filter(|row| window.contains(row.at));
        return rows.map(|row| (row.direction, row.terminal.index(), 1.0)).collect();
    }
    let (direction, terminals) = match route(traffic) {
        Some(Route::ToFacsimile(from, _) | Route::ToAll(_, from, _)) => (Direction::Outgoing, from),
        Some(Route::ToTerminal(_, to)) => (Direction::Incoming, to),
        Some(Route::BetweenTerminals(..)) | None => return Vec::new(),
    };
    let [arrivals_by_start, arrivals_by_end] =
        [window.from, window.until].map(|at| traffic.expected_arrivals_until(scenario.load, at));
    let per_terminal = (arrivals_by_end - arrivals_by_start) / terminals.len() as f64;
    terminals.iter().map(|terminal| (direction, terminal.index(), per_terminal)).collect()
}

/// Returns the servers that carry calls while nothing has failed, which are all but the standbys.
fn active_servers(scenario: &Scenario) -> impl Iterator<Item = usize> + '_ {
    (0..scenario.servers.len()).filter(|&server| scenario.standby(server.into()).is_none())
}

/// Returns the load balancer behind the number of `terminal`, if it offers each call to only one
/// server.
fn splitter(scenario: &Scenario, terminal: usize) -> Option<&LoadBalancer> {
    let is_pool = || scenario.rules_of(scenario.rules).is_some_and(|it| it.are_ideal());
    scenario.load_balancer(terminal.into()).filter(|it| !it.overflow && !is_pool())
}

/// Returns the sets of servers among which `balancer` splits its calls, each with its share.
/// Returns `None` if the shares change with the number of lines being sized.
fn split_calls(
    scenario: &Scenario,
    resource: &SizedResource,
    balancer: &LoadBalancer,
) -> Option<Vec<(Vec<usize>, f64)>> {
    let servers: Vec<_> = balancer.servers.iter().map(|it| it.index()).collect();
    let is_sized =
        |server: &usize| matches!(resource, SizedResource::Lines(sized) if sized.contains(server));
    let weights = match balancer.routing {
        Routing::Ordered => vec![1],
        // Among equal servers, the least busy one is full only if all are.
        Routing::LeastBusy => return Some(vec![(servers, 1.0)]),
        Routing::RoundRobin | Routing::Random => vec![1; servers.len()],
        Routing::Weighted | Routing::WeightedRandom => {
            if balancer.weights.is_some() || !servers.iter().any(is_sized) {
                balancer.effective_weights(scenario)
            } else {
                // The weights are the lines, of which all sized servers get the same number.
                servers.iter().all(is_sized).then(|| vec![1; servers.len()])?
            }
        }
    };
    let total = f64::from(weights.iter().sum::<u32>());
    let shares = servers.into_iter().zip(weights);
    Some(shares.map(|(server, weight)| (vec![server], f64::from(weight) / total)).collect())
}

/// Returns the groups of lines to size, with their traffic. Servers that share any traffic form one
/// group. Returns `None` if some traffic does not use the resource being sized.
fn line_groups(
    scenario: &Scenario,
    resource: &SizedResource,
    streams: &[CallStream],
) -> Option<Vec<LineGroup>> {
    let erlangs = |stream: &CallStream| stream.calls_per_hour * stream.mean_call_secs / 3_600.0;
    let SizedResource::Lines(sized_servers) = resource else {
        // The resource is a trunk. It forms a single group if it is the only trunk and all servers
        // use it.
        let single_group = vec![LineGroup::single(streams.iter().map(erlangs).sum())];
        let is_shared =
            active_servers(scenario).all(|server| resource.is_used_by(scenario, server));
        return (is_shared && scenario.trunks.len() == 1).then_some(single_group);
    };
    // Find the connected groups: each server is labelled with a representative of its group.
    let mut labels: Vec<usize> = (0..scenario.servers.len()).collect();
    for CallStream { servers, .. } in streams {
        for &server in &servers[1..] {
            let (old_label, merged_label) = (labels[server], labels[servers[0]]);
            if old_label != merged_label {
                labels
                    .iter_mut()
                    .filter(|label| **label == old_label)
                    .for_each(|label| *label = merged_label);
            }
        }
    }
    let mut groups = vec![LineGroup { erlangs: 0.0, servers: 0, fixed_lines: 0 }; labels.len()];
    for (server, &label) in labels.iter().enumerate() {
        if sized_servers.contains(&server) {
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

/// Estimates the lines needed to send a batch of faxes that are all submitted at once. The calls
/// are made back to back. The target, such as `within(1 h) >= 95 %`, gives the deadline and the
/// fraction of the calls that must finish by then.
fn broadcast_estimate(
    scenario: &Scenario,
    traffic: &Traffic,
    resource: &SizedResource,
    baseline: &SituationResult,
) -> Option<FormulaEstimate> {
    let direction = if is_incoming(traffic) { Direction::Incoming } else { Direction::Outgoing };
    let servers: Vec<_> =
        active_servers(scenario).filter(|&it| resource.is_used_by(scenario, it)).collect();
    let turnaround_seconds = mean_turnaround_secs(scenario, resource, direction, &servers);
    let (calls_per_fax, mean_call_secs) = known_calls(scenario, traffic, baseline)?;
    let calls = baseline.expected_faxes * calls_per_fax;
    let mean_call_secs = mean_call_secs + turnaround_seconds;
    let is_single_batch =
        matches!(&traffic.arrivals, Arrivals::At { instants, .. } if instants.len() == 1);
    let target = &baseline.at_current_capacity.targets[baseline.limiting_target].target;
    let deadline =
        metrics::span(&target.metric).filter(|_| is_single_batch && !target.is_upper_bound)?;
    let lines = (calls * mean_call_secs * target.limit / deadline.as_secs_f64()).ceil() as u32;
    let required = lines.div_ceil(resource.server_count().min(servers.len() as u32).max(1));
    let has_other_servers = servers.len() < active_servers(scenario).count();
    let ignored = Vec::from_iter(has_other_servers.then_some("the other servers"));
    Some(FormulaEstimate {
        name: "Arithmetic",
        calls,
        call_seconds: mean_call_secs,
        turnaround_seconds,
        bulk_deadline: Some(deadline),
        required,
        groups: 1,
        other_lines: 0,
        ignored_features: ignored,
    })
}

/// Returns the features of `scenario` that the Erlang formulas ignore.
fn ignored_features(scenario: &Scenario) -> Vec<&'static str> {
    let [has_outgoing, has_incoming] = traffic_directions(scenario);
    let counts_drops = scenario.has_trunk_errors();
    let calls_can_fail = |it: &FacsimileSpec| {
        it.busy + it.no_answer > 0.0
            || !counts_drops && it.fails_before_page + it.fails_in_page > 0.0
    };
    let behaviours = || (0..scenario.servers.len()).map(|it| scenario.behaviour_of(it.into()));
    let has_single_numbers = scenario.facsimiles.iter().any(|it| it.lines == 1);
    let routes_without_overflow = |rules: &[Routing]| {
        let mut balancers = (0..scenario.terminals.len()).filter_map(|it| splitter(scenario, it));
        has_incoming && balancers.any(|it| rules.contains(&it.routing))
    };
    let features = [
        (
            routes_without_overflow(&[Routing::RoundRobin, Routing::Weighted]),
            "the even spacing of calls that take turns",
        ),
        (routes_without_overflow(&[Routing::LeastBusy]), "least-busy routing to a full server"),
        (
            has_outgoing && has_single_numbers && behaviours().any(|it| it.faxes_per_call > 1),
            "faxes that share a call",
        ),
        (
            has_outgoing
                && has_incoming
                && behaviours().any(|it| it.turnaround_after_sending > Span::ZERO),
            "lines that answer no caller after sending",
        ),
        (has_outgoing && has_incoming, "the priority of queued faxes over callers"),
        (scenario.traffic.iter().any(has_redials), "redials by blocked callers"),
        (
            scenario.facsimiles.iter().any(|it| calls_can_fail(it)),
            if counts_drops { "busy and unanswered calls" } else { "retries of failed calls" },
        ),
        (
            scenario.traffic.iter().any(|traffic| {
                let calls = scenario.logged_calls(traffic);
                calls.values().any(|it| !it.failed.is_empty() || it.preceding.is_some())
            }),
            "the failed and shared calls in the log",
        ),
        (scenario.has_multi_channel_calls(), "calls that take several channels"),
        (scenario.faults.iter().any(|fault| fault.active), "the faults in the scenario"),
    ];
    features
        .into_iter()
        .filter(|(is_present, _)| *is_present)
        .map(|(_, description)| description)
        .collect()
}

/// Returns whether callers redial after a busy signal.
pub(super) fn has_redials(traffic: &Traffic) -> bool {
    traffic.active && is_incoming(traffic) && traffic.redials > 0
}

/// Returns whether the scenario has `[outgoing, incoming]` fax calls.
pub(super) fn traffic_directions(scenario: &Scenario) -> [bool; 2] {
    let active = || scenario.traffic.iter().filter(|traffic| traffic.active);
    [active().any(is_outgoing), active().any(is_incoming)]
}

pub(super) fn is_outgoing(traffic: &Traffic) -> bool {
    match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.iter().any(|row| row.direction == Direction::Outgoing),
        _ => matches!(route(traffic), Some(Route::ToFacsimile(..) | Route::ToAll(..))),
    }
}

pub(super) fn is_incoming(traffic: &Traffic) -> bool {
    match &traffic.arrivals {
        Arrivals::Log(replay) => replay.rows.iter().any(|row| row.direction == Direction::Incoming),
        _ => matches!(route(traffic), Some(Route::ToTerminal(..))),
    }
}

fn route(traffic: &Traffic) -> Option<&Route> {
    traffic.mix().map(|mix| &mix.route)
}
