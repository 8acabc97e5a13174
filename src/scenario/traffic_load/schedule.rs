//! Finds the distinct situations among the faxes that are due at fixed times. Whether two of them compete
//! depends on minutes, on the length of their calls and on the capacity that a failure leaves, which only a
//! run can weigh. So a time is left out only if another repeats it: with the same faxes at the same
//! distances, or more.

use super::due_times::Burst;
use super::timeline::Timeline;
use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::window::Window;
use crate::scenario::Scenario;

/// The time for which faxes compete after a repair, and after they are due if they never expire.
const AFTERMATH: Span = Span::from_secs(3_600);
/// The two ends of a longer outage have little to do with each other.
const MAX_COMPARED_LENGTH: Span = Span::from_secs(3 * 3_600);
/// Bounds the cost of a long list of irregular times.
const MAX_SITUATIONS: usize = 48;

/// The index of a source, and some of its faxes.
pub(crate) type Entry = (usize, Burst);

pub(super) struct Schedule {
    /// In order of time.
    entries: Vec<Entry>,
    /// For each source, the time for which its faxes can be under way.
    lifetimes: Vec<Span>,
}

const fn due((_, burst): Entry) -> Time {
    burst.window.from
}

impl Schedule {
    /// `bursts` are those of each source.
    pub(super) fn new(scenario: &Scenario, bursts: &[Vec<Burst>]) -> Self {
        let mut entries = Vec::new();
        let mut lifetimes = Vec::new();
        for (source, (traffic, bursts)) in scenario.traffic.iter().zip(bursts).enumerate() {
            let others = traffic.scheduled_between(scenario, bursts);
            entries.extend(bursts.iter().copied().chain(others).map(|burst| (source, burst)));
            lifetimes.push(traffic.longest_lifetime().unwrap_or(AFTERMATH));
        }
        entries.stable_sort_by_key(|&entry| due(entry));
        Self { entries, lifetimes }
    }

    /// Returns the entries in `period` that neither one of the `known` nor another repeats, as far as an
    /// outage of `length` can tell. The largest come first.
    pub(super) fn distinct(
        &self,
        known: &[Entry],
        period: Window,
        length: Span,
        timeline: &Timeline,
    ) -> Vec<Entry> {
        let length = length.min(MAX_COMPARED_LENGTH);
        let outage_at = |entry| Window { from: due(entry), until: due(entry) + length };
        let repeats = |own: Entry, other: Entry| {
            own.0 == other.0
                && self.has_neighbours_of(due(own), due(other), length)
                && timeline.has_background_of(outage_at(own), outage_at(other))
        };
        let mut entries = self.within(period).to_vec();
        let mut distinct = Vec::new();
        entries.stable_sort_by(|a, b| b.1.faxes.round().total_cmp(&a.1.faxes.round()));
        for entry in entries {
            if distinct.len() < MAX_SITUATIONS
                && !known.iter().chain(&distinct).any(|&other| repeats(other, entry))
            {
                distinct.retain(|&other| !repeats(entry, other));
                distinct.push(entry);
            }
        }
        distinct
    }

    fn within(&self, window: Window) -> &[Entry] {
        let count_before = |time| self.entries.partition_point(|&entry| due(entry) < time);
        &self.entries[count_before(window.from)..count_before(window.until)]
    }

    /// Returns whether all faxes that can compete with those at `other` are equally far from `own`.
    fn has_neighbours_of(&self, own: Time, other: Time, length: Span) -> bool {
        let longest = self.lifetimes.iter().copied().max().unwrap_or(AFTERMATH);
        let around =
            Window { from: other.earlier_by(longest + length), until: other + length + AFTERMATH };
        self.within(around).iter().all(|&(source, Burst { window, faxes })| {
            let shifted = (window.from.as_nanos() + own.as_nanos()).checked_sub(other.as_nanos());
            window.from + self.lifetimes[source] + length <= other
                || shifted.is_some_and(|nanos| self.has(source, Time::from_nanos(nanos), faxes))
        })
    }

    /// Returns whether `source` has at least so many `faxes` due at `time`, apart from rounding.
    fn has(&self, source: usize, time: Time, faxes: f64) -> bool {
        let entries = self.within(Window { from: time, until: time + Span::from_nanos(1) });
        entries.iter().any(|(own, burst)| *own == source && burst.faxes + 0.5 > faxes)
    }
}
