//! The true state of waiting faxes and of the resources that they wait for, for the invariants
//! against waste. These are plain counts: none of them comes from the code that assigns lines,
//! channels or servers.

use crate::base::ids::{JobId, LanId, Part, ServerId, TrunkId};
use crate::base::units::{Bytes, Span};
use crate::node::station::ImagingState;
use crate::protocol::Node;
use crate::simulation::faxes::jobs::Direction;
use crate::simulation::lans::sessions::server_id;
use crate::simulation::observer::Observer;
use crate::simulation::telephony::trunks::ChannelsInUse;
use crate::simulation::{Access, Core, Simulation};

/// A read-only view of a run's waiting faxes and idle resources.
pub struct WaitFacts<'r, 's>(&'r Core<'s, 'r>);

impl<'r, 's> WaitFacts<'r, 's> {
    /// Returns the facts of `run` as it is now.
    pub fn of(run: &'r Simulation<'s, impl Observer>) -> Self {
        Self(run.core())
    }

    /// Returns the idle lines of `server` that are reserved neither for callers nor for a peer's fax.
    pub(crate) fn unreserved_idle_lines(&self, server: ServerId) -> u32 {
        let host = &self.0.servers[server];
        let incoming_only = self.0.context.scenario.line_use(server).incoming_only;
        let for_callers = if host.caller_protection.is_enabled() {
            host.lines.idle() - host.lines.idle_for_dials()
        } else {
            incoming_only.saturating_sub(self.0.telephony.incoming_calls_at(server))
        };
        host.lines.idle().saturating_sub(host.station.volatile.reservations.lines() + for_callers)
    }

    /// Returns the number of faxes that `server` will dial when their lines' turnarounds end.
    pub(crate) fn dials_in_turnaround(&self, server: ServerId) -> u32 {
        self.0.servers[server].dial_preparations.pending
    }

    /// Returns the channels in use on `trunk`, or `None` if `server` knows that it cannot use it.
    pub(crate) fn channels_in_use(
        &self,
        server: ServerId,
        trunk: TrunkId,
    ) -> Option<ChannelsInUse> {
        self.access()
            .trunk(server, trunk)
            .blocking_part()
            .is_none()
            .then(|| self.0.telephony.trunks().channels_in_use(trunk))
    }

    pub(crate) const fn access(&self) -> &Access<'s> {
        self.0.detection.access()
    }

    /// Returns the number of trunk channels that a call for `job` takes.
    pub(crate) fn channels_per_call(&self, job: JobId) -> u32 {
        self.0.context.scenario.traffic[self.0.faxes.get(job).source as usize].channels
    }

    /// Returns the faxes that lack only a line or a channel of `server`: those in its queue for a
    /// line, and those that are queued for a number that has become free.
    pub fn faxes_awaiting_line(&self, server: ServerId) -> Vec<JobId> {
        let faxes = &self.0.faxes;
        let scenario = self.0.context.scenario;
        let destinations = &self.0.servers.controlling_host(server).station.destinations;
        let mut waiting = destinations.jobs_where(|(dialler, _)| *dialler == server);
        waiting.retain(|&job| {
            let to = faxes.get(job).facsimile;
            destinations.calls(to) < scenario.facsimiles[to.index()].lines
        });
        let node = self.0.servers.node(server);
        if node.waiting_for_line() != Some(0) {
            waiting.extend(faxes.iter().map(|job| job.id).filter(|&job| node.waits_for_line(job)));
        }
        waiting
    }

    /// Returns `false` if there are no [`Self::faxes_awaiting_line`]. The answer depends only on the site
    /// that holds the node of `server`.
    pub(crate) fn may_have_faxes_awaiting_line(&self, server: ServerId) -> bool {
        let station = &self.0.servers.controlling_host(server).station;
        station.node().waiting_for_line() != Some(0)
            || !station.destinations.jobs_where(|_| true).is_empty()
    }

    /// Returns the number of faxes that the shared queue has yet to assign to a server.
    pub(crate) fn faxes_in_shared_queue(&self) -> usize {
        self.0.servers.node(self.0.context.scenario.queue_id()).view().waiting_for_line
    }

    /// Returns how many of the faxes in the shared queue may wait for their number, because it has at
    /// least as many faxes under way as it has lines.
    pub(crate) fn faxes_for_busy_numbers(&self) -> usize {
        let scenario = self.0.context.scenario;
        let queue = scenario.queue_id();
        let mut waiting = Vec::new();
        let mut under_way = vec![0; scenario.facsimiles.len()];
        for job in self.0.faxes.iter().filter(|job| job.direction == Direction::Outgoing) {
            if self.0.servers.node(queue).waits_for_line(job.id) {
                waiting.push(job.facsimile.index());
            } else if job.accepted || job.holders.contains(&queue) {
                under_way[job.facsimile.index()] += 1;
            }
        }
        waiting.retain(|&number| under_way[number] >= scenario.facsimiles[number].lines);
        waiting.len()
    }

    /// Returns the size, as bitmaps, of the largest outgoing fax that the shared queue holds.
    pub(crate) fn largest_fax_in_shared_queue(&self) -> Bytes {
        let scenario = self.0.context.scenario;
        let held = self.0.faxes.iter().filter(|job| job.holders.contains(&scenario.queue_id()));
        let outgoing = held.filter(|job| job.direction == Direction::Outgoing);
        outgoing.map(|job| job.raw_size(&scenario.documents)).max().unwrap_or(Bytes::ZERO)
    }

    /// Returns the number of outbound faxes that `server` holds but is not sending.
    pub(crate) fn undialled_faxes(&self, server: ServerId) -> u32 {
        let held = self.0.faxes.iter().filter(|job| job.holders.contains(&server));
        // A server that the queue has given up may still be sending the same fax.
        let is_own_call = |call| self.0.telephony.call(call).is_some_and(|it| it.server == server);
        let outbound = held.filter(|job| job.direction == Direction::Outgoing);
        outbound.filter(|job| !job.call.is_some_and(is_own_call)).count() as u32
    }

    /// Returns whether a document or a message about one is on its way from or to `server`.
    pub(crate) fn has_transfers(&self, server: ServerId) -> bool {
        self.0.lans.sessions().has_job_transfers(server)
    }

    /// Returns whether `server` is responsive, and neither drained nor an idle standby.
    pub(crate) fn accepts_jobs(&self, server: ServerId) -> bool {
        self.0.servers[server].accepts_jobs()
    }

    pub(crate) fn has_working_disk(&self, server: ServerId) -> bool {
        self.0.servers.disk(server).is_up()
    }

    pub(crate) fn has_space(&self, server: ServerId, bytes: Bytes) -> bool {
        self.0.servers.disk(server).fits(bytes)
    }

    /// Returns the size of the largest document that can be submitted to `server`.
    pub(crate) fn max_document_size(&self, server: ServerId) -> Bytes {
        self.0.servers.max_document_size(&self.0.context, server)
    }

    /// Returns whether `server` has a renderer that has not been slow since its current task began.
    pub(crate) fn can_render(&self, server: ServerId) -> bool {
        let host = &self.0.servers[server];
        host.renderer.state(self.0.context.now) == ImagingState::Ready
            && !host.renderer.is_slow_with_whole_queue()
    }

    /// Returns the faxes whose upload has not begun, each with the server that it waits for.
    pub(crate) fn waiting_uploads(&self) -> impl Iterator<Item = (JobId, ServerId)> {
        let sessions = self.0.lans.sessions();
        sessions.unadmitted_submissions().filter_map(|(job, token)| match sessions.get(token).to {
            Node::Server(server) => Some((job, server)),
            Node::Client(_) | Node::Facsimile(_) => None,
        })
    }

    /// Returns the first server of the client that `job` is submitted for, or the standby that has
    /// taken over from that server.
    pub(crate) fn own_server(&self, job: JobId) -> ServerId {
        let client = self.0.faxes.get(job).submitted_for;
        self.0.servers.acting_server(self.0.context.scenario.clients[client.index()].servers[0])
    }

    /// Returns the faxes whose upload has not ended, each with its server.
    pub(crate) fn uploads(&self) -> impl Iterator<Item = (JobId, ServerId)> {
        let sessions = self.0.lans.sessions();
        sessions
            .submissions()
            .into_iter()
            .filter_map(|(job, token)| Some((job, server_id(sessions.get(token).to)?)))
    }

    pub(crate) fn sender_lan(&self, job: JobId) -> LanId {
        self.0.context.scenario.clients[self.0.faxes.get(job).sender.index()].lan.id()
    }

    /// Returns the servers among which the client of `job` may choose.
    pub(crate) fn permitted_servers(&self, job: JobId) -> Vec<ServerId> {
        let context = &self.0.context;
        let servers = &self.0.servers;
        let listed = &context.scenario.clients[self.0.faxes.get(job).submitted_for.index()].servers;
        let mut permitted: Vec<_> =
            listed.iter().map(|&server| servers.acting_server(server)).collect();
        if context.assumptions.one_dispatcher {
            permitted.extend(servers.ids());
        } else if context.scenario.failover {
            permitted.extend(servers.peers_of(permitted[0]));
        }
        permitted
    }

    pub(crate) fn parts_down(&self) -> &[Part] {
        self.0.outages.down()
    }

    /// Returns the time since the latest failure or repair.
    pub(crate) fn unchanged_for(&self) -> Span {
        self.0.context.now.since(self.0.outages.changed_at())
    }
}
