//! A transfer that has the whole network to itself, as most do on a fast LAN. Its rate stays the same, so
//! it needs no flow group until something else happens.

use super::sharing::bytes_to_work;
use crate::base::units::{BitRate, Bytes, Time};

#[derive(Clone, Copy, Debug)]
pub(super) struct LoneTransfer {
    pub(super) token: u32,
    /// The index of the transfer's path.
    pub(super) path: u32,
    pub(super) bytes: Bytes,
    pub(super) started_at: Time,
    /// In bits per second.
    pub(super) rate: u64,
}

impl LoneTransfer {
    /// Returns the end of the transmission, rounded up to a nanosecond.
    pub(super) fn end(&self) -> Time {
        self.started_at + BitRate::new(self.rate).time_for(self.bytes)
    }

    /// Returns the work that the transfer has done by `now`.
    pub(super) fn progress(&self, now: Time) -> u128 {
        let elapsed = now.since(self.started_at).as_nanos();
        (u128::from(self.rate) * u128::from(elapsed)).min(bytes_to_work(self.bytes))
    }
}
