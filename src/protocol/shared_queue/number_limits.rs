//! Keeps the servers of a queue from making a number busy for each other.
//!
//! A server places no more calls to a number than that has lines, and holds back its further faxes.
//! The queue extends this limit to all servers together.

use crate::ids::{FacsimileId, ServerId};
use crate::ordering::CompactMap;

/// The faxes that servers have been given, by their destination.
#[derive(Default)]
pub(super) struct NumberLimits(CompactMap<FacsimileId, AssignedFaxes>);

struct AssignedFaxes {
    count: u32,
    /// The server that has all of them, if there is one.
    sole_server: Option<ServerId>,
}

impl NumberLimits {
    /// Counts a fax for the number `to` that `server` has been given.
    pub(super) fn add(&mut self, to: FacsimileId, server: ServerId) {
        let mut faxes = AssignedFaxes { count: 1, sole_server: Some(server) };
        if let Some(earlier) = self.0.get(&to) {
            faxes.count += earlier.count;
            faxes.sole_server = earlier.sole_server.filter(|&other| other == server);
        }
        self.0.insert(to, faxes);
    }

    /// Returns whether `server` may get another fax for the number `to`, which has so many `lines`. A
    /// server that has all the others may, since it keeps to the limit itself and can batch them.
    pub(super) fn admits(&self, to: FacsimileId, lines: u32, server: ServerId) -> bool {
        self.0.get(&to).is_none_or(|faxes| faxes.count < lines || faxes.sole_server == Some(server))
    }
}
