//! Sends and delivers messages and documents over the LANs.
//!
//! Each message or document is a transfer, identified by a number (its token), in the session
//! between two nodes (servers or clients). A submission is a document from a client, and a
//! handover is a document from one server to another. A document consists of a header (the job's
//! metadata) and an image.
//!
//! A server admits a document only when its disk has space for it. Until then the sender is
//! blocked, as with TCP flow control, unless the protocol has servers refuse such a handover.

use super::Lans;
use super::sessions::{Payload, Transfer, server_id};
use crate::base::ids::{JobId, LanId, ServerId};
use crate::base::units::Bytes;
use crate::models::network::transport::Direction;
use crate::node::station;
use crate::protocol::{Input, Medium, Message, Node, Request};
use crate::record::causes::Cause;
use crate::simulation::faxes::jobs::SubmissionState;
use crate::simulation::faxes::referrals::schedule_referrals;
use crate::simulation::observer::{Departure, TraceEvent};
use crate::simulation::server_choice::{ServerChoice, move_uploads};
use crate::simulation::{Context, Core, DigestLevel, FollowUp};

/// The wire size of a control message: one segment with its TCP, IP and Ethernet headers.
pub(crate) const CONTROL_MESSAGE_SIZE: Bytes = Bytes::new(128);

impl Core<'_, '_> {
    /// Sends `payload` in the session between two nodes. A document stays out of the session until
    /// the receiver has space for it, so that it does not block control messages (patent \[0022\]).
    pub(crate) fn send_over_lan(&mut self, from: Node, to: Node, bytes: Bytes, payload: Payload) {
        self.create_transfer(from, to, bytes, payload, false);
    }

    fn create_transfer(
        &mut self,
        from: Node,
        to: Node,
        bytes: Bytes,
        payload: Payload,
        header_only: bool,
    ) {
        let job_ref = self.faxes.job_of(payload.as_message()).map(|job| self.faxes.reference(job));
        let token = self.lans.sessions.add(from, to, bytes, (payload, job_ref), header_only);
        self.admit_or_queue(token);
    }

    /// Like [`Self::send_over_lan`], for a document sent to a server. Sends only the header if the
    /// server already has the image or is being sent it. This happens with the jobs of a broadcast,
    /// which share one image.
    pub(crate) fn send_document_over_lan(
        &mut self,
        from: Node,
        to: ServerId,
        id: JobId,
        bytes: Bytes,
        payload: Payload,
    ) {
        let header_only = bytes > CONTROL_MESSAGE_SIZE
            && self.needs_only_header(from, to, id, payload.is_encoded());
        let bytes = if header_only { CONTROL_MESSAGE_SIZE } else { bytes };
        self.create_transfer(from, Node::Server(to), bytes, payload, header_only);
    }

    /// Resends a document in full. Called when only its header was sent, but the receiver no longer
    /// has the image. Aborts the handover if the sending server no longer has the document either.
    fn resend_with_image(&mut self, from: Node, server: ServerId, payload: Payload) {
        let id = payload.job();
        let to = Node::Server(server);
        self.discard_partial_document(server, id, server_id(from));
        match from {
            Node::Server(peer) if !self.faxes.get(id).holders.contains(&peer) => {
                self.abort_handover_to(peer, server, id);
            }
            Node::Server(peer) => {
                self.send_over_lan(
                    from,
                    to,
                    self.servers.full_stored_size(peer, self.faxes.get(id)),
                    payload,
                );
            }
            _ => {
                let bytes = self.faxes.get(id).raw_size(&self.context.scenario.documents);
                self.send_over_lan(from, to, bytes, payload);
            }
        }
    }

    /// Admits a new transfer to its session, or queues it if it is a document that has to wait for
    /// space.
    #[inline(always)]
    fn admit_or_queue(&mut self, token: u32) {
        let &Transfer { from, to, bytes, payload, session_id, .. } = self.lans.sessions.get(token);
        if let (Node::Server(server), true) = (to, payload.is_document()) {
            if let Node::Server(peer) = from
                && self.servers.is_connection_refused(&self.context, &self.lans, [peer, server])
            {
                return self.abort_handover_to(peer, server, payload.job());
            }
            if self.must_queue_behind_others(token, server, session_id)
                || !self.try_allocate_space(server, from, payload.job(), bytes)
            {
                return match from {
                    Node::Server(peer) if self.context.assumptions.refuses_without_space => {
                        self.abort_handover_to(peer, server, payload.job());
                    }
                    _ => self.queue_for_admission(token, server),
                };
            }
        }
        self.admit_transfer(token);
    }

    /// Moves a transfer into its session. For a document, the space must already be allocated.
    fn admit_transfer(&mut self, token: u32) {
        // Urgent faxes that are refused again and again would otherwise hold back the request for
        // an image, which is what frees the space for them.
        let is_retry = self.context.assumptions.copies > 1 && self.is_resubmission(token);
        let is_alone = self.lans.sessions.admit(token, !is_retry, self.context.now);
        let &Transfer { from, to, payload, session_id, .. } = self.lans.sessions.get(token);
        if payload.is_document() {
            self.accounts().set_transfer_cause(
                payload.job(),
                payload.as_message(),
                Cause::Transfer,
            );
        }
        if is_alone {
            self.transmit(token);
        } else {
            self.advance_session(session_id);
        }
        match (from, to, payload) {
            // Later pages of a fax that is being relayed to a peer while it is still being
            // received.
            (.., Payload::Pages { first: false, .. }) => self.resume_relay(payload.job()),
            (
                Node::Server(from),
                Node::Server(to),
                Payload::Document(_) | Payload::Pages { .. },
            ) => {
                self.faxes.on_handover_arriving(&mut self.context, from, to, payload.job());
            }
            _ => {}
        }
    }

    /// Puts a document into the admission queue of `server`.
    fn queue_for_admission(&mut self, token: u32, server: ServerId) {
        let transfer = self.lans.sessions.get(token);
        let is_submission = transfer.is_submission();
        let session_id = transfer.session_id;
        let mut priority = transfer.priority();
        if is_submission {
            let job = transfer.payload.job();
            if self.faxes.get(job).submission() == SubmissionState::Rejected {
                // Demote a fax that was refused before to the least urgent priority in the queue.
                // Otherwise an urgent fax that no server can accept would starve all others.
                priority =
                    priority.max(self.servers[server].admission_queue.least_urgent_priority());
            }
            self.lans.sessions.mark_unadmitted(token);
            self.faxes.get_mut(job).stranded |=
                ServerChoice::of_sender(self, job).is_stranded(server, job);
            schedule_referrals(&mut self.servers, &mut self.context, server);
        }
        let payload = self.lans.sessions.get(token).payload;
        self.accounts().set_transfer_cause(payload.job(), &payload.message(), Cause::Disk);
        if is_submission && self.servers.dispatcher().is_some() {
            return self.queue_in_pool(server, token, priority);
        }
        self.servers[server].admission_queue.push(session_id, token, is_submission, priority);
    }

    /// Returns whether a document must wait behind others in the admission queue of `server`.
    ///
    /// - A document waits behind those in its own session that are at least as urgent.
    /// - A submission waits behind all more urgent submissions.
    /// - Where servers refuse handovers, a peer's document gives way to every waiting client.
    /// - A resubmission waits behind all other submissions. Otherwise faxes that no server can
    ///   accept would take the space that others need.
    ///
    /// Two kinds of document skip the queue if they fit: those from peers if faxes have second
    /// copies, and faxes whose client a peer has referred to `server`.
    fn must_queue_behind_others(
        &self,
        token: u32,
        server: ServerId,
        session_id: Direction,
    ) -> bool {
        let queue = &self.servers[server].admission_queue;
        if queue.is_empty() {
            return false;
        }
        let transfer = self.lans.sessions.get(token);
        if self.context.assumptions.refuses_without_space && !transfer.is_submission() {
            return true;
        }
        // A rank is `(is_from_client, priority, sequence number)`.
        let priority = transfer.priority();
        let last_rank = (true, u8::MAX, u64::MAX);
        let is_behind_others = queue.has_at_least_as_urgent(session_id, priority)
            || transfer.is_submission() && queue.has_submission_before((true, priority, 0))
            || self.is_resubmission(token) && queue.has_submission_before(last_rank);
        // A peer's document that fits does not wait behind a second copy, which may never fit.
        let skips_copies = self.context.assumptions.copies > 1 && !transfer.is_submission();
        is_behind_others && !self.faxes.get(transfer.payload.job()).is_referred && !skips_copies
    }

    fn is_resubmission(&self, token: u32) -> bool {
        let transfer = self.lans.sessions.get(token);
        transfer.is_submission() && self.faxes.needs_resubmission(transfer.payload.job())
    }

    /// Admits as many queued documents as fit on the server's disk.
    fn admit_queued_documents(&mut self, server: ServerId) {
        self.servers.refresh_admission_queue(server);
        let mut previous_rank = None;
        // The priority of a submission that did not fit, if there has been one.
        let mut blocked_priority = None;
        // `rank.0` is whether the document is a submission, and `rank.1` is its priority.
        while let Some((rank, token)) =
            self.servers[server].admission_queue.next_head(previous_rank)
        {
            previous_rank = Some(rank);
            if blocked_priority.is_some_and(|priority| rank.1 > priority) {
                // Keep the remaining space for the more urgent submission that did not fit.
                return;
            }
            let &Transfer { from, bytes, payload, session_id, .. } = self.lans.sessions.get(token);
            let is_eligible = !self.is_resubmission(token)
                || !self.servers[server].admission_queue.has_submission_before(rank);
            if is_eligible && self.try_allocate_space(server, from, payload.job(), bytes) {
                self.servers.leave_admission_queue(
                    &mut self.lans.sessions,
                    server,
                    session_id,
                    token,
                );
                self.admit_transfer(token);
            } else if rank.0 && is_eligible {
                blocked_priority = Some(rank.1);
            }
        }
    }

    /// Allocates space for a document at `server`, and returns whether the transfer may start.
    ///
    /// If the server is down, a peer does not know it, so the peer's document is admitted and then
    /// lost. A client does know, and waits.
    fn try_allocate_space(
        &mut self,
        server: ServerId,
        from: Node,
        job: JobId,
        bytes: Bytes,
    ) -> bool {
        let host = &self.servers[server];
        match from {
            Node::Server(_) if !host.is_up() => true,
            Node::Client(_) if !host.accepts_jobs() => false,
            Node::Client(_) => self.try_store_submission(server, job, bytes),
            _ => self.try_store(server, job, server_id(from), bytes),
        }
    }

    /// Redirects the submissions whose server cannot take them, if their clients would now choose
    /// another.
    pub(crate) fn redirect_queued_submissions(&mut self) {
        move_uploads(self);
        if self.servers.dispatcher().is_some() {
            return self.redirect_pool_submissions();
        }
        let should_redirect = |&(job, token): &(JobId, u32)| match self.lans.sessions.get(token).to
        {
            Node::Server(server) => {
                !self.servers[server].takes_uploads()
                    && ServerChoice::of_sender(self, job).submission_server(job) != server
            }
            _ => false,
        };
        let submissions =
            self.lans.sessions.unadmitted_submissions().filter(should_redirect).collect();
        self.resubmit_queued(submissions);
    }

    /// Withdraws and resubmits queued documents, given as job IDs and transfer tokens.
    pub(crate) fn resubmit_queued(&mut self, submissions: Vec<(JobId, u32)>) {
        for (job, token) in submissions {
            self.withdraw_submission(token);
            self.submit_document(job);
        }
    }

    /// Withdraws a client's document from a server's admission queue.
    pub(crate) fn withdraw_submission(&mut self, token: u32) {
        self.detach_transfer(token);
        self.lans.sessions.remove(token);
    }

    /// Records a sent message in the digest and reports it to the observer.
    pub(crate) fn record_message_sent(
        &mut self,
        from: Node,
        to: Node,
        medium: Medium,
        message: Message,
    ) {
        self.record_departure(Departure { from, to, way: medium, message, header_only: false });
    }

    #[inline(always)]
    pub(super) fn record_departure(&mut self, departure: Departure) {
        let Departure { from, to, way: medium, ref message, .. } = departure;
        if matches!(message, Message::Heartbeat { .. }) {
            return self.emit_heartbeat_sent(from, to, medium);
        }
        // The digest (the run's fingerprint) gets two 64-bit values. The first packs the sender,
        // receiver, medium and the one-letter name of the message type. The second is the job.
        let node_bits = |node| match node {
            Node::Server(server) => u64::from(server.0),
            Node::Client(client) => 1 << 16 | u64::from(client.0),
            Node::Facsimile(facsimile) => 2 << 16 | u64::from(facsimile.0),
        };
        let route_bits = node_bits(from) << 40 | node_bits(to) << 16 | (medium as u64) << 8;
        self.context.digest.fold(DigestLevel::Messages, route_bits | message.letter() as u64);
        self.context
            .digest
            .fold(DigestLevel::Messages, message.job().map_or(0, |job| u64::from(job.0)));
        self.emit(&TraceEvent::Departure(departure));
    }

    /// Delivers a transfer that has arrived and been written, and goes on with its
    /// session. Delivery is postponed while the receiver is paused.
    pub(crate) fn complete_transfer(&mut self, token: u32) {
        let receiver = server_id(self.lans.sessions.get(token).to);
        if let Some(until) =
            receiver.and_then(|server| self.servers[server].lifecycle.paused_until())
        {
            return self.schedule_delivery(token, until);
        }
        let (transfer, has_others) = self.lans.sessions.complete(token);
        if self.context.scenario.disturbances.is_empty() || self.apply_disturbance(&transfer) {
            self.deliver_transfer(&transfer);
        }
        if has_others {
            self.advance_session(transfer.session_id);
        }
    }

    #[inline(always)]
    fn deliver_transfer(&mut self, transfer: &Transfer) {
        let &Transfer { from, to, ref payload, header_only, .. } = transfer;
        if let (Node::Server(server), true) = (to, header_only)
            && !self.servers.has_usable_image(
                server,
                self.faxes.get(payload.job()),
                payload.is_encoded(),
            )
        {
            self.resend_with_image(from, server, *payload);
            if transfer.is_submission()
                && !(self.servers[server].takes_uploads()
                    && ServerChoice::of_sender(self, payload.job()).reaches(server))
            {
                self.context.follow_ups.push_back(FollowUp::RedirectSubmissions);
            }
            return;
        }
        if let (Node::Server(from), Payload::Pages { first: false, .. }) = (from, payload) {
            self.dispatch_event(from, station::Event::RelayComplete(payload.job()));
        }
        match payload {
            Payload::Control(_) | Payload::Document(_) | Payload::Pages { last: true, .. } => {
                self.deliver_message(from, to, payload.message());
            }
            Payload::Pages { last: false, .. } => {}
        }
    }

    /// Delivers a fully received message, from either the LANs or the PSTN.
    pub(crate) fn deliver_message(&mut self, from: Node, to: Node, message: Message) {
        match to {
            Node::Server(server) => {
                if !self.servers[server].is_up() {
                    return self.abort_lost_handover(from, server, message);
                }
                if let (Some(id), true) = (message.job(), message.is_document()) {
                    match from {
                        Node::Client(_) => self.on_submission_received(server, id),
                        Node::Server(peer) => {
                            let is_encoded = matches!(message, Message::CodedData { .. });
                            self.on_handover_complete(peer, server, id, is_encoded);
                        }
                        Node::Facsimile(_) => {}
                    }
                }
                // An answer with `usable` set is a peer's offer of help.
                if let Message::Answer { job, usable: true, .. } = message
                    && self.faxes.is_alive(job)
                {
                    self.accounts().record_help_offer(job);
                }
                self.context.enqueue_input(server, Input::Received { from, message });
            }
            Node::Client(_) => self.deliver_to_client(from, message),
            Node::Facsimile(_) => {}
        }
    }

    /// If `message`, which did not reach `to`, is a document from a peer, aborts its handover.
    fn abort_lost_handover(&mut self, from: Node, to: ServerId, message: Message) {
        if let (Node::Server(from), true, Some(job)) = (from, message.is_document(), message.job())
        {
            self.abort_handover_to(from, to, job);
        }
    }

    /// Delivers a message to a client, which acknowledges it to the server: with `Input::Shown`
    /// for an image, and with `Input::Told` for a notification (`Message::ImageReceived`) or a
    /// result.
    fn deliver_to_client(&mut self, from: Node, message: Message) {
        let Node::Server(server) = from else { return };
        match message {
            // The client already has the image, so it acknowledges the image instead of the
            // notification.
            Message::ImageReceived(job)
                if self.context.clients_know_jobs() && self.faxes.is_image_delivered(job) =>
            {
                self.context.enqueue_input(server, Input::Shown(job));
            }
            Message::ImageReceived(job) => {
                self.notify_client(job, Some(server));
                self.context.enqueue_input(server, Input::Told(job));
            }
            Message::Image { job, request: Request::Keep(_), .. } => {
                self.on_image_delivered(job);
                self.context.enqueue_input(server, Input::Shown(job));
            }
            Message::Result { job, result, .. } => {
                self.on_result_reported(job, result);
                self.context.enqueue_input(server, Input::Told(job));
            }
            _ => {}
        }
    }

    /// Cancels transfers at any stage, and discards the data that their receivers already have.
    pub(crate) fn drop_transfers(&mut self, tokens: Vec<u32>) {
        let mut session_ids = Vec::with_capacity(tokens.len());
        for token in tokens {
            let partial_holder = self.detach_transfer(token);
            let transfer = self.lans.sessions.remove(token);
            session_ids.push(transfer.session_id);
            if let (Some(server), Some(id)) = (partial_holder, transfer.job()) {
                self.discard_partial_document(server, id, server_id(transfer.from));
            }
        }
        // Resume the sessions only after all cancellations, since the next transfer in a session
        // may be among them.
        for session_id in session_ids {
            self.advance_session(session_id);
        }
    }

    /// Removes a transfer from its session or from the admission queue. For an admitted document,
    /// returns the server that holds part of it.
    fn detach_transfer(&mut self, token: u32) -> Option<ServerId> {
        let &Transfer { to, payload, session_id, .. } = self.lans.sessions.get(token);
        let was_admitted = self.lans.sessions.get(token).is_admitted();
        let (was_in_transit, write_event) = self.lans.sessions.detach(token);
        if let Some(key) = write_event {
            self.context.queue.cancel(key);
        }
        if was_in_transit {
            self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                lans.cancel(now, token, sink);
            });
        }
        if !payload.is_document() {
            return None;
        }
        let server = server_id(to)?;
        self.servers.leave_admission_queue(&mut self.lans.sessions, server, session_id, token);
        was_admitted.then_some(server)
    }

    /// Drops the transfers from and to a server that has stopped or is restarting, with two
    /// exceptions. Heartbeats to the server are kept, and arrive if it restarts in time.
    /// Submissions from clients are uploaded again once it is back.
    pub(crate) fn break_sessions(&mut self, server: ServerId) {
        self.abort_document_transfers(server);
        self.lans.cancel_heartbeats(&mut self.context, server);
        let is_lost = |transfer: &Transfer| {
            let is_inbound_heartbeat =
                transfer.is_heartbeat() && transfer.to == Node::Server(server);
            !transfer.is_submission() && !is_inbound_heartbeat
        };
        self.drop_transfers(self.lans.sessions.transfers_of(server, is_lost));
    }

    /// Moves the submissions being uploaded to `server` back into its admission queue.
    pub(crate) fn restart_submissions(&mut self, server: ServerId) {
        let is_uploading = |transfer: &Transfer| {
            transfer.is_admitted() && transfer.to == Node::Server(server) && transfer.is_document()
        };
        let submissions = self.lans.sessions.transfers_of(server, is_uploading);
        let mut session_ids = Vec::with_capacity(submissions.len());
        for token in submissions {
            self.detach_transfer(token);
            let &Transfer { payload, session_id, .. } = self.lans.sessions.get(token);
            session_ids.push(session_id);
            self.discard_partial_document(server, payload.job(), None);
            self.queue_for_admission(token, server);
        }
        for session_id in session_ids {
            self.advance_session(session_id);
        }
    }

    /// Resumes the documents, received pages and server work that were waiting for space.
    pub(crate) fn on_space_freed(&mut self, server: ServerId) {
        if !self.servers[server].is_up() {
            return;
        }
        self.admit_queued_documents(server);
        self.servers.wake_store_waiters(&mut self.context, server);
        let waiting_calls = &mut self.servers[server].calls_awaiting_space;
        if !waiting_calls.is_empty() {
            for call in std::mem::take(waiting_calls) {
                self.try_store_handover_page(call);
            }
        }
        if self.servers.dispatcher().is_some() {
            self.on_pool_space_freed(server);
        } else {
            self.dispatch_event(server, station::Event::SpaceAvailable);
        }
    }
}

impl Lans {
    /// Notifies the servers on `lan` that it has become congested or clear.
    pub(crate) fn on_congestion_changed(
        &self,
        context: &mut Context<'_>,
        lan: LanId,
        congested: bool,
    ) {
        for &server in &self.servers[lan.index()] {
            context.enqueue_input(server, Input::Congestion(congested));
        }
    }
}
