//! A carrier's limit on the rate of new calls on a trunk.

use std::collections::VecDeque;

use crate::scenario::CallLimits;
use crate::units::{Span, Time};

const SECOND: Span = Span::from_secs(1);
const MINUTE: Span = Span::from_secs(60);

/// Admits at most a given number of calls in any second, and in any minute.
#[derive(Debug)]
pub(super) struct CallRateLimit {
    /// Each limit, with the length of its sliding window.
    limits: Vec<(usize, Span)>,
    /// The starts of the calls in the last minute, oldest first.
    starts: VecDeque<Time>,
}

impl CallRateLimit {
    /// Returns `None` if `limits` has no limit on the rate.
    pub(super) fn new(limits: &CallLimits) -> Option<Self> {
        let windows =
            [(limits.max_calls_per_second, SECOND), (limits.max_calls_per_minute, MINUTE)];
        let limits = windows.into_iter().filter_map(|(calls, span)| Some((calls? as usize, span)));
        let limits: Vec<_> = limits.collect();
        (!limits.is_empty()).then(|| Self { limits, starts: VecDeque::new() })
    }

    /// Counts a call that starts at `now`. Returns the time before which no other may start, if it
    /// was the last one that a limit admits.
    pub(super) fn admit(&mut self, now: Time) -> Option<Time> {
        while self.starts.pop_front_if(|start| *start + MINUTE <= now).is_some() {}
        self.starts.push_back(now);
        let mut until = now;
        for &(calls, window) in &self.limits {
            if let Some(first) = self.starts.len().checked_sub(calls) {
                until = until.max(self.starts[first] + window);
            }
        }
        (until > now).then_some(until)
    }

    /// Returns the starts that can still hold up a call.
    pub(super) fn recent_starts(&self, now: Time) -> impl Iterator<Item = Time> {
        self.starts.iter().copied().filter(move |&start| start + MINUTE > now)
    }
}
