//! A fax server as a sans-IO state machine (the patent's figure 1). A `Station` combines a node
//! (the protocol's state machine for one server) with the state of the server's resources. It
//! handles one `Event` at a time and emits `StationEffect`s. The simulator surrounds it with timed
//! models of the hardware, and the model checker with an untimed environment.
//!
//! The node decides what happens next to each fax. Each of its outputs comes back as an event,
//! which the submodules execute. A part is a server's disk, lines, fax modem or image processing.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `addressing` | Checking the servers, jobs, clients and numbers that a custom protocol names |
//! | `documents` | Adding documents from clients and peers to the [disk](Disk), and deleting them |
//! | `page` | Storing or relaying each [page](PageState) of an inbound call, and confirming it |
//! | `diagnosis` | Checking the [status](diagnosis::ResourceStatus) of parts, and [reserving](Reservations) them for peers |
//! | `encoding` | [Encoding](PendingEncodings) an image once for all jobs that share it |
//! | `dialling` | [Queueing](DestinationQueues) for a destination number, and seizing a line |
//! | `handover` | [Transfers](TransferKey) of documents to peers |
//! | `outages` | Crashes, restarts and failures of parts |
//!
//! A station has no clock, no transfer rates and no metrics. When it has an input for its node, it
//! does not step the node at once. It emits the input as an effect, which waits in the
//! environment's single queue and comes back as an event. This preserves the order of events within
//! an instant.

mod addressing;
mod destinations;
mod diagnosis;
mod dialling;
mod documents;
mod encoding;
mod handover;
mod interface;
mod outages;
mod page;
mod reservations;
mod sorted_map;
#[cfg(test)]
mod tests;
mod volatile;

use std::ops::Deref;

pub(crate) use crate::models::disk::{Disk, IncomingKey, SpaceLevel};
pub(crate) use addressing::{JobAddresses, find_wrong_address};
pub(crate) use destinations::DestinationQueues;
pub(crate) use encoding::PendingEncodings;
pub(crate) use handover::TransferKey;
pub(crate) use interface::{
    DiagnosisRequest, DocumentInfo, Environment, Event, ImagingState, ResourceReadings,
    StationEffect,
};
pub(crate) use page::PageState;
pub(crate) use reservations::{Reservation, Reservations};
pub(crate) use volatile::VolatileState;

use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::CollectByInsertion as _;
use crate::node::systems::DynNode;
use crate::protocol::{CallEnd, DispatcherAction, Input, Mutant, Outbox, Output, Timer};
use sorted_map::SortedMap;

/// A server, or the central node of the `shared-queue` policy. `K` is [`Environment::TimerKey`],
/// and `H` is [`Environment::JobHandle`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Station<K = (), H = ()> {
    /// The protocol state machine. In an ideal pool (a policy with one dispatcher for all servers),
    /// the servers share one node. Only one of them [holds it](Self::swap_dispatcher) at a time,
    /// and the others have `None`.
    node: Option<DynNode>,
    state: ServerState<K, H>,
}

/// A server's state apart from its protocol node. Other modules may read it, but only events change
/// it.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ServerState<K, H> {
    pub(crate) disk: Disk,
    /// Reservations and timers. Each timer is stored with its key and the handle of its job, if
    /// any.
    pub(crate) volatile: VolatileState<(K, Option<H>)>,
    /// Calls in progress and waiting documents per destination number. Each document is stored with
    /// the server that will dial it.
    pub(crate) destinations: DestinationQueues<(ServerId, H)>,
    encodings: PendingEncodings<(JobId, H)>,
    /// Pages received from facsimiles and not yet confirmed.
    pages: SortedMap<JobId, page::PendingPage>,
    pub(crate) is_up: bool,
    /// Whether the fax modem works ("FAX communication control", reference numeral 63 in the
    /// patent).
    pub(crate) modem_works: bool,
    /// Whether the disk has failed and lost data, and the node has not been notified yet.
    has_unreported_loss: bool,
    /// Whether the disk was short of space when the server last asked the shared queue for work.
    was_short_of_space: bool,
    /// Whether slow rendering limited the work for which the server last asked the shared queue.
    was_rendering_slowly: bool,
    /// Jobs whose acceptance was interrupted by a crash in the same step.
    interrupted_accepts: Vec<JobId>,
    /// Jobs that were still waiting to be dialled when the server crashed. They are handed back to
    /// the node at the restart.
    returned_dials: Vec<JobId>,
}

impl<K, H> ServerState<K, H> {
    /// Returns whether the server can answer or make calls at all.
    pub(crate) const fn can_call(&self) -> bool {
        self.is_up && self.modem_works
    }

    /// Returns whether inputs have been saved for the node, to be delivered before
    /// [`Input::Restarted`].
    pub(crate) const fn has_inputs_awaiting_restart(&self) -> bool {
        self.has_unreported_loss
            || !self.interrupted_accepts.is_empty()
            || !self.returned_dials.is_empty()
    }
}

impl<K, H> Deref for Station<K, H> {
    type Target = ServerState<K, H>;

    fn deref(&self) -> &ServerState<K, H> {
        &self.state
    }
}

impl<K, H> Station<K, H> {
    /// Creates a server that is up. `mutant` is a deliberate bug to inject, for testing the
    /// invariant checks.
    pub(crate) fn new(node: Option<DynNode>, disk: Disk, mutant: Option<Mutant>) -> Self {
        let state = ServerState {
            disk,
            volatile: VolatileState::with_mutant(mutant),
            destinations: DestinationQueues::default(),
            encodings: PendingEncodings::default(),
            pages: SortedMap::default(),
            is_up: true,
            modem_works: true,
            has_unreported_loss: false,
            was_short_of_space: false,
            was_rendering_slowly: false,
            interrupted_accepts: Vec::new(),
            returned_dials: Vec::new(),
        };
        Self { node, state }
    }

    /// Handles one event, and emits the resulting effects to `env` in order.
    #[expect(
        clippy::inline_always,
        reason = "callers pass a known variant, so only one arm remains"
    )]
    #[inline(always)]
    pub(crate) fn handle_event<W>(&mut self, event: Event<'_, K>, env: &mut W)
    where
        W: Environment<TimerKey = K, JobHandle = H>,
    {
        let server = env.server();
        let mut context = EventContext { state: &mut self.state, env };
        match event {
            Event::Input(input) => self.node_mut().step_for(server, *input, &mut NodeOutbox(env)),
            Event::FaultImminent(part) => {
                self.node_mut().foresee(server, part, &mut NodeOutbox(env));
            }
            Event::Output(output) => context.execute_output(output),
            Event::TimerArmed(timer, key) => context.on_timer_armed(timer, key),
            Event::TimerElapsed(timer) => context.on_timer_elapsed(timer),
            Event::Diagnosed(diagnosis, readings) => context.on_diagnosed(diagnosis, readings),

            Event::ChunkReceived(document, bytes) => context.on_chunk_received(document, bytes),
            Event::ChunkStored(job, bytes) => context.store_chunk(job, bytes),
            Event::TransferComplete { document, is_encoded } => {
                context.on_transfer_complete(document, is_encoded);
            }
            Event::TransferAborted(document) => context.on_transfer_aborted(document),
            Event::Truncated(job, bytes) => context.truncate(job, bytes),
            Event::ReserveSharedStoreSpace(job, from, bytes) => {
                context.state.disk.reserve(job, from, bytes);
            }
            Event::ReleaseSharedStoreSpace(job, from) => {
                context.release_shared_store_space(job, from);
            }
            Event::SpaceAvailable => context.on_space_available(),

            Event::PageReceived { job, bytes, last } => {
                context.on_page_received(job, bytes, last);
            }
            Event::RelayStarted(job) => context.on_relay_started(job),
            Event::RelayDelayed(job) => context.on_relay_delayed(job),
            Event::RelayComplete(job) => context.on_relay_complete(job),
            Event::HandoverAborted(job) => context.on_handover_aborted(job),
            Event::InboundCallEnded(job) => _ = context.state.pages.remove(job),

            Event::EncodeForPool { job, is_encoded } => context.encode(job, Some(is_encoded)),
            Event::ImageReplaced(job, bytes) => context.on_image_replaced(job, bytes),
            Event::Encoded(job) => context.on_encoded(job),

            Event::Postponed(job) => context.yield_line(job),
            Event::DialReturned(job) => context.return_dial(job),
            Event::OutboundCallEnded(to) => context.on_outbound_call_ended(to),
            Event::Batched(job) => _ = context.remove_queued_dial(job),
            Event::DestinationAvailable(to) => context.on_destination_available(to),
            Event::AllCallsDropped(end) => context.on_all_calls_dropped(end),
            Event::PeerCallAnswered(requester, job) => {
                context.on_peer_call_answered(requester, job);
            }

            Event::AcceptInterrupted(job) => context.state.interrupted_accepts.push(job),
            Event::Stopped => context.on_stopped(),
            Event::Restarted { congested, draining } => context.on_restarted(congested, draining),
            Event::DiskFailed => context.on_disk_failed(),
            Event::DiskRepaired => context.on_disk_repaired(),
            Event::ModemFailed => context.on_modem_failed(),
            Event::ModemRepaired => context.on_modem_repaired(),
            Event::ImagingFailed(jobs) => context.on_encoding_ended(jobs, Input::CodingFailed),
        }
    }

    pub(crate) const fn state(&self) -> &ServerState<K, H> {
        &self.state
    }

    pub(crate) const fn node(&self) -> &DynNode {
        self.node.as_ref().expect("the station holds a node")
    }

    /// Returns the node mutably, to canonicalize it or to tell a dispatcher about the network.
    pub(crate) const fn node_mut(&mut self) -> &mut DynNode {
        self.node.as_mut().expect("the station holds a node")
    }

    /// Swaps the node and the destination queues with `other`. An ideal pool has only one node and
    /// one set of queues for all its servers, so a station must acquire them before it handles an
    /// event.
    pub(crate) const fn swap_dispatcher(&mut self, other: &mut Self) {
        std::mem::swap(&mut self.node, &mut other.node);
        std::mem::swap(&mut self.state.destinations, &mut other.state.destinations);
    }

    /// Replaces every server ID in the state according to `map_id`.
    pub(crate) fn remap_servers(&mut self, map_id: &impl Fn(ServerId) -> ServerId) {
        let ServerState { disk, volatile, destinations, .. } = &mut self.state;
        *disk = disk.renamed(map_id);
        volatile.reservations = volatile.reservations.renamed(map_id);
        destinations.waiters_mut().for_each(|(server, _)| *server = map_id(*server));
        self.map_timers(|timer| timer.with_servers_mapped(map_id));
    }

    /// Replaces every armed timer according to `map_timer`.
    pub(crate) fn map_timers(&mut self, mut map_timer: impl FnMut(Timer) -> Timer) {
        let timers = std::mem::take(&mut self.state.volatile.timers).into_iter();
        self.state.volatile.timers =
            timers.map(|(timer, armed)| (map_timer(timer), armed)).collect_by_insertion();
    }
}

/// The context for handling one event: the server's state, and the environment that receives the
/// effects.
struct EventContext<'a, W: Environment> {
    state: &'a mut ServerState<W::TimerKey, W::JobHandle>,
    env: &'a mut W,
}

impl<W: Environment> EventContext<'_, W> {
    #[expect(clippy::inline_always, reason = "see `Station::handle_event`")]
    #[inline(always)]
    fn execute_output(&mut self, output: &Output) {
        match *output {
            Output::Send { to, message, way: medium } => {
                self.emit(StationEffect::Send { to, message, medium });
            }
            Output::Diagnose { parts, subject } => {
                self.emit(StationEffect::Diagnose(DiagnosisRequest {
                    parts,
                    subject,
                    reserve: None,
                }));
            }
            Output::Reserve { parts, subject, room: space } => {
                self.emit(StationEffect::Diagnose(DiagnosisRequest {
                    parts,
                    subject,
                    reserve: Some(space),
                }));
            }
            Output::Free { asker: requester, job } => self.release_reservation(requester, job),
            Output::Arm { timer, span } => self.emit(StationEffect::ArmTimer(timer, Some(span))),
            Output::Await(timer) => self.emit(StationEffect::ArmTimer(timer, None)),
            Output::Disarm(timer) => {
                if let Some((key, _)) = self.state.volatile.timers.remove(&timer) {
                    self.emit(StationEffect::CancelTimer(key));
                }
            }
            Output::Code(job) => self.encode(job, None),
            Output::Dial { job, to } => self.dial(job, to),
            Output::Answer(job) => self.emit(StationEffect::Answer(job)),
            Output::HangUp(job) => {
                self.emit(StationEffect::HangUp(job));
                self.cancel_queued_dial(job, CallEnd::Broken);
            }
            Output::Store { job, confirm } => self.store_page(job, confirm),
            Output::Relay { job, confirm } => self.relay_page(job, confirm),
            Output::Confirm(job) => self.confirm_page(job),
            Output::Accept(job) => self.emit(StationEffect::Accept(job)),
            Output::Refuse(job) => self.emit(StationEffect::Refuse(job)),
            Output::Abort { job, to } => self.emit(StationEffect::Abort { job, to }),
            Output::Discard(job) => self.discard(job),
            Output::Expired(_)
            | Output::Gives { .. }
            | Output::Unhelped(_)
            | Output::InDoubt(_)
            | Output::TakenOver(_)
            | Output::Reach { .. } => self.emit(StationEffect::Record(*output)),
        }
    }

    #[expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]
    #[inline(always)]
    fn emit(&mut self, effect: StationEffect<W::TimerKey>) {
        self.env.push_effect(effect);
    }

    #[inline]
    fn notify_node(&mut self, input: Input) {
        self.emit(StationEffect::QueueInput(self.env.server(), input));
    }

    fn on_timer_armed(&mut self, timer: Timer, key: W::TimerKey) {
        if self.state.volatile.should_drop_timer(timer) {
            return self.emit(StationEffect::CancelTimer(key));
        }
        // A custom timer may name a job that the environment has long finished with.
        let job = timer.job().filter(|&job| !timer.is_custom() || self.env.has_job(job));
        let handle = job.map(|job| self.env.job_handle(job));
        if let Some((previous_key, _)) = self.state.volatile.timers.insert(timer, (key, handle)) {
            self.emit(StationEffect::CancelTimer(previous_key));
        }
    }

    fn on_timer_elapsed(&mut self, timer: Timer) {
        self.state.volatile.timers.remove(&timer);
        self.notify_node(Input::Elapsed(timer));
        if let Timer::Expiry(job) = timer {
            self.cancel_queued_dial(job, CallEnd::Broken);
        }
    }
}

/// Forwards a node's outputs to the environment.
struct NodeOutbox<'a, W>(&'a mut W);

impl<W: Environment> Outbox for NodeOutbox<'_, W> {
    fn put(&mut self, output: Output) {
        self.0.queue_output(DispatcherAction::At(self.0.server(), output));
    }

    fn choose(&mut self, n: u32) -> u32 {
        self.0.choose(n)
    }

    fn act(&mut self, act: DispatcherAction) {
        self.0.queue_output(act);
    }
}
