//! Wall-clock time within a week, and points in time as scenario files write them: by the clock
//! ("Tue 09:30") or as a duration since the start of the run ("90 s").
//!
//! The calendar is a single repeating week, without dates or time zones.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;

use crate::units::text::{QuantityError, UNIT_SEPARATORS};
use crate::units::{Span, Time};

/// The days of a week in order.
const WEEKDAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

/// Twenty-four hours.
pub const DAY: Span = Span::from_secs(24 * 3_600);
/// Seven days.
pub const WEEK: Span = Span::from_secs(7 * 24 * 3_600);

/// A weekday and time of day, stored as the time since Monday 00:00 (less than a week).
#[derive(Clone, Copy, Debug, Default)]
pub struct Clock {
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
    pub const fn since_monday(self) -> Span {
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
    pub fn after(self, since_start: Time) -> Self {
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
        let (hour, minute) = (seconds / 3_600 % 24, seconds / 60 % 60);
        write!(f, "{weekday} {hour:02}:{minute:02}")?;
        if seconds.is_multiple_of(60) { Ok(()) } else { write!(f, ":{:02}", seconds % 60) }
    }
}

/// A point in time as a scenario file writes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Moment {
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
    pub fn next(self, start: Clock, now: Time) -> Time {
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
pub(super) const TIME_PATTERN: &str = "([01]?[0-9]|2[0-3]):[0-5][0-9](:[0-5][0-9])?";
/// A regular expression for weekdays.
pub(super) const WEEKDAY_PATTERN: &str = "(Mon|Tue|Wed|Thu|Fri|Sat|Sun)";

impl FromStr for Moment {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.starts_with(|c: char| c.is_ascii_alphabetic()) && text.contains(UNIT_SEPARATORS) {
            return text.parse().map(Self::Weekly);
        }
        if text.contains(':') {
            return parse_time_of_day(text).map(Self::Daily);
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
        let Some((weekday, time)) = text.split_once(UNIT_SEPARATORS) else {
            return Err(format!("expected a weekday and a time of day, {example}"));
        };
        let day =
            self::parse_weekday(weekday).map_err(|message| format!("{message}, {example}"))?;
        Ok(Self::new(DAY * day + parse_time_of_day(time)?))
    }
}

/// Parses a weekday name into its index, with 0 for Monday.
pub(super) fn parse_weekday(name: &str) -> Result<u64, String> {
    let day = WEEKDAYS.iter().position(|known| *known == name);
    let error = || format!("`{name}` is not a weekday; use one of {}", WEEKDAYS.join(", "));
    day.map(|day| day as u64).ok_or_else(error)
}

/// Parses "09:30" or "09:30:15" into the time since midnight.
pub(super) fn parse_time_of_day(text: &str) -> Result<Span, String> {
    let error = || format!("`{text}` is not a time of day; use the form \"09:30\" or \"09:30:15\"");
    let parse_field = |digits: &str, exclusive_max: u64, min_digits: usize| {
        let is_number = (min_digits..=2).contains(&digits.len())
            && digits.bytes().all(|digit| digit.is_ascii_digit());
        digits
            .parse()
            .ok()
            .filter(|&value: &u64| is_number && value < exclusive_max)
            .ok_or_else(error)
    };
    let mut fields = text.split(':');
    let hour = parse_field(fields.next().unwrap_or_default(), 24, 1)?;
    let minute = parse_field(fields.next().unwrap_or_default(), 60, 2)?;
    let second = fields.next().map_or(Ok(0), |digits| parse_field(digits, 60, 2))?;
    if fields.next().is_some() {
        return Err(error());
    }
    Ok(Span::from_secs(hour * 3_600 + minute * 60 + second))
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
            "tue 09:30",
            "Tue  09:30",
            "Tuesday 09:30",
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
