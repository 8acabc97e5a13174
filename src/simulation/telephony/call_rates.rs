//! A carrier's limit on the rate of new calls on a trunk.

use std::collections::VecDeque;

use crate::base::units::{Span, Time};
use crate::scenario::CallLimits;

const SECOND: Span = Span::from_secs(1);
const MINUTE: Span = Span::from_secs(60);

/// Admits at most a given number of calls in any second, and in any minute.
#[derive(Debug)]
pub(super) struct CallRateLimit {
    /// Each limit, with the length of its sliding window.
    limits: Vec<(usize, Span)>,
    /// The starts of the calls in the last minute, oldest first.
    starts: VecDeque<Time>,
    /// The calls that have been admitted, but wait on a held line. They may start at any time.
    held_calls: usize,
}

/// When a [`CallRateLimit`] admits its next call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NextCall {
    Now,
    At(Time),
    /// Not before a held call has started or been cancelled.
    AfterHeldCall,
}

impl CallRateLimit {
    /// Returns `None` if `limits` has no limit on the rate.
    pub(super) fn new(limits: &CallLimits) -> Option<Self> {
        let windows =
            [(limits.max_calls_per_second, SECOND), (limits.max_calls_per_minute, MINUTE)];
        let limits = windows.into_iter().filter_map(|(calls, span)| Some((calls? as usize, span)));
        let limits: Vec<_> = limits.collect();
        (!limits.is_empty()).then(|| Self { limits, starts: VecDeque::new(), held_calls: 0 })
    }

    pub(super) fn record_start(&mut self, now: Time) {
        while self.starts.pop_front_if(|start| *start + MINUTE <= now).is_some() {}
        self.starts.push_back(now);
    }

    pub(super) const fn begin_hold(&mut self) {
        self.held_calls += 1;
    }

    pub(super) const fn end_hold(&mut self) {
        self.held_calls -= 1;
    }

    pub(super) fn next_call(&self, now: Time) -> NextCall {
        let mut until = now;
        for &(calls, window) in &self.limits {
            if self.held_calls >= calls {
                return NextCall::AfterHeldCall;
            }
            if let Some(first) = self.starts.len().checked_sub(calls - self.held_calls) {
                until = until.max(self.starts[first] + window);
            }
        }
        if until > now { NextCall::At(until) } else { NextCall::Now }
    }
}
