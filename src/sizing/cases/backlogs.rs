//! Finds the periods of a run in which the delayed faxes of a source go out. They may have waited behind
//! other faxes, for their recipients' hours or for anything else, so only a run can tell when that is.

use crate::base::ordering::StableSort as _;
use crate::base::units::{Span, Time};
use crate::record::window::Window;

/// A fax that arrives this long after it is due has been delayed.
const MIN_DELAY: Span = Span::from_secs(600);
/// A longer time without a delayed fax ends a backlog.
const MAX_GAP: Span = Span::from_secs(1_800);
const MIN_FAXES: usize = 5;
/// The first calls of a backlog begin about this long before its first fax arrives.
const CALL_TIME: Span = Span::from_secs(120);
const MIN_STEP: Span = Span::from_secs(3_600);
const MAX_STEPS: u64 = 6;
/// Outages also begin when this fraction of a backlog is left, which an earlier one lets catch up.
const REMAINDERS: [f64; 2] = [0.3, 0.1];
/// Backlogs within this factor of each other are equally large.
const TIE: f64 = 0.9;

/// A fax that has reached its destination.
#[derive(Clone, Copy)]
pub(super) struct Delivery {
    pub(super) at: Time,
    /// The time since it was due.
    pub(super) delay: Span,
}

/// Returns the period in which the middle half of the largest batch among the `deliveries` of one source
/// arrives. An outage then meets faxes in every state: queued, in a call and waiting for a retry.
///
/// If the scenario tells when the largest batch is `due`, chance must not choose another.
pub(super) fn middle_of_largest_batch(
    deliveries: &[Delivery],
    due: Option<Window>,
) -> Option<Window> {
    let mut times: Vec<_> =
        deliveries.iter().map(|fax| (fax.at.earlier_by(fax.delay), fax.at)).collect();
    times.retain(|&(own_due, _)| due.is_none_or(|window| window.contains(own_due)));
    times.stable_sort();
    let batch =
        times.chunk_by(|fax, next| fax.0 == next.0).rev().max_by_key(|batch| batch.len())?;
    let middle = Window { from: batch[batch.len() / 4].1, until: batch[batch.len() * 3 / 4].1 };
    (batch.len() >= 2 * MIN_FAXES && middle.length() >= CALL_TIME).then_some(middle)
}

/// Delayed faxes of one source that arrive one after another.
pub(super) struct Backlog(Vec<Delivery>);

impl Backlog {
    /// Returns the backlogs among the `deliveries` of one source. A minority of slow faxes is none.
    pub(super) fn all(deliveries: &[Delivery]) -> Vec<Self> {
        let mut sorted = deliveries.to_vec();
        sorted.stable_sort_by_key(|fax| fax.at);
        let (delayed, prompt): (Vec<_>, Vec<_>) =
            sorted.into_iter().partition(|fax| fax.delay > MIN_DELAY);
        let mut backlogs = Vec::new();
        for faxes in delayed.chunk_by(|fax, next| next.at.since(fax.at) <= MAX_GAP) {
            let first = prompt.partition_point(|fax| fax.at < faxes[0].at);
            let others = prompt[first..].partition_point(|fax| fax.at < faxes[faxes.len() - 1].at);
            if faxes.len() >= MIN_FAXES.max(others) {
                backlogs.push(Self(faxes.to_vec()));
            }
        }
        backlogs
    }

    /// Returns the first of `backlogs` with the most faxes, and the first with the most delay.
    pub(super) fn largest(backlogs: &[Self]) -> Vec<&Self> {
        let mut largest = Vec::new();
        for size in [Self::fax_count, Self::total_delay] {
            let most = backlogs.iter().map(size).fold(0.0, f64::max);
            largest.extend(backlogs.iter().find(|backlog| size(backlog) >= TIE * most));
        }
        largest
    }

    fn fax_count(&self) -> f64 {
        self.0.len() as f64
    }

    fn total_delay(&self) -> f64 {
        self.0.iter().map(|fax| fax.delay.as_secs_f64()).sum()
    }

    pub(super) fn window(&self) -> Window {
        Window { from: self.0[0].at.earlier_by(CALL_TIME), until: self.0[self.0.len() - 1].at }
    }

    /// Returns its start, unless that follows soon after its faxes are due, times in even steps, and some near
    /// its end.
    pub(super) fn outage_starts(&self) -> Vec<Time> {
        let starts_late = self.0[0].delay > MIN_DELAY + CALL_TIME;
        let mut starts = Vec::from_iter(starts_late.then(|| self.window().from));
        let Window { from, until } = self.window();
        let step = MIN_STEP.max(Span::from_nanos(until.since(from).as_nanos() / MAX_STEPS));
        starts.extend(
            (1..MAX_STEPS).map(|index| from + step * index).filter(|&time| time + step < until),
        );
        for remainder in REMAINDERS {
            let left = (remainder * self.fax_count()) as usize;
            if left >= MIN_FAXES {
                starts.push(self.0[self.0.len() - left].at);
            }
        }
        starts
    }
}
