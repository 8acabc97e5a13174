//! Standby servers: the switchover after a primary fails, and the failback after its repair.
//!
//! An idle standby runs, but is drained, so that neither clients, callers nor peers give it work.
//! After a failback it is drained again, and finishes or hands over what it has.

use super::observer::Observer;
use super::{FollowUp, SimEvent, Simulation};
use crate::ids::{Part, ServerId};
use crate::protocol::Input;
use crate::units::Time;

/// The state of one standby server.
#[derive(Clone, Copy, Debug)]
pub(super) struct StandbyState {
    server: ServerId,
    phase: Phase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Idle,
    Starting { primary: ServerId, ready_at: Time },
    Active { primary: ServerId },
}

impl Phase {
    const fn primary(self) -> Option<ServerId> {
        match self {
            Self::Idle => None,
            Self::Starting { primary, .. } | Self::Active { primary } => Some(primary),
        }
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// Makes every standby idle, at the start of the run.
    pub(super) fn park_standbys(&mut self) {
        for server in (0..self.scenario.servers.len()).map(ServerId::from) {
            if self.scenario.standby(server).is_some() {
                self.standbys.push(StandbyState { server, phase: Phase::Idle });
                self.sites[server.index()].active_drains += 1;
                self.enqueue_input(server, Input::Drain(true));
            }
        }
    }

    /// Returns the server that has the calls and clients of `server`: the standby that has taken
    /// over from it, or else that server itself.
    pub(crate) fn acting_server(&self, server: ServerId) -> ServerId {
        let replaces = |it: &&StandbyState| it.phase == Phase::Active { primary: server };
        self.standbys.iter().find(replaces).map_or(server, |it| it.server)
    }

    /// Returns whether `server` is a standby that has not taken over.
    pub(crate) fn is_idle_standby(&self, server: ServerId) -> bool {
        let mut standbys = self.standbys.iter();
        standbys.any(|it| it.server == server && !matches!(it.phase, Phase::Active { .. }))
    }

    /// Lets standbys and health checks see the start or end of an outage, once all its effects
    /// have been applied.
    pub(crate) fn request_redundancy_review(&mut self) {
        if !self.standbys.is_empty() || !self.scenario.load_balancers().is_empty() {
            self.follow_ups.push_back(FollowUp::ReviewRedundancy);
        }
    }

    /// Brings standbys and health checks up to date with the state of the servers.
    #[cold]
    pub(super) fn review_redundancy(&mut self) {
        // Release standbys first, so that another one can replace one that has failed.
        for index in 0..self.standbys.len() {
            self.release_standby_if_due(index);
        }
        for index in 0..self.standbys.len() {
            self.advance_switchover(index);
        }
        self.run_health_checks();
        self.update_service_state();
    }

    /// Returns whether `server` has a failure that calls for a standby, or that disables one.
    fn is_out_of_service(&self, server: ServerId) -> bool {
        let parts = [Part::Server(server), Part::Unit(server), Part::Storage(server)];
        parts.into_iter().any(|part| self.part_if_down(part).is_some())
    }

    /// Makes a standby idle if its primary is back or it has failed itself.
    fn release_standby_if_due(&mut self, index: usize) {
        let StandbyState { server, phase } = self.standbys[index];
        let Some(primary) = phase.primary() else { return };
        if self.is_out_of_service(primary) && !self.is_out_of_service(server) {
            return;
        }
        self.standbys[index].phase = Phase::Idle;
        if matches!(phase, Phase::Active { .. }) {
            self.sites[server.index()].active_drains += 1;
            self.enqueue_input(server, Input::Drain(true));
            self.return_postponed_dials(server);
            self.redirect_queued_submissions();
        }
    }

    /// Starts the switchover of an idle standby if a primary needs it, and completes one that is
    /// due.
    fn advance_switchover(&mut self, index: usize) {
        let StandbyState { server, phase } = self.standbys[index];
        let Some(role) = self.scenario.standby(server) else { return };
        let needs_standby = |&primary: &ServerId| {
            self.is_out_of_service(primary)
                && self.standbys.iter().all(|it| it.phase.primary() != Some(primary))
        };
        if phase == Phase::Idle
            && !self.is_out_of_service(server)
            && let Some(primary) = role.primaries.iter().copied().find(needs_standby)
        {
            let ready_at = self.now + role.switchover_time;
            self.standbys[index].phase = Phase::Starting { primary, ready_at };
            if ready_at > self.now {
                self.queue.push(ready_at, SimEvent::SwitchoverDue);
            }
        }
        if let Phase::Starting { primary, ready_at } = self.standbys[index].phase
            && ready_at <= self.now
        {
            self.standbys[index].phase = Phase::Active { primary };
            self.sites[server.index()].active_drains -= 1;
            self.enqueue_input(server, Input::Drain(false));
            self.offer_lines_to_dispatcher(server);
            self.notify_space_freed(server);
            self.redirect_queued_submissions();
        }
    }
}
