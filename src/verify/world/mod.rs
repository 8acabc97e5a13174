//! The untimed model used by model checking, random walks and replays. It runs the real
//! [servers](crate::node::station), and the shared queue if there is one, without a clock or network
//! models. A [`World`] is one complete state of the model, and every possible transition is an
//! [`Action`].
//!
//! Any message in flight may be delivered next, lost or duplicated. An armed timer may fire at any
//! moment, unless the world has `deadlines`. Document sizes are measured in pages. A ledger outside the servers ([`Job`]) holds the
//! ground truth about each fax, whatever the servers believe. The world has no randomness of its
//! own: the code that drives it selects the next action and resolves the servers' random choices.
//!
//! A host is a server or the shared queue. The shared store is the shared queue's disk.

mod action;
mod canonical;
mod dead_variables;
mod deadlines;
mod dial_log;
mod effects;
mod enabled;
mod events;
mod evidence;
mod faults;
mod first_start;
mod host;
mod job;
mod job_spec;
mod mid_step_crash;
mod noop_messages;
mod pauses;
mod round_numbers;
mod setting;
mod symmetry;
mod transitions;

pub use action::{Action, CrashPoint, Envelope, Payload};
pub(crate) use action::{ActionKind, TimerName};
pub(crate) use deadlines::TimerOrder;
pub(in crate::verify) use first_start::StartingWorld;

pub(in crate::verify) use dial_log::DialViolation;
use host::pages_to_bytes;
pub(crate) use host::{Diagnosis, Host, RunState};
pub(crate) use job::{CallStage, ClientState, IncomingCall, Job, JobProgress};
pub use job_spec::JobSpec;
pub use setting::{Budget, Setting};

pub(crate) use crate::node::station::{PageState, TransferKey};

use std::collections::VecDeque;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::node::station::Event;
use crate::node::systems::crash::{self, Crash};
use crate::node::systems::{DynNode, Policy, step_log};
use crate::protocol::{
    Assumptions, CallEnd, ClusterLayout, HandoverSide, Input, Message, NodeState, Output, Timer,
};
use crate::verify::ledger::CallLedger;

/// A document transfer in progress between two servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Transfer {
    /// The transfer key: sender, receiver, job, round and purpose.
    pub tie: TransferKey,
    /// The message that carries the document.
    pub message: Message,
    /// Whether the transfer uses a PSTN call, which occupies a line at both ends.
    pub(crate) in_call: bool,
    /// Whether the receiver has started receiving.
    pub(crate) begun: bool,
    /// Whether the receiver has crashed without the sender knowing yet.
    pub broken: bool,
    /// The number of pages that have arrived.
    pub pages: u32,
}

/// One state of the model: the servers, the messages and transfers in flight between them, and the
/// job ledger.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct World {
    policy: Policy,
    lines_per_server: u32,
    /// Copy-on-write: unchanged servers are shared with predecessor and successor worlds.
    hosts: SmallVec<Arc<Host>, 4>,
    jobs: SmallVec<Arc<Job>, 4>,
    /// Messages in flight, sorted.
    in_flight: Vec<Envelope>,
    transfers: Vec<Transfer>,
    budget: Budget,
    /// Describes an impossible request that a server made to its driver (here, the world), if any.
    invalid_request: Option<&'static str>,
    /// The job that this request was about.
    invalid_job: Option<JobId>,
    /// The panic or exception with which a node has failed in a step, if any.
    failed_step: Option<Arc<Crash>>,
    /// The server that crashes during the next action, and at which point. Always `None` in the
    /// states that the model checker stores.
    pending_crash: Option<(ServerId, CrashPoint)>,
    /// Whether model checking includes crashes in the middle of a step, in which a server handles
    /// one input.
    allows_mid_step_crashes: bool,
    /// Whether servers can pause, that is, freeze for a while without crashing.
    allows_pauses: bool,
    /// The paused servers, sorted.
    paused: SmallVec<ServerId, 2>,
    /// Only in a timed world.
    deadlines: Option<deadlines::Deadlines>,
    dials: dial_log::DialLog,
    calls: CallLedger,
    /// The jobs whose next submission is marked as a resubmission, sorted.
    resubmissions: SmallVec<JobId, 2>,
    /// Whether server IDs can be permuted, as symmetry reduction requires.
    is_symmetric: bool,
    /// Inputs that the current action has yet to deliver to servers. Empty between actions.
    pending_inputs: VecDeque<(ServerId, Input)>,
}

/// The fax number that every outgoing call dials. It has one line.
const DESTINATION: FacsimileId = FacsimileId(0);

/// The maximum number of server steps that one action may cause. Exceeding it counts as an infinite
/// loop.
const MAX_STEPS: usize = 200;
const ENDLESS_LOOP: &str =
    "the protocol is in a loop: its steps cause each other without any time passing";

/// Returns a protocol's own timer that `outputs` set without a delay.
fn instant_timer(outputs: &[Output]) -> Option<Timer> {
    outputs.iter().find_map(|output| match *output {
        Output::Arm { timer, span: Span::ZERO } if output.is_custom() => Some(timer),
        _ => None,
    })
}

/// Returns the servers that share the model's only failure domain. It exists only for protocols
/// that keep copies apart, and only if there is a third server to hold one.
fn rack(assumptions: &Assumptions, servers: usize) -> Option<[ServerId; 2]> {
    (assumptions.guarantees.spans_domains && servers > 2).then_some([ServerId(0), ServerId(1)])
}

/// Sees the input and outputs of each server step.
type StepObserver<'a> = &'a mut dyn FnMut(ServerId, &Input, &[Output]);

impl World {
    /// Creates a world with all servers of `setting` started and none of its jobs submitted yet.
    /// Panics if the protocol uses a central dispatcher.
    pub fn new(setting: &Setting) -> Self {
        StartingWorld::new(setting, TimerOrder::Any).finish(&mut |_| 0)
    }

    /// Creates a world in which the start of each server is pending.
    fn before_start(setting: &Setting, timer_order: TimerOrder) -> Self {
        let servers = setting.servers as usize;
        let setups =
            (0..servers).map(|id| host::server_setup(id.into(), servers, setting.attempts));
        let setups: Vec<_> = setups.collect();
        assert!(!setting.policy.are_ideal(), "a central dispatcher is not supported");
        let assumptions = setting.policy.assumptions();
        let domains: Vec<_> = rack(&assumptions, servers).into_iter().map(Vec::from).collect();
        let nodes = setting
            .policy
            .nodes(&ClusterLayout { domains: &domains, ..ClusterLayout::new(&setups, &[]) });
        let mutant = setting.policy.mutant();
        let new_host = |node| Arc::new(Host::new(node, mutant, pages_to_bytes(setting.room)));
        let mut jobs: SmallVec<Arc<Job>, 4> = SmallVec::new();
        for (index, &spec) in setting.jobs.iter().enumerate() {
            let previous = jobs.last().map(|job| &**job);
            jobs.push(Arc::new(Job::new((index + 1).into(), spec, previous)));
        }
        let mut world = Self {
            policy: setting.policy,
            lines_per_server: setting.lines,
            hosts: nodes.into_iter().map(new_host).collect(),
            jobs,
            in_flight: Vec::new(),
            transfers: Vec::new(),
            budget: setting.budget,
            invalid_request: None,
            invalid_job: None,
            failed_step: None,
            pending_crash: None,
            allows_mid_step_crashes: false,
            allows_pauses: false,
            paused: SmallVec::new(),
            deadlines: (timer_order == TimerOrder::ByDeadline).then(deadlines::Deadlines::default),
            dials: dial_log::DialLog::new(setting),
            calls: CallLedger::new(&setting.policy, servers, true),
            resubmissions: SmallVec::new(),
            is_symmetric: false,
            pending_inputs: VecDeque::new(),
        };
        for id in world.job_ids() {
            world.calls.on_arrival(id);
        }
        world.is_symmetric = !world.is_timed() && world.nodes_are_symmetric();
        for id in 0..world.hosts.len() {
            world.enqueue_input(id.into(), Input::Restarted);
        }
        world
    }

    /// Applies `action`. If it is not enabled, changes nothing and returns false.
    pub fn apply(&mut self, action: &Action) -> bool {
        self.apply_choosing(action, |_| 0)
    }

    /// Like [`World::apply`], with `choose` resolving random choices: given the number of options,
    /// it returns the zero-based index of one.
    pub fn apply_choosing(&mut self, action: &Action, choose: impl FnMut(u32) -> u32) -> bool {
        self.apply_with(action, |_, _, _| {}, choose)
    }

    /// Like [`World::apply_choosing`], and calls `observer` with the input and outputs of each
    /// server step.
    pub(crate) fn apply_with(
        &mut self,
        action: &Action,
        mut observer: impl FnMut(ServerId, &Input, &[Output]),
        mut choose: impl FnMut(u32) -> u32,
    ) -> bool {
        let is_enabled = self.is_enabled(action);
        if let Action::StopWithin(server, point) = *action
            && is_enabled
        {
            self.budget.stops -= 1;
            self.pending_crash = Some((server, point));
        } else if is_enabled {
            self.execute(*action);
            self.step_until_idle(&mut observer, &mut choose);
            self.tidy_deadlines();
            self.calls.forget_spent_evidence();
            self.update_lost_copies();
            let hosts = &self.hosts;
            self.dials.retain(|job, server| hosts[server.index()].station.disk.has(job));
        }
        is_enabled
    }

    /// Returns the servers, followed by the shared queue if there is one.
    pub fn hosts(&self) -> &[Arc<Host>] {
        &self.hosts
    }

    /// Returns the servers mutably, so that equal ones can be interned.
    pub(in crate::verify) fn hosts_mut(&mut self) -> &mut [Arc<Host>] {
        &mut self.hosts
    }

    /// Returns the jobs mutably, so that equal ones can be interned.
    pub(in crate::verify) fn jobs_mut(&mut self) -> &mut [Arc<Job>] {
        &mut self.jobs
    }

    /// Returns the job ledger. Job IDs start at 1.
    pub fn jobs(&self) -> &[Arc<Job>] {
        &self.jobs
    }

    /// Returns the messages in flight, sorted.
    pub fn in_flight(&self) -> &[Envelope] {
        &self.in_flight
    }

    /// Returns the document transfers in progress between servers.
    pub fn transfers(&self) -> &[Transfer] {
        &self.transfers
    }

    /// Returns whether every disk can hold all documents at once.
    pub(crate) fn has_ample_space(&self) -> bool {
        let total_pages: u32 = self.jobs.iter().map(|job| job.pages).sum();
        self.hosts.iter().all(|host| host.station.disk.capacity() >= pages_to_bytes(total_pages))
    }

    /// Returns the protocol that the servers run.
    pub const fn policy(&self) -> &Policy {
        &self.policy
    }

    /// Returns the node that holds the shared queue and the shared document store, if there is one.
    /// In that case each client uses only its home server, the one with the same index.
    pub fn queue(&self) -> Option<ServerId> {
        self.policy.have_queue().then(|| (self.hosts.len() - 1).into())
    }

    /// Returns whether `id` is the shared queue, which has no line, fax modem or client.
    pub(crate) fn is_queue(&self, id: ServerId) -> bool {
        self.queue() == Some(id)
    }

    /// Returns the remaining fault budget.
    pub const fn budget(&self) -> Budget {
        self.budget
    }

    /// Replaces the remaining fault budget.
    pub(crate) const fn set_budget(&mut self, budget: Budget) {
        self.budget = budget;
    }

    /// Returns a description of an impossible request that a server made to its driver (here, the
    /// world), if any.
    pub(crate) const fn invalid_request(&self) -> Option<&'static str> {
        self.invalid_request
    }

    pub(in crate::verify) const fn invalid_job(&self) -> Option<JobId> {
        self.invalid_job
    }

    pub(in crate::verify) fn failed_step(&self) -> Option<&Crash> {
        self.failed_step.as_deref()
    }

    /// Returns the nodes as a protocol's own invariants see them.
    pub(in crate::verify) fn node_states(&self) -> impl Iterator<Item = NodeState<'_, DynNode>> {
        let hosts = self.hosts.iter().enumerate();
        hosts.map(|(index, host)| {
            let id = index.into();
            NodeState {
                id,
                node: host.logic(),
                is_up: host.is_up(),
                is_paused: self.is_paused(id) || self.is_behind(id),
            }
        })
    }

    /// Returns a call that violated the send time or the dial limit, if any.
    pub(in crate::verify) const fn dial_violation(&self) -> Option<DialViolation> {
        self.dials.violation
    }

    pub(in crate::verify) const fn calls(&self) -> &CallLedger {
        &self.calls
    }

    /// Returns the servers that share a failure domain, if any do.
    pub(in crate::verify) fn rack(&self) -> Option<[ServerId; 2]> {
        rack(&self.policy.assumptions(), self.hosts.len())
    }

    /// Returns the number of disks that must hold a job before it is accepted.
    pub const fn copies(&self) -> u32 {
        self.policy.assumptions().copies
    }

    /// Returns the job with this `id`. Panics if there is none; servers never create jobs.
    pub fn job(&self, id: JobId) -> &Job {
        &self.jobs[id.index() - 1]
    }

    /// Returns the IDs of all jobs.
    pub(crate) fn job_ids(&self) -> impl Iterator<Item = JobId> + use<> {
        (1..=self.jobs.len()).map(JobId::from)
    }

    /// Returns the servers that store every page of job `id`. A permanently failed server stores
    /// nothing.
    pub fn holders(&self, id: JobId) -> impl Iterator<Item = ServerId> {
        let pages = self.job(id).pages;
        let servers = (0..self.hosts.len()).map(ServerId::from);
        servers.filter(move |&server| self.pages(server, id) == pages)
    }

    /// Returns the number of pages of job `id` stored on `server`.
    pub fn pages(&self, server: ServerId, id: JobId) -> u32 {
        self.host(server).station.disk.size(self.job(id).image, id).get() as u32
    }

    /// Returns whether a transfer of job `id` has sent every page, so that it can complete without
    /// the sender.
    pub(crate) fn has_complete_copy_in_flight(&self, id: JobId) -> bool {
        let pages = self.job(id).pages;
        self.transfers.iter().any(|t| t.tie.job == id && !t.broken && t.pages == pages)
    }

    fn job_mut(&mut self, id: JobId) -> &mut Job {
        Arc::make_mut(&mut self.jobs[id.index() - 1])
    }

    fn host(&self, id: ServerId) -> &Host {
        &self.hosts[id.index()]
    }

    fn host_mut(&mut self, id: ServerId) -> &mut Host {
        Arc::make_mut(&mut self.hosts[id.index()])
    }

    /// Queues `input` for `server`. The input is dropped if the server is not up.
    fn enqueue_input(&mut self, server: ServerId, input: Input) {
        if self.host(server).is_up() {
            self.pending_inputs.push_back((server, input));
        }
    }

    /// Steps the servers until no input is left.
    fn step_until_idle(&mut self, observer: StepObserver<'_>, choose: &mut dyn FnMut(u32) -> u32) {
        let mut outputs = SmallVec::new();
        // An action can start with many inputs, such as one for each repaired line.
        for _ in 0..MAX_STEPS + self.pending_inputs.len() {
            if !self.step_once(&mut outputs, observer, choose) {
                return;
            }
        }
        self.invalid_request = Some(ENDLESS_LOOP);
        self.pending_inputs.clear();
    }

    /// Handles the next pending input or crash. Returns false if there was none, or if a node has
    /// failed. `outputs` is a scratch buffer.
    fn step_once(
        &mut self,
        outputs: &mut SmallVec<Output, 8>,
        observer: StepObserver<'_>,
        choose: &mut dyn FnMut(u32) -> u32,
    ) -> bool {
        let Some((server, input)) = self.pending_inputs.pop_front() else {
            return self.trigger_pending_crash();
        };
        // A server whose disk has failed cannot record a confirmation.
        if let Input::CallEnded { job, end: CallEnd::Complete } = input
            && self.host(server).station.disk.is_up()
        {
            self.calls.on_confirmation(job);
        }
        if let Err(crash) = crash::catch(|| self.step_node(server, &input, outputs, choose)) {
            self.failed_step = Some(Arc::new(crash));
            self.pending_inputs.clear();
            return false;
        }
        let crashes = self.truncate_outputs_for_crash(server, outputs);
        observer(server, &input, outputs);
        for output in outputs.drain(..) {
            let earlier_request = self.invalid_request;
            self.execute_output(server, output);
            if self.invalid_request != earlier_request {
                self.invalid_job = output.job();
            }
        }
        if crashes {
            self.trigger_pending_crash();
        }
        true
    }

    fn step_node(
        &mut self,
        server: ServerId,
        input: &Input,
        outputs: &mut SmallVec<Output, 8>,
        choose: &mut dyn FnMut(u32) -> u32,
    ) {
        if !self.policy.is_custom() {
            return self.dispatch_event_with(server, Event::Input(input), outputs, choose);
        }
        step_log::begin_step(server, input);
        self.dispatch_event_with(server, Event::Input(input), outputs, choose);
        step_log::end_step(self.host(server).logic(), outputs.iter());
        self.drop_misaddressed(outputs);
        if instant_timer(outputs).is_some_and(|timer| self.is_timer_loop(server, timer)) {
            self.invalid_request = Some(ENDLESS_LOOP);
        }
    }

    /// Returns whether `timer` starts an endless series of timers without a delay. Having no clock,
    /// a search would take them for periodic ones.
    fn is_timer_loop(&self, server: ServerId, mut timer: Timer) -> bool {
        // A protocol that normalises its durations for the search may have set them all to zero.
        let defaults = self.policy.with_default_settings();
        if defaults.timeless() != defaults {
            return false;
        }
        let mut world = self.clone();
        for step in 0..MAX_STEPS as u32 {
            let input = Input::Elapsed(timer);
            let mut outputs = SmallVec::new();
            let choose = &mut |options| step % options;
            world.dispatch_event_with(server, Event::Input(&input), &mut outputs, choose);
            let Some(next) = instant_timer(&outputs) else { return false };
            timer = next;
        }
        true
    }

    /// Resets each job's count of lost copies once the job is fully replicated again. This requires
    /// all of the following:
    ///
    /// - A copy has been made since the last one was lost, and enough running servers hold one.
    /// - A running server owns the job.
    /// - No server relies on a lost copy, or is about to be told that such a copy is safe.
    fn update_lost_copies(&mut self) {
        for id in self.job_ids() {
            let may_vouch_for_lost_copy = |envelope: &Envelope| {
                matches!(envelope.parcel, Payload::Message(
                    Message::ReceptionComplete { job, .. }
                    | Message::Adopted { job, .. }
                    | Message::Own { job, .. }
                    | Message::Void { job, side: HandoverSide::Giver, .. },
                ) if job == id)
            };
            // A server that is down may discard its copy when it restarts.
            let running_holder_count =
                self.holders(id).filter(|&holder| self.host(holder).is_up()).count();
            let pages = self.job(id).pages;
            let relies_on_lost_copy = |host: &Arc<Host>| {
                let peer = host.logic().counts_on(id).filter(|_| host.is_up());
                peer.is_some_and(|peer| self.pages(peer, id) < pages)
            };
            let is_owner = |host: &Arc<Host>| host.is_up() && host.logic().owns(id);
            if self.job(id).copies_lost > 0
                && self.job(id).made_good
                && self.hosts.iter().any(is_owner)
                && running_holder_count as u32 >= self.copies()
                && !self.in_flight.iter().any(may_vouch_for_lost_copy)
                && !self.hosts.iter().any(relies_on_lost_copy)
            {
                let job = self.job_mut(id);
                (job.copies_lost, job.made_good) = (0, false);
            }
        }
    }

    /// Returns the number of lines of `server` that are not in a call.
    fn idle_lines(&self, server: ServerId) -> u32 {
        if self.is_queue(server) {
            return 0;
        }
        let incoming_calls = self.jobs.iter().filter(|job| job.call_at(server).is_some()).count();
        let is_peer_call =
            |t: &&Transfer| t.in_call && (t.tie.from == server || t.tie.to == server);
        let peer_calls = self.transfers.iter().filter(is_peer_call).count();
        self.lines_per_server
            .saturating_sub((self.host(server).calls.len() + incoming_calls + peer_calls) as u32)
    }

    /// Returns the number of lines of `server` that are idle and not reserved.
    fn unreserved_idle_lines(&self, server: ServerId) -> u32 {
        self.idle_lines(server)
            .saturating_sub(self.host(server).station.volatile.reservations.lines())
    }

    /// Returns the free, unreserved space in the shared store.
    fn free_space_in_store(&self, store: ServerId) -> Bytes {
        self.host(store).station.disk.free().saturating_sub(self.reserved_in_store())
    }

    /// Returns the space that the shared store, if any, reserves for documents that are on their
    /// way to it. Servers have received these from clients and callers, and will forward them.
    /// Without this reservation, a server and the store could deadlock, each full of documents for
    /// the other.
    fn reserved_in_store(&self) -> Bytes {
        let servers = (0..self.hosts.len()).map(ServerId::from);
        let reserved_for = |server| {
            let jobs = self.host(server).station.disk.jobs();
            jobs.map(move |job| self.reserved_in_store_for(server, job)).sum::<Bytes>()
        };
        servers.map(reserved_for).sum()
    }

    /// Returns the space that the shared store reserves for the copy of `job` on `server`.
    fn reserved_in_store_for(&self, server: ServerId, job: JobId) -> Bytes {
        let Some(store) = self.queue().filter(|&store| store != server) else {
            return Bytes::ZERO;
        };
        let is_arriving =
            |t: &Transfer| t.begun && (t.tie.from, t.tie.to, t.tie.job) == (server, store, job);
        let store_has_job =
            self.host(store).station.disk.has(job) || self.transfers.iter().any(is_arriving);
        if store_has_job { Bytes::ZERO } else { self.host(server).station.disk.stored_size(job) }
    }

    /// Returns whether the shared store has `bytes` of unreserved space. True if there is no
    /// shared store.
    fn store_has_space(&self, bytes: Bytes) -> bool {
        self.queue().is_none_or(|store| bytes <= self.free_space_in_store(store))
    }

    /// Returns the server to which a client submits `job`: its home server, or else the next
    /// responsive one. With a shared queue, clients do not fail over.
    fn server_for(&self, job: &Job) -> Option<ServerId> {
        if self.queue().is_some() {
            return Some(job.home()).filter(|&home| self.is_responsive(home));
        }
        let servers = self.hosts.len();
        let candidates =
            (0..servers).map(|offset| ServerId::from((job.home().index() + offset) % servers));
        candidates.into_iter().find(|&server| self.is_responsive(server))
    }
}
