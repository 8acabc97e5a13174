//! Observes what the metrics of a run do not show: hourly usage of lines or channels, and counts of failed and
//! delayed faxes.

use serde::{Deserialize, Serialize};

use super::resource::SizedResource;
use crate::base::ids::Part;
use crate::base::statistics::histogram::Histogram;
use crate::base::units::{Span, Time};
use crate::record::causes::{Cause, FailureReason, LatencyBreakdown, MIN_NOTICEABLE_DELAY};
use crate::record::events::Annotation;
use crate::record::run_row::RunRow;
use crate::record::window::Window;
use crate::scenario::Scenario;
use crate::scenario::content_hash::has_content;
use crate::simulation::{
    CallParties, Direction, FinishedCall, Observer, Outcome, Settlement, TraceEvent,
};
use crate::sizing::results::capacity::{Counter, Counters};

const HOURS_PER_DAY: usize = 24;

const HOUR: Span = Span::from_secs(3_600);

/// The observations from one run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "StoredObservation", into = "StoredObservation")]
pub(crate) struct RunObservation {
    /// The value of each probe (a metric, possibly limited to a time window), in the order of
    /// `Criteria::probes`.
    pub(super) values: RunRow,
    pub(super) counts: Counters,
    /// The `[mean, peak]` number of lines or channels in use, for each hour of the busiest day.
    pub(super) in_use: Vec<[f64; 2]>,
    /// The longest time that a fax waited for lines and channels.
    pub(super) longest_line_wait: Span,
}

/// A [`RunObservation`] in a file. Numbers are stored as their bits, so that they are read exactly.
#[derive(Debug, Serialize, Deserialize)]
struct StoredObservation {
    values: Vec<Option<u64>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    histograms: Vec<(usize, Histogram)>,
    /// Another build may have stored fewer counters.
    counts: Vec<u64>,
    in_use: Vec<[u64; 2]>,
    longest_line_wait_ns: u64,
}

impl From<RunObservation> for StoredObservation {
    fn from(run: RunObservation) -> Self {
        Self {
            values: run.values.iter().map(|value| value.map(f64::to_bits)).collect(),
            histograms: run.values.histograms,
            counts: run.counts.0.map(f64::to_bits).to_vec(),
            in_use: run.in_use.iter().map(|hour| hour.map(f64::to_bits)).collect(),
            longest_line_wait_ns: run.longest_line_wait.as_nanos(),
        }
    }
}

impl From<StoredObservation> for RunObservation {
    fn from(run: StoredObservation) -> Self {
        Self {
            values: RunRow {
                numbers: run.values.iter().map(|value| value.map(f64::from_bits)).collect(),
                histograms: run.histograms,
            },
            counts: Counters(std::array::from_fn(|index| {
                run.counts.get(index).map_or(0.0, |&bits| f64::from_bits(bits))
            })),
            in_use: run.in_use.iter().map(|hour| hour.map(f64::from_bits)).collect(),
            longest_line_wait: Span::from_nanos(run.longest_line_wait_ns),
        }
    }
}

impl AsRef<RunRow> for RunObservation {
    fn as_ref(&self) -> &RunRow {
        &self.values
    }
}

/// The settings of an observer: which faxes it counts, and which day it records.
#[derive(Clone, Debug)]
pub(crate) struct ObservationScope {
    /// The outage, or the whole measured period if there is none.
    pub(super) window: Window,
    /// The components, such as servers or trunks, that are down during the outage.
    pub(super) failed_parts: Vec<Part>,
    /// The start of the day for which hourly usage is recorded.
    pub(super) day_start: Time,
}

has_content!(struct ObservationScope { window, failed_parts, day_start });

/// The usage of lines or channels in one hour.
#[derive(Clone, Copy, Debug, Default)]
struct HourlyUsage {
    /// Busy time, summed over all lines.
    busy_secs: f64,
    /// The largest number in use at once.
    peak: f64,
}

/// Collects the `RunObservation` of one run.
pub(super) struct CapacityObserver {
    /// For each server, whether its calls use the resource being sized.
    uses_resource: Vec<bool>,
    /// Whether that resource is lines, which unlike channels are in use during turnaround.
    sizes_lines: bool,
    scope: ObservationScope,
    /// The time up to which usage has been added to `hours`.
    now: Time,
    /// The number of lines or channels of the sized resource that are in use now.
    in_use: u32,
    hours: [HourlyUsage; HOURS_PER_DAY],
    counts: Counters,
    longest_line_wait: Span,
}

impl CapacityObserver {
    pub(super) fn new(
        scenario: &Scenario,
        resource: Option<&SizedResource>,
        scope: ObservationScope,
    ) -> Self {
        let uses_resource =
            |server| resource.is_some_and(|resource| resource.is_used_by(scenario, server));
        Self {
            uses_resource: (0..scenario.servers.len()).map(uses_resource).collect(),
            sizes_lines: matches!(
                resource,
                Some(SizedResource::Lines(_) | SizedResource::UnequalLines)
            ),
            scope,
            now: Time::ZERO,
            in_use: 0,
            hours: [HourlyUsage::default(); HOURS_PER_DAY],
            counts: Counters::default(),
            longest_line_wait: Span::ZERO,
        }
    }

    /// Ends the observation at `end`, and attaches the probe `values`.
    pub(super) fn finish(mut self, end: Time, values: RunRow) -> RunObservation {
        self.advance_to(end);
        let in_use = self.hours.iter().map(|hour| [hour.busy_secs / HOUR.as_secs_f64(), hour.peak]);
        RunObservation {
            values,
            counts: self.counts,
            in_use: in_use.collect(),
            longest_line_wait: self.longest_line_wait,
        }
    }

    /// Returns whether `part` is one of those that the outage takes down.
    fn is_failed(&self, part: Option<Part>) -> bool {
        part.is_some_and(|part| self.scope.failed_parts.contains(&part))
    }

    fn count_if(&mut self, counter: Counter, condition: bool) {
        self.counts.add(counter, f64::from(u8::from(condition)));
    }

    /// Advances the clock to `until`, adding the current usage to each hour on the way. Time
    /// outside the recorded day is skipped.
    fn advance_to(&mut self, until: Time) {
        let in_use = f64::from(self.in_use);
        while self.now < until {
            let Some(elapsed) = self.now.as_nanos().checked_sub(self.scope.day_start.as_nanos())
            else {
                self.now = until.min(self.scope.day_start);
                continue;
            };
            let hour = elapsed / HOUR.as_nanos();
            let step_end = until.min(self.scope.day_start + HOUR * (hour + 1));
            let Some(usage) = self.hours.get_mut(hour as usize) else { break };
            usage.busy_secs += in_use * step_end.since(self.now).as_secs_f64();
            usage.peak = usage.peak.max(in_use);
            self.now = step_end;
        }
        self.now = until;
    }

    /// Accounts for the start or the end of a call. A call between two servers occupies a line at
    /// each.
    #[inline(never)]
    fn record_call(&mut self, now: Time, parties: CallParties, is_start: bool) {
        for server in [Some(parties.server), parties.peer].into_iter().flatten() {
            self.update_usage(now, server.index(), is_start);
        }
    }

    /// Accounts for a line of the server with index `server` that becomes busy or idle.
    fn update_usage(&mut self, now: Time, server: usize, is_start: bool) {
        self.advance_to(now);
        let line_count = u32::from(self.uses_resource.get(server) == Some(&true));
        self.in_use = if is_start {
            self.in_use + line_count
        } else {
            self.in_use.saturating_sub(line_count)
        };
    }

    #[inline(never)]
    fn on_call_over(&mut self, now: Time, call: &FinishedCall) {
        if call.is_complete() {
            self.counts.add(Counter::CompletedCalls, 1.0);
            self.counts.add(Counter::CallSeconds, now.since(call.dialled).as_secs_f64());
        } else if call.answered.is_some() {
            self.counts.add(Counter::DroppedCalls, 1.0);
            self.counts.add(Counter::DroppedSeconds, now.since(call.dialled).as_secs_f64());
        }
    }

    /// Counts a fax that failed, or that an outage delayed. `breakdown.end` is the reason for a
    /// failure.
    fn count_failure_or_delay(&mut self, job: &Settlement, breakdown: &LatencyBreakdown) {
        let is_incoming = job.direction == Direction::Incoming;
        self.count_if(
            Counter::Unreadable,
            job.outcome != Some(Outcome::Lost) && breakdown.was_unreadable(),
        );
        let category = match job.outcome {
            Some(Outcome::Lost)
                if is_incoming && breakdown.end == Some(FailureReason::ServerDown) =>
            {
                Counter::Unread
            }
            Some(Outcome::Lost) => Counter::Lost,
            Some(Outcome::Rejected | Outcome::Failed) if is_incoming => Counter::CallerGaveUp,
            Some(Outcome::Rejected | Outcome::Failed) => Counter::SendFailed,
            Some(Outcome::Delivered) | None
                if breakdown.spent.on(Cause::Down) >= MIN_NOTICEABLE_DELAY =>
            {
                Counter::Delayed
            }
            Some(Outcome::Delivered) | None => return,
        };
        self.counts.add(category, 1.0);
        let was_dropped_by_outage =
            breakdown.end == Some(FailureReason::CallerBroken) && breakdown.failed_part.is_some();
        self.count_if(Counter::CallerDropped, was_dropped_by_outage);
        for (counter, reason) in [
            (Counter::Expired, FailureReason::Expired),
            (Counter::TooLarge, FailureReason::TooLarge),
        ] {
            self.count_if(
                counter,
                category == Counter::SendFailed && breakdown.end == Some(reason),
            );
        }
    }

    /// Counts an outgoing fax, and each kind of wait that delayed it noticeably.
    fn count_waits(&mut self, breakdown: &LatencyBreakdown) {
        let spent = |causes: &[Cause]| {
            causes.iter().fold(Span::ZERO, |sum, &it| sum + breakdown.spent.on(it))
        };
        let at_server = spent(&[Cause::Coding, Cause::Disk, Cause::SecondCopy]);
        self.counts.add(Counter::OutboundOffered, 1.0);
        // `Pause` is the wait before a retry, and `Number` the wait for other calls to the same
        // number.
        self.count_if(
            Counter::WaitedForDestination,
            spent(&[Cause::Pause, Cause::Number]) >= MIN_NOTICEABLE_DELAY,
        );
        self.count_if(
            Counter::WaitedForLine,
            spent(&[Cause::Line, Cause::Channel]) >= MIN_NOTICEABLE_DELAY,
        );
        self.count_if(Counter::WaitedForOutage, spent(&[Cause::Down]) >= MIN_NOTICEABLE_DELAY);
        // Every fax is rendered, so time at the server counts as a wait only if it is at least a
        // tenth of the call time.
        self.count_if(
            Counter::WaitedForServer,
            at_server >= MIN_NOTICEABLE_DELAY && at_server * 10 >= spent(&[Cause::Call]),
        );
    }
}

impl Observer for CapacityObserver {
    fn see(&mut self, now: Time, event: &TraceEvent) {
        match *event {
            TraceEvent::CallBegins(parties) => self.record_call(now, parties, true),
            TraceEvent::CallEnds(parties) => self.record_call(now, parties, false),
            TraceEvent::CallOver(ref call) => self.on_call_over(now, call),
            TraceEvent::Dialled(ref dial) => {
                self.count_if(Counter::IncomingCalls, dial.direction == Direction::Incoming);
            }
            _ => {}
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        let window = self.scope.window;
        match *annotation {
            Annotation::Unanswered(_) => self.counts.add(Counter::Unanswered, 1.0),
            Annotation::Duplicate { is_result_only: false, failed_part, .. } => {
                self.count_if(
                    Counter::Duplicates,
                    window.contains(now) || self.is_failed(failed_part),
                );
            }
            Annotation::Turnaround(turnaround) if self.sizes_lines => {
                self.update_usage(now, turnaround.server.index(), !turnaround.is_over);
            }
            Annotation::Duplicate { .. }
            | Annotation::Turnaround(_)
            | Annotation::TimedCall(_)
            | Annotation::Call(..)
            | Annotation::V34Call(_)
            | Annotation::CallSummary { .. }
            | Annotation::DroppedByTrunk(_)
            | Annotation::Damaged(_)
            | Annotation::VoiceCall(..)
            | Annotation::VoiceBlocked(_)
            | Annotation::OneCopy(_)
            | Annotation::NotSubmitted
            | Annotation::TimedFax { .. }
            | Annotation::InFlightAtEnd(_)
            | Annotation::NeverDelivered(..)
            | Annotation::Backlog(_)
            | Annotation::Congestion(..)
            | Annotation::PeerCallOver(_)
            | Annotation::TookOver(..)
            | Annotation::Returned(..)
            | Annotation::InDoubt(_)
            | Annotation::Stored(..)
            | Annotation::Deleted(..)
            | Annotation::Noticed(..)
            | Annotation::Referred(_) => {}
        }
    }

    // Called with each fax's final record and the breakdown of its time by cause.
    fn reckon(&mut self, _: Time, job: &Settlement, breakdown: &LatencyBreakdown) {
        let line_wait = breakdown.spent.on(Cause::Line) + breakdown.spent.on(Cause::Channel);
        self.longest_line_wait = self.longest_line_wait.max(line_wait);
        // A fax without an outcome is still in progress at the end of the run. It counts as
        // undelivered only if it has waited for a line or channel.
        let is_undelivered =
            job.outcome.map_or(line_wait >= MIN_NOTICEABLE_DELAY, |it| it != Outcome::Delivered);
        self.count_if(Counter::Undelivered, is_undelivered);
        let is_dropped = matches!(
            breakdown.end,
            Some(
                FailureReason::Broken
                    | FailureReason::CallerBroken
                    | FailureReason::TrunkErrors
                    | FailureReason::CallTooLong
            )
        );
        self.count_if(Counter::DroppedFaxes, is_dropped);
        let window = self.scope.window;
        let is_in_window = window.contains(job.arrived) || window.contains(breakdown.due);
        // A trunk's errors are not those of its outage.
        let failed_part = breakdown.failed_part.filter(|_| !breakdown.is_dropped_by_trunk());
        let blamed_parts = [failed_part, breakdown.outage.map(|outage| outage.part)];
        let is_hit = blamed_parts.into_iter().any(|part| self.is_failed(part));
        if is_in_window || is_hit {
            self.count_failure_or_delay(job, breakdown);
        }
        if is_in_window && job.direction == Direction::Outgoing {
            self.count_waits(breakdown);
        }
    }
}
