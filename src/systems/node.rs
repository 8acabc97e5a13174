//! One node of any system: a value, whichever protocol it follows, with the settings that it goes by. All that others
//! know of it is its [`Protocol`], which is handed on here and nowhere else.

use std::any::Any;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

use crate::ids::{JobId, ServerId};
use crate::protocol::{
    ClusterLayout, DynOutbox, HandoverId, Input, Message, NodeView, Outbox, Part, Protocol, Term,
};

/// The logic of a node: a FAX server's, the queue's or a dispatcher's.
pub struct Logic(Box<dyn AnyNode>);

impl Logic {
    /// All nodes of a system, without jobs.
    pub(super) fn all<P: Protocol>(
        settings: &'static P::Settings,
        layout: &ClusterLayout<'_>,
    ) -> Vec<Self> {
        let nodes = P::nodes(settings, layout).into_iter();
        nodes.map(|node| Self::new(node, settings)).collect()
    }

    fn new<P: Protocol>(node: P, settings: &'static P::Settings) -> Self {
        Self(Box::new(Following { node, settings }))
    }
}

/// A node with its settings.
struct Following<P: Protocol> {
    node: P,
    settings: &'static P::Settings,
}

/// [`Protocol`] for any node. What its methods say is said there.
pub trait AnyNode: Any + Send + Sync {
    fn step(&mut self, input: Input, out: &mut dyn Outbox);
    fn step_for(&mut self, server: ServerId, input: Input, out: &mut dyn Outbox);
    fn foresee(&mut self, server: ServerId, part: Option<Part>, out: &mut dyn Outbox);
    fn view(&self) -> NodeView;
    fn view_of(&self, server: ServerId) -> NodeView;
    fn waiting_for_line(&self) -> Option<usize>;
    fn next_for_line(&self) -> Option<(u8, JobId)>;
    fn counts_on(&self, job: JobId) -> Option<ServerId>;

    // For searches.

    fn heartbeat(&self) -> Option<Message>;
    fn heeds(&self, peer: ServerId, heartbeat: &Message) -> bool;
    fn owns(&self, job: JobId) -> bool;
    fn stays_idle(&self, from: ServerId, message: &Message, is_named: bool) -> bool;
    fn begin_anew(&mut self);
    fn forget(&mut self);
    fn heard(&self, peer: ServerId) -> HandoverId;
    fn forget_heard(&mut self, peer: ServerId);
    fn ignores_call_to(&self, peer: ServerId) -> bool;
    fn renumbers(&self) -> bool;
    fn rounds(&self, own: ServerId, each: &mut dyn FnMut(ServerId, &HandoverId));
    fn rounds_mut(&mut self, own: ServerId, each: &mut dyn FnMut(ServerId, &mut HandoverId));
    fn last_round(&self) -> Option<HandoverId>;
    fn last_round_mut(&mut self) -> Option<&mut HandoverId>;
    fn take_place_of(&mut self, other: &Logic, name: &dyn Fn(ServerId) -> ServerId);
    fn terms(&self, each: &mut dyn FnMut(Term));

    // As a value.

    fn copied(&self) -> Logic;
    fn is_as(&self, other: &Logic) -> bool;
    fn hash_into(&self, hasher: &mut dyn Hasher);
    fn debug(&self) -> &dyn fmt::Debug;
}

impl<P: Protocol> AnyNode for Following<P> {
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

    fn rounds(&self, own: ServerId, mut each: &mut dyn FnMut(ServerId, &HandoverId)) {
        self.node.rounds(own, &mut each);
    }

    fn rounds_mut(&mut self, own: ServerId, mut each: &mut dyn FnMut(ServerId, &mut HandoverId)) {
        self.node.rounds_mut(own, &mut each);
    }

    fn last_round(&self) -> Option<HandoverId> {
        self.node.last_round()
    }

    fn last_round_mut(&mut self) -> Option<&mut HandoverId> {
        self.node.last_round_mut()
    }

    fn take_place_of(&mut self, other: &Logic, name: &dyn Fn(ServerId) -> ServerId) {
        if let Some(other) = other.as_any().downcast_ref::<Self>() {
            self.node.take_place_of(&other.node, &name);
        }
    }

    fn terms(&self, mut each: &mut dyn FnMut(Term)) {
        self.node.terms(&mut each);
    }

    fn copied(&self) -> Logic {
        Logic::new(self.node.clone(), self.settings)
    }

    fn is_as(&self, other: &Logic) -> bool {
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

impl Logic {
    fn as_any(&self) -> &dyn Any {
        &*self.0
    }
}

impl Deref for Logic {
    type Target = dyn AnyNode;

    fn deref(&self) -> &Self::Target {
        &*self.0
    }
}

impl DerefMut for Logic {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut *self.0
    }
}

impl Clone for Logic {
    fn clone(&self) -> Self {
        self.copied()
    }
}

impl fmt::Debug for Logic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.debug().fmt(f)
    }
}

impl PartialEq for Logic {
    fn eq(&self, other: &Self) -> bool {
        self.is_as(other)
    }
}

impl Eq for Logic {}

impl Hash for Logic {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.hash_into(state);
    }
}
