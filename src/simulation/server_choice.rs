//! The choice of a server by a client: the one to submit a fax to, and the one to fetch a fax from.
//!
//! - A client uses the first healthy server of its list. With `failover`, a random peer comes after the list.
//! - It leaves a drained server at once, and a failed one after `failover-time`. A load balancer and a standby
//!   have their own delays, to which that does not add.
//! - An upload that is cut off starts again at the other server. A fax that the first server has received in full
//!   stays there, so the client causes no duplicate.
//! - A client that reaches no server waits for its own, and chooses again when the network returns. If no server
//!   is healthy, it chooses as it would without the check.
//! - A client that polls for received faxes also polls the servers that got its faxes by failover. Under
//!   `shared-queue`, it reads through any server that it reaches.

use std::cmp::Reverse;

use super::Core;
use super::faxes::jobs::Job;
use super::lans::sessions::server_id;
use crate::base::ids::{ClientId, JobId, LanId, Part, ServerId};

/// A server's state as a client sees it, from worst to best. A client that may leave its server
/// does so for one in a better state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SeenState {
    /// Down, drained or unreachable, which a client cannot tell apart.
    Unavailable,
    FailsServiceCheck,
    Ready,
}

/// A read-only view of the servers from one client.
#[derive(Clone, Copy)]
pub(super) struct ServerChoice<'r, 's> {
    run: &'r Core<'s, 'r>,
    client: ClientId,
}

impl<'r, 's> ServerChoice<'r, 's> {
    pub(super) const fn of(run: &'r Core<'s, 'r>, client: ClientId) -> Self {
        Self { run, client }
    }

    pub(super) fn of_sender(run: &'r Core<'s, 'r>, job: JobId) -> Self {
        Self::of(run, run.faxes.get(job).sender)
    }

    fn lan(self) -> LanId {
        self.run.context.scenario.clients[self.client.index()].lan.id()
    }

    pub(super) fn reaches(self, server: ServerId) -> bool {
        self.run.outages.down().is_empty() || self.failed_hop(server).is_none()
    }

    fn failed_hop(self, server: ServerId) -> Option<Part> {
        self.run.lans.failed_hop(self.lan(), self.run.servers[server].config.lan())
    }

    fn failed_check(self, server: ServerId) -> Option<Part> {
        self.run.detection.access().failed_service_check(server)
    }

    /// Returns the failed part for which the client would leave `server`.
    pub(super) fn reason_to_leave(self, server: ServerId) -> Option<Part> {
        let crash = self.run.outages.part_if_down(Part::Server(server));
        crash.or_else(|| self.failed_hop(server)).or_else(|| self.failed_check(server))
    }

    #[inline]
    pub(super) fn state_of(self, server: ServerId) -> SeenState {
        // An administrator who drains a server tells its clients.
        if self.run.servers[server].lifecycle.is_draining() {
            SeenState::Unavailable
        } else if self.run.outages.down().is_empty() {
            SeenState::Ready
        } else {
            self.state_in_outage(server)
        }
    }

    fn state_in_outage(self, server: ServerId) -> SeenState {
        if self.run.detection.is_unnoticed(self.lan(), server) {
            SeenState::Ready
        } else if !self.run.servers[server].is_responsive() || !self.reaches(server) {
            SeenState::Unavailable
        } else if self.failed_check(server).is_some() {
            SeenState::FailsServiceCheck
        } else {
            SeenState::Ready
        }
    }

    /// Returns whether `server` is unavailable for another reason than the network.
    fn is_known_down(self, server: ServerId) -> bool {
        self.state_of(server) == SeenState::Unavailable && !self.run.servers[server].accepts_jobs()
    }

    /// Returns the server that the client asks for its faxes. With failover, any server can read a
    /// shared store.
    pub(super) fn reading_server(self) -> ServerId {
        let context = &self.run.context;
        let listed = self.listed_server(self.client);
        if !(context.assumptions.has_queue && context.scenario.failover)
            || self.state_of(listed) == SeenState::Ready
        {
            return listed;
        }
        let all = (0..context.scenario.servers.len()).map(ServerId::from);
        [listed]
            .into_iter()
            .chain(all)
            .min_by_key(|&server| Reverse(self.state_of(server)))
            .unwrap_or(listed)
    }

    /// Returns the first of the best servers in the list of `owner`. An ideal pool extends the list
    /// to all servers. A standby that has taken over counts in its primary's place.
    #[inline]
    pub(super) fn listed_server(self, owner: ClientId) -> ServerId {
        let servers = &self.run.servers;
        let context = &self.run.context;
        let listed = &context.scenario.clients[owner.index()].servers;
        let first = servers.acting_server(listed[0]);
        if self.state_of(first) == SeenState::Ready {
            return first;
        }
        let candidates = match servers.dispatcher() {
            Some(dispatcher) => dispatcher.servers_starting_with(listed).collect(),
            None if listed.len() == 1 => return first,
            None => listed.clone(),
        };
        let acting = candidates.into_iter().map(|server| servers.acting_server(server));
        acting.min_by_key(|&server| Reverse(self.state_of(server))).unwrap_or(first)
    }

    /// Returns the server to which the client would submit job `id` now.
    pub(super) fn submission_server(self, id: JobId) -> ServerId {
        let run = self.run;
        let job = self.run.faxes.get(id);
        if let Some(dispatcher) = run.servers.dispatcher() {
            return dispatcher.submission_server(run, job);
        }
        let mut server = self.listed_server(job.submitted_for);
        if run.context.scenario.failover && self.state_of(server) != SeenState::Ready {
            let own_server = run.context.scenario.clients[job.submitted_for.index()].servers[0];
            let mut peers = run.servers.peers_of(run.servers.acting_server(own_server));
            let best = peers.iter().map(|&peer| self.state_of(peer)).max();
            if best > Some(self.state_of(server)) {
                peers.retain(|&peer| Some(self.state_of(peer)) == best);
                server = run.faxes.in_failover_order(id, peers)[0];
            }
        }
        self.server_with_capacity(server, job)
    }

    /// Returns `server`, unless the fax can never fit there and the server refers the client to a
    /// peer with a large enough disk.
    fn server_with_capacity(self, server: ServerId, job: &Job) -> ServerId {
        let servers = &self.run.servers;
        let context = &self.run.context;
        if !context.assumptions.refers_clients {
            return server;
        }
        let bytes = job.raw_size(&context.scenario.documents);
        if bytes <= servers.max_document_size(context, server) || self.is_known_down(server) {
            return server;
        }
        let mut peers = servers.peers_of(server);
        peers.retain(|&peer| {
            !servers.is_idle_standby(peer) && bytes <= servers.max_document_size(context, peer)
        });
        peers.into_iter().min_by_key(|&peer| Reverse(self.state_of(peer))).unwrap_or(server)
    }

    /// Returns whether the client keeps waiting with job `id` for `server`, which is down or
    /// unreachable, while a peer of that server would accept the job.
    #[inline]
    pub(super) fn is_stranded(self, server: ServerId, id: JobId) -> bool {
        let servers = &self.run.servers;
        let context = &self.run.context;
        let has_list = context.scenario.clients[self.client.index()].servers.len() > 1;
        let is_about_to_leave =
            (context.scenario.failover || has_list) && self.state_of(server) == SeenState::Ready;
        !(is_about_to_leave || servers[server].accepts_jobs() && self.reaches(server))
            && servers.dispatcher().is_none()
            && self.submission_server(id) == server
            && servers
                .peers_of(server)
                .into_iter()
                .any(|peer| servers[peer].accepts_jobs() && self.reaches(peer))
    }
}

/// Returns the server from which the recipient of job `id` fetches its image. The first case that
/// applies decides:
///
/// 1. If clients do not track jobs by ID, the server that answered the call or received the
///    submission.
/// 2. If there is no shared queue, the server that last notified the client, unless it is down, or
///    the client reaches only its own.
/// 3. The server that the client currently uses.
pub(super) fn retrieval_server(run: &Core<'_, '_>, id: JobId) -> ServerId {
    let job = run.faxes.get(id);
    if !run.context.clients_know_jobs() {
        return job.home;
    }
    let choice = ServerChoice::of(run, job.client);
    let notifier = job.notified_by.filter(|&server| {
        !run.context.assumptions.has_queue
            && run.servers[server].is_up()
            && (choice.state_of(server) != SeenState::Unavailable
                || choice.is_known_down(server)
                || !choice.reaches(choice.listed_server(job.client)))
    });
    notifier.unwrap_or_else(|| choice.reading_server())
}

/// Restarts elsewhere the uploads to servers that are unreachable or fail their service check. A
/// server discards an incomplete document, so no fax is duplicated. A complete one stays where it is.
pub(super) fn move_uploads(run: &mut Core<'_, '_>) {
    let has_failed_hop = run.outages.down().iter().any(|part| part.is_network());
    if !has_failed_hop && !run.context.scenario.has_service_check() {
        return;
    }
    let mut moved = Vec::new();
    for (job, token) in run.lans.sessions().submissions() {
        let Some(server) = server_id(run.lans.sessions().get(token).to) else { continue };
        let choice = ServerChoice::of_sender(run, job);
        let state = choice.state_of(server);
        let is_cut_off = !choice.reaches(server);
        if choice.is_known_down(server) || state == SeenState::Ready && !is_cut_off {
            continue;
        }
        let other = choice.submission_server(job);
        // A standby that takes over gets the uploads even before their clients notice the failure.
        // A client that reaches no server returns to its own, and so chooses afresh after the repair.
        let is_stalled = state == SeenState::Unavailable
            && other != server
            && run.servers.dispatcher().is_none();
        if choice.state_of(other) > state || is_cut_off && choice.reaches(other) || is_stalled {
            moved.push((job, token, server));
        }
    }
    run.drop_transfers(moved.iter().map(|&(_, token, _)| token).collect());
    for (job, _, server) in moved {
        run.submit_document(job);
        // Other submissions may have been queued behind this one.
        run.servers.notify_space_freed(&mut run.context, server);
    }
}
