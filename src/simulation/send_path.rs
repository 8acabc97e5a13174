//! The normal path of an outgoing fax, in order: submission, encoding, dialling, delivery and
//! result. The fax goes from a client through a server to a facsimile (a remote fax
//! machine).
//!
//! 1. `on_source_arrival` creates the job, and `start_submission` ends in `Input::Received`.
//! 2. `Output::Code` leads to `start_encoding` and `Input::Coded`.
//! 3. `Output::Dial` leads to `call_facsimile`, and `on_call_step` drives the T.30 phases. The ledger
//!    records the delivery, and `Input::CallEnded` follows.
//! 4. The node notifies the client. `MetricsCollector` has observed every stage as a `TraceEvent`.
//!
//! Between these stages, the [`station`] (a server's protocol node plus its resources) decides what
//! happens next; see [`effects`](super::servers::effects). Messages and documents cross the LANs in
//! [`messages`](super::lans::messages). Incoming faxes use the same call handling. Failures are
//! handled in `faxes::submissions`, `telephony::calls`, `servers::handover` and
//! [`fault_path`](super::fault_path).

use super::faxes::client_outages;
use super::faxes::jobs::{Circulation, Direction, Outcome, SubmissionState};
use super::lans::sessions::Payload;
use super::observer::{Departure, TraceEvent};
use super::server_choice::ServerChoice;
use super::servers::host;
use super::telephony::batches::{Batch, open_batch};
use super::telephony::calls::{
    Call, CallKind, CallStage, ChannelSource, FarEndResponse, RemoteEnd,
};
use super::telephony::trunks::{ChannelGrant, ChannelUse, TrunkRoute};
use super::{Core, FollowUp, SimEvent};
use crate::base::ids::{FacsimileId, JobId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::models::network::facsimile::t30::CallTimes;
use crate::models::network::facsimile::{Capabilities, negotiate};
use crate::node::station;
use crate::protocol::{CallEnd, CallResult, Header, Input, Message, Node, Output, Request, Timer};
use crate::record::causes::{Cause, FailureReason};
use crate::record::events::{Annotation, CallFact};
use crate::simulation::accounts::causes::failure_reason_for;

/// Submission: a client uploads its document.
impl Core<'_, '_> {
    /// Schedules the expiry of job `id` and submits its document for the first time. A client
    /// that tracks jobs holds the document until a server accepts it. Any other releases it at
    /// once.
    pub(super) fn start_submission(&mut self, id: JobId) {
        if self.faxes.get(id).is_withheld {
            return;
        }
        if let Some(at) = self.faxes.get(id).expires {
            let key = self.context.queue.push_cancellable(at, SimEvent::Overdue { job: id });
            self.faxes.get_mut(id).expiry_event = Some((key, self.faxes.reference(id)));
        }
        if self.context.clients_know_jobs() {
            self.faxes.set_submission(id, SubmissionState::Pending);
            self.submit_document(id);
        } else {
            self.submit_document(id);
            self.faxes.get_mut(id).origin_ref = None;
        }
    }

    pub(super) fn submit_document(&mut self, id: JobId) {
        self.submit_document_to(ServerChoice::of_sender(self, id).submission_server(id), id);
    }

    /// Uploads the document to `server`, or rejects the job if it could never fit there.
    pub(super) fn submit_document_to(&mut self, server: ServerId, id: JobId) {
        if !self.outages.down().is_empty() && client_outages::holds_upload(self, id) {
            return;
        }
        let preferred_server =
            self.context.scenario.clients[self.faxes.get(id).submitted_for.index()].servers[0];
        let diverted_by = if server == preferred_server {
            None
        } else {
            ServerChoice::of_sender(self, id).reason_to_leave(preferred_server)
        };
        let is_stranded = !self.outages.down().is_empty()
            && ServerChoice::of_sender(self, id).is_stranded(server, id);
        if diverted_by.is_some() && self.servers.dispatcher().is_none() {
            self.emit_for_job(
                id,
                TraceEvent::ClientMoved { job: id, from: preferred_server, to: server },
            );
        }
        let job = self.faxes.get_mut(id);
        job.stranded |= is_stranded;
        (job.home, job.attribution.server) = (server, server);
        job.attribution.affected_by = diverted_by.or(job.attribution.affected_by);
        let request = match job.direction {
            Direction::Internal => Request::Keep(job.client),
            Direction::Outgoing | Direction::Incoming => Request::Send(job.facsimile),
        };
        let client = job.client;
        let sender = job.sender;
        let options = job.options;
        let bytes = job.raw_size(&self.context.scenario.documents);
        if bytes > self.servers.max_document_size(&self.context, server) {
            self.faxes.set_failure_reason(id, FailureReason::TooLarge);
            self.settle_as_rejected(id);
            return self.faxes.release_client_copy(id);
        }
        let mut header = Header { handling: options, ..Header::of_client(client) };
        if self.context.assumptions.clients_mark_resubmissions && self.faxes.needs_resubmission(id)
        {
            header.mark_resubmission();
        }
        let message = Message::Image { job: id, request, header };
        self.send_document_over_lan(
            Node::Client(sender),
            server,
            id,
            bytes,
            Payload::Document(message),
        );
    }

    /// Handles a completed upload from a client. If clients do not track jobs by ID, the upload
    /// also counts as the acceptance of the job.
    pub(super) fn on_submission_received(&mut self, server: ServerId, id: JobId) {
        self.record_complete_copy(server, id);
        self.dispatch_event(
            server,
            // `None` means that the document came from a client rather than a peer.
            station::Event::TransferComplete { document: (id, None), is_encoded: false },
        );
        let client_keeps_document = self.context.clients_know_jobs();
        let job = self.faxes.get_mut(id);
        if !client_keeps_document {
            let is_internal = job.direction == Direction::Internal;
            self.mark_accepted(server, id);
            if is_internal {
                self.on_document_received(id);
            }
        } else if job.submission() != SubmissionState::Released {
            self.faxes.set_submission(id, SubmissionState::ReceivedBy(server));
            if self.context.assumptions.copies > 1 {
                self.accounts().set_time_cause_at(server, id, Cause::SecondCopy);
            }
        }
    }

    /// Tells the client that `server` has accepted its document. Does nothing unless the client
    /// is waiting for that server to answer its upload.
    pub(super) fn accept_submission(&mut self, server: ServerId, id: JobId) {
        if self.faxes.get(id).submission() == SubmissionState::ReceivedBy(server) {
            if self.faxes.get(id).time_account.cause() == Cause::SecondCopy {
                self.accounts().charge_time_to(id, Cause::Transfer);
            }
            self.mark_accepted(server, id);
            self.faxes.release_client_copy(id);
        }
    }

    /// Whether the peer that `server` relies on holds a second copy. Any other peer's document is an
    /// unaccepted upload or a withdrawn copy, which that peer may discard.
    /// If `server` has only relayed the call, the owner is one of the holders.
    fn has_second_copy(&self, server: ServerId, id: JobId) -> bool {
        let holders = &self.faxes.get(id).holders;
        let has_mirror = |&it: &ServerId| {
            self.servers.node(it).counts_on(id).is_some_and(|it| holders.contains(&it))
        };
        if holders.contains(&server) { has_mirror(&server) } else { holders.iter().any(has_mirror) }
    }

    /// Records that the servers have taken responsibility for job `id`.
    pub(super) fn mark_accepted(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get_mut(id);
        let is_newly_accepted = !std::mem::replace(&mut job.accepted, true);
        job.acceptance.get_or_insert((server, self.context.now));
        let counted = job.counted;
        let may_lack_copy =
            self.context.assumptions.accepts_one_copy && self.context.assumptions.copies > 1;
        if is_newly_accepted && may_lack_copy && !self.has_second_copy(server, id) {
            self.annotate(id, Annotation::OneCopy(id));
        }
        let job = self.faxes.get_mut(id);
        // Acceptance cancels the client's expiry event only for a plain outgoing fax, one that does
        // not circulate from one recipient to the next. For other jobs, the client still has work
        // to do on expiry.
        let is_plain_outgoing =
            job.direction == Direction::Outgoing && job.circulation == Circulation::Inactive;
        self.emit_if_counted(counted, TraceEvent::Accepted { server, job: id });
        if is_plain_outgoing && let Some((key, _)) = self.faxes.get_mut(id).expiry_event.take() {
            self.context.queue.cancel(key);
        }
    }
}

/// Encoding: the image processor (reference numeral 62 in the patent) compresses the bitmap into a
/// fax format.
impl Core<'_, '_> {
    /// Passes a node's request to encode `job` to the station of `server`.
    pub(super) fn request_encoding(&mut self, server: ServerId, job: JobId) {
        self.accounts().set_time_cause_at(server, job, Cause::Coding);
        if self.servers[server].renderer.is_slowed() {
            self.faxes.get_mut(job).attribution.affected_by = Some(Part::Imaging(server));
        }
        if self.servers.dispatcher().is_some() && self.faxes.has_shared_image(job) {
            let is_encoded =
                self.servers.is_encoded_at(self.disk_for(server, job), self.faxes.get(job));
            self.dispatch_event(server, station::Event::EncodeForPool { job, is_encoded });
        } else {
            self.dispatch_event(server, station::Event::Output(&Output::Code(job)));
        }
    }

    /// Submits `job` to the image processor of `server`.
    pub(super) fn start_encoding(&mut self, server: ServerId, job: JobId) {
        let bytes = self.faxes.get(job).imaging_work(self.context.scenario);
        let priority = self.faxes.get(job).options.priority;
        let job_ref = self.faxes.reference(job);
        let end = self.servers[server].renderer.submit(self.context.now, job_ref, bytes, priority);
        self.schedule_rendering(server, end);
    }

    /// Schedules the `end` of the job that the renderer of `server` works on, if it has a new one.
    #[inline(always)]
    pub(super) fn schedule_rendering(&mut self, server: ServerId, end: Option<Time>) {
        let Some(end) = end else { return };
        let event = self.context.queue.push_cancellable(end, SimEvent::ImagingDone { server });
        if let Some(obsolete) = self.servers[server].renderer.replace_end_event(Some(event)) {
            self.context.queue.cancel(obsolete);
        }
    }

    pub(super) fn cancel_rendering(&mut self, server: ServerId) {
        if let Some(event) = self.servers[server].renderer.replace_end_event(None) {
            self.context.queue.cancel(event);
        }
    }

    pub(super) fn on_imaging_done(&mut self, server: ServerId) {
        let (job_ref, next_end) = self.servers[server].renderer.finish(self.context.now);
        self.schedule_rendering(server, next_end);
        let id = job_ref.id();
        if self.faxes.get(id).direction == Direction::Outgoing {
            self.replace_bitmap_with_encoded(server, id);
        }
        self.dispatch_event(server, station::Event::Encoded(id));
    }

    /// Starts measuring the wait for the first call, once the document is encoded or in the shared
    /// queue.
    pub(super) fn start_dial_wait(&mut self, server: ServerId, id: JobId) {
        let job = self.faxes.get(id);
        if job.direction != Direction::Outgoing || job.outcome.is_some() {
            return;
        }
        // A server records its wait for a line when it tries to dial. With a central dispatcher or
        // in the shared queue, there is no such attempt while the job waits, so record the wait
        // here.
        if self.servers.queues_for_all(&self.context, server) {
            self.record_line_wait(server, id);
        }
        let now = self.context.now;
        let job = self.faxes.get_mut(id);
        job.ready_at = match (job.ready_at, job.fetched_at.take()) {
            (None, _) => Some(now),
            // The time that a server took to fetch and encode the job does not count as waiting.
            (Some(ready), Some(fetched)) => Some(ready + now.since(fetched)),
            (Some(_), None) => return,
        };
        // `true` adds one to the number of waiting documents.
        self.faxes.update_waiting(now, true);
    }
}

/// Dialling: the server calls the facsimile.
impl Core<'_, '_> {
    /// Handles a dial that did not take place. If the fax has not expired and a line was idle,
    /// tries to route the call over the trunks anyway, so that a full trunk counts it as blocked.
    pub(super) fn on_not_dialled(&mut self, server: ServerId, job: JobId, is_overdue: bool) {
        let host = &self.servers[server];
        if !is_overdue && host.can_call() && host.lines.idle_for_dials() > 0 {
            self.route_call(server, ChannelUse::Outgoing, job);
        }
        self.faxes.get_mut(job).was_queued = true;
        self.record_line_wait(server, job);
    }

    /// Hands the dial of `job` back to the node if the fax has expired. Returns whether it did.
    #[inline]
    pub(super) fn skip_dial_if_expired(&mut self, server: ServerId, job: JobId) -> bool {
        let has_expired = self.faxes.get(job).expires.is_some_and(|at| at <= self.context.now);
        if !has_expired || !self.context.assumptions.skips_expired_dials {
            return false;
        }
        // The node's own timer may not have fired yet, as for a fax that has only just reached it.
        self.context.enqueue_input(server, Input::Elapsed(Timer::Expiry(job)));
        self.context.enqueue_input(server, Input::CallEnded { job, end: CallEnd::NotDialled });
        self.dispatch_event(server, station::Event::Postponed(job));
        true
    }

    /// Seizes an idle line for `job`, and dials at once or after the line's turnaround.
    pub(super) fn call_facsimile(&mut self, server: ServerId, job: JobId, to: FacsimileId) {
        let batch = open_batch(&mut self.servers, &mut self.context, server, to);
        if self.start_turnaround_before_dial(server, job, batch) {
            return;
        }
        let call_id = self.telephony.next_call_id();
        let now = self.context.now;
        let line = self.servers[server]
            .lines
            .seize_idle(now, call_id)
            .expect("the station dials only when a line is idle");
        self.dial_or_hold((server, line), job, batch);
    }

    /// Records that `server` starts an attempt to send `job`.
    pub(super) fn record_dial(&mut self, server: ServerId, job: JobId) {
        self.faxes.end_dial_wait(self.context.now, job);
        self.accounts().record_dial_in_outage(job);
        self.accounts().update_backlog_on_dial(server, job);

        let fax = self.faxes.get_mut(job);
        if fax.dials == 0
            && let Some(ready_at) = fax.ready_at
        {
            let counted = fax.counted;
            let source = fax.source;
            let waited = self.context.now.since(ready_at);
            self.emit_if_counted(counted, TraceEvent::FirstDialled { source, waited });
        }
        let fax = self.faxes.get_mut(job);
        (fax.dials, fax.was_queued, fax.has_found_no_channel) = (fax.dials + 1, false, false);
        if self.servers.have_common_queue(&self.context) {
            fax.calls.continue_from_queue(server, self.servers[server].config.behaviour());
        }
    }

    /// Returns the settings that `server` negotiates with the facsimile of `job`.
    pub(super) fn capabilities_for(&self, server: ServerId, job: JobId) -> Capabilities {
        let spec = &self.context.scenario.facsimiles[self.faxes.get(job).facsimile.index()];
        let best = negotiate(
            self.servers[server].config.capabilities(),
            host::facsimile_capabilities(spec),
        );
        self.retry_modem(server, job)
            .map_or(best, |modem| negotiate(best, Capabilities { modem, ..best }))
    }

    /// Dials the number of `job` on a line that is seized for the next call, and on any channels
    /// that are `held` for it.
    pub(super) fn dial_facsimile(
        &mut self,
        near: (ServerId, u32),
        job: JobId,
        batch: Option<Batch>,
        held: Option<ChannelGrant>,
    ) {
        let server = near.0;
        let (route, source) = match held {
            Some(grant) => (TrunkRoute::Via(grant), ChannelSource::Held(grant)),
            None => (self.route_call(server, ChannelUse::Outgoing, job), ChannelSource::New),
        };
        self.record_dial(server, job);
        let fax = self.faxes.get(job);
        let to = fax.facsimile;
        let dial_count = fax.dials;
        let spec = &self.context.scenario.facsimiles[to.index()];
        let remote = match route {
            TrunkRoute::Rejected(end) => RemoteEnd::Rejected(end),
            TrunkRoute::Via(grant) if self.telephony.trunks().is_silent(grant) => {
                RemoteEnd::Silent(grant.trunk())
            }
            _ if self.telephony.facsimile(to).is_off => RemoteEnd::Absent,
            _ => match self.faxes.sample_far_end_response(
                &mut self.context.digest,
                job,
                dial_count,
                spec,
            ) {
                FarEndResponse::Answer if self.has_wrong_number(job) => RemoteEnd::Person,
                FarEndResponse::Answer => {
                    // The flag tells whether the call got one of the facsimile's lines.
                    RemoteEnd::Facsimile(to, self.telephony.facsimile(to).seize_line())
                }
                FarEndResponse::Busy => RemoteEnd::Facsimile(to, false),
                FarEndResponse::NoAnswer => RemoteEnd::Absent,
            },
        };
        let capabilities = self.capabilities_for(server, job);
        let call_id = self.start_or_continue_call(
            CallKind::Outgoing,
            Some(job),
            capabilities,
            near,
            remote,
            source,
        );
        self.telephony[call_id].batch = batch;
    }

    pub(super) fn on_call_connected(&mut self, call_id: u32) {
        let call = &mut self.telephony[call_id];
        match call.kind {
            CallKind::Incoming => {
                let job = call.job();
                let server = call.server;
                let client = self.faxes.get(job).client;
                call.stage = CallStage::Ringing;
                self.context.enqueue_input(server, Input::Ringing { job, client });
            }
            CallKind::Outgoing => {
                let facsimile = self.faxes.get(call.job()).facsimile;
                // The server learns the capabilities of a facsimile that is not in its phone book.
                if !self.context.scenario.facsimiles[facsimile.index()].in_directory {
                    self.servers[call.server].known_facsimiles.insert(facsimile);
                }
                self.start_negotiation(call_id);
            }
            CallKind::Handover(_) => self.start_negotiation(call_id),
            CallKind::Held => unreachable!("a held line has no scheduled step"),
            CallKind::Control(_) | CallKind::Heartbeat => {
                let setup_time = CallTimes::setup_only();
                call.stage = CallStage::Closing { confirmed_at: Time::MAX };
                self.telephony.schedule_call_step(&mut self.context, call_id, setup_time);
            }
        }
    }

    /// Marks the call as answered and starts T.30 phases A and B.
    pub(super) fn start_negotiation(&mut self, call_id: u32) {
        self.telephony.plan_call_errors(&mut self.context, &mut self.faxes, call_id);
        let call = &mut self.telephony[call_id];
        call.answered_at = Some(self.context.now);
        let page_count = call.try_job().map_or(0, |job| self.faxes.get(job).page_count());
        let (span, will_drop) = call.negotiation_time(page_count);
        call.stage = if will_drop { CallStage::Dropping } else { CallStage::Negotiating };
        self.telephony.schedule_call_step(&mut self.context, call_id, span);
    }
}

/// Transmission: the pages are sent and confirmed.
impl Core<'_, '_> {
    /// Starts the first page. For a call with a facsimile, this is when the trace shows the fax
    /// departing.
    pub(super) fn start_first_page(&mut self, call_id: u32) {
        let call = &self.telephony[call_id];
        let job = call.job();
        match call.kind {
            CallKind::Incoming | CallKind::Outgoing => {
                let Departure { from, to, way: medium, message, .. } =
                    self.faxes.fax_departure(call);
                self.record_message_sent(from, to, medium, message);
            }
            CallKind::Handover(_) => {
                if let RemoteEnd::Server(to, _) = call.remote {
                    self.faxes.on_handover_arriving(&mut self.context, call.server, to, job);
                }
            }
            CallKind::Control(_) | CallKind::Heartbeat | CallKind::Held => {}
        }
        self.start_page_if_available(call_id, Span::ZERO);
    }

    /// Starts the next page after `delay`. A handover call, which transfers a fax between servers,
    /// waits instead if the sending server has not yet received that page.
    pub(super) fn start_page_if_available(&mut self, call_id: u32, delay: Span) {
        let call = &self.telephony[call_id];
        let job = self.faxes.get(call.job());
        let has_page = job.direction == Direction::Outgoing
            || call.pages_confirmed < job.pages_received
            || job.holders.contains(&call.server);
        if matches!(call.kind, CallKind::Handover(_)) && !has_page {
            self.telephony[call_id].stage = CallStage::AwaitingNextPage;
            return self.resume_relay(job.id);
        }
        self.transmit_page(call_id, delay);
    }

    /// Starts the next page after `delay`, without checking that the sender has it.
    pub(super) fn transmit_page(&mut self, call_id: u32, delay: Span) {
        let call = &self.telephony[call_id];
        let mut span = call.times.page(self.faxes.page_size(self.context.scenario, call))
            + call.timing.extra_per_page(call.times);
        // A fixed duration already includes the trunk's time.
        if matches!(call.kind, CallKind::Incoming | CallKind::Outgoing)
            && !call.times.has_fixed_duration()
        {
            let page = call.pages_confirmed;
            span += self.telephony.extra_trunk_time(
                self.context.scenario,
                call.channels[0],
                call.times,
                self.faxes.get(call.job()),
                page..page + 1,
            );
        }
        let (span, will_drop) = call.page_time(span);
        self.telephony[call_id].stage =
            if will_drop { CallStage::Dropping } else { CallStage::SendingPage };
        self.telephony.schedule_call_step(&mut self.context, call_id, delay + span);
    }

    /// Handles the arrival of a page at the receiving end of a call.
    pub(super) fn on_page_transmitted(&mut self, call_id: u32) {
        let call = &self.telephony[call_id];
        let job = call.job();
        let server = call.server;
        match call.kind {
            CallKind::Outgoing => {
                if call.pages_confirmed + 1 == self.faxes.get(job).page_count() {
                    self.record_delivery(job, Some(server));
                }
                self.send_page_confirmation(call_id);
            }
            CallKind::Incoming => {
                let is_last = call.pages_confirmed + 1 == self.faxes.get(job).page_count();
                // The call is a duplicate if it carries the whole fax although the client has
                // already been notified of that fax.
                self.telephony[call_id].is_duplicate =
                    is_last && call.pages_from_earlier_calls == 0 && self.faxes.get(job).has_result;
                self.telephony.await_confirmation(&mut self.context, call_id);
                let bytes = self.faxes.page_size(self.context.scenario, &self.telephony[call_id]);
                self.dispatch_event(
                    server,
                    station::Event::PageReceived { job, bytes, last: is_last },
                );
            }
            CallKind::Handover(_) => {
                self.telephony.await_confirmation(&mut self.context, call_id);
                self.try_store_handover_page(call_id);
            }
            CallKind::Control(_) | CallKind::Heartbeat | CallKind::Held => {
                unreachable!("control and heartbeat calls have no pages")
            }
        }
    }

    /// Confirms the current page, then starts the next page or the end of the call.
    pub(super) fn send_page_confirmation(&mut self, call_id: u32) {
        self.end_confirmation_wait(call_id);
        let call = &mut self.telephony[call_id];
        call.pages_confirmed += 1;
        let confirmation_time = call.times.confirmation();
        let disconnect_time = call.times.disconnect();
        let kind = call.kind;
        let server = call.server;
        let page_number = call.pages_confirmed;
        let job = call.job();
        let fax = self.faxes.get_mut(job);
        let is_last = page_number == fax.page_count();
        match kind {
            CallKind::Incoming => {
                fax.pages_received += 1;
                self.emit_for_job(job, TraceEvent::Confirmed { server, job, page: page_number });
            }
            CallKind::Outgoing => {
                self.emit_for_job(job, TraceEvent::Confirmed { server, job, page: page_number });
            }
            CallKind::Handover(_) => self.on_handover_page_confirmed(server, job, page_number),
            CallKind::Control(_) | CallKind::Heartbeat | CallKind::Held => {}
        }
        if !is_last {
            return self.start_page_if_available(call_id, confirmation_time);
        }
        if kind == CallKind::Incoming {
            if !self.faxes.get(job).accepted {
                self.report_damage(job);
            }
            self.mark_accepted(server, job);
        }
        self.telephony[call_id].stage =
            CallStage::Closing { confirmed_at: self.context.now + confirmation_time };
        self.telephony.schedule_call_step(
            &mut self.context,
            call_id,
            confirmation_time + disconnect_time,
        );
        self.refill_batch(call_id);
    }
}

/// Completion: the call ends and the client is notified.
impl Core<'_, '_> {
    /// Records that the document has reached its recipient, possibly as a duplicate.
    pub(super) fn record_delivery(&mut self, id: JobId, sender: Option<ServerId>) {
        let now = self.context.now;
        let job = self.faxes.get_mut(id);
        job.deliveries += 1;
        job.handled_by = sender.or(job.handled_by);
        let direction = job.direction;
        let is_duplicate = job.deliveries > 1;
        let latency = now.since(job.arrived);
        self.annotate(id, Annotation::Call(id, CallFact::Delivered(sender)));
        if is_duplicate {
            // `false` means that the fax is duplicated, not just its result.
            self.accounts().record_duplicate(id, false);
        } else {
            if direction == Direction::Outgoing {
                self.report_damage(id);
            }
            self.emit_duration(id, &TraceEvent::Delivered(direction, latency));
            self.accounts().settle(id, Outcome::Delivered);
        }
    }

    /// Counts a fax whose last page has just got through, if one of its pages has errors.
    fn report_damage(&mut self, id: JobId) {
        if self.faxes.get(id).calls.is_damaged() {
            self.annotate(id, Annotation::Damaged(id));
        }
    }

    pub(super) fn end_call(&mut self, call_id: u32, end: CallEnd) {
        let call = self.close_call(call_id);
        let Call { kind, server, remote, .. } = call;
        if end.is_drop() && matches!(kind, CallKind::Outgoing | CallKind::Incoming) {
            self.accounts().record_dropped_call(&call, end);
        }
        match (kind, call.try_job(), remote) {
            (CallKind::Outgoing, Some(job), _) => {
                self.emit_call_record(&call, end);
                self.faxes.get_mut(job).handled_by = Some(server);
                self.faxes.detach_call(call_id, job);
                self.accounts().record_call_failure_cause(&call, end);
                if end == CallEnd::Complete {
                    self.emit_call_complete(server, job);
                } else {
                    self.emit_for_job(job, TraceEvent::CallBroken { server, job, end });
                }
                let end = self.apply_retry_rules(&call, end);
                self.context.enqueue_input(server, Input::CallEnded { job, end });
                if self.servers[server].config.reorders_dials() && !call.is_continued {
                    self.context.follow_ups.push_back(FollowUp::DialAfterCall(server, job));
                }
            }
            (CallKind::Incoming, Some(job), _) => {
                self.emit_call_record(&call, end);
                if call.is_duplicate && end == CallEnd::Complete {
                    // T.30 has no document IDs, so the recipient sees this as a second fax. `false`
                    // means that the fax is duplicated, not just its result.
                    self.accounts().record_duplicate(job, false);
                }
                self.on_incoming_call_ended(call_id, &call, end);
            }
            (CallKind::Handover(_), Some(job), _) => {
                self.on_handover_call_ended(call_id, job, end == CallEnd::Complete);
            }
            (CallKind::Control(message), _, RemoteEnd::Server(to, _))
                if end == CallEnd::Complete =>
            {
                self.deliver_message(Node::Server(server), Node::Server(to), message);
            }
            (CallKind::Held, Some(job), _) => {
                self.record_line_wait(server, job);
                self.context
                    .enqueue_input(server, Input::CallEnded { job, end: CallEnd::NotDialled });
            }
            (CallKind::Heartbeat, _, RemoteEnd::Server(to, _)) => {
                self.on_heartbeat_call_ended(server, to, end);
            }
            _ => {}
        }
    }

    pub(super) fn emit_call_complete(&mut self, server: ServerId, job: JobId) {
        let job = self.faxes.get_mut(job);
        job.handled_by = Some(server);
        let event = TraceEvent::CallComplete {
            server,
            home: self.context.scenario.clients[job.client.index()].servers[0],
            direction: job.direction,
            pages: job.page_count(),
        };
        let counted = job.counted;
        self.emit_if_counted(counted, event);
    }

    /// Handles the arrival of a send result (message **m** in the patent) at the client. A client
    /// that tracks jobs ignores a repeat of the same result, from any server.
    pub(super) fn on_result_reported(&mut self, id: JobId, result: CallResult) {
        let deduplicates = self.context.clients_know_jobs();
        let job = self.faxes.get_mut(id);
        if deduplicates && job.reports.contains(&result) {
            return;
        }
        job.reports.push(result);
        let counted = job.counted;
        let is_duplicate = job.reports.len() > 1;
        self.annotate(id, Annotation::Call(id, CallFact::Reported(result)));
        if is_duplicate {
            // `true` means that only the result is duplicated.
            self.accounts().record_duplicate(id, true);
        } else {
            self.mark_client_notified(id);
            if result == CallResult::Unknown {
                self.emit_if_counted(counted, TraceEvent::GivenUp(id));
            }
        }
        if result != CallResult::Sent {
            let reason = if result == CallResult::NoAnswer && self.has_wrong_number(id) {
                FailureReason::WrongNumber
            } else {
                failure_reason_for(result)
            };
            let given_up =
                self.faxes.logged_failure_reason(id).or(self.faxes.get(id).calls.given_up);
            self.faxes.set_failure_reason(id, given_up.unwrap_or(reason));
            self.accounts().settle(id, Outcome::Failed);
        }
        let sender = self.faxes.get(id).sender;
        // If the document circulates from one recipient to the next, forward it.
        self.advance_circulation(id, sender, result == CallResult::Sent);
        self.faxes.release_client_copy(id);
        if self.context.assumptions.result_ends_upload {
            self.abort_upload(id);
        }
    }

    /// Records that the client has been notified, either of the result of its outgoing fax or of
    /// the arrival of a fax for it.
    #[inline(always)]
    pub(super) fn mark_client_notified(&mut self, id: JobId) {
        let now = self.context.now;
        let job = self.faxes.get_mut(id);
        if std::mem::replace(&mut job.has_result, true) {
            return;
        }
        let event = TraceEvent::Result(job.direction, now.since(job.arrived));
        self.emit_duration(id, &event);
    }
}
