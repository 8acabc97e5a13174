//! Counts the faxes that a limit on their times says nothing about.

use crate::record::Results;
use crate::record::metrics::{self, MAX_LEFT_OUT, is_clear_majority, needs_deliveries};
use crate::report::format;
use crate::scenario::{Comparison, MetricClaim};

/// What became of the faxes that one claim covers, in one run or in several.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct FaxAccount {
    offered: f64,
    undelivered: f64,
}

impl FaxAccount {
    /// Returns `None` unless `claim` is an upper limit that undelivered faxes would help to meet.
    pub(super) fn new(claim: &MetricClaim, results: &Results) -> Option<Self> {
        let MetricClaim { measure, comparison, limit, .. } = claim;
        let is_upper_limit = matches!(comparison, Comparison::Less | Comparison::AtMost)
            || *comparison == Comparison::Equal && *limit == 0.0;
        if !is_upper_limit || !needs_deliveries(measure) {
            return None;
        }
        let count = |name: &str| results.row(&[name])[0].unwrap_or(0.0);
        let offered = count(&metrics::offered_metric(measure));
        let undelivered = count(&metrics::undelivered_metric(measure));
        Some(Self { offered, undelivered })
    }

    /// Adds up the counts of several `runs`.
    pub(super) fn total<'a>(runs: impl Iterator<Item = &'a Self>) -> Self {
        let mut total = Self::default();
        for run in runs {
            total.offered += run.offered;
            total.undelivered += run.undelivered;
        }
        total
    }

    pub(super) fn are_most_undelivered(&self) -> bool {
        is_clear_majority(self.undelivered, self.offered)
    }

    /// Returns the note for the check, if many of its faxes never arrive.
    pub(super) fn note(&self) -> Option<String> {
        if self.are_most_undelivered() {
            return Some("most faxes never arrive".to_owned());
        }
        (self.undelivered > MAX_LEFT_OUT * self.offered).then(|| {
            let share = format::short_percentage(self.undelivered / self.offered);
            format!("{share} of the faxes were not delivered")
        })
    }
}
