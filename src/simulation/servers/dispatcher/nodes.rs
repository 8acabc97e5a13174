//! Which node controls a server, and what follows from that. Each server has a node of its own,
//! except in an ideal pool, where all share the dispatcher's node, which never fails.

use super::Dispatcher;
use crate::base::ids::ServerId;
use crate::base::units::Time;
use crate::node::systems::DynNode;
use crate::protocol::NodeState;
use crate::simulation::Context;
use crate::simulation::servers::Servers;
use crate::simulation::servers::host::Host;
use crate::simulation::telephony::dial_order::LineWaiters;

impl Dispatcher {
    #[cold]
    fn move_to(&mut self, hosts: &mut [Host], to: ServerId) {
        let from = std::mem::replace(&mut self.host, to);
        if let Ok([from, to]) = hosts.get_disjoint_mut([from.index(), to.index()]) {
            to.station.swap_dispatcher(&mut from.station);
        }
    }
}

impl Servers<'_> {
    /// Makes sure that the station of `server` holds the node that controls it.
    #[inline(always)]
    pub(crate) fn bring_node_to(&mut self, server: ServerId) {
        if let Some(dispatcher) = &mut self.dispatcher {
            dispatcher.move_to(&mut self.hosts, server);
        }
    }

    /// Returns the host that holds the node of `server` and its queues of faxes for each
    /// destination.
    #[inline]
    pub(crate) fn controlling_host(&self, server: ServerId) -> &Host {
        &self[self.dispatcher().map_or(server, |dispatcher| dispatcher.host)]
    }

    /// Returns the index of the faxes that wait for a line in the node of `server`.
    pub(crate) fn line_waiters(&mut self, server: ServerId) -> &mut LineWaiters {
        match &mut self.dispatcher {
            Some(dispatcher) => &mut dispatcher.line_waiters,
            None => &mut self.hosts[server.index()].line_waiters,
        }
    }

    /// Returns the protocol's nodes in order.
    pub(crate) fn node_states(&self, now: Time) -> impl Iterator<Item = NodeState<'_, DynNode>> {
        let count = if self.dispatcher.is_some() { 1 } else { self.len() };
        self.ids().take(count).map(move |id| NodeState {
            id,
            node: self.node(id),
            is_up: self.is_node_up(id),
            is_paused: self.dispatcher.is_none() && self[id].lifecycle.is_paused_or_resuming(now),
        })
    }

    /// Whether one node controls both servers.
    pub(crate) fn have_same_node(&self, first: ServerId, second: ServerId) -> bool {
        first == second || self.dispatcher.is_some()
    }

    /// Whether a node crashes and pauses with its server.
    pub(crate) const fn can_nodes_fail(&self) -> bool {
        self.dispatcher.is_none()
    }

    /// Whether a node receives the inputs for `server`.
    pub(crate) fn is_node_up(&self, server: ServerId) -> bool {
        self[server].is_up() || !self.can_nodes_fail()
    }

    /// Whether all servers take their faxes from one queue: the dispatcher's or the shared queue.
    pub(crate) const fn have_common_queue(&self, context: &Context<'_>) -> bool {
        context.assumptions.has_queue || self.dispatcher.is_some()
    }

    /// Whether a fax that waits at `server` is in such a queue, so that any server may dial it.
    pub(crate) fn queues_for_all(&self, context: &Context<'_>, server: ServerId) -> bool {
        self.dispatcher.is_some() || context.is_shared_queue(server)
    }
}
