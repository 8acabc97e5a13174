//! The servers, trunks and bridges that a site could buy, and the places in which they could stand.
//! Their models are parts of the unchanged site. A place is a set of failure domains,
//! which is empty only if the site has none for such a part.

use super::actions::{
    Action, Edit, FAST_SWITCHOVER, active_servers, join_hunt_groups, name_list, server_id,
};
use crate::ids::parts::Part;
use crate::ids::{LanId, ServerId};
use crate::ordering::StableSort as _;
use crate::record::proposal::{ChangeKind, Item, NewPart};
use crate::scenario::{LoadedScenario, Scenario};

/// The keys that describe the role of a model, rather than its make.
const SERVER_ROLE: [&str; 3] = ["peers", "proxy", "own-lines"];
const TRUNK_ROLE: [&str; 4] =
    ["other-traffic", "other-call-time", "incoming-only", "outgoing-only"];

pub(super) fn domains_of(scenario: &Scenario, part: Part) -> Vec<String> {
    let domains = scenario.failure_domains().iter().filter(|domain| domain.parts.contains(&part));
    domains.map(|domain| domain.name.clone()).collect()
}

/// Returns the places for an `item`, starting with those of the parts `nearby`. A new part shares the
/// place of an old one, so it is never in a rack without being in the rack's room. Only a trunk shares
/// that of a trunk or load balancer, whose domain may be a carrier or an SBC.
fn places(scenario: &Scenario, item: Item, nearby: &[Part]) -> Vec<Vec<String>> {
    let mut places = Vec::new();
    for &part in
        nearby.iter().chain(scenario.failure_domains().iter().flat_map(|domain| &domain.parts))
    {
        let (place, is_suitable) = (
            domains_of(scenario, part),
            item == Item::Trunk || !matches!(part, Part::Trunk(_) | Part::Balancer(_)),
        );
        if is_suitable && !place.is_empty() && !places.contains(&place) {
            places.push(place);
        }
    }
    if places.is_empty() { vec![Vec::new()] } else { places }
}

fn stands_in(scenario: &Scenario, part: Part, place: &[String]) -> bool {
    place.is_empty() || domains_of(scenario, part).iter().any(|domain| place.contains(domain))
}

/// The name may be taken.
fn unwired(scenario: &Scenario, item: Item, model: Part, domains: Vec<String>) -> NewPart {
    let place = domains.first().map(|domain| format!("{domain}-")).unwrap_or_default();
    let mut independent_of = domains_of(scenario, model);
    independent_of.retain(|domain| !domains.contains(domain));
    NewPart {
        item,
        name: format!("new-{place}{}", item.noun()),
        model: model.owner(scenario).to_owned(),
        domains,
        independent_of,
        lans: Vec::new(),
        connections: Vec::new(),
        hunt_groups: Vec::new(),
        standby_for: None,
        has_clients: false,
        size: 0,
    }
}

/// Returns a server for each place, LAN and set of trunks.
pub(super) fn servers(site: &LoadedScenario) -> Vec<NewPart> {
    let (scenario, mut parts) = (&site.scenario, Vec::<NewPart>::new());
    for place in places(scenario, Item::Server, &[]) {
        let mut models = active_servers(scenario);
        if models.iter().any(|&server| stands_in(scenario, Part::Server(server), &place)) {
            models.retain(|&server| stands_in(scenario, Part::Server(server), &place));
        }
        models.retain(|&server| site.permits_copy_of(scenario.server_name(server)));
        let mut sites: Vec<_> =
            models.iter().map(|&model| (model, scenario.servers[model.index()].lan.id())).collect();
        for lan in (0..scenario.lans.len()).map(LanId::from) {
            if stands_in(scenario, Part::Lan(lan), &place)
                && sites.iter().all(|&(_, used)| used != lan)
            {
                sites.extend(models.first().map(|&model| (model, lan)));
            }
        }
        sites.stable_sort_by_key(|&(_, lan)| !stands_in(scenario, Part::Lan(lan), &place));
        for (model, lan) in sites {
            let part = server_like(site, model, lan, &place);
            let wiring = (&part.domains, &part.lans, &part.connections);
            if parts.iter().all(|other| (&other.domains, &other.lans, &other.connections) != wiring)
            {
                parts.push(part);
            }
        }
    }
    // A standby does no better than an active server, unless the ways to that may not change.
    if site.design.keep.is_some() {
        let primaries = active_servers(scenario)
            .into_iter()
            .map(|server| scenario.server_name(server).to_owned());
        let standby_for = Some((primaries.collect(), FAST_SWITCHOVER));
        parts.extend(
            parts
                .clone()
                .into_iter()
                .map(|part| NewPart { standby_for: standby_for.clone(), ..part }),
        );
    }
    parts
}

fn server_like(site: &LoadedScenario, model: ServerId, lan: LanId, place: &[String]) -> NewPart {
    let scenario = &site.scenario;
    let of_lan =
        domains_of(scenario, Part::Lan(lan)).into_iter().filter(|domain| !place.contains(domain));
    let mut part = unwired(
        scenario,
        Item::Server,
        Part::Server(model),
        place.iter().cloned().chain(of_lan).collect(),
    );
    part.lans.push(scenario.lans[lan.index()].name.clone());
    let (home, is_elsewhere) = (
        domains_of(scenario, Part::Server(model)),
        !stands_in(scenario, Part::Server(model), place),
    );
    // A server that stands in the place already, even as a standby, shows which trunks reach it.
    let mut all = (0..scenario.servers.len()).map(ServerId::from);
    let neighbour =
        all.find(|&server| is_elsewhere && stands_in(scenario, Part::Server(server), place));
    for (index, trunk) in scenario.trunks.iter().enumerate() {
        let id = Part::Trunk(index.into());
        let stays_behind = is_elsewhere && !home.is_empty() && stands_in(scenario, id, &home);
        let is_near = trunk.is_used_by(neighbour.unwrap_or(model)) && !stays_behind
            || is_elsewhere && stands_in(scenario, id, place);
        if trunk.servers.is_none()
            || is_near && site.permits(&format!("trunks.{}.servers", trunk.name))
        {
            part.connections.push(trunk.name.clone());
        }
    }
    part
}

/// Returns a trunk for each place. If there are several models, it is like one of those that `failed`.
pub(super) fn trunks(site: &LoadedScenario, failed: &[Part]) -> Vec<NewPart> {
    let scenario = &site.scenario;
    let mut parts = Vec::new();
    for place in places(scenario, Item::Trunk, failed) {
        let all = (0..scenario.trunks.len()).map(|index| Part::Trunk(index.into()));
        // Only a copy of the failed trunk is sure to deliver its numbers.
        let is_remote =
            |trunk| !scenario.has_listed_numbers() && !stands_in(scenario, trunk, &place);
        let model = all.min_by_key(|&trunk| (is_remote(trunk), !failed.contains(&trunk)));
        parts.extend(model.map(|model| unwired(scenario, Item::Trunk, model, place)));
    }
    parts
}

/// Returns the bridges that lead around the `failed` bridges and LANs, in each place.
pub(super) fn bridges(site: &LoadedScenario, failed: &[Part]) -> Vec<NewPart> {
    let (scenario, mut parts) = (&site.scenario, Vec::new());
    for &hop in failed {
        let (mut models, mut ends) = (Vec::new(), Vec::new());
        for (index, bridge) in scenario.bridges.iter().enumerate() {
            let mut lans: Vec<_> = bridge.joins.iter().map(|lan| Part::Lan(lan.id())).collect();
            if hop == Part::Bridge(index.into()) || lans.contains(&hop) {
                lans.retain(|lan| *lan != hop && !ends.contains(lan));
                ends.extend(lans);
                models.push(Part::Bridge(index.into()));
            }
        }
        if ends.len() < 2 {
            continue;
        }
        for place in places(scenario, Item::Bridge, &[&models[..], &ends].concat()) {
            let lans = ends.iter().map(|lan| lan.owner(scenario).to_owned()).collect();
            parts.push(NewPart { lans, ..unwired(scenario, Item::Bridge, models[0], place) });
        }
    }
    parts
}

/// Returns the bridge from the first client to the new `server`, if its LAN has none yet.
pub(super) fn link_to(scenario: &Scenario, server: &NewPart) -> Option<NewPart> {
    let lans = vec![scenario.terminals.first()?.lan.to_string(), server.lans[0].clone()];
    let mut joined = scenario.bridges.iter().flat_map(|bridge| &bridge.joins);
    if scenario.bridges.is_empty()
        || lans[0] == lans[1]
        || joined.any(|lan| lan.to_string() == lans[1])
    {
        return None;
    }
    Some(NewPart {
        lans,
        ..unwired(scenario, Item::Bridge, Part::Bridge(0_usize.into()), server.domains.clone())
    })
}

/// Returns the new server that `edit` adds, if it has no trunk in `scenario` although its model has.
/// It would get direct lines, which the site does not have.
pub(super) fn server_without_trunk(scenario: &Scenario, edit: &Edit) -> Option<ServerId> {
    let ChangeKind::NewPart(part) = &edit.kind else { return None };
    scenario.trunk_of(server_id(scenario, &part.model)?)?;
    server_id(scenario, &part.name).filter(|&server| scenario.trunk_of(server).is_none())
}

/// Returns the edit that adds `part`, with the size of its model. The `earlier` edits have led to `site`.
pub(super) fn add(
    site: &LoadedScenario,
    part: &NewPart,
    earlier: &[(Action, Edit)],
) -> Option<Edit> {
    let mut part = part.clone();
    let mut set = match part.item {
        Item::Server => add_server(site, &mut part)?,
        Item::Trunk => add_trunk(site, &mut part, earlier)?,
        _ => vec![
            site.copy_option("bridges", &part.model, &part.name, &[]),
            format!("bridges.{}.joins={}", part.name, name_list(&part.lans)),
        ],
    };
    for domain in &part.domains {
        set.push(site.append_option(&format!("failure-domains.{domain}.parts"), &[&part.name]));
    }
    Some(Edit { kind: ChangeKind::NewPart(part), set })
}

fn add_server(site: &LoadedScenario, part: &mut NewPart) -> Option<Vec<String>> {
    let (scenario, name) = (&site.scenario, &part.name);
    let model = server_id(scenario, &part.model)?;
    let mut set = vec![
        site.copy_option("servers", &part.model, name, &SERVER_ROLE),
        format!("servers.{name}.lan='{}'", part.lans[0]),
    ];
    if let Some((primaries, time)) = &part.standby_for {
        set.push(format!("servers.{name}.standby-for={}", name_list(primaries)));
        set.push(format!("servers.{name}.switchover-time={time}"));
    } else {
        part.hunt_groups = join_hunt_groups(site, name, &[model], &mut set);
    }
    for trunk in scenario
        .trunks
        .iter()
        .filter(|trunk| trunk.servers.is_some() && part.connections.contains(&trunk.name))
    {
        set.push(site.append_option(&format!("trunks.{}.servers", trunk.name), &[name]));
    }
    // Its peers are all other servers, and some policies need peers to be mutual.
    for other in &scenario.servers {
        if let Some(peers) = &other.peers {
            let peers: Vec<_> =
                peers.iter().map(ToString::to_string).chain([name.clone()]).collect();
            set.push(format!("servers.{}.peers={}", other.name, name_list(&peers)));
        }
    }
    // The default for a client's server is the only one.
    let only = site.server_group(&part.model).map_or(&*part.model, |(group, _)| group);
    for client in site.clients_with_default_server() {
        set.push(format!("terminals.{client}.server='{only}'"));
    }
    Some(set)
}

/// The trunk serves the servers in its place, and those of its model unless that stands elsewhere.
/// A server with direct lines keeps them.
fn add_trunk(
    site: &LoadedScenario,
    part: &mut NewPart,
    earlier: &[(Action, Edit)],
) -> Option<Vec<String>> {
    let scenario = &site.scenario;
    let index = scenario.trunks.iter().position(|trunk| trunk.name == part.model)?;
    let (model, trunk) = (&scenario.trunks[index], Part::Trunk(index.into()));
    let is_beside_model = model.servers.is_none()
        || domains_of(scenario, trunk).is_empty()
        || stands_in(scenario, trunk, &part.domains);
    for server in (0..scenario.servers.len()).map(ServerId::from) {
        let is_local = stands_in(scenario, Part::Server(server), &part.domains)
            || domains_of(scenario, Part::Server(server)).is_empty();
        let needs_trunk = scenario.trunk_of(server).is_some()
            || earlier.iter().any(|(_, edit)| server_without_trunk(scenario, edit) == Some(server));
        if is_local && needs_trunk || is_beside_model && model.is_used_by(server) {
            part.connections.push(scenario.server_name(server).to_owned());
        }
    }
    let mut set = vec![site.copy_option("trunks", &part.model, &part.name, &TRUNK_ROLE)];
    if !scenario.place_of(&model.name).is_empty() {
        let usual = scenario.place_of(&model.name).iter().copied();
        let mut lans = usual.clone().chain((0..scenario.lans.len()).map(LanId::from));
        let lan =
            lans.find(|&lan| stands_in(scenario, Part::Lan(lan), &part.domains)).or(usual.min())?;
        part.lans.push(scenario.lans[lan.index()].name.clone());
        set.push(format!("trunks.{}.lan='{}'", part.name, part.lans[0]));
    }
    if model.servers.is_some() {
        set.push(format!("trunks.{}.servers={}", part.name, name_list(&part.connections)));
    }
    (!part.connections.is_empty()).then_some(set)
}
