//! The availability of the fax service in a run, its backlog, and its recovery from outages.

use super::events::Direction;
use super::outage_account::OutageTotals;

/// The recovery time, in seconds, of a run that ends before it has recovered. It misses every target, and so
/// does any mean that includes it. Unlike infinity, it can be averaged and subtracted.
pub(crate) const UNRECOVERED: f64 = 1e30;

/// Returns whether a time is longer than any run, and so stands for a run that never recovered.
pub(crate) fn is_unrecovered(seconds: f64) -> bool {
    seconds >= 1e10
}

/// Returns `value` for a table or JSON, unless it derives from [`UNRECOVERED`]. It may have any unit.
pub(crate) fn if_known(value: f64) -> Option<f64> {
    (value.abs() < 1e20).then_some(value)
}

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
    /// The longest time from a repair until the backlog of its outage was gone, or [`UNRECOVERED`].
    pub(crate) recovery_time: f64,
    pub(crate) outages: OutageTotals,
}

impl ServiceRecord {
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
