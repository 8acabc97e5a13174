//! What the laws need to know of a run's past: jobs that were lost or are in doubt, storages that
//! failed, and the marks that were reached.

use std::collections::{BTreeMap, BTreeSet};

use super::marks::{Marker, Marks, Situation};
use crate::ids::{JobId, ServerId};
use crate::protocol::{Delivery, Guarantees, Node};
use crate::record::events::{Annotation, AnnotationKind};
use crate::scenario::{FaultSchedule, Part, Scenario};
use crate::simulation::{Direction, Observer, Outcome, Simulation, TraceEvent};
use crate::systems::Rules;
use crate::units::{Span, Time};

/// A run that is watched.
pub type Run<'s> = Simulation<'s, Watch>;

/// Observes a run for the laws.
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
#[derive(Clone, Debug)]
pub struct Watch {
    /// How many storages keep a job that the servers have accepted.
    pub copies: u32,
    /// Storages that have failed so far.
    pub storages_failed: u32,
    /// Whether a document may be sent again if nobody can tell whether it has arrived.
    pub may_doubt: bool,
    /// Jobs of which nobody could tell whether they had arrived.
    pub in_doubt: BTreeSet<JobId>,
    /// A job was over and forgotten, and its client will never know the result.
    pub never_told: bool,
    /// The first job that was lost.
    pub lost: Option<JobId>,
    /// The first server that took a peer for dead that would have answered, and that peer.
    pub buried: Option<(ServerId, ServerId)>,
    marker: Marker,
    pub(super) guarantees: Guarantees,
    /// Calls for each job by each server, since that was last given the job.
    pub(super) calls: BTreeMap<(JobId, ServerId), u32>,
    pub(super) takes_back_dials: bool,
    /// Jobs that have been dialled, or sent to a server by another.
    pub(super) have_left: BTreeSet<JobId>,
    /// A server may lose track of a dial that it has decided on: by a stop within a step or a pause.
    pub(super) may_lose_dials: bool,
    /// A job was accepted with one copy instead of two.
    pub(super) has_single_copies: bool,
    /// All jobs that were lost, in order.
    pub(super) all_lost: Vec<JobId>,
    /// When a part last failed or was repaired, or a drain began or ended.
    pub(super) last_change: Time,
    /// Since when each part has been down.
    down_since: BTreeMap<Part, Time>,
    /// How often each server has stopped.
    stops: BTreeMap<ServerId, u32>,
    /// Servers that have a fault with hanging lines.
    hanging: Vec<Part>,
    trunks: usize,
}

/// An outage that lasts longer is a long one.
const LONG: Span = Span::from_secs(3_600);

/// A server that stops so often is in a crash loop.
const CRASH_LOOP: u32 = 10;

impl Watch {
    /// The state before the run.
    pub fn new(scenario: &Scenario) -> Self {
        let rules = scenario.rules_of(scenario.rules);
        let settings = rules.as_ref().and_then(Rules::hardened);
        Self {
            copies: rules.map_or(1, |rules| rules.assumptions().copies),
            storages_failed: 0,
            may_doubt: settings.is_none_or(|it| it.delivery == Delivery::AtLeastOnce),
            in_doubt: BTreeSet::new(),
            never_told: false,
            lost: None,
            buried: None,
            marker: Marker::new(settings.map(|settings| settings.answer_time)),
            guarantees: rules.map_or(Guarantees::NONE, |rules| rules.assumptions().guarantees),
            calls: BTreeMap::new(),
            takes_back_dials: rules.is_some_and(|rules| rules.assumptions().takes_back_dials),
            have_left: BTreeSet::new(),
            may_lose_dials: scenario.faults.iter().any(|it| {
                matches!(it.when, FaultSchedule::Outputs { .. }) || it.paused_server().is_some()
            }),
            has_single_copies: false,
            all_lost: Vec::new(),
            last_change: Time::ZERO,
            down_since: BTreeMap::new(),
            stops: BTreeMap::new(),
            hanging: scenario.faults.iter().filter(|it| it.hangs).map(|it| it.part).collect(),
            trunks: scenario.trunks.len(),
        }
    }

    fn part_fails(&mut self, now: Time, part: Part, line: Option<u32>) {
        self.last_change = now;
        self.down_since.insert(part, now);
        let situation = match (part, line) {
            (Part::Storage(_), _) => return self.storages_failed += 1,
            (Part::Server(_), Some(_)) => Situation::Pause,
            (Part::Server(server), None) => {
                let stops = self.stops.entry(server).or_default();
                *stops += 1;
                if *stops != CRASH_LOOP {
                    return;
                }
                Situation::CrashLoop
            }
            (Part::Line(_), _) if self.hanging.contains(&part) => Situation::HangingLine,
            (Part::Trunk(_), _) if self.trunks > 1 => Situation::TrunkOutage,
            _ => return,
        };
        self.marker.marks.meet(situation);
    }

    /// The marks that the run has reached.
    pub const fn marks(&self) -> Marks {
        self.marker.marks
    }
}

impl Observer for Watch {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        self.marker.see(now, happening);
        match happening {
            &TraceEvent::FaultBegins { part, line } => self.part_fails(now, part, line),
            TraceEvent::Repaired { part, .. } => {
                self.last_change = now;
                if self.down_since.remove(part).is_some_and(|since| now.since(since) > LONG) {
                    self.marker.marks.meet(Situation::LongOutage);
                }
            }
            TraceEvent::DrainBegins(_) | TraceEvent::DrainEnds(_) => self.last_change = now,
            TraceEvent::Dialled(dial) if dial.direction == Direction::Outgoing => {
                *self.calls.entry((dial.job, dial.server)).or_default() += 1;
                self.have_left.insert(dial.job);
            }
            TraceEvent::Departure(departure) if departure.message.is_document() => {
                if let (Node::Server(to), Some(job)) = (departure.to, departure.message.job()) {
                    self.calls.remove(&(job, to));
                    self.have_left.extend(matches!(departure.from, Node::Server(_)).then_some(job));
                }
            }
            // The document may queue behind a failed bridge, and never depart.
            TraceEvent::Takeover(takeover) => _ = self.have_left.insert(takeover.job),
            TraceEvent::NoResult(Span::MAX) => self.never_told = true,
            TraceEvent::InDoubt { job, .. } => {
                self.in_doubt.insert(*job);
            }
            &TraceEvent::Reach { server, peer, way: None, answers: true } => {
                self.buried = self.buried.or(Some((server, peer)));
            }
            TraceEvent::Settled(settlement) if settlement.outcome == Some(Outcome::Lost) => {
                self.lost = self.lost.or(Some(settlement.job));
                self.all_lost.push(settlement.job);
            }
            _ => {}
        }
    }

    fn annotate(&mut self, _: Time, annotation: &Annotation) {
        match annotation.0 {
            AnnotationKind::OneCopy => {
                self.has_single_copies = true;
                self.marker.marks.meet(Situation::OneCopy);
            }
            AnnotationKind::Referred => self.marker.marks.meet(Situation::Referral),
            _ => {}
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }
}
