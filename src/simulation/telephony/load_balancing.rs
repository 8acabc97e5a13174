//! Decides which servers an inbound call is offered to, and in what order.
//!
//! Load balancers behave like the dispatcher module of Kamailio 5.6 (`ds_manage_routes` in
//! `dispatch.c`): the routing rule picks one of the servers that pass the health check, and a
//! rejected call overflows to those after it in the list, wrapping around. By default, the health
//! check is a SIP ping, which notices only a server that is down or hangs.

use std::cmp::Reverse;

use super::Telephony;
use super::calls::CallKind;
use crate::base::engine::{KeyedStreams, RandomStreams};
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::Time;
use crate::scenario::{FaxNumber, Routing, Scenario, dialled_number_index};
use crate::simulation::Core;
use crate::simulation::access::Access;
use crate::simulation::health_check::HealthCheck;

/// The servers that one inbound call is offered to.
pub(crate) struct BalancerRoute<'s> {
    pub(super) number: FaxNumber,
    /// The failed load balancer or silent trunk at which the call ends.
    pub(super) lost_at: Option<Part>,
    /// The servers of the dialled number, as the scenario lists them.
    pub(super) group: &'s [ServerId],
    /// `None` if the call simply tries `group` in order.
    detour: Option<Box<Detour>>,
}

/// A route that a load balancer or a standby has changed.
#[derive(Default)]
struct Detour {
    /// The servers that the call tries, in order.
    servers: Vec<ServerId>,
    /// A dead server, not yet detected, at which the call ends if none of `servers` takes it.
    dead_end: Option<ServerId>,
    /// All servers that pass the health check, whether the call tries them or not.
    in_rotation: Vec<ServerId>,
    /// The server that would have been offered the call first, if it is out of service.
    bypassed: Option<ServerId>,
}

impl BalancerRoute<'_> {
    /// Returns whether the call can be offered to `server`.
    #[inline]
    pub(super) fn leads_to(&self, server: ServerId, access: &Access<'_>) -> bool {
        access.cuts_balancer(server, self.number).is_none()
            && access.scenario.is_wired_to(self.number, server)
    }

    /// Returns the servers that the call tries, in order.
    pub(super) fn servers(&self) -> &[ServerId] {
        self.detour.as_ref().map_or(self.group, |it| &it.servers)
    }

    pub(super) fn dead_end(&self) -> Option<&ServerId> {
        self.detour.as_ref()?.dead_end.as_ref()
    }

    /// Returns the servers that decide what the caller hears if nobody takes the call.
    pub(super) fn last_resorts(&self) -> &[ServerId] {
        self.dead_end().map_or_else(|| self.servers(), std::slice::from_ref)
    }

    /// Returns the server that is reported for a call that nobody takes.
    pub(super) fn reported_server(&self) -> ServerId {
        *self.last_resorts().first().unwrap_or(&self.group[0])
    }

    pub(super) fn in_rotation(&self) -> &[ServerId] {
        self.detour.as_ref().map_or(self.group, |it| &it.in_rotation)
    }

    pub(super) fn bypassed(&self) -> Option<ServerId> {
        self.detour.as_ref()?.bypassed
    }
}

/// The state of all load balancers in a run.
pub(super) struct Balancers {
    /// One for each of [`Scenario::load_balancers`].
    states: Vec<BalancerState>,
    /// The balancer behind each client's number.
    by_client: Vec<Option<usize>>,
    /// The balancers behind the alternative numbers of each traffic source.
    by_traffic: Vec<Vec<Option<usize>>>,
}

impl Balancers {
    /// Returns `None` if the scenario has no load balancer.
    pub(super) fn new(scenario: &Scenario, streams: &RandomStreams) -> Option<Box<Self>> {
        if !scenario.has_load_balancers() {
            return None;
        }
        let states = scenario.load_balancers().map(|(name, spec)| BalancerState {
            members: spec.effective_weights(scenario).into_iter().map(Member::new).collect(),
            next_turn: 0,
            streams: streams.keyed(&format!("routing {name}")),
        });
        let clients = 0..scenario.clients.len();
        let traffic = 0..scenario.traffic.len();
        Some(Box::new(Self {
            states: states.collect(),
            by_client: clients.map(|it| scenario.balancer_of_client(it.into())).collect(),
            by_traffic: traffic.map(|it| scenario.balancers_of_traffic(it)).collect(),
        }))
    }
}

struct BalancerState {
    members: Vec<Member>,
    /// Under round-robin routing, the position after that of the last pick.
    next_turn: usize,
    streams: KeyedStreams,
}

/// One position in a hunt group. A standby takes over the position of its primary.
struct Member {
    weight: u32,
    /// Under weighted routing, how far the member is behind its share of the calls.
    credit: i64,
    health: HealthCheck,
}

impl Member {
    const fn new(weight: u32) -> Self {
        Self { weight, credit: 0, health: HealthCheck::PASSING }
    }
}

impl BalancerState {
    /// Takes the next turn of smooth weighted round-robin, as in nginx
    /// (`ngx_http_upstream_get_peer`), among the members at the `usable` positions.
    fn take_weighted_turn(&mut self, usable: &[usize]) -> Option<usize> {
        let mut total = 0;
        for &position in usable {
            let member = &mut self.members[position];
            member.credit += i64::from(member.weight);
            total += i64::from(member.weight);
        }
        let pick = *usable.iter().min_by_key(|&&it| Reverse(self.members[it].credit))?;
        self.members[pick].credit -= total;
        Some(pick)
    }

    /// Returns the member among `usable` whose range of weight contains `ticket`.
    fn holder_of(&self, usable: &[usize], mut ticket: u32) -> Option<usize> {
        usable.iter().copied().find(|&position| {
            let rest = ticket.checked_sub(self.members[position].weight);
            ticket = rest.unwrap_or(0);
            rest.is_none()
        })
    }
}

impl<'s> Core<'s, '_> {
    /// Routes the latest dial of the incoming job `id`. Each redial is routed afresh.
    pub(super) fn route_incoming_call(&mut self, id: JobId) -> BalancerRoute<'s> {
        let job = self.faxes.get(id);
        let group =
            &self.context.scenario.dialled_number(job.flow, job.client, job.dials).servers[..];
        let is_plain = self.telephony.balancers.is_none()
            && self.servers.standbys().is_empty()
            && self.outages.down().is_empty();
        let number = self.telephony.numbers.dialled(job);
        let lost_at = match number {
            FaxNumber::Balancer(_) => self.outages.part_if_down(number.owner()),
            FaxNumber::Server(_) => None,
        };
        BalancerRoute {
            number,
            lost_at,
            group,
            detour: if is_plain { None } else { self.find_detour(id, group) },
        }
    }

    #[inline(never)]
    fn find_detour(&mut self, id: JobId, group: &[ServerId]) -> Option<Box<Detour>> {
        if let Some(index) = self.dialled_balancer(id) {
            return Some(Box::new(self.balance(index, id)));
        }
        let (scenario, access) = (self.context.scenario, self.detection.access());
        let passes = |server| access.failed_service_check(server).is_none();
        // With a service check, every hunt group has a balancer, so this is the number of one server.
        if scenario.failover
            && !passes(self.servers.acting_server(group[0]))
            && self
                .servers
                .peers_of(group[0])
                .into_iter()
                .any(|peer| self.servers[peer].accepts_jobs() && passes(peer))
        {
            return Some(Box::new(Detour { bypassed: Some(group[0]), ..Detour::default() }));
        }
        let bypassed = group.iter().copied().find(|&it| self.servers.acting_server(it) != it)?;
        let servers: Vec<_> = group.iter().map(|&it| self.servers.acting_server(it)).collect();
        let bypassed = Some(bypassed).filter(|&it| it == group[0]);
        Some(Box::new(Detour { in_rotation: servers.clone(), servers, dead_end: None, bypassed }))
    }

    /// Returns the balancer behind the number that job `id` has dialled. An ideal pool has none,
    /// because its dispatcher finds any free line.
    fn dialled_balancer(&self, id: JobId) -> Option<usize> {
        let balancers =
            self.telephony.balancers.as_ref().filter(|_| self.servers.dispatcher().is_none())?;
        let job = self.faxes.get(id);
        let alternatives = &balancers.by_traffic[job.flow as usize];
        match dialled_number_index(alternatives.len(), job.dials) {
            0 => balancers.by_client[job.client.index()],
            number => alternatives[number - 1],
        }
    }

    /// Returns the members that get no calls at `at`, if no server changes its state until then.
    /// Each is the index of a balancer and a position in its hunt group.
    pub(crate) fn out_of_rotation_at(&self, at: Time) -> Vec<(usize, usize)> {
        let mut excluded = Vec::new();
        for (index, state) in
            self.telephony.balancers.iter().flat_map(|balancers| &balancers.states).enumerate()
        {
            let servers = &self.context.scenario.load_balancer_at(index).1.servers;
            for (position, (member, &server)) in state.members.iter().zip(servers).enumerate() {
                let is_drained = self.servers[self.servers.acting_server(server)].active_drains > 0;
                if is_drained || !member.health.passes(at) {
                    excluded.push((index, position));
                }
            }
        }
        excluded
    }

    /// Shows all health checks the current state of their servers.
    pub(crate) fn run_health_checks(&mut self) {
        for index in 0..self.context.scenario.load_balancers().len() {
            self.check_health(index);
        }
    }

    /// Updates the health check of balancer `index`, and returns the positions of the members that
    /// are in rotation. An administrator who drains a server removes it at once.
    fn check_health(&mut self, index: usize) -> Vec<usize> {
        let (name, spec) = self.context.scenario.load_balancer_at(index);
        let now = self.context.now;
        let mut usable = Vec::new();
        for (position, &server) in spec.servers.iter().enumerate() {
            let server = self.servers.acting_server(server);
            let site = &self.servers[server];
            let failed = self.detection.access().failed_health_check(server, name);
            let (responds, is_drained) =
                (site.is_responsive() && failed.is_none(), site.active_drains > 0);
            let member = &mut self.telephony.balancer_mut(index).members[position];
            member.health.observe(now, responds, spec);
            if member.health.passes(now) && !is_drained {
                usable.push(position);
            }
        }
        usable
    }

    fn balance(&mut self, index: usize, id: JobId) -> Detour {
        let (name, spec) = self.context.scenario.load_balancer_at(index);
        let usable = self.check_health(index);
        let preferred = self.preferred_position(index, id, &usable);
        let first = usable.iter().position(|&it| it >= preferred).unwrap_or(0);
        if let Some(position) = usable.get(first) {
            self.telephony.balancer_mut(index).next_turn = (position + 1) % spec.servers.len();
        }
        let mut in_rotation: Vec<_> =
            usable.iter().map(|&it| self.servers.acting_server(spec.servers[it])).collect();
        in_rotation.rotate_left(first);
        let offered = in_rotation.iter().copied().take(if spec.overflow { usize::MAX } else { 1 });
        let place = self.context.scenario.place_of(name);
        let responds = |&server: &ServerId| {
            self.servers[server].is_responsive()
                && self.detection.access().failed_hop(server, place).is_none()
        };
        Detour {
            servers: offered.clone().take_while(responds).collect(),
            dead_end: offered.clone().find(|it| !responds(it)),
            bypassed: Some(spec.servers[preferred]).filter(|it| in_rotation.first() != Some(it)),
            in_rotation,
        }
    }

    /// Applies the routing rule. If the result is not among the `usable` positions, the call goes
    /// to the next that is.
    fn preferred_position(&mut self, index: usize, id: JobId, usable: &[usize]) -> usize {
        let spec = self.context.scenario.load_balancer_at(index).1;
        match spec.routing {
            Routing::Ordered => None,
            Routing::RoundRobin => Some(self.telephony.balancer_mut(index).next_turn),
            Routing::Random => Some(self.draw(index, id, spec.servers.len() as u32) as usize),
            Routing::Weighted => self.telephony.balancer_mut(index).take_weighted_turn(usable),
            Routing::WeightedRandom => {
                let members = &self.telephony.balancer_mut(index).members;
                let total: u32 = usable.iter().map(|&it| members[it].weight).sum();
                let ticket = self.draw(index, id, total.max(1));
                self.telephony.balancer_mut(index).holder_of(usable, ticket)
            }
            // A balancer sees only the inbound calls, and a tie goes to the first in the list.
            Routing::LeastBusy => usable.iter().copied().min_by_key(|&position| {
                let calls = self
                    .telephony
                    .calls
                    .of_server(self.servers.acting_server(spec.servers[position]));
                calls.filter(|(_, call)| call.kind == CallKind::Incoming).count()
            }),
        }
        .unwrap_or(0)
    }

    /// Draws a number below `limit` for the latest dial of job `id`.
    fn draw(&mut self, index: usize, id: JobId, limit: u32) -> u32 {
        let dials = self.faxes.get(id).dials;
        let mut stream = self.telephony.balancer_mut(index).streams.at(u64::from(id.0), dials);
        let number = stream.below(limit);
        stream.fold_into(&mut self.context.digest);
        number
    }
}

impl Telephony {
    fn balancer_mut(&mut self, index: usize) -> &mut BalancerState {
        &mut self.balancers.as_mut().expect("the scenario has a balancer").states[index]
    }

    /// Returns the first time after `at` at which a health check's verdict is due.
    pub(crate) fn next_health_verdict_after(&self, at: Time) -> Option<Time> {
        let states = self.balancers.iter().flat_map(|balancers| &balancers.states);
        states
            .flat_map(|state| &state.members)
            .map(|member| member.health.verdict_due)
            .filter(|&due| due > at)
            .min()
    }
}
