//! Finds the times at which loads coincide although none of them is at its peak, such as the change of
//! two shifts, or the first callers of the morning and the end of a night batch.
//!
//! A part can carry any combination of sources, so no sum of them finds these times. One time stands
//! for another only if it has about as much of every load.

use std::ops::Range;

use crate::ordering::StableSort as _;
use crate::record::window::Window;
use crate::units::{Span, Time};

const HOUR: Span = Span::from_secs(3_600);
/// The most times that one search adds. Fitted rates differ a little in every hour.
const MAX_OVERLAPS: usize = 8;

/// The loads of a quarter of an hour, in faxes or voice calls an hour.
pub(super) struct Quarter {
    pub(super) from: Time,
    /// One for each source, without its bursts.
    pub(super) faxes: Vec<f64>,
    /// One for each trunk.
    pub(super) voice: Vec<f64>,
}

impl Quarter {
    fn loads(&self) -> impl Iterator<Item = f64> {
        self.faxes.iter().chain(&self.voice).copied()
    }

    /// Returns whether no load of `other` is higher by both a tenth and two standard deviations.
    fn covers(&self, other: &Self) -> bool {
        self.loads()
            .zip(other.loads())
            .all(|(own, load)| load - own <= (0.1 * load).max(2.0 * load.sqrt()))
    }
}

/// The quarters of a run, in order.
pub(crate) struct Overlaps(pub(super) Vec<Quarter>);

impl Overlaps {
    /// Adds a window of `length` for each combination of loads in `period` that none of `windows` has.
    pub(super) fn add_combinations(&self, windows: &mut Vec<Window>, period: Window, length: Span) {
        let mut quarters: Vec<_> = self.starting_in(period).iter().collect();
        quarters.retain(|quarter| quarter.faxes.iter().sum::<f64>() > 1e-6);
        // Rounding must not choose among equal quarters.
        quarters.stable_sort_by_key(|quarter| -(quarter.loads().sum::<f64>().round() as i64));
        let most = windows.len() + MAX_OVERLAPS;
        for quarter in quarters {
            if windows.len() < most && !self.is_covered(quarter, length, windows) {
                windows.push(Window { from: quarter.from, until: quarter.from + length });
            }
        }
    }

    /// Adds a window of `length` for each rise of a load while a `backlog` may last. It can end at any
    /// time, so a later window never stands for an earlier one.
    pub(crate) fn add_rises(&self, windows: &mut Vec<Window>, backlog: Window, length: Span) {
        let most = windows.len() + MAX_OVERLAPS;
        for quarter in self.starting_in(backlog) {
            let mut earlier = vec![Window { until: backlog.from + length, ..backlog }];
            earlier.extend(
                windows
                    .iter()
                    .filter(|window| (backlog.from..=quarter.from).contains(&window.from)),
            );
            if windows.len() < most && !self.is_covered(quarter, length, &earlier) {
                windows.push(Window { from: quarter.from, until: quarter.from + length });
            }
        }
    }

    /// Returns whether one of `windows` has the loads of `quarter` for nearly as long as a window of
    /// `length` that starts with it.
    fn is_covered(&self, quarter: &Quarter, length: Span, windows: &[Window]) -> bool {
        let own = Window { from: quarter.from, until: quarter.from + length.min(HOUR) };
        let needed = self.covering(quarter, own).count().max(2) - 1;
        windows.iter().any(|&window| self.covering(quarter, window).nth(needed - 1).is_some())
    }

    /// Returns the quarters that `window` touches, and that cover `quarter`.
    fn covering(&self, quarter: &Quarter, window: Window) -> impl Iterator<Item = &Quarter> {
        let later = self.indices(Window { from: window.from + Span::from_nanos(1), ..window });
        self.0[later.start.saturating_sub(1)..later.end]
            .iter()
            .filter(|other| other.covers(quarter))
    }

    fn starting_in(&self, window: Window) -> &[Quarter] {
        &self.0[self.indices(window)]
    }

    fn indices(&self, window: Window) -> Range<usize> {
        let first = self.0.partition_point(|quarter| quarter.from < window.from);
        first..self.0.partition_point(|quarter| quarter.from < window.until).max(first)
    }
}
