//! Decides whether the content of replayed pages matters. A log does not record it.

use crate::scenario::{Arrivals, Scenario};
use crate::units::{Octets, Span};

/// A page that is moved or converted within this time holds up no call, whose logged times are in whole seconds.
const NEGLIGIBLE_TIME: Span = Span::from_millis(100);

impl Scenario {
    /// Returns whether all faxes have logged pages and call times, and even the largest pages would fill
    /// no disk and take no noticeable time.
    pub(crate) fn is_page_content_negligible(&self) -> bool {
        let mut page_count = 0;
        for traffic in self.active_traffic() {
            let Arrivals::Log(replay) = &traffic.arrivals else { return false };
            let calls = self.logged_calls(traffic);
            for (index, row) in replay.rows.iter().enumerate() {
                let has_time = row.call_time.is_some()
                    || calls
                        .get(&index)
                        .is_some_and(|calls| calls.call_time.is_some() || calls.is_given_up);
                let Some(pages) = row.pages.filter(|_| has_time) else { return false };
                page_count += u64::from(pages);
            }
        }
        let pages = self.documents.iter().flat_map(|document| &document.pages);
        let largest = pages.map(|page| page.raw + page.mh).max().unwrap_or(Octets::ZERO);
        let mut rates: Vec<_> = self.lans.iter().map(|lan| lan.rate).collect();
        rates.extend(self.bridges.iter().map(|bridge| bridge.rate));
        rates.extend(self.queues.iter().filter_map(|queue| queue.imaging_rate));
        let mut disks: Vec<_> =
            self.queues.iter().filter_map(|queue| queue.storage).map(Octets::get).collect();
        for server in &self.servers {
            rates.extend(server.storage_rate.into_iter().chain([server.imaging_rate]));
            disks.push(server.storage.get().saturating_sub(server.low_water.get()));
        }
        rates.iter().all(|rate| rate.time_for(largest) <= NEGLIGIBLE_TIME)
            && disks.iter().all(|&bytes| bytes >= largest.get().saturating_mul(page_count))
            && self.faults.iter().all(|fault| fault.slows_to.is_none())
    }
}
