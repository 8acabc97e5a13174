//! Selects the server that answers a call from a facsimile (a remote fax machine).

use super::call_routes::BalancerRoute;
use super::caller_protection::LineGroup;
use super::trunks::{ChannelUse, TrunkRoute};
use crate::base::ids::{JobId, Part, ServerId};
use crate::scenario::FaxNumber;
use crate::simulation::Core;

/// The progress of one call from server to server.
struct LineSearch {
    job: JobId,
    call_id: u32,
    /// The last server that had a line but no trunk channel.
    server_without_channel: Option<ServerId>,
    /// See [`BalancerRoute::lost_at`].
    lost_at: Option<Part>,
}

impl Core<'_, '_> {
    /// Finds a server to answer the incoming call for job `id`, and seizes one of its lines for
    /// `call_id`.
    ///
    /// Tries the servers of `route` in order, and in an ideal pool all others. If the whole group
    /// is down, the call may fail over to a peer. Returns the server and line.
    pub(super) fn hunt(
        &mut self,
        id: JobId,
        call_id: u32,
        route: &mut BalancerRoute,
    ) -> Option<(ServerId, u32)> {
        let mut search =
            LineSearch { job: id, call_id, server_without_channel: None, lost_at: route.lost_at };
        let found = self.hunt_for_line(route, &mut search);
        route.lost_at = search.lost_at;
        match (found, search.server_without_channel) {
            (Some((server, _)), _) => self.faxes.get_mut(id).home = server,
            (None, Some(server)) if route.dead_end().is_none() && route.lost_at.is_none() => {
                self.record_blocked_call(server, id, false);
            }
            (None, _) => {}
        }
        found
    }

    fn hunt_for_line(
        &mut self,
        route: &BalancerRoute,
        search: &mut LineSearch,
    ) -> Option<(ServerId, u32)> {
        let mut found = route
            .servers()
            .iter()
            .find_map(|&server| self.try_seize_incoming_line(server, route, search));
        if found.is_none()
            && let Some(dispatcher) = self.servers.dispatcher()
        {
            found = dispatcher
                .servers()
                .find_map(|server| self.try_seize_incoming_line(server, route, search));
        }
        if found.is_some() || search.lost_at.is_some() {
            return found;
        }
        let mut peers = self.peers_for_call(search.job, route);
        peers.retain(|&server| self.servers.can_be_called(server));
        if !self.context.scenario.failover {
            self.faxes.get_mut(search.job).stranded |= !peers.is_empty();
            return None;
        }
        peers.into_iter().find_map(|server| self.try_seize_incoming_line(server, route, search))
    }

    /// Returns the peers to which the call of job `id` can fail over. There are none unless the
    /// whole load balancer is known to be out of service.
    pub(super) fn peers_for_call(&self, id: JobId, route: &BalancerRoute) -> Vec<ServerId> {
        let in_rotation = route.in_rotation();
        let access = self.detection.access();
        if route.dead_end().is_some()
            || matches!(route.number, FaxNumber::Server(server) if self.awaits_move_of_number(server))
            || in_rotation.iter().any(|&server| {
                self.servers.can_be_called(server)
                    && access.cuts_balancer(server, route.number).is_none()
            })
        {
            return Vec::new();
        }
        let mut peers = self.servers.peers_of(route.group[0]);
        peers.retain(|&peer| {
            self.servers[peer].accepts_jobs()
                && self
                    .detection
                    .cut_off_for(peer, peer, self.servers.acting_server(peer))
                    .is_none()
                && access.failed_service_check(peer).is_none()
                && route.leads_to(peer, access)
        });
        let mut peers = self.faxes.in_failover_order(id, peers);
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
        route: &BalancerRoute,
        search: &mut LineSearch,
    ) -> Option<(ServerId, u32)> {
        let access = self.detection.access();
        let has_room = |trunk| {
            self.telephony.trunks.idle_for_callers(trunk)
                >= self.context.scenario.traffic[self.faxes.get(search.job).source as usize]
                    .channels
        };
        if let Some(trunk) = access.silent_trunk_on_the_way(server, route.number, &has_room) {
            search.lost_at.get_or_insert(Part::Trunk(trunk));
        }
        if search.lost_at.is_some() || !route.leads_to(server, access) {
            return None;
        }
        let host = &self.servers[server];
        if !host.accepts_jobs() || !host.can_call() {
            return None;
        }
        self.record_call_offered(LineGroup::Server(server));
        self.record_call_to_trunks(server, route.number);
        if !self.servers[server].lines.can_take_incoming_call(self.context.now) {
            return None;
        }
        match self.route_call(server, ChannelUse::Incoming, search.job) {
            TrunkRoute::NoTrunk | TrunkRoute::Via(_) => Some((
                server,
                self.servers[server].lines.seize_incoming(self.context.now, search.call_id)?,
            )),
            TrunkRoute::Full | TrunkRoute::Rejected(_) => {
                search.server_without_channel = Some(server);
                None
            }
        }
    }

    /// Notes a call to `number` on the trunks of `server` that it tries, up to the first with an idle channel.
    fn record_call_to_trunks(&mut self, server: ServerId, number: FaxNumber) {
        if !self.context.keeps_lines_for_callers {
            return;
        }
        for index in 0..self.telephony.trunks.tried_by(server).len() {
            let trunk = self.telephony.trunks.tried_by(server)[index];
            if self.context.scenario.trunk_delivers(trunk, number) {
                self.record_call_offered(LineGroup::Trunk(trunk));
                if self.telephony.trunks.idle_for_callers(trunk) > 0 {
                    return;
                }
            }
        }
    }
}
