//! Standby servers: the switchover after a primary fails, and the failback after its repair.
//!
//! An idle standby runs, but is drained, so that neither clients, callers nor peers give it work.
//! After a failback it is drained again, and finishes or hands over what it has.

use super::Servers;
use crate::base::ids::{Part, ServerId};
use crate::base::units::Time;
use crate::protocol::Input;
use crate::scenario::Scenario;
use crate::simulation::faults::detection::Detection;
use crate::simulation::{Context, Core, SimEvent};

/// The state of one standby server.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StandbyState {
    server: ServerId,
    phase: Phase,
    /// When it last took over.
    activated_at: Option<Time>,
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

/// Returns whether `server` has a failure that calls for a standby, or that disables one.
fn is_out_of_service(server: ServerId, down: &[Part]) -> bool {
    [Part::Server(server), Part::Modem(server), Part::Disk(server)]
        .iter()
        .any(|part| down.contains(part))
}

/// The rules of a switchover. `down` lists the parts that are down.
impl StandbyState {
    /// Returns the standbys of `scenario`, all idle.
    pub(crate) fn all_idle(scenario: &Scenario) -> Vec<Self> {
        let servers = (0..scenario.servers.len()).map(ServerId::from);
        let standbys = servers.filter(|&server| scenario.standby(server).is_some());
        standbys.map(|server| Self { server, phase: Phase::Idle, activated_at: None }).collect()
    }

    /// Returns the primary and this standby, if it has taken over.
    pub(crate) const fn takeover(&self) -> Option<(ServerId, ServerId)> {
        if let Phase::Active { primary } = self.phase { Some((primary, self.server)) } else { None }
    }

    /// Returns the end of the switchover in progress.
    pub(crate) const fn ready_at(&self) -> Option<Time> {
        if let Phase::Starting { ready_at, .. } = self.phase { Some(ready_at) } else { None }
    }

    /// Makes the standby idle if its primary is back or it has failed itself. Returns whether that
    /// ends a takeover.
    pub(crate) fn release_if_due(&mut self, down: &[Part], detection: &Detection<'_>) -> bool {
        let is_needed = self.phase.primary().is_some_and(|primary| {
            is_out_of_service(primary, down)
                || detection.cut_off_for(primary, self.server).is_some()
        });
        if is_needed && !is_out_of_service(self.server, down) {
            return false;
        }
        matches!(std::mem::replace(&mut self.phase, Phase::Idle), Phase::Active { .. })
    }

    /// Starts the switchover of the standby at `index` if it is idle and a primary needs it.
    /// Returns the time at which that switchover will end.
    pub(crate) fn start_if_needed(
        (standbys, index): (&mut [Self], usize),
        scenario: &Scenario,
        now: Time,
        down: &[Part],
        detection: &Detection<'_>,
    ) -> Option<Time> {
        let Self { server, phase, .. } = standbys[index];
        let is_available = phase == Phase::Idle && !is_out_of_service(server, down);
        let role = scenario.standby(server).filter(|_| is_available)?;
        let primary = role.primaries.iter().copied().find(|&primary| {
            (is_out_of_service(primary, down) || detection.cut_off_for(primary, server).is_some())
                && standbys.iter().all(|it| it.phase.primary() != Some(primary))
        })?;
        let ready_at = now + role.switchover_time;
        standbys[index].phase = Phase::Starting { primary, ready_at };
        Some(ready_at)
    }

    /// Completes a switchover that is due, and returns whether there was one.
    pub(crate) fn activate_if_due(&mut self, now: Time) -> bool {
        match self.phase {
            Phase::Starting { primary, ready_at } if ready_at <= now => {
                (self.phase, self.activated_at) = (Phase::Active { primary }, Some(now));
                true
            }
            _ => false,
        }
    }
}

impl Core<'_, '_> {
    /// Lets each standby take over from a failed primary, or return its work to a repaired one.
    pub(crate) fn review_standbys(&mut self) {
        // Release standbys first, so that another one can replace one that has failed.
        for index in 0..self.servers.standbys.len() {
            self.release_standby_if_due(index);
        }
        for index in 0..self.servers.standbys.len() {
            self.advance_switchover(index);
        }
    }

    fn release_standby_if_due(&mut self, index: usize) {
        let server = self.servers.standbys[index].server;
        if self.servers.standbys[index].release_if_due(self.outages.down(), &self.detection) {
            self.stop_taking_jobs(server);
        }
    }

    /// Starts the switchover of an idle standby if a primary needs it, and completes one that is
    /// due.
    fn advance_switchover(&mut self, index: usize) {
        let (server, now, down) =
            (self.servers.standbys[index].server, self.context.now, self.outages.down());
        let standby = (&mut self.servers.standbys[..], index);
        let ready_at = StandbyState::start_if_needed(
            standby,
            self.context.scenario,
            now,
            down,
            &self.detection,
        );
        if let Some(ready_at) = ready_at.filter(|&it| it > now) {
            self.context.queue.push(ready_at, SimEvent::ReactionDue);
        }
        if self.servers.standbys[index].activate_if_due(now) {
            self.servers[server].lifecycle.end_drain();
            self.resume_taking_jobs(server);
        }
    }
}

impl Servers<'_> {
    /// Makes every standby idle, at the start of the run.
    pub(crate) fn park_standbys(&mut self, context: &mut Context<'_>) {
        self.standbys = StandbyState::all_idle(context.scenario);
        for StandbyState { server, .. } in self.standbys.clone() {
            self[server].lifecycle.begin_drain();
            context.enqueue_input(server, Input::Drain(true));
        }
    }

    /// Returns when `server` last took over as a standby.
    pub(crate) fn last_switchover(&self, server: ServerId) -> Option<Time> {
        self.standbys.iter().find(|standby| standby.server == server)?.activated_at
    }

    /// Returns the server that has the calls and clients of `server`: the standby that has taken
    /// over from it, or else that server itself.
    #[inline]
    pub(crate) fn acting_server(&self, server: ServerId) -> ServerId {
        let replaces = |standby: &&StandbyState| standby.phase == Phase::Active { primary: server };
        self.standbys.iter().find(replaces).map_or(server, |standby| standby.server)
    }

    /// Returns whether `server` is a standby that has not taken over.
    pub(crate) fn is_idle_standby(&self, server: ServerId) -> bool {
        let mut standbys = self.standbys.iter();
        standbys.any(|standby| {
            standby.server == server && !matches!(standby.phase, Phase::Active { .. })
        })
    }
}
