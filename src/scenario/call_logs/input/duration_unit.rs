//! The units in which tables give durations.

use super::values::parse_duration;
use super::words;
use crate::base::units::Span;

const MILLISECOND_WORDS: &str = "ms durationms";
const MILLISECOND_ENDINGS: &str = "msec msecs millis millisecond milliseconds millisekunden";
const SECOND_WORDS: &str =
    "s ss sec secs second seconds sek sekunden seg segundos secondes secondi seconden";
const MINUTE_WORDS: &str = "m mm min mins durationmin";
const MINUTE_ENDINGS: &str = "minute minutes minuten minutos minuti";
const HOUR_WORDS: &str = "h hh hr hrs hour hours std stunden";
const DAY_WORDS: &str = "days tage";
const DIGIT_WORDS: &str = "hhmmss hmmss mmss";

/// The unit of the durations in a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DurationUnit {
    Milliseconds,
    Seconds,
    Minutes,
    /// A number of hours, or hours and minutes as in `1:30`.
    Hours,
    /// Hours and minutes, rounded up to a whole minute.
    MinutesRoundedUp,
    /// Minutes and seconds, as in `3:38` or `3.38`.
    MinutesAndSeconds,
    /// Hours, minutes and seconds without separators, as in `000338`.
    ClockDigits,
    /// Fractions of a day, as spreadsheets store times.
    Days,
}

impl DurationUnit {
    /// The units that the `columns` option can give, as in `duration=3:ms`.
    pub(crate) const NAMES: [(&str, Self); 7] = [
        ("ms", Self::Milliseconds),
        ("s", Self::Seconds),
        ("min", Self::Minutes),
        ("h", Self::Hours),
        ("days", Self::Days),
        ("min.sec", Self::MinutesAndSeconds),
        ("hhmmss", Self::ClockDigits),
    ];

    /// Returns the unit that a heading such as `duration_ms` or `Dauer (min)` states, or else
    /// seconds.
    pub(crate) fn of_heading(heading: &str) -> Self {
        // In `Minute(s)`, the `s` is a plural.
        let words = words::split(&heading.replace("(s)", ""));
        let has = |list: &str| words.iter().any(|word| words::is_in(list, word));
        let ends_with =
            |list: &str| words.iter().any(|word| list.split(' ').any(|end| word.ends_with(end)));
        let has_minutes = has(MINUTE_WORDS) || ends_with(MINUTE_ENDINGS);
        if has(MILLISECOND_WORDS) || ends_with(MILLISECOND_ENDINGS) {
            Self::Milliseconds
        } else if has(DIGIT_WORDS) {
            Self::ClockDigits
        } else if has(SECOND_WORDS) {
            if has_minutes && !has(HOUR_WORDS) { Self::MinutesAndSeconds } else { Self::Seconds }
        } else if has(HOUR_WORDS) {
            Self::Hours
        } else if has_minutes {
            Self::Minutes
        } else if has(DAY_WORDS) {
            Self::Days
        } else {
            Self::Seconds
        }
    }

    pub(crate) fn parse(self, text: &str) -> Option<Span> {
        let has_one_colon = || text.matches(':').count() == 1;
        match self {
            Self::Milliseconds => parse_duration(text, 1e-3),
            Self::Seconds => parse_duration(text, 1.0),
            Self::Minutes => parse_duration(text, 60.0),
            Self::Hours if has_one_colon() => Some(parse_duration(text, 1.0)? * 60),
            Self::Hours => parse_duration(text, 3_600.0),
            Self::Days => parse_duration(text, 86_400.0),
            Self::MinutesAndSeconds | Self::ClockDigits
                if text.contains(|c: char| c == ':' || c == '\'' || c.is_alphabetic()) =>
            {
                parse_duration(text, 1.0)
            }
            Self::MinutesAndSeconds => parse_minutes_and_seconds(text),
            Self::ClockDigits => parse_clock_digits(text),
            // On average, rounding up adds half a minute. A spreadsheet may have added seconds.
            Self::MinutesRoundedUp => {
                Some(Self::Hours.parse(text)?.saturating_sub(Span::from_secs(30)))
            }
        }
    }

    /// Describes the unit, unless it is the default.
    pub(crate) fn description(self) -> Option<&'static str> {
        match self {
            Self::Milliseconds => Some("milliseconds"),
            Self::Seconds => None,
            Self::Minutes => Some("minutes"),
            Self::Hours => Some("hours"),
            Self::Days => Some("days"),
            Self::MinutesAndSeconds => Some("minutes and seconds"),
            Self::ClockDigits => Some("hhmmss"),
            Self::MinutesRoundedUp => Some("hours and minutes, less 30 s for rounding up"),
        }
    }
}

/// Returns the words of `heading` that are not units.
pub(crate) fn without_units(heading: &str) -> Vec<String> {
    let lists = [
        MILLISECOND_WORDS,
        MILLISECOND_ENDINGS,
        SECOND_WORDS,
        MINUTE_WORDS,
        MINUTE_ENDINGS,
        HOUR_WORDS,
        DAY_WORDS,
        DIGIT_WORDS,
        "in",
    ];
    let mut words = words::split(heading);
    words.retain(|word| !lists.iter().any(|list| words::is_in(list, word)));
    words
}

/// Returns whether `heading` has text in brackets that is not a known unit.
pub(crate) fn has_unknown_unit(heading: &str) -> bool {
    heading.split_once(['(', '[']).is_some_and(|(_, unit)| !without_units(unit).is_empty())
}

/// Returns whether `text` can be a whole number with thousands separators, such as `218,000`.
pub(crate) fn has_digit_groups(text: &str) -> bool {
    let is_digits = |part: &str| part.bytes().all(|byte| byte.is_ascii_digit());
    [',', '.'].into_iter().any(|separator| {
        text.split_once(separator).is_some_and(|(first, rest)| {
            (1..=3).contains(&first.len())
                && is_digits(first)
                && !first.starts_with('0')
                && rest.split(separator).all(|group| group.len() == 3 && is_digits(group))
        })
    })
}

/// Parses minutes and seconds such as `3.38`. A spreadsheet writes `2.40` as `2.4`.
fn parse_minutes_and_seconds(text: &str) -> Option<Span> {
    let (minutes, digits) = text.split_once(['.', ',']).unwrap_or((text, "0"));
    let seconds = digits.parse::<u32>().ok().filter(|_| digits.len() <= 2)?;
    let seconds = if digits.len() == 1 { seconds * 10 } else { seconds };
    let minutes = u64::from(minutes.parse::<u32>().ok()?);
    (seconds < 60).then(|| Span::from_secs(minutes * 60 + u64::from(seconds)))
}

/// Parses hours, minutes and seconds without separators, such as `000338`.
fn parse_clock_digits(text: &str) -> Option<Span> {
    let digits = u64::from(text.parse::<u32>().ok()?);
    let hours = digits / 10_000;
    let minutes = digits / 100 % 100;
    let seconds = digits % 100;
    (minutes < 60 && seconds < 60).then(|| Span::from_secs(hours * 3_600 + minutes * 60 + seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headings_give_the_unit_of_durations() {
        for (heading, cell) in [
            ("duration_ms", "90000"),
            ("DurationMillis", "90000"),
            ("billmsec", "90000"),
            ("Dauer (min)", "1,5"),
            ("Duration (mm:ss)", "1:30"),
            ("Duration (hh:mm:ss)", "0:01:30"),
            ("Duration [h]", "0.025"),
            ("Duration of items", "90"),
            ("Duration (m)", "1.5"),
            ("Minute(s)", "1.5"),
            ("Duration (min:sec)", "1.3"),
            ("Duration (hhmmss)", "000130"),
            ("Duration", "00:01'30"),
        ] {
            let duration = DurationUnit::of_heading(heading).parse(cell);
            assert_eq!(duration, Some(Span::from_secs(90)), "{heading}");
        }
        let hours_and_minutes = DurationUnit::of_heading("Duration (hh:mm)").parse("1:30");
        assert_eq!(hours_and_minutes, Some(Span::from_secs(5_400)));
    }
}
