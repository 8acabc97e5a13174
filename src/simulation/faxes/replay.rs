//! Generates the jobs of a replayed log. Faxes that shared a call are offered when that call needs
//! them: outgoing ones with the first, and incoming ones as the one before them ends.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Faxes;
use super::jobs::Direction;
use crate::base::ids::JobId;
use crate::base::units::Span;
use crate::scenario::{self, Arrivals, CallsByRow, LoggedCalls, Traffic};
use crate::simulation::{Core, SimEvent};

/// The state of a traffic source's replay.
pub(super) struct ReplayState {
    calls: Arc<CallsByRow>,
    /// The jobs of those rows in `calls` that have been offered.
    jobs: BTreeMap<usize, JobId>,
}

impl ReplayState {
    pub(super) fn new(traffic: &Traffic) -> Self {
        Self { calls: traffic.logged_calls(), jobs: BTreeMap::new() }
    }
}

impl Core<'_, '_> {
    /// Offers the fax of `row`, whose time has come, unless it is offered with another.
    pub(super) fn replay_row(&mut self, source: u32, row: usize) {
        let calls = self.faxes.sources[source as usize].replay.calls.get(&row);
        if calls.is_some_and(|calls| calls.arrives_with_preceding) {
            return;
        }
        let mut next = self.offer_row(source, row);
        while let Some(job) = next {
            if self.faxes.get(job).direction == Direction::Incoming {
                return self.dial_from_facsimile(job);
            }
            next = self.offer_following_fax(job);
            self.start_submission(job);
        }
    }

    /// Creates the job of `row` and records its arrival.
    fn offer_row(&mut self, source: u32, index: usize) -> Option<JobId> {
        let Arrivals::Log(replay) = &self.context.scenario.traffic[source as usize].arrivals else {
            return None;
        };
        let row = *replay.rows.get(index)?;
        let calls = self.faxes.sources[source as usize].replay.calls.get(&index);
        let call_time = calls.and_then(|calls| calls.call_time).or(row.call_time);
        // One call has one remote machine, although the rows may have got different stand-ins.
        let preceding = calls.and_then(|calls| self.faxes.job_of_row(source, calls.preceding?));
        let preceding = preceding.map(|job| self.faxes.get(job));
        let (client, facsimile) =
            preceding.map_or((row.client, row.facsimile), |job| (job.client, job.facsimile));
        let has_calls = calls.is_some();
        let is_first = preceding.is_none();
        let (job, setup_time) = match row.direction {
            scenario::Direction::Outgoing => (
                self.faxes.new_outgoing_job(
                    &self.context,
                    source,
                    row.client,
                    facsimile,
                    row.document,
                ),
                Span::ZERO,
            ),
            // A server's log measures an incoming call from the answer.
            scenario::Direction::Incoming => (
                self.faxes.new_incoming_job(&self.context, source, facsimile, client, row.document),
                if is_first { self.context.scenario.ringing_time() } else { Span::ZERO },
            ),
        };
        self.faxes.get_mut(job).call_time = call_time.map(|time| time + setup_time);
        if has_calls {
            self.faxes.get_mut(job).log_row = Some(index as u32);
            self.faxes.sources[source as usize].replay.jobs.insert(index, job);
        }
        self.offer_job(job, row.document, row.pages);
        Some(job)
    }

    /// Offers the fax that arrives with `job`, if there is one that has not been offered yet.
    pub(crate) fn offer_following_fax(&mut self, job: JobId) -> Option<JobId> {
        let source = self.faxes.get(job).source;
        let row = self.faxes.logged_calls(job)?.following?;
        let ReplayState { calls, jobs } = &self.faxes.sources[source as usize].replay;
        let is_due = calls[&row].arrives_with_preceding && !jobs.contains_key(&row);
        if is_due { self.offer_row(source, row) } else { None }
    }

    /// Lets the caller of `job`, whose call is over, dial again if it has another fax.
    pub(crate) fn dial_for_following_fax(&mut self, job: JobId) {
        if self.faxes.logged_calls(job).is_some()
            && let Some(job) = self.offer_following_fax(job)
        {
            self.context.queue.push(self.context.now, SimEvent::Redial { job });
        }
    }

    /// Refuses the other faxes in the call of `job`, whose caller has given up.
    pub(super) fn refuse_following_faxes(&mut self, job: JobId) {
        let rejected = self.faxes.get(job);
        let attribution = rejected.attribution;
        let reason = rejected.failure_reason;
        let mut last = job;
        while let Some(next) = self.offer_following_fax(last) {
            let fax = self.faxes.get_mut(next);
            (fax.attribution, fax.failure_reason) = (attribution, reason);
            self.settle_as_rejected(next);
            self.faxes.get_mut(next).origin_ref = None;
            last = next;
        }
    }
}

impl Faxes {
    /// Returns the calls that the log has for `job`, if its row leaves any of them out.
    #[inline]
    pub(crate) fn logged_calls(&self, job: JobId) -> Option<&LoggedCalls> {
        let job = self.get(job);
        self.calls_of_row(job.source, job.log_row? as usize)
    }

    #[inline(never)]
    fn calls_of_row(&self, source: u32, row: usize) -> Option<&LoggedCalls> {
        self.sources[source as usize].replay.calls.get(&row)
    }

    /// Returns the job of `row`, if it has been offered and is still in memory.
    pub(crate) fn job_of_row(&self, source: u32, row: usize) -> Option<JobId> {
        let job = self.sources[source as usize].replay.jobs.get(&row);
        job.copied().filter(|job| self.is_alive(*job))
    }
}
