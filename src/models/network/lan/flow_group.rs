//! A flow group: the transfers on one path. They cross the same LANs and bridges and run at the
//! same rate. The group tracks their progress with one shared counter, so the computing cost of a
//! rate change does not depend on their number.
//!
//! *Work* is the amount of data transferred, in billionths of a bit (bits per second times
//! nanoseconds).

use std::collections::VecDeque;

use super::sharing::bytes_to_work;
use crate::base::units::{Bytes, Span, Time};

/// The transfers on one path.
#[derive(Clone, Debug, Default)]
pub(super) struct FlowGroup {
    /// The rate of each transfer, in bits per second.
    rate: u64,
    /// The work that one transfer would have done by `updated_at`, had it been running ever since
    /// the group was last empty.
    virtual_work: u128,
    updated_at: Time,
    /// Sorted by `finish_work`, then by the order in which they were started.
    transfers: VecDeque<Transfer>,
}

/// A running or stalled transfer in a flow group.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    /// The value of the group's `virtual_work` at which this transfer is complete.
    finish_work: u128,
    /// The number of transfers started before this one, on any path.
    pub(super) sequence: u64,
    /// The caller's identifier for the transfer.
    pub(super) token: u32,
}

impl FlowGroup {
    pub(super) fn len(&self) -> u64 {
        self.transfers.len() as u64
    }

    pub(super) fn is_empty(&self) -> bool {
        self.transfers.is_empty()
    }

    /// Returns the rate of each transfer, in bits per second.
    pub(super) const fn rate(&self) -> u64 {
        self.rate
    }

    /// Sets the rate of each transfer, effective from the time of the last
    /// [`advance`](Self::advance).
    pub(super) const fn set_rate(&mut self, rate: u64) {
        self.rate = rate;
    }

    fn virtual_work_at(&self, now: Time) -> u128 {
        self.virtual_work
            + u128::from(self.rate) * u128::from(now.since(self.updated_at).as_nanos())
    }

    /// Returns the total work that the transfers do between the last update and `now`.
    pub(super) fn progress(&self, now: Time) -> u128 {
        let virtual_work = self.virtual_work_at(now);
        // A transfer can end partway through a nanosecond, but `virtual_work` advances by whole
        // nanoseconds. Subtract the work that this would credit to transfers after their end.
        let mut overshoot = 0;
        let mut index = 0;
        while let Some(transfer) = self.transfers.get(index)
            && transfer.finish_work < virtual_work
        {
            overshoot += virtual_work - transfer.finish_work.max(self.virtual_work);
            index += 1;
        }
        (virtual_work - self.virtual_work) * self.transfers.len() as u128 - overshoot
    }

    /// Advances the transfers to `now` and returns the total work that they did.
    #[inline]
    pub(super) fn advance(&mut self, now: Time) -> u128 {
        assert!(now >= self.updated_at, "time must not go backwards");
        if self.is_empty() {
            (self.virtual_work, self.updated_at) = (0, now);
        }
        if now == self.updated_at {
            return 0;
        }
        let progress = self.progress(now);
        self.virtual_work = self.virtual_work_at(now);
        self.updated_at = now;
        progress
    }

    /// Adds a transfer, which starts at the time of the last [`advance`](Self::advance).
    #[inline]
    pub(super) fn start(&mut self, token: u32, sequence: u64, bytes: Bytes) {
        let finish_work = self.virtual_work + bytes_to_work(bytes);
        let transfer = Transfer { finish_work, sequence, token };
        let ends_no_later = |other: &Transfer| other.finish_work <= finish_work;
        if self.transfers.back().is_none_or(ends_no_later) {
            self.transfers.push_back(transfer);
        } else {
            self.transfers.insert(self.transfers.partition_point(ends_no_later), transfer);
        }
    }

    /// Returns when the first transfer completes, rounded up to a nanosecond, or `None` if the
    /// group is empty or stalled.
    pub(super) fn next_end(&self) -> Option<Time> {
        let remaining = self.transfers.front()?.finish_work.saturating_sub(self.virtual_work);
        if self.rate == 0 {
            return None;
        }
        // Division of 64 bits is much faster, and covers transfers of up to 2 GB.
        let nanos = match u64::try_from(remaining) {
            Ok(remaining) => remaining.div_ceil(self.rate),
            Err(_) => u64::try_from(remaining.div_ceil(self.rate.into())).unwrap_or(u64::MAX),
        };
        Some(self.updated_at + Span::from_nanos(nanos))
    }

    /// Removes and returns the first transfer if it is complete.
    pub(super) fn pop_done(&mut self) -> Option<Transfer> {
        let is_done = self.transfers.front()?.finish_work <= self.virtual_work;
        if is_done { self.transfers.pop_front() } else { None }
    }

    /// Removes the transfer `token`, complete or not.
    pub(super) fn remove(&mut self, token: u32) {
        let index = self.transfers.iter().position(|transfer| transfer.token == token);
        self.transfers.remove(index.expect("the transfer is in this group"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::units::NANOS_PER_SECOND;

    fn at(nanos: u64) -> Time {
        Time::from_nanos(nanos)
    }

    /// Returns a group of two transfers of size `bytes`, each running at 3 bit/s. The one with
    /// token 7 starts at time 0, and the one with token 8 starts 10 ns later.
    fn group_of_two(bytes: u64) -> FlowGroup {
        let mut group = FlowGroup::default();
        group.start(7, 0, Bytes::new(bytes));
        group.set_rate(3);
        group.advance(at(10));
        group.start(8, 1, Bytes::new(bytes));
        group
    }

    #[test]
    fn advancing_in_steps_equals_advancing_at_once() {
        let mut at_once = group_of_two(2_000);
        let mut in_steps = group_of_two(2_000);
        let total_work: u128 =
            [11, 20, 100, 1_111].into_iter().map(|nanos| in_steps.advance(at(nanos))).sum();
        assert_eq!(at_once.progress(at(1_111)), total_work);
        assert_eq!(at_once.advance(at(1_111)), total_work);
        assert_eq!(at_once.next_end(), in_steps.next_end());
    }

    #[test]
    fn transfers_end_in_order_without_excess_work() {
        let mut group = group_of_two(1);
        let first_end = group.next_end().expect("a transfer is running");
        assert_eq!(first_end, at((8 * NANOS_PER_SECOND).div_ceil(3)));
        // The first transfer did 30 units of work (3 bit/s for 10 ns) before the second started.
        let mut total_work = 30 + group.advance(first_end);
        assert_eq!(group.pop_done().map(|transfer| transfer.token), Some(7));
        assert!(group.pop_done().is_none());
        let second_end = group.next_end().expect("a transfer is running");
        assert_eq!(second_end, at(first_end.as_nanos() + 10));
        total_work += group.advance(second_end);
        assert_eq!(total_work, 2 * bytes_to_work(Bytes::new(1)));
        assert_eq!(
            group.advance(at(second_end.as_nanos() + 5)),
            0,
            "a complete transfer does no more work"
        );
        assert_eq!(group.pop_done().map(|transfer| transfer.token), Some(8));
        assert!(group.is_empty() && group.next_end().is_none());
    }

    #[test]
    fn stalled_transfers_never_end() {
        let mut group = group_of_two(1);
        group.set_rate(0);
        assert_eq!((group.next_end(), group.advance(at(1_000))), (None, 0));
        group.remove(7);
        assert_eq!(group.len(), 1);
    }
}
