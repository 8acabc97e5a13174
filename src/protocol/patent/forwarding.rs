//! Load sharing as in commercial products: a server that cannot send a fax forwards it to a peer,
//! the *helper*, without asking first.
//!
//! - `static-proxy` (like HylaFAX+ with a proxy) always forwards to the same peer.
//! - `ordered-list` (like Zetafax with a server list) forwards to the first listed peer that
//!   accepts the fax.
//! - `ranked` (like `MESSAGEmanager`) forwards to the server with the lowest cost in time and
//!   money. One estimate applies to the server itself and to each peer. That of a peer rests on its
//!   last state report, and on the faxes forwarded to it since.
//!
//! Forwarding fails if the peer is down, has no disk space, or has no idle line and a full queue. The
//! sender learns of such a failure. If the peer crashes while holding the fax, the sender waits for
//! the peer to restart. The sender's own full disk never causes forwarding, and while the [copies of
//! forwarded faxes](super::forwarded_copies) take half of it, busy lines do not either.
//!
//! Under `ranked`, a server's cost is its expected wait plus its `call-cost`, and a peer also costs
//! `hand-over-time`. The expected wait is zero if a line is idle. Otherwise it is `call-time` for
//! each waiting fax and for the new fax, divided by the lines that can send. A tie goes to the
//! server itself, and then to the first of its `peers`. If a peer rejects the fax, its report is
//! forgotten and the other servers are ranked again. A fax that has joined a queue stays there.
//!
//! A restarted server forgets its handovers, and sends those faxes again. A peer behind a failed
//! bridge or LAN is treated like one that is down.

use super::PatentStep;
use super::sharing::Fax;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Span;
use crate::protocol::interface::{DiagnosisResult, Medium, Node, Outbox, Output};
use crate::protocol::message::{CallResult, StateReport};
use crate::protocol::parts::{Part, Parts};
use crate::protocol::policy::{Policy, RankedSettings};
use crate::protocol::selection;
use crate::protocol::spooler::FaxLocation;

impl<O: Outbox> PatentStep<'_, O> {
    pub(super) const fn forwards_without_asking(&self) -> bool {
        self.policy.forward_without_asking()
    }

    /// Forwards a fax that this server cannot send because `shortage` (its line, modem or another
    /// part) is unusable, if the policy has a peer for it. Returns whether the fax was forwarded.
    pub(super) fn try_forward(&mut self, id: JobId, shortage: Part) -> bool {
        let can_queue =
            shortage == Part::Line && !self.has_no_working_line && !self.is_queue_full();
        let helper = match self.policy {
            _ if can_queue && self.is_crowded_by_copies => None,
            Policy::StaticProxy => self.server.setup.proxy,
            Policy::OrderedList => self.server.setup.peers.first().copied(),
            // A fax that lacks only a line has been ranked, and this server came first.
            Policy::Ranked(settings) if shortage != Part::Line => {
                self.cheapest_peer(settings, id).map(|(_, peer)| peer)
            }
            _ => None,
        };
        shortage != Part::Disk
            && helper.is_some_and(|helper| self.forward_to(id, helper, Some(shortage)))
    }

    /// Under `ranked`, forwards a fax whose `diagnosis` has just ended, unless this server is the
    /// cheapest to send it. Returns whether the fax was forwarded.
    pub(super) fn try_forward_by_rank(&mut self, id: JobId, diagnosis: &DiagnosisResult) -> bool {
        let Policy::Ranked(settings) = self.policy else { return false };
        let Some(required_parts) = self.required_parts(id) else { return false };
        let waiting = self.server.spooler.waiting_for_line.len();
        let own_state = selection::state_report(&self.server.setup, waiting, diagnosis);
        let own_cost = if diagnosis.free.lines == 0 && self.is_queue_full() {
            None
        } else {
            estimate_cost(settings, &own_state, required_parts)
        };
        let shortage = diagnosis.unusable.primary_shortage();
        if let Some((peer_cost, peer)) = self.cheapest_peer(settings, id)
            && own_cost.is_none_or(|own_cost| peer_cost < own_cost)
        {
            return self.forward_to(id, peer, shortage);
        }
        let was_rejected = self.fax(id).and_then(|fax| fax.sharing.forwarded_for.take()).is_some();
        if was_rejected && shortage.is_some() {
            self.out.put(Output::Unhelped(id));
        }
        false
    }

    /// Returns the parts that a server needs for a fax, or `None` if the fax is not outgoing. An idle
    /// line is not required, because the fax can queue for one.
    fn required_parts(&mut self, id: JobId) -> Option<Parts> {
        let is_encoded = self.fax(id).filter(|fax| fax.destination.is_some())?.encoded;
        let parts = Parts::of(&[Part::Modem]);
        Some(if is_encoded { parts } else { parts.with(Part::Imaging) })
    }

    /// Returns the lowest cost among the peers, including the handover, and the first peer with that
    /// cost. Returns `None` if no peer has reported that it can send the fax.
    fn cheapest_peer(&mut self, settings: &RankedSettings, id: JobId) -> Option<(Span, ServerId)> {
        let required_parts = self.required_parts(id)?;
        let costs = self.server.setup.peers.iter().filter_map(|&peer| {
            let cost = estimate_cost(settings, self.server.selector.state(peer)?, required_parts)?;
            Some((settings.hand_over_time + cost, peer))
        });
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
        fax.delegate_to(helper);
        (fax.sharing.round, fax.sharing.forwarded_for) = (self.server.last_round, shortage);
        let message = fax.to_message(fax.sharing.round);
        self.server.forwarded_copies.add(id, fax.sharing.size);
        self.server.selector.add_fax_to_state(helper);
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
        let shortage = fax.sharing.forwarded_for;
        let is_expired = fax.overdue;
        let stored = fax.stored;
        fax.location = FaxLocation::Local;
        if !stored {
            return self.spooler().finish(id, CallResult::DiskFailed);
        }
        if is_expired {
            return self.spooler().finish(id, CallResult::TimedOut);
        }
        self.server.selector.clear_state(helper);
        let next_peer = match self.policy {
            // A new diagnosis ranks the other servers.
            Policy::Ranked(_) => return self.spooler().start_sending(id),
            Policy::OrderedList => {
                let peers = &self.server.setup.peers;
                peers.iter().skip_while(|&&peer| peer != helper).nth(1).copied()
            }
            _ => None,
        };
        match shortage {
            _ if next_peer.is_some_and(|next| self.forward_to(id, next, shortage)) => {}
            Some(shortage) => {
                self.out.put(Output::Unhelped(id));
                self.continue_locally(id, shortage);
            }
            None => self.spooler().send_locally(id),
        }
    }

    /// Starts a state report to the peers, if the policy sends them.
    pub(super) fn start_state_report(&mut self) {
        if let Some(interval) = self.policy.state_report_interval() {
            selection::start_state_report(interval, &self.server.setup, self.out);
        }
    }
}

/// Estimates the cost of sending from a server in this `state`: the wait for a line, plus the call cost,
/// which is expressed as a delay. Returns `None` if the server has no working line or lacks one of
/// `required_parts`.
fn estimate_cost(
    settings: &RankedSettings,
    state: &StateReport,
    required_parts: Parts,
) -> Option<Span> {
    if state.free.lines_in_all == 0 || !state.unusable.and(required_parts).is_empty() {
        return None;
    }
    let calls_ahead = if state.free.lines > 0 { 0 } else { u64::from(state.waiting) + 1 };
    let wait = (settings.call_time * calls_ahead).as_nanos() / u64::from(state.free.lines_in_all);
    Some(Span::from_nanos(wait) + state.call_cost)
}
