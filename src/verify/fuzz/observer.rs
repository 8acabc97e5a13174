//! Records the history of a run that the invariants need, such as lost jobs, jobs in doubt, failed
//! disks and calls made. Also records the run's coverage.

use std::collections::{BTreeMap, BTreeSet};

use super::coverage_points::{CoverageCounts, CoveragePoint, CoverageTracker};
use super::evidence::FaultEvidence;
use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::node::systems::{Policy, RegisteredProtocol};
use crate::protocol::{self, CallEnd, Guarantees, Node};
use crate::record::events::{Annotation, CallFact};
use crate::scenario::Scenario;
use crate::simulation::{Direction, FinishedCall, Observer, Outcome, Simulation, TraceEvent};
use crate::verify::ledger::CallLedger;
use crate::verify::own_marks::OwnMarks;

/// A simulation observed for invariant checking.
pub(crate) type ObservedRun<'s> = Simulation<'s, InvariantObserver>;

/// Records the facts about a run that the invariants need.
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone, Debug)]
pub struct InvariantObserver {
    /// The number of disks that store each accepted job.
    pub copies: u32,
    /// The number of disk failures so far.
    pub(crate) disks_failed: u32,
    /// Whether delivery is at-least-once, so that a document in doubt may be sent again.
    pub(crate) may_doubt: bool,
    /// The jobs whose delivery status a server could not determine.
    pub in_doubt: BTreeSet<JobId>,
    /// Whether a finished job was discarded without its client ever getting the result.
    pub(crate) never_told: bool,
    /// The first job that was lost.
    pub lost: Option<JobId>,
    /// The first false failure detection: the server, and the live peer that it declared dead.
    pub(crate) buried: Option<(ServerId, ServerId)>,
    coverage: CoverageTracker,
    pub(super) ledger: CallLedger,
    /// The number of lines of each server.
    lines: Vec<u32>,
    /// The servers that have crashed and not restarted.
    crashed: BTreeSet<ServerId>,
    /// The servers whose disks are in each failure domain.
    pub(super) domains: Vec<Vec<ServerId>>,
    pub(super) guarantees: Guarantees,
    /// The number of outgoing calls per job and server since that server last received the job.
    pub(super) calls: BTreeMap<(JobId, ServerId), u32>,
    /// Whether the protocol is told when a call that it requested can no longer be made. It then
    /// knows that the fax was not dialled.
    pub(super) takes_back_dials: bool,
    /// Whether lines are held before their calls, which the run then reports.
    confirms_dials: bool,
    /// Jobs that have been dialled or sent from one server to another.
    pub(super) dialled_or_handed_over: BTreeSet<JobId>,
    pub(super) evidence: FaultEvidence,
    /// The jobs that were discarded without their client getting the result.
    pub(super) unreported_jobs: Vec<JobId>,
    /// All jobs that were lost, in order.
    pub(super) lost_jobs: Vec<JobId>,
    /// When a part (a component that can fail) last failed or was repaired, or a drain began or
    /// ended.
    pub(super) last_change: Time,
    /// The number of such changes.
    pub(super) change_count: u64,
    /// The jobs of [`Self::in_doubt`], in the order in which they were added.
    pub(super) doubts: Vec<JobId>,
    /// The time at which each currently failed part went down.
    down_since: BTreeMap<Part, Time>,
    /// The number of crashes of each server.
    crash_counts: BTreeMap<ServerId, u32>,
    /// The parts whose faults make them hang instead of failing outright.
    hanging_parts: Vec<Part>,
    trunk_count: usize,
    /// Whether one dispatcher controls all servers.
    pub(super) is_pool: bool,
    /// Whether the servers work from a shared queue.
    pub(super) has_queue: bool,
    /// The time between heartbeats, or zero if there are none.
    pub(super) heartbeat_interval: Span,
    /// The protocol, if it is not built in and so may have invariants of its own.
    pub(super) custom_protocol: Option<RegisteredProtocol>,
    /// Its messages and timers.
    pub(super) own_marks: OwnMarks,
}

/// An outage longer than this counts as long.
const LONG_OUTAGE: Span = Span::from_secs(3_600);

/// The number of crashes of one server that counts as a crash loop.
const CRASH_LOOP_THRESHOLD: u32 = 10;

impl InvariantObserver {
    /// Creates an observer for a run of `scenario`.
    pub fn new(scenario: &Scenario) -> Self {
        let policy = scenario.policy_named(scenario.policy);
        let settings = policy.as_ref().and_then(Policy::hardened);
        let assumptions = policy.map_or_default(|policy| policy.assumptions());
        let servers = &scenario.servers;
        let is_full_mesh =
            scenario.neighbours.is_none() && servers.iter().all(|it| it.peers.is_none());
        Self {
            ledger: CallLedger::new(
                &policy.unwrap_or_else(|| protocol::Policy::Conventional.into()),
                servers.len(),
                is_full_mesh,
            ),
            lines: servers.iter().map(|it| it.lines).collect(),
            crashed: BTreeSet::new(),
            domains: scenario.disks_by_domain(),
            copies: assumptions.copies,
            disks_failed: 0,
            may_doubt: !assumptions.at_most_once,
            in_doubt: BTreeSet::new(),
            never_told: false,
            lost: None,
            buried: None,
            coverage: CoverageTracker::new(settings.map(|settings| settings.answer_time)),
            guarantees: assumptions.guarantees,
            calls: BTreeMap::new(),
            takes_back_dials: assumptions.takes_back_dials,
            confirms_dials: assumptions.confirms_dials,
            dialled_or_handed_over: BTreeSet::new(),
            evidence: FaultEvidence::new(scenario),
            unreported_jobs: Vec::new(),
            lost_jobs: Vec::new(),
            last_change: Time::ZERO,
            change_count: 0,
            doubts: Vec::new(),
            down_since: BTreeMap::new(),
            crash_counts: BTreeMap::new(),
            hanging_parts: scenario.faults.iter().filter(|it| it.hangs).map(|it| it.part).collect(),
            trunk_count: scenario.trunks.len(),
            is_pool: assumptions.one_dispatcher,
            has_queue: assumptions.has_queue,
            heartbeat_interval: assumptions.heartbeat.map_or(Span::ZERO, |(interval, _)| interval),
            own_marks: OwnMarks::default(),
            custom_protocol: match policy {
                Some(Policy::Registered(protocol)) => Some(protocol),
                _ => None,
            },
        }
    }

    const fn note_change(&mut self, now: Time) {
        self.last_change = now;
        self.change_count += 1;
    }

    /// Records the start of a fault. For a fault of a whole server, `line` is `Some` if the server
    /// pauses and `None` if it crashes.
    fn on_fault(&mut self, now: Time, part: Part) {
        self.note_change(now);
        self.down_since.insert(part, now);
        let point = match part {
            Part::Disk(_) => return self.disks_failed += 1,
            Part::Server(server) => {
                let crash_count = self.crash_counts.entry(server).or_default();
                *crash_count += 1;
                if *crash_count != CRASH_LOOP_THRESHOLD {
                    return;
                }
                CoveragePoint::CrashLoop
            }
            Part::Line(_) if self.hanging_parts.contains(&part) => CoveragePoint::HangingLine,
            Part::Trunk(_) if self.trunk_count > 1 => CoveragePoint::TrunkOutage,
            _ => return,
        };
        self.coverage.counts.record(point);
    }

    fn on_pause(&mut self, now: Time, server: ServerId) {
        self.note_change(now);
        self.down_since.insert(Part::Server(server), now);
        self.coverage.counts.record(CoveragePoint::Pause);
    }

    fn on_repair(&mut self, now: Time, part: Part) {
        self.note_change(now);
        if self.down_since.remove(&part).is_some_and(|since| now.since(since) > LONG_OUTAGE) {
            self.coverage.counts.record(CoveragePoint::LongOutage);
        }
    }

    /// Passes the events that concern calls and outages to the ledger.
    fn update_ledger(&mut self, event: &TraceEvent) {
        let lines = |server: ServerId| self.lines.get(server.index()).copied().unwrap_or_default();
        let ledger = &mut self.ledger;
        match *event {
            TraceEvent::FaultBegins { part: Part::Server(server), .. } => {
                self.crashed.insert(server);
                ledger.on_crash(server, lines(server));
            }
            TraceEvent::Paused(server) => ledger.on_outage(server, lines(server)),
            TraceEvent::Repaired { part: Part::Server(server), .. }
            | TraceEvent::Resumed(server) => {
                self.crashed.remove(&server);
                ledger.on_return(server);
            }
            TraceEvent::Drained(server) => {
                self.crashed.insert(server);
                ledger.on_crash(server, 0);
            }
            TraceEvent::Reach { server, peer, way, .. } => {
                let running_lines = (!self.crashed.contains(&peer)).then(|| lines(peer));
                ledger.on_verdict((server, peer), way, running_lines);
            }
            TraceEvent::CallOver(FinishedCall { job, end: CallEnd::Unconfirmed, .. }) => {
                ledger.on_unconfirmed_call(job);
            }
            // A call that ends with an outage of its server or disk is not recorded there.
            TraceEvent::CallOver(FinishedCall { job, server, end: CallEnd::Complete, .. })
                if !self.down_since.contains_key(&Part::Server(server))
                    && !self.down_since.contains_key(&Part::Disk(server)) =>
            {
                ledger.on_confirmation(job);
            }
            TraceEvent::CallBegins(call) if call.peer.is_none() && !self.confirms_dials => {
                ledger.on_line_seized(call.job, call.server);
            }
            TraceEvent::InDoubt { job, .. } => ledger.on_doubt(job),

            _ => {}
        }
    }

    pub(super) fn is_all_repaired(&self) -> bool {
        self.down_since.is_empty()
    }

    /// Returns the coverage points that the run has hit.
    pub(crate) const fn marks(&self) -> CoverageCounts {
        self.coverage.counts
    }
}

impl Observer for InvariantObserver {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        self.coverage.on_event(now, event);
        self.evidence.on_event(now, event, &mut self.ledger);
        self.update_ledger(event);
        match event {
            // The servers do not notice whether a client or load balancer is up.
            TraceEvent::FaultBegins { part, .. } | TraceEvent::Repaired { part, .. }
                if part.is_entry_point() => {}
            &TraceEvent::FaultBegins { part, .. } => self.on_fault(now, part),
            &TraceEvent::Repaired { part, .. } => self.on_repair(now, part),
            &TraceEvent::Paused(server) => self.on_pause(now, server),
            &TraceEvent::Resumed(server) => self.on_repair(now, Part::Server(server)),
            TraceEvent::DrainBegins(_) | TraceEvent::DrainEnds(_) => self.note_change(now),
            TraceEvent::Dialled(dial) if dial.direction == Direction::Outgoing => {
                *self.calls.entry((dial.job, dial.server)).or_default() += 1;
                self.dialled_or_handed_over.insert(dial.job);
            }
            // A fax that follows another in one call has no dial of its own.
            TraceEvent::CallBegins(call) if call.peer.is_none() => {
                self.dialled_or_handed_over.insert(call.job);
            }
            TraceEvent::Departure(departure) if departure.message.is_document() => {
                if let (Node::Server(to), Some(job)) = (departure.to, departure.message.job()) {
                    self.calls.remove(&(job, to));
                    self.dialled_or_handed_over
                        .extend(matches!(departure.from, Node::Server(_)).then_some(job));
                }
            }
            TraceEvent::Departure(departure) if self.custom_protocol.is_some() => {
                self.own_marks.record_message(&departure.message);
            }
            TraceEvent::Elapsed { timer, .. } if self.custom_protocol.is_some() => {
                self.own_marks.record_timer(*timer);
            }
            // Count the job as handed over already: its document may queue behind a failed bridge
            // and never produce a `Departure` event.
            TraceEvent::Takeover(takeover) => _ = self.dialled_or_handed_over.insert(takeover.job),
            // The value is how long the client has waited for its result. `Span::MAX` means that it
            // will never be notified.
            TraceEvent::NoResult(Span::MAX) => self.never_told = true,
            &TraceEvent::InDoubt { job, .. } => {
                self.doubts.extend(self.in_doubt.insert(job).then_some(job));
            }
            // The server declares the peer dead (no medium reaches it), although the peer would
            // answer.
            &TraceEvent::Reach { server, peer, way: None, answers: true } => {
                self.buried = self.buried.or(Some((server, peer)));
            }
            TraceEvent::Settled(settlement) if settlement.outcome == Some(Outcome::Lost) => {
                self.lost = self.lost.or(Some(settlement.job));
                self.lost_jobs.push(settlement.job);
            }
            _ => {}
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        match *annotation {
            Annotation::OneCopy(job) => {
                self.evidence.single_copies.insert(job);
                self.coverage.counts.record(CoveragePoint::OneCopy);
            }
            Annotation::Call(job, fact) => match fact {
                CallFact::DialRequested(server) => {
                    let is_in_fault = self.evidence.is_in_fault(now, self.ledger.holders(job));
                    self.ledger.on_dial(job, server, is_in_fault);
                }
                CallFact::LineHeld(server) => self.ledger.on_line_seized(job, server),
                CallFact::CopyLost => {
                    *self.evidence.lost_copies.entry(job).or_default() += 1;
                    self.ledger.on_lasting_fault(job);
                }
                CallFact::NeverReported => self.unreported_jobs.push(job),
                CallFact::Delivered(sender) => self.ledger.on_delivery(job, sender),
                CallFact::Reported(result) => self.ledger.on_result(job, result),
            },
            Annotation::Referred(_) => {
                self.coverage.counts.record(CoveragePoint::Referral);
            }
            _ => {}
        }
    }

    fn heartbeats(&mut self, now: Time, _: ServerId, _: &[ServerId], _: u64) {
        self.evidence.follow_congestion(now, &mut self.ledger);
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}
