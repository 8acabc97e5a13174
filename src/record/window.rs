//! A stretch of a run over which a metric is measured, such as an outage.

use crate::units::{Span, Time};

/// From one instant up to, but not including, another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    pub(crate) from: Time,
    pub(crate) until: Time,
}

impl Window {
    pub(crate) fn contains(self, instant: Time) -> bool {
        (self.from..self.until).contains(&instant)
    }

    pub(crate) const fn length(self) -> Span {
        self.until.since(self.from)
    }

    /// The time that both have in common, if any.
    pub(crate) fn within(self, other: Self) -> Option<Self> {
        let common = Self { from: self.from.max(other.from), until: self.until.min(other.until) };
        (common.from < common.until).then_some(common)
    }
}

/// A metric of the calls and faxes that are offered in a window, or in the whole run.
///
/// A count also has the faxes that are under way when the window opens: an outage harms those first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Probe {
    pub(crate) metric: String,
    pub(crate) window: Option<Window>,
}

impl Probe {
    /// As the journal of a study has it, such as `calls.busy@900s-4500s`.
    pub(crate) fn name(&self) -> String {
        let Some(Window { from, until }) = self.window else { return self.metric.clone() };
        format!("{}@{}s-{}s", self.metric, from.as_secs_f64(), until.as_secs_f64())
    }
}
