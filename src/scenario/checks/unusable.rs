//! Finds the load balancers, trunks and standbys that a scenario's traffic can never use.
//!
//! The analysis overestimates where calls can go, so that every finding is certain. It ignores
//! faults, because `faxsim failover` and `faxsim plan` add their own: a trunk or standby that is
//! needed only after some failure counts as usable.

use crate::base::ids::{ClientId, ServerId};
use crate::base::ordering::CompactSet;
use crate::base::units::EventRate;
use crate::scenario::FaxNumber;
use crate::scenario::sections::phone_numbers::{LoadBalancerSpec, PhoneNumber};
use crate::scenario::sections::root::Scenario;
use crate::scenario::sections::traffic::{Arrivals, Direction, Route, Service, Traffic};
use crate::scenario::sections::trunks::TrunkSpec;
use crate::scenario::syntax::entity_tables::named_tables;
use crate::scenario::syntax::error::ScenarioError;
use crate::scenario::syntax::kind::EntityKind;
use crate::scenario::syntax::parsers::Endpoint;
use crate::scenario::syntax::reader::ScenarioReader;
use crate::scenario::syntax::tree::{Node, Table, Value};

/// The maximum number of warnings about one scenario. A group may have thousands of members.
const MAX_WARNINGS: usize = 10;

/// A part that can never be used.
#[derive(Clone, Debug)]
pub(in crate::scenario) struct UnusablePart {
    pub(in crate::scenario) name: String,
    pub(in crate::scenario) warning: ScenarioError,
}

/// Returns the unusable parts of a valid `scenario`. One without traffic describes only a network,
/// and has none.
pub(in crate::scenario) fn find(scenario: &Scenario, reader: &ScenarioReader) -> Vec<UnusablePart> {
    let has_candidates = !scenario.load_balancers.is_empty()
        || !scenario.trunks.is_empty()
        || scenario.has_standby()
        || scenario.incoming_only_lines() > 0;
    if !has_candidates || !scenario.traffic.iter().any(offers_faxes) {
        return Vec::new();
    }
    let usage = Usage::new(scenario, reader.root);
    let mut parts = Vec::new();
    let mut add = |noun: &str, (name, table): (&str, &Table), reason: Option<String>| {
        if let Some(reason) = reason.filter(|_| parts.len() < MAX_WARNINGS) {
            let message = format!("the {noun} `{name}` can never be used: {reason}");
            let warning = reader.error_at(&table.location, message);
            parts.push(UnusablePart { name: name.to_owned(), warning });
        }
    };
    let tables = |kind| named_tables(reader.root, kind);
    for (index, entry) in tables(EntityKind::LoadBalancer).enumerate() {
        let group = &scenario.load_balancers[index];
        let unwired = usage.number_problem(FaxNumber::Balancer(index as u32));
        add("load balancer", entry, unwired.or(usage.load_balancer_problem(&group.name, group)));
    }
    for (trunk, entry) in scenario.trunks.iter().zip(tables(EntityKind::Trunk)) {
        add("trunk", entry, usage.trunk_problem(trunk));
    }
    for (index, entry) in tables(EntityKind::Server).enumerate() {
        add("outgoing service of", entry, usage.sending_problem(index.into()));
        add("standby", entry, usage.standby_problem(index.into()));
        add("number of", entry, usage.number_problem(FaxNumber::Server(index.into())));
    }
    parts
}

fn offers_faxes(traffic: &Traffic) -> bool {
    let is_silent = matches!(&traffic.arrivals, Arrivals::Poisson { stages, .. }
        if stages.iter().all(|stage| stage.rate == EventRate::ZERO));
    traffic.active && !is_silent
}

/// The work that can reach a client or a server.
#[derive(Clone, Copy, Debug, Default)]
struct Work {
    /// Whether there is any, including internal faxes.
    exists: bool,
    /// The fewest trunk channels that a call from a remote fax machine takes, if there are such
    /// calls.
    inbound: Option<u32>,
    /// The same for calls to remote fax machines.
    outbound: Option<u32>,
}

impl Work {
    const INTERNAL: Self = Self { exists: true, inbound: None, outbound: None };

    const fn inbound(channels: u32) -> Self {
        Self { inbound: Some(channels), ..Self::INTERNAL }
    }

    const fn outbound(channels: u32) -> Self {
        Self { outbound: Some(channels), ..Self::INTERNAL }
    }

    fn add(&mut self, other: Self) {
        self.exists |= other.exists;
        self.inbound = self.inbound.into_iter().chain(other.inbound).min();
        self.outbound = self.outbound.into_iter().chain(other.outbound).min();
    }
}

/// Where the traffic of a scenario can go.
struct Usage<'s> {
    scenario: &'s Scenario,
    /// Indexed by client.
    clients: Vec<Work>,
    /// Indexed by server.
    servers: Vec<Work>,
    /// The values of all `number` and `other-numbers` keys.
    listed_numbers: CompactSet<&'s str>,
    /// Those of them that a caller may dial.
    dialled_numbers: CompactSet<&'s str>,
}

impl<'s> Usage<'s> {
    fn new(scenario: &'s Scenario, root: &'s Table) -> Self {
        let mut usage = Self {
            scenario,
            clients: vec![Work::default(); scenario.clients.len()],
            servers: vec![Work::default(); scenario.servers.len()],
            listed_numbers: CompactSet::new(),
            dialled_numbers: CompactSet::new(),
        };
        for (traffic, table) in scenario.traffic.iter().zip(root.tables(EntityKind::Traffic.key()))
        {
            let is_inbound = offers_faxes(traffic) && usage.add_traffic(traffic);
            let Some(Value::List(nodes)) = table.get("other-numbers").map(|node| &node.value)
            else {
                continue;
            };
            for ((retry, number), node) in (1..).zip(&traffic.other_numbers).zip(nodes) {
                let is_dialled = is_inbound && may_make_retry(traffic, retry);
                usage.add_number(number, Some(node), is_dialled.then_some(traffic.channels));
            }
        }
        let client_tables = named_tables(root, EntityKind::Client).map(|(_, table)| table);
        for (index, (client, table)) in scenario.clients.iter().zip(client_tables).enumerate() {
            let work = usage.clients[index];
            usage.add_number(&client.number, table.get("number"), work.inbound);
            for server in &client.servers {
                usage.servers[server.index()].add(Work { inbound: None, ..work });
            }
        }
        usage.add_work_of_primaries();
        usage.share_work();
        usage
    }

    /// Adds `traffic` to the work of its clients. Returns whether it has incoming calls.
    fn add_traffic(&mut self, traffic: &Traffic) -> bool {
        let inbound = Work::inbound(traffic.channels);
        let outbound = Work::outbound(traffic.channels);
        let route = match &traffic.arrivals {
            Arrivals::At { mix, .. }
            | Arrivals::Poisson { mix, .. }
            | Arrivals::Renewal { mix, .. }
            | Arrivals::Sources { mix, .. } => &mix.route,
            Arrivals::Log(replay) => {
                for row in &replay.rows {
                    let is_inbound = row.direction == Direction::Incoming;
                    self.add_to_clients(&[row.client], if is_inbound { inbound } else { outbound });
                }
                return replay.rows.iter().any(|row| row.direction == Direction::Incoming);
            }
        };
        match route {
            Route::ToFacsimile(senders, _) => self.add_to_clients(senders, outbound),
            Route::ToClient(_, recipients) => self.add_to_clients(recipients, inbound),
            Route::BetweenClients(senders, recipients) => {
                self.add_to_clients(senders, Work::INTERNAL);
                self.add_to_clients(recipients, Work::INTERNAL);
            }
            Route::ToAll(service, senders, recipients) => {
                let has_calls = recipients.iter().any(|it| matches!(it, Endpoint::Facsimile(_)));
                let sent = if has_calls { outbound } else { Work::INTERNAL };
                self.add_to_clients(senders, sent);
                // The readers of a circular forward it.
                let received = if *service == Service::Circulation { sent } else { Work::INTERNAL };
                let readers: Vec<_> = recipients.iter().filter_map(|it| it.client_id()).collect();
                self.add_to_clients(&readers, received);
            }
        }
        matches!(route, Route::ToClient(..))
    }

    fn add_to_clients(&mut self, clients: &[ClientId], work: Work) {
        for client in clients {
            self.clients[client.index()].add(work);
        }
    }

    /// Records a number, which the file names in `node`. If callers dial it, `channels` is the
    /// fewest trunk channels that their calls take.
    fn add_number(&mut self, number: &PhoneNumber, node: Option<&'s Node>, channels: Option<u32>) {
        let name = match node.map(|node| &node.value) {
            Some(Value::Text(name)) => Some(name.as_str()),
            _ => None,
        };
        self.listed_numbers.extend(name);
        let Some(channels) = channels else { return };
        self.dialled_numbers.extend(name);
        for server in &number.servers {
            self.servers[server.index()].add(Work::inbound(channels));
        }
    }

    /// Gives all work to each server that load sharing or failover can reach, and to their standbys
    /// if these have peers.
    fn share_work(&mut self) {
        let scenario = self.scenario;
        let assumptions = scenario.policy_named(scenario.policy).map(|policy| policy.assumptions());
        let reaches_all = scenario.failover
            || assumptions.as_ref().is_none_or(|it| it.has_queue || it.one_dispatcher);
        let reaches_peers = assumptions.is_some_and(|it| it.knows_peers);
        let standbys_have_peers = assumptions.is_some_and(|it| it.standbys_have_peers());
        let mut all_work = Work::default();
        let mut listed_peers = CompactSet::new();
        for (server, &work) in scenario.servers.iter().zip(&self.servers) {
            all_work.add(work);
            listed_peers.extend(server.peers.iter().flatten().map(|peer| peer.id().index()));
        }
        let without_list = scenario.servers.iter().filter(|it| it.peers.is_none()).count();
        for (index, server) in scenario.servers.iter().enumerate() {
            let is_default_peer = without_list > usize::from(server.peers.is_none());
            let is_peer = (is_default_peer || listed_peers.contains(&index))
                && (standbys_have_peers || scenario.standby(index.into()).is_none());
            if reaches_all || reaches_peers && is_peer {
                self.servers[index].add(all_work);
            }
        }
        if standbys_have_peers {
            self.add_work_of_primaries();
        }
    }

    fn add_work_of_primaries(&mut self) {
        for index in 0..self.servers.len() {
            let Some(role) = self.scenario.standby(index.into()) else { continue };
            for primary in &role.primaries {
                let work = self.servers[primary.index()];
                self.servers[index].add(work);
            }
        }
    }

    fn load_balancer_problem(&self, name: &str, group: &LoadBalancerSpec) -> Option<String> {
        if !self.listed_numbers.contains(name) {
            return Some(format!(
                "it is no client's number; give the clients that it serves `number = \"{name}\"`"
            ));
        }
        if !self.dialled_numbers.contains(name) {
            let reason = "no caller dials it; add incoming traffic to its clients, or enough \
                          `redials` to reach it in `other-numbers`";
            return Some(reason.to_owned());
        }
        let is_cut_off = group.servers.iter().all(|server| self.takes_no_calls(server.id()));
        let may_be_replaced = self.scenario.failover || self.scenario.has_standby();
        let reason = "the trunks of its servers have no channel for incoming calls; reduce \
                      `outgoing-only`";
        (is_cut_off && !may_be_replaced).then(|| reason.to_owned())
    }

    fn number_problem(&self, number: FaxNumber) -> Option<String> {
        let scenario = self.scenario;
        if scenario.is_delivered(number) {
            return None;
        }
        let name = number.owner().owner(scenario);
        let advice = format!("add \"{name}\" to the `numbers` of a trunk");
        let is_dialled = scenario.dialled_numbers().contains(&number);
        is_dialled.then(|| format!("callers dial it, but no trunk delivers its calls; {advice}"))
    }

    fn sending_problem(&self, server: ServerId) -> Option<String> {
        let scenario = self.scenario;
        let all_lines: u32 = scenario.servers.iter().map(|spec| spec.lines).sum();
        let policy = scenario.policy_named(scenario.policy).map(|policy| policy.assumptions());
        let mut clients = scenario.clients.iter().zip(&self.clients);
        let is_alone = policy.is_some_and(|policy| {
            !(policy.knows_peers || policy.has_queue || policy.one_dispatcher)
        }) && scenario.line_use(server).incoming_only
            == scenario.servers[server.index()].lines
            && clients
                .any(|(client, work)| work.outbound.is_some() && client.servers[..] == [server]);
        let is_stuck = scenario.line_use(server).incoming_only > 0
            && self.servers[server.index()].outbound.is_some()
            && (is_alone || scenario.incoming_only_lines() == all_lines);
        is_stuck.then(|| {
            "clients send faxes, but every line is `incoming-only`; reserve fewer".to_owned()
        })
    }

    /// Returns whether `server` has trunks, and all their channels are for outgoing calls.
    fn takes_no_calls(&self, server: ServerId) -> bool {
        let scenario = self.scenario;
        let mut trunks = scenario.trunks_of(server).map(|id| &scenario.trunks[id.index()]);
        scenario.trunk_of(server).is_some() && trunks.all(|it| it.outgoing_only == it.channels)
    }

    fn trunk_problem(&self, trunk: &TrunkSpec) -> Option<String> {
        let mut work = Work::default();
        match &trunk.servers {
            Some(servers) => servers.iter().for_each(|it| work.add(self.servers[it.id().index()])),
            None => self.servers.iter().for_each(|&it| work.add(it)),
        }
        let directions =
            [(work.inbound, trunk.outgoing_only), (work.outbound, trunk.incoming_only)];
        let fits = |&(needed, reserved): &(Option<u32>, u32)| {
            needed.is_some_and(|needed| needed + reserved <= trunk.channels)
        };
        if directions.iter().any(fits) {
            return None;
        }
        let reason = match work.inbound.into_iter().chain(work.outbound).min() {
            None => "its servers have no calls with remote fax machines; check its `servers`, and \
                     the `server` and `number` of the clients"
                .to_owned(),
            Some(needed) if needed > trunk.channels => format!(
                "each call takes at least {needed} channels, but it has only {}; add channels",
                trunk.channels
            ),
            Some(_) => "its channels are reserved for the other direction than that of its calls; \
                        reduce `incoming-only` or `outgoing-only`"
                .to_owned(),
        };
        Some(reason)
    }

    /// Returns `None` also if `server` is no standby.
    fn standby_problem(&self, server: ServerId) -> Option<String> {
        let switchover = self.scenario.standby(server)?.switchover_time;
        let length = self.scenario.length;
        if switchover >= length {
            return Some(format!(
                "its `switchover-time` ({switchover}) is not shorter than the run ({length}); \
                 raise `length`"
            ));
        }
        let reason = "no fax reaches the servers that it replaces; check its `standby-for`";
        (!self.servers[server.index()].exists).then(|| reason.to_owned())
    }
}

/// Returns whether a caller of `traffic` may make the retry with the 1-based number `retry`.
fn may_make_retry(traffic: &Traffic, retry: u32) -> bool {
    // A log may hold further attempts of its own.
    matches!(traffic.arrivals, Arrivals::Log(_))
        || retry <= traffic.redials && traffic.redial_chance > 0.0
}
