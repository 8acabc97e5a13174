//! Lets the faxes that are queued for a line take turns asking the peers for help, so that the number of
//! messages does not grow with the length of the queue. An *inquiry* is one round of asking.
//!
//! Turns are taken under the `ask-in-turn` setting, and otherwise from when the queue is long until it is empty.

use super::{Server, StepContext};
use crate::ids::JobId;
use crate::protocol::interface::{Outbox, Output, Timer};
use crate::units::Span;

/// A long queue as a whole sends about as many inquiries as this number of faxes would if each
/// asked once per `ask-again-after` interval. With a smaller value, idle lines at peers are found
/// late. A larger value causes more messages and barely shortens the waits.
const EFFECTIVE_REQUESTERS: u32 = 10;

/// From this length on, a queue takes turns whatever the setting.
const LONG_QUEUE: u32 = 100;

/// With this many records, their checks are stretched whatever the setting. They may be those of a peer's queue.
const MANY_RECORDS: u64 = 500;

/// A backlog causes about as many routine checks of records as this number of faxes would.
const RECORDS_PER_CHECK: u64 = 100;

impl<O: Outbox> StepContext<'_, O> {
    const fn asks_in_turn(&self) -> bool {
        self.settings.ask_in_turn || self.server.has_had_long_queue
    }

    /// Returns how many `ask-again-after` intervals the fax `id`, which has just joined the queue, skips
    /// between inquiries. The first fax of a long queue skips none, or its last faxes could wait for hours
    /// beside a peer that has become idle.
    pub(super) fn take_turn(&mut self, id: JobId) -> u32 {
        let others = self.server.waiting_for_line.len() as u32 - 1;
        if others == 0 || others >= LONG_QUEUE {
            self.server.has_had_long_queue = others > 0;
        }
        let leads_long_queue =
            self.server.has_had_long_queue && self.server.waiting_for_line.first() == Some(id);
        if self.asks_in_turn() && !leads_long_queue { others / EFFECTIVE_REQUESTERS } else { 0 }
    }

    /// Makes the new first fax of a long queue ask at once, so that it then asks at every interval.
    pub(super) fn trigger_inquiry_of_long_queue(&mut self) {
        if self.server.has_had_long_queue {
            self.trigger_next_inquiry();
        }
    }

    /// Lengthens the `interval` of a routine check of each record, so that the number of checks
    /// does not grow with the backlog either.
    pub(super) fn stretched(&self, interval: Span) -> Span {
        let records = self.server.replicas.len() as u64;
        if !self.settings.ask_in_turn && records < MANY_RECORDS {
            return interval;
        }
        // Powers of two keep a timer from being restarted whenever the backlog changes.
        interval * (records / RECORDS_PER_CHECK + 1).next_power_of_two()
    }

    /// Makes the first queued fax ask the peers at once, by setting its retry timer to zero. Called
    /// when a peer has just offered to take over a fax or has finished one, because that peer may
    /// have another idle line.
    pub(super) fn trigger_next_inquiry(&mut self) {
        if !self.asks_in_turn() {
            return;
        }
        let Server { jobs, waiting_for_line, .. } = &mut *self.server;
        let next = waiting_for_line.first().and_then(|id| jobs.get_mut(id));
        if let Some(job) = next.filter(|job| job.armed_retry != Some(Span::ZERO)) {
            job.armed_retry = Some(Span::ZERO);
            self.out.put(Output::Arm { timer: Timer::Retry(job.id), span: Span::ZERO });
        }
    }
}
