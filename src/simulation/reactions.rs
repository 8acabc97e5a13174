//! The state of standbys and health checks, as far as it decides which traffic gets through.

use std::cmp::Reverse;

use super::Core;
use super::health_check::HealthCheck;
use super::servers::standby::StandbyState;
use crate::ids::{Part, ServerId};
use crate::scenario::Scenario;
use crate::units::{Span, Time};

/// The measures that standbys and health checks have taken against failures.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Reactions {
    /// Pairs of a primary and the standby that has taken over from it.
    pub(super) takeovers: Vec<(ServerId, ServerId)>,
    /// Pairs of a load balancer's index and a position in its hunt group that gets no calls.
    pub(super) out_of_rotation: Vec<(usize, usize)>,
}

impl Reactions {
    /// Returns the reactions to `failures`, each a part and the time since it failed. Assumes that
    /// no earlier failure is still having an effect.
    pub(super) fn expected(scenario: &Scenario, failures: &[(Part, Span)]) -> Self {
        let age_of = |parts: &[Part]| {
            failures.iter().filter(|(part, _)| parts.contains(part)).map(|&(_, age)| age).max()
        };
        let outage_of = |it| age_of(&[Part::Server(it), Part::Unit(it), Part::Storage(it)]);
        let (mut reactions, mut covered) = (Self::default(), Vec::new());
        let servers = if scenario.has_standby() { 0..scenario.servers.len() } else { 0..0 };
        for server in servers.map(ServerId::from).filter(|&it| outage_of(it).is_none()) {
            let Some(role) = scenario.standby(server) else { continue };
            let uncovered = role.primaries.iter().copied().filter(|it| !covered.contains(it));
            let failed = uncovered.filter_map(|primary| Some((outage_of(primary)?, primary)));
            if let Some((age, primary)) = failed.min_by_key(|&(age, _)| Reverse(age)) {
                covered.push(primary);
                reactions
                    .takeovers
                    .extend((age >= role.switchover_time).then_some((primary, server)));
            }
        }
        for (index, (_, balancer)) in scenario.load_balancers().iter().enumerate() {
            for (position, &server) in balancer.servers.iter().enumerate() {
                let age = age_of(&[Part::Server(reactions.acting_server(server))]);
                if age.is_some_and(|age| age >= balancer.health_check_delay) {
                    reactions.out_of_rotation.push((index, position));
                }
            }
        }
        reactions
    }

    /// Returns the standby that has taken over from `server`, or else that server itself.
    pub(super) fn acting_server(&self, server: ServerId) -> ServerId {
        self.takeovers.iter().find(|it| it.0 == server).map_or(server, |&(_, standby)| standby)
    }
}

/// The standbys and health checks of a scenario on their own, driven by a sequence of failures and
/// repairs.
pub(crate) struct ReactionReplay<'s> {
    scenario: &'s Scenario,
    standbys: Vec<StandbyState>,
    /// For each load balancer, the check of each position in its hunt group.
    checks: Vec<Vec<HealthCheck>>,
}

impl<'s> ReactionReplay<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        let balancers = scenario.load_balancers().iter();
        let checks = balancers.map(|(_, it)| vec![HealthCheck::PASSING; it.servers.len()]);
        Self { scenario, standbys: StandbyState::all_idle(scenario), checks: checks.collect() }
    }

    /// Reacts to the parts that are `down` from `now` on. Returns the reactions, and the time at
    /// which they may next change, when this must be called again.
    pub(crate) fn advance(&mut self, now: Time, down: &[Part]) -> (Reactions, Option<Time>) {
        for standby in &mut self.standbys {
            standby.release_if_due(down);
        }
        for index in 0..self.standbys.len() {
            StandbyState::start_if_needed((&mut self.standbys, index), self.scenario, now, down);
            self.standbys[index].activate_if_due(now);
        }
        let takeovers = self.standbys.iter().filter_map(StandbyState::takeover).collect();
        let mut reactions = Reactions { takeovers, out_of_rotation: Vec::new() };
        for (index, (_, balancer)) in self.scenario.load_balancers().iter().enumerate() {
            for (position, &server) in balancer.servers.iter().enumerate() {
                let responds = !down.contains(&Part::Server(reactions.acting_server(server)));
                let check = &mut self.checks[index][position];
                check.observe(now, responds, balancer);
                if !check.passes(now) {
                    reactions.out_of_rotation.push((index, position));
                }
            }
        }
        let verdicts = self.checks.iter().flatten().map(|check| check.verdict_due);
        let changes = self.standbys.iter().filter_map(StandbyState::ready_at).chain(verdicts);
        (reactions, changes.filter(|&at| at > now).min())
    }
}

impl Core<'_, '_> {
    /// Returns the reactions now, and at each later time at which a health check will change its
    /// verdict unless something else happens first.
    pub(super) fn upcoming_reactions(&self) -> Vec<(Time, Reactions)> {
        let takeovers: Vec<_> =
            self.servers.standbys().iter().filter_map(StandbyState::takeover).collect();
        let mut upcoming = Vec::new();
        let mut next = Some(self.context.now);
        while let Some(at) = next {
            let out_of_rotation = self.out_of_rotation_at(at);
            upcoming.push((at, Reactions { takeovers: takeovers.clone(), out_of_rotation }));
            next = self.telephony.next_health_verdict_after(at);
        }
        upcoming
    }
}
