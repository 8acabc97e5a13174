//! Finds when the backlog of an outage is gone.
//!
//! After the repair, an outage's account *closes* when the site's backlog is first at or below its mean before
//! the failure. The backlog is gone when the last fax has ended that was due before the close and is blamed on
//! the outage. Neither half would do alone. A low level overlooks the faxes that are still being retried, and
//! blame never ends in a queue that never empties.

use crate::base::units::{Span, Time};
use crate::record::outage_account::OutageTime;
use crate::record::window::Window;

/// The mean backlog of a site while it is not recovering from an outage.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct UsualBacklog {
    /// In fax-nanoseconds.
    integral: u128,
    time: Span,
}

impl UsualBacklog {
    #[inline(always)]
    pub(super) fn add(&mut self, level: u64, duration: Span) {
        // The time before the first fax says nothing about normal operation.
        if level > 0 || self.integral > 0 {
            self.integral += u128::from(level) * u128::from(duration.as_nanos());
            self.time += duration;
        }
    }

    /// Returns the highest level that is not above the mean.
    pub(super) fn level(self) -> u64 {
        (self.integral / u128::from(self.time.as_nanos().max(1))) as u64
    }
}

/// How a fax that is blamed on an outage has left the backlog.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FaxEnd {
    /// The fax was sent or stored, or has failed, at this time.
    At(Time),
    /// It was unfinished at this time, and is not followed further.
    After(Time),
    /// It waited in vain for a part without a repair.
    Never,
}

/// The recovery of a site from one outage.
#[derive(Clone, Copy, Debug)]
pub(super) struct Recovery {
    down_at: Time,
    usual_level: u64,
    /// The latest time at which the backlog was at or below `usual_level`.
    last_usual_at: Time,
    closed_at: Option<Time>,
    /// The latest end of a fax that was due before the close.
    last_end: Time,
    has_unfinished_fax: bool,
    has_stuck_fax: bool,
}

impl Recovery {
    pub(super) const fn new(down_at: Time, usual_level: u64) -> Self {
        Self {
            down_at,
            usual_level,
            last_usual_at: down_at,
            closed_at: None,
            last_end: down_at,
            has_unfinished_fax: false,
            has_stuck_fax: false,
        }
    }

    pub(super) const fn closed_at(&self) -> Option<Time> {
        self.closed_at
    }

    /// Records that the site's backlog had this `level` throughout `period`. `up_at` is the repair, if there has
    /// been one.
    pub(super) fn record_level(&mut self, period: Window, level: u64, up_at: Option<Time>) {
        if level > self.usual_level {
            return;
        }
        self.last_usual_at = period.until;
        if let Some(up_at) = up_at
            && up_at < period.until
        {
            self.closed_at.get_or_insert(period.from.max(up_at));
        }
    }

    /// Records the `end` of a fax that is blamed on the outage, and was `due` at that time.
    pub(super) fn record_fax(&mut self, due: Time, end: FaxEnd) {
        if self.closed_at.is_some_and(|closed_at| closed_at <= due) {
            return;
        }
        match end {
            FaxEnd::At(at) => self.last_end = self.last_end.max(at),
            FaxEnd::After(at) => {
                self.last_end = self.last_end.max(at);
                self.has_unfinished_fax = true;
            }
            FaxEnd::Never => self.has_stuck_fax = true,
        }
    }

    /// Returns the time from the repair at `up_at` until the backlog was gone.
    pub(super) fn time_after_repair(&self, up_at: Time) -> OutageTime {
        let time = self.last_end.max(up_at).since(up_at);
        if self.closed_at.is_none() || self.has_unfinished_fax {
            OutageTime::AtLeast(time)
        } else {
            OutageTime::Exact(time)
        }
    }

    /// Returns whether a site whose run stops at `end` copes without a repair. Its backlog then keeps returning to
    /// the usual level, although it need not be there at the last instant.
    pub(super) fn copes_without_repair(&self, end: Time) -> bool {
        let is_stable = end.since(self.last_usual_at) <= self.last_usual_at.since(self.down_at);
        !self.has_stuck_fax && (is_stable || self.last_end <= end)
    }
}
