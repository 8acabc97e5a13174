//! One simulation run: connects the protocol nodes (the state machine on each server), the network
//! models and the event engine.
//!
//! A run has five subsystems that own their state: `telephony` (the PSTN and its calls),
//! `lans` (LAN transfers), `faxes` (jobs and their outcomes), `faults` and `servers`. Each server
//! is a `station` (a node plus its resources), whose effects update the other subsystems.
//! The cost of handling an event does not depend on the size of the rest of the network.
//!
//! Work within one subsystem is a method of that subsystem, which gets the clock and the event
//! queue through a `Context`. Work that spans subsystems or notifies the observer is a method of
//! `Core`, the run with the type of its observer erased. Measurement works on the views in `accounts`.
//!
//! A job is one fax, and a facsimile is a remote fax machine.
//!
//! The simulation owns the event queue and does no I/O. Work that an event triggers at the same
//! instant is queued as `FollowUp`s and run in order, so that one node's step does not start in the
//! middle of another's.
//!
//! Start with `send_path`, which follows an outgoing fax from submission to result, and `fault_path`, which
//! follows a fault from failure to repair.

#![expect(clippy::inline_always, reason = "on the path of every fax; see benches/README.md")]

pub(crate) mod accounts;
mod call_loads;
mod connections;
mod context;
mod fault_path;
mod faults;
pub(crate) mod faxes;
pub(crate) mod handle;
mod lans;
mod limits;
pub(crate) mod metrics;
mod observer;
mod reachability;
mod recorder;
mod routes;
mod send_path;
mod server_choice;
mod servers;
mod state_summary;
mod telephony;
#[cfg(test)]
mod tests;

pub use crate::record::events::MessageFault;
pub(crate) use accounts::ledger::Ledger;
pub(crate) use faults::access::{Access, TrunkAccess};
pub(crate) use faults::reactions::{ReactionReplay, Reactions};
pub use faxes::jobs::{Direction, Outcome};
pub(crate) use handle::Simulation;
pub use limits::RunStopped;
pub use metrics::MetricsCollector;
pub(crate) use metrics::batches::results_in_batches;
pub(crate) use metrics::harm::classify_harm;
pub(crate) use metrics::inspection::{JobFacts, ServerLoad};
pub(crate) use metrics::state_recorder::MAX_DRAWN_SERVERS;
pub(crate) use metrics::time_series::{results_with_state_history, results_with_time_series};
pub(crate) use metrics::timeline::TimelineRecorder;
pub(crate) use metrics::waits::WaitFacts;
pub(crate) use metrics::windows::{
    Checkpoints, measure_probes, measure_with_checkpoints, run_with_probes,
};
pub(crate) use metrics::{medium_label, takeover_cause_label};
pub(crate) use reachability::{Served, ServiceModel, is_service_down};
pub(crate) use state_summary::StateSummary;

pub(crate) use observer::Step;
pub use observer::{
    CallParties, Departure, DialAttempt, DialOutcome, FinishedCall, Observer, Settlement, Takeover,
    TraceEvent,
};

use self::faxes::client_outages;
use self::telephony::caller_protection::LineGroup;
use crate::base::engine::{Digest, DigestLevel, RandomStreams};
use crate::base::ids::{ClientId, FacsimileId, JobId, LanId, ServerId, TrunkId};
use crate::base::units::{Span, Time};
use crate::models::network::facsimile::{Coding, negotiate};
use crate::models::network::lan::LanEvent;
use crate::node::systems::{DynNode, Policy};
use crate::protocol::{ClusterLayout, Input, ServerSetup, Timer};
use crate::record::Results;
use crate::record::events::Annotation;
use crate::record::window::Window;
use crate::scenario::{PeerTopology, Scenario};
use accounts::backlog::Backlogs;
use accounts::outage_book::OutageBook;
use context::{Context, RunStage};
use faults::detection::Detection;
use faults::drain::{DrainStage, schedule_drains};
use faults::outages::Outages;
use faults::{Faults, schedule_background_traffic};
use faxes::Faxes;
use faxes::reading::schedule_poll;
use lans::Lans;
use lans::failure_detector::HeartbeatScheduler;
use metrics::service::ServiceTracker;
use recorder::Reporting;
use servers::Servers;
use servers::events::StepState;
use telephony::Telephony;

/// An entry in the event queue. Holds only IDs.
#[derive(Clone, Copy, Debug)]
enum SimEvent {
    /// The next batch of jobs arrives from a traffic source.
    Arrival { source: u32 },
    /// A further job of a batch with `batch-spacing` arrives.
    SpacedArrival { source: u32 },
    /// A wake-up requested by the LAN model.
    Lan(LanEvent),
    /// The background traffic on a LAN enters its next stage.
    BackgroundTraffic { lan: LanId, stage: u32 },
    /// The current stage of a call ends.
    CallStep { call: u32 },
    /// A line's turnaround before or after a call ends.
    TurnaroundEnds { turnaround: u32 },
    /// A fax whose retry is due has not been dialled, and so stops holding its number.
    HoldEnds { server: ServerId, job: JobId },
    /// The sender of a page times out waiting for its confirmation.
    ConfirmationTimeout { call: u32 },
    /// Image processing finishes a document.
    ImagingDone { server: ServerId },
    /// A diagnosis, in which a server checks the state of its own resources, finishes.
    DiagnosisDone { server: ServerId, diagnosis: u32 },
    /// A server's timer expires.
    Timer { server: ServerId, timer: Timer },
    /// A client requests the image of a received fax.
    Read { job: JobId },
    /// A client polls for received faxes.
    Poll { client: ClientId },
    /// A facsimile redials.
    Redial { job: JobId },
    /// A facsimile's call reaches the site.
    Ring { job: JobId },
    /// The send window of postponed faxes opens.
    SendWindowOpens,
    /// A facsimile is switched on or off on its daily schedule.
    FacsimileToggle { facsimile: FacsimileId },
    /// A background call, such as a voice call, arrives at a trunk.
    BackgroundCall { trunk: TrunkId },
    /// A background call ends.
    BackgroundCallEnd { trunk: TrunkId },
    /// A trunk's limit on new calls admits one again.
    TrunkAdmitsCalls { trunk: TrunkId },
    /// A call reaches the time limit of its trunk.
    CallTimeLimit { call: u32 },
    /// A job passes its expiry time.
    Overdue { job: JobId },
    /// The next heartbeats of one or more servers are due.
    HeartbeatsDue,
    /// A heartbeat reaches a group of peers that receive it together (see
    /// `lans::failure_detector`).
    HeartbeatReceived { group: u32 },
    /// A group of peers times out waiting for a heartbeat.
    HeartbeatMissed,
    /// A server's state announcement reaches some of its peers.
    AnnouncementReceived { announcement: u32 },
    /// A short message, for which another transfer waits, has been transmitted.
    Transmitted { transfer: u32 },
    /// The receiver of a transfer finishes writing the document to disk, or resumes after a pause
    /// that held up the delivery.
    TransferWritten { transfer: u32 },
    /// A server gives up a handover that a passive server has not answered.
    HandoverTimeout { from: ServerId, to: ServerId, job: JobId },
    /// A delayed or duplicated message arrives outside its session.
    DelayedMessage { message: u32 },
    /// A part (a component such as a server, a disk or a LAN) fails.
    Fault { fault: u32 },
    /// A part is repaired.
    Repair { fault: u32 },
    /// A server that `fault` has paused (frozen) resumes.
    PauseEnd { fault: u32 },
    /// A server refers clients to its peers because their faxes do not fit on its disk.
    ReferClients { server: ServerId },
    /// A drain, which takes a server out of service gracefully, reaches `stage`.
    Drain { drain: u32, stage: DrainStage },
    /// A standby is ready, or a failure is noticed.
    ReactionDue,
    /// The health check of a load balancer may reach its verdict on a failed server.
    HealthVerdictDue,
    /// A server samples its incoming load.
    ReviewCallerReserve(ServerId),
    /// The same for the channels of a trunk.
    ReviewTrunkReserve(TrunkId),
    /// Repaired clients take up their work.
    ClientsResume,
    /// The warm-up period ends.
    WarmUpOver,
}

/// Deferred work that runs at the same instant as the event that caused it.
#[derive(Clone, Copy, Debug)]
enum FollowUp {
    /// A server's node handles an input.
    Step(ServerId, Input),
    /// The transfer or heartbeat that the LAN model identifies by this token has reached its
    /// receiver.
    Arrived(u32),
    /// The LAN model has transmitted this transfer, for which another one waits.
    Transmitted(u32),
    /// A LAN has become congested (`true`) or clear (`false`).
    Congestion(LanId, bool),
    /// Disk space has become free on a server.
    SpaceFreed(ServerId),
    /// A client submits a document again.
    Resubmit(JobId),
    /// A restarted or resumed server has caught up with its journal (its durable log). The jobs
    /// that the journal may mention no longer need to be kept in memory.
    JournalReplayed(ServerId),
    /// A server may dial the next fax queued for a destination.
    DestinationFree(ServerId, FacsimileId),
    /// A server dials a fax that is waiting for a line, so that it can join a batch.
    DialOutOfTurn(ServerId, JobId),
    /// A server that reorders its dials has handled the end of the job's call.
    DialAfterCall(ServerId, JobId),
    /// A fax that holds its number may have no retry any more.
    ReviewHold(ServerId, JobId),
    /// A server's node learns of an idle line.
    OfferLine(ServerId),
    /// The faxes that wait at a server, or at another of its trunk pool, may be able to dial.
    AssignLines(ServerId),
    /// A server may still have an idle line and a fax for it once all other follow-ups have run.
    ReviewLines(ServerId),
    /// A client may be waiting to upload to a server that it would no longer choose.
    RedirectSubmissions,
    /// The fault with this index crashes a server in the middle of a node's step.
    Crash(u32),
    /// An outage has started or ended, which may concern routes, clients, standbys and health checks.
    ReviewRedundancy,
}

/// A run with the type of its observer erased. The simulator's logic is written on this type, so
/// that it is compiled once for all observers.
type Core<'s, 'o> = RunState<'s, dyn Observer + 'o>;

/// The state of a run. A reference to it coerces to a reference to a [`Core`].
pub(crate) struct RunState<'s, O: ?Sized> {
    context: Context<'s>,
    /// The time limit passed to the latest [`Simulation::advance`].
    time_limit: Time,
    servers: Servers<'s>,
    step_state: StepState,
    limits: limits::RunLimits,
    lans: Lans,
    telephony: Telephony,
    faxes: Faxes,
    faults: Faults,
    outages: Outages,
    detection: Detection<'s>,
    service: ServiceTracker<'s>,
    backlogs: Backlogs,
    outage_book: OutageBook,
    /// The number of events handled, excluding [`SimEvent::HeartbeatsDue`].
    event_count: u64,
    /// The start of the current measurement period.
    measured_since: Time,
    /// Later arrivals are dropped. Only a run that continues beyond its end has such a limit.
    traffic_until: Time,
    /// The same for faults and drains.
    faults_until: Time,
    reporting: Reporting,
    state_recorder: Option<Box<metrics::state_recorder::StateRecorder>>,
    observer: O,
}

/// The result of a completed run.
pub struct FinishedRun<O> {
    /// The run's observer.
    pub(crate) observer: O,
    /// Job counts by outcome.
    #[doc(hidden)]
    pub ledger: Ledger,
    /// The run's digest, a fingerprint for comparing runs.
    #[doc(hidden)]
    pub digest: Digest,
    /// The number of events handled, excluding those that only send heartbeats.
    #[doc(hidden)]
    pub events: u64,
    /// The utilisation and availability of the servers, LANs, bridges and trunks.
    pub(crate) parts: metrics::ResourceMetrics,
}

impl FinishedRun<()> {
    fn with_observer<O>(self, observer: O) -> FinishedRun<O> {
        let Self { observer: (), ledger, digest, events, parts } = self;
        FinishedRun { observer, ledger, digest, events, parts }
    }
}

/// Runs `scenario` and collects metrics. Faxes that are unfinished at its end are followed until they have
/// an outcome. `observer` receives the events; pass `&mut ()` to ignore them. Fails if `progress` cancels the run, or if the run exceeds a limit.
pub fn try_run(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Result<FinishedRun<MetricsCollector>, RunStopped> {
    let mut simulation = Simulation::measured(scenario, observer);
    let core = simulation.core_mut();
    core.run_to_end(progress)?;
    core.finish_measured(progress)
}

/// Returns the results of the first instant of a run, which name all its metrics.
pub(crate) fn initial_results(scenario: &Scenario) -> Result<Results, RunStopped> {
    let length = Span::from_nanos(1);
    results_without_following(&Scenario { length, warm_up: Span::ZERO, ..scenario.clone() })
}

fn results_without_following(scenario: &Scenario) -> Result<Results, RunStopped> {
    let mut simulation = Simulation::measured(scenario, ());
    let core = simulation.core_mut();
    core.run_to_end(&mut |_| true)?;
    let finished = core.finish();
    Ok(finished.with_observer(core.take_collector()).results(scenario))
}

/// Like [`try_run`], but returns `None` instead of the reason.
pub fn run(
    scenario: &Scenario,
    observer: &mut dyn Observer,
    progress: Progress,
) -> Option<FinishedRun<MetricsCollector>> {
    try_run(scenario, observer, progress).ok()
}

/// A callback that is periodically given the simulated time. If it returns `false`, the run is
/// cancelled.
pub type Progress<'a> = &'a mut dyn FnMut(Time) -> bool;

/// The number of events, including heartbeat events, from one progress callback to the next.
const EVENTS_PER_PROGRESS_CHECK: u64 = 4_096;
/// The same for audits, which take time in proportion to the backlog.
const EVENTS_PER_AUDIT: u64 = 16 * EVENTS_PER_PROGRESS_CHECK;

impl<'s, O: Observer> Simulation<'s, O> {
    /// Creates a simulation of `scenario` at time zero.
    pub fn new(scenario: &'s Scenario, observer: O) -> Self {
        Self::start(scenario, &scenario.configured_policy(), None, observer)
    }

    /// Like [`Self::new`], but the run also collects metrics.
    fn measured(scenario: &'s Scenario, observer: O) -> Self {
        let collector = Box::new(MetricsCollector::new(scenario));
        Self::start(scenario, &scenario.configured_policy(), Some(collector), observer)
    }

    fn start(
        scenario: &'s Scenario,
        policy: &Policy,
        collector: Option<Box<MetricsCollector>>,
        observer: O,
    ) -> Self {
        let streams = RandomStreams::new(scenario.seed, 0);
        let (servers, heartbeats) = build_servers(scenario, policy);
        let context = Context::new(scenario, policy.assumptions());
        let backlogs = Backlogs::new(&servers, &context);
        let state = RunState {
            context,
            time_limit: Time::ZERO,
            step_state: StepState::new(scenario, policy, &streams, observer.follows_steps()),
            limits: limits::RunLimits::default(),
            lans: Lans::new(scenario, &servers, heartbeats),
            telephony: Telephony::new(scenario, servers.len(), &streams),
            faxes: Faxes::new(scenario, &streams),
            faults: Faults::new(scenario, &streams),
            outages: Outages::default(),
            detection: Detection::new(scenario),
            service: ServiceTracker::new(),
            backlogs,
            outage_book: OutageBook::new(scenario),
            event_count: 0,
            measured_since: Time::ZERO,
            traffic_until: Time::MAX,
            faults_until: Time::MAX,
            servers,
            reporting: Reporting {
                collector,
                is_observed: !observer.ignores_everything(),
                hides_traffic: false,
                length: scenario.length,
            },
            state_recorder: None,
            observer,
        };
        let mut simulation = Self { state };
        simulation.core_mut().start();
        simulation
    }

    fn core(&self) -> &Core<'s, '_> {
        &self.state
    }

    fn core_mut(&mut self) -> &mut Core<'s, '_> {
        &mut self.state
    }

    /// Runs for the length of the scenario, calling `progress` periodically. Fails if `progress`
    /// cancels the run, or if it exceeds a limit.
    pub fn run(mut self, progress: Progress) -> Result<FinishedRun<O>, RunStopped> {
        self.core_mut().run_to_end(progress)?;
        Ok(self.core_mut().finish().with_observer(self.state.observer))
    }

    /// Like [`Self::run`], but follows the unfinished faxes, and reports everything that happens meanwhile.
    pub(crate) fn run_and_follow(mut self, progress: Progress) -> Result<(), RunStopped> {
        let core = self.core_mut();
        core.run_to_end(progress)?;
        core.end_measurement();
        metrics::aftermath::follow(core, None, progress)?;
        core.accounts().close();
        Ok(())
    }

    /// Handles the next event and all the work it triggers at the same instant. Returns `false` if
    /// no event is due by `end`, or if the run has exceeded a limit (see `check_limits`).
    pub fn advance(&mut self, end: Time) -> bool {
        self.core_mut().step(end)
    }

    /// Lets no fax arrive and no fault begin after `end`, so that the run can come to rest.
    pub(crate) const fn end_traffic_and_faults_at(&mut self, end: Time) {
        (self.state.traffic_until, self.state.faults_until) = (end, end);
    }

    /// Fails if the run has stopped at a limit.
    pub(crate) fn check_limits(&self) -> Result<(), RunStopped> {
        self.state.limits.check()
    }

    /// Settles the jobs that are lost for good, as the end of a run does.
    pub(crate) fn settle_lost_jobs(&mut self) {
        self.core_mut().accounts().settle_lost_jobs();
    }

    /// Checks the accounting invariants: all bytes stored at `servers` are accounted for, each of their
    /// reserved lines has a reservation, and the job counts add up. (That a line carries at most one call is
    /// asserted whenever it is seized or released.)
    ///
    /// # Panics
    ///
    /// Panics if an invariant is violated.
    pub(crate) fn audit(&self, servers: &[ServerId]) {
        for &server in servers {
            self.state.servers[server].audit();
        }
        self.state.faxes.stats().ledger().audit();
    }
}

impl Core<'_, '_> {
    /// Schedules the first events and starts the nodes.
    fn start(&mut self) {
        let scenario = self.context.scenario;
        schedule_background_traffic(&mut self.context);
        self.faults.schedule(&mut self.context, &self.servers);
        schedule_drains(&mut self.context);
        self.schedule_facsimile_hours();
        self.telephony.start_background_calls(&mut self.context);
        self.faxes.start_traffic(&mut self.context);
        for client in 0..scenario.clients.len() {
            schedule_poll(&mut self.context, client.into());
        }
        if scenario.warm_up > Span::ZERO {
            self.context.queue.push(Time::ZERO + scenario.warm_up, SimEvent::WarmUpOver);
        }
        // Nodes get the same input at their first start as after a restart.
        for server in self.servers.ids() {
            self.context.enqueue_input(server, Input::Restarted);
        }
        self.servers.park_standbys(&mut self.context);
        if self.context.keeps_lines_for_callers {
            self.telephony.protect_callers_of_trunks(self.context.scenario);
        }
        if reachability::has_unusable_path(scenario) {
            self.update_service_state();
        }
        self.run_follow_ups();
        for server in self.servers.ids() {
            self.warn_dispatcher_if_slow(server);
        }
    }

    fn run_to_end(&mut self, progress: Progress) -> Result<(), RunStopped> {
        self.run_until(Time::ZERO + self.context.scenario.length, progress)
    }

    /// Runs up to and including `end`.
    fn run_until(&mut self, end: Time, progress: Progress) -> Result<(), RunStopped> {
        let mut handled = 0_u64;
        while self.step(end) {
            handled += 1;
            if handled.is_multiple_of(EVENTS_PER_PROGRESS_CHECK) {
                if handled.is_multiple_of(EVENTS_PER_AUDIT) {
                    self.audit();
                }
                if !progress(self.context.now) {
                    return Err(RunStopped::Cancelled);
                }
            }
        }
        self.limits.check()?;
        self.context.now = end;
        self.record_service_so_far();
        self.outage_book.record_backlog_so_far(end);
        self.audit();
        Ok(())
    }

    /// Like [`Simulation::advance`], but leaves an exceeded limit to the caller.
    fn step(&mut self, end: Time) -> bool {
        self.time_limit = end;
        if self.limits.is_exceeded() || !self.handle_next_event(end) {
            return false;
        }
        if !self.context.follow_ups.is_empty() || self.faxes.has_unreferenced() {
            self.run_follow_ups();
        }
        if self.reporting.is_observed && !self.reporting.hides_traffic {
            self.observer.after_event(self.context.now, self.event_count, &self.context.digest);
            if self.state_recorder.is_some() {
                self.sample_state();
            }
        }
        true
    }

    /// Handles the next event without its follow-ups. Returns `false` if no event is due by `end`.
    fn handle_next_event(&mut self, end: Time) -> bool {
        let Some((now, event)) = self.context.queue.pop_until(end) else { return false };
        self.context.now = now;
        // The number of heartbeat events depends on the observer, because the heartbeats of an idle
        // period are merged for some observers. These events are therefore neither counted nor
        // included in the digest.
        if !matches!(event, SimEvent::HeartbeatsDue) {
            self.context.digest.fold(DigestLevel::Timing, now.as_nanos());
            self.event_count += 1;
        }
        self.handle_event(event);
        true
    }

    fn handle_event(&mut self, event: SimEvent) {
        match event {
            SimEvent::Arrival { .. } | SimEvent::BackgroundCall { .. }
                if self.context.now > self.traffic_until => {}
            SimEvent::Fault { .. } if self.context.now > self.faults_until => {}
            SimEvent::Drain { drain, .. }
                if self.context.scenario.drains[drain as usize].at > self.faults_until => {}
            SimEvent::Arrival { source } => self.on_source_arrival(source),
            SimEvent::SpacedArrival { source } => self.generate_document(source),
            SimEvent::Lan(event) => {
                self.lans.with_lan_model(&mut self.context, |lans, now, sink| {
                    lans.handle(now, event, sink);
                });
            }
            SimEvent::BackgroundTraffic { lan, stage } => {
                self.lans.on_background_traffic(&mut self.context, lan, stage);
            }
            SimEvent::CallStep { call } => self.on_call_step(call),
            SimEvent::TurnaroundEnds { turnaround } => self.on_turnaround_ended(turnaround),
            SimEvent::HoldEnds { server, job } => self.on_hold_timeout(server, job),
            SimEvent::ConfirmationTimeout { call } => self.on_confirmation_timeout(call),
            SimEvent::ImagingDone { server } => self.on_imaging_done(server),
            SimEvent::DiagnosisDone { server, diagnosis } => {
                self.on_diagnosis_done(server, diagnosis);
            }
            SimEvent::Timer { server, timer } => self.on_timer_elapsed(server, timer),
            SimEvent::Read { job } => self.request_image(job),
            SimEvent::Poll { client } => self.poll_for_documents(client),
            SimEvent::Redial { job } => self.dial_from_facsimile(job),
            SimEvent::Ring { job } => self.ring_at_site(job),
            SimEvent::SendWindowOpens => self.on_send_window_open(),
            SimEvent::FacsimileToggle { facsimile } => self.on_facsimile_toggle(facsimile),
            SimEvent::BackgroundCall { trunk } => {
                if let Some(outcome) = self.telephony.on_background_call(&mut self.context, trunk) {
                    self.emit_annotation(outcome);
                }
            }
            SimEvent::BackgroundCallEnd { trunk } => self.on_background_call_end(trunk),
            SimEvent::TrunkAdmitsCalls { trunk } => {
                self.telephony.review_call_rate(&mut self.context, trunk);
            }
            SimEvent::CallTimeLimit { call } => self.on_call_time_limit(call),
            SimEvent::Overdue { job } => self.on_client_expiry(job),
            SimEvent::HeartbeatsDue => self.on_heartbeats_due(),
            SimEvent::HeartbeatReceived { group } => self.on_group_heartbeat(group as usize),
            SimEvent::HeartbeatMissed => self.on_group_timeout(),
            SimEvent::AnnouncementReceived { announcement } => {
                self.deliver_announcement(announcement);
            }
            SimEvent::Transmitted { transfer } => self.on_transmitted(transfer),
            SimEvent::TransferWritten { transfer } => self.complete_transfer(transfer),
            SimEvent::DelayedMessage { message } => self.deliver_delayed_message(message),
            SimEvent::Fault { fault } => self.on_fault(fault),
            SimEvent::Repair { fault } => self.on_repair_done(fault),
            SimEvent::PauseEnd { fault } => self.on_pause_end(fault),
            SimEvent::ReferClients { server } => self.refer_clients(server),
            SimEvent::Drain { drain, stage } => self.on_drain_stage(drain, stage),
            SimEvent::HandoverTimeout { from, to, job } => self.on_handover_timeout(from, to, job),
            SimEvent::ReactionDue => self.review_redundancy(),
            SimEvent::HealthVerdictDue => self.run_health_checks(),
            SimEvent::ReviewCallerReserve(server) => {
                self.review_caller_reserve(LineGroup::Server(server));
            }
            SimEvent::ReviewTrunkReserve(trunk) => {
                self.review_caller_reserve(LineGroup::Trunk(trunk));
            }
            SimEvent::ClientsResume => client_outages::resume(self),
            SimEvent::WarmUpOver => self.on_warm_up_over(),
        }
    }

    /// Runs all follow-ups of the current instant, then removes the jobs that are no longer
    /// referenced.
    fn run_follow_ups(&mut self) {
        loop {
            while let Some(follow_up) = self.context.follow_ups.front() {
                // Steps are by far the most frequent, and are read in place to save a copy.
                if let FollowUp::Step(server, input) = *follow_up {
                    self.context.follow_ups.pop_front();
                    self.step_node_with(server, &input);
                } else {
                    let follow_up = *follow_up;
                    self.context.follow_ups.pop_front();
                    self.run_follow_up(&follow_up);
                }
            }
            if !self.faxes.has_unreferenced() {
                return;
            }
            self.accounts().remove_unreferenced_jobs();
        }
    }

    #[inline(always)]
    fn run_follow_up(&mut self, follow_up: &FollowUp) {
        match *follow_up {
            FollowUp::Step(server, ref input) => self.step_node_with(server, input),
            FollowUp::Arrived(token) => match HeartbeatScheduler::group_for_token(token) {
                Some(group) => self.on_group_heartbeat(group),
                None => self.on_transfer_arrived(token),
            },
            FollowUp::Transmitted(token) => self.on_transmitted(token),
            FollowUp::Congestion(lan, congested) => {
                self.emit_annotation(Annotation::Congestion(lan, self.is_congested_by_load(lan)));
                self.lans.on_congestion_changed(&mut self.context, lan, congested);
            }
            FollowUp::SpaceFreed(server) => self.on_space_freed(server),
            FollowUp::Resubmit(job) => self.resubmit_if_needed(job),
            FollowUp::JournalReplayed(server) if !self.servers[server].is_up() => {}
            FollowUp::JournalReplayed(server) => self.unpin_journal_jobs(server),
            FollowUp::ReviewRedundancy => self.review_redundancy(),
            FollowUp::Crash(fault) => self.on_fault(fault),
            FollowUp::DestinationFree(server, to) => self.on_destination_free(server, to),
            FollowUp::DialOutOfTurn(server, job) => self.dial_out_of_turn(server, job),
            FollowUp::DialAfterCall(server, job) => self.dial_after_call(server, job),
            FollowUp::ReviewHold(server, job) => self.release_hold_without_retry(server, job),
            FollowUp::OfferLine(server) => self.deliver_line_offer(server),
            FollowUp::AssignLines(server) => self.assign_lines(server),
            FollowUp::ReviewLines(server) => self.review_lines(server),
            FollowUp::RedirectSubmissions => self.redirect_queued_submissions(),
        }
    }

    /// Like [`Simulation::audit`], for all servers.
    fn audit(&self) {
        self.servers.audit();
        self.faxes.stats().ledger().audit();
    }

    fn on_warm_up_over(&mut self) {
        self.reset_all_metrics();
        self.emit(&TraceEvent::WarmUpOver);
    }

    fn reset_all_metrics(&mut self) {
        self.measured_since = self.context.now;
        self.servers.reset_metrics(self.context.now);
        self.telephony.reset_metrics(self.context.now);
        self.faxes.reset_metrics(self.context.now);
        self.faults.reset_metrics(self.context.now);
        self.outages.reset_metrics(self.context.now);
        self.lans.reset_metrics(self.context.now);
        self.service.reset(self.context.now);
    }

    /// Ends the run where it is.
    fn finish(&mut self) -> FinishedRun<()> {
        let finished = self.end_measurement();
        self.close(finished)
    }

    /// Ends a run that has reached its length, once its unfinished faxes have been followed. See
    /// [`metrics::aftermath::follow`] for `outage`.
    fn follow_and_finish(
        &mut self,
        outage: Option<Window>,
        progress: Progress,
    ) -> Result<FinishedRun<()>, RunStopped> {
        let finished = self.end_measurement();
        self.reporting.hides_traffic = true;
        metrics::aftermath::follow(self, outage, progress)?;
        Ok(self.close(finished))
    }

    /// Reports the faxes that are left, and completes `finished` with their outcomes.
    fn close(&mut self, mut finished: FinishedRun<()>) -> FinishedRun<()> {
        finished.ledger = self.accounts().close();
        finished.parts.add_outages(self);
        finished
    }

    /// Ends a run that [`Simulation::measured`] created.
    fn finish_measured(
        &mut self,
        progress: Progress,
    ) -> Result<FinishedRun<MetricsCollector>, RunStopped> {
        let finished = self.follow_and_finish(None, progress)?;
        Ok(finished.with_observer(self.take_collector()))
    }

    fn take_collector(&mut self) -> MetricsCollector {
        *self.reporting.collector.take().expect("the run collects metrics")
    }

    /// Settles the jobs that are lost for good, and returns all that is measured over the length of the run.
    fn end_measurement(&mut self) -> FinishedRun<()> {
        self.accounts().settle_lost_jobs();
        client_outages::count_held_faxes(self);
        let in_flight = metrics::aftermath::in_flight(self).map(accounts::ledger::settlement);
        for job in in_flight.collect::<Vec<_>>() {
            self.emit_annotation(Annotation::InFlightAtEnd(job));
        }
        self.context.stage = RunStage::Closing;
        let mut digest = self.context.digest;
        let fault_streams = self.faults.streams();
        for stream in
            self.faxes.traffic_streams().chain(fault_streams).chain(self.step_state.used_streams())
        {
            stream.fold_into(&mut digest);
        }
        FinishedRun {
            observer: (),
            ledger: *self.faxes.stats().ledger(),
            digest,
            events: self.event_count,
            parts: metrics::ResourceMetrics::read(self),
        }
    }
}

/// Builds the servers with their nodes, and the scheduler of their heartbeats.
fn build_servers<'s>(scenario: &'s Scenario, policy: &Policy) -> (Servers<'s>, HeartbeatScheduler) {
    let peers = PeerTopology::new(scenario);
    let setups = servers::host::node_setups(scenario, policy, &peers);
    let nodes = build_nodes(scenario, policy, &setups);
    // Heartbeats can be batched only if every server declares the heartbeat it would send.
    let are_heartbeats_predictable =
        nodes.iter().take(setups.len()).all(|node| node.heartbeat().is_some());
    let servers = Servers::new(scenario, policy, peers, &setups, nodes);
    let crate::protocol::Assumptions { heartbeat, queue_heartbeat, .. } = policy.assumptions();
    let queue = [scenario.queue_id()];
    let receivers =
        setups.iter().map(|setup| if heartbeat.is_some() { &*setup.peers } else { &queue[..] });
    let heartbeats = match heartbeat.or(queue_heartbeat) {
        Some(timing) if are_heartbeats_predictable => {
            HeartbeatScheduler::new(scenario, &servers, timing, receivers)
        }
        _ => HeartbeatScheduler::default(),
    };
    (servers, heartbeats)
}

/// Builds the initial protocol node of `server`, which may be the shared queue. Does not support
/// the ideal pool, where one dispatcher controls all servers.
pub(crate) fn build_node(scenario: &Scenario, server: ServerId) -> DynNode {
    let policy = scenario.configured_policy();
    let setups = servers::host::node_setups(scenario, &policy, &PeerTopology::new(scenario));
    build_nodes(scenario, &policy, &setups).swap_remove(server.index())
}

/// Returns the page encoding that `server` and `facsimile` negotiate.
pub(crate) fn negotiated_encoding(
    scenario: &Scenario,
    server: ServerId,
    facsimile: FacsimileId,
) -> Coding {
    let server = servers::host::server_capabilities(&scenario.servers[server.index()]);
    let facsimile = servers::host::facsimile_capabilities(&scenario.facsimiles[facsimile.index()]);
    negotiate(server, facsimile).coding
}

/// Builds the protocol nodes of all servers, and of the shared queue if the protocol has one.
fn build_nodes(scenario: &Scenario, policy: &Policy, setups: &[ServerSetup]) -> Vec<DynNode> {
    let home_servers: Vec<_> = scenario.clients.iter().map(|client| client.servers[0]).collect();
    let domains = scenario.disks_by_domain();
    let destination_lines: Vec<_> =
        scenario.facsimiles.iter().map(|facsimile| facsimile.lines).collect();
    let mut reprioritising: Vec<_> = setups.iter().map(|setup| setup.id).collect();
    reprioritising.retain(|&server| scenario.behaviour_of(server).retry_changes_priority);
    policy.nodes(&ClusterLayout {
        reprioritising: &reprioritising,
        domains: &domains,
        destination_lines: &destination_lines,
        ..ClusterLayout::new(setups, &home_servers)
    })
}
