//! The retry policy for failed calls: how long to wait after each kind of failure, and when to give
//! up.
//!
//! Attempts belong to the fax, so `dials` and `tries` limit the calls of all servers together. A
//! call that the server's own modem drops does not count. A fax that two servers work on at once,
//! after a restart or a pause, can exceed the limits.
//!
//! The further rules follow products: `dials-to-person` is from HylaFAX, the limits for one cause
//! from `FileTime`, `resumes = false` from `NET SatisFAXtion`, and `retry-modem` from FusionPBX.

use serde::{Deserialize, Serialize};

use super::message::CallResult;
use crate::base::units::Span;

/// The delays and limits for retrying a failed outgoing call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RetryPolicy {
    /// The delay after a busy signal.
    pub after_busy: Span,
    /// The delay after an unanswered call.
    pub after_no_answer: Span,
    /// The delay after a dropped call.
    pub after_broken: Span,
    /// The maximum number of attempts, answered or not; at least 1.
    pub dials: u32,
    /// The maximum number of attempts that connect and are then dropped; at least 1.
    pub tries: u32,
}

impl Default for RetryPolicy {
    /// HylaFAX's defaults: requeue after 180 s if busy, 300 s if unanswered and 60 s after a
    /// protocol error, with at most 12 dials (`MaxDials`) and 3 tries (`MaxTries`).
    fn default() -> Self {
        Self {
            after_busy: Span::from_secs(180),
            after_no_answer: Span::from_secs(300),
            after_broken: Span::from_secs(60),
            dials: 12,
            tries: 3,
        }
    }
}

impl RetryPolicy {
    /// Returns the retry interval after a call that failed with `result`.
    pub(crate) const fn delay_after(&self, result: CallResult) -> Span {
        match result {
            CallResult::Busy => self.after_busy,
            CallResult::NoAnswer => self.after_no_answer,
            _ => self.after_broken,
        }
    }
}

/// Faxes with a higher priority value are bulk faxes.
const LAST_NORMAL_PRIORITY: u8 = 190;
/// Retries never move a fax out of its band of this many priority values.
const PRIORITY_BAND: u8 = 16;

/// Returns a fax's priority after a failed call, by the rule of HylaFAX's
/// `faxQueueApp::sendJobDone`.
pub(crate) const fn priority_after_failure(priority: u8) -> u8 {
    if priority > LAST_NORMAL_PRIORITY {
        priority.saturating_add(1)
    } else if priority.is_multiple_of(PRIORITY_BAND) {
        priority
    } else {
        priority - 1
    }
}

/// Counts the failed calls of one job.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub(crate) struct FailedAttempts {
    /// All failed attempts.
    #[serde(rename = "dials")]
    total: u32,
    /// Failed attempts that had connected.
    #[serde(rename = "tries")]
    connected: u32,
}

impl FailedAttempts {
    pub(crate) const NONE: Self = Self { total: 0, connected: 0 };

    /// Records a failed call. Returns the delay until the next attempt, or `None` if a limit has
    /// been reached.
    pub(crate) fn record(&mut self, result: CallResult, policy: &RetryPolicy) -> Option<Span> {
        let delay = policy.delay_after(result);
        self.total += 1;
        self.connected += u32::from(!matches!(result, CallResult::Busy | CallResult::NoAnswer));
        self.allows_retry(policy).then_some(delay)
    }

    const fn allows_retry(self, policy: &RetryPolicy) -> bool {
        self.total < policy.dials && self.connected < policy.tries
    }
}

/// The failed calls of one fax at all servers together. A header has no field for this count, so the
/// driver keeps it, and lets the fax expire when a server schedules a retry beyond the limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct FaxAttempts {
    failures: FailedAttempts,
    /// Whether some of the failures may be missing from the count of the server that has the fax.
    has_uncounted: bool,
}

impl FaxAttempts {
    pub(crate) fn record(&mut self, result: CallResult, policy: &RetryPolicy) {
        self.failures.record(result, policy);
    }

    /// Notes that no single server sees all the failures.
    pub(crate) const fn hand_over(&mut self) {
        self.has_uncounted = true;
    }

    /// Returns whether a limit is reached that the server may not see by itself.
    pub(crate) const fn needs_expiry(self, policy: &RetryPolicy) -> bool {
        self.has_uncounted && !self.failures.allows_retry(policy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the retry delay in seconds after each result, or 0 if there is no retry. The policy
    /// allows three calls in all (`dials`), of which two may be answered (`tries`).
    fn retry_delays(results: &[CallResult]) -> Vec<u64> {
        let policy = RetryPolicy { dials: 3, tries: 2, ..RetryPolicy::default() };
        let mut failures = FailedAttempts::default();
        let mut delay_after = |&result| failures.record(result, &policy).unwrap_or(Span::ZERO);
        results.iter().map(|result| delay_after(result).as_nanos() / 1_000_000_000).collect()
    }

    #[test]
    fn dials_count_all_calls_and_tries_only_answered_calls() {
        use CallResult::{Broken, Busy, NoAnswer};
        assert_eq!(retry_delays(&[Busy, NoAnswer, Busy]), [180, 300, 0]);
        assert_eq!(retry_delays(&[Busy, Broken, NoAnswer]), [180, 60, 0]);
        assert_eq!(retry_delays(&[Broken, Broken]), [60, 0]);
    }

    #[test]
    fn retries_keep_a_normal_fax_in_its_band_and_demote_a_bulk_fax() {
        for first in 0..=u8::MAX {
            let last = (0..300).fold(first, |priority, _| priority_after_failure(priority));
            assert_eq!(last, if first > 190 { 255 } else { first / 16 * 16 }, "from {first}");
        }
    }
}
