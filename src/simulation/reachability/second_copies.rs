//! Follows the second copy of a fax, if the policy accepts none without it.

use super::{NetworkState, copy_calls};
use crate::base::ids::{Part, ServerId};
use crate::protocol::Assumptions;
use crate::record::events::Direction;
use crate::scenario::{ClientSpec, Named};

impl NetworkState<'_, '_> {
    /// Whether a fax that `server` has stored gets the copies that the policy demands.
    pub(super) fn has_second_copy(&self, server: ServerId, direction: Direction) -> bool {
        let Assumptions { copies, accepts_one_copy, .. } = self.model.assumptions;
        if copies < 2 || accepts_one_copy {
            return true;
        }
        let mut peers = self.model.peers_of(server);
        // An outbound fax is not yet rendered, and the caller of an inbound one may not wait.
        let is_copied_by_call =
            || direction == Direction::Internal && self.called_mirror(server).is_some();

        peers.clone().next().is_none()
            || peers.any(|peer| self.can_store_on(server, peer))
            || is_copied_by_call()
    }

    /// Returns the peers of `server` in the order in which it offers them copies.
    fn ring(&self, server: ServerId) -> impl Iterator<Item = ServerId> {
        let peers = self.model.peers_of(server);
        peers.clone().skip_while(move |&peer| peer < server).chain(peers)
    }

    /// Returns the peer to which `server` copies by a call if the LAN leads to none, provided that
    /// the call succeeds. The server keeps calling the first peer that it takes to be alive.
    fn called_mirror(&self, server: ServerId) -> Option<ServerId> {
        let is_called = |&peer: &ServerId| {
            self.is_up(peer) && !self.hears(server, peer) && !self.finds_dead(server, peer)
        };
        self.ring(server).find(is_called).filter(|&peer| {
            self.can_call(server, Direction::Outgoing)
                && self.can_store(peer)
                && self.can_call(peer, Direction::Incoming)
        })
    }

    /// Returns the fraction of the inbound faxes that `server` copies to `peer` by a call before
    /// their callers hang up.
    fn copy_by_call(&self, server: ServerId, peer: ServerId) -> f64 {
        let is_cut_off = |client: &Named<ClientSpec>| {
            let mut servers = client.number.servers.iter();
            servers.any(|&it| self.reactions.acting_server(it) == server)
                && !self.reaches(client.lan.id(), server)
        };
        // The caller occupies a line, and so do the calls about faxes that cannot be read.
        let stays_unread =
            !self.can_render(server) || self.model.scenario.clients.iter().any(is_cut_off);
        if self.working_lines(server) < 2 || stays_unread {
            return 0.0;
        }
        let mut fractions = self.model.copies_in_time.borrow_mut();
        let estimate = || copy_calls::fraction_in_time(self.model.scenario, server, peer);
        *fractions.entry((server, peer)).or_insert_with(estimate)
    }

    /// Whether `server` misses the heartbeats of `peer`, calls it, and gets no answer.
    fn finds_dead(&self, server: ServerId, peer: ServerId) -> bool {
        let answers_call = self.works(Part::Modem(peer)) && self.working_lines(peer) > 0;
        let shows_life =
            self.works(Part::Server(peer)) && (self.hears(server, peer) || answers_call);
        // A server without a trunk stops dialling only if a peer has one.
        let has_trunk = |it| self.has_trunk(it, Direction::Outgoing);
        let dials = has_trunk(server) || !self.model.peers_of(server).any(has_trunk);
        !shows_life && self.has_line(server) && self.dialling_lines(server) > 0 && dials
    }

    /// Follows an inbound fax from the disk of `server` to that of its mirror, if it needs one.
    pub(super) fn store_with_copy(&self, server: ServerId) -> f64 {
        if self.has_second_copy(server, Direction::Incoming) {
            return 1.0;
        }
        self.called_mirror(server).map_or(0.0, |it| self.copy_by_call(server, it))
    }
}
