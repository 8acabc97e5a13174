//! Hours of the week, as a scenario file writes them: "Mon-Fri 17:00-08:30, Sat, Sun". Knows the clock on the wall,
//! never what happens in these hours.

use std::str::FromStr;

use serde_json::{Value as Json, json};

use super::calendar::{Clock, DAY, WEEK, time_of_day, weekday};
use super::problem::Problem;
use super::reader::Reader;
use super::shape::Shape;
use super::tree::{Node, Value};
use crate::units::{Span, Time};

/// Hours of the week that come again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hours {
    /// Begin and end of each stretch since Monday 00:00, in order; none touches the next.
    stretches: Vec<(Span, Span)>,
}

impl Hours {
    /// Whether an instant of a run lies in them that starts when the clock shows `start`.
    pub fn include(&self, start: Clock, at: Time) -> bool {
        self.left(start, at).is_some()
    }

    /// How long after an instant in them they end; `None` outside them.
    fn left(&self, start: Clock, at: Time) -> Option<Span> {
        if self.stretches == [(Span::ZERO, WEEK)] {
            return Some(Span::MAX);
        }
        let now = start.after(at).since_monday();
        let (begin, end) =
            *self.stretches.iter().find(|&&(begin, end)| begin <= now && now < end)?;
        let left = between(now, end);
        // Sunday night goes over into Monday.
        let next = self.stretches[0];
        let goes_on = end == WEEK && next.0 == Span::ZERO && begin > Span::ZERO;
        Some(if goes_on { left + next.1 } else { left })
    }

    /// The first instant in them from `now` on.
    pub fn next(&self, start: Clock, now: Time) -> Time {
        if self.include(start, now) {
            return now;
        }
        let clock = start.after(now).since_monday();
        let begins = self.stretches.iter().map(|&(begin, _)| begin);
        let later = begins.clone().find(|&begin| begin > clock);
        let first = self.stretches[0].0 + WEEK;
        now + between(clock, later.unwrap_or(first))
    }

    /// The instant at which they end that include `now`, if they ever do.
    pub fn end(&self, start: Clock, now: Time) -> Option<Time> {
        self.left(start, now).filter(|&left| left < Span::MAX).map(|left| now + left)
    }

    /// The instant at which so much time in them has passed since `now`.
    pub fn after(&self, start: Clock, now: Time, span: Span) -> Time {
        let open: Span =
            self.stretches.iter().fold(Span::ZERO, |sum, &(from, to)| sum + between(from, to));
        let weeks = span.as_nanos().saturating_sub(1) / open.as_nanos();
        let mut at = self.next(start, now) + WEEK * weeks;
        let mut rest = between(open * weeks, span);
        while let Some(left) = self.left(start, at).filter(|&left| left < rest) {
            rest = between(left, rest);
            at = self.next(start, at + left);
        }
        at + rest
    }
}

fn between(earlier: Span, later: Span) -> Span {
    Span::from_nanos(later.as_nanos() - earlier.as_nanos())
}

impl FromStr for Hours {
    type Err = String;

    /// Days and a span of time, with commas between several of them. A span over midnight holds on each of its days in the
    /// morning and in the evening, as in UUCP's and HylaFAX's `TimeOfDay`: "Mon-Fri 17:00-08:30" begins on Monday at 00:00.
    fn from_str(text: &str) -> Result<Self, String> {
        let mut stretches = Vec::new();
        let mut days = Vec::new();
        for item in text.split(',').map(str::trim) {
            if item.is_empty() {
                return Err(format!("an entry is empty; expected {EXAMPLE}"));
            }
            let spans_at = item.find(|c: char| c.is_ascii_digit()).unwrap_or(item.len());
            let (names, span) = item.split_at(spans_at);
            days.extend(days_called(names.trim())?);
            if span.is_empty() {
                continue;
            }
            if days.is_empty() {
                days.extend(0..7);
            }
            let (from, to) = span_of_day(span)?;
            for day in days.drain(..).map(|day: u64| DAY * day) {
                if from < to {
                    stretches.push((day + from, day + to));
                } else {
                    stretches.extend([(day, day + to), (day + from, day + DAY)]);
                }
            }
        }
        stretches.extend(days.into_iter().map(|day| (DAY * day, DAY * (day + 1))));
        stretches.retain(|&(from, to)| from < to);
        stretches.sort_unstable();
        let mut merged: Vec<(Span, Span)> = Vec::new();
        for (from, to) in stretches {
            match merged.last_mut() {
                Some(last) if from <= last.1 => last.1 = last.1.max(to),
                _ => merged.push((from, to)),
            }
        }
        Ok(Self { stretches: merged })
    }
}

/// Days by their names: "Mon", "Sat Sun", "Mon-Fri".
fn days_called(text: &str) -> Result<Vec<u64>, String> {
    let mut days = Vec::new();
    for name in text.split_whitespace() {
        match name.split_once('-') {
            None => days.push(weekday(name)?),
            Some((from, to)) => {
                let (from, to) = (weekday(from)?, weekday(to)?);
                days.extend((from..=if to < from { to + 7 } else { to }).map(|day| day % 7));
            }
        }
    }
    Ok(days)
}

/// Begin and end of "17:00-08:30".
fn span_of_day(text: &str) -> Result<(Span, Span), String> {
    let Some((from, to)) = text.split_once('-') else {
        return Err(format!("`{text}` has no end time; expected {EXAMPLE}"));
    };
    let (from, to) = (from.trim(), to.trim());
    let until = if to == "24:00" { DAY } else { time_of_day(to)? };
    let from = time_of_day(from)?;
    if from == until {
        return Err(format!("`{text}` starts and ends at the same time; expected {EXAMPLE}"));
    }
    Ok((from, until))
}

const EXAMPLE: &str = "days and times such as \"Mon-Fri 08:00-17:00\" or \"17:00-08:30, Sat, Sun\"";

/// Hours of the week.
pub(super) fn hours() -> Written {
    Written
}

/// Hours of the week.
pub(super) struct Written;

impl Shape for Written {
    type Output = Hours;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": "^[A-Za-z0-9:, -]+$" })
    }

    fn wanted(&self) -> String {
        EXAMPLE.to_owned()
    }

    fn read(&self, node: &Node, reader: &Reader) -> Result<Hours, Problem> {
        let Value::Text(text) = &node.value else {
            return Err(reader.wrong_kind(node, &self.wanted()));
        };
        text.parse().map_err(|message: String| reader.problem(&node.place, message))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn minutes(minutes: u64) -> Span {
        Span::from_secs(minutes * 60)
    }

    /// In which minutes of the week they are.
    fn shown(text: &str) -> Vec<bool> {
        let hours: Hours = text.parse().unwrap();
        let start = Clock::default();
        (0..7 * 24 * 60).map(|at| hours.include(start, Time::ZERO + minutes(at))).collect()
    }

    #[test]
    fn a_span_over_midnight_holds_on_its_days_morning_and_evening() {
        assert_eq!(shown("Mon-Fri 17:00-08:30"), shown("Mon-Fri 00:00-08:30, Mon-Fri 17:00-24:00"));
        assert_eq!(shown("Sat, Sun"), shown("Sat-Sun 00:00-24:00"));
        assert_eq!(shown("Sat, Sun 08:00-12:00"), shown("Sun Sat 08:00-12:00"), "they share it");
        assert_eq!(shown("Sat-Mon 08:00-09:00"), shown("Mon Sat Sun 8:00-9:00"));
        assert_eq!(shown("17:00-08:30"), shown("Mon-Sun 17:00-08:30"));
        assert!(shown("Mon-Sun").iter().all(|&is_in| is_in));
    }

    #[test]
    fn what_is_no_hours_is_refused() {
        for text in
            ["", "8", "08:00", "Mon 08:00", "Mon 08:00-08:00", "Mo-Fr", "08:00-25:00", ",", "Mon,,"]
        {
            assert!(text.parse::<Hours>().is_err(), "{text}");
        }
    }

    proptest! {
        #[test]
        fn time_in_them_passes_minute_by_minute(
            start in 0..7 * 24 * 60_u64, now in 0..9 * 24 * 60_u64, span in 0..20 * 24 * 60_u64,
        ) {
            for text in ["Mon-Fri 17:00-08:30, Sat, Sun", "Tue 09:00-10:00", "Mon-Sun", "Sun 23:00-24:00, Mon 00:00-01:00"] {
                let hours: Hours = text.parse().unwrap();
                let clock = Clock::default().after(Time::ZERO + minutes(start));
                let is_in = |at: u64| hours.include(clock, Time::ZERO + minutes(at));
                let first = (now..now + 8 * 24 * 60).find(|&at| is_in(at)).unwrap();
                prop_assert_eq!(hours.next(clock, Time::ZERO + minutes(now)), Time::ZERO + minutes(first));
                let mut at = first;
                for _ in 0..span {
                    at = (at + 1..at + 8 * 24 * 60).find(|&next| is_in(next - 1)).unwrap();
                }
                prop_assert_eq!(hours.after(clock, Time::ZERO + minutes(now), minutes(span)), Time::ZERO + minutes(at));
                let end = hours.end(clock, Time::ZERO + minutes(first));
                let expected = (first..first + 8 * 24 * 60).find(|&at| !is_in(at));
                prop_assert_eq!(end, expected.map(|at| Time::ZERO + minutes(at)));
            }
        }
    }
}
