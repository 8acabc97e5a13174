//! The number of arrivals in each hour of a log.

use std::ops::Range;

use super::{HOUR, HOURS_PER_DAY, HOURS_PER_WEEK};
use crate::base::units::Date;

/// Returns the weekday of an hour of the week, from 0 for Monday.
pub(super) const fn weekday(hour_of_week: usize) -> usize {
    hour_of_week / HOURS_PER_DAY as usize
}

/// Returns whether `weekday` is one of Monday to Friday.
pub(super) const fn is_business_day(weekday: usize) -> bool {
    weekday < 5
}

/// Returns the hour of the week that stands for `hour_of_week` if Monday to Friday are pooled.
pub(super) const fn pool_business_days(hour_of_week: usize) -> usize {
    if is_business_day(weekday(hour_of_week)) {
        hour_of_week % HOURS_PER_DAY as usize
    } else {
        hour_of_week
    }
}

/// Arrivals per hour. Hours are numbered from the start of the log.
#[derive(Clone, Debug)]
pub(super) struct HourlyCounts {
    /// The hour of the week at which the log starts.
    first_hour: usize,
    /// `None` for an hour that is left out.
    counts: Vec<Option<f64>>,
}

impl HourlyCounts {
    /// Counts `dates` in the hours from `start` for which `is_included` is true.
    pub(super) fn new(
        dates: impl Iterator<Item = Date>,
        start: Date,
        is_included: &[bool],
    ) -> Self {
        let mut counts: Vec<_> = is_included.iter().map(|it| it.then_some(0.0)).collect();
        for date in dates {
            let hour = date.since(start).as_nanos() / HOUR.as_nanos();
            if let Some(Some(count)) = counts.get_mut(hour as usize) {
                *count += 1.0;
            }
        }
        Self { first_hour: (start.since_monday().as_nanos() / HOUR.as_nanos()) as usize, counts }
    }

    /// Returns the number of hours, including those that are left out.
    pub(super) fn len(&self) -> usize {
        self.counts.len()
    }

    pub(super) const fn hour_of_week(&self, hour: usize) -> usize {
        (self.first_hour + hour) % HOURS_PER_WEEK as usize
    }

    /// Returns the hours that are not left out, each with its count.
    pub(super) fn observed(&self) -> impl Iterator<Item = (usize, f64)> {
        self.observed_in(0..self.len())
    }

    pub(super) fn observed_in(&self, hours: Range<usize>) -> impl Iterator<Item = (usize, f64)> {
        hours.filter_map(|hour| Some((hour, self.counts[hour]?)))
    }

    pub(super) fn sum(&self, hours: Range<usize>) -> f64 {
        self.counts[hours].iter().flatten().sum()
    }

    /// Returns the hours of each calendar day. The first and the last day may be incomplete.
    pub(super) fn days(&self) -> impl Iterator<Item = Range<usize>> {
        let day_length = HOURS_PER_DAY as usize;
        let offset = self.first_hour % day_length;
        let end = self.len();
        (0..offset + end).step_by(day_length).map(move |midnight| {
            midnight.saturating_sub(offset)..end.min(midnight + day_length - offset)
        })
    }

    /// Returns whether all 24 hours of `day` are observed.
    pub(super) fn is_whole_day(&self, day: &Range<usize>) -> bool {
        self.observed_in(day.clone()).count() == HOURS_PER_DAY as usize
    }

    /// Returns a copy in which only the hours for which `is_kept` is true are observed.
    pub(super) fn filter(&self, is_kept: impl Fn(usize) -> bool) -> Self {
        let counts = self.counts.iter().enumerate().map(|(hour, it)| it.filter(|_| is_kept(hour)));
        Self { first_hour: self.first_hour, counts: counts.collect() }
    }

    /// Returns the counts divided by `dispersion`. If that is the ratio of their variance to their
    /// mean, the results scatter like Poisson counts.
    pub(super) fn divided_by(&self, dispersion: f64) -> Self {
        let counts = self.counts.iter().map(|count| count.map(|it| it / dispersion));
        Self { first_hour: self.first_hour, counts: counts.collect() }
    }

    /// Adds `other`, which covers the same hours.
    pub(super) fn add(&mut self, other: &Self) {
        for (count, other) in self.counts.iter_mut().zip(&other.counts) {
            *count = count.zip(*other).map(|(count, other)| count + other);
        }
    }

    /// Returns whether the log is long enough for each weekday to have rates of its own.
    pub(super) fn separates_weekdays(&self) -> bool {
        // A holiday is part of its week, but a gap of whole weeks is no time in the log.
        let runs = self.counts.chunk_by(|a, b| a.is_none() && b.is_none()).map(<[_]>::len);
        let in_gaps: usize = runs.filter(|hours| *hours as u64 >= HOURS_PER_WEEK).sum();
        (self.len() - in_gaps) as u64 >= 2 * HOURS_PER_WEEK
    }
}
