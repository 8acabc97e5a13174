//! Load sharing as in commercial products: a server that cannot send a fax forwards it to a peer,
//! the *helper*, without asking first.
//!
//! - `static-proxy` (like HylaFAX+ with a proxy) always forwards to the same peer.
//! - `ordered-list` (like Zetafax with a server list) forwards to the first listed peer that
//!   accepts the fax.
//! - `ranked` (like `MESSAGEmanager`) forwards to the server with the lowest cost in time and
//!   money, based on the peers' state reports. The server itself is a candidate as long as it can
//!   send.
//!
//! Forwarding fails if the peer is down, or if it has no idle line and a full queue. The sender
//! learns of such a failure. If the peer crashes while holding the fax, the sender waits for the
//! peer to restart. A full disk never causes forwarding.

use super::PatentStep;
use super::sharing::Fax;
use crate::ids::{JobId, ServerId};
use crate::protocol::interface::{Medium, Node, Outbox, Output};
use crate::protocol::message::CallResult;
use crate::protocol::parts::{Part, Parts};
use crate::protocol::rules::{RankedSettings, Rules};
use crate::protocol::selection;
use crate::protocol::spooler::{FaxLocation, FaxPhase};
use crate::units::Span;

impl<O: Outbox> PatentStep<'_, O> {
    pub(super) const fn forwards_without_asking(&self) -> bool {
        self.rules.forward_without_asking()
    }

    /// Forwards a fax that this server cannot send because `shortage` (its line, modem or another
    /// part) is unusable, if the policy has a peer for it. Returns whether the fax was forwarded.
    pub(super) fn try_forward(&mut self, id: JobId, shortage: Part) -> bool {
        let helper = match self.rules {
            Rules::StaticProxy => self.server.setup.proxy,
            Rules::OrderedList => self.server.setup.peers.first().copied(),
            Rules::Ranked(settings) => self.cheapest_peer(settings, id).map(|(_, peer)| peer),
            _ => None,
        };
        let target = helper.filter(|_| shortage != Part::Storage);
        target.is_some_and(|helper| self.forward_to(id, helper, Some(shortage)))
    }

    /// Under `ranked`, forwards a fax to a cheaper peer, if there is one, although this server
    /// could send the fax itself. Returns whether the fax was forwarded.
    pub(super) fn try_forward_to_cheaper_peer(&mut self, id: JobId) -> bool {
        let Rules::Ranked(settings) = self.rules else { return false };
        let local_cost = self.server.setup.call_cost;
        let cheapest = self.cheapest_peer(settings, id).filter(|&(cost, _)| cost < local_cost);
        cheapest.is_some_and(|(_, peer)| self.forward_to(id, peer, None))
    }

    /// Estimates the cost of sending from `peer`: the handover time, plus the wait for a line, plus
    /// the call cost, which is expressed as a delay. Returns `None` if the peer has not reported
    /// its state, has no working line or lacks one of `required_parts`.
    fn estimate_cost(
        &self,
        settings: &RankedSettings,
        peer: ServerId,
        required_parts: Parts,
    ) -> Option<Span> {
        let state = self.server.selector.state(peer)?;
        let can_send = state.unusable.and(required_parts).is_empty() && state.free.lines_in_all > 0;
        let calls_ahead = if state.free.lines > 0 { 0 } else { u64::from(state.waiting) + 1 };
        let lines = u64::from(state.free.lines_in_all.max(1));
        let wait = Span::from_nanos((settings.call_time * calls_ahead).as_nanos() / lines);
        can_send.then(|| settings.hand_over_time + wait + state.call_cost)
    }

    /// Returns the lowest cost among the peers, and the first peer with that cost. Returns `None`
    /// if no peer can send the fax, or if the fax is not outgoing.
    fn cheapest_peer(&mut self, settings: &RankedSettings, id: JobId) -> Option<(Span, ServerId)> {
        let is_encoded = self.fax(id).filter(|fax| fax.destination.is_some())?.encoded;
        // An idle line is not required, because the fax can queue for one.
        let required_parts = Parts::of(&[Part::Unit]);
        let required_parts =
            if is_encoded { required_parts } else { required_parts.with(Part::Imaging) };
        let peers = self.server.setup.peers.iter();
        let costs = peers
            .filter_map(|&peer| Some((self.estimate_cost(settings, peer, required_parts)?, peer)));
        costs.min_by_key(|&(cost, _)| cost)
    }

    /// Forwards the document unchanged to `helper`. Does nothing and returns `false` unless it is
    /// an outgoing fax of one of this server's own clients. `shortage` is the unusable part, or
    /// `None` if the helper is merely cheaper.
    fn forward_to(&mut self, id: JobId, helper: ServerId, shortage: Option<Part>) -> bool {
        let Some(fax) = self.server.spooler.faxes.get_mut(id) else { return false };
        if fax.destination.is_none() || fax.requester.is_some() {
            return false;
        }
        self.server.last_round += 1;
        (fax.phase, fax.location) = (FaxPhase::Delegated, FaxLocation::At(helper));
        (fax.sharing.round, fax.sharing.forwarded_for) = (self.server.last_round, shortage);
        let message = fax.to_message(fax.sharing.round);
        self.out.put(Output::Gives { job: id, trouble: shortage });
        self.out.put(Output::Send { to: Node::Server(helper), message, way: Medium::Lan });
        true
    }

    /// Handles a failed forward to `helper`: tries the next peer, or continues on this server. The
    /// fax fails instead if it has expired or its local document has been lost.
    pub(super) fn on_forward_failed(&mut self, id: JobId, helper: ServerId) {
        let is_at_helper =
            |fax: &&mut Fax| fax.destination.is_some() && fax.location == FaxLocation::At(helper);
        let Some(fax) = self.fax(id).filter(is_at_helper) else { return };
        let (shortage, is_expired, stored) = (fax.sharing.forwarded_for, fax.overdue, fax.stored);
        fax.location = FaxLocation::Local;
        if !stored {
            return self.spooler().finish(id, CallResult::StorageFailed);
        }
        if is_expired {
            return self.spooler().finish(id, CallResult::TimedOut);
        }
        self.server.selector.clear_state(helper);
        let is_forwarded = match (self.rules, shortage) {
            (Rules::OrderedList, _) => {
                let peers = &self.server.setup.peers;
                let next_peer = peers.iter().skip_while(|&&peer| peer != helper).nth(1).copied();
                next_peer.is_some_and(|next| self.forward_to(id, next, shortage))
            }
            (Rules::Ranked(_), Some(shortage)) => self.try_forward(id, shortage),
            (Rules::Ranked(_), None) => self.try_forward_to_cheaper_peer(id),
            _ => false,
        };
        match shortage {
            _ if is_forwarded => {}
            Some(shortage) => {
                self.out.put(Output::Unhelped(id));
                self.continue_locally(id, shortage);
            }
            None => self.spooler().send_locally(id),
        }
    }

    /// Starts a state report to the peers, if the policy sends them.
    pub(super) fn start_state_report(&mut self) {
        if let Some(interval) = self.rules.state_report_interval() {
            selection::start_state_report(interval, &self.server.setup, self.out);
        }
    }
}
