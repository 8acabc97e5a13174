//! Finds the periods in which a server logged no call at all, as when it is down. Its log then has
//! neither failures nor traffic, and afterwards a backlog that a model must not take for a burst.
//!
//! A silence is compared with the same hours of other days, so that nights, lunch breaks and the
//! pauses between bursts are none.

use std::ops::Range;

use super::hours::is_business_day;
use super::{HOUR, HOURS_PER_DAY};
use crate::base::units::{Date, Span};

const DAY: Span = Span::from_secs(HOURS_PER_DAY * 3_600);
/// The shortest silence. A whole day without calls is a holiday instead.
const MIN_SILENCE: Span = Span::from_secs(30 * 60);
/// The fewest days with which a silence can be compared.
const MIN_OTHER_DAYS: usize = 3;
/// The fewest calls that a typical day has in the hours of a silence.
const MIN_MISSING_CALLS: usize = 20;
/// A silence is this many times as long as the longest pause in those hours on nine days in ten.
const SILENCE_FACTOR: u64 = 5;

/// The calls of a server, each as its start and end, in the order of their starts.
pub(super) struct ServerCalls(pub(super) Vec<Range<Date>>);

impl ServerCalls {
    pub(super) fn silences(&self) -> Vec<Range<Date>> {
        let mut silences = Vec::new();
        let Some(mut last_end) = self.0.first().map(|call| call.end) else { return silences };
        for call in &self.0 {
            let pause = last_end..call.start;
            if (MIN_SILENCE..DAY).contains(&length(&pause)) && self.is_silence(&pause) {
                silences.push(pause);
            }
            last_end = last_end.max(call.end);
        }
        silences
    }

    fn is_silence(&self, pause: &Range<Date>) -> bool {
        let other_days = self.same_hours_of_other_days(pause);
        if other_days.len() < MIN_OTHER_DAYS {
            return false;
        }
        let median_calls = |part: fn(&Range<Date>) -> Range<Date>| {
            let mut counts: Vec<_> =
                other_days.iter().map(|it| self.during(&part(it)).len()).collect();
            counts.sort_unstable();
            counts[counts.len() / 2]
        };
        if median_calls(Range::clone) < MIN_MISSING_CALLS {
            return false;
        }
        // A slow day has long pauses too, but also few calls around them.
        for part in [hour_before, hour_after] {
            if 2 * self.during(&part(pause)).len() < median_calls(part) {
                return false;
            }
        }
        let mut pauses: Vec<_> = other_days.iter().map(|it| self.longest_pause(it)).collect();
        pauses.sort_unstable();
        length(pause) >= pauses[pauses.len() * 9 / 10] * SILENCE_FACTOR
    }

    /// Returns `period` on each other day of its kind, business day or weekend, that the log covers.
    fn same_hours_of_other_days(&self, period: &Range<Date>) -> Vec<Range<Date>> {
        let is_business = |date: Date| {
            is_business_day((date.since_monday().as_nanos() / DAY.as_nanos()) as usize)
        };
        let days_before = period.start.since(self.0[0].start).as_nanos() / DAY.as_nanos();
        let mut start = period.start - DAY * days_before;
        let mut periods = Vec::new();
        while start + length(period) <= self.0[self.0.len() - 1].end {
            let other = start..start + length(period);
            // A holiday has no calls at all.
            let is_open = !self.during(&(other.start - HOUR..other.end + HOUR)).is_empty();
            if start != period.start && is_business(start) == is_business(period.start) && is_open {
                periods.push(other);
            }
            start = start + DAY;
        }
        periods
    }

    /// Returns the calls that start in `period`.
    fn during(&self, period: &Range<Date>) -> &[Range<Date>] {
        let position = |date: Date| self.0.partition_point(|call| call.start < date);
        &self.0[position(period.start)..position(period.end)]
    }

    fn longest_pause(&self, period: &Range<Date>) -> Span {
        let mut longest = Span::ZERO;
        let mut last_end = period.start;
        for call in self.during(period) {
            longest = longest.max(call.start.since(last_end));
            last_end = last_end.max(call.end);
        }
        longest.max(period.end.since(last_end))
    }
}

fn length(period: &Range<Date>) -> Span {
    period.end.since(period.start)
}

fn hour_before(period: &Range<Date>) -> Range<Date> {
    period.start - HOUR..period.start
}

fn hour_after(period: &Range<Date>) -> Range<Date> {
    period.end..period.end + HOUR
}
