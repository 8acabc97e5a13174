//! Finds the periods of a log that a weekly pattern should not repeat: one-off rushes, and days on
//! which the site was closed or the log has a gap. Also finds growth, which it cannot show.

use std::ops::Range;

use super::hours::{HourlyCounts, is_business_day, weekday};
use super::{HOURS_PER_DAY, HOURS_PER_WEEK};

/// An hour is a rush if it has this many times the arrivals of the same hour on every other day.
const RUSH_FACTOR: f64 = 2.0;
/// A day is quiet if it has less than this fraction of the arrivals that are usual for its weekday.
const QUIET_FRACTION: f64 = 0.25;
/// The larger of two counts must be at least this for the difference to matter.
const MIN_ARRIVALS: f64 = 20.0;
/// Two counts must be this many standard deviations of a Poisson count apart.
const MIN_DEVIATIONS: f64 = 5.0;
/// The fewest days with arrivals from which it can be told what is usual.
const MIN_ACTIVE_DAYS: usize = 5;
/// Rushes are one-off if at most one day has any in each period of this many hours.
const HOURS_PER_RUSH: usize = 2 * HOURS_PER_WEEK as usize;
/// Quiet days are exceptions if there are this many days with arrivals for each of them.
const ACTIVE_DAYS_PER_QUIET_DAY: usize = 4;
/// No weekly pattern explains this many days in a row without arrivals.
const MIN_GAP_DAYS: usize = 7;
/// A day of a gap may have this fraction of the usual arrivals, such as a few misdated ones.
const GAP_FRACTION: f64 = 0.05;
/// The fewest business days in each half of a log from which growth can be told.
const MIN_DAYS_PER_HALF: usize = 5;
/// Growth from the first half of a log to the second matters from this factor on.
const MIN_GROWTH: f64 = 1.2;
/// Growth must be this many standard errors of the difference between the halves.
const MIN_GROWTH_DEVIATIONS: f64 = 4.0;

/// The unusual periods of a log, as ranges of hours since its start.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct UnusualPeriods {
    pub(super) one_off_rushes: Vec<Range<usize>>,
    /// Rushes that are too frequent to be left out of a model.
    pub(super) frequent_rushes: Vec<Range<usize>>,
    pub(super) quiet_days: Vec<Range<usize>>,
    /// Quiet days that are too frequent to be left out of a model.
    pub(super) frequent_quiet_days: Vec<Range<usize>>,
    /// Periods of a week or more with hardly any arrivals.
    pub(super) gaps: Vec<Range<usize>>,
}

impl UnusualPeriods {
    pub(super) fn find(counts: &HourlyCounts) -> Self {
        Self::find_among_bursts(counts, 1.0)
    }

    /// Finds the periods if bursts make the variance of a count `dispersion` times its mean.
    pub(super) fn find_among_bursts(counts: &HourlyCounts, dispersion: f64) -> Self {
        let gaps = find_gaps(counts);
        let counts = &counts.filter(|hour| !gaps.iter().any(|gap| gap.contains(&hour)));
        let active_days = counts.days().filter(|day| counts.sum(day.clone()) > 0.0).count();
        if active_days < MIN_ACTIVE_DAYS {
            return Self { gaps, ..Self::default() };
        }
        let rushes = find_rushes(&counts.divided_by(dispersion));
        let has_rush =
            |day: &Range<usize>| rushes.iter().any(|it| it.start < day.end && day.start < it.end);
        let complete_days = counts.days().filter(|day| counts.is_whole_day(day));
        let calm_days: Vec<_> = complete_days.filter(|day| !has_rush(day)).collect();
        let mut periods = Self { gaps, ..Self::default() };
        let quiet_days = find_quiet_days(counts, &calm_days);
        if quiet_days.len() * ACTIVE_DAYS_PER_QUIET_DAY > active_days {
            periods.frequent_quiet_days = quiet_days;
        } else {
            periods.quiet_days = quiet_days;
        }
        let starts_rush = |day: &Range<usize>| rushes.iter().any(|it| day.contains(&it.start));
        let allowed_rush_days = counts.observed().count().div_ceil(HOURS_PER_RUSH);
        if counts.days().filter(starts_rush).count() <= allowed_rush_days {
            periods.one_off_rushes = rushes;
        } else {
            periods.frequent_rushes = rushes;
        }
        periods
    }

    /// Returns the hours that a model leaves out.
    pub(super) fn left_out(&self) -> impl Iterator<Item = usize> {
        self.one_off_rushes.iter().chain(&self.quiet_days).chain(&self.gaps).cloned().flatten()
    }
}

/// Returns whether chance is ruled out as the reason why `larger` exceeds `smaller`. The square
/// root of a Poisson count has a standard deviation of about one half.
fn is_beyond_chance(larger: f64, smaller: f64) -> bool {
    larger >= MIN_ARRIVALS && 2.0 * (larger.sqrt() - smaller.sqrt()) >= MIN_DEVIATIONS
}

/// Returns the runs of nearly empty days in which the other days predict many arrivals.
fn find_gaps(counts: &HourlyCounts) -> Vec<Range<usize>> {
    let days: Vec<_> = counts.days().map(|day| (counts.sum(day.clone()), day)).collect();
    let mut volumes: Vec<f64> = days.iter().map(|day| day.0).filter(|it| *it > 0.0).collect();
    volumes.sort_unstable_by(f64::total_cmp);
    let limit = volumes.get(volumes.len() / 2).map_or(0.0, |median| GAP_FRACTION * median);
    let runs = days.chunk_by(|a, b| a.0 <= limit && b.0 <= limit);
    let runs = runs.filter(|run| run.len() >= MIN_GAP_DAYS);
    let mut gaps: Vec<_> = runs.map(|run| run[0].1.start..run[run.len() - 1].1.end).collect();
    let other_hours = counts.len() - gaps.iter().map(Range::len).sum::<usize>();
    // Less than a week of other days may lack the weekend, which has fewer arrivals.
    let hourly_rate = counts.sum(0..counts.len()) / other_hours.max(HOURS_PER_WEEK as usize) as f64;
    gaps.retain(|gap| is_beyond_chance(hourly_rate * gap.len() as f64, counts.sum(gap.clone())));
    gaps
}

/// Returns the mean volumes of the business days in the first and the second half of a log, if the
/// second is significantly higher (Welch's test).
pub(super) fn find_growth(counts: &HourlyCounts) -> Option<[f64; 2]> {
    let is_comparable = |day: &Range<usize>| {
        counts.is_whole_day(day) && is_business_day(weekday(counts.hour_of_week(day.start)))
    };
    let volumes: Vec<f64> = counts.days().filter(is_comparable).map(|it| counts.sum(it)).collect();
    let days = Some(volumes.len() / 2).filter(|days| *days >= MIN_DAYS_PER_HALF)?;
    let mean_and_squared_error = |half: &[f64]| {
        let mean = half.iter().sum::<f64>() / days as f64;
        let squares: f64 = half.iter().map(|it| (it - mean) * (it - mean)).sum();
        (mean, (squares / (days - 1) as f64).max(mean) / days as f64)
    };
    let (early, early_error) = mean_and_squared_error(&volumes[..days]);
    let (late, late_error) = mean_and_squared_error(&volumes[volumes.len() - days..]);
    let is_significant = late - early > MIN_GROWTH_DEVIATIONS * (early_error + late_error).sqrt();
    (is_significant && late >= MIN_GROWTH * early).then_some([early, late])
}

/// Returns each run of hours that are all the busiest of their time of day, and of which at least
/// one is so by far. A rush that recurs at the same time of day is therefore none.
fn find_rushes(counts: &HourlyCounts) -> Vec<Range<usize>> {
    let hour_of_day = |hour: usize| counts.hour_of_week(hour) % HOURS_PER_DAY as usize;
    let mut two_highest = [[0.0_f64; 2]; HOURS_PER_DAY as usize];
    for (hour, count) in counts.observed() {
        let [first, second] = &mut two_highest[hour_of_day(hour)];
        (*first, *second) = (first.max(count), second.max(first.min(count)));
    }
    let count_and_runner_up =
        |hour: usize| (counts.sum(hour..hour + 1), two_highest[hour_of_day(hour)][1]);
    let is_record = |hour: usize| {
        let (count, runner_up) = count_and_runner_up(hour);
        count > runner_up
    };
    let is_rush = |hour: usize| {
        let (count, runner_up) = count_and_runner_up(hour);
        count >= RUSH_FACTOR * runner_up && is_beyond_chance(count, runner_up)
    };
    let hours: Vec<usize> = (0..counts.len()).collect();
    let runs = hours.chunk_by(|a, b| is_record(*a) && is_record(*b));
    let rushes = runs.filter(|run| run.iter().any(|hour| is_rush(*hour)));
    rushes.map(|run| run[0]..run[0] + run.len()).collect()
}

/// Returns those of `days` that have far fewer arrivals than the median for their weekday. A
/// business day whose weekday occurs only once is compared with all business days.
fn find_quiet_days(counts: &HourlyCounts, days: &[Range<usize>]) -> Vec<Range<usize>> {
    let weekday_of = |day: &Range<usize>| weekday(counts.hour_of_week(day.start));
    let volumes = |is_selected: &dyn Fn(usize) -> bool| {
        let selected = days.iter().filter(|day| is_selected(weekday_of(day)));
        let mut volumes: Vec<f64> = selected.map(|day| counts.sum(day.clone())).collect();
        volumes.sort_unstable_by(f64::total_cmp);
        volumes
    };
    let usual_volumes: [f64; 7] = std::array::from_fn(|wanted| {
        let mut peers = volumes(&|weekday| weekday == wanted);
        if peers.len() < 2 && is_business_day(wanted) {
            peers = volumes(&is_business_day);
        }
        peers.get(peers.len() / 2).copied().unwrap_or(0.0)
    });
    let is_quiet = |day: &&Range<usize>| {
        let volume = counts.sum((*day).clone());
        let usual = usual_volumes[weekday_of(day)];
        volume < QUIET_FRACTION * usual && is_beyond_chance(usual, volume)
    };
    days.iter().filter(is_quiet).cloned().collect()
}
