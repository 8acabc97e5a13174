//! Standby servers: the switchover after a primary fails, and the failback after its repair.
//!
//! An idle standby runs, but is drained, so that neither clients, callers nor peers give it work.
//! After a failback it is drained again, and finishes or hands over what it has.
//!
//! The switchover starts when the primary crashes, hangs, is drained, or loses its modem or disk, and when none of
//! its clients can reach it but some can reach the standby. If the standby fails too, the switchover starts again
//! after its repair, and a primary that is up meanwhile takes the work back at once. A second primary waits until
//! the standby is free, and then for a whole switchover. Several standbys are used in file order.
//!
//! `failback-delay` and `failback = false` are keepalived's `preempt_delay` and `nopreempt`.

use super::Servers;
use crate::base::ids::{Part, ServerId};
use crate::base::units::Span;
use crate::base::units::Time;
use crate::protocol::Input;
use crate::record::events::TraceEvent;
use crate::scenario::Scenario;
use crate::scenario::Standby;
use crate::simulation::faults::detection::Detection;
use crate::simulation::{Context, Core, SimEvent};

/// The state of one standby server.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StandbyState {
    server: ServerId,
    phase: Phase,
    /// When it last took over.
    activated_at: Option<Time>,
    /// Since when its primary has been in service again, while it is still active.
    primary_back_at: Option<Time>,
    failback_delay: Option<Span>,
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
        let mut standbys = Vec::new();
        for server in (0..scenario.servers.len()).map(ServerId::from) {
            if let Some(&Standby { failback_delay, .. }) = scenario.standby(server) {
                standbys.push(Self {
                    server,
                    phase: Phase::Idle,
                    activated_at: None,
                    primary_back_at: None,
                    failback_delay,
                });
            }
        }
        standbys
    }

    /// Returns the primary and this standby, if it has taken over.
    pub(crate) const fn takeover(&self) -> Option<(ServerId, ServerId)> {
        if let Phase::Active { primary } = self.phase { Some((primary, self.server)) } else { None }
    }

    /// Returns the end of the switchover in progress, or the time of the failback if one is pending.
    pub(crate) fn next_change(&self) -> Option<Time> {
        match self.phase {
            Phase::Starting { ready_at, .. } => Some(ready_at),
            Phase::Active { .. } => Some(self.primary_back_at? + self.failback_delay?),
            Phase::Idle => None,
        }
    }

    /// Makes the standby idle if it has failed itself, or its primary has been back for long enough. If that ends
    /// a takeover, returns the primary.
    pub(crate) fn release_if_due(
        &mut self,
        now: Time,
        down: &[Part],
        detection: &Detection<'_>,
    ) -> Option<ServerId> {
        let primary = self.phase.primary()?;
        let is_active = self.takeover().is_some();
        let is_needed = if is_out_of_service(primary, down)
            || detection.cut_off_for(primary, self.server).is_some()
        {
            self.primary_back_at = None;
            true
        } else {
            self.primary_back_at.get_or_insert(now);
            is_active && self.next_change().is_none_or(|failback_at| now < failback_at)
        };
        if is_needed && !is_out_of_service(self.server, down) {
            return None;
        }
        self.phase = Phase::Idle;
        self.primary_back_at = None;
        is_active.then_some(primary)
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
        let state = &mut self.servers.standbys[index];
        let standby = state.server;
        let scheduled = state.next_change();
        if let Some(primary) =
            state.release_if_due(self.context.now, self.outages.down(), &self.detection)
        {
            self.emit(&TraceEvent::Switchover { standby, primary, is_active: false });
            self.stop_taking_jobs(standby);
        } else if let Some(failback_at) = state.next_change()
            && Some(failback_at) != scheduled
        {
            self.context.queue.push(failback_at, SimEvent::ReactionDue);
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
        if self.servers.standbys[index].activate_if_due(now)
            && let Some((primary, standby)) = self.servers.standbys[index].takeover()
        {
            self.outage_book.record_switchover(self.context.scenario, primary, standby);
            self.emit(&TraceEvent::Switchover { standby, primary, is_active: true });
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
