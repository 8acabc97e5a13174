//! Handles documents that peers hand over, and answers status requests about them.
//!
//! A job's *owner* deals with its client. A *helper* processes the job for
//! another server, its *delegator*. A *round* number identifies one transfer. Bold letters such as
//! **w** name messages.

use super::StepContext;
use super::job::{HandoverLink, Job, RetrievalState, SendPhase, Task};
use crate::base::ids::JobId;
use crate::protocol::interface::{Outbox, Output};
use crate::protocol::message::{HandoverPurpose, HandoverSide, Message, Term};

impl<O: Outbox> StepContext<'_, O> {
    /// Refuses a peer's document. Deletes the received data, unless this server holds the job in
    /// another role.
    pub(super) fn refuse_document(&mut self, id: JobId, link: HandoverLink) {
        if self.job(id).is_none() && !self.server.stores_copy(id) {
            self.out.put(Output::Discard(id));
        }
        self.send_void(id, link, HandoverSide::Taker);
    }

    /// Handles a document that a peer hands over. Accepts it only once, against the reservation
    /// from its round.
    pub(super) fn on_handover_received(&mut self, id: JobId, link: HandoverLink, message: Message) {
        if self.job(id).is_some_and(|job| job.delegator == Some(link))
            || self.relay_link(id) == Some(link)
        {
            return self.answer_sender(id, link);
        }
        // Since the offer, the client may have failed over to this server.
        if !(self.job(id).is_none() && self.try_use_reservation(id, link)) {
            self.end_incoming_transfer(link.peer, id, link.round);
            return self.refuse_document(id, link);
        }
        if self.is_replicating() {
            // A relayed call has no owner yet.
            return if message.header().is_some_and(|it| it.term == Term::NONE) {
                self.on_relay_received(id, link, message);
            } else {
                self.await_appointment(id, link, message);
            };
        }
        self.start_helping(id, link, message);
        if self.inbound(id).is_some() {
            // An inbound document needs no line.
            self.release_reservation(link.peer, id);
        }
    }

    /// With two copies: keeps the document as a copy until its owner makes this server the owner.
    /// The reservation lasts until then, or until its lease expires.
    fn await_appointment(&mut self, id: JobId, link: HandoverLink, document: Message) {
        if self.store_copy(id, document) {
            self.arm_lease(link.peer, id);
            self.send(link.peer, Message::ReceptionComplete { job: id, round: link.round });
        } else {
            self.release_reservation(link.peer, id);
            self.send_void(id, link, HandoverSide::Taker);
        }
    }

    fn start_helping(&mut self, id: JobId, link: HandoverLink, message: Message) {
        let Some(mut job) = Job::from_message(message, SendPhase::Diagnosing) else { return };
        job.delegator = Some(link);
        job.is_owner =
            message.header().is_some_and(|header| header.purpose == HandoverPurpose::Adopt);
        self.server.jobs.insert(job);
        self.confirm_handover(id, link);
    }

    /// Confirms a handover to its sender once the document is safely stored, and starts processing
    /// it.
    fn confirm_handover(&mut self, id: JobId, link: HandoverLink) {
        let Some(job) = self.job(id) else { return };
        let is_outbound = matches!(job.task, Task::Send(_));
        if job.is_owner {
            // This server is adopting the job. The takeover notice serves as the confirmation.
            job.delegator = None;
            self.release_reservation(link.peer, id);
            self.adopt(id, link);
        } else {
            self.send(link.peer, Message::ReceptionComplete { job: id, round: link.round });
        }
        if is_outbound && self.job(id).is_some_and(|job| job.options.deferred) {
            // Do not hold a line until `send-at`, which may be hours away.
            self.release_reservation(link.peer, id);
            self.start_sending(id);
        } else if is_outbound {
            self.arm_expiry_timer(id);
            // The parts were diagnosed and reserved for the offer, so no new diagnosis is needed.
            self.send_locally(id);
        } else {
            self.notify_or_deliver(id);
            // Check the disk right away: if space is low here too, the document moves on to another
            // peer.
            self.diagnose(id);
        }
    }

    /// Reports the status of a handover to its sender, in reply to a status request
    /// or a duplicate document. If this server does not know the handover, it declares the handover
    /// void, and refuses the document should it arrive later.
    pub(super) fn answer_sender(&mut self, id: JobId, link: HandoverLink) {
        let round = link.round;
        if let Some(term) = self.pending_takeover_term(id, link.peer) {
            return self.send(link.peer, Message::Adopted { job: id, term });
        }
        if self.is_replicating() && self.has_received(id, link) {
            return self.send(link.peer, Message::ReceptionComplete { job: id, round });
        }
        let Some(job) = self.job(id) else { return self.reply_wanted_or_void(id, link) };
        let message = if job.delegator == Some(link) {
            match &job.task {
                Task::Send(outbound) => match outbound.phase {
                    SendPhase::Ended(result) => Message::Result { job: id, round, result },
                    _ => Message::ReceptionComplete { job: id, round },
                },
                Task::Receive(inbound) if inbound.retrieval == RetrievalState::Done => {
                    Message::TransferComplete { job: id, round }
                }
                Task::Receive(_) => Message::ReceptionComplete { job: id, round },
            }
        } else {
            return self.reply_wanted_or_void(id, link);
        };
        self.send(link.peer, message);
    }

    /// Replies "wanted" (**w**) if the document is in transit to this server, and "void" (**x**)
    /// otherwise.
    fn reply_wanted_or_void(&mut self, id: JobId, link: HandoverLink) {
        let round = link.round;
        let side = HandoverSide::Taker;
        let wanted = Message::Wanted { job: id, round, side };
        let void = Message::Void { job: id, round, side };
        let is_in_transit = self.check_in_transit(id, link);
        self.send(link.peer, if is_in_transit { wanted } else { void });
    }
}
