//! Validation that spans several sections of a scenario: servers with their peers and proxies,
//! warm-up time, the shared queue, line faults, and connectivity between LANs.

use super::notes::Notes;
use crate::base::ids::{LanId, Part, ServerId};
use crate::scenario::peers::{self, PeerTopology};
use crate::scenario::sections::root::Scenario;
use crate::scenario::sections::topology::{BridgeSpec, ServerSpec};
use crate::scenario::sections::{call_paths, failure_domains, standby};
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::names::Named;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::Table;
use crate::scenario::{Fault, limits};

/// Checks the constraints that no single section can check.
pub(in crate::scenario) fn check_scenario(
    mut scenario: Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<Scenario, ScenarioError> {
    // These are one for each table. They return once their domains have been expanded.
    let faults = std::mem::take(&mut scenario.faults);
    let servers = (0..scenario.servers.len()).map(ServerId::from);
    scenario.standbys = servers.filter(|&server| scenario.standby(server).is_some()).collect();
    scenario.balancing_groups = scenario.find_balancing_groups();
    for traffic in &mut scenario.traffic {
        traffic.scale_batches(scenario.load);
    }
    scenario.remove_unused_turnarounds();
    call_paths::check_reserved_lines(&scenario, reader)?;
    if scenario.servers.is_empty() {
        let message = "the scenario has no server; add a table [servers.NAME]";
        return Err(reader.error_at_keys(table, &["servers"], message));
    }
    if scenario.warm_up >= scenario.length {
        let message = format!(
            "`warm-up` ({}) must be shorter than `length` ({})",
            scenario.warm_up, scenario.length
        );
        return Err(reader.error_at_keys(table, &["warm-up", "length"], &message));
    }
    if scenario.full.length.is_some_and(|length| scenario.warm_up >= length) {
        let message = "`length` must be longer than `warm-up`";
        let full_table = table.table("full").unwrap_or(table);
        return Err(reader.error_at_keys(full_table, &["length"], message));
    }
    limits::check_network(&scenario, table, reader)?;
    check_mirror_peers(&scenario, table, reader)?;
    peers::check_neighbours(&scenario, table, reader)?;
    check_peer_lists(&scenario, table, reader)?;
    check_proxies(&scenario, table, reader)?;
    check_queue(&scenario, table, reader)?;
    check_line_faults(&scenario, &faults, table, reader)?;
    check_connectivity(&scenario, table, reader)?;
    standby::check_standbys(&scenario, table, reader)?;
    scenario.notes = Notes::collect(&scenario, reader);
    failure_domains::expand_faults(&mut scenario, faults, reader);
    Ok(scenario)
}

/// Checks that every server has a peer that can be its mirror (hold the second copy of its faxes),
/// if the policy keeps two copies.
fn check_mirror_peers(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let policy = scenario.policy_named(scenario.policy);
    if policy.is_none_or(|policy| policy.assumptions().copies < 2) {
        return Ok(());
    }
    if scenario.servers.len() < 2 {
        let message = "`copies` is 2, but there is no other server to hold the second copy; add a server \
             or set `copies = 1`";
        let hardened_table =
            table.table("settings").and_then(|settings| settings.table("hardened"));
        return Err(reader.error_at_keys(hardened_table.unwrap_or(table), &["copies"], message));
    }
    let has_no_peers =
        |server: &&Named<ServerSpec>| server.peers.as_ref().is_some_and(Vec::is_empty);
    if let Some(server) = scenario.servers.iter().find(has_no_peers) {
        let message = "`copies` is 2, but this server has no peer to hold the second copy; add one to \
             `peers`";
        let server_table = table.table("servers").and_then(|tables| tables.table(&server.name));
        return Err(reader.error_at_keys(server_table.unwrap_or(table), &["peers"], message));
    }
    Ok(())
}

/// Checks that no server lists itself as a peer. If the policy assumes that peers are mutual, also
/// checks that each peer lists the server in return. The assumption comes from the patent, in which
/// peers are connected to each other in advance (paragraph \[0022\]).
fn check_peer_lists(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let policy = scenario.policy_named(scenario.policy);
    let must_be_mutual = policy.is_none_or(|policy| policy.assumptions().peers_are_mutual);
    if scenario.servers.iter().all(|server| server.peers.is_none()) {
        return Ok(());
    }
    let server_indices = 0..scenario.servers.len();
    let has_peer = |server_index: usize, other_index: usize| {
        let listed = scenario.servers[server_index].peers.as_ref();
        listed.is_none_or(|peers| peers.iter().any(|name| name.id().index() == other_index))
    };
    for server_index in server_indices.clone() {
        let name = &scenario.servers[server_index].name;
        let is_one_sided =
            |&other: &usize| has_peer(server_index, other) && !has_peer(other, server_index);
        let message = if scenario.servers[server_index].peers.is_some()
            && has_peer(server_index, server_index)
        {
            format!("`{name}` cannot be its own peer; remove it from the list")
        } else if let Some(other) =
            server_indices.clone().find(|other| must_be_mutual && is_one_sided(other))
        {
            let other_name = &scenario.servers[other].name;
            format!(
                "`{other_name}` does not list `{name}` as a peer; add it there, or remove `{other_name}` \
                 here"
            )
        } else {
            continue;
        };
        let server_table =
            table.table("servers").and_then(|tables| tables.table(name)).unwrap_or(table);
        return Err(reader.error_at_keys(server_table, &["peers"], &message));
    }
    Ok(())
}

/// Checks that each server's proxy, which gets the faxes that the server cannot send, is one of its
/// peers.
fn check_proxies(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let topology = PeerTopology::new(scenario);
    for (index, server) in scenario.servers.iter().enumerate() {
        let Some(proxy) = &server.proxy else { continue };
        if !topology.peers_of(index.into()).contains(&proxy.id()) {
            let message =
                format!("`{proxy}` is not a peer of `{}`; choose one of its peers", server.name);
            let server_table = table.table("servers").and_then(|tables| tables.table(&server.name));
            return Err(reader.error_at_keys(server_table.unwrap_or(table), &["proxy"], &message));
        }
    }
    Ok(())
}

/// Checks that there is at most one shared queue, and exactly one if the policy needs it.
fn check_queue(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    if scenario.queues.len() > 1 {
        let message = "the scenario has more than one queue; keep only one";
        return Err(reader.error_at_keys(table, &["queues"], message));
    }
    let policy = scenario.policy_named(scenario.policy);
    if policy.is_some_and(|policy| policy.have_queue()) && scenario.queues.is_empty() {
        let message = "this policy needs a queue; add a table [queues.NAME]";
        return Err(reader.error_at_keys(table, &["policy"], message));
    }
    Ok(())
}

/// Checks that no fault takes down more lines than its server has.
fn check_line_faults(
    scenario: &Scenario,
    faults: &[Fault],
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    for (fault, fault_table) in faults.iter().zip(table.tables("faults")) {
        if let Part::Line(server_id) = fault.part {
            let server = &scenario.servers[server_id.index()];
            if fault.lines > server.lines {
                let message = format!(
                    "this fault takes down {} lines, but `{}` has only {}; reduce `lines`",
                    fault.lines, server.name, server.lines
                );
                return Err(reader.error_at_keys(fault_table, &["lines"], &message));
            }
        }
    }
    Ok(())
}

/// Checks that all servers, trunks, load balancers and the queue can reach each other, and that each
/// client can reach its primary server.
fn check_connectivity(
    scenario: &Scenario,
    table: &Table,
    reader: &ScenarioReader,
) -> Result<(), ScenarioError> {
    let component_by_lan = connected_components(scenario.lans.len(), &scenario.bridges);
    let are_disconnected =
        |a: LanId, b: LanId| component_by_lan[a.index()] != component_by_lan[b.index()];
    let first_server = &scenario.servers[0];
    // Each route is a tuple of an entity's section key, its name, its LAN, and the server that it
    // must reach. Servers and the queue can all reach each other if each can reach the first
    // server.
    let server_routes = scenario
        .servers
        .iter()
        .map(|server| ("servers", &server.name, server.lan.id(), first_server));
    let client_routes = scenario.clients.iter().map(|client| {
        let server = &scenario.servers[client.servers[0].index()];
        ("clients", &client.name, client.lan.id(), server)
    });
    let queue_routes = scenario.queues.iter().filter_map(|queue| {
        let lan = queue.lan.as_ref()?;
        Some(("queues", &queue.name, lan.id(), first_server))
    });
    let mut place_routes = Vec::new();
    let trunks = scenario.trunks.iter().map(|trunk| ("trunks", &trunk.name));
    for (section, name) in
        trunks.chain(scenario.load_balancers.iter().map(|group| ("load-balancers", &group.name)))
    {
        place_routes
            .extend(scenario.place_of(name).iter().map(|&lan| (section, name, lan, first_server)));
    }
    let mut routes = server_routes.chain(client_routes).chain(queue_routes).chain(place_routes);
    let Some((section, name, lan, server)) =
        routes.find(|(_, _, lan, server)| are_disconnected(*lan, server.lan.id()))
    else {
        return Ok(());
    };
    let lan = &scenario.lans[lan.index()].name;
    let server_lan = &server.lan;
    let message = format!(
        "`{name}` on `{lan}` cannot reach `{}` on `{server_lan}`; add a bridge that joins these LANs, such as \
         `[bridges.link]` with `joins = [\"{lan}\", \"{server_lan}\"]`",
        server.name
    );
    let entity_table =
        table.table(section).and_then(|entities| entities.table(name)).unwrap_or(table);
    Err(reader.error_at_keys(entity_table, &["lan"], &message))
}

/// Returns, for each LAN, the lowest LAN index in its connected component. A component consists of
/// the LANs that are bridged to each other, directly or indirectly.
fn connected_components(lan_count: usize, bridges: &[Named<BridgeSpec>]) -> Vec<usize> {
    let mut labels: Vec<_> = (0..lan_count).collect();
    for bridge in bridges {
        let joined_labels: Vec<_> =
            bridge.joins.iter().map(|lan| labels[lan.id().index()]).collect();
        let lowest = joined_labels.iter().copied().min().unwrap_or_default();
        for label in &mut labels {
            if joined_labels.contains(label) {
                *label = lowest;
            }
        }
    }
    labels
}
