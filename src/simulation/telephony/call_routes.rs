//! Finds the servers that an incoming call is offered to, past load balancers and standbys.

use super::Telephony;
use super::calls::CallKind;
use super::load_balancing::{Dial, MemberState};
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::Time;
use crate::record::events::Noticer;
use crate::scenario::{FaxNumber, Routing};
use crate::simulation::Access;
use crate::simulation::SimEvent;
use crate::simulation::{Context, Core};
use smallvec::SmallVec;

/// The servers that one inbound call is offered to.
pub(crate) struct BalancerRoute<'s> {
    pub(crate) number: FaxNumber,
    /// The failed load balancer or silent trunk at which the call ends.
    pub(crate) lost_at: Option<Part>,
    /// The servers of the dialled number, as the scenario lists them.
    pub(crate) group: &'s [ServerId],
    /// `None` if the call simply tries `group` in order.
    detour: Option<Box<Detour>>,
}

/// A route that a load balancer or a standby has changed.
#[derive(Default)]
pub(super) struct Detour {
    /// The servers that the call tries, in order.
    pub(super) servers: Vec<ServerId>,
    /// A dead server, not yet detected, at which the call ends if none of `servers` takes it.
    pub(super) dead_end: Option<ServerId>,
    /// All servers that pass the health check, whether the call tries them or not.
    pub(super) in_rotation: Vec<ServerId>,
    /// The server that would have been offered the call first, if it is out of service.
    pub(super) bypassed: Option<ServerId>,
}

impl BalancerRoute<'_> {
    /// Returns whether the call can be offered to `server`.
    #[inline]
    pub(crate) fn leads_to(&self, server: ServerId, access: &Access<'_>) -> bool {
        access.cuts_balancer(server, self.number).is_none()
            && access.scenario.is_wired_to(self.number, server)
    }

    /// Returns the servers that the call tries, in order.
    pub(crate) fn servers(&self) -> &[ServerId] {
        self.detour.as_ref().map_or(self.group, |it| &it.servers)
    }

    pub(crate) fn dead_end(&self) -> Option<&ServerId> {
        self.detour.as_ref()?.dead_end.as_ref()
    }

    /// Returns the servers that decide what the caller hears if nobody takes the call.
    pub(crate) fn last_resorts(&self) -> &[ServerId] {
        self.dead_end().map_or_else(|| self.servers(), std::slice::from_ref)
    }

    /// Returns the server that is reported for a call that nobody takes.
    pub(crate) fn reported_server(&self) -> ServerId {
        *self.last_resorts().first().unwrap_or(&self.group[0])
    }

    pub(crate) fn in_rotation(&self) -> &[ServerId] {
        self.detour.as_ref().map_or(self.group, |it| &it.in_rotation)
    }

    pub(crate) fn bypassed(&self) -> Option<ServerId> {
        self.detour.as_ref()?.bypassed
    }
}

impl<'s> Core<'s, '_> {
    /// Routes the latest dial of the incoming job `id`. Each redial is routed afresh.
    pub(super) fn route_incoming_call(&mut self, id: JobId) -> BalancerRoute<'s> {
        let job = self.faxes.get(id);
        let group =
            &self.context.scenario.dialled_number(job.source, job.client, job.dials).servers[..];
        let is_plain = self.telephony.balancers.is_none()
            && !self.context.scenario.has_standby()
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
        if let Some(detour) = self.balance(id) {
            return Some(Box::new(detour));
        }
        let scenario = self.context.scenario;
        let access = self.detection.access();
        let passes = |server| access.failed_service_check(server).is_none();
        // With a service check, every hunt group has a balancer, so this is the number of one server.
        if scenario.failover
            && !self.awaits_move_of_number(group[0])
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

    /// Returns whether the calls to the own number of `server` still go to a server that has failed. An
    /// administrator who drains a server moves its number at once.
    pub(super) fn awaits_move_of_number(&self, server: ServerId) -> bool {
        let acting = self.servers.acting_server(server);
        self.detection.unmoved_numbers().any(|failed| failed == acting)
            && !self.servers[acting].lifecycle.is_draining()
    }

    /// Routes the latest dial of job `id` through the load balancer of its number, if that has one. An ideal pool
    /// has none, because its dispatcher finds any free line.
    fn balance(&mut self, id: JobId) -> Option<Detour> {
        if self.servers.dispatcher().is_some() {
            return None;
        }
        let job = self.faxes.get(id);
        let index = self.telephony.balancers.as_ref()?.dialled(job)?;
        let dial = Dial { job: id, number: job.dials };
        let members = self.member_states(index);
        let Context { scenario, now, digest, .. } = &mut self.context;
        let (_, spec) = scenario.load_balancer_at(index);
        Some(self.telephony.balancers.as_mut()?[index].route(*now, spec, &members, dial, digest))
    }

    /// Returns the present state of each member of load balancer `index`.
    fn member_states(&self, index: usize) -> SmallVec<MemberState, 8> {
        let (name, spec) = self.context.scenario.load_balancer_at(index);
        let place = self.context.scenario.place_of(name);
        let access = self.detection.access();
        let mut members = SmallVec::new();
        for &listed in &spec.servers {
            let server = self.servers.acting_server(listed);
            let host = &self.servers[server];
            let responds = host.is_responsive() && access.failed_hop(server, place).is_none();
            let mut incoming_calls = 0;
            if spec.routing == Routing::LeastBusy {
                let calls = self.telephony.calls.of_server(server);
                incoming_calls = calls.filter(|(_, call)| call.kind == CallKind::Incoming).count();
            }
            members.push(MemberState {
                server,
                responds,
                is_healthy: responds && access.failed_service_check(server).is_none(),
                is_drained: host.lifecycle.is_draining(),
                incoming_calls,
            });
        }
        members
    }

    /// Shows all health checks the current state of their servers, and records the failures that they notice.
    pub(crate) fn run_health_checks(&mut self) {
        let now = self.context.now;
        for (index, (name, spec)) in self.context.scenario.load_balancers().enumerate() {
            let members = self.member_states(index);
            let Some(balancers) = &mut self.telephony.balancers else { return };
            balancers[index].check_health(now, spec, &members);
            // A balancer that gets no calls does not notice an outage for anyone.
            let scenario = self.context.scenario;
            let mut clients = 0..scenario.clients.len();
            if !clients.any(|client| scenario.balancer_of_client(client.into()) == Some(index)) {
                continue;
            }
            for (server, verdict_at) in balancers[index].failures(now, &members) {
                if verdict_at > now {
                    self.context.queue.push(verdict_at, SimEvent::HealthVerdictDue);
                    continue;
                }
                let failed = self.detection.access().failed_health_check(server, name);
                let crashed = !self.servers[server].is_responsive();
                for part in crashed.then_some(Part::Server(server)).into_iter().chain(failed) {
                    self.accounts().record_notice(part, Noticer::Balancer(index));
                }
            }
        }
    }

    /// Returns the members that get no calls at `at`, if no server changes its state until then. Each is the
    /// index of a balancer and a position in its hunt group.
    pub(crate) fn out_of_rotation_at(&self, at: Time) -> Vec<(usize, usize)> {
        let mut excluded = Vec::new();
        let Some(balancers) = &self.telephony.balancers else { return excluded };
        for (index, (_, spec)) in self.context.scenario.load_balancers().enumerate() {
            for (position, &server) in spec.servers.iter().enumerate() {
                let is_drained =
                    self.servers[self.servers.acting_server(server)].lifecycle.is_draining();
                if is_drained || !balancers[index].passes_health_check(position, at) {
                    excluded.push((index, position));
                }
            }
        }
        excluded
    }
}

impl Telephony {
    /// Returns the first time after `at` at which a health check's verdict is due.
    pub(crate) fn next_health_verdict_after(&self, at: Time) -> Option<Time> {
        self.balancers.as_ref()?.next_verdict_after(at)
    }
}
