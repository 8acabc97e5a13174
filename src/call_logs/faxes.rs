//! Groups the calls of a log into faxes.
//!
//! All calls for one outgoing job form one fax, as do all calls for one received file. Job numbers
//! and file names are reused, so a call starts a new fax if the previous fax with that identifier
//! was completed or has had no attempt for a long time. In logs without job numbers, an outgoing
//! call made soon after a failed call to the same number counts as a retry.

use std::collections::HashMap;

use smallvec::SmallVec;

use super::{Call, CallLog, CallOutcome, Direction};
use crate::units::Span;

/// How long HylaFAX keeps trying to send a job by default.
const JOB_LIFETIME: Span = Span::from_secs(3 * 3_600);
/// In a log without job numbers, a call counts as a retry if a failed call to the same number
/// started at most this long before. HylaFAX retries after a few minutes, some services after up to
/// 40 minutes.
const RETRY_WINDOW: Span = Span::from_secs(3_600);

/// A fax, reconstructed from its calls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LoggedFax {
    /// Indices of the fax's calls in the log, in chronological order. Never empty.
    calls: SmallVec<[u32; 2]>,
    /// The page count, if known.
    pub(crate) pages: Option<u32>,
    /// Whether all pages were eventually transferred.
    pub(crate) is_completed: bool,
}

impl CallLog {
    /// Returns the log's faxes in the order of their first attempts.
    pub(crate) fn faxes(&self) -> Vec<LoggedFax> {
        let mut faxes: Vec<LoggedFax> = Vec::new();
        let mut latest_fax_by_key = HashMap::new();
        for (index, call) in self.calls.iter().enumerate() {
            let Call { direction, job, near, far, .. } = *call;
            let has_job_id = !self.resolve(job).is_empty();
            let can_redial = direction == Direction::Outgoing && !self.resolve(far.name).is_empty();
            let max_gap = if has_job_id { JOB_LIFETIME } else { RETRY_WINDOW };
            // Calls for the same fax have the same key. The site's end is part of it only if there
            // is a job ID.
            let key = (direction, job, has_job_id.then_some(near.name), far.name);
            let is_retry_of = |fax: &LoggedFax| {
                !fax.is_completed && call.start.since(self.calls[fax.last_call()].start) <= max_gap
            };
            let retried_fax = latest_fax_by_key.get(&key).copied().filter(|&fax_index: &usize| {
                (has_job_id || can_redial) && is_retry_of(&faxes[fax_index])
            });
            let fax_index = retried_fax.unwrap_or_else(|| {
                faxes.push(LoggedFax { calls: SmallVec::new(), pages: None, is_completed: false });
                latest_fax_by_key.insert(key, faxes.len() - 1);
                faxes.len() - 1
            });
            faxes[fax_index].add_call(index, call);
        }
        faxes
    }
}

impl LoggedFax {
    /// Returns the indices of the fax's calls in the log, in chronological order.
    pub(crate) fn calls(&self) -> impl ExactSizeIterator<Item = usize> {
        self.calls.iter().map(|&index| index as usize)
    }

    /// Returns the index in the log of the fax's first call.
    pub(crate) fn first_call(&self) -> usize {
        self.calls[0] as usize
    }

    /// Returns the index in the log of the fax's last call.
    pub(crate) fn last_call(&self) -> usize {
        self.calls[self.calls.len() - 1] as usize
    }

    fn add_call(&mut self, index: usize, call: &Call) {
        self.calls.push(index as u32);
        if call.total_pages.is_some() {
            self.pages = call.total_pages;
        } else if call.pages > 0 {
            self.pages = Some(self.pages.unwrap_or(0).saturating_add(call.pages));
        }
        self.is_completed |= call.outcome == CallOutcome::Completed;
    }
}
