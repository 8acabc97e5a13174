//! Executes one action on a `World`, the state of the untimed model. An action updates the state
//! outside the servers and queues the resulting inputs for the servers. Failures and repairs are in
//! `faults`.
//!
//! A server consists of its protocol node and its station, which manages the server's resources.
//! The node receives inputs, and the station receives events. `host(id)` is the state of one
//! server.

use super::{
    Action, CallStage, ClientState, DESTINATION, Diagnosis, Envelope, IncomingCall, Job,
    JobProgress, Payload, RunState, TransferKey, World, pages_to_bytes,
};

use crate::base::ids::{FacsimileId, JobId, ServerId};
use crate::base::units::Bytes;
use crate::node::station::{self, Event, ImagingState, ResourceReadings};
use crate::protocol::{CallEnd, Header, Input, Message, Node, Part, Request, Timer};

impl World {
    pub(super) fn execute(&mut self, action: Action) {
        self.record_evidence(&action);
        match action {
            Action::Submit(job, to) => self.submit(job, to),
            Action::Arrive(job) => self.complete_upload(job),
            Action::Call(job) => self.start_incoming_call(job),
            Action::Page(job) => self.receive_page(job),
            Action::End(job) => self.end_incoming_call(job, CallEnd::Complete),
            Action::Hang(job) => {
                self.budget.losses -= 1;
                self.end_incoming_call(job, CallEnd::Broken);
            }
            Action::GiveUp(job) => {
                self.budget.losses -= 1;
                if let JobProgress::Incoming { given_up, .. } = &mut self.job_mut(job).progress {
                    *given_up = true;
                }
            }
            Action::Read(job, from) => {
                let request = Envelope::image_request(self.job(job).client, from, job);
                self.send_message(request);
            }
            Action::Deliver(envelope) => {
                self.remove_in_flight(&envelope);
                self.deliver(envelope);
            }
            Action::Lose(envelope) => {
                self.budget.losses -= 1;
                self.remove_in_flight(&envelope);
            }
            Action::Double(envelope) => {
                self.budget.doubles -= 1;
                self.send_message(envelope);
            }
            Action::Begin(key) => self.begin_transfer(key),
            Action::Pass(key) => self.relay_page(key),
            Action::Carry(key) => self.complete_transfer(key),
            Action::Break(key) => {
                self.budget.losses -= 1;
                self.end_transfer(key, false);
            }
            Action::LearnBroken(key) => self.end_transfer(key, false),
            Action::Diagnose(server, diagnosis) => self.finish_diagnosis(server, &diagnosis, 0),
            Action::KeepLines(server, diagnosis) => {
                self.finish_diagnosis(server, &diagnosis, self.lines_per_server);
            }
            Action::Code(server, job) => self.finish_encoding(server, job),
            Action::Dial(server, job) => {
                self.validate_dial(server, job);
                self.dispatch_event(server, Event::DestinationAvailable(DESTINATION));
            }
            Action::Confirm(server, job) => {
                // `true` records that the recipient has confirmed every page.
                self.host_mut(server).calls.insert(job, true);
                if let JobProgress::Outgoing { deliveries, .. } = &mut self.job_mut(job).progress {
                    *deliveries += 1;
                }
                self.calls.on_delivery(job, Some(server));
            }
            Action::CallEnds(server, job, end) => {
                if end != CallEnd::Complete {
                    self.budget.losses -= 1;
                    self.dials.record_failure(job);
                }
                self.end_outgoing_call(server, job, end);
            }
            Action::Probe(server, peer) => self.finish_probe(server, peer),
            Action::Wait => self.wait(),
            Action::StartClock | Action::FirstStart => unreachable!("these only open a log"),
            Action::Pause(server) => self.pause(server),
            Action::Resume(server) => self.resume(server),
            Action::Elapse(server, timer) => self.fire_timer(server, timer),
            Action::Stop(server) => {
                self.budget.stops -= 1;
                self.crash(server, RunState::Down);
            }
            // This crash takes effect during the next action; see `apply_with`.
            Action::StopWithin(..) => {}
            Action::Restart(server) => self.restart(server),
            Action::Die(server) => {
                self.budget.deaths -= 1;
                self.fail_permanently(server);
            }
            Action::Fail(server, part) => self.fail_part(server, part),
            Action::Repair(server, part) => self.repair_part(server, part),
            Action::Congest(server, congested) => {
                if congested {
                    self.budget.failures -= 1;
                }
                self.host_mut(server).congested = congested;
                self.enqueue_input(server, Input::Congestion(congested));
            }
            Action::Drain(server, draining) => {
                if draining {
                    self.budget.failures -= 1;
                }
                self.host_mut(server).draining = draining;
                self.enqueue_input(server, Input::Drain(draining));
            }
        }
    }

    fn fire_timer(&mut self, server: ServerId, timer: Timer) {
        // The redial timer also signals the send time of a deferred job.
        if let Timer::Redial(job) = timer {
            self.dials.mark_due(job);
        } else if let Timer::Expiry(job) = timer
            && self.policy.assumptions().guarantees.bounds_doubt
        {
            self.dials.mark_expired(job);
        }
        self.dispatch_event(server, Event::TimerElapsed(timer));
    }

    fn finish_encoding(&mut self, server: ServerId, job: JobId) {
        self.host_mut(server).coding.remove(&job);
        if let Job { progress: JobProgress::Outgoing { .. }, pages, .. } = *self.job(job) {
            self.dispatch_event(server, Event::ImageReplaced(job, pages_to_bytes(pages)));
        }
        self.dispatch_event(server, Event::Encoded(job));
    }

    /// Makes the job's client start to upload its document to the server `to`.
    fn submit(&mut self, id: JobId, to: ServerId) {
        self.on_resubmission(id);
        if let Some(client) = self.job_mut(id).sender_mut() {
            *client = ClientState::Sends(to);
        }
    }

    /// Makes the job's client submit its document again, if it is waiting for an answer from
    /// `server`.
    pub(super) fn return_to_client(&mut self, server: ServerId, id: JobId) {
        if let Some(client) = self.job_mut(id).sender_mut()
            && *client == ClientState::Sent(server)
        {
            *client = ClientState::Waits;
            if self.policy.assumptions().clients_mark_resubmissions {
                self.resubmissions.push(id);
                self.resubmissions.sort_unstable();
            }
        }
    }

    /// Resets the count of lost copies if the job is being sent in again. The count is kept while a
    /// server still holds the job, because that server may still rely on the lost copies. If none
    /// holds it, a lost copy counts as long as a server relies on it.
    fn on_resubmission(&mut self, id: JobId) {
        if self.job(id).copies_lost > 0 && self.holders(id).next().is_none() {
            let is_relied_on =
                self.hosts.iter().any(|it| it.is_up() && it.logic().counts_on(id).is_some());
            self.job_mut(id).copies_lost = u32::from(is_relied_on);
        }
    }

    /// Ends a client's upload: the server stores the document and receives the client's request.
    fn complete_upload(&mut self, id: JobId) {
        if let Some(ClientState::Sends(to)) = self.job(id).sender()
            && self.crash_if_due_before_input(to)
        {
            return;
        }
        let accepts_on_arrival = self.policy.assumptions().accepts_at_once;
        let job = self.job_mut(id);
        let client = job.client;
        let options = job.handling;
        let request = match job.progress {
            JobProgress::Outgoing { .. } => Request::Send(FacsimileId(0)),
            JobProgress::Incoming { .. } => Request::Keep(client),
        };
        let Some(ClientState::Sends(to)) = job.sender() else { return };
        job.accepted |= accepts_on_arrival;
        if let Some(sender) = job.sender_mut() {
            *sender = if accepts_on_arrival { ClientState::Done } else { ClientState::Sent(to) };
        }
        self.dials.reset(id, to);
        let bytes = self.space_needed(to, id, false);
        // A document is identified by its job and the peer that sends it, which is `None` for a
        // client.
        self.dispatch_event(to, Event::ChunkReceived((id, None), bytes));
        self.dispatch_event(
            to,
            Event::TransferComplete { document: (id, None), is_encoded: false },
        );
        if accepts_on_arrival {
            self.discover_by_polling(id, to);
        }
        let mut header = Header { handling: options, ..Header::of_client(client) };
        if let Ok(index) = self.resubmissions.binary_search(&id) {
            self.resubmissions.remove(index);
            header.mark_resubmission();
        }
        let message = Message::Image { job: id, request, header };
        self.enqueue_input(to, Input::Received { from: Node::Client(client), message });
    }

    /// Starts an incoming call. A caller that redials resumes after the last page that is both
    /// confirmed and still stored.
    fn start_incoming_call(&mut self, id: JobId) {
        self.on_resubmission(id);
        let server = self.job(id).home();
        let client = self.job(id).client;
        let stored_pages = self.pages(server, id);
        if let JobProgress::Incoming { confirmed, call, .. } = &mut self.job_mut(id).progress {
            *confirmed = stored_pages.min(*confirmed);
            *call = Some(IncomingCall { server, stage: CallStage::Ringing });
        }
        self.enqueue_input(server, Input::Ringing { job: id, client });
    }

    fn receive_page(&mut self, id: JobId) {
        let pages = self.job(id).pages;
        if let JobProgress::Incoming { confirmed, call: Some(call), .. } =
            &mut self.job_mut(id).progress
        {
            call.stage = CallStage::Holding;
            let server = call.server;
            let is_last = *confirmed + 1 == pages;
            self.dispatch_event(
                server,
                Event::PageReceived { job: id, bytes: pages_to_bytes(1), last: is_last },
            );
        }
    }

    pub(super) fn end_incoming_call(&mut self, job: JobId, end: CallEnd) {
        if let Some(IncomingCall { server, .. }) =
            self.job_mut(job).incoming_call_mut().and_then(Option::take)
        {
            self.dispatch_event(server, Event::InboundCallEnded(job));
            if end == CallEnd::Complete {
                self.discover_by_polling(job, server);
            }
            self.enqueue_input(server, Input::CallEnded { job, end });
            self.notify_line_idle(server);
        }
    }

    /// Lets a polling client discover that `job` is complete on `server`. Applies only to protocols
    /// in which servers do not notify clients.
    fn discover_by_polling(&mut self, job: JobId, server: ServerId) {
        if self.policy.assumptions().clients_look
            && let JobProgress::Incoming { told: notified_by, .. } = &mut self.job_mut(job).progress
        {
            notified_by.insert(server);
        }
    }

    pub(super) fn end_outgoing_call(&mut self, server: ServerId, job: JobId, end: CallEnd) {
        let was_held = self.host(server).held_calls.contains(&job);
        if let Some(confirmed) = self.release_outgoing_line(server, job) {
            let end = match confirmed {
                true => CallEnd::Complete,
                false if was_held => CallEnd::NotDialled,
                false => end,
            };
            self.enqueue_input(server, Input::CallEnded { job, end });
            self.notify_line_idle(server);
        }
    }

    /// Removes an outgoing call, if there is one, and returns whether every page was confirmed.
    pub(super) fn release_outgoing_line(&mut self, server: ServerId, job: JobId) -> Option<bool> {
        let host = self.host_mut(server);
        host.held_calls.remove(&job);
        let confirmed = host.calls.remove(&job)?;
        self.dispatch_event(server, Event::OutboundCallEnded(DESTINATION));
        Some(confirmed)
    }

    /// Tells `server` that a line is usable, if the server is in a state to make a call and has a
    /// free line.
    pub(super) fn notify_line_idle(&mut self, server: ServerId) {
        if self.host(server).can_call()
            && !self.is_paused(server)
            && self.unreserved_idle_lines(server) > 0
        {
            self.enqueue_input(server, Input::Usable(Part::Line));
        }
    }

    /// Notifies the server `freed_at` that its disk has free space. If `freed_at` is the shared
    /// queue, also notifies the servers that have a page waiting for space.
    pub(super) fn notify_space_freed(&mut self, freed_at: ServerId) {
        for server in (0..self.hosts.len()).map(ServerId::from) {
            if server == freed_at
                || self.is_queue(freed_at) && self.host(server).station.has_pending_page()
            {
                self.dispatch_event(server, Event::SpaceAvailable);
            }
        }
    }

    /// Puts a message in flight, unless its receiver is a server that is not up. A server's
    /// sessions break when it crashes and are re-established after it restarts.
    pub(super) fn send_message(&mut self, envelope: Envelope) {
        if let Node::Server(to) = envelope.to
            && !self.host(to).is_up()
        {
            return;
        }
        let index = self.in_flight.partition_point(|other| *other < envelope);
        self.in_flight.insert(index, envelope);
    }

    fn remove_in_flight(&mut self, envelope: &Envelope) {
        if let Ok(index) = self.in_flight.binary_search(envelope) {
            self.in_flight.remove(index);
        }
    }

    /// Delivers a message to a server or a client. A client acknowledges a notification with
    /// `Told`, and the image of a fax with `Shown`.
    fn deliver(&mut self, envelope: Envelope) {
        match (envelope.from, envelope.to, envelope.parcel) {
            (from, Node::Server(to), Payload::Message(message)) => {
                self.enqueue_input(to, Input::Received { from, message });
            }
            (_, Node::Server(to), Payload::Told(job)) => self.enqueue_input(to, Input::Told(job)),
            (_, Node::Server(to), Payload::Shown(job)) => self.enqueue_input(to, Input::Shown(job)),
            (Node::Server(from), to, Payload::Message(message)) => {
                let Some(job) = message.job() else { return };
                self.deliver_to_client(from, job, message);
                let reply = |payload| Envelope { from: to, to: envelope.from, parcel: payload };
                // A client that already has the image answers any message about the job by
                // acknowledging the image again, because the earlier acknowledgement may not have
                // reached this server.
                if matches!(self.job(job).progress, JobProgress::Incoming { shown: true, .. }) {
                    self.send_message(reply(Payload::Shown(job)));
                } else if !message.is_document() {
                    self.send_message(reply(Payload::Told(job)));
                }
            }
            _ => {}
        }
    }

    fn deliver_to_client(&mut self, server: ServerId, job: JobId, message: Message) {
        if let Message::Result { result, .. } = message {
            self.calls.on_result(job, result);
        }
        let queue = self.queue();
        let job = self.job_mut(job);
        // With a shared queue, the client fetches the fax from its home server, regardless of which
        // server notified the client.
        let source = if queue.is_some() { job.home() } else { server };
        match (&mut job.progress, message) {
            (JobProgress::Outgoing { client, reports, .. }, Message::Result { result, .. }) => {
                reports.insert((server, result));
                *client = ClientState::Done;
            }
            (JobProgress::Incoming { told: notified_by, .. }, Message::ImageReceived(_)) => {
                notified_by.insert(source);
            }
            (JobProgress::Incoming { shown, .. }, Message::Image { .. }) => *shown = true,
            _ => {}
        }
    }

    fn begin_transfer(&mut self, key: TransferKey) {
        let pages = self.transfer(key).map_or(0, |t| self.available_pages(t));
        self.advance_transfer(key, pages);
        if let Some(transfer) = self.transfers.iter_mut().find(|t| t.tie == key) {
            transfer.begun = true;
        }
        self.enqueue_input(key.to, key.start_input());
    }

    /// Advances a transfer until the receiver has `pages` pages. The new pages use up the
    /// receiver's reserved disk space first.
    fn advance_transfer(&mut self, key: TransferKey, pages: u32) {
        let TransferKey { from, to, job, .. } = key;
        let bytes = self.transfer(key).map_or(Bytes::ZERO, |t| self.remaining_bytes(t, pages));
        if let Some(transfer) = self.transfers.iter_mut().find(|t| t.tie == key) {
            transfer.pages = pages;
        }
        self.dispatch_event(to, Event::ChunkReceived((job, Some(from)), bytes));
    }

    /// Relays one page to the receiver of the transfer. The page came from a caller and is waiting
    /// at the sender.
    fn relay_page(&mut self, key: TransferKey) {
        let TransferKey { from, job, .. } = key;
        let Some(pages) = self.transfer(key).map(|t| self.available_pages(t) + 1) else { return };
        self.advance_transfer(key, pages);
        self.dispatch_event(from, Event::RelayStarted(job));
        self.dispatch_event(from, Event::RelayComplete(job));
        if pages == self.job(job).pages {
            self.complete_transfer(key);
        }
    }

    fn complete_transfer(&mut self, key: TransferKey) {
        let TransferKey { from, to, job, .. } = key;
        if self.crash_if_due_before_input(to) {
            return;
        }
        let pages = self.job(job).pages;
        let transfer = self.transfer(key).map(|t| (t.message, t.is_encoded()));
        let Some((message, is_encoded)) = transfer else { return };
        self.advance_transfer(key, pages);
        self.dispatch_event(
            to,
            Event::TransferComplete { document: (job, Some(from)), is_encoded },
        );
        self.dials.reset(job, to);
        self.dials.record_handover(job);
        let job_state = self.job_mut(job);
        // If a copy of the job has been lost, this new copy replaces it.
        job_state.made_good = job_state.copies_lost > 0;
        self.end_transfer(key, true);
        self.enqueue_input(to, Input::Received { from: Node::Server(from), message });
    }

    /// Ends a transfer, either successfully (`is_complete`) or by aborting it.
    pub(super) fn end_transfer(&mut self, key: TransferKey, is_complete: bool) {
        let Some(index) = self.transfers.iter().position(|t| t.tie == key) else { return };
        let transfer = self.transfers.remove(index);
        let TransferKey { from, to, job, .. } = key;
        let is_receiving = transfer.begun && !transfer.broken;
        for (server, input) in key.end_inputs(is_receiving, is_complete) {
            self.enqueue_input(server, input);
        }
        if is_receiving && !is_complete {
            self.dispatch_event(to, Event::TransferAborted((job, Some(from))));
        }
        if !is_complete {
            self.notify_handover_aborted(from, job);
        }
        if transfer.in_call {
            self.notify_line_idle(from);
            self.notify_line_idle(to);
        }
    }

    /// Tells the station of the sender `from` that the handover of `job` to a peer was aborted.
    /// Does nothing unless the protocol assumes that sessions report such aborts.
    pub(super) fn notify_handover_aborted(&mut self, from: ServerId, job: JobId) {
        if self.policy.assumptions().sessions_tell {
            self.dispatch_event(from, Event::HandoverAborted(job));
        }
    }

    /// Aborts the transfers that match `predicate`, except those whose receiver has already
    /// crashed. The predicate receives the transfer's key and whether the transfer uses a PSTN
    /// call.
    pub(super) fn abort_transfers(&mut self, predicate: impl Fn(&TransferKey, bool) -> bool) {
        let matching = self.transfers.iter().filter(|t| !t.broken && predicate(&t.tie, t.in_call));
        for key in matching.map(|t| t.tie).collect::<Vec<_>>() {
            self.end_transfer(key, false);
        }
    }

    /// Completes `diagnosis`, a check of the server's resources. The server withholds
    /// `client_only_lines` lines for its own clients.
    fn finish_diagnosis(&mut self, id: ServerId, diagnosis: &Diagnosis, client_only_lines: u32) {
        let &Diagnosis { parts, subject, reserve } = diagnosis;
        let host = self.host_mut(id);
        if let Some(index) = host.diagnoses.iter().position(|other| other == diagnosis) {
            host.diagnoses.remove(index);
        }
        let imaging_works = host.imaging_works;
        let lines_in_service = self.lines_per_server;
        let request =
            station::DiagnosisRequest { parts, subject, reserve: reserve.map(pages_to_bytes) };
        let withheld = if self.is_queue(id) { self.reserved_in_store() } else { Bytes::ZERO };
        let readings = ResourceReadings {
            spares_last_line: false,
            // The model has no clock, so rendering is never slow.
            imaging: if imaging_works { ImagingState::Ready } else { ImagingState::Failed },
            lines_in_service,
            client_only_lines,
            withheld_space: withheld,
        };
        self.dispatch_event(id, Event::Diagnosed(request, readings));
    }

    /// Ends a probe call from the server `id`, which tests whether `peer` is up. A running peer
    /// without a free line is busy and may answer next time.
    ///
    /// If the peer has crashed, its messages in flight are dropped. A call takes longer than any
    /// message, so a message that has not arrived by the end of the call never will.
    fn finish_probe(&mut self, id: ServerId, peer: ServerId) {
        self.host_mut(id).probes.remove(&peer);
        let end = if !self.host(id).station.modem_works || self.unreserved_idle_lines(id) == 0 {
            CallEnd::NotDialled
        } else if !self.host(peer).is_up() {
            self.in_flight.retain(|envelope| envelope.from != Node::Server(peer));
            CallEnd::Broken
        } else if self.is_paused(peer) {
            CallEnd::Broken
        } else if !self.host(peer).station.modem_works || self.unreserved_idle_lines(peer) == 0 {
            CallEnd::Busy
        } else {
            CallEnd::Complete
        };
        self.enqueue_input(id, Input::PeerCalled { peer, end });
    }
}
