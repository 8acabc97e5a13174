//! Dead-variable reduction (Bozga, Fernandez and Ghirvu, SAS 1999): state that can no longer affect
//! behaviour is reset, so that it does not distinguish worlds (states of the model). The following
//! state is dead:
//!
//! - The last round number that a server has seen from a peer, if no stale notice from that peer is
//!   in flight. A notice is a request for help, and the peer numbers its rounds of notices. The
//!   number serves only to recognize stale notices, and later notices have higher numbers.
//! - A probe call, which tests whether a peer is up, once that peer has been heard from. The result
//!   of the call is ignored. If the peer goes silent again, it is probed again.
//! - A crashed server's reservations, and the peers that it considered dead or unreachable. A
//!   restart clears them before they are read. This holds only while the disk is intact and can no
//!   longer fail; otherwise the server would first learn of the disk failure. Nor does it hold
//!   after a crash in the middle of a step that accepts a fax.
//! - The entire state of a permanently failed server, which is never read again. The `faults`
//!   module resets it when the server fails.

use super::{Host, Payload, RunState, World};
use crate::base::ids::ServerId;
use crate::protocol::{HandoverId, Message, Node};

impl World {
    /// Resets state that can no longer affect behaviour.
    pub fn forget_dead_variables(&mut self) {
        let disks_may_fail = self.budget.disks > 0;
        for id in (0..self.hosts.len()).map(ServerId::from) {
            let host = self.host(id);
            if host.state == RunState::Down
                && !disks_may_fail
                && !host.station.has_inputs_awaiting_restart()
            {
                self.clear_volatile_state(id);
            }
            while let Some(peer) = self.find_forgettable_peer(id) {
                self.host_mut(id).station.node_mut().forget_heard(peer);
            }
            self.drop_obsolete_probes(id);
        }
    }

    /// Clears the state that a restart would clear before reading it.
    fn clear_volatile_state(&mut self, id: ServerId) {
        let mut node = self.host(id).logic().clone();
        node.forget();
        if node != *self.host(id).logic() {
            *self.host_mut(id).station.node_mut() = node;
        }
    }

    /// Returns a peer whose last round number server `id` can forget. The server needs that number
    /// only while a stale notice from the peer is in flight.
    fn find_forgettable_peer(&self, id: ServerId) -> Option<ServerId> {
        let has_stale_notice = |peer: ServerId, last_round: HandoverId| {
            self.in_flight.iter().any(|envelope| {
                matches!(
                    envelope.parcel,
                    Payload::Message(Message::Notice { round, .. }) if round <= last_round
                ) && (envelope.from, envelope.to) == (Node::Server(peer), Node::Server(id))
            })
        };
        let last_round = |peer: &ServerId| self.host(id).logic().heard(*peer);
        let mut peers = (0..self.hosts.len()).map(ServerId::from);
        peers.find(|peer| last_round(peer) > 0 && !has_stale_notice(*peer, last_round(peer)))
    }

    /// Drops probe calls to peers that have since been heard from.
    fn drop_obsolete_probes(&mut self, id: ServerId) {
        let Host { probes, station, .. } = self.host(id);
        if probes.iter().any(|&peer| station.node().ignores_call_to(peer)) {
            let Host { probes, station, .. } = self.host_mut(id);
            probes.retain(|&peer| !station.node().ignores_call_to(peer));
        }
    }
}
