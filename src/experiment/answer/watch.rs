//! What is seen of one run beside its metrics: how many lines or channels are in use hour by hour, the harm that is done, and what
//! stands in the way of calls and faxes.

use super::supply::Supply;
use crate::record::capacity::{Counter, Counters};
use crate::record::causes::{Cause, FailureReason, LatencyBreakdown, MIN_NOTICEABLE_DELAY};
use crate::record::events::{Annotation, AnnotationKind, Obstacle};
use crate::record::window::Window;
use crate::scenario::{Part, Scenario};
use crate::simulation::{
    CallParties, Direction, FinishedCall, Observer, Outcome, Settlement, TraceEvent,
};
use crate::units::{Span, Time};

/// Hours of a day.
const HOURS: usize = 24;

const HOUR: Span = Span::from_secs(3_600);

/// What was seen of a run.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Seen {
    /// The values of the probes, in their order.
    pub(super) values: Vec<Option<f64>>,
    pub(super) counts: Counters,
    /// How often each obstacle stood in the way.
    pub(super) obstacles: Vec<(Victim, Obstacle, u32)>,
    /// Lines or channels in use in each hour of the busiest day: on average, and the most at once.
    pub(super) in_use: Vec<[f64; 2]>,
}

impl AsRef<[Option<f64>]> for Seen {
    fn as_ref(&self) -> &[Option<f64>] {
        &self.values
    }
}

/// What an obstacle stands in the way of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Victim {
    /// A call from a facsimile, which is not answered.
    Call,
    /// A fax, which fails or is late.
    Fax(Direction),
}

/// What a watcher looks at.
#[derive(Clone, Copy, Debug)]
pub(super) struct Focus {
    /// The outage, or else the whole run.
    pub(super) window: Window,
    /// The part whose outage that is.
    pub(super) failed: Option<Part>,
    /// When the day begins of which the hours are shown.
    pub(super) day: Time,
    /// A fax that takes longer misses a target.
    pub(super) deadline: Span,
}

/// Lines or channels in use in an hour.
#[derive(Clone, Copy, Debug, Default)]
struct Hour {
    /// Seconds, each line's own.
    busy: f64,
    /// The most at once.
    most: f64,
}

pub(super) struct Watcher {
    /// By server: whether its calls count.
    counts_calls_of: Vec<bool>,
    focus: Focus,
    now: Time,
    in_use: u32,
    hours: [Hour; HOURS],
    counts: Counters,
    obstacles: Vec<(Victim, Obstacle, u32)>,
}

impl Watcher {
    pub(super) fn new(scenario: &Scenario, supply: Option<&Supply>, focus: Focus) -> Self {
        let serves = |server| supply.is_some_and(|supply| supply.serves(scenario, server));
        Self {
            counts_calls_of: (0..scenario.servers.len()).map(serves).collect(),
            focus,
            now: Time::ZERO,
            in_use: 0,
            hours: [Hour::default(); HOURS],
            counts: Counters::default(),
            obstacles: Vec::new(),
        }
    }

    /// The run is over, and has these values.
    pub(super) fn finish(mut self, end: Time, values: Vec<Option<f64>>) -> Seen {
        self.passes(end);
        let in_use = self.hours.iter().map(|hour| [hour.busy / HOUR.as_secs_f64(), hour.most]);
        Seen { values, counts: self.counts, in_use: in_use.collect(), obstacles: self.obstacles }
    }

    fn count_if(&mut self, what: Counter, is_so: bool) {
        self.counts.add(what, f64::from(u8::from(is_so)));
    }

    fn meets(&mut self, victim: Victim, obstacle: Obstacle) {
        match self.obstacles.iter_mut().find(|it| (it.0, it.1) == (victim, obstacle)) {
            Some((.., count)) => *count += 1,
            None => self.obstacles.push((victim, obstacle, 1)),
        }
    }

    /// As many are in use until then as now.
    fn passes(&mut self, until: Time) {
        let in_use = f64::from(self.in_use);
        while self.now < until {
            let Some(into) = self.now.as_nanos().checked_sub(self.focus.day.as_nanos()) else {
                self.now = until.min(self.focus.day);
                continue;
            };
            let hour = into / HOUR.as_nanos();
            let next = until.min(self.focus.day + HOUR * (hour + 1));
            let Some(of_hour) = self.hours.get_mut(hour as usize) else { break };
            of_hour.busy += in_use * next.since(self.now).as_secs_f64();
            of_hour.most = of_hour.most.max(in_use);
            self.now = next;
        }
        self.now = until;
    }

    fn call(&mut self, now: Time, caller: CallParties, begins: bool) {
        self.passes(now);
        let servers = [Some(caller.server), caller.peer].into_iter().flatten();
        let count =
            servers.filter(|server| self.counts_calls_of.get(server.index()) == Some(&true));
        let count = count.count() as u32;
        self.in_use = if begins { self.in_use + count } else { self.in_use.saturating_sub(count) };
    }

    fn call_is_over(&mut self, now: Time, call: &FinishedCall) {
        if call.is_complete() {
            self.counts.add(Counter::Calls, 1.0);
            self.counts.add(Counter::CallSeconds, now.since(call.dialled).as_secs_f64());
        }
    }

    fn count_harm(&mut self, job: &Settlement, reckoning: &LatencyBreakdown) {
        let is_incoming = job.direction == Direction::Incoming;
        let what = match job.outcome {
            Some(Outcome::Lost)
                if is_incoming && reckoning.end == Some(FailureReason::ServerDown) =>
            {
                Counter::Unread
            }
            Some(Outcome::Lost) => Counter::Lost,
            Some(Outcome::Refused | Outcome::Abandoned) if is_incoming => Counter::GaveUp,
            Some(Outcome::Refused | Outcome::Abandoned) => Counter::SendFailed,
            Some(Outcome::Delivered) | None
                if reckoning.spent.on(Cause::Down) >= MIN_NOTICEABLE_DELAY =>
            {
                Counter::Delayed
            }
            Some(Outcome::Delivered) | None => return,
        };
        self.counts.add(what, 1.0);
        let is_cut_off =
            reckoning.end == Some(FailureReason::CallerBroken) && reckoning.failed_part.is_some();
        self.count_if(Counter::CutOff, is_cut_off);
        for (count, end) in [
            (Counter::Expired, FailureReason::Expired),
            (Counter::TooLarge, FailureReason::TooLarge),
        ] {
            self.count_if(count, what == Counter::SendFailed && reckoning.end == Some(end));
        }
    }

    fn count_waits(&mut self, reckoning: &LatencyBreakdown) {
        let spent = |causes: &[Cause]| {
            causes.iter().fold(Span::ZERO, |sum, &it| sum + reckoning.spent.on(it))
        };
        let at_server = spent(&[Cause::Coding, Cause::Storage, Cause::SecondCopy]);
        self.counts.add(Counter::Sent, 1.0);
        self.count_if(
            Counter::HeldByNumber,
            spent(&[Cause::Pause, Cause::Number]) >= MIN_NOTICEABLE_DELAY,
        );
        self.count_if(
            Counter::HeldByLines,
            spent(&[Cause::Line, Cause::Channel]) >= MIN_NOTICEABLE_DELAY,
        );
        self.count_if(Counter::HeldByOutage, spent(&[Cause::Down]) >= MIN_NOTICEABLE_DELAY);
        // Image processing is part of a fax's way, and has held it up only if it is slow beside the call.
        self.count_if(
            Counter::HeldByServer,
            at_server >= MIN_NOTICEABLE_DELAY && at_server * 10 >= spent(&[Cause::Call]),
        );
    }
}

/// What made a fax fail, or take longer than the deadline. Calls that come in and are not answered count as calls instead.
fn obstacle(job: &Settlement, reckoning: &LatencyBreakdown, deadline: Span) -> Option<Obstacle> {
    let spent = reckoning.until_arrival.as_ref().unwrap_or(&reckoning.spent);
    let has_failed = matches!(job.outcome, Some(Outcome::Refused | Outcome::Abandoned));
    if !has_failed && job.arrived + spent.total() <= reckoning.due + deadline {
        return None;
    }
    let cause = match (reckoning.end, reckoning.failed_part) {
        (Some(FailureReason::TooLarge), _) => Cause::Storage,
        (Some(FailureReason::NoLine), _) => Cause::Line,
        (Some(FailureReason::TrunkFull), _) => Cause::Channel,
        (Some(FailureReason::Outage), Some(part)) => return Some(Obstacle::Outage(part)),
        (Some(FailureReason::Busy | FailureReason::NoAnswer | FailureReason::Broken), _) => {
            Cause::Pause
        }
        _ => spent.main_delay()?,
    };
    Some(match (cause, reckoning.outage) {
        (Cause::Caller | Cause::Down, _) if job.direction == Direction::Incoming => return None,
        (Cause::Call, _) if has_failed => return None,
        (Cause::Down, Some(outage)) if outage.lacked_copy => Obstacle::SecondCopy,
        (Cause::Down, Some(outage)) if outage.in_backlog * 2 > spent.on(Cause::Down) => {
            if outage.lacked_channel { Obstacle::Channels(None) } else { Obstacle::Lines(None) }
        }
        (Cause::Down, _) if job.stranded => Obstacle::NoFailover,
        (Cause::Down, Some(outage)) => Obstacle::Outage(outage.part),
        // A disk that is full of faxes which wait for lines is no limit of its own.
        (Cause::Storage, _) if spent.on(Cause::Line) >= MIN_NOTICEABLE_DELAY => {
            Obstacle::Lines(None)
        }
        (Cause::Storage, _) if spent.on(Cause::Channel) >= MIN_NOTICEABLE_DELAY => {
            Obstacle::Channels(None)
        }
        (Cause::Line, _) => Obstacle::Lines(None),
        (Cause::Channel, _) => Obstacle::Channels(None),
        (Cause::Storage, _) => Obstacle::Disk(job.home),
        (Cause::SecondCopy, _) => Obstacle::SecondCopy,
        (cause, _) => Obstacle::Other(cause),
    })
}

impl Observer for Watcher {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        match *happening {
            TraceEvent::CallBegins(caller) => self.call(now, caller, true),
            TraceEvent::CallEnds(caller) => self.call(now, caller, false),
            TraceEvent::CallOver(ref call) => self.call_is_over(now, call),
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
        let Focus { window, failed, .. } = self.focus;
        match annotation.0 {
            AnnotationKind::Unanswered(call) => {
                self.counts.add(Counter::Unanswered, 1.0);
                if window.contains(call.dialled_at) {
                    self.meets(Victim::Call, call.obstacle);
                }
            }
            AnnotationKind::Duplicate { is_result: false, failed_part: during, .. } => {
                self.count_if(
                    Counter::Duplicates,
                    window.contains(now) || failed.is_some() && during == failed,
                );
            }
            AnnotationKind::Duplicate { .. }
            | AnnotationKind::TimedCall(_)
            | AnnotationKind::OneCopy
            | AnnotationKind::Referred => {}
        }
    }

    fn reckon(&mut self, _: Time, job: &Settlement, reckoning: &LatencyBreakdown) {
        let waits = reckoning.spent.on(Cause::Line) + reckoning.spent.on(Cause::Channel);
        let is_undelivered =
            job.outcome.map_or(waits >= MIN_NOTICEABLE_DELAY, |it| it != Outcome::Delivered);
        self.count_if(Counter::Undelivered, is_undelivered);
        let Focus { window, failed, deadline, .. } = self.focus;
        let is_offered = window.contains(job.arrived) || window.contains(reckoning.due);
        let causes = [reckoning.failed_part, reckoning.outage.map(|outage| outage.part)];
        if is_offered || failed.is_some() && causes.contains(&failed) {
            self.count_harm(job, reckoning);
        }
        if is_offered {
            if job.direction == Direction::Outgoing {
                self.count_waits(reckoning);
            }
            if let Some(obstacle) = obstacle(job, reckoning, deadline) {
                self.meets(Victim::Fax(job.direction), obstacle);
            }
        }
    }
}
