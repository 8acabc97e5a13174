//! Narrows down when each call started, for logs whose timestamps have no seconds. Relies on the
//! fact that a modem cannot start a call before its previous call has ended.

use std::collections::HashMap;

use crate::base::units::{Date, Span};
use crate::scenario::call_logs::{CallLog, StringId};

/// Offset of the last second of a minute.
const LAST_SECOND: Span = Span::from_secs(59);

impl CallLog {
    /// Returns the start window of each call: its earliest and latest possible start, as offsets
    /// from its logged start time.
    pub(crate) fn start_windows(&self) -> Vec<(Span, Span)> {
        if self.capabilities.has_seconds {
            return vec![(Span::ZERO, Span::ZERO); self.calls.len()];
        }
        let mut all_windows = vec![(Span::ZERO, LAST_SECOND); self.calls.len()];
        let mut calls_by_modem: HashMap<(u32, StringId), Vec<usize>> = HashMap::new();
        for (index, call) in self.calls.iter().enumerate() {
            if call.outcome.is_call() {
                calls_by_modem.entry((call.file, call.modem)).or_default().push(index);
            }
        }
        for call_indices in calls_by_modem.values() {
            if let Some(windows) = self.modem_start_windows(call_indices) {
                call_indices
                    .iter()
                    .zip(windows)
                    .for_each(|(&index, window)| all_windows[index] = window);
            }
        }
        all_windows
    }

    /// Returns the start windows for the calls of one modem. Returns `None` if the calls must have
    /// overlapped, which means that several modems share one name.
    fn modem_start_windows(&self, call_indices: &[usize]) -> Option<Vec<(Span, Span)>> {
        let start_and_duration = |&index: &usize| {
            (self.calls[index].start, self.calls[index].duration.unwrap_or_default())
        };
        let mut windows = Vec::with_capacity(call_indices.len());
        // Forward pass: a call starts no earlier than the previous call can have ended.
        let mut modem_free_at = None;
        for (start, duration) in call_indices.iter().map(start_and_duration) {
            let earliest =
                modem_free_at.map_or(Span::ZERO, |modem_free_at: Date| modem_free_at.since(start));
            if earliest > LAST_SECOND {
                return None;
            }
            windows.push((earliest, LAST_SECOND));
            modem_free_at = Some(start + earliest + duration);
        }
        // Backward pass: a call must end by the latest start of the next call.
        let mut latest_next_start: Option<Date> = None;
        for ((start, duration), (earliest, latest)) in
            call_indices.iter().map(start_and_duration).zip(&mut windows).rev()
        {
            *latest = latest_next_start
                .map_or(LAST_SECOND, |latest_next_start| {
                    latest_next_start.since(start + duration).min(LAST_SECOND)
                })
                .max(*earliest);
            latest_next_start = Some(start + *latest);
        }
        Some(windows)
    }
}
