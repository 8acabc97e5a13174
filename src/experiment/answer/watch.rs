//! What is seen of one run when somebody asks whether a site has enough: the measures that are asked for, how many
//! lines or channels are in use hour by hour, and what held up the faxes that were sent.

use super::supply::Supply;
use crate::record::answer::{Count, NOTICED};
use crate::record::causes::{Cause, End, Reckoning};
use crate::scenario::Scenario;
use crate::simulation::{
    self, CallOver, Caller, Direction, Observer, Outcome, Settlement, TraceEvent,
};
use crate::units::{Span, Time};

/// Hours of a day.
pub(crate) const HOURS: usize = 24;

const HOUR: Span = Span::from_secs(3_600);

/// What was seen of a run.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Seen {
    /// The measures that were asked for, in that order.
    pub values: Vec<Option<f64>>,
    /// What is counted of it, in the order of [`Count`].
    pub counts: [f64; COUNTS],
    /// Lines or channels in use in each hour of the busiest day: on average, and the most at once.
    pub in_use: Vec<[f64; 2]>,
}

const COUNTS: usize = Count::CallSeconds as usize + 1;

impl Seen {
    /// How much of it there was.
    pub(crate) const fn count(&self, what: Count) -> f64 {
        self.counts[what as usize]
    }
}

impl AsRef<[Option<f64>]> for Seen {
    fn as_ref(&self) -> &[Option<f64>] {
        &self.values
    }
}

/// Runs a scenario and takes these measures, for as long as `go_on` says so. `day` is when the day begins of which the hours
/// are shown.
pub(super) fn watch(
    scenario: &Scenario,
    supply: &Supply,
    measures: &[String],
    day: Time,
    go_on: &mut dyn FnMut() -> bool,
) -> Option<Seen> {
    let mut watcher = Watcher::new(scenario, supply, day);
    let finished = simulation::run(scenario, &mut watcher, &mut |_| go_on())?;
    watcher.passes(Time::ZERO + scenario.length);
    let values = finished.results(scenario).values();
    let value = |name: &String| values.iter().find(|value| value.name == *name)?.value;
    let hours = watcher.hours.iter().map(|hour| [hour.busy / HOUR.as_secs_f64(), hour.most]);
    let in_use = hours.collect();
    Some(Seen { values: measures.iter().map(value).collect(), counts: watcher.counts, in_use })
}

/// Lines or channels in use in an hour.
#[derive(Clone, Copy, Debug, Default)]
struct Hour {
    /// Seconds, each line's own.
    busy: f64,
    /// The most at once.
    most: f64,
}

struct Watcher {
    /// By server: whether its calls count.
    counts_calls_of: Vec<bool>,
    day: Time,
    now: Time,
    in_use: u32,
    hours: [Hour; HOURS],
    counts: [f64; COUNTS],
}

impl Watcher {
    fn new(scenario: &Scenario, supply: &Supply, day: Time) -> Self {
        let counts_calls_of =
            (0..scenario.servers.len()).map(|server| supply.serves(scenario, server)).collect();
        Self {
            counts_calls_of,
            day,
            now: Time::ZERO,
            in_use: 0,
            hours: [Hour::default(); HOURS],
            counts: [0.0; COUNTS],
        }
    }

    fn add(&mut self, what: Count, amount: f64) {
        self.counts[what as usize] += amount;
    }

    /// As many are in use until then as now.
    fn passes(&mut self, until: Time) {
        let in_use = f64::from(self.in_use);
        while self.now < until {
            let Some(into) = self.now.as_nanos().checked_sub(self.day.as_nanos()) else {
                self.now = until.min(self.day);
                continue;
            };
            let hour = into / HOUR.as_nanos();
            let next = until.min(self.day + HOUR * (hour + 1));
            let Some(of_hour) = self.hours.get_mut(hour as usize) else { break };
            of_hour.busy += in_use * next.since(self.now).as_secs_f64();
            of_hour.most = of_hour.most.max(in_use);
            self.now = next;
        }
        self.now = until;
    }

    fn call(&mut self, now: Time, caller: Caller, begins: bool) {
        self.passes(now);
        let servers = [Some(caller.server), caller.peer].into_iter().flatten();
        let count =
            servers.filter(|server| self.counts_calls_of.get(server.index()) == Some(&true));
        let count = count.count() as u32;
        self.in_use = if begins { self.in_use + count } else { self.in_use.saturating_sub(count) };
    }

    fn call_is_over(&mut self, now: Time, call: &CallOver) {
        if call.is_complete() {
            self.add(Count::Calls, 1.0);
            self.add(Count::CallSeconds, now.since(call.dialled).as_secs_f64());
        }
    }
}

impl Observer for Watcher {
    fn see(&mut self, now: Time, happening: &TraceEvent) {
        match *happening {
            TraceEvent::CallBegins(caller) => self.call(now, caller, true),
            TraceEvent::CallEnds(caller) => self.call(now, caller, false),
            TraceEvent::CallOver(ref call) => self.call_is_over(now, call),
            _ => {}
        }
    }

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn reckon(&mut self, _: Time, job: &Settlement, reckoning: &Reckoning) {
        let waits = reckoning.spent.on(Cause::Line) + reckoning.spent.on(Cause::Channel);
        let is_lost = job.outcome.map_or(waits >= NOTICED, |outcome| outcome != Outcome::Delivered);
        self.add(Count::Lost, f64::from(u8::from(is_lost)));
        let has_failed = job.outcome.is_some_and(|outcome| outcome != Outcome::Delivered);
        if job.direction == Direction::Incoming {
            self.add(Count::GaveUp, f64::from(u8::from(has_failed)));
            return self.add(Count::Received, 1.0);
        }
        if job.direction != Direction::Outgoing {
            return;
        }
        self.add(Count::Sent, 1.0);
        let spent = |causes: &[Cause]| {
            causes.iter().fold(Span::ZERO, |sum, &cause| sum + reckoning.spent.on(cause))
        };
        let held = [
            (Count::HeldByNumber, spent(&[Cause::Pause, Cause::Number])),
            (Count::HeldByLines, spent(&[Cause::Line, Cause::Channel])),
            (Count::HeldByOutage, spent(&[Cause::Down])),
            (Count::HeldByServer, spent(&[Cause::Coding, Cause::Storage])),
        ];
        for (what, span) in held {
            // Image processing is part of a fax's way, and has held it up only if it is slow beside the call.
            let is_slow = what != Count::HeldByServer || span * 10 >= spent(&[Cause::Call]);
            self.add(what, f64::from(u8::from(span >= NOTICED && is_slow)));
        }
        for (what, end) in [(Count::Expired, End::Expired), (Count::TooLarge, End::TooLarge)] {
            self.add(what, f64::from(u8::from(reckoning.end == Some(end))));
        }
        self.add(Count::NeverSent, f64::from(u8::from(has_failed)));
        let is_left = job.outcome.is_none() && spent(&[Cause::Down]) >= NOTICED;
        self.add(Count::Left, f64::from(u8::from(is_left)));
    }
}
