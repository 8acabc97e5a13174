//! Weekly recurring time windows, written in scenario files as "Mon-Fri 17:00-08:30, Sat, Sun".

use std::fmt;
use std::str::FromStr;

use serde_json::{Value as Json, json};

use super::calendar::{Clock, DAY, WEEK, parse_time_of_day, parse_weekday};
use super::syntax::error::ScenarioError;
use super::syntax::parsers::ValueParser;
use super::syntax::reader::ScenarioReader;
use super::syntax::tree::{Node, Value};
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::scenario::content_hash::has_content;

/// A set of time windows that repeats every week.
///
/// In all methods, `start` is the wall-clock time at which the run starts, and `Time` values are
/// measured from then.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WeeklyHours {
    /// The start and end of each window, measured from Monday 00:00. The windows are sorted and
    /// neither overlap nor touch.
    windows: Vec<(Span, Span)>,
}

has_content!(struct WeeklyHours { windows });

impl WeeklyHours {
    /// Returns whether `at` lies within a window.
    pub(crate) fn include(&self, start: Clock, at: Time) -> bool {
        self.remaining(start, at).is_some()
    }

    /// Returns the time from `at` to the end of its window, or `None` if `at` is outside all
    /// windows. Returns `Span::MAX` if the window covers the whole week and so never ends.
    fn remaining(&self, start: Clock, at: Time) -> Option<Span> {
        if self.windows == [(Span::ZERO, WEEK)] {
            return Some(Span::MAX);
        }
        let since_monday = start.after(at).since_monday();
        let (begin, end) = *self
            .windows
            .iter()
            .find(|&&(begin, end)| begin <= since_monday && since_monday < end)?;
        let remaining = difference(since_monday, end);
        // A window that ends on Sunday at midnight continues into one that starts on Monday at
        // 00:00.
        let first_window = self.windows[0];
        let wraps_around = end == WEEK && first_window.0 == Span::ZERO && begin > Span::ZERO;
        Some(if wraps_around { remaining + first_window.1 } else { remaining })
    }

    /// Returns the first time at or after `now` that lies within a window.
    pub(crate) fn next(&self, start: Clock, now: Time) -> Time {
        if self.include(start, now) {
            return now;
        }
        let since_monday = start.after(now).since_monday();
        let starts = self.windows.iter().map(|&(begin, _)| begin);
        let later_this_week = starts.clone().find(|&begin| begin > since_monday);
        let first_next_week = self.windows[0].0 + WEEK;
        now + difference(since_monday, later_this_week.unwrap_or(first_next_week))
    }

    /// Returns the end of the window that contains `now`. Returns `None` if `now` is outside all
    /// windows or the window never ends.
    pub(crate) fn end(&self, start: Clock, now: Time) -> Option<Time> {
        self.remaining(start, now)
            .filter(|&remaining| remaining < Span::MAX)
            .map(|remaining| now + remaining)
    }

    /// Returns the time at which `span` has elapsed since `now`, counting only time within the
    /// windows.
    pub(crate) fn after(&self, start: Clock, now: Time, span: Span) -> Time {
        let time_per_week: Span =
            self.windows.iter().fold(Span::ZERO, |sum, &(from, to)| sum + difference(from, to));
        // Skip whole weeks. If `span` is an exact multiple of `time_per_week`, subtracting 1 ns
        // leaves the last week to the loop. The result is then the end of a window instead of the
        // start of the next one.
        let weeks = span.as_nanos().saturating_sub(1) / time_per_week.as_nanos();
        let mut at = self.next(start, now) + WEEK * weeks;
        let mut to_elapse = difference(time_per_week * weeks, span);
        while let Some(remaining) =
            self.remaining(start, at).filter(|&remaining| remaining < to_elapse)
        {
            to_elapse = difference(remaining, to_elapse);
            at = self.next(start, at + remaining);
        }
        at + to_elapse
    }
}

/// Returns `later - earlier`.
fn difference(earlier: Span, later: Span) -> Span {
    Span::from_nanos(later.as_nanos() - earlier.as_nanos())
}

impl FromStr for WeeklyHours {
    type Err = String;

    /// Parses a comma-separated list of days and time ranges. A range that crosses midnight covers
    /// the morning and the evening of each listed day, as in UUCP's and HylaFAX's `TimeOfDay`. For
    /// example, "Mon-Fri 17:00-08:30" includes Monday morning but not Saturday morning.
    ///
    /// Days without a time range share the next range in the list, or are whole days if none
    /// follows. In HylaFAX they are always whole days.
    fn from_str(text: &str) -> Result<Self, String> {
        // Word processors turn a hyphen into a dash.
        let text = text.replace('\u{2013}', "-");
        let mut windows = Vec::new();
        // The days read so far that have no time range yet. They share the next range; if none
        // follows, they are covered in full.
        let mut pending_days = Vec::new();
        for item in text.split(',').map(str::trim) {
            if item.is_empty() {
                return Err(format!("an entry is empty; expected {EXAMPLE}"));
            }
            let (day_names, range) = split_entry(item);
            pending_days.extend(parse_days(day_names.trim())?);
            if range.is_empty() {
                continue;
            }
            // A time range without days applies to every day.
            if pending_days.is_empty() {
                pending_days.extend(0..7);
            }
            let (from, to) = parse_time_range(range)?;
            for midnight in pending_days.drain(..).map(|day: u64| DAY * day) {
                if from < to {
                    windows.push((midnight + from, midnight + to));
                } else {
                    windows.extend([(midnight, midnight + to), (midnight + from, midnight + DAY)]);
                }
            }
        }
        windows.extend(pending_days.into_iter().map(|day| (DAY * day, DAY * (day + 1))));
        windows.retain(|&(from, to)| from < to);
        windows.stable_sort();
        let mut merged: Vec<(Span, Span)> = Vec::new();
        for (from, to) in windows {
            match merged.last_mut() {
                Some(last) if from <= last.1 => last.1 = last.1.max(to),
                _ => merged.push((from, to)),
            }
        }
        Ok(Self { windows: merged })
    }
}

/// Splits an entry of the list into its days and its time range. Either may be empty.
fn split_entry(entry: &str) -> (&str, &str) {
    entry.split_at(entry.find(|c: char| c.is_ascii_digit()).unwrap_or(entry.len()))
}

/// The two readings of hours that faxsim and HylaFAX understand differently. Each is spelled so
/// that both understand it alike.
#[derive(Debug)]
pub(super) struct Readings {
    faxsim: String,
    hylafax: String,
}

/// Returns both readings of the valid hours `text`, if they cover different times.
///
/// In HylaFAX, each entry between commas stands alone (`TimeOfDay::parse` in `TimeOfDay.c++`), so
/// days without a time range are whole days wherever they are in the list.
pub(super) fn hylafax_difference(text: &str) -> Option<Readings> {
    let entries: Vec<_> = text.split(',').map(str::trim).collect();
    let has_range = |entry: &&str| !split_entry(entry).1.is_empty();
    // Days that share a range become one entry with it.
    let joined: Vec<_> = entries.split_inclusive(has_range).map(|group| group.join(" ")).collect();
    // Days at the end of the list have no range to share.
    let (ranges, whole_days): (Vec<_>, Vec<_>) = entries.iter().copied().partition(has_range);
    let hylafax = [ranges, whole_days].concat().join(", ");
    let differs = hylafax.parse::<WeeklyHours>() != text.parse();
    differs.then(|| Readings { faxsim: joined.join(", "), hylafax })
}

impl fmt::Display for Readings {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            out,
            "days without times share the next time range here, but are whole days in HylaFAX's \
             `TimeOfDay`; write \"{}\" to keep faxsim's reading, or \"{}\" for HylaFAX's",
            self.faxsim, self.hylafax
        )
    }
}

/// Parses weekdays such as "Mon", "Sat Sun" or "Mon-Fri" into their indices, with 0 for Monday.
fn parse_days(text: &str) -> Result<Vec<u64>, String> {
    let mut days = Vec::new();
    for name in text.split_whitespace() {
        match name.split_once('-') {
            None => days.push(parse_weekday(name)?),
            Some((from, to)) => {
                let from = parse_weekday(from)?;
                let to = parse_weekday(to)?;
                days.extend((from..=if to < from { to + 7 } else { to }).map(|day| day % 7));
            }
        }
    }
    Ok(days)
}

/// Parses a range such as "17:00-08:30" into its start and end since midnight.
fn parse_time_range(text: &str) -> Result<(Span, Span), String> {
    let Some((from, to)) = text.split_once('-') else {
        return Err(format!("`{text}` has no end time; expected {EXAMPLE}"));
    };
    let from = from.trim();
    let to = to.trim();
    let until = if to == "24:00" { DAY } else { parse_time_of_day(to)? };
    let from = parse_time_of_day(from)?;
    if from == until {
        return Err(format!("`{text}` starts and ends at the same time; expected {EXAMPLE}"));
    }
    Ok((from, until))
}

const EXAMPLE: &str = "days and times such as \"Mon-Fri 08:00-17:00\" or \"17:00-08:30, Sat, Sun\"";

/// Returns the parser for a [`WeeklyHours`] value.
pub(super) fn hours() -> HoursParser {
    HoursParser
}

/// Parses a string into [`WeeklyHours`].
pub(super) struct HoursParser;

impl ValueParser for HoursParser {
    type Output = WeeklyHours;

    fn schema(&self) -> Json {
        json!({ "type": "string", "pattern": "^[A-Za-z0-9:,. \u{2013}-]+$" })
    }

    fn expected(&self) -> String {
        EXAMPLE.to_owned()
    }

    fn read(&self, node: &Node, reader: &ScenarioReader) -> Result<WeeklyHours, ScenarioError> {
        let Value::Text(text) = &node.value else {
            return Err(reader.type_error(node, &self.expected()));
        };
        text.parse().map_err(|message: String| reader.error_at(&node.location, message))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::base::engine::{RandomStream, RandomStreams};
    use crate::tests::size::quick_or_full;

    fn minutes(minutes: u64) -> Span {
        Span::from_secs(minutes * 60)
    }

    /// Returns, for each minute of the week, whether it lies within the hours that `text`
    /// describes.
    fn minute_mask(text: &str) -> Vec<bool> {
        let hours: WeeklyHours = text.parse().unwrap();
        let start = Clock::default();
        (0..7 * 24 * 60).map(|at| hours.include(start, Time::ZERO + minutes(at))).collect()
    }

    #[test]
    fn overnight_range_covers_morning_and_evening_of_each_day() {
        assert_eq!(
            minute_mask("Mon-Fri 17:00-08:30"),
            minute_mask("Mon-Fri 00:00-08:30, Mon-Fri 17:00-24:00")
        );
        assert_eq!(minute_mask("Sat, Sun"), minute_mask("Sat-Sun 00:00-24:00"));
        assert_eq!(
            minute_mask("Sat, Sun 08:00-12:00"),
            minute_mask("Sun Sat 08:00-12:00"),
            "both days share the time range"
        );
        assert_eq!(minute_mask("Sat-Mon 08:00-09:00"), minute_mask("Mon Sat Sun 8:00-9:00"));
        assert_eq!(minute_mask("17:00-08:30"), minute_mask("Mon-Sun 17:00-08:30"));
        assert!(minute_mask("Mon-Sun").iter().all(|&is_in| is_in));
    }

    #[test]
    fn invalid_hours_are_rejected() {
        for text in
            ["", "8", "08:00", "Mon 08:00", "Mon 08:00-08:00", "Mo-Fr", "08:00-25:00", ",", "Mon,,"]
        {
            assert!(text.parse::<WeeklyHours>().is_err(), "{text}");
        }
    }

    /// A generated entry of a list of hours. Days count from Monday, and times are in minutes.
    #[derive(Clone)]
    struct Entry {
        text: String,
        days: Vec<u32>,
        range: Option<(u32, u32)>,
    }

    fn random_entry(random: &mut RandomStream) -> Entry {
        const NAMES: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
        // With so few ranges, the readings often coincide because other entries fill the gap.
        const RANGES: [(u32, u32); 5] = [(0, 1_440), (510, 1_020), (1_020, 510), (1, 2), (600, 0)];
        let name = |day: u32| NAMES[day as usize % 7];
        let range = RANGES.get(random.below(9) as usize).copied();
        let mut words = Vec::new();
        let mut days = Vec::new();
        for _ in 0..random.below(3).max(range.is_none().into()) {
            let first = random.below(7);
            let further = random.below(2) * random.below(7);
            days.extend((first..=first + further).map(|day| day % 7));
            words.push(match further {
                0 => name(first).to_owned(),
                _ => format!("{}-{}", name(first), name(first + further)),
            });
        }
        let clock = |minute: u32| format!("{:02}:{:02}", minute / 60, minute % 60);
        words.extend(range.map(|(from, to)| format!("{}-{}", clock(from), clock(to))));
        Entry { text: words.join(" "), days, range }
    }

    /// Evaluates each minute of the week with every entry standing alone, as in HylaFAX.
    fn standalone_mask(entries: &[Entry]) -> Vec<bool> {
        let covers = |entry: &Entry, day: u32, minute: u32| {
            let (from, to) = entry.range.unwrap_or((0, 1_440));
            let is_in_range = if from < to {
                from <= minute && minute < to
            } else {
                from <= minute || minute < to
            };
            is_in_range && (entry.days.is_empty() || entry.days.contains(&day))
        };
        (0..7 * 1_440)
            .map(|at| entries.iter().any(|it| covers(it, at / 1_440, at % 1_440)))
            .collect()
    }

    /// Evaluates each minute of the week with days sharing the next time range, as in faxsim.
    fn shared_mask(entries: &[Entry]) -> Vec<bool> {
        let mut resolved = Vec::new();
        for (index, entry) in entries.iter().enumerate() {
            // A range without days of its own belongs to the days just before it, if there are any.
            let follows_days = index > 0 && entries[index - 1].range.is_none();
            if !(entry.days.is_empty() && follows_days) {
                let range = entries[index..].iter().find_map(|later| later.range);
                resolved.push(Entry { range, ..entry.clone() });
            }
        }
        standalone_mask(&resolved)
    }

    #[test]
    fn difference_from_hylafax_is_reported_exactly_when_a_minute_differs() {
        let mut random = RandomStreams::new(1, 0).stream("hours");
        let mut differing = 0;
        let mut coinciding = 0;
        for _ in 0..200 {
            let entries: Vec<_> =
                (0..=random.below(4)).map(|_| random_entry(&mut random)).collect();
            let text = entries.iter().map(|it| it.text.as_str()).collect::<Vec<_>>().join(", ");
            let ours = shared_mask(&entries);
            let theirs = standalone_mask(&entries);
            assert!(minute_mask(&text) == ours, "{text}");
            let readings = hylafax_difference(&text);
            assert_eq!(readings.is_some(), ours != theirs, "{text}");
            let Some(Readings { faxsim, hylafax }) = readings else {
                let shares_range =
                    entries.windows(2).any(|it| it[0].range.is_none() && it[1].range.is_some());
                coinciding += u32::from(shares_range);
                continue;
            };
            differing += 1;
            for (spelling, expected) in [(faxsim, ours), (hylafax, theirs)] {
                assert!(minute_mask(&spelling) == expected, "{text} as {spelling}");
                assert!(hylafax_difference(&spelling).is_none(), "{text} as {spelling}");
            }
        }
        assert!(differing >= 10 && coinciding >= 10, "{differing} and {coinciding} cases");
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(quick_or_full(4, 256)))]

        #[test]
        fn queries_match_a_minute_by_minute_scan(
            // All in minutes: `start` since Monday 00:00, and `now` since the start of the run.
            start in 0..7 * 24 * 60_u64, now in 0..9 * 24 * 60_u64, span in 0..20 * 24 * 60_u64,
        ) {
            for text in ["Mon-Fri 17:00-08:30, Sat, Sun", "Tue 09:00-10:00", "Mon-Sun", "Sun 23:00-24:00, Mon 00:00-01:00"] {
                let hours: WeeklyHours = text.parse().unwrap();
                let clock = Clock::default().after(Time::ZERO + minutes(start));
                let is_in = |at: u64| hours.include(clock, Time::ZERO + minutes(at));
                let first_included = (now..now + 8 * 24 * 60).find(|&at| is_in(at)).unwrap();
                prop_assert_eq!(
                    hours.next(clock, Time::ZERO + minutes(now)),
                    Time::ZERO + minutes(first_included)
                );
                let mut at = first_included;
                for _ in 0..span {
                    at = (at + 1..at + 8 * 24 * 60).find(|&next| is_in(next - 1)).unwrap();
                }
                prop_assert_eq!(
                    hours.after(clock, Time::ZERO + minutes(now), minutes(span)),
                    Time::ZERO + minutes(at)
                );
                let end = hours.end(clock, Time::ZERO + minutes(first_included));
                let expected = (first_included..first_included + 8 * 24 * 60).find(|&at| !is_in(at));
                prop_assert_eq!(end, expected.map(|at| Time::ZERO + minutes(at)));
            }
        }
    }
}
