//! Records the [`StateHistory`] of a run, from the true state after each event. The cost of an event does
//! not depend on the number of waiting faxes or of healthy servers.

use std::collections::BTreeSet;

use crate::base::engine::FastMap;
use crate::base::ids::{JobId, LanId, Part, ServerId, TrunkId};
use crate::base::units::{Bytes, Span, Time};
use crate::models::network::pstn::LineState;
use crate::record::state_history::{
    DiskLevel, ImpairedPeriod, Impairment, ImpairmentKind, LineUse, ServerHistory, StateHistory,
    Track, TrunkHistory,
};
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::{Direction, Job, SubmissionState};
use crate::simulation::observer::Observer;
use crate::simulation::servers::host::Host;
use crate::simulation::telephony::calls::CallKind;
use crate::simulation::{Core, Simulation};

/// The history ends after this many changes, which take about 1.5 MB in a page.
const MAX_CHANGES: usize = 400_000;

/// A site with more servers gets no history, because its picture would be unreadable.
pub(crate) const MAX_DRAWN_SERVERS: usize = 200;

/// The place at which a fax of the backlog waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Place {
    Server(ServerId),
    /// The client has this first server.
    Client(ServerId),
    /// The recipient has this first server.
    Caller(ServerId),
}

/// The state of a server at its previous sample, as far as that shows which tracks need no update.
#[derive(Debug)]
struct ServerSample {
    stored: Option<Bytes>,
    /// A summary of the lines that changes whenever the use of one does.
    line_summary: Option<[u32; 4]>,
    /// Whether each line was idle.
    idle_lines: Vec<bool>,
}

impl ServerSample {
    fn before_first(server: &ServerHistory) -> Self {
        Self { stored: None, line_summary: None, idle_lines: vec![false; server.lines.len()] }
    }
}

#[derive(Debug)]
pub(crate) struct StateRecorder {
    history: StateHistory,
    change_count: usize,
    places: FastMap<JobId, Place>,
    /// The faxes whose place the current event may have changed.
    changed_jobs: Vec<JobId>,
    /// The servers that the current event may have changed.
    changed_servers: Vec<ServerId>,
    /// The servers that [may be impaired](may_be_impaired).
    watched_servers: BTreeSet<ServerId>,
    /// The update count of the trunks at the previous sample.
    trunk_updates: u64,
    /// The impairments at the previous sample.
    previous_impairments: Vec<Impairment>,
    previous_samples: Vec<ServerSample>,
    /// The present impairments, each with its index in the history.
    open_impairments: Vec<(Impairment, usize)>,
}

impl StateRecorder {
    fn new(scenario: &Scenario) -> Self {
        let mut servers = Vec::new();
        for host in scenario.hosts() {
            servers.push(ServerHistory {
                lan: host.lan.id().index(),
                capacity: host.disk,
                low_water: host.low_water,
                waiting: Track::default(),
                at_clients: Track::default(),
                at_callers: Track::default(),
                disk: Track::default(),
                lines: vec![Track::default(); host.lines as usize],
                name: host.name,
            });
        }
        let mut bridges = Vec::new();
        for bridge in &scenario.bridges {
            let joined_lans = bridge.joins.iter().map(|lan| lan.id().index());
            bridges.push((bridge.name.clone(), joined_lans.collect()));
        }
        let mut trunks = Vec::new();
        for trunk in &scenario.trunks {
            trunks.push(TrunkHistory {
                name: trunk.name.clone(),
                channels: trunk.channels,
                busy: Track::default(),
            });
        }
        Self {
            previous_samples: servers.iter().map(ServerSample::before_first).collect(),
            history: StateHistory {
                start: scenario.known_start(),
                end: (Time::ZERO + scenario.length).ceil_millis(),
                is_truncated: false,
                fax_count: 0,
                lans: scenario.lans.iter().map(|lan| lan.name.clone()).collect(),
                bridges,
                servers,
                trunks,
                impairments: Vec::new(),
            },
            change_count: 0,
            places: FastMap::default(),
            changed_jobs: Vec::new(),
            changed_servers: Vec::new(),
            watched_servers: BTreeSet::new(),
            trunk_updates: 0,
            previous_impairments: Vec::new(),
            open_impairments: Vec::new(),
        }
    }

    fn sample(&mut self, run: &Core<'_, '_>) {
        if self.history.is_truncated {
            return;
        }
        let now = run.context.now.ceil_millis();
        self.update_watched_servers(run);
        self.sample_impairments(run, now);
        while let Some(id) = self.changed_jobs.pop() {
            let place = if run.faxes.is_alive(id) { place_of(run.faxes.get(id)) } else { None };
            self.move_fax(id, place, now);
        }
        while let Some(server) = self.changed_servers.pop() {
            self.sample_server(run, server, now);
        }
        for (index, trunk) in self.history.trunks.iter_mut().enumerate() {
            let used = run.telephony.trunks().channels_in_use(TrunkId::from(index));
            let busy = used.incoming + used.outgoing + used.background;
            self.change_count += usize::from(trunk.busy.set(now, busy));
        }
        self.history.fax_count = run.faxes.newest_id().0;
        if self.change_count >= MAX_CHANGES {
            self.history.end = now;
            self.history.is_truncated = true;
        }
    }

    fn move_fax(&mut self, id: JobId, place: Option<Place>, now: u64) {
        let previous = match place {
            Some(place) => self.places.insert(id, place),
            None => self.places.remove(&id),
        };
        if previous == place {
            return;
        }
        if let Some(previous) = previous {
            self.add_to_pile(previous, -1, now);
        }
        if let Some(place) = place {
            self.add_to_pile(place, 1, now);
        }
    }

    fn add_to_pile(&mut self, place: Place, faxes: i32, now: u64) {
        let pile = match place {
            Place::Server(server) => &mut self.history.servers[server.index()].waiting,
            Place::Client(server) => &mut self.history.servers[server.index()].at_clients,
            Place::Caller(server) => &mut self.history.servers[server.index()].at_callers,
        };
        let earlier_changes = pile.changes().len();
        pile.set(now, pile.latest().saturating_add_signed(faxes));
        self.change_count = self.change_count + pile.changes().len() - earlier_changes;
    }

    fn sample_server(&mut self, run: &Core<'_, '_>, server: ServerId, now: u64) {
        let host = &run.servers[server];
        let history = &mut self.history.servers[server.index()];
        let used = host.station.disk.used();
        let previous = &mut self.previous_samples[server.index()];
        if previous.stored.replace(used) != Some(used) {
            self.change_count += usize::from(history.disk.set(now, disk_level(history, used)));
        }
        let lines = &host.lines;
        let summary = [lines.busy(), lines.idle(), lines.in_service(), lines.assignments()];
        if previous.line_summary.replace(summary) == Some(summary) {
            return;
        }
        for (line, was_idle) in (0..).zip(&mut previous.idle_lines) {
            let is_idle = lines.line(line) == LineState::Idle;
            if !(std::mem::replace(was_idle, is_idle) && is_idle) {
                let track = &mut history.lines[line as usize];
                self.change_count += usize::from(track.set(now, line_use(run, host, line)));
            }
        }
    }

    fn update_watched_servers(&mut self, run: &Core<'_, '_>) {
        let trunk_updates = run.telephony.trunks().update_count();
        if std::mem::replace(&mut self.trunk_updates, trunk_updates) != trunk_updates {
            self.changed_servers.extend(run.servers.ids());
        }
        for &server in &self.changed_servers {
            if may_be_impaired(run, server) {
                self.watched_servers.insert(server);
            } else {
                self.watched_servers.remove(&server);
            }
        }
    }

    fn sample_impairments(&mut self, run: &Core<'_, '_>, now: u64) {
        let present = impairments(run, self.watched_servers.iter().copied());
        if present == self.previous_impairments {
            return;
        }
        let periods = &mut self.history.impairments;
        let is_over = |(impairment, _): &mut (Impairment, usize)| !present.contains(impairment);
        for (_, index) in self.open_impairments.extract_if(.., is_over) {
            periods[index].until = now;
        }
        for &impairment in &present {
            if self.open_impairments.iter().all(|(open, _)| *open != impairment) {
                self.open_impairments.push((impairment, periods.len()));
                let owner = impairment.part.owner(run.context.scenario).to_owned();
                periods.push(ImpairedPeriod { impairment, owner, from: now, until: u64::MAX });
                self.change_count += 2;
            }
        }
        self.previous_impairments = present;
    }
}

fn disk_level(server: &ServerHistory, used: Bytes) -> DiskLevel {
    DiskLevel {
        percent_used: (100.0 * used.get() as f64 / server.capacity.get().max(1) as f64).round()
            as u8,
        is_low: server.capacity.saturating_sub(used) <= server.low_water,
    }
}

/// Returns where `job` waits, or `None` if it is not part of the backlog.
fn place_of(job: &Job) -> Option<Place> {
    if !job.is_in_backlog {
        return None;
    }
    let must_be_submitted =
        !matches!(job.submission(), SubmissionState::ReceivedBy(_) | SubmissionState::Released);
    let responsible = job.attribution.server;
    let holder = if job.holders.contains(&responsible) {
        Some(responsible)
    } else {
        job.holders.first().copied().or(job.handovers().first().map(|handover| handover.from))
    };
    Some(match holder {
        _ if job.direction == Direction::Incoming && job.stored_at.is_none() => {
            Place::Caller(job.home)
        }
        Some(server) if job.accepted || !must_be_submitted => Place::Server(server),
        None if job.accepted => Place::Server(responsible),
        _ if job.direction == Direction::Incoming => Place::Caller(job.home),
        _ => Place::Client(job.home),
    })
}

fn line_use(run: &Core<'_, '_>, host: &Host, line: u32) -> LineUse {
    let token = match host.lines.line(line) {
        LineState::Idle => return LineUse::Idle,
        LineState::Stuck | LineState::OutOfService | LineState::Hangs => return LineUse::Down,
        LineState::Busy(token) => token,
    };
    // A line in turnaround has a token that is no call's.
    let Some(call) = run.telephony.call(token) else { return LineUse::Overhead };
    match call.kind {
        CallKind::Outgoing => {
            LineUse::Outgoing { job: call.job(), home: run.faxes.get(call.job()).home }
        }
        CallKind::Incoming => LineUse::Incoming { job: call.job() },
        CallKind::Handover(_) => LineUse::Handover { job: call.job(), from: call.server },
        CallKind::Control(_) | CallKind::Heartbeat | CallKind::Held => LineUse::Overhead,
    }
}

/// Returns whether `server` can have an impairment that is no outage of its own. The answer changes only
/// with the server or with its access to the trunks.
fn may_be_impaired(run: &Core<'_, '_>, server: ServerId) -> bool {
    run.servers[server].renderer.is_slowed()
        || run.context.scenario.has_standby()
        || run.telephony.trunks().cut_off_by(server).is_some()
}

/// Returns the present impairments. One may appear twice. `servers` must include all that
/// [may be impaired](may_be_impaired).
fn impairments(run: &Core<'_, '_>, servers: impl Iterator<Item = ServerId>) -> Vec<Impairment> {
    let mut present = Vec::new();
    let mut add = |part, kind| present.push(Impairment { part, kind });
    for &part in run.outages.down() {
        match part {
            Part::Server(server) if run.servers[server].is_responsive() => {
                add(part, ImpairmentKind::Draining);
            }
            Part::Server(server) if run.servers[server].is_up() => {
                add(part, ImpairmentKind::Paused);
            }
            _ => add(part, ImpairmentKind::Down),
        }
    }
    let has_outage = !run.outages.down().is_empty();
    for server in servers.filter(|&server| !run.context.is_shared_queue(server)) {
        if run.servers[server].renderer.is_slowed() {
            add(Part::Imaging(server), ImpairmentKind::Slow);
        }
        if run.servers.is_idle_standby(server) {
            add(Part::Server(server), ImpairmentKind::OnStandby);
        } else if has_outage && run.telephony.trunks().cut_off_by(server).is_some() {
            add(Part::Server(server), ImpairmentKind::WithoutTrunk);
        }
    }
    for lan in (0..run.context.scenario.lans.len()).map(LanId::from) {
        if run.is_congested_by_load(lan) {
            add(Part::Lan(lan), ImpairmentKind::Congested);
        }
    }
    present
}

impl Core<'_, '_> {
    /// Returns whether `lan` is congested for another reason than its failure. A failed LAN counts as
    /// congested until `clear-after` has passed since its repair.
    pub(crate) fn is_congested_by_load(&self, lan: LanId) -> bool {
        if !self.lans.model().is_congested(lan) {
            return false;
        }
        let clear_after = self.context.scenario.lans[lan.index()].clear_after;
        let since = self.context.now.as_nanos().saturating_sub(clear_after.as_nanos());
        !self.outages.was_impaired_since(Part::Lan(lan), Time::ZERO + Span::from_nanos(since))
    }

    #[inline(never)]
    pub(crate) fn sample_state(&mut self) {
        if let Some(mut recorder) = self.state_recorder.take() {
            self.faxes.take_changed(&mut recorder.changed_jobs);
            self.servers.take_changed(&mut recorder.changed_servers);
            recorder.sample(self);
            self.state_recorder = Some(recorder);
        }
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// Starts to record the state, unless the site has more than `MAX_DRAWN_SERVERS`.
    pub fn record_state(&mut self) {
        let run = self.core_mut();
        if run.servers.len() <= MAX_DRAWN_SERVERS {
            run.state_recorder = Some(Box::new(StateRecorder::new(run.context.scenario)));
            run.reporting.is_observed = true;
            run.sample_state();
        }
    }

    /// Returns whether further events would add to the history.
    pub fn is_recording_state(&self) -> bool {
        self.state.state_recorder.as_ref().is_some_and(|recorder| !recorder.history.is_truncated)
    }

    /// Ends the recording that [`Self::record_state`] has started.
    pub fn take_state_history(&mut self) -> Option<StateHistory> {
        let mut history = self.state.state_recorder.take()?.history;
        for period in &mut history.impairments {
            period.until = period.until.min(history.end + 1);
        }
        Some(history)
    }

    /// Returns the present impairments. One may appear twice.
    pub(crate) fn impairments(&self) -> Vec<Impairment> {
        impairments(self.core(), self.server_ids())
    }
}

impl<O: Observer> Simulation<'_, O> {
    /// Asserts that the recorder has missed no change, by looking at every fax, server and line.
    pub fn assert_history_is_current(&self) {
        let run = self.core();
        let recorder = run.state_recorder.as_ref().expect("the state is being recorded");
        for job in run.faxes.iter() {
            assert_eq!(
                recorder.places.get(&job.id).copied(),
                place_of(job),
                "at {:?}: {job:?}",
                run.context.now
            );
        }
        assert_eq!(recorder.previous_impairments, self.impairments(), "at {:?}", run.context.now);
        for (host, history) in run.servers.iter().zip(&recorder.history.servers) {
            let level = disk_level(history, host.station.disk.used());
            assert_eq!(history.disk.latest(), level, "the disk of {}", history.name);
            for (line, track) in (0..).zip(&history.lines) {
                assert_eq!(
                    track.latest(),
                    line_use(run, host, line),
                    "line {line} of {}",
                    history.name
                );
            }
        }
    }
}
