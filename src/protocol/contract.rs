//! The [`Protocol`] trait, through which every driver runs a protocol, and the assumptions that a
//! protocol can declare.
//!
//! A *node* is the protocol state machine of one server. A *driver* feeds inputs to nodes and
//! carries out their outputs. The drivers are the simulator, the exhaustive search (a model
//! checker) and the live server. A *job* is one fax, and a *round* is one numbered request to peers
//! for help with a job. In a *handover*, a server transfers a job's document to a peer.

use std::fmt::Debug;
use std::hash::Hash;

use super::interface::{Input, Outbox};
use super::invariant::Invariant;
use super::load_sharing::LoadSharing;
use super::message::{HandoverId, Message, Term};
use super::parts::Part;
use super::setup::ServerSetup;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;

/// The state machine of a node in a fax server cluster.
///
/// [`step`](Protocol::step) is total: every input is legal in every state, and a stale input
/// changes nothing. A node has no clock (it arms timers), no random number generator (it asks its
/// driver) and no access to document sizes. The same code therefore runs in the simulator, in the
/// exhaustive search, in a replay and over real sockets.
///
/// Only [`nodes`](Protocol::nodes), [`step`](Protocol::step) and [`view`](Protocol::view) are
/// required. The other methods have defaults that suit decentralised protocols.
pub trait Protocol: Clone + Debug + Eq + Hash + Send + Sync + 'static {
    /// The protocol's settings, which are the same for all nodes.
    type Settings: Clone + Send + Sync + 'static;

    /// Creates the nodes, without jobs: one per server, in order, followed by the [shared
    /// queue](Assumptions::has_queue) if there is one. The driver first sends each node
    /// [`Input::Restarted`], as after a crash.
    fn nodes(settings: &Self::Settings, layout: &ClusterLayout<'_>) -> Vec<Self>;

    /// Handles one input and appends the resulting outputs to `out`, in order. The node's state
    /// after each step is durable: a restart recovers exactly that state.
    fn step(&mut self, settings: &Self::Settings, input: Input, out: &mut impl Outbox);

    /// Returns the node's job counts, for metrics and invariants.
    fn view(&self) -> NodeView;

    /// Returns the protocol's assumptions about its environment.
    fn assumptions(_: &Self::Settings) -> Assumptions {
        Assumptions::default()
    }

    /// Returns the protocol's own invariants. The exhaustive search, the fuzzer, replays and
    /// `faxsim test` check them.
    fn invariants(_: &Self::Settings) -> Vec<Invariant<Self>> {
        Vec::new()
    }

    /// Returns the names of the protocol's own messages, as `Debug` prints them without their fields.
    /// The checkers list those that were never sent.
    fn message_names(_: &Self::Settings) -> Vec<&'static str> {
        Vec::new()
    }

    /// Like [`Protocol::message_names`], for timers that never fired.
    fn timer_names(_: &Self::Settings) -> Vec<&'static str> {
        Vec::new()
    }

    /// Returns the number of faxes waiting for one of this node's lines, or `None` if servers have
    /// no queues of their own. Called after every step.
    fn waiting_for_line(&self) -> Option<usize> {
        Some(self.view().waiting_for_line)
    }

    /// Returns the priority and ID of the job that is next in the queue for a line, if known.
    ///
    /// When several servers share a trunk, the next free channel goes to the job that ranks first
    /// across all their queues. Servers that return `None` take turns at getting a channel, unless
    /// their protocol [dials by priority](Assumptions::dials_by_priority).
    fn next_for_line(&self) -> Option<(u8, JobId)> {
        None
    }

    /// Whether the job is in the queue for a line, and the node can dial it out of turn.
    ///
    /// If so, the driver may send [`Timer::Redial`](super::Timer::Redial) for the job although that
    /// timer is not armed, and the node must then try to dial it. Batching (`faxes-per-call`) and
    /// `retry-changes-priority` reach only such jobs.
    fn waits_for_line(&self, _: JobId) -> bool {
        false
    }

    /// Returns the replica holder: the peer that this node believes to hold the second copy of a
    /// job.
    fn counts_on(&self, _: JobId) -> Option<ServerId> {
        None
    }

    // Methods for a central dispatcher that controls all servers (`Assumptions::one_dispatcher`).

    /// Like [`Protocol::step`], for an input that occurred at the given server.
    fn step_for(
        &mut self,
        settings: &Self::Settings,
        _: ServerId,
        input: Input,
        out: &mut impl Outbox,
    ) {
        self.step(settings, input, out);
    }

    /// Like [`Protocol::view`], restricted to the jobs at the given server.
    fn view_of(&self, _: ServerId) -> NodeView {
        self.view()
    }

    /// Gives the dispatcher advance warning that a part (a component such as the disk) of the given
    /// server is about to fail. If the part is `None`, the whole server is about to fail.
    fn foresee(&mut self, _: ServerId, _: Option<Part>, _: &mut impl Outbox) {}

    // Methods for protocols with heartbeats (`Assumptions::heartbeat`). Overriding them is only an
    // optimisation: with the defaults, the outcomes are the same but runs take longer.

    /// Returns the heartbeat that the node would send now.
    ///
    /// With `Some`, the simulator sends the heartbeat to all peers on the node's behalf without
    /// calling `step`, and the exhaustive search delivers heartbeats either immediately or never.
    /// Return `None` to receive every heartbeat and heartbeat timer as an input.
    fn heartbeat(&self) -> Option<Message> {
        None
    }

    /// Whether the node needs to see this [heartbeat](Protocol::heartbeat) from the given peer. It
    /// does if handling the heartbeat would do more than restart the timer that detects the peer's
    /// silence.
    fn heeds(&self, _: ServerId, _: &Message) -> bool {
        true
    }

    // Only the exhaustive search calls the remaining methods, to recognise equivalent states. The
    // defaults are correct for any protocol that keeps a single copy of each job.

    /// Normalises the settings so that all durations are equal. The search has no clock, so it need
    /// not distinguish states that differ only in durations.
    fn timeless(settings: Self::Settings) -> Self::Settings {
        settings
    }

    /// Whether this node believes that it owns the job, and so deals with its client.
    ///
    /// With two [copies](Assumptions::copies), the search needs this and [`Protocol::counts_on`] to
    /// detect when a lost copy has been replaced. With the default implementations, it may conclude
    /// too early that the copy has been replaced.
    fn owns(&self, _: JobId) -> bool {
        true
    }

    /// Whether the given message, assuming that it has no effect on this node now, is sure to have
    /// none later either. If so, the search may drop the message.
    ///
    /// `_is_referenced` matters for a [`Message::Void`] from the sending side of a handover. It
    /// says whether another message in flight to this node refers to the same handover.
    fn stays_idle(
        &self,
        _: &Self::Settings,
        _from: ServerId,
        _: &Message,
        _is_referenced: bool,
    ) -> bool {
        false
    }

    /// Reset hook, called when the node has failed permanently. The node may return to its initial
    /// state.
    fn begin_anew(&mut self) {}

    /// Crash hook. The node may drop the volatile state that [`Input::Restarted`] would clear
    /// anyway.
    fn forget(&mut self) {}

    /// Returns the latest round number seen from a peer, provided that the node keeps that number
    /// only to detect stale requests for help. Otherwise returns 0.
    fn heard(&self, _peer: ServerId) -> HandoverId {
        0
    }

    /// Forgets the [latest round seen](Protocol::heard) from a peer. Called when no request from
    /// that round or an earlier one can still arrive.
    fn forget_heard(&mut self, _peer: ServerId) {}

    /// Whether the result of a probe call to the peer would have no effect on this node. A probe
    /// call checks by telephone whether a silent peer is still up.
    fn ignores_call_to(&self, _peer: ServerId) -> bool {
        false
    }

    /// Whether the search may [renumber](Protocol::rounds_mut) the rounds in nodes and messages.
    fn renumbers(&self) -> bool {
        false
    }

    /// Visits every round number stored in this node, together with the node that issued it.
    /// `_own_id` is this node's ID.
    ///
    /// The search renumbers rounds, so a node may only compare round numbers and increment its own
    /// latest one.
    fn rounds_mut(
        &mut self,
        _own_id: ServerId,
        _visit: &mut impl FnMut(ServerId, &mut HandoverId),
    ) {
    }

    /// Read-only version of [`Protocol::rounds_mut`].
    fn rounds(&self, own_id: ServerId, visit: &mut impl FnMut(ServerId, &HandoverId)) {
        self.clone().rounds_mut(own_id, &mut |issuer, round| visit(issuer, round));
    }

    /// Returns the last round number that this node issued, if the node keeps that number only to
    /// generate the next one and [`Protocol::rounds`] therefore omits it.
    fn last_round(&self) -> Option<HandoverId> {
        None
    }

    /// Mutable version of [`Protocol::last_round`], for renumbering.
    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        None
    }

    // Symmetry reduction: unless `Assumptions::names_matter` is set, the search may swap two
    // servers.

    /// Turns this node into the node of the server that `_other` represents. This node takes only
    /// the fixed setup (ID, peers and limits) from `_other`. It keeps the rest of its state, with
    /// every server ID in that state mapped through `_rename`. Implement this method together with
    /// [`Protocol::terms`].
    fn take_place_of(&mut self, _other: &Self, _rename: &impl Fn(ServerId) -> ServerId) {}

    /// Visits the term of each job that this node knows. A term is an ownership epoch: a number,
    /// and the ID of the owning server. Between terms with the same number, the one with the higher
    /// server ID wins.
    fn terms(&self, _visit: &mut impl FnMut(Term)) {}
}

/// A node's externally visible job counts, for invariants and metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeView {
    /// The total number of jobs on the node.
    pub jobs: usize,
    /// The number of jobs that peers have handed over to this node.
    pub helping: usize,
    /// The number of jobs waiting for a line.
    pub waiting_for_line: usize,
    /// The number of jobs with an open request for help.
    pub asking: usize,
    /// The number of jobs held as replicas for peers.
    pub mirrored: usize,
    /// The number of received faxes that would stay available if this server stopped. Such a fax is
    /// either stored at a helper (a peer that has taken it over), or has a replica at a peer and is
    /// not in use here.
    pub safe: usize,
    /// The number of active reservations: offers to peers that still hold resources.
    pub promised: usize,
}

/// The servers and clients for which a protocol creates its nodes.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ClusterLayout<'a> {
    /// The configuration of each server, in order.
    pub servers: &'a [ServerSetup],
    /// The home server (the one that it normally uses) of each client, indexed by client. Empty
    /// if unknown.
    pub homes: &'a [ServerId],
    /// The servers whose disks are in each failure domain, sorted.
    pub(crate) domains: &'a [Vec<ServerId>],
    /// The number of lines of each remote fax machine. Empty if unknown.
    pub(crate) destination_lines: &'a [u32],
    /// The servers whose failed calls change the priority of a fax.
    pub(crate) reprioritising: &'a [ServerId],
}

impl<'a> ClusterLayout<'a> {
    /// Creates a layout from the server configurations and each client's home server.
    pub const fn new(servers: &'a [ServerSetup], homes: &'a [ServerId]) -> Self {
        Self { servers, homes, domains: &[], destination_lines: &[], reprioritising: &[] }
    }

    /// Returns the number of failure domains whose loss takes the disks of both servers with it.
    pub fn shared_domains(&self, first: ServerId, second: ServerId) -> u8 {
        let has_both = |domain: &&Vec<ServerId>| {
            [first, second].iter().all(|it| domain.binary_search(it).is_ok())
        };
        self.domains.iter().filter(has_both).count().try_into().unwrap_or(u8::MAX)
    }
}

/// A protocol's assumptions about its environment, and the invariants that it guarantees.
///
/// The defaults describe decentralised servers, transport sessions that report their outcome, and
/// clients that track their jobs.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Assumptions {
    /// Sessions and calls report their outcome. A server learns whether a transfer completed, was
    /// interrupted, or was refused by a stopped peer. It also learns when a call dropped with the
    /// last page unconfirmed. In addition, a document counts as stored only when complete, and
    /// servers keep journals (durable records of their jobs).
    pub sessions_tell: bool,
    /// Clients track jobs by ID: each keeps a document until it is accepted
    /// ([`Output::Accept`]), and ignores duplicate documents and results.
    ///
    /// [`Output::Accept`]: super::Output::Accept
    pub clients_know_jobs: bool,
    /// A client that resubmits a document, which some server has already received in full, sets
    /// [`Header::round`](super::Header::round) to 1.
    pub clients_mark_resubmissions: bool,
    /// Clients poll for received faxes, because servers do not notify them.
    pub clients_look: bool,
    /// A document counts as accepted as soon as it arrives, regardless of the server's reply.
    pub accepts_at_once: bool,
    /// Servers are aware of their peers.
    pub knows_peers: bool,
    /// The peer relation is symmetric.
    pub peers_are_mutual: bool,
    /// Every server monitors all its peers by receiving periodic messages from them, which is
    /// expensive in large clusters.
    pub watches_peers: bool,
    /// The [heartbeat](Message::Heartbeat) interval, and the number of consecutive misses after
    /// which a server is considered silent. A server sends the same heartbeat to all its peers.
    pub heartbeat: Option<(Span, u32)>,
    /// The protocol tolerates lost, duplicated and delayed messages between servers, and permanent
    /// server failures. If this is set, the fuzzer injects all of these faults.
    pub expects_losses: bool,
    /// All servers work from a shared queue and document store, which is an extra node numbered
    /// after the last server.
    pub has_queue: bool,
    /// A central dispatcher observes all servers without delay and controls them as one pool. It
    /// never fails.
    pub one_dispatcher: bool,
    /// The number of disks that must hold a job before it is accepted.
    pub copies: u32,
    /// No fax machine receives a document twice, even if the first delivery is in doubt.
    pub at_most_once: bool,
    /// Every wait ends: each waiting job has a timer, or an operation in progress that will wake
    /// it.
    pub waits_end: bool,
    /// Behaviour depends on server IDs, for example through the order of peers. If IDs serve only
    /// to break ties between [terms](Protocol::terms), set this to `false` so that the exhaustive
    /// search can use symmetry reduction.
    pub names_matter: bool,
    /// An idle line goes to the most urgent waiting job, oldest first among equals. When
    /// [`Input::Usable`] reports an idle line, the node acts on that job before any other. If this
    /// is set, servers on a shared trunk keep this order across all their queues, even without
    /// [`Protocol::next_for_line`].
    pub dials_by_priority: bool,
    /// The protocol can take back a [dial](super::Output::Dial) that the driver has delayed. A
    /// driver delays a dial until the hours in which the fax may be sent, or until its number is
    /// free.
    ///
    /// If the server stops, is drained or loses the ability to call during the delay, the driver
    /// returns the fax with `Elapsed(Timer::Redial)`, which then means that no call was made. After
    /// a crash, this input precedes [`Input::Restarted`]. Without this flag, the interrupted dial
    /// ends like a dropped call.
    pub takes_back_dials: bool,
    /// The node confirms each call just before it is made. Once the driver has a line and a trunk
    /// channel for a dial, it holds them and sends `Elapsed(Timer::LineUse)`. The node answers with
    /// [`Output::Confirm`](super::Output::Confirm) to call, or with
    /// [`Output::HangUp`](super::Output::HangUp) to release them. If a fault takes them first, the
    /// dial ends as [`CallEnd::NotDialled`](super::CallEnd::NotDialled).
    pub confirms_dials: bool,
    /// A server without disk space for a client's fax redirects the client to a peer that has
    /// space, as advertised in heartbeats.
    pub refers_clients: bool,
    /// A client that receives the result of a fax while resubmitting it aborts the upload.
    pub result_ends_upload: bool,
    /// A server without a live peer accepts faxes with fewer than [`copies`](Self::copies) copies.
    pub accepts_one_copy: bool,
    /// What a server does with a fax that it cannot send or store. Availability is computed from
    /// this. Without it, every working peer is taken to help, and commands warn of that. Not needed
    /// with a [shared queue](Self::has_queue) or a [dispatcher](Self::one_dispatcher), or if servers
    /// do not [know their peers](Self::knows_peers).
    pub load_sharing: Option<LoadSharing>,
    /// The order of the servers in the scenario does more than break ties. If `false`, `failover`
    /// tries only one of several servers that are configured alike. Unlike
    /// [`names_matter`](Self::names_matter), this does not claim exact symmetry.
    pub server_order_matters: bool,
    /// The optional invariants that the exhaustive search and the fuzzer check.
    pub guarantees: Guarantees,
    /// A diagnosis finds the image processor unusable if it has failed, or if rendering is slow: its
    /// queue and one more page would take longer than the server's `slow-imaging-after`, while a
    /// line is idle. A slow processor still renders, and no [`Input::Usable`] need follow, so a node
    /// that finds no helper must try [`Output::Code`](super::Output::Code). Without this flag, the
    /// processor is unusable while any fault of it is active, whatever its queue.
    pub diagnoses_slow_rendering: bool,
    /// A server that receives calls keeps lines for them, unless the scenario sets `protect-callers = false`. A kept
    /// line does not count as idle. A diagnosis also finds no line for a fax if only the last idle one is left, but
    /// the node may still dial on that line. The server gives up the kept lines while a fax that
    /// has waited long finds no line.
    pub protects_callers: bool,
    /// A server refuses a peer's document for which it has no space. Otherwise the transfer waits.
    pub refuses_without_space: bool,
    /// A sender learns that its document has arrived, even without [`Self::sessions_tell`].
    pub learns_of_arrival: bool,
    /// The driver hands back a dial whose fax has expired, as a call that was not made.
    pub skips_expired_dials: bool,
    /// A probe call to a peer without a working trunk fails, instead of getting a busy signal.
    pub probes_need_trunk: bool,
    /// Even a fault that has ended can excuse a duplicate, because the protocol may act on it much later.
    pub faults_have_lasting_effects: bool,
    /// Like [`Self::heartbeat`], for heartbeats that go only to the [shared queue](Self::has_queue).
    pub queue_heartbeat: Option<(Span, u32)>,
}

/// Invariants that are checked only for protocols that declare them.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Guarantees {
    /// No call is made before a fax's `send-at` time, or outside the `hours` in which it may be
    /// sent.
    pub send_times: bool,
    /// A server makes no more calls for a fax than its `dials` setting allows, however often it
    /// restarts. The count of calls starts afresh if the same fax is given to the server again.
    pub dial_limit: bool,
    /// Draining a server (taking it out of service) finishes, provided that peers can take its
    /// work.
    pub drains_end: bool,
    /// A lost replica of a job is replaced once a healthy peer has disk space.
    pub restores_copies: bool,
    /// No fax starves for a line, a trunk or disk space that a reachable peer has to spare.
    pub shares_resources: bool,
    /// A fax that may have arrived is reported as sent or unknown, never as failed.
    pub reports_doubt: bool,
    /// A fax is in doubt or sent again only after an unconfirmed call, or after a fault of the
    /// server that had a line for it. Such a fault affects at most one fax per line.
    pub bounds_doubt: bool,
    /// The copies of a fax are in different failure domains, if a peer allows that.
    pub spans_domains: bool,
}

impl Guarantees {
    /// No optional invariants.
    pub const NONE: Self = Self::uniform(false);
    /// All optional invariants.
    pub(crate) const ALL: Self = Self::uniform(true);

    const fn uniform(is_declared: bool) -> Self {
        Self {
            send_times: is_declared,
            dial_limit: is_declared,
            drains_end: is_declared,
            restores_copies: is_declared,
            shares_resources: is_declared,
            reports_doubt: is_declared,
            bounds_doubt: is_declared,
            spans_domains: is_declared,
        }
    }
}

impl Assumptions {
    /// The defaults.
    pub const DEFAULT: Self = Self {
        sessions_tell: true,
        clients_know_jobs: true,
        clients_mark_resubmissions: false,
        clients_look: false,
        accepts_at_once: false,
        knows_peers: true,
        peers_are_mutual: false,
        watches_peers: false,
        heartbeat: None,
        expects_losses: false,
        has_queue: false,
        one_dispatcher: false,
        copies: 1,
        at_most_once: false,
        waits_end: false,
        names_matter: true,
        dials_by_priority: false,
        takes_back_dials: false,
        confirms_dials: false,
        refers_clients: false,
        result_ends_upload: false,
        accepts_one_copy: false,
        load_sharing: None,
        server_order_matters: true,
        guarantees: Guarantees::NONE,
        diagnoses_slow_rendering: false,
        protects_callers: false,
        refuses_without_space: false,
        learns_of_arrival: false,
        skips_expired_dials: false,
        probes_need_trunk: false,
        faults_have_lasting_effects: false,
        queue_heartbeat: None,
    };

    /// The defaults of the built-in protocols and their wrappers.
    pub(crate) const BUILT_IN: Self = Self {
        diagnoses_slow_rendering: true,
        skips_expired_dials: true,
        faults_have_lasting_effects: true,
        ..Self::DEFAULT
    };

    /// Whether a standby shares load with peers. Only a protocol that honours drains can leave an
    /// idle standby alone. Under the others, a standby works on its own.
    pub(crate) const fn standbys_have_peers(&self) -> bool {
        self.guarantees.drains_end
    }

    /// Returns the load sharing between peers, if it is declared or follows from other assumptions.
    pub(crate) const fn declared_load_sharing(&self) -> Option<LoadSharing> {
        let has_peers = self.knows_peers && !self.has_queue && !self.one_dispatcher;
        if has_peers { self.load_sharing } else { Some(LoadSharing::NONE) }
    }
}

impl Default for Assumptions {
    fn default() -> Self {
        Self::DEFAULT
    }
}
