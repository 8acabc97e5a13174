//! Read-only access to the true state of the jobs and servers in a running simulation, for
//! invariant checkers and other inspection.

use crate::base::engine::Digest;
use crate::base::ids::{JobId, LanId, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::node::systems::DynNode;
use crate::protocol::{CallResult, Message, Node, NodeState, NodeView, Timer};
use crate::simulation::Simulation;
use crate::simulation::faxes::jobs::{self, Circulation, Outcome, SubmissionState};
use crate::simulation::observer::Observer;
use crate::simulation::server_choice::ServerChoice;
use crate::simulation::servers::host::Host;
use crate::simulation::telephony::calls::CallKind;

/// The true state of a job, independent of what the servers believe.
#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct JobFacts<'s> {
    /// The job's ID.
    pub id: JobId,
    /// The outcome, or `None` while the job is in flight.
    pub outcome: Option<Outcome>,
    /// Whether the servers have taken responsibility for the job.
    pub accepted: bool,
    /// Whether the sending client still holds the document.
    pub(crate) is_kept: bool,
    /// The holders: the servers that store a complete copy.
    pub(crate) whole_at: &'s [ServerId],
    /// Whether the document is being transferred from one server to another.
    pub moves: bool,
    /// The number of times the fax has been delivered.
    pub deliveries: u32,
    /// The results reported to the client.
    pub reports: &'s [CallResult],
    /// Whether the client has been notified of the result or of the document's arrival.
    pub(crate) has_result: bool,
    /// For a document that is passed from one recipient to the next in turn (a circulation), the
    /// job for the next recipient. That job is submitted only after this one has been delivered or
    /// has failed.
    pub next: Option<JobId>,
}

impl JobFacts<'_> {
    fn from_job(job: &jobs::Job) -> JobFacts<'_> {
        JobFacts {
            id: job.id,
            outcome: job.outcome,
            accepted: job.accepted,
            is_kept: job.submission() != SubmissionState::Released,
            whole_at: &job.holders,
            moves: !job.handovers().is_empty(),
            deliveries: job.deliveries,
            reports: &job.reports,
            has_result: job.has_result,
            next: match job.circulation {
                Circulation::Forward { next, .. } => next,
                Circulation::Inactive => None,
            },
        }
    }
}

/// The true state of a server or of the shared queue.
#[derive(Clone, Copy, Debug)]
pub struct ServerFacts {
    /// A summary of the pending work of the server's protocol node (its state machine).
    pub view: NodeView,
    /// The disk space in use.
    pub stored: Bytes,
    /// Whether the server has reserved a line or disk space for a peer.
    pub(crate) sets_aside: bool,
}

/// The current load of a server or of the shared queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServerLoad {
    /// The number of busy lines.
    pub lines_busy: u32,
    /// The number of documents waiting for a line.
    pub waiting: u64,
    /// The disk space in use.
    pub stored: Bytes,
}

impl<O: Observer> Simulation<'_, O> {
    /// Returns the time of the last event.
    pub const fn now(&self) -> Time {
        self.state.context.now
    }

    /// Returns the observer.
    pub const fn observer(&self) -> &O {
        &self.state.observer
    }

    /// Returns the number of events handled so far, excluding those that send heartbeats.
    pub const fn events(&self) -> u64 {
        self.state.event_count
    }

    /// Returns the digest of the run so far.
    pub const fn digest(&self) -> &Digest {
        &self.state.context.digest
    }

    /// Returns the name of a server or of the shared queue.
    pub(crate) fn name_of(&self, server: ServerId) -> &str {
        self.state.context.scenario.server_name(server)
    }

    /// Returns whether the job's result is in transit to its client.
    pub(crate) fn is_result_in_transit(&self, id: JobId) -> bool {
        let is_result = |message| matches!(message, Message::Result { job, .. } if job == id);
        self.state.lans.sessions().iter().any(|transfer| is_result(transfer.message()))
    }

    /// Returns the number of messages affected by each of the scenario's disturbances, which lose,
    /// duplicate or delay messages.
    pub(crate) fn disturbed(&self) -> &[u32] {
        self.state.lans.disturbance_counts()
    }

    /// Returns how many times a server has crashed in the middle of a step, that is, between the
    /// actions caused by one input.
    pub(crate) const fn mid_step_crashes(&self) -> u32 {
        self.state.faults.mid_step_crashes()
    }

    /// Returns the jobs that the simulation still keeps in memory, in order of arrival. A job is
    /// removed once nothing refers to it.
    pub fn jobs(&self) -> impl Iterator<Item = JobFacts<'_>> {
        self.state.faxes.iter().map(JobFacts::from_job)
    }

    /// Returns the number of [`Self::jobs`].
    pub(crate) fn job_count(&self) -> u64 {
        self.state.faxes.alive_count()
    }

    /// Returns one of [`Self::jobs`].
    pub(crate) fn job_facts(&self, id: JobId) -> Option<JobFacts<'_>> {
        self.state.faxes.is_alive(id).then(|| JobFacts::from_job(self.state.faxes.get(id)))
    }

    /// Replaces the contents of `jobs` with those that may have changed since the previous call. A run that
    /// records its state history needs these itself.
    pub(crate) fn take_changed_jobs(&mut self, jobs: &mut Vec<JobId>) {
        self.state.faxes.take_changed(jobs);
    }

    /// Like [`Self::take_changed_jobs`], for the servers and the shared queue.
    pub(crate) fn take_changed_servers(&mut self, servers: &mut Vec<ServerId>) {
        self.state.servers.take_changed(servers);
    }

    /// Returns the servers in order, followed by the shared queue if there is one.
    pub fn servers(&self) -> impl Iterator<Item = ServerFacts> {
        self.state.servers.ids().map(|id| {
            let host = &self.state.servers[id];
            ServerFacts {
                view: self.state.servers.node(id).view_of(id),
                stored: host.station.disk.used(),
                sets_aside: !host.station.volatile.reservations.is_empty(),
            }
        })
    }

    /// Returns the IDs of [`Self::servers`], without the cost of describing each.
    pub(crate) fn server_ids(&self) -> impl Iterator<Item = ServerId> {
        self.state.servers.ids()
    }

    /// Returns the protocol's nodes in order. A central dispatcher is a single node that never fails.
    pub(crate) fn node_states(&self) -> impl Iterator<Item = NodeState<'_, DynNode>> {
        self.state.servers.node_states(self.state.context.now)
    }

    pub(crate) const fn longest_own_timer(&self) -> Span {
        self.state.step_state.longest_own_timer
    }

    /// Returns the earliest time at which `job` may be sent.
    pub(crate) fn due_time(&self, job: JobId) -> Time {
        self.state.faxes.get(job).due
    }

    /// Returns whether `server` stores all or part of the job's document.
    pub(crate) fn stores_any_of(&self, server: ServerId, job: JobId) -> bool {
        self.state.servers.disk(server).stored_size(job) > Bytes::ZERO
    }

    /// Returns the current load of a server or of the shared queue.
    pub fn levels(&self, server: ServerId) -> ServerLoad {
        let host = &self.state.servers[server];
        ServerLoad {
            lines_busy: host.lines.busy(),
            waiting: host.waiting_for_line.level(),
            stored: host.station.disk.used(),
        }
    }

    /// Returns whether the LAN interfaces (reference numeral 61 in the patent) on `lan` detect
    /// congestion.
    pub fn is_congested(&self, lan: LanId) -> bool {
        self.state.lans.model().is_congested(lan)
    }

    /// Returns the server that is calling the job's facsimile (the remote fax machine) without
    /// holding the document, if any. With a central dispatcher, a copy on any server counts as
    /// held.
    pub(crate) fn calls_without_document(&self, job: JobId) -> Option<ServerId> {
        let job = self.state.faxes.get(job);
        let call = &self.state.telephony[job.call?];
        let is_usable_holder =
            |&holder: &ServerId| self.state.servers.have_same_node(holder, call.server);
        let has_document = job.holders.iter().any(is_usable_holder);
        (call.kind == CallKind::Outgoing && !has_document).then_some(call.server)
    }

    /// Returns whether the job's document is in transit from `from` to `to`, not counting calls
    /// with a facsimile.
    pub(crate) fn is_moving(&self, job: JobId, from: Node, to: Node) -> bool {
        if let (Node::Server(from), Node::Server(to)) = (from, to) {
            let mut job_if_alive =
                self.state.faxes.is_alive(job).then(|| self.state.faxes.get(job)).into_iter();
            return job_if_alive
                .any(|job| job.handovers().iter().any(|it| it.from == from && it.to == to));
        }
        !self.state.lans.sessions().document_transfers_between(job, from, to).is_empty()
    }

    /// Returns whether `server` has stopped permanently.
    pub(crate) fn is_gone_for_good(&self, server: ServerId) -> bool {
        self.state.servers[server].lifecycle.is_permanently_down()
    }

    /// Returns the number of disks large enough for the job's submitted document. The candidates
    /// are the server to which the job would be submitted, its peers and the shared queue.
    /// Candidates that have stopped permanently do not count. If the job's own server has stopped
    /// permanently, returns 0.
    pub(crate) fn disks_for(&self, id: JobId) -> usize {
        let server = ServerChoice::of_sender(self.core(), id).submission_server(id);
        if self.is_gone_for_good(server) {
            return 0;
        }
        let peers = self.state.servers.peers_of(server);
        let is_candidate = |candidate: ServerId| {
            candidate == server
                || peers.contains(&candidate)
                // The shared queue is numbered after the servers.
                || candidate.index() >= self.state.context.scenario.servers.len()
        };
        let bytes = self.state.faxes.get(id).raw_size(&self.state.context.scenario.documents);
        let can_hold = |host: &Host| {
            !host.lifecycle.is_permanently_down() && host.station.disk.capacity() >= bytes
        };
        let hosts = self.state.servers.iter().enumerate();
        let hosts = hosts.filter(|(index, _)| !self.state.servers.is_idle_standby((*index).into()));
        hosts.filter(|(index, host)| is_candidate((*index).into()) && can_hold(host)).count()
    }

    /// Returns the server's timers that refer to a job, each with that job.
    pub fn timers(&self, server: ServerId) -> impl Iterator<Item = (Timer, JobId)> {
        let timers = self.state.servers[server].station.volatile.timers.keys();
        timers.filter_map(|&timer| Some((timer, timer.job()?)))
    }
}
