//! Finds when service is back after a failure.
//!
//! The [model of the service](crate::simulation::reachability) gives that time without any traffic, but it
//! believes what a protocol declares. So faxes can lengthen it. An outgoing fax of the failed part's clients is
//! *stranded* if
//!
//! 1. it is submitted after the model's time and before the repair,
//! 2. a working server has a line for it at that moment and for the next [`LONG_WAIT`], and
//! 3. a failure still blocks it before its first call, for more than [`MIN_NOTICEABLE_DELAY`].
//!
//! The first condition excludes faxes that the failure left behind, and the second those that lack capacity. A
//! line at the first moment alone would not do, because on a busy site another fax often takes it.

use crate::base::units::{Span, Time};
use crate::record::causes::MIN_NOTICEABLE_DELAY;
use crate::record::events::Direction;
use crate::record::window::Window;

/// Differences in the served fraction of the traffic below this are rounding errors.
pub(crate) const SERVICE_TOLERANCE: f64 = 1e-9;

/// Service is down until a longer wait ends. A shorter one, such as a timeout, counts only with its length.
pub(super) const LONG_WAIT: Span = Span::from_secs(60);

const OUTGOING: usize = Direction::Outgoing as usize;

/// The return of service after one failure.
#[derive(Clone, Copy, Debug)]
pub(super) struct ServiceReturn {
    down_at: Time,
    /// The fraction of each direction's traffic that could get through before the failure.
    served_before: [f64; 3],
    /// For each direction, when the model first let as much through again.
    modelled_at: [Option<Time>; 3],
    longest_short_wait: Span,
    /// The end of the last long wait, or `Time::MAX` if one never ends.
    stranded_until: Option<Time>,
}

impl ServiceReturn {
    pub(super) const fn new(down_at: Time, served_before: [f64; 3]) -> Self {
        Self {
            down_at,
            served_before,
            modelled_at: [None; 3],
            longest_short_wait: Span::ZERO,
            stranded_until: None,
        }
    }

    pub(super) const fn served_before(&self) -> [f64; 3] {
        self.served_before
    }

    pub(super) const fn modelled_at(&self) -> [Option<Time>; 3] {
        self.modelled_at
    }

    fn is_as_before(&self, direction: usize, served: [f64; 3]) -> bool {
        served[direction] + SERVICE_TOLERANCE >= self.served_before[direction]
    }

    /// Returns whether outgoing faxes should get through while the model has these fractions `served`.
    pub(super) fn expects_outgoing_service(&self, served: [f64; 3]) -> bool {
        self.is_as_before(OUTGOING, served)
    }

    /// Records the fraction of each direction's traffic that the model lets through throughout `period`.
    pub(super) fn record_model(&mut self, period: Window, served: [f64; 3]) {
        for direction in 0..served.len() {
            if period.until > self.down_at && self.is_as_before(direction, served) {
                self.modelled_at[direction].get_or_insert(period.from.max(self.down_at));
            }
        }
    }

    pub(super) fn is_back_in_model(&self) -> bool {
        !self.modelled_at.contains(&None)
    }

    /// Records that a fax which meets the first two conditions was blocked for `duration`, up to `until`.
    pub(super) fn record_wait(&mut self, duration: Span, until: Time) {
        if duration > LONG_WAIT {
            self.stranded_until = self.stranded_until.max(Some(until));
        } else if duration > MIN_NOTICEABLE_DELAY {
            self.longest_short_wait = self.longest_short_wait.max(duration);
        }
    }

    /// Returns the period in which the outgoing faxes of the part's clients were cut off despite the model.
    pub(super) fn stranded_period(&self) -> Option<Window> {
        Some(Window { from: self.modelled_at[OUTGOING]?, until: self.stranded_until? })
    }

    /// Returns when service was back in each direction, if it was.
    pub(super) fn back_at(&self) -> [Option<Time>; 3] {
        let mut back_at = self.modelled_at;
        if let Some(modelled_at) = back_at[OUTGOING] {
            let after_waits = self.stranded_until.unwrap_or(modelled_at);
            let at = modelled_at.max(self.down_at + self.longest_short_wait).max(after_waits);
            back_at[OUTGOING] = (at < Time::MAX).then_some(at);
        }
        back_at
    }
}
