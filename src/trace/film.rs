//! The film of a run: who sends what to whom, how full servers are after each event, and what is said of it all.

use std::borrow::Cow;
use std::cell::RefCell;

use super::news::{Listener, News, Watch};
use super::story::Teller;
use super::{Run, TraceError};
use crate::ids::{JobId, ServerId};
use crate::ordering::StableSort as _;
use crate::protocol::{CallResult, HandoverPurpose, Medium, Message, Node, Part};
use crate::report::animation::{
    self, Caption, CaptionKind, MapServer, Recording, ServerSnapshot, Topology, Transfer,
};
use crate::report::page;
use crate::report::story::{JobEnd, JobEvent, MessageKind, NetworkEvent, Sentence};
use crate::scenario::{self, Scenario};
use crate::simulation::{CallParties, Departure, Observer, ServerLoad, Simulation, TraceEvent};
use crate::units::Time;

/// Things that move in a film, at most: then it is over.
const MOST: usize = 100_000;

/// Servers in a film, at most: more can't be told apart on a map.
const SERVERS: usize = 200;

const STOPPED: &str = "▨ down";
const PAUSED: &str = "▨ paused";
const DRAINED: &str = "▲ draining";
const CONGESTED: &str = "▲ congested";

/// Plays the run and makes the page of its film, or of what is about one job; none where there are too many servers.
pub(crate) fn page(run: &Run<'_>, job: Option<JobId>) -> Result<Option<String>, TraceError> {
    let film = film(run, job)?;
    Ok(film.map(|film| page::animation::html(&film)))
}

/// A film as an SVG that plays.
pub(crate) struct Animation {
    /// The number of things that move in it.
    pub(crate) moves: u64,
    pub(crate) svg: String,
}

/// Plays the run and makes a picture of it that plays; none where nothing moves.
pub(crate) fn animate(run: &Run<'_>, job: Option<JobId>) -> Result<Option<Animation>, TraceError> {
    let film = film(run, job)?.ok_or(TraceError::TooManyServers { max: SERVERS })?;
    if film.transfers.is_empty() {
        return Ok(None);
    }
    let (count, max) = (film.transfers.len(), animation::MAX_TRANSFERS);
    let svg =
        animation::render_animated_svg(&film).ok_or(TraceError::TooManyMessages { count, max })?;
    Ok(Some(Animation { moves: count as u64, svg }))
}

/// Plays the run and films it.
fn film<'s>(run: &Run<'s>, job: Option<JobId>) -> Result<Option<Recording<'s>>, TraceError> {
    let scenario = run.scenario;
    if scenario.sites().len() > SERVERS {
        return Ok(None);
    }
    let camera = RefCell::new(Camera::new(scenario, job));
    let teller = Teller::new(job, |at, said: &Sentence<'_>| camera.borrow_mut().say(at, said));
    let mut watch = Watch::new(scenario, (teller, &camera));
    run.look_at_all(&mut watch, &mut |run| camera.borrow_mut().look(run))?;
    watch.listener.0.finish();
    Ok(Some(camera.into_inner().finish()))
}

/// Films a run.
struct Camera<'s> {
    scenario: &'s Scenario,
    job: Option<JobId>,
    film: Recording<'s>,
    /// Documents and calls that are on their way.
    open: Vec<Open>,
    /// What has failed of each server.
    states: Vec<Vec<&'static str>>,
    /// How full each server was, and how many of its parts had failed.
    seen: Vec<Option<(ServerLoad, usize)>>,
    congested: Vec<bool>,
    now: u64,
}

/// Something on its way.
struct Open {
    /// The number of its move.
    number: usize,
    from: Node,
    to: Node,
    job: JobId,
    by_phone: bool,
}

/// The first whole millisecond at which an instant is over.
const fn millis(at: Time) -> u64 {
    at.as_nanos().div_ceil(1_000_000)
}

impl<'s> Camera<'s> {
    fn new(scenario: &'s Scenario, job: Option<JobId>) -> Self {
        let sites = scenario.sites();
        let count = sites.len();
        let servers = sites.into_iter().map(|site| MapServer {
            lan: site.lan.id().index(),
            lines: site.lines,
            storage: site.storage.get(),
            low_water: site.low_water.get(),
            name: site.name.into(),
        });
        let terminals = scenario.terminals.iter().map(|it| (&*it.name, it.lan.id().index()));
        let bridges = scenario.bridges.iter().map(|bridge| {
            (&*bridge.name, bridge.joins.iter().map(|lan| lan.id().index()).collect())
        });
        let network = Topology {
            servers: servers.collect(),
            terminals: terminals.collect(),
            facsimiles: scenario.facsimiles.iter().map(|it| &*it.name).collect(),
            lans: scenario.lans.iter().map(|it| &*it.name).collect(),
            bridges: bridges.collect(),
        };
        let film = Recording {
            title: &scenario.title,
            policy: scenario.rules,
            start_secs: scenario.start.since_monday().as_nanos() / 1_000_000_000,
            end: millis(Time::ZERO + scenario.length),
            is_truncated: false,
            transfers: Vec::new(),
            captions: Vec::new(),
            server_states: vec![Vec::new(); count],
            link_states: vec![Vec::new(); network.lans.len() + network.bridges.len()],
            network,
        };
        Self {
            scenario,
            job,
            film,
            open: Vec::new(),
            states: vec![Vec::new(); count],
            seen: vec![None; count],
            congested: vec![false; scenario.lans.len()],
            now: 0,
        }
    }

    fn number(&self, node: Node) -> usize {
        match node {
            Node::Server(id) => id.index(),
            Node::Terminal(id) => self.film.network.terminal_node(id.index()),
            Node::Facsimile(id) => self.film.network.facsimile_node(id.index()),
        }
    }

    /// A sentence of the story, without what only those want to know who know the patent's letters.
    fn say(&mut self, at: Time, said: &Sentence<'_>) {
        let words = said.to_plain_text(self.reason(millis(at), said).as_deref());
        self.film.captions.push(Caption {
            at: millis(at),
            text: words,
            job: said.job(),
            kind: kind(said),
        });
    }

    /// Why a document is handed over by telephone, where its server's LAN says so.
    fn reason(&self, at: u64, said: &Sentence<'_>) -> Option<String> {
        let Sentence::Message(message, _) = said else { return None };
        if !(message.public_line && matches!(message.what, MessageKind::HandOver(_))) {
            return None;
        }
        let network = &self.film.network;
        let lan = network.servers.iter().find(|server| server.name == message.from)?.lan;
        let state = self.film.link_states[lan].iter().rfind(|(since, _)| *since <= at);
        let is_congested = state.is_some_and(|(_, state)| *state == CONGESTED);
        is_congested.then(|| format!(", because {} is congested", network.lans[lan]))
    }

    fn leaves(&mut self, departure: &Departure) {
        let Departure { from, to, way, message, header_only } = *departure;
        if self.job.is_some() && message.job() != self.job {
            return;
        }
        let (number, by_phone) = (self.film.transfers.len(), way == Medium::Pstn);
        let is_document = message.is_document() && !header_only;
        let said = (!is_document).then(|| words(&message));
        self.film.transfers.push(Transfer {
            start: self.now,
            end: self.now,
            endpoints: [self.number(from), self.number(to)],
            via_pstn: by_phone,
            label: said,
            job: message.job().map(|job| job.0),
        });
        if let (Some(job), true) = (message.job(), is_document || by_phone) {
            self.open.push(Open { number, from, to, job, by_phone });
        }
    }

    fn call_ends(&mut self, call: CallParties) {
        let (now, server) = (self.now, Node::Server(call.server));
        let moves = &mut self.film.transfers;
        self.open.retain(|it| {
            let is_over = it.by_phone && it.job == call.job && [it.from, it.to].contains(&server);
            if is_over {
                moves[it.number].end = now;
            }
            !is_over
        });
    }

    fn state(&mut self, server: ServerId, state: &'static str, begins: bool) {
        let states = &mut self.states[server.index()];
        if begins {
            states.push(state);
        } else if let Some(place) = states.iter().position(|it| *it == state) {
            states.remove(place);
        }
    }

    fn part(&mut self, part: scenario::Part, begins: bool) {
        let state = match part {
            scenario::Part::Server(_) => STOPPED,
            scenario::Part::Unit(_) => "▨ modem failed",
            scenario::Part::Storage(_) => "▨ disk failed",
            scenario::Part::Imaging(_) => "▨ rendering failed",
            scenario::Part::Line(_) => "▨ line down",
            scenario::Part::Hook(_) => "▨ line stuck busy",
            scenario::Part::Lan(id) => {
                let or_else = if self.congested[id.index()] { CONGESTED } else { "" };
                return self.link(id.index(), if begins { "▨ failed" } else { or_else });
            }
            scenario::Part::Bridge(id) => {
                let number = self.scenario.lans.len() + id.index();
                return self.link(number, if begins { "▨ failed" } else { "" });
            }
            scenario::Part::Trunk(id) => {
                let servers = (0..self.scenario.servers.len()).map(ServerId::from);
                for server in servers.filter(|&it| self.scenario.trunks_of(it).any(|of| of == id)) {
                    self.state(server, "▨ trunk down", begins);
                }
                return;
            }
            // The map has none.
            scenario::Part::Facsimile(_) => return,
        };
        if let Some(server) = part.server() {
            self.state(server, state, begins);
        }
    }

    fn link(&mut self, number: usize, state: &'static str) {
        self.film.link_states[number].push((self.now, state));
    }

    /// Looks at how things stand after an event; whether there is room for more.
    fn look<O: Observer>(&mut self, run: &Simulation<'_, O>) -> bool {
        let now = millis(run.now());
        self.now = now;
        let moves = &mut self.film.transfers;
        self.open.retain(|it| {
            let goes_on = it.by_phone || run.is_moving(it.job, it.from, it.to);
            if !goes_on {
                moves[it.number].end = now;
            }
            goes_on
        });
        for number in 0..self.congested.len() {
            let congested = run.is_congested(number.into());
            if self.congested[number] != congested {
                self.congested[number] = congested;
                self.link(number, if congested { CONGESTED } else { "" });
                let is = if congested { "is" } else { "is no longer" };
                let words = format!("{} {is} congested.", self.film.network.lans[number]);
                let kind = if congested { CaptionKind::Fault } else { CaptionKind::Plain };
                self.film.captions.push(Caption { at: now, text: words, job: None, kind });
            }
        }
        for server in 0..self.seen.len() {
            self.look_at(server, run.levels(server.into()));
        }
        let has_room = self.film.transfers.len() < MOST;
        if !has_room {
            self.film.end = now;
            self.film.is_truncated = true;
        }
        has_room
    }

    fn look_at(&mut self, server: usize, levels: ServerLoad) {
        let states = &self.states[server];
        let seen = Some((levels, states.len()));
        if self.seen[server] == seen {
            return;
        }
        self.seen[server] = seen;
        let MapServer { lines, storage, low_water, .. } = self.film.network.servers[server];
        let stored = levels.stored.get();
        let failed =
            states.iter().find(|state| [STOPPED, PAUSED].contains(state)).or(states.last());
        let words: Cow<'static, str> = match failed {
            Some(state) => (*state).into(),
            None if storage.saturating_sub(stored) <= low_water => "▲ disk space low".into(),
            None if levels.waiting > 0 => format!("▲ {} queued", levels.waiting).into(),
            None if lines > 0 && levels.lines_busy == lines => "▲ all lines busy".into(),
            None => "".into(),
        };
        let (at, busy, waiting) = (self.now, levels.lines_busy, levels.waiting);
        let rows = &mut self.film.server_states[server];
        // Within a millisecond the last counts.
        rows.pop_if(|last| last.at == at);
        rows.push(ServerSnapshot { at, busy_lines: busy, waiting, stored, status: words });
    }

    fn finish(mut self) -> Recording<'s> {
        for it in &self.open {
            self.film.transfers[it.number].end = self.film.end;
        }
        self.film.captions.retain(|line| line.at <= self.film.end);
        self.film.captions.stable_sort_by_key(|line| line.at);
        self.film
    }
}

impl<'s> Listener<'s> for &RefCell<Camera<'s>> {
    fn hear(&mut self, news: &News<'s>) {
        let mut camera = self.borrow_mut();
        camera.now = millis(news.at);
        match news.what {
            TraceEvent::Departure(ref departure) => camera.leaves(departure),
            TraceEvent::CallEnds(call) => camera.call_ends(call),
            TraceEvent::FaultBegins { part: scenario::Part::Server(server), line: Some(_) } => {
                camera.state(server, PAUSED, true);
            }
            TraceEvent::Repaired { part: scenario::Part::Server(server), line: Some(_) } => {
                camera.state(server, PAUSED, false);
            }
            TraceEvent::FaultBegins { part, .. } => camera.part(part, true),
            TraceEvent::Repaired { part, .. } => camera.part(part, false),
            TraceEvent::GoesSlow(server) => camera.state(server, "▲ slow rendering", true),
            TraceEvent::SlowNoMore(server) => camera.state(server, "▲ slow rendering", false),
            TraceEvent::DrainBegins(server) => camera.state(server, DRAINED, true),
            TraceEvent::DrainEnds(server) | TraceEvent::Drained(server) => {
                camera.state(server, DRAINED, false);
            }
            _ => {}
        }
    }
}

/// How much a sentence matters.
fn kind(said: &Sentence<'_>) -> CaptionKind {
    match said {
        Sentence::Message(message, _) => match message.what {
            MessageKind::HandOver(of) if of != HandoverPurpose::Mirror => CaptionKind::Takeover,
            _ => CaptionKind::Plain,
        },
        Sentence::Job(_, news) => match news {
            JobEvent::TakenOver(_) | JobEvent::Moved(..) => CaptionKind::Takeover,
            JobEvent::Settled(JobEnd::Refused | JobEnd::Abandoned, _) => CaptionKind::Refusal,
            JobEvent::Settled(JobEnd::Lost, _) | JobEvent::Doubled => CaptionKind::Loss,
            JobEvent::PageConfirmed(..) | JobEvent::SetAside(..) | JobEvent::FreeAgain(..) => {
                CaptionKind::Detail
            }
            _ => CaptionKind::Plain,
        },
        Sentence::Network(news) => match news {
            NetworkEvent::Fails(_) | NetworkEvent::GoesSlow(_) | NetworkEvent::DrainBegins(_) => {
                CaptionKind::Fault
            }
            NetworkEvent::CanTake(..) | NetworkEvent::AsksWhat(..) | NetworkEvent::Searches(..) => {
                CaptionKind::Detail
            }
            _ => CaptionKind::Plain,
        },
    }
}

/// What a message says, in a word or two.
fn words(message: &Message) -> Cow<'static, str> {
    let words = match message {
        Message::Notice { trouble: Part::Storage, .. } => "disk space?",
        Message::Notice { trouble: Part::Line, .. } => "free line?",
        Message::Notice { trouble: Part::Unit, .. } => "fax modem?",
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
    words.into()
}
