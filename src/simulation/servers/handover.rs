//! Handovers: document transfers between servers, over the LAN or in a call. The receiver is a
//! helper, which takes over the fax, or a mirror, which holds a second copy. A job can have several
//! handovers in progress, but at most one for each pair of servers.
//!
//! Session feedback means that the protocol is told how each transfer ended.

use super::takeovers;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::{Bytes, Span};
use crate::node::station::Event;
use crate::protocol::{HandoverPurpose, Medium, Message, Node, Output, Request};
use crate::simulation::faxes::jobs::{Direction, Handover};
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;
use crate::simulation::lans::sessions::{Payload, Transfer};
use crate::simulation::observer::{Takeover, TraceEvent};
use crate::simulation::{Core, SimEvent};

/// How long a handover to a passive server takes to fail. If it failed at once, a protocol that tries again at once would
/// never rest. Windows gives up a connection after three attempts, of 3, 6 and 12 s (Microsoft,
/// `TcpMaxConnectRetransmissions`).
const CONNECT_TIMEOUT: Span = Span::from_secs(21);

impl Core<'_, '_> {
    /// Starts transferring job `id` to a peer. If the sender is still receiving the fax, sends the
    /// pages it has so far.
    pub(crate) fn hand_over(
        &mut self,
        from: ServerId,
        to: ServerId,
        id: JobId,
        message: Message,
        medium: Medium,
    ) {
        let has_feedback = self.context.reports_how_transfers_end();
        // The new handover replaces any of this job's that has the same sender and receiver.
        // Without session feedback, it replaces all of the job's handovers.
        self.abort_handovers(id, |other| !has_feedback || other.from == from && other.to == to);
        let can_send = !has_feedback || self.can_hand_over(from, to, id);
        let is_unanswered = has_feedback && self.is_withheld_from_peers(to);
        let call = match medium {
            Medium::Pstn if can_send && !is_unanswered => {
                self.start_handover_call(from, to, id, message)
            }
            _ => None,
        };
        if let Some(part) = call.and_then(|_| self.blame().failed_link(from, to)) {
            // The handover uses a call, and so a line at each end, only because the LAN path is
            // down. Record that failure as having affected the fax.
            self.faxes.get_mut(id).attribution.affected_by = Some(part);
        }
        let medium = if call.is_some() { Medium::Pstn } else { Medium::Lan };
        self.record_handover_start(
            id,
            Handover { from, to, message, call, medium, arriving: false },
        );
        if self.context.is_shared_queue(from) {
            self.faxes.mark_fetched(self.context.now, id);
        }
        if !can_send {
            self.abort_handovers(id, |other| other.from == from && other.to == to);
        } else if is_unanswered {
            let timeout = SimEvent::HandoverTimeout { from, to, job: id };
            self.context.queue.push(self.context.now + CONNECT_TIMEOUT, timeout);
        } else if call.is_none() {
            let (bytes, payload) = self.initial_payload(from, id, message);
            self.send_document_over_lan(Node::Server(from), to, id, bytes, payload);
        }
    }

    /// Aborts the handover of job `id` if it is still unanswered. A later one may have replaced it.
    pub(crate) fn on_handover_timeout(&mut self, from: ServerId, to: ServerId, id: JobId) {
        let sender = Node::Server(from);
        let receiver = Node::Server(to);
        if self.faxes.is_alive(id)
            && self.lans.sessions().document_transfers_between(id, sender, receiver).is_empty()
        {
            self.abort_handovers(id, |handover| {
                handover.from == from && handover.to == to && handover.call.is_none()
            });
        }
    }

    /// Whether `from` holds the complete document or is receiving it in a call, and the document
    /// does not exceed the disk capacity of `to`.
    fn can_hand_over(&self, from: ServerId, to: ServerId, id: JobId) -> bool {
        let job = self.faxes.get(id);
        let is_at_sender = |call: u32| self.telephony[call].server == from;
        let has_document = job.holders.contains(&from)
            || job.direction == Direction::Incoming && job.call.is_some_and(is_at_sender);
        let bytes = self.servers.full_stored_size(from, self.faxes.get(id));
        has_document && bytes <= self.servers.disk(to).capacity()
    }

    fn record_handover_start(&mut self, id: JobId, handover: Handover) {
        self.faxes.start_handover(id, handover);
        let job = self.faxes.get(id);
        let Handover { from: requester, to: helper, medium, .. } = handover;
        if handover.header().purpose != HandoverPurpose::Mirror
            && let (counted, source, Some((_, cause))) = (job.counted, job.source, job.help_request)
        {
            let takeover =
                Takeover { job: id, source, asker: requester, helper, cause, way: medium };
            self.emit_if_counted(counted, TraceEvent::Takeover(takeover));
        }
    }

    /// Returns the size and content of the first LAN transfer of a handover.
    fn initial_payload(&self, from: ServerId, id: JobId, message: Message) -> (Bytes, Payload) {
        let job = self.faxes.get(id);
        let documents = &self.context.scenario.documents;
        let stored_size = self.servers.full_stored_size(from, self.faxes.get(id));
        let is_internal = job.direction == Direction::Internal;
        match message {
            _ if self.context.reports_how_transfers_end() && job.holders.contains(&from)
                || is_internal =>
            {
                (stored_size, Payload::Document(message))
            }
            Message::CodedData { .. } => (job.encoded_size(documents), Payload::Document(message)),
            Message::Image { request: Request::Send(_), .. } => {
                (job.raw_size(documents), Payload::Document(message))
            }
            _ => {
                let last = job.pages_received == job.page_count();
                // Send at least the header (the job's metadata), even if no page is stored yet.
                (
                    stored_size.max(CONTROL_MESSAGE_SIZE),
                    Payload::Pages { message, first: true, last },
                )
            }
        }
    }

    /// Sends the latest page to the helper, after the pages already sent.
    pub(crate) fn relay_over_lan(&mut self, handover: &Handover, id: JobId, bytes: Bytes) {
        let &Handover { from, to, message, .. } = handover;
        let job = self.faxes.get(id);
        let last = job.pages_received + 1 == job.page_count();
        let payload = Payload::Pages { message, first: false, last };
        self.send_over_lan(Node::Server(from), Node::Server(to), bytes, payload);
    }

    /// Handles the arrival of a complete document from a peer.
    pub(crate) fn on_handover_complete(
        &mut self,
        from: ServerId,
        to: ServerId,
        id: JobId,
        is_encoded: bool,
    ) {
        self.record_complete_copy(to, id);
        self.dispatch_event(to, Event::TransferComplete { document: (id, Some(from)), is_encoded });
        let job = self.faxes.get(id);
        let counted = job.counted;
        let help_request = job.help_request;
        let position =
            job.handovers().iter().position(|handover| handover.from == from && handover.to == to);
        let Some(position) = position else { return };
        let handover = self.faxes.end_handover(id, position);
        let header = handover.header();
        if header.purpose != HandoverPurpose::Mirror {
            let job = self.faxes.get_mut(id);
            job.calls.hand_over(from, to);
            job.attribution.server = to;
        }
        if self.context.is_shared_queue(to) && self.faxes.get(id).due <= self.context.now {
            self.start_dial_wait(to, id);
        }
        if header.purpose == HandoverPurpose::Mirror {
            self.emit_if_counted(counted, TraceEvent::Mirrored { from, to, job: id });
        } else if let Some(request @ (requested_at, _)) = help_request {
            takeovers::report_handover(self, id, [from, to], request, handover.medium);
            self.emit_if_counted(
                counted,
                TraceEvent::TakenOver(self.context.now.since(requested_at)),
            );
            if let Some(requests) = &mut self.servers.custom_requests {
                requests.end_round(id);
            }
        } else if let Some(requests) = &mut self.servers.custom_requests {
            requests.on_unexplained_handover();
        }
        // The two flags mean that the transfer had started and is complete.
        let inputs = handover.transfer_key(id).end_inputs(true, true);
        if self.context.reports_how_transfers_end() || self.context.assumptions.learns_of_arrival {
            inputs.for_each(|(server, input)| self.context.enqueue_input(server, input));
        }
    }

    /// Aborts the handover of job `id` from `from` to `to`, if there is one.
    pub(crate) fn abort_handover_to(&mut self, from: ServerId, to: ServerId, id: JobId) {
        self.abort_handovers(id, |handover| handover.from == from && handover.to == to);
    }

    /// Aborts the transfers of job `id` that match `predicate`. Their receivers discard the partial
    /// data.
    pub(crate) fn abort_handovers(&mut self, id: JobId, predicate: impl Fn(&Handover) -> bool) {
        while let Some(position) = self.faxes.get(id).handovers().iter().position(&predicate) {
            self.abort_handover_at(id, position);
        }
    }

    fn abort_handover_at(&mut self, id: JobId, position: usize) {
        let handover = self.faxes.end_handover(id, position);
        let counted = self.faxes.get(id).counted;
        let Handover { from, to, call, arriving, .. } = handover;
        let sender = Node::Server(from);
        let receiver = Node::Server(to);
        self.drop_transfers(self.lans.sessions().document_transfers_between(id, sender, receiver));
        if let Some(call) = call {
            self.close_call(call);
        }
        self.discard_partial_document(to, id, Some(from));
        if handover.header().purpose != HandoverPurpose::Mirror {
            self.accounts().record_handover_failure(id, from, to);
        }
        if self.context.is_shared_queue(from) {
            self.start_dial_wait(from, id);
        }
        self.emit_if_counted(counted, TraceEvent::TransferBroken { from, to, job: id });
        // `false` means that the transfer is not complete.
        self.context.send_session_feedback(handover.transfer_key(id).end_inputs(arriving, false));
        if self.context.reports_how_transfers_end() {
            self.dispatch_event(from, Event::HandoverAborted(id));
        }
    }

    /// Completes or aborts the handover that `call` carried.
    pub(crate) fn on_handover_call_ended(&mut self, call: u32, id: JobId, complete: bool) {
        let handovers = self.faxes.get_mut(id).handovers_mut();
        let Some(handover) = handovers.iter_mut().find(|it| it.call == Some(call)) else {
            return;
        };
        handover.call = None;
        let Handover { from, to, message, .. } = *handover;
        if complete {
            self.deliver_message(Node::Server(from), Node::Server(to), message);
        } else {
            self.abort_handovers(id, |handover| handover.from == from && handover.to == to);
        }
    }

    /// Aborts all document transfers into and out of the disk of `server`. Uploads from clients
    /// go back into the admission queue.
    pub(crate) fn abort_document_transfers(&mut self, server: ServerId) {
        let node = Node::Server(server);
        let involves_server =
            |handover: &Handover| handover.from == server || handover.to == server;
        for job in self.faxes.in_handover_at(server) {
            self.abort_handovers(job, involves_server);
        }
        let is_outbound_document =
            |transfer: &Transfer| transfer.from == node && transfer.is_document();
        self.drop_transfers(self.lans.sessions().transfers_of(server, is_outbound_document));
        self.restart_submissions(server);
    }

    /// Stores `bytes` of a document from a peer, or from a client if `from` is `None`. Returns
    /// `false` if there is no space. With session feedback, the document counts as stored only once
    /// it is complete.
    pub(crate) fn try_store(
        &mut self,
        server: ServerId,
        id: JobId,
        from: Option<ServerId>,
        bytes: Bytes,
    ) -> bool {
        let (fits, event) = if self.context.reports_how_transfers_end() {
            (
                self.servers.disk(server).fits_incoming((id, from), bytes),
                Event::ChunkReceived((id, from), bytes),
            )
        } else {
            (self.servers.disk(server).fits(bytes), Event::ChunkStored(id, bytes))
        };
        if fits {
            self.dispatch_event(server, event);
        }
        fits
    }

    /// Discards a partly received document that came from the peer `from`, or from a client if
    /// `from` is `None`.
    pub(crate) fn discard_partial_document(
        &mut self,
        server: ServerId,
        id: JobId,
        from: Option<ServerId>,
    ) {
        if self.context.reports_how_transfers_end() {
            self.dispatch_event(server, Event::TransferAborted((id, from)));
        } else if !self.faxes.get(id).holders.contains(&server) {
            self.execute_output(server, Output::Discard(id));
        }
    }
}
