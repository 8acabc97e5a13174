//! Applies the effects requested by a station (a server's protocol node plus its resources) to the
//! world, the state of the model. An effect that takes time stays pending until a later action
//! completes it.

use super::{
    CallStage, ClientState, DESTINATION, Diagnosis, Envelope, IncomingCall, JobProgress, Payload,
    Transfer, TransferKey, World, pages_to_bytes,
};
use crate::base::units::Span;
use smallvec::SmallVec;

use crate::base::ids::{JobId, ServerId};
use crate::node::station::{self, Event, JobAddresses, StationEffect, find_wrong_address};
use crate::protocol::{
    CallEnd, HandoverId, HandoverPurpose, Input, Medium, Message, Node, Output, Request, Timer,
};

/// Returns the job, round and purpose of the handover if `message` carries a document.
const fn handover_of(message: &Message) -> Option<(JobId, HandoverId, HandoverPurpose)> {
    match message {
        Message::Image { job, header, .. } | Message::CodedData { job, header, .. } => {
            Some((*job, header.round, header.purpose))
        }
        _ => None,
    }
}

impl World {
    /// Records the first output with a wrong address as an invalid request, and drops it and the rest.
    pub(super) fn drop_misaddressed(&mut self, outputs: &mut SmallVec<Output, 8>) {
        let addresses_of = |id: JobId| match self.jobs.get(id.index().wrapping_sub(1)) {
            Some(job) => {
                let is_outgoing = matches!(job.progress, JobProgress::Outgoing { .. });
                JobAddresses::Known(job.client, is_outgoing.then_some(DESTINATION))
            }
            None => JobAddresses::NeverExisted,
        };
        for (index, output) in outputs.iter().enumerate() {
            if let Some(fault) = find_wrong_address(output, self.hosts.len(), addresses_of) {
                self.invalid_request = Some(fault);
                self.invalid_job = output.job();
                return outputs.truncate(index);
            }
        }
    }

    /// Passes an `output` of the server's protocol node to its station for execution.
    pub(super) fn execute_output(&mut self, server: ServerId, mut output: Output) {
        self.on_output_journaled(server, &output);
        if let Output::Dial { job, to } = &mut output {
            self.validate_dial(server, *job);
            *to = DESTINATION;
        }
        self.dispatch_event(server, Event::Output(&output));
        if let Output::Discard(job) = output {
            self.abort_incomplete_transfers(server, job);
        }
    }

    pub(super) fn apply_effect(&mut self, server: ServerId, effect: StationEffect) {
        match effect {
            StationEffect::QueueInput(server, input) => self.enqueue_input(server, input),
            StationEffect::QueueInputFirst(input) => {
                // Insert the input at the front of the queue, but behind earlier inputs that also
                // jumped the queue, so that these keep their order.
                let was_queued_first =
                    |it: &Input| matches!(it, Input::Unheard(_) | Input::Elapsed(Timer::Redial(_)));
                let queued_first =
                    self.pending_inputs.iter().take_while(|(_, it)| was_queued_first(it));
                self.pending_inputs.insert(queued_first.count(), (server, input));
            }
            StationEffect::Record(output) => self.record_in_ledger(server, output),
            StationEffect::Send { to: Node::Server(to), message, medium } => {
                self.send_to_server(server, to, message, medium);
            }
            StationEffect::Send { to, message, .. } => {
                if let (Message::Image { job, .. }, true) = (message, message.is_document())
                    && self.pages(server, job) != self.job(job).pages
                {
                    self.invalid_request =
                        Some("a server sends a client a fax that it does not have");
                }
                let payload = Payload::Message(message);
                self.send_message(Envelope { from: Node::Server(server), to, parcel: payload });
            }
            StationEffect::Abort { job, to } => {
                // The sender is told of the end even if the receiver has crashed in the meantime.
                let is_aborted =
                    |key: &TransferKey| (key.from, key.to, key.job) == (server, to, job);
                while let Some(key) = self.transfers.iter().map(|t| t.tie).find(is_aborted) {
                    self.end_transfer(key, false);
                }
                self.notify_handover_aborted(server, job);
            }
            StationEffect::Accept(job) => self.accept(server, job),
            StationEffect::Refuse(job) => self.return_to_client(server, job),
            StationEffect::ArmTimer(timer, span) => self.arm_timer(server, timer, span),
            StationEffect::Diagnose(station::DiagnosisRequest { parts, subject, reserve }) => {
                let reserve = reserve.map(|space| space.get() as u32);
                self.host_mut(server).diagnoses.push(Diagnosis { parts, subject, reserve });
            }
            StationEffect::Encode(job) => _ = self.host_mut(server).coding.insert(job),
            StationEffect::Reserved { .. } => {
                if self.host(server).station.volatile.reservations.lines() > self.idle_lines(server)
                {
                    self.invalid_request = Some("more lines are reserved than are idle");
                }
            }
            StationEffect::SpaceFreed => self.notify_space_freed(server),
            StationEffect::Answer(job) => self.answer_call(server, job),
            StationEffect::Confirm { job, is_safe: true } => self.confirm_page(server, job),
            StationEffect::Confirm { .. } => {
                self.invalid_request = Some("a server confirms a page that is not stored anywhere");
            }
            StationEffect::PlaceCall(job, _) => {
                self.calls.on_line_seized(job, server);
                if self.policy.assumptions().confirms_dials {
                    self.host_mut(server).held_calls.insert(job);
                    self.enqueue_input(server, Input::Elapsed(Timer::LineUse(job)));
                } else {
                    self.dials.record_call(job, server);
                }
                // `false`: the recipient has not confirmed every page yet.
                self.host_mut(server).calls.insert(job, false);
            }
            StationEffect::ConfirmDial(job) => {
                if self.host_mut(server).held_calls.remove(&job) {
                    self.validate_document(server, job);
                    self.dials.record_call(job, server);
                }
            }
            StationEffect::NotDialled { .. } => {
                self.host_mut(server).station.clear_line_wait(DESTINATION);
            }
            StationEffect::LineFreed => self.notify_line_idle(server),
            StationEffect::HangUp(job) if self.host(server).held_calls.contains(&job) => {
                self.release_outgoing_line(server, job);
                self.notify_line_idle(server);
            }
            StationEffect::HangUp(job) => self.hang_up(server, job, CallEnd::Broken),
            StationEffect::DropAllCalls(end) => {
                self.job_ids().for_each(|job| self.hang_up(server, job, end));
                self.dispatch_event(server, Event::AllCallsDropped(end));
            }
            // These effects need no handling: the enabled actions are derived from the station's
            // state.
            StationEffect::CancelTimer(())
            | StationEffect::UsageChanged(_)
            | StationEffect::Released { .. }
            | StationEffect::Deleted(_)
            | StationEffect::PartialDeleted(_)
            | StationEffect::Lost(_)
            | StationEffect::SharedStoreFull
            | StationEffect::PageStored(..)
            | StationEffect::RelayPage(..)
            | StationEffect::HoldCaller(_)
            | StationEffect::QueuedForDestination(_)
            | StationEffect::Postpone(_)
            | StationEffect::DestinationFreed(_)
            | StationEffect::DialNext(..) => {}
        }
    }

    fn arm_timer(&mut self, server: ServerId, timer: Timer, span: Option<Span>) {
        self.dispatch_event(server, Event::TimerArmed(timer, ()));
        if let Some(deadlines) = &mut self.deadlines {
            deadlines.set(server, timer, span);
        }
        if matches!(timer, Timer::Expiry(job) if self.dials.has_expired_early(job)) {
            return self.dispatch_event(server, Event::TimerElapsed(timer));
        }
        let Timer::Redial(job) = timer else { return };
        if self.dials.needs_expiry(job) {
            return self.enqueue_input(server, Input::Elapsed(Timer::Expiry(job)));
        }
        // To bound doubt, a node must be able to tell whether a send time has passed.
        let options = self.job(job).handling;
        let is_send_time = span.is_none() && (options.deferred || options.expires);
        if is_send_time
            && self.dials.is_due(job)
            && self.policy.assumptions().guarantees.bounds_doubt
        {
            self.dispatch_event(server, Event::TimerElapsed(timer));
        }
    }

    /// Handles an event that `server` reports. A job event updates the job ledger, the model's
    /// ground truth. A verdict that a peer is dead is checked instead.
    fn record_in_ledger(&mut self, server: ServerId, output: Output) {
        match output {
            Output::Expired(job) => {
                let job = self.job_mut(job);
                job.given_up = true;
                if let Some(client) = job.sender_mut() {
                    *client = ClientState::Done;
                }
            }
            Output::InDoubt(job) => {
                self.job_mut(job).in_doubt = true;
                self.calls.on_doubt(job);
            }
            Output::TakenOver(job) => self.job_mut(job).taken_over = true,
            Output::Reach { peer, way } => {
                let running_lines = self.host(peer).is_up().then_some(self.lines_per_server);
                self.calls.on_verdict((server, peer), way, running_lines);
                if way.is_none() {
                    self.check_declared_dead(server, peer);
                }
            }
            _ => {}
        }
    }

    /// Checks that `server` was right to declare `peer` dead. It was wrong if the peer is
    /// responsive, unless it has no working modem, so that it knows only that the peer is silent.
    fn check_declared_dead(&mut self, server: ServerId, peer: ServerId) {
        let can_call = self.host(server).can_call() && !self.is_queue(server);
        if can_call && self.is_responsive(peer) {
            self.invalid_request = Some("a live server is declared dead");
        }
    }

    fn send_to_server(&mut self, from: ServerId, to: ServerId, message: Message, medium: Medium) {
        if let Some((job, round, purpose)) = handover_of(&message) {
            if !self.host(from).station.disk.has(job) && self.job(job).call_at(from).is_none() {
                self.invalid_request = Some("a server hands over a fax that it does not have");
            }
            self.record_transfer(job, to);
            let in_call = medium == Medium::Pstn && self.seize_both_lines(from, to, job);
            let broken = !self.host(to).is_up();
            let key = TransferKey { from, to, job, round, purpose };
            if self.transfer(key).is_some() {
                self.invalid_request = Some("a handover is started twice");
                return;
            }
            // A new transfer of a document replaces any earlier one between the same two servers.
            let is_superseded =
                |other: &TransferKey| (other.from, other.to, other.job) == (from, to, job);
            let superseded = self.transfers.iter().map(|t| t.tie).filter(is_superseded);
            for key in superseded.collect::<SmallVec<TransferKey, 2>>() {
                self.end_transfer(key, false);
            }
            self.transfers.push(Transfer {
                tie: key,
                message,
                in_call,
                begun: false,
                broken,
                pages: 0,
            });
        // A heartbeat over the PSTN is a probe call, which tests whether the peer is up.
        } else if matches!((message, medium), (Message::Heartbeat { .. }, Medium::Pstn)) {
            self.host_mut(from).probes.insert(to);
        } else {
            let payload = Payload::Message(message);
            self.send_message(Envelope {
                from: Node::Server(from),
                to: Node::Server(to),
                parcel: payload,
            });
        }
    }

    /// Tries to seize a line at both ends for a call between servers, and returns whether it
    /// succeeded. Consumes any line that the receiver reserved for the call.
    fn seize_both_lines(&mut self, from: ServerId, to: ServerId, job: JobId) -> bool {
        let can_call = |id| self.host(id).can_call() && !self.is_paused(id);
        if !can_call(from) || !can_call(to) || self.unreserved_idle_lines(from) == 0 {
            return false;
        }
        if self.host(to).station.volatile.reservations.get(from, job).to_be_called {
            self.dispatch_event(to, Event::PeerCallAnswered(from, job));
        }
        self.unreserved_idle_lines(to) > 0
    }

    /// Checks that `server` stores the complete document and has no other call in progress for
    /// `job`.
    pub(super) fn validate_dial(&mut self, server: ServerId, job: JobId) {
        self.validate_document(server, job);
        if self.host(server).calls.contains_key(&job) {
            self.invalid_request = Some("a server makes two simultaneous calls for one fax");
        }
    }

    fn validate_document(&mut self, server: ServerId, job: JobId) {
        if self.pages(server, job) != self.job(job).pages {
            self.invalid_request = Some("a server dials for a fax that it does not have");
        }
    }

    /// Answers an incoming call. The caller resends any page whose confirmation it missed, so only
    /// confirmed pages are kept.
    fn answer_call(&mut self, server: ServerId, job: JobId) {
        if let JobProgress::Incoming { confirmed, call: Some(call), .. } =
            &mut self.job_mut(job).progress
            && *call == (IncomingCall { server, stage: CallStage::Ringing })
        {
            call.stage = CallStage::Paging;
            let confirmed = *confirmed;
            // If the server already has the complete document, it obtained it by a takeover and
            // must not truncate it.
            if self.pages(server, job) < self.job(job).pages {
                self.dispatch_event(server, Event::Truncated(job, pages_to_bytes(confirmed)));
            }
        }
    }

    /// Ends the call for `job`. A received fax is complete once its last page is confirmed (in
    /// T.30, MCF after EOP), however the call ends.
    fn hang_up(&mut self, server: ServerId, job: JobId, end: CallEnd) {
        match self.job(job).call_at(server) {
            Some(CallStage::Closing) => self.end_incoming_call(job, CallEnd::Complete),
            Some(_) => self.end_incoming_call(job, CallEnd::Broken),
            None => self.end_outgoing_call(server, job, end),
        }
    }

    /// Confirms the pending page of an incoming call. Confirming the last page accepts the job.
    fn confirm_page(&mut self, server: ServerId, id: JobId) {
        let job = self.job_mut(id);
        if let JobProgress::Incoming { confirmed, call: Some(call), .. } = &mut job.progress {
            *confirmed += 1;
            let is_complete = *confirmed == job.pages;
            call.stage = if is_complete { CallStage::Closing } else { CallStage::Paging };
            job.accepted |= is_complete;
            if is_complete {
                self.record_missing_copy(server, id);
            }
        }
    }

    /// If the protocol may accept a job with only one copy and has done so, counts the missing copy
    /// as lost. A peer's document counts as a copy only if `server` relies on it. Any other is an
    /// unaccepted upload or a withdrawn copy, which the peer may discard.
    fn record_missing_copy(&mut self, server: ServerId, id: JobId) {
        if !self.policy.assumptions().accepts_one_copy {
            return;
        }
        // A server that has only relayed the call is not the owner.
        let mut owners = self.holders(id).filter(|&it| self.host(it).logic().owns(id));
        let is_holder = self.holders(id).any(|it| it == server);
        let server = if is_holder { server } else { owners.next().unwrap_or(server) };
        drop(owners);
        let replica_holder = self.host(server).logic().counts_on(id);
        let is_copy = |&holder: &ServerId| holder == server || Some(holder) == replica_holder;
        let held = self.holders(id).filter(is_copy).count() as u32;
        if held < self.copies() {
            let job = self.job_mut(id);
            // The only copy may have been lost while its confirmation was on the way.
            let missing = if held == 0 && job.copies_lost > 0 { 2 } else { 1 };
            (job.copies_lost, job.made_good) = (job.copies_lost.max(missing), false);
        }
    }

    /// Records that `server` has accepted the job that a client submitted.
    fn accept(&mut self, server: ServerId, id: JobId) {
        let job = self.job_mut(id);
        match job.sender_mut() {
            Some(client) if *client == ClientState::Sent(server) => {
                *client = ClientState::Done;
                job.accepted = true;
                self.record_missing_copy(server, id);
            }
            // The client already knows the outcome.
            Some(ClientState::Done) => {}
            _ => self.invalid_request = Some("a server accepts a fax that no client is submitting"),
        }
    }

    /// Aborts the transfers of a deleted document that still need pages. A transfer that has all
    /// its pages continues, because an open file remains readable after deletion (POSIX `unlink`).
    fn abort_incomplete_transfers(&mut self, server: ServerId, job: JobId) {
        let pages = self.job(job).pages;
        let is_incomplete = |t: &&Transfer| {
            (t.tie.from, t.tie.job) == (server, job) && t.pages < pages && !t.broken
        };
        let incomplete: Vec<TransferKey> =
            self.transfers.iter().filter(is_incomplete).map(|t| t.tie).collect();
        for key in incomplete {
            self.end_transfer(key, false);
        }
    }
}

impl Transfer {
    /// Returns whether the transfer carries encoded data rather than an image.
    pub(super) const fn is_encoded(&self) -> bool {
        matches!(self.message, Message::CodedData { .. })
    }

    /// Returns whether this is the kind of transfer over which pages of an incoming call are
    /// relayed: an image that the receiver keeps for a client, other than as a second copy.
    pub(super) fn carries_relayed_pages(&self) -> bool {
        let is_for_client =
            matches!(self.message, Message::Image { request: Request::Keep(_), .. });
        is_for_client && self.tie.purpose != HandoverPurpose::Mirror
    }
}
