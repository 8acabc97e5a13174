//! The faxes that may yet prove [stranded](super::service_return).

use std::collections::VecDeque;

use smallvec::SmallVec;

use super::service_return::LONG_WAIT;
use crate::base::engine::FastMap;
use crate::base::ids::JobId;
use crate::base::units::Time;

/// The indices of the outages that concern a fax's client.
pub(super) type Outages = SmallVec<usize, 2>;

#[derive(Debug, Default)]
pub(super) struct Watchlist {
    outages: FastMap<JobId, Outages>,
    /// The faxes that still need a spare line to stay on the list, each with its submission, the oldest first.
    recent: VecDeque<(Time, JobId)>,
}

impl Watchlist {
    #[inline(always)]
    pub(super) fn is_empty(&self) -> bool {
        self.outages.is_empty()
    }

    pub(super) fn add(&mut self, now: Time, job: JobId, outages: Outages) {
        self.outages.insert(job, outages);
        self.recent.push_back((now, job));
    }

    pub(super) fn remove(&mut self, job: JobId) -> Option<Outages> {
        self.outages.remove(&job)
    }

    /// Returns whether it would matter if the site had no spare line `now`.
    pub(super) fn needs_spare_line(&mut self, now: Time) -> bool {
        while self.recent.pop_front_if(|(submitted, _)| *submitted + LONG_WAIT < now).is_some() {}
        !self.recent.is_empty() && !self.is_empty()
    }

    /// Drops the faxes that may only be waiting for a line, as the site has none to spare.
    pub(super) fn record_shortage(&mut self) {
        for (_, job) in self.recent.drain(..) {
            self.outages.remove(&job);
        }
    }
}
