//! Observes the replay of a model checker's log and records its trace entries: messages with their
//! fates (arrival or loss), and other events. Each step of the replay applies one action to the
//! model's state, a [`World`]. This module translates those actions and their effects to trace
//! events.

use super::fates::FateTracker;
use super::source::{EntryKind, ReplayEntry};
use crate::base::ids;
use crate::base::ids::{ClientId, FacsimileId, JobId, ServerId};
use crate::base::ordering::CompactSet;
use crate::base::units::{Bytes, Span};
use crate::protocol::{
    CallEnd, HandoverSide, Header, Input, Medium, Message, Node, Output, Part, Parts, Request,
    Timer,
};
use crate::record::events::MessageFault;
use crate::report::story::{JobEvent, NetworkEvent, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{Departure, TraceEvent};
use crate::trace::participants::node_name;
use crate::trace::rows::MessageFate;
use crate::verify::replay::ReplayObserver;
use crate::verify::world::{
    Action, ClientState, Envelope, IncomingCall, JobProgress, Payload, World,
};

/// The model's only remote fax machine.
const FACSIMILE: Node = Node::Facsimile(FacsimileId(0));

/// Records the trace entries of a replay.
pub(crate) struct ReplayRecorder<'s> {
    scenario: &'s Scenario,
    entries: Vec<ReplayEntry<'s>>,
    /// The number of the current action, starting at 1.
    step: u32,
    /// The time that has passed, if the log has a clock.
    clock: Span,
    fates: FateTracker,
    /// The calls dialled during the current action.
    dialled: Vec<(ServerId, JobId)>,
    /// The client of each job, in order of job ID.
    clients: Vec<ClientId>,
    /// A crash that is scheduled for the middle of the next action: the step that scheduled it, and
    /// the server that will crash.
    pending_crash: Option<(u32, ServerId)>,
    /// The state before the current action.
    before: WorldSnapshot,
}

/// The parts of a world whose changes no input or output reports. They are detected by comparing
/// the world before and after an action.
#[derive(Default)]
struct WorldSnapshot {
    jobs: Vec<JobCounts>,
    /// For each reservation of disk space or lines: the server that made it, the peer that
    /// requested it, and the job.
    reservations: CompactSet<(ServerId, ServerId, JobId)>,
}

#[derive(Clone, Copy, Default)]
struct JobCounts {
    /// The confirmed pages of an incoming job.
    confirmed: u32,
    /// The deliveries of an outgoing job.
    deliveries: u32,
    /// The results reported to its client.
    reports: u32,
}

impl WorldSnapshot {
    fn from_world(world: &World) -> Self {
        let jobs = world.jobs().iter().map(|job| match &job.progress {
            JobProgress::Outgoing { deliveries, reports, .. } => {
                JobCounts { confirmed: 0, deliveries: *deliveries, reports: reports.len() as u32 }
            }
            JobProgress::Incoming { confirmed, .. } => {
                JobCounts { confirmed: *confirmed, ..JobCounts::default() }
            }
        });
        let hosts = world.hosts().iter().enumerate();
        let reservations = hosts.flat_map(|(id, host)| {
            let held = host.station.volatile.reservations.all();
            held.map(move |(requester, job, _)| (ServerId::from(id), requester, job))
        });
        Self { jobs: jobs.collect(), reservations: reservations.collect() }
    }
}

impl<'s> ReplayRecorder<'s> {
    pub(crate) fn new(scenario: &'s Scenario) -> Self {
        Self {
            scenario,
            entries: Vec::new(),
            step: 0,
            clock: Span::ZERO,
            fates: FateTracker::default(),
            dialled: Vec::new(),
            clients: Vec::new(),
            pending_crash: None,
            before: WorldSnapshot::default(),
        }
    }

    /// Returns all entries, with each message's fate filled in.
    pub(crate) fn into_entries(self) -> Vec<ReplayEntry<'s>> {
        let mut entries = self.entries;
        let mut fates = self.fates.into_fates().into_iter();
        for ReplayEntry { kind, .. } in &mut entries {
            if let EntryKind::Message(_, fate) = kind {
                *fate = fates.next().expect("a fate for each message");
            }
        }
        entries
    }

    fn node_name(&self, node: Node) -> &'s str {
        node_name(self.scenario, node)
    }

    fn server_name(&self, id: ServerId) -> &'s str {
        self.node_name(Node::Server(id))
    }

    fn add(&mut self, kind: EntryKind<'s>) {
        self.entries.push(ReplayEntry { step: self.step, kind });
    }

    fn add_event(&mut self, server: ServerId, event: TraceEvent) {
        self.add(EntryKind::TraceEvent(Node::Server(server), event));
    }

    fn add_job_event(&mut self, node: Node, job: JobId, event: JobEvent<'s>) {
        self.add(EntryKind::ModelEvent(node, Sentence::Job(job.0, event)));
    }

    fn add_network_event(&mut self, node: Node, event: NetworkEvent<'s>) {
        self.add(EntryKind::ModelEvent(node, Sentence::Network(event)));
    }

    fn add_message(&mut self, from: Node, to: Node, medium: Medium, message: Message) {
        let departure = Departure { from, to, way: medium, message, header_only: false };
        self.fates.on_send(departure);
        self.add(EntryKind::Message(departure, MessageFate::InTransit));
    }

    /// Records the direct effects of `action`. The servers' reactions are recorded separately.
    fn record_action(&mut self, world: &World, action: &Action) {
        let server_node = |id| Node::Server(id);
        match *action {
            Action::Submit(job, to) => self.add_submission(world, job, to),
            // A client's upload completes.
            Action::Arrive(id) => {
                let client = Node::Client(world.job(id).client);
                let to = world.job(id).sender().and_then(|client_state| match client_state {
                    ClientState::Sends(to) => Some(to),
                    _ => None,
                });
                if let Some(to) = to {
                    self.fates.on_document_end(client, server_node(to), id, true);
                }
            }
            Action::GiveUp(job) => self.add_job_event(FACSIMILE, job, JobEvent::GivenUpCalling),
            Action::Read(job, from) => {
                let client = Node::Client(world.job(job).client);
                self.add_message(
                    client,
                    server_node(from),
                    Medium::Lan,
                    Message::ImageRequest(job),
                );
            }
            Action::Deliver(envelope) => {
                self.fates.on_delivery(&envelope);
                self.add_custom_arrival(world, &envelope);
            }
            Action::Lose(envelope) => {
                self.fates.on_loss(&envelope);
                self.add_message_fault(&envelope, MessageFault::Lost);
            }
            Action::Double(envelope) => {
                self.fates.on_duplicate(&envelope);
                self.add_message_fault(&envelope, MessageFault::Duplicated);
            }
            Action::Confirm(id, job) => {
                self.fates.on_document_end(server_node(id), FACSIMILE, job, true);
                let page = world.job(job).pages;
                self.add_event(id, TraceEvent::Confirmed { server: id, job, page });
            }
            Action::FirstStart => {
                self.add_network_event(server_node(ServerId(0)), NetworkEvent::FirstStart);
            }
            Action::StartClock => self.add_time(Span::ZERO),
            Action::Wait => self.add_time(world.time_to_next_deadline().unwrap_or_default()),
            Action::Elapse(id, timer) => self.add_timeout(id, timer),
            Action::Stop(id) => self.add_crash(id),
            Action::StopWithin(id, _) => self.pending_crash = Some((self.step, id)),
            Action::Restart(id) => {
                let part = ids::Part::Server(id);
                self.add_event(id, TraceEvent::Repaired { part, line: None });
            }
            Action::Die(id) => {
                self.add_network_event(
                    server_node(id),
                    NetworkEvent::StopsForGood(self.server_name(id)),
                );
            }
            Action::Pause(id) => self.add_event(id, TraceEvent::Paused(id)),
            Action::Resume(id) => self.add_event(id, TraceEvent::Resumed(id)),
            Action::Fail(id, component) => {
                self.add_event(
                    id,
                    TraceEvent::FaultBegins { part: to_scenario_part(id, component), line: None },
                );
            }
            Action::Repair(id, component) => {
                self.add_event(
                    id,
                    TraceEvent::Repaired { part: to_scenario_part(id, component), line: None },
                );
            }
            Action::Congest(id, congested) => {
                let event = NetworkEvent::Congestion(self.server_name(id), congested);
                self.add_network_event(server_node(id), event);
            }
            Action::Drain(id, true) => self.add_event(id, TraceEvent::DrainBegins(id)),
            Action::Drain(id, false) => self.add_event(id, TraceEvent::DrainEnds(id)),
            // These actions either show up through the servers' reactions or are not worth
            // reporting.
            Action::Call(_)
            | Action::Page(_)
            | Action::End(_)
            | Action::Hang(_)
            | Action::Begin(_)
            | Action::Pass(_)
            | Action::Carry(_)
            | Action::Break(_)
            | Action::LearnBroken(_)
            | Action::Diagnose(..)
            | Action::KeepLines(..)
            | Action::Code(..)
            | Action::Dial(..)
            | Action::CallEnds(..)
            | Action::Probe(..) => {}
        }
    }

    fn add_crash(&mut self, id: ServerId) {
        let part = ids::Part::Server(id);
        self.add_event(id, TraceEvent::FaultBegins { part, line: None });
    }

    /// Lets `elapsed` pass on the clock of a timed world.
    fn add_time(&mut self, elapsed: Span) {
        self.clock += elapsed;
        self.add_network_event(Node::Server(ServerId(0)), NetworkEvent::Clock(self.clock));
    }

    fn add_submission(&mut self, world: &World, id: JobId, to: ServerId) {
        let job = world.job(id);
        let request = match job.progress {
            JobProgress::Outgoing { .. } => Request::Send(FacsimileId(0)),
            JobProgress::Incoming { .. } => Request::Keep(job.client),
        };
        let message = Message::Image { job: id, request, header: Header::of_client(job.client) };
        self.add_message(Node::Client(job.client), Node::Server(to), Medium::Lan, message);
    }

    fn add_custom_arrival(&mut self, world: &World, envelope: &Envelope) {
        let from = self.node_name(envelope.from);
        let to = self.node_name(envelope.to);
        if let (Node::Server(receiver), Payload::Message(message)) = (envelope.to, envelope.parcel)
            && world.hosts()[receiver.index()].is_up()
            && let Some(line) = Sentence::custom_arrival(from, to, &message)
        {
            self.add(EntryKind::ModelEvent(envelope.to, line));
        }
    }

    /// Records the loss or duplication of `envelope`.
    fn add_message_fault(&mut self, envelope: &Envelope, fault: MessageFault) {
        let from = self.node_name(envelope.from);
        let to = self.node_name(envelope.to);
        match envelope.parcel {
            Payload::Message(message) => {
                let sentence = Sentence::message_fault(from, to, &message, fault);
                self.add(EntryKind::ModelEvent(envelope.from, sentence));
            }
            // A second acknowledgement has no effect worth telling.
            Payload::Told(_) | Payload::Shown(_) if fault == MessageFault::Duplicated => {}
            // These payloads are a client's acknowledgement of a server's message. The event
            // describes that original message, so `from` and `to` are swapped.
            Payload::Told(job) | Payload::Shown(job) => {
                self.add_job_event(envelope.to, job, JobEvent::TakenUnheard(to, from));
            }
        }
    }

    fn add_timeout(&mut self, id: ServerId, timer: Timer) {
        let server = self.server_name(id);
        let node = Node::Server(id);
        match timer {
            Timer::Silence(peer) => {
                self.add_network_event(node, NetworkEvent::Silence(server, self.server_name(peer)));
            }
            _ => self.add(EntryKind::ModelEvent(node, Sentence::timer(server, timer))),
        }
    }

    fn record_output(&mut self, server: ServerId, output: &Output) {
        let from = Node::Server(server);
        match *output {
            Output::Send {
                to: Node::Server(to),
                message: Message::Heartbeat { .. },
                way: medium,
            } => {
                self.add_event(server, TraceEvent::Heartbeat { from: server, to, way: medium });
            }
            Output::Send { to, message, way: medium } => {
                self.add_message(from, to, medium, message);
            }
            Output::Dial { job, .. } | Output::Confirm(job) => self.dialled.push((server, job)),
            // The server answers an incoming fax call.
            Output::Answer(job) => {
                // Job IDs start at 1.
                let Some(client) = self.clients.get(job.index() - 1).copied() else { return };
                let header = Header::of_client(client);
                let message = Message::Image { job, request: Request::Keep(client), header };
                let departure = Departure {
                    from: FACSIMILE,
                    to: from,
                    way: Medium::Pstn,
                    message,
                    header_only: false,
                };
                // The pages of an incoming fax arrive one by one, so there is no single arrival to
                // track.
                self.fates.on_untracked_send();
                self.add(EntryKind::Message(departure, MessageFate::Untracked));
            }
            Output::Accept(job) => self.add_event(server, TraceEvent::Accepted { server, job }),
            Output::Unhelped(job) => {
                self.add_event(server, TraceEvent::Unhelped { asker: server, job });
            }
            Output::InDoubt(job) => self.add_event(server, TraceEvent::InDoubt { server, job }),
            Output::TakenOver(job) => self.add_event(server, TraceEvent::Adopted { server, job }),
            Output::Expired(job) => self.add_event(server, TraceEvent::Expired { server, job }),
            Output::Reach { peer, way: medium } => {
                let answers = medium.is_some();
                self.add_event(server, TraceEvent::Reach { server, peer, way: medium, answers });
            }
            Output::Free { asker: requester, job }
                if self.before.reservations.contains(&(server, requester, job)) =>
            {
                self.add_event(server, TraceEvent::Released { server, asker: requester, job });
            }
            _ => {}
        }
    }

    /// Records the changes that no input or output reported, by comparing `world` with the
    /// snapshot.
    fn record_changes(&mut self, world: &World) {
        let before = std::mem::take(&mut self.before);
        for (index, job) in world.jobs().iter().enumerate() {
            let id = JobId::from(index + 1);
            let before = before.jobs[index];
            match &job.progress {
                JobProgress::Incoming { confirmed, call, .. } if *confirmed > before.confirmed => {
                    let server = call.map_or_else(|| job.home(), |call: IncomingCall| call.server);
                    self.add_event(
                        server,
                        TraceEvent::Confirmed { server, job: id, page: *confirmed },
                    );
                }
                JobProgress::Outgoing { deliveries, reports, .. } => {
                    let counts =
                        [(*deliveries, before.deliveries), (reports.len() as u32, before.reports)];
                    for ((count, count_before), is_result) in counts.into_iter().zip([false, true])
                    {
                        if count > count_before.max(1) {
                            let line = Sentence::duplicate(id.0, is_result);
                            self.add(EntryKind::ModelEvent(Node::Client(job.client), line));
                        }
                    }
                }
                JobProgress::Incoming { .. } => {}
            }
        }
        for (id, host) in world.hosts().iter().enumerate() {
            let server = ServerId::from(id);
            for (requester, job, reservation) in host.station.volatile.reservations.all() {
                if !before.reservations.contains(&(server, requester, job)) {
                    let resources = [
                        (reservation.room > Bytes::ZERO, Part::Disk),
                        (reservation.lines() > 0, Part::Line),
                    ];
                    let reserved_resources =
                        resources.into_iter().filter(|(is_reserved, _)| *is_reserved);
                    let parts =
                        reserved_resources.fold(Parts::NONE, |parts, (_, part)| parts.with(part));
                    self.add_event(
                        server,
                        TraceEvent::Reserved { server, asker: requester, job, parts },
                    );
                }
            }
        }
        self.record_calls(world);
        self.correct_transfer_media(world);
        self.fates.on_action_end(world);
    }

    /// Records a fax message for each call dialled in this action, unless no line was available
    /// or the line is only held.
    fn record_calls(&mut self, world: &World) {
        for (server, job) in std::mem::take(&mut self.dialled) {
            let host = &world.hosts()[server.index()];
            if host.calls.contains_key(&job) && !host.held_calls.contains(&job) {
                let to = FacsimileId(0);
                let header = Header::of_client(world.job(job).client);
                let message = Message::CodedData { job, to, header };
                self.add_message(Node::Server(server), FACSIMILE, Medium::Pstn, message);
            }
        }
    }

    /// Corrects the medium of the documents that servers sent to each other in this step. A server
    /// may ask for the PSTN, but the transfer uses it only if both servers have a line.
    fn correct_transfer_media(&mut self, world: &World) {
        for transfer in world.transfers() {
            let from = Node::Server(transfer.tie.from);
            let to = Node::Server(transfer.tie.to);
            let step_entries =
                self.entries.iter_mut().rev().take_while(|entry| entry.step == self.step);
            for ReplayEntry { kind, .. } in step_entries {
                if let EntryKind::Message(departure, _) = kind
                    && (departure.from, departure.to, departure.message)
                        == (from, to, transfer.message)
                {
                    departure.way = if transfer.in_call { Medium::Pstn } else { Medium::Lan };
                }
            }
        }
    }
}

impl ReplayObserver for ReplayRecorder<'_> {
    fn begins(&mut self, world: &World, action: &Action) {
        self.step += 1;
        self.fates.on_action_start(world, self.step);
        self.before = WorldSnapshot::from_world(world);
        self.clients = world.jobs().iter().map(|job| job.client).collect();
        self.record_action(world, action);
    }

    // Called each time a server handles an input.
    fn steps(&mut self, server: ServerId, input: &Input, outputs: &[Output]) {
        match *input {
            Input::CallEnded { job, end } if end != CallEnd::Complete => {
                self.fates.on_document_end(Node::Server(server), FACSIMILE, job, false);
                self.add_event(server, TraceEvent::CallBroken { server, job, end });
            }
            Input::TransferEnded {
                peer,
                job,
                side: HandoverSide::Giver,
                whole: is_complete,
                ..
            } => {
                let from = Node::Server(server);
                let to = Node::Server(peer);
                self.fates.on_document_end(from, to, job, is_complete);
                if !is_complete {
                    self.add_event(
                        server,
                        TraceEvent::TransferBroken { from: server, to: peer, job },
                    );
                }
            }
            _ => {}
        }
        for output in outputs {
            self.record_output(server, output);
        }
    }

    fn ends(&mut self, world: &World) {
        self.record_changes(world);
        if let Some((_, id)) =
            self.pending_crash.take_if(|(scheduled_in, _)| *scheduled_in < self.step)
        {
            self.add_crash(id);
        }
    }
}

/// Converts a component of `server` from the protocol's type to the scenario's, which includes the
/// server.
fn to_scenario_part(server: ServerId, part: Part) -> ids::Part {
    match part {
        Part::Disk => ids::Part::Disk(server),
        Part::Line => ids::Part::Line(server),
        Part::Modem => ids::Part::Modem(server),
        Part::Imaging => ids::Part::Imaging(server),
    }
}
