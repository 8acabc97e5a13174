//! Lets the faxes that are queued for a line take turns asking the peers for help, so that the number of
//! messages does not grow with the length of the queue. An *inquiry* is one round of asking.

use super::StepContext;
use crate::base::ids::JobId;
use crate::base::units::Span;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::protocol::line_queue::LineQueue;

/// A long queue as a whole sends about as many inquiries as this number of faxes would if each
/// asked once per `ask-again-after` interval. With a smaller value, idle lines at peers are found
/// late. A larger value causes more messages and barely shortens the waits.
const EFFECTIVE_REQUESTERS: u32 = 10;

/// A backlog causes about as many routine checks of records as this number of faxes would.
const RECORDS_PER_CHECK: u64 = 100;

/// Returns how many `ask-again-after` intervals the fax `id`, which has just joined `queue`, skips between
/// inquiries. The first fax skips none, or the last faxes of a long queue could wait for hours beside a peer that
/// has become idle.
pub(super) fn intervals_to_skip(queue: &LineQueue, id: JobId) -> u32 {
    if queue.first() == Some(id) { 0 } else { (queue.len() as u32 - 1) / EFFECTIVE_REQUESTERS }
}

impl<O: Outbox> StepContext<'_, O> {
    /// Returns the first fax that waits for a line, or else for a slow renderer.
    fn first_queued_fax(&self) -> Option<JobId> {
        self.server.waiting_for_line.first().or_else(|| self.server.slow_renderer.waiting.first())
    }

    /// Makes the new first fax ask at once if it skips intervals, so that it then asks at every interval.
    pub(super) fn promote_first_queued_fax(&mut self) {
        let Some(id) = self.first_queued_fax() else { return };
        if self.outbound(id).is_some_and(|outbound| outbound.intervals_to_skip > 0) {
            self.trigger_next_inquiry();
        }
    }

    /// Lengthens the `interval` of a routine check of each record, so that the number of checks
    /// does not grow with the backlog either.
    pub(super) fn stretched(&self, interval: Span) -> Span {
        let records = self.server.replicas.len() as u64;
        // Powers of two keep a timer from being restarted whenever the backlog changes.
        interval * (records / RECORDS_PER_CHECK + 1).next_power_of_two()
    }

    /// Makes the first queued fax ask the peers at once, by setting its retry timer to zero. Called
    /// when a peer has just offered to take over a fax or has finished one, because that peer may
    /// have another idle line.
    pub(super) fn trigger_next_inquiry(&mut self) {
        // The model checker may fire the retry timer at any time, so this would only add states.
        if self.settings.is_timeless() {
            return;
        }
        let next = self.first_queued_fax().and_then(|id| self.server.jobs.get_mut(id));
        if let Some(job) = next.filter(|job| job.armed_retry != Some(Span::ZERO)) {
            job.armed_retry = Some(Span::ZERO);
            self.out.put(Output::Arm { timer: Timer::Retry(job.id), span: Span::ZERO });
        }
    }
}
