//! Records a run for its animations: the messages sent, the load of each server after every event,
//! and the story (the event log in sentences) as captions.

use crate::base::ids;
use crate::record::state_history::{Impairment, ImpairmentKind, StateHistory};
use std::borrow::Cow;
use std::cell::RefCell;

use super::listener::{TraceListener, TraceNotification, TraceObserver};
use super::story::Narrator;
use super::{ScenarioRun, TraceError};
use crate::base::ids::{JobId, ServerId};
use crate::base::ordering::StableSort as _;
use crate::base::units::Time;
use crate::node::systems;
use crate::protocol::{CallResult, HandoverPurpose, Medium, Message, Node, Part};
use crate::report::animation::{
    self, Caption, CaptionKind, MapServer, Recording, ServerSnapshot, Topology, Transfer,
};
use crate::report::diagram::Diagram;
use crate::report::film::FilmRun;
use crate::report::page::animation::FilmPage;
use crate::report::story::{JobEnd, JobEvent, MessageKind, NetworkEvent, Sentence};
use crate::scenario::Scenario;
use crate::simulation::{
    CallParties, Departure, MAX_DRAWN_SERVERS, Observer, ServerLoad, Simulation, TraceEvent,
};

/// The maximum number of transfers recorded, where a transfer is the sending of one message or
/// document. Recording stops at this limit.
const MAX_RECORDED_TRANSFERS: usize = 100_000;

/// The page of a run with more faxes shows no messages, unless it follows one fax.
const MAX_FAXES_WITH_MESSAGES: u32 = 10;

// Status labels shown on the map.
const CONGESTED: &str = "▲ congested";
const FAILED: &str = "▨ failed";

/// Simulates `run` and returns its animation as an HTML page, which follows `job` if given. Returns
/// `None` if there are too many servers.
pub(crate) fn html_page(
    run: &ScenarioRun<'_>,
    job: Option<JobId>,
) -> Result<Option<String>, TraceError> {
    run.state_history()?.map(|history| html_page_of(run, &history, job)).transpose()
}

/// Like [`html_page`], for a run whose `history` has already been recorded.
pub(crate) fn html_page_of(
    run: &ScenarioRun<'_>,
    history: &StateHistory,
    job: Option<JobId>,
) -> Result<String, TraceError> {
    let has_messages = job.is_some() || history.fax_count <= MAX_FAXES_WITH_MESSAGES;
    let recording = if has_messages { record(run, job)? } else { None };
    let scenario = run.scenario;
    let film_run = FilmRun {
        name: scenario.policy.to_owned(),
        summary: systems::summary_of(scenario.policy).unwrap_or_default(),
        history,
        messages: recording.as_ref(),
        followed_job: job.map(|job| job.0),
    };
    let page = FilmPage { title: &scenario.title, run: film_run };
    Ok(page.render(&Diagram::of_site(scenario)))
}

/// An animated SVG.
pub(crate) struct AnimatedSvg {
    /// The number of message transfers shown.
    pub(crate) transfer_count: u64,
    pub(crate) svg: String,
}

/// Simulates `run` and renders it as an animated SVG. Returns `None` if no message is sent.
pub(crate) fn animate(
    run: &ScenarioRun<'_>,
    job: Option<JobId>,
) -> Result<Option<AnimatedSvg>, TraceError> {
    let recording =
        record(run, job)?.ok_or(TraceError::TooManyServers { max: MAX_DRAWN_SERVERS })?;
    if recording.transfers.is_empty() {
        return Ok(None);
    }
    let count = recording.transfers.len();
    let max = animation::MAX_TRANSFERS;
    let svg = animation::render_animated_svg(&recording)
        .ok_or(TraceError::TooManyMessages { count, max })?;
    Ok(Some(AnimatedSvg { transfer_count: count as u64, svg }))
}

/// Simulates and records `run`. Returns `None` if there are too many servers.
fn record<'s>(
    run: &ScenarioRun<'s>,
    job: Option<JobId>,
) -> Result<Option<Recording<'s>>, TraceError> {
    let scenario = run.scenario;
    if scenario.hosts().len() > MAX_DRAWN_SERVERS {
        return Ok(None);
    }
    let recorder = RefCell::new(AnimationRecorder::new(scenario, job));
    let narrator = Narrator::new(job, |at, sentence: &Sentence<'_>| {
        recorder.borrow_mut().add_caption(at, sentence);
    });
    let mut observer = TraceObserver::new(scenario, (narrator, &recorder));
    run.observe_each_step(&mut observer, &mut |simulation| {
        recorder.borrow_mut().sample_network(simulation)
    })?;
    observer.listener.0.finish();
    Ok(Some(recorder.into_inner().finish()))
}

/// Builds the animation data while a run is simulated.
struct AnimationRecorder<'s> {
    scenario: &'s Scenario,
    /// The selected job, or `None` to record all jobs.
    job: Option<JobId>,
    recording: Recording<'s>,
    /// Documents in transit and calls in progress.
    in_flight: Vec<InFlight>,
    /// For each server, its load and its shown abnormal state when it was last sampled.
    last_samples: Vec<Option<(ServerLoad, Option<&'static str>)>>,
    now_ms: u64,
}

/// A document in transit or a call in progress.
struct InFlight {
    /// Index into the recording's `transfers`.
    transfer_index: usize,
    from: Node,
    to: Node,
    job: JobId,
    via_pstn: bool,
}

impl<'s> AnimationRecorder<'s> {
    fn new(scenario: &'s Scenario, job: Option<JobId>) -> Self {
        // The hosts are the servers, plus the shared queue if there is one.
        let hosts = scenario.hosts();
        let server_count = hosts.len();
        let servers = hosts.into_iter().map(|host| MapServer {
            lan: host.lan.id().index(),
            lines: host.lines,
            disk: host.disk.get(),
            low_water: host.low_water.get(),
            name: host.name.into(),
        });
        let clients = scenario.clients.iter().map(|it| (&*it.name, it.lan.id().index()));
        let bridges = scenario.bridges.iter().map(|bridge| {
            (&*bridge.name, bridge.joins.iter().map(|lan| lan.id().index()).collect())
        });
        let network = Topology {
            servers: servers.collect(),
            clients: clients.collect(),
            facsimiles: scenario.facsimiles.iter().map(|it| &*it.name).collect(),
            lans: scenario.lans.iter().map(|it| &*it.name).collect(),
            bridges: bridges.collect(),
        };
        let recording = Recording {
            title: &scenario.title,
            end: (Time::ZERO + scenario.length).ceil_millis(),
            transfers: Vec::new(),
            captions: Vec::new(),
            server_states: vec![Vec::new(); server_count],
            link_states: vec![Vec::new(); network.lans.len() + network.bridges.len()],
            network,
        };
        Self {
            scenario,
            job,
            recording,
            in_flight: Vec::new(),
            last_samples: vec![None; server_count],
            now_ms: 0,
        }
    }

    /// Returns the index of `node` on the map, which numbers servers, clients and facsimiles
    /// (remote fax machines) in one sequence.
    fn node_index(&self, node: Node) -> usize {
        match node {
            Node::Server(id) => id.index(),
            Node::Client(id) => self.recording.network.client_node(id.index()),
            Node::Facsimile(id) => self.recording.network.facsimile_node(id.index()),
        }
    }

    /// Adds `sentence` as a caption, without the one-letter codes of messages.
    fn add_caption(&mut self, at: Time, sentence: &Sentence<'_>) {
        let text =
            sentence.to_plain_text(self.congestion_reason(at.ceil_millis(), sentence).as_deref());
        self.recording.captions.push(Caption {
            at: at.ceil_millis(),
            text,
            kind: caption_kind(sentence),
        });
    }

    /// Returns a "because" clause if `sentence` reports that a server hands a fax to a peer over
    /// the PSTN while its own LAN is congested.
    fn congestion_reason(&self, at_ms: u64, sentence: &Sentence<'_>) -> Option<String> {
        let Sentence::Message(message, _) = sentence else { return None };
        if !(message.public_line && matches!(message.what, MessageKind::HandOver(_))) {
            return None;
        }
        let network = &self.recording.network;
        let lan = network.servers.iter().find(|server| server.name == message.from)?.lan;
        let state = self.recording.link_states[lan].iter().rfind(|(since, _)| *since <= at_ms);
        let is_congested = state.is_some_and(|(_, state)| *state == CONGESTED);
        is_congested.then(|| format!(", because {} is congested", network.lans[lan]))
    }

    fn on_departure(&mut self, departure: &Departure) {
        let Departure { from, to, way: medium, message, header_only } = *departure;
        if self.job.is_some() && message.job() != self.job {
            return;
        }
        let transfer_index = self.recording.transfers.len();
        let via_pstn = medium == Medium::Pstn;
        // If the receiver already has the image, only the job's metadata (its header) is sent.
        let is_document = message.is_document() && !header_only;
        let label = (!is_document).then(|| short_label(&message));
        self.recording.transfers.push(Transfer {
            start: self.now_ms,
            end: self.now_ms,
            endpoints: [self.node_index(from), self.node_index(to)],
            via_pstn,
            label,
            job: message.job().map(|job| job.0),
        });
        if let (Some(job), true) = (message.job(), is_document || via_pstn) {
            self.in_flight.push(InFlight { transfer_index, from, to, job, via_pstn });
        }
    }

    /// Ends the transfers that `call` carried. Another call may be in progress for the same fax.
    fn on_call_end(&mut self, call: CallParties) {
        let server = Node::Server(call.server);
        let is_carried = |transfer: &mut InFlight| {
            let has_same_ends = match (transfer.from, transfer.to, call.peer) {
                (from, Node::Server(to), Some(peer)) => from == server && to == peer,
                (Node::Facsimile(_), end, None) | (end, Node::Facsimile(_), None) => end == server,
                _ => false,
            };
            transfer.via_pstn && transfer.job == call.job && has_same_ends
        };
        for transfer in self.in_flight.extract_if(.., is_carried) {
            self.recording.transfers[transfer.transfer_index].end = self.now_ms;
        }
    }

    /// Records a change in the status of a LAN or bridge. `link_index` counts the LANs first, then the bridges.
    fn sample_link(&mut self, link_index: usize, part: ids::Part, impairments: &[Impairment]) {
        let status = match impairments.iter().find(|impairment| impairment.part == part) {
            Some(Impairment { kind: ImpairmentKind::Congested, .. }) => CONGESTED,
            Some(_) => FAILED,
            None => "",
        };
        let history = &mut self.recording.link_states[link_index];
        let previous = history.last().map_or("", |&(_, status)| status);
        if status == previous {
            return;
        }
        history.push((self.now_ms, status));
        let (verb, kind) = match (previous, status) {
            (_, CONGESTED) => ("is", CaptionKind::Fault),
            (CONGESTED, "") => ("is no longer", CaptionKind::Plain),
            _ => return,
        };
        let text = format!("{} {verb} congested.", self.recording.network.lans[link_index]);
        self.recording.captions.push(Caption { at: self.now_ms, text, kind });
    }

    /// Returns the label of the most severe of the `impairments` of `server`, or else of the latest.
    fn impairment_label(
        &self,
        server: ServerId,
        impairments: &[Impairment],
    ) -> Option<&'static str> {
        let mut latest = None;
        for &Impairment { part, kind } in impairments {
            let is_own = match part {
                ids::Part::Trunk(trunk) => {
                    server.index() < self.scenario.servers.len()
                        && self.scenario.trunks_of(server).any(|own| own == trunk)
                }
                _ => part.server() == Some(server),
            };
            if !is_own {
                continue;
            }
            latest = Some(match (part, kind) {
                (ids::Part::Server(_), ImpairmentKind::Down) => return Some("▨ down"),
                (_, ImpairmentKind::Paused) => return Some("▨ paused"),
                (_, ImpairmentKind::Draining) => "▲ draining",
                (_, ImpairmentKind::Slow) => "▲ slow rendering",
                (ids::Part::Modem(_), _) => "▨ modem failed",
                (ids::Part::Disk(_), _) => "▨ disk failed",
                (ids::Part::Imaging(_), _) => "▨ rendering failed",
                (ids::Part::Line(_), _) => "▨ line down",
                (ids::Part::Hook(_), _) => "▨ line stuck busy",
                (ids::Part::Trunk(_), _) => "▨ trunk down",
                _ => continue,
            });
        }
        latest
    }

    /// Records the state of the simulation after an event, and ends the LAN transfers that are no
    /// longer in progress. Returns `false` once `MAX_RECORDED_TRANSFERS` is reached.
    fn sample_network<O: Observer>(&mut self, simulation: &Simulation<'_, O>) -> bool {
        let now = simulation.now().ceil_millis();
        self.now_ms = now;
        let transfers = &mut self.recording.transfers;
        self.in_flight.retain(|transfer| {
            let is_active =
                transfer.via_pstn || simulation.is_moving(transfer.job, transfer.from, transfer.to);
            if !is_active {
                transfers[transfer.transfer_index].end = now;
            }
            is_active
        });
        let impairments = simulation.impairments();
        let lans = (0..self.scenario.lans.len()).map(|lan| ids::Part::Lan(lan.into()));
        let bridges =
            (0..self.scenario.bridges.len()).map(|bridge| ids::Part::Bridge(bridge.into()));
        for (link_index, part) in lans.chain(bridges).enumerate() {
            self.sample_link(link_index, part, &impairments);
        }
        for server in 0..self.last_samples.len() {
            let label = self.impairment_label(server.into(), &impairments);
            self.sample_server(server, simulation.levels(server.into()), label);
        }
        let below_limit = self.recording.transfers.len() < MAX_RECORDED_TRANSFERS;
        if !below_limit {
            self.recording.end = now;
        }
        below_limit
    }

    /// Records a snapshot of `server` if its load or its shown state has changed.
    fn sample_server(
        &mut self,
        server: usize,
        load: ServerLoad,
        shown_state: Option<&'static str>,
    ) {
        let sample = Some((load, shown_state));
        if self.last_samples[server] == sample {
            return;
        }
        self.last_samples[server] = sample;
        let MapServer { lines, disk, low_water, .. } = self.recording.network.servers[server];
        let stored = load.stored.get();
        let label: Cow<'static, str> = match shown_state {
            Some(state) => state.into(),
            None if disk.saturating_sub(stored) <= low_water => "▲ disk space low".into(),
            None if load.waiting > 0 => format!("▲ {} queued", load.waiting).into(),
            None if lines > 0 && load.lines_busy == lines => "▲ all lines busy".into(),
            None => "".into(),
        };
        let at = self.now_ms;
        let busy = load.lines_busy;
        let waiting = load.waiting;
        let snapshots = &mut self.recording.server_states[server];
        // Keep only the last sample of each millisecond.
        snapshots.pop_if(|last| last.at == at);
        snapshots.push(ServerSnapshot {
            at,
            busy_lines: busy,
            waiting_documents: waiting,
            stored_bytes: stored,
            status: label,
        });
    }

    fn finish(mut self) -> Recording<'s> {
        for transfer in &self.in_flight {
            self.recording.transfers[transfer.transfer_index].end = self.recording.end;
        }
        self.recording.captions.retain(|caption| caption.at <= self.recording.end);
        self.recording.captions.stable_sort_by_key(|caption| caption.at);
        self.recording
    }
}

impl<'s> TraceListener<'s> for &RefCell<AnimationRecorder<'s>> {
    fn on_event(&mut self, notification: &TraceNotification<'s>) {
        let mut recorder = self.borrow_mut();
        recorder.now_ms = notification.at.ceil_millis();
        match notification.event {
            TraceEvent::Departure(ref departure) => recorder.on_departure(departure),
            TraceEvent::CallEnds(call) => recorder.on_call_end(call),
            _ => {}
        }
    }
}

/// Classifies `sentence` for highlighting.
fn caption_kind(sentence: &Sentence<'_>) -> CaptionKind {
    match sentence {
        Sentence::Message(message, _) => match message.what {
            // A handover to a mirror only stores a second copy; nobody takes over the fax.
            MessageKind::HandOver(purpose) if purpose != HandoverPurpose::Mirror => {
                CaptionKind::Takeover
            }
            _ => CaptionKind::Plain,
        },
        Sentence::Job(_, event) => match event {
            JobEvent::TakenOver(_) | JobEvent::Moved(..) => CaptionKind::Takeover,
            JobEvent::Settled(JobEnd::Rejected | JobEnd::Failed, _) => CaptionKind::Refusal,
            JobEvent::Settled(JobEnd::Lost, _)
            | JobEvent::Duplicated
            | JobEvent::DuplicateResult => CaptionKind::Loss,
            JobEvent::PageConfirmed(..) | JobEvent::SetAside(..) | JobEvent::FreeAgain(..) => {
                CaptionKind::Detail
            }
            _ => CaptionKind::Plain,
        },
        Sentence::Network(event) => match event {
            NetworkEvent::Fails(_)
            | NetworkEvent::Pauses(_)
            | NetworkEvent::GoesSlow(_)
            | NetworkEvent::DrainBegins(_) => CaptionKind::Fault,
            NetworkEvent::CanTake(..) | NetworkEvent::AsksWhat(..) | NetworkEvent::Searches(..) => {
                CaptionKind::Detail
            }
            _ => CaptionKind::Plain,
        },
    }
}

/// Returns a short label for `message`, or its full description if it has none.
fn short_label(message: &Message) -> Cow<'static, str> {
    let label = match message {
        Message::Notice { trouble: Part::Disk, .. } => "disk space?",
        Message::Notice { trouble: Part::Line, .. } => "free line?",
        Message::Notice { trouble: Part::Modem, .. } => "fax modem?",
        Message::Notice { trouble: Part::Imaging, .. } => "rendering?",
        Message::Answer { usable, .. } | Message::LineUseAnswer { usable, .. } => {
            if *usable {
                "yes"
            } else {
                "no"
            }
        }
        Message::LineUse { .. } => "via PSTN?",
        Message::ReceptionComplete { .. } => "stored",
        Message::ImageReceived(_) => "new fax",
        Message::ImageRequest(_) | Message::ForwardedRequest { .. } => "fetch fax",
        Message::TransferComplete { .. } => "displayed",
        Message::Result { result: CallResult::Sent, .. } => "sent",
        Message::Result { .. } => "not sent",
        Message::Assigned { purpose: HandoverPurpose::Mirror, .. } => "keep a copy",
        _ => return message.to_string().into(),
    };
    label.into()
}
