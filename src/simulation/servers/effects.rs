//! Applies each [`StationEffect`] of a station (a server's protocol node plus its resources) to the
//! network models.

use super::host::Host;
use crate::base::ids::{JobId, Part as FailingPart, ServerId};
use crate::base::units::Bytes;
use crate::node::station::{self, DiagnosisRequest, ResourceReadings, StationEffect};
use crate::protocol::{
    CallResult, DiagnosisReason, Input, Medium, Message, Node, Output, Part, Request,
};
use crate::record::causes::Cause;
use crate::record::events::{Annotation, CallFact};
use crate::simulation::faxes::jobs::SubmissionState;
use crate::simulation::lans::messages::CONTROL_MESSAGE_SIZE;
use crate::simulation::lans::sessions::Payload;
use crate::simulation::observer::TraceEvent;
use crate::simulation::telephony::line_assignment::request_line_review;
use crate::simulation::{Core, FollowUp, SimEvent};

impl Core<'_, '_> {
    /// Applies and pops the effects on the stack from index `first` upwards. The stack is
    /// `StepState::effects`.
    #[inline(never)]
    pub(super) fn apply_effects(&mut self, server: ServerId, first: usize) {
        for index in first..self.step_state.effects.len() {
            self.apply_effect(server, index);
        }
        self.step_state.effects.truncate(first);
    }

    /// Applies the effect at `index` on the stack. For speed, the effect is matched in place:
    /// copying it out would load the fields of all variants.
    fn apply_effect(&mut self, server: ServerId, index: usize) {
        match self.step_state.effects[index] {
            StationEffect::QueueInput(server, Input::Usable(Part::Line))
                if self.ignores_idle_lines(server) => {}
            StationEffect::QueueInput(server, input) => {
                self.context.enqueue_input(server, input);
                match input {
                    Input::Coded(job) => self.start_dial_wait(server, job),
                    Input::Usable(Part::Line) => {
                        request_line_review(&mut self.servers, &mut self.context, server);
                    }
                    Input::Restarted => {
                        self.context.follow_ups.push_back(FollowUp::JournalReplayed(server));
                    }
                    _ => {}
                }
            }
            StationEffect::QueueInputFirst(Input::DiskFailed) => {
                self.notify_disk_failure(server);
            }
            StationEffect::QueueInputFirst(input) => self.step_node(server, input),
            StationEffect::Record(output) => self.record_node_report(server, output),
            StationEffect::Send { to, message, medium } => {
                self.send_server_message(server, to, message, medium);
            }
            StationEffect::Abort { job, to } => self.abort_handover_to(server, to, job),
            StationEffect::Accept(job) => self.accept_submission(server, job),
            StationEffect::Refuse(job) => {
                self.faxes.return_to_client(
                    &mut self.context,
                    server,
                    job,
                    SubmissionState::Rejected,
                );
            }
            StationEffect::ArmTimer(timer, Some(span)) => self.arm_timer(server, timer, span),
            // A timer without a duration expires at a time that its job determines.
            StationEffect::ArmTimer(timer, None) => self.arm_job_time_timer(server, timer),
            StationEffect::CancelTimer(key) => _ = self.context.queue.cancel(key),
            StationEffect::Diagnose(diagnosis) => self.start_diagnosis(server, diagnosis),
            StationEffect::Encode(job) => self.start_encoding(server, job),

            StationEffect::UsageChanged(job) => self.sync_with_station(server, job),
            StationEffect::Reserved { requester, job, parts } => {
                let lines = &self.servers[server].lines;
                let are_reserved_lines_idle = lines.reserved() <= lines.idle();
                assert!(
                    are_reserved_lines_idle || !parts.has(Part::Line),
                    "only idle lines can be reserved"
                );
                self.emit_for_job(
                    job,
                    TraceEvent::Reserved { server, asker: requester, job, parts },
                );
            }
            StationEffect::Released { requester, job } => {
                self.emit_for_job(job, TraceEvent::Released { server, asker: requester, job });
            }
            StationEffect::Deleted(job) => self.on_copy_removed(server, job),
            // The partial document came from peer `from`, or from a client if there is none.
            StationEffect::PartialDeleted((job, Some(from))) => {
                self.restore_store_reservation(server, job, from);
            }
            StationEffect::PartialDeleted((job, None)) => self.release_store_space(server, job),
            StationEffect::Lost(job) => self.on_document_lost_with_disk(server, job),
            StationEffect::SpaceFreed => self.servers.notify_space_freed(&mut self.context, server),
            StationEffect::SharedStoreFull => {
                self.servers.wait_for_store_space(self.context.scenario, server);
            }

            StationEffect::Answer(job) => self.answer_call(job),
            StationEffect::PageStored(job, bytes) => self.on_page_stored(server, job, bytes),
            StationEffect::RelayPage(job, bytes) => self.relay_page(server, job, bytes),
            StationEffect::HoldCaller(job) => self.report_if_page_held(server, job),
            StationEffect::Confirm { job, .. } => self.confirm_incoming_page(server, job),

            StationEffect::PlaceCall(job, to) => self.call_facsimile(server, job, to),
            StationEffect::ConfirmDial(job) => self.make_held_call(server, job),
            StationEffect::NotDialled { job, is_overdue } => {
                self.on_not_dialled(server, job, is_overdue);
            }
            StationEffect::QueuedForDestination(job) => {
                self.accounts().set_time_cause_at(server, job, Cause::Number);
            }
            StationEffect::Postpone(job) => _ = self.postpone_if_outside_window(server, job),
            StationEffect::LineFreed => self.offer_idle_line(server),
            StationEffect::DestinationFreed(to) => {
                self.context.follow_ups.push_back(FollowUp::DestinationFree(server, to));
            }
            StationEffect::DialNext(server, to) => {
                self.context.follow_ups.push_front(FollowUp::DestinationFree(server, to));
            }
            StationEffect::HangUp(job) => self.hang_up(server, job),
            StationEffect::DropAllCalls(end) => self.drop_all_calls(server, end),
        }
    }

    fn on_document_lost_with_disk(&mut self, server: ServerId, id: JobId) {
        self.servers[server].lost_documents.push(self.faxes.reference(id));
        self.annotate(id, Annotation::Call(id, CallFact::CopyLost));
        let was_last_copy = self.blame().is_on_no_disk(id);
        let job = self.faxes.get_mut(id);
        let disk = Some(FailingPart::Disk(server));
        if was_last_copy {
            (job.attribution.failed, job.attribution.affected_by) = (disk, disk);
        } else if job.due <= self.context.now {
            // A fax that is not due yet loses no time by moving to its other copy.
            job.attribution.affected_by = disk;
        }
    }

    /// Records an output that asks for no action and only reports something that the node has
    /// concluded.
    fn record_node_report(&mut self, server: ServerId, output: Output) {
        match output {
            Output::Expired(job) => self.on_server_expiry(server, job),
            // The node is forwarding the job to a peer. Only a custom one may have asked for help first.
            Output::Gives { job, trouble: shortage } => {
                // To a node that has only tried to dial, a failed modem looks like a lack of lines.
                let can_call = self.servers[server].can_call();
                let shortage = match shortage {
                    Some(Part::Line) if !can_call => Some(Part::Modem),
                    other => other,
                };
                let requests = self.servers.custom_requests.as_ref();
                let start = requests.and_then(|requests| requests.start_of_takeover(server, job));
                self.faxes.get_mut(job).help_request =
                    Some((start.unwrap_or(self.context.now), shortage));
            }
            Output::Unhelped(job) => {
                if let Some(requests) = &mut self.servers.custom_requests {
                    requests.end_round(job);
                }
                self.emit_for_job(job, TraceEvent::Unhelped { asker: server, job });
            }
            Output::InDoubt(job) => self.emit_for_job(job, TraceEvent::InDoubt { server, job }),
            Output::TakenOver(job) => {
                if self.faxes.is_alive(job) {
                    self.faxes.get_mut(job).calls.is_adopted = true;
                    super::takeovers::report_adoption(self, job, server);
                }
                self.emit_for_job(job, TraceEvent::Adopted { server, job });
            }
            // `medium` is how the node now believes it can reach the peer, if at all.
            Output::Reach { peer, way: medium } => {
                let unreachable_peers = &mut self.servers[server].unreachable_peers;
                unreachable_peers.retain(|&other| other != peer);
                unreachable_peers.extend((medium != Some(Medium::Lan)).then_some(peer));
                let would_answer = self.can_probe_by_call(server, peer);
                self.emit(&TraceEvent::Reach { server, peer, way: medium, answers: would_answer });
                if medium != Some(Medium::Lan) {
                    self.accounts().record_lost_contact(server, peer, medium);
                }
            }
            _ => {}
        }
    }

    /// Updates the disk and line models from the station's state, and keeps job `id` alive while
    /// the station has data or reservations for it.
    fn sync_with_station(&mut self, server: ServerId, id: JobId) {
        let Host { station, occupancy, lines, job_refs, .. } = &mut self.servers[server];
        occupancy.update(self.context.now, &station.disk);
        lines.set_reserved(station.volatile.reservations.lines());
        if station.disk.has_or_is_receiving(id) || station.volatile.reservations.contains_job(id) {
            job_refs.entry(id).or_insert_with(|| self.faxes.reference(id));
        } else {
            job_refs.remove(&id);
        }
    }

    /// Schedules the end of a diagnosis, in which a server checks the state of its own resources.
    #[inline]
    pub(super) fn start_diagnosis(&mut self, server: ServerId, request: DiagnosisRequest) {
        let host = &self.servers[server];
        let incarnation = host.lifecycle.incarnation();
        let at = self.context.now + host.config.diagnosis_time();
        let job_ref = request.subject.job().map(|job| self.faxes.reference(job));
        let diagnosis = self.servers.diagnoses.insert((request, incarnation, job_ref)) as u32;
        let event = SimEvent::DiagnosisDone { server, diagnosis };
        if at == self.context.now {
            // Run before the other events of this instant. A call may be waiting for this diagnosis
            // to confirm a page, and must then continue first.
            self.context.queue.push_first(at, event);
        } else {
            self.context.queue.push(at, event);
        }
    }

    pub(crate) fn on_diagnosis_done(&mut self, server: ServerId, diagnosis: u32) {
        let (request, incarnation, _) = self.servers.diagnoses.remove(diagnosis as usize);
        let host = &self.servers[server];
        // Ignore a diagnosis that was started before a crash.
        if host.lifecycle.incarnation() == incarnation {
            let must_decline = matches!(request.subject, DiagnosisReason::Peer { .. })
                && self.is_withheld_from_peers(server);
            let has_no_trunk = must_decline
                || host.config.only_receives()
                || !self.outages.down().is_empty()
                    && self.telephony.trunks().cut_off_by(server).is_some();
            let readings = ResourceReadings {
                imaging: host.renderer.state(self.context.now),
                lines_in_service: if has_no_trunk || !host.lines.has_working_line() {
                    0
                } else {
                    host.lines.in_service_for_dials()
                },
                client_only_lines: host.config.own_lines(),
                spares_last_line: request
                    .subject
                    .job()
                    .is_some_and(|job| self.spares_last_line(server, job)),
                withheld_space: Bytes::ZERO,
            };
            if let DiagnosisReason::Job(job) = request.subject {
                self.record_own_diagnosis(server, job);
            }
            self.dispatch_event(server, station::Event::Diagnosed(request, readings));
        }
    }

    /// Sends `message`: as a document transfer if it carries an image, otherwise as a control
    /// message.
    #[inline]
    pub(super) fn send_server_message(
        &mut self,
        from: ServerId,
        to: Node,
        message: Message,
        medium: Medium,
    ) {
        match (to, message) {
            // A document that is not yet encoded cannot be sent over the PSTN.
            (Node::Server(peer), Message::Image { job, request: Request::Send(_), .. }) => {
                self.hand_over(from, peer, job, message, Medium::Lan);
            }
            (Node::Server(peer), Message::Image { job, .. } | Message::CodedData { job, .. }) => {
                self.hand_over(from, peer, job, message, medium);
            }
            (Node::Client(_), Message::Image { job, .. }) => {
                let bytes = self.faxes.get(job).image_size(self.context.scenario);
                let from = Node::Server(from);
                if !(self.context.clients_know_jobs()
                    && self.lans.sessions().contains_message(from, to, message))
                {
                    self.send_over_lan(from, to, bytes, Payload::Document(message));
                }
            }
            (_, Message::Heartbeat { .. })
                if medium == Medium::Lan && self.lans.try_batch_heartbeat(from, message) => {}
            (Node::Server(peer), Message::Heartbeat { .. }) => {
                self.send_heartbeat(from, peer, message, medium);
            }
            (Node::Server(peer), Message::State(_))
                if medium == Medium::Lan && self.try_batch_announcement(from, peer, message) => {}
            (Node::Client(_), Message::Result { job, round, result: CallResult::TimedOut }) => {
                let result = self.faxes.result_of_expired_fax(job);
                self.send_control_message(from, to, Message::Result { job, round, result }, medium);
            }
            (Node::Server(_), Message::Result { job, result: CallResult::NoLine, .. })
                if self.faxes.is_alive(job) =>
            {
                self.faxes.get_mut(job).taken_by.take_if(|server| *server == from);
                self.annotate(job, Annotation::Returned(job, from));
                self.send_control_message(from, to, message, medium);
            }
            (Node::Server(_), Message::Own { .. } | Message::Notice { .. })
                if self.servers.custom_requests.is_some() =>
            {
                self.record_possible_request(from, message);
                self.send_control_message(from, to, message, medium);
            }
            // A notice is a request for help.
            (_, Message::Notice { trouble: shortage, job, .. }) => {
                self.record_help_request(from, job, shortage);
                self.send_control_message(from, to, message, medium);
            }
            _ => self.send_control_message(from, to, message, medium),
        }
    }

    /// Sends `message` in a call if `medium` is the PSTN and a call can be made, and otherwise over
    /// the LAN.
    fn send_control_message(&mut self, from: ServerId, to: Node, message: Message, medium: Medium) {
        let was_sent_by_call = match (medium, to) {
            (Medium::Pstn, Node::Server(to)) => self.start_control_call(from, to, message),
            _ => false,
        };
        let from = Node::Server(from);
        let payload = Payload::Control(message);
        if was_sent_by_call {
            return;
        }
        if message.is_custom() && !message.is_idempotent() {
            // Two equal custom messages need not be a retry, so both are sent.
            self.limits.check_messages(self.context.now, self.lans.sessions().transfer_count());
            return self.send_over_lan(
                from,
                to,
                CONTROL_MESSAGE_SIZE + message.custom_size(),
                payload,
            );
        }
        // With session feedback (the protocol is told how transfers end), drop a retry if the same
        // message is still waiting in the session.
        if !(self.context.reports_how_transfers_end()
            && self.lans.sessions().contains_message(from, to, message))
        {
            self.send_over_lan(from, to, CONTROL_MESSAGE_SIZE + message.custom_size(), payload);
        }
    }

    /// Records a message with which a custom protocol may be asking a peer for help.
    #[inline(never)]
    fn record_possible_request(&mut self, from: ServerId, message: Message) {
        if let Some(requests) = &mut self.servers.custom_requests {
            requests.on_message(self.context.now, from, &message, &|job| self.faxes.is_alive(job));
        }
        if let Message::Notice { trouble: shortage, job, .. } = message {
            self.record_help_request(from, job, shortage);
        }
    }

    /// Records which server asks for help and which part it lacks, such as disk space or a line. A
    /// request that goes to several peers at the same instant is recorded only once.
    fn record_help_request(&mut self, requester: ServerId, id: JobId, shortage: Part) {
        let now = self.context.now;
        let job = self.faxes.get_mut(id);
        if job.help_request.is_none_or(|(at, _)| at != now) {
            let is_first = job.help_request.is_none();
            job.help_request = Some((now, Some(shortage)));
            self.emit_for_job(
                id,
                TraceEvent::Asked { asker: requester, trouble: shortage, is_first },
            );
            self.record_shortage_wait(requester, id, shortage);
        }
    }

    /// Updates the job's record after its copy has been removed from the disk of `server`.
    pub(crate) fn on_copy_removed(&mut self, server: ServerId, id: JobId) {
        self.release_store_space(server, id);
        if self.reporting.is_observed && self.faxes.get(id).holders.contains(&server) {
            self.annotate(id, Annotation::Deleted(id, server));
        }
        let job = self.faxes.get_mut(id);
        job.holders.retain(|&holder| holder != server);
        if job.holders.is_empty() && !job.accepted {
            job.stored_at = None;
        }
        if job.receiver == Some(server) {
            job.pages_stored = 0;
        }
    }
}
