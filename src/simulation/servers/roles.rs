//! Decides which server holds which role in a pair or an N+1 group.
//!
//! Each primary defines a *role*: its clients, and its place in every number. Each standby defines a *spare* position,
//! with its keys. A takeover or a failback lets two servers change places, so a replaced primary becomes the spare.
//!
//! A switchover starts when the holder of a role crashes, hangs, is drained, or loses its modem or disk, and when none
//! of the role's clients can reach it but some can reach the spare. It is called off if the holder returns or the spare
//! fails. A second role waits until a spare is free, and then for a whole switchover. Spares are used in file order.
//!
//! `failback-delay` and `failback = false` are keepalived's `preempt_delay` and `nopreempt`, under which the repaired
//! primary is an ordinary backup (`vrrp_state_backup` in `keepalived/vrrp/vrrp.c`).

use crate::base::ids::{Part, ServerId};
use crate::base::units::{Span, Time};
use crate::scenario::{Scenario, Standby};
use crate::simulation::faults::detection::Detection;

#[derive(Clone, Debug)]
pub(crate) struct Roles<'s> {
    pub(super) scenario: &'s Scenario,
    /// Each role that another server than its primary holds, with that server.
    takeovers: Vec<(ServerId, ServerId)>,
    spares: Vec<Spare<'s>>,
}

#[derive(Clone, Copy, Debug)]
struct Spare<'s> {
    /// The standby that defines the position, and its keys.
    standby: ServerId,
    keys: &'s Standby,
    /// The server that is in it now.
    server: ServerId,
    switchover: Option<Switchover>,
    /// When the server returns to its own role, if it is a primary that could.
    failback_at: Option<Time>,
}

#[derive(Clone, Copy, Debug)]
struct Switchover {
    role: ServerId,
    ready_at: Time,
}

/// The passing of a role from one server to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Move {
    pub(crate) role: ServerId,
    pub(crate) from: ServerId,
    pub(crate) to: ServerId,
    pub(crate) is_failback: bool,
}

/// The known failures at one time.
#[derive(Clone, Copy)]
pub(crate) struct Failures<'a> {
    pub(crate) now: Time,
    pub(crate) down: &'a [Part],
    pub(crate) detection: &'a Detection<'a>,
}

impl Failures<'_> {
    fn disables(self, server: ServerId, keys: &Standby) -> bool {
        keys.vital_parts(server).any(|part| self.down.contains(&part))
    }

    /// Returns whether `server` cannot fill `role`, or is of less use in it than `other`.
    fn speaks_against(
        self,
        server: ServerId,
        role: ServerId,
        other: ServerId,
        keys: &Standby,
    ) -> bool {
        self.disables(server, keys) || self.detection.cut_off_for(role, server, other).is_some()
    }
}

impl<'s> Roles<'s> {
    /// Returns the state in which each primary holds its own role.
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        let mut spares = Vec::new();
        for standby in (0..scenario.servers.len()).map(ServerId::from) {
            if let Some(keys) = scenario.standby(standby) {
                spares.push(Spare {
                    standby,
                    keys,
                    server: standby,
                    switchover: None,
                    failback_at: None,
                });
            }
        }
        Self { scenario, takeovers: Vec::new(), spares }
    }

    /// Returns each role that another server than its primary holds, with that server.
    pub(crate) fn takeovers(&self) -> &[(ServerId, ServerId)] {
        &self.takeovers
    }

    pub(crate) fn holder(&self, role: ServerId) -> ServerId {
        self.takeovers.iter().find(|(own, _)| *own == role).map_or(role, |&(_, holder)| holder)
    }

    /// Returns the role that `server` holds, or else the standby in whose position it is.
    pub(crate) fn place_of(&self, server: ServerId) -> ServerId {
        let role = self.takeovers.iter().find(|(_, holder)| *holder == server);
        let spare = self.spares.iter().find(|spare| spare.server == server);
        role.map(|&(role, _)| role).or(spare.map(|spare| spare.standby)).unwrap_or(server)
    }

    /// Returns the servers that get no work. A primary whose role returns as soon as it can fill it is not among them.
    pub(crate) fn passive_servers(&self) -> impl Iterator<Item = ServerId> {
        let is_passive = |spare: &&Spare<'_>| {
            self.scenario.standby(spare.server).is_some()
                || spare.keys.failback_delay != Some(Span::ZERO)
        };
        self.spares.iter().filter(is_passive).map(|spare| spare.server)
    }

    /// Returns when the next switchover ends, or the next failback is due.
    pub(crate) fn next_change(&self) -> Option<Time> {
        let changes = self.spares.iter().flat_map(|spare| {
            [spare.switchover.map(|switchover| switchover.ready_at), spare.failback_at]
        });
        changes.flatten().min()
    }

    /// Makes and returns the moves that are due. Call it again at [`Self::next_change`].
    pub(crate) fn review(&mut self, failures: Failures<'_>) -> Vec<Move> {
        let mut moves = Vec::new();
        loop {
            let count = moves.len();
            for index in 0..self.spares.len() {
                moves.extend(self.fail_back_if_due(index, failures));
            }
            // Another spare may then step in for one that has failed.
            for index in 0..self.spares.len() {
                self.call_off_needless_switchover(index, failures);
            }
            for index in 0..self.spares.len() {
                moves.extend(self.advance_switchover(index, failures));
            }
            if moves.len() == count {
                self.takeovers.sort_unstable();
                return moves;
            }
        }
    }

    fn fail_back_if_due(&mut self, index: usize, failures: Failures<'_>) -> Option<Move> {
        let Spare { keys, server, .. } = self.spares[index];
        let delay = keys.failback_delay?;
        if self.scenario.standby(server).is_some()
            || failures.speaks_against(server, server, self.holder(server), keys)
        {
            self.spares[index].failback_at = None;
            return None;
        }
        let due = *self.spares[index].failback_at.get_or_insert(failures.now + delay);
        (due <= failures.now).then(|| Move { is_failback: true, ..self.give(server, index) })
    }

    /// Returns whether the spare at `index` should take `role`.
    fn is_needed_for(&self, role: ServerId, index: usize, failures: Failures<'_>) -> bool {
        let Spare { keys, server, .. } = self.spares[index];
        !failures.disables(server, keys)
            && failures.speaks_against(self.holder(role), role, server, keys)
    }

    fn call_off_needless_switchover(&mut self, index: usize, failures: Failures<'_>) {
        if let Some(Switchover { role, .. }) = self.spares[index].switchover
            && !self.is_needed_for(role, index, failures)
        {
            self.spares[index].switchover = None;
        }
    }

    /// Starts a switchover if a role needs the spare at `index`, and completes one that is due.
    fn advance_switchover(&mut self, index: usize, failures: Failures<'_>) -> Option<Move> {
        let Spare { keys, switchover, .. } = self.spares[index];
        let switchover = switchover.or_else(|| {
            let role = keys.primaries.iter().copied().find(|&role| {
                self.is_needed_for(role, index, failures) && !self.has_switchover(role)
            })?;
            Some(Switchover { role, ready_at: failures.now + keys.switchover_time })
        })?;
        self.spares[index].switchover = Some(switchover);
        (switchover.ready_at <= failures.now).then(|| self.give(switchover.role, index))
    }

    fn has_switchover(&self, role: ServerId) -> bool {
        self.spares.iter().filter_map(|spare| spare.switchover).any(|own| own.role == role)
    }

    /// Lets the spare at `index` change places with the holder of `role`.
    fn give(&mut self, role: ServerId, index: usize) -> Move {
        let from = self.holder(role);
        let to = self.spares[index].server;
        self.takeovers.retain(|(own, _)| *own != role);
        if to != role {
            self.takeovers.push((role, to));
        }
        // A standby returns to its own position, and whoever has kept that takes the free one.
        let own = self.spares.iter().position(|spare| spare.standby == from).unwrap_or(index);
        let keeper = self.spares[own].server;
        for (position, server) in [(index, keeper), (own, from)] {
            let spare = &mut self.spares[position];
            *spare = Spare { server, switchover: None, failback_at: None, ..*spare };
        }
        Move { role, from, to, is_failback: false }
    }
}
