//! Finds the outgoing calls of a log that had waited for a line.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::SiteLog;
use super::arrivals::MAX_TURNAROUND_SECS;
use super::lines::fewest_lines;
use crate::base::units::Span;
use crate::scenario::call_logs::Direction;

impl SiteLog {
    /// Returns for each call of the log whether it is one of `server` that started just after all
    /// lines had been busy, or all that the server ever uses for sending. Also returns the number of
    /// the latter.
    pub(super) fn calls_that_waited(&self, server: usize) -> (Vec<bool>, u32) {
        let mut has_waited = vec![false; self.log.calls.len()];
        let mut lines = 0;
        let allowance = Span::from_secs(MAX_TURNAROUND_SECS) + self.start_slack();
        for only_outgoing in [false, true] {
            let calls = self.log.calls.iter().enumerate().filter(|(_, call)| {
                self.servers.index_of(call) == server
                    && (!only_outgoing || call.direction == Direction::Outgoing)
            });
            let mut times = Vec::new();
            let mut recent_ends = BinaryHeap::new();
            let mut recent_counts = Vec::new();
            for (index, call) in calls {
                let duration = self.line_time(call);
                times.push((call.start, duration));
                while recent_ends.peek().is_some_and(|Reverse(end)| *end < call.start) {
                    recent_ends.pop();
                }
                recent_counts.push((index, recent_ends.len()));
                recent_ends.push(Reverse(call.start + duration + allowance));
            }
            lines = fewest_lines(&times, self.start_slack());
            for (index, count) in recent_counts {
                has_waited[index] |= count >= lines as usize;
            }
        }
        (has_waited, lines)
    }
}
