//! Records the number of waiting faxes over the course of a run.

use crate::base::units::{Span, Time};
use crate::record::Record;
use crate::record::events::Annotation;
use crate::record::outage_account::OutageCourse;
use crate::record::window::Window;
use crate::simulation::{Observer, TraceEvent};

/// The number of intervals in which the backlog is averaged.
pub(crate) const BACKLOG_INTERVALS: usize = 288;

/// The mean backlog in equal intervals of a window.
#[derive(Clone, Debug)]
pub(crate) struct BacklogSeries {
    pub(crate) window: Window,
    level: u64,
    /// The time of the last change, in intervals since the start of the window.
    position: f64,
    means: Vec<f64>,
    /// The highest level that has lasted, since the last [`Self::take_peak`].
    peak: u64,
}

impl BacklogSeries {
    pub(crate) fn new(window: Window) -> Self {
        Self::with_intervals(window, BACKLOG_INTERVALS)
    }

    /// Returns a series for an [`OutageCourse`].
    pub(crate) fn fine(window: Window) -> Self {
        Self::with_intervals(window, OutageCourse::INTERVALS)
    }

    fn with_intervals(window: Window, count: usize) -> Self {
        Self { window, level: 0, position: 0.0, means: vec![0.0; count], peak: 0 }
    }

    /// Joins a [fine](Self::fine) series with the outages in the `record` of its run.
    pub(crate) fn into_outage_course(self, record: &Record) -> OutageCourse {
        let accounts = record.outage_accounts.clone();
        OutageCourse {
            accounts,
            start: record.start,
            measured: self.window,
            backlog: self.finish(),
        }
    }

    /// Returns the start of each interval of `window`.
    pub(crate) fn interval_starts(window: Window) -> impl Iterator<Item = Time> {
        let length = u128::from(window.length().as_nanos());
        let start =
            move |index| Span::from_nanos((length * index / BACKLOG_INTERVALS as u128) as u64);
        (0..BACKLOG_INTERVALS as u128).map(move |index| window.from + start(index))
    }

    pub(crate) fn set(&mut self, now: Time, level: u64) {
        let elapsed = now.clamp(self.window.from, self.window.until).since(self.window.from);
        let position =
            elapsed.as_secs_f64() / self.window.length().as_secs_f64() * self.means.len() as f64;
        while self.position < position {
            let step_end = position.min(f64::from(self.position as u32 + 1));
            self.means[self.position as usize] += self.level as f64 * (step_end - self.position);
            (self.position, self.peak) = (step_end, self.peak.max(self.level));
        }
        self.level = level;
    }

    /// Returns the highest level between the previous call and `now`.
    pub(crate) fn take_peak(&mut self, now: Time) -> u64 {
        self.set(now, self.level);
        std::mem::take(&mut self.peak)
    }

    /// Returns the means, rounded to keep the saved runs short.
    pub(crate) fn finish(mut self) -> Vec<f64> {
        self.set(self.window.until, 0);
        self.means.iter().map(|mean| (mean * 100.0).round() / 100.0).collect()
    }
}

impl Observer for BacklogSeries {
    fn see(&mut self, _: Time, _: &TraceEvent) {}

    fn needs_heartbeats_in_order(&self) -> bool {
        false
    }

    fn annotate(&mut self, now: Time, annotation: &Annotation) {
        if let Annotation::Backlog(level) = *annotation {
            self.set(now, level);
        }
    }
}
