//! The state of routes, clients, standbys and health checks, as far as it decides which traffic
//! gets through.

use std::cmp::Reverse;

use crate::base::ids::TrunkId;
use crate::simulation::faults::access::Access;
use crate::simulation::faults::detection::Detection;
use crate::simulation::{Core, ServiceModel};

use crate::base::ids::{LanId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::scenario::{Scenario, Standby};
use crate::simulation::faults::health_check::HealthCheck;
use crate::simulation::servers::roles::{Failures, Roles};

/// The measures that have been taken against failures.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Reactions {
    /// Pairs of a primary and the server that holds its role instead.
    pub(crate) takeovers: Vec<(ServerId, ServerId)>,
    /// The primaries that have been replaced, and get no work even if they are up.
    pub(crate) passive_primaries: Vec<ServerId>,
    /// Pairs of a load balancer's index and a position in its load balancer that gets no calls.
    pub(crate) out_of_rotation: Vec<(usize, usize)>,
    /// The failed LANs and bridges around which the routes lead.
    pub(crate) avoided: Vec<Part>,
    /// The failed or unreachable servers that the clients on a LAN still use, in order.
    pub(crate) unnoticed: Vec<(LanId, ServerId)>,
    /// The failed servers that still get the calls to their own numbers.
    pub(crate) unmoved_numbers: Vec<ServerId>,
    /// The failed trunks that still get calls.
    pub(crate) silent_trunks: Vec<TrunkId>,
}

impl Reactions {
    fn new(takeovers: Vec<(ServerId, ServerId)>, detection: &Detection<'_>) -> Self {
        Self {
            takeovers,
            passive_primaries: Vec::new(),
            out_of_rotation: Vec::new(),
            avoided: detection.avoided(),
            unnoticed: detection.unnoticed(),
            unmoved_numbers: detection.unmoved_numbers().collect(),
            silent_trunks: detection.access().silent.clone(),
        }
    }

    /// Returns the reactions to `failures`, each a part and the time since it failed. Assumes that
    /// no earlier failure is still having an effect.
    pub(crate) fn expected(
        scenario: &Scenario,
        failures: &[(Part, Span)],
        detection: &Detection<'_>,
    ) -> Self {
        let outage_of = |server, role: &Standby| {
            let vital = failures
                .iter()
                .filter(|(part, _)| role.vital_parts(server).any(|own| own == *part));
            vital.map(|&(_, age)| age).max()
        };
        let mut reactions = Self::new(Vec::new(), detection);
        let mut covered = Vec::new();
        let servers = if scenario.has_standby() { 0..scenario.servers.len() } else { 0..0 };
        for server in servers.map(ServerId::from) {
            let Some(role) = scenario.standby(server) else { continue };
            if outage_of(server, role).is_some() {
                continue;
            }
            let uncovered = role.primaries.iter().copied().filter(|it| !covered.contains(it));
            let failed = uncovered.filter_map(|primary| {
                let cut_off_for = detection.cut_off_for(primary, primary, server);
                Some((outage_of(primary, role).max(cut_off_for)?, primary))
            });
            if let Some((age, primary)) = failed.min_by_key(|&(age, _)| Reverse(age)) {
                covered.push(primary);
                reactions
                    .takeovers
                    .extend((age >= role.switchover_time).then_some((primary, server)));
            }
        }
        for (index, (name, balancer)) in scenario.load_balancers().enumerate() {
            let noticed = failures.iter().filter(|&&(_, age)| age >= balancer.health_check_delay);
            let noticed: Vec<_> = noticed.map(|&(part, _)| part).collect();
            let access = detection.access_with(
                &noticed,
                &reactions.avoided,
                reactions.silent_trunks.clone(),
            );
            for (position, &server) in balancer.servers.iter().enumerate() {
                if !passes_health_check(&access, reactions.acting_server(server), name) {
                    reactions.out_of_rotation.push((index, position));
                }
            }
        }
        reactions
    }

    /// Returns the standby that has taken over from `server`, or else that server itself.
    pub(crate) fn acting_server(&self, server: ServerId) -> ServerId {
        self.takeovers.iter().find(|it| it.0 == server).map_or(server, |&(_, standby)| standby)
    }
}

fn primaries_among(servers: impl Iterator<Item = ServerId>, scenario: &Scenario) -> Vec<ServerId> {
    servers.filter(|&server| scenario.standby(server).is_none()).collect()
}

fn passes_health_check(access: &Access<'_>, server: ServerId, balancer: &str) -> bool {
    !access.down.contains(&Part::Server(server))
        && access.failed_health_check(server, balancer).is_none()
}

/// The reactions of a scenario on their own, driven by a sequence of failures and repairs.
pub(crate) struct ReactionReplay<'s> {
    scenario: &'s Scenario,
    detection: Detection<'s>,
    pub(crate) roles: Roles<'s>,
    /// For each load balancer, the check of each position in its load balancer.
    checks: Vec<Vec<HealthCheck>>,
}

impl<'s> ReactionReplay<'s> {
    pub(crate) fn new(model: &ServiceModel<'s>) -> Self {
        let scenario = model.scenario;
        let detection = model.detection.clone();
        let balancers = scenario.load_balancers();
        let checks = balancers.map(|(_, it)| vec![HealthCheck::PASSING; it.servers.len()]);
        Self { scenario, detection, roles: Roles::new(scenario), checks: checks.collect() }
    }

    /// Reacts to the parts that are `down` from `now` on. Returns the reactions, and the time at
    /// which they may next change, when this must be called again.
    pub(crate) fn advance(
        &mut self,
        now: Time,
        down: &[Part],
        hung: &[Part],
    ) -> (Reactions, Option<Time>) {
        self.detection.advance(now, down, hung);
        self.roles.review(Failures { now, down, detection: &self.detection });
        let mut reactions = Reactions::new(self.roles.takeovers().to_vec(), &self.detection);
        reactions.passive_primaries = primaries_among(self.roles.passive_servers(), self.scenario);
        for (index, (name, balancer)) in self.scenario.load_balancers().enumerate() {
            for (position, &server) in balancer.servers.iter().enumerate() {
                let responds = passes_health_check(
                    self.detection.access(),
                    reactions.acting_server(server),
                    name,
                );
                let check = &mut self.checks[index][position];
                check.observe(now, responds, balancer);
                if !check.passes(now) {
                    reactions.out_of_rotation.push((index, position));
                }
            }
        }
        let verdicts = self.checks.iter().flatten().map(|check| check.verdict_due);
        let changes = self.roles.next_change().into_iter().chain(verdicts);
        (reactions, changes.chain(self.detection.next_change()).filter(|&at| at > now).min())
    }
}

impl Core<'_, '_> {
    /// Returns the reactions now, and at each later time at which a health check will change its
    /// verdict unless something else happens first.
    pub(crate) fn upcoming_reactions(&self) -> Vec<(Time, Reactions)> {
        let standbys = self.servers.standbys();
        let passive = standbys.passive_servers().iter().copied();
        let mut upcoming = Vec::new();
        let mut next = Some(self.context.now);
        while let Some(at) = next {
            let mut reactions = Reactions::new(standbys.replacements().to_vec(), &self.detection);
            reactions.passive_primaries = primaries_among(passive.clone(), self.context.scenario);
            reactions.out_of_rotation = self.out_of_rotation_at(at);
            reactions
                .unnoticed
                .retain(|&(_, server)| !self.servers[server].lifecycle.is_draining());
            reactions
                .unmoved_numbers
                .retain(|&server| !self.servers[server].lifecycle.is_draining());
            upcoming.push((at, reactions));
            next = self.telephony.next_health_verdict_after(at);
        }
        upcoming
    }
}
