//! The order in which a server dials its waiting faxes, where it differs from the order of the
//! protocol's queue: a fax joins the call to its number, or its priority has changed with retries.
//!
//! The protocol keeps the queue. The simulation only indexes it, and asks the node to dial a fax
//! out of turn; see [`Protocol::waits_for_line`](crate::protocol::Protocol::waits_for_line). An
//! entry of the index may be stale, so the node is asked before it is used.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::protocol::{Input, Part, Timer};
use crate::simulation::servers::Servers;
use crate::simulation::{Context, Core, FollowUp};

/// An index of the faxes in a node's queue for a line.
#[derive(Debug, Default)]
pub(crate) struct LineWaiters {
    by_priority: BTreeSet<(u8, JobId)>,
    by_number: BTreeSet<(FacsimileId, JobId)>,
    /// The two keys of each indexed fax.
    keys: BTreeMap<JobId, (u8, FacsimileId)>,
}

impl LineWaiters {
    fn insert(&mut self, job: JobId, priority: u8, to: FacsimileId) {
        self.remove(job);
        self.keys.insert(job, (priority, to));
        self.by_priority.insert((priority, job));
        self.by_number.insert((to, job));
    }

    fn remove(&mut self, job: JobId) {
        if let Some((priority, to)) = self.keys.remove(&job) {
            self.by_priority.remove(&(priority, job));
            self.by_number.remove(&(to, job));
        }
    }
}

impl Core<'_, '_> {
    fn is_waiting_for_line(&self, server: ServerId, job: JobId) -> bool {
        self.faxes.is_alive(job) && self.servers.node(server).waits_for_line(job)
    }

    /// Updates the index after the node of `server` has handled an input that concerns `job`.
    pub(crate) fn index_line_waiter(&mut self, server: ServerId, job: JobId) {
        if self.is_waiting_for_line(server, job) {
            let fax = self.faxes.get(job);
            let priority = fax.dial_priority;
            let to = fax.facsimile;
            self.servers.line_waiters(server).insert(job, priority, to);
        } else {
            self.servers.line_waiters(server).remove(job);
        }
    }

    /// Returns the current priority and the ID of the fax that should get the next line.
    fn most_urgent_waiter(&mut self, server: ServerId) -> Option<(u8, JobId)> {
        let indexed = loop {
            match self.servers.line_waiters(server).by_priority.first().copied() {
                Some((_, job)) if !self.is_waiting_for_line(server, job) => {
                    self.servers.line_waiters(server).remove(job);
                }
                first => break first,
            }
        };
        let next =
            self.servers.node(server).next_for_line().filter(|&(_, job)| self.faxes.is_alive(job));
        let next = next.map(|(_, job)| (self.faxes.get(job).dial_priority, job));
        indexed.into_iter().chain(next).min()
    }

    /// Replaces the offer of an idle line with the request to dial the most urgent fax, if retries
    /// have made that another fax than the node would choose.
    pub(crate) fn direct_line_offer(&mut self, server: ServerId, input: Input) -> Input {
        if input != Input::Usable(Part::Line)
            || self.servers[server].has_probe_to_dial()
            || !self.servers[server].config.behaviour().retry_changes_priority
        {
            return input;
        }
        let next = self.servers.node(server).next_for_line().map(|(_, job)| job);
        match self.most_urgent_waiter(server) {
            Some((_, job)) if Some(job) != next => Input::Elapsed(Timer::Redial(job)),
            _ => input,
        }
    }

    pub(crate) fn dial_out_of_turn(&mut self, server: ServerId, job: JobId) {
        if !self.is_waiting_for_line(server, job) {
            self.servers.line_waiters(server).remove(job);
        } else if self.servers[server].can_call() {
            self.step_node(server, Input::Elapsed(Timer::Redial(job)));
        }
    }

    /// Passes on the line and the number of a call for `job`, once the node has decided on a retry.
    /// The next fax for that number gets the line if it is more urgent than those that wait for a
    /// line. Otherwise a fax would lose its turn by waiting for a batch or a retry.
    pub(crate) fn dial_after_call(&mut self, server: ServerId, job: JobId) {
        let to = self.faxes.get(job).facsimile;
        let queued = self.servers.controlling_host(server).station.destinations.first(to);
        let queued = queued.map(|job| (self.faxes.get(job).dial_priority, job));
        let waiter = self.most_urgent_waiter(server);
        let is_first = queued.is_some_and(|queued| waiter.is_none_or(|waiter| queued < waiter));
        if is_first && !self.servers[server].has_probe_to_dial() {
            self.release_hold_without_retry(server, job);
            self.offer_freed_line(server);
        } else {
            self.offer_freed_line(server);
            self.release_hold_without_retry(server, job);
        }
    }
}

/// Asks the node to dial its waiting faxes for `to`, which the server is calling. They then
/// wait for that number instead of a line.
pub(super) fn dial_waiting_faxes_for(
    servers: &mut Servers<'_>,
    context: &mut Context<'_>,
    server: ServerId,
    to: FacsimileId,
) {
    let range = (to, JobId(0))..=(to, JobId(u32::MAX));
    let waiters = servers.line_waiters(server).by_number.range(range);
    for job in waiters.map(|&(_, job)| job).collect::<Vec<_>>() {
        context.follow_ups.push_back(FollowUp::DialOutOfTurn(server, job));
    }
}
