//! Invariants that a protocol states about its own nodes.

use std::fmt;

use crate::base::ids::ServerId;

/// A node as an [`Invariant`] sees it.
#[derive(Debug)]
#[non_exhaustive]
pub struct NodeState<'a, P> {
    /// The node's server.
    pub id: ServerId,
    /// The node. If its server is down, this is the state from which it would restart.
    pub node: &'a P,
    /// Whether the server is running. A paused server counts as running.
    pub is_up: bool,
    /// Whether the server is frozen, or has yet to handle the timers that ran out meanwhile.
    pub is_paused: bool,
}

impl<P> NodeState<'_, P> {
    /// Returns the state of the same server with another view of its `node`.
    pub(crate) const fn with_node<'n, Q>(&self, node: &'n Q) -> NodeState<'n, Q> {
        NodeState { id: self.id, node, is_up: self.is_up, is_paused: self.is_paused }
    }
}

type Check<P> = dyn Fn(&[NodeState<'_, P>]) -> Result<(), String> + Send + Sync;

/// When a condition must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PropertyKind {
    Always,
    Eventually,
    Sometimes,
}

/// A condition on the nodes of protocol `P` that must hold [always](Self::new),
/// [eventually](Self::eventually) or [sometimes](Self::sometimes). See
/// [`Protocol::invariants`](super::Protocol::invariants).
///
/// ```
/// use faxsim::protocol::{Invariant, NodeState};
///
/// struct Member {
///     has_token: bool,
/// }
///
/// let one_token =
///     Invariant::new("at most one server has the token", |nodes: &[NodeState<'_, Member>]| {
///         let holders = nodes.iter().filter(|state| state.is_up && state.node.has_token).count();
///         if holders <= 1 { Ok(()) } else { Err(format!("{holders} servers have it")) }
///     });
/// ```
pub struct Invariant<P> {
    kind: PropertyKind,
    name: &'static str,
    check: Box<Check<P>>,
}

impl<P: 'static> Invariant<P> {
    /// Creates an invariant that must hold after every event.
    ///
    /// `name` says what should hold, such as "at most one server has the
    /// token". `check` gets all nodes in order, and describes a violation in its error. If that text
    /// mentions `job N`, reports show the events of that job.
    pub fn new(
        name: &'static str,
        check: impl Fn(&[NodeState<'_, P>]) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        Self { kind: PropertyKind::Always, name, check: Box::new(check) }
    }

    /// Like [`Self::new`], for a condition that must hold once faults have ended and the system has
    /// settled, such as "every lease is returned". A server that is down then has failed permanently.
    pub fn eventually(
        name: &'static str,
        check: impl Fn(&[NodeState<'_, P>]) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        Self { kind: PropertyKind::Eventually, ..Self::new(name, check) }
    }

    /// Describes a situation that some run must reach, such as "a fax is handed over". Without one, a
    /// protocol that never does anything passes.
    pub fn sometimes(
        name: &'static str,
        is_reached: impl Fn(&[NodeState<'_, P>]) -> bool + Send + Sync + 'static,
    ) -> Self {
        let reached = Self::new(
            name,
            move |nodes| {
                if is_reached(nodes) { Ok(()) } else { Err(String::new()) }
            },
        );
        Self { kind: PropertyKind::Sometimes, ..reached }
    }

    /// Converts this to an invariant of a protocol `W` whose nodes contain those of `P`.
    pub fn for_wrapper<W: 'static>(self, inner: fn(&W) -> &P) -> Invariant<W> {
        let kind = self.kind;
        let converted = Invariant::new(self.name, move |wrappers| {
            let mut nodes = Vec::with_capacity(wrappers.len());
            for wrapper in wrappers {
                nodes.push(wrapper.with_node(inner(wrapper.node)));
            }
            self.check(&nodes)
        });
        Invariant { kind, ..converted }
    }

    pub(crate) const fn kind(&self) -> PropertyKind {
        self.kind
    }

    pub(crate) const fn name(&self) -> &'static str {
        self.name
    }

    pub(crate) fn check(&self, nodes: &[NodeState<'_, P>]) -> Result<(), String> {
        // Logs and charts give a violation one line.
        (self.check)(nodes).map_err(|text| text.split_whitespace().collect::<Vec<_>>().join(" "))
    }
}

impl<P> fmt::Debug for Invariant<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Invariant").field(&self.name).finish()
    }
}
