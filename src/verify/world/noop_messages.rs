//! Eliminates no-op messages between servers by delivering them immediately, so that the model
//! checker needs no separate step for them. A message is a no-op if it has no effect on its
//! receiver now and the protocol declares that it will have none later
//! ([`Protocol::stays_idle`](crate::protocol::Protocol::stays_idle)).
//!
//! This adds no behaviour, because any message may arrive immediately. Nor does it hide a
//! violation. Take a trace in which a no-op message arrives later or never, and deliver the message
//! immediately instead:
//!
//! - All servers behave as before.
//! - The new trace stays within the loss budget. The model checker can charge that budget when a
//!   slow action, such as a timer or a repair, overtakes a message in flight. There is now one
//!   message fewer to overtake.
//! - The durability invariant gets no more lenient. It does not count a lost copy as replaced while
//!   a `Void` message, which cancels a handover, is in flight from the handover's sender
//!   (`update_lost_copies`). Delivering such a message immediately only shortens that interval.
//!
//! An invariant violated at the end of the trace is therefore still violated, in at most as many
//! steps. Liveness violations are preserved too: if the state without the message can reach
//! quiescence, so can the state with it.
//!
//! Other messages may have no effect now but have one later, such as a client's acknowledgement of
//! a notification. Those are left in flight.

use smallvec::SmallVec;

use super::{Envelope, Payload, World};
use crate::base::ids::{JobId, ServerId};
use crate::node::systems::{DynNode, crash};
use crate::protocol::{HandoverId, HandoverSide, Input, Message, Node, Output};

impl World {
    /// Removes all no-op messages from the network. They have no effect whenever they arrive, so
    /// this is the same as delivering them.
    pub(crate) fn deliver_noop_messages(&mut self) {
        let noop_flags: SmallVec<bool, 16> =
            self.in_flight.iter().map(|it| self.is_noop(it)).collect();
        if noop_flags.contains(&true) {
            let mut flags = noop_flags.into_iter();
            self.in_flight.retain(|_| flags.next() == Some(false));
            self.update_lost_copies();
        }
    }

    /// Returns whether a message in flight has no effect now and will have none later.
    pub fn is_noop(&self, envelope: &Envelope) -> bool {
        let Some((from, to, message)) = server_message(envelope) else { return false };
        let is_handover_in_flight = match message {
            Message::Void { job, round, side: HandoverSide::Giver } => {
                self.has_handover_in_flight(to, from, job, round)
            }
            _ => false,
        };
        self.host(to).logic().stays_idle(from, &message, is_handover_in_flight) && {
            let preview = crash::catch(|| self.preview_delivery(to, from, message));
            preview
                .is_ok_and(|(node, outputs)| outputs.is_empty() && node == *self.host(to).logic())
        }
    }

    /// Returns whether a transfer, or an `Assigned` or `Claim` message, is in flight from `from` to
    /// `to` for the handover identified by `job` and `round`.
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

    /// Returns the protocol state and outputs that server `id` would have after receiving
    /// `message`.
    fn preview_delivery(
        &self,
        id: ServerId,
        from: ServerId,
        message: Message,
    ) -> (DynNode, Vec<Output>) {
        let mut node = self.host(id).logic().clone();
        let mut outputs = Vec::new();
        let from = Node::Server(from);
        node.step(Input::Received { from, message }, &mut outputs);
        (node, outputs)
    }
}

/// Returns the sender, the receiver and the message if both ends are servers.
const fn server_message(envelope: &Envelope) -> Option<(ServerId, ServerId, Message)> {
    match *envelope {
        Envelope {
            from: Node::Server(from),
            to: Node::Server(to),
            parcel: Payload::Message(message),
        } => Some((from, to, message)),
        _ => None,
    }
}
