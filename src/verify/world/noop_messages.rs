//! Eliminates no-op messages between servers by delivering them immediately, without a separate
//! search step. A message is a no-op if it has no effect on its receiver now and the protocol
//! declares that it will have none later
//! ([`Protocol::stays_idle`](crate::protocol::Protocol::stays_idle)).
//!
//! This adds no behaviour, because any message may arrive immediately. Nor does it hide a
//! violation. Take a trace in which a no-op message arrives later or never, and deliver the message
//! immediately instead. All servers behave as before. Slow actions overtake fewer messages, so they
//! consume no more of the loss budget. Lost copies are excused while a `Void` message from the
//! handover's sender is in flight (`update_lost_copies`), and that interval only gets shorter. An
//! invariant violated at the end of the trace is therefore still violated, in at most as many
//! steps. And if the state without the message can reach quiescence, so can the state with it.
//!
//! Other messages may have no effect now but have one later, such as a client's acknowledgement of
//! a notification.

use smallvec::SmallVec;

use super::{Envelope, Payload, World};
use crate::ids::{JobId, ServerId};
use crate::protocol::{HandoverId, HandoverSide, Input, Message, Node, Output};
use crate::systems::DynNode;

impl World {
    /// Delivers all no-op messages, which have no effect whenever they arrive.
    pub fn deliver_noop_messages(&mut self) {
        let is_noop: SmallVec<[bool; 16]> =
            self.in_flight.iter().map(|it| self.is_noop(it)).collect();
        if is_noop.contains(&true) {
            let mut is_noop = is_noop.into_iter();
            self.in_flight.retain(|_| is_noop.next() == Some(false));
            self.update_lost_copies();
        }
    }

    /// Returns whether a message in flight has no effect now and will have none later.
    pub fn is_noop(&self, envelope: &Envelope) -> bool {
        let Some((from, to, message)) = server_message(envelope) else { return false };
        let is_referenced = match message {
            Message::Void { job, round, side: HandoverSide::Giver } => {
                self.has_handover_in_flight(to, from, job, round)
            }
            _ => false,
        };
        self.site(to).logic().stays_idle(from, &message, is_referenced) && {
            let (after, outputs) = self.preview_delivery(to, from, message);
            outputs.is_empty() && after == *self.site(to).logic()
        }
    }

    /// Returns whether a transfer or message in flight from `from` to `to` refers to the handover
    /// identified by `job` and `round`.
    fn has_handover_in_flight(
        &self,
        to: ServerId,
        from: ServerId,
        job: JobId,
        round: HandoverId,
    ) -> bool {
        let mut keys = self.transfers.iter().map(|transfer| transfer.tie);
        let mut messages = self.in_flight.iter().filter_map(server_message);
        keys.any(|key| (key.from, key.to, key.job, key.round) == (from, to, job, round))
            || messages.any(|(sender, receiver, message)| match message {
                Message::Assigned { job: message_job, round: message_round, .. }
                | Message::Claim { job: message_job, round: message_round, .. } => {
                    (sender, receiver, message_job, message_round) == (from, to, job, round)
                }
                _ => false,
            })
    }

    /// Returns the state and outputs that server `id` would have after receiving `message`.
    fn preview_delivery(
        &self,
        id: ServerId,
        from: ServerId,
        message: Message,
    ) -> (DynNode, Vec<Output>) {
        let mut server = self.site(id).logic().clone();
        let mut out = Vec::new();
        let from = Node::Server(from);
        server.step(Input::Received { from, message }, &mut out);
        (server, out)
    }
}

/// Returns the sender, the receiver and the message if both ends are servers.
const fn server_message(envelope: &Envelope) -> Option<(ServerId, ServerId, Message)> {
    match *envelope {
        Envelope {
            from: Node::Server(from),
            to: Node::Server(to),
            parcel: Payload::Message(envelope),
        } => Some((from, to, envelope)),
        _ => None,
    }
}
