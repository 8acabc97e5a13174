//! Dispatches each message from a peer or client to its handler. The patent calls this component
//! "other-client information reception" (reference numeral 19).

use super::PatentStep;
use super::sharing::Fax;
use crate::base::ids::ServerId;
use crate::protocol::interface::{Input, Node, Outbox};
use crate::protocol::message::Message;

impl<O: Outbox> PatentStep<'_, O> {
    /// Dispatches a completely received message.
    pub(super) fn on_message(&mut self, from: Node, message: Message) {
        match (from, message) {
            (Node::Client(_), Message::ImageRequest(job)) => self.on_image_request(job),
            (Node::Client(client), Message::Search(_)) => self.spooler().on_search(client),
            (Node::Client(_), _) => self.run_spooler(Input::Received { from, message }),
            (Node::Server(peer), _) => self.on_peer_message(peer, message),
            // A fax machine's document arrives page by page through the modem, not as a message.
            (Node::Facsimile(_), _) => {}
        }
    }

    fn on_peer_message(&mut self, peer: ServerId, message: Message) {
        match message {
            Message::Notice { trouble: shortage, job, round, .. } => {
                self.on_help_request(peer, shortage, job, round);
            }
            Message::Answer { trouble: shortage, usable, job, round, free } => {
                self.on_answer(peer, shortage, usable, job, round, free);
            }
            Message::State(state) => self.server.selector.record_state(peer, state),
            Message::LineUse { job, round } => self.on_line_request(peer, job, round),
            Message::LineUseAnswer { usable, job, round } => {
                self.on_line_answer(peer, usable, job, round);
            }
            Message::Image { .. } | Message::CodedData { .. } => {
                if let Some(fax) = Fax::from_message(message) {
                    self.spooler().admit(Fax { requester: Some(peer), ..fax });
                }
            }
            Message::ReceptionComplete { job, .. } => self.on_reception_complete(job, peer),
            Message::ForwardedRequest { job, .. } => self.on_image_request(job),
            Message::TransferComplete { job, .. } => self.on_transfer_complete(job),
            Message::Result { job, result, .. } => self.on_helper_result(job, peer, result),
            Message::StatusRequest { job, .. } => self.on_status_request(peer, job),
            // Messages that, under these policies, pass only between a server and a client.
            Message::ImageReceived(_)
            | Message::ImageRequest(_)
            | Message::Search(_)
            // Messages that the patent does not define.
            | Message::Acknowledged { .. }
            | Message::Wanted { .. }
            | Message::Void { .. }
            | Message::Assigned { .. }
            | Message::Claim { .. }
            | Message::Adopted { .. }
            | Message::Heartbeat { .. }
            | Message::WorkWanted { .. }
            | Message::CanTake { .. }
            | Message::QueueRuns
            | Message::Read(_)
            | Message::Own { .. } => {}
        }
    }
}
