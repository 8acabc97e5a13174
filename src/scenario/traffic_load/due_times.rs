//! The times at which the faxes of a source become due, and the bursts in which many do at once.

use std::borrow::Cow;

use super::busy_hour::step_times;
use crate::base::engine::Distribution;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::events::Direction;
use crate::record::window::Window;
use crate::scenario::calendar::{Clock, Moment};
use crate::scenario::hours::WeeklyHours;
use crate::scenario::{Arrivals, Scenario, Traffic};

const INSTANT: Span = Span::from_nanos(1);
/// The faxes of a burst become due within this time.
const BURST_LENGTH: Span = Span::from_secs(300);
/// The fewest faxes of a burst.
const MIN_BURST: f64 = 3.0;
/// The same in a log, where fewer often come together by chance.
const MIN_LOGGED_BURST: f64 = 10.0;
/// Faxes that do not come at one instant are a burst only if they are this fraction of their hour's.
const MIN_SHARE_OF_HOUR: f64 = 0.25;

/// Returns the earliest time at which an outgoing fax may be sent.
pub(crate) fn due_time(
    start: Clock,
    offered: Time,
    send_at: Option<Moment>,
    hours: Option<&WeeklyHours>,
) -> Time {
    let earliest = send_at.map_or(offered, |moment| moment.next(start, offered));
    hours.map_or(earliest, |hours| hours.next(start, earliest))
}

/// Faxes of one source that become due within minutes, as those of a batch do.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Burst {
    /// From the first of their due times until just after the last.
    pub(crate) window: Window,
    pub(crate) faxes: f64,
}

impl Traffic {
    pub(super) const fn is_deferred(&self) -> bool {
        self.send_at.is_some() || self.hours.is_some()
    }

    /// Returns the time after which its faxes expire, if any do.
    pub(crate) fn longest_lifetime(&self) -> Option<Span> {
        self.directions().into_iter().filter_map(|direction| self.lifetime(direction)).max()
    }

    /// Returns the earliest time at which an outgoing fax can be offered without being due before `time`.
    pub(super) fn first_offer_due_from(&self, start: Clock, mut time: Time) -> Time {
        if let Some(hours) = &self.hours {
            let mut earliest =
                if hours.include(start, time.earlier_by(INSTANT)) { time } else { Time::ZERO };
            while earliest < time {
                let middle = earliest + Span::from_nanos(time.since(earliest).as_nanos() / 2);
                if hours.next(start, middle) < time {
                    earliest = middle + INSTANT;
                } else {
                    time = middle;
                }
            }
        }
        match self.send_at.filter(|_| time > Time::ZERO) {
            Some(moment) => moment
                .last_occurrence(start, time.earlier_by(INSTANT))
                .map_or(Time::ZERO, |last| last + INSTANT),
            None => time,
        }
    }

    /// Returns the expected number of faxes that become due in `window`. A fax is due when it is
    /// offered, unless it is outgoing and `send-at` or `hours` defers it.
    pub(crate) fn due_in(
        &self,
        scenario: &Scenario,
        window: Window,
        direction: Option<Direction>,
    ) -> f64 {
        let is_internal =
            !matches!(self.arrivals, Arrivals::Log(_)) && !self.has_route(Direction::Outgoing);
        if !self.is_deferred()
            || is_internal
            || direction.is_some_and(|direction| direction != Direction::Outgoing)
        {
            return self.offered_in(scenario, window, direction);
        }
        let [from, until] =
            [window.from, window.until].map(|time| self.first_offer_due_from(scenario.start, time));
        let outgoing = self.offered_in(scenario, Window { from, until }, Some(Direction::Outgoing));
        outgoing
            + direction.map_or_else(
                || self.offered_in(scenario, window, Some(Direction::Incoming)),
                |_| 0.0,
            )
    }

    /// Returns the times in `period` at which faxes are known to become due, in order.
    fn fixed_due_times(&self, scenario: &Scenario, period: Window) -> Vec<Time> {
        let mut times = match &self.arrivals {
            Arrivals::At { instants, .. } => instants.clone(),
            Arrivals::Log(log) => log.rows.iter().map(|row| row.at).collect(),
            _ => Vec::new(),
        };
        if self.is_deferred() {
            for offered in [times.clone(), step_times(scenario), vec![Time::ZERO]].concat() {
                let due = due_time(scenario.start, offered, self.send_at, self.hours.as_ref());
                times.extend((due > offered).then_some(due));
            }
            times.stable_sort();
        }
        times.retain(|&time| period.contains(time));
        times.dedup();
        times
    }

    /// Returns the faxes of the measured run that are due at a fixed time, but in none of the source's
    /// `bursts`. Those of a log are its steady traffic.
    pub(super) fn scheduled_between(&self, scenario: &Scenario, bursts: &[Burst]) -> Vec<Burst> {
        let mut others = Vec::new();
        if !self.active || matches!(self.arrivals, Arrivals::Log(_)) {
            return others;
        }
        for from in self.fixed_due_times(scenario, scenario.measured_window()) {
            let window = Window { from, until: from + INSTANT };
            let faxes = self.due_in(scenario, window, None);
            let next = bursts.get(bursts.partition_point(|burst| burst.window.until <= from));
            if faxes >= 0.5 && !next.is_some_and(|burst| burst.window.contains(from)) {
                others.push(Burst { window, faxes });
            }
        }
        others
    }

    /// Returns the bursts that begin in `period`, in order.
    pub(crate) fn bursts(&self, scenario: &Scenario, period: Window) -> Vec<Burst> {
        let least =
            if matches!(self.arrivals, Arrivals::Log(_)) { MIN_LOGGED_BURST } else { MIN_BURST };
        let volume = |from: Time, length: Span| {
            self.due_in(scenario, Window { from, until: from + length }, None)
        };
        let times = self.fixed_due_times(scenario, period);
        let mut bursts = Vec::<Burst>::new();
        for &from in &times {
            let faxes = volume(from, BURST_LENGTH);
            let at_once = volume(from, INSTANT);
            if faxes < least
                || at_once < 0.5
                || bursts.last().is_some_and(|burst| burst.window.contains(from))
            {
                continue;
            }
            let in_hour = volume(from.earlier_by(BURST_LENGTH * 6), BURST_LENGTH * 12);
            if at_once >= least || faxes >= MIN_SHARE_OF_HOUR * in_hour {
                let last_due = times[times.partition_point(|&time| time < from + BURST_LENGTH) - 1];
                let window = Window { from, until: last_due + INSTANT };
                bursts.push(Burst { window, faxes: volume(from, window.length()) });
            }
        }
        bursts.retain(|burst| burst.faxes >= least);
        bursts
    }
}

impl Scenario {
    /// Returns the scenario with a list of times for the batches that come at a fixed `interval`. Their mean
    /// rate says nothing about the moments at which they are due.
    pub(crate) fn with_timed_batches(&self) -> Cow<'_, Self> {
        let mut timed = Cow::Borrowed(self);
        for (source, traffic) in self.traffic.iter().enumerate() {
            if let Arrivals::Renewal { interval: Distribution::Constant(seconds), mix } =
                &traffic.arrivals
                && *seconds > BURST_LENGTH.as_secs_f64()
                && traffic.batch.mean() >= MIN_BURST
            {
                let interval = Span::from_secs_f64(*seconds);
                let count = self.length.as_nanos() / interval.as_nanos();
                let instants = (1..=count).map(|number| Time::ZERO + interval * number).collect();
                timed.to_mut().traffic[source].arrivals =
                    Arrivals::At { instants, mix: mix.clone() };
            }
        }
        timed
    }

    /// If an `outage` can hold up a burst, returns the time until which its faxes may compete with
    /// later ones.
    pub(crate) fn end_of_held_bursts(&self, outage: Window) -> Option<Time> {
        let mut end = None;
        for traffic in self.active_traffic() {
            let lifetime = traffic.longest_lifetime().unwrap_or(BURST_LENGTH);
            let period = Window { from: outage.from.earlier_by(lifetime), ..outage };
            if let Some(burst) = traffic.bursts(self, period).last() {
                // The lifetime of a burst that is submitted at the repair begins then.
                let due =
                    if burst.window.from < outage.from { burst.window.from } else { outage.until };
                end = end.max(Some(due + lifetime));
            }
        }
        end
    }
}
