//! Dispatches each message from a peer server or a client to its handler. The
//! patent calls this "other-client information reception" (reference numeral 19).
//!
//! In a *handover*, one server (`HandoverSide::Giver`) transfers a job's document to another
//! (`HandoverSide::Taker`). The `side` of a message about a handover is the side that sent the
//! message, and its `round` number identifies the handover.

use super::job::HandoverLink;
use super::lan_paths::PathMessage;
use super::replication::NOT_VOUCHING;
use super::{Mutant, RecordMessage, StepContext};
use crate::base::ids::{ClientId, ServerId};
use crate::protocol::interface::{Node, Outbox};
use crate::protocol::message::{HandoverPurpose, HandoverSide, Message};

impl<O: Outbox> StepContext<'_, O> {
    /// Dispatches a completely received message.
    pub(super) fn receive(&mut self, from: Node, message: Message) {
        match (from, message) {
            (Node::Client(client), _) => self.receive_from_client(client, message),
            (Node::Server(peer), _) => self.receive_from_peer(peer, message),
            // A remote fax machine's document arrives page by page through the fax modem, not as a
            // message.
            (Node::Facsimile(_), _) => {}
        }
    }

    fn receive_from_client(&mut self, from: ClientId, message: Message) {
        match message {
            Message::Image { job, .. } => self.on_submitted(job, message),
            Message::ImageRequest(job) => self.on_client_request(from, job),
            Message::Search(client) => self.on_client_poll(client),
            _ => {}
        }
    }

    fn receive_from_peer(&mut self, peer: ServerId, message: Message) {
        let link = |round| HandoverLink { peer, round };
        match message {
            Message::Notice { trouble: shortage, job, round, room: size } => {
                self.on_shortage_notice(peer, shortage, job, round, size);
            }
            Message::Answer { usable, job, round, free, .. } => {
                self.on_answer(peer, usable, job, round, free);
            }
            Message::State(state) => self.server.selection_state.record_state(peer, state),
            Message::LineUse { job, round } => self.on_line_request(peer, job, round),
            Message::LineUseAnswer { usable, job, round } => {
                self.on_line_answer(peer, usable, job, round);
            }
            Message::Image { job, header, .. } | Message::CodedData { job, header, .. }
                if header.purpose == HandoverPurpose::Mirror =>
            {
                self.on_copy_received(job, link(header.round), message);
            }
            Message::Image { job, header, .. } | Message::CodedData { job, header, .. } => {
                self.on_handover_received(job, link(header.round), message);
            }
            Message::ReceptionComplete { job, round } => {
                self.on_reception_complete(job, link(round));
            }
            Message::ForwardedRequest { .. } if self.has_mutant(Mutant::WishIgnored) => {}
            Message::ForwardedRequest { job, .. } => self.handle_image_request(job),
            Message::TransferComplete { job, round } => {
                self.on_retrieved_from_helper(job, link(round));
            }
            Message::Result { job, round, result } => {
                self.on_result(job, link(round), result);
            }
            Message::Acknowledged { .. } if self.has_mutant(Mutant::AcknowledgementIgnored) => {}
            Message::Acknowledged { job, round } => self.on_acknowledged(job, link(round)),
            Message::StatusRequest { job, round, side } => match side {
                HandoverSide::Giver if self.has_mutant(Mutant::HelperDoesNotAnswer) => {}
                HandoverSide::Giver => self.answer_sender(job, link(round)),
                HandoverSide::Taker if self.has_mutant(Mutant::AskerDoesNotAnswer) => {}
                HandoverSide::Taker => self.answer_receiver(job, link(round)),
            },
            Message::Wanted { job, round, side: HandoverSide::Giver } => {
                self.on_still_wanted(job, link(round));
            }
            Message::Void { job, round, side } => match side {
                HandoverSide::Giver if self.has_mutant(Mutant::VoidIgnored) => {}
                HandoverSide::Giver => self.on_withdrawn(job, link(round)),
                HandoverSide::Taker if self.has_mutant(Mutant::RefusalIgnored) => {}
                HandoverSide::Taker => self.on_void_from_receiver(job, link(round)),
            },
            Message::Assigned { job, round, purpose, .. } => {
                self.on_assigned(job, link(round), purpose);
            }
            Message::Claim { job, of: former_owner, round, term } => {
                self.on_claim(job, former_owner, link(round), term);
            }
            Message::Adopted { job, term } => self.on_takeover_notice(job, peer, term),
            Message::Heartbeat { open_from } => {
                self.on_heartbeat(peer, open_from != NOT_VOUCHING);
                self.release_offers_before(peer, open_from);
            }
            Message::Own { job, .. } => {
                if let Some(message) = RecordMessage::decode(&message) && self.is_replicating() {
                    self.on_record_message(peer, job, message);
                } else if let Some(message) = message.as_custom() {
                    self.on_bypass_message(peer, message);
                } else if let Some(message) = message.as_custom::<PathMessage>() {
                    self.on_path_message(peer, message);
                }
            }
            // `Wanted` from the receiver means that the handover is not complete yet, so keep
            // waiting. The next three messages are exchanged only with clients.
            Message::Wanted { side: HandoverSide::Taker, .. }
            | Message::ImageReceived(_)
            | Message::ImageRequest(_)
            | Message::Search(_)
            // Only the shared-queue protocol uses these messages.
            | Message::WorkWanted { .. }
            | Message::CanTake { .. }
            | Message::QueueRuns
            // `Read` goes between clients.
            | Message::Read(_) => {}
        }
    }
}
