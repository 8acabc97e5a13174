//! Follows a fax to the peer that its server hands it to, as the protocol's [`LoadSharing`]
//! declares. Each fraction is the probability that the fax gets through.

use super::NetworkState;
use super::offers::{Reply, Respondent, Round};
use crate::base::ids::{Part, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Bytes, Span};
use crate::protocol::{
    FreeCapacity, LoadSharing, Negotiation, Part as Shortage, PeersTried, Polling, QueueOffers,
    RenderedBy,
};
use crate::record::events::Direction;

/// What a protocol that declares nothing is taken to do: the best that is possible.
pub(super) const UNDECLARED: LoadSharing =
    LoadSharing::new(PeersTried::All, RenderedBy::Either).with_shared_disks();

/// Outbound faxes.
impl NetworkState<'_, '_> {
    /// Follows a fax that `server` has accepted to the server that dials it.
    pub(super) fn send_from(&self, server: ServerId) -> f64 {
        let model = self.model;
        let can_send = self.can_render(server) && self.can_call(server, Direction::Outgoing);
        let is_sent_by = |peer| self.can_send_for(server, peer);
        let peers = || model.setup(server).peers.iter().copied();
        let is_sent = match model.load_sharing.peers {
            PeersTried::Cheapest { handover_time } if can_send => {
                let own_cost = model.scenario.servers[server.index()].call_cost;
                let is_cheaper = |&peer: &ServerId| handover_time + self.call_cost(peer) < own_cost;
                let peer = (own_cost > handover_time).then(|| self.cheapest_peer(server));
                let Some(peer) = peer.flatten().filter(is_cheaper) else {
                    return self.dial_from(server);
                };
                is_sent_by(peer)
            }
            _ if can_send => return self.dial_from(server),
            PeersTried::None => false,
            PeersTried::All => peers().any(|it| is_sent_by(it) && self.lendable_lines(it) > 0),
            PeersTried::Proxy => model.setup(server).proxy.is_some_and(is_sent_by),
            PeersTried::FirstUp => peers()
                .find(|&peer| self.is_tried(server, peer) && self.keeps_fax(peer))
                .is_some_and(is_sent_by),
            PeersTried::Cheapest { .. } => self.cheapest_peer(server).is_some_and(is_sent_by),
            PeersTried::ByOffer(negotiation) => return self.send_by_offer(server, &negotiation),
        };
        is_sent.into()
    }

    /// Follows a fax that `server` dials itself unless all its lines are busy.
    fn dial_from(&self, server: ServerId) -> f64 {
        let share = self.trunk_share(server, Direction::Outgoing);
        if share > 0.0
            || matches!(self.model.load_sharing.peers, PeersTried::None)
            || !self.model.setup(server).peers.iter().any(|&peer| self.can_send_for(server, peer))
        {
            return share;
        }
        let lines = self.dialling_lines(server);
        self.load_on(lines)
            .overflow_share(lines.min(self.calls_on_trunks(server, Direction::Outgoing)), 0.0)
    }

    /// Whether a transfer from `server` to `peer` starts or waits, rather than failing at once.
    fn is_tried(&self, server: ServerId, peer: ServerId) -> bool {
        let waits = self.model.assumptions.heartbeat.is_some()
            || !self.works(Part::Lan(self.model.lans[server.index()]));
        self.is_up(peer) && (waits || self.hears(server, peer))
    }

    /// Whether `peer` keeps a forwarded fax. Unless it has stopped or has no place in its queue, it
    /// lets one wait that it cannot send.
    fn keeps_fax(&self, peer: ServerId) -> bool {
        let reaches_queue = self.can_store(peer) && self.can_render(peer);
        self.is_up(peer)
            && (self.has_queue_places(peer)
                || !reaches_queue
                || self.can_call(peer, Direction::Outgoing))
    }

    /// Whether a fax that `server` hands to `peer` is rendered and dialled.
    fn can_send_for(&self, server: ServerId, peer: ServerId) -> bool {
        let is_rendered = match self.model.load_sharing.rendered_by {
            RenderedBy::Owner => self.can_render(server),
            RenderedBy::Peer => self.can_render(peer),
            RenderedBy::Either => self.can_render(server) || self.can_render(peer),
        };
        is_rendered
            && self.can_store_on(server, peer)
            && self.can_call(peer, Direction::Outgoing)
            && self.trunk_share(peer, Direction::Outgoing) > 0.0
    }

    /// Returns the working lines of `server` that it does not keep for its own clients.
    fn lendable_lines(&self, server: ServerId) -> u32 {
        let own_lines = self.model.scenario.servers[server.index()].own_lines;
        self.dialling_lines(server).saturating_sub(own_lines)
    }

    fn call_cost(&self, server: ServerId) -> Span {
        self.model.scenario.servers[server.index()].call_cost
    }

    /// Returns the peer that `server` believes to be the cheapest. The last reports stay in force
    /// while its LAN is down, and reports do not show a failed disk.
    fn cheapest_peer(&self, server: ServerId) -> Option<ServerId> {
        let cheapest = |needs_rendering: bool| {
            let seems_able = |&peer: &ServerId| {
                let can_render = !needs_rendering || self.can_render(peer);
                let can_send = can_render && self.can_call(peer, Direction::Outgoing);
                self.is_tried(server, peer) && (can_send || !self.hears(server, peer))
            };
            let peers = self.model.setup(server).peers.iter().copied();
            peers.filter(seems_able).min_by_key(|&peer| self.call_cost(peer))
        };
        // If no peer can render, the server does so and looks again.
        cheapest(true).or_else(|| cheapest(!self.can_render(server)))
    }

    fn send_by_offer(&self, server: ServerId, negotiation: &Negotiation) -> f64 {
        let shortage = if !self.can_render(server) {
            Shortage::Imaging
        } else if self.works(Part::Modem(server)) {
            Shortage::Line
        } else {
            Shortage::Modem
        };
        let reply_of = |peer| {
            let has_parts = self.can_call(peer, Direction::Outgoing)
                && (shortage != Shortage::Imaging || self.can_render(peer))
                && (!negotiation.checks_disk || self.can_store(peer));
            match (has_parts, self.can_send_for(server, peer)) {
                (true, true) => Reply::Offer,
                (true, false) => Reply::FalseOffer,
                (false, _) => Reply::Refusal,
            }
        };
        // Without a place in the queue, a fax that finds no line fails after one round.
        let is_rejected = shortage != Shortage::Imaging && !self.has_queue_places(server);
        let queue_offers = match (negotiation.queue_offers, is_rejected) {
            _ if shortage != Shortage::Line => QueueOffers::None,
            (QueueOffers::IfQueueIsFull, true) | (QueueOffers::IfShorter, false) => {
                QueueOffers::LastResort
            }
            (QueueOffers::IfQueueIsFull | QueueOffers::IfShorter, _) => QueueOffers::None,
            (offers, _) => offers,
        };
        let mut round = self.round(server, negotiation, shortage, &reply_of);
        let mut last_resort = Vec::new();
        for peer in &mut round.peers {
            if !peer.makes_offer() {
                last_resort.push(*peer);
            } else if self.lendable_lines(peer.id) == 0 {
                if !self.has_queue_places(peer.id) {
                    peer.reply = Reply::Refusal;
                }
                last_resort.push(*peer);
                if queue_offers != QueueOffers::Equal {
                    peer.reply = Reply::Refusal;
                }
            }
        }
        let mut outcome = round.outcome();
        if queue_offers == QueueOffers::LastResort {
            // Without an offer of a line, the peers that were asked are a sample of the rest.
            outcome = outcome.or_else(Round { peers: last_resort, ..round }.outcome());
        }
        let retry = if is_rejected { None } else { negotiation.outbound_retry };
        outcome.helped_within(rounds_within(retry, self.model.outbound_lifetime))
    }

    fn has_queue_places(&self, server: ServerId) -> bool {
        self.model.setup(server).waiting_room != Some(0)
    }
}

/// Inbound faxes.
impl NetworkState<'_, '_> {
    /// Follows a fax that `server` cannot store to a peer's disk. The caller waits for `patience`.
    pub(super) fn store_at_peer(&self, server: ServerId, patience: Span) -> f64 {
        let LoadSharing { peers: tried, shares_disks, .. } = self.model.load_sharing;
        if !shares_disks {
            return 0.0;
        }
        let setup = self.model.setup(server);
        let stores = |peer| {
            self.can_store_on(server, peer) && self.has_second_copy(peer, Direction::Incoming)
        };
        let mut peers = setup.peers.iter().copied();
        let is_stored = match tried {
            PeersTried::None => false,
            PeersTried::All => peers.any(stores),
            PeersTried::Proxy => setup.proxy.is_some_and(stores),
            PeersTried::FirstUp => {
                peers.find(|&peer| self.is_tried(server, peer)).is_some_and(stores)
            }
            PeersTried::Cheapest { .. } => self.cheapest_peer(server).is_some_and(stores),
            PeersTried::ByOffer(negotiation) => {
                let reply_of = |peer| if stores(peer) { Reply::Offer } else { Reply::Refusal };
                let mut round = self.round(server, &negotiation, Shortage::Disk, &reply_of);
                round.tolerated_timeouts = times_within(negotiation.answer_time, patience) as usize;
                return round
                    .outcome()
                    .helped_within(rounds_within(negotiation.inbound_retry, patience));
            }
        };
        is_stored.into()
    }
}

fn rounds_within(retry_interval: Option<Span>, limit: Span) -> u64 {
    1 + retry_interval.map_or(0, |interval| times_within(interval, limit))
}

/// Returns how often `interval` can elapse with some of `limit` left.
fn times_within(interval: Span, limit: Span) -> u64 {
    limit.as_nanos().saturating_sub(1) / interval.as_nanos().max(1)
}

/// Requests for offers.
impl NetworkState<'_, '_> {
    /// Returns a round without a deadline. `reply_of` is asked about the peers that can answer.
    fn round(
        &self,
        server: ServerId,
        negotiation: &Negotiation,
        shortage: Shortage,
        reply_of: &dyn Fn(ServerId) -> Reply,
    ) -> Round<'_> {
        let requester = self.model.setup(server);
        let strategy = negotiation.strategy;
        let mut peers = Vec::new();
        for &id in &requester.peers {
            let is_alive = self.works(Part::Server(id));
            if is_alive || !negotiation.skips_dead_peers {
                let answers = is_alive && self.hears(server, id);
                let reply = if answers { reply_of(id) } else { Reply::Silence };
                peers.push(Respondent { id, reply, free: self.capacity(id, strategy.polling()) });
            }
        }
        peers.stable_sort_by_key(|peer| self.time_to_answer(server, peer.id));
        Round { strategy, requester, shortage, peers, tolerated_timeouts: usize::MAX }
    }

    /// Returns the capacity that `peer` advertises while it is idle.
    fn capacity(&self, peer: ServerId, polling: Polling) -> FreeCapacity {
        let disk = self.model.scenario.servers[peer.index()].disk;
        let lines = self.dialling_lines(peer);
        FreeCapacity {
            memory: if self.works(Part::Disk(peer)) { disk } else { Bytes::ZERO },
            memory_in_all: disk,
            // Unlike an offer, a report includes the lines that are kept for clients.
            lines: if polling == Polling::ByReport { lines } else { self.lendable_lines(peer) },
            lines_in_all: lines,
            places: 0,
            waiting: 0,
        }
    }

    fn time_to_answer(&self, server: ServerId, peer: ServerId) -> Span {
        let lans = &self.model.lans;
        let delay = self.paths.delay_between(lans[server.index()], lans[peer.index()]);
        delay.unwrap_or_default() * 2 + self.model.scenario.servers[peer.index()].diagnosis_time
    }
}
