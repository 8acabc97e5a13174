//! One run: joins the servers' logic, the models of the network and the engine.
//!
//! A [`Simulation`] has four parts that own their state: the `telephony` network with its calls, the `lans` with what is on its way
//! over them, the `faxes` with their fate, and the `faults`. Between them stand the `servers`: each is a [`station`], whose deeds
//! move the parts. What is asked of a part on the path of an event costs the same however much there is elsewhere.
//!
//! The simulation itself has the clock's queue and its one event type, and knows no files and no screens. What follows from an event at
//! the same instant is done in order from a list of `Todo`s, so that no step runs inside another.
//!
//! To know how a fax goes, read `way`. What happens when something breaks stands beside it.

mod connections;
mod drain;
mod faults;
mod faxes;
mod lans;
mod measures;
mod observer;
mod outages;
mod pauses;
mod running;
mod servers;
mod telephony;
#[cfg(test)]
mod tests;
mod way;

use std::collections::VecDeque;

use slab::Slab;

pub use faxes::jobs::{Direction, Outcome};
pub use faxes::ledger::Ledger;
pub use measures::Measures;
pub(crate) use measures::batches::results_in_batches;
pub use measures::batches::run_in_batches;
pub(crate) use measures::course::results_with_course;
pub use measures::course::run_with_course;
pub(crate) use measures::diary::Diary;
pub use measures::facts::{JobFacts, Levels, ServerFacts};
pub(crate) use measures::harm::harm_of;
pub(crate) use measures::windows::measure;
/// The former name of [`TraceEvent`].
pub use observer::TraceEvent as Happening;
pub use observer::{
    CallOver, Caller, Departure, Dial, Finds, Observer, Settlement, Step, Takeover, TraceEvent,
};

use crate::engine::{Digest, Grain, Queue, Streams};
use crate::ids::{FacsimileId, JobId, LanId, ServerId, TerminalId, TrunkId};
use crate::network::facsimile::{Coding, negotiate};
use crate::network::lan::LanEvent;
use crate::protocol::{Assumptions, ClusterLayout, Input, ServerSetup, Timer};
use crate::scenario::{Peers, Scenario};
use crate::station::{self, DiagnosisRequest};
use crate::systems::{Logic, Rules};
use crate::units::{Span, Time};
use faults::Faults;
use faxes::Faxes;
use faxes::references::Reference;
use lans::Lans;
use lans::audiences::Heartbeats;
use outages::Outages;
use servers::events::Steps;
use servers::site::Site;
use telephony::Telephony;

/// What the queue holds: ids only.
#[derive(Clone, Copy, Debug)]
enum Event {
    /// A flow of traffic brings its next job.
    Arrival { flow: u32 },
    /// A model of the LAN wants to be woken.
    Lan(LanEvent),
    /// Other traffic on a LAN changes to its next stage.
    OtherTraffic { lan: LanId, stage: u32 },
    /// A call takes its next step.
    Call { call: u32 },
    /// The sender of a call won't wait for its page's confirmation any longer.
    HoldLimit { call: u32 },
    /// A processor is done with its document.
    Imaging { server: ServerId },
    /// A diagnosis is done.
    Diagnosis { server: ServerId, diagnosis: u32 },
    /// A server's timer runs out.
    Timer { server: ServerId, timer: Timer },
    /// A terminal asks for its image.
    Read { job: JobId },
    /// A terminal asks what has come for it.
    Search { terminal: TerminalId },
    /// A facsimile dials again.
    Redial { job: JobId },
    /// Hours begin in which documents may be sent that have waited for them.
    HoursBegin,
    /// A facsimile is switched on or off, as every day.
    FacsimileSwitches { facsimile: FacsimileId },
    /// Another call comes to a trunk, such as voice.
    OtherCall { trunk: TrunkId },
    /// Such a call is over.
    OtherCallEnds { trunk: TrunkId },
    /// The time of a document is over.
    Overdue { job: JobId },
    /// Some servers' next heartbeats are due.
    Heartbeats,
    /// A heartbeat reaches an audience, of which some heed it.
    HeartbeatHeard { audience: u32 },
    /// Those of an audience have not heard a heartbeat for too long.
    HeartbeatMissed,
    /// Some servers hear the state of a peer.
    StatesHeard { announcement: u32 },
    /// A document has been taken in by the storage of its receiver.
    Written { transfer: u32 },
    /// A message arrives that is outside its session.
    Stray { stray: u32 },
    /// A part fails.
    Fault { fault: u32 },
    /// A part is repaired.
    Repair { fault: u32 },
    /// The pause that this fault has begun is over.
    PauseEnds { fault: u32 },
    /// A server refers clients whose faxes don't fit to its peers.
    Refer { server: ServerId },
    /// A server is taken out of use, or into use again.
    Drain { drain: u32, stage: drain::Stage },
    /// The warm-up is over.
    WarmUpOver,
}

/// What follows at the same instant.
#[derive(Clone, Copy, Debug)]
enum Todo {
    /// A server takes a step.
    Step(ServerId, Input),
    /// A transfer, or a heartbeat, has reached its receiver.
    Arrived(u32),
    /// The interfaces on a LAN find it congested, or clear.
    Congestion(LanId, bool),
    /// Room has become free in a server's storage.
    RoomIsFree(ServerId),
    /// A terminal submits a document anew.
    Submit(JobId),
    /// A server that was started has read its journal.
    JournalIsRead(ServerId),
    /// A number may be called for documents that have waited for that.
    NumberIsFree(ServerId, FacsimileId),
    /// A channel of this trunk is idle, after none was.
    ChannelIsIdle(TrunkId),
    /// A server stops in the middle of what it does, by this fault.
    Stops(u32),
}

/// One run of a scenario, watched by `O`.
pub struct Simulation<'s, O> {
    scenario: &'s Scenario,
    /// What its protocol takes for granted.
    assumes: Assumptions,
    now: Time,
    /// Until when it runs for the time being.
    end: Time,
    queue: Queue<Event>,
    todo: VecDeque<Todo>,
    /// The servers, and the queue where there is one.
    sites: Vec<Site>,
    peers: Peers<'s>,
    steps: Steps,
    /// Diagnoses under way, each with the incarnation of its server.
    diagnoses: Slab<(DiagnosisRequest, u32, Option<Reference>)>,
    in_pool: servers::pool::Room,
    lans: Lans,
    telephony: Telephony,
    faxes: Faxes,
    faults: Faults,
    outages: Outages,
    /// Events handled, but for [`Event::Heartbeats`].
    events: u64,
    digest: Digest,
    observer: O,
    /// Since when the parts have measured.
    measured_since: Time,
}

/// A run that is over.
pub struct Finished<O> {
    /// Who watched it.
    pub observer: O,
    /// How every job ended.
    pub ledger: Ledger,
    /// The run's fingerprint.
    pub digest: Digest,
    /// Events handled, but for those at which servers send heartbeats.
    pub events: u64,
    /// What the parts have measured.
    pub parts: measures::PartMeasures,
}

/// Runs a scenario to its end and measures it. `observer` sees every event; `&mut ()` ignores them. Returns `None` if
/// `progress` stopped the run.
pub fn run(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Option<Finished<Measures>> {
    let finished = measured(scenario, observer).run(progress)?;
    let Finished { observer: (observer, _), ledger, digest, events, parts } = finished;
    Some(Finished { observer, ledger, digest, events, parts })
}

/// A run with measures and an observer.
type Measured<'s, 'o> = Simulation<'s, (Measures, &'o mut dyn Observer)>;

fn measured<'s, 'o>(scenario: &'s Scenario, observer: &'o mut dyn Observer) -> Measured<'s, 'o> {
    Simulation::new(scenario, (Measures::new(scenario), observer))
}

/// Whether a run goes on after a look at the clock.
pub type Progress<'a> = &'a mut dyn FnMut(Time) -> bool;

/// Events between two looks, those included that don't count.
const STEPS_BETWEEN_LOOKS: u64 = 65_536;

impl<'s, O: Observer> Simulation<'s, O> {
    /// A run of `scenario` that has not begun.
    pub fn new(scenario: &'s Scenario, observer: O) -> Self {
        let rules = scenario.rules_of(scenario.rules).expect("rules that were checked");
        Self::under(scenario, rules, observer)
    }

    fn under(scenario: &'s Scenario, rules: Rules, observer: O) -> Self {
        let streams = Streams::new(scenario.seed, 0);
        let specs = scenario.sites();
        let peers = Peers::new(scenario);
        let setups = servers::site::setups(scenario, &rules, &peers);
        let nodes = nodes(scenario, &rules, &setups);
        // Heartbeats are batched only on behalf of nodes that say what they would send.
        let are_predictable = nodes.iter().all(|node| node.heartbeat().is_some());
        let period = rules.assumptions().heartbeat.filter(|_| are_predictable);
        let mut nodes = nodes.into_iter();
        let mut sites: Vec<_> =
            specs.iter().map(|spec| Site::new(spec, nodes.next(), rules.mutant())).collect();
        for (site, setup) in sites.iter_mut().zip(&setups) {
            if rules.assumptions().copies > 1 {
                let storages = setup.peers.iter().map(|peer| specs[peer.index()].storage);
                site.largest_peer = storages.max().unwrap_or_default();
            }
        }
        let heartbeats = Heartbeats::new(scenario, period, setups.iter().map(|it| &*it.peers));
        let mut simulation = Self {
            scenario,
            assumes: rules.assumptions(),
            now: Time::ZERO,
            end: Time::ZERO,
            queue: Queue::new(),
            todo: VecDeque::new(),
            peers,
            steps: Steps::new(scenario, &streams, observer.follows_steps()),
            diagnoses: Slab::new(),
            in_pool: servers::pool::Room::default(),
            lans: Lans::new(scenario, &sites, heartbeats),
            telephony: Telephony::new(scenario, sites.len(), &streams),
            faxes: Faxes::new(scenario, &streams),
            faults: Faults::new(scenario, &streams),
            outages: Outages::default(),
            events: 0,
            digest: Digest::default(),
            observer,
            measured_since: Time::ZERO,
            sites,
        };
        simulation.schedule_other_traffic();
        simulation.schedule_faults();
        simulation.schedule_drains();
        simulation.schedule_hours();
        simulation.other_calls_begin();
        simulation.traffic_begins();
        for terminal in 0..scenario.terminals.len() {
            simulation.schedule_search(terminal.into());
        }
        if scenario.warm_up > Span::ZERO {
            simulation.queue.push(Time::ZERO + scenario.warm_up, Event::WarmUpOver);
        }
        for server in 0..simulation.sites.len() {
            simulation.give(server.into(), Input::Restarted);
        }
        simulation.finish_instant();
        simulation
    }

    /// As [`Assumptions::sessions_tell`]. Where they don't, storages count what is on its way as they always did.
    const fn sessions_tell(&self) -> bool {
        self.assumes.sessions_tell
    }

    /// As [`Assumptions::clients_know_jobs`].
    const fn clients_know_jobs(&self) -> bool {
        self.assumes.clients_know_jobs
    }

    /// Runs to the end of the scenario. `progress` looks at the clock now and then; when it says
    /// no, the run stops and nothing comes out.
    pub fn run(mut self, progress: Progress) -> Option<Finished<O>> {
        self.run_until(Time::ZERO + self.scenario.length, progress)?;
        Some(self.finish())
    }

    /// When so many of `count` stretches of the same length are over, into which the measured time is cut.
    fn end_of_stretch(&self, number: usize, count: usize) -> Time {
        let Scenario { warm_up, length, .. } = self.scenario;
        let measured = u128::from(length.as_nanos() - warm_up.as_nanos());
        let passed = measured * number as u128 / count as u128;
        Time::ZERO + *warm_up + Span::from_nanos(passed as u64)
    }

    /// Runs until `end`, that included.
    fn run_until(&mut self, end: Time, progress: Progress) -> Option<()> {
        let mut steps = 0_u64;
        while self.advance(end) {
            steps += 1;
            if steps.is_multiple_of(STEPS_BETWEEN_LOOKS) {
                self.audit();
                if !progress(self.now) {
                    return None;
                }
            }
        }
        self.now = end;
        self.audit();
        Some(())
    }

    /// Handles the next event, with all that follows from it at its instant, unless there is none
    /// until `end`.
    pub fn advance(&mut self, end: Time) -> bool {
        self.end = end;
        if !self.handle_next(end) {
            return false;
        }
        self.finish_instant();
        self.observer.after_event(self.now, self.events, &self.digest);
        true
    }

    /// Handles the next event, unless there is none until `end`.
    fn handle_next(&mut self, end: Time) -> bool {
        let Some((now, event)) = self.queue.pop_until(end) else { return false };
        self.now = now;
        // How many of these there are depends on who watches.
        if !matches!(event, Event::Heartbeats) {
            self.digest.fold(Grain::Timing, now.as_nanos());
            self.events += 1;
        }
        self.handle(event);
        true
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Arrival { flow } => self.arrival(flow),
            Event::Lan(event) => self.with_lans(|lans, now, sink| lans.handle(now, event, sink)),
            Event::OtherTraffic { lan, stage } => self.other_traffic(lan, stage),
            Event::Call { call } => self.call_steps(call),
            Event::HoldLimit { call } => self.hold_limit_reached(call),
            Event::Imaging { server } => self.imaging_done(server),
            Event::Diagnosis { server, diagnosis } => self.diagnosis_done(server, diagnosis),
            Event::Timer { server, timer } => self.timer_elapsed(server, timer),
            Event::Read { job } => self.read(job),
            Event::Search { terminal } => self.search(terminal),
            Event::Redial { job } => self.facsimile_dials(job),
            Event::HoursBegin => self.hours_begin(),
            Event::FacsimileSwitches { facsimile } => self.facsimile_switches(facsimile),
            Event::OtherCall { trunk } => self.other_call(trunk),
            Event::OtherCallEnds { trunk } => self.other_call_ends(trunk),
            Event::Overdue { job } => self.overdue(job),
            Event::Heartbeats => self.heartbeats_are_due(),
            Event::HeartbeatHeard { audience } => self.heartbeat_is_heard(audience as usize),
            Event::HeartbeatMissed => self.heartbeat_is_missed(),
            Event::StatesHeard { announcement } => self.states_are_heard(announcement),
            Event::Written { transfer } => self.transfer_is_written(transfer),
            Event::Stray { stray } => self.stray_arrives(stray),
            Event::Fault { fault } => self.fault(fault),
            Event::Repair { fault } => self.repair(fault),
            Event::PauseEnds { fault } => self.pause_ends(fault),
            Event::Refer { server } => self.refer_clients(server),
            Event::Drain { drain, stage } => self.drain(drain, stage),
            Event::WarmUpOver => self.warm_up_over(),
        }
    }

    /// Does what follows from the last event at its instant. Jobs leave in the end to which nobody refers any more.
    fn finish_instant(&mut self) {
        loop {
            while let Some(todo) = self.todo.pop_front() {
                self.do_now(todo);
            }
            if !self.faxes.have_forgotten() {
                return;
            }
            self.jobs_leave();
        }
    }

    fn do_now(&mut self, todo: Todo) {
        match todo {
            Todo::Step(server, input) => self.step(server, input),
            Todo::Arrived(token) => match Heartbeats::named_by(token) {
                Some(audience) => self.heartbeat_is_heard(audience),
                None => self.transfer_arrived(token),
            },
            Todo::Congestion(lan, congested) => self.congestion(lan, congested),
            Todo::RoomIsFree(server) => self.room_is_free(server),
            Todo::Submit(job) => self.submits_anew(job),
            Todo::JournalIsRead(server) if !self.sites[server.index()].is_up() => {}
            Todo::JournalIsRead(server) => self.let_go_of_journal(server),
            Todo::Stops(fault) => self.fault(fault),
            Todo::NumberIsFree(server, to) => {
                self.befalls(server, station::Event::DestinationAvailable(to));
            }
            Todo::ChannelIsIdle(trunk) => self.channel_is_idle(trunk),
        }
    }

    /// Gives a server an input, which it takes after what else was to be done at this instant.
    pub(super) fn give(&mut self, server: ServerId, input: Input) {
        self.todo.push_back(Todo::Step(server, input));
    }

    /// Checks the books: octets stored are octets accounted for, lines set aside are so for somebody, and every
    /// job is somewhere. (That a line carries one call is asserted whenever one is seized or released.)
    ///
    /// # Panics
    ///
    /// When they are not in order.
    pub fn audit(&self) {
        for site in &self.sites {
            site.station.storage.audit();
            site.audit_promises();
        }
        self.faxes.census().ledger().audit();
    }

    fn warm_up_over(&mut self) {
        self.measure_anew();
        self.observer.see(self.now, &TraceEvent::WarmUpOver);
    }

    /// Resets the measures of all parts.
    fn measure_anew(&mut self) {
        self.measured_since = self.now;
        for site in &mut self.sites {
            site.occupancy.reset(self.now);
            site.imaging.reset_measures(self.now);
            site.lines.reset_measures(self.now);
            site.waiting_for_line.reset(self.now);
            site.running.reset(self.now);
        }
        self.telephony.reset_measures(self.now);
        self.faxes.reset_measures(self.now);
        self.faults.reset_measures(self.now);
        self.outages.reset_measures(self.now);
        self.lans.reset_measures(self.now);
    }

    fn finish(mut self) -> Finished<O> {
        self.last_verdicts();
        let waiting = self.faxes.iter().filter(|job| job.outcome.is_none());
        for id in waiting.map(|job| job.id).collect::<Vec<_>>() {
            self.charge_backlog(id);
        }
        let in_flight: Vec<_> = self
            .faxes
            .iter()
            .filter(|job| job.outcome.is_none() && job.counted)
            .map(|job| {
                (
                    faxes::ledger::settlement(job),
                    faxes::ledger::reckoning(job, self.now, self.scenario.late_after),
                )
            })
            .collect();
        assert_eq!(
            in_flight.len() as u64,
            self.faxes.census().ledger().in_flight,
            "in flight is what is left"
        );
        for (settlement, reckoning) in in_flight {
            self.observer.see(self.now, &TraceEvent::Settled(settlement));
            self.observer.reckon(self.now, &settlement, &reckoning);
        }
        let left: Vec<_> = self.faxes.iter().map(|job| (job.id, job.arrived)).collect();
        for (job, arrived) in left {
            self.without_result(job, self.now.since(arrived));
        }
        self.faxes.census().ledger().audit();
        let faults = self.faults.streams();
        for stream in self.faxes.streams().chain(faults).chain(self.steps.streams()) {
            stream.fold_into(&mut self.digest);
        }
        let parts = measures::PartMeasures::read(&self);
        Finished {
            observer: self.observer,
            ledger: *self.faxes.census().ledger(),
            digest: self.digest,
            events: self.events,
            parts,
        }
    }
}

/// The logic of one of a scenario's servers, or of its queue, before anything has happened. Not for an ideal pool.
pub(crate) fn logic(scenario: &Scenario, server: ServerId) -> Logic {
    let rules = scenario.rules_of(scenario.rules).expect("rules that were checked");
    let setups = servers::site::setups(scenario, &rules, &Peers::new(scenario));
    nodes(scenario, &rules, &setups).swap_remove(server.index())
}

/// How the pages of calls between this server and this facsimile are coded.
pub(crate) fn coding_between(
    scenario: &Scenario,
    server: ServerId,
    facsimile: FacsimileId,
) -> Coding {
    let server = servers::site::capabilities_of_server(&scenario.servers[server.index()]);
    let facsimile = servers::site::capabilities(&scenario.facsimiles[facsimile.index()]);
    negotiate(server, facsimile).coding
}

/// The logic of a scenario's servers, and of its queue where the rules have one.
fn nodes(scenario: &Scenario, rules: &Rules, setups: &[ServerSetup]) -> Vec<Logic> {
    let homes: Vec<_> = scenario.terminals.iter().map(|terminal| terminal.servers[0]).collect();
    rules.nodes(&ClusterLayout::new(setups, &homes))
}
