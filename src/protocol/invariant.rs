//! Invariants that a protocol states about its own nodes.

use std::fmt;

use crate::ids::ServerId;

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
}

impl<'a, P> NodeState<'a, P> {
    pub(crate) const fn new(id: ServerId, node: &'a P, is_up: bool) -> Self {
        Self { id, node, is_up }
    }
}

type Check<P> = dyn Fn(&[NodeState<'_, P>]) -> Result<(), String> + Send + Sync;

/// A condition on the nodes of protocol `P` that must hold after every event. See
/// [`Protocol::invariants`](super::Protocol::invariants).
pub struct Invariant<P> {
    name: &'static str,
    check: Box<Check<P>>,
}

impl<P: 'static> Invariant<P> {
    /// Creates an invariant. `name` says what should hold, such as "at most one server has the
    /// token". `check` gets all nodes in order, and describes a violation in its error. If that text
    /// mentions `job N`, reports show the events of that job.
    pub fn new(
        name: &'static str,
        check: impl Fn(&[NodeState<'_, P>]) -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        Self { name, check: Box::new(check) }
    }

    /// Converts this to an invariant of a protocol `W` whose nodes contain those of `P`.
    pub fn for_wrapper<W: 'static>(self, inner: fn(&W) -> &P) -> Invariant<W> {
        Invariant::new(self.name, move |wrappers| {
            let mut nodes = Vec::with_capacity(wrappers.len());
            for wrapper in wrappers {
                nodes.push(NodeState::new(wrapper.id, inner(wrapper.node), wrapper.is_up));
            }
            self.check(&nodes)
        })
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
