//! Collects the metrics of a run as counters, histograms and time-weighted means, without storing
//! individual jobs.
//!
//! [`MetricsCollector`] observes the events. [`FinishedRun::results`] combines its counts with the
//! resource statistics in [`ResourceMetrics`].

pub(crate) mod aftermath;
pub(crate) mod batches;
mod blocking;
mod busy_hours;
mod endpoints;
pub(crate) mod harm;
mod health;
pub(crate) mod inspection;
mod on_time;
mod outcomes;
pub(crate) mod service;
mod service_history;
pub(crate) mod state_recorder;
mod takeovers;
pub(crate) mod time_series;
pub(crate) mod timeline;
pub(crate) mod waits;
pub(crate) mod windows;

use std::collections::{BTreeMap, BTreeSet};

use self::takeovers::TakeoverTally;
use super::faxes::jobs::{Direction, Outcome};
use super::observer::{Observer, Settlement, Takeover, TraceEvent};
use super::servers::custom_requests::BlindSpots;
use super::{Core, FinishedRun};
use crate::base::engine::{Digest, DigestLevel};
use crate::base::ids::{JobId, Part as FailingPart, ServerId};
use crate::base::units::{Bytes, Span, Time};
use crate::protocol::{Medium, Message, Part};
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::Annotation;
use crate::record::findings::{Downtime, HarmKind, RunFindings};
use crate::record::outage_account::OutageAccount;
use crate::record::service::ServiceRecord;
use crate::record::spans::{SpanSample, by_direction};
use crate::record::time_samples::TimeSamples;
use crate::record::window::Window;
use crate::record::{self, CallStats, Record, Results};
use crate::scenario::{LanSpec, Scenario};
use blocking::BlockingCounter;
use harm::HarmCounts;
use on_time::OnTimeCounter;
use outcomes::{FaxTotals, OutcomeCounter};
use std::sync::Arc;

/// `(requester, helper, part, medium)`: the server that asked for help, and the peer that took over
/// the fax. `part` is what the requester lacked, or `None` if the takeover only lowered the cost.
/// `medium` carried the transfer.
type TakeoverKey = (ServerId, ServerId, Option<Part>, Medium);

/// An observer that collects the metrics for a run's [`Record`].
#[derive(Debug)]
pub struct MetricsCollector {
    acceptable_wait: Span,
    outcomes: OutcomeCounter,
    duplicates: u64,
    on_time: OnTimeCounter,
    /// The time until a server has stored all pages of an incoming fax.
    stored_time: SpanSample,
    /// Faxes that were rejected, or failed because no line was idle and the queue was full.
    blocked: u64,
    /// Faxes whose client or caller found its server down while another server was up.
    stranded: u64,
    /// How long outgoing faxes waited for their first call.
    first_dial_wait: SpanSample,
    /// The number of outgoing faxes that had to wait for their first call.
    waited: u64,
    /// The number of outgoing faxes that waited longer than `acceptable_wait` for their first call,
    /// or ended without one.
    waited_too_long: u64,
    /// The time from a client's first request for an image until it received the image.
    reading_time: SpanSample,
    /// The time from a request for help until the helper had the whole fax.
    takeover_time: SpanSample,
    down_time: SpanSample,
    /// The time from a server's stop until a peer detected it.
    detection_time: SpanSample,
    takeovers: BTreeMap<TakeoverKey, u64>,
    /// The number of messages sent, indexed by [`Medium`].
    messages: [u64; 2],
    /// The number of faxes for which a server asked its peers for help.
    help_requests: u64,
    /// The number of messages that carried a request for help.
    help_request_messages: u64,
    heartbeats: u64,
    /// The number of second copies transferred to a peer.
    mirrored: u64,
    /// The number of times that no server could tell whether a fax had been delivered.
    in_doubt: u64,
    /// Faxes that were accepted although no peer held a second copy.
    accepted_with_one_copy: u64,
    not_submitted: u64,
    faxes_in_doubt: BTreeSet<JobId>,
    damaged: u64,
    /// Followed faxes that did not arrive.
    never_arrived: u64,
    /// The calls that each trunk has dropped.
    dropped_by_trunk: Vec<u64>,
    /// The finished calls that each trunk has carried.
    carried_by_trunk: Vec<u64>,
    /// The calls of each trunk's `other-traffic`.
    voice_by_trunk: Vec<record::VoiceCalls>,
    /// Submissions referred to a peer with free disk space.
    referred: u64,
    taken_over: TakeoverTally,
    /// Faxes whose client was told that the outcome is unknown.
    outcome_unknown: u64,
    /// Faxes taken over from a dead server.
    adopted: u64,
    servers: Vec<ServerCounts>,
    traffic: Vec<record::TrafficRecord>,
    harm: HarmCounts,
    blocking: BlockingCounter,
    /// Faxes that were delivered, or are stored on a server and waiting to be read.
    delivered_or_stored: u64,
    /// Faxes that have no outcome, but are [on schedule](Self::is_on_schedule).
    on_schedule: u64,
    /// Faxes that were offered before the measured outage, and that it made fail.
    earlier_failures: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct ServerCounts {
    /// Completed calls, indexed by direction: outgoing, then incoming.
    calls: [u64; 2],
    sent_for_peers: u64,
    pages: u64,
    not_answered: u64,
    help_requests: u64,
    /// The number of times that the server found no peer to take over a fax.
    no_helper: u64,
}

impl MetricsCollector {
    /// Creates an empty collector for a run of `scenario`.
    pub(crate) fn new(scenario: &Scenario) -> Self {
        Self::with_blocking_counter(BlockingCounter::new(scenario), scenario)
    }

    /// Returns an empty collector for another interval of the same run.
    pub(super) fn fresh(&self, scenario: &Scenario) -> Self {
        Self::with_blocking_counter(self.blocking.fresh(), scenario)
    }

    fn with_blocking_counter(blocking: BlockingCounter, scenario: &Scenario) -> Self {
        Self {
            blocking,
            acceptable_wait: scenario.acceptable_wait,
            outcomes: OutcomeCounter::new(scenario),
            duplicates: 0,
            on_time: OnTimeCounter::new(scenario),
            stored_time: SpanSample::default(),
            blocked: 0,
            stranded: 0,
            first_dial_wait: SpanSample::default(),
            waited: 0,
            waited_too_long: 0,
            reading_time: SpanSample::default(),
            takeover_time: SpanSample::default(),
            down_time: SpanSample::default(),
            detection_time: SpanSample::default(),
            takeovers: BTreeMap::new(),
            messages: [0; 2],
            help_requests: 0,
            help_request_messages: 0,
            heartbeats: 0,
            mirrored: 0,
            in_doubt: 0,
            accepted_with_one_copy: 0,
            not_submitted: 0,
            faxes_in_doubt: BTreeSet::new(),
            damaged: 0,
            never_arrived: 0,
            dropped_by_trunk: vec![0; scenario.trunks.len()],
            carried_by_trunk: vec![0; scenario.trunks.len()],
            voice_by_trunk: vec![record::VoiceCalls::default(); scenario.trunks.len()],
            referred: 0,
            taken_over: TakeoverTally::default(),
            outcome_unknown: 0,
            adopted: 0,
            servers: vec![ServerCounts::default(); scenario.hosts().len()],
            traffic: scenario
                .traffic
                .iter()
                .map(|source| empty_traffic_record(&source.name))
                .collect(),
            harm: HarmCounts::default(),
            delivered_or_stored: 0,
            on_schedule: 0,
            earlier_failures: 0,
        }
    }

    /// Saves the cost of the outcomes and times of each traffic source, which then have no values.
    fn ignore_sources(&mut self) {
        self.outcomes.ignore_sources();
        self.on_time.ignore_sources();
    }

    /// Restricts the on-time delivery metrics to jobs that become due between `from` and `until`.
    pub(super) fn set_interval(&mut self, from: Time, until: Time) {
        self.on_time.set_interval(from, until);
    }

    /// Counts a job only for the on-time delivery metrics, for example one still in flight at the
    /// end of the interval.
    pub(super) fn record_on_time_only(&mut self, now: Time, settlement: &Settlement) {
        self.on_time.add(now, settlement);
    }

    /// Counts a fax that does not arrive in the time of each stage that it has not reached, as if it got
    /// there when it is `given_up_at`.
    fn record_time_without_delivery(&mut self, job: &Settlement, given_up_at: Time) {
        let waited = given_up_at.since(job.arrived);
        self.never_arrived +=
            u64::from(job.direction == Direction::Outgoing || job.stored.is_none());
        self.outcomes.announce_duration(job.source, Span::ZERO);
        self.outcomes.add_delivery(job.direction, waited);
        if job.direction == Direction::Incoming && job.stored.is_none() {
            self.stored_time.record(waited);
        }
        if job.direction == Direction::Outgoing && job.dials == 0 {
            // Its settlement counts it among the faxes that have waited.
            self.record_wait(job.source, given_up_at.since(job.coded.unwrap_or(job.arrived)));
        }
        // The client of a fax that has failed at a server is told so, which has its own time.
        let has_expired_at_client = job.outcome == Some(Outcome::Rejected)
            && job.direction != Direction::Incoming
            && job.stored.is_none();
        if (job.outcome.is_none() || has_expired_at_client) && !job.has_result {
            self.outcomes.add_missing_result(job, waited);
        }
    }

    /// Returns whether an unfinished fax is not due yet, or is within the deadline of its source and has
    /// met no outage.
    #[cold]
    fn is_on_schedule(&self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) -> bool {
        let deadline = self.outcomes.limits.deadline(job.source).unwrap_or(Span::ZERO);
        let has_met_outage = breakdown.spent.on(Cause::Down) > Span::ZERO;
        now < breakdown.due || now < breakdown.due + deadline && !has_met_outage
    }

    #[inline(never)]
    fn record_first_dial(&mut self, source: u32, waited: Span) {
        self.record_wait(source, waited);
        self.waited_too_long += u64::from(waited > self.acceptable_wait);
        let has_waited = u64::from(waited > Span::ZERO);
        self.waited += has_waited;
        self.traffic[source as usize].waited += has_waited;
    }

    fn record_wait(&mut self, source: u32, waited: Span) {
        self.first_dial_wait.record(waited);
        let traffic = &mut self.traffic[source as usize];
        traffic.dialled += 1;
        traffic.wait_total += waited.as_secs_f64();
    }

    #[inline(never)]
    fn record_takeover(&mut self, takeover: &Takeover) {
        let key = (takeover.asker, takeover.helper, takeover.cause, takeover.way);
        *self.takeovers.entry(key).or_default() += 1;
        self.traffic[takeover.source as usize].takeovers += 1;
    }

    /// Resets the metrics that are not tied to a counted job.
    #[cold]
    #[inline(never)]
    fn discard_warm_up(&mut self) {
        self.down_time = SpanSample::default();
        self.detection_time = SpanSample::default();
        self.messages = [0; 2];
        self.help_request_messages = 0;
        self.heartbeats = 0;
        self.voice_by_trunk.fill(record::VoiceCalls::default());
    }

    /// Records the wait of an outgoing fax that was settled, or is still waiting, without having
    /// been dialled.
    fn record_never_dialled(&mut self, now: Time, settlement: &Settlement) {
        // `coded` is the time at which the document was ready to send.
        let waited = settlement.coded.map_or(Span::ZERO, |ready_at| now.since(ready_at));
        let has_ended_undialled = settlement.outcome.is_some();
        self.waited_too_long += u64::from(has_ended_undialled || waited > self.acceptable_wait);
        let has_waited = u64::from(waited > Span::ZERO);
        self.waited += has_waited;
        self.traffic[settlement.source as usize].waited += has_waited;
    }

    #[inline(never)]
    fn record_settlement(&mut self, now: Time, settlement: &Settlement) {
        self.on_time.add(now, settlement);
        if let (Direction::Incoming, Some(stored)) = (settlement.direction, settlement.stored) {
            self.stored_time.record(stored.since(settlement.arrived));
        }
        if settlement.direction == Direction::Outgoing && settlement.dials == 0 {
            self.record_never_dialled(now, settlement);
        }
        let traffic = &mut self.traffic[settlement.source as usize];
        traffic.delivered += u64::from(settlement.outcome == Some(Outcome::Delivered));
        traffic.blocked += u64::from(settlement.blocked);
        self.blocked += u64::from(settlement.blocked);
        self.stranded += u64::from(settlement.stranded);
        self.outcomes.add_settlement(now, settlement, || self.on_time.due_time(settlement));
    }
}

impl Observer for MetricsCollector {
    fn heartbeats(&mut self, _: Time, _: ServerId, peers: &[ServerId], repeats: u64) {
        self.heartbeats += peers.len() as u64 * repeats;
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        if job.outcome.is_none() && self.is_on_schedule(now, job, breakdown) {
            self.on_schedule += 1;
        }
        self.outcomes.add_causes(job, breakdown);
        let harm = self.harm.add(job, breakdown, self.outcomes.limits.of(job.source));
        if harm == Some(HarmKind::Late) {
            self.outcomes.add_late_fax(job);
        }
        self.taken_over.settle(job.job, job.direction);
        let is_stored = job.direction != Direction::Outgoing && job.stored.is_some();
        self.delivered_or_stored += u64::from(match job.outcome {
            Some(outcome) => outcome == Outcome::Delivered || job.is_only_unreadable,
            None => is_stored,
        });
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        match *annotation {
            Annotation::CallSummary { trunk: Some(trunk), is_continued: false, .. } => {
                self.carried_by_trunk[trunk.index()] += 1;
            }
            Annotation::TimedCall(_)
            | Annotation::CallSummary { .. }
            | Annotation::Turnaround(_)
            | Annotation::Backlog(_)
            | Annotation::Congestion(..)
            | Annotation::PeerCallOver(_)
            | Annotation::Call(..)
            | Annotation::Stored(..)
            | Annotation::Deleted(..)
            | Annotation::Noticed(..)
            | Annotation::V34Call(_) => {}
            Annotation::InDoubt(job) => _ = self.faxes_in_doubt.insert(job),
            Annotation::TimedFax { source, deferral } => {
                self.outcomes.announce_duration(source, deferral);
            }
            Annotation::InFlightAtEnd(ref job) => self.outcomes.add_in_flight(job),
            Annotation::NeverDelivered(ref job, until) => {
                self.record_time_without_delivery(job, until);
            }
            Annotation::VoiceCall(trunk, _) => self.voice_by_trunk[trunk.index()].carried += 1,
            Annotation::VoiceBlocked(trunk) => self.voice_by_trunk[trunk.index()].blocked += 1,
            Annotation::NotSubmitted => self.not_submitted += 1,
            Annotation::OneCopy(_) => self.accepted_with_one_copy += 1,
            Annotation::Damaged(_) => self.damaged += 1,
            Annotation::DroppedByTrunk(trunk) => self.dropped_by_trunk[trunk.index()] += 1,
            Annotation::Referred(_) => self.referred += 1,
            Annotation::TookOver(job, kind) => self.taken_over.add(job, kind),
            Annotation::Returned(job, server) => self.taken_over.withdraw(job, server),
            Annotation::Unanswered(ref call) => {
                self.blocking.record_unanswered(call);
                self.servers[call.dial.server.index()].not_answered += u64::from(call.has_rung);
            }
            Annotation::Duplicate { direction, is_result_only: is_result, failed_part, .. } => {
                self.harm.add_duplicate(direction, is_result, failed_part);
            }
        }
    }

    // Most events only add to a counter. The longer arms are not inlined, so that those need not
    // save any registers.
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::Departure(departure) => {
                self.messages[departure.way as usize] += 1;
                self.help_request_messages +=
                    u64::from(matches!(departure.message, Message::Notice { .. }));
            }
            TraceEvent::Offered { direction, source, counted: true, .. } => {
                self.outcomes.add_offer(direction, source);
                self.traffic[source as usize].offered += 1;
            }
            TraceEvent::Dialled(ref dial) => self.blocking.record_dial(now, dial),
            TraceEvent::FirstDialled { source, waited } => self.record_first_dial(source, waited),
            TraceEvent::Delivered(direction, span) => self.outcomes.add_delivery(direction, span),
            TraceEvent::Result(direction, span) => self.outcomes.add_result(direction, span),
            TraceEvent::NoResult(waited) => self.outcomes.add_wait_for_result(waited),
            TraceEvent::Shown(span) => self.reading_time.record(span),
            TraceEvent::Duplicated(_) => self.duplicates += 1,
            TraceEvent::Settled(ref settlement) => self.record_settlement(now, settlement),
            TraceEvent::Takeover(ref takeover) => self.record_takeover(takeover),
            TraceEvent::TakenOver(span) => self.takeover_time.record(span),
            TraceEvent::Asked { asker: requester, is_first, .. } => {
                self.servers[requester.index()].help_requests += 1;
                self.help_requests += u64::from(is_first);
            }
            TraceEvent::Unhelped { asker: requester, .. } => {
                self.servers[requester.index()].no_helper += 1;
            }
            TraceEvent::NotAnswered { server, .. } => {
                self.servers[server.index()].not_answered += 1;
            }
            TraceEvent::CallComplete { server, home, direction, pages } => {
                let is_for_peer = direction == Direction::Outgoing && server != home;
                let server = &mut self.servers[server.index()];
                server.sent_for_peers += u64::from(is_for_peer);
                server.calls[direction as usize] += 1;
                server.pages += u64::from(pages);
            }
            TraceEvent::Heartbeat { .. } => self.heartbeats += 1,
            TraceEvent::Mirrored { .. } => self.mirrored += 1,
            TraceEvent::InDoubt { .. } => self.in_doubt += 1,
            TraceEvent::GivenUp(_) => self.outcome_unknown += 1,
            TraceEvent::Adopted { .. } => self.adopted += 1,
            TraceEvent::RunsAgain { after, .. } => self.down_time.record(after),
            TraceEvent::Missed { after, .. } => self.detection_time.record(after),
            TraceEvent::WarmUpOver => self.discard_warm_up(),
            // These events appear in traces but affect no metric.
            TraceEvent::Offered { .. }
            | TraceEvent::TurnedAway { .. }
            | TraceEvent::CallBegins(_)
            | TraceEvent::CallEnds(_)
            | TraceEvent::CallOver(_)
            | TraceEvent::Elapsed { .. }
            | TraceEvent::CallBroken { .. }
            | TraceEvent::Confirmed { .. }
            | TraceEvent::Held { .. }
            | TraceEvent::HeldNoMore { .. }
            | TraceEvent::Accepted { .. }
            | TraceEvent::Reserved { .. }
            | TraceEvent::Released { .. }
            | TraceEvent::Moved { .. }
            | TraceEvent::TransferBroken { .. }
            | TraceEvent::Expired { .. }
            | TraceEvent::Disturbed { .. }
            | TraceEvent::Reach { .. }
            | TraceEvent::DrainBegins(_)
            | TraceEvent::DrainEnds(_)
            | TraceEvent::Drained(_)
            | TraceEvent::FaultBegins { .. }
            | TraceEvent::Paused(_)
            | TraceEvent::Resumed(_)
            | TraceEvent::GoesSlow(_)
            | TraceEvent::SlowNoMore(_)
            | TraceEvent::ClientMoved { .. }
            | TraceEvent::Switchover { .. }
            | TraceEvent::Repaired { .. } => {}
        }
    }
}

/// Utilisation and availability of the servers, LANs, bridges and trunks since the warm-up.
#[derive(Debug)]
pub(crate) struct ResourceMetrics {
    servers: Vec<ServerResourceMetrics>,
    lans: Vec<record::LanRecord>,
    bridges: Vec<record::BridgeRecord>,
    trunks: Vec<record::TrunkRecord>,
    /// The mean number of faxes in the system.
    in_system_mean: f64,
    system_empty_fraction: f64,
    /// The mean number of documents waiting for their first call.
    waiting_mean: f64,
    /// The mean number of parts under repair.
    under_repair_mean: f64,
    /// The mean number of servers up, followed by the fractions of time with none, exactly one and
    /// all of them up.
    servers_up: [f64; 4],
    /// The seconds from the start of the measurement until all servers were first down at once.
    first_total_outage: Option<f64>,
    downtimes: Vec<(FailingPart, Downtime)>,
    untriggered_faults: u64,
    blind_spots: BlindSpots,
    service: ServiceRecord,
    /// The service metrics of the windows that the run was asked to watch.
    service_by_window: Vec<ServiceRecord>,
    /// The windows of `service_by_window`.
    service_windows: Vec<Window>,
    /// The period that all other fields cover.
    period: Window,
    outage_accounts: Arc<[OutageAccount]>,
}

#[derive(Debug)]
struct ServerResourceMetrics {
    lines_busy_mean: f64,
    lines_busy_max: u32,
    lines_busy_variance: f64,
    /// The fraction of time for which no line was busy.
    lines_none_busy: f64,
    /// The fraction of time for which all lines were busy.
    lines_all_busy: f64,
    /// The mean number of documents waiting for a line, or `None` if the protocol does not report
    /// it.
    waiting_mean: Option<f64>,
    availability: f64,
    /// The fraction of time for which the disk was low on space.
    low_space_fraction: f64,
    /// The seconds from the start of the measurement until the disk was first low on space.
    first_low_space_secs: Option<f64>,
    disk_mean: f64,
    disk_max: Bytes,
    imaging_busy: f64,
}

impl ResourceMetrics {
    pub(super) fn read(simulation: &Core<'_, '_>) -> Self {
        let now = simulation.context.now;
        let start = simulation.measured_since;
        let duration = now.since(start);
        let mean = |integral: u128| integral as f64 / duration.as_nanos() as f64;
        let servers = simulation.servers.iter().map(|host| ServerResourceMetrics {
            lines_busy_mean: mean(host.lines.busy_integral(now)),
            lines_busy_max: host.lines.peak_busy(),
            lines_busy_variance: {
                let busy_mean = mean(host.lines.busy_integral(now));
                mean(host.lines.busy_squared_integral(now)) - busy_mean * busy_mean
            },
            lines_none_busy: mean(host.lines.none_busy_integral(now)),
            lines_all_busy: mean(host.lines.all_busy_integral(now)),
            waiting_mean: (simulation.servers.node(ServerId(0)).waiting_for_line())
                .map(|_| mean(host.waiting_for_line.integral(now))),
            availability: mean(host.lifecycle.uptime(now)),
            low_space_fraction: mean(host.occupancy.low_space.integral(now)),
            first_low_space_secs: (host.occupancy.first_low_at)
                .map(|at| at.since(start).as_secs_f64()),
            disk_mean: mean(host.occupancy.used.integral(now)),
            disk_max: Bytes::new(host.occupancy.used.peak()),
            imaging_busy: mean(host.renderer.busy_integral(now)),
        });
        let lans = simulation.context.scenario.lans.iter().enumerate().map(|(index, lan)| {
            let bytes = simulation.lans.model().bytes_carried(index.into(), now);
            let capacity_bits = lan.rate.get() as f64 * duration.as_secs_f64();
            let congested_time = simulation.lans.model().time_congested(index.into(), now);
            record::LanRecord {
                name: lan.name.clone(),
                utilisation: link_utilisation(bytes, capacity_bits),
                load: (bytes.bits() as f64 / capacity_bits + mean_background_load(lan, start, now))
                    .min(1.0),
                congested: congested_time.as_secs_f64() / duration.as_secs_f64(),
            }
        });
        let bridges =
            simulation.context.scenario.bridges.iter().enumerate().map(|(index, bridge)| {
                let bytes = simulation.lans.model().bytes_carried_by_bridge(index.into(), now);
                let capacity_bits = bridge.rate.get() as f64 * duration.as_secs_f64();
                record::BridgeRecord {
                    name: bridge.name.clone(),
                    utilisation: link_utilisation(bytes, capacity_bits),
                }
            });
        let trunks = simulation
            .context
            .scenario
            .trunks
            .iter()
            .zip(simulation.telephony.trunks().metrics(now));
        let trunks = trunks.map(|(spec, trunk)| record::TrunkRecord {
            name: spec.name.clone(),
            channels: spec.channels,
            busy_mean: mean(trunk.busy),
            busy_max: trunk.peak as u32,
            all_busy: mean(trunk.all_busy),
            blocked: trunk.blocked,
            blocked_callers: trunk.blocked_callers,
            calls: CallStats::default(),
            incoming_calls: CallStats::default(),
            dropped: 0,
            carried: 0,
            voice: record::VoiceCalls::default(),
        });
        let [in_system_mean, system_empty_fraction, waiting_mean] =
            simulation.faxes.stats().integrals(now).map(mean);
        let availability = simulation.faults.availability();
        Self {
            servers: servers.collect(),
            lans: lans.collect(),
            bridges: bridges.collect(),
            trunks: trunks.collect(),
            in_system_mean,
            system_empty_fraction,
            waiting_mean,
            under_repair_mean: mean(simulation.faults.under_repair_integral(now)),
            servers_up: availability.integrals(now).map(mean),
            first_total_outage: availability
                .first_total_outage
                .map(|at| at.since(start).as_secs_f64()),
            downtimes: simulation.outages.downtimes(now),
            blind_spots: simulation.servers.blind_spots(),
            untriggered_faults: simulation
                .faults
                .untriggered(simulation.context.scenario, &simulation.servers),
            service: simulation.service.record(now),
            service_by_window: simulation.service.window_records(now),
            service_windows: simulation.service.windows().collect(),
            period: Window { from: start, until: now },
            outage_accounts: Arc::default(),
        }
    }

    /// Completes the metrics with the outages of `run`, and with the downtime, which their faxes may have
    /// lengthened. These may have been followed beyond the period.
    pub(super) fn add_outages(&mut self, run: &Core<'_, '_>) {
        let book = &run.outage_book;
        let period = self.period;
        self.outage_accounts = book.accounts(period).collect();
        let history = run.service_history();
        let may_fail = run.context.scenario.has_faults();
        let complete = |record: &mut ServiceRecord, window: Window| {
            history.measure(record, Window { until: window.until.min(period.until), ..window });
            record.outages = book.totals(window, period);
            record.may_have_outages = may_fail || record.outages.outages > 0;
        };
        complete(&mut self.service, Window { until: Time::MAX, ..period });
        for (record, &window) in self.service_by_window.iter_mut().zip(&self.service_windows) {
            complete(record, window);
        }
    }
}

/// Returns the mean fraction of a LAN's capacity used by background traffic between `start` and
/// `end`.
fn mean_background_load(lan: &LanSpec, start: Time, end: Time) -> f64 {
    if lan.ideal {
        return 0.0;
    }
    let stage_ends = lan.other_traffic.iter().skip(1).map(|next| next.at).chain([end]);
    let stages = lan.other_traffic.iter().zip(stage_ends).map(|(stage, until)| {
        let from = stage.at.max(start);
        let until = until.min(end);
        stage.load * until.max(from).since(from).as_secs_f64()
    });
    stages.sum::<f64>() / end.since(start).as_secs_f64()
}

fn empty_traffic_record(name: &str) -> record::TrafficRecord {
    record::TrafficRecord { name: name.to_owned(), ..record::TrafficRecord::default() }
}

pub(crate) const fn takeover_cause_label(part: Option<Part>) -> &'static str {
    match part {
        Some(Part::Disk) => "disk",
        Some(Part::Line) => "line",
        Some(Part::Modem) => "modem",
        Some(Part::Imaging) => "imaging",
        None => "lower cost",
    }
}

pub(crate) const fn medium_label(medium: Medium) -> &'static str {
    match medium {
        Medium::Lan => "lan",
        Medium::Pstn => "pstn",
    }
}

fn digest_values(digest: &Digest) -> [u64; 4] {
    [DigestLevel::Outcome, DigestLevel::Messages, DigestLevel::Timing, DigestLevel::Draws]
        .map(|level| digest.get(level))
}

impl FinishedRun<MetricsCollector> {
    /// Returns all metrics of the run.
    pub fn results(&self, scenario: &Scenario) -> Results {
        self.observer.results(&self.parts, scenario, self.events, &self.digest)
    }
}

impl MetricsCollector {
    /// Combines the collected metrics with the resource metrics into [`Results`].
    pub(super) fn results(
        &self,
        resources: &ResourceMetrics,
        scenario: &Scenario,
        events: u64,
        digest: &Digest,
    ) -> Results {
        let mut record = self.record(resources, scenario, events, digest);
        for (index, source) in record.traffic.iter_mut().enumerate() {
            source.calls = self.blocking.traffic_calls(index);
        }
        // These follow from the other metrics.
        let by_source = self.outcomes.by_source(&self.on_time, &record);
        for (source, faxes) in record.traffic.iter_mut().zip(by_source) {
            source.faxes = Some(faxes);
        }
        record.unobserved = resources.blind_spots.unobserved_in(&record);
        for server in &mut record.servers {
            server.unobserved = record.unobserved;
        }
        record.findings = self.harm.findings(&record, &resources.downtimes, scenario);
        record.findings.faxes.damaged = self.damaged;
        record.findings.faxes.never_arrived = self.never_arrived;
        let runs_without_fault = usize::from(resources.untriggered_faults > 0);
        record.findings.caveats.extend(scenario.untriggered_fault_warning(runs_without_fault, 1));
        Results { record }
    }

    #[expect(clippy::too_many_lines, reason = "one line per field")]
    fn record(
        &self,
        resources: &ResourceMetrics,
        scenario: &Scenario,
        events: u64,
        digest: &Digest,
    ) -> Record {
        let takeovers = &self.takeovers;
        let directions = self.outcomes.directions.each_ref();
        let name = |server: ServerId| scenario.server_name(server).to_owned();
        let hosts = scenario.hosts();
        let carried_erlangs: f64 = resources.servers.iter().map(|it| it.lines_busy_mean).sum();
        let mut handed_over = vec![0; hosts.len()];
        let mut helped = vec![0; hosts.len()];
        for (&(requester, helper, ..), count) in takeovers {
            handed_over[requester.index()] += count;
            helped[helper.index()] += count;
        }
        let servers = hosts.iter().zip(&self.servers).zip(&resources.servers);
        let servers = servers.enumerate().map(|(index, ((spec, counts), resources))| {
            let [calls, incoming_calls] = self.blocking.server_calls(index);
            record::ServerRecord {
                name: spec.name.clone(),
                lines: spec.lines,
                sent: counts.calls[Direction::Outgoing as usize],
                sent_for_peers: counts.sent_for_peers,
                received: counts.calls[Direction::Incoming as usize],
                pages: counts.pages,
                not_answered: counts.not_answered,
                asked: counts.help_requests,
                unhelped: counts.no_helper,
                handed_over: handed_over[index],
                helped: helped[index],
                lines_busy_mean: resources.lines_busy_mean,
                carried_share: (carried_erlangs > 0.0)
                    .then(|| resources.lines_busy_mean / carried_erlangs),
                lines_busy_variance: resources.lines_busy_variance,
                lines_none_busy: resources.lines_none_busy,
                lines_all_busy: resources.lines_all_busy,
                waiting_mean: resources.waiting_mean,
                running: resources.availability,
                disk_short: resources.low_space_fraction,
                disk_first_short: resources.first_low_space_secs,
                lines_busy_max: resources.lines_busy_max,
                disk: spec.disk,
                disk_mean: resources.disk_mean,
                disk_max: resources.disk_max,
                imaging_busy: resources.imaging_busy,
                calls,
                incoming_calls,
                unobserved: record::Unobserved::default(),
            }
        });
        let [calls, incoming_calls] = self.blocking.run_calls();
        Record {
            title: scenario.title.clone(),
            policy: scenario.policy.to_owned(),
            seed: scenario.seed,
            length: scenario.length,
            warm_up: scenario.warm_up,
            start: scenario.known_start(),
            outgoing: directions[Direction::Outgoing as usize].jobs,
            incoming: directions[Direction::Incoming as usize].jobs,
            internal: directions[Direction::Internal as usize].jobs,
            duplicates: self.duplicates,
            late: directions.iter().map(|totals| totals.late).sum(),
            late_results: self.outcomes.late_results,
            within: self.on_time.results(),
            delivery_time: by_direction(directions.map(|totals| &totals.delivery_time)),
            result_time: by_direction(directions.map(|totals| &totals.result_time)),
            blocked: self.blocked,
            stranded: self.stranded,
            wait: self.first_dial_wait.statistics(),
            waited: self.waited,
            waited_too_long: self.waited_too_long,
            in_system_mean: resources.in_system_mean,
            in_system_none: resources.system_empty_fraction,
            waiting_mean: resources.waiting_mean,
            under_repair_mean: resources.under_repair_mean,
            servers_up_mean: resources.servers_up[0],
            servers_up: record::ServersUp {
                none: resources.servers_up[1],
                one: resources.servers_up[2],
                all: resources.servers_up[3],
            },
            first_outage: resources.first_total_outage,
            down_time: self.down_time.statistics(),
            detection_time: self.detection_time.statistics(),
            reading_time: self.reading_time.statistics(),
            takeover_time: self.takeover_time.statistics(),
            time_samples: TimeSamples {
                directions: directions.map(FaxTotals::times),
                stored: self.stored_time.durations(),
                wait: self.first_dial_wait.durations(),
                reading: self.reading_time.durations(),
                takeover: self.takeover_time.durations(),
            },
            takeovers: takeovers
                .iter()
                .map(|(&(requester, helper, part, medium), &count)| record::TakeoverCount {
                    asker: name(requester),
                    helper: name(helper),
                    cause: takeover_cause_label(part),
                    way: medium_label(medium),
                    count,
                })
                .collect(),
            asked: self.help_requests,
            questions: self.help_request_messages,
            messages_lan: self.messages[Medium::Lan as usize],
            messages_pstn: self.messages[Medium::Pstn as usize],
            heartbeats: self.heartbeats,
            mirrored: self.mirrored,
            in_doubt: self.in_doubt,
            given_up: self.outcome_unknown,
            adopted: self.adopted,
            servers: servers.collect(),
            lans: resources.lans.clone(),
            bridges: resources.bridges.clone(),
            trunks: (resources.trunks.iter().cloned().zip(self.blocking.trunk_calls()))
                .enumerate()
                .map(|(index, (trunk, [calls, incoming_calls]))| record::TrunkRecord {
                    calls,
                    incoming_calls,
                    dropped: self.dropped_by_trunk[index],
                    carried: self.carried_by_trunk[index],
                    voice: self.voice_by_trunk[index],
                    ..trunk
                })
                .collect(),
            traffic: self.traffic.clone(),
            events,
            digest: digest_values(digest),
            causes: directions.map(|totals| totals.causes.clone()),
            stored_time: self.stored_time.statistics(),
            calls,
            incoming_calls,
            arrived: self.delivered_or_stored,
            on_schedule: self.on_schedule,
            earlier_failures: self.earlier_failures,
            with_one_copy: self.accepted_with_one_copy,
            damaged: self.damaged,
            referred: self.referred,
            not_submitted: self.not_submitted,
            taken_over: self.taken_over.results(),
            untriggered_faults: resources.untriggered_faults,
            faxes_in_doubt: self.faxes_in_doubt.len() as u64,
            findings: RunFindings::default(),
            service: resources.service,
            outage_accounts: Arc::clone(&resources.outage_accounts),
            unobserved: record::Unobserved::default(),
        }
    }
}

/// Returns the share of its capacity that a LAN or bridge has used to carry `bytes`. Short messages
/// take no bandwidth from transfers in the fluid model, so they add nothing to a saturated link.
fn link_utilisation(bytes: Bytes, capacity_bits: f64) -> f64 {
    (bytes.bits() as f64 / capacity_bits).min(1.0)
}
