//! Divides the bandwidth of a LAN or bridge equally among its transfers.
//!
//! *Work* is an amount of data, measured in billionths of a bit (bits per second times
//! nanoseconds). This unit keeps the arithmetic exact.

use crate::base::units::{Bytes, NANOS_PER_SECOND};

pub(super) fn bytes_to_work(bytes: Bytes) -> u128 {
    u128::from(bytes.get()) * 8 * u128::from(NANOS_PER_SECOND)
}

/// Converts `work` to bytes, rounding down.
pub(super) fn work_to_bytes(work: u128) -> Bytes {
    Bytes::new((work / (8 * u128::from(NANOS_PER_SECOND))) as u64)
}

/// A LAN or bridge whose bandwidth is shared by transfers.
#[derive(Clone, Debug)]
pub(super) struct SharedResource {
    /// The bits per second available to all transfers together.
    capacity: u64,
    up: bool,
    transfer_count: u64,
    /// The bits per second that each current transfer gets.
    share: u64,
    /// The bits per second that an additional transfer would get.
    new_transfer_rate: u64,
    /// The work carried since the last reset.
    carried: u128,
}

impl SharedResource {
    /// Creates an idle resource that is up and has `capacity` bits per second for transfers.
    pub(super) fn new(capacity: u64) -> Self {
        let new_transfer_rate = capacity.max(1);
        Self {
            capacity,
            up: true,
            transfer_count: 0,
            share: new_transfer_rate,
            new_transfer_rate,
            carried: 0,
        }
    }

    pub(super) const fn is_up(&self) -> bool {
        self.up
    }

    /// Returns the bits per second that each current transfer gets, or 0 if the resource is down.
    pub(super) const fn share(&self) -> u64 {
        self.share
    }

    /// Returns the bits per second that an additional transfer would get, or 0 if the resource is
    /// down.
    pub(super) const fn new_transfer_rate(&self) -> u64 {
        self.new_transfer_rate
    }

    /// Returns the bits per second that a transfer would get if it were the only one.
    pub(super) const fn capacity(&self) -> u64 {
        self.capacity
    }

    /// Returns the work carried since the last [`reset_carried`](Self::reset_carried).
    pub(super) const fn carried(&self) -> u128 {
        self.carried
    }

    pub(super) const fn add_carried(&mut self, work: u128) {
        self.carried += work;
    }

    pub(super) const fn reset_carried(&mut self) {
        self.carried = 0;
    }

    /// Sets the capacity available to transfers, in bits per second.
    pub(super) fn set_capacity(&mut self, capacity: u64) {
        self.capacity = capacity;
        self.update_rates();
    }

    pub(super) fn set_up(&mut self, up: bool) {
        self.up = up;
        self.update_rates();
    }

    pub(super) fn add_transfers(&mut self, count: u64) {
        self.transfer_count += count;
        self.update_rates();
    }

    pub(super) fn remove_transfers(&mut self, count: u64) {
        self.transfer_count -= count;
        self.update_rates();
    }

    /// Recomputes `share` and `new_transfer_rate`. While the resource is up, each transfer gets at
    /// least 1 bit/s, so that overload cannot stall a transfer forever.
    fn update_rates(&mut self) {
        if self.up {
            self.share = (self.capacity / self.transfer_count.max(1)).max(1);
            self.new_transfer_rate = (self.capacity / (self.transfer_count + 1)).max(1);
        } else {
            self.share = 0;
            self.new_transfer_rate = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn capacity_is_divided_equally_among_transfers() {
        let mut lan = SharedResource::new(900);
        assert_eq!((lan.share(), lan.new_transfer_rate()), (900, 900));
        lan.add_transfers(2);
        assert_eq!((lan.share(), lan.new_transfer_rate()), (450, 300));
        lan.remove_transfers(1);
        assert_eq!((lan.share(), lan.new_transfer_rate()), (900, 450));
    }

    #[test]
    fn down_resource_has_zero_rate_and_applies_new_capacity_once_up() {
        let mut lan = SharedResource::new(900);
        lan.set_up(false);
        lan.set_capacity(600);
        assert_eq!((lan.share(), lan.new_transfer_rate()), (0, 0));
        lan.set_up(true);
        assert_eq!((lan.share(), lan.new_transfer_rate()), (600, 600));
    }

    #[test]
    fn rate_is_at_least_one_bit_per_second() {
        let mut lan = SharedResource::new(2);
        lan.add_transfers(3);
        assert_eq!((lan.share(), lan.new_transfer_rate()), (1, 1));
    }
}
