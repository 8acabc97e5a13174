//! The state of routes, clients, standbys and health checks, as far as it decides which traffic
//! gets through.

use std::cmp::Reverse;

use crate::base::ids::TrunkId;
use crate::simulation::faults::access::Access;
use crate::simulation::faults::detection::Detection;
use crate::simulation::{Core, ServiceModel};

use crate::base::ids::{LanId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::scenario::Scenario;
use crate::simulation::faults::health_check::HealthCheck;
use crate::simulation::servers::standby::StandbyState;

/// The measures that have been taken against failures.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Reactions {
    /// Pairs of a primary and the standby that has taken over from it.
    pub(crate) takeovers: Vec<(ServerId, ServerId)>,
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
        let age_of = |parts: &[Part]| {
            failures.iter().filter(|(part, _)| parts.contains(part)).map(|&(_, age)| age).max()
        };
        let outage_of = |it| age_of(&[Part::Server(it), Part::Modem(it), Part::Disk(it)]);
        let (mut reactions, mut covered) = (Self::new(Vec::new(), detection), Vec::new());
        let servers = if scenario.has_standby() { 0..scenario.servers.len() } else { 0..0 };
        for server in servers.map(ServerId::from).filter(|&it| outage_of(it).is_none()) {
            let Some(role) = scenario.standby(server) else { continue };
            let uncovered = role.primaries.iter().copied().filter(|it| !covered.contains(it));
            let failed = uncovered.filter_map(|primary| {
                Some((outage_of(primary).max(detection.cut_off_for(primary, server))?, primary))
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

fn passes_health_check(access: &Access<'_>, server: ServerId, balancer: &str) -> bool {
    !access.down.contains(&Part::Server(server))
        && access.failed_health_check(server, balancer).is_none()
}

/// The reactions of a scenario on their own, driven by a sequence of failures and repairs.
pub(crate) struct ReactionReplay<'s> {
    scenario: &'s Scenario,
    detection: Detection<'s>,
    standbys: Vec<StandbyState>,
    /// For each load balancer, the check of each position in its load balancer.
    checks: Vec<Vec<HealthCheck>>,
}

impl<'s> ReactionReplay<'s> {
    pub(crate) fn new(model: &ServiceModel<'s>) -> Self {
        let (scenario, detection) = (model.scenario, model.detection.clone());
        let balancers = scenario.load_balancers();
        let checks = balancers.map(|(_, it)| vec![HealthCheck::PASSING; it.servers.len()]);
        Self {
            scenario,
            detection,
            standbys: StandbyState::all_idle(scenario),
            checks: checks.collect(),
        }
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
        for standby in &mut self.standbys {
            standby.release_if_due(now, down, &self.detection);
        }
        for index in 0..self.standbys.len() {
            StandbyState::start_if_needed(
                (&mut self.standbys, index),
                self.scenario,
                now,
                down,
                &self.detection,
            );
            self.standbys[index].activate_if_due(now);
        }
        let takeovers = self.standbys.iter().filter_map(StandbyState::takeover).collect();
        let mut reactions = Reactions::new(takeovers, &self.detection);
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
        let changes = self.standbys.iter().filter_map(StandbyState::next_change).chain(verdicts);
        (reactions, changes.chain(self.detection.next_change()).filter(|&at| at > now).min())
    }
}

impl Core<'_, '_> {
    /// Returns the reactions now, and at each later time at which a health check will change its
    /// verdict unless something else happens first.
    pub(crate) fn upcoming_reactions(&self) -> Vec<(Time, Reactions)> {
        let takeovers: Vec<_> =
            self.servers.standbys().iter().filter_map(StandbyState::takeover).collect();
        let mut upcoming = Vec::new();
        let mut next = Some(self.context.now);
        while let Some(at) = next {
            let mut reactions = Reactions::new(takeovers.clone(), &self.detection);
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
