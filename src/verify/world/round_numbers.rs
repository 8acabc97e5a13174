//! Renumbers rounds canonically, so that states that differ only in their round numbers become
//! equal. A round is one attempt by a server to find a peer for a job, and each server numbers its
//! own rounds.
//!
//! Each server's lowest round number in use becomes 1, the next 2, and so on. The counter from
//! which a server takes its next number is set to its highest number in use. This preserves
//! behaviour, because servers do only two things with round numbers: compare them, and increment
//! their own counter.

use std::sync::Arc;

use smallvec::SmallVec;

use super::{Envelope, Host, Payload, World};
use crate::base::ids::ServerId;
use crate::protocol::{DiagnosisReason, HandoverId, Message, Node};

/// One server's round numbers that are in use, sorted.
type RoundsInUse = SmallVec<HandoverId, 8>;

impl World {
    /// Renumbers each server's rounds from 1, preserving their order, if the protocol allows it.
    pub fn renumber_rounds(&mut self) {
        if !self.hosts.iter().all(|host| host.logic().renumbers()) {
            return;
        }
        let mut in_use: SmallVec<RoundsInUse, 4> =
            self.hosts.iter().map(|_| RoundsInUse::new()).collect();
        self.visit_rounds(|server, round| {
            let rounds = &mut in_use[server.index()];
            if round > 0 && !rounds.contains(&round) {
                rounds.push(round);
            }
        });
        in_use.iter_mut().for_each(|rounds| rounds.sort_unstable());
        let is_canonical = |(host, rounds): (&Arc<Host>, &RoundsInUse)| {
            let highest = [rounds.last().copied(), host.logic().last_round()];
            highest.into_iter().flatten().all(|last| last as usize == rounds.len())
        };
        if self.hosts.iter().zip(&in_use).all(is_canonical) {
            return;
        }
        let mut renumber = |server: ServerId, round: &mut HandoverId| {
            let rank = in_use[server.index()].partition_point(|&other| other <= *round);
            *round = rank as HandoverId;
        };
        for (id, host) in self.hosts.iter_mut().enumerate() {
            let host = Arc::make_mut(host);
            host.station.node_mut().rounds_mut(id.into(), &mut renumber);
            if let Some(last) = host.station.node_mut().last_round_mut() {
                renumber(id.into(), last);
            }
            for diagnosis in &mut host.diagnoses {
                if let DiagnosisReason::Peer { asker: requester, round, .. } =
                    &mut diagnosis.subject
                {
                    renumber(*requester, round);
                }
            }
            host.diagnoses.sort_unstable();
            if host.station.volatile.timers.keys().any(|timer| timer.is_custom()) {
                host.station
                    .map_timers(|timer| timer.with_rounds_visited(id.into(), &mut renumber));
            }
        }
        for envelope in &mut self.in_flight {
            if let Payload::Message(message) = &mut envelope.parcel {
                visit_message_rounds(message, envelope.from, envelope.to, &mut renumber);
            }
        }
        self.in_flight.sort_unstable();
        for transfer in &mut self.transfers {
            let from = Node::Server(transfer.tie.from);
            let to = Node::Server(transfer.tie.to);
            renumber(transfer.tie.from, &mut transfer.tie.round);
            visit_message_rounds(&mut transfer.message, from, to, &mut renumber);
        }
    }

    /// Calls `visit` for each round number in use, with the server that issued it.
    fn visit_rounds(&self, mut visit: impl FnMut(ServerId, HandoverId)) {
        for (id, host) in self.hosts.iter().enumerate() {
            host.logic().rounds(id.into(), &mut |server, &round| visit(server, round));
            for timer in host.station.volatile.timers.keys().filter(|timer| timer.is_custom()) {
                timer.with_rounds_visited(id.into(), &mut |server, round| visit(server, *round));
            }
            for diagnosis in &host.diagnoses {
                if let DiagnosisReason::Peer { asker: requester, round, .. } = diagnosis.subject {
                    visit(requester, round);
                }
            }
        }
        for envelope in &self.in_flight {
            visit_envelope_rounds(envelope, &mut visit);
        }
        for transfer in &self.transfers {
            visit(transfer.tie.from, transfer.tie.round);
        }
    }
}

/// Like `visit_message_rounds`, but read-only, for a message in flight.
fn visit_envelope_rounds(envelope: &Envelope, visit: &mut impl FnMut(ServerId, HandoverId)) {
    if let Payload::Message(mut message) = envelope.parcel {
        visit_message_rounds(&mut message, envelope.from, envelope.to, &mut |server, round| {
            visit(server, *round);
        });
    }
}

/// Calls `visit` for each round number in `message`, with the server that issued it: either the
/// sender or the receiver.
fn visit_message_rounds(
    message: &mut Message,
    from: Node,
    to: Node,
    visit: &mut impl FnMut(ServerId, &mut HandoverId),
) {
    if let (Node::Server(sender), Node::Server(receiver), true) = (from, to, message.is_custom()) {
        return message.visit_custom_rounds(sender, receiver, visit);
    }
    let (sender_rounds, receiver_round) = message.rounds_mut();
    if let Node::Server(server) = from {
        sender_rounds.into_iter().flatten().for_each(|round| visit(server, round));
    }
    if let (Node::Server(server), Some(round)) = (to, receiver_round) {
        visit(server, round);
    }
}
