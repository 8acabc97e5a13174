//! The availability of the fax service in a run, its backlog, and its recovery from outages.

use super::events::Direction;
use super::outage_account::OutageTotals;

/// The service metrics of a period. All times are in seconds. A direction is down while none of its
/// faxes can get through.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct ServiceRecord {
    /// The length of the period, or 0 if nothing was measured.
    pub(crate) measured: f64,
    /// The downtime of each direction, indexed by [`Direction`]. `None` if it has no traffic.
    pub(crate) downtime: [Option<f64>; 3],
    /// The time in which at least one direction was down.
    pub(crate) any_downtime: f64,
    /// The integral over time of the fraction of all traffic that could not get through.
    pub(crate) weighted_downtime: f64,
    /// The longest unbroken part of `any_downtime`.
    pub(crate) longest_outage: f64,
    pub(crate) peak_backlog: u64,
    pub(crate) outages: OutageTotals,
    /// Whether the period has an outage, or might have had one with another seed.
    pub(crate) may_have_outages: bool,
}

impl ServiceRecord {
    /// Returns a `count` of the outages. It is 0 in a run that chance has spared, so that means include that run.
    pub(crate) fn outage_count(&self, count: u64) -> Option<f64> {
        self.may_have_outages.then_some(count as f64)
    }

    /// Returns the longest time until a backlog was gone, which is 0 if nothing can fail.
    pub(crate) fn recovery_time(&self) -> Option<f64> {
        if self.may_have_outages {
            self.outages.backlog_gone_after.seconds()
        } else {
            self.if_measured(0.0)
        }
    }

    /// Returns 1 or 0 for a `condition` on the outages.
    pub(crate) fn flag(&self, condition: bool) -> Option<f64> {
        self.if_measured(f64::from(u8::from(condition)))
    }

    /// Returns `value`, unless nothing was measured.
    pub(crate) fn if_measured(&self, value: f64) -> Option<f64> {
        (self.measured > 0.0).then_some(value)
    }

    /// Returns `value`, unless no direction has traffic.
    pub(crate) fn if_used(&self, value: f64) -> Option<f64> {
        self.downtime.iter().any(Option::is_some).then_some(value)
    }

    pub(crate) const fn downtime_of(&self, direction: Direction) -> Option<f64> {
        self.downtime[direction as usize]
    }

    /// Returns the fraction of the period that remains after `downtime`.
    pub(crate) fn availability(&self, downtime: Option<f64>) -> Option<f64> {
        self.if_measured((1.0 - downtime? / self.measured).max(0.0))
    }
}
