//! Which servers can take a client, a document or a call at present.

use super::Servers;
use crate::base::ids::{Part, ServerId};
use crate::base::units::{Bytes, Time};
use crate::models::network::facsimile::{Capabilities, negotiate};
use crate::node::station::SpaceLevel;
use crate::simulation::Context;
use crate::simulation::faxes::jobs::Job;
use crate::simulation::lans::Lans;
use crate::simulation::observer::DialOutcome;

impl Servers<'_> {
    /// Returns whether the disk of `server` is up, and its free space would stay above the
    /// low-water mark after storing `bytes` more.
    pub(crate) fn has_space(&self, server: ServerId, bytes: Bytes) -> bool {
        self.disk(server).is_up()
            && self.disk(server).space_level_after(bytes) == SpaceLevel::Plenty
    }

    /// Returns whether `peer` accepts jobs and `server` receives its heartbeats.
    pub(crate) fn is_peer_available(&self, server: ServerId, peer: ServerId) -> bool {
        self[peer].accepts_jobs() && !self[server].unreachable_peers.contains(&peer)
    }

    /// Returns the size of the largest document that can be submitted to `server`. The document
    /// must fit on the server's own disk. It must also fit on the disk of the shared queue if there
    /// is one, or else on some peer's disk if the protocol keeps a second copy.
    #[inline]
    pub(crate) fn max_document_size(&self, context: &Context<'_>, server: ServerId) -> Bytes {
        let capacity = |server: ServerId| self.disk(server).capacity();
        let own_capacity = capacity(server);
        if context.assumptions.has_queue {
            own_capacity.min(capacity(context.scenario.queue_id()))
        } else if context.assumptions.copies > 1 {
            own_capacity.min(self[server].config.max_peer_capacity())
        } else {
            own_capacity
        }
    }

    /// Returns whether a transfer fails at once, under a protocol that is told about session errors.
    /// That happens if the receiver is down. A server without heartbeats is just a client of its peer,
    /// so it also gives up if its own LAN works, but has no route there.
    #[inline]
    pub(crate) fn is_connection_refused(
        &self,
        context: &Context<'_>,
        lans: &Lans,
        [from, to]: [ServerId; 2],
    ) -> bool {
        let lan = self[from].config.lan();
        let lacks_route =
            || lans.failed_hop(lan, self[to].config.lan()).is_some_and(|hop| hop != Part::Lan(lan));
        context.reports_how_transfers_end()
            && (!self[to].is_up()
                || context.assumptions.heartbeat.is_none()
                    && !context.assumptions.has_queue
                    && lacks_route())
    }

    /// Returns the most free space on any server that accepts jobs.
    pub(super) fn max_free_space(&self) -> Bytes {
        let hosts = self.iter().filter(|host| host.accepts_jobs());
        hosts.map(|host| host.station.disk.free()).max().unwrap_or_default()
    }

    /// Returns the outcome of a call to `server`, given that it does not answer.
    pub(crate) fn dial_outcome_at(&self, now: Time, server: ServerId) -> DialOutcome {
        match self.can_be_called(server) {
            false => DialOutcome::Nobody,
            true if self[server].lines.lowest_answering(now).is_some() => DialOutcome::NoChannel,
            true => DialOutcome::NoLine,
        }
    }

    /// Whether `server` is in service for callers, although its lines may all be busy.
    pub(crate) fn can_be_called(&self, server: ServerId) -> bool {
        let host = &self[server];
        host.accepts_jobs() && host.can_call() && host.lines.in_service() > 0
    }

    pub(crate) fn capabilities_between(&self, from: ServerId, to: ServerId) -> Capabilities {
        negotiate(self[from].config.capabilities(), self[to].config.capabilities())
    }

    /// Returns the unresponsive server that the fax is stuck on. If all servers that hold a copy
    /// are unresponsive, this is the first of them. Otherwise it is the server responsible for the
    /// next step, if that one is unresponsive and there is no central dispatcher.
    pub(crate) fn blocking_server(&self, job: &Job) -> Option<Part> {
        let is_unresponsive = |&server: &ServerId| !self[server].is_responsive();
        let down_holder =
            if job.holders.iter().all(is_unresponsive) { job.holders.first() } else { None };
        let down_responsible_server = Some(&job.attribution.server)
            .filter(|server| self.can_nodes_fail() && is_unresponsive(server));
        down_holder.or(down_responsible_server).map(|&server| Part::Server(server))
    }
}
