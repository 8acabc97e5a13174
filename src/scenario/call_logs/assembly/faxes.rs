//! Groups the calls of a log into faxes.
//!
//! All calls for one outgoing job form one fax, as do all calls for one received file. Job numbers
//! and file names are reused, so a call starts a new fax if the previous fax with that identifier
//! was completed or has had no attempt for a long time. In logs without job numbers, an outgoing
//! call made soon after a failed call to the same number counts as a retry.

use std::collections::HashMap;

use smallvec::SmallVec;

use crate::base::units::Span;
use crate::scenario::call_logs::{Call, CallLog, CallOutcome, Direction, LogServers};

/// How long HylaFAX keeps trying to send a job by default.
const JOB_LIFETIME: Span = Span::from_secs(3 * 3_600);
/// In a log without job numbers, a call counts as a retry if a failed call to the same number
/// started at most this long before. HylaFAX retries after a few minutes, some services after up to
/// 40 minutes.
const RETRY_WINDOW: Span = Span::from_secs(3_600);

/// A fax, reconstructed from its calls.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LoggedFax {
    /// Indices of the fax's calls in the log, in chronological order. Never empty.
    calls: SmallVec<u32, 2>,
    /// The page count, if known.
    pub(crate) pages: Option<u32>,
    /// Whether all pages were eventually transferred.
    pub(crate) is_completed: bool,
    /// In the result of [`CallLog::transmissions`], the number of faxes that were appended to this
    /// one.
    pub(crate) further_faxes: u32,
}

impl CallLog {
    /// Returns the log's faxes in the order of their first attempts.
    pub(crate) fn faxes(&self) -> Vec<LoggedFax> {
        let mut faxes: Vec<LoggedFax> = Vec::new();
        let servers = LogServers::new(self);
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
                faxes.push(LoggedFax::default());
                latest_fax_by_key.insert(key, faxes.len() - 1);
                faxes.len() - 1
            });
            let fax = &mut faxes[fax_index];
            // Only the server that began to send a fax knows at which page to resume it.
            let restarts = retried_fax.is_some()
                && (direction == Direction::Incoming
                    || servers.index_of(call) != servers.index_of(&self.calls[fax.last_call()]));
            fax.add_call(index, call, restarts);
        }
        faxes
    }

    /// Returns, for each of `faxes`, the index of the fax that was completed just before its first
    /// attempt in the same call, if there is one. That index is always smaller.
    pub(crate) fn preceding_faxes(&self, faxes: &[LoggedFax]) -> Vec<Option<usize>> {
        if !self.has_shared_calls() {
            return vec![None; faxes.len()];
        }
        let mut by_last_row = HashMap::new();
        let preceding = faxes.iter().enumerate().map(|(index, fax)| {
            by_last_row.insert(self.calls[fax.last_call()].row_id(), index);
            by_last_row.remove(&self.previous_row(&self.calls[fax.first_call()])?)
        });
        preceding.collect()
    }

    /// Like [`Self::faxes`], but a fax that was completed in the call of another is appended to it.
    pub(crate) fn transmissions(&self) -> Vec<LoggedFax> {
        let faxes = self.faxes();
        let preceding = self.preceding_faxes(&faxes);
        let mut transmissions: Vec<LoggedFax> = Vec::with_capacity(faxes.len());
        // For each fax so far, the index of its transmission.
        let mut indices: Vec<usize> = Vec::with_capacity(faxes.len());
        for (fax, preceding) in faxes.into_iter().zip(preceding) {
            if let Some(preceding) = preceding.filter(|_| fax.is_completed && fax.calls.len() == 1)
            {
                let transmission = &mut transmissions[indices[preceding]];
                transmission.calls.extend(fax.calls);
                transmission.pages =
                    transmission.pages.into_iter().chain(fax.pages).reduce(u32::saturating_add);
                transmission.further_faxes += 1;
                indices.push(indices[preceding]);
            } else {
                indices.push(transmissions.len());
                transmissions.push(fax);
            }
        }
        transmissions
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

    /// Adds a call. If it `restarts` the fax, it carries the pages of earlier calls again.
    fn add_call(&mut self, index: usize, call: &Call, restarts: bool) {
        self.calls.push(index as u32);
        if call.total_pages.is_some() {
            self.pages = call.total_pages;
        } else if call.pages > 0 && restarts {
            self.pages = self.pages.max(Some(call.pages));
        } else if call.pages > 0 {
            self.pages = Some(self.pages.unwrap_or(0).saturating_add(call.pages));
        }
        self.is_completed |= call.outcome == CallOutcome::Completed;
    }
}
