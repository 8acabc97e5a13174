//! State-space reduction for the model checker: identifies messages that can no longer have any
//! effect (dead variables: Bozga, Fernandez and Ghirvu, SAS 1999). The protocol itself does not use
//! this module.
//!
//! A *round* number identifies one request for help or one handover. A *void* message cancels a
//! handover, and a *wanted* message says that it is still valid. In a *claim*, a server that has
//! taken over a dead server's job asks which peer is processing it. An *assignment* gives a new
//! role to a peer that already has the document.
//!
//! If one of the messages below has no effect now, it never will. "Sender" and "receiver" are the
//! two sides of the handover, not of the message.
//!
//! | Message | Reason |
//! |---|---|
//! | notice (a request for help) | This server has seen that round or a later one, and its last seen round only increases. |
//! | answer to a notice or a line request | An answer counts once, in its own round, and only while that peer's answer is awaited. No peer is asked twice in a round, and round numbers are never reused. |
//! | void, from the receiver | The sender has no handover or claim with that round and peer. It will never have one, because a round number is issued once, and a peer is tried at most once per round. A new handover can inherit the round of an old one, but only in the step that ends the old one. |
//! | void, from the sender | This requires that the receiver does not know the round, and that no document, assignment or claim for that round is in transit to it. The sender aborts any transfer before it sends the void, so the receiver cannot learn of the round later. |
//! | confirmation of a release | It counts only for the release that it names, which is issued once. |
//! | wanted, from the receiver | This message is always ignored. |

use super::{HardenedSettings, RecordMessage, Server};
use crate::base::ids::ServerId;
use crate::protocol::Protocol;
use crate::protocol::interface::{DynOutbox, Input, Node, Output};
use crate::protocol::message::{HandoverSide, Message};

impl Server {
    /// Returns whether a peer's `message` will never have an effect, given that it has none now.
    /// `has_related_message_in_transit` matters only for a void from the handover's sender. It says
    /// whether another message on its way to this server refers to the same handover.
    pub(super) fn is_permanently_ignored(
        &self,
        settings: &HardenedSettings,
        from: ServerId,
        message: &Message,
        has_related_message_in_transit: bool,
    ) -> bool {
        match *message {
            Message::Notice { .. }
            | Message::Answer { .. }
            | Message::LineUseAnswer { .. }
            | Message::Wanted { side: HandoverSide::Taker, .. }
            | Message::Void { side: HandoverSide::Taker, .. } => true,
            Message::Void { job, round, side: HandoverSide::Giver } => {
                // Ask a clone of this server for the handover's status. A void reply shows that the
                // server does not know the round.
                let status_request =
                    Message::StatusRequest { job, round, side: HandoverSide::Giver };
                let void_reply = Message::Void { job, round, side: HandoverSide::Taker };
                let mut outputs = Vec::new();
                !has_related_message_in_transit && {
                    let input =
                        Input::Received { from: Node::Server(from), message: status_request };
                    self.clone().step(settings, input, &mut DynOutbox(&mut outputs));
                    matches!(outputs[..], [Output::Send { message, .. }] if message == void_reply)
                }
            }
            _ => matches!(RecordMessage::decode(message), Some(RecordMessage::Released(_))),
        }
    }
}
