//! Chooses the year of a log whose dates have none.

use std::ops::RangeInclusive;

use super::date_order::{DateOrder, DateRules, DayCount};
use super::dates::{MAX_UTC_OFFSET, ParsedDate};
use crate::base::units::{Date, Span};
use crate::scenario::call_logs::DAY;

/// The years that a user may give. A log may go on into the next one.
pub(crate) const FIRST_YEARS: RangeInclusive<i32> = 1970..=2198;
/// The calendar repeats after this many years.
const CALENDAR_CYCLE: i32 = 28;
/// A log that ends this shortly before it was written is taken to be current, whatever its weekends.
const MAX_AGE_OF_CURRENT_LOG: Span = Span::from_secs(3 * 86_400);
/// An earlier year is preferred only if its weekend days are quieter by this fraction of an average
/// day, and by [`MIN_DEVIATIONS`] of random arrivals.
const MIN_WEEKEND_DIFFERENCE: f64 = 0.2;
const MIN_DEVIATIONS: f64 = 3.0;
const SATURDAY: u64 = 5;

/// The days without a year in all tables of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct YearlessDays {
    days: Vec<(DayCount, DateOrder)>,
    /// The month and day on which the log starts.
    first_day: (u32, u32),
}

/// How well the days fit the calendar if the first is in `year`.
struct YearFit {
    year: i32,
    /// The number of days that do not exist, or that name another weekday.
    wrong_days: usize,
    last_date: Date,
    weekend_rows: f64,
    /// The rows that weekends would have if all days were equally busy.
    even_weekend_rows: f64,
}

impl YearlessDays {
    /// Selects them from `days`, each of which comes with the order of its table.
    pub(crate) fn new(mut days: Vec<(DayCount, DateOrder)>) -> Self {
        days.retain(|((day, _), _)| !day.has_year());
        Self { first_day: first_day(&days), days }
    }

    /// Returns the rules for a table with `order`, if the log starts in `year`.
    pub(crate) fn rules(&self, order: DateOrder, year: i32) -> DateRules {
        DateRules { order, year, first_day: self.first_day }
    }

    /// Returns the start of the log in `year`, unless no day exists in it.
    pub(crate) fn first_date(&self, year: i32) -> Option<Date> {
        self.dates(year).map(|(date, ..)| date).min()
    }

    /// Returns the latest year that fits the days, given that no call is after the time at which the
    /// log was `written`. Returns `None` if there is no valid day.
    ///
    /// Without that time, only the weekdays can be inferred. The year is then a placeholder from before
    /// [`Date::MONDAY`], so that it is the same whenever the log is read.
    pub(crate) fn likeliest_year(&self, written: Option<Date>) -> Option<i32> {
        let limit = written.unwrap_or(Date::MONDAY) + MAX_UTC_OFFSET;
        // A log that spans New Year starts a year before it ends.
        let years = (limit.year() - 1 - CALENDAR_CYCLE..=limit.year()).rev();
        let mut fits: Vec<_> = years.filter_map(|year| self.fit(year)).collect();
        fits.retain(|fit| fit.last_date <= limit);
        let fewest_wrong_days = fits.iter().map(|fit| fit.wrong_days).min()?;
        fits.retain(|fit| fit.wrong_days == fewest_wrong_days);

        if written.is_some_and(|written| written.since(fits[0].last_date) <= MAX_AGE_OF_CURRENT_LOG)
        {
            return Some(fits[0].year);
        }
        let quietest = fits.iter().map(YearFit::weekend_load).fold(f64::INFINITY, f64::min);
        fits.iter().find(|fit| fit.is_about_as_quiet_as(quietest)).map(|fit| fit.year)
    }

    /// Returns the latest of `years` among those in which the days fit the calendar best and have the
    /// fewest rows on weekends. Returns `None` if there is no valid day.
    pub(crate) fn quietest_year(&self, years: RangeInclusive<i32>) -> Option<i32> {
        let fits = years.rev().filter_map(|year| self.fit(year));
        fits.min_by_key(|fit| (fit.wrong_days, fit.weekend_rows as u64)).map(|fit| fit.year)
    }

    /// Returns the days that exist if the first is in `year`, each with its text and its rows.
    fn dates(&self, year: i32) -> impl Iterator<Item = (Date, ParsedDate, u32)> {
        self.days.iter().filter_map(move |&((day, rows), order)| {
            Some((day.resolve_by(self.rules(order, year))?, day, rows))
        })
    }

    fn fit(&self, year: i32) -> Option<YearFit> {
        let first_date = self.first_date(year)?;
        let mut last_date = first_date;
        let mut wrong_days = self.days.len();
        let mut all_rows = 0.0;
        let mut weekend_rows = 0.0;
        for (date, day, rows) in self.dates(year) {
            last_date = last_date.max(date);
            wrong_days -= usize::from(day.weekday.is_none_or(|named| named == weekday(date)));
            all_rows += f64::from(rows);
            if weekday(date) >= SATURDAY {
                weekend_rows += f64::from(rows);
            }
        }
        let even_weekend_rows = all_rows * weekend_fraction(first_date, last_date);
        Some(YearFit { year, wrong_days, last_date, weekend_rows, even_weekend_rows })
    }
}

impl YearFit {
    /// Returns the rows of a weekend day as a fraction of those of an average day.
    fn weekend_load(&self) -> f64 {
        if self.weekend_rows > 0.0 { self.weekend_rows / self.even_weekend_rows } else { 0.0 }
    }

    fn is_about_as_quiet_as(&self, other_load: f64) -> bool {
        // Both loads have the variance of a Poisson count.
        let deviation = (2.0 * other_load / self.even_weekend_rows.max(1.0)).sqrt();
        self.weekend_load() - other_load <= MIN_WEEKEND_DIFFERENCE.max(MIN_DEVIATIONS * deviation)
    }
}

/// Returns the weekday of `date`, from 0 for Monday.
fn weekday(date: Date) -> u64 {
    date.since_monday().as_nanos() / DAY.as_nanos()
}

/// Returns the fraction of the calendar days from `first` to `last` that are on weekends.
fn weekend_fraction(first: Date, last: Date) -> f64 {
    let monday = first - first.since_monday();
    let days = weekday(first)..=last.since(monday).as_nanos() / DAY.as_nanos();
    let weekend_days = days.clone().filter(|day| day % 7 >= SATURDAY).count();
    weekend_days as f64 / days.count() as f64
}

/// Returns the month and day that follow the longest part of the calendar without any of `days`.
fn first_day(days: &[(DayCount, DateOrder)]) -> (u32, u32) {
    let dated = |&((day, _), order): &(DayCount, DateOrder)| {
        Some((day.resolve_by(DateRules::in_order(order))?, day.month_and_day(order)))
    };
    let mut days: Vec<_> = days.iter().filter_map(dated).collect();
    days.sort_unstable();
    let Some((first, last)) = days.first().zip(days.last()) else { return (1, 1) };
    let over_new_year = ((first.0 + DAY * 366).since(last.0), first.1);
    let gaps = days.windows(2).map(|pair| (pair[1].0.since(pair[0].0), pair[1].1));
    gaps.fold(over_new_year, Ord::max).1
}
