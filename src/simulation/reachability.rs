//! Decides which traffic can get through while given parts are down.
//!
//! An outbound fax gets through if its client reaches a server that accepts it, and that server or
//! a peer can render it and call. An inbound fax gets through if a server answers and stores it, and
//! an internal fax if a server accepts it. Capacity plays no part: a busy line is a working line.
//! The exceptions are in `call_loads` and `overflow`.
//!
//! All that is known about the policy comes from its [`Assumptions`].

mod copy_calls;
mod load_sharing;
mod offers;
mod overflow;
mod second_copies;

use std::cell::{OnceCell, RefCell};
use std::cmp::Reverse;

use super::call_loads::{self, CallLoad, overflow_fraction};
use super::server_choice::SeenState;
use super::servers::host;
use crate::base::ids::{ClientId, LanId, Part, ServerId, TrunkId};
use crate::base::ordering::{CompactMap, StableSort as _};
use crate::base::units::{Span, Time};
use crate::models::network::call_timing::ANSWER_TIMEOUT;
use crate::models::network::facsimile::t30::longest_hold;
use crate::models::network::lan::PathTable;
use crate::protocol::{Assumptions, LoadSharing, ServerSetup};
use crate::record::events::Direction;
use crate::scenario::{
    self, Arrivals, Endpoint, Fault, FaxNumber, PeerTopology, Route, Routing, Scenario, Traffic,
};
use crate::simulation::faults::access::{Access, TrunkAccess};
use crate::simulation::faults::detection::Detection;
use crate::simulation::faults::reactions::Reactions;

/// The fraction of the traffic that can get through, indexed by [`Direction`]. `None` for a
/// direction without traffic.
pub(crate) type Served = [Option<f64>; 3];

/// Returns whether some direction has traffic of which nothing gets through.
pub(crate) fn is_service_down(served: Served) -> bool {
    served.contains(&Some(0.0))
}

/// Clients that are alike.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Senders {
    lan: LanId,
    /// A client that has a fault is like no other.
    failing: Option<Part>,
}

/// A number as the model needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct DialledNumber<'s> {
    servers: &'s [ServerId],
    /// An index in [`Scenario::load_balancers`].
    balancer: Option<usize>,
    owner: FaxNumber,
}

/// Faxes that need the same parts to get through.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Demand<'s> {
    /// Outbound faxes from these clients, with this list of servers.
    Outgoing(Senders, &'s [ServerId]),
    /// Inbound faxes, with the numbers that the callers try.
    Incoming(Vec<DialledNumber<'s>>),
    /// Internal faxes from these clients, submitted to this list of servers.
    Internal(Senders, &'s [ServerId]),
}

impl Demand<'_> {
    const fn direction(&self) -> Direction {
        match self {
            Self::Outgoing(..) => Direction::Outgoing,
            Self::Incoming(_) => Direction::Incoming,
            Self::Internal(..) => Direction::Internal,
        }
    }
}

/// The dependencies of a scenario's traffic on its parts.
pub(crate) struct ServiceModel<'s> {
    pub(super) scenario: &'s Scenario,
    assumptions: Assumptions,
    load_sharing: LoadSharing,
    /// Each demand with the trunk channels that its calls take, and its expected number of faxes.
    demands: Vec<((u32, Demand<'s>), f64)>,
    /// The load on each number. Filled on demand.
    call_loads: OnceCell<CompactMap<&'s [ServerId], CallLoad>>,
    /// The load if all calls fail, indexed by [`call_loads::CallFailure`]. Filled on demand.
    site_loads: [OnceCell<CallLoad>; 2],
    /// The trunks that drop every call with a remote fax machine.
    faxless_trunks: Vec<TrunkId>,
    /// The expected number of faxes, indexed by [`Direction`].
    volumes: [f64; 3],
    /// The longest time for which an outbound fax can wait.
    outbound_lifetime: Span,
    /// The LAN of each server, and then of the shared queue.
    lans: Vec<LanId>,
    /// The state of an intact site.
    pub(super) detection: Detection<'s>,
    topology: PeerTopology<'s>,
    /// Filled on demand, because most servers of a large network never need a peer.
    peers: Vec<OnceCell<Vec<ServerId>>>,
    /// What each server's protocol node is told. Filled on demand.
    setups: Vec<OnceCell<ServerSetup>>,
    /// The fraction of the inbound faxes that one server can copy to another by a call. Filled on
    /// demand.
    copies_in_time: RefCell<CompactMap<(ServerId, ServerId), f64>>,
}

impl<'s> ServiceModel<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        let policy = scenario.policy_named(scenario.policy).expect("the policy was validated");
        let assumptions = policy.assumptions();
        let mut demands = CompactMap::new();
        let mut volumes = [0.0; 3];
        let mut outbound_lifetime = Span::ZERO;
        for (traffic, faxes) in active_traffic(scenario) {
            for_each_demand(scenario, traffic, &mut |demand, fraction| {
                if let Demand::Outgoing(..) = demand {
                    let lifetime = traffic.lifetime(Direction::Outgoing);
                    outbound_lifetime = outbound_lifetime.max(lifetime.unwrap_or(Span::MAX));
                }
                volumes[demand.direction() as usize] += faxes * fraction;
                *demands.entry((traffic.channels, demand)).or_insert(0.0) += faxes * fraction;
            });
        }
        Self {
            scenario,
            assumptions,
            load_sharing: assumptions.declared_load_sharing().unwrap_or(load_sharing::UNDECLARED),
            demands: demands.into_iter().collect(),
            call_loads: OnceCell::new(),
            site_loads: Default::default(),
            faxless_trunks: scenario.faxless_trunks(),
            volumes,
            outbound_lifetime,
            lans: scenario.hosts().iter().map(|host| host.lan.id()).collect(),
            detection: Detection::new(scenario),
            topology: PeerTopology::new(scenario),
            peers: vec![OnceCell::new(); scenario.servers.len()],
            setups: vec![OnceCell::new(); scenario.servers.len()],
            copies_in_time: RefCell::default(),
        }
    }

    /// Returns the traffic that can get through while the parts in `down` have failed, once all
    /// standbys and health checks have acted. A line is listed once for each failed line.
    pub(crate) fn served(&self, down: &[Part]) -> Served {
        self.served_after(&down.iter().map(|&part| (part, Span::MAX)).collect::<Vec<_>>(), &[])
    }

    /// Like [`Self::served`], but each part comes with the time since it failed. `hung_parts` are
    /// those of the failed lines and trunks that still get calls.
    pub(crate) fn served_after(&self, failures: &[(Part, Span)], hung_parts: &[Part]) -> Served {
        let down: Vec<_> = failures.iter().map(|&(part, _)| part).collect();
        self.served_with(
            &down,
            hung_parts,
            &Reactions::expected(
                self.scenario,
                failures,
                &self.detection.after(failures, hung_parts),
            ),
        )
    }

    /// Like [`Self::served_after`], if all faults of the scenario began `age` ago.
    pub(crate) fn served_in_own_faults(&self, age: Span) -> Served {
        let failures: Vec<_> =
            self.scenario.active_faults().map(|fault| (fault.part, age)).collect();
        let hung: Vec<_> = self.scenario.active_faults().filter_map(Fault::hung_part).collect();
        self.served_after(&failures, &hung)
    }

    /// Like [`Self::served_after`], for a given state of the standbys and health checks.
    pub(crate) fn served_with(
        &self,
        down: &[Part],
        hung_parts: &[Part],
        reactions: &Reactions,
    ) -> Served {
        let is_intact = down.is_empty()
            && reactions.out_of_rotation.is_empty()
            && self.faxless_trunks.is_empty()
            && !has_restricted_path(self.scenario);
        let paths = self.detection.paths_avoiding(&reactions.avoided);
        let access =
            self.detection.access_with(down, &reactions.avoided, reactions.silent_trunks.clone());
        // Both sums add the same terms if all faxes get through, so the quotient is exactly 1.
        let mut sums = [(0.0, 0.0); 3];
        for demands in self.demands.chunk_by(|(a, _), (b, _)| a.0 == b.0) {
            let ((channels, _), _) = &demands[0];
            let pool_share = OnceCell::new();
            let state = NetworkState {
                model: self,
                down,
                paths: &paths,
                access: &access,
                number: None,
                hung_parts,
                reactions,
                channels: *channels,
                pool_share: &pool_share,
            };
            for ((_, demand), faxes) in demands {
                // A client that is down asks for no service.
                if let Demand::Outgoing(senders, _) | Demand::Internal(senders, _) = demand
                    && senders.failing.is_some_and(|client| down.contains(&client))
                {
                    continue;
                }
                let (served, offered) = &mut sums[demand.direction() as usize];
                *served += faxes * if is_intact { 1.0 } else { state.serves(demand) };
                *offered += faxes;
            }
        }
        std::array::from_fn(|direction| {
            let (served, offered) = sums[direction];
            (self.volumes[direction] > 0.0).then_some(if offered > 0.0 {
                served / offered
            } else {
                1.0
            })
        })
    }

    /// Returns the fraction of the faxes of all directions that cannot get through.
    pub(crate) fn cut_off(&self, served: Served) -> f64 {
        let cut_off = |(served, faxes): (&Option<f64>, f64)| faxes * (1.0 - served.unwrap_or(1.0));
        let total: f64 = self.volumes.iter().sum();
        if total > 0.0 {
            served.iter().zip(self.volumes).map(cut_off).sum::<f64>() / total
        } else {
            0.0
        }
    }

    /// Returns the share of the outgoing faxes whose client is `selected` by its LAN and its first server.
    pub(super) fn outgoing_share(&self, selected: &dyn Fn(LanId, ServerId) -> bool) -> f64 {
        let mut share = 0.0;
        for ((_, demand), faxes) in &self.demands {
            if let Demand::Outgoing(senders, servers) = demand
                && selected(senders.lan, servers[0])
            {
                share += faxes / self.volumes[Direction::Outgoing as usize];
            }
        }
        share
    }

    /// Returns the ages at which a failure's effect can change, in ascending order.
    pub(crate) fn delays(&self) -> Vec<Span> {
        let standbys = self.servers().filter_map(|server| self.scenario.standby(server));
        let checks = self.scenario.load_balancers().map(|(_, it)| it.health_check_delay);
        let mut delays: Vec<_> = standbys
            .map(|standby| standby.switchover_time)
            .chain(checks)
            .chain(self.detection.delays())
            .collect();
        delays.stable_sort_by_key(|delay| *delay);
        delays.dedup();
        delays
    }

    /// Returns whether the service can depend on more than the parts that are down now.
    pub(crate) fn depends_on_history(&self) -> bool {
        let mut balancers = self.scenario.load_balancers();
        self.scenario.has_standby()
            || self.detection.delays().next().is_some()
            || balancers.any(|(_, it)| it.health_check_delay.max(it.return_delay) > Span::ZERO)
    }

    /// Returns the load on the number of `servers`.
    fn call_load(&self, servers: &[ServerId]) -> CallLoad {
        let numbers_of = |traffic: &'s Traffic| {
            let mut numbers = Vec::new();
            for_each_demand(self.scenario, traffic, &mut |demand, fraction| {
                if let Demand::Incoming(tried) = demand {
                    numbers.push((tried[0].servers, fraction));
                }
            });
            numbers
        };
        let loads =
            self.call_loads.get_or_init(|| call_loads::by_number(self.scenario, &numbers_of));
        loads.get(servers).copied().unwrap_or_default()
    }

    /// Returns whether `part` exists. The shared queue does so only under a policy that has one.
    pub(crate) fn has(&self, part: Part) -> bool {
        part.server().is_none_or(|server| server.index() < self.lans.len())
    }

    /// Returns whether `fault` pauses a server, which then resumes without a repair crew.
    pub(crate) const fn pauses_server(&self, fault: &Fault) -> bool {
        fault.paused_server().is_some() && !self.assumptions.one_dispatcher
    }

    fn peers_of(&self, server: ServerId) -> impl Iterator<Item = ServerId> + Clone {
        self.peers[server.index()].get_or_init(|| self.topology.peers_of(server)).iter().copied()
    }

    fn setup(&self, server: ServerId) -> &ServerSetup {
        self.setups[server.index()].get_or_init(|| {
            let peers = host::known_peers(server, self.scenario, &self.assumptions, &self.topology);
            host::node_setup(server, peers, self.scenario)
        })
    }

    fn servers(&self) -> impl Iterator<Item = ServerId> + Clone + use<> {
        (0..self.scenario.servers.len()).map(ServerId::from)
    }
}

/// Returns the traffic sources that are expected to offer faxes, each with their number.
fn active_traffic(scenario: &Scenario) -> impl Iterator<Item = (&Traffic, f64)> {
    let end = Time::ZERO + scenario.length;
    let active = scenario.traffic.iter().filter(|traffic| traffic.active);
    let with_faxes = active.map(move |it| (it, it.expected_arrivals_until(scenario.load, end)));
    with_faxes.filter(|&(_, faxes)| faxes > 0.0)
}

/// Returns whether some trunk or server can never carry some of the calls. Otherwise all traffic gets through
/// while all parts work.
pub(super) fn has_unusable_path(scenario: &Scenario) -> bool {
    has_restricted_path(scenario) || !scenario.faxless_trunks().is_empty()
}

fn has_restricted_path(scenario: &Scenario) -> bool {
    let widest_call = scenario.traffic.iter().map(|traffic| traffic.channels).max().unwrap_or(1);
    let mut trunks = scenario.trunks.iter();
    trunks.any(|it| it.channels < it.incoming_only.max(it.outgoing_only) + widest_call)
        || scenario.has_listed_numbers()
        || scenario.incoming_only_lines() > 0
}

/// Returns whether each direction has traffic. This is much cheaper than building a model.
pub(super) fn directions_in_use(scenario: &Scenario) -> [bool; 3] {
    let mut is_used = [false; 3];
    let mut mark = |direction: Direction| is_used[direction as usize] = true;
    for (traffic, _) in active_traffic(scenario) {
        match (&traffic.arrivals, traffic.mix().map(|mix| &mix.route)) {
            (_, Some(Route::ToFacsimile(..))) => mark(Direction::Outgoing),
            (_, Some(Route::ToClient(..))) => mark(Direction::Incoming),
            (_, Some(Route::BetweenClients(..))) => mark(Direction::Internal),
            (_, Some(Route::ToAll(_, _, to))) => to.iter().for_each(|to| match to {
                Endpoint::Client(_) => mark(Direction::Internal),
                Endpoint::Facsimile(_) => mark(Direction::Outgoing),
            }),
            (Arrivals::Log(replay), None) => {
                for row in &replay.rows {
                    match row.direction {
                        scenario::Direction::Outgoing => mark(Direction::Outgoing),
                        scenario::Direction::Incoming => mark(Direction::Incoming),
                    }
                }
            }
            (_, None) => {}
        }
    }
    is_used
}

/// Calls `add` with each demand of a traffic source and its fraction of the source's faxes.
fn for_each_demand<'s>(
    scenario: &'s Scenario,
    traffic: &'s Traffic,
    add: &mut dyn FnMut(Demand<'s>, f64),
) {
    let client = |id: ClientId| &scenario.clients[id.index()];
    let faulty: Vec<_> = scenario
        .active_faults()
        .map(|fault| fault.part)
        .filter(|part| matches!(part, Part::Client(_)))
        .collect();
    let like = |id| Senders {
        lan: client(id).lan.id(),
        failing: faulty.contains(&Part::Client(id)).then_some(Part::Client(id)),
    };
    let outgoing = |from| Demand::Outgoing(like(from), &client(from).servers);
    let internal = |from, to| Demand::Internal(like(from), &client(to).servers);
    let source = scenario.traffic.iter().position(|it| it.name == traffic.name);
    let mut others = Vec::new();
    if let Some(source) = source {
        let routes = scenario
            .balancers_of_traffic(source)
            .into_iter()
            .zip(scenario.numbers_of_traffic(source));
        for (number, (balancer, owner)) in traffic.other_numbers.iter().zip(routes) {
            others.push(DialledNumber { servers: &number.servers, balancer, owner });
        }
    }
    others.truncate(if traffic.redial_chance > 0.0 { traffic.redials as usize } else { 0 });
    let incoming = |to| {
        let own = DialledNumber {
            servers: &client(to).number.servers,
            balancer: scenario.balancer_of_client(to),
            owner: scenario.number_of_client(to),
        };
        Demand::Incoming([&[own], &others[..]].concat())
    };
    let share = |count: usize| 1.0 / count as f64;
    // Only a sender's LAN matters for a fax that goes to its recipient's server. Grouping the
    // senders avoids one step for each pair of clients.
    let by_lan = |senders: &[ClientId]| {
        let mut groups = CompactMap::new();
        for &sender in senders {
            groups.entry(like(sender)).or_insert((sender, 0.0)).1 += share(senders.len());
        }
        groups.into_values().collect::<Vec<_>>()
    };
    match (&traffic.arrivals, traffic.mix().map(|mix| &mix.route)) {
        (_, Some(Route::ToFacsimile(from, _))) => {
            for &sender in from {
                add(outgoing(sender), share(from.len()));
            }
        }
        (_, Some(Route::ToClient(_, to))) => {
            for &recipient in to {
                add(incoming(recipient), share(to.len()));
            }
        }
        (_, Some(Route::BetweenClients(from, to))) => {
            for (sender, fraction) in by_lan(from) {
                for &recipient in to {
                    add(internal(sender, recipient), fraction * share(to.len()));
                }
            }
        }
        (_, Some(Route::ToAll(service, from, to))) => {
            let senders_by_lan = by_lan(from);
            let mut remote_share = 0.0;
            let mut board_share = 0.0;
            for recipient in to {
                match *recipient {
                    Endpoint::Facsimile(_) => remote_share += share(to.len()),
                    _ if *service == scenario::Service::Board => board_share += share(to.len()),
                    Endpoint::Client(recipient) => {
                        for &(sender, fraction) in &senders_by_lan {
                            add(internal(sender, recipient), fraction * share(to.len()));
                        }
                    }
                }
            }
            for &sender in from {
                add(outgoing(sender), remote_share * share(from.len()));
                add(internal(sender, sender), board_share * share(from.len()));
            }
        }
        (Arrivals::Log(replay), None) => {
            for row in &replay.rows {
                let demand = match row.direction {
                    scenario::Direction::Outgoing => outgoing(row.client),
                    scenario::Direction::Incoming => incoming(row.client),
                };
                add(demand, share(replay.rows.len()));
            }
        }
        (_, None) => {}
    }
}

/// Returns the mean of `values`, or 0 if there are none.
fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let (sum, count) = values.fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    if count > 0.0 { sum / count } else { 0.0 }
}

/// The network with some parts down.
#[derive(Clone, Copy)]
struct NetworkState<'m, 's> {
    access: &'m Access<'s>,
    /// The number that a remote machine has dialled. A peer dials a server's own.
    number: Option<FaxNumber>,
    model: &'m ServiceModel<'s>,
    down: &'m [Part],
    paths: &'m PathTable,
    hung_parts: &'m [Part],
    reactions: &'m Reactions,
    /// The trunk channels that one call takes.
    channels: u32,
    pool_share: &'m OnceCell<f64>,
}

/// The parts.
impl NetworkState<'_, '_> {
    fn works(&self, part: Part) -> bool {
        !self.down.contains(&part)
    }

    /// Whether `server` takes work. An idle standby does not.
    fn is_up(&self, server: ServerId) -> bool {
        self.works(Part::Server(server)) && !self.is_idle_standby(server)
    }

    fn is_idle_standby(&self, server: ServerId) -> bool {
        let scenario = self.model.scenario;
        server != scenario.queue_id()
            && scenario.standby(server).is_some()
            && self.reactions.takeovers.iter().all(|&(_, standby)| standby != server)
            || self.reactions.passive_primaries.contains(&server)
    }

    fn passes_service_check(&self, server: ServerId) -> bool {
        self.access.failed_service_check(server).is_none()
    }

    /// Returns the state of `server` as the clients on `lan` see it.
    fn seen_state(&self, lan: LanId, server: ServerId) -> SeenState {
        if self.reactions.unnoticed.binary_search(&(lan, server)).is_ok()
            && !self.is_idle_standby(server)
        {
            SeenState::Ready
        } else if !self.is_up(server) || !self.reaches(lan, server) {
            SeenState::Unavailable
        } else if self.passes_service_check(server) {
            SeenState::Ready
        } else {
            SeenState::FailsServiceCheck
        }
    }

    fn can_store(&self, server: ServerId) -> bool {
        self.is_up(server) && self.works(Part::Disk(server))
    }

    fn can_render(&self, server: ServerId) -> bool {
        self.is_up(server) && self.works(Part::Imaging(server))
    }

    fn working_lines(&self, server: ServerId) -> u32 {
        let is_lost = |part: &&Part| [Part::Line(server), Part::Hook(server)].contains(part);
        let lost = self.down.iter().filter(is_lost).count() as u32;
        self.model.scenario.servers[server.index()].lines.saturating_sub(lost)
    }

    /// Returns the working lines of `server` that it does not keep for callers.
    fn dialling_lines(&self, server: ServerId) -> u32 {
        self.working_lines(server)
            .saturating_sub(self.model.scenario.line_use(server).incoming_only)
    }

    fn dialled_at(&self, server: ServerId) -> FaxNumber {
        self.number.unwrap_or(FaxNumber::Server(server))
    }

    fn reaches_balancer(&self, server: ServerId) -> bool {
        self.access.cuts_balancer(server, self.dialled_at(server)).is_none()
    }

    /// Whether a call on its way to `server` ends at a silent trunk.
    fn meets_silence(&self, server: ServerId) -> bool {
        self.access.silent_trunk_on_the_way(server, self.dialled_at(server), &|_| true).is_some()
    }

    fn has_line(&self, server: ServerId) -> bool {
        self.is_up(server) && self.works(Part::Modem(server)) && self.working_lines(server) > 0
    }

    /// Whether `server` uses no trunks, or has one that can carry a call in `direction`.
    fn has_trunk(&self, server: ServerId, direction: Direction) -> bool {
        self.calls_on_trunks(server, direction) > 0
    }

    fn can_call(&self, server: ServerId, direction: Direction) -> bool {
        let is_from_caller = direction == Direction::Incoming && self.number.is_some();
        self.has_line(server)
            && self.has_trunk(server, direction)
            && (is_from_caller || self.dialling_lines(server) > 0)
    }

    /// Whether an inbound call rings at `server`, if only on a hung line.
    fn takes_calls(&self, server: ServerId) -> bool {
        let has_hung_line = self.hung_parts.contains(&Part::Line(server))
            && self.is_up(server)
            && self.works(Part::Modem(server));
        (has_hung_line || self.has_line(server)) && self.has_trunk(server, Direction::Incoming)
    }

    /// Returns the fraction of the calls at `server` that pass its hung lines, which they do only
    /// while other calls ring there.
    fn answered_fraction(&self, server: ServerId, calls_per_sec: &dyn Fn() -> f64) -> f64 {
        let ring_time = self.model.scenario.setup_time + ANSWER_TIMEOUT;
        match self.hung_parts.iter().filter(|&&it| it == Part::Line(server)).count() {
            0 => 1.0,
            _ if !self.has_line(server) => 0.0,
            lines => overflow_fraction(lines, calls_per_sec() * ring_time.as_secs_f64()),
        }
    }

    fn reaches(&self, from: LanId, server: ServerId) -> bool {
        self.paths.connects(from, self.model.lans[server.index()], self.down)
    }

    /// Whether the LANs and bridges between two servers work.
    fn hears(&self, server: ServerId, peer: ServerId) -> bool {
        self.reaches(self.model.lans[server.index()], peer)
    }

    /// Whether `from` can store a document on `to`.
    fn can_store_on(&self, from: ServerId, to: ServerId) -> bool {
        self.can_store(to) && self.hears(from, to)
    }
}

/// The faxes. Each fraction is the probability that a fax gets through.
impl NetworkState<'_, '_> {
    fn serves(&self, demand: &Demand<'_>) -> f64 {
        match demand {
            Demand::Outgoing(senders, servers) | Demand::Internal(senders, servers) => {
                self.submit(senders.lan, servers, demand.direction())
            }
            Demand::Incoming(numbers) => {
                let failures = numbers.iter().map(|number| {
                    1.0 - Self { number: Some(number.owner), ..*self }
                        .receive(number.servers, number.balancer)
                });
                1.0 - failures.product::<f64>()
            }
        }
    }

    /// Follows a fax from a client on `lan` to the server that accepts it, and on from there.
    fn submit(&self, lan: LanId, servers: &[ServerId], direction: Direction) -> f64 {
        let ServiceModel { scenario, assumptions, .. } = self.model;
        let takes = |server| {
            let is_accepted = self.reaches(lan, server) && self.accepts(server, direction);
            if is_accepted && direction == Direction::Outgoing {
                self.send(server)
            } else {
                f64::from(is_accepted)
            }
        };
        if assumptions.one_dispatcher {
            let mut candidates = servers.iter().copied().chain(self.model.servers());
            return candidates
                .find(|&server| self.can_store(server) && self.reaches(lan, server))
                .map_or(0.0, takes);
        }
        let submit_to = |server| {
            if self.can_store(server) || !self.is_up(server) || !assumptions.refers_clients {
                return takes(server);
            }
            let peers = self.model.peers_of(server);
            let referrals =
                peers.filter(|&it| self.can_store_on(server, it) && self.works(Part::Modem(it)));
            if self.reaches(lan, server) { referrals.map(takes).fold(0.0, f64::max) } else { 0.0 }
        };
        let acting = servers.iter().map(|&server| self.reactions.acting_server(server));
        let seen = |server| self.seen_state(lan, server);
        let listed = acting.min_by_key(|&server| Reverse(seen(server))).unwrap_or(servers[0]);
        if scenario.failover && seen(listed) != SeenState::Ready {
            let peers = self.model.peers_of(self.reactions.acting_server(servers[0]));
            let best = peers.clone().map(seen).max();
            if best > Some(seen(listed)) {
                return mean(peers.filter(|&peer| Some(seen(peer)) == best).map(submit_to));
            }
        }
        submit_to(listed)
    }

    /// Whether `server` can take responsibility for a fax.
    fn accepts(&self, server: ServerId, direction: Direction) -> bool {
        let queue = self.model.scenario.queue_id();
        self.can_store(server)
            && self.has_second_copy(server, direction)
            && (!self.model.assumptions.has_queue || self.can_store_on(server, queue))
    }

    /// Follows an outbound fax that `server` has accepted.
    fn send(&self, server: ServerId) -> f64 {
        let Assumptions { one_dispatcher, has_queue, .. } = self.model.assumptions;
        if !has_queue && self.dials_in_vain(server) {
            return 0.0;
        }
        if one_dispatcher || has_queue {
            return *self.pool_share.get_or_init(|| self.send_from_pool());
        }
        self.send_from(server)
    }

    /// Whether `server` keeps its faxes, although the carrier rejects every call for lack of channels.
    fn dials_in_vain(&self, server: ServerId) -> bool {
        let scenario = self.model.scenario;
        let working = || {
            scenario
                .trunks_of(server)
                .filter(|&trunk| self.access.trunk(server, trunk) == TrunkAccess::Open)
        };
        !self.has_trunk(server, Direction::Outgoing)
            && self.has_line(server)
            && self.can_render(server)
            && working().next().is_some()
            && working().all(|it| scenario.trunks[it.index()].when_full != scenario::WhenFull::Wait)
    }

    /// Follows an outbound fax of the ideal pool or the shared queue to any server that can send it.
    fn send_from_pool(&self) -> f64 {
        let share = |server| self.trunk_share(server, Direction::Outgoing);
        let callers =
            self.model.servers().filter(|&server| self.can_call(server, Direction::Outgoing));
        if self.model.assumptions.one_dispatcher {
            // The pool renders on an idle standby too.
            let renders = |it| self.works(Part::Server(it)) && self.works(Part::Imaging(it));
            return if self.model.servers().any(renders) { mean(callers.map(share)) } else { 0.0 };
        }
        let queue = self.model.scenario.queue_id();
        mean(
            callers
                .filter(|&server| self.can_render(server) && self.can_store_on(queue, server))
                .map(share),
        )
    }

    /// Follows a call to the number of `servers` to the server that answers it.
    fn receive(&self, servers: &[ServerId], balancer: Option<usize>) -> f64 {
        let ServiceModel { scenario, assumptions, .. } = self.model;
        let answers = |server: &ServerId| self.takes_calls(*server) && !self.meets_silence(*server);
        let spec = balancer.map(|index| scenario.load_balancer_at(index).1);
        let members: Vec<_> = servers.iter().map(|&it| self.reactions.acting_server(it)).collect();
        let is_in_rotation = |&position: &usize| match balancer {
            Some(index) => !self.reactions.out_of_rotation.contains(&(index, position)),
            None => !self.is_bypassed(servers[position]),
        };
        let rotation: Vec<_> = (0..servers.len()).filter(is_in_rotation).collect();
        let is_spread =
            spec.is_some_and(|it| !matches!(it.routing, Routing::Ordered | Routing::LeastBusy));
        let shares = if is_spread { rotation.len().max(1) } else { 1 };
        let load = || self.model.call_load(servers).scaled(1.0 / shares as f64);
        let call_rate = || load().calls_per_sec;
        let stores = |server| {
            Self { number: None, ..*self }.store_inbound(server)
                * self.answered_fraction(server, &call_rate)
                * self.trunk_share(server, Direction::Incoming)
        };
        let fail_over = || {
            // A caller fails over from dead servers, but not from a dead trunk.
            if !scenario.failover
                || balancer.is_none() && self.reactions.unmoved_numbers.contains(&members[0])
                || rotation.iter().any(|&position| {
                    self.has_line(members[position]) && self.reaches_balancer(members[position])
                })
            {
                return 0.0;
            }
            let peers = self
                .model
                .peers_of(servers[0])
                .filter(|&peer| !members.contains(&peer) && self.passes_service_check(peer));
            mean(peers.filter(|&it| self.can_call(it, Direction::Incoming)).map(stores))
        };
        let offer_from = |position: usize| {
            let (before, from) = rotation.split_at(rotation.partition_point(|&it| it < position));
            let tries = if spec.is_none_or(|it| it.overflow) { usize::MAX } else { 1 };
            let group = from.iter().chain(before).take(tries).map(|&member| members[member]);
            let pool = self.model.servers().take_while(|_| assumptions.one_dispatcher);
            let mut offered = group.chain(pool);
            // A call that a load balancer sends to a dead server is lost.
            let is_lost = |server| {
                self.meets_silence(server)
                    || spec.is_some()
                        && !assumptions.one_dispatcher
                        && !(self.is_up(server) && self.reaches_balancer(server))
            };
            let taker = match offered.find(|server| answers(server) || is_lost(*server)) {
                Some(server) if answers(&server) => server,
                None if !assumptions.one_dispatcher => return fail_over(),
                _ => return 0.0,
            };
            let fraction = stores(taker);
            if fraction > 0.0 {
                return fraction;
            }
            let later: Vec<_> = offered.take_while(|&server| !is_lost(server)).collect();
            self.share_past_server(taker, &later, &load, &stores)
        };
        let spec = if rotation.is_empty() { None } else { spec };
        match spec.map(|it| (it, it.routing)) {
            None | Some((_, Routing::Ordered)) => offer_from(0),
            Some((_, Routing::LeastBusy)) => {
                // A server that takes no calls is the least busy once all before it have a call.
                let first = offer_from(0);
                // So is the first that stores faxes, if those before it drop their calls.
                let sound = rotation
                    .iter()
                    .position(|&member| answers(&members[member]) && stores(members[member]) > 0.0);
                let first = match sound {
                    Some(rank) if rank > 0 && answers(&members[rotation[0]]) => first
                        .max(load().overflow_share(rank as u32, 0.0) * offer_from(rotation[rank])),
                    _ => first,
                };
                let Some(idle) = rotation.iter().position(|&it| !answers(&members[it])) else {
                    return first;
                };
                let share = overflow_fraction(idle, self.model.call_load(servers).erlangs);
                first + share * (offer_from(rotation[idle]) - first)
            }
            Some((_, Routing::RoundRobin)) => mean(rotation.iter().copied().map(offer_from)),
            Some((_, Routing::Random)) => mean((0..servers.len()).map(offer_from)),
            Some((spec, Routing::Weighted | Routing::WeightedRandom)) => {
                let weights = spec.effective_weights(scenario);
                let weight = |&position: &usize| f64::from(weights[position]);
                let served: f64 = rotation.iter().map(|it| weight(it) * offer_from(*it)).sum();
                served / rotation.iter().map(weight).sum::<f64>()
            }
        }
    }

    /// Whether the service check diverts the calls to the own number of `server`.
    fn is_bypassed(&self, server: ServerId) -> bool {
        self.model.scenario.failover
            && !self.reactions.unmoved_numbers.contains(&self.reactions.acting_server(server))
            && !self.passes_service_check(self.reactions.acting_server(server))
            && self
                .model
                .peers_of(server)
                .any(|peer| self.is_up(peer) && self.passes_service_check(peer))
    }

    /// Follows the fax of a call that `server` has answered to a disk.
    fn store_inbound(&self, server: ServerId) -> f64 {
        let ServiceModel { scenario, assumptions, .. } = self.model;
        if assumptions.one_dispatcher {
            return self.model.servers().any(|it| self.can_store(it)).into();
        }
        if assumptions.has_queue {
            // Received faxes wait at the server while the queue is down, unless it has no space.
            return f64::from(
                self.can_store(server) && self.works(Part::Disk(scenario.queue_id())),
            );
        }
        let has_ecm = || {
            scenario.servers[server.index()].ecm
                && scenario.facsimiles.iter().any(|remote| remote.ecm)
        };
        if self.can_store(server) {
            self.store_with_copy(server)
        } else {
            self.store_at_peer(server, longest_hold(has_ecm()))
        }
    }
}
