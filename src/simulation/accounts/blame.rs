//! Finds the failed part (a component such as a server, disk, line or LAN) responsible for a fax's
//! delay, failure or loss, from the state of the network.
//!
//! The responsible part of a wait is determined when the wait starts, and again when a part fails
//! if none is responsible yet. The part stays responsible until the fax makes progress. A retry
//! interval that outlasts the repair therefore still counts towards the outage. Other waits, such
//! as those in queues, stop counting at the repair. The `backlog` module accounts for the queueing
//! delay that an outage leaves behind.
//!
//! Each `failure_to_*` function returns the failed part that prevents the action in its name, if
//! there is one.

use super::Blame;
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::Bytes;
use crate::protocol::HandoverPurpose;
use crate::record::causes::Cause;
use crate::simulation::accounts::attribution::Attribution;
use crate::simulation::faxes::jobs::{Direction, Job, ReadState};

impl Blame<'_, '_> {
    /// Returns the failed part, if any, that prolongs a wait of `job` whose immediate reason is
    /// `cause`.
    #[cold]
    pub(crate) fn blocking_part(&self, job: &Job, cause: Cause) -> Option<Part> {
        let Attribution { server, failed, .. } = job.attribution;
        if job.has_no_copy() && cause != Cause::Reader {
            return failed;
        }
        let stuck_on_server = || self.servers.blocking_server(job);
        match cause {
            Cause::Call => match job.call {
                Some(call) => self.telephony.call(call).and_then(|call| call.failed_part),
                None => failed.or_else(stuck_on_server),
            },
            Cause::Caller => self.outages.part_if_down(Part::Facsimile(job.facsimile)).or(failed),
            // The interval between two call attempts.
            Cause::Pause => failed.or_else(stuck_on_server),
            // The recipient has not requested the fax. A stopped or unreachable server is to blame
            // only if the recipient has not been notified yet.
            Cause::Reader if matches!(job.read_state, ReadState::Unaware) => {
                let lan = self.context.scenario.clients[job.client.index()].lan.id();
                stuck_on_server()
                    .or_else(|| self.lans.failed_hop(lan, self.servers[server].config.lan()))
            }
            Cause::Reader => None,
            // `Later` is the wait for the send window.
            Cause::Later | Cause::Down => stuck_on_server(),
            // `Number` is the wait for other calls to the same number to end.
            Cause::Line | Cause::Channel | Cause::Number => {
                stuck_on_server().or_else(|| self.failure_to_dial(server))
            }
            Cause::Coding => {
                stuck_on_server().or_else(|| self.outages.part_if_down(Part::Imaging(server)))
            }
            Cause::Disk => {
                self.failure_to_transfer(job).or_else(|| self.failure_to_clear_disk(server))
            }
            Cause::Transfer => self.failure_to_transfer(job),
            Cause::Peers => stuck_on_server()
                .or_else(|| self.failure_to_hand_over(job))
                .or_else(|| job.time_account.blocked_by()),
            Cause::SecondCopy => stuck_on_server()
                .or_else(|| self.failure_to_hand_over(job))
                .or_else(|| self.failure_to_reach_some_peer(server)),
        }
    }

    /// Returns the failed part that prevents `server` from making or receiving any call.
    pub(crate) fn failure_to_call(&self, server: ServerId) -> Option<Part> {
        let host = &self.servers[server];
        if !host.is_responsive() {
            Some(Part::Server(server))
        } else if !host.can_call() {
            // The server's fax board.
            Some(Part::Modem(server))
        } else if host.lines.in_service() == 0 || host.lines.idle() + host.lines.busy() == 0 {
            self.outages.failed_lines(server)
        } else {
            let trunks = self.telephony.trunks();
            trunks.cut_off_by(server).or_else(|| trunks.silenced_by(server))
        }
    }

    /// Returns the failed part that prevents every eligible server from dialling a fax that waits
    /// at `server`. Normally only `server` is eligible. With a central dispatcher, or if `server`
    /// is the shared queue, all servers are.
    fn failure_to_dial(&self, server: ServerId) -> Option<Part> {
        if !self.servers.queues_for_all(self.context, server) {
            return self.failure_to_call(server);
        }
        let mut first_failure = None;
        let servers = (0..self.context.scenario.servers.len()).map(ServerId::from);
        for other in servers.filter(|&it| !self.servers.is_idle_standby(it)) {
            let failure =
                self.failure_to_call(other).or_else(|| self.failed_link(server, other))?;
            first_failure.get_or_insert(failure);
        }
        first_failure
    }

    /// Returns the failed part that blocks a fax's transfer: from the client to its server, on to a
    /// peer or the shared queue, or back to the client.
    fn failure_to_transfer(&self, job: &Job) -> Option<Part> {
        let server = job.attribution.server;
        let is_uploading = job.direction != Direction::Incoming && job.holders.is_empty();
        let client = if is_uploading { job.sender } else { job.client };
        let client_lan = self.context.scenario.clients[client.index()].lan.id();
        let if_down =
            |part, is_needed: bool| if is_needed { self.outages.part_if_down(part) } else { None };
        let queue = self.context.assumptions.has_queue.then(|| self.context.scenario.queue_id());
        self.servers
            .blocking_server(job)
            .or_else(|| if_down(Part::Server(server), is_uploading))
            .or_else(|| if_down(Part::Client(client), is_uploading))
            .or_else(|| if_down(Part::Disk(server), job.holders.is_empty()))
            .or_else(|| self.failure_to_hand_over(job))
            .or_else(|| self.failure_to_reach(server, queue?))
            .or_else(|| {
                let involves_client = job.handovers().is_empty() && job.call.is_none();
                if !involves_client {
                    return None;
                }
                self.lans.failed_hop(client_lan, self.servers[server].config.lan())
            })
    }

    /// Returns the failed part that blocks one of the job's transfers to a peer over the LANs. An
    /// accepted job no longer waits for its second copy, so its transfer to the mirror (the peer
    /// that holds that copy) is ignored.
    fn failure_to_hand_over(&self, job: &Job) -> Option<Part> {
        let is_awaited = |purpose| purpose != HandoverPurpose::Mirror || !job.accepted;
        let awaited = job.handovers().iter().filter(|it| is_awaited(it.header().purpose));
        awaited.filter(|it| it.call.is_none()).find_map(|it| self.failure_to_reach(it.from, it.to))
    }

    /// Returns the failed part that prevents a document on server `from` from being stored on
    /// server `to`.
    pub(crate) fn failure_to_reach(&self, from: ServerId, to: ServerId) -> Option<Part> {
        self.outages
            .part_if_down(Part::Server(to))
            .or_else(|| self.outages.part_if_down(Part::Disk(to)))
            .or_else(|| self.failed_link(from, to))
    }

    /// Returns the failed LAN or bridge between two servers, if any.
    pub(crate) fn failed_link(&self, from: ServerId, to: ServerId) -> Option<Part> {
        self.lans.failed_hop(self.servers[from].config.lan(), self.servers[to].config.lan())
    }

    /// Returns a failed part if failures prevent all peers of `server` from storing a second copy.
    pub(crate) fn failure_to_copy(&self, server: ServerId) -> Option<Part> {
        if self.context.assumptions.copies < 2 || self.context.is_shared_queue(server) {
            return None;
        }
        let mut first_failure = None;
        for peer in self
            .servers
            .peers_of(server)
            .into_iter()
            .filter(|&it| !self.servers.is_idle_standby(it))
        {
            let failure = self.failure_to_reach(server, peer)?;
            first_failure.get_or_insert(failure);
        }
        first_failure
    }

    /// Returns a failed part that prevents at least one peer from storing a second copy. That peer
    /// may be the one that `server` is waiting for.
    pub(crate) fn failure_to_reach_some_peer(&self, server: ServerId) -> Option<Part> {
        if self.context.assumptions.copies < 2 || self.context.is_shared_queue(server) {
            return None;
        }
        self.servers
            .peers_of(server)
            .into_iter()
            .find_map(|peer| self.failure_to_reach(server, peer))
    }

    /// Returns the failed part that keeps the faxes on a server's full disk from leaving it.
    fn failure_to_clear_disk(&self, server: ServerId) -> Option<Part> {
        let lan = self.servers[server].config.lan();
        self.failure_to_copy(server)
            .or_else(|| self.failure_to_dial(server))
            .or_else(|| self.outages.part_if_down(Part::Imaging(server)))
            // A path from the LAN to itself fails only if that LAN is down.
            .or_else(|| self.lans.failed_hop(lan, lan))
    }

    /// Returns whether no holder of the fax has it on disk. A server that is down stays a holder
    /// until it notices the failure of its disk.
    pub(crate) fn is_on_no_disk(&self, id: JobId) -> bool {
        let job = self.faxes.get(id);
        job.holders.iter().all(|&holder| self.servers.full_stored_size(holder, job) == Bytes::ZERO)
    }
}
