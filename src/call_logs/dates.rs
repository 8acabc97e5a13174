//! Dates as people and spreadsheets write them: `2026-03-04 09:30`, `4.3.26 9:30`, `3/4/2026 9:30
//! AM`, `4 Mar 2026`. In some forms the order of day and month is open. Then all dates of the file
//! together tell it.

use crate::units::{Date, Span};

/// A date as it is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Written {
    year: i32,
    /// Day and month. If the order is open, they may be exchanged.
    day: u32,
    month: u32,
    is_open: bool,
    /// Since midnight, if it has a time of day.
    time: Option<Span>,
    /// Seconds that its clock is ahead of UTC, if that is written.
    pub(super) zone: Option<i32>,
}

const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
/// How months begin in German, French, Spanish, Italian, Dutch and Portuguese, where that is not as in English.
const OTHER_MONTHS: [(&str, u32); 26] = [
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
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/// Words beside a time of day that say nothing more.
const FILLERS: [&str; 4] = ["uhr", "um", "at", "à"];

/// The date in a text, if it can be read in one way only.
pub(super) fn certain(text: &str) -> Option<Date> {
    let written = Written::read(text)?;
    if written.is_open { None } else { written.date(true) }
}

/// Whether the day comes before the month in these dates, as far as all of them together tell. If
/// only one of the two numbers changes, it is the day: a site with calls on several days of one
/// month has hardly any on the same day of as many months. Otherwise the right order is that in
/// which records are mostly sorted by time, and close to each other.
pub(super) fn day_first(dates: &[Written]) -> Option<bool> {
    let known = dates.iter().find_map(|date| date.has_day_first());
    let mut open = dates.iter().filter(|date| date.is_open);
    let first = open.next()?;
    let changes = |part: fn(&Written) -> u32| open.clone().any(|date| part(date) != part(first));
    let by_days = match (changes(|date| date.day), changes(|date| date.month)) {
        (true, false) => Some(true),
        (false, true) => Some(false),
        _ => None,
    };
    let order = |day_first: bool| {
        let dates: Vec<_> = dates.iter().filter_map(|date| date.date(day_first)).collect();
        let back =
            dates.windows(2).filter(|pair| pair[1] + Span::from_secs(86_400) < pair[0]).count();
        let range =
            dates.iter().max().zip(dates.iter().min()).map(|(last, first)| last.since(*first));
        // The latest record may come first.
        (back.min(dates.len().saturating_sub(back)), range)
    };
    let [day, month] = [true, false].map(order);
    known.or(by_days).or((day != month).then_some(day < month))
}

/// A date in any form that records have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stamp {
    Written(Written),
    /// Local time: the number of a day, which a spreadsheet shows as a date.
    Plain(Date),
    /// Seconds since 1970, in UTC.
    Epoch(u64),
}

impl Stamp {
    pub(super) fn read(text: &str) -> Option<Self> {
        let text = text.trim();
        if text.bytes().any(|octet| matches!(octet, b'-' | b':' | b'/' | b' ')) {
            return Written::read(text).map(Self::Written);
        }
        let (whole, rest) = text.split_once(['.', ',']).unwrap_or((text, "0"));
        let is_number = |text: &str| !text.is_empty() && text.bytes().all(|c| c.is_ascii_digit());
        if !is_number(whole) || !is_number(rest) {
            return Written::read(text).map(Self::Written);
        }
        let number: u64 = whole.parse().ok()?;
        match whole.len() {
            // Excel counts days from 1900-01-01, and has a 29 February in that year.
            5 if (30_000..80_000).contains(&number) => {
                let share: f64 = format!("0.{rest}").parse().ok()?;
                let seconds = number as f64 * 86_400.0 + (share * 86_400.0).round();
                Some(Self::Plain(Date::from_ymd(1899, 12, 30)? + Span::from_secs(seconds as u64)))
            }
            10 => Some(Self::Epoch(number)),
            13 => Some(Self::Epoch(number / 1_000)),
            16 => Some(Self::Epoch(number / 1_000_000)),
            14 => {
                let part = |from: usize, to: usize| &whole[from..to];
                let [date, time] = [
                    [part(0, 4), part(4, 6), part(6, 8)].join("-"),
                    [part(8, 10), part(10, 12), part(12, 14)].join(":"),
                ];
                Written::read(&format!("{date} {time}")).map(Self::Written)
            }
            _ => None,
        }
    }

    /// Whether it has no seconds.
    pub(super) fn is_whole_minute(self) -> bool {
        let minute = 60 * 1_000_000_000;
        match self {
            Self::Written(written) => written.time.unwrap_or_default().as_nanos() % minute == 0,
            Self::Plain(date) => date.since_monday().as_nanos() % minute == 0,
            Self::Epoch(seconds) => seconds % 60 == 0,
        }
    }

    /// The date by the clock that wrote it, and how many seconds that clock is ahead of UTC, if the
    /// stamp says so. `None` if there is no such date, and for the first days of 1970, which stand
    /// for a missing date.
    pub(super) fn date(self, day_first: bool) -> Option<(Date, Option<i32>)> {
        let epoch = Date::from_ymd(1970, 1, 1)?;
        let (date, zone) = match self {
            Self::Written(written) => (written.date(day_first)?, written.zone),
            Self::Plain(date) => (date, None),
            Self::Epoch(seconds) => (epoch + Span::from_secs(seconds), Some(0)),
        };
        (date > epoch + Span::from_secs(2 * 86_400)).then_some((date, zone))
    }
}

/// The number of the month whose name begins this word.
fn month(word: &str) -> Option<u32> {
    let english = (1..).zip(MONTHS).find(|(_, month)| word.starts_with(month));
    let other = || OTHER_MONTHS.into_iter().find(|(begin, _)| word.starts_with(begin));
    english.map(|it| it.0).or_else(|| other().map(|it| it.1))
}

impl Written {
    /// Reads a date with or without a time of day.
    pub(crate) fn read(text: &str) -> Option<Self> {
        Self::of_iso(text.as_bytes()).or_else(|| Self::of_words(text))
    }

    /// The form that most programs write: `2026-03-04 09:30:15`, perhaps without seconds.
    fn of_iso(text: &[u8]) -> Option<Self> {
        let number = |from: usize, to: usize| {
            text[from..to].iter().try_fold(0, |number, octet| {
                octet.is_ascii_digit().then(|| number * 10 + u32::from(octet - b'0'))
            })
        };
        let is = |at: usize, separators: &[u8]| separators.contains(&text[at]);
        let is_long = text.len() == 19;
        if !(is_long || text.len() == 16) || (is_long && !is(16, b":")) {
            return None;
        }
        if !(is(4, b"-") && is(7, b"-") && is(10, b" T") && is(13, b":")) {
            return None;
        }
        let (hour, minute) = (number(11, 13)?, number(14, 16)?);
        let second = if is_long { number(17, 19)? } else { 0 };
        if hour > 23 || minute > 59 || second > 59 {
            return None;
        }
        let time = Some(Span::from_secs(u64::from(hour * 3_600 + minute * 60 + second)));
        let (year, month, day) = (number(0, 4)? as i32, number(5, 7)?, number(8, 10)?);
        Some(Self { year, day, month, is_open: false, time, zone: None })
    }

    fn of_words(text: &str) -> Option<Self> {
        let (mut day, mut time, mut afternoon) = (Vec::new(), None, None);
        let (text, mut zone) = match text.trim().strip_suffix('Z') {
            Some(text) => (text, Some(0)),
            None => (text.trim(), None),
        };
        // Spanish has `9:30 a. m.`.
        let text = text.replace("a. m.", "am").replace("p. m.", "pm").replace(".m.", "m");
        // ISO 8601 has a T before the time.
        let is_digit = |octet: Option<&u8>| octet.is_some_and(u8::is_ascii_digit);
        let middle = text.find('T').filter(|&at| {
            is_digit(text.as_bytes().get(at.wrapping_sub(1)))
                && is_digit(text.as_bytes().get(at + 1))
        });
        let (before, after) = middle.map_or((&*text, ""), |at| (&text[..at], &text[at + 1..]));
        for word in [before, after]
            .into_iter()
            .flat_map(|part| part.split([' ', ',', '\u{a0}', '\u{202f}']))
        {
            let lower = word.to_lowercase();
            let half = ["am", "pm"].into_iter().position(|half| lower.ends_with(half));
            let word = if half.is_some() { &lower[..lower.len() - 2] } else { lower.as_str() };
            if let Some(half) = half {
                afternoon = Some(half == 1);
            }
            // Some countries write 09.30.
            let has_dots = day.len() == 3
                && time.is_none()
                && word.contains('.')
                && !word.contains(':')
                && word.starts_with(|c: char| c.is_ascii_digit());
            if word.contains(':') || has_dots {
                let word = if has_dots { word.replace('.', ":") } else { word.to_owned() };
                time = Some(time_of_day(&word)?);
                zone = zone.or(offset(&word));
            } else if time.is_some() && offset_alone(word).is_some() {
                zone = offset_alone(word);
            } else if !word.is_empty()
                && !FILLERS.contains(&word)
                && !WEEKDAYS.iter().any(|day| word.starts_with(day))
            {
                day.extend(
                    word.split(['-', '/', '.']).filter(|it| !it.is_empty()).map(str::to_owned),
                );
            }
        }
        // A weekday in another language.
        if day.len() == 4 && day[0].chars().all(char::is_alphabetic) {
            day.remove(0);
        }
        let has_dots = text.split(' ').any(|word| word.contains('.') && !word.contains(':'));
        let time = match (time, afternoon) {
            (Some(time), _) => Some(half_of_day(time, afternoon)?),
            (None, Some(_)) => return None,
            (None, None) => None,
        };
        let [first, second, third] = &day[..] else { return None };
        let number = |word: &str| word.parse::<u32>().ok().filter(|_| word.len() <= 2);
        let (year, day, month, is_open) = if first.len() == 4 {
            (first, number(third)?, month(second).or_else(|| number(second))?, false)
        } else if let Some(month) = month(first) {
            (third, number(second)?, month, false)
        } else if let Some(month) = month(second) {
            (third, number(first)?, month, false)
        } else {
            let (first, second) = (number(first)?, number(second)?);
            (third, first, second, !has_dots && first != second)
        };
        Some(Self { year: full_year(year)?, day, month, is_open, time, zone })
    }

    /// Whether it has a time of day.
    pub(super) fn has_time(self) -> bool {
        self.time.is_some()
    }

    /// Whether both are on the same day, as it is written.
    pub(super) fn is_same_day(self, other: Self) -> bool {
        let day = |it: Self| (it.year, it.month, it.day, it.is_open);
        day(self) == day(other)
    }

    /// Whether the day comes first, if this date alone tells.
    pub(crate) fn has_day_first(self) -> Option<bool> {
        match self {
            Self { is_open: false, .. } => None,
            Self { day: 13.., .. } => Some(true),
            Self { month: 13.., .. } => Some(false),
            _ => None,
        }
    }

    /// Whether only others can tell if the day comes first.
    pub(crate) fn is_open(self) -> bool {
        self.is_open && self.has_day_first().is_none()
    }

    /// The date, if it exists. `day_first` decides if the order is open.
    pub(crate) fn date(self, day_first: bool) -> Option<Date> {
        let Self { year, day, month, is_open, time, .. } = self;
        let (day, month) = if is_open && !day_first { (month, day) } else { (day, month) };
        Date::from_ymd(year, month, day).map(|date| date + time.unwrap_or_default())
    }
}

/// Two digits are a year from 1970 to 2069, as in logs of HylaFAX.
fn full_year(text: &str) -> Option<i32> {
    let year: i32 = text.parse().ok()?;
    match text.len() {
        4 => Some(year),
        2 => Some(if year < 70 { 2000 + year } else { 1900 + year }),
        _ => None,
    }
}

/// `9:30`, `09:30:15` or `09:30:15.250`, perhaps with a time zone, which is left out.
fn time_of_day(text: &str) -> Option<Span> {
    let text = text.split(['+', '-', '.']).next()?;
    let parts: Vec<u64> = text.split(':').map(|part| part.parse().ok()).collect::<Option<_>>()?;
    let (hour, minute, second) = match parts[..] {
        [hour, minute] => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let fits = hour < 24 && minute < 60 && second < 60;
    fits.then(|| Span::from_secs(hour * 3_600 + minute * 60 + second))
}

/// Seconds ahead of UTC at the end of a time of day such as `09:30+02:00`.
fn offset(time: &str) -> Option<i32> {
    let at = time.rfind(['+', '-'])?;
    offset_alone(&time[at..])
}

/// Seconds ahead of UTC: `+02:00`, `+0200`, `UTC`.
fn offset_alone(text: &str) -> Option<i32> {
    if ["utc", "gmt", "z"].contains(&text) {
        return Some(0);
    }
    let sign = if text.starts_with('-') { -1 } else { 1 };
    let digits: String = text.strip_prefix(['+', '-'])?.chars().filter(|c| *c != ':').collect();
    let number: i32 = digits.parse().ok().filter(|_| matches!(digits.len(), 2 | 4))?;
    let (hours, minutes) =
        if digits.len() == 2 { (number, 0) } else { (number / 100, number % 100) };
    (hours <= 14 && minutes < 60).then_some(sign * (hours * 3_600 + minutes * 60))
}

/// Converts a time on a clock of twelve hours, if `afternoon` says that it is one.
fn half_of_day(time: Span, afternoon: Option<bool>) -> Option<Span> {
    let noon = Span::from_secs(12 * 3_600);
    let Some(afternoon) = afternoon else { return Some(time) };
    let hour = time.as_nanos() / Span::from_secs(3_600).as_nanos();
    if !(1..=12).contains(&hour) {
        return None;
    }
    let time = if hour == 12 { Span::from_nanos(time.as_nanos() - noon.as_nanos()) } else { time };
    Some(if afternoon { time + noon } else { time })
}

pub(super) fn shifted(date: Date, seconds: i32) -> Date {
    let span = Span::from_secs(u64::from(seconds.unsigned_abs()));
    if seconds < 0 { date - span } else { date + span }
}

/// Converts a date to UTC, from a clock that is so many seconds ahead of it.
pub(super) fn utc(date: Date, zone: Option<i32>) -> Date {
    shifted(date, -zone.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_forms_are_one_date() {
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
        ] {
            let written = Written::read(text).unwrap_or_else(|| panic!("{text}"));
            let date = written.date(written.has_day_first().unwrap_or(true));
            assert_eq!(date, Some(expected), "{text}");
            assert!(!written.is_open(), "{text}");
        }
        assert_eq!(certain("2026-03-24"), Date::from_ymd(2026, 3, 24));
        assert_eq!(
            certain("12.1.2026 12:10 AM"),
            Some(Date::from_ymd(2026, 1, 12).unwrap() + Span::from_secs(600))
        );
    }

    #[test]
    fn others_tell_which_comes_first() {
        let open = Written::read("03/04/2026 09:30").unwrap();
        assert!(open.is_open());
        assert_eq!(certain("03/04/2026 09:30"), None);
        let dates = [true, false].map(|day_first| open.date(day_first).unwrap().to_string());
        assert_eq!(dates, ["04/03/26 09:30", "03/04/26 09:30"]);
        assert!(!Written::read("04/04/2026").unwrap().is_open());
    }

    #[test]
    fn what_is_no_date_is_none() {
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
            assert_eq!(Written::read(text), None, "{text}");
        }
        assert_eq!(certain("2026-02-30"), None);
    }
}
