//! Follows which faxes each fault of a run touches, as evidence for exemptions.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::ids::{JobId, Part, ServerId};
use crate::base::units::{Span, Time};
use crate::protocol::{CallEnd, Node};
use crate::record::window::Window;
use crate::scenario::{Disturbance, FaultSchedule, Scenario};
use crate::simulation::TraceEvent;
use crate::verify::ledger::CallLedger;

/// A server counts as impaired for this long after a fault, until its peers have heard from it.
const RECOVERY_TIME: Span = Span::from_secs(300);

#[derive(Clone, Debug)]
pub(super) struct FaultEvidence {
    network_parts: Vec<Part>,
    last_network_fault: Option<Time>,
    /// The times in which messages can be lost or late.
    disturbances: Vec<Window>,
    /// The times in which other traffic nearly fills a LAN between servers, and whether this is one.
    congestion: Vec<Window>,
    is_congested: bool,
    down: Vec<(Part, Option<u32>)>,
    paused: BTreeSet<ServerId>,
    draining: BTreeSet<ServerId>,
    last_faults: BTreeMap<ServerId, Time>,
    /// When each server last paused, or crashed if that can happen between two outputs.
    lost_dials: BTreeMap<ServerId, Time>,
    crashes_within_steps: Vec<Part>,
    arrivals: BTreeMap<JobId, Time>,

    /// The faxes for which a timer has run out.
    pub(super) timeouts: BTreeSet<JobId>,
    pub(super) lost_copies: BTreeMap<JobId, u32>,
    pub(super) single_copies: BTreeSet<JobId>,
}

/// Returns the LANs and bridges that can lie between two servers.
fn network_parts(scenario: &Scenario) -> Vec<Part> {
    let first = scenario.servers[0].lan.id();
    let servers = scenario.servers.iter().map(|server| server.lan.id());
    let queues = scenario.queues.iter().filter_map(|queue| Some(queue.lan.as_ref()?.id()));
    if servers.chain(queues).all(|lan| lan == first) {
        return vec![Part::Lan(first)];
    }
    let bridges = (0..scenario.bridges.len()).map(|index| Part::Bridge(index.into()));
    (0..scenario.lans.len()).map(|index| Part::Lan(index.into())).chain(bridges).collect()
}

fn disturbance_windows(scenario: &Scenario) -> Vec<Window> {
    let active = scenario.disturbances.iter().filter(|disturbance| disturbance.active);
    active
        .map(|&Disturbance { at, r#for, by, .. }| Window { from: at, until: at + r#for + by })
        .collect()
}

/// Congestion delays the messages on which a timeout rests. The built-in policies have to cope with that.
fn congestion_windows(scenario: &Scenario) -> Vec<Window> {
    const MIN_LOAD: f64 = 0.9;
    let mut windows = Vec::new();
    if scenario.policy_named(scenario.policy).is_some_and(|policy| policy.is_custom()) {
        for part in network_parts(scenario) {
            let Part::Lan(lan) = part else { continue };
            let stages = &scenario.lans[lan.index()].other_traffic;
            for (index, stage) in
                stages.iter().enumerate().filter(|(_, stage)| stage.load >= MIN_LOAD)
            {
                windows.push(Window {
                    from: stage.at,
                    until: stages.get(index + 1).map_or(Time::MAX, |next| next.at),
                });
            }
        }
    }
    windows
}

impl FaultEvidence {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let within_steps = scenario
            .faults
            .iter()
            .filter(|fault| matches!(fault.when, FaultSchedule::Outputs { .. }));
        Self {
            network_parts: network_parts(scenario),
            last_network_fault: None,
            disturbances: disturbance_windows(scenario),
            congestion: congestion_windows(scenario),
            is_congested: false,
            down: Vec::new(),
            paused: BTreeSet::new(),
            draining: BTreeSet::new(),
            last_faults: BTreeMap::new(),
            lost_dials: BTreeMap::new(),
            crashes_within_steps: within_steps.map(|fault| fault.part).collect(),
            arrivals: BTreeMap::new(),
            timeouts: BTreeSet::new(),
            lost_copies: BTreeMap::new(),
            single_copies: BTreeSet::new(),
        }
    }

    pub(super) fn follow_congestion(&mut self, now: Time, ledger: &mut CallLedger) {
        if self.is_congested != self.congestion.iter().any(|window| window.contains(now)) {
            self.is_congested = !self.is_congested;
            self.on_part_changed(now, self.network_parts[0], ledger);
        }
    }

    pub(super) fn on_event(&mut self, now: Time, event: &TraceEvent, ledger: &mut CallLedger) {
        self.follow_congestion(now, ledger);
        match *event {
            TraceEvent::Offered { job, .. } => {
                self.arrivals.insert(job, now);
                ledger.on_arrival(job);
            }
            TraceEvent::Departure(departure) if departure.message.is_document() => {
                if let (Node::Server(to), Some(job)) = (departure.to, departure.message.job()) {
                    self.on_transfer(now, job, to, ledger);
                    if matches!(departure.from, Node::Client(_)) {
                        ledger.on_submission(job);
                    }
                }
            }
            TraceEvent::Elapsed { timer, .. } => self.timeouts.extend(timer.job()),
            TraceEvent::Takeover(takeover) => {
                self.on_transfer(now, takeover.job, takeover.helper, ledger);
            }
            TraceEvent::CallBegins(call) if call.peer.is_none() => {
                self.on_transfer(now, call.job, call.server, ledger);
            }
            TraceEvent::FaultBegins { part, line } => {
                self.down.push((part, line));
                self.on_part_changed(now, part, ledger);
                if let Part::Server(server) = part
                    && self.crashes_within_steps.contains(&part)
                {
                    self.lost_dials.insert(server, now);
                }
            }
            TraceEvent::Repaired { part, line } => {
                self.down.retain(|&other| other != (part, line));
                self.on_part_changed(now, part, ledger);
            }
            TraceEvent::Paused(server) => {
                self.paused.insert(server);
                self.on_server_fault(now, server, ledger);
                self.lost_dials.insert(server, now);
            }
            TraceEvent::Resumed(server) => {
                self.paused.remove(&server);
                self.on_server_fault(now, server, ledger);
            }
            TraceEvent::DrainBegins(server) => {
                self.draining.insert(server);
                self.on_server_fault(now, server, ledger);
            }
            TraceEvent::DrainEnds(server) => {
                self.draining.remove(&server);
                self.on_server_fault(now, server, ledger);
            }
            TraceEvent::Reach { peer, .. } => _ = self.last_faults.insert(peer, now),
            // A late message holds up those behind it, and a lost heartbeat concerns every fax.
            TraceEvent::Disturbed { from, to, message, .. } => {
                if let Some(job) = message.job() {
                    ledger.on_lasting_fault(job);
                }
                for node in [from, to] {
                    if let Node::Server(server) = node {
                        self.on_server_fault(now, server, ledger);
                    }
                }
            }
            TraceEvent::TransferBroken { job, .. } => ledger.on_loss(job),
            TraceEvent::CallBroken { job, end: CallEnd::Broken, .. } => ledger.on_disruption(job),
            _ => {}
        }
    }

    fn on_transfer(&self, now: Time, job: JobId, to: ServerId, ledger: &mut CallLedger) {
        ledger.on_transfer(job, to);
        if self.was_impaired(to, now) || ledger.holders(job).len() > 1 && self.was_network_down(now)
        {
            ledger.on_recent_fault(job);
        }
    }

    /// Returns whether one of the `holders` of a fax, or the network between them, is impaired `now`.
    pub(super) fn is_in_fault(&self, now: Time, holders: &[ServerId]) -> bool {
        let mut parts = self.down.iter().map(|&(part, _)| part);
        parts.any(|part| {
            part.server()
                .map_or(self.network_parts.contains(&part), |server| holders.contains(&server))
        }) || holders
            .iter()
            .any(|holder| self.paused.contains(holder) || self.draining.contains(holder))
            || self.disturbances.iter().chain(&self.congestion).any(|window| window.contains(now))
    }

    fn on_part_changed(&mut self, now: Time, part: Part, ledger: &mut CallLedger) {
        if let Some(server) = part.server() {
            self.on_server_fault(now, server, ledger);
        } else if self.network_parts.contains(&part) {
            self.last_network_fault = Some(now);
            for &job in self.arrivals.keys() {
                if ledger.holders(job).len() > 1 {
                    ledger.on_disruption(job);
                }
            }
        }
    }

    fn on_server_fault(&mut self, now: Time, server: ServerId, ledger: &mut CallLedger) {
        self.last_faults.insert(server, now);
        ledger.on_server_fault(server);
    }

    fn was_impaired(&self, server: ServerId, since: Time) -> bool {
        self.paused.contains(&server)
            || self.draining.contains(&server)
            || self.down.iter().any(|(part, _)| part.server() == Some(server))
            || self.last_faults.get(&server).is_some_and(|&at| at + RECOVERY_TIME >= since)
    }

    fn was_network_down(&self, since: Time) -> bool {
        self.down.iter().any(|(part, _)| self.network_parts.contains(part))
            || self.is_congested
            || self.last_network_fault.is_some_and(|at| at + RECOVERY_TIME >= since)
    }

    pub(super) fn arrival(&self, job: JobId) -> Time {
        self.arrivals.get(&job).copied().unwrap_or(Time::ZERO)
    }

    /// Returns whether `server`, or the way to it, has had a fault since `job` arrived.
    pub(super) fn was_unavailable_for(&self, job: JobId, server: ServerId) -> bool {
        self.was_impaired(server, self.arrival(job)) || self.was_network_down(self.arrival(job))
    }

    /// Returns whether one of the `holders` of `job` may have lost track of a requested call.
    pub(super) fn may_have_lost_dial(&self, job: JobId, holders: &[ServerId]) -> bool {
        let mut times = holders.iter().filter_map(|holder| self.lost_dials.get(holder));
        self.lost_copies.contains_key(&job) || times.any(|&at| at >= self.arrival(job))
    }
}
