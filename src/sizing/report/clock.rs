//! Formats simulated times as times of day.

use crate::base::units::{Span, Time};
use crate::record::window::Window;
use crate::report::format;

#[derive(Clone, Copy, Debug)]
pub(crate) struct RunClock {
    /// The start of the run, as an offset from Monday 00:00.
    pub(crate) start: Span,
    pub(crate) end: Time,
}

impl RunClock {
    /// Formats `at` without the weekday.
    pub(super) fn time_of_day(self, at: Time) -> String {
        let text = format::time_of_week(self.start, at.as_secs_f64());
        text.split_once(' ').map_or_else(|| text.clone(), |(_, time)| time.to_owned())
    }

    /// Formats `at`, with the weekday if the run is longer than a day, and also the day number if
    /// it is longer than a week.
    pub(crate) fn format_instant(self, at: Time) -> String {
        const DAY: f64 = 86_400.0;
        let with_weekday = format::time_of_week(self.start, at.as_secs_f64());
        match self.end.as_secs_f64() / DAY {
            ..=1.0 => self.time_of_day(at),
            ..=7.0 => with_weekday,
            _ => format!("{with_weekday} (day {})", (at.as_secs_f64() / DAY).floor() + 1.0),
        }
    }

    /// Formats a window, such as "from 10:00 to 14:00".
    pub(crate) fn format_window(self, Window { from, until }: Window) -> String {
        let end_note = if until == self.end { " (the end of the run)" } else { "" };
        self.format_times(Window { from, until }) + end_note
    }

    /// Like [`Self::format_window`], without a note on the end of the run.
    pub(crate) fn format_times(self, Window { from, until }: Window) -> String {
        format!("from {} to {}", self.format_instant(from), self.format_instant(until))
    }
}
