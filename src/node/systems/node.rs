//! A type-erased protocol node (the state machine of one server, queue or dispatcher), bundled with
//! its settings. The rest of the crate calls a node's [`Protocol`] methods only through this
//! module.

use std::any::Any;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

use crate::base::ids::{JobId, ServerId};
use crate::protocol::{
    ClusterLayout, DynOutbox, HandoverId, Input, Message, NodeView, Outbox, Part, Protocol, Term,
};

/// A node of any protocol: a fax server, the shared queue or a dispatcher.
pub struct DynNode(Box<dyn AnyNode>);

impl DynNode {
    /// Creates all nodes of protocol `P` in their initial state.
    pub(super) fn create_all<P: Protocol>(
        settings: &'static P::Settings,
        layout: &ClusterLayout<'_>,
    ) -> Vec<Self> {
        let nodes = P::nodes(settings, layout).into_iter();
        nodes.map(|node| Self::new(node, settings)).collect()
    }

    fn new<P: Protocol>(node: P, settings: &'static P::Settings) -> Self {
        Self(Box::new(ConfiguredNode { node, settings }))
    }
}

/// A node with its settings.
struct ConfiguredNode<P: Protocol> {
    node: P,
    settings: &'static P::Settings,
}

/// A dyn-compatible version of [`Protocol`]. See that trait for the full documentation of the
/// methods.
pub trait AnyNode: Any + Send + Sync {
    fn step(&mut self, input: Input, out: &mut dyn Outbox);
    /// Like `step`, for a dispatcher: `server` is where the input occurred.
    fn step_for(&mut self, server: ServerId, input: Input, out: &mut dyn Outbox);
    /// Warns a dispatcher that `part` (a component such as the disk) of `server` is about to fail.
    /// `None` means the whole server.
    fn foresee(&mut self, server: ServerId, part: Option<Part>, out: &mut dyn Outbox);
    /// Returns the node's job counts.
    fn view(&self) -> NodeView;
    /// Like `view`, restricted to the jobs at `server`.
    fn view_of(&self, server: ServerId) -> NodeView;
    /// Returns the number of faxes waiting for one of this node's telephone lines, or `None` if
    /// servers have no queues of their own.
    fn waiting_for_line(&self) -> Option<usize>;
    /// Returns the priority and ID of the job that is next in the queue for a line.
    fn next_for_line(&self) -> Option<(u8, JobId)>;
    /// Returns whether `job` is in the queue for a line, and can be dialled out of turn.
    fn waits_for_line(&self, job: JobId) -> bool;
    /// Returns the peer that this node believes to hold the replica of `job`.
    fn counts_on(&self, job: JobId) -> Option<ServerId>;

    // Used by the model checker. `heartbeat` and `heeds` also speed up simulations.

    /// Returns the heartbeat that the node would send now.
    fn heartbeat(&self) -> Option<Message>;
    /// Returns whether handling `heartbeat` would do more than restart the peer's silence timer.
    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool;
    fn owns(&self, job: JobId) -> bool;
    /// Returns whether `message`, which has no effect now, can never have one later. For a
    /// `Message::Void`, the last argument says whether another message in flight refers to the same
    /// handover.
    fn stays_idle(&self, from: ServerId, message: &Message, is_named: bool) -> bool;
    /// Lets a permanently failed node return to its initial state.
    fn begin_anew(&mut self);
    /// Lets a crashed node drop its volatile state.
    fn forget(&mut self);
    /// Returns the latest round (handover number) seen from `peer`.
    fn heard(&self, peer: ServerId) -> HandoverId;
    /// Forgets the latest round seen from `peer`.
    fn forget_heard(&mut self, peer: ServerId);
    /// Returns whether the result of a probe call, which checks whether `peer` is up, would have no
    /// effect.
    fn ignores_call_to(&self, peer: ServerId) -> bool;
    /// Returns whether the model checker may renumber the rounds.
    fn renumbers(&self) -> bool;
    /// Visits every round number stored in this node, together with the node that issued it.
    fn rounds(&self, own_id: ServerId, visit: &mut dyn FnMut(ServerId, &HandoverId));
    fn rounds_mut(&mut self, own_id: ServerId, visit: &mut dyn FnMut(ServerId, &mut HandoverId));
    /// Returns the last round number that this node issued, if `rounds` omits it.
    fn last_round(&self) -> Option<HandoverId>;
    fn last_round_mut(&mut self) -> Option<&mut HandoverId>;
    /// Moves this node to the position of `other`, for symmetry reduction. The node keeps its own
    /// state, with every server ID mapped by `map_id`, and takes its fixed setup from `other`.
    fn take_place_of(&mut self, other: &DynNode, map_id: &dyn Fn(ServerId) -> ServerId);
    /// Visits the term (ownership number) of each job that this node knows.
    fn terms(&self, visit: &mut dyn FnMut(Term));

    // Type-erased `Clone`, `PartialEq`, `Hash` and `Debug`.

    fn copied(&self) -> DynNode;
    /// Returns whether `other` has the same type and state. Settings are not compared.
    fn is_as(&self, other: &DynNode) -> bool;
    fn hash_into(&self, hasher: &mut dyn Hasher);
    fn debug(&self) -> &dyn fmt::Debug;
}

impl<P: Protocol> AnyNode for ConfiguredNode<P> {
    fn step(&mut self, input: Input, out: &mut dyn Outbox) {
        self.node.step(self.settings, input, &mut DynOutbox(out));
    }

    fn step_for(&mut self, server: ServerId, input: Input, out: &mut dyn Outbox) {
        self.node.step_for(self.settings, server, input, &mut DynOutbox(out));
    }

    fn foresee(&mut self, server: ServerId, part: Option<Part>, out: &mut dyn Outbox) {
        self.node.foresee(server, part, &mut DynOutbox(out));
    }

    fn view(&self) -> NodeView {
        self.node.view()
    }

    fn view_of(&self, server: ServerId) -> NodeView {
        self.node.view_of(server)
    }

    fn waiting_for_line(&self) -> Option<usize> {
        self.node.waiting_for_line()
    }

    fn next_for_line(&self) -> Option<(u8, JobId)> {
        self.node.next_for_line()
    }

    fn waits_for_line(&self, job: JobId) -> bool {
        self.node.waits_for_line(job)
    }

    fn counts_on(&self, job: JobId) -> Option<ServerId> {
        self.node.counts_on(job)
    }

    fn heartbeat(&self) -> Option<Message> {
        self.node.heartbeat()
    }

    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool {
        self.node.heeds(peer, heartbeat)
    }

    fn owns(&self, job: JobId) -> bool {
        self.node.owns(job)
    }

    fn stays_idle(&self, from: ServerId, message: &Message, is_named: bool) -> bool {
        self.node.stays_idle(self.settings, from, message, is_named)
    }

    fn begin_anew(&mut self) {
        self.node.begin_anew();
    }

    fn forget(&mut self) {
        self.node.forget();
    }

    fn heard(&self, peer: ServerId) -> HandoverId {
        self.node.heard(peer)
    }

    fn forget_heard(&mut self, peer: ServerId) {
        self.node.forget_heard(peer);
    }

    fn ignores_call_to(&self, peer: ServerId) -> bool {
        self.node.ignores_call_to(peer)
    }

    fn renumbers(&self) -> bool {
        self.node.renumbers()
    }

    fn rounds(&self, own_id: ServerId, mut visit: &mut dyn FnMut(ServerId, &HandoverId)) {
        self.node.rounds(own_id, &mut visit);
    }

    fn rounds_mut(
        &mut self,
        own_id: ServerId,
        mut visit: &mut dyn FnMut(ServerId, &mut HandoverId),
    ) {
        self.node.rounds_mut(own_id, &mut visit);
    }

    fn last_round(&self) -> Option<HandoverId> {
        self.node.last_round()
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        self.node.last_round_mut()
    }

    fn take_place_of(&mut self, other: &DynNode, map_id: &dyn Fn(ServerId) -> ServerId) {
        if let Some(other) = other.as_any().downcast_ref::<Self>() {
            self.node.take_place_of(&other.node, &map_id);
        }
    }

    fn terms(&self, mut visit: &mut dyn FnMut(Term)) {
        self.node.terms(&mut visit);
    }

    fn copied(&self) -> DynNode {
        DynNode::new(self.node.clone(), self.settings)
    }

    fn is_as(&self, other: &DynNode) -> bool {
        let other = other.as_any().downcast_ref::<Self>();
        other.is_some_and(|other| other.node == self.node)
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.node.hash(&mut hasher);
    }

    fn debug(&self) -> &dyn fmt::Debug {
        &self.node
    }
}

impl DynNode {
    fn as_any(&self) -> &dyn Any {
        &*self.0
    }

    /// Returns the node if it belongs to protocol `P`.
    pub(super) fn downcast<P: Protocol>(&self) -> Option<&P> {
        self.as_any().downcast_ref::<ConfiguredNode<P>>().map(|configured| &configured.node)
    }

    /// Like [`Self::downcast`], but mutable.
    pub(crate) fn downcast_mut<P: Protocol>(&mut self) -> Option<&mut P> {
        let node: &mut dyn Any = &mut *self.0;
        node.downcast_mut::<ConfiguredNode<P>>().map(|configured| &mut configured.node)
    }
}

impl Deref for DynNode {
    type Target = dyn AnyNode;

    fn deref(&self) -> &Self::Target {
        &*self.0
    }
}

impl DerefMut for DynNode {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut *self.0
    }
}

impl Clone for DynNode {
    fn clone(&self) -> Self {
        self.copied()
    }
}

impl fmt::Debug for DynNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.debug().fmt(f)
    }
}

impl PartialEq for DynNode {
    fn eq(&self, other: &Self) -> bool {
        self.is_as(other)
    }
}

impl Eq for DynNode {}

impl Hash for DynNode {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.hash_into(state);
    }
}
