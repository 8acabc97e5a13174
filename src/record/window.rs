//! A time window of a run, such as the period of an outage, over which a metric is measured.

use crate::base::units::{Span, Time};

/// The half-open time interval `from..until`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    pub(crate) from: Time,
    pub(crate) until: Time,
}

impl Window {
    /// Returns the shortest window that covers both.
    pub(crate) fn spanning(self, other: Self) -> Self {
        Self { from: self.from.min(other.from), until: self.until.max(other.until) }
    }

    pub(crate) fn contains(self, instant: Time) -> bool {
        (self.from..self.until).contains(&instant)
    }

    pub(crate) const fn length(self) -> Span {
        self.until.since(self.from)
    }

    /// Returns the overlap of the two windows, if any.
    pub(crate) fn intersection(self, other: Self) -> Option<Self> {
        let common = Self { from: self.from.max(other.from), until: self.until.min(other.until) };
        (common.from < common.until).then_some(common)
    }
}

/// A metric restricted to the calls and faxes offered in a window, or taken over the whole run if
/// `window` is `None`.
///
/// Metrics that count faxes also include the faxes that are in flight when the window opens. A
/// window is typically an outage, and these faxes are the first that it affects. If the window
/// opens with an outage, on-time fractions and delivery times include those that it holds up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WindowedMetric {
    pub(crate) metric: String,
    pub(crate) window: Option<Window>,
}
