//! Finds the mailings of a log whose times matter: those that recur at one time of the day or week, and those in
//! quiet hours. Fitted as bursts of the regular traffic, they would come at any hour in which that is busy.

use std::ops::Range;

use super::arrivals::DAY_SECS;
use super::bursts::Spacing;
use super::hours::is_business_day;
use crate::base::ordering::StableSort as _;

const HOUR_SECS: u64 = 3_600;
/// The usual rate is that of the hour of the day with this rank, so that a few hours of mailings do not raise it.
const USUAL_RANK: usize = 6;
/// A mailing has more than this multiple of the usual rate and of that of its own hour,
const RATE_FACTOR: f64 = 2.0;
/// and more than this many faxes an hour, which one line can send.
const MIN_HOURLY_RATE: f64 = 30.0;
/// The fewest faxes beyond that rate. Poisson arrivals at the usual rate reach it once in 300,000.
const MIN_EXCESS: f64 = 10.0;
/// Faxes that come for longer without queueing are a busy period, which the hourly rates describe.
const MAX_UNQUEUED_SECS: u64 = 1_800;
/// Faxes within this time count as simultaneous, since some logs have only minutes.
const SIMULTANEOUS_SECS: u64 = 60;
/// Mailings recur if they start within this time of one of them,
const TOLERANCE_SECS: u64 = 900;
/// on this fraction of the days that are in question,
const MIN_REGULARITY: f64 = 0.75;
/// and if mailings at random times would do so with at most this probability.
const MAX_CHANCE: f64 = 0.02;
/// The length of the day in which those would fall.
const WORKING_DAY_SECS: f64 = 9.0 * 3_600.0;
/// An hour is quiet if it has less than this fraction of the usual rate.
const QUIET_FRACTION: f64 = 0.25;

/// The faxes of one source.
pub(super) struct LoggedArrivals<'a> {
    /// The times in ascending order, from a Monday 00:00 before the log.
    pub(super) seconds: &'a [u64],
    /// For each fax, whether it had waited for a line before its time.
    pub(super) has_waited: &'a [bool],
    /// Returns whether the log covers a time.
    pub(super) is_observed: &'a dyn Fn(u64) -> bool,
}

#[derive(Clone, Debug)]
pub(super) struct Mailing {
    /// The indices of its faxes, without as many as the regular traffic has meanwhile.
    pub(super) faxes: Vec<usize>,
    pub(super) start: u64,
    /// The mean time between its faxes, unless they were submitted at once.
    spacing_secs: f64,
}

/// Mailings that come at one time of the day.
#[derive(Clone, Debug)]
pub(super) struct Recurrence {
    /// From 0 for Monday.
    pub(super) weekdays: Vec<u64>,
    pub(super) second_of_day: u64,
    pub(super) mailings: Vec<Mailing>,
    chance: f64,
}

#[derive(Debug, Default)]
pub(super) struct Mailings {
    pub(super) recurring: Vec<Recurrence>,
    /// The other mailings in quiet hours.
    pub(super) irregular: Vec<Mailing>,
    /// For each hour of the day, whether it is quiet and within the part of the day that those span.
    pub(super) quiet_hours: [bool; 24],
}

/// Returns the median spacing of `mailings`.
pub(super) fn spacing_of(mailings: &[Mailing]) -> Spacing {
    let mut spacings: Vec<_> = mailings.iter().map(|mailing| mailing.spacing_secs).collect();
    spacings.sort_unstable_by(f64::total_cmp);
    Spacing { mean_secs: spacings[spacings.len() / 2], is_random: false }
}

const fn hour_of(second: u64) -> usize {
    (second % DAY_SECS / HOUR_SECS) as usize
}

/// Returns the longest run of hours of the day in which none of the `mailings` starts. It may pass midnight.
fn longest_pause(mailings: &[Mailing]) -> Range<usize> {
    let mut hours: Vec<_> = mailings.iter().map(|mailing| hour_of(mailing.start)).collect();
    hours.sort_unstable();
    hours.extend(hours.first().map(|first| first + 24));
    let pauses = hours.array_windows().map(|&[before, after]| before + 1..after);
    pauses.max_by_key(Range::len).unwrap_or_default()
}

impl Mailings {
    pub(super) fn find(arrivals: &LoggedArrivals<'_>) -> Self {
        let (mut remaining, mut quiet_hours) = arrivals.mailings();
        let mut recurring = Vec::new();
        while let Some(recurrence) = arrivals.likeliest_recurrence(&remaining) {
            remaining.retain(|own| recurrence.mailings.iter().all(|it| it.start != own.start));
            recurring.push(recurrence);
        }
        recurring.stable_sort_by_key(|own| (own.weekdays[0], own.second_of_day));
        remaining.retain(|mailing| quiet_hours[hour_of(mailing.start)]);
        for hour in longest_pause(&remaining) {
            quiet_hours[hour % 24] = false;
        }
        Self { recurring, irregular: remaining, quiet_hours }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Mailing> {
        self.recurring.iter().flat_map(|own| &own.mailings).chain(&self.irregular)
    }
}

impl LoggedArrivals<'_> {
    fn day_count(&self) -> u64 {
        self.seconds.last().map_or(0, |last| last / DAY_SECS + 1)
    }

    fn active_days(&self) -> f64 {
        self.seconds.chunk_by(|first, second| first / DAY_SECS == second / DAY_SECS).count() as f64
    }

    /// Returns the mean number of faxes in each hour of a day that has any, without the faxes and the time of the ranges `left_out`.
    fn hourly_rates(&self, left_out: &[Range<usize>]) -> [f64; 24] {
        let mut counts = [0.0; 24];
        for &second in self.seconds {
            counts[hour_of(second)] += 1.0;
        }
        let mut hours = [self.active_days().max(1.0); 24];
        for range in left_out {
            for &second in &self.seconds[range.clone()] {
                counts[hour_of(second)] -= 1.0;
            }
            for second in (self.seconds[range.start]..self.seconds[range.end - 1]).step_by(60) {
                hours[hour_of(second)] -= 1.0 / 60.0;
            }
        }
        std::array::from_fn(|hour| counts[hour] / hours[hour].max(1.0))
    }

    /// Returns all mailings, and which hours of the day are quiet without them.
    fn mailings(&self) -> (Vec<Mailing>, [bool; 24]) {
        let mut ranked = self.hourly_rates(&[]);
        ranked.sort_unstable_by(|first, second| second.total_cmp(first));
        let usual_rate = ranked[USUAL_RANK - 1];
        let rushes = self.rushes((RATE_FACTOR * usual_rate).max(MIN_HOURLY_RATE));
        let regular_rates = self.hourly_rates(&rushes);
        let mut mailings = Vec::new();
        for rush in rushes {
            let start = self.seconds[rush.start];
            let duration = self.seconds[rush.end - 1] - start;
            let waited = self.has_waited[rush.clone()].iter().filter(|&&own| own).count();
            let has_queued = 2 * waited > rush.len();
            if !has_queued && duration > MAX_UNQUEUED_SECS {
                continue;
            }
            let regular_rate = regular_rates[hour_of(start)];
            let regular = regular_rate * duration as f64 / HOUR_SECS as f64;
            // A peak hour can itself have twice the usual rate.
            if rush.len() as f64 - RATE_FACTOR * regular < MIN_EXCESS {
                continue;
            }
            let size = (rush.len() as f64 - regular).round().max(2.0) as usize;
            let is_at_once = has_queued || duration <= SIMULTANEOUS_SECS;
            mailings.push(Mailing {
                faxes: (0..size).map(|index| rush.start + index * rush.len() / size).collect(),
                start,
                spacing_secs: if is_at_once { 0.0 } else { duration as f64 / (size - 1) as f64 },
            });
        }
        (mailings, regular_rates.map(|rate| rate < QUIET_FRACTION * usual_rate))
    }

    /// Returns the runs of faxes that exceed `hourly_rate` by [`MIN_EXCESS`]. This is Page's cumulative sum test (1954,
    /// Biometrika 41), in which a run ends at the peak of the sum.
    fn rushes(&self, hourly_rate: f64) -> Vec<Range<usize>> {
        let mut rushes = Vec::new();
        let mut first = 0;
        while first < self.seconds.len() {
            let mut peak = 0.0;
            let mut last = first;
            for (index, second) in self.seconds.iter().enumerate().skip(first + 1) {
                let hours = (second - self.seconds[first]) as f64 / HOUR_SECS as f64;
                let excess = (index - first) as f64 - hourly_rate * hours;
                if excess > peak {
                    peak = excess;
                    last = index;
                } else if excess < (peak - MIN_EXCESS).max(0.0) {
                    break;
                }
            }
            if peak + 1.0 >= MIN_EXCESS {
                rushes.push(self.core_of(first..last + 1));
            }
            first = last + 1;
        }
        rushes
    }

    /// Returns the part of `rush` that most exceeds half of its mean rate. That leaves out the regular faxes which
    /// happened to come quickly before or after it.
    fn core_of(&self, rush: Range<usize>) -> Range<usize> {
        let duration = self.seconds[rush.end - 1] - self.seconds[rush.start];
        let rate = 0.5 * rush.len() as f64 / duration.max(SIMULTANEOUS_SECS) as f64;
        let mut core = rush.clone();
        let mut peak = 0.0;
        let mut first = rush.start;
        for index in rush {
            let seconds = self.seconds[index] - self.seconds[first];
            let excess = (index - first) as f64 - rate * seconds as f64;
            if excess < 0.0 {
                first = index;
            } else if excess > peak {
                peak = excess;
                core = first..index + 1;
            }
        }
        core
    }

    /// Returns the recurrence among `mailings` that chance explains least, unless it could explain that.
    fn likeliest_recurrence(&self, mailings: &[Mailing]) -> Option<Recurrence> {
        let mut likeliest: Option<Recurrence> = None;
        for mailing in mailings {
            let weekday = mailing.start / DAY_SECS % 7;
            let business_days = (0..7).filter(|&day| is_business_day(day as usize)).collect();
            for weekdays in [vec![weekday], business_days, (0..7).collect()] {
                if let Some(found) = self.recurrence(mailings, weekdays, mailing.start % DAY_SECS)
                    && likeliest.as_ref().is_none_or(|other| found.chance < other.chance)
                {
                    likeliest = Some(found);
                }
            }
        }
        likeliest.filter(|recurrence| recurrence.chance <= MAX_CHANCE)
    }

    /// Returns the `mailings` near this time of these `weekdays`, if few such days lack one.
    fn recurrence(
        &self,
        mailings: &[Mailing],
        weekdays: Vec<u64>,
        second: u64,
    ) -> Option<Recurrence> {
        let mut days = 0;
        let mut found = Vec::new();
        let mut offsets = Vec::new();
        for day in (0..self.day_count()).filter(|day| weekdays.contains(&(day % 7))) {
            let at = day * DAY_SECS + second;
            let next = mailings.partition_point(|mailing| mailing.start + TOLERANCE_SECS < at);
            let near = mailings.get(next).filter(|mailing| mailing.start <= at + TOLERANCE_SECS);
            days += usize::from(near.is_some() || (self.is_observed)(at));
            found.extend(near);
            offsets.extend(near.map(|mailing| mailing.start.saturating_sub(day * DAY_SECS)));
        }
        if found.len() < 2 || (found.len() as f64) < MIN_REGULARITY * days as f64 {
            return None;
        }
        let others_per_day = (mailings.len() - found.len() + 1) as f64 / self.active_days();
        let probability = others_per_day * 2.0 * TOLERANCE_SECS as f64 / WORKING_DAY_SECS;
        // Any mailing could have been the first, and the rest could have come on any of the other days.
        let mut chance = mailings.len() as f64;
        for count in 1..found.len() {
            chance *= probability * (days - count) as f64 / count as f64;
        }
        offsets.sort_unstable();
        Some(Recurrence {
            weekdays,
            second_of_day: offsets[offsets.len() / 2].min(DAY_SECS - 1),
            mailings: found.into_iter().cloned().collect(),
            chance,
        })
    }
}
