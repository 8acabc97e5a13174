//! The `ideal-pool` policy: a central dispatcher observes all servers without delay and runs them
//! as one pool. It is the idealised baseline for the other policies.
//!
//! Any idle line or image processor serves any waiting job (fax), by priority and then by age.
//! Documents move between disks instantly and at no cost. They can even escape a fault, because the
//! dispatcher is warned an instant in advance. The dispatcher itself never fails. The pool is
//! limited only by dropped calls and by its total capacity of lines, processors and disk space.
//!
//! - `job`: the state of each job.
//! - `sending` and `inbound`: outgoing and incoming faxes.
//! - `outages`: the handling of failures, repairs and drains.
//!
//! The dispatcher dials from the client's own server if that has an idle line. Otherwise it takes
//! the first server in the file that has one, and prefers servers that the client can reach. It
//! never splits a fax between disks. Its one queue holds the sum of the servers' `waiting-room`.
//!
//! The pool is not a bound on every metric: other policies can spread the load more evenly, or
//! answer more callers by leaving a backlog unsent.

mod inbound;
mod job;
mod outages;
mod sending;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::base::ids::{ClientId, JobId, ServerId};
use crate::protocol::setup::total_waiting_room;
use crate::protocol::{
    Assumptions, ClusterLayout, DispatcherAction, Input, Message, Node, NodeView, Outbox, Output,
    Part, Protocol, RetryPolicy, ServerSetup, Timer,
};
use job::{JobTask, OutboundPhase, PoolJob};

/// The state of all servers and jobs in the pool.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Dispatcher {
    servers: Vec<PoolServer>,
    /// The home server of each client, indexed by client ID. A client uses its
    /// home server while that server is up and reachable.
    homes: Vec<ServerId>,
    /// The servers that each client reaches, in order. Empty while the whole network works.
    reachable: Vec<Arc<[ServerId]>>,
    jobs: BTreeMap<JobId, PoolJob>,
    /// The faxes currently being received, each with the server that answered the call.
    receiving: BTreeMap<JobId, ServerId>,
    /// Jobs waiting for an image processor to encode or decode them, as (priority, job).
    conversion_queue: BTreeSet<(u8, JobId)>,
    /// Jobs waiting for a line, as (priority, job). Non-empty only while no usable line is idle.
    line_queue: BTreeSet<(u8, JobId)>,
    /// The most jobs that may wait for a line, or `None` for no limit.
    waiting_room: Option<usize>,
}

/// The dispatcher's record of one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PoolServer {
    /// The retry policy for the faxes of this server's clients.
    retries: RetryPolicy,
    is_up: bool,
    /// Whether the server is being drained. It then places no calls, and its documents move to
    /// other disks.
    is_draining: bool,
    /// Whether the server may have an idle line. Stays set until a dial attempt shows otherwise.
    may_have_line: bool,
    processor: ProcessorHealth,
    /// The job that the image processor is working on.
    converting: Option<JobId>,
}

/// The health of a server's image processor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum ProcessorHealth {
    Healthy,
    /// The dispatcher has been warned that the processor is about to slow down or fail, but no job
    /// has failed on it since.
    Suspect,
    Failed,
}

/// The context for handling one input.
struct DispatcherStep<'a, O> {
    pool: &'a mut Dispatcher,
    out: &'a mut O,
}

/// The policy's assumptions about its environment.
pub(crate) const ASSUMPTIONS: Assumptions = Assumptions {
    peers_are_mutual: true,
    one_dispatcher: true,
    protects_callers: true,
    ..Assumptions::BUILT_IN
};

impl Protocol for Dispatcher {
    type Settings = ();

    fn nodes((): &(), layout: &ClusterLayout<'_>) -> Vec<Self> {
        vec![Self::new(layout.servers, layout.homes.to_vec())]
    }

    /// Handles `input` as if it had occurred at the first server. Use `step_for` to specify the
    /// server.
    fn step(&mut self, (): &(), input: Input, out: &mut impl Outbox) {
        self.handle_input(ServerId(0), input, out);
    }

    /// Counts the jobs on all servers.
    fn view(&self) -> NodeView {
        NodeView {
            jobs: self.jobs.len(),
            waiting_for_line: self.line_queue.len(),
            ..NodeView::default()
        }
    }

    fn assumptions((): &()) -> Assumptions {
        ASSUMPTIONS
    }

    /// Returns `None`, because the servers have no queues of their own.
    fn waiting_for_line(&self) -> Option<usize> {
        None
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.line_queue.first().copied()
    }

    fn waits_for_line(&self, id: JobId) -> bool {
        self.jobs.get(&id).is_some_and(|job| self.line_queue.contains(&job.queue_key()))
    }

    fn step_for(&mut self, (): &(), server_id: ServerId, input: Input, out: &mut impl Outbox) {
        self.handle_input(server_id, input, out);
    }

    fn view_of(&self, server: ServerId) -> NodeView {
        self.server_view(server)
    }

    fn foresee(&mut self, server_id: ServerId, part: Option<Part>, out: &mut impl Outbox) {
        self.prepare_for_failure(server_id, part, out);
    }
}

impl Dispatcher {
    fn new(setups: &[ServerSetup], homes: Vec<ServerId>) -> Self {
        let new_server = |setup: &ServerSetup| PoolServer {
            retries: setup.retries,
            is_up: true,
            is_draining: false,
            may_have_line: true,
            processor: ProcessorHealth::Healthy,
            converting: None,
        };
        Self {
            servers: setups.iter().map(new_server).collect(),
            homes,
            reachable: Vec::new(),
            jobs: BTreeMap::new(),
            receiving: BTreeMap::new(),
            conversion_queue: BTreeSet::new(),
            line_queue: BTreeSet::new(),
            waiting_room: total_waiting_room(setups),
        }
    }

    /// Counts the jobs whose documents are stored on `server`.
    fn server_view(&self, server: ServerId) -> NodeView {
        let mut view = NodeView::default();
        for job in self.jobs.values().filter(|job| job.stored_at == server) {
            view.jobs += 1;
            view.waiting_for_line += usize::from(self.line_queue.contains(&job.queue_key()));
        }
        view
    }

    /// Handles one input that occurred at `server_id`, and appends the resulting actions to `out`,
    /// in order.
    fn handle_input(&mut self, server_id: ServerId, input: Input, out: &mut impl Outbox) {
        if server_id.index() >= self.servers.len() {
            return;
        }
        let mut step = DispatcherStep { pool: self, out };
        match input {
            Input::Received { from: Node::Client(_), message } => {
                step.on_client_message(server_id, message);
            }
            Input::Ringing { job, client } => step.on_ringing(server_id, job, client),
            Input::Page { job, .. } => step.on_page(server_id, job),
            Input::CallEnded { job, end } => step.on_call_ended(server_id, job, end),
            Input::Coded(job) => step.on_converted(server_id, job),
            Input::CodingFailed(job) => step.on_conversion_failed(server_id, job),
            Input::Shown(job) => step.on_delivered(job),
            Input::Told(job) => step.on_notification_acknowledged(job),
            Input::TransferEnded { peer, job, whole, .. } => step.on_move_ended(job, peer, whole),
            Input::Usable(part) => step.on_part_usable(server_id, part),
            Input::DiskFailed => step.on_disk_failed(server_id),
            Input::Elapsed(Timer::Redial(job)) => step.on_redial_timer(server_id, job),
            Input::Elapsed(Timer::Expiry(job)) => step.on_expired(job),
            Input::Restarted => step.on_restarted(server_id),
            Input::Drain(is_draining) => step.set_draining(server_id, is_draining),
            // The dispatcher sees every server's state directly, so it ignores these inputs, which
            // concern cooperation between servers, their self-checks, and events and timers that
            // only other policies use.
            Input::Received { .. }
            | Input::Diagnosed { .. }
            | Input::Arriving { .. }
            | Input::Relayed(_)
            | Input::Unheard(_)
            | Input::PeerCalled { .. }
            | Input::Congestion(_)
            | Input::Elapsed(_) => {}
        }
    }

    /// Prepares for the imminent failure or slowdown of a server's `part` (a component such as its
    /// disk), or for the crash of the whole server if `part` is `None`.
    fn prepare_for_failure(
        &mut self,
        server_id: ServerId,
        part: Option<Part>,
        out: &mut impl Outbox,
    ) {
        let mut step = DispatcherStep { pool: self, out };
        match part {
            None => step.before_crash(server_id),
            Some(Part::Disk) => step.before_disk_failure(server_id),
            Some(Part::Imaging) => {
                step.pool.servers[server_id.index()].processor = ProcessorHealth::Suspect;
                // This processor may have been the last healthy one, or may just have been repaired.
                step.assign_processors();
            }
            Some(Part::Line | Part::Modem) => {}
        }
    }

    /// Tells the dispatcher which servers each client reaches, or nothing if no LAN or bridge is down.
    pub(crate) fn set_reachable(&mut self, reachable: Vec<Arc<[ServerId]>>) {
        self.reachable = reachable;
    }

    /// Returns the first suitable server for `client`. Those that it reaches come before the
    /// others, and its home server comes first among either.
    fn preferred_server(
        &self,
        client: ClientId,
        is_suitable: impl Fn(&ServerId) -> bool,
    ) -> Option<ServerId> {
        let home = self.homes.get(client.index()).copied().filter(&is_suitable);
        if let Some(reachable) = self.reachable.get(client.index())
            && home.is_none_or(|home| !reachable.contains(&home))
            && let Some(server) = reachable.iter().copied().find(&is_suitable)
        {
            return Some(server);
        }
        home.or_else(|| (0..self.servers.len()).map(ServerId::from).find(is_suitable))
    }

    /// Returns the server that communicates with `client`.
    fn contact_server(&self, client: ClientId) -> Option<ServerId> {
        self.preferred_server(client, |server| self.servers[server.index()].is_up)
    }

    /// Whether the server that stores the job's document is up.
    fn is_accessible(&self, job: &PoolJob) -> bool {
        self.servers[job.stored_at.index()].is_up
    }
}

impl<O: Outbox> DispatcherStep<'_, O> {
    /// Makes `server` execute `output`.
    fn put(&mut self, server: ServerId, output: Output) {
        self.out.act(DispatcherAction::At(server, output));
    }

    fn on_client_message(&mut self, server_id: ServerId, message: Message) {
        match message {
            Message::Image { job, request, header } => {
                self.on_submitted(server_id, job, request, header);
            }
            Message::ImageRequest(job) => self.on_image_request(server_id, job),
            Message::Search(client) => self.on_search(server_id, client),
            _ => {}
        }
    }

    /// Removes a job, disarms its expiry timer and deletes its document.
    fn discard(&mut self, id: JobId) {
        self.dequeue(id);
        self.pool.receiving.remove(&id);
        if let Some(job) = self.pool.jobs.remove(&id) {
            if let Some(timer_server) = job.timer_server
                && job.options.expires
            {
                self.put(timer_server, Output::Disarm(Timer::Expiry(id)));
            }
            self.put(job.stored_at, Output::Discard(id));
        }
    }

    /// Removes a job from the queues for an image processor and for a line.
    fn dequeue(&mut self, id: JobId) {
        if let Some(key) = self.pool.jobs.get(&id).map(PoolJob::queue_key) {
            self.pool.conversion_queue.remove(&key);
            self.pool.line_queue.remove(&key);
        }
    }

    // Image processing.

    /// Queues a job for encoding or decoding on any server, unless the server that stores its
    /// document is down.
    fn enqueue_conversion(&mut self, id: JobId) {
        let job = self.pool.jobs.get(&id).filter(|job| self.pool.is_accessible(job));
        if let Some(key) = job.map(PoolJob::queue_key) {
            self.pool.conversion_queue.insert(key);
        }
        self.assign_processors();
    }

    /// Assigns queued jobs to idle image processors.
    fn assign_processors(&mut self) {
        while let Some(&(_, id)) = self.pool.conversion_queue.first()
            && let Some(server) = self.server_with_idle_processor()
        {
            self.pool.conversion_queue.pop_first();
            self.pool.servers[server.index()].converting = Some(id);
            self.put(server, Output::Code(id));
        }
    }

    /// Returns the first server that is up and has an idle, healthy image processor. Suspect
    /// processors are used only if no server that is up has a healthy one, idle or not.
    fn server_with_idle_processor(&self) -> Option<ServerId> {
        let servers = &self.pool.servers;
        let any_with =
            |health| servers.iter().any(|server| server.is_up && server.processor == health);
        let health = [ProcessorHealth::Healthy, ProcessorHealth::Suspect]
            .into_iter()
            .find(|&health| any_with(health))?;
        let is_candidate = |server: &PoolServer| {
            server.is_up && server.processor == health && server.converting.is_none()
        };
        servers.iter().position(is_candidate).map(ServerId::from)
    }

    fn on_converted(&mut self, server_id: ServerId, id: JobId) {
        self.pool.servers[server_id.index()].converting = None;
        match self.pool.jobs.get(&id).map(|job| &job.task) {
            Some(JobTask::Send(outbound)) if outbound.phase == OutboundPhase::Encoding => {
                self.enqueue_for_line(id);
            }
            Some(JobTask::Receive(_)) => self.on_decoded(id),
            // The job was abandoned in the meantime.
            Some(JobTask::Send(_)) | None => {}
        }
        self.assign_processors();
    }

    fn on_conversion_failed(&mut self, server_id: ServerId, id: JobId) {
        let server = &mut self.pool.servers[server_id.index()];
        (server.processor, server.converting) = (ProcessorHealth::Failed, None);
        self.resume(id);
    }
}
