//! Parses dates as people and spreadsheets write them: `2026-03-04 09:30`, `4.3.26 9:30`,
//! `3/4/2026 9:30 AM`, `4 Mar 2026`. What a format leaves open is settled by `date_order`
//! and `year`.

use std::ops::RangeInclusive;

use super::date_order::{DateOrder, DateRules};
use super::words;
use crate::base::units::{Date, Span};

/// A date parsed from text, whose order of day, month and year may still be ambiguous.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ParsedDate {
    /// The year, the day and the month, assuming day-first order where the format is ambiguous.
    year: Option<i32>,
    day: u32,
    month: u32,
    /// Whether the format leaves open which number is the day and which is the month.
    pub(crate) has_ambiguous_format: bool,
    /// The year and the day if the text starts with the year, as `26/03/17` may.
    year_first: Option<(i32, u32)>,
    /// The weekday from 0 for Monday, if the text names it in English.
    pub(crate) weekday: Option<u64>,
    /// The time of day, if the text has one.
    time: Option<Span>,
    /// The offset from UTC in seconds, if the text has one.
    pub(crate) utc_offset: Option<i32>,
}

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
/// Prefixes of month names in German, French, Spanish, Italian, Dutch and Portuguese, where they
/// differ from English.
const FOREIGN_MONTHS: [(&str, u32); 26] = [
    ("ene", 1),
    ("gen", 1),
    ("fév", 2),
    ("fev", 2),
    ("mär", 3),
    ("maer", 3),
    ("mrz", 3),
    ("mrt", 3),
    ("avr", 4),
    ("abr", 4),
    ("mai", 5),
    ("mei", 5),
    ("mag", 5),
    ("juin", 6),
    ("giu", 6),
    ("juil", 7),
    ("lug", 7),
    ("aoû", 8),
    ("ago", 8),
    ("set", 9),
    ("okt", 10),
    ("ott", 10),
    ("out", 10),
    ("déc", 12),
    ("dez", 12),
    ("dic", 12),
];
/// The years in which a call can have been made. The limit also keeps the time between any two
/// dates within the range of a `Span`.
const YEARS: RangeInclusive<i32> = 1970..=2199;
/// No time zone is further from UTC.
pub(super) const MAX_UTC_OFFSET: Span = Span::from_secs(14 * 3_600);
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/// Filler words that may accompany a time of day.
const FILLERS: [&str; 4] = ["uhr", "um", "at", "à"];
/// Names of time zones by their offset from UTC in minutes, from RFC 5322 and the IANA database.
const ZONES: [(i32, &str); 21] = [
    (-600, "hst"),
    (-540, "akst"),
    (-480, "pst akdt"),
    (-420, "mst pdt"),
    (-360, "cst mdt"),
    (-300, "est cdt"),
    (-240, "ast edt"),
    (-180, "adt brt"),
    (0, "utc ut gmt z wet"),
    (60, "cet mez bst west"),
    (120, "cest mesz eet sast"),
    (180, "eest msk"),
    (330, "ist"),
    (480, "awst hkt sgt"),
    (540, "jst kst"),
    (570, "acst"),
    (600, "aest"),
    (630, "acdt"),
    (660, "aedt"),
    (720, "nzst"),
    (780, "nzdt"),
];

/// Parses `text` as a date, provided that its format fixes the order of day and month.
pub(crate) fn parse_unambiguous(text: &str) -> Option<Date> {
    let parsed = ParsedDate::parse(text)?;
    if parsed.has_ambiguous_format { None } else { parsed.resolve(true) }
}

/// Returns whether `text` is a date without a year and without a time, such as `03/16`. Only a
/// heading tells that from a fraction.
pub(crate) fn is_day_without_year(text: &str) -> bool {
    ParsedDate::parse_any(text).is_some_and(|date| !date.has_year() && !date.has_time())
}

/// A timestamp in any of the formats that occur in logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Timestamp {
    Text(ParsedDate),
    /// A spreadsheet's serial day number, in local time.
    Serial(Date),
    /// Seconds since 1970, in UTC.
    Epoch(u64),
}

impl Timestamp {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        if text.bytes().any(|byte| matches!(byte, b'-' | b':' | b'/' | b' ')) {
            let is_timestamp = |date: &ParsedDate| date.has_year() || date.has_time();
            return ParsedDate::parse_any(text).filter(is_timestamp).map(Self::Text);
        }
        let (integer, decimals) = text.split_once(['.', ',']).unwrap_or((text, "0"));
        let is_number = |text: &str| !text.is_empty() && text.bytes().all(|c| c.is_ascii_digit());
        if !is_number(integer) || !is_number(decimals) {
            return ParsedDate::parse(text).map(Self::Text);
        }
        let number: u64 = integer.parse().ok()?;
        // The number of digits identifies the format: 5 for a serial day number; 10, 13 or 16 for
        // Unix time in seconds, milliseconds or microseconds; 14 for `YYYYMMDDhhmmss`.
        match integer.len() {
            // Excel counts days from 1900-01-01 and wrongly treats 1900 as a leap year, so day 0 is
            // in effect 1899-12-30.
            5 if (30_000..80_000).contains(&number) => {
                let day_fraction: f64 = format!("0.{decimals}").parse().ok()?;
                let seconds = number as f64 * 86_400.0 + (day_fraction * 86_400.0).round();
                Some(Self::Serial(Date::from_ymd(1899, 12, 30)? + Span::from_secs(seconds as u64)))
            }
            10 => Some(Self::Epoch(number)),
            13 => Some(Self::Epoch(number / 1_000)),
            16 => Some(Self::Epoch(number / 1_000_000)),
            14 => {
                let part = |from: usize, to: usize| &integer[from..to];
                let date = [part(0, 4), part(4, 6), part(6, 8)].join("-");
                let time = [part(8, 10), part(10, 12), part(12, 14)].join(":");
                ParsedDate::parse(&format!("{date} {time}")).map(Self::Text)
            }
            _ => None,
        }
    }

    /// Returns whether the timestamp falls on a whole minute.
    pub(crate) fn is_whole_minute(self) -> bool {
        let nanos_per_minute = 60 * 1_000_000_000;
        match self {
            Self::Text(parsed) => {
                parsed.time.unwrap_or_default().as_nanos() % nanos_per_minute == 0
            }
            Self::Serial(date) => date.since_monday().as_nanos() % nanos_per_minute == 0,
            Self::Epoch(seconds) => seconds % 60 == 0,
        }
    }

    /// Returns the date and time without any time zone conversion and, if the timestamp has one,
    /// its offset from UTC in seconds. Returns `None` for an invalid date, and for any date before
    /// 3 January 1970, because programs write the Unix epoch in place of a missing date.
    pub(crate) fn resolve(self, rules: DateRules) -> Option<(Date, Option<i32>)> {
        let epoch = Date::from_ymd(1970, 1, 1)?;
        let (date, utc_offset) = match self {
            Self::Text(parsed) => (parsed.resolve_by(rules)?, parsed.utc_offset),
            Self::Serial(date) => (date, None),
            Self::Epoch(seconds) => (epoch + Span::from_secs(seconds), Some(0)),
        };
        (date > epoch + Span::from_secs(2 * 86_400)).then_some((date, utc_offset))
    }
}

/// Returns the seconds since 1970 in an identifier such as `pbx-1772467200.17`, which has an optional
/// name, the Unix time and a counter.
pub(crate) fn unix_time_in_id(id: &str) -> Option<u64> {
    let (time, counter) = id.rsplit('-').next()?.split_once('.')?;
    counter.parse::<u64>().ok()?;
    time.parse().ok()
}

/// Returns the offset of `start` from UTC in seconds, given that `unix_time` is about the same moment.
/// Returns `None` if their difference is that of no time zone.
pub(crate) fn utc_offset_of(start: Date, unix_time: u64) -> Option<i32> {
    /// The offsets of all time zones are multiples of this.
    const STEP_SECS: i128 = 15 * 60;
    const TOLERANCE_SECS: i128 = 30;
    let since_1970 = start.since(Date::from_ymd(1970, 1, 1)?).as_secs_f64() as i128;
    let difference = since_1970 - i128::from(unix_time);
    let offset = (difference + STEP_SECS / 2).div_euclid(STEP_SECS) * STEP_SECS;
    let is_zone = (difference - offset).abs() <= TOLERANCE_SECS
        && offset.abs() as f64 <= MAX_UTC_OFFSET.as_secs_f64();
    is_zone.then_some(offset as i32)
}

/// Returns the number of the month that `word` names, in full or abbreviated.
fn parse_month(word: &str) -> Option<u32> {
    let english = (1..).zip(MONTHS).find(|(_, month)| word.starts_with(month));
    let foreign = || FOREIGN_MONTHS.into_iter().find(|(prefix, _)| word.starts_with(prefix));
    english.map(|it| it.0).or_else(|| foreign().map(|it| it.1))
}

impl ParsedDate {
    /// Parses a date with an optional time of day.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        Self::parse_any(text).filter(|date| date.has_year())
    }

    /// Like [`Self::parse`], but the year may be missing.
    fn parse_any(text: &str) -> Option<Self> {
        Self::parse_iso(text.as_bytes()).or_else(|| Self::parse_free_form(text))
    }

    /// Parses the most common format, `2026-03-04 09:30:15`, with optional seconds.
    fn parse_iso(text: &[u8]) -> Option<Self> {
        let number = |from: usize, to: usize| {
            text[from..to].iter().try_fold(0, |number, byte| {
                byte.is_ascii_digit().then(|| number * 10 + u32::from(byte - b'0'))
            })
        };
        let is_separator = |at: usize, separators: &[u8]| separators.contains(&text[at]);
        let has_seconds = text.len() == 19;
        if !(has_seconds || text.len() == 16) || (has_seconds && !is_separator(16, b":")) {
            return None;
        }
        if !(is_separator(4, b"-/")
            && is_separator(7, b"-/")
            && is_separator(10, b" T")
            && is_separator(13, b":"))
        {
            return None;
        }
        let hour = number(11, 13)?;
        let minute = number(14, 16)?;
        let second = if has_seconds { number(17, 19)? } else { 0 };
        if hour > 23 || minute > 59 || second > 59 {
            return None;
        }
        let time = Some(Span::from_secs(u64::from(hour * 3_600 + minute * 60 + second)));
        let year = number(0, 4)? as i32;
        let month = number(5, 7)?;
        let day = number(8, 10)?;
        Some(Self { time, ..Self::new(Some(year), month, day) })
    }

    fn new(year: Option<i32>, month: u32, day: u32) -> Self {
        let year_first = None;
        let weekday = None;
        let time = None;
        let utc_offset = None;
        Self {
            year,
            day,
            month,
            has_ambiguous_format: false,
            year_first,
            weekday,
            time,
            utc_offset,
        }
    }

    fn parse_free_form(text: &str) -> Option<Self> {
        let words = DateWords::parse(text)?;
        let number = |word: &str| {
            let digits = ["st", "nd", "rd", "th"].iter().find_map(|end| word.strip_suffix(end));
            let digits = digits.unwrap_or(word);
            digits.parse::<u32>().ok().filter(|_| digits.len() <= 2)
        };
        let (first, second, third) = match &words.parts[..] {
            [first, second, third] => (first, second, Some(third)),
            // Without a final dot, `08.05` is a time of day or a number.
            [first, second] if !words.is_dotted || words.ends_with_dot => (first, second, None),
            _ => return None,
        };
        let month_second = || parse_month(second).or_else(|| number(second));
        let mut date = if first.len() == 4
            && first.starts_with(|c: char| c.is_ascii_digit())
            && number(first).is_none()
        {
            Self::new(Some(parse_year(first)?), month_second()?, number(third?)?)
        } else {
            let year = third.map_or(Some(None), |year| parse_year(year).map(Some))?;
            match parse_month(first) {
                Some(month) => Self::new(year, month, number(second)?),
                None => Self::new(year, month_second()?, number(first)?),
            }
        };
        if first.len() <= 2 && number(second).is_some() {
            // A date written with dots is taken to have the day before the month.
            date.has_ambiguous_format = !words.is_dotted && date.day != date.month;
            date.year_first = parse_year(first).zip(third.and_then(|day| number(day)));
        }
        Some(Self {
            weekday: words.weekday,
            time: words.time,
            utc_offset: words.utc_offset,
            ..date
        })
    }

    pub(crate) fn has_year(self) -> bool {
        self.year.is_some()
    }

    pub(crate) fn may_start_with_year(self) -> bool {
        self.year_first.is_some()
    }

    pub(crate) fn has_time(self) -> bool {
        self.time.is_some()
    }

    pub(crate) fn is_midnight(self) -> bool {
        self.time == Some(Span::ZERO)
    }

    /// Returns whether both dates have the same day as written, ignoring the time.
    pub(crate) fn is_same_day(self, other: Self) -> bool {
        let day = |date: Self| (date.year, date.month, date.day, date.has_ambiguous_format);
        day(self) == day(other)
    }

    /// Returns whether the day comes first, if the format is ambiguous but a number above 12
    /// decides it.
    pub(crate) fn implied_day_first(self) -> Option<bool> {
        match self {
            Self { has_ambiguous_format: false, .. } => None,
            Self { day: 13.., .. } => Some(true),
            Self { month: 13.., .. } => Some(false),
            _ => None,
        }
    }

    /// Returns whether the order of day and month cannot be determined from this date alone.
    pub(crate) fn is_ambiguous(self) -> bool {
        self.has_ambiguous_format && self.implied_day_first().is_none()
    }

    /// Returns the date, or `None` if it is invalid. `day_first` applies only if the format is
    /// ambiguous.
    pub(crate) fn resolve(self, day_first: bool) -> Option<Date> {
        self.resolve_by(DateRules::in_order(if day_first {
            DateOrder::Day
        } else {
            DateOrder::Month
        }))
    }

    /// Returns the date, or `None` if it is invalid. `rules` settle what the format leaves open.
    pub(crate) fn resolve_by(self, rules: DateRules) -> Option<Date> {
        let (month, day) = self.month_and_day(rules.order);
        let year = Some(self.year_by(rules)).filter(|year| YEARS.contains(year))?;
        Date::from_ymd(year, month, day).map(|date| date + self.time.unwrap_or_default())
    }

    fn year_by(self, rules: DateRules) -> i32 {
        match (self.year_first, self.year) {
            (Some((year, _)), _) if rules.order == DateOrder::Year => year,
            (_, Some(year)) => year,
            (_, None) => rules.year + i32::from(self.month_and_day(rules.order) < rules.first_day),
        }
    }

    pub(crate) fn month_and_day(self, order: DateOrder) -> (u32, u32) {
        match (order, self.year_first) {
            (DateOrder::Year, Some((_, day))) => (self.month, day),
            (DateOrder::Month | DateOrder::Year, _) if self.has_ambiguous_format => {
                (self.day, self.month)
            }
            _ => (self.month, self.day),
        }
    }
}

/// The words of a date in free form, sorted by their roles.
#[derive(Default)]
struct DateWords {
    /// The day, the month and the year, in the order in which they are written.
    parts: Vec<String>,
    /// Whether dots separate numbers among `parts`.
    is_dotted: bool,
    ends_with_dot: bool,
    weekday: Option<u64>,
    time: Option<Span>,
    utc_offset: Option<i32>,
}

impl DateWords {
    fn parse(text: &str) -> Option<Self> {
        // JavaScript ends a date with the name of its zone in brackets.
        let text = text
            .trim()
            .split_once(" (")
            .filter(|it| it.1.ends_with(')') && it.0.contains(':'))
            .map_or(text, |it| it.0);
        let text = text.trim().to_lowercase().replace("a. m.", "am").replace("p. m.", "pm");
        let text = text.replace(".m.", "m").replace(['年', '月'], "-").replace('日', " ");
        // ISO 8601 has a T before the time.
        let is_digit_at = |at: usize| text.as_bytes().get(at).is_some_and(u8::is_ascii_digit);
        let mut letters = text.match_indices('t').map(|(at, _)| at);
        let t_position = letters.find(|at| is_digit_at(at.wrapping_sub(1)) && is_digit_at(at + 1));
        let halves = t_position.map_or([&*text, ""], |at| [&text[..at], &text[at + 1..]]);
        let mut words = Self::default();
        let mut is_pm = None;
        for word in halves.into_iter().flat_map(|part| part.split([' ', ',', '\u{a0}', '\u{202f}']))
        {
            // A word that merely ends in these letters, such as French `sam` (Saturday), is no AM.
            let meridiem = ["am", "pm"].into_iter().position(|suffix| {
                word.strip_suffix(suffix).is_some_and(|rest| !rest.ends_with(char::is_alphabetic))
            });
            is_pm = meridiem.map(|index| index == 1).or(is_pm);
            words.add(if meridiem.is_some() { &word[..word.len() - 2] } else { word })?;
        }
        // Drop a leading weekday name in another language.
        let starts_with_name =
            words.parts.first().is_some_and(|it| it.chars().all(char::is_alphabetic));
        if starts_with_name && (words.parts.len() == 4 || parse_month(&words.parts[0]).is_none()) {
            words.parts.remove(0);
        }
        words.time = match (words.time, is_pm) {
            (Some(time), _) => Some(to_24_hour(time, is_pm)?),
            (None, Some(_)) => return None,
            (None, None) => None,
        };
        Some(words)
    }

    /// Returns `None` if `word` is an invalid time.
    fn add(&mut self, word: &str) -> Option<()> {
        let starts_with_digit = word.starts_with(|c: char| c.is_ascii_digit());
        // Some countries write the time as 09.30. A word with dots is a time if the date is
        // already complete.
        let is_dotted_time = self.parts.len() == 3
            && self.time.is_none()
            && word.contains('.')
            && !word.contains(':')
            && starts_with_digit;
        let weekday = (0..).zip(WEEKDAYS).find(|it| word.trim_start_matches('(').starts_with(it.1));
        if let Some(offset) = parse_offset(word).filter(|_| self.time.is_some()) {
            self.utc_offset = Some(offset);
        } else if word.contains(':') || is_dotted_time {
            let mut word = if is_dotted_time { word.replace('.', ":") } else { word.to_owned() };
            // A spreadsheet writes 17.30 as 17.3.
            if is_dotted_time && word.split_once(':').is_some_and(|(_, minutes)| minutes.len() == 1)
            {
                word.push('0');
            }
            self.time = Some(parse_time_of_day(word.trim_end_matches('z'))?);
            let offset = word.rfind(['+', '-', 'z']).and_then(|at| parse_offset(&word[at..]));
            self.utc_offset = self.utc_offset.or(offset);
        } else if let Some((weekday, _)) = weekday {
            self.weekday = Some(weekday);
        } else if !FILLERS.contains(&word) {
            if starts_with_digit && word.contains('.') {
                (self.is_dotted, self.ends_with_dot) = (true, word.ends_with('.'));
            }
            let parts = word.split(['-', '/', '.']).filter(|it| !it.is_empty());
            self.parts.extend(parts.map(str::to_owned));
        }
        Some(())
    }
}

/// Parses a year of four or two digits. Two digits mean 1970 to 2069, as in HylaFAX logs.
pub(crate) fn parse_year(text: &str) -> Option<i32> {
    let year: i32 = text.parse().ok()?;
    match text.len() {
        4 => Some(year),
        2 => Some(if year < 70 { 2000 + year } else { 1900 + year }),
        _ => None,
    }
}

/// Parses `9:30`, `09:30:15` or `09:30:15.250`, ignoring any fraction and UTC offset.
fn parse_time_of_day(text: &str) -> Option<Span> {
    let text = text.split(['+', '-', '.']).next()?;
    let parts: Vec<u64> = text.split(':').map(|part| part.parse().ok()).collect::<Option<_>>()?;
    let (hour, minute, second) = match parts[..] {
        [hour, minute] => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let is_valid = hour < 24 && minute < 60 && second < 60;
    is_valid.then(|| Span::from_secs(hour * 3_600 + minute * 60 + second))
}

/// Parses a UTC offset such as `+02:00`, `+0200`, `gmt+2` or `cet`, and returns it in seconds.
fn parse_offset(text: &str) -> Option<i32> {
    if let Some((minutes, _)) = ZONES.iter().find(|(_, names)| words::is_in(names, text)) {
        return Some(minutes * 60);
    }
    let text = text.strip_prefix("utc").or_else(|| text.strip_prefix("gmt")).unwrap_or(text);
    let sign = if text.starts_with('-') { -1 } else { 1 };
    let digits: String = text.strip_prefix(['+', '-'])?.chars().filter(|c| *c != ':').collect();
    let number: i32 = digits.parse().ok().filter(|_| digits.len() <= 4)?;
    let (hours, minutes) =
        if digits.len() <= 2 { (number, 0) } else { (number / 100, number % 100) };
    (hours <= 14 && minutes < 60).then_some(sign * (hours * 3_600 + minutes * 60))
}

/// Converts a 12-hour time to a 24-hour time. Returns `time` unchanged if `is_pm` is `None`.
fn to_24_hour(time: Span, is_pm: Option<bool>) -> Option<Span> {
    let noon = Span::from_secs(12 * 3_600);
    let Some(is_pm) = is_pm else { return Some(time) };
    let hour = time.as_nanos() / Span::from_secs(3_600).as_nanos();
    if !(1..=12).contains(&hour) {
        return None;
    }
    let time = if hour == 12 { Span::from_nanos(time.as_nanos() - noon.as_nanos()) } else { time };
    Some(if is_pm { time + noon } else { time })
}

/// Formats `date` as `YYYY-MM-DD HH:MM:SS`.
pub(crate) fn format_to_second(date: Date) -> String {
    format!("{}:{:02}", date.format_to_minute(), second_of_minute(date))
}

/// Rewrites a spreadsheet's serial day number without a time of day as `YYYY-MM-DD`.
pub(crate) fn serial_day_to_iso(text: &str) -> Option<String> {
    match (text.len() == 5).then(|| Timestamp::parse(text))?? {
        Timestamp::Serial(date) => Some(date.format_day()),
        _ => None,
    }
}

pub(crate) fn second_of_minute(date: Date) -> u64 {
    date.since_monday().as_nanos() / Span::from_secs(1).as_nanos() % 60
}

/// Rewrites a serial day number of a workbook whose dates count from 1904, so that it counts from
/// 1900.
pub(crate) fn serial_from_1904(text: &str) -> Option<String> {
    /// From Microsoft's "Date systems in Excel".
    const DAYS_BETWEEN_SYSTEMS: u32 = 1_462;
    let Timestamp::Serial(_) = Timestamp::parse(text)? else { return None };
    let (days, fraction) = text.split_at_checked(5)?;
    Some(format!("{}{fraction}", days.parse::<u32>().ok()? + DAYS_BETWEEN_SYSTEMS))
}

pub(crate) fn add_seconds(date: Date, seconds: i32) -> Date {
    let span = Span::from_secs(u64::from(seconds.unsigned_abs()));
    if seconds < 0 { date - span } else { date + span }
}

/// Converts `date` to UTC, given its offset from UTC in seconds. Without an offset, it is
/// unchanged.
pub(crate) fn to_utc(date: Date, utc_offset: Option<i32>) -> Date {
    add_seconds(date, -utc_offset.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_formats_parse_to_the_same_date() {
        let expected = Date::from_ymd(2026, 3, 24).unwrap() + Span::from_secs(15 * 3_600 + 5 * 60);
        for text in [
            "2026-03-24 15:05",
            "2026-03-24T15:05:00Z",
            "2026-03-24T15:05:00.250+01:00",
            "2026/3/24 15:05",
            "24.03.2026 15:05",
            "24.3.26 15:05:00",
            "24/03/2026 15:05",
            "3/24/2026 3:05 PM",
            "3/24/26 3:05pm",
            "24-Mar-26 15:05",
            "24 March 2026, 15:05",
            "Tue, Mar 24, 2026 15:05",
            " 24-03-2026  15:05 ",
            "2026/03/24 15:05:00",
            "sam 24/03/2026 15:05",
            "2026-03-24 15:05:00 CET",
            "03/24/2026 03:05:00 P.M. EDT",
            "Tue. 03/24/2026 3:05 PM",
            "Di., 24.03.2026 15:05",
            "Tue Mar 24 15:05:00 PST 2026",
            "Tue Mar 24 2026 15:05:00 GMT+0100 (Central European Standard Time)",
            "March 24th, 2026 at 3:05 pm",
            "2026年3月24日 15:05",
            "24.03.2026 15.05",
        ] {
            let parsed = ParsedDate::parse(text).unwrap_or_else(|| panic!("{text}"));
            let date = parsed.resolve(parsed.implied_day_first().unwrap_or(true));
            assert_eq!(date, Some(expected), "{text}");
            assert!(!parsed.is_ambiguous(), "{text}");
        }
        assert_eq!(parse_unambiguous("2026-03-24 17.3"), parse_unambiguous("2026-03-24 17:30"));
        assert_eq!(parse_unambiguous("2026-03-24"), Date::from_ymd(2026, 3, 24));
        assert_eq!(
            parse_unambiguous("12.1.2026 12:10 AM"),
            Some(Date::from_ymd(2026, 1, 12).unwrap() + Span::from_secs(600))
        );
    }

    #[test]
    fn ambiguous_date_resolves_in_either_order() {
        let ambiguous = ParsedDate::parse("03/04/2026 09:30").unwrap();
        assert!(ambiguous.is_ambiguous());
        assert_eq!(parse_unambiguous("03/04/2026 09:30"), None);
        // A `Date` is displayed month first: these are 3 April and 4 March.
        let dates =
            [true, false].map(|day_first| ambiguous.resolve(day_first).unwrap().to_string());
        assert_eq!(dates, ["04/03/26 09:30", "03/04/26 09:30"]);
        assert!(!ParsedDate::parse("04/04/2026").unwrap().is_ambiguous());
    }

    #[test]
    fn invalid_dates_are_rejected() {
        for text in [
            "",
            "soon",
            "09:30",
            "90 s",
            "1.5 h",
            "Tue 09:30",
            "45355.39",
            "1/2",
            "1.2.3.4",
            "4.3.2026 24:00",
            "4.3.2026 13:00 PM",
            "4.3.202",
            "é/é/é T",
            "T",
        ] {
            assert_eq!(ParsedDate::parse(text), None, "{text}");
        }
        assert_eq!(parse_unambiguous("2026-02-30"), None);
    }
}
