//! Fax server protocols, written as pure (sans-IO) state machines that implement the [`Protocol`]
//! trait.
//!
//! [`Server::step`] takes one [`Input`] and appends [`Output`]s to an [`Outbox`]. Every input is
//! legal in every state; a stale input changes nothing. The *driver* (the simulator, the model
//! checker or a live process) executes the outputs. A server has no clock (it arms [`Timer`]s with
//! a duration) and no random number generator. It learns the size of a document or the state of its
//! own hardware by asking the driver for a check, called a *diagnosis*.
//!
//! [`Server`] wraps two implementations. `patent` follows the patent's text literally and also
//! models commercial products. `hardened` is the fault-tolerant version, which closes the gaps in
//! the patent. The `spooler` module does the work that needs no peers, both for `patent` and for
//! custom protocols built on [`FaxSpooler`].
//!
//! Two more protocols have a central component:
//!
//! - `shared_queue`: all servers work from one queue and document store, which runs on a separate
//!   node.
//! - `ideal_pool`: a dispatcher observes all servers without delay. It is the idealised baseline
//!   for the other protocols.
//!
//! Numbers such as "ref. 17" are the patent's reference numerals, and bold letters such as **m**
//! are the one-letter codes of the [`Message`] types.
//!
//! # Writing a protocol
//!
//! Implement [`Protocol`]: `nodes` creates each server's state, `step` handles one input and emits
//! outputs, and `view` counts the faxes held. A [`FaxSpooler`] does the ordinary fax handling, and
//! [`Assumptions`] declares what the protocol needs from its driver. `examples/own-protocol.rs` is a
//! complete protocol, and `docs/writing-protocols.md` is the guide.
//!
//! An output that names the wrong client, number, job or server stops the run with a panic. For a
//! random number, call [`Outbox::choose`].
//!
//! ## Messages and timers
//!
//! Any type that JSON can hold can be a message or a timer:
//!
//! ```
//! use faxsim::ids::ServerId;
//! use faxsim::protocol::{CustomValue, Decoded, Input, Outbox, Output};
//! use faxsim::units::Span;
//! use serde::{Deserialize, Serialize};
//!
//! #[derive(Debug, Serialize, Deserialize)]
//! enum Gossip {
//!     Load { waiting: usize },
//! }
//! impl CustomValue for Gossip {}
//!
//! #[derive(Debug, Serialize, Deserialize)]
//! enum Alarm {
//!     Report,
//! }
//! impl CustomValue for Alarm {}
//!
//! struct Reporter {
//!     peer: ServerId,
//!     waiting: usize,
//!     waiting_at_peer: usize,
//! }
//!
//! impl Reporter {
//!     fn step(&mut self, input: Input, out: &mut impl Outbox) {
//!         match input.decode() {
//!             Decoded::Message { value: Gossip::Load { waiting }, .. } => {
//!                 self.waiting_at_peer = waiting;
//!             }
//!             Decoded::Timer { value: Alarm::Report, .. } | Decoded::Other(Input::Restarted) => {
//!                 let load = Gossip::Load { waiting: self.waiting };
//!                 out.put(Output::send_custom(self.peer, None, &load));
//!                 out.put(Output::arm_custom(None, &Alarm::Report, Span::from_secs(30)));
//!             }
//!             _ => {}
//!         }
//!     }
//! }
//! ```
//!
//! For a message or timer about a fax, pass `Some(job)` in place of `None`. By default, two equal
//! custom messages both arrive, whereas equal built-in messages count as one.
//!
//! ## Metrics
//!
//! | Metric | Under a custom protocol |
//! |---|---|
//! | `takeovers` | Counts [`Output::Gives`], which the spooler emits. It has no value if faxes move without that output |
//! | `SERVER.unhelped` | Counts [`Output::Unhelped`]. It has no value in a run without that output |
//! | `takeover_time` | Starts at a server's first message to a peer about the fax, and again after `Unhelped` |
//!
//! ## Crashes
//!
//! A server can lose power at any moment. It handles each input in this order:
//!
//! 1. A fax received over a LAN is written to disk.
//! 2. The node processes the input. Pages that it emits with [`Output::Store`] are written to disk,
//!    and then the journal.
//! 3. The remaining outputs are executed in order.
//!
//! After a crash before the journal write, the node never saw the input: a received fax is deleted,
//! and its sender resends it. After a later crash, the node has its new state, but some outputs may
//! not have been executed. A protocol can rely on `Store`, `Discard` and records such as `InDoubt`.
//! [`Input::TransferEnded`] with `whole` means that the receiver has journalled the fax.
//!
//! A caller whose last page was not confirmed resends the whole fax. A client that got no
//! [`Output::Accept`] resubmits, possibly to another server. [`Input::Unheard`] reports a crash in
//! the step that emitted `Accept`, and [`FaxSpooler`] then treats the fax as in doubt.
//!
//! ## Wrapping a built-in policy
//!
//! Wrap a [`Server`], whose settings are a [`Policy`], and pass it a `Vec<Output>` to inspect its
//! outputs. `shared-queue` and `ideal-pool` cannot be wrapped.
//!
//! Forward [`Protocol::assumptions`], and change them if you change which peers are tried. Pass on
//! invariants with [`Invariant::for_wrapper`]. Forward the optional methods too:
//!
//! - A search of a wrapped `hardened` needs them to finish. With two copies, it needs
//!   [`Protocol::owns`] and [`Protocol::counts_on`] to detect lost faxes. The metric
//!   `accepted_with_one_copy` needs `counts_on` too.
//! - Without [`Protocol::heartbeat`], runs are slower, and simultaneous messages may be reordered.
//! - Without [`Protocol::waits_for_line`], shared calls and `retry-changes-priority` do not reach
//!   the wrapper's queue.

mod contract;
mod custom;
mod custom_policy;
mod expression;
mod fax_spooler;
pub(crate) mod hardened;
pub(crate) mod ideal_pool;
mod interface;
mod invariant;
mod job_table;
mod line_queue;
mod load_sharing;
mod message;
mod options;
mod parts;
pub(crate) mod patent;
mod policy;
mod retries;
mod selection;
pub(crate) mod settings;
mod setup;
pub(crate) mod shared_queue;
mod spooler;
mod truncation;

pub use contract::{Assumptions, ClusterLayout, Guarantees, NodeView, Protocol};
pub use custom::{CustomValue, Decoded};
pub use expression::Expression;
pub(crate) use expression::ExpressionError;
pub use fax_spooler::{FaxSpooler, FaxStatus, FaxSummary};
pub use hardened::{Fencing, HardenedSettings, Mutant};
pub(crate) use invariant::PropertyKind;
pub use invariant::{Invariant, NodeState};
pub(crate) use load_sharing::QueueOffers;
pub use load_sharing::{LoadSharing, Negotiation, PeersTried, RenderedBy};
pub(crate) use selection::Polling;
pub use selection::SelectionStrategy;

pub use custom_policy::{CustomPolicy, OfferRanking};
pub(crate) use custom_policy::{POLICY_VARIABLES, PolicyVariable, intern};
pub(crate) use interface::DynOutbox;
pub use interface::{
    CallEnd, DiagnosisReason, DiagnosisResult, DispatcherAction, Input, Medium, Node, Outbox,
    Output, RequestTopic, Timer,
};
pub use message::{
    CallResult, FreeCapacity, HandoverId, HandoverPurpose, HandoverSide, Header, JobOptions,
    Message, Request, StateReport, Term,
};
pub use options::{Delivery, WaitsAt, WhenCongested};
pub use parts::{Part, Parts};
pub use policy::{PatentSettings, Policy, RankedSettings};
pub use retries::RetryPolicy;
pub(crate) use retries::{FailedAttempts, FaxAttempts, priority_after_failure};
pub use setup::ServerSetup;
pub(crate) use truncation::OfferLimits;

use serde::{Deserialize, Serialize};

use crate::base::ids::{JobId, ServerId};

/// The state machine of one fax server and its jobs.
///
/// The driver saves this value to disk (journals it) after each step, before it executes the step's
/// outputs. So this value is also the state that a restart recovers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Server(ServerKind);

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[allow(clippy::large_enum_variant, reason = "a box would slow down every step")]
enum ServerKind {
    #[serde(rename = "Literal")]
    Patent(patent::PatentServer),
    Hardened(hardened::Server),
}

/// Evaluates an expression on the inner server, whichever variant it is.
macro_rules! dispatch {
    ($kind:expr, $server:ident => $body:expr) => {
        match $kind {
            ServerKind::Patent($server) => $body,
            ServerKind::Hardened($server) => $body,
        }
    };
}

impl Server {
    /// Creates a server without jobs that follows `policy`. The driver must first send it
    /// [`Input::Restarted`], as after a crash.
    pub fn new(setup: ServerSetup, policy: &Policy) -> Self {
        let mut servers = Self::nodes(policy, &ClusterLayout::new(&[setup], &[]));
        servers.pop().expect("each setup yields one server")
    }

    /// Handles one input and appends the resulting outputs to `out`, in order.
    pub fn step(&mut self, policy: &Policy, input: Input, out: &mut impl Outbox) {
        self.step_dyn(policy, input, &mut DynOutbox(out));
    }

    /// The body of `step`. It is not generic, so that downstream code that wraps a server does not
    /// recompile the protocols.
    fn step_dyn(&mut self, policy: &Policy, input: Input, out: &mut DynOutbox<'_>) {
        match (&mut self.0, policy.hardened()) {
            (ServerKind::Patent(server), _) => server.step(policy, input, out),
            (ServerKind::Hardened(server), Some(settings)) => server.step(settings, input, out),
            // `policy` is not `hardened`, but the server was created as such. It cannot switch
            // protocols, so the input is ignored.
            (ServerKind::Hardened(_), None) => {}
        }
    }

    /// Returns the server's current job counts.
    pub fn view(&self) -> NodeView {
        dispatch!(&self.0, server => server.view())
    }

    /// Returns the number of jobs that are waiting for a line.
    pub fn waiting_for_line(&self) -> usize {
        dispatch!(&self.0, server => server.waiting_for_line()).unwrap_or_default()
    }

    /// Returns the peer that this server believes to hold the replica of `job`.
    pub fn counts_on(&self, job: JobId) -> Option<ServerId> {
        dispatch!(&self.0, server => server.counts_on(job))
    }

    #[cfg(test)]
    fn open_rounds_are_consistent(&self) -> bool {
        match &self.0 {
            ServerKind::Patent(_) => true,
            ServerKind::Hardened(server) => server.has_consistent_open_rounds(),
        }
    }

    #[cfg(test)]
    fn has_job(&self, id: JobId) -> bool {
        dispatch!(&self.0, server => server.has_job(id))
    }
}

/// Forwards every method, so that a protocol that wraps a `Server` behaves like the built-in one.
/// The trait documents each method.
#[warn(clippy::missing_trait_methods)]
impl Protocol for Server {
    type Settings = Policy;

    fn nodes(policy: &Policy, layout: &ClusterLayout<'_>) -> Vec<Self> {
        if let Some(settings) = policy.hardened() {
            let servers = hardened::Server::nodes(settings, layout).into_iter();
            return servers.map(ServerKind::Hardened).map(Self).collect();
        }
        let servers = patent::PatentServer::nodes(policy, layout).into_iter();
        servers.map(ServerKind::Patent).map(Self).collect()
    }

    fn step(&mut self, policy: &Policy, input: Input, out: &mut impl Outbox) {
        self.step(policy, input, out);
    }

    fn view(&self) -> NodeView {
        self.view()
    }

    fn assumptions(policy: &Policy) -> Assumptions {
        policy.assumptions()
    }

    fn invariants(_: &Policy) -> Vec<Invariant<Self>> {
        Vec::new()
    }

    fn message_names(_: &Policy) -> Vec<&'static str> {
        Vec::new()
    }

    fn timer_names(_: &Policy) -> Vec<&'static str> {
        Vec::new()
    }

    fn waiting_for_line(&self) -> Option<usize> {
        dispatch!(&self.0, server => server.waiting_for_line())
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        dispatch!(&self.0, server => server.next_for_line())
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        dispatch!(&self.0, server => server.waits_for_line(job))
    }

    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        self.counts_on(job)
    }

    fn step_for(&mut self, policy: &Policy, _: ServerId, input: Input, out: &mut impl Outbox) {
        self.step(policy, input, out);
    }

    fn view_of(&self, id: ServerId) -> NodeView {
        dispatch!(&self.0, server => server.view_of(id))
    }

    fn foresee(&mut self, id: ServerId, part: Option<Part>, out: &mut impl Outbox) {
        dispatch!(&mut self.0, server => server.foresee(id, part, out));
    }

    fn timeless(policy: Policy) -> Policy {
        policy
            .hardened()
            .map_or(policy, |settings| Policy::Hardened(settings.with_uniform_durations()))
    }

    fn heartbeat(&self) -> Option<Message> {
        dispatch!(&self.0, server => server.heartbeat())
    }

    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        dispatch!(&self.0, server => server.heeds(peer, heartbeat))
    }

    fn owns(&self, job: JobId) -> bool {
        dispatch!(&self.0, server => server.owns(job))
    }

    fn stays_idle(
        &self,
        policy: &Policy,
        from: ServerId,
        message: &Message,
        is_referenced: bool,
    ) -> bool {
        match (&self.0, policy.hardened()) {
            (ServerKind::Patent(server), _) => {
                server.stays_idle(policy, from, message, is_referenced)
            }
            (ServerKind::Hardened(server), Some(settings)) => {
                server.stays_idle(settings, from, message, is_referenced)
            }
            (ServerKind::Hardened(_), None) => false,
        }
    }

    fn begin_anew(&mut self) {
        dispatch!(&mut self.0, server => server.begin_anew());
    }

    fn forget(&mut self) {
        dispatch!(&mut self.0, server => server.forget());
    }

    fn heard(&self, peer: ServerId) -> HandoverId {
        dispatch!(&self.0, server => server.heard(peer))
    }

    fn forget_heard(&mut self, peer: ServerId) {
        dispatch!(&mut self.0, server => server.forget_heard(peer));
    }

    fn ignores_call_to(&self, peer: ServerId) -> bool {
        dispatch!(&self.0, server => server.ignores_call_to(peer))
    }

    fn renumbers(&self) -> bool {
        dispatch!(&self.0, server => server.renumbers())
    }

    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &mut HandoverId)) {
        dispatch!(&mut self.0, server => server.rounds_mut(own_id, visit));
    }

    fn rounds(&self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &HandoverId)) {
        dispatch!(&self.0, server => server.rounds(own_id, visit));
    }

    fn last_round(&self) -> Option<HandoverId> {
        dispatch!(&self.0, server => server.last_round())
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        dispatch!(&mut self.0, server => server.last_round_mut())
    }

    fn take_place_of(&mut self, other: &Self, rename: &impl Fn(ServerId) -> ServerId) {
        match (&mut self.0, &other.0) {
            (ServerKind::Patent(server), ServerKind::Patent(other)) => {
                server.take_place_of(other, rename);
            }
            (ServerKind::Hardened(server), ServerKind::Hardened(other)) => {
                server.take_place_of(other, rename);
            }
            // Unreachable in practice: all servers in a cluster run the same protocol.
            _ => {}
        }
    }

    fn terms(&self, visit: &mut impl FnMut(Term)) {
        dispatch!(&self.0, server => server.terms(visit));
    }
}

#[cfg(test)]
mod tests;
