//! Calendar dates with a time of day, formatted as in the logs of the HylaFAX fax server: "03/30/08
//! 03:09". Time zones are not supported.

use std::fmt;
use std::ops::{Add, Sub};
use std::str::FromStr;

use chrono::{Datelike as _, NaiveDate, NaiveDateTime, TimeDelta, Timelike as _};

use super::{NANOS_PER_SECOND, Span};

/// A local date and time, with a resolution of one second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Date(NaiveDateTime);

/// `MM/DD/YY HH:MM`. The two-digit year stands for 1970 to 2069, as in HylaFAX's log analysis tool
/// `xferfaxstats`.
const FORMAT: &str = "%m/%d/%y %H:%M";

impl Date {
    /// Monday, 1 January 2001, 00:00: the reference date when only the weekday is known.
    pub(crate) const MONDAY: Self =
        Self(NaiveDate::from_ymd_opt(2001, 1, 1).unwrap().and_hms_opt(0, 0, 0).unwrap());

    /// Returns midnight at the start of the given day, or `None` if the date is invalid.
    pub(crate) fn from_ymd(year: i32, month: u32, day: u32) -> Option<Self> {
        NaiveDate::from_ymd_opt(year, month, day)?.and_hms_opt(0, 0, 0).map(Self)
    }

    pub(crate) fn year(self) -> i32 {
        self.0.year()
    }

    /// Formats the date as `YYYY-MM-DD`.
    pub(crate) fn format_day(self) -> String {
        self.0.format("%Y-%m-%d").to_string()
    }

    /// Formats the date with a `strftime` pattern.
    pub(crate) fn format(self, pattern: &str) -> String {
        self.0.format(pattern).to_string()
    }

    /// Formats the date as `YYYY-MM-DD HH:MM`.
    pub(crate) fn format_to_minute(self) -> String {
        self.0.format("%Y-%m-%d %H:%M").to_string()
    }

    /// Returns the time since the most recent Monday 00:00.
    pub(crate) fn since_monday(self) -> Span {
        let days = u64::from(self.0.weekday().num_days_from_monday());
        Span::from_secs(days * 86_400 + u64::from(self.0.num_seconds_from_midnight()))
    }

    /// Formats the weekday and time of day, as in "Tue 09:30". Seconds are included only if they
    /// are not zero.
    pub(crate) fn time_of_week(self) -> String {
        let format = if self.0.second() == 0 { "%a %H:%M" } else { "%a %H:%M:%S" };
        self.0.format(format).to_string()
    }

    /// Returns the duration from `earlier` to `self`, or zero if `earlier` is later.
    pub fn since(self, earlier: Self) -> Span {
        Span::from_secs((self.0 - earlier.0).num_seconds().max(0).cast_unsigned())
    }
}

fn whole_seconds(span: Span) -> TimeDelta {
    TimeDelta::seconds((span.as_nanos() / NANOS_PER_SECOND).cast_signed())
}

/// Adds the duration, truncated to whole seconds.
impl Add<Span> for Date {
    type Output = Self;
    fn add(self, span: Span) -> Self {
        Self(self.0 + whole_seconds(span))
    }
}

/// Subtracts the duration, truncated to whole seconds.
impl Sub<Span> for Date {
    type Output = Self;
    fn sub(self, span: Span) -> Self {
        Self(self.0 - whole_seconds(span))
    }
}

/// Formats the date as `MM/DD/YY HH:MM`, without seconds.
impl fmt::Display for Date {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A call log has a date in every row, and parsing `FORMAT` for each would be slow.
        let Self(date) = self;
        write!(f, "{:02}/{:02}/{:02} ", date.month(), date.day(), date.year().rem_euclid(100))?;
        write!(f, "{:02}:{:02}", date.hour(), date.minute())
    }
}

impl FromStr for Date {
    type Err = String;

    /// Parses `MM/DD/YY HH:MM`.
    fn from_str(text: &str) -> Result<Self, String> {
        let parsed = NaiveDateTime::parse_from_str(text, FORMAT);
        parsed.map(Self).map_err(|_| {
            format!("`{text}` is not a date; expected MM/DD/YY HH:MM, as in 03/30/08 03:09")
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn date(text: &str) -> Date {
        text.parse().unwrap_or_else(|error| panic!("{error}"))
    }

    #[test]
    fn date_arithmetic_follows_the_calendar() {
        assert_eq!(date("01/01/01 00:00"), Date::MONDAY);
        assert_eq!(date("03/01/00 00:00").since(date("02/29/00 00:00")), Span::from_secs(86_400));
        // The two-digit years 69 and 70 are 2069 and 1970, so these dates are a century apart.
        assert_eq!(
            date("12/31/69 23:59").since(date("01/01/70 00:00")),
            Span::from_secs(3_155_759_940)
        );
        assert_eq!(Date::MONDAY.since_monday(), Span::ZERO);
        let sunday = date("03/30/08 03:09");
        assert_eq!(sunday.since_monday(), Span::from_secs((6 * 24 + 3) * 3_600 + 9 * 60));
        assert_eq!((sunday - Span::from_secs(1)).to_string(), "03/30/08 03:08");
    }

    #[test]
    fn invalid_dates_are_rejected() {
        for text in [
            "",
            "03/30/08",
            "02/30/08 03:09",
            "02/29/07 03:09",
            "13/01/08 03:09",
            "00/01/08 03:09",
            "03/00/08 03:09",
            "03/30/08 24:00",
            "03/30/08 03:60",
            "03/30/ü08 3:09",
        ] {
            assert!(text.parse::<Date>().is_err(), "{text}");
        }
    }

    proptest! {
        #[test]
        fn dates_round_trip_through_text(minutes in 0..100 * 365 * 24 * 60_u64) {
            let date = date("01/01/70 00:00") + Span::from_secs(minutes * 60);
            prop_assert_eq!(date.to_string().parse(), Ok(date));
        }

        #[test]
        fn parsing_never_panics(text in "\\PC{0,16}") {
            let _ = text.parse::<Date>();
        }
    }
}
