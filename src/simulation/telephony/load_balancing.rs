//! Decides which servers an inbound call is offered to, and in what order.
//!
//! Load balancers behave like the dispatcher module of Kamailio 5.6 (`ds_manage_routes` in
//! `dispatch.c`): the routing rule picks one of the servers that pass the health check, and a
//! rejected call overflows to those after it in the list, wrapping around. By default, the health
//! check is a SIP ping, which notices only a server that is down or hangs.

use std::cmp::Reverse;

use super::call_routes::Detour;
use crate::base::engine::Digest;
use crate::base::engine::{KeyedStreams, RandomStreams};
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::scenario::LoadBalancer;
use crate::scenario::{Routing, Scenario, dialled_number_index};
use crate::simulation::faults::health_check::HealthCheck;
use crate::simulation::faxes::jobs::Job;
use smallvec::SmallVec;
use std::ops::{Index, IndexMut};

/// The state of all load balancers in a run.
pub(super) struct Balancers {
    /// One for each of [`Scenario::load_balancers`].
    states: Vec<Balancer>,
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
        let states = scenario.load_balancers().map(|(name, spec)| Balancer {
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

    /// Returns the index of the balancer behind the number that `job` has last dialled.
    pub(super) fn dialled(&self, job: &Job) -> Option<usize> {
        let alternatives = &self.by_traffic[job.source as usize];
        match dialled_number_index(alternatives.len(), job.dials) {
            0 => self.by_client[job.client.index()],
            number => alternatives[number - 1],
        }
    }

    /// Returns the first time after `at` at which a health check's verdict is due.
    pub(super) fn next_verdict_after(&self, at: Time) -> Option<Time> {
        let members = self.states.iter().flat_map(|balancer| &balancer.members);
        members.map(|member| member.health.verdict_due).filter(|&due| due > at).min()
    }
}

impl Index<usize> for Balancers {
    type Output = Balancer;

    fn index(&self, index: usize) -> &Balancer {
        &self.states[index]
    }
}

impl IndexMut<usize> for Balancers {
    fn index_mut(&mut self, index: usize) -> &mut Balancer {
        &mut self.states[index]
    }
}

/// The true state of the server at one position of a balancer's list.
#[derive(Clone, Copy, Debug)]
pub(super) struct MemberState {
    /// The listed server, or the standby that has taken over from it.
    pub(super) server: ServerId,
    /// Whether it would reply to a call.
    pub(super) responds: bool,
    /// Whether it would pass a health check now.
    pub(super) is_healthy: bool,
    pub(super) is_drained: bool,
    /// A balancer sees only the incoming calls. They are counted only for least-busy routing.
    pub(super) incoming_calls: usize,
}

/// One attempt of a caller, which determines the random numbers of its routing.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dial {
    pub(super) job: JobId,
    pub(super) number: u32,
}

/// The routing and the health checks of one load balancer.
pub(super) struct Balancer {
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

impl Balancer {
    /// Updates the health checks with the `states` of the members.
    pub(super) fn check_health(&mut self, now: Time, spec: &LoadBalancer, states: &[MemberState]) {
        for (member, state) in self.members.iter_mut().zip(states) {
            member.health.observe(now, state.is_healthy, spec);
        }
    }

    /// Returns each server that is not healthy, with the time from which the health check says so.
    pub(super) fn failures(&self, now: Time, states: &[MemberState]) -> Vec<(ServerId, Time)> {
        let mut failures = Vec::new();
        for (member, state) in
            self.members.iter().zip(states).filter(|(_, state)| !state.is_healthy)
        {
            let verdict_at =
                if member.health.passes(now) { member.health.verdict_due } else { now };
            failures.push((state.server, verdict_at));
        }
        failures
    }

    pub(super) fn passes_health_check(&self, position: usize, at: Time) -> bool {
        self.members[position].health.passes(at)
    }

    /// Returns the servers that `dial` is offered to, and folds any random number into `digest`.
    pub(super) fn route(
        &mut self,
        now: Time,
        spec: &LoadBalancer,
        states: &[MemberState],
        dial: Dial,
        digest: &mut Digest,
    ) -> Detour {
        self.check_health(now, spec, states);
        // An administrator who drains a server removes it at once.
        let mut usable: SmallVec<usize, 8> = (0..states.len())
            .filter(|&position| {
                self.passes_health_check(position, now) && !states[position].is_drained
            })
            .collect();
        let preferred =
            self.preferred_position(spec.routing, &usable, states, dial, digest).unwrap_or(0);
        let first = usable.iter().position(|&position| position >= preferred).unwrap_or(0);
        usable.rotate_left(first);
        if let Some(position) = usable.first() {
            self.next_turn = (position + 1) % states.len();
        }
        let in_rotation: Vec<_> = usable.iter().map(|&position| states[position].server).collect();
        let mut detour = Detour::default();
        if in_rotation.first() != Some(&spec.servers[preferred]) {
            detour.bypassed = Some(spec.servers[preferred]);
        }
        for &position in usable.iter().take(if spec.overflow { usize::MAX } else { 1 }) {
            let MemberState { server, responds, .. } = states[position];
            if !responds {
                detour.dead_end = Some(server);
                break;
            }
            detour.servers.push(server);
        }
        Detour { in_rotation, ..detour }
    }

    /// Applies the routing rule. If the result is not among the `usable` positions, the call goes to the next
    /// that is.
    fn preferred_position(
        &mut self,
        routing: Routing,
        usable: &[usize],
        states: &[MemberState],
        dial: Dial,
        digest: &mut Digest,
    ) -> Option<usize> {
        match routing {
            Routing::Ordered => None,
            Routing::RoundRobin => Some(self.next_turn),
            Routing::Random => Some(self.draw(dial, states.len() as u32, digest) as usize),
            Routing::Weighted => self.take_weighted_turn(usable),
            Routing::WeightedRandom => {
                let total: u32 = usable.iter().map(|&position| self.members[position].weight).sum();
                self.holder_of(usable, self.draw(dial, total.max(1), digest))
            }
            // A tie goes to the first in the list.
            Routing::LeastBusy => {
                usable.iter().copied().min_by_key(|&position| states[position].incoming_calls)
            }
        }
    }

    fn draw(&self, dial: Dial, limit: u32, digest: &mut Digest) -> u32 {
        let mut stream = self.streams.at(u64::from(dial.job.0), dial.number);
        let number = stream.below(limit);
        stream.fold_into(digest);
        number
    }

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::Span;
    use crate::scenario::{Overrides, parse};

    /// A balancer in front of three servers, and the states that it is told.
    struct Bench {
        scenario: Scenario,
        balancers: Box<Balancers>,
        members: [MemberState; 3],
    }

    impl Bench {
        fn new(keys: &str) -> Self {
            let text = format!(
                "servers.a = {{}}\nservers.b = {{}}\nservers.c = {{}}\n\
                 [load-balancers.front]\nservers = ['a', 'b', 'c']\n{keys}"
            );
            let scenario = parse("site.toml", &text, &Overrides::default()).unwrap().scenario;
            let balancers = Balancers::new(&scenario, &RandomStreams::new(1, 0)).unwrap();
            let members = [0, 1, 2].map(|index| MemberState {
                server: ServerId(index),
                responds: true,
                is_healthy: true,
                is_drained: false,
                incoming_calls: 0,
            });
            Self { scenario, balancers, members }
        }

        fn call_at(&mut self, seconds: u64) -> Detour {
            let now = Time::ZERO + Span::from_secs(seconds);
            let (_, spec) = self.scenario.load_balancer_at(0);
            let dial = Dial { job: JobId(seconds as u32), number: 1 };
            self.balancers[0].route(now, spec, &self.members, dial, &mut Digest::default())
        }
    }

    #[test]
    fn round_robin_skips_a_drained_server_and_overflows_in_order() {
        let mut bench = Bench::new("routing = 'round-robin'");
        assert_eq!(bench.call_at(0).servers, [0, 1, 2].map(ServerId));
        bench.members[1].is_drained = true;
        let detour = bench.call_at(1);
        assert_eq!(detour.servers, [2, 0].map(ServerId));
        assert_eq!(detour.bypassed, Some(ServerId(1)));
        assert_eq!(bench.call_at(2).servers, [0, 2].map(ServerId));
    }

    #[test]
    fn dead_server_gets_calls_until_the_health_check_notices() {
        let mut bench = Bench::new("routing = 'ordered'\nhealth-check-delay = '30 s'");
        bench.members[0].responds = false;
        bench.members[0].is_healthy = false;
        for seconds in [10, 39] {
            let detour = bench.call_at(seconds);
            assert_eq!((detour.servers, detour.dead_end), (Vec::new(), Some(ServerId(0))));
        }
        let detour = bench.call_at(40);
        assert_eq!((detour.servers, detour.dead_end), (vec![ServerId(1), ServerId(2)], None));
    }

    #[test]
    fn least_busy_picks_the_first_of_those_with_the_fewest_calls() {
        let mut bench = Bench::new("routing = 'least-busy'");
        for (member, calls) in bench.members.iter_mut().zip([2, 1, 1]) {
            member.incoming_calls = calls;
        }
        assert_eq!(bench.call_at(0).servers[0], ServerId(1));
    }
}
