//! Carries out the moves of the [`Roles`] in a run.
//!
//! A passive server runs, but is drained, so that neither clients, callers nor peers give it work. It finishes or hands
//! over the faxes that it has.

use super::Servers;
use super::roles::{Failures, Move, Roles};
use super::shared_spool::Machines;
use crate::base::ids::ServerId;
use crate::base::ordering::CompactMap;
use crate::base::units::Time;
use crate::protocol::Input;
use crate::record::events::TraceEvent;
use crate::scenario::Scenario;
use crate::simulation::{Context, Core, SimEvent};

pub(crate) struct Standbys<'s> {
    pub(super) roles: Roles<'s>,
    pub(super) machines: Machines,
    /// Each primary whose calls and clients go to another server, with that server.
    replacements: Vec<(ServerId, ServerId)>,
    passive: Vec<ServerId>,
    /// When each server last became active.
    activations: CompactMap<ServerId, Time>,
}

impl<'s> Standbys<'s> {
    pub(super) fn new(scenario: &'s Scenario) -> Self {
        let roles = Roles::new(scenario);
        Self {
            passive: roles.passive_servers().collect(),
            roles,
            machines: Machines::default(),
            replacements: Vec::new(),
            activations: CompactMap::new(),
        }
    }

    pub(crate) const fn roles(&self) -> &Roles<'s> {
        &self.roles
    }

    pub(crate) fn replacements(&self) -> &[(ServerId, ServerId)] {
        &self.replacements
    }

    pub(crate) fn passive_servers(&self) -> &[ServerId] {
        &self.passive
    }

    /// Follows the roles, and returns the servers that were passive before. Where a spool is shared, the service moves
    /// with it and keeps its name, so nothing changes for the rest of the site.
    fn follow_roles(&mut self, scenario: &Scenario) -> Vec<ServerId> {
        self.replacements = self.roles.takeovers().to_vec();
        self.replacements.retain(|&(role, _)| !scenario.shares_spool(role));
        let mut passive = scenario.standbys.clone();
        passive.retain(|&standby| scenario.shares_spool(standby));
        passive
            .extend(self.roles.passive_servers().filter(|&server| !scenario.shares_spool(server)));
        std::mem::replace(&mut self.passive, passive)
    }
}

impl Core<'_, '_> {
    /// Lets each spare take over a vacant role, or return to its own.
    pub(crate) fn review_standbys(&mut self) {
        let scenario = self.context.scenario;
        if !scenario.has_standby() {
            return;
        }
        let standbys = &mut self.servers.standbys;
        let scheduled = standbys.roles.next_change();
        let down = standbys.machines.with_failed_parts(self.outages.down(), scenario);
        let failures = Failures { now: self.context.now, down: &down, detection: &self.detection };
        let moves = standbys.roles.review(failures);
        if let Some(at) = standbys.roles.next_change()
            && Some(at) != scheduled
        {
            self.context.queue.push(at, SimEvent::ReactionDue);
        }
        if moves.is_empty() {
            return;
        }
        let were_passive = standbys.follow_roles(scenario);
        for change in moves {
            self.announce_move(change);
        }
        self.follow_machines();
        let passive = self.servers.standbys.passive.clone();
        for &server in were_passive.iter().filter(|server| !passive.contains(server)) {
            self.servers.standbys.activations.insert(server, self.context.now);
            self.servers[server].lifecycle.end_drain();
            self.resume_taking_jobs(server);
        }
        for &server in passive.iter().filter(|server| !were_passive.contains(server)) {
            self.stop_taking_jobs(server);
        }
    }

    /// Returns whether the driver must keep `server` from helping its peers, because it is passive under a protocol that
    /// ignores drains.
    pub(crate) fn is_withheld_from_peers(&self, server: ServerId) -> bool {
        self.servers.is_idle_standby(server) && !self.context.assumptions.standbys_have_peers()
    }

    fn announce_move(&mut self, Move { role, from, to, is_failback }: Move) {
        let scenario = self.context.scenario;
        if is_failback {
            self.emit(&TraceEvent::Switchover { standby: from, primary: to, is_active: false });
        } else {
            let failed = if scenario.shares_spool(role) { role } else { from };
            self.outage_book.record_switchover(scenario, failed, to);
            self.emit(&TraceEvent::Switchover { standby: to, primary: from, is_active: true });
        }
    }
}

impl Servers<'_> {
    /// Makes every standby passive, at the start of the run.
    pub(crate) fn park_standbys(&mut self, context: &mut Context<'_>) {
        for server in self.standbys.passive.clone() {
            self[server].lifecycle.begin_drain();
            context.enqueue_input(server, Input::Drain(true));
        }
    }

    /// Returns when `server` last took a role after it had been passive.
    pub(crate) fn last_switchover(&self, server: ServerId) -> Option<Time> {
        self.standbys.activations.get(&server).copied()
    }

    /// Returns the server that has the calls and clients of `server`: the one that has taken
    /// over from it, or else that server itself.
    #[inline]
    pub(crate) fn acting_server(&self, server: ServerId) -> ServerId {
        let mut replacements = self.standbys.replacements.iter();
        replacements.find(|(role, _)| *role == server).map_or(server, |&(_, holder)| holder)
    }

    /// Returns whether `server` is passive: a standby or a replaced primary without a role.
    pub(crate) fn is_idle_standby(&self, server: ServerId) -> bool {
        self.standbys.passive.contains(&server)
    }
}
