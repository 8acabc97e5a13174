//! The parts that a site could buy, and the places in which they could stand. Their models are parts of
//! the unchanged site. A place is a set of locations: failure domains that are more than a carrier or an SBC.

use super::actions::{
    Action, Edit, FAST_SWITCHOVER, active_servers, join_load_balancers, larger_disks, name_list,
    server_id,
};
use super::candidate::{next_size, size_path, sized_parts};
use crate::base::ids::{LanId, Part, ServerId};
use crate::base::ordering::StableSort as _;
use crate::scenario::{LoadedScenario, Scenario};
use crate::sizing::results::proposal::{ChangeKind, Item, NewPart};

/// The keys that describe the role of a model, rather than its make.
const SERVER_ROLE: [&str; 3] = ["peers", "proxy", "own-lines"];
/// Without `numbers`, a new trunk can deliver all. Its change names those that it must.
const TRUNK_ROLE: [&str; 5] =
    ["other-traffic", "other-call-time", "incoming-only", "outgoing-only", "numbers"];

/// The most LANs that are tried for a trunk in one place, or for the partner of a load balancer.
const MAX_LANS: usize = 3;

pub(super) fn domains_of(scenario: &Scenario, part: Part) -> Vec<String> {
    let domains = scenario.failure_domains.iter().filter(|domain| domain.parts.contains(&part));
    domains.map(|domain| domain.name.clone()).collect()
}

/// Returns each set of purchases that may make up for the `failed` parts. `changed` is `site` with any
/// earlier ones.
pub(super) fn orders(
    site: &LoadedScenario,
    changed: &LoadedScenario,
    failed: &[Part],
) -> Vec<Vec<Action>> {
    let servers = servers(site);
    let trunks = trunks(site, failed);
    let buy = |part: &NewPart| {
        Action::NewPart(Box::new(NewPart { name: changed.unused_name(&part.name), ..part.clone() }))
    };
    let mut orders = Vec::from_iter(larger_disks(&changed.scenario).map(|action| vec![action]));
    orders.extend(bridges(site, failed).iter().chain(&trunks).map(|part| vec![buy(part)]));
    // A new server may have no working trunk, and a new trunk no working server.
    let has_failed_trunk = failed.iter().any(|part| matches!(part, Part::Trunk(_)));
    for server in &servers {
        let link = link_to(&changed.scenario, server);
        let order: Vec<_> = link.iter().chain([server]).map(buy).collect();
        let may_need_trunk = has_failed_trunk || server.connections.is_empty();
        for trunk in trunks.iter().filter(|_| may_need_trunk) {
            if server.domains.is_empty() || trunk.domains == server.domains {
                orders.push([&order[..], &[buy(trunk)]].concat());
            }
        }
        orders.push(order);
    }
    for pair in balancer_pairs(&changed.scenario, failed) {
        // An office takes the trunks of its SBC with it.
        for trunk in trunks.iter().filter(|_| has_failed_trunk) {
            orders.push(vec![buy(trunk), pair.clone()]);
        }
        orders.push(vec![pair]);
    }
    orders
}

/// Leaves out the domains that have only trunks and load balancers.
pub(super) fn place_of(scenario: &Scenario, part: Part) -> Vec<String> {
    let mut place = Vec::new();
    for domain in scenario.failure_domains.iter().filter(|domain| domain.parts.contains(&part)) {
        if !domain.parts.iter().all(|member| matches!(member, Part::Trunk(_) | Part::Balancer(_))) {
            place.push(domain.name.clone());
        }
    }
    place
}

/// Returns the places for a part like one of the `models`, starting with those of the parts `nearby`. A
/// new part shares the place of an old one, so it is never in a rack without being in the rack's room. It
/// stands in no location only if a model does, or if one location holds all others.
fn places(scenario: &Scenario, models: &[Part], nearby: &[Part]) -> Vec<Vec<String>> {
    let mut places = Vec::new();
    for &part in
        nearby.iter().chain(scenario.failure_domains.iter().flat_map(|domain| &domain.parts))
    {
        let place = place_of(scenario, part);
        if !place.is_empty() && !places.contains(&place) {
            places.push(place);
        }
    }
    let mut common = places.first().cloned().unwrap_or_default();
    for place in &places {
        common.retain(|location| place.contains(location));
    }
    if !common.is_empty() || models.iter().any(|&model| stands_in(scenario, model, &[])) {
        places.push(Vec::new());
    }
    places
}

fn stands_in(scenario: &Scenario, part: Part, place: &[String]) -> bool {
    let own = place_of(scenario, part);
    own == place || own.iter().any(|location| place.contains(location))
}

/// Returns whether a circuit that ends at the servers of the trunk with this `index` reaches `lan`. A trunk
/// that has a LAN of its own is reached over the network.
fn ends_on(scenario: &Scenario, index: usize, lan: LanId) -> bool {
    let trunk = &scenario.trunks[index];
    let mut users = trunk.servers.iter().flatten();
    trunk.servers.is_none()
        || !scenario.place_of(&trunk.name).is_empty()
        || users.any(|user| scenario.servers[user.id().index()].lan.id() == lan)
}

/// Returns whether the trunk with this `index` stands in `place`, or stands nowhere and has a server there.
fn is_trunk_of(scenario: &Scenario, index: usize, place: &[String]) -> bool {
    let trunk = Part::Trunk(index.into());
    let mut users = scenario.trunks[index].servers.iter().flatten();
    stands_in(scenario, trunk, place)
        || stands_in(scenario, trunk, &[])
            && users.any(|user| stands_in(scenario, Part::Server(user.id()), place))
}

/// Returns all LANs, starting with those that have a server.
fn lans_by_use(scenario: &Scenario) -> Vec<LanId> {
    let used: Vec<_> = scenario.servers.iter().map(|server| server.lan.id()).collect();
    let mut lans: Vec<_> = (0..scenario.lans.len()).map(LanId::from).collect();
    lans.stable_sort_by_key(|lan| !used.contains(lan));
    lans
}

/// Returns the ways of pairing the `failed` load balancers.
fn balancer_pairs(scenario: &Scenario, failed: &[Part]) -> Vec<Action> {
    let mut pairs = Vec::new();
    for balancer in (0..scenario.load_balancers.len() as u32)
        .map(Part::Balancer)
        .filter(|part| failed.contains(part))
    {
        let name = balancer.owner(scenario);
        if let [own] = scenario.place_of(name)
            && scenario.lans.len() > 1
        {
            for lan in lans_by_use(scenario).iter().filter(|lan| *lan != own).take(MAX_LANS) {
                pairs.push(Action::PairBalancer(
                    name.to_owned(),
                    Some(scenario.lans[lan.index()].name.clone()),
                ));
            }
        } else {
            pairs.push(Action::PairBalancer(name.to_owned(), None));
        }
    }
    pairs
}

pub(super) fn pair_balancer(
    site: &LoadedScenario,
    name: &str,
    lan: Option<&String>,
) -> Option<Edit> {
    let index = site.scenario.load_balancers.iter().position(|group| group.name == name)?;
    let domains = domains_of(&site.scenario, Part::Balancer(index as u32));
    let mut set = Vec::from_iter(
        lan.map(|lan| site.append_option(&format!("load-balancers.{name}.lan"), &[lan])),
    );
    let mut trunks = Vec::new();
    for domain in
        site.scenario.failure_domains.iter().filter(|domain| domains.contains(&domain.name))
    {
        let path = format!("failure-domains.{}.parts", domain.name);
        let own_trunks = domain.parts.iter().filter(|part| matches!(part, Part::Trunk(_)));
        // A domain of only this load balancer and trunks is an SBC, whose partner takes over the trunks.
        // Without a place at the site, it may be a carrier instead.
        if own_trunks.clone().count() + 1 == domain.parts.len()
            && !site.scenario.place_of(name).is_empty()
        {
            trunks.extend(own_trunks.map(|trunk| trunk.owner(&site.scenario).to_owned()));
            set.push(format!("{path}=[]"));
        } else {
            set.push(site.removal_option(&path, name));
        }
    }
    // A pair on the only LAN has the same place as one load balancer.
    if lan.is_none()
        && site.scenario.is_single_balancer(name)
        && !site.scenario.assumed_redundant.contains(&Part::Balancer(index as u32))
    {
        set.push(site.append_option("assume-redundant", &[name]));
    }
    let kind =
        ChangeKind::PairedBalancer { name: name.to_owned(), lan: lan.cloned(), domains, trunks };
    (!set.is_empty() && site.permits(&format!("load-balancers.{name}.lan")))
        .then_some(Edit { kind, set })
}

/// The name may be taken.
fn unwired(scenario: &Scenario, item: Item, model: Part, domains: Vec<String>) -> NewPart {
    let place = domains.first().map_or_default(|domain| format!("{domain}-"));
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
        load_balancers: Vec::new(),
        numbers: Vec::new(),
        standby_for: None,
        has_clients: false,
        size: 0,
    }
}

/// Returns a server for each place, LAN and set of trunks.
fn servers(site: &LoadedScenario) -> Vec<NewPart> {
    let scenario = &site.scenario;
    let mut parts = Vec::<NewPart>::new();
    let all: Vec<_> = active_servers(scenario).into_iter().map(Part::Server).collect();
    for place in places(scenario, &all, &[]) {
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
    if site.scenario.design.keep.is_some() {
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
    let home = domains_of(scenario, Part::Server(model));
    let is_elsewhere = !stands_in(scenario, Part::Server(model), place);
    // A server that stands in the place already, even as a standby, shows which trunks reach it.
    let mut all = (0..scenario.servers.len()).map(ServerId::from);
    let neighbour =
        all.find(|&server| is_elsewhere && stands_in(scenario, Part::Server(server), place));
    for (index, trunk) in scenario.trunks.iter().enumerate() {
        let id = Part::Trunk(index.into());
        let stays_behind = if is_elsewhere && !home.is_empty() {
            stands_in(scenario, id, &home)
        } else {
            !ends_on(scenario, index, lan)
        };
        let is_near = trunk.is_used_by(neighbour.unwrap_or(model)) && !stays_behind
            || is_elsewhere && !place.is_empty() && stands_in(scenario, id, place);
        if trunk.servers.is_none()
            || is_near && site.permits(&format!("trunks.{}.servers", trunk.name))
        {
            part.connections.push(trunk.name.clone());
        }
    }
    part
}

/// Returns the trunks for each place: one like each that has `failed` there, or else like the nearest. If
/// its model has a LAN, there is one for each LAN of the place.
fn trunks(site: &LoadedScenario, failed: &[Part]) -> Vec<NewPart> {
    let scenario = &site.scenario;
    let mut parts = Vec::new();
    let all: Vec<_> = (0..scenario.trunks.len()).map(|index| Part::Trunk(index.into())).collect();
    for place in places(scenario, &all, failed) {
        // Only a copy of the failed trunk is sure to reach the servers of its numbers.
        let is_remote =
            |index| !scenario.has_listed_numbers() && !is_trunk_of(scenario, index, &place);
        let rank = |index: &usize| (is_remote(*index), !failed.contains(&all[*index]));
        let mut models: Vec<_> =
            (0..all.len()).filter(|index| rank(index) == (false, false)).collect();
        models.dedup_by_key(|index| {
            (&scenario.trunks[*index].servers, scenario.numbers_of_trunk((*index).into()))
        });
        if models.is_empty() {
            models.extend((0..all.len()).min_by_key(rank));
        }
        for model in models {
            let part = unwired(scenario, Item::Trunk, all[model], place.clone());
            let usual = scenario.place_of(&part.model);
            let mut lans = lans_by_use(scenario);
            if usual.is_empty() {
                parts.push(part);
                continue;
            }
            lans.retain(|&lan| stands_in(scenario, Part::Lan(lan), &place));
            lans.stable_sort_by_key(|lan| !usual.contains(lan));
            lans.extend(lans.is_empty().then_some(usual[0]));
            for lan in lans.iter().take(MAX_LANS) {
                parts.push(NewPart {
                    lans: vec![scenario.lans[lan.index()].name.clone()],
                    ..part.clone()
                });
            }
        }
    }
    parts
}

/// Returns the bridges that lead around the `failed` bridges and LANs, in each place.
fn bridges(site: &LoadedScenario, failed: &[Part]) -> Vec<NewPart> {
    let scenario = &site.scenario;
    let mut parts = Vec::new();
    for &hop in failed {
        let mut models = Vec::new();
        let mut ends = Vec::new();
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
        for place in places(scenario, &models, &[&models[..], &ends].concat()) {
            let lans = ends.iter().map(|lan| lan.owner(scenario).to_owned()).collect();
            parts.push(NewPart { lans, ..unwired(scenario, Item::Bridge, models[0], place) });
        }
    }
    parts
}

/// Returns the bridge from the first client to the new `server`, if its LAN has none yet.
fn link_to(scenario: &Scenario, server: &NewPart) -> Option<NewPart> {
    let lans = vec![scenario.clients.first()?.lan.to_string(), server.lans[0].clone()];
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

/// Returns the edit that adds `part`, with the size of its model or the next that can be bought.
/// The `earlier` edits have led to `site`.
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
    let scenario = &site.scenario;
    if let Some((_, item, size)) =
        sized_parts(scenario).find(|(model, ..)| model.owner(scenario) == part.model)
        && let Some(listed) =
            site.listed_sizes(&part.model).filter(|listed| !listed.contains(&size))
    {
        set.push(format!("{}={}", size_path(item, &part.name), next_size(listed, size)));
    }
    for domain in &part.domains {
        set.push(site.append_option(&format!("failure-domains.{domain}.parts"), &[&part.name]));
    }
    Some(Edit { kind: ChangeKind::NewPart(part), set })
}

fn add_server(site: &LoadedScenario, part: &mut NewPart) -> Option<Vec<String>> {
    let scenario = &site.scenario;
    let name = &part.name;
    let model = server_id(scenario, &part.model)?;
    let mut set = vec![
        site.copy_option("servers", &part.model, name, &SERVER_ROLE),
        format!("servers.{name}.lan='{}'", part.lans[0]),
    ];
    if let Some((primaries, time)) = &part.standby_for {
        set.push(format!("servers.{name}.standby-for={}", name_list(primaries)));
        set.push(format!("servers.{name}.switchover-time={time}"));
    } else {
        part.load_balancers = join_load_balancers(site, name, &[model], &mut set);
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
        set.push(format!("clients.{client}.server='{only}'"));
    }
    Some(set)
}

/// The trunk serves the servers in its place, and those of its model unless that stands elsewhere.
/// Outside any location, a place is a LAN. A server with direct lines keeps them.
fn add_trunk(
    site: &LoadedScenario,
    part: &mut NewPart,
    earlier: &[(Action, Edit)],
) -> Option<Vec<String>> {
    let scenario = &site.scenario;
    let index = scenario.trunks.iter().position(|trunk| trunk.name == part.model)?;
    let model = &scenario.trunks[index];
    let is_beside_model = model.servers.is_none() || is_trunk_of(scenario, index, &part.domains);
    for server in (0..scenario.servers.len()).map(ServerId::from) {
        let is_local = if stands_in(scenario, Part::Server(server), &[]) {
            ends_on(scenario, index, scenario.servers[server.index()].lan.id())
        } else {
            stands_in(scenario, Part::Server(server), &part.domains)
        };
        let needs_trunk = scenario.trunk_of(server).is_some()
            || earlier.iter().any(|(_, edit)| server_without_trunk(scenario, edit) == Some(server));
        if is_local && needs_trunk || is_beside_model && model.is_used_by(server) {
            part.connections.push(scenario.server_name(server).to_owned());
        }
    }
    let mut set = vec![site.copy_option("trunks", &part.model, &part.name, &TRUNK_ROLE)];
    set.extend(part.lans.iter().map(|lan| format!("trunks.{}.lan='{lan}'", part.name)));
    if model.servers.is_some() {
        set.push(format!("trunks.{}.servers={}", part.name, name_list(&part.connections)));
    }
    (!part.connections.is_empty()).then_some(set)
}
