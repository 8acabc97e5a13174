//! Wall-clock time within a week, and points in time as scenario files write them: by the clock
//! ("Tue 09:30") or as a duration since the start of the run ("90 s").
//!
//! The calendar is a single repeating week, without dates or time zones.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;

use crate::base::units::text::{QuantityError, UNIT_SEPARATORS};
use crate::base::units::{Span, Time};

/// The days of a week in order.
const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

/// Twenty-four hours.
pub(crate) const DAY: Span = Span::from_secs(24 * 3_600);
/// Seven days.
pub(crate) const WEEK: Span = Span::from_secs(7 * 24 * 3_600);

/// A weekday and time of day, stored as the time since Monday 00:00 (less than a week).
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clock {
    since_monday: Span,
    /// Whether the user specified the time. If not, the time is an arbitrary default, and times of
    /// day derived from it would mean nothing to the user. Comparisons and hashing ignore this
    /// flag.
    is_explicit: bool,
}

impl Clock {
    const fn new(since_monday: Span) -> Self {
        Self { since_monday, is_explicit: true }
    }

    /// Returns the time since Monday 00:00.
    pub(crate) const fn since_monday(self) -> Span {
        self.since_monday
    }

    /// Returns the same time, marked as a default that the user did not specify.
    pub(super) const fn into_implicit(self) -> Self {
        Self { is_explicit: false, ..self }
    }

    /// Returns whether the user specified the time.
    pub(crate) const fn is_explicit(self) -> bool {
        self.is_explicit
    }

    /// Returns the wall-clock time at the simulation time `since_start`, in a run that starts at
    /// `self`.
    #[must_use]
    pub(crate) fn after(self, since_start: Time) -> Self {
        let nanos = (self.since_monday + since_start.since(Time::ZERO)).as_nanos();
        Self { since_monday: Span::from_nanos(nanos % WEEK.as_nanos()), ..self }
    }
}

impl PartialEq for Clock {
    fn eq(&self, other: &Self) -> bool {
        self.since_monday == other.since_monday
    }
}

impl Eq for Clock {}

impl PartialOrd for Clock {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Clock {
    fn cmp(&self, other: &Self) -> Ordering {
        self.since_monday.cmp(&other.since_monday)
    }
}

impl Hash for Clock {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.since_monday.hash(state);
    }
}

impl fmt::Display for Clock {
    /// Formats the time as "Tue 09:30", adding the seconds if they are not zero.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seconds = self.since_monday.as_nanos() / Span::from_secs(1).as_nanos();
        let weekday = WEEKDAYS[(seconds / 86_400) as usize];
        let hour = seconds / 3_600 % 24;
        let minute = seconds / 60 % 60;
        write!(f, "{weekday} {hour:02}:{minute:02}")?;
        if seconds.is_multiple_of(60) { Ok(()) } else { write!(f, ":{:02}", seconds % 60) }
    }
}

/// A point in time as a scenario file writes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Moment {
    /// A duration since the start of the run.
    Since(Span),
    /// A time of day on any day, as the time since midnight.
    Daily(Span),
    /// A weekday and a time of day.
    Weekly(Clock),
}

impl Moment {
    /// Examples of the accepted syntax, for error messages.
    pub(super) const EXAMPLES: &str = "a time since the start such as \"90 s\", or a time of day such as \"09:30\" or \"Tue \
         09:30\"";

    /// Returns the first occurrence at or after `now`, in a run that starts at wall-clock time
    /// `start`. A [`Self::Since`] time that has already passed yields `now`.
    pub(crate) fn next(self, start: Clock, now: Time) -> Time {
        match self {
            Self::Since(span) => now.max(Time::ZERO + span),
            Self::Daily(_) | Self::Weekly(_) => {
                now + self.first_occurrence(start.after(now)).since(Time::ZERO)
            }
        }
    }

    /// Returns the last occurrence at or before `now`, if any, in a run that starts at wall-clock
    /// time `start`. A [`Self::Since`] time that has already passed yields `now`.
    pub(crate) fn last_occurrence(self, start: Clock, now: Time) -> Option<Time> {
        let next = self.next(start, now);
        let period = match self {
            _ if next == now => return Some(now),
            Self::Since(_) => return None,
            Self::Daily(_) => DAY,
            Self::Weekly(_) => WEEK,
        };
        let next_offset = next.since(Time::ZERO);
        (next_offset >= period).then(|| Time::ZERO + next_offset.saturating_sub(period))
    }

    /// Returns the first occurrence in a run that starts at wall-clock time `start`.
    pub(super) fn first_occurrence(self, start: Clock) -> Time {
        let time_until = |target: Span, period: Span| {
            let phase = start.since_monday.as_nanos() % period.as_nanos();
            Span::from_nanos((target.as_nanos() + period.as_nanos() - phase) % period.as_nanos())
        };
        Time::ZERO
            + match self {
                Self::Since(span) => span,
                Self::Daily(time) => time_until(time, DAY),
                Self::Weekly(clock) => time_until(clock.since_monday, WEEK),
            }
    }
}

/// A regular expression for times of day.
pub(super) const TIME_PATTERN: &str = "(([01]?[0-9]|2[0-3]):[0-5][0-9](:[0-5][0-9])?|\
    (0?[1-9]|1[0-2])(:[0-5][0-9]){0,2} ?[AaPp]\\.?[Mm]\\.?|noon|midnight)";
/// A regular expression for weekdays.
pub(super) const WEEKDAY_PATTERN: &str =
    "([Mm]on|[Tt]ue|[Ww]ed|[Tt]hu|[Ff]ri|[Ss]at|[Ss]un)[a-z]*,?";

const FULL_WEEKDAYS: [&str; 7] =
    ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

impl FromStr for Moment {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if text.starts_with(|c: char| c.is_ascii_alphabetic()) && text.contains(UNIT_SEPARATORS) {
            return text.parse().map(Self::Weekly);
        }
        match parse_time_of_day(text) {
            Ok(time) => return Ok(Self::Daily(time)),
            Err(message) if text.contains(':') => return Err(message),
            Err(_) => {}
        }
        text.parse().map(Self::Since).map_err(|error: QuantityError| match error {
            QuantityError::NoNumber => format!("invalid time; expected {}", Self::EXAMPLES),
            error => error.explain::<Span>(),
        })
    }
}

impl FromStr for Clock {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let example = "such as \"Mon 08:00\"";
        let parts = text.trim().split_once(UNIT_SEPARATORS);
        let Some((weekday, time)) =
            parts.filter(|(first, _)| first.starts_with(char::is_alphabetic))
        else {
            return Err(format!("expected a weekday and a time of day, {example}"));
        };
        let day = self::parse_weekday(weekday.trim_end_matches(','))
            .map_err(|message| format!("{message}, {example}"))?;
        Ok(Self::new(DAY * day + parse_time_of_day(time.trim_start())?))
    }
}

/// Parses a weekday's name, or at least its first three letters, into its index, with 0 for Monday.
pub(super) fn parse_weekday(name: &str) -> Result<u64, String> {
    let lower_case = name.to_lowercase();
    let day =
        FULL_WEEKDAYS.iter().position(|full| name.len() >= 3 && full.starts_with(&lower_case));
    let error = || format!("`{name}` is not a weekday; use one of {}", WEEKDAYS.join(", "));
    day.map(|day| day as u64).ok_or_else(error)
}

/// Parses "09:30", "09:30:15", "2:30 PM", "2pm" or "noon" into the time since midnight.
pub(super) fn parse_time_of_day(text: &str) -> Result<Span, String> {
    let (digits, suffix) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let fields = parse_clock_fields(digits.trim_end()).unwrap_or_default();
    let hour = match (&fields[..], &*suffix.to_lowercase().replace('.', "")) {
        (&[hour @ 0..24, _, ..], "") => hour,
        (&[hour @ 1..=12, ..], "am") => hour % 12,
        (&[hour @ 1..=12, ..], "pm") => hour % 12 + 12,
        (_, "noon") if digits.is_empty() => 12,
        (_, "midnight") if digits.is_empty() => 0,
        _ => {
            return Err(format!(
                "`{text}` is not a time of day; use the form \"09:30\" or \"09:30:15\""
            ));
        }
    };
    let [minute, second] = [1, 2].map(|index| fields.get(index).copied().unwrap_or(0));
    Ok(Span::from_secs(hour * 3_600 + minute * 60 + second))
}

/// Parses an hour, which may be followed by minutes and by seconds.
fn parse_clock_fields(text: &str) -> Option<Vec<u64>> {
    let mut fields = Vec::new();
    for digits in text.split(':') {
        let min_digits = if fields.is_empty() { 1 } else { 2 };
        let is_number = (min_digits..=2).contains(&digits.len())
            && digits.bytes().all(|digit| digit.is_ascii_digit());
        let value: u64 = digits.parse().ok()?;
        if !is_number || value >= 60 || fields.len() == 3 {
            return None;
        }
        fields.push(value);
    }
    Some(fields)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// Returns when `moment` first occurs in a run that starts at the wall-clock time `start`.
    fn first_occurrence_of(moment: &str, start: &str) -> Time {
        moment.parse::<Moment>().unwrap().first_occurrence(start.parse().unwrap())
    }

    fn hours(count: u64) -> Time {
        Time::ZERO + Span::from_secs(count * 3_600)
    }

    #[test]
    fn first_occurrence_is_at_or_after_the_start() {
        assert_eq!(first_occurrence_of("90 s", "Tue 08:00"), Time::ZERO + Span::from_secs(90));
        assert_eq!(first_occurrence_of("08:00", "Tue 08:00"), hours(0));
        assert_eq!(first_occurrence_of("09:00", "Tue 08:00"), hours(1));
        assert_eq!(first_occurrence_of("07:00", "Tue 08:00"), hours(23));
        assert_eq!(first_occurrence_of("Tue 08:00", "Tue 08:00"), hours(0));
        assert_eq!(first_occurrence_of("Wed 08:00", "Tue 08:00"), hours(24));
        assert_eq!(first_occurrence_of("Mon 08:00", "Tue 08:00"), hours(6 * 24));
        assert_eq!(first_occurrence_of("Mon 00:00", "Sun 23:00"), hours(1));
        assert_eq!(
            first_occurrence_of("9:30:15", "Mon 00:00"),
            Time::ZERO + Span::from_secs(34_215)
        );
    }

    #[test]
    fn last_occurrence_is_none_before_the_first() {
        let start: Clock = "Tue 08:00".parse().unwrap();
        // `now` and the results are in hours since the start of the run.
        let last =
            |text: &str, now| text.parse::<Moment>().unwrap().last_occurrence(start, hours(now));
        assert_eq!((last("22:00", 13), last("22:00", 14)), (None, Some(hours(14))));
        assert_eq!((last("22:00", 40), last("Wed 09:00", 40)), (Some(hours(38)), Some(hours(25))));
        assert_eq!((last("5 h", 4), last("5 h", 6)), (None, Some(hours(6))));
    }

    #[test]
    fn next_occurrence_repeats_daily_or_weekly() {
        let start: Clock = "Tue 08:00".parse().unwrap();
        // `now` and the results are in hours since the start of the run.
        let next = |text: &str, now| text.parse::<Moment>().unwrap().next(start, hours(now));
        assert_eq!(next("22:00", 1), hours(14));
        assert_eq!(next("22:00", 14), hours(14));
        assert_eq!(next("22:00", 15), hours(38));
        assert_eq!(next("Mon 08:00", 1), hours(6 * 24));
        assert_eq!(next("2 h", 1), hours(2));
        assert_eq!(next("2 h", 3), hours(3));
    }

    #[test]
    fn invalid_times_are_rejected() {
        for text in [
            "",
            "soon",
            "24:00",
            "12:60",
            "12:5",
            "123:00",
            "12:00:60",
            "12:00:00:00",
            ":",
            "12:",
            "Tue",
            "Tu 09:30",
            "Tuesdays 09:30",
            "0 am",
            "13:00 pm",
            "9.30",
            "1 noon",
            "30",
            "Tue 90 s",
            "+9:00",
        ] {
            assert!(text.parse::<Moment>().is_err(), "{text}");
        }
        assert!("08:00".parse::<Clock>().is_err());
    }

    proptest! {
        #[test]
        fn each_spelling_of_a_time_equals_its_plain_form(
            day in 0..7_usize,
            letters in 3..10_usize,
            hour in 0..24_u64,
            minute in prop_oneof![Just(0), 0..60_u64],
            suffix in " ?(m|M|\\.m\\.)",
        ) {
            const NAMES: [&str; 7] =
                ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
            let (gap, ending) = suffix.split_at(usize::from(suffix.starts_with(' ')));
            let half = if hour < 12 { 'a' } else { 'P' };
            let dial_hour = (hour + 11) % 12 + 1;
            let mut times = vec![format!("{hour}:{minute:02}"), format!("{dial_hour}:{minute:02}{gap}{half}{ending}")];
            if minute == 0 {
                times.push(format!("{dial_hour}{gap}{half}{ending}"));
                times.extend([(0, "midnight"), (12, "noon")].iter().filter(|it| it.0 == hour).map(|it| it.1.to_owned()));
            }
            let plain = format!("{hour:02}:{minute:02}");
            let weekly: Moment = format!("{} {plain}", WEEKDAYS[day]).parse().unwrap();
            let name = &NAMES[day][..letters.min(NAMES[day].len())];
            let pattern = regex_lite::Regex::new(&format!("^{WEEKDAY_PATTERN} {TIME_PATTERN}$")).unwrap();
            for time in times {
                prop_assert_eq!(time.parse(), Ok(Moment::Daily(Span::from_secs(hour * 3_600 + minute * 60))));
                for text in [format!("{name} {time}"), format!("{}, {time}", name.to_lowercase())] {
                    prop_assert_eq!(text.parse(), Ok(weekly));
                    prop_assert!(pattern.is_match(&text), "{}", text);
                }
            }
        }

        #[test]
        fn clock_round_trips_through_text(seconds in 0..7 * 86_400_u64) {
            let clock = Clock::new(Span::from_secs(seconds));
            prop_assert_eq!(clock.to_string().parse(), Ok(clock));
        }

        #[test]
        fn clock_at_first_occurrence_equals_the_target(
            start in 0..7 * 86_400_u64,
            target in 0..7 * 86_400_u64,
        ) {
            let [start, target] = [start, target].map(|it| Clock::new(Span::from_secs(it)));
            prop_assert_eq!(start.after(Moment::Weekly(target).first_occurrence(start)), target);
        }
    }
}
