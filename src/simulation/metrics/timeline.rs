//! Records the timeline of a run ([`RunTimeline`]): the calls on each line and the outcomes of
//! faxes over time. The recorder is an observer separate from the metrics collector.

use std::collections::BTreeMap;

use super::time_series::INTERVAL_COUNT;
use crate::base::ids::{JobId, ServerId};
use crate::base::units::Time;
use crate::record::causes::{Cause, LatencyBreakdown};
use crate::record::events::Annotation;
use crate::record::timeline::{
    DeliveryClass, LineOccupancy, RunTimeline, SLOW_AFTER_SECS, ServerTimeline,
};
use crate::scenario::Scenario;
use crate::simulation::faxes::jobs::{Direction, Outcome};
use crate::simulation::observer::{CallParties, Observer, Settlement, TraceEvent};

/// The maximum number of calls recorded individually. More would be indistinguishable in a chart.
const MAX_CALLS: usize = 6_000;

/// An observer that records the timeline of a run.
#[derive(Debug)]
pub(crate) struct TimelineRecorder {
    timeline: RunTimeline,
    start_secs: f64,
    interval_secs: f64,
    end: Time,
    /// The current number of busy lines of each server.
    busy_lines: Vec<u32>,
    /// For each fax that a peer has taken over, the server that first handled it.
    original_owners: BTreeMap<JobId, ServerId>,
    /// The entry that was removed from `original_owners` when the latest job settled. It is kept
    /// because the end of that job's call is reported after its settlement.
    last_settled: Option<(JobId, ServerId)>,
    /// The start time in seconds of each ongoing call between servers, by calling server and job.
    peer_call_starts: BTreeMap<(ServerId, JobId), f64>,
}

impl TimelineRecorder {
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let start_secs = scenario.warm_up.as_secs_f64();
        let zeros = vec![0; INTERVAL_COUNT];
        let empty_server_timeline = ServerTimeline {
            peak_busy_lines: zeros.clone(),
            lines_for_peers: vec![0.0; INTERVAL_COUNT],
            blocked_calls: zeros.clone(),
            gave_up: zeros,
        };
        let host_count = scenario.hosts().len();
        Self {
            start_secs,
            interval_secs: (scenario.length.as_secs_f64() - start_secs) / INTERVAL_COUNT as f64,
            end: Time::ZERO + scenario.length,
            timeline: RunTimeline {
                // One count for each `DeliveryClass`.
                faxes: vec![[0; 4]; INTERVAL_COUNT],
                servers: vec![empty_server_timeline; host_count],
                calls: Some(Vec::new()),
                voice_channels: vec![vec![0.0; INTERVAL_COUNT]; scenario.trunks.len()],
                ..RunTimeline::default()
            },
            busy_lines: vec![0; host_count],
            original_owners: BTreeMap::new(),
            last_settled: None,
            peer_call_starts: BTreeMap::new(),
        }
    }

    /// Returns the timeline, after assigning each call between servers to a line that was idle at
    /// the time.
    pub(crate) fn finish(mut self) -> RunTimeline {
        let calls = self.timeline.calls.take();
        self.timeline.calls = calls.map(|mut calls| {
            let (mut assigned, unassigned): (Vec<_>, Vec<_>) =
                calls.drain(..).partition(|call| call.line != UNKNOWN_LINE);
            for mut call in unassigned {
                let is_busy = |line: usize| {
                    let mut on_line =
                        assigned.iter().filter(|it| (it.server, it.line) == (call.server, line));
                    // `times` holds the start and the end of a call.
                    on_line.any(|it| it.times[0] < call.times[1] && call.times[0] < it.times[1])
                };
                call.line = (0..=assigned.len())
                    .find(|&line| !is_busy(line))
                    .expect("there are more candidate lines than calls");
                assigned.push(call);
            }
            assigned
        });
        self.timeline
    }

    fn interval_index(&self, at: f64) -> usize {
        let last = self.timeline.faxes.len() - 1;
        (((at - self.start_secs) / self.interval_secs).max(0.0) as usize).min(last)
    }

    /// Returns the intervals that a period touches, each with the fraction of it that the period covers.
    fn overlaps(&self, [from, until]: [f64; 2]) -> impl Iterator<Item = (usize, f64)> + use<> {
        let Self { start_secs, interval_secs, .. } = *self;
        (self.interval_index(from)..=self.interval_index(until)).map(move |interval| {
            let start = start_secs + interval_secs * interval as f64;
            (
                interval,
                ((until.min(start + interval_secs) - from.max(start)) / interval_secs).max(0.0),
            )
        })
    }

    /// Adds a finished call to the timeline. Once there are more than [`MAX_CALLS`], the list of
    /// individual calls is dropped.
    fn record_call(&mut self, call: LineOccupancy) {
        let [from, until] = call.times.map(|at| at.max(self.start_secs));
        // `for_peer` marks a call between servers, or one for a fax taken over from a peer.
        if call.for_peer {
            for (interval, fraction) in self.overlaps([from, until]) {
                self.timeline.servers[call.server].lines_for_peers[interval] += fraction;
            }
        }
        if let Some(calls) = &mut self.timeline.calls {
            calls.push(LineOccupancy { times: [from, until], ..call });
            if calls.len() > MAX_CALLS {
                self.timeline.calls = None;
            }
        }
    }

    fn on_line_seized(&mut self, now: f64, server: ServerId) {
        let interval = self.interval_index(now);
        let busy = &mut self.busy_lines[server.index()];
        *busy += 1;
        let peak = &mut self.timeline.servers[server.index()].peak_busy_lines[interval];
        *peak = (*peak).max(*busy);
    }

    fn on_call_start(&mut self, now: f64, parties: CallParties) {
        for server in [Some(parties.server), parties.peer].into_iter().flatten() {
            self.on_line_seized(now, server);
        }
        if parties.peer.is_some() {
            self.peer_call_starts.insert((parties.server, parties.job), now);
        }
    }

    fn on_call_end(&mut self, now: f64, parties: CallParties) {
        let started_at = self.peer_call_starts.remove(&(parties.server, parties.job));
        for server in [Some(parties.server), parties.peer].into_iter().flatten() {
            let busy = &mut self.busy_lines[server.index()];
            *busy = busy.saturating_sub(1);
            if let (Some(started_at), Some(_)) = (started_at, parties.peer) {
                let server = server.index();
                let times = [started_at, now];
                self.record_call(LineOccupancy {
                    server,
                    line: UNKNOWN_LINE,
                    times,
                    for_peer: true,
                });
            }
        }
    }
}

/// The placeholder line of a call between servers, whose events do not name a line.
const UNKNOWN_LINE: usize = usize::MAX;

impl Observer for TimelineRecorder {
    fn reckon(&mut self, now: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        self.last_settled = self.original_owners.remove(&job.job).map(|owner| (job.job, owner));
        let is_outgoing = job.direction == Direction::Outgoing;
        // An incoming or internal fax counts as delivered once a server has stored it.
        let delivered_at = match job.outcome {
            Some(Outcome::Delivered) if is_outgoing => Some(now),
            Some(Outcome::Delivered) => job.stored.or(Some(now)),
            None if !is_outgoing => job.stored,
            _ => None,
        };
        let class = match (delivered_at, job.outcome) {
            (Some(at), _) if at.since(job.arrived).as_secs_f64() <= SLOW_AFTER_SECS => {
                DeliveryClass::Fast
            }
            (Some(_), _) => DeliveryClass::Slow,
            (None, Some(_)) => DeliveryClass::Failed,
            (None, None) => DeliveryClass::InFlight,
        };
        let interval = self.interval_index(job.arrived.as_secs_f64());
        self.timeline.faxes[interval][class as usize] += 1;
        if !is_outgoing && job.outcome == Some(Outcome::Rejected) && now <= self.end {
            let interval = self.interval_index(now.as_secs_f64());
            self.timeline.servers[job.home.index()].gave_up[interval] += 1;
        }
        if job.direction == Direction::Internal || class == DeliveryClass::InFlight {
            return;
        }
        // Index 0 is for outgoing faxes, and index 1 for incoming ones.
        let delivery_times = &mut self.timeline.latencies[usize::from(!is_outgoing)];
        match breakdown.spent_until_destination {
            Some(spent) if delivered_at.is_some() => {
                let seconds = |index: usize| spent.on(Cause::ALL[index]).as_secs_f64();
                delivery_times.add(spent.total().as_secs_f64(), std::array::from_fn(seconds));
            }
            _ => delivery_times.failed += 1,
        }
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if let Annotation::VoiceCall(trunk, length) = *annotation {
            for (interval, fraction) in self.overlaps([now, now + length].map(Time::as_secs_f64)) {
                self.timeline.voice_channels[trunk.index()][interval] += fraction;
            }
        }
        let Annotation::Turnaround(turnaround) = *annotation else { return };
        // Like calls, turnarounds that begin in the warm-up are left out.
        if turnaround.started_at.as_secs_f64() < self.start_secs {
            return;
        }
        if turnaround.is_over {
            let busy = &mut self.busy_lines[turnaround.server.index()];
            *busy = busy.saturating_sub(1);
        } else {
            self.on_line_seized(now.as_secs_f64(), turnaround.server);
        }
    }

    fn heartbeats(&mut self, _: Time, _: ServerId, _: &[ServerId], _: u64) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn see(&mut self, now: Time, event: &TraceEvent) {
        let at = now.as_secs_f64();
        match *event {
            TraceEvent::Dialled(ref dial)
                // `finds.is_busy()` means that the call was blocked.
                if dial.direction == Direction::Incoming && dial.finds.is_busy() =>
            {
                let interval = self.interval_index(at);
                self.timeline.servers[dial.server.index()].blocked_calls[interval] += 1;
            }
            TraceEvent::Takeover(takeover) => {
                self.original_owners.entry(takeover.job).or_insert(takeover.asker);
            }
            TraceEvent::Moved { job, from, .. } => {
                self.original_owners.entry(job).or_insert(from);
            }
            TraceEvent::CallBegins(parties) => self.on_call_start(at, parties),
            TraceEvent::CallEnds(parties) => self.on_call_end(at, parties),
            // Unlike `CallEnds`, this event names the call's line and start time.
            TraceEvent::CallOver(ref ended) => {
                let last_settled = self.last_settled.filter(|(job, _)| *job == ended.job);
                let original_owner =
                    self.original_owners.get(&ended.job).copied().or(last_settled.map(|it| it.1));
                self.record_call(LineOccupancy {
                    server: ended.server.index(),
                    line: ended.line as usize,
                    times: [ended.dialled.as_secs_f64(), at],
                    for_peer: original_owner.is_some_and(|owner| owner != ended.server),
                });
            }
            _ => {}
        }
    }
}
