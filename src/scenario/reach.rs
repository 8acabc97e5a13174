//! Checks of a scenario as a whole: there are servers enough, measures have time, lines that fail
//! are there, and all who must talk to each other can. Knows which LANs bridges join, never which
//! way a message takes.

use super::faults::Part;
use super::names::Named;
use super::parts::{BridgeSpec, ServerSpec};
use super::peers::{self, Peers};
use super::problem::Problem;
use super::reader::Reader;
use super::root::Scenario;
use super::tree::Table;
use crate::ids::LanId;

/// Checks what no section can check alone.
pub(super) fn check_scenario(
    scenario: Scenario,
    table: &Table,
    reader: &Reader,
) -> Result<Scenario, Problem> {
    if scenario.servers.is_empty() {
        let message = "the scenario has no server; add a table [servers.NAME]";
        return Err(reader.problem_of_keys(table, &["servers"], message));
    }
    if scenario.warm_up >= scenario.length {
        let message = format!(
            "`warm-up` ({}) must be shorter than `length` ({})",
            scenario.warm_up, scenario.length
        );
        return Err(reader.problem_of_keys(table, &["warm-up", "length"], &message));
    }
    if scenario.full.length.is_some_and(|length| scenario.warm_up >= length) {
        let message = "`length` must be longer than `warm-up`";
        let full = table.table("full").unwrap_or(table);
        return Err(reader.problem_of_keys(full, &["length"], message));
    }
    mirrors_have_somebody(&scenario, table, reader)?;
    peers::neighbours_are_peers(&scenario, table, reader)?;
    peers_know_each_other(&scenario, table, reader)?;
    proxies_are_peers(&scenario, table, reader)?;
    one_queue(&scenario, table, reader)?;
    lines_can_fail(&scenario, table, reader)?;
    everyone_can_talk(&scenario, table, reader)?;
    Ok(scenario)
}

/// Where two copies are kept every server has a peer to keep the second.
fn mirrors_have_somebody(
    scenario: &Scenario,
    table: &Table,
    reader: &Reader,
) -> Result<(), Problem> {
    let rules = scenario.rules_of(scenario.rules);
    if rules.is_none_or(|rules| rules.assumptions().copies < 2) {
        return Ok(());
    }
    if scenario.servers.len() < 2 {
        let message = "`copies` is 2, but there is no other server to hold the second copy; add a server \
             or set `copies = 1`";
        let settings = table.table("settings").and_then(|settings| settings.table("hardened"));
        return Err(reader.problem_of_keys(settings.unwrap_or(table), &["copies"], message));
    }
    let is_alone = |server: &&Named<ServerSpec>| server.peers.as_ref().is_some_and(Vec::is_empty);
    if let Some(server) = scenario.servers.iter().find(is_alone) {
        let message = "`copies` is 2, but this server has no peer to hold the second copy; add one to \
             `peers`";
        let part = table.table("servers").and_then(|parts| parts.table(&server.name));
        return Err(reader.problem_of_keys(part.unwrap_or(table), &["peers"], message));
    }
    Ok(())
}

/// No server is its own peer, and peers are so in both directions, where the rules take that for granted: they are
/// connected beforehand (the patent \[0022\]).
fn peers_know_each_other(
    scenario: &Scenario,
    table: &Table,
    reader: &Reader,
) -> Result<(), Problem> {
    let rules = scenario.rules_of(scenario.rules);
    let are_mutual = rules.is_none_or(|rules| rules.assumptions().peers_are_mutual);
    if scenario.servers.iter().all(|server| server.peers.is_none()) {
        return Ok(());
    }
    let servers = 0..scenario.servers.len();
    let knows = |server: usize, other: usize| {
        let listed = scenario.servers[server].peers.as_ref();
        listed.is_none_or(|peers| peers.iter().any(|name| name.id().index() == other))
    };
    for server in servers.clone() {
        let name = &scenario.servers[server].name;
        let one_sided = |&other: &usize| knows(server, other) && !knows(other, server);
        let message = if scenario.servers[server].peers.is_some() && knows(server, server) {
            format!("`{name}` cannot be its own peer; remove it from the list")
        } else if let Some(other) = servers.clone().find(|other| are_mutual && one_sided(other)) {
            let other = &scenario.servers[other].name;
            format!(
                "`{other}` does not list `{name}` as a peer; add it there, or remove `{other}` \
                 here"
            )
        } else {
            continue;
        };
        let part = table.table("servers").and_then(|parts| parts.table(name)).unwrap_or(table);
        return Err(reader.problem_of_keys(part, &["peers"], &message));
    }
    Ok(())
}

/// The proxy of a server is one of its peers.
fn proxies_are_peers(scenario: &Scenario, table: &Table, reader: &Reader) -> Result<(), Problem> {
    let peers = Peers::new(scenario);
    for (id, server) in scenario.servers.iter().enumerate() {
        let Some(proxy) = &server.proxy else { continue };
        if !peers.of(id.into()).contains(&proxy.id()) {
            let message =
                format!("`{proxy}` is not a peer of `{}`; choose one of its peers", server.name);
            let part = table.table("servers").and_then(|parts| parts.table(&server.name));
            return Err(reader.problem_of_keys(part.unwrap_or(table), &["proxy"], &message));
        }
    }
    Ok(())
}

/// There is one queue, at most; where the rules have one, it has a name of its own.
fn one_queue(scenario: &Scenario, table: &Table, reader: &Reader) -> Result<(), Problem> {
    if scenario.queues.len() > 1 {
        let message = "the scenario has more than one queue; keep only one";
        return Err(reader.problem_of_keys(table, &["queues"], message));
    }
    let rules = scenario.rules_of(scenario.rules);
    if rules.is_some_and(|rules| rules.have_queue()) && scenario.queues.is_empty() {
        let message = "this policy needs a queue; add a table [queues.NAME]";
        return Err(reader.problem_of_keys(table, &["rules"], message));
    }
    Ok(())
}

/// No more lines fail at once than there are.
fn lines_can_fail(scenario: &Scenario, table: &Table, reader: &Reader) -> Result<(), Problem> {
    for (fault, table) in scenario.faults.iter().zip(table.tables("faults")) {
        if let Part::Line(server) = fault.part {
            let server = &scenario.servers[server.index()];
            if fault.lines > server.lines {
                let message = format!(
                    "this fault takes down {} lines, but `{}` has only {}; reduce `lines`",
                    fault.lines, server.name, server.lines
                );
                return Err(reader.problem_of_keys(table, &["lines"], &message));
            }
        }
    }
    Ok(())
}

/// Every server must reach every other, and each terminal its own server and so all of them.
fn everyone_can_talk(scenario: &Scenario, table: &Table, reader: &Reader) -> Result<(), Problem> {
    let area = areas(scenario.lans.len(), &scenario.bridges);
    let apart = |a: LanId, b: LanId| area[a.index()] != area[b.index()];
    let first = &scenario.servers[0];
    let server_links =
        scenario.servers.iter().map(|server| ("servers", &server.name, &server.lan, first));
    let terminal_links = scenario.terminals.iter().map(|terminal| {
        let server = &scenario.servers[terminal.servers[0].index()];
        ("terminals", &terminal.name, &terminal.lan, server)
    });
    let queue_links = scenario.queues.iter().filter_map(|queue| {
        let lan = queue.lan.as_ref()?;
        Some(("queues", &queue.name, lan, first))
    });
    let mut links = server_links.chain(terminal_links).chain(queue_links);
    let Some((key, name, lan, server)) =
        links.find(|(_, _, lan, server)| apart(lan.id(), server.lan.id()))
    else {
        return Ok(());
    };
    let message = format!(
        "`{name}` on `{lan}` cannot reach `{}` on `{}`; add a bridge that joins these LANs",
        server.name, server.lan
    );
    let part = table.table(key).and_then(|parts| parts.table(name)).unwrap_or(table);
    Err(reader.problem_of_keys(part, &["lan"], &message))
}

/// For each LAN the least LAN that it is joined with, directly or not.
fn areas(lans: usize, bridges: &[Named<BridgeSpec>]) -> Vec<usize> {
    let mut area: Vec<_> = (0..lans).collect();
    for bridge in bridges {
        let joined: Vec<_> = bridge.joins.iter().map(|lan| area[lan.id().index()]).collect();
        let least = joined.iter().copied().min().unwrap_or_default();
        for lan in &mut area {
            if joined.contains(lan) {
                *lan = least;
            }
        }
    }
    area
}
