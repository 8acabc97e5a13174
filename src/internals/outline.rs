//! The private facts of a scenario that the tests on generated sites need, as plain data.

use crate::base::ids::{LanId, Part, ServerId};
use crate::scenario::{Fault, Name, Named, Route, Routing, Scenario, Service};

/// The parts of a scenario, in the order of their identifiers.
pub struct Outline {
    pub load: f64,
    pub has_neighbours: bool,
    pub lans: Vec<String>,
    pub bridges: Vec<BridgeOutline>,
    pub servers: Vec<ServerOutline>,
    pub queues: Vec<String>,
    pub load_balancers: Vec<String>,
    pub trunks: Vec<TrunkOutline>,
    pub traffic: Vec<TrafficOutline>,
    /// A number for the kind of each fault.
    pub fault_kinds: Vec<u32>,
}

pub struct BridgeOutline {
    pub name: String,
    pub joins: Vec<LanId>,
}

pub struct ServerOutline {
    pub name: String,
    pub lan: LanId,
    pub lines: u32,
    pub incoming_only: u32,
}

pub struct TrunkOutline {
    pub name: String,
    pub channels: u32,
    pub servers: Vec<ServerId>,
    pub has_other_traffic: bool,
}

pub struct TrafficOutline {
    pub channels_per_call: u32,
    pub has_other_numbers: bool,
    /// Whether its faxes go to one recipient after the other.
    pub circulates: bool,
}

impl Outline {
    pub fn of(scenario: &Scenario) -> Self {
        Self {
            load: scenario.load,
            has_neighbours: scenario.neighbours.is_some(),
            lans: names(&scenario.lans),
            bridges: bridges(scenario),
            servers: servers(scenario),
            queues: names(&scenario.queues),
            load_balancers: names(&scenario.load_balancers),
            trunks: trunks(scenario),
            traffic: traffic(scenario),
            fault_kinds: scenario
                .faults
                .iter()
                .map(|fault| fault_kind_index(fault, scenario))
                .collect(),
        }
    }
}

fn names<T>(items: &[Named<T>]) -> Vec<String> {
    items.iter().map(|item| item.name.clone()).collect()
}

fn bridges(scenario: &Scenario) -> Vec<BridgeOutline> {
    let mut bridges = Vec::new();
    for bridge in &scenario.bridges {
        let joins = bridge.joins.iter().map(Name::id).collect();
        bridges.push(BridgeOutline { name: bridge.name.clone(), joins });
    }
    bridges
}

fn servers(scenario: &Scenario) -> Vec<ServerOutline> {
    let mut servers = Vec::new();
    for (index, server) in scenario.servers.iter().enumerate() {
        servers.push(ServerOutline {
            name: server.name.clone(),
            lan: server.lan.id(),
            lines: server.lines,
            incoming_only: scenario.line_use(index.into()).incoming_only,
        });
    }
    servers
}

fn trunks(scenario: &Scenario) -> Vec<TrunkOutline> {
    let mut trunks = Vec::new();
    for trunk in &scenario.trunks {
        trunks.push(TrunkOutline {
            name: trunk.name.clone(),
            channels: trunk.channels,
            servers: Vec::new(),
            has_other_traffic: trunk.background_stages(scenario.start).is_some(),
        });
    }
    for server in (0..scenario.servers.len()).map(ServerId::from) {
        for trunk in scenario.trunks_of(server) {
            trunks[trunk.index()].servers.push(server);
        }
    }
    trunks
}

fn traffic(scenario: &Scenario) -> Vec<TrafficOutline> {
    let mut sources = Vec::new();
    for source in &scenario.traffic {
        let route = source.mix().map(|mix| &mix.route);
        sources.push(TrafficOutline {
            channels_per_call: source.channels,
            has_other_numbers: !source.other_numbers.is_empty(),
            circulates: matches!(route, Some(Route::ToAll(Service::Circulation, ..))),
        });
    }
    sources
}

/// Numbers the fault kinds.
///
/// The match is exhaustive, so a new variant of `Part` (a component that can fail) must be added
/// here. Once the count in the tests named `key_coverage` is raised, they fail until the generator produces
/// that fault.
fn fault_kind_index(fault: &Fault, scenario: &Scenario) -> u32 {
    let is_queue = fault.part.server() == Some(scenario.queue_id());
    match fault.part {
        Part::Server(_) if is_queue => 0,
        Part::Server(_) if fault.hangs => 1,
        Part::Server(_) => 2,
        Part::Line(_) if fault.hangs => 3,
        Part::Line(_) => 4,
        Part::Imaging(_) if fault.slows_to.is_some() => 5,
        Part::Imaging(_) => 6,
        Part::Modem(_) => 7,
        Part::Hook(_) => 8,
        Part::Disk(_) => 9,
        Part::Lan(_) => 10,
        Part::Bridge(_) => 11,
        Part::Trunk(_) if fault.hangs => 14,
        Part::Balancer(_) => 15,
        Part::Client(_) => 16,
        Part::Trunk(_) => 12,
        Part::Facsimile(_) => 13,
    }
}

/// Returns `scenario` without its faults, and with all else as it is.
pub fn without_faults(scenario: &Scenario) -> Scenario {
    let mut intact = scenario.clone();
    intact.set_faults(Vec::new());
    intact
}

/// Returns the values of a load balancer's key `routing`.
pub fn routing_names() -> Vec<&'static str> {
    Routing::NAMES.iter().map(|(name, _)| *name).collect()
}
