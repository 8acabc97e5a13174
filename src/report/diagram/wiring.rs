//! The elements of a site and the links between them.

use crate::base::ids::{Part, ServerId};
use crate::scenario::{FaxNumber, Name, Routing, Scenario};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Client,
    Bridge,
    Lan,
    Server,
    Queue,
    Trunk,
    /// The telephone network, for the servers that reach it without a trunk.
    Pstn,
    /// A hunt group, with or without load balancing.
    Balancer,
    Domain,
}

#[derive(Clone, Debug)]
pub(super) struct Element {
    pub(super) kind: Kind,
    pub(super) name: String,
    /// The number of lines or channels.
    pub(super) size: Option<u32>,
    /// A further line of text, such as a load balancer's routing.
    pub(super) note: Option<&'static str>,
    /// A sign of a wiring mistake.
    pub(super) warning: Option<&'static str>,
}

/// The type of a link between two elements. Only wires are drawn as lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relation {
    /// From a client, bridge or server to a LAN, or from a trunk or balancer to a server.
    Wire,
    SendsVia,
    /// From a client to the further servers in its list.
    FallsBackTo,
    ReceivesVia,
    StandbyFor,
    /// From a trunk or balancer to the LANs of its place.
    StandsOn,
    /// From a trunk to the owners of its `numbers`.
    Delivers,
    /// From a client to a failure domain that has its LAN.
    CutOffBy,
    InDomain,
    DiskInDomain,
    ModemInDomain,
    RenderingInDomain,
    /// From an element to itself, if it is assumed to be redundant.
    Redundant,
    RedundantDisk,
    RedundantModem,
}

/// Elements, and links as `(from, relation, to)`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Wiring {
    pub(super) elements: Vec<Element>,
    pub(super) links: Vec<(usize, Relation, usize)>,
}

/// The index of the first element of some kinds. The LANs come first.
#[derive(Clone, Copy)]
struct Offsets {
    bridges: usize,
    servers: usize,
    trunks: usize,
    balancers: usize,
    clients: usize,
}

impl Offsets {
    fn element_of(self, part: Part) -> Option<usize> {
        match part {
            Part::Lan(id) => Some(id.index()),
            Part::Bridge(id) => Some(self.bridges + id.index()),
            Part::Trunk(id) => Some(self.trunks + id.index()),
            Part::Balancer(index) => Some(self.balancers + index as usize),
            Part::Client(id) => Some(self.clients + id.index()),
            // Under most policies there is no queue.
            _ => part
                .server()
                .map(|id| self.servers + id.index())
                .filter(|server| *server < self.trunks),
        }
    }
}

impl Wiring {
    pub(crate) fn of_scenario(scenario: &Scenario) -> Self {
        let mut wiring = Self::default();
        for lan in &scenario.lans {
            let element = wiring.add(Kind::Lan, &lan.name, None);
            wiring.elements[element].warning = (scenario.lans.len() > 1).then_some("no bridge");
        }
        let bridges = wiring.elements.len();
        for bridge in &scenario.bridges {
            let element = wiring.add(Kind::Bridge, &bridge.name, None);
            wiring.link(element, Relation::Wire, bridge.joins.iter().map(|it| it.id().index()));
            for lan in &bridge.joins {
                wiring.elements[lan.id().index()].warning = None;
            }
        }
        let servers = wiring.elements.len();
        for (index, site) in scenario.hosts().iter().enumerate() {
            let element = match scenario.servers.get(index) {
                Some(server) => wiring.add(Kind::Server, &site.name, Some(server.lines)),
                None => wiring.add(Kind::Queue, &site.name, None),
            };
            wiring.link(element, Relation::Wire, [site.lan.id().index()]);
            let primaries = scenario.standby(index.into()).into_iter().flat_map(|it| &it.primaries);
            wiring.link(element, Relation::StandbyFor, primaries.map(|it| servers + it.index()));
        }
        let trunks = wiring.elements.len();
        wiring.add_trunks(scenario, servers);
        let balancers = wiring.elements.len();
        let offsets = Offsets {
            bridges,
            servers,
            trunks,
            balancers,
            clients: balancers + scenario.load_balancers.len(),
        };
        wiring.add_numbers_of_trunks(scenario, offsets);
        wiring.add_clients_and_balancers(scenario, offsets);
        wiring.flag_servers_without_callers(scenario, offsets);
        wiring.add_domains(scenario, offsets);
        for &part in &scenario.assumed_redundant {
            let relation = match part {
                Part::Disk(_) => Relation::RedundantDisk,
                Part::Modem(_) => Relation::RedundantModem,
                _ => Relation::Redundant,
            };
            wiring
                .links
                .extend(offsets.element_of(part).map(|element| (element, relation, element)));
        }
        wiring
    }

    /// Adds an element, and returns its index.
    fn add(&mut self, kind: Kind, name: &str, size: Option<u32>) -> usize {
        self.elements.push(Element {
            kind,
            name: name.to_owned(),
            size,
            note: None,
            warning: None,
        });
        self.elements.len() - 1
    }

    fn link(&mut self, from: usize, relation: Relation, to: impl IntoIterator<Item = usize>) {
        self.links.extend(to.into_iter().map(|to| (from, relation, to)));
    }

    fn add_trunks(&mut self, scenario: &Scenario, first_server: usize) {
        let first_trunk = self.elements.len();
        for trunk in &scenario.trunks {
            let element = self.add(Kind::Trunk, &trunk.name, Some(trunk.channels));
            self.elements[element].warning = Some("unused");
            self.link(
                element,
                Relation::StandsOn,
                scenario.place_of(&trunk.name).iter().map(|lan| lan.index()),
            );
        }
        let mut without_trunk = Vec::new();
        for server in 0..scenario.servers.len() {
            let element = first_server + server;
            for trunk in scenario.trunks_of(server.into()).map(|trunk| first_trunk + trunk.index())
            {
                self.link(trunk, Relation::Wire, [element]);
                self.elements[trunk].warning = None;
            }
            if scenario.trunk_of(server.into()).is_none() {
                without_trunk.push(element);
                self.elements[element].warning =
                    (!scenario.trunks.is_empty()).then_some("no trunk");
            }
        }
        if !without_trunk.is_empty() {
            let pstn = self.add(Kind::Pstn, "PSTN", None);
            self.link(pstn, Relation::Wire, without_trunk);
        }
    }

    fn add_numbers_of_trunks(&mut self, scenario: &Scenario, offsets: Offsets) {
        for trunk in 0..scenario.trunks.len() {
            let Some(numbers) = scenario.numbers_of_trunk(trunk.into()) else { continue };
            let owners = numbers.iter().filter_map(|number| offsets.element_of(number.owner()));
            self.link(offsets.trunks + trunk, Relation::Delivers, owners);
            self.elements[offsets.trunks + trunk].note =
                numbers.is_empty().then_some("outgoing only");
        }
    }

    fn add_clients_and_balancers(&mut self, scenario: &Scenario, offsets: Offsets) {
        let server = |id: ServerId| offsets.servers + id.index();

        for group in &scenario.load_balancers {
            let element = self.add(Kind::Balancer, &group.name, None);
            let place = scenario.place_of(&group.name);
            self.link(element, Relation::StandsOn, place.iter().map(|lan| lan.index()));
            self.link(
                element,
                Relation::Redundant,
                (!scenario.is_single_balancer(&group.name)).then_some(element),
            );
            let balancer = scenario.load_balancers().find(|(name, _)| **name == group.name);
            let routing = balancer.map_or(Routing::Ordered, |(_, it)| it.routing);
            let name = Routing::NAMES.iter().find(|(_, it)| *it == routing);
            self.elements[element].note = name.map(|(name, _)| *name);
            self.elements[element].warning = Some("unused: no client has this number");
            self.link(element, Relation::Wire, group.servers.iter().map(|it| server(it.id())));
        }
        let mut numbers = Vec::new();
        for (index, client) in scenario.clients.iter().enumerate() {
            let element = self.add(Kind::Client, &client.name, None);
            self.link(element, Relation::Wire, [client.lan.id().index()]);
            self.link(element, Relation::SendsVia, [server(client.servers[0])]);
            self.link(
                element,
                Relation::FallsBackTo,
                client.servers[1..].iter().copied().map(server),
            );
            let number = scenario.number_of_client(index.into());
            self.link(element, Relation::ReceivesVia, offsets.element_of(number.owner()));
            numbers.push(number);
        }
        numbers.extend(
            (0..scenario.traffic.len()).flat_map(|source| scenario.numbers_of_traffic(source)),
        );
        for number in numbers {
            if let FaxNumber::Balancer(index) = number {
                self.elements[offsets.balancers + index as usize].warning = None;
            }
        }
    }

    /// On a site with hunt groups, a server that is in none and has no number is probably forgotten.
    fn flag_servers_without_callers(&mut self, scenario: &Scenario, offsets: Offsets) {
        let mut is_called = vec![scenario.load_balancers.is_empty(); scenario.servers.len()];
        let in_groups = scenario.load_balancers.iter().flat_map(|it| &it.servers).map(Name::id);
        let numbers = scenario
            .clients
            .iter()
            .map(|it| &it.number)
            .chain(scenario.traffic.iter().flat_map(|it| &it.other_numbers));
        for server in in_groups.chain(numbers.map(|number| number.servers[0])) {
            is_called[server.index()] = true;
        }
        for server in (0..is_called.len())
            .filter(|&it| !is_called[it] && scenario.standby(it.into()).is_none())
        {
            self.elements[offsets.servers + server].warning.get_or_insert("no caller dials it");
        }
    }

    fn add_domains(&mut self, scenario: &Scenario, offsets: Offsets) {
        for domain in scenario.failure_domains.iter().filter(|domain| !domain.parts.is_empty()) {
            let element = self.add(Kind::Domain, &domain.name, None);
            for (index, client) in scenario.clients.iter().enumerate() {
                if domain.parts.contains(&Part::Lan(client.lan.id()))
                    && !domain.parts.contains(&Part::Client(index.into()))
                {
                    self.link(offsets.clients + index, Relation::CutOffBy, [element]);
                }
            }
            for &part in &domain.parts {
                let relation = match part {
                    Part::Disk(_) => Relation::DiskInDomain,
                    Part::Modem(_) => Relation::ModemInDomain,
                    Part::Imaging(_) => Relation::RenderingInDomain,
                    _ => Relation::InDomain,
                };
                self.links
                    .extend(offsets.element_of(part).map(|member| (member, relation, element)));
            }
        }
    }
}
