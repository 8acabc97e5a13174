//! Settles the order of day, month and year in the dates of a table, from all of them together.

use super::dates::{MAX_UTC_OFFSET, ParsedDate, parse_unambiguous, parse_year};
use crate::base::ordering::CompactMap;
use crate::base::units::{Date, Span};

/// A year is ignored if another has this many times as many rows.
const STRAY_RATIO: u32 = 10;
const LEAP_YEAR: i32 = 2000;
const DAY: Span = Span::from_secs(86_400);

/// The part of a date that comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DateOrder {
    Year,
    Day,
    Month,
}

/// The way in which the dates of one table are read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DateRules {
    pub(crate) order: DateOrder,
    /// The year of the first date, if the dates have none.
    pub(crate) year: i32,
    /// The month and day of the first date. Earlier days of the calendar belong to the next year.
    pub(crate) first_day: (u32, u32),
}

/// A day as it is written, and the number of consecutive rows that have it.
pub(crate) type DayCount = (ParsedDate, u32);

impl DateRules {
    /// Returns the rules for dates that have years.
    pub(crate) const fn in_order(order: DateOrder) -> Self {
        Self { order, year: LEAP_YEAR, first_day: (1, 1) }
    }
}

impl DateOrder {
    /// The names in the `date-order` option.
    pub(crate) const NAMES: [(&str, Self); 3] =
        [("day-first", Self::Day), ("month-first", Self::Month), ("year-first", Self::Year)];

    pub(crate) fn name(self) -> &'static str {
        Self::NAMES.iter().find(|it| it.1 == self).map_or("", |it| it.0)
    }

    /// Infers the order of `days`, which have separators. The error holds two orders that fit.
    ///
    /// A date such as `26/03/17` may start with the year. The wrong reading spreads the days of a
    /// month over as many years. `written` is the time at which the log was last written, if known.
    pub(crate) fn infer(days: &[DayCount], written: Option<Date>) -> Result<Self, [Self; 2]> {
        let dates: Vec<_> = days.iter().map(|(day, _)| *day).collect();
        let day_first = infer_day_first(&dates);
        let usual = if day_first == Some(false) { Self::Month } else { Self::Day };
        let [own, other] = [usual, Self::Year].map(|order| Years::new(days, order, written));
        if dates.iter().any(|date| date.may_start_with_year()) && other.invalid <= own.invalid {
            let is_closer = other.distance < own.distance;
            let has_fewer = other.count < own.count;
            if has_fewer && (is_closer || own.count > 2) || own.count == 0 && other.count > 0 {
                return Ok(Self::Year);
            }
            if has_fewer || other.count == own.count && is_closer {
                return Err([usual, Self::Year]);
            }
        }
        if day_first.is_none() && dates.iter().any(|date| date.is_ambiguous()) {
            return Err([Self::Day, Self::Month]);
        }
        Ok(usual)
    }

    /// Returns the order under which most of `cells` are dates without separators, such as `260317`.
    /// On a tie, `wanted` wins, then the order under which they span the least time, and then the
    /// year comes first. Returns `None` unless at least half of the cells are dates.
    pub(crate) fn of_digits(cells: &[&str], wanted: Option<Self>) -> Option<Self> {
        let rated = [Self::Year, Self::Day, Self::Month].into_iter().filter_map(|order| {
            let dates = cells.iter().filter_map(|cell| parse_unambiguous(&order.to_iso(cell)?));
            let dates: Vec<_> = dates.collect();
            let range = dates.iter().max()?.since(*dates.iter().min()?);
            let rating = (cells.len() - dates.len(), Some(order) != wanted, range);
            (dates.len() * 2 >= cells.len()).then_some((rating, order))
        });
        rated.min_by_key(|(rating, _)| *rating).map(|(_, order)| order)
    }

    /// Rewrites six or eight digits as `YYYY-MM-DD`.
    pub(crate) fn to_iso(self, text: &str) -> Option<String> {
        if !matches!(text.len(), 6 | 8) || !text.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        let year_len = text.len() - 4;
        let (year, month, day) = match self {
            Self::Year => (&text[..year_len], &text[year_len..][..2], &text[year_len + 2..]),
            Self::Day => (&text[4..], &text[2..4], &text[..2]),
            Self::Month => (&text[4..], &text[..2], &text[2..4]),
        };
        Some(format!("{:04}-{month}-{day}", parse_year(year)?))
    }

    pub(crate) fn description(self) -> &'static str {
        match self {
            Self::Year => "year, month, day",
            Self::Day => "day, month, year",
            Self::Month => "month, day, year",
        }
    }
}

/// The years that dates have under one order.
struct Years {
    /// The number of dates that do not exist.
    invalid: usize,
    /// The number of different years.
    count: usize,
    /// The largest distance of a year from the one in which the log was written, or if that is not
    /// known, from another year of the log. It is the maximum if most rows would be in the future.
    distance: u32,
}

impl Years {
    fn new(days: &[DayCount], order: DateOrder, written: Option<Date>) -> Self {
        let rules = DateRules::in_order(order);
        let mut rows_by_year = CompactMap::<i32, u32>::new();
        let mut invalid = 0;
        let mut future_rows = 0;
        for (day, rows) in days {
            let Some(date) = day.resolve_by(rules) else {
                invalid += 1;
                continue;
            };
            *rows_by_year.entry(date.year()).or_default() += rows;
            if written.is_some_and(|written| date > written + MAX_UTC_OFFSET) {
                future_rows += rows;
            }
        }
        let is_in_future = future_rows * 2 > rows_by_year.values().sum();
        // A few rows may be misdated.
        let most_rows = rows_by_year.values().copied().max().unwrap_or(0);
        rows_by_year.retain(|_, rows| *rows * STRAY_RATIO > most_rows);
        let reference = written.map(Date::year).or(rows_by_year.keys().copied().max());
        let distances = rows_by_year.keys().filter_map(|year| Some(year.abs_diff(reference?)));
        let distance = if is_in_future { u32::MAX } else { distances.max().unwrap_or(0) };
        Self { invalid, count: rows_by_year.len(), distance }
    }
}

/// Infers whether the day comes before the month in `dates`. The first rule that applies decides:
///
/// 1. A number above 12 is the day. If the dates disagree, the majority decides.
/// 2. If only one of the two numbers varies, it is the day: a log is far more likely to cover
///    several days of one month than the same day of several months.
/// 3. The interpretation under which the records are closer to being sorted wins. On a tie, the one
///    under which they span less time wins.
///
/// Returns `None` if no rule decides or no date has an ambiguous format.
fn infer_day_first(dates: &[ParsedDate]) -> Option<bool> {
    let implied = || dates.iter().filter_map(|date| date.implied_day_first());
    let balance: i64 = implied().map(|day_first| if day_first { 1 } else { -1 }).sum();
    let by_value = if balance == 0 { implied().next() } else { Some(balance > 0) };
    let ambiguous = dates.iter().filter(|date| date.has_ambiguous_format);
    let mut ambiguous = ambiguous.map(|date| date.month_and_day(DateOrder::Day));
    let (month, day) = ambiguous.next()?;
    let by_variation =
        match (ambiguous.clone().any(|it| it.1 != day), ambiguous.any(|it| it.0 != month)) {
            (true, false) => Some(true),
            (false, true) => Some(false),
            _ => None,
        };
    // The number of out-of-order steps and the time spanned. Lower is more plausible.
    let disorder = |order: DateOrder| {
        let rules = DateRules::in_order(order);
        let dates: Vec<Date> = dates.iter().filter_map(|date| date.resolve_by(rules)).collect();
        let backward_steps = dates.windows(2).filter(|pair| pair[1] + DAY < pair[0]).count();
        let range =
            dates.iter().max().zip(dates.iter().min()).map(|(last, first)| last.since(*first));
        // The log may be sorted in either direction.
        (backward_steps.min(dates.len().saturating_sub(backward_steps)), range)
    };
    let [if_day_first, if_month_first] = [DateOrder::Day, DateOrder::Month].map(disorder);
    by_value
        .or(by_variation)
        .or((if_day_first != if_month_first).then_some(if_day_first < if_month_first))
}
