//! Server selection by clients and callers: the server that a terminal (a client PC) submits to,
//! the one it fetches an image from, and the one that answers a call from a facsimile (a remote fax
//! machine).

use super::load_balancing::HuntRoute;
use super::trunks::{ChannelUse, TrunkRoute};
use crate::ids::{JobId, ServerId};
use crate::simulation::Core;

impl Core<'_, '_> {
    /// Returns the server to which job `id` would be submitted now.
    pub(crate) fn submission_server(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        if let Some(dispatcher) = self.servers.dispatcher() {
            return dispatcher.submission_server(self.context.scenario, &self.servers, job);
        }
        let server = self.servers.server_for_terminal(&self.context, job.submitted_for);
        let server = if !self.context.scenario.failover || self.servers[server].accepts_jobs() {
            server
        } else {
            self.failover_peers(server, id).first().copied().unwrap_or(server)
        };
        self.server_with_capacity(server, id)
    }

    /// Returns the peers of `server` that accept jobs, in the order in which the client or caller
    /// of job `id` tries them. The starting point is random for each job.
    pub(crate) fn failover_peers(&self, server: ServerId, id: JobId) -> Vec<ServerId> {
        let mut peers = self.servers.peers_of(server);
        peers.retain(|&peer| self.servers[peer].accepts_jobs());
        if peers.len() > 1 {
            let first = self
                .faxes
                .job_streams()
                .failover_peer
                .at(u64::from(id.0), 0)
                .below(peers.len() as u32);
            peers.rotate_left(first as usize);
        }
        peers
    }

    /// Marks job `id` as stranded if its client keeps waiting for `server`, which accepts no jobs,
    /// while a peer of that server would accept the job.
    pub(crate) fn mark_if_stranded(&mut self, server: ServerId, id: JobId) {
        let is_stranded = !self.servers[server].accepts_jobs()
            && self.submission_server(id) == server
            && !self.failover_peers(server, id).is_empty();
        self.faxes.get_mut(id).stranded |= is_stranded;
    }

    /// Returns the server from which a terminal fetches the image of job `id`. The first case that
    /// applies decides:
    ///
    /// 1. If clients do not track jobs by ID, the server that answered the call or received the
    ///    submission.
    /// 2. If there is no shared queue, the server that last notified the terminal, provided that it
    ///    is up.
    /// 3. The server that the terminal currently uses.
    pub(crate) fn retrieval_server(&self, id: JobId) -> ServerId {
        let job = self.faxes.get(id);
        match job.notified_by {
            _ if !self.context.clients_know_jobs() => job.home,
            Some(server) if !self.context.assumptions.has_queue && self.servers[server].is_up() => {
                server
            }
            _ => self.servers.server_for_terminal(&self.context, job.terminal),
        }
    }

    /// Finds a server to answer the incoming call for job `id`, and seizes one of its lines for
    /// `call_id`.
    ///
    /// Tries the servers of `route` in order, and in an ideal pool all others. If the whole group
    /// is down, the call may fail over to a peer. Returns the server and line.
    pub(super) fn hunt(
        &mut self,
        id: JobId,
        call_id: u32,
        route: &HuntRoute,
    ) -> Option<(ServerId, u32)> {
        let mut server_without_channel = None;
        let found = self.hunt_for_line(id, call_id, route, &mut server_without_channel);
        match (found, server_without_channel) {
            (Some((server, _)), _) => self.faxes.get_mut(id).home = server,
            (None, Some(server)) if route.dead_end().is_none() => {
                self.record_blocked_call(server, id, false);
            }
            (None, _) => {}
        }
        found
    }

    /// Implements [`Self::hunt`]. Sets `server_without_channel` to the last server that had a line
    /// but no trunk channel.
    fn hunt_for_line(
        &mut self,
        id: JobId,
        call_id: u32,
        route: &HuntRoute,
        server_without_channel: &mut Option<ServerId>,
    ) -> Option<(ServerId, u32)> {
        let mut try_server = |sim: &mut Self, server: ServerId| {
            let line =
                sim.try_seize_incoming_line(server, (id, call_id), server_without_channel)?;
            Some((server, line))
        };
        let mut found = route.servers().iter().find_map(|&server| try_server(self, server));
        if found.is_none()
            && let Some(dispatcher) = self.servers.dispatcher()
        {
            found = dispatcher.servers().find_map(|server| try_server(self, server));
        }
        if found.is_some() {
            return found;
        }
        let mut peers = self.peers_for_call(id, route);
        peers.retain(|&server| self.servers.can_be_called(server));
        if !self.context.scenario.failover {
            self.faxes.get_mut(id).stranded |= !peers.is_empty();
            return None;
        }
        peers.into_iter().find_map(|server| try_server(self, server))
    }

    /// Returns the peers to which the call of job `id` can fail over. There are none unless the
    /// whole hunt group is known to be out of service.
    pub(super) fn peers_for_call(&self, id: JobId, route: &HuntRoute) -> Vec<ServerId> {
        let in_rotation = route.in_rotation();
        if route.dead_end().is_some()
            || in_rotation.iter().any(|&it| self.servers.can_be_called(it))
        {
            return Vec::new();
        }
        let mut peers = self.failover_peers(route.group[0], id);
        // A repaired member gets no calls until it is back in rotation.
        peers.retain(|&peer| {
            in_rotation.contains(&peer)
                || route.group.iter().all(|&member| self.servers.acting_server(member) != peer)
        });
        peers
    }

    /// Seizes and returns a line of `server` for an incoming call, if the server can take the call.
    fn try_seize_incoming_line(
        &mut self,
        server: ServerId,
        (id, call_id): (JobId, u32),
        server_without_channel: &mut Option<ServerId>,
    ) -> Option<u32> {
        let site = &self.servers[server];
        if !site.accepts_jobs()
            || !site.can_call()
            || !site.lines.can_take_incoming_call(self.context.now)
        {
            return None;
        }
        match self.route_call(server, ChannelUse::Incoming, id) {
            TrunkRoute::NoTrunk | TrunkRoute::Via(_) => {
                self.servers[server].lines.seize_incoming(self.context.now, call_id)
            }
            TrunkRoute::Full | TrunkRoute::Rejected(_) => {
                *server_without_channel = Some(server);
                None
            }
        }
    }
}
