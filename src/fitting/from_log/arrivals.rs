//! The arrival times that bursts are fitted to, and the ways in which a log distorts them.

use std::collections::VecDeque;
use std::ops::Range;

use super::HOURS_PER_DAY;
use super::blocking::{BlockingCurve, assign_lines};
use super::bunching::HOUR_SECS;

pub(super) const DAY_SECS: u64 = 86_400;
/// The longest pause between two calls on a line while faxes are waiting. A real HylaFAX takes
/// about 11 s (docs/equipment.md).
pub(super) const MAX_TURNAROUND_SECS: u64 = 15;
/// A run of waiting faxes is a burst if it exceeds the usual number by this many standard
/// deviations of a Poisson count.
const MIN_DEVIATIONS: f64 = 3.0;
/// The lines have shaped the bursts in a log if more than this fraction of its faxes waited.
const MIN_QUEUED_FRACTION: f64 = 0.03;
/// A time of day with less than this fraction of the faxes of its neighbour is outside the site's
/// opening hours.
const CLOSED_FRACTION: f64 = 0.25;
/// The site opens or closes within an hour if this many seconds at its edge are that empty too.
const EDGE_SECS: u64 = 600;
/// The fractions of blocked calls at which the lines for a fit are compared with those for the log.
/// Planning usually aims at about 1 %.
const BLOCKING_LEVELS: [f64; 5] = [0.1, 0.03, 0.015, 0.01, 0.007];

/// The arrivals of the faxes of one source.
#[derive(Clone, PartialEq)]
pub(super) struct Arrivals {
    /// The times in ascending order, from the midnight before the log.
    pub(super) seconds: Vec<u64>,
    /// The hours from that midnight that the log covers entirely.
    pub(super) whole_hours: Range<u64>,
    /// Whether the times are more precise than minutes.
    pub(super) has_seconds: bool,
    pub(super) mean_call_secs: u64,
    /// The lines for which many of the faxes had queued before the times that the log has.
    pub(super) queue_lines: Option<u32>,
}

impl Arrivals {
    /// Returns the times within each hour that has a steady rate. The site may open or close within
    /// an hour.
    pub(super) fn steady_hours(&self) -> Vec<Vec<u32>> {
        const EDGES: usize = (DAY_SECS / EDGE_SECS) as usize;
        const EDGES_PER_HOUR: usize = HOUR_SECS as usize / EDGE_SECS as usize;
        let mut counts = [0.0; EDGES];
        for second in &self.seconds {
            counts[(second % DAY_SECS / EDGE_SECS) as usize] += 1.0;
        }
        let mean_from = |first: usize| {
            counts[first % EDGES..][..EDGES_PER_HOUR].iter().sum::<f64>() / EDGES_PER_HOUR as f64
        };
        let is_steady = |hour: u64| {
            let first = (hour % HOURS_PER_DAY) as usize * EDGES_PER_HOUR;
            let is_closed = |count: f64| count < CLOSED_FRACTION * mean_from(first);
            let is_partly_open = match [EDGES - EDGES_PER_HOUR, EDGES_PER_HOUR]
                .map(|shift| is_closed(mean_from(first + shift)))
            {
                [true, false] => is_closed(counts[first]),
                [false, true] => is_closed(counts[first + EDGES_PER_HOUR - 1]),
                _ => false,
            };
            self.whole_hours.contains(&hour) && !is_partly_open
        };
        let hour_secs = u64::from(HOUR_SECS);
        let hours = self.seconds.chunk_by(|a, b| a / hour_secs == b / hour_secs);
        let steady = hours.filter(|hour| is_steady(hour[0] / hour_secs));
        steady.map(|hour| hour.iter().map(|it| (it % hour_secs) as u32).collect()).collect()
    }

    /// Returns the lines for each of [`BLOCKING_LEVELS`].
    pub(super) fn lines_needed(&self) -> [f64; BLOCKING_LEVELS.len()] {
        let calls = self.seconds.iter().map(|at| (*at, self.mean_call_secs));
        let curve = BlockingCurve::new(assign_lines(calls).into_iter());
        BLOCKING_LEVELS.map(|level| curve.fractional_lines_for(level))
    }

    /// Returns what would be known of faxes that really arrive at `seconds`, from a log like this.
    pub(super) fn as_logged(&self, mut seconds: Vec<u64>) -> Self {
        let mut has_waited = Vec::new();
        if let Some(lines) = self.queue_lines {
            let mut free_from = VecDeque::from(vec![0; lines as usize]);
            for at in &mut seconds {
                let free_at = free_from.pop_front().unwrap_or(0);
                has_waited.push(free_at + MAX_TURNAROUND_SECS >= *at);
                *at = free_at.max(*at);
                free_from.push_back(*at + self.mean_call_secs);
            }
        }
        if !self.has_seconds {
            for at in &mut seconds {
                *at -= *at % 60;
            }
        }
        let mut logged = Self { seconds, whole_hours: 0..u64::MAX, ..*self };
        if let Some(lines) = self.queue_lines {
            logged.undo_queueing(&has_waited, lines);
        }
        logged
    }

    /// Turns the times at which faxes were dialled on `lines` lines into likely times of submission.
    /// `has_waited` tells for each whether it was dialled just after all lines had been busy.
    ///
    /// The lines spread a burst: its faxes are dialled one after another. A long run of such calls is
    /// therefore moved back to its start, except for as many faxes as are usual in that time.
    pub(super) fn undo_queueing(&mut self, has_waited: &[bool], lines: u32) {
        let hour_of_day = |at: u64| (at % DAY_SECS / u64::from(HOUR_SECS)) as usize;
        let days = self.seconds.chunk_by(|a, b| a / DAY_SECS == b / DAY_SECS).count();
        let mut rates_per_sec = [0.0; HOURS_PER_DAY as usize];
        for at in &self.seconds {
            rates_per_sec[hour_of_day(*at)] += 1.0 / (days as f64 * f64::from(HOUR_SECS));
        }
        let mut rest = &mut self.seconds[..];
        // Each run starts with a fax that did not wait.
        for run in has_waited.chunk_by(|_, next| *next) {
            let (times, later) = rest.split_at_mut(run.len());
            rest = later;
            let start = times[0];
            let waited = (run.len() - 1) as f64;
            let usual = rates_per_sec[hour_of_day(start)] * (times[run.len() - 1] - start) as f64;
            if waited - usual < MIN_DEVIATIONS * usual.sqrt() {
                continue;
            }
            let mut usual_so_far = 0.5;
            for at in &mut times[1..] {
                usual_so_far += usual / waited;
                if usual_so_far >= 1.0 {
                    usual_so_far -= 1.0;
                } else {
                    *at = start;
                }
            }
        }
        self.seconds.sort_unstable();
        let waited = has_waited.iter().filter(|it| **it).count();
        self.queue_lines =
            (waited as f64 > MIN_QUEUED_FRACTION * has_waited.len() as f64).then_some(lines);
    }
}
